//! Baseline for `cargo ops bench`: a plain axum server that parses a join and returns it, or sends
//! a number of bytes. The guests of `bench crowd` get fixed answers. With a certificate, it speaks
//! TLS and HTTP/2 and repeats the answers of a node, for `bench crowd --visit`.
//!
//! Uses the node's memory allocator and runtime, but stores and checks nothing. The difference
//! to a node is what these steps cost.

use axum::extract::{Path, State};
use axum::http::header::{CONTENT_TYPE, COOKIE, SET_COOKIE};
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use axum::response::{AppendHeaders, IntoResponse, Redirect};
use axum::routing::{get, post};
use axum::{Json, Router};
use bytes::Bytes;
use common::tls::{TlsAcceptor, read_certificates, read_private_key};
use hyper::server::conn::{http1, http2};
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::service::TowerToHyperService;
use parking_lot::RwLock;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::{Arc, LazyLock};
use tokio::net::{TcpListener, TcpSocket};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Room for a crowd that connects at once, as a node has. The kernel may allow less.
const BACKLOG: u32 = 16_384;

#[derive(Serialize, Deserialize)]
struct EchoedJoin {
    request_id: String,
    quantity: u8,
    tiers: Vec<String>,
    any_quantity: bool,
}

async fn echo_join(Json(join): Json<EchoedJoin>) -> (StatusCode, Json<EchoedJoin>) {
    (StatusCode::ACCEPTED, Json(join))
}

/// As long as a node's answer about a queued reservation.
#[derive(Serialize)]
struct FixedReservation {
    reservation: String,
    concert: &'static str,
    status: &'static str,
    position: u64,
    estimated_wait_ms: u64,
    chance: &'static str,
    poll_after_ms: u64,
    quantity: u8,
    region: &'static str,
}

async fn get_reservation(Path(reservation): Path<String>) -> Json<FixedReservation> {
    Json(FixedReservation {
        reservation,
        concert: "bench",
        status: "queued",
        position: 57,
        estimated_wait_ms: 4000,
        chance: "likely",
        poll_after_ms: 5000,
        quantity: 2,
        region: "east",
    })
}

/// Answers with this many bytes, like a page that is already rendered.
async fn get_bytes(Path(size): Path<usize>) -> impl IntoResponse {
    static BYTES: LazyLock<Bytes> = LazyLock::new(|| vec![b'x'; 1 << 20].into());
    ([(CONTENT_TYPE, "text/html; charset=utf-8")], BYTES.slice(..size.min(BYTES.len())))
}

