//! `/tickets/{ticket}`: one ticket of an order.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use common::http::{NO_STORE, Refusal};
use documents::order_state::OrderState;
use documents::wallet::TicketFormat;
use http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE};
use http::request::Parts;
use orders::history::order_state;
use orders::notifications::sql::contact::load_guest_name;
use orders::tickets::TicketError;
use region_api::keys::ConcertHasher;
use region_api::order_link::OrderKey;
use region_api::wire::{PaidBy, SoldTicket, TicketStatus};
use region_api::{Code, Money, Session, Timestamp};
use std::sync::Arc;
use uuid::Uuid;

use super::action;
use super::printed_ticket::load_printed_ticket;
use super::seat_view::SeatsInHall;
use super::ticket_view::{TicketAccess, TicketOrder, has_refunded_part, render_tickets};
use crate::app::AppState;
use crate::concerts::lookup;
use crate::pages::frame::{PageRequest, key_in, page_headers, query_value};
use crate::pages::order_page::order_page;
use crate::requests::handler_helpers::PathParam;
use crate::sessions::order_rights;
use crate::sessions::visitor::PageVisitor;

/// A browser keeps a ticket for a day, so that it can be shown at a door without reception.
const TICKET_CACHING: &str = "private, max-age=86400";

/// `GET /tickets/{ticket}`; with a suffix such as `.pdf`, as a file or pass. With `?key=…` from the
/// mail to a new owner, it needs no session.
pub(crate) async fn show_ticket(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let visitor = match key_in(&parts.uri) {
        Some(_) => PageVisitor::of(&app, &parts.headers),
        None => Some(PageVisitor::known(&app, &parts.headers)?),
    };
    let (number, format) = TicketFormat::split(&name);
    let number: Uuid = number.parse().map_err(|_| Refusal::not_found("ticket"))?;
    let mut here = Err(TicketError::NotOwner.into());
    if let Some(visitor) = &visitor {
        here = show_own_ticket(&app, &parts, &visitor.session, number, format).await;
    }
    if here.as_ref().is_err_and(|refusal| refusal.code() == Code::Forbidden)
        && let Some(key) = key_in(&parts.uri)
    {
        here = Box::pin(show_to_new_owner(&app, &parts, number, key)).await;
    }

    let token = visitor.as_ref().map(|visitor| visitor.token.as_str());
    let answer = action::or_elsewhere(&app, &parts, token, here).await?;
    Ok(match visitor {
        Some(visitor) => visitor.remember(answer),
        None => answer,
    })
}

/// Shows a ticket of this region, or the copy of one of a lost region.
async fn show_own_ticket(
    app: &AppState,
    parts: &Parts,
    session: &Session,
    number: Uuid,
    format: Option<TicketFormat>,
) -> Result<Response, Refusal> {
    let sold = [order_rights::find_ticket(app, session, number).await?];
    // The new owner may open the link in the buyer's browser.
    if sold[0].is_given_away() && key_in(&parts.uri).is_some() {
        return Err(TicketError::NotOwner.into());
    }
    if let Some(format) = format {
        return ticket_file(app, &PageRequest::of(app, parts), &sold[0], format).await;
    }

    // Before the rendering, so that no page from just before the code's time is kept.
    let view = lookup::find_concert(app, sold[0].concert.as_str()).await?;
    let has_code = view.code_from(&sold[0], app.catalog.now_ms()).is_none();
    let html = render_sold_tickets(app, parts, &sold).await?;
    Ok((page_headers(app, if has_code { TICKET_CACHING } else { NO_STORE }), html).into_response())
}

/// The same for the key of its present owner's link.
async fn show_to_new_owner(
    app: &AppState,
    parts: &Parts,
    number: Uuid,
    key: OrderKey,
) -> Result<Response, Refusal> {
    let sold = app.tickets.find(number, |_| true).await?;
    let view = lookup::find_concert(app, sold.concert.as_str()).await?;
    let expected = ConcertHasher::new(&app.keys.load(), view.parts().concert.hash_key)
        .map(|hasher| sold.owner_key(&hasher))
        .map_err(Refusal::internal)?;
    if !expected.is_some_and(|expected| expected.matches(key)) {
        return Err(TicketError::NotOwner.into());
    }
    let (request, tickets) = (PageRequest::of(app, parts), vec![sold.without_order()]);
    let request = request.for_order_link();
    show_linked_tickets(app, parts, &request, tickets, TicketAccess::ReadOnly).await
}

