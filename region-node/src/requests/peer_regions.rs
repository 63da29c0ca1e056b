//! Forwards requests to the home region of their reservation, ticket or session.
//!
//! A request is forwarded at most once, to prevent loops between regions that disagree about a
//! home. A failure between regions becomes `503 unavailable`, with `side_effects: unknown` unless
//! the request was certainly not processed. A region that has been lost for a while is not asked:
//! its buyers would wait for nothing.
//!
//! Concurrency: each region has its own slots, so a region that does not respond delays no requests
//! to the others. A slot is held until the complete response has arrived. Event streams are
//! forwarded chunk by chunk and hold no slot; `event_streams` limits them.

use axum::body::Body;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::errors::root_cause;
use common::http::{REQUEST_ID, Refusal};
use futures::future::BoxFuture;
use http::header::{
    ACCEPT, ACCEPT_LANGUAGE, ALLOW, AUTHORIZATION, CACHE_CONTROL, CONTENT_DISPOSITION,
    CONTENT_LENGTH, CONTENT_LOCATION, CONTENT_SECURITY_POLICY, CONTENT_TYPE, ETAG, HOST,
    IF_NONE_MATCH, LOCATION, REFERRER_POLICY, REFRESH, RETRY_AFTER,
};
use http::request::Parts;
use http::{HeaderMap, HeaderName, HeaderValue, Method, Uri};
use inventory::peers::peer_tls::PeerClient;
use inventory::peers::peer_watch::{JOINS, PeerWatch};
use orders::traces::TRACEPARENT;
use region_api::RegionName;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::Semaphore;
use url::Url;

use super::caller::is_from_peer;
use super::code_sender::{CODE_SENDER, sender_header};
use crate::limits;

/// Response header: the region that the response came from.
pub(crate) const HOME: HeaderName = HeaderName::from_static("x-boxoffice-home");

/// Request header: the name under which the buyer's browser knows this site.
pub(crate) const SITE: HeaderName = HeaderName::from_static("x-boxoffice-site");

/// Request header (RFC 7240): the form of a concert asks for a page instead of a redirect.
pub(crate) const PREFER: HeaderName = HeaderName::from_static("prefer");

const FORWARDED_HEADERS: [HeaderName; 7] =
    [ACCEPT, ACCEPT_LANGUAGE, CONTENT_TYPE, IF_NONE_MATCH, PREFER, REQUEST_ID, TRACEPARENT];
const RETURNED_HEADERS: [HeaderName; 14] = [
    ALLOW,
    CACHE_CONTROL,
    CONTENT_DISPOSITION,
    CONTENT_LENGTH,
    CONTENT_LOCATION,
    CONTENT_SECURITY_POLICY,
    CONTENT_TYPE,
    ETAG,
    LOCATION,
    REFERRER_POLICY,
    REFRESH,
    RETRY_AFTER,
    HOME,
    JOINS,
];

/// The other regions' addresses and the limits of requests to them.
pub struct PeerRegions {
    peers: BTreeMap<RegionName, PeerAddress>,
    watch: Arc<PeerWatch>,
}

struct PeerAddress {
    client: PeerClient,
    places: Semaphore,
}

impl PeerRegions {
    /// `forwards_max`: requests forwarded to one region at once.
    pub fn new(clients: Vec<PeerClient>, forwards_max: usize, watch: Arc<PeerWatch>) -> Self {
        let peer = |client: PeerClient| {
            (client.region.clone(), PeerAddress { client, places: Semaphore::new(forwards_max) })
        };
        Self { peers: clients.into_iter().map(peer).collect(), watch }
    }

    /// Clients for all other regions.
    pub(crate) fn clients(&self) -> impl Iterator<Item = &PeerClient> {
        self.peers.values().map(|peer| &peer.client)
    }

    /// Names of all other regions.
    pub(crate) fn regions(&self) -> impl Iterator<Item = &RegionName> {
        self.peers.keys()
    }

    /// Forwards a request to all other regions at once.
    pub(crate) async fn forward_to_all(
        &self,
        parts: &Parts,
        session: Option<&str>,
        body: &Bytes,
    ) -> Vec<(RegionName, Result<Response, Refusal>)> {
        let forwards = self.regions().map(|region| async move {
            let answer = self.forward(region, parts, session, body.clone()).await;
            (region.clone(), answer)
        });
        futures::future::join_all(forwards).await
    }

