//! Command line of an arbiter: runs it, writes or restores a backup, or converts an old log.

use std::ffi::OsString;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use crate::{
    backup::StateBackup, config::Config, failpoints, legacy::LogUpgradeArgs,
    limits::PEER_SNAPSHOT_TIMEOUT, server as arbiter, tls::TlsIdentity,
};
use anyhow::{Context as _, bail};
use arbiter_raft::{
    raft::StateMachine as _,
    store::{DiskStore, LogStore as _},
};
use arbiter_state::state::ReplicatedState;
use clap::{Parser, Subcommand};
use common::{
    config::ServerConfig as _,
    fail_points,
    files::create_durably,
    server::{self, ServerOptions, environment_help},
};
use http::header::LOCATION;
use quota_protocol::{Incarnation, RegionId};
use tokio::signal::unix::{SignalKind, signal};
use url::Url;

/// An arbiter of a Boxoffice cluster. Arbiters move unsold tickets between regions
#[derive(Parser)]
#[command(after_help = environment_help(Config::ENV_PREFIX))]
#[command(version = common::program_version::text())]
struct Arguments {
    #[command(flatten)]
    server: ServerOptions,
    #[command(subcommand)]
    task: Option<ArbiterTask>,
}

/// Signal number on Linux.
const SIGXFSZ: i32 = 25;

#[derive(Subcommand)]
enum ArbiterTask {
    /// Write a backup of the replicated state.
    ///
    /// The leader provides it. If no leader can be reached, the backup is made from this arbiter's
    /// log; the arbiter must be stopped then. Its log may be behind: compare the arbiters' backups
    /// and keep the one with the highest index.
    Backup {
        /// File to create. It must not exist.
        #[arg(long)]
        out: PathBuf,
    },
    /// Restore the cluster from a backup after a majority of the arbiters was lost for good.
    ///
    /// Stop all arbiters and move their data folders away first. This arbiter then starts with an
    /// empty folder as the only member, and grants no tickets until every region has registered
    /// again and the counters of every configured channel are confirmed. Add the other arbiters as
    /// new members afterwards, with unused ids, empty folders and cluster.join = true.
    Restore {
        /// Backup file.
        #[arg(long)]
        from: PathBuf,
        /// Latest incarnation of the arbiters, if known. Regions refuse to register if they know a
        /// later one, and report its number.
        #[arg(long, default_value_t = 0)]
        above: u64,
        /// All regions that ever existed, including those added after the backup. Leave out only
        /// regions that were written off before the backup and never started again.
        #[arg(long, value_delimiter = ',', required = true)]
        regions: Vec<RegionId>,
        /// Accept a backup without a valid signature.
        ///
        /// Needed for backups of older versions, and for those made before the certificate
        /// authority was replaced. Whoever could write the file could change every total.
        #[arg(long)]
        accept_unverified: bool,
    },
    /// Convert this arbiter's log of release 0.1.0, and keep the old file.
    ///
    /// Stop all arbiters, convert each, then start all of them: the first election needs every
    /// vote. The command can be repeated.
    Upgrade(LogUpgradeArgs),
}

/// Runs the program with the arguments of this process.
pub fn main() -> anyhow::Result<()> {
    main_from(std::env::args_os().collect())
}

/// Runs the program with these arguments. The first is its name in help and errors.
pub fn main_from(args: Vec<OsString>) -> anyhow::Result<()> {
    let arguments = Arguments::parse_from(args);
    let file = arguments.server.config_file::<Config>()?;
    if let Some(ArbiterTask::Upgrade(upgrade)) = &arguments.task
        && !arguments.server.check
    {
        return upgrade.run(&file);
    }
    let config: Config = arguments.server.start()?;
    if arguments.server.check {
        arbiter::check(&config)?;
        tracing::info!("config.valid");
        return Ok(());
    }
    let listens = [config.peer_listen, config.operator_listen];
    let is_local = listens.iter().all(|at| at.ip().is_loopback());
    fail_points::switch_off_from_environment(Config::ENV_PREFIX, failpoints::SAFEGUARDS, is_local)?;
    if fail_points::arm_from_environment(Config::ENV_PREFIX, failpoints::ALL)? {
        let problem = "fail points are for tests: they need listeners on loopback";
        anyhow::ensure!(is_local, problem);
    }
    match arguments.task {
        None => server::run(config.certificate_files(), None, async |shutdown| {
            // Without a handler, reaching a limit on file sizes kills the process. With one, the
            // write fails like on a full disk, and the error tells the operator what to do.
            let _file_size_limit = signal(SignalKind::from_raw(SIGXFSZ))?;
            arbiter::run(config, file, shutdown).await
        }),
        Some(ArbiterTask::Backup { out }) => {
            tokio::runtime::Runtime::new()?.block_on(backup(&config, &out))
        }
        Some(ArbiterTask::Restore { from, above, regions, accept_unverified }) => {
            let backup = read_backup(&config, &from, accept_unverified);
            let backup = backup.with_context(|| from.display().to_string())?;
            restore(&config, &backup, above, &regions)
        }
        Some(ArbiterTask::Upgrade(_)) => unreachable!("runs before the configuration is read"),
    }
}

