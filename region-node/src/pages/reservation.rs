//! `/r/{reservation}`: one address from the first click to the tickets, so that reload, back button
//! and second tab always show the current state.
//!
//! Page loads do not count as polls: somebody who reloads impatiently keeps the place.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::header::HOST;
use http::request::Parts;
use region_api::wire::{Concert, PaymentAnswer, Reservation, ReservationStatus, Ticket};
use region_api::{Code, ReservationId, Timestamp};
use std::sync::Arc;
use url::Url;

use super::concerts::offers;
use super::contact_form::ContactDraft;
use super::frame::{PageRequest, private_page, query_value, redirect};
use super::linked_order;
use super::receipt_view::{PaidOrder, order_number, render_receipt};
use super::reservation_view::{ReservationFacts, WishedTier, render_reservation};
use super::ticket_view::{TicketOrder, render_tickets};
use super::tickets::render_sold_tickets;
use super::visitor::{PageVisitor, check_same_site};
use crate::app::AppState;
use crate::http::PathParam;
use crate::http::contact;
use crate::http::copied_reservations::CopiedReservation;
use crate::http::payments;
use crate::http::peer_port;
use crate::http::peer_regions::SITE;
use crate::http::reservation_lookup;
use crate::http::reservations::{self, FoundReservation, OwnedReservation, ReadableReservation};
use crate::payments::stripe::ReturnUrls;

async fn find_to_change(
    app: &AppState,
    parts: &Parts,
    visitor: &PageVisitor,
    text: &str,
    body: Bytes,
) -> Result<FoundReservation, Refusal> {
    let (session, token) = (&visitor.session, &visitor.token);
    let found = reservations::find_or_forward(app, session, token, text, parts, body);
    match found.await {
        // The reservation was lost with its region. Its page says so.
        Err(refusal) if refusal.code() == Code::Conflict => {
            let own_page = PageRequest::of(app, parts).link(&format!("/r/{text}"));
            Ok(FoundReservation::Answered(redirect(&own_page)?))
        }
        found => found,
    }
}

/// `GET /r/{reservation}`
pub(super) async fn show_reservation(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    if let Some(answer) = linked_order::answer_link(&app, &parts, &text).await? {
        return Ok(answer);
    }
    let visitor = PageVisitor::known(&app, &parts.headers)?;
    let (session, token) = (&visitor.session, &visitor.token);
    let answer = match reservations::find_to_read(&app, session, token, &text, &parts).await? {
        ReadableReservation::Here(owned) => show(&app, &parts, &visitor, &owned, text).await?,
        ReadableReservation::Copied(CopiedReservation(tickets)) => {
            private_page(&app, StatusCode::OK, render_sold_tickets(&app, &parts, &tickets).await?)
        }
        ReadableReservation::Answered(answer) => answer,
    };
    Ok(visitor.remember(answer))
}

async fn show(
    app: &Arc<AppState>,
    parts: &Parts,
    visitor: &PageVisitor,
    owned: &OwnedReservation,
    text: String,
) -> Result<Response, Refusal> {
    let OwnedReservation { id, view } = owned;
    if peer_port::is_from_peer(parts) {
        // The form before this page may have been forwarded to another node.
        app.status_reader.invalidate(view.concert_id(), id.entry);
    }
    let lookup = reservations::look_up_or_reclaim(app, owned).await?;
    let page = PageRequest::of(app, parts).with_known_contact(lookup.has_contact());
    let reservation = reservation_lookup::show(view, id, text, &lookup);
    let now_ms = app.catalog.now_ms();
    let (now, concert) = (Timestamp::from_ms(now_ms), view.concert(now_ms));
    let html = if reservation.status != ReservationStatus::Sold {
        let wished = |&no: &u8| {
            let tier = concert.tiers.get(usize::from(no))?;
            Some(WishedTier { tier, served_until: view.last_served_arrival(no) })
        };
        let facts = ReservationFacts {
            wished: id.tiers.iter().filter_map(wished).collect(),
            any_quantity: id.any_quantity,
            order_number: order_number(id),
            joined_at: Timestamp::from_ms(id.arrival_ms),
            is_back_from_payment: query_value(parts, "from").is_some_and(|page| page == "payment"),
            other_concerts: match reservation.status.is_final() {
                true => offers(app, &page, &concert).await,
                false => Vec::new(),
            },
            concert: &concert,
            reservation: &reservation,
            now,
        };
        render_reservation(&page, facts)?
    } else {
        let order = TicketOrder {
            concert: &concert,
            reservation: &reservation.reservation,
            tickets: load_tickets(app, visitor, &reservation.tickets).await?,
            refunded: reservation.refunded_tickets.clone(),
            first_number: 1,
            quantity: reservation.quantity,
            amount: reservation.amount,
            sold_at: lookup.changed_at().unwrap_or(now),
        };
        render_tickets(&page, &order, now)?
    };
    Ok(private_page(app, StatusCode::OK, html))
}

