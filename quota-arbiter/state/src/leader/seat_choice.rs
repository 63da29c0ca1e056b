//! The leader's part in seat choice: the free seats of all regions, and the wishes and recalls.

use std::collections::BTreeMap;

use arbiter_api::free_seats::{FreeSeats, FreeTierSeats};
use quota_protocol::{
    ConcertId, Issuer, PoolId, RegionId, SeatSet,
    issuer::{Pool, RegionState},
    limits::{HEAD_QUANTITIES_MAX, QUIET_WAIT_MAX_MS},
    message::QueueDemand,
    policy::{PoolView, SeatWishPlan, plan_seat_wishes},
};
use region_api::wire::SeatChoice;

use super::{
    QuotaLeader,
    seat_grants::{can_grant, is_left_to_staff},
    seated_draws::DrawPhase,
};
use crate::state::ReplicatedState;

/// The seats of one pool that each region should return.
pub(super) type SeatRecalls = BTreeMap<RegionId, SeatSet>;

impl QuotaLeader {
    /// The free seats of a concert; `None` unless it has seat choice.
    pub fn free_seats(
        &self,
        state: &ReplicatedState,
        concert: &ConcertId,
        now_ms: u64,
    ) -> Option<FreeSeats> {
        let order = state.concert(concert).filter(|it| it.definition.seat_choice.is_some())?;
        let is_quiet_mode = order.definition.seat_choice == Some(SeatChoice::Quiet);
        let tiers = order.definition.tiers.iter().filter_map(|tier| {
            let id = PoolId { concert: *concert, tier: tier.tier.as_str().parse().ok()? };
            let mut seats = self.free_tier_seats(state, &id, now_ms)?;
            // In other modes a wait closes nothing, so it is not worth a question to the regions.
            seats.awaited_run = seats.awaited_run.filter(|_| is_quiet_mode);
            Some((tier.tier.clone(), seats))
        });
        Some(FreeSeats { tiers: tiers.collect() })
    }

    /// The free seats of a pool; `None` unless it has seats.
    pub(super) fn free_tier_seats(
        &self,
        state: &ReplicatedState,
        id: &PoolId,
        now_ms: u64,
    ) -> Option<FreeTierSeats> {
        let (issuer, pool) = (state.issuer(), state.pool(id)?);
        let seats = pool.seats.as_ref()?;
        let mut tier = FreeTierSeats {
            free: seats.unallocated.clone(),
            awaits_winners: self.awaits_draw(state, id, now_ms),
            ..FreeTierSeats::default()
        };

        let (mut long_waits, mut held_seats) = (Vec::new(), 0);
        let regions = issuer.regions().iter();
        for (region, _) in regions.filter(|(_, known)| known.state != RegionState::WrittenOff) {
            let slice = seats.slice(region);
            match self.free_of_slice(issuer, region, id, slice, now_ms) {
                Some(free) => tier.free = tier.free.union(&free),
                None => tier.unknown = tier.unknown.union(slice),
            }
            let report = self.usable_report(issuer, region, id, now_ms);
            let Some(row) = report.and_then(|it| it.row(id)) else { continue };
            held_seats += row.counters.held().get();
            tier.awaits_winners |= row.demand.won_seats.is_some();
            if !row.demand.queued.is_zero() && row.demand.waited_ms > QUIET_WAIT_MAX_MS {
                long_waits.push(&row.demand);
            }
        }
        let longest_free = tier.free.longest_run();
        if let Some(least) = long_waits.iter().map(|it| least_awaited(it, longest_free)).min() {
            tier.note_long_wait(least, held_seats);
        }

        if !can_grant(&pool) || issuer.recovering().is_some() {
            let free = std::mem::take(&mut tier.free);
            tier.unknown = tier.unknown.union(&free);
        }
        Some(tier)
    }

    /// The seats of a slice that are neither held nor sold; `None` if the region has not told.
    fn free_of_slice(
        &self,
        issuer: &Issuer,
        region: &RegionId,
        id: &PoolId,
        slice: &SeatSet,
        now_ms: u64,
    ) -> Option<SeatSet> {
        let row = self.usable_report(issuer, region, id, now_ms)?.row(id);
        match row.filter(|row| !row.counters.held_in.is_zero()) {
            Some(row) => row.taken.as_ref().map(|taken| slice.difference(taken)),
            None => Some(slice.clone()),
        }
    }

    fn awaits_draw(&self, state: &ReplicatedState, id: &PoolId, now_ms: u64) -> bool {
        self.draw_phase(state, &id.concert, now_ms) == DrawPhase::Awaited
            && !is_left_to_staff(state, id)
    }

    /// Plans the wishes for seats of a pool, of which `grantable` may be granted.
    pub(super) fn plan_wishes(
        &self,
        state: &ReplicatedState,
        id: &PoolId,
        pool: &Pool,
        view: &PoolView,
        grantable: &SeatSet,
    ) -> SeatWishPlan {
        let has_wishes = view.regions.values().any(|stock| !stock.demand.wishes.is_empty());
        if !has_wishes || !can_grant(pool) || self.awaits_draw(state, id, view.now_ms) {
            return SeatWishPlan::default();
        }
        // Without seat choice only staff wish, and regions do not report their taken seats. A
        // recall of those has no effect.
        let order = state.concert(&id.concert);
        let is_unreported = order.is_some_and(|it| it.definition.seat_choice.is_none());
        let free = view.regions.iter().filter_map(|(region, stock)| {
            let slice = pool.seats.as_ref()?.slice(region);
            let free = self.free_of_slice(state.issuer(), region, id, slice, view.now_ms);
            Some((
                *region,
                free.or_else(|| (is_unreported && !stock.silent).then(|| slice.clone()))?,
            ))
        });
        plan_seat_wishes(view, grantable, &free.collect())
    }

    /// Replaces the recalls of a pool. Returns the regions that must hear of it at once.
    pub(super) fn replace_recalls(
        &mut self,
        id: &PoolId,
        recalls: SeatRecalls,
        now_ms: u64,
    ) -> Vec<RegionId> {
        let before = self.recalls.remove(id).unwrap_or_default();
        if recalls != before {
            self.pool_changes.note(*id, now_ms);
        }
        let mut asked = Vec::new();
        for (region, seats) in &recalls {
            if before.get(region) != Some(seats) {
                self.pool_changes.note_urgent(*region);
                asked.push(*region);
            }
        }
        if !recalls.is_empty() {
            self.recalls.insert(*id, recalls);
        }
        asked
    }

    /// The seats of a pool that a region should return for the wishes of others.
    pub(super) fn recall(&self, region: &RegionId, id: &PoolId) -> Option<SeatSet> {
        self.recalls.get(id)?.get(region).cloned()
    }
}

/// The smallest request that may have waited long. A report has only the time of the first one.
/// Outside a rush, a later one that fits a free run is about to be served.
fn least_awaited(demand: &QueueDemand, longest_free: u32) -> u32 {
    let is_rush = demand.head_quantities.len() >= HEAD_QUANTITIES_MAX;
    let quantities =
        demand.head_quantities.iter().map(|it| it.get().try_into().unwrap_or(u32::MAX));
    let waiting =
        quantities.enumerate().filter(|&(at, it)| at == 0 || is_rush || it > longest_free);
    waiting.map(|(_, quantity)| quantity).min().unwrap_or(1)
}
