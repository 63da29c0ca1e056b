//! Helpers for most handlers: the parameter of a path, and a JSON response.

use super::headers;
use axum::extract::{FromRequestParts, Path};
use axum::response::{IntoResponse, Response};
use common::http::{NO_STORE, Refusal};
use http::header::{CACHE_CONTROL, CONTENT_TYPE};
use http::request::Parts;
use http::{HeaderMap, HeaderValue, StatusCode};

/// The percent-decoded variable segment of a route's path. One that is not valid UTF-8 gets `404`.
pub(crate) struct PathParam(pub(crate) String);

impl<S: Send + Sync> FromRequestParts<S> for PathParam {
    type Rejection = Refusal;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Refusal> {
        let path = Path::<String>::from_request_parts(parts, state).await;
        path.map(|Path(value)| Self(value)).map_err(|_| Refusal::not_found("route"))
    }
}

/// The parameters of a route below `/v1/concerts/{concert}/tiers/{tier}`.
#[derive(serde::Deserialize)]
pub(crate) struct TierPath {
    pub(crate) concert: String,
    pub(crate) tier: region_api::TierName,
}

impl<S: Send + Sync> FromRequestParts<S> for TierPath {
    type Rejection = Refusal;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Refusal> {
        let path = Path::<Self>::from_request_parts(parts, state).await;
        path.map(|Path(value)| value).map_err(|_| Refusal::not_found("tier"))
    }
}

/// A JSON response that must not be cached.
pub(crate) fn json_response<T: serde::Serialize>(status: StatusCode, answer: &T) -> Response {
    let mut buffer = Vec::with_capacity(768);
    if let Err(error) = serde_json::to_writer(&mut buffer, answer) {
        return Refusal::internal(error).into_response();
    }
    let mut response = Response::new(buffer.into());
    *response.status_mut() = status;
    // Reserves room for the headers that every response gets, because a growing map is rehashed.
    let mut headers = HeaderMap::with_capacity(headers::HEADERS_PER_ANSWER);
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static(NO_STORE));
    *response.headers_mut() = headers;
    response
}
