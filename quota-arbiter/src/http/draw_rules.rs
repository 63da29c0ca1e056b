//! The leader's check of a command that touches a draw or personal codes: whether they allow it.
//!
//! Invariant: only one such command is between its check and its commit.

use std::collections::BTreeMap;

use arbiter_api::{ImportSummary, RefusedDefinition};
use arbiter_common::node_reports::RegionVitals;
use arbiter_state::{
    log_entry::{OperatorCommand, OperatorRequest},
    state::{DefinitionChanges, draw_of},
};
use quota_protocol::{ConcertId, PoolId, QuotaCommand, RegionId, Tickets};
use region_api::{Code, InvalidField, wire::ConcertDefinition};
use tokio::sync::MutexGuard;

use super::{ApiContext, Refusal};
use crate::node::{NodeView, ReadConsistency};

pub(super) type VitalsByRegion = BTreeMap<RegionId, RegionVitals>;

/// Refuses a request that a draw does not allow. The caller keeps the guard until the request is
/// committed.
pub(super) async fn check_request<'a>(
    context: &'a ApiContext,
    request: &OperatorRequest,
) -> Result<Option<MutexGuard<'a, ()>>, Refusal> {
    let has_rules = |it: &&ConcertDefinition| {
        it.draw.is_some() || it.gate.is_some() || !it.personal_codes.is_empty()
    };
    let may_have_rules = matches!(request.order, OperatorCommand::MoveSeats { .. })
        || request.definitions().iter().any(has_rules);
    if !may_have_rules && !changes_a_draw(context, &request.order).await? {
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
        (Some((concert, error)), OperatorCommand::MoveSeats { .. }) => {
            conflict(concert, &format!("the seats of its tiers {}", error.message))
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

/// Refuses a channel's call while a draw freezes the total of its pool.
pub(super) fn check_total_may_change(
    view: &NodeView<'_>,
    pool: &PoolId,
    vitals: &VitalsByRegion,
) -> Result<(), Refusal> {
    let total = view.state().pool(pool).map(|pool| pool.total).unwrap_or_default();
    let changes = view.state().draw_changes_by_total(pool, total + Tickets::from_u32(1));
    let Some((concert, error)) = refused_changes(view, &changes, vitals).pop() else {
        return Ok(());
    };
    let detail = format!("{concert} has a draw, and its tickets {}", error.message);
    Err(Refusal::new(Code::Conflict, detail))
}
