//! Sends the requests of `requests.txt` to a cluster on a release's data set.
//!
//! The recorded answers leave out `docker`, `package`, `sandbox` and `mail-viewer`, and all that
//! needs a standby, a second arbiter, an installation or a restored database: `region promote`,
//! `region standby`, `arbiter remove`, `backup daily`, `backup confirm-key`, `backup install`,
//! `backup continuous`, `alerts`, and `region continue` with its writing routes.
//!
//! They leave out what gives no JSON: `concert demo`, `concert export`, `codes export`,
//! `invoice export`, `invoice xml`, `completions`, and the routes that take or give a file or a
//! page.
//!
//! Also missing are the routes that only servers or `doctor` call,
//! `POST /v1/concerts/{concert}/archive`, an order's `undo`, a standalone node's routes for
//! settlement, messages, cancelled tiers and names of halls, later pages of `/v1/ledger`, the quota
//! commands in `/v1/log`, and fields that appear only during a fault, except in `reports.txt`.

use super::features::SavedFeatures;
use super::office::SavedOffice;
use super::programme::SavedProgramme;
use super::sale::{EAST, SavedOrders, text};
use super::stored_cluster::{StoredCluster, try_shell};
use crate::release::Release;
use harness::cluster::client::AdminClient;
use harness::cluster::edge_config::EdgeRegion;
use harness::cluster::home::ClusterHome;
use harness::cluster::secrets::{SecretFiles, write_once};
use harness::cluster::{ClusterFile, read_secret};
use harness::{TestEdge, TestEdgeSpec, TestRegion, TestRegionSpec};
use region_api::OrderNumber;
use serde_json::{Value, json};
use std::time::Duration;

/// The required fields of a concert.
const DEFINITION: &str = r#""title": "Extra", "sale_opens_at": "2020-01-01T00:00:00Z",
    "tiers": [{"tier": "A", "total": 10, "price": {"amount": 1000, "currency": "EUR"}}]"#;

/// The cluster of a data set, an edge in front of it, and an empty standalone region.
pub(super) struct RequestTargets {
    _edge: TestEdge,
    standalone: TestRegion,
    cluster: StoredCluster,
    addresses: ClusterFile,
    http: reqwest::Client,
    placeholders: Vec<(&'static str, String)>,
}

impl RequestTargets {
    pub(super) async fn start(release: &Release) -> Self {
        let cluster = StoredCluster::open(release).await;
        let home = ClusterHome::new(Some(cluster.home.clone())).unwrap();
        let edge = start_edge(&cluster, &home).await;
        let standalone = TestRegion::start(TestRegionSpec::default()).await.unwrap();

        let mut addresses = cluster.servers.cluster_file();
        addresses.edges.push(edge.edge.clone());
        let password_file = home.secrets().join("east-superuser-password");
        let superuser = cluster.servers.regions[EAST].postgres.superuser("postgres");
        write_once(&password_file, &superuser.password).unwrap();
        addresses.regions[EAST].postgres.superuser_password_file = Some(password_file);
        addresses.write(&home).unwrap();

        let SavedOrders { paid, archived, refunded, features, programme, office, .. } =
            SavedOrders::read(&cluster);
        let mut placeholders = vec![
            ("{user}", paid.user_id),
            ("{reservation}", paid.reservation),
            ("{code}", paid.codes[0].clone()),
            ("{archived_user}", archived.user_id),
            ("{archived_payment}", archived.payment["intent"].as_str().unwrap().to_owned()),
            ("{refunded_payment}", text(&refunded.payment["intent"])),
            ("{peer_url}", addresses.arbiters[0].peer_url.clone()),
            ("{operator_url}", addresses.arbiters[0].operator_url.clone()),
            ("{digest}", "0".repeat(64)),
            ("{definition}", DEFINITION.to_owned()),
        ];
        if let Some(SavedFeatures { draws, play, .. }) = features {
            placeholders.extend([
                ("{beacon_signature}", draws.beacon_signature),
                ("{seat_map}", play.seat_map),
                ("{seated_order}", text(&play.invoices[0][0]["order"])),
                ("{seated_user}", play.giver.user_id),
            ]);
        }
        if let Some(SavedProgramme { opera, .. }) = programme {
            placeholders.extend([
                ("{opera_order}", text(&opera.invoice["order"])),
                ("{opera_invoice}", text(&opera.invoice["number"])),
                ("{opera_ticket}", opera.order.tickets[0].clone()),
            ]);
        }
        if let Some(SavedOffice { cabaret, .. }) = office {
            let id = cabaret.sold.id();
            placeholders.extend([
                ("{cabaret_order}", OrderNumber::of(&id).to_string()),
                ("{cabaret_entry}", id.entry.to_i64().to_string()),
                ("{cabaret_hall}", cabaret.hall),
            ]);
        }
        let http = cluster.servers.operator_files().client().unwrap();
        let http = http.https_only(false).timeout(Duration::from_secs(30)).build().unwrap();
        Self { _edge: edge, standalone, cluster, addresses, http, placeholders }
    }

