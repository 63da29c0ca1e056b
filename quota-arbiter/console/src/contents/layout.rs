//! Common parts of the console's pages: headers, messages, and how numbers and times are written.

use arbiter_api::CommandReply;
use axum::response::{IntoResponse as _, Response};
use common::http::Refusal;
use http::{
    StatusCode,
    header::{
        CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, REFERRER_POLICY,
        X_CONTENT_TYPE_OPTIONS,
    },
};
use jiff::tz::TimeZone;
use region_api::{Timestamp, VenueZone, venue_zone::venue_time};

/// Nothing from other sites, and no scripts inside a page.
const POLICY: &str = "default-src 'none'; script-src 'self'; connect-src 'self'; style-src 'self'; \
                      img-src 'self'; frame-src 'self'; form-action 'self'; base-uri 'none'; \
                      frame-ancestors 'none'";

/// Names in a list. Further ones are only counted.
const LISTED_NAMES_MAX: usize = 10;

/// A page with a result or a problem.
#[derive(askama::Template)]
#[template(path = "message.html")]
pub(crate) struct MessagePage {
    pub(crate) heading: String,
    pub(crate) text: String,
    /// Seconds until the page loads the console.
    pub(crate) reload_s: Option<u64>,
}

/// A question before an action that cannot be undone, with its consequences.
#[derive(askama::Template)]
#[template(path = "confirm.html")]
pub(crate) struct ConfirmPage {
    pub(crate) heading: String,
    pub(crate) lines: Vec<String>,
    /// Subject and text of the mail that the action sends.
    pub(crate) mail: Option<(String, String)>,
    /// The path to which the form is posted.
    pub(crate) action: String,
    /// Names and values of the hidden fields.
    pub(crate) fields: Vec<(String, String)>,
    pub(crate) button: String,
    /// The path for leaving without the action.
    pub(crate) back: String,
}

/// Renders a page. It is never stored, so that the back button shows the current state.
pub(crate) fn page(status: StatusCode, template: &impl askama::Template) -> Response {
    let html = match template.render() {
        Ok(html) => html,
        Err(error) => return Refusal::internal(error).into_response(),
    };
    let headers = [
        (CONTENT_TYPE, "text/html; charset=utf-8"),
        (CACHE_CONTROL, "private, no-store"),
        (CONTENT_SECURITY_POLICY, POLICY),
        // With `no-referrer`, browsers send forms with the origin `null`, which is refused.
        (REFERRER_POLICY, "same-origin"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (status, headers, html).into_response()
}

/// A number with commas between thousands.
pub(crate) fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// A number with a noun whose plural ends in "s": `1 order`, `1,200 orders`.
pub(crate) fn count_text(count: u64, noun: &str) -> String {
    format!("{} {noun}{}", grouped(count), if count == 1 { "" } else { "s" })
}

/// One role or several, in words: `finance and box office`.
pub(crate) fn role_text(roles: &impl ToString) -> String {
    roles.to_string().replace('_', " ")
}

/// The day at a venue: `Sat 20 Mar 2027`.
pub(crate) fn day_text(zone: Option<&VenueZone>, at: Timestamp) -> String {
    venue_time(zone, &TimeZone::UTC, at).strftime("%a %-d %b %Y").to_string()
}

/// The time of day at a venue: `20:00`, or `20:00 UTC` if it has no zone.
pub(crate) fn hour_text(zone: Option<&VenueZone>, at: Timestamp) -> String {
    let format = if zone.is_some() { "%H:%M" } else { "%H:%M UTC" };
    venue_time(zone, &TimeZone::UTC, at).strftime(format).to_string()
}

/// Day and time of day at a venue.
pub(crate) fn moment_text(zone: Option<&VenueZone>, at: Timestamp) -> String {
    format!("{}, {}", day_text(zone, at), hour_text(zone, at))
}

/// A time span in its largest unit.
pub(crate) fn duration_text(ms: u64) -> String {
    let seconds = ms.div_ceil(1_000);
    if seconds < 120 {
        format!("{seconds} s")
    } else if seconds < 7_200 {
        format!("{} min", seconds / 60)
    } else if seconds < 172_800 {
        format!("{} h", seconds / 3_600)
    } else {
        format!("{} days", seconds / 86_400)
    }
}

/// Events per second, with a decimal if there are few.
pub(crate) fn rate_text(per_s: f64) -> String {
    if per_s < 0.05 {
        "0".to_owned()
    } else if per_s < 9.95 {
        format!("{per_s:.1}")
    } else {
        grouped(per_s.round() as u64)
    }
}

/// The first names, with commas between them.
pub(crate) fn list_text(names: impl IntoIterator<Item: ToString>) -> String {
    let mut names = names.into_iter();
    let listed = names.by_ref().take(LISTED_NAMES_MAX).map(|name| name.to_string());
    let text = listed.collect::<Vec<_>>().join(", ");
    match names.count() {
        0 => text,
        more => format!("{text} and {} more", grouped(more as u64)),
    }
}

/// Date and time of day, with seconds.
pub(crate) fn second_text(at: Timestamp) -> String {
    format!("{} {}", at.to_datetime().date(), clock_text(at))
}

/// Time of day.
pub(crate) fn clock_text(at: Timestamp) -> String {
    let at = at.to_datetime();
    format!("{:02}:{:02}:{:02} UTC", at.hour(), at.minute(), at.second())
}

/// Date and time of day.
pub(crate) fn date_text(at: Timestamp) -> String {
    let time = at.to_datetime();
    format!("{} {:02}:{:02} UTC", time.date(), time.hour(), time.minute())
}

/// The result of a command as a page.
pub(crate) fn result_page(result: Result<CommandReply, Refusal>) -> Response {
    let (status, heading, text) = match result {
        Ok(reply) if reply.changed => (StatusCode::OK, "Done", reply.said),
        Ok(reply) => (StatusCode::OK, "Nothing to change", reply.said),
        Err(refusal) => {
            let status = StatusCode::from_u16(refusal.code().status());
            let heading = match refusal.has_unknown_side_effects() {
                true => "It is not known whether this was done",
                false => "This was not done",
            };
            let status = status.unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
            (status, heading, refusal.detail().to_owned())
        }
    };
    page(status, &MessagePage { heading: heading.to_owned(), text, reload_s: None })
}

/// The status of a page that shows a refusal.
pub(crate) fn status_of(refusal: &Refusal) -> StatusCode {
    StatusCode::from_u16(refusal.code().status()).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_times_are_easy_to_read() {
        let numbers = [0, 999, 1_000, 41_200, 1_234_567].map(grouped);
        assert_eq!(numbers, ["0", "999", "1,000", "41,200", "1,234,567"]);
        let spans = [0, 1, 42_000, 119_001, 600_000, 7_200_000].map(duration_text);
        assert_eq!(spans, ["0 s", "1 s", "42 s", "2 min", "10 min", "2 h"]);
        let at = "2027-01-15T09:03:20.000Z".parse().unwrap();
        assert_eq!(
            (clock_text(at), date_text(at)),
            ("09:03:20 UTC".to_owned(), "2027-01-15 09:03 UTC".to_owned())
        );
        let zone: VenueZone = "Pacific/Honolulu".parse().unwrap();
        let texts = [day_text(Some(&zone), at), hour_text(Some(&zone), at), hour_text(None, at)];
        assert_eq!(texts, ["Thu 14 Jan 2027", "23:03", "09:03 UTC"]);
        assert_eq!([1, 1_200].map(|it| count_text(it, "order")), ["1 order", "1,200 orders"]);
    }
}
