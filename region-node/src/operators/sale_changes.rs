//! Operators of a standalone region create a concert, and change its sale and its message.

use arbiter_api::RoleSet;
use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use region_api::wire::settlement::SettlementStage;
use region_api::wire::warnings::WarnedAnswer;
use region_api::wire::{AccessCode, Concert, ConcertDefinition, NoticeRequest, ReopenRequest};
use region_api::{Code, ConcertName};
use std::sync::Arc;
use store::concerts;

use super::action;
use super::settlement::{require_changeable, require_stage_before};
use crate::app::AppState;
use crate::concerts::lookup::parse_concert_name;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, TierPath, json_response};

/// `GET /v1/concerts/{concert}/definition`: also in a region under arbiters, where the totals are
/// those of its own slice.
pub(crate) async fn get_definition(
    State(app): State<Arc<AppState>>,
    Extension(role): Extension<RoleSet>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let row = concerts::load(&app.db, &parse_concert_name(&concert)?).await?;
    let mut definition = row.ok_or_else(|| Refusal::not_found("concert"))?.definition;
    role.hide_codes(&mut definition);
    Ok(json_response(StatusCode::OK, &definition))
}

/// `POST /v1/concerts/{concert}/reopen`
pub(crate) async fn reopen_sale(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let concert = parse_concert_name(&concert)?;
    require_stage_before(&app, &concert, SettlementStage::Settled).await?;
    let ReopenRequest { sale_closes_at } = ReopenRequest::parse(&body)?;
    action::reopen_sale(&app, &concert, sale_closes_at, &operator).await?;
    respond_with_concert(&app, &concert).await
}

/// `POST /v1/concerts/{concert}/cancel`
pub(crate) async fn cancel_concert(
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

/// `POST /v1/concerts/{concert}/tiers/{tier}/cancel`
pub(crate) async fn cancel_tier(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    TierPath { concert, tier }: TierPath,
) -> Result<Response, Refusal> {
    let concert = parse_concert_name(&concert)?;
    require_standalone(&app)?;
    concerts::cancel_tier(&app.db, &concert, &tier, &operator).await?;
    app.catalog.refresh_now().await;
    respond_with_concert(&app, &concert).await
}

/// `PUT /v1/concerts/{concert}/notice`
pub(crate) async fn set_notice(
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

/// Refuses to define concerts in a region that is managed by arbiters.
pub(super) fn require_standalone(app: &AppState) -> Result<(), Refusal> {
    let Some(arbiter) = &app.config.arbiter else { return Ok(()) };
    let urls: Vec<&str> = arbiter.urls.iter().map(url::Url::as_str).collect();
    let detail = format!(
        "concerts of this region are defined at its arbiters: use one of {}",
        urls.join(", ")
    );
    Err(Refusal::new(Code::Conflict, detail))
}

/// Operators' `PUT /v1/concerts/{concert}`
pub(crate) async fn put_concert(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let concert = ConcertName::new(&concert).map_err(|error| Refusal::invalid("concert", error))?;
    require_standalone(&app)?;
    let definition: ConcertDefinition = region_api::body::parse(&body)?;
    let warnings = definition.likely_mistakes(None);
    action::define_concert(&app, &concert, definition, &operator).await?;
    let answer = WarnedAnswer::new(read_back(&app, &concert).await?, &warnings);
    Ok(json_response(StatusCode::OK, &answer))
}

pub(super) async fn respond_with_concert(
    app: &AppState,
    concert: &ConcertName,
) -> Result<Response, Refusal> {
    Ok(json_response(StatusCode::OK, &read_back(app, concert).await?))
}

async fn read_back(app: &AppState, concert: &ConcertName) -> Result<Concert, Refusal> {
    let view = app.catalog.find(concert.as_str()).await.ok().flatten();
    let view = view.ok_or_else(|| {
        Refusal::unavailable("the change was stored, but cannot be read back yet", "catalog")
    })?;
    let mut shown = view.whole_concert(app.catalog.now_ms());
    shown.tiers.retain(|it| !AccessCode::is_limit_name(it.tier.as_str()));
    Ok(shown)
}

/// Operators' `POST /v1/concerts/{concert}/pause`
pub(crate) async fn pause_sale(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    set_sale_paused(&app, &concert, true, &operator).await
}

/// Operators' `POST /v1/concerts/{concert}/resume`
pub(crate) async fn resume_sale(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    set_sale_paused(&app, &concert, false, &operator).await
}

async fn set_sale_paused(
    app: &AppState,
    concert: &str,
    paused: bool,
    operator: &str,
) -> Result<Response, Refusal> {
    let concert = parse_concert_name(concert)?;
    require_standalone(app)?;
    concerts::set_sale_paused(&app.db, &concert, paused, operator).await?;
    app.catalog.refresh_now().await;
    respond_with_concert(app, &concert).await
}

/// Operators' `POST /v1/concerts/{concert}/close`
pub(crate) async fn close_concert(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let concert = parse_concert_name(&concert)?;
    require_standalone(&app)?;
    concerts::close(&app.db, &concert, &operator).await?;
    app.catalog.refresh_now().await;
    respond_with_concert(&app, &concert).await
}
