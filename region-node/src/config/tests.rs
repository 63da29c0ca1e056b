//! Tests of a node's configuration: defaults, and the texts of errors.

use super::*;
use expect_test::{Expect, expect};
use region_api::wire::diagnosis::ProviderKeyMode;

const GOOD: &str = r#"
region = "east"
state_dir = "state"
[public]
listen = "127.0.11.1:8080"
base_url = "http://127.0.11.1:8080"
[admin]
listen = "127.0.11.1:9080"
operator_token_file = "op"
door_token_file = "door"
[postgres]
host = "127.0.11.1"
user = "boxoffice"
database = "boxoffice"
[redis]
urls = ["redis://127.0.11.1:6379"]
[keys]
ring_file = "ring.json"
[payments]
provider = "sandbox"
api_url = "http://127.0.41.1:8090"
secret_key_file = "sk"
webhook_secret_file = "whsec"
[peer_port]
listen = "127.0.11.1:7400"
ca_file = "ca"
certificate_file = "east"
key_file = "east-key"
[peers]
west = "https://127.0.12.1:7400"
"#;

#[test]
fn missing_keys_have_defaults() {
    let config = Config::from_toml(GOOD, "node.toml").unwrap();
    assert_eq!(config.roles, [NodeRole::Intake, NodeRole::Allocator, NodeRole::Recycler]);
    assert_eq!(
        (config.postgres.port, config.intake.batch_items_max, config.intake.shards),
        (5432, 512, 8)
    );
    assert_eq!((config.intake.queue_max, config.intake.capacity_per_s), (10_000_000, None));
    assert!(!config.uses_https() && config.is_sandbox());
    assert_eq!(
        (config.public.trusted_proxies.len(), config.public.limits.requests_max),
        (6, 30_000)
    );
}

#[test]
fn a_real_check_for_humans_needs_both_keys_and_plain_host_names() {
    for (keys, wrong) in [
        ("provider = 'sandbox'", None),
        ("provider = 'hcaptcha'\nsite_key = 'k'\nsecret_file = 's'", None),
        ("provider = 'turnstile'\nsecret_file = 's'", Some("human_check.site_key")),
        ("provider = 'turnstile'\nsite_key = 'k'", Some("human_check.secret_file")),
        ("provider = 'sandbox'\nhostnames = ['https://a.example']", Some("human_check.hostnames")),
    ] {
        let error = Config::from_toml(&format!("{GOOD}[human_check]\n{keys}"), "node.toml").err();
        assert_eq!(error.as_ref().map(|error| error.key.as_str()), wrong, "{keys}");
    }
}

#[test]
fn the_example_of_the_package_is_valid() {
    let example = include_str!("../../../packages/region-node.example.toml");
    let config = Config::from_toml(example, "config.toml").unwrap();
    assert!(config.arbiter.is_some() && !config.is_sandbox());
}

#[test]
fn a_mistake_in_the_seller_s_table_is_explained() {
    let lines = [
        "name = ' '".to_owned(),
        "address = \"Quay 1\\nRotterdam\"".to_owned(),
        format!("contact = '{}'", "话".repeat(101)),
        "colour = 'red'".to_owned(),
        "colour = '#ff0'".to_owned(),
        "colour = '#000080'".to_owned(),
        "terms_url = 'javascript:void(0)'".to_owned(),
        "imprint_url = 'https://user:word@tickets.example'".to_owned(),
        "picture_hosts = ['*.example']".to_owned(),
        format!("picture_hosts = {:?}", ["a.example"; 11]),
        "time_zone = 'Berlin'".to_owned(),
        "country = 'Germany'".to_owned(),
        "e_invoices = true".to_owned(),
        "e_invoices = true\ncountry = 'DE'\nvat_id = '123456789'".to_owned(),
    ];
    let expected = [
        "seller.name: is empty: write a text, or leave the key out",
        "seller.address: must be one line without control characters",
        "seller.contact: has 101 characters, and may have 100",
        "seller.colour: \"red\" is no colour such as #d6336c",
        "seller.colour: #ffff00 has a contrast of 1.07 to 1 on light pages (#ffffff), and needs 3",
        "seller.colour: #000080 has a contrast of 1.17 to 1 on dark pages (#101217), and needs 3",
        "seller.terms_url: must be an http or https address",
        "seller.imprint_url: must be an http or https address without user or password",
        "seller.picture_hosts.0: \"*.example\" is no host such as pictures.example",
        "seller.picture_hosts: may name at most 10 hosts",
        "seller.time_zone: must be a time zone such as",
        "seller.country: must be a code of ISO 3166-1",
        "seller.country: is needed for electronic invoices",
        "seller.vat_id: must begin with the letters of its country",
    ];
    for (line, expected) in lines.iter().zip(expected) {
        let error = Config::from_toml(&format!("{GOOD}[seller]\n{line}"), "node.toml").unwrap_err();
        let said = format!("{}: {}", error.key, error.problem);
        assert!(said.starts_with(expected), "{said}");
    }
}

