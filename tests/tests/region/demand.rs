//! The demand for a concert, from the first hold to the joins after the sell-out.

use harness::TestRegion;
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;

const OUTCOMES: [&str; 7] =
    ["came", "bought", "on_hold", "waiting", "away", "unpaid", "got_nothing"];

/// `expected` has people and tickets for each of [`OUTCOMES`].
async fn wait_for_demand(region: &TestRegion, expected: [(u64, u64); 7]) {
    let counts = expected.map(|(people, tickets)| json!({ "people": people, "tickets": tickets }));
    let expected = Value::from_iter(OUTCOMES.into_iter().zip(counts));
    wait_until(&format!("the demand is {expected}"), async || {
        let demand = run_ops(region, &["concert", "demand", "demo"]).await;
        demand["all"] == expected
            && demand["tiers"] == json!({ "A": expected })
            && demand["unrecorded_joins"] == 0
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_demand_counts_each_person_once_also_without_a_row_and_after_a_crash() {
    let mut region = region(2).await;
    let (first, second) = (Buyer::new(&region).await, Buyer::new(&region).await);
    let (loser, late) = (Buyer::new(&region).await, Buyer::new(&region).await);
    let hold = first.hold(2).await;
    let left = second.join(1).await;
    assert!(second.cancel(&left).await.status < 300);
    let place = second.join(2).await;
    let lost = loser.join(1).await;
    wait_for_demand(&region, [(3, 5), (0, 0), (1, 2), (2, 3), (0, 0), (0, 0), (0, 0)]).await;

    assert!(first.cancel(&hold).await.status < 300);
    second.until(&place, &["held"]).await;
    second.confirm(&region, &second.payment(&place).await).await;
    loser.until(&lost, &["rejected"]).await;
    wait_until("a join is refused at once", async || {
        loser.ask(Uuid::new_v4(), 1).await.json()["code"] == "sold_out"
    })
    .await;
    assert_eq!(late.ask(Uuid::new_v4(), 2).await.status, 409);
    let in_the_end = [(4, 7), (1, 2), (0, 0), (0, 0), (0, 0), (1, 2), (2, 3)];
    wait_for_demand(&region, in_the_end).await;

    region.nodes[0].kill();
    region.nodes[0].start_again(&[]).unwrap();
    region.wait_until_ready().await.unwrap();
    wait_for_demand(&region, in_the_end).await;
}
