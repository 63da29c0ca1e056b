//! A wrapper around raft-rs that enforces the order *persist, send, apply*.
//!
//! Messages, ticks and proposals go in. [`RaftDriver::ready`] returns what must be persisted, and
//! [`RaftDriver::persisted`] what may be sent and what was applied after that. Between these two
//! calls no other method may be called.

use std::collections::BTreeMap;

use prost::Message as _;
use raft::{
    Config, ReadOnlyOption, SnapshotStatus, StateRole,
    eraftpb::{
        ConfChangeV2, ConfState, Entry, EntryType, Message, MessageType, Snapshot, SnapshotMetadata,
    },
    raw_node::{RawNode, Ready},
};
use thiserror::Error;

use super::{StateMachine, log_mirror::LogMirror, logger::logger, membership::sorted};
use crate::{
    limits::{
        LOG_SIZE_MAX_BYTES, LOG_TRAIL_ENTRIES, RAFT_INFLIGHT_MAX, RAFT_MESSAGE_SIZE_MAX_BYTES,
        RAFT_UNCOMMITTED_SIZE_MAX_BYTES,
    },
    store::{StoredRaftState, WriteBatch},
};

/// Settings of a raft node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RaftSettings {
    /// The node's raft id.
    pub id: u64,
    /// Ticks without a leader after which the node calls an election.
    pub election_ticks: usize,
    /// Ticks between two heartbeats of the leader.
    pub heartbeat_ticks: usize,
    /// A fixed election timeout for repeatable simulations. By default raft-rs draws a random one.
    pub election_ticks_exact: Option<usize>,
    /// Log size in bytes that triggers a snapshot.
    pub log_size_max_bytes: u64,
    /// Log entries kept behind a snapshot.
    pub log_trail_entries: u64,
}

impl RaftSettings {
    /// The default settings of a node.
    pub fn new(id: u64) -> Self {
        Self {
            id,
            election_ticks: 10,
            // Heartbeats are most of an idle arbiter's work. Three fit into an election timeout.
            heartbeat_ticks: 3,
            election_ticks_exact: None,
            log_size_max_bytes: LOG_SIZE_MAX_BYTES,
            log_trail_entries: LOG_TRAIL_ENTRIES,
        }
    }
}

/// Id of a proposal or a linearizable read. Must be unique.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ProposalId(pub u128);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LogPosition {
    /// Raft term.
    pub term: u64,
    pub index: u64,
}

/// The outcome of a proposal of this node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProposalOutcome {
    /// The entry was committed and applied.
    Committed {
        id: ProposalId,
        /// The entry's position.
        at: LogPosition,
    },
    /// Another entry was committed at its position. It will never be applied.
    Displaced(ProposalId),
    /// A snapshot replaced its position, so this node cannot know.
    Unknown(ProposalId),
}

/// A committed log entry.
#[derive(Clone, Debug, PartialEq)]
pub enum CommittedEntry<A> {
    /// A command was applied.
    Applied {
        at: LogPosition,
        /// The state machine's result.
        applied: A,
    },
    /// The members changed.
    Members { at: LogPosition, members: ConfState },
    /// A snapshot of the leader replaced the state.
    Installed {
        /// The last entry in the snapshot.
        at: LogPosition,
    },
}

/// The consequences of a persisted batch.
#[derive(Debug)]
pub struct DriverOutput<A> {
    /// Messages to send.
    pub messages: Vec<Message>,
    /// Committed entries, in order.
    pub committed: Vec<CommittedEntry<A>>,
    /// Outcomes of this node's proposals.
    pub acknowledged: Vec<ProposalOutcome>,
    /// Linearizable reads that may run on the present state.
    pub reads: Vec<ProposalId>,
}

/// Data to persist.
#[derive(Debug)]
pub struct PersistRequest {
    /// Must be persisted as a whole.
    pub batch: WriteBatch,
    /// Messages that may be sent before the batch is persisted: a leader's new entries.
    pub messages: Vec<Message>,
}

