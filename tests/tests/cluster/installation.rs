//! Installations made with the program `boxoffice` and the bundles of `init` alone.

use harness::cluster::{client, read_secret};
use harness::local::process::{self, LaunchSpec, StartedProcess};
use harness::local::{
    LocalPostgres, LocalRedis, PostgresPurpose, PostgresSpec, ProcessLifetime, RedisSpec,
    free_port, own_addresses, tail, testing,
};
use harness::program;
use nix::sys::signal::Signal;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::net::{Ipv4Addr, SocketAddr};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::Duration;
use tests::buyer::{Buyer, pay, reservation};
use tests::raw_http::call;
use tests::wait_until;
use uuid::Uuid;

const REGIONS: [&str; 3] = ["east", "west", "south"];
const PASSWORD: &str = "the-password-of-this-test";
const SHOP_PORT: u16 = 8000;

/// The seller's home, and a folder for each machine.
struct SellerMachines {
    folder: tempfile::TempDir,
    running: BTreeMap<String, StartedProcess>,
}

impl SellerMachines {
    fn new() -> Self {
        let machines = Self { folder: tempfile::tempdir().unwrap(), running: BTreeMap::new() };
        write_private(&machines.path("password"), PASSWORD);
        machines
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn assert_running(&self) {
        self.running.values().for_each(|server| server.ensure_running().unwrap());
    }

    /// Runs a command line that begins with `boxoffice`.
    fn try_run(&self, line: &str) -> Output {
        let mut command = Command::new(program("boxoffice").unwrap());
        command.args(line.split(' ').skip(1)).current_dir(self.folder.path());
        command.env("BOXOFFICE_HOME", self.path("state")).output().unwrap()
    }

    /// The output of a command that succeeds.
    fn run(&self, line: &str) -> String {
        let output = self.try_run(line);
        assert!(output.status.success(), "{line}: {output:?}");
        String::from_utf8(output.stdout).unwrap()
    }

    fn json(&self, arguments: &str) -> Value {
        self.assert_running();
        self.run(&format!("boxoffice --json {arguments}")).parse().unwrap()
    }

    fn init(&self, text: &str) -> Value {
        fs::write(self.path("shop.toml"), text).unwrap();
        self.json("init shop.toml")
    }

    /// Starts a server, after it has stopped the earlier one of that name.
    fn start(&mut self, name: &str, line: &str) {
        if let Some(mut earlier) = self.running.remove(name) {
            earlier.stop(Signal::SIGTERM, Duration::from_secs(30));
        }
        let started = process::launch(&LaunchSpec {
            program: &program("boxoffice").unwrap(),
            args: line.split(' ').skip(1).map(Into::into).collect(),
            env: Vec::new(),
            cwd: self.folder.path(),
            log: &self.path(&format!("{name}.log")),
            record: &process::record_file(self.folder.path(), name),
            user: None,
            lifetime: ProcessLifetime::WithOwner(Signal::SIGTERM),
        });
        self.running.insert(name.to_owned(), started.unwrap());
    }

    /// The files of a server in a bundle of any target.
    fn bundled(&self, site: &str, server: &str) -> BTreeMap<String, String> {
        let bundle = self.path("state/sites").join(site);
        if let Ok(values) = fs::read_to_string(bundle.join("values.yaml")) {
            let values: Value = values.parse().unwrap();
            return serde_json::from_value(values[server]["files"].clone()).unwrap();
        }
        let read = |file: fs::DirEntry| {
            (file.file_name().into_string().unwrap(), fs::read_to_string(file.path()).unwrap())
        };
        fs::read_dir(bundle.join(server)).unwrap().flatten().map(read).collect()
    }

    /// Copies a server's files to its machine. Returns whether its configuration is a new one.
    fn copy(&self, site: &str, server: &str) -> bool {
        let folder = self.path(&format!("{site}/boxoffice-{server}"));
        let data = self.path(&format!("{site}/data"));
        fs::create_dir_all(data.with_file_name(format!("data-{server}"))).unwrap();
        let before = fs::read(folder.join("config.toml")).ok();
        for (name, text) in self.bundled(site, server) {
            let text = text.replace("/var/lib/boxoffice", data.to_str().unwrap());
            write_private(&folder.join(name), &text);
        }
        before != fs::read(folder.join("config.toml")).ok()
    }

    fn count_arbiters(&self, role: &str) -> usize {
        let status = self.json("arbiter status");
        status["arbiters"].as_array().unwrap().iter().filter(|it| it["role"] == role).count()
    }

    /// Follows the steps of `init`, and takes the place of `install.sh` and systemd.
    fn follow(&mut self, report: &Value) {
        for step in report["steps"].as_array().unwrap() {
            let command = step["command"].as_str().unwrap();
            let Some(site) = step["site"].as_str() else {
                self.run(command);
                continue;
            };
            let bundle = command.strip_prefix("sh ").unwrap().strip_suffix("/install.sh").unwrap();
            for server in ["arbiter", "node", "proxy"] {
                let unit = fs::read_to_string(format!("{bundle}/boxoffice-{server}.service"));
                let unit = unit.unwrap().replace("/etc", self.path(site).to_str().unwrap());
                let line = |key: &str| unit.lines().find_map(|it| it.strip_prefix(key)).unwrap();
                if self.copy(site, server) {
                    self.run(line("ExecStartPre="));
                    self.start(&format!("{site}-{server}"), line("ExecStart="));
                }
            }
        }
    }
}

impl Drop for SellerMachines {
    fn drop(&mut self) {
        for (name, mut server) in std::mem::take(&mut self.running) {
            if std::thread::panicking() {
                eprintln!("{name}:\n{}", tail(&self.path(&format!("{name}.log"))));
            }
            // A proxy has to end its HAProxy.
            let signal = if name.ends_with("proxy") { Signal::SIGTERM } else { Signal::SIGKILL };
            server.stop(signal, Duration::from_secs(30));
        }
    }
}

fn write_private(file: &Path, text: &str) {
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    fs::write(file, text).unwrap();
    fs::set_permissions(file, fs::Permissions::from_mode(0o600)).unwrap();
}

/// Starts the seller's servers on `localhost`: a database and a Redis for each region.
async fn start_databases(folder: &Path) -> (LocalPostgres, Vec<LocalRedis>) {
    let address = Ipv4Addr::LOCALHOST;
    let postgres = LocalPostgres::start(PostgresSpec {
        folder: folder.join("postgres"),
        address,
        port: free_port(address).unwrap(),
        password: PASSWORD.to_owned(),
        purpose: PostgresPurpose::Tests,
        lifetime: ProcessLifetime::WithOwner(Signal::SIGQUIT),
    });
    let (postgres, mut queues) = (postgres.await.unwrap(), Vec::new());
    for region in REGIONS {
        postgres.ensure_database("boxoffice", PASSWORD, region).await.unwrap();
        let redis = LocalRedis::start(RedisSpec {
            folder: folder.join(region),
            address,
            port: free_port(address).unwrap(),
            password: PASSWORD.to_owned(),
            extra: Vec::new(),
            lifetime: ProcessLifetime::WithOwner(Signal::SIGKILL),
        });
        queues.push(redis.await.unwrap());
    }
    (postgres, queues)
}

fn describe_region(name: &str, host: Ipv4Addr, postgres: u16, redis: u16) -> String {
    let server = "hosts = ['localhost'], password_file = 'password'";
    format!(
        "[[site]]\nname = '{name}'\nhost = '{host}'\nregion = '{name}'\narbiter = true\n\
         [[region]]\nname = '{name}'\nurl = 'http://{host}:{SHOP_PORT}'\n\
         postgres = {{ {server}, port = {postgres}, database = '{name}' }}\n\
         redis = {{ {server}, port = {redis} }}\nnode.redis.response_timeout_ms = 10000\n"
    )
}

async fn wait_for_page(machines: &SellerMachines, http: &reqwest::Client, url: &str) {
    let is_served = async || {
        machines.assert_running();
        http.get(url).send().await.is_ok_and(|it| it.status().is_success())
    };
    wait_until(url, is_served).await;
}

/// Buys one ticket, and returns its code.
async fn buy(
    machines: &SellerMachines,
    shop: SocketAddr,
    concert: &str,
    provider: Option<&str>,
) -> Value {
    let http = client::http().unwrap();
    wait_for_page(machines, &http, &format!("http://{shop}/readyz")).await;
    wait_for_page(machines, &http, &format!("http://{shop}/v1/concerts/{concert}")).await;
    let buyer = Buyer::at(shop).await;
    let id = reservation(&buyer.ask_for(concert, "A", Uuid::new_v4(), 1).await);
    buyer.until(&id, &["held"]).await;
    let payment = buyer.payment(&id).await;
    if let Some(provider) = provider {
        pay(&http, provider, &payment).await;
    }
    let sold = buyer.until(&id, &["sold"]).await;
    let path = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    buyer.call("GET", &path, &Value::Null).await.json()["code"].clone()
}

#[tokio::test]
async fn one_machine_sells_a_free_ticket_and_grows_to_three_regions() {
    let data = testing::temporary_server_folder("installation").unwrap();
    let (postgres, queues) = start_databases(&data.path().canonicalize().unwrap()).await;
    let (hosts, port) = (own_addresses(), postgres.superuser("postgres").port);
    let regions =
        [0_usize, 1, 2].map(|at| describe_region(REGIONS[at], hosts[at], port, queues[at].port()));
    let shops = hosts.map(|host| SocketAddr::from((host, SHOP_PORT)));
    let mut machines = SellerMachines::new();

    let report = machines.init(&format!("target = 'systemd'\n{}", regions[0]));
    machines.follow(&report);
    let http = client::http_trusting([&machines.path("state/secrets/tls/ca.pem")]).unwrap();
    wait_for_page(&machines, &http, report["consoles"][0].as_str().unwrap()).await;
    wait_for_page(&machines, &http, &format!("http://{}/readyz", shops[0])).await;
    machines.run("boxoffice concert create free --tier A=30@0EUR");
    let first = buy(&machines, shops[0], "free", None).await;

    let provider = format!("http://{}:8090", hosts[0]);
    let grown = format!("target = 'systemd'\nsandbox_url = '{provider}'\n{}", regions.concat());
    let report = machines.init(&grown);
    let mut sandbox = format!(
        "boxoffice sandbox --listen {}:8090 --secret-key-file state/secrets/payment-key \
         --control-token-file state/secrets/sandbox-control-token \
         --region-secrets-folder state/secrets",
        hosts[0]
    );
    for (region, url) in REGIONS.iter().zip(report["webhook_urls"].as_array().unwrap()) {
        sandbox += &format!(" --region-webhook-url {region}={}", url.as_str().unwrap());
    }
    machines.start("sandbox", &sandbox);
    machines.follow(&report);
    for shop in shops {
        wait_for_page(&machines, &http, &format!("http://{shop}/readyz")).await;
    }
    wait_until("two followers", async || machines.count_arbiters("follower") == 2).await;

    machines.run("boxoffice concert create paid --tier A=300@20.00EUR");
    futures::future::join_all(shops.map(|shop| buy(&machines, shop, "paid", Some(&provider))))
        .await;
    let door = read_secret(&machines.path("state/secrets/west-door-token")).unwrap();
    let code = json!({ "code": first });
    let check = call(shops[1], &door, "POST", "/v1/tickets/check", &code).await.json();
    assert!(check["valid"] == true && check["first_use"] == true, "{check}");
    assert_eq!(machines.json("verify")["ok"], true);
}

#[tokio::test]
async fn commands_work_before_the_machine_has_its_name_and_the_shop_its_certificate() {
    let data = testing::temporary_server_folder("installation").unwrap();
    let (postgres, queues) = start_databases(&data.path().canonicalize().unwrap()).await;
    let (shop, port) = (Ipv4Addr::LOCALHOST, postgres.superuser("postgres").port);
    let ports =
        ["node", "node_peer", "node_admin", "arbiter", "console", "console_public", "redirect"]
            .map(|name| format!("ports.{name} = {}\n", free_port(shop).unwrap()));
    let site = format!("host = 'east.invalid'\nshop_listen = '{shop}'\n{}", ports.concat());
    let region = describe_region("east", shop, port, queues[0].port());
    let region = region.replace(&format!("host = '{shop}'"), &site).replace("http:", "https:");
    let public = free_port(shop).unwrap();
    let region = region.replace(&format!(":{SHOP_PORT}'"), &format!(":{public}'"));
    let console = format!("console.url = 'https://localhost:{public}'");

    let mut machines = SellerMachines::new();
    let report = machines.init(&format!("target = 'systemd'\n{console}\n{region}"));
    machines.follow(&json!({ "steps": [report["steps"][0]] }));
    let is_registered =
        async || machines.json("region list")["regions"][0]["last_report"].is_string();
    wait_until("the region has reported", is_registered).await;

    let created = machines.run("boxoffice concert create free --tier A=30@0EUR");
    assert!(created.contains("in east: open"), "{created}");
    assert_eq!(machines.json("verify")["ok"], true);

    doctor_finds_the_console_once_it_has_a_certificate(&machines).await;
    let last = report["steps"].as_array().unwrap().last().unwrap()["command"].as_str().unwrap();
    let invited = machines.run(last);
    assert!(invited.contains(&format!("https://localhost:{public}/console/invitation#")));
}

async fn doctor_finds_the_console_once_it_has_a_certificate(machines: &SellerMachines) {
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
    write_private(&machines.path("fullchain.pem"), &made.cert.pem());
    write_private(&machines.path("privkey.pem"), &made.signing_key.serialize_pem());
    let results = || {
        let line = "boxoffice --json doctor --no-purchase --shop-ca-file fullchain.pem";
        let report: Value = serde_json::from_slice(&machines.try_run(line).stdout).unwrap();
        let lines = report["checks"].as_array().unwrap().iter();
        Vec::from_iter(lines.filter(|it| it["check"] == "console").map(|it| it["result"].clone()))
    };
    assert_eq!(results(), ["failed"]);

    std::os::unix::fs::symlink("east", machines.path("etc")).unwrap();
    let mut hook = Command::new("sh");
    hook.args(["state/sites/east/boxoffice-deploy-certificate", "--console", "."]);
    assert!(hook.current_dir(machines.path("")).env("DESTDIR", ".").status().unwrap().success());
    wait_until("HAProxy passes the console on", async || results() == ["ok", "ok"]).await;
}

#[test]
fn the_servers_accept_the_configurations_of_all_targets() {
    let example = SellerMachines::new().run("boxoffice init --example");
    let example = example.replace("\"east-1\"", "'east'");
    let lines = example.lines().map(|line| line.trim_start_matches("# "));
    let keys: Vec<_> = lines.filter(|it| it.contains(" = ") || it.starts_with('[')).collect();
    let full = keys.join("\n").replace("[[site]]", "[[site]]\narbiter_host = 'localhost'");
    let full = full.replace("host = \"east-1.example.org\"", "host = '127.0.0.1'");
    // The shop and the node are on one machine.
    let full = full.replace("192.0.2.80", "127.0.0.1");
    let compose = full.replace("backup.continuous", "#");
    let helm = compose.replace("[console]", "").replace("url = \"https://office", "#");

    let cases = [("systemd", &example), ("systemd", &full), ("compose", &compose), ("helm", &helm)];
    for (target, text) in cases {
        let machines = SellerMachines::new();
        for name in ["db-password", "db-superuser-password", "redis-password", "smtp-password"] {
            write_private(&machines.path(name), PASSWORD);
        }
        write_private(&machines.path("s3-secret"), PASSWORD);
        write_private(&machines.path("stripe-key"), &format!("sk_test_{PASSWORD}"));
        write_private(&machines.path("stripe-webhook"), &format!("whsec_{PASSWORD}"));
        machines.init(&text.replace("systemd", target));

        let edge = (*text != example).then_some("edge");
        for server in ["node", "arbiter", "proxy"].into_iter().chain(edge) {
            machines.copy("east", server);
            let flags = format!("--config east/boxoffice-{server}/config.toml --check");
            machines.run(&match server {
                "proxy" => format!("boxoffice serve edge {flags} proxy east"),
                _ => format!("boxoffice serve {server} {flags}"),
            });
        }
    }
}
