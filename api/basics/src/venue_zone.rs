//! The time zone of a venue, and instants as its clocks show them.
//!
//! The rules of the zones are compiled in. So the command that reads a local time and the node that
//! shows it agree, whatever their machines have installed.

use crate::Timestamp;
use jiff::ZonedDateTime;
use jiff::tz::{Offset, TimeZone, TimeZoneDatabase};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// Time zone: an IANA name such as `America/Los_Angeles`, or a fixed offset such as `-07:00`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct VenueZone(String);

/// Why a time zone was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("must be a time zone such as America/Los_Angeles, or an offset such as -07:00")]
pub struct UnknownZone;

impl VenueZone {
    /// Takes a stored name without a check: a later release may know more zones.
    pub fn from_stored(name: String) -> Self {
        Self(name)
    }

    pub(crate) fn fixed(offset: Offset) -> Self {
        let sign = if offset.is_negative() { '-' } else { '+' };
        let minutes = offset.seconds().abs() / 60;
        Self(format!("{sign}{:02}:{:02}", minutes / 60, minutes % 60))
    }

    /// The name or the offset.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Whether this is an offset, which knows no summer time.
    pub fn is_fixed(&self) -> bool {
        self.0.starts_with(['+', '-'])
    }

    /// The zone's rules.
    pub fn rules(&self) -> Result<TimeZone, UnknownZone> {
        let rules = match self.is_fixed() {
            true => parse_offset(&self.0).map(TimeZone::fixed),
            false => TimeZoneDatabase::bundled().get(&self.0).ok(),
        };
        rules.filter(|rules| !rules.is_unknown()).ok_or(UnknownZone)
    }
}

impl FromStr for VenueZone {
    type Err = UnknownZone;

    /// Reads a typed zone, in any case and with spaces or accents: `atlantic/reykjavík`, `UTC+9`.
    fn from_str(text: &str) -> Result<Self, UnknownZone> {
        let name = crate::search_text::fold(text).replace(' ', "_");
        if matches!(name.as_str(), "utc" | "gmt" | "z") {
            return Ok(Self("UTC".to_owned()));
        }
        if let Some(offset) = parse_offset(&name.replace('_', "")) {
            return Ok(Self::fixed(offset));
        }
        // The database also has `EST`, without the summer time that most people mean by it.
        if !name.contains('/') {
            return Err(UnknownZone);
        }
        Ok(Self(Self(name).rules()?.iana_name().ok_or(UnknownZone)?.to_owned()))
    }
}

impl fmt::Display for VenueZone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Reads `+09:00`, `+0900`, `+9` or `utc+9`.
pub(crate) fn parse_offset(text: &str) -> Option<Offset> {
    let text = text.strip_prefix("utc").or(text.strip_prefix("gmt")).unwrap_or(text);
    let digits = text.strip_prefix(['+', '-'])?;
    let (hours, minutes) = match digits.split_once(':') {
        Some(parts) => parts,
        None if digits.len() == 4 => digits.split_at_checked(2)?,
        None => (digits, "00"),
    };
    let number = |part: &str, end: i32| {
        let has_form = part.len() <= 2 && part.bytes().all(|byte| byte.is_ascii_digit());
        part.parse::<i32>().ok().filter(|number| has_form && *number < end)
    };
    let seconds = number(hours, 24)? * 3600 + number(minutes, 60)? * 60;
    Offset::from_seconds(if text.starts_with('-') { -seconds } else { seconds }).ok()
}

/// An instant at the venue, or in `fallback` for a concert without a zone.
pub fn venue_time(zone: Option<&VenueZone>, fallback: &TimeZone, at: Timestamp) -> ZonedDateTime {
    let rules = zone.and_then(|zone| zone.rules().ok()).unwrap_or_else(|| fallback.clone());
    let instant = jiff::Timestamp::from_millisecond(at.ms().cast_signed());
    instant.unwrap_or(jiff::Timestamp::MAX).to_zoned_datetime(rules)
}

/// Short name of the zone of a time: `PDT`, or `UTC+07:00` if it has none.
pub fn zone_label(at: &ZonedDateTime) -> String {
    match at.time_zone().to_offset_info(at.timestamp()).abbreviation() {
        name if name.starts_with(char::is_alphabetic) => name.to_owned(),
        _ => format!("UTC{}", VenueZone::fixed(at.offset())),
    }
}

/// An instant for operators, such as `2031-06-12 20:00 PDT`; without a zone in UTC.
pub fn venue_time_text(zone: Option<&VenueZone>, at: Timestamp) -> String {
    let at = venue_time(zone, &TimeZone::UTC, at);
    format!("{} {}", at.strftime("%Y-%m-%d %H:%M"), zone_label(&at))
}

/// Like [`venue_time_text`], with seconds.
pub fn venue_second_text(zone: Option<&VenueZone>, at: Timestamp) -> String {
    let at = venue_time(zone, &TimeZone::UTC, at);
    format!("{} {}", at.strftime("%Y-%m-%d %H:%M:%S"), zone_label(&at))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    #[test]
    fn a_typed_zone_gets_its_proper_name_and_shows_the_time_of_the_venue() {
        let at = "2031-06-13T03:00:00Z".parse().unwrap();
        for (typed, name, shown) in [
            (" america/los angeles", "America/Los_Angeles", "2031-06-12 20:00 PDT"),
            ("Atlantic/Reykjavík", "Atlantic/Reykjavik", "2031-06-13 03:00 GMT"),
            ("Asia/Bangkok", "Asia/Bangkok", "2031-06-13 10:00 UTC+07:00"),
            ("UTC +5:45", "+05:45", "2031-06-13 08:45 UTC+05:45"),
            ("−0700", "-07:00", "2031-06-12 20:00 UTC-07:00"),
            ("utc", "UTC", "2031-06-13 03:00 UTC"),
        ] {
            let zone: VenueZone = typed.parse().unwrap();
            assert_eq!((zone.as_str(), venue_time_text(Some(&zone), at).as_str()), (name, shown));
        }
        for wrong in ["", "EST", "Europe/Hamburg", "+25:00", "+-1", "Etc/Unknown", "9"] {
            assert_eq!(wrong.parse::<VenueZone>(), Err(UnknownZone), "{wrong}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn each_spelling_of_an_offset_gives_that_offset(
            minutes in -720..=840_i32,
            prefix in "(UTC|gmt)? ?",
            colon in ":?",
        ) {
            let (sign, size) = (if minutes < 0 { '-' } else { '+' }, minutes.abs());
            let typed = format!("{prefix}{sign}{:02}{colon}{:02}", size / 60, size % 60);
            let zone: VenueZone = typed.parse().unwrap();
            let shown = venue_time(Some(&zone), &TimeZone::UTC, Timestamp::from_ms(0));
            prop_assert_eq!(shown.offset().seconds(), minutes * 60);
        }
    }
}
