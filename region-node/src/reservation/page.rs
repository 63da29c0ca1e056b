//! `/r/{reservation}`: one address from the first click to the tickets, so that reload, back button
//! and second tab always show the current state.
//!
//! Page loads do not count as polls: somebody who reloads impatiently keeps the place.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::header::CONTENT_LOCATION;
use http::request::Parts;
use http::{HeaderValue, StatusCode};
use orders::history::order_state;
use orders::notifications::sql::ticket_mail;
use orders::order_access::ContactKey;
use region_api::wire::{
    Concert, Reservation, ReservationReason, ReservationStatus, Ticket, WaitingListStatus,
};
use region_api::{Code, ReservationId, Timestamp, unpack_products};
use sale::overload::OverloadLevel;
use std::sync::Arc;

use super::copied_reservations::CopiedReservation;
use super::draw_view::{EntryFacts, EntryStage, render_entry};
use super::home::{self, FoundReservation, OwnedReservation, ReadableReservation, ReservationHome};
use super::receipt_view::{PaidOrder, order_number, render_receipt};
use super::reservation_lookup::ReservationLookup;
use super::reservation_view::{ReservationFacts, WishedTier, render_reservation};
use super::visit_view::VisitStep;
use super::{
    action, card_view, invoice_parts, kept_invoices, linked_order, lost_order, name_parts,
    offered_hold, reservation_lookup,
};
use crate::app::AppState;
use crate::concerts::page::offers;
use crate::concerts::waiting_list_form::takes_list_entries;
use crate::pages::contact_form::ContactDraft;
use crate::pages::frame::{PageRequest, key_in, private_page, query_value, redirect};
use crate::pages::mailbox_wait::MailboxWait;
use crate::pages::order_page::order_page;
use crate::pages::price_form::PriceNotice;
use crate::requests::caller;
use crate::requests::handler_helpers::PathParam;
use crate::requests::hold_link::hold_key_in;
use crate::sessions::order_rights;
use crate::sessions::visitor::{PageVisitor, check_same_site};
use crate::tickets::page::render_sold_tickets;
use crate::tickets::seat_view::SeatsInHall;
use crate::tickets::ticket_view::{TicketAccess, TicketOrder, has_refunded_part, render_tickets};

/// The answer to a form about a reservation that was lost with its region.
pub(crate) enum IfLost {
    /// A redirect to the reservation's page.
    ShowPage,
    /// `409`
    Refuse,
}

/// Answers a form about the visitor's reservation: with `answer` if it is of this region, else
/// with the answer of its home region.
pub(crate) async fn answer_form(
    app: &AppState,
    parts: &Parts,
    text: &str,
    body: &Bytes,
    if_lost: IfLost,
    answer: impl AsyncFnOnce(PageVisitor, OwnedReservation) -> Result<Response, Refusal>,
) -> Result<Response, Refusal> {
    // Other sites cannot know a key, and a request with one neither reads nor sets a cookie.
    if hold_key_in(&parts.uri).is_none() {
        check_same_site(app, &parts.headers)?;
    }
    let visitor = PageVisitor::for_reservation(app, parts)?;
    match find_to_change(app, parts, &visitor, text, body.clone(), if_lost).await? {
        FoundReservation::Here(owned) => answer(visitor, owned).await,
        FoundReservation::Answered(forwarded) => Ok(visitor.remember(forwarded)),
    }
}

/// Finds the visitor's reservation for a form or a subpage, or forwards the request.
pub(crate) async fn find_to_change(
    app: &AppState,
    parts: &Parts,
    visitor: &PageVisitor,
    text: &str,
    body: Bytes,
    if_lost: IfLost,
) -> Result<FoundReservation, Refusal> {
    let (session, token) = (&visitor.session, &visitor.token);
    let key = hold_key_in(&parts.uri);
    let found = match key {
        Some(key) => offered_hold::find(app, parts, text, key, body.clone()),
        None => home::find_or_forward(app, session, token, text, parts, body.clone()),
    };
    match found.await {
        Err(refusal) if refusal.code() == Code::Forbidden && key.is_none() => {
            home::find_granted(app, visitor, text, parts, body).await
        }
        // The reservation was lost with its region, or the key's hold has ended. Its page says so.
        Err(refusal) if refusal.code() == Code::Conflict && matches!(if_lost, IfLost::ShowPage) => {
            let own_page = PageRequest::of(app, parts).link(&format!("/r/{text}"));
            Ok(FoundReservation::Answered(redirect(&own_page)?))
        }
        found => found,
    }
}

