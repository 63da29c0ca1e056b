//! Judges a run by what the disks contain and what buyers got. It shares no code with the
//! simulation, only the protocol's invariants.

use std::collections::BTreeMap;

use arbiter_state::state::ReplicatedState;
use quota_protocol::{
    DatabaseIdentity, Epoch, Holder, Incarnation, OrderId, PoolId, RegionId, SliceCounters,
    Tickets,
    command::CountedSales,
    holder::BuyerOrder,
    invariant::{
        invariant_agreement, invariant_conservation, invariant_growth, invariant_no_oversell,
        invariant_nothing_stranded, invariant_order_seats, invariant_orders, invariant_row,
        invariant_slice_seats,
    },
    issuer::{RegionState, Slice},
};

use crate::{arbiter::AppliedDigest, seat_auditor::SeatAuditor};

/// Further problems are dropped: they are usually consequences of the first ones.
const PROBLEMS_MAX: usize = 10;

#[derive(Debug, Default)]
pub(crate) struct Auditor {
    /// Digest of each log entry's result, by the first arbiter that applied it.
    log: BTreeMap<u64, u64>,
    incarnation: Incarnation,
    /// Most tickets that any arbiter of this incarnation has granted and taken back.
    slices: BTreeMap<(RegionId, PoolId), Slice>,
    /// Last epoch in which each region was written off.
    written_off: BTreeMap<RegionId, Epoch>,
    /// Orders that are sold and not refunded, in all databases that ever existed.
    sold_orders: BTreeMap<(RegionId, OrderId), BuyerOrder>,
    /// Sales and refunds that really happened.
    sales: BTreeMap<(RegionId, PoolId), CountedSales>,
    /// Last counters of each slice in each database.
    counters: BTreeMap<(DatabaseIdentity, PoolId), SliceCounters>,
    pub(crate) seated_pool: Option<PoolId>,
    seats: SeatAuditor,
    pub(crate) sold_order_count: u64,
    pub(crate) problems: Vec<String>,
}

impl Auditor {
    pub(crate) fn problem(&mut self, what: impl std::fmt::Display) {
        if self.problems.len() < PROBLEMS_MAX {
            self.problems.push(what.to_string());
        }
    }

    fn check<E: std::fmt::Display>(
        &mut self,
        place: impl std::fmt::Display,
        result: Result<(), E>,
    ) {
        if let Err(error) = result {
            self.problem(format!("{place}: {error}"));
        }
    }

    /// Checks that all arbiters get the same result for the same log entry.
    pub(crate) fn check_applied(&mut self, arbiter: u64, entry: &AppliedDigest) {
        let AppliedDigest { index, digest, .. } = *entry;
        if *self.log.entry(index).or_insert(digest) != digest {
            self.problem(format!("arbiter {arbiter} has another result for log entry {index}"));
        }
    }

    /// Checks the state of an arbiter after it has applied log entries.
    pub(crate) fn check_state(&mut self, state: &ReplicatedState) {
        let issuer = state.issuer();
        // A repeated recovery begins another incarnation in the same log.
        self.incarnation = self.incarnation.max(issuer.incarnation());
        if let Some(forgotten) = issuer.forgotten() {
            self.problem(forgotten);
        }
        for (id, pool) in issuer.pools() {
            self.check(id, invariant_conservation(issuer, pool));
            self.check(id, self.seats.check_longest_run(issuer, pool));
            for (region, slice) in &pool.slices {
                let highest = self.slices.entry((*region, *id)).or_default();
                highest.granted = highest.granted.max(slice.granted);
                highest.accepted = highest.accepted.max(slice.accepted);
            }
        }
        for (id, record) in issuer.regions() {
            if record.state == RegionState::WrittenOff {
                let last = self.written_off.entry(*id).or_default();
                *last = record.epoch.max(*last);
            }
        }
    }

    /// Checks a database after it has committed a transaction.
    pub(crate) fn check_database(&mut self, region: RegionId, database: &Holder) {
        // The invariant of agreement does not hold for databases that are written off, and only
        // after a registration do restored arbiters know what a region was granted.
        let written_off = self.written_off.get(&region).copied().unwrap_or_default();
        let is_registered = database
            .own_registration()
            .is_some_and(|own| own.incarnation == self.incarnation && own.epoch > written_off);
        for (pool, row) in database.rows() {
            self.check(format_args!("{region} {pool}"), invariant_row(&row.counters));
            let before = self.counters.insert((database.identity(), *pool), row.counters);
            let growth = invariant_growth(&before.unwrap_or_default(), &row.counters);
            self.check(format_args!("{region} {pool}"), growth);
            if is_registered {
                let slice = self.slices.get(&(region, *pool)).copied().unwrap_or_default();
                let agreement = invariant_agreement(&slice, &row.counters);
                self.check(format_args!("{region} {pool}"), agreement);
            }
        }
    }

