//! Operators' `POST /v1/concerts/{concert}/issue`

use axum::Extension;
use axum::extract::{RawQuery, State};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::PageLanguage;
use documents::ticket_pdf::TicketPdf;
use http::StatusCode;
use orders::history::order_state;
use orders::invoices::issued;
use orders::notifications::sql::contact::load_guest_name;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use region_api::wire::{InvoiceKind, IssueReceipt, IssueRequest};
use region_api::{Money, OrderNumber, ReservationId, TicketSeat};
use std::sync::Arc;
use tokio::time::Instant;

use super::action::{self, IssuedOrder};
use crate::app::AppState;
use crate::concerts::lookup::find_concert;
use crate::limits::{ISSUE_INVOICE_WAIT, ISSUE_POLL};
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// Issues tickets, and answers with them as a PDF file, or with a receipt for `?format=json`.
pub(crate) async fn issue_tickets(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    RawQuery(query): RawQuery,
    body: Bytes,
) -> Result<Response, Refusal> {
    let request: IssueRequest = region_api::body::parse(&body)?;
    let language = find_language(request.language.as_deref())?.tag.as_str();
    let view = find_concert(&app, &concert).await?;
    let IssuedOrder { id, tickets } =
        action::issue(&app, view.clone(), &request, language, &operator).await?;

    let first = tickets.first().ok_or_else(|| Refusal::internal("an order has no tickets"))?;
    let (order, amount) =
        (OrderNumber::of(&id), Money { amount: first.amount, currency: first.currency });
    let seats: Vec<_> = tickets.iter().filter_map(|sold| view.seat_of(sold)).collect();
    let seats = TicketSeat::describe_order(&seats);
    if query.is_some_and(|query| query.split('&').any(|part| part == "format=json")) {
        let tickets = tickets.iter().map(|sold| sold.ticket_id).collect();
        let receipt = IssueReceipt { order: order.to_string(), tickets, amount, seats };
        return Ok(json_response(StatusCode::OK, &receipt));
    }

    let stored_name = load_guest_name(&app.db, view.concert_id(), first).await?;
    let invoice = match amount.amount {
        0 => None,
        _ => wait_for_invoice(&app, view.concert_id(), &id).await?,
    };
    let pdf = TicketPdf {
        language: language.to_owned(),
        time_zone: app.pages.time_zone().clone(),
        concert: view.whole_concert(app.catalog.now_ms()),
        seller: app.seller(),
        buyer: stored_name.or(Some(request.name)).filter(|name| !name.is_empty()),
        tickets: tickets.iter().map(|sold| view.show_ticket(sold)).collect(),
        first_number: 1,
        quantity: first.quantity,
        amount,
    };
    let headers = [
        ("content-type", "application/pdf".to_owned()),
        ("content-disposition", format!("attachment; filename=\"{}-{order}.pdf\"", id.concert)),
        (IssueRequest::ORDER_HEADER, order.to_string()),
        (IssueRequest::AMOUNT_HEADER, amount.amount.to_string()),
        (IssueRequest::CURRENCY_HEADER, amount.currency.as_str().to_owned()),
    ];
    let seats = seats.map(|names| {
        [(IssueRequest::SEATS_HEADER, utf8_percent_encode(&names, NON_ALPHANUMERIC).to_string())]
    });
    let invoice = invoice.map(|number| [(IssueRequest::INVOICE_HEADER, number)]);
    let refunds = Box::pin(order_state::load_refunds(&app.db, &tickets)).await?;
    let file = pdf.render_with(refunds).await.map_err(Refusal::internal)?;
    Ok((headers, seats, invoice, file).into_response())
}

/// The number of the order's latest invoice, or the word for one that is still due.
async fn wait_for_invoice(
    app: &AppState,
    concert_id: i32,
    id: &ReservationId,
) -> Result<Option<String>, Refusal> {
    let deadline = Instant::now() + ISSUE_INVOICE_WAIT;
    loop {
        let documents = issued::load(&app.db, concert_id, id).await?;
        let latest = documents.invoices.into_iter().rfind(|it| it.kind == InvoiceKind::Invoice);
        if latest.is_some() || !documents.pending {
            return Ok(latest.map(|invoice| invoice.number));
        }
        if Instant::now() >= deadline {
            return Ok(Some(IssueRequest::INVOICE_PENDING.to_owned()));
        }
        tokio::time::sleep(ISSUE_POLL).await;
    }
}

fn find_language(tag: Option<&str>) -> Result<&'static PageLanguage, Refusal> {
    let all = PageLanguage::all();
    tag.map_or(Some(PageLanguage::shop_default()), PageLanguage::by_tag).ok_or_else(|| {
        let tags: Vec<&str> = all.iter().map(|language| language.tag.as_str()).collect();
        Refusal::invalid("language", format!("must be one of {}", tags.join(", ")))
    })
}
