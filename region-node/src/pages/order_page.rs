//! The answer with the page of an order.

use axum::response::Response;
use flate2::Compression;
use http::header::CONTENT_ENCODING;
use http::request::Parts;
use http::{HeaderValue, StatusCode};

use super::assets::accepts_gzip;
use super::frame::{build_response, page_headers, private_page};
use crate::app::AppState;
use crate::app::page_asset::compress;

/// A private page. With seats it is compressed, because two QR codes and the map are more than a
/// page may have. Its size tells another site nothing: it repeats no free text of its address.
pub(crate) fn order_page(app: &AppState, parts: &Parts, html: String, has_seats: bool) -> Response {
    if !has_seats || !accepts_gzip(&parts.headers) {
        return private_page(app, StatusCode::OK, html);
    }
    let mut headers = page_headers(app, "no-store");
    headers.insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    build_response(StatusCode::OK, headers, compress(html.as_bytes(), Compression::fast()).into())
}
