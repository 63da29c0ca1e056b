//! Authentication by client certificate or bearer token, and the roles that routes require.

use std::sync::Arc;

use arbiter_api::{CertificateRole, OperatorRole};
use arbiter_common::{connection::ClientConnection, route_roles::check_role};
use axum::{
    Extension,
    extract::{Request, State},
    middleware::Next,
    response::{IntoResponse, Response},
};
use common::http::bearer_token;
use common_api::Code;
use quota_protocol::ChannelId;

use super::{ApiContext, Refusal};

/// The client's role, as a request extension.
#[derive(Clone, Debug)]
pub(super) struct AuthenticatedRole(pub(super) CertificateRole);

/// The client of a channel's route, as a request extension.
#[derive(Clone, Debug)]
pub(super) enum ChannelCaller {
    Channel(ChannelId),
    Other(CertificateRole),
}

/// For a channel's counters: also clients with the token of a channel, which no other route
/// accepts. Their connections are not protected, so they cannot keep operators out.
pub(super) async fn authenticate_for_channels(
    State(context): State<Arc<ApiContext>>,
    Extension(client): Extension<ClientConnection>,
    mut request: Request,
    next: Next,
) -> Response {
    let token = bearer_token(request.headers()).filter(|_| client.role.is_none());
    let channel = token.and_then(|token| context.channel_tokens.load().channel(token.as_bytes()));
    let caller = match channel {
        Some(channel) => ChannelCaller::Channel(channel),
        None => {
            match client_role(&context, &client, &mut request, "a channel's or an operator's") {
                Ok(role) => ChannelCaller::Other(role),
                Err(refusal) => return refusal.into_response(),
            }
        }
    };
    request.extensions_mut().insert(caller);
    next.run(request).await
}

/// Refuses clients without a role.
pub(super) async fn authenticate(
    State(context): State<Arc<ApiContext>>,
    Extension(client): Extension<ClientConnection>,
    mut request: Request,
    next: Next,
) -> Response {
    match client_role(&context, &client, &mut request, "an operator's") {
        Ok(role) => request.extensions_mut().insert(AuthenticatedRole(role)),
        Err(refusal) => return refusal.into_response(),
    };
    next.run(request).await
}

/// Refuses a token whose [`OperatorRole`] may not use the route, and adds that role to the request.
/// Also protects the connection. `whose` names the accepted tokens in the refusal.
fn client_role(
    context: &ApiContext,
    client: &ClientConnection,
    request: &mut Request,
    whose: &str,
) -> Result<CertificateRole, Refusal> {
    let (role, operator_role) = match &client.role {
        Some(Ok(role)) => (role.clone(), OperatorRole::Admin),
        Some(Err(problem)) => {
            return Err(Refusal::new(Code::Forbidden, format!("your certificate: {problem}")));
        }
        None => {
            let token = bearer_token(request.headers()).unwrap_or_default();
            let owner = context.operator_tokens.operator(token.as_bytes()).ok_or_else(|| {
                Refusal::new(Code::Unauthenticated, format!("{whose} token is needed for this"))
            })?;
            (CertificateRole::Operator(owner.name.clone()), owner.role)
        }
    };
    client.protect();

    check_role(operator_role, request)
        .map_err(|refused| Refusal::new(Code::Forbidden, refused.to_string()))?;
    request.extensions_mut().insert(operator_role);
    Ok(role)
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
