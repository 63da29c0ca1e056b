//! Reads of seat maps and free seats.

use std::{collections::BTreeMap, ops::Bound};

use arbiter_api::free_seats::FreeSeats;
use arbiter_state::log_entry::OperatorCommand;
use common::http::Refusal;
use quota_protocol::ConcertId;
use region_api::{
    Code, SeatMap, SeatMapId,
    seat_map::{ListedSeatMap, SeatMapList},
};

use crate::{backend::ConsoleBackend, limits::MAP_USES_PER_READ, view::ReadConsistency};

pub async fn read_map(arbiter: &dyn ConsoleBackend, id: SeatMapId) -> Result<SeatMap, Refusal> {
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
pub async fn read_free_seats(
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

/// All maps. Their concerts are read in pages, between which raft does its work.
pub async fn list_maps(arbiter: &dyn ConsoleBackend) -> Result<SeatMapList, Refusal> {
    let maps = arbiter.read(ReadConsistency::Linearizable, |view| view.state().seat_maps().clone());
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
        let (concerts, venue) = (venues.len() as u64, venues.into_iter().max().unwrap_or_default());
        let name = maps.name_of(&map.id()).to_owned();
        ListedSeatMap { name, ..ListedSeatMap::new(map, concerts, venue) }
    });
    Ok(SeatMapList::new(listed.collect()))
}

/// The command that names a stored map, unless another one has this name.
pub async fn naming_command(
    arbiter: &dyn ConsoleBackend,
    map: SeatMapId,
    name: String,
) -> Result<OperatorCommand, Refusal> {
    let halls = list_maps(arbiter).await?;
    halls.get(map).ok_or_else(|| Refusal::not_found("seat map"))?;
    halls.check_name_is_free(map, &name)?;
    Ok(OperatorCommand::NameSeatMap { map, name })
}
