//! The bound of the deferred queue: a request is rejected only if all of its own tiers are full.

use super::sale_region::{SaleRegion, definition, festival};
use inventory::allocator::Allocator;
use inventory::allocator::allocate::QueuedRequest;
use inventory::catalog::status::{StoredReservation, load_statuses};
use inventory::holds::cancel::{CancelReason, cancel_reservation};
use region_api::wire::{ConcertDefinition, Products};
use store::concerts::snapshot::{RangeReason, load_snapshot};

const A: &[u8] = &[0];
const B: &[u8] = &[1];
const A_OR_B: &[u8] = &[0, 1];
const A_AND_B: &[u8] = &[64];
const END_FIRST_DAY: &str = "UPDATE concert SET version = version + 1;
    UPDATE tier SET admits_from = '2020-01-01', admits_until = '2020-01-02' WHERE tier = 0";

/// A sale with its requests in the order of arrival.
struct BoundedSale {
    region: SaleRegion,
    joined: Vec<QueuedRequest>,
    allocator: Allocator,
}

impl BoundedSale {
    async fn new(totals: &[u64], waitlist_factor: Option<f64>) -> Self {
        Self::of(&ConcertDefinition { waitlist_factor, ..definition(totals) }).await
    }

    async fn of(definition: &ConcertDefinition) -> Self {
        let region = SaleRegion::new(definition).await;
        let allocator = Allocator::without_lock(&region.services).await.unwrap();
        Self { region, joined: Vec::new(), allocator }
    }

    async fn join(&mut self, quantity: u8, wishes: &[&[u8]]) {
        for tiers in wishes {
            let user = self.joined.len() as u64;
            self.joined.push(self.region.join(user, quantity, tiers, false).await);
        }
    }

    /// The first letter of each request's status.
    async fn statuses(&self) -> String {
        let (db, id) = (&self.region.services.db, self.region.id());
        let ranges = load_snapshot(db, id).await.unwrap().rejected_ranges;
        let products = Products::new(&self.region.concert.definition);
        let mut letters = String::new();
        for it in &self.joined {
            let stored = load_statuses(db, &[(id, it.entry)]).await.unwrap();
            let in_range = stored[0] == StoredReservation::NotStored
                && ranges.iter().any(|range| {
                    range.rejects_products(it.entry, it.quantity, &it.tiers, &products)
                });
            letters.push_str(match self.region.state(it).await.as_str() {
                "none" if in_range => "r",
                "none" => "q",
                state => &state[..1],
            });
        }
        letters
    }

    async fn decide_until(&mut self, expected: &str) {
        tests::wait_until(expected, async || {
            self.allocator.round().await.unwrap();
            let found = self.statuses().await;
            let mut pairs = found.chars().zip(expected.chars());
            assert!(pairs.all(|(is, wanted)| is == wanted || is == 'q'), "{found}, not {expected}");
            found == expected
        })
        .await;
        self.region.audit(&self.joined).await;
    }
}

#[tokio::test]
async fn a_full_deferred_queue_rejects_nobody_whose_tickets_are_free() {
    let mut sale = BoundedSale::new(&[3, 2], Some(1.0)).await;
    sale.join(2, &[A; 8]).await;
    sale.decide_until("hqqqrrrr").await;

    sale.join(2, &[A; 2]).await;
    sale.join(1, &[A, B, A_OR_B]).await;
    // A new allocator begins with housekeeping, so the bound meets these requests in the queue.
    sale.allocator = Allocator::without_lock(&sale.region.services).await.unwrap();
    sale.decide_until("hqqqrrrrrrhhh").await;
}

#[tokio::test]
async fn while_all_tickets_are_on_hold_each_deferred_queue_keeps_its_first_requests() {
    let mut sale = BoundedSale::new(&[2, 2], Some(1.0)).await;
    sale.join(1, &[A, A, B, B]).await;
    sale.decide_until("hhhh").await;
    sale.join(1, &[A_OR_B, A, A, A, A, B, A, A_OR_B, B, A_OR_B]).await;
    sale.decide_until("hhhhqqrrrqrqrr").await;

    let (services, reason) = (&*sale.region.services, CancelReason::BuyerRequest);
    let (id, leaves) = (sale.region.id(), &sale.joined[9]);
    cancel_reservation(&services.db, id, leaves, reason, services).await.unwrap();
    sale.join(1, &[A, B, B]).await;
    sale.decide_until("hhhhqqrrrcrqrrrqr").await;

    assert!(sale.region.sell(sale.joined[2].entry).await);
    sale.decide_until("hhshqqrrrcrqrrrrr").await;
}

