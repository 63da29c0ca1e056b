//! The console's public port, which has no other routes.
//!
//! Strangers must neither delay raft nor keep members out. So connections, handshakes and static
//! files have one thread of their own. A request without a session leaves it only in its turn,
//! and a connection without one may be evicted.

use std::{
    hash::{BuildHasher as _, RandomState},
    net::{IpAddr, SocketAddr},
    sync::Arc,
};

use anyhow::Context as _;
use arbiter_common::{body, connection::ConsoleOrigin};
use axum::{
    Extension, Router,
    body::{Body, HttpBody as _},
    extract::{Request, State},
    middleware,
    response::{IntoResponse as _, Redirect, Response},
};
use bytes::Bytes;
use common::{
    config::ConfigError,
    connections::{ClientNetwork, ConnectionLimits, ConnectionPermit, ConnectionTable},
    http::secure_responses,
    http_server::{accept_connections, protocol},
    named_client::read_proxy_header,
    reloaded::Reloaded,
    routing::{get, post},
    tls::{TlsAcceptor, log_reload, read_certified_key},
};
use http::{
    HeaderValue, Method,
    header::{ACCEPT, CONTENT_TYPE, HOST, STRICT_TRANSPORT_SECURITY},
};
use http_body_util::BodyExt as _;
use hyper_util::{
    rt::{TokioIo, TokioTimer},
    server::graceful::Watcher,
    service::TowerToHyperService,
};
use region_api::{Code, Problem};
use rustls::sign::SingleCertAndKey;
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::{TcpListener, TcpStream},
    runtime,
    sync::{Mutex, Semaphore},
    time::{sleep, timeout},
};
use tokio_util::sync::CancellationToken;

use crate::{
    config::ConsoleConfig,
    http::{
        ApiContext, Refusal,
        console_relay::{BrowserRequest, ConsoleRelay},
        identify_requests,
    },
    limits::{
        CONSOLE_BYTES_PER_REQUEST, CONSOLE_CONNECTIONS_MAX, CONSOLE_MEMBER_REQUESTS_MAX,
        CONSOLE_STRANGER_BODY_MAX_BYTES, CONSOLE_STRANGER_LINES, CONSOLE_STRANGER_REQUESTS_MAX,
        CONSOLE_STRANGER_TURN, CONSOLE_UPLOAD_MAX_BYTES, CONSOLE_UPLOAD_TIMEOUT, DRAIN_TIMEOUT,
        HANDSHAKE_TIMEOUT, HEADER_TIMEOUT,
    },
};

/// Everything that the connections of the port share.
pub(crate) struct ConsolePort {
    config: ConsoleConfig,
    /// `None` until there is a certificate, and for plain HTTP.
    tls: Reloaded<Option<TlsAcceptor>>,
    relay: Arc<ConsoleRelay>,
    /// Runs the pages, as for the other ports.
    main_runtime: runtime::Handle,
    connections: Arc<ConnectionTable>,
    member_places: Arc<Semaphore>,
    stranger_places: Arc<Semaphore>,
    /// Only the first of each line waits for a place, so a flood delays mostly its own network.
    stranger_lines: Vec<Arc<Mutex<()>>>,
    line_hasher: RandomState,
}

/// The client of a connection, as a request extension.
#[derive(Clone)]
struct BrowserConnection {
    from: ConsoleOrigin,
    permit: Arc<ConnectionPermit>,
}

impl ConsolePort {
    pub(crate) fn new(config: ConsoleConfig, context: Arc<ApiContext>) -> anyhow::Result<Self> {
        Ok(Self {
            tls: watch_certificate(&config)?,
            config,
            relay: ConsoleRelay::new(context),
            main_runtime: runtime::Handle::current(),
            // No limit for one network, which would keep out a member who shares a stranger's.
            connections: ConnectionTable::new(ConnectionLimits {
                total_max: CONSOLE_CONNECTIONS_MAX,
                per_network_max: usize::MAX,
                trusted_networks: Vec::new(),
            }),
            member_places: Arc::new(Semaphore::new(CONSOLE_MEMBER_REQUESTS_MAX)),
            stranger_places: Arc::new(Semaphore::new(CONSOLE_STRANGER_REQUESTS_MAX)),
            stranger_lines: (0..CONSOLE_STRANGER_LINES).map(|_| Arc::default()).collect(),
            line_hasher: RandomState::new(),
        })
    }