/// A visitor's reservation in this region, for the pages below its own.
pub(super) struct VisitedReservation {
    id: ReservationId,
    pub(super) concert: Concert,
    pub(super) reservation: Reservation,
    changed_at: Option<Timestamp>,
    pub(super) now: Timestamp,
}

/// Renders a reservation's subpage. Redirects to the reservation if `render` returns `None`.
pub(super) async fn show_subpage(
    app: &Arc<AppState>,
    parts: &Parts,
    text: String,
    render: impl AsyncFnOnce(&PageVisitor, VisitedReservation) -> Result<Option<String>, Refusal>,
) -> Result<Response, Refusal> {
    let visitor = PageVisitor::known(app, &parts.headers)?;
    let OwnedReservation { id, view } =
        match find_to_change(app, parts, &visitor, &text, Bytes::new()).await? {
            FoundReservation::Here(owned) => owned,
            FoundReservation::Answered(answer) => return Ok(visitor.remember(answer)),
        };
    let own_page = PageRequest::of(app, parts).link(&format!("/r/{text}"));
    let lookup = reservation_lookup::look_up(app, &view, &id).await?;
    let now_ms = app.catalog.now_ms();
    let visited = VisitedReservation {
        concert: view.concert(now_ms),
        reservation: reservation_lookup::show(&view, &id, text, &lookup),
        changed_at: lookup.changed_at(),
        now: Timestamp::from_ms(now_ms),
        id,
    };
    match render(&visitor, visited).await? {
        Some(html) => Ok(visitor.remember(private_page(app, StatusCode::OK, html))),
        None => redirect(&own_page),
    }
}

/// `GET /r/{reservation}/receipt`
pub(super) async fn show_receipt(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    show_subpage(&app, &parts, text, async |_, visited| {
        let VisitedReservation { id, concert, reservation, changed_at, now } = &visited;
        if !matches!(reservation.status, ReservationStatus::Sold | ReservationStatus::Refunded) {
            return Ok(None);
        }
        let order = PaidOrder { id, concert, reservation, changed_at: changed_at.unwrap_or(*now) };
        render_receipt(&PageRequest::of(&app, &parts), &order, *now).map(Some)
    })
    .await
}

pub(super) async fn load_tickets(
    app: &AppState,
    visitor: &PageVisitor,
    ids: &[uuid::Uuid],
) -> Result<Vec<Ticket>, Refusal> {
    let is_owner = |hash| visitor.session.owns(&app.keys.load(), hash);
    let tickets = ids.iter().map(|ticket| app.tickets.get(*ticket, is_owner));
    Ok(futures::future::try_join_all(tickets).await?)
}

/// `POST /r/{reservation}/pay`: stores the address, if any, and leads to the payment page.
pub(super) async fn pay(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    check_same_site(&app, &parts.headers)?;
    let visitor = PageVisitor::known(&app, &parts.headers)?;
    let owned = match find_to_change(&app, &parts, &visitor, &text, body.clone()).await? {
        FoundReservation::Here(owned) => owned,
        FoundReservation::Answered(answer) => return Ok(visitor.remember(answer)),
    };
    let page = PageRequest::of(&app, &parts);
    let draft = ContactDraft::read(&body)?;
    if !draft.is_empty() {
        let contact = match draft.check() {
            Ok(contact) => contact,
            Err(draft) => return show_draft(&app, &parts, &visitor, &owned, text, draft).await,
        };
        contact::give_contact(&app, &owned, &text, &contact, &page.language().tag).await?;
    }

    let path = format!("/r/{text}");
    let own_page = page.link(&path);
    let return_urls = ReturnUrls {
        paid: return_url(&app, &parts, &page.link_with(&path, "from=payment"))?.into(),
        unpaid: return_url(&app, &parts, &own_page)?.into(),
    };
    let target =
        match open_payment_page(&app, &owned, &text, &return_urls, &page.language().tag).await {
            Ok(address) => address.unwrap_or(own_page),
            // Paid or ended in the meantime, or not open yet: the reservation's page says which.
            Err(refusal) if matches!(refusal.code(), Code::Conflict | Code::Overloaded) => own_page,
            Err(refusal) => return Err(refusal),
        };
    Ok(visitor.renewed(&app).remember(redirect(&target)?))
}

