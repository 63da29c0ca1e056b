//! Deletes a concert without buyers: the stages of a settlement in one go, without an archive.
//!
//! Invariant: no ticket is sold. Regions are asked before anything changes, and the last step waits
//! until they have returned all tickets. A deletion that is interrupted can be repeated.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use arbiter_api::{CommandReply, ConcertOrder, ReplyMeta, deletion::ConcertUsage};
use arbiter_common::{commands::new_id, view::living_regions};
use arbiter_state::{
    log_entry::OperatorCommand,
    state::{ReplicatedState, draw_of},
};
use axum::Json;
use quota_protocol::{ConcertId, RegionId};
use region_api::{
    Code, ConcertName,
    wire::settlement::{SettlementRequest, SettlementStage},
};
use tokio::time::{sleep, timeout};

use super::{
    ApiContext, Refusal,
    command_request::{CommandRequest, CommandResponse, execute},
};
use crate::{
    limits::{CONCERT_CHANGE_POLL, DELETION_STEP_TIMEOUT},
    node::{NodeView, ReadConsistency},
};

/// The arbiters' knowledge of a concert that they would let go.
struct DeletableConcert {
    order: ConcertOrder,
    meta: ReplyMeta,
    /// The regions that have a database.
    regions: BTreeSet<RegionId>,
    has_all_tickets_back: bool,
}

/// `DELETE /v1/concerts/{concert}`
pub(super) async fn handle_delete(request: CommandRequest) -> CommandResponse {
    let CommandRequest { context, path, operator, .. } = request;
    let concert = path.get(0, "concert")?;
    delete_concert(context, operator, concert).await.map(Json)
}

/// Deletes a concert, unless it has buyers or a region is silent. Idempotent.
pub(super) async fn delete_concert(
    context: Arc<ApiContext>,
    operator: String,
    concert: ConcertId,
) -> Result<CommandReply, Refusal> {
    // A task of its own, so that it goes on if the client leaves.
    let steps = tokio::spawn(async move { take_steps(&context, &operator, concert).await });
    steps.await.map_err(Refusal::internal)?
}

async fn take_steps(
    context: &ApiContext,
    operator: &str,
    concert: ConcertId,
) -> Result<CommandReply, Refusal> {
    let DeletableConcert { order, meta, regions, .. } = read_deletable(context, concert).await?;
    if order.is_deleted() {
        let said = format!("{concert} was deleted before");
        return Ok(CommandReply { meta, changed: false, said });
    }
    ask_regions(context, concert, &regions).await?;

    advance(context, operator, concert, SettlementStage::Settling).await?;
    let emptied = timeout(DELETION_STEP_TIMEOUT, wait_until_empty(context, concert)).await;
    let emptied = emptied.map_err(|elapsed| {
        let detail = format!(
            "the sale of {concert} is closed, but not all regions have confirmed that yet; repeat \
             the deletion, or reopen the sale"
        );
        Refusal::unavailable(detail, elapsed)
    })?;
    // A buyer came between the question and the close.
    if emptied.is_err() && !order.has_ended(meta.as_of) {
        let reopen = OperatorCommand::ReopenConcert { concert, sale_closes_at: None };
        execute(context, operator.to_owned(), new_id(), reopen).await?;
    }
    emptied?;

    advance(context, operator, concert, SettlementStage::Settled).await?;
    if read_deletable(context, concert).await?.order.settled_at.is_none() {
        return Err(refusal(concert, "it was reopened meanwhile"));
    }
    let reply = advance(context, operator, concert, SettlementStage::Archived).await?;
    Ok(CommandReply { said: format!("{concert} is deleted"), ..reply })
}

fn refusal(concert: ConcertId, why: &str) -> Refusal {
    Refusal::new(Code::Conflict, format!("{concert} was not deleted: {why}"))
}

async fn advance(
    context: &ApiContext,
    operator: &str,
    concert: ConcertId,
    stage: SettlementStage,
) -> Result<CommandReply, Refusal> {
    let name = ConcertName::new(concert.as_str()).map_err(|_| Refusal::not_found("concert"))?;
    let request = SettlementRequest { stage, concerts: vec![name], archives: BTreeMap::new() };
    let command = OperatorCommand::AdvanceSettlement(request);
    execute(context, operator.to_owned(), new_id(), command).await
}

