//! Orders whose tickets have different prices: the choice, its race with the payment, and refunds.

use super::payment_region::{ID_TEXT, LONG_HOLD_MS, PRICE, PaymentRegion};
use inventory::fencing::restore_search;
use orders::payments::PaymentStartError;
use orders::prices::choice::{self, PriceChoice, PriceChoiceError};
use region_api::Entry;
use region_api::wire::{CategoryName, ConcertDefinition};
use serde_json::{Value, json};
use std::assert_matches;

pub(super) const CHILD: i64 = 1_700;
/// The categories of the tier. A child and a patron cost as much as two full prices.
pub(super) const CATEGORIES: [(&str, i64); 4] =
    [("full", PRICE), ("child", CHILD), ("patron", 2 * PRICE - CHILD), ("baby", 0)];

fn definition() -> ConcertDefinition {
    let mut definition = tests::region::definition(&[100], 1);
    let prices = CATEGORIES[1..].iter().chain(&[("tiny", 1)]);
    let prices: Value =
        prices.map(|(name, price)| json!({"name": name, "amount": price})).collect();
    definition.tiers[0].prices = serde_json::from_value(prices).unwrap();
    definition
}

impl PaymentRegion {
    async fn choose(&self, entry: Entry, names: &[&str]) -> Result<(), PriceChoiceError> {
        let names: Vec<CategoryName> = names.iter().map(|name| name.parse().unwrap()).collect();
        let choice = PriceChoice { names: Some(&names), opened: None };
        choice::choose(&self.db, self.concert_id, entry, &definition(), choice).await
    }

    /// Holds one ticket of each of these categories.
    pub(super) async fn hold_at(&self, names: &[&str]) -> Entry {
        let entry = self.hold(names.len() as i16, LONG_HOLD_MS).await;
        self.choose(entry, names).await.unwrap();
        entry
    }

    async fn lines(&self, entry: Entry) -> Value {
        let select = "SELECT coalesce(lines, 'null') FROM reservation WHERE entry = $1";
        self.sql.query_one(select, &[&entry.to_i64()]).await.unwrap().get(0)
    }

    async fn kept_at_provider(&self) -> i64 {
        self.wait_until_settled().await;
        self.provider_payments().await.iter().map(|payment| payment.kept).sum()
    }
}

