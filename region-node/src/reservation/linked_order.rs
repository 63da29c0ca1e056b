//! `/r/{reservation}?key=…` on another device than the buyer's: shows one order and its tickets.
//!
//! The key begins no session, and opens only this page and the proof of a draw. Opening a link is
//! only a sign of life, so mail programs may load it in advance. Changes need a one-time code.
//!
//! While the order's region is lost, its backup region shows the tickets, without any change.

use super::reservation_view::{is_in_draw, reservation_row};
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use documents::order_state::OrderNotice;
use futures::future::try_join_all;
use http::StatusCode;
use http::request::Parts;
use orders::history::order_state;
use orders::order_access::ContactKey;
use orders::tickets::order_links;
use region_api::order_link::{OrderKey, find_reservation_id};
use region_api::wire::{Reservation, ReservationStatus, SoldTicket};
use region_api::{Code, ReservationId, Timestamp};
use uuid::Uuid;

use super::copied_reservations::CopiedReservation;
use super::home::{self, FoundReservation, OwnedReservation};
use super::reservation_lookup;
use crate::app::AppState;
use crate::concerts::concert_view::ListRow;
use crate::concerts::lookup;
use crate::pages::frame::{PageFrame, PageRequest, key_in, private_page, redirect, render};
use crate::sessions::order_rights;
use crate::sessions::visitor::PageVisitor;
use crate::tickets::page::show_linked_tickets;
use crate::tickets::ticket_view::TicketAccess;

/// An order without tickets to show.
#[derive(askama::Template)]
#[template(path = "linked-order.html")]
struct LinkedOrderPage<'a> {
    page: PageFrame<'a>,
    rows: [ListRow; 1],
    refunds: Vec<OrderNotice>,
    /// The way to the payment, if tickets are on hold.
    pay_link: Option<String>,
    is_free: bool,
    /// The way to the queue's page. This page does not poll, so its visitor would soon be away.
    queue_link: Option<String>,
    /// The way to the receipt of a refunded order.
    receipt_link: Option<String>,
    /// Address of the proof, if the concert has a draw.
    draw_link: Option<String>,
}

/// Answers a damaged link, and a link with a key unless the order is the visitor's own. `None` for
/// all other requests. `text` is the part of the path with the id.
pub(super) async fn answer_link(
    app: &AppState,
    parts: &Parts,
    text: &str,
) -> Result<Option<Response>, Refusal> {
    let (signed_id, key) = (find_reservation_id(text), key_in(&parts.uri));
    let is_damaged = signed_id != text || parts.uri.path().ends_with('/');
    if key.is_none() && !is_damaged {
        return Ok(None);
    }
    let id = ReservationId::parse_for_routing(&signed_id, &app.keys.load())?;
    let Some(key) = key.filter(|_| !is_damaged) else {
        let (page, path) = (PageRequest::of(app, parts), format!("/r/{signed_id}"));
        let link = key.map(|key| page.link_with(&path, &key.to_parameter()));
        return redirect(&link.unwrap_or_else(|| page.link(&path))).map(Some);
    };

    match find_with_key(app, parts, id.clone(), &signed_id, key, Bytes::new()).await {
        Ok(Some(FoundReservation::Here(owned))) => {
            Box::pin(show_order(app, parts, &owned, signed_id, key)).await.map(Some)
        }
        Ok(Some(FoundReservation::Answered(answer))) => Ok(Some(answer)),
        Ok(None) => Ok(None),
        Err(refusal) => Box::pin(show_by_digest(app, parts, &id, key, refusal)).await.map(Some),
    }
}

/// Shows the tickets of an order whose address is out of reach: its region is away or written off,
/// or has restored it from copies. Returns `refusal` if the key opens no such order.
async fn show_by_digest(
    app: &AppState,
    parts: &Parts,
    id: &ReservationId,
    key: OrderKey,
    refusal: Refusal,
) -> Result<Response, Refusal> {
    let is_own = id.region == app.config.region && !home::is_written_off(app, id);
    let tickets = match refusal.code() {
        Code::Forbidden if is_own => {
            load_tickets(app, &order_links::find_restored(&app.db, id, key).await?).await?
        }
        Code::Forbidden | Code::Unavailable if !is_own => {
            CopiedReservation::find_by_key(app, id, key).await?.map_or_else(Vec::new, |it| it.0)
        }
        _ => return Err(refusal),
    };
    if !tickets.is_empty() {
        let request = PageRequest::of(app, parts).for_order_link();
        return show_linked_tickets(app, parts, &request, tickets, TicketAccess::ReadOnly).await;
    }

    // After a write-off, the search for a lost order leads to the heir.
    if refusal.code() == Code::Unavailable
        && let Some(backup) = app.backups.backup_of(&id.region)
        && let Ok(answer) = app.peers.forward(backup, parts, None, Bytes::new()).await
        && !answer.status().is_server_error()
    {
        return Ok(answer);
    }
    Err(refusal)
}

