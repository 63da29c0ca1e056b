//! Fetches a node's diagnosis, or finds out why there is none.

use crate::check::{CheckLine, NamedCheck};
use crate::clocks::ServerClock;
use crate::limits::{CONNECT_TIMEOUT, TRIAL_TIMEOUT};
use crate::node_checks::postgres_failure;
use crate::requests::{client_trusting, fetch, send, status_of};
use anyhow::Result;
use cluster::{PostgresAccess, RegionAccess, read_secret};
use common::tls::{client_config, read_authority};
use region_api::wire::NodeStatus;
use region_api::wire::diagnosis::{ClockDifference, NodeDiagnosis};
use region_api::wire::trials::{TrialReport, TrialRequest};
use reqwest::{Method, RequestBuilder};
use std::time::Instant;
use tokio_postgres::config::SslMode;
use tokio_postgres_rustls::MakeRustlsConnect;

/// The operators' port of one node.
pub(crate) struct OperatorsPort {
    http: reqwest::Client,
    url: String,
    token: String,
}

impl OperatorsPort {
    fn open(region: &RegionAccess, url: &str) -> Result<Self> {
        let http = client_trusting("admin_ca_file", region.admin_ca_file.as_deref())?;
        Ok(Self { http, url: url.to_owned(), token: read_secret(&region.operator_token_file)? })
    }

    pub(crate) fn request(&self, method: Method, path: &str) -> RequestBuilder {
        self.http.request(method, format!("{}{path}", self.url)).bearer_auth(&self.token)
    }
}

/// A node that has answered.
pub(crate) struct VisitedNode {
    /// Its region, and its number if the region has several.
    pub(crate) name: String,
    pub(crate) port: OperatorsPort,
    pub(crate) diagnosis: NodeDiagnosis,
    pub(crate) status: Result<NodeStatus>,
    clock: ClockDifference,
}

impl VisitedNode {
    pub(crate) async fn run_trial(&self, trial: TrialRequest) -> Result<TrialReport> {
        let request = self.port.request(Method::POST, "/v1/diagnosis/trials");
        fetch(request.timeout(TRIAL_TIMEOUT).json(&trial)).await
    }

    /// The clocks of the node and of its database.
    pub(crate) fn clocks(&self) -> Vec<ServerClock> {
        let mut clocks = vec![(self.name.clone(), self.clock)];
        if let Ok(database) = &self.diagnosis.postgres {
            let clock = ClockDifference {
                ahead_ms: self.clock.ahead_ms + database.ahead_ms,
                error_ms: self.clock.error_ms + database.error_ms,
            };
            clocks.push((format!("PostgreSQL of {}", self.name), clock));
        }
        clocks
    }
}

/// The error has the lines about a node without a diagnosis.
pub(crate) async fn visit(
    region: &RegionAccess,
    name: String,
    url: String,
) -> Result<VisitedNode, Vec<CheckLine>> {
    let check = NamedCheck("node", &name);
    let fix = "correct `operator_token_file` or `admin_ca_file` in cluster.json";
    let port = OperatorsPort::open(region, &url).map_err(|error| vec![check.failed(error, fix)])?;

    // The first request also keeps the handshake out of the measurement of the clock.
    match send(port.request(Method::GET, "/healthz")).await {
        Ok(health) => drop(health.bytes().await),
        Err(error) => {
            let line = check.unreachable(error, &format!("{url} in cluster.json"));
            return Err(vec![line, try_database(&name, &region.postgres).await]);
        }
    }

    let (asked_ms, begun) = (cluster::clock::now().ms(), Instant::now());
    let diagnosis = fetch::<NodeDiagnosis>(port.request(Method::GET, "/v1/diagnosis")).await;
    let diagnosis = diagnosis.map_err(|error| vec![explain_refusal(&name, error)])?;
    let round_trip_ms = (begun.elapsed().as_millis() as u64).saturating_sub(diagnosis.took_ms);
    let clock = ClockDifference::measure(asked_ms, round_trip_ms, diagnosis.received_at.ms());
    if diagnosis.region != region.region {
        let finding = format!("{url} is a node of {}", diagnosis.region);
        return Err(vec![check.failed(finding, "correct `admin` or `admins` in cluster.json")]);
    }

    let status = match diagnosis.postgres {
        Ok(_) => fetch(port.request(Method::GET, "/v1/status")).await,
        Err(_) => Err(anyhow::anyhow!("its database does not answer")),
    };
    Ok(VisitedNode { name, port, diagnosis, status, clock })
}

fn explain_refusal(name: &str, error: anyhow::Error) -> CheckLine {
    let fix = match status_of(&error) {
        Some(503) => return postgres_failure(name, &format!("the node is waiting: {error:#}")),
        Some(401 | 403 | 429) => {
            "`operator_token_file` in cluster.json must hold the token in the node's \
             admin.operator_token_file"
        }
        Some(404) => "name the operators' port in `admin` of cluster.json",
        _ => "read the node's log, and see that `admin` in cluster.json is its operators' port",
    };
    NamedCheck("node", name).failed(error, fix)
}

/// A node ends at its start if PostgreSQL refuses it. The profile may allow the same login.
async fn try_database(name: &str, access: &PostgresAccess) -> CheckLine {
    let check = NamedCheck("postgres", name);
    let fix = "if the node ends at its start, its last log line says why; the usual cause is a \
               wrong postgres.password_file, postgres.user or postgres.database";
    if access.hosts().is_empty() {
        return check.warning("unknown: the node is silent, and cluster.json has no login", fix);
    }
    let finding = match tokio::time::timeout(CONNECT_TIMEOUT, log_in(access)).await {
        Ok(Ok(())) => "accepts the login in cluster.json; the node's may differ".to_owned(),
        Ok(Err(error)) if is_wrong_login(&error) => {
            return postgres_failure(name, &format!("{error:#}"));
        }
        Ok(Err(error)) => format!("cannot be checked from this machine: {error:#}"),
        Err(_) => "does not answer this machine".to_owned(),
    };
    check.warning(finding, fix)
}

/// Other refusals may apply to this machine only.
fn is_wrong_login(error: &anyhow::Error) -> bool {
    use tokio_postgres::error::SqlState;
    let code = error.downcast_ref().and_then(tokio_postgres::Error::code);
    code == Some(&SqlState::INVALID_PASSWORD) || code == Some(&SqlState::INVALID_CATALOG_NAME)
}

async fn log_in(access: &PostgresAccess) -> Result<()> {
    let mut config = tokio_postgres::Config::new();
    for host in access.hosts() {
        config.host(host.as_str());
    }
    config.port(access.port).user(access.user.as_str()).dbname(access.database.as_str());
    config.password(read_secret(&access.password_file)?);
    match &access.ca_file {
        None => drop(config.connect(tokio_postgres::NoTls).await?),
        Some(file) => {
            let tls = MakeRustlsConnect::new(client_config(read_authority("ca_file", file)?));
            drop(config.ssl_mode(SslMode::Require).connect(tls).await?);
        }
    }
    Ok(())
}
