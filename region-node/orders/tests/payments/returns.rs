//! Tests of buyers' returns in batches, and of refunds behind a lock.

use super::payment_region::{ID_TEXT, LONG_HOLD_MS, PRICE, PaymentRegion};
use futures::future::{join_all, select_all};
use orders::payments::refunds::ReturnBatcher;
use orders::payments::refunds::sql::cancellation::void_batch;
use orders::payments::refunds::sql::manual_refund::ManualRefundError;
use orders::payments::sql::settle::sell_free;
use orders::tickets::sql::ticket_copies::record_uses;
use orders::tickets::sql::tickets::{CheckInResult, check_in_holder};
use region_api::wire::TicketUse;
use region_api::{Entry, Timestamp};
use serde_json::json;
use std::assert_matches;
use store::concerts::concert_lock::NoFencing;
use store::db::DbError;
use tokio_postgres::error::SqlState;
use uuid::Uuid;

/// The number of this database's connections that wait for a lock.
const WAITING: &str = "SELECT count(*) FROM pg_stat_activity
                       WHERE datname = current_database() AND wait_event_type = 'Lock'";
const LOCK_CONCERTS: &str = "SELECT FROM concert_lock FOR NO KEY UPDATE";
const REFUND_COMMITS: &str = "SELECT count(DISTINCT commit_seq) FROM ledger WHERE kind = 'refund'";
const VOID_TICKETS: &str = "SELECT count(*) FROM ticket WHERE status = 'void'";

struct SoldOrder {
    entry: i64,
    tickets: Vec<Uuid>,
}

async fn load_order(region: &PaymentRegion, entry: Entry) -> SoldOrder {
    let select = "SELECT array_agg(ticket_id ORDER BY number) FROM ticket WHERE entry = $1";
    let entry = entry.to_i64();
    SoldOrder { entry, tickets: region.sql.query_one(select, &[&entry]).await.unwrap().get(0) }
}

/// Sells orders of one free ticket each.
async fn sell_orders(region: &PaymentRegion, count: usize) -> Vec<SoldOrder> {
    let mut orders = Vec::new();
    for _ in 0..count {
        let entry = region.hold(1, LONG_HOLD_MS).await;
        let make_free = "UPDATE reservation SET amount = 0 WHERE state = 'held'";
        region.sql.batch_execute(make_free).await.unwrap();
        let sale = sell_free(&region.db, region.concert_id, entry.to_i64(), ID_TEXT, &NoFencing);
        assert!(sale.await.unwrap());
        orders.push(load_order(region, entry).await);
    }
    orders
}

async fn add_concert(region: &PaymentRegion) -> i32 {
    let insert = "
        WITH c AS (
            INSERT INTO concert (concert, title, venue, sale_opens_at, hold_ms, max_per_order,
                                 max_per_person, shards)
            VALUES ('other', 'Other', 'Hall', now(), 600000, 4, 4, 1) RETURNING concert_id
        ), t AS (
            INSERT INTO tier (concert_id, tier, name, title, price_amount, price_currency)
            SELECT concert_id, 0, 'A', 'A', 0, 'EUR' FROM c
        ), q AS (INSERT INTO quota (concert_id, tier, granted) SELECT concert_id, 0, 1 FROM c)
        INSERT INTO concert_lock (concert_id) SELECT concert_id FROM c RETURNING concert_id";
    region.sql.query_one(insert, &[]).await.unwrap().get(0)
}

/// Begins a transaction that keeps the locks of this statement until its `ROLLBACK`.
async fn keep_locks(region: &PaymentRegion, lock: &str) -> store::db::DedicatedConnection {
    let locker = region.db.dedicated("locker").await.unwrap();
    let begin = format!("BEGIN; SET idle_in_transaction_session_timeout = 0; {lock}");
    locker.client.batch_execute(&begin).await.unwrap();
    locker
}

fn batcher(region: &PaymentRegion, requests_max: usize) -> ReturnBatcher {
    ReturnBatcher::new(region.db.clone(), region.context.clone(), requests_max)
}