/// Shows all tickets of a link, or the one in the parameter `ticket`: its number, perhaps with a
/// suffix.
pub(crate) async fn show_linked_tickets(
    app: &AppState,
    parts: &Parts,
    request: &PageRequest<'_>,
    mut tickets: Vec<SoldTicket>,
    access: TicketAccess,
) -> Result<Response, Refusal> {
    let ids = Vec::from_iter(tickets.iter().map(|ticket| ticket.ticket_id));
    if let Some(name) = query_value(parts, "ticket") {
        let (number, format) = TicketFormat::split(&name);
        tickets.retain(|ticket| number.parse() == Ok(ticket.number));
        if let Some((ticket, format)) = tickets.first().zip(format) {
            return ticket_file(app, request, ticket, format).await;
        }
    }

    let mut state = Box::pin(order_state::load_refunds(&app.db, &tickets)).await?;
    let lines = tickets.iter().map(|ticket| &ticket.line);
    if access == TicketAccess::Changeable && has_refunded_part(lines) {
        state.parts = Box::pin(order_state::load(&app.db, &ids)).await?.parts;
    }
    let html = render_order(app, request, &tickets, state, access).await?;
    Ok(order_page(app, parts, html, tickets.iter().any(|ticket| ticket.seat.is_some())))
}

/// Renders tickets of one reservation: all of them, or only one.
pub(crate) async fn render_sold_tickets(
    app: &AppState,
    parts: &Parts,
    sold: &[SoldTicket],
) -> Result<String, Refusal> {
    // The region of a copied reservation is lost, and could not take an address.
    let page = PageRequest::of(app, parts).without_contact_form();
    let state = Box::pin(order_state::load_refunds(&app.db, sold)).await?;
    render_order(app, &page, sold, state, TicketAccess::Changeable).await
}

/// Like [`render_sold_tickets`], for a request that was read already.
async fn render_order(
    app: &AppState,
    page: &PageRequest<'_>,
    sold: &[SoldTicket],
    state: OrderState,
    access: TicketAccess,
) -> Result<String, Refusal> {
    let first = sold.first().ok_or_else(|| Refusal::not_found("ticket"))?;
    let view = lookup::find_concert(app, first.concert.as_str()).await?;
    let now_ms = app.catalog.now_ms();
    let mut concert = view.whole_concert(now_ms).translated(&page.language().tag);
    // The box office takes its tickets back itself, and a guest's are personal.
    concert.refundable &= first.paid_by.is_none();
    concert.transferable &= first.paid_by != Some(PaidBy::Guest);
    let translation = concert.translations.of(&page.language().tag);
    let seats = Vec::from_iter(sold.iter().filter_map(|ticket| ticket.seat));
    let order = TicketOrder {
        concert: &concert,
        reservation: &first.reservation,
        tickets: translation
            .tickets(sold.iter().map(|ticket| view.show_to_holder(ticket, now_ms)).collect()),
        hall: SeatsInHall::new(view.seat_map(), &seats),
        state,
        first_number: first.number.into(),
        quantity: first.quantity,
        amount: Some(Money { amount: first.amount, currency: first.currency }),
        guest: load_guest_name(&app.db, view.concert_id(), first).await?,
        sold_at: first.issued_at,
        mail: None,
        access,
    };
    render_tickets(page, &order, Timestamp::from_ms(now_ms))
}

/// Answers with a ticket as a PDF file, or as a pass for a wallet.
pub(crate) async fn ticket_file(
    app: &AppState,
    page: &PageRequest<'_>,
    sold: &SoldTicket,
    format: TicketFormat,
) -> Result<Response, Refusal> {
    let view = lookup::find_concert(app, sold.concert.as_str()).await?;
    let state = Box::pin(order_state::load_refunds(&app.db, std::slice::from_ref(sold))).await?;
    let pdf = load_printed_ticket(app, &view, &page.language().tag, sold).await?;
    if let Some(at) = view.code_from(sold, app.catalog.now_ms())
        && pdf.tickets[0].status == TicketStatus::Valid
    {
        return super::wallet::refuse_without_code(app, page, &pdf, at);
    }
    if format != TicketFormat::Pdf {
        let pdf = pdf.translated();
        return Box::pin(super::wallet::send_pass(app, page, sold, &pdf, &state, format)).await;
    }
    let (name, number) = (&sold.concert, sold.number);
    let disposition = format!("inline; filename=\"{name}-{number}.pdf\"");
    let headers = [
        (CONTENT_TYPE, "application/pdf"),
        (CONTENT_DISPOSITION, disposition.as_str()),
        (CACHE_CONTROL, TICKET_CACHING),
    ];
    Ok((headers, pdf.render_with(state).await.map_err(Refusal::internal)?).into_response())
}
