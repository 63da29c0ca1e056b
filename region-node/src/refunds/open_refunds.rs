//! Operators' routes for refunds that have not arrived.

use super::action;
use crate::app::AppState;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};
use axum::Extension;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use orders::payments::refunds::sql::open_refunds::{self, FailedRefundDecision};
use region_api::wire::reversal::{RefundActionAnswer, RefundPaidRequest};
use serde::Deserialize;
use std::sync::Arc;
use store::db::write_error;
use uuid::Uuid;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct OpenRefundQuery {
    failed: bool,
    after: Uuid,
}

/// `GET /v1/refunds?failed=&after=`
pub(crate) async fn list_refunds(
    State(app): State<Arc<AppState>>,
    query: Result<Query<OpenRefundQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let Query(query) = query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let page = open_refunds::list(&app.db, query.failed, query.after).await?;
    Ok(json_response(StatusCode::OK, &page))
}

/// `POST /v1/refunds/{id}/retry`
pub(crate) async fn retry_refund(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(id): PathParam,
) -> Result<Response, Refusal> {
    decide(&app, &id, FailedRefundDecision::Retry, &operator).await
}

/// `POST /v1/refunds/{id}/paid`
pub(crate) async fn record_paid_refund(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(id): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let RefundPaidRequest { reason } = region_api::body::parse(&body)?;
    decide(&app, &id, FailedRefundDecision::PaidOtherwise(&reason), &operator).await
}

async fn decide(
    app: &AppState,
    id: &str,
    decision: FailedRefundDecision<'_>,
    operator: &str,
) -> Result<Response, Refusal> {
    let id = id.parse().map_err(|_| Refusal::invalid("id", "is not the id of a refund"))?;
    let applied = open_refunds::decide(&app.db, id, decision, operator).await;
    Ok(json_response(
        StatusCode::OK,
        &RefundActionAnswer { applied: applied.map_err(write_error)? },
    ))
}

/// `POST /v1/payments/{payment}/sync`
pub(crate) async fn sync_payment(
    State(app): State<Arc<AppState>>,
    PathParam(id): PathParam,
) -> Result<Response, Refusal> {
    if !id.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_') {
        return Err(Refusal::invalid("payment", "must have only letters, digits and underscores"));
    }
    let applied = action::sync_payment(&app, &id).await?;
    Ok(json_response(StatusCode::OK, &RefundActionAnswer { applied }))
}
