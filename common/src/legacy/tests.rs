//! Tests of old keys, variables and metrics. Tests of the programs check the warnings.

use figment::Jail;
use figment::providers::Env;
use metrics_exporter_prometheus::PrometheusBuilder;
use serde_json::{Value, json};

use super::{LegacySettings, with_old_metrics};

/// The old settings, the present prefix, and a file of afaddab.
type Server = (LegacySettings, &'static str, &'static str);

const NODE: Server = (LegacySettings::NODE, "BOXOFFICE_NODE_", include_str!("samples/node.toml"));
const EDGE: Server = (LegacySettings::EDGE, "BOXOFFICE_EDGE_", include_str!("samples/edge.toml"));
const ARBITER: Server =
    (LegacySettings::ARBITER, "BOXOFFICE_ARBITER_", include_str!("samples/arbiter.toml"));

fn read((settings, prefix, text): Server, variables: &[&str]) -> Value {
    let mut merged = Value::Null;
    Jail::expect_with(|jail| {
        for variable in variables {
            let (name, value) = variable.split_once('=').unwrap();
            jail.set_env(name, value);
        }
        let file: toml::Table = text.parse().unwrap();
        merged = settings.merge(&file, Env::prefixed(prefix).split("__"), prefix).extract()?;
        Ok(())
    });
    merged
}

#[test]
fn old_keys_are_renamed_or_removed() {
    let arbiter = read(ARBITER, &[]);
    assert_eq!(arbiter["peer_listen"], "127.0.21.1:7400");
    assert_eq!(arbiter["operator_listen"], "127.0.21.1:9080");
    let (peer, operator) = ("https://127.0.23.1:7400", "https://127.0.23.1:9080");
    let member = json!({"id": 3, "peer_url": peer, "operator_url": operator});
    assert_eq!(arbiter["cluster"]["members"][2], member);

    assert_eq!(read(NODE, &[])["keys"], json!({"ring_file": "secrets/key-ring.json"}));
}

#[test]
fn a_new_key_wins_and_values_of_the_wrong_shape_stay_for_the_check() {
    for (text, expected) in [
        ("peer_listen = 'new'\nmachines = 'old'", json!({"peer_listen": "new"})),
        ("[[operators.people]]\nname = 'a'", json!({"operators": {"tokens": [{"name": "a"}]}})),
        ("operators = 1", json!({"operators": 1})),
        ("cluster.members = [1, []]", json!({"cluster": {"members": [1, []]}})),
    ] {
        assert_eq!(read((ARBITER.0, ARBITER.1, text), &[]), expected);
    }
}

#[test]
fn old_variables_override_the_file() {
    let (tokens, url) = ("/operators/tokens", "/cluster/members/0/peer_url");
    for (server, variable, key, expected) in [
        (NODE, "BOXOFFICE_POSTGRES__PORT=1", "/postgres/port", json!(1)),
        (NODE, "BOXOFFICE_POSTGRES={port=1}", "/postgres/port", json!(1)),
        (NODE, "BOXOFFICE_ARBITER__URLS=[a,b]", "/arbiter/urls", json!(["a", "b"])),
        (NODE, "BOXOFFICE_PEERS__WEST=a", "/peers/west", json!("a")),
        (NODE, "BOXOFFICE_PEERS__WEST=a", "/peers/south", json!("http://127.0.13.1:8080")),
        (NODE, "BOXOFFICE_LOG=warn,a=debug", "/log/filter", json!("warn,a=debug")),
        (ARBITER, "BOXOFFICE_LOG=3", "/log/filter", json!("3")),
        (ARBITER, "BOXOFFICE_ARBITER_MACHINES=a", "/peer_listen", json!("a")),
        (ARBITER, "BOXOFFICE_ARBITER_OPERATORS__PEOPLE=[a]", tokens, json!(["a"])),
        (ARBITER, "BOXOFFICE_ARBITER_OPERATORS={people=[a]}", tokens, json!(["a"])),
        (ARBITER, "BOXOFFICE_ARBITER_CLUSTER__MEMBERS=[{address=a}]", url, json!("a")),
        (EDGE, "EDGE_UDP_THREADS=3", "/udp_threads", json!(3)),
        (EDGE, "EDGE_LOG=debug", "/log/filter", json!("debug")),
    ] {
        assert_eq!(read(server, &[variable]).pointer(key), Some(&expected), "{variable}");
    }
}

#[test]
fn a_new_variable_wins() {
    for (server, key, variables) in [
        (NODE, "region", ["BOXOFFICE_NODE_REGION=new", "BOXOFFICE_REGION=old"]),
        (EDGE, "admin", ["EDGE_ADMIN=old", "BOXOFFICE_EDGE_ADMIN=new"]),
        (
            ARBITER,
            "peer_listen",
            ["BOXOFFICE_ARBITER_PEER_LISTEN=new", "BOXOFFICE_ARBITER_MACHINES=old"],
        ),
    ] {
        assert_eq!(read(server, &variables)[key], "new");
    }
}

