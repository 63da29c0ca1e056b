//! A running edge: sockets, health checks, drains, reloads, limits, admin port.

use std::fs::Permissions;
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use crate::common::running_edge::{EdgeSetup, read_frame, tcp, udp, udp_within};
use crate::common::{mmdb, query, subnet, until, with_opt};
use edge::server::RunningEdge;
use hickory_proto::op::Message;
use hickory_proto::serialize::binary::BinDecodable;
use local::StateWait;
use serde_json::{Value, json};
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpListener, TcpStream};

const A: u16 = 1;
const TXT: u16 = 16;
const SECONDS: fn(u64) -> Duration = Duration::from_secs;
/// Time to wait for an answer that need not come.
const SILENCE: Duration = Duration::from_millis(500);

fn from_germany() -> Vec<u8> {
    with_opt(query("sale.test", A), 1232, &[subnet("193.99.144.0/24")])
}

async fn region_for_germany(dns: SocketAddr) -> String {
    let answer = udp(dns, &from_germany()).await.expect("an answer");
    Message::from_bytes(&answer).unwrap().answers[0].data.to_string()
}

fn client() -> reqwest::Client {
    common::http_client::builder().no_proxy().tls_certs_only([]).build().unwrap()
}

async fn get(admin: SocketAddr, path: &str) -> (u16, Value) {
    let answer = client().get(format!("http://{admin}{path}")).send().await.unwrap();
    assert!(answer.headers().contains_key("x-request-id"));
    assert_eq!(answer.headers()["x-content-type-options"], "nosniff");
    assert_eq!(answer.headers()["cache-control"], "private, no-store");
    (
        answer.status().as_u16(),
        serde_json::from_slice(&answer.bytes().await.unwrap()).unwrap_or_default(),
    )
}

