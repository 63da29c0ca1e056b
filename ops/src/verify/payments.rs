//! Invariants of payments: the region's payments against its reservations, and both against the
//! provider's list.

use super::concert_books::ConcertBooks;
use super::problems::ProblemList;
use super::proof::{self, LostRegions};
use harness::sandbox::ProviderPayment;
use region_api::wire::ledger::{PaymentRow, PaymentStatus, ReservationRowState};
use std::collections::{HashMap, HashSet};

/// Checks that every sold reservation has exactly one payment of its price, and that every other
/// successful payment is refunded in full.
pub fn invariant_payments(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_payments";
    let place = books.label();
    let refunded: HashMap<&str, i64> =
        books.refunds.iter().map(|row| (row.intent.as_str(), row.amount)).collect();
    let mut kept: HashMap<i64, Vec<&PaymentRow>> = HashMap::new();
    for payment in &books.payments {
        match refunded.get(payment.intent.as_str()) {
            Some(amount) if *amount != payment.amount => {
                let detail =
                    format!("{} received {} and refunds {amount}", payment.intent, payment.amount);
                problems.add(INVARIANT, &place, detail);
            }
            Some(_) => {}
            None if payment.status == PaymentStatus::Succeeded => {
                kept.entry(payment.entry).or_default().push(payment)
            }
            None => {}
        }
    }
    for row in &books.reservations {
        let payments = kept.remove(&row.entry).unwrap_or_default();
        let price = row.amount.unwrap_or(0);
        if row.state == ReservationRowState::Sold {
            let paid: i64 = payments.iter().map(|payment| payment.amount).sum();
            if paid != price || payments.len() > 1 {
                let intents: Vec<(&str, i64)> =
                    payments.iter().map(|p| (p.intent.as_str(), p.amount)).collect();
                problems.add(
                    INVARIANT,
                    &place,
                    format!(
                        "entry {} is sold for {price}, its unrefunded payments are {intents:?}",
                        row.entry
                    ),
                );
            }
        } else if let Some(payment) = payments.first() {
            let (intent, amount) = (&payment.intent, payment.amount);
            problems.add(
                INVARIANT,
                &place,
                format!(
                    "{intent} has {amount} unrefunded for entry {}, which is {:?}",
                    row.entry, row.state
                ),
            );
        }
    }
    for (entry, payments) in kept {
        problems.add(
            INVARIANT,
            &place,
            format!("{} is unrefunded for entry {entry}, which does not exist", payments[0].intent),
        );
    }
}

/// Checks each payment intent: amounts received and refunded by the provider equal those in the
/// region's tables.
pub fn invariant_provider(
    books: &[ConcertBooks],
    provider: &[ProviderPayment],
    lost_regions: &mut LostRegions,
    problems: &mut ProblemList,
) {
    const INVARIANT: &str = "invariant_provider";
    let provider_payments: HashMap<&str, &ProviderPayment> =
        provider.iter().map(|row| (row.intent.as_str(), row)).collect();
    let mut known_intents: HashSet<&str> = HashSet::new();
    // After a write-off, another region refunds what the lost one had received.
    let refunds = books.iter().flat_map(|books| &books.refunds);
    let refunds: HashMap<&str, bool> =
        refunds.map(|row| (row.intent.as_str(), row.done_at.is_some())).collect();
    for books in books {
        let place = books.label();
        let sold: HashSet<i64> = books
            .reservations
            .iter()
            .filter(|row| row.state == ReservationRowState::Sold)
            .map(|row| row.entry)
            .collect();
        for payment in &books.payments {
            // An unpaid checkout session. Once paid, the row has the id of its payment intent.
            if payment.intent.starts_with("cs_") && payment.status != PaymentStatus::Succeeded {
                continue;
            }
            known_intents.insert(&payment.intent);
            let Some(row) = provider_payments.get(payment.intent.as_str()) else {
                problems.add(
                    INVARIANT,
                    &place,
                    format!("{} is unknown to the provider", payment.intent),
                );
                continue;
            };
            if row.amount != payment.amount {
                problems.add(
                    INVARIANT,
                    &place,
                    format!(
                        "{}: the provider has amount {}, the region {}",
                        row.intent, row.amount, payment.amount
                    ),
                );
            }
            let due_back = refunds.contains_key(payment.intent.as_str());
            if row.kept > 0 && !due_back && !sold.contains(&payment.entry) {
                problems.add(
                    INVARIANT,
                    &place,
                    format!(
                        "the provider has {} unrefunded of {}, which bought nothing",
                        row.kept, row.intent
                    ),
                );
            }
            // While a payment is disputed, the region keeps the sale and voids its tickets.
            let is_paid = payment.status == PaymentStatus::Succeeded && !row.disputed;
            if row.kept == 0 && is_paid && !due_back {
                problems.add(
                    INVARIANT,
                    &place,
                    format!(
                        "{} is paid according to the region, but the provider has received \
                         nothing",
                        row.intent
                    ),
                );
            }
            if refunds.get(payment.intent.as_str()) == Some(&true) && row.kept != 0 {
                problems.add(
                    INVARIANT,
                    &place,
                    format!(
                        "{} is refunded according to the region, but the provider still has {}",
                        row.intent, row.kept
                    ),
                );
            }
        }
    }
    for row in
        provider.iter().filter(|row| row.kept > 0 && !known_intents.contains(row.intent.as_str()))
    {
        let concert_was_read = row
            .metadata
            .get("concert")
            .is_some_and(|name| books.iter().any(|books| books.state.concert.as_str() == name));
        if !concert_was_read {
            continue;
        }
        let begun_ms = row.created_s.unsigned_abs() * 1_000;
        if proof::region_from_metadata(&row.metadata)
            .is_some_and(|region| lost_regions.covers(region.as_str(), begun_ms))
        {
            lost_regions.payments += 1;
        } else {
            problems.add(
                INVARIANT,
                "provider",
                format!(
                    "the provider has {} unrefunded of {}, which no region knows",
                    row.kept, row.intent
                ),
            );
        }
    }
}
