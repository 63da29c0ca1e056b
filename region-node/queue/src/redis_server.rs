//! One Redis server: its two connections, and the task that keeps them open.
//!
//! Only this task connects. It checks the server's settings, loads the functions, and then makes
//! the connections available. A broken connection removes them; further calls fail at once until
//! the task has connected again, after a failover to the promoted replica. Each ping repeats the
//! check, and a server that could lose joins gets none.
//!
//! A call that times out fails alone, with an unknown result. It keeps its place on the connection:
//! Redis may still run it, and its answers are discarded, also that to its `WAIT`.
//!
//! `redis.response_timeout_ms` lengthens neither the wait for replicas nor that for a connection. A
//! closed connection gives the server up at once.

use crate::join_group::ShardIntake;
use crate::limits::*;
use crate::primary_choice::PrimaryChoice;
use crate::redis_names::FUNCTION_LIBRARY;
use crate::storage_checks::accepted_risks::AcceptedRisks;
use crate::storage_checks::redis::{RedisSettings, SETTINGS};
use crate::types::{JoinError, QueueConfig, QueueError, ServerHealth};
use arbiter_api::vitals::SettingFinding;
use parking_lot::{Mutex, RwLock};
use redis::aio::MultiplexedConnection;
use redis::{
    AsyncConnectionConfig, Client, ConnectionAddr, IntoConnectionInfo, Pipeline, ProtocolVersion,
    PushInfo, PushKind, RedisError, ServerError, Value,
};
use region_api::redis_replication::{PROMOTIONS_KEY, REPLICA_RELEASED_KEY, ReplicationInfo};
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::{TcpStream, lookup_host};
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

pub(crate) struct RedisServer {
    /// `host:port`; with replicas that may be promoted, the list of all.
    pub(crate) address: String,
    /// One for each address.
    clients: Vec<Client>,
    primary: PrimaryChoice,
    /// Replicas that must confirm a join.
    wait_replicas: u32,
    accepted_risks: AcceptedRisks,
    response_timeout: Duration,
    state: RwLock<ConnectionState>,
    /// Notified when the connections are lost or a call times out.
    watcher_wakeup: Notify,
    /// Queue shards with joins for the committer.
    pub(crate) waiting_intakes: Mutex<VecDeque<Arc<ShardIntake>>>,
    /// Notified when `waiting_intakes` gets an element or a group grows, and when the connections
    /// are lost.
    pub(crate) committer_wakeup: Notify,
    /// Ends the tasks of this server.
    pub(crate) stop: CancellationToken,
}

#[derive(Default)]
struct ConnectionState {
    connections: Option<ServerConnections>,
    /// Number of the last attempt to connect.
    attempt: u64,
    /// Why there are no connections.
    note: Option<String>,
    /// Unsafe settings of the connected server, the gravest first.
    findings: Vec<SettingFinding>,
    /// An operator lets the region confirm joins without a replica.
    is_replica_released: bool,
    /// Fewer replicas work than joins need.
    lacks_replicas: bool,
    /// A call has timed out, and the connections have not been tested since.
    has_late_call: bool,
}

#[derive(Clone)]
struct ServerConnections {
    /// Number of the attempt that opened them.
    attempt: u64,
    /// For joins only, because `WAIT` blocks a connection.
    joins: MultiplexedConnection,
    /// For all other calls.
    other: MultiplexedConnection,
}

impl RedisServer {
    /// Prepares a server without connecting. `addresses` are `host:port` of it and its replicas.
    pub(crate) fn new(
        config: &QueueConfig,
        addresses: &[&str],
        stop: CancellationToken,
    ) -> Result<Arc<Self>, QueueError> {
        let clients = addresses.iter().map(|address| new_client(config, address));
        Ok(Arc::new(Self {
            address: addresses.join(" or "),
            clients: clients.collect::<Result<_, _>>()?,
            primary: PrimaryChoice::default(),
            wait_replicas: config.wait_replicas,
            accepted_risks: config.accepted_risks,
            response_timeout: config.response_timeout,
            state: RwLock::default(),
            watcher_wakeup: Notify::new(),
            waiting_intakes: Mutex::default(),
            committer_wakeup: Notify::new(),
            stop,
        }))
    }

