//! Keeps the HAProxy on this machine in step: its file with the configuration and the
//! certificate, its servers' modes with the nodes.
//!
//! One task compares the desired with the actual state in every round, so a restarted HAProxy is
//! corrected, too. Drains that the edge itself made are remembered on disk, and only those are
//! ended again: a server that an operator drained or put into maintenance stays so. A file that
//! `haproxy -c` refuses never replaces a good one.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use reqwest::Client;
use serde::Deserialize;
use tokio_util::sync::CancellationToken;

use super::idle_timeout::IdleTimeout;
use super::socket::used_connections_percent;
use super::{
    HaproxyError, HaproxyServer, ServerMode, certificate, check_with_haproxy, io_error, reload,
    restricted_servers, servers, set_server_mode,
};
use crate::config::EdgeSettings;
use crate::config::proxy::ProxySettings;
use crate::regions::{DrainFileError, Drains, RegionTableError, http_client, read_bounded};

/// File in the state folder with the servers that the edge has drained.
const OWN_DRAINS_FILE: &str = "haproxy-drained.json";

/// Body of a node's `GET /readyz` when it is not ready.
#[derive(Deserialize)]
struct NodeReadiness {
    #[serde(default)]
    missing: Vec<String>,
}

/// Keeps HAProxy in step; see the module's documentation.
#[derive(Debug, Default)]
pub struct HaproxySync {
    last_error: Mutex<Option<String>>,
}

