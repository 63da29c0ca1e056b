//! Orders of the box office: their invariant, and their sums. Their money never reaches the
//! provider, so only the seller can compare these sums with the till.

use crate::concert_books::ConcertBooks;
use crate::order_lines::parts_of;
use crate::problems::ProblemList;
use region_api::ConcertName;
use region_api::wire::ledger::{ReservationRow, ReservationRowState};
use region_api::wire::{PaidBy, Products};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap};

/// The tickets of a concert that were paid in one way and currency. Amounts are in minor units.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BoxOfficeAccount {
    pub concert: ConcertName,
    /// How they were paid.
    pub paid_by: PaidBy,
    /// ISO 4217.
    pub currency: String,
    /// Tickets ever sold.
    pub tickets_sold: i64,
    /// Sold tickets that were refunded.
    pub tickets_refunded: i64,
    /// Price of the sold tickets.
    pub received: i64,
    /// Price of the refunded tickets, and refunded parts of others, which staff pay back by hand.
    pub refunded: i64,
}

/// Whether staff have issued an entry's order without the queue and the limits of buyers.
pub(crate) fn is_of_staff(entry: i64) -> bool {
    region_api::Entry::from_i64(entry).is_some_and(region_api::Entry::is_of_staff)
}

/// Checks that an order of the box office was sold and has no payment, and that a guest's is free.
/// No other order may have passed the queue.
pub fn invariant_box_office(books: &ConcertBooks, problems: &mut ProblemList) {
    for row in &books.reservations {
        let is_sold =
            matches!(row.state, ReservationRowState::Sold | ReservationRowState::Refunded);
        if is_sold && is_of_staff(row.entry) && row.paid_by.is_none() {
            let detail = format!("entry {} has passed the queue, but a buyer has paid", row.entry);
            problems.add("invariant_box_office", &books.label(), detail);
        }

        let Some(paid_by) = row.paid_by else { continue };
        let fault = if !is_sold {
            "was never sold"
        } else if row.intent.is_some() {
            "also has a payment at the provider"
        } else if paid_by == PaidBy::Guest && row.amount != Some(0) {
            "has a price"
        } else {
            continue;
        };
        let detail = format!("entry {} is paid by {paid_by}, but {fault}", row.entry);
        problems.add("invariant_box_office", &books.label(), detail);
    }
}

/// One ticket of the box office.
struct IssuedTicket<'a> {
    paid_by: PaidBy,
    currency: &'a str,
    price: i64,
    /// The parts of the price that went back while it stayed valid.
    parts: i64,
    is_refunded: bool,
}

/// Adds up the tickets of the box office, also those of regions that were written off.
pub(crate) fn box_office_accounts(all: &[ConcertBooks]) -> Vec<BoxOfficeAccount> {
    let mut accounts = BTreeMap::new();
    for books in all {
        let products = Products::new(&books.state.definition);
        let concert = &books.state.concert;
        for IssuedTicket { paid_by, currency, price, parts, is_refunded } in
            issued_tickets(books, &products)
        {
            let key = (concert, paid_by, currency.to_owned());
            let account = accounts.entry(key).or_insert_with(|| BoxOfficeAccount {
                concert: concert.clone(),
                paid_by,
                currency: currency.to_owned(),
                tickets_sold: 0,
                tickets_refunded: 0,
                received: 0,
                refunded: 0,
            });
            account.tickets_sold += 1;
            account.received += price;
            if is_refunded {
                account.tickets_refunded += 1;
            }
            account.refunded += if is_refunded { price } else { parts };
        }
    }
    accounts.into_values().collect()
}

fn issued_tickets<'a>(books: &'a ConcertBooks, products: &'a Products) -> Vec<IssuedTicket<'a>> {
    let orders = books.reservations.iter().filter(|order| order.paid_by.is_some());
    let orders: HashMap<i64, &ReservationRow> = orders.map(|order| (order.entry, order)).collect();
    let own = books.tickets.iter().filter_map(|ticket| {
        let order = orders.get(&ticket.entry)?;
        let tier = &products.get(u16::try_from(ticket.tier).ok()?)?.body;
        let index = usize::try_from(ticket.number - 1).ok()?;
        let line = order.lines.as_ref().and_then(|lines| lines.get(index));
        let equal_share = order.amount? / i64::from(order.quantity.max(1));
        Some(IssuedTicket {
            paid_by: order.paid_by?,
            currency: tier.price.currency.as_str(),
            price: line.map_or(equal_share, |line| line.amount),
            parts: line.map_or(0, parts_of),
            is_refunded: ticket.refund_id.is_some(),
        })
    });
    let copies = books.written_off_tickets.iter().filter_map(|copy| {
        Some(IssuedTicket {
            paid_by: copy.paid_by?,
            currency: &copy.currency,
            price: copy.price(),
            parts: copy.line.as_ref().map_or(0, parts_of),
            is_refunded: copy.refunded,
        })
    });
    own.chain(copies).collect()
}
