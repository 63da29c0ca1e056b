//! `GET /v1/queues/{region}/{concert}`. It reads no credentials and no language, and counts as no
//! poll. Each thread builds the body once for a view, so about once a second.

use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::header::{CACHE_CONTROL, CONTENT_TYPE};
use http::request::Parts;
use http::{HeaderMap, HeaderValue};
use inventory::catalog::concert_view::ConcertView;
use region_api::Timestamp;
use region_api::wire::QueueProgress;
use std::sync::Arc;

use super::document;
use crate::app::AppState;
use crate::concerts::lookup::find_public_concert;
use crate::limits;
use crate::pages::prepared_parts::PreparedParts;
use crate::requests::headers::HEADERS_PER_ANSWER;

thread_local! {
    /// By the id of the concert.
    static BODIES: PreparedParts<i32, ProgressBody> = PreparedParts::new();
}

struct ProgressBody {
    as_of: Timestamp,
    json: serde_json::Result<Bytes>,
}

/// Shows how far a region has served the queue of a concert.
// Only for `HEAD` and unusual spellings: `PublicService` calls `handle_progress` itself.
#[utoipa::path(
    get, path = "/v1/queues/{region}/{concert}",
    responses((status = 200, description = "The same for all buyers", body = QueueProgress)),
)]
pub(crate) async fn handle_progress_routed(
    State(app): State<Arc<AppState>>,
    path: Result<Path<(String, String)>, PathRejection>,
    parts: Parts,
) -> Result<Response, Refusal> {
    let Path((region, concert)) = path.map_err(|_| Refusal::not_found("route"))?;
    Ok(handle_progress(&app, &region, &concert, &parts).await)
}

/// Answers for this region, and forwards the request for another.
pub(crate) async fn handle_progress(
    app: &AppState,
    region: &str,
    concert: &str,
    parts: &Parts,
) -> Response {
    if region == app.config.region.as_str() {
        let view = find_public_concert(app, concert).await;
        return view.and_then(|view| respond(app, &view)).into_response();
    }
    let Some(home) = app.peers.regions().find(|peer| peer.as_str() == region) else {
        return Refusal::not_found("region").into_response();
    };
    app.peers.forward(home, parts, None, Bytes::new()).await.into_response()
}

fn respond(app: &AppState, view: &ConcertView) -> Result<Response, Refusal> {
    let as_of = view.as_of();
    let prepare = || {
        let progress = document::build(view, app.database_identity, app.admission.overload_level());
        ProgressBody { as_of, json: serde_json::to_vec(&progress).map(Bytes::from) }
    };
    let body = BODIES
        .with(|bodies| bodies.get_current(view.concert_id(), |body| body.as_of == as_of, prepare));
    let json = body.json.as_ref().map_err(Refusal::internal)?.clone();

    let mut headers = HeaderMap::with_capacity(HEADERS_PER_ANSWER);
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static(limits::PROGRESS_CACHE_CONTROL));
    let mut response = Response::new(json.into());
    *response.headers_mut() = headers;
    Ok(response)
}
