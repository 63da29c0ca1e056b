//! The connection pool, a few reserved connections, and single connections outside both.
//!
//! Connections lead to the primary. When none can be had, the node looks for a promoted standby.
//!
//! Futures are boxed, because the body of an `async fn` is compiled again wherever it is awaited.

use super::DbError;
use super::background::BackgroundTask;
use super::clock_watch::ClockWatch;
use super::concert_turns::{ConcertClient, ConcertTurns};
use super::due_work::DueWork;
use super::idle_watch::IdleWatch;
use super::server_settings::SESSION_SETTINGS;
use super::statements::for_each_concert;
use crate::limits::{BUSY_SEARCH_PAUSE, CONCERT_TURN_WAIT_MAX, URGENT_CONNECTIONS};
use deadpool::managed::QueueMode;
use deadpool_postgres::{
    GenericClient, Hook, Manager, ManagerConfig, Pool, PoolError, RecyclingMethod, Runtime,
    TimeoutType,
};
use foldhash::HashMap;
use futures::FutureExt as _;
use futures::future::{BoxFuture, select_ok};
use queue::limits::PRIMARY_SEARCH_TIMEOUT;
use queue::primary_choice::PrimaryChoice;
use rustls::RootCertStore;
use std::fmt;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::timeout;
use tokio_postgres::config::{SslMode, TargetSessionAttrs};
use tokio_postgres::types::ToSql;
use tokio_postgres::{AsyncMessage, Row};
use tokio_postgres_rustls::MakeRustlsConnect;
use tokio_util::sync::CancellationToken;
use zeroize::Zeroizing;

/// Maximum time to wait for a pooled connection. After that the request is refused.
const POOL_WAIT_MAX: Duration = Duration::from_secs(3);
/// Connections of [`Db::reserved`]: one for the sync task, one for checks and failovers.
const RESERVED_CONNECTIONS: usize = 2;
/// A pooled connection is closed if nobody has used it for this long. Each takes about 10 MB in the
/// server, and a burst opens all of them.
const IDLE_CONNECTION_LIFE: Duration = Duration::from_secs(20);
/// Opening a connection takes milliseconds; after this time the server counts as unavailable.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Time limit of TCP's handshake, enough for one repeated packet. Even a busy machine answers at
/// once; a dead one is silent, and each wait for it delays the change to a new primary.
const TCP_CONNECT_TIMEOUT: Duration = Duration::from_millis(1_500);
/// With these TCP settings the server notices within about 20 s that a client machine is gone. A
/// local socket ignores them.
const SERVER_KEEPALIVE: &str = "-c tcp_keepalives_idle=10 -c tcp_keepalives_interval=5 \
                                -c tcp_keepalives_count=2 -c tcp_user_timeout=20000";

/// Address and credentials of the database.
#[derive(Clone)]
pub struct DbConfig {
    /// Host name, IP address, or folder of the Unix socket.
    pub host: String,
    /// Hosts of standbys that may be promoted.
    pub standby_hosts: Vec<String>,
    pub port: u16,
    /// Role.
    pub user: String,
    /// Database name.
    pub database: String,
    /// The role's password, if it needs one.
    pub password: Option<Zeroizing<String>>,
    /// Authority of the servers' certificates. With it, connections without TLS are refused.
    pub authority: Option<RootCertStore>,
    /// Maximum number of pooled connections. Reserved, urgent and dedicated ones come in addition.
    pub pool_size: usize,
}

impl fmt::Debug for DbConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}:{}/{}", self.user, self.host, self.port, self.database)
    }
}

impl DbConfig {
    fn tls(&self) -> MakeRustlsConnect {
        let authority = self.authority.clone().unwrap_or_else(RootCertStore::empty);
        MakeRustlsConnect::new(common::tls::client_config(authority))
    }

    fn to_postgres(&self, host: &str, application: &str) -> tokio_postgres::Config {
        let mut config = tokio_postgres::Config::new();
        config.host(host).port(self.port).user(&self.user).dbname(&self.database);
        if let Some(password) = &self.password {
            config.password(password.as_bytes());
        }
        config.application_name(application).target_session_attrs(TargetSessionAttrs::ReadWrite);
        config.ssl_mode(if self.authority.is_some() { SslMode::Require } else { SslMode::Disable });
        config.connect_timeout(TCP_CONNECT_TIMEOUT);
        config.keepalives_idle(Duration::from_secs(10)).tcp_user_timeout(Duration::from_secs(20));
        let options = SESSION_SETTINGS
            .map(|(name, value)| format!("-c {name}={} ", value.replace(' ', "\\ ")));
        config.options(options.concat() + SERVER_KEEPALIVE);
        config
    }
}

