//! The operators' routes of a draw: its demand, and a beacon that the region cannot fetch itself.

use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use inventory::draws::{beacon, wishes};
use region_api::Code;
use region_api::wire::{BeaconRequest, DrawStatus};
use std::sync::Arc;
use store::concerts::concert_lock::record_operator_action;
use store::db::{Db, DbError, write_error};

use super::action::{find_draw, parse_draw_name};
use crate::app::AppState;
use crate::app::large_documents::DocumentReader::Trusted;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// `GET /v1/draws/{draw}/demand`
pub(crate) async fn get_demand(
    State(app): State<Arc<AppState>>,
    PathParam(draw): PathParam,
) -> Result<Response, Refusal> {
    let demand = wishes::load_demand(&app.db, &app.config.region, &parse_draw_name(&draw)?).await?;
    Ok(json_response(StatusCode::OK, &demand.ok_or_else(|| Refusal::not_found("draw"))?))
}

/// `PUT /v1/draws/{draw}/beacon`. Answers with the draw's status.
pub(crate) async fn put_beacon(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(draw): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let request: BeaconRequest = region_api::body::parse(&body)?;
    let status = find_draw(&app, &draw, Trusted).await?;
    let signature = app.config.beacon.verify(status.round, &request).await?;
    if !beacon::store(&app.db, &status.draw, &signature).await.map_err(write_error)? {
        return Err(Refusal::new(Code::Conflict, "the entry of this draw has not opened"));
    }

    record_beacon(&app.db, &operator, &status).await.map_err(write_error)?;
    Ok(json_response(StatusCode::OK, &*find_draw(&app, &draw, Trusted).await?))
}

async fn record_beacon(db: &Db, operator: &str, status: &DrawStatus) -> Result<(), DbError> {
    let details = serde_json::json!({ "draw": status.draw, "round": status.round });
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    record_operator_action(&tx, operator, "supply beacon", &details).await?;
    Ok(tx.commit().await?)
}
