//! A thief has all files of a node of west, and attacks the rest of the cluster with them.
//!
//! Where it is possible, the same attempt with the right secret succeeds, so that a refusal is not
//! caused by a mistake in the request.

use crate::thief::{CHANGES, LIMITS, SHARED_LIMITS, Thief, certificate_in};
use harness::cluster::certificates::{CertificateAuthority, CertificateFiles};
use harness::cluster::home::ClusterHome;
use harness::cluster::layout::RegionLayout;
use harness::cluster::read_secret;
use lab::full_cluster::{FullCluster, RunMode};
use region_api::{KeyPurpose, KeyRing, ReservationId, Session, TicketCode, UserId};
use serde_json::{Value, json};
use std::assert_matches;
use std::net::{SocketAddr, TcpStream};
use std::process::Command;
use std::time::Duration;
use store::clock::now_ms;
use tests::buyer::{Buyer, pay};
use tests::raw_http::ask;
use tests::wait_until;

/// Variable with the [`Thief`] and the addresses of databases, for the test inside the container.
const THIEF_VARIABLE: &str = "BOXOFFICE_TEST_THIEF";

struct Theft {
    cluster: FullCluster,
    thief: Thief,
    /// The buyer in east whose reservation the thief attacks.
    buyer: Buyer,
}

fn address(url: &str) -> SocketAddr {
    url.split_once("://").unwrap().1.parse().unwrap()
}

impl Theft {
    /// Starts a cluster in which east has sold one ticket and holds another one.
    async fn prepare(mode: RunMode) -> Self {
        let mut cluster = FullCluster::new(mode).await.unwrap();
        // The thief makes west forward the webhooks of other regions.
        for node in ["west-node-1", "west-node-2"] {
            let file = cluster.folder_of(node).join("node.toml");
            let config = std::fs::read_to_string(&file).unwrap();
            std::fs::write(file, config.replace("webhooks_to_all_regions = true", "")).unwrap();
        }
        cluster.start_missing().await.unwrap();
        let create = "cargo ops concert create demo --tier A=300@10.00EUR";
        cluster.run_as_operator(create).await.unwrap();
        let servers = &cluster.description;
        let (region, arbiter) = (&servers.regions[0], &servers.arbiters[0]);
        // One node, not HAProxy: two nodes learn of a change at different times.
        let (node, ports) = (address(&region.admin).ip(), &RegionLayout::first(1)[0]);
        let east = SocketAddr::new(node, ports.public().port());
        let is_open = async || {
            ask(east, "GET", "/v1/concerts/demo", &[], b"").await.json()["state"] == "open"
        };
        wait_until("the sale is open", is_open).await;

        let (owner, buyer) = (Buyer::at(east).await, Buyer::at(east).await);
        let (bought, reservation) = (owner.hold(1).await, buyer.hold(1).await);
        let sandbox = &servers.sandbox.as_ref().unwrap().url;
        pay(&servers.http().unwrap(), sandbox, &owner.payment(&bought).await).await;
        let sold = owner.until(&bought, &["sold"]).await;
        let path = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
        let ticket = owner.call("GET", &path, &Value::Null).await.json();
        let payment = buyer.payment(&reservation).await;
        let thief = Thief {
            folder: cluster.folder_of("west-node-1"),
            east_shop: east,
            east_peer_port: SocketAddr::new(node, ports.peer().port()),
            arbiter_peer_url: arbiter.peer_url.clone(),
            operator_urls: vec![
                format!("{}/v1/resume", region.admin),
                format!("{}/v1/regions/east/resume", arbiter.operator_url),
                format!("{}/v1/regions/east/resume", servers.edges[0].admin),
            ],
            session: buyer.token.clone(),
            reservation,
            payment_intent: payment["intent"].as_str().unwrap().to_owned(),
            ticket_code: ticket["code"].as_str().unwrap().to_owned(),
            door_token: read_secret(&region.door_token_file).unwrap(),
        };
        Self { cluster, thief, buyer }
    }

