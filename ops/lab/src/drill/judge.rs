//! Judges the record of a drill. Pure, so that recorded runs can be judged again.
//!
//! Every drill has the same checks with the same limits. Speeds are measured over a few seconds
//! before the fault, during it, and after the recovery. A region has
//! recovered when a buyer who joined after the start of the repair has tickets there. After an
//! overload, such a buyer waits behind its queue, so an order that was paid since then counts.

use super::record::{DrillRecord, FaultTimes, RecordedSale, RegionSales};
use super::verdict::DrillVerdict;
use serde::Serialize;

/// Time over which the speeds before the fault and after the recovery are measured.
pub(super) const WINDOW_MS: i64 = 5_000;
/// Longest time from the fault until the cluster shows it to operators.
const DETECTION_MAX_MS: i64 = 15_000;
/// Longest time without a sale in a region that must sell. Covers a failover.
const PAUSE_MAX_MS: i64 = 15_000;
/// Least share of the scarce concert that must be sold. The last tickets may fit nobody's request.
const SCARCE_SOLD_MIN: f64 = 0.9;
/// Longest time from the start of the repair to the recovery. Edges take most of it: they want 20
/// good checks before they send buyers to a region again.
const RECOVERY_MAX_MS: i64 = 60_000;
/// Longest time from the loss of a site until a lone buyer has joined elsewhere.
const LONE_BUYER_MAX_MS: i64 = 20_000;
/// Least speed after the recovery as a share of the speed before the fault. Both vary, because the
/// buyers and all servers share one machine.
const SPEED_AFTER_MIN: f64 = 0.5;

// Names of the checks that the verdict and the table of results refer to.
pub(super) const STOPPED_REGIONS: &str = "regions that stopped unexpectedly";
pub(super) const TIME_TO_DETECT: &str = "time to detect";
pub(super) const TIME_TO_RECOVER: &str = "time to recover";
pub(super) const LONE_BUYER: &str = "time until a lone buyer joins elsewhere";
pub(super) const SCARCE_SOLD: &str = "scarce tickets sold";
pub(super) const SPEED_AFTER: &str = "speed after ÷ before";
/// The measured time of an event that did not happen.
pub(super) const NEVER: &str = "never";

/// Figures computed from a record.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct DrillFigures {
    /// Time from the fault until the cluster reported the drill's symptom.
    pub detection_ms: Option<i64>,
    /// Tickets sold per second before the fault.
    pub speed_before: f64,
    /// Tickets sold per second from the fault to the start of the repair.
    pub speed_during: f64,
    /// Tickets sold per second after the recovery.
    pub speed_after: f64,
    /// Time from the start of the repair to the recovery of all regions; `None` if one did not
    /// recover.
    pub recovery_ms: Option<i64>,
    /// Longest time without a sale in a region that must sell, from the fault to the end.
    pub pause_ms: i64,
    /// Regions that must sell during the fault, and sold nothing or made no new holds.
    pub stopped_regions: Vec<String>,
}

/// One measured value and its limit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct DrillCheck {
    /// Name of the value.
    pub what: &'static str,
    /// The value.
    pub measured: String,
    /// The limit.
    pub expected: String,
    /// Whether the value depends on the speed of the machine.
    pub is_timed: bool,
    /// Whether the value is within the limit.
    pub ok: bool,
}

/// A judged drill: the content of `report.json`.
#[derive(Debug, Clone, Serialize)]
pub struct DrillReport {
    /// Name of the drill.
    pub drill: String,
    /// True if all checks have passed.
    pub ok: bool,
    /// Tells a slow machine from a failed product.
    pub verdict: DrillVerdict,
    pub checks: Vec<DrillCheck>,
    /// Figures computed from the record.
    pub figures: DrillFigures,
    /// Everything that was measured.
    pub record: DrillRecord,
}

/// Judges a record.
pub fn judge(record: DrillRecord) -> DrillReport {
    let figures = DrillFigures::of(&record);
    let of_overload = super::overload_judge::checks(&record);
    let checks = [check_safety(&record), check_times(&figures, &record), of_overload].concat();
    let (drill, ok) = (record.claims.name.clone(), checks.iter().all(|check| check.ok));
    DrillReport { drill, ok, verdict: DrillVerdict::of(&checks, &record), checks, figures, record }
}

