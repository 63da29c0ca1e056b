//! Operators' routes for numbered seats: maps, and moves of seats between tiers.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use axum::{Extension, Router};
use bytes::Bytes;
use common::http::Refusal;
use common::routing::{get, post, put};
use http::StatusCode;
use http::header::CONTENT_TYPE;
use region_api::seat_map::HallName;
use region_api::wire::SeatMove;
use region_api::{SeatMap, SeatMapId};
use std::sync::Arc;
use store::{concerts, seat_maps};

use super::sale_changes::{require_standalone, respond_with_concert};
use super::settlement::require_changeable;
use crate::app::AppState;
use crate::concerts::lookup::parse_concert_name;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// The routes, to be put behind the operators' authorization.
pub(crate) fn routes() -> Router<Arc<AppState>> {
    Router::new()
        .route("/v1/seat-maps", get(list_seat_maps))
        .route("/v1/seat-maps/{sha256}", get(get_seat_map).merge(put(put_seat_map)))
        .route("/v1/seat-maps/{sha256}/name", put(name_seat_map))
        .route("/v1/concerts/{concert}/seat-moves", post(move_seats))
}

async fn list_seat_maps(State(app): State<Arc<AppState>>) -> Result<Response, Refusal> {
    let list = seat_maps::list(&app.db).await?;
    Ok(json_response(StatusCode::OK, &list))
}

async fn put_seat_map(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(id): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let id: SeatMapId = id.parse().map_err(|error| Refusal::invalid("sha256", error))?;
    require_standalone(&app)?;
    let read = tokio::task::spawn_blocking(move || SeatMap::with_id(id, &body)).await;
    let map = read.map_err(Refusal::internal)??;
    seat_maps::put(&app.db, &map, &operator).await?;
    Ok(json_response(StatusCode::OK, &map.summary()))
}

async fn name_seat_map(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(id): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let id: SeatMapId = id.parse().map_err(|_| Refusal::not_found("seat map"))?;
    require_standalone(&app)?;
    let named: HallName = region_api::body::parse(&body)?;
    let halls = seat_maps::list(&app.db).await?;
    halls.get(id).ok_or_else(|| Refusal::not_found("seat map"))?;
    halls.check_name_is_free(id, &named.name)?;
    seat_maps::rename(&app.db, id, &named.name, &operator).await?;
    Ok(json_response(StatusCode::OK, &named))
}

/// Answers with the exact JSON, also in a region under arbiters.
async fn get_seat_map(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
) -> Result<Response, Refusal> {
    let id: SeatMapId = id.parse().map_err(|_| Refusal::not_found("seat map"))?;
    if !seat_maps::is_stored(&app.db, id).await? {
        return Err(Refusal::not_found("seat map"));
    }
    let json = seat_maps::load(&app.db, id).await?.json().to_owned();
    Ok(([(CONTENT_TYPE, "application/json")], json).into_response())
}

async fn move_seats(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let concert = parse_concert_name(&concert)?;
    require_changeable(&app, &concert).await?;
    let moved: SeatMove = region_api::body::parse(&body)?;
    let row = concerts::move_seats(&app.db, &concert, &moved, &operator, &*app.services).await?;
    app.services.note_commit_seq(row.concert_id, row.commit_seq);
    app.services.stock_returned.notify_one();
    app.catalog.refresh_now().await;
    respond_with_concert(&app, &concert).await
}
