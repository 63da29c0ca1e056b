//! Content of the tickets' pages: QR codes, and how to use them.
//!
//! Pure.

use askama::Template;
use common::http::Refusal;
use documents::order_state::{OrderNotice, OrderState, count_tickets, name_order};
use documents::price_texts::{product_title, proof_text, ticket_price, tier_and_category};
use documents::qr_symbol::QrSymbol;
use documents::seat_texts::SeatTexts;
use documents::texts::{HtmlText, PageLanguage};
use orders::notifications::sql::ticket_mail::{TicketMail, TicketMailState};
use orders::payments::refunds::returns::has_returnable;
use qrcode::Color;
use region_api::seat_map::SeatNamePart;
use region_api::wire::ticket::TicketStatus;
use region_api::wire::{Concert, ConcertState, OrderLine, Ticket};
use region_api::{Money, Seat, Timestamp};
use std::fmt::Write as _;
use uuid::Uuid;

use super::return_rules::UnrefundedTickets;
use super::seat_view::{SeatPicture, SeatsInHall};
use crate::concerts::concert_view::ConcertFacts;
use crate::pages::frame::{ContactForm, PageFrame, PageRequest, render};

/// White border around a QR code, in modules: scanners need it.
const QUIET_ZONE: usize = 4;
/// Characters of a code's signature that tell it from the ticket's other codes. They admit nobody.
const VERSION_CHARS: usize = 8;
/// Longest name of a row or seat that fits on a ticket in large letters.
const LARGE_CHARS: usize = 3;

/// Tickets of one order.
pub(crate) struct TicketOrder<'a> {
    pub(crate) concert: &'a Concert,
    /// Signed id of the reservation.
    pub(crate) reservation: &'a str,
    /// All tickets of the order, or only the one to show.
    pub(crate) tickets: Vec<Ticket>,
    /// Where they are, if they have seats.
    pub(crate) hall: Option<SeatsInHall<'a>>,
    /// Has the refunds of `tickets`.
    pub(crate) state: OrderState,
    /// Position of the first of `tickets` within the order, from 1.
    pub(crate) first_number: usize,
    /// Number of tickets in the order.
    pub(crate) quantity: u16,
    /// Price of the whole order.
    pub(crate) amount: Option<Money>,
    /// The name that the box office has entered.
    pub(crate) guest: Option<String>,
    /// Time of the sale.
    pub(crate) sold_at: Timestamp,
    /// The mail with the tickets, if the visitor may see its address.
    pub(crate) mail: Option<TicketMail>,
    pub(crate) access: TicketAccess,
}

/// What the visitor can do besides showing the tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TicketAccess {
    /// Return them, give them away and read the receipt, perhaps after a one-time code.
    Changeable,
    /// Nothing, because no such code can be sent.
    ReadOnly,
}

struct TicketMailView<'a> {
    recipient: &'a TicketMail,
    text: HtmlText,
    has_failed: bool,
}

/// A row or a seat in large letters.
struct LargeSeatPart {
    label: HtmlText,
    code: String,
}

struct WalletButton {
    link: String,
    text: HtmlText,
}

/// A QR code as one SVG path.
struct TicketCodeImage {
    view_size: usize,
    path: String,
}

struct TicketView {
    code: Option<TicketCodeImage>,
    /// Says when the code comes, while it is withheld.
    code_time: Option<HtmlText>,
    code_label: HtmlText,
    invalid: HtmlText,
    number: HtmlText,
    guest: Option<String>,
    tier: String,
    price: HtmlText,
    seats: Option<SeatTexts>,
    large_seat: Vec<LargeSeatPart>,
    proof: Option<HtmlText>,
    other_page: String,
    other_page_text: HtmlText,
    file: String,
    wallets: Vec<WalletButton>,
    /// The page that transfers the ticket, if the visitor can do that.
    transfer_link: Option<String>,
    is_void: bool,
}

impl TicketView {
    fn is_valid(&self) -> bool {
        self.code.is_some() || self.code_time.is_some()
    }
}

