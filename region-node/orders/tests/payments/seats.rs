//! Tests of what sales, late payments, refunds and disputes do to numbered seats.

use super::payment_region::{LONG_HOLD_MS, PRICE, PaymentRegion};
use inventory::holds::release::expire_holds;
use orders::notifications::sql::order;
use orders::payments::refunds::sql::cancellation::void_batch;
use orders::payments::refunds::sql::manual_refund::{RefundRequester, refund_order};
use orders::payments::refunds::sql::waiting_buyers::load_run_after_return;
use region_api::Entry;
use store::concerts::concert_lock::NoFencing;
use store::db::ReadColumns as _;
use uuid::Uuid;

const FREE: &str = "SELECT free_seats AS seats FROM quota";

/// A region with the seats 0 to 7 in one row, without background work.
async fn region_with_row() -> PaymentRegion {
    let region = PaymentRegion::without_background(8, |_| {}).await;
    let seats = "UPDATE quota SET owned_seats = '{[0,8)}', free_seats = '{[0,8)}'";
    region.sql.batch_execute(seats).await.unwrap();
    region
}

impl PaymentRegion {
    /// Makes a hold without seats, and then gives it these.
    async fn hold_seats(&self, first_seat: u32, quantity: i16) -> Entry {
        let set_aside = "BEGIN; CREATE TEMPORARY TABLE before ON COMMIT DROP AS TABLE quota;
                         UPDATE quota SET owned_seats = NULL, free_seats = NULL";
        self.sql.batch_execute(set_aside).await.unwrap();
        let entry = self.hold(quantity, LONG_HOLD_MS).await;
        let seat = format!(
            "UPDATE reservation SET first_seat = {first_seat} WHERE entry = {};
             UPDATE quota SET owned_seats = b.owned_seats,
                 free_seats = b.free_seats - multirange(seat_run({first_seat}, {quantity}))
             FROM before b; COMMIT",
            entry.to_i64()
        );
        self.sql.batch_execute(&seat).await.unwrap();
        entry
    }

    /// Returns the payment intent too.
    async fn sell_seats(&self, first_seat: u32, quantity: i16) -> (Entry, String) {
        let entry = self.hold_seats(first_seat, quantity).await;
        let started = self.start_payment(entry).await;
        self.pay(&started, "pm_card_visa").await;
        self.wait_for_state(entry, "sold").await;
        (entry, started.intent)
    }

    async fn expire_seats(&self, first_seat: u32, quantity: i16) -> Entry {
        let entry = self.hold_seats(first_seat, quantity).await;
        self.end_hold(entry).await;
        assert_eq!(expire_holds(&self.db, self.concert_id, 9, &NoFencing).await.unwrap().rows, 1);
        entry
    }

    /// The sets that a query finds, as text.
    async fn seats(&self, query: &str) -> Vec<String> {
        let rows = self.sql.query(query, &[]).await.unwrap();
        rows.iter().map(|row| row.seats("seats").unwrap().unwrap().to_string()).collect()
    }

    async fn ledger_seats(&self, kind: &str) -> Vec<String> {
        self.seats(&format!("SELECT seats FROM ledger WHERE kind = '{kind}' ORDER BY ledger_id"))
            .await
    }
}

#[tokio::test]
async fn a_refund_frees_just_the_seats_of_its_tickets() {
    let region = region_with_row().await;
    region.start_background();
    let (entry, intent) = region.sell_seats(2, 4).await;
    assert_eq!(region.query_number("SELECT count(*) FROM ticket WHERE seat = number + 1").await, 4);
    assert_eq!(region.ledger_seats("sell").await, ["2-5"]);

    let rows = region.sql.query("SELECT ticket_id FROM ticket ORDER BY number", &[]).await.unwrap();
    let tickets: Vec<Uuid> = rows.iter().map(|row| row.get(0)).collect();
    for (returned, run) in [(0..1, 3), (1..2, 1), (1..3, 2), (0..4, 8)] {
        let after = load_run_after_return(&region.db, region.concert_id, 0, &tickets[returned]);
        assert_eq!(after.await.unwrap(), run);
    }

    let by = RefundRequester::Operator { name: "ann", why: "ill", numbers: Some(&[2, 4]) };
    refund_order(&region.db, region.concert_id, entry.to_i64(), by, &NoFencing).await.unwrap();
    assert_eq!(region.seats(FREE).await, ["0-1,3,5-7"]);
    region.sell_seats(3, 1).await;

    region.wait_until_settled().await;
    region.provider_action(&intent, "refund").await;
    region.wait_for_state(entry, "refunded").await;
    assert_eq!(region.seats(FREE).await, ["0-2,4-7"]);
    assert_eq!(region.ledger_seats("refund").await, ["3,5", "2,4"]);
}