#[test]
fn other_variables_have_no_effect() {
    let of_no_server = [
        "BOXOFFICE_HOME=a",
        "BOXOFFICE_TEST_BUYERS=1",
        "BOXOFFICE_=1",
        "BOXOFFICE_ADMIN=ann",
        "BOXOFFICE_ADMIN__TLS=off",
        "BOXOFFICE_ARBITER__LATER=1",
        "BOXOFFICE_KEYS__TICKET_KEY_FILE=a",
        "BOXOFFICE_LOG=a=loud",
        "BOXOFFICE_LOG__FORMAT=text",
        "BOXOFFICE_POSTGRES={ca_file=a}",
        "BOXOFFICE_POSTGRES_PORT=tcp://postgres:5432",
        "BOXOFFICE_REGION__NAME=a",
        "EDGE_ADMIN_TOKEN_FILE=a",
        "EDGE_LISTEN=[]",
        "EDGE_PORT=udp://edge:53",
    ];
    for (server, of_others) in [
        (NODE, ["BOXOFFICE_ARBITER_PEOPLE=a", "EDGE_LOG=debug"]),
        (ARBITER, ["BOXOFFICE_ARBITER__URLS=[a]", "EDGE_ADMIN=a"]),
        (EDGE, ["BOXOFFICE_LOG=debug", "BOXOFFICE_ADMIN__LISTEN=a"]),
    ] {
        let unchanged = read(server, &[]);
        assert_eq!(read(server, &of_no_server), unchanged);
        assert_eq!(read(server, &of_others), unchanged);
    }
}

#[test]
fn only_an_old_file_keeps_a_path_of_the_working_directory() {
    Jail::expect_with(|jail| {
        let folder = jail.directory().join("etc");
        let resolve = |text: &str| {
            let file: toml::Table = text.parse().unwrap();
            LegacySettings::ARBITER.resolve(&file, &folder, std::path::Path::new("data"))
        };
        assert_eq!(resolve(ARBITER.2), folder.join("data"));

        std::fs::create_dir("data").unwrap();
        assert_eq!(resolve(ARBITER.2), jail.directory().join("data"));
        assert_eq!(resolve("id = 1"), folder.join("data"));

        std::fs::create_dir_all("etc/data").unwrap();
        assert_eq!(resolve(ARBITER.2), folder.join("data"));
        Ok(())
    });
}

#[test]
fn metrics_of_nodes_and_arbiters_also_have_their_old_names_and_labels() {
    use metrics::{counter, gauge, histogram};

    let recorder = PrometheusBuilder::new().set_buckets(&[1.0]).unwrap().build_recorder();
    metrics::with_local_recorder(&recorder, || {
        gauge!("boxoffice_http_requests_in_progress").set(1.0);
        counter!("boxoffice_http_forwarded_total").increment(2);
        histogram!("boxoffice_allocator_batch_duration_seconds").record(0.5);
        gauge!("boxoffice_failing_concerts", "task" => "sales_rollup").set(3.0);
        counter!("boxoffice_payment_actions_total", "action" => "sell").increment(4);
        gauge!("boxoffice_arbiter_raft_term").set(5.0);
        gauge!("boxoffice_arbiter_raft_applied_index").set(6.0);
        gauge!("boxoffice_arbiter_is_leader").set(1.0);
        gauge!("boxoffice_arbiter_is_recovering").set(0.0);
        counter!("boxoffice_arbiter_raft_messages_dropped_total").increment(7);
        gauge!("boxoffice_arbiter_leader_known").set(1.0);
    });
    let present = recorder.handle().render();
    let both = with_old_metrics(present.clone());

    let added = both.strip_prefix(present.as_str()).unwrap();
    assert!(added.contains("\n# TYPE boxoffice_allocator_batch_seconds histogram\n"), "{added}");
    let series: Vec<&str> = added.lines().filter_map(|it| it.strip_prefix("boxoffice_")).collect();
    let expected = [
        "http_inflight 1",
        "http_passed_on_total 2",
        "allocator_batch_seconds_bucket{le=\"1\"} 1",
        "allocator_batch_seconds_bucket{le=\"+Inf\"} 1",
        "allocator_batch_seconds_sum 0.5",
        "allocator_batch_seconds_count 1",
        "sick_concerts{task=\"folder\"} 3",
        "payment_deeds_total{deed=\"sell\"} 4",
        "arbiter_term 5",
        "arbiter_applied_index 6",
        "arbiter_leads 1",
        "arbiter_recovering 0",
        "arbiter_raft_dropped_total 7",
    ];
    assert_eq!(series, expected);
}
