//! Clients need a certificate of the cluster's authority or a token, and can act only in their own
//! role.

use harness::StateWait;
use std::{
    io::{Read as _, Write as _},
    os::unix::fs::PermissionsExt as _,
    time::{Duration, Instant},
};
use tests::certificates::CertificateAuthority;

use arbiter_api::KeyFingerprint;
use common::certificates::key_fingerprint;
use quota_arbiter::transport::FROM_DISK;
use rustls::pki_types::{CertificateDer, pem::PemObject as _};
use serde_json::json;

use super::arbiter_cluster::{ArbiterCluster, RegionClient, write_certificates};

#[tokio::test(flavor = "multi_thread")]
async fn a_connection_without_the_right_certificate_is_refused() {
    let cluster = ArbiterCluster::start(1, "").await;
    let arbiter = &cluster.arbiters[&1];
    let url = arbiter.url("/v1/cluster");
    assert!(cluster.authority.client(None).get(&url).send().await.is_err(), "no certificate");
    let foreign = CertificateAuthority::new("another").issue(&["boxoffice://operator/ann"], &[]);
    assert!(
        cluster.authority.client(Some(&foreign)).get(&url).send().await.is_err(),
        "a foreign authority"
    );
    let expired = cluster.authority.issue_until_year(&["boxoffice://operator/ann"], &[], 2020);
    assert!(
        cluster.authority.client(Some(&expired)).get(&url).send().await.is_err(),
        "an expired certificate"
    );
    let mut plain = std::net::TcpStream::connect(arbiter.peer_address()).unwrap();
    plain.set_read_timeout(Some(Duration::from_secs(5))).unwrap();
    plain.write_all(b"GET /healthz HTTP/1.1\r\nhost: x\r\n\r\n").unwrap();
    let mut answer = Vec::new();
    // Closed or reset, possibly after a TLS alert.
    drop(plain.read_to_end(&mut answer));
    assert!(!String::from_utf8_lossy(&answer).contains("HTTP/1.1 200"));
    for (uris, status) in [
        (vec!["boxoffice://operator/ann"], 200),
        (vec!["boxoffice://arbiter/9"], 200),
        (vec!["boxoffice://region/east"], 403),
        (vec!["boxoffice://king/ann"], 403),
        (vec!["boxoffice://operator/ann", "boxoffice://region/east"], 403),
        (vec![], 403),
    ] {
        let client = cluster.authority.client(Some(&cluster.authority.issue(&uris, &[])));
        assert_eq!(client.get(&url).send().await.unwrap().status(), status, "{uris:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_certificate_grants_only_its_own_role() {
    let cluster = ArbiterCluster::start(1, "").await;
    cluster.put_concert("demo", 100).await;
    let arbiter = &cluster.arbiters[&1];
    let east = RegionClient::new(&cluster, "east");
    let body = east.sync_body(json!([]));
    let as_west = arbiter.url("/v1/regions/west/sync");
    assert_eq!(east.client.post(&as_west).json(&body).send().await.unwrap().status(), 403);
    for (method, rest) in [("POST", ""), ("GET", "/1"), ("PUT", "/1/200")] {
        let url = arbiter.url(&format!("/v1/regions/west/calls{rest}"));
        for client in [&east.client, &cluster.operator] {
            let answer = client.request(method.parse().unwrap(), &url).send().await.unwrap();
            assert_eq!(answer.status(), 403, "{method} {url}");
        }
    }
    for (region, status) in [("west", 403), ("east", 404)] {
        let url = arbiter.url(&format!("/v1/regions/{region}/free-seats/demo"));
        assert_eq!(east.client.get(&url).send().await.unwrap().status(), status, "{url}");
    }
    let mut about_west = body.clone();
    about_west["sync"]["region"] = json!("west");
    let own = arbiter.url("/v1/regions/east/sync");
    assert_eq!(east.client.post(&own).json(&about_west).send().await.unwrap().status(), 400);
    assert_eq!(
        cluster.operator.post(&own).json(&body).send().await.unwrap().status(),
        403,
        "an operator is no region"
    );
    for path in [
        "/v1/regions/east/drain",
        "/v1/concerts/demo/close",
        "/v1/quota/demo/freeze",
        "/v1/cluster/transfer",
    ] {
        assert_eq!(
            east.client.post(arbiter.url(path)).send().await.unwrap().status(),
            403,
            "{path}"
        );
    }
    let other =
        cluster.authority.client(Some(&cluster.authority.issue(&["boxoffice://arbiter/2"], &[])));
    assert_eq!(
        other.post(arbiter.url("/v1/concerts/demo/close")).send().await.unwrap().status(),
        403
    );
    let disk = uuid::Uuid::new_v4().to_string();
    let raft = || other.post(arbiter.url("/raft")).header(FROM_DISK, &disk);
    assert_eq!(raft().body("").send().await.unwrap().status(), 204);
    // Sent by arbiter 2 in the name of arbiter 1, to arbiter 1. Field 2 is `to`, field 3 is `from`.
    let from_1 = vec![4_u8, 0x10, 1, 0x18, 1];
    assert_eq!(raft().body(from_1).send().await.unwrap().status(), 403);
    let to_9 = vec![4_u8, 0x10, 9, 0x18, 2];
    assert_eq!(raft().body(to_9).send().await.unwrap().status(), 400);
    // A snapshot may have any size, so this is refused for its content.
    let large = raft().body(vec![0xff_u8; 65 << 20]);
    assert_eq!(large.send().await.unwrap().status(), 400);
    let as_operator = cluster.operator.post(arbiter.url("/raft")).header(FROM_DISK, &disk).body("");
    assert_eq!(as_operator.send().await.unwrap().status(), 403);
    assert_eq!(other.post(arbiter.url("/raft")).body("").send().await.unwrap().status(), 400);
}

#[tokio::test(flavor = "multi_thread")]
async fn malformed_bodies_are_refused_without_effect() {
    let cluster = ArbiterCluster::start(1, "").await;
    cluster.put_concert("demo", 100).await;
    let mut east = RegionClient::new(&cluster, "east");
    east.register(&cluster).await;
    let before = cluster.get("/v1/quota/demo").await["tiers"].clone();
    let arbiter = &cluster.arbiters[&1];
    let row = |counters: serde_json::Value| {
        json!([{"pool": "demo/A", "counters": counters,
            "demand": {"queued": 0, "head_quantities": [], "rate_per_min": 0}}])
    };
    let counters = |granted: u64, returned: u64, held_in: u64, sold: u64| {
        json!({"granted": granted, "returned": returned, "held_in": held_in, "released": 0,
            "sold": sold, "refunded": 0})
    };
    let huge = (1_u64 << 53) - 1;
    for rows in [
        row(counters(5, 0, 3, 4)),
        row(counters(huge, huge, huge, 0)),
        row(json!({"granted": -1})),
        json!("rows"),
        json!([{"pool": "demo"}]),
    ] {
        let (status, body) = east.post(&cluster, "sync", &east.sync_body(rows.clone())).await;
        assert_eq!(status, 400, "{rows}: {body}");
    }
    // More than was ever granted: the arbiters have lost a grant, and grant no more of this tier.
    let (status, body) =
        east.post(&cluster, "sync", &east.sync_body(row(counters(50, 50, 0, 0)))).await;
    assert_eq!(status, 200, "{body}");
    let mut generator = RandomBytes(7);
    let other =
        cluster.authority.client(Some(&cluster.authority.issue(&["boxoffice://arbiter/2"], &[])));
    for _ in 0..100 {
        let bytes = generator.bytes();
        let raft = other
            .post(arbiter.url("/raft"))
            .header(FROM_DISK, uuid::Uuid::new_v4().to_string())
            .body(bytes.clone());
        let status = raft.send().await.unwrap().status().as_u16();
        assert!([204, 400, 403].contains(&status), "{status} for {bytes:?}");
        for path in ["/v1/regions/east/sync", "/v1/regions/east/register"] {
            let status = east
                .client
                .post(arbiter.url(path))
                .body(bytes.clone())
                .send()
                .await
                .unwrap()
                .status();
            assert_eq!(status, 400, "{path}: {bytes:?}");
        }
        let put = cluster.operator.put(arbiter.url("/v1/concerts/demo")).body(bytes.clone());
        assert_eq!(put.send().await.unwrap().status(), 400);
        let order = cluster.operator.post(arbiter.url("/v1/quota/demo/A/move")).body(bytes);
        assert_eq!(order.send().await.unwrap().status(), 400);
    }
    for (method, path, status) in [
        ("GET", "/v1/quota/demo/A/move", 405),
        ("GET", "/nothing", 404),
        ("PUT", "/v1/concerts/NO%20NAME", 400),
        ("GET", "/v1/quota/%ff", 404),
        ("GET", "/v1/cluster?stale=perhaps", 400),
        ("DELETE", "/v1/cluster/members/x", 404),
    ] {
        let request = cluster.operator.request(method.parse().unwrap(), arbiter.url(path));
        assert_eq!(request.send().await.unwrap().status(), status, "{method} {path}");
    }
    assert_eq!(cluster.get("/v1/quota/demo").await["tiers"][0]["total"], before[0]["total"]);
    assert!(!arbiter.log().contains("panicked"), "{}", arbiter.log());
}

/// SplitMix64: the same bytes in every run.
struct RandomBytes(u64);

impl RandomBytes {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        mixed ^ (mixed >> 27)
    }

    fn bytes(&mut self) -> Vec<u8> {
        (0..1 + self.next() % 200).map(|_| self.next() as u8).collect()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_certificates_are_loaded_without_a_restart_and_invalid_ones_are_ignored() {
    let cluster = ArbiterCluster::start(1, "").await;
    let arbiter = &cluster.arbiters[&1];
    let url = arbiter.url("/v1/cluster");
    std::fs::write(arbiter.folder.join("cert.pem"), "no certificate").unwrap();
    let wait = StateWait::seconds(20).every_ms(50);
    while !arbiter.log().contains("tls.new_certificates_refused") {
        assert!(wait.pause().await, "{}", arbiter.log());
    }
    assert_eq!(cluster.operator.get(&url).send().await.unwrap().status(), 200);
    // Existing connections keep their certificates for a short time.
    let kept = cluster
        .authority
        .client(Some(&cluster.authority.issue(&["boxoffice://operator/ann"], &[])));
    assert_eq!(kept.get(&url).send().await.unwrap().status(), 200);
    let authority = CertificateAuthority::new("the next");
    let certificate = authority.issue(&["boxoffice://arbiter/1"], &[arbiter.address]);
    write_certificates(&arbiter.folder, &authority.pem, &certificate);
    let next = authority.issue(&["boxoffice://operator/bea"], &[]);
    let wait = StateWait::seconds(20);
    // A new client each time, because an open connection would keep the old certificate.
    let ask = || authority.client(Some(&next)).get(&url).send();
    while !ask().await.is_ok_and(|answer| answer.status() == 200) {
        assert!(wait.pause().await, "{}", arbiter.log());
    }
    // The first response closes the connection, unless it was closed before. A new one is refused.
    drop(kept.get(&url).send().await);
    assert!(kept.get(&url).send().await.is_err(), "an old connection lasts");
    let old = cluster.authority.issue(&["boxoffice://operator/ann"], &[]);
    assert!(
        cluster.authority.client(Some(&old)).get(&url).send().await.is_err(),
        "the old authority is believed no more"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_private_key_that_other_users_can_read_is_refused() {
    let mut cluster = ArbiterCluster::prepare(1, "");
    let arbiter = cluster.arbiters.get_mut(&1).unwrap();
    let readable = std::fs::Permissions::from_mode(0o644);
    std::fs::set_permissions(arbiter.folder.join("key.pem"), readable).unwrap();
    arbiter.start_with(&[]);
    let status = arbiter.exit_status_within(Duration::from_secs(20)).await;
    assert!(status.is_some_and(|status| !status.success()), "it starts");
    let log = arbiter.log();
    assert!(log.contains("key.pem") && log.contains("make it 0600"), "{log}");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_open_connection_is_refused_once_its_certificate_expires() {
    let cluster = ArbiterCluster::start(1, "").await;
    cluster.put_concert("demo", 100).await;
    let arbiter = &cluster.arbiters[&1];
    let url = arbiter.url("/v1/concerts/demo/close");
    let ends = time::OffsetDateTime::now_utc() + Duration::from_secs(6);
    let short = cluster.authority.issue_until(&["boxoffice://operator/ann"], &[], ends);
    let client = cluster.authority.client(Some(&short));
    assert_eq!(client.get(arbiter.url("/v1/cluster")).send().await.unwrap().status(), 200);
    // Keeps the connection open, like the heartbeats of a region.
    while time::OffsetDateTime::now_utc() < ends + Duration::from_secs(1) {
        drop(client.get(arbiter.url("/v1/cluster")).send().await);
        tokio::time::sleep(Duration::from_millis(300)).await;
    }
    let late = client.post(&url).send().await;
    assert!(late.is_err() || late.is_ok_and(|answer| answer.status() == 401), "it still acts");
    assert!(client.post(&url).send().await.is_err(), "it still comes in");
    assert!(cluster.get("/v1/concerts").await["concerts"][0]["closed_at"].is_null());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_revoked_certificate_is_refused_on_an_open_connection_and_after_a_restart() {
    let mut cluster = ArbiterCluster::start(1, "").await;
    let [stolen, other] =
        [(); 2].map(|()| cluster.authority.issue(&["boxoffice://operator/ann"], &[]));
    let url = cluster.arbiters[&1].url("/v1/cluster");
    let thief = cluster.authority.client(Some(&stolen));
    // Reading the whole answer keeps the connection open.
    let status = async |client: &reqwest::Client| {
        let answer = client.get(&url).send().await.unwrap();
        let status = answer.status();
        (status, answer.text().await.unwrap()).0
    };
    assert_eq!(status(&thief).await, 200);

    let certificate = CertificateDer::from_pem_slice(stolen.pem.as_bytes()).unwrap();
    let key = KeyFingerprint(key_fingerprint(&certificate).unwrap()).to_string();
    let revoke = async |key: &str, name: &str| {
        let (path, body) = (format!("/v1/revoked-keys/{key}"), json!({ "name": name }));
        cluster.send_to_leader(reqwest::Method::PUT, &path, Some(&body)).await
    };
    assert_eq!(revoke(&key[1..], "ann").await.0, 404);
    assert_eq!(revoke(&key, "").await.0, 400);
    assert_eq!(revoke(&key, "ann").await.1["changed"], true);
    assert_eq!(revoke(&key, "ann").await.1["changed"], false);
    assert_eq!(status(&thief).await, 401);
    assert_eq!(cluster.get("/v1/revoked-keys").await["keys"][&key]["name"], "ann");

    let arbiter = cluster.arbiters.get_mut(&1).unwrap();
    arbiter.kill();
    arbiter.start_with(&[]);
    cluster.wait_for_leader().await;
    assert_eq!(status(&cluster.authority.client(Some(&other))).await, 200);
    assert_eq!(status(&thief).await, 401);
}

#[tokio::test(flavor = "multi_thread")]
async fn slow_clients_do_not_delay_others() {
    let cluster = ArbiterCluster::start(1, "").await;
    let arbiter = &cluster.arbiters[&1];
    // Connections that never finish their handshake.
    let slow = (0..300)
        .map(|_| std::net::TcpStream::connect(arbiter.peer_address()).unwrap())
        .collect::<Vec<_>>();
    let since = Instant::now();
    for _ in 0..20 {
        let operator = cluster
            .authority
            .client(Some(&cluster.authority.issue(&["boxoffice://operator/ann"], &[])));
        assert_eq!(operator.get(arbiter.url("/v1/cluster")).send().await.unwrap().status(), 200);
    }
    assert!(since.elapsed() < Duration::from_secs(10), "{:?}", since.elapsed());
    // They are closed after the handshake's time limit.
    let mut first = slow.into_iter().next().unwrap();
    first.set_read_timeout(Some(Duration::from_secs(30))).unwrap();
    assert!(matches!(first.read(&mut [0; 8]), Ok(0) | Err(_)));
    assert!(since.elapsed() < Duration::from_secs(25), "{:?}", since.elapsed());
}

#[tokio::test(flavor = "multi_thread")]
async fn an_arbiter_that_listens_beyond_loopback_refuses_fail_points() {
    let mut cluster = ArbiterCluster::start(1, "").await;
    let arbiter = cluster.arbiters.get_mut(&1).unwrap();
    arbiter.kill();
    let crash = ("BOXOFFICE_ARBITER_CRASH_AT", quota_arbiter::failpoints::ALL[0]);
    arbiter.start_with(&[crash, ("BOXOFFICE_ARBITER_PEER_LISTEN", "192.0.2.1:7400")]);
    arbiter.exit_status_within(std::time::Duration::from_secs(30)).await.unwrap();
    assert!(arbiter.log().contains("fail points are for tests"), "{}", arbiter.log());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_reader_token_allows_only_the_metrics() {
    use super::arbiter_cluster::READER_TOKEN;
    let cluster = ArbiterCluster::start(1, "").await;
    let (arbiter, http) = (&cluster.arbiters[&1], cluster.authority.client(None));
    for (method, path, status) in [
        ("GET", "/metrics", 200),
        ("GET", "/v1/cluster", 401),
        ("GET", "/v1/backup", 401),
        ("POST", "/v1/regions/east/drain", 401),
    ] {
        let request = http.request(method.parse().unwrap(), arbiter.operator_url(path));
        let answer = request.bearer_auth(READER_TOKEN).send().await.unwrap();
        assert_eq!(answer.status(), status, "{method} {path}");
    }
    let login = http.post(arbiter.operator_url("/console/login")).form(&[("token", READER_TOKEN)]);
    let login = login.header("origin", arbiter.operator_url("")).send().await.unwrap();
    assert_eq!(login.status(), 403);
    let east = RegionClient::new(&cluster, "east").client;
    assert_eq!(east.get(arbiter.url("/metrics")).send().await.unwrap().status(), 403);
}