#[derive(Template)]
#[template(path = "tickets.html")]
struct TicketsPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    how_to_use: HtmlText,
    tickets: Vec<TicketView>,
    picture: Option<SeatPicture<'a>>,
    paid: HtmlText,
    mail: Option<TicketMailView<'a>>,
    has_codes: bool,
    /// Whether a ticket admits, now or once it has its code.
    has_valid: bool,
    has_receipt: bool,
    /// The visitor has the ticket from somebody else, and sees nothing of that order.
    is_received: bool,
    receipt_link: String,
    receipt_text: HtmlText,
    order_number: Option<HtmlText>,
    refunds: Vec<OrderNotice>,
    refund_link: Option<String>,
    /// Why no ticket can be returned, although the concert takes returns.
    refund_obstacle: Option<HtmlText>,
}

/// Renders the tickets of an order, or one of them.
pub(crate) fn render_tickets(
    request: &PageRequest<'_>,
    order: &TicketOrder<'_>,
    now: Timestamp,
) -> Result<String, Refusal> {
    let request = &request.about(order.concert);
    let language = request.language();
    let is_whole_order = order.tickets.len() == usize::from(order.quantity);
    let is_cancelled = order.concert.state == ConcertState::Cancelled;
    let is_received = order.tickets.iter().any(Ticket::is_of_other_order);
    let numbered = order.tickets.iter().zip(order.first_number..);
    let unrefunded = numbered.filter(|(_, number)| order.state.refund_of(*number).is_none());
    let unrefunded = UnrefundedTickets(unrefunded.map(|(ticket, _)| ticket).collect());
    let given = unrefunded.0.iter().filter(|ticket| ticket.is_given_away()).count();
    let kept = order.tickets.iter().filter(|ticket| ticket.status != TicketStatus::Void).count();
    let (counted, how_to_use) = count_tickets(language, kept, given);
    let how_to_use = match order.tickets.iter().find_map(|ticket| ticket.code_from) {
        Some(at) => name_code_time(request, order.concert, "late-codes-when", at),
        None => how_to_use,
    };
    let heading = if is_cancelled {
        language.say("concert-cancelled")
    } else if is_whole_order {
        counted
    } else {
        ticket_number(request, order, order.first_number)
    };

    let numbered = order.tickets.iter().zip(order.first_number..);
    let mut tickets: Vec<TicketView> = numbered
        .map(|(it, number)| view(request, order, it, number, is_whole_order, now))
        .collect();
    // A phone shows only the first ticket at once.
    tickets.sort_by_key(|ticket| !ticket.is_valid());

    let has_receipt = !is_received && order.access == TicketAccess::Changeable;
    let takes_returns = has_receipt && has_returnable(order.concert, &order.tickets, now);
    let mut lines = order.tickets.iter().filter_map(|ticket| ticket.line.as_ref());
    let has_invoice = lines.any(|line| line.vat_rate.is_some() && line.amount > 0);
    let receipt = format!("/r/{}/receipt", order.reservation);
    let tier = order.tickets.first().map(|ticket| &ticket.tier);
    render(&TicketsPage {
        page: PageFrame::new(request, heading, &order.concert.title, "sold", now),
        concert: ConcertFacts::of_ticket(request, order.concert, tier),
        how_to_use: match is_cancelled {
            true => language.say("concert-cancelled-why"),
            false if kept + given == 0 && order.tickets.len() == 1 => language.say("ticket-void"),
            false => how_to_use,
        },
        mail: order.mail.as_ref().map(|mail| describe_mail(language, mail)),
        has_codes: !is_cancelled && tickets.iter().any(|ticket| ticket.code.is_some()),
        has_valid: !is_cancelled && tickets.iter().any(TicketView::is_valid),
        has_receipt,
        tickets,
        picture: draw_seats(request, order),
        paid: match is_received {
            true => language.say("ticket-received"),
            false => describe_payment(request, order),
        },
        is_received,
        // The key of a mail's link opens only a receipt with an invoice.
        receipt_link: match has_invoice {
            true => request.link_with_key(&receipt),
            false => request.link_to_change(&receipt),
        },
        receipt_text: language.say(if has_invoice { "receipt-and-invoice" } else { "receipt" }),
        order_number: name_order(language, order.reservation),
        refunds: order.state.describe_refunds(language),
        refund_link: (takes_returns && unrefunded.can_return_any())
            .then(|| request.link_to_change(&format!("/r/{}/refund", order.reservation))),
        refund_obstacle: (takes_returns && !unrefunded.can_return_any())
            .then(|| language.say("refund-keep-one")),
    })
}