/// Parameters of a statement.
pub(crate) type Values<'a> = &'a [&'a (dyn ToSql + Sync)];

/// Runs a query on a connection or in a transaction. The connection keeps the statement prepared.
pub fn query<'a>(
    client: &'a impl GenericClient,
    sql: &'a str,
    values: Values<'a>,
) -> BoxFuture<'a, Result<Vec<Row>, DbError>> {
    Box::pin(async move { Ok(client.query(&client.prepare_cached(sql).await?, values).await?) })
}

/// Like [`query`], for at most one row.
pub fn query_opt<'a>(
    client: &'a impl GenericClient,
    sql: &'a str,
    values: Values<'a>,
) -> BoxFuture<'a, Result<Option<Row>, DbError>> {
    Box::pin(async move { Ok(client.query_opt(&client.prepare_cached(sql).await?, values).await?) })
}

/// Like [`query`], for exactly one row.
pub fn query_one<'a>(
    client: &'a impl GenericClient,
    sql: &'a str,
    values: Values<'a>,
) -> BoxFuture<'a, Result<Row, DbError>> {
    Box::pin(async move { Ok(client.query_one(&client.prepare_cached(sql).await?, values).await?) })
}

/// Like [`query`], for a change. Returns the number of changed rows.
pub fn execute<'a>(
    client: &'a impl GenericClient,
    sql: &'a str,
    values: Values<'a>,
) -> BoxFuture<'a, Result<u64, DbError>> {
    Box::pin(async move { Ok(client.execute(&client.prepare_cached(sql).await?, values).await?) })
}

/// Runs a query about the concert `$1` for several concerts, see [`for_each_concert`]. `values`
/// begins with their ids. Concerts without rows are missing in the result.
pub async fn query_each_concert(
    client: &impl GenericClient,
    sql: &str,
    values: Values<'_>,
) -> Result<HashMap<i32, Vec<Row>>, DbError> {
    Ok(by_concert(query(client, &for_each_concert(sql), values).await?))
}

/// Groups rows by their last column, the id of their concert.
pub fn by_concert(rows: Vec<Row>) -> HashMap<i32, Vec<Row>> {
    let mut by_concert: HashMap<i32, Vec<Row>> = HashMap::default();
    for row in rows {
        by_concert.entry(row.get(row.len() - 1)).or_default().push(row);
    }
    by_concert
}

/// The connections that a [`Db`] takes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PoolChoice {
    Shared,
    Reserved,
    Urgent,
}

fn is_full(pool: &Pool) -> bool {
    let status = pool.status();
    status.size - status.available + status.waiting >= status.max_size
}

/// The primary or a standby.
struct DbServer {
    host: String,
    shared: Pool,
    reserved: Pool,
    urgent: Pool,
    /// Each server has its own turns, because statements to a dead one keep theirs for long.
    shared_turns: ConcertTurns,
    reserved_turns: ConcertTurns,
}

impl DbServer {
    /// Prepares the pools without connecting. `connects` counts their connections.
    fn new(config: &DbConfig, host: &str, connects: &Arc<AtomicU64>) -> Result<Self, DbError> {
        let pool = |size| Self::build_pool(config, host, size, connects.clone());
        let (shared, reserved) = (pool(config.pool_size)?, pool(RESERVED_CONNECTIONS)?);
        let shared_turns = ConcertTurns::new(config.pool_size);
        let reserved_turns = ConcertTurns::new(RESERVED_CONNECTIONS);
        let urgent = pool(URGENT_CONNECTIONS)?;
        Ok(Self { host: host.to_owned(), shared, reserved, urgent, shared_turns, reserved_turns })
    }

