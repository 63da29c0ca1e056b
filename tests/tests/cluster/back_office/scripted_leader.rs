//! Stands in for the stopped arbiter, and sends the nodes calls that no page of the console makes.

use arbiter_api::calls::RelayedCall;
use arbiter_api::team::{OfficeChanges, OfficeDigests, TeamCopy, TeamMember};
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::routing::{post, put};
use axum::{Json, Router};
use common::http_server::{admin_connections, serve};
use common::tls::AdminTls;
use harness::TestCluster;
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::{Notify, oneshot};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

/// How long a node's request waits for something new.
const POLL: Duration = Duration::from_millis(200);

pub(super) struct ScriptedLeader {
    script: Arc<LeaderScript>,
    stop: CancellationToken,
    server: tokio::task::JoinHandle<()>,
}

#[derive(Default)]
struct LeaderScript {
    team: TeamCopy,
    /// With their regions.
    calls: Mutex<Vec<(String, RelayedCall)>>,
    call_added: Notify,
    answers: Mutex<BTreeMap<u64, oneshot::Sender<(u16, String)>>>,
}

impl ScriptedLeader {
    /// Listens at the address of the cluster's first arbiter, with its certificate.
    pub(super) async fn start(cluster: &TestCluster, team: TeamCopy) -> Self {
        let file = cluster.arbiters[0].config();
        let config: toml::Table = std::fs::read_to_string(file).unwrap().parse().unwrap();
        let path = |key: &str| file.parent().unwrap().join(config["tls"][key].as_str().unwrap());
        let (certificate_file, key_file) = (path("certificate_file"), path("key_file"));
        let tls = AdminTls::acceptor("tls", Some(&AdminTls::On { certificate_file, key_file }));
        let listener = TcpListener::bind(config["peer_listen"].as_str().unwrap()).await.unwrap();

        let script = Arc::new(LeaderScript { team, ..LeaderScript::default() });
        let routes = Router::new()
            .route("/v1/regions/{region}/office", post(give_team))
            .route("/v1/regions/{region}/calls", post(give_calls))
            .route("/v1/regions/{region}/calls/{id}/{status}", put(take_answer))
            .fallback(async || StatusCode::SERVICE_UNAVAILABLE)
            .with_state(script.clone());
        let (stop, service) = (CancellationToken::new(), move |_| routes.clone());
        let server = serve(listener, tls.unwrap(), service, admin_connections(), stop.clone());
        Self { script, stop, server: tokio::spawn(server) }
    }

    /// Status and text of a node's answer to a call without token and body.
    pub(super) async fn call(
        &self,
        region: &str,
        member: Option<&TeamMember>,
        (method, path): (&str, &str),
    ) -> (u16, String) {
        let (id, (sender, answer)) = (rand::random(), oneshot::channel());
        let call = RelayedCall {
            id,
            method: method.to_owned(),
            path: path.to_owned(),
            token: String::new(),
            member: member.cloned(),
            json: Some(String::new()),
        };
        self.script.answers.lock().insert(id, sender);
        self.script.calls.lock().push((region.to_owned(), call));
        self.script.call_added.notify_waiters();
        timeout(tests::raw_http::PATIENCE, answer).await.expect(path).unwrap()
    }

    pub(super) async fn stop(self) {
        self.stop.cancel();
        self.server.await.unwrap();
    }
}

async fn give_team(
    State(script): State<Arc<LeaderScript>>,
    Json(known): Json<OfficeDigests>,
) -> Json<OfficeChanges> {
    if known.team == script.team.digest {
        sleep(POLL).await;
        return Json(OfficeChanges::default());
    }
    Json(OfficeChanges { team: Some(script.team.clone()), shop: None })
}

async fn give_calls(
    State(script): State<Arc<LeaderScript>>,
    Path(region): Path<String>,
) -> Json<Vec<RelayedCall>> {
    let added = script.call_added.notified();
    if script.calls.lock().iter().all(|(to, _)| *to != region) {
        drop(timeout(POLL, added).await);
    }
    let mut calls = script.calls.lock();
    Json(calls.extract_if(.., |(to, _)| *to == region).map(|(_, call)| call).collect())
}

async fn take_answer(
    State(script): State<Arc<LeaderScript>>,
    Path((_, id, status)): Path<(String, u64, u16)>,
    text: String,
) {
    drop(script.answers.lock().remove(&id).map(|sender| sender.send((status, text))));
}
