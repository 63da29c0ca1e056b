//! Seats that an operator moves to another tier. Only seats in the pool can move, so the leader
//! recalls them as it does for a wish, and grants them only for wishes until the claim ends.

use quota_protocol::{ConcertId, PoolId, SeatSet, issuer::Pool, policy::SeatWishPlan};

use super::QuotaLeader;
use crate::{limits::SEAT_CLAIM_MS, state::ReplicatedState};

/// The claimed seats of one concert.
#[derive(Debug, Default)]
pub(super) struct SeatClaim {
    seats: SeatSet,
    ends_at_ms: u64,
}

impl QuotaLeader {
    /// Begins or renews a claim.
    pub fn claim_seats(
        &mut self,
        state: &ReplicatedState,
        now_ms: u64,
        concert: ConcertId,
        seats: &SeatSet,
    ) {
        self.seat_claims.retain(|_, claim| now_ms < claim.ends_at_ms);
        let claim = self.seat_claims.entry(concert).or_default();
        *claim = SeatClaim { seats: claim.seats.union(seats), ends_at_ms: now_ms + SEAT_CLAIM_MS };
        self.urgent_pools.extend(state.issuer().pools_of(concert).map(|(id, _)| *id));
    }

    /// Adds the claimed seats of a pool to the plan for its wishes.
    pub(super) fn add_claim(
        &mut self,
        id: &PoolId,
        pool: &Pool,
        now_ms: u64,
        plan: &mut SeatWishPlan,
    ) {
        let claim = self.seat_claims.get(&id.concert).filter(|claim| now_ms < claim.ends_at_ms);
        let Some((claim, seats)) = claim.zip(pool.seats.as_ref()) else { return };
        let unwished = claim.seats.intersection(&seats.all).difference(&plan.kept);
        for (region, slice) in &seats.slices {
            if !slice.is_disjoint(&unwished) {
                let recall = plan.recalls.entry(*region).or_default();
                *recall = recall.union(&slice.intersection(&unwished));
            }
        }
        plan.kept = plan.kept.union(&unwished);
        // A later plan withdraws the recalls.
        self.pool_changes.plan(*id, now_ms);
    }
}
