//! `GET /v1/regions/{region}/free-seats/{concert}`: the free seats of all regions, for buyers who
//! choose theirs. The answer follows from the latest reports, and never decides what is sold.

use std::collections::BTreeMap;

use quota_protocol::limits::QUIET_HELD_SEATS_MAX;
use region_api::{SeatSet, TierName};
use serde::{Deserialize, Serialize};

/// The free seats of a concert with seat choice.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FreeSeats {
    /// All tiers with seats, also hidden ones.
    pub tiers: BTreeMap<TierName, FreeTierSeats>,
}

impl FreeSeats {
    /// Whether every seat that is not listed as free is held or sold.
    pub fn is_complete(&self) -> bool {
        self.tiers.values().all(|tier| tier.unknown.is_empty())
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FreeTierSeats {
    /// Seats that any region can get, also those on their way between regions.
    pub free: SeatSet,
    /// Seats that may be free, but cannot move: their region is silent, or grants are stopped.
    pub unknown: SeatSet,
    /// A buyer whom the unsold seats could serve has waited for longer than
    /// [`quota_protocol::limits::QUIET_WAIT_MAX_MS`].
    pub has_long_wait: bool,
    /// The seats are kept for the winners of a draw.
    pub awaits_winners: bool,
    /// The adjacent seats that the long wait needs, if it counts only with seats that are on hold.
    #[serde(skip)]
    pub awaited_run: Option<u32>,
}

impl FreeTierSeats {
    /// Enters a long wait for at least so many adjacent seats, while `held_seats` are on hold.
    pub fn note_long_wait(&mut self, quantity: u32, held_seats: u64) {
        let fits = self.free.union(&self.unknown).longest_run() >= quantity;
        self.has_long_wait = fits || held_seats > 0;
        let is_open = !fits && (1..=QUIET_HELD_SEATS_MAX).contains(&held_seats);
        self.awaited_run = is_open.then_some(quantity);
    }

    /// Drops a long wait that no end of a hold can serve. `held` must have all held seats.
    pub fn judge_wait(&mut self, held: &SeatSet) {
        if let Some(quantity) = self.awaited_run.take() {
            let unsold = self.free.union(&self.unknown).union(held);
            self.has_long_wait = unsold.longest_run() >= quantity;
        }
    }
}
