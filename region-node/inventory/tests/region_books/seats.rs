//! Tests of holds with numbered seats, and of the constraints that guard them.

use super::prefetch::hold_all;
use super::sale_region::SaleRegion;
use crate::allocator_steps::{commit_batch, join, open_batch};
use arbiter_api::PoolStock;
use inventory::allocator::allocate::{AllocatorConnection, QueuedRequest};
use inventory::fencing::generations;
use inventory::holds::cancel::{CancelReason, cancel_reservation};
use inventory::limits::HOT_BATCH_MIN;
use quota_protocol::Tickets;
use region_api::ConcertName;
use region_api::wire::ConcertDefinition;
use store::concerts::concert_lock::{FencingToken, NoFencing};
use store::concerts::{self, snapshot};
use store::db::ReadColumns as _;
use tests::seats::{definition_with_seats, hall_with_rows};

/// A concert with one tier, which has all seats of these rows.
async fn region_with_rows(lengths: &[u32]) -> SaleRegion {
    let map = hall_with_rows(lengths);
    let definition = definition_with_seats(&map, &[&map.seats().to_string()], 1);
    SaleRegion::in_hall(Some(&map), &definition).await
}

impl SaleRegion {
    /// The set that a query finds, as text.
    pub(super) async fn seats(&self, query: &str) -> Option<String> {
        let row = self.services.db.query_opt(query, &[]).await.unwrap()?;
        row.seats("seats").unwrap().map(|seats| seats.to_string())
    }

    async fn free_seats(&self) -> String {
        self.seats("SELECT free_seats AS seats FROM quota").await.unwrap()
    }

    async fn held_seats(&self, request: &QueuedRequest) -> Option<String> {
        let query = format!(
            "SELECT multirange(seat_run(first_seat, quantity)) AS seats FROM reservation
             WHERE state = 'held' AND entry = {}",
            request.entry.to_i64()
        );
        self.seats(&query).await
    }

    async fn cancel(&self, request: &QueuedRequest) {
        let (db, reason) = (&self.services.db, CancelReason::BuyerRequest);
        cancel_reservation(db, self.id(), request, reason, &NoFencing).await.unwrap();
    }

    async fn join_all(&self, quantities: &[u8]) -> Vec<QueuedRequest> {
        let mut requests = Vec::new();
        for (user, &quantity) in (0..).zip(quantities) {
            requests.push(self.join(user, quantity, &[0], false).await);
        }
        requests
    }
}

const WAITING: &str = "SELECT count(*) FROM waitlist";

#[tokio::test]
async fn a_party_waits_until_an_ended_hold_joins_its_neighbours_to_a_run() {
    let region = region_with_rows(&[3, 3, 3]).await;
    let requests = region.join_all(&[2, 2, 2, 3, 2]).await;
    region.allocate(2).await.unwrap();
    assert_eq!(region.held_seats(&requests[1]).await.as_deref(), Some("4-5"));
    assert_eq!((region.free_seats().await.as_str(), region.count(WAITING).await), ("2,6,10", 2));

    // Three seats are free, but the allocator reads nobody and writes nothing.
    let connection = AllocatorConnection::connect(&region.services.db, 0).await.unwrap();
    assert_eq!(connection.preview_deferred_queue(region.id(), 10).await.unwrap(), []);
    let commit_seq = "SELECT commit_seq FROM concert_lock";
    let before = region.count(commit_seq).await;
    region.allocate(2).await.unwrap();
    assert_eq!(region.count(commit_seq).await, before);

    region.cancel(&requests[1]).await;
    region.allocate(2).await.unwrap();
    assert_eq!(region.held_seats(&requests[3]).await.as_deref(), Some("4-6"));
    assert_eq!((region.free_seats().await.as_str(), region.count(WAITING).await), ("2,10", 1));
    region.audit(&requests).await;
}

#[tokio::test]
async fn pairs_are_rejected_when_the_last_hold_is_sold_and_single_seats_stay_on_sale() {
    let region = region_with_rows(&[3, 3]).await;
    let requests = region.join_all(&[2, 2, 2]).await;
    region.allocate(2).await.unwrap();
    assert!(region.sell(requests[0].entry).await);
    region.allocate(2).await.unwrap();
    assert_eq!(region.count(WAITING).await, 1, "the other hold may still end");

    assert!(region.sell(requests[1].entry).await);
    region.allocate(2).await.unwrap();
    assert_eq!(region.count(WAITING).await, 0);
    let now = snapshot::load_snapshot(&region.services.db, region.id()).await.unwrap();
    assert!(now.rejected_ranges.iter().any(|range| range.rejects(requests[2].entry, 2, &[0])));

    let fewer = region.join(7, 2, &[0], true).await;
    region.allocate(2).await.unwrap();
    assert_eq!(region.held_seats(&fewer).await.as_deref(), Some("2"));
    region.audit(&requests).await;
}

