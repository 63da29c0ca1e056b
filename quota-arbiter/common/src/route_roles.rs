//! The roles that may use each route of the operators' port, including the console's.

use arbiter_api::{
    OperatorRole::{self, BoxOffice, Finance, Programme},
    RoleRefused, RoleSet, RouteRoles,
};
use axum::extract::{MatchedPath, Request};

/// A route without a row is for `admin` only. The log and backups have none, because they contain
/// the codes of all concerts.
pub const ROUTE_ROLES: RouteRoles = RouteRoles(&[
    ("GET /metrics", OperatorRole::ALL),
    ("GET /v1/channels", OperatorRole::ALL),
    ("GET /v1/cluster", OperatorRole::ALL),
    ("GET /v1/concerts", OperatorRole::ALL),
    ("GET /v1/concerts/{concert}", OperatorRole::ALL),
    ("GET /v1/overview", OperatorRole::ALL),
    ("GET /v1/plans/{concert}", OperatorRole::ALL),
    ("GET /v1/quota/{concert}", OperatorRole::ALL),
    ("GET /v1/quota/{concert}/{tier}/channels/{channel}", OperatorRole::ALL),
    ("GET /v1/regions", OperatorRole::ALL),
    ("GET /v1/seat-maps", OperatorRole::ALL),
    ("GET /v1/seat-maps/{sha256}", OperatorRole::ALL),
    ("POST /v1/settlement/status", OperatorRole::ALL),
    ("POST /v1/concerts", &[Programme]),
    ("PUT /v1/concerts/{concert}", &[Programme]),
    ("DELETE /v1/concerts/{concert}", &[Programme]),
    ("POST /v1/concerts/{concert}/change", &[Programme]),
    ("POST /v1/concerts/{concert}/close", &[Programme]),
    ("POST /v1/concerts/{concert}/messages", &[Programme]),
    ("PUT /v1/concerts/{concert}/notice", &[Programme]),
    ("POST /v1/concerts/{concert}/pause", &[Programme]),
    ("POST /v1/concerts/{concert}/reopen", &[Programme]),
    ("POST /v1/concerts/{concert}/resume", &[Programme]),
    ("POST /v1/concerts/{concert}/seat-moves", &[Programme]),
    ("POST /v1/quota/{concert}/open", &[BoxOffice]),
    ("PUT /v1/quota/{concert}/{tier}/total", &[Programme]),
    ("PUT /v1/seat-maps/{sha256}", &[Programme]),
    ("PUT /v1/seat-maps/{sha256}/name", &[Programme]),
    ("GET /console", OperatorRole::ALL),
    ("GET /console/concerts", OperatorRole::ALL),
    ("GET /console/concerts/{concert}", OperatorRole::ALL),
    ("GET /console/box-office", &[BoxOffice]),
    ("GET /console/concerts/{concert}/overview", OperatorRole::ALL),
    ("GET /console/concerts/{concert}/readiness", OperatorRole::ALL),
    ("GET /console/concerts/{concert}/report", OperatorRole::ALL),
    ("GET /console/concerts/{concert}/seats", OperatorRole::ALL),
    ("GET /console/concerts/{concert}/shop", OperatorRole::ALL),
    ("GET /console/concerts/{concert}/share", OperatorRole::ALL),
    ("GET /console/halls", OperatorRole::ALL),
    ("GET /console/halls/{map}", OperatorRole::ALL),
    ("GET /console/halls/{map}/plan", OperatorRole::ALL),
    ("GET /console/concerts/{concert}/house-seats", &[Programme]),
    ("POST /console/concerts/{concert}/house-seats", &[Programme]),
    ("GET /console/concerts/{concert}/free-seats", OperatorRole::ALL),
    ("GET /console/passkeys", OperatorRole::ALL),
    ("POST /console/passkeys", OperatorRole::ALL),
    ("POST /console/passkeys/remove", OperatorRole::ALL),
    ("GET /console/pictures/{file}", OperatorRole::ALL),
    ("GET /console/regions/{region}", OperatorRole::ALL),
    ("GET /console/concerts/{concert}/door", OperatorRole::ALL),
    ("POST /console/concerts/{concert}/door", &[BoxOffice]),
    ("GET /console/concerts/{concert}/box-office", &[BoxOffice]),
    ("POST /console/concerts/{concert}/box-office", &[BoxOffice]),
    ("GET /console/concerts/{concert}/guest-list", &[BoxOffice]),
    ("POST /console/concerts/{concert}/guest-list", &[BoxOffice]),
    ("GET /console/concerts/{concert}/waiting-list", &[Finance, BoxOffice]),
    ("POST /console/concerts/{concert}/waiting-list", &[Finance, BoxOffice]),
    ("POST /console/halls", &[Programme]),
    ("POST /console/halls/{map}", &[Programme]),
    ("GET /console/new-concert", &[Programme]),
    ("POST /console/new-concert", &[Programme]),
    ("POST /console/concerts/{concert}/close", &[Programme]),
    ("GET /console/concerts/{concert}/codes", &[Programme]),
    ("POST /console/concerts/{concert}/codes", &[Programme]),
    ("POST /console/concerts/{concert}/code-file", &[Programme]),
    ("GET /console/concerts/{concert}/copy", &[Programme]),
    ("POST /console/concerts/{concert}/copy", &[Programme]),
    ("GET /console/concerts/{concert}/delete", &[Programme]),
    ("POST /console/concerts/{concert}/delete", &[Programme]),
    ("GET /console/concerts/{concert}/publish", &[Programme]),
    ("POST /console/concerts/{concert}/publish", &[Programme]),
    ("GET /console/concerts/{concert}/edit", &[Programme]),
    ("POST /console/concerts/{concert}/edit", &[Programme]),
    ("GET /console/concerts/{concert}/end-queue", &[Programme]),
    ("POST /console/concerts/{concert}/end-queue", &[Programme]),
    ("GET /console/concerts/{concert}/messages", &[Programme]),
    ("POST /console/concerts/{concert}/messages", &[Programme]),
    ("POST /console/concerts/{concert}/notice", &[Programme]),
    ("POST /console/concerts/{concert}/pause", &[Programme]),
    ("POST /console/concerts/{concert}/reopen", &[Programme]),
    ("POST /console/concerts/{concert}/resume", &[Programme]),
    ("GET /console/concerts/{concert}/revenue", &[Programme, Finance]),
    ("GET /console/invoices", &[Finance]),
    ("POST /console/invoices", &[Finance]),
    ("GET /console/invoices/{number}/pdf", &[Finance, BoxOffice]),
    ("GET /console/invoices/{number}/xml", &[Finance, BoxOffice]),
    ("POST /console/concerts/{concert}/export", &[Finance]),
    // The search tells whether an e-mail address has bought tickets.
    ("GET /console/order", &[Finance, BoxOffice]),
    ("POST /console/order", &[Finance, BoxOffice]),
    ("GET /console/orders", &[Finance, BoxOffice]),
    ("POST /console/orders", &[Finance, BoxOffice]),
    ("GET /console/concerts/{concert}/orders", &[Finance, BoxOffice]),
    ("POST /console/concerts/{concert}/orders", &[Finance, BoxOffice]),
    ("GET /console/concerts/{concert}/orders/{number}", &[Finance, BoxOffice]),
    ("GET /console/concerts/{concert}/orders/{number}/seats", &[Finance, BoxOffice]),
    ("POST /console/concerts/{concert}/orders/{number}/seats", &[Finance, BoxOffice]),
    ("GET /console/concerts/{concert}/orders/{number}/pdf", &[Finance, BoxOffice]),
    ("GET /console/concerts/{concert}/orders/{number}/resend", &[Finance, BoxOffice]),
    ("POST /console/concerts/{concert}/orders/{number}/resend", &[Finance, BoxOffice]),
    ("GET /console/concerts/{concert}/orders/{number}/contact", &[Finance, BoxOffice]),
    ("POST /console/concerts/{concert}/orders/{number}/contact", &[Finance, BoxOffice]),
    ("GET /console/concerts/{concert}/orders/{number}/rename", &[Finance, BoxOffice]),
    ("POST /console/concerts/{concert}/orders/{number}/rename", &[Finance, BoxOffice]),
    ("GET /console/concerts/{concert}/orders/{number}/refund", &[Finance]),
    ("POST /console/concerts/{concert}/orders/{number}/refund", &[Finance]),
    ("GET /console/concerts/{concert}/orders/{number}/refund-amount", &[Finance]),
    ("POST /console/concerts/{concert}/orders/{number}/refund-amount", &[Finance]),
    ("GET /console/concerts/{concert}/orders/{number}/undo", &[BoxOffice]),
    ("POST /console/concerts/{concert}/orders/{number}/undo", &[BoxOffice]),
    ("GET /console/concerts/{concert}/orders/{number}/pay-back", &[Finance, BoxOffice]),
    ("POST /console/concerts/{concert}/orders/{number}/pay-back", &[Finance, BoxOffice]),
    ("GET /console/concerts/{concert}/review", &[Finance]),
    ("POST /console/concerts/{concert}/review", &[Finance]),
    ("GET /console/refunds", &[Finance]),
    ("POST /console/refunds", &[Finance]),
    ("GET /console/till", &[Finance, BoxOffice]),
    ("GET /console/concerts/{concert}/orders/{number}/void", &[Finance]),
    ("POST /console/concerts/{concert}/orders/{number}/void", &[Finance]),
    ("GET /console/concerts/{concert}/orders/{number}/correct-invoice", &[Finance]),
    ("POST /console/concerts/{concert}/orders/{number}/correct-invoice", &[Finance]),
]);

/// Refuses a role that may not use the route of a request.
pub fn check_role(role: OperatorRole, request: &Request) -> Result<(), RoleRefused> {
    ROUTE_ROLES.check(role, request.method().as_str(), &route_of(request))
}

/// The same for a person in the console.
pub fn check_roles(roles: RoleSet, request: &Request) -> Result<(), RoleRefused> {
    ROUTE_ROLES.check_set(roles, request.method().as_str(), &route_of(request))
}

fn route_of(request: &Request) -> String {
    let matched = request.extensions().get::<MatchedPath>().map_or("", MatchedPath::as_str);
    // The controls of a concert share one route, and each has its own row.
    let action = request.uri().path().rsplit('/').next().unwrap_or_default();
    matched.replace("{action}", action)
}

/// The operator to whom a token belongs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TokenOwner {
    /// The name in the audit.
    pub name: String,
    /// What the operator may do.
    pub role: OperatorRole,
}
