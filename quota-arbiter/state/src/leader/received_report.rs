//! The latest counters and demand of one region, put together from the changes in its reports.

use std::collections::{BTreeMap, BTreeSet};

use arbiter_api::{ChangeCursor, ChangeSpan, SpanOrder};
use quota_protocol::{
    Epoch, Incarnation, Issuer, PoolId, QuotaCommand, RegionId, RegionReport,
    issuer::ReportedChanges,
    message::{PoolReport, QueueDemand},
};

/// The rows that a region has reported under one registration.
#[derive(Debug)]
pub(super) struct ReceivedReport {
    region: RegionId,
    incarnation: Incarnation,
    epoch: Epoch,
    /// When the latest usable report arrived.
    pub(super) at_ms: u64,
    pub(super) cursor: Option<ChangeCursor>,
    /// All pages have arrived once, so a pool without a row has neither tickets nor demand.
    pub(super) is_complete: bool,
    rows: BTreeMap<PoolId, PoolReport>,
    /// Rows whose returns or floors may not be applied yet.
    unapplied: BTreeSet<PoolId>,
}

impl ReceivedReport {
    /// A table without rows for the registration of a report.
    pub(super) fn new(report: &RegionReport) -> Self {
        Self {
            region: report.region,
            incarnation: report.incarnation,
            epoch: report.epoch,
            at_ms: 0,
            cursor: None,
            is_complete: false,
            rows: BTreeMap::new(),
            unapplied: BTreeSet::new(),
        }
    }

    /// How a report relates to those before it. One without a span has all rows.
    pub(super) fn order(
        known: Option<&Self>,
        report: &RegionReport,
        span: Option<ChangeSpan>,
    ) -> SpanOrder {
        let registration = (report.incarnation, report.epoch);
        let known = known.filter(|known| (known.incarnation, known.epoch) == registration);
        span.map_or(SpanOrder::First, |span| span.order(known.and_then(|known| known.cursor)))
    }

    /// Takes a report that is the first or the next one. Returns the pools whose rows differ now.
    pub(super) fn take(
        &mut self,
        report: RegionReport,
        span: Option<ChangeSpan>,
        order: SpanOrder,
    ) -> Vec<PoolId> {
        let mut replaced = BTreeMap::new();
        if order == SpanOrder::First {
            replaced = std::mem::replace(self, Self::new(&report)).rows;
        }
        self.cursor = span.map(|span| span.end());
        self.is_complete |= span.is_none_or(|span| span.is_last);
        let mut changed = Vec::new();
        for row in report.pools {
            let before = self.rows.remove(&row.pool);
            if before.or_else(|| replaced.remove(&row.pool)).as_ref() != Some(&row) {
                changed.push(row.pool);
            }
            self.unapplied.insert(row.pool);
            self.rows.insert(row.pool, row);
        }
        changed.extend(replaced.into_keys());
        changed
    }

    pub(super) fn row(&self, pool: &PoolId) -> Option<&PoolReport> {
        self.rows.get(pool)
    }

    /// The pools in which buyers wait or have joined lately.
    pub(super) fn pools_with_demand(&self) -> impl Iterator<Item = PoolId> {
        let rows = self.rows.values().filter(|row| row.demand != QueueDemand::default());
        rows.map(|row| row.pool)
    }

    /// Whether the rows belong to the region's present registration.
    pub(super) fn is_current(&self, issuer: &Issuer) -> bool {
        let current = issuer.current_registration(&self.region);
        (self.incarnation, self.epoch) == (current.incarnation, current.epoch)
            && current.identity.is_some()
    }

    /// Pools of the latest rows in which the region lacks a grant or is below its floor.
    pub(super) fn rows_behind<'a>(&'a self, issuer: &'a Issuer) -> impl Iterator<Item = PoolId> {
        let rows = self.unapplied.iter().filter_map(|pool| self.rows.get(pool));
        let behind = rows.filter(|row| {
            let slice = issuer.slice(&self.region, &row.pool);
            row.counters.granted < slice.granted
                || row.counters.first_decrease(&slice.floor).is_some()
        });
        behind.map(|row| row.pool)
    }

    /// The returns and floors that the rows call for, again in each round until they are applied.
    pub(super) fn unapplied_changes(&mut self, issuer: &Issuer) -> ReportedChanges {
        let Self { region, incarnation, epoch, .. } = *self;
        let rows = self.unapplied.iter().filter_map(|pool| self.rows.get(pool));
        let report = RegionReport { region, incarnation, epoch, pools: rows.cloned().collect() };
        let changes = issuer.read_report(&report);
        let returned = changes.returns.iter().flat_map(QuotaCommand::named_pools);
        self.unapplied = returned.chain(changes.floors.iter().map(|floor| floor.pool)).collect();
        changes
    }
}
