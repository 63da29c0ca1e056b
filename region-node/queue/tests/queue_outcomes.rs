//! Tests of every answer to a join, and of the other operations of the queue, with a real Redis.

use crate::queue_support::*;
use futures::future::{join_all, try_join_all};
use harness::local::testing;
use queue::limits::{LAPSE_COOL_DOWN, VOID_COOL_DOWN};
use queue::*;
use region_api::{Entry, IdentityHash};
use std::collections::HashMap;
use std::time::Duration;

#[tokio::test]
async fn a_repeated_join_returns_the_first_entry() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    let first = queue.join(CONCERT, item(1, 1)).await.unwrap();
    assert_eq!((first.entry.generation(), first.entry.sequence()), (1, 1));
    assert_eq!((first.outcome, &first.item), (JoinOutcome::Fresh, &item(1, 1)));
    let repeat = AcceptedJoin { outcome: JoinOutcome::Repeat, ..first.clone() };
    assert_eq!(queue.join(CONCERT, item(1, 1)).await.unwrap(), repeat);
    let other_request = QueueItem { quantity: 4, ..item(1, 2) };
    assert_eq!(queue.join(CONCERT, other_request).await.unwrap(), repeat);
    let entries = read_all_entries(&queue).await;
    assert_eq!(entries.len(), 1);
    assert_eq!(entries[&first.entry].item, item(1, 1));
    assert_eq!(entries[&first.entry].arrival_ms, first.arrival_ms);
}

#[tokio::test]
async fn a_join_marks_its_concert_as_active() {
    let redis = testing::redis().await.unwrap();
    let (queue, other_node) = (queue_on(&redis).await, queue_on(&redis).await);
    assert!(other_node.active_concerts().await.unwrap().is_empty());
    queue.join(CONCERT, item(1, 1)).await.unwrap();
    let active = other_node.active_concerts().await.unwrap();
    assert_eq!(Vec::from_iter(active), [CONCERT.concert_id]);
}

#[tokio::test]
async fn the_same_request_with_other_content_is_a_conflict() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    let original = QueueItem { identity: Some(IdentityHash([9; 16])), ..item(1, 1) };
    queue.join(CONCERT, original.clone()).await.unwrap();
    let tiers = |tiers: &[u8]| tiers.iter().copied().collect();
    for changed in [
        QueueItem { quantity: 3, ..original.clone() },
        QueueItem { any_quantity: true, ..original.clone() },
        QueueItem { tiers: tiers(&[0, 1]), ..original.clone() },
        QueueItem { tiers: tiers(&[1, 0, 5]), ..original.clone() },
        QueueItem { identity: None, ..original.clone() },
        QueueItem { identity: Some(IdentityHash([8; 16])), ..original.clone() },
    ] {
        let joined = queue.join(CONCERT, changed.clone()).await;
        assert_eq!(joined, Err(JoinError::Conflict), "{changed:?}");
        assert_eq!(queue.find_entry(CONCERT, changed).await, Err(JoinError::Conflict));
    }
    let repeated = queue.join(CONCERT, original.clone()).await.unwrap();
    assert_eq!((repeated.outcome, &repeated.item), (JoinOutcome::Repeat, &original));
    assert_eq!(queue.find_entry(CONCERT, original.clone()).await, Ok(Some(repeated)));
    let entries = read_all_entries(&queue).await;
    assert_eq!(entries.into_values().next().unwrap().item, original);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn simultaneous_joins_of_a_user_get_one_entry() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    // 500 users with eight joins each: four of one request and four of another.
    let joins = (0..4_000u64).map(|number| {
        let (queue, item) = (queue.clone(), item(number % 500, number % 1_000 / 500));
        tokio::spawn(async move { queue.join(CONCERT, item).await.unwrap() })
    });
    let (mut fresh, mut entries) = (0, HashMap::new());
    for accepted in try_join_all(joins).await.unwrap() {
        fresh += usize::from(accepted.outcome == JoinOutcome::Fresh);
        let entry = *entries.entry(accepted.item.user).or_insert(accepted.entry);
        assert_eq!(entry, accepted.entry);
    }
    assert_eq!(fresh, 500);
    assert_eq!(read_all_entries(&queue).await.len(), 500);
}

