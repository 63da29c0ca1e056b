//! Arbiters that dropped the beginning of their log, members that join and leave, and restored
//! backups. The books can always be verified, and the verdict states the evidence that it used.

use crate::support::{
    arbiter_rows, buyers, concert_definition, finish_transfer, hold, run_ops, run_ops_json,
    run_ops_on_terminal, run_ops_text, start_buyers, start_cluster, wait_until_settled,
    wait_until_stocked,
};
use harness::{TestCluster, TestClusterSpec};
use serde_json::Value;
use std::time::Duration;
use tests::wait_until;

/// A few hundred commands exceed these limits.
const SMALL_LOGS: &[(&str, &str)] = &[
    ("BOXOFFICE_ARBITER_LOG_SIZE_MAX_BYTES", "20000"),
    ("BOXOFFICE_ARBITER_HISTORY_SIZE_MAX_BYTES", "10000"),
];

async fn sale(test_cluster: &TestCluster, name: &str, users: u64) {
    let options = buyers(name, users, Duration::from_secs(3));
    let done = start_buyers(test_cluster, &options).await.unwrap();
    wait_until_settled(test_cluster, &done).await;
}

/// Runs `verify`. Everything is correct, and exactly these words are listed as not proven.
async fn verify_except(test_cluster: &TestCluster, not_proven: &[&str]) -> Value {
    let mut verdict = Value::Null;
    // Tickets still move after a sale or a rebalancing, and the verdict then says so.
    wait_until("no tickets move during an audit", async || {
        verdict = run_ops_json(test_cluster, &["verify"]).await;
        assert_eq!(verdict["ok"], true, "{verdict:#}");
        let is_in_transit = verdict["not_proven"].to_string().contains("in transit");
        verdict["looked_at"]["at_rest"] == true && !is_in_transit
    })
    .await;
    let said: Vec<&str> = verdict["not_proven"]
        .as_array()
        .unwrap()
        .iter()
        .map(|line| line.as_str().unwrap())
        .collect();
    assert_eq!(said.len(), not_proven.len(), "{said:#?}");
    for (line, words) in said.iter().zip(not_proven) {
        assert!(line.contains(words), "{words}: {line}");
    }
    verdict
}

