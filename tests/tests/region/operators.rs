//! Tests of the operators' interface: the status, the ledger, the metrics, and refunds of orders.

use region_api::wire::{LedgerPage, NodeStatus};
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::raw_http::{assert_refused, call};
use tests::wait_until;

use super::fixtures::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn operators_can_read_the_status_the_ledger_and_the_metrics() {
    let mut test_region = region(100).await;
    let (node, token) = (test_region.nodes[0].admin, test_region.admin().unwrap().token);
    let get = async |path: &str| call(node, &token, "GET", path, &Value::Null).await;
    let status: NodeStatus = serde_json::from_slice(&get("/v1/status").await.body).unwrap();
    assert_eq!((status.concerts.len(), status.concerts[0].pools[0].columns.granted), (1, 100));
    let page = get("/v1/ledger?concert=demo").await;
    let page: LedgerPage = serde_json::from_slice(&page.body).unwrap();
    assert_eq!(page.state.quota.len(), 2, "one row per tier");
    for (query, status, code) in [
        ("", 400, "invalid_request"),
        ("?concert=demo&x=1", 400, "invalid_request"),
        ("?concert=demo&after=x", 400, "invalid_request"),
        ("?concert=demo&snapshot=true&after=ticket:", 400, "invalid_request"),
        ("?concert=demo&kinds=afaddab", 400, "invalid_request"),
        ("?concert=none&snapshot=true", 404, "not_found"),
        ("?concert=none", 404, "not_found"),
    ] {
        assert_refused(&get(&format!("/v1/ledger{query}")).await, status, code, query);
    }
    assert_eq!(get("/v1/concerts?_=1").await.json()["concerts"][0]["concert"], "demo");
    let metrics = get("/metrics").await.text();
    for line in [
        "# HELP boxoffice_http_requests_total ",
        "\nboxoffice_http_requests_in_progress ",
        "\nboxoffice_http_forwarded_total 0\n",
        "\nboxoffice_http_refused_total{",
        "boxoffice_queue_estimated_wait_seconds{concert=\"demo\"} 0\n",
        "boxoffice_tickets_held_total{concert=\"demo\"} 0\n",
    ] {
        assert!(metrics.contains(line), "{line}: {metrics}");
    }
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_operator_refunds_an_order_once() {
    let mut test_region = region(2).await;
    let buyer = Buyer::new(&test_region).await;
    let sold = buyer.buy(&test_region, 2).await;
    let entry = "SELECT entry FROM reservation WHERE state = 'sold'";
    let body = json!({ "entry": query_number(&test_region, entry).await, "reason": "too many" });
    let (node, token) = (test_region.nodes[0].admin, test_region.admin().unwrap().token);
    let path = "/v1/concerts/demo/refund-order";
    for expected in [
        json!({ "refunded": true, "tickets": 2, "amount": sold["amount"] }),
        json!({ "refunded": false, "tickets": 0, "amount": null }),
    ] {
        let answer = call(node, &token, "POST", path, &body).await;
        assert_eq!(answer.json(), expected, "{}", answer.text());
    }
    let id = sold["reservation"].as_str().unwrap();
    buyer.until(id, &["refunded"]).await;
    wait_until("the provider has returned the money", async || {
        let done = "SELECT count(*) FROM refund WHERE done_at IS NOT NULL AND reason = 'operator'";
        query_number(&test_region, done).await == 1
    })
    .await;
    let available =
        "SELECT granted - returned - held_in + released + refunded FROM quota WHERE tier = 0";
    assert_eq!(query_number(&test_region, available).await, 2, "the tickets are for sale again");
    assert_healthy(&mut test_region).await;
}