    /// The recorded `concert archive` has `--wait 0s`, and `concert settle` waits for no mail.
    async fn wait_for_open_work(&self, concert: &str) {
        let question = json!({ "concerts": [concert] });
        for region in &self.addresses.regions {
            let node = AdminClient::of(region).unwrap();
            tests::wait_until("the settled concert has no open work", async || {
                let status: Value = node.post("/v1/settlement/status", &question).await.unwrap();
                status["concerts"][0]["waits_for"][0].is_null()
            })
            .await;
        }
    }

    /// Sends one request. Returns the answer, or the text of the refusal.
    pub(super) async fn send(&self, request: &str) -> Result<Value, String> {
        let fill = |text: String, (name, value): &(&str, String)| text.replace(name, value);
        let request = self.placeholders.iter().fold(request.to_owned(), fill);
        let (target, rest) = request.split_once(' ').unwrap();
        if let Some(arguments) = rest.strip_prefix("concert archive ") {
            self.wait_for_open_work(arguments.split(' ').next().unwrap()).await;
        }

        let ClusterFile { regions, edges, arbiters, arbiter_token_file, .. } = &self.addresses;
        let sandbox = self.addresses.sandbox.as_ref().unwrap();
        let standalone = &self.standalone.cluster_file().regions[0];
        let (url, token_file) = match target {
            "ops" => return self.cluster.try_ops(rest).await,
            "shell" => return try_shell(&self.cluster.home, rest).await.map(Value::from),
            "node" => (&regions[EAST].admin, &regions[EAST].operator_token_file),
            "standalone" => (&standalone.admin, &standalone.operator_token_file),
            "arbiter" => (&arbiters[0].operator_url, arbiter_token_file.as_ref().unwrap()),
            "edge" => (&edges[0].admin, &edges[0].operator_token_file),
            "sandbox" => (&sandbox.url, &sandbox.control_token_file),
            _ => panic!("{request}: unknown target"),
        };

        let mut parts = rest.splitn(3, ' ');
        let (method, path) = (parts.next().unwrap(), parts.next().unwrap());
        let mut call = self.http.request(method.parse().unwrap(), format!("{url}{path}"));
        if let Some(body) = parts.next() {
            // As it is written, because the id of a seat map is the digest of these bytes.
            call = call.header("content-type", "application/json").body(body.to_owned());
        }
        let answer = call.bearer_auth(read_secret(token_file).unwrap()).send().await.unwrap();
        let (status, text) = (answer.status(), answer.text().await.unwrap());
        if !status.is_success() {
            return Err(format!("{request}: {status}: {text}"));
        }
        serde_json::from_str(&text).map_err(|error| format!("{request}: {error}: {text}"))
    }
}

async fn start_edge(cluster: &StoredCluster, home: &ClusterHome) -> TestEdge {
    let regions = cluster.servers.regions.iter().map(|region| EdgeRegion {
        name: region.region.to_string(),
        addresses: vec![region.node.public.ip()],
        position: [50.0, 9.0],
        public: region.node.public,
        admin: region.node.admin,
    });
    let spec = TestEdgeSpec {
        name: "edge-1",
        zone: "tickets.example",
        regions: &regions.collect::<Vec<_>>(),
        secrets: &SecretFiles::ensure(home, []).unwrap(),
        check_every_ms: 1000,
        extra_config: "",
    };
    TestEdge::start(&spec).await.unwrap()
}
