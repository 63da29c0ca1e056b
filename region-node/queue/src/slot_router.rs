//! Finds the Redis server that holds a slot, and follows slots that move to another server. Without
//! a Redis Cluster one server holds all slots.
//!
//! The cluster client of the crate `redis` is not used, because it repeats too much: when a
//! connection is lost, it sends a call again that may have been carried out, and when one call of a
//! pipeline is redirected, it sends all of them again. It also reconnects without a check of the
//! server's settings.

use crate::limits::{REDIRECT_MAX, REDIRECT_PAUSE, SLOTS_REFRESH};
use crate::redis_server::{RedisCallError, RedisServer};
use crate::types::{QueueConfig, QueueError};
use parking_lot::RwLock;
use redis::{Pipeline, Value};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

const SLOTS: usize = 16_384;
/// Index of the server for slots that no server holds.
const NO_SERVER: u16 = u16::MAX;

pub(crate) struct SlotRouter {
    config: QueueConfig,
    map: RwLock<Arc<SlotMap>>,
    refresh_requested: Notify,
    stop: CancellationToken,
    /// Starts the tasks of a new server.
    start_server: Box<dyn Fn(Arc<RedisServer>) + Send + Sync>,
}

/// Which server holds which slot. Immutable: a change replaces the whole map.
pub(crate) struct SlotMap {
    pub(crate) servers: Vec<Arc<RedisServer>>,
    /// For each slot an index into `servers`; `None` if one server holds all slots.
    slots: Option<Vec<u16>>,
}

impl SlotMap {
    fn server_of(&self, slot: u16) -> Option<&Arc<RedisServer>> {
        match &self.slots {
            None => self.servers.first(),
            Some(slots) => self.servers.get(usize::from(*slots.get(usize::from(slot))?)),
        }
    }

    fn server_at(&self, address: &str) -> Option<&Arc<RedisServer>> {
        self.servers.iter().find(|server| server.address == address)
    }

    /// Whether every slot has a server that can store joins.
    pub(crate) fn is_complete(&self) -> bool {
        let is_held = |slots: &Vec<u16>| slots.iter().all(|server| *server != NO_SERVER);
        self.slots.as_ref().is_none_or(is_held)
            && !self.servers.is_empty()
            && self.servers.iter().all(|server| server.can_store_joins())
    }
}

/// Where to send a call after a redirection.
struct RedirectTarget {
    server: Arc<RedisServer>,
    /// The slot has not moved completely: the server answers only after the command `ASKING`.
    asking: bool,
}

impl SlotRouter {
    pub(crate) fn new(
        config: QueueConfig,
        servers: Vec<Arc<RedisServer>>,
        stop: CancellationToken,
        start_server: Box<dyn Fn(Arc<RedisServer>) + Send + Sync>,
    ) -> Self {
        let slots = config.cluster.then(|| vec![NO_SERVER; SLOTS]);
        let map = RwLock::new(Arc::new(SlotMap { servers, slots }));
        Self { config, map, refresh_requested: Notify::new(), stop, start_server }
    }

    /// Starts the tasks of the first servers. Later ones are started when the map contains them.
    pub(crate) fn start_servers(&self) {
        self.map().servers.iter().for_each(|server| (self.start_server)(server.clone()));
    }

    pub(crate) fn is_cluster(&self) -> bool {
        self.config.cluster
    }

    pub(crate) fn map(&self) -> Arc<SlotMap> {
        self.map.read().clone()
    }

    pub(crate) fn server_of(&self, slot: u16) -> Result<Arc<RedisServer>, RedisCallError> {
        let server = self.map.read().server_of(slot).cloned();
        server.ok_or_else(|| RedisCallError::Refused(format!("no server holds slot {slot}")))
    }

    /// Wakes the task that reads the slots from the cluster.
    pub(crate) fn request_refresh(&self) {
        self.refresh_requested.notify_one();
    }

    /// Sends a pipeline whose keys are all in `slot`, and follows the slot if it moves.
    ///
    /// After a redirection the whole pipeline is sent again, so all its calls must be repeatable. A
    /// pipeline whose result is unknown is never sent again.
    pub(crate) async fn call(
        &self,
        slot: u16,
        pipeline: &Pipeline,
    ) -> Result<Vec<Value>, RedisCallError> {
        let started = Instant::now();
        let mut redirected: Option<RedirectTarget> = None;
        loop {
            let target = match redirected.take() {
                Some(target) => target,
                None => RedirectTarget { server: self.server_of(slot)?, asking: false },
            };
            let error = match target.send(pipeline).await {
                Ok(answers) => return Ok(answers),
                Err(error) => error,
            };
            if started.elapsed() > REDIRECT_MAX {
                return Err(error);
            }
            match error {
                RedisCallError::NoFunction => {
                    let loaded = target.server.load_functions().await;
                    loaded.map_err(|error| RedisCallError::Later(error.to_string()))?;
                    redirected = Some(target);
                }
                RedisCallError::Moved(address) => {
                    redirected = self.redirect(&address, &target.server, false);
                    self.request_refresh();
                    tokio::time::sleep(REDIRECT_PAUSE).await;
                }
                RedisCallError::Ask(address) => {
                    redirected = self.redirect(&address, &target.server, true);
                }
                RedisCallError::Later(_) => {
                    self.request_refresh();
                    tokio::time::sleep(REDIRECT_PAUSE).await;
                }
                RedisCallError::Refused(_)
                | RedisCallError::GenerationChanged
                | RedisCallError::Unknown(_) => return Err(error),
            }
        }
    }

