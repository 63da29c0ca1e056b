//! A time as a person or a spreadsheet writes it, and the instant that it means at a venue.
//!
//! Nothing is guessed: a text with two meanings, or none, is refused.

use crate::Timestamp;
use crate::venue_zone::{VenueZone, parse_offset};
use jiff::civil::{Date, DateTime, Time, date};
use jiff::tz::{AmbiguousOffset, Offset};
use std::str::FromStr;

const EPOCH: DateTime = date(1970, 1, 1).at(0, 0, 0, 0);
/// Dates that begin with the year or name the month, with spaces as separators.
const DATE_FORMATS: [&str; 5] = ["%Y %m %d", "%d %B %Y", "%d %b %Y", "%B %d %Y", "%b %d %Y"];

/// A time that may still need the zone of its venue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TypedTime {
    /// In UTC, which says nothing about the venue.
    Instant(Timestamp),
    /// With an offset: `2031-06-12T20:00-07:00`.
    WithOffset(DateTime, Offset),
    /// On the clocks of the venue: `2031-06-12 20:00`.
    Local(DateTime),
}

/// Why a time was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TypedTimeError {
    /// No known form, or no such day.
    #[error("must be a date and a time of day, such as 2031-06-12 20:00 or 2031-06-12T20:00-07:00")]
    Form,
    /// Such as `06/12/2031`.
    #[error("can have the day or the month first; begin with the year, as in 2031-06-12 20:00")]
    DayOrMonth,
    /// A local time of a concert without a zone.
    #[error("must be a time with an offset such as +01:00, unless the concert has a time zone")]
    NoZone,
    /// In the hour that summer time skips.
    #[error("does not exist in {0}, because the clocks go forward then")]
    Skipped(VenueZone),
    /// In the hour that is repeated, with its two offsets.
    #[error("occurs twice, because the clocks go back; add {0} for the first or {1} for the other")]
    Repeated(VenueZone, VenueZone),
    /// Outside the range of a [`Timestamp`].
    #[error("must be between the years 1970 and 9999")]
    Range,
}

impl TypedTime {
    /// The typed offset, which serves as the zone of a concert that has no named one.
    pub fn offset_zone(self) -> Option<VenueZone> {
        match self {
            Self::WithOffset(_, offset) => Some(VenueZone::fixed(offset)),
            Self::Instant(_) | Self::Local(_) => None,
        }
    }

    /// The instant. Only a local time depends on the zone.
    pub fn instant(self, zone: Option<&VenueZone>) -> Result<Timestamp, TypedTimeError> {
        let (local, offset) = match self {
            Self::Instant(at) => return Ok(at),
            Self::WithOffset(local, offset) => (local, offset),
            Self::Local(local) => (local, offset_at(local, zone.ok_or(TypedTimeError::NoZone)?)?),
        };
        let ms = local.duration_since(EPOCH).as_millis() - i128::from(offset.seconds()) * 1000;
        let ms = u64::try_from(ms).ok().filter(|ms| *ms <= Timestamp::MAX.ms());
        ms.map(Timestamp::from_ms).ok_or(TypedTimeError::Range)
    }
}

fn offset_at(local: DateTime, zone: &VenueZone) -> Result<Offset, TypedTimeError> {
    let rules = zone.rules().map_err(|_| TypedTimeError::NoZone)?;
    match rules.to_ambiguous_timestamp(local).offset() {
        AmbiguousOffset::Unambiguous { offset } => Ok(offset),
        AmbiguousOffset::Gap { .. } => Err(TypedTimeError::Skipped(zone.clone())),
        AmbiguousOffset::Fold { before, after } => {
            Err(TypedTimeError::Repeated(VenueZone::fixed(before), VenueZone::fixed(after)))
        }
    }
}

impl FromStr for TypedTime {
    type Err = TypedTimeError;

    fn from_str(text: &str) -> Result<Self, TypedTimeError> {
        let text = crate::search_text::fold(text);
        let (until_hour, _) = text.split_once(':').ok_or(TypedTimeError::Form)?;
        let day = until_hour.trim_end_matches(|letter: char| letter.is_ascii_digit());
        let rest = text[day.len()..].replace("a.m.", "am").replace("p.m.", "pm");
        let (time, suffix) = parse_clock(&rest).ok_or(TypedTimeError::Form)?;
        let local = parse_day(day.trim_end_matches(['t', '_']))?.to_datetime(time);

        match suffix.trim() {
            "" => Ok(Self::Local(local)),
            "z" | "utc" | "gmt" | "-00:00" => {
                Self::WithOffset(local, Offset::UTC).instant(None).map(Self::Instant)
            }
            // People write `20:00-23:00` for a start and an end. No zone has that offset.
            offset => parse_offset(offset)
                .filter(|offset| (-12 * 3600..=14 * 3600).contains(&offset.seconds()))
                .map(|offset| Self::WithOffset(local, offset))
                .ok_or(TypedTimeError::Form),
        }
    }
}