/// Complete address of a link, for the way back from the payment page. It has the same name of this
/// site as before, which all regions share: the cookies belong to that name.
fn return_url(app: &AppState, parts: &Parts, link: &str) -> Result<Url, Refusal> {
    let site = parts.headers.get(SITE).or_else(|| parts.headers.get(HOST));
    let site = site.and_then(|site| site.to_str().ok()).unwrap_or_default();
    let scheme = if app.config.uses_https() { "https" } else { "http" };
    Url::parse(&format!("{scheme}://{site}{link}")).map_err(|error| Refusal::invalid("host", error))
}

/// Opens the payment and returns the address where the buyer pays. `None` if the tickets are free:
/// they are then sold.
async fn open_payment_page(
    app: &Arc<AppState>,
    owned: &OwnedReservation,
    text: &str,
    return_urls: &ReturnUrls,
    language: &str,
) -> Result<Option<String>, Refusal> {
    let payment =
        payments::open_payment(app, owned, text, Some(return_urls), Some(language)).await?;
    match payment.checkout_url {
        Some(address) => Ok(Some(address)),
        None if payment.intent == PaymentAnswer::FREE => Ok(None),
        None => Err(Refusal::unavailable(
            "the payment provider has no payment page",
            "no checkout_url in the provider's answer",
        )),
    }
}

/// `POST /r/{reservation}/cancel`: leaves the queue, or gives held tickets back.
pub(super) async fn cancel(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    change(&app, &parts, text, reservations::cancel_owned, Bytes::new()).await
}

/// `POST /r/{reservation}/more-time`: extends the hold, once.
pub(super) async fn more_time(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    change(&app, &parts, text, payments::extend_owned, body).await
}

/// Changes the visitor's reservation, then shows its page.
async fn change(
    app: &Arc<AppState>,
    parts: &Parts,
    text: String,
    action: impl AsyncFnOnce(&AppState, &OwnedReservation, String) -> Result<Reservation, Refusal>,
    body: Bytes,
) -> Result<Response, Refusal> {
    check_same_site(app, &parts.headers)?;
    let visitor = PageVisitor::known(app, &parts.headers)?;
    let owned = match find_to_change(app, parts, &visitor, &text, body.clone()).await? {
        FoundReservation::Here(owned) => owned,
        FoundReservation::Answered(answer) => return Ok(visitor.remember(answer)),
    };
    let own_page = PageRequest::of(app, parts).link(&format!("/r/{text}"));
    let draft = ContactDraft::read(&body)?;
    match action(app, &owned, text.clone()).await {
        Ok(_) => {}
        // It has ended or was paid in the meantime: the reservation's page says so.
        Err(refusal) if refusal.code() == Code::Conflict => {}
        Err(refusal) => return Err(refusal),
    }
    if !draft.is_empty() {
        return show_draft(app, parts, &visitor, &owned, text, draft).await;
    }
    Ok(visitor.remember(redirect(&own_page)?))
}

/// `POST /r/{reservation}/contact`. The address of the page then says that the answer was
/// accepted, but never contains it.
pub(super) async fn give_contact(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    check_same_site(&app, &parts.headers)?;
    let visitor = PageVisitor::known(&app, &parts.headers)?;
    let (session, token) = (&visitor.session, &visitor.token);
    let found = reservations::find_or_forward(&app, session, token, &text, &parts, body.clone());
    let owned = match found.await? {
        FoundReservation::Here(owned) => owned,
        FoundReservation::Answered(answer) => return Ok(visitor.remember(answer)),
    };
    let page = PageRequest::of(&app, &parts);
    let contact = match ContactDraft::read(&body)?.check() {
        Ok(contact) => contact,
        Err(draft) => return show_draft(&app, &parts, &visitor, &owned, text, draft).await,
    };
    contact::give_contact(&app, &owned, &text, &contact, &page.language().tag).await?;
    Ok(visitor.remember(redirect(&page.link_with(&format!("/r/{text}"), "contact=given"))?))
}

/// Answers a form with the reservation's page, whose fields keep what was typed.
async fn show_draft(
    app: &Arc<AppState>,
    parts: &Parts,
    visitor: &PageVisitor,
    owned: &OwnedReservation,
    text: String,
    draft: ContactDraft,
) -> Result<Response, Refusal> {
    let own_page = PageRequest::of(app, parts).link(&format!("/r/{text}"));
    let mut parts = parts.clone();
    parts.uri = own_page.parse().map_err(Refusal::internal)?;
    parts.extensions.insert(draft);
    Ok(visitor.remember(show(app, &parts, visitor, owned, text).await?))
}

/// `GET …/pay` and the like, after a reload of an error page.
pub(super) async fn back(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let text: String = url::form_urlencoded::byte_serialize(text.as_bytes()).collect();
    redirect(&PageRequest::of(&app, &parts).link(&format!("/r/{text}")))
}
