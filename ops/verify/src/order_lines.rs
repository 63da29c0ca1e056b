//! The lines of orders: the price of each ticket. Shares no arithmetic with the nodes.

use crate::concert_books::ConcertBooks;
use crate::problems::ProblemList;
use region_api::wire::OrderLine;
use region_api::wire::ledger::ReservationRow;
use std::collections::HashSet;

/// Refunded tickets, each as the entry of its order and its number.
pub(crate) type RefundedNumbers = HashSet<(i64, i16)>;

pub(crate) fn refunded_numbers(books: &ConcertBooks) -> RefundedNumbers {
    let refunded = books.tickets.iter().filter(|ticket| ticket.refund_id.is_some());
    refunded.map(|ticket| (ticket.entry, ticket.number)).collect()
}

/// The parts of a ticket's price that went back while it stayed valid, minor units.
pub(crate) fn parts_of(line: &OrderLine) -> i64 {
    line.refunds.iter().fold(0, |sum, part| sum.saturating_add(part.amount))
}

/// The price of an order without its refunded tickets and parts, minor units.
pub(crate) fn price_of_kept_tickets(order: &ReservationRow, refunded: &RefundedNumbers) -> i64 {
    let amount = order.amount.unwrap_or(0);
    let Some(lines) = &order.lines else {
        let each = amount / i64::from(order.quantity.max(1));
        return amount - each * i64::from(order.refunded_tickets);
    };
    let kept = (1..).zip(lines).filter(|(number, _)| !refunded.contains(&(order.entry, *number)));
    kept.map(|(_, line)| line.amount - parts_of(line)).sum()
}

/// Checks that an order with lines has one for each ticket, that they add up to its amount, and
/// that each fee, and what went back of a ticket, is a part of its price.
pub fn invariant_lines(books: &ConcertBooks, problems: &mut ProblemList) {
    for order in &books.reservations {
        let (Some(lines), entry) = (&order.lines, order.entry) else { continue };
        let sum: i128 = lines.iter().map(|line| i128::from(line.amount)).sum();
        let amount = order.amount.unwrap_or(0);
        let detail = if usize::try_from(order.quantity) != Ok(lines.len()) {
            format!("entry {entry} has {} tickets and {} lines", order.quantity, lines.len())
        } else if sum != i128::from(amount) {
            format!("entry {entry} costs {amount} minor units, but its lines add up to {sum}")
        } else if lines.iter().any(|line| !(0..=line.amount).contains(&line.fee.unwrap_or(0))) {
            format!("entry {entry} has a line whose price is below 0 or below its fee")
        } else if lines.iter().any(|line| !(0..=line.amount).contains(&parts_of(line))) {
            format!("entry {entry} has a line whose refunded parts are not within its price")
        } else {
            continue;
        };
        problems.add("invariant_lines", &books.label(), detail);
    }
}
