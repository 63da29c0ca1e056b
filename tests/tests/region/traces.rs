//! Traces and `ops trace`: one buyer's way from the click to the ticket.

use harness::cluster::home::ClusterHome;
use harness::local::python_program::PYTHON_WITH_OTLP;
use harness::span_collector::SpanCollector;
use harness::{TestRegion, TestRegionSpec, program};
use region_api::{ReservationId, UserHash};
use serde_json::{Value, json};
use std::process::Output;
use std::time::Instant;
use tests::buyer::{Buyer, change_payment, reservation};
use tests::raw_http::{self, bearer};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::forwarding::east_and_west_with;

const TRACE_ID: &str = "4bf92f3577b34da6a3ce929d0e0e4736";
const CLIENT_SPAN: &str = "00f067aa0ba902b7";

async fn run_trace(test_region: &TestRegion, id: &str) -> Output {
    let home = ClusterHome::new(Some(test_region.folder().to_owned())).unwrap();
    test_region.cluster_file().write(&home).unwrap();
    let mut command = tokio::process::Command::new(program("ops").unwrap());
    command.arg("--home").arg(home.path()).args(["--json", "trace", id]).output().await.unwrap()
}

async fn history(test_region: &TestRegion, id: &str) -> Value {
    let output = run_trace(test_region, id).await;
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).unwrap()
}

fn step_names(history: &Value) -> String {
    let steps = history["steps"].as_array().unwrap().iter();
    steps.map(|step| step["step"].as_str().unwrap()).collect::<Vec<_>>().join(" ")
}

/// Joins as part of a client's trace, with these flags. Returns the reservation id.
async fn join_traced(buyer: &Buyer, flags: &str) -> String {
    let (token, parent) = (bearer(&buyer.token), format!("00-{TRACE_ID}-{CLIENT_SPAN}-{flags}"));
    let headers = [
        ("authorization", token.as_str()),
        ("content-type", "application/json"),
        ("traceparent", &parent),
        ("x-request-id", "click-1"),
    ];
    let body = json!({ "request_id": Uuid::new_v4(), "quantity": 2, "tiers": ["A"] }).to_string();
    let path = "/v1/concerts/demo/reservations";
    let answer = raw_http::ask(buyer.address, "POST", path, &headers, body.as_bytes()).await;
    assert_eq!(answer.status, 202, "{}", answer.text());
    reservation(&answer)
}

fn count_spans(collector: &SpanCollector, name: &str) -> usize {
    collector.spans().iter().filter(|span| span["name"] == name).count()
}

