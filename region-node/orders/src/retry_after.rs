//! The header `Retry-After` in the answers of other services (RFC 9110, 10.2.3).

use crate::limits;
use http::HeaderMap;
use http::header::RETRY_AFTER;
use std::time::Duration;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc2822;

/// The pause that an answer asks for, at most [`limits::RETRY_AFTER_MAX`].
pub(crate) fn requested_pause(headers: &HeaderMap) -> Option<Duration> {
    parse(headers.get(RETRY_AFTER)?.to_str().ok()?, OffsetDateTime::now_utc())
}

fn parse(text: &str, now: OffsetDateTime) -> Option<Duration> {
    let pause = match text.parse() {
        Ok(seconds) => Duration::from_secs(seconds),
        Err(_) => Duration::try_from(OffsetDateTime::parse(text, &Rfc2822).ok()? - now).ok()?,
    };
    Some(pause.min(limits::RETRY_AFTER_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pause_is_given_in_seconds_or_by_its_end_and_is_bounded() {
        let now = time::macros::datetime!(2026-10-21 07:28 UTC);
        for (text, seconds) in [
            ("120", Some(120)),
            ("18446744073709551615", Some(3_600)),
            ("Wed, 21 Oct 2026 07:28:30 GMT", Some(30)),
            ("Wed, 21 Oct 2026 07:27:00 GMT", None),
            ("-1", None),
            ("", None),
        ] {
            assert_eq!(parse(text, now), seconds.map(Duration::from_secs), "{text}");
        }
    }
}
