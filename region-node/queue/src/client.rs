//! The handle on a region's queue: connecting, and joining.

use crate::committer::Committer;
use crate::join_group::{AddedJoin, ShardIntake};
use crate::limits::{GATHER_CHECK_ITEMS, GROUP_ITEMS_MAX, TIERS_MAX_BYTES};
use crate::mark_timer::MarkTimer;
use crate::redis_server::RedisServer;
use crate::slot_router::SlotRouter;
use crate::types::*;
use arbiter_api::vitals::SettingFinding;
use foldhash::HashMap;
use parking_lot::RwLock;
use region_api::UserHash;
use std::future::poll_fn;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Weak};
use std::task::Poll;
use tokio_util::sync::{CancellationToken, DropGuard};

/// A handle on the region's queue. Cheap to clone. The queue's tasks end with the last handle.
#[derive(Clone)]
pub struct Queue {
    shared: Arc<QueueShared>,
}

struct QueueShared {
    router: Arc<SlotRouter>,
    /// By concert id, then by shard.
    intakes: RwLock<HashMap<i32, Arc<[Arc<ShardIntake>]>>>,
    /// Joins of this node that wait for Redis.
    in_flight: Arc<AtomicUsize>,
    in_flight_max: usize,
    _stop_tasks: DropGuard,
}

impl std::fmt::Debug for Queue {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Queue").field("health", &self.health()).finish()
    }
}

impl Queue {
    /// Connects to all servers, checks that they keep what they confirm, and loads the functions.
    ///
    /// Fails if a server cannot be reached or has the wrong settings. After a later outage the
    /// queue connects again by itself.
    pub async fn connect(config: &QueueConfig) -> Result<Queue, QueueError> {
        let queue = Self::open(config, Err).await?;
        for server in &queue.router().map().servers {
            if let Some(problem) = server.unsafe_setting() {
                return Err(QueueError::Unfit { server: server.address.clone(), problem });
            }
        }
        Ok(queue)
    }

    /// Like [`Self::connect`], but a single server may be away: the queue connects when it is back,
    /// and until then the node does all work that needs no queue. The slots of a Redis Cluster are
    /// known only from its servers, so one of them has to answer.
    ///
    /// A server with wrong settings gets no joins until they are corrected.
    pub async fn start(config: &QueueConfig) -> Result<Queue, QueueError> {
        let is_cluster = config.cluster;
        let tolerate = |error| match error {
            QueueError::Unavailable(reason) if !is_cluster => {
                tracing::warn!(reason, "queue.server_unreachable_at_start");
                Ok(())
            }
            error => Err(error),
        };
        Self::open(config, tolerate).await
    }

    /// `on_failure` decides whether the queue opens without a connection.
    async fn open(
        config: &QueueConfig,
        on_failure: impl Fn(QueueError) -> Result<(), QueueError>,
    ) -> Result<Queue, QueueError> {
        let mut config = config.clone();
        config.batch_items_max = config.batch_items_max.clamp(1, GROUP_ITEMS_MAX);
        if config.urls.is_empty() {
            let text = "name at least one Redis server";
            return Err(QueueError::Config(text.to_owned()));
        }
        let stop = CancellationToken::new();
        let mut servers = Vec::new();
        let urls = config.urls.iter();
        let addresses: Vec<&str> =
            urls.map(|url| url.trim_start_matches("redis://").trim_end_matches('/')).collect();
        for addresses in addresses.chunks(if config.cluster { 1 } else { addresses.len() }) {
            servers.push(RedisServer::new(&config, addresses, stop.child_token())?);
        }
        connect_any(&servers).await.or_else(on_failure)?;
        let in_flight = Arc::new(AtomicUsize::new(0));
        let router = start_tasks(config.clone(), servers, &stop, &in_flight);
        if config.cluster {
            router.refresh().await?;
            for server in &router.map().servers {
                if !server.health().up {
                    server.connect().await?;
                }
            }
        }
        let shared = QueueShared {
            router,
            intakes: RwLock::default(),
            in_flight,
            in_flight_max: config.inflight_max.max(1),
            _stop_tasks: stop.drop_guard(),
        };
        Ok(Queue { shared: Arc::new(shared) })
    }

    /// Adds an entry for the buyer, or returns the existing one. It is durable when this returns
    /// `Ok`.
    pub async fn join(
        &self,
        concert: ConcertQueue,
        item: QueueItem,
    ) -> Result<AcceptedJoin, JoinError> {
        if item.tiers.len() > TIERS_MAX_BYTES {
            return Err(JoinError::Unavailable(format!("{} bytes of tiers", item.tiers.len())));
        }
        let in_flight = &self.shared.in_flight;
        let intake = self.intake(concert, shard_of(&item.user, concert.shards));
        self.mark_if_due(concert, &intake);
        loop {
            if in_flight.fetch_add(1, Ordering::Relaxed) >= self.shared.in_flight_max {
                in_flight.fetch_sub(1, Ordering::Relaxed);
                return Err(JoinError::Overloaded);
            }
            // `poll_fn` only provides the task's waker; adding never waits.
            match poll_fn(|cx| Poll::Ready(intake.add(&item, cx.waker()))).await {
                AddedJoin::Added { mut pending, index, is_first } => {
                    if is_first {
                        self.notify_committer(&intake);
                    } else if index.is_multiple_of(GATHER_CHECK_ITEMS)
                        && let Ok(server) = self.shared.router.server_of(intake.keys.slot)
                    {
                        server.committer_wakeup.notify_one();
                    }
                    (&mut pending).await;
                    // A slow join may be stored when the allocator has stopped looking for it.
                    self.mark_if_due(concert, &intake);
                    return pending.result(index, intake.shard, item);
                }
                AddedJoin::UserIsJoining(other_join) => {
                    in_flight.fetch_sub(1, Ordering::Relaxed);
                    other_join.await;
                }
            }
        }
    }

