//! Start and end of a server's process: command-line options, configuration, logs, metrics,
//! signals.

use std::path::PathBuf;

use anyhow::Context as _;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

use crate::config::{self, ConfigError, ServerConfig};
use crate::{certificates, logging, metrics};

/// Command-line options that every server has.
#[derive(Clone, Debug, clap::Args)]
pub struct ServerOptions {
    /// Configuration file (TOML).
    #[arg(long, value_name = "FILE", global = true)]
    pub config: Option<PathBuf>,
    /// Check the configuration and the files that it names, then exit.
    #[arg(long)]
    pub check: bool,
}

impl ServerOptions {
    /// The configuration file: the option, else the environment variable.
    pub fn config_file<C: ServerConfig>(&self) -> Result<PathBuf, ConfigError> {
        let variable = format!("{}CONFIG", C::ENV_PREFIX);
        let named = self.config.clone().or_else(|| std::env::var_os(&variable).map(PathBuf::from));
        let problem = "name the configuration file".to_owned();
        named.ok_or(ConfigError { key: "--config".to_owned(), origin: variable, problem })
    }

    /// Reads the configuration and starts to log as it says.
    pub fn start<C: ServerConfig>(&self) -> Result<C, ConfigError> {
        let config: C = config::load(&self.config_file::<C>()?)?;
        logging::start(config.log());
        Ok(config)
    }
}

/// End of every server's `--help`: what can be set in the environment.
pub fn environment_help(env_prefix: &str) -> String {
    format!(
        "Environment:\n  {env_prefix}CONFIG       Configuration file, where --config is absent\n  \
         {env_prefix}LOG__FORMAT  Overrides `format` of `[log]` in that file; so for every key\n\n\
         Signals:\n  SIGTERM, SIGINT  Complete the requests under way, then exit"
    )
}

/// Runs a server until it returns; its token is cancelled by the first SIGTERM or SIGINT. Uses all
/// processors where `worker_threads` is absent. Warns before certificates in `certificate_files`
/// expire.
pub fn run(
    certificate_files: Vec<PathBuf>,
    worker_threads: Option<usize>,
    serve: impl AsyncFnOnce(CancellationToken) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    install_crypto_provider();
    metrics::recorder();
    let mut runtime = tokio::runtime::Builder::new_multi_thread();
    if let Some(threads) = worker_threads {
        runtime.worker_threads(threads);
    }
    runtime.enable_all().build().context("start the runtime")?.block_on(async {
        let shutdown = cancelled_by_signal()?;
        tokio::spawn(metrics::upkeep());
        tokio::spawn(certificates::watch_expiry(certificate_files));
        let result = serve(shutdown).await;
        if let Err(error) = &result {
            tracing::error!(error = format!("{error:#}"), "server.failed");
        }
        result
    })
}

/// A token that the first SIGTERM or SIGINT cancels.
pub fn cancelled_by_signal() -> std::io::Result<CancellationToken> {
    let (mut terminate, mut interrupt) =
        (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
    let shutdown = CancellationToken::new();
    let cancelled = shutdown.clone();
    tokio::spawn(async move {
        let signal = tokio::select! {
            _ = terminate.recv() => "SIGTERM",
            _ = interrupt.recv() => "SIGINT",
        };
        tracing::info!(signal, "server.stopping");
        cancelled.cancel();
    });
    Ok(shutdown)
}

/// The cryptography of all TLS connections. A client offers X25519 first: rustls would begin with
/// P-384, which costs both ends several times as much.
#[expect(deprecated, reason = "no post-quantum key exchange; docs/design/tls.md weighs that")]
pub fn crypto_provider() -> rustls::crypto::CryptoProvider {
    use rustls::crypto::ring::{default_provider, kx_group};

    let kx_groups = vec![kx_group::X25519, kx_group::SECP256R1, kx_group::SECP384R1];
    rustls::crypto::CryptoProvider { kx_groups, ..default_provider() }
}

/// Makes `ring` the process's TLS implementation, which `reqwest` needs. Calls after the first
/// change nothing.
pub fn install_crypto_provider() {
    let _ = crypto_provider().install_default();
}
