//! The routes of "End the queue". Console and command call them in every region.

use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use inventory::allocator::queue_end;
use region_api::wire::sale_change::{EndQueueRequest, WaitingBuyers};
use serde_json::json;
use std::sync::Arc;
use store::concerts::{self, ConcertRow};

use crate::app::AppState;
use crate::concerts::lookup::{find_concert, parse_concert_name};
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// `GET /v1/concerts/{concert}/end-queue`: whom the end would concern, or why it is refused.
pub(crate) async fn count_waiting(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    queue_end::check_may_end(&load_concert(&app, &concert).await?)?;
    let view = find_concert(&app, &concert).await?;
    Ok(json_response(StatusCode::OK, &WaitingBuyers { waiting: view.waiting() + view.away() }))
}

/// `POST /v1/concerts/{concert}/end-queue`
pub(crate) async fn end_queue(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let EndQueueRequest { request_id } = region_api::body::parse(&body)?;
    let concert = load_concert(&app, &concert).await?;

    // In a task, so that a long queue also ends if the caller stops waiting.
    let ending = tokio::spawn(async move {
        let changed = queue_end::end_queue(&app.services, &concert, request_id, &operator).await?;
        app.catalog.refresh_now().await;
        Ok::<_, Refusal>(changed)
    });
    let changed = ending.await.map_err(Refusal::internal)??;
    Ok(json_response(StatusCode::OK, &json!({ "changed": changed })))
}

async fn load_concert(app: &AppState, concert: &str) -> Result<ConcertRow, Refusal> {
    let row = concerts::load(&app.db, &parse_concert_name(concert)?).await?;
    row.ok_or_else(|| Refusal::not_found("concert"))
}
