//! The roles that may use each route of the operators' port, and the routes that the console
//! may call.

use arbiter_api::OperatorRole::{self, BoxOffice, Finance, Programme};
use arbiter_api::team::TeamMember;
use arbiter_api::{RoleRefused, RouteRoles};
use axum::extract::{MatchedPath, Request};
use common::http::Refusal;
use region_api::Code;

/// A route without a row is for `admin` only.
const ROUTE_ROLES: RouteRoles = RouteRoles(&[
    ("GET /metrics", OperatorRole::ALL),
    ("GET /readyz", OperatorRole::ALL),
    ("GET /v1/concerts", OperatorRole::ALL),
    ("GET /v1/concerts/{concert}/definition", OperatorRole::ALL),
    ("GET /v1/concerts/{concert}/demand", OperatorRole::ALL),
    ("GET /v1/concerts/{concert}/details", OperatorRole::ALL),
    ("GET /v1/concerts/{concert}/preview", OperatorRole::ALL),
    ("GET /v1/concerts/{concert}/seats", OperatorRole::ALL),
    ("GET /v1/concerts/{concert}/waiting-list", OperatorRole::ALL),
    ("GET /v1/draws/{draw}", OperatorRole::ALL),
    ("GET /v1/draws/{draw}/demand", OperatorRole::ALL),
    ("GET /v1/draws/{draw}/file", OperatorRole::ALL),
    ("GET /v1/draws/{draw}/lists/{region}", OperatorRole::ALL),
    ("GET /v1/pictures/{file}", OperatorRole::ALL),
    ("GET /v1/queue", OperatorRole::ALL),
    ("GET /v1/seat-maps", OperatorRole::ALL),
    ("GET /v1/seat-maps/{sha256}", OperatorRole::ALL),
    ("POST /v1/settlement/status", OperatorRole::ALL),
    ("GET /v1/shop", &[Programme]),
    ("GET /v1/shop/preview", &[]),
    ("POST /v1/shop/test-mail", &[]),
    ("GET /v1/status", OperatorRole::ALL),
    ("GET /v1/tickets/count", OperatorRole::ALL),
    ("PUT /v1/concerts/{concert}", &[Programme]),
    ("DELETE /v1/concerts/{concert}", &[Programme]),
    ("POST /v1/concerts/{concert}/close", &[Programme]),
    ("GET /v1/concerts/{concert}/end-queue", &[Programme]),
    ("POST /v1/concerts/{concert}/end-queue", &[Programme]),
    ("POST /v1/concerts/{concert}/mail-preview", &[Programme]),
    ("GET /v1/concerts/{concert}/messages", &[Programme]),
    ("POST /v1/concerts/{concert}/messages", &[Programme]),
    ("POST /v1/concerts/{concert}/test-message", &[Programme]),
    ("PUT /v1/concerts/{concert}/notice", &[Programme]),
    ("POST /v1/concerts/{concert}/pause", &[Programme]),
    ("POST /v1/concerts/{concert}/reopen", &[Programme]),
    ("POST /v1/concerts/{concert}/resume", &[Programme]),
    ("POST /v1/concerts/{concert}/seat-moves", &[Programme]),
    ("POST /v1/pictures", &[Programme]),
    ("PUT /v1/seat-maps/{sha256}", &[Programme]),
    ("PUT /v1/seat-maps/{sha256}/name", &[Programme]),
    ("GET /v1/archived-payments/{payment}", &[Finance]),
    ("GET /v1/concerts/{concert}/cancellation", &[Finance]),
    ("GET /v1/concerts/{concert}/export", &[Finance]),
    ("POST /v1/concerts/{concert}/refund-order", &[Finance]),
    ("POST /v1/concerts/{concert}/refund-amount", &[Finance]),
    ("GET /v1/concerts/{concert}/review", &[Finance]),
    ("POST /v1/concerts/{concert}/review", &[Finance]),
    ("GET /v1/concerts/{concert}/tiers/{tier}/cancellation", &[Finance]),
    ("POST /v1/concerts/{concert}/orders/{number}/correct-invoice", &[Finance]),
    ("GET /v1/invoices", &[Finance]),
    ("GET /v1/ledger", &[Finance]),
    ("POST /v1/payments/{payment}/sync", &[Finance]),
    ("GET /v1/revenue", &[Programme, Finance]),
    ("GET /v1/refunds", &[Finance]),
    ("POST /v1/refunds/{id}/paid", &[Finance]),
    ("POST /v1/refunds/{id}/retry", &[Finance]),
    ("POST /v1/ticket-copies/{ticket}/refund", &[Finance]),
    ("POST /v1/concerts/{concert}/orders/{number}/void", &[Finance]),
    ("GET /v1/concerts/{concert}/orders/{number}", &[Finance, BoxOffice]),
    ("PUT /v1/concerts/{concert}/orders/{number}/contact", &[Finance, BoxOffice]),
    ("PUT /v1/concerts/{concert}/orders/{number}/name", &[Finance, BoxOffice]),
    ("GET /v1/concerts/{concert}/orders/{number}/details", &[Finance, BoxOffice]),
    ("GET /v1/concerts/{concert}/orders/{number}/pdf", &[Finance, BoxOffice]),
    ("POST /v1/concerts/{concert}/orders/{number}/resend", &[Finance, BoxOffice]),
    ("PUT /v1/concerts/{concert}/orders/{number}/seats", &[Finance, BoxOffice]),
    ("POST /v1/orders/search", &[Finance, BoxOffice]),
    ("GET /v1/invoices/{number}/pdf", &[Finance, BoxOffice]),
    ("GET /v1/invoices/{number}/xml", &[Finance, BoxOffice]),
    ("GET /v1/reservations/{id}/history", &[Finance, BoxOffice]),
    ("POST /v1/concerts/{concert}/orders/{number}/refund-preview", &[Finance, BoxOffice]),
    ("GET /v1/till", &[Finance, BoxOffice]),
    // For `admin` only, but with a row, so that the console may call them.
    ("POST /v1/people/find", &[]),
    ("POST /v1/people/forget", &[]),
    ("POST /v1/concerts/{concert}/orders/{number}/undo", &[BoxOffice]),
    ("POST /v1/concerts/{concert}/orders/{number}/pay-back", &[Finance, BoxOffice]),
    ("POST /v1/concerts/{concert}/waiting-list/search", &[Finance, BoxOffice]),
    ("POST /v1/concerts/{concert}/waiting-list/remove", &[Finance, BoxOffice]),
    ("POST /v1/concerts/{concert}/issue", &[BoxOffice]),
    ("POST /v1/concerts/{concert}/issue-preview", &[BoxOffice]),
    ("POST /v1/concerts/{concert}/door-tokens", &[BoxOffice]),
    ("POST /v1/concerts/{concert}/door-tokens/revoke", &[BoxOffice]),
    ("POST /v1/tickets/admit", &[BoxOffice]),
    ("POST /v1/tickets/search", &[BoxOffice]),
]);

