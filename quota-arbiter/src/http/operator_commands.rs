//! The routes for operators' commands about concerts, tickets and regions.

use arbiter_api::{MoveRequest, SetTotalRequest, WriteOffRequest, limits::REGION_BODY_MAX_BYTES};
use quota_protocol::{ConcertId, QuotaCommand, RegionId};
use region_api::{
    ConcertName,
    wire::{ConcertDefinition, NoticeRequest, ReopenRequest},
};

use super::{
    Refusal,
    command_request::{CommandRequest, CommandResponse},
};
use crate::{log_entry::OperatorCommand, state::POOL};

/// `PUT /v1/concerts/{concert}`
pub(super) async fn put_concert(mut request: CommandRequest) -> CommandResponse {
    let invalid = |error: &dyn std::fmt::Display| Refusal::invalid("concert", error);
    let name = ConcertName::new(request.path.text(0)).map_err(|error| invalid(&error))?;
    let definition: ConcertDefinition = request.body().await?;
    definition.check_name(&name).map_err(|error| Refusal::invalid(&error.field, error.message))?;
    let concert = ConcertId::new(name.as_str()).map_err(|error| invalid(&error))?;
    let definition = Box::new(ConcertDefinition { concert: Some(name), ..definition });
    request.execute(OperatorCommand::PutConcert { concert, definition }).await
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

/// `POST /v1/regions/{region}/write-off`
pub(super) async fn write_off_region(mut request: CommandRequest) -> CommandResponse {
    let region = request.path.get(0, "region")?;
    let WriteOffRequest { fenced, sales, request_id } =
        request.body_of_size(REGION_BODY_MAX_BYTES).await?;
    let command = OperatorCommand::Quota(QuotaCommand::WriteOff { region, fenced, sales });
    request.execute_once(&request_id, command).await
}
