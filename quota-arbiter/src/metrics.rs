//! Metrics of an arbiter. Names begin with `boxoffice_arbiter_` and end with their unit.

use metrics::gauge;

use crate::node::ArbiterNodeStatus;

/// All metrics in the Prometheus text format.
pub(crate) fn render(status: &ArbiterNodeStatus) -> String {
    gauge!("boxoffice_arbiter_raft_term").set(status.term as f64);
    gauge!("boxoffice_arbiter_raft_applied_index").set(status.applied as f64);
    gauge!("boxoffice_arbiter_is_leader").set(f64::from(u8::from(status.leads)));
    gauge!("boxoffice_arbiter_leader_known").set(f64::from(u8::from(status.leader.is_some())));
    gauge!("boxoffice_arbiter_is_recovering").set(f64::from(u8::from(status.recovering)));
    common::metrics::render()
}