/// `GET /r/{reservation}`
pub(crate) async fn show_reservation(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let refusal = match answer_reservation(&app, &parts, text.clone()).await {
        Err(refusal) => refusal,
        answer => return answer,
    };
    match Box::pin(kept_invoices::show_or_refuse(&app, &parts, &text, refusal)).await {
        Err(refusal) => Box::pin(lost_order::show_or_refuse(&app, &parts, &text, refusal)).await,
        answer => answer,
    }
}

async fn answer_reservation(
    app: &Arc<AppState>,
    parts: &Parts,
    text: String,
) -> Result<Response, Refusal> {
    if let Some(answer) = linked_order::answer_link(app, parts, &text).await? {
        return Ok(answer);
    }
    if key_in(&parts.uri).is_some()
        && let Some(answer) = Box::pin(lost_order::show_to_buyer(app, parts, &text)).await?
    {
        return Ok(answer);
    }
    let visitor = PageVisitor::for_reservation(app, parts)?;
    let (session, token) = (&visitor.session, &visitor.token);
    let found: ReadableReservation = match hold_key_in(&parts.uri) {
        Some(key) => offered_hold::find(app, parts, &text, key, Bytes::new()).await?.into(),
        None => match home::find_to_read(app, session, token, &text, parts).await {
            Err(refusal) if refusal.code() == Code::Forbidden => {
                home::find_granted(app, &visitor, &text, parts, Bytes::new()).await?.into()
            }
            found => found?,
        },
    };
    let answer = match found {
        ReadableReservation::Here(owned) => show(app, parts, &visitor, &owned, text).await?,
        ReadableReservation::Copied(CopiedReservation(tickets)) => {
            let html = Box::pin(render_sold_tickets(app, parts, &tickets)).await?;
            order_page(app, parts, html, tickets.iter().any(|ticket| ticket.seat.is_some()))
        }
        ReadableReservation::Answered(answer) => answer,
    };
    Ok(visitor.remember(answer))
}

/// The page to which the answer to a form redirects, if that is a reservation of this region.
/// `None` also after a failure: the form has succeeded, so its redirect is the right answer.
pub(crate) async fn show_target(
    app: &Arc<AppState>,
    mut parts: Parts,
    visitor: &PageVisitor,
    location: Option<HeaderValue>,
) -> Option<Response> {
    let location = location?;
    parts.uri = location.to_str().ok()?.parse().ok()?;
    let text = parts.uri.path().strip_prefix("/r/")?;
    let found = home::find_reservation(app, &visitor.session, text).await.ok()?;
    let ReservationHome::ThisRegion(owned) = found else { return None };

    let mut page = show(app, &parts, visitor, &owned, text.to_owned()).await.ok()?;
    page.headers_mut().insert(CONTENT_LOCATION, location);
    Some(page)
}