fn check_safety(record: &DrillRecord) -> Vec<DrillCheck> {
    let (buyers, books) = (&record.buyers, &record.books);
    let check = |what, count: u64, expected, ok| DrillCheck {
        what,
        measured: count.to_string(),
        expected,
        is_timed: false,
        ok,
    };
    let none = |what, count| check(what, count, "0".to_owned(), count == 0);
    let (waiting, least) = (record.waiting_at_fault, record.setup.waiting);
    let mut checks = vec![
        check(
            "buyers waiting at the fault",
            waiting,
            format!("at least {least}"),
            waiting >= least,
        ),
        none("requests refused", buyers.refused),
        none("accepted requests lost", books.lost as u64),
        none("tickets oversold", books.oversold.unsigned_abs()),
        none("payments without ticket or refund", books.paid_for_nothing as u64),
        none("buyers without a final answer", buyers.stranded),
        none("buyers with an invalid answer", buyers.errors),
        none("errors in the books", books.problems.len() as u64),
        none("errors in metrics and console", record.wrong_figures.len() as u64),
        none("failed checks of single steps", record.violations.len() as u64),
    ];
    if let Some(door) = &record.door {
        let some = |what, count| check(what, count, "at least 1".to_owned(), count > 0);
        checks.push(some("tickets returned", door.returned));
        checks.push(some("tickets scanned", door.scanned));
        checks.push(none("wrong returns and scans", door.problems.len() as u64));
    }
    checks.extend(record.sold_while_stopped.map(|sold| none("sales while east must wait", sold)));
    checks
}

fn check_times(figures: &DrillFigures, record: &DrillRecord) -> Vec<DrillCheck> {
    let check =
        |what, measured, expected, ok| DrillCheck { what, measured, expected, is_timed: true, ok };
    let within = |what, time_ms: Option<i64>, most_ms: i64| {
        let measured = time_ms.map_or(NEVER.to_owned(), |ms| format!("{:.1} s", ms as f64 / 1e3));
        let expected = format!("at most {} s", most_ms / 1_000);
        check(what, measured, expected, time_ms.is_some_and(|ms| ms <= most_ms))
    };
    let stopped = &figures.stopped_regions;
    let names = if stopped.is_empty() { "none".to_owned() } else { stopped.join(", ") };
    let mut checks = vec![check(STOPPED_REGIONS, names, "none".to_owned(), stopped.is_empty())];
    checks.push(within("longest unexpected pause", Some(figures.pause_ms), PAUSE_MAX_MS));
    if record.claims.symptom.is_some() {
        checks.push(within(TIME_TO_DETECT, figures.detection_ms, DETECTION_MAX_MS));
    }
    checks.extend(record.lone_buyer_ms.map(|ms| within(LONE_BUYER, Some(ms), LONE_BUYER_MAX_MS)));
    checks.push(within(TIME_TO_RECOVER, figures.recovery_ms, RECOVERY_MAX_MS));
    let (sold, least) =
        (record.books.scarce_sold, (record.books.scarce_total as f64 * SCARCE_SOLD_MIN) as i64);
    checks.push(check(SCARCE_SOLD, sold.to_string(), format!("at least {least}"), sold >= least));
    // Without sales before the fault, the ratio is no number, and the check fails.
    let ratio = figures.speed_after / figures.speed_before;
    let is_fast = ratio.is_finite() && ratio >= SPEED_AFTER_MIN;
    checks.push(check(
        SPEED_AFTER,
        format!("{ratio:.2}"),
        format!("at least {SPEED_AFTER_MIN}"),
        is_fast,
    ));
    checks
}

