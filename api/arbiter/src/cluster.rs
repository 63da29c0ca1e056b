//! The members of the cluster: `GET /v1/cluster` and the commands that change them.

use std::collections::BTreeMap;

use quota_protocol::{ChannelId, Incarnation, RegionId};
use region_api::{InvalidField, body::Checked};
use serde::{Deserialize, Serialize};

use crate::{
    limits::{MEMBER_ID_MAX, TEXT_MAX_CHARS},
    meta::ReplyMeta,
};

/// The state of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterView {
    /// The answering arbiter and its position in the log.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    /// The leader's raft id, if the answering arbiter knows one.
    pub leader: Option<u64>,
    /// The arbiters' incarnation.
    pub incarnation: Incarnation,
    /// After a restore: the regions that have not registered again. Until all have, nothing is
    /// granted.
    pub awaited: Option<Vec<RegionId>>,
    /// After a restore: the channels whose counters no operator has confirmed. Until then, nothing
    /// is granted either.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub awaited_channels: Vec<ChannelId>,
    /// Evidence that the arbiters have lost grants or returns, and what to do; absent if there is
    /// none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forgotten: Option<String>,
    /// Regions that know a later incarnation of the arbiters than this one, and what to do about
    /// each.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub behind: BTreeMap<RegionId, String>,
    /// Faults of the answering arbiter's disk and certificates.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<region_api::wire::ServerFinding>,
    pub members: Vec<ClusterMember>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterMember {
    /// Raft id. The id of a removed member is never used again.
    pub id: u64,
    /// Base URL for other arbiters, regions and operators with a certificate (`https://…:7400`).
    pub address: String,
    /// Base URL for operators with a token (`https://…:9080`).
    #[serde(rename = "people")]
    pub operator_url: String,
    /// Its role in raft.
    pub role: MemberRole,
    /// Index of the last entry that it is known to have. Only the leader knows it.
    pub matched: Option<u64>,
    /// Whether the log records its disk.
    #[serde(default)]
    pub seen: bool,
}

/// The role of a member in raft.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MemberRole {
    /// Leads.
    Leader,
    /// Votes.
    Follower,
    /// Receives the log and does not vote yet.
    Learner,
}

/// Body of `POST /v1/cluster/members`. The new member votes once it has caught up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AddMemberRequest {
    /// A raft id that was never used before.
    pub id: u64,
    /// Base URL for other arbiters, regions and operators with a certificate.
    pub address: String,
    /// Base URL for operators with a token.
    #[serde(rename = "people")]
    pub operator_url: String,
}

/// Body of `POST /v1/cluster/transfer`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TransferRequest {
    /// Raft id of the next leader; absent: the voter with the longest log.
    #[serde(default)]
    pub to: Option<u64>,
}

/// Whether a URL has the form `https://host:port` without a path.
fn is_base(url: &str) -> bool {
    let Some(authority) = url.strip_prefix("https://") else { return false };
    let (host, port) = match authority.rsplit_once(':') {
        Some((host, port)) if !port.ends_with(']') => (host, port),
        _ => (authority, "443"),
    };
    let named =
        |host: &str| host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-".contains(&byte));
    let numbered =
        |host: &str| host.bytes().all(|byte| byte.is_ascii_hexdigit() || b":.".contains(&byte));
    let host = match host.strip_prefix('[').and_then(|host| host.strip_suffix(']')) {
        Some(host) => !host.is_empty() && numbered(host),
        None => !host.is_empty() && named(host),
    };
    host && port.bytes().all(|byte| byte.is_ascii_digit())
        && port.parse::<u16>().is_ok_and(|port| port > 0)
}

impl Checked for AddMemberRequest {
    fn check(&self) -> Result<(), InvalidField> {
        if self.id == 0 {
            return Err(InvalidField::new("id", "must be at least 1"));
        }
        if self.id > MEMBER_ID_MAX {
            return Err(InvalidField::new("id", format!("must be at most {MEMBER_ID_MAX}")));
        }
        for (field, url) in [("address", &self.address), ("people", &self.operator_url)] {
            if url.len() > TEXT_MAX_CHARS || !is_base(url) {
                return Err(InvalidField::new(field, "must be an https address without a path"));
            }
        }
        Ok(())
    }
}

impl Checked for TransferRequest {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_arbiter_is_found_at_a_host_and_port_and_nothing_else() {
        for right in [
            "https://127.0.24.1:7400",
            "https://arbiter-4.example:9080",
            "https://[::1]:7400",
            "https://a",
        ] {
            assert!(is_base(right), "{right}");
        }
        for wrong in [
            "",
            "https://",
            "http://a:1",
            "https://a:",
            "https://a:0",
            "https://a:70000",
            "https://a:1/",
            "https://a:+1",
            "https://a b:1",
            "https://a@b:1",
            "https://a?b:1",
            "https://:1",
            "https://[]:1",
            "https://[::1:1",
            "https://1.2.3:4:5",
        ] {
            assert!(!is_base(wrong), "{wrong}");
        }
    }
}
