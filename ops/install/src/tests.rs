//! Runs `init` on files in a temporary folder.

mod alerts;
mod backups;
mod console;
mod human_check;
mod live_key;
mod tls_in_node;
mod upgrades;
mod wallets;

use crate::command::{EXAMPLE, InstallationReport, initialize};
use crate::description::InstallationFile;
use crate::record::InstallationRecord;
use crate::source::SourceText;
use cluster::ClusterFile;
use cluster::CommandFailure;
use cluster::certificate_facts::CertificateFacts;
use cluster::certificates::CertificateAuthority;
use cluster::home::ClusterHome;
use cluster::persons::PersonToken;
use cluster::secrets::{SecretFiles, read_master_keys, write_keys, write_once};
use rand::rngs::SmallRng;
use rand::{RngExt as _, SeedableRng as _};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;

const GUIDE: &str = include_str!("../../../docs/operations/install.md");

struct SellerFolder {
    folder: tempfile::TempDir,
    home: ClusterHome,
}

impl SellerFolder {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let home = ClusterHome::new(Some(folder.path().join("state"))).unwrap();
        let seller = Self { folder, home };
        for name in ["db-password", "redis-password", "smtp-password", "stripe-webhook"] {
            seller.put(name, format!("the-secret-in-{name}\r\n"));
        }
        seller.put("db-superuser-password", "the-superuser-s-secret");
        seller.put("s3-secret", "the-store-s-secret");
        seller.put("stripe-key", "sk_test_first");
        seller
    }

    fn put(&self, name: &str, content: impl AsRef<[u8]>) -> PathBuf {
        let path = self.folder.path().join(name);
        std::fs::write(&path, content).unwrap();
        path
    }

    fn init(&self, content: impl AsRef<[u8]>) -> InstallationReport {
        initialize(&self.home, &self.put("shop.toml", content), None).unwrap()
    }

    fn steps(&self, text: &str) -> Vec<String> {
        let (home, steps) = (self.home.path().to_str().unwrap(), self.init(text).steps);
        steps.iter().map(|step| step.to_string().replace(home, "H")).collect()
    }

    /// The error of a run, which must have changed nothing.
    fn refusal(&self, content: impl AsRef<[u8]>) -> String {
        let before = (self.home.path().exists(), self.files(""));
        let error = initialize(&self.home, &self.put("shop.toml", content), None).unwrap_err();
        assert_eq!(CommandFailure::exit_code(&error), 2, "{error:#}");
        assert_eq!((self.home.path().exists(), self.files("")), before);
        error.to_string()
    }

    fn files(&self, below: &str) -> BTreeMap<String, String> {
        let root = self.home.subfolder(below);
        let entries = walkdir::WalkDir::new(&root).into_iter().flatten();
        let read = |entry: walkdir::DirEntry| {
            let name = entry.path().strip_prefix(&root).unwrap().display().to_string();
            (name, String::from_utf8_lossy(&std::fs::read(entry.path()).unwrap()).into_owned())
        };
        entries.filter(|entry| entry.file_type().is_file()).map(read).collect()
    }

    fn config(&self, server: &str) -> Value {
        toml::from_str(&self.files("sites")[&format!("{server}/config.toml")]).unwrap()
    }
}

fn further_region(name: &str) -> String {
    format!(
        "[[site]]\nname = '{name}-1'\nhost = '{name}.internal'\nregion = '{name}'\narbiter = true\n\
         [[region]]\nname = '{name}'\nurl = 'https://{name}.example.org'\n\
         postgres = {{ hosts = ['a.{name}', 'b.{name}', '::1'], password_file = 'db-password' }}\n\
         redis = {{ hosts = ['a.{name}'], password_file = 'redis-password' }}\n"
    )
}

fn three_regions() -> String {
    [EXAMPLE, &further_region("west"), &further_region("south")].concat()
}

