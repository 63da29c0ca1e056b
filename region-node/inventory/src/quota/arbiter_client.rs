//! HTTPS client for the arbiters. Authenticates with this region's certificate and finds the
//! leader.
//!
//! An arbiter that is not the leader redirects with `307`; one that fails is skipped. Changed
//! certificate files are loaded without a restart, and invalid ones are ignored. Accepts only
//! servers whose certificate the configured authority signed, and limits the size of responses.

use arbiter_api::calls::RelayedCall;
use arbiter_api::free_seats::FreeSeats;
use arbiter_api::limits::{CALLS_WAIT_MS, REGION_BODY_MAX_BYTES, VITALS_WAIT_MS};
use arbiter_api::team::{OfficeChanges, OfficeDigests};
use arbiter_api::vitals::{VitalsBody, VitalsReply};
use arbiter_api::{RegisterReply, SyncBody, SyncReply};
use axum::body::{Body, to_bytes};
use bytes::Bytes;
use common::config::ConfigError;
use common::errors::error_chain;
use common::secrets::read_secret;
use http::header::{CONTENT_TYPE, LOCATION};
use http::{Method, StatusCode};
use quota_protocol::wire::RegisterRequest;
use region_api::{ConcertName, RegionName, SeatMapId};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use url::Url;

use super::limits;

/// Why an exchange failed.
#[derive(Debug, thiserror::Error)]
pub enum ArbiterClientError {
    /// A certificate file is invalid.
    #[error(transparent)]
    File(#[from] ConfigError),
    /// No arbiter answered. Contains the last error.
    #[error("no arbiter is available: {0}")]
    Unavailable(String),
    /// An arbiter refused the request. The others would too.
    #[error("the arbiter at {url} answered {status}: {detail}")]
    Refused {
        url: Url,
        /// The HTTP status.
        status: StatusCode,
        /// The response body.
        detail: String,
    },
}

/// Contents of the certificate files.
#[derive(Clone, PartialEq, Eq)]
struct CertificateFiles {
    ca: Vec<u8>,
    /// Certificate and key of this region, concatenated.
    identity: Vec<u8>,
}

/// Sends one request at a time. Each task that talks to the arbiters owns one.
#[derive(Clone)]
pub struct ArbiterClient {
    config: ArbiterClientConfig,
    region: RegionName,
    files: CertificateFiles,
    client: reqwest::Client,
    checked_at: Instant,
    /// The arbiter that answered last.
    leader: Option<Url>,
}

impl ArbiterClient {
    /// Reads the certificates; connects at the first request.
    pub fn open(
        config: ArbiterClientConfig,
        region: RegionName,
    ) -> Result<Self, ArbiterClientError> {
        let files = CertificateFiles::read(&config)?;
        let client = build_client(&config, &files)?;
        Ok(Self { config, region, files, client, checked_at: Instant::now(), leader: None })
    }

    /// The arbiter that answered last.
    pub(super) fn leader(&self) -> Option<&Url> {
        self.leader.as_ref()
    }

    /// Loads changed certificate files. Checks them at most every few seconds.
    pub fn refresh(&mut self) {
        if self.checked_at.elapsed() < limits::CERTIFICATE_CHECK_INTERVAL {
            return;
        }
        self.checked_at = Instant::now();
        let reloaded = CertificateFiles::read(&self.config).and_then(|files| {
            let changed = files != self.files;
            let client = changed.then(|| build_client(&self.config, &files)).transpose()?;
            Ok(client.map(|client| (files, client)))
        });
        match reloaded {
            Ok(None) => {}
            Ok(Some((files, client))) => {
                (self.files, self.client) = (files, client);
                tracing::info!("quota.certificates_reloaded");
            }
            Err(error) => {
                tracing::warn!(%error, "quota.certificates_invalid")
            }
        }
    }

    /// Checks that this arbiter answers, and that each side trusts the other's certificate.
    pub async fn check_connection(&self, arbiter: &Url) -> Result<(), reqwest::Error> {
        self.health_request(arbiter).send().await?.error_for_status().map(drop)
    }

    /// A request for an arbiter's health, whose answer has that arbiter's time.
    pub fn health_request(&self, arbiter: &Url) -> reqwest::RequestBuilder {
        let mut url = arbiter.clone();
        url.set_path("/healthz");
        self.client.get(url)
    }

    /// Sends a report.
    pub(super) async fn sync(&mut self, body: &SyncBody) -> Result<SyncReply, ArbiterClientError> {
        self.post("sync", body, Duration::from_millis(body.wait_ms) + limits::RESPONSE_TIMEOUT)
            .await
    }