    /// Returns the work of the port's thread, which ends after `shutdown`.
    pub(crate) fn prepare(
        self,
        listener: TcpListener,
        shutdown: CancellationToken,
    ) -> anyhow::Result<impl FnOnce() + Send + 'static> {
        let own = runtime::Builder::new_current_thread().enable_all().build();
        let own = own.context("starting the console's runtime")?;
        let listener = {
            let (listener, _entered) = (listener.into_std()?, own.enter());
            TcpListener::from_std(listener)?
        };

        let port = Arc::new(self);
        let router = Router::new()
            .fallback_service(get(handle).merge(post(handle)).with_state(port.clone()))
            .layer(middleware::from_fn(secure_responses))
            .layer(middleware::from_fn(identify_requests));
        Ok(move || {
            let start = |stream, address, watcher| {
                tokio::spawn(port.clone().open(stream, address, router.clone(), watcher));
            };
            own.block_on(accept_connections(listener, &shutdown, DRAIN_TIMEOUT, start));
        })
    }

    /// Serves a connection. Its errors are the client's, and need no cleaning up.
    async fn open(
        self: Arc<Self>,
        mut stream: TcpStream,
        address: SocketAddr,
        router: Router,
        watcher: Watcher,
    ) -> Option<()> {
        let client = self.find_client(&mut stream, address.ip().to_canonical()).await?;
        let Ok(permit) = self.connections.admit(client).map(Arc::new) else {
            metrics::counter!("boxoffice_arbiter_connections_refused_total").increment(1);
            return None;
        };
        let from = ConsoleOrigin { origin: self.config.origin(), client };
        let router = router.layer(Extension(BrowserConnection { from, permit: permit.clone() }));

        let serving = async {
            if self.config.is_local() {
                return serve_http(stream, router, watcher).await;
            }
            let handshake = Option::as_ref(&self.tls.load_full())?.accept(stream);
            let stream = timeout(HANDSHAKE_TIMEOUT, handshake).await.ok()?.ok()?;
            serve_http(stream, router, watcher).await
        };
        tokio::select! {
            ended = serving => ended,
            () = permit.evicted() => {
                metrics::counter!("boxoffice_arbiter_connections_evicted_total").increment(1);
                None
            }
        }
    }

    async fn find_client(&self, stream: &mut TcpStream, connected: IpAddr) -> Option<IpAddr> {
        if !self.config.trusted_proxies.iter().any(|network| network.contains(&connected)) {
            return Some(connected);
        }
        let named = timeout(HANDSHAKE_TIMEOUT, read_proxy_header(stream)).await.ok()?.ok()?;
        Some(named.unwrap_or(connected))
    }

    async fn answer(
        &self,
        BrowserConnection { from, permit }: BrowserConnection,
        request: Request,
    ) -> Result<Response, Refusal> {
        let (parts, body) = request.into_parts();
        let host = parts.headers.get(HOST).and_then(|host| host.to_str().ok());
        let own_host = from.origin.split_once("://").map(|(_, host)| host);
        // Cookies and passkeys work only under the one name.
        if parts.uri.path() == "/" || host.map(str::to_lowercase).as_deref() != own_host {
            return Ok(Redirect::to(&format!("{}/console", from.origin)).into_response());
        }
        let page = parts.uri.path().strip_prefix("/console");
        let page = page.filter(|page| page.is_empty() || page.starts_with('/'));
        let is_file = is_static_file(page.ok_or_else(|| Refusal::not_found("page"))?);

        let is_member = self.relay.is_signed_in(&parts.headers, &from);
        let (is_form, target, headers) = (parts.method == Method::POST, parts.uri, parts.headers);
        let mut request = BrowserRequest { from, is_form, target, headers, body: Bytes::new() };
        if is_file && !is_form {
            return Ok(self.relay.answer(request).await);
        }
        if is_member {
            permit.set_busy();
            return self.answer_member(request, body).await;
        }
        permit.set_idle();
        request.body = body::read(body, CONSOLE_STRANGER_BODY_MAX_BYTES).await.map_err(|it| {
            let detail = "you are not signed in: sign in in another tab, then reload this one";
            if it.code() == Code::TooLarge { Refusal::new(Code::Forbidden, detail) } else { it }
        })?;
        self.answer_stranger(request).await
    }

    async fn answer_member(
        &self,
        mut request: BrowserRequest,
        body: Body,
    ) -> Result<Response, Refusal> {
        let size = body.size_hint().upper().unwrap_or(u64::MAX);
        let count = 1 + size.min(CONSOLE_UPLOAD_MAX_BYTES as u64) / CONSOLE_BYTES_PER_REQUEST;
        let place = self.member_places.clone().acquire_many_owned(count as u32).await;
        let upload = body::read_within(body, CONSOLE_UPLOAD_MAX_BYTES, CONSOLE_UPLOAD_TIMEOUT);
        request.body = upload.await?;

        let relay = self.relay.clone();
        let asking = self.main_runtime.spawn(async move {
            let response = relay.ask_leader(&request).await?;
            // A download keeps its connection to the leader, and so its place.
            Ok(response.map(|body| {
                Body::new(body.map_err(move |error| {
                    let _held = &place;
                    error
                }))
            }))
        });
        asking.await.map_err(Refusal::internal)?
    }

    async fn answer_stranger(&self, request: BrowserRequest) -> Result<Response, Refusal> {
        let line = self.line_hasher.hash_one(ClientNetwork::of(request.from.client));
        let line = self.stranger_lines[line as usize % CONSOLE_STRANGER_LINES].clone();
        let first = line.lock_owned().await;
        let place = self.stranger_places.clone().acquire_owned().await;

        // The task keeps the turn, also if the client hangs up.
        let relay = self.relay.clone();
        let asking = self.main_runtime.spawn(async move {
            let _turn = (first, place);
            tokio::join!(relay.ask_leader(&request), sleep(CONSOLE_STRANGER_TURN)).0
        });
        asking.await.map_err(Refusal::internal)?
    }
}

