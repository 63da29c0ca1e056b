//! The four guarantees that must hold after the sale.
//!
//! `verify` checks all of them. This file makes sure that it has read the whole tour, and counts
//! seats and codes again from the databases: `verify` excuses a code whenever a region took another
//! one for silent, also under mere load.

use super::command::CommandRun;
use super::dates::{TICKETS_PER_CODE_MAX, TourCalendar};
use super::figures::SaleFigures;
use super::report::TourReport;
use super::sale::{FaultTimes, TourSaleRecord};
use anyhow::{Context as _, Result, ensure};
use cluster::output;
use local::TestCluster;
use region_api::SeatSet;
use serde::Deserialize;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::Range;
use tokio_postgres::Client;
use uuid::Uuid;

/// Time after a fault until the regions ask each other again.
const RECONNECTED_WITHIN_MS: u64 = 10_000;
/// Findings of `verify` that one message names.
const FINDINGS_PRINTED: usize = 10;

const SOLD_SEATS: &str = "
SELECT seat FROM ticket JOIN concert USING (concert_id) WHERE concert = $1 AND status <> 'void'";

const ORDERS_WITH_CODES: &str = "
SELECT identity_hash, (quantity - refunded_tickets)::bigint AS tickets,
       (extract(epoch FROM held_at) * 1000)::bigint AS held_ms
FROM reservation r JOIN concert USING (concert_id)
WHERE concert = $1 AND r.state = 'sold' AND identity_hash IS NOT NULL";

/// The needed parts of the output of `verify --json`.
#[derive(Deserialize)]
struct PrintedVerdict {
    problems: Vec<PrintedProblem>,
    concerts: Vec<PrintedTier>,
    looked_at: PrintedCoverage,
    not_proven: Vec<String>,
}

#[derive(Deserialize)]
struct PrintedProblem {
    invariant: String,
    place: String,
    detail: String,
}

#[derive(Deserialize)]
struct PrintedTier {
    /// By state, such as `sold`.
    seats: BTreeMap<String, SeatSet>,
}

#[derive(Deserialize)]
struct PrintedCoverage {
    accepted: u64,
    provider_payments: Option<u64>,
}

/// Runs `verify`, and reports each guarantee.
pub(super) async fn run(
    cluster: &TestCluster,
    calendar: &TourCalendar,
    sale: &TourSaleRecord,
    report: &mut TourReport,
) -> Result<()> {
    let mut databases = Vec::new();
    for at in 0..cluster.regions.len() {
        databases.push(cluster.sql(at).await?);
    }
    let (mut sold, mut excess) = (0, CodeExcess::default());
    for date in &calendar.dates {
        sold += count_sold_seats(&databases, &date.concert).await?;
        for code in read_used_codes(&databases, &date.concert).await?.into_values() {
            excess.add(code, &sale.faults);
        }
    }
    report.add("over their limit in the cut", excess.in_cut as f64, "codes");
    report.add("over their limit in the restart", excess.in_restart as f64, "codes");

    let audit = CommandRun::measure(cluster.write_cluster_file()?, &["--json", "verify"]).await?;
    let verdict: PrintedVerdict = audit.json()?;
    report.add_command("verify", &audit, sale.figures.tickets);
    let open = verdict.not_proven.iter().filter(|sentence| !sentence.starts_with("limits of"));
    for sentence in open.take(FINDINGS_PRINTED) {
        output::note(format_args!("? not proven: {sentence}"));
    }

    for (guarantee, result) in [
        ("every seat is sold once or accounted for", verdict.check_seats(&sale.figures, sold)),
        ("no accepted join is lost", verdict.check_joins(&sale.figures)),
        ("no code exceeds its limit while all regions answer", excess.check()),
        ("the money equals the provider's", verdict.check_money(&sale.figures)),
        ("the books are correct", verdict.check_invariants(&["invariant"])),
    ] {
        if report.check(guarantee, result).is_some() {
            output::note(format_args!("✓ {guarantee}"));
        }
    }
    Ok(())
}

impl PrintedVerdict {
    /// Fails if an invariant is broken whose name contains one of these words.
    fn check_invariants(&self, words: &[&str]) -> Result<()> {
        let found: Vec<String> = (self.problems.iter())
            .filter(|it| words.iter().any(|word| it.invariant.contains(*word)))
            .map(|it| format!("{} in {}: {}", it.invariant, it.place, it.detail))
            .take(FINDINGS_PRINTED)
            .collect();
        ensure!(found.is_empty(), "{}", found.join("\n"));
        Ok(())
    }

    /// `sold` is the number of different seats on valid tickets.
    fn check_seats(&self, sale: &SaleFigures, sold: u64) -> Result<()> {
        self.check_invariants(&["seat", "oversell", "conservation"])?;
        ensure!(sold == sale.tickets, "{} tickets have {sold} different seats", sale.tickets);
        let tiers = || self.concerts.iter().map(|tier| &tier.seats);
        let audited: u64 = tiers().filter_map(|it| it.get("sold")).map(SeatSet::count).sum();
        ensure!(audited == sold, "verify has found {audited} of {sold} sold seats");
        let known: u64 = tiers().flat_map(BTreeMap::values).map(SeatSet::count).sum();
        ensure!(known == sale.seats, "verify has found {known} of {} seats", sale.seats);
        Ok(())
    }

