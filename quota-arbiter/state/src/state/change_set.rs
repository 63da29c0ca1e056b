//! The changes of an applied log entry that matter to regions and to operators.

use std::collections::BTreeSet;

use quota_protocol::{
    CommandOutcome, ConcertId, DatabaseRegistration, PoolId, QuotaCommand, RegionId, Tickets,
};

use super::{ContinuedRegion, SoldTickets};

/// The changes of one log entry.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChangeSet {
    pub granted: Vec<(RegionId, PoolId, Tickets)>,
    pub returned: Vec<(RegionId, PoolId, Tickets)>,
    /// Regions whose return of numbered seats was accepted.
    pub accepted_seats: Vec<RegionId>,
    /// Tickets that regions reported as sold.
    pub sold: Vec<SoldTickets>,
    /// Regions that were registered, drained, resumed or written off.
    pub regions: BTreeSet<RegionId>,
    /// Something changed that concerns every region, such as a concert or the incarnation.
    pub all_regions: bool,
    /// Concerts that were created or changed.
    pub concerts: Vec<ConcertId>,
    /// Pools that may have changed.
    pub pools: Vec<PoolId>,
    /// Something changed that concerns every pool: a region's state, or a recovery.
    pub all_pools: bool,
    /// A region that has continued on an older database.
    pub continued: Option<ContinuedRegion>,
    /// The operator who ordered it.
    pub operator: Option<String>,
}

impl ChangeSet {
    pub(super) fn record(&mut self, command: &QuotaCommand, outcome: &CommandOutcome) {
        match (command, outcome) {
            (
                _,
                CommandOutcome::Unchanged
                | CommandOutcome::Ignored(_)
                | CommandOutcome::Refused(_)
                | CommandOutcome::FloorsRaised(_),
            )
            | (QuotaCommand::RegisterPage { .. }, CommandOutcome::Done) => {}
            (QuotaCommand::GrantUpTo { region, pool, .. }, CommandOutcome::Granted(tickets)) => {
                self.granted.push((*region, *pool, *tickets));
            }
            (
                QuotaCommand::AcceptReturn { region, pool, seats, .. },
                CommandOutcome::Returned(tickets),
            ) => {
                self.returned.push((*region, *pool, *tickets));
                self.accepted_seats.extend(seats.is_some().then_some(*region));
            }
            (
                QuotaCommand::Register(DatabaseRegistration { region, .. })
                | QuotaCommand::RegisterPage { page: DatabaseRegistration { region, .. }, .. }
                | QuotaCommand::Continue {
                    registration: DatabaseRegistration { region, .. }, ..
                }
                | QuotaCommand::WriteOff { region, .. }
                | QuotaCommand::Drain { region }
                | QuotaCommand::Resume { region }
                | QuotaCommand::AddRegion { region },
                _,
            ) => {
                self.regions.insert(*region);
                self.all_pools = true;
            }
            (QuotaCommand::BeginRecovery { .. } | QuotaCommand::FinishRecovery, _) => {
                (self.all_regions, self.all_pools) = (true, true);
            }
            (QuotaCommand::CreatePool { pool, .. }, _) => self.pools.push(*pool),
            _ => self.all_regions = true,
        }
    }

    /// Regions whose answer has changed.
    pub fn regions_to_notify(&self) -> BTreeSet<RegionId> {
        let granted = self.granted.iter().map(|(region, ..)| *region);
        granted.chain(self.regions.iter().chain(&self.accepted_seats).copied()).collect()
    }
}
