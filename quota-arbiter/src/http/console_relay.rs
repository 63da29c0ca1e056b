//! Brings a request from the console's address to the leader: a follower passes it on over the
//! peer port, so that the browser keeps its address.
//!
//! Invariant: a form is sent again only if no leader can have begun it. So each request has a new
//! connection, whose failure shows that nothing was sent.

use std::{net::IpAddr, sync::Arc, time::Instant};

use arbiter_api::CertificateRole;
use arbiter_common::{body, connection::ConsoleOrigin, problem::LeaderHint};
use arbiter_console::ConsoleContext;
use axum::{
    Extension, Router,
    body::Body,
    extract::State,
    response::{IntoResponse as _, Response},
};
use bytes::Bytes;
use http::{
    HeaderMap, HeaderValue, Method, Request, StatusCode, Uri,
    header::{AUTHORIZATION, CONNECTION, CONTENT_LENGTH, EXPECT, HOST, TRANSFER_ENCODING},
};
use region_api::Code;
use serde::{Deserialize, Serialize};
use tower::ServiceExt as _;

use super::{ApiContext, Refusal, auth::AuthenticatedRole, router::console_context};
use crate::{
    limits::{
        CONSOLE_LEADER_POLL, CONSOLE_LEADER_WAIT, CONSOLE_UPLOAD_MAX_BYTES, CONSOLE_UPLOAD_TIMEOUT,
    },
    node::KnownLeader,
};

/// Header with the [`RelayedHead`] as JSON.
const HEAD: &str = "x-boxoffice-console";

/// A whole request of a browser.
#[derive(Clone)]
pub(crate) struct BrowserRequest {
    pub(crate) from: ConsoleOrigin,
    /// `POST`, or else `GET`.
    pub(crate) is_form: bool,
    pub(crate) target: Uri,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Bytes,
}

/// The target is not part of the relay's own path, where `..` would reach other routes with the
/// follower's certificate.
#[derive(Serialize, Deserialize)]
struct RelayedHead {
    origin: String,
    client: IpAddr,
    is_form: bool,
    target: String,
}

/// The console's pages at this arbiter, and the way to those of the leader.
pub(crate) struct ConsoleRelay {
    context: Arc<ApiContext>,
    console: Arc<ConsoleContext>,
    pages: Router,
}

impl ConsoleRelay {
    pub(crate) fn new(context: Arc<ApiContext>) -> Arc<Self> {
        let console = console_context(&context);
        let pages = arbiter_console::routes(console.clone()).with_state(console.clone());
        Arc::new(Self { context, console, pages })
    }

    /// Whether the request has a member's session. Does not ask raft's thread.
    pub(crate) fn is_signed_in(&self, headers: &HeaderMap, from: &ConsoleOrigin) -> bool {
        self.console.has_member_session(headers, from)
    }

    /// The leader's answer. Waits for the end of an election.
    pub(crate) async fn ask_leader(&self, request: &BrowserRequest) -> Result<Response, Refusal> {
        let deadline = Instant::now() + CONSOLE_LEADER_WAIT;
        while Instant::now() < deadline {
            let status = self.context.node.status();
            let answer = match &status.leader {
                Some(leader) if leader.id != status.id => self.pass_on(leader, request).await?,
                _ => self.answer_as_leader(request.clone()).await,
            };
            match answer {
                Some(answer) => return Ok(answer),
                None => tokio::time::sleep(CONSOLE_LEADER_POLL).await,
            }
        }
        let detail = "the arbiters have no leader. Nothing was done: reload this page in a moment";
        Err(Refusal::new(Code::Unavailable, detail))
    }

    /// The answer of this arbiter's own pages.
    pub(crate) async fn answer(&self, browser: BrowserRequest) -> Response {
        let BrowserRequest { from, is_form, target, mut headers, body } = browser;
        headers.remove(AUTHORIZATION);
        let host = from.origin.split_once("://").and_then(|(_, host)| host.parse().ok());
        headers.insert(HOST, host.unwrap_or(HeaderValue::from_static("")));

        let mut request = Request::new(Body::from(body));
        *request.method_mut() = if is_form { Method::POST } else { Method::GET };
        (*request.uri_mut(), *request.headers_mut()) = (target, headers);
        request.extensions_mut().insert(from);
        let Ok(response) = self.pages.clone().oneshot(request).await;
        response
    }

