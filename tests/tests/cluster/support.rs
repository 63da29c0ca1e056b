//! Helpers of all cluster tests: a cluster, concerts, crowds of buyers, and the final checks.

use harness::cluster::read_secret;
use harness::{RegionNodeProcess, TestCluster, TestClusterSpec, program};
use lab::test_sale::TestSale as _;
use load::LoadOptions;
use load::crowd_tally::{BuyerOutcome, CrowdReport};
use operator::verify_command::audit_cluster;
use serde_json::{Value, json};
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};
use tests::buyer::{Buyer, reservation};
pub(crate) use tests::crowd::crowd_size;
pub(crate) use tests::wait_until_stocked;
use uuid::Uuid;
use verify::AuditVerdict;

/// Starts a cluster.
pub(crate) async fn start_cluster(spec: TestClusterSpec) -> TestCluster {
    TestCluster::start(spec).await.unwrap_or_else(|error| panic!("{error:#}"))
}

/// A concert with two tiers of `total` tickets each.
pub(crate) fn concert_definition(total: u64) -> Value {
    let tier = |name: &str| {
        json!({"tier": name, "price": {"amount": 1000, "currency": "EUR"},
        "total": total})
    };
    json!({"hold_ms": 4000, "tiers": [tier("A"), tier("B")]})
}

/// Buyers that arrive at a constant rate.
pub(crate) fn buyers(concert: &str, users: u64, over: Duration) -> LoadOptions {
    LoadOptions {
        lapse: 0.05,
        poll_every: Some(Duration::from_millis(900)),
        ..tests::crowd::crowd(concert, users, over)
    }
}

/// Starts the buyers in a task of their own.
pub(crate) fn start_buyers(
    test_cluster: &TestCluster,
    options: &LoadOptions,
) -> tokio::task::JoinHandle<load::LoadResult> {
    let (target, options) = (test_cluster.load_target(), options.clone());
    tokio::spawn(async move { load::run(&target, &options, false).await.unwrap() })
}

/// Tickets sold or on hold, in all reachable regions.
pub(crate) async fn tickets_sold_or_held(test_cluster: &TestCluster, concert: &str) -> i64 {
    let mut promised = 0;
    for at in 0..test_cluster.regions.len() {
        let Ok(status) = test_cluster.status(at).await else { continue };
        let ours = status.concerts.into_iter().filter(|known| known.concert.as_str() == concert);
        promised +=
            ours.flat_map(|known| known.pools).map(|pool| pool.columns.held_in).sum::<i64>();
    }
    promised
}

/// Checks that all buyers got valid answers and that the books are correct once nothing changes any
/// more.
pub(crate) async fn verify_sale(
    test_cluster: &TestCluster,
    done: &load::LoadResult,
    users: u64,
) -> (CrowdReport, AuditVerdict) {
    let problems = done.crowd.tally.problems();
    assert_eq!(done.crowd.tally.count(BuyerOutcome::Error), 0, "{problems:?}");
    test_cluster.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    let verdict = verify_books(test_cluster).await;
    (done.report(users, true), verdict)
}

/// Checks that all buyers got valid answers, and waits until nothing changes any more.
pub(crate) async fn wait_until_settled(test_cluster: &TestCluster, done: &load::LoadResult) {
    let problems = done.crowd.tally.problems();
    assert_eq!(done.crowd.tally.count(BuyerOutcome::Error), 0, "{problems:?}");
    test_cluster.wait_until_settled(Duration::from_mins(1)).await.unwrap();
}

