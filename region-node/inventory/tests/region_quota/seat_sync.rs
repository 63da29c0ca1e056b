//! The sync task with numbered seats: maps, grants and returns.

use crate::allocator_steps::join;
use arbiter_api::ConcertOrder;
use quota_protocol::command::CommandOutcome;
use quota_protocol::holder::SliceSeats;
use quota_protocol::message::PoolReport;
use quota_protocol::{PoolId, QuotaCommand, SeatSet};
use region_api::wire::{ConcertDefinition, SeatChoice};
use region_api::{SeatMap, Timestamp};
use std::assert_matches;
use std::collections::BTreeMap;
use store::concerts;
use tests::region::migrated_database;
use tests::seats::{STALLS_SEATS, definition_with_seats, hall, hall_with_rows, seats};
use tests::wait_until;

use super::arbiter::{TestArbiter, east, pool, tickets};
use super::region::Region;
use super::sql::definition;

impl TestArbiter {
    fn store_map(&self, map: &SeatMap) {
        self.state.lock().maps.insert(map.id(), map.clone());
    }

    /// Defines or changes a concert, without pools.
    fn announce(&self, order: ConcertOrder) {
        let mut state = self.state.lock();
        state.concerts.retain(|other| other.concert != order.concert);
        state.concerts.push(order);
        state.concerts_version += 1;
    }

    fn grant_seats(&self, pool: PoolId, text: &str) {
        let (mut state, added) = (self.state.lock(), seats(text));
        let granted = state.issuer.slice(&east(), &pool).granted + tickets(added.count());
        let (region, epoch) = (east(), state.issuer.current_registration(&east()).epoch);
        let grant = QuotaCommand::GrantUpTo { region, epoch, pool, granted, seats: Some(added) };
        let outcome = state.issuer.apply(&grant);
        assert_matches!(outcome, CommandOutcome::Granted(_));
    }

    /// Waits until the latest row of the only pool passes a test, and returns it.
    async fn reported(&self, what: &str, test: impl Fn(&PoolReport) -> bool) -> PoolReport {
        let row = || self.state.lock().reports.get(&east())?.pools.first().cloned();
        let mut found = None;
        wait_until(what, async || {
            found = row().filter(&test);
            found.is_some()
        })
        .await;
        found.unwrap()
    }

    fn unallocated_seats(&self, tier: &str) -> SeatSet {
        self.state.lock().issuer.pools()[&pool(tier)].seats.as_ref().unwrap().unallocated.clone()
    }
}

fn order(concert: &str, definition: ConcertDefinition) -> ConcertOrder {
    ConcertOrder::new(concert.parse().unwrap(), definition)
}

/// Waits until the region has these seats of a tier, and no return is open.
async fn wait_for_seats(region: &Region, tier: &str, owned: &str, free: &str) {
    let wanted = SliceSeats { owned: seats(owned), free: seats(free), returning: SeatSet::EMPTY };
    wait_until(&format!("the region has {wanted:?}"), async || {
        region.own().await.stored.seats.get(&pool(tier)) == Some(&wanted)
    })
    .await;
}

