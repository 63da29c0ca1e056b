//! The figures and further checks of the drill `overload`. Pure. A sale is one paid order.

use super::drill_run::UNPAID_SHARE;
use super::judge::{DrillCheck, NEVER, WINDOW_MS};
use super::overload::HOLD;
use super::record::{DrillRecord, RegionSales};
use cluster::layout::REGIONS;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// Longest time from a payment to its ticket in a cluster that has recovered.
const QUICK_PAYMENT_MS: i64 = 2_000;
/// The payments after the overload are judged in rounds of this length.
const ROUND_MS: i64 = 2_000;
/// A round is quick if this share of each region's payments is.
const QUICK_SHARE_MIN: f64 = 0.95;
/// Quick rounds in a row that show the recovery. A single one may be luck.
const QUICK_ROUNDS_MIN: i64 = 3;
/// Longest time from the end of the overload to the first of these rounds.
const QUICK_AFTER_MAX_MS: i64 = 30_000;
/// Least sales during the overload as a share of those at full load.
const SALES_RATIO_MIN: f64 = 0.9;
/// The same from its end to the last arrival. New buyers alone bring 0.7.
const SALES_AFTER_RATIO_MIN: f64 = 0.5;
/// Most buyers without a payment, as a multiple of those who do not mean to pay.
const UNPAID_RATIO_MAX: f64 = 1.5;
/// Start of the overload that does not count. Without a webhook, a region finds a payment a few
/// seconds after the end of its hold.
const UNMEASURED_MS: i64 = HOLD.as_millis() as i64 + 5_000;

/// The measurements that only this drill makes.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct OverloadRecord {
    /// Sales per second at full load, before the overload.
    pub(super) full_sales_per_s: f64,
    /// False if the machine served even the drill's highest rate.
    pub(super) has_found_limit: bool,
    /// The crowd's payments from the end of the overload on.
    #[serde(default)]
    pub(super) payments: Vec<TimedPayment>,
}

/// One order of the crowd, from its payment to its tickets.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct TimedPayment {
    /// Index in [`REGIONS`].
    pub(super) region: usize,
    pub(super) paid_ms: i64,
    /// `None` if the payment has bought no tickets.
    pub(super) sold_ms: Option<i64>,
}

impl OverloadRecord {
    /// Time by which each region had sold an order that was paid after the overload.
    pub(super) fn recovered_ms(&self) -> Option<i64> {
        let first_sale = |region| self.payments_in(region).filter_map(|it| it.sold_ms).min();
        (0..REGIONS.len()).try_fold(0, |last: i64, region| Some(first_sale(region)?.max(last)))
    }

    /// Start of the first series of quick rounds in a period.
    fn quick_since_ms(&self, period_ms: &Range<i64>) -> Option<i64> {
        let is_quick = |from_ms: i64| {
            (0..REGIONS.len()).all(|region| {
                let round = from_ms..from_ms + ROUND_MS;
                let paid = self.payments_in(region).filter(|it| round.contains(&it.paid_ms));
                quick_share(paid) >= QUICK_SHARE_MIN
            })
        };
        let mut starts = period_ms.clone().step_by(ROUND_MS as usize);
        starts.find(|start| (0..QUICK_ROUNDS_MIN).all(|round| is_quick(start + round * ROUND_MS)))
    }

    fn payments_in(&self, region: usize) -> impl Iterator<Item = &TimedPayment> {
        self.payments.iter().filter(move |payment| payment.region == region)
    }
}

/// Share of the payments that were tickets within [`QUICK_PAYMENT_MS`]; 0 of none.
fn quick_share<'a>(payments: impl Iterator<Item = &'a TimedPayment>) -> f64 {
    let (mut quick, mut all) = (0_u32, 0_u32);
    for TimedPayment { paid_ms, sold_ms, .. } in payments {
        quick += u32::from(sold_ms.is_some_and(|sold_ms| sold_ms - paid_ms <= QUICK_PAYMENT_MS));
        all += 1;
    }
    f64::from(quick) / f64::from(all.max(1))
}

