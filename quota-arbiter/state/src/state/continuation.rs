//! A continuation in the replicated state: finds the tickets that the restored database lacks.

use std::collections::BTreeMap;

use quota_protocol::{
    CommandOutcome, PoolId, QuotaCommand, RegionId, SeatSet, Tickets, issuer::Pool,
};
use region_api::Timestamp;

use super::{ChangeSet, CommandEffect, ReplicatedState};

/// A region that has continued on an older database.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContinuedRegion {
    pub(crate) region: RegionId,
    pub(crate) at: Timestamp,
    /// Only the pools to which it has given tickets up.
    pub(crate) lost: BTreeMap<PoolId, LostSlice>,
}

/// The tickets of the former database that were free, or held or sold after the backup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LostSlice {
    pub(crate) tickets: Tickets,
    /// The former slice, if the pool has seats.
    pub(crate) former_seats: Option<SeatSet>,
    /// The slice's counter after the continuation.
    pub(crate) granted: Tickets,
}

fn tickets_of(region: &RegionId, pool: &Pool) -> Tickets {
    pool.slices.get(region).map_or(Tickets::ZERO, |slice| slice.granted - slice.accepted)
}

impl ReplicatedState {
    pub(super) fn continue_region(
        &mut self,
        region: RegionId,
        command: &QuotaCommand,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> CommandEffect {
        let former = Vec::from_iter(self.issuer.pools().iter().map(|(id, pool)| {
            let seats = pool.seats.as_ref().map(|seats| seats.slice(&region).clone());
            (*id, tickets_of(&region, pool), seats)
        }));
        let outcome = self.apply_quota_command(command, changes);

        if matches!(outcome, CommandOutcome::Registered(_)) {
            let lost = former.into_iter().filter_map(|(id, had, former_seats)| {
                let pool = self.issuer.pools().get(&id)?;
                let tickets = match former_seats.as_ref().zip(pool.seats.as_ref()) {
                    Some((had, now)) => Tickets::of_seats(&had.difference(now.slice(&region))),
                    None => had.saturating_sub(tickets_of(&region, pool)),
                };
                let granted = self.issuer.slice(&region, &id).granted;
                (!tickets.is_zero()).then_some((id, LostSlice { tickets, former_seats, granted }))
            });
            changes.continued = Some(ContinuedRegion { region, at: now, lost: lost.collect() });
        }
        CommandEffect::Quota(outcome)
    }
}
