//! The shop's first page, for a frame in `/console/shop`. The shop forbids frames, so a node hands
//! the page over.

use axum::response::{IntoResponse as _, Redirect, Response};
use common::http::Refusal;
use http::HeaderMap;
use http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};

use crate::relay::{RegionCall, Relay};

/// A node's HTML must not act as the console: it runs no script and sends no form. It keeps the
/// origin only so that its posters get the session's cookie.
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; img-src 'self' data:; \
                      base-uri 'none'; frame-ancestors 'self'; sandbox allow-same-origin";

/// `GET /console/shop/preview`
pub(crate) async fn show(relay: Relay, request: HeaderMap) -> Result<Response, Refusal> {
    // Outside the frame, a node's links would work at the console's address.
    if request.get("sec-fetch-dest").is_some_and(|place| place == "document") {
        return Ok(Redirect::to("/console/shop").into_response());
    }
    let html = relay.ask_any_bytes(&RegionCall::get("/v1/shop/preview")).await?;
    let html = String::from_utf8_lossy(&html).replace("=\"/pictures/", "=\"/console/pictures/");
    let headers = [
        (CONTENT_TYPE, "text/html; charset=utf-8"),
        (CACHE_CONTROL, "private, no-store"),
        (CONTENT_SECURITY_POLICY, POLICY),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    Ok((headers, html).into_response())
}
