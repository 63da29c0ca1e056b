//! HTTP client for operators: sends a request to any arbiter and follows redirects to the leader.
//!
//! A command keeps its idempotency key over all attempts, so that a repeated command has one
//! effect. Private keys never appear in errors or output.

use crate::certificates::CertificateFiles;
use crate::{ArbiterAccess, ClusterError, ClusterFile, client};
use anyhow::{Context as _, Result, anyhow, bail};
use arbiter_api::CommandReply;
use common::errors::root_cause;
use region_api::seat_map::SeatMapSummary;
use region_api::wire::SeatMove;
use region_api::{ConcertName, SeatMap, SeatMapId};
use reqwest::{Method, StatusCode, header};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::path::Path;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Time until an answer begins, and longest pause within it. A linearizable read waits for a round
/// trip to the majority. The whole answer has no limit, because a backup grows with the concerts.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// Time limit for a connection. A frozen machine neither accepts nor refuses connections.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Time for which a command is repeated while there is no leader. An election takes one or two
/// seconds.
const PATIENCE: Duration = Duration::from_secs(12);
/// Pause between two attempts at all arbiters.
const PAUSE: Duration = Duration::from_millis(200);
/// Redirects to follow in one attempt: to the leader, and to its successor.
const HOPS_MAX: usize = 3;

/// Client for all arbiters of one cluster.
#[derive(Debug, Clone)]
pub struct ArbiterClient {
    http: reqwest::Client,
    members: Vec<(u64, String)>,
    /// With a token: the address for tokens of each arbiter, by its address for certificates.
    token_urls: BTreeMap<String, String>,
    patience: Duration,
}

/// Result of one attempt.
enum AttemptResult<T> {
    Answered(T),
    /// This arbiter cannot answer, or not at the moment. Contains the reason.
    NotNow(String),
}

impl ArbiterClient {
    /// Creates a client for the arbiters of a running cluster.
    pub fn of(cluster: &ClusterFile) -> Result<Self> {
        if cluster.arbiters.is_empty() && cluster.is_local() {
            let why = "this cluster has no arbiters: its region is standalone and holds its whole \
                       quota. To start a cluster with arbiters, run `cargo ops down --wipe`, then \
                       `cargo ops up`";
            return Err(ClusterError::Missing(why.to_owned()).into());
        }
        if cluster.arbiters.is_empty() {
            return Err(ClusterError::missing_key("`arbiters`").into());
        }
        if let Some(files) = &cluster.operator_certificate {
            return Self::new(files, &cluster.arbiters);
        }
        let files = cluster.arbiter_token_file.as_ref().zip(cluster.arbiter_ca_file.as_ref());
        let (token_file, ca_file) = files.ok_or_else(|| {
            let keys = "`operator_certificate`, or `people_token_file` and `arbiter_ca_file`";
            ClusterError::missing_key(keys)
        })?;
        Self::with_token(token_file, ca_file, &cluster.arbiters)
    }

    /// Creates a client for the operators' ports, which has the role of a token.
    fn with_token(token_file: &Path, ca_file: &Path, members: &[ArbiterAccess]) -> Result<Self> {
        let bearer = format!("Bearer {}", crate::read_secret(token_file)?);
        let mut bearer = header::HeaderValue::try_from(bearer)
            .with_context(|| format!("{} does not contain one token", token_file.display()))?;
        bearer.set_sensitive(true);
        let http = CertificateFiles::client_trusting(ca_file)?
            .default_headers([(header::AUTHORIZATION, bearer)].into_iter().collect())
            .read_timeout(ANSWER_TIMEOUT)
            .connect_timeout(CONNECT_TIMEOUT)
            .build()?;

        let urls = members.iter().map(|it| (it.peer_url.clone(), it.operator_url.clone()));
        let members = members.iter().map(|it| (it.id, it.operator_url.clone())).collect();
        Ok(Self { http, members, token_urls: urls.collect(), patience: PATIENCE })
    }

