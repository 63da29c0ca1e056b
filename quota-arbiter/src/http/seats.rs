//! The routes for seat maps, and for moves of seats between tiers.

use std::sync::Arc;

use arbiter_common::{
    body::PathSegments,
    seat_reads::{list_maps, naming_command, read_map},
};
use arbiter_state::log_entry::OperatorCommand;
use axum::{
    Json,
    extract::State,
    response::{IntoResponse as _, Response},
};
use http::header::CONTENT_TYPE;
use region_api::{
    SeatMap, SeatMapId,
    limits::{SEAT_MAP_MAX_BYTES, SEATED_DEFINITION_MAX_BYTES},
    seat_map::{HallName, SeatMapList, SeatMapSummary},
};

use super::{
    ApiContext, Refusal,
    command_request::{CommandRequest, CommandResponse},
};

/// `PUT /v1/seat-maps/{sha256}`
pub(super) async fn put_map(mut request: CommandRequest) -> Result<Json<SeatMapSummary>, Refusal> {
    let id = request.path.text(0).parse::<SeatMapId>();
    let id = id.map_err(|error| Refusal::invalid("seat_map", error))?;
    let json = request.body_bytes_of_size(SEAT_MAP_MAX_BYTES).await?;
    // The check of every seat must not delay raft messages.
    let checking = move || SeatMap::with_id(id, &json).map(|map| (map.summary(), map));
    let (summary, map) =
        tokio::task::spawn_blocking(checking).await.map_err(Refusal::internal)??;

    let _stored = request.execute(OperatorCommand::PutSeatMap { map }).await?;
    Ok(Json(summary))
}

/// `PUT /v1/seat-maps/{sha256}/name`
pub(super) async fn name_map(
    State(context): State<Arc<ApiContext>>,
    mut request: CommandRequest,
) -> Result<Json<HallName>, Refusal> {
    let map = request.path.get(0, "seat map")?;
    let body: HallName = request.body().await?;
    let _named = request.execute(naming_command(&*context, map, body.name.clone()).await?).await?;
    Ok(Json(body))
}

/// `GET /v1/seat-maps/{sha256}`. A map never changes, so any arbiter that has it answers.
pub(super) async fn show_map(
    State(context): State<Arc<ApiContext>>,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let map = read_map(&*context, path.get(0, "seat map")?).await?;
    Ok(([(CONTENT_TYPE, "application/json")], map.json().to_owned()).into_response())
}

/// `GET /v1/seat-maps`
pub(super) async fn show_maps(
    State(context): State<Arc<ApiContext>>,
) -> Result<Json<SeatMapList>, Refusal> {
    list_maps(&*context).await.map(Json)
}

/// `POST /v1/concerts/{concert}/seat-moves`
pub(super) async fn move_seats(mut request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    let moved = request.body_of_size(SEATED_DEFINITION_MAX_BYTES).await?;
    request.execute(OperatorCommand::MoveSeats { concert, moved }).await
}
