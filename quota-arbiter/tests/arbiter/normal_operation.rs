//! Arbiters without faults: concerts, regions, ticket moves, the log, and a change of leadership.

use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::arbiter_cluster::{ArbiterCluster, OPERATORS, RegionClient, TOKEN};

#[tokio::test(flavor = "multi_thread")]
async fn a_concert_reaches_a_region_and_its_queue_gets_tickets() {
    // An answer waits for at most one heartbeat, which must outlast a slow write of the grant.
    let cluster = ArbiterCluster::start_steady("[policy]\nheartbeat_ms = 10000").await;
    assert_eq!(cluster.put_concert("demo", 1000).await["changed"], true);
    assert_eq!(cluster.put_concert("demo", 1000).await["changed"], false);
    let mut east = RegionClient::new(&cluster, "east");
    east.register(&cluster).await;
    let (status, heard) = east.post(&cluster, "sync", &east.sync_body(json!([]))).await;
    assert_eq!(status, 200, "{heard}");
    assert_eq!(heard["concerts"][0]["definition"]["title"], "A night");
    assert!(heard["stock"]["demo/A"].is_null(), "an announced concert has no pools: {heard}");
    // With a queue and no tickets, the answer waits until tickets are granted.
    let mut body = east.sync_body(json!([RegionClient::row("demo/A", 0, 80)]));
    body["concerts_version"] = heard["concerts_version"].clone();
    body["wait_ms"] = json!(10_000);
    let since = Instant::now();
    let (_, heard) = east.post(&cluster, "sync", &body).await;
    let granted = heard["sync"]["slices"][0]["granted"].as_u64().unwrap();
    assert!(
        granted >= 2 && since.elapsed() < Duration::from_secs(6),
        "{granted} after {:?}",
        since.elapsed()
    );
    assert_eq!(heard["stock"]["demo/A"]["unsold_at_most"], 1000);
    assert_eq!(heard["stock"]["demo/A"]["free_at_most"], 1000);
    let quota = cluster.get("/v1/quota/demo").await;
    let tier = &quota["tiers"][0];
    assert_eq!(tier["pool"].as_u64().unwrap() + granted, 1000, "{quota}");
    assert_eq!(tier["regions"]["east"]["queue"], 80);
    assert_eq!(quota["moves"][0]["to"], "east");
    assert_eq!(quota["moves"][0]["who"], "policy");
    let regions = cluster.get("/v1/regions").await;
    assert_eq!(regions["regions"][0]["region"], "east");
    assert_eq!(regions["regions"][0]["silent"], false);
}

#[tokio::test(flavor = "multi_thread")]
async fn operators_commands_take_effect_and_are_logged_with_their_names() {
    let cluster = ArbiterCluster::start(1, "").await;
    cluster.put_concert("demo", 100).await;
    let mut east = RegionClient::new(&cluster, "east");
    east.register(&cluster).await;
    let id = uuid::Uuid::new_v4().to_string();
    let order = json!({"from": "pool", "to": "east", "tickets": 10, "request_id": id});
    let post = reqwest::Method::POST;
    let (status, acted) =
        cluster.send_to_leader(post.clone(), "/v1/quota/demo/A/move", Some(&order)).await;
    assert_eq!((status, &acted["changed"]), (200, &json!(true)), "{acted}");
    let (_, again) =
        cluster.send_to_leader(post.clone(), "/v1/quota/demo/A/move", Some(&order)).await;
    assert_eq!(again["changed"], false);
    let other = json!({"from": "pool", "to": "east", "tickets": 11, "request_id": id});
    assert_eq!(
        cluster.send_to_leader(post.clone(), "/v1/quota/demo/A/move", Some(&other)).await.0,
        409
    );
    for (path, status) in [
        ("/v1/quota/demo/freeze", 200),
        ("/v1/quota/demo/thaw", 200),
        ("/v1/quota/demo/rebalance", 200),
        ("/v1/quota/demo/open", 200),
        ("/v1/quota/nothing/open", 404),
        ("/v1/quota/nothing/rebalance", 404),
        ("/v1/regions/east/drain", 200),
        ("/v1/regions/east/resume", 200),
        ("/v1/regions/nowhere/drain", 404),
        ("/v1/concerts/demo/pause", 200),
        ("/v1/concerts/demo/resume", 200),
        ("/v1/concerts/nothing/pause", 404),
        ("/v1/concerts/demo/close", 200),
    ] {
        let (answered, body) = cluster.send_to_leader(post.clone(), path, None).await;
        assert_eq!(answered, status, "{path}: {body}");
    }
    let total = json!({"from": 100, "to": 120});
    assert_eq!(
        cluster
            .send_to_leader(reqwest::Method::PUT, "/v1/quota/demo/A/total", Some(&total))
            .await
            .0,
        200
    );
    assert_eq!(
        cluster
            .send_to_leader(reqwest::Method::PUT, "/v1/quota/demo/A/total", Some(&total))
            .await
            .0,
        409
    );
    assert_eq!(
        cluster.send_to_leader(reqwest::Method::PUT, "/v1/regions/south", None).await.0,
        200
    );
    assert_eq!(cluster.send_to_leader(reqwest::Method::PUT, "/v1/regions/pool", None).await.0, 400);
    let concerts = cluster.get("/v1/concerts").await;
    assert_eq!(concerts["concerts"][0]["definition"]["tiers"][0]["total"], 120);
    assert!(concerts["concerts"][0]["closed_at"].is_string());
    let log = cluster.get("/v1/log?after=0").await;
    let moved = log["entries"]
        .as_array()
        .unwrap()
        .iter()
        .find(|entry| entry["work"]["request"]["order"]["move"].is_object());
    assert_eq!(moved.unwrap()["who"], "ann", "{log}");
}

