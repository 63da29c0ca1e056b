//! Decides for which client a connection or a request counts, and logs refusals.
//!
//! Invariant: only the proxies in `public.tls.clients.trusted_proxies` can name a client.

use axum::response::Response;
use common::logging::LogRateLimit;
use common::named_client::{client_in_header, read_proxy_header};
use http::request::Parts;
use http::{HeaderMap, HeaderName};
use ipnet::IpNet;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Instant;
use tokio::net::TcpStream;

use super::acme_relay::{AcmeRelay, CHALLENGE_PATH};
use super::client_counts::{ClientCounts, ClientLimit};
use crate::app::AppState;
use crate::config::public_clients::ClientsConfig;
use crate::config::public_tls::PublicTlsConfig;
use crate::limits;

/// The limits per client, shared by the TLS port and the port that redirects to it.
pub(crate) struct ClientGuard {
    pub(super) app: Arc<AppState>,
    config: ClientsConfig,
    address_header: Option<HeaderName>,
    acme: Option<AcmeRelay>,
    counts: ClientCounts,
    started: Instant,
    /// One for each limit, so that a flood of one kind does not hide the others.
    refusal_logs: [LogRateLimit; ClientLimit::ALL.len()],
    proxy_log: LogRateLimit,
}

/// The source of an admitted connection.
pub(super) struct AdmittedSource {
    pub(super) address: IpAddr,
    pub(super) is_trusted_proxy: bool,
    _place: Option<ClientPlace>,
}

/// An open connection of a client, or its request through a proxy. Dropping it frees the place.
pub(super) struct ClientPlace {
    guard: Arc<ClientGuard>,
    client: IpAddr,
}

impl Drop for ClientPlace {
    fn drop(&mut self) {
        if self.guard.is_limited(self.client) {
            self.guard.counts.close(self.client);
        }
    }
}

impl ClientGuard {
    pub(crate) fn new(app: Arc<AppState>, tls: &PublicTlsConfig) -> reqwest::Result<Arc<Self>> {
        // Exported from the start, so that a rate includes the first events.
        for limit in ClientLimit::ALL {
            refusal_counter(limit).increment(0);
        }
        Ok(Arc::new(Self {
            app,
            config: tls.clients.clone(),
            address_header: tls.clients.address_header(),
            acme: tls.acme_client.as_deref().map(AcmeRelay::new).transpose()?,
            counts: ClientCounts::new(&tls.clients),
            started: Instant::now(),
            refusal_logs: Default::default(),
            proxy_log: LogRateLimit::default(),
        }))
    }

    /// Counts a new connection, after its header of the PROXY protocol. `None`: close it.
    pub(super) async fn admit(
        self: &Arc<Self>,
        stream: &mut TcpStream,
        connected: IpAddr,
    ) -> Option<AdmittedSource> {
        let address = if self.config.proxy_protocol && self.is_trusted(connected) {
            Box::pin(self.read_source(stream, connected)).await?
        } else {
            connected
        };
        if self.is_trusted(address) {
            return Some(AdmittedSource { address, is_trusted_proxy: true, _place: None });
        }

        if self.is_flooding(address) {
            self.record_refusal(address, ClientLimit::Requests, None);
            return None;
        }
        let place = self.take_place(address, None).ok()?;
        self.count(address, ClientLimit::Handshakes, None).ok()?;
        Some(AdmittedSource { address, is_trusted_proxy: false, _place: Some(place) })
    }

    async fn read_source(&self, stream: &mut TcpStream, proxy: IpAddr) -> Option<IpAddr> {
        let read = tokio::time::timeout(limits::PROXY_HEADER_TIMEOUT, read_proxy_header(stream));
        match read.await.ok()? {
            Ok(client) => Some(client.unwrap_or(proxy)),
            Err(error) => {
                // Health checks that only connect end with other kinds of error.
                if error.kind() == std::io::ErrorKind::Other && self.proxy_log.allow().is_some() {
                    tracing::warn!(%proxy, %error, "http.proxy_header_refused");
                }
                None
            }
        }
    }

    /// The client of a trusted proxy's request: the proxy itself, if it names none.
    pub(super) fn client_behind(&self, proxy: IpAddr, headers: &HeaderMap) -> IpAddr {
        let named = |name| client_in_header(headers, name, |address| self.is_trusted(address));
        self.address_header.as_ref().and_then(named).unwrap_or(proxy)
    }

    /// Takes one of the places of [`ClientLimit::Connections`].
    pub(super) fn take_place(
        self: &Arc<Self>,
        client: IpAddr,
        path: Option<&str>,
    ) -> Result<ClientPlace, ClientLimit> {
        self.count(client, ClientLimit::Connections, path)?;
        Ok(ClientPlace { guard: self.clone(), client })
    }

    /// Counts one use. Fails with the limit if the client has reached it.
    pub(super) fn count(
        &self,
        client: IpAddr,
        limit: ClientLimit,
        path: Option<&str>,
    ) -> Result<(), ClientLimit> {
        if !self.is_limited(client) || self.counts.take(client, limit, self.now_ms()) {
            return Ok(());
        }
        self.record_refusal(client, limit, path);
        Err(limit)
    }

    /// Whether the client sends so many requests that its connections must be closed.
    pub(super) fn is_flooding(&self, client: IpAddr) -> bool {
        self.is_limited(client) && self.counts.is_flooding(client, self.now_ms())
    }

    fn record_refusal(&self, client: IpAddr, limit: ClientLimit, path: Option<&str>) {
        refusal_counter(limit).increment(1);
        if let Some(suppressed) = self.refusal_logs[limit as usize].allow() {
            // An order link whose question mark was encoded has its key in the path.
            let path = path.and_then(|path| path.split('%').next());
            let (client, limit) = (client.to_canonical(), limit.name());
            tracing::warn!(%client, limit, request.path = path, suppressed, "http.client_refused");
        }
    }

    /// The ACME client's answer. `None` without such a client, and for other paths.
    pub(super) async fn answer_challenge(&self, request: &Parts) -> Option<Response> {
        let acme = self.acme.as_ref().filter(|_| request.uri.path().starts_with(CHALLENGE_PATH))?;
        let mut response = Box::pin(acme.answer(request)).await;
        let admission = &self.app.admission;
        admission.log(&mut response, CHALLENGE_PATH, &admission.request_id(&request.headers));
        Some(response)
    }

    fn now_ms(&self) -> u64 {
        self.started.elapsed().as_millis() as u64
    }

    fn is_trusted(&self, address: IpAddr) -> bool {
        is_among(address, &self.config.trusted_proxies)
    }

    /// The own requests of a balancer with the PROXY protocol are its health checks.
    fn is_limited(&self, client: IpAddr) -> bool {
        let is_balancer = self.address_header.is_none() && self.is_trusted(client);
        !is_balancer && !is_among(client, &self.config.unlimited_networks)
    }
}

fn is_among(address: IpAddr, networks: &[IpNet]) -> bool {
    networks.iter().any(|network| network.contains(&address.to_canonical()))
}

fn refusal_counter(limit: ClientLimit) -> metrics::Counter {
    metrics::counter!("boxoffice_http_clients_refused_total", "limit" => limit.name())
}
