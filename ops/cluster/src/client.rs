//! HTTP client for operators' requests to regions and edges. Errors name the server and whether it
//! was reachable.

use crate::{ClusterError, ClusterFile, RegionAccess};
use anyhow::{Context as _, Result, anyhow};
use common::errors::root_cause;
use common::tls::read_certificates;
use region_api::{Problem, RegionName};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

/// Time limit for an answer to an operator.
const TIMEOUT: Duration = Duration::from_secs(10);
/// Time for a node to say whether it is ready.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// In place of a node's index: the next request looks for a node first.
const NO_NODE: usize = usize::MAX;

/// Creates a client for operators' requests. It trusts the system's authorities.
pub fn http() -> Result<reqwest::Client> {
    http_trusting([])
}

/// Like [`http`], but also trusts the authorities in these files.
pub fn http_trusting<'a>(
    ca_files: impl IntoIterator<Item = &'a PathBuf>,
) -> Result<reqwest::Client> {
    let mut authorities = Vec::new();
    for file in ca_files {
        for certificate in read_certificates("admin_ca_file", file)? {
            authorities.push(reqwest::Certificate::from_der(&certificate)?);
        }
    }
    Ok(common::http_client::builder()
        .redirect(reqwest::redirect::Policy::default())
        .tls_certs_merge(authorities)
        .timeout(TIMEOUT)
        .connect_timeout(Duration::from_secs(2))
        .build()?)
}

impl ClusterFile {
    /// Creates a client for the operators' ports of all regions and edges.
    pub fn http(&self) -> Result<reqwest::Client> {
        let regions = self.regions.iter().flat_map(|region| &region.admin_ca_file);
        let edges = self.edges.iter().flat_map(|edge| &edge.admin_ca_file);
        http_trusting(regions.chain(edges).collect::<BTreeSet<_>>())
    }
}

/// Address of a region's operators' port, and the credential for it.
#[derive(Debug, Clone)]
pub struct AdminAccess {
    pub region: RegionName,
    /// Base URL without a trailing slash.
    pub url: String,
    /// The operator's bearer token.
    pub token: String,
    other_urls: Vec<String>,
    /// Index of the node in use. A command stays with it, so that it reads what it has written.
    chosen: Arc<AtomicUsize>,
}

impl AdminAccess {
    /// Reads the credential of a region.
    pub fn of(region: &RegionAccess) -> Result<Self> {
        let token = crate::read_secret(&region.operator_token_file)?;
        Ok(Self {
            region: region.region.clone(),
            url: region.admin.clone(),
            token,
            other_urls: region.admins.clone(),
            chosen: Arc::new(AtomicUsize::new(NO_NODE)),
        })
    }

    /// Base URL of a node that answers, if possible a ready one.
    pub async fn node_url(&self, http: &reqwest::Client) -> &str {
        self.url_of(self.choose_node(http).await)
    }

    /// Like [`fetch_json`] for a request to [`Self::url`], but uses any node that answers. A write
    /// goes to another node only if it was certainly not sent.
    pub async fn fetch_json<T: DeserializeOwned>(
        &self,
        request: reqwest::RequestBuilder,
    ) -> Result<T> {
        if self.other_urls.is_empty() {
            return fetch_json(request).await;
        }
        let (http, request) = request.build_split();
        let (request, base) = (request?, reqwest::Url::parse(&self.url)?);
        let path = request.url().as_str().strip_prefix(base.as_str().trim_end_matches('/'));
        let path = path.context("the request is for another server")?;

        let first = self.choose_node(&http).await;
        let mut node = first;
        loop {
            let mut attempt = request.try_clone().context("the request's body is a stream")?;
            *attempt.url_mut() = format!("{}{path}", self.url_of(node)).parse()?;
            let failure = match execute(&http, attempt).await {
                Ok(answer) => {
                    self.chosen.store(node, Ordering::Relaxed);
                    return Ok(answer);
                }
                Err(failure) => failure,
            };
            self.chosen.store(NO_NODE, Ordering::Relaxed);
            node = (node + 1) % (self.other_urls.len() + 1);
            if !failure.may_repeat || node == first {
                return Err(failure.error);
            }
        }
    }

    fn url_of(&self, node: usize) -> &str {
        if node == 0 { &self.url } else { &self.other_urls[node - 1] }
    }

