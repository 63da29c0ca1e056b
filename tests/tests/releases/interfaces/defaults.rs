//! The default of a configuration key, evaluated from the source.

use super::serde_shape::{FieldSource, Shape, renamed, serde_values};
use super::source_tree::{SourceFile, SourceTree, segments, split_path};
use serde_json::{Value, json};
use syn::{BinOp, Block, Expr, ImplItem, Item, Lit, Member, Stmt, Type};

/// Tables of optional keys, and the types that supply the absent ones.
const FALLBACKS: [(&str, &str); 1] = [("PolicyConfig", "RebalancingPolicy")];

pub(super) enum KeyDefault {
    Required,
    /// `null` for a key that is simply absent.
    Constant(Value),
    /// More than literals, constants and their products.
    Computed,
}

pub(super) fn default_of(tree: &SourceTree, source: &FieldSource, shape: &Shape) -> KeyDefault {
    let FieldSource { file, owner, field } = *source;
    let Item::Struct(owner) = owner else { return KeyDefault::Required };
    let fallback = FALLBACKS.iter().find(|(table, _)| owner.ident == table);

    let value = match serde_values(&field.attrs, "default").pop().as_deref() {
        Some("") => empty_value(shape),
        Some(function) => evaluate_item(tree, file, &split_path(function)),
        None if fallback.is_some() || !serde_values(&owner.attrs, "default").is_empty() => {
            let name = fallback.map_or(owner.ident.to_string(), |(_, name)| (*name).to_owned());
            let (file, _) = tree.find(file, &split_path(&name)).expect("the type with defaults");
            match default_function(file, &name) {
                Some(body) => field_value(body, field).and_then(|it| evaluate(tree, file, it)),
                None => empty_value(shape),
            }
        }
        None if matches!(shape, Shape::Optional(_)) => Some(Value::Null),
        None => return KeyDefault::Required,
    };
    value.map_or(KeyDefault::Computed, KeyDefault::Constant)
}

/// `Default::default()` of the standard types.
fn empty_value(shape: &Shape) -> Option<Value> {
    match shape {
        Shape::Optional(_) | Shape::List(_) | Shape::Map(_) => Some(Value::Null),
        Shape::Scalar(name) if name == "bool" => Some(json!(false)),
        Shape::Scalar(name) if name.starts_with(['u', 'i', 'f']) => Some(json!(0)),
        _ => None,
    }
}

/// The body of the function in `impl Default for name`.
fn default_function<'a>(file: &'a SourceFile, name: &str) -> Option<&'a Block> {
    file.items().iter().find_map(|item| {
        let Item::Impl(item) = item else { return None };
        let ImplItem::Fn(function) = item.items.first()? else { return None };
        let is_own = matches!(&*item.self_ty, Type::Path(own) if own.path.is_ident(name));
        (is_own && function.sig.ident == "default").then_some(&function.block)
    })
}

fn result_of(body: &Block) -> Option<&Expr> {
    if let [Stmt::Expr(result, None)] = &body.stmts[..] { Some(result) } else { None }
}

fn field_value<'a>(body: &'a Block, field: &syn::Field) -> Option<&'a Expr> {
    let Expr::Struct(literal) = result_of(body)? else { return None };
    let member = Member::Named(field.ident.clone()?);
    literal.fields.iter().find(|value| value.member == member).map(|value| &value.expr)
}

/// The value of a variant, a constant or a function without parameters.
fn evaluate_item(tree: &SourceTree, file: &SourceFile, path: &[String]) -> Option<Value> {
    let (name, above) = path.split_last()?;
    if ["None", "Vec::new", "BTreeMap::new"].contains(&path.join("::").as_str()) {
        return Some(Value::Null);
    }
    if let Some((_, Item::Enum(owner))) = tree.find(file, above) {
        let is_variant = owner.variants.iter().any(|variant| variant.ident == name);
        return is_variant.then(|| json!(renamed(name, &owner.attrs)));
    }
    match tree.find(file, path)? {
        (file, Item::Const(constant)) => evaluate(tree, file, &constant.expr),
        (file, Item::Fn(function)) => evaluate(tree, file, result_of(&function.block)?),
        _ => None,
    }
}

fn evaluate(tree: &SourceTree, file: &SourceFile, expression: &Expr) -> Option<Value> {
    let value = |inner: &Expr| evaluate(tree, file, inner);
    match expression {
        Expr::Lit(literal) => match &literal.lit {
            Lit::Bool(flag) => Some(json!(flag.value)),
            Lit::Str(text) => Some(json!(text.value())),
            Lit::Int(number) => number.base10_digits().parse().ok(),
            Lit::Float(number) => number.base10_digits().parse().ok(),
            _ => None,
        },
        Expr::Array(array) => array.elems.iter().map(value).collect(),
        Expr::Binary(product) if matches!(product.op, BinOp::Mul(_)) => {
            Some(json!(value(&product.left)?.as_u64()? * value(&product.right)?.as_u64()?))
        }
        Expr::Cast(cast) => value(&cast.expr),
        Expr::Path(path) => evaluate_item(tree, file, &segments(&path.path)),
        Expr::Call(call) if call.args.is_empty() => value(&call.func),
        // A duration counts in milliseconds.
        Expr::Call(call) => {
            let Expr::Path(function) = &*call.func else { return None };
            match segments(&function.path).pop()?.as_str() {
                "Some" | "from_u32" | "from_millis" => value(&call.args[0]),
                "from_secs" => Some(json!(value(&call.args[0])?.as_u64()? * 1_000)),
                "from_mins" => Some(json!(value(&call.args[0])?.as_u64()? * 60_000)),
                "from_hours" => Some(json!(value(&call.args[0])?.as_u64()? * 3_600_000)),
                _ => None,
            }
        }
        Expr::MethodCall(call) => match call.method.to_string().as_str() {
            "into" | "to_owned" | "as_millis" => value(&call.receiver),
            _ => None,
        },
        _ => None,
    }
}
