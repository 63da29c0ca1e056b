//! The flags of `bench tour`, and the size of a tour at a scale.

use anyhow::{Result, ensure};
use load::tour::TourBuyerOptions;
use region_api::limits::SEATS_PER_MAP_MAX;
use std::ops::Range;
use std::path::PathBuf;
use std::time::Duration;

const WAVES: usize = 4;
const DATES: usize = 52;
const STADIUMS: usize = 20;
const SEATS_PER_STADIUM: f64 = 46_000.0;
const CODES: f64 = 1_500_000.0;
/// With fewer, a tier would be too small for two orders.
const SEATS_PER_DATE_MIN: u32 = 50;
const SCALE_MIN: f64 = 0.0001;

#[derive(Debug, Clone, clap::Args)]
pub struct TourOptions {
    /// Size of `tour`, such as 1/10 or 0.1. At 1 it has 52 dates and 3 million people
    #[arg(long, default_value = "1/100", value_parser = parse_scale)]
    pub(super) scale: f64,
    /// Spread the seats of `tour` over this many dates; by default 52 × the scale, and at least 4
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=99))]
    pub(super) dates: Option<u16>,
    /// Length of the holds and offers of `tour`
    #[arg(long, value_name = "TIME", default_value = "20s",
        value_parser = humantime::parse_duration)]
    pub(super) hold: Duration,
    /// Time for which `tour` cuts a region off; by default 1m, and 15s below a scale of 1/10
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration)]
    cut: Option<Duration>,
    #[command(flatten)]
    pub(super) crowd: TourBuyerOptions,
    /// Draw the sale of `tour` into this SVG file
    #[arg(long, value_name = "FILE")]
    pub(super) chart: Option<PathBuf>,
    /// Folder for the servers' logs of `tour` [default: target/tour]
    #[arg(long, value_name = "FOLDER")]
    pub(super) logs: Option<PathBuf>,
    /// Add the cost of each SQL statement to these logs. Needs pg_stat_statements
    #[arg(long)]
    pub(super) statements: bool,
    /// Instead of the sale of `tour`, measure its parts one by one: a quiet cluster, mails, waiting
    /// lists and the provider's limit. Needs pg_stat_statements
    #[arg(long)]
    pub(super) costs: bool,
    /// Leave the cluster of `tour` running at the end, until Ctrl-C
    #[arg(long)]
    pub(super) keep: bool,
}

impl TourOptions {
    /// The short default still exceeds the 10 s after which regions sell without a silent one.
    pub(super) fn cut(&self) -> Duration {
        self.cut.unwrap_or(Duration::from_secs(if self.scale < 0.1 { 15 } else { 60 }))
    }
}

fn parse_scale(text: &str) -> Result<f64, String> {
    let (part, whole) = text.split_once('/').unwrap_or((text, "1"));
    match (part.parse::<f64>(), whole.parse::<f64>()) {
        (Ok(part), Ok(whole)) if (SCALE_MIN..=1.0).contains(&(part / whole)) => Ok(part / whole),
        _ => Err("the scale must be from 1/10000 to 1, such as 1/100 or 0.25".to_owned()),
    }
}

/// Seats and codes follow the scale. A smaller tour first has fewer dates, down to one for each
/// wave, and then smaller stadiums.
#[derive(Debug, Clone, Copy)]
pub(super) struct TourSize {
    pub(super) dates: usize,
    pub(super) stadiums: usize,
    pub(super) seats_per_date: u32,
    /// As many people come without a code.
    pub(super) codes_per_date: u32,
}

impl TourSize {
    pub(super) fn at(scale: f64, dates: Option<u16>) -> Result<Self> {
        let dates = dates.map_or(WAVES.max((DATES as f64 * scale).round() as usize), usize::from);
        let per_date = |total: f64| (total * scale / dates as f64).round() as u32;
        let seats_per_date = per_date(DATES as f64 * SEATS_PER_STADIUM);
        ensure!(
            (SEATS_PER_DATE_MIN..=SEATS_PER_MAP_MAX).contains(&seats_per_date),
            "a date needs {SEATS_PER_DATE_MIN} to {SEATS_PER_MAP_MAX} seats, and would have \
             {seats_per_date}: change --dates or --scale"
        );
        let stadiums = (dates * STADIUMS).div_ceil(DATES);
        Ok(Self { dates, stadiums, seats_per_date, codes_per_date: per_date(CODES) })
    }

    pub(super) fn seats(self) -> u64 {
        self.dates as u64 * u64::from(self.seats_per_date)
    }

    pub(super) fn waves(self) -> usize {
        WAVES.min(self.dates)
    }

    /// The dates of a wave. Both are numbered from 0.
    pub(super) fn wave(self, number: usize) -> Range<usize> {
        self.dates * number / self.waves()..self.dates * (number + 1) / self.waves()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_smaller_tour_has_fewer_dates_and_then_smaller_stadiums() {
        for (scale, dates, expected) in [
            ("1", None, (52, 20, 46_000, 28_846)),
            ("0.1", None, (5, 2, 47_840, 30_000)),
            ("1/100", None, (4, 2, 5_980, 3_750)),
            ("1/52", Some(1), (1, 1, 46_000, 28_846)),
        ] {
            let it = TourSize::at(parse_scale(scale).unwrap(), dates).unwrap();
            assert_eq!((it.dates, it.stadiums, it.seats_per_date, it.codes_per_date), expected);
            assert!((0..it.waves()).flat_map(|number| it.wave(number)).eq(0..it.dates));
        }
    }

    #[test]
    fn a_scale_beyond_its_bounds_is_refused() {
        for text in ["", "0", "2", "-1", "1/0", "0/0", "NaN", "1/10001", "1/2/3", "half"] {
            assert!(parse_scale(text).is_err(), "{text}");
        }
        assert!(TourSize::at(parse_scale("1/10000").unwrap(), None).is_ok());
        assert!(TourSize::at(SCALE_MIN, Some(52)).is_err() && TourSize::at(1.0, Some(1)).is_err());
    }
}