impl DrillFigures {
    fn of(record: &DrillRecord) -> Self {
        let FaultTimes { begun_ms, broken_ms, struck_ms, repair_ms, .. } = record.fault;
        let (claims, end_ms) = (&record.claims, record.arrivals_end_ms);
        let all = || record.regions.iter().flat_map(|region| &region.sales);
        let must_sell = || record.regions.iter().filter(|it| !claims.may_stop.contains(&it.region));
        // Payments for earlier holds alone do not show that a region goes on.
        let during = |at_ms: i64| (struck_ms..repair_ms).contains(&at_ms);
        let stopped = must_sell().filter(|region| {
            let sales = &region.sales;
            !sales.iter().any(|sale| during(sale.sold_ms))
                || !sales.iter().any(|sale| during(sale.held_ms))
        });
        let recovered_ms = match &record.overload {
            Some(overload) => overload.recovered_ms(),
            None => record
                .regions
                .iter()
                .filter(|region| !claims.written_off_regions().contains(&region.region.as_str()))
                .map(|region| first_sale_after(region, repair_ms))
                .try_fold(repair_ms, |last, sold_ms| Some(sold_ms?.max(last))),
        };
        let broken_ms = broken_ms.unwrap_or(begun_ms);
        let mut reports = record.timeline.iter().filter(|it| it.is_report && it.at_ms >= begun_ms);
        let detection = claims
            .symptom
            .as_ref()
            .and_then(|symptom| reports.find(|it| it.text.contains(symptom)));
        Self {
            detection_ms: detection.map(|report| (report.at_ms - broken_ms).max(0)),
            speed_before: tickets_per_second(all(), begun_ms - WINDOW_MS, begun_ms),
            speed_during: tickets_per_second(all(), begun_ms, repair_ms),
            speed_after: tickets_per_second(all(), end_ms - WINDOW_MS, end_ms),
            recovery_ms: recovered_ms.map(|at_ms| at_ms - repair_ms),
            pause_ms: must_sell().map(|it| longest_pause(it, begun_ms, end_ms)).max().unwrap_or(0),
            stopped_regions: stopped.map(|region| region.region.clone()).collect(),
        }
    }
}

fn longest_pause(region: &RegionSales, from_ms: i64, to_ms: i64) -> i64 {
    let sold = region.sales.iter().map(|sale| sale.sold_ms.clamp(from_ms, to_ms.max(from_ms)));
    let times: Vec<i64> = [from_ms].into_iter().chain(sold).chain([to_ms]).collect();
    times.array_windows().map(|&[time, next]| next - time).max().unwrap_or(0)
}

/// Time of the first sale to a buyer who joined after `repair`.
fn first_sale_after(region: &RegionSales, repair: i64) -> Option<i64> {
    let later = region.sales.iter().filter(|sale| sale.joined_ms >= repair);
    later.map(|sale| sale.sold_ms).min()
}

