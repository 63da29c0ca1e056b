//! Starts an arbiter (store, node, transport, ports) and stops it again in order.

use std::{
    net::SocketAddr,
    path::PathBuf,
    sync::Arc,
    time::{Duration, Instant},
};

use anyhow::Context as _;
use arbiter_console::ConsoleSessions;
use arbiter_raft::{
    raft::StateMachine as _,
    store::{DiskStore, LogStore as _, StoredRaftState},
};
use arbiter_state::state::ReplicatedState;
use tokio::{net::TcpListener, task::JoinSet};
use tokio_util::sync::CancellationToken;

use crate::{
    channel_tokens::ChannelTokens,
    config::{Config, ConsoleConfig},
    console_port::ConsolePort,
    http::{ApiContext, ConsoleInbox},
    https_port::{ApiPort, serve},
    limits::{LEADERSHIP_TRANSFER_TIMEOUT, OPEN_FILES_MIN},
    node::{self, NodeHandle, RunningNode},
    operator_tokens::OperatorTokens,
    tls::TlsIdentity,
    transport::PeerTransport,
};

/// Runs an arbiter until `shutdown` fires or the node fails. `config` was read from `file`.
///
/// # Errors
/// If the arbiter cannot start or its node fails. The text tells the operator what to do.
pub async fn run(config: Config, file: PathBuf, shutdown: CancellationToken) -> anyhow::Result<()> {
    raise_open_files_limit();
    let operator_tokens = OperatorTokens::load(&config.operators)?;
    let channel_tokens = ChannelTokens::watch(file, operator_tokens.clone())?;
    let certificates = TlsIdentity::watch(config.tls.clone(), config.id)?;
    let peers = listen("peer_listen", config.peer_listen).await?;
    let operators = listen("operator_listen", config.operator_listen).await?;
    let console_listener = match &config.console {
        Some(console) => Some(listen("console.listen", console.listen).await?),
        None => None,
    };
    let (store, stored) = open_store(&config)?;
    let history = store.history();
    let (transport, transport_node) =
        PeerTransport::new(config.id, certificates.clone(), tokio::runtime::Handle::current());
    let RunningNode { handle, mut ended } =
        node::start(config.node(), Box::new(store), stored, Box::new(transport))?;
    // Cannot fail: the cell is set only here.
    drop(transport_node.set(handle.clone()));
    let context = Arc::new(ApiContext {
        node: handle.clone(),
        history,
        operator_tokens,
        channel_tokens,
        console_sessions: ConsoleSessions::default(),
        console: ConsoleInbox::default(),
        provider_calls_per_s: config.node().provider_calls_per_s,
        heartbeat_ms: config.node().policy.heartbeat_ms,
        certificates,
        console_origin: config.console.as_ref().map(ConsoleConfig::origin),
        console_certificate: config.console.as_ref().and_then(|it| it.certificate_file.clone()),
        data_dir: config.data_dir.clone(),
    });
    tokio::spawn(common::disks::watch(config.data_dir.clone()));

    let mut ports = JoinSet::new();
    for (listener, port) in [(peers, ApiPort::Peers), (operators, ApiPort::Operators)] {
        ports.spawn(serve(listener, port, context.clone(), shutdown.clone()));
    }
    if let Some((console, listener)) = config.console.clone().zip(console_listener) {
        let port = ConsolePort::new(console, context.clone())?;
        ports.spawn_blocking(port.prepare(listener, shutdown.clone())?);
    }
    let (peer_listen, operator_listen) = (config.peer_listen, config.operator_listen);
    tracing::info!(node = config.id, %peer_listen, %operator_listen, "arbiter.started");

    let failure = tokio::select! {
        ended = &mut ended => Some(ended),
        () = shutdown.cancelled() => None,
    };
    if failure.is_none() {
        hand_over_leadership(&handle).await;
    }
    shutdown.cancel();
    while let Some(port) = ports.join_next().await {
        port.context("the task of a port failed")?;
    }
    let result = match failure {
        Some(failure) => failure,
        None => {
            handle.stop().await;
            ended.await
        }
    };
    Ok(result.context("the node's thread has panicked")??)
}

/// Checks the files that the configuration names, as a start does.
///
/// # Errors
/// If a file cannot be used. The text names the configuration key.
pub fn check(config: &Config) -> anyhow::Result<()> {
    ChannelTokens::load(&config.channels, &OperatorTokens::load(&config.operators)?)?;
    TlsIdentity::read(&config.tls, config.id)?;
    Ok(())
}

async fn listen(key: &str, address: SocketAddr) -> anyhow::Result<TcpListener> {
    let listener = TcpListener::bind(address).await;
    listener.with_context(|| format!("configuration key `{key}`: cannot listen on {address}"))
}

fn raise_open_files_limit() {
    match common::open_files::raise_open_files_limit() {
        Ok(limit) if limit >= OPEN_FILES_MIN => {}
        // A flood of connections could then keep others out. The hard limit should be raised.
        Ok(limit) => {
            tracing::warn!(limit, recommended = OPEN_FILES_MIN, "arbiter.open_files_limit_low");
        }
        Err(error) => tracing::warn!(%error, "arbiter.open_files_limit_not_raised"),
    }
}

/// Hands leadership over before the node stops. That takes milliseconds, an election seconds.
async fn hand_over_leadership(node: &NodeHandle) {
    if !node.status().leads || !matches!(node.transfer(None).await, Ok(Some(_))) {
        return;
    }
    let deadline = Instant::now() + LEADERSHIP_TRANSFER_TIMEOUT;
    while node.status().leads && Instant::now() < deadline {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    tracing::info!(succeeded = !node.status().leads, "arbiter.leadership_handed_over");
}

fn open_store(config: &Config) -> anyhow::Result<(DiskStore, StoredRaftState)> {
    std::fs::create_dir_all(&config.data_dir)
        .with_context(|| format!("configuration key `data_dir`: {}", config.data_dir.display()))?;
    let store = DiskStore::open(&config.log_file())?;
    let mut store = store.with_history_size(config.history_size_max_bytes);
    let stored = match store.load()? {
        Some(stored) => stored,
        None if config.cluster.join => StoredRaftState::default(),
        None => {
            let state = ReplicatedState::default().snapshot();
            let stored = StoredRaftState::first(config.voters(), state);
            store.persist(&stored.as_batch())?;
            stored
        }
    };
    Ok((store, stored))
}
