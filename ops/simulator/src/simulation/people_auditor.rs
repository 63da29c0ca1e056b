//! Judges what happened to people: limits over all regions, and a final answer for every accepted
//! join.

use std::collections::{BTreeMap, BTreeSet};

use quota_protocol::OrderId;
use sale::tickets_elsewhere::registrar;

use super::{
    people::{LIMITS, LimitedBuyer, orders_of},
    region::SimulatedRegion,
};

#[derive(Debug, Default)]
pub(crate) struct PeopleAuditor {
    /// Region of every accepted join.
    joins: BTreeMap<OrderId, usize>,
    /// Joins that got a final answer without tickets.
    ended: BTreeSet<OrderId>,
    /// Regions without whose answer an order's tickets were held.
    skipped: BTreeMap<OrderId, BTreeSet<usize>>,
}

impl PeopleAuditor {
    pub(crate) fn note_join(&mut self, region: usize, order: OrderId) {
        self.joins.insert(order, region);
    }

    pub(crate) fn note_end(&mut self, order: OrderId) {
        self.ended.insert(order);
    }

    pub(crate) fn note_skipped(&mut self, order: OrderId, regions: impl Iterator<Item = usize>) {
        self.skipped.insert(order, regions.collect());
    }

    /// Nobody has more tickets than the limit, in a region and all others that it was not cut off
    /// from. So a person exceeds it by at most one full limit per region that was cut off.
    pub(crate) fn invariant_limits(
        &self,
        regions: &[SimulatedRegion],
        region: usize,
        buyer: LimitedBuyer,
    ) -> Result<(), String> {
        let most = u32::from(match buyer {
            LimitedBuyer::Account(_) => LIMITS.per_person,
            LimitedBuyer::Document(_) => LIMITS.per_identity.unwrap_or(u16::MAX),
        });
        let counts =
            |other: &usize| *other == region || !self.were_cut_off(regions, buyer, region, *other);
        let counted = (0..regions.len()).filter(counts);
        let tickets = counted.map(|region| regions[region].tickets_of(buyer).tickets).sum::<u32>();
        if tickets <= most {
            return Ok(());
        }
        Err(format!("limits: {buyer} has {tickets} tickets, of at most {most}"))
    }

    /// Whether one of two regions held tickets for the buyer without an answer of the other one or
    /// of the buyer's registrar, or one of the three has lost what it knew.
    fn were_cut_off(
        &self,
        regions: &[SimulatedRegion],
        buyer: LimitedBuyer,
        one: usize,
        other: usize,
    ) -> bool {
        let involved = [one, other, registrar(buyer.hash(), regions.len())];
        let has_skipped = |(order, skipped): (&OrderId, &BTreeSet<usize>)| {
            let is_here = self.joins.get(order).is_some_and(|at| [one, other].contains(at));
            is_here && involved.iter().any(|region| skipped.contains(region))
        };
        let mut orders =
            buyer.accounts().flat_map(|account| self.skipped.range(orders_of(account)));
        involved.iter().any(|region| regions[*region].has_lost_rows) || orders.any(has_skipped)
    }

    /// Every accepted join has led to tickets or to another final answer, or is still queued for
    /// tickets that do not exist.
    pub(crate) fn invariant_final_answers(&self, regions: &[SimulatedRegion]) -> Vec<String> {
        let is_known = |(order, region): &(&OrderId, &usize)| {
            let region = &regions[**region];
            let is_queued = region.queue.iter().any(|buyer| buyer.order == **order);
            let has_order =
                region.database.as_ref().is_some_and(|rows| rows.orders().contains_key(*order));
            let answers = [is_queued, has_order, self.ended.contains(*order)];
            region.has_lost_rows || answers.iter().filter(|answer| **answer).count() == 1
        };
        let lost = self.joins.iter().filter(|join| !is_known(join));
        let text = |(order, region)| {
            format!("final answers: order {order} in region {region} has none, or more than one")
        };
        lost.map(text).collect()
    }
}
