//! Tests of the queue while Redis is killed, hangs, is emptied or restored, or loses its functions
//! or its replica. A confirmed join must be stored exactly once, any other at most once.

use crate::queue_support::*;
use harness::local::{LocalRedis, testing};
use queue::*;
use region_api::redis_replication::PROMOTIONS_KEY;
use std::assert_matches;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::{Duration, Instant};

/// Like [`queue_on`], but waits for Redis only as long as in production.
async fn queue_with_default_timeout(redis: &LocalRedis) -> Queue {
    let response_timeout = QueueConfig::single(redis.url()).response_timeout;
    let config = QueueConfig { response_timeout, ..config_of(redis) };
    let queue = Queue::connect(&config).await.unwrap();
    begin_all_shards(&queue).await;
    queue
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_confirmed_join_is_lost_when_redis_is_killed_under_load() {
    let mut redis = testing::redis().await.unwrap();
    let queue = queue_with_default_timeout(&redis).await;
    let next_user = Arc::new(AtomicU64::new(0));
    let mut answers = CrowdAnswers::default();
    for round in 0..6u64 {
        let crowd = Crowd::start(&queue, &next_user);
        wait_for_joins(&next_user, 400).await;
        tokio::time::sleep(Duration::from_millis(100 + 37 * round)).await;
        redis.kill();
        tokio::time::sleep(Duration::from_millis(50)).await;
        redis.start_again().await.unwrap();
        wait_until_ready(&queue).await;
        tokio::time::sleep(Duration::from_millis(50)).await;
        answers.add(crowd.stop().await);
    }
    assert!(answers.slowest < ANSWER_WITHIN, "{:?}", answers.slowest);
    assert!(answers.accepted.len() > 1_000, "{} accepted", answers.accepted.len());
    assert!(answers.unavailable > 0 && !answers.unknown.is_empty(), "no kill interrupted a batch");

    let stored = read_all_entries(&queue).await;
    for (number, accepted) in &answers.accepted {
        let entry = stored.get(&accepted.entry);
        let entry = entry.unwrap_or_else(|| panic!("user {number} lost {:?}", accepted.entry));
        assert_eq!(entry.item, item(*number, 1));
        assert_eq!(entry.arrival_ms, accepted.arrival_ms);
    }
    assert!(stored.len() <= answers.accepted.len() + answers.unknown.len());

    // Buyers without an answer repeat their request. Then each has exactly one entry.
    for number in &answers.unknown {
        let accepted = join_until_accepted(&queue, &item(*number, 1)).await;
        answers.accepted.insert(*number, accepted);
    }
    let stored = read_all_entries(&queue).await;
    assert_eq!(stored.len(), answers.accepted.len());
    for number in &answers.unknown {
        assert_eq!(stored[&answers.accepted[number].entry].item, item(*number, 1));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stall_fails_only_its_calls_and_stores_their_joins_once() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_with_default_timeout(&redis).await;
    redis.pause();
    for _ in 0..2 {
        let late = queue.join(CONCERT, item(1, 1)).await;
        assert_matches!(late, Err(JoinError::Unknown(_)));
        assert!(queue.health().ready, "{queue:?}");
    }
    redis.resume();

    // The late answers must not be taken for those of these calls.
    let next = join_until_accepted(&queue, &item(2, 1)).await;
    let repeated = join_until_accepted(&queue, &item(1, 1)).await;
    assert_eq!(repeated.outcome, JoinOutcome::Repeat);
    let stored = read_all_entries(&queue).await;
    assert_eq!(stored.len(), 2);
    assert_eq!(stored[&repeated.entry].item, item(1, 1));
    assert_eq!(stored[&next.entry].item, item(2, 1));
}

#[tokio::test]
async fn a_machine_that_accepts_no_connection_is_not_waited_for() {
    let redis = testing::redis_with(&["tcp-backlog 4"]).await.unwrap();
    let queue = queue_with_default_timeout(&redis).await;
    redis.pause();
    // With a full backlog the kernel drops attempts to connect, like a machine that is gone.
    let address = redis.url().trim_start_matches("redis://").parse().unwrap();
    let connect = || std::net::TcpStream::connect_timeout(&address, Duration::from_millis(100));
    let _backlog: Vec<_> = std::iter::from_fn(|| connect().ok()).collect();

    // These time out before a stalled server is given up.
    for _ in 0..3 {
        queue.join(CONCERT, item(1, 1)).await.unwrap_err();
    }
    assert!(!queue.health().ready, "{queue:?}");
    redis.resume();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn joins_follow_a_promotion_while_the_former_primary_hangs() {
    let primary = testing::redis().await.unwrap();
    let next = testing::redis().await.unwrap();
    let reader = queue_on(&next).await;
    let mut operator = next.connect().await.unwrap();
    let mut same_password = redis::cmd("CONFIG");
    same_password.arg("SET").arg("requirepass").arg(primary.password());
    let _: () = same_password.query_async(&mut operator).await.unwrap();
    let config = QueueConfig {
        urls: vec![primary.url(), next.url()],
        password: config_of(&primary).password,
        ..QueueConfig::single(primary.url())
    };
    let queue = Queue::connect(&config).await.unwrap();

    primary.pause();
    let _: () = redis::cmd("INCR").arg(PROMOTIONS_KEY).query_async(&mut operator).await.unwrap();
    let accepted = join_until_accepted(&queue, &item(1, 1)).await;
    assert!(read_all_entries(&reader).await.contains_key(&accepted.entry));
    primary.resume();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_that_stays_silent_is_given_up_and_delays_no_more_joins() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_with_default_timeout(&redis).await;
    redis.pause();
    let started = Instant::now();
    let first = queue.join(CONCERT, item(1, 1)).await;
    assert_matches!(first, Err(JoinError::Unknown(_)));
    assert!(started.elapsed() < ANSWER_WITHIN, "{:?}", started.elapsed());
    while queue.health().ready {
        assert!(started.elapsed() < Duration::from_secs(20), "still ready");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    let started = Instant::now();
    let second = queue.join(CONCERT, item(2, 1)).await;
    assert_matches!(second, Err(JoinError::Unavailable(_)));
    assert!(started.elapsed() < Duration::from_millis(900), "{:?}", started.elapsed());
    assert!(!queue.health().ready);
    redis.resume();
    wait_until_ready(&queue).await;
    join_until_accepted(&queue, &item(1, 1)).await;
    let second = queue.join(CONCERT, item(2, 1)).await.unwrap();
    assert_eq!(second.outcome, JoinOutcome::Fresh);
    assert_eq!(read_all_entries(&queue).await.len(), 2);
}

#[tokio::test]
async fn an_emptied_redis_accepts_joins_only_with_a_new_generation() {
    let redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    let shard = queue.join(CONCERT, item(1, 1)).await.unwrap().entry.shard();
    let mut connection = redis.connect().await.unwrap();
    let _: () = redis::cmd("FLUSHALL").query_async(&mut connection).await.unwrap();
    let refused = Err(JoinError::NoGeneration { shard });
    assert_eq!(queue.join(CONCERT, item(1, 1)).await, refused);
    assert_eq!(queue.shards(CONCERT).await.unwrap(), []);
    // Generation 1 would assign the first sequence number again.
    queue.begin_generation(CONCERT, shard, 1).await.unwrap();
    assert_eq!(queue.join(CONCERT, item(1, 1)).await, refused);
    queue.begin_generation(CONCERT, shard, 2).await.unwrap();
    let accepted = queue.join(CONCERT, item(1, 1)).await.unwrap();
    assert_eq!((accepted.outcome, accepted.entry.generation()), (JoinOutcome::Fresh, 2));
}

fn copy_folder(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).unwrap();
    for file in std::fs::read_dir(from).unwrap() {
        let file = file.unwrap();
        std::fs::copy(file.path(), to.join(file.file_name())).unwrap();
    }
}

#[tokio::test]
async fn a_redis_restored_from_an_older_copy_accepts_joins_only_with_a_new_generation() {
    let mut redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    let shard = 0;
    let mut users = users_of_shard(shard);
    let mut join = async || queue.join(CONCERT, item(users.next().unwrap(), 1)).await;
    join().await.unwrap();
    join().await.unwrap();
    redis.stop();
    let (log, backup) = (redis.folder().join("appendonlydir"), redis.folder().join("backup"));
    copy_folder(&log, &backup);
    redis.start_again().await.unwrap();
    wait_until_ready(&queue).await;
    assert_eq!(join().await.unwrap().entry.sequence(), 3);
    redis.kill();
    copy_folder(&backup, &log);
    redis.start_again().await.unwrap();
    wait_until_ready(&queue).await;
    let state = queue.shards(CONCERT).await.unwrap()[usize::from(shard)];
    assert_eq!(state.tail_seq, 2);
    let refused = Err(JoinError::NoGeneration { shard });
    assert_eq!(join().await, refused);
    // A node that was started later knows the assigned numbers only from the database.
    let restarted = Queue::connect(&config_of(&redis)).await.unwrap();
    restarted.note_assigned(CONCERT, shard, 1, 3);
    let number = users_of_shard(shard).nth(100).unwrap();
    assert_eq!(restarted.join(CONCERT, item(number, 1)).await, refused);
    queue.begin_generation(CONCERT, shard, 2).await.unwrap();
    let accepted = join().await.unwrap();
    assert_eq!((accepted.entry.generation(), accepted.entry.sequence()), (2, 1));
    let survivors = queue.read_entries(CONCERT, shard, 1, 0, 10).await.unwrap();
    assert_eq!(survivors.len(), 2);
}

#[tokio::test]
async fn missing_functions_are_loaded_again() {
    let mut redis = testing::redis().await.unwrap();
    let queue = queue_on(&redis).await;
    let remove_functions = async |redis: &LocalRedis| {
        let mut connection = redis.connect().await.unwrap();
        let command = redis::cmd("FUNCTION").arg("FLUSH").to_owned();
        let _: () = command.query_async(&mut connection).await.unwrap();
    };
    remove_functions(&redis).await;
    let accepted = queue.join(CONCERT, item(1, 1)).await.unwrap();
    assert_eq!(accepted.outcome, JoinOutcome::Fresh);
    remove_functions(&redis).await;
    assert_eq!(queue.shards(CONCERT).await.unwrap().len(), 4);
    remove_functions(&redis).await;
    redis.kill();
    redis.start_again().await.unwrap();
    join_until_accepted(&queue, &item(2, 1)).await;
    assert_eq!(read_all_entries(&queue).await.len(), 2);
}

/// Waits until the replica confirms new writes of `primary`.
async fn wait_for_replica(primary: &LocalRedis) {
    let mut connection = primary.connect().await.unwrap();
    // The first write may reach the replica in its snapshot. Redis begins to send later writes up
    // to a second after that, so only the second one proves that it has begun.
    for _ in 0..2 {
        let _: () = redis::cmd("INCR").arg("probe").query_async(&mut connection).await.unwrap();
        let (started, mut confirmed) = (Instant::now(), 0);
        while confirmed != 1_u32 {
            assert!(started.elapsed() < Duration::from_secs(20), "no replica");
            confirmed =
                redis::cmd("WAIT").arg(1).arg(100).query_async(&mut connection).await.unwrap();
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_join_is_confirmed_only_if_the_replica_has_it() {
    let primary = testing::redis().await.unwrap();
    let replica_of = format!("replicaof {} {}", primary.host(), primary.port());
    let login = format!("masterauth {}", primary.password());
    let replica = testing::redis_with(&[&replica_of, &login]).await.unwrap();
    let config = QueueConfig { wait_replicas: 1, ..config_of(&primary) };
    let queue = Queue::connect(&config).await.unwrap();
    let other_node = Queue::connect(&config).await.unwrap();
    begin_all_shards(&queue).await;
    wait_for_replica(&primary).await;
    // A new replica rewrites its append-only file, and may confirm late on a busy disk.
    let accepted = join_until_accepted(&queue, &item(1, 1)).await;
    let stream = format!("bq{{{}.{}}}q", CONCERT.concert_id, accepted.entry.shard());
    let mut connection = replica.connect().await.unwrap();
    let records: u64 = redis::cmd("XLEN").arg(stream).query_async(&mut connection).await.unwrap();
    assert_eq!(records, 1);

    replica.pause();
    let started = Instant::now();
    let unconfirmed = queue.join(CONCERT, item(2, 1)).await;
    assert_matches!(unconfirmed, Err(JoinError::Unknown(_)));
    assert!(started.elapsed() < ANSWER_WITHIN, "{:?}", started.elapsed());
    // A repetition waits for the replica too, also at a node that has written nothing.
    for node in [&queue, &other_node] {
        let repeated = node.join(CONCERT, item(2, 1)).await;
        assert_matches!(repeated, Err(JoinError::Unknown(_)));
    }
    replica.resume();
    wait_for_replica(&primary).await;
    let repeated = join_until_accepted(&queue, &item(2, 1)).await;
    assert_eq!(repeated.outcome, JoinOutcome::Repeat);
    assert_eq!(read_all_entries(&queue).await.len(), 2);
}
