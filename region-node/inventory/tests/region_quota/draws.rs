//! A concert under arbiters whose draw is not done. No coordinator of draws runs here.

use region_api::wire::{ConcertDefinition, DrawDefinition};
use region_api::{Entry, Timestamp};
use std::time::Duration;
use tests::region::migrated_database;
use tests::wait_until;

use super::arbiter::TestArbiter;
use super::region::Region;
use super::sql::definition;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_queue_waits_for_a_draw_and_the_entries_of_a_removed_draw_are_served() {
    let arbiter = TestArbiter::start().await;
    let draw = Some(DrawDefinition::opening_at(Timestamp::from_ms(1)));
    arbiter.define(&ConcertDefinition { draw, ..definition(&[100, 50]) });
    let database = migrated_database().await;
    let region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    let copied = Entry::new(0, 1, 900).unwrap();
    let copy = "INSERT INTO draw_entry
                    (concert_id, entry, user_hash, arrival_ms, quantity, any_quantity, tiers)
                SELECT concert_id, $1, gen_random_uuid(), 5, 2, false, '{0,1}' FROM concert";
    region.services().db.execute(copy, &[&copied.to_i64()]).await.unwrap();

    let later = region.join(1, 1).await;
    arbiter.grant("A", 5);
    wait_until("the grant", async || region.counters("A").await.granted.get() == 5).await;
    region.assert_stays_queued(&later, Duration::from_millis(300)).await;

    arbiter.define(&definition(&[100, 50]));
    region.held(&later).await;
    wait_until("the entry has its hold", async || {
        region.state(copied).await.as_deref() == Some("held")
    })
    .await;
}