#[tokio::test]
async fn after_a_final_state_only_a_new_request_gets_a_new_entry() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    let first = queue.join(CONCERT, item(1, 1)).await.unwrap();
    let done = FinalEntry { user: user(1), entry: first.entry, outcome: FinalOutcome::Done };
    let next_entry = Entry::new(first.entry.shard(), 1, first.entry.sequence() + 1).unwrap();
    let other_entry = FinalEntry { entry: next_entry, ..done };
    queue.mark_final(CONCERT, &[other_entry]).await.unwrap();
    let repeated = queue.join(CONCERT, item(1, 1)).await.unwrap();
    assert_eq!(repeated.outcome, JoinOutcome::Repeat, "another entry has no effect");

    queue.mark_final(CONCERT, &[done, done]).await.unwrap();
    queue.mark_final(CONCERT, &[done]).await.unwrap();
    let ended = AcceptedJoin { outcome: JoinOutcome::Final, ..first.clone() };
    assert_eq!(queue.join(CONCERT, item(1, 1)).await.unwrap(), ended);
    assert_eq!(queue.find_entry(CONCERT, item(1, 1)).await, Ok(Some(ended)));
    assert_eq!(queue.find_entry(CONCERT, item(1, 2)).await, Ok(None));
    let changed = QueueItem { quantity: 9, ..item(1, 1) };
    assert_eq!(queue.join(CONCERT, changed).await, Err(JoinError::Conflict));
    let next = queue.join(CONCERT, item(1, 2)).await.unwrap();
    assert_eq!((next.outcome, next.entry), (JoinOutcome::Fresh, next_entry));

    queue.mark_final(CONCERT, &[done]).await.unwrap();
    let repeated = queue.join(CONCERT, item(1, 2)).await.unwrap();
    assert_eq!(repeated.outcome, JoinOutcome::Repeat, "the old entry has no effect on the new one");
}

/// Joins and expects a cool-down of about the given length.
async fn assert_cool_down(queue: &Queue, item: QueueItem, expected: Duration) {
    match queue.join(CONCERT, item).await {
        Err(JoinError::CoolDown(wait)) => {
            assert!(wait <= expected && wait > expected - Duration::from_secs(20), "{wait:?}");
        }
        other => panic!("no cool-down: {other:?}"),
    }
}

#[tokio::test]
async fn two_lapsed_holds_or_a_void_cause_a_cool_down() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    let first = queue.join(CONCERT, item(1, 1)).await.unwrap();
    let lapsed = FinalEntry { user: user(1), entry: first.entry, outcome: FinalOutcome::Lapsed };
    for _ in 0..2 {
        // Counts once, although it is reported twice.
        queue.mark_final(CONCERT, &[lapsed]).await.unwrap();
    }
    let second = queue.join(CONCERT, item(1, 2)).await.unwrap();
    assert_eq!(second.outcome, JoinOutcome::Fresh);
    queue.mark_final(CONCERT, &[FinalEntry { entry: second.entry, ..lapsed }]).await.unwrap();
    assert_cool_down(&queue, item(1, 3), LAPSE_COOL_DOWN).await;
    let repeated = queue.join(CONCERT, item(1, 2)).await.unwrap();
    assert_eq!(repeated.outcome, JoinOutcome::Final, "a repeated request needs no cool-down");

    let entry = queue.join(CONCERT, item(2, 1)).await.unwrap().entry;
    let voided = FinalEntry { user: user(2), entry, outcome: FinalOutcome::Voided };
    queue.mark_final(CONCERT, &[voided]).await.unwrap();
    assert_cool_down(&queue, item(2, 2), VOID_COOL_DOWN).await;
    let states = queue.shards(CONCERT).await.unwrap();
    let assigned: u64 = states.iter().map(|state| state.tail_seq).sum();
    assert_eq!(assigned, 3, "a refused join uses no sequence number");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn trimming_removes_entries_and_on_request_their_users() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    let joins = (0..3_000).map(|number| queue.join(CONCERT, item(number, 1)));
    try_join_all(joins).await.unwrap();
    let before = queue.shards(CONCERT).await.unwrap();
    for state in &before {
        assert_eq!((state.head_seq, state.generation), (1, 1));
        let middle = state.tail_seq / 2;
        queue.trim(CONCERT, state.shard, 1, middle, false).await.unwrap();
        let left = queue.read_entries(CONCERT, state.shard, 1, middle, 10_000).await.unwrap();
        assert_eq!(left.len() as u64, state.tail_seq - middle);
        queue.trim(CONCERT, state.shard, 1, state.tail_seq, true).await.unwrap();
    }
    for (after, before) in queue.shards(CONCERT).await.unwrap().iter().zip(&before) {
        assert_eq!((after.head_seq, after.tail_seq), (before.tail_seq + 1, before.tail_seq));
    }
    let joins = (0..3_000).map(|number| queue.join(CONCERT, item(number, 2)));
    let repeated = try_join_all(joins).await.unwrap();
    let fresh = repeated.iter().filter(|accepted| accepted.outcome == JoinOutcome::Fresh);
    assert!(fresh.clone().count() >= 1_500, "users of the second half may join again");
    for accepted in fresh {
        let tail_seq = before[usize::from(accepted.entry.shard())].tail_seq;
        assert!(accepted.entry.sequence() > tail_seq);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn many_positions_are_read_in_their_order_and_each_up_to_the_limit() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    let users = (0..CONCERT.shards).flat_map(|shard| users_of_shard(shard).take(5));
    try_join_all(users.map(|number| queue.join(CONCERT, item(number, 1)))).await.unwrap();
    queue.begin_generation(CONCERT, 0, 2).await.unwrap();
    let of_all_shards = |after_seq| {
        (0..CONCERT.shards).map(move |shard| ReadPosition { shard, generation: 1, after_seq })
    };
    let positions: Vec<_> = (0..=6).flat_map(of_all_shards).collect();
    assert!(positions.len() > queue.shards_per_read_call());
    let found = queue.read_shards(CONCERT, &positions, 3).await.unwrap();
    assert_eq!(found.len(), positions.len());
    for (position, entries) in positions.iter().zip(found) {
        let read = entries.iter().map(|read| (read.entry.shard(), read.entry.sequence()));
        let expected = (position.after_seq + 1..=5).take(3).map(|next| (position.shard, next));
        assert_eq!(Vec::from_iter(read), Vec::from_iter(expected), "{position:?}");
    }
}

