//! Passes and trips in the books: holds, the deferred queue, releases and early rejection by their
//! pools.

use super::sale_region::{SaleRegion, definition, festival};
use inventory::allocator::allocate::QueuedRequest;
use inventory::holds::cancel::{CancelReason, cancel_reservation};
use inventory::holds::release::expire_holds;
use inventory::holds::staff_hold::{self, StaffHoldOutcome, StaffRequest};
use inventory::limits::HOT_BATCH_MIN;
use region_api::wire::TrainClass;
use region_api::{FIRST_PASS, TierName, UserHash, pack_products};
use store::concerts::snapshot::{TierStock, load_snapshot};

impl SaleRegion {
    /// 20 stops and three classes. A leg costs 1,000.
    async fn train(places: u64) -> Self {
        let mut train = definition(&[0]);
        let price = train.tiers.remove(0).price;
        let class = |name: &str| TrainClass::new(TierName::new(name).unwrap(), price, places);
        train.stops = (1..=20).map(|stop| format!("Stop {stop}")).collect();
        train.classes = ["first", "second", "third"].map(class).into();
        train.make_legs();
        Self::new(&train).await
    }

    async fn join_trip(&self, user: u64, trip: &str) -> QueuedRequest {
        let wish: Vec<u8> = pack_products(self.concert.definition.product_number(trip));
        self.join(user, 1, &wish, false).await
    }

    async fn allocate_until_held(&self, holds: i64) {
        tests::wait_until("the holds", async || {
            self.allocate(2).await.unwrap();
            self.count("SELECT count(*) FROM reservation WHERE state = 'held'").await == holds
        })
        .await;
    }

    async fn available_by_pool(&self) -> Vec<u64> {
        let stock = load_snapshot(&self.services.db, self.id()).await.unwrap().stock;
        stock.iter().map(TierStock::available).collect()
    }
}

#[tokio::test]
async fn one_place_serves_two_halves_of_the_way_and_a_trip_across_both_waits_for_both() {
    let region = SaleRegion::train(1).await;
    let mut joined = Vec::new();
    for (user, trip) in (0..).zip(["first-1-10", "first-10-20", "first-9-11", "third-18-20"]) {
        joined.push(region.join_trip(user, trip).await);
    }
    region.allocate_until_held(3).await;
    assert_eq!(region.count("SELECT sum(amount)::bigint FROM reservation").await, 21_000);

    let (services, reason) = (&*region.services, CancelReason::BuyerRequest);
    for (leaves, state_across) in joined.iter().zip(["none", "held"]) {
        cancel_reservation(&services.db, region.id(), leaves, reason, services).await.unwrap();
        region.allocate_until_held(2).await;
        assert_eq!(region.state(&joined[2]).await, state_across);
    }
    assert_eq!(region.available_by_pool().await[7..11], [1, 0, 0, 1]);
    region.audit(&joined).await;
}

#[tokio::test]
async fn a_copied_batch_of_trips_takes_each_leg_and_returns_it_when_the_holds_expire() {
    let each = HOT_BATCH_MIN as u64;
    let region = SaleRegion::train(2 * each).await;
    let mut joined = Vec::new();
    for (user, trip) in (0..2 * each).zip(["third-17-20", "third-18-19"].into_iter().cycle()) {
        joined.push(region.join_trip(user, trip).await);
    }
    region.allocate_until_held(joined.len() as i64).await;
    assert_eq!(region.available_by_pool().await[53..], [2 * each, each, 0, each]);
    region.audit(&joined).await;

    region.exec("UPDATE reservation SET hold_expires_at = now()").await;
    expire_holds(&region.services.db, region.id(), 1_000, &*region.services).await.unwrap();
    assert_eq!(region.available_by_pool().await, [2 * each; 57]);
    region.audit(&joined).await;
}

#[tokio::test]
async fn staff_get_a_pass_only_while_each_day_has_its_tickets() {
    let region = SaleRegion::new(&festival(&[9, 3])).await;
    let (held, sold_out) = (StaffHoldOutcome::Held, StaffHoldOutcome::SoldOut(3));
    for (guest, quantity, expected) in
        [(1, 2, held), (2, 2, StaffHoldOutcome::Wait), (3, 4, sold_out)]
    {
        let user = UserHash([guest; 16]);
        let request_id = user.to_uuid();
        let request = StaffRequest { user, request_id, identity: None, tier: FIRST_PASS, quantity };
        let concert =
            store::concerts::load_these(&region.services.db, &[region.id()]).await.unwrap();
        let outcome = staff_hold::try_hold(&region.services, &concert[0], &request).await;
        assert_eq!(outcome.unwrap(), expected);
    }
    assert_eq!(region.available_by_pool().await, [7, 1]);
    region.audit(&[]).await;
}
