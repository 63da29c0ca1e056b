//! Holds while their buyers cannot pay.

use super::sale_region::{SaleRegion, definition};
use harness::StateWait;
use inventory::holds::recycler;
use store::hold_clock::HoldClock;

/// A region with ten minutes to pay, and a hold for each of these remaining times.
async fn region_with_holds(left: &[&str]) -> SaleRegion {
    let mut definition = definition(&[10]);
    definition.hold_ms = 600_000;
    let region = SaleRegion::new(&definition).await;
    for (user, left) in (1..).zip(left) {
        let entry = region.join(user, 1, &[0], false).await.entry.to_i64();
        region.allocate(4).await.unwrap();
        let set = format!("UPDATE reservation SET hold_expires_at = now() + interval '{left}'");
        region.exec(&format!("{set} WHERE entry = {entry}")).await;
    }
    HoldClock::default().round(&region.services.db, true).await.unwrap();
    region
}

/// Lets this time pass without any node.
async fn stop_for(region: &SaleRegion, time: &str) {
    let update = format!(
        "UPDATE hold_clock SET running_at = running_at - interval '{time}';
         UPDATE reservation SET held_at = held_at - interval '{time}',
             changed_at = changed_at - interval '{time}',
             hold_expires_at = hold_expires_at - interval '{time}'"
    );
    region.exec(&update).await;
}

/// In the order of the joins.
async fn minutes_left(region: &SaleRegion) -> Vec<i32> {
    let select = "SELECT round(extract(epoch FROM hold_expires_at - now()) / 60)::integer
                  FROM reservation ORDER BY arrival_ms";
    region.services.db.query(select, &[]).await.unwrap().iter().map(|row| row.get(0)).collect()
}

#[tokio::test]
async fn an_outage_ends_no_hold_and_gives_each_its_time_back_once() {
    for (outage, expected) in [("3 min", [-4, 3, 8, 720]), ("2 days", [-2_881, 10, 10, 720])] {
        let region = region_with_holds(&["-1 min", "1 min", "8 min", "12 h"]).await;
        stop_for(&region, outage).await;
        let expired = recycler::round(&region.services).await.unwrap();
        assert_eq!(expired, 1, "only the hold that had ended before");

        let db = &region.services.db;
        for takes_payments in [false, true, true] {
            HoldClock::default().round(db, takes_payments).await.unwrap();
            assert_eq!(recycler::round(&region.services).await.unwrap(), 0);
            assert!(minutes_left(&region).await[1..].iter().all(|left| *left > 0), "{outage}");
        }
        assert_eq!(minutes_left(&region).await, expected, "{outage}");
    }
}

#[tokio::test]
async fn no_hold_is_moved_beyond_the_end_of_its_day() {
    let region = region_with_holds(&["8 min"]).await;
    stop_for(&region, "1 h").await;
    let day = "UPDATE tier SET admits_from = now(), admits_until = now() + interval '2 min'";
    region.exec(day).await;
    HoldClock::default().round(&region.services.db, true).await.unwrap();
    assert_eq!(minutes_left(&region).await, [2]);
}

#[tokio::test]
async fn a_node_that_starts_beside_a_working_one_moves_no_hold() {
    let region = region_with_holds(&["1 min"]).await;
    stop_for(&region, "3 min").await;
    region.exec("UPDATE hold_clock SET running_at = now() + interval '0.5 s'").await;
    HoldClock::default().round(&region.services.db, true).await.unwrap();
    assert_eq!(recycler::round(&region.services).await.unwrap(), 1);
}

#[tokio::test]
async fn the_holds_of_a_halted_concert_outlast_its_halt() {
    let region = region_with_holds(&["30 s"]).await;
    let (db, mut clock) = (&region.services.db, HoldClock::default());
    region.exec("UPDATE concert_lock SET halt_reason = 'an older copy'").await;
    clock.round(db, true).await.unwrap();
    region.exec("UPDATE reservation SET hold_expires_at = now()").await;

    let running = "SELECT count(*) FROM reservation WHERE hold_expires_at > now()";
    let wait = StateWait::seconds(30).every_ms(200);
    while region.count(running).await == 0 {
        assert!(wait.pause().await, "the hold is not moved");
        clock.round(db, true).await.unwrap();
    }
    region.exec("UPDATE concert_lock SET halt_reason = NULL").await;
    clock.round(db, true).await.unwrap();
    assert_eq!(recycler::round(&region.services).await.unwrap(), 0);
}
