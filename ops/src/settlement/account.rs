//! The final account of a concert: its tickets and its money, in the books and at the provider.

use crate::output::{self, TextTable};
use crate::verify::AuditEvidence;
use crate::verify::concert_books::ConcertBooks;
use region_api::ConcertName;
use region_api::payment_provider::ProviderPayment;
use region_api::wire::ledger::PaymentStatus;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap};

/// The records of all regions and of the provider about one concert.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ConcertRecords {
    /// The books of each region.
    pub books: Vec<ConcertBooks>,
    /// The provider's payments; `None` if it could not be asked.
    pub provider: Option<Vec<ProviderPayment>>,
}

/// Totals over all regions. Those that were written off count with their copied tickets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConcertAccount {
    /// Tickets ever sold.
    pub tickets_sold: i64,
    /// Sold tickets that were refunded.
    pub tickets_refunded: i64,
    /// Money by currency.
    pub money: BTreeMap<String, MoneyAccount>,
}

/// Money of one currency, in minor units.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MoneyAccount {
    /// Paid by buyers.
    pub received: i64,
    /// Paid back, or taken back by banks for good.
    pub refunded: i64,
    /// The rest.
    pub kept: i64,
    /// The amount that the provider has kept; `None` if it could not be asked. Lower during a
    /// dispute. Higher by unrefunded payments to a written-off region without a copied ticket.
    pub at_provider: Option<i64>,
}

impl ConcertRecords {
    /// Divides what an audit has read by concert.
    pub fn split(evidence: AuditEvidence) -> BTreeMap<ConcertName, Self> {
        let mut all = BTreeMap::new();
        for books in evidence.books {
            let provider = evidence.provider.as_ref().map(|_| Vec::new());
            let new = Self { books: Vec::new(), provider };
            all.entry(books.state.concert.clone()).or_insert(new).books.push(books);
        }
        for payment in evidence.provider.into_iter().flatten() {
            let name = payment.metadata.get("concert").and_then(|name| ConcertName::new(name).ok());
            if let Some(payments) = name.and_then(|name| all.get_mut(&name)?.provider.as_mut()) {
                payments.push(payment);
            }
        }
        all
    }

    /// Adds up the rows.
    pub fn account(&self) -> ConcertAccount {
        let mut money: BTreeMap<String, MoneyAccount> = BTreeMap::new();
        let mut refunds: HashMap<&str, i64> = HashMap::new();
        for refund in self.books.iter().flat_map(|books| &books.refunds) {
            *refunds.entry(&refund.intent).or_default() += refund.amount;
        }
        for payment in self.books.iter().flat_map(|books| &books.payments) {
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
        let copies = self.books.iter().flat_map(|books| &books.written_off_tickets);
        for ticket in copies.clone().filter(|ticket| ticket.intent.is_some()) {
            let sum = money.entry(ticket.currency.clone()).or_default();
            sum.received += ticket.price();
            match ticket.refunded {
                true => sum.refunded += ticket.price(),
                false => sum.kept += ticket.price(),
            }
        }
        let refunded_copies = copies.clone().filter(|ticket| ticket.refunded);
        for payment in self.provider.iter().flatten() {
            let sum = money.entry(payment.currency.to_uppercase()).or_default();
            *sum.at_provider.get_or_insert(0) += payment.kept;
        }
        let counters = self.books.iter().flat_map(|books| &books.state.quota);
        // A region that started again has its earlier sales as `seeded`. The copies count instead.
        let sold: i64 = counters.clone().map(|row| row.columns.sold - row.seeded).sum();
        let refunded: i64 = counters.map(|row| row.columns.refunded).sum();
        ConcertAccount {
            tickets_sold: sold + copies.count() as i64,
            tickets_refunded: refunded + refunded_copies.count() as i64,
            money,
        }
    }
}

/// One row for each concert and currency.
pub fn account_table(accounts: &BTreeMap<ConcertName, ConcertAccount>) -> TextTable {
    let headings = ["concert", "tickets sold", "refunded", "minor units"];
    let money_headings = ["received", "paid back", "kept", "at the provider"];
    let mut table = output::table(&[headings, money_headings].concat());
    for (concert, ConcertAccount { tickets_sold, tickets_refunded, money }) in accounts {
        let tickets = [concert.to_string(), tickets_sold.to_string(), tickets_refunded.to_string()];
        let none = BTreeMap::from([("-".to_owned(), MoneyAccount::default())]);
        for (currency, sum) in if money.is_empty() { &none } else { money } {
            let amounts = [sum.received, sum.refunded, sum.kept].map(|amount| amount.to_string());
            let at_provider = sum.at_provider.map_or("-".to_owned(), |kept| kept.to_string());
            table.add_row(
                [&tickets[..], std::slice::from_ref(currency), &amounts, &[at_provider]].concat(),
            );
        }
    }
    table
}
