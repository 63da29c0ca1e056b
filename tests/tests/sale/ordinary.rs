//! Sales without failures of servers: every buyer is answered, and all tickets are sold.

use super::support::{assert_sale_in_order, concert, concert_with_long_holds, crowd, start};
use harness::TestRegionSpec;
use lab::test_sale::TestSale as _;
use std::time::Duration;
use tests::unpaid_holds::run_crowd;

#[tokio::test(flavor = "multi_thread")]
async fn a_crowd_buys_all_tickets_and_every_buyer_is_answered() {
    let test_region = start(TestRegionSpec::default()).await;
    test_region.create_concert("night", concert_with_long_holds(300)).await.unwrap();
    let options = crowd("night", 1_500, Duration::from_secs(3));
    let done = run_crowd(&test_region, &options).await;
    let (report, verdict) = assert_sale_in_order(&test_region, &done, options.users).await;
    assert_eq!(report.waiting, 0, "{report:?}");
    assert!(report.rejected + report.refused > 0, "more people than tickets");
    for tier in &verdict.concerts {
        let row = tier.regions["east"];
        assert_eq!((row.sold - row.refunded, row.held, row.available), (300, 0, 0), "{tier:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn with_enough_tickets_every_paying_buyer_gets_some() {
    let test_region = start(TestRegionSpec::default()).await;
    test_region.create_concert("matinee", concert_with_long_holds(2_000)).await.unwrap();
    let options = crowd("matinee", 400, Duration::from_secs(2));
    let done = run_crowd(&test_region, &options).await;
    let (report, _) = assert_sale_in_order(&test_region, &done, options.users).await;
    assert_eq!(
        report.sold + report.expired + report.cancelled + report.refunded,
        400,
        "{report:?}"
    );
    assert_eq!((report.rejected, report.refused, report.waiting), (0, 0, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn two_nodes_with_all_roles_sell_as_one() {
    let nodes = vec![harness::cluster::node_config::ALL_ROLES.to_vec(); 2];
    let test_region = start(TestRegionSpec { nodes, ..TestRegionSpec::default() }).await;
    test_region.create_concert("both", concert_with_long_holds(200)).await.unwrap();
    let options = crowd("both", 1_000, Duration::from_secs(2));
    let done = run_crowd(&test_region, &options).await;
    let (report, verdict) = assert_sale_in_order(&test_region, &done, options.users).await;
    assert_eq!(report.waiting, 0, "{report:?}");
    let sold: i64 = verdict
        .concerts
        .iter()
        .map(|tier| tier.regions["east"].sold - tier.regions["east"].refunded)
        .sum();
    assert_eq!(sold, 400);
}

#[tokio::test(flavor = "multi_thread")]
async fn late_duplicate_reordered_and_lost_webhooks_do_not_prevent_sales() {
    let test_region = start(TestRegionSpec::default()).await;
    test_region.create_concert("storm", concert(200)).await.unwrap();
    let faults = harness::sandbox::faults::SandboxFaults {
        webhook_delay_ms: 200,
        webhook_jitter_ms: 3_000,
        webhook_copies: 3,
        webhook_drop: 0.2,
        fail_after: 0.02,
        fail_before: 0.02,
        ..Default::default()
    };
    test_region.set_provider_faults(&faults).await.unwrap();
    let options = crowd("storm", 900, Duration::from_secs(3));
    let done = test_region.run_load(&options).await.unwrap();
    test_region.set_provider_faults(&Default::default()).await.unwrap();
    test_region.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    assert_sale_in_order(&test_region, &done, options.users).await;
}
