//! Keeps the plans that `ops plan` has reported, and compares them with the nodes' vitals.

use std::collections::VecDeque;

use arbiter_api::{
    advice,
    plans::{PlanComparison, PlanReport, RegionNeeds},
    vitals::NodeCapacity,
};
use arbiter_common::limits::NODES_PER_REGION_MAX;
use parking_lot::Mutex;
use quota_protocol::{ConcertId, issuer::RegionState};

use super::{
    layout::{grouped, list_text},
    readiness::{CheckOutcome, failed, not_known},
    sale_facts::SaleFacts,
};
use crate::limits::PLANS_KEPT_MAX;

/// The latest plan of each concert, oldest first.
#[derive(Default)]
pub(crate) struct ReportedPlans(Mutex<VecDeque<PlanReport>>);

impl ReportedPlans {
    pub(crate) fn note(&self, plan: PlanReport) {
        let mut plans = self.0.lock();
        plans.retain(|other| other.concert != plan.concert);
        plans.push_back(plan);
        if plans.len() > PLANS_KEPT_MAX {
            plans.pop_front();
        }
    }

    pub(crate) fn get(&self, concert: ConcertId) -> Option<PlanReport> {
        self.0.lock().iter().find(|plan| plan.concert == concert).cloned()
    }
}

/// Compares a plan with the facts of its concert's sale.
pub(crate) fn compare(plan: PlanReport, sale: &SaleFacts) -> PlanComparison {
    let queue_shards = sale.only.as_ref().and_then(|order| order.definition.shards);
    let (mut shortfalls, mut unknown_regions) = (Vec::new(), Vec::new());
    for (name, needs) in &plan.regions {
        let region = sale.regions.iter().find(|region| region.region == *name);
        let Some(region) = region.filter(|region| region.state == RegionState::Active) else {
            shortfalls.push(format!("{name} is not an active region"));
            continue;
        };

        let nodes: Option<Vec<_>> = region.vitals.0.iter().map(|node| node.capacity).collect();
        match nodes.filter(|nodes| !nodes.is_empty()) {
            Some(nodes) => {
                let unmet = unmet_needs(needs, &nodes, queue_shards);
                shortfalls.extend(unmet.iter().map(|text| format!("{name} has {text}")));
            }
            None => unknown_regions.push(*name),
        }
    }
    PlanComparison { plan, shortfalls, unknown_regions }
}

fn unmet_needs(needs: &RegionNeeds, nodes: &[NodeCapacity], shards: Option<u16>) -> Vec<String> {
    let processors =
        || nodes.iter().filter(|node| node.takes_joins).map(|node| u64::from(node.processors));
    let redis_shards = nodes.iter().map(|node| node.redis_shards).min().unwrap_or(0);
    let queue_shards = shards.or(nodes.iter().map(|node| node.queue_shards).min()).unwrap_or(0);
    // The vitals of further nodes are not kept.
    let needed_nodes = needs.nodes.min(NODES_PER_REGION_MAX as u64);

    let counts: [(&str, u64, u64); 5] = [
        ("nodes", processors().count() as u64, needed_nodes),
        ("processors", processors().sum(), needed_nodes.saturating_mul(needs.node_processors)),
        ("Redis shards", redis_shards.into(), needs.redis_shards),
        ("queue shards", queue_shards.into(), needs.queue_shards),
        ("databases", 1, needs.databases),
    ];
    let unmet = counts.into_iter().filter(|(_, running, needed)| running < needed);
    unmet.map(|(part, running, needed)| format!("{running} of {needed} {part}")).collect()
}

/// The line of the readiness list.
pub(crate) fn check(plan: &PlanReport, sale: &SaleFacts) -> CheckOutcome {
    let PlanComparison { shortfalls, unknown_regions, .. } = compare(plan.clone(), sale);
    let buyers = grouped(plan.buyers);
    if !shortfalls.is_empty() {
        let finding = format!("For {buyers} buyers, {}", list_text(shortfalls));
        failed(finding, "Start more servers, or plan again:", Some(advice::PLAN))
    } else if !unknown_regions.is_empty() {
        not_known(
            format!("No word about processors from {}", list_text(unknown_regions)),
            "Nodes report them within seconds. See which nodes run:",
            Some(advice::STATUS),
        )
    } else {
        CheckOutcome::Passed(format!("Nodes and Redis shards as planned for {buyers} buyers"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_plan_replaces_that_of_its_concert_and_the_oldest_one_makes_room() {
        let plans = ReportedPlans::default();
        let name = |number: usize| ConcertId::new(&format!("c{number}")).unwrap();
        for (number, buyers) in (0..PLANS_KEPT_MAX).map(|it| (it, 1)).chain([(0, 2), (9_999, 3)]) {
            plans.note(PlanReport { concert: name(number), buyers, regions: [].into() });
        }
        let buyers = [0, 1, 2, 9_999].map(|it| plans.get(name(it)).map(|plan| plan.buyers));
        assert_eq!(buyers, [Some(2), None, Some(1), Some(3)]);
    }

    #[test]
    fn each_unmet_need_is_named() {
        let needs = RegionNeeds {
            nodes: 2,
            node_processors: 4,
            redis_shards: 3,
            queue_shards: 8,
            databases: 1,
        };
        let node =
            NodeCapacity { takes_joins: true, processors: 4, redis_shards: 3, queue_shards: 8 };
        let allocator = NodeCapacity { takes_joins: false, ..node };
        for (needs, second, shards, expected) in [
            (needs, node, None, ""),
            (needs, allocator, None, "1 of 2 nodes, 4 of 8 processors"),
            (needs, NodeCapacity { processors: 1, ..node }, None, "5 of 8 processors"),
            (needs, NodeCapacity { redis_shards: 1, ..node }, None, "1 of 3 Redis shards"),
            (needs, node, Some(4), "4 of 8 queue shards"),
            (RegionNeeds { databases: 2, ..needs }, node, None, "1 of 2 databases"),
        ] {
            assert_eq!(unmet_needs(&needs, &[node, second], shards).join(", "), expected);
        }
    }
}
