//! The sealed lists of a draw and its public file, for verifiers and for other regions.
//!
//! The roots in the draw's status determine their content. So they give the `ETag`, and a client
//! that has the file costs no read.

use axum::extract::{Path, State, rejection::PathRejection};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::{NO_STORE, Refusal};
use futures::FutureExt as _;
use http::StatusCode;
use http::header::{CACHE_CONTROL, CONTENT_LENGTH, CONTENT_TYPE, ETAG, IF_NONE_MATCH};
use http::request::Parts;
use inventory::draws::lists;
use region_api::Code;
use sha2::{Digest as _, Sha256};
use std::sync::Arc;
use store::db::DbError;

use super::action::{find_draw, reader_of};
use crate::app::AppState;
use crate::app::large_documents::DocumentReader;
use crate::limits;
use crate::requests::handler_helpers::PathParam;
use crate::reservation::draw_result::seal_line;

/// Only a day, because the name of an archived draw may be used again.
const PUBLIC_CACHING: &str = "public, max-age=86400, immutable";

/// Sends the sealed list of one region: the terms, then its entries.
///
/// The answer is `404` until the asked region has the list. It may be cached for a day.
#[utoipa::path(
    get, path = "/v1/draws/{draw}/lists/{region}",
    responses(
        (status = 200, description = "The list", body = String, content_type = "text/plain"),
        (status = 304, description = "Not modified"),
    ),
)]
pub(crate) async fn get_list(
    State(app): State<Arc<AppState>>,
    path: Result<Path<(String, String)>, PathRejection>,
    parts: Parts,
) -> Result<Response, Refusal> {
    let Path((draw, region)) = path.map_err(|_| Refusal::not_found("route"))?;
    let status = find_draw(&app, &draw, reader_of(&parts)).await?;
    let seal = status.seals.iter().find(|seal| seal.region.as_str() == region);
    let seal = seal.ok_or_else(|| Refusal::not_found("sealed list"))?;

    let (db, draw, region) = (app.db.clone(), status.draw.clone(), seal.region.clone());
    let load = async move { lists::load_list(&db, &draw, &region).await };
    send(&app, &parts, &seal.root, seal.count, load).await
}

/// Sends the public file, from which anybody can compute the winners again.
///
/// The answer is `409` until `drawn`, and may be cached for a day. A node keeps about 256 MiB of
/// files and lists in memory, and answers `503 overloaded` while downloads of others use that up.
#[utoipa::path(
    get, path = "/v1/draws/{draw}/file",
    responses(
        (status = 200, description = "The file", body = String, content_type = "text/plain"),
        (status = 304, description = "Not modified"),
        (status = 409, description = "conflict"),
    ),
)]
pub(crate) async fn get_file(
    State(app): State<Arc<AppState>>,
    PathParam(draw): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let status = find_draw(&app, &draw, reader_of(&parts)).await?;
    let Some(winners) = &status.winners else {
        let state = status.state.as_str();
        let detail = format!("the draw is {state}; its file exists when the winners are drawn");
        return Err(Refusal::new(Code::Conflict, detail));
    };
    let seals = status.seals.iter().map(seal_line);
    let missing = status.missing.iter().map(|region| match status.skipped.get(region) {
        Some(at) => format!("skipped {region} {at}"),
        None => format!("missing {region}"),
    });
    let summary: Vec<String> = seals.chain(missing).chain(status.beacon.clone()).collect();
    let summary = format!("{}\n{}", summary.join("\n"), winners.root);
    let entries = status.seals.iter().map(|seal| seal.count).sum();

    let (db, draw) = (app.db.clone(), status.draw.clone());
    send(&app, &parts, &summary, entries, async move { lists::load_file(&db, &draw).await }).await
}

/// `summary` differs whenever the content does.
async fn send(
    app: &AppState,
    parts: &Parts,
    summary: &str,
    entries: u64,
    load: impl Future<Output = Result<Option<String>, DbError>> + Send + 'static,
) -> Result<Response, Refusal> {
    let reader = reader_of(parts);
    let hash = Sha256::digest(summary);
    let tag = format!("\"{:032x}\"", u128::from_be_bytes(std::array::from_fn(|at| hash[at])));
    let caching = if reader == DocumentReader::Public { PUBLIC_CACHING } else { NO_STORE };
    let headers = [(ETAG, tag.as_str()), (CACHE_CONTROL, caching)];
    let known = parts.headers.get_all(IF_NONE_MATCH).iter().filter_map(|tags| tags.to_str().ok());
    let mut known = known.flat_map(|tags| tags.split(',')).map(str::trim);
    if known.any(|known| known.trim_start_matches("W/") == tag || known == "*") {
        return Ok((StatusCode::NOT_MODIFIED, headers).into_response());
    }

    let load = load.map(|loaded| match loaded {
        Ok(text) => text.map(Bytes::from).ok_or_else(|| "the draw was archived".to_owned()),
        Err(error) => Err(error.to_string()),
    });
    let estimated_bytes = (entries + 1) * limits::DRAW_LINE_BYTES;
    let document = app.documents.get(&tag, estimated_bytes, reader, load.boxed()).await?;
    let length = document.len().to_string();
    let content = [(CONTENT_TYPE, "text/plain; charset=us-ascii"), (CONTENT_LENGTH, &length)];
    Ok((headers, content, app.documents.body(document, reader)).into_response())
}