/// Checks the books once nothing moves. Tickets may still be moving when the last buyer has an
/// answer.
async fn verify_books_at_rest(test_cluster: &TestCluster, concert: Option<&str>) -> AuditVerdict {
    // On a slow machine, a single audit of a thousand concerts can last until the deadline.
    const AUDITS_MIN: u32 = 3;
    let (deadline, mut audits) = (Instant::now() + Duration::from_secs(30), 0);
    loop {
        let (servers, only) = (test_cluster.servers(), concert.map(|name| name.parse().unwrap()));
        let verdict = audit_cluster(&servers, only, Vec::new()).await.unwrap();
        audits += 1;
        assert!(verdict.ok, "{:#?}", verdict.problems);
        // A grant can be on its way although no region's books changed during the audit.
        let is_in_transit = verdict.not_proven.iter().any(|line| line.contains("in transit"));
        if verdict.looked_at.at_rest && !is_in_transit {
            return verdict;
        }
        let may_repeat = audits < AUDITS_MIN || Instant::now() < deadline;
        assert!(may_repeat, "tickets moved during {audits} audits: {:?}", verdict.not_proven);
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

/// Checks the books; exactly these words must be listed as not proven.
pub(crate) async fn verify_books_except(
    test_cluster: &TestCluster,
    not_proven: &[&str],
) -> AuditVerdict {
    let verdict = verify_books_at_rest(test_cluster, None).await;
    let said = &verdict.not_proven;
    assert_eq!(said.len(), not_proven.len(), "{said:#?}");
    for (line, words) in said.iter().zip(not_proven) {
        assert!(line.contains(words), "{words}: {line}");
    }
    verdict
}

/// Checks the books.
pub(crate) async fn verify_books(test_cluster: &TestCluster) -> AuditVerdict {
    verify_books_of(test_cluster, None).await
}

/// Checks the books of one concert, or of all.
pub(crate) async fn verify_books_of(
    test_cluster: &TestCluster,
    concert: Option<&str>,
) -> AuditVerdict {
    let verdict = verify_books_at_rest(test_cluster, concert).await;
    assert_eq!(verdict.looked_at.arbiters, Some(test_cluster.arbiters.len()));
    assert!(verdict.looked_at.log_entries > 0, "{:?}", verdict.looked_at);
    verdict
}

/// `ops` for the cluster, without a terminal.
pub(crate) fn ops_command(test_cluster: &TestCluster, arguments: &[&str]) -> Command {
    let mut command = Command::new(program("ops").unwrap());
    command.arg("--home").arg(test_cluster.write_cluster_file().unwrap());
    command.args(arguments).stdin(Stdio::null());
    command
}

/// The same command on a terminal created by script(1), which lasts until its input is closed.
pub(crate) fn on_terminal(command: &Command) -> Command {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    let words = words.map(|word| format!("'{}'", word.to_str().unwrap().replace('\'', "'\\''")));
    let line = words.collect::<Vec<_>>().join(" ");
    let mut script = Command::new("script");
    script.args(["--quiet", "--return", "--flush", "--command", &line, "/dev/null"]);
    script.stdin(Stdio::piped());
    script
}

/// Starts `ops quota watch` and waits for its first look. The task returns the whole output.
pub(crate) fn start_watch(mut command: Command) -> tokio::task::JoinHandle<String> {
    let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
    let (mut output, mut text) = (BufReader::new(child.stdout.take().unwrap()), String::new());
    output.read_line(&mut text).unwrap();
    tokio::task::spawn_blocking(move || {
        output.read_to_string(&mut text).unwrap();
        assert!(child.wait().unwrap().success(), "{text}");
        text
    })
}

/// Runs `ops` on the cluster, without a terminal.
pub(crate) async fn run_ops(test_cluster: &TestCluster, arguments: &[&str]) -> Output {
    let mut command = ops_command(test_cluster, arguments);
    tokio::task::spawn_blocking(move || command.output().unwrap()).await.unwrap()
}

/// Waits for the end of a transfer of leadership. Raft gives a transfer up after a second, so the
/// command is repeated.
pub(crate) async fn finish_transfer(test_cluster: &TestCluster, to: &str) {
    tests::wait_until("leadership is transferred", async || {
        let leads = test_cluster.leader().await.is_ok_and(|leader| leader.to_string() == to);
        if !leads {
            run_ops(test_cluster, &["arbiter", "transfer", "--to", to]).await;
        }
        leads
    })
    .await;
}

/// The rows of `ops arbiter status`. Empty during an election, when the command fails.
pub(crate) async fn arbiter_rows(test_cluster: &TestCluster) -> Vec<Value> {
    let output = run_ops(test_cluster, &["--json", "arbiter", "status"]).await;
    if output.status.code() == Some(3) {
        return Vec::new();
    }
    assert!(output.status.success(), "{output:?}");
    let status: Value = serde_json::from_slice(&output.stdout).unwrap();
    status["arbiters"].as_array().unwrap().clone()
}

/// Waits for a report that a region sends from now on.
pub(crate) async fn wait_for_next_report(test_cluster: &TestCluster, concert: &str, region: &str) {
    // Not compared with the former report, whose time varies by a millisecond between two views.
    let now = test_cluster.quota(concert).await.unwrap().meta.as_of;
    tests::wait_until("the region reports to the arbiters", async || {
        let view = test_cluster.quota(concert).await.unwrap();
        view.tiers[0].regions[&region.parse().unwrap()].last_report > Some(now)
    })
    .await;
}

/// Runs `ops --json` and parses its output.
pub(crate) async fn run_ops_json(test_cluster: &TestCluster, arguments: &[&str]) -> Value {
    let output = run_ops(test_cluster, &[&["--json"], arguments].concat()).await;
    let (text, said) =
        (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{arguments:?}: {said}{text}");
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{arguments:?}: {error}: {text}"))
}

/// Runs `ops` successfully and returns its output.
pub(crate) async fn run_ops_text(test_cluster: &TestCluster, arguments: &[&str]) -> String {
    let output = run_ops(test_cluster, arguments).await;
    let (text, said) =
        (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{arguments:?}: {said}{text}");
    text.into_owned()
}

/// Runs `ops` on a terminal created by script(1), and types a line. Returns the exit code and the
/// screen's contents.
pub(crate) async fn run_ops_on_terminal(
    test_cluster: &TestCluster,
    arguments: &[&str],
    typed: &str,
) -> (i32, String) {
    let mut command = on_terminal(&ops_command(test_cluster, arguments));
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    let typed = format!("{typed}\n");
    let run = move || {
        let mut child =
            command.spawn().expect("script(1) makes the terminal; it is part of util-linux");
        let mut keys = child.stdin.take().unwrap();
        keys.write_all(typed.as_bytes()).unwrap();
        // Closing the input would close the terminal.
        let output = child.wait_with_output().unwrap();
        drop(keys);
        output
    };
    let output = tokio::task::spawn_blocking(run).await.unwrap();
    (output.status.code().unwrap_or(-1), String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Joins a concert in one region. Returns the buyer and the reservation id.
pub(crate) async fn join(
    test_cluster: &TestCluster,
    at: usize,
    concert: &str,
    tier: &str,
    quantity: u32,
) -> (Buyer, String) {
    let buyer = Buyer::at(test_cluster.regions[at].node.public).await;
    let (request, begun) = (Uuid::new_v4(), Instant::now());
    loop {
        let joined = buyer.ask_for(concert, tier, request, quantity).await;
        // A node waits only a second for Redis, then asks the buyer to repeat the request.
        if !is_queue_late(&joined.json()) || begun.elapsed() > Duration::from_secs(20) {
            return (buyer, reservation(&joined));
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

/// Whether a join was refused because Redis did not answer in time.
pub(crate) fn is_queue_late(answer: &Value) -> bool {
    let names_the_queue = |detail: &str| detail.starts_with("the queue ");
    answer["code"] == "unavailable" && answer["detail"].as_str().is_some_and(names_the_queue)
}

/// Joins a concert in one region, waits for the hold and returns the reservation.
pub(crate) async fn hold(
    test_cluster: &TestCluster,
    at: usize,
    concert: &str,
    tier: &str,
    quantity: u32,
) -> Value {
    let (buyer, reservation) = join(test_cluster, at, concert, tier, quantity).await;
    buyer.until(&reservation, &["held"]).await
}

/// A request to the operators' port of a node of region `at`.
pub(crate) fn ask_node(
    test_cluster: &TestCluster,
    at: usize,
    node: &RegionNodeProcess,
    path: &str,
) -> reqwest::RequestBuilder {
    let token = read_secret(&test_cluster.cluster_file().regions[at].operator_token_file).unwrap();
    test_cluster.http().get(format!("http://{}{path}", node.admin)).bearer_auth(token)
}

/// Reads a counter without labels at a node of region `at`.
pub(crate) async fn read_counter(
    test_cluster: &TestCluster,
    at: usize,
    node: &RegionNodeProcess,
    name: &str,
) -> i64 {
    let answer = ask_node(test_cluster, at, node, "/metrics").send().await.unwrap();
    let metrics = answer.error_for_status().unwrap().text().await.unwrap();
    let value = metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    value.map_or(0, |value| value.parse().unwrap())
}
