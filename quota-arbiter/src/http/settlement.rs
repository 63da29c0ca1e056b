//! The routes that settle and archive concerts.

use arbiter_common::commands::new_id;
use arbiter_raft::raft::StateMachine as _;
use arbiter_state::{
    log_entry::{EntryPayload, LogEntry, OperatorCommand, OperatorRequest},
    state::ReplicatedState,
};
use axum::Json;
use region_api::{
    Code, ConcertName, Timestamp,
    wire::settlement::{
        ArchiveRequest, SettlementAnswer, SettlementQuestion, SettlementRefused, SettlementRequest,
        SettlementStage,
    },
};

use super::{ApiContext, Refusal, command_request::CommandRequest, views};
use crate::{backup::StateBackup, node::ReadConsistency};

type SettlementResponse = Result<Json<SettlementAnswer>, Refusal>;

/// `POST /v1/settlement/status`
pub(super) async fn status(mut request: CommandRequest) -> SettlementResponse {
    let SettlementQuestion { concerts } = request.body().await?;
    Ok(Json(read_status(&request.context, concerts).await?.0))
}

/// `POST /v1/settlement`
pub(super) async fn advance(mut request: CommandRequest) -> SettlementResponse {
    let wanted = request.body().await?;
    check_and_execute(request, wanted).await
}

/// `POST /v1/concerts/{concert}/archive`
pub(super) async fn archive(mut request: CommandRequest) -> SettlementResponse {
    let concert = request.path.get(0, "concert")?;
    let wanted = request.body::<ArchiveRequest>().await?.of(concert);
    let wanted = wanted.map_err(|error| Refusal::invalid(&error.field, error.message))?;
    check_and_execute(request, wanted).await
}

/// `POST /v1/settlement/backup`: a backup of the state as it will be after this request, which is
/// not executed. Regions delete their rows as soon as a concert is archived, and arbiters from an
/// older backup would halt them. So the newer backup has to exist first.
pub(super) async fn backup_after(
    mut request: CommandRequest,
) -> Result<Json<StateBackup>, Refusal> {
    let wanted = request.body().await?;
    let order = OperatorCommand::AdvanceSettlement(check(&request.context, &wanted).await?);
    let work =
        EntryPayload::Request(OperatorRequest { id: new_id(), who: request.operator, order });
    let (meta, snapshot) = views::read_snapshot(&request.context).await?;

    let entry = LogEntry::new(meta.as_of.ms(), work);
    let apply = move || -> anyhow::Result<Vec<u8>> {
        let mut state = ReplicatedState::default();
        state.restore(&snapshot)?;
        state.apply(&entry.encode()?)?;
        Ok(state.to_json())
    };
    let after = tokio::task::spawn_blocking(apply).await.map_err(anyhow::Error::from).flatten();
    let after = after.map_err(|error| Refusal::new(Code::Internal, error.to_string()))?;
    views::sign_backup(&request.context, meta, &after)
}

async fn check_and_execute(
    mut request: CommandRequest,
    wanted: SettlementRequest,
) -> SettlementResponse {
    let changes = check(&request.context, &wanted).await?;
    if !changes.concerts.is_empty() {
        request.execute_step(OperatorCommand::AdvanceSettlement(changes)).await?;
    }
    Ok(Json(read_status(&request.context, wanted.concerts).await?.0))
}

/// The part of a request that changes something.
async fn check(
    context: &ApiContext,
    wanted: &SettlementRequest,
) -> Result<SettlementRequest, Refusal> {
    let (known, now) = read_status(context, wanted.concerts.clone()).await?;
    wanted.changes(&known.concerts, now).map_err(|refused| match refused {
        SettlementRefused::NoSuchConcert(_) => Refusal::new(Code::NotFound, refused.to_string()),
        SettlementRefused::Conflict(why) => Refusal::new(Code::Conflict, why),
    })
}

/// Also returns the time of the reading.
async fn read_status(
    context: &ApiContext,
    names: Vec<ConcertName>,
) -> Result<(SettlementAnswer, Timestamp), Refusal> {
    let vitals = context.console.nodes.recent();
    let read = context.node.read(ReadConsistency::Linearizable, move |view| {
        let now = view.meta().as_of;
        let known = names.iter().filter_map(|name| {
            let mut status = view.state().settlement_status(name, now)?;
            let draw = view.state().running_draw(name, now, &|region, draw| {
                vitals.get(region).is_some_and(|vitals| vitals.has_ended_draw(draw))
            });
            let draw = draw.filter(|_| status.stage == SettlementStage::Settled);
            status.waits_for.extend(draw.map(|draw| format!("the end of the draw {draw}")));
            Some(status)
        });
        let write_offs = view.state().write_offs().into_iter();
        let write_offs = write_offs.map(|(region, it)| (region.to_string(), it.at)).collect();
        (SettlementAnswer { concerts: known.collect(), write_offs }, now)
    });
    Ok(read.await?)
}
