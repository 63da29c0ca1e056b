//! Archives of version 1. They have no single refunds and disputes of the provider, and their
//! account leaves out payments to written-off regions that bought nothing.

use region_api::payment_provider::ProviderPayment;
use region_api::wire::ledger::PaymentStatus;
use region_api::wire::reversal::{PaymentReversal, ReversalStatus};
use std::collections::{BTreeMap, HashMap, HashSet};
use verify::account::{ConcertAccount, ConcertRecords, MoneyAccount};
use verify::concert_books::ConcertBooks;

/// The provider's payments that are in the books, with their sums as reversals. The archive names
/// the others as not proven.
pub(super) fn payments(books: &[ConcertBooks], all: &[ProviderPayment]) -> Vec<ProviderPayment> {
    let in_books: HashSet<&str> = books.iter().flat_map(ConcertBooks::intents).collect();
    let convert = |payment: &ProviderPayment| {
        let at_bank = payment.received() - payment.amount_refunded - payment.kept;
        let sums = [
            (payment.amount_refunded, ReversalStatus::Succeeded),
            (at_bank, ReversalStatus::Disputed),
        ];
        let reversals = sums.map(|(amount, status)| PaymentReversal {
            id: String::new(),
            amount,
            status,
            // Without a dispute, every refund had to be one for tickets.
            refund_id: (!payment.disputed).then(uuid::Uuid::nil),
            ticket_numbers: Vec::new(),
            failure: None,
        });
        ProviderPayment { reversals: reversals.into(), ..payment.clone() }
    };
    all.iter().filter(|payment| in_books.contains(&*payment.intent)).map(convert).collect()
}

/// Adds up the rows by the rules of that version.
pub(super) fn account(records: &ConcertRecords) -> ConcertAccount {
    let mut money: BTreeMap<String, MoneyAccount> = BTreeMap::new();
    let mut refunds: HashMap<&str, i64> = HashMap::new();
    for refund in records.books.iter().flat_map(|books| &books.refunds) {
        *refunds.entry(&refund.intent).or_default() += refund.amount;
    }
    for payment in records.books.iter().flat_map(|books| &books.payments) {
        let refunded = match payment.status {
            PaymentStatus::Open | PaymentStatus::Cancelled => continue,
            PaymentStatus::Refunded => payment.amount,
            PaymentStatus::Succeeded => *refunds.get(payment.intent.as_str()).unwrap_or(&0),
        };
        let sum = money.entry(payment.currency.clone()).or_default();
        sum.received += payment.amount;
        sum.refunded += refunded;
        sum.kept += payment.amount - refunded;
    }
    let copies = records.books.iter().flat_map(|books| &books.written_off_tickets);
    for ticket in copies.filter(|ticket| ticket.intent.is_some()) {
        let sum = money.entry(ticket.currency.clone()).or_default();
        sum.received += ticket.price();
        match ticket.refunded {
            true => sum.refunded += ticket.price(),
            false => sum.kept += ticket.price(),
        }
    }
    for payment in records.provider.iter().flatten() {
        let sum = money.entry(payment.currency.to_uppercase()).or_default();
        *sum.at_provider.get_or_insert(0) += payment.kept;
    }
    ConcertAccount { money, ..records.account() }
}
