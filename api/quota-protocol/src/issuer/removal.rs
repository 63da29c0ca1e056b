//! Removes the pools of a concert whose sale is settled.
//!
//! A region has reported its final figures once it has returned or sold every ticket that it was
//! granted. After the removal the issuer ignores the concert's rows in reports, registrations and
//! write-offs. It never creates the pools again, so a removal cannot lead to an oversell.

use std::collections::BTreeSet;

use super::{Issuer, RegionState, Slice, command::CommandOutcome};
use crate::ids::{ConcertId, RegionId};

impl Slice {
    /// Whether the region has reported, after its last grant and return, that it has nothing
    /// available and nothing on hold.
    pub fn is_used_up(&self) -> bool {
        (self.floor.granted, self.floor.returned) == (self.granted, self.accepted)
            && self.floor.held().is_zero()
            && self.floor.available().is_zero()
    }
}

impl Issuer {
    /// Whether the pools of a concert were removed.
    pub fn is_removed(&self, concert: &ConcertId) -> bool {
        self.removed.contains(concert)
    }

    /// Regions that are not written off and may still have unsold tickets of a concert. While the
    /// arbiters do not know what they granted, that is all of them.
    pub fn final_figures_missing(&self, concert: ConcertId) -> Vec<RegionId> {
        let mut pools = self.pools_of(concert);
        let is_unknown = self.recovery.is_some() || pools.any(|(_, pool)| pool.forgotten.is_some());
        let slices = self.pools_of(concert).flat_map(|(_, pool)| &pool.slices);
        let with_tickets = slices.filter(|(_, slice)| !slice.is_used_up());
        let with_tickets: BTreeSet<_> = with_tickets.map(|(region, _)| region).collect();
        let missing = self.regions.iter().filter(|(region, record)| {
            record.state != RegionState::WrittenOff && (is_unknown || with_tickets.contains(region))
        });
        missing.map(|(region, _)| *region).collect()
    }

    pub(super) fn remove_pools(&mut self, concert: ConcertId) -> CommandOutcome {
        if !self.removed.insert(concert) {
            return CommandOutcome::Unchanged;
        }
        for id in self.pools_of(concert).map(|(id, _)| *id).collect::<Vec<_>>() {
            self.pools.remove(&id);
        }
        CommandOutcome::Done
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        DatabaseIdentity, DatabaseRegistration, Epoch, Incarnation, PoolId, QuotaCommand,
        SliceCounters, Tickets,
        command::{CommandRefused, FloorUpdate},
        message::DatabaseState,
    };
    use std::assert_matches;

    fn register(copy: u128, epoch_as_read: u64, database: Option<DatabaseState>) -> QuotaCommand {
        QuotaCommand::Register(DatabaseRegistration {
            region: "east".parse().unwrap(),
            identity: DatabaseIdentity { system: 1, timeline: 1, copy },
            incarnation: Incarnation::default(),
            epoch_as_read: Epoch::new(epoch_as_read),
            database,
        })
    }

    #[test]
    fn figures_are_final_when_every_ticket_is_sold_or_returned_and_removed_pools_stay_away() {
        let (region, epoch, n) = ("east".parse().unwrap(), Epoch::new(1), Tickets::from_u32);
        let pool: PoolId = "demo/A".parse().unwrap();
        let mut issuer = Issuer::default();
        for name in ["dem/A", "demo/0", "demo/A", "demo-2/A"] {
            issuer.apply(&QuotaCommand::CreatePool {
                pool: name.parse().unwrap(),
                total: n(10),
                seats: None,
            });
        }
        issuer.apply(&register(1, 0, None));
        issuer.apply(&QuotaCommand::GrantUpTo { region, epoch, pool, granted: n(6), seats: None });
        let remove = QuotaCommand::RemovePools { concert: pool.concert };

        let available = SliceCounters { granted: n(6), ..SliceCounters::ZERO };
        let held = SliceCounters { held_in: n(2), returned: n(4), ..available };
        let sold = SliceCounters { sold: n(2), ..held };
        for counters in [available, held, sold] {
            assert_eq!(issuer.final_figures_missing(pool.concert), [region], "before {counters:?}");
            let returned = counters.returned;
            issuer.apply(&QuotaCommand::AcceptReturn {
                region,
                epoch,
                pool,
                returned,
                seats: None,
            });
            let updates = vec![FloorUpdate { region, epoch, pool, counters }];
            issuer.apply(&QuotaCommand::RaiseFloors { updates });
        }
        assert_eq!(issuer.final_figures_missing(pool.concert), []);
        assert_eq!(issuer.apply(&remove), CommandOutcome::Done);
        let left: Vec<_> = issuer.pools().keys().map(ToString::to_string).collect();
        assert_eq!(left, ["dem/A", "demo-2/A"]);

        let again = issuer.apply(&QuotaCommand::CreatePool { pool, total: n(10), seats: None });
        assert_eq!(again, CommandOutcome::Refused(CommandRefused::PoolsRemoved(pool.concert)));
        // A promoted standby still has the concert's rows.
        let standby =
            DatabaseState { epoch, rows: [(pool, sold)].into(), owned: Default::default() };
        let registered = issuer.apply(&register(2, 1, Some(standby)));
        assert_matches!(registered, CommandOutcome::Registered(_));
    }
}
