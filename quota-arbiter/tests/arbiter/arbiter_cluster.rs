//! Starts arbiters as real processes, with certificates of an authority that exists only during the
//! test.

use harness::StateWait;
use std::{
    collections::BTreeMap,
    net::Ipv4Addr,
    path::{Path, PathBuf},
    process::ExitStatus,
    time::{Duration, Instant},
};
use tests::certificates::{CertificateAuthority, IssuedCertificate};

use harness::local::{
    ProcessLifetime, TemporaryFolder, free_port, own_address,
    process::{LaunchSpec, StartedProcess, launch},
    testing::temporary_folder,
};
use nix::sys::signal::Signal;
use serde_json::{Value, json};

/// An arbiter process.
pub(crate) struct ArbiterProcess {
    pub(crate) id: u64,
    pub(crate) address: Ipv4Addr,
    peer_port: u16,
    operator_port: u16,
    pub(crate) console_port: u16,
    pub(crate) folder: PathBuf,
    started: Option<StartedProcess>,
}

/// A cluster of arbiters.
pub(crate) struct ArbiterCluster {
    pub(crate) authority: CertificateAuthority,
    pub(crate) operator: reqwest::Client,
    pub(crate) arbiters: BTreeMap<u64, ArbiterProcess>,
    pub(crate) folder: TemporaryFolder,
    pub(crate) extra: String,
}

/// Names and personal tokens of operators.
pub(crate) const OPERATORS: [(&str, &str); 2] =
    [("bea", "the-token-of-bea"), ("cem", "the-token-of-cem")];

pub(crate) fn sha256(text: &str) -> String {
    use sha2::Digest as _;
    hex::encode(sha2::Sha256::digest(text))
}

pub(crate) const TOKEN: &str = "the-operators-token-of-a-test";
pub(crate) const READER_TOKEN: &str = "the-readers-token-of-a-test";

impl ArbiterProcess {
    pub(crate) fn url(&self, path: &str) -> String {
        format!("https://{}:{}{path}", self.address, self.peer_port)
    }

    pub(crate) fn operator_url(&self, path: &str) -> String {
        format!("https://{}:{}{path}", self.address, self.operator_port)
    }

    pub(crate) fn peer_address(&self) -> (Ipv4Addr, u16) {
        (self.address, self.peer_port)
    }

    pub(crate) fn operator_address(&self) -> (Ipv4Addr, u16) {
        (self.address, self.operator_port)
    }

    pub(crate) fn log(&self) -> String {
        std::fs::read_to_string(self.folder.join("log")).unwrap_or_default()
    }

    pub(crate) fn data(&self) -> PathBuf {
        self.folder.join("data")
    }

    pub(crate) fn config(&self) -> PathBuf {
        self.folder.join("arbiter.toml")
    }

    pub(crate) fn kill(&mut self) {
        if let Some(mut started) = self.started.take() {
            started.stop(Signal::SIGKILL, Duration::from_secs(10));
        }
    }

    pub(crate) fn stop(&mut self) {
        if let Some(mut started) = self.started.take() {
            started.stop(Signal::SIGTERM, Duration::from_secs(20));
        }
    }

    pub(crate) fn pid(&self) -> i32 {
        self.started.as_ref().unwrap().record.pid()
    }

    pub(crate) fn is_running(&self) -> bool {
        self.started.is_some()
    }

    pub(crate) async fn exit_status_within(&mut self, most: Duration) -> Option<ExitStatus> {
        self.started.as_mut()?.exits_within(most).await
    }

    pub(crate) fn start_with(&mut self, env: &[(&str, &str)]) {
        let program = harness::program("quota-arbiter").unwrap();
        let env = env.iter().map(|(key, value)| ((*key).into(), (*value).into())).collect();
        let started = launch(&LaunchSpec {
            program: &program,
            args: vec!["--config".into(), self.config().into()],
            env,
            cwd: &self.folder,
            log: &self.folder.join("log"),
            record: &self.folder.join("record"),
            user: None,
            lifetime: ProcessLifetime::WithOwner(Signal::SIGKILL),
        });
        self.started = Some(started.unwrap());
    }
}

