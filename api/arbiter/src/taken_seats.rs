//! Which seats of a concert a region has sold or holds, for the console's map. Heartbeats carry
//! only counters, so questions and answers travel with [`crate::vitals`].

use quota_protocol::ConcertId;
use region_api::SeatSet;
use serde::{Deserialize, Serialize};

/// A question to all regions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatQuestion {
    /// Number of the question at the leader.
    pub id: u64,
    pub concert: ConcertId,
}

/// A region's answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatAnswer {
    /// Number of the question.
    pub id: u64,
    /// The seats of all tiers.
    pub taken: TakenSeats,
}

/// The seats of a region that are not free.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TakenSeats {
    /// Sold and not refunded, also by the region's lost databases.
    pub sold: SeatSet,
    /// On hold.
    pub held: SeatSet,
}
