//! `/` and `/concerts/{concert}`. Both hold nothing personal, so that any cache may keep them.

use axum::extract::State;
use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::Timestamp;
use region_api::wire::{Concert, ConcertList, ConcertState};
use std::sync::Arc;
use store::concerts::concert_list::ListOrder;

use super::concert_search::ConcertSearch;
use super::concert_view::{
    JoinForm, JoinFormProblems, ListRow, concert_row, is_sold_out, render_concert,
};
use super::list_view::{ConcertListPage, PosterCard};
use super::lookup;
use crate::app::AppState;
use crate::pages::frame::{PageFrame, PageRequest, private_page, query_value, render};
use crate::pages::public_pages::public_variant;
use crate::pages::widget_policy::allow_human_check;
use crate::requests::handler_helpers::PathParam;

/// Lists up to this length need no search.
const SHORT_LIST: usize = 8;
/// A page of this length has a few kB, compressed and without its posters.
const CONCERTS_PER_PAGE: usize = 50;
/// Concerts offered to somebody who got no tickets.
const OFFERS: usize = 3;
/// Concerts on sale among which they are chosen, because some are sold out.
const OFFER_CANDIDATES: usize = 20;

/// `GET /`
pub(crate) async fn list_concerts(
    State(app): State<Arc<AppState>>,
    parts: Parts,
) -> Result<Response, Refusal> {
    let request = PageRequest::of(&app, &parts).timeless();
    let search = ConcertSearch {
        search: query_value(&parts, "search").unwrap_or_default(),
        after: query_value(&parts, "after").unwrap_or_default(),
        limit: Some(CONCERTS_PER_PAGE),
        state: None,
    };
    let found = lookup::find_concerts(&app, &search, ListOrder::Coming).await?;
    let render = || render_list(&app, &request, &search, &found);
    if is_first_page(&search) {
        return respond_public(&app, &parts, &request, "", render);
    }
    Ok(private_page(&app, StatusCode::OK, render()?))
}

fn is_first_page(search: &ConcertSearch) -> bool {
    search.search.is_empty() && search.after.is_empty()
}

fn translate(request: &PageRequest<'_>, concert: &Concert) -> Concert {
    concert.clone().translated(&request.language().tag)
}

fn render_list(
    app: &AppState,
    request: &PageRequest<'_>,
    search: &ConcertSearch,
    found: &ConcertList,
) -> Result<String, Refusal> {
    let (language, now) = (request.language(), Timestamp::from_ms(app.catalog.now_ms()));
    let is_searchable = !is_first_page(search) || found.concerts.len() > SHORT_LIST;
    let cards: Vec<PosterCard> =
        found.concerts.iter().map(|it| PosterCard::new(request, &translate(request, it))).collect();
    let wanted = search.search.trim();
    let nothing_found = cards.is_empty().then(|| match wanted {
        "" => language.say("concerts-none"),
        _ => language.fill("search-none", [("search", wanted.into())]),
    });
    let next = found.next.as_ref().map(|after| {
        let mut query = url::form_urlencoded::Serializer::new(String::new());
        if !wanted.is_empty() {
            query.append_pair("search", wanted);
        }
        request.link_with("/", &query.append_pair("after", after).finish())
    });
    render(&ConcertListPage {
        page: PageFrame::new(
            request,
            language.say("concerts"),
            request.brand().name(),
            "open",
            now,
        ),
        is_searchable,
        search: wanted.to_owned(),
        nothing_found,
        cards,
        next,
    })
}

/// Concerts on sale, for somebody who got no tickets for `except`. None if they cannot be read,
/// and none at a gate, whose visitors are those of another shop.
pub(crate) async fn offers(
    app: &AppState,
    request: &PageRequest<'_>,
    except: &Concert,
) -> Vec<ListRow> {
    if except.gate.is_some() {
        return Vec::new();
    }
    let (state, limit) = (Some(ConcertState::Open), Some(OFFER_CANDIDATES));
    let search = ConcertSearch { state, limit, ..ConcertSearch::default() };
    let Ok(on_sale) = lookup::find_concerts(app, &search, ListOrder::Coming).await else {
        return Vec::new();
    };
    let is_offer = |concert: &&Concert| {
        let has_tickets = !is_sold_out(concert) && concert.on_hold_until().is_none();
        concert.concert != except.concert && concert.gate.is_none() && has_tickets
    };
    let offers = on_sale.concerts.iter().filter(is_offer).take(OFFERS);
    offers.map(|concert| concert_row(request, &translate(request, concert))).collect()
}

/// `GET /concerts/{concert}`, with `?from=` and `to=` for a trip of a train.
pub(crate) async fn show_concert(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let request = PageRequest::of(&app, &parts).timeless();
    let view = lookup::find_concert(&app, &name).await?;
    let stops = 1..=view.parts().concert.definition.stops.len();
    let stop = |name: &str| {
        query_value(&parts, name)?.parse::<usize>().ok().filter(|it| stops.contains(it))
    };
    let form = JoinForm { from: stop("from"), to: stop("to"), ..JoinForm::default() };
    if !view.is_public(app.catalog.now_ms()) {
        return super::preview::show_preview(&app, &parts, &view, &form);
    }
    let query = form.from.or(form.to).map(|_| form.to_query()).unwrap_or_default();
    let page = respond_public(&app, &parts, &request, &query, || {
        let now_ms = app.catalog.now_ms();
        let problems = JoinFormProblems::default();
        let concert = view.concert(now_ms).translated(&request.language().tag);
        render_concert(&request, &concert, &form, problems, Timestamp::from_ms(now_ms))
    })?;
    Ok(allow_human_check(&app, view.parts().concert.definition.human_check, page))
}

/// Pages with unusual options are rendered for each visitor.
fn respond_public(
    app: &AppState,
    parts: &Parts,
    request: &PageRequest<'_>,
    query: &str,
    render: impl FnOnce() -> Result<String, Refusal>,
) -> Result<Response, Refusal> {
    if !request.is_updating() {
        return Ok(private_page(app, StatusCode::OK, render()?));
    }
    public_variant(app, &parts.headers, request, query, render)
}