    /// Checks the seats of a database after a flush of its disk.
    pub(crate) fn check_seats(&mut self, database: &Holder) {
        let Some(pool) = self.seated_pool else { return };
        if let Some(seats) = database.seats(&pool) {
            self.check(database.region(), invariant_slice_seats(&database.counters(&pool), seats));
        }
    }

    /// Records a committed sale. `total` is the highest known total of the pool.
    pub(crate) fn note_sale(
        &mut self,
        database: &Holder,
        id: OrderId,
        order: &BuyerOrder,
        total: Tickets,
    ) {
        let (region, pool) = (database.region(), order.pool);
        if self.seated_pool == Some(pool) {
            let result = self.seats.note_sale(database, id, order.tickets);
            self.check(region, result);
        }
        self.sold_order_count += 1;
        if self.sold_orders.insert((region, id), *order).is_some() {
            self.problem(format!("{region} sold order {id} twice"));
        }
        self.sales_mut(region, pool).sold += order.tickets;
        let sales = self.sales.values().filter(|sales| sales.pool == pool);
        let sold = sales.map(|sales| sales.sold - sales.refunded).sum();
        self.check(pool, invariant_no_oversell(sold, total));
    }

    /// Records a committed refund.
    pub(crate) fn note_refund(&mut self, region: RegionId, id: OrderId) {
        self.seats.note_refund(region, id);
        match self.sold_orders.remove(&(region, id)) {
            Some(order) => self.sales_mut(region, order.pool).refunded += order.tickets,
            None => self.problem(format!("{region} refunded order {id}, which was not sold")),
        }
    }

    fn sales_mut(&mut self, region: RegionId, pool: PoolId) -> &mut CountedSales {
        self.sales.entry((region, pool)).or_insert(no_sales(pool))
    }

    /// Sales of a region in all its databases, as an operator counts them after fencing.
    pub(crate) fn counted_sales(&self, region: RegionId, pool: PoolId) -> CountedSales {
        let seats = (self.seated_pool == Some(pool)).then(|| self.seats.sold_by(region));
        CountedSales { seats, ..self.sales.get(&(region, pool)).cloned().unwrap_or(no_sales(pool)) }
    }

    /// Prepares for the new log of arbiters that were restored from a backup.
    pub(crate) fn begin_log(&mut self, incarnation: Incarnation) {
        self.incarnation = incarnation;
        self.log.clear();
        self.slices.clear();
        self.written_off.clear();
    }

    /// Checks that every database agrees with the issuer, and that every ticket is accounted for.
    pub(crate) fn check_at_rest(
        &mut self,
        state: &ReplicatedState,
        regions: &[(RegionId, Option<&Holder>)],
    ) {
        for (id, pool) in state.issuer().pools() {
            let mut counters_of_pool = Vec::new();
            for (region, database) in regions {
                let slice = pool.slices.get(region).copied().unwrap_or_default();
                let Some(database) = database else {
                    counters_of_pool.push(slice.floor);
                    continue;
                };
                let counters = database.counters(id);
                let sales = self.counted_sales(*region, *id);
                if (counters.granted, counters.returned) != (slice.granted, slice.accepted) {
                    self.problem(format!("at rest, {region} {id}: {counters:?}, but {slice:?}"));
                }
                if counters.sold_net() != sales.sold - sales.refunded {
                    self.problem(format!("at rest, {region} {id}: {counters:?}, but {sales:?}"));
                }
                self.check(format_args!("at rest, {region}"), invariant_orders(database));
                self.check(format_args!("at rest, {region}"), invariant_order_seats(database));
                counters_of_pool.push(counters);
            }
            let databases = regions.iter().filter_map(|(_, database)| *database);
            let free = databases.filter_map(|database| Some(&database.seats(id)?.free));
            let result = self.seats.check_at_rest(pool, &free.collect::<Vec<_>>());
            self.check(format_args!("at rest, {id}"), result);
            let counters = counters_of_pool.into_iter();
            let result = invariant_nothing_stranded(pool.unallocated, counters, pool.total);
            self.check(format_args!("at rest, {id}"), result);
        }
    }
}

fn no_sales(pool: PoolId) -> CountedSales {
    CountedSales { pool, sold: Tickets::ZERO, refunded: Tickets::ZERO, seats: None }
}
