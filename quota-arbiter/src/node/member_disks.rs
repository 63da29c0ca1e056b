//! Makes sure that an arbiter with an empty disk never votes.
//!
//! The arbiters' log records one disk for each member, and raft messages name the disks of their
//! sender and receiver. Messages of or for another disk are dropped. A new member votes only after
//! its disk is recorded. The first members have no log yet, so their first leader needs every vote:
//! an arbiter with committed entries never votes for one without them.

use std::{collections::BTreeMap, time::Instant};

use arbiter_raft::{raft::Message, store::DiskId};
use arbiter_state::log_entry::EntryPayload;
use raft::eraftpb::MessageType;

use super::event_loop::EventLoop;

/// Raft messages from one arbiter to another.
#[derive(Clone, Debug)]
pub struct PeerMessages {
    /// The sender's disk.
    pub from_disk: DiskId,
    /// The receiver's disk as the sender knows it.
    pub to_disk: Option<DiskId>,
    pub messages: Vec<Message>,
}

/// Disks that this node knows of beside those in the log.
pub(super) struct HeardDisks {
    /// This node's disk.
    pub(super) own: DiskId,
    /// Disks of the members that sent messages.
    others: BTreeMap<u64, DiskId>,
    /// When each member's latest message arrived.
    pub(super) heard_at: BTreeMap<u64, Instant>,
    /// Whether a message for another disk was logged.
    warned: bool,
    first_votes: FirstVotes,
}

impl HeardDisks {
    pub(super) fn new(own: DiskId) -> Self {
        let (others, first_votes) = (BTreeMap::new(), FirstVotes::default());
        Self { own, others, heard_at: BTreeMap::new(), warned: false, first_votes }
    }
}

/// Votes for this node while the log does not record the disks of all voters.
#[derive(Default)]
struct FirstVotes(BTreeMap<u64, Message>);

impl FirstVotes {
    /// Keeps votes back until all `others` have voted in the same election. Returns the messages to
    /// handle now.
    fn admit(&mut self, message: Message, others: usize) -> Vec<Message> {
        let is_vote = matches!(
            message.get_msg_type(),
            MessageType::MsgRequestPreVoteResponse | MessageType::MsgRequestVoteResponse
        );
        if !is_vote || message.reject {
            return vec![message];
        }
        let election = |vote: &Message| (vote.term, vote.msg_type);
        self.0.retain(|_, vote| election(vote) == election(&message));
        self.0.insert(message.from, message);
        if self.0.len() < others {
            return Vec::new();
        }
        std::mem::take(&mut self.0).into_values().collect()
    }
}

impl EventLoop {
    pub(super) fn receive_messages(&mut self, received: PeerMessages) {
        let PeerMessages { from_disk, to_disk, messages } = received;
        for message in messages {
            let from = message.from;
            if to_disk.is_some_and(|to_disk| to_disk != self.disks.own) {
                self.warn_of_other_disk(from);
                return;
            }
            let recorded = self.driver.machine().member_disks().get(&from);
            if recorded.is_some_and(|recorded| *recorded != from_disk) {
                metrics::counter!("boxoffice_arbiter_raft_messages_dropped_total").increment(1);
                return;
            }
            self.disks.others.insert(from, from_disk);
            self.disks.heard_at.insert(from, Instant::now());
            for message in self.admit(message) {
                self.step(message);
            }
        }
    }

    /// Whether the log records the disks of all voters.
    pub(super) fn knows_all_disks(&self) -> bool {
        let recorded = self.driver.machine().member_disks();
        self.driver.members().voters.iter().all(|voter| recorded.contains_key(voter))
    }

    fn admit(&mut self, message: Message) -> Vec<Message> {
        if self.knows_all_disks() {
            return vec![message];
        }
        let (voters, own) = (self.driver.members().voters, self.driver.id());
        let others = voters.iter().filter(|voter| **voter != own).count();
        self.disks.first_votes.admit(message, others)
    }

    fn warn_of_other_disk(&mut self, from: u64) {
        metrics::counter!("boxoffice_arbiter_raft_messages_dropped_total").increment(1);
        if std::mem::replace(&mut self.disks.warned, true) {
            return;
        }
        let next = "if this arbiter's folder was wiped or replaced, remove the arbiter from the \
                    cluster and add it again under an id that was never used, with cluster.join = \
                    true; if the cluster was restored from a backup, stop the arbiter that sent \
                    this";
        tracing::error!(id = self.driver.id(), from, next, "raft.known_with_another_disk");
    }

    /// Records the disks of members that are not in the log yet.
    pub(super) fn record_member_disks(&mut self) {
        let (members, own) = (self.driver.members(), self.driver.id());
        let recorded = self.driver.machine().member_disks();
        let heard = |id: u64| match id == own {
            true => Some(self.disks.own),
            false => self.disks.others.get(&id).copied(),
        };
        let members = members.voters.into_iter().chain(members.learners);
        let new = members.filter(|id| !recorded.contains_key(id));
        let new = new.filter_map(|id| Some((id, heard(id)?))).collect::<BTreeMap<_, _>>();
        if !new.is_empty() {
            self.propose_in_background(EntryPayload::MemberDisks(new));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn vote(from: u64, term: u64, reject: bool) -> Message {
        let mut message = Message { from, term, reject, ..Message::default() };
        message.set_msg_type(MessageType::MsgRequestVoteResponse);
        message
    }

    #[test]
    fn the_first_leader_needs_every_vote() {
        let mut votes = FirstVotes::default();
        let mut admitted = |message| votes.admit(message, 2).len();
        assert_eq!(admitted(vote(2, 5, false)), 0);
        assert_eq!(admitted(vote(2, 5, false)), 0, "the same vote twice");
        assert_eq!(admitted(vote(3, 6, false)), 0, "a vote in another election");
        assert_eq!(admitted(vote(2, 6, true)), 1, "a refusal counts at once");
        assert_eq!(admitted(vote(2, 6, false)), 2);
    }
}
