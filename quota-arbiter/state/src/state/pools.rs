//! The pools of concerts: their creation, their totals and their removal.
//!
//! An announced concert has no pools in the issuer: they follow from its definition, with all
//! tickets unallocated. The first command that names one of them creates them all. Usually that is
//! the leader's first grant, a day before the sale.

use std::borrow::Cow;

use arbiter_api::{
    ConcertOrder,
    concerts::{needs_pools, tier_totals},
    drafts::is_late_draft,
    pools::{announced_pool, create_command, follows_seats, seat_commands},
    totals::pool_total,
};
use quota_protocol::{
    ConcertId, PoolId, QuotaCommand, RegionId, command::CommandRefused, issuer::Pool,
};
use region_api::{Timestamp, wire::ConcertDefinition};

use super::{ChangeSet, OperatorCommandRefused, ReplicatedState};

impl ReplicatedState {
    /// A pool, also if it is not created yet. `None` if it is unknown or removed.
    pub fn pool(&self, id: &PoolId) -> Option<Cow<'_, Pool>> {
        self.pool_or(id, |order| announced_pool(&order.definition, id))
    }

    /// The same for callers that only count: a pool that is not created yet lacks its seats.
    pub fn pool_counters(&self, id: &PoolId) -> Option<Cow<'_, Pool>> {
        self.pool_or(id, |order| Some(Pool::new(order.totals().find(|(pool, _)| pool == id)?.1)))
    }

    fn pool_or(
        &self,
        id: &PoolId,
        announced: impl FnOnce(&ConcertOrder) -> Option<Pool>,
    ) -> Option<Cow<'_, Pool>> {
        if let Some(pool) = self.issuer.pools().get(id) {
            return Some(Cow::Borrowed(pool));
        }
        let order = self.concert(&id.concert).filter(|_| !self.issuer.is_removed(&id.concert));
        announced(order?).map(Cow::Owned)
    }

    /// Whether the pools of a concert are created and not removed.
    pub fn has_pools(&self, concert: &ConcertId) -> bool {
        self.issuer.pools_of(*concert).next().is_some()
    }

    /// Regions that are not written off and have not reported their final figures of a concert:
    /// that every ticket which they were granted is sold or returned. The leader asks the regions
    /// for all unsold tickets of a concert that is being settled.
    pub fn final_figures_missing(&self, concert: &ConcertId) -> Vec<RegionId> {
        self.issuer.final_figures_missing(*concert)
    }

    /// Removes the pools of a concert forever. Idempotent. Must precede the deletion of the
    /// concert's rows in the regions, which would otherwise be below their floors.
    pub(crate) fn remove_pools(&mut self, concert: &ConcertId, changes: &mut ChangeSet) {
        changes.pools.extend(self.issuer.pools_of(*concert).map(|(id, _)| *id));
        self.apply_quota_command(&QuotaCommand::RemovePools { concert: *concert }, changes);
    }

    /// Creates the pools of a concert, unless it has them or had them.
    pub(super) fn create_pools(&mut self, concert: &ConcertId) {
        if self.has_pools(concert) {
            return;
        }
        let Some(order) = self.concerts.get(concert) else { return };
        for (pool, total) in order.totals() {
            self.issuer.apply(&create_command(&order.definition, pool, total));
        }
    }

    /// Creates the pools of all sales that may have begun. Restored arbiters do not know whether a
    /// region has sold their tickets, so a write-off has to count them.
    pub(super) fn create_needed_pools(&mut self, now: Timestamp) {
        let needed = self.concerts.values().filter(|order| needs_pools(&order.definition, now));
        for concert in needed.map(|order| order.concert).collect::<Vec<_>>() {
            self.create_pools(&concert);
        }
    }

    /// The commands that give the pools of a concert the totals and seats of a new definition.
    /// Fails if the issuer would refuse one of them, if a total of a tier with channels would
    /// change, or if the seats are not allowed.
    pub(super) fn commands_for_totals(
        &self,
        concert: &ConcertId,
        definition: &ConcertDefinition,
        now: Timestamp,
    ) -> Result<Vec<QuotaCommand>, OperatorCommandRefused> {
        if self.issuer.is_removed(concert) {
            let removed = CommandRefused::PoolsRemoved(*concert);
            return Err(OperatorCommandRefused::Conflict(removed.to_string()));
        }
        let before = self.concert(concert).map(|order| &order.definition);
        self.seat_maps.check_definition(&self.issuer, *concert, before, definition)?;
        if let Some(before) = before {
            if is_late_draft(before, definition, self.has_pools(concert), now) {
                return Err(OperatorCommandRefused::Conflict(format!(
                    "{concert} cannot become a draft, because its sale is near or has begun; \
                     make it unlisted, or pause it"
                )));
            }
            let checked = self.channels.check_definition(*concert, before, definition);
            checked.map_err(|error| OperatorCommandRefused::Conflict(error.to_string()))?;
        }
        if !self.has_pools(concert) && !needs_pools(definition, now) {
            return Ok(Vec::new());
        }
        let mut commands = seat_commands(&self.issuer, *concert, definition);
        for (pool, to) in tier_totals(*concert, definition) {
            let Some(known) = self.issuer.pools().get(&pool) else {
                commands.push(create_command(definition, pool, to));
                continue;
            };
            if follows_seats(definition, &pool, known) {
                continue;
            }
            let to = pool_total(definition, known.total, to);
            let refused = |reason| OperatorCommandRefused::Pool { pool, reason: Box::new(reason) };
            self.issuer.unallocated_with_total(known, to).map_err(refused)?;
            commands.push(QuotaCommand::SetTotal { pool, from: known.total, to });
        }
        Ok(commands)
    }
}
