//! Why a node did not carry out a request, and the HTTP response for it.

use arbiter_state::log_entry::MemberAddress;
use common::http::Refusal;
use common_api::Code;
use thiserror::Error;

use crate::limits::RETRY_AFTER;

/// The leader, as a response extension. The redirect uses it.
#[derive(Clone, Debug)]
pub struct LeaderHint(pub KnownLeader);

impl From<NodeUnavailable> for Refusal {
    fn from(error: NodeUnavailable) -> Self {
        let text = error.to_string();
        let refusal = match error {
            NodeUnavailable::NotLeader(Some(leader)) => {
                let detail = "another arbiter leads; see Location";
                Self::new(Code::Unavailable, detail).extension(LeaderHint(leader))
            }
            NodeUnavailable::NotLeader(None) => {
                Self::new(Code::Unavailable, "there is no leader at the moment")
            }
            NodeUnavailable::Busy => Self::new(Code::Overloaded, text),
            NodeUnavailable::Displaced | NodeUnavailable::ShuttingDown => {
                Self::new(Code::Unavailable, text)
            }
            NodeUnavailable::Unknown => Self::new(Code::Unavailable, text).unknown(),
        };
        refusal.retry(RETRY_AFTER)
    }
}

/// Why a request was not carried out.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum NodeUnavailable {
    /// Another node leads, if one does.
    #[error("this arbiter does not lead")]
    NotLeader(Option<KnownLeader>),
    /// Too many requests are waiting. Nothing was done.
    #[error("too many requests are waiting")]
    Busy,
    /// Another leader took over before the request was committed. Nothing was done.
    #[error("another arbiter took over; nothing was done")]
    Displaced,
    /// The outcome is unknown. The client should repeat the request with the same id.
    #[error("it is not known whether this was done; ask again with the same request_id")]
    Unknown,
    #[error("this arbiter is shutting down")]
    ShuttingDown,
}

/// The leader as another node knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KnownLeader {
    /// Its raft id.
    pub id: u64,
    /// Its addresses, if known.
    pub address: Option<MemberAddress>,
}
