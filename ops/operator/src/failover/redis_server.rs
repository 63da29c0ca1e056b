//! The steps of a failover in Redis. A server keeps its role over a restart only if it can write
//! its configuration file.

use super::server_pair::{ANSWER_WITHIN, CATCH_UP_WITHIN, POLL_INTERVAL, PairRole, PairedServer};
use anyhow::{Context as _, Result, ensure};
use cluster::packages::on_path;
use cluster::{RegionAccess, read_secret};
use redis::{
    AsyncConnectionConfig, Client, FromRedisValue, IntoConnectionInfo as _, TlsCertificates,
};
use region_api::redis_replication::{PROMOTIONS_KEY, REPLICA_RELEASED_KEY, ReplicationInfo};
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// Nodes read once a second whether a replica is required.
const NODES_NOTICE_WITHIN: Duration = Duration::from_secs(2);

/// Access to one server.
pub struct RedisServer {
    host: String,
    port: u16,
    user: Option<String>,
    password: String,
    ca_file: Option<PathBuf>,
    is_paired: bool,
    uses_tls: bool,
}

impl RedisServer {
    /// Sends a command whose words are separated by spaces. Each has a new connection, because a
    /// change of role may close the others.
    pub async fn call<T: FromRedisValue>(&self, command: &str) -> Result<T> {
        let client = self.client()?;
        let config = AsyncConnectionConfig::new()
            .set_connection_timeout(Some(ANSWER_WITHIN))
            .set_response_timeout(Some(CATCH_UP_WITHIN));
        let connection = client.get_multiplexed_async_connection_with_config(&config).await;
        let server = || common::database_tls::with_advice(&self.host, self.ca_file.as_deref());
        let mut connection =
            if self.uses_tls { connection.with_context(server)? } else { connection? };
        let words: Vec<&str> = command.split(' ').collect();
        let answer = redis::Cmd::new().arg(words).query_async(&mut connection).await;
        answer.with_context(|| format!("{command} at {}", self.address()))
    }

    /// Prepares `redis-cli` for this server.
    pub fn command(&self) -> Command {
        let only_valkey = !on_path("redis-cli") && on_path("valkey-cli");
        let mut command = Command::new(if only_valkey { "valkey-cli" } else { "redis-cli" });
        command.args(["-h", &self.host, "-p", &self.port.to_string()]);
        command.args(self.user.iter().flat_map(|user| ["--user", user.as_str()]));
        command.env("REDISCLI_AUTH", &self.password);
        command.args(self.uses_tls.then_some("--tls"));
        if let Some(ca_file) = &self.ca_file {
            command.arg("--cacert").arg(ca_file);
        }
        command
    }

    fn client(&self) -> Result<Client> {
        let scheme = if self.uses_tls { "rediss" } else { "redis" };
        let info = format!("{scheme}://{}:{}", self.host, self.port).into_connection_info()?;
        let mut settings = info.redis_settings().clone().set_password(&self.password);
        if let Some(user) = &self.user {
            settings = settings.set_username(user);
        }
        let info = info.set_redis_settings(settings);
        let Some(file) = &self.ca_file else { return Ok(Client::open(info)?) };
        let pem = std::fs::read(file).with_context(|| format!("reading {}", file.display()))?;
        Ok(Client::build_with_tls(
            info,
            TlsCertificates { client_tls: None, root_cert: Some(pem) },
        )?)
    }

    async fn store_role(&self) -> Result<()> {
        self.call("CONFIG REWRITE").await.context("Redis must be able to write its redis.conf")
    }
}

impl PairedServer for RedisServer {
    const NAME: &str = "Redis";

    fn all_of(region: &RegionAccess) -> Result<Vec<Self>> {
        let access = region.required_redis()?;
        let urls = access.urls();
        let server = |url: &String| {
            let url = url::Url::parse(url).context("reading a URL of `redis` in cluster.json")?;
            Ok(Self {
                host: url.host_str().with_context(|| format!("{url} has no host"))?.to_owned(),
                port: url.port().unwrap_or(6379),
                user: access.user.clone(),
                password: read_secret(&access.password_file)?,
                ca_file: access.ca_file.clone(),
                is_paired: urls.len() > 1,
                uses_tls: access.ca_file.is_some() || url.scheme() == "rediss",
            })
        };
        urls.iter().map(server).collect()
    }

    fn address(&self) -> String {
        format!("{}:{}", self.host, self.port)
    }

    async fn role(&self) -> Result<PairRole> {
        let info: String = self.call("INFO replication").await?;
        let info = ReplicationInfo::parse(&info).context("the server names no role")?;
        if !info.is_primary {
            return Ok(PairRole::Standby);
        }
        let (promotions, released): (Option<u64>, Option<String>) =
            self.call(&format!("MGET {PROMOTIONS_KEY} {REPLICA_RELEASED_KEY}")).await?;
        Ok(PairRole::Primary {
            promotions: promotions.unwrap_or(0),
            has_standby: info.working_replicas > 0,
            requires_standby: self.is_paired && released.is_none(),
        })
    }

    /// `FAILOVER` stops writes, waits for the replica, and exchanges the roles.
    async fn fence(&self, standby: &Self) -> Result<()> {
        // Fails before anything has changed, if the new roles cannot be stored.
        tokio::try_join!(self.store_role(), standby.store_role())?;
        let (host, port, most_ms) = (&standby.host, standby.port, CATCH_UP_WITHIN.as_millis());
        self.call::<()>(&format!("FAILOVER TO {host} {port} TIMEOUT {most_ms}")).await?;
        let ended = async {
            while !self.call::<String>("INFO replication").await?.contains("no-failover") {
                sleep(POLL_INTERVAL).await;
            }
            anyhow::Ok(())
        };
        let stuck = "the replica does not take over; `FAILOVER ABORT` lets the primary continue";
        timeout(CATCH_UP_WITHIN * 2, ended).await.context(stuck)??;
        ensure!(self.role().await? == PairRole::Standby, "the replica has not received all writes");
        self.store_role().await
    }

    async fn promote(&self) -> Result<()> {
        // Fails before anything has changed, if the new role cannot be stored.
        self.store_role().await?;
        self.call::<()>("REPLICAOF NO ONE").await?;
        self.store_role().await?;
        self.call::<()>(&format!("INCR {PROMOTIONS_KEY}")).await?;
        self.require_standby(false).await
    }

    async fn follow(&self, primary: &Self) -> Result<()> {
        self.call::<()>(&format!("REPLICAOF {} {}", primary.host, primary.port)).await?;
        self.store_role().await
    }

    async fn require_standby(&self, is_required: bool) -> Result<()> {
        if !is_required {
            return self.call(&format!("SET {REPLICA_RELEASED_KEY} 1")).await;
        }
        self.call::<()>(&format!("DEL {REPLICA_RELEASED_KEY}")).await?;
        sleep(NODES_NOTICE_WITHIN).await;
        Ok(())
    }
}
