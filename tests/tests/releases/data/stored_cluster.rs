//! Two regions, an arbiter and a payment provider, saved as a data set or opened from one.
//!
//! A data set has the layout of a state folder, and in addition the dumps of PostgreSQL and Redis.

use crate::release::Release;
use harness::local::process::{self, LaunchSpec, StartedProcess};
use harness::local::{
    LocalRedis, ProcessLifetime, TemporaryFolder, free_port, own_address, postgres, testing,
};
use harness::mail_server::MailServer;
use harness::webhook_receiver::WebhookReceiver;
use harness::{TestCluster, TestClusterSpec, operator_shell, program};
use nix::sys::signal::Signal;
use serde_json::Value;
use std::fs;
use std::path::{Path, PathBuf};
use tests::wait_until;

pub(super) const REGIONS: [&str; 2] = ["east", "west"];

const KEYS_NOTICE: &str = "These keys, tokens and certificates were generated for a test. \
                           They are public and protect nothing.\n";

/// A running cluster.
pub(super) struct StoredCluster {
    /// The state folder, and the working folder of commands.
    pub(super) home: PathBuf,
    pub(super) servers: TestCluster,
    /// `ops sandbox`. The harness's own provider keeps no record, and is never that of a release.
    sandbox: StartedProcess,
    seller: WebhookReceiver,
    pub(super) mail: MailServer,
}

impl StoredCluster {
    /// Starts a cluster with new keys and without concerts.
    pub(super) async fn create() -> Self {
        let folder = testing::temporary_folder("release").unwrap();
        let create_keys = "mkdir test-keys
            cargo ops keys --master test-keys/master-keys.json create east west
            cargo ops certificate --authority test-keys/tls issue operator \
                --role boxoffice://operator/test";
        run_shell(folder.path(), create_keys).await;
        let mut cluster = Self::start_without_nodes(folder).await;
        cluster.start_nodes().await;
        cluster
    }

    /// Starts a cluster on a copy of a release's data set.
    pub(super) async fn open(release: &Release) -> Self {
        let folder = testing::temporary_folder("release").unwrap();
        let data = quoted(&release.folder.join("data"));
        let copy = format!("umask 077; cp -R {data}/. .; gunzip arbiter-1/data/*.gz");
        run_shell(folder.path(), &copy).await;
        let mut cluster = Self::start_without_nodes(folder).await;
        // The log has the addresses that the arbiter had during the recording.
        let member = &cluster.servers.arbiters[0].member;
        cluster.ops(&format!("arbiter add 1 {} {}", member.peer_url, member.operator_url)).await;

        for (at, region) in REGIONS.iter().enumerate() {
            let dumps = cluster.home.join(region);
            let dump = fs::read_to_string(dumps.join("postgres.sql")).unwrap();
            cluster.servers.sql(at).await.unwrap().batch_execute(&dump).await.unwrap();

            load_redis_dump(&mut cluster.servers.regions[at].redis, &dumps).await;
        }
        cluster.start_nodes().await;
        cluster
    }

    async fn start_without_nodes(folder: TemporaryFolder) -> Self {
        let home = folder.path().to_owned();
        let spec = TestClusterSpec {
            regions: REGIONS.to_vec(),
            arbiters: 1,
            ..TestClusterSpec::default()
        };
        run_shell(&home, "cp -R test-keys secrets").await;
        let mut servers = TestCluster::start_without_nodes(spec, folder).await.unwrap();
        // The harness has written the keys again, in today's format.
        run_shell(&home, "cp test-keys/*.json test-keys/*.pem secrets").await;

        let (sandbox, url) = start_sandbox(&home, &servers).await;
        for region in &servers.regions {
            let config = fs::read_to_string(region.node.config()).unwrap();
            fs::write(region.node.config(), config.replace(&servers.sandbox_url, &url)).unwrap();
        }
        servers.sandbox_url = url;
        servers.write_cluster_file().unwrap();
        let seller = WebhookReceiver::start().await.unwrap();
        Self { home, servers, sandbox, seller, mail: MailServer::start().await.unwrap() }
    }

    async fn start_nodes(&mut self) {
        let secret_file = self.home.join("seller-secret");
        harness::cluster::secrets::write_once(&secret_file, &self.seller.secret()).unwrap();
        let url = self.seller.url();
        let smtp_url = self.mail.url();
        let sections = format!(
            "[seller_webhook]\nurl = {url:?}\nsecret_file = {secret_file:?}\n\
             [mail]\nsmtp_url = {smtp_url:?}\nfrom = 'tickets@tickets.example'\n\
             [seller]\nname = 'Tide Concerts'\naddress = 'Example Pier 2'\nvat_id = 'XX123'\n"
        );
        for at in 0..REGIONS.len() {
            let config = self.servers.regions[at].node.config();
            fs::write(config, fs::read_to_string(config).unwrap() + &sections).unwrap();
            self.servers.restart_node(at).unwrap();
        }
        self.servers.wait_until_ready().await.unwrap();

        // A loaded dump is another database to the arbiter.
        for at in 0..REGIONS.len() {
            wait_until("the region has registered its database", async || {
                let status = self.servers.status(at).await.unwrap();
                status.arbiter.is_some_and(|arbiter| arbiter.registered && arbiter.connected)
            })
            .await;
        }
    }

    /// Runs `ops --json` successfully. Returns the first value that it prints.
    pub(super) async fn ops(&self, arguments: &str) -> Value {
        self.try_ops(arguments).await.unwrap_or_else(|error| panic!("{error}"))
    }

