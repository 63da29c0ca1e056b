//! The command `proxy`: runs HAProxy as a child under the same account, and keeps it in step.
//!
//! All files go to the state folder. If HAProxy ends, the command fails, so that its supervisor
//! starts both again.

use std::io::ErrorKind;
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use arc_swap::ArcSwap;
use common::open_files::raise_open_files_limit;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tokio::process::{Child, Command};
use tokio::signal::unix::{SignalKind, signal};
use tokio::task::block_in_place;
use tokio_util::sync::CancellationToken;

use super::idle_timeout::IdleTimeout;
use super::sync::update_file;
use super::{HaproxyConfig, HaproxySync, certificate, find_haproxy, servers};
use crate::config::proxy::ProxySettings;
use crate::limits::{PROXY_LOOKUP_INTERVAL, PROXY_RESERVED_FILES, PROXY_STOP_TIMEOUT};
use crate::name_lookup::{ResolvedNames, required_names};

/// Reads and checks the file, and completes the settings for a child. Writes nothing.
pub(crate) fn load(file: &Path, name: &str) -> Result<ProxySettings> {
    // HAProxy would take the relative path of a socket for a host.
    let mut config: ProxySettings = common::config::load(&std::path::absolute(file)?)?;
    let region = config.regions.iter().find(|region| region.name == name);
    let region = region.with_context(|| format!("no region {name:?} in {}", file.display()))?;
    ensure!(!region.addresses.is_empty(), "region {name:?} needs `addresses` to listen on");
    let has_nodes = !region.nodes.is_empty() || !region.node_names.is_empty();
    ensure!(has_nodes, "region {name:?} needs `nodes` or `node_names`");
    for region in &config.regions {
        required_names(region)?;
    }

    let (haproxy, folder) = (&mut config.haproxy, &config.state_folder);
    haproxy.user.clear();
    haproxy.file.get_or_insert_with(|| folder.join("haproxy.cfg"));
    haproxy.socket.get_or_insert_with(|| folder.join("haproxy.sock"));
    haproxy.master_socket.get_or_insert_with(|| folder.join("master.sock"));
    if haproxy.log == HaproxyConfig::default().log {
        haproxy.log = "stdout local0".to_owned();
    }
    if haproxy.certificate_key.is_none() {
        // HAProxy gets a checked copy of a single file too.
        haproxy.certificate_key = haproxy.certificate.clone();
    }
    // With a region, the check would demand the addresses of its nodes.
    haproxy.region = None;
    haproxy.check(&config.regions).context("[haproxy]")?;
    haproxy.region = Some(name.to_owned());

    for pem in haproxy.certificate.iter().chain(&haproxy.certificate_key) {
        match std::fs::read(pem) {
            Err(error) if error.kind() != ErrorKind::NotFound => bail!("read {pem:?}: {error}"),
            _ => {}
        }
    }
    fit_open_files(haproxy)?;
    find_haproxy()?;
    Ok(config)
}

/// Lowers the number of connections so that each has a file for its node, too.
fn fit_open_files(haproxy: &mut HaproxyConfig) -> Result<()> {
    let open_files = raise_open_files_limit().context("raise the limit on open files")?;
    let connections_max =
        open_files.saturating_sub(PROXY_RESERVED_FILES) / u64::from(2 * haproxy.hops());
    ensure!(connections_max > 0, "{open_files} open files are too few: allow 1024 or more");
    if connections_max < u64::from(haproxy.connections_max) {
        tracing::warn!(open_files, connections_max, "proxy.connections_limited");
        haproxy.connections_max = u32::try_from(connections_max)?;
    }
    Ok(())
}

