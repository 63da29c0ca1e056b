//! The route that lists the operators' actions.

use std::sync::Arc;

use arbiter_api::{audit::OperatorActionPage, limits::LOG_PAGE_MAX};
use axum::{
    Json,
    extract::{Query, State, rejection::QueryRejection},
};
use serde::Deserialize;

use super::{ApiContext, Refusal};
use crate::node::ReadConsistency;

/// The query of `GET /v1/operator-actions`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ActionQuery {
    before: Option<u64>,
}

/// `GET /v1/operator-actions?before=`
pub(super) async fn page(
    State(context): State<Arc<ApiContext>>,
    query: Result<Query<ActionQuery>, QueryRejection>,
) -> Result<Json<OperatorActionPage>, Refusal> {
    let Query(ActionQuery { before }) =
        query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let read = context.node.read(ReadConsistency::Linearizable, move |view| {
        let all = view.state().operator_actions();
        let actions = all.before(before.unwrap_or(u64::MAX)).take(LOG_PAGE_MAX).cloned().collect();
        OperatorActionPage { meta: view.meta(), first_number: all.first_number(), actions }
    });
    Ok(Json(read.await?))
}
