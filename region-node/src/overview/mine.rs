//! `/me`: what a person has in all regions, and which regions cannot be asked.

use axum::extract::State;
use axum::response::Response;
use common::http::Refusal;
use documents::texts::HtmlText;
use http::StatusCode;
use http::request::Parts;
use region_api::wire::{BuyerOverview, Concert, Reservation, ReservationStatus};
use region_api::{ConcertName, RegionName, Timestamp};
use std::sync::Arc;
use std::time::Duration;

use super::action;
use super::transfer_rows::{note_given_away, received_rows};
use crate::app::AppState;
use crate::concerts::concert_view::{ListRow, concert_row, schedule_for};
use crate::concerts::waiting_list_form::list_path;
use crate::pages::frame::{PageFrame, PageRequest, private_page, render};
use crate::pages::poster::Poster;
use crate::reservation::reservation_view::reservation_row;
use crate::sessions::visitor::PageVisitor;

/// Shortest refresh interval while something can change by itself. Each refresh asks all regions.
const POLL_MS: u64 = 30_000;

#[derive(askama::Template)]
#[template(path = "mine.html")]
struct MyTicketsPage<'a> {
    page: PageFrame<'a>,
    rows: Vec<ListRow>,
}

/// `GET /me`
pub(crate) async fn show_mine(
    State(app): State<Arc<AppState>>,
    parts: Parts,
) -> Result<Response, Refusal> {
    let page = PageRequest::of(&app, &parts);
    let Some(visitor) = PageVisitor::of(&app, &parts.headers) else {
        let nothing = render_mine(&app, &page, BuyerOverview::default()).await?;
        return Ok(private_page(&app, StatusCode::OK, nothing));
    };
    let (session, token) = (&visitor.session, &visitor.token);
    let page = page.for_user(&session.user);
    let overview = action::read_everywhere(&app, session, token, &parts.headers).await?;
    let answer = private_page(&app, StatusCode::OK, render_mine(&app, &page, overview).await?);
    Ok(visitor.remember(answer))
}

async fn render_mine(
    app: &AppState,
    request: &PageRequest<'_>,
    overview: BuyerOverview,
) -> Result<String, Refusal> {
    let now_ms = app.catalog.now_ms();
    let concert_of = |reservation: Reservation| async move {
        let view = app.catalog.find(reservation.concert.as_str()).await.ok().flatten();
        (
            view.map(|view| view.whole_concert(now_ms).translated(&request.language().tag)),
            reservation,
        )
    };
    let mut found =
        futures::future::join_all(overview.reservations.into_iter().map(concert_of)).await;
    found.sort_by_key(|(concert, reservation)| {
        let starts_at =
            concert.as_ref().and_then(|it| schedule_for(it, reservation.tier.as_ref()).starts_at);
        (urgency(reservation.status), starts_at, reservation.concert.clone())
    });
    let is_changing = !overview.unreachable.is_empty()
        || found.iter().any(|(_, reservation)| !reservation.status.is_final());
    let reservations = found.iter().map(|(concert, place)| {
        let row = reservation_row(request, concert.as_ref(), place);
        note_given_away(request, row, place, &overview.tickets)
    });
    let mut others = received_rows(app, request, &overview.tickets).await;
    others.extend(waiting_rows(app, request, &overview.waiting_lists).await);
    let away = overview
        .unreachable
        .iter()
        .map(|region| away_row(request, region, app.peer_watch.lost_since(region, Duration::ZERO)));
    let (has_others, rows) = (!others.is_empty(), reservations.chain(others).chain(away));
    let rows: Vec<ListRow> = rows.collect();
    let is_gate = |concert: &Option<Concert>| concert.as_ref().is_some_and(|it| it.gate.is_some());
    let has_only_visits =
        !found.is_empty() && !has_others && found.iter().all(|(concert, _)| is_gate(concert));
    let request = &request.clone().at_gate(has_only_visits);
    let heading = request.language().say(if rows.is_empty() { "mine-none" } else { "my-tickets" });
    let page = PageFrame::new(
        request,
        heading,
        request.brand().name(),
        "open",
        Timestamp::from_ms(now_ms),
    );
    // Entrants of a draw may wait for days.
    let poll_ms = found.iter().filter_map(|(_, reservation)| reservation.poll_after_ms).min();
    let poll_ms = poll_ms.filter(|_| overview.unreachable.is_empty()).unwrap_or(0).max(POLL_MS);
    let page = if is_changing { page.refreshing(poll_ms, false) } else { page };
    render(&MyTicketsPage { page, rows })
}

async fn waiting_rows(
    app: &AppState,
    request: &PageRequest<'_>,
    concerts: &[ConcertName],
) -> Vec<ListRow> {
    let mut rows = Vec::new();
    for name in concerts {
        let Ok(Some(view)) = app.catalog.find(name.as_str()).await else { continue };
        let concert = view.concert(app.catalog.now_ms()).translated(&request.language().tag);
        rows.push(ListRow {
            state: "queued",
            poster: Some(Poster::of(request, &concert)),
            link: Some(request.link(&list_path(&concert))),
            status: request.language().say("list-waiting"),
            ..concert_row(request, &concert)
        });
    }
    rows
}

/// Order of the rows: first what has to be paid now.
fn urgency(status: ReservationStatus) -> u8 {
    match status {
        ReservationStatus::Held => 0,
        ReservationStatus::Queued => 1,
        ReservationStatus::Sold => 2,
        _ => 3,
    }
}

/// The row of a region that cannot be asked: what the person has there is not gone.
fn away_row(request: &PageRequest<'_>, region: &RegionName, since: Option<Timestamp>) -> ListRow {
    let language = request.language();
    let why = match since {
        Some(since) => language.fill("mine-away-since", [("time", (&request.clock(since)).into())]),
        None => language.say("mine-away-why"),
    };
    ListRow {
        state: "ended",
        date: None,
        poster: None,
        link: None,
        title: language.fill("mine-away", [("region", region.as_str().into())]),
        venue: why,
        seats: None,
        status: HtmlText::escape(""),
    }
}
