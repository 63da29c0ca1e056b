//! A seeded mix of payments, returns, refunds of amounts, outside refunds, failed refunds, disputes
//! and a cancellation, with repeated and reordered events, for orders with equal and with unequal
//! prices. Runs the node's payment service, PostgreSQL, the sandbox and the audit. Odd seeds have
//! invoices and corrections. `BOXOFFICE_MONEY_SEEDS=100` tries more seeds.

use super::invoices::audit_invoices;
use super::paid_order::PaidOrder;
use super::payment_region::{PRICE, PaymentRegion};
use super::prices::CATEGORIES;
use orders::invoices::correction::CorrectionError::{FullyCredited, NoInvoice};
use orders::payments::refunds::sql::amount_refund::AmountRefundError::{
    NotSold, Refunded, RefundedOutside, TooMuch,
};
use orders::payments::refunds::sql::open_refunds::FailedRefundDecision::{PaidOtherwise, Retry};
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use region_api::wire::ledger::{LedgerCursor, LedgerTable};
use region_api::wire::reversal::{PaymentReversal, ReversalSums};
use serde_json::json;
use std::assert_matches;
use std::cell::RefCell;
use store::ledger::load_page;
use verify::account::ConcertRecords;
use verify::concert_books::ConcertBooks;
use verify::order_lines::invariant_lines;
use verify::payments::{invariant_payments, invariant_provider};
use verify::problems::ProblemList;

const ROUNDS: usize = 6;
const ORDERS_PER_ROUND: usize = 3;

struct WatchedOrder<'a> {
    order: PaidOrder<'a>,
    /// The price of each ticket.
    prices: Vec<i64>,
    /// The amounts that went back for single tickets, each after the ticket's number.
    parts: RefCell<Vec<(u16, i64)>>,
    /// The provider's state at the last check.
    reversals: Vec<PaymentReversal>,
}

impl<'a> WatchedOrder<'a> {
    /// Pays for an order. Two of three have categories, and then also free tickets.
    async fn pay(region: &'a PaymentRegion, random: &mut StdRng) -> Self {
        let quantity: usize = random.random_range(1..=4);
        if random.random_ratio(1, 3) {
            let order = region.pay_order(quantity as i16).await;
            return Self::new(order, vec![PRICE; quantity]);
        }
        // The last category is free, and the order must not be.
        let choices = |index: usize| CATEGORIES.len() - usize::from(index == 0);
        let chosen = (0..quantity).map(|index| CATEGORIES[random.random_range(0..choices(index))]);
        let (names, prices): (Vec<&str>, Vec<i64>) = chosen.unzip();
        let order = region.pay_hold(region.hold_at(&names).await).await;
        Self::new(order, prices)
    }

    fn new(order: PaidOrder<'a>, prices: Vec<i64>) -> Self {
        Self { order, prices, parts: RefCell::default(), reversals: Vec::new() }
    }

    async fn refund_part(&self, request_id: u128, number: u16, amount: i64) {
        match self.order.refund_amount(request_id, amount, Some(vec![number])).await {
            Ok(_) => self.parts.borrow_mut().push((number, amount)),
            Err(refused) => {
                assert!(
                    matches!(refused, NotSold | Refunded(_) | RefundedOutside | TooMuch(_)),
                    "{refused}"
                )
            }
        }
    }

    async fn price_of_kept_tickets(&self) -> i64 {
        let mut sum = 0;
        for (price, number) in self.prices.iter().zip(1..) {
            let is_kept = format!("number = {number} AND refund_id IS NULL");
            let parts: i64 =
                self.parts.borrow().iter().filter(|it| it.0 == number).map(|it| it.1).sum();
            sum += (price - parts) * self.order.count_tickets(&is_kept).await;
        }
        sum
    }

