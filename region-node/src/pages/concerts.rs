//! `/` and `/concerts/{concert}`. Both hold nothing personal, so that any cache may keep them.

use axum::extract::State;
use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::Timestamp;
use region_api::wire::{Concert, ConcertState};
use std::sync::Arc;

use super::concert_view::{
    ConcertListPage, JoinForm, JoinFormProblems, TicketRow, concert_row, is_sold_out,
    render_concert,
};
use super::frame::{PageFrame, PageRequest, private_page, query_value, render};
use super::public_pages::public_page;
use crate::app::AppState;
use crate::catalog::concert_view::ConcertView;
use crate::http::PathParam;
use crate::http::concert_search::ConcertSearch;
use crate::http::concerts;

/// Lists up to this length need no search.
const SHORT_LIST: usize = 8;
/// A page of this length has about 3 kB, compressed.
const CONCERTS_PER_PAGE: usize = 50;
/// Time after its beginning at which a concert leaves the list.
const CONCERT_LENGTH_MS: u64 = 12 * 3600 * 1000;
/// Concerts offered to somebody who got no tickets.
const OFFERS: usize = 3;

/// `GET /`
pub(super) async fn list_concerts(
    State(app): State<Arc<AppState>>,
    parts: Parts,
) -> Result<Response, Refusal> {
    let request = PageRequest::of(&app, &parts);
    let search = ConcertSearch {
        search: query_value(&parts, "search").unwrap_or_default(),
        after: query_value(&parts, "after").unwrap_or_default(),
        limit: Some(CONCERTS_PER_PAGE),
        state: None,
    };
    if search.search.is_empty() && search.after.is_empty() {
        return respond_public(&app, &parts, &request, || render_list(&app, &request, &search));
    }
    Ok(private_page(&app, StatusCode::OK, render_list(&app, &request, &search)?))
}

fn render_list(
    app: &AppState,
    request: &PageRequest<'_>,
    search: &ConcertSearch,
) -> Result<String, Refusal> {
    let (language, now) = (request.language(), Timestamp::from_ms(app.catalog.now_ms()));
    let all = coming_concerts(app, now)?;
    let is_searchable = all.len() > SHORT_LIST;
    let found = search.select(all, date)?;
    let rows: Vec<TicketRow> =
        found.concerts.iter().map(|concert| concert_row(request, concert)).collect();
    let wanted = search.search.trim();
    let nothing_found = rows.is_empty().then(|| match wanted {
        "" => language.say("concerts-none"),
        _ => language.fill("search-none", [("search", wanted.into())]),
    });
    let next = found.next.map(|after| {
        let mut query = url::form_urlencoded::Serializer::new(String::new());
        if !wanted.is_empty() {
            query.append_pair("search", wanted);
        }
        request.link_with("/", &query.append_pair("after", &after).finish())
    });
    render(&ConcertListPage {
        page: PageFrame::new(request, language.say("concerts"), "Boxoffice", "open", now),
        is_searchable,
        search: wanted.to_owned(),
        nothing_found,
        rows,
        next,
    })
}

/// Day of a concert. Those without one are last.
fn date(concert: &Concert) -> Timestamp {
    concert.starts_at.unwrap_or(Timestamp::MAX)
}

/// Concerts that have not taken place yet, by date.
pub(super) fn coming_concerts(app: &AppState, now: Timestamp) -> Result<Vec<Concert>, Refusal> {
    let mut concerts = concerts::current_concerts(app)?;
    let is_coming = |at: Timestamp| at.plus_ms(CONCERT_LENGTH_MS) > now;
    concerts.retain(|concert| concert.starts_at.is_none_or(is_coming));
    concerts.sort_by_key(date);
    Ok(concerts)
}

/// Concerts on sale, for somebody who got no tickets for `except`. Copies only those that it shows,
/// because everybody without tickets sees this list when a concert sells out.
pub(super) fn offers(
    app: &AppState,
    request: &PageRequest<'_>,
    except: &Concert,
) -> Vec<TicketRow> {
    let now_ms = app.catalog.now_ms();
    let starts_at =
        |view: &ConcertView| view.parts().concert.definition.starts_at.unwrap_or(Timestamp::MAX);
    let is_offer = |view: &&Arc<ConcertView>| {
        view.parts().concert.concert != except.concert
            && view.state(now_ms) == ConcertState::Open
            && starts_at(view).plus_ms(CONCERT_LENGTH_MS) > Timestamp::from_ms(now_ms)
    };
    let views = app.catalog.views();
    let mut on_sale: Vec<&Arc<ConcertView>> = views.values().filter(is_offer).collect();
    on_sale.sort_by_key(|view| starts_at(view));
    let concerts = on_sale.into_iter().map(|view| view.concert(now_ms));
    let offers = concerts.filter(|concert| !is_sold_out(concert)).take(OFFERS);
    offers.map(|concert| concert_row(request, &concert)).collect()
}

/// `GET /concerts/{concert}`
pub(super) async fn show_concert(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let request = PageRequest::of(&app, &parts);
    let view = concerts::find_concert(&app, &name)?;
    respond_public(&app, &parts, &request, || {
        let now_ms = app.catalog.now_ms();
        let (form, problems) = (JoinForm::default(), JoinFormProblems::default());
        let concert = view.concert(now_ms);
        render_concert(&request, &concert, &form, problems, Timestamp::from_ms(now_ms))
    })
}

/// Pages with unusual options are rendered for each visitor.
fn respond_public(
    app: &AppState,
    parts: &Parts,
    request: &PageRequest<'_>,
    render: impl FnOnce() -> Result<String, Refusal>,
) -> Result<Response, Refusal> {
    if !request.is_updating() {
        return Ok(private_page(app, StatusCode::OK, render()?));
    }
    public_page(app, &parts.headers, request, render)
}
