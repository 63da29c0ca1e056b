//! `ops down`: stops a local cluster. With `--wipe` it also removes the data.

use anyhow::{Context as _, Result};
use cluster::ClusterFile;
use cluster::home::ClusterHome;
use cluster::layout::{ArbiterLayout, EdgeLayout, REGIONS};
use cluster::output::{self, ProgressStep};
use cluster::{CommandContext, CommandFailure};
use local::servers::process::{ProcessRecord, record_file};
use local::servers::remove_server_folder;
use nix::sys::signal::Signal;
use serde::Serialize;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Arguments of `ops down`.
#[derive(Debug, clap::Args)]
pub struct DownArgs {
    /// Also remove all data, logs and secrets
    #[arg(long)]
    wipe: bool,
}

#[derive(Serialize)]
struct StopResult {
    stopped: Vec<String>,
    wiped: bool,
}

/// A server process, the signal that stops it, and its time limit.
struct ClusterProcess {
    name: String,
    record_file: PathBuf,
    ask: Signal,
    patience: Duration,
}

/// Stops all servers. Nodes are stopped before the databases that they use.
pub async fn run(context: &CommandContext, args: DownArgs) -> Result<()> {
    let home = &context.home;
    refuse_installation(home)?;
    if !home.path().exists() {
        output::note(format_args!("nothing to stop: {} does not exist", home.path().display()));
        return report(context, StopResult { stopped: Vec::new(), wiped: false });
    }
    let _lock = home.lock()?;
    let mut stopped = Vec::new();
    for part in cluster_processes(home) {
        let Some(record) = ProcessRecord::read(&part.record_file) else { continue };
        if record.alive() {
            let step = ProgressStep::begin(format!("stopping {}", part.name));
            record.stop(part.ask, part.patience);
            step.done("");
            stopped.push(part.name);
        }
        remove_file(&part.record_file)?;
    }
    remove_file(&home.cluster_file())?;
    if args.wipe {
        wipe(home)?;
    }
    report(context, StopResult { stopped, wiped: args.wipe })
}

/// Refuses a folder that `init` or a person wrote. `up` would replace its `cluster.json`, `down`
/// would remove that file, and `down --wipe` the master keys.
pub(crate) fn refuse_installation(home: &ClusterHome) -> Result<()> {
    let is_from_init =
        ["installation.json", "sites"].iter().any(|it| home.path().join(it).exists());
    let is_remote = |profile: ClusterFile| {
        profile.sandbox.is_none() && profile.regions.iter().all(|it| !it.node_folder.is_dir())
    };
    let is_from_upgrade = cluster::legacy::has_only_converted_keys(home);
    if !is_from_init && !is_from_upgrade && !ClusterFile::read(home).is_ok_and(is_remote) {
        return Ok(());
    }
    let why = format!(
        "{} contains the profile or the keys of an installation, so nothing was changed. \
         `up` and `down` are for a local trial: name another folder with --home",
        home.path().display()
    );
    Err(CommandFailure::Usage(why).into())
}

fn report(context: &CommandContext, result: StopResult) -> Result<()> {
    if context.json {
        return output::json(&result);
    }
    match (result.stopped.len(), result.wiped) {
        (0, false) => output::note("no server was running"),
        (count, false) => output::note(format_args!("stopped {count} processes and kept the data")),
        (count, true) => {
            output::note(format_args!("stopped {count} processes and removed the data"))
        }
    }
    Ok(())
}

/// The recorded processes of the cluster. Some may have ended.
pub fn process_records(home: &ClusterHome) -> Vec<ProcessRecord> {
    let parts = cluster_processes(home);
    parts.iter().filter_map(|part| ProcessRecord::read(&part.record_file)).collect()
}

fn cluster_processes(home: &ClusterHome) -> Vec<ClusterProcess> {
    let part = |folder: String, name: &str, ask, patience_s| ClusterProcess {
        record_file: record_file(&home.subfolder(&folder), name),
        name: folder,
        ask,
        patience: Duration::from_secs(patience_s),
    };
    let of_regions = |server: &'static str, ask, patience_s| {
        REGIONS
            .iter()
            .map(move |region| part(format!("{region}/{server}"), server, ask, patience_s))
    };
    let of_edges =
        EdgeLayout::all().into_iter().map(|layout| part(layout.edge, "edge", Signal::SIGTERM, 15));
    let of_arbiters = ArbiterLayout::all()
        .into_iter()
        .map(|layout| part(layout.name(), "arbiter", Signal::SIGTERM, 15));
    // Edges are stopped first, so that no buyer is sent to a stopping region. A node drains and
    // sends a last report to the arbiters. For PostgreSQL, SIGINT is a fast shutdown with a
    // checkpoint.
    of_edges
        .chain(of_regions("node", Signal::SIGTERM, 40))
        .chain(of_arbiters)
        .chain([part("sandbox".to_owned(), "sandbox", Signal::SIGTERM, 15)])
        .chain([part("mail-viewer".to_owned(), "mail-viewer", Signal::SIGTERM, 15)])
        .chain(of_regions("redis", Signal::SIGTERM, 30))
        .chain(of_regions("postgres", Signal::SIGINT, 60))
        .collect()
}

/// Removes only the folders that `up` creates, to protect other files if `--home` is wrong.
fn wipe(home: &ClusterHome) -> Result<()> {
    for region in REGIONS {
        let folder = home.subfolder(region);
        remove_server_folder(&folder.join("postgres"))?;
        remove_server_folder(&folder.join("redis"))?;
        remove_folder(&folder)?;
    }
    let edges = EdgeLayout::all().into_iter().map(|layout| layout.edge);
    let arbiters = ArbiterLayout::all().into_iter().map(|layout| layout.name());
    let others = ["sandbox", "mail-viewer", "records", "secrets"].map(str::to_owned);
    for folder in edges.chain(arbiters).chain(others) {
        remove_folder(&home.subfolder(&folder))?;
    }
    remove_file(&home.beacon_public_key())?;
    remove_file(&home.subfolder("lock"))?;
    if let Err(error) = std::fs::remove_dir(home.path()) {
        output::note(format_args!("{} was not removed: {error}", home.path().display()));
    }
    Ok(())
}

pub fn remove_file(path: &Path) -> Result<()> {
    match std::fs::remove_file(path) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(error).with_context(|| format!("removing {}", path.display()))
        }
        _ => Ok(()),
    }
}

fn remove_folder(path: &Path) -> Result<()> {
    match std::fs::remove_dir_all(path) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(error).with_context(|| format!("removing {}", path.display()))
        }
        _ => Ok(()),
    }
}