    pub(crate) fn health(&self) -> ServerHealth {
        let state = self.state.read();
        let up = state.connections.is_some();
        let lacks_replicas = up && state.lacks_replicas;
        let note = lacks_replicas.then(|| "a replica is missing".to_owned());
        let note = note.or_else(|| state.note.clone());
        let note = note.or_else(|| state.findings.first().map(|finding| finding.text.clone()));
        ServerHealth { address: self.address.clone(), up, lacks_replicas, note }
    }

    pub(crate) fn can_store_joins(&self) -> bool {
        let state = self.state.read();
        state.connections.is_some()
            && !state.lacks_replicas
            && !state.findings.iter().any(SettingFinding::stops_sales)
    }

    pub(crate) fn findings(&self) -> Vec<SettingFinding> {
        self.state.read().findings.clone()
    }

    /// The text of a finding that stops sales.
    pub(crate) fn unsafe_setting(&self) -> Option<String> {
        self.state.read().findings.iter().find(|it| it.stops_sales()).map(|it| it.text.clone())
    }

    /// Replicas that must confirm a join at the moment.
    pub(crate) fn required_replicas(&self) -> u32 {
        if self.state.read().is_replica_released { 0 } else { self.wait_replicas }
    }

    /// Number of joins that wait for the committer.
    pub(crate) fn waiting_items(&self) -> usize {
        self.waiting_intakes.lock().iter().map(|intake| intake.waiting_items()).sum()
    }

    /// Sends a pipeline of joins in one write.
    pub(crate) async fn send_joins(
        &self,
        pipeline: &Pipeline,
    ) -> Result<Vec<Value>, RedisCallError> {
        let connections = self.connections()?;
        if let Some(problem) = self.unsafe_setting() {
            return Err(RedisCallError::Refused(format!("{}: {problem}", self.address)));
        }
        self.send(connections.attempt, connections.joins, pipeline).await
    }

    /// Sends a pipeline of other calls in one write.
    pub(crate) async fn send_other(
        &self,
        pipeline: &Pipeline,
    ) -> Result<Vec<Value>, RedisCallError> {
        let connections = self.connections()?;
        self.send(connections.attempt, connections.other, pipeline).await
    }

    fn connections(&self) -> Result<ServerConnections, RedisCallError> {
        let state = self.state.read();
        state.connections.clone().ok_or_else(|| {
            let reason = state.note.as_deref().unwrap_or("not connected yet");
            RedisCallError::Refused(format!("{}: {reason}", self.address))
        })
    }

    async fn send(
        &self,
        attempt: u64,
        mut connection: MultiplexedConnection,
        pipeline: &Pipeline,
    ) -> Result<Vec<Value>, RedisCallError> {
        let answers = connection.send_packed_commands(pipeline, 0, pipeline.len()).await;
        answers.map_err(|error| {
            if error.is_timeout() {
                self.state.write().has_late_call = true;
                self.watcher_wakeup.notify_one();
            } else {
                self.disconnect(attempt, &error.to_string());
            }
            RedisCallError::from_connection(&error)
        })
    }

    /// Removes the connections of an attempt, unless newer ones have replaced them.
    fn disconnect(&self, attempt: u64, reason: &str) {
        let mut state = self.state.write();
        if state.connections.as_ref().is_none_or(|connections| connections.attempt != attempt) {
            return;
        }
        tracing::warn!(redis.address = %self.address, reason, "queue.server_lost");
        state.connections = None;
        state.findings.clear();
        state.note = Some(reason.to_owned());
        drop(state);
        self.watcher_wakeup.notify_one();
        // The committer then refuses the joins that have gathered.
        self.committer_wakeup.notify_one();
    }

    pub(crate) async fn load_functions(&self) -> Result<(), QueueError> {
        load_functions(&mut self.connections()?.other).await
    }

    /// Opens both connections, checks the server's settings, and loads the functions.
    pub(crate) async fn connect(self: &Arc<Self>) -> Result<(), QueueError> {
        let attempt = {
            let mut state = self.state.write();
            state.attempt += 1;
            state.attempt
        };
        self.find_primary().await;
        let connected = async {
            let joins = self.open(attempt).await?;
            let mut other = self.open(attempt).await?;
            let query = settings_query();
            let answers = other.send_packed_commands(&query, 0, query.len()).await;
            let answers = answers.map_err(|error| RedisCallError::from_connection(&error))?;
            let settings = read_settings(answers)?;
            // Loading waits for a write to disk, and giving up would only add another one.
            let mut loader = other.clone();
            loader.set_response_timeout(self.response_timeout + STALL_GRACE);
            load_functions(&mut loader).await?;
            Ok((ServerConnections { attempt, joins, other }, settings))
        };
        let connected = connected.await;
        let mut state = self.state.write();
        match connected {
            Ok((connections, settings)) => {
                (state.connections, state.note) = (Some(connections), None);
                state.has_late_call = false;
                self.note_settings(&mut state, &settings);
                Ok(())
            }
            Err(error) => {
                let error: QueueError = error;
                state.note = Some(error.to_string());
                Err(error)
            }
        }
    }

