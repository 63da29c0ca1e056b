//! The cluster as buyers, door staff and operators reach it. Regions are named by their index.

use crate::breach::{Checked, Rule, WAIT_MAX, eventually};
use futures::future::try_join_all;
use harness::cluster::arbiter_client::ArbiterClient;
use harness::cluster::{ClusterFile, read_secret};
use harness::mail_server::MailServer;
use harness::{TestCluster, program};
use reqwest::header::HeaderMap;
use serde_json::{Value, json};
use std::fmt;
use std::path::PathBuf;
use std::process::Stdio;

pub(crate) const REGIONS: [&str; 3] = ["east", "west", "south"];

pub(crate) fn region_index(name: &Value) -> usize {
    REGIONS.iter().position(|region| name == region).unwrap()
}

/// The text of a field that an answer must have.
pub(crate) fn text(field: &Value) -> String {
    field.as_str().unwrap().to_owned()
}

/// Clients that all walks share.
pub(crate) struct ClusterClients {
    pub(crate) http: reqwest::Client,
    pub(crate) arbiters: ArbiterClient,
    pub(crate) mail: MailServer,
    /// By region.
    pub(crate) databases: Vec<tokio_postgres::Client>,
    file: ClusterFile,
    home: PathBuf,
}

/// A port of a server, and a bearer token for it.
#[derive(Debug, Clone)]
pub(crate) struct Caller {
    http: reqwest::Client,
    pub(crate) url: String,
    token: Option<String>,
}

pub(crate) struct Answer {
    request: String,
    pub(crate) status: u16,
    pub(crate) headers: HeaderMap,
    /// `Null` unless it is JSON.
    pub(crate) body: Value,
    pub(crate) text: String,
    /// Whether an earlier attempt may have had the effect already.
    pub(crate) is_repetition: bool,
}

impl ClusterClients {
    pub(crate) async fn new(servers: &TestCluster, mail: MailServer) -> Self {
        let databases = (0..REGIONS.len()).map(|region| servers.sql(region));
        Self {
            http: common::http_client::builder()
                .redirect(reqwest::redirect::Policy::default())
                .timeout(WAIT_MAX)
                .build()
                .unwrap(),
            arbiters: servers.operator().unwrap().with_patience(WAIT_MAX),
            mail,
            databases: try_join_all(databases).await.unwrap(),
            file: servers.cluster_file(),
            home: servers.write_cluster_file().unwrap().to_owned(),
        }
    }

    fn caller(&self, url: &str, token_file: Option<&PathBuf>) -> Caller {
        let token = token_file.map(|file| read_secret(file).unwrap());
        Caller { http: self.http.clone(), url: url.to_owned(), token }
    }

    pub(crate) fn visitor(&self, region: usize) -> Caller {
        self.caller(&self.file.regions[region].public, None)
    }

    pub(crate) async fn new_guest(&self, region: usize) -> Checked<Caller> {
        self.visitor(region).with_new_session().await
    }

    pub(crate) fn door(&self, region: usize) -> Caller {
        let region = &self.file.regions[region];
        self.caller(&region.public, Some(&region.door_token_file))
    }

    pub(crate) fn operator(&self, region: usize) -> Caller {
        let region = &self.file.regions[region];
        self.caller(&region.admin, Some(&region.operator_token_file))
    }

    pub(crate) fn sandbox(&self) -> Caller {
        let sandbox = self.file.sandbox.as_ref().unwrap();
        self.caller(&sandbox.url, Some(&sandbox.control_token_file))
    }

    /// Reads a path of the arbiters.
    pub(crate) async fn read(&self, path: &str) -> Checked<Value> {
        self.arbiters.get(path).await.map_err(|error| Rule::ANSWER.broken(error))
    }

    /// Sends a command such as `pause` to the arbiters.
    pub(crate) async fn command(&self, concert: &str, command: &str) -> Checked<Value> {
        let path = format!("/v1/concerts/{concert}/{command}");
        self.arbiters.post(&path, &json!({})).await.map_err(|error| Rule::ANSWER.broken(error))
    }

