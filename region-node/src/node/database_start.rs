//! The node's first connection to PostgreSQL: waiting for it, and migrating it.

use crate::config::{Config, NodeSecrets};
use crate::limits;
use anyhow::Context as _;
use store::db::{Db, DbConfig};
use store::storage_checks::refuse_shared_sessions;
use tokio_util::sync::CancellationToken;
use zeroize::Zeroizing;

/// Waits until the database answers: after a failure of the whole region, the node may start first.
/// Returns `false` if the node is stopped meanwhile. A wrong password is an error at once.
pub(super) async fn wait_for_database(
    config: &Config,
    shutdown: &CancellationToken,
) -> anyhow::Result<bool> {
    let settings = db_config(config, &config.read_secrets()?);
    loop {
        match Db::connect(&settings).await {
            Ok(_) => return Ok(true),
            Err(error) if error.is_server_unreachable() => {
                tracing::warn!(%error, "node.waits_for_database");
            }
            Err(error) if error.is_refused_by_pooler() => {
                return Err(error).context(
                    "postgres: a pooler refuses the node's session settings. Connect directly, or \
                     use pool_mode = session with ignore_startup_parameters = options, and give \
                     the role these settings with ALTER ROLE",
                );
            }
            Err(error) => return Err(error).context(config.postgres.with_advice()),
        }
        tokio::select! {
            () = tokio::time::sleep(limits::DATABASE_RETRY) => {}
            () = shutdown.cancelled() => return Ok(false),
        }
    }
}

/// Migrates the database. Opens no port, and does not wait for a database that is away.
pub(crate) async fn migrate(config: &Config) -> anyhow::Result<()> {
    let settings = db_config(config, &config.read_secrets()?);
    let db = Db::connect(&settings).await.context(config.postgres.with_advice())?;
    refuse_shared_sessions(&db).await.context("postgres")?;
    db.migrate(&config.region).await.context("postgres")?;
    tracing::info!("database.schema_ready");
    Ok(())
}

pub(super) fn db_config(config: &Config, secrets: &NodeSecrets) -> DbConfig {
    let password = secrets.postgres_password.as_ref();
    DbConfig {
        host: config.postgres.host.clone(),
        standby_hosts: config.postgres.standby_hosts.clone(),
        port: config.postgres.port,
        user: config.postgres.user.clone(),
        database: config.postgres.database.clone(),
        password: password.map(|password| Zeroizing::new(password.reveal().to_owned())),
        authority: secrets.postgres_authority.clone(),
        // A change of queue generations needs two connections at once.
        pool_size: config.postgres.pool_size.saturating_sub(limits::URGENT_CONNECTIONS).max(2),
    }
}
