//! The leader's check that all servers can read an entry with a [`LogFeature`].
//!
//! An older arbiter would stop at the entry. An older node would understand no answer to its
//! heartbeats any more, once one has a definition of a later format.

use std::{collections::BTreeMap, sync::atomic::Ordering::Relaxed, time::Instant};

use arbiter_common::node_reports::RegionVitals;
use http::HeaderMap;
use parking_lot::Mutex;
use quota_protocol::RegionId;
use region_api::Code;

use super::{ApiContext, Refusal};
use crate::{
    limits::{NODES_FIND_LEADER_MS, SUPPORT_POLL, SUPPORT_WAIT},
    log_entry::LogFeature,
    node::{NodeView, ReadConsistency},
    state::ReplicatedState,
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
            context.console.nodes.check_nodes_read(feature.version())?;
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
                return Err(Refusal::new(Code::Conflict, detail + feature.explanation()));
            }
        }
    }
}

fn is_in_use(state: &ReplicatedState, feature: LogFeature) -> bool {
    match feature {
        LogFeature::Draw => state.has_draws(),
        LogFeature::Gate => state.concerts(..).any(|order| order.definition.gate.is_some()),
        LogFeature::Catalogue => state.concerts(..).any(|order| order.definition.uses_catalogue()),
        LogFeature::Channel => !state.channels().is_empty(),
        LogFeature::Seats => state.concerts(..).any(|order| order.definition.seat_map.is_some()),
        LogFeature::SeatMap => !state.seat_maps().is_empty(),
        LogFeature::HallName => state.seat_maps().has_names(),
        // An arbiter may be lost with the database, and the sale must not wait for it.
        LogFeature::Continuation | LogFeature::StandbyRelease => true,
        // Buyers may need a message most while a region is away. An older server that returns
        // follows again once it is upgraded.
        LogFeature::Message | LogFeature::NarrowMessage => true,
        // The skipped region is away, and cannot show its support.
        LogFeature::SkippedRegion => true,
        LogFeature::Office | LogFeature::TeamAccess => state.has_office_data(),
        LogFeature::NewerSetting(format) => {
            state.concerts(..).any(|order| order.definition.format_version() >= format)
        }
    }
}

fn support(
    view: &NodeView<'_>,
    feature: LogFeature,
    versions: &BTreeMap<u64, u32>,
    vitals: &BTreeMap<RegionId, RegionVitals>,
) -> ServerSupport {
    let (state, members, name) = (view.state(), view.driver().members(), feature.name());
    let others = members.voters.into_iter().chain(members.learners);
    let others: Vec<u64> = others.filter(|id| *id != view.driver().id()).collect();
    let is_older = |id: &&u64| versions.get(id).is_some_and(|it| *it < feature.version());
    if let Some(id) = others.iter().find(is_older) {
        return ServerSupport::Lacking(format!("arbiter {id} knows no {name}s: upgrade it first"));
    }
    // Silent servers have shown their support for the first use. A recovery may need a concert
    // before a lost region can be written off.
    if is_in_use(state, feature) || state.issuer().recovering().is_some() {
        return ServerSupport::Shown;
    }

    let leads_ms = view.now_ms().saturating_sub(view.leader().elected_ms());
    let detail = if let Some(id) = others.iter().find(|id| !versions.contains_key(id)) {
        format!("arbiter {id} does not answer: start it, or remove it")
    } else if !feature.reaches_nodes() {
        return ServerSupport::Shown;
    } else if let Some(region) = state.drawing_regions().find(|it| !vitals.contains_key(it)) {
        format!("no node of {region} reports: start one, or write the region off")
    } else if leads_ms < NODES_FIND_LEADER_MS {
        "the leader is new: try again in a few seconds".to_owned()
    } else {
        return ServerSupport::Shown;
    };
    ServerSupport::Unknown(format!(
        "before the first {name}, all servers must show that they know {name}s, but {detail}"
    ))
}