    async fn client(&self, choice: PoolChoice) -> Result<deadpool_postgres::Object, PoolError> {
        let pool = match choice {
            PoolChoice::Shared => &self.shared,
            PoolChoice::Reserved => &self.reserved,
            PoolChoice::Urgent if !is_full(&self.shared) => &self.shared,
            PoolChoice::Urgent if !is_full(&self.urgent) => &self.urgent,
            PoolChoice::Urgent => {
                let both = [self.urgent.get().boxed(), self.shared.get().boxed()];
                return select_ok(both).await.map(|(client, _)| client);
            }
        };
        pool.get().await
    }

    fn build_pool(
        config: &DbConfig,
        host: &str,
        size: usize,
        connects: Arc<AtomicU64>,
    ) -> Result<Pool, DbError> {
        let manager = Manager::from_config(
            config.to_postgres(host, "region-node pool"),
            config.tls(),
            ManagerConfig { recycling_method: RecyclingMethod::Fast },
        );
        Pool::builder(manager)
            .max_size(size)
            // The latest connection first, so that those which are not needed become idle.
            .queue_mode(QueueMode::Lifo)
            .wait_timeout(Some(POOL_WAIT_MAX))
            .create_timeout(Some(CONNECT_TIMEOUT))
            .recycle_timeout(Some(CONNECT_TIMEOUT))
            .runtime(Runtime::Tokio1)
            .post_create(Hook::sync_fn(move |_, _| {
                connects.fetch_add(1, Ordering::Relaxed);
                Ok(())
            }))
            .build()
            .map_err(|error| DbError::Build(error.to_string()))
    }

    /// The timeline, which each promotion raises. `None` if the server is no primary.
    async fn timeline(&self) -> Option<u64> {
        let query = "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8) AS timeline";
        let row = self.reserved.get().await.ok()?.query_one(query, &[]).await.ok()?;
        u64::from_str_radix(row.get("timeline"), 16).ok()
    }
}

/// The region's database. Cheap to clone.
#[derive(Clone)]
pub struct Db {
    servers: Arc<[DbServer]>,
    primary: Arc<PrimaryChoice>,
    primary_changed: Arc<Notify>,
    /// Locked while [`Self::look_for_promotion`] runs.
    promotion_search: Arc<tokio::sync::Mutex<()>>,
    config: Arc<DbConfig>,
    connects: Arc<AtomicU64>,
    enabled_channels: EnabledChannels,
    pool: PoolChoice,
    idle: Arc<IdleWatch>,
    clock: Arc<ClockWatch>,
    due_work: Arc<DueWork>,
}

impl fmt::Debug for Db {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Db({:?})", self.config)
    }
}

impl Db {
    /// Creates the pool and opens one connection, so that a wrong address or password is reported
    /// at once.
    pub async fn connect(config: &DbConfig) -> Result<Self, DbError> {
        let connects = Arc::new(AtomicU64::new(0));
        let mut servers = Vec::new();
        for host in std::iter::once(&config.host).chain(&config.standby_hosts) {
            servers.push(DbServer::new(config, host, &connects)?);
        }
        let db = Self {
            servers: servers.into(),
            primary: Arc::default(),
            primary_changed: Arc::default(),
            promotion_search: Arc::default(),
            config: Arc::new(config.clone()),
            connects,
            enabled_channels: EnabledChannels::default(),
            pool: PoolChoice::Shared,
            idle: Arc::default(),
            clock: Arc::default(),
            due_work: Arc::default(),
        };
        db.clone().find_primary().await;
        drop(db.client().await?);
        Ok(db)
    }

    async fn find_primary(self) {
        let timelines = self.servers.iter().map(DbServer::timeline).collect();
        if self.primary.search(timelines).await {
            self.connects.fetch_add(1, Ordering::Relaxed);
            tracing::warn!(host = self.primary.of(&self.servers).host, "database.primary_changed");
            self.primary_changed.notify_waiters();
        }
    }

    /// Ends when this node changes to another server after this call. A dedicated connection to a
    /// dead machine notices that much later.
    pub fn primary_changed(&self) -> impl Future<Output = ()> + Send {
        self.primary_changed.notified()
    }