async fn show(
    app: &Arc<AppState>,
    parts: &Parts,
    visitor: &PageVisitor,
    owned: &OwnedReservation,
    text: String,
) -> Result<Response, Refusal> {
    let OwnedReservation { id, view } = owned;
    if caller::is_from_peer(parts) {
        // The form before this page may have been forwarded to another node.
        app.status_reader.invalidate(view.concert_id(), id.entry);
    }
    let lookup = offered_hold::look_up(app, parts, owned).await?;
    let is_paid = matches!(lookup.status(), ReservationStatus::Sold | ReservationStatus::Refunded);
    if is_paid && hold_key_in(&parts.uri).is_some() {
        return Box::pin(offered_hold::redirect_to_order(app, parts, owned, &text)).await;
    }
    let billing = invoice_parts::load_billing_fields(app, parts, owned, lookup.status()).await?;
    let names = name_parts::load(app, parts, owned, lookup.status()).await?;
    let has_contact = lookup.has_contact() || names.as_ref().is_some_and(|it| it.has_address);
    let mut page = PageRequest::of(app, parts).with_known_contact(has_contact);
    // A buyer who has stayed since the form has its answer, and needs no query.
    let is_reopened = query_value(parts, "contact").is_none();
    if has_contact && is_reopened && lookup.status() == ReservationStatus::Held {
        let contact = ContactKey::of(view.concert_id(), id);
        page.mailbox_wait = Box::pin(MailboxWait::find(app, contact)).await?;
    }
    let is_buyer = visitor.is_buyer(app, id);
    let page = if is_buyer { page } else { page.without_contact_form() };
    let page = page.with_billing(billing.as_ref());
    let overload = app.note_overload();
    let reservation = reservation_lookup::show_at_level(app, view, id, text, &lookup, overload);
    let now_ms = app.catalog.now_ms();
    let (now, language) = (Timestamp::from_ms(now_ms), &page.language().tag);
    let concert = view.whole_concert(now_ms).translated(language);
    let translation = concert.translations.of(language);
    let reservation = translation.reservation(reservation);
    let hall = SeatsInHall::new(view.seat_map(), lookup.seats());
    let state = Box::pin(order_state::load(&app.db, &reservation.refunded_tickets)).await?;
    let html = if reservation.status != ReservationStatus::Sold {
        let products = Vec::from_iter(unpack_products(&id.tiers).filter_map(|no| {
            let sold = view.products().get(view.parts().concert.definition.sold_as(no))?;
            let tier = concert.product(sold.body.tier.as_str())?;
            let need = if id.any_quantity { 1 } else { u64::from(id.quantity) };
            let is_limited = sold.number != no
                && !sold.pools.iter().any(|&it| view.is_sold_out_for(&[it], need));
            let has_enough = view.free_tickets(no) >= need;
            Some((tier, view.product_stock(no).last_served_arrival_ms, is_limited, has_enough))
        }));
        let wished = products.iter().map(|(tier, served_ms, is_limited, has_enough)| WishedTier {
            tier,
            has_enough: *has_enough,
            is_limited_by_code: *is_limited,
            served_until: (*served_ms > 0).then(|| Timestamp::from_ms(*served_ms)),
        });
        let of_offer = offered_hold::find_price_notice(app, owned, &reservation, page.language());
        let of_offer = Box::pin(of_offer).await?;
        let facts = ReservationFacts {
            wished: wished.collect(),
            any_quantity: id.any_quantity,
            hall,
            order_number: order_number(id),
            state,
            joined_at: Timestamp::from_ms(id.arrival_ms),
            progress: lookup.progress_link(view, id, &reservation),
            card_charge: lookup.card_charge(),
            takes_code: lookup.hold_prices(view).is_some_and(|hold| hold.takes_code()),
            names: names.map(|it| name_parts::fields(parts, &page, &it, &reservation, is_buyer)),
            may_change_seats: lookup.may_change_seats(view, now_ms),
            has_final_seats: lookup.has_final_seats(view, now_ms),
            price_notice: parts.extensions.get().or(of_offer.as_ref()),
            is_back_from_payment: query_value(parts, "from").is_some_and(|page| page == "payment"),
            visit_step: VisitStep::named(query_value(parts, "visit").as_deref()),
            list_status: match is_buyer && takes_list_entries(&page, &concert) {
                true => Box::pin(find_list_status(app, owned, &reservation)).await,
                false => None,
            },
            other_concerts: match reservation.status.is_final() {
                true => Box::pin(offers(app, &page, &concert)).await,
                false => Vec::new(),
            },
            concert: &concert,
            reservation: &reservation,
            now,
        };
        let is_deferred = matches!(lookup, ReservationLookup::Deferred { .. });
        match EntryStage::of(&facts, is_deferred) {
            Some(stage) => Box::pin(show_entry(app, &page, owned, &facts, stage)).await?,
            None => render_reservation(&page, facts)?,
        }
    } else if !is_buyer {
        // The order may be one of the box office, which only its tickets show.
        return Box::pin(linked_order::show_tickets(app, parts, &page, &reservation)).await;
    } else {
        let tickets = Box::pin(load_tickets(app, visitor, &reservation.tickets)).await?;
        let state = match has_refunded_part(tickets.iter().map(|ticket| &ticket.line)) {
            true => Box::pin(order_state::load(&app.db, &reservation.tickets)).await?,
            false => state,
        };
        let order = TicketOrder {
            concert: &concert,
            reservation: &reservation.reservation,
            tickets: translation.tickets(tickets),
            state,
            hall,
            first_number: 1,
            quantity: reservation.quantity,
            amount: reservation.amount,
            guest: None,
            access: TicketAccess::Changeable,
            sold_at: lookup.changed_at().unwrap_or(now),
            mail: match app.mailer.is_some() {
                true => Box::pin(ticket_mail::load(&app.db, view.concert_id(), id)).await?,
                false => None,
            },
        };
        render_tickets(&page, &order, now)?
    };
    Ok(order_page(app, parts, html, !reservation.seats.is_empty()))
}

