//! One region in the leader's view of the sale.

use arbiter_api::{limits::REPORTED_QUEUES_MAX, vitals::QueueVitals};
use arbiter_common::{node_reports::RegionVitals, view::NodeView};
use quota_protocol::{
    RegionId,
    issuer::{RegionRecord, RegionState},
};

use super::{
    draw_facts::DrawEnds,
    sale_facts::{ConcertTallies, pools_of},
};

/// One region. Its figures are those of its latest report.
pub(crate) struct RegionFacts {
    pub(crate) region: RegionId,
    pub(crate) state: RegionState,
    /// Whether it has ever started.
    pub(crate) is_registered: bool,
    /// Whether it has not reported for too long.
    pub(crate) is_silent: bool,
    /// `None` if it has not reported to this leader.
    pub(crate) report_age_ms: Option<u64>,
    /// Set if the region ignores the arbiters: the reason, and what to do.
    pub(crate) behind: Option<String>,
    pub(crate) held: u64,
    pub(crate) sold: u64,
    /// Tickets that are free or on hold. The region can sell them without the arbiters.
    pub(crate) unsold: u64,
    /// Buyers without a decision.
    pub(crate) waiting: Option<u64>,
    /// The longest queues of the selected concerts.
    pub(crate) queues: Vec<QueueVitals>,
    /// How long the first buyer has waited.
    pub(crate) longest_wait_ms: u64,
    pub(crate) sold_per_s: f64,
    /// Tickets that the region received lately.
    pub(crate) received: u64,
    /// Tickets that it returned lately.
    pub(crate) returned: u64,
    pub(crate) vitals: RegionVitals,
}

impl RegionFacts {
    pub(super) fn new(
        view: &NodeView<'_>,
        region: &RegionId,
        record: &RegionRecord,
        vitals: RegionVitals,
    ) -> Self {
        let (leader, issuer) = (view.leader(), view.state().issuer());
        let received_ms = leader.last_report_ms(region);
        Self {
            region: *region,
            state: record.state,
            is_registered: record.identity.is_some(),
            is_silent: view.is_silent(region),
            report_age_ms: received_ms.map(|at| view.now_ms().saturating_sub(at)),
            behind: leader.behind(issuer, region).map(|behind| behind.to_string()),
            held: 0,
            sold: 0,
            unsold: 0,
            waiting: leader.waiting_buyers(region),
            queues: Vec::new(),
            longest_wait_ms: 0,
            sold_per_s: 0.0,
            received: 0,
            returned: 0,
            vitals,
        }
    }

    pub(super) fn count_buyers(
        &mut self,
        view: &NodeView<'_>,
        tallies: &mut ConcertTallies<'_>,
        draw_ends: &DrawEnds,
        is_one_concert: bool,
    ) {
        for (concert, queue) in self.vitals.queues() {
            let Some(tally) = tallies.get_mut(&concert) else { continue };
            if self.is_reporting() {
                tally.waiting += u64::from(queue.waiting);
            }
            // An entry is no wait: it counts from the end of the draw.
            let waited_ms_max = match draw_ends.get(&concert) {
                Some(None) => {
                    self.queues.push(QueueVitals { typical_wait_ms: None, ..queue });
                    continue;
                }
                Some(Some(at)) => view.meta().as_of.ms().saturating_sub(at.ms()),
                None => u64::MAX,
            };
            self.queues.push(queue);
            for (id, _) in pools_of(view.state(), tally.order) {
                let row = view.leader().row(&self.region, &id);
                let waited_ms = row.map_or(0, |row| row.demand.waited_ms).min(waited_ms_max);
                self.longest_wait_ms = self.longest_wait_ms.max(waited_ms);
            }
        }
        if is_one_concert {
            let waiting = self.queues.iter().map(|queue| u64::from(queue.waiting)).sum::<u64>();
            // A full list of other queues says nothing about this one.
            let is_full = self.vitals.queues().len() >= REPORTED_QUEUES_MAX;
            let is_known = !self.vitals.0.is_empty() && (waiting > 0 || !is_full);
            self.waiting = is_known.then_some(waiting);
        }
    }

    /// Whether its figures are recent.
    pub(crate) fn is_reporting(&self) -> bool {
        !self.is_silent && self.state != RegionState::WrittenOff
    }

    /// Whether the region has a database that may be selling, but does not report.
    pub(crate) fn is_cut_off(&self) -> bool {
        self.is_silent && self.is_registered && self.state != RegionState::WrittenOff
    }
}