/// Fills the text `id` with the time at which codes appear.
pub(super) fn name_code_time(
    request: &PageRequest<'_>,
    concert: &Concert,
    id: &str,
    at: Timestamp,
) -> HtmlText {
    let time = request.venue_clock(concert).sale_moment("day-and-time", at);
    request.language().fill(id, [("time", time.into())])
}

/// Whether a part of a price has gone back. Only the buyer's pages then load the order's state.
pub(crate) fn has_refunded_part<'a>(lines: impl Iterator<Item = &'a Option<OrderLine>>) -> bool {
    lines.flatten().any(|line| !line.refunds.is_empty())
}

fn describe_payment(request: &PageRequest<'_>, order: &TicketOrder<'_>) -> HtmlText {
    let language = request.language();
    let Some(amount) = order.amount.filter(|amount| amount.amount > 0) else {
        return language.say("order-free");
    };
    let sold_at = request.venue_clock(order.concert).sale_moment("day-and-time", order.sold_at);
    language.fill("paid", [("price", language.money(amount).into()), ("time", sold_at.into())])
}

fn describe_mail<'a>(language: &PageLanguage, mail: &'a TicketMail) -> TicketMailView<'a> {
    let id = match mail.state {
        TicketMailState::Waiting => "delivery-waiting",
        TicketMailState::Sent => "delivery-sent",
        TicketMailState::Failed => "delivery-failed",
        TicketMailState::Absent => "delivery-address",
    };
    TicketMailView {
        recipient: mail,
        text: language.fill(id, [("address", (&mail.email).into())]),
        has_failed: mail.state == TicketMailState::Failed,
    }
}

/// Row and seat in large letters. `None` if one has a longer name, such as "Table 4".
fn enlarge_seat(language: &PageLanguage, place: &Seat) -> Option<Vec<LargeSeatPart>> {
    let parts = [
        ("door-row", SeatNamePart::Row.code(&place.row)?),
        ("door-seat", SeatNamePart::Seat.code(&place.seat)?),
    ];
    let enlarge = |(id, code): (&str, &str)| {
        let fits = code.chars().count() <= LARGE_CHARS;
        fits.then(|| LargeSeatPart { label: language.say(id), code: code.to_owned() })
    };
    parts.into_iter().filter(|(_, code)| !code.is_empty()).map(enlarge).collect()
}

/// Marks the seats of the tickets that the visitor still has.
fn draw_seats<'a>(request: &PageRequest<'_>, order: &TicketOrder<'a>) -> Option<SeatPicture<'a>> {
    let tickets = order.tickets.iter();
    let kept = tickets.map(|it| it.seat.as_ref().filter(|_| it.status != TicketStatus::Void));
    order.hall?.draw(request.language(), kept)
}

/// How many of these tickets other people have now, without the refunded ones.
pub(crate) fn count_given_away<'a>(
    tickets: impl IntoIterator<Item = &'a Ticket>,
    refunded: &[Uuid],
) -> usize {
    tickets.into_iter().filter(|it| it.is_given_away() && !refunded.contains(&it.ticket)).count()
}

/// The page of a ticket, or with the suffix `.pdf` its file. Browsers keep both for a day, so each
/// new code of a transferred ticket has another address.
pub(crate) fn ticket_link(request: &PageRequest<'_>, ticket: &Ticket, suffix: &str) -> String {
    let path = format!("/tickets/{}{suffix}", ticket.ticket);
    let end_of_code = ticket.code.get(ticket.code.len().saturating_sub(VERSION_CHARS)..);
    match end_of_code.filter(|_| ticket.transfer.is_some()) {
        Some(version) => request.link_with(&path, &format!("v={version}")),
        None => request.link(&path),
    }
}

fn ticket_number(request: &PageRequest<'_>, order: &TicketOrder<'_>, number: usize) -> HtmlText {
    let values = [("number", number.into()), ("quantity", order.quantity.into())];
    request.language().fill("ticket-of", values)
}

