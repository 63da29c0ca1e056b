//! Runs the rounds of the waiting lists, and answers the questions of other regions' rounds.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use inventory::presence;
use inventory::waiting_list::{self, ListContext, ListQuestion};
use region_api::Code;
use std::sync::Arc;

use crate::app::AppState;
use crate::requests::caller;
use crate::requests::handler_helpers::json_response;

/// `POST /v1/waiting-lists`
pub(crate) async fn get_waiting_lists(
    State(app): State<Arc<AppState>>,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    if caller::calling_region(&parts).is_none() {
        return Err(Refusal::new(Code::Unauthenticated, "only other regions may ask this"));
    }
    let questions: Vec<ListQuestion> = serde_json::from_slice(&body)
        .map_err(|error| Refusal::invalid("body", error.to_string()))?;
    let lists = waiting_list::answer(&app.services, &questions).await?;
    Ok(json_response(StatusCode::OK, &lists))
}

/// Runs until shutdown. The rounds for away buyers ask the other regions the same question.
pub(crate) async fn run_rounds(app: Arc<AppState>) {
    let context = ListContext {
        services: app.services.clone(),
        allocator: app.allocator.clone(),
        catalog: app.catalog.clone(),
        keys: app.keys.clone(),
        peers: app.peers.clients().cloned().collect(),
        backups: app.backups.clone(),
    };
    let stop = || app.shutdown.clone();
    tokio::join!(waiting_list::run(&context, stop()), presence::run(&context, stop()));
}