/// The state of a loser's entry. The queue's page does without it, to save a query for each poll.
/// Under overload and after a failure the page offers the list anyway, which does no harm.
async fn find_list_status(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    reservation: &Reservation,
) -> Option<WaitingListStatus> {
    let is_loser = reservation.reason == Some(ReservationReason::SoldOut);
    if !is_loser || app.admission.overload_level() != OverloadLevel::Normal {
        return None;
    }
    Some(app.list_writer.find_of_user(view.concert_id(), id.user).await.ok()??.status)
}

/// Renders a join for a concert with a draw, in a state that other concerts do not have.
async fn show_entry(
    app: &AppState,
    page: &PageRequest<'_>,
    owned: &OwnedReservation,
    facts: &ReservationFacts<'_>,
    stage: EntryStage,
) -> Result<String, Refusal> {
    let (OwnedReservation { id, view }, db, region) = (owned, &app.db, &app.config.region);
    let draw = facts.concert.draw.as_ref().ok_or_else(|| Refusal::not_found("draw"))?;
    let card = if draw.save_card && stage == EntryStage::Entered {
        let _permit = app.draws.wait_to_read_entries().await?;
        let lacks_names = facts.names.as_ref().is_some_and(|names| !names.is_complete);
        card_view::load(app, page, owned, lacks_names).await?
    } else {
        None
    };
    let receipt = match card.is_none() && stage.needs_receipt(draw) {
        true => app.draws.receipt(db, &view.parts().concert, id).await?,
        false => None,
    };
    let status = match &receipt {
        Some(receipt) => Some(app.draws.status_since(db, region, &draw.name, receipt.state).await?),
        // The waiting room lacks only the seals without it.
        None => app.draws.status(db, region, &draw.name).await.ok(),
    };
    let (status, card, receipt) = (status.as_deref(), card.as_ref(), receipt.as_ref());
    render_entry(page, facts, &EntryFacts { stage, id, draw, status, card, receipt })
}

/// A visitor's reservation in this region, for the pages below its own.
pub(crate) struct VisitedReservation {
    id: ReservationId,
    pub(crate) concert: Concert,
    pub(crate) reservation: Reservation,
    changed_at: Option<Timestamp>,
    pub(crate) now: Timestamp,
}

