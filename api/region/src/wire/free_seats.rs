//! The seats that buyers can choose, and their choice.

use crate::body::{Checked, InvalidField};
use crate::{SeatMapId, SeatSet, TierName, Timestamp};
use common_api::limits::SEAT_NUMBERS;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// Answer to `GET /v1/concerts/{concert}/seats`. It promises no seat.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ConcertSeats {
    /// The map that gives the numbers their names: `GET /v1/seat-maps/{sha256}`.
    pub seat_map: SeatMapId,
    /// Time of this answer.
    pub as_of: Timestamp,
    /// False while the arbiters or a region do not answer. Their free seats are missing then.
    pub complete: bool,
    /// The tiers with seats, by name.
    #[schema(value_type = BTreeMap<String, TierSeats>)]
    pub tiers: BTreeMap<TierName, TierSeats>,
}

/// The free seats of one tier.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TierSeats {
    /// Whether buyers can exchange their seats now.
    pub open: bool,
    /// The seats that are neither held nor sold, in any region.
    pub free: SeatSet,
}

/// Body of `PUT /v1/reservations/{id}/seats`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SeatsRequest {
    /// Number of the first ticket's seat. The other tickets get the next numbers.
    pub first_seat: u32,
}

impl Checked for SeatsRequest {
    fn check(&self) -> Result<(), InvalidField> {
        if self.first_seat >= SEAT_NUMBERS {
            return Err(InvalidField::new("first_seat", format!("must be below {SEAT_NUMBERS}")));
        }
        Ok(())
    }
}