/// The example with all of its optional keys.
fn full_example() -> String {
    let is_key = |line: &&str| line.contains(" = ") || line.starts_with('[');
    let lines = EXAMPLE.lines().map(|line| line.trim_start_matches("# ")).filter(is_key);
    lines.collect::<Vec<_>>().join("\n")
}

/// The full example without `[console]` and the continuous backup, which Helm refuses.
fn example_for_helm() -> String {
    let example = full_example().replace("backup.continuous", "#");
    example.replace("[console]", "").replace("url = \"https://office", "#")
}

#[test]
fn one_machine_opens_only_the_shop_and_has_its_own_databases() {
    let seller = SellerFolder::new();
    let report = seller.init(EXAMPLE);
    assert!(EXAMPLE.lines().count() <= 34);
    assert_eq!(report.consoles, ["https://127.0.0.1:9081/console"]);
    assert_eq!(report.webhook_urls, ["https://tickets.example.org/v1/webhooks/stripe"]);

    let files = seller.files("sites/east-1");
    let both = [&files["node/config.toml"], &files["arbiter/config.toml"]];
    let listens = both.iter().flat_map(|text| text.lines()).filter(|it| it.contains("listen = "));
    assert_eq!(listens.map(|line| line.contains("127.0.0.1:")).collect::<Vec<_>>(), [true; 5]);
    assert_eq!(seller.config("east-1/proxy")["region"][0]["addresses"], json!(["0.0.0.0"]));
    assert_eq!(seller.config("east-1/node")["payments"], Value::Null);
    assert!(files["redis/redis.conf"].contains("appendfsync always"));
    assert!(files["postgres/setup.sql"].contains(files["node/east-postgres-password"].trim()));
    assert!(files["boxoffice-node.service"].contains("ProtectSystem=strict"));
    assert!(ClusterFile::read(&seller.home).unwrap().regions[0].door_token_file.exists());
}

#[test]
fn the_same_file_changes_nothing_in_any_encoding() {
    let seller = SellerFolder::new();
    seller.init(full_example());
    let before = seller.files("");
    let marked = format!("\u{feff}{}", full_example().replace('\n', "\r\n"));
    let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let big = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
    for bytes in [little, big, marked.into_bytes()] {
        assert!(seller.init(bytes).steps.is_empty());
        assert_eq!(seller.files(""), before);
    }
}

#[test]
fn a_mistake_is_named_with_its_line_and_nothing_is_written() {
    let seller = SellerFolder::new();
    for (right, wrong, expected) in [
        ("\"systemd\"", "\"sytemd\"", "2: `sytemd` is unknown: did you mean `systemd`?"),
        ("\"east-1\"", "\"east-1", "9: "),
        ("\"east-1\"", "'../$(id)'", "9: a name has"),
        ("host = \"", "host = \"a b", "10: \"a beast-1.example.org\" must be"),
        ("region = \"east\"", "region = 'north'", "11: no [[region]]"),
        ("arbiter =", "arbitre =", "12: `arbitre` is unknown: did you mean `arbiter`?"),
        ("# edge", "arbiter = true #", "13: duplicate key"),
        ("# edge", "ports.console = 8080 #", "13: \"node\" and \"console\" both have port 8080"),
        ("# backup.", "backup.folder = 'here' #", "5: must be an absolute path"),
        ("# backup.", "backup.keep_days = 0 #", "5: invalid value"),
        ("# backup.", "backup.skip_regions = ['north'] #", "5: no [[region]]"),
        ("# edge", "edge", "9: an edge needs [dns]"),
        ("https://tickets", "https://$(id)", "17: must be like"),
        ("# stripe = { key_file = \"", "stripe = { key_file = \"no-", "21: cannot read"),
        ("# node.", "node.seller_webhook.secret_file = 'none' #", "23: cannot read"),
        ("# [dns]", "[dns]\nzone = 'west.internal' #", "38: the edges answer"),
        ("'west-1'", "'east-1'", "36: another site has this name"),
        ("'west.internal'", "'localhost'", "37: other machines cannot reach"),
        ("arbiter = true", "", "46: 2 arbiters"),
        ("['a.south']", "['a.west']", "51: west has the same database or Redis"),
    ] {
        let refusal = seller.refusal(three_regions().replacen(right, wrong, 1));
        assert!(refusal.contains(&format!("shop.toml:{expected}")), "{wrong}: {refusal}");
    }
    assert!(seller.refusal(b"\n# caf\xe9\n").contains(":2: save the file as UTF-8"));
    assert!(seller.refusal("#".repeat(2 << 20)).contains("larger than 1 MiB"));
}