async fn backup(config: &Config, out: &Path) -> anyhow::Result<()> {
    let identity = TlsIdentity::read(&config.tls, config.id)?;
    let bytes = match from_leader(config, &identity.client).await {
        Ok(bytes) => bytes,
        Err(problem) => {
            tracing::warn!(%problem, "backup.no_leader_reading_own_log");
            let mut store = DiskStore::open(&config.log_file())?;
            let stored = store.load()?.context("this arbiter's folder is empty")?;
            StateBackup::of_stored(&stored)?.signed(&identity.key)?.to_bytes()
        }
    };
    StateBackup::read(&bytes)?;
    create_durably(out, &bytes).with_context(|| out.display().to_string())
}

async fn from_leader(config: &Config, client: &reqwest::Client) -> anyhow::Result<Vec<u8>> {
    let mut problem = anyhow::anyhow!("no members are configured");
    for member in &config.cluster.members {
        match download_backup(client, member.peer_url.join("/v1/backup")?).await {
            Ok(bytes) => return Ok(bytes),
            Err(error) => problem = error,
        }
    }
    Err(problem)
}

async fn download_backup(client: &reqwest::Client, mut url: Url) -> anyhow::Result<Vec<u8>> {
    // At most one redirect, to the leader.
    for _ in 0..2 {
        let response = client.get(url.clone()).timeout(PEER_SNAPSHOT_TIMEOUT).send().await?;
        if response.status().is_success() {
            return Ok(response.bytes().await?.to_vec());
        }
        let location = response.headers().get(LOCATION).and_then(|value| value.to_str().ok());
        let answered = || format!("{url} answered {}", response.status());
        url = location.with_context(answered)?.parse()?;
    }
    bail!("{url} is not the leader either")
}

fn read_backup(
    config: &Config,
    from: &Path,
    accept_unverified: bool,
) -> anyhow::Result<StateBackup> {
    let backup = StateBackup::read(&std::fs::read(from)?)?;
    if !accept_unverified {
        backup.verify(&common::tls::read_authority("tls.ca_file", &config.tls.ca_file)?)?;
    }
    Ok(backup)
}

fn restore(
    config: &Config,
    backup: &StateBackup,
    above: u64,
    regions: &[RegionId],
) -> anyhow::Result<()> {
    let address = config.node().bootstrap.members.remove(&config.id);
    let address =
        address.context("configuration key `cluster.members`: must name this arbiter itself")?;
    let chance = uuid::Uuid::new_v4().as_u128() as u32;
    let channels: Vec<_> = config.channels.tokens.iter().map(|token| token.name).collect();
    let incarnation = (Incarnation::new(above), chance);
    let stored = backup.restore((config.id, address), incarnation, regions, &channels)?;
    std::fs::create_dir_all(&config.data_dir)?;
    let mut store = DiskStore::open(&config.log_file())?;
    if store.load()?.is_some() {
        bail!("{} has a log already; move the folder away first", config.data_dir.display());
    }
    store.persist(&stored.as_batch())?;
    tracing::info!(next = "start this arbiter; it waits for all regions", "backup.restored");
    print_team(&stored.snapshot.data)
}

/// A backup may have members who were removed later, so the operator must read their names.
fn print_team(snapshot: &[u8]) -> anyhow::Result<()> {
    let (mut state, mut out) = (ReplicatedState::default(), std::io::stdout());
    state.restore(snapshot)?;
    if state.team().accounts().next().is_none() {
        return Ok(());
    }
    writeln!(out, "All sessions and invitations have ended. The team in this backup is:")?;
    for account in state.team().accounts() {
        writeln!(out, "  {}: {}", account.member.name, account.member.roles)?;
    }
    Ok(writeln!(
        out,
        "Repeat what has changed since: `boxoffice team remove`, `team change`, `team invite` \
         for a lost passkey, and changes of the shop's settings."
    )?)
}