    /// Creates a client for these arbiters, which authenticates with this certificate.
    pub fn new(files: &CertificateFiles, members: &[ArbiterAccess]) -> Result<Self> {
        let http = files
            .client()?
            .read_timeout(ANSWER_TIMEOUT)
            .connect_timeout(CONNECT_TIMEOUT)
            .build()?;
        let members = members.iter().map(|member| (member.id, member.peer_url.clone())).collect();
        Ok(Self { http, members, token_urls: BTreeMap::new(), patience: PATIENCE })
    }

    /// Replaces the time for which a command is repeated.
    pub fn with_patience(mut self, patience: Duration) -> Self {
        self.patience = patience;
        self
    }

    /// Sends `GET`, answered by the leader.
    pub async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T> {
        self.call(&Method::GET, path, None::<&()>).await
    }

    /// Sends `PUT` with a JSON body.
    pub async fn put<T: DeserializeOwned>(&self, path: &str, body: &impl Serialize) -> Result<T> {
        self.call(&Method::PUT, path, Some(body)).await
    }

    /// Sends `POST` with a JSON body.
    pub async fn post<T: DeserializeOwned>(&self, path: &str, body: &impl Serialize) -> Result<T> {
        self.call(&Method::POST, path, Some(body)).await
    }

    /// Sends `POST` once to each arbiter, and ignores the results.
    pub async fn post_to_all(&self, path: &str, body: &impl Serialize) {
        let mut requests = tokio::task::JoinSet::new();
        for (_, address) in &self.members {
            let request = self.http.post(format!("{address}{path}")).json(body);
            requests.spawn(request.timeout(CONNECT_TIMEOUT).send());
        }
        requests.join_all().await;
    }

    /// Sends `DELETE`.
    pub async fn delete<T: DeserializeOwned>(&self, path: &str) -> Result<T> {
        self.call(&Method::DELETE, path, None::<&()>).await
    }

    /// Sends `GET` to one arbiter only, without following redirects. `path` must allow a stale
    /// read, unless that arbiter leads.
    pub async fn get_from<T: DeserializeOwned>(&self, address: &str, path: &str) -> Result<T> {
        let address = self.token_urls.get(address).map_or(address, String::as_str);
        client::fetch_json(self.http.get(format!("{address}{path}"))).await
    }

    /// Downloads a file, such as a backup.
    pub async fn download(&self, path: &str) -> Result<Vec<u8>> {
        let response = self.send(&Method::GET, path, None).await?;
        Ok(response.bytes().await.context("the connection ended during the answer")?.to_vec())
    }

    /// Stores a seat map. Storing it again is harmless.
    pub async fn put_seat_map(&self, map: &SeatMap) -> Result<SeatMapSummary> {
        let path = format!("/v1/seat-maps/{}", map.id());
        self.call_with_json(&Method::PUT, &path, Some(map.json().as_bytes())).await
    }

    /// Reads a stored seat map.
    pub async fn seat_map(&self, id: SeatMapId) -> Result<SeatMap> {
        let json = self.download(&format!("/v1/seat-maps/{id}")).await?;
        SeatMap::with_id(id, &json).context("the arbiters sent a damaged seat map")
    }

    /// Moves unallocated seats to a tier, or takes them out of sale.
    pub async fn move_seats(
        &self,
        concert: &ConcertName,
        moved: &SeatMove,
    ) -> Result<CommandReply> {
        self.post(&format!("/v1/concerts/{concert}/seat-moves"), moved).await
    }

    async fn call<T: DeserializeOwned>(
        &self,
        method: &Method,
        path: &str,
        body: Option<&impl Serialize>,
    ) -> Result<T> {
        let body = body.map(serde_json::to_vec).transpose()?;
        self.call_with_json(method, path, body.as_deref()).await
    }

    async fn call_with_json<T: DeserializeOwned>(
        &self,
        method: &Method,
        path: &str,
        body: Option<&[u8]>,
    ) -> Result<T> {
        let response = self.send(method, path, body).await?;
        let request_line = format!("{method} {}", response.url());
        let bytes = response
            .bytes()
            .await
            .with_context(|| format!("{request_line}: the connection ended during the answer"))?;
        serde_json::from_slice(&bytes)
            .map_err(|error| anyhow!("{request_line}: unexpected answer: {error}"))
    }

