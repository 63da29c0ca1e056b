//! The operators' routes that show what happened to one reservation.

use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use orders::history::order_history;
use region_api::{Code, OrderNumber, ReservationId};
use std::sync::Arc;

use crate::app::AppState;
use crate::concerts::lookup::parse_concert_name;
use crate::requests::handler_helpers::{PathParam, json_response};

/// `GET /v1/reservations/{id}/history`
pub(crate) async fn get_order_history(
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

/// `GET /v1/concerts/{concert}/orders/{number}`
pub(crate) async fn get_order(
    State(app): State<Arc<AppState>>,
    path: Result<Path<(String, String)>, PathRejection>,
) -> Result<Response, Refusal> {
    let Path((concert, number)) = path.map_err(|_| Refusal::not_found("order"))?;
    let number =
        number.parse::<OrderNumber>().map_err(|error| Refusal::invalid("number", error))?;
    if number.region != app.config.region {
        return Err(Refusal::not_found("order"));
    }

    let found = order_history::load_by_number(&app.db, parse_concert_name(&concert)?, &number);
    Ok(json_response(StatusCode::OK, &found.await?.ok_or_else(|| Refusal::not_found("order"))?))
}
