//! Invariants of payments: the region's payments against its reservations, and both against the
//! provider's list.

use crate::concert_books::ConcertBooks;
use crate::order_lines::{price_of_kept_tickets, refunded_numbers};
use crate::order_money::{self, OrderMoney};
use crate::problems::ProblemList;
use crate::proof::{self, LostRegions};
use crate::replay::legacy::won_in_disputes;
use region_api::money::amount_text;
use region_api::payment_provider::{ProviderPayment, STRIPE_TEST_PROVIDER};
use region_api::wire::ledger::{PaymentStatus, RefundRow, ReservationRowState};
use region_api::wire::reversal::ReversalSums;
use std::collections::HashMap;

/// The refunds that a region has decided for one payment.
#[derive(Debug, Clone, Copy, Default)]
struct PaymentRefunds {
    /// Minor units.
    amount: i64,
    /// One of them returns all that is left.
    has_last: bool,
}

fn refunds_by_intent(rows: &[RefundRow]) -> HashMap<&str, PaymentRefunds> {
    let mut by_intent: HashMap<&str, PaymentRefunds> = HashMap::new();
    for row in rows.iter().filter(|row| row.promised_total.is_none()) {
        let refunds = by_intent.entry(&row.intent).or_default();
        refunds.amount += row.amount;
        refunds.has_last |= row.is_last;
    }
    by_intent
}

/// Checks that every sold reservation has exactly one payment, of which the price of its unrefunded
/// tickets is left, and that every other successful payment is refunded in full.
pub fn invariant_payments(books: &ConcertBooks, problems: &mut ProblemList) {
    const INVARIANT: &str = "invariant_payments";
    let place = books.label();
    let refunded = refunds_by_intent(&books.refunds);
    // By entry: its payments, each with what is left of it.
    let mut kept: HashMap<i64, Vec<(&str, i64)>> = HashMap::new();
    for payment in &books.payments {
        let refunds = refunded.get(payment.intent.as_str()).copied().unwrap_or_default();
        let left = payment.amount - refunds.amount;
        if left < 0 || refunds.has_last && left > 0 {
            let (intent, received) =
                (&payment.intent, amount_text(payment.amount, &payment.currency));
            let refunded = amount_text(refunds.amount, &payment.currency);
            let detail = format!("{intent} received {received} and refunds {refunded}");
            problems.add(INVARIANT, &place, detail);
        } else if !refunds.has_last && payment.status == PaymentStatus::Succeeded {
            kept.entry(payment.entry).or_default().push((&payment.intent, left));
        }
    }
    let returned = refunded_numbers(books);
    for row in &books.reservations {
        let payments = kept.remove(&row.entry).unwrap_or_default();
        let price = price_of_kept_tickets(row, &returned);
        let money = |amount| {
            let product = books.state.definition.product(row.tier.unwrap_or(0).unsigned_abs());
            amount_text(amount, product.as_ref().map_or("", |it| it.body.price.currency.as_str()))
        };
        if row.state == ReservationRowState::Sold && row.paid_by.is_none() {
            let paid: i64 = payments.iter().map(|(_, left)| left).sum();
            if paid != price || payments.len() > 1 {
                let (price, paid) = (money(price), money(paid));
                let intents: Vec<&str> = payments.iter().map(|(intent, _)| *intent).collect();
                problems.add(
                    INVARIANT,
                    &place,
                    format!(
                        "entry {} is sold for {price}, but {paid} is left of {intents:?}",
                        row.entry
                    ),
                );
            }
        } else if let Some((intent, amount)) = payments.iter().find(|(_, left)| *left > 0) {
            let amount = money(*amount);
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
            format!("{} is unrefunded for entry {entry}, which does not exist", payments[0].0),
        );
    }
}

/// Checks each payment against the provider: money without a ticket has gone back or is owed, and
/// nothing went back twice. `provider` has only payments for the concerts of `books`.
pub fn invariant_provider(
    books: &[ConcertBooks],
    provider: &[ProviderPayment],
    lost_regions: &mut LostRegions,
    problems: &mut ProblemList,
) {
    for (intent, order) in order_money::by_payment(books, provider) {
        let is_in_books = order.own.is_some() || !order.copies.is_empty();
        let difference = match order.provider {
            Some(payment) if is_in_books => compare_payment(&order, payment),
            Some(payment) => compare_unknown_payment(&order, payment, lost_regions),
            None if order.own.is_some_and(|(row, _)| row.provider == STRIPE_TEST_PROVIDER) => None,
            None => order.own.map(|_| format!("{intent} is unknown to the provider")),
        };
        if let Some(detail) = difference {
            let place = order.own.map_or("provider".to_owned(), |(_, books)| books.label());
            problems.add("invariant_provider", &place, detail);
        }
    }
}

