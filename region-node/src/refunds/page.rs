//! `/r/{reservation}/refund`: the buyer chooses tickets to return, and confirms.

use askama::Template;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use documents::seat_texts::SeatTexts;
use documents::texts::HtmlText;
use http::request::Parts;
use orders::history::order_state;
use orders::payments::refunds::returns::has_returnable;
use orders::prices::offer::takes_last_full_price;
use region_api::wire::{Concert, Reservation, Ticket};
use region_api::{Code, Timestamp};
use std::sync::Arc;
use uuid::Uuid;

use super::{action, demand};
use crate::app::AppState;
use crate::concerts::concert_view::ConcertFacts;
use crate::pages::frame::{PageFrame, PageRequest, query_value, redirect, render};
use crate::requests::handler_helpers::PathParam;
use crate::reservation::page::{
    IfLost, VisitedReservation, answer_form, load_tickets, show_subpage,
};
use crate::reservation::reservation_lookup;
use crate::tickets::return_rules::UnrefundedTickets;

struct TicketChoice {
    id: Uuid,
    number: HtmlText,
    seat: Option<HtmlText>,
    /// Its category and price, if the order has categories.
    price: Option<HtmlText>,
}

#[derive(Template)]
#[template(path = "refund.html")]
struct RefundPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    tickets: Vec<TicketChoice>,
    price: HtmlText,
    credit: Option<HtmlText>,
    must_keep_one: bool,
    problem: Option<HtmlText>,
    address: String,
    back: String,
}

/// In place of the form, while no ticket can be returned.
#[derive(Template)]
#[template(path = "refund-refused.html")]
struct RefusedReturnPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    why: HtmlText,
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
        let left = unrefunded(&reservation, &tickets);
        let problem = match query_value(&parts, "chosen").as_deref() {
            Some("none") => Some("refund-none"),
            Some("alone") if left.must_keep_one() => Some("refund-keep-one"),
            Some("alone") => Some("refund-not-alone"),
            Some("unwanted") => Some("refund-seats-unwanted"),
            _ => None,
        };
        let page = PageRequest::of(&app, &parts).about(&concert);
        let refuse = |heading: &str, why: &str| {
            let heading = page.language().say(heading);
            render(&RefusedReturnPage {
                page: PageFrame::new(&page, heading, &concert.title, "sold", now),
                concert: ConcertFacts::of_ticket(&page, &concert, reservation.tier.as_ref()),
                why: page.language().say(why),
                back: page.link(&format!("/r/{}", reservation.reservation)),
            })
        };
        if is_of_box_office(&app, &reservation).await? {
            return refuse("refund", "access-box-office").map(Some);
        }
        if !left.can_return_any() {
            return refuse("refund-impossible", "refund-keep-one").map(Some);
        }
        if !demand::is_wanted(&app, &reservation, &reservation.tickets).await? {
            return refuse("refund-unwanted", "refund-unwanted-why").map(Some);
        }
        let state = order_state::load(&app.db, &reservation.tickets).await?;
        let credit = state.describe_credit(page.language());
        let tickets = concert.translations.of(&page.language().tag).tickets(tickets);
        render_form(&page, &concert, &reservation, &tickets, credit, problem, now).map(Some)
    })
    .await
}

/// Whether staff have issued the order. Only they can pay its money back.
async fn is_of_box_office(app: &AppState, order: &Reservation) -> Result<bool, Refusal> {
    let Some(&ticket) = order.tickets.first() else { return Ok(false) };
    Ok(app.tickets.find(ticket, |_| true).await?.paid_by.is_some())
}

fn unrefunded<'a>(order: &Reservation, tickets: &'a [Ticket]) -> UnrefundedTickets<'a> {
    let left = tickets.iter().filter(|it| !order.refunded_tickets.contains(&it.ticket));
    UnrefundedTickets(left.collect())
}