    /// Forwards a request and returns the other region's response. `session` is the caller's token,
    /// whether it came in a header or a cookie.
    pub(crate) fn forward<'a>(
        &'a self,
        home: &'a RegionName,
        parts: &'a Parts,
        session: Option<&'a str>,
        body: Bytes,
    ) -> BoxFuture<'a, Result<Response, Refusal>> {
        Box::pin(async move {
            let peer = self
                .peers
                .get(home)
                .ok_or_else(|| unreachable(home, "no address is configured for it"))?;
            if let Some(since) = self.watch.lost_since(home, limits::TAKEOVER_AFTER) {
                let detail = format!(
                    "the region {home} has not been reachable since {since}; what you have there \
                     is kept"
                );
                return Err(Refusal::unavailable(detail, "no answer to the checks"));
            }
            if is_from_peer(parts) {
                return Err(unreachable(home, "the request was already passed on once"));
            }
            let Some(url) = url_at(&peer.client.address, &parts.uri) else {
                return Err(Refusal::not_found("route"));
            };
            let _place = peer.places.try_acquire().map_err(|_| {
                let detail = "too many requests are being forwarded to the home region";
                Refusal::overloaded(format!("{detail} {home}"))
            })?;
            ::metrics::counter!("boxoffice_http_forwarded_total").increment(1);
            let safe = matches!(parts.method, Method::GET | Method::HEAD);
            let request = peer
                .client
                .http()
                .request(parts.method.clone(), url)
                .headers(forwarded_headers(parts, session)?)
                .body(body);
            match tokio::time::timeout(limits::FORWARD_TIMEOUT, exchange(request)).await {
                Ok(Ok(mut answer)) => {
                    if let Ok(home) = HeaderValue::from_str(home.as_str()) {
                        answer.headers_mut().insert(HOME, home);
                    }
                    Ok(answer)
                }
                Ok(Err(error)) => {
                    let had_no_effect = safe || error.is_connect();
                    let refusal = unreachable(home, root_cause(&error.without_url()));
                    Err(if had_no_effect { refusal } else { refusal.unknown() })
                }
                Err(_) if safe => Err(unreachable(home, "no answer in time")),
                Err(_) => Err(unreachable(home, "no answer in time").unknown()),
            }
        })
    }
}

fn forwarded_headers(parts: &Parts, session: Option<&str>) -> Result<HeaderMap, Refusal> {
    let (from, mut headers) = (&parts.headers, HeaderMap::new());
    for name in &FORWARDED_HEADERS {
        if let Some(value) = from.get(name) {
            headers.insert(name, value.clone());
        }
    }
    if let Some(session) = session {
        let mut value =
            HeaderValue::from_str(&format!("Bearer {session}")).map_err(Refusal::internal)?;
        value.set_sensitive(true);
        headers.insert(AUTHORIZATION, value);
    }
    if let Some(site) = from.get(HOST) {
        headers.insert(SITE, site.clone());
    }
    if let Some(sender) = sender_header(parts) {
        headers.insert(CODE_SENDER, sender);
    }
    Ok(headers)
}

/// Reads the body of another region's successful answer. `None` for any other answer.
pub(crate) async fn read_text(answer: Result<Response, Refusal>) -> Option<String> {
    let answer = answer.ok().filter(|answer| answer.status().is_success())?;
    // The complete body has arrived already.
    let body = axum::body::to_bytes(answer.into_body(), usize::MAX).await.ok()?;
    String::from_utf8(body.into()).ok()
}

/// Like [`read_text`], for a body in JSON.
pub(crate) async fn read_json<T: DeserializeOwned>(answer: Result<Response, Refusal>) -> Option<T> {
    serde_json::from_str(&read_text(answer).await?).ok()
}

/// Builds the URL of the same path in another region. `None` if `Url` normalises the path, as it
/// does with `\` and `%2e%2e`: the other region would then serve another route than this one
/// matched.
fn url_at(address: &Url, uri: &Uri) -> Option<Url> {
    let mut url = address.clone();
    url.set_path(uri.path());
    url.set_query(uri.query());
    (url.path() == uri.path()).then_some(url)
}

/// Sends a request and reads the complete response, or only the headers of an event stream.
async fn exchange(request: reqwest::RequestBuilder) -> Result<Response, reqwest::Error> {
    let answer = request.send().await?;
    let status = answer.status();
    let mut headers = HeaderMap::new();
    for name in &RETURNED_HEADERS {
        if let Some(value) = answer.headers().get(name) {
            headers.insert(name, value.clone());
        }
    }
    for value in answer.headers().get_all(http::header::SET_COOKIE) {
        headers.append(http::header::SET_COOKIE, value.clone());
    }
    let is_event_stream = headers.get(CONTENT_TYPE).is_some_and(|kind| kind == "text/event-stream");
    let body =
        if is_event_stream { event_stream(answer) } else { Body::from(answer.bytes().await?) };
    Ok((status, headers, body).into_response())
}

/// Forwards events as they arrive. Ends when the other region sends nothing for too long.
fn event_stream(answer: reqwest::Response) -> Body {
    Body::from_stream(futures::stream::unfold(answer, |mut answer| async move {
        match tokio::time::timeout(limits::FORWARD_SILENCE_MAX, answer.chunk()).await {
            Ok(Ok(Some(chunk))) => Some((Ok(chunk), answer)),
            Ok(Err(error)) => Some((Err(error), answer)),
            Ok(Ok(None)) | Err(_) => None,
        }
    }))
}

fn unreachable(home: &RegionName, cause: impl std::fmt::Display) -> Refusal {
    Refusal::unavailable(format!("the home region {home} cannot be reached"), cause)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_reaches_the_other_region_unchanged_or_not_at_all() {
        let address = Url::parse("https://west.tickets.example/").unwrap();
        let at = |path: &str| url_at(&address, &path.parse().unwrap()).map(String::from);
        for path in [
            "/v1/reservations/AZ-_09?x=1",
            "/v1/concerts/de%6do/reservations",
            "/v1/tickets/1f.svg",
        ] {
            assert_eq!(at(path), Some(format!("https://west.tickets.example{path}")));
        }
        for path in [
            "/v1/concerts/../reservations",
            "/v1/concerts/%2e%2E/reservations",
            "/v1/concerts/a\\..\\b",
        ] {
            assert_eq!(at(path), None, "{path}");
        }
    }
}