/// Reports each of these payments, whose concerts no server knows.
pub(crate) fn invariant_known_concerts(unrefunded: &[ProviderPayment], problems: &mut ProblemList) {
    for ProviderPayment { intent, kept, currency, metadata, .. } in unrefunded {
        let field = |name: &str| metadata.get(name).map_or("", String::as_str);
        let (region, concert) = (field("region"), field("concert"));
        let detail = format!(
            "the provider has {} unrefunded of {intent}, but there is no concert {concert}. Unless \
             it was played or `refund list` shows its refund, create it again and run `region \
             accept-books {region} --reason TEXT`, or refund it in the provider's dashboard",
            amount_text(*kept, currency)
        );
        problems.add("invariant_provider", &format!("{region}/{concert}"), detail);
    }
}

/// Money without a ticket that the seller has, and that no region is going to send.
fn withheld(order: &OrderMoney<'_>) -> i64 {
    let is_undone_at_provider = order.refunds.is_empty()
        && order.own.is_some_and(|(row, _)| row.status == PaymentStatus::Refunded);
    let won = if is_undone_at_provider { won_in_disputes(order.reversals()) } else { 0 };
    order.without_ticket() - order.paid_back() - order.owed() - order.sums().disputed - won
}

/// Returns the problem of a payment that has no order in any books.
fn compare_unknown_payment(
    order: &OrderMoney<'_>,
    ProviderPayment { intent, created_s, metadata, currency, .. }: &ProviderPayment,
    lost_regions: &mut LostRegions,
) -> Option<String> {
    let withheld = Some(withheld(order)).filter(|amount| *amount > 0)?;
    let withheld = amount_text(withheld, currency);
    let is_lost = proof::region_from_metadata(metadata).is_some_and(|region| {
        lost_regions.covers(region.as_str(), created_s.unsigned_abs() * 1_000)
    });
    lost_regions.payments += u64::from(is_lost);
    let which = match is_lost {
        true => "went to a written-off region and has no copied ticket",
        false => "no region knows",
    };
    Some(format!("the provider has {withheld} unrefunded of {intent}, which {which}"))
}

/// Returns the first difference between an order and its payment at the provider.
fn compare_payment(order: &OrderMoney<'_>, provider: &ProviderPayment) -> Option<String> {
    let ProviderPayment { intent, amount, .. } = provider;
    let (charged, without_ticket) = (order.charged(), order.without_ticket());
    let ours = order.own.map_or(order.charged_in_books(), |(row, _)| row.amount);
    let begun_by_nodes = |by_nodes: bool| {
        ReversalSums::of(order.reversals().iter().filter(|it| it.refund_id.is_some() == by_nodes))
    };
    let sent = begun_by_nodes(true).sent() + order.paid_otherwise();
    let withheld = withheld(order);
    let text = |amount| amount_text(amount, &provider.currency);

    Some(if *amount != ours {
        format!("{intent}: the provider has amount {}, the region {}", text(*amount), text(ours))
    } else if charged < order.charged_in_books() {
        format!("{intent} is paid according to the region, but not at the provider")
    } else if withheld > 0 && order.charged_in_books() == 0 {
        format!("the provider has {} unrefunded of {intent}, which bought nothing", text(withheld))
    } else if withheld > 0 {
        let withheld = text(withheld);
        format!(
            "the provider has {withheld} unrefunded of {intent} without a ticket: a refund was not \
             sent, or has failed"
        )
    } else if sent > without_ticket + begun_by_nodes(false).failed {
        let (sent, without_ticket) = (text(sent), text(without_ticket));
        format!(
            "{sent} of {intent} went back for tickets that cost {without_ticket}: a refund was \
             paid twice, or is missing in the books"
        )
    } else if without_ticket < charged && order.paid_back() + order.sums().pending >= charged {
        format!("all of {intent} went back, but its order still has tickets")
    } else {
        return None;
    })
}