/// Why a round failed.
#[derive(Debug, thiserror::Error)]
enum HaproxySyncError {
    #[error(transparent)]
    Haproxy(#[from] HaproxyError),
    #[error(transparent)]
    Client(#[from] RegionTableError),
    #[error(transparent)]
    Drains(#[from] DrainFileError),
    #[error("{0}")]
    Task(#[from] tokio::task::JoinError),
}

impl HaproxySync {
    /// Error of the last round; `None` when HAProxy is in step or not configured.
    pub fn last_error(&self) -> Option<String> {
        self.last_error.lock().clone()
    }

    /// Runs until `stop`. `config` returns the configuration in force.
    pub async fn run(
        self: Arc<Self>,
        config: impl Fn() -> Arc<EdgeSettings>,
        stop: CancellationToken,
    ) {
        self.follow(move || Arc::new(ProxySettings::of_edge(&config())), stop).await;
    }

    /// Like [`HaproxySync::run`], without the settings for DNS.
    pub(super) async fn follow(
        &self,
        config: impl Fn() -> Arc<ProxySettings>,
        stop: CancellationToken,
    ) {
        let (mut own_drains, mut idle) = (None, IdleTimeout::Long);
        loop {
            let current = config();
            idle = next_idle_timeout(&current, idle).await.unwrap_or(idle);
            let round = sync_round(&current, idle, &mut own_drains).await;
            let error = round.err().map(|error| error.to_string());
            let previous = std::mem::replace(&mut *self.last_error.lock(), error.clone());
            match error {
                Some(error) if previous.as_ref() != Some(&error) => {
                    tracing::error!(error, "haproxy.sync_failed");
                }
                None if previous.is_some() => tracing::info!("haproxy.sync_recovered"),
                _ => {}
            }
            tokio::select! {
                () = stop.cancelled() => return,
                () = tokio::time::sleep(current.health.interval()) => {}
            }
        }
    }
}

/// `None` unless this process writes the file of a running HAProxy.
async fn next_idle_timeout(config: &ProxySettings, idle: IdleTimeout) -> Option<IdleTimeout> {
    config.own_region().and(config.haproxy.file.as_ref())?;
    let socket = config.haproxy.socket.clone()?;
    let reading = tokio::task::spawn_blocking(move || used_connections_percent(&socket));
    let used_percent = reading.await.ok()??;

    let next = idle.after(used_percent, Instant::now());
    if next.seconds() != idle.seconds() {
        tracing::warn!(used_percent, seconds = next.seconds(), "haproxy.idle_timeout_changed");
    }
    Some(next)
}

/// Updates file and modes. A problem with the file does not keep nodes from being drained.
async fn sync_round(
    config: &Arc<ProxySettings>,
    idle: IdleTimeout,
    own_drains: &mut Option<Drains>,
) -> Result<(), HaproxySyncError> {
    let Some(region) = config.own_region() else { return Ok(()) };
    let (settings, nodes) = (config.clone(), region.nodes.clone());
    let file_updated = tokio::task::spawn_blocking(move || {
        // A bad certificate does not keep new nodes out of the file.
        let copied = certificate::update_copy(&settings);
        update_file(&settings, idle).and(copied)
    })
    .await?;
    let client = http_client(&config.health)?;
    let timeout = config.health.timeout();
    let requests = nodes
        .iter()
        .map(|node| (*node, tokio::spawn(desired_mode(client.clone(), timeout, *node))));
    let mut desired = Vec::new();
    for (node, request) in requests.collect::<Vec<_>>() {
        desired.push((node, request.await?));
    }
    keep_some_nodes(&mut desired);
    let Some(socket) = config.haproxy.socket.clone() else {
        return file_updated.map_err(HaproxySyncError::from);
    };
    let mut drains = match own_drains.take() {
        Some(drains) => drains,
        None => Drains::open_as(&config.state_folder, OWN_DRAINS_FILE)?,
    };
    let (drains, modes_updated) = tokio::task::spawn_blocking(move || {
        let updated = update_modes(&socket, &desired, &mut drains);
        (drains, updated)
    })
    .await?;
    *own_drains = Some(drains);
    file_updated?;
    modes_updated
}

/// `Drain` for a node that drains or stops. HAProxy's own checks judge a node that does not answer.
async fn desired_mode(client: Client, timeout: Duration, node: SocketAddr) -> ServerMode {
    let request = async {
        let answer = client.get(format!("http://{node}/readyz")).timeout(timeout);
        let answer = answer.send().await.ok()?;
        if answer.status().is_success() {
            return None;
        }
        serde_json::from_slice::<NodeReadiness>(&read_bounded(answer).await.ok()?).ok()
    };
    let leaves =
        |why: &String| why.starts_with("draining") || why.starts_with("the node is stopping");
    match request.await {
        Some(readiness) if readiness.missing.iter().any(leaves) => ServerMode::Drain,
        _ => ServerMode::Ready,
    }
}

/// If all nodes leave, they stay in HAProxy: they serve the buyers who already have a place, and
/// hand joins over to other regions.
fn keep_some_nodes(desired: &mut [(SocketAddr, ServerMode)]) {
    if desired.iter().all(|(_, mode)| *mode == ServerMode::Drain) {
        desired.iter_mut().for_each(|(_, mode)| *mode = ServerMode::Ready);
    }
}

/// Replaces HAProxy's file when the text has changed, and makes HAProxy reload it.
///
/// Between the two steps a file with the extension `unread` holds the servers' modes, which a
/// reload resets. While it exists, later rounds, also of a restarted edge, try the reload again.
pub(super) fn update_file(config: &ProxySettings, idle: IdleTimeout) -> Result<(), HaproxyError> {
    let Some(file) = &config.haproxy.file else { return Ok(()) };
    let Some(region) = config.own_region() else { return Ok(()) };
    let pem = certificate::served_file(config);
    let mut text = config.haproxy.text(region, &config.regions, pem.as_deref(), idle);
    text.extend(pem.as_deref().map(certificate::version_comment));

    // Without its sockets HAProxy is not running; it reads the file when it starts.
    let master = config.haproxy.master_socket.as_deref().filter(|master| master.exists());
    let lacks_pair = config.haproxy.certificate.is_some() && pem.is_none();
    let serves_tls = || std::fs::read_to_string(file).is_ok_and(|it| it.contains(" ssl crt "));
    if lacks_pair && master.is_some() && serves_tls() {
        // The new text would close the buyers' port. `update_copy` reports the reason.
        return Ok(());
    }

    let socket = config.haproxy.socket.as_deref().filter(|socket| socket.exists());
    let current_modes = || socket.map_or_else(|| Ok(Vec::new()), restricted_servers);
    let unread = file.with_extension("unread");
    let new = file.with_extension("new");
    if std::fs::read(file).map_or(true, |current| current != text.as_bytes()) {
        std::fs::write(&new, text).map_err(io_error(&new))?;
        check_with_haproxy(&new)?;
        if master.is_some() && !unread.exists() {
            let modes = serde_json::to_vec(&current_modes()?)
                .map_err(|error| io_error(&unread)(error.into()))?;
            std::fs::write(&unread, modes).map_err(io_error(&unread))?;
        }
        std::fs::rename(&new, file).map_err(io_error(file))?;
        tracing::info!(file = %file.display(), "haproxy.file_written");
    }
    if !unread.exists() {
        return Ok(());
    }
    if let Some(master) = master {
        let modes = std::fs::read(&unread).map_err(io_error(&unread))?;
        // An incomplete file comes from an edge that ended while writing it: HAProxy still has all
        // modes then.
        let modes = match serde_json::from_slice::<Vec<HaproxyServer>>(&modes) {
            Ok(modes) => modes,
            Err(_) => current_modes()?,
        };
        reload(master, socket, &modes)?;
    }
    std::fs::remove_file(&unread).map_err(io_error(&unread))
}

/// Drains the servers of nodes that leave, and ends drains that the edge made.
fn update_modes(
    socket: &Path,
    desired: &[(SocketAddr, ServerMode)],
    own_drains: &mut Drains,
) -> Result<(), HaproxySyncError> {
    for server in servers(socket)? {
        let Some((_, desired)) = desired.iter().find(|(node, _)| *node == server.node) else {
            continue;
        };
        let key = format!("{} {}", server.group, server.node);
        match drain_action(server.mode, *desired, own_drains.contains(&key)) {
            DrainAction::None => {}
            DrainAction::Forget => own_drains.set(&key, false)?,
            DrainAction::Drain => {
                // On disk first: a drain that is not recorded would never end.
                own_drains.set(&key, true)?;
                change_mode(socket, &server, ServerMode::Drain)?;
            }
            DrainAction::EndDrain => {
                change_mode(socket, &server, ServerMode::Ready)?;
                own_drains.set(&key, false)?;
            }
        }
    }
    Ok(())
}

fn change_mode(
    socket: &Path,
    server: &HaproxyServer,
    mode: ServerMode,
) -> Result<(), HaproxyError> {
    tracing::info!(group = server.group, node = %server.node, ?mode, "haproxy.server_mode_set");
    set_server_mode(socket, &server.group, &server.name, mode)
}

/// The change that one server's mode needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DrainAction {
    None,
    /// An operator has changed a server that the edge had drained: it is the operator's from now
    /// on.
    Forget,
    Drain,
    EndDrain,
}

fn drain_action(current: ServerMode, desired: ServerMode, is_own_drain: bool) -> DrainAction {
    match (current, desired, is_own_drain) {
        (ServerMode::Ready, ServerMode::Drain, _) => DrainAction::Drain,
        (ServerMode::Drain, ServerMode::Ready, true) => DrainAction::EndDrain,
        (ServerMode::Maintenance | ServerMode::Ready, _, true) => DrainAction::Forget,
        _ => DrainAction::None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_region_whose_nodes_all_drain_still_serves_its_buyers() {
        use ServerMode::{Drain, Ready};
        for (modes, expected) in [([Drain, Ready], [Drain, Ready]), ([Drain; 2], [Ready; 2])] {
            let nodes = ["127.0.0.1:1", "127.0.0.1:2"].map(|node| node.parse().unwrap());
            let mut desired: Vec<(SocketAddr, ServerMode)> = nodes.into_iter().zip(modes).collect();
            keep_some_nodes(&mut desired);
            assert_eq!(desired.iter().map(|(_, mode)| *mode).collect::<Vec<_>>(), expected);
        }
    }

    #[test]
    fn a_wrong_certificate_key_does_not_close_the_port_of_a_running_haproxy() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| folder.path().join(name);
        let keys = serde_json::json!({
            "state_folder": folder.path(),
            "region": [{ "name": "east", "addresses": ["127.0.0.1"], "nodes": ["127.0.0.1:1"] }],
            "haproxy": {
                "region": "east", "file": path("haproxy.cfg"), "master_socket": path("master"),
                "certificate": path("sale.pem"),
            },
        });
        let mut config: ProxySettings = serde_json::from_value(keys).unwrap();
        let served = config.haproxy.write(&config.regions[0], &config.regions).unwrap();
        std::fs::write(path("haproxy.cfg"), &served).unwrap();
        std::fs::write(path("master"), "").unwrap();

        config.haproxy.certificate_key = Some(path("missing.pem"));
        update_file(&config, IdleTimeout::Long).unwrap();
        assert_eq!(std::fs::read_to_string(path("haproxy.cfg")).unwrap(), served);
    }

    #[test]
    fn only_drains_of_the_edge_are_ended() {
        use ServerMode::{Drain, Maintenance, Ready};
        for (current, desired, is_own_drain, expected) in [
            (Ready, Drain, false, DrainAction::Drain),
            (Ready, Drain, true, DrainAction::Drain),
            (Drain, Ready, true, DrainAction::EndDrain),
            (Drain, Drain, true, DrainAction::None),
            (Ready, Ready, true, DrainAction::Forget),
            (Maintenance, Ready, true, DrainAction::Forget),
            (Drain, Ready, false, DrainAction::None),
            (Drain, Drain, false, DrainAction::None),
            (Maintenance, Ready, false, DrainAction::None),
            (Maintenance, Drain, false, DrainAction::None),
            (Ready, Ready, false, DrainAction::None),
        ] {
            let action = drain_action(current, desired, is_own_drain);
            assert_eq!(action, expected, "{current:?}, {desired:?}, own drain: {is_own_drain}");
        }
    }
}