    /// Reads a secret in the folder of a region's node.
    fn secret(&self, region: &str, name: &str) -> String {
        let folder = self.cluster.folder_of(&format!("{region}-node-1"));
        read_secret(&folder.join(format!("{region}-{name}"))).unwrap()
    }

    fn certificate(&self, region: &str) -> CertificateFiles {
        certificate_in(&self.cluster.folder_of(&format!("{region}-node-1")))
    }

    fn client(&self, region: &str) -> reqwest::Client {
        self.certificate(region).client().unwrap().build().unwrap()
    }

    async fn call_peer_port_with_other_certificates(&self) {
        let south = self.client("south");
        assert_eq!(
            self.thief.call_east(&south, CHANGES).await,
            Some(200),
            "the backup region of east"
        );
        let authority = CertificateAuthority::ensure(&self.cluster.operator_folder().join("thief"));
        let role = "boxoffice://region/south".parse().unwrap();
        let forged = authority.unwrap().ensure_issued("south", &role, &[]).unwrap();
        let forged = CertificateFiles { ca_file: self.certificate("west").ca_file, ..forged };
        let operator = self.cluster.description.operator_certificate.clone().unwrap();
        for (files, status) in [(forged, None), (operator, Some(503))] {
            let client = files.client().unwrap().build().unwrap();
            assert_eq!(self.thief.call_east(&client, LIMITS).await, status, "{files:?}");
        }
        let authority = std::fs::read(self.certificate("west").ca_file).unwrap();
        let authority = reqwest::Certificate::from_pem_bundle(&authority).unwrap();
        let nameless = reqwest::Client::builder().tls_certs_only(authority).build().unwrap();
        assert_eq!(self.thief.call_east(&nameless, LIMITS).await, None);
        for (path, status) in
            [(LIMITS, 404), (SHARED_LIMITS, 404), (CHANGES, 405), ("/v1/revocations", 404)]
        {
            assert_eq!(
                ask(self.thief.east_shop, "POST", path, &[], b"{}").await.status,
                status,
                "{path}"
            );
        }
    }

    /// The requests for which the thief has the wrong secrets succeed with the right ones.
    async fn use_the_right_secrets(&self) {
        let ring = KeyRing::from_json(self.secret("east", "key-ring.json").as_bytes()).unwrap();
        let id = ReservationId::parse_unverified(&self.thief.reservation).unwrap();
        assert_eq!(self.buyer.poll(&id.sign(&ring)).await.status, 200);
        let cluster = &self.cluster.description;
        let arbiter_token = cluster.arbiter_token_file.as_ref().unwrap();
        let reader_token = self.cluster.folder_of("arbiter-1").join("arbiter-reader-token");
        for file in [arbiter_token, &reader_token, &cluster.edges[0].operator_token_file] {
            assert!(!self.thief.tokens().contains(&read_secret(file).unwrap()), "{file:?}");
        }
        let http =
            cluster.operator_certificate.as_ref().unwrap().client().unwrap().build().unwrap();
        let tokens = [
            &cluster.regions[0].operator_token_file,
            arbiter_token,
            &cluster.edges[0].operator_token_file,
        ];
        for (url, token) in self.thief.operator_urls.iter().zip(tokens) {
            let answer = http.post(url).bearer_auth(read_secret(token).unwrap()).send().await;
            let status = answer.unwrap().status().as_u16();
            // An arbiter that does not lead redirects, or has no leader during an election.
            assert_matches!(status, 200 | 307 | 503, "{url}: {status}");
        }
    }

    async fn act_as_reader_and_door_staff(&self) {
        let cluster = &self.cluster.description;
        let (http, admin) = (cluster.http().unwrap(), &cluster.regions[0].admin);
        let door_list = format!("http://{}/v1/tickets/void?concert=demo", self.thief.east_shop);
        for (url, own) in
            [(format!("{admin}/v1/status"), "reader-token"), (door_list, "door-token")]
        {
            let get =
                async |token| http.get(&url).bearer_auth(token).send().await.unwrap().status();
            assert_eq!(get(self.secret("east", own)).await, 200, "{url}");
            assert_eq!(get(self.secret("west", own)).await, 401, "{url}");
        }
    }

