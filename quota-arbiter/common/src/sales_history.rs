//! When and where tickets were sold in the last two hours, for the console. The node's thread owns
//! it.
//!
//! Every arbiter derives it from the log entries that raise floors, with the times in these
//! entries. So a new leader has the same history as the former one, and nothing has to be copied.
//! An arbiter that restarts has the part since its latest snapshot. Sales of a region that was cut
//! off count at the time of its next report.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, VecDeque},
};

use arbiter_api::overview::SalesCurve;
use arbiter_state::state::SoldTickets;
use quota_protocol::{ConcertId, RegionId};

use crate::limits::{
    CHART_POINTS_MAX, DETAILED_CONCERTS_MAX, SALES_HISTORY_S, SALES_RATE_PERIOD_S,
};

/// Sales of all regions together, of each region, and of each concert.
#[derive(Debug, Default)]
pub struct SalesHistory {
    all: SalesSeries,
    regions: BTreeMap<RegionId, SalesSeries>,
    concerts: BTreeMap<ConcertId, SalesSeries>,
    /// Sales of the latest seconds, oldest first.
    recent: VecDeque<SoldTickets>,
    /// The minute in which old sales were last removed.
    pruned_minute: u64,
}

/// Tickets sold over time.
#[derive(Clone, Debug, Default)]
pub struct SalesSeries {
    /// By second since 1970. Seconds without sales are missing.
    sold: BTreeMap<u64, u64>,
    /// By minute since 1970: the most tickets in a period of the rate that ended in it.
    peaks: BTreeMap<u64, u64>,
    /// Sales before this second are summed up in the first second of their minute.
    per_minute_before: u64,
    last_sale_ms: u64,
}

impl SalesHistory {
    /// Adds the sales of a log entry.
    pub fn record(&mut self, sales: &[SoldTickets]) {
        let Some(now_s) = sales.first().map(|sale| sale.at_ms / 1_000) else { return };
        for sale in sales {
            self.all.add(sale);
            self.regions.entry(sale.region).or_default().add(sale);
            self.concerts.entry(sale.concert).or_default().add(sale);
        }
        self.recent.extend(sales);
        // Sales far in the future are left after a clock was set back.
        let is_old = |sale: &SoldTickets| now_s.abs_diff(sale.at_ms / 1_000) > SALES_RATE_PERIOD_S;
        while self.recent.front().is_some_and(is_old) {
            self.recent.pop_front();
        }
        if std::mem::replace(&mut self.pruned_minute, now_s / 60) != now_s / 60 {
            self.prune(now_s);
        }
    }

    fn prune(&mut self, now_s: u64) {
        let oldest_s = now_s.saturating_sub(SALES_HISTORY_S);
        self.all.keep_since(oldest_s);
        self.regions.retain(|_, series| series.keep_since(oldest_s));
        self.concerts.retain(|_, series| series.keep_since(oldest_s));
        let mut concerts = self.concerts.values_mut().collect::<Vec<_>>();
        concerts.sort_by_cached_key(|series| Reverse(series.tickets()));
        for series in concerts.into_iter().skip(DETAILED_CONCERTS_MAX) {
            series.sum_up_minutes_before(now_s / 60 * 60);
        }
    }

    /// Sales of one concert, or of all.
    pub fn of_concert(&self, concert: Option<&ConcertId>) -> Option<&SalesSeries> {
        let series = concert.map_or(Some(&self.all), |concert| self.concerts.get(concert));
        series.filter(|series| !series.sold.is_empty())
    }

    pub fn of_region(&self, region: &RegionId) -> Option<&SalesSeries> {
        self.regions.get(region)
    }

    /// Sales of the last [`SALES_RATE_PERIOD_S`] complete seconds.
    pub fn recent(&self, now_ms: u64) -> impl Iterator<Item = &SoldTickets> {
        let now_s = now_ms / 1_000;
        let period = now_s.saturating_sub(SALES_RATE_PERIOD_S)..now_s;
        self.recent.iter().filter(move |sale| period.contains(&(sale.at_ms / 1_000)))
    }
}

impl SalesSeries {
    fn add(&mut self, sale: &SoldTickets) {
        let second = sale.at_ms / 1_000;
        *self.sold.entry(second).or_default() += sale.tickets;
        let period = self.sold.range(second.saturating_sub(SALES_RATE_PERIOD_S - 1)..=second);
        let peak = self.peaks.entry(second / 60).or_default();
        *peak = u64::max(*peak, period.map(|(_, sold)| sold).sum());
        self.last_sale_ms = sale.at_ms;
    }

    /// Returns whether any sale is left.
    fn keep_since(&mut self, oldest_s: u64) -> bool {
        self.sold = self.sold.split_off(&oldest_s);
        self.peaks = self.peaks.split_off(&(oldest_s / 60));
        !self.sold.is_empty()
    }

