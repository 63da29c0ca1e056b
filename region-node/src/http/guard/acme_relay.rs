//! Passes the HTTP-01 challenges of a certificate authority on to an ACME client.
//!
//! Invariant: the ACME client gets only `GET` with a well-formed token (RFC 8555, 8.3) and `Host`.

use axum::body::{Body, to_bytes};
use axum::response::{IntoResponse as _, Response};
use common::http::Refusal;
use http::Method;
use http::header::HOST;
use http::request::Parts;
use tokio::sync::Semaphore;

use crate::limits;

/// Start of the path of a challenge.
pub(super) const CHALLENGE_PATH: &str = "/.well-known/acme-challenge/";

/// The connection to an ACME client, which listens only during a renewal.
pub(super) struct AcmeRelay {
    host_and_port: String,
    http: reqwest::Client,
    places: Semaphore,
}

impl AcmeRelay {
    pub(super) fn new(host_and_port: &str) -> reqwest::Result<Self> {
        Ok(Self {
            host_and_port: host_and_port.to_owned(),
            http: common::http_client::builder().no_proxy().pool_max_idle_per_host(0).build()?,
            places: Semaphore::new(limits::ACME_REQUESTS_MAX),
        })
    }

    /// The ACME client's answer to a request for a challenge.
    pub(super) async fn answer(&self, request: &Parts) -> Response {
        let token = request.uri.path().strip_prefix(CHALLENGE_PATH).unwrap_or_default();
        let is_base64 = token.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_".contains(&it));
        if request.method != Method::GET || token.is_empty() || !is_base64 {
            return Refusal::not_found("challenge").into_response();
        }

        let fetched = tokio::time::timeout(limits::OUTSIDE_DOCUMENT_TIMEOUT, self.fetch(request));
        fetched.await.unwrap_or_else(|late| Err(late.into())).unwrap_or_else(|error| {
            Refusal::unavailable("the ACME client does not answer", format!("{error:#}"))
                .into_response()
        })
    }

    async fn fetch(&self, request: &Parts) -> anyhow::Result<Response> {
        let _place = self.places.acquire().await?;
        let url = format!("http://{}{}", self.host_and_port, request.uri.path());
        let mut relayed = self.http.get(url);
        if let Some(host) = request.headers.get(HOST) {
            relayed = relayed.header(HOST, host);
        }

        let answer = relayed.send().await?;
        let status = answer.status();
        let body = Body::new(reqwest::Body::from(answer));
        let body = to_bytes(body, limits::ACME_ANSWER_MAX_BYTES).await?;
        Ok((status, body).into_response())
    }
}
