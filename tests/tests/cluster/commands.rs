//! The operator's commands on a running cluster, and the output that scripts rely on.

use crate::support::{
    concert_definition, finish_transfer, on_terminal, ops_command, run_ops, run_ops_json,
    run_ops_on_terminal, run_ops_text, start_cluster, start_watch, wait_until_stocked,
};
use harness::{TestCluster, TestClusterSpec};
use serde_json::Value;
use std::time::{Duration, Instant};
use tests::{wait_until, watch_until};

fn assert_has_metadata(answer: &Value) {
    for field in ["node", "term", "index", "as_of"] {
        assert!(!answer[field].is_null(), "{field} is missing: {answer}");
    }
}

async fn granted(test_cluster: &TestCluster, region: &str) -> u64 {
    let shown = run_ops_json(test_cluster, &["quota", "show", "shown"]).await;
    shown["tiers"][0]["regions"][region]["granted"].as_u64().unwrap()
}

/// Waits until no tickets have moved for more than two heartbeats.
async fn wait_until_moves_end(test_cluster: &TestCluster) {
    let (mut before, mut since) = (0, Instant::now());
    watch_until("no tickets move", async || {
        let view = test_cluster.quota("shown").await.unwrap();
        let rows = view.tiers.iter().flat_map(|tier| tier.regions.values());
        let moved: u64 = rows.map(|row| row.granted.get() + row.returned.get()).sum();
        if moved != before {
            (before, since) = (moved, Instant::now());
        }
        since.elapsed() > Duration::from_millis(2_500)
    })
    .await;
}

/// On a terminal the display is refreshed in place; in a pipe there is only text.
async fn tickets_are_moved_by_hand_and_watched(test_cluster: &TestCluster) {
    wait_until_moves_end(test_cluster).await;
    let before = granted(test_cluster, "east").await;
    let watch = ["quota", "watch", "shown", "--every", "200ms", "--for", "11s"];
    let watch = ops_command(test_cluster, &watch);
    let (screen, piped) = (start_watch(on_terminal(&watch)), start_watch(watch));

    let move_east = ["quota", "move", "shown", "A", "5", "--from", "west", "--to", "east"];
    let said = run_ops_text(test_cluster, &move_east).await;
    assert!(said.contains("✓ west is asked for 5") && said.contains(", index "), "{said}");
    wait_until("east was granted the tickets", async || {
        granted(test_cluster, "east").await >= before + 5
    })
    .await;

    let (screen, piped) = (screen.await.unwrap(), piped.await.unwrap());
    for look in [&screen, &piped] {
        assert!(
            look.contains("west ──") && look.contains("──▶ east") && look.contains("█ sold"),
            "{look}"
        );
        assert!(look.contains("5 tickets moved since this watch began"), "{look}");
    }
    assert!(screen.contains("\x1b[H") && screen.contains("\x1b[K"), "in place: {screen}");
    assert!(
        !piped.contains('\x1b') && piped.matches("arbiter ").count() > 5,
        "look by look: {piped}"
    );
    let far = run_ops(
        test_cluster,
        &["quota", "move", "shown", "A", "5", "--from", "west", "--to", "north"],
    )
    .await;
    let said = String::from_utf8_lossy(&far.stderr);
    assert!(far.status.code() == Some(1) && said.contains("north"), "{said}");
    let many = run_ops(
        test_cluster,
        &["quota", "move", "shown", "A", "5000", "--from", "pool", "--to", "east"],
    )
    .await;
    assert!(String::from_utf8_lossy(&many.stderr).contains("the pool has only"), "{many:?}");
    assert!(
        run_ops_text(test_cluster, &["quota", "rebalance", "shown"])
            .await
            .contains("without tolerance")
    );
}

async fn totals_change_and_a_sale_is_closed(test_cluster: &TestCluster) {
    let total = async || {
        run_ops_json(test_cluster, &["quota", "show", "shown"]).await["tiers"][1]["total"].clone()
    };
    let more = ["quota", "total", "shown", "B", "350"];
    let (code, screen) = run_ops_on_terminal(test_cluster, &more, "300").await;
    assert!(code == 2 && screen.contains("has 300 tickets and will have 350"), "{screen}");
    assert_eq!(total().await, 300);
    let changed =
        run_ops_json(test_cluster, &["quota", "total", "shown", "B", "350", "--yes"]).await;
    assert_has_metadata(&changed);
    assert_eq!((total().await, &changed["changed"]), (350.into(), &true.into()));
    let fewer = run_ops(test_cluster, &["quota", "total", "shown", "B", "1", "--yes"]).await;
    assert_eq!(fewer.status.code(), Some(1), "regions have more than that: {fewer:?}");
    let listed = run_ops_json(test_cluster, &["concert", "list"]).await;
    let concerts = listed["concerts"].as_array().unwrap();
    let states: Vec<_> = concerts.iter().map(|one| [&one["concert"], &one["state"]]).collect();
    assert_eq!(states, [["shown", "open"]], "one line for all regions: {listed}");
    let screen = run_ops_text(test_cluster, &["concert", "list"]).await;
    assert!(screen.contains("shown     open"), "{screen}");
    let full = run_ops_json(test_cluster, &["concert", "list", "--per-region"]).await;
    assert_eq!(full["concerts"][1]["region"], "west", "{full}");
    assert_eq!(full["concerts"][1]["tiers"][1]["tier"], "B", "{full}");
    test_cluster.create_concert("over", concert_definition(10)).await.unwrap();
    for (action, paused) in [("pause", true), ("resume", false)] {
        let shown = run_ops_json(test_cluster, &["concert", action, "over"]).await;
        assert_eq!(
            (&shown["state"], &shown["paused"]),
            (&"open".into(), &paused.into()),
            "{shown}"
        );
    }
    let closed = run_ops_json(test_cluster, &["concert", "close", "over"]).await;
    assert_eq!(
        (&closed["concert"], &closed["state"]),
        (&"over".into(), &"closed".into()),
        "{closed}"
    );
    let unknown = run_ops(test_cluster, &["concert", "close", "never"]).await;
    assert!(
        !unknown.status.success() && String::from_utf8_lossy(&unknown.stderr).contains("never"),
        "{unknown:?}"
    );
    assert_eq!(run_ops_json(test_cluster, &["verify"]).await["ok"], true);
}

