//! HTTP client for operators' requests to regions and edges. Errors name the server and whether it
//! was reachable.

use crate::{ClusterError, ClusterFile, RegionAccess};
use anyhow::{Result, anyhow};
use common::errors::root_cause;
use common::server::install_crypto_provider;
use common::tls::read_certificates;
use region_api::{Problem, RegionName};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

/// Time limit for an answer to an operator.
const TIMEOUT: Duration = Duration::from_secs(10);

/// Creates a client for operators' requests.
pub fn http() -> Result<reqwest::Client> {
    http_trusting([])
}

/// Like [`http`], but also trusts the authorities in these files.
pub fn http_trusting<'a>(
    ca_files: impl IntoIterator<Item = &'a PathBuf>,
) -> Result<reqwest::Client> {
    install_crypto_provider();
    let mut authorities = Vec::new();
    for file in ca_files {
        for certificate in read_certificates("admin_ca_file", file)? {
            authorities.push(reqwest::Certificate::from_der(&certificate)?);
        }
    }
    Ok(reqwest::Client::builder()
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
    /// Region name.
    pub region: RegionName,
    /// Base URL without a trailing slash.
    pub url: String,
    /// The operator's bearer token.
    pub token: String,
}

impl AdminAccess {
    /// Reads the credential of a region.
    pub fn of(region: &RegionAccess) -> Result<Self> {
        let token = crate::read_secret(&region.operator_token_file)?;
        Ok(Self { region: region.region.clone(), url: region.admin.clone(), token })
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
        fetch_json(self.request(reqwest::Method::GET, path)).await
    }

    /// Sends `PUT` with a JSON body.
    pub async fn put<T: DeserializeOwned>(&self, path: &str, body: &impl Serialize) -> Result<T> {
        fetch_json(self.request(reqwest::Method::PUT, path).json(body)).await
    }

    /// Sends `POST` with a JSON body.
    pub async fn post<T: DeserializeOwned>(&self, path: &str, body: &impl Serialize) -> Result<T> {
        fetch_json(self.request(reqwest::Method::POST, path).json(body)).await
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
    request_line: String,
    /// Its HTTP status.
    pub status: reqwest::StatusCode,
    detail: String,
}

/// Sends a request and decodes the JSON answer. Returns [`ClusterError::Unreachable`] if the
/// server does not answer, and [`ErrorAnswer`] if it answers with an error.
pub async fn fetch_json<T: DeserializeOwned>(request: reqwest::RequestBuilder) -> Result<T> {
    let (client, request) = request.build_split();
    let request = request?;
    let request_line = format!("{} {}", request.method(), request.url());
    let unreachable = |error: reqwest::Error| {
        anyhow!(ClusterError::Unreachable(format!(
            "{request_line}: {}; is the cluster running? (`cargo ops status`)",
            root_cause(&error)
        )))
    };
    let response = client.execute(request).await.map_err(unreachable)?;
    let status = response.status();
    let body = response.bytes().await.map_err(unreachable)?;
    if !status.is_success() {
        return Err(ErrorAnswer { request_line, status, detail: error_detail(&body) }.into());
    }
    serde_json::from_slice(&body)
        .map_err(|error| anyhow!("{request_line}: unexpected answer: {error}"))
}

/// Extracts the message of an error answer.
pub(crate) fn error_detail(body: &[u8]) -> String {
    serde_json::from_slice::<Problem>(body).map_or_else(
        |_| String::from_utf8_lossy(body).chars().take(300).collect::<String>(),
        |problem| problem.detail,
    )
}
