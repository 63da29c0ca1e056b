//! Counts outcomes and latencies of all buyers, for the report of `ops load`.

use crate::buyer_client::{CallError, PolledReservation};
use crate::dns_routing::RoutingReport;
use crate::join_timer::JoinTimer;
use crate::sell_out::{SeenSale, SellOutMinutes};
use hdrhistogram::Histogram;
use parking_lot::Mutex;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};

/// How a buyer ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum BuyerOutcome {
    /// Bought tickets.
    Sold,
    /// Rejected after an accepted join.
    Rejected,
    /// Let the hold expire.
    Expired,
    Cancelled,
    /// Lost the reservation by polling too often.
    Voided,
    /// Paid too late or returned the tickets, and was refunded.
    Refunded,
    /// Ran out of patience in the queue, and left for good.
    Left,
    /// Still queued or holding when the crowd stopped.
    Waiting,
    /// The join was refused.
    Refused,
    /// Got no response, or one that breaks the API.
    Error,
}

impl BuyerOutcome {
    /// Outcome for the last state that the buyer saw.
    pub fn of(seen: &PolledReservation) -> Result<Self, CallError> {
        Ok(match seen.status.as_str() {
            "sold" => BuyerOutcome::Sold,
            "rejected" => BuyerOutcome::Rejected,
            "expired" => BuyerOutcome::Expired,
            "cancelled" => BuyerOutcome::Cancelled,
            "voided" => BuyerOutcome::Voided,
            "refunded" => BuyerOutcome::Refunded,
            "queued" | "held" => BuyerOutcome::Waiting,
            other => {
                return Err(CallError::Broken(format!("undocumented reservation state: {other}")));
            }
        })
    }
}

/// Counters shared by all buyers.
pub struct CrowdTally {
    /// Accepted joins.
    pub accepted: AtomicU64,
    /// Retried requests.
    pub repeats: AtomicU64,
    /// Indexes of the regions that a buyer has found not ready.
    pub(crate) unready_regions: Mutex<BTreeSet<usize>>,
    /// Polls sent.
    pub polls: AtomicU64,
    pub(crate) progress_reads: AtomicU64,
    /// Buyers who fell silent, and returned to their reservation.
    pub(crate) came_back: AtomicU64,
    /// In the order of their times.
    sales: Mutex<Vec<SeenSale>>,
    ended: Mutex<BTreeMap<BuyerOutcome, u64>>,
    problems: Mutex<BTreeMap<String, (u64, String)>>,
    /// Like `problems`, for the errors after which a request was repeated.
    pub(crate) repeat_causes: Mutex<BTreeMap<String, (u64, String)>>,
    latency_us: Mutex<Histogram<u64>>,
    pub(crate) join_timer: JoinTimer,
    join_to_payment_us: Mutex<Histogram<u64>>,
}

impl Default for CrowdTally {
    fn default() -> Self {
        let histogram = || {
            let histogram = Histogram::new_with_bounds(1, 600_000_000, 3);
            Mutex::new(histogram.unwrap_or_else(|e| unreachable!("bounds: {e}")))
        };
        Self {
            accepted: AtomicU64::new(0),
            repeats: AtomicU64::new(0),
            unready_regions: Mutex::default(),
            polls: AtomicU64::new(0),
            progress_reads: AtomicU64::new(0),
            came_back: AtomicU64::new(0),
            sales: Mutex::default(),
            ended: Mutex::default(),
            problems: Mutex::default(),
            repeat_causes: Mutex::default(),
            latency_us: histogram(),
            join_timer: JoinTimer { connection_wait_us: histogram(), answer_us: histogram() },
            join_to_payment_us: histogram(),
        }
    }
}

