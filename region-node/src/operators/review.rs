//! `/v1/concerts/{concert}/review`: this region's orders with their payers, for a review.

use axum::Router;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::response::Response;
use common::http::Refusal;
use common::routing::{get, post};
use http::StatusCode;
use orders::review::{begin_search, load_page};
use region_api::ConcertHasher;
use region_api::review::ReviewQuery;
use std::sync::Arc;
use store::concerts::{self, ConcertRow};

use crate::app::AppState;
use crate::concerts::lookup::parse_concert_name;
use crate::requests::handler_helpers::{PathParam, json_response};

/// The routes of this file.
pub(crate) fn routes() -> Router<Arc<AppState>> {
    Router::new().route("/v1/concerts/{concert}/review", get(get_page).merge(post(begin_review)))
}

async fn begin_review(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let concert = load_concert(&app, &concert).await?;
    begin_search(&app.db, concert.concert_id).await?;
    show_page(&app, &concert, ReviewQuery { after: None, orders: Some(false) }).await
}

async fn get_page(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    query: Result<Query<ReviewQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let Query(query) = query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let concert = load_concert(&app, &concert).await?;
    show_page(&app, &concert, query).await
}

async fn load_concert(app: &AppState, concert: &str) -> Result<ConcertRow, Refusal> {
    let row = concerts::load(&app.db, &parse_concert_name(concert)?).await?;
    row.ok_or_else(|| Refusal::not_found("concert"))
}

async fn show_page(
    app: &AppState,
    concert: &ConcertRow,
    query: ReviewQuery,
) -> Result<Response, Refusal> {
    let ring = app.keys.load_full();
    let hasher = ConcertHasher::new(&ring, concert.hash_key);
    let hasher = hasher.map_err(|why| Refusal::unavailable("the node has an old key ring", why))?;
    let page = load_page(&app.db, &app.config.region, concert, &hasher, query).await?;
    Ok(json_response(StatusCode::OK, &page))
}