/// Beginnings of routes that have a row, but that no page of the console needs.
const NOT_RELAYED: [&str; 5] =
    ["/metrics", "/v1/archived-payments", "/v1/draws", "/v1/ledger", "/v1/payments"];

/// Marks a request that the console has relayed. No client of a port can set it.
#[derive(Clone)]
pub(crate) struct FromConsole {
    /// The member whom the call names instead of a token.
    pub(crate) member: Option<TeamMember>,
}

/// Whether the console may call a route. Routes without a row are never relayed, so that a
/// leader that was taken over cannot use an admin's login to change a region's books.
fn is_relayed(method: &str, path: &str) -> bool {
    ROUTE_ROLES.0.iter().any(|(route, _)| route.split_once(' ') == Some((method, path)))
        && !NOT_RELAYED.iter().any(|beginning| path.starts_with(beginning))
}

/// Refuses a role that may not use the route of a request.
pub(super) fn check_role(role: OperatorRole, request: &Request) -> Result<(), Refusal> {
    ROUTE_ROLES.check(role, request.method().as_str(), route_of(request)?).map_err(forbidden)
}

/// Refuses a member none of whose roles may use it.
pub(super) fn check_member(member: &TeamMember, request: &Request) -> Result<(), Refusal> {
    let (method, path) = (request.method().as_str(), route_of(request)?);
    ROUTE_ROLES.check_set(member.roles, method, path).map_err(forbidden)
}

fn forbidden(refused: RoleRefused) -> Refusal {
    Refusal::new(Code::Forbidden, refused.to_string())
}

/// The pattern that the router has matched, unless the console may not call it.
fn route_of(request: &Request) -> Result<&str, Refusal> {
    let path = request.extensions().get::<MatchedPath>().map_or("", MatchedPath::as_str);
    let is_from_console = request.extensions().get::<FromConsole>().is_some();
    if is_from_console && !is_relayed(request.method().as_str(), path) {
        return Err(Refusal::new(Code::Forbidden, "this node has no such route for the console"));
    }
    Ok(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_console_reaches_neither_the_books_nor_a_route_for_admins_only() {
        assert!(is_relayed("POST", "/v1/concerts/{concert}/refund-order"));
        for (method, path) in [
            ("GET", "/v1/ledger"),
            ("POST", "/v1/people/export"),
            ("POST", "/v1/concerts/{concert}/accept-books"),
            ("PUT", "/v1/ticket-copies"),
            ("GET", ""),
        ] {
            assert!(!is_relayed(method, path), "{method} {path}");
        }
    }
}
