//! Tests of a region's sale with a real PostgreSQL and Redis: the order of holds, deferred queues,
//! early rejections, races, crashes, lost queues and older databases.

mod busy_region;
mod cancel_batches;
mod deferred_queue_bound;
mod failing_provider;
mod former_limits;
mod hold_clock;
mod hold_intents;
mod interleave;
mod leases;
mod older_copies;
mod older_queue;
mod passes;
mod prefetch;
mod presence;
mod queue_end;
mod sale_region;
mod seats;
mod shared_transactions;
mod waiting_list;

use inventory::allocator::Allocator;
use inventory::catalog::status::{ReservationState, StoredReservation, load_statuses};
use inventory::fencing::generations;
use inventory::holds::cancel::{self, CancelReason, CancelResult};
use inventory::holds::reclaim::{ReclaimResult, reclaim};
use inventory::holds::{outbox, recycler, sales_rollup};
use sale_region::{SaleRegion, definition};
use std::assert_matches;
use store::concerts;
use store::concerts::concert_lock::{self, FencingSource as _};
use store::concerts::snapshot::{self, RangeReason, load_snapshot};
use store::db::DbError;

#[tokio::test]
async fn holds_are_made_in_order_of_arrival_until_the_stock_is_used_up() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let mut joined = Vec::new();
    for user in 0..30 {
        joined.push(region.join(user, 1, &[0], false).await);
    }
    region.allocate(4).await.unwrap();
    for (n, request) in joined.iter().enumerate() {
        assert_eq!(region.state(request).await, if n < 10 { "held" } else { "none" }, "number {n}");
    }
    let snapshot = load_snapshot(&region.services.db, region.id()).await.unwrap();
    assert_eq!((snapshot.stock[0].available(), snapshot.stock[0].held()), (0, 10));
    let decided: u64 = snapshot.generations.iter().map(|g| g.cursor_seq).sum();
    assert_eq!(decided, 10, "the cursors stop when the stock is used up");
    region.audit(&joined).await;
}

#[tokio::test]
async fn the_first_buyer_of_a_quiet_concert_is_served_at_once() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let mut allocator = Allocator::without_lock(&region.services).await.unwrap();
    // Finds that nobody waits. The next look without a reason is a second away or more.
    allocator.round().await.unwrap();
    let joined = region.join(1, 1, &[0], false).await;
    for _ in 0..3 {
        allocator.round().await.unwrap();
    }
    assert_eq!(region.state(&joined).await, "held");
}

#[tokio::test]
async fn an_entry_whose_tier_has_no_stock_is_deferred_once_and_served_before_the_queue() {
    let region = SaleRegion::new(&definition(&[1, 5])).await;
    let first = region.join(1, 1, &[0], false).await;
    let passed_over = region.join(2, 1, &[0], false).await;
    let served = region.join(3, 1, &[1], false).await;
    region.allocate(4).await.unwrap();
    assert_eq!(region.state(&first).await, "held");
    assert_eq!(region.state(&served).await, "held");
    let found =
        load_statuses(&region.services.db, &[(region.id(), passed_over.entry)]).await.unwrap();
    assert_matches!(found[0], StoredReservation::Deferred { .. }, "{found:?}");
    let later = region.join(4, 1, &[0], false).await;
    region.allocate(4).await.unwrap();
    let ended = cancel::cancel_reservation(
        &region.services.db,
        region.id(),
        &first,
        CancelReason::BuyerRequest,
        &*region.services,
    )
    .await
    .unwrap();
    assert_matches!(ended, CancelResult::HoldReleased { intent: None, .. });
    region.allocate(4).await.unwrap();
    assert_eq!(
        region.state(&passed_over).await,
        "held",
        "the deferred queue is served before later entries"
    );
    assert_ne!(region.state(&later).await, "held");
    region.audit(&[first, passed_over, served, later]).await;
}

