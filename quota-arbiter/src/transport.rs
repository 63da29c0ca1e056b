//! Sends raft messages to other arbiters.
//!
//! Each arbiter has a bounded queue and a task of its own, so that a slow one does not delay
//! others. Snapshots have a separate task, so that they do not delay heartbeats, and at most one
//! waits for each arbiter: the whole state may take a minute on a slow link. Messages may be lost;
//! raft sends them again.

use std::{
    collections::{BTreeMap, VecDeque},
    sync::{Arc, OnceLock},
    time::Duration,
};

use arbiter_raft::raft::Message;
use arbiter_state::log_entry::{self, MemberAddress};
use common::reloaded::Reloaded;
use parking_lot::Mutex;
use prost::Message as _;
use tokio::{runtime, sync::Notify, task::JoinHandle};

use crate::{
    limits::{
        PEER_BATCH_MAX_BYTES, PEER_BYTES_PER_MS, PEER_QUEUE_MAX, PEER_RETRY_PAUSE,
        PEER_SNAPSHOT_TIMEOUT, PEER_TIMEOUT,
    },
    node::{MessageSender, NodeHandle},
    tls::TlsIdentity,
};

/// Header with the [`DiskId`] of the sender.
pub const FROM_DISK: &str = "x-boxoffice-from-disk";
/// Header with the [`DiskId`] of the receiver, if the sender knows one.
pub(crate) const TO_DISK: &str = "x-boxoffice-to-disk";
/// Header with the latest version of log entries that the sender reads. Absent before version 3.
pub(crate) const LOG_VERSION: &str = "x-boxoffice-log-version";

/// Contents of a queue.
#[derive(Clone, Copy, PartialEq, Eq)]
enum QueueKind {
    Messages,
    Snapshots,
}

impl QueueKind {
    fn length_max(self) -> usize {
        match self {
            Self::Messages => PEER_QUEUE_MAX,
            Self::Snapshots => 1,
        }
    }

    fn timeout(self) -> Duration {
        match self {
            Self::Messages => PEER_TIMEOUT,
            Self::Snapshots => PEER_SNAPSHOT_TIMEOUT,
        }
    }
}

/// The transport of one arbiter.
pub struct PeerTransport {
    id: u64,
    certificates: Reloaded<TlsIdentity>,
    runtime: runtime::Handle,
    /// Set once the node has started, which needs the transport first.
    node: Arc<OnceLock<NodeHandle>>,
    peers: BTreeMap<u64, PeerQueues>,
}

struct PeerQueues {
    base_url: String,
    messages: Arc<MessageQueue>,
    snapshots: Arc<MessageQueue>,
    tasks: [JoinHandle<()>; 2],
}

impl Drop for PeerQueues {
    fn drop(&mut self) {
        self.tasks.iter().for_each(JoinHandle::abort);
    }
}

struct MessageQueue {
    kind: QueueKind,
    messages: Mutex<VecDeque<Message>>,
    filled: Notify,
}

impl MessageQueue {
    fn new(kind: QueueKind) -> Self {
        Self { kind, messages: Mutex::default(), filled: Notify::new() }
    }

    /// Adds a message. Drops the oldest one if there are too many.
    fn push(&self, message: Message) {
        let mut messages = self.messages.lock();
        if messages.len() >= self.kind.length_max() {
            messages.pop_front();
            metrics::counter!("boxoffice_arbiter_raft_messages_dropped_total").increment(1);
        }
        messages.push_back(message);
        drop(messages);
        self.filled.notify_one();
    }

    /// The next request's body: as many messages as fit, at least one.
    async fn next_batch(&self) -> Vec<u8> {
        loop {
            let batch = self.take_batch();
            if !batch.is_empty() {
                return batch;
            }
            self.filled.notified().await;
        }
    }

    fn take_batch(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        let mut messages = self.messages.lock();
        while let Some(message) = messages.front() {
            let full = bytes.len() + message.encoded_len() > PEER_BATCH_MAX_BYTES;
            if full && !bytes.is_empty() {
                break;
            }
            // Encoding into memory cannot fail.
            if message.encode_length_delimited(&mut bytes).is_err() {
                tracing::error!("raft.message_not_encoded");
            }
            messages.pop_front();
        }
        bytes
    }
}