    /// A pool is full if its server is busy, but also if that died silently. This asks only the
    /// other servers, and the current one only if one of them is a primary.
    fn look_for_promotion(&self) {
        if self.servers.len() < 2 {
            return;
        }
        let Ok(running) = self.promotion_search.clone().try_lock_owned() else { return };
        let db = self.clone();
        tokio::spawn(async move {
            let current = db.primary.of(&db.servers);
            let mut answers = Vec::new();
            for server in db.servers.iter() {
                if !std::ptr::eq(server, current) {
                    answers.push(async move { server.timeline().await.ok_or(()) }.boxed());
                }
            }
            if matches!(timeout(PRIMARY_SEARCH_TIMEOUT, select_ok(answers)).await, Ok(Ok(_))) {
                db.clone().find_primary().await;
            }
            tokio::time::sleep(BUSY_SEARCH_PAUSE).await;
            drop(running);
        });
    }

    /// Searches in a task of its own, because the caller may give up before a dead server times
    /// out.
    fn search_after(&self, error: &DbError) {
        if error.is_busy() {
            self.look_for_promotion();
        } else {
            tokio::spawn(self.clone().find_primary());
        }
    }

    /// Lets transactions store notifications for these channels. By default they store none.
    pub fn with_notifications(self, enabled_channels: EnabledChannels) -> Self {
        Self { enabled_channels, ..self }
    }

    /// The same database through a few connections that buyers' requests never take. It is for work
    /// on which all sales wait, and which must therefore not wait behind their buyers.
    pub fn reserved(&self) -> Self {
        Self { pool: PoolChoice::Reserved, ..self.clone() }
    }

    /// The same pool, and a few further connections while it is full. For short work that must not
    /// wait behind buyers, but of which there is too much for [`Self::reserved`].
    pub fn urgent(&self) -> Self {
        Self { pool: PoolChoice::Urgent, ..self.clone() }
    }

    /// Whether a buyer's request would have to wait for a connection now.
    pub fn is_pool_full(&self) -> bool {
        is_full(&self.primary.of(&self.servers).shared)
    }

    /// Tells background tasks whether the region is idle.
    pub fn idle(&self) -> &IdleWatch {
        &self.idle
    }

    /// Tells whether other machines contradict the database's clock.
    pub fn clock(&self) -> &ClockWatch {
        &self.clock
    }

    pub(super) fn due_work(&self) -> &DueWork {
        &self.due_work
    }

    /// Channels for which transactions store notifications.
    pub fn enabled_channels(&self) -> EnabledChannels {
        self.enabled_channels
    }

