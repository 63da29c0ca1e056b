//! The leader's check that all servers can read an entry with a [`LogFeature`].
//!
//! An older arbiter would stop at the entry. An older node would understand no answer to its
//! heartbeats any more, once one has a definition of a later format.

use std::{collections::BTreeMap, sync::atomic::Ordering::Relaxed, time::Instant};

use arbiter_common::node_reports::RegionVitals;
use arbiter_state::log_entry::LogFeature;
use http::HeaderMap;
use parking_lot::Mutex;
use quota_protocol::RegionId;
use region_api::Code;

use super::{ApiContext, Refusal};
use crate::{
    limits::{NODES_FIND_LEADER_MS, SUPPORT_POLL, SUPPORT_WAIT},
    node::{NodeView, ReadConsistency},
    transport::LOG_VERSION,
};

/// Whether all servers can read a feature.
enum ServerSupport {
    Shown,
    /// The explanation names an arbiter that cannot.
    Lacking(String),
    /// The explanation names servers that may still report.
    Unknown(String),
}

/// Notes which log entries the sender of raft messages can read.
pub(super) fn note_log_version(versions: &Mutex<BTreeMap<u64, u32>>, id: u64, headers: &HeaderMap) {
    let version = headers.get(LOG_VERSION).and_then(|value| value.to_str().ok()?.parse().ok());
    versions.lock().insert(id, version.unwrap_or(1));
}

/// Refuses a feature that a server cannot read. Waits a moment for servers that have just started
/// or lost their leader.
pub(super) async fn wait_for_support(
    context: &ApiContext,
    feature: LogFeature,
) -> Result<(), Refusal> {
    let began = Instant::now();
    loop {
        let versions = context.console.log_versions.lock().clone();
        let vitals = context.console.nodes.recent();
        let read = move |view: &NodeView<'_>| support(view, feature, &versions, &vitals);
        let support = context.node.read(ReadConsistency::Leader, read).await?;
        if feature.reaches_nodes() {
            context.console.nodes.check_nodes_read(feature)?;
        }

        let shown_format = &context.console.shown_format;
        match support {
            ServerSupport::Shown => {
                if let LogFeature::NewerSetting(format) = feature {
                    shown_format.fetch_max(format, Relaxed);
                }
                return Ok(());
            }
            // A format goes out of use again when the only draft is published.
            ServerSupport::Unknown(_) if feature.version() <= shown_format.load(Relaxed) => {
                return Ok(());
            }
            ServerSupport::Unknown(_) if began.elapsed() < SUPPORT_WAIT => {
                tokio::time::sleep(SUPPORT_POLL).await;
            }
            ServerSupport::Lacking(detail) | ServerSupport::Unknown(detail) => {
                return Err(Refusal::new(Code::Conflict, detail));
            }
        }
    }
}

fn support(
    view: &NodeView<'_>,
    feature: LogFeature,
    versions: &BTreeMap<u64, u32>,
    vitals: &BTreeMap<RegionId, RegionVitals>,
) -> ServerSupport {
    let (state, members) = (view.state(), view.driver().members());
    let others = members.voters.into_iter().chain(members.learners);
    let others = others.filter(|id| *id != view.driver().id());
    let arbiters = Vec::from_iter(others.map(|id| (id, versions.get(&id).copied())));
    // A region is skipped, and a standby released, when servers are away.
    let LogFeature::NewerSetting(format) = feature else {
        return older_arbiter(feature, &arbiters).unwrap_or(ServerSupport::Shown);
    };
    // Silent servers have shown their support for the first use. A recovery may need a concert
    // before a lost region can be written off.
    let may_be_silent = state.concerts(..).any(|it| it.definition.format_version() >= format)
        || state.issuer().recovering().is_some();
    let silent_region = state.drawing_regions().find(|it| !vitals.contains_key(it));
    let leads_ms = view.now_ms().saturating_sub(view.leader().elected_ms());
    let silent = silent_server(feature, &arbiters, silent_region, leads_ms);
    let objection = older_arbiter(feature, &arbiters).or(silent.filter(|_| !may_be_silent));
    objection.unwrap_or(ServerSupport::Shown)
}

/// `arbiters` has the id of each other arbiter, and the version that it has reported.
fn older_arbiter(feature: LogFeature, arbiters: &[(u64, Option<u32>)]) -> Option<ServerSupport> {
    let (id, _) = arbiters.iter().find(|(_, it)| it.is_some_and(|it| it < feature.version()))?;
    Some(ServerSupport::Lacking(format!("arbiter {id} knows no {feature}: upgrade it first")))
}

fn silent_server(
    feature: LogFeature,
    arbiters: &[(u64, Option<u32>)],
    silent_region: Option<RegionId>,
    leads_ms: u64,
) -> Option<ServerSupport> {
    let detail = if let Some((id, _)) = arbiters.iter().find(|(_, version)| version.is_none()) {
        format!("arbiter {id} does not answer: start it, or remove it")
    } else if let Some(region) = silent_region {
        format!("no node of {region} reports: start one, or write the region off")
    } else if leads_ms < NODES_FIND_LEADER_MS {
        "the leader is new: try again in a few seconds".to_owned()
    } else {
        return None;
    };
    Some(ServerSupport::Unknown(format!(
        "before the first use of {feature}, all servers must show that they know them, but {detail}"
    )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn older_and_silent_servers_are_named() {
        let (feature, east) = (LogFeature::NewerSetting(15), "east".parse().ok());
        for (version, region, leads_ms, expected) in [
            (Some(14), None, NODES_FIND_LEADER_MS, "arbiter 2 knows no settings of format 15"),
            (None, None, NODES_FIND_LEADER_MS, "arbiter 2 does not answer"),
            (Some(15), east, NODES_FIND_LEADER_MS, "no node of east reports"),
            (Some(15), None, 0, "the leader is new"),
            (Some(15), None, NODES_FIND_LEADER_MS, "shown"),
        ] {
            let arbiters = [(2, version)];
            let silent = silent_server(feature, &arbiters, region, leads_ms);
            let said = match older_arbiter(feature, &arbiters).or(silent) {
                Some(ServerSupport::Lacking(detail) | ServerSupport::Unknown(detail)) => detail,
                Some(ServerSupport::Shown) | None => "shown".to_owned(),
            };
            assert!(said.contains(expected), "{said}");
        }
    }
}