    /// The server at the address of a redirection; `None` if there is no connection to it yet.
    fn redirect(&self, address: &str, from: &RedisServer, asking: bool) -> Option<RedirectTarget> {
        // Redis omits the host if it is the same.
        let address = match address.strip_prefix(':') {
            Some(port) => format!("{}:{port}", host(&from.address)),
            None => address.to_owned(),
        };
        let server = self.map().server_at(&address).cloned()?;
        server.health().up.then_some(RedirectTarget { server, asking })
    }

    /// The task that keeps the map of a cluster current.
    pub(crate) async fn keep_map_current(self: Arc<Self>) {
        loop {
            tokio::select! {
                () = self.stop.cancelled() => return,
                () = self.refresh_requested.notified() => {}
                () = tokio::time::sleep(SLOTS_REFRESH) => {}
            }
            if let Err(error) = self.refresh().await {
                tracing::warn!(%error, "queue.slots_unknown");
            }
            // Requests that arrive during this pause share one refresh.
            tokio::time::sleep(REDIRECT_PAUSE).await;
        }
    }

    /// Reads the slots from the first server that answers.
    pub(crate) async fn refresh(&self) -> Result<(), QueueError> {
        let current = self.map();
        let mut last_error = RedisCallError::Refused("no server is up".to_owned());
        for server in &current.servers {
            let answer = server.send_other(redis::pipe().cmd("CLUSTER").arg("SLOTS")).await;
            let answer = answer.map(|mut answers| answers.pop().unwrap_or(Value::Nil));
            match answer.and_then(RedisCallError::check) {
                Ok(answer) => return self.install(&current, server, &answer),
                Err(error) => last_error = error,
            }
        }
        Err(last_error.into())
    }

    /// Replaces the map by the one in `answer`, starts new servers, and stops those that left.
    fn install(
        &self,
        current: &SlotMap,
        answered_by: &RedisServer,
        answer: &Value,
    ) -> Result<(), QueueError> {
        let ranges = parse_slot_ranges(answer, host(&answered_by.address));
        let ranges = ranges.ok_or(QueueError::Corrupt("answer to CLUSTER SLOTS"))?;
        let mut servers: Vec<Arc<RedisServer>> = Vec::new();
        let mut slots = vec![NO_SERVER; SLOTS];
        for SlotRange { range, address } in ranges {
            let known = servers.iter().position(|server| server.address == address);
            let index = match known {
                Some(index) => index,
                None => {
                    servers.push(match current.server_at(&address) {
                        Some(server) => server.clone(),
                        None => {
                            RedisServer::new(&self.config, &[&address], self.stop.child_token())?
                        }
                    });
                    servers.len() - 1
                }
            };
            let range = slots.get_mut(range).ok_or(QueueError::Corrupt("slot out of range"))?;
            range.fill(index as u16);
        }
        let is_in = |servers: &[Arc<RedisServer>], server: &Arc<RedisServer>| {
            servers.iter().any(|other| Arc::ptr_eq(other, server))
        };
        let started = servers.iter().filter(|server| !is_in(&current.servers, server));
        let started: Vec<Arc<RedisServer>> = started.cloned().collect();
        let left = current.servers.iter().filter(|server| !is_in(&servers, server));
        left.for_each(|server| server.stop.cancel());
        *self.map.write() = Arc::new(SlotMap { servers, slots: Some(slots) });
        started.into_iter().for_each(|server| (self.start_server)(server));
        Ok(())
    }
}

impl RedirectTarget {
    async fn send(&self, pipeline: &Pipeline) -> Result<Vec<Value>, RedisCallError> {
        let answers = if self.asking {
            let mut with_asking = Pipeline::new();
            for command in pipeline.cmd_iter() {
                with_asking.add_command(redis::cmd("ASKING"));
                with_asking.add_command(command.clone());
            }
            let answers = self.server.send_other(&with_asking).await?;
            answers.into_iter().skip(1).step_by(2).collect()
        } else {
            self.server.send_other(pipeline).await?
        };
        answers.into_iter().map(RedisCallError::check).collect()
    }
}

fn host(address: &str) -> &str {
    address.rsplit_once(':').map_or(address, |(host, _)| host)
}

struct SlotRange {
    range: RangeInclusive<usize>,
    /// `host:port` of the primary.
    address: String,
}

/// Parses the answer to `CLUSTER SLOTS`: for each range the first slot, the last slot, the primary
/// as host and port, and the replicas. `default_host` replaces a missing host.
fn parse_slot_ranges(answer: &Value, default_host: &str) -> Option<Vec<SlotRange>> {
    let number = |value: &Value| match value {
        Value::Int(number) => usize::try_from(*number).ok(),
        _ => None,
    };
    let range = |value: &Value| {
        let Value::Array(fields) = value else { return None };
        let [first, last, Value::Array(primary), ..] = fields.as_slice() else { return None };
        let host = match primary.first()? {
            Value::BulkString(host) if !host.is_empty() => std::str::from_utf8(host).ok()?,
            _ => default_host,
        };
        let address = format!("{host}:{}", number(primary.get(1)?)?);
        Some(SlotRange { range: number(first)?..=number(last)?, address })
    };
    let Value::Array(ranges) = answer else { return None };
    ranges.iter().map(range).collect()
}