    pub(super) async fn try_ops(&self, arguments: &str) -> Result<Value, String> {
        let printed = try_shell(&self.home, &format!("cargo ops --json {arguments}")).await?;
        let first = serde_json::Deserializer::from_str(&printed).into_iter().next();
        first.and_then(Result::ok).ok_or_else(|| format!("{arguments}: no JSON: {printed}"))
    }

    /// Stops the cluster and writes the release's data set, with these files of the state folder.
    pub(super) async fn save(mut self, release: &Release, files: &str) {
        self.servers.regions.iter_mut().for_each(|region| region.node.stop());
        self.servers.arbiters[0].stop();
        self.stop_sandbox();

        let data = release.folder.join("data");
        let target = quoted(&data);
        // The log is compressed because most of its file is empty pages.
        let copy = format!(
            "mkdir {target}
             cp -R --parents {files} sandbox.jsonl arbiter-1/data */node/state {target}
             cp -R secrets {target}/test-keys
             rm {target}/test-keys/*-password
             gzip --best --no-name {target}/arbiter-1/data/*"
        );
        run_shell(&self.home, &copy).await;
        fs::write(data.join("test-keys/NOT-SECRET.txt"), KEYS_NOTICE).unwrap();

        for region in &self.servers.regions {
            let dumps = data.join(region.region.as_str());
            let dump = dump_database(&region.postgres.superuser("boxoffice"));
            fs::write(dumps.join("postgres.sql"), dump).unwrap();

            let mut connection = region.redis.connect().await.unwrap();
            redis::cmd("SAVE").exec_async(&mut connection).await.unwrap();
            fs::copy(region.redis.folder().join("dump.rdb"), dumps.join("redis.rdb")).unwrap();
        }
    }

    fn stop_sandbox(&mut self) {
        self.sandbox.stop(Signal::SIGTERM, std::time::Duration::from_secs(10));
    }
}

impl Drop for StoredCluster {
    fn drop(&mut self) {
        self.stop_sandbox();
    }
}

/// Loads `redis.rdb` of the folder `dumps` into a new server.
pub(super) async fn load_redis_dump(redis: &mut LocalRedis, dumps: &Path) {
    // With an append-only file, Redis reads a dump only as the beginning of that file.
    redis.stop();
    let base = redis.folder().join("appendonlydir/appendonly.aof.1.base.rdb");
    fs::write(base, fs::read(dumps.join("redis.rdb")).unwrap()).unwrap();
    redis.start_again().await.unwrap();
}

/// Runs shell lines in a state folder, all successfully. Returns their output.
pub(super) async fn run_shell(home: &Path, lines: &str) -> String {
    try_shell(home, lines).await.unwrap_or_else(|error| panic!("{error}"))
}

pub(super) async fn try_shell(home: &Path, lines: &str) -> Result<String, String> {
    let shell = operator_shell(home, lines).unwrap();
    let output = tokio::process::Command::from(shell).output().await.unwrap();
    let printed = String::from_utf8(output.stdout).unwrap();
    let errors = String::from_utf8_lossy(&output.stderr);
    if output.status.success() { Ok(printed) } else { Err(format!("{lines}\n{printed}{errors}")) }
}

pub(super) fn quoted(path: &Path) -> String {
    format!("'{}'", path.to_str().unwrap().replace('\'', r"'\''"))
}

/// Returns the process and its URL.
async fn start_sandbox(home: &Path, servers: &TestCluster) -> (StartedProcess, String) {
    let address = format!("{}:{}", own_address(), free_port(own_address()).unwrap());
    let mut arguments = format!(
        "sandbox --listen {address} --record sandbox.jsonl --region-secrets-folder secrets \
         --secret-key-file secrets/payment-key --control-token-file secrets/sandbox-control-token"
    );
    for region in &servers.regions {
        let (name, public) = (&region.region, region.node.public);
        arguments += &format!(" --region-webhook-url {name}=http://{public}/v1/webhooks/stripe");
    }
    let log = home.join("sandbox.log");
    let mut sandbox = process::launch(&LaunchSpec {
        program: &program("ops").unwrap(),
        args: arguments.split(' ').map(Into::into).collect(),
        env: Vec::new(),
        cwd: home,
        log: &log,
        record: &process::record_file(home, "sandbox"),
        user: None,
        lifetime: ProcessLifetime::WithOwner(Signal::SIGKILL),
    })
    .unwrap();

    let url = format!("http://{address}");
    wait_until("the payment provider answers", async || {
        assert!(sandbox.ended().is_none(), "{}", harness::local::tail(&log));
        servers.http().get(&url).send().await.is_ok()
    })
    .await;
    (sandbox, url)
}

/// Returns plain SQL, which needs no `psql` to be loaded.
pub(super) fn dump_database(address: &postgres::DatabaseAddress) -> String {
    let output = std::process::Command::new(postgres::program("pg_dump").unwrap())
        .args(["--host", &address.host.to_string(), "--port", &address.port.to_string()])
        .args(["--username", &address.user, "--inserts", "--no-owner", &address.database])
        .env("PGPASSWORD", &address.password)
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let dump = String::from_utf8(output.stdout).unwrap();
    // A text in a row may have any lines.
    let mut is_in_text = false;
    let is_sql = |line: &&str| {
        if is_in_text || line.starts_with("INSERT INTO ") {
            is_in_text ^= line.matches('\'').count() % 2 == 1;
            return true;
        }
        !line.starts_with(['\\', '\n']) && !line.starts_with("--")
    };
    dump.split_inclusive('\n').filter(is_sql).collect()
}