fn view(
    request: &PageRequest<'_>,
    order: &TicketOrder<'_>,
    ticket: &Ticket,
    number: usize,
    is_whole_order: bool,
    now: Timestamp,
) -> TicketView {
    let language = request.language();
    let tier = product_title(order.concert, &ticket.tier);
    let own_link = |suffix: &str| match request.order_link() {
        Some(all) => format!("{all}&ticket={number}{suffix}"),
        None => ticket_link(request, ticket, suffix),
    };
    let buyers_link = || request.link(&format!("/r/{}", ticket.reservation));
    let (other_page, other_page_text) = match is_whole_order {
        true => (own_link(""), language.say("one-ticket")),
        false => (request.order_link().unwrap_or_else(buyers_link), language.say("all-tickets")),
    };

    let price = order.amount.map(|amount| ticket_price(ticket, amount, order.quantity));
    let is_valid = ticket.status == TicketStatus::Valid;
    let code = (is_valid && ticket.code_from.is_none()).then(|| draw_code(&ticket.code));
    let admits = is_valid && order.concert.state != ConcertState::Cancelled;
    let has_pass = admits && code.is_some();
    let wallets = request.wallets().into_iter().filter(|_| has_pass).map(|format| WalletButton {
        link: own_link(format.suffix()),
        text: language.say(format.text_id()),
    });
    let seat = ticket.seat.as_ref().filter(|_| ticket.status != TicketStatus::Void);
    TicketView {
        guest: ticket.name.clone().or_else(|| order.guest.clone()),
        code: code.flatten(),
        code_time: (ticket.code_from)
            .map(|at| name_code_time(request, order.concert, "late-codes-ticket", at)),
        code_label: language.fill("ticket-qr", [("number", number.into())]),
        invalid: order.state.explain_invalid(language, ticket, number),
        number: ticket_number(request, order, number),
        tier: tier_and_category(&tier, ticket.line.as_ref()),
        seats: SeatTexts::new(language, &ticket.seat),
        large_seat: seat.and_then(|it| enlarge_seat(language, &it.place)).unwrap_or_default(),
        proof: proof_text(language, ticket.line.as_ref()),
        price: price.map_or_else(|| HtmlText::escape(""), |price| language.money(price)),
        other_page,
        other_page_text,
        file: own_link(".pdf"),
        wallets: wallets.collect(),
        transfer_link: (admits
            && order.concert.transferable
            && !order.concert.are_doors_open(ticket.tier.as_str(), now)
            && order.access == TicketAccess::Changeable)
            .then(|| request.link_to_change(&format!("/tickets/{}/transfer", ticket.ticket))),
        is_void: ticket.status == TicketStatus::Void,
    }
}

/// Draws each row of dark modules as horizontal strokes, with relative distances: a tenth of the
/// size of separate squares, and half of it when compressed.
fn draw_code(code: &str) -> Option<TicketCodeImage> {
    let QrSymbol { width, modules: colors } = QrSymbol::new(code).ok()?;
    let mut path = String::with_capacity(8_192);
    // Writing into a string cannot fail.
    for (row, modules) in colors.chunks(width).enumerate() {
        let _ = write!(path, "M0 {row}.5");
        for run in modules.chunk_by(|left, right| left == right) {
            let _ = match run[0] {
                Color::Dark => write!(path, "h{}", run.len()),
                Color::Light => write!(path, "m{} 0", run.len()),
            };
        }
    }
    Some(TicketCodeImage { view_size: width + 2 * QUIET_ZONE, path })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_short_names_of_rows_and_seats_are_large() {
        for (row, seat, expected) in [
            ("E", "12", Some("Row E Seat 12")),
            ("Row 1", "Seat 7", Some("Row 1 Seat 7")),
            ("", "104", Some("Seat 104")),
            ("Table 4", "1", None),
            ("A", "1024", None),
        ] {
            let place = Seat { section: "Stalls".into(), row: row.into(), seat: seat.into() };
            let parts = enlarge_seat(PageLanguage::by_tag("en").unwrap(), &place);
            let name = |part: &LargeSeatPart| format!("{} {}", part.label, part.code);
            let shown = parts.map(|parts| Vec::from_iter(parts.iter().map(name)).join(" "));
            assert_eq!(shown.as_deref(), expected);
        }
    }

    #[test]
    fn a_code_is_drawn_row_by_row() {
        let image = draw_code("A").unwrap();
        // The finder pattern in the corner is 7 modules wide.
        assert!(image.path.starts_with("M0 0.5h7m") && image.view_size == 21 + 8);
        assert!(draw_code(&"A".repeat(region_api::TicketCode::TEXT_MAX)).is_some());
    }
}
