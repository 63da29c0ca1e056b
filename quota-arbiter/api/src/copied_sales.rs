//! The copies of a region's tickets, counted before its write-off. Questions and answers travel
//! with [`crate::vitals`], because an operator with a certificate has no token for the regions.

use region_api::{RegionName, wire::ticket_copies::CopiedSales};
use serde::{Deserialize, Serialize};

/// A question to all regions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopiesQuestion {
    /// Number of the question at the leader.
    pub id: u64,
    /// The region that sold the tickets.
    pub region: RegionName,
}

/// A region's answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopiesAnswer {
    /// Number of the question.
    pub id: u64,
    /// The copies in the answering region.
    pub copied: CopiedSales,
}
