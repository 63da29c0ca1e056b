//! The steps of a failover in PostgreSQL. Settings are changed with `ALTER SYSTEM`, so they last
//! over a restart.

use super::server_pair::{CATCH_UP_WITHIN, POLL_INTERVAL, PairRole, PairedServer};
use anyhow::{Context as _, Result, bail, ensure};
use cluster::machine::{DatabaseAddress, postgres_program};
use cluster::{ClusterError, RegionAccess, read_secret};
use region_api::postgres_replication::STANDBY_RELEASED_SETTING;
use std::net::Ipv4Addr;
use std::path::Path;
use std::process::Command;
use tokio::time::{sleep, timeout};
use tokio_postgres::Client;

/// Nodes do not connect to a server with this setting.
const READ_ONLY: &str = "default_transaction_read_only";
const REQUIRED_STANDBYS: &str = "synchronous_standby_names";
/// Pause of a standby between its attempts to reach the primary, 5 s by default. It may pause once
/// more after it was told to become the primary.
const RETRY_PAUSE: &str = "wal_retrieve_retry_interval";

/// The superuser's access to one server, and the server's name or address.
pub struct PostgresServer(pub DatabaseAddress, String);

impl PostgresServer {
    /// Opens a connection.
    pub async fn connect(&self) -> Result<Client> {
        let server = || common::database_tls::with_advice(&self.1, self.0.ca_file.as_deref());
        match self.0.ca_file {
            Some(_) => self.0.connect_to(&self.1).await.with_context(server),
            None => Ok(self.0.connect_to(&self.1).await?),
        }
    }

    /// The server's major version, such as 18.
    pub(crate) async fn version(&self) -> Result<u32> {
        let row = self.connect().await?.query_one("SHOW server_version_num", &[]).await?;
        Ok(row.get::<_, &str>("server_version_num").parse::<u32>()? / 10_000)
    }

    /// Prepares one of PostgreSQL's client programs for this server.
    pub fn command(&self, program: &str) -> Result<Command> {
        Ok(self.command_at(&postgres_program(program)?))
    }

    /// Like [`Self::command`], for the program in this file.
    pub(crate) fn command_at(&self, program: &Path) -> Command {
        let DatabaseAddress { port, user, password, database, ca_file, .. } = &self.0;
        let mut command = Command::new(program);
        command.env("PGHOST", &self.1).env("PGPORT", port.to_string());
        command.env("PGUSER", user).env("PGPASSWORD", password).env("PGDATABASE", database);
        if let Some(ca_file) = ca_file {
            command.env("PGSSLMODE", "verify-full").env("PGSSLROOTCERT", ca_file);
        }
        command
    }
}

impl PairedServer for PostgresServer {
    const NAME: &str = "PostgreSQL";

    fn all_of(region: &RegionAccess) -> Result<Vec<Self>> {
        let access = region.required_postgres()?;
        let key = format!("`postgres.superuser_password_file` of the region {}", region.region);
        let file = access.superuser_password_file.as_deref();
        let password = read_secret(file.ok_or_else(|| ClusterError::missing_key(&key))?)?;
        let server = |host: String| {
            let address = DatabaseAddress {
                host: host.parse().unwrap_or(Ipv4Addr::UNSPECIFIED),
                port: access.port,
                user: access.superuser.as_deref().unwrap_or("postgres").to_owned(),
                password: password.clone(),
                database: access.database.clone(),
                ca_file: access.ca_file.clone(),
            };
            Self(address, host)
        };
        Ok(access.hosts().into_iter().map(server).collect())
    }

    fn address(&self) -> String {
        format!("{}:{}", self.1, self.0.port)
    }

    async fn role(&self) -> Result<PairRole> {
        const STATE: &str = "SELECT CASE WHEN NOT pg_is_in_recovery() \
                 THEN left(pg_walfile_name(pg_current_wal_lsn()), 8) END AS timeline, \
             current_setting($1)::boolean AS is_fenced, \
             current_setting($2) <> '' AS requires_standby, \
             EXISTS (SELECT FROM pg_stat_replication \
                 WHERE state = 'streaming' AND replay_lsn IS NOT NULL) AS has_standby";
        let client = self.connect().await?;
        let row = client.query_one(STATE, &[&READ_ONLY, &REQUIRED_STANDBYS]).await?;
        Ok(match row.get("timeline") {
            None => PairRole::Standby,
            Some(_) if row.get("is_fenced") => PairRole::FormerPrimary,
            Some(timeline) => PairRole::Primary {
                promotions: u64::from_str_radix(timeline, 16)? - 1,
                has_standby: row.get("has_standby"),
                requires_standby: row.get("requires_standby"),
            },
        })
    }

