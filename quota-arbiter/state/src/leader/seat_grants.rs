//! Grants of pools with numbered seats.
//!
//! A grant names its seats. A second plan from the same state would name the same ones, and the
//! issuer would ignore it. So a pool is not planned again until its grants are applied.

use std::collections::BTreeMap;

use quota_protocol::{
    Issuer, PoolId, QuotaCommand, RegionId, SeatSet, Tickets,
    issuer::Pool,
    policy::{
        PlannedMove, PoolView, SeatMoves, SeatSupply, SeatWishPlan, plan_seat_moves, plan_won_seats,
    },
};

use super::{QuotaLeader, seated_draws::DrawPhase};
use crate::{
    limits::{LAST_SEATS, SEAT_GRANTS_AWAITED_MS},
    state::ReplicatedState,
};

/// The pools with seats that wait for their latest grants.
#[derive(Debug, Default)]
pub(super) struct AwaitedGrants(BTreeMap<PoolId, ProposedGrant>);

/// The last grant of a plan.
#[derive(Debug)]
struct ProposedGrant {
    region: RegionId,
    granted: Tickets,
    /// End of the pause that the policy asked for.
    pause_ends_ms: u64,
    expires_at_ms: u64,
}

impl AwaitedGrants {
    pub(super) fn contains(&self, pool: &PoolId) -> bool {
        self.0.contains_key(pool)
    }

    fn add(&mut self, pool: PoolId, (region, granted): (RegionId, Tickets), from_ms: u64) {
        let expires_at_ms = from_ms + SEAT_GRANTS_AWAITED_MS;
        self.0
            .insert(pool, ProposedGrant { region, granted, pause_ends_ms: from_ms, expires_at_ms });
    }

    /// Removes the pools that can be planned again.
    pub(super) fn take_ended(&mut self, issuer: &Issuer, now_ms: u64) -> Vec<PoolId> {
        let ended = self.0.extract_if(.., |pool, grant| {
            let is_applied = issuer.slice(&grant.region, pool).granted >= grant.granted;
            now_ms >= if is_applied { grant.pause_ends_ms } else { grant.expires_at_ms }
        });
        ended.map(|(pool, _)| pool).collect()
    }

    /// Gives the best unallocated seats to the grants of operators' transfers. Leaves out those
    /// that would be ignored now; each round has them again.
    pub(super) fn add_seats(
        &mut self,
        issuer: &Issuer,
        mut grants: Vec<QuotaCommand>,
        now_ms: u64,
    ) -> Vec<QuotaCommand> {
        grants.retain_mut(|grant| {
            let QuotaCommand::GrantUpTo { region, pool: id, granted, seats, .. } = grant else {
                return true;
            };
            let pool = issuer.pools().get(id).filter(|pool| pool.seats.is_some());
            let Some(pool) = pool else { return true };
            let more = granted.saturating_sub(issuer.slice(region, id).granted);
            if self.contains(id) || pool.frozen || pool.unallocated < more {
                return false;
            }
            *seats = pool.lowest_seats(more);
            self.add(*id, (*region, *granted), now_ms);
            true
        });
        grants
    }
}

/// Whether regions get seats only for their queues, and return all others. In a block with several
/// owners, an ended hold or a refund frees a piece of a run, and only the pool can join the pieces.
fn keeps_last_seats(pool: &Pool, view: &PoolView) -> bool {
    let Some(seats) = &pool.seats else { return false };
    let places = seats.slices.values().chain([&seats.unallocated]);
    let is_divided = places.map(|it| it.runs().len()).sum::<usize>() > seats.all.runs().len();

    // Includes the seats that are on their way, so that no move changes the result.
    let slices = view.regions.keys().filter_map(|region| pool.slices.get(region));
    let in_regions = slices.map(|slice| {
        let taken = slice.floor.held() + slice.floor.sold_net();
        (slice.granted - slice.accepted).saturating_sub(taken)
    });
    let free = pool.unallocated + in_regions.sum::<Tickets>();

    is_divided && free.get() <= LAST_SEATS && view.regions.len() > 1 && can_grant(pool)
}

pub(super) fn can_grant(pool: &Pool) -> bool {
    !pool.frozen && pool.forgotten.is_none()
}

/// Whether no winner of a draw can get seats of this pool, so that its demand is the box office's.
pub(super) fn is_left_to_staff(state: &ReplicatedState, id: &PoolId) -> bool {
    let Some(order) = state.concert(&id.concert) else { return false };
    let tier = order.definition.tiers.iter().find(|it| it.tier.as_str() == id.tier.as_str());
    order.closed_at.is_some() || tier.is_some_and(|tier| !order.definition.is_drawn(tier))
}

impl QuotaLeader {
    /// Plans a pool with seats. The caller must propose its grants, and notify the regions that
    /// are added to `asked`.
    pub(super) fn plan_seats(
        &mut self,
        state: &ReplicatedState,
        id: &PoolId,
        pool: &Pool,
        view: &mut PoolView,
        asked: &mut Vec<RegionId>,
    ) -> SeatMoves {
        let phase = self.draw_phase(state, &id.concert, view.now_ms);
        let has_queue = view.regions.values().any(|stock| !stock.demand.queued.is_zero());
        let is_held_back = match phase {
            DrawPhase::Announced => !has_queue,
            DrawPhase::Awaited => !has_queue || !is_left_to_staff(state, id),
            DrawPhase::Drawn | DrawPhase::Over => false,
        };
        // An operator's transfer chooses its seats first.
        let none = SeatSet::EMPTY;
        let seats = pool.seats.as_ref().filter(|_| view.grantable >= pool.unallocated);
        let unallocated = seats.map_or(&none, |seats| &seats.unallocated);

        let mut wishes = SeatWishPlan::default();
        let mut planned = plan_won_seats(view, unallocated).unwrap_or_else(|| {
            wishes = self.plan_wishes(state, id, pool, view, unallocated);
            wishes.recalls.retain(|region, _| !self.kept_slices.keeps(region, id));
            self.add_claim(id, pool, view.now_ms, &mut wishes);
            let unwished = (!wishes.kept.is_empty()).then(|| unallocated.difference(&wishes.kept));
            view.grantable = unwished.as_ref().map_or(view.grantable, Tickets::of_seats);
            let grantable =
                if is_held_back { &none } else { unwished.as_ref().unwrap_or(unallocated) };
            if grantable.is_empty() {
                view.grantable = Tickets::ZERO;
            }
            if keeps_last_seats(pool, view) {
                view.regions.values_mut().for_each(|stock| stock.draining = true);
            }
            let supply =
                SeatSupply { grantable, total: pool.total, is_drawn: phase == DrawPhase::Drawn };
            let memory = self.planner_memory.entry(*id).or_default();
            let (planned, next) = plan_seat_moves(view, supply, memory, &self.policy);
            *memory = next;
            planned
        });
        wishes.add_grants_to(&mut planned, view);
        asked.extend(self.replace_recalls(id, wishes.recalls, view.now_ms));

        for planned_move in &planned.moves {
            if let PlannedMove::Grant { region, granted } = *planned_move {
                self.awaited_grants.add(*id, (region, granted), view.now_ms + planned.pause_ms);
            }
        }
        planned
    }
}
