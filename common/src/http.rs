//! HTTP as all servers speak it: refusals as problem documents, request ids, bearer tokens,
//! security headers.

use std::fmt;
use std::time::Duration;

use axum::extract::Request;
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use common_api::{Code, Problem, SideEffects};
use http::header::{
    AUTHORIZATION, CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, REFERRER_POLICY,
    RETRY_AFTER, WWW_AUTHENTICATE, X_CONTENT_TYPE_OPTIONS,
};
use http::{Extensions, HeaderMap, HeaderName, HeaderValue, StatusCode};

use crate::limits;

/// Names a request in answers and logs.
pub const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");

/// `User-Agent` of our clients. Web application firewalls refuse requests without one.
pub const USER_AGENT: &str = concat!("boxoffice/", env!("CARGO_PKG_VERSION"));

/// `Cache-Control` of a personal answer. Some CDNs ignore `no-store`, and obey only `private`.
pub const NO_STORE: &str = "private, no-store";

/// Security headers for an API: responses are data, never a page, a frame or a script of another
/// site.
pub static SECURITY_HEADERS: [(HeaderName, HeaderValue); 5] = [
    (X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff")),
    (
        CONTENT_SECURITY_POLICY,
        HeaderValue::from_static("default-src 'none'; frame-ancestors 'none'"),
    ),
    (REFERRER_POLICY, HeaderValue::from_static("no-referrer")),
    (
        HeaderName::from_static("permissions-policy"),
        HeaderValue::from_static("camera=(), geolocation=(), microphone=()"),
    ),
    (
        HeaderName::from_static("cross-origin-resource-policy"),
        HeaderValue::from_static("same-origin"),
    ),
];

/// A refused request: the problem that the client reads, and extensions for the layers that its
/// response passes.
///
/// Every error that converts into a [`Problem`] converts into a refusal.
#[derive(Clone, Debug)]
pub struct Refusal {
    problem: Problem,
    extensions: Extensions,
}

/// Why a request was refused, for the log only: an extension of the response.
#[derive(Clone, Debug)]
pub struct Cause(pub String);

impl Refusal {
    /// Without side effects, `internal` excepted.
    pub fn new(code: Code, detail: impl Into<String>) -> Self {
        Problem::new(code, detail).into()
    }

    /// `400`, naming the field.
    pub fn invalid(field: &str, problem: impl fmt::Display) -> Self {
        Self::new(Code::InvalidRequest, format!("{field}: {problem}"))
    }

    /// `404` for a thing of that kind.
    pub fn not_found(kind: &str) -> Self {
        Self::new(Code::NotFound, format!("no such {kind}"))
    }

    /// `500`; the client does not see the cause.
    pub fn internal(cause: impl fmt::Display) -> Self {
        Self::new(Code::Internal, "a defect; it was logged with this answer's x-request-id")
            .cause(cause)
    }

    /// `503` because a limit is reached. Nothing was stored.
    pub fn overloaded(detail: impl Into<String>) -> Self {
        Self::new(Code::Overloaded, detail).retry(limits::RETRY_AFTER)
    }

    /// `503` because a server cannot be reached; the client does not see the cause. Nothing was
    /// stored.
    pub fn unavailable(detail: impl Into<String>, cause: impl fmt::Display) -> Self {
        Self::new(Code::Unavailable, detail).retry(limits::RETRY_AFTER).cause(cause)
    }

    /// Something may have been stored: the client must ask before it tries again.
    #[must_use]
    pub fn unknown(mut self) -> Self {
        self.problem = self.problem.unknown_side_effects();
        self
    }

    /// The client should try again after this time.
    #[must_use]
    pub fn retry(mut self, after: Duration) -> Self {
        self.problem = self.problem.retry_after_ms(after.as_millis() as u64);
        self
    }

    /// Adds a cause for the log.
    #[must_use]
    pub fn cause(self, cause: impl fmt::Display) -> Self {
        self.extension(Cause(cause.to_string()))
    }

    /// Adds an extension to the response.
    #[must_use]
    pub fn extension<T: Clone + Send + Sync + 'static>(mut self, extension: T) -> Self {
        self.extensions.insert(extension);
        self
    }

    /// The kind of error, for programs.
    pub fn code(&self) -> Code {
        self.problem.code
    }

    /// Whether something may have been stored.
    pub fn has_unknown_side_effects(&self) -> bool {
        self.problem.side_effects == SideEffects::Unknown
    }

    /// The error in words, for people.
    pub fn detail(&self) -> &str {
        &self.problem.detail
    }
}

