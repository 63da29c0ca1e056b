//! The chart of tickets by day, from the announcement until today or the end of the sale.

use std::{collections::BTreeMap, iter};

use jiff::{civil::Date, tz::TimeZone};
use region_api::{
    Timestamp, revenue::RevenueReport, venue_zone::venue_time, wire::ConcertDefinition,
};

use crate::{contents::layout::grouped, limits::CHART_BARS_MAX};

/// The baseline from the top, and the height of a full bar, in pixels.
const BASELINE: u64 = 190;
const BAR_HEIGHT: u64 = 164;
/// The part of the width that is left for the numbers of the axis, in percent.
const AXIS_WIDTH: f64 = 8.0;
/// Keeps the bars of a young sale narrow.
const SLOTS_MIN: usize = 14;
/// Dates below the bars that fit on a phone.
const LABELS_MAX: usize = 5;
/// Days without a sale that are drawn before the first sale, and after the last one.
const EMPTY_DAYS_MAX: usize = 30;

#[derive(askama::Template)]
#[template(path = "day_chart.html")]
pub(crate) struct DayChart {
    bars: Vec<DayChartBar>,
    bar_width: String,
    /// Position and text of each horizontal line.
    lines: [(u64, String); 3],
    days_per_bar: usize,
    has_presale: bool,
    most: String,
}

struct DayChartBar {
    x: String,
    y: u64,
    height: u64,
    day: String,
    tickets: String,
    is_labelled: bool,
    is_presale: bool,
}

impl DayChart {
    /// `None` without sales. The report has one concert, by day.
    pub(crate) fn of(
        report: &RevenueReport,
        definition: &ConcertDefinition,
        now: Timestamp,
    ) -> Option<Self> {
        let mut sold: BTreeMap<Date, u64> = BTreeMap::new();
        for row in &report.rows {
            let tickets = u32::try_from(row.sums.kept_tickets()).ok()?;
            *sold.entry(row.key.parse().ok()?).or_default() += u64::from(tickets);
        }

        let day_of = |at| venue_time(definition.time_zone.as_ref(), &TimeZone::UTC, at).date();
        let opens = day_of(definition.sale_opens_at);
        let begins = definition.announce_at.map_or(opens, day_of);
        let ends = day_of(definition.starts_at.map_or(now, |at| at.min(now)));
        let (mut first, mut last) = (*sold.first_key_value()?.0, *sold.last_key_value()?.0);
        for _ in 0..EMPTY_DAYS_MAX {
            first = first.min(first.yesterday().ok()?.max(begins));
            last = last.max(last.tomorrow().ok()?.min(ends));
        }
        let days = iter::successors(Some(first), |day| day.tomorrow().ok());
        let days: Vec<Date> = days.take_while(|day| *day <= last).collect();

        let days_per_bar = days.len().div_ceil(CHART_BARS_MAX);
        let count = |days: &[Date]| days.iter().filter_map(|day| sold.get(day)).sum::<u64>();
        let most = days.chunks(days_per_bar).map(count).max()?;
        let top = most.max(1).next_multiple_of(10_u64.pow(most.max(1).ilog10()).max(2));
        let slots = days.len().div_ceil(days_per_bar).max(SLOTS_MIN);
        let slot_width = (100.0 - AXIS_WIDTH) / slots as f64;

        let presale = opens..definition.public_opens_at.map_or(opens, day_of);
        let mut bars = Vec::new();
        for (index, days) in days.chunks(days_per_bar).enumerate() {
            let height = (count(days) * BAR_HEIGHT).div_ceil(top);
            bars.push(DayChartBar {
                x: format!("{:.2}%", AXIS_WIDTH + slot_width * index as f64),
                y: BASELINE - height,
                height,
                day: days[0].strftime("%-d %b").to_string(),
                tickets: grouped(count(days)),
                is_labelled: index.is_multiple_of(slots.div_ceil(LABELS_MAX)),
                is_presale: presale.contains(&days[0]),
            });
        }
        let line = |halves: u64| (BASELINE - halves * BAR_HEIGHT / 2, grouped(halves * top / 2));
        Some(Self {
            has_presale: bars.iter().any(|bar| bar.is_presale),
            bars,
            bar_width: format!("{:.2}%", slot_width * 0.75),
            lines: [0, 1, 2].map(line),
            days_per_bar,
            most: grouped(most),
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::operations::readiness_tests::order;

    fn chart(days: &[(&str, u64)]) -> Option<DayChart> {
        let mut definition = order("a", "2031-05-31T10:00:00Z").definition;
        definition.public_opens_at = Some("2031-06-02T10:00:00Z".parse().unwrap());
        definition.starts_at = None;
        let mut rows = Vec::new();
        for (day, tickets) in days {
            rows.push(json!({"concert": "a", "key": day, "currency": "EUR", "tickets": tickets}));
        }
        let report = serde_json::from_value(json!({"rows": rows, "is_behind": false})).unwrap();
        DayChart::of(&report, &definition, "2031-06-04T10:00:00Z".parse().unwrap())
    }

    #[test]
    fn each_day_until_today_has_a_bar_and_the_presale_is_marked() {
        let drawn = chart(&[("2031-06-01", 100), ("2031-06-03", 150)]).unwrap();
        let bars = Vec::from_iter(drawn.bars.iter().map(|bar| (bar.height, bar.is_presale)));
        assert_eq!(bars, [(0, true), (82, true), (0, false), (123, false), (0, false)]);
        assert!(drawn.to_string().contains("3 Jun: 150"));
        assert!(chart(&[]).is_none());
    }

    #[test]
    fn the_days_of_a_long_sale_share_bars() {
        let drawn = chart(&[("2030-06-04", 1), ("2030-06-05", 2), ("2031-06-04", 0)]).unwrap();
        assert_eq!((drawn.days_per_bar, drawn.bars.len(), drawn.most.as_str()), (4, 92, "3"));
    }
}