impl ArbiterCluster {
    /// Starts `count` arbiters and waits for a leader. `extra` is added to every configuration,
    /// before the first section.
    pub(crate) async fn start(count: u64, extra: &str) -> Self {
        let mut cluster = Self::prepare(count, extra);
        for arbiter in cluster.arbiters.values_mut() {
            arbiter.start_with(&[]);
        }
        cluster.wait_for_leader().await;
        cluster
    }

    /// Starts three arbiters whose leader stays through a stall of two seconds, and waits until
    /// all of them know the leader. An election takes three to six seconds.
    pub(crate) async fn start_steady(extra: &str) -> Self {
        let cluster = Self::start(3, &format!("tick_ms = 300\n{extra}")).await;
        let anonymous = cluster.authority.client(None);
        for arbiter in cluster.arbiters.values() {
            tests::wait_until("the arbiter knows the leader", async || {
                let answer = anonymous.get(arbiter.operator_url("/readyz")).send().await;
                answer.is_ok_and(|answer| answer.status() == 200)
            })
            .await;
        }
        cluster
    }

    pub(crate) fn prepare(count: u64, extra: &str) -> Self {
        let authority = CertificateAuthority::new("the cluster's");
        let operator = authority.client(Some(&authority.issue(&["boxoffice://operator/ann"], &[])));
        let folder = temporary_folder("arbiters").unwrap();
        let mut cluster = Self {
            authority,
            operator,
            arbiters: BTreeMap::new(),
            folder,
            extra: extra.to_owned(),
        };
        for id in 1..=count {
            cluster.create_arbiter_folder(id);
        }
        let members = cluster.members();
        for id in 1..=count {
            cluster.configure(id, &members, false);
        }
        cluster
    }

    pub(crate) fn members(&self) -> Vec<Value> {
        let member = |arbiter: &ArbiterProcess| {
            json!({"id": arbiter.id, "address": arbiter.url(""),
            "people": arbiter.operator_url("")})
        };
        self.arbiters.values().map(member).collect()
    }

    /// Creates the folder of an arbiter, with certificates.
    pub(crate) fn create_arbiter_folder(&mut self, id: u64) {
        let folder = self.folder.path().join(id.to_string());
        std::fs::create_dir_all(&folder).unwrap();
        let address = own_address();
        let (peer_port, operator_port) = (free_port(address).unwrap(), free_port(address).unwrap());
        let certificate = self.authority.issue(&[&format!("boxoffice://arbiter/{id}")], &[address]);
        write_certificates(&folder, &self.authority.pem, &certificate);
        write_secret(&folder.join("token"), TOKEN);
        write_secret(&folder.join("reader-token"), READER_TOKEN);
        let (console_port, started) = (free_port(Ipv4Addr::LOCALHOST).unwrap(), None);
        self.arbiters.insert(
            id,
            ArbiterProcess { id, address, peer_port, operator_port, console_port, folder, started },
        );
    }

    /// The console's own address at an arbiter, as in a local cluster.
    pub(crate) fn console_url(&self, id: u64) -> String {
        format!("http://localhost:{}", self.arbiters[&id].console_port)
    }

    pub(crate) fn configure(&self, id: u64, members: &[Value], join: bool) {
        let arbiter = &self.arbiters[&id];
        let folder = arbiter.folder.display();
        let members = members.iter().map(|member| {
            format!(
                "{{ id = {}, peer_url = {}, operator_url = {} }}",
                member["id"], member["address"], member["people"]
            )
        });
        let tokens = OPERATORS.iter().map(|(name, token)| {
            let sha256 = sha256(token);
            format!("[[operators.tokens]]\nname = \"{name}\"\ntoken_sha256 = \"{sha256}\"\n")
        });
        let text = format!(
            r#"
id = {id}
data_dir = "{folder}/data"
peer_listen = "{address}:{peer_port}"
operator_listen = "{address}:{operator_port}"
{extra}
[tls]
ca_file = "{folder}/ca.pem"
certificate_file = "{folder}/cert.pem"
key_file = "{folder}/key.pem"
[operators]
token_file = "{folder}/token"
reader_token_file = "{folder}/reader-token"
{tokens}
[console]
url = "http://localhost:{console_port}"
listen = "127.0.0.1:{console_port}"
[cluster]
join = {join}
regions = ["east", "west"]
members = [{members}]
"#,
            address = arbiter.address,
            peer_port = arbiter.peer_port,
            operator_port = arbiter.operator_port,
            console_port = arbiter.console_port,
            extra = self.extra,
            tokens = tokens.collect::<String>(),
            members = members.collect::<Vec<_>>().join(", "),
        );
        std::fs::write(arbiter.config(), text).unwrap();
    }

