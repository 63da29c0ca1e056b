//! Rejects messages that no working arbiter sends, because raft-rs panics on some of them. Every
//! sender has an arbiter's certificate, so this guards against defects, not against attacks.

use raft::eraftpb::{Message, MessageType};

use super::{RaftDriver, StateMachine};

impl<M: StateMachine> RaftDriver<M> {
    /// Whether a working arbiter could have sent this message.
    pub fn is_plausible(&self, message: &Message) -> bool {
        let log = &self.raw.raft.raft_log;
        match message.get_msg_type() {
            // Local messages, and proposals, which arbiters do not forward.
            MessageType::MsgHup
            | MessageType::MsgBeat
            | MessageType::MsgUnreachable
            | MessageType::MsgSnapStatus
            | MessageType::MsgCheckQuorum
            | MessageType::MsgPropose => false,
            MessageType::MsgAppend => {
                let next = message.index.checked_add(1);
                let in_order = message.entries.iter().zip(next.into_iter().flat_map(|next| next..));
                let contiguous = next.is_some()
                    && in_order.into_iter().all(|(entry, index)| entry.index == index);
                let committed = message.entries.iter().filter(|entry| entry.index <= log.committed);
                let agrees = committed.into_iter().all(|entry| {
                    entry.index < log.first_index()
                        || log.term(entry.index).is_ok_and(|term| term == entry.term)
                });
                contiguous
                    && agrees
                    && message.entries.iter().all(|entry| entry.term <= message.term)
            }
            // The last committed entry that this node has acknowledged. The log lacks it if the
            // disk was set back to an earlier state.
            MessageType::MsgHeartbeat => message.commit <= log.last_index(),
            MessageType::MsgSnapshot => {
                let metadata = message.get_snapshot().get_metadata();
                metadata.index > 0
                    && metadata.term <= message.term
                    && !metadata.get_conf_state().voters.is_empty()
            }
            MessageType::MsgAppendResponse | MessageType::MsgHeartbeatResponse => {
                message.index <= log.last_index()
            }
            _ => true,
        }
    }
}
