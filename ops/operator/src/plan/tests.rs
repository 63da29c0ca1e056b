//! Plans from command lines and round figures, without a cluster.

use super::PlanArgs;
use super::figures::CrowdFigures;
use super::helm_values::{helm_values, yaml_lines};
use super::limits;
use super::model::{OpeningPlan, polls_per_s};
use super::summary::describe_plan;
use crate::CommandContext;
use clap::Parser;
use cluster::home::{ClusterHome, source_root};
use serde_json::{Value, json};

const RUSH: &str = "--buyers 1000000 --over 10s --tickets 60000";

#[derive(Parser)]
struct PlanCommandLine {
    #[command(flatten)]
    args: PlanArgs,
}

fn bench_output() -> String {
    let line = |name: &str, value: u32, unit: &str| {
        json!({"bench": "crowd", "name": name, "value": value, "unit": unit, "ratio": null})
            .to_string()
    };
    let mut lines = vec![
        line("Redis memory per buyer", 150, "bytes"),
        line("buyers", 100_000, "count"),
        line("holds", 3_000, "count"),
    ];
    for (part, costs) in [
        ("nodes", [200, 50, 1_000]),
        ("Redis", [20, 0, 0]),
        ("PostgreSQL", [10, 0, 2_000]),
        ("arbiters", [1, 0, 0]),
        ("proxies", [300, 0, 0]),
    ] {
        for (per, cost) in ["buyer", "poll", "purchase"].into_iter().zip(costs) {
            lines.push(line(&format!("{part} per {per}"), cost, "µs"));
        }
    }
    lines.join("\n")
}

fn visit_output() -> String {
    let line = |name: &str, value: u32, unit: &str| {
        json!({"bench": "visit", "name": name, "value": value, "unit": unit}).to_string()
    };
    let mut lines = vec![line("cache, waiting: nodes", 200, "µs")];
    for (setup, kind, costs) in [
        ("haproxy", "nodes", [400, 100, 500]),
        ("haproxy", "proxies", [1_000, 100, 1_000]),
        ("node", "nodes", [800, 100, 1_000]),
    ] {
        lines.push(line(&format!("{setup}, waiting: requests"), 10, "count"));
        for (part, cost) in ["rush", "prepared", "waiting"].into_iter().zip(costs) {
            lines.push(line(&format!("{setup}, {part}: {kind}"), cost, "µs"));
        }
    }
    lines.join("\n")
}

fn tour_output() -> String {
    let line = |name: &str, value: u32, unit: &str| {
        json!({"bench": "tour", "name": name, "value": value, "unit": unit}).to_string()
    };
    let costs = [("nodes", 12_000), ("Redis", 500), ("PostgreSQL", 7_000), ("arbiters", 500)];
    let lines = costs.map(|(kind, cost)| line(&format!("{kind} per order"), cost, "µs"));
    lines.concat() + &line("people per order", 4, "count")
}

fn plan(arguments: &str) -> anyhow::Result<OpeningPlan> {
    plan_with(&bench_output(), arguments)
}

fn plan_with(figures: &str, arguments: &str) -> anyhow::Result<OpeningPlan> {
    let folder = tempfile::tempdir()?;
    let home = ClusterHome::new(Some(folder.path().to_owned()))?;
    let line = PlanCommandLine::try_parse_from(format!("plan {arguments}").split_whitespace())?;
    let assumptions = line.args.assumptions(&CommandContext { json: false, home })?;
    Ok(assumptions.plan(&CrowdFigures::parse(figures.as_bytes())?))
}

fn rush(options: &str) -> OpeningPlan {
    plan(&format!("{RUSH} {options}")).unwrap()
}

fn source(path: &str) -> String {
    std::fs::read_to_string(source_root().join(path)).unwrap()
}

#[test]
fn servers_follow_the_crowd_and_the_machines() {
    let of = |arguments: &str| plan(arguments).unwrap();
    // Nodes, proxies, Redis shards, databases, queue shards.
    for (plan, expected) in [
        (of("--buyers 1 --over 1h --tickets 1"), [2, 2, 1, 1, 8]),
        // Nodes: 20 processors for joins, 1.2 for polls and 0.5 for purchases.
        (rush(""), [12, 16, 4, 1, 8]),
        (rush("--calls-per-s 100"), [12, 16, 4, 1, 8]),
        (rush("--processors 16"), [4, 13, 4, 1, 8]),
        (rush("--utilisation 25"), [23, 31, 16, 1, 80]),
        (rush("--database-processors 2"), [12, 16, 4, 2, 8]),
        // Two Redis shards would do, but are no cluster.
        (of("--buyers 40000 --over 1s --tickets 2"), [6, 7, 4, 1, 8]),
        // Polls and connections decide.
        (of("--buyers 3000000 --over 10h --tickets 2"), [3, 35, 1, 1, 8]),
    ] {
        let it = &plan.regions[0];
        let counts = [it.nodes, it.proxies, it.redis_shards, it.databases, plan.queue_shards];
        assert_eq!(counts, expected, "{plan:?}");
        assert!(it.capacity_per_s >= 2 * it.joins_per_s, "{plan:?}");
    }

    let usual = rush("").regions.remove(0);
    assert_eq!((usual.redis_memory_bytes, usual.max_connections), (300_000_000, 342));
    assert_eq!(of("--buyers 200 --over 1h --tickets 100").regions[0].max_connections, 122);
    let most = of("--buyers 10000000000 --over 1s --tickets 1");
    assert_eq!((most.queue_shards, most.regions[0].queue_max), (80, 20_000_000_000));
}

