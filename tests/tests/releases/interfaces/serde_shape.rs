//! The shape that serde's derives give a type in JSON or TOML, read from the type's source.

use super::source_tree::{SourceFile, SourceTree, attribute_arguments, segments};
use syn::ext::IdentExt as _;
use syn::{Attribute, Fields, GenericArgument, Item, PathArguments, Type};

pub(super) enum Shape<'a> {
    /// A type without derived fields, with its name in Rust.
    Scalar(String),
    /// A fixed string: a variant of an enum.
    Keyword(String),
    Optional(Box<Shape<'a>>),
    List(Box<Shape<'a>>),
    /// An object with arbitrary keys.
    Map(Box<Shape<'a>>),
    Object(Vec<ShapeField<'a>>),
    /// The variants of an enum, or an object and its flattened parts.
    Union(Vec<Shape<'a>>),
}

pub(super) struct ShapeField<'a> {
    /// The name, followed by its aliases.
    pub names: Vec<String>,
    pub shape: Shape<'a>,
    /// Absent for the tag of an enum.
    pub source: Option<FieldSource<'a>>,
}

/// Where a field is declared.
pub(super) struct FieldSource<'a> {
    pub file: &'a SourceFile,
    pub owner: &'a Item,
    pub field: &'a syn::Field,
}

/// Aliases count only in input: serde never writes them.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Direction {
    Input,
    Output,
}

impl Shape<'_> {
    /// All fields and keywords below `path`: `tiers`, `tiers[].name`, `state = held`.
    pub(super) fn paths(&self, path: &str) -> Vec<String> {
        match self {
            Self::Scalar(_) => Vec::new(),
            Self::Keyword(word) => vec![format!("{path} = {word}")],
            Self::Optional(inner) => inner.paths(path),
            Self::List(inner) => inner.paths(&format!("{path}[]")),
            Self::Map(inner) => inner.paths(&format!("{path}.*")),
            Self::Union(parts) => parts.iter().flat_map(|part| part.paths(path)).collect(),
            Self::Object(fields) => {
                let mut paths = Vec::new();
                for field in fields {
                    for path in field.names.iter().map(|name| dotted(path, name)) {
                        paths.extend(field.shape.paths(&path));
                        paths.push(path);
                    }
                }
                paths
            }
        }
    }
}

pub(super) fn dotted(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
}

/// The values of `key` in `#[serde(key = "value")]`. A bare `key` has an empty value.
pub(super) fn serde_values(attributes: &[Attribute], key: &str) -> Vec<String> {
    let arguments = attribute_arguments(attributes, "serde");
    let pairs = arguments.split(',').map(|pair| pair.split_once('=').unwrap_or((pair, "")));
    let values = pairs.filter(|(name, _)| name.trim() == key);
    values.map(|(_, value)| value.trim().trim_matches('"').to_owned()).collect()
}

fn has(attributes: &[Attribute], key: &str) -> bool {
    !serde_values(attributes, key).is_empty()
}

/// Applies the `rename_all` of a container to the name of a field or variant.
pub(super) fn renamed(name: &str, container: &[Attribute]) -> String {
    let mut snake = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !snake.is_empty() {
            snake.push('_');
        }
        snake.push(letter.to_ascii_lowercase());
    }
    match serde_values(container, "rename_all").pop().as_deref() {
        None => name.to_owned(),
        Some("lowercase") => name.to_lowercase(),
        Some("snake_case") => snake,
        Some("kebab-case") => snake.replace('_', "-"),
        Some(rule) => panic!("add rename_all = {rule:?} to {}", file!()),
    }
}

/// Reads the shapes of the types that one file names. Types must not be recursive.
#[derive(Clone, Copy)]
pub(super) struct ShapeReader<'a> {
    pub tree: &'a SourceTree,
    pub file: &'a SourceFile,
    pub direction: Direction,
}

