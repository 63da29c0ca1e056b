//! The routes for seat maps, and for moves of seats between tiers.

use std::{collections::BTreeMap, ops::Bound, sync::Arc};

use arbiter_api::free_seats::FreeSeats;
use axum::{
    Json,
    extract::State,
    response::{IntoResponse as _, Response},
};
use http::header::CONTENT_TYPE;
use quota_protocol::ConcertId;
use region_api::{
    Code, SeatMap, SeatMapId,
    limits::{SEAT_MAP_MAX_BYTES, SEATED_DEFINITION_MAX_BYTES},
    seat_map::{ListedSeatMap, SeatMapList, SeatMapSummary},
};

use super::{
    ApiContext, Refusal,
    backend::ConsoleBackend,
    body::PathSegments,
    command_request::{CommandRequest, CommandResponse},
};
use crate::{limits::MAP_USES_PER_READ, log_entry::OperatorCommand, node::ReadConsistency};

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

/// `GET /v1/seat-maps/{sha256}`. A map never changes, so any arbiter that has it answers.
pub(super) async fn show_map(
    State(context): State<Arc<ApiContext>>,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let map = read_map(&*context, path.get(0, "seat map")?).await?;
    Ok(([(CONTENT_TYPE, "application/json")], map.json().to_owned()).into_response())
}

pub(super) async fn read_map(
    arbiter: &dyn ConsoleBackend,
    id: SeatMapId,
) -> Result<SeatMap, Refusal> {
    for consistency in [ReadConsistency::Stale, ReadConsistency::Linearizable] {
        let read =
            arbiter.read(consistency, move |view| view.state().seat_maps().get(&id).cloned());
        if let Some(map) = read.await? {
            return Ok(map);
        }
    }
    Err(Refusal::new(Code::NotFound, format!("there is no seat map {id}")))
}

/// The free seats of a concert with seat choice. Only the leader has the regions' reports.
pub(super) async fn read_free_seats(
    arbiter: &dyn ConsoleBackend,
    concert: ConcertId,
) -> Result<FreeSeats, Refusal> {
    let read = arbiter.read(ReadConsistency::Leader, move |view| {
        view.leader().free_seats(view.state(), &concert, view.now_ms())
    });
    read.await?.ok_or_else(|| {
        Refusal::new(Code::NotFound, format!("there is no concert {concert} with seat choice"))
    })
}

/// `GET /v1/seat-maps`
pub(super) async fn show_maps(
    State(context): State<Arc<ApiContext>>,
) -> Result<Json<SeatMapList>, Refusal> {
    list_maps(&*context).await.map(Json)
}

/// All maps. Their concerts are read in pages, between which raft does its work.
pub(super) async fn list_maps(arbiter: &dyn ConsoleBackend) -> Result<SeatMapList, Refusal> {
    let maps = arbiter.read(ReadConsistency::Linearizable, |view| {
        Vec::from_iter(view.state().seat_maps().iter().cloned())
    });
    let maps = maps.await?;

    let mut venues: BTreeMap<SeatMapId, Vec<String>> = BTreeMap::new();
    let mut next = (!maps.is_empty()).then_some(Bound::<ConcertId>::Unbounded);
    while let Some(start) = next {
        let page = arbiter.read(ReadConsistency::Stale, move |view| {
            let mut orders = view.state().concerts((start, Bound::Unbounded));
            let page = orders.by_ref().take(MAP_USES_PER_READ).map(|order| &order.definition);
            let uses = Vec::from_iter(page.filter_map(|it| Some((it.seat_map?, it.venue.clone()))));
            (uses, orders.next().map(|order| order.concert))
        });
        let (uses, following) = page.await?;
        for (map, venue) in uses {
            venues.entry(map).or_default().push(venue);
        }
        next = following.map(Bound::Included);
    }

    let listed = maps.iter().map(|map| {
        let venues = venues.remove(&map.id()).unwrap_or_default();
        ListedSeatMap::new(map, venues.len() as u64, venues.into_iter().max().unwrap_or_default())
    });
    Ok(SeatMapList::new(listed.collect()))
}

/// `POST /v1/concerts/{concert}/seat-moves`
pub(super) async fn move_seats(mut request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    let moved = request.body_of_size(SEATED_DEFINITION_MAX_BYTES).await?;
    request.execute(OperatorCommand::MoveSeats { concert, moved }).await
}