    /// Operators' ports, PostgreSQL and Redis refuse clear text, also with the right password.
    async fn connect_without_tls(&self) {
        let cluster = &self.cluster.description;
        for url in [&cluster.regions[0].admin, &cluster.edges[0].admin] {
            let get = async |url| cluster.http().unwrap().get(url).send().await;
            get(format!("{url}/healthz")).await.unwrap();
            get(format!("{url}/healthz").replace("https:", "http:")).await.unwrap_err();
        }
        for (server, setting) in [("postgres", "PostgreSQL"), ("redis", "Redis")] {
            let mut plain = serde_json::to_value(cluster).unwrap();
            plain["regions"][0][server]["ca_file"] = Value::from("off");
            let home = self.cluster.operator_folder().join(server);
            std::fs::create_dir(&home).unwrap();
            std::fs::write(home.join("cluster.json"), plain.to_string()).unwrap();
            let show = format!("cargo ops --home {server} region servers east || true");
            let shown = self.cluster.run_as_operator(&show).await.unwrap();
            let mut lines = shown.lines().filter(|line| line.contains("confirms each write"));
            assert!(lines.next().is_some_and(|line| !line.contains(setting)), "{shown}");
            assert_eq!(lines.next(), None, "{shown}");
        }
    }

    async fn report_payment_through_west(&self) {
        let west = address(&self.cluster.description.regions[1].public);
        wait_until(
            "west forwards the event, and east cannot read it at the provider",
            async || {
                let answer = self.thief.report_payment(west).await;
                assert_eq!(answer.status, 503);
                answer.text().contains("the payment provider")
            },
        )
        .await;
        assert_eq!(self.buyer.poll(&self.thief.reservation).await.json()["status"], "held");
    }

    async fn issue_ticket_as_west(&self) {
        let (thief, stolen) = (&self.thief, self.thief.ring());
        let of_west = TicketCode { region: "west".parse().unwrap(), ..thief.ticket() };
        let of_west = of_west.sign(stolen.private_key(KeyPurpose::Ticket));
        let is_denied = async || thief.check_at_door(&of_west).await["reason"] == "unknown";
        wait_until("west denies the sale", is_denied).await;
        let admits = async || thief.check_at_door(&thief.ticket_code).await["first_use"] == true;
        wait_until("the genuine ticket admits", admits).await;
    }

    async fn revoke_west(&mut self) {
        let (stolen, reservation) = (self.thief.ring(), &self.thief.reservation);
        let session =
            Session::begin(UserId::Guest([7; 16]), true, "west".parse().unwrap(), now_ms());
        let thief = Buyer { address: self.thief.east_shop, token: session.sign(&stolen) };
        assert_eq!(thief.poll(reservation).await.status, 403, "a valid session of another user");
        self.cluster.run_as_operator("cargo ops keys revoke west --yes").await.unwrap();
        self.cluster.write_configuration().unwrap();
        let is_refused = async || thief.poll(reservation).await.status == 401;
        wait_until("east uses its new ring, without a restart", is_refused).await;
        assert_eq!(self.buyer.poll(reservation).await.status, 200);
        assert_eq!(thief.poll(reservation).await.status, 401);
    }