#[tokio::test]
async fn a_shard_without_a_generation_refuses_joins() {
    let redis = testing::redis().await.unwrap();
    let queue = Queue::connect(&config_of(&redis)).await.unwrap();
    assert_eq!(queue.shards(CONCERT).await.unwrap(), []);
    let shard = shard_of(&user(1), CONCERT.shards);
    let refused = queue.join(CONCERT, item(1, 1)).await;
    assert_eq!(refused, Err(JoinError::NoGeneration { shard }));
}

#[tokio::test]
async fn a_new_generation_starts_at_1_and_the_old_entries_stay_readable() {
    let redis = testing::redis().await.unwrap();
    let queue = Queue::connect(&config_of(&redis)).await.unwrap();
    let shard = shard_of(&user(1), CONCERT.shards);
    let started = queue.begin_generation(CONCERT, shard, 3).await.unwrap();
    assert_eq!((started.generation, started.head_seq, started.tail_seq), (3, 1, 0));
    let first = queue.join(CONCERT, item(1, 1)).await.unwrap();
    for not_newer in [3, 2] {
        let state = queue.begin_generation(CONCERT, shard, not_newer).await.unwrap();
        assert_eq!((state.generation, state.tail_seq), (3, 1));
    }
    let next = queue.begin_generation(CONCERT, shard, 5).await.unwrap();
    assert_eq!((next.generation, next.head_seq, next.tail_seq), (5, 1, 0));
    assert!(next.tail_arrival_ms >= first.arrival_ms);

    let old_entries = queue.read_entries(CONCERT, shard, 3, 0, 10).await.unwrap();
    assert_eq!(old_entries.iter().map(|entry| entry.entry).collect::<Vec<_>>(), [first.entry]);
    assert_eq!(queue.read_entries(CONCERT, shard, 5, 0, 10).await.unwrap(), []);
    let repeated = queue.join(CONCERT, item(1, 1)).await.unwrap();
    assert_eq!(repeated.entry, first.entry);
    queue.trim(CONCERT, shard, 3, 1, true).await.unwrap();
    assert_eq!(queue.read_entries(CONCERT, shard, 3, 0, 10).await.unwrap(), []);
    let fresh = queue.join(CONCERT, item(1, 1)).await.unwrap();
    assert_eq!((fresh.entry.generation(), fresh.entry.sequence()), (5, 1));
}

#[tokio::test]
async fn arrivals_are_sampled_about_once_a_second() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    let mut users = users_of_shard(0);
    let first = queue.join(CONCERT, item(users.next().unwrap(), 1)).await.unwrap();
    tokio::time::sleep(Duration::from_millis(1_100)).await;
    let second = queue.join(CONCERT, item(users.next().unwrap(), 1)).await.unwrap();
    let expected = [first, second].map(|accepted| ArrivalSample {
        arrival_ms: accepted.arrival_ms,
        generation: 1,
        sequence: accepted.entry.sequence() - 1,
    });
    assert_eq!(queue.arrival_samples(CONCERT, 0).await.unwrap(), expected);
}

