//! The answer with the page of an order, or of the form for one.

use axum::response::Response;
use common::http::NO_STORE;
use flate2::Compression;
use http::header::CONTENT_ENCODING;
use http::request::Parts;
use http::{HeaderValue, StatusCode};

use super::assets::accepts_gzip;
use super::frame::{build_response, page_headers, private_page};
use crate::app::AppState;
use crate::app::page_asset::compress;

/// A private page, compressed if it is large. Its size tells another site nothing: no page has both
/// a secret and free text of its address.
pub(crate) fn order_page(app: &AppState, parts: &Parts, html: String, is_large: bool) -> Response {
    if !is_large || !accepts_gzip(&parts.headers) {
        return private_page(app, StatusCode::OK, html);
    }
    let mut headers = page_headers(app, NO_STORE);
    headers.insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    build_response(StatusCode::OK, headers, compress(html.as_bytes(), Compression::fast()).into())
}
