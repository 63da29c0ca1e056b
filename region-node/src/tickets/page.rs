//! `/tickets/{ticket}`: one ticket of an order.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use common::http::Refusal;
use documents::order_state::OrderState;
use documents::wallet::TicketFormat;
use http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE};
use http::request::Parts;
use orders::history::order_state;
use orders::notifications::sql::contact::load_guest_name;
use region_api::wire::{PaidBy, SoldTicket};
use region_api::{Money, Session, Timestamp};
use std::sync::Arc;
use uuid::Uuid;

use super::action;
use super::printed_ticket::load_printed_ticket;
use super::seat_view::SeatsInHall;
use super::ticket_view::{TicketOrder, render_tickets};
use crate::app::AppState;
use crate::concerts::lookup;
use crate::pages::frame::{PageRequest, page_headers};
use crate::requests::handler_helpers::PathParam;
use crate::sessions::order_rights;
use crate::sessions::visitor::PageVisitor;

/// A browser keeps a ticket for a day, so that it can be shown at a door without reception.
const TICKET_CACHING: &str = "private, max-age=86400";

/// `GET /tickets/{ticket}`; with a suffix such as `.pdf`, as a file or pass.
pub(crate) async fn show_ticket(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let visitor = PageVisitor::known(&app, &parts.headers)?;
    let (number, format) = TicketFormat::split(&name);
    let number: Uuid = number.parse().map_err(|_| Refusal::not_found("ticket"))?;
    let here = show_own_ticket(&app, &parts, &visitor.session, number, format).await;
    let answer = action::or_elsewhere(&app, &parts, &visitor.token, here).await?;
    Ok(visitor.remember(answer))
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
    if let Some(format) = format {
        return ticket_file(app, &PageRequest::of(app, parts), &sold[0], format).await;
    }
    let html = render_sold_tickets(app, parts, &sold).await?;
    Ok((page_headers(app, TICKET_CACHING), html).into_response())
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
    render_order(app, &page, sold, state).await
}

/// Like [`render_sold_tickets`], for a request that was read already.
pub(crate) async fn render_order(
    app: &AppState,
    page: &PageRequest<'_>,
    sold: &[SoldTicket],
    state: OrderState,
) -> Result<String, Refusal> {
    let first = sold.first().ok_or_else(|| Refusal::not_found("ticket"))?;
    let view = lookup::find_concert(app, first.concert.as_str()).await?;
    let mut concert = view.whole_concert(app.catalog.now_ms()).translated(&page.language().tag);
    // The box office takes its tickets back itself, and a guest's are personal.
    concert.refundable &= first.paid_by.is_none();
    concert.transferable &= first.paid_by != Some(PaidBy::Guest);
    let translation = concert.translations.of(&page.language().tag);
    let seats = Vec::from_iter(sold.iter().filter_map(|ticket| ticket.seat));
    let order = TicketOrder {
        concert: &concert,
        reservation: &first.reservation,
        tickets: translation.tickets(sold.iter().map(|ticket| view.show_ticket(ticket)).collect()),
        hall: SeatsInHall::new(view.seat_map(), &seats),
        state,
        first_number: first.number.into(),
        quantity: first.quantity,
        amount: Some(Money { amount: first.amount, currency: first.currency }),
        guest: load_guest_name(&app.db, view.concert_id(), first).await?,
        sold_at: first.issued_at,
        mail: None,
    };
    render_tickets(page, &order, Timestamp::from_ms(app.catalog.now_ms()))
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
