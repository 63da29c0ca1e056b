//! The task that runs the console's [calls](arbiter_api::calls). They pass the router of the
//! operators' port, so tokens, roles, limits and records are those of a direct request.

use crate::app::AppState;
use crate::http::admin_router;
use crate::limits::{RELAYED_CALL_TIMEOUT, RELAYED_CALLS_MAX, VITALS_RETRY_PAUSE};
use crate::operators::route_roles::FromConsole;
use arbiter_api::calls::RelayedCall;
use arbiter_api::limits::REGION_BODY_MAX_BYTES;
use axum::Router;
use axum::body::{Body, to_bytes};
use bytes::Bytes;
use http::header::AUTHORIZATION;
use http::{Request, StatusCode};
use inventory::quota::arbiter_client::ArbiterClientConfig;
use inventory::quota::{ArbiterClient, ArbiterClientError};
use std::sync::Arc;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tower::ServiceExt as _;

/// Runs until shutdown, and then finishes the calls that it has taken.
pub(crate) async fn answer_calls(app: Arc<AppState>, config: ArbiterClientConfig) {
    let mut running = JoinSet::new();
    let work = async {
        loop {
            let Err(error) = take_calls(&app, &config, &mut running).await;
            tracing::debug!(%error, "quota.calls_failed");
            sleep(VITALS_RETRY_PAUSE).await;
        }
    };
    app.shutdown.run_until_cancelled(work).await;
    while running.join_next().await.is_some() {}
}

/// Ends only if the certificates cannot be read.
async fn take_calls(
    app: &Arc<AppState>,
    config: &ArbiterClientConfig,
    running: &mut JoinSet<()>,
) -> Result<!, ArbiterClientError> {
    let mut client = ArbiterClient::open(config.clone(), app.config.region.clone())?;
    let router = admin_router(app.clone());
    loop {
        while running.len() >= RELAYED_CALLS_MAX {
            running.join_next().await;
        }
        // Another node of the region may still reach the database.
        while app.outage_watch.is_database_lost() {
            sleep(VITALS_RETRY_PAUSE).await;
        }
        client.refresh();
        match client.wait_for_calls().await {
            Ok(calls) => {
                for call in calls {
                    running.spawn(answer_in_time(client.clone(), router.clone(), call));
                }
            }
            // The sync task warns of the same problems.
            Err(error) => {
                tracing::debug!(%error, "quota.calls_failed");
                sleep(VITALS_RETRY_PAUSE).await;
            }
        }
    }
}

async fn answer_in_time(client: ArbiterClient, router: Router, call: RelayedCall) {
    match timeout(RELAYED_CALL_TIMEOUT, answer(client, router, call)).await {
        Ok(Ok(())) => {}
        // Usually the operator has left the page.
        Ok(Err(error)) => tracing::debug!(%error, "quota.call_unanswered"),
        Err(_) => tracing::warn!("quota.call_timed_out"),
    }
}

async fn answer(
    mut client: ArbiterClient,
    router: Router,
    RelayedCall { id, method, path, token, json, member }: RelayedCall,
) -> Result<(), ArbiterClientError> {
    // Wrong tokens get no delay here, so only derived ones count: they cannot be guessed.
    let is_derived = token.len() == 64 && token.bytes().all(|byte| byte.is_ascii_hexdigit());
    if member.is_none() && !is_derived {
        return client.answer_call(id, StatusCode::UNAUTHORIZED, Bytes::new()).await;
    }
    let body = match json {
        Some(json) => Bytes::from(json),
        None => client.fetch_upload(id).await?,
    };
    let request = Request::builder()
        .method(method.as_str())
        .uri(path)
        .header(AUTHORIZATION, format!("Bearer {token}"))
        .extension(FromConsole { member })
        .body(Body::from(body));
    let Ok(request) = request else {
        return client.answer_call(id, StatusCode::BAD_REQUEST, Bytes::new()).await;
    };

    let Ok(response) = router.oneshot(request).await;
    let status = response.status();
    match to_bytes(response.into_body(), REGION_BODY_MAX_BYTES).await {
        Ok(body) => client.answer_call(id, status, body).await,
        Err(_) => client.answer_call(id, StatusCode::PAYLOAD_TOO_LARGE, Bytes::new()).await,
    }
}