/// The returns share a batch, because the test's runtime has one thread.
async fn return_all(
    returns: &ReturnBatcher,
    concert_id: i32,
    orders: &[SoldOrder],
) -> Vec<Result<(), ManualRefundError>> {
    join_all(orders.iter().map(|it| returns.return_tickets(concert_id, it.entry, &it.tickets)))
        .await
}

fn is_busy(result: &Result<(), ManualRefundError>) -> bool {
    matches!(result, Err(ManualRefundError::Db(error)) if error.is_busy())
}

async fn admit(region: &PaymentRegion, ticket: Uuid) {
    let result = check_in_holder(&region.db, ticket, Uuid::nil(), None).await.unwrap();
    assert_matches!(result, CheckInResult::Admitted(_));
}

#[tokio::test]
async fn returns_behind_a_locked_concert_stop_neither_another_concert_nor_a_door() {
    let mut region = PaymentRegion::without_background(24, |_| {}).await;
    let (locked, orders) = (region.concert_id, sell_orders(&region, 24).await);
    let locker = keep_locks(&region, LOCK_CONCERTS).await;
    region.concert_id = add_concert(&region).await;
    let returns = batcher(&region, 100);

    let others = async {
        region.wait_until_true(&format!("SELECT ({WAITING}) > 0")).await;
        admit(&region, orders[0].tickets[0]).await;
        let sold = sell_orders(&region, 1).await;
        assert!(region.query_number(WAITING).await <= 1);
        return_all(&returns, region.concert_id, &sold).await.remove(0).unwrap();
    };
    let (refused, ()) = tokio::join!(return_all(&returns, locked, &orders), others);
    assert!(refused.iter().all(is_busy), "{refused:?}");
    assert_eq!(region.query_number(VOID_TICKETS).await, 1);

    locker.client.batch_execute("ROLLBACK").await.unwrap();
    let results = return_all(&returns, locked, &orders).await;
    assert_matches!(results[0], Err(ManualRefundError::Used(_)), "{results:?}");
    assert!(results[1..].iter().all(Result::is_ok), "{results:?}");
    assert_eq!(region.query_number(VOID_TICKETS).await, 24);
    assert_eq!(region.query_number(REFUND_COMMITS).await, 2, "one for each concert");
    assert_eq!(*region.context.noted.lock(), [2, 25]);
}

#[tokio::test]
async fn returns_beyond_the_share_of_their_concert_are_refused_without_waiting() {
    let region = PaymentRegion::without_background(6, |_| {}).await;
    let orders = sell_orders(&region, 6).await;

    let results = return_all(&batcher(&region, 4), region.concert_id, &orders).await;
    assert!(results[0].is_ok() && results[4..].iter().all(is_busy), "{results:?}");
}

#[tokio::test]
async fn returns_of_one_order_in_one_batch_refund_each_ticket_once() {
    let region = PaymentRegion::new(5).await;
    let (whole, partial) = (region.buy(2).await, region.buy(3).await);
    let (first, second) =
        (load_order(&region, whole.entry).await, load_order(&region, partial.entry).await);
    let asked = [
        (first.entry, vec![second.tickets[2]]),
        (first.entry, vec![first.tickets[0]]),
        (second.entry, vec![second.tickets[1], second.tickets[1]]),
        (first.entry, first.tickets.clone()),
        (second.entry, vec![second.tickets[1]]),
    ];
    let asked = asked.map(|(entry, tickets)| SoldOrder { entry, tickets });

    let results = return_all(&batcher(&region, 100), region.concert_id, &asked).await;
    assert_matches!(results[0], Err(ManualRefundError::UnknownTicket(_)), "{results:?}");
    assert!(results[1..].iter().all(Result::is_ok), "{results:?}");
    whole.expect(0, 2 * PRICE, &[]).await;
    partial.expect(2, PRICE, &[]).await;
    assert_eq!(region.state(whole.entry).await.0, "refunded");
    assert_eq!(region.query_number("SELECT refunded FROM quota").await, 3);
}

