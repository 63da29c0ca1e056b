//! OpenAPI description of the public API. Each handler describes its route in an attribute, and
//! this file adds what all routes have in common.
//!
//! A fuzzer compares the description with a running node.

use axum::extract::State;
use axum::response::{Html, IntoResponse, Response};
use http::header::{CACHE_CONTROL, CONTENT_TYPE};
use region_api::{Code, Problem, wire};
use serde_json::{Value, json};
use std::sync::{Arc, LazyLock};
use utoipa::OpenApi;

use crate::app::AppState;
use crate::sessions::authentication::Cookies;

/// The description is the same for everybody, and changes only with an upgrade.
const CACHING: [(http::HeaderName, &str); 1] = [(CACHE_CONTROL, "public, max-age=60")];

#[derive(OpenApi)]
#[openapi(
    paths(
        crate::sessions::api::create_session,
        crate::sessions::api::delete_session,
        crate::sessions::api::issue_challenge,
        crate::concerts::api::list_concerts,
        crate::concerts::api::get_concert,
        crate::codes::api::try_code,
        crate::join::api::handle_join_routed,
        crate::waiting_list::api::put_list_entry,
        crate::waiting_list::api::get_list_entry,
        crate::waiting_list::api::delete_list_entry,
        crate::reservation::api::handle_poll_routed,
        crate::reservation::api::cancel_reservation,
        crate::reservation::event_streams::stream_events,
        crate::reservation::api::reclaim_reservation,
        crate::queue_progress::api::handle_progress_routed,
        crate::payment::api::start_payment,
        crate::cards::api::save_card,
        crate::contact::api::put_contact,
        crate::ticket_names::api::put_names,
        crate::invoices::api::put_billing_address,
        crate::invoices::api::delete_billing_address,
        crate::invoices::api::list_invoices,
        crate::prices::api::put_prices,
        crate::seat_choice::api::get_free_seats,
        crate::seat_choice::api::get_public_seat_map,
        crate::seat_choice::api::get_seats_of_hold,
        crate::seat_choice::api::put_seats,
        crate::more_time::api::extend_hold,
        crate::refunds::api::refund_reservation,
        crate::draws::api::get_receipt,
        crate::draws::api::get_draw,
        crate::draws::api::put_wishes,
        crate::draws::files::get_list,
        crate::draws::files::get_file,
        crate::gates::check::handle_check_routed,
        crate::payment::webhook::receive_webhook,
        crate::overview::api::get_buyer_overview,
        crate::tickets::api::get_ticket,
        crate::transfers::api::get_offer,
        crate::transfers::api::open_offer,
        crate::transfers::api::withdraw_offer,
        crate::transfers::api::accept_ticket,
        crate::door::api::check_ticket,
        crate::door::api::undo_check,
        crate::door::api::get_door_list,
        crate::door::guests::search_tickets,
        crate::door::guests::admit_ticket,
        crate::door::guests::count_tickets,
        crate::health::get_health,
        crate::health::get_serving,
        crate::health::get_readiness,
        get_description,
        show_description,
    ),
    components(schemas(Problem, wire::DoorTicketList, wire::ProgressLink))
)]
struct PublicApi;

fn path_parameter(name: &str) -> Value {
    let pattern = match name {
        "concert" | "draw" | "region" => "^[a-z0-9][a-z0-9-]{0,31}$",
        "ticket" => r"^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(\.svg)?$",
        _ => "^[A-Za-z0-9_-]+$",
    };
    let schema = json!({ "type": "string", "pattern": pattern });
    json!({ "name": name, "in": "path", "required": true, "schema": schema })
}

/// Adds the parameters of the path, the refusals that follow from the kind of route, and the body
/// of all refusals. A status that the handler describes itself keeps its description.
fn complete_operation(path: &str, method: &str, operation: &mut Value) {
    let has_query = operation.get("parameters").is_some();
    let needs_token = operation.get("security").is_some();
    let mut variables: Vec<_> =
        path.split(['{', '}']).skip(1).step_by(2).map(path_parameter).collect();
    let has_variable = !variables.is_empty();
    if has_variable {
        variables.extend(operation["parameters"].as_array().into_iter().flatten().cloned());
        operation["parameters"] = variables.into();
    }
    // An optional body may be missing, but not `null` as utoipa says.
    if let Some(schema) = operation.pointer_mut("/requestBody/content/application~1json/schema") {
        let mut choices = schema["oneOf"].as_array().into_iter().flatten();
        if let Some(body) = choices.find(|it| it["type"] != "null").cloned() {
            *schema = body;
        }
    }
    // The default tag is the name of a Rust module.
    operation["tags"] = json!([]);
    let Some(responses) = operation["responses"].as_object_mut() else { return };
    let refusals: [(bool, &[Code]); 7] = [
        (method != "get" || has_query, &[Code::InvalidRequest]),
        (method != "get", &[Code::TooLarge]),
        (needs_token, &[Code::Unauthenticated]),
        (needs_token && has_variable, &[Code::Forbidden]),
        (has_variable, &[Code::NotFound]),
        (true, &[Code::Internal]),
        (true, &[Code::Overloaded, Code::Unavailable]),
    ];
    for (_, codes) in refusals.into_iter().filter(|(applies, _)| *applies) {
        let names: Vec<&str> = codes.iter().map(|code| code.as_str()).collect();
        let refusal = json!({ "description": names.join(", ") });
        responses.entry(codes[0].status().to_string()).or_insert(refusal);
    }
    for (_, refusal) in responses.iter_mut().filter(|(status, _)| status.starts_with(['4', '5'])) {
        refusal["content"][Problem::CONTENT_TYPE] =
            json!({ "schema": { "$ref": "#/components/schemas/Problem" } });
    }
}

