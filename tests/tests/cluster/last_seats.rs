//! The end of a seated sale in three regions: only single seats are free, and pairs wait. A single
//! row serves two regions, and the box office gets tickets from all of them.

use crate::archive_support::OpsProgram;
use crate::support::join;
use futures::future::join_all;
use harness::TestCluster;
use std::sync::OnceLock;
use tests::buyer::{Buyer, pay};
use tests::seats::{create_in_cluster, hall_with_rows, one_tier_definition};
use tests::wait_until;

const PAIRS_PER_REGION: u64 = 4;

/// A part of the back office's scenario, which verifies the books.
pub(crate) async fn run(servers: &TestCluster) {
    single_buyers_pass_waiting_pairs_who_are_rejected_after_the_last_sale(servers).await;
    a_pair_leaves_the_rest_of_its_row_to_the_box_office(servers).await;
    staff_get_all_tickets_before_and_after_the_sale(servers).await;
}

async fn single_buyers_pass_waiting_pairs_who_are_rejected_after_the_last_sale(
    servers: &TestCluster,
) {
    let map = hall_with_rows(&[2, 1, 1, 1, 1, 1, 1, 1]);
    create_in_cluster(servers, "demo", &map, one_tier_definition(&map)).await;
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
}

async fn a_pair_leaves_the_rest_of_its_row_to_the_box_office(servers: &TestCluster) {
    let map = hall_with_rows(&[6]);
    create_in_cluster(servers, "house", &map, one_tier_definition(&map)).await;
    let (pair, id) = join(servers, 2, "house", "A", 2).await;
    pair.until(&id, &["held"]).await;
    pay(servers.http(), &servers.sandbox_url, &pair.payment(&id).await).await;

    assert!(issue(servers, "house --quantity 4").await.contains("row 1, seat 3 to 6"));
}

/// The concerts have no pools at first. The second order needs the reserves of all regions.
async fn staff_get_all_tickets_before_and_after_the_sale(servers: &TestCluster) {
    let (ops, map) = (OpsProgram::of(&servers.cluster_file()), hall_with_rows(&[12]));
    let mut seated = one_tier_definition(&map);
    seated["sale_opens_at"] = "2046-01-22T09:00:00Z".into();
    create_in_cluster(servers, "seated", &map, seated).await;
    ops.json("concert create standing --tier A=12@50.00EUR --opens 2046-01-22T09:00:00Z").await;

    let sell_out = async |concert: &str| {
        issue(servers, &format!("{concert} --anytime --quantity 2")).await;
        ops.json(&format!("concert close {concert}")).await;
        issue(servers, &format!("{concert} --anytime --quantity 10 --region west")).await
    };
    let (seats, _) = tokio::join!(sell_out("seated"), sell_out("standing"));
    assert!(seats.contains("row 1, seat 3 to 12"), "{seats}");
}

/// Returns the command's output. An attempt ends after some seconds, which a busy machine may need.
async fn issue(servers: &TestCluster, arguments: &str) -> String {
    let (ops, said) = (OpsProgram::of(&servers.cluster_file()), OnceLock::new());
    let command = format!("ticket issue {arguments} --tier A --reason band");
    wait_until(&command, async || {
        let output = ops.run(&command).await;
        output.status.success() && said.set(output.stdout).is_ok()
    })
    .await;
    String::from_utf8(said.into_inner().unwrap()).unwrap()
}
