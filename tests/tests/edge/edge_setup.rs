//! Three real regions that know each other, two edges in front of them, and the cluster file for
//! `ops`.

use harness::cluster::edge_config::EdgeRegion;
use harness::cluster::home::ClusterHome;
use harness::cluster::{ClusterFile, SandboxAccess};
use harness::local::{TemporaryFolder, own_addresses, testing};
use harness::{TestEdge, TestEdgeSpec, TestRegion, TestRegionSpec, program};
use operator::edge::EdgeRegionStatus;
use region_api::RegionName;
use serde_json::{Value, json};
use std::net::{IpAddr, SocketAddr};
use std::process::Command;
use std::time::Duration;
use tokio::task::JoinHandle;
use uuid::Uuid;

/// The zone, which is also the sale's name.
pub(crate) const ZONE: &str = "tickets.test";
/// Time between health checks.
pub(crate) const CHECK_EVERY: Duration = Duration::from_millis(200);
/// Tickets of each tier in each region.
pub(crate) const TICKETS: u64 = 150;
/// Names and positions: Frankfurt, Virginia, São Paulo.
const REGIONS: [(&str, [f64; 2]); 3] =
    [("east", [50.1, 8.7]), ("west", [39.0, -77.5]), ("south", [-23.5, -46.6])];

/// Exit code, printed JSON, and standard error of `ops`.
type OpsOutput = (i32, Value, String);

pub(crate) struct EdgeWithRegions {
    pub(crate) regions: Vec<TestRegion>,
    pub(crate) edges: Vec<TestEdge>,
    home: ClusterHome,
    // Dropped last.
    _folder: TemporaryFolder,
}

fn public_addresses() -> [SocketAddr; 3] {
    own_addresses().map(|address| (address, 8080).into())
}

fn peer_address(at: usize) -> SocketAddr {
    (public_addresses()[at].ip(), 7400).into()
}

/// Additional settings.
#[derive(Default)]
pub(crate) struct ExtraSettings {
    /// Sections for the configuration of all nodes.
    pub(crate) nodes: &'static str,
    /// Sections for the configuration of the edges.
    pub(crate) edges: &'static str,
    /// Tickets of each tier in addition to [`TICKETS`].
    pub(crate) tickets: u64,
}

fn spec(at: usize, more: &ExtraSettings) -> TestRegionSpec {
    let peers = (0..REGIONS.len()).filter(|other| *other != at);
    let peers = peers
        .map(|other| (RegionName::new(REGIONS[other].0).unwrap(), peer_address(other)))
        .collect();
    let (region, public, more) =
        (REGIONS[at].0, Some(public_addresses()[at]), more.nodes.to_owned());
    TestRegionSpec {
        region,
        public,
        peer: Some(peer_address(at)),
        peers,
        worker_threads: Some(2),
        extra_config: more,
        ..TestRegionSpec::default()
    }
}

impl EdgeWithRegions {
    pub(crate) async fn start() -> Self {
        Self::with(ExtraSettings::default()).await
    }

    pub(crate) async fn with(more: ExtraSettings) -> Self {
        let east = TestRegion::start(spec(0, &more)).await.unwrap();
        let beside = |at| {
            let secrets_of = Some(east.secrets().folder.clone());
            TestRegion::start(TestRegionSpec {
                shared_secrets_folder: secrets_of,
                sandbox_url: Some(east.sandbox_url.clone()),
                ..spec(at, &more)
            })
        };
        let (west, south) = tokio::join!(beside(1), beside(2));
        let regions = vec![east, west.unwrap(), south.unwrap()];
        for region in &regions {
            let total = TICKETS + more.tickets;
            let price = json!({"amount": 4500, "currency": "EUR"});
            let tier = |name: &str| json!({"tier": name, "price": price, "total": total});
            region
                .create_concert("demo", json!({"hold_ms": 4_000, "tiers": [tier("A"), tier("B")]}))
                .await
                .unwrap();
        }
        let edge_regions: Vec<EdgeRegion> = regions
            .iter()
            .zip(REGIONS)
            .map(|(test_region, (_, place))| edge_region(test_region, place))
            .collect();
        let edge = |name| TestEdgeSpec {
            name,
            zone: ZONE,
            regions: &edge_regions,
            secrets: regions[0].secrets(),
            check_every_ms: CHECK_EVERY.as_millis() as u64,
            extra_config: more.edges,
        };
        let edges = vec![
            TestEdge::start(&edge("edge-1")).await.unwrap(),
            TestEdge::start(&edge("edge-2")).await.unwrap(),
        ];
        let folder = testing::temporary_folder("world").unwrap();
        let home = ClusterHome::new(Some(folder.path().to_owned())).unwrap();
        let setup = Self { regions, edges, home, _folder: folder };
        setup.cluster().write(&setup.home).unwrap();
        setup
    }

