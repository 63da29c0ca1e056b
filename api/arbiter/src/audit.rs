//! The committed log entries: `GET /v1/log` and `GET /v1/log/base`. The operators' actions:
//! `GET /v1/operator-actions`.

use region_api::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::meta::ReplyMeta;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CommittedLogPage {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// The first index that this arbiter still has. A member that received a snapshot lacks earlier
    /// ones.
    pub first_index: u64,
    /// Committed entries after the requested index, in order, without those of raft itself.
    pub entries: Vec<CommittedLogItem>,
    /// Continue after this index; `None` at the end.
    pub next_after: Option<u64>,
}

/// The state from which an arbiter's log can be replayed: its first state (empty, or restored from
/// a backup), or the oldest snapshot that its remaining entries continue.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LogBaseState {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// The last entry included in the state; 1 in a new cluster.
    pub base_index: u64,
    /// The state, in the format of snapshots.
    pub state: Value,
}

/// A committed log entry.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CommittedLogItem {
    pub index: u64,
    /// Raft term.
    pub term: u64,
    /// When it was proposed, on the proposer's clock.
    pub proposed_at: Timestamp,
    /// The operator who ordered it; absent for entries that the arbiters proposed by themselves.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub who: Option<String>,
    /// The content, in the format of the log.
    pub work: Value,
    /// Whether release afaddab wrote it, so that its rules apply.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub converted: bool,
}

/// An operator's command, as the arbiters keep it for years.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperatorAction {
    /// From 1, without gaps.
    pub number: u64,
    /// When it was proposed, on the proposer's clock.
    pub at: Timestamp,
    /// The operator's name.
    pub who: String,
    /// The command as JSON, without concert definitions, and cut short if it is long.
    pub order: String,
    /// Whether the arbiters refused it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub refused: bool,
    /// Their answer.
    pub said: String,
    /// Names of all concerts that it changed, separated by spaces.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub concerts: String,
    /// Version of all concerts after it.
    #[serde(default)]
    pub concerts_version: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OperatorActionPage {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// Number of the oldest action that the arbiters still have.
    pub first_number: u64,
    /// Actions before the requested number, newest first. Empty at the end.
    pub actions: Vec<OperatorAction>,
}
