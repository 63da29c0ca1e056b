//! Kills the node, Redis, PostgreSQL or one of two allocators repeatedly during a sale.

use super::support::{assert_sale_in_order, concert, crowd, start, start_crowd};
use harness::{TestRegion, TestRegionSpec};
use ops::load::LoadOptions;
use ops::test_sale::TestSale as _;
use std::time::Duration;
use tokio::time::sleep;

/// Runs `outage` while a crowd buys.
async fn sale_during(mut test_region: TestRegion, outage: impl AsyncFnOnce(&mut TestRegion)) {
    test_region.create_concert("trouble", concert(400)).await.unwrap();
    let options = LoadOptions {
        curve: ops::load::crowd_plan::ArrivalCurve::Flat,
        ..crowd("trouble", 2_500, Duration::from_secs(12))
    };
    let users = options.users;
    let buyers = start_crowd(&test_region, options).await;
    outage(&mut test_region).await;
    test_region.wait_until_ready().await.unwrap();
    let done = buyers.await.unwrap();
    test_region.wait_until_settled(Duration::from_secs(60)).await.unwrap();
    assert_sale_in_order(&test_region, &done, users).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sale_survives_repeated_kills_of_the_node() {
    sale_during(start(TestRegionSpec::default()).await, async |test_region: &mut TestRegion| {
        for _ in 0..4 {
            sleep(Duration::from_millis(1_700)).await;
            test_region.nodes[0].kill();
            sleep(Duration::from_millis(300)).await;
            test_region.nodes[0].start_again(&[]).unwrap();
            test_region.wait_until_ready().await.unwrap();
        }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sale_survives_repeated_kills_of_redis() {
    sale_during(start(TestRegionSpec::default()).await, async |test_region: &mut TestRegion| {
        for _ in 0..3 {
            sleep(Duration::from_millis(2_000)).await;
            test_region.redis.kill();
            sleep(Duration::from_millis(700)).await;
            test_region.redis.start_again().await.unwrap();
        }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sale_survives_repeated_kills_of_postgresql() {
    sale_during(start(TestRegionSpec::default()).await, async |test_region: &mut TestRegion| {
        for _ in 0..3 {
            sleep(Duration::from_millis(2_000)).await;
            test_region.postgres.kill();
            sleep(Duration::from_millis(700)).await;
            test_region.postgres.start_again().await.unwrap();
        }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sale_survives_a_killed_and_a_frozen_allocator() {
    let nodes = vec![harness::cluster::node_config::ALL_ROLES.to_vec(); 2];
    sale_during(
        start(TestRegionSpec { nodes, ..TestRegionSpec::default() }).await,
        async |test_region: &mut TestRegion| {
            use nix::sys::signal::Signal;
            for victim in [0, 1] {
                sleep(Duration::from_millis(1_500)).await;
                // When a frozen allocator continues, another one may have decided its batch.
                test_region.nodes[victim].signal(Signal::SIGSTOP);
                sleep(Duration::from_millis(1_500)).await;
                test_region.nodes[victim].signal(Signal::SIGCONT);
                sleep(Duration::from_millis(800)).await;
                test_region.nodes[victim].kill();
                sleep(Duration::from_millis(300)).await;
                test_region.nodes[victim].start_again(&[]).unwrap();
                test_region.wait_until_ready().await.unwrap();
            }
        },
    )
    .await;
}

/// Returns whether a node holds the allocator's lock.
async fn allocates(test_region: &TestRegion, node: usize) -> bool {
    let access = test_region.admin().unwrap();
    let url = format!("http://{}/v1/status", test_region.nodes[node].admin);
    let Ok(answer) = test_region.http().get(url).bearer_auth(access.token).send().await else {
        return false;
    };
    answer.json::<region_api::wire::NodeStatus>().await.is_ok_and(|status| status.allocating)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_standby_allocates_when_the_active_one_dies() {
    let nodes = vec![harness::cluster::node_config::ALL_ROLES.to_vec(); 2];
    let mut test_region = start(TestRegionSpec { nodes, ..TestRegionSpec::default() }).await;
    let deadline = std::time::Instant::now() + Duration::from_secs(30);
    let active = loop {
        let both = (allocates(&test_region, 0).await, allocates(&test_region, 1).await);
        assert_ne!(both, (true, true), "one lock, one holder");
        match both {
            (true, _) => break 0,
            (_, true) => break 1,
            _ => assert!(std::time::Instant::now() < deadline, "no node allocates"),
        }
        sleep(Duration::from_millis(100)).await;
    };
    test_region.nodes[active].kill();
    let begun = std::time::Instant::now();
    while !allocates(&test_region, 1 - active).await {
        assert!(begun.elapsed() < Duration::from_secs(10), "the standby does not take over");
        sleep(Duration::from_millis(50)).await;
    }
    test_region.nodes[active].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    test_region.create_concert("after", concert(20)).await.unwrap();
    let options = crowd("after", 60, Duration::from_secs(1));
    let done = test_region.run_load(&options).await.unwrap();
    test_region.wait_until_settled(Duration::from_secs(60)).await.unwrap();
    assert_sale_in_order(&test_region, &done, 60).await;
    assert!(!allocates(&test_region, active).await, "a restarted node waits for the lock");
}
