//! Authentication by client certificate or bearer token, and the roles that routes require.

use std::sync::Arc;

use arbiter_api::CertificateRole;
use axum::{
    Extension,
    extract::{Request, State},
    middleware::Next,
    response::{IntoResponse, Response},
};
use common::http::bearer_token;
use common_api::Code;

use super::{ApiContext, Refusal, connection::ClientConnection};

/// The client's role, as a request extension.
#[derive(Clone, Debug)]
pub(super) struct AuthenticatedRole(pub(super) CertificateRole);

/// Refuses clients without a role.
pub(super) async fn authenticate(
    State(context): State<Arc<ApiContext>>,
    Extension(client): Extension<ClientConnection>,
    mut request: Request,
    next: Next,
) -> Response {
    let role = match &client.role {
        Some(Ok(role)) => role.clone(),
        Some(Err(problem)) => {
            let detail = format!("your certificate: {problem}");
            return Refusal::new(Code::Forbidden, detail).into_response();
        }
        None => {
            let token = bearer_token(request.headers()).unwrap_or_default();
            let Some(operator) = context.operator_tokens.operator(token.as_bytes()) else {
                let detail = "an operator's token is needed for this";
                return Refusal::new(Code::Unauthenticated, detail).into_response();
            };
            operator.clone()
        }
    };
    client.protect();
    request.extensions_mut().insert(AuthenticatedRole(role));
    next.run(request).await
}

/// For the metrics: operators, and clients with the reader token.
pub(super) async fn authenticate_for_metrics(
    context: State<Arc<ApiContext>>,
    client: Extension<ClientConnection>,
    request: Request,
    next: Next,
) -> Response {
    let token = bearer_token(request.headers()).filter(|_| client.role.is_none());
    if token.is_some_and(|token| context.operator_tokens.is_reader(token.as_bytes())) {
        return next.run(request).await;
    }
    match &client.role {
        Some(Ok(role @ (CertificateRole::Region(_) | CertificateRole::Arbiter(_)))) => {
            forbidden(role, "operators")
        }
        _ => authenticate(context, client, request, next).await,
    }
}

fn forbidden(role: &CertificateRole, allowed: &str) -> Response {
    let detail = format!("your certificate says {role}; this is for {allowed}");
    Refusal::new(Code::Forbidden, detail).into_response()
}

/// For commands: operators only.
pub(super) async fn require_operator(
    Extension(AuthenticatedRole(role)): Extension<AuthenticatedRole>,
    request: Request,
    next: Next,
) -> Response {
    match role {
        CertificateRole::Operator(_) => next.run(request).await,
        CertificateRole::Region(_) | CertificateRole::Arbiter(_) => forbidden(&role, "operators"),
    }
}

/// For reads: operators and arbiters.
pub(super) async fn require_reader(
    Extension(AuthenticatedRole(role)): Extension<AuthenticatedRole>,
    request: Request,
    next: Next,
) -> Response {
    match role {
        CertificateRole::Operator(_) | CertificateRole::Arbiter(_) => next.run(request).await,
        CertificateRole::Region(_) => forbidden(&role, "operators and arbiters"),
    }
}
