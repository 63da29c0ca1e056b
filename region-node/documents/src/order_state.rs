//! The state of a sold order, and its words for mails, pages and PDF files: which tickets the buyer
//! still has, who voided the others, and how much money is sent. Pure.
//!
//! Tickets are named by their positions in the order, from 1.

use region_api::wire::{Concert, Ticket, TicketStatus, Translations};
use region_api::{Money, OrderNumber, ReservationId};

use crate::price_texts::product_title;
use crate::texts::{HtmlText, PageLanguage};

/// The tickets and refunds of an order. Empty if it was never sold.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OrderState {
    /// Tickets that the buyer has, used or not.
    pub kept: Vec<u16>,
    /// Tickets that other people have.
    pub given: Vec<u16>,
    /// Refunded tickets that other people had.
    pub given_and_refunded: Vec<u16>,
    /// The oldest first.
    pub refunds: Vec<OrderRefund>,
    /// Money that went back without a ticket. Later refunds are smaller by it.
    pub credit: Option<Money>,
    /// Refunds that voided no ticket, the oldest first.
    pub parts: Vec<PartOfPrice>,
}

/// A refund of a part of the price.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartOfPrice {
    /// Id of the refund, as a number.
    pub id: u128,
    /// Its `numbers` are those of its tickets that are still valid.
    pub refund: OrderRefund,
}

/// A tier or pass that was cancelled.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CancelledDay {
    /// Its title in the seller's language.
    pub title: String,
    /// Those of its concert.
    pub translations: Translations,
}

/// Says which days of the tier or pass with this name are cancelled.
pub fn name_cancelled_days(language: &PageLanguage, concert: &Concert, name: &str) -> HtmlText {
    let product = concert.product(name);
    let days = product.iter().flat_map(|it| &it.cancelled).map(|day| product_title(concert, day));
    let days = Vec::from_iter(days).join(&language.say("seat-names-gap").to_plain_text());
    language.fill("day-cancelled", [("day", (&days).into())])
}

/// Tickets that were voided together.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OrderRefund {
    /// The tickets.
    pub numbers: Vec<u16>,
    /// The cause.
    pub origin: RefundOrigin,
    /// The price of the tickets.
    pub price: Money,
    /// The way of the money.
    pub payout: RefundPayout,
    /// The tier or pass whose cancellation is the cause.
    pub day: Option<CancelledDay>,
}

/// The cause of a refund.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RefundOrigin {
    /// The buyer returned the tickets.
    Buyer,
    /// Staff voided them.
    Seller,
    /// Staff voided them, because their buyer had more tickets than this limit.
    AboveLimit(u16),
    /// The concert was cancelled.
    Cancellation,
    /// The payment was refunded in the provider's dashboard, or lost in a dispute.
    Reversal,
    /// Copies and restored orders do not record the cause.
    Unknown,
}

/// The way in which the money of a refund reaches the buyer. Amounts are in minor units.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RefundPayout {
    /// This amount is sent. The rest of the price went back earlier.
    Sent(i64),
    /// The same, but the amount did not arrive and waits for an operator.
    Failed(i64),
    /// The price goes back, perhaps in several parts.
    InTotal,
    /// Staff pay the price back.
    AtBoxOffice,
}

/// A statement about an order.
#[derive(Debug, Clone)]
pub struct OrderNotice {
    /// Without a full stop.
    pub heading: HtmlText,
    /// The lines below it.
    pub lines: Vec<HtmlText>,
}

/// The order number with its label. `None` for a ticket from another person's order, which has no
/// reservation id.
pub fn name_order(language: &PageLanguage, signed_id: &str) -> Option<HtmlText> {
    let number = OrderNumber::of(&ReservationId::parse_unverified(signed_id).ok()?).to_string();
    Some(language.fill("order-number", [("number", (&number).into())]))
}

/// A heading that counts the buyer's tickets, and how to use them.
pub fn count_tickets(language: &PageLanguage, kept: usize, given: usize) -> (HtmlText, HtmlText) {
    let (heading, how) = match (kept, given) {
        (0, 0) => ("order-void", "order-void-why"),
        (0, _) => ("tickets-given", "tickets-given-why"),
        _ => ("sold", "sold-how"),
    };
    let fill = |id| language.fill(id, [("quantity", kept.into())]);
    (fill(heading), fill(how))
}

/// Fills the text `id` with the numbers of tickets. `None` without any.
pub fn list_numbers(language: &PageLanguage, id: &str, numbers: &[u16]) -> Option<HtmlText> {
    let gap = language.say("seat-names-gap");
    let list = numbers.iter().map(u16::to_string).reduce(|all, it| format!("{all}{gap}{it}"))?;
    Some(language.fill(id, [("count", numbers.len().into()), ("numbers", (&list).into())]))
}

impl OrderState {
    /// The refund that voided a ticket.
    pub fn refund_of(&self, number: usize) -> Option<&OrderRefund> {
        self.refunds.iter().find(|it| it.numbers.iter().any(|own| usize::from(*own) == number))
    }

    /// Says which tickets are left. Empty while the buyer has them all.
    pub fn list_tickets(&self, language: &PageLanguage) -> Vec<HtmlText> {
        if self.given.is_empty() && self.refunds.is_empty() {
            return Vec::new();
        }
        let kept = list_numbers(language, "order-kept", &self.kept);
        kept.into_iter().chain(list_numbers(language, "order-given", &self.given)).collect()
    }

    /// Describes the refunds of tickets and then those of parts, each the newest first.
    pub fn describe_refunds(&self, language: &PageLanguage) -> Vec<OrderNotice> {
        let parts = self.parts.iter().rev().map(|part| part.describe(language));
        self.refunds.iter().rev().map(|refund| refund.describe(language)).chain(parts).collect()
    }

