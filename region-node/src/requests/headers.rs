//! Headers of every response, whichever port, handler or error it comes from, and the rules for
//! requests from other origins (CORS).
//!
//! All values are static. A header that a handler has set itself is kept; the documentation page
//! needs that.

use axum::response::Response;
use common::http::{REQUEST_ID, SECURITY_HEADERS, add_security_headers};
use http::header::{
    ACCEPT, AUTHORIZATION, CONTENT_TYPE, ETAG, IF_NONE_MATCH, RETRY_AFTER,
    STRICT_TRANSPORT_SECURITY,
};
use http::{HeaderValue, Method};
use orders::traces::TRACEPARENT;
use std::time::Duration;
use tower::util::MapResponse;
use tower_http::cors::{AllowOrigin, CorsLayer};

use super::peer_regions::HOME;

/// Typical number of headers of a response: these, content type, caching, request id, and two more.
pub(crate) const HEADERS_PER_ANSWER: usize = SECURITY_HEADERS.len() + 5;
/// One year, for this host only: subdomains may not support HTTPS.
static HTTPS_ONLY: HeaderValue = HeaderValue::from_static("max-age=31536000");
/// How long browsers may cache the result of a preflight request.
const PREFLIGHT_MAX_AGE: Duration = Duration::from_hours(1);

/// Adds the headers to every response of a port. `https`: whether browsers reach it over HTTPS.
pub(crate) fn with_headers<S>(
    service: S,
    https: bool,
) -> MapResponse<S, impl Fn(Response) -> Response + Copy> {
    MapResponse::new(service, move |response| add(response, https))
}

/// Adds the headers to one response.
pub(crate) fn add(mut response: Response, https: bool) -> Response {
    let headers = response.headers_mut();
    add_security_headers(headers);
    if https {
        headers.insert(STRICT_TRANSPORT_SECURITY, HTTPS_ONLY.clone());
    }
    // Only responses to preflight requests lack it here.
    headers.entry(REQUEST_ID).or_insert_with(request_id);
    response
}

fn request_id() -> HeaderValue {
    let id = uuid::Uuid::new_v4().simple().to_string();
    HeaderValue::from_str(&id).unwrap_or_else(|_| HeaderValue::from_static("unknown"))
}

/// Allows pages of these origins to send requests with a bearer token, never with cookies. `None`
/// if there are no origins.
pub(crate) fn cors(origins: &[HeaderValue]) -> Option<CorsLayer> {
    if origins.is_empty() {
        return None;
    }
    let origins = origins.to_vec();
    // A predicate is shared between requests; a list would be copied for each.
    let allowed = AllowOrigin::predicate(move |origin, _| origins.contains(origin));
    let cors = CorsLayer::new()
        .allow_origin(allowed)
        .allow_methods([Method::GET, Method::POST, Method::PUT, Method::DELETE])
        .allow_headers([
            ACCEPT,
            AUTHORIZATION,
            CONTENT_TYPE,
            IF_NONE_MATCH,
            REQUEST_ID,
            TRACEPARENT,
        ])
        .expose_headers([ETAG, RETRY_AFTER, REQUEST_ID, HOME])
        .max_age(PREFLIGHT_MAX_AGE);
    Some(cors)
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::header::{CONTENT_SECURITY_POLICY, X_CONTENT_TYPE_OPTIONS};

    #[test]
    fn a_handler_keeps_its_own_policy() {
        let mut response = Response::default();
        response
            .headers_mut()
            .insert(CONTENT_SECURITY_POLICY, HeaderValue::from_static("default-src 'self'"));
        let response = add(response, false);
        assert_eq!(response.headers()[CONTENT_SECURITY_POLICY], "default-src 'self'");
        assert_eq!(response.headers()[X_CONTENT_TYPE_OPTIONS], "nosniff");
        assert!(!response.headers().contains_key(STRICT_TRANSPORT_SECURITY));
        assert_eq!(
            add(Response::default(), true).headers()[STRICT_TRANSPORT_SECURITY],
            "max-age=31536000"
        );
    }
}