#[tokio::test]
async fn a_mail_leaves_out_the_seats_that_were_returned_or_given_away() {
    let region = region_with_row().await;
    region.start_background();
    let entry = region.sell_seats(0, 4).await.0.to_i64();
    let by = RefundRequester::Operator { name: "ann", why: "ill", numbers: Some(&[1]) };
    refund_order(&region.db, region.concert_id, entry, by, &NoFencing).await.unwrap();

    // Ticket 2 is given away, and ticket 3 has come back to its buyer.
    let transfers = "
        INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
        SELECT concert_id, entry, user_hash, 'id', 'Ann', 'ann@example.com', 'en' FROM reservation;
        UPDATE ticket SET owner_hash = gen_random_uuid(), transfers = 1 WHERE number = 2;
        UPDATE ticket SET owner_hash = (SELECT user_hash FROM reservation), transfers = 2
        WHERE number = 3";
    region.sql.batch_execute(transfers).await.unwrap();
    let mut order = order::load(&region.db, region.concert_id, entry, None).await.unwrap().unwrap();
    order.seats_gone.sort_unstable();
    assert_eq!(order.seats_gone, [1, 2]);
}

#[tokio::test]
async fn a_disputed_ticket_keeps_its_seat_until_the_dispute_is_lost() {
    let region = region_with_row().await;
    region.start_background();
    let (other, _) = region.sell_seats(0, 1).await;
    let (entry, intent) = region.sell_seats(1, 2).await;
    region.provider_action(&intent, "dispute").await;
    region.wait_until_true("SELECT count(*) = 2 FROM ticket WHERE status = 'void'").await;
    assert_eq!(region.seats(FREE).await, ["3-7"]);
    let twice = "UPDATE ticket SET seat = 1 WHERE entry = $1";
    let refused = region.sql.execute(twice, &[&other.to_i64()]).await.unwrap_err();
    assert_eq!(refused.as_db_error().unwrap().constraint(), Some("ticket_seat"));

    region.provider_action(&intent, "dispute-lost").await;
    region.wait_for_state(entry, "refunded").await;
    assert_eq!(region.seats(FREE).await, ["1-7"]);
}

#[tokio::test]
async fn a_late_payment_buys_its_own_seats_or_is_refunded() {
    let region = region_with_row().await;
    let same_seats = [region.expire_seats(0, 2).await, region.expire_seats(0, 2).await];
    let one_seat_taken = region.expire_seats(4, 2).await;
    assert_eq!(region.ledger_seats("release").await, ["0-1", "0-1", "4-5"]);
    region.hold_seats(5, 1).await;
    for entry in same_seats.into_iter().chain([one_seat_taken]) {
        region.stray_payment(entry, 2 * PRICE).await;
    }
    region.wait_until_true("SELECT count(*) >= 3 FROM webhook_event").await;

    region.start_background();
    region.wait_until_true("SELECT count(*) = 3 FROM payment WHERE status <> 'open'").await;
    assert_eq!(region.query_number("SELECT count(*) FROM refund").await, 2);
    assert_eq!(region.state(one_seat_taken).await.0, "expired");
    assert_eq!(region.ledger_seats("sell").await, ["0-1"]);
    assert_eq!(region.seats(FREE).await, ["2-4,6-7"]);
    let revival = "SELECT seats FROM ledger WHERE kind = 'hold' AND seats IS NOT NULL";
    assert_eq!(region.seats(revival).await, ["0-1"]);
}

#[tokio::test]
async fn a_cancellation_frees_the_seats_of_holds_and_orders() {
    let region = region_with_row().await;
    let background = region.start_background();
    region.sell_seats(0, 2).await;
    region.sell_seats(3, 1).await;
    region.hold_seats(5, 3).await;
    background.abort();

    let cancel = "UPDATE concert SET cancelled_at = now(), voiding_due_at = now()";
    region.sql.batch_execute(cancel).await.unwrap();
    void_batch(&region.db, region.concert_id, &NoFencing).await.unwrap();
    assert_eq!(region.seats(FREE).await, ["0-7"]);
    assert_eq!(region.ledger_seats("release").await, ["5-7"]);
    let refunds = "SELECT seats FROM ledger WHERE kind = 'refund' ORDER BY entry";
    assert_eq!(region.seats(refunds).await, ["0-1", "3"]);
}
