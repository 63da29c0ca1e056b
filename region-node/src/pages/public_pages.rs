//! Pages that are the same for everybody: rendered and compressed once a second, whatever the
//! number of visitors.

use axum::body::Body;
use axum::response::Response;
use common::http::{NO_STORE, Refusal};
use flate2::Compression;
use foldhash::fast::FixedState;
use http::header::{CACHE_CONTROL, CONTENT_ENCODING, ETAG, IF_NONE_MATCH, VARY};
use http::{HeaderMap, HeaderValue, StatusCode};
use std::hash::BuildHasher;
use std::sync::Arc;
use std::time::Instant;

use super::assets;
use super::frame::{PageRequest, build_response, page_headers};
use crate::app::AppState;
use crate::app::page_asset::compress;
use crate::app::page_service::PublicPage;
use crate::limits;

/// Any cache may answer with a page of the last seconds, so that a crowd does not reach the node.
const PUBLIC_CACHING: &str = "public, max-age=1, stale-while-revalidate=5";

/// Answers with the page of the last second, or renders it.
pub(crate) fn public_page(
    app: &AppState,
    headers: &HeaderMap,
    request: &PageRequest<'_>,
    render: impl FnOnce() -> Result<String, Refusal>,
) -> Result<Response, Refusal> {
    shared_page(app, headers, request, request.own_link(), render)
}

/// Like [`public_page`], for a page that depends on `query`, which has few possible values.
pub(crate) fn public_variant(
    app: &AppState,
    headers: &HeaderMap,
    request: &PageRequest<'_>,
    query: &str,
    render: impl FnOnce() -> Result<String, Refusal>,
) -> Result<Response, Refusal> {
    shared_page(app, headers, request, format!("{} {query}", request.own_link()), render)
}

/// The same for all visitors of a link with a valid code. Only this node keeps the page: another
/// cache would answer guesses without counting them.
pub(crate) fn page_of_code(
    app: &AppState,
    headers: &HeaderMap,
    request: &PageRequest<'_>,
    query: &str,
    render: impl FnOnce() -> Result<String, Refusal>,
) -> Result<Response, Refusal> {
    let mut answer = public_variant(app, headers, request, query, render)?;
    answer.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static(NO_STORE));
    Ok(answer)
}

fn shared_page(
    app: &AppState,
    headers: &HeaderMap,
    request: &PageRequest<'_>,
    link: String,
    render: impl FnOnce() -> Result<String, Refusal>,
) -> Result<Response, Refusal> {
    let key = (link, request.language().tag.as_str());
    let stored = app.pages.pages.lock().get(&key).cloned();
    let is_fresh = |page: &Arc<PublicPage>| page.rendered_at.elapsed() < limits::CATALOG_REFRESH;
    let page = match stored.filter(is_fresh) {
        Some(page) => page,
        None => {
            let page = Arc::new(PublicPage::new(render()?));
            let mut pages = app.pages.pages.lock();
            if pages.len() >= limits::PUBLIC_PAGES_MAX {
                pages.clear();
            }
            pages.insert(key, page.clone());
            page
        }
    };
    // Some CDNs keep nothing that varies by language, and others ignore that it does.
    let vary = match request.chosen_language() {
        Some(_) => "accept-encoding",
        None => "accept-language, accept-encoding",
    };
    Ok(page.respond(app, headers, vary))
}

impl PublicPage {
    fn new(html: String) -> Self {
        let hash = FixedState::default().hash_one(&html);
        // Weak, because the compressed form has the same tag.
        let etag = HeaderValue::from_str(&format!("W/\"{hash:016x}\""));
        Self {
            rendered_at: Instant::now(),
            etag: etag.expect("hexadecimal digits are ASCII"),
            compressed: compress(html.as_bytes(), Compression::default()),
            plain: html.into(),
        }
    }

    fn respond(&self, app: &AppState, headers: &HeaderMap, vary: &'static str) -> Response {
        let mut answer = page_headers(app, PUBLIC_CACHING);
        answer.insert(ETAG, self.etag.clone());
        answer.insert(VARY, HeaderValue::from_static(vary));
        if headers.get(IF_NONE_MATCH) == Some(&self.etag) {
            return build_response(StatusCode::NOT_MODIFIED, answer, Body::empty());
        }
        if assets::accepts_gzip(headers) {
            answer.insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
            return build_response(StatusCode::OK, answer, self.compressed.clone().into());
        }
        build_response(StatusCode::OK, answer, self.plain.clone().into())
    }
}
