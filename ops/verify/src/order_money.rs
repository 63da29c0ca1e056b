//! The money of each payment, from the books of all regions and the provider's list. The audit and
//! the account of a concert use the same figures.
//!
//! The books say what has to go back, and the provider says what has arrived. Pure. Amounts are in
//! minor units.

use crate::concert_books::ConcertBooks;
use region_api::payment_provider::{ProviderPayment, is_payment_page};
use region_api::wire::ledger::{
    PaymentRow, PaymentStatus, RefundRow, ReservationRowState, WrittenOffTicketRow,
};
use region_api::wire::reversal::{PaymentReversal, ReversalSums};
use std::collections::{BTreeMap, HashSet};
use uuid::Uuid;

/// All records about one payment.
#[derive(Debug, Default)]
pub struct OrderMoney<'a> {
    /// The selling region's row, with its books.
    pub(crate) own: Option<(&'a PaymentRow, &'a ConcertBooks)>,
    /// Whether the reservation of that row is sold.
    is_sold: bool,
    /// Its tickets, if the selling region was written off.
    pub(crate) copies: BTreeMap<Uuid, &'a WrittenOffTicketRow>,
    pub(crate) refunds: BTreeMap<Uuid, &'a RefundRow>,
    pub(crate) provider: Option<&'a ProviderPayment>,
}

/// Groups the records by payment.
pub fn by_payment<'a>(
    all: &'a [ConcertBooks],
    provider: &'a [ProviderPayment],
) -> BTreeMap<&'a str, OrderMoney<'a>> {
    let mut orders: BTreeMap<&str, OrderMoney<'_>> = BTreeMap::new();
    for books in all {
        let sold = books.reservations.iter().filter(|row| row.state == ReservationRowState::Sold);
        let sold: HashSet<i64> = sold.map(|row| row.entry).collect();
        for payment in &books.payments {
            // An unpaid checkout session. Once paid, the row has the id of its payment intent.
            if is_payment_page(&payment.intent) && payment.status != PaymentStatus::Succeeded {
                continue;
            }
            let order = orders.entry(&payment.intent).or_default();
            (order.own, order.is_sold) = (Some((payment, books)), sold.contains(&payment.entry));
        }
        for ticket in &books.written_off_tickets {
            if let Some(intent) = &ticket.intent {
                orders.entry(intent).or_default().copies.insert(ticket.ticket_id, ticket);
            }
        }
        // A written-off region and its backup region may both have a refund, which is paid once.
        for row in &books.refunds {
            let refunds = &mut orders.entry(&row.intent).or_default().refunds;
            if row.done_at.is_some() || !refunds.contains_key(&row.refund_id) {
                refunds.insert(row.refund_id, row);
            }
        }
    }
    for payment in provider {
        orders.entry(&payment.intent).or_default().provider = Some(payment);
    }
    orders
}

impl OrderMoney<'_> {
    fn copy(&self) -> Option<&WrittenOffTicketRow> {
        self.copies.values().next().copied()
    }

    /// ISO 4217 in upper case. `None` if only a refund is known.
    pub(crate) fn currency(&self) -> Option<String> {
        let own = self.own.map(|(row, _)| &row.currency);
        let in_books = own.or(self.copy().map(|ticket| &ticket.currency));
        in_books.or(self.provider.map(|payment| &payment.currency)).map(|it| it.to_uppercase())
    }

    /// The amount that the buyer has paid according to the books.
    pub(crate) fn charged_in_books(&self) -> i64 {
        match self.own.map(|(row, _)| (row.status, row.amount)) {
            Some((PaymentStatus::Succeeded | PaymentStatus::Refunded, amount)) => amount,
            _ => self.copy().map_or(0, |ticket| ticket.amount),
        }
    }

    /// The amount that the buyer has paid.
    pub(crate) fn charged(&self) -> i64 {
        self.provider.map_or_else(|| self.charged_in_books(), ProviderPayment::received)
    }

    /// The part of the payment that has to go back: for tickets, or for parts of their prices.
    pub(crate) fn without_ticket(&self) -> i64 {
        let refunds = self.refunds.values().filter(|row| row.promised_total.is_none());
        if refunds.clone().any(|row| row.is_last) {
            return self.charged();
        }
        let in_own_books = self.own.map(|(row, _)| match row.status {
            PaymentStatus::Succeeded if self.is_sold => refunds.map(|row| row.amount).sum::<i64>(),
            _ => self.charged(),
        });
        let refunded = self.copies.values().map(|ticket| ticket.refunded_amount());
        let in_copies = self.copy().map(|_| refunded.sum::<i64>());
        in_own_books.max(in_copies).unwrap_or(self.charged())
    }

    /// The provider's refunds and disputes; without its list, those that the books have.
    pub(crate) fn reversals(&self) -> &[PaymentReversal] {
        let listed = self.provider.map(|payment| &payment.reversals);
        let copied = self.copy().map(|ticket| &ticket.reversals);
        listed.or(copied).or(self.own.map(|(row, _)| &row.reversals)).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn sums(&self) -> ReversalSums {
        ReversalSums::of(self.reversals())
    }

    pub(crate) fn paid_otherwise(&self) -> i64 {
        self.refunds.values().map(|row| row.paid_otherwise).sum()
    }

    /// The money that the buyer has back, in whatever way.
    pub(crate) fn paid_back(&self) -> i64 {
        let recorded = self.sums().refunded + self.sums().lost + self.paid_otherwise();
        match self.provider {
            Some(_) => recorded,
            // Refunds of release 76d8c98 have no reversals in the books.
            None => recorded.max(self.without_ticket() - self.owed()),
        }
    }

    /// The money that is on its way back, or that a region has yet to send.
    pub fn owed(&self) -> i64 {
        let unsent = self.refunds.values().map(|row| (row.owed() - row.pending_amount).max(0));
        unsent.sum::<i64>() + self.sums().pending
    }
}