#[tokio::test]
async fn the_longest_run_of_the_arbiters_counts_only_while_it_is_recent() {
    let region = region_with_rows(&[1, 1]).await;
    let largest = async || {
        let now = snapshot::load_snapshot(&region.services.db, region.id()).await.unwrap();
        now.stock[0].largest_future_order()
    };
    let report = async |longest_run| {
        let stock = PoolStock {
            unsold_at_most: Tickets::from_u32(40),
            free_at_most: None,
            sold_out: false,
            longest_run,
            is_recovering: false,
        };
        let stock = [("demo/A".parse().unwrap(), stock)].into();
        store::holder::store_global_stock(&region.services.db, &stock).await.unwrap();
    };
    let confirm =
        "UPDATE region SET mode = 'arbiters', stock_confirmed_at = now() + interval '1 h'";
    region.exec(confirm).await;
    report(None).await;
    assert_eq!(largest().await, Some(40), "holds elsewhere may end");
    report(Some(3)).await;
    assert_eq!(largest().await, Some(3));
    region.exec("UPDATE region SET stock_confirmed_at = now() - interval '1 h'").await;
    assert_eq!(largest().await, None);
}

#[tokio::test]
async fn a_hold_that_meets_a_conflict_takes_no_seats_in_a_small_or_a_copied_batch() {
    for size in [6, HOT_BATCH_MIN as u32] {
        let region = region_with_rows(&[2 * size]).await;
        let requests = region.join_all(&vec![2; size as usize]).await;
        let connection = AllocatorConnection::connect(&region.services.db, 0).await.unwrap();
        let token = FencingToken::default();
        let snapshot = open_batch(&connection, region.id(), token, &requests).await.unwrap();
        let mut decided = hold_all(&requests, &snapshot);
        for (number, hold) in (0..).zip(&mut decided.holds) {
            hold.first_seat = Some(2 * number);
        }

        region.cancel(&requests[2]).await;
        let commit = commit_batch(&connection, region.id(), &snapshot, &requests, &decided);
        assert!(!commit.await.unwrap());
        assert_eq!(region.free_seats().await, "4-5", "{size} requests");
        region.audit(&requests).await;
    }
}

#[tokio::test]
async fn a_copied_batch_gives_out_the_seats_in_the_order_of_arrival() {
    let pairs = HOT_BATCH_MIN + 1;
    let region = region_with_rows(&vec![2; pairs + 1]).await;
    let requests = region.join_all(&vec![2; pairs]).await;
    region.allocate(2).await.unwrap();
    let in_order = "SELECT count(*) FROM (
        SELECT first_seat, row_number() OVER (ORDER BY entry) - 1 AS place FROM reservation) r
        WHERE first_seat = 3 * place";
    assert_eq!(region.count(in_order).await, pairs as i64);
    region.audit(&requests).await;
}

#[tokio::test]
async fn concerts_that_share_a_transaction_keep_their_own_seats() {
    const CONCERTS: u64 = 12;
    let region = region_with_rows(&[4, 4]).await;
    let services = &*region.services;
    let definition = &ConcertDefinition { concert: None, ..region.concert.definition.clone() };
    for number in 0..CONCERTS {
        let name = ConcertName::new(&format!("night-{number}")).unwrap();
        let put = concerts::put(&services.db, &name, definition, 3, 1, "operator", services);
        let concert = put.await.unwrap();
        generations::ensure(services, &concert).await.unwrap();
        join(&services.queue, concert.queue(), 0, 1 + (number % 4) as u8, &[0], false).await;
        services.queue.mark_active(concert.concert_id).await.unwrap();
    }
    region.allocate(2).await.unwrap();
    let best = "SELECT count(*) FROM reservation WHERE state = 'held' AND first_seat = 0";
    assert_eq!(region.count(best).await, CONCERTS as i64);
    region.audit(&[]).await;
}

#[tokio::test]
async fn the_database_refuses_seats_that_disagree_with_the_counters() {
    let region = region_with_rows(&[4]).await;
    region.exec("UPDATE quota SET held_in = 2, free_seats = '{[2,4)}'").await;
    let client = region.services.db.client().await.unwrap();
    for (fault, change) in [
        ("held twice", "held_in = 4, free_seats = free_seats - '{[1,3)}'"),
        ("freed twice", "released = 2, free_seats = free_seats + '{[1,3)}'"),
        ("a hold without seats", "held_in = 3"),
        ("a hold with unknown seats", "held_in = 3, free_seats = free_seats - NULL"),
        ("a free seat of another region", "released = 1, free_seats = free_seats + '{[9,10)}'"),
        ("a free seat given away", "owned_seats = '{[0,3),[9,10)}'"),
        ("a grant without seats", "granted = 5"),
        ("returned and kept", "returning_seats = '{[3,4)}'"),
    ] {
        let refused = client.batch_execute(&format!("UPDATE quota SET {change}")).await;
        let refused = refused.expect_err(fault);
        let constraint = refused.as_db_error().and_then(|error| error.constraint());
        assert_eq!(constraint, Some("seats_match_counters"), "{fault}: {refused:?}");
    }
}
