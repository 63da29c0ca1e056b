//! Generates `docs/configuration.md` from the configuration types and their doc comments.

use super::configuration::{SERVERS, ServerKeys};
use super::defaults::{KeyDefault, default_of};
use super::markdown;
use super::serde_shape::{Shape, ShapeField, dotted};
use super::source_tree::SourceTree;
use crate::release::root;
use serde_json::Value;
use syn::{Expr, ExprLit, Lit};

const INTRODUCTION: &str = r#"# Configuration

Each server reads one TOML file: [region-node](#region-node), [quota-arbiter](#quota-arbiter),
[edge](#edge). A dot in a key stands for a table, so this sets `redis.cluster` of a node:

```toml
[redis]
urls = ["redis://10.0.0.1:6379", "redis://10.0.0.2:6379"]
cluster = true
```

With `redis.cluster = true`, `redis.urls` names some servers of a Redis Cluster. The node finds the
others, and sends each shard of a queue to the server that has its slot. With `false`, the default,
`redis.urls` names one server and its replicas, and that server holds all queues.

- `--config FILE` names the file. Without it, the variable `CONFIG` with the server's prefix does:
  `BOXOFFICE_NODE_CONFIG`.
- A variable overrides a key of the file. Its name is the prefix and the key in capitals, with `__`
  for each dot: `BOXOFFICE_NODE_REDIS__CLUSTER=true`.
- An unknown key is an error, also in a variable. `--check` checks the configuration and the files
  that it names, then exits.
- So is a key after too short a prefix, such as `BOXOFFICE_REDIS__CLUSTER` or `EDGE_ADMIN`.
- Relative paths are relative to the file. The file holds no secrets, only the paths of their files.
- A required key of an optional table is needed only with that table. `[[table]]` may be repeated.
"#;

const FOOTER: &str = "
This page is generated from the doc comments of the configuration types. To update it, run
`UPDATE_EXPECT=1 cargo ops test reference_page`.
";

fn type_name(shape: &Shape) -> String {
    match shape {
        Shape::Scalar(name) => match name.as_str() {
            "bool" => "boolean",
            "f64" => "number",
            "String" | "RegionName" | "ChannelId" | "RegionId" | "HeaderValue" | "Mailbox"
            | "TimeZone" => "string",
            "SellerColour" | "PictureHost" | "VenueZone" => "string",
            "PathBuf" => "path",
            "Url" => "URL",
            "SocketAddr" => "IP:port",
            "IpAddr" => "IP",
            "IpNet" => "CIDR",
            name if name.starts_with(['u', 'i']) || name.starts_with("NonZero") => "integer",
            name => panic!("name the type {name} for readers in {}", file!()),
        }
        .to_owned(),
        Shape::Keyword(word) => format!("`\"{word}\"`"),
        Shape::Optional(inner) => type_name(inner),
        Shape::List(inner) => format!("list of {}", type_name(inner)),
        Shape::Map(inner) => format!("table: name → {}", type_name(inner)),
        Shape::Object(_) => "table".to_owned(),
        Shape::Union(parts) => parts.iter().map(type_name).collect::<Vec<_>>().join(" or "),
    }
}

fn doc_comment(field: &syn::Field) -> String {
    let comments = field.attrs.iter().filter(|attribute| attribute.path().is_ident("doc"));
    let lines = comments.filter_map(|line| match &line.meta.require_name_value().ok()?.value {
        Expr::Lit(ExprLit { lit: Lit::Str(text), .. }) => Some(text.value()),
        _ => None,
    });
    markdown(lines.collect::<String>().trim())
}

/// The keys of a value that is a table, or may be one.
fn table_keys<'a>(shape: &'a Shape<'a>) -> Option<&'a [ShapeField<'a>]> {
    match shape {
        Shape::Object(fields) => Some(fields),
        Shape::Optional(inner) | Shape::List(inner) => table_keys(inner),
        Shape::Union(parts) => parts.iter().find_map(table_keys),
        _ => None,
    }
}

fn default_cell(key: &str, default: &KeyDefault, meaning: &str) -> String {
    let is_explained = meaning.to_lowercase().contains("default");
    match default {
        KeyDefault::Required => "required".to_owned(),
        KeyDefault::Constant(Value::Null) | KeyDefault::Computed if is_explained => {
            "see meaning".to_owned()
        }
        KeyDefault::Constant(Value::Null) => "none".to_owned(),
        KeyDefault::Constant(value) => format!("`{value}`"),
        KeyDefault::Computed => panic!("add \"Default: …\" to the doc comment of {key}"),
    }
}

/// The keys of one table, followed by a section for each table in it.
fn describe_table(tree: &SourceTree, path: &str, fields: &[ShapeField]) -> String {
    let mut rows = "\n| Key | Type | Default | Meaning |\n|---|---|---|---|\n".to_owned();
    let mut sections = String::new();
    for ShapeField { names, shape, source } in fields {
        let key = dotted(path, &names[0]);
        let source = source.as_ref().expect("a key is a field");
        let (kind, meaning) = (type_name(shape), doc_comment(source.field));
        let default = default_of(tree, source, shape);
        assert!(!meaning.is_empty(), "add a doc comment to {key}");

        if let Some(keys) = table_keys(shape) {
            let is_list = matches!(shape, Shape::List(_));
            let header = if is_list { format!("[[{key}]]") } else { format!("[{key}]") };
            let need = match default {
                KeyDefault::Required => "Required",
                _ => "Optional",
            };
            let kind = if is_list { "list of tables" } else { &kind };
            sections += &format!("\n### `{header}`\n\n{need} {kind}. {meaning}\n");
            sections += &describe_table(tree, &key, keys);
        } else {
            let default = default_cell(&key, &default, &meaning);
            rows += &format!("| `{key}` | {kind} | {default} | {meaning} |\n");
        }
    }
    rows + &sections
}

#[test]
fn the_reference_page_of_configuration_keys_is_current() {
    let tree = SourceTree::read(&root());
    let mut page = INTRODUCTION.to_owned();
    for server in SERVERS {
        let ServerKeys { variable_prefix, shape } = ServerKeys::read(&tree, server);
        page += &format!("\n## {server}\n\nIts variables begin with `{variable_prefix}`.\n");
        page += &describe_table(&tree, "", table_keys(&shape).expect("a table"));
    }
    expect_test::expect_file![root().join("docs/configuration.md")].assert_eq(&(page + FOOTER));
}
