//! Concerts: buyers and operators read them from the catalog, and the `ETag` changes when the
//! content does. Operators of a standalone region also define and close them.

use axum::Extension;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::http::Refusal;
use foldhash::fast::FixedState;
use http::header::{CACHE_CONTROL, CONTENT_TYPE, ETAG, IF_NONE_MATCH};
use http::{HeaderMap, HeaderValue, StatusCode};
use region_api::wire::{Concert, ConcertDefinition, ConcertList};
use region_api::{Code, ConcertName};
use serde::Serialize;
use std::hash::BuildHasher;
use std::sync::Arc;

use super::concert_search::ConcertSearch;
use super::credentials::OperatorName;
use super::{PathParam, json_response};
use crate::app::AppState;
use crate::catalog::CatalogError;
use crate::catalog::concert_view::ConcertView;
use crate::db::concert_list::ListOrder;
use crate::db::concerts;
use crate::fencing::generations;

/// Finds a concert by name. If the database cannot be asked this is `503`, not `404`: the concert
/// may well exist.
pub(crate) async fn find_concert(
    app: &AppState,
    concert: &str,
) -> Result<Arc<ConcertView>, Refusal> {
    app.catalog.find(concert).await?.ok_or_else(|| Refusal::not_found("concert"))
}

/// One page of a list of concerts.
pub(crate) async fn find_concerts(
    app: &AppState,
    search: &ConcertSearch,
    order: ListOrder,
) -> Result<Arc<ConcertList>, Refusal> {
    Ok(app.catalog.list(&app.db, &app.config.region, &search.query(order)?).await?)
}

/// `503` for the first second after the start, until the catalog has been loaded.
pub(super) fn catalog_not_loaded() -> Refusal {
    CatalogError::NotLoaded.into()
}

/// Searches concerts, in the order in which their sales open.
#[utoipa::path(
    get, path = "/v1/concerts",
    params(ConcertSearch),
    responses(
        (status = 200, description = "The concerts", body = ConcertList),
        (status = 304, description = "Not modified"),
    ),
)]
pub(super) async fn list_concerts(
    State(app): State<Arc<AppState>>,
    search: Result<Query<ConcertSearch>, QueryRejection>,
    headers: HeaderMap,
) -> Result<Response, Refusal> {
    let Query(search) = search.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let list = find_concerts(&app, &search, ListOrder::Opening).await?;
    let mut without_time = ConcertList::clone(&list);
    for concert in &mut without_time.concerts {
        concert.as_of = region_api::Timestamp::MAX;
    }
    respond_with_etag(&headers, &*list, &without_time)
}

/// Shows one concert.
#[utoipa::path(
    get, path = "/v1/concerts/{concert}",
    responses(
        (status = 200, description = "The concert", body = Concert),
        (status = 304, description = "Not modified"),
    ),
)]
pub(super) async fn get_concert(
    State(app): State<Arc<AppState>>,
    PathParam(concert): PathParam,
    headers: HeaderMap,
) -> Result<Response, Refusal> {
    let view = find_concert(&app, &concert).await?;
    let concert = view.concert(app.catalog.now_ms());
    let mut without_time = concert.clone();
    without_time.as_of = region_api::Timestamp::MAX;
    respond_with_etag(&headers, &concert, &without_time)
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

/// Parses the name of a concert that must exist.
pub(super) fn parse_concert_name(concert: &str) -> Result<ConcertName, Refusal> {
    ConcertName::new(concert).map_err(|_| Refusal::not_found("concert"))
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
pub(super) async fn put_concert(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let concert = ConcertName::new(&concert).map_err(|error| Refusal::invalid("concert", error))?;
    require_standalone(&app)?;
    let mut definition: ConcertDefinition = region_api::body::parse(&body)?;
    definition.check_name(&concert)?;
    if definition.weights.is_some() {
        return Err(Refusal::invalid("weights", "are not allowed in a standalone region"));
    }
    definition.concert = Some(concert.clone());
    let (shards, services) = (app.config.intake.shards, &app.services);
    let key = app.keys.load().current(region_api::KeyPurpose::User);
    let row =
        concerts::put(&app.db, &concert, &definition, shards, key, &operator, &**services).await?;
    services.note_commit_seq(row.concert_id, row.commit_seq);
    generations::prepare_if_due(services, &row).await;
    app.catalog.refresh_now().await;
    respond_with_concert(&app, &concert).await
}

pub(super) async fn respond_with_concert(
    app: &AppState,
    concert: &ConcertName,
) -> Result<Response, Refusal> {
    let view = app.catalog.find(concert.as_str()).await.ok().flatten();
    let view = view.ok_or_else(|| {
        Refusal::unavailable("the change was stored, but cannot be read back yet", "catalog")
    })?;
    let concert: Concert = view.concert(app.catalog.now_ms());
    Ok(json_response(StatusCode::OK, &concert))
}

/// Operators' `POST /v1/concerts/{concert}/pause`
pub(super) async fn pause_sale(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    set_sale_paused(&app, &concert, true, &operator).await
}

/// Operators' `POST /v1/concerts/{concert}/resume`
pub(super) async fn resume_sale(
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
pub(super) async fn close_concert(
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