/// Reads `20:00`, `20:00:00.5` or `8:00 pm`, and returns the text after it.
pub(crate) fn parse_clock(text: &str) -> Option<(Time, &str)> {
    let end = text.find(|letter| !matches!(letter, '0'..='9' | ':' | '.')).unwrap_or(text.len());
    let (hour, minutes) = text[..end].split_once(':')?;
    let (hour, suffix) = (hour.parse::<u8>().ok()?, text[end..].trim_start());
    let (hour, suffix) = match (suffix.split_at_checked(2), hour) {
        (Some(("am", rest)), 1..=12) => (hour % 12, rest),
        (Some(("pm", rest)), 1..=12) => (hour % 12 + 12, rest),
        _ => (hour, suffix),
    };
    Some((format!("{hour:02}:{minutes}").parse().ok()?, suffix))
}

/// Reads a date whose year has four digits.
fn parse_day(text: &str) -> Result<Date, TypedTimeError> {
    let parts = text.split([' ', '-', '/', '.', ',', '年', '月', '日']);
    let spaced = parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ");
    let read = |format: &str| Date::strptime(format, &spaced).ok().filter(|day| day.year() >= 1000);
    if spaced.split(' ').count() != 3 {
        return Err(TypedTimeError::Form);
    }
    if let Some(day) = DATE_FORMATS.into_iter().find_map(read) {
        return Ok(day);
    }

    // Where dates have points, the day comes first.
    match (read("%d %m %Y"), read("%m %d %Y").filter(|_| !text.contains('.'))) {
        (Some(one), Some(other)) if one != other => Err(TypedTimeError::DayOrMonth),
        (one, other) => one.or(other).ok_or(TypedTimeError::Form),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::venue_zone::venue_time;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn in_los_angeles(text: &str) -> Result<Timestamp, TypedTimeError> {
        text.parse::<TypedTime>()?.instant(Some(&"America/Los_Angeles".parse().unwrap()))
    }

    #[test]
    fn spellings_with_one_meaning_give_the_same_instant() {
        for text in [
            "2031-06-14 20:00",
            " 2031-06-14T20:00:00.000 ",
            "2031-06-14t20:00-07:00",
            "2031-06-14 20:00:00 -0700",
            "2031-06-15 3:00 UTC",
            "2031-06-15T12:00:00+09:00",
            "2031/6/14 20:00",
            "2031. 6. 14. 20:00",
            "2031年6月14日 ２０：００",
            "14.06.2031 20:00",
            "14/06/2031 20:00",
            "6/14/2031 8:00\u{202f}PM",
            "14 June 2031, 20:00",
            "Jun 14, 2031 8:00 p.m.",
        ] {
            assert_eq!(in_los_angeles(text), Ok("2031-06-15T03:00:00Z".parse().unwrap()), "{text}");
        }
        assert_eq!(in_los_angeles("9999-12-31T23:59:59.999Z"), Ok(Timestamp::MAX));
    }

    #[test]
    fn a_time_with_two_meanings_or_none_is_refused_with_the_cause() {
        for (text, cause) in [
            ("2031-03-09 02:30", "does not exist in America/Los_Angeles"),
            ("2031-11-02 01:30", "add -07:00 for the first or -08:00"),
            ("06/12/2031 20:00", "the day or the month first"),
            ("14/06/31 20:00", "must be a date and a time"),
            ("2031-06-12", "must be a date and a time"),
            ("2031-02-30 20:00", "must be a date and a time"),
            ("2031-06-12 20:00 CST", "must be a date and a time"),
            ("2031-06-12 20:00-23:00", "must be a date and a time"),
            ("1931-06-12 20:00", "between the years"),
        ] {
            let said = in_los_angeles(text).unwrap_err().to_string();
            assert!(said.contains(cause), "{text}: {said}");
        }
        let local: TypedTime = "2031-06-12 20:00".parse().unwrap();
        assert_eq!(local.instant(None), Err(TypedTimeError::NoZone));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_shown_time_is_read_as_the_same_instant(
            minute in 20_000_000..60_000_000_u64,
            zone in "America/St_Johns|Australia/Lord_Howe|Asia/Seoul|-07:00",
            format in "(%Y-%m-%d|%d\\.%m\\.%Y|%B %d, %Y) (%H:%M|%I:%M:%S %p)(%:z)?",
        ) {
            let (at, zone) = (Timestamp::from_ms(minute * 60_000), zone.parse().ok());
            let shown = venue_time(zone.as_ref(), &jiff::tz::TimeZone::UTC, at);
            let typed: TypedTime = shown.strftime(&format).to_string().parse().unwrap();
            match typed.instant(zone.as_ref()) {
                Err(TypedTimeError::Repeated(..)) => prop_assert!(typed.offset_zone().is_none()),
                read => prop_assert_eq!(read, Ok(at)),
            }
        }

        #[test]
        fn a_damaged_time_is_refused_or_read_as_rfc_3339_says(at in 0..25_usize, new in ".|[0-9]") {
            let mut text = "2031-06-12T20:00:00+02:00".to_owned();
            text.replace_range(at..=at, &new);
            if let (Ok(typed), Ok(strict)) = (in_los_angeles(&text), text.parse::<Timestamp>()) {
                prop_assert_eq!(typed, strict);
            }
        }
    }
}
