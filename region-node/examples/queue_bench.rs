//! Measures `Queue::join` alone, with a Redis that is already running.
//!
//! ```text
//! queue_bench URL [TASKS] [JOINS] [ROUNDS] [BATCH_ITEMS_MAX] [BATCH_WAIT_MAX_US]
//! ```
//!
//! Prints for every round: joins per second, CPU time per join of this process and of Redis, the
//! longest wait for an answer, and Redis's memory per entry. For stable figures pin this process
//! and Redis to different cores with `taskset`.

use region_api::UserHash;
use region_node::queue::*;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};
use uuid::Uuid;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const CONCERT: ConcertQueue = ConcertQueue { concert_id: 1, shards: 8 };

/// CPU seconds of this process.
fn own_cpu_s() -> f64 {
    let stat = std::fs::read_to_string("/proc/self/stat").expect("/proc is mounted");
    // Fields 14 and 15, user and system time. The name in brackets before them may contain spaces.
    let (_, after_name) = stat.rsplit_once(')').expect("the name is in brackets");
    let ticks = after_name.split_whitespace().skip(11).take(2);
    // Linux always reports 100 ticks per second.
    ticks.map(|ticks| ticks.parse::<f64>().expect("a number")).sum::<f64>() / 100.0
}

/// Adds up values of Redis's `INFO`.
async fn redis_info(
    connection: &mut redis::aio::MultiplexedConnection,
    section: &str,
    names: &[&str],
) -> f64 {
    let info: String =
        redis::cmd("INFO").arg(section).query_async(connection).await.expect("Redis answers");
    let value = |name: &&str| {
        let line = info.lines().find_map(|line| line.strip_prefix(*name)?.strip_prefix(':'));
        line.and_then(|value| value.trim().parse::<f64>().ok()).expect("INFO has this number")
    };
    names.iter().map(value).sum()
}

/// Sequence numbers that all shards have assigned.
async fn assigned(queue: &Queue) -> u64 {
    let states = queue.shards(CONCERT).await.expect("Redis answers");
    states.iter().map(|state| state.tail_seq).sum()
}

/// Joins as new users until `joins_left` is 0. Returns the longest wait for an answer.
async fn join_new_users(queue: Queue, joins_left: Arc<AtomicUsize>) -> Duration {
    let mut slowest = Duration::ZERO;
    let take_one = || {
        joins_left.fetch_update(Ordering::Relaxed, Ordering::Relaxed, |left| left.checked_sub(1))
    };
    while take_one().is_ok() {
        let item = QueueItem {
            user: UserHash(rand::random()),
            request_id: Uuid::from_bytes(rand::random()),
            quantity: 2,
            tiers: [0, 1].into_iter().collect(),
            any_quantity: false,
            identity: None,
        };
        let started = Instant::now();
        let accepted = queue.join(CONCERT, item).await.expect("the join succeeds");
        slowest = slowest.max(started.elapsed());
        assert_eq!(accepted.outcome, JoinOutcome::Fresh);
    }
    slowest
}

#[tokio::main(worker_threads = 2)]
async fn main() {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let number = |index: usize, default: usize| {
        arguments.get(index).map_or(default, |text| text.parse().expect("a number"))
    };
    let url = arguments.first().expect("the first argument is the URL of a Redis").clone();
    let (tasks, joins, rounds) = (number(1, 2_000), number(2, 1_000_000), number(3, 1));
    let mut config = QueueConfig::single(url.clone());
    config.batch_items_max = number(4, config.batch_items_max);
    let wait_max_us = number(5, config.batch_wait_max.as_micros() as usize);
    config.batch_wait_max = Duration::from_micros(wait_max_us as u64);
    let queue = Queue::connect(&config).await.expect("Redis can be used");
    for shard in 0..CONCERT.shards {
        queue.begin_generation(CONCERT, shard, 1).await.expect("Redis answers");
    }
    let client = redis::Client::open(url).expect("the URL is valid");
    let mut redis = client.get_multiplexed_async_connection().await.expect("Redis answers");
    const CPU_S: [&str; 2] = ["used_cpu_sys", "used_cpu_user"];
    for _ in 0..rounds {
        let assigned_before = assigned(&queue).await;
        let own_before = own_cpu_s();
        let redis_before = redis_info(&mut redis, "cpu", &CPU_S).await;
        let started = Instant::now();
        let joins_left = Arc::new(AtomicUsize::new(joins));
        let running: Vec<_> = (0..tasks)
            .map(|_| tokio::spawn(join_new_users(queue.clone(), joins_left.clone())))
            .collect();
        let mut slowest = Duration::ZERO;
        for task in running {
            slowest = slowest.max(task.await.expect("the task does not panic"));
        }
        let elapsed_s = started.elapsed().as_secs_f64();
        let us_per_join = |seconds: f64| seconds * 1e6 / joins as f64;
        let own_us = us_per_join(own_cpu_s() - own_before);
        let redis_us = us_per_join(redis_info(&mut redis, "cpu", &CPU_S).await - redis_before);
        let entries = assigned(&queue).await;
        assert_eq!(entries - assigned_before, joins as u64, "every join is stored once");
        let bytes = redis_info(&mut redis, "memory", &["used_memory"]).await;
        eprintln!(
            "entries {entries}, joins/s {:.0}, CPU µs/join: node {own_us:.2} + redis {redis_us:.2} \
             = {:.2}, slowest {:.0} ms, bytes/entry {:.0}",
            joins as f64 / elapsed_s,
            own_us + redis_us,
            slowest.as_secs_f64() * 1e3,
            bytes / entries as f64
        );
    }
}