/// Sends so many commands that earlier entries are dropped from the log and the history.
async fn send_many_commands(test_cluster: &TestCluster, concert: &str) {
    let operator = test_cluster.operator().unwrap();
    for _ in 0..20 {
        let order = || async {
            let path = format!("/v1/quota/{concert}/rebalance");
            operator.post::<arbiter_api::CommandReply>(&path, &serde_json::json!({})).await.unwrap()
        };
        futures::future::join_all((0..20).map(|_| order())).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn books_can_be_verified_after_log_compaction_and_restored_backups() {
    let spec = TestClusterSpec {
        regions: vec!["east", "west"],
        arbiter_env: SMALL_LOGS,
        ..TestClusterSpec::default()
    };
    let test_cluster = &mut start_cluster(spec).await;
    // Enough tickets that the pool keeps some after the first grants. A command below moves one
    // from there.
    test_cluster.create_concert("kept", concert_definition(2_000)).await.unwrap();
    wait_until_stocked(test_cluster, "kept").await;
    let file = test_cluster.write_cluster_file().unwrap().join("backup");
    let made =
        run_ops_json(test_cluster, &["arbiter", "backup", "--out", file.to_str().unwrap()]).await;
    assert!(made["bytes"].as_u64().unwrap() > 0);
    sale(test_cluster, "kept", 150).await;

    send_many_commands(test_cluster, "kept").await;
    let verdict = verify_except(test_cluster, &["were dropped"]).await;
    let table = run_ops_text(test_cluster, &["verify"]).await;
    assert!(table.contains("? not proven: how the arbiters came to the state of entry"), "{table}");
    assert!(verdict["proven"].as_array().unwrap().len() >= 3, "{verdict}");

    an_arbiter_joins_leads_and_leaves(test_cluster).await;
    verify_except(test_cluster, &["were dropped"]).await;

    restore_backup(test_cluster, &file).await;
    sale(test_cluster, "kept", 100).await;
    verify_except(test_cluster, &["before the restore"]).await;
    let known = arbiters_with_an_older_disk_are_reported(test_cluster).await;
    arbiters_of_an_earlier_incarnation_are_reported(test_cluster, &file, known).await;
    sale(test_cluster, "kept", 50).await;
    verify_except(test_cluster, &["before the restore"]).await;
    // The restored arbiters drop old entries as well.
    send_many_commands(test_cluster, "kept").await;
    verify_except(test_cluster, &["were dropped"]).await;
    hold(test_cluster, 1, "kept", "B", 1).await;
}

async fn an_arbiter_joins_leads_and_leaves(test_cluster: &mut TestCluster) {
    let member = test_cluster.add_arbiter().await.unwrap();
    let (address, people) = (member.peer_url.as_str(), member.operator_url.as_str());
    let used = run_ops(test_cluster, &["arbiter", "add", "0", address, people]).await;
    assert!(!used.status.success(), "0 is no raft id");
    let added = run_ops_json(test_cluster, &["arbiter", "add", "4", address, people]).await;
    assert_eq!(added["changed"], true, "{added}");
    for field in ["node", "term", "index", "as_of"] {
        assert!(!added[field].is_null(), "{added}");
    }
    wait_until("the new one votes", async || {
        let rows = arbiter_rows(test_cluster).await;
        rows.iter().any(|row| row["id"] == 4 && row["role"] == "follower")
    })
    .await;
    let table = run_ops_text(test_cluster, &["arbiter", "status"]).await;
    assert!(
        table.contains("leader") && table.contains(people) && table.contains("incarnation 0"),
        "{table}"
    );
    let said = run_ops_text(test_cluster, &["arbiter", "transfer", "--to", "4"]).await;
    assert!(said.contains("arbiter 4 takes over") && said.contains(", term "), "{said}");
    finish_transfer(test_cluster, "4").await;
    let refused = run_ops(test_cluster, &["arbiter", "transfer", "--to", "9"]).await;
    assert!(String::from_utf8_lossy(&refused.stderr).contains("no such voter"), "{refused:?}");
    let unknown = run_ops(test_cluster, &["arbiter", "remove", "9", "--yes"]).await;
    assert_eq!(unknown.status.code(), Some(2));
    let leads = run_ops(test_cluster, &["arbiter", "remove", "4", "--yes"]).await;
    assert!(
        String::from_utf8_lossy(&leads.stderr).contains("transfer leadership first"),
        "{leads:?}"
    );
    run_ops_json(test_cluster, &["arbiter", "transfer", "--to", "1"]).await;
    finish_transfer(test_cluster, "1").await;
    let (code, screen) = run_ops_on_terminal(test_cluster, &["arbiter", "remove", "4"], "3").await;
    assert!(
        code == 2 && screen.contains("removed permanently") && screen.contains("nothing was done"),
        "{screen}"
    );
    let removed = run_ops_json(test_cluster, &["arbiter", "remove", "4", "--yes"]).await;
    assert_eq!(removed["changed"], true, "{removed}");
    let again = run_ops(test_cluster, &["arbiter", "add", "4", address, people]).await;
    assert!(String::from_utf8_lossy(&again.stderr).contains("not used again"), "{again:?}");
    test_cluster.arbiters[3].kill();
    let audit = run_ops_text(test_cluster, &["arbiter", "audit"]).await;
    assert!(
        audit.contains("transfer") && audit.contains("forget_member") && audit.contains("test"),
        "{audit}"
    );
    test_cluster.arbiters.pop();
}

/// Restores a backup from before the latest grants.
async fn restore_backup(test_cluster: &mut TestCluster, file: &std::path::Path) {
    for arbiter in &mut test_cluster.arbiters {
        arbiter.kill();
    }
    // The nodes are stopped as well, so that the arbiters list the regions that they wait for.
    for site in &mut test_cluster.regions {
        site.node.kill();
    }
    // The second incarnation, so that the first one is known to be earlier.
    test_cluster.restore_arbiters(file, 1 << 32).unwrap();
    test_cluster.wait_until_arbiters_ready().await.unwrap();
    let status = run_ops_text(test_cluster, &["arbiter", "status"]).await;
    assert!(status.contains("nothing is granted until these register: east, west"), "{status}");
    let listed = run_ops_text(test_cluster, &["region", "list"]).await;
    assert!(
        listed.contains("awaited after a restore") && listed.contains("start its nodes"),
        "{listed}"
    );
    let order = ["quota", "move", "kept", "A", "5", "--from", "pool", "--to", "east"];
    assert!(!run_ops(test_cluster, &order).await.status.success(), "nothing is granted");
    for at in 0..test_cluster.regions.len() {
        test_cluster.restart_node(at).unwrap();
    }
    test_cluster.wait_until_ready().await.unwrap();
    wait_until("the recovery is over", async || {
        run_ops_json(test_cluster, &["arbiter", "status"]).await["cluster"]["awaited"].is_null()
    })
    .await;
}

async fn status(test_cluster: &TestCluster) -> Value {
    run_ops_json(test_cluster, &["arbiter", "status"]).await["cluster"].clone()
}

/// The arbiters' disk is replaced by an older copy without a recovery. Every overview reports it
/// and says what to do. Returns the incarnation.
async fn arbiters_with_an_older_disk_are_reported(test_cluster: &mut TestCluster) -> u64 {
    let data = test_cluster.arbiters[0].member.data_dir.clone();
    let copy = data.with_file_name("copy");
    test_cluster.arbiters[0].kill();
    let copied = std::process::Command::new("cp").arg("-a").arg(&data).arg(&copy).status().unwrap();
    assert!(copied.success());
    test_cluster.restart_arbiter(1).unwrap();
    test_cluster.wait_until_arbiters_ready().await.unwrap();
    let column = async |test_cluster: &TestCluster| {
        run_ops_json(test_cluster, &["quota", "show", "kept"]).await["tiers"][0]["regions"]["east"]
            .clone()
    };
    let before = column(test_cluster).await["granted"].as_u64().unwrap();
    run_ops_json(
        test_cluster,
        &["quota", "move", "kept", "A", "1", "--from", "pool", "--to", "east"],
    )
    .await;
    wait_until("the east has it", async || {
        let status = test_cluster.status(0).await.unwrap();
        status.concerts[0].pools[0].columns.granted.unsigned_abs() > before
    })
    .await;
    test_cluster.arbiters[0].kill();
    std::fs::remove_dir_all(&data).unwrap();
    std::fs::rename(&copy, &data).unwrap();
    test_cluster.restart_arbiter(1).unwrap();
    test_cluster.wait_until_arbiters_ready().await.unwrap();
    wait_until("the arbiters notice", async || status(test_cluster).await["forgotten"].is_string())
        .await;
    for arguments in [&["arbiter", "status"][..], &["quota", "show", "kept"]] {
        let said = run_ops_text(test_cluster, arguments).await;
        assert!(
            said.contains("they have forgotten what they did") && said.contains("restore --from"),
            "{said}"
        );
    }
    assert!(run_ops_text(test_cluster, &["quota", "show", "kept"]).await.contains("STATE LOST"));
    status(test_cluster).await["incarnation"].as_u64().unwrap()
}

/// An operator who does not know of the last restore restores a backup from before it. Regions
/// refuse to register, and both sides report why. After a restore above the regions' incarnation
/// everything works.
async fn arbiters_of_an_earlier_incarnation_are_reported(
    test_cluster: &mut TestCluster,
    file: &std::path::Path,
    known: u64,
) {
    test_cluster.arbiters[0].kill();
    test_cluster.restore_arbiters(file, 0).unwrap();
    test_cluster.wait_until_arbiters_ready().await.unwrap();
    assert!(status(test_cluster).await["incarnation"].as_u64().unwrap() < known);
    wait_until("both regions know later ones", async || {
        status(test_cluster).await["behind"]
            .as_object()
            .is_some_and(|behind| behind.len() == test_cluster.regions.len())
    })
    .await;
    let named = format!("above incarnation {known}");
    for arguments in [["region", "list"], ["arbiter", "status"]] {
        let said = run_ops_text(test_cluster, &arguments).await;
        assert!(said.contains(&named) && said.contains("restore --from"), "{said}");
    }
    assert!(
        run_ops_text(test_cluster, &["region", "list"]).await.contains("AHEAD OF THE ARBITERS")
    );
    assert!(
        status(test_cluster).await["awaited"].as_array().unwrap().len() == 2,
        "no region registers"
    );
    test_cluster.arbiters[0].kill();
    test_cluster.restore_arbiters(file, known).unwrap();
    test_cluster.wait_until_arbiters_ready().await.unwrap();
    wait_until("the recovery is over", async || status(test_cluster).await["awaited"].is_null())
        .await;
}
