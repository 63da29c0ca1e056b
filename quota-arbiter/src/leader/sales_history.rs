//! When and where tickets were sold lately, for the operators' console.
//!
//! Regions report totals. The leader adds the time at which it received them, by its own clock, so
//! the clocks of the regions do not matter.

use std::collections::{BTreeMap, VecDeque};

use quota_protocol::{RegionId, RegionReport};

use crate::limits::{
    SALES_INTERVAL_MS, SALES_INTERVALS_MAX, SALES_RATE_PERIOD_MS, SALES_SAMPLE_INTERVAL_MS,
};

/// Sales since the leader's election.
#[derive(Debug, Default)]
pub struct SalesHistory {
    /// Samples of the latest seconds, oldest first.
    samples: BTreeMap<RegionId, VecDeque<SoldSample>>,
    /// Tickets sold in all regions, by number of the interval since the node's start. Intervals
    /// without sales are missing.
    sold_by_interval: BTreeMap<u64, u64>,
    first_report_ms: Option<u64>,
    last_sale_ms: Option<u64>,
}

/// The tickets that a region had sold at one time.
#[derive(Clone, Copy, Debug)]
struct SoldSample {
    at_ms: u64,
    sold: u64,
}

impl SalesHistory {
    /// Compares a report with the region's previous one.
    pub(super) fn record(&mut self, now_ms: u64, report: &RegionReport) {
        self.first_report_ms.get_or_insert(now_ms);
        let sold = report.pools.iter().map(|row| row.counters.sold.get()).sum::<u64>();
        let samples = self.samples.entry(report.region).or_default();
        let before = samples.back().map_or(sold, |latest| latest.sold);
        if sold < before {
            // Another database, after a write-off.
            samples.clear();
        }
        match samples.back_mut() {
            Some(latest) if now_ms < latest.at_ms + SALES_SAMPLE_INTERVAL_MS => latest.sold = sold,
            _ => samples.push_back(SoldSample { at_ms: now_ms, sold }),
        }
        while samples.get(1).is_some_and(|next| next.at_ms + SALES_RATE_PERIOD_MS <= now_ms) {
            samples.pop_front();
        }
        if sold > before {
            self.last_sale_ms = Some(now_ms);
            let interval = now_ms / SALES_INTERVAL_MS;
            *self.sold_by_interval.entry(interval).or_default() += sold - before;
            if self.sold_by_interval.len() > SALES_INTERVALS_MAX {
                self.sold_by_interval.pop_first();
            }
        }
    }

    /// Tickets that a region sold per second lately. `None` until there are two samples.
    pub fn sold_per_s(&self, region: &RegionId) -> Option<f64> {
        let samples = self.samples.get(region)?;
        let (first, last) = (samples.front()?, samples.back()?);
        let elapsed_ms = last.at_ms.saturating_sub(first.at_ms);
        let sold = last.sold.saturating_sub(first.sold);
        (elapsed_ms > 0).then(|| sold as f64 * 1_000.0 / elapsed_ms as f64)
    }

    /// When the first report arrived since the leader's election.
    pub fn first_report_ms(&self) -> Option<u64> {
        self.first_report_ms
    }

    /// When the latest report with new sales arrived.
    pub fn last_sale_ms(&self) -> Option<u64> {
        self.last_sale_ms
    }

    /// Tickets sold in each complete interval of [`SALES_INTERVAL_MS`], oldest first.
    pub fn sold_by_interval(&self, now_ms: u64) -> Vec<u64> {
        let Some(first_report_ms) = self.first_report_ms else { return Vec::new() };
        let end = now_ms / SALES_INTERVAL_MS;
        // The first report is only a base for comparison, so its interval is incomplete.
        let first = first_report_ms / SALES_INTERVAL_MS + 1;
        let first = first.max(end.saturating_sub(SALES_INTERVALS_MAX as u64));
        let sold = |interval| self.sold_by_interval.get(&interval).copied().unwrap_or_default();
        (first..end).map(sold).collect()
    }
}

#[cfg(test)]
mod tests {
    use quota_protocol::{
        Epoch, Incarnation, SliceCounters, Tickets,
        message::{PoolReport, QueueDemand},
    };

    use super::*;

    fn report(region: &str, sold: u32) -> RegionReport {
        let counters = SliceCounters { sold: Tickets::from_u32(sold), ..SliceCounters::ZERO };
        let pool = "demo/A".parse().unwrap();
        RegionReport {
            region: region.parse().unwrap(),
            incarnation: Incarnation::default(),
            epoch: Epoch::new(1),
            pools: vec![PoolReport { pool, counters, demand: QueueDemand::default() }],
        }
    }

    #[test]
    fn rates_and_times_of_sales_follow_from_the_totals_in_reports() {
        let (mut history, east) = (SalesHistory::default(), "east".parse().unwrap());
        // Tickets that were sold before the election are no new sales.
        history.record(1_000, &report("east", 500));
        assert_eq!((history.sold_per_s(&east), history.last_sale_ms()), (None, None));
        for second in 2..=60 {
            history.record(second * 1_000, &report("east", 500 + 7 * (second as u32 - 1)));
            history.record(second * 1_000, &report("west", 40));
        }
        assert_eq!(history.sold_per_s(&east), Some(7.0));
        assert_eq!(history.sold_per_s(&"west".parse().unwrap()), Some(0.0));
        assert_eq!(history.last_sale_ms(), Some(60_000));
        assert_eq!(history.sold_by_interval(60_000), vec![35; 11]);
        // Sales end.
        for second in 61..=80 {
            history.record(second * 1_000, &report("east", 913));
        }
        assert_eq!(history.sold_per_s(&east), Some(0.0));
        assert_eq!(history.last_sale_ms(), Some(60_000));
        // A region that starts again on an empty database has sold nothing yet.
        history.record(81_000, &report("east", 0));
        assert_eq!((history.sold_per_s(&east), history.last_sale_ms()), (None, Some(60_000)));
    }
}
