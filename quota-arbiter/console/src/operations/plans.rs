//! The routes that receive the plan of an opening and compare it with the running servers.

use std::sync::Arc;

use arbiter_api::{
    limits::OPERATOR_BODY_MAX_BYTES,
    plans::{PlanComparison, PlanReport},
};
use arbiter_common::body::{self, PathSegments};
use axum::{Json, body::Body, extract::State};
use common::http::Refusal;
use quota_protocol::ConcertId;

use super::overview::read_facts;
use crate::{contents::plan_check, context::ConsoleContext};

/// `POST /v1/plans`. Every arbiter accepts it, and answers with the plan.
pub async fn receive_plan(
    State(context): State<Arc<ConsoleContext>>,
    body: Body,
) -> Result<Json<PlanReport>, Refusal> {
    let plan: PlanReport = body::parse(body, OPERATOR_BODY_MAX_BYTES).await?;
    context.memory.plans.note(plan.clone());
    Ok(Json(plan))
}

/// `GET /v1/plans/{concert}`
pub async fn compare_plan(
    State(context): State<Arc<ConsoleContext>>,
    path: PathSegments,
) -> Result<Json<PlanComparison>, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let sale = read_facts(&context, Some(concert)).await?;
    let sale = sale.ok_or_else(|| Refusal::not_found("concert"))?;
    let plan = context.memory.plans.get(concert).ok_or_else(|| Refusal::not_found("plan"))?;
    Ok(Json(plan_check::compare(plan, &sale)))
}