/// The order that the key in a subpage's address opens. `None` without a key, and for the buyer.
pub(crate) async fn find_linked(
    app: &AppState,
    parts: &Parts,
    signed_id: &str,
) -> Result<Option<FoundReservation>, Refusal> {
    let Some(key) = key_in(&parts.uri) else { return Ok(None) };
    let id = ReservationId::parse_for_routing(signed_id, &app.keys.load())?;
    find_with_key(app, parts, id, signed_id, key, Bytes::new()).await
}

/// The order that a key opens. `None` for a visitor who may change the order, and so needs no key.
pub(crate) async fn find_with_key(
    app: &AppState,
    parts: &Parts,
    id: ReservationId,
    signed_id: &str,
    key: OrderKey,
    body: Bytes,
) -> Result<Option<FoundReservation>, Refusal> {
    let visitor = PageVisitor::of(app, &parts.headers);
    if visitor.as_ref().is_some_and(|visitor| visitor.is_buyer(app, &id)) {
        return Ok(None);
    }
    // The address that the key depends on is lost.
    if home::is_written_off(app, &id) {
        return Err(wrong_key());
    }
    if id.region != app.config.region {
        let token = visitor.as_ref().map(|visitor| visitor.token.as_str());
        let answer = app.peers.forward(&id.region, parts, token, body).await?;
        return Ok(Some(FoundReservation::Answered(answer)));
    }

    let view = lookup::find_concert(app, id.concert.as_str()).await?;
    let access = Box::pin(ContactKey::of(view.concert_id(), &id).load_access(&app.db)).await?;
    if visitor.is_some_and(|visitor| order_rights::is_granted(app, &visitor.session, &access)) {
        return Ok(None);
    }
    let expected = OrderKey::new(&app.keys.load(), signed_id, &access.email);
    if access.email.is_empty() || !expected.is_some_and(|expected| expected.matches(key)) {
        return Err(wrong_key());
    }
    Ok(Some(FoundReservation::Here(OwnedReservation { id, view })))
}

fn wrong_key() -> Refusal {
    Refusal::new(Code::Forbidden, "this link does not open the order, or not any more")
}

async fn show_order(
    app: &AppState,
    parts: &Parts,
    OwnedReservation { id, view }: &OwnedReservation,
    signed_id: String,
    key: OrderKey,
) -> Result<Response, Refusal> {
    // The mail may be newer than the cached status.
    let lookup = reservation_lookup::look_up_uncached(app, view, id).await?;
    let order = reservation_lookup::show(app, view, id, signed_id, &lookup);
    let request = PageRequest::of(app, parts).for_order_link().about_view(view);
    if order.status == ReservationStatus::Sold {
        return show_tickets(app, parts, &request, &order).await;
    }
    let state = order_state::load(&app.db, &order.refunded_tickets).await?;
    let now = Timestamp::from_ms(app.catalog.now_ms());
    let concert = view.whole_concert(now.ms()).translated(&request.language().tag);
    let heading = request.language().say("link-order");
    let path = format!("/r/{}", order.reservation);
    let proof = format!("{path}/draw");
    let is_waiting = order.status == ReservationStatus::Queued && !is_in_draw(&concert, &order);
    let html = render(&LinkedOrderPage {
        queue_link: is_waiting.then(|| request.link_to_change(&path)),
        draw_link: concert.draw.as_ref().map(|_| request.link_with(&proof, &key.to_parameter())),
        page: PageFrame::new(&request, heading, &concert.title, "open", now),
        refunds: state.describe_refunds(request.language()),
        pay_link: (order.status == ReservationStatus::Held).then(|| request.link_to_change(&path)),
        receipt_link: (order.status == ReservationStatus::Refunded)
            .then(|| request.link_to_change(&format!("{path}/receipt"))),
        is_free: order.amount.is_some_and(|total| total.amount == 0),
        rows: [ListRow { link: None, ..reservation_row(&request, Some(&concert), &order) }],
    })?;
    Ok(private_page(app, StatusCode::OK, html))
}

/// Shows the tickets of an order of this region. See [`show_linked_tickets`].
pub(super) async fn show_tickets(
    app: &AppState,
    parts: &Parts,
    request: &PageRequest<'_>,
    order: &Reservation,
) -> Result<Response, Refusal> {
    let tickets = load_tickets(app, &order.tickets).await?;
    show_linked_tickets(app, parts, request, tickets, TicketAccess::Changeable).await
}

async fn load_tickets(app: &AppState, ids: &[Uuid]) -> Result<Vec<SoldTicket>, Refusal> {
    Ok(try_join_all(ids.iter().map(|ticket| app.tickets.find(*ticket, |_| true))).await?)
}
