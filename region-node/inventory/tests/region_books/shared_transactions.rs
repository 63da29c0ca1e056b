//! Small batches of several concerts in one transaction.

use super::prefetch::hold_all;
use super::sale_region::{SaleRegion, definition};
use inventory::allocator::allocate::{
    AllocatorConnection, BatchDecision, BatchToRead, BatchToWrite, HoldIntent, QueuedRequest,
};
use inventory::fencing::generations;
use region_api::ConcertName;
use std::assert_matches;
use std::time::Duration;
use store::concerts::concert_lock::FencingToken;
use store::concerts::{self, ConcertRow};
use store::db::DbError;
use store::leases::buyer_limits::{self, HoldIntentOrigin};
use tests::wait_within;
use tokio::sync::Notify;

/// Several times as many as the lane of small sales has slots.
const CONCERTS: u64 = 24;
pub(super) const HOLDS: &str = "SELECT count(*) FROM reservation WHERE state = 'held'";

pub(super) type QueuedConcert = (ConcertRow, Vec<QueuedRequest>);

/// Adds concerts with ten tickets. The first has one buyer, each further one has one more, up to
/// seven. They are the same buyers everywhere, and want two tickets each.
pub(super) async fn add_concerts(region: &SaleRegion, count: u64) -> Vec<QueuedConcert> {
    let (services, mut added) = (&*region.services, Vec::new());
    for number in 0..count {
        let name = ConcertName::new(&format!("night-{number}")).unwrap();
        let ten = definition(&[10]);
        let put = concerts::put(&services.db, &name, &ten, 3, 1, "operator", services);
        let concert = put.await.unwrap();
        generations::ensure(services, &concert).await.unwrap();
        let (queue, mut requests) = (&services.queue, Vec::new());
        for user in 0..=number.min(6) {
            requests.push(
                crate::allocator_steps::join(queue, concert.queue(), user, 2, &[0], false).await,
            );
        }
        queue.mark_active(concert.concert_id).await.unwrap();
        added.push((concert, requests));
    }
    added
}

/// Buyers who get tickets in these concerts.
pub(super) fn servable(concerts: &[QueuedConcert]) -> i64 {
    concerts.iter().map(|(_, requests)| requests.len().min(5) as i64).sum()
}

#[tokio::test]
async fn concerts_share_transactions_and_keep_their_own_books() {
    let region = SaleRegion::new(&definition(&[10])).await;
    // A hold in another concert must not count as the same buyer's.
    let earlier = region.join(0, 2, &[0], false).await;
    region.allocate(1).await.unwrap();
    let concerts = add_concerts(&region, CONCERTS).await;
    region.allocate(2).await.unwrap();
    assert_eq!(region.count(HOLDS).await, 1 + servable(&concerts));
    let transactions = region.count("SELECT count(DISTINCT xmin::text) FROM reservation").await;
    assert!(transactions < CONCERTS as i64, "{transactions} transactions");
    let wrong_cursors = "SELECT count(*) FROM quota q WHERE held_in <> 2 *
        (SELECT sum(cursor_seq) FROM queue_generation g WHERE g.concert_id = q.concert_id)";
    assert_eq!(region.count(wrong_cursors).await, 0);
    region.audit(&[earlier]).await;
}

#[tokio::test]
async fn a_concert_that_stays_locked_does_not_delay_the_others() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let concerts = add_concerts(&region, CONCERTS).await;
    let mut client = region.services.db.client().await.unwrap();
    let locker = client.transaction().await.unwrap();
    // The test's own end has to release the lock, not the server's limit for idle transactions.
    locker.batch_execute("SET LOCAL idle_in_transaction_session_timeout = 0").await.unwrap();
    let lock = "SELECT FROM concert_lock WHERE concert_id = $1 FOR UPDATE";
    locker.execute(lock, &[&concerts[12].0.concert_id]).await.unwrap();
    let others = servable(&concerts) - servable(&concerts[12..=12]);
    let unlock = async {
        // Half of the time after which the server ends any statement.
        let are_served = async || region.count(HOLDS).await == others;
        wait_within(Duration::from_secs(15), "the others are served", are_served).await;
        locker.rollback().await.unwrap();
    };
    tokio::join!(region.allocate(1), unlock).0.unwrap();
    assert_eq!(region.count(HOLDS).await, servable(&concerts));
    region.audit(&[]).await;
}

#[tokio::test]
async fn batches_that_are_repeated_after_an_unconfirmed_commit_hold_nothing_twice() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let concerts = add_concerts(&region, CONCERTS).await;
    let scenario = fail::FailScenario::setup();
    fail::cfg("allocator.after_commit", "return").unwrap();
    assert!(region.allocate(1).await.is_err());
    scenario.teardown();
    region.allocate(2).await.unwrap();
    assert_eq!(region.count(HOLDS).await, servable(&concerts));
    assert_eq!(region.count("SELECT count(*) FROM reservation").await, servable(&concerts));
    region.audit(&[]).await;
}

#[tokio::test]
async fn no_concert_is_written_if_one_has_lost_its_cursor_or_its_hold_intent() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let concerts = add_concerts(&region, 2).await;
    let stale_cursor = |decided: &mut BatchDecision| decided.cursors[0].from_seq += 1;
    let lost_intent = |decided: &mut BatchDecision| {
        decided.hold_intent.as_mut().unwrap().batch = uuid::Uuid::new_v4();
    };
    for damage in [stale_cursor, lost_intent] {
        let result = hold_in_all(&region, &concerts, damage).await;
        assert_matches!(result, Err(DbError::ConcurrentWrite));
        assert_eq!(region.count(HOLDS).await, 0);
    }
    assert!(hold_in_all(&region, &concerts, |_| ()).await.unwrap());
    assert_eq!(region.count(HOLDS).await, 3);
    region.audit(&[]).await;
}

/// Announces all buyers and holds their tickets in one transaction. `damage` changes the decision
/// about the last concert.
async fn hold_in_all(
    region: &SaleRegion,
    concerts: &[QueuedConcert],
    damage: fn(&mut BatchDecision),
) -> Result<bool, DbError> {
    let (db, token) = (&region.services.db, FencingToken::default());
    let connection = AllocatorConnection::connect(db, 0).await?;
    let (mut to_read, mut announced) = (Vec::new(), Vec::new());
    for (ConcertRow { concert_id, concert, .. }, requests) in concerts {
        to_read.push(BatchToRead { concert_id: *concert_id, token, requests, prefetched: None });
        let users: Vec<_> = requests.iter().map(|request| request.user.to_uuid()).collect();
        announced.push(super::hold_intents::about(concert.as_str(), &users));
    }
    let origin = HoldIntentOrigin::Allocator { lease: 0 };
    let intents = buyer_limits::announce(db, &announced, origin).await?;
    let snapshots = connection.open(&to_read, 0, None).await?;
    let mut decisions = Vec::new();
    for ((read, snapshot), batch) in to_read.iter().zip(&snapshots).zip(intents) {
        let hold_intent = Some(HoldIntent { batch, buyers: read.requests.len() as u64 });
        decisions.push(BatchDecision { hold_intent, ..hold_all(read.requests, snapshot) });
    }
    damage(decisions.last_mut().unwrap());
    let to_write: Vec<_> = (to_read.iter().zip(&snapshots).zip(&decisions))
        .map(|((&BatchToRead { concert_id, requests, .. }, snapshot), decided)| BatchToWrite {
            concert_id,
            snapshot,
            requests,
            decided,
        })
        .collect();
    connection.commit(&to_write, &Notify::new()).await
}