#[test]
fn the_seller_in_the_example_of_the_package_is_valid() {
    let example = include_str!("../../../packages/region-node.example.toml");
    let table = example.split("\n\n").find(|part| part.starts_with("# [seller]")).unwrap();
    let lines: Vec<_> = table.lines().map(|line| line.trim_start_matches("# ")).collect();
    let config = Config::from_toml(&format!("{GOOD}{}", lines.join("\n")), "/etc/node.toml");
    assert_eq!(config.unwrap().seller.logo_file.unwrap(), Path::new("/etc/logo.png"));
}

#[test]
fn plain_http_to_another_machine_is_accepted_with_a_warning() {
    let warnings = |url: &str| {
        let text = GOOD.replace("http://127.0.41.1:8090", url);
        let text = format!("{text}[jwt]\njwks_url = '{url}'\nissuer = 'i'\naudience = 'a'");
        Config::from_toml(&text, "node.toml").unwrap().plain_http_warnings().join("\n")
    };
    for url in ["https://id.example", "http://127.0.0.1", "http://[::1]", "http://localhost"] {
        assert_eq!(warnings(url), "", "{url}");
    }
    expect![[r#"
        payments.api_url uses plain HTTP: others on its network can read the API key
        jwt.jwks_url uses plain HTTP: others on its network can sign in as any user"#]]
    .assert_eq(&warnings("http://id.example"));
}

#[test]
fn the_tls_port_needs_its_own_address_and_an_https_shop() {
    let read = |scheme: &str, keys: &str| {
        let text = GOOD.replace("base_url = \"http", &format!("base_url = \"{scheme}"));
        let text = format!("{text}[public.tls]\ncertificate_file = 'c'\nkey_file = 'k'\n{keys}");
        Config::from_toml(&text, "/etc/node.toml")
    };
    let config = read("https", "listen = '[::]:443'").unwrap();
    assert!(!config.is_sandbox() && config.certificate_files().contains(&"/etc/c".into()));
    let idle_timeout_s = config.public.tls.unwrap().idle_timeout_ms / 1_000;
    assert!(idle_timeout_s > common_api::limits::POLL_GAP_MAX_S);
    for (scheme, keys, wrong) in [
        ("http", "listen = '[::]:443'", "public.base_url"),
        ("https", "listen = '127.0.11.1:8080'", "public.tls.listen"),
        ("https", "listen = '[::]:443'\nidle_timeout_ms = 90", "public.tls.idle_timeout_ms"),
    ] {
        assert_eq!(read(scheme, keys).unwrap_err().key, wrong);
    }
}

fn check(change: impl Fn(&str) -> String, expected: Expect) {
    expected.assert_eq(&Config::from_toml(&change(GOOD), "node.toml").unwrap_err().to_string());
}

#[test]
fn a_database_beyond_loopback_gets_tls_unless_it_is_turned_off() {
    let remote = GOOD
        .replace("[postgres]", "[postgres]\nstandby_hosts = ['10.0.0.2']")
        .replace("redis://127.0.11.1", "redis://queue.example.org");
    let with = |value: &str| {
        let key = |table: &str| format!("[{table}]\nca_file = '{value}'");
        remote.replace("[postgres]", &key("postgres")).replace("[redis]", &key("redis"))
    };
    let system = Some(database_tls::SYSTEM_AUTHORITY_FILE);
    for (text, expected) in [
        (GOOD.to_owned(), None),
        (remote.clone(), system),
        (with("system"), system),
        (with("off"), None),
        (with("ca.pem"), Some("/etc/ca.pem")),
    ] {
        let Config { postgres, redis, .. } = Config::from_toml(&text, "/etc/node.toml").unwrap();
        let found = [postgres.authority_file(), redis.authority_file()];
        assert_eq!(found, [expected; 2].map(|it| it.map(PathBuf::from)), "{text}");
        assert_eq!(postgres.with_advice().contains("ca_file = \"off\""), expected == system);
    }
}

#[test]
fn the_wait_for_redis_is_one_second_by_default_and_at_most_a_minute() {
    let with = |ms: u64| GOOD.replace("[redis]", &format!("[redis]\nresponse_timeout_ms = {ms}"));
    let read = |text: &str| Config::from_toml(text, "node.toml").unwrap().redis.response_timeout_ms;
    assert_eq!((read(GOOD), read(&with(60_000))), (1_000, 60_000));
    for refused in [999, 60_001] {
        check(
            |_| with(refused),
            expect![
                "configuration key `redis.response_timeout_ms` (node.toml): must be between 1000 \
                 and 60000"
            ],
        );
    }
}

#[test]
fn every_error_names_the_key_and_the_file() {
    check(
        |t| t.replace("region = \"east\"", ""),
        expect!["configuration key `region` (node.toml): is missing"],
    );
    check(
        |t| t.replace("127.0.11.1:9080", "nowhere"),
        expect!["configuration key `admin.listen` (node.toml): invalid socket address syntax"],
    );
    check(
        |t| t.replace("[postgres]", "[postgres]\npool_size = \"many\""),
        expect![
            "configuration key `postgres.pool_size` (node.toml): invalid type: found string \
                 \"many\", expected usize"
        ],
    );
    check(
        |t| t.replace("[intake]", "").replace("[keys]", "[intake]\nshards = 5000\n[keys]"),
        expect!["configuration key `intake.shards` (node.toml): must be between 1 and 1024"],
    );
    check(
        |t| t.replace("west =", "east ="),
        expect!["configuration key `peers` (node.toml): names this region itself"],
    );
    check(
        |t| {
            format!(
                "{t}\n[arbiter]\nurls = [\"http://a\"]\nca_file = \"c\"\n\
                     certificate_file = \"c\"\nkey_file = \"k\""
            )
        },
        expect!["configuration key `arbiter.urls` (node.toml): must be https addresses"],
    );
    check(
        |t| format!("{t}\n[mail]\nsmtp_url = \"smtps://a:b@c\"\nfrom = \"a@example.org\""),
        expect![
            "configuration key `mail.smtp_url` (node.toml): must not contain a password; write \
                 it into `mail.password_file`"
        ],
    );
    check(
        |t| t.replace("[keys]", "[keys]\nrings = 1"),
        expect![
            "configuration key `keys.rings` (node.toml): is unknown; expected one of \
                 ring_file"
        ],
    );
}

#[test]
fn variables_of_other_programs_are_ignored() {
    figment::Jail::expect_with(|jail| {
        for variable in ["BOXOFFICE_HOME", "BOXOFFICE_ARBITER_CONFIG", "BOXOFFICE_EDGE_LOG__FORMAT"]
        {
            jail.set_env(variable, "text");
        }
        jail.set_env("BOXOFFICE_NODE_INTAKE__SHARDS", "3");
        assert_eq!(Config::from_toml(GOOD, "node.toml").unwrap().intake.shards, 3);
        Ok(())
    });
}

#[test]
fn further_nodes_belong_to_a_peer_and_use_https() {
    check(
        |t| t.replace("[peers]", "[peer_nodes]\nwset = ['https://b']\n[peers]"),
        expect!["configuration key `peer_nodes` (node.toml): names a region not in `peers`"],
    );
    check(
        |t| t.replace("[peers]", "[peer_nodes]\nwest = ['http://b']\n[peers]"),
        expect!["configuration key `peer_nodes` (node.toml): must be https addresses"],
    );
}

#[test]
fn other_regions_are_called_only_with_a_certificate() {
    check(
        |t| t.replace("https://127.0.12.1", "http://127.0.12.1"),
        expect!["configuration key `peers` (node.toml): must be https addresses"],
    );
    let mut config = Config::from_toml(GOOD, "node.toml").unwrap();
    config.peer_port = None;
    assert!(config.check().is_err());
}

#[test]
fn the_operators_port_needs_a_decision_about_tls_beyond_loopback() {
    let with = |tls: &str| {
        let text = GOOD.replace("127.0.11.1:9080\"", &format!("10.0.1.11:9080\"\n{tls}"));
        Config::from_toml(&text, "node.toml").map_err(|error| error.to_string())
    };
    with("tls = 'off'").unwrap();
    with("tls = { certificate_file = 'a', key_file = 'b' }").unwrap();
    for wrong in ["", "tls = 'on'", "tls = { key_file = 'b' }"] {
        let error = with(wrong).unwrap_err();
        assert!(error.contains("`admin.tls`") && error.contains("certificate_file"), "{error}");
    }
}

#[test]
fn payment_settings_that_cannot_work_are_refused() {
    let with = |line: &str| {
        Config::from_toml(&GOOD.replace("[payments]", &format!("[payments]\n{line}")), "node.toml")
    };
    let config = with("methods.eur = ['card', 'ideal']").unwrap();
    assert_eq!(config.payments.refund_days()["EUR"]["ideal"], 180);
    assert_eq!(config.payments.methods_by_currency()["EUR"], ["card", "ideal"]);
    let payments = with("publishable_key = 'pk_test_1'").unwrap().payments;
    let warns = |mode| payments.publishable_key_warning(mode).is_some();
    assert_eq!([ProviderKeyMode::Test, ProviderKeyMode::Live].map(warns), [false, true]);
    for (line, cause) in [
        ("publishable_key = 'sk_live_1'", "must begin with pk_"),
        ("methods.EUR = ['sepa_debit']", "confirm at once"),
        ("methods.USD = ['ideal']", "ideal takes only EUR"),
        ("methods.EUO = ['card']", "not a currency"),
        ("methods.EUR = []", "at least one"),
        ("methods.EUR = ['card', 'card']", "twice"),
        ("checkout_origin = 'https://pay.example/c'", "without a path"),
        ("endpoint_calls_per_s = 25", "needs payments.calls_per_s"),
    ] {
        let error = with(line).unwrap_err().to_string();
        assert!(error.contains(cause), "{line}: {error}");
    }
}

#[test]
fn times_of_the_public_port_have_bounds() {
    for (key, ms) in [("idle_timeout_ms", 15), ("stop_delay_ms", 600_001)] {
        let text = GOOD.replace("[public]", &format!("[public]\n{key} = {ms}"));
        assert_eq!(Config::from_toml(&text, "node.toml").unwrap_err().key, format!("public.{key}"));
    }
}

#[test]
fn the_payment_provider_is_absent_or_complete() {
    let section = &GOOD[GOOD.find("[payments]").unwrap()..GOOD.find("[peer_port]").unwrap()];
    for absent in ["", "[payments]\nprovider = 'none'\n"] {
        let config = Config::from_toml(&GOOD.replace(section, absent), "node.toml").unwrap();
        assert!(config.payments.provider == ProviderKind::None && !config.is_sandbox());
    }
    for key in ["provider", "api_url", "secret_key_file", "webhook_secret_file"] {
        let error = Config::from_toml(&GOOD.replace(key, "#"), "node.toml").unwrap_err();
        assert_eq!((error.key, error.problem.as_str()), (format!("payments.{key}"), "is missing"));
    }
}