    /// Sends a node's vitals.
    pub async fn send_vitals(
        &mut self,
        body: &VitalsBody,
    ) -> Result<VitalsReply, ArbiterClientError> {
        self.post("vitals", body, Duration::from_millis(VITALS_WAIT_MS) + limits::RESPONSE_TIMEOUT)
            .await
    }

    /// Waits until the team or the shop's settings differ from those with these digests.
    pub async fn wait_for_office_changes(
        &mut self,
        known: &OfficeDigests,
    ) -> Result<OfficeChanges, ArbiterClientError> {
        let wait = Duration::from_millis(arbiter_api::limits::OFFICE_WAIT_MS);
        self.post("office", known, wait + limits::RESPONSE_TIMEOUT).await
    }

    /// Waits for calls of the console.
    pub async fn wait_for_calls(&mut self) -> Result<Vec<RelayedCall>, ArbiterClientError> {
        let path = format!("/v1/regions/{}/calls", self.region);
        let timeout = Duration::from_millis(CALLS_WAIT_MS) + limits::RESPONSE_TIMEOUT;
        let request = ArbiterRequest { method: Method::POST, path, body: Bytes::new(), timeout };
        self.send(&request, |body| serde_json::from_slice(&body)).await
    }

    /// Fetches the file of a call.
    pub async fn fetch_upload(&mut self, call: u64) -> Result<Bytes, ArbiterClientError> {
        let path = format!("/v1/regions/{}/calls/{call}", self.region);
        let (body, timeout) = (Bytes::new(), limits::CALL_BODY_TIMEOUT);
        self.send(&ArbiterRequest { method: Method::GET, path, body, timeout }, Ok).await
    }

    /// Sends the answer to a call.
    pub async fn answer_call(
        &mut self,
        call: u64,
        status: StatusCode,
        body: Bytes,
    ) -> Result<(), ArbiterClientError> {
        let path = format!("/v1/regions/{}/calls/{call}/{}", self.region, status.as_u16());
        let timeout = limits::CALL_BODY_TIMEOUT;
        self.send(&ArbiterRequest { method: Method::PUT, path, body, timeout }, Ok).await.map(drop)
    }

    /// Registers this database.
    pub(super) async fn register(
        &mut self,
        body: &RegisterRequest,
    ) -> Result<RegisterReply, ArbiterClientError> {
        self.post("register", body, limits::RESPONSE_TIMEOUT).await
    }

    /// Fetches the exact JSON of a seat map.
    pub(super) async fn seat_map_json(
        &mut self,
        id: SeatMapId,
    ) -> Result<Bytes, ArbiterClientError> {
        let (path, timeout) = (format!("/v1/seat-maps/{id}"), limits::SEAT_MAP_TIMEOUT);
        self.send(&ArbiterRequest { method: Method::GET, path, body: Bytes::new(), timeout }, Ok)
            .await
    }

    /// Fetches the free seats of a concert with seat choice, in all regions.
    pub async fn free_seats(
        &mut self,
        concert: &ConcertName,
    ) -> Result<FreeSeats, ArbiterClientError> {
        let path = format!("/v1/regions/{}/free-seats/{concert}", self.region);
        let (body, timeout) = (Bytes::new(), limits::FREE_SEATS_TIMEOUT);
        let request = ArbiterRequest { method: Method::GET, path, body, timeout };
        self.send(&request, |body| serde_json::from_slice(&body)).await
    }

    async fn post<T: DeserializeOwned>(
        &mut self,
        endpoint: &str,
        body: &impl Serialize,
        timeout: Duration,
    ) -> Result<T, ArbiterClientError> {
        let path = format!("/v1/regions/{}/{endpoint}", self.region);
        let body = Bytes::from(
            serde_json::to_vec(body)
                .map_err(|error| ArbiterClientError::Unavailable(error.to_string()))?,
        );
        let request = ArbiterRequest { method: Method::POST, path, body, timeout };
        self.send(&request, |body| serde_json::from_slice(&body)).await
    }

    async fn send<T>(
        &mut self,
        request: &ArbiterRequest,
        read: fn(Bytes) -> serde_json::Result<T>,
    ) -> Result<T, ArbiterClientError> {
        let others = self.config.urls.iter().filter(|url| Some(*url) != self.leader.as_ref());
        let mut last_error = "no arbiter is configured".to_owned();
        for base in self.leader.iter().chain(others).cloned().collect::<Vec<_>>() {
            match self.send_to(base, request, read).await {
                Ok((leader, body)) => {
                    self.leader = Some(leader);
                    return Ok(body);
                }
                Err(RequestFailure::Final(error)) => return Err(error),
                Err(RequestFailure::TryNext(reason)) => last_error = reason,
            }
        }
        self.leader = None;
        Err(ArbiterClientError::Unavailable(last_error))
    }