/// Lets OTLP's own schema read all that the collector has received.
async fn assert_valid_otlp(collector: &SpanCollector, test_region: &TestRegion) {
    let python = tokio::task::spawn_blocking(|| PYTHON_WITH_OTLP.path()).await.unwrap();
    let file = test_region.folder().join("spans.json");
    std::fs::write(&file, json!(collector.bodies()).to_string()).unwrap();
    let mut command = tokio::process::Command::new(python.unwrap());
    let read = command.args(["-c", include_str!("otlp_schema.py")]).arg(file).output().await;
    let Output { stdout, stderr, .. } = read.unwrap();
    let count = String::from_utf8_lossy(&stdout).trim().parse().ok();
    assert_eq!(count, Some(collector.spans().len()), "{}", String::from_utf8_lossy(&stderr));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_client_s_trace_goes_through_another_region_to_the_ticket() {
    let collector = SpanCollector::start().await.unwrap();
    let (east, west) = east_and_west_with(&collector.node_config(), json!({})).await;
    let at_home = Buyer::new(&east).await;
    let id = join_traced(&Buyer { address: west.public(), ..at_home.clone() }, "01").await;
    at_home.until(&id, &["held"]).await;
    let contact = json!({ "name": "Ann Example", "email": "ann@example.org" });
    let given = at_home.call("PUT", &format!("/v1/reservations/{id}/contact"), &contact).await;
    assert_eq!(given.status, 204, "{}", given.text());
    at_home.confirm(&east, &at_home.payment(&id).await).await;
    // Each region exports its own spans, once a second.
    wait_until("the trace is complete", async || {
        count_spans(&collector, "tickets.issued") > 0
            && count_spans(&collector, "POST /v1/concerts/{concert}/reservations") >= 2
    })
    .await;

    let spans = collector.spans();
    assert!(spans.iter().all(|span| span["traceId"] == TRACE_ID), "{spans:?}");
    let children = |parent: &Value| -> Vec<&Value> {
        spans.iter().filter(|span| span["parentSpanId"] == *parent).collect()
    };
    let [in_west] = children(&json!(CLIENT_SPAN))[..] else { panic!("{spans:?}") };
    let [in_east] = children(&in_west["spanId"])[..] else { panic!("{spans:?}") };
    assert_eq!(in_east["name"], "POST /v1/concerts/{concert}/reservations");
    let names = children(&in_east["spanId"]).into_iter().map(|span| span["name"].as_str().unwrap());
    assert_eq!(
        names.collect::<Vec<_>>().join(" "),
        "queue.joined hold.made payment.opened webhook.received payment.succeeded ledger.sell \
         tickets.issued"
    );
    assert_valid_otlp(&collector, &east).await;

    let shown = history(&east, &id).await;
    assert_eq!((&shown["trace_id"], &shown["request_id"]), (&json!(TRACE_ID), &json!("click-1")));
    let log = std::fs::read_to_string(east.nodes[0].log()).unwrap();
    let lines = log.lines().filter(|line| line.contains(TRACE_ID) && line.contains("click-1"));
    assert_eq!(lines.count(), spans.len() - 1, "one line for each span of east: {log}");
    let written = format!("{log} {shown} {}", json!(collector.bodies()));
    for private in ["Ann Example", "ann@example.org", &id, &at_home.token] {
        assert!(!written.contains(private), "{private}: {written}");
    }
    let ended = "SELECT count(*) FROM trace WHERE read_after IS NULL";
    wait_until("the trace is no longer read", async || query_number(&east, ended).await == 1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_accepted_joins_that_want_a_trace_get_one_and_not_above_the_bound() {
    let collector = SpanCollector::start().await.unwrap();
    let spec = TestRegionSpec { extra_config: collector.node_config(), ..Default::default() };
    let mut test_region = region_with_spec(spec, 1_000, json!({})).await;
    let declined = join_traced(&Buyer::new(&test_region).await, "00").await;
    let begun = Instant::now();
    // Refused joins leave the budget to the buyer after them.
    let first = Buyer::new(&test_region).await;
    for _ in 0..3 {
        assert_eq!(first.ask_for("unknown", "A", Uuid::new_v4(), 2).await.status, 404);
    }
    let first = join_traced(&first, "01").await;
    let crowd = (0..100).map(async |_| join_traced(&Buyer::new(&test_region).await, "01").await);
    futures::future::join_all(crowd).await;
    let seconds_touched = begun.elapsed().as_secs() + 2;

    // A node that stops stores and exports what it has sampled.
    test_region.nodes[0].stop();
    let traces = query_number(&test_region, "SELECT count(*) FROM trace").await.unsigned_abs();
    assert!((1..=seconds_touched).contains(&traces), "{traces} in {seconds_touched} s");
    assert_eq!(count_spans(&collector, "POST /v1/concerts/{concert}/reservations") as u64, traces);
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    assert_eq!(history(&test_region, &declined).await["trace_id"], Value::Null);
    assert_eq!(history(&test_region, &first).await["trace_id"], TRACE_ID);
    wait_until("the new process continues the traces", async || {
        count_spans(&collector, "hold.made") as u64 == traces
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ops_trace_shows_the_way_of_reservations_that_were_not_sampled() {
    let mut test_region = region(2).await;
    let (first, second) = (Buyer::new(&test_region).await, Buyer::new(&test_region).await);
    let sold = first.hold(2).await;
    let waiting = second.join(1).await;
    let shown = history(&test_region, &waiting).await;
    assert_eq!((&shown["status"], step_names(&shown).as_str()), (&json!("queued"), "queue.joined"));

    // After Redis has lost entries, an entry may belong to another buyer.
    let ring = test_region.ring().unwrap();
    let id = ReservationId::parse(&sold, &ring).unwrap();
    let of_another = ReservationId { user: UserHash([7; 16]), ..id.clone() }.sign(&ring);
    for (id, code, problem) in [
        (of_another.as_str(), 1, "no record"),
        (&id.sign(&other_keys()), 1, "no such reservation"),
        ("rubbish", 2, "no reservation id"),
    ] {
        let output = run_trace(&test_region, id).await;
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(code) && said.contains(problem), "{problem}: {said}");
    }

    let payment = first.payment(&sold).await;
    first.confirm(&test_region, &payment).await;
    first.until(&sold, &["sold"]).await;
    second.until(&waiting, &["rejected"]).await;
    let shown = history(&test_region, &waiting).await;
    assert_eq!((&shown["status"], &shown["reason"]), (&json!("rejected"), &json!("sold_out")));
    assert_eq!(step_names(&shown), "queue.joined reservation.rejected");
    let shown = history(&test_region, &format!("https://tickets.example/r/{sold}")).await;
    assert_eq!((&shown["status"], &shown["trace_id"]), (&json!("sold"), &Value::Null));
    assert_eq!(
        step_names(&shown),
        "quota.granted queue.joined hold.made payment.opened webhook.received payment.succeeded \
         ledger.sell tickets.issued"
    );

    let intent = payment["intent"].as_str().unwrap();
    change_payment(test_region.http(), &test_region.cluster_file(), intent, "refund").await;
    first.until(&sold, &["refunded"]).await;
    let steps = step_names(&history(&test_region, &sold).await);
    assert!(steps.contains("ledger.refund") && steps.contains("reservation.refunded"), "{steps}");
    assert_healthy(&mut test_region).await;
}
