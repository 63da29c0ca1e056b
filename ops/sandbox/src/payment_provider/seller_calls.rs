//! What happens around every call with the seller's API key: first the rate limits, then the
//! idempotency key, which also stores a `500` (<https://docs.stripe.com/api/idempotent_requests>).

use super::account::AccountUpdate;
use super::errors::ApiError;
use super::limits;
use super::objects::AccountChange;
use super::state::SandboxState;
use axum::extract::{MatchedPath, Request, State};
use axum::http::Method;
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use common::http::bearer_token;
use std::sync::Arc;
use std::time::Instant;

/// Middleware of all routes. Calls of buyers and of the control interface pass unchanged.
pub(super) async fn handle(
    State(sandbox): State<Arc<SandboxState>>,
    request: Request,
    next: Next,
) -> Response {
    if !sandbox.config.is_api_key(bearer_token(request.headers()).unwrap_or_default()) {
        return next.run(request).await;
    }
    if let Err(reason) = count_call(&sandbox, &request) {
        sandbox.rate_limits.lock().refused += 1;
        return ([("stripe-rate-limited-reason", reason)], ApiError::rate_limited())
            .into_response();
    }
    let Some(key) = post_key(&request) else { return next.run(request).await };
    if sandbox.read(|account| account.has_failed_key(&key)) {
        let error = ApiError::internal("The first request with this key failed.");
        return ([("idempotent-replayed", "true")], error).into_response();
    }

    let is_first = !sandbox.read(|account| account.has_used_key(&key));
    let response = next.run(request).await;
    if is_first && response.status().is_server_error() {
        let stored = sandbox.change(|account| {
            let mut update = AccountUpdate::default();
            account.check_room()?;
            account.apply(&mut update, AccountChange::FailedKey(key));
            Ok(((), update))
        });
        return stored.map(|()| response).into_response();
    }
    response
}

fn count_call(sandbox: &SandboxState, request: &Request) -> Result<(), &'static str> {
    match request.extensions().get::<MatchedPath>() {
        Some(path) if sandbox.config.has_rate_limits => {
            let endpoint = format!("{} {}", request.method(), path.as_str());
            sandbox.rate_limits.lock().admit(sandbox.config.calls_per_s, &endpoint, Instant::now())
        }
        _ => Ok(()),
    }
}

/// The idempotency key of a `POST`.
fn post_key(request: &Request) -> Option<String> {
    let key = request.headers().get("idempotency-key")?.to_str().ok()?;
    let counts = request.method() == Method::POST && key.len() <= limits::IDEMPOTENCY_KEY_MAX;
    counts.then(|| key.to_owned())
}
