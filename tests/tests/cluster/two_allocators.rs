//! Two nodes of a region divide its concerts, and one takes over when the other hangs or dies.

use crate::support::{
    ask_node, concert_definition, hold, read_counter, start_cluster, verify_books,
};
use futures::future::join_all;
use harness::cluster::client::fetch_json;
use harness::{RegionNodeProcess, TestCluster, TestClusterSpec};
use nix::sys::signal::Signal;
use region_api::wire::NodeStatus;
use serde_json::{Value, json};
use std::time::Duration;
use tests::{wait_until, wait_within};

/// A node's status lists as many. One node gets all of them once in half a million runs.
const CONCERTS: usize = 20;
const EAST: usize = 0;
const DECIDED: &str = "boxoffice_allocator_decided_total";
const DEFERRED: &str = "boxoffice_allocator_waitlisted_total";
/// The leases of region east.
const LEASES: &str =
    "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'region-node allocator, lease'";

/// Names of the concerts that a node decides.
async fn share_of(cluster: &TestCluster, node: &RegionNodeProcess) -> Vec<String> {
    let status: NodeStatus = fetch_json(ask_node(cluster, EAST, node, "/v1/status")).await.unwrap();
    let own = status.concerts.iter().filter(|concert| concert.allocating);
    own.map(|concert| concert.concert.to_string()).collect()
}

/// Buyers whom a node has served. If a grant arrives after a batch has chosen the buyers to ask
/// west about, the others go to the deferred queue, and are decided a second time.
async fn served_by(cluster: &TestCluster, node: &RegionNodeProcess) -> i64 {
    let decided = read_counter(cluster, EAST, node, DECIDED).await;
    decided - read_counter(cluster, EAST, node, DEFERRED).await
}

/// Waits until a node has seen this number of leases.
async fn wait_for_allocators(node: &RegionNodeProcess, allocators: usize) {
    let field = format!("\"allocators\":{allocators}");
    let is_logged = async || std::fs::read_to_string(node.log()).unwrap().contains(&field);
    wait_until("the node knows the allocators", is_logged).await;
}

/// Waits until both nodes have a lease and know of each other. Returns their concerts.
async fn wait_for_shares(cluster: &TestCluster, other: &RegionNodeProcess) -> [Vec<String>; 2] {
    let first = &cluster.regions[EAST].node;
    let shares = async || [share_of(cluster, first).await, share_of(cluster, other).await];
    wait_until("each concert has one of two allocators", async || {
        let [first, second] = shares().await;
        !first.is_empty() && !second.is_empty() && first.len() + second.len() == CONCERTS
    })
    .await;
    shares().await
}

/// Creates the concerts. Region west gets all their tickets, so that east has to ask for them.
async fn create_concerts(cluster: &TestCluster) {
    let mut definition = concert_definition(400);
    definition["title"] = json!("Evening");
    definition["sale_opens_at"] = json!("2020-01-01T00:00:00Z");
    definition["hold_ms"] = json!(600_000);
    definition["shards"] = json!(1);
    definition["weights"] = json!({"east": 0, "west": 1});
    let operator = cluster.operator().unwrap();
    for number in 0..CONCERTS {
        operator.put::<Value>(&format!("/v1/concerts/c{number}"), &definition).await.unwrap();
    }
    cluster.wait_until_shown(&format!("c{}", CONCERTS - 1)).await.unwrap();
}