#[tokio::test]
async fn an_entry_that_was_cancelled_in_the_queue_never_gets_a_hold() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let leaves = region.join(1, 2, &[0], false).await;
    let voided = region.join(2, 2, &[0], false).await;
    let stays = region.join(3, 2, &[0], false).await;
    let end = async |request, ending| {
        cancel::cancel_reservation(
            &region.services.db,
            region.id(),
            request,
            ending,
            &*region.services,
        )
        .await
        .unwrap()
    };
    assert_eq!(end(&leaves, CancelReason::BuyerRequest).await, CancelResult::LeftQueue);
    assert_eq!(
        end(&leaves, CancelReason::BuyerRequest).await,
        CancelResult::Unchanged(ReservationState::Cancelled),
        "a repeated cancel has no effect"
    );
    assert_eq!(end(&voided, CancelReason::TooManyPolls).await, CancelResult::LeftQueue);
    region.allocate(4).await.unwrap();
    assert_eq!(region.state(&leaves).await, "cancelled");
    assert_eq!(region.state(&stays).await, "held");
    assert_eq!(
        end(&stays, CancelReason::TooManyPolls).await,
        CancelResult::Unchanged(ReservationState::Held),
        "a hold is not voided"
    );
    let mut foreign = stays.clone();
    foreign.user = crate::allocator_steps::user_hash(99);
    assert_eq!(end(&foreign, CancelReason::BuyerRequest).await, CancelResult::OtherBuyer);
    let left = snapshot::departures_since(&region.services.db, &[(region.id(), 0)], 10).await;
    let left = &left.unwrap()[&region.id()];
    assert_eq!(
        left.iter().map(|left| left.entry).collect::<Vec<_>>(),
        [leaves.entry, voided.entry]
    );
    assert_eq!(region.count("SELECT held_in FROM quota").await, 2);
    region.audit(&[leaves, voided, stays]).await;
}

#[tokio::test]
async fn expired_holds_are_released_in_bulk_unless_a_payment_was_started() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let (lapses, paid, paying) = (
        region.join(1, 2, &[0], false).await,
        region.join(2, 3, &[0], false).await,
        region.join(3, 1, &[0], false).await,
    );
    region.allocate(4).await.unwrap();
    assert!(region.sell(paid.entry).await);
    region.exec("UPDATE reservation SET hold_expires_at = now() - interval '1 s'").await;
    let entry = paying.entry.to_i64();
    region.exec(&format!("UPDATE reservation SET intent = 'pi_1' WHERE entry = {entry}")).await;
    assert_eq!(recycler::round(&region.services).await.unwrap(), 1);
    assert_eq!(recycler::round(&region.services).await.unwrap(), 0);
    assert_eq!(region.state(&lapses).await, "expired");
    assert_eq!(region.state(&paid).await, "sold");
    assert_eq!(
        region.state(&paying).await,
        "held",
        "a hold with a payment needs an answer of the provider first"
    );
    assert_eq!(sales_rollup::round(&region.services).await.unwrap(), 1);
    assert_eq!(sales_rollup::round(&region.services).await.unwrap(), 0);
    let stock = load_snapshot(&region.services.db, region.id()).await.unwrap().stock[0];
    assert_eq!((stock.sold, stock.sales_to_roll_up, stock.available(), stock.held()), (3, 0, 6, 1));
    assert_eq!(outbox::round(&region.services).await.unwrap(), 2);
    assert_eq!(region.count("SELECT count(*) FROM outbox").await, 0);
    // Redis has learned that the reservation expired, so its user may join again.
    let again = region.join(1, 1, &[0], false).await;
    assert_ne!(again.entry, lapses.entry);
    region.audit(&[lapses, paid, paying, again]).await;
}

#[tokio::test]
async fn early_rejections_are_certain_and_take_one_row_per_shard() {
    let region = SaleRegion::new(&definition(&[4])).await;
    let first = region.join(1, 3, &[0], false).await;
    let two = region.join(2, 2, &[0], false).await;
    let one = region.join(3, 1, &[0], true).await;
    region.allocate(3).await.unwrap();
    assert_eq!(region.state(&one).await, "held", "the remaining ticket goes to the entry for one");
    assert_eq!(
        region.count("SELECT count(*) FROM waitlist").await,
        1,
        "held tickets may become free, so no early rejection"
    );
    assert!(region.sell(first.entry).await);
    region.allocate(3).await.unwrap();
    let now = load_snapshot(&region.services.db, region.id()).await.unwrap();
    assert!(
        now.rejected_ranges.iter().any(|range| range.rejects(two.entry, 2, &[0])),
        "two tickets can no longer be served"
    );
    assert!(!now.rejected_ranges.iter().any(|range| range.rejects(two.entry, 1, &[0])));
    assert_eq!(now.deferred_queue.count, 0);
    let late = region.join(4, 1, &[0], false).await;
    assert!(region.sell(one.entry).await);
    region.allocate(3).await.unwrap();
    let now = load_snapshot(&region.services.db, region.id()).await.unwrap();
    let covers = |request: &inventory::allocator::allocate::QueuedRequest| {
        now.rejected_ranges
            .iter()
            .any(|r| r.reason == RangeReason::SoldOut && r.rejects(request.entry, 1, &[0]))
    };
    assert!(covers(&late) && covers(&two));
    assert!(
        now.rejected_ranges.len() <= 3 * 4,
        "rejections take one row per shard: {}",
        now.rejected_ranges.len()
    );
    region.audit(&[first, two, one, late]).await;
}

