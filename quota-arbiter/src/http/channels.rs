//! The routes of channels, and the rules of the sale that the leader checks before it proposes a
//! call. A call that is refused here, or that changes nothing, never enters the log.
//!
//! Invariant: a channel's token reaches only its own counters, and only in tiers in which an
//! operator has given it a limit. Its answers show nothing of other concerts.

use std::{ops::Bound, sync::Arc};

use arbiter_api::{
    CertificateRole, ConcertOrder,
    channels::{ChannelCall, ChannelRefused, ChannelReply, ChannelRequest, ChannelsPage},
    limits::{CHANNEL_BODY_MAX_BYTES, CHANNEL_TIERS_LISTED_MAX},
};
use arbiter_common::{
    body::{self, PathSegments},
    commands::new_id,
};
use arbiter_state::{
    log_entry::{EntryPayload, OperatorCommand, OperatorRequest},
    state::{CommandEffect, EntryOutcome, OperatorCommandRefused},
};
use axum::{
    Extension, Json,
    body::Body,
    extract::{Query, State, rejection::QueryRejection},
};
use quota_protocol::{ChannelId, PoolId, Tickets};
use region_api::Code;
use serde::Deserialize;

use super::{
    ApiContext, Refusal,
    auth::ChannelCaller,
    command_request::{CommandRequest, CommandResponse},
    draw_rules::{self, VitalsByRegion},
};
use crate::{
    limits::CHANNEL_RETRY_AFTER,
    node::{NodeView, ReadConsistency},
};

type ChannelResponse = Result<Json<ChannelReply>, Refusal>;

/// The next step of a call that passed the leader's checks.
enum CheckedCall {
    /// The counters are as requested.
    Reached,
    Propose,
    /// So many unallocated tickets are needed, and the pool has fewer.
    Claim(Tickets),
}

/// The query of `GET /v1/channels`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ChannelsQuery {
    after: Option<PoolId>,
}

/// `GET /v1/channels`
pub(super) async fn list(
    State(context): State<Arc<ApiContext>>,
    query: Result<Query<ChannelsQuery>, QueryRejection>,
) -> Result<Json<ChannelsPage>, Refusal> {
    let Query(ChannelsQuery { after }) =
        query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let configured = context.channel_tokens.load().names();
    let read = context.node.read(ReadConsistency::Linearizable, move |view| {
        let books = view.state().channels();
        let start = after.map_or(Bound::Unbounded, Bound::Excluded);
        let mut rest = books.tiers.range((start, Bound::Unbounded));
        let page = rest.by_ref().take(CHANNEL_TIERS_LISTED_MAX);
        let tiers: std::collections::BTreeMap<_, _> =
            page.map(|(pool, shares)| (*pool, shares.clone())).collect();
        let next = rest.next().and(tiers.keys().next_back().copied());
        ChannelsPage { meta: view.meta(), configured, awaited: books.awaited.clone(), tiers, next }
    });
    Ok(Json(read.await?))
}

/// `POST /v1/channels/{channel}/confirm`
pub(super) async fn confirm(request: CommandRequest) -> CommandResponse {
    let channel = request.path.get(0, "channel")?;
    // Outside a recovery the command has no effect, so a wrong name does no harm.
    let may_confirm = request.context.node.read(ReadConsistency::Linearizable, move |view| {
        view.state().issuer().recovering().is_none() || view.state().channels().knows(&channel)
    });
    if !may_confirm.await? && !request.context.channel_tokens.load().names().contains(&channel) {
        return Err(Refusal::not_found("channel"));
    }
    request.execute(OperatorCommand::ConfirmChannel { channel }).await
}

/// `GET /v1/quota/{concert}/{tier}/channels/{channel}`
pub(super) async fn show(
    State(context): State<Arc<ApiContext>>,
    Extension(caller): Extension<ChannelCaller>,
    path: PathSegments,
) -> ChannelResponse {
    let (pool, channel) = own_counters(&caller, &path)?;
    let is_operator = caller.operator().is_some();
    let read = context.node.read(ReadConsistency::Linearizable, move |view| {
        if !is_operator {
            check_not_recovering(view)?;
        }
        counters(view, &pool, &channel)
    });
    read.await?
}

