//! The revenue follows each change of own and inherited orders, and outlasts their deletion.

use super::export::region_with_sales;
use super::name;
use orders::revenue::{catch_up, load_report};
use orders::review::load_page;
use orders::settlement::archive;
use region_api::revenue::RevenueGrouping::{self, Day, Payment, Tier, Today};
use region_api::revenue::RevenueRow;
use region_api::review::ReviewQuery;
use region_api::{ConcertHasher, MasterKeys, VenueZone};
use store::db::Db;
use tests::wait_until;
use tokio_util::sync::CancellationToken;

/// Beside the five orders, 200 of three tickets from before the upgrade: a batch ends within one.
const OLD_ORDERS: &str = "
INSERT INTO reservation (concert_id, entry, user_hash, request_id, arrival_ms, state, tier,
    quantity, amount, held_at, hold_expires_at, commit_seq)
SELECT 1, 1::bigint << 40 | n, gen_random_uuid(), gen_random_uuid(), n, 'sold', 0, 3, 30, now(),
    now(), 2
FROM generate_series(101, 300) n;
INSERT INTO ticket (ticket_id, concert_id, entry, number, tier, holder_hash, status)
SELECT gen_random_uuid(), 1, entry, n, 0, user_hash, 'valid'
FROM reservation, generate_series(1, 3) n WHERE amount = 30;
DELETE FROM summary_due;
INSERT INTO summary_due (concert_id, scope) VALUES (1, 'later'), (1, 'inherited')";

fn shop_zone() -> VenueZone {
    "UTC".parse().unwrap()
}

/// Key, orders, tickets, paid and refunded of each row after a change.
async fn rows_after(db: &Db, change: &str, by: RevenueGrouping) -> String {
    db.client().await.unwrap().batch_execute(change).await.unwrap();
    let load = async || load_report(db, &[name()], by, &shop_zone()).await.unwrap();
    wait_until("the changes are added", async || {
        catch_up(db, &shop_zone()).await.unwrap();
        !load().await.is_behind
    })
    .await;

    let text = |RevenueRow { key, sums, .. }: RevenueRow| {
        format!("{key} {} {} {} {}", sums.orders, sums.tickets, sums.paid, sums.refunded)
    };
    load().await.rows.into_iter().map(text).collect::<Vec<_>>().join(", ")
}

#[tokio::test]
async fn each_order_counts_once_in_its_present_state() {
    let (_database, db) = region_with_sales().await;
    let refund = "UPDATE ticket SET status = 'void', refund_id = ticket_id WHERE number = 4";
    let refund_copy = "UPDATE ticket_copy SET status = 'void', refunded = true
                       WHERE number = 1 AND entry % 16 = 7";
    let move_east = "UPDATE concert SET time_zone = 'Asia/Tokyo'";
    let other_heir = r#"UPDATE region SET write_offs =
        '{"west": {"at": "2021-01-01T00:00:00Z", "has_restarted": false, "heir": "south"}}'"#;
    let in_cash = "UPDATE reservation SET paid_by = 'cash' WHERE quantity = 4;
                   INSERT INTO summary_due (concert_id, scope) VALUES (1, 'later')";
    let by_payment = "cash 1 4 4000 1000, online 1 2 2000 0";
    for (change, by, expected) in [
        ("UPDATE tier SET price_amount = 1", Tier, "A 5 12 7800 0"),
        (refund, Tier, "A 5 12 7800 1000"),
        (refund_copy, Tier, "A 5 12 7800 1300"),
        ("UPDATE ticket SET issued_at = '2020-05-01T20:00Z'", Today, "earlier 5 12 7800 1300"),
        (move_east, Day, "1970-01-01 3 6 1800 300, 2020-05-02 2 6 6000 1000"),
        (other_heir, Day, "2020-05-02 2 6 6000 1000"),
        (in_cash, Payment, by_payment),
        ("UPDATE concert SET archived_at = now()", Tier, "A 2 6 6000 1000"),
    ] {
        assert_eq!(rows_after(&db, change, by).await, expected, "{change}");
    }

    archive::delete_rows(&db, &[1]).await.unwrap();
    let late = "SELECT note_summary_due(1, 1::bigint << 40 | 2, NULL)";
    assert_eq!(rows_after(&db, late, Tier).await, "A 2 6 6000 1000");
    assert_eq!(rows_after(&db, late, Payment).await, by_payment);
}

#[tokio::test]
async fn two_nodes_add_old_orders_in_batches() {
    let (_database, db) = region_with_sales().await;
    db.client().await.unwrap().batch_execute(OLD_ORDERS).await.unwrap();
    let shutdown = CancellationToken::new();
    for _ in 0..2 {
        tokio::spawn(orders::revenue::run(db.clone(), shop_zone(), shutdown.clone()));
    }
    assert_eq!(rows_after(&db, "SELECT", Tier).await, "A 205 612 13800 0");
    shutdown.cancel();
}

#[tokio::test]
async fn an_unreadable_order_holds_up_no_other_and_counts_once_it_is_repaired() {
    let (_database, db) = region_with_sales().await;
    let damage = r#"UPDATE reservation SET lines = '[{"title": 1}, {"title": 1}]'
                    WHERE quantity = 2"#;
    db.client().await.unwrap().batch_execute(damage).await.unwrap();
    let load = async || load_report(&db, &[name()], Tier, &shop_zone()).await.unwrap();
    wait_until("the other orders are added", async || {
        catch_up(&db, &shop_zone()).await.unwrap();
        load().await.rows.first().is_some_and(|row| row.sums.orders == 4)
    })
    .await;
    assert!(load().await.is_behind);

    let waiting = "SELECT DISTINCT entry FROM summary_due WHERE retry_at IS NOT NULL";
    assert_eq!(db.query(waiting, &[]).await.unwrap().len(), 1);

    let repair = "UPDATE reservation SET lines = NULL; UPDATE summary_due SET retry_at = now()";
    assert_eq!(rows_after(&db, repair, Tier).await, "A 5 12 7800 0");
}

#[tokio::test]
async fn a_review_counts_inherited_orders_and_leaves_out_the_box_office_and_void_tickets() {
    let (_database, db) = region_with_sales().await;
    let change = "UPDATE reservation SET paid_by = 'cash' WHERE quantity = 4;
                  UPDATE ticket SET status = 'void' WHERE number = 2;
                  UPDATE ticket SET status = 'used', used_at = now() WHERE number = 1";
    rows_after(&db, change, Tier).await;
    let (east, mut master) = (tests::region::east(), MasterKeys::new(&rand::random()).unwrap());
    master.add_region(&east);
    let ring = master.rings().remove(&east).unwrap();
    let concert = store::concerts::load(&db, &name()).await.unwrap().unwrap();
    let hasher = ConcertHasher::new(&ring, concert.hash_key).unwrap();

    let page = load_page(&db, &east, &concert, &hasher, ReviewQuery::default()).await.unwrap();
    assert_eq!(Vec::from_iter(page.inherited), [("west".parse().unwrap(), 3)]);
    assert_eq!(Vec::from_iter(page.orders.iter().map(|it| (it.tickets, it.used))), [(1, true)]);
}