/// Serves until `shutdown`, or until HAProxy ends.
pub(crate) async fn run(file: &Path, region: &str, shutdown: CancellationToken) -> Result<()> {
    let mut hangup = signal(SignalKind::hangup())?;
    let mut as_written = load(file, region)?;
    let mut names =
        ResolvedNames::look_up_for_proxy(&as_written, &ResolvedNames::default()).await?;
    let in_force = ArcSwap::new(with_addresses(&as_written, &names));
    let mut child = block_in_place(|| start(&in_force.load_full(), &shutdown))?;
    tracing::info!(region, port = as_written.haproxy.port, "proxy.started");

    let follow_changes = async {
        loop {
            if tokio::time::timeout(PROXY_LOOKUP_INTERVAL, hangup.recv()).await.is_ok() {
                match load_again(file, region, &as_written) {
                    Ok(config) => as_written = config,
                    Err(error) => {
                        tracing::error!(error = format!("{error:#}"), "edge.config_refused")
                    }
                }
            }
            let found = ResolvedNames::look_up_for_proxy(&as_written, &names).await;
            match found {
                Ok(found) => names = found,
                Err(error) => tracing::error!(%error, "edge.new_addresses_refused"),
            }
            in_force.store(with_addresses(&as_written, &names));
        }
    };
    let sync = HaproxySync::default();
    tokio::select! {
        // Ends between two rounds, so that no reload overlaps the stop.
        () = sync.follow(|| in_force.load_full(), shutdown.clone()) => {}
        () = follow_changes => {}
        status = child.wait() => {
            // A signal to the whole process group may reach HAProxy first.
            let stopping = tokio::time::timeout(Duration::from_millis(200), shutdown.cancelled());
            let status = status?;
            return stopping.await.map_err(|_| anyhow!("HAProxy ended ({status})"));
        }
    }
    stop(child).await
}

/// Reads the file for a running HAProxy, whose files cannot move.
fn load_again(file: &Path, region: &str, old: &ProxySettings) -> Result<ProxySettings> {
    let new = load(file, region)?;
    let paths = |config: &ProxySettings| {
        let HaproxyConfig { file, socket, master_socket, .. } = config.haproxy.clone();
        (config.state_folder.clone(), file, socket, master_socket)
    };
    ensure!(paths(old) == paths(&new), "another state folder, file or socket needs a restart");
    tracing::info!(path = %file.display(), "edge.config_reloaded");
    Ok(new)
}

fn with_addresses(as_written: &ProxySettings, names: &ResolvedNames) -> Arc<ProxySettings> {
    let mut config = as_written.clone();
    names.apply_to(&mut config.regions, &mut config.haproxy);
    Arc::new(config)
}

/// Writes HAProxy's files, starts it, and blocks until it answers.
fn start(config: &ProxySettings, shutdown: &CancellationToken) -> Result<Child> {
    let HaproxyConfig {
        file: Some(file), socket: Some(socket), master_socket: Some(master), ..
    } = &config.haproxy
    else {
        bail!("HAProxy's file and sockets are not set");
    };
    let folder = &config.state_folder;
    std::fs::create_dir_all(folder).with_context(|| format!("create state_folder {folder:?}"))?;
    for socket in [master, socket] {
        ensure!(UnixStream::connect(socket).is_err(), "another HAProxy uses {socket:?}: stop it");
        // The socket of an earlier run would be taken for a running HAProxy.
        let _ = std::fs::remove_file(socket);
    }
    if let Err(error) = certificate::update_copy(config) {
        tracing::warn!(%error, "proxy.waiting_for_certificate");
    }
    update_file(config, IdleTimeout::Long)?;

    let mut command = Command::new(find_haproxy()?);
    command.args(["-W", "-db", "-S"]).arg(format!("{},mode,600", master.display()));
    let mut child =
        command.arg("-f").arg(file).stdin(Stdio::null()).spawn().context("start HAProxy")?;
    while servers(socket).is_err() && !shutdown.is_cancelled() {
        if let Some(status) = child.try_wait()? {
            bail!("HAProxy did not start ({status}); its messages above name the reason");
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    Ok(child)
}

/// Lets HAProxy complete the requests under way, and ends those that take too long.
async fn stop(mut child: Child) -> Result<()> {
    let Some(id) = child.id() else { return Ok(()) };
    let pid = Pid::from_raw(i32::try_from(id)?);
    let started = Instant::now();
    // HAProxy's master ignores signals for a moment after its start and after each reload.
    loop {
        let is_late = started.elapsed() > PROXY_STOP_TIMEOUT;
        kill(pid, if is_late { Signal::SIGTERM } else { Signal::SIGUSR1 })?;
        if let Ok(ended) = tokio::time::timeout(Duration::from_secs(1), child.wait()).await {
            return ended.map(drop).context("wait for HAProxy");
        }
    }
}