/// `PUT /v1/quota/{concert}/{tier}/channels/{channel}`
pub(super) async fn set(
    State(context): State<Arc<ApiContext>>,
    Extension(caller): Extension<ChannelCaller>,
    path: PathSegments,
    body: Body,
) -> ChannelResponse {
    let (pool, channel) = own_counters(&caller, &path)?;
    let request: ChannelRequest = body::parse(body, CHANNEL_BODY_MAX_BYTES).await?;
    let (call, operator) = (ChannelCall { pool, channel, request }, caller.operator());
    if operator.is_none() && request.limit.is_some() {
        return Err(Refusal::new(Code::Forbidden, "limit: only operators can set it"));
    }

    // A draw cannot be defined or begin to freeze its totals between this check and the commit.
    let is_operator = operator.is_some();
    let guard = context.console.lock_for_channel_call(is_operator).await;
    let vitals = context.console.nodes.recent();
    let is_configured = context.channel_tokens.load().names().contains(&channel);
    let checked = context.node.read(ReadConsistency::Linearizable, move |view| {
        check_caller(view, &call, is_operator, is_configured)?;
        check_call(view, &call, &vitals)
    });
    match checked.await?? {
        CheckedCall::Reached => {}
        CheckedCall::Propose => propose(&context, call, operator).await?,
        CheckedCall::Claim(wanted) => {
            return Err(shortage(wanted, context.node.claim_tickets(pool, wanted).await?));
        }
    }
    drop(guard);

    // The call is committed, so any arbiter that has applied it may answer.
    context.node.read(ReadConsistency::Stale, move |view| counters(view, &pool, &channel)).await?
}

impl ChannelCaller {
    fn operator(&self) -> Option<String> {
        match self {
            Self::Other(CertificateRole::Operator(name)) => Some(name.clone()),
            Self::Other(_) | Self::Channel(_) => None,
        }
    }
}

/// The tier and the channel in a path, if the caller may use them.
fn own_counters(
    caller: &ChannelCaller,
    path: &PathSegments,
) -> Result<(PoolId, ChannelId), Refusal> {
    let is_own = matches!(caller, ChannelCaller::Channel(own) if own.as_str() == path.text(2));
    if !is_own && caller.operator().is_none() {
        return Err(Refusal::new(Code::Forbidden, "this is for operators and the channel itself"));
    }
    let pool = PoolId { concert: path.get(0, "concert")?, tier: path.get(1, "tier")? };
    Ok((pool, path.get(2, "channel")?))
}

fn counters(view: &NodeView<'_>, pool: &PoolId, channel: &ChannelId) -> ChannelResponse {
    let share = view.state().channels().share(pool, channel).ok_or_else(|| {
        let detail = format!("{channel} has no limit in {pool}; an operator must set one first");
        Refusal::new(Code::NotFound, detail)
    })?;
    Ok(Json(ChannelReply { meta: view.meta(), share }))
}

/// Restored counters are too low until an operator has entered them.
fn check_not_recovering(view: &NodeView<'_>) -> Result<(), Refusal> {
    if view.state().issuer().recovering().is_none() {
        return Ok(());
    }
    let detail = "the arbiters were restored: send your counters to the operator, and repeat the \
                  call after the recovery";
    Err(Refusal::new(Code::Conflict, detail))
}

fn check_caller(
    view: &NodeView<'_>,
    ChannelCall { pool, channel, .. }: &ChannelCall,
    is_operator: bool,
    is_configured: bool,
) -> Result<(), Refusal> {
    if !is_operator {
        check_not_recovering(view)?;
        return counters(view, pool, channel).map(drop);
    }
    // Arbiters that are restored from an older backup know only the configured channels.
    let books = view.state().channels();
    if is_configured || books.share(pool, channel).is_some() || books.awaited.contains(channel) {
        return Ok(());
    }
    let detail = format!(
        "the leader has no token of {channel} in [[channels.tokens]]; see `{} channel add`",
        common::program_name::name()
    );
    Err(Refusal::new(Code::NotFound, detail))
}

