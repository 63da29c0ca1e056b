//! Concerts: buyers and operators read them from the catalog, and the `ETag` changes when the
//! content does. Operators of a standalone region also define and close them.

use axum::Extension;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::response::{IntoResponse, Response};
use common::http::Refusal;
use foldhash::fast::FixedState;
use http::header::{CACHE_CONTROL, CONTENT_TYPE, ETAG, IF_NONE_MATCH};
use http::{HeaderMap, HeaderValue, StatusCode};
use region_api::wire::{Concert, ConcertList};
use serde::Serialize;
use std::hash::BuildHasher;
use std::sync::Arc;
use store::concerts::concert_list::ListOrder;

use super::concert_search::ConcertSearch;
use super::lookup::{find_concert, find_concerts, find_public_concert};
use crate::app::AppState;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// Searches concerts, in the order in which their sales open.
///
/// Each word of `search` must occur, and `limit` is at most 1,000. A current `ETag` gets `304`.
#[utoipa::path(
    get, path = "/v1/concerts",
    params(ConcertSearch),
    responses(
        (status = 200, description = "The concerts", body = ConcertList),
        (status = 304, description = "Not modified"),
    ),
)]
pub(crate) async fn list_concerts(
    State(app): State<Arc<AppState>>,
    operator: Option<Extension<OperatorName>>,
    search: Result<Query<ConcertSearch>, QueryRejection>,
    headers: HeaderMap,
) -> Result<Response, Refusal> {
    let Query(search) = search.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let order = if operator.is_some() { ListOrder::ForOperators } else { ListOrder::Opening };
    let list = find_concerts(&app, &search, order).await?;
    let mut without_time = ConcertList::clone(&list);
    for concert in &mut without_time.concerts {
        concert.as_of = region_api::Timestamp::MAX;
    }
    let mut answer = respond_with_etag(&headers, &*list, &without_time)?;
    if operator.is_some() {
        answer.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("private, max-age=1"));
    }
    Ok(answer)
}

/// Shows one concert.
#[utoipa::path(
    get, path = "/v1/concerts/{concert}",
    responses(
        (status = 200, description = "The concert", body = Concert),
        (status = 304, description = "Not modified"),
    ),
)]
pub(crate) async fn get_concert(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    headers: HeaderMap,
) -> Result<Response, Refusal> {
    let view = find_public_concert(&app, &concert).await?;
    let mut concert = view.concert(app.catalog.now_ms());
    let client = app.human_check.as_ref().filter(|_| concert.human_check);
    concert.human_check_widget = client.map(|client| client.widget.clone());
    let mut without_time = concert.clone();
    without_time.as_of = region_api::Timestamp::MAX;
    respond_with_etag(&headers, &concert, &without_time)
}

/// Operators' `GET /v1/concerts/{concert}/details`: also has what needs a code.
pub(crate) async fn get_details(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let view = find_concert(&app, &concert).await?;
    Ok(json_response(StatusCode::OK, &view.whole_concert(app.catalog.now_ms())))
}

/// The `ETag` is weak, because it ignores `as_of`: responses that differ only in their time are
/// equivalent.
fn respond_with_etag<T: Serialize>(
    headers: &HeaderMap,
    shown: &T,
    without_time: &T,
) -> Result<Response, Refusal> {
    let stable = serde_json::to_vec(without_time).map_err(Refusal::internal)?;
    let tag = format!("W/\"{:016x}\"", FixedState::default().hash_one(&stable));
    let etag = HeaderValue::from_str(&tag).map_err(Refusal::internal)?;
    let etags = headers.get_all(IF_NONE_MATCH).iter().filter_map(|value| value.to_str().ok());
    let is_current = etags
        .flat_map(|value| value.split(','))
        .map(str::trim)
        .any(|value| value == tag || value == "*");
    let cache = HeaderValue::from_static("public, max-age=1");
    if is_current {
        return Ok(
            (StatusCode::NOT_MODIFIED, [(ETAG, etag), (CACHE_CONTROL, cache)]).into_response()
        );
    }
    let body = serde_json::to_vec(shown).map_err(Refusal::internal)?;
    let json = HeaderValue::from_static("application/json");
    Ok(([(CONTENT_TYPE, json), (ETAG, etag), (CACHE_CONTROL, cache)], body).into_response())
}