#[tokio::test]
async fn without_a_factor_a_crowded_tier_leaves_the_others_their_deferred_queues() {
    let mut sale = BoundedSale::new(&[1, 1, 1], None).await;
    sale.allocator = sale.allocator.with_deferred_queue_max(3);
    sale.join(1, &[A, B, A, A, A, A, A, A, B, A_OR_B, B]).await;
    sale.decide_until("hhqqrrrrqqr").await;
}

#[tokio::test]
async fn the_last_sale_empties_shards_that_a_full_deferred_queue_has_rejected_as_a_whole() {
    let mut sale = BoundedSale::new(&[1], Some(1.0)).await;
    sale.join(1, &[A; 12]).await;
    sale.decide_until("hqrrrrrrrrrr").await;

    assert!(sale.region.sell(sale.joined[0].entry).await);
    sale.decide_until("srrrrrrrrrrr").await;
    let decided = "SELECT sum(cursor_seq)::bigint FROM queue_generation";
    assert_eq!(sale.region.count(decided).await, 12);
}

#[tokio::test]
async fn a_deferred_queue_that_is_full_of_pairs_takes_the_first_single_buyer() {
    // The queue moves only while the second tier has tickets.
    for totals in [&[2][..], &[2, 1]] {
        let mut sale = BoundedSale::new(totals, Some(1.0)).await;
        sale.join(2, &[A; 4]).await;
        sale.decide_until("hqqr").await;
        sale.join(1, &[A; 2]).await;
        sale.decide_until("hqqrqr").await;
    }
}

#[tokio::test]
async fn passes_leave_each_day_its_deferred_queue_and_are_rejected_when_one_day_is_sold() {
    // The queue moves only while the third tier has tickets.
    let definition = ConcertDefinition { waitlist_factor: Some(1.0), ..festival(&[1, 1, 1]) };
    let mut sale = BoundedSale::of(&definition).await;
    sale.join(1, &[A, B]).await;
    sale.decide_until("hh").await;
    sale.join(1, &[A_AND_B, A_AND_B, A, A]).await;
    sale.decide_until("hhqrqr").await;

    assert!(sale.region.sell(sale.joined[1].entry).await);
    sale.decide_until("hsrrqr").await;
}

#[tokio::test]
async fn nobody_who_still_waits_gets_a_day_that_is_over() {
    let mut sale = BoundedSale::of(&festival(&[1, 9])).await;
    sale.join(1, &[A, A, A_AND_B, B]).await;
    sale.decide_until("hqqh").await;

    sale.region.exec(END_FIRST_DAY).await;
    sale.decide_until("hrrh").await;

    let (services, reason) = (&*sale.region.services, CancelReason::BuyerRequest);
    let (id, leaves) = (sale.region.id(), &sale.joined[0]);
    cancel_reservation(&services.db, id, leaves, reason, services).await.unwrap();
    sale.join(1, &[A, A_AND_B, A_OR_B]).await;
    sale.decide_until("crrhrrh").await;
    let wrong = "SELECT count(*) FROM reservation
        WHERE reason = 'sold_out' OR (state = 'held' AND tier <> 1)";
    assert_eq!(sale.region.count(wrong).await, 0);
}

#[tokio::test]
async fn the_last_day_is_sold_out_although_a_day_that_is_over_has_tickets_left() {
    let mut sale = BoundedSale::of(&festival(&[1, 1])).await;
    sale.join(1, &[B, B]).await;
    sale.decide_until("hq").await;

    sale.region.exec(END_FIRST_DAY).await;
    assert!(sale.region.sell(sale.joined[0].entry).await);
    sale.join(1, &[A]).await;
    sale.decide_until("srr").await;
    let now = load_snapshot(&sale.region.services.db, sale.region.id()).await.unwrap();
    let first = now.rejected_ranges.iter().find(|it| it.rejects(sale.joined[1].entry, 1, B));
    assert_eq!(first.unwrap().reason, RangeReason::SoldOut);
}