#[tokio::test]
async fn closing_a_sale_rejects_waiting_and_later_entries() {
    let region = SaleRegion::new(&definition(&[1, 9])).await;
    let held = region.join(1, 1, &[0], false).await;
    let waits = region.join(2, 1, &[0], false).await;
    region.allocate(4).await.unwrap();
    concerts::close(&region.services.db, &region.concert.concert, "operator").await.unwrap();
    let late = region.join(3, 1, &[1], false).await;
    region.allocate(2).await.unwrap();
    let closed =
        concerts::load(&region.services.db, &region.concert.concert).await.unwrap().unwrap();
    assert!(closed.closed_at_ms.is_some());
    assert_eq!(
        (region.state(&held).await.as_str(), region.state(&late).await.as_str()),
        ("held", "none")
    );
    let later = region.join(4, 1, &[1], false).await;
    region.allocate(2).await.unwrap();
    let now = load_snapshot(&region.services.db, region.id()).await.unwrap();
    for request in [&waits, &late, &later] {
        let sale_closed = |r: &&snapshot::RejectedRange| r.reason == RangeReason::SaleClosed;
        assert!(
            now.rejected_ranges.iter().filter(sale_closed).any(|r| r.rejects(
                request.entry,
                1,
                &request.tiers
            )),
            "{:?}",
            request.entry
        );
    }
    assert_eq!(now.deferred_queue.count, 0);
    region.audit(&[held, waits, late, later]).await;
}

#[tokio::test]
async fn a_lost_queue_gets_a_new_generation_and_its_entries_are_reclaimed_once() {
    let mut region = SaleRegion::new(&definition(&[2])).await;
    let mut joined = Vec::new();
    for user in 0..20 {
        joined.push(region.join(user, 1, &[0], false).await);
    }
    region.allocate(4).await.unwrap();
    region.redis.connect().await.map(drop).unwrap();
    let mut connection = region.redis.connect().await.unwrap();
    let _: () = redis::cmd("FLUSHALL").query_async(&mut connection).await.unwrap();
    generations::ensure(&region.services, &region.concert).await.unwrap();
    let fresh = region.join(100, 1, &[0], false).await;
    assert_eq!(fresh.entry.generation(), 2, "sequence numbers of a lost generation are not reused");
    let lost = &joined[10];
    let again = async |request| {
        reclaim(&region.services.db, region.id(), request, &*region.services).await.unwrap()
    };
    assert_eq!(again(lost).await, ReclaimResult::Requeued);
    assert_eq!(again(lost).await, ReclaimResult::Unchanged, "once");
    assert_eq!(
        again(&joined[0]).await,
        ReclaimResult::Unchanged,
        "the reservation is already decided"
    );
    assert_eq!(again(&fresh).await, ReclaimResult::Unchanged, "its generation is not lost");
    let first = cancel::cancel_reservation(
        &region.services.db,
        region.id(),
        &joined[0],
        CancelReason::BuyerRequest,
        &*region.services,
    )
    .await
    .unwrap();
    assert_matches!(first, CancelResult::HoldReleased { .. });
    region.allocate(4).await.unwrap();
    assert_eq!(region.state(lost).await, "held", "a reclaimed entry keeps its order of arrival");
    assert_eq!(region.state(&fresh).await, "none");
    let there = [joined[0].clone(), joined[1].clone(), lost.clone(), fresh];
    region.audit(&there).await;
    region.redis.kill();
    assert!(region.allocate(1).await.is_err(), "an unreachable queue is not a lost queue");
}

