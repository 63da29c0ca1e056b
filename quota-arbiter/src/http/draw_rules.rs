//! The leader's checks of a command that touches a draw: whether all servers can read it, and
//! whether the draw still allows it.
//!
//! Invariant: only one such command is between its check and its commit.

use std::{collections::BTreeMap, time::Instant};

use arbiter_api::{ImportSummary, RefusedDefinition};
use http::HeaderMap;
use parking_lot::Mutex;
use quota_protocol::{ConcertId, QuotaCommand, RegionId};
use region_api::{Code, InvalidField, wire::ConcertDefinition};
use tokio::sync::MutexGuard;

use super::{ApiContext, Refusal};
use crate::{
    console::node_reports::RegionVitals,
    limits::{DRAW_SUPPORT_POLL, DRAW_SUPPORT_WAIT, NODES_FIND_LEADER_MS},
    log_entry::{DRAW_VERSION, OperatorCommand, OperatorRequest},
    node::{NodeView, ReadConsistency},
    state::{DefinitionChanges, draw_of},
    transport::LOG_VERSION,
};

type VitalsByRegion = BTreeMap<RegionId, RegionVitals>;

/// Whether all servers can read a draw.
enum DrawSupport {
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

/// Refuses a request that a draw does not allow. The caller keeps the guard until the request is
/// committed.
pub(super) async fn check_request<'a>(
    context: &'a ApiContext,
    request: &OperatorRequest,
) -> Result<Option<MutexGuard<'a, ()>>, Refusal> {
    if request.definition_format() >= DRAW_VERSION {
        wait_for_support(context).await?;
    } else if !changes_a_draw(context, &request.order).await? {
        return Ok(None);
    }

    let guard = context.console.draw_commands.lock().await;
    let (request, vitals) = (request.clone(), context.console.nodes.recent());
    let check = move |view: &NodeView<'_>| check_rules(view, &request, &vitals);
    context.node.read(ReadConsistency::Linearizable, check).await??;
    Ok(Some(guard))
}

/// Whether a command without a draw changes a concert that has one.
async fn changes_a_draw(context: &ApiContext, command: &OperatorCommand) -> Result<bool, Refusal> {
    use OperatorCommand::{ImportConcerts, PutConcert, Quota};
    // A change also names the definition that it replaces.
    if !matches!(
        command,
        PutConcert { .. } | ImportConcerts { .. } | Quota(QuotaCommand::SetTotal { .. })
    ) {
        return Ok(false);
    }
    let command = command.clone();
    let changes = move |view: &NodeView<'_>| !view.state().draw_changes(&command).is_empty();
    Ok(context.node.read(ReadConsistency::Leader, changes).await?)
}

fn refused_changes(
    view: &NodeView<'_>,
    changes: &DefinitionChanges,
    vitals: &VitalsByRegion,
) -> Vec<(ConcertId, InvalidField)> {
    view.state().refused_draw_changes(changes, view.meta().as_of, &|region, draw| {
        vitals.get(region).is_some_and(|vitals| vitals.has_ended_draw(draw))
    })
}

fn check_rules(
    view: &NodeView<'_>,
    request: &OperatorRequest,
    vitals: &VitalsByRegion,
) -> Result<(), Refusal> {
    let state = view.state();
    if state.answered(&request.id).is_some() {
        return Ok(());
    }
    let changes = state.draw_changes(&request.order);
    let conflict = |concert, problem: &dyn std::fmt::Display| {
        Err(Refusal::new(Code::Conflict, format!("{concert}: {problem}; nothing was saved")))
    };

    // An import that saved only some concerts of a draw could leave them with different times.
    if let OperatorCommand::ImportConcerts { replaces, .. } = &request.order
        && let Some(order) = (changes.keys().filter_map(|concert| state.concert(concert)))
            .find(|order| draw_of(order).is_some() && !replaces.contains(&order.definition))
    {
        return conflict(order.concert, &"somebody else has changed it meanwhile");
    }

    match (refused_changes(view, &changes, vitals).pop(), &request.order) {
        (None, _) => Ok(()),
        (Some((concert, error)), OperatorCommand::Quota(_)) => {
            conflict(concert, &format!("a total {}", error.message))
        }
        (Some((concert, error)), OperatorCommand::ImportConcerts { .. }) => {
            conflict(concert, &error)
        }
        (Some((_, error)), _) => Err(error.into()),
    }
}