/// Builds the description. `https` decides the name of the session cookie.
fn describe(https: bool) -> Value {
    let mut api = serde_json::to_value(PublicApi::openapi()).unwrap_or_else(|_| json!({}));
    for (path, methods) in api["paths"].as_object_mut().into_iter().flatten() {
        for (method, operation) in methods.as_object_mut().into_iter().flatten() {
            complete_operation(path, method, operation);
        }
    }
    // Only the answer to a poll has this field.
    api["components"]["schemas"]["Reservation"]["properties"]["progress"] =
        json!({ "$ref": "#/components/schemas/ProgressLink" });
    api["info"] = json!({
        "title": "Boxoffice: public API of a region", "version": env!("CARGO_PKG_VERSION"),
        "description": "Join a queue, follow a reservation, pay for it, show its tickets.",
        "license": { "name": "Apache-2.0", "identifier": "Apache-2.0" },
    });
    api["components"]["securitySchemes"] = json!({
        "session": { "type": "http", "scheme": "bearer", "description": "From POST /v1/session" },
        "cookie": { "type": "apiKey", "in": "cookie", "name": Cookies::of(https).session },
        "door": { "type": "http", "scheme": "bearer", "description": "Token of the door staff" },
    });
    api
}

/// For regions that browsers reach over HTTP, and over HTTPS.
static DESCRIPTIONS: [LazyLock<String>; 2] =
    [LazyLock::new(|| describe(false).to_string()), LazyLock::new(|| describe(true).to_string())];

/// Describes this API.
#[utoipa::path(
    get, path = "/openapi.json",
    responses((status = 200, description = "OpenAPI", body = Object)),
)]
pub(crate) async fn get_description(State(app): State<Arc<AppState>>) -> Response {
    let description = &DESCRIPTIONS[usize::from(app.config.uses_https())];
    (CACHING, [(CONTENT_TYPE, "application/json")], description.as_str()).into_response()
}

/// Describes this API on a web page.
#[utoipa::path(
    get, path = "/docs",
    responses((status = 200, description = "The page", body = String, content_type = "text/html")),
)]
pub(crate) async fn show_description() -> Response {
    let policy = "default-src 'none'; style-src 'unsafe-inline'; \
                  script-src 'unsafe-inline'; connect-src 'self'; frame-ancestors 'none'";
    (CACHING, [("content-security-policy", policy)], Html(include_str!("docs.html")))
        .into_response()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn every_referenced_schema_is_defined() {
        let api = describe(false);
        let text = api.to_string();
        let schemas = api["components"]["schemas"].as_object().unwrap();
        let named: BTreeSet<&str> = text
            .split("#/components/schemas/")
            .skip(1)
            .filter_map(|rest| rest.split('"').next())
            .collect();
        assert!(named.len() > 15, "{named:?}");
        for name in named {
            assert!(schemas.contains_key(name), "{name} is not defined");
        }
        assert_eq!(api["openapi"], "3.1.0");
    }

    /// The causes of the faults that `packages/checks/generated-client.sh` has found in a client.
    #[test]
    fn a_generator_of_clients_can_write_each_request_and_read_each_answer() {
        let api = describe(false);
        let paths = api["paths"].as_object().unwrap().values();
        let mut names = BTreeSet::new();
        for operation in paths.flat_map(|methods| methods.as_object().unwrap().values()) {
            let name = operation["operationId"].as_str().unwrap();
            assert!(names.insert(name), "two operations are named {name}");
            if let Some(body) = operation.get("requestBody") {
                let schema = &body["content"]["application/json"]["schema"];
                assert!(schema["$ref"].is_string() || schema["type"] == "object", "{name}: {body}");
            }

            let answers = operation["responses"].as_object().unwrap().values();
            for content in answers.filter_map(|answer| answer["content"].as_object()) {
                let is_readable =
                    |kind: &String| kind.starts_with("text/") || kind.ends_with("json");
                assert!(content.keys().any(is_readable), "{name} answers neither text nor JSON");
            }
        }
        let seats = &api["paths"]["/v1/concerts/{concert}/seats"]["get"]["parameters"];
        assert_eq!([&seats[0]["name"], &seats[1]["name"]], ["concert", "format"]);
    }

    #[test]
    fn the_documentation_page_loads_no_external_assets() {
        let page = include_str!("docs.html");
        assert!(!page.contains("http://") && !page.contains("https://") && !page.contains("src="));
    }
}