    /// Returns the first successful answer of any arbiter.
    async fn send(
        &self,
        method: &Method,
        path: &str,
        body: Option<&[u8]>,
    ) -> Result<reqwest::Response> {
        let (begun, command) = (Instant::now(), Uuid::new_v4());
        loop {
            let mut reasons = Vec::new();
            for (id, address) in &self.members {
                match self.ask_arbiter(method, format!("{address}{path}"), body, command).await? {
                    AttemptResult::Answered(answer) => return Ok(answer),
                    AttemptResult::NotNow(why) => reasons.push(format!("arbiter {id}: {why}")),
                }
            }
            if begun.elapsed() > self.patience {
                let why = format!(
                    "no arbiter can answer at the moment ({}). Regions continue to sell the \
                     tickets that they hold. `cargo ops arbiter status` shows the arbiters",
                    reasons.join("; ")
                );
                return Err(ClusterError::Unreachable(why).into());
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    /// Sends the request to one arbiter and follows its redirects. An error is final: another
    /// arbiter would refuse as well.
    async fn ask_arbiter(
        &self,
        method: &Method,
        mut url: String,
        body: Option<&[u8]>,
        command: Uuid,
    ) -> Result<AttemptResult<reqwest::Response>> {
        for _ in 0..HOPS_MAX {
            let mut request = self.http.request(method.clone(), &url);
            if *method != Method::GET {
                request = request.header("idempotency-key", command.to_string());
            }
            if let Some(body) = body {
                request =
                    request.header(header::CONTENT_TYPE, "application/json").body(body.to_vec());
            }
            let response = match request.send().await {
                Ok(response) => response,
                Err(error) => return Ok(AttemptResult::NotNow(root_cause(&error))),
            };
            let may_repeat = response.headers().contains_key(header::RETRY_AFTER);
            match response.status() {
                status if status.is_success() => return Ok(AttemptResult::Answered(response)),
                StatusCode::TEMPORARY_REDIRECT => match response.headers().get(header::LOCATION) {
                    Some(there) => url = response.url().join(there.to_str()?)?.to_string(),
                    None => bail!("{method} {url}: redirect without a location"),
                },
                status
                    if status == StatusCode::SERVICE_UNAVAILABLE
                        || status == StatusCode::CONFLICT && may_repeat =>
                {
                    return Ok(AttemptResult::NotNow(client::error_detail(
                        &response.bytes().await.unwrap_or_default(),
                    )));
                }
                status => {
                    let detail = client::error_detail(&response.bytes().await.unwrap_or_default());
                    let request_line = format!("{method} {url}");
                    return Err(client::ErrorAnswer { request_line, status, detail }.into());
                }
            }
        }
        Ok(AttemptResult::NotNow("too many redirects: an election is under way".to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::certificates::CertificateAuthority;
    use serde_json::Value;

    #[tokio::test]
    async fn without_reachable_arbiters_the_error_says_so_and_names_each() {
        let folder = tempfile::tempdir().unwrap();
        let authority = CertificateAuthority::ensure(folder.path()).unwrap();
        let role = "boxoffice://operator/test".parse().unwrap();
        let files = authority.ensure_issued("operator", &role, &[]).unwrap();
        let address = local::servers::own_address();
        let member = |id| {
            let url = format!("https://{address}:{}", local::servers::free_port(address).unwrap());
            ArbiterAccess {
                id,
                peer_url: url.clone(),
                operator_url: url,
                data_dir: folder.path().to_owned(),
            }
        };
        let arbiters = ArbiterClient::new(&files, &[member(1), member(2)])
            .unwrap()
            .with_patience(Duration::ZERO);
        let error = arbiters.get::<Value>("/v1/regions").await.unwrap_err();
        assert!(matches!(error.downcast_ref(), Some(ClusterError::Unreachable(_))));
        let text = error.to_string();
        assert!(
            text.contains("arbiter 1: ")
                && text.contains("arbiter 2: ")
                && text.contains("refused"),
            "{text}"
        );
    }
}
