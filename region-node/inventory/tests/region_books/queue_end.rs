//! Tests of "End the queue" in one region.

use super::sale_region::{SaleRegion, definition};
use inventory::allocator::Allocator;
use inventory::allocator::allocate::QueuedRequest;
use inventory::allocator::queue_end::{check_may_end, end_queue};
use inventory::catalog::status::{StoredReservation, load_statuses};
use inventory::fencing::services::RegionServices;
use inventory::holds::reclaim::{ReclaimResult, reclaim};
use inventory::holds::{outbox, recycler};
use queue::Queue;
use region_api::Timestamp;
use region_api::wire::{ConcertDefinition, DrawDefinition};
use store::concerts::set_sale_paused;
use store::concerts::snapshot::{RangeReason, load_snapshot};
use store::db::EnabledChannels;
use tests::region::queue_config;
use tests::wait_until;
use uuid::Uuid;

impl SaleRegion {
    pub(super) async fn end_queue(&self, request_id: Uuid) -> bool {
        end_queue(&self.services, &self.concert, request_id, "ann").await.unwrap()
    }

    /// Whether a poll reads `rejected` and `sold_out`.
    async fn is_turned_away(&self, request: &QueuedRequest) -> bool {
        let db = &self.services.db;
        let stored = load_statuses(db, &[(self.id(), request.entry)]).await.unwrap();
        let ranges = load_snapshot(db, self.id()).await.unwrap().rejected_ranges;
        let range = ranges.iter().find(|it| it.rejects(request.entry, 1, &request.tiers));
        stored == [StoredReservation::NotStored]
            && range.is_some_and(|it| it.reason == RangeReason::SoldOut)
    }
}

/// One hold of three tickets, and three buyers in the deferred queue who cannot use the fourth.
async fn region_with_deferred_queue() -> (SaleRegion, Vec<QueuedRequest>) {
    let (region, mut joined) = (SaleRegion::new(&definition(&[4])).await, Vec::new());
    for user in 0..4 {
        joined.push(region.join(user, 3, &[0], false).await);
    }
    region.allocate(4).await.unwrap();
    assert_eq!(region.count("SELECT count(*) FROM waitlist").await, 3);
    (region, joined)
}

#[tokio::test]
async fn the_end_locks_unseen_holds_in_the_order_of_a_batch_of_polls() {
    let (region, _) = region_with_deferred_queue().await;
    let insert = "INSERT INTO unseen_hold
        SELECT concert_id, n, 1, false, '{0}' FROM concert, generate_series(2, 1, -1) n";
    region.exec(insert).await;
    let mut client = region.services.db.client().await.unwrap();
    let polls = client.transaction().await.unwrap();
    let first = "SET LOCAL idle_in_transaction_session_timeout = 0;
                 SELECT FROM unseen_hold WHERE entry = 1 FOR UPDATE";
    polls.batch_execute(first).await.unwrap();

    let see_second = async {
        let waiting = "SELECT count(*) FROM pg_stat_activity
                       WHERE datname = current_database() AND wait_event_type = 'Lock'";
        wait_until("the end waits", async || region.count(waiting).await > 0).await;
        let second = "SELECT FROM unseen_hold WHERE entry = 2 FOR UPDATE NOWAIT";
        polls.batch_execute(second).await.unwrap();
        polls.rollback().await.unwrap();
    };
    assert!(tokio::join!(region.end_queue(Uuid::new_v4()), see_second).0);
    assert_eq!(region.count("SELECT count(*) FROM unseen_hold").await, 0);
}

#[tokio::test]
async fn the_end_turns_all_who_wait_away_once_and_the_sale_goes_on() {
    let (region, mut joined) = region_with_deferred_queue().await;
    let (db, name) = (&region.services.db, &region.concert.concert);
    set_sale_paused(db, name, true, "ann").await.unwrap();
    joined.push(region.join(4, 1, &[0], false).await);
    region
        .exec(
            "UPDATE waitlist SET is_away = true WHERE entry = (SELECT min(entry) FROM waitlist);
             INSERT INTO unseen_hold SELECT concert_id, entry, 3, false, '{0}' FROM reservation",
        )
        .await;

    let request_id = Uuid::new_v4();
    assert!(region.end_queue(request_id).await);
    for request in &joined[1..] {
        assert!(region.is_turned_away(request).await, "{request:?}");
    }
    assert_eq!(region.state(&joined[0]).await, "held");
    assert_eq!(region.count("SELECT count(*) FROM unseen_hold").await, 0, "none may give way");
    let unmarked = "SELECT count(*) FROM rejected_range LEFT JOIN range_decision
        USING (concert_id, shard, generation, commit_seq) WHERE ends_queue IS NOT TRUE";
    assert_eq!(region.count(unmarked).await, 0);

    // One loser was in the deferred queue, and one in Redis.
    outbox::round(&region.services).await.unwrap();
    let again = [region.join(1, 1, &[0], false).await, region.join(4, 1, &[0], false).await];
    assert!(!region.end_queue(request_id).await, "a repeat");
    let audited = "SELECT sum((details -> 'entries')::int) FROM operator_action
        WHERE action = 'end queue' AND operator = 'ann'";
    assert_eq!(region.count(audited).await, 4);

    set_sale_paused(db, name, false, "ann").await.unwrap();
    region.exec("UPDATE reservation SET hold_expires_at = now() - interval '1 s'").await;
    assert_eq!(recycler::round(&region.services).await.unwrap(), 1);
    region.allocate(4).await.unwrap();
    for request in &again {
        assert_eq!(region.state(request).await, "held");
    }
    assert_eq!(region.count("SELECT count(*) FROM reservation").await, 3);
    joined.extend(again);
    region.audit(&joined).await;
}