#[test]
fn a_damaged_file_is_accepted_or_refused_with_one_of_its_lines() {
    let (seller, mut random, mut refused) = (SellerFolder::new(), SmallRng::seed_from_u64(7), 0);
    for _ in 0..500 {
        let mut bytes = full_example().into_bytes();
        let at = random.random_range(0..bytes.len() - 40);
        match random.random_range(0..3) {
            0 => bytes[at] = random.random(),
            1 => bytes.truncate(at),
            _ => drop(bytes.drain(at..at + random.random_range(1..40_usize))),
        }
        let checked = SourceText::read(&seller.put("shop.toml", &bytes)).and_then(|source| {
            let file: InstallationFile = source.parse()?;
            crate::rules::check(&source, &file, &InstallationRecord::default())
        });
        let Err(error) = checked else { continue };
        let line: usize = error.to_string().split(':').nth(1).unwrap().parse().unwrap();
        assert!((1..=bytes.split(|byte| *byte == b'\n').count()).contains(&line), "{error}");
        refused += 1;
    }
    assert!((100..500).contains(&refused), "{refused}");
}

#[test]
fn changed_bundles_are_copied_to_the_paths_of_their_steps() {
    let seller = SellerFolder::new();
    assert!(seller.init(EXAMPLE).copy_commands.is_empty(), "there is one machine");

    let bundle = format!("{}/sites/west-1/", seller.home.path().display());
    let copy = format!("rsync -a --delete --mkpath {bundle} root@west.internal:{bundle}");
    assert_eq!(seller.init(three_regions()).copy_commands[1], copy);
    assert!(seller.init(three_regions()).copy_commands.is_empty(), "nothing has changed");
}

#[test]
fn growth_keeps_secrets_and_ids_and_names_its_steps_in_order() {
    let seller = SellerFolder::new();
    seller.init(EXAMPLE);
    let before = seller.files("secrets");
    let mut steps = seller.steps(&three_regions());
    steps.retain(|step| !step.contains("certbot"));
    let add = |id: u64, host: &str| {
        format!("here: boxoffice --home H arbiter add {id} https://{host}:7401 https://{host}:9081")
    };
    let expected = [
        "at east-1: sh H/sites/east-1/install.sh arbiter",
        "here: boxoffice --home H region add west",
        "here: boxoffice --home H region add south",
        "at east-1: sh H/sites/east-1/install.sh",
        "at west-1: sh H/sites/west-1/install.sh",
        "at south-1: sh H/sites/south-1/install.sh",
        &add(2, "west.internal"),
        &add(3, "south.internal"),
    ];
    assert_eq!(steps, expected);

    let after = seller.files("secrets");
    let extended: Vec<_> = before.keys().filter(|name| before[*name] != after[*name]).collect();
    assert_eq!(extended, ["east-key-ring.json", "master-keys.json", "ticket-public-keys.pem"]);
    assert_eq!(seller.config("east-1/arbiter")["cluster"]["join"], false);
    assert_eq!(seller.config("west-1/arbiter")["cluster"]["join"], true);
    assert_eq!(seller.config("west-1/node")["postgres"]["standby_hosts"], json!(["b.west", "::1"]));

    let node = "[[site]]\nname = 'west-2'\nhost = '10.0.2.2'\nregion = 'west'\n";
    let steps = seller.steps(&(three_regions() + node));
    let sites = ["east-1", "west-1", "south-1", "west-2"];
    assert_eq!(steps[..4], sites.map(|site| format!("at {site}: sh H/sites/{site}/install.sh")));
    assert_eq!(seller.files("secrets")["tls/west-key.pem"], after["tls/west-key.pem"]);
    assert_eq!(seller.config("west-1/proxy")["region"][0]["nodes"], json!(["10.0.2.2:8080"]));

    let steps = seller.steps(&three_regions().replace("west-1", "west-3"));
    assert_eq!(steps[0], "here: boxoffice --home H arbiter remove 2");
    assert_eq!(seller.config("south-1/arbiter")["id"], 3);
    assert_eq!(seller.config("west-3/arbiter")["id"], 4);
    assert!(seller.files("sites/west-1").is_empty());
}