    /// The id of the arbiter that answers a linearizable read without a redirect.
    pub(crate) async fn wait_for_leader(&self) -> u64 {
        self.leader_within(Duration::from_secs(30)).await.unwrap_or_else(|| {
            let logs = self.arbiters.values().map(ArbiterProcess::log).collect::<Vec<_>>();
            panic!("no leader\n{}", logs.join("\n---\n"))
        })
    }

    pub(crate) async fn leader_within(&self, most: Duration) -> Option<u64> {
        let wait = StateWait::at_most(most).every_ms(20);
        loop {
            for arbiter in self.arbiters.values().filter(|arbiter| arbiter.is_running()) {
                let asked =
                    self.operator.get(arbiter.url("/v1/cluster")).timeout(Duration::from_secs(2));
                if asked.send().await.is_ok_and(|answer| answer.status() == 200) {
                    return Some(arbiter.id);
                }
            }
            let is_alive =
                |it: &ArbiterProcess| it.started.as_ref().is_some_and(|it| it.record.alive());
            if !self.arbiters.values().any(is_alive) || !wait.pause().await {
                return None;
            }
        }
    }

    /// Sends a request to the leader, and repeats it while there is none.
    pub(crate) async fn send_to_leader(
        &self,
        method: reqwest::Method,
        path: &str,
        body: Option<&Value>,
    ) -> (u16, Value) {
        let end = Instant::now() + Duration::from_secs(30);
        loop {
            let leader = self.wait_for_leader().await;
            let mut request =
                self.operator.request(method.clone(), self.arbiters[&leader].url(path));
            if let Some(body) = body {
                request = request.json(body);
            }
            if let Ok(answer) = request.send().await
                && ![307, 503].contains(&answer.status().as_u16())
            {
                return (answer.status().as_u16(), answer.json().await.unwrap_or_default());
            }
            assert!(Instant::now() < end, "{path} is not answered");
        }
    }

    /// Adds an arbiter and waits until it votes.
    pub(crate) async fn add_arbiter(&mut self, id: u64) {
        self.create_arbiter_folder(id);
        self.configure(id, &self.members(), true);
        let arbiter = &self.arbiters[&id];
        let member = json!({"id": id, "address": arbiter.url(""),
            "people": arbiter.operator_url("")});
        let (status, body) =
            self.send_to_leader(reqwest::Method::POST, "/v1/cluster/members", Some(&member)).await;
        assert_eq!(status, 200, "{body}");
        self.arbiters.get_mut(&id).unwrap().start_with(&[]);
        let wait = StateWait::seconds(30).every_ms(50);
        loop {
            self.arbiters[&id].started.as_ref().unwrap().ensure_running().unwrap();
            let cluster = self.get("/v1/cluster").await;
            let mut members = cluster["members"].as_array().unwrap().iter();
            if members.any(|member| member["id"] == id && member["role"] == "follower") {
                return;
            }
            assert!(wait.pause().await, "{cluster}\n{}", self.arbiters[&id].log());
        }
    }

    pub(crate) async fn get(&self, path: &str) -> Value {
        let (status, body) = self.send_to_leader(reqwest::Method::GET, path, None).await;
        assert_eq!(status, 200, "{path}: {body}");
        body
    }

    /// Creates or changes a concert with these tiers.
    pub(crate) async fn put_concert(&self, name: &str, total: u64) -> Value {
        let definition = json!({"title": "A night", "sale_opens_at": "2030-01-01T00:00:00Z",
            "tiers": [{"tier": "A", "price": {"amount": 100, "currency": "EUR"}, "total": total}]});
        let (status, body) = self
            .send_to_leader(
                reqwest::Method::PUT,
                &format!("/v1/concerts/{name}"),
                Some(&definition),
            )
            .await;
        assert_eq!(status, 200, "{body}");
        body
    }

    /// Names of the concerts that one arbiter knows; a stale read.
    pub(crate) async fn known_concerts(&self, id: u64) -> Vec<String> {
        let url = self.arbiters[&id].url("/v1/concerts?stale=true");
        let Ok(answer) = self.operator.get(url).send().await else { return Vec::new() };
        let body: Value = answer.json().await.unwrap_or_default();
        let concerts = body["concerts"].as_array().cloned().unwrap_or_default();
        concerts
            .iter()
            .filter_map(|concert| concert["concert"].as_str().map(str::to_owned))
            .collect()
    }