    fn sum_up_minutes_before(&mut self, end_s: u64) {
        let seconds = self.sold.extract_if(self.per_minute_before.min(end_s)..end_s, |_, _| true);
        for (second, tickets) in seconds.collect::<Vec<_>>() {
            *self.sold.entry(second / 60 * 60).or_default() += tickets;
        }
        self.per_minute_before = end_s;
    }

    pub fn tickets(&self) -> u64 {
        self.sold.values().sum()
    }

    /// Time of the first sale in the series, in milliseconds since 1970.
    pub fn first_sale_ms(&self) -> u64 {
        self.sold.first_key_value().map_or(self.last_sale_ms, |(second, _)| second * 1_000)
    }

    /// Time of the latest sale.
    pub fn last_sale_ms(&self) -> u64 {
        self.last_sale_ms
    }

    /// Sales in complete intervals, from the one before the first sale until `until_ms`.
    pub fn curve(&self, until_ms: u64) -> SalesCurve {
        let until_s = until_ms / 1_000;
        let mut seconds = self.sold.range(until_s.saturating_sub(SALES_HISTORY_S)..until_s);
        let Some((&first_s, _)) = seconds.next() else { return SalesCurve::default() };
        // Regions report about once a second, so single seconds would jump.
        let unit_s = if first_s < self.per_minute_before { 60 } else { 2 };
        let step_s = (until_s - first_s).div_ceil(CHART_POINTS_MAX * unit_s) * unit_s;
        let steps = (first_s / step_s).saturating_sub(1)..until_s / step_s;
        let sold = |step: u64| {
            self.sold.range(step * step_s..(step + 1) * step_s).map(|(_, sold)| sold).sum()
        };
        let peaks = self.peaks.range(first_s / 60..).map(|(_, tickets)| *tickets);
        let most_in_10_s = peaks.max().unwrap_or(0);
        SalesCurve { step_ms: step_s * 1_000, sold: steps.map(sold).collect(), most_in_10_s }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The beginning of an hour.
    const START_S: u64 = 1_800_000_000;

    fn sale(second: u64, region: &str, concert: &str, tickets: u64) -> SoldTickets {
        let (region, concert) = (region.parse().unwrap(), concert.parse().unwrap());
        SoldTickets { at_ms: (START_S + second) * 1_000, region, concert, tickets }
    }

    fn at(second: u64) -> u64 {
        (START_S + second) * 1_000
    }

    #[test]
    fn rates_and_times_of_sales_follow_from_the_log() {
        let mut history = SalesHistory::default();
        assert!(history.of_concert(None).is_none());
        for second in 0..60 {
            history.record(&[sale(second, "east", "demo", 7), sale(second, "west", "other", 1)]);
        }
        let recent = |now_ms| history.recent(now_ms).map(|sale| sale.tickets).sum::<u64>();
        assert_eq!([at(59), at(60), at(65), at(70)].map(recent), [80, 80, 40, 0]);
        let east = history.of_region(&"east".parse().unwrap()).unwrap();
        assert_eq!((east.first_sale_ms(), east.last_sale_ms()), (at(0), at(59)));
        let sold = [vec![0], vec![14; 30], vec![0; 2]].concat();
        assert_eq!(east.curve(at(65)), SalesCurve { step_ms: 2_000, sold, most_in_10_s: 70 });
        assert_eq!(east.curve(at(7_000)).most_in_10_s, 70, "longer steps keep the peak");
        assert_eq!(history.of_concert(None).unwrap().tickets(), 480);
    }

    #[test]
    fn two_hours_are_kept_per_second_for_the_busiest_concerts_and_per_minute_for_the_rest() {
        let mut history = SalesHistory::default();
        let concerts = DETAILED_CONCERTS_MAX as u64 + 1;
        let names = (1..=concerts).map(|number| format!("c{number}")).collect::<Vec<_>>();
        for second in 0..=120 {
            let sales = names.iter().zip(1..).map(|(name, n)| sale(second, "east", name, n));
            history.record(&sales.collect::<Vec<_>>());
        }
        let series = |name: &str| history.of_concert(Some(&name.parse().unwrap())).unwrap();
        assert_eq!((series("c1").sold.len(), series("c2").sold.len()), (3, 121));
        let per_minute = SalesCurve { step_ms: 60_000, sold: vec![0, 60, 60], most_in_10_s: 10 };
        assert_eq!(series("c1").curve(at(121)), per_minute);
        assert!(series("c2").curve(at(SALES_HISTORY_S)).sold.len() as u64 <= CHART_POINTS_MAX + 2);

        history.record(&[sale(SALES_HISTORY_S + 180, "west", "late", 3)]);
        assert_eq!((history.concerts.len(), history.regions.len()), (1, 1));
        assert_eq!(history.of_concert(None).unwrap().tickets(), 3);
    }
}
