//! The interface of a log store, and the state in it.

use raft::eraftpb::{ConfState, Entry, HardState, Snapshot, SnapshotMetadata};
use thiserror::Error;

use super::DiskId;

/// The contents of a store.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StoredRaftState {
    /// Term, vote and commit.
    pub hard_state: HardState,
    /// The last snapshot. Its metadata contains the members.
    pub snapshot: Snapshot,
    /// Index and term of the entry before the first one kept.
    pub before: (u64, u64),
    /// The log.
    pub entries: Vec<Entry>,
}

/// Changes that must be persisted together.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct WriteBatch {
    /// Entries to append. They replace existing entries from the first one's index on.
    pub entries: Vec<Entry>,
    /// Term, vote and commit.
    pub hard_state: HardState,
    /// A snapshot of the leader that replaces the whole log.
    pub install: Option<Snapshot>,
    /// A snapshot of this node, and the first index to keep.
    pub compact: Option<(Snapshot, u64)>,
    /// Whether the batch must be on disk before anything follows from it. Otherwise it may wait for
    /// the next batch that must.
    pub sync: bool,
}

/// A store of raft state.
pub trait LogStore {
    /// The store's identity.
    ///
    /// # Errors
    /// [`LogStoreError`]
    fn disk_id(&self) -> Result<DiskId, LogStoreError>;

    /// Returns the contents; `None` if nothing was ever written.
    ///
    /// # Errors
    /// [`LogStoreError`]; its text tells the operator what to do.
    fn load(&mut self) -> Result<Option<StoredRaftState>, LogStoreError>;

    /// Writes a batch as a whole or not at all.
    ///
    /// # Errors
    /// [`LogStoreError`]. The process must end then, because the state on disk is unknown.
    fn persist(&mut self, batch: &WriteBatch) -> Result<(), LogStoreError>;
}

/// Why a store cannot be used.
#[derive(Debug, Error)]
pub enum LogStoreError {
    /// The disk failed.
    #[error(
        "the log could not be written or read: {0}. The arbiter stops and has lost nothing that \
         it acknowledged; make room or repair the disk, then start it again"
    )]
    Disk(#[source] Box<dyn std::error::Error + Send + Sync>),
    /// The data is damaged.
    #[error(
        "the log is damaged: {0}. It was not changed, because the missing part may have been \
         acknowledged. Remove this node from the cluster, wipe its folder and add it again under a \
         new id; if it is the only one left, restore the arbiters from a backup"
    )]
    Damaged(String),
    /// An earlier or a later release wrote the log.
    #[error(
        "the log has format version {found}, but this program reads version {supported}: another \
         release of the arbiter wrote it. Its entries were not changed. Keep the folder, {advice}",
        advice = super::legacy::format_advice(.found)
    )]
    OtherVersion {
        /// The version of the log.
        found: String,
        /// The version that this program reads and writes.
        supported: String,
    },
}

impl StoredRaftState {
    /// The state of every first member of a new cluster: a snapshot at index 1 that contains the
    /// members, so that all of them begin with the same ones.
    pub fn first(voters: Vec<u64>, state: Vec<u8>) -> Self {
        let metadata = SnapshotMetadata {
            conf_state: Some(ConfState { voters, ..ConfState::default() }),
            index: 1,
            term: 1,
        };
        Self {
            hard_state: HardState { term: 1, vote: 0, commit: 1 },
            snapshot: Snapshot { data: state, metadata: Some(metadata) },
            before: (1, 1),
            entries: Vec::new(),
        }
    }

    /// A batch that writes this state into an empty store.
    pub fn as_batch(&self) -> WriteBatch {
        WriteBatch {
            entries: self.entries.clone(),
            hard_state: self.hard_state.clone(),
            install: Some(self.snapshot.clone()),
            compact: None,
            sync: true,
        }
    }

    /// Applies a batch to this state.
    pub fn apply(&mut self, batch: &WriteBatch) {
        if let Some(snapshot) = &batch.install {
            self.before = (snapshot.get_metadata().index, snapshot.get_metadata().term);
            self.entries.clear();
            self.snapshot = snapshot.clone();
        }
        if let Some(first) = batch.entries.first() {
            self.entries.truncate((first.index - self.before.0 - 1) as usize);
            self.entries.extend_from_slice(&batch.entries);
        }
        if let Some((snapshot, keep_from)) = &batch.compact {
            self.snapshot = snapshot.clone();
            let drop =
                keep_from.saturating_sub(self.before.0 + 1).min(self.entries.len() as u64) as usize;
            if let Some(last) = self.entries.drain(..drop).next_back() {
                self.before = (last.index, last.term);
            }
        }
        self.hard_state = batch.hard_state.clone();
    }
}