/// One buyer gets a hold in each concert.
async fn hold_everywhere(cluster: &TestCluster, tier: &str) {
    let hold_in = async |number| hold(cluster, EAST, &format!("c{number}"), tier, 1).await;
    join_all((0..CONCERTS).map(hold_in)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_nodes_divide_the_concerts_and_one_takes_over_from_the_other() {
    // At most two payments a second.
    let arbiter_env = &[("BOXOFFICE_ARBITER_PAYMENTS__CALLS_PER_S", "4")];
    let regions = vec!["east", "west"];
    let spec = TestClusterSpec { regions, arbiters: 1, arbiter_env, ..TestClusterSpec::default() };
    let cluster = &mut start_cluster(spec).await;
    // Before the concerts exist: a turn that began before its concert moved decides one more batch.
    wait_for_allocators(&cluster.regions[EAST].node, 1).await;
    let mut other = cluster.add_second_node(EAST).unwrap();
    other.wait_until_ready(cluster.http()).await.unwrap();
    wait_for_allocators(&cluster.regions[EAST].node, 2).await;
    create_concerts(cluster).await;
    let sql = cluster.sql(EAST).await.unwrap();
    let backlog = "UPDATE provider_limit SET opened_until = now() + interval '10 minutes'";
    wait_until("east has a limit", async || sql.execute(backlog, &[]).await.unwrap() == 1).await;
    let count = async |query: &str| sql.query_one(query, &[]).await.unwrap().get::<_, i64>(0);

    // A change of the limit does not move holds that are being committed, which then open close to
    // others. With the backlog, the limit changes before the first hold.
    let raised = "SELECT count(*) FROM provider_limit WHERE payments_per_s > 1.5";
    let first_holds = async {
        wait_until("east has most of the calls", async || count(raised).await == 1).await;
        let shares = wait_for_shares(cluster, &other).await;
        hold_everywhere(cluster, "A").await;
        shares
    };
    // Openings without holds are released unless many more are being reserved.
    let reserve = "UPDATE provider_limit SET opened_until = opened_until + interval '2 s'";
    let keep_backlog = async {
        loop {
            sql.execute(reserve, &[]).await.unwrap();
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    let shares = tokio::select! { shares = first_holds => shares, never = keep_backlog => never };
    let nodes = [&cluster.regions[EAST].node, &other];
    let decided = || join_all(nodes.map(|node| served_by(cluster, node)));
    let are_counted = async || decided().await.iter().sum::<i64>() >= CONCERTS as i64;
    wait_until("the nodes have counted their decisions", are_counted).await;
    assert_eq!(decided().await, shares.map(|share| share.len() as i64));
    assert_payments_share_one_limit(&sql).await;

    // The first node is the coordinator. Tier B is still in west, so the second must also sync.
    std::mem::swap(&mut cluster.regions[EAST].node, &mut other);
    other.signal(Signal::SIGSTOP);
    let has_all = async || share_of(cluster, &cluster.regions[EAST].node).await.len() == CONCERTS;
    wait_within(Duration::from_secs(15), "the concerts of a hanging node move", has_all).await;
    hold_everywhere(cluster, "B").await;

    other.signal(Signal::SIGCONT);
    wait_until("the node takes a new lease", async || count(LEASES).await == 2).await;
    wait_for_shares(cluster, &other).await;
    let decided = async || read_counter(cluster, EAST, &other, DECIDED).await;
    let before = decided().await;
    hold_everywhere(cluster, "B").await;
    wait_until("the node decides concerts that it got back", async || decided().await > before)
        .await;

    let kill = async {
        tokio::time::sleep(Duration::from_millis(100)).await;
        other.kill();
    };
    tokio::join!(hold_everywhere(cluster, "A"), kill);
    assert_eq!(count("SELECT count(*) FROM reservation").await, 4 * CONCERTS as i64);
    let intents = "SELECT count(*) FROM hold_intent";
    wait_until("no buyer stays announced", async || count(intents).await == 0).await;
    verify_books(cluster).await;
}

/// With a limit of its own for each node, the opening times of the two would lie close together.
async fn assert_payments_share_one_limit(sql: &tokio_postgres::Client) {
    let select = "
        SELECT count(gap), extract(epoch FROM min(gap))::double precision
        FROM (SELECT pay_opens_at - lag(pay_opens_at) OVER (ORDER BY pay_opens_at) AS gap
              FROM reservation WHERE pay_opens_at IS NOT NULL) gaps";
    let row = sql.query_one(select, &[]).await.unwrap();
    let (gaps, shortest_s): (i64, Option<f64>) = (row.get(0), row.get(1));
    assert!(gaps >= 3 && shortest_s > Some(0.25), "{gaps} gaps, at least {shortest_s:?} s");
}