#[test]
fn other_regions_call_all_sites_of_a_region_without_a_host() {
    let seller = SellerFolder::new();
    let node = "[[site]]\nname = 'west-2'\nhost = '10.0.2.2'\nregion = 'west'\n";
    let text = three_regions() + node + "ports.node_peer = 7500\n";
    seller.init(&text);
    let east = seller.config("east-1/node");
    assert_eq!(east["peers"]["west"], "https://west.internal:7400");
    assert_eq!(east["peer_nodes"], json!({ "west": ["https://10.0.2.2:7500"] }));
    assert_eq!(seller.config("west-1/node")["peer_nodes"], Value::Null);

    seller.init(text.replace("name = 'west'", "name = 'west'\nhost = 'all.west'"));
    let east = seller.config("east-1/node");
    assert_eq!(east["peers"]["west"], "https://all.west:7400");
    assert_eq!(east["peer_nodes"], Value::Null);
}

#[test]
fn regions_that_share_a_url_forward_webhooks() {
    let stripe = "stripe = { key_file = 'stripe-key', webhook_secret_file = 'stripe-webhook' }";
    let with_stripe = three_regions().replace("\nurl =", &format!("\n{stripe}\nurl ="));
    let with_sandbox = format!("sandbox_url = 'http://10.0.0.1:8090'\n{}", three_regions());
    for text in [with_stripe, with_sandbox] {
        for (west_url, expected) in [("https://west.", true), ("https://tickets.", false)] {
            let seller = SellerFolder::new();
            seller.init(text.replace("https://west.", west_url));
            for node in ["east-1/node", "west-1/node", "south-1/node"] {
                assert_eq!(seller.config(node)["payments"]["webhooks_to_all_regions"], expected);
            }
        }
    }
}

#[test]
fn changes_that_lose_data_and_the_home_of_a_trial_are_refused() {
    let (seller, text) = (SellerFolder::new(), three_regions());
    seller.init(&text);
    assert!(seller.refusal(EXAMPLE).contains(":16: region west is missing"));
    assert!(seller.refusal(text.replace("west.internal", "w")).contains(":37: this arbiter must"));
    assert!(seller.refusal(text.replace("-1'", "-2'")).contains("keep most of the arbiters"));
    assert!(seller.refusal(text.replace("systemd", "compose")).contains("target is \"systemd\""));

    let trial = SellerFolder::new();
    trial.home.create().unwrap();
    SecretFiles::ensure(&trial.home, []).unwrap();
    assert!(trial.refusal(EXAMPLE).contains("local trial"));
}

#[test]
fn all_servers_know_the_owner_and_a_later_region_knows_all_people() {
    let seller = SellerFolder::new();
    seller.init(EXAMPLE);
    let owner = PersonToken::find(&seller.home, "owner").unwrap().unwrap();
    let ann = PersonToken::ensure(&seller.home, "ann.lee", Default::default()).unwrap();
    seller.init(three_regions() + "[[arbiters.operators.tokens]]\nname = 'by-hand'\n");

    let expected = json!([{ "name": "by-hand" }, ann.arbiter_entry(), owner.arbiter_entry()]);
    assert_eq!(seller.config("east-1/arbiter")["operators"]["tokens"], expected);
    let west = "west".parse().unwrap();
    let expected = json!([ann.node_entry(&west), owner.node_entry(&west)]);
    assert_eq!(seller.config("west-1/node")["admin"]["operators"], expected);
}

