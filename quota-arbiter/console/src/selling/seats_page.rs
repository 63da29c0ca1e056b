//! `/console/concerts/{concert}/seats`: the hall with its sold seats. The log says which region has
//! a seat, and the regions say what became of it.

use std::{collections::BTreeMap, sync::Arc};

use arbiter_api::taken_seats::TakenSeats;
use arbiter_common::{
    body::PathSegments,
    seat_reads::read_free_seats,
    view::{NodeView, ReadConsistency},
};
use axum::{
    Json,
    extract::State,
    response::{IntoResponse as _, Response},
};
use common::http::Refusal;
use http::{StatusCode, header::CACHE_CONTROL};
use quota_protocol::{ConcertId, RegionId, issuer::RegionState};
use region_api::{
    Code, SeatMap, SeatSet, Timestamp,
    wire::{ConcertDefinition, TierSeats},
};
use serde_json::json;

use crate::{
    contents::{
        layout::{list_text, page, second_text},
        seat_chart::{RegionSeats, SeatChart, SeatState, SeatStates},
    },
    context::ConsoleContext,
    limits::TAKEN_SEATS_TIMEOUT,
    parts::concert_head::ConcertHead,
    roles::ConsoleRole,
    sessions::ConsoleOperator,
};

#[derive(askama::Template)]
#[template(path = "seats.html")]
struct SeatsPage {
    head: ConcertHead,
    as_of: Timestamp,
    /// Regions with seats that did not answer.
    missing: String,
    /// Sold and free, and the other states that a seat has.
    states: Vec<SeatState>,
    chart: SeatChart,
}

/// What the log says about a concert's seats.
struct SeatedConcert {
    definition: ConcertDefinition,
    map: SeatMap,
    slices: BTreeMap<RegionId, RegionSeats>,
    as_of: Timestamp,
}

impl SeatedConcert {
    fn of(view: &NodeView<'_>, concert: ConcertId) -> Option<Self> {
        let (state, issuer) = (view.state(), view.state().issuer());
        let definition = state.concert(&concert)?.definition.clone();
        let map = state.seat_maps().get(&definition.seat_map?)?.clone();
        let mut slices = BTreeMap::new();
        let pools = issuer.pools_of(concert).filter_map(|(_, pool)| pool.seats.as_ref());
        for (region, seats) in pools.flat_map(|pool| &pool.slices) {
            let record = issuer.regions().get(region);
            let is_written_off = record.is_some_and(|it| it.state == RegionState::WrittenOff);
            let none = RegionSeats { seats: SeatSet::EMPTY, is_written_off };
            let slice = slices.entry(*region).or_insert(none);
            slice.seats = slice.seats.union(seats);
        }
        slices.retain(|_, slice| !slice.seats.is_empty());
        Some(Self { definition, map, slices, as_of: view.meta().as_of })
    }

    /// Reads the log, and asks the regions that have seats.
    async fn read(
        context: &ConsoleContext,
        concert: ConcertId,
    ) -> Result<(Self, BTreeMap<RegionId, TakenSeats>), Refusal> {
        let read = context.arbiter.read(ReadConsistency::Leader, move |it| Self::of(it, concert));
        let seated = read.await?.ok_or_else(|| Refusal::not_found("concert with seats"))?;

        let reporting = context.arbiter.vitals();
        let is_awaited = |(region, slice): &(&RegionId, &RegionSeats)| {
            reporting.contains_key(region) && !slice.is_written_off
        };
        let awaited = seated.slices.iter().filter(is_awaited).map(|(region, _)| *region).collect();
        Ok((seated, context.memory.taken_seats.ask(concert, &awaited, TAKEN_SEATS_TIMEOUT).await))
    }
}

/// `GET /console/concerts/{concert}/seats`
pub(crate) async fn show_seats(
    State(context): State<Arc<ConsoleContext>>,
    _: ConsoleOperator,
    role: ConsoleRole,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "seats").await?;
    let (SeatedConcert { definition, map, mut slices, as_of }, answers) =
        SeatedConcert::read(&context, concert).await?;

    // Drawing a stadium takes a tenth of a second.
    let draw = move || {
        let chart = SeatChart::new(&map, &SeatStates::new(&definition, &map, &slices, &answers));
        slices.retain(|region, slice| !slice.is_written_off && !answers.contains_key(region));
        let is_shown = |state: &SeatState| {
            chart.counts[*state as usize] > 0 || matches!(state, SeatState::Sold | SeatState::Free)
        };
        let states = SeatState::ALL.into_iter().filter(is_shown).collect();
        let missing = list_text(slices.into_keys());
        page(StatusCode::OK, &SeatsPage { head, as_of, missing, states, chart })
    };
    tokio::task::spawn_blocking(draw).await.map_err(Refusal::internal)
}

/// `GET /console/concerts/{concert}/free-seats`, for the seat picker. Has the hidden tiers.
pub(crate) async fn get_free_seats(
    State(context): State<Arc<ConsoleContext>>,
    _: ConsoleOperator,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let (concert, mut tiers) = (path.get(0, "concert")?, BTreeMap::new());
    match read_free_seats(&*context.arbiter, concert).await {
        Ok(seats) => tiers.extend(seats.tiers.into_iter().map(|(name, tier)| {
            (name.to_string(), TierSeats { open: !tier.awaits_winners, free: tier.free })
        })),
        // Without seat choice, the regions' reports lack the taken seats.
        Err(refusal) if refusal.code() == Code::NotFound => {
            let (SeatedConcert { definition, map, slices, .. }, answers) =
                SeatedConcert::read(&context, concert).await?;
            let unsold = SeatStates::new(&definition, &map, &slices, &answers).unsold();
            for tier in definition.tiers {
                let free = tier.seats.unwrap_or_default().intersection(&unsold);
                tiers.insert(tier.tier.to_string(), TierSeats { open: true, free });
            }
        }
        Err(refusal) => return Err(refusal),
    }
    Ok(([(CACHE_CONTROL, "private, no-store")], Json(json!({ "tiers": tiers }))).into_response())
}
