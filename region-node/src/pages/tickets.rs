//! `/tickets/{ticket}`: one ticket of an order.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use common::http::Refusal;
use http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE};
use http::request::Parts;
use region_api::wire::SoldTicket;
use region_api::{Money, Session, Timestamp};
use std::sync::Arc;
use uuid::Uuid;

use super::frame::{PageRequest, page_headers};
use super::ticket_pdf::TicketPdf;
use super::ticket_view::{TicketOrder, render_tickets};
use super::visitor::PageVisitor;
use crate::app::AppState;
use crate::http::PathParam;
use crate::http::{concerts, tickets};

/// A browser keeps a ticket for a day, so that it can be shown at a door without reception.
const TICKET_CACHING: &str = "private, max-age=86400";

/// `GET /tickets/{ticket}`; with the suffix `.pdf`, as a file.
pub(super) async fn show_ticket(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let visitor = PageVisitor::known(&app, &parts.headers)?;
    let (number, as_file) = match name.strip_suffix(".pdf") {
        Some(number) => (number, true),
        None => (name.as_str(), false),
    };
    let number: Uuid = number.parse().map_err(|_| Refusal::not_found("ticket"))?;
    let here = show_own_ticket(&app, &parts, &visitor.session, number, as_file).await;
    let answer = tickets::or_elsewhere(&app, &parts, &visitor.token, here).await?;
    Ok(visitor.remember(answer))
}

/// Shows a ticket of this region, or the copy of one of a lost region.
async fn show_own_ticket(
    app: &AppState,
    parts: &Parts,
    session: &Session,
    number: Uuid,
    as_file: bool,
) -> Result<Response, Refusal> {
    let is_owner = |hash| session.owns(&app.keys.load(), hash);
    let sold = [app.tickets.find(number, is_owner).await?];
    if as_file {
        let page = PageRequest::of(app, parts);
        return with_order(app, &sold, |order| ticket_file(app, &page, order)).await;
    }
    let html = render_sold_tickets(app, parts, &sold).await?;
    Ok((page_headers(app, TICKET_CACHING), html).into_response())
}

/// Renders tickets of one reservation: all of them, or only one.
pub(super) async fn render_sold_tickets(
    app: &AppState,
    parts: &Parts,
    sold: &[SoldTicket],
) -> Result<String, Refusal> {
    let now = Timestamp::from_ms(app.catalog.now_ms());
    // The region of a copied reservation is lost, and could not take an address.
    let page = PageRequest::of(app, parts).without_contact_form();
    with_order(app, sold, |order| render_tickets(&page, order, now)).await
}

/// Passes on these tickets of one reservation with what else is shown about them.
async fn with_order<T>(
    app: &AppState,
    sold: &[SoldTicket],
    show: impl FnOnce(&TicketOrder<'_>) -> Result<T, Refusal>,
) -> Result<T, Refusal> {
    let first = sold.first().ok_or_else(|| Refusal::not_found("ticket"))?;
    let concert = concerts::find_concert(app, first.concert.as_str()).await?;
    let concert = concert.concert(app.catalog.now_ms());
    let order = TicketOrder {
        concert: &concert,
        reservation: &first.reservation,
        tickets: sold.iter().map(|ticket| ticket.show()).collect(),
        refunded: sold.iter().filter(|sold| sold.refunded).map(|sold| sold.ticket_id).collect(),
        first_number: first.number.into(),
        quantity: first.quantity,
        amount: Some(Money { amount: first.amount, currency: first.currency }),
        sold_at: first.issued_at,
    };
    show(&order)
}

fn ticket_file(
    app: &AppState,
    page: &PageRequest<'_>,
    order: &TicketOrder<'_>,
) -> Result<Response, Refusal> {
    let pdf = TicketPdf {
        language: &page.language().tag,
        time_zone: app.pages.time_zone(),
        concert: order.concert,
        buyer: None,
        tickets: &order.tickets,
        first_number: order.first_number,
        quantity: order.quantity,
    };
    let (name, number) = (&order.concert.concert, order.first_number);
    let disposition = format!("inline; filename=\"{name}-{number}.pdf\"");
    let headers = [
        (CONTENT_TYPE, "application/pdf"),
        (CONTENT_DISPOSITION, disposition.as_str()),
        (CACHE_CONTROL, TICKET_CACHING),
    ];
    Ok((headers, pdf.render().map_err(Refusal::internal)?).into_response())
}
