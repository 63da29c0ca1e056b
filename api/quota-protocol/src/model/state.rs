//! One state of the model: the issuer, the regions' databases, the messages under way, and facts
//! that only the model knows, such as the sales that really happened.

use std::{
    hash::{BuildHasher, Hash, Hasher},
    rc::Rc,
    sync::LazyLock,
};

use common_api::{SeatRun, SeatSet};
use foldhash::quality::FixedState;

use crate::{
    command::QuotaCommand,
    counters::SliceCounters,
    holder::{Holder, OrderState},
    ids::{DatabaseIdentity, Epoch, Incarnation, PoolId, RegionId},
    issuer::Issuer,
    message::{DatabaseRegistration, GrantUpdate, RegionReport, RegistrationAccepted},
    tickets::Tickets,
};

/// How often each event may happen in a region.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct RegionBounds {
    pub(super) holds: u32,
    pub(super) releases: u32,
    pub(super) refunds: u32,
    pub(super) returns: u32,
    /// Whether reports raise the floor.
    pub(super) reports: bool,
    /// Reports that may be delayed at the same time, while newer ones overtake them.
    pub(super) late_reports: usize,
    pub(super) backups: u32,
    pub(super) restores: u32,
    pub(super) failovers: u32,
    pub(super) losses: u32,
    pub(super) continuations: u32,
}

/// Limits of a search.
#[derive(Clone, Debug)]
pub(super) struct ModelBounds {
    pub(super) total: u32,
    /// Whether the tickets are adjacent seats, numbered from 0.
    pub(super) has_seats: bool,
    pub(super) regions: Vec<RegionBounds>,
    pub(super) total_changes: u32,
    pub(super) arbiter_restores: u32,
    /// Whether an operator may restore the arbiters without knowing their latest incarnation.
    pub(super) unknown_incarnation: bool,
    /// Whether to drop messages that can no longer have an effect. This joins states that differ
    /// only in such messages. A mutant may give them an effect, so its search keeps them.
    pub(super) drop_useless_messages: bool,
}

/// Accidents that have happened in a region.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct AccidentCounts {
    pub(super) backups: u32,
    pub(super) restores: u32,
    pub(super) failovers: u32,
    pub(super) losses: u32,
    pub(super) continuations: u32,
}

/// A return that was reported and may still arrive.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct SentReturn {
    pub(super) incarnation: Incarnation,
    pub(super) epoch: Epoch,
    pub(super) returned: Tickets,
    pub(super) seats: Option<SeatSet>,
}

/// A continuation that may still arrive, with the tickets of its database.
#[derive(Clone, Debug, Hash)]
pub(super) struct SentContinuation {
    pub(super) registration: DatabaseRegistration,
    pub(super) counters: SliceCounters,
    pub(super) sold_seats: SeatSet,
}

/// A report that may still arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct SentReport {
    pub(super) incarnation: Incarnation,
    pub(super) epoch: Epoch,
    pub(super) counters: SliceCounters,
}

#[derive(Clone, Debug)]
pub(super) struct ModelRegion {
    pub(super) id: RegionId,
    pub(super) database: Option<Holder>,
    pub(super) backup: Option<DatabaseBackup>,
    /// Messages that were sent and may still arrive.
    pub(super) updates: Vec<GrantUpdate>,
    pub(super) returns: Vec<SentReturn>,
    pub(super) reports: Vec<SentReport>,
    pub(super) registrations: Vec<DatabaseRegistration>,
    pub(super) acceptances: Vec<RegistrationAccepted>,
    pub(super) continuation: Option<SentContinuation>,
    pub(super) accidents: AccidentCounts,
    /// Number of databases, for new identities.
    pub(super) databases: u32,
    pub(super) facts: RegionFacts,
}

/// Facts that no program knows.
#[derive(Clone, Debug, Hash)]
pub(super) struct RegionFacts {
    /// Sales and refunds that really happened, in all databases.
    pub(super) sold: u32,
    pub(super) refunded: u32,
    /// Seats that are really sold and not refunded.
    pub(super) sold_seats: SeatSet,
    /// Refunds that a restored backup has lost. Their repetition gives nobody money or tickets
    /// twice.
    pub(super) lost_refunds: u32,
    /// The database has lost nothing, so it must never be refused or halted.
    pub(super) is_intact: bool,
    /// Number of times that the region started on an empty database.
    pub(super) generation: u32,
    /// Generation that the present database descends from.
    pub(super) database_generation: u32,
    /// Databases of this generation and of earlier ones are written off.
    pub(super) written_off_generation: Option<u32>,
    /// Last counters of the database before the present one.
    pub(super) last_counters: SliceCounters,
}

impl RegionFacts {
    pub(super) fn sold_net(&self) -> u32 {
        self.sold - self.refunded
    }
}

#[derive(Clone, Debug)]
pub(super) struct DatabaseBackup {
    pub(super) database: Holder,
    pub(super) generation: u32,
}

#[derive(Clone, Debug)]
pub(super) struct IssuerBackup {
    pub(super) issuer: Issuer,
    /// Generation of each region when the backup was made.
    pub(super) generations: Vec<u32>,
}