#[tokio::test]
async fn a_running_allocator_drops_the_entries_that_it_has_read_before_the_end() {
    let region = SaleRegion::new(&definition(&[1])).await;
    let mut allocator = Allocator::without_lock(&region.services).await.unwrap();
    region.join(0, 1, &[0], false).await;
    let waiting = region.join(1, 1, &[0], false).await;
    for _ in 0..4 {
        allocator.round().await.unwrap();
    }

    region.end_queue(Uuid::new_v4()).await;
    let later = region.join(2, 1, &[0], false).await;
    SaleRegion::put(&region.services, &definition(&[3])).await;
    wait_until("the later join has a hold", async || {
        allocator.round().await.unwrap();
        region.state(&later).await == "held"
    })
    .await;
    assert!(region.is_turned_away(&waiting).await);
}

#[tokio::test]
async fn an_entry_that_redis_lost_is_not_reclaimed_into_an_ended_queue() {
    let region = SaleRegion::new(&definition(&[2])).await;
    // No allocator has told the database of this entry.
    let lost = region.join(1, 1, &[0], false).await;
    let mut connection = region.redis.connect().await.unwrap();
    let _: () = redis::cmd("FLUSHALL").query_async(&mut connection).await.unwrap();

    region.end_queue(Uuid::new_v4()).await;
    let reclaimed = reclaim(&region.services.db, region.id(), &lost, &*region.services).await;
    assert_eq!(reclaimed.unwrap(), ReclaimResult::Unchanged);
    assert!(region.is_turned_away(&lost).await);

    let later = region.join(1, 1, &[0], false).await;
    region.allocate(4).await.unwrap();
    assert_eq!(region.state(&later).await, "held");
}

#[tokio::test]
async fn the_reserves_of_a_draw_get_a_mail_and_a_waiting_winner_keeps_the_place() {
    let (region, joined) = region_with_deferred_queue().await;
    let (winner, reserve) = (joined[1].entry.to_i64(), joined[2].entry.to_i64());
    region
        .exec(&format!(
            "UPDATE waitlist SET joined_ms = arrival_ms WHERE entry IN ({winner}, {reserve});
             INSERT INTO draw_place SELECT 'demo', user_hash, 1, 'east', concert_id, entry,
                 CASE entry WHEN {winner} THEN 0 END, CASE entry WHEN {winner} THEN 3 END
             FROM waitlist WHERE joined_ms IS NOT NULL;
             INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
             SELECT concert_id, entry, user_hash, '', '', 'fan@example.org', 'en' FROM waitlist"
        ))
        .await;
    let channels = EnabledChannels { mail: true, webhook: false };
    let db = region.services.db.clone().with_notifications(channels);
    let queue = Queue::connect(&queue_config(&region.redis)).await.unwrap();
    let (name, folder) = (region.services.region.clone(), region.folder.path().into());
    let with_mails = RegionServices::new(db, queue, name, folder).unwrap();

    end_queue(&with_mails, &region.concert, Uuid::new_v4(), "ann").await.unwrap();
    let mailed = "SELECT entry FROM notification WHERE event = 'draw.lost'";
    assert_eq!(region.count(mailed).await, reserve);
    assert_eq!(region.count("SELECT entry FROM waitlist").await, winner);
}

#[tokio::test]
async fn the_end_is_refused_until_the_draw_is_done() {
    let sale_opens_at = Timestamp::from_ms(store::clock::now_ms() + 3_600_000);
    let draw = Some(DrawDefinition::opening_at(sale_opens_at));
    let with_draw = ConcertDefinition { draw, sale_opens_at, ..definition(&[1]) };
    let region = SaleRegion::new(&with_draw).await;
    let refused = check_may_end(&region.concert).unwrap_err();
    assert!(refused.detail().contains("the draw is not done"), "{refused:?}");
}
