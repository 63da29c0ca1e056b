//! The end of a sale with seats: 300 pairs wait, 40 single seats are free, and one hold is open.

use quota_protocol::{OrderId, SeatRun, SeatSet, Tickets};

use crate::{
    seated_concert::{self, OPENING_MS, REGIONS},
    simulation::{Simulation, region::QueuedBuyer},
};

const PAIRS: usize = 300;
const SINGLE_SEATS: u32 = 40;
/// Buyers of one ticket: four in each region.
const SINGLE_BUYERS: usize = 4 * REGIONS;
/// Longer than all these buyers take.
const OPEN_HOLD_MS: u64 = 60_000;
/// A longer wait is reported as this one.
const WAIT_MAX_MS: u64 = 2 * OPEN_HOLD_MS;

/// What the buyers experience.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SingleSeatsResult {
    /// Longest time from the join of a buyer of one ticket to the hold.
    pub single_wait_max_ms: u64,
    /// Pairs that no longer waited when the last hold was sold.
    pub pairs_rejected_early: usize,
    /// Time from then until no pair waited.
    pub pairs_rejected_after_ms: u64,
    /// Violations that were found; empty for a good run.
    pub problems: Vec<String>,
}

/// Lets buyers of one ticket come to each region in turn. The pairs wait in the first region, or
/// with `pairs_everywhere` in all of them.
///
/// # Errors
/// If the arbiters refuse the concert.
pub fn run_single_seats(pairs_everywhere: bool, seed: u64) -> anyhow::Result<SingleSeatsResult> {
    let singles = (0..SINGLE_SEATS).map(|index| SeatRun::new(3 + 2 * index, 1));
    let hall: SeatSet = singles.chain([SeatRun::new(0, 2)]).collect();
    let mut simulation = seated_concert::start(&hall, false, None, seed)?;
    (simulation.pays_per_mille, simulation.added_hold_ms) = (1_000, OPEN_HOLD_MS);
    simulation.run_until(OPENING_MS);
    buy(&mut simulation, 0, 2);
    simulation.added_hold_ms = 0;
    for pair in 0..PAIRS {
        join(&mut simulation, if pairs_everywhere { pair % REGIONS } else { 0 }, 2);
    }

    let mut single_wait_max_ms = 0;
    for turn in 0..SINGLE_BUYERS {
        let pause_ms = simulation.random.between(100, 2_000);
        simulation.run_until(simulation.now_ms + pause_ms);
        single_wait_max_ms = single_wait_max_ms.max(buy(&mut simulation, turn % REGIONS, 1));
    }

    let waiting = |it: &Simulation| it.regions.iter().map(|it| it.queue.len()).sum::<usize>();
    wait(&mut simulation, |it| it.auditor.sold_order_count > SINGLE_BUYERS as u64);
    let pairs_rejected_early = PAIRS.saturating_sub(waiting(&simulation));
    let pairs_rejected_after_ms = wait(&mut simulation, |it| waiting(it) == 0);
    let problems = simulation.auditor.problems;
    Ok(SingleSeatsResult {
        single_wait_max_ms,
        pairs_rejected_early,
        pairs_rejected_after_ms,
        problems,
    })
}

fn join(simulation: &mut Simulation, region: usize, quantity: u32) -> OrderId {
    simulation.last_order += 1;
    let (order, pool) = (OrderId::new(simulation.last_order.into()), simulation.pools[0]);
    let (quantity, joined_ms) = (Tickets::from_u32(quantity), simulation.now_ms);
    simulation.regions[region].join_queue(QueuedBuyer { order, pool, quantity, joined_ms });
    order
}

/// Returns the time until the buyer has a hold.
fn buy(simulation: &mut Simulation, region: usize, quantity: u32) -> u64 {
    let order = join(simulation, region, quantity);
    wait(simulation, |it| {
        it.regions[region].database.as_ref().is_some_and(|rows| rows.orders().contains_key(&order))
    })
}

fn wait(simulation: &mut Simulation, is_over: impl Fn(&Simulation) -> bool) -> u64 {
    let began_ms = simulation.now_ms;
    while !is_over(simulation) && simulation.now_ms < began_ms + WAIT_MAX_MS {
        if !simulation.auditor.problems.is_empty() {
            break;
        }
        simulation.run_until(simulation.now_ms + 10);
    }
    simulation.now_ms - began_ms
}
