//! Everything that was measured in one drill. `report.json` contains it, so that a run can be
//! judged again.

use super::catalogue::DrillClaims;
use super::machine::MachineRecord;
use super::overload_judge::OverloadRecord;
use super::timeline::TimelineEvent;
use crate::full_cluster::RunMode;
use load::buyer::CrowdState;
use load::crowd_tally::BuyerOutcome;
use serde::{Deserialize, Serialize};
use std::sync::atomic::Ordering::Relaxed;

/// Conditions of a run.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct DrillSetup {
    /// Processes or containers.
    pub mode: RunMode,
    /// Seed of all random choices.
    pub seed: u64,
    /// Quality of the links between regions and arbiters.
    pub links: String,
    /// Buyers who must be in the queue when the fault strikes.
    pub waiting: u64,
}

/// One row of a region's ledger: tickets that a buyer paid for. Times are in milliseconds since the
/// first buyers arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedSale {
    /// Time of the buyer's join.
    pub joined_ms: i64,
    /// Time from which the buyer had the tickets on hold.
    pub held_ms: i64,
    /// Time of the sale.
    pub sold_ms: i64,
    /// Number of tickets.
    pub tickets: i64,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RegionSales {
    /// Name of the region.
    pub region: String,
    /// Its sales in the order of their times.
    pub sales: Vec<RecordedSale>,
}

/// Times of the fault and its repair, in milliseconds since the first buyers arrived.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct FaultTimes {
    /// The first step of the fault began.
    pub begun_ms: i64,
    /// The steps that prepare the fault were over, and the damage began. The time to detect counts
    /// from here; `None`: from the first step.
    #[serde(default)]
    pub broken_ms: Option<i64>,
    /// The fault had taken effect.
    pub struck_ms: i64,
    /// The repair began.
    pub repair_ms: i64,
    /// All servers were ready again.
    pub ready_ms: i64,
}

/// Answers that the buyers got.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct BuyerAnswers {
    /// Buyers who arrived.
    pub arrived: u64,
    /// Buyers who could not reach their place in a queue, and joined in another region.
    pub moved: u64,
    /// Buyers with tickets.
    pub sold: u64,
    /// Buyers who cancelled, or did not pay before their hold ended.
    pub unpaid: u64,
    /// Buyers whose accepted requests ended without tickets on hold.
    pub rejected: u64,
    /// Buyers who fell silent in the queue for good.
    #[serde(default)]
    pub left: u64,
    /// Buyers whose requests were refused for good.
    pub refused: u64,
    /// Requests that were repeated, because they got no answer or a temporary refusal.
    pub repeated: u64,
    /// Buyers without a final answer at the end.
    pub stranded: u64,
    /// Buyers who got no valid response.
    pub errors: u64,
    /// First message of each kind of error.
    pub messages: Vec<String>,
}

/// Result of the audit after the sale.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct BooksResult {
    /// Accepted joins that the regions' tables lack or contradict, or that Redis has lost.
    pub lost: usize,
    /// Tickets sold or on hold beyond those on sale.
    pub oversold: i64,
    /// Payments of which the provider keeps money although they bought no ticket.
    #[serde(default)]
    pub paid_for_nothing: usize,
    /// Tickets of the scarce concert.
    pub scarce_total: u64,
    /// Those of them that buyers have.
    pub scarce_sold: i64,
    /// Statements that the audit has proven.
    pub proven: Vec<String>,
    /// All broken invariants.
    pub problems: Vec<String>,
    /// Statements that the audit could not prove.
    pub not_proven: Vec<String>,
}

/// Result of the buyers' returns and scans, and of another scan of these tickets at the end.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct DoorResult {
    /// Returned tickets that are void.
    pub returned: u64,
    /// Scanned tickets that admitted once.
    pub scanned: u64,
    /// Unused tickets that admitted at the end.
    pub kept: u64,
    /// Tickets with another result, from the time that a write-off or a restore loses.
    pub lost: u64,
    /// All other tickets with another result.
    pub problems: Vec<String>,
}

/// Everything that was measured in one drill.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct DrillRecord {
    /// Name and expectations of the drill.
    pub claims: DrillClaims,
    /// Conditions of the run.
    pub setup: DrillSetup,
    /// Queue entries of the scarce concert just before the fault, as the regions counted them.
    pub waiting_at_fault: u64,
    /// New buyers who got tickets in east while it had to wait; `None` if the drill sends none.
    #[serde(default)]
    pub sold_while_stopped: Option<u64>,
    /// Time from the loss of east until a lone buyer had joined elsewhere; only in `region-lost`.
    #[serde(default)]
    pub lone_buyer_ms: Option<i64>,
    /// Failed checks of single steps.
    #[serde(default)]
    pub violations: Vec<String>,
    /// Time at which the last buyer arrived.
    pub arrivals_end_ms: i64,
    /// Steps of the drill, and reports of the cluster.
    pub timeline: Vec<TimelineEvent>,
    /// Times of the fault and its repair.
    pub fault: FaultTimes,
    /// Sales of the steady concert in all regions.
    pub regions: Vec<RegionSales>,
    /// Answers that the buyers got.
    pub buyers: BuyerAnswers,
    /// Result of returns and scans; `None` in a record of the last release.
    #[serde(default)]
    pub door: Option<DoorResult>,
    /// The sabotage of this run and what it tests, as sentences.
    #[serde(default)]
    pub sabotage: Option<String>,
    /// Result of the audit.
    pub books: BooksResult,
    /// Metrics and figures of the console that differ from the books at the end.
    #[serde(default)]
    pub wrong_figures: Vec<String>,
    /// The processor, and its load in each phase.
    #[serde(default)]
    pub machine: MachineRecord,
    /// Only in the drill `overload`.
    #[serde(default)]
    pub overload: Option<OverloadRecord>,
}

impl BuyerAnswers {
    /// Adds a crowd that has ended.
    pub(super) fn add(&mut self, crowd: &CrowdState) {
        use BuyerOutcome::*;
        let tally = &crowd.tally;
        self.arrived += tally.ended_total();
        self.moved += crowd.dns_routing.as_ref().map_or(0, |dns| dns.report().lost_places);
        self.sold += tally.count(Sold);
        self.unpaid += tally.count(Cancelled) + tally.count(Expired) + tally.count(Refunded);
        self.rejected += tally.count(Rejected) + tally.count(Voided);
        self.left += tally.count(Left);
        self.refused += tally.count(Refused);
        self.repeated += tally.repeats.load(Relaxed);
        self.stranded += tally.count(Waiting);
        self.errors += tally.count(Error);
        let problems = tally.problems().into_iter();
        self.messages.extend(problems.map(|(_, count, first)| format!("{count} × {first}")));
    }
}
