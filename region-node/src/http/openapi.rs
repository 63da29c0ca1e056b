//! OpenAPI description of the public API. Schemas come from the wire types, routes from the table
//! below.
//!
//! A test compares the table with the router: every described route exists, and every route is
//! described.

use axum::extract::State;
use axum::response::{Html, IntoResponse, Response};
use http::header::CONTENT_TYPE;
use region_api::Code;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock};
use utoipa::OpenApi;

use super::authentication::Cookies;
use crate::app::AppState;
use crate::limits;

#[derive(OpenApi)]
#[openapi(components(schemas(
    region_api::Problem,
    region_api::wire::BuyerOverview,
    region_api::wire::BuyerTicketsAnswer,
    region_api::wire::BuyerTicketsRequest,
    region_api::wire::TicketChangesRequest,
    region_api::wire::TicketChangesAnswer,
    region_api::wire::ChallengeAnswer,
    region_api::wire::Concert,
    region_api::wire::ConcertList,
    region_api::wire::Contact,
    region_api::wire::DoorTicketList,
    region_api::wire::HealthAnswer,
    region_api::wire::JoinAnswer,
    region_api::wire::JoinRequest,
    region_api::wire::PaymentAnswer,
    region_api::wire::PaymentRequest,
    region_api::wire::ReadinessAnswer,
    region_api::wire::Reservation,
    region_api::wire::RevocationMessage,
    region_api::wire::SessionAnswer,
    region_api::wire::SessionRequest,
    region_api::wire::Ticket,
    region_api::wire::TicketCheckAnswer,
    region_api::wire::TicketCheckRequest
)))]
struct ApiSchemas;

/// Credentials that a route requires. Without a name it is open to everybody.
const SESSION: &str = "session";
const DOOR: &str = "door";

/// Description of one route. A body is named by its schema or, if it has none, by its media type.
struct ApiRoute {
    method: &'static str,
    path: &'static str,
    summary: &'static str,
    credentials: &'static str,
    /// Names of parameters in the query.
    query: &'static [&'static str],
    request: Option<&'static str>,
    answers: Vec<(u16, &'static str, &'static str)>,
    refusals: Vec<Code>,
}

fn route(method: &'static str, path: &'static str, summary: &'static str) -> ApiRoute {
    let (credentials, request, answers, refusals) = ("", None, Vec::new(), Vec::new());
    ApiRoute { method, path, summary, credentials, query: &[], request, answers, refusals }
}

impl ApiRoute {
    fn needs(self, credentials: &'static str) -> Self {
        Self { credentials, ..self }
    }
    fn takes_query(self, query: &'static [&'static str]) -> Self {
        Self { query, ..self }
    }
    fn takes(self, body: &'static str) -> Self {
        Self { request: Some(body), ..self }
    }
    fn answers(mut self, status: u16, description: &'static str, body: &'static str) -> Self {
        self.answers.push((status, description, body));
        self
    }
    /// For the owner of a reservation.
    fn changes_reservation(self, description: &'static str, body: &'static str) -> Self {
        let answers = self.needs(SESSION).answers(200, description, body);
        answers.refuses(BODY).refuses(OWNED).refuses(&[Code::Conflict])
    }
    fn refuses(mut self, codes: &[Code]) -> Self {
        self.refusals.extend(codes);
        self
    }
}

/// Refusals of every route with a body.
const BODY: &[Code] = &[Code::InvalidRequest, Code::TooLarge, Code::Unavailable];
/// Refusals of a route that only the owner of a reservation or ticket may use.
const OWNED: &[Code] = &[Code::Unauthenticated, Code::Forbidden, Code::NotFound, Code::Unavailable];