impl PeerTransport {
    /// A transport without members. The caller must set the node once it has started.
    pub fn new(
        id: u64,
        certificates: Reloaded<TlsIdentity>,
        runtime: runtime::Handle,
    ) -> (Self, Arc<OnceLock<NodeHandle>>) {
        let node = Arc::default();
        let transport =
            Self { id, certificates, runtime, node: Arc::clone(&node), peers: BTreeMap::new() };
        (transport, node)
    }

    fn connect(&self, id: u64, base_url: &str) -> PeerQueues {
        let start = |kind| {
            let queue = Arc::new(MessageQueue::new(kind));
            let sender = QueueSender {
                id,
                url: format!("{base_url}/raft"),
                queue: queue.clone(),
                certificates: self.certificates.clone(),
                node: self.node.clone(),
            };
            (queue, self.runtime.spawn(sender.run()))
        };
        let (messages, message_task) = start(QueueKind::Messages);
        let (snapshots, snapshot_task) = start(QueueKind::Snapshots);
        let tasks = [message_task, snapshot_task];
        PeerQueues { base_url: base_url.to_owned(), messages, snapshots, tasks }
    }
}

impl MessageSender for PeerTransport {
    fn send(&mut self, messages: Vec<Message>) {
        for message in messages {
            let Some(peer) = self.peers.get(&message.to) else { continue };
            let is_snapshot = message.get_msg_type() == raft::eraftpb::MessageType::MsgSnapshot;
            if is_snapshot { &peer.snapshots } else { &peer.messages }.push(message);
        }
    }

    fn set_members(&mut self, members: &[(u64, MemberAddress)]) {
        self.peers.retain(|id, peer| {
            members.iter().any(|(member, to)| member == id && to.peer_url == peer.base_url)
        });
        for (id, to) in members {
            if *id != self.id && !self.peers.contains_key(id) {
                let peer = self.connect(*id, &to.peer_url);
                self.peers.insert(*id, peer);
                // A snapshot to the previous address gets no other report.
                if let Some(node) = self.node.get() {
                    node.report_snapshot(*id, false);
                }
            }
        }
    }
}

/// Sends the messages of one queue.
struct QueueSender {
    id: u64,
    url: String,
    queue: Arc<MessageQueue>,
    certificates: Reloaded<TlsIdentity>,
    node: Arc<OnceLock<NodeHandle>>,
}

impl QueueSender {
    async fn run(self) {
        let mut reachable = true;
        loop {
            let batch = self.queue.next_batch().await;
            let result = self.send(batch).await;
            match &result {
                Ok(()) if !reachable => {
                    tracing::info!(peer = self.id, "transport.peer_reachable");
                }
                Err(error) if reachable => {
                    let url = &self.url;
                    tracing::warn!(peer = self.id, url, error, "transport.peer_unreachable");
                }
                _ => {}
            }
            reachable = result.is_ok();
            if let Some(node) = self.node.get() {
                self.report(node, reachable).await;
            }
            if !reachable {
                tokio::time::sleep(PEER_RETRY_PAUSE).await;
            }
        }
    }

    async fn report(&self, node: &NodeHandle, arrived: bool) {
        match self.queue.kind {
            QueueKind::Messages if arrived => {}
            QueueKind::Messages => node.report_unreachable(self.id),
            QueueKind::Snapshots => {
                while !node.report_snapshot(self.id, arrived) {
                    tokio::time::sleep(PEER_RETRY_PAUSE).await;
                }
            }
        }
    }

    async fn send(&self, batch: Vec<u8>) -> Result<(), String> {
        let node = self.node.get().ok_or("this arbiter is starting")?.status();
        let client = &self.certificates.load_full().client;
        let for_size = Duration::from_millis(batch.len() as u64 / PEER_BYTES_PER_MS);
        let request =
            client.post(&self.url).timeout(self.queue.kind.timeout() + for_size).body(batch);
        let request = request.header(LOG_VERSION, log_entry::VERSION);
        let mut request = request.header(FROM_DISK, node.disk.to_string());
        if let Some(disk) = node.member_disks.get(&self.id) {
            request = request.header(TO_DISK, disk.to_string());
        }
        match request.send().await {
            Ok(response) if response.status().is_success() => Ok(()),
            Ok(response) => Err(format!("it answered {}", response.status())),
            Err(error) => Err(format!("{:#}", anyhow::Error::from(error))),
        }
    }
}