async fn wait_until_empty(context: &ApiContext, concert: ConcertId) -> Result<(), Refusal> {
    loop {
        let known = read_deletable(context, concert).await?;
        if ask_regions(context, concert, &known.regions).await? && known.has_all_tickets_back {
            return Ok(());
        }
        sleep(CONCERT_CHANGE_POLL).await;
    }
}

/// Refuses if a region has buyers or is silent. Returns whether all have begun the settlement.
async fn ask_regions(
    context: &ApiContext,
    concert: ConcertId,
    regions: &BTreeSet<RegionId>,
) -> Result<bool, Refusal> {
    let answers = context.console.deletions.ask(concert, regions, DELETION_STEP_TIMEOUT).await;
    judge_answers(regions, &answers).map_err(|why| refusal(concert, &why))
}

fn judge_answers(
    regions: &BTreeSet<RegionId>,
    answers: &BTreeMap<RegionId, ConcertUsage>,
) -> Result<bool, String> {
    let mut are_settling = true;
    for region in regions {
        let usage = answers.get(region).ok_or_else(|| format!("{region} does not answer"))?;
        if let Some(obstacle) = &usage.obstacle {
            return Err(format!("it has {obstacle} in {region}"));
        }
        are_settling &= usage.is_settling;
    }
    Ok(are_settling)
}

async fn read_deletable(
    context: &ApiContext,
    concert: ConcertId,
) -> Result<DeletableConcert, Refusal> {
    let check = move |view: &NodeView<'_>| check_deletable(view, concert);
    context.node.read(ReadConsistency::Linearizable, check).await?
}

fn check_deletable(view: &NodeView<'_>, concert: ConcertId) -> Result<DeletableConcert, Refusal> {
    let (state, meta) = (view.state(), view.meta());
    let order = state.concert(&concert).ok_or_else(|| Refusal::not_found("concert"))?;
    if let Some(why) = find_obstacle(state, order, &meta).filter(|_| !order.is_deleted()) {
        return Err(refusal(concert, why));
    }

    Ok(DeletableConcert {
        order: order.clone(),
        meta,
        regions: living_regions(view).into_iter().collect(),
        has_all_tickets_back: state.final_figures_missing(&concert).is_empty(),
    })
}

/// Also covers the sales of regions that are written off.
fn find_obstacle(
    state: &ReplicatedState,
    order: &ConcertOrder,
    meta: &ReplyMeta,
) -> Option<&'static str> {
    let pools = state.issuer().pools_of(order.concert);
    let has_sales =
        pools.flat_map(|(_, pool)| pool.slices.values()).any(|it| !it.floor.sold.is_zero());
    let has_channels = order.totals().any(|(pool, _)| !state.channels().kept(&pool).is_zero());
    // The terms of a shared draw name the tiers of all its concerts.
    let shares_draw = draw_of(order).is_some_and(|draw| {
        let mut others = state.draw_concerts(&draw.name).filter(|it| it.concert != order.concert);
        draw.entry_opens_at <= meta.as_of && others.any(|it| !it.has_ended(meta.as_of))
    });
    let obstacles = [
        (order.archived_at.is_some(), "it is archived"),
        (state.issuer().recovering().is_some(), "the arbiters are recovering from a backup"),
        (has_sales, "it has orders; cancel it instead"),
        (has_channels, "channels have tickets of it"),
        (shares_draw, "other concerts rely on its draw; close or cancel it instead"),
    ];
    obstacles.into_iter().find_map(|(applies, why)| applies.then_some(why))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_region_must_answer_that_it_has_no_buyers() {
        let [east, west]: [RegionId; 2] = ["east", "west"].map(|it| it.parse().unwrap());
        let empty = ConcertUsage { obstacle: None, is_settling: true };
        let used = ConcertUsage { obstacle: Some("orders".to_owned()), is_settling: true };
        for (of_west, expected) in [
            (Some(empty.clone()), Ok(true)),
            (Some(ConcertUsage::default()), Ok(false)),
            (Some(used), Err("it has orders in west")),
            (None, Err("west does not answer")),
        ] {
            let mut answers = BTreeMap::from([(east, empty.clone())]);
            answers.extend(of_west.map(|usage| (west, usage)));
            let judged = judge_answers(&BTreeSet::from([east, west]), &answers);
            assert_eq!(judged, expected.map_err(str::to_owned));
        }
    }
}