    fn cluster(&self) -> ClusterFile {
        let secrets = self.regions[0].secrets();
        let regions = self
            .regions
            .iter()
            .zip(REGIONS)
            .map(|(test_region, (_, place))| test_region.cluster_file_entry(Some(place)))
            .collect();
        let sandbox = SandboxAccess {
            url: self.regions[0].sandbox_url.clone(),
            secret_key_file: secrets.payment_key.clone(),
            control_token_file: secrets.sandbox_control_token.clone(),
        };
        ClusterFile {
            arbiters: Vec::new(),
            operator_certificate: None,
            arbiter_token_file: None,
            arbiter_ca_file: None,
            console_url: None,
            regions,
            edges: self.edges.iter().map(|node| node.edge.clone()).collect(),
            sandbox: Some(sandbox),
            stripe: None,
            mail_viewer: None,
            master_keys_file: secrets.master_keys.clone(),
            records_folder: self.home.subfolder("records"),
        }
    }

    /// Runs `ops` on this cluster.
    pub(crate) async fn ops(&self, arguments: &[&str]) -> OpsOutput {
        self.start_ops(arguments).await.unwrap()
    }

    /// Starts `ops` on this cluster, in a task of its own.
    pub(crate) fn start_ops(&self, arguments: &[&str]) -> JoinHandle<OpsOutput> {
        let mut command = Command::new(program("ops").unwrap());
        command.arg("--json").arg("--home").arg(self.home.path()).args(arguments);
        tokio::task::spawn_blocking(move || {
            let output = command.output().unwrap();
            (
                output.status.code().unwrap_or(-1),
                serde_json::from_slice(&output.stdout).unwrap_or_default(),
                String::from_utf8_lossy(&output.stderr).into_owned(),
            )
        })
    }

    /// Joins a concert at an address, as a browser does. Returns the region and the id of the
    /// reservation, and the session.
    pub(crate) async fn join(
        &self,
        at: SocketAddr,
        concert: &str,
    ) -> Result<(String, String, String), String> {
        let (base, session) = (format!("http://{at}"), String::new());
        let session = self.post(&base, "/v1/session", &session, &json!({})).await?;
        let session = session["session"].as_str().unwrap_or_default().to_owned();
        let body = json!({"request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"]});
        let path = format!("/v1/concerts/{concert}/reservations");
        let joined = self.post(&base, &path, &session, &body).await?;
        let text = |key: &str| joined[key].as_str().unwrap_or_default().to_owned();
        Ok((text("region"), text("reservation"), session))
    }

    async fn post(
        &self,
        base: &str,
        path: &str,
        token: &str,
        body: &Value,
    ) -> Result<Value, String> {
        let request =
            self.regions[0].http().post(format!("{base}{path}")).bearer_auth(token).json(body);
        let answer = request.send().await.map_err(|error| error.to_string())?;
        let (status, text) =
            (answer.status(), answer.text().await.map_err(|error| error.to_string())?);
        if !status.is_success() {
            return Err(format!("{status}: {text}"));
        }
        serde_json::from_str(&text).map_err(|error| error.to_string())
    }

    /// The regions as an edge shows them.
    pub(crate) async fn region_statuses(&self, edge: usize) -> Vec<EdgeRegionStatus> {
        let url = format!("{}/v1/regions", self.edges[edge].edge.admin);
        let answer: Value =
            self.regions[0].http().get(url).send().await.unwrap().json().await.unwrap();
        serde_json::from_value(answer["regions"].clone()).unwrap()
    }

    /// The region with this address.
    pub(crate) fn region_at(&self, address: IpAddr) -> Option<&'static str> {
        let found = public_addresses().iter().position(|front| front.ip() == address);
        found.map(|at| REGIONS[at].0)
    }
}

/// A region as the edge's configuration needs it.
pub(crate) fn edge_region(test_region: &TestRegion, position: [f64; 2]) -> EdgeRegion {
    let node = &test_region.nodes[0];
    EdgeRegion {
        name: test_region.region().to_string(),
        addresses: vec![node.public.ip()],
        position,
        public: node.public,
        admin: node.admin,
    }
}