#[tokio::test(flavor = "multi_thread")]
async fn operators_authenticate_with_a_token_and_followers_redirect_to_the_leader() {
    let cluster = ArbiterCluster::start_steady("").await;
    let leader = cluster.wait_for_leader().await;
    let anonymous = cluster.authority.client(None);
    let leading_arbiter = &cluster.arbiters[&leader];
    for path in ["/healthz", "/readyz"] {
        assert_eq!(
            anonymous.get(leading_arbiter.operator_url(path)).send().await.unwrap().status(),
            200,
            "{path}"
        );
    }
    for path in ["/metrics", "/v1/cluster"] {
        assert_eq!(
            anonymous.get(leading_arbiter.operator_url(path)).send().await.unwrap().status(),
            401,
            "{path}"
        );
        let wrong = anonymous
            .get(leading_arbiter.operator_url(path))
            .bearer_auth("wrong")
            .send()
            .await
            .unwrap();
        assert_eq!(wrong.status(), 401, "{path}");
        let right = anonymous
            .get(leading_arbiter.operator_url(path))
            .bearer_auth(TOKEN)
            .send()
            .await
            .unwrap();
        assert_eq!(right.status(), 200, "{path}");
    }
    // The audit contains the operator's name and the time. For the shared token the name is
    // `operator`.
    let before = time::OffsetDateTime::now_utc() - Duration::from_mins(1);
    for (name, token) in OPERATORS.into_iter().chain([("operator", TOKEN)]) {
        let put = anonymous
            .put(leading_arbiter.operator_url(&format!("/v1/regions/of-{name}")))
            .bearer_auth(token);
        assert_eq!(put.send().await.unwrap().status(), 200, "{name}");
        let log = cluster.get("/v1/log?after=0").await;
        let entry = log["entries"]
            .as_array()
            .unwrap()
            .iter()
            .rfind(|entry| entry["who"].is_string())
            .cloned()
            .unwrap();
        assert_eq!(
            entry["work"]["request"]["order"]["quota"]["add_region"]["region"],
            format!("of-{name}"),
            "{entry}"
        );
        assert_eq!((&entry["who"], &entry["work"]["request"]["who"]), (&json!(name), &json!(name)));
        let at = entry["proposed_at"].as_str().unwrap();
        let at = time::OffsetDateTime::parse(at, &time::format_description::well_known::Rfc3339)
            .unwrap();
        assert!(
            at > before && at <= time::OffsetDateTime::now_utc() + Duration::from_secs(1),
            "{entry}"
        );
    }
    for wrong in ["the-token-of-be", "the-token-of-beaa", "bea", ""] {
        let asked = anonymous
            .get(leading_arbiter.operator_url("/v1/cluster"))
            .bearer_auth(wrong)
            .send()
            .await
            .unwrap();
        assert_eq!(asked.status(), 401, "{wrong:?}");
    }
    // Raft messages are not accepted at the operators' port.
    let raft = anonymous
        .post(leading_arbiter.operator_url("/raft"))
        .bearer_auth(TOKEN)
        .send()
        .await
        .unwrap();
    assert_eq!(raft.status(), 404);
    let follower = cluster.arbiters.values().find(|arbiter| arbiter.id != leader).unwrap();
    let answer = cluster.operator.get(follower.url("/v1/regions")).send().await.unwrap();
    assert_eq!(answer.status(), 307);
    assert_eq!(answer.headers()["location"].to_str().unwrap(), leading_arbiter.url("/v1/regions"));
    let answer = anonymous
        .get(follower.operator_url("/v1/regions"))
        .bearer_auth(TOKEN)
        .send()
        .await
        .unwrap();
    assert_eq!(
        answer.headers()["location"].to_str().unwrap(),
        leading_arbiter.operator_url("/v1/regions")
    );
    let stale = cluster.operator.get(follower.url("/v1/cluster?stale=true")).send().await.unwrap();
    let stale: Value = stale.json().await.unwrap();
    assert_eq!((&stale["node"], &stale["leader"]), (&json!(follower.id), &json!(leader)));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_that_shuts_down_hands_leadership_over_first() {
    let mut cluster = ArbiterCluster::start_steady("").await;
    cluster.put_concert("demo", 10).await;
    let old = cluster.wait_for_leader().await;
    cluster.arbiters.get_mut(&old).unwrap().stop();
    let since = Instant::now();
    let new = cluster.wait_for_leader().await;
    // No election begins so soon after the end of a leader.
    assert!(new != old && since.elapsed() < Duration::from_millis(2_400), "{:?}", since.elapsed());
    assert!(cluster.arbiters[&old].log().contains("arbiter.leadership_handed_over"));
    cluster.wait_for_concert(new, "demo").await;
}