fn render_form(
    request: &PageRequest<'_>,
    concert: &Concert,
    reservation: &Reservation,
    tickets: &[Ticket],
    credit: Option<HtmlText>,
    problem: Option<&str>,
    now: Timestamp,
) -> Result<String, Refusal> {
    let (language, quantity) = (request.language(), reservation.quantity);
    let has_categories = reservation.lines.iter().any(|line| line.category.is_some());
    let choice = |(ticket, number): (&Ticket, usize)| TicketChoice {
        id: ticket.ticket,
        number: language
            .fill("ticket-of", [("number", number.into()), ("quantity", quantity.into())]),
        seat: SeatTexts::new(language, &ticket.seat).map(|seat| seat.names),
        price: reservation.ticket_price(number - 1).filter(|_| has_categories).map(|price| {
            let title = ticket.line.as_ref().and_then(|line| line.title.as_ref());
            let title = title.map_or_else(|| language.say("price-full").into(), Into::into);
            language
                .fill("price-named", [("title", title), ("price", language.money(price).into())])
        }),
    };
    let left = unrefunded(reservation, tickets);
    let offered = tickets.iter().zip(1..).filter(|(ticket, _)| left.can_return(ticket));
    let is_paid = reservation.amount.is_some_and(|total| total.amount > 0);
    let price = match reservation.ticket_price(0).filter(|_| is_paid) {
        Some(_) if has_categories => language.say("refund-own-prices"),
        Some(each) => language.fill("refund-price", [("price", language.money(each).into())]),
        None => language.say("refund-free"),
    };
    let path = format!("/r/{}", reservation.reservation);
    render(&RefundPage {
        page: PageFrame::new(request, language.say("refund"), &concert.title, "sold", now),
        concert: ConcertFacts::of_ticket(request, concert, reservation.tier.as_ref()),
        tickets: offered.map(choice).collect(),
        must_keep_one: left.must_keep_one(),
        price,
        credit,
        problem: problem.map(|id| language.say(id)),
        address: request.link(&format!("{path}/refund")),
        back: request.link(&path),
    })
}

/// The option of the form's address that says what is wrong with the choice of `returned`.
fn find_problem(order: &Reservation, returned: &[Uuid]) -> Option<&'static str> {
    if returned.is_empty() {
        return Some("chosen=none");
    }
    let all = order.lines.iter().zip(&order.tickets);
    let left = all.filter(|(_, ticket)| !order.refunded_tickets.contains(ticket));
    let left = left.map(|(line, ticket)| (line, returned.contains(ticket)));
    takes_last_full_price(left).then_some("chosen=alone")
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
        let lookup = reservation_lookup::look_up_uncached(&app, &owned.view, &owned.id).await?;
        let order = reservation_lookup::show(&app, &owned.view, &owned.id, text.clone(), &lookup);
        // Such an order has no buyer with a session.
        if !visitor.is_buyer(&app, &owned.id) && is_of_box_office(&app, &order).await? {
            return Ok(visitor.remember(redirect(&page.own_link())?));
        }
        if let Some(option) = find_problem(&order, &tickets) {
            let form = page.link_with(&format!("{path}/refund"), option);
            return Ok(visitor.remember(redirect(&form)?));
        }
        match action::refund_owned(&app, &owned, text.clone(), &tickets).await {
            // A ticket was used in the meantime, or the concert has begun: the tickets' page
            // shows it.
            Err(refusal) if refusal.code() != Code::Conflict => Err(refusal),
            // The form's page says if nobody waits any more.
            Err(_) if owned.view.parts().concert.definition.refundable_if_wanted => {
                let form = format!("{path}/refund");
                let is_partly_wanted = demand::is_wanted(&app, &order, &order.tickets).await?
                    && !demand::is_wanted(&app, &order, &tickets).await?;
                Ok(visitor.remember(redirect(&match is_partly_wanted {
                    true => page.link_with(&form, "chosen=unwanted"),
                    false => page.link(&form),
                })?))
            }
            _ => Ok(visitor.remember(redirect(&page.link(&path))?)),
        }
    })
    .await
}