    /// Returns whether another server is the primary now.
    async fn find_primary(&self) -> bool {
        let promotions = self.clients.iter().map(count_promotions).collect();
        let has_changed = self.primary.search(promotions).await;
        if has_changed {
            let address = self.primary.of(&self.clients).get_connection_info().addr();
            tracing::warn!(redis.address = %address, "queue.primary_changed");
        }
        has_changed
    }

    async fn open(self: &Arc<Self>, attempt: u64) -> Result<MultiplexedConnection, QueueError> {
        let server = Arc::downgrade(self);
        let on_push = move |push: PushInfo| -> Result<(), ()> {
            if push.kind == PushKind::Disconnection
                && let Some(server) = server.upgrade()
            {
                server.disconnect(attempt, "the server closed the connection");
            }
            Ok(())
        };
        let config = AsyncConnectionConfig::new()
            .set_connection_timeout(Some(CONNECT_MAX))
            .set_response_timeout(Some(self.response_timeout))
            .set_push_sender(on_push);
        let unavailable = |reason: &dyn std::fmt::Display| {
            QueueError::Unavailable(format!("{}: {reason}", self.address))
        };
        // The crate's timeout covers the TCP connection, ours also the login.
        let client = self.primary.of(&self.clients);
        let connecting = client.get_multiplexed_async_connection_with_config(&config);
        match tokio::time::timeout(CONNECT_MAX * 2, connecting).await {
            Ok(connection) => connection.map_err(|error| unavailable(&error)),
            Err(_) => Err(unavailable(&"no answer")),
        }
    }

    fn note_settings(&self, state: &mut ConnectionState, settings: &RedisSettings) {
        let mut findings = settings.judge(self.wait_replicas, self.accepted_risks);
        findings.sort();
        for new in findings.iter().filter(|finding| !state.findings.contains(finding)) {
            let (effect, text) = (new.effect.as_str(), &new.text);
            tracing::warn!(redis.address = %self.address, effect, text, "queue.unsafe_setting");
        }
        (state.findings, state.is_replica_released) = (findings, settings.is_replica_released);
    }

    /// Reads the server's settings, role and replicas. Also serves as a ping, which finds a hung
    /// server before a join needs it.
    async fn watch_server(&self) {
        let attempt = self.state.read().attempt;
        let answers = self.send_other(&settings_query()).await;
        let Ok(settings) = answers.and_then(read_settings) else { return };
        self.note_settings(&mut self.state.write(), &settings);

        // Some hosted servers do not show this.
        let Some(info) = ReplicationInfo::parse(&settings.info) else { return };
        if !info.is_primary {
            return self.disconnect(attempt, "the server has become a replica");
        }
        self.state.write().lacks_replicas =
            !settings.is_replica_released && info.working_replicas < self.wait_replicas as usize;
        // A server without replicas may be a former primary.
        if info.working_replicas == 0 && self.find_primary().await {
            self.disconnect(attempt, "another server was promoted");
        }
    }

    /// Keeps the connections if both answer within [`STALL_GRACE`] and no replica was promoted.
    /// Does not wait for a machine that is gone.
    async fn wait_out_stall(&self) {
        let Ok(ServerConnections { attempt, joins, other }) = self.connections() else { return };
        tracing::warn!(redis.address = %self.address, "queue.server_slow");
        let promotion = async {
            while !self.find_primary().await {
                tokio::time::sleep(RECONNECT_PAUSE_MAX).await;
            }
        };
        // Both, because a firewall may have dropped only one.
        let pings = futures::future::try_join(ping_after_stall(joins), ping_after_stall(other));
        let answered = tokio::select! {
            () = promotion => return self.disconnect(attempt, "another server was promoted"),
            true = is_machine_gone(self.primary.of(&self.clients)) => {
                return self.disconnect(attempt, "the machine does not answer");
            }
            answered = pings => answered,
        };

        self.state.write().has_late_call = false;
        if let Err(error) = answered {
            self.disconnect(attempt, &error.to_string());
        } else if self.find_primary().await {
            self.disconnect(attempt, "another server was promoted");
        }
    }

