//! Reloads the configuration of a running edge.
//!
//! A reload checks the whole configuration before it changes anything, and never binds a socket
//! again, so no query is lost. A new address of a name in the configuration takes a reload, too.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use common::config::ConfigError;
use common::secrets::{Secret, read_secret};
use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;

use crate::config::EdgeSettings;
use crate::dns::ResponseRateLimiter;
use crate::dns::snapshot::{AnswerSnapshot, SnapshotError};
use crate::limits::{ADMIN_TOKEN_MIN_BYTES, NAME_CHECK_INTERVAL, RATE_SLOTS};
use crate::name_lookup::{NameLookupError, ResolvedNames};
use crate::regions::{RegionTableError, RegionTableHandle};

/// The reload changed nothing.
#[derive(Debug, thiserror::Error)]
pub enum ConfigReloadError {
    /// The configuration cannot be read.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The configuration has a bad value.
    #[error(transparent)]
    Build(#[from] SnapshotError),
    /// A name has no address.
    #[error(transparent)]
    Name(#[from] NameLookupError),
    /// The region table refused the configuration.
    #[error(transparent)]
    RegionTable(#[from] RegionTableError),
    /// The task that builds the snapshot failed.
    #[error("building ended early: {0}")]
    Task(String),
}

/// Holds the configuration in force and reloads it.
#[derive(Debug)]
pub struct ConfigReloader {
    path: PathBuf,
    secret: [u8; 16],
    in_force: Mutex<ConfigInForce>,
    /// Held during a reload.
    reload_lock: tokio::sync::Mutex<()>,
}

#[derive(Debug)]
struct ConfigInForce {
    /// With names.
    as_written: EdgeSettings,
    names: ResolvedNames,
    /// With their addresses.
    config: Arc<EdgeSettings>,
    token: Option<Secret>,
    last_error: Option<String>,
}

impl ConfigReloader {
    /// Starts with a configuration that is in force. `secret` makes cookies where no file with
    /// secrets is configured.
    pub(crate) fn new(
        path: &Path,
        secret: [u8; 16],
        as_written: EdgeSettings,
        names: ResolvedNames,
        token: Option<Secret>,
    ) -> Arc<Self> {
        let config = Arc::new(names.apply(&as_written));
        let in_force = ConfigInForce { as_written, names, config, token, last_error: None };
        Arc::new(Self {
            path: path.to_owned(),
            secret,
            in_force: Mutex::new(in_force),
            reload_lock: tokio::sync::Mutex::default(),
        })
    }

    /// The configuration in force.
    pub fn config(&self) -> Arc<EdgeSettings> {
        self.in_force.lock().config.clone()
    }

    /// The operator's token, if one is configured.
    pub(crate) fn admin_token(&self) -> Option<Secret> {
        self.in_force.lock().token.clone()
    }

    /// Error of the last reload; `None` after a successful one.
    pub fn last_error(&self) -> Option<String> {
        self.in_force.lock().last_error.clone()
    }

    /// Reloads the file and returns the changed settings that need a restart.
    ///
    /// # Errors
    /// [`ConfigReloadError`]. Then the old configuration stays in force, databases included.
    pub async fn reload(
        &self,
        table: &RegionTableHandle,
    ) -> Result<Vec<&'static str>, ConfigReloadError> {
        let _guard = self.reload_lock.lock().await;
        let result = self.try_reload(table).await;
        self.in_force.lock().last_error = result.as_ref().err().map(ToString::to_string);
        match &result {
            Ok(restart) => {
                tracing::info!(path = %self.path.display(), ?restart, "edge.config_reloaded")
            }
            Err(error) => {
                tracing::error!(path = %self.path.display(), %error, "edge.config_refused")
            }
        }
        result
    }

    async fn try_reload(
        &self,
        table: &RegionTableHandle,
    ) -> Result<Vec<&'static str>, ConfigReloadError> {
        let as_written = EdgeSettings::load(&self.path)?;
        let token = read_secrets(&as_written)?;
        let known = self.in_force.lock().names.clone();
        let names = ResolvedNames::look_up(&as_written, &known).await?;
        let restart = needs_restart(&self.config(), &as_written);
        self.put_in_force(as_written, names, table).await?;
        self.in_force.lock().token = token;
        Ok(restart)
    }

    async fn put_in_force(
        &self,
        as_written: EdgeSettings,
        names: ResolvedNames,
        table: &RegionTableHandle,
    ) -> Result<(), ConfigReloadError> {
        let (config, secret) = (Arc::new(names.apply(&as_written)), self.secret);
        let new = config.clone();
        // Databases are large: building a snapshot must not block the async tasks.
        let built = tokio::task::spawn_blocking(move || {
            AnswerSnapshot::build(&new, Vec::new(), new.spill.step_ms, secret)
        });
        let snapshot = built.await.map_err(|e| ConfigReloadError::Task(e.to_string()))??;
        let rate = rate_limiter(&config, self.secret);
        table.reload((*config).clone(), snapshot, rate).await?;
        let mut in_force = self.in_force.lock();
        (in_force.as_written, in_force.names, in_force.config) = (as_written, names, config);
        Ok(())
    }

    /// Looks up names again when their time to live ends, and uses their new addresses. Runs until
    /// `stop`.
    pub(crate) async fn follow_names(
        self: Arc<Self>,
        table: RegionTableHandle,
        stop: CancellationToken,
    ) {
        loop {
            tokio::select! {
                () = stop.cancelled() => return,
                () = tokio::time::sleep(NAME_CHECK_INTERVAL) => {}
            }
            if !self.in_force.lock().names.have_expired() {
                continue;
            }
            let _guard = self.reload_lock.lock().await;
            if let Err(error) = self.refresh_names(&table).await {
                tracing::error!(%error, "edge.new_addresses_refused");
            }
        }
    }

    async fn refresh_names(&self, table: &RegionTableHandle) -> Result<(), ConfigReloadError> {
        let (as_written, known) = {
            let in_force = self.in_force.lock();
            (in_force.as_written.clone(), in_force.names.clone())
        };
        let names = ResolvedNames::look_up(&as_written, &known).await?;
        if names.same_addresses(&known) {
            self.in_force.lock().names = names;
            return Ok(());
        }
        self.put_in_force(as_written, names, table).await?;
        tracing::info!("edge.addresses_changed");
        Ok(())
    }
}

/// Changed settings that only a restart applies.
fn needs_restart(old: &EdgeSettings, new: &EdgeSettings) -> Vec<&'static str> {
    let tcp = |c: &EdgeSettings| serde_json::to_value(&c.tcp).ok();
    [
        ("listen", old.listen != new.listen),
        ("admin", old.admin != new.admin),
        ("admin_tls", old.admin_tls != new.admin_tls),
        ("udp_threads", old.udp_threads != new.udp_threads),
        ("state_folder", old.state_folder != new.state_folder),
        ("tcp", tcp(old) != tcp(new)),
    ]
    .into_iter()
    .filter_map(|(name, changed)| changed.then_some(name))
    .collect()
}

/// Refuses secret files that every user can read, and returns the operator's token, if configured.
pub(crate) fn read_secrets(config: &EdgeSettings) -> Result<Option<Secret>, ConfigError> {
    for file in config.regions.iter().filter_map(|region| region.status_token_file.as_ref()) {
        // A missing file is no error yet: the token is read for each request.
        if file.exists() {
            read_secret("region.status_token_file", file)?;
        }
    }
    let Some(file) = &config.admin_token_file else { return Ok(None) };
    let token = read_secret("admin_token_file", file)?;
    if token.reveal().len() < ADMIN_TOKEN_MIN_BYTES {
        let problem = format!("must have at least {ADMIN_TOKEN_MIN_BYTES} characters");
        return Err(ConfigError::in_file("admin_token_file", file, problem));
    }
    Ok(Some(token))
}

/// Makes the rate limiter of a configuration.
pub(crate) fn rate_limiter(config: &EdgeSettings, secret: [u8; 16]) -> ResponseRateLimiter {
    let seed = u64::from_le_bytes(std::array::from_fn(|i| secret[i]));
    ResponseRateLimiter::new(&config.answers.rate, RATE_SLOTS, seed)
}
