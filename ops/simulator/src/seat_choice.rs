//! Sales in which every buyer chooses seats. One group of buyers comes during faults, and a second
//! one after them. Each wish of the second group must be served, unless another buyer is first.

use std::ops::Range;

use quota_protocol::{OrderId, Tickets};

use crate::{
    SimulationSettings,
    simulation::{
        Event, Simulation, SimulationStart, region::QueuedBuyer, seat_wishes::WishOutcomes,
        seats::random_hall,
    },
};

/// Time within which a group of buyers arrives.
const ARRIVALS_MS: u64 = 20_000;
/// Time between the groups, in which delayed messages arrive and the operator finishes.
const PAUSE_MS: u64 = 15_000;
/// Delay between any two servers for the second group: a round trip of 40 ms.
const ONE_WAY_MS: u64 = 20;
/// Added to every hold, so that it outlasts a wish.
const ADDED_HOLD_MS: u64 = 15_000;
/// The arbiters' default of `policy.seat_batch`.
const SEAT_BATCH: u32 = 10;

/// Results of several sales with seat choice.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SeatChoiceResults {
    /// The wishes during faults.
    pub with_faults: WishOutcomes,
    /// The wishes after them.
    pub calm: WishOutcomes,
    /// Violations that were found; empty for good runs.
    pub problems: Vec<String>,
}

impl SeatChoiceResults {
    /// Runs a sale for each seed.
    pub fn measure(seeds: Range<u64>) -> Self {
        let mut results = Self::default();
        seeds.for_each(|seed| results.run_seed(seed));
        results.calm.waits_ms.sort_unstable();
        results
    }

    /// A percentile of the exchanges after the faults whose seats had to move.
    pub fn wait_ms(&self, percent: usize) -> Option<u64> {
        let waits_ms = &self.calm.waits_ms;
        waits_ms.get((waits_ms.len() * percent).div_ceil(100).saturating_sub(1)).copied()
    }

    fn run_seed(&mut self, seed: u64) {
        // The small hall reaches its last seats, which stay in the pool.
        let tickets = if seed.is_multiple_of(2) { 240 } else { 60 };
        let settings = SimulationSettings { tickets, people: 0, ..Default::default() };
        let hall = Some(random_hall(tickets, 4..=14, seed));
        let start = SimulationStart { hall, ..SimulationStart::new(SEAT_BATCH) };
        let mut simulation = Simulation::start(settings, start, seed, false);
        (simulation.buyers_to_come, simulation.added_hold_ms) = (0, ADDED_HOLD_MS);
        simulation.allow_seat_choice();

        serve_group(&mut simulation, &mut self.with_faults);
        simulation.come_to_rest();
        simulation.run_until(simulation.now_ms + PAUSE_MS);

        simulation.network.fixed_delay_ms = Some(ONE_WAY_MS);
        let timed_out = self.calm.timed_out;
        serve_group(&mut simulation, &mut self.calm);
        simulation.come_to_rest();
        if self.calm.timed_out > timed_out {
            simulation.auditor.problem("wished seats stayed free and did not arrive");
        }
        let problems = simulation.auditor.problems.iter();
        self.problems.extend(problems.map(|problem| format!("seed {seed}: {problem}")));
    }
}

/// Runs until buyers for half of the hall have come and chosen.
fn serve_group(simulation: &mut Simulation, outcomes: &mut WishOutcomes) {
    for _ in 0..simulation.settings.tickets / 5 {
        simulation.last_order += 1;
        let (region, delay_ms) = (simulation.random_region(), simulation.random.below(ARRIVALS_MS));
        let buyer = QueuedBuyer {
            order: OrderId::new(u128::from(simulation.last_order)),
            pool: simulation.pools[0],
            quantity: Tickets::from_u32(simulation.random.between(1, 4) as u32),
            joined_ms: simulation.now_ms + delay_ms,
        };
        simulation.schedule(delay_ms, Event::PlannedBuyer { region, buyer });
    }

    simulation.wish_outcomes = std::mem::take(outcomes);
    simulation.run_until(simulation.now_ms + ARRIVALS_MS + ADDED_HOLD_MS);
    *outcomes = std::mem::take(&mut simulation.wish_outcomes);
}
