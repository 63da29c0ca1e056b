//! Tests of tax and documents: the important cases by name, then many random orders.

use sale::invoices::DocumentKind::{CreditNote, Invoice};
use sale::invoices::*;
use sale::tax::{credited_tax, included_tax};

fn issue(order: &TaxedOrder, issued: &mut Vec<DocumentAmounts>) {
    let missing = missing_documents(order, issued);
    issued.extend(missing);
    assert_eq!(missing_documents(order, issued), [], "a second pass adds nothing: {order:?}");
}

fn figures(document: &DocumentAmounts) -> (DocumentKind, Vec<(Option<u16>, i64)>, i64) {
    let lines = document.lines.iter().map(|line| (line.ticket, line.amount));
    (document.kind, lines.collect(), document.tax())
}

#[test]
fn the_tax_is_the_part_of_a_price_that_its_rate_has_added() {
    for (amount, rate, tax) in [
        (11_900, 19_000, 1_900),
        (1_000, 19_000, 160),
        (1_100, 10_000, 100),
        (10_000, 8_875, 815),
        (3, 20_000, 1),
        (2, 20_000, 0),
        (5_000, 0, 0),
        (i64::MAX - 1, 100_000, i64::MAX / 2),
    ] {
        assert_eq!(included_tax(amount, rate), tax, "{amount} at {rate}");
    }
    assert_eq!(credited_tax(2_000, 1_000, 19_000), 159);
}

#[test]
fn the_tax_is_rounded_once_and_each_refund_has_its_credit_note() {
    let (prices, refunds) = (vec![1_000; 3], vec![vec![2], vec![1, 3]]);
    let order = TaxedOrder { rate: 19_000, prices, refunds, ..TaxedOrder::default() };
    assert_eq!(
        Vec::from_iter(missing_documents(&order, &[]).iter().map(figures)),
        [
            (Invoice, vec![(Some(1), 1_000), (Some(2), 1_000), (Some(3), 1_000)], 479),
            (CreditNote, vec![(Some(2), 1_000)], 160),
            (CreditNote, vec![(Some(1), 1_000), (Some(3), 1_000)], 319),
        ]
    );
}

#[test]
fn free_tickets_are_credited_only_together_with_paid_ones() {
    let (prices, refunds) = (vec![1_000, 0, 0], vec![vec![2], vec![1, 3]]);
    let mut issued = Vec::new();
    issue(&TaxedOrder { rate: 19_000, prices, refunds, ..TaxedOrder::default() }, &mut issued);
    assert_eq!(
        Vec::from_iter(issued[1..].iter().map(figures)),
        [(CreditNote, vec![(Some(1), 1_000), (Some(3), 0)], 160)]
    );
}

#[test]
fn a_part_of_a_price_is_credited_at_once_and_deducted_only_from_its_own_ticket() {
    let mut order = TaxedOrder { rate: 25_000, prices: vec![5_000; 2], ..TaxedOrder::default() };
    let mut issued = Vec::new();
    order.refunded_parts = 2_000;
    issue(&order, &mut issued);
    (order.refunds, order.refunded_parts, order.paid_back) = (vec![vec![2]], 1_000, 2_000);
    issue(&order, &mut issued);
    assert_eq!(
        Vec::from_iter(issued[1..].iter().map(figures)),
        [
            (CreditNote, vec![(None, 2_000)], 400),
            (CreditNote, vec![(Some(2), 5_000), (None, -1_000)], 800),
        ]
    );
}

#[test]
fn money_without_a_ticket_is_credited_once_and_invoiced_again_if_it_stays() {
    let mut order = TaxedOrder { rate: 25_000, prices: vec![5_000; 2], ..TaxedOrder::default() };
    let mut issued = Vec::new();
    for paid_back in [1_500, 1_000] {
        order.paid_back = paid_back;
        issue(&order, &mut issued);
    }
    order.refunds.push(vec![2]);
    issue(&order, &mut issued);
    assert_eq!(
        Vec::from_iter(issued[1..].iter().map(figures)),
        [
            (CreditNote, vec![(None, 1_500)], 300),
            (Invoice, vec![(None, 500)], 100),
            (CreditNote, vec![(Some(2), 5_000), (None, -1_000)], 800),
        ]
    );
}

