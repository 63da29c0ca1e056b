//! Counts each request of the TLS port for its client, and answers those beyond a limit.
//!
//! Invariant: a refused request stores nothing and gets no session. Polls and joins of the API on a
//! direct connection cost one count and no allocation.

use axum::body::{Body, HttpBody as _};
use axum::response::{IntoResponse as _, Response};
use common::http::Refusal;
use futures::future::{BoxFuture, Either};
use http::header::{CONNECTION, REFRESH};
use http::request::Parts;
use http::{HeaderValue, Method, Request, StatusCode};
use http_body_util::BodyExt as _;
use region_api::Code;
use std::convert::Infallible;
use std::net::IpAddr;
use std::sync::Arc;
use std::task::{Context, Poll};
use tokio::net::TcpStream;
use tower::Service;

use super::acme_relay::CHALLENGE_PATH;
use super::client_counts::ClientLimit;
use super::client_guard::{AdmittedSource, ClientGuard, ClientPlace};
use crate::http::tls_port::ClientAdmission;
use crate::limits::CLIENT_RETRY_AFTER;
use crate::problems::ProblemReader;
use crate::requests::client_address::ConnectionSource;
use crate::requests::headers;
use crate::requests::request_admission::RequestAdmission;

type BoxedAnswer = BoxFuture<'static, Result<Response, Infallible>>;

/// Admits the connections of the TLS port.
pub(crate) struct GuardedPort<F> {
    pub(crate) guard: Arc<ClientGuard>,
    /// Creates the service behind the guard for one connection.
    pub(crate) service: F,
}

impl<F, S> ClientAdmission for GuardedPort<F>
where
    F: Fn(ConnectionSource) -> S + Send + Sync + 'static,
    S: Service<Request<Body>, Response = Response, Error = Infallible>,
    S: Clone + Send + Sync + 'static,
    S::Future: Send + 'static,
{
    type Service = GuardedService<S>;

    async fn admit(
        &self,
        stream: &mut TcpStream,
        connected: IpAddr,
    ) -> Option<(IpAddr, Self::Service)> {
        let source = self.guard.admit(stream, connected).await?;
        let address = source.address;
        let inner = (self.service)(ConnectionSource::at_tls_port(address, source.is_trusted_proxy));
        let connection = Arc::new(GuardedConnection { guard: self.guard.clone(), source });
        Some((address, GuardedService { connection, inner }))
    }

    fn requests(&self) -> &RequestAdmission {
        &self.guard.app.admission
    }
}

/// The service of one connection, which counts as open until the last clone is dropped.
#[derive(Clone)]
pub(crate) struct GuardedService<S> {
    connection: Arc<GuardedConnection>,
    inner: S,
}

impl<S> Service<Request<Body>> for GuardedService<S>
where
    S: Service<Request<Body>, Response = Response, Error = Infallible>,
    S::Future: Send + 'static,
{
    type Response = Response;
    type Error = Infallible;
    type Future = Either<S::Future, BoxedAnswer>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.inner.poll_ready(context)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let (mut parts, body) = request.into_parts();
        let client = self.connection.identify_client(&mut parts);
        let place = match self.connection.count_request(client, &parts) {
            Ok(place) => place,
            Err(limit) => {
                let reader = ProblemReader::of(&parts);
                return Either::Right(self.connection.refuse(limit, reader, parts.method));
            }
        };
        if parts.uri.path().starts_with(CHALLENGE_PATH) {
            return Either::Right(self.connection.relay_challenge(parts));
        }

        let is_form = parts.method == Method::POST && !parts.uri.path().starts_with("/v1/");
        let reader = if is_form { ProblemReader::of(&parts) } else { None };
        let answer = self.inner.call(Request::from_parts(parts, body));
        if !is_form && place.is_none() {
            return Either::Left(answer);
        }

        let connection = self.connection.clone();
        let counted: BoxedAnswer = Box::pin(async move {
            let Ok(response) = answer.await;
            // A form that begins a session is answered with 307, and has stored nothing yet.
            if response.status() == StatusCode::TEMPORARY_REDIRECT
                && let Err(limit) = connection.guard.count(client, ClientLimit::Sessions, None)
            {
                return connection.refuse(limit, reader, Method::POST).await;
            }
            Ok(keep_while_streaming(response, place))
        });
        Either::Right(counted)
    }
}

struct GuardedConnection {
    guard: Arc<ClientGuard>,
    source: AdmittedSource,
}

impl GuardedConnection {
    /// Finds the client. Behind a proxy, handlers then see only this address in `X-Forwarded-For`.
    fn identify_client(&self, request: &mut Parts) -> IpAddr {
        if !self.source.is_trusted_proxy {
            return self.source.address;
        }
        let client = self.guard.client_behind(self.source.address, &request.headers);
        let address = HeaderValue::try_from(client.to_string()).expect("an address is printable");
        request.headers.insert("x-forwarded-for", address);
        client
    }

    /// A proxy's connection carries many clients, so each request takes the place of a connection.
    fn count_request(
        &self,
        client: IpAddr,
        request: &Parts,
    ) -> Result<Option<ClientPlace>, ClientLimit> {
        let (guard, path) = (&self.guard, Some(request.uri.path()));
        guard.count(client, ClientLimit::Requests, path)?;
        let place = self.source.is_trusted_proxy.then(|| guard.take_place(client, path));
        let place = place.transpose()?;
        if request.method == Method::POST && path == Some("/v1/session") {
            guard.count(client, ClientLimit::Sessions, path)?;
        }
        Ok(place)
    }

    /// `429` as a problem document, or as the page of an overloaded node: the buyer probably shares
    /// the address with many others.
    fn refuse(
        &self,
        limit: ClientLimit,
        reader: Option<ProblemReader>,
        method: Method,
    ) -> BoxedAnswer {
        let app = self.guard.app.clone();
        let closes = !self.source.is_trusted_proxy && self.guard.is_flooding(self.source.address);
        Box::pin(async move {
            let code = if reader.is_some() { Code::Overloaded } else { Code::RateLimited };
            let detail = format!("too many {} from this network", limit.name());
            let mut response = Refusal::new(code, detail).retry(CLIENT_RETRY_AFTER).into_response();

            if let Some(reader) = reader {
                let needs_refresh = method == Method::GET && !reader.is_refreshed();
                response = Box::pin(reader.explain(&app, response)).await;
                *response.status_mut() = StatusCode::TOO_MANY_REQUESTS;
                if needs_refresh {
                    response.headers_mut().insert(REFRESH, CLIENT_RETRY_AFTER.as_secs().into());
                }
            }
            if closes {
                response.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
            }
            Ok(headers::add(response, true))
        })
    }

    /// Challenges come over TLS if a CDN in front redirects plain HTTP.
    fn relay_challenge(&self, request: Parts) -> BoxedAnswer {
        let guard = self.guard.clone();
        Box::pin(async move {
            let answer = guard.answer_challenge(&request).await;
            let answer = answer.unwrap_or_else(|| Refusal::not_found("route").into_response());
            Ok(headers::add(answer, true))
        })
    }
}

/// Lets an event stream or a download hold the place until it ends.
fn keep_while_streaming(response: Response, place: Option<ClientPlace>) -> Response {
    if response.body().size_hint().exact().is_some() {
        return response;
    }
    response.map(|body| {
        Body::new(body.map_frame(move |frame| {
            let _held = &place;
            frame
        }))
    })
}
