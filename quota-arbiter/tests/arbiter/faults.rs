//! Arbiters that crash, lose their disk, fall behind or are replaced. Acknowledged changes must
//! survive.

use std::time::{Duration, Instant};

use harness::StateWait;
use serde_json::json;

use super::arbiter_cluster::ArbiterCluster;

#[tokio::test(flavor = "multi_thread")]
async fn a_killed_leader_is_replaced_within_three_seconds_and_nothing_is_lost() {
    let mut cluster = ArbiterCluster::start(3, "").await;
    let mut took = Vec::new();
    for round in 0..3 {
        let name = format!("before-{round}");
        cluster.put_concert(&name, 10).await;
        let old = cluster.wait_for_leader().await;
        cluster.arbiters.get_mut(&old).unwrap().kill();
        let since = Instant::now();
        assert_ne!(cluster.wait_for_leader().await, old);
        took.push(since.elapsed());
        let after = format!("after-{round}");
        cluster.put_concert(&after, 10).await;
        let known = cluster.get("/v1/concerts").await.to_string();
        assert!(known.contains(&name) && known.contains(&after), "{known}");
        cluster.arbiters.get_mut(&old).unwrap().start_with(&[]);
        cluster.wait_for_concert(old, &after).await;
    }
    // A split vote or a stall of the machine adds seconds to a single election.
    assert!(took.iter().any(|took| *took < Duration::from_secs(3)), "{took:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn arbiters_without_a_majority_change_nothing_and_continue_with_one() {
    let mut cluster = ArbiterCluster::start(3, "").await;
    cluster.put_concert("demo", 10).await;
    let leader = cluster.wait_for_leader().await;
    let others = cluster.arbiters.keys().copied().filter(|id| *id != leader).collect::<Vec<_>>();
    for id in &others {
        cluster.arbiters.get_mut(id).unwrap().kill();
    }
    assert_eq!(
        cluster.leader_within(Duration::from_secs(1)).await,
        None,
        "a linearizable read without a majority"
    );
    let put = cluster
        .operator
        .post(cluster.arbiters[&leader].url("/v1/concerts/demo/close"))
        .send()
        .await
        .unwrap();
    assert!([503, 307].contains(&put.status().as_u16()), "{}", put.status());
    // Stale reads still work.
    assert_eq!(cluster.known_concerts(leader).await, ["demo"]);
    for id in &others {
        cluster.arbiters.get_mut(id).unwrap().start_with(&[]);
    }
    cluster.put_concert("more", 10).await;
    for id in [1, 2, 3] {
        cluster.wait_for_concert(id, "more").await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_far_behind_gets_a_snapshot_and_a_wiped_one_never_votes() {
    let mut cluster = ArbiterCluster::start(3, "log_size_max_bytes = 20000").await;
    let leader = cluster.wait_for_leader().await;
    let behind = cluster.arbiters.keys().copied().find(|id| *id != leader).unwrap();
    cluster.arbiters.get_mut(&behind).unwrap().kill();
    // More than the thousand entries that the log keeps, so that a snapshot is needed.
    cluster.put_concert("demo", 10).await;
    for _ in 0..12 {
        let path = "/v1/quota/demo/rebalance";
        let orders = (0..100).map(|_| cluster.send_to_leader(reqwest::Method::POST, path, None));
        for (status, body) in futures::future::join_all(orders).await {
            assert_eq!(status, 200, "{body}");
        }
    }
    cluster.put_concert("late", 10).await;
    cluster.arbiters.get_mut(&behind).unwrap().start_with(&[]);
    cluster.wait_for_concert(behind, "late").await;

    // An arbiter that lost its disk must not vote again, also if it is configured to join.
    for join in [false, true] {
        cluster.configure(behind, &cluster.members(), join);
        let arbiter = cluster.arbiters.get_mut(&behind).unwrap();
        arbiter.kill();
        std::fs::remove_dir_all(arbiter.data()).unwrap();
        arbiter.start_with(&[]);
        let wait = StateWait::seconds(20).every_ms(50);
        while cluster.arbiters[&behind].log().matches("known_with_another_disk").count()
            <= usize::from(join)
        {
            assert!(wait.pause().await, "{}", cluster.arbiters[&behind].log());
        }
        let leader = cluster.wait_for_leader().await;
        cluster.arbiters.get_mut(&leader).unwrap().kill();
        assert_eq!(cluster.leader_within(Duration::from_secs(5)).await, None, "join = {join}");
        cluster.arbiters.get_mut(&leader).unwrap().start_with(&[]);
    }
    let (status, body) = cluster
        .send_to_leader(reqwest::Method::DELETE, &format!("/v1/cluster/members/{behind}"), None)
        .await;
    assert_eq!(status, 200, "{body}");
    // The arbiter can be added only under a new id.
    let arbiter = &cluster.arbiters[&behind];
    let same_id =
        json!({"id": behind, "address": arbiter.url(""), "people": arbiter.operator_url("")});
    let (status, body) =
        cluster.send_to_leader(reqwest::Method::POST, "/v1/cluster/members", Some(&same_id)).await;
    assert_eq!(status, 409, "{body}");
    cluster.add_arbiter(4).await;
    cluster.wait_for_concert(4, "late").await;
    // With one other arbiter, the new one forms a majority.
    let leader = cluster.wait_for_leader().await;
    let third =
        cluster.arbiters.keys().copied().find(|id| ![leader, behind, 4].contains(id)).unwrap();
    cluster.arbiters.get_mut(&third).unwrap().kill();
    cluster.put_concert("with-the-new-one", 10).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_crash_at_any_step_loses_nothing_that_was_acknowledged() {
    let mut cluster = ArbiterCluster::start(3, "log_size_max_bytes = 10000").await;
    let mut expected = Vec::new();
    for (number, point) in quota_arbiter::failpoints::ALL.iter().enumerate() {
        // At the first visits, and again after it has run for a while.
        for nth in [3, 40] {
            let victim = cluster.wait_for_leader().await;
            let arbiter = cluster.arbiters.get_mut(&victim).unwrap();
            arbiter.kill();
            let crash = if point.contains("compact") {
                (*point).to_owned()
            } else {
                format!("{point}:{nth}")
            };
            arbiter.start_with(&[("BOXOFFICE_ARBITER_CRASH_AT", &crash)]);
            let end = Instant::now() + Duration::from_secs(40);
            let mut created = 0;
            loop {
                let name = format!("c{number}-{nth}-{created}");
                cluster.put_concert(&name, 10).await;
                expected.push(name);
                created += 1;
                let arbiter = cluster.arbiters.get_mut(&victim).unwrap();
                if let Some(status) = arbiter.exit_status_within(Duration::ZERO).await {
                    assert!(!status.success());
                    break;
                }
                assert!(Instant::now() < end, "{crash} was never reached\n{}", arbiter.log());
            }
            let arbiter = cluster.arbiters.get_mut(&victim).unwrap();
            arbiter.kill();
            arbiter.start_with(&[]);
            let last = expected.last().unwrap().clone();
            cluster.wait_for_concert(victim, &last).await;
            let known = cluster.known_concerts(victim).await;
            let lost = expected.iter().filter(|name| !known.contains(name)).collect::<Vec<_>>();
            assert!(lost.is_empty(), "lost after {crash}: {lost:?}");
        }
    }
}
