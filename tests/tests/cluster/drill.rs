//! Drills of `cargo ops drill` with a small crowd. Times and speeds are left to the command,
//! because other tests share the machine.

use harness::LinkQuality;
use harness::cluster::home::source_root;
use ops::drill::catalogue::Drill;
use ops::drill::judge::DrillReport;
use ops::drill::{DrillOptions, judge_again, report, run_drill};
use ops::full_cluster::RunMode;
use test_size::small_or_full;

/// Runs a drill, after which every region must sell again. Its files stay below `target/drills`.
async fn run(name: &str, has_sabotage: bool) -> DrillReport {
    let options = DrillOptions {
        mode: RunMode::Processes,
        buyers: 300,
        seed: 1,
        links: LinkQuality::default(),
        has_sabotage,
        old_programs: None,
    };
    let folder = source_root().join(format!("target/drills/test-{name}"));
    let drill = Drill::find(name, 1).unwrap();
    let drill = small_or_full(drill.clone().shortened(), drill);
    let judged = run_drill(&drill, &options, &folder).await.unwrap();
    let (text, figures) = (report::text(&judged), &judged.figures);
    assert!(figures.recovery_ms.is_some(), "{text}");
    for region in &judged.record.regions {
        let sells = region.sales.iter().any(|sale| sale.joined_ms > judged.record.fault.struck_ms);
        assert!(sells, "{} sold nothing after the fault: {text}", region.region);
    }
    assert_eq!(judge_again(&folder).unwrap().checks, judged.checks);
    judged
}

fn failed_checks(judged: &DrillReport) -> Vec<&'static str> {
    let failed = judged.checks.iter().filter(|check| !check.ok && !check.is_timed);
    failed.map(|check| check.what).collect()
}

async fn drill_passes(name: &str) -> DrillReport {
    let judged = run(name, false).await;
    assert!(failed_checks(&judged).is_empty(), "{}", report::text(&judged));
    judged
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_is_killed_in_a_batch_loses_no_request() {
    assert!(drill_passes("node-kill-mid-batch").await.figures.detection_ms.is_some());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_promoted_redis_has_the_whole_queue() {
    drill_passes("redis-failover").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_region_without_its_redis_replica_says_that_it_takes_no_joins() {
    let judged = drill_passes("redis-replica-kill").await;
    assert!(judged.figures.detection_ms.is_some() && judged.record.buyers.repeated > 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_promoted_postgres_has_all_sales() {
    drill_passes("postgres-failover").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_region_without_its_standby_waits_and_loses_nothing() {
    assert!(drill_passes("standby-kill").await.figures.detection_ms.is_some());
}

#[tokio::test(flavor = "multi_thread")]
async fn restored_arbiters_grant_nothing_twice() {
    drill_passes("arbiter-restore").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_region_that_is_cut_off_oversells_nothing() {
    drill_passes("region-cut").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drill_notices_joins_that_were_confirmed_without_a_write() {
    let judged = run("redis-kill", true).await;
    let mut failed = failed_checks(&judged);
    // The books are wrong too if the number of a lost entry was assigned again.
    failed.retain(|check| *check != "errors in the books");
    let problems = &judged.record.books.problems;
    assert!(problems.iter().all(|it| it.starts_with("invariant_accepted")), "{problems:?}");
    assert_eq!(failed, ["accepted requests lost"], "{}", report::text(&judged));
    assert!(!judged.ok);
}