    /// The task that keeps the server connected, until `stop` is cancelled.
    pub(crate) async fn stay_connected(self: Arc<Self>) {
        tokio::select! {
            () = self.stop.cancelled() => {}
            () = self.reconnect_whenever_lost() => {}
        }
    }

    async fn reconnect_whenever_lost(self: &Arc<Self>) {
        let mut pause = RECONNECT_PAUSE_MIN;
        loop {
            if self.health().up {
                if self.state.read().has_late_call {
                    self.wait_out_stall().await;
                }
                self.watch_server().await;
                let _ = tokio::time::timeout(PING_PAUSE, self.watcher_wakeup.notified()).await;
                continue;
            }
            match self.connect().await {
                Ok(()) => {
                    pause = RECONNECT_PAUSE_MIN;
                    tracing::info!(redis.address = %self.address, "queue.server_connected");
                }
                Err(error) => {
                    tracing::debug!(
                        redis.address = %self.address, %error, "queue.server_unreachable"
                    );
                    tokio::time::sleep(pause).await;
                    pause = (pause * 2).min(RECONNECT_PAUSE_MAX);
                }
            }
        }
    }
}

fn new_client(config: &QueueConfig, address: &str) -> Result<Client, QueueError> {
    let invalid = |error: RedisError| QueueError::Config(format!("{address}: {error}"));
    let scheme = if config.ca_file.is_some() { "rediss" } else { "redis" };
    let info = format!("{scheme}://{address}").into_connection_info().map_err(invalid)?;
    // RESP3 reports the end of a connection at once, not only with the next call.
    let mut settings = info.redis_settings().clone().set_protocol(ProtocolVersion::RESP3);
    if let Some(username) = &config.username {
        settings = settings.set_username(username);
    }
    if let Some(password) = &config.password {
        settings = settings.set_password(password.reveal());
    }
    let tcp = info.tcp_settings().clone().set_nodelay(true);
    let info = info.set_redis_settings(settings).set_tcp_settings(tcp);
    let Some(file) = &config.ca_file else { return Client::open(info).map_err(invalid) };
    let unreadable = |error| QueueError::Config(format!("{}: {error}", file.display()));
    let root_cert = Some(std::fs::read(file).map_err(unreadable)?);
    common::server::install_crypto_provider();
    Client::build_with_tls(info, redis::TlsCertificates { client_tls: None, root_cert })
        .map_err(invalid)
}

/// Waits until Redis has answered all earlier calls of a connection. A refusal is an answer too.
async fn ping_after_stall(mut connection: MultiplexedConnection) -> Result<Value, RedisError> {
    connection.set_response_timeout(STALL_GRACE);
    connection.send_packed_command(&redis::cmd("PING")).await
}

/// Whether an attempt to connect gets no answer at all.
async fn is_machine_gone(client: &Client) -> bool {
    let (ConnectionAddr::Tcp(host, port) | ConnectionAddr::TcpTls { host, port, .. }) =
        client.get_connection_info().addr()
    else {
        return false;
    };
    let Ok(addresses) = lookup_host((host.as_str(), *port)).await else { return false };
    let addresses: Vec<_> = addresses.collect();
    tokio::time::timeout(MACHINE_ANSWER_MAX, TcpStream::connect(&addresses[..])).await.is_err()
}

fn settings_query() -> Pipeline {
    let mut query = redis::pipe();
    query.cmd("CONFIG").arg("GET").arg(&SETTINGS[..]).cmd("INFO").exists(REPLICA_RELEASED_KEY);
    query
}

/// Reads the answers to [`settings_query`].
fn read_settings(answers: Vec<Value>) -> Result<RedisSettings, RedisCallError> {
    let malformed = |_| RedisCallError::Unknown("malformed answer about settings".to_owned());
    let [config, info, released] = <[Value; 3]>::try_from(answers).map_err(malformed)?;
    let unless_forbidden = |answer| match RedisCallError::check(answer) {
        Err(RedisCallError::Refused(text) | RedisCallError::Unknown(text))
            if is_forbidden(&text) =>
        {
            Ok(Value::Nil)
        }
        other => other,
    };
    Ok(RedisSettings {
        config: redis::from_redis_value(unless_forbidden(config)?).unwrap_or_default(),
        info: redis::from_redis_value(unless_forbidden(info)?).unwrap_or_default(),
        is_replica_released: released == Value::Int(1),
    })
}

