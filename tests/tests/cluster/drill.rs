//! Drills of `cargo ops drill` with a small crowd. Times and speeds are left to the command,
//! because other tests share the machine.

use harness::LinkQuality;
use harness::cluster::home::source_root;
use lab::drill::catalogue::Drill;
use lab::drill::judge::DrillReport;
use lab::drill::{DrillOptions, judge_again, report, run_drill};
use lab::full_cluster::RunMode;
use test_size::small_or_full;

fn find(name: &str) -> Drill {
    let drill = Drill::find(name, 1).unwrap();
    small_or_full(drill.clone().shortened(), drill)
}

/// Runs a drill, after which every region must sell again. Its files stay below `target/drills`.
async fn run(drill: &Drill, has_sabotage: bool) -> DrillReport {
    let options = DrillOptions {
        mode: RunMode::Processes,
        buyers: 300,
        seed: 1,
        links: LinkQuality::default(),
        has_sabotage,
        old_programs: None,
    };
    let folder = source_root().join(format!("target/drills/test-{}", drill.claims.name));
    let judged = run_drill(drill, &options, &folder).await.unwrap();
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

/// Runs the drills in one sale, or with `--long` each on its own cluster. Returns the report that
/// covers the first.
async fn drills_pass(earlier: &[&str], last: &str) -> DrillReport {
    let earlier = Vec::from_iter(earlier.iter().copied().map(find));
    let chained = vec![find(last).after(earlier.clone())];
    let separate = [earlier, vec![find(last)]].concat();

    let mut reports = Vec::new();
    for drill in small_or_full(chained, separate) {
        let judged = run(&drill, false).await;
        let text = report::text(&judged);
        assert!(failed_checks(&judged).is_empty(), "{text}");
        let must_show = drill.claims.name != last && drill.claims.symptom.is_some();
        assert!(!must_show || judged.figures.detection_ms.is_some(), "{text}");
        reports.push(judged);
    }
    reports.remove(0)
}

#[tokio::test(flavor = "multi_thread")]
async fn kills_failovers_and_a_cut_lose_nothing_and_oversell_nothing() {
    // The standby is killed before the failover, which swaps the servers' roles.
    let earlier = ["node-kill-mid-batch", "standby-kill", "postgres-failover", "redis-failover"];
    drills_pass(&earlier, "region-cut").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn joins_wait_for_the_redis_replica_and_restored_arbiters_grant_nothing_twice() {
    // Only the first of these faults makes buyers repeat a request.
    let judged = drills_pass(&["redis-replica-kill"], "arbiter-restore").await;
    assert!(judged.record.buyers.repeated > 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_region_whose_clocks_jump_sells_nothing_and_the_others_go_on() {
    let judged = drills_pass(&[], "clock-jump").await;
    assert!(judged.figures.detection_ms.is_some(), "{}", report::text(&judged));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drill_notices_joins_that_were_confirmed_without_a_write() {
    let judged = run(&find("redis-kill"), true).await;
    let mut failed = failed_checks(&judged);
    // The books are wrong too if the number of a lost entry was assigned again.
    failed.retain(|check| *check != "errors in the books");
    let problems = &judged.record.books.problems;
    assert!(problems.iter().all(|it| it.starts_with("invariant_accepted")), "{problems:?}");
    assert_eq!(failed, ["accepted requests lost"], "{}", report::text(&judged));
    assert!(!judged.ok);
}
