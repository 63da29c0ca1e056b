//! The calendar entry of a concert (RFC 5545).

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use common::http::Refusal;
use http::HeaderValue;
use http::header::{CACHE_CONTROL, CONTENT_TYPE};
use region_api::Timestamp;
use region_api::wire::Concert;
use std::sync::Arc;

use crate::app::AppState;
use crate::http::PathParam;
use crate::http::concerts;

/// Longest line, bytes without the line break.
const LINE_MAX_BYTES: usize = 75;

/// `GET /concerts/{concert}/calendar.ics`
pub(super) async fn get_calendar_entry(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
) -> Result<Response, Refusal> {
    let concert = concerts::find_concert(&app, &name).await?.concert(app.catalog.now_ms());
    let starts_at = concert.starts_at.ok_or_else(|| Refusal::not_found("date"))?;
    let headers = [
        (CONTENT_TYPE, HeaderValue::from_static("text/calendar; charset=utf-8")),
        (CACHE_CONTROL, HeaderValue::from_static("public, max-age=60")),
    ];
    Ok((headers, calendar_entry(&concert, starts_at, &app.public_url)).into_response())
}

fn calendar_entry(concert: &Concert, starts_at: Timestamp, site: &str) -> String {
    let compact = |at: Timestamp| {
        let digits: String = at.to_string().chars().filter(|c| !"-:".contains(*c)).collect();
        format!("{}Z", digits.split('.').next().unwrap_or_default())
    };
    let (name, title, venue) = (&concert.concert, escape(&concert.title), escape(&concert.venue));
    [
        "BEGIN:VCALENDAR",
        "VERSION:2.0",
        "PRODID:-//Boxoffice//EN",
        "BEGIN:VEVENT",
        &format!("UID:{name}@boxoffice"),
        &format!("DTSTAMP:{}", compact(concert.as_of)),
        &format!("DTSTART:{}", compact(starts_at)),
        &format!("SUMMARY:{title}"),
        &format!("LOCATION:{venue}"),
        &format!("URL:{site}/concerts/{name}"),
        "END:VEVENT",
        "END:VCALENDAR",
    ]
    .into_iter()
    .map(fold)
    .collect()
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
    fn long_lines_are_folded_between_letters() {
        let line = format!("SUMMARY:{}", "演出".repeat(30));
        let folded = fold(&line);
        assert!(folded.lines().count() == 3, "{folded}");
        assert!(folded.lines().all(|line| line.len() <= LINE_MAX_BYTES), "{folded}");
        assert_eq!(folded.replace("\r\n ", "").trim_end(), line);
        assert_eq!(escape("Hall 2, left; \\ \n"), "Hall 2\\, left\\; \\\\ \\n");
    }
}
