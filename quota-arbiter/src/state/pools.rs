//! The pools of concerts: their creation, their totals and their removal.

use arbiter_api::concerts::tier_totals;
use quota_protocol::{ConcertId, QuotaCommand, RegionId, command::CommandRefused};
use region_api::wire::ConcertDefinition;

use super::{ChangeSet, OperatorCommandRefused, ReplicatedState};

impl ReplicatedState {
    /// Regions that are not written off and have not reported their final figures of a concert:
    /// that every ticket which they were granted is sold or returned. The leader asks the regions
    /// for all unsold tickets of a concert that is being settled.
    pub fn final_figures_missing(&self, concert: &ConcertId) -> Vec<RegionId> {
        self.issuer.final_figures_missing(*concert)
    }

    /// Removes the pools of a concert forever. Idempotent. Must precede the deletion of the
    /// concert's rows in the regions, which would otherwise be below their floors.
    pub fn remove_pools(&mut self, concert: &ConcertId, changes: &mut ChangeSet) {
        self.apply_quota_command(&QuotaCommand::RemovePools { concert: *concert }, changes);
    }

    /// Gives the pools of a concert the totals of a new definition: all of them or none.
    pub(super) fn set_totals(
        &mut self,
        concert: &ConcertId,
        definition: &ConcertDefinition,
    ) -> Result<(), OperatorCommandRefused> {
        if self.issuer.is_removed(concert) {
            let removed = CommandRefused::PoolsRemoved(*concert);
            return Err(OperatorCommandRefused::Conflict(removed.to_string()));
        }
        let mut commands = Vec::new();
        for (pool, to) in tier_totals(*concert, definition) {
            let Some(known) = self.issuer.pools().get(&pool) else {
                commands.push(QuotaCommand::CreatePool { pool, total: to });
                continue;
            };
            let refused = |reason| OperatorCommandRefused::Pool { pool, reason: Box::new(reason) };
            self.issuer.unallocated_with_total(known, to).map_err(refused)?;
            commands.push(QuotaCommand::SetTotal { pool, from: known.total, to });
        }
        for command in commands {
            self.issuer.apply(&command);
        }
        Ok(())
    }
}