fn check_call(
    view: &NodeView<'_>,
    call: &ChannelCall,
    vitals: &VitalsByRegion,
) -> Result<CheckedCall, Refusal> {
    let (state, request) = (view.state(), call.request);
    let before = state.channels().share(&call.pool, &call.channel);
    if before.is_some_and(|before| {
        request.given <= before.given
            && request.returned <= before.returned
            && request.limit.is_none_or(|limit| limit == before.limit)
    }) {
        return Ok(CheckedCall::Reached);
    }

    let next =
        match state.check_channel_call(call) {
            Ok(_) => CheckedCall::Propose,
            Err(OperatorCommandRefused::Channel(ChannelRefused::PoolTooSmall {
                wanted, ..
            })) if state.issuer().recovering().is_none() => CheckedCall::Claim(wanted),
            Err(refused) => return Err(Refusal::new(refused.code(), refused.to_string())),
        };
    // During a recovery, an operator enters what happened after the backup.
    let order = state.concert(&call.pool.concert).filter(|_| state.issuer().recovering().is_none());
    if let Some(order) = order {
        let before = before.unwrap_or_default();
        let takes = request.given > before.given;
        if takes || request.returned > before.returned {
            draw_rules::check_total_may_change(view, &call.pool, vitals)?;
        }
        if takes {
            check_gives_tickets(view, order, &call.pool)?;
        }
    }
    Ok(next)
}

fn check_gives_tickets(
    view: &NodeView<'_>,
    order: &ConcertOrder,
    pool: &PoolId,
) -> Result<(), Refusal> {
    let tier = order.definition.tiers.iter().find(|it| it.tier.as_str() == pool.tier.as_str());
    let reason = if order.cancelled_at.is_some() {
        "is cancelled: stop selling its tickets, and refund those that are sold"
    } else if tier.is_some_and(|tier| tier.cancelled_at.is_some()) {
        "has cancelled this tier: stop selling its tickets, and refund those that are sold"
    } else if order.has_ended(view.meta().as_of) {
        "is no longer on sale; tickets can only be returned"
    } else if view.state().pool(pool).is_some_and(|pool| pool.frozen) {
        "is frozen by an operator; tickets can only be returned"
    } else {
        return Ok(());
    };
    Err(Refusal::new(Code::Conflict, format!("{} {reason}", order.concert)))
}

/// Only `Retry-After` tells a client that the same call will succeed.
fn shortage(wanted: Tickets, spare: Tickets) -> Refusal {
    if spare < wanted {
        let detail = format!(
            "{wanted} more tickets are wanted, but only {spare} can be spared at the moment; the \
             others are sold, on hold, wanted by waiting buyers or in a silent region. Ask for \
             fewer"
        );
        return Refusal::new(Code::Conflict, detail);
    }
    let detail = format!(
        "the regions are returning tickets for these {wanted}; repeat the call in a second"
    );
    Refusal::new(Code::Conflict, detail).retry(CHANNEL_RETRY_AFTER)
}

/// A channel's own calls are not kept among the operators' actions, which they could flood.
async fn propose(
    context: &ApiContext,
    call: ChannelCall,
    operator: Option<String>,
) -> Result<(), Refusal> {
    tracing::info!(operator, ?call, "channel.call_received");
    let payload = match operator {
        Some(who) => {
            let order = OperatorCommand::SetChannel(call);
            EntryPayload::Request(OperatorRequest { id: new_id(), who, order })
        }
        None => EntryPayload::Channel(call),
    };
    match context.node.propose(payload).await?.1.outcome {
        EntryOutcome::Request(CommandEffect::Refused(refused)) => Err(late_refusal(&refused)),
        EntryOutcome::Request(_) => Ok(()),
        _ => Err(Refusal::new(Code::Internal, "no answer to a channel's call")),
    }
}

/// A grant may take the unallocated tickets between the check and the commit.
fn late_refusal(refused: &OperatorCommandRefused) -> Refusal {
    let refusal = Refusal::new(refused.code(), refused.to_string());
    match refused {
        OperatorCommandRefused::Channel(ChannelRefused::PoolTooSmall { .. }) => {
            refusal.retry(CHANNEL_RETRY_AFTER)
        }
        _ => refusal,
    }
}