#[test]
fn servers_follow_tls_the_key_the_cache_and_prepared_buyers() {
    let figures = bench_output() + &visit_output();
    // Nodes, proxies, polls a second.
    for (options, expected) in [
        ("", [22, 53, 24_311]),
        ("--key RSA-4096", [22, 353, 24_311]),
        ("--tls node", [43, 0, 24_311]),
        ("--tls node --key p384", [81, 0, 24_311]),
        ("--tls node --prepared 50", [25, 0, 24_311]),
        // The connections decide, unless a cache holds them.
        ("--tls node --prepared 100", [17, 0, 24_311]),
        ("--tls node --prepared 100 --cache", [7, 0, 7_051]),
    ] {
        let it = plan_with(&figures, &format!("{RUSH} {options}")).unwrap().regions.remove(0);
        assert_eq!([it.nodes, it.proxies, it.polls_per_s], expected, "{options}");
        assert!(it.capacity_per_s >= 2 * it.joins_per_s, "{it:?}");
        assert_eq!(helm_values(&it, 4)["proxy"].is_null(), it.proxies == 0);
    }
}

#[test]
fn the_figures_of_a_visit_alone_get_the_built_in_purchases() {
    let figures = CrowdFigures::parse(visit_output().as_bytes()).unwrap();
    assert_eq!(figures.visit.unwrap().tls_nodes.new_buyer_s, 800e-6);
    assert_eq!(figures.postgres, CrowdFigures::built_in().unwrap().postgres);
}

#[test]
fn databases_follow_the_holds_and_not_the_buyers() {
    for (buyers, tickets, expected) in [(2_500_000, 60_000, 1), (500_000, 1_000_000, 3)] {
        let options = format!("--buyers {buyers} --tickets {tickets} --over 10s --calls-per-s 100");
        assert_eq!(plan(&options).unwrap().regions[0].databases, expected, "{options}");
    }
}

#[test]
fn a_queue_beyond_the_largest_redis_cluster_needs_more_regions() {
    let region = plan("--buyers 3000000 --tickets 2 --over 10s").unwrap().regions.remove(0);
    assert_eq!((region.redis_shards, region.databases), (32, 2));
}

#[test]
fn room_for_a_lost_region_adds_buyers_but_no_expected_time() {
    for (options, expected) in [
        ("--spread a=60,b=25,c=15", [600_000, 250_000, 150_000]),
        ("--spread a=60,b=25,c=15 --region-loss", [725_000, 550_000, 450_000]),
        ("--spread a=1,b=0,c=0 --region-loss", [1_000_000, 500_000, 500_000]),
    ] {
        let plan = rush(options);
        assert_eq!(plan.regions.iter().map(|it| it.buyers).collect::<Vec<u64>>(), expected);
        assert_eq!(plan.processor_time.arrival_s.round(), 231.0);
    }
}

#[test]
fn the_provider_s_limit_decides_the_length_of_the_sale() {
    for (options, expected) in [
        ("", None),
        ("--calls-per-s 100", Some(1_200.0)),
        ("--calls-per-s 25", Some(2_400.0)),
        ("--calls-per-s 100 --endpoint-calls-per-s 80", Some(600.0)),
        ("--calls-per-s 100 --tickets-per-order 2.5", Some(960.0)),
    ] {
        assert_eq!(rush(options).payments_s, expected, "{options}");
    }
    assert_eq!(plan("--buyers 7 --over 1s --tickets 100").unwrap().orders, 7);
}

#[test]
fn the_needed_limits_of_the_provider_give_the_wanted_length_and_the_same_servers() {
    let wanted = rush("--within 10m");
    let text = describe_plan(&wanted);
    assert!(text.contains("in 10m need at least 100 calls a second, 50 on one route"), "{text}");

    let limited = rush("--calls-per-s 100 --endpoint-calls-per-s 50");
    assert_eq!(limited.payments_s, Some(600.0));
    assert_eq!(json!(limited.regions), json!(wanted.regions));
}

