//! `/draws/{draw}` for everybody, and `/r/{reservation}/draw` with the proof of one entry.
//!
//! With scripts, the page of an entry saves the seals that it sees before the round, by the
//! device's clock. `/r/{reservation}/draw` compares them with the final ones, checks the line, its
//! path and the number, and offers the saved seals as a file for `draw verify --seals`.

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::header::{CACHE_CONTROL, CONTENT_TYPE};
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use inventory::draws::entries;
use region_api::wire::{Concert, DrawStatus};
use region_api::{ReservationId, Timestamp};
use std::sync::Arc;

use super::action::find_draw;
use super::proof_view::{ProofFacts, render_proof};
use crate::app::AppState;
use crate::app::large_documents::DocumentReader::Public;
use crate::pages::frame::{PageRequest, private_page};
use crate::pages::public_pages::public_page;
use crate::requests::handler_helpers::PathParam;
use crate::reservation::draw_result::seal_line;
use crate::reservation::home::{FoundReservation, OwnedReservation};
use crate::reservation::page::{IfLost, find_to_change};
use crate::reservation::{linked_order, reservation_lookup};
use crate::sessions::visitor::PageVisitor;

/// `GET /draws/{draw}`
pub(crate) async fn show_draw(
    State(app): State<Arc<AppState>>,
    PathParam(draw): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let status = find_draw(&app, &draw, Public).await?;
    let request = PageRequest::of(&app, &parts);
    let concerts = concerts_of(&app, &request, &status).await?;
    let render = || render_proof(&request, &facts(&app, &status, &concerts));
    if !request.is_updating() {
        return Ok(private_page(&app, StatusCode::OK, render()?));
    }
    public_page(&app, &parts.headers, &request, render)
}

/// `GET /draws/{draw}/seals`: the file for `draw verify --seals`, for browsers without scripts.
pub(crate) async fn get_seals(
    State(app): State<Arc<AppState>>,
    PathParam(draw): PathParam,
) -> Result<Response, Refusal> {
    let status = find_draw(&app, &draw, Public).await?;
    let lines = [status.terms.clone()].into_iter().chain(status.seals.iter().map(seal_line));
    let headers =
        [(CONTENT_TYPE, "text/plain; charset=us-ascii"), (CACHE_CONTROL, "public, max-age=1")];
    Ok((headers, lines.map(|line| line + "\n").collect::<String>()).into_response())
}

/// `GET /r/{reservation}/draw`, for the buyer and for the link in a mail.
pub(crate) async fn show_entry_proof(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let request = PageRequest::of(&app, &parts);
    if let Some(linked) = linked_order::find_linked(&app, &parts, &text).await? {
        return answer_with_proof(&app, &request.for_order_link(), linked).await;
    }
    let visitor = PageVisitor::known(&app, &parts.headers)?;
    let found = find_to_change(&app, &parts, &visitor, &text, Bytes::new(), IfLost::ShowPage);
    Ok(visitor.remember(answer_with_proof(&app, &request, found.await?).await?))
}

async fn answer_with_proof(
    app: &AppState,
    request: &PageRequest<'_>,
    found: FoundReservation,
) -> Result<Response, Refusal> {
    let OwnedReservation { id, view } = match found {
        FoundReservation::Here(owned) => owned,
        FoundReservation::Answered(answer) => return Ok(answer),
    };
    let id = original_request(app, &view, id).await?;
    let receipt = app.draws.receipt(&app.db, &view.parts().concert, &id).await?;
    let receipt = receipt.ok_or_else(|| Refusal::not_found("draw"))?;
    let (db, region) = (&app.db, &app.config.region);
    let status = app.draws.status_since(db, region, &receipt.draw, receipt.state).await?;
    let concerts = concerts_of(app, request, &status).await?;
    let facts = ProofFacts { entry: Some((&id, &receipt)), ..facts(app, &status, &concerts) };
    Ok(private_page(app, StatusCode::OK, render_proof(request, &facts)?))
}

/// An id that was rebuilt from the row of a hold has the tickets of that hold, not the request.
async fn original_request(
    app: &AppState,
    view: &ConcertView,
    id: ReservationId,
) -> Result<ReservationId, Refusal> {
    if reservation_lookup::look_up(app, view, &id).await?.entry().is_none() {
        return Ok(id);
    }
    let _permit = app.draws.wait_to_read_entries().await?;
    let stored = entries::of_user(&app.db, id.user).await?;
    let mut stored = stored.into_iter().map(|entry| entry.id(app.config.region.clone()));
    Ok(stored.find(|it| (&it.concert, it.entry) == (&id.concert, id.entry)).unwrap_or(id))
}

fn facts<'a>(app: &'a AppState, status: &'a DrawStatus, concerts: &'a [Concert]) -> ProofFacts<'a> {
    let (beacon_key, now) = (app.config.beacon.public_key.as_deref(), app.catalog.now_ms());
    ProofFacts { status, concerts, beacon_key, entry: None, now: Timestamp::from_ms(now) }
}

async fn concerts_of(
    app: &AppState,
    request: &PageRequest<'_>,
    status: &DrawStatus,
) -> Result<Vec<Concert>, Refusal> {
    let views = status.concerts.iter().map(|concert| app.catalog.find(concert.as_str()));
    let views = futures::future::try_join_all(views).await?;
    let public = views.into_iter().flatten().filter(|view| view.is_public(app.catalog.now_ms()));
    let language = &request.language().tag;
    Ok(public.map(|view| view.whole_concert(app.catalog.now_ms()).translated(language)).collect())
}