/// Routes for the guests of `bench crowd`. Tokens, ids and bodies are about as long as a node's.
fn crowd_routes() -> Router {
    let fixed = |text: String| -> &'static str { text.leak() };
    let [token, id, rest] = [200, 120, 100].map(|size| "x".repeat(size));
    let session = fixed(format!(r#"{{"session":"{token}","rest":"{rest}"}}"#));
    let joined = fixed(format!(r#"{{"reservation":"{id}","url":"{id}","rest":"{rest}"}}"#));
    let own_page = fixed(format!("/r/{id}"));
    let cookies = ["boxoffice_session", "boxoffice_guest"].map(|name| {
        fixed(format!("{name}={token}; Path=/; Max-Age=86400; HttpOnly; SameSite=Lax"))
    });
    let set_cookies = move || AppendHeaders(cookies.map(|cookie| (SET_COOKIE, cookie)));
    let json = |body: &'static str| ([(CONTENT_TYPE, "application/json")], body);

    let begin = move |_: Bytes| async move { (StatusCode::CREATED, set_cookies(), json(session)) };
    let join = move |_: Bytes| async move { (StatusCode::ACCEPTED, json(joined)) };
    let submit = move |headers: HeaderMap, _: Bytes| async move {
        if headers.contains_key(COOKIE) {
            return Redirect::to(own_page).into_response();
        }
        (set_cookies(), Redirect::temporary("/concerts/crowd/join?cookie=set")).into_response()
    };
    Router::new()
        .route("/v1/session", post(begin))
        .route("/v1/concerts/crowd/reservations", post(join))
        .route("/concerts/crowd", get(|| get_bytes(Path(1_300))))
        .route("/concerts/crowd/join", post(submit))
        .route("/r/{reservation}", get(|| get_bytes(Path(2_500))))
        .route("/r/{reservation}/cancel", post(submit))
        .route("/readyz", get(|| async { StatusCode::OK }))
        .route("/healthz", get(|| async { StatusCode::OK }))
}

type RecordedAnswer = (StatusCode, HeaderMap, Bytes);

/// A node's first answer to each request, so that a browser gets the same bytes from both servers.
struct NodeRecording {
    node_url: String,
    client: reqwest::Client,
    answers: RwLock<HashMap<(Method, Uri), RecordedAnswer>>,
}

impl NodeRecording {
    async fn record(
        &self,
        key: (Method, Uri),
        headers: HeaderMap,
        body: Bytes,
    ) -> reqwest::Result<RecordedAnswer> {
        let path = key.1.path_and_query().map_or("/", |path| path.as_str());
        let request = self.client.request(key.0.clone(), format!("{}{path}", self.node_url));
        let answer = request.headers(headers).body(body).send().await?.error_for_status()?;
        let (status, headers) = (answer.status(), answer.headers().clone());
        let body = answer.bytes().await?;
        Ok(self.answers.write().entry(key).or_insert((status, headers, body)).clone())
    }
}

async fn repeat_answer(
    State(recording): State<Arc<NodeRecording>>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
) -> Result<RecordedAnswer, (StatusCode, String)> {
    let key = (method, uri);
    let known = recording.answers.read().get(&key).cloned();
    if let Some(answer) = known {
        return Ok(answer);
    }
    let recorded = Box::pin(recording.record(key, headers, body)).await;
    recorded.map_err(|error| (StatusCode::BAD_GATEWAY, error.to_string()))
}

/// Like a node's port with TLS, this one issues no session tickets.
async fn serve_recording(
    listener: TcpListener,
    [certificate_file, key_file, node_url]: [String; 3],
) -> anyhow::Result<()> {
    common::server::install_crypto_provider();
    let chain = read_certificates("CERTIFICATE_FILE", certificate_file.as_ref())?;
    let key = read_private_key("KEY_FILE", key_file.as_ref())?;
    let mut tls =
        common::tls::server_builder().with_no_client_auth().with_single_cert(chain, key)?;
    tls.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    tls.send_tls13_tickets = 0;
    let acceptor = TlsAcceptor::from(Arc::new(tls));

    let client = reqwest::Client::builder().no_proxy();
    let client = client.redirect(reqwest::redirect::Policy::none()).build()?;
    let recording = Arc::new(NodeRecording { node_url, client, answers: RwLock::default() });
    let routes = Router::new().route("/{*path}", get(repeat_answer).post(repeat_answer));
    let router: Router = routes.with_state(recording);

    loop {
        let (stream, _) = listener.accept().await?;
        stream.set_nodelay(true)?;
        let (handshake, service) =
            (acceptor.accept(stream), TowerToHyperService::new(router.clone()));
        tokio::spawn(async move {
            let Ok(stream) = handshake.await else { return };
            let is_http2 = stream.get_ref().1.alpn_protocol() == Some(b"h2".as_slice());
            let stream = TokioIo::new(stream);
            // The client reports a broken connection.
            let _ = if is_http2 {
                http2::Builder::new(TokioExecutor::new()).serve_connection(stream, service).await
            } else {
                http1::Builder::new().serve_connection(stream, service).await
            };
        });
    }
}

fn main() -> anyhow::Result<()> {
    let mut arguments = std::env::args().skip(1);
    let (address, threads) = (arguments.next(), arguments.next());
    let for_tls: Vec<String> = arguments.collect();
    let (Some(address), Some(threads), 0 | 3) = (address, threads, for_tls.len()) else {
        anyhow::bail!("usage: echo ADDRESS:PORT WORKER_THREADS [CERTIFICATE KEY NODE_URL]");
    };
    let mut runtime = tokio::runtime::Builder::new_multi_thread();
    let runtime = runtime.worker_threads(threads.parse()?).enable_all().build()?;
    runtime.block_on(async move {
        let router = crowd_routes()
            .route("/v1/concerts/{concert}/reservations", post(echo_join))
            .route("/v1/reservations/{reservation}", get(get_reservation).delete(get_reservation))
            .route("/v1/gates/{concert}/check", get(|| async { StatusCode::NO_CONTENT }))
            .route("/bytes/{size}", get(get_bytes));
        let address: SocketAddr = address.parse()?;
        let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
        socket.set_reuseaddr(true)?;
        socket.bind(address)?;
        let listener = socket.listen(BACKLOG)?;
        match <[String; 3]>::try_from(for_tls) {
            Ok(arguments) => serve_recording(listener, arguments).await?,
            Err(_) => axum::serve(listener, router).await?,
        }
        Ok(())
    })
}
