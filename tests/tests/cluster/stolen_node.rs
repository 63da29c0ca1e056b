//! A thief has all files of a node of west, and attacks the rest of the cluster with them.
//!
//! Where it is possible, the same attempt with the right secret succeeds, so that a refusal is not
//! caused by a mistake in the request.

use harness::cluster::certificates::{CertificateAuthority, CertificateFiles};
use harness::cluster::read_secret;
use ops::full_cluster::{FullCluster, RunMode};
use region_api::{KeyPurpose, KeyRing, ReservationId, Session, TicketCode, UserId};
use region_node::clock::now_ms;
use region_node::config::{Config, PeerPortConfig};
use serde_json::{Value, json};
use std::net::SocketAddr;
use tests::buyer::{Buyer, pay};
use tests::raw_http::{ask, call};
use tests::wait_until;

const LIMITS: &str = "/v1/limits/tickets";
const CHANGES: &str = "/v1/tickets/changes";

struct Theft {
    cluster: FullCluster,
    /// The shop of east.
    east: SocketAddr,
}

fn address(url: &str) -> SocketAddr {
    url.trim_start_matches("http://").parse().unwrap()
}

impl Theft {
    /// Reads a secret in the folder of a region's node.
    fn secret(&self, region: &str, name: &str) -> String {
        let folder = self.cluster.folder_of(&format!("{region}-node-1"));
        read_secret(&folder.join(format!("{region}-{name}"))).unwrap()
    }

    fn ring(&self, region: &str) -> KeyRing {
        KeyRing::from_json(self.secret(region, "key-ring.json").as_bytes()).unwrap()
    }

    /// The content of every stolen file of one line.
    fn stolen_tokens(&self) -> Vec<String> {
        let files = std::fs::read_dir(self.cluster.folder_of("west-node-1")).unwrap();
        let texts = files.filter_map(|file| read_secret(&file.unwrap().path()).ok());
        let tokens: Vec<String> = texts.filter(|text| text.lines().count() == 1).collect();
        assert!(tokens.contains(&self.secret("west", "operator-token")));
        tokens
    }

    fn peer_port(&self, region: &str) -> PeerPortConfig {
        let file = self.cluster.folder_of(&format!("{region}-node-1")).join("node.toml");
        Config::load(&file).unwrap().peer_port.unwrap()
    }

    fn certificate(&self, region: &str) -> CertificateFiles {
        let PeerPortConfig { ca_file, certificate_file, key_file, .. } = self.peer_port(region);
        CertificateFiles { ca_file, certificate_file, key_file }
    }

    fn client(&self, region: &str) -> reqwest::Client {
        self.certificate(region).client().unwrap().build().unwrap()
    }

    /// Calls a route at east's peer port. `None` without an answer.
    async fn call_east(&self, client: &reqwest::Client, path: &str) -> Option<u16> {
        let body = match path {
            LIMITS => json!({ "concert": "demo", "users": [], "identities": [] }),
            _ => json!({ "copied": null, "used": [], "more_used": false }),
        };
        let url = format!("https://{}{path}", self.peer_port("east").listen);
        Some(client.post(url).json(&body).send().await.ok()?.status().as_u16())
    }

    async fn act_as_another_region(&self, buyer: &Buyer, reservation: &str) {
        let (thief, south) = (self.client("west"), self.client("south"));
        assert_eq!(self.call_east(&thief, LIMITS).await, Some(200));
        assert_eq!(self.call_east(&south, CHANGES).await, Some(200), "the backup region of east");
        assert_eq!(self.call_east(&thief, CHANGES).await, Some(401));
        let authority = CertificateAuthority::ensure(&self.cluster.operator_folder().join("thief"));
        let role = "boxoffice://region/south".parse().unwrap();
        let forged = authority.unwrap().ensure_issued("south", &role, &[]).unwrap();
        let forged = CertificateFiles { ca_file: self.certificate("west").ca_file, ..forged };
        let operator = self.cluster.description.operator_certificate.clone().unwrap();
        for (files, status) in [(forged, None), (operator, Some(503))] {
            let client = files.client().unwrap().build().unwrap();
            assert_eq!(self.call_east(&client, LIMITS).await, status, "{files:?}");
        }
        let authority = std::fs::read(self.certificate("west").ca_file).unwrap();
        let authority = reqwest::Certificate::from_pem_bundle(&authority).unwrap();
        let nameless = reqwest::Client::builder().tls_certs_only(authority).build().unwrap();
        assert_eq!(self.call_east(&nameless, LIMITS).await, None);
        for (path, status) in [(LIMITS, 404), (CHANGES, 405), ("/v1/revocations", 404)] {
            assert_eq!(ask(self.east, "POST", path, &[], b"{}").await.status, status, "{path}");
        }
        let stolen = self.ring("west");
        let id = ReservationId::parse_unverified(reservation).unwrap();
        assert_eq!(buyer.poll(&id.sign(&self.ring("east"))).await.status, 200);
        assert_eq!(buyer.poll(&id.sign(&stolen)).await.status, 404);
    }

