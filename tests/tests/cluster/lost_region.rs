//! A region falls silent, is drained, is lost for good and starts again on an empty database, and
//! its old database returns. Each time an operator acts on the command line, and the books are
//! checked.

use crate::archive_support::count;
use crate::support::{
    buyers, concert_definition, hold, run_ops, run_ops_json, run_ops_on_terminal, run_ops_text,
    start_buyers, start_cluster, verify_books_except, wait_for_next_report, wait_until_settled,
    wait_until_stocked,
};
use harness::{TestCluster, TestClusterSpec};
use nix::sys::signal::Signal;
use serde_json::Value;
use std::time::{Duration, Instant};
use tests::{wait_until, watch_until};

const SOUTH: usize = 2;

async fn region(test_cluster: &TestCluster, name: &str) -> Value {
    let listed = run_ops_json(test_cluster, &["region", "list"]).await;
    let found =
        listed["regions"].as_array().unwrap().iter().find(|row| row["region"] == name).cloned();
    found.unwrap_or_else(|| panic!("{listed}"))
}

/// Counters of region south for some tiers, as the arbiters know them at one moment.
async fn quota(test_cluster: &TestCluster, cells: &[(usize, &str)]) -> Vec<u64> {
    let shown = run_ops_json(test_cluster, &["quota", "show", "far"]).await;
    let cell =
        |&(tier, column): &(usize, &str)| shown["tiers"][tier]["regions"]["south"][column].as_u64();
    cells.iter().map(cell).collect::<Option<_>>().unwrap_or_else(|| panic!("{shown}"))
}

