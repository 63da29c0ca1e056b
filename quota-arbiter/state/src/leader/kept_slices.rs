//! The tickets of a region that has continued on an older database.
//!
//! Its buyers get their places back only when their pages poll. Until then it has no queue, and the
//! policy would give its tickets to later buyers elsewhere. So the leader grants the region what
//! its former database had, and asks for none of it for [`CONTINUED_SLICE_KEPT_MS`].

use std::collections::BTreeMap;

use arbiter_api::limits::CONTINUED_SLICE_KEPT_MS;
use quota_protocol::{
    Issuer, PoolId, QuotaCommand, RegionId, Tickets, issuer::Pool, policy::PoolView,
};
use region_api::Timestamp;

use crate::state::ContinuedRegion;

/// The recent continuations. Followers record them too, so they outlast a change of the leader.
#[derive(Debug, Default)]
pub(super) struct KeptSlices(BTreeMap<RegionId, ContinuedRegion>);

impl KeptSlices {
    pub(super) fn record(&mut self, continued: &ContinuedRegion) {
        self.0.insert(continued.region, continued.clone());
    }

    /// Uses the time of day, because an arbiter that starts applies old entries again.
    pub(super) fn remove_expired(&mut self, now: Timestamp) {
        self.0.retain(|_, continued| now < continued.at.plus_ms(CONTINUED_SLICE_KEPT_MS));
    }

    /// Whether a region must not be asked for its tickets of a pool.
    pub(super) fn keeps(&self, region: &RegionId, id: &PoolId) -> bool {
        self.0.get(region).is_some_and(|continued| continued.lost.contains_key(id))
    }

    pub(super) fn contains(&self, id: &PoolId) -> bool {
        self.0.keys().any(|region| self.keeps(region, id))
    }

    /// The grant that gives a region its tickets back, until one is applied.
    pub(super) fn due_grant(
        &self,
        issuer: &Issuer,
        id: &PoolId,
        pool: &Pool,
        view: &PoolView,
    ) -> Option<QuotaCommand> {
        self.0.iter().find_map(|(region, continued)| {
            let lost = continued.lost.get(id)?;
            let most = lost.tickets.min(view.grantable);
            let seats = lost.former_seats.as_ref().zip(pool.seats.as_ref());
            let seats =
                seats.map(|(had, now)| had.intersection(&now.unallocated).lowest(most.get()));
            let tickets = seats.as_ref().map_or(most, Tickets::of_seats);

            let is_due = view.regions.get(region)?.granted == lost.granted && !tickets.is_zero();
            is_due.then(|| QuotaCommand::GrantUpTo {
                region: *region,
                epoch: issuer.current_registration(region).epoch,
                pool: *id,
                granted: lost.granted + tickets,
                seats,
            })
        })
    }

    /// Hides the spare tickets from the policy, so that it asks other regions for theirs.
    pub(super) fn hide_spare_tickets(&self, id: &PoolId, view: &mut PoolView) {
        for (_, stock) in view.regions.iter_mut().filter(|(region, _)| self.keeps(region, id)) {
            let has_demand = !stock.demand.queued.is_zero() || !stock.demand.wishes.is_empty();
            stock.silent |= !has_demand && !stock.counters.available().is_zero();
        }
    }
}