async fn handle(
    State(port): State<Arc<ConsolePort>>,
    Extension(connection): Extension<BrowserConnection>,
    request: Request,
) -> Result<Response, Refusal> {
    let accepted = request.headers().get(ACCEPT);
    let wants_page = accepted.is_some_and(|types| types.as_bytes().starts_with(b"text/html"));
    let mut response = port.answer(connection, request).await.into_response();
    let kind = response.headers().get(CONTENT_TYPE);
    if wants_page && kind.is_some_and(|kind| kind == Problem::CONTENT_TYPE) {
        response = arbiter_console::refusal_page(response).await?;
    }
    if !port.config.is_local() {
        let one_year = HeaderValue::from_static("max-age=31536000");
        response.headers_mut().insert(STRICT_TRANSPORT_SECURITY, one_year);
    }
    Ok(response)
}

async fn serve_http(
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    router: Router,
    watcher: Watcher,
) -> Option<()> {
    let mut http = protocol();
    http.timer(TokioTimer::new()).header_read_timeout(HEADER_TIMEOUT);
    let connection = http.serve_connection(TokioIo::new(stream), TowerToHyperService::new(router));
    watcher.watch(connection).await.ok()
}

/// Whether a path below `/console` names a file of the program, which needs no leader.
fn is_static_file(page: &str) -> bool {
    page.matches('/').count() == 1 && [".css", ".js", ".svg"].iter().any(|it| page.ends_with(it))
}

/// An unusable certificate stops no arbiter: it arrives after the installation, and sales do not
/// depend on it.
fn watch_certificate(config: &ConsoleConfig) -> Result<Reloaded<Option<TlsAcceptor>>, ConfigError> {
    const KEY: &str = "console.certificate_file";
    let Some((chain, key)) = config.certificate_file.clone().zip(config.key_file.clone()) else {
        return Ok(Reloaded::fixed(None));
    };
    let files = vec![chain.clone(), key.clone()];
    let read = move |in_use: Option<&_>| match read_certified_key(KEY, &chain, &key) {
        Ok(certified) => {
            let resolver = Arc::new(SingleCertAndKey::from(certified));
            let tls =
                common::tls::server_builder().with_no_client_auth().with_cert_resolver(resolver);
            Ok(Some(Arc::new(tls).into()))
        }
        Err(error) if in_use.is_none() => {
            tracing::warn!(%error, "console.waiting_for_certificate");
            Ok(None)
        }
        Err(error) => Err(error),
    };
    Reloaded::watch(KEY, files, read, log_reload)
}