    fn check_joins(&self, sale: &SaleFigures) -> Result<()> {
        let found = self.looked_at.accepted;
        ensure!(found >= sale.joins, "verify has read {found} of {} joins", sale.joins);
        self.check_invariants(&["accepted"])
    }

    fn check_money(&self, sale: &SaleFigures) -> Result<()> {
        let found = self.looked_at.provider_payments.context("verify has asked no provider")?;
        ensure!(found >= sale.orders, "{} orders have {found} payments", sale.orders);
        self.check_invariants(&["provider", "payments"])
    }
}

/// A seat that was sold twice counts once.
async fn count_sold_seats(databases: &[Client], concert: &str) -> Result<u64> {
    let mut seats = HashSet::<i32>::new();
    for database in databases {
        for row in database.query(SOLD_SEATS, &[&concert]).await? {
            seats.insert(row.try_get("seat")?);
        }
    }
    Ok(seats.len() as u64)
}

/// The orders of one code in all regions.
#[derive(Clone, Copy, Default)]
struct UsedPersonalCode {
    tickets: i64,
    last_held_ms: u64,
}

async fn read_used_codes(
    databases: &[Client],
    concert: &str,
) -> Result<HashMap<Uuid, UsedPersonalCode>> {
    let mut codes = HashMap::<Uuid, UsedPersonalCode>::new();
    for database in databases {
        for row in database.query(ORDERS_WITH_CODES, &[&concert]).await? {
            let code = codes.entry(row.get("identity_hash")).or_default();
            code.tickets += row.get::<_, i64>("tickets");
            code.last_held_ms = code.last_held_ms.max(row.get::<_, i64>("held_ms").unsigned_abs());
        }
    }
    Ok(codes)
}

/// Codes with too many tickets, by the time of their last hold.
#[derive(Default)]
struct CodeExcess {
    in_cut: u64,
    in_restart: u64,
    without_fault: u64,
}

impl CodeExcess {
    fn add(&mut self, code: UsedPersonalCode, faults: &FaultTimes) {
        if code.tickets <= TICKETS_PER_CODE_MAX {
            return;
        }
        let is_during = |fault: &Range<u64>| {
            (fault.start..fault.end + RECONNECTED_WITHIN_MS).contains(&code.last_held_ms)
        };
        if is_during(&faults.cut_ms) {
            self.in_cut += 1;
        } else if is_during(&faults.restart_ms) {
            self.in_restart += 1;
        } else {
            self.without_fault += 1;
        }
    }

    fn check(&self) -> Result<()> {
        ensure!(self.without_fault == 0, "{} codes have too many tickets", self.without_fault);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::SeatRun;
    use serde_json::{Value, json};

    #[test]
    fn only_a_fault_excuses_a_code_above_its_limit() {
        let faults = FaultTimes { cut_ms: 100_000..160_000, restart_ms: 300_000..302_000 };
        for (tickets, last_held_ms, is_ok) in [
            (6, 50_000, true),
            (7, 99_999, false),
            (7, 130_000, true),
            (7, 170_000, false),
            (7, 301_000, true),
        ] {
            let mut excess = CodeExcess::default();
            excess.add(UsedPersonalCode { tickets, last_held_ms }, &faults);
            assert_eq!(excess.check().is_ok(), is_ok, "{tickets} at {last_held_ms}");
        }
    }

    #[test]
    fn a_problem_or_an_incomplete_audit_breaks_its_guarantee() {
        let seats = |first: u32, length: u32| json!(SeatSet::from(SeatRun::new(first, length)));
        let problem = |name: &str| json!([{"invariant": name, "place": "", "detail": ""}]);
        let sale = SaleFigures { seats: 10, tickets: 8, joins: 5, orders: 3, ..Default::default() };
        for (field, value, expected) in [
            ("/problems", json!([]), [true, true, true]),
            ("/problems", problem("invariant_seat_sold_once"), [false, true, true]),
            ("/problems", problem("invariant_accepted"), [true, false, true]),
            ("/problems", problem("invariant_provider"), [true, true, false]),
            ("/concerts/0/seats/free", seats(8, 1), [false, true, true]),
            ("/looked_at/accepted", json!(4), [true, false, true]),
            ("/looked_at/provider_payments", Value::Null, [true, true, false]),
        ] {
            let mut printed = json!({"problems": [], "not_proven": [],
                "concerts": [{"seats": {"sold": seats(0, 8), "free": seats(8, 2)}}],
                "looked_at": {"accepted": 5, "provider_payments": 3}});
            *printed.pointer_mut(field).unwrap() = value;
            let it: PrintedVerdict = serde_json::from_str(&printed.to_string()).unwrap();
            let results = [it.check_seats(&sale, 8), it.check_joins(&sale), it.check_money(&sale)];
            assert_eq!(results.map(|result| result.is_ok()), expected, "{field}");
            assert!(it.check_seats(&sale, 7).is_err(), "a seat was sold twice");
        }
    }
}