impl<'a> ShapeReader<'a> {
    pub(super) fn named(self, path: &[String]) -> Shape<'a> {
        let derives = |attributes| {
            let traits = attribute_arguments(attributes, "derive").to_lowercase();
            traits.contains("serialize") && !has(attributes, "try_from")
        };
        match self.tree.find(self.file, path) {
            Some((file, owner @ Item::Struct(item))) if derives(&item.attrs) => {
                Self { file, ..self }.of_fields(owner, &item.attrs, &item.fields)
            }
            Some((file, owner @ Item::Enum(item))) if derives(&item.attrs) => {
                let read = |variant| Self { file, ..self }.of_variant(owner, &item.attrs, variant);
                Shape::Union(item.variants.iter().flat_map(read).collect())
            }
            _ => Shape::Scalar(path.last().cloned().unwrap_or_default()),
        }
    }

    fn of_type(self, rust_type: &Type) -> Shape<'a> {
        let path = match rust_type {
            Type::Path(path) => &path.path,
            Type::Reference(reference) => return self.of_type(&reference.elem),
            Type::Array(syn::TypeArray { elem, .. }) | Type::Slice(syn::TypeSlice { elem, .. }) => {
                return Shape::List(self.of_type(elem).into());
            }
            Type::Tuple(tuple) => {
                let parts = tuple.elems.iter().map(|part| self.of_type(part));
                return Shape::List(Shape::Union(parts.collect()).into());
            }
            _ => return Shape::Scalar(String::new()),
        };

        let last = path.segments.last().expect("a path has a segment");
        if let PathArguments::AngleBracketed(generic) = &last.arguments
            && let Some(GenericArgument::Type(inner)) = generic.args.last()
        {
            let inner = self.of_type(inner);
            return match last.ident.to_string().as_str() {
                "Option" => Shape::Optional(inner.into()),
                name if name == "Vec" || name.ends_with("Set") => Shape::List(inner.into()),
                name if name.ends_with("Map") => Shape::Map(inner.into()),
                _ => inner,
            };
        }
        self.named(&segments(path))
    }

    fn of_fields(self, owner: &'a Item, container: &[Attribute], fields: &'a Fields) -> Shape<'a> {
        let skip = match self.direction {
            Direction::Input => "skip_deserializing",
            Direction::Output => "skip_serializing",
        };
        let (mut named, mut parts) = (Vec::new(), Vec::new());
        for field in fields.iter().filter(|it| !has(&it.attrs, "skip") && !has(&it.attrs, skip)) {
            let shape = self.of_type(&field.ty);
            match &field.ident {
                Some(name) if !has(&field.attrs, "flatten") => named.push(ShapeField {
                    names: self.names(name, &field.attrs, container),
                    shape,
                    source: Some(FieldSource { file: self.file, owner, field }),
                }),
                _ => parts.push(shape),
            }
        }

        if !named.is_empty() {
            parts.push(Shape::Object(named));
        }
        if parts.len() == 1 { parts.remove(0) } else { Shape::Union(parts) }
    }

    fn of_variant(
        self,
        owner: &'a Item,
        container: &[Attribute],
        variant: &'a syn::Variant,
    ) -> Vec<Shape<'a>> {
        let object = |names, shape| Shape::Object(vec![ShapeField { names, shape, source: None }]);
        let names = self.names(&variant.ident, &variant.attrs, container);
        let keywords = names.iter().cloned().map(Shape::Keyword).collect();
        let mut content = self.of_fields(owner, &variant.attrs, &variant.fields);
        if has(container, "content") {
            content = object(serde_values(container, "content"), content);
        }

        if has(container, "untagged") {
            vec![content]
        } else if has(container, "tag") {
            vec![object(serde_values(container, "tag"), Shape::Union(keywords)), content]
        } else if variant.fields.is_empty() {
            keywords
        } else {
            vec![object(names, content)]
        }
    }

    fn names(self, name: &syn::Ident, own: &[Attribute], container: &[Attribute]) -> Vec<String> {
        let mut names = serde_values(own, "rename");
        if names.is_empty() {
            names.push(renamed(&name.unraw().to_string(), container));
        }
        if self.direction == Direction::Input {
            names.extend(serde_values(own, "alias"));
        }
        names
    }
}

#[test]
fn shapes_have_public_names_and_aliases_count_only_in_input() {
    let checkout = tempfile::tempdir().unwrap();
    let source = r#"
#[derive(Serialize, Deserialize)]
struct Order {
    #[serde(rename = "items", alias = "rows")] lines: Vec<State>,
    #[serde(skip)] cache: u8,
}
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum State { SoldOut }
"#;
    std::fs::create_dir(checkout.path().join("edge")).unwrap();
    std::fs::write(checkout.path().join("edge/order.rs"), source).unwrap();
    let tree = &SourceTree::read(checkout.path());

    let paths = |direction| {
        ShapeReader { tree, file: &tree.files[0], direction }.named(&["Order".into()]).paths("")
    };
    let all = ["items[] = sold_out", "items", "rows[] = sold_out", "rows"];
    assert_eq!(paths(Direction::Input), all);
    assert_eq!(paths(Direction::Output), all[..2]);
}