fn routes() -> [ApiRoute; 26] {
    let session = [Code::Unauthenticated, Code::Forbidden];
    [
        route("post", "/v1/session", "Begin or renew a session")
            .takes("SessionRequest")
            .answers(201, "The session, also as cookie", "SessionAnswer")
            .refuses(BODY)
            .refuses(&session),
        route(
            "delete",
            "/v1/session",
            "Sign out: end the session with all its renewals, delete the cookies",
        )
        .needs(SESSION)
        .answers(204, "Signed out; other regions follow when they are reachable", "")
        .refuses(BODY)
        .refuses(&session),
        route("post", "/v1/revocations", "Store revocations from another region")
            .takes("RevocationMessage")
            .answers(204, "Stored", "")
            .refuses(BODY),
        route("post", "/v1/limits/tickets", "Tickets of buyers in this region, for other regions")
            .takes("BuyerTicketsRequest")
            .answers(200, "Buyers who have tickets or are about to get some", "BuyerTicketsAnswer")
            .refuses(BODY)
            .refuses(&[Code::Unauthenticated]),
        route("post", "/v1/tickets/changes", "Changed tickets, for the backup region")
            .takes("TicketChangesRequest")
            .answers(200, "The tickets", "TicketChangesAnswer")
            .refuses(BODY)
            .refuses(&[Code::Unauthenticated]),
        route("get", "/v1/challenge", "A challenge to solve").answers(
            200,
            "The challenge",
            "ChallengeAnswer",
        ),
        route("get", "/v1/concerts", "Search concerts, by the opening of their sale")
            .takes_query(&["search", "state", "after", "limit"])
            .answers(200, "The concerts", "ConcertList")
            .answers(304, "Not modified", "")
            .refuses(&[Code::InvalidRequest, Code::Unavailable]),
        route("get", "/v1/concerts/{concert}", "One concert")
            .answers(200, "The concert", "Concert")
            .answers(304, "Not modified", "")
            .refuses(&[Code::NotFound, Code::Unavailable]),
        route("post", "/v1/concerts/{concert}/reservations", "Join the queue")
            .needs(SESSION)
            .takes("JoinRequest")
            .answers(202, "Added to the queue, on disk", "JoinAnswer")
            .answers(200, "The reservation that this user already has", "JoinAnswer")
            .refuses(BODY)
            .refuses(OWNED)
            .refuses(&[Code::ChallengeRequired, Code::Conflict, Code::SaleNotOpen])
            .refuses(&[Code::SaleClosed, Code::SoldOut, Code::LimitExceeded, Code::RateLimited]),
        route("get", "/v1/reservations/{id}", "Status of a reservation")
            .needs(SESSION)
            .answers(200, "The reservation", "Reservation")
            .refuses(OWNED)
            .refuses(&[Code::RateLimited]),
        route("delete", "/v1/reservations/{id}", "Cancel a reservation")
            .changes_reservation("The cancelled reservation", "Reservation"),
        route("get", "/v1/reservations/{id}/events", "Status changes as server-sent events")
            .needs(SESSION)
            .answers(200, "Events whose data is a Reservation", "text/event-stream")
            .refuses(OWNED)
            .refuses(&[Code::RateLimited]),
        route(
            "post",
            "/v1/reservations/{id}/reclaim",
            "Restore a reservation that was lost with the queue",
        )
        .changes_reservation("The reservation", "Reservation"),
        route("post", "/v1/reservations/{id}/payment", "Open the payment of a hold")
            .takes("PaymentRequest")
            .changes_reservation("The payment", "PaymentAnswer"),
        route("put", "/v1/reservations/{id}/contact", "Where the buyer gets mails")
            .needs(SESSION)
            .takes("Contact")
            .answers(204, "Stored", "")
            .refuses(BODY)
            .refuses(OWNED)
            .refuses(&[Code::Conflict]),
        route("post", "/v1/reservations/{id}/more-time", "Extend a hold, once")
            .changes_reservation("The reservation", "Reservation"),
        route("post", "/v1/webhooks/stripe", "Webhook of the payment provider")
            .takes("application/json")
            .answers(200, "Received", "application/json")
            .refuses(BODY),
        route("get", "/v1/me", "Reservations and tickets of the buyer in all regions")
            .needs(SESSION)
            .answers(200, "The overview", "BuyerOverview")
            .refuses(&[Code::Unauthenticated, Code::Unavailable]),
        route("get", "/v1/tickets/{ticket}", "A ticket")
            .needs(SESSION)
            .answers(200, "The ticket", "Ticket")
            .refuses(OWNED),
        route("get", "/v1/tickets/{ticket}.svg", "A ticket's QR code")
            .needs(SESSION)
            .answers(200, "The picture", "image/svg+xml")
            .refuses(OWNED),
        route("post", "/v1/tickets/check", "Check a ticket at the entrance")
            .needs(DOOR)
            .takes("TicketCheckRequest")
            .answers(200, "Whether the ticket admits its holder", "TicketCheckAnswer")
            .refuses(BODY)
            .refuses(&[Code::Unauthenticated]),
        route("get", "/v1/tickets/void", "Void and used tickets, for doors without a connection")
            .needs(DOOR)
            .takes_query(&["concert"])
            .answers(
                200,
                "A JSON Web Signature whose payload is a DoorTicketList",
                "application/jose",
            )
            .refuses(&[Code::InvalidRequest, Code::Unauthenticated])
            .refuses(&[Code::NotFound, Code::Unavailable]),
        route("get", "/healthz", "Liveness check").answers(200, "Alive", "HealthAnswer"),
        route("get", "/readyz", "Readiness check: whether reservations are accepted")
            .answers(200, "Ready", "ReadinessAnswer")
            .answers(503, "Reasons why reservations are not accepted", "ReadinessAnswer"),
        route("get", "/openapi.json", "This description").answers(
            200,
            "OpenAPI",
            "application/json",
        ),
        route("get", "/docs", "This description as a web page").answers(200, "A page", "text/html"),
    ]
}

