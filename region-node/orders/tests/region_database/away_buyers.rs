//! The mail to a buyer who is away, and the history of a hold that gave way.

use super::{connect, name, store_sale_in_first_schema};
use harness::local::testing::{self, TestDatabase};
use orders::history::order_history;
use orders::notifications::sql::away_buyer::AWAY_BUYER;
use region_api::{Entry, ReservationId, TierPreferences, UserHash};
use store::db::Db;
use tests::region::east;
use uuid::Uuid;

/// Decides the waiting entry of `sale.sql` without tickets.
const LEAVE: &str = "
    INSERT INTO reservation (concert_id, entry, user_hash, arrival_ms, state, quantity)
    SELECT concert_id, entry, user_hash, arrival_ms, 'cancelled', quantity FROM waitlist";

/// The sale of `sale.sql`, in which the buyer of entry 4 is in the deferred queue and has an
/// address.
async fn waiting_buyer() -> (TestDatabase, Db, Entry) {
    let database = testing::database().await.unwrap();
    let db = connect(&database).await;
    store_sale_in_first_schema(&db).await;
    db.migrate(&east()).await.unwrap();
    let contact = "
        INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
        SELECT concert_id, entry, user_hash, 'abc', '', 'a@example.org', 'en' FROM waitlist";
    db.execute(contact, &[]).await.unwrap();
    (database, db, Entry::new(0, 1, 4).unwrap())
}

#[tokio::test]
async fn only_a_buyer_who_still_waits_and_is_away_is_asked_to_come_back() {
    let (_database, db, entry) = waiting_buyer().await;
    for (change, is_mailed) in [
        ("UPDATE waitlist SET is_away = false", false),
        ("UPDATE waitlist SET is_away = true", true),
        ("UPDATE concert SET closed_at = now()", false),
        ("UPDATE concert SET closed_at = NULL", true),
        (LEAVE, false),
    ] {
        db.execute(change, &[]).await.unwrap();
        let row = db.query_opt(AWAY_BUYER.sql, &[&1_i32, &entry.to_i64()]).await.unwrap();
        assert_eq!(row.is_some(), is_mailed, "{change}");
    }
}

#[tokio::test]
async fn a_history_shows_a_hold_that_gave_way_and_no_exchange_of_seats() {
    let (_database, db, entry) = waiting_buyer().await;
    let user: Uuid = db.query_one("SELECT user_hash FROM waitlist", &[]).await.unwrap().get(0);
    let id = ReservationId {
        region: east(),
        concert: name(),
        entry,
        arrival_ms: 1004,
        user: UserHash::from_uuid(user),
        quantity: 4,
        tiers: TierPreferences::from([0]),
        any_quantity: false,
        identity: None,
    };
    let give_way = "INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets, at)
                    SELECT 1, 4, 'release', 0, entry, 4, now() - interval '1 min' FROM waitlist";
    let hold = "
        INSERT INTO reservation (concert_id, entry, user_hash, arrival_ms, state, tier, quantity,
            amount, held_at, hold_expires_at, commit_seq)
        SELECT 1, entry, user_hash, arrival_ms, 'held', 0, 4, 4000, now(), now(), 5 FROM waitlist";

    for (change, expected) in
        [(give_way, "queue.joined hold.gave_way"), (hold, "queue.joined hold.gave_way hold.made")]
    {
        db.execute(change, &[]).await.unwrap();
        let steps = order_history::load(&db, &id).await.unwrap().unwrap().steps;
        let mut names = Vec::from_iter(steps.iter().map(|step| step.step.as_str()));
        names.retain(|name| *name != "quota.granted");
        assert_eq!(names.join(" "), expected);
    }
}