/// The checks of an overload; none for other drills.
pub(super) fn checks(record: &DrillRecord) -> Vec<DrillCheck> {
    let Some(overload) = &record.overload else { return Vec::new() };
    let check =
        |what, measured, expected, ok| DrillCheck { what, measured, expected, is_timed: true, ok };
    let no_region = |what, is_bad: &dyn Fn(&RegionSales) -> bool| {
        let bad = record.regions.iter().filter(|region| is_bad(region));
        let names: Vec<&str> = bad.map(|region| region.region.as_str()).collect();
        let measured = match names.len() {
            0 => "0".to_owned(),
            count => format!("{count} ({})", names.join(", ")),
        };
        check(what, measured, "0".to_owned(), names.is_empty())
    };
    let was_called = |region: &RegionSales, state: &str| {
        let ending = format!(": {} is {state}", region.region);
        record.timeline.iter().any(|event| event.is_report && event.text.ends_with(&ending))
    };
    let keeps_speed = |what, period: &Range<i64>, least: f64| {
        let ratio = sales_per_s(record, period) / overload.full_sales_per_s;
        let is_fast = ratio.is_finite() && ratio >= least;
        check(what, format!("{ratio:.2}"), format!("at least {least}"), is_fast)
    };

    let (period, after) = (measured_period(record), record.fault.repair_ms..record.arrivals_end_ms);
    let quick_ms = overload.quick_since_ms(&after).map(|since| since - after.start);
    let unpaid = record.buyers.unpaid as f64 / record.buyers.arrived as f64 / UNPAID_SHARE;
    vec![
        keeps_speed("sales in overload ÷ at full load", &period, SALES_RATIO_MIN),
        keeps_speed("sales after it ÷ at full load", &after, SALES_AFTER_RATIO_MIN),
        check(
            "unpaid holds ÷ planned",
            format!("{unpaid:.2}"),
            format!("at most {UNPAID_RATIO_MAX}"),
            unpaid <= UNPAID_RATIO_MAX,
        ),
        no_region("regions without sales in overload", &|it| count_sales(it, &period) == 0),
        no_region("regions called silent", &|it| was_called(it, "silent")),
        no_region("regions taken out of DNS", &|it| was_called(it, "down")),
        check(
            "time until payments take 2 s",
            quick_ms.map_or(NEVER.to_owned(), |ms| format!("{:.1} s", ms as f64 / 1e3)),
            format!("at most {} s", QUICK_AFTER_MAX_MS / 1_000),
            quick_ms.is_some_and(|ms| ms <= QUICK_AFTER_MAX_MS),
        ),
    ]
}

/// The sales of an overload as a line of the report.
pub(super) fn summary(record: &DrillRecord) -> Option<String> {
    let (overload, end_ms) = (record.overload.as_ref()?, record.arrivals_end_ms);
    let load = match overload.has_found_limit {
        true => "full load",
        false => "the drill's highest rate, which is below this machine's full load",
    };
    Some(format!(
        "Sales (orders) per second: {:.0} at {load}, {:.0} during the overload without its first \
         {} s, and {:.0} with fewer buyers afterwards. From the start of the overload to the end \
         of the repair: {:.0}. Of {} payments after the overload, {:.1} % were tickets \
         within 2 s.",
        overload.full_sales_per_s,
        sales_per_s(record, &measured_period(record)),
        UNMEASURED_MS / 1_000,
        sales_per_s(record, &(end_ms - WINDOW_MS..end_ms)),
        sales_per_s(record, &(record.fault.struck_ms..record.fault.ready_ms)),
        overload.payments.len(),
        quick_share(overload.payments.iter()) * 100.0,
    ))
}

fn measured_period(record: &DrillRecord) -> Range<i64> {
    record.fault.struck_ms + UNMEASURED_MS..record.fault.repair_ms
}

fn count_sales(region: &RegionSales, period_ms: &Range<i64>) -> usize {
    region.sales.iter().filter(|sale| period_ms.contains(&sale.sold_ms)).count()
}

