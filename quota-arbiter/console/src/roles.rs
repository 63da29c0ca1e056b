//! The roles of a session in the console: they decide which routes answer, and which buttons and
//! links the pages show.

use std::sync::Arc;

use arbiter_api::{OperatorRole, RoleSet};
use arbiter_common::route_roles::{ROUTE_ROLES, check_roles};
use axum::{
    extract::{FromRequestParts, Request},
    middleware::Next,
    response::{Redirect, Response},
};
use http::{StatusCode, request::Parts};

use crate::{
    contents::layout::{MessagePage, page},
    context::ConsoleContext,
    sessions::ConsoleSession,
};

/// The roles of the person who uses the console. Others are sent to the login page.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ConsoleRole(pub(crate) RoleSet);

impl ConsoleRole {
    pub(crate) fn of(role: OperatorRole) -> Self {
        Self(role.into())
    }

    /// Whether a page should offer this route, such as `POST /console/concerts/{concert}/pause`.
    pub(crate) fn may(&self, route: &str) -> bool {
        let (method, path) = route.split_once(' ').unwrap_or_default();
        ROUTE_ROLES.check_set(self.0, method, path).is_ok()
    }
}

impl FromRequestParts<Arc<ConsoleContext>> for ConsoleRole {
    type Rejection = Redirect;

    async fn from_request_parts(
        parts: &mut Parts,
        context: &Arc<ConsoleContext>,
    ) -> Result<Self, Redirect> {
        ConsoleSession::from_request_parts(parts, context).await.map(|session| Self(session.roles))
    }
}

/// Refuses a session whose roles may not use the route, and sends others to the login page.
pub(crate) async fn require_role(
    session: ConsoleSession,
    request: Request,
    next: Next,
) -> Response {
    let Err(refused) = check_roles(session.roles, &request) else {
        return next.run(request).await;
    };
    let heading = "Your role does not allow this".to_owned();
    let text = format!("Nothing was done: {refused}.");
    page(StatusCode::FORBIDDEN, &MessagePage { heading, text, reload_s: None })
}
