//! Shared by the queue's tests: items to join with, a queue on a private Redis, a crowd of buyers,
//! and reading back everything that the queue contains.

use harness::StateWait;
use harness::cluster::node_config::TEST_REDIS_TIMEOUT_MS;
use harness::local::LocalRedis;
use queue::*;
use region_api::{Entry, TierPreferences, UserHash};
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tokio::task::JoinHandle;
use uuid::Uuid;

/// With four shards some batches contain one shard and some several.
pub(crate) const CONCERT: ConcertQueue = ConcertQueue { concert_id: 7, shards: 4 };

/// By default a join waits for Redis for one second. The rest allows for a slow machine.
pub(crate) const ANSWER_WITHIN: Duration = Duration::from_secs(4);

pub(crate) fn user(number: u64) -> UserHash {
    // Users with consecutive numbers belong to different shards.
    let scattered = number.wrapping_mul(0x9E37_79B9_7F4A_7C15);
    UserHash((u128::from(scattered) << 64 | u128::from(number)).to_be_bytes())
}

/// The numbers of all users whose joins go to a shard.
pub(crate) fn users_of_shard(shard: u16) -> impl Iterator<Item = u64> {
    (0..).filter(move |number| shard_of(&user(*number), CONCERT.shards) == shard)
}

/// The item that a user asks for with the given request. Always the same content.
pub(crate) fn item(user_number: u64, request: u64) -> QueueItem {
    QueueItem {
        user: user(user_number),
        request_id: Uuid::from_u64_pair(user_number, request),
        quantity: 2,
        tiers: TierPreferences::from([1, 0]),
        any_quantity: false,
        identity: None,
    }
}

pub(crate) fn config_of(redis: &LocalRedis) -> QueueConfig {
    let password = Some(Secret::new(redis.password().to_owned()));
    let response_timeout = Duration::from_millis(TEST_REDIS_TIMEOUT_MS);
    QueueConfig { password, response_timeout, ..QueueConfig::single(redis.url()) }
}

/// A queue on `redis` whose shards all have generation 1.
pub(crate) async fn queue_on(redis: &LocalRedis) -> Queue {
    let queue = Queue::connect(&config_of(redis)).await.unwrap();
    begin_all_shards(&queue).await;
    queue
}

/// Begins generation 1 of every shard.
pub(crate) async fn begin_all_shards(queue: &Queue) {
    for shard in 0..CONCERT.shards {
        queue.begin_generation(CONCERT, shard, 1).await.unwrap();
    }
}

/// Reads all entries of generation 1. Panics if a sequence number is missing or a user occurs
/// twice.
pub(crate) async fn read_all_entries(queue: &Queue) -> HashMap<Entry, QueueEntry> {
    let (mut entries, mut users) = (HashMap::new(), HashMap::new());
    for shard in 0..CONCERT.shards {
        let (mut last_seq, mut last_arrival_ms) = (0, 0);
        loop {
            let page = queue.read_entries(CONCERT, shard, 1, last_seq, 700).await.unwrap();
            if page.is_empty() {
                break;
            }
            for entry in page {
                assert_eq!(entry.entry.sequence(), last_seq + 1, "sequence numbers have no gap");
                assert!(entry.arrival_ms >= last_arrival_ms, "arrivals never decrease");
                assert_eq!(entry.entry.shard(), shard_of(&entry.item.user, CONCERT.shards));
                (last_seq, last_arrival_ms) = (last_seq + 1, entry.arrival_ms);
                let other = users.insert(entry.item.user, entry.entry);
                assert_eq!(other, None, "a user has one entry");
                entries.insert(entry.entry, entry);
            }
        }
    }
    entries
}

/// Repeats a join until it succeeds, for at most ten seconds.
pub(crate) async fn join_until_accepted(queue: &Queue, item: &QueueItem) -> AcceptedJoin {
    let join = || queue.join(CONCERT, item.clone());
    StateWait::seconds(10).every_ms(5).until_ok(join).await.unwrap()
}

/// Waits until all shards can be reached, for at most ten seconds.
pub(crate) async fn wait_until_ready(queue: &Queue) {
    let wait = StateWait::seconds(10).every_ms(5);
    // The health alone may be that of a connection whose end is not noticed yet.
    while !queue.health().ready || queue.shards(CONCERT).await.is_err() {
        assert!(wait.pause().await, "not ready: {queue:?}");
    }
}

/// Waits until a [`Crowd`] has begun this number of further joins.
pub(crate) async fn wait_for_joins(next_user: &AtomicU64, joins: u64) {
    let wanted = next_user.load(Ordering::Relaxed) + joins;
    let have_begun = || async { Ok(next_user.load(Ordering::Relaxed) >= wanted) };
    StateWait::seconds(40).every_ms(5).until("the crowd joins", have_begun).await.unwrap();
}

/// The answers that a [`Crowd`] got, by user.
#[derive(Default)]
pub(crate) struct CrowdAnswers {
    pub(crate) accepted: HashMap<u64, AcceptedJoin>,
    /// Users whose joins were not confirmed.
    pub(crate) unknown: Vec<u64>,
    /// Number of joins that failed because Redis was unavailable.
    pub(crate) unavailable: usize,
    /// The longest wait for an answer.
    pub(crate) slowest: Duration,
}

impl CrowdAnswers {
    pub(crate) fn add(&mut self, other: CrowdAnswers) {
        self.accepted.extend(other.accepted);
        self.unknown.extend(other.unknown);
        self.unavailable += other.unavailable;
        self.slowest = self.slowest.max(other.slowest);
    }
}

/// 64 tasks that join without a pause, each time as a new user, until they are stopped.
pub(crate) struct Crowd {
    stop: Arc<AtomicBool>,
    tasks: Vec<JoinHandle<CrowdAnswers>>,
}

impl Crowd {
    /// `next_user` assigns the user numbers.
    pub(crate) fn start(queue: &Queue, next_user: &Arc<AtomicU64>) -> Crowd {
        let stop = Arc::new(AtomicBool::new(false));
        let tasks = (0..64)
            .map(|_| tokio::spawn(join_until(queue.clone(), next_user.clone(), stop.clone())));
        Crowd { tasks: tasks.collect(), stop }
    }

    pub(crate) async fn stop(self) -> CrowdAnswers {
        self.stop.store(true, Ordering::Relaxed);
        let mut answers = CrowdAnswers::default();
        for task in self.tasks {
            answers.add(task.await.unwrap());
        }
        answers
    }
}

async fn join_until(
    queue: Queue,
    next_user: Arc<AtomicU64>,
    stop: Arc<AtomicBool>,
) -> CrowdAnswers {
    let mut answers = CrowdAnswers::default();
    while !stop.load(Ordering::Relaxed) {
        let number = next_user.fetch_add(1, Ordering::Relaxed);
        let started = Instant::now();
        match queue.join(CONCERT, item(number, 1)).await {
            Ok(accepted) => {
                assert_eq!(accepted.outcome, JoinOutcome::Fresh);
                answers.accepted.insert(number, accepted);
            }
            Err(JoinError::Unknown(_)) => answers.unknown.push(number),
            Err(JoinError::Unavailable(_)) => {
                answers.unavailable += 1;
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
            Err(error) => panic!("{error}"),
        }
        answers.slowest = answers.slowest.max(started.elapsed());
    }
    answers
}