#[tokio::test]
async fn an_older_copy_of_the_database_halts_until_an_operator_accepts_it() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let request = region.join(1, 1, &[0], false).await;
    region.allocate(3).await.unwrap();
    region.services.write_rollback_guard().await.unwrap();
    let noted_seq = region.services.fencing_token(region.id()).commit_seq;
    assert_eq!(
        region.services.queue.noted_commit_seq(region.concert.queue()).await.unwrap(),
        Some(noted_seq)
    );
    assert_eq!(
        std::fs::read_to_string(region.folder.path().join("books/demo")).unwrap().trim(),
        noted_seq.to_string()
    );
    region.exec("UPDATE concert_lock SET commit_seq = commit_seq - 1").await;
    let next = region.join(2, 1, &[0], false).await;
    let error = region.allocate(2).await.unwrap_err();
    assert!(error.to_string().contains("older copy"), "{error}");
    let (_, halted) = concert_lock::read(&region.services.db, region.id()).await.unwrap();
    assert!(halted.unwrap().contains("accept-books"), "the reason names the command");
    region.allocate(2).await.unwrap();
    assert_eq!(region.state(&next).await, "none", "nothing is held while halted");
    let refused = cancel::cancel_reservation(
        &region.services.db,
        region.id(),
        &request,
        CancelReason::BuyerRequest,
        &*region.services,
    )
    .await;
    assert_matches!(refused, Err(DbError::Halted { .. }));
    let concert =
        concerts::load(&region.services.db, &region.concert.concert).await.unwrap().unwrap();
    assert!(region.services.accept_database(&concert, "operator").await.unwrap() > noted_seq);
    // Another task found the older copy before the acceptance, and reports it only now.
    let report = async |noted_seq| {
        let error = DbError::DatabaseRolledBack { concert_id: region.id(), found: 0, noted_seq };
        region.services.halt_if_rolled_back(&concert.concert, &error).await.unwrap();
        concert_lock::read(&region.services.db, region.id()).await.unwrap().1
    };
    assert_eq!(report(noted_seq).await, None);
    region.allocate(3).await.unwrap();
    assert_eq!(region.state(&next).await, "held");
    assert_eq!(
        region.count("SELECT count(*) FROM operator_action WHERE action = 'accept database'").await,
        1
    );
    region.audit(&[request, next]).await;

    region.exec("UPDATE concert_lock SET commit_seq = commit_seq + 10").await;
    assert!(report(noted_seq + 5).await.is_some(), "later commits are no acceptance");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_simultaneous_allocators_decide_every_entry_once() {
    let region = SaleRegion::new(&definition(&[150, 100])).await;
    let mut joined = Vec::new();
    for user in 0..400 {
        joined.push(
            region.join(user, 1 + (user % 3) as u8, &[(user % 2) as u8], user % 5 == 0).await,
        );
    }
    let run = async || {
        for _ in 0..6 {
            // An allocator that loses the race returns an error and starts again, as in
            // `allocator::run`.
            let _ = region.allocate(4).await;
        }
    };
    tokio::join!(run(), run());
    let now = load_snapshot(&region.services.db, region.id()).await.unwrap();
    assert!(now.stock.iter().all(|tier| tier.available() == 0), "{:?}", now.stock);
    region.audit(&joined).await;
}

/// Fails at each fail point of the allocator in turn. The error drops the connection within the
/// transaction, as a crash does. No entry may be decided twice or skipped.
#[tokio::test]
async fn a_crash_between_any_two_steps_repeats_nothing_and_skips_nothing() {
    let scenario = fail::FailScenario::setup();
    let region = SaleRegion::new(&definition(&[60])).await;
    let mut joined = Vec::new();
    let mut user = 0;
    let all = tests::node_values::fail_points();
    let points = all.iter().filter(|name| {
        ["allocator.", "housekeeping.", "recycler.", "sales_rollup.", "outbox."]
            .iter()
            .any(|part| name.starts_with(part))
    });
    for point in points {
        for _ in 0..6 {
            joined.push(region.join(user, 1, &[0], false).await);
            user += 1;
        }
        fail::cfg(*point, "1*return").unwrap();
        let mut failed = false;
        for _ in 0..3 {
            // The third round finds no entries and trims the queue.
            failed |= region.allocate(3).await.is_err();
            region
                .exec(
                    "UPDATE reservation SET hold_expires_at = now() - interval '1 s' WHERE entry IN
                     (SELECT entry FROM reservation WHERE state = 'held'
                     ORDER BY arrival_ms, entry LIMIT 2)",
                )
                .await;
            if let Some(paid) = joined.iter().rev().nth(1) {
                region.sell(paid.entry).await;
            }
            failed |= recycler::round(&region.services).await.is_err();
            failed |= sales_rollup::round(&region.services).await.is_err();
            failed |= outbox::round(&region.services).await.is_err();
            region.audit(&joined).await;
        }
        fail::remove(*point);
        assert!(failed || point.starts_with("housekeeping."), "{point} was never passed");
    }
    region.allocate(4).await.unwrap();
    region.audit(&joined).await;
    scenario.teardown();
}

