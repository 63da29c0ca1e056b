//! Maps the node's errors to HTTP responses.

use common_api::Code;

use super::Refusal;
use crate::{
    limits::RETRY_AFTER,
    node::{KnownLeader, NodeUnavailable},
};

/// The leader, as a response extension. The redirect uses it.
#[derive(Clone, Debug)]
pub(super) struct LeaderHint(pub(super) KnownLeader);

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
