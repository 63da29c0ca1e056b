//! Fields that all responses have.

use region_api::Timestamp;
use serde::{Deserialize, Serialize};

/// The answering arbiter and its position in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplyMeta {
    /// The arbiter's raft id.
    pub node: u64,
    /// Its raft term.
    pub term: u64,
    /// Index of the last log entry that it had applied.
    pub index: u64,
    /// Time of the response, on its clock.
    pub as_of: Timestamp,
}

/// Response to an operator's command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandReply {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// Whether the command changed anything. A repeated command changes nothing.
    pub changed: bool,
    /// An explanation for the operator.
    pub said: String,
}
