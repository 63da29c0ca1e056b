//! Tests of `--migrate`, and of a node on the schema of a later release.

use harness::{TestRegion, program};
use std::process::Output;
use tests::buyer::Buyer;

use super::fixtures::*;

async fn migrate(region: &TestRegion) -> Output {
    let mut command = tokio::process::Command::new(program("region-node").unwrap());
    command.arg("--migrate").arg("--config").arg(region.nodes[0].config());
    command.output().await.unwrap()
}

async fn record_migration(region: &TestRegion, name: &str) {
    let record = "INSERT INTO refinery_schema_history
                  SELECT max(version) + 1, $1::text, max(applied_on), '1'
                  FROM refinery_schema_history";
    region.sql().await.unwrap().execute(record, &[&name]).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_newer_schema_is_accepted_only_if_all_its_migrations_are_marked_compatible() {
    let mut region = region(10).await;
    let beside_a_node = migrate(&region).await;
    assert!(beside_a_node.status.success(), "{beside_a_node:?}");

    record_migration(&region, "seats_compatible").await;
    region.nodes[0].kill();
    region.nodes[0].start_again(&[]).unwrap();
    region.wait_until_ready().await.unwrap();
    Buyer::new(&region).await.hold(1).await;

    record_migration(&region, "rows").await;
    record_migration(&region, "blocks_compatible").await;
    let refused = migrate(&region).await;
    let said = String::from_utf8_lossy(&refused.stderr);
    assert!(!refused.status.success() && said.contains("start the newer program"), "{said}");
}