#[tokio::test]
async fn a_payment_that_was_opened_for_earlier_prices_is_closed_and_buys_nothing() {
    let region = PaymentRegion::new(10).await;
    let entry = region.hold_at(&["full", "child"]).await;

    // The choice waits for this lock. The payment opens meanwhile, and waits behind the choice.
    let first_waits = "SELECT bool_or(pg_backend_pid() = ANY (pg_blocking_pids(pid)))
                       FROM pg_locks WHERE NOT granted";
    let second_waits = "SELECT bool_or(pg_backend_pid() = ANY (pg_blocking_pids(first)))
                        FROM pg_locks, unnest(pg_blocking_pids(pid)) first WHERE NOT granted";
    region.sql.batch_execute("BEGIN; SELECT FROM reservation FOR UPDATE").await.unwrap();
    let opening = async {
        region.wait_until_true(first_waits).await;
        let unlock = async {
            region.wait_until_true(second_waits).await;
            region.sql.batch_execute("COMMIT").await.unwrap();
        };
        tokio::join!(region.payments.start(region.concert_id, entry, ID_TEXT), unlock).0
    };
    let (chosen, opened) = tokio::join!(region.choose(entry, &["full", "full"]), opening);
    chosen.unwrap();
    assert_matches!(opened, Err(PaymentStartError::PricesChanged));
    region.wait_until_true("SELECT bool_and(status = 'cancelled') FROM payment").await;

    // The first choice again must not get the closed payment again.
    region.choose(entry, &["full", "child"]).await.unwrap();
    let stale = region.payments.open(region.concert_id, entry, ID_TEXT, None, None, Some(PRICE));
    assert!(matches!(stale.await, Err(PaymentStartError::PricesChanged)));
    let payment = region.start_payment(entry).await;
    region.choose(entry, &["full", "child"]).await.unwrap();
    let late = region.choose(entry, &["full", "baby"]).await;
    assert_matches!(late, Err(PriceChoiceError::PaymentBegun));

    assert_eq!(region.pay(&payment, "pm_card_visa").await, 200);
    region.wait_for_state(entry, "sold").await;
    region.assert_books_balance().await;
    assert_eq!(region.kept_at_provider().await, PRICE + CHILD);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whichever_of_a_choice_and_a_payment_comes_first_the_order_costs_what_was_paid() {
    let (region, mut expected) = (PaymentRegion::new(40).await, 0);
    for round in 0..20 {
        let entry = region.hold(2, LONG_HOLD_MS).await;
        let choosing = async {
            // Each query lets the payment get a step further.
            for _ in 0..round {
                region.query_number("SELECT count(*) FROM payment").await;
            }
            region.choose(entry, &["full", "child"]).await
        };
        let opening = region.payments.start(region.concert_id, entry, ID_TEXT);
        expected += match tokio::join!(choosing, opening) {
            (Ok(()), Ok(_) | Err(PaymentStartError::PricesChanged)) => PRICE + CHILD,
            (Err(PriceChoiceError::PaymentBegun), Ok(_)) => 2 * PRICE,
            other => panic!("{other:?}"),
        };
        region.pay_hold(entry).await;
    }
    region.wait_until_true("SELECT bool_and(state = 'sold') FROM reservation").await;
    region.assert_books_balance().await;
    assert_eq!(region.kept_at_provider().await, expected);
}

#[tokio::test]
async fn a_payment_that_the_database_lacks_buys_only_the_choice_for_which_it_was_opened() {
    let region = PaymentRegion::new(10).await;
    region.faults(json!({ "webhook_drop": 1.0 })).await;
    let mut orders = Vec::new();
    for names in [["full", "child"], ["full", "child"], ["patron", "child"], ["patron", "child"]] {
        orders.push(region.pay_hold(region.hold_at(&names).await).await.entry);
    }
    let [same, before_choice, same_sum, chosen_again] = orders[..] else { unreachable!() };

    // The restored database has no payments, and three of its holds are from before the choice.
    let restore = format!(
        "UPDATE reservation SET intent = NULL; DELETE FROM payment;
         UPDATE reservation SET lines = NULL, full_price = NULL, prices_id = NULL,
             amount = 2 * {PRICE} WHERE entry <> {}",
        same.to_i64()
    );
    region.sql.batch_execute(&restore).await.unwrap();
    region.choose(chosen_again, &["child", "patron"]).await.unwrap();
    restore_search::begin(&region.db).await.unwrap();

    region.wait_for_state(same, "sold").await;
    let refunded = "SELECT count(done_at) = 3 FROM refund WHERE reason = 'wrong_amount'";
    region.wait_until_true(refunded).await;
    for entry in [before_choice, same_sum, chosen_again] {
        assert_eq!(region.state(entry).await.0, "held");
    }
    assert_eq!(region.kept_at_provider().await, PRICE + CHILD);
}

#[tokio::test]
async fn every_kind_of_sale_gives_an_order_its_lines_if_it_has_a_fee_or_a_tax() {
    let region = PaymentRegion::new(20).await;
    assert_eq!(region.lines(region.buy(2).await.entry).await, Value::Null);
    let (free, late) = (region.hold_at(&["baby"]).await, region.hold_at(&["child"]).await);
    let terms = "UPDATE concert SET vat_rate = 8.1; UPDATE tier SET fee = 6000";
    region.sql.batch_execute(terms).await.unwrap();

    let line = json!({"amount": PRICE, "fee": PRICE, "vat_rate": 8.1});
    assert_eq!(region.lines(region.buy(2).await.entry).await, json!([line, line]));

    let refused = region.choose(free, &["tiny"]).await;
    assert_matches!(refused, Err(PriceChoiceError::Unchargeable(_)));
    assert_eq!(region.start_payment(free).await.intent, "free");
    let line = json!({"category": "baby", "title": "baby", "amount": 0, "vat_rate": 8.1});
    assert_eq!(region.lines(free).await, json!([line]));

    region.faults(json!({ "paid_after_cancel": "cancel_ok" })).await;
    region.start_payment(late).await;
    assert!(region.cancel(late).await);
    region.sql.batch_execute("UPDATE payment SET check_after = now()").await.unwrap();
    let ended = region.choose(late, &["full"]).await;
    assert_matches!(ended, Err(PriceChoiceError::NotHeld));
    region.wait_for_state(late, "sold").await;
    let line = json!({"category": "child", "title": "child", "amount": CHILD, "vat_rate": 8.1});
    assert_eq!(region.lines(late).await, json!([line]));
    assert_eq!(region.kept_at_provider().await, 4 * PRICE + CHILD);

    let untaxed = region.hold_at(&["baby"]).await;
    let removal = "UPDATE concert SET vat_rate = NULL; UPDATE tier SET fee = NULL;
                   UPDATE reservation SET lines = jsonb_set(lines, '{0,vat_rate}', '8.1')
                   WHERE state = 'held'";
    region.sql.batch_execute(removal).await.unwrap();
    region.start_payment(untaxed).await;
    let line = json!({"category": "baby", "title": "baby", "amount": 0});
    assert_eq!(region.lines(untaxed).await, json!([line]), "the rate was removed after the choice");
}

#[tokio::test]
async fn a_free_ticket_stays_valid_when_the_money_of_all_others_has_gone_back() {
    let region = PaymentRegion::new(10).await;
    let order = region.pay_hold(region.hold_at(&["full", "baby", "child"]).await).await;
    region.wait_for_state(order.entry, "sold").await;
    order.return_ticket(3).await;
    order.expect(2, CHILD, &[]).await;
    order.return_ticket(1).await;
    order.expect(1, PRICE + CHILD, &[]).await;
    order.return_ticket(2).await;
    order.expect(0, PRICE + CHILD, &[]).await;
    assert_eq!(region.state(order.entry).await.0, "refunded");
}
