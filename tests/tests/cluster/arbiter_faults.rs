//! Arbiters crash, lose their majority or become unreachable. Regions must continue to sell, and
//! the books must be correct afterwards.

use crate::long_holds::{concert_with_long_holds, start_buyers_with_long_holds};
use crate::support::{
    buyers, join, start_cluster, tickets_sold_or_held, verify_books, verify_sale,
    wait_until_stocked,
};
use harness::{TestCluster, TestClusterSpec};
use std::time::{Duration, Instant};
use test_size::small_or_full;
use tests::wait_until;
use tokio::time::sleep;

/// Runs a sale with a fault in the middle, and checks everything afterwards.
async fn run_sale_with_fault(
    test_cluster: &mut TestCluster,
    name: &str,
    fault: impl AsyncFnOnce(&mut TestCluster),
) {
    let scale = small_or_full(1, 2);
    test_cluster.create_concert(name, concert_with_long_holds(600 * scale)).await.unwrap();
    wait_until_stocked(test_cluster, name).await;
    let options = buyers(name, 350 * scale, Duration::from_secs(7));
    let running_sale = start_buyers_with_long_holds(test_cluster, &options).await;
    sleep(Duration::from_millis(1_500)).await;
    wait_until("the sale has begun", async || tickets_sold_or_held(test_cluster, name).await > 0)
        .await;
    fault(test_cluster).await;
    let done = running_sale.await.unwrap();
    let (report, _) = verify_sale(test_cluster, &done, options.users).await;
    assert_eq!(report.waiting, 0, "{name}: {report:?}");
    assert!(report.sold > 200 * scale, "{name}: {report:?}");
}

/// Waits until more tickets are held. After a slow fault the crowd may have left, so one more buyer
/// comes to each region if nothing happens.
async fn wait_for_sales(test_cluster: &TestCluster, concert: &str, held: impl AsyncFn() -> i64) {
    let before = held().await;
    let (begun, mut late_buyers) = (Instant::now(), Vec::new());
    while held().await <= before {
        assert!(begun.elapsed() < Duration::from_secs(15), "{concert}: no tickets are sold");
        if late_buyers.is_empty() && begun.elapsed() > Duration::from_secs(3) {
            for at in 0..test_cluster.regions.len() {
                late_buyers.push(join(test_cluster, at, concert, "A", 1).await);
            }
        }
        sleep(Duration::from_millis(50)).await;
    }

    // Their holds would outlast the test.
    for (buyer, reservation) in late_buyers {
        let has_ended = async || matches!(buyer.cancel(&reservation).await.status, 200 | 409);
        wait_until("a late buyer cancels", has_ended).await;
    }
}

/// Checks that sales continue for a while.
async fn assert_sales_continue(test_cluster: &TestCluster, concert: &str) {
    let held = async || tickets_sold_or_held(test_cluster, concert).await;
    wait_for_sales(test_cluster, concert, held).await;
}

/// Kills the leader. Returns its id.
async fn kill_leader(test_cluster: &mut TestCluster) -> u64 {
    let leader = test_cluster.leader().await.unwrap();
    test_cluster.arbiters[leader as usize - 1].kill();
    leader
}

/// Waits until another arbiter than `killed` leads. Returns how long that took.
async fn wait_for_new_leader(test_cluster: &TestCluster, killed: u64) -> Duration {
    let begun = Instant::now();
    let is_replaced = async || test_cluster.leader().await.is_ok_and(|next| next != killed);
    tests::watch_within(Duration::from_secs(20), "a new leader", is_replaced).await;
    begun.elapsed()
}

#[tokio::test(flavor = "multi_thread")]
async fn regions_sell_while_arbiters_crash_and_networks_are_partitioned() {
    let test_cluster = &mut start_cluster(TestClusterSpec::default()).await;
    let mut took = Vec::new();
    run_sale_with_fault(test_cluster, "leader", async |test_cluster: &mut TestCluster| {
        let leader = kill_leader(test_cluster).await;
        // Regions sell without a leader. On a busy machine the election may outlast the sale.
        let (new, ()) = tokio::join!(
            wait_for_new_leader(test_cluster, leader),
            assert_sales_continue(test_cluster, "leader"),
        );
        took.push(new);
        test_cluster.restart_arbiter(leader).unwrap();
        test_cluster.wait_until_arbiters_ready().await.unwrap();
    })
    .await;
    // A busy machine can suspend a process for seconds, so only one of three attempts must be in
    // time.
    while took.iter().all(|took| *took >= Duration::from_secs(3)) {
        assert!(took.len() < 3, "new leaders served after {took:?}");
        let leader = kill_leader(test_cluster).await;
        took.push(wait_for_new_leader(test_cluster, leader).await);
        test_cluster.restart_arbiter(leader).unwrap();
        test_cluster.wait_until_arbiters_ready().await.unwrap();
    }
    run_sale_with_fault(test_cluster, "majority", async |test_cluster: &mut TestCluster| {
        test_cluster.arbiters[0].kill();
        test_cluster.arbiters[1].kill();
        assert_sales_continue(test_cluster, "majority").await;
        sleep(Duration::from_millis(1_500)).await;
        assert_sales_continue(test_cluster, "majority").await;
        test_cluster.restart_arbiter(1).unwrap();
        test_cluster.restart_arbiter(2).unwrap();
        test_cluster.wait_until_arbiters_ready().await.unwrap();
    })
    .await;
    run_sale_with_fault(test_cluster, "link", async |test_cluster: &mut TestCluster| {
        test_cluster.cut_region(0);
        assert_sales_continue(test_cluster, "link").await;
        sleep(Duration::from_secs(2)).await;
        assert_sales_continue(test_cluster, "link").await;
        test_cluster.partition_proxy.heal();
    })
    .await;
    verify_books(test_cluster).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_killed_region_restarts_and_sells_without_reachable_arbiters() {
    let test_cluster = &mut start_cluster(TestClusterSpec::default()).await;
    run_sale_with_fault(test_cluster, "alone", async |test_cluster: &mut TestCluster| {
        for arbiter in &mut test_cluster.arbiters {
            arbiter.kill();
        }
        test_cluster.regions[0].node.kill();
        test_cluster.restart_node(0).unwrap();
        test_cluster.wait_until_ready().await.unwrap();
        let held = async || {
            let status = test_cluster.status(0).await.unwrap();
            let pools = status.concerts.iter().flat_map(|known| &known.pools);
            pools.map(|pool| pool.columns.held_in).sum::<i64>()
        };
        wait_for_sales(test_cluster, "alone", held).await;
        for id in 1..=3 {
            test_cluster.restart_arbiter(id).unwrap();
        }
        test_cluster.wait_until_arbiters_ready().await.unwrap();
    })
    .await;
}