/// Renders a reservation's subpage. Redirects to the reservation if `render` returns `None`.
pub(crate) async fn show_subpage(
    app: &Arc<AppState>,
    parts: &Parts,
    text: String,
    render: impl AsyncFnOnce(&PageVisitor, VisitedReservation) -> Result<Option<String>, Refusal>,
) -> Result<Response, Refusal> {
    let visitor = PageVisitor::for_reservation(app, parts)?;
    let OwnedReservation { id, view } =
        match find_to_change(app, parts, &visitor, &text, Bytes::new(), IfLost::ShowPage).await? {
            FoundReservation::Here(owned) => owned,
            FoundReservation::Answered(answer) => return Ok(visitor.remember(answer)),
        };
    let own_page = PageRequest::of(app, parts).link(&format!("/r/{text}"));
    let lookup = reservation_lookup::look_up(app, &view, &id).await?;
    let now_ms = app.catalog.now_ms();
    let language = &PageRequest::of(app, parts).language().tag;
    let translation = view.parts().concert.definition.translations.of(language);
    let visited = VisitedReservation {
        concert: view.whole_concert(now_ms).translated(language),
        reservation: translation
            .reservation(reservation_lookup::show(app, &view, &id, text, &lookup)),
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
pub(crate) async fn show_receipt(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    match answer_receipt(&app, &parts, text.clone()).await {
        Err(refusal) => Box::pin(kept_invoices::show_or_refuse(&app, &parts, &text, refusal)).await,
        answer => answer,
    }
}

async fn answer_receipt(
    app: &Arc<AppState>,
    parts: &Parts,
    text: String,
) -> Result<Response, Refusal> {
    if let Some(answer) = invoice_parts::answer_linked_receipt(app, parts, &text).await? {
        return Ok(answer);
    }
    show_subpage(app, parts, text, async |_, visited| {
        let VisitedReservation { id, concert, reservation, changed_at, now } = &visited;
        if !matches!(reservation.status, ReservationStatus::Sold | ReservationStatus::Refunded) {
            return Ok(None);
        }
        let state = order_state::load(&app.db, &reservation.tickets).await?;
        let order =
            PaidOrder { id, state, concert, reservation, changed_at: changed_at.unwrap_or(*now) };
        let invoices = invoice_parts::load_invoices(app, id, reservation).await?;
        render_receipt(&PageRequest::of(app, parts), &order, &invoices, *now).map(Some)
    })
    .await
}

pub(crate) async fn load_tickets(
    app: &AppState,
    visitor: &PageVisitor,
    ids: &[uuid::Uuid],
) -> Result<Vec<Ticket>, Refusal> {
    let tickets = ids.iter().map(|ticket| load_ticket(app, visitor, *ticket));
    futures::future::try_join_all(tickets).await
}

async fn load_ticket(
    app: &AppState,
    visitor: &PageVisitor,
    id: uuid::Uuid,
) -> Result<Ticket, Refusal> {
    let sold = order_rights::find_bought_ticket(app, &visitor.session, id).await?;
    Ok(app.tickets.show(&sold).await?)
}

/// `POST /r/{reservation}/cancel`: leaves the queue, or gives held tickets back.
pub(crate) async fn cancel(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    change(&app, &parts, text, action::cancel_owned, Bytes::new()).await
}

/// Changes the visitor's reservation, then shows its page.
pub(crate) async fn change(
    app: &Arc<AppState>,
    parts: &Parts,
    text: String,
    action: impl AsyncFnOnce(&AppState, &OwnedReservation, String) -> Result<Reservation, Refusal>,
    body: Bytes,
) -> Result<Response, Refusal> {
    answer_form(app, parts, &text, &body, IfLost::ShowPage, async |visitor, owned| {
        let own_page = PageRequest::of(app, parts).link(&format!("/r/{text}"));
        let draft = ContactDraft::read(&body)?;
        match action(app, &owned, text.clone()).await {
            Ok(_) => {}
            // It has ended or was paid in the meantime: the reservation's page says so.
            Err(refusal) if refusal.code() == Code::Conflict => {}
            Err(refusal) => return Err(refusal),
        }
        if draft.has_text() {
            return show_draft(app, parts, &visitor, &owned, text.clone(), draft).await;
        }
        Ok(visitor.remember(redirect(&own_page)?))
    })
    .await
}

/// Answers a form with the reservation's page, whose fields keep what was typed.
pub(crate) async fn show_draft(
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

/// Answers a hold's form with its page, if there is a notice about the prices or typed text to
/// keep.
pub(crate) async fn show_form_again(
    app: &Arc<AppState>,
    parts: &Parts,
    visitor: &PageVisitor,
    owned: &OwnedReservation,
    text: &str,
    body: &[u8],
    notice: Option<PriceNotice>,
) -> Result<Option<Response>, Refusal> {
    let draft = Some(ContactDraft::read(body)?).filter(ContactDraft::has_text);
    if draft.is_none() && notice.is_none() {
        return Ok(None);
    }
    let own_page = PageRequest::of(app, parts).link(&format!("/r/{text}"));
    let mut parts = parts.clone();
    parts.uri = own_page.parse().map_err(Refusal::internal)?;
    if let Some(draft) = draft {
        parts.extensions.insert(draft);
    }
    if let Some(notice) = notice {
        parts.extensions.insert(notice);
    }
    Ok(Some(visitor.remember(show(app, &parts, visitor, owned, text.to_owned()).await?)))
}

/// `GET …/pay` and the like, after a reload of an error page.
pub(crate) async fn back(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let text: String = url::form_urlencoded::byte_serialize(text.as_bytes()).collect();
    redirect(&PageRequest::of(&app, &parts).link(&format!("/r/{text}")))
}
