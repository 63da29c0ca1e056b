//! Content of `/r/{reservation}/receipt`: what was paid for. It has no codes that admit anybody, so
//! that buyers can hand it on.
//!
//! Pure.

use common::http::Refusal;
use documents::invoice_view::InvoiceView;
use documents::invoice_xml::view_with_file;
use documents::order_state::{OrderNotice, OrderState};
use documents::seat_texts::SeatTexts;
use documents::texts::HtmlText;
use orders::invoices::correction::{Corrector, check_correctable};
use region_api::wire::{Concert, InvoiceList, Reservation, ReservationStatus};
use region_api::{OrderNumber, ReservationId, Timestamp};

use super::price_rows::{PriceRow, price_rows};
use crate::concerts::concert_view::ConcertFacts;
use crate::pages::frame::{PageFrame, PageRequest, render};

/// A sold or refunded reservation.
pub(crate) struct PaidOrder<'a> {
    pub(crate) id: &'a ReservationId,
    pub(crate) concert: &'a Concert,
    pub(crate) reservation: &'a Reservation,
    pub(crate) state: OrderState,
    /// Time of the sale or the refund.
    pub(crate) changed_at: Timestamp,
}

#[derive(askama::Template)]
#[template(path = "receipt.html")]
struct ReceiptPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    number: String,
    seats: Option<SeatTexts>,
    price_rows: Vec<PriceRow>,
    total: HtmlText,
    paid: HtmlText,
    refunds: Vec<OrderNotice>,
    credit: Option<HtmlText>,
    invoices: Vec<InvoiceView>,
    is_invoice_pending: bool,
    /// Leads to the form for another billing address, if the visitor may use it.
    billing_link: Option<String>,
    back: String,
}

/// Number of an order for people. Support finds the reservation by it.
pub(super) fn order_number(id: &ReservationId) -> String {
    OrderNumber::of(id).to_string()
}

/// Renders the receipt.
pub(crate) fn render_receipt(
    request: &PageRequest<'_>,
    order: &PaidOrder<'_>,
    InvoiceList { invoices, pending }: &InvoiceList,
    now: Timestamp,
) -> Result<String, Refusal> {
    let request = &request.about(order.concert);
    let (language, reservation) = (request.language(), order.reservation);
    let total = reservation.amount.map(|amount| language.money(amount));
    let time = request.venue_clock(order.concert).sale_moment("day-and-time", order.changed_at);
    let paid = match reservation.status {
        ReservationStatus::Refunded => "receipt-refunded",
        _ if reservation.amount.is_some_and(|total| total.amount == 0) => "receipt-free",
        _ => "receipt-paid",
    };
    let clock = request.venue_clock(order.concert);
    let may_correct = check_correctable(invoices, Corrector::Buyer).is_ok();
    let billing_path = format!("/r/{}/billing-address", reservation.reservation);
    render(&ReceiptPage {
        page: PageFrame::new(request, language.say("receipt"), &order.concert.title, "sold", now),
        concert: ConcertFacts::of_ticket(request, order.concert, order.reservation.tier.as_ref()),
        number: order_number(order.id),
        seats: SeatTexts::new(language, &reservation.seats),
        price_rows: price_rows(language, order.concert, reservation),
        total: total.unwrap_or_else(|| HtmlText::escape("")),
        paid: language.fill(paid, [("time", time.into())]),
        refunds: order.state.describe_refunds(language),
        credit: order.state.describe_credit(language),
        invoices: invoices.iter().map(|invoice| view_with_file(clock, invoice)).collect(),
        is_invoice_pending: *pending,
        billing_link: may_correct.then(|| request.link_to_change(&billing_path)),
        back: request.link_with_key(&format!("/r/{}", reservation.reservation)),
    })
}
