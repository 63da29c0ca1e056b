//! Sales whose result does not depend on the speed of the machine. Holds outlast the test, so that
//! every buyer who wants to pay can do so. The test lets only the abandoned holds expire early.

use crate::support::{concert_definition, start_buyers};
use harness::TestCluster;
use load::{LoadOptions, LoadResult};
use serde_json::{Value, json};
use tests::unpaid_holds::{LONG_HOLD_MS, UnpaidHolds};
use tokio::task::JoinHandle;

/// A concert with two tiers of `total` tickets each, and holds that outlast the test.
pub(crate) fn concert_with_long_holds(total: u64) -> Value {
    let mut definition = concert_definition(total);
    definition["hold_ms"] = json!(LONG_HOLD_MS);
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
    let unpaid = UnpaidHolds::of(test_cluster, options).await;
    let crowd = start_buyers(test_cluster, options);
    tokio::spawn(async move { unpaid.end_during(&databases, crowd).await.unwrap() })
}
