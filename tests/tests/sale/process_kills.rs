//! Kills the node, Redis, PostgreSQL or one of two allocators repeatedly during a sale.

use super::support::{assert_sale_in_order, concert, crowd, start, start_crowd};
use harness::{TestRegion, TestRegionSpec};
use load::LoadOptions;
use std::time::Duration;
use test_size::small_or_full;
use tokio::time::sleep;

/// Runs `outage` while a crowd buys.
async fn sale_during(mut test_region: TestRegion, outage: impl AsyncFnOnce(&mut TestRegion)) {
    let (tickets, users) = small_or_full((128, 800), (400, 2_500));
    test_region.create_concert("trouble", concert(tickets)).await.unwrap();
    let options = LoadOptions {
        curve: load::crowd_plan::ArrivalCurve::Flat,
        ..crowd("trouble", users, Duration::from_secs(12))
    };
    let buyers = start_crowd(&test_region, options).await;
    outage(&mut test_region).await;
    test_region.wait_until_ready().await.unwrap();
    let done = buyers.await.unwrap();
    test_region.wait_until_settled(Duration::from_mins(1)).await.unwrap();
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
