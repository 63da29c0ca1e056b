//! The latest vitals of all region nodes. They are kept beside the node's thread, which needs only
//! the progress of draws.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Instant,
};

use arbiter_api::{
    draws::DrawVitals,
    vitals::{NodeVitals, QueueVitals, RegionFault, SettingFinding},
};
use arbiter_state::log_entry::{LogFeature, OperatorCommand};
use common::http::Refusal;
use parking_lot::Mutex;
use quota_protocol::{ConcertId, RegionId};
use region_api::{
    Code,
    wire::{DrawSettings, DrawState},
};

use crate::limits::{NODES_PER_REGION_MAX, VITALS_VALID};

/// Vitals by node, with the time of their arrival.
type ReceivedVitals = BTreeMap<String, (Instant, NodeVitals)>;

/// The latest vitals of all regions.
#[derive(Default)]
pub struct NodeReports(Mutex<BTreeMap<RegionId, ReceivedVitals>>);

/// The vitals of those nodes of a region that have reported lately.
#[derive(Clone, Debug, Default)]
pub struct RegionVitals(pub Vec<NodeVitals>);

impl NodeReports {
    pub fn note(&self, region: RegionId, vitals: NodeVitals, now: Instant) {
        let mut regions = self.0.lock();
        let nodes = regions.entry(region).or_default();
        nodes.retain(|_, (at, _)| now.duration_since(*at) < VITALS_VALID);
        if nodes.len() < NODES_PER_REGION_MAX || nodes.contains_key(&vitals.node) {
            nodes.insert(vitals.node.clone(), (now, vitals));
        }
    }

    /// Regions of which a node has reported lately.
    pub fn recent(&self) -> BTreeMap<RegionId, RegionVitals> {
        let regions = self.0.lock();
        let recent = regions.iter().map(|(region, nodes)| {
            let nodes = nodes.values().filter(|(at, _)| at.elapsed() < VITALS_VALID);
            (*region, RegionVitals(nodes.map(|(_, vitals)| vitals.clone()).collect()))
        });
        recent.filter(|(_, vitals)| !vitals.0.is_empty()).collect()
    }

    /// Refuses to define a concert with a price while a running node has no payment provider.
    pub fn check_nodes_charge(&self, command: &OperatorCommand) -> Result<(), Refusal> {
        let has_price = match command {
            OperatorCommand::PutConcert { definition, .. } => !definition.is_free(),
            // An operator must be able to postpone a sale that has a price already.
            OperatorCommand::ChangeConcert { replaces, definition, .. } => {
                replaces.is_free() && !definition.is_free()
            }
            OperatorCommand::ImportConcerts { definitions, .. } => {
                definitions.iter().any(|definition| !definition.is_free())
            }
            _ => false,
        };
        if !has_price {
            return Ok(());
        }

        for (region, vitals) in self.recent() {
            if let Some(NodeVitals { node, .. }) = vitals.0.iter().find(|it| it.provider.is_absent)
            {
                let detail = format!(
                    "node {node} of {region} has no payment provider: configure [payments] at all \
                     nodes, or make all tickets free"
                );
                return Err(Refusal::new(Code::Conflict, detail));
            }
        }
        Ok(())
    }

    /// Refuses a feature that a running node cannot read. That node would understand no answer to
    /// its heartbeats any more.
    pub fn check_nodes_read(&self, feature: LogFeature) -> Result<(), Refusal> {
        let is_older = |node: &&NodeVitals| node.definition_format.unwrap_or(1) < feature.version();
        for (region, vitals) in self.recent() {
            if let Some(NodeVitals { node, .. }) = vitals.0.iter().find(is_older) {
                let detail =
                    format!("node {node} of {region} knows no {feature}: upgrade it first");
                return Err(Refusal::new(Code::Conflict, detail));
            }
        }
        Ok(())
    }
}

impl RegionVitals {
    /// Faults that any node reports.
    pub fn faults(&self) -> BTreeSet<RegionFault> {
        self.0.iter().flat_map(|node| node.faults.iter().copied()).collect()
    }

    /// Unsafe settings that any node reports, the gravest first.
    pub fn settings(&self) -> BTreeSet<&SettingFinding> {
        self.0.iter().flat_map(|node| &node.settings).collect()
    }

    /// The longest queues. All nodes see the same ones, at slightly different times.
    pub fn queues(&self) -> BTreeMap<ConcertId, QueueVitals> {
        let queues = self.0.iter().flat_map(|node| &node.queues);
        queues.map(|queue| (queue.concert, *queue)).collect()
    }

    /// The most advanced report of a draw. A former coordinator's may not have expired yet.
    pub fn draw(&self, draw: &DrawSettings) -> Option<&DrawVitals> {
        let reports = self.0.iter().flat_map(|node| &node.draws);
        let reports = reports.filter(|report| report.draw.as_str() == draw.name.as_str());
        reports.max_by_key(|report| (report.state, report.entries))
    }

    /// Whether the region has reported that a draw is done.
    pub fn has_ended_draw(&self, draw: &DrawSettings) -> bool {
        match self.draw(draw) {
            Some(report) => report.state == DrawState::Done,
            None => self.0.iter().any(|node| node.draws_done_before > Some(draw.draw_at)),
        }
    }

    /// Buyers with tickets on hold.
    pub fn paying(&self) -> Option<u32> {
        self.0.iter().filter_map(|node| node.paying).max()
    }
}

#[cfg(test)]
mod tests {
    use region_api::Timestamp;

    use super::*;

    #[test]
    fn a_feature_is_refused_until_all_nodes_can_read_it() {
        let nodes = NodeReports::default();
        let features = [LogFeature::SkippedRegion, LogFeature::NewerSetting(16)];
        for (definition_format, expected) in [
            (None, [false, false]),
            (Some(14), [false, false]),
            (Some(15), [true, false]),
            (Some(16), [true, true]),
        ] {
            let vitals = NodeVitals { definition_format, ..NodeVitals::default() };
            nodes.note("east".parse().unwrap(), vitals, Instant::now());
            assert_eq!(features.map(|it| nodes.check_nodes_read(it).is_ok()), expected);
        }
    }

    #[test]
    fn a_concert_with_a_price_is_refused_until_all_nodes_have_a_provider() {
        let nodes = NodeReports::default();
        let concert: ConcertId = "demo".parse().unwrap();
        let priced = |amount: i64| -> Box<region_api::wire::ConcertDefinition> {
            let fields = serde_json::json!({
                "title": "T", "sale_opens_at": Timestamp::MAX,
                "tiers": [{"tier": "A", "price": {"amount": amount, "currency": "EUR"}, "total": 1}]
            });
            serde_json::from_value(fields).unwrap()
        };
        let is_accepted = |amount: i64| {
            let put = OperatorCommand::PutConcert { concert, definition: priced(amount) };
            nodes.check_nodes_charge(&put).is_ok()
        };
        let may_change_from = |amount: i64| {
            let (replaces, definition) = (priced(amount), priced(500));
            let change = OperatorCommand::ChangeConcert { concert, replaces, definition };
            nodes.check_nodes_charge(&change).is_ok()
        };
        for (is_absent, expected) in [(true, [true, false]), (false, [true, true])] {
            let mut vitals = NodeVitals::default();
            vitals.provider.is_absent = is_absent;
            nodes.note("east".parse().unwrap(), vitals, Instant::now());
            assert_eq!([0, 500].map(is_accepted), expected);
            assert_eq!([500, 0].map(may_change_from), expected);
        }
    }
}
