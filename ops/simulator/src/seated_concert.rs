//! Starts a simulation without faults, whose arbiters have one concert with a seat map.

use anyhow::ensure;
use arbiter_raft::raft::StateMachine as _;
use arbiter_state::{
    log_entry::{EntryPayload, LogEntry, OperatorCommand, OperatorRequest, OperatorRequestId},
    state::ReplicatedState,
};
use quota_protocol::{ConcertId, SeatSet, Tickets, policy::RebalancingPolicy};
use region_api::{
    SeatMap,
    seat_map::{SeatBlock, SeatPlan},
};
use serde_json::json;

use crate::{
    SimulationSettings,
    arbiter::time_of_day,
    simulation::{Simulation, SimulationStart},
};

/// Number of regions.
pub(crate) const REGIONS: usize = 3;
/// Opening of the sale, when all regions are registered and have their first seats.
pub(crate) const OPENING_MS: u64 = 10_000;
/// Time of the draw, if there is one.
pub(crate) const DRAW_MS: u64 = 30_000;

/// `hall` must be numbered like a map.
pub(crate) fn start(
    hall: &SeatSet,
    has_draw: bool,
    seat_batch: Option<u32>,
    seed: u64,
) -> anyhow::Result<Simulation> {
    let settings = SimulationSettings {
        regions: REGIONS,
        tickets: u32::try_from(hall.count())?,
        chaos_ms: 0,
        people: 0,
        limit_defect: None,
    };
    let mut policy = RebalancingPolicy::default();
    policy.seat_batch = seat_batch.map_or(policy.seat_batch, Tickets::from_u32);
    let start = SimulationStart {
        policy,
        state: state_with_concert(hall, has_draw)?,
        hall: Some(hall.clone()),
        pools: vec!["demo/A".parse()?],
    };

    let mut simulation = Simulation::start(settings, start, seed, false);
    simulation.avoid_faults();
    simulation.rejects_early = true;
    Ok(simulation)
}

/// Whether nobody waits, no hold is open, and all returns have reached the pool.
pub(crate) fn is_decided(simulation: &Simulation) -> bool {
    let pool = &simulation.pools[0];
    simulation.regions.iter().all(|region| {
        let counters = region.database.as_ref().map(|it| it.counters(pool)).unwrap_or_default();
        let slice = simulation.state().map(|state| state.issuer().slice(&region.id, pool));
        let totals = slice.map(|slice| (slice.granted, slice.accepted));
        region.queue.is_empty()
            && counters.held().is_zero()
            && totals == Some((counters.granted, counters.returned))
    })
}

/// Lets all regions fill the blocks from their middle, as in an imported hall.
pub(crate) fn fill_from_middle(simulation: &mut Simulation, hall: &SeatSet) {
    let blocks = plan_of(hall).with_middle_first(hall).from_middle;
    for database in simulation.regions.iter_mut().filter_map(|it| it.database.as_mut()) {
        database.fill_from_middle(blocks.clone());
    }
}

fn plan_of(hall: &SeatSet) -> SeatPlan {
    let blocks = hall.runs().iter().enumerate().map(|(row, run)| {
        let names = (1..=run.length).map(|name| name.to_string()).collect();
        SeatBlock::new(String::new(), (row + 1).to_string(), names, &[])
    });
    SeatPlan::new(blocks.collect())
}

fn state_with_concert(hall: &SeatSet, has_draw: bool) -> anyhow::Result<ReplicatedState> {
    let map = SeatMap::new(&plan_of(hall))?;
    let price = json!({"amount": 100, "currency": "EUR"});
    let mut definition = json!({
        "title": "A night", "sale_opens_at": time_of_day(OPENING_MS), "seat_map": map.id(),
        "tiers": [{"tier": "A", "price": price, "total": hall.count(), "seats": hall}],
    });
    if has_draw {
        definition["draw"] =
            json!({"entry_opens_at": time_of_day(1), "draw_at": time_of_day(DRAW_MS)});
    }

    let (concert, mut state) = ("demo".parse::<ConcertId>()?, ReplicatedState::default());
    let definition = Box::new(serde_json::from_value(definition)?);
    let orders =
        [OperatorCommand::PutSeatMap { map }, OperatorCommand::PutConcert { concert, definition }];
    let mut outcomes = Vec::new();
    for (id, order) in (1..).zip(orders) {
        let request = OperatorRequest { id: OperatorRequestId(id), who: "operator".into(), order };
        let entry = LogEntry::new(time_of_day(0).ms(), EntryPayload::Request(request));
        outcomes.push(state.apply(&entry.encode()?)?.outcome);
    }
    ensure!(state.has_pools(&concert), "the arbiters refuse the concert: {outcomes:?}");
    Ok(state)
}