    /// Sends a request to one arbiter and follows its redirects to the leader.
    async fn send_to<T>(
        &self,
        base: Url,
        ArbiterRequest { method, path, body: request_body, timeout }: &ArbiterRequest,
        read: fn(Bytes) -> serde_json::Result<T>,
    ) -> Result<(Url, T), RequestFailure> {
        let mut base = base;
        for _ in 0..limits::REDIRECTS_MAX {
            let try_next = |problem: String| RequestFailure::TryNext(format!("{base}: {problem}"));
            let url = base.join(path).map_err(|error| try_next(error.to_string()))?;
            let request = self
                .client
                .request(method.clone(), url.clone())
                .header(CONTENT_TYPE, "application/json")
                .timeout(*timeout);
            let response = request
                .body(request_body.clone())
                .send()
                .await
                .map_err(|error| try_next(error_chain(&error)))?;
            let status = response.status();
            if status == StatusCode::TEMPORARY_REDIRECT || status == StatusCode::PERMANENT_REDIRECT
            {
                let location =
                    response.headers().get(LOCATION).and_then(|location| location.to_str().ok());
                let location = location
                    .and_then(|location| url.join(location).ok())
                    .filter(|location| location.scheme() == "https");
                base = location
                    .ok_or_else(|| try_next(format!("{status} without a valid https location")))?;
                base.set_path("/");
                base.set_query(None);
                continue;
            }
            let body = Body::new(reqwest::Body::from(response));
            let body = to_bytes(body, REGION_BODY_MAX_BYTES).await;
            let body = body.map_err(|error| try_next(error_chain(&error)))?;
            if status.is_success() {
                let body =
                    read(body).map_err(|error| try_next(format!("invalid response: {error}")))?;
                return Ok((base, body));
            }
            let detail = String::from_utf8_lossy(&body).chars().take(500).collect();
            if status.is_client_error() && status != StatusCode::TOO_MANY_REQUESTS {
                return Err(RequestFailure::Final(ArbiterClientError::Refused {
                    url: base,
                    status,
                    detail,
                }));
            }
            return Err(RequestFailure::TryNext(format!("{base}: {status}: {detail}")));
        }
        Err(RequestFailure::TryNext(format!("{base}: too many redirects")))
    }
}

struct ArbiterRequest {
    method: Method,
    path: String,
    body: Bytes,
    timeout: Duration,
}

enum RequestFailure {
    TryNext(String),
    Final(ArbiterClientError),
}

impl CertificateFiles {
    fn read(config: &ArbiterClientConfig) -> Result<Self, ArbiterClientError> {
        let read = |key, path: &Path| {
            std::fs::read(path).map_err(|error| ConfigError::in_file(key, path, error))
        };
        let mut identity = read("arbiter.certificate_file", &config.certificate_file)?;
        identity.push(b'\n');
        identity.extend(read_secret("arbiter.key_file", &config.key_file)?.reveal().as_bytes());
        Ok(Self { ca: read("arbiter.ca_file", &config.ca_file)?, identity })
    }
}

fn build_client(
    config: &ArbiterClientConfig,
    files: &CertificateFiles,
) -> Result<reqwest::Client, ArbiterClientError> {
    let invalid = |key, path| {
        move |error: reqwest::Error| ConfigError::in_file(key, path, error_chain(&error))
    };
    let invalid_ca = invalid("arbiter.ca_file", &config.ca_file);
    let invalid_identity = invalid("arbiter.certificate_file", &config.certificate_file);
    let ca = reqwest::Certificate::from_pem_bundle(&files.ca).map_err(invalid_ca)?;
    if ca.is_empty() {
        return Err(ConfigError::in_file(
            "arbiter.ca_file",
            &config.ca_file,
            "contains no certificate",
        )
        .into());
    }
    let client = common::http_client::builder()
        .tls_certs_only(ca)
        .identity(reqwest::Identity::from_pem(&files.identity).map_err(&invalid_identity)?)
        .https_only(true)
        .connect_timeout(limits::CONNECT_TIMEOUT)
        .tcp_nodelay(true)
        .no_proxy();
    Ok(client.build().map_err(invalid_identity)?)
}

/// `[arbiter]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ArbiterClientConfig {
    /// Addresses of the arbiters' peer interface, in any order.
    pub urls: Vec<Url>,
    /// File with the certificate of the authority that signs the arbiters' certificates.
    pub ca_file: PathBuf,
    /// File with this region's certificate.
    pub certificate_file: PathBuf,
    /// File with the certificate's key.
    pub key_file: PathBuf,
    /// How long the region may make holds without contact to the arbiters; without a limit if
    /// absent. A limit bounds what a database can sell that was replaced but not fenced.
    pub autonomy_ms: Option<u64>,
}