    /// Describes the money that went back without a ticket.
    pub fn describe_credit(&self, language: &PageLanguage) -> Option<HtmlText> {
        Some(language.fill("order-credit", [("price", language.money(self.credit?).into())]))
    }

    /// The text in place of a ticket's code.
    pub fn explain_invalid(
        &self,
        language: &PageLanguage,
        ticket: &Ticket,
        number: usize,
    ) -> HtmlText {
        language.say(match self.refund_of(number).map(|refund| refund.origin) {
            Some(RefundOrigin::Buyer) => "ticket-refunded",
            Some(RefundOrigin::Seller | RefundOrigin::AboveLimit(_)) => "ticket-cancelled",
            Some(RefundOrigin::Cancellation) => "concert-cancelled",
            None if ticket.is_given_away() => "ticket-given",
            None if ticket.status == TicketStatus::Used => "ticket-used",
            _ => "ticket-void",
        })
    }
}

impl OrderRefund {
    /// Says who voided which tickets, and how much money is sent.
    pub fn describe(&self, language: &PageLanguage) -> OrderNotice {
        let cause = match self.origin {
            RefundOrigin::Buyer => "refund-by-buyer",
            RefundOrigin::Seller | RefundOrigin::AboveLimit(_) => "refund-by-seller",
            RefundOrigin::Cancellation => "concert-cancelled",
            RefundOrigin::Reversal => "refund-by-reversal",
            RefundOrigin::Unknown => "refund-by-unknown",
        };
        let heading = language.fill(cause, [("quantity", self.numbers.len().into())]);
        let mut lines = Vec::from_iter(list_numbers(language, "order-voided", &self.numbers));
        if let RefundOrigin::AboveLimit(limit) = self.origin {
            lines.push(language.fill("refund-above-limit", [("max", limit.into())]));
        }
        if self.price.amount == 0 {
            lines.push(language.fill("refund-of-free", [("count", self.numbers.len().into())]));
        }
        self.complete(language, OrderNotice { heading, lines }, "refund-deducted")
    }

    /// Adds the cancelled day and the money. The text `deducted` names earlier money.
    fn complete(
        &self,
        language: &PageLanguage,
        notice: OrderNotice,
        deducted: &str,
    ) -> OrderNotice {
        let OrderNotice { mut heading, mut lines } = notice;
        if let Some(CancelledDay { title, translations }) = &self.day {
            let title = translations.of(&language.tag).text(title);
            heading = language.fill("day-cancelled", [("day", title.into())]);
        }

        let money = |amount| language.money(Money { amount, ..self.price });
        let price = self.price.amount;
        let (sent, way) = match self.payout {
            RefundPayout::Sent(sent) => (sent, "refund-when"),
            RefundPayout::Failed(sent) => (sent, "refund-failed-why"),
            RefundPayout::InTotal => (price, "refund-in-total"),
            RefundPayout::AtBoxOffice => (price, "refund-at-box-office"),
        };
        if sent < price {
            let values = [("price", money(price).into()), ("earlier", money(price - sent).into())];
            lines.push(language.fill(deducted, values));
        }
        if sent > 0 {
            let values = [("cause", heading.into()), ("price", money(sent).into())];
            heading = language.fill("refund-with-money", values);
            lines.push(language.say(way));
        }
        OrderNotice { heading, lines }
    }
}

impl PartOfPrice {
    /// Says why how much money is sent, and which tickets stay valid.
    pub fn describe(&self, language: &PageLanguage) -> OrderNotice {
        let valid =
            if self.refund.day.is_some() { "order-other-days" } else { "order-still-valid" };
        let lines = Vec::from_iter(list_numbers(language, valid, &self.refund.numbers));
        let notice = OrderNotice { heading: language.say("refund-of-part"), lines };
        self.refund.complete(language, notice, "refund-part-deducted")
    }
}

#[cfg(test)]
mod tests {
    use super::RefundOrigin::{Buyer, Cancellation, Reversal, Seller, Unknown};
    use super::RefundPayout::{AtBoxOffice, Failed, InTotal, Sent};
    use super::*;
    use crate::sample::euros;

    #[test]
    fn a_refund_names_its_cause_its_tickets_and_the_money_that_is_sent() {
        for (origin, price, payout, heading, money) in [
            (Buyer, 50, Sent(50), "You returned 2 tickets. You get €0.50 back", "Banks"),
            (Buyer, 50, Sent(40), "You returned 2 tickets. You get €0.40 back", "got €0.10"),
            (Buyer, 50, Sent(0), "You returned 2 tickets", "got €0.50"),
            (Buyer, 50, Failed(50), "You returned 2 tickets. You get €0.50 back", "still owe"),
            (Seller, 0, AtBoxOffice, "The organiser cancelled 2 tickets", "were free"),
            (Cancellation, 0, InTotal, "This concert is cancelled", "were free"),
            (Reversal, 50, InTotal, "Your payment was reversed. You get €0.50 back", "counts"),
            (Unknown, 50, AtBoxOffice, "2 tickets were taken back. You get €0.50 back", "Ask"),
        ] {
            let refund =
                OrderRefund { numbers: vec![1, 3], origin, price: euros(price), payout, day: None };
            let notice = refund.describe(&PageLanguage::all()[0]);
            assert_eq!(notice.heading.to_plain_text(), heading);
            assert_eq!(notice.lines[0].to_plain_text(), "No longer valid: tickets 1, 3");
            assert!(notice.lines[1].to_plain_text().contains(money), "{notice:?}");

            let chinese = format!("{:?}", refund.describe(&PageLanguage::all()[1]));
            assert!(chinese.contains("已失效") && !chinese.contains('⟦'), "{chinese}");
        }
    }
}
