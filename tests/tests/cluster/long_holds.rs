//! Sales whose result does not depend on the speed of the machine. Holds outlast the test, so that
//! every buyer who wants to pay can do so. The test lets only the abandoned holds expire early.

use crate::support::{concert_definition, start_buyers};
use harness::TestCluster;
use load::crowd_plan::{BuyerBehaviour, CrowdSpec};
use load::{LoadOptions, LoadResult};
use serde_json::{Value, json};
use std::time::Duration;
use tokio::task::JoinHandle;
use uuid::Uuid;

const QUANTITY_MAX: u8 = 4;
const SEARCH_EVERY: Duration = Duration::from_millis(500);

/// The buyers in `$2` start a payment first. Skips locked rows, to avoid a deadlock with the node.
const END_ABANDONED_HOLDS: &str = "
    UPDATE reservation SET hold_expires_at = now() WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM reservation
        WHERE state = 'held' AND hold_expires_at > now() AND held_at < now() - interval '2 s'
            AND (request_id = ANY ($1) OR request_id = ANY ($2) AND intent IS NOT NULL)
        FOR NO KEY UPDATE SKIP LOCKED))";

/// A concert with two tiers of `total` tickets each, and holds of ten minutes.
pub(crate) fn concert_with_long_holds(total: u64) -> Value {
    let mut definition = concert_definition(total);
    definition["hold_ms"] = json!(600_000);
    definition["max_per_order"] = json!(QUANTITY_MAX);
    definition["max_per_person"] = json!(QUANTITY_MAX);
    definition
}

/// Starts the buyers of a [`concert_with_long_holds`], and ends the holds that they abandon. The
/// databases of their regions must keep running.
pub(crate) async fn start_buyers_with_long_holds(
    test_cluster: &TestCluster,
    options: &LoadOptions,
) -> JoinHandle<LoadResult> {
    let mut databases = Vec::new();
    for (at, region) in test_cluster.regions.iter().enumerate() {
        if options.spread.as_ref().is_none_or(|spread| spread.contains(region.region.as_str())) {
            databases.push(test_cluster.sql(at).await.unwrap());
        }
    }
    let without_payment = plan_request_ids(options, BuyerBehaviour::Lapses);
    let with_payment = plan_request_ids(options, BuyerBehaviour::StartsAndLapses);

    let crowd = start_buyers(test_cluster, options);
    tokio::spawn(async move {
        while !crowd.is_finished() {
            for sql in &databases {
                sql.execute(END_ABANDONED_HOLDS, &[&without_payment, &with_payment]).await.unwrap();
            }
            tokio::time::sleep(SEARCH_EVERY).await;
        }
        crowd.await.unwrap()
    })
}

/// Request ids of the buyers with this behaviour. The seed gives the same ones as in [`load::run`],
/// with any weights of the regions.
fn plan_request_ids(options: &LoadOptions, behaviour: BuyerBehaviour) -> Vec<Uuid> {
    let spec = CrowdSpec {
        users: options.users,
        seed: options.seed,
        spread: vec![1.0],
        tiers: 2,
        quantity_max: QUANTITY_MAX,
        over: options.over,
        curve: options.curve,
        lapse: options.lapse,
        cancel: options.cancel,
        double: options.double,
    };
    let buyers = spec.plan().into_iter().filter(|buyer| buyer.behaviour == behaviour);
    buyers.map(|buyer| Uuid::from_u128(buyer.request_id)).collect()
}