#[derive(Clone, Debug)]
pub(super) struct ModelState {
    pub(super) issuer: Issuer,
    /// Shared between states until one of them changes a region.
    pub(super) regions: Vec<Rc<ModelRegion>>,
    pub(super) total_changes: u32,
    pub(super) issuer_backup: Option<Rc<IssuerBackup>>,
    pub(super) arbiter_restores: u32,
}

/// The only pool of the model.
pub(super) fn pool() -> PoolId {
    static POOL: LazyLock<PoolId> = LazyLock::new(|| "demo/A".parse().unwrap());
    *POOL
}

impl ModelRegion {
    fn new(index: usize) -> Self {
        let id = ["east", "west", "south"][index].parse().unwrap();
        let mut region = Self {
            id,
            database: None,
            backup: None,
            updates: Vec::new(),
            returns: Vec::new(),
            reports: Vec::new(),
            registrations: Vec::new(),
            acceptances: Vec::new(),
            continuation: None,
            accidents: AccidentCounts::default(),
            databases: 0,
            facts: RegionFacts {
                sold: 0,
                refunded: 0,
                sold_seats: SeatSet::EMPTY,
                lost_refunds: 0,
                is_intact: true,
                generation: 0,
                database_generation: 0,
                written_off_generation: None,
                last_counters: SliceCounters::ZERO,
            },
        };
        region.database = Some(Holder::new(id, region.new_identity()));
        region
    }

    pub(super) fn new_identity(&mut self) -> DatabaseIdentity {
        self.databases += 1;
        DatabaseIdentity { system: 1, timeline: 1, copy: u128::from(self.databases) }
    }

    pub(super) fn counters(&self) -> SliceCounters {
        self.database.as_ref().map(|database| database.counters(&pool())).unwrap_or_default()
    }

    pub(super) fn report(&self) -> Option<RegionReport> {
        self.database.as_ref()?.report(|_| Default::default())
    }

    /// Drops messages that can no longer have an effect. A message without an effect now would need
    /// epochs, accepted returns, floors or counters to go down to have one later, and they only
    /// grow. A database with another identity begins a new epoch.
    fn drop_useless_messages(&mut self, issuer: &Issuer) {
        let Some(record) = issuer.regions().get(&self.id) else { return };
        let slice = issuer.slice(&self.id, &pool());
        let own_epoch = self.database.as_ref().and_then(Holder::epoch);
        let identity = self.database.as_ref().map(Holder::identity);
        let stored = self.database.as_ref().and_then(Holder::stored_registration);
        let stored_epoch = stored.map(|stored| stored.epoch);
        let counters = self.counters();
        self.acceptances.retain(|accepted| {
            Some(accepted.identity) == identity && Some(accepted.epoch) > stored_epoch
        });
        for update in self.updates.iter_mut().filter(|update| Some(update.epoch) == own_epoch) {
            for slice in &mut update.slices {
                if counters.first_decrease(&slice.floor).is_none() {
                    slice.floor = SliceCounters::ZERO;
                }
            }
        }
        let acceptances = &self.acceptances;
        let is_returning = self.seats().is_some_and(|seats| seats.open_return().is_some());
        self.updates.retain(|update| {
            if Some(update.epoch) == own_epoch {
                return update.slices.iter().any(|slice| {
                    slice.granted > counters.granted
                        || slice.floor != SliceCounters::ZERO
                        || (is_returning && slice.accepted == Some(counters.returned))
                });
            }
            let may_be_adopted = update.epoch == record.epoch
                || acceptances.iter().any(|accepted| accepted.epoch == update.epoch);
            may_be_adopted && own_epoch < Some(update.epoch)
        });
        self.updates.sort_by_key(|update| {
            let slice = &update.slices[0];
            (update.epoch, slice.granted, column_values(&slice.floor), slice.accepted)
        });
        self.updates.dedup();
        self.returns.retain(|sent| sent.epoch == record.epoch && sent.returned > slice.accepted);
        self.returns.sort();
        self.reports.retain(|sent| {
            let has_changes =
                !record.has_reported || slice.floor.first_decrease(&sent.counters).is_some();
            sent.epoch == record.epoch && has_changes
        });
        self.reports.sort_by_key(|sent| (sent.epoch, column_values(&sent.counters)));
        self.registrations.retain(|sent| sent.epoch_as_read == record.epoch);
        self.continuation.take_if(|sent| sent.registration.epoch_as_read != record.epoch);
    }

    fn hash_into(&self, hash: &mut impl Hasher) {
        self.database.is_some().hash(hash);
        if let Some(database) = &self.database {
            hash_holder(database, hash);
        }
        self.backup.is_some().hash(hash);
        if let Some(backup) = &self.backup {
            hash_holder(&backup.database, hash);
            backup.generation.hash(hash);
        }
        self.updates.len().hash(hash);
        for update in &self.updates {
            let slice = &update.slices[0];
            (update.incarnation, update.epoch, slice.granted, slice.floor).hash(hash);
            if slice.accepted.is_some() {
                (slice.accepted, &slice.seats).hash(hash);
            }
        }
        (&self.returns, &self.reports, &self.continuation).hash(hash);
        self.registrations.len().hash(hash);
        for sent in &self.registrations {
            let identity = sent.identity.copy;
            (identity, sent.incarnation, sent.epoch_as_read, &sent.database).hash(hash);
        }
        self.acceptances.len().hash(hash);
        for accepted in &self.acceptances {
            let seed = accepted.seeds.values().next();
            (accepted.identity.copy, accepted.incarnation, accepted.epoch, seed).hash(hash);
            accepted.seed_seats.values().next().hash(hash);
        }
        (self.accidents, self.databases, &self.facts).hash(hash);
    }
}