/// A linear congruential generator: in a debug build, proptest is too slow for so many cases.
struct Random(u64);

impl Random {
    fn below(&mut self, bound: i64) -> i64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 24) as i64 % bound
    }
}

/// The money of an order as it moves at the provider.
#[derive(Default)]
struct Payment {
    kept: i64,
    /// Went back without a ticket, and is deducted from the next refund of tickets.
    unassigned: i64,
}

/// Refunds some tickets, or a part of the money.
fn refund(random: &mut Random, order: &mut TaxedOrder, payment: &mut Payment, step: i64) {
    if random.below(3) == 0 {
        let amount = random.below(payment.kept / step + 1) * step;
        (payment.kept, payment.unassigned) = (payment.kept - amount, payment.unassigned + amount);
    } else {
        let is_left = |ticket: &u16| !order.refunds.iter().flatten().any(|it| it == ticket);
        let left = (1..=order.prices.len() as u16).filter(is_left);
        let tickets: Vec<u16> = left.filter(|_| random.below(2) == 0).collect();
        let price: i64 = tickets.iter().map(|it| order.prices[usize::from(*it) - 1]).sum();
        let deducted = price.min(payment.unassigned);
        payment.unassigned -= deducted;
        payment.kept -= price - deducted;
        order.refunds.push(tickets);
    }
    order.paid_back = order.prices.iter().sum::<i64>() - payment.kept;
}

fn assert_adds_up(order: &TaxedOrder, issued: &[DocumentAmounts], kept: i64) {
    let (rate, gross_rate) = (i128::from(order.rate), i128::from(order.rate) + 100_000);
    // The distance from the exact tax, in parts of a minor unit.
    let error = |amount, tax| (i128::from(tax) * gross_rate - i128::from(amount) * rate).abs();
    let (mut amount, mut tax, mut credited) = (0, 0, 0);
    for document in issued {
        assert!(document.amount() >= 0 && document.tax() >= 0, "{order:?} {document:?}");
        let sign = if document.kind == Invoice { 1 } else { -1 };
        for line in &document.lines {
            assert!(error(line.amount, line.tax) < gross_rate, "{order:?} {line:?}");
            (amount, tax) = (amount + sign * line.amount, tax + sign * line.tax);
            credited += usize::from(sign < 0 && line.ticket.is_some());
        }
        assert!(2 * error(amount, tax) <= gross_rate, "{order:?} {issued:?}");
    }
    assert_eq!(amount, kept, "{order:?} {issued:?}");
    let has_price = |ticket: &u16| order.prices[usize::from(*ticket) - 1] > 0;
    let with_money = order.refunds.iter().filter(|tickets| tickets.iter().any(has_price));
    assert_eq!(credited, with_money.map(Vec::len).sum::<usize>(), "{order:?}");
}

#[test]
fn for_100_000_random_orders_lines_and_documents_add_up_to_the_money_that_moved() {
    // The smallest step and the highest price, in minor units.
    let (eur, jpy, kwd) = ((1, 50_000), (1, 30_000), (10, 99_999_990));
    let random = &mut Random(43);
    for (step, price_max) in [eur, jpy, kwd].into_iter().cycle().take(100_000) {
        let rates = [0, 7_000, 8_875, 10_000, 19_000, random.below(100_001)];
        let rate = rates[random.below(6) as usize] as u32;
        let price_max = [3, price_max / step][random.below(2) as usize];
        let prices = (0..=random.below(5)).map(|_| random.below(price_max + 1) * step).collect();
        let mut order = TaxedOrder { rate, prices, ..TaxedOrder::default() };
        let mut payment = Payment { kept: order.prices.iter().sum(), unassigned: 0 };

        // The numbering may see several refunds at once.
        let mut issued = Vec::new();
        for _ in 0..random.below(5) {
            if random.below(2) == 0 {
                issued.extend(missing_documents(&order, &issued));
            }
            refund(random, &mut order, &mut payment, step);
        }
        issue(&order, &mut issued);
        assert_adds_up(&order, &issued, payment.kept);
    }
}
