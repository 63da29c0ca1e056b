//! HAProxy in front of two real nodes, kept in step by a running edge, during a sale.

use harness::local::process::{self, LaunchSpec, StartedProcess};
use harness::local::{ProcessLifetime, TemporaryFolder, free_port, own_addresses, testing};
use harness::{TestEdge, TestEdgeSpec, TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use load::{LoadOptions, LoadTarget};
use nix::sys::signal::Signal;
use serde_json::json;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;
use tests::crowd::verify_books;
use tests::{wait_within, watch_within};

use super::edge_setup::{ZONE, edge_region};
use super::haproxy_socket::{
    ServerMode, server_modes, server_statuses, set_node_mode, set_server_mode,
};

struct RegionBehindHaproxy {
    test_region: TestRegion,
    edge: TestEdge,
    entrance: SocketAddr,
    haproxy: StartedProcess,
    folder: TemporaryFolder,
}

const TIMEOUT: Duration = Duration::from_secs(40);

fn socket(folder: &Path) -> PathBuf {
    folder.join("socket")
}

/// Settings of HAProxy and its nodes, for the end of the edge's configuration.
fn haproxy_settings(
    test_region: &TestRegion,
    nodes: usize,
    entrance: SocketAddr,
    folder: &Path,
    more: &str,
) -> String {
    let nodes: Vec<String> =
        test_region.nodes[..nodes].iter().map(|node| node.public.to_string()).collect();
    let (file, master) = (folder.join("haproxy.cfg"), folder.join("master"));
    // Only root can start a HAProxy that changes its account.
    let more = if nix::unistd::geteuid().is_root() {
        more.to_owned()
    } else {
        format!("user = \"\"\n{more}")
    };
    format!(
        "nodes = {nodes:?}\n[haproxy]\nport = {}\nregion = \"east\"\nfile = {file:?}\n\
         socket = {:?}\nmaster_socket = {master:?}\n{more}",
        entrance.port(),
        socket(folder)
    )
}

impl RegionBehindHaproxy {
    async fn start() -> Self {
        let roles = TestRegionSpec::default().nodes.remove(0);
        let test_region = TestRegion::start(TestRegionSpec {
            nodes: vec![roles.clone(), roles],
            ..TestRegionSpec::default()
        })
        .await
        .unwrap();
        let price = json!({"amount": 4500, "currency": "EUR"});
        let tier = |name: &str| json!({"tier": name, "price": price, "total": 200});
        test_region
            .create_concert("demo", json!({"hold_ms": 4_000, "tiers": [tier("A"), tier("B")]}))
            .await
            .unwrap();
        let folder = testing::temporary_folder("haproxy").unwrap();
        let address = own_addresses()[1];
        let entrance = SocketAddr::from((address, free_port(address).unwrap()));
        let mut region = edge_region(&test_region, [50.1, 8.7]);
        // Buyers and the edge's health checks reach the region through HAProxy.
        (region.addresses, region.public) = (vec![entrance.ip()], entrance);
        let spec = TestEdgeSpec {
            name: "edge-1",
            zone: ZONE,
            regions: &[region],
            secrets: test_region.secrets(),
            check_every_ms: 100,
            extra_config: &haproxy_settings(&test_region, 2, entrance, folder.path(), ""),
        };
        let edge = TestEdge::start(&spec).await.unwrap();
        let file = folder.path().join("haproxy.cfg");
        wait_within(TIMEOUT, "the edge writes HAProxy's file", || async { file.exists() }).await;
        let (haproxy, master) = (Path::new("/usr/sbin/haproxy"), folder.path().join("master"));
        assert!(haproxy.exists(), "haproxy is not installed: apt-get install haproxy");
        let haproxy = process::launch(&LaunchSpec {
            program: haproxy,
            args: vec![
                "-W".into(),
                "-db".into(),
                "-S".into(),
                master.into(),
                "-f".into(),
                file.into(),
            ],
            env: Vec::new(),
            cwd: folder.path(),
            log: &folder.path().join("log"),
            record: &process::record_file(folder.path(), "haproxy"),
            user: None,
            lifetime: ProcessLifetime::WithOwner(Signal::SIGTERM),
        })
        .unwrap();
        let front = Self { test_region, edge, entrance, haproxy, folder };
        let are_up = || async { front.node_has_state(1, "UP") && front.node_has_state(2, "UP") };
        front.haproxy.wait_until("both nodes are up", TIMEOUT, are_up).await.unwrap();
        front
    }

    /// Whether a node has this state in all groups.
    fn node_has_state(&self, node: usize, state: &str) -> bool {
        let servers = server_statuses(&socket(self.folder.path())).unwrap_or_default();
        let mut states =
            servers.iter().filter(|(_, name, _)| *name == format!("node{node}")).peekable();
        states.peek().is_some() && states.all(|(_, _, shown)| shown.starts_with(state))
    }

    /// Number of nodes that HAProxy knows.
    fn node_count(&self) -> usize {
        let servers = server_statuses(&socket(self.folder.path())).unwrap_or_default();
        servers
            .iter()
            .filter(|(group, name, _)| group == "nodes" && name.starts_with("node"))
            .count()
    }

    async fn post_as_operator(&self, base: &str, path: &str) {
        let of_edge = base == self.edge.edge.admin;
        let (secrets, own) = (self.test_region.secrets(), self.test_region.own_secrets());
        let token = if of_edge { &secrets.edge_token } else { &own.operator_token };
        let token = harness::cluster::read_secret(token).unwrap();
        let request = self.test_region.http().post(format!("{base}{path}")).bearer_auth(token);
        request.send().await.unwrap().error_for_status().unwrap();
    }

    /// Reloads the edge with another number of nodes and more settings for HAProxy.
    async fn reload(&self, nodes: usize, more: &str) {
        let config = self.edge.edge.folder.join("edge.toml");
        let text = std::fs::read_to_string(&config).unwrap();
        let at = text.find("nodes = [").unwrap();
        let settings =
            haproxy_settings(&self.test_region, nodes, self.entrance, self.folder.path(), more);
        std::fs::write(&config, format!("{}{settings}", &text[..at])).unwrap();
        self.post_as_operator(&self.edge.edge.admin, "/v1/reload").await;
    }

    /// Modes of all servers that are not ready.
    fn modes_not_ready(&self) -> Vec<(String, ServerMode)> {
        let servers = server_modes(&socket(self.folder.path())).unwrap_or_default();
        servers.into_iter().filter(|(_, held)| *held != ServerMode::Ready).collect()
    }

    /// The edge's error about HAProxy.
    async fn haproxy_error(&self) -> Option<String> {
        let request = self.test_region.http().get(format!("{}/v1/status", self.edge.edge.admin));
        let status: serde_json::Value = request.send().await.unwrap().json().await.unwrap();
        status["haproxy_trouble"].as_str().map(str::to_owned)
    }

    fn target(&self) -> LoadTarget {
        LoadTarget {
            regions: vec![("east".to_owned(), format!("http://{}", self.entrance))],
            ..self.test_region.load_target()
        }
    }
}

impl Drop for RegionBehindHaproxy {
    fn drop(&mut self) {
        self.haproxy.stop(Signal::SIGTERM, Duration::from_secs(5));
    }
}

fn crowd(users: u64, seed: u64) -> LoadOptions {
    let until = Duration::from_mins(1);
    LoadOptions { seed, until, ..tests::crowd::crowd("demo", users, Duration::from_secs(3)) }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_buyer_is_served_while_one_node_crashes_and_another_drains() {
    let mut front = RegionBehindHaproxy::start().await;
    let (target, options) = (front.target(), crowd(150, 3));
    let buyers = tokio::spawn(async move { load::run(&target, &options, false).await });
    let accepted = || async {
        front.test_region.concert_status("demo").await.is_ok_and(|status| status.commit_seq > 5)
    };
    watch_within(TIMEOUT, "buyers have joined", accepted).await;
    front.test_region.nodes[1].kill();
    wait_within(TIMEOUT, "HAProxy notices", || async { front.node_has_state(2, "DOWN") }).await;
    let done = buyers.await.unwrap().unwrap();
    verify_books(&front.test_region).await;
    let report = done.report(150, true);
    assert!(
        report.errors == 0 && report.accepted == 150,
        "{report:?} {:?}",
        done.crowd.tally.problems()
    );
    assert!(report.sold > 30, "{report:?}");

    front.test_region.nodes[1].start_again(&[]).unwrap();
    front.test_region.wait_until_ready().await.unwrap();
    wait_within(TIMEOUT, "the node is taken back", || async { front.node_has_state(2, "UP") })
        .await;

    // A draining node says so in its readiness; the edge sets its mode, and buyers go to the other
    // node.
    let drained = format!("http://{}", front.test_region.nodes[0].admin);
    front.post_as_operator(&drained, "/v1/drain").await;
    wait_within(TIMEOUT, "the draining node gets no buyers", || async {
        let modes = front.modes_not_ready();
        let is_drained = |(name, mode): &(String, ServerMode)| {
            name.ends_with("/node1") && *mode == ServerMode::Drain
        };
        modes.len() == 6 && modes.iter().all(is_drained)
    })
    .await;
    let done = load::run(&front.target(), &crowd(20, 4), false).await.unwrap();
    assert_eq!(done.report(20, true).errors, 0, "{:?}", done.crowd.tally.problems());
    front.post_as_operator(&drained, "/v1/resume").await;
    wait_within(TIMEOUT, "the node gets buyers again", || async { front.node_has_state(1, "UP") })
        .await;

    // A node that is removed from the configuration is removed from HAProxy.
    front.reload(1, "").await;
    wait_within(TIMEOUT, "HAProxy knows one node", || async {
        front.node_count() == 1 && front.node_has_state(1, "UP")
    })
    .await;
    wait_within(TIMEOUT, "HAProxy is in step", async || front.haproxy_error().await.is_none())
        .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn server_modes_that_an_operator_set_in_haproxy_are_kept() {
    let front = RegionBehindHaproxy::start().await;
    let haproxy = socket(front.folder.path());
    set_node_mode(&haproxy, 2, ServerMode::Maintenance).unwrap();
    set_server_mode(&haproxy, "nodes", "node1", ServerMode::Drain).unwrap();
    let by_hand = front.modes_not_ready();
    let expected = [("nodes/node1", ServerMode::Drain)].into_iter();
    let expected = expected.chain(
        [
            "nodes/node2",
            "living/node2",
            "reservations/node2",
            "pages/node2",
            "slow/node2",
            "large_bodies/node2",
        ]
        .map(|name| (name, ServerMode::Maintenance)),
    );
    let mut sorted = by_hand.clone();
    sorted.sort_by(|a, b| a.0.cmp(&b.0));
    let mut expected: Vec<_> = expected.map(|(name, held)| (name.to_owned(), held)).collect();
    expected.sort_by(|a, b| a.0.cmp(&b.0));
    assert_eq!(sorted, expected);
    // The edge looks ten times a second and changes none of them.
    for _ in 0..15 {
        tokio::time::sleep(Duration::from_millis(100)).await;
        assert_eq!(front.modes_not_ready(), by_hand);
    }
    // The modes survive a reload of HAProxy by the edge.
    front.reload(2, "queue_ms = 2345\n").await;
    let file = front.folder.path().join("haproxy.cfg");
    let written = || async {
        std::fs::read_to_string(&file).is_ok_and(|text| text.contains("timeout queue 2345ms"))
    };
    wait_within(TIMEOUT, "the edge writes another file", written).await;
    let unread = file.with_extension("unread");
    wait_within(TIMEOUT, "the reload is over", async || !unread.exists()).await;
    wait_within(TIMEOUT, "the edge has set the modes again", || async {
        front.modes_not_ready() == by_hand
    })
    .await;
    for _ in 0..15 {
        tokio::time::sleep(Duration::from_millis(100)).await;
        assert_eq!(front.modes_not_ready(), by_hand);
    }
    // If HAProxy cannot be reloaded, the edge tries again later, and the modes survive that, too.
    let (master, away) = (front.folder.path().join("master"), front.folder.path().join("away"));
    std::fs::rename(&master, &away).unwrap();
    std::fs::write(&master, "").unwrap();
    front.reload(2, "queue_ms = 3456\n").await;
    wait_within(TIMEOUT, "the edge writes it all the same", || async {
        unread.exists() && front.haproxy_error().await.is_some()
    })
    .await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert!(
        unread.exists() && front.haproxy_error().await.is_some(),
        "the unread file stays until HAProxy reads it"
    );
    std::fs::rename(&away, &master).unwrap();
    wait_within(TIMEOUT, "HAProxy has read it", || async {
        !unread.exists() && front.haproxy_error().await.is_none()
    })
    .await;
    assert_eq!(front.modes_not_ready(), by_hand);
    // A drain by the node itself begins and ends independently.
    let node = format!("http://{}", front.test_region.nodes[0].admin);
    front.post_as_operator(&node, "/v1/drain").await;
    wait_within(TIMEOUT, "drained in its other groups", || async {
        front.modes_not_ready().len() == 12
    })
    .await;
    front.post_as_operator(&node, "/v1/resume").await;
    wait_within(TIMEOUT, "and taken back there", || async { front.modes_not_ready().len() == 7 })
        .await;
    assert_eq!(front.modes_not_ready(), by_hand);
    set_server_mode(&haproxy, "nodes", "node1", ServerMode::Ready).unwrap();
    set_node_mode(&haproxy, 2, ServerMode::Ready).unwrap();
    wait_within(TIMEOUT, "both serve again", || async {
        front.node_has_state(1, "UP") && front.node_has_state(2, "UP")
    })
    .await;
    assert_eq!(front.modes_not_ready(), []);
}
