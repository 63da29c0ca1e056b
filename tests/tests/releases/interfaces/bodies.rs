//! `bodies.txt`: the fields and keywords of queries and JSON requests, and those of the responses
//! in the node's OpenAPI description.

use super::serde_shape::{Direction, ShapeReader};
use super::source_tree::{Identifiers, SourceTree, attribute_arguments, split_path};
use super::{assert_source_keeps, pattern, routes};
use std::collections::BTreeSet;
use syn::visit::Visit as _;
use syn::{ItemFn, Stmt};

/// Route, part and type of the bodies whose handlers do not name the type.
const UNNAMED_TYPES: &[(&str, &str, &str)] = &[
    ("arbiter GET /v1/cluster", "query", "ReadQuery"),
    ("arbiter GET /v1/quota/{}", "query", "ReadQuery"),
    ("arbiter GET /v1/regions", "query", "ReadQuery"),
    ("arbiter GET /v1/revoked-keys", "query", "ReadQuery"),
    ("arbiter POST /v1/concerts/{}/seat-moves", "request", "SeatMove"),
    ("arbiter POST /v1/settlement", "request", "SettlementRequest"),
    ("arbiter PUT /v1/seat-maps/{}", "request", "SeatPlan"),
    ("node GET /v1/tickets/void", "response", "DoorTicketList"),
    ("node POST /r/{}/contact", "request", "ContactDraft"),
    ("node-admin POST /v1/people/export", "request", "PersonRequest"),
    ("node-admin POST /v1/people/forget", "request", "PersonRequest"),
    ("node-admin POST /v1/settlement", "request", "SettlementRequest"),
    ("node-admin PUT /v1/people/salts", "request", "PersonSalts"),
    ("node-admin PUT /v1/seat-maps/{}", "request", "SeatPlan"),
    ("node-peer POST /v1/limits/tickets", "request", "BuyerTicketsRequest"),
];

/// The `T` of a parameter `Query<T>` or `Json<T>`.
fn extracted_type(handler: &ItemFn, extractor: &str) -> Option<String> {
    let mut names = Identifiers::default();
    handler.sig.inputs.iter().for_each(|input| names.visit_fn_arg(input));
    let position = names.0.iter().rposition(|name| name == extractor)?;
    names.0.get(position + 1).cloned()
}

/// The first type that a `let` names together with the body: `let Move { .. } = request.body()`.
fn parsed_type(handler: &ItemFn, reader: ShapeReader) -> Option<String> {
    handler.block.stmts.iter().find_map(|statement| {
        let Stmt::Local(binding) = statement else { return None };
        let mut names = Identifiers::default();
        names.visit_local(binding);
        let readers = ["body", "body_bytes", "body_of_size", "body_with_definitions"];
        names.0.iter().find(|name| readers.contains(&name.as_str()))?;
        let mut types = names.0.into_iter().filter(|name| name.starts_with(char::is_uppercase));
        types.find(|name| !reader.named(&split_path(name)).paths("").is_empty())
    })
}

pub(super) fn entries(tree: &SourceTree) -> BTreeSet<String> {
    let described = pattern(r"(request_)?body = (?:Option < )?([[:word:]: ]+)");
    let mut entries = refusal_entries(tree);
    for (route, handler) in routes::handlers(tree) {
        let Some((file, handler)) = handler else { continue };
        let input = ShapeReader { tree, file, direction: Direction::Input };
        let output = ShapeReader { direction: Direction::Output, ..input };
        let mut add = |part: &str, name: &str| {
            let reader = if part == "response" { output } else { input };
            let paths = reader.named(&split_path(name)).paths("");
            entries.extend(paths.iter().map(|path| format!("{route} {part} {path}")));
        };

        let openapi = attribute_arguments(&handler.attrs, "path");
        for found in described.captures_iter(&openapi) {
            add(if found.get(1).is_some() { "request" } else { "response" }, &found[2]);
        }
        if let Some(name) = extracted_type(handler, "Query") {
            add("query", &name);
        }
        if openapi.is_empty()
            && !route.contains(" GET ")
            && let Some(name) = extracted_type(handler, "Json").or(parsed_type(handler, input))
        {
            add("request", &name);
        }
        for (_, part, name) in UNNAMED_TYPES.iter().filter(|(known, ..)| *known == route) {
            add(part, name);
        }
    }
    entries
}

/// The body of all refusals. A macro defines its codes.
fn refusal_entries(tree: &SourceTree) -> BTreeSet<String> {
    let file = tree.file_with("", "\ncodes! {");
    let reader = ShapeReader { tree, file, direction: Direction::Output };
    let mut paths = reader.named(&split_path("Problem")).paths("");
    let codes = pattern(r"(?s)\ncodes! \{.*?\n\}").find(&file.text).expect("the codes").as_str();
    let code = pattern(r#""([a-z_]+)""#);
    paths.extend(code.captures_iter(codes).map(|found| format!("code = {}", &found[1])));
    paths.iter().map(|path| format!("refusal {path}")).collect()
}

#[test]
fn released_fields_of_requests_and_responses_exist() {
    let advice = "Keep these fields. A request may keep an old name as #[serde(alias = \"…\")]; a \
                  response must still contain it.";
    assert_source_keeps("bodies", entries, advice);
}
