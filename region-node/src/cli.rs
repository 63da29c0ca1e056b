//! Command line of a region node.

use crate::config::{Config, NodeRole};
use crate::node;
use crate::requests::credentials::Credentials;
use anyhow::Context as _;
use clap::Parser;
use common::config::ServerConfig as _;
use common::fail_points;
use common::logging;
use common::server::{self, ServerOptions, environment_help};
use std::ffi::OsString;

/// One node of one region: queues reservations, allocates tickets and takes payments.
#[derive(Parser)]
#[command(after_help = environment_help(Config::ENV_PREFIX))]
#[command(version = common::program_version::text())]
struct Arguments {
    #[command(flatten)]
    server: ServerOptions,
    /// Background tasks of this node, separated by commas. Overrides the configuration file.
    #[arg(long, value_delimiter = ',')]
    roles: Option<Vec<NodeRole>>,
    /// Allow core dumps and debuggers. Both can read the region's keys.
    #[arg(long)]
    core_dumps: bool,
    /// Migrate the region's database, then exit. Otherwise a node does that when it starts.
    #[arg(long, conflicts_with = "check")]
    migrate: bool,
}

/// Runs the program with the arguments of this process.
pub fn main() -> anyhow::Result<()> {
    main_from(std::env::args_os().collect())
}

/// Runs the program with these arguments. The first is its name in help and errors.
pub fn main_from(args: Vec<OsString>) -> anyhow::Result<()> {
    let arguments = Arguments::parse_from(args);
    let mut config: Config = common::config::load(&arguments.server.config_file::<Config>()?)?;
    logging::start(config.log());
    if let Some(roles) = arguments.roles {
        config.roles = roles;
    }
    for warning in config.plain_http_warnings() {
        tracing::warn!(warning, "config.plain_http");
    }
    if arguments.server.check {
        config.read_secrets()?;
        config.seller.read_languages()?;
        Credentials::load(&config.admin)?;
        if let Some(tls) = &config.public.tls {
            tls.watch_certificate()?;
        }
        tracing::info!("config.valid");
        return Ok(());
    }
    if fail_points::arm_from_environment(Config::ENV_PREFIX, crate::fail_points::ALL)? {
        let problem = "fail points are for tests: they need the payment provider `sandbox` \
                       and listeners on loopback";
        anyhow::ensure!(config.is_sandbox(), problem);
    }
    let safeguards = crate::fail_points::SAFEGUARDS;
    fail_points::switch_off_from_environment(Config::ENV_PREFIX, safeguards, config.is_sandbox())?;
    if !arguments.core_dumps && !config.is_sandbox() {
        node::forbid_core_dumps()?;
    }
    // The port for other regions may have as many connections as that for buyers.
    let ports = if config.peer_port.is_some() { 2 } else { 1 };
    let connections_max = node::connections_max()? / ports;
    if connections_max < config.public.limits.connections_max {
        tracing::warn!(connections_max, "config.connections_max_reduced");
        config.public.limits.connections_max = connections_max;
    }
    if !config.telemetry.metrics {
        common::metrics::disable();
    }
    // A server that does not fit may look like one that is away, for which the node waits.
    for (table, ca_file, in_force) in [
        ("postgres", &config.postgres.ca_file, config.postgres.authority_file()),
        ("redis", &config.redis.ca_file, config.redis.authority_file()),
    ] {
        if ca_file.is_none() && in_force.is_some() {
            let advice = common::database_tls::TLS_ADVICE;
            tracing::warn!(table, advice, "config.tls_by_default");
        }
    }
    // By default, free memory goes back only in pieces of 2 MiB and after 4 s. A rush then takes a
    // third more memory, and no less processor time.
    mimalloc::option_set(mimalloc::sys::mi_option_arena_purge_min_size, 64);
    mimalloc::option_set(mimalloc::sys::mi_option_arena_purge_mult, 1);
    // Not among `certificate_files`, whose end the console reports as that of the node's work.
    let mut certificates = config.certificate_files();
    if let Some(apple) = config.seller.apple_wallet.clone() {
        certificates.extend([apple.certificate_file, apple.intermediate_file]);
    }
    server::run(certificates, config.worker_threads, async |shutdown| {
        if arguments.migrate {
            let migrated = shutdown.run_until_cancelled(node::migrate(&config)).await;
            return migrated.context("stopped before the migration ended; run it again")?;
        }
        node::start(config, shutdown).await
    })
}
