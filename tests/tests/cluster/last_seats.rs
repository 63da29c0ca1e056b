//! The end of a seated sale in three regions: only single seats are free, and pairs wait. The box
//! office needs seats that several regions have.

use crate::archive_support::OpsProgram;
use crate::support::{start_cluster, verify_books};
use futures::future::join_all;
use harness::{TestCluster, TestClusterSpec};
use serde_json::json;
use tests::buyer::{Buyer, pay};
use tests::seats::{create_in_cluster, hall_with_rows, one_tier_definition};
use tests::wait_until;

const PAIRS_PER_REGION: u64 = 4;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn single_buyers_pass_waiting_pairs_who_are_rejected_after_the_last_sale() {
    let servers = start_cluster(TestClusterSpec { arbiters: 1, ..Default::default() }).await;
    let map = hall_with_rows(&[2, 1, 1, 1, 1, 1, 1, 1]);
    create_in_cluster(&servers, "demo", &map, one_tier_definition(&map)).await;
    let join = async |at: usize, quantity: u32| {
        let buyer = Buyer::at(servers.regions[at].node.public).await;
        let reservation = buyer.join(quantity).await;
        (buyer, reservation)
    };
    // While this hold may lapse, the other pairs have a reason to wait.
    let mut holds = vec![join(0, 2).await];
    holds[0].0.until(&holds[0].1, &["held"]).await;

    let pairs = join_all((0..2 * PAIRS_PER_REGION).map(|n| join((n % 2) as usize, 2))).await;
    wait_until("the regions with pairs have given back their single seats", async || {
        let regions = servers.quota("demo").await.unwrap().tiers.remove(0).regions;
        let waiting = regions.values().filter(|row| row.queue.get() == 2 * PAIRS_PER_REGION);
        waiting.filter(|row| row.available.is_zero()).count() == 2
    })
    .await;

    let singles = join_all((0..3).map(|at| join(at, 1))).await;
    join_all(singles.iter().map(|(buyer, id)| buyer.until(id, &["held"]))).await;
    holds.extend(singles);
    for (buyer, id) in &pairs {
        assert_eq!(buyer.poll(id).await.json()["status"], "queued");
    }

    for (buyer, id) in &holds {
        pay(servers.http(), &servers.sandbox_url, &buyer.payment(id).await).await;
    }
    join_all(pairs.iter().map(|(buyer, id)| buyer.until(id, &["rejected"]))).await;

    the_box_office_collects_a_row_from_several_regions(&servers).await;
    verify_books(&servers).await;
}

async fn the_box_office_collects_a_row_from_several_regions(servers: &TestCluster) {
    let map = hall_with_rows(&[6]);
    let mut house = one_tier_definition(&map);
    house["tiers"][0]["hidden"] = json!(true);
    (house["max_per_order"], house["max_per_person"]) = (json!(6), json!(6));
    create_in_cluster(servers, "house", &map, house).await;
    wait_until("several regions have seats of the row", async || {
        let regions = servers.quota("house").await.unwrap().tiers.remove(0).regions;
        regions.values().filter(|row| !row.available.is_zero()).count() > 1
    })
    .await;

    // An attempt ends after some seconds, which a busy machine may need.
    let ops = OpsProgram::of(&servers.cluster_file());
    let issue = "ticket issue house --tier A --quantity 6 --reason band";
    wait_until("the tickets are issued", async || {
        String::from_utf8(ops.run(issue).await.stdout).unwrap().contains("row 1, seat 1 to 6")
    })
    .await;
}