fn sales_per_s(record: &DrillRecord, period_ms: &Range<i64>) -> f64 {
    let sales: usize = record.regions.iter().map(|region| count_sales(region, period_ms)).sum();
    sales as f64 * 1e3 / (period_ms.end - period_ms.start).max(1) as f64
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::catalogue::Drill;
    use crate::drill::judge::judge;
    use crate::drill::record::RecordedSale;
    use crate::drill::report;
    use crate::drill::sample_run::recorded_run;

    /// Ten payments a second in each region after the overload. Those before `quick_ms` take 5 s.
    fn payments(quick_ms: i64) -> Vec<TimedPayment> {
        let in_each_region = |paid_ms: i64| {
            let sold_ms = Some(paid_ms + if paid_ms < quick_ms { 5_000 } else { 2_000 });
            [0, 1, 2].map(|region| TimedPayment { region, paid_ms, sold_ms })
        };
        (75_000..140_000).step_by(100).flat_map(in_each_region).collect()
    }

    /// An overload from 5 s to 75 s. Each region makes ten sales a second, but for the first hold.
    fn overloaded_run() -> DrillRecord {
        let mut run = recorded_run();
        run.claims = Drill::find("overload", 1).unwrap().claims;
        (run.fault.repair_ms, run.arrivals_end_ms) = (75_000, 140_000);
        run.fault.ready_ms = 95_000;
        let sale = |at| RecordedSale { joined_ms: at, held_ms: at, sold_ms: at, tickets: 2 };
        for region in &mut run.regions {
            region.sales = (0..5_000).chain(35_000..140_000).step_by(100).map(sale).collect();
        }
        let payments = payments(105_000);
        run.overload =
            Some(OverloadRecord { full_sales_per_s: 32.0, has_found_limit: true, payments });
        run
    }

    fn failed_checks(change: impl FnOnce(&mut DrillRecord)) -> Vec<String> {
        let mut run = overloaded_run();
        change(&mut run);
        let failed = judge(run).checks.into_iter().filter(|check| !check.ok);
        failed.map(|check| format!("{}: {}", check.what, check.measured)).collect()
    }

    #[test]
    fn a_saved_overload_is_reported_with_its_sales_before_during_and_after() {
        let saved = serde_json::to_string(&overloaded_run()).unwrap();
        let text = report::text(&judge(serde_json::from_str(&saved).unwrap()));
        assert!(text.starts_with("overload: passed"), "{text}");
        let sales = "32 at full load, 30 during the overload without its first 35 s, and 30 with";
        assert!(text.contains(sales), "{text}");
        assert!(text.contains("to the end of the repair: 20."), "{text}");
        assert!(text.contains("Of 1950 payments after the overload, 53.8 % were"), "{text}");
        assert!(checks(&recorded_run()).is_empty());
    }

    #[test]
    fn falling_sales_and_a_region_that_counts_as_lost_fail_the_overload() {
        let failed = failed_checks(|run| run.regions[1].sales.retain(|it| it.sold_ms >= 75_000));
        assert!(failed[0].starts_with("sales in overload ÷ at full load: 0.6"), "{failed:?}");
        assert_eq!(failed[1..], ["regions without sales in overload: 1 (west)"]);
        let failed = failed_checks(|run| run.overload.as_mut().unwrap().full_sales_per_s = 0.0);
        let both = ["sales in overload ÷ at full load: inf", "sales after it ÷ at full load: inf"];
        assert_eq!(failed, both);

        let after = |line: &str| failed_checks(|run| run.timeline[0].text = line.to_owned());
        assert_eq!(after("arbiters: west is silent"), ["regions called silent: 1 (west)"]);
        let failed = after("name server edge-2: east is down");
        assert_eq!(failed, ["regions taken out of DNS: 1 (east)"]);
        assert!(after("name server edge-2: east is up").is_empty());
    }

    #[test]
    fn a_standstill_after_the_overload_fails_it() {
        let failed = failed_checks(|run| {
            for region in &mut run.regions {
                region.sales.retain(|sale| !(75_000..115_000).contains(&sale.sold_ms));
            }
        });
        assert_eq!(failed, ["sales after it ÷ at full load: 0.36"]);
    }

    #[test]
    fn holds_that_end_before_their_buyers_can_pay_fail_the_overload() {
        let failed = failed_checks(|run| (run.buyers.arrived, run.buyers.unpaid) = (1_000, 420));
        assert_eq!(failed, ["unpaid holds ÷ planned: 4.20"]);
    }

    fn failed_after_payments(change: impl FnOnce(&mut Vec<TimedPayment>)) -> Vec<String> {
        failed_checks(|run| change(&mut run.overload.as_mut().unwrap().payments))
    }

    #[test]
    fn payments_have_recovered_at_the_first_of_three_quick_rounds_in_all_regions() {
        let failed = failed_after_payments(|all| *all = payments(107_000));
        assert_eq!(failed, ["time until payments take 2 s: 32.0 s"]);

        // West has 20 payments in a round, and the third round begins at 109 s.
        let without_tickets = |paid_ms: Range<i64>| {
            failed_after_payments(|all| {
                let of_west = all.iter_mut().filter(|it| it.region == 1);
                of_west.filter(|it| paid_ms.contains(&it.paid_ms)).for_each(|it| it.sold_ms = None);
            })
        };
        assert!(without_tickets(109_000..109_100).is_empty());
        assert_eq!(without_tickets(109_000..109_200), ["time until payments take 2 s: 36.0 s"]);
    }

    #[test]
    fn a_region_has_recovered_with_a_paid_order_however_long_its_buyer_has_queued() {
        let mut run = overloaded_run();
        run.regions.iter_mut().flat_map(|it| &mut it.sales).for_each(|sale| sale.joined_ms = 0);
        assert_eq!(judge(run).figures.recovery_ms, Some(5_000));

        let failed = failed_after_payments(|all| all.retain(|it| it.region != 2));
        assert_eq!(failed, ["time to recover: never", "time until payments take 2 s: never"]);
    }
}
