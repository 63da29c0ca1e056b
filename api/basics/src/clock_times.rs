//! A list of times of day, as a timetable prints it, and the instants that it means at a venue.
//!
//! Each time is the next one after its predecessor, so the list can cross midnight and the hour
//! that the end of summer time repeats.

use crate::typed_time::{TypedTime, TypedTimeError, parse_clock};
use crate::venue_zone::{VenueZone, venue_time};
use crate::{Timestamp, search_text};
use jiff::civil::Time;
use jiff::tz::TimeZone;

/// A longer way between two times is most likely a time that is too early by mistake.
const STEP_MAX_MS: u64 = 20 * 3_600_000;

/// Why a list was refused. Each has the time as it was typed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ClockTimesError {
    /// No known form.
    #[error("\"{0}\" is no time of day; write the times like 06:06,06:15,08:03")]
    Form(String),
    /// Earlier than its predecessor, or in the hour that summer time skips.
    #[error("the clocks do not show {0} within 20 hours after the time before it")]
    Order(String),
}

/// Reads times that are separated by commas or lines. The first is the one nearest to `start`.
pub fn read(
    text: &str,
    start: Timestamp,
    zone: &VenueZone,
) -> Result<Vec<Timestamp>, ClockTimesError> {
    let mut times: Vec<Timestamp> = Vec::new();
    let parts = text.split([',', '，', '、', ';', '\t', '\n', '\r']).map(str::trim);
    for typed in parts.filter(|it| !it.is_empty()) {
        let clock = parse(typed).ok_or_else(|| ClockTimesError::Form(typed.to_owned()))?;
        let found = match times.last() {
            None => instants_near(start, clock, zone).min_by_key(|at| at.ms().abs_diff(start.ms())),
            Some(&last) => instants_near(last, clock, zone)
                .filter(|at| (last..=last.plus_ms(STEP_MAX_MS)).contains(at))
                .min(),
        };
        times.push(found.ok_or_else(|| ClockTimesError::Order(typed.to_owned()))?);
    }
    Ok(times)
}

/// Hours and minutes of each instant; without a zone in UTC.
pub fn write(times: &[Timestamp], zone: Option<&VenueZone>) -> String {
    let clock = |&at| venue_time(zone, &TimeZone::UTC, at).strftime("%H:%M").to_string();
    Vec::from_iter(times.iter().map(clock)).join(", ")
}

/// Also reads `25:10`, which GTFS writes for 01:10 on the next day.
fn parse(typed: &str) -> Option<Time> {
    let text = search_text::fold(typed).replace('.', "");
    let (hour, rest) = text.split_once(':')?;
    let text = format!("{}:{rest}", hour.parse::<u8>().ok()? % 24);
    parse_clock(&text).filter(|(_, suffix)| suffix.is_empty()).map(|(time, _)| time)
}

/// When the clocks show this time on the day of `at`, the day before and the day after.
fn instants_near(at: Timestamp, clock: Time, zone: &VenueZone) -> impl Iterator<Item = Timestamp> {
    let day = venue_time(Some(zone), &TimeZone::UTC, at).date();
    let days = [day.yesterday(), Ok(day), day.tomorrow()].into_iter().flatten();
    days.flat_map(move |day| {
        let time = TypedTime::Local(day.to_datetime(clock));
        match time.instant(Some(zone)) {
            Err(TypedTimeError::Repeated(first, second)) => {
                [first, second].map(|offset| time.instant(Some(&offset)).ok())
            }
            other => [other.ok(), None],
        }
    })
    .flatten()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::venue_zone::venue_time_text;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn berlin() -> VenueZone {
        "Europe/Berlin".parse().unwrap()
    }

    fn last_of(start: &str, text: &str) -> String {
        let start = format!("2031-{start}").parse::<TypedTime>().unwrap().instant(Some(&berlin()));
        match read(text, start.unwrap(), &berlin()) {
            Ok(times) => venue_time_text(Some(&berlin()), times[times.len() - 1]),
            Err(error) => error.to_string(),
        }
    }

    #[test]
    fn each_time_is_the_next_one_on_the_clocks_of_the_venue() {
        for (start, text, expected) in [
            ("06-12 06:06", "06:06,06:06, 8:03", "06-12 08:03 CEST"),
            ("06-12 23:40", "23:40\r\n00:15\r\n", "06-13 00:15 CEST"),
            ("06-12 23:40", "23:40:00;25:10:00", "06-13 01:10 CEST"),
            ("06-12 23:40", "11:40 PM，１２:１５ a.m.", "06-13 00:15 CEST"),
            ("06-12 23:50", "00:10", "06-13 00:10 CEST"),
            ("06-12 14:00", "14:00,06:00,22:00,14:00", "06-14 14:00 CEST"),
            ("10-26 01:00", "01:00,02:40", "10-26 02:40 CEST"),
            ("10-26 01:00", "01:00,02:40,02:10", "10-26 02:10 CET"),
            ("03-30 01:00", "01:00,02:30", "do not show 02:30"),
            ("06-12 06:06", "06:06,06:15,06:10", "do not show 06:10"),
            ("06-12 06:06", "06:06,0615", "\"0615\" is no time"),
            ("06-12 06:06", "06:06 06:15", "is no time"),
        ] {
            let found = last_of(start, text);
            assert!(found.contains(expected), "{text}: {found}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn written_times_are_read_again(
            minute in 0..200_000_u64,
            steps in proptest::collection::vec(0..1_200_u64, 1..45),
        ) {
            // From April to September, the clocks do not change.
            let mut times = vec![Timestamp::from_ms(22_375 * 86_400_000 + minute * 60_000)];
            for step in steps {
                times.push(times[times.len() - 1].plus_ms(step * 60_000));
            }
            let text = write(&times, Some(&berlin()));
            prop_assert_eq!(read(&text, times[0], &berlin()), Ok(times));
        }

        #[test]
        fn no_text_causes_a_panic(text in "[0-9:, .apmé]{0,20}", ms in 0..=Timestamp::MAX.ms()) {
            let times = read(&text, Timestamp::from_ms(ms), &berlin());
            prop_assert!(times.unwrap_or_default().is_sorted());
        }
    }
}