#[test]
fn a_bundle_is_private_and_has_only_the_secrets_of_its_site() {
    let seller = SellerFolder::new();
    seller.init(three_regions());
    let (bundle, mut secrets) = (seller.files("sites/east-1"), seller.files("secrets"));
    secrets.retain(|_, secret| bundle.values().any(|text| text.contains(secret.trim())));
    secrets.retain(|name, _| !name.contains("east") && !name.contains("arbiter-1"));
    let shared: Vec<_> = secrets.into_keys().collect();
    assert_eq!(shared, ["arbiter-reader-token", "gate-secret", "operator-token", "tls/ca.pem"]);
    for entry in walkdir::WalkDir::new(seller.home.subfolder("sites")) {
        assert_eq!(entry.unwrap().path().metadata().unwrap().permissions().mode() & 0o077, 0);
    }
}

#[test]
fn rotated_secrets_and_renewed_certificates_reach_the_bundle() {
    let seller = SellerFolder::new();
    seller.init(full_example());
    let authority = CertificateAuthority::open(&seller.home.secrets().join("tls")).unwrap();
    let bundled = seller.home.subfolder("sites/east-1/node/east.pem");
    let mut ending = CertificateFacts::read(&bundled).unwrap().renewal();
    ending.not_after = ending.not_before + std::time::Duration::from_hours(24);
    let issued = authority.issue("east", &ending).unwrap();
    let key = CertificateFacts::read(&issued.certificate_file).unwrap().key;
    write_once(&seller.home.secrets().join("east-payment-key"), "sk_test_rotated").unwrap();

    assert_eq!(seller.steps(&full_example()), ["at east-1: sh H/sites/east-1/install.sh"]);
    let renewed = CertificateFacts::read(&bundled).unwrap();
    assert!(renewed.key == key && !renewed.needs_renewal());
    assert_eq!(seller.files("sites")["east-1/node/east-payment-key"], "sk_test_rotated");
    let stripe = ClusterFile::read(&seller.home).unwrap().stripe.unwrap();
    assert_eq!(cluster::read_secret(&stripe.key_file).unwrap(), "sk_test_rotated");

    seller.put("stripe-key", "sk_test_second\n");
    seller.init(full_example());
    assert_eq!(seller.files("sites")["east-1/node/east-payment-key"], "sk_test_second");
}

