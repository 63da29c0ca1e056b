//! Deterministic simulation of the quota protocol: the shipped raft driver, issuer, holders and
//! policy on one thread, in virtual time, with all randomness drawn from a seed.
//!
//! Messages are lost, duplicated, delayed and reordered, and links are cut. Arbiters and regions
//! crash, disks are slow, databases fail over, are lost or restored, arbiters are replaced or all
//! restored from a backup. Accounts join in several regions, which apply one limit together. At the
//! end of a run everything is healed, every ticket must be accounted for, and everybody must have a
//! final answer. The [`auditor`] and the `people_auditor` judge a run without knowing why
//! anything was done. In every fourth seed, one of the two pools has numbered seats, and in every
//! eighth its buyers choose them.
//!
//! The crate also measures what the protocol costs ([`commits_per_s`], [`heartbeat_cost`],
//! [`log_sizes`]) and how fair a sale is ([`run_skewed_sale`], [`SeatedSale`]).

mod arbiter;
mod auditor;
mod leaving_crowd;
mod log_sizes;
mod messages;
mod network;
mod pass_sale;
mod random;
mod seat_auditor;
mod seat_choice;
mod seat_ranks;
mod seated_concert;
mod seated_sale;
mod simulation;
mod single_seats;
mod skewed_sale;
mod stepped_quota;
mod throughput;

pub use leaving_crowd::{LeavingCrowd, QueueRules, SellOutResults};
pub use log_sizes::{LogSizes, log_sizes};
pub use pass_sale::{PassBuyer, PassRush, PassRushResults, PassSale, PassSaleResult};
pub use seat_choice::SeatChoiceResults;
pub use seat_ranks::SeatRanks;
pub use seated_sale::{SeatDemand, SeatedSale, SeatedSaleResults};
pub use simulation::seat_wishes::WishOutcomes;
use simulation::{Simulation, SimulationStart, seats::random_hall};
pub use single_seats::{SingleSeatsResult, run_single_seats};
pub use skewed_sale::{BuyerOdds, SaleResult, odds_error, odds_spread, run_skewed_sale};
pub use throughput::{EmptyMachine, commits_per_s, heartbeat_cost};

/// Size of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SimulationSettings {
    /// Number of regions.
    pub regions: usize,
    /// Tickets in each of the two pools.
    pub tickets: u32,
    /// Virtual time with faults, before everything is healed.
    pub chaos_ms: u64,
    /// Number of accounts. With 0, every order has a buyer of its own, and regions check no limits.
    pub people: u64,
    /// A defect in the limit checks, for tests.
    pub limit_defect: Option<LimitDefect>,
}

/// A defect that a run must find.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LimitDefect {
    /// Regions hold tickets without asking the others.
    AsksNobody,
    /// Registrars do not store questions, so nobody waits for a silent region.
    StoresNoQuestions,
}

impl Default for SimulationSettings {
    fn default() -> Self {
        Self { regions: 3, tickets: 120, chaos_ms: 30_000, people: 200, limit_defect: None }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunResult {
    /// Digest of everything that happened.
    pub hash: u64,
    /// Number of events.
    pub steps: u64,
    /// Number of orders sold.
    pub sales: u64,
    /// Violations that were found; empty for a good run.
    pub problems: Vec<String>,
}

/// Runs a seed. With `trace`, prints on standard error what happens.
pub fn run(settings: SimulationSettings, seed: u64, trace: bool) -> RunResult {
    // Small enough that regions run out of tickets and need those of others.
    let batch = (settings.tickets / (settings.regions as u32 * 8)).max(2);
    let hall = seed.is_multiple_of(4).then(|| random_hall(settings.tickets, 1..=9, seed));
    let start = SimulationStart { hall, ..SimulationStart::new(batch) };
    let mut simulation = Simulation::start(settings, start, seed, trace);
    if seed.is_multiple_of(8) {
        simulation.allow_seat_choice();
    }
    simulation.run_until(settings.chaos_ms);
    simulation.come_to_rest();
    simulation.trace(|| simulation.describe_pools());
    let Simulation { hash, steps, auditor, .. } = simulation;
    RunResult { hash, steps, sales: auditor.sold_order_count, problems: auditor.problems }
}

/// Runs a seed twice, and reports a problem if the runs differ.
pub fn run_twice(settings: SimulationSettings, seed: u64) -> RunResult {
    let mut first = run(settings, seed, false);
    let second = run(settings, seed, false);
    if first != second {
        first.problems.push(format!(
            "two runs of the seed differ: hash {:016x} after {} steps, {:016x} after {}",
            first.hash, first.steps, second.hash, second.steps
        ));
    }
    first
}
