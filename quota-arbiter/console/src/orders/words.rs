//! Orders, tickets and mails in the words of the console.

use region_api::{
    export::ExportedState,
    wire::{OrderDetails, OrderMail, OrderedTicket, PaidOrderState, RecordedChange, StaffAction},
};

use crate::contents::layout::moment_text;

/// A state in words, with its `data-state`.
pub(super) struct OrderTag {
    pub(super) text: &'static str,
    pub(super) colour: &'static str,
}

impl OrderTag {
    pub(super) fn of(state: PaidOrderState, is_free: bool) -> Self {
        let (text, colour) = match state {
            PaidOrderState::Paid if is_free => ("Free", "sold"),
            PaidOrderState::Paid => ("Paid", "sold"),
            PaidOrderState::PartlyRefunded => ("Partly refunded", "waiting"),
            PaidOrderState::Refunded => ("Refunded", "ended"),
            PaidOrderState::Disputed => ("Disputed", "held"),
        };
        Self { text, colour }
    }
}

/// Tier, category and price.
pub(super) fn ticket_title(order: &OrderDetails, ticket: &OrderedTicket) -> String {
    let category = ticket.category.as_ref().map(|title| format!(" · {title}"));
    format!("{}{}, {}", order.tier_title, category.unwrap_or_default(), ticket.price)
}

/// Name, seat and state.
pub(super) fn ticket_facts(order: &OrderDetails, ticket: &OrderedTicket) -> String {
    let state = match ticket.state {
        ExportedState::Valid => Some("Valid"),
        ExportedState::Used | ExportedState::NoTicket => None,
        ExportedState::Disputed => Some("Not valid while the payment is disputed"),
        ExportedState::Void => Some("Void, not refunded"),
        ExportedState::Refunded => Some("Refunded"),
    };
    let facts = [
        ticket.name.as_ref().map(|name| format!("\u{2068}{name}\u{2069}")),
        ticket.seat.as_ref().map(ToString::to_string),
        state.map(str::to_owned),
        ticket.used_at.map(|at| format!("Used on {}", moment_text(order.time_zone.as_ref(), at))),
        ticket.refunded_parts.map(|sum| format!("{sum} of its price refunded separately")),
        ticket.transferred.then(|| "Given to somebody else".to_owned()),
    ];
    facts.into_iter().flatten().collect::<Vec<_>>().join(" · ")
}

pub(super) fn mail_text(mail: &OrderMail) -> String {
    let subject = match mail.event.as_str() {
        "order.paid" => "The tickets",
        "payer.asked" => "The tickets, to the address that the payment provider has",
        "tickets.held" => "Tickets on hold",
        "access.requested" => "Code for another browser",
        "link.requested" => "Link from “Find my tickets”",
        "concert.moved" => "New date or venue",
        "concert.message" => "Message or reminder",
        "refund.failed" => "The refund has failed",
        "order.lost" => "The order was lost and is refunded",
        "draw.lost" => "No tickets in the draw",
        "draw.reserve" => "On the draw’s reserve list",
        "place.kept" => "Come back, your place is kept",
        "card.refused" => "The saved card was refused",
        "list.entered" => "On the waiting list",
        "list.cancelled" => "Waiting list: the concert is cancelled",
        "list.passed" => "Waiting list: the offer has passed",
        "list.moved" => "Waiting list: new date or venue",
        "order.refunded" | "tickets.refunded" | "payment.returned" => "Refund",
        "amount.refunded" => "Refund of a part of the price",
        "owner.day_cancelled" => "To the new owner: a day is cancelled",
        "tickets.reseated" => "The tickets with other seats",
        "owner.reseated" => "To the new owner: the ticket with another seat",
        "tickets.voided" => "Tickets voided",
        "ticket.given" | "owner.gave" => "To the giver: the ticket was accepted",
        "owner.received" => "To the new owner: the ticket",
        "owner.moved" => "To the new owner: new date or venue",
        "owner.message" => "To the new owner: message or reminder",
        "owner.voided" => "To the new owner: the ticket is void",
        "invoice.issued" => "Invoice or credit note",
        other => other,
    };
    let state = match mail.state.as_str() {
        "delivered" => "Sent",
        "waiting" => "Not sent yet",
        _ => "Could not be sent",
    };
    format!("{} · {state}", subject.replace(['.', '_'], " "))
}

pub(super) fn action_text(action: &StaffAction) -> String {
    let done = match action.action.as_str() {
        "issue tickets" => "Tickets issued",
        "issue order again" => "Order issued again after a restore",
        "resend tickets" => "Tickets sent again",
        "print tickets" => "PDF downloaded",
        "change contact" => "Name or address changed",
        "rename ticket" => "Ticket renamed",
        "refund order" => "Tickets refunded",
        "refund amount" => "Amount refunded",
        "retry refund" => "Failed refund sent again",
        "record paid refund" => "Failed refund recorded as paid",
        "pay back by hand" => "Paid back by hand",
        "correct invoice" => "Invoice corrected",
        "change seats" => "Seats changed",
        "void tickets" => "Tickets voided",
        other => other,
    };
    let reason = action.reason.as_ref().map(|reason| format!(": {reason}"));
    let numbers = Vec::from_iter(action.ticket_numbers.iter().map(u16::to_string)).join(", ");
    let parts = [
        Some(format!("{done} by {}{}", action.operator, reason.unwrap_or_default())),
        (!numbers.is_empty()).then(|| format!("Ticket {numbers}")),
        action.amount.map(|amount| amount.to_string()),
        action.change.as_ref().map(|RecordedChange { from, to }| {
            match (from.as_str(), to.as_str()) {
                ("", to) => format!("Added “{to}”"),
                (from, "") => format!("Removed “{from}”"),
                (from, to) => format!("From “{from}” to “{to}”"),
            }
        }),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" · ")
}