#[test]
fn a_tour_needs_less_of_the_database_for_an_order_if_its_nodes_fill_their_batches() {
    let rate = json!({"bench": "tour", "name": "orders of a node", "value": 20, "unit": "1/s"});
    let earlier = [bench_output(), tour_output()].concat();
    let figures = format!("{earlier}{rate}");
    let tour = CrowdFigures::parse(figures.as_bytes()).unwrap().tour.unwrap();
    assert_eq!([5.0, 20.0, 40.0].map(|rate| tour.database_share_at(rate)), [1.0, 1.0, 0.75]);

    let options = "--buyers 400000 --tickets 400000 --over 1m --within 1m --tour --processors 64 \
                   --database-processors 1";
    let databases = |figures: &str| plan_with(figures, options).unwrap().regions[0].databases;
    assert!(databases(&figures) < databases(&earlier));
}

#[test]
fn a_tour_counts_the_arrival_of_its_people_once() {
    let figures = [bench_output(), visit_output(), tour_output()].concat();
    for (options, expected_s) in [
        ("--buyers 400000 --tour", 2_000.0),
        // Each further buyer costs 821 µs.
        ("--buyers 1400000 --tour", 2_821.0),
        ("--buyers 400000", 662.0),
    ] {
        let options = format!("--tickets 200000 --over 1m --tls node {options}");
        let time = plan_with(&figures, &options).unwrap().processor_time;
        assert_eq!((time.arrival_s + time.purchases_s).round(), expected_s, "{options}");
    }

    let alone = CrowdFigures::parse(tour_output().as_bytes()).unwrap();
    let tour = CrowdFigures::parse(figures.as_bytes()).unwrap().tour;
    assert_eq!(alone, CrowdFigures { tour, ..CrowdFigures::built_in().unwrap() });
}

#[test]
fn each_date_has_the_polls_of_its_own_queue() {
    let one = plan("--buyers 100000 --over 10s --tickets 6000").unwrap().regions[0].polls_per_s;
    assert_eq!(rush("--dates 10").regions[0].polls_per_s.div_ceil(10), one);
}

#[test]
fn polls_are_the_sum_over_all_positions() {
    for waiting in [0, 100, 50_000, 200_000_u32] {
        let pause_s = |position: u32| (5.0 + f64::from(position) / 2_000.0).min(30.0);
        let sum: f64 = (0..waiting).map(|position| 1.0 / pause_s(position)).sum();
        assert!((polls_per_s(f64::from(waiting)) - sum).abs() < 0.1, "{waiting}");
    }
}

#[test]
fn the_summary_states_the_assumptions_and_the_next_steps() {
    let text = describe_plan(&rush("--database-processors 2"));
    for part in ["50 % busy", "--shards 8.", "main into 2 regions", "at least 20m.", "231.0 s"] {
        assert!(text.contains(part), "{part}\n{text}");
    }
}

