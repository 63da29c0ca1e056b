//! The calendar entry of a concert (RFC 5545).

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use common::http::Refusal;
use http::HeaderValue;
use http::header::{CACHE_CONTROL, CONTENT_TYPE};
use http::request::Parts;
use region_api::Timestamp;
use region_api::wire::ticket_schedule::TicketSchedule;
use region_api::wire::{Concert, ConcertState};
use sha2::{Digest as _, Sha256};
use std::sync::Arc;
use uuid::Uuid;

use super::concert_details::paragraphs;
use super::lookup;
use crate::app::AppState;
use crate::pages::frame::query_value;
use crate::requests::handler_helpers::PathParam;

/// Longest line, bytes without the line break.
const LINE_MAX_BYTES: usize = 75;
/// Length of a concert without an end: an evening.
const LENGTH_DEFAULT_MS: u64 = 3 * 3_600_000;
/// `SEQUENCE` counts the seconds from 2020 to the last change, which fit its 31 bits until 2088. A
/// count of changes would differ between regions, because a region can skip some.
const SEQUENCE_START_S: u64 = 1_577_836_800;

/// `GET /concerts/{concert}/calendar.ics`, with `?lang=` for translated texts, and `tier=` for the
/// times and the place of a tier, pass or trip.
pub(crate) async fn get_calendar_entry(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let view = lookup::find_public_concert(&app, &name).await?;
    let language = query_value(&parts, "lang").unwrap_or_default();
    // With hidden tiers, because their owners need their times too.
    let mut concert = view.whole_concert(app.catalog.now_ms()).translated(&language);
    let tier = query_value(&parts, "tier").unwrap_or_default();
    let schedule = concert.ticket_schedule(&tier);
    let trip = concert.train().trip(&tier).filter(|_| schedule.is_trip());
    if let [first, .., last] = trip.map_or(&concert.stops[..], |it| &concert.stops[it.from..=it.to])
    {
        concert.title = format!("{} ({first} – {last})", concert.title);
    }
    let product = view.products().named(&tier);
    if product.is_some_and(|it| it.body.cancelled_at.is_some() && schedule.own.is_some()) {
        concert.state = ConcertState::Cancelled;
    }
    let subject = match schedule.own {
        Some(_) => format!("{} {tier}", concert.concert),
        None => concert.concert.to_string(),
    };
    let headers = [
        (CONTENT_TYPE, HeaderValue::from_static("text/calendar; charset=utf-8")),
        (CACHE_CONTROL, HeaderValue::from_static("public, max-age=60")),
    ];
    // Regions can have addresses of their own, but share the installation.
    let shop = app.keys.load().installation_id().unwrap_or_else(|| app.public_url.clone());
    let id = entry_id(&shop, &subject);
    let revised_at = view.parts().concert.revised_at;
    let picture = app.pages.brand().picture_of(&concert, &app.public_url);
    let entry = calendar_entry(&concert, &schedule, id, revised_at, &app.public_url, picture);
    Ok((headers, entry.ok_or_else(|| Refusal::not_found("date"))?).into_response())
}

/// Must be unique worldwide, or one shop's entry replaces another's (RFC 5545, 3.8.4.7).
fn entry_id(shop: &str, concert: &str) -> Uuid {
    let digest = Sha256::digest(format!("{shop} {concert}"));
    uuid::Builder::from_custom_bytes(std::array::from_fn(|index| digest[index])).into_uuid()
}

/// `None` without a date.
fn calendar_entry(
    concert: &Concert,
    schedule: &TicketSchedule,
    id: Uuid,
    revised_at: Timestamp,
    site: &str,
    picture: Option<String>,
) -> Option<String> {
    let TicketSchedule { venue, address, .. } = schedule;
    let starts_at = schedule.starts_at?;
    let compact = |at: Timestamp| {
        let digits: String = at.to_string().chars().filter(|c| !"-:".contains(*c)).collect();
        format!("{}Z", digits.split('.').next().unwrap_or_default())
    };
    let (name, title) = (&concert.concert, escape(&concert.title));
    let separator = if venue.is_empty() || address.is_empty() { "" } else { ", " };
    let place = escape(&format!("{venue}{separator}{address}"));
    let texts = paragraphs(&concert.description).into_iter().map(|lines| lines.join("\n"));
    let description = texts.reduce(|above, below| format!("{above}\n\n{below}"));
    let ends_at = schedule.ends_at.unwrap_or(starts_at.plus_ms(LENGTH_DEFAULT_MS));
    let status = if concert.state == ConcertState::Cancelled { "CANCELLED" } else { "CONFIRMED" };
    let lines = [
        "BEGIN:VCALENDAR",
        "VERSION:2.0",
        "PRODID:-//Boxoffice//EN",
        "BEGIN:VEVENT",
        &format!("UID:{id}"),
        &format!("DTSTAMP:{}", compact(revised_at)),
        &format!("LAST-MODIFIED:{}", compact(revised_at)),
        &format!("SEQUENCE:{}", (revised_at.ms() / 1000).saturating_sub(SEQUENCE_START_S)),
        &format!("STATUS:{status}"),
        &format!("DTSTART:{}", compact(starts_at)),
        &format!("DTEND:{}", compact(ends_at)),
        &format!("SUMMARY:{title}"),
        &format!("LOCATION:{place}"),
        &description.map(|text| format!("DESCRIPTION:{}", escape(&text))).unwrap_or_default(),
        // RFC 7986, 5.10.
        &picture.map(|address| format!("IMAGE;VALUE=URI:{address}")).unwrap_or_default(),
        &format!("URL:{site}/concerts/{name}"),
        "END:VEVENT",
        "END:VCALENDAR",
    ]
    .into_iter()
    .filter(|line| !line.is_empty())
    .map(fold)
    .collect();
    Some(lines)
}

fn escape(text: &str) -> String {
    let text = text.replace('\\', "\\\\").replace(';', "\\;").replace(',', "\\,");
    text.replace("\r\n", "\\n").replace('\n', "\\n")
}

/// Ends a line. A long one continues on lines that begin with a space.
fn fold(line: &str) -> String {
    let mut folded = String::with_capacity(line.len() + 8);
    let mut length = 0;
    for letter in line.chars() {
        if length + letter.len_utf8() > LINE_MAX_BYTES {
            folded.push_str("\r\n ");
            length = 1;
        }
        folded.push(letter);
        length += letter.len_utf8();
    }
    folded.push_str("\r\n");
    folded
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_concert_of_each_shop_has_its_own_id() {
        assert_ne!(entry_id("one", "summer"), entry_id("other", "summer"));
        assert_ne!(entry_id("one", "summer"), entry_id("one", "winter"));
    }

    #[test]
    fn long_lines_are_folded_between_letters() {
        let line = format!("SUMMARY:{}", "演出".repeat(30));
        let folded = fold(&line);
        assert!(folded.lines().count() == 3, "{folded}");
        assert!(folded.lines().all(|line| line.len() <= LINE_MAX_BYTES), "{folded}");
        assert_eq!(folded.replace("\r\n ", "").trim_end(), line);
        assert_eq!(escape("Hall 2, left; \\ \n"), "Hall 2\\, left\\; \\\\ \\n");
    }
}
