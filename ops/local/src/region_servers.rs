//! The servers that a region needs beside its nodes: PostgreSQL, Redis, payment provider.

use crate::StateWait;
use crate::cluster_plan::RegionPlan;
use crate::servers::testing::ROLE;
use crate::servers::{
    LocalPostgres, LocalRedis, LocalServerError, free_port, own_address, testing,
};
use anyhow::{Context as _, Result, bail};
use cluster::home::ClusterHome;
use cluster::secrets::{SecretFiles, server_password, write_once};
use cluster::{PostgresAccess, RedisAccess, read_secret};
use region_api::RegionName;
use sandbox::payment_provider::SandboxConfig;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Counts the holds, refunds, sales to roll up, webhooks and outbox rows that wait in a region.
pub async fn count_pending_work(sql: &tokio_postgres::Client) -> Result<Vec<i64>> {
    const PENDING: &str = "SELECT \
         (SELECT count(*) FROM reservation WHERE state IN ('held', 'expiring')), \
         (SELECT count(*) FROM refund WHERE done_at IS NULL), \
         (SELECT count(*) FROM sale_to_roll_up), \
         (SELECT count(*) FROM webhook_event WHERE processed_at IS NULL), \
         (SELECT count(*) FROM outbox)";
    let row = sql.query_one(PENDING, &[]).await?;
    Ok((0..row.len()).map(|column| row.get(column)).collect())
}

/// Waits until no work is pending in one region's database.
pub async fn wait_until_settled(sql: &tokio_postgres::Client, most: Duration) -> Result<()> {
    let wait = StateWait::at_most(most).every_ms(100);
    loop {
        let pending = count_pending_work(sql).await?;
        if pending.iter().all(|count| *count == 0) {
            return Ok(());
        }
        if !wait.pause().await {
            let holds = "SELECT coalesce(string_agg(concat_ws(' ', r.entry, r.state, r.extended, \
                 r.hold_expires_at, p.intent, p.status, p.check_after), '; '), '') \
                 FROM reservation r LEFT JOIN payment p ON p.intent = r.intent \
                 WHERE r.state IN ('held', 'expiring')";
            let holds: String = sql.query_one(holds, &[]).await?.get(0);
            bail!(
                "pending after {most:?}: {pending:?} holds, refunds, sales to roll up, webhooks, \
                 outbox rows: {holds}"
            );
        }
    }
}

/// Returns a free port on an address that belongs to this process alone.
pub fn free_address() -> Result<SocketAddr> {
    let address = own_address();
    Ok((address, free_port(address)?).into())
}

/// Creates the empty database of one region in a running server, unless it exists.
pub async fn add_region_database(
    home: &ClusterHome,
    name: &str,
    server: &LocalPostgres,
) -> Result<PostgresAccess> {
    let (password_file, password) = server_password(home, name)?;
    let address = server.ensure_database(ROLE, &password, ROLE).await?;
    Ok(PostgresAccess {
        host: address.host,
        port: address.port,
        user: address.user,
        database: address.database,
        password_file,
        ..PostgresAccess::default()
    })
}

/// PostgreSQL and Redis of a temporary region, and how its nodes connect to them.
pub(crate) struct RegionServers {
    pub(crate) postgres: LocalPostgres,
    pub(crate) redis: LocalRedis,
    pub(crate) plan: RegionPlan,
}

impl RegionServers {
    /// Starts both servers with empty data. `names` are those of their passwords.
    pub(crate) async fn start(
        home: &ClusterHome,
        region: &RegionName,
        names: [String; 2],
        postgres: impl Future<Output = Result<LocalPostgres, LocalServerError>>,
    ) -> Result<Self> {
        let (postgres, redis) = tokio::try_join!(postgres, testing::redis())?;
        let password_file = home.secrets().join(format!("{}-password", names[1]));
        write_once(&password_file, redis.password())?;
        let plan = RegionPlan {
            name: region.clone(),
            postgres: add_region_database(home, &names[0], &postgres).await?,
            redis: RedisAccess { url: redis.url(), password_file, ..RedisAccess::default() },
        };
        Ok(Self { postgres, redis, plan })
    }
}

/// Connects to a region's database as the region's role.
pub(crate) async fn connect(
    server: &LocalPostgres,
    access: &PostgresAccess,
) -> Result<tokio_postgres::Client> {
    let mut address = server.superuser(&access.database);
    address.user.clone_from(&access.user);
    address.password = read_secret(&access.password_file)?;
    Ok(address.connect().await?)
}

/// Address at which a node receives webhooks.
pub(crate) fn webhook_url(node: SocketAddr) -> String {
    format!("http://{node}/v1/webhooks/stripe")
}

/// Runs a payment provider in this process and returns its base URL. `configure` sets who receives
/// its webhooks.
pub(crate) async fn start_sandbox(
    secrets: &SecretFiles,
    stop: CancellationToken,
    configure: impl FnOnce(&mut SandboxConfig) -> Result<()>,
) -> Result<String> {
    let listener = tokio::net::TcpListener::bind(free_address()?)
        .await
        .context("binding the sandbox provider")?;
    let url = format!("http://{}", listener.local_addr()?);
    let read = |file: &Path| read_secret(file);
    let mut config = SandboxConfig::new(
        &url,
        &read(&secrets.payment_key)?,
        &read(&secrets.sandbox_control_token)?,
    );
    // Crowds of tests pay faster than Stripe allows.
    config.has_rate_limits = false;
    configure(&mut config)?;
    tokio::spawn(async move {
        if let Err(error) = sandbox::payment_provider::run(listener, config, stop).await {
            tracing::error!(%error, "sandbox.ended");
        }
    });
    Ok(url)
}
