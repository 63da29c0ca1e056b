//! Calls of a region's operators' API that the console relays. Arbiters cannot connect to nodes, so
//! each node waits at the leader, below `/v1/regions/{region}`:
//!
//! - `POST /calls` answers with a list of [`RelayedCall`], which is empty after [`CALLS_WAIT_MS`];
//! - `GET /calls/{id}` gives the file of an upload;
//! - `PUT /calls/{id}/{status}` takes the body of the node's answer, as it is.
//!
//! Calls contain tokens and personal data. They are never stored or logged, and have no `Debug`.
//!
//! [`CALLS_WAIT_MS`]: crate::limits::CALLS_WAIT_MS

use serde::{Deserialize, Serialize};

use crate::team::TeamMember;

/// One request for one node.
#[derive(Clone, Serialize, Deserialize)]
pub struct RelayedCall {
    /// Number of the call at the leader.
    pub id: u64,
    /// The HTTP method.
    pub method: String,
    /// Path and query.
    pub path: String,
    /// The operator's token for this region. Empty for a member.
    pub token: String,
    /// The member who calls, as the leader knows it. The node decides by its own copy of the team.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub member: Option<TeamMember>,
    /// The body. `None` for an upload: the node fetches it, so that it delays no other call.
    pub json: Option<String>,
}
