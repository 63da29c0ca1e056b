//! Recovery of arbiters that were restored from a backup and so have lost grants and returns.
//! Nothing is granted until every region has registered again, under a new incarnation, and has
//! reported what it was granted and what it returned.

use common_api::SeatSet;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{Issuer, RegionState, apply::CommandResult, command::CommandOutcome};
use crate::{
    ids::{Incarnation, PoolId, RegionId},
    tickets::Tickets,
};

/// Why a recovery cannot begin or end.
#[derive(Clone, Debug, Error, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RecoveryRefused {
    /// The new incarnation does not follow the present one.
    #[error("the incarnation is already {0}; begin one that follows it")]
    OldIncarnation(Incarnation),
    /// No recovery has begun.
    #[error("the arbiters are not in recovery")]
    NotRecovering,
    /// These regions have not registered yet.
    #[error("these regions have not registered yet: {0:?}")]
    Waiting(Vec<RegionId>),
    /// The regions hold more tickets of a pool than it has.
    #[error("the regions hold {out} tickets of {pool}, which has only {total}; raise its total")]
    TotalTooSmall {
        pool: PoolId,
        /// Tickets granted to regions and not returned.
        out: Tickets,
        /// Tickets in the pool.
        total: Tickets,
    },
    /// A region holds seats that are not in the pool: they were moved there after the backup.
    #[error("a region holds the seats {seats} of {pool}, which lacks them; move them to this tier")]
    SeatsOutsideTier {
        pool: PoolId,
        /// The first of these seats.
        seats: SeatSet,
    },
}

impl Issuer {
    pub(super) fn begin_recovery(
        &mut self,
        incarnation: Incarnation,
        regions: &[RegionId],
    ) -> CommandResult {
        // Compares counts, not whole incarnations, so that it refuses a number without random bits
        // that an operator made up.
        if incarnation.count() <= self.incarnation.count() {
            return Err(RecoveryRefused::OldIncarnation(self.incarnation).into());
        }
        for region in regions {
            self.add_region(*region);
        }
        self.incarnation = incarnation;
        for pool in self.pools.values_mut() {
            pool.forgotten = None;
        }
        for (id, record) in &mut self.regions {
            record.start_epoch(record.epoch.next());
            if record.state == RegionState::WrittenOff && !regions.contains(id) {
                record.oldest_epoch = record.epoch.next();
                continue;
            }
            // The region may have started again after the backup was made, and then holds tickets.
            // `oldest_epoch` still refuses its databases from before the write-off.
            if record.state == RegionState::WrittenOff {
                record.state = RegionState::Active;
            }
            record.identity = None;
        }
        let running = self.regions.iter().filter(|(_, r)| r.state != RegionState::WrittenOff);
        self.recovery = Some(running.map(|(id, _)| *id).collect());
        Ok(CommandOutcome::Done)
    }

    /// Sets a pool's total, also to a lower one, if the arbiters are in recovery; returns whether
    /// it did. For tickets that left the pool after the backup. The end of the recovery checks it.
    pub fn correct_total_in_recovery(&mut self, pool: &PoolId, total: Tickets) -> bool {
        let pool =
            self.pools.get_mut(pool).filter(|pool| self.recovery.is_some() && pool.seats.is_none());
        pool.map(|pool| pool.total = total).is_some()
    }