    /// The provider refuses steps that the payment's state does not allow.
    async fn take_step(&self, random: &mut StdRng) {
        let amount = [1, 500, PRICE, PRICE + 700][random.random_range(0..4)];
        let quantity = self.prices.len() as u16;
        let action = match random.random_range(0..28) {
            24.. => {
                let number = random.random_range(1..=quantity);
                return self.refund_part(random.random(), number, amount).await;
            }
            0..6 => return self.order.return_ticket(random.random_range(1..=quantity)).await,
            6..9 => format!("refund?amount={amount}"),
            9 => "refund".to_owned(),
            10..14 => "refund-failed".to_owned(),
            14..17 => "refund-succeeded".to_owned(),
            17..19 => format!("dispute?amount={amount}"),
            19 => "dispute".to_owned(),
            20..22 => "dispute-won".to_owned(),
            _ => "dispute-lost".to_owned(),
        };
        self.order.try_action(&action).await;
    }

    /// Compares the books with the provider. Returns what the seller keeps.
    async fn check(&mut self, region: &PaymentRegion) -> i64 {
        let now = self.order.reversals().await;
        let before = std::mem::replace(&mut self.reversals, now.clone());
        let select = "
            SELECT coalesce(sum(open_amount - pending_amount)
                       FILTER (WHERE done_at IS NULL AND promised_total IS NULL), 0)::bigint,
                   coalesce(sum(paid_otherwise), 0)::bigint, reversals_of($1)::text,
                   coalesce(json_agg(refund), '[]')::text
            FROM refund WHERE intent = $1";
        let row = region.sql.query_one(select, &[&self.order.intent]).await.unwrap();
        let (unsent, paid_otherwise): (i64, i64) = (row.get(0), row.get(1));
        let stored: Vec<PaymentReversal> = serde_json::from_str(row.get(2)).unwrap();
        let story = format!("prices {:?}, {now:?}, {}", self.prices, row.get::<_, &str>(3));
        let sums = ReversalSums::of(&now);
        assert_eq!((stored.len(), ReversalSums::of(&stored)), (now.len(), sums), "{story}");

        let tickets = self.order.count_tickets("refund_id IS NULL").await;
        let valid = self.order.count_tickets("status = 'valid'").await;
        assert_eq!(valid, if sums.disputed > 0 { 0 } else { tickets }, "{story}");

        // The seller keeps the price of the tickets, unless support or a bank gave the buyer more.
        let (charged, price) =
            (self.prices.iter().sum::<i64>(), self.price_of_kept_tickets().await);
        let (refunded, owed) = (sums.refunded + paid_otherwise, unsent + sums.pending);
        let kept = price.min(charged - refunded - sums.lost - sums.pending);
        assert_eq!(charged, kept + refunded + sums.lost + owed, "{story}");
        assert!(price == 0 || kept > 0, "tickets without money: {story}");

        // A node's new refund, with all that had gone back before, stays within the buyer's claim.
        let is_new = |it: &PaymentReversal| before.iter().all(|old| old.id != it.id);
        let new = ReversalSums::of(now.iter().filter(|it| it.refund_id.is_some() && is_new(it)));
        let earlier = ReversalSums::of(now.iter().filter(|it| !is_new(it))).sent();
        let paid_back = new.sent() + earlier + ReversalSums::of(&before).lost + paid_otherwise;
        let promised = ReversalSums::of(now.iter().filter(|it| it.refund_id.is_none())).failed;
        let for_tickets = charged - price;
        let claim =
            for_tickets.max(if promised > 0 { paid_back - new.sent() } else { 0 }) + promised;
        assert!(new.sent() == 0 || paid_back <= claim.min(charged), "paid back twice: {story}");

        // Documents count a dashboard's refund once it has arrived, and also if it has failed.
        let documented = region.documented(self.order.entry).await;
        if !documented.is_empty() && sums.pending == 0 && promised == 0 {
            // A dispute may take more than is left, but no more than the invoice is credited.
            assert_eq!(documented.iter().sum::<i64>(), kept.max(0), "{documented:?}, {story}");
        }
        kept
    }
}