#[tokio::test]
async fn a_locked_or_failing_order_does_not_fail_the_other_returns_of_its_batch() {
    let region = PaymentRegion::without_background(4, |_| {}).await;
    let (id, orders) = (region.concert_id, sell_orders(&region, 4).await);
    let returns = batcher(&region, 100);

    let entry = orders[0].entry;
    let damage = format!("ALTER TABLE ticket ADD CHECK (status <> 'void' OR entry <> {entry})");
    region.sql.batch_execute(&damage).await.unwrap();
    let results = return_all(&returns, id, &orders[..2]).await;
    assert_matches!(results[..], [Err(ManualRefundError::Db(_)), Ok(())]);

    let lock = format!("SELECT FROM ticket WHERE entry = {} FOR UPDATE", orders[2].entry);
    let locker = keep_locks(&region, &lock).await;
    let both = orders[2..].iter().map(|it| returns.return_tickets(id, it.entry, &it.tickets));
    let (result, index, mut waiting) = select_all(both).await;
    assert!(result.is_ok() && index == 1, "{index}: {result:?}");
    locker.client.batch_execute("ROLLBACK").await.unwrap();
    waiting.remove(0).await.unwrap();
    assert_eq!(region.query_number(VOID_TICKETS).await, 3);
}

#[tokio::test]
async fn cancellations_and_reversals_give_way_while_their_concert_is_locked() {
    let region = PaymentRegion::new(1).await;
    let order = region.buy(1).await;
    region.faults(json!({"webhook_drop": 1.0})).await;
    order.then("refund").await;
    let locker = keep_locks(&region, LOCK_CONCERTS).await;

    let (voided, reversed) = tokio::join!(
        void_batch(&region.db, region.concert_id, &NoFencing),
        region.payments.reconcile_payment(&order.intent),
    );
    // The time limit of statements would end both too, but much later.
    let Err(DbError::Postgres(error)) = &voided else { panic!("{voided:?}") };
    assert_eq!(error.code(), Some(&SqlState::LOCK_NOT_AVAILABLE));
    let error = reversed.unwrap_err().to_string();
    assert!(error.contains(SqlState::LOCK_NOT_AVAILABLE.code()), "{error}");

    locker.client.batch_execute("ROLLBACK").await.unwrap();
    region.payments.reconcile_payment(&order.intent).await.unwrap();
    assert_eq!(region.state(order.entry).await.0, "refunded");
}

#[tokio::test]
async fn a_cancellation_waits_for_a_locked_copy_only_after_it_has_committed_the_others() {
    let region = PaymentRegion::without_background(1, |_| {}).await;
    let copies = "
        INSERT INTO ticket_copy (ticket_id, region, concert, tier, entry, number, quantity,
            user_hash, reservation, code, amount, currency, status, issued_at)
        SELECT gen_random_uuid(), 'west', 'demo', 'A', 1, n, 2, gen_random_uuid(), '', '', 1000,
            'EUR', 'valid', now() FROM generate_series(1, 2) n";
    region.sql.batch_execute(copies).await.unwrap();
    let add_list = r#"UPDATE concert SET settings = '{"waiting_list_hold_ms": 3600000}'"#;
    region.sql.batch_execute(add_list).await.unwrap();
    region.cancel_concert().await;
    let void = async || void_batch(&region.db, region.concert_id, &NoFencing).await.unwrap();
    let voided = "SELECT count(*) FROM ticket_copy WHERE status = 'void'";

    let lock = "SELECT FROM ticket_copy WHERE number = 2 FOR NO KEY UPDATE";
    // A batch without holds must not go through the waiting list either.
    let locker = keep_locks(&region, &format!("LOCK list_entry IN SHARE MODE; {lock}")).await;
    assert!(!void().await.is_done);
    assert_eq!(region.query_number(voided).await, 1);
    locker.client.batch_execute("ROLLBACK").await.unwrap();

    assert!(!region.during_change(lock, void()).await.is_done);
    assert_eq!(region.query_number(voided).await, 2);
    assert!(void().await.is_done);
}

