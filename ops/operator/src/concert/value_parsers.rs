//! Parses durations and times in arguments and imported files.

use crate::clock::now;
use anyhow::{Result, anyhow};
use region_api::wire::DrawPer;
use region_api::{Timestamp, TypedTime};
use std::sync::LazyLock;

/// Parses a duration such as `10m` into milliseconds.
pub(super) fn parse_duration_ms(text: &str) -> Result<u64> {
    Ok(u64::try_from(humantime::parse_duration(text)?.as_millis())?)
}

/// Parses the unit that gets one number in a draw.
pub(super) fn parse_draw_per(text: &str) -> Result<DrawPer> {
    let word = text.trim().to_ascii_lowercase();
    serde_json::from_value(word.into()).map_err(|_| anyhow!("must be user, identity, card or code"))
}

/// The instant that every `now` of a command means.
pub(super) fn command_time() -> Timestamp {
    static NOW: LazyLock<Timestamp> = LazyLock::new(now);
    *NOW
}

/// Parses `now` or a time.
pub(super) fn parse_time(text: &str) -> Result<TypedTime> {
    if text.trim().eq_ignore_ascii_case("now") {
        return Ok(TypedTime::Instant(command_time()));
    }
    Ok(text.parse()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_now_or_rfc_3339() {
        assert_eq!(
            parse_time("2030-01-31T18:00:00Z").unwrap().instant(None).unwrap().ms(),
            1_896_112_800_000
        );
        assert!(parse_time("now").unwrap().instant(None).unwrap().ms() > 1_700_000_000_000);
        assert!(parse_time("tomorrow").is_err());
    }
}