    pub(super) fn finish_recovery(&mut self) -> CommandResult {
        let waiting = self.recovery.as_ref().ok_or(RecoveryRefused::NotRecovering)?;
        if !waiting.is_empty() {
            return Err(RecoveryRefused::Waiting(waiting.iter().copied().collect()).into());
        }
        let conflicts = self.check_recovered_seats()?;
        let mut unallocated = Vec::new();
        for (id, pool) in self.pools.iter().filter(|(_, pool)| pool.seats.is_none()) {
            let out = pool.slices.values().map(|slice| slice.granted - slice.accepted).sum();
            let total = pool.total;
            let too_small = RecoveryRefused::TotalTooSmall { pool: *id, out, total };
            unallocated.push(total.checked_sub(out).ok_or(too_small)?);
        }
        let without_seats = self.pools.values_mut().filter(|pool| pool.seats.is_none());
        for (pool, unallocated) in without_seats.zip(unallocated) {
            pool.unallocated = unallocated;
        }
        for (id, pool) in &mut self.pools {
            pool.recount_seats();
            if let Some(conflict) = conflicts.get(&id.concert) {
                pool.forgotten = Some(conflict.clone());
            }
        }
        self.recovery = None;
        Ok(CommandOutcome::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ActionEffect, ArbitersBehind, DatabaseIdentity, Epoch, Holder, HolderAction, QuotaCommand,
        command::{CommandIgnored, FloorUpdate},
        holder::RegistrationStep,
        issuer::ReportedChanges,
    };

    fn east() -> RegionId {
        "east".parse().unwrap()
    }

    fn pool() -> PoolId {
        "demo/A".parse().unwrap()
    }

    fn tickets(number: u32) -> Tickets {
        Tickets::from_u32(number)
    }

    /// Registers the database if it has to, then delivers one update and one report.
    fn exchange_messages(issuer: &mut Issuer, database: &mut Holder) {
        let current = issuer.current_registration(&east());
        if database.next_registration_step(&current) == RegistrationStep::Register {
            let observe = HolderAction::Observe(current.incarnation);
            database.apply(Epoch::default(), &observe).unwrap();
            let request = QuotaCommand::Register(database.registration_request(&current));
            let CommandOutcome::Registered(accepted) = issuer.apply(&request) else {
                panic!("the database is not registered")
            };
            let adopted = database.apply(Epoch::default(), &HolderAction::Adopt(accepted));
            assert_eq!(adopted, Ok(ActionEffect::Changed));
        }
        let update = issuer.grant_update(&east(), |_| Tickets::ZERO).unwrap();
        database.apply(Epoch::default(), &HolderAction::Deliver(update)).unwrap();
        let report = database.report(|_| Default::default()).unwrap();
        let ReportedChanges { returns, floors } = issuer.read_report(&report);
        for command in returns.into_iter().chain([QuotaCommand::RaiseFloors { updates: floors }]) {
            issuer.apply(&command);
        }
    }

    fn grant(issuer: &mut Issuer, granted: u32) -> CommandOutcome {
        let epoch = issuer.current_registration(&east()).epoch;
        let (region, pool, granted) = (east(), pool(), tickets(granted));
        issuer.apply(&QuotaCommand::GrantUpTo { region, epoch, pool, granted, seats: None })
    }

    fn begin_recovery(issuer: &mut Issuer, incarnation: Incarnation) -> CommandOutcome {
        issuer.apply(&QuotaCommand::BeginRecovery { incarnation, regions: vec![east()] })
    }

    /// A pool of ten tickets, of which one region was granted six after a backup of the issuer.
    struct GrantAfterBackup {
        issuer: Issuer,
        backup: Issuer,
        database: Holder,
    }

    impl GrantAfterBackup {
        fn new() -> Self {
            let mut issuer = Issuer::default();
            issuer.apply(&QuotaCommand::CreatePool {
                pool: pool(),
                total: tickets(10),
                seats: None,
            });
            let identity = DatabaseIdentity { system: 1, timeline: 1, copy: 1 };
            let mut database = Holder::new(east(), identity);
            exchange_messages(&mut issuer, &mut database);
            let backup = issuer.clone();
            assert_eq!(grant(&mut issuer, 6), CommandOutcome::Granted(tickets(6)));
            exchange_messages(&mut issuer, &mut database);
            assert_eq!(database.counters(&pool()).available(), tickets(6));
            Self { issuer, backup, database }
        }
    }

    #[test]
    fn arbiters_restored_without_recovery_stop_granting_after_the_first_report() {
        let GrantAfterBackup { backup: mut issuer, mut database, .. } = GrantAfterBackup::new();
        let last = issuer.incarnation();
        exchange_messages(&mut issuer, &mut database);
        let forgotten = issuer.forgotten().unwrap();
        assert_eq!((forgotten.database, forgotten.granted), (tickets(6), Tickets::ZERO));
        assert!(forgotten.to_string().contains("Begin a recovery"), "{forgotten}");
        assert_eq!(grant(&mut issuer, 10), CommandIgnored::Frozen.into());
        assert_eq!(database.halted(), None);

        assert_eq!(begin_recovery(&mut issuer, last.following(3)), CommandOutcome::Done);
        exchange_messages(&mut issuer, &mut database);
        assert_eq!(issuer.apply(&QuotaCommand::FinishRecovery), CommandOutcome::Done);
        assert_eq!(issuer.forgotten(), None);
        assert_eq!(issuer.pools()[&pool()].unallocated, tickets(4));
        assert_eq!(grant(&mut issuer, 10), CommandOutcome::Granted(tickets(4)));
    }

    #[test]
    fn arbiters_restored_without_recovery_accept_no_return_of_a_grant_that_they_lost() {
        let GrantAfterBackup { backup: mut issuer, mut database, .. } = GrantAfterBackup::new();
        let epoch = database.epoch().unwrap();
        let give_back = HolderAction::Return { pool: pool(), tickets: tickets(5) };
        database.apply(epoch, &give_back).unwrap();
        let returned = database.counters(&pool()).returned;
        let accept = QuotaCommand::AcceptReturn {
            region: east(),
            epoch,
            pool: pool(),
            returned,
            seats: None,
        };
        assert_eq!(issuer.apply(&accept), CommandIgnored::Frozen.into());
        assert!(issuer.forgotten().is_some());
        assert_eq!(issuer.pools()[&pool()].unallocated, tickets(10));
    }

    #[test]
    fn a_report_of_known_grants_is_no_evidence_of_a_lost_grant() {
        let GrantAfterBackup { mut issuer, mut database, .. } = GrantAfterBackup::new();
        exchange_messages(&mut issuer, &mut database);
        let (epoch, counters) = (database.epoch().unwrap(), database.counters(&pool()));
        let updates = vec![FloorUpdate { region: east(), epoch, pool: pool(), counters }];
        issuer.apply(&QuotaCommand::RaiseFloors { updates });
        assert_eq!(issuer.forgotten(), None);
        assert_eq!(grant(&mut issuer, 7), CommandOutcome::Granted(tickets(1)));
    }

    #[test]
    fn regions_ignore_restored_arbiters_until_their_incarnation_is_the_latest() {
        let GrantAfterBackup { backup, mut database, .. } = GrantAfterBackup::new();
        let (mut first, mut second) = (backup.clone(), backup);
        let incarnation = first.incarnation().following(9);
        assert_eq!(begin_recovery(&mut first, incarnation), CommandOutcome::Done);
        exchange_messages(&mut first, &mut database);
        assert_eq!(first.apply(&QuotaCommand::FinishRecovery), CommandOutcome::Done);

        // An operator who does not know of the first recovery restores the same backup again.
        let lower = second.incarnation().following(4);
        assert_eq!(begin_recovery(&mut second, lower), CommandOutcome::Done);
        let behind = ArbitersBehind { known: incarnation, arbiters: lower };
        let current = second.current_registration(&east());
        let step = database.next_registration_step(&current);
        assert_eq!(step, RegistrationStep::ArbitersBehind(behind));
        assert_eq!(second.behind(database.incarnation()), Some(behind));
        let register = QuotaCommand::Register(database.registration_request(&current));
        assert_eq!(second.apply(&register), CommandIgnored::OtherIncarnation.into());
        let waiting = CommandOutcome::Refused(RecoveryRefused::Waiting(vec![east()]).into());
        assert_eq!(second.apply(&QuotaCommand::FinishRecovery), waiting);
        assert_eq!(database.halted(), None);

        let highest = behind.known.following(1);
        assert_eq!(begin_recovery(&mut second, highest), CommandOutcome::Done);
        exchange_messages(&mut second, &mut database);
        assert_eq!(second.apply(&QuotaCommand::FinishRecovery), CommandOutcome::Done);
        assert_eq!(second.pools()[&pool()].unallocated, tickets(4));
    }

    #[test]
    fn a_recovery_needs_an_incarnation_with_a_higher_count() {
        let refused =
            |present| CommandOutcome::Refused(RecoveryRefused::OldIncarnation(present).into());
        let mut issuer = Issuer::default();
        let initial = issuer.incarnation();
        assert_eq!(begin_recovery(&mut issuer, Incarnation::new(7)), refused(initial));
        let first = initial.following(7);
        assert_eq!(begin_recovery(&mut issuer, first), CommandOutcome::Done);
        assert_eq!(begin_recovery(&mut issuer, initial.following(8)), refused(first));
    }
}