#[tokio::test(flavor = "multi_thread")]
async fn commands_print_the_documented_output_and_dangerous_ones_ask_first() {
    let test_cluster = &mut start_cluster(TestClusterSpec {
        regions: vec!["east", "west"],
        ..TestClusterSpec::default()
    })
    .await;
    test_cluster.create_concert("shown", concert_definition(300)).await.unwrap();
    wait_until_stocked(test_cluster, "shown").await;

    let status = run_ops_json(test_cluster, &["status"]).await;
    assert_eq!(status["arbiters"].as_array().unwrap().len(), 3);
    let leaders = status["arbiters"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|arbiter| arbiter["role"] == "leader")
        .count();
    assert_eq!(leaders, 1, "{status}");
    let quota = run_ops_json(test_cluster, &["quota", "show", "shown"]).await;
    assert_has_metadata(&quota);
    assert_eq!(quota["tiers"][0]["total"], 300);
    let listed = run_ops_json(test_cluster, &["region", "list"]).await;
    assert_has_metadata(&listed);
    assert_eq!(listed["regions"].as_array().unwrap().len(), 2);
    assert_has_metadata(&run_ops_json(test_cluster, &["quota", "rebalance", "shown"]).await);
    let quarantined = run_ops_json(test_cluster, &["region", "quarantine"]).await;
    assert_eq!(quarantined["regions"].as_array().unwrap().len(), 0);
    let table = String::from_utf8(run_ops(test_cluster, &["quota", "show"]).await.stdout).unwrap();
    assert!(
        table.contains("arbiter") && table.contains("east") && table.contains("pool of 300"),
        "{table}"
    );

    for dangerous in [
        &["region", "drain", "west"][..],
        &["quota", "freeze", "shown"],
        &["arbiter", "remove", "3"],
    ] {
        let refused = run_ops(test_cluster, dangerous).await;
        let said = String::from_utf8_lossy(&refused.stderr);
        assert_eq!(refused.status.code(), Some(2), "{dangerous:?}: {said}");
        assert!(said.contains("--yes"), "{said}");
    }
    assert_eq!(
        run_ops_json(test_cluster, &["quota", "freeze", "shown", "--yes"]).await["changed"],
        true
    );
    assert_eq!(
        run_ops_json(test_cluster, &["quota", "show", "shown"]).await["tiers"][1]["frozen"],
        true
    );
    assert_eq!(run_ops_json(test_cluster, &["quota", "thaw", "shown"]).await["changed"], true);
    // Before the drain, whose moves the watch would count.
    tickets_are_moved_by_hand_and_watched(test_cluster).await;

    assert_eq!(
        run_ops_json(test_cluster, &["region", "drain", "west", "--yes"]).await["changed"],
        true
    );
    assert_eq!(run_ops_json(test_cluster, &["region", "resume", "west"]).await["changed"], true);
    let unknown = run_ops(test_cluster, &["region", "drain", "north", "--yes"]).await;
    assert_eq!(unknown.status.code(), Some(2));
    let verdict = run_ops_json(test_cluster, &["verify"]).await;
    assert_eq!(verdict["ok"], true, "{verdict}");

    totals_change_and_a_sale_is_closed(test_cluster).await;
    let leader = test_cluster.leader().await.unwrap();
    let to = if leader == 1 { "2" } else { "1" };
    run_ops_json(test_cluster, &["arbiter", "transfer", "--to", to]).await;
    finish_transfer(test_cluster, to).await;
    let file = test_cluster.write_cluster_file().unwrap().join("backup");
    let file = file.to_str().unwrap();
    assert!(
        run_ops_json(test_cluster, &["arbiter", "backup", "--out", file]).await["bytes"]
            .as_u64()
            .unwrap()
            > 0
    );
    assert_eq!(
        run_ops(test_cluster, &["arbiter", "backup", "--out", file]).await.status.code(),
        Some(1),
        "never written over"
    );

    for arbiter in &mut test_cluster.arbiters {
        arbiter.kill();
    }
    let unreachable = run_ops(test_cluster, &["quota", "show", "shown"]).await;
    assert_eq!(unreachable.status.code(), Some(3));
    assert!(
        String::from_utf8_lossy(&unreachable.stderr).contains("arbiter 3"),
        "the error names the arbiters"
    );
}
