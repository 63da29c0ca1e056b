//! Whether a region lets a concert be deleted. Questions and answers travel with [`crate::vitals`],
//! because an operator with a certificate has no token for the regions.

use quota_protocol::ConcertId;
use serde::{Deserialize, Serialize};

/// A question to all regions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletionQuestion {
    /// Number of the question at the leader.
    pub id: u64,
    pub concert: ConcertId,
}

/// A region's answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletionAnswer {
    /// Number of the question.
    pub id: u64,
    /// The concert in that region.
    pub usage: ConcertUsage,
}

/// The traces of buyers that a concert has in one region.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConcertUsage {
    /// The first kind of them in words, such as `orders`; `None` if there are none.
    pub obstacle: Option<String>,
    /// Whether the region has ended the sale and begun the settlement.
    pub is_settling: bool,
}