/// Why a proposal was refused.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum ProposalRefused {
    /// Another node leads; 0 if none is known.
    #[error("this node does not lead; {0} does (0: nobody known)")]
    NotLeader(u64),
    /// Too many entries wait for a majority, or leadership is being handed over.
    #[error("too much is under way, or leadership is being handed over")]
    Busy,
}

/// Why the node must stop.
#[derive(Debug, Error)]
pub enum DriverFailure {
    /// A log entry or a snapshot cannot be read.
    #[error("{0}")]
    NotUnderstood(#[source] Box<dyn std::error::Error + Send + Sync>),
    /// raft-rs reports an impossible state.
    #[error("raft: {0}")]
    Raft(#[from] raft::Error),
}

struct UnfinishedPersist {
    ready: Option<Ready>,
    batch: WriteBatch,
    committed: Vec<Entry>,
    messages: Vec<Message>,
}

/// A raft node with its state machine.
pub struct RaftDriver<M: StateMachine> {
    pub(super) raw: RawNode<LogMirror>,
    machine: M,
    pub(super) settings: RaftSettings,
    pub(super) applied: LogPosition,
    pending: Option<UnfinishedPersist>,
    /// Committed entries that wait until the commit itself is persisted: see
    /// [`RaftDriver::persisted`].
    deferred: Vec<Entry>,
    proposals: BTreeMap<u64, (u64, ProposalId)>,
    reads: Vec<(u64, ProposalId)>,
    /// Ticks since the start.
    ticks: u64,
    /// The tick at which each other node sent its last message.
    last_messages: BTreeMap<u64, u64>,
}

impl<M: StateMachine> RaftDriver<M> {
    /// A node that continues from its stored state. `machine` must be empty; it receives the stored
    /// snapshot.
    ///
    /// # Errors
    /// If the snapshot cannot be read, or the stored state contradicts itself.
    pub fn new(
        settings: RaftSettings,
        stored: StoredRaftState,
        mut machine: M,
    ) -> Result<Self, DriverFailure> {
        let metadata = stored.snapshot.get_metadata();
        let applied = LogPosition { term: metadata.term, index: metadata.index };
        if applied.index > 0 {
            machine
                .restore(&stored.snapshot.data)
                .map_err(|error| DriverFailure::NotUnderstood(Box::new(error)))?;
        }
        assert!(
            applied.index <= stored.hard_state.commit,
            "applied {} of {} committed: the store lost a commit that a snapshot was made from",
            applied.index,
            stored.hard_state.commit
        );
        let (low, high) = match settings.election_ticks_exact {
            Some(exact) => (exact, exact + 1),
            None => (settings.election_ticks, 2 * settings.election_ticks),
        };
        let config = Config {
            id: settings.id,
            election_tick: settings.election_ticks,
            heartbeat_tick: settings.heartbeat_ticks,
            min_election_tick: low,
            max_election_tick: high,
            applied: applied.index,
            max_size_per_msg: RAFT_MESSAGE_SIZE_MAX_BYTES,
            max_inflight_msgs: RAFT_INFLIGHT_MAX,
            max_uncommitted_size: RAFT_UNCOMMITTED_SIZE_MAX_BYTES,
            check_quorum: true,
            pre_vote: true,
            read_only_option: ReadOnlyOption::Safe,
            ..Config::default()
        };
        let raw = RawNode::new(&config, LogMirror::new(stored), &logger())?;
        Ok(Self {
            raw,
            machine,
            settings,
            applied,
            pending: None,
            deferred: Vec::new(),
            proposals: BTreeMap::new(),
            reads: Vec::new(),
            ticks: 0,
            last_messages: BTreeMap::new(),
        })
    }

    /// The node's raft id.
    pub fn id(&self) -> u64 {
        self.settings.id
    }

    /// The replicated state.
    pub fn machine(&self) -> &M {
        &self.machine
    }

    /// Position of the last entry applied.
    pub fn applied(&self) -> LogPosition {
        self.applied
    }

    /// The node's raft term.
    pub fn term(&self) -> u64 {
        self.raw.raft.term
    }

    /// Whether this node leads. Another leader may have been elected without its knowledge.
    pub fn leads(&self) -> bool {
        self.raw.raft.state == StateRole::Leader
    }

    /// The leader's raft id as far as this node knows; 0 if it knows none.
    pub fn leader(&self) -> u64 {
        self.raw.raft.leader_id
    }

    /// The members, as of the last entry applied.
    pub fn members(&self) -> ConfState {
        sorted(self.raw.raft.prs().conf().to_conf_state())
    }

    /// The last entry that another node is known to have, if this node leads.
    pub fn matched(&self, id: u64) -> Option<u64> {
        self.raw.raft.prs().get(id).filter(|_| self.leads()).map(|progress| progress.matched)
    }

    pub(super) fn idle(&self) {
        assert!(self.pending.is_none(), "nothing may be called between ready and persisted");
    }

    /// Handles a message from another node. Invalid ones (unknown sender, old term) are dropped.
    pub fn step(&mut self, message: Message) {
        self.idle();
        // Proposals are not forwarded: the client is redirected to the leader instead.
        if message.get_msg_type() == MessageType::MsgPropose {
            return;
        }
        self.last_messages.insert(message.from, self.ticks);
        if let Err(error) = self.raw.step(message) {
            tracing::debug!(%error, "raft.message_dropped");
        }
    }

    /// Advances raft's clock by one tick.
    pub fn tick(&mut self) {
        self.idle();
        if common::fail_points::is_switched_off("raft.elections")
            && self.raw.raft.state == StateRole::Follower
            && self.raw.raft.leader_id != 0
        {
            // The follower still votes, but its own timeout never ends.
            let raft = &mut self.raw.raft;
            raft.election_elapsed = self.settings.election_ticks.min(raft.election_elapsed + 1);
        } else {
            self.raw.tick();
        }
        self.ticks += 1;
    }

    /// Whether this node received a message from another one within two election timeouts.
    pub(super) fn is_active(&self, id: u64) -> bool {
        let limit = 2 * self.settings.election_ticks as u64;
        id == self.settings.id
            || self.last_messages.get(&id).is_some_and(|at| self.ticks - at <= limit)
    }

    /// Proposes an entry. Its outcome is reported under the id.
    ///
    /// # Errors
    /// If the entry was not proposed.
    pub fn propose(
        &mut self,
        id: ProposalId,
        data: Vec<u8>,
    ) -> Result<LogPosition, ProposalRefused> {
        self.idle();
        if !self.leads() {
            return Err(ProposalRefused::NotLeader(self.leader()));
        }
        self.raw.propose(id.0.to_be_bytes().to_vec(), data).map_err(|_| ProposalRefused::Busy)?;
        Ok(self.note_proposal(id))
    }

    pub(super) fn note_proposal(&mut self, id: ProposalId) -> LogPosition {
        let at =
            LogPosition { term: self.raw.raft.term, index: self.raw.raft.raft_log.last_index() };
        self.proposals.insert(at.index, (at.term, id));
        at
    }

    /// Requests a linearizable read. The state may be read once [`DriverOutput::reads`] contains
    /// the id. Raft may drop the request without notice; repeat it under another id then.
    pub fn read(&mut self, id: ProposalId) {
        self.idle();
        self.raw.read_index(id.0.to_be_bytes().to_vec());
    }

    /// Reports that a node could not be reached. A leader sends it less until it answers.
    pub fn unreachable(&mut self, id: u64) {
        self.idle();
        self.raw.report_unreachable(id);
    }

    /// Reports whether a snapshot reached a node. A leader sends the node nothing else until then,
    /// so every snapshot message needs a report.
    pub fn snapshot_sent(&mut self, id: u64, arrived: bool) {
        self.idle();
        let status = if arrived { SnapshotStatus::Finish } else { SnapshotStatus::Failure };
        self.raw.report_snapshot(id, status);
    }

    /// Returns data to persist, if there is any. Call [`RaftDriver::persisted`] afterwards.
    pub fn ready(&mut self) -> Option<PersistRequest> {
        self.idle();
        let compact = self.compaction();
        if !self.raw.has_ready() && self.deferred.is_empty() && compact.is_none() {
            return None;
        }
        let mut batch = WriteBatch {
            hard_state: self.raw.store().hard_state.clone(),
            compact,
            ..WriteBatch::default()
        };
        let mut pending = UnfinishedPersist {
            ready: None,
            batch: WriteBatch::default(),
            committed: Vec::new(),
            messages: Vec::new(),
        };
        let mut messages = Vec::new();
        batch.sync = !self.deferred.is_empty() || batch.compact.is_some();
        if self.raw.has_ready() {
            let mut ready = self.raw.ready();
            messages = ready.take_messages();
            pending.messages = ready.take_persisted_messages();
            pending.committed = ready.take_committed_entries();
            batch.entries = ready.take_entries();
            if let Some(hard_state) = ready.hs() {
                batch.hard_state = hard_state.clone();
            }
            if ready.snapshot().get_metadata().index > 0 {
                batch.install = Some(ready.snapshot().clone());
                // The new snapshot replaces the entries that were to be compacted.
                batch.compact = None;
            }
            batch.sync |= ready.must_sync()
                || batch.install.is_some()
                || pending.committed.iter().any(changes_members);
            pending.ready = Some(ready);
        }
        pending.batch = batch.clone();
        self.pending = Some(pending);
        Some(PersistRequest { batch, messages })
    }

    /// Applies the committed entries and returns the messages to send, once the batch of the last
    /// [`RaftDriver::ready`] is persisted.
    ///
    /// A change of members is applied only once its commit is persisted as well. After a crash, a
    /// node that had lost the commit would count votes of former members. Other entries may be
    /// applied again after a crash.
    ///
    /// # Errors
    /// If the node must stop.
    ///
    /// # Panics
    /// Without a preceding [`RaftDriver::ready`], and if raft's state contradicts itself.
    pub fn persisted(&mut self) -> Result<DriverOutput<M::Applied>, DriverFailure> {
        let Some(UnfinishedPersist { ready, batch, committed, messages }) = self.pending.take()
        else {
            panic!("no batch is under way");
        };
        let mut output = DriverOutput {
            messages,
            committed: Vec::new(),
            acknowledged: Vec::new(),
            reads: Vec::new(),
        };
        let WriteBatch { entries, hard_state, install, compact, .. } = batch;
        if let Some(snapshot) = install {
            self.install(&snapshot, &mut output)?;
            self.raw.mut_store().install(snapshot);
        }
        let mirror = self.raw.mut_store();
        mirror.append(&entries);
        mirror.hard_state = hard_state;
        if let Some((snapshot, keep_from)) = compact {
            mirror.compact(snapshot, keep_from);
        }
        let deferred = std::mem::take(&mut self.deferred);
        self.apply(deferred, &mut output)?;
        self.apply(committed, &mut output)?;
        if let Some(mut ready) = ready {
            let reads = ready.take_read_states();
            let mut light = self.raw.advance(ready);
            if let Some(commit) = light.commit_index() {
                self.raw.mut_store().hard_state.commit = commit;
            }
            output.messages.append(&mut light.take_messages());
            let committed = light.take_committed_entries();
            if committed.iter().any(changes_members) {
                self.deferred = committed;
            } else {
                self.apply(committed, &mut output)?;
            }
            for read in reads {
                if let Ok(context) = <[u8; 16]>::try_from(read.request_ctx.as_slice()) {
                    self.reads.push((read.index, ProposalId(u128::from_be_bytes(context))));
                }
            }
        }
        self.raw.advance_apply_to(self.applied.index);
        let applied = self.applied.index;
        output.reads.extend(self.reads.extract_if(.., |read| read.0 <= applied).map(|read| read.1));
        Ok(output)
    }

    fn install(
        &mut self,
        snapshot: &Snapshot,
        output: &mut DriverOutput<M::Applied>,
    ) -> Result<(), DriverFailure> {
        let metadata = snapshot.get_metadata();
        self.machine
            .restore(&snapshot.data)
            .map_err(|error| DriverFailure::NotUnderstood(Box::new(error)))?;
        self.applied = LogPosition { term: metadata.term, index: metadata.index };
        self.deferred.retain(|entry| entry.index > metadata.index);
        let later = self.proposals.split_off(&(metadata.index + 1));
        let skipped = std::mem::replace(&mut self.proposals, later);
        output
            .acknowledged
            .extend(skipped.into_values().map(|(_, id)| ProposalOutcome::Unknown(id)));
        output.committed.push(CommittedEntry::Installed { at: self.applied });
        Ok(())
    }

    fn apply(
        &mut self,
        entries: Vec<Entry>,
        output: &mut DriverOutput<M::Applied>,
    ) -> Result<(), DriverFailure> {
        for entry in entries {
            assert!(
                entry.index == self.applied.index + 1
                    && entry.index <= self.raw.raft.raft_log.committed,
                "entry {} after {}: applied and committed have come apart",
                entry.index,
                self.applied.index
            );
            let at = LogPosition { term: entry.term, index: entry.index };
            match entry.get_entry_type() {
                EntryType::EntryNormal if entry.data.is_empty() => {}
                EntryType::EntryNormal => {
                    let applied = self
                        .machine
                        .apply(&entry.data)
                        .map_err(|error| DriverFailure::NotUnderstood(Box::new(error)))?;
                    output.committed.push(CommittedEntry::Applied { at, applied });
                }
                EntryType::EntryConfChange | EntryType::EntryConfChangeV2 => {
                    let change = ConfChangeV2::decode(entry.data.as_slice())
                        .map_err(|error| DriverFailure::NotUnderstood(Box::new(error)))?;
                    let members = sorted(self.raw.apply_conf_change(&change)?);
                    // The change may remove this node while it leads. raft-rs would continue to
                    // lead and panic at the next acknowledgement.
                    if self.leads() && !members.voters.contains(&self.settings.id) {
                        let term = self.raw.raft.term;
                        self.raw.raft.become_follower(term, raft::INVALID_ID);
                    }
                    output.committed.push(CommittedEntry::Members { at, members });
                }
            }
            self.applied = at;
            self.acknowledge(at, &entry.context, output);
        }
        Ok(())
    }

    /// A committed entry is this node's proposal only if term, index and id are the same.
    fn acknowledge(
        &mut self,
        at: LogPosition,
        context: &[u8],
        output: &mut DriverOutput<M::Applied>,
    ) {
        let Some((term, id)) = self.proposals.remove(&at.index) else { return };
        let same = term == at.term && context == id.0.to_be_bytes();
        output.acknowledged.push(if same {
            ProposalOutcome::Committed { id, at }
        } else {
            ProposalOutcome::Displaced(id)
        });
    }

    /// A new snapshot, if the log has grown too large or a follower needs one.
    fn compaction(&self) -> Option<(Snapshot, u64)> {
        let mirror = self.raw.store();
        let wanted = mirror.snapshot_wanted.take();
        let at = self.applied;
        let due = wanted || mirror.size_bytes > self.settings.log_size_max_bytes;
        if !due || at.index <= mirror.snapshot.get_metadata().index {
            return None;
        }
        let metadata =
            SnapshotMetadata { conf_state: Some(self.members()), index: at.index, term: at.term };
        let snapshot = Snapshot { data: self.machine.snapshot(), metadata: Some(metadata) };
        let by_count = at.index.saturating_sub(self.settings.log_trail_entries) + 1;
        // If the trail itself were too large, the next snapshot would be due at once.
        let by_size = mirror.first_index_within(self.settings.log_size_max_bytes / 4);
        let keep_from = by_count.max(by_size).min(at.index + 1);
        Some((snapshot, keep_from))
    }
}

fn changes_members(entry: &Entry) -> bool {
    entry.get_entry_type() != EntryType::EntryNormal
}