/// The number of promotions in a server's history. `None` if it is no primary.
async fn count_promotions(client: &Client) -> Option<u64> {
    let mut connection = client.get_multiplexed_async_connection().await.ok()?;
    let mut query = redis::pipe();
    query.cmd("INFO").arg("replication").get(PROMOTIONS_KEY);
    let (info, promotions): (String, Option<u64>) =
        query.query_async(&mut connection).await.ok()?;
    ReplicationInfo::parse(&info)?.is_primary.then(|| promotions.unwrap_or(0))
}

async fn load_functions(connection: &mut MultiplexedConnection) -> Result<(), QueueError> {
    let mut load = redis::cmd("FUNCTION");
    load.arg("LOAD").arg("REPLACE").arg(FUNCTION_LIBRARY);
    let answer = connection.send_packed_command(&load).await;
    RedisCallError::check(answer.map_err(|error| RedisCallError::from_connection(&error))?)?;
    Ok(())
}

/// Whether an error says that the command is disabled or renamed, or not allowed for this user.
fn is_forbidden(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    text.starts_with("noperm") || text.contains("unknown command") || text.contains("not allowed")
}

/// Why a call has no result. Except for [`RedisCallError::Unknown`], it was not carried out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RedisCallError {
    /// The slot belongs to the server at this `host:port`.
    Moved(String),
    /// The slot is moving to the server at this `host:port`, and these keys are already there.
    Ask(String),
    /// The call may succeed soon: a slot is moving, a server is loading, or a replica takes over.
    Later(String),
    /// The function library is missing.
    NoFunction,
    /// The server or this node refused the call.
    Refused(String),
    /// The function found another generation than the call expected.
    GenerationChanged,
    /// The answer is late, the connection failed after the call was sent, or the function failed
    /// halfway: the call may have been carried out, or may still be.
    Unknown(String),
}

impl RedisCallError {
    pub(crate) fn from_server(error: &ServerError) -> Self {
        let details = error.details().unwrap_or_default();
        let text = || format!("{} {details}", error.code());
        // `MOVED 3999 127.0.0.1:6381`: the details are slot and address.
        let address = || details.split(' ').nth(1).unwrap_or_default().to_owned();
        match error.code() {
            "MOVED" => Self::Moved(address()),
            "ASK" => Self::Ask(address()),
            "TRYAGAIN" | "CLUSTERDOWN" | "MASTERDOWN" | "LOADING" | "READONLY" | "BUSY" => {
                Self::Later(text())
            }
            "OOM" | "MISCONF" | "NOREPLICAS" | "NOPERM" | "NOAUTH" | "CROSSSLOT" | "WRONGPASS" => {
                Self::Refused(text())
            }
            "CHANGED" => Self::GenerationChanged,
            "ERR" if details.starts_with("Function not found") => Self::NoFunction,
            _ => Self::Unknown(text()),
        }
    }

    pub(crate) fn from_connection(error: &RedisError) -> Self {
        Self::Unknown(error.to_string())
    }

    /// Separates an error that the server returned from a result.
    pub(crate) fn check(value: Value) -> Result<Value, Self> {
        match value {
            Value::ServerError(error) => Err(Self::from_server(&error)),
            value => Ok(value),
        }
    }

    fn into_text(self) -> String {
        match self {
            Self::Moved(address) | Self::Ask(address) => format!("the slot has moved to {address}"),
            Self::NoFunction => "the function library is missing".to_owned(),
            Self::GenerationChanged => "another generation has begun".to_owned(),
            Self::Later(text) | Self::Refused(text) | Self::Unknown(text) => text,
        }
    }
}

impl From<RedisCallError> for JoinError {
    fn from(error: RedisCallError) -> Self {
        match error {
            RedisCallError::Unknown(text) => Self::Unknown(text),
            error => Self::Unavailable(error.into_text()),
        }
    }
}

impl From<RedisCallError> for QueueError {
    fn from(error: RedisCallError) -> Self {
        match error {
            RedisCallError::Unknown(text) => Self::Unknown(text),
            error => Self::Unavailable(error.into_text()),
        }
    }
}
