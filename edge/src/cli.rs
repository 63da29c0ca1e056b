//! Command line of the edge.

use std::ffi::OsString;
use std::path::Path;

use crate::admin::parse_network;
use crate::config::EdgeSettings;
use crate::config::proxy::ProxySettings;
use crate::haproxy::proxy;
use crate::server::{RunningEdge, check};
use anyhow::Context as _;
use clap::{Parser, Subcommand};
use common::config::{ConfigError, ServerConfig as _};
use common::metrics;
use common::server::{self, ServerOptions, environment_help};
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

/// Authoritative DNS that sends every client network to the nearest healthy region with stock.
#[derive(Parser)]
#[command(after_help = help())]
#[command(version = common::program_version::text())]
struct Arguments {
    #[command(flatten)]
    server: ServerOptions,
    #[command(subcommand)]
    task: Option<EdgeTask>,
}

#[derive(Subcommand)]
enum EdgeTask {
    /// Print the regions that a network would get if all were healthy, in order, with reasons.
    Explain {
        /// Address or network, such as 192.0.2.1 or 2001:db8::/48.
        network: String,
    },
    /// Print HAProxy's configuration for a region.
    Haproxy {
        /// Name of the region.
        region: String,
    },
    /// Run HAProxy for a region, and keep it in step with nodes and certificate. Serves no DNS.
    Proxy {
        /// Name of the region.
        region: String,
        /// Check the configuration and that HAProxy is installed, then exit.
        #[arg(long)]
        check: bool,
    },
}

/// Threads for TCP, health checks and the admin port. DNS over UDP has threads of its own.
const WORKER_THREADS: usize = 2;

fn help() -> String {
    let hangup = "SIGHUP           Reload configuration and databases; bad ones change nothing";
    format!("{}\n  {hangup}", environment_help(EdgeSettings::ENV_PREFIX))
}

/// Runs the program with the arguments of this process.
pub fn main() -> anyhow::Result<()> {
    main_from(std::env::args_os().collect())
}

/// Runs the program with these arguments. The first is its name in help and errors.
pub fn main_from(args: Vec<OsString>) -> anyhow::Result<()> {
    let Arguments { server: options, task } = Arguments::parse_from(args);
    let file = options.config_file::<EdgeSettings>()?;
    match task {
        None => serve(&options, &file),
        Some(EdgeTask::Proxy { region, check: only_check }) => {
            let config: ProxySettings = options.start()?;
            if only_check || options.check {
                proxy::load(&file, &region)?;
                tracing::info!(region, "config.valid");
                return Ok(());
            }
            server::run(config.certificate_files(), Some(WORKER_THREADS), async |shutdown| {
                proxy::run(&file, &region, shutdown).await
            })
        }
        Some(EdgeTask::Explain { network }) => {
            let (_, snapshot) = check(&file)?;
            let client = parse_network(&network)
                .with_context(|| format!("{network:?} is no address or network"))?;
            let explanation = snapshot.explain(client);
            print(&format!("{}\n", serde_json::to_string_pretty(&explanation)?))
        }
        Some(EdgeTask::Haproxy { region }) => {
            let (config, _) = check(&file)?;
            let found = config
                .regions
                .iter()
                .find(|r| r.name == region)
                .with_context(|| format!("no region {region:?}"))?;
            print(&config.haproxy.write(found, &config.regions)?)
        }
    }
}

/// Checks a configuration of the command `proxy`, without its files and without HAProxy.
pub fn check_proxy_config(text: &str, file: &Path) -> Result<(), ConfigError> {
    let ProxySettings { mut haproxy, regions, .. } = common::config::parse(text, file)?;
    // The command takes the region from its arguments.
    haproxy.region = None;
    haproxy.check(&regions).map_err(|error| ConfigError::in_file("haproxy", file, error))
}

fn print(text: &str) -> anyhow::Result<()> {
    use std::io::Write;
    Ok(std::io::stdout().write_all(text.as_bytes())?)
}

fn serve(options: &ServerOptions, file: &Path) -> anyhow::Result<()> {
    let config: EdgeSettings = options.start()?;
    if options.check {
        let (_, snapshot) = check(file)?;
        let (zone, geo) = (snapshot.zone.apex(), snapshot.geo.describe().join("; "));
        tracing::info!(%zone, regions = config.regions.len(), geo, "config.valid");
        return Ok(());
    }
    let certificate_files = config.certificate_files();
    server::run(certificate_files, Some(WORKER_THREADS), async |shutdown| run(file, shutdown).await)
}

async fn run(file: &Path, shutdown: CancellationToken) -> anyhow::Result<()> {
    // Registered first, so that no signal is lost during the start.
    let mut hangup = signal(SignalKind::hangup())?;
    let edge = RunningEdge::start(file, metrics::recorder().cloned()).await?;
    tracing::info!(dns = ?edge.dns, admin = %edge.admin, "edge.started");
    loop {
        tokio::select! {
            // The reload logs its result and keeps an error for the admin port.
            _ = hangup.recv() => drop(edge.reloader.reload(&edge.table).await),
            () = shutdown.cancelled() => break,
        }
    }
    edge.stop().await;
    Ok(())
}