    async fn fence(&self, standby: &Self) -> Result<()> {
        const END_SESSIONS: &str = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity \
             WHERE pid = ANY ($1)";
        const SESSIONS: &str = "SELECT array(SELECT pid FROM pg_stat_activity \
             WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()) AS pids";
        const WRITTEN: &str = "SELECT pg_current_wal_flush_lsn()::text AS position";
        const RECEIVED: &str = "SELECT WHERE pg_last_wal_receive_lsn() >= $1::text::pg_lsn";
        let (primary, standby) = (self.connect().await?, standby.connect().await?);
        let fenced = async {
            change_setting(&primary, READ_ONLY, "on").await?;
            let sessions: Vec<i32> = primary.query_one(SESSIONS, &[]).await?.get("pids");
            while primary.execute(END_SESSIONS, &[&sessions]).await? > 0 {
                sleep(POLL_INTERVAL).await;
            }
            let written: String = primary.query_one(WRITTEN, &[]).await?.get("position");
            while standby.query_opt(RECEIVED, &[&written]).await?.is_none() {
                sleep(POLL_INTERVAL).await;
            }
            anyhow::Ok(())
        };
        let fenced = timeout(CATCH_UP_WITHIN, fenced).await;
        let fenced = fenced.context("the standby has not received all writes").flatten();
        if fenced.is_err() {
            change_setting(&primary, READ_ONLY, "off").await?;
        }
        fenced
    }

    async fn promote(&self) -> Result<()> {
        let client = self.connect().await?;
        set_standby_required(&client, false).await?;
        change_setting(&client, RETRY_PAUSE, "100ms").await?;
        let promoted = client.query_one("SELECT pg_promote() AS is_done", &[]).await;
        // A later standby gets a copy of the settings.
        let reset = client.batch_execute(&format!("ALTER SYSTEM RESET {RETRY_PAUSE}")).await;
        let reloaded = client.batch_execute("SELECT pg_reload_conf()").await;
        let row = promoted?;
        reset.and(reloaded)?;
        ensure!(row.get::<_, bool>("is_done"), "the standby is still applying its log");
        // Stores the new timeline, which a restarting server compares with its partner's.
        Ok(client.batch_execute("CHECKPOINT").await?)
    }

    async fn follow(&self, primary: &Self) -> Result<()> {
        bail!(
            "the former primary {} needs a new copy of {}: restart its container, or stop it and \
             replace its data with `pg_basebackup --write-recovery-conf`",
            self.address(),
            primary.address()
        )
    }

    async fn require_standby(&self, is_required: bool) -> Result<()> {
        set_standby_required(&self.connect().await?, is_required).await
    }
}

/// Also marks a release, because nodes stop selling beside a standby that is asynchronous by
/// mistake. Both settings take effect with the same reload.
async fn set_standby_required(client: &Client, is_required: bool) -> Result<()> {
    let (names, released) = if is_required { ("*", "off") } else { ("", "on") };
    // Before version 17, `ALTER SYSTEM` accepts only those custom settings that the session knows.
    let set = format!("SET {STANDBY_RELEASED_SETTING} = '{released}'");
    client.batch_execute(&set).await?;
    client.batch_execute(&format!("ALTER SYSTEM {set}")).await?;
    change_setting(client, REQUIRED_STANDBYS, names).await
}

/// Changes a setting of the server, and waits until it is in effect.
pub(crate) async fn change_setting(client: &Client, name: &str, value: &str) -> Result<()> {
    client.batch_execute(&format!("ALTER SYSTEM SET {name} = '{value}'")).await?;
    client.batch_execute("SELECT pg_reload_conf()").await?;
    let in_effect = async {
        let query = "SELECT WHERE current_setting($1) = $2";
        while client.query_opt(query, &[&name, &value]).await?.is_none() {
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    };
    let overridden = || format!("{name} does not change: is it set on the server's command line?");
    timeout(CATCH_UP_WITHIN, in_effect).await.with_context(overridden)?
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::assert_matches;

    #[tokio::test]
    async fn another_role_than_postgres_reads_role_and_version_of_a_further_host() {
        let database = local::servers::testing::database().await.unwrap();
        let (own, file) = (database.address(), tempfile::NamedTempFile::new().unwrap());
        std::fs::write(file.path(), &own.password).unwrap();
        let region = json!({
            "region": "east", "public": "https://a", "admin": "https://a",
            "operator_token_file": "token",
            "postgres": {
                "host": "db.example", "other_hosts": [own.host], "port": own.port,
                "database": own.database, "superuser": own.user,
                "superuser_password_file": file.path(),
            },
        });
        let servers = PostgresServer::all_of(&serde_json::from_value(region).unwrap()).unwrap();
        assert_eq!(servers[0].address(), format!("db.example:{}", own.port));
        assert_matches!(servers[1].role().await.unwrap(), PairRole::Primary { .. });
        assert!((15..100).contains(&servers[1].version().await.unwrap()));
    }
}