    /// `None` if this arbiter does not lead yet or any more, and nothing was done.
    async fn answer_as_leader(&self, request: BrowserRequest) -> Option<Response> {
        let status = self.context.node.status();
        if !(status.leads && status.has_caught_up) {
            return None;
        }
        let is_form = request.is_form;
        let response = self.answer(request).await;
        (is_form || response.extensions().get::<LeaderHint>().is_none()).then_some(response)
    }

    /// `None` if the request may be sent again.
    async fn pass_on(
        &self,
        leader: &KnownLeader,
        request: &BrowserRequest,
    ) -> Result<Option<Response>, Refusal> {
        let Some(address) = &leader.address else { return Ok(None) };
        let ConsoleOrigin { origin, client } = request.from.clone();
        let (is_form, target) = (request.is_form, request.target.to_string());
        let head = serde_json::to_vec(&RelayedHead { origin, client, is_form, target });
        let mut headers = without_framing(request.headers.clone());
        let head = HeaderValue::from_bytes(&head.map_err(Refusal::internal)?);
        headers.insert(HEAD, head.map_err(|error| Refusal::invalid("address", error))?);

        let http = self.context.certificates.load().console_client.clone();
        let sending = http.post(format!("{}/console-relay", address.peer_url)).headers(headers);
        let cause = tokio::select! {
            sent = sending.body(request.body.clone()).send() => match sent {
                Ok(answer) if answer.status() == StatusCode::MISDIRECTED_REQUEST => return Ok(None),
                Ok(answer) => {
                    let (mut parts, body) = http::Response::from(answer).into_parts();
                    parts.headers = without_framing(parts.headers);
                    return Ok(Some(Response::from_parts(parts, Body::new(body))));
                }
                Err(error) if error.is_connect() => return Ok(None),
                Err(error) => common::errors::root_cause(&error),
            },
            () = self.until_replaced(leader.id, is_form) => "it no longer leads".to_owned(),
        };
        let detail = "the leading arbiter did not answer: look whether your change was made";
        if is_form { Err(Refusal::unavailable(detail, cause).unknown()) } else { Ok(None) }
    }

    /// Ends the wait for a leader whose machine has vanished. One that has only handed over its
    /// leadership still answers a form.
    async fn until_replaced(&self, leader: u64, is_form: bool) {
        while self.context.node.status().leader.as_ref().is_some_and(|it| it.id == leader) {
            tokio::time::sleep(CONSOLE_LEADER_POLL).await;
        }
        if is_form {
            tokio::time::sleep(CONSOLE_LEADER_WAIT).await;
        }
    }
}

/// Removes the headers that belong to one connection.
fn without_framing(mut headers: HeaderMap) -> HeaderMap {
    for name in [CONNECTION, CONTENT_LENGTH, EXPECT, HOST, TRANSFER_ENCODING] {
        headers.remove(name);
    }
    headers
}

/// `POST /console-relay`. Answers `421` if this arbiter does not lead.
pub(super) async fn receive_request(
    State(relay): State<Arc<ConsoleRelay>>,
    Extension(AuthenticatedRole(role)): Extension<AuthenticatedRole>,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Refusal> {
    if !matches!(role, CertificateRole::Arbiter(_)) {
        let detail = format!("your certificate says {role}; this is for arbiters");
        return Err(Refusal::new(Code::Forbidden, detail));
    }
    let head = headers.get(HEAD).map(HeaderValue::as_bytes).unwrap_or_default();
    let RelayedHead { origin, client, is_form, target } =
        serde_json::from_slice(head).map_err(|error| Refusal::invalid(HEAD, error))?;
    let target = target.parse().map_err(|error| Refusal::invalid(HEAD, error))?;

    // Passkeys are checked against the origin. Only local arbiters have one each.
    let is_local = |origin: &str| origin.starts_with("http://localhost:");
    let own = relay.context.console_origin.as_deref();
    if !own.is_some_and(|own| own == origin || is_local(own) && is_local(&origin)) {
        let detail = format!("the leading arbiter needs console.url = \"{origin}\" too");
        return Err(Refusal::new(Code::Conflict, detail));
    }

    let body = body::read_within(body, CONSOLE_UPLOAD_MAX_BYTES, CONSOLE_UPLOAD_TIMEOUT).await?;
    let from = ConsoleOrigin { origin, client };
    let answer = relay.answer_as_leader(BrowserRequest { from, is_form, target, headers, body });
    Ok(answer.await.unwrap_or_else(|| StatusCode::MISDIRECTED_REQUEST.into_response()))
}