/// The batches of the test above are too small for `COPY`.
#[tokio::test]
async fn a_crash_between_the_copies_of_a_large_batch_leaves_nothing_behind() {
    let scenario = fail::FailScenario::setup();
    let region = SaleRegion::new(&definition(&[1_000])).await;
    let mut joined = Vec::new();
    for user in 0..2 * inventory::limits::HOT_BATCH_MIN as u64 {
        joined.push(region.join(user, 1, &[0], false).await);
    }
    fail::cfg("allocator.after_ledger", "1*return").unwrap();
    assert!(region.allocate(3).await.is_err());
    assert_eq!(region.count("SELECT count(*) FROM ledger WHERE kind = 'hold'").await, 0);
    region.allocate(4).await.unwrap();
    assert_eq!(region.count("SELECT held_in FROM quota").await, joined.len() as i64);
    region.audit(&joined).await;
    scenario.teardown();
}

/// One ticket is left and everybody wants two. The deferred queue must stay bounded, because such
/// entries are unlikely to be served.
#[tokio::test]
async fn entries_that_exceed_the_remaining_stock_wait_up_to_a_bound() {
    let region = SaleRegion::new(&definition(&[3])).await;
    let first = region.join(1, 2, &[0], false).await;
    region.allocate(2).await.unwrap();
    let mut others = Vec::new();
    for user in 2..12 {
        others.push(region.join(user, 2, &[0], false).await);
    }
    let mut allocator = inventory::allocator::Allocator::without_lock(&region.services)
        .await
        .unwrap()
        .with_deferred_queue_max(2);
    for _ in 0..4 {
        allocator.round().await.unwrap();
    }
    // Three tickets are unsold, and two more entries may wait.
    assert_eq!(region.count("SELECT count(DISTINCT entry) FROM waitlist").await, 5);
    assert_eq!(
        region
            .count(
                "SELECT count(*) FROM reservation WHERE state = 'rejected' AND reason = 'sold_out'"
            )
            .await,
        5
    );
    let one = region.join(20, 1, &[0], false).await;
    for _ in 0..4 {
        allocator.round().await.unwrap();
    }
    assert_eq!(region.state(&one).await, "held", "an entry that fits is served");
    let everybody: Vec<_> = [first, one].into_iter().chain(others).collect();
    region.audit(&everybody).await;
}

#[tokio::test]
async fn a_failing_concert_is_reported_and_does_not_stop_others() {
    let region = SaleRegion::new(&definition(&[10])).await;
    let failing = region.join(1, 2, &[0], false).await;
    region.allocate(2).await.unwrap();
    let name = region_api::ConcertName::new("other").unwrap();
    let second = definition(&[10]);
    let other =
        concerts::put(&region.services.db, &name, &second, 3, 1, "operator", &*region.services)
            .await
            .unwrap();
    region
        .exec(&format!(
            "ALTER TABLE quota DISABLE TRIGGER quota_only_grows;
         UPDATE quota SET held_in = 0 WHERE concert_id = {failing};
         UPDATE concert_lock SET commit_seq = commit_seq + 1 WHERE concert_id = {other};
         INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets)
             SELECT {other}, commit_seq, 'hold', 0, 1::bigint << 40 | 1, 2 FROM concert_lock
             WHERE concert_id = {other};
         UPDATE quota SET held_in = 2 WHERE concert_id = {other};
         INSERT INTO reservation (concert_id, entry, user_hash, arrival_ms, state, tier,
         quantity, amount, held_at,
                                  hold_expires_at, commit_seq)
             SELECT {other}, 1::bigint << 40 | 1, gen_random_uuid(), 1, 'held', 0, 2, 2000,
             now(), now(), commit_seq
             FROM concert_lock WHERE concert_id = {other};
         UPDATE reservation SET hold_expires_at = now() - interval '1 s'",
            failing = region.id(),
            other = other.concert_id
        ))
        .await;
    let error = recycler::round(&region.services).await.unwrap_err();
    assert!(
        !error.is_transient() && format!("{error:?}").contains("held_not_negative"),
        "{error:?}"
    );
    assert_eq!(region.state(&failing).await, "held", "a failed transaction changes nothing");
    let released = format!(
        "SELECT count(*) FROM reservation WHERE concert_id = {} AND state = 'expired'",
        other.concert_id
    );
    assert_eq!(region.count(&released).await, 1, "the other concert's hold was released");
}
