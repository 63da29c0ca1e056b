//! The options of `simulate-quota` that measure sales of numbered seats.

use std::ops::Range;

use clap::value_parser;
use quota_simulator::{SeatChoiceResults, SeatDemand, SeatedSale, SeatedSaleResults, WishOutcomes};
use serde_json::{Value, json};

#[derive(clap::Args)]
#[command(next_help_heading = "Numbered seats")]
pub(crate) struct SeatOptions {
    /// Instead of faults, run one sale of numbered seats for each seed, in three regions
    #[arg(long, conflicts_with_all = ["regions", "tickets", "chaos_s", "people", "trace"])]
    seated: Option<SeatDemand>,
    /// Run one sale for each seed in which all buyers choose seats, first with faults, then without
    #[arg(
        long,
        conflicts_with_all = ["seated", "regions", "tickets", "chaos_s", "people", "trace"],
    )]
    pub(crate) seat_choice: bool,
    /// Seats of the hall [default: 12000]
    #[arg(long, requires = "seated", value_parser = value_parser!(u32).range(100..=150_000))]
    hall: Option<u32>,
    /// Weights of the orders of 1, 2, 3… tickets [default: 24,100,24,42,5,5]
    #[arg(
        long,
        requires = "seated",
        value_delimiter = ',',
        value_parser = value_parser!(u64).range(0..=1_000_000),
    )]
    orders: Vec<u64>,
    /// The arbiters' policy.seat_batch
    #[arg(long, requires = "seated", value_parser = value_parser!(u32).range(1..))]
    seat_batch: Option<u32>,
    /// Seconds that are added to every hold, which otherwise lasts up to three
    #[arg(long, requires = "seated", value_parser = value_parser!(u64).range(0..=3_600))]
    hold_s: Option<u64>,
    /// Seats that a draw gives to no winner [default: as in a region]
    #[arg(long, requires = "seated")]
    margin: Option<u64>,
    /// Fill long blocks from their middle
    #[arg(long, requires = "seated")]
    from_middle: bool,
}

impl SeatOptions {
    /// Runs the sales, if the options ask for any.
    pub(crate) fn run(self, seeds: Range<u64>) -> Option<SeatedSaleResults> {
        let usual = SeatedSale::new(self.seated?);
        let sale = SeatedSale {
            demand: usual.demand,
            seats: self.hall.unwrap_or(usual.seats),
            orders: if self.orders.is_empty() { usual.orders } else { self.orders },
            seat_batch: self.seat_batch,
            hold_ms: self.hold_s.unwrap_or(0) * 1_000,
            margin: self.margin,
            from_middle: self.from_middle,
        };
        Some(sale.run(seeds))
    }
}

pub(crate) fn report(results: &SeatedSaleResults) -> Value {
    let rounded = |value: f64| (value * 10.0).round() / 10.0;
    let summary = |values: &[u64]| {
        let mean = values.iter().sum::<u64>() as f64 / values.len() as f64;
        json!({"mean": rounded(mean), "worst": values.iter().max()})
    };
    json!({
        "seats_left": summary(&results.seats_left),
        "single_seats": summary(&results.single_seats),
        "buyers": summary(&results.buyers)["mean"],
        "buyers_without_seats": summary(&results.without_seats),
        "passed_over": results.passed_over,
        "undecided": results.undecided,
        "duration_max_ms": results.duration_max_ms,
        "gap": rounded(results.ranks.gap()),
        "mean_rank_difference": rounded(results.ranks.mean_difference()),
        "ranks_by_tenth": results.ranks.by_tenth().map(|regions| regions.map(rounded)),
        "problems": results.problems,
    })
}

pub(crate) fn choice_report(results: &SeatChoiceResults) -> Value {
    let counts = |wishes: &WishOutcomes| {
        let WishOutcomes { waits_ms, local, lost, timed_out } = wishes;
        json!({"moved": waits_ms.len(), "local": local, "lost": lost, "timed_out": timed_out})
    };
    json!({
        "with_faults": counts(&results.with_faults),
        "calm": counts(&results.calm),
        "wait_p50_ms": results.wait_ms(50),
        "wait_p95_ms": results.wait_ms(95),
        "wait_max_ms": results.wait_ms(100),
        "problems": results.problems,
    })
}