    fn mark_if_due(&self, concert: ConcertQueue, intake: &ShardIntake) {
        if intake.mark_timer.take_turn() {
            // A task of its own: joins do not wait for the mark or depend on its server, and it is
            // also made if the buyer disconnects.
            tokio::spawn(self.clone().ensure_active(concert.concert_id));
        }
    }

    /// Returns the state of the connections, for `/readyz` and metrics.
    pub fn health(&self) -> QueueHealth {
        let map = self.shared.router.map();
        QueueHealth {
            servers: map.servers.iter().map(|server| server.health()).collect(),
            ready: map.is_complete(),
            joins_in_flight: self.shared.in_flight.load(Ordering::Relaxed),
        }
    }

    /// The time of each primary, milliseconds since 1970. `None` if one does not answer.
    pub async fn read_clocks(&self) -> Option<Vec<u64>> {
        let (servers, mut time) = (self.router().map().servers.clone(), redis::pipe());
        time.cmd("TIME");
        let mut times_ms = Vec::new();
        for server in servers {
            let answer = server.send_other(&time).await.ok()?.pop()?;
            let (seconds, microseconds): (u64, u64) = redis::from_redis_value(answer).ok()?;
            times_ms.push(seconds * 1_000 + microseconds / 1_000);
        }
        Some(times_ms)
    }

    /// Findings about the settings of the connected servers.
    pub fn setting_findings(&self) -> Vec<SettingFinding> {
        self.router().map().servers.iter().flat_map(|server| server.findings()).collect()
    }

    /// Whether one of these findings stops sales.
    pub fn has_unsafe_setting(&self) -> bool {
        self.router().map().servers.iter().any(|server| server.unsafe_setting().is_some())
    }

    pub(crate) fn router(&self) -> &SlotRouter {
        &self.shared.router
    }

    /// The intakes of all shards of a concert.
    pub(crate) fn intakes(&self, concert: ConcertQueue) -> Arc<[Arc<ShardIntake>]> {
        if let Some(intakes) = self.shared.intakes.read().get(&concert.concert_id) {
            return intakes.clone();
        }
        let new_intakes = || {
            let shards = 0..concert.shards.max(1);
            let timer = Arc::new(MarkTimer::default());
            let intake = |shard| ShardIntake::new(concert.concert_id, shard, timer.clone());
            shards.map(|shard| Arc::new(intake(shard))).collect()
        };
        let mut intakes = self.shared.intakes.write();
        intakes.entry(concert.concert_id).or_insert_with(new_intakes).clone()
    }

    /// Frees this node's memory of an archived concert.
    pub fn forget_concert(&self, concert_id: i32) {
        self.shared.intakes.write().remove(&concert_id);
    }

    /// The highest sequence number of each shard that this node knows to be assigned.
    pub fn assigned(&self, concert: ConcertQueue) -> Vec<AssignedSequence> {
        self.intakes(concert).iter().map(|intake| intake.assigned()).collect()
    }

    pub(crate) fn intake(&self, concert: ConcertQueue, shard: u16) -> Arc<ShardIntake> {
        let intakes = self.intakes(concert);
        // The number of shards never changes. Should a caller exceed it, the join goes to another
        // shard instead of ending the node.
        intakes[usize::from(shard) % intakes.len()].clone()
    }

    /// Notifies the committer of the server that holds the shard; without one the joins fail.
    fn notify_committer(&self, intake: &Arc<ShardIntake>) {
        match self.shared.router.server_of(intake.keys.slot) {
            Ok(server) => {
                server.waiting_intakes.lock().push_back(intake.clone());
                server.committer_wakeup.notify_one();
            }
            Err(error) => {
                self.shared.router.request_refresh();
                let error = JoinError::from(error);
                while let Some((group, _)) = intake.take(&self.shared.in_flight) {
                    group.fail(error.clone());
                }
            }
        }
    }
}

/// The queue shard that a user's joins go to.
pub fn shard_of(user: &UserHash, shards: u16) -> u16 {
    let [a, b, c, d, e, f, g, h, ..] = user.0;
    (u64::from_be_bytes([a, b, c, d, e, f, g, h]) % u64::from(shards.max(1))) as u16
}

/// Connects to the first server that can be reached: it knows the others of its cluster.
async fn connect_any(servers: &[Arc<RedisServer>]) -> Result<(), QueueError> {
    let mut result = Ok(());
    for server in servers {
        result = server.connect().await;
        if result.is_ok() {
            break;
        }
    }
    result
}

/// Starts two tasks per server, one that keeps it connected and one that commits joins, and in a
/// cluster the task that reads the slots.
fn start_tasks(
    config: QueueConfig,
    servers: Vec<Arc<RedisServer>>,
    stop: &CancellationToken,
    in_flight: &Arc<AtomicUsize>,
) -> Arc<SlotRouter> {
    let is_cluster = config.cluster;
    let in_flight = in_flight.clone();
    // Committers need the router, and the router starts the committers of new servers.
    let router = Arc::new_cyclic(|router: &Weak<SlotRouter>| {
        let (router, committer_config) = (router.clone(), config.clone());
        let start_server = move |server: Arc<RedisServer>| {
            let Some(router) = router.upgrade() else { return };
            let (config, in_flight) = (committer_config.clone(), in_flight.clone());
            tokio::spawn(server.clone().stay_connected());
            tokio::spawn(Arc::new(Committer { config, router, in_flight }).run(server));
        };
        SlotRouter::new(config, servers, stop.clone(), Box::new(start_server))
    });
    router.start_servers();
    if is_cluster {
        tokio::spawn(router.clone().keep_map_current());
    }
    router
}