    /// Asks all nodes at once, because a frozen one accepts a write and never answers.
    async fn choose_node(&self, http: &reqwest::Client) -> usize {
        if self.other_urls.is_empty() {
            return 0;
        }
        let chosen = self.chosen.load(Ordering::Relaxed);
        if chosen != NO_NODE {
            return chosen;
        }
        let mut probes = tokio::task::JoinSet::new();
        for node in 0..=self.other_urls.len() {
            let probe = http.get(format!("{}/readyz", self.url_of(node))).bearer_auth(&self.token);
            probes.spawn(async move { (node, probe.timeout(PROBE_TIMEOUT).send().await) });
        }
        let mut best = 0;
        while let Some(probe) = probes.join_next().await {
            let Ok((node, Ok(answer))) = probe else { continue };
            best = node;
            if answer.status().is_success() {
                break;
            }
        }
        self.chosen.store(best, Ordering::Relaxed);
        best
    }
}

/// Client for the operators' port of one region.
#[derive(Debug, Clone)]
pub struct AdminClient {
    http: reqwest::Client,
    access: AdminAccess,
}

impl AdminClient {
    /// Creates a client that authenticates with the region's operator token.
    pub fn of(region: &RegionAccess) -> Result<Self> {
        Ok(Self { http: http_trusting(&region.admin_ca_file)?, access: AdminAccess::of(region)? })
    }

    /// Sends `GET`.
    pub async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T> {
        self.access.fetch_json(self.request(reqwest::Method::GET, path)).await
    }

    /// Sends `DELETE`.
    pub async fn delete<T: DeserializeOwned>(&self, path: &str) -> Result<T> {
        self.access.fetch_json(self.request(reqwest::Method::DELETE, path)).await
    }

    /// Sends `PUT` with a JSON body.
    pub async fn put<T: DeserializeOwned>(&self, path: &str, body: &impl Serialize) -> Result<T> {
        self.access.fetch_json(self.request(reqwest::Method::PUT, path).json(body)).await
    }

    /// Sends `POST` with a JSON body.
    pub async fn post<T: DeserializeOwned>(&self, path: &str, body: &impl Serialize) -> Result<T> {
        self.access.fetch_json(self.request(reqwest::Method::POST, path).json(body)).await
    }

    fn request(&self, method: reqwest::Method, path: &str) -> reqwest::RequestBuilder {
        let AdminAccess { url, token, .. } = &self.access;
        self.http.request(method, format!("{url}{path}")).bearer_auth(token)
    }
}

/// An answer whose status is not a success.
#[derive(Debug, thiserror::Error)]
#[error("{request_line}: {status}: {detail}")]
pub struct ErrorAnswer {
    pub(crate) request_line: String,
    /// Its HTTP status.
    pub status: reqwest::StatusCode,
    /// The server's reason.
    pub detail: String,
}

/// Sends a request and decodes the JSON answer. Returns [`ClusterError::Unreachable`] if the
/// server does not answer, and [`ErrorAnswer`] if it answers with an error.
pub async fn fetch_json<T: DeserializeOwned>(request: reqwest::RequestBuilder) -> Result<T> {
    let (client, request) = request.build_split();
    let request = request?;
    let again = request.try_clone();
    let answer = match (execute(&client, request).await, again) {
        // One lost packet of DNS takes longer than an attempt has.
        (Err(failure), Some(again)) if failure.is_connect_timeout => execute(&client, again).await,
        (answer, _) => answer,
    };
    answer.map_err(|failure| failure.error)
}

struct FailedRequest {
    error: anyhow::Error,
    /// Whether the request had no effect, and another node may do better.
    may_repeat: bool,
    is_connect_timeout: bool,
}