async fn stored_definition(region: &Region) -> Option<ConcertDefinition> {
    let row = concerts::load(&region.services().db, &"demo".parse().unwrap()).await.unwrap();
    row.map(|row| row.definition)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn short_runs_go_back_unasked_and_the_worst_seats_on_request() {
    let arbiter = TestArbiter::start().await;
    arbiter.store_map(&hall());
    arbiter.define(&definition_with_seats(&hall(), &[STALLS_SEATS], 2));
    let database = migrated_database().await;
    let region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    arbiter.state.lock().faults = [10, 10, 30, 30];

    let pair = region.join(1, 2).await;
    arbiter.grant_seats(pool("A"), "0,2,4");
    wait_for_seats(&region, "A", "", "").await;
    assert_eq!(arbiter.unallocated_seats("A"), seats(STALLS_SEATS));

    arbiter.grant_seats(pool("A"), "0-5");
    region.held(&pair).await;
    arbiter.grant_seats(pool("A"), "7-12");
    wait_for_seats(&region, "A", "0-5,7-12", "2-5,7-12").await;
    arbiter.request_return("A", 3);
    wait_for_seats(&region, "A", "0-5", "2-5").await;
    assert_eq!(arbiter.unallocated_seats("A"), seats("7-12,14-21"));
    arbiter.audit(&region.services().db).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_map_that_does_not_arrive_delays_only_its_own_concert() {
    let arbiter = TestArbiter::start().await;
    let former_hall = hall_with_rows(&[6]);
    arbiter.store_map(&former_hall);
    arbiter.announce(order("demo", definition_with_seats(&former_hall, &["0-5"], 2)));
    let database = migrated_database().await;
    let mut region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;

    arbiter.define(&definition_with_seats(&hall(), &[STALLS_SEATS], 2));
    arbiter.grant_seats(pool("A"), "0-3");
    arbiter.announce(order("later", definition(&[5])));
    let (later, granted) = ("later/A".parse().unwrap(), tickets(5));
    let epoch = arbiter.state.lock().issuer.current_registration(&east()).epoch;
    for command in [
        QuotaCommand::CreatePool { pool: later, total: granted, seats: None },
        QuotaCommand::GrantUpTo { region: east(), epoch, pool: later, granted, seats: None },
    ] {
        arbiter.state.lock().issuer.apply(&command);
    }
    wait_until("the later concert has its grant", async || {
        region.own().await.stored.rows.contains_key(&later)
    })
    .await;
    assert!(region.counters("A").await.granted.is_zero(), "these numbers are of another map");
    assert_eq!(region.own().await.concerts_cursor.version, 1);

    region.stop().await;
    region.start().await;
    arbiter.store_map(&hall());
    wait_for_seats(&region, "A", "0-3", "0-3").await;
    assert_eq!(stored_definition(&region).await.unwrap().seat_map, Some(hall().id()));
    wait_until("the cursor passes", async || region.own().await.concerts_cursor.version == 3).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_first_seats_wait_for_a_changed_map_in_a_later_page() {
    let arbiter = TestArbiter::start().await;
    let former_hall = hall_with_rows(&[6]);
    arbiter.store_map(&former_hall);
    arbiter.store_map(&hall());
    arbiter.announce(order("demo", definition_with_seats(&former_hall, &["0-5"], 2)));
    let database = migrated_database().await;
    let region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;

    arbiter.state.lock().earlier_page = Some(vec![order("other", definition(&[5]))]);
    arbiter.define(&definition_with_seats(&hall(), &[STALLS_SEATS], 2));
    arbiter.grant_seats(pool("A"), "0-3");
    let heard = arbiter.state.lock().heard;
    wait_until("the grant has arrived", async || arbiter.state.lock().heard > heard + 4).await;
    assert!(region.counters("A").await.granted.is_zero(), "these numbers are of another map");

    arbiter.state.lock().earlier_page = None;
    wait_for_seats(&region, "A", "0-3", "0-3").await;
    assert_eq!(stored_definition(&region).await.unwrap().seat_map, Some(hall().id()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_keeps_its_seating_and_holds_up_a_recovery_until_the_arbiters_have_it_too() {
    let arbiter = TestArbiter::start().await;
    let (former_hall, seated) = (hall_with_rows(&[6]), definition_with_seats(&hall(), &["0-5"], 2));
    arbiter.store_map(&former_hall);
    arbiter.store_map(&hall());
    arbiter.define(&seated);
    let database = migrated_database().await;
    let mut region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    arbiter.grant_seats(pool("A"), "0-3");
    wait_for_seats(&region, "A", "0-3", "0-3").await;

    let is_awaited = || arbiter.state.lock().issuer.recovering().is_some_and(|it| !it.is_empty());
    for in_backup in [definition_with_seats(&former_hall, &["0-5"], 2), definition(&[6])] {
        arbiter.announce(order("demo", in_backup));
        let incarnation = arbiter.state.lock().issuer.incarnation().following(1);
        let recovery = QuotaCommand::BeginRecovery { incarnation, regions: Vec::new() };
        arbiter.state.lock().issuer.apply(&recovery);
        wait_until("the region knows of the restore", async || {
            region.own().await.stored.incarnation == incarnation
        })
        .await;
        region.stop().await;
        region.start().await;
        let heard = arbiter.state.lock().heard;
        wait_until("it asks again", async || arbiter.state.lock().heard > heard + 4).await;
        assert!(is_awaited());
        assert_eq!(stored_definition(&region).await.unwrap().seat_map, Some(hall().id()));

        arbiter.announce(order("demo", seated.clone()));
        wait_until("the region registers", async || !is_awaited()).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_that_missed_the_seats_of_a_closed_concert_takes_and_returns_them() {
    let arbiter = TestArbiter::start().await;
    arbiter.announce(order("demo", definition(&[5])));
    let database = migrated_database().await;
    let mut region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    region.stop().await;

    let seated = definition_with_seats(&hall(), &["0-5", "7-12"], 2);
    arbiter.store_map(&hall());
    arbiter.define(&seated);
    arbiter.grant_seats(pool("A"), "0-3");
    arbiter.grant_seats(pool("B"), "7-8");
    let closed_at = Some(Timestamp::from_ms(2_000));
    arbiter.announce(ConcertOrder { closed_at, ..order("demo", seated) });
    arbiter.request_return("A", 4);
    arbiter.request_return("B", 2);
    region.start().await;

    for (tier, all) in [("A", "0-5"), ("B", "7-12")] {
        wait_for_seats(&region, tier, "", "").await;
        assert_eq!(arbiter.unallocated_seats(tier), seats(all));
    }
    assert_eq!(stored_definition(&region).await.unwrap().seat_map, Some(hall().id()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_pair_also_counts_for_its_second_tier_if_the_first_has_only_single_seats() {
    let arbiter = TestArbiter::start().await;
    arbiter.store_map(&hall());
    arbiter.define(&definition_with_seats(&hall(), &["0,2,4", "7-12"], 2));
    let database = migrated_database().await;
    let region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;

    let queue = region.catalog().view("demo").unwrap().queue();
    for (user, quantity) in [(1, 2), (2, 1)] {
        join(&region.services().queue, queue, user, quantity, &[0, 1], false).await;
    }
    wait_until("only the pair counts for both tiers", async || {
        let state = arbiter.state.lock();
        let rows = state.reports.get(&east()).into_iter().flat_map(|report| &report.pools);
        let queues = rows.map(|row| (row.pool, row.demand.queued.get()));
        BTreeMap::from_iter(queues) == BTreeMap::from([(pool("A"), 3), (pool("B"), 2)])
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_with_seat_choice_a_region_reports_its_taken_seats_and_wishes() {
    let arbiter = TestArbiter::start().await;
    let mut seated = definition_with_seats(&hall(), &[STALLS_SEATS], 2);
    arbiter.store_map(&hall());
    arbiter.define(&seated);
    let database = migrated_database().await;
    let region = Region::new(database.address().clone(), &arbiter, None).await;
    region.registered().await;
    region.wait_until_on_sale().await;
    arbiter.grant_seats(pool("A"), "0-5");
    region.held(&region.join(1, 2).await).await;
    let is_served =
        |row: &PoolReport| !row.counters.held().is_zero() && row.demand.queued.is_zero();
    let plain = serde_json::to_string(&arbiter.reported("the hold", is_served).await).unwrap();
    assert!(!plain.contains("taken") && !plain.contains("wishes"), "{plain}");

    arbiter.state.lock().faults = [10, 10, 30, 30];
    seated.seat_choice = Some(SeatChoice::Always);
    arbiter.announce(order("demo", seated));
    arbiter.reported("the taken seats", |row| row.taken == Some(seats("0-1"))).await;
    let db = &region.services().db;
    let wish = "UPDATE reservation SET wished_seat = 1, wish_until = now() + interval '1 hour'";
    db.execute(wish, &[]).await.unwrap();
    arbiter.reported("the missing seat", |row| row.demand.wishes == [seats("2")]).await;

    // Of the recalled seats, one is held and one completes the wish.
    arbiter.state.lock().recalls.insert(pool("A"), seats("1-3"));
    wait_for_seats(&region, "A", "0-2,4-5", "2,4-5").await;
    arbiter.request_return("A", 3);
    wait_for_seats(&region, "A", "0-2", "2").await;

    db.execute("UPDATE reservation SET wish_until = now()", &[]).await.unwrap();
    wait_for_seats(&region, "A", "0-1", "").await;
    arbiter.audit(db).await;
}