#[test]
fn wrong_arguments_are_explained() {
    for (options, expected) in [
        ("--over 0s", "at least 1s"),
        ("--over 1s --spread east", "REGION=WEIGHT"),
        ("--over 1s --spread east=NaN", "REGION=WEIGHT"),
        ("--over 1s --spread east=inf", "finite"),
        ("--over 1s --spread east=0", "above 0"),
        ("--over 1s --spread east=1,east=2", "east twice"),
        ("--over 1s --key dsa", "must be p256"),
        ("--over 1s --region-loss", "two regions"),
        ("--over 1s --tickets-per-order 0", "at least 1"),
        ("--over 1h --within 1m", "too few buyers"),
        ("--over 1s --within 1m --calls-per-s 9", "cannot be used with"),
    ] {
        let error = plan(&format!("--buyers 1 --tickets 1 {options}")).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn figures_are_read_however_they_were_saved() {
    let text = bench_output();
    let windows = format!("\u{feff}{}\r\n\r\n", text.replace('\n', "\r\n"));
    let files: [Vec<u8>; 5] = [
        windows.replace('µ', "┬╡").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        windows.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        windows.into_bytes(),
        format!("[{}]", text.replace('\n', ",")).into_bytes(),
        format!("{}\n{text}", text.replace("150", "9")).into_bytes(),
    ];
    let expected = CrowdFigures::parse(text.as_bytes()).unwrap();
    for file in files {
        assert_eq!(CrowdFigures::parse(&file).unwrap(), expected);
    }
    let without_tls = CrowdFigures::parse(text.replace("proxies", "other").as_bytes());
    assert_eq!(without_tls.unwrap().proxies, None);
}

#[test]
fn a_later_run_without_tls_replaces_all_figures_but_those_of_the_proxies() {
    let with_tls = bench_output();
    let without_tls = with_tls.replace("proxies", "other").replace(":200", ":100");
    let figures = CrowdFigures::parse(format!("{with_tls}\n{without_tls}").as_bytes()).unwrap();
    assert_eq!((figures.nodes.buyer_s, figures.proxies.unwrap().buyer_s), (100e-6, 300e-6));
}

#[test]
fn wrong_figures_are_explained() {
    let text = bench_output();
    for (file, expected) in [
        (String::new(), "\"nodes per buyer\" is missing"),
        (text.replace("crowd", "intake"), "is missing"),
        (format!("{text}\nBENCH  VALUE"), "line 19"),
        (text.replace("3000", "0"), "must be above 0"),
        (text.replace("150", "-1"), "\"Redis memory per buyer\" must be 0 to"),
        (text.replace("150", "null"), "must be 0 to"),
        (text.replace("µs", "s"), "the unit µs"),
        ("\0".to_owned(), "not text"),
        (" ".repeat(2 << 20), "larger than"),
    ] {
        let error = format!("{:#}", CrowdFigures::parse(file.as_bytes()).unwrap_err());
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn the_built_in_figures_include_the_proxies() {
    assert!(CrowdFigures::built_in().unwrap().proxies.is_some(), "measure them with --tls");
}

#[test]
fn the_built_in_figures_include_the_visit() {
    assert!(CrowdFigures::built_in().unwrap().visit.is_some(), "measure them with --visit");
}

#[test]
fn the_built_in_figures_include_the_tour() {
    assert!(CrowdFigures::built_in().unwrap().tour.is_some(), "measure them with `bench tour`");
}

#[test]
fn helm_values_exist_in_the_chart_and_in_the_node_s_configuration() {
    let values = helm_values(&rush("").regions[0], 4);
    let schema = source("packages/helm/boxoffice/values.schema.json");
    let schema: Value = serde_json::from_str(&schema).unwrap();
    for (server, keys) in values.as_object().unwrap() {
        for key in keys.as_object().unwrap().keys() {
            assert!(schema["properties"][server]["properties"][key].is_object(), "{server}.{key}");
        }
    }
    let reference = source("docs/configuration.md");
    for variable in values["node"]["env"].as_object().unwrap().keys() {
        let key = variable.strip_prefix("BOXOFFICE_NODE_").unwrap().replace("__", ".");
        assert!(reference.contains(&format!("| `{}` |", key.to_lowercase())), "{variable}");
    }

    expect_test::expect![[r#"
        intake:
          enabled: true
          maxReplicas: 10
          minReplicas: 10
          resources: {"requests":{"cpu":"4"}}
        node:
          env:
            BOXOFFICE_NODE_INTAKE__CAPACITY_PER_S: "200000"
            BOXOFFICE_NODE_INTAKE__QUEUE_MAX: "10000000"
            BOXOFFICE_NODE_WORKER_THREADS: "4"
          replicas: 2
          resources: {"requests":{"cpu":"4"}}
        proxy:
          replicas: 16
          resources: {"requests":{"cpu":"4"}}"#]]
    .assert_eq(&yaml_lines(&values).join("\n"));
}

#[test]
fn the_model_has_the_servers_own_values() {
    let code = [
        "edge/src/limits.rs",
        "region-node/sale/src/limits.rs",
        "region-node/store/src/payment_pace.rs",
    ];
    let code = code.map(source).concat().replace('_', "");
    for (constant, value) in [
        ("POLL_PAUSE_MIN_MS: u64", limits::POLL_PAUSE_MIN_MS),
        ("POLL_PAUSE_MAX_MS: u64", limits::POLL_PAUSE_MAX_MS),
        ("POLL_FAR_POSITION: u64", limits::POLL_FAR_POSITION),
        ("HAPROXY_CROWDED_PERCENT: u64", limits::PROXY_CROWDED_PERCENT as f64),
        ("PAYMENTS_PART_MAX: f64", limits::PAYMENTS_PART_MAX),
    ] {
        assert!(code.contains(&format!(" {constant} = {value};").replace('_', "")), "{constant}");
    }

    let reference = source("docs/configuration.md");
    for (key, default) in [
        ("haproxy.connections_max", limits::PROXY_CONNECTIONS_MAX),
        ("public.limits.connections_max", limits::NODE_BUYERS_MAX),
        ("intake.queue_max", limits::QUEUE_MAX_DEFAULT),
        ("postgres.pool_size", limits::NODE_CONNECTIONS - 4),
    ] {
        assert!(reference.contains(&format!("| `{key}` | integer | `{default}` |")), "{key}");
    }
}
