//! The routes for operators' commands about concerts, tickets and regions.

use arbiter_api::{
    ChangeConcertRequest, CommandReply, MoveRequest, SetTotalRequest, StandbyRequest,
    continuation::ContinueRequest, limits::REGION_BODY_MAX_BYTES,
};
use arbiter_common::commands::change_command;
use arbiter_state::{log_entry::OperatorCommand, state::POOL};
use axum::Json;
use quota_protocol::{ConcertId, QuotaCommand, RegionId};
use region_api::{
    ConcertName,
    wire::{ConcertDefinition, NoticeRequest, ReopenRequest, warnings::WarnedAnswer},
};

use super::{
    ApiContext, Refusal,
    command_request::{CommandRequest, CommandResponse},
};
use crate::{
    limits::{WRITE_OFF_SEAT_SIZE_BYTES, WRITE_OFF_TIER_SIZE_BYTES},
    node::ReadConsistency,
};

type WarnedResponse = Result<Json<WarnedAnswer<CommandReply>>, Refusal>;

/// `PUT /v1/concerts/{concert}`
pub(super) async fn put_concert(mut request: CommandRequest) -> WarnedResponse {
    let invalid = |error: &dyn std::fmt::Display| Refusal::invalid("concert", error);
    let name = ConcertName::new(request.path.text(0)).map_err(|error| invalid(&error))?;
    let definition: ConcertDefinition = request.body_with_definitions(1).await?;
    definition.check_name(&name).map_err(|error| Refusal::invalid(&error.field, error.message))?;
    let concert = ConcertId::new(name.as_str()).map_err(|error| invalid(&error))?;
    let needs_latest = definition.has_code_limits() || definition.check_prices(None).is_err();
    let consistency =
        if needs_latest { ReadConsistency::Linearizable } else { ReadConsistency::Stale };
    let before = request.context.node.read(consistency, move |view| {
        view.state().concert(&concert).map(|order| order.definition.clone())
    });
    let before = before.await?;
    let definition =
        definition.with_limit_stock(before.as_ref()).with_cancellations_of(before.as_ref());
    // A stored price may stay, even if it would be refused today.
    definition.check_prices(before.as_ref())?;
    let definition = Box::new(ConcertDefinition { concert: Some(name), ..definition });
    let warnings = definition.likely_mistakes(None);
    let Json(reply) = request.execute(OperatorCommand::PutConcert { concert, definition }).await?;
    Ok(Json(WarnedAnswer::new(reply, &warnings)))
}

/// `POST /v1/hash-keys/{key}/activate`
pub(super) async fn activate_hash_key(request: CommandRequest) -> CommandResponse {
    let key: std::num::NonZeroU8 = request.path.get(0, "key")?;
    request.execute(OperatorCommand::SetHashKey { key: key.get() }).await
}

/// `POST /v1/concerts/{concert}/change`
pub(super) async fn change_concert(mut request: CommandRequest) -> WarnedResponse {
    let concert = request.path.get(0, "concert")?;
    let ChangeConcertRequest { from, to } = request.body_with_definitions(2).await?;
    let warnings = to.likely_mistakes(Some(&from));
    let Json(reply) = request.execute(change_command(concert, from, to)?).await?;
    Ok(Json(WarnedAnswer::new(reply, &warnings)))
}

/// `POST /v1/concerts/{concert}/close`
pub(super) async fn close_concert(request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    request.execute(OperatorCommand::CloseConcert { concert }).await
}

/// `POST /v1/concerts/{concert}/reopen`
pub(super) async fn reopen_concert(mut request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    let ReopenRequest { sale_closes_at } = ReopenRequest::parse(&request.body_bytes().await?)?;
    request.execute(OperatorCommand::ReopenConcert { concert, sale_closes_at }).await
}

/// `POST /v1/concerts/{concert}/cancel`
pub(super) async fn cancel_concert(request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    request.execute(OperatorCommand::CancelConcert { concert }).await
}

/// `POST /v1/concerts/{concert}/tiers/{tier}/cancel`
pub(super) async fn cancel_tier(request: CommandRequest) -> CommandResponse {
    let (concert, tier) = (request.path.get(0, "concert")?, request.path.get(1, "tier")?);
    request.execute(OperatorCommand::CancelTier { concert, tier }).await
}

/// `POST /v1/draws/{draw}/regions/{region}/skip`
pub(super) async fn skip_region(request: CommandRequest) -> CommandResponse {
    let (draw, region) = (request.path.get(0, "draw")?, request.path.get(1, "region")?);
    request.execute(OperatorCommand::SkipRegion { draw, region }).await
}

/// `POST /v1/concerts/{concert}/messages`
pub(super) async fn send_message(mut request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    let mail: region_api::wire::messages::MailText = request.body().await?;
    request.execute(OperatorCommand::SendMessage { concert, mail }).await
}

/// `PUT /v1/concerts/{concert}/notice`
pub(super) async fn set_notice(mut request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    let NoticeRequest { notice } = request.body().await?;
    request.execute(OperatorCommand::SetNotice { concert, notice }).await
}

/// `POST /v1/concerts/{concert}/pause`
pub(super) async fn pause_concert(request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    request.execute(OperatorCommand::PauseConcert { concert, paused: true }).await
}

