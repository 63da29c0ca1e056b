//! HAProxy (Debian package `haproxy`) with the edge's configuration, in front of two nodes.

use std::net::SocketAddr;
use std::os::unix::fs::MetadataExt as _;
use std::process::Command;
use std::sync::atomic::Ordering;
use std::time::Duration;

use crate::common::haproxy::{FakeNode, TestHaproxy, is_version_2_6, region};
use edge::haproxy::{HaproxyConfig, ServerMode, set_node_mode};
use local::servers::{free_port, own_address};

#[tokio::test(flavor = "multi_thread")]
async fn no_request_fails_when_a_node_is_killed_and_admin_paths_stay_closed() {
    let (first, mut second) = (FakeNode::start().await, FakeNode::start().await);
    let proxy = TestHaproxy::start(&[&first, &second], |_| {}).await;
    for path in ["/metrics", "/v1/status", "/v1/ledger", "/v1/drain", "/v1/resume"] {
        assert_eq!(proxy.get(path).await, 404, "{path}");
    }
    let mut bad = 0;
    for i in 0..400 {
        if i == 200 {
            assert!(
                first.served.load(Ordering::Relaxed) > 50
                    && second.served.load(Ordering::Relaxed) > 50,
                "both are used"
            );
            second.server = None;
        }
        bad += u32::from(proxy.get("/v1/concerts").await != 200);
    }
    assert_eq!(bad, 0, "a connection refused is tried again at the other node");
    proxy
        .until("noticed", || async { proxy.states(2) }, |s| s.iter().all(|s| s.starts_with("DOWN")))
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_is_cut_when_its_node_is_dead_but_not_when_it_is_unready() {
    let mut node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |_| {}).await;
    let for_joins = || async { proxy.states(1).remove(0) };
    for (recovers, expected) in [(true, 200), (false, 503)] {
        proxy.until("ready", for_joins, |state| state == "UP").await;
        let request = proxy.client.post(format!("{}/v1/stall", proxy.url));
        let request = tokio::spawn(request.timeout(Duration::from_secs(40)).send());
        proxy.until("unready", for_joins, |state| state == "NOLB").await;
        if recovers {
            node.ready.store(true, Ordering::Relaxed);
        } else {
            // Closes only the port: the connection of the request stays open.
            node.server = None;
        }
        match request.await.unwrap() {
            Ok(answer) => assert_eq!(answer.status().as_u16(), expected),
            // HAProxy 2.6 answers a request that it cuts. Version 3.0 only closes the connection.
            Err(error) => {
                assert!(!recovers && !error.is_timeout() && !is_version_2_6(), "{error:?}");
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn buyers_are_served_when_all_nodes_are_too_slow_for_their_checks() {
    let node = FakeNode::start().await;
    node.check_delay_ms.store(6_000, Ordering::Relaxed);
    let proxy = TestHaproxy::start(&[&node], |_| {}).await;
    let groups_left = || async { proxy.states(1).iter().filter(|s| s.starts_with("UP")).count() };
    proxy.until("only the last resort is left", groups_left, |groups| *groups <= 1).await;
    for path in ["/v1/concerts", "/v1/reservations/r1/payment", "/r/r1"] {
        assert_eq!(proxy.get(path).await, 200, "{path}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_answer_is_reported_in_the_format_of_the_interface() {
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |_| {}).await;
    let answer = proxy.client.post(format!("{}/v1/crash", proxy.url)).send().await.unwrap();
    assert_eq!(answer.status(), 503);
    assert_eq!(answer.headers()["retry-after"], "1");
    let problem: common_api::Problem = answer.json().await.unwrap();
    assert_eq!((problem.status, problem.code), (503, common_api::Code::Unavailable));
    assert_eq!(problem.side_effects, common_api::SideEffects::Unknown);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_log_does_not_contain_the_key_of_an_order_link() {
    let syslog = tokio::net::UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let (node, address) = (FakeNode::start().await, syslog.local_addr().unwrap());
    let proxy = TestHaproxy::start(&[&node], |c| c.log = format!("{address} local0")).await;
    set_node_mode(&proxy.socket(), 1, ServerMode::Drain).unwrap();
    for link in ["/r/encoded%3Fkey%3Dsecret", "/r/plain?key=secret"] {
        assert_eq!(proxy.get(link).await, 503, "{link}");
    }

    let (mut log, mut line) = (String::new(), [0; 2048]);
    while !log.contains("/r/plain") {
        let received = tokio::time::timeout(Duration::from_secs(15), syslog.recv(&mut line));
        let size = received.await.unwrap().unwrap();
        log.push_str(&String::from_utf8_lossy(&line[..size]));
    }
    assert!(log.contains("\"GET /r/plain HTTP/1.1\"") && !log.contains("secret"), "{log}");
}

#[tokio::test(flavor = "multi_thread")]
async fn polls_of_a_reservation_go_to_one_node_and_move_when_it_is_not_ready() {
    let (first, second) = (FakeNode::start().await, FakeNode::start().await);
    let proxy = TestHaproxy::start(&[&first, &second], |_| {}).await;
    proxy
        .until(
            "both up",
            || async { [proxy.states(1), proxy.states(2)].concat() },
            |s| s.iter().all(|s| s == "UP"),
        )
        .await;
    let served = || [first.served.load(Ordering::Relaxed), second.served.load(Ordering::Relaxed)];
    let mut used = [0u64, 0];
    for reservation in 0..20 {
        let before = served();
        for suffix in ["", "/events", "/payment"] {
            assert_eq!(proxy.get(&format!("/v1/reservations/r{reservation}{suffix}")).await, 200);
        }
        let after = served();
        let counts = [after[0] - before[0], after[1] - before[1]];
        assert!(counts == [3, 0] || counts == [0, 3], "{counts:?}");
        used[usize::from(counts[1] == 3)] += 1;
    }
    assert!(used[0] > 2 && used[1] > 2, "{used:?}");
    // Joins go to the other node, requests about reservations stay.
    first.ready.store(false, Ordering::Relaxed);
    let of_joins = || async { proxy.states(1) };
    proxy.until("out", of_joins, |s| s.iter().filter(|s| s.starts_with("NOLB")).count() == 1).await;
    let before = served();
    for reservation in 0..20 {
        assert_eq!(proxy.get(&format!("/v1/reservations/r{reservation}")).await, 200);
        assert_eq!(proxy.get("/v1/concerts").await, 200);
    }
    let polls = used[0];
    assert_eq!(served()[0] - before[0], polls, "its reservations, and nothing else");
    second.ready.store(false, Ordering::Relaxed);
    proxy
        .until(
            "both out",
            || async { proxy.states(2) },
            |s| s.iter().any(|s| s.starts_with("NOLB")),
        )
        .await;
    assert_eq!(
        proxy.get("/v1/concerts").await,
        200,
        "no node is ready: a living one names the reason"
    );
    set_node_mode(&proxy.socket(), 1, ServerMode::Drain).unwrap();
    let before = served();
    for reservation in 0..20 {
        assert_eq!(proxy.get(&format!("/v1/reservations/r{reservation}")).await, 200);
    }
    assert_eq!(served()[0], before[0], "drained, it gets nothing");
}

#[tokio::test(flavor = "multi_thread")]
async fn server_statuses_are_set_over_the_socket_and_limits_hold() {
    let (first, second) = (FakeNode::start().await, FakeNode::start().await);
    let proxy = TestHaproxy::start(&[&first, &second], |c| c.client_requests_per_10s = 60).await;
    let socket = proxy.socket();
    set_node_mode(&socket, 1, ServerMode::Drain).unwrap();
    assert!(proxy.states(1).iter().all(|s| s.starts_with("DRAIN")), "{:?}", proxy.states(1));
    let before = first.served.load(Ordering::Relaxed);
    for _ in 0..10 {
        assert_eq!(proxy.get("/").await, 200);
    }
    assert_eq!(first.served.load(Ordering::Relaxed), before, "a drained node gets nothing");
    set_node_mode(&socket, 1, ServerMode::Ready).unwrap();
    assert!(set_node_mode(&socket, 9, ServerMode::Ready).is_err(), "no such node");
    let mut refused = 0;
    for _ in 0..80 {
        refused += u32::from(proxy.get("/").await == 429);
    }
    assert!(refused > 10, "{refused}");
}

#[tokio::test(flavor = "multi_thread")]
async fn with_a_certificate_buyers_are_redirected_to_https() {
    let node = FakeNode::start().await;
    let made = rcgen::generate_simple_self_signed([own_address().to_string()]).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("sale.pem");
    std::fs::write(&file, made.cert.pem() + &made.signing_key.serialize_pem()).unwrap();
    let trusted = [reqwest::Certificate::from_pem(made.cert.pem().as_bytes()).unwrap()];
    let plain_port = free_port(own_address()).unwrap();
    let change = |config: &mut HaproxyConfig| {
        config.certificate = Some(file.clone());
        config.redirect_port = Some(plain_port);
    };
    let proxy = TestHaproxy::start_with(&[&node], "", &[], change, trusted).await;
    proxy.until("it serves", || proxy.get("/v1/concerts"), |status| *status == 200).await;
    let answer = proxy.client.get(&proxy.url).send().await.unwrap();
    let hsts = answer.headers().get("strict-transport-security").unwrap();
    assert!(hsts.to_str().unwrap().starts_with("max-age="));
    let plain = proxy.url.replace("https:", "http:");
    assert!(proxy.client.get(plain).send().await.is_err(), "this port speaks TLS only");
    let careful = common::http_client::builder().no_proxy();
    let careful = careful.tls_certs_only([]).build().unwrap();
    let answer = careful
        .get(format!("http://{}:{plain_port}/concerts/demo?a=b", own_address()))
        .send()
        .await
        .unwrap();
    assert_eq!(answer.status().as_u16(), 301);
    assert_eq!(
        answer.headers()["location"].to_str().unwrap(),
        format!("{}/concerts/demo?a=b", proxy.url)
    );
    assert!(
        !answer.headers().contains_key("strict-transport-security"),
        "browsers ignore it there"
    );
    assert!(careful.get(&proxy.url).send().await.is_err(), "the certificate is the one configured");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_configured_group_may_use_the_socket() {
    let group = nix::unistd::Group::from_gid(nix::unistd::getegid()).unwrap().unwrap();
    let node = FakeNode::start().await;
    let proxy = TestHaproxy::start(&[&node], |c| c.socket_group = Some(group.name.clone())).await;
    let socket = std::fs::metadata(proxy.socket()).unwrap();
    assert_eq!((socket.mode() & 0o777, socket.gid()), (0o660, group.gid.as_raw()));
}

#[test]
fn settings_that_haproxy_cannot_express_are_refused() {
    let config = HaproxyConfig::default();
    let region = |nodes: &[SocketAddr]| region("east", "'127.0.0.1'", nodes);
    assert!(config.write(&region(&[]), &[]).unwrap_err().to_string().contains("no nodes"));
    let own = region(&[SocketAddr::from(([127, 0, 0, 1], config.port))]);
    assert!(config.check(&[own]).unwrap_err().to_string().contains("own address"));
    let bad = [
        HaproxyConfig { certificate: Some("/tmp/a b\nglobal".into()), ..config.clone() },
        HaproxyConfig { user: "root\ndaemon".to_owned(), ..config.clone() },
        HaproxyConfig { log: "/dev/log local0\ndaemon".to_owned(), ..config.clone() },
        HaproxyConfig { socket_group: Some("a\ndaemon".to_owned()), ..config.clone() },
        HaproxyConfig { proxy_protocol: true, ..config.clone() },
        HaproxyConfig { acme_client: Some("a b:80".to_owned()), ..config.clone() },
        HaproxyConfig { certificate_key: Some("key.pem".into()), ..config.clone() },
        HaproxyConfig { redirect_port: Some(80), ..config },
    ];
    for config in bad {
        assert!(config.check(&[]).is_err(), "no value may become a line of its own: {config:?}");
    }
}

/// keepalived accepts the example configuration for IPVS.
#[test]
fn keepalived_accepts_the_example_configuration() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/keepalived.example.conf");
    let run = Command::new("keepalived").args(["--config-test", "-f", file]).output();
    let run =
        run.unwrap_or_else(|_| panic!("keepalived is not installed: apt-get install keepalived"));
    let said = String::from_utf8_lossy(&run.stderr);
    assert!(
        run.status.success() && !said.contains("Unknown keyword"),
        "{said}{}",
        String::from_utf8_lossy(&run.stdout)
    );
}
