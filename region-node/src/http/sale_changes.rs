//! Operators of a standalone region reopen a sale, cancel a concert, and set the message to waiting
//! buyers.

use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use region_api::wire::settlement::SettlementStage;
use region_api::wire::{NoticeRequest, ReopenRequest};
use region_api::{Code, Timestamp};
use std::sync::Arc;

use super::PathParam;
use super::concerts::{parse_concert_name, respond_with_concert};
use super::credentials::OperatorName;
use super::settlement::{require_changeable, require_stage_before};
use crate::app::AppState;
use crate::db::{concerts, settlement};

/// `POST /v1/concerts/{concert}/reopen`
pub(super) async fn reopen_sale(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let concert = parse_concert_name(&concert)?;
    require_stage_before(&app, &concert, SettlementStage::Settled).await?;
    let ReopenRequest { sale_closes_at } = ReopenRequest::parse(&body)?;
    let row = concerts::load(&app.db, &concert).await?;
    let row = row.ok_or_else(|| Refusal::not_found("concert"))?;
    if row.cancelled_at_ms.is_some() {
        let detail = format!("{concert} is cancelled; create a new concert instead");
        return Err(Refusal::new(Code::Conflict, detail));
    }
    let (definition, now) = (&row.definition, Timestamp::from_ms(app.catalog.now_ms()));
    // Closing a sale overwrites its closing time, so the default is the start of the concert.
    // `now` is an estimate of the database's clock, and may be a little behind.
    let running_until = definition.sale_closes_at.filter(|at| *at > now.plus_ms(1_000));
    let closes_at = sale_closes_at.or(running_until).or(definition.starts_at);
    ReopenRequest::check_closing_time(closes_at, definition.sale_opens_at, now)?;
    settlement::abandon(&app.db, &concert).await?;
    concerts::reopen(&app.db, &concert, closes_at, &operator).await?;
    app.catalog.refresh_now().await;
    respond_with_concert(&app, &concert).await
}

/// `POST /v1/concerts/{concert}/cancel`
pub(super) async fn cancel_concert(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let concert = parse_concert_name(&concert)?;
    require_changeable(&app, &concert).await?;
    concerts::cancel(&app.db, &concert, &operator).await?;
    app.catalog.refresh_now().await;
    respond_with_concert(&app, &concert).await
}

/// `PUT /v1/concerts/{concert}/notice`
pub(super) async fn set_notice(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let concert = parse_concert_name(&concert)?;
    require_changeable(&app, &concert).await?;
    let NoticeRequest { notice } = region_api::body::parse(&body)?;
    concerts::set_notice(&app.db, &concert, notice.as_deref(), &operator).await?;
    app.catalog.refresh_now().await;
    respond_with_concert(&app, &concert).await
}