async fn execute<T: DeserializeOwned>(
    client: &reqwest::Client,
    request: reqwest::Request,
) -> Result<T, FailedRequest> {
    let request_line = format!("{} {}", request.method(), request.url());
    let is_read = request.method().is_safe();
    let unreachable = |error: reqwest::Error| {
        let may_repeat = is_read || error.is_connect();
        let advice = match may_repeat {
            true => "is the cluster running? (`cargo ops status`)",
            false => "the request may have been carried out: check that before you repeat it",
        };
        let why = format!("{request_line}: {}; {advice}", root_cause(&error));
        let is_connect_timeout = error.is_connect() && error.is_timeout();
        FailedRequest {
            error: ClusterError::Unreachable(why).into(),
            may_repeat,
            is_connect_timeout,
        }
    };
    let response = client.execute(request).await.map_err(unreachable)?;
    let status = response.status();
    let body = response.bytes().await.map_err(unreachable)?;
    if !status.is_success() {
        let error = ErrorAnswer { request_line, status, detail: error_detail(&body) }.into();
        let may_repeat = is_read && status.is_server_error();
        return Err(FailedRequest { error, may_repeat, is_connect_timeout: false });
    }
    serde_json::from_slice(&body).map_err(|error| FailedRequest {
        error: anyhow!("{request_line}: unexpected answer: {error}"),
        may_repeat: false,
        is_connect_timeout: false,
    })
}

/// Extracts the message of an error answer.
pub(crate) fn error_detail(body: &[u8]) -> String {
    serde_json::from_slice::<Problem>(body).map_or_else(
        |_| String::from_utf8_lossy(body).chars().take(300).collect::<String>(),
        |problem| problem.detail,
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::Method;
    use reqwest::dns::{Addrs, Name, Resolve, Resolving};
    use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
    use tokio::net::{TcpListener, TcpSocket};

    /// Starts a node that answers every request with a status, or closes the connection.
    async fn start_node(status: Option<u16>) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                let (reader, mut writer) = stream.split();
                let mut lines = BufReader::new(reader).lines();
                while lines.next_line().await.ok().flatten().is_some_and(|it| !it.is_empty()) {}
                if let Some(status) = status {
                    let rest = "connection: close\r\ncontent-length: 4\r\n\r\nnull";
                    let answer = format!("HTTP/1.1 {status} X\r\n{rest}");
                    let _ = writer.write_all(answer.as_bytes()).await;
                }
            }
        });
        url
    }

    /// Sends a request to a region whose second node works.
    async fn succeeds(method: Method, first: &str, chosen: usize) -> bool {
        let access = AdminAccess {
            region: RegionName::new("east").unwrap(),
            url: first.to_owned(),
            token: "token".to_owned(),
            other_urls: vec![start_node(Some(200)).await],
            chosen: Arc::new(AtomicUsize::new(chosen)),
        };
        let http = common::http_client::builder().no_proxy().timeout(TIMEOUT).build().unwrap();
        access.fetch_json::<()>(http.request(method, format!("{first}/v1/x"))).await.is_ok()
    }

    /// Never answers its first query.
    struct LossyResolver(AtomicUsize);

    impl Resolve for LossyResolver {
        fn resolve(&self, _: Name) -> Resolving {
            if self.0.fetch_add(1, Ordering::Relaxed) == 0 {
                return Box::pin(std::future::pending());
            }
            let found: Addrs = Box::new(std::iter::once(([127, 0, 0, 1], 0).into()));
            Box::pin(async { Ok(found) })
        }
    }

    #[tokio::test]
    async fn a_lost_packet_of_dns_fails_no_request() {
        let url = start_node(Some(200)).await.replace("127.0.0.1", "east.example");
        let http = common::http_client::builder().no_proxy();
        let http = http.dns_resolver(Arc::new(LossyResolver(AtomicUsize::new(0))));
        let http = http.connect_timeout(Duration::from_secs(1)).build().unwrap();
        fetch_json::<()>(http.post(url).json(&1)).await.unwrap();
    }

    #[tokio::test]
    async fn a_read_is_repeated_at_another_node_but_no_write_that_was_sent() {
        for status in [None, Some(503)] {
            let failing = start_node(status).await;
            assert!(succeeds(Method::GET, &failing, 0).await, "{status:?}");
            assert!(!succeeds(Method::POST, &failing, 0).await, "{status:?}");
        }
        assert!(!succeeds(Method::GET, &start_node(Some(404)).await, 0).await);
    }

    #[tokio::test]
    async fn a_write_avoids_a_stopped_frozen_or_unready_node() {
        let socket = TcpSocket::new_v4().unwrap();
        socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
        let url = format!("http://{}", socket.local_addr().unwrap());
        assert!(succeeds(Method::POST, &url, 0).await);
        let _frozen = socket.listen(8).unwrap();
        assert!(succeeds(Method::POST, &url, NO_NODE).await);
        assert!(succeeds(Method::POST, &start_node(Some(503)).await, NO_NODE).await);
    }
}
