//! The operators' route that shows what happened to one reservation.

use axum::extract::State;
use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use region_api::{Code, ReservationId};
use std::sync::Arc;

use super::{PathParam, json_response};
use crate::app::AppState;
use crate::db::order_history;

/// `GET /v1/reservations/{id}/history`
pub(super) async fn get_order_history(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
) -> Result<Response, Refusal> {
    let id = ReservationId::parse(&text, &app.keys.load())?;
    if id.region != app.config.region {
        return Err(Refusal::not_found("reservation"));
    }
    let history = order_history::load(&app.db, &id).await?.ok_or_else(|| {
        Refusal::new(Code::NotFound, "the id is genuine, but the region has no record of it")
    })?;
    Ok(json_response(StatusCode::OK, &history))
}
