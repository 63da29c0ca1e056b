//! Tests of the queue on a Redis Cluster of three nodes: a slot moves under load, and a node fails.

use crate::queue_support::*;
use harness::local::redis_cluster::{RedisCluster, ask};
use queue::*;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::{Duration, Instant};

/// How long a call follows a moving slot.
const CALL_TIMEOUT: Duration = Duration::from_millis(1_000);

async fn queue_on_cluster(cluster: &RedisCluster) -> Queue {
    let config = QueueConfig { cluster: true, ..config_of(&cluster.nodes[1]) };
    let queue = Queue::connect(&config).await.unwrap();
    begin_all_shards(&queue).await;
    queue
}

fn stream_of(shard: u16) -> String {
    format!("bq{{{}.{shard}}}q", CONCERT.concert_id)
}

/// Applies a setting to all nodes.
async fn configure(cluster: &mut RedisCluster, setting: &str, value: &str) {
    for connection in &mut cluster.connections {
        let _: () = ask(connection, &["CONFIG", "SET", setting, value]).await.unwrap();
    }
}

/// The longest time for which a node was blocked, usually by its disk.
async fn longest_block(cluster: &mut RedisCluster) -> Duration {
    let mut longest_ms = 0;
    for connection in &mut cluster.connections {
        // Name, time, last and longest latency of each event.
        let events: Vec<(String, u64, u64, u64)> =
            ask(connection, &["LATENCY", "LATEST"]).await.unwrap();
        longest_ms = events.iter().map(|event| event.3).fold(longest_ms, u64::max);
    }
    Duration::from_millis(longest_ms)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn joins_follow_a_slot_that_moves() {
    let mut cluster = RedisCluster::start().await.unwrap();
    configure(&mut cluster, "latency-monitor-threshold", "100").await;
    let queue = queue_on_cluster(&cluster).await;
    let mut slots = Vec::new();
    for shard in 0..CONCERT.shards {
        slots.push(cluster.slot_of(&stream_of(shard)).await.unwrap());
    }
    let nodes: Vec<usize> = slots.iter().map(|slot| RedisCluster::first_holder(*slot)).collect();
    assert!(nodes.iter().any(|node| *node != nodes[0]), "the shards are on several nodes");

    let next_user = Arc::new(AtomicU64::new(0));
    let crowd = Crowd::start(&queue, &next_user);
    let (pause, pause_per_key) = (Duration::from_millis(200), Duration::from_millis(60));
    tokio::time::sleep(pause).await;
    let to = (nodes[0] + 1) % 3;
    let first = cluster.move_slot(slots[0], nodes[0], to, pause_per_key).await.unwrap();
    tokio::time::sleep(pause).await;
    let to = (nodes[1] + 2) % 3;
    let second = cluster.move_slot(slots[1], nodes[1], to, pause_per_key).await.unwrap();
    tokio::time::sleep(pause).await;
    wait_for_joins(&next_user, 1_100).await;
    let answers = crowd.stop().await;

    // Joins may only fail if a slot moved for longer, or a node was blocked for longer, than they
    // wait.
    let blocked = longest_block(&mut cluster).await;
    let may_fail = first.took.max(second.took).max(blocked) >= CALL_TIMEOUT;
    let failed = answers.unavailable + answers.unknown.len();
    assert!(failed == 0 || may_fail, "{failed} failed; {first:?}, {second:?}, {blocked:?}");
    assert!(answers.accepted.len() > 1_000);
    let stored = read_all_entries(&queue).await;
    for (number, accepted) in &answers.accepted {
        assert_eq!(stored[&accepted.entry].item, item(*number, 1));
    }
    assert!(stored.len() <= answers.accepted.len() + answers.unknown.len());
    let moved_stream = ["XLEN", &stream_of(0)];
    let records: u64 = ask(&mut cluster.connections[first.to], &moved_stream).await.unwrap();
    assert!(records > 0, "the stream has moved with its slot");

    let state = queue.shards(CONCERT).await.unwrap()[0];
    queue.trim(CONCERT, 0, 1, state.tail_seq, false).await.unwrap();
    queue.note_commit_seq(CONCERT, 5).await.unwrap();
    assert_eq!(queue.noted_commit_seq(CONCERT).await.unwrap(), Some(5));
    assert!(queue.claim_once("name", Duration::from_secs(1)).await.unwrap());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_dead_node_stops_only_its_own_shards() {
    let mut cluster = RedisCluster::start().await.unwrap();
    // By default all nodes refuse all calls while one is dead.
    configure(&mut cluster, "cluster-require-full-coverage", "no").await;
    let queue = queue_on_cluster(&cluster).await;
    let mut nodes = Vec::new();
    for shard in 0..CONCERT.shards {
        let slot = cluster.slot_of(&stream_of(shard)).await.unwrap();
        nodes.push(RedisCluster::first_holder(slot));
    }
    let dead = nodes[0];
    let other_shards: Vec<u16> =
        (0..CONCERT.shards).filter(|shard| nodes[usize::from(*shard)] != dead).collect();
    cluster.nodes[dead].kill();

    let user_in = |shard| users_of_shard(shard).next().unwrap();
    let started = Instant::now();
    let refused = queue.join(CONCERT, item(user_in(0), 1)).await;
    let is_unavailable = matches!(refused, Err(JoinError::Unavailable(_) | JoinError::Unknown(_)));
    assert!(is_unavailable, "{refused:?}");
    assert!(started.elapsed() < ANSWER_WITHIN, "{:?}", started.elapsed());
    assert!(!queue.health().ready);
    for &shard in &other_shards {
        let accepted = queue.join(CONCERT, item(user_in(shard), 1)).await.unwrap();
        assert_eq!(accepted.entry.shard(), shard);
    }
    cluster.nodes[dead].start_again().await.unwrap();
    let accepted = join_until_accepted(&queue, &item(user_in(0), 1)).await;
    assert_eq!(accepted.entry.shard(), 0);
    assert_eq!(read_all_entries(&queue).await.len(), other_shards.len() + 1);
}