    /// Takes a pooled connection. If a dropped future left a transaction open, it is rolled back
    /// before the next use.
    pub fn client(&self) -> BoxFuture<'_, Result<deadpool_postgres::Object, DbError>> {
        Box::pin(async move {
            let client = self.primary.connect(&self.servers, |server| server.client(self.pool));
            client.await.map_err(DbError::from).inspect_err(|error| self.search_after(error))
        })
    }

    /// Like [`Self::client`], for a transaction that takes the concert lock or waits behind it.
    /// First waits in memory for the concert's turn, so that one lock occupies at most two
    /// connections. [`Self::reserved`] has turns of its own. Never call it while holding a
    /// connection.
    pub fn client_for_concert(
        &self,
        concert_id: i32,
    ) -> BoxFuture<'_, Result<ConcertClient, DbError>> {
        Box::pin(async move {
            let client =
                self.primary.connect(&self.servers, |server| self.take_turn(server, concert_id));
            client.await.map_err(DbError::from).inspect_err(|error| self.search_after(error))
        })
    }

    /// [`Self::client_for_concert`] with a concert, otherwise [`Self::client`].
    pub(crate) async fn client_for(&self, concert: Option<i32>) -> Result<ConcertClient, DbError> {
        match concert {
            Some(concert_id) => self.client_for_concert(concert_id).await,
            None => Ok(ConcertClient { client: self.client().await?, _turn: None }),
        }
    }

    async fn take_turn(
        &self,
        server: &DbServer,
        concert_id: i32,
    ) -> Result<ConcertClient, PoolError> {
        let (pool, turns) = match self.pool == PoolChoice::Reserved {
            true => (&server.reserved, &server.reserved_turns),
            false => (&server.shared, &server.shared_turns),
        };
        let mut turn = pin!(timeout(CONCERT_TURN_WAIT_MAX, turns.wait(concert_id)));
        loop {
            // A dead server is noticed as soon as by an attempt to connect.
            match timeout(TCP_CONNECT_TIMEOUT, &mut turn).await {
                Ok(Ok(Ok(turn))) => {
                    return Ok(ConcertClient { client: pool.get().await?, _turn: Some(turn) });
                }
                Ok(_) => return Err(PoolError::Timeout(TimeoutType::Wait)),
                Err(_) => self.look_for_promotion(),
            }
        }
    }

    /// Closes idle connections, until shutdown.
    pub async fn close_idle_connections(self, shutdown: CancellationToken) {
        let task = BackgroundTask::periodic("idle_connections", IDLE_CONNECTION_LIFE / 2);
        task.run(&shutdown, self, |db| {
            for pool in db.servers.iter().flat_map(|it| [&it.shared, &it.reserved, &it.urgent]) {
                pool.retain(|_, metrics| metrics.last_used() < IDLE_CONNECTION_LIFE);
            }
            Box::pin(async { Ok::<_, DbError>(()) })
        })
        .await;
    }

    /// Runs [`query`] on a pooled connection.
    pub fn query<'a>(
        &'a self,
        sql: &'a str,
        values: Values<'a>,
    ) -> BoxFuture<'a, Result<Vec<Row>, DbError>> {
        Box::pin(async move { query(&self.client().await?, sql, values).await })
    }

    /// Runs [`query_opt`] on a pooled connection.
    pub fn query_opt<'a>(
        &'a self,
        sql: &'a str,
        values: Values<'a>,
    ) -> BoxFuture<'a, Result<Option<Row>, DbError>> {
        Box::pin(async move { query_opt(&self.client().await?, sql, values).await })
    }

    /// Runs [`query_one`] on a pooled connection.
    pub fn query_one<'a>(
        &'a self,
        sql: &'a str,
        values: Values<'a>,
    ) -> BoxFuture<'a, Result<Row, DbError>> {
        Box::pin(async move { query_one(&self.client().await?, sql, values).await })
    }

    /// Runs [`execute`] on a pooled connection.
    pub fn execute<'a>(
        &'a self,
        sql: &'a str,
        values: Values<'a>,
    ) -> BoxFuture<'a, Result<u64, DbError>> {
        Box::pin(async move { execute(&self.client().await?, sql, values).await })
    }

    /// Opens a connection outside the pool, for session locks. It closes when dropped.
    pub fn dedicated<'a>(
        &'a self,
        application: &'a str,
    ) -> BoxFuture<'a, Result<DedicatedConnection, DbError>> {
        Box::pin(async move {
            let connected = self.primary.connect(&self.servers, |server| {
                let config = self.config.to_postgres(&server.host, application);
                async move { config.connect(self.config.tls()).await }
            });
            let (client, mut connection) = connected.await?;
            let notified = Arc::new(Notify::new());
            let notify = notified.clone();
            let driver = tokio::spawn(async move {
                while let Some(message) =
                    std::future::poll_fn(|cx| connection.poll_message(cx)).await
                {
                    match message {
                        Ok(AsyncMessage::Notification(_)) => notify.notify_one(),
                        Ok(_) => {}
                        Err(error) => return tracing::warn!(%error, "database.connection_lost"),
                    }
                }
            });
            Ok(DedicatedConnection { client, notified, driver: driver.abort_handle() })
        })
    }

    /// Number of connections opened so far. If it changed, the server may be another one: check the
    /// rollback guard again.
    pub fn connects(&self) -> u64 {
        self.connects.load(Ordering::Relaxed)
    }
}

/// A connection outside the pool; see [`Db::dedicated`].
#[derive(Debug)]
pub struct DedicatedConnection {
    pub client: tokio_postgres::Client,
    /// Signals a `NOTIFY` on a channel to which the connection listens.
    pub notified: Arc<Notify>,
    driver: tokio::task::AbortHandle,
}

impl Drop for DedicatedConnection {
    fn drop(&mut self) {
        // Closes the socket even while statements are running; the server rolls back.
        self.driver.abort();
    }
}

/// Channels that this region is configured to use. Notifications are stored only for these.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct EnabledChannels {
    /// Mails to buyers.
    pub mail: bool,
    /// Messages to the seller's own system.
    pub webhook: bool,
}