async fn sale(test_cluster: &TestCluster, users: u64, spread: Option<&str>) {
    let spread = spread.map(str::to_owned);
    let options = load::LoadOptions { spread, ..buyers("far", users, Duration::from_secs(3)) };
    let done = start_buyers(test_cluster, &options).await.unwrap();
    wait_until_settled(test_cluster, &done).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_region_can_be_quarantined_drained_written_off_and_started_again() {
    let test_cluster = &mut start_cluster(TestClusterSpec::default()).await;
    test_cluster.create_concert("far", concert_definition(600)).await.unwrap();
    wait_until_stocked(test_cluster, "far").await;
    sale(test_cluster, 150, None).await;
    a_suspended_region_is_quarantined(test_cluster).await;
    a_drained_region_becomes_empty(test_cluster).await;
    a_lost_region_is_written_off(test_cluster).await;
    the_region_restarts_empty_and_its_old_database_halts(test_cluster).await;
}

/// A suspended process: its tickets stay with it, and it is served again as soon as it reports.
async fn a_suspended_region_is_quarantined(test_cluster: &TestCluster) {
    let begun = Instant::now();
    wait_for_next_report(test_cluster, "far", "south").await;
    test_cluster.regions[SOUTH].node.signal(Signal::SIGSTOP);
    watch_until("south is silent", async || region(test_cluster, "south").await["silent"] == true)
        .await;
    // Four heartbeats of a second after the last report.
    assert!(begun.elapsed() > Duration::from_millis(2_500), "silent after {:?}", begun.elapsed());
    let quarantined = run_ops_json(test_cluster, &["region", "quarantine"]).await;
    let unsold = &quarantined["regions"][0]["unsold"]["far/A"];
    assert!(
        quarantined["regions"][0]["region"] == "south" && unsold.as_u64().unwrap() > 0,
        "{quarantined}"
    );
    let said = run_ops_text(test_cluster, &["region", "quarantine", "south"]).await;
    assert!(
        said.contains("may still be selling them") && said.contains("write-off south"),
        "{said}"
    );
    let table = run_ops_text(test_cluster, &["quota", "show", "far"]).await;
    assert!(table.contains("SILENT") && table.contains("tickets are quarantined"), "{table}");
    let listed = run_ops_text(test_cluster, &["region", "list"]).await;
    assert!(listed.contains("SILENT") && listed.contains("keeps its tickets"), "{listed}");
    let has = async || quota(test_cluster, &[(0, "granted"), (0, "returned")]).await;
    let before = has().await;
    hold(test_cluster, 0, "far", "A", 2).await;
    assert_eq!(has().await, before);
    test_cluster.regions[SOUTH].node.signal(Signal::SIGCONT);
    wait_until("south reports again", async || {
        region(test_cluster, "south").await["silent"] == false
    })
    .await;
    hold(test_cluster, SOUTH, "far", "A", 2).await;
    verify_books_except(test_cluster, &[]).await;
}

/// The tickets of a drained region without a queue move to other regions. Buyers who ask there get
/// theirs from another region.
async fn a_drained_region_becomes_empty(test_cluster: &TestCluster) {
    let drain = ["region", "drain", "south"];
    let (code, screen) = run_ops_on_terminal(test_cluster, &drain, "no").await;
    assert!(
        code == 2 && screen.contains("type \"south\"") && screen.contains("nothing was done"),
        "{code} {screen}"
    );
    assert_eq!(region(test_cluster, "south").await["state"], "active");
    let (code, screen) = run_ops_on_terminal(test_cluster, &drain, "south").await;
    assert!(code == 0 && screen.contains("✓"), "{code} {screen}");
    assert_eq!(region(test_cluster, "south").await["state"], "draining");
    wait_until("south is empty", async || {
        // Including tickets on hold: when a hold expires, the next buyer there gets them.
        let left = [(0, "available"), (0, "held"), (1, "available"), (1, "held")];
        quota(test_cluster, &left).await.iter().all(|&tickets| tickets == 0)
    })
    .await;
    let url = format!("http://{}/v1/concerts/far", test_cluster.regions[SOUTH].node.public);
    wait_until("south shows no tickets", async || {
        let concert: Value =
            test_cluster.http().get(&url).send().await.unwrap().json().await.unwrap();
        concert["tiers"][0]["availability"] == "none_here"
    })
    .await;
    let held = hold(test_cluster, SOUTH, "far", "A", 2).await;
    assert_ne!(held["region"], "south", "{held}");
    let listed = run_ops_text(test_cluster, &["region", "list"]).await;
    assert!(listed.contains("draining"), "{listed}");
    let verdict = run_ops_json(test_cluster, &["verify"]).await;
    assert_eq!(verdict["ok"], true, "{verdict:#}");
    assert_eq!(run_ops_json(test_cluster, &["region", "resume", "south"]).await["changed"], true);
    wait_until("south takes joins", async || test_cluster.status(SOUTH).await.unwrap().ready).await;
    sale(test_cluster, 60, Some("south=8,east=1,west=1")).await;
    verify_books_except(test_cluster, &[]).await;
}

/// Tickets sold and refunded for each tier, according to the region's database.
async fn sold(test_cluster: &TestCluster, at: usize) -> Vec<(i64, i64)> {
    let status = test_cluster.status(at).await.unwrap();
    let concert = status.concerts.iter().find(|known| known.concert.as_str() == "far").unwrap();
    concert
        .pools
        .iter()
        .map(|pool| (pool.columns.sold + pool.sales_to_roll_up, pool.columns.refunded))
        .collect()
}

/// Like [`sold`] for south, once its cached status has the last sale.
async fn final_sales(test_cluster: &TestCluster) -> Vec<(i64, i64)> {
    let tickets = count(&test_cluster.sql(SOUTH).await.unwrap(), "ticket").await;
    wait_until("the cached status of south has all sales", async || {
        sold(test_cluster, SOUTH).await.iter().map(|tier| tier.0).sum::<i64>() == tickets
    })
    .await;
    sold(test_cluster, SOUTH).await
}

/// Unsold tickets of the killed region south. The arbiters may grant it more until it is silent.
async fn final_unsold(test_cluster: &TestCluster) -> u64 {
    wait_until("south is silent", async || region(test_cluster, "south").await["silent"] == true)
        .await;
    let south = region(test_cluster, "south").await;
    south["unsold"].as_object().unwrap().values().map(|tickets| tickets.as_u64().unwrap()).sum()
}

/// The region is written off with its sales. Its unsold tickets return to the pools, and none is
/// sold twice.
async fn a_lost_region_is_written_off(test_cluster: &mut TestCluster) {
    // Nothing is on hold any more, so the number of lost tickets is known exactly.
    test_cluster.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    let counted = final_sales(test_cluster).await;
    assert!(counted[0].0 > 0 && counted[1].0 > 0, "{counted:?}");
    wait_until("the arbiters know of all sales", async || {
        let cells = [(0, "sold"), (1, "sold"), (0, "available"), (1, "available")];
        let reported = quota(test_cluster, &cells).await;
        // A report reaches the log a round later.
        let logged = region(test_cluster, "south").await;
        let unsold = |pool: &str| logged["unsold"][pool].as_u64().unwrap_or(0);
        reported == [counted[0].0 as u64, counted[1].0 as u64, unsold("far/A"), unsold("far/B")]
    })
    .await;
    let backup = test_cluster.sql(1).await.unwrap();
    let all_copied = async || count(&backup, "ticket_copy").await == counted[0].0 + counted[1].0;
    wait_until("west has copied all tickets", all_copied).await;
    test_cluster.regions[SOUTH].node.kill();
    let write_off = |less: i64| {
        let pools = [format!("far/A={}", counted[0].0 - less), format!("far/B={}", counted[1].0)];
        let words = ["region", "write-off", "south", "--fenced", "its disks were wiped", "--sold"];
        let mut words: Vec<String> = words.into_iter().map(str::to_owned).collect();
        words.extend([pools[0].clone(), "--sold".to_owned(), pools[1].clone()]);
        for (tier, (_, refunded)) in ["A", "B"].iter().zip(&counted) {
            words.extend(["--refunded".to_owned(), format!("far/{tier}={refunded}")]);
        }
        words
    };
    fn as_str(words: &[String]) -> Vec<&str> {
        words.iter().map(String::as_str).collect()
    }
    let words = write_off(0);
    let asked = run_ops(test_cluster, &as_str(&words)).await;
    let said = String::from_utf8_lossy(&asked.stderr);
    assert!(
        asked.status.code() == Some(2)
            && said.contains("--yes")
            && said.contains("written off permanently"),
        "{said}"
    );
    let (code, screen) = run_ops_on_terminal(test_cluster, &as_str(&words), "no").await;
    assert!(code == 2 && screen.contains("nothing was done"), "{screen}");
    let less = [write_off(1), vec!["--yes".to_owned()]].concat();
    let refused = run_ops(test_cluster, &as_str(&less)).await;
    let said = String::from_utf8_lossy(&refused.stderr);
    assert!(
        refused.status.code() == Some(1) && said.contains("far/A") && said.contains("sold"),
        "{said}"
    );
    assert_eq!(region(test_cluster, "south").await["state"], "active");
    let unsold = final_unsold(test_cluster).await;
    let done =
        run_ops_json(test_cluster, &as_str(&[words, vec!["--yes".to_owned()]].concat())).await;
    let back = format!("written off; {unsold} tickets returned to the pools");
    assert_eq!(
        (done["changed"].as_bool(), done["said"].as_str()),
        (Some(true), Some(back.as_str())),
        "{done}"
    );
    assert_eq!(region(test_cluster, "south").await["state"], "written_off");
    let listed = run_ops_text(test_cluster, &["region", "list"]).await;
    assert!(listed.contains("south: fenced: its disks were wiped"), "{listed}");
    hold(test_cluster, 0, "far", "A", 2).await;
    let verdict =
        verify_books_except(test_cluster, &["database is gone", "acknowledged requests"]).await;
    let a = &verdict.concerts[0];
    assert_eq!(a.regions["south"].sold, counted[0].0 - counted[0].1, "{a:?}");
}

/// Checks that the region sells nothing, and that its status says why and what to do.
async fn assert_halted(test_cluster: &TestCluster, words: &[&str]) {
    let arbiter = async || test_cluster.status(SOUTH).await.ok().and_then(|status| status.arbiter);
    wait_until("south halts", async || {
        arbiter().await.is_some_and(|arbiter| arbiter.halted.is_some())
    })
    .await;
    let why = arbiter().await.unwrap().halted.unwrap();
    assert!(words.iter().all(|words| why.contains(words)), "{why}");
    let ready = test_cluster
        .http()
        .get(format!("http://{}/readyz", test_cluster.regions[SOUTH].node.public))
        .send()
        .await
        .unwrap();
    assert_eq!(ready.status().as_u16(), 503);
    assert!(
        ready.text().await.unwrap().contains("the region is halted"),
        "the readiness names the reason"
    );
    let log = std::fs::read_to_string(test_cluster.regions[SOUTH].node.log()).unwrap();
    assert!(log.contains("quota.region_halted"), "the log does not mention it");
}

/// The region starts again under its old name on an empty database. The old database halts when it
/// returns.
async fn the_region_restarts_empty_and_its_old_database_halts(test_cluster: &mut TestCluster) {
    let gone = ["database is gone", "acknowledged requests"];
    // The old database returns unchanged. It halts, and contains no more sales than were counted.
    test_cluster.restart_node(SOUTH).unwrap();
    assert_halted(test_cluster, &["was written off", "start it on an empty database"]).await;
    verify_books_except(test_cluster, &[]).await;
    test_cluster.regions[SOUTH].node.kill();
    let old = test_cluster.restart_on_empty_servers(SOUTH).await.unwrap();
    test_cluster.wait_until_ready().await.unwrap();
    wait_until("south is back", async || region(test_cluster, "south").await["state"] == "active")
        .await;
    let url = format!("http://{}/v1/concerts/far", test_cluster.regions[SOUTH].node.public);
    wait_until("south sells the concert", async || {
        test_cluster.http().get(&url).send().await.is_ok_and(|answer| answer.status().is_success())
    })
    .await;
    hold(test_cluster, SOUTH, "far", "B", 2).await;
    verify_books_except(test_cluster, &gone).await;
    test_cluster.regions[SOUTH].node.kill();
    let new = test_cluster.restart_on_previous_servers(SOUTH, old).unwrap();
    // The state is durable: it need not ask the arbiters again.
    assert_halted(test_cluster, &["was written off", "start it on an empty database"]).await;
    test_cluster.regions[SOUTH].node.kill();
    test_cluster.restart_on_previous_servers(SOUTH, new).unwrap();
    test_cluster.wait_until_ready().await.unwrap();
    hold(test_cluster, SOUTH, "far", "B", 2).await;
    sale(test_cluster, 60, None).await;
    verify_books_except(test_cluster, &gone).await;
}