#[tokio::test]
async fn the_highest_commit_sequence_is_kept() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    assert_eq!(queue.noted_commit_seq(CONCERT).await.unwrap(), None);
    for (commit_seq, highest) in [(41, 41), (40, 41), (1 << 50, 1 << 50)] {
        queue.note_commit_seq(CONCERT, commit_seq).await.unwrap();
        assert_eq!(queue.noted_commit_seq(CONCERT).await.unwrap(), Some(highest));
    }
}

#[tokio::test]
async fn a_name_can_be_claimed_again_after_its_time() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    let claim = async |ms: u64| queue.claim_once("nonce", Duration::from_millis(ms)).await.unwrap();
    assert!(claim(300).await);
    tokio::time::sleep(Duration::from_millis(400)).await;
    assert!(claim(600_000).await);
    assert!(!claim(600_000).await);
}

#[tokio::test]
async fn a_server_that_could_lose_entries_is_refused() {
    for (setting, line) in [
        ("appendfsync", "appendfsync everysec"),
        ("maxmemory-policy", "maxmemory-policy allkeys-lru"),
    ] {
        let redis = testing::redis_with(&[line]).await.unwrap();
        let refused = Queue::connect(&config_of(&redis)).await.unwrap_err();
        let names_setting =
            matches!(&refused, QueueError::Unfit { problem, .. } if problem.contains(setting));
        assert!(names_setting, "{refused}");
    }
}

#[tokio::test]
async fn a_server_that_hides_its_settings_is_used_with_a_warning() {
    let redis = testing::redis_with(&["rename-command CONFIG \"\""]).await.unwrap();
    let queue = queue_on(&redis).await;
    let health = queue.health();
    let note = health.servers[0].note.as_deref().unwrap();
    assert!(health.ready && note.contains("CONFIG is forbidden"), "{health:?}");
    assert_eq!(queue.join(CONCERT, item(1, 1)).await.unwrap().outcome, JoinOutcome::Fresh);
}

#[tokio::test]
async fn a_server_that_forbids_config_is_refused_without_a_log_or_with_eviction() {
    for line in ["appendonly no", "maxmemory-policy allkeys-lru"] {
        let redis = testing::redis_with(&["rename-command CONFIG \"\"", line]).await.unwrap();
        let refused = Queue::connect(&config_of(&redis)).await.unwrap_err().to_string();
        assert!(line.split(' ').all(|word| refused.contains(word)), "{refused}");
    }
}

#[tokio::test]
async fn a_wrong_password_is_refused() {
    let redis = testing::redis().await.unwrap();
    let password = Some(Secret::new("wrong".to_owned()));
    let config = QueueConfig { password, ..config_of(&redis) };
    assert!(matches!(Queue::connect(&config).await, Err(QueueError::Unavailable(_))));
}

#[tokio::test]
async fn joins_over_the_limit_are_refused_without_an_entry() {
    let redis = testing::redis().await.unwrap();
    let config = QueueConfig { inflight_max: 100, ..config_of(&redis) };
    let queue = Queue::connect(&config).await.unwrap();
    begin_all_shards(&queue).await;
    let joins = (0..500).map(|number| queue.join(CONCERT, item(number, 1)));
    let answers = join_all(joins).await;
    let is_expected = |answer: &Result<_, _>| matches!(answer, Ok(_) | Err(JoinError::Overloaded));
    assert!(answers.iter().all(is_expected));
    assert_eq!(answers.iter().filter(|answer| answer.is_ok()).count(), 100);
    assert_eq!(read_all_entries(&queue).await.len(), 100);
    assert_eq!(queue.health().joins_in_flight, 0);
    let next = queue.join(CONCERT, item(900, 1)).await.unwrap();
    assert_eq!(next.outcome, JoinOutcome::Fresh);
}

#[tokio::test]
async fn single_joins_and_large_batches_do_not_wait_for_their_window() {
    let redis = testing::redis().await.unwrap();
    let config = QueueConfig { batch_wait_max: Duration::from_hours(24), ..config_of(&redis) };
    let queue = Queue::connect(&config).await.unwrap();
    begin_all_shards(&queue).await;
    let mut users = 0..;
    // The two overlapping joins make the committer wait for the next ones.
    for at_once in [1, 1, 1, 2, 128] {
        let joins = users.by_ref().take(at_once).map(|user| queue.join(CONCERT, item(user, 1)));
        let answers = tokio::time::timeout(Duration::from_mins(1), try_join_all(joins)).await;
        assert_eq!(answers.unwrap().unwrap().len(), at_once);
    }
    assert_eq!(read_all_entries(&queue).await.len(), 133);
}
