//! `GET /v1/revenue?concerts=&by=`

use arbiter_api::RoleSet;
use axum::Extension;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use orders::revenue::{catch_up, load_report};
use region_api::revenue::{HIDDEN_CODE_KEY, RevenueGrouping, RevenueQuery, RevenueReport};
use std::sync::Arc;

use crate::app::AppState;
use crate::requests::handler_helpers::json_response;

/// This region's part of the revenue. A role that may not see codes gets their sum.
pub(crate) async fn get_revenue(
    State(app): State<Arc<AppState>>,
    Extension(role): Extension<RoleSet>,
    query: Result<Query<RevenueQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let Query(query) = query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let (concerts, shop_zone) = (query.concert_names()?, app.shop_zone());
    catch_up(&app.db, &shop_zone).await?;
    let mut report = load_report(&app.db, &concerts, query.by, &shop_zone).await?;

    if query.by == RevenueGrouping::Code && !role.edits_concerts() {
        for row in report.rows.iter_mut().filter(|row| !row.key.is_empty()) {
            row.key = HIDDEN_CODE_KEY.to_owned();
        }
        report = RevenueReport::merge(vec![report]);
    }
    Ok(json_response(StatusCode::OK, &report))
}