    /// Waits until an arbiter knows a concert.
    pub(crate) async fn wait_for_concert(&self, id: u64, concert: &str) {
        let wait = StateWait::seconds(30).every_ms(20);
        while !self.known_concerts(id).await.iter().any(|known| known == concert) {
            assert!(
                wait.pause().await,
                "arbiter {id} does not know {concert}\n{}",
                self.arbiters[&id].log()
            );
        }
    }
}

pub(crate) fn write_secret(path: &Path, text: &str) {
    use std::os::unix::fs::PermissionsExt as _;
    std::fs::write(path, text).unwrap();
    std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o600)).unwrap();
}

pub(crate) fn write_certificates(folder: &Path, ca: &str, certificate: &IssuedCertificate) {
    std::fs::write(folder.join("ca.pem"), ca).unwrap();
    std::fs::write(folder.join("cert.pem"), &certificate.pem).unwrap();
    write_secret(&folder.join("key.pem"), &certificate.key);
}

/// A region of the test, with its certificate.
pub(crate) struct RegionClient {
    pub(crate) name: &'static str,
    pub(crate) client: reqwest::Client,
    pub(crate) epoch: Option<u64>,
}

pub(crate) const IDENTITY: &str = "7:1:000102030405060708090a0b0c0d0e0f";

impl RegionClient {
    pub(crate) fn new(cluster: &ArbiterCluster, name: &'static str) -> Self {
        let certificate = cluster.authority.issue(&[&format!("boxoffice://region/{name}")], &[]);
        Self { name, client: cluster.authority.client(Some(&certificate)), epoch: None }
    }

    pub(crate) fn sync_body(&self, rows: Value) -> Value {
        json!({"sync": {"version": 1, "region": self.name, "identity": IDENTITY, "incarnation": 0,
            "epoch": self.epoch, "pools": rows}})
    }

    pub(crate) fn row(pool: &str, granted: u64, queued: u64) -> Value {
        json!({"pool": pool,
            "counters": {"granted": granted, "returned": 0, "held_in": 0, "released": 0,
                "sold": 0, "refunded": 0},
            "demand": {"queued": queued,
                "head_quantities": if queued > 0 { vec![2] } else { vec![] }, "rate_per_min": 0}})
    }

    pub(crate) async fn post(
        &self,
        cluster: &ArbiterCluster,
        path: &str,
        body: &Value,
    ) -> (u16, Value) {
        let end = Instant::now() + Duration::from_secs(30);
        loop {
            let leader = cluster.wait_for_leader().await;
            let url = cluster.arbiters[&leader].url(&format!("/v1/regions/{}/{path}", self.name));
            let answer = self.client.post(url).json(body).send().await.unwrap();
            let status = answer.status().as_u16();
            // Like a real region, the client follows a change of leadership.
            if ![307, 503].contains(&status) || Instant::now() > end {
                return (status, answer.json().await.unwrap_or_default());
            }
        }
    }

    /// Registers an empty database.
    pub(crate) async fn register(&mut self, cluster: &ArbiterCluster) {
        self.register_database(cluster, Value::Null).await;
    }

    /// Registers the same database again, without any tickets, after the arbiters were restored.
    pub(crate) async fn register_again(&mut self, cluster: &ArbiterCluster) {
        let database = json!({"epoch": self.epoch, "rows": {}});
        self.epoch = None;
        self.register_database(cluster, database).await;
    }

    async fn register_database(&mut self, cluster: &ArbiterCluster, database: Value) {
        let (status, view) = self.post(cluster, "sync", &self.sync_body(json!([]))).await;
        assert_eq!(status, 200, "{view}");
        let body = json!({"version": 1, "register": {"region": self.name, "identity": IDENTITY,
            "incarnation": view["sync"]["incarnation"],
            "epoch_as_read": view["sync"]["epoch"], "database": database}});
        let (status, answer) = self.post(cluster, "register", &body).await;
        assert_eq!(status, 200, "{answer}");
        self.epoch = Some(
            answer["answer"]["registered"]["epoch"].as_u64().unwrap_or_else(|| panic!("{answer}")),
        );
    }
}