    async fn revoke_certificate_of_west(&mut self) {
        let (thief, arbiters) = (self.client("west"), self.cluster.description.arbiters.clone());
        // An accepted client learns that its body is invalid, or where the leader is.
        let refusals = async |client: &reqwest::Client| {
            let mut refusals = 0;
            for arbiter in &arbiters {
                let url = format!("{}/v1/regions/west/sync", arbiter.peer_url);
                let answer = client.post(url).json(&json!({})).send().await.unwrap();
                refusals += usize::from(answer.text().await.unwrap().contains("was revoked"));
            }
            refusals
        };
        assert_eq!(refusals(&thief).await, 0);
        assert_eq!(self.thief.call_east(&thief, LIMITS).await, Some(200));
        let commands = "cargo ops certificate revoke west --yes; cargo ops certificate list";
        let listed = self.cluster.run_as_operator(commands).await.unwrap();
        let west: Vec<&str> = listed.lines().filter(|line| line.starts_with("west ")).collect();
        assert!(west[0].contains(" valid ") && west[1].contains(" revoked "), "{listed}");
        wait_until("all arbiters refuse the thief", async || refusals(&thief).await == 3).await;
        let is_refused = async || self.thief.call_east(&thief, LIMITS).await == Some(503);
        wait_until("east refuses the thief, also on an open connection", is_refused).await;
        let buyer = Buyer::at(self.thief.east_shop).await;
        let reaches_west = async || {
            let overview = buyer.call("GET", "/v1/me", &Value::Null).await.json();
            !overview["unreachable"].to_string().contains("west")
        };
        wait_until("east does not call the revoked key", async || !reaches_west().await).await;
        self.cluster.write_configuration().unwrap();
        assert_eq!(refusals(&self.client("west")).await, 0, "the replacement is refused");
        assert_eq!(self.thief.call_east(&self.client("west"), LIMITS).await, Some(200));
        wait_until("west shows its new certificate, without a restart", reaches_west).await;
        let again = "cargo ops certificate revoke --file secrets/tls/revoked/west-* --yes 2>&1";
        let again = self.cluster.run_as_operator(again).await.unwrap();
        assert!(again.contains("revoked before"), "{again}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_secrets_of_one_region_give_no_rights_of_another_one() {
    let mut theft = Theft::prepare(RunMode::Processes).await;
    theft.thief.try_all_attacks().await;
    theft.use_the_right_secrets().await;
    theft.call_peer_port_with_other_certificates().await;
    theft.report_payment_through_west().await;
    theft.issue_ticket_as_west().await;
    theft.act_as_reader_and_door_staff().await;
    theft.connect_without_tls().await;
    theft.revoke_west().await;
    theft.revoke_certificate_of_west().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "builds images and starts all containers; run by `cargo ops test --docker`"]
async fn in_containers_a_node_gives_no_rights_of_another_region() {
    let folder = tempfile::tempdir().unwrap();
    let programs = lab::docker::PROGRAMS.map(|name| harness::program(name).unwrap());
    let home = ClusterHome::new(Some(folder.path().to_owned())).unwrap();
    lab::docker::build_images_with(&home, &programs).unwrap();
    let Theft { cluster, thief, .. } = Theft::prepare(RunMode::Containers).await;
    let databases = cluster.description.regions.iter().map(|region| {
        let postgres = SocketAddr::from((region.postgres.host, region.postgres.port));
        [postgres, address(&region.redis.url)]
    });
    // The container sees this folder as /etc/boxoffice.
    std::fs::copy(std::env::current_exe().unwrap(), thief.folder.join("tests")).unwrap();
    let thief = Thief { folder: "/etc/boxoffice".into(), ..thief };
    let inside = Command::new("docker")
        .env(THIEF_VARIABLE, json!([thief, databases.collect::<Vec<_>>()]).to_string())
        .args(["exec", "--env", THIEF_VARIABLE, "boxoffice-west-node-1", "/etc/boxoffice/tests"])
        .args(["--ignored", "--exact", "stolen_node::helper_process_inside_the_container"])
        .output()
        .unwrap();
    let printed = String::from_utf8_lossy(&[inside.stdout, inside.stderr].concat()).into_owned();
    assert!(printed.contains("test result: ok. 1 passed"), "{printed}");
}

#[tokio::test]
#[ignore = "helper process of the previous test"]
async fn helper_process_inside_the_container() {
    common::server::install_crypto_provider();
    let (thief, [east, west, south]): (Thief, [[SocketAddr; 2]; 3]) =
        serde_json::from_str(&std::env::var(THIEF_VARIABLE).unwrap()).unwrap();
    thief.try_all_attacks().await;
    let connects = |server| TcpStream::connect_timeout(&server, Duration::from_secs(2)).is_ok();
    assert_eq!(west.map(connects), [true; 2], "the node's own databases");
    assert_eq!([east, south].map(|servers| servers.map(connects)), [[false; 2]; 2]);
    std::fs::write("/usr/local/bin/region-node", "").unwrap_err();
}
