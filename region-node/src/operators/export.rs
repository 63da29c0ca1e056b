//! One page of a concert's export, its demand, and the counts of its waiting list, for the
//! operators' port and for the arbiters' console.

use axum::Extension;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use inventory::demand::count_demand;
use orders::export::{self, ExportRequest};
use region_api::export::{ExportPage, ExportQuery};
use region_api::{Code, ConcertName};
use sale::overload::OverloadLevel;
use std::sync::Arc;
use store::concerts::settlement::find_archived;

use crate::app::AppState;
use crate::concerts::lookup::{find_concert, parse_concert_name};
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// `GET /v1/concerts/{concert}/export?kind=&after=`
pub(crate) async fn get_export(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    query: Result<Query<ExportQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let Query(query) = query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let page = load_page(&app, &parse_concert_name(&concert)?, &query, &operator).await?;
    Ok(json_response(StatusCode::OK, &page))
}

/// `GET /v1/concerts/{concert}/waiting-list`
pub(crate) async fn get_list_counts(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let counts = export::count_list_entries(&app.db, &parse_concert_name(&concert)?).await?;
    Ok(json_response(StatusCode::OK, &counts))
}

/// `GET /v1/concerts/{concert}/demand`
pub(crate) async fn get_concert_demand(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let view = find_concert(&app, &concert).await?;
    if view.is_gate() || !find_archived(&app.db, &[concert.as_str()]).await?.is_empty() {
        let detail = "a gate or an archived concert has no count of its demand";
        return Err(Refusal::new(Code::Conflict, detail));
    }
    if app.admission.overload_level() != OverloadLevel::Normal {
        return Err(Refusal::overloaded("the demand is not counted while the node is overloaded"));
    }
    let count = async { count_demand(&app.db, view.clone()).await.map_err(Refusal::from) };
    Ok(json_response(StatusCode::OK, &*app.demands.get(view.concert_id(), count).await?))
}

/// Loads a page, and records that in the audit log.
pub(crate) async fn load_page(
    app: &AppState,
    concert: &ConcertName,
    query: &ExportQuery,
    operator: &str,
) -> Result<ExportPage, Refusal> {
    let request = ExportRequest {
        region: &app.config.region,
        concert,
        query,
        operator,
        shop_zone: app.shop_zone(),
        lines: orders::limits::EXPORT_PAGE_LINES,
    };
    Ok(export::load_page(&app.db, request).await?)
}