    /// Waits until every region shows this value of a concert's field to buyers.
    pub(crate) async fn wait_until_shown(&self, concert: &str, field: &str, is: Value) -> Checked {
        for region in 0..REGIONS.len() {
            let path = format!("/v1/concerts/{concert}");
            self.visitor(region).wait_for(&path, |shown| shown[field] == is).await?;
        }
        Ok(())
    }

    /// Runs a command of `ops`, which must succeed, and returns its output. Repeats it if it asks
    /// for that.
    pub(crate) async fn ops(&self, line: &str) -> Checked<String> {
        let mut command = tokio::process::Command::new(program("ops").unwrap());
        command.arg("--home").arg(&self.home).args(line.split(' '));
        command.current_dir(&self.home).stdin(Stdio::null());
        eventually(async || {
            let output = command.output().await.unwrap();
            let printed = String::from_utf8(output.stdout).unwrap();
            let said = format!("{printed}{}", String::from_utf8_lossy(&output.stderr));
            Rule::ANSWER.require(!said.contains("the books changed while"), &said)?;
            let ended =
                Rule::ANSWER.require(output.status.success(), format!("ops {line}: {said}"));
            Ok(ended.map(|()| printed))
        })
        .await?
    }
}

impl Caller {
    /// Begins a guest's session, or renews that of this caller.
    pub(crate) async fn with_new_session(&self) -> Checked<Self> {
        let session = self.ask("POST", "/v1/session", json!({})).await?;
        Ok(Self { token: Some(text(&session["session"])), ..self.clone() })
    }

    /// Sends a request; `Null` is an empty body. Repeats it after a `503` or a lost answer, as the
    /// manual asks of every client.
    pub(crate) async fn send(&self, method: &str, path: &str, body: Value) -> Checked<Answer> {
        let mut is_repetition = false;
        eventually(async || {
            let sent = self.send_once(method, path, &body).await;
            let answer = sent.map_err(|error| {
                is_repetition |= !error.is_connect();
                Rule::ANSWER.broken(error)
            })?;
            is_repetition |= answer.body["side_effects"] == "unknown";
            Rule::ANSWER.require(answer.status != 503, &answer)?;
            Ok(Answer { is_repetition, ..answer })
        })
        .await
    }

    async fn send_once(&self, method: &str, path: &str, body: &Value) -> reqwest::Result<Answer> {
        let mut request = self.http.request(method.parse().unwrap(), format!("{}{path}", self.url));
        if let Some(token) = &self.token {
            request = request.bearer_auth(token);
        }
        if !body.is_null() {
            request = request.json(body);
        }
        let response = request.send().await?;
        let (status, headers) = (response.status().as_u16(), response.headers().clone());
        let text = response.text().await?;
        Ok(Answer {
            request: format!("{method} {path}"),
            status,
            headers,
            body: serde_json::from_str(&text).unwrap_or_default(),
            text,
            is_repetition: false,
        })
    }

    /// Sends a request that must succeed, and returns the body of its answer.
    pub(crate) async fn ask(&self, method: &str, path: &str, body: Value) -> Checked<Value> {
        self.send(method, path, body).await?.success()
    }

    pub(crate) async fn get(&self, path: &str) -> Checked<Value> {
        self.ask("GET", path, Value::Null).await
    }

    /// Reads a path until its body fulfils a condition.
    pub(crate) async fn wait_for(&self, path: &str, is: impl Fn(&Value) -> bool) -> Checked<Value> {
        eventually(async || {
            let body = self.get(path).await?;
            Rule::ANSWER.require(is(&body), format_args!("{path} stays at {body}"))?;
            Ok(body)
        })
        .await
    }
}

impl Answer {
    pub(crate) fn success(self) -> Checked<Value> {
        Rule::ANSWER.require(self.status < 300, &self)?;
        Ok(self.body)
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} got {} {}", self.request, self.status, self.body)
    }
}