impl<E: Into<Problem>> From<E> for Refusal {
    fn from(error: E) -> Self {
        Self { problem: error.into(), extensions: Extensions::new() }
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        let status =
            StatusCode::from_u16(self.problem.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let mut response = (status, axum::Json(&self.problem)).into_response();
        let headers = response.headers_mut();
        headers.insert(CONTENT_TYPE, HeaderValue::from_static(Problem::CONTENT_TYPE));
        headers.insert(CACHE_CONTROL, HeaderValue::from_static(NO_STORE));
        if let Some(seconds) = self.problem.retry_after_seconds() {
            headers.insert(RETRY_AFTER, HeaderValue::from(seconds));
        }
        if status == StatusCode::UNAUTHORIZED {
            headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        response.extensions_mut().extend(self.extensions);
        response
    }
}

/// The bearer token of a request. Two `Authorization` headers count as none: a proxy may have
/// checked the other one.
pub fn bearer_token(headers: &HeaderMap) -> Option<&str> {
    let mut all = headers.get_all(AUTHORIZATION).iter();
    let (Some(only), None) = (all.next(), all.next()) else { return None };
    let (scheme, token) = only.to_str().ok()?.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
}

/// The client's request id, if it can stand in a log line without harm. (`tower-http` would accept
/// any.)
pub fn client_request_id(headers: &HeaderMap) -> Option<&HeaderValue> {
    let harmless = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_.".contains(byte);
    headers.get(REQUEST_ID).filter(|id| {
        (1..=limits::REQUEST_ID_SIZE_MAX_BYTES).contains(&id.len())
            && id.as_bytes().iter().all(harmless)
    })
}

/// Adds those [`SECURITY_HEADERS`] that a handler has not set itself. An answer counts as personal
/// unless its handler has set `Cache-Control`.
pub fn add_security_headers(headers: &mut HeaderMap) {
    for (name, value) in &SECURITY_HEADERS {
        headers.entry(name).or_insert_with(|| value.clone());
    }
    headers.entry(CACHE_CONTROL).or_insert(const { HeaderValue::from_static(NO_STORE) });
}

/// Middleware: [`add_security_headers`] for every response.
pub async fn secure_responses(request: Request, next: Next) -> Response {
    let mut response = next.run(request).await;
    add_security_headers(response.headers_mut());
    response
}

/// Middleware: gives request and response an id, and logs refusals that have a cause under that id.
pub async fn identify_requests(mut request: Request, next: Next) -> Response {
    let id = client_request_id(request.headers()).cloned();
    let new_id =
        || HeaderValue::from_str(&uuid::Uuid::new_v4().to_string()).expect("a UUID is printable");
    let id = id.unwrap_or_else(new_id);
    request.headers_mut().insert(REQUEST_ID, id.clone());
    let (method, uri) = (request.method().clone(), request.uri().clone());
    let mut response = next.run(request).await;
    let (status, cause) = (response.status(), response.extensions_mut().remove::<Cause>());
    let cause = cause.as_ref().map(|Cause(cause)| cause.as_str());
    let path = uri.path();
    if status == StatusCode::INTERNAL_SERVER_ERROR {
        tracing::error!(
            request.id = ?id, request.method = %method, request.path = path, cause,
            "http.internal_error"
        );
    } else if let Some(cause) = cause {
        tracing::warn!(
            request.id = ?id, request.path = path, %status, cause,
            "http.request_refused"
        );
    }
    response.headers_mut().insert(REQUEST_ID, id);
    response
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::Router;
    use axum::body::{Body, to_bytes};
    use axum::routing::get;
    use common_api::InvalidField;
    use tower::ServiceExt as _;

    async fn body_of(response: Response) -> String {
        String::from_utf8(to_bytes(response.into_body(), 10_000).await.unwrap().to_vec()).unwrap()
    }

    #[tokio::test]
    async fn a_refusal_is_a_problem_document_with_its_headers() {
        let response = Refusal::overloaded("the queue is full").into_response();
        assert_eq!(response.status(), 503);
        assert_eq!(response.headers()[RETRY_AFTER], "2");
        assert_eq!(response.headers()[CONTENT_TYPE], "application/problem+json");
        assert_eq!(response.headers()[CACHE_CONTROL], "private, no-store");
        let body: serde_json::Value = serde_json::from_str(&body_of(response).await).unwrap();
        assert_eq!((&body["code"], &body["side_effects"]), (&"overloaded".into(), &"none".into()));
        assert_eq!(body["retry_after_ms"], 2_000);
        let response = Refusal::new(Code::Unauthenticated, "who?").into_response();
        assert_eq!(response.headers()[WWW_AUTHENTICATE], "Bearer");
        let invalid =
            Refusal::from(common_api::BodyError::from(InvalidField::new("tiers", "is empty")));
        assert_eq!((invalid.code(), invalid.detail()), (Code::InvalidRequest, "tiers: is empty"));
    }

    #[tokio::test]
    async fn a_cause_is_logged_and_never_sent() {
        let response = Refusal::internal("password=hush").into_response();
        assert_eq!(response.extensions().get::<Cause>().unwrap().0, "password=hush");
        let body = body_of(response).await;
        assert!(!body.contains("hush") && body.contains(r#""side_effects":"unknown""#), "{body}");
    }

    #[test]
    fn a_bearer_token_comes_from_exactly_one_header() {
        let token = |values: &[&'static str]| {
            let values =
                values.iter().map(|value| (AUTHORIZATION, HeaderValue::from_static(value)));
            let headers: HeaderMap = values.collect();
            bearer_token(&headers).map(str::to_owned)
        };
        assert_eq!(token(&["Bearer one"]).as_deref(), Some("one"));
        assert_eq!(token(&["bearer  one"]).as_deref(), Some("one"));
        for none in [&[][..], &["Basic one"], &["Bearer"], &["one"], &["Bearer one", "Bearer one"]]
        {
            assert_eq!(token(none), None, "{none:?}");
        }
    }

    #[tokio::test]
    async fn a_harmless_request_id_is_kept_and_a_harmful_one_replaced() {
        let seen_id =
            |headers: HeaderMap| async move { headers[REQUEST_ID].to_str().unwrap().to_owned() };
        let router = Router::new()
            .route("/", get(seen_id))
            .layer(axum::middleware::from_fn(identify_requests));
        for (given, kept) in
            [("abc-1_2.3", true), ("a b", false), ("", false), ("{\"a\":1}", false)]
        {
            let request =
                Request::builder().uri("/").header(REQUEST_ID, given).body(Body::empty()).unwrap();
            let response = router.clone().oneshot(request).await.unwrap();
            let id = response.headers()[REQUEST_ID].to_str().unwrap().to_owned();
            assert_eq!(id == given, kept, "{given}");
            assert_eq!(body_of(response).await, id, "the handler sees the same id");
        }
    }
}