fn tickets_per_second<'a>(
    sales: impl Iterator<Item = &'a RecordedSale>,
    from_ms: i64,
    to_ms: i64,
) -> f64 {
    let within = sales.filter(|sale| (from_ms..to_ms).contains(&sale.sold_ms));
    let tickets: i64 = within.map(|sale| sale.tickets).sum();
    tickets as f64 * 1e3 / (to_ms - from_ms).max(1) as f64
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::sample_run::recorded_run;

    fn failed_checks(change: impl FnOnce(&mut DrillRecord)) -> Vec<&'static str> {
        let mut record = recorded_run();
        change(&mut record);
        let report = judge(record);
        let failed = report.checks.iter().filter(|check| !check.ok);
        let failed: Vec<_> = failed.map(|check| check.what).collect();
        assert_eq!(report.ok, failed.is_empty());
        failed
    }

    #[test]
    fn figures_are_measured_before_during_and_after_the_fault() {
        let report = judge(recorded_run());
        assert!(report.ok, "{:#?}", report.checks);
        let expected = DrillFigures {
            detection_ms: Some(700),
            speed_before: 60.0,
            speed_during: 40.0,
            speed_after: 60.0,
            // The first buyer who joined at 9 s got tickets at 10 s.
            recovery_ms: Some(1_000),
            pause_ms: 100,
            stopped_regions: Vec::new(),
        };
        assert_eq!(report.figures, expected);
    }

    #[test]
    fn each_bad_figure_fails_its_own_check() {
        assert_eq!(failed_checks(|_| {}), Vec::<&str>::new());
        assert_eq!(failed_checks(|run| run.buyers.refused = 1), ["requests refused"]);
        assert_eq!(failed_checks(|run| run.books.lost = 1), ["accepted requests lost"]);
        assert_eq!(failed_checks(|run| run.books.oversold = 2), ["tickets oversold"]);
        assert_eq!(failed_checks(|run| run.buyers.stranded = 1), ["buyers without a final answer"]);
        assert_eq!(failed_checks(|run| run.buyers.errors = 1), ["buyers with an invalid answer"]);
        assert_eq!(failed_checks(|run| run.waiting_at_fault = 99), ["buyers waiting at the fault"]);
        assert_eq!(failed_checks(|run| run.timeline[0].at_ms = 4_000), ["time to detect"]);
        assert_eq!(failed_checks(|run| run.books.scarce_total = 10), ["scarce tickets sold"]);
        assert!(
            failed_checks(|run| run.arrivals_end_ms = 40_000).contains(&"longest unexpected pause")
        );
        let problem = "invariant_row in east/drill: sold is 3, not 2".to_owned();
        assert_eq!(failed_checks(|run| run.books.problems.push(problem)), ["errors in the books"]);
        let wrong = |run: &mut DrillRecord| run.wrong_figures.push("east is missing".to_owned());
        assert_eq!(failed_checks(wrong), ["errors in metrics and console"]);
        let violates = |run: &mut DrillRecord| run.violations.push("sold twice: 1".to_owned());
        assert_eq!(failed_checks(violates), ["failed checks of single steps"]);
        assert!(failed_checks(|run| run.lone_buyer_ms = Some(20_000)).is_empty());
        assert_eq!(failed_checks(|run| run.lone_buyer_ms = Some(20_001)), [LONE_BUYER]);
        let sells = |run: &mut DrillRecord| run.sold_while_stopped = Some(1);
        assert_eq!(failed_checks(sells), ["sales while east must wait"]);
    }

    #[test]
    fn money_without_a_ticket_and_a_wrong_or_missing_scan_fail_the_drill() {
        let failed = failed_checks(|run| run.books.paid_for_nothing = 1);
        assert_eq!(failed, ["payments without ticket or refund"]);
        let failed = failed_checks(|run| run.door.as_mut().unwrap().problems.push("twice".into()));
        assert_eq!(failed, ["wrong returns and scans"]);
        let failed = failed_checks(|run| run.door = Some(Default::default()));
        assert_eq!(failed, ["tickets returned", "tickets scanned"]);
    }

    #[test]
    fn the_time_to_detect_counts_from_the_first_damage_also_if_the_fault_takes_longer() {
        let mut run = recorded_run();
        (run.fault.broken_ms, run.fault.struck_ms) = (Some(5_200), 7_000);
        assert_eq!(judge(run).figures.detection_ms, Some(500));
    }

    #[test]
    fn a_region_that_stops_or_never_recovers_fails_the_drill() {
        let west_stops = |run: &mut DrillRecord| {
            run.regions[1].sales.retain(|sale| !(5_000..9_000).contains(&sale.sold_ms));
        };
        assert_eq!(failed_checks(west_stops), ["regions that stopped unexpectedly"]);
        let west_only_takes_payments = |run: &mut DrillRecord| {
            run.regions[1].sales.retain(|sale| !(5_000..9_000).contains(&sale.held_ms));
        };
        assert_eq!(failed_checks(west_only_takes_payments), ["regions that stopped unexpectedly"]);
        let east_never_returns =
            |run: &mut DrillRecord| run.regions[0].sales.retain(|sale| sale.sold_ms < 5_000);
        assert_eq!(failed_checks(east_never_returns), ["time to recover"]);
        let all_slow_down = |run: &mut DrillRecord| {
            for region in &mut run.regions {
                region.sales.retain(|sale| sale.sold_ms < 9_000 || sale.sold_ms % 1_000 == 0);
            }
        };
        assert_eq!(failed_checks(all_slow_down), ["speed after ÷ before"]);
        let nothing_sold = |run: &mut DrillRecord| run.regions.clear();
        let failed = failed_checks(nothing_sold);
        assert_eq!(failed, ["speed after ÷ before"]);
    }
}