/// `POST /v1/concerts/{concert}/resume`
pub(super) async fn resume_concert(request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    request.execute(OperatorCommand::PauseConcert { concert, paused: false }).await
}

/// `POST /v1/quota/{concert}/{tier}/move`
pub(super) async fn move_tickets(mut request: CommandRequest) -> CommandResponse {
    let pool = request.pool()?;
    let MoveRequest { from, to, tickets, request_id } = request.body().await?;
    let command = OperatorCommand::Move { pool, from, to, tickets };
    request.execute_once(&request_id, command).await
}

/// `PUT /v1/quota/{concert}/{tier}/total`
pub(super) async fn set_total(mut request: CommandRequest) -> CommandResponse {
    let pool = request.pool()?;
    let SetTotalRequest { from, to } = request.body().await?;
    request.execute(OperatorCommand::Quota(QuotaCommand::SetTotal { pool, from, to })).await
}

/// `POST /v1/quota/{concert}/rebalance`
pub(super) async fn rebalance(request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    request.execute(OperatorCommand::Rebalance { concert }).await
}

/// `POST /v1/quota/{concert}/open`: plans the first grants of a concert, which create its pools.
pub(super) async fn open_pools(request: CommandRequest) -> CommandResponse {
    let concert: ConcertId = request.path.get(0, "concert")?;
    let read = request.context.node.read(ReadConsistency::Linearizable, move |view| {
        view.state().has_pools(&concert).then(|| view.meta())
    });
    let Some(meta) = read.await? else { return rebalance(request).await };
    Ok(Json(CommandReply { meta, changed: false, said: "its pools exist".to_owned() }))
}

/// `POST /v1/quota/{concert}/freeze`
pub(super) async fn freeze(request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    request.execute(OperatorCommand::FreezeConcert { concert, frozen: true }).await
}

/// `POST /v1/quota/{concert}/thaw`
pub(super) async fn thaw(request: CommandRequest) -> CommandResponse {
    let concert = request.path.get(0, "concert")?;
    request.execute(OperatorCommand::FreezeConcert { concert, frozen: false }).await
}

/// `PUT /v1/regions/{region}`
pub(super) async fn add_region(request: CommandRequest) -> CommandResponse {
    let invalid = |error: &dyn std::fmt::Display| Refusal::invalid("region", error);
    let name = request.path.text(0);
    // Nodes and certificates of regions allow fewer names than `RegionId`.
    region_api::RegionName::new(name).map_err(|error| invalid(&error))?;
    let region: RegionId = name.parse().map_err(|error| invalid(&error))?;
    if region.as_str() == POOL {
        return Err(invalid(&"no region can be called `pool`"));
    }
    request.execute(OperatorCommand::Quota(QuotaCommand::AddRegion { region })).await
}

/// `POST /v1/regions/{region}/drain`
pub(super) async fn drain_region(request: CommandRequest) -> CommandResponse {
    let region = request.path.get(0, "region")?;
    request.execute(OperatorCommand::Quota(QuotaCommand::Drain { region })).await
}

/// `POST /v1/regions/{region}/resume`
pub(super) async fn resume_region(request: CommandRequest) -> CommandResponse {
    let region = request.path.get(0, "region")?;
    request.execute(OperatorCommand::Quota(QuotaCommand::Resume { region })).await
}

/// `PUT /v1/regions/{region}/standby`
pub(super) async fn set_standby(mut request: CommandRequest) -> CommandResponse {
    let region = request.path.get(0, "region")?;
    let standby: StandbyRequest = request.body().await?;
    request.execute(OperatorCommand::SetStandby { region, standby }).await
}

/// The largest body that names every tier, however many there are, in bytes.
pub(super) async fn size_with_all_tiers(context: &ApiContext) -> Result<usize, Refusal> {
    let sales_bytes = context.node.read(ReadConsistency::Stale, |view| {
        let tiers = view.state().concerts(..).flat_map(|order| &order.definition.tiers);
        let seats = tiers.map(|tier| if tier.seats.is_some() { tier.total as usize } else { 0 });
        seats
            .map(|seats| WRITE_OFF_TIER_SIZE_BYTES + seats * WRITE_OFF_SEAT_SIZE_BYTES)
            .sum::<usize>()
    });
    Ok(REGION_BODY_MAX_BYTES + sales_bytes.await?)
}

/// `POST /v1/regions/{region}/accept-loss`
pub(super) async fn accept_loss(request: CommandRequest) -> CommandResponse {
    let region = request.path.get(0, "region")?;
    request.execute(OperatorCommand::Quota(QuotaCommand::AcceptLoss { region })).await
}

/// `POST /v1/regions/{region}/continuation`
pub(super) async fn continue_region(mut request: CommandRequest) -> CommandResponse {
    let region: RegionId = request.path.get(0, "region")?;
    // A row has more counters than the sales of a write-off.
    let size_max_bytes = 2 * size_with_all_tiers(&request.context).await?;
    let ContinueRequest { fenced, registration } = request.body_of_size(size_max_bytes).await?;
    if registration.region != region {
        return Err(Refusal::invalid("registration", "is of another region"));
    }
    request.execute(OperatorCommand::Quota(QuotaCommand::Continue { fenced, registration })).await
}