impl CrowdTally {
    /// Counts an outcome.
    pub(crate) fn count_outcome(&self, outcome: BuyerOutcome) {
        *self.ended.lock().entry(outcome).or_default() += 1;
    }
    /// Counts an error by its code and keeps the first message of each code.
    pub(crate) fn count_error(&self, error: &CallError) {
        let mut problems = self.problems.lock();
        problems.entry(error.code().to_owned()).or_insert_with(|| (0, error.to_string())).0 += 1;
    }
    pub(crate) fn count_repeat(&self, error: &CallError) {
        self.repeats.fetch_add(1, Relaxed);
        let mut causes = self.repeat_causes.lock();
        causes.entry(error.code().to_owned()).or_insert_with(|| (0, error.to_string())).0 += 1;
    }
    /// Records the latency of a join.
    pub(crate) fn record_latency(&self, took: Duration) {
        self.latency_us.lock().saturating_record(took.as_micros() as u64);
    }
    /// Records the time from an accepted join to its payment at the provider.
    pub(crate) fn record_payment(&self, after_join: Duration) {
        self.join_to_payment_us.lock().saturating_record(after_join.as_micros() as u64);
    }
    pub(crate) fn record_sale(&self, started: Instant, tickets: u16) {
        let mut sales = self.sales.lock();
        sales.push(SeenSale { after: started.elapsed(), tickets });
    }
    /// When the concert sold out. Of its `total` tickets, `unsold` are left after the crowd.
    pub fn time_sell_out(&self, total: u64, unsold: u64) -> SellOutMinutes {
        SellOutMinutes::of(&self.sales.lock(), total, unsold)
    }
    /// Number of buyers with this outcome.
    pub fn count(&self, outcome: BuyerOutcome) -> u64 {
        self.ended.lock().get(&outcome).copied().unwrap_or(0)
    }
    /// Number of buyers that have ended.
    pub fn ended_total(&self) -> u64 {
        self.ended.lock().values().sum()
    }
    /// Code, count and first message of every kind of error.
    pub fn problems(&self) -> Vec<(String, u64, String)> {
        self.problems
            .lock()
            .iter()
            .map(|(code, (count, text))| (code.clone(), *count, text.clone()))
            .collect()
    }
    /// The two parts of the latency of joins.
    pub fn join_times(&self) -> JoinTimes {
        JoinTimes {
            connection_wait_ms: LatencyQuantiles::of(&self.join_timer.connection_wait_us.lock()),
            answer_ms: LatencyQuantiles::of(&self.join_timer.answer_us.lock()),
        }
    }
    pub fn report(&self, users: u64, elapsed: Duration, books: &'static str) -> CrowdReport {
        CrowdReport {
            users,
            accepted: self.accepted.load(Relaxed),
            sold: self.count(BuyerOutcome::Sold),
            rejected: self.count(BuyerOutcome::Rejected),
            expired: self.count(BuyerOutcome::Expired),
            cancelled: self.count(BuyerOutcome::Cancelled),
            voided: self.count(BuyerOutcome::Voided),
            refunded: self.count(BuyerOutcome::Refunded),
            left: self.count(BuyerOutcome::Left),
            came_back: self.came_back.load(Relaxed),
            waiting: self.count(BuyerOutcome::Waiting),
            refused: self.count(BuyerOutcome::Refused),
            errors: self.count(BuyerOutcome::Error),
            repeats: self.repeats.load(Relaxed),
            polls: self.polls.load(Relaxed),
            progress_reads: self.progress_reads.load(Relaxed),
            latency_ms: LatencyQuantiles::of(&self.latency_us.lock()),
            join_to_payment_ms: LatencyQuantiles::of(&self.join_to_payment_us.lock()),
            elapsed_ms: elapsed.as_millis() as u64,
            books,
            via_dns: None,
        }
    }
}

/// Output of `ops load --json`.
#[derive(Debug, Clone, Serialize)]
pub struct CrowdReport {
    /// Number of buyers.
    pub users: u64,
    /// Accepted joins.
    pub accepted: u64,
    /// Buyers with tickets.
    pub sold: u64,
    /// Buyers rejected after an accepted join.
    pub rejected: u64,
    /// Buyers whose hold expired.
    pub expired: u64,
    /// Buyers who cancelled.
    pub cancelled: u64,
    /// Buyers who polled too often.
    pub voided: u64,
    /// Buyers who were refunded.
    pub refunded: u64,
    /// Buyers who left the queue for good.
    pub left: u64,
    /// Buyers who left and came back. Each also counts by the outcome of the second visit.
    pub came_back: u64,
    /// Buyers still queued or holding at the end.
    pub waiting: u64,
    /// Buyers whose join was refused.
    pub refused: u64,
    /// Buyers without a valid response.
    pub errors: u64,
    /// Retried requests.
    pub repeats: u64,
    /// Polls sent.
    pub polls: u64,
    /// Reads of the progress document.
    pub progress_reads: u64,
    /// Latency of joins, including the wait for a free connection of the generator.
    pub latency_ms: LatencyQuantiles,
    /// Time from an accepted join to its payment at the provider.
    pub join_to_payment_ms: LatencyQuantiles,
    /// Time from the first arrival to the last buyer's end, in milliseconds.
    pub elapsed_ms: u64,
    /// Result of the audit: `ok`, `broken` or `not read`.
    pub books: &'static str,
    /// Regions chosen by DNS; only with `--via dns`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub via_dns: Option<RoutingReport>,
}

/// The two parts of the latency of joins.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct JoinTimes {
    /// Wait for a free connection, inside the generator.
    pub connection_wait_ms: LatencyQuantiles,
    /// From then until the server's answer.
    pub answer_ms: LatencyQuantiles,
}

/// Latencies in milliseconds.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct LatencyQuantiles {
    /// Median.
    pub p50: f64,
    /// 99th percentile.
    pub p99: f64,
    /// Maximum.
    pub max: f64,
}

impl LatencyQuantiles {
    fn of(histogram_us: &Histogram<u64>) -> Self {
        let ms = |us: u64| us as f64 / 1000.0;
        Self {
            p50: ms(histogram_us.value_at_quantile(0.5)),
            p99: ms(histogram_us.value_at_quantile(0.99)),
            max: ms(histogram_us.max()),
        }
    }
}
