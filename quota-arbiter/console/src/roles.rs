//! The role of a session in the console: it decides which routes answer, and which buttons and
//! links the pages show.

use std::{sync::Arc, time::Instant};

use arbiter_api::OperatorRole;
use arbiter_common::route_roles::{ROUTE_ROLES, check_role};
use axum::{
    extract::{FromRequestParts, Request, State},
    middleware::Next,
    response::{Redirect, Response},
};
use http::{StatusCode, request::Parts};

use crate::{
    contents::layout::{MessagePage, page},
    context::ConsoleContext,
    sessions::session_owner,
};

/// The role of the operator who uses the console. Others are sent to the login page.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ConsoleRole(pub(crate) OperatorRole);

impl ConsoleRole {
    /// Whether a page should offer this route, such as `POST /console/concerts/{concert}/pause`.
    pub(crate) fn may(&self, route: &str) -> bool {
        let (method, path) = route.split_once(' ').unwrap_or_default();
        ROUTE_ROLES.check(self.0, method, path).is_ok()
    }
}

impl FromRequestParts<Arc<ConsoleContext>> for ConsoleRole {
    type Rejection = Redirect;

    async fn from_request_parts(
        parts: &mut Parts,
        context: &Arc<ConsoleContext>,
    ) -> Result<Self, Redirect> {
        session_owner(parts, context).map(|owner| Self(owner.role))
    }
}

/// Refuses a session whose role may not use the route. Without a session, the handler sends the
/// browser to the login page.
pub(crate) async fn require_role(
    State(context): State<Arc<ConsoleContext>>,
    request: Request,
    next: Next,
) -> Response {
    let operator = context.sessions.operator(request.headers(), Instant::now());
    let Some(Err(refused)) = operator.map(|it| check_role(it.role, &request)) else {
        return next.run(request).await;
    };
    let heading = "Your role does not allow this".to_owned();
    let text = format!("Nothing was done: {refused}.");
    page(StatusCode::FORBIDDEN, &MessagePage { heading, text, reload_s: None })
}
