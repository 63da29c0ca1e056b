//! The route that receives the results of `ops` for the readiness list.

use std::{sync::Arc, time::Instant};

use arbiter_api::{checks::CheckReport, limits::OPERATOR_BODY_MAX_BYTES};
use arbiter_common::body;
use axum::{Json, body::Body, extract::State};
use common::http::Refusal;

use crate::context::ConsoleContext;

/// `POST /v1/checks`. Every arbiter accepts it, and answers with the report.
pub async fn receive_check(
    State(context): State<Arc<ConsoleContext>>,
    body: Body,
) -> Result<Json<CheckReport>, Refusal> {
    let report: CheckReport = body::parse(body, OPERATOR_BODY_MAX_BYTES).await?;
    context.memory.checks.results.lock().insert(report.check, (Instant::now(), report.clone()));
    Ok(Json(report))
}