/// Moves the definitions that a draw does not allow to the refused ones of an import's preview.
pub(super) fn refuse_in_preview(
    view: &NodeView<'_>,
    definitions: &[ConcertDefinition],
    vitals: &VitalsByRegion,
    summary: &mut ImportSummary,
) {
    let changes = view.state().imported_draws(definitions);
    for (id, error) in refused_changes(view, &changes, vitals) {
        let Some(concert) = changes.get(&id).and_then(|it| it.concert.clone()) else { continue };
        if summary.refused.iter().any(|refused| refused.concert == concert) {
            continue;
        }
        match view.state().concert(&id) {
            Some(_) => summary.changed.retain(|changed| *changed != concert),
            None => summary.created = summary.created.saturating_sub(1),
        }
        summary.refused.push(RefusedDefinition { concert, reason: error.to_string() });
    }
}

/// An older arbiter would stop at the entry, and an older node would understand no answer to its
/// heartbeats any more. Waits a moment for servers that have just started or lost their leader.
async fn wait_for_support(context: &ApiContext) -> Result<(), Refusal> {
    let began = Instant::now();
    loop {
        let versions = context.console.log_versions.lock().clone();
        let vitals = context.console.nodes.recent();
        let read = move |view: &NodeView<'_>| draw_support(view, &versions, &vitals);
        let support = context.node.read(ReadConsistency::Leader, read).await?;
        context.console.check_nodes_read(DRAW_VERSION)?;

        match support {
            DrawSupport::Shown => return Ok(()),
            DrawSupport::Unknown(_) if began.elapsed() < DRAW_SUPPORT_WAIT => {
                tokio::time::sleep(DRAW_SUPPORT_POLL).await;
            }
            DrawSupport::Lacking(detail) | DrawSupport::Unknown(detail) => {
                return Err(Refusal::new(Code::Conflict, detail));
            }
        }
    }
}

fn draw_support(
    view: &NodeView<'_>,
    versions: &BTreeMap<u64, u32>,
    vitals: &VitalsByRegion,
) -> DrawSupport {
    let (state, members) = (view.state(), view.driver().members());
    let others = members.voters.into_iter().chain(members.learners);
    let others: Vec<u64> = others.filter(|id| *id != view.driver().id()).collect();
    if let Some(id) = others.iter().find(|id| versions.get(id).is_some_and(|it| *it < DRAW_VERSION))
    {
        return DrawSupport::Lacking(format!("arbiter {id} knows no draws: upgrade it first"));
    }
    // Silent servers have shown their support for the first draw. A recovery may need a concert
    // before a lost region can be written off.
    if state.has_draws() || state.issuer().recovering().is_some() {
        return DrawSupport::Shown;
    }

    let leads_ms = view.now_ms().saturating_sub(view.leader().elected_ms());
    let detail = if let Some(id) = others.iter().find(|id| !versions.contains_key(id)) {
        format!("arbiter {id} does not answer: start it, or remove it")
    } else if let Some(region) = state.drawing_regions().find(|it| !vitals.contains_key(it)) {
        format!("no node of {region} reports: start one, or write the region off")
    } else if leads_ms < NODES_FIND_LEADER_MS {
        "the leader is new: try again in a few seconds".to_owned()
    } else {
        return DrawSupport::Shown;
    };
    DrawSupport::Unknown(format!(
        "before the first draw, all servers must show that they know draws, but {detail}"
    ))
}