fn parameter(name: &str, place: &str) -> Value {
    let schema = match name {
        "concert" => json!({ "type": "string", "pattern": "^[a-z0-9][a-z0-9-]{0,31}$" }),
        "ticket" => json!({ "type": "string", "format": "uuid" }),
        _ => json!({ "type": "string", "minLength": 1, "pattern": "^[A-Za-z0-9_-]+$" }),
    };
    json!({ "name": name, "in": place, "required": true, "schema": schema })
}

fn query_parameter(name: &str) -> Value {
    let schema = match name {
        "concert" => return parameter(name, "query"),
        "state" => json!({ "$ref": "#/components/schemas/ConcertState" }),
        "limit" => {
            json!({ "type": "integer", "minimum": 1, "maximum": limits::CONCERTS_LISTED_MAX })
        }
        _ => json!({ "type": "string" }),
    };
    json!({ "name": name, "in": "query", "schema": schema })
}

fn content(body: &str) -> Value {
    let schema = match body {
        "" => return json!({}),
        "application/json" => json!({ "type": "object" }),
        _ if body.contains('/') => json!({ "type": "string" }),
        _ => json!({ "$ref": format!("#/components/schemas/{body}") }),
    };
    let kind = if body.contains('/') { body } else { "application/json" };
    json!({ kind: { "schema": schema } })
}

fn operation(route: &ApiRoute) -> Value {
    let mut responses: BTreeMap<String, Value> = BTreeMap::new();
    // Every route may return these two.
    let codes = route.refusals.iter().chain(&[Code::Overloaded, Code::Internal]);
    let mut names: BTreeMap<u16, BTreeSet<&str>> = BTreeMap::new();
    for code in codes {
        names.entry(code.status()).or_default().insert(code.as_str());
    }
    let problem = json!({ "schema": { "$ref": "#/components/schemas/Problem" } });
    for (status, names) in names {
        let description = names.into_iter().collect::<Vec<_>>().join(", ");
        let content = json!({ "application/problem+json": problem });
        responses
            .insert(status.to_string(), json!({ "description": description, "content": content }));
    }
    for (status, description, body) in &route.answers {
        let key = status.to_string();
        let mut kinds = content(body);
        if let (Some(kinds), Some(earlier)) = (kinds.as_object_mut(), responses.get(&key)) {
            kinds.extend(earlier["content"].as_object().cloned().unwrap_or_default());
        }
        responses.insert(key, json!({ "description": description, "content": kinds }));
    }
    let names = route.path.split('{').skip(1).filter_map(|rest| rest.split_once('}'));
    let in_path = names.map(|(name, _)| parameter(name, "path"));
    let in_query = route.query.iter().map(|name| query_parameter(name));
    let parameters: Vec<Value> = in_path.chain(in_query).collect();
    let mut operation =
        json!({ "summary": route.summary, "parameters": parameters, "responses": responses });
    if let Some(body) = route.request {
        let required = !matches!(body, "SessionRequest" | "PaymentRequest");
        operation["requestBody"] = json!({ "required": required, "content": content(body) });
    }
    operation["security"] = match route.credentials {
        SESSION => json!([{ "session": [] }, { "cookie": [] }]),
        DOOR => json!([{ "door": [] }]),
        _ => json!([]),
    };
    operation
}

/// Builds the description. `https` decides the name of the session cookie.
fn describe(https: bool) -> Value {
    let mut api = serde_json::to_value(ApiSchemas::openapi()).unwrap_or_else(|_| json!({}));
    let mut paths = Map::new();
    for route in routes() {
        let path = paths.entry(route.path).or_insert_with(|| json!({}));
        path[route.method] = operation(&route);
    }
    api["info"] = json!({
        "title": "Boxoffice: public API of a region", "version": env!("CARGO_PKG_VERSION"),
        "description": "Join a queue, follow a reservation, pay for it, show its tickets.",
        "license": { "name": "Apache-2.0", "identifier": "Apache-2.0" },
    });
    api["paths"] = Value::Object(paths);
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

/// `GET /openapi.json`
pub(crate) async fn openapi(State(app): State<Arc<AppState>>) -> Response {
    let description = &DESCRIPTIONS[usize::from(app.config.uses_https())];
    ([(CONTENT_TYPE, "application/json")], description.as_str()).into_response()
}

/// `GET /docs`
pub(crate) async fn docs() -> Response {
    let policy = "default-src 'none'; style-src 'unsafe-inline'; \
                  script-src 'unsafe-inline'; connect-src 'self'; frame-ancestors 'none'";
    ([("content-security-policy", policy)], Html(include_str!("docs.html"))).into_response()
}

#[cfg(test)]
mod tests {
    use super::*;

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

    #[test]
    fn the_documentation_page_loads_no_external_assets() {
        let page = include_str!("docs.html");
        assert!(!page.contains("http://") && !page.contains("https://") && !page.contains("src="));
    }
}