pub(super) async fn read_books(region: &PaymentRegion) -> ConcertBooks {
    let mut books = json!({"ledger": [], "sales_rollup": [], "sales_to_roll_up": [],
                           "waitlist": [], "rejected_ranges": []});
    use LedgerTable::{Invoice, InvoiceDue, Payment, Refund, Reservation, Ticket};
    for table in [Reservation, Payment, Refund, Ticket, Invoice, InvoiceDue] {
        let (concert, start) = ("demo".parse().unwrap(), LedgerCursor::first_row(table));
        let page = json!(load_page(&region.db, &concert, &start, 1_000).await.unwrap());
        books["state"] = page["state"].clone();
        let field = format!("{}s", table.as_str()).replace("_dues", "s_due");
        books[field] = page["rows"]["rows"].clone();
    }
    serde_json::from_value(books).unwrap()
}

/// Checks every order, and that the audit and the account agree.
async fn check_all(region: &PaymentRegion, orders: &mut [WatchedOrder<'_>]) {
    region.wait_until_quiet().await;
    region.faults(json!({})).await;
    region.issue_invoices().await;
    let (mut provider, mut kept) = (region.provider_payments().await, 0);
    for (order, payment) in orders.iter_mut().zip(&mut provider) {
        kept += order.check(region).await;
        payment.reversals = order.reversals.clone();
    }

    let (books, mut problems) = (vec![read_books(region).await], ProblemList::default());
    invariant_lines(&books[0], &mut problems);
    invariant_payments(&books[0], &mut problems);
    invariant_provider(&books, &provider, &mut Default::default(), &mut problems);
    let problems = problems.into_problems();
    assert!(problems.is_empty(), "{problems:?}");
    assert_eq!(audit_invoices(&books[0]), [""; 0]);

    let promised = "SELECT coalesce(sum(open_amount - pending_amount), 0)::bigint FROM refund
                    WHERE promised_total IS NOT NULL";
    let account = ConcertRecords { books, provider: Some(provider) }.account().money["EUR"];
    assert_eq!(account.kept, kept - region.query_number(promised).await, "{account:?}");
}

async fn run_seed(seed: u64) {
    eprintln!("seed {seed}");
    let mut random = StdRng::seed_from_u64(seed);
    let (region, mut orders) = (PaymentRegion::new(100).await, Vec::new());
    if seed % 2 == 1 {
        region.set_vat_rate().await;
    }
    for round in 1..=ROUNDS {
        let faults = json!({"webhook_copies": 2, "webhook_jitter_ms": 150, "fail_after": 0.2,
                            "operations": ["refund"], "refunds_pending": random.random_bool(0.5)});
        region.faults(faults).await;
        for refund in region.open_refunds().await {
            if (refund.entry as usize + round).is_multiple_of(2) {
                region.decide(refund.id, Retry).await;
            } else if refund.entry % 3 == 0 && refund.reason != "outside" {
                region.decide(refund.id, PaidOtherwise("transfer")).await;
            }
        }

        for _ in 0..ORDERS_PER_ROUND {
            orders.push(WatchedOrder::pay(&region, &mut random).await);
        }
        if round == ROUNDS {
            region.cancel_concert().await;
        }
        for order in orders.iter().chain(&orders) {
            order.take_step(&mut random).await;
        }
        for WatchedOrder { order, .. } in orders.iter().step_by(2).filter(|_| seed % 2 == 1) {
            let done = region.correct_invoice(order.entry, json!({"vat_rate": 3 * round})).await;
            assert_matches!(done, Ok(_) | Err(FullyCredited | NoInvoice));
        }
        check_all(&region, &mut orders).await;
    }

    for WatchedOrder { order, .. } in &orders {
        while order.try_action("dispute-lost").await || order.try_action("refund-succeeded").await {
        }
    }
    check_all(&region, &mut orders).await;
    for refund in region.open_refunds().await {
        region.decide(refund.id, Retry).await;
    }
    check_all(&region, &mut orders).await;
    assert_eq!(region.open_refunds().await, []);
    assert_eq!(region.query_number("SELECT count(*) FROM ticket WHERE refund_id IS NULL").await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_cent_of_every_order_is_accounted_for_and_none_goes_back_twice() {
    let seeds = std::env::var("BOXOFFICE_MONEY_SEEDS").map_or(2, |seeds| seeds.parse().unwrap());
    for seed in 0..seeds {
        run_seed(seed).await;
    }
}