async fn post(admin: SocketAddr, path: &str) -> (u16, Value) {
    let answer = client().post(format!("http://{admin}{path}")).send().await.unwrap();
    (
        answer.status().as_u16(),
        serde_json::from_slice(&answer.bytes().await.unwrap()).unwrap_or_default(),
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn udp_and_tcp_give_the_same_bytes() {
    let setup = EdgeSetup::new("").await;
    let edge = setup.start().await;
    let dns = edge.dns[0];
    let mut stream = TcpStream::connect(dns).await.unwrap();
    for packet in [
        query("nope.sale.test", A),
        query("other.test", A),
        query("east.sale.test", A),
        vec![9; 12],
        vec![0; 14],
    ] {
        let expected = tcp(&mut stream, &packet).await;
        let most = if expected.is_some() { SECONDS(10) } else { SILENCE };
        assert_eq!(udp_within(most, dns, &packet).await, expected, "{packet:?}");
    }
    let big = tcp(&mut stream, &query("big.sale.test", TXT)).await.unwrap();
    assert!(big.len() > 1300);
    edge.stop().await;
    let late = udp_within(SILENCE, dns, &query("nope.sale.test", A)).await;
    assert_eq!(late, None, "the edge still answers");
}

/// Sets the readiness of east, and waits until the answers follow. Returns the checks before the
/// last old answer and after the first new one, so that a slow query distorts neither bound.
async fn checks_until_answers_follow(
    setup: &EdgeSetup,
    dns: SocketAddr,
    ready: bool,
) -> (u64, u64) {
    let asked = || setup.regions[0].asked.load(Ordering::Relaxed);
    let expected = if ready { "192.0.2.1" } else { "192.0.2.2" };
    let (wait, first, mut least) = (local::StateWait::seconds(30).every_ms(10), asked(), 0);
    setup.regions[0].ready.store(ready, Ordering::Relaxed);
    loop {
        let checks = asked() - first;
        if region_for_germany(dns).await == expected {
            return (least, asked() - first);
        }
        least = checks;
        assert!(wait.pause().await, "no answer with {expected}");
    }
}

// One thread, so that a stall stops the checks and their evaluation together.
#[tokio::test]
async fn a_failed_region_is_removed_from_the_answers_until_it_recovers() {
    let setup = EdgeSetup::new("").await;
    let edge = setup.start().await;
    let dns = edge.dns[0];
    until("first checks", SECONDS(30), || async {
        setup.regions.iter().all(|r| r.asked.load(Ordering::Relaxed) > 2)
    })
    .await;
    assert_eq!(region_for_germany(dns).await, "192.0.2.1");
    let (least, most) = checks_until_answers_follow(&setup, dns, false).await;
    assert!(most >= 9 && least <= 20, "ten bad checks, and no sooner: {least} to {most}");
    let (_, shown) = get(edge.admin, "/v1/regions").await;
    let east = &shown["regions"][0];
    assert_eq!((east["region"].as_str(), east["state"].as_str()), (Some("east"), Some("down")));
    assert!(east["last_error"].as_str().unwrap().contains("503"));
    let (least, most) = checks_until_answers_follow(&setup, dns, true).await;
    assert!(most >= 19 && least <= 35, "twenty good checks, and no sooner: {least} to {most}");
    setup.regions.iter().for_each(|r| r.ready.store(false, Ordering::Relaxed));
    let all_down = || async {
        get(edge.admin, "/v1/regions").await.1["regions"]
            .as_array()
            .unwrap()
            .iter()
            .all(|r| r["state"] == "down")
    };
    until("all down", SECONDS(30), all_down).await;
    assert_eq!(region_for_germany(dns).await, "192.0.2.1", "better a sick one than none");
    edge.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_failed_checks_after_the_start_remove_no_region() {
    let setup = EdgeSetup::new("").await;
    setup.regions[0].slow_checks.store(2, Ordering::Relaxed);
    let edge = setup.start().await;
    let asked = || async {
        assert_eq!(region_for_germany(edge.dns[0]).await, "192.0.2.1");
        setup.regions[0].asked.load(Ordering::Relaxed) > 10
    };
    until("good checks", SECONDS(30), asked).await;
    edge.stop().await;
}

/// A port whose connections pass on nothing at first, like those that open slowly.
async fn slow_entrance(to: SocketAddr, opening: Duration) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move {
        while let Ok((mut client, _)) = listener.accept().await {
            tokio::spawn(async move {
                tokio::time::sleep(opening).await;
                let mut server = TcpStream::connect(to).await.unwrap();
                let _ = tokio::io::copy_bidirectional(&mut client, &mut server).await;
            });
        }
    });
    address
}

#[tokio::test(flavor = "multi_thread")]
async fn a_far_region_is_up_although_its_connections_open_slowly() {
    let setup = EdgeSetup::new("").await;
    let near = setup.regions[0].address;
    // Longer than the timeout of an answer, which is 500 ms in this test.
    let far = slow_entrance(near, Duration::from_millis(1_200)).await;
    let config = std::fs::read_to_string(&setup.path).unwrap();
    let config = config.replace("timeout_ms = 5000", "timeout_ms = 500");
    std::fs::write(&setup.path, config.replace(&near.to_string(), &far.to_string())).unwrap();
    let edge = setup.start().await;
    until("checks", SECONDS(10), || async { setup.regions[0].asked.load(Ordering::Relaxed) > 30 })
        .await;
    let (_, shown) = get(edge.admin, "/v1/regions").await;
    assert_eq!(shown["regions"][0]["state"], "up", "{shown}");
    edge.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_region_follows_the_address_of_its_name() {
    let record = |address: &str| {
        format!("[[zone.record]]\nname = 'lb'\ntype = 'A'\nttl_s = 1\ndata = '{address}'")
    };
    let names = EdgeSetup::new(&record("192.0.2.77")).await;
    let name_server = names.start().await;
    let setup = EdgeSetup::new("").await;
    let config = std::fs::read_to_string(&setup.path).unwrap();
    let resolvers = format!("resolvers = ['{}']\nstate_folder", name_server.dns[0]);
    let config = config.replace("state_folder", &resolvers).replace(
        "addresses = [\"192.0.2.1\", \"2001:db8::1\"]",
        "address_names = ['lb.sale.test']",
    );
    std::fs::write(&setup.path, config).unwrap();
    let edge = setup.start().await;
    assert_eq!(region_for_germany(edge.dns[0]).await, "192.0.2.77");
    names.write(&record("192.0.2.78"));
    name_server.reloader.reload(&name_server.table).await.unwrap();
    until("the new address", SECONDS(20), || async {
        region_for_germany(edge.dns[0]).await == "192.0.2.78"
    })
    .await;
    edge.stop().await;
    name_server.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drain_survives_a_restart_of_the_edge() {
    let setup = EdgeSetup::new("").await;
    let edge = setup.start().await;
    let (status, view) = post(edge.admin, "/v1/regions/east/drain").await;
    assert_eq!((status, view["state"].as_str()), (200, Some("drained")));
    assert_eq!(region_for_germany(edge.dns[0]).await, "192.0.2.2", "in force when the answer came");
    let (status, problem) = post(edge.admin, "/v1/regions/nowhere/drain").await;
    assert_eq!(
        (status, problem["code"].as_str(), problem["side_effects"].as_str()),
        (404, Some("not_found"), Some("none"))
    );
    edge.stop().await;
    let edge = setup.start().await;
    assert_eq!(region_for_germany(edge.dns[0]).await, "192.0.2.2", "from the first query on");
    assert_eq!(post(edge.admin, "/v1/regions/east/resume").await.0, 200);
    assert_eq!(region_for_germany(edge.dns[0]).await, "192.0.2.1");
    edge.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invalid_configuration_changes_nothing_and_a_valid_one_is_applied() {
    let setup = EdgeSetup::new("").await;
    let edge = setup.start().await;
    for (tail, says) in [
        ("[answers]\nttl_min_s = 60", "ttl_min_s"),
        (
            "[[choice.override]]\nnetwork = '10.0.0.0/8'\nregions = ['nowhere']",
            "no region \"nowhere\"",
        ),
        ("[answers]\nunknown = 1", "unknown"),
        ("not toml", "expected"),
    ] {
        setup.write(tail);
        let (status, problem) = post(edge.admin, "/v1/reload").await;
        assert_eq!((status, problem["code"].as_str()), (409, Some("conflict")));
        assert!(problem["detail"].as_str().unwrap().contains(says), "{problem}");
        assert_eq!(region_for_germany(edge.dns[0]).await, "192.0.2.1");
        let (_, shown) = get(edge.admin, "/v1/status").await;
        assert!(shown["last_reload_error"].as_str().unwrap().contains(says));
    }
    setup.write("[[choice.override]]\nnetwork = '193.99.0.0/16'\nregions = ['south']");
    let (status, done) = post(edge.admin, "/v1/reload").await;
    assert_eq!((status, done["needs_restart"].as_array().map(Vec::len)), (200, Some(0)), "{done}");
    assert_eq!(region_for_germany(edge.dns[0]).await, "192.0.2.3");
    assert_eq!(get(edge.admin, "/v1/status").await.1["last_reload_error"], Value::Null);
    edge.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_geo_database_is_refused_and_the_old_one_stays_in_use() {
    let setup = EdgeSetup::new("").await;
    let database = setup.folder.path().join("geo.mmdb");
    let country = mmdb::Value::Map(vec![("country_code", mmdb::Value::Text("JP"))]);
    mmdb::write(&database, &[("193.99.0.0/16", country)]);
    let text = std::fs::read_to_string(&setup.path).unwrap();
    let (head, _) = text.split_once("[geo]").unwrap();
    std::fs::write(&setup.path, format!("{head}[geo]\ndatabases = ['geo.mmdb']\n")).unwrap();
    let edge = setup.start().await;
    assert_eq!(region_for_germany(edge.dns[0]).await, "192.0.2.3", "this database says Japan");
    std::fs::write(&database, b"broken").unwrap();
    let (status, problem) = post(edge.admin, "/v1/reload").await;
    assert!(status == 409 && problem["detail"].as_str().unwrap().contains("geo.mmdb"), "{problem}");
    assert_eq!(region_for_germany(edge.dns[0]).await, "192.0.2.3");
    edge.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn buyers_of_a_full_region_are_moved_step_by_step() {
    let setup = EdgeSetup::new("[spill]\nstep_ms = 100").await;
    let edge = setup.start().await;
    let push = |region: &'static str, body: &'static str| async move {
        let url = format!("http://{}/v1/regions/{region}/report", edge.admin);
        client().put(url).body(body).send().await.unwrap().status().as_u16()
    };
    let begun = Instant::now();
    // Late reports inflate the estimated demand of east up to fivefold. West has room for that.
    assert_eq!(push("west", r#"{"arrivals_per_s":0,"capacity_per_s":10000}"#).await, 204);
    assert_eq!(push("south", r#"{"arrivals_per_s":700,"capacity_per_s":1000}"#).await, 204);
    assert_eq!(
        push("east", r#"{"arrivals_per_s":800,"capacity_per_s":1000,"stock":0}"#).await,
        204
    );
    assert_eq!(push("east", r#"{"arrivals_per_s":-1}"#).await, 400);
    assert_eq!(push("nowhere", r#"{"arrivals_per_s":1}"#).await, 404);
    let away = || async {
        let (_, shown) = get(edge.admin, "/v1/regions").await;
        shown["regions"][0]["handover"]
            .as_array()
            .unwrap()
            .iter()
            .map(|h| h[1].as_f64().unwrap())
            .sum::<f64>()
    };
    until("a first step", SECONDS(30), || async { away().await > 0.0 }).await;
    let moved = away().await;
    let steps = 2.0 + begun.elapsed().as_secs_f64() / 0.1;
    assert!(moved <= 0.1 * steps, "not all at once: {moved} in {steps} steps");
    // The buyers follow, and both regions report it.
    let users_follow = || async {
        let away = away().await;
        let report = |region: &str, arrivals: f64, capacity: u32, stock: u32| {
            let body =
                json!({"arrivals_per_s": arrivals, "capacity_per_s": capacity, "stock": stock});
            let url = format!("http://{}/v1/regions/{region}/report", edge.admin);
            async move { client().put(url).body(body.to_string()).send().await.unwrap() }
        };
        report("east", 800.0 * (1.0 - away), 1_000, 0).await;
        report("west", 800.0 * away, 10_000, 10).await;
        away > 0.85
    };
    until("most of them", SECONDS(20), users_follow).await;
    let mut west = 0;
    for third in 0..100u8 {
        let network = format!("84.140.{third}.0/24");
        let answer = udp(edge.dns[0], &with_opt(query("sale.test", A), 1232, &[subnet(&network)]))
            .await
            .unwrap();
        west += u32::from(
            Message::from_bytes(&answer).unwrap().answers[0].data.to_string() == "192.0.2.2",
        );
    }
    assert!(west > 70, "nine tenths go to the neighbour with room: {west}");
    edge.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn stock_and_joins_are_read_from_a_regions_status() {
    let setup = EdgeSetup::new("").await;
    let edge = setup.start().await;
    let status = |tail: u64| {
        let shard = json!({"shard": 0, "generation": 1, "tail_seq": tail});
        let concert = json!({"concert": "demo", "state": "open", "queued": 7, "shards": [shard],
            "pools": [{"available": 0}]});
        json!({"concerts": [concert]}).to_string()
    };
    let mut tail = 0;
    let report =
        || async { get(edge.admin, "/v1/regions").await.1["regions"][0]["report"].clone() };
    // The queue keeps growing, because the edge needs two different statuses for a rate.
    until("a report", SECONDS(30), || {
        tail += 100;
        *setup.regions[0].status.lock() = status(tail);
        let report = report();
        async move { report.await["arrivals_per_s"].as_f64().unwrap_or(0.0) > 0.0 }
    })
    .await;
    let report = report().await;
    assert_eq!((report["stock"].as_u64(), report["queue"].as_u64()), (Some(0), Some(7)));
    edge.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_admin_port_explains_routing_and_writes_haproxys_file() {
    let setup = EdgeSetup::new("[haproxy]\nport = 8443").await;
    let edge = setup.start().await;
    let (status, told) = get(edge.admin, "/v1/where?ip=193.99.144.80").await;
    assert_eq!(
        (status, told["country"].as_str(), told["region"].as_str()),
        (200, Some("DE"), Some("east"))
    );
    assert_eq!(told["steps"].as_array().map(Vec::len), Some(3));
    let (_, told) = get(edge.admin, "/v1/where?ip=2001:2f8::/48").await;
    assert_eq!(told["region"].as_str(), Some("south"));
    for (path, status, code) in [
        ("/v1/where?ip=nonsense", 400, "invalid_request"),
        ("/v1/where", 400, "invalid_request"),
        ("/v1/nothing", 404, "not_found"),
        ("/haproxy.cfg?region=nowhere", 404, "not_found"),
        ("/haproxy.cfg?region=east", 404, "not_found"),
        ("/v1/regions/east/drain", 405, "method_not_allowed"),
    ] {
        let (got, problem) = get(edge.admin, path).await;
        assert_eq!((got, problem["code"].as_str()), (status, Some(code)), "{path}: {problem}");
    }
    assert_eq!(get(edge.admin, "/healthz").await.0, 200);
    let from_a_page = client()
        .post(format!("http://{}/v1/regions/east/drain", edge.admin))
        .header("origin", "http://x");
    assert_eq!(from_a_page.send().await.unwrap().status().as_u16(), 403);
    edge.stop().await;
}

/// The configuration with a token file for the first region's status that other users can read.
fn with_open_token(setup: &EdgeSetup, text: &str) -> String {
    let token = setup.folder.path().join("open");
    std::fs::write(&token, "token").unwrap();
    std::fs::set_permissions(&token, Permissions::from_mode(0o644)).unwrap();
    text.replacen("name = \"east\"", "name = \"east\"\nstatus_token_file = 'open'", 1)
}

#[tokio::test(flavor = "multi_thread")]
async fn changes_need_the_configured_token() {
    let setup = EdgeSetup::new("").await;
    let token = setup.folder.path().join("token");
    std::fs::write(&token, "correct-horse-battery\n").unwrap();
    let text = std::fs::read_to_string(&setup.path).unwrap();
    std::fs::write(&setup.path, format!("admin_token_file = 'token'\n{text}")).unwrap();
    std::fs::set_permissions(&token, Permissions::from_mode(0o644)).unwrap();
    let refused = RunningEdge::start(&setup.path, None).await.unwrap_err().to_string();
    assert!(refused.contains("every user") && refused.contains("0600"), "{refused}");
    std::fs::set_permissions(&token, Permissions::from_mode(0o600)).unwrap();
    std::fs::write(
        &setup.path,
        format!("admin_token_file = 'token'\n{}", with_open_token(&setup, &text)),
    )
    .unwrap();
    let refused = RunningEdge::start(&setup.path, None).await.unwrap_err().to_string();
    assert!(refused.contains("status_token_file"), "{refused}");
    std::fs::write(&setup.path, format!("admin_token_file = 'token'\n{text}")).unwrap();
    let edge = setup.start().await;
    let drain = |token: &'static str| async move {
        let url = format!("http://{}/v1/regions/east/drain", edge.admin);
        client().post(url).bearer_auth(token).send().await.unwrap().status().as_u16()
    };
    assert_eq!(post(edge.admin, "/v1/regions/east/drain").await.0, 401);
    assert_eq!(drain("wrong-horse-battery!!").await, 401);
    assert_eq!(drain("correct-horse-battery").await, 200);
    assert_eq!(get(edge.admin, "/v1/regions").await.0, 200, "reading is open");
    edge.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_flood_over_udp_is_limited_and_clients_with_a_cookie_are_not() {
    let setup = EdgeSetup::new("[answers.rate]\nresponses_per_s = 20\nslip = 2").await;
    let edge = setup.start().await;
    let dns = edge.dns[0];
    let (mut full, mut slipped) = (0_u32, 0_u32);
    let (begun, mut took) = (Instant::now(), Duration::ZERO);
    let socket = tokio::net::UdpSocket::bind("127.0.0.1:0").await.unwrap();
    socket.connect(dns).await.unwrap();
    for _ in 0..100 {
        socket.send(&query("nope.sale.test", A)).await.unwrap();
    }
    let mut answer = [0; 1232];
    loop {
        // Each truncated answer stands for a dropped one, too.
        let most = if full + 2 * slipped < 99 { SECONDS(10) } else { SILENCE };
        let Ok(Ok(len)) = tokio::time::timeout(most, socket.recv(&mut answer)).await else {
            break;
        };
        took = begun.elapsed();
        if Message::from_bytes(&answer[..len]).unwrap().metadata.truncation {
            slipped += 1
        } else {
            full += 1
        }
    }
    let silent = 100 - full - slipped;
    let allowed = 22 + (20.0 * took.as_secs_f64()) as u32;
    assert!(
        (20..=allowed).contains(&full) && slipped.abs_diff(silent) <= 5 && silent > 10,
        "{full} {slipped} {silent}"
    );
    // A client with a cookie gets a new one over the limit, too, and then complete answers.
    let cookie = with_opt(query("nope.sale.test", A), 1232, &[(10, vec![7; 8])]);
    let mut told = None;
    for _ in 0..10 {
        told = told.or(udp_within(SILENCE, dns, &cookie).await);
    }
    let told = told.unwrap();
    let cookie =
        with_opt(query("nope.sale.test", A), 1232, &[(10, told[told.len() - 24..].to_vec())]);
    for _ in 0..50 {
        let answer = udp(dns, &cookie).await.expect("not limited");
        assert!(!Message::from_bytes(&answer).unwrap().metadata.truncation);
    }
    edge.stop().await;
}

/// Connects until a place is free: connections that have just ended may still have theirs.
async fn place(dns: SocketAddr, ask: &[u8]) -> TcpStream {
    let connect = || async {
        let mut stream = TcpStream::connect(dns).await.unwrap();
        tcp(&mut stream, ask).await.map(|_| stream).ok_or("no place")
    };
    StateWait::seconds(10).until_ok(connect).await.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn tcp_connections_and_queries_are_limited() {
    let setup = EdgeSetup::new(
        "[tcp]\nconnections_per_client_max = 3\nidle_ms = 4000\ntransfer_ms = 400\n\
             queries_max = 50",
    )
    .await;
    let edge = setup.start().await;
    let dns = edge.dns[0];
    let ask = query("east.sale.test", A);
    // Queries in one packet are answered in order; the connection closes after the fiftieth.
    let mut stream = TcpStream::connect(dns).await.unwrap();
    let mut all = Vec::new();
    for id in 0..60u8 {
        let mut packet = ask.clone();
        packet[1] = id;
        all.extend(u16::try_from(packet.len()).unwrap().to_be_bytes());
        all.extend(packet);
    }
    stream.write_all(&all).await.unwrap();
    for id in 0..50 {
        assert_eq!(read_frame(&mut stream).await.unwrap()[1], id);
    }
    assert_eq!(read_frame(&mut stream).await, None);
    // The fourth connection is refused.
    drop(stream);
    let mut streams = vec![place(dns, &ask).await, place(dns, &ask).await, place(dns, &ask).await];
    assert_eq!(tcp(&mut TcpStream::connect(dns).await.unwrap(), &ask).await, None);
    // Idle connections are closed, and so is one that sends a query byte by byte.
    assert_eq!(read_frame(&mut streams[0]).await, None);
    drop(streams);
    let mut slow = place(dns, &ask).await;
    let begun = Instant::now();
    let framed = [&(ask.len() as u16).to_be_bytes()[..], &ask].concat();
    for octet in framed {
        if slow.write_all(&[octet]).await.is_err() {
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(read_frame(&mut slow).await, None);
    assert!(begun.elapsed() < SECONDS(6));
    // An impossible length closes the connection.
    let mut stream = TcpStream::connect(dns).await.unwrap();
    stream.write_all(&[0xFF, 0xFF, 0, 0]).await.unwrap();
    assert_eq!(read_frame(&mut stream).await, None);
    edge.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_admin_port_speaks_only_tls_when_it_has_a_certificate() {
    let setup = EdgeSetup::new("").await;
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let file = setup.folder.path().join("edge.pem");
    std::fs::write(&file, made.cert.pem() + &made.signing_key.serialize_pem()).unwrap();
    std::fs::set_permissions(&file, Permissions::from_mode(0o600)).unwrap();
    let tls = "admin_tls = { certificate_file = 'edge.pem', key_file = 'edge.pem' }";
    let text = std::fs::read_to_string(&setup.path).unwrap();
    std::fs::write(&setup.path, format!("{tls}\n{text}")).unwrap();
    let edge = setup.start().await;
    let trusted = reqwest::Certificate::from_der(made.cert.der()).unwrap();
    let client =
        common::http_client::builder().no_proxy().tls_certs_only([trusted]).build().unwrap();
    let ask = |scheme| client.get(format!("{scheme}://{}/healthz", edge.admin)).send();
    assert_eq!(ask("https").await.unwrap().status(), 200);
    assert!(ask("http").await.is_err());
    edge.stop().await;
}
