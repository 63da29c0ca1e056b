//! Linearizable reads that wait until the node has applied everything committed before them.
//!
//! Raft may drop a read without notice, so each is requested again until it is answered or expires.

use std::time::{Duration, Instant};

use arbiter_common::view::ReadCallback;
use arbiter_raft::raft::ProposalId;

use super::NodeUnavailable;
use crate::limits::{READ_RETRY_MS, READ_WAIT_MAX_MS};

struct PendingRead {
    /// One for each attempt; an answer to any of them is valid.
    ids: Vec<ProposalId>,
    since: Instant,
    last_attempt: Instant,
    read: ReadCallback,
}

#[derive(Default)]
pub(super) struct PendingReads {
    pending: Vec<PendingRead>,
}

impl PendingReads {
    pub(super) fn add(&mut self, id: ProposalId, read: ReadCallback) {
        let now = Instant::now();
        self.pending.push(PendingRead { ids: vec![id], since: now, last_attempt: now, read });
    }

    /// Removes the reads that may run on the present state.
    pub(super) fn take_answered(&mut self, ids: &[ProposalId]) -> Vec<ReadCallback> {
        let is_answered = |read: &mut PendingRead| read.ids.iter().any(|id| ids.contains(id));
        self.pending.extract_if(.., is_answered).map(|pending| pending.read).collect()
    }

    /// Refuses the reads that have waited for too long. Returns how many others need a retry.
    pub(super) fn expire(&mut self, now: Instant) -> usize {
        let age_max = Duration::from_millis(READ_WAIT_MAX_MS);
        let is_old = |read: &mut PendingRead| now.duration_since(read.since) > age_max;
        for pending in self.pending.extract_if(.., is_old) {
            (pending.read)(Err(NodeUnavailable::NotLeader(None)));
        }
        self.unanswered(now).count()
    }

    /// Notes the ids under which the unanswered reads were requested again, in order.
    pub(super) fn retry(&mut self, now: Instant, ids: Vec<ProposalId>) {
        for (pending, id) in self.unanswered(now).zip(ids) {
            pending.ids.push(id);
            pending.last_attempt = now;
        }
    }

    fn unanswered(&mut self, now: Instant) -> impl Iterator<Item = &mut PendingRead> {
        let interval = Duration::from_millis(READ_RETRY_MS);
        let reads = self.pending.iter_mut();
        reads.filter(move |pending| now.duration_since(pending.last_attempt) > interval)
    }
}