#[tokio::test]
async fn a_cancellation_ends_a_long_waiting_list_in_batches() {
    let region = PaymentRegion::without_background(1, |_| {}).await;
    region.cancel_concert().await;
    let add_list = r#"
        UPDATE concert SET settings = '{"waiting_list_hold_ms": 3600000}';
        INSERT INTO list_entry (concert_id, user_hash, quantity, any_quantity, tiers, name, email,
            language, place_ms, state)
        SELECT concert_id, gen_random_uuid(), 1, false, '{0}', '', n::text, 'en', n, 'waiting'
        FROM concert, generate_series(1, 5001) n"#;
    region.sql.batch_execute(add_list).await.unwrap();

    let waiting = "SELECT count(*) FROM list_entry WHERE state = 'waiting'";
    for expected in [(false, 1), (false, 0), (true, 0)] {
        let batch = void_batch(&region.db, region.concert_id, &NoFencing).await.unwrap();
        assert_eq!((batch.is_done, region.query_number(waiting).await), expected);
    }
}

#[tokio::test]
async fn comparisons_with_the_provider_leave_connections_for_sales_and_doors() {
    let region = PaymentRegion::new(2).await;
    let order = region.buy(1).await;
    region.wait_until_quiet().await;
    let locker = keep_locks(&region, "SELECT FROM ticket FOR UPDATE").await;

    let comparisons = join_all((0..16).map(|_| region.payments.reconcile_payment(&order.intent)));
    let others = async {
        region.wait_until_true(&format!("SELECT ({WAITING}) >= 4")).await;
        let sold = load_order(&region, region.buy(1).await.entry).await;
        admit(&region, sold.tickets[0]).await;
        assert_eq!(region.query_number(WAITING).await, 4);
        locker.client.batch_execute("ROLLBACK").await.unwrap();
    };
    let (results, ()) = tokio::join!(comparisons, others);
    assert!(results.iter().all(Result::is_ok), "{results:?}");
}

#[tokio::test]
async fn reported_admissions_lock_their_tickets_in_the_order_of_refunds() {
    let region = PaymentRegion::without_background(2, |_| {}).await;
    let orders = sell_orders(&region, 2).await;
    let lock = |entry: i64| format!("SELECT FROM ticket WHERE entry = {entry} FOR UPDATE NOWAIT");
    let locker = keep_locks(&region, &lock(orders[0].entry)).await;
    let used_at = Timestamp::from_ms(1_000);
    let uses = [1, 0].map(|index| TicketUse { ticket: orders[index].tickets[0], used_at });

    let refund = async {
        region.wait_until_true(&format!("SELECT ({WAITING}) > 0")).await;
        locker.client.batch_execute(&format!("{}; ROLLBACK", lock(orders[1].entry))).await.unwrap();
    };
    tokio::join!(record_uses(&region.db, &uses), refund).0.unwrap();
    assert_eq!(region.query_number("SELECT count(used_at) FROM ticket").await, 2);
}

#[tokio::test]
async fn webhooks_about_refunds_count_their_calls_on_one_connection() {
    let region = PaymentRegion::without_background(2, |_| {}).await;
    let sold = sell_orders(&region, 1).await;
    let intent = region.start_payment(region.hold(1, LONG_HOLD_MS).await).await.intent;
    let refund = json!({"payment_intent": intent, "amount": PRICE, "currency": "eur"});
    let locker = keep_locks(&region, "LOCK provider_limit IN EXCLUSIVE MODE").await;

    let webhooks = (0..24).map(|_| region.webhook("evt_1", "refund.failed", refund.clone()));
    let door = async {
        region.wait_until_true(&format!("SELECT ({WAITING}) > 0")).await;
        admit(&region, sold[0].tickets[0]).await;
        assert_eq!(region.query_number(WAITING).await, 1);
        locker.client.batch_execute("ROLLBACK").await.unwrap();
    };
    let (results, ()) = tokio::join!(join_all(webhooks), door);
    assert!(results.iter().all(Result::is_ok), "{results:?}");
}