#[test]
fn the_seller_s_text_stays_text() {
    let text = "\"$(id)\" `id` %n ${HOME}\n- {{ .Values }}";
    for target in ["systemd", "compose", "helm"] {
        let mut seller = SellerFolder::new();
        seller.home = ClusterHome::new(Some(seller.folder.path().join("it's $x"))).unwrap();
        let file = example_for_helm()
            .replace("systemd", target)
            .replace("\"east-1\"", "'east'\narbiter_host = 'arbiter.example.org'")
            .replace("\"Tickets <tickets@example.org>\"", &json!(text).to_string());
        assert!(seller.init(file).steps[0].command.contains(r#"/it's "'$x/sites/east'/"#));

        let mut files = seller.files("sites/east");
        let config = files.remove("node/config.toml").unwrap_or_else(|| {
            let values: Value = files.remove("values.yaml").unwrap().parse().unwrap();
            values["node"]["files"]["config.toml"].as_str().unwrap().to_owned()
        });
        assert_eq!(toml::from_str::<Value>(&config).unwrap()["mail"]["from"], text);
        assert!(files.values().all(|other| !other.contains("$(id)")));
    }
}

#[test]
fn the_guide_invites_the_owner_after_ten_commands_and_one_edited_file() {
    let (first, _) = GUIDE.split_once("## After the first ticket").unwrap();
    let blocks = first.split("```sh\n").skip(1).map(|rest| rest.split_once("```").unwrap().0);
    let commands = blocks.collect::<String>().replace("\\\n    ", "");
    assert!(commands.lines().count() <= 10 && !commands.contains([';', '&', '|']), "{commands}");
    assert_eq!(commands.matches("editor ").count(), 1);
    assert!(commands.ends_with(" --role admin\n"));
    for step in SellerFolder::new().steps(&console::with_console(EXAMPLE)) {
        let step = step.replace("here: boxoffice --home H", "boxoffice");
        let command = step.replace("at east-1: ", "").replace("H/", "~/.local/share/boxoffice/");
        assert!(commands.contains(&command), "{command}");
    }
}

#[test]
fn a_region_of_the_guide_has_the_login_for_backups_and_an_edited_profile_is_kept() {
    let seller = SellerFolder::new();
    seller.init(EXAMPLE);
    std::fs::write(seller.home.cluster_file(), "edited").unwrap();
    for name in ["west-db", "west-db-superuser", "west-redis"] {
        seller.put(name, "a-secret");
    }
    let west = GUIDE.split_once("```toml").unwrap().1.split_once("```").unwrap().0;
    seller.init([EXAMPLE, west, &further_region("south")].concat());

    let profile = ClusterFile::read(&seller.home).unwrap();
    assert!(profile.regions[1].postgres.superuser_password_file.as_ref().unwrap().exists());
    assert_eq!(seller.files("")["cluster.json.old"], "edited");
}

#[test]
fn the_guide_replaces_a_lost_machine_with_five_commands() {
    let guide = include_str!("../../../docs/operations/backups.md");
    let section = guide.split("\n## ").find(|it| it.starts_with("A new machine")).unwrap();
    let commands = section.split_once("```sh\n").unwrap().1.split_once("```").unwrap().0;
    assert!(commands.replace("\\\n", "").lines().count() <= 5, "{commands}");
    assert!(!commands.contains([';', '&', '|']), "{commands}");
    for line in commands.lines().filter(|line| !line.starts_with("boxoffice ")) {
        assert!(GUIDE.contains(line), "the installation has no {line}");
    }
}

#[test]
fn the_seller_and_its_logo_reach_the_nodes_of_all_regions() {
    let seller = SellerFolder::new();
    let text = three_regions() + "[seller]\nname = 'Tide & \"Co\"'\nlogo_file = 'logo.png'\n";
    let refusal = seller.refusal(&text);
    assert!(refusal.contains(&format!(":{}: cannot read", text.lines().count())), "{refusal}");

    seller.put("logo.png", b"\x89PNG\r\n\x1a\n\0");
    seller.init(&text);
    for node in ["east-1/node", "west-1/node", "south-1/node"] {
        let expected = json!({ "name": "Tide & \"Co\"", "logo_file": "seller-logo_file" });
        assert_eq!(seller.config(node)["seller"], expected);
        assert_eq!(seller.files("sites")[&format!("{node}/seller-logo_file")], "iVBORw0KGgoA");
    }
}

#[test]
fn the_seller_s_texts_reach_the_nodes() {
    let seller = SellerFolder::new();
    seller.put("en.ftl", b"free = Gratis\r\n");
    seller.init(&(three_regions() + "[[seller.texts]]\nlanguage = 'en'\ntext_file = 'en.ftl'\n"));
    let name = "seller-texts-1-text_file";
    assert_eq!(seller.config("west-1/node")["seller"]["texts"][0]["text_file"], name);
    assert_eq!(seller.files("sites")[&format!("west-1/node/{name}")], "free = Gratis\n");
}

#[test]
fn a_redis_user_reaches_the_node_and_the_profile() {
    let seller = SellerFolder::new();
    seller.init(full_example().replace("redis = {", "redis = { user = 'shop',"));
    assert_eq!(seller.config("east-1/node")["redis"]["username"], "shop");
    let profile = ClusterFile::read(&seller.home).unwrap();
    assert_eq!(profile.regions[0].redis.user.as_deref(), Some("shop"));
}

#[test]
fn the_run_after_an_interrupted_one_prints_its_steps() {
    let (seller, undisturbed) = (SellerFolder::new(), SellerFolder::new());
    for text in [EXAMPLE.to_owned(), three_regions()] {
        // The profile cannot be written, which happens after all bundles.
        let obstacle = seller.home.cluster_file().with_extension("new");
        std::fs::create_dir_all(&obstacle).unwrap();
        initialize(&seller.home, &seller.put("shop.toml", &text), None).unwrap_err();
        std::fs::remove_dir(obstacle).unwrap();
        let bundles = seller.files("sites");

        assert_eq!(seller.steps(&text), undisturbed.steps(&text));
        assert_eq!(seller.files("sites"), bundles);
    }
}

#[test]
fn the_keys_and_lists_of_an_upgrade_reach_the_bundle() {
    let seller = SellerFolder::new();
    seller.home.create().unwrap();
    let mut master = region_api::MasterKeys::new(&rand::random()).unwrap();
    master.add_region(&region_api::RegionName::new("east").unwrap());
    write_keys(&seller.home.secrets().join("master-keys.json"), &master).unwrap();
    write_once(&seller.home.secrets().join("legacy-tickets.json"), &"x".repeat(2 << 20)).unwrap();
    let converted = seller.files("secrets");

    seller.init(EXAMPLE);
    let node = seller.files("sites/east-1/node");
    for name in ["east-key-ring.json", "legacy-tickets.json"] {
        assert!(node[name] == converted[name], "{name} differs");
    }
    let section = json!({ "tickets_file": "legacy-tickets.json" });
    assert_eq!(seller.config("east-1/node")["legacy"], section);
}

#[test]
fn revoked_keys_and_a_changed_password_reach_the_bundle() {
    let seller = SellerFolder::new();
    seller.init(full_example());
    let file = seller.home.secrets().join("master-keys.json");
    let mut master = read_master_keys(&file).unwrap();
    master.revoke(&region_api::RegionName::new("east").unwrap()).unwrap();
    write_keys(&file, &master).unwrap();
    let revoked = seller.files("secrets");
    seller.put("db-password", "another");

    assert_eq!(seller.steps(&full_example()), ["at east-1: sh H/sites/east-1/install.sh"]);
    let node = seller.files("sites/east-1/node");
    assert_eq!(node["east-key-ring.json"], revoked["east-key-ring.json"]);
    assert_eq!(node["given_east-postgres-password"], "another");
}

#[test]
fn the_first_arbiter_has_its_later_name_from_the_start() {
    let seller = SellerFolder::new();
    for (text, listen) in
        [(EXAMPLE.to_owned(), "127.0.0.1:7401"), (three_regions(), "0.0.0.0:7401")]
    {
        seller.init(text);
        let config = seller.config("east-1/arbiter");
        assert_eq!(config["peer_listen"], listen);
        assert_eq!(config["cluster"]["members"][0]["peer_url"], "https://east-1.example.org:7401");
        let file = seller.home.subfolder("sites/east-1/arbiter/arbiter-1.pem");
        let facts = CertificateFacts::read(&file).unwrap();
        assert_eq!(facts.names, ["east-1.example.org"]);
        assert_eq!(facts.addresses, [crate::host::LOOPBACK]);
    }
}

#[test]
fn a_new_zone_gets_its_delegation_and_a_certificate() {
    let seller = SellerFolder::new();
    seller.init(full_example());
    let steps = seller.steps(&full_example().replace("shop.example.org", "buy.example.org"));
    assert!(steps[1].ends_with("to ns1.buy.example.org (192.0.2.53)"), "{steps:?}");
    assert!(steps[2].contains("for tickets.example.org and buy.example.org"), "{steps:?}");
}

#[test]
fn a_shop_with_a_new_name_gets_a_new_certificate() {
    let seller = SellerFolder::new();
    seller.init(EXAMPLE);
    let steps = seller.steps(&EXAMPLE.replace("https://tickets", "https://seats"));
    assert!(steps.len() == 2 && steps[1].ends_with("-d seats.example.org"), "{steps:?}");
}