    async fn act_as_operator(&self) {
        let cluster = &self.cluster.description;
        let arbiter_token = cluster.arbiter_token_file.as_ref().unwrap();
        let reader_token = self.cluster.folder_of("arbiter-1").join("arbiter-reader-token");
        for file in [arbiter_token, &reader_token, &cluster.edges[0].operator_token_file] {
            assert!(!self.stolen_tokens().contains(&read_secret(file).unwrap()), "{file:?}");
        }
        let (http, url) = (cluster.http().unwrap(), &cluster.regions[0].admin);
        let resume = async |token: String| {
            let request = http.post(format!("{url}/v1/resume")).bearer_auth(token);
            request.send().await.unwrap().status().as_u16()
        };
        assert_eq!(resume(self.secret("east", "operator-token")).await, 200);
        for token in self.stolen_tokens() {
            let status = resume(token).await;
            assert!(matches!(status, 401 | 403), "{status}");
        }
    }

    async fn act_as_reader_and_door_staff(&self) {
        let cluster = &self.cluster.description;
        let (http, admin) = (cluster.http().unwrap(), &cluster.regions[0].admin);
        let door_list = format!("http://{}/v1/tickets/void?concert=demo", self.east);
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
            plain["regions"][0][server]["ca_file"] = Value::Null;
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

    async fn act_as_payment_provider(&self, reservation: &str, payment: &Value) {
        let entry = ReservationId::parse_unverified(reservation).unwrap().entry.to_i64();
        let metadata = json!({ "region": "east", "concert": "demo", "entry": entry.to_string() });
        let object = json!({ "id": payment["intent"], "amount": 1000, "amount_received": 1000,
                             "currency": "eur", "metadata": metadata });
        let event = json!({ "id": "evt_1", "type": "payment_intent.succeeded",
                            "data": { "object": object } });
        let body = event.to_string();
        let now_s = i64::try_from(now_ms() / 1_000).unwrap();
        let signature =
            harness::sandbox::signature(&[self.secret("west", "webhook-secret")], now_s, &body);
        let send = async |to| {
            let headers = [("stripe-signature", signature.as_str())];
            ask(to, "POST", "/v1/webhooks/stripe", &headers, body.as_bytes()).await
        };
        assert_eq!(send(self.east).await.status, 400);
        let west = address(&self.cluster.description.regions[1].public);
        wait_until(
            "west forwards the event, and east cannot read it at the provider",
            async || {
                let answer = send(west).await;
                assert_eq!(answer.status, 503);
                answer.text().contains("the payment provider")
            },
        )
        .await;
    }

    async fn act_as_issuer(&self, code: &str) {
        let stolen = self.ring("west");
        let keys: Vec<_> = stolen.ticket_keys().into_values().flatten().collect();
        let ticket = TicketCode::verify(code, &keys).unwrap();
        let door = read_secret(&self.cluster.description.regions[0].door_token_file).unwrap();
        let check = async |code: &str| {
            let body = json!({ "code": code });
            call(self.east, &door, "POST", "/v1/tickets/check", &body).await.json()
        };
        let key = stolen.private_key(KeyPurpose::Ticket);
        assert_eq!(check(&ticket.sign(key)).await["reason"], "forged");
        let of_west = TicketCode { region: "west".parse().unwrap(), ..ticket }.sign(key);
        wait_until("west denies the sale", async || check(&of_west).await["reason"] == "unknown")
            .await;
        wait_until("the genuine ticket admits", async || check(code).await["first_use"] == true)
            .await;
    }

    async fn revoke_west(&mut self, buyer: &Buyer, reservation: &str) {
        let stolen = self.ring("west");
        let session =
            Session::begin(UserId::Guest([7; 16]), true, "west".parse().unwrap(), now_ms());
        let thief = Buyer { address: self.east, token: session.sign(&stolen) };
        assert_eq!(thief.poll(reservation).await.status, 403, "a valid session of another user");
        self.cluster.run_as_operator("cargo ops keys revoke west --yes").await.unwrap();
        self.cluster.write_configuration().unwrap();
        let is_refused = async || thief.poll(reservation).await.status == 401;
        wait_until("east uses its new ring, without a restart", is_refused).await;
        assert_eq!(buyer.poll(reservation).await.status, 200);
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
        assert_eq!(self.call_east(&thief, LIMITS).await, Some(200));
        let commands = "cargo ops certificate revoke west --yes; cargo ops certificate list";
        let listed = self.cluster.run_as_operator(commands).await.unwrap();
        let west: Vec<&str> = listed.lines().filter(|line| line.starts_with("west ")).collect();
        assert!(west[0].contains(" valid ") && west[1].contains(" revoked "), "{listed}");
        wait_until("all arbiters refuse the thief", async || refusals(&thief).await == 3).await;
        let is_refused = async || self.call_east(&thief, LIMITS).await == Some(503);
        wait_until("east refuses the thief, also on an open connection", is_refused).await;
        let (buyer, east) = (Buyer::at(self.east).await, self.east);
        let reaches_west = async || {
            let overview = call(east, &buyer.token, "GET", "/v1/me", &Value::Null).await.json();
            !overview["unreachable"].to_string().contains("west")
        };
        wait_until("east does not call the revoked key", async || !reaches_west().await).await;
        self.cluster.write_configuration().unwrap();
        assert_eq!(refusals(&self.client("west")).await, 0, "the replacement is refused");
        assert_eq!(self.call_east(&self.client("west"), LIMITS).await, Some(200));
        wait_until("west shows its new certificate, without a restart", reaches_west).await;
        let again = "cargo ops certificate revoke --file secrets/tls/revoked/west-* --yes 2>&1";
        let again = self.cluster.run_as_operator(again).await.unwrap();
        assert!(again.contains("revoked before"), "{again}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_secrets_of_one_region_give_no_rights_of_another_one() {
    let mut cluster = FullCluster::new(RunMode::Processes).await.unwrap();
    cluster.start_missing().await.unwrap();
    cluster.run_as_operator("cargo ops concert create demo --tier A=300@1000EUR").await.unwrap();
    // One node, not HAProxy: two nodes learn of a change at different times.
    let node = Config::load(&cluster.folder_of("east-node-1").join("node.toml")).unwrap();
    let east = node.public.listen;
    let mut theft = Theft { cluster, east };
    let buyer = Buyer::at(east).await;
    let is_open =
        async || ask(east, "GET", "/v1/concerts/demo", &[], b"").await.json()["state"] == "open";
    wait_until("the sale is open", is_open).await;
    let reservation = buyer.hold(1).await;
    let payment = buyer.payment(&reservation).await;
    theft.act_as_payment_provider(&reservation, &payment).await;
    theft.act_as_another_region(&buyer, &reservation).await;
    assert_eq!(buyer.poll(&reservation).await.json()["status"], "held");

    let sandbox = &theft.cluster.description.sandbox.as_ref().unwrap().url;
    pay(&harness::cluster::client::http().unwrap(), sandbox, &payment).await;
    let sold = buyer.until(&reservation, &["sold"]).await;
    let path = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    let ticket = buyer.call("GET", &path, &Value::Null).await.json();
    theft.act_as_issuer(ticket["code"].as_str().unwrap()).await;
    theft.act_as_reader_and_door_staff().await;
    theft.act_as_operator().await;
    theft.connect_without_tls().await;
    theft.revoke_west(&buyer, &reservation).await;
    theft.revoke_certificate_of_west().await;
}
