//! `/r/{reservation}/refund`: the buyer chooses tickets to return, and confirms.

use askama::Template;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::HtmlText;
use documents::ticket_pdf::ticket_price;
use http::request::Parts;
use orders::payments::refunds::returns::has_returnable;
use region_api::wire::{Concert, Reservation, Ticket, TicketStatus};
use region_api::{Code, Timestamp};
use std::sync::Arc;
use uuid::Uuid;

use super::action;
use crate::app::AppState;
use crate::concerts::concert_view::ConcertFacts;
use crate::pages::frame::{PageFrame, PageRequest, query_value, redirect, render};
use crate::requests::handler_helpers::PathParam;
use crate::reservation::page::{
    IfLost, VisitedReservation, answer_form, load_tickets, show_subpage,
};

struct TicketChoice {
    id: Uuid,
    number: HtmlText,
}

#[derive(Template)]
#[template(path = "refund.html")]
struct RefundPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    tickets: Vec<TicketChoice>,
    price: HtmlText,
    is_none_chosen: bool,
    address: String,
    back: String,
}

/// `GET /r/{reservation}/refund`. Leads to the reservation's page if nothing can be returned.
pub(crate) async fn show_form(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    show_subpage(&app, &parts, text, async |visitor, visited| {
        let VisitedReservation { concert, reservation, now, .. } = visited;
        let tickets = load_tickets(&app, visitor, &reservation.tickets).await?;
        if !has_returnable(&concert, &tickets, now) {
            return Ok(None);
        }
        let is_none_chosen = query_value(&parts, "chosen").is_some_and(|chosen| chosen == "none");
        let page = PageRequest::of(&app, &parts);
        render_form(&page, &concert, &reservation, &tickets, is_none_chosen, now).map(Some)
    })
    .await
}

fn render_form(
    request: &PageRequest<'_>,
    concert: &Concert,
    reservation: &Reservation,
    tickets: &[Ticket],
    is_none_chosen: bool,
    now: Timestamp,
) -> Result<String, Refusal> {
    let (language, quantity) = (request.language(), reservation.quantity);
    let choice = |(ticket, number): (&Ticket, usize)| TicketChoice {
        id: ticket.ticket,
        number: language
            .fill("ticket-of", [("number", number.into()), ("quantity", quantity.into())]),
    };
    let valid = tickets.iter().zip(1..).filter(|(ticket, _)| ticket.status == TicketStatus::Valid);
    let price = match reservation.amount.filter(|total| total.amount > 0) {
        Some(total) => {
            let each = ticket_price(total, quantity);
            language.fill("refund-price", [("price", language.money(each).into())])
        }
        None => language.say("refund-free"),
    };
    let path = format!("/r/{}", reservation.reservation);
    render(&RefundPage {
        page: PageFrame::new(request, language.say("refund"), &concert.title, "sold", now),
        concert: ConcertFacts::new(request, concert),
        tickets: valid.map(choice).collect(),
        price,
        is_none_chosen,
        address: request.link(&format!("{path}/refund")),
        back: request.link(&path),
    })
}

/// `POST /r/{reservation}/refund`
pub(crate) async fn refund(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    answer_form(&app, &parts, &text, &body, IfLost::Refuse, async |visitor, owned| {
        let (page, path) = (PageRequest::of(&app, &parts), format!("/r/{text}"));
        let fields = url::form_urlencoded::parse(&body).filter(|(name, _)| name == "ticket");
        let tickets: Vec<Uuid> = fields.filter_map(|(_, id)| id.parse().ok()).collect();
        if tickets.is_empty() {
            let form = page.link_with(&format!("{path}/refund"), "chosen=none");
            return Ok(visitor.remember(redirect(&form)?));
        }
        match action::refund_owned(&app, &owned, text.clone(), &tickets).await {
            // A ticket was used in the meantime, or the concert has begun: the tickets' page
            // shows it.
            Err(refusal) if refusal.code() != Code::Conflict => Err(refusal),
            _ => Ok(visitor.remember(redirect(&page.link(&path))?)),
        }
    })
    .await
}
