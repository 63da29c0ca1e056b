//! Content of `/r/{reservation}/receipt`: what was paid for. It has no codes that admit anybody, so
//! that buyers can hand it on.
//!
//! Pure.

use common::http::Refusal;
use documents::texts::HtmlText;
use documents::ticket_pdf::ticket_price;
use region_api::wire::{Concert, Reservation, ReservationStatus};
use region_api::{Money, OrderNumber, ReservationId, Timestamp};

use crate::concerts::concert_view::ConcertFacts;
use crate::pages::frame::{PageFrame, PageRequest, render};
use crate::tickets::ticket_view::explain_refunds;

/// A sold or refunded reservation.
pub(crate) struct PaidOrder<'a> {
    pub(crate) id: &'a ReservationId,
    pub(crate) concert: &'a Concert,
    pub(crate) reservation: &'a Reservation,
    /// Time of the sale or the refund.
    pub(crate) changed_at: Timestamp,
}

#[derive(askama::Template)]
#[template(path = "receipt.html")]
struct ReceiptPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    number: String,
    tier: String,
    price_of_each: HtmlText,
    total: HtmlText,
    paid: HtmlText,
    refunded: Option<HtmlText>,
    back: String,
}

/// Number of an order for people. Support finds the reservation by it.
pub(super) fn order_number(id: &ReservationId) -> String {
    OrderNumber::of(id).to_string()
}

/// The price as it was when the tickets were held, such as "2 × €120.00".
pub(super) fn price_of_each(
    request: &PageRequest<'_>,
    amount: Option<Money>,
    quantity: u16,
) -> HtmlText {
    let Some(total) = amount else { return HtmlText::escape(&quantity.to_string()) };
    let each = ticket_price(total, quantity);
    let quantity = HtmlText::escape(&quantity.to_string());
    HtmlText::joined(&quantity, " × ", &request.language().money(each))
}

/// Renders the receipt.
pub(crate) fn render_receipt(
    request: &PageRequest<'_>,
    order: &PaidOrder<'_>,
    now: Timestamp,
) -> Result<String, Refusal> {
    let (language, reservation) = (request.language(), order.reservation);
    let tier =
        order.concert.tiers.iter().find(|tier| Some(&tier.tier) == reservation.tier.as_ref());
    let total = reservation.amount.map(|amount| language.money(amount));
    let time = request.venue_clock(order.concert).sale_moment("day-and-time", order.changed_at);
    let is_refunded = reservation.status == ReservationStatus::Refunded;
    let paid = if is_refunded { "receipt-refunded" } else { "receipt-paid" };
    let refunded = reservation.refunded_tickets.len();
    render(&ReceiptPage {
        page: PageFrame::new(request, language.say("receipt"), &order.concert.title, "sold", now),
        concert: ConcertFacts::new(request, order.concert),
        number: order_number(order.id),
        tier: tier.map_or_else(String::new, |tier| tier.title.clone()),
        price_of_each: price_of_each(request, reservation.amount, reservation.quantity),
        total: total.unwrap_or_else(|| HtmlText::escape("")),
        paid: language.fill(paid, [("time", time.into())]),
        refunded: explain_refunds(request, reservation.amount, reservation.quantity, refunded)
            .filter(|_| !is_refunded),
        back: request.link(&format!("/r/{}", reservation.reservation)),
    })
}