impl ModelState {
    /// The initial state: every region has registered its first database, and nothing is granted.
    pub(super) fn new(bounds: &ModelBounds) -> Self {
        let mut issuer = Issuer::default();
        let total = Tickets::from_u32(bounds.total);
        let seats = bounds.has_seats.then(|| SeatRun::new(0, bounds.total).into());
        issuer.apply(&QuotaCommand::CreatePool { pool: pool(), total, seats });
        let mut state = Self {
            issuer,
            regions: (0..bounds.regions.len()).map(|i| Rc::new(ModelRegion::new(i))).collect(),
            total_changes: 0,
            issuer_backup: None,
            arbiter_restores: 0,
        };
        for region in 0..state.regions.len() {
            state.register_or_write_off(region).unwrap();
            state.send_messages(region, bounds);
        }
        state
    }

    /// Sends every message that the issuer and a region can send now.
    pub(super) fn send_messages(&mut self, region: usize, bounds: &ModelBounds) {
        let may_return = bounds.regions[region].returns > 0;
        let region = Rc::make_mut(&mut self.regions[region]);
        if let Some(update) = self.issuer.grant_update(&region.id, |_| Tickets::ZERO)
            && !region.updates.contains(&update)
        {
            region.updates.push(update);
        }
        if let Some(report) = region.report().filter(|_| may_return) {
            let RegionReport { incarnation, epoch, .. } = report;
            for pool in &report.pools {
                let (returned, seats) = (pool.counters.returned, pool.returning.clone());
                let sent = SentReturn { incarnation, epoch, returned, seats };
                if !sent.returned.is_zero() && !region.returns.contains(&sent) {
                    region.returns.push(sent);
                }
            }
        }
        if bounds.drop_useless_messages {
            region.drop_useless_messages(&self.issuer);
        }
    }

    pub(super) fn fingerprint(&self) -> u64 {
        let mut hash = FixedState::with_seed(0x7161_6f74).build_hasher();
        hash_issuer(&self.issuer, &mut hash);
        self.issuer_backup.is_some().hash(&mut hash);
        if let Some(backup) = &self.issuer_backup {
            hash_issuer(&backup.issuer, &mut hash);
            backup.generations.hash(&mut hash);
        }
        for region in &self.regions {
            region.hash_into(&mut hash);
        }
        (self.total_changes, self.arbiter_restores).hash(&mut hash);
        hash.finish()
    }
}

fn hash_holder(holder: &Holder, hash: &mut impl Hasher) {
    let stored = holder.stored_registration();
    let stored = stored.map(|stored| (stored.incarnation, stored.epoch, stored.registered_as.copy));
    let halted = holder.halted().is_some();
    (holder.identity().copy, holder.incarnation(), stored, halted).hash(hash);
    for row in holder.rows().values() {
        (row.counters, row.epoch, row.registered_as.copy, row.seeded).hash(hash);
    }
    if let Some(seats) = holder.seats(&pool()) {
        seats.hash(hash);
        for (id, order) in holder.orders() {
            if matches!(order.state, OrderState::Held | OrderState::Sold) {
                (order.state, holder.order_seats().get(id)).hash(hash);
            }
        }
    }
    // Without seats every order is for one ticket, so only the number in each state matters.
    let mut orders_by_state = [0_u32; 4];
    for order in holder.orders().values() {
        let index = match order.state {
            OrderState::Held => 0,
            OrderState::Released => 1,
            OrderState::Sold => 2,
            OrderState::Refunded => 3,
        };
        orders_by_state[index] += 1;
    }
    (orders_by_state, holder.undebited_sum()).hash(hash);
}

fn hash_issuer(issuer: &Issuer, hash: &mut impl Hasher) {
    issuer.incarnation().hash(hash);
    let waiting = issuer.recovering();
    waiting.map(|waiting| waiting.len()).hash(hash);
    for pool in issuer.pools().values() {
        (pool.total, pool.unallocated, &pool.seats).hash(hash);
        for (region, slice) in &pool.slices {
            (region.as_str(), slice).hash(hash);
        }
    }
    for (id, record) in issuer.regions() {
        (record.state, record.epoch, record.oldest_epoch, record.has_reported).hash(hash);
        let copy = record.identity.map(|identity| identity.copy);
        let is_waiting = waiting.is_some_and(|waiting| waiting.contains(id));
        (copy, record.seeded, is_waiting).hash(hash);
    }
}

fn column_values(counters: &SliceCounters) -> [Tickets; 6] {
    counters.columns().map(|(_, value)| value)
}
