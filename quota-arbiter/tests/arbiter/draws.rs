//! Real arbiters keep a draw from changing, and skip a region only if all nodes can read that.

use reqwest::Method;
use serde_json::{Value, json};

use super::arbiter_cluster::{ArbiterCluster, RegionClient};

fn definition(total: u64) -> Value {
    json!({"concert": "demo", "title": "T", "sale_opens_at": "2999-01-01T00:00:00Z",
        "draw": {"entry_opens_at": "2020-01-01T00:00:00Z"},
        "tiers": [{"tier": "A", "price": {"amount": 0, "currency": "EUR"}, "total": total}]})
}

/// The status and the text of the answer.
async fn send(cluster: &ArbiterCluster, method: Method, path: &str, body: &Value) -> String {
    let (status, answer) = cluster.send_to_leader(method, path, Some(body)).await;
    format!("{status} {answer}")
}

/// Repeats a request until its answer has this text, while a node reports a format.
async fn expect(cluster: &ArbiterCluster, format: u32, request: (Method, &str, Value), text: &str) {
    let (east, (method, path, body)) = (RegionClient::new(cluster, "east"), request);
    let vitals = json!({"vitals": {"node": "east-1", "definition_format": format}});
    tests::wait_until(text, async || {
        assert_eq!(east.post(cluster, "vitals", &vitals).await.0, 200);
        send(cluster, method.clone(), path, &body).await.contains(text)
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_draw_is_frozen_while_it_runs_and_only_a_skip_needs_upgraded_nodes() {
    let cluster = ArbiterCluster::start_steady("").await;
    RegionClient::new(&cluster, "east").register(&cluster).await;
    let put = |total| (Method::PUT, "/v1/concerts/demo", definition(total));
    let import = |total| (Method::POST, "/v1/concerts", json!({"concerts": [definition(total)]}));

    expect(&cluster, 14, put(10), "created").await;
    let skip = || (Method::POST, "/v1/draws/demo/regions/east/skip", json!({}));
    let older = "node east-1 of east knows no draws that go on without a region";
    expect(&cluster, 14, skip(), older).await;
    expect(&cluster, 15, skip(), "east can still take entries").await;

    let mut without_draw = definition(10);
    without_draw["draw"] = Value::Null;
    let change = json!({"from": definition(10), "to": definition(20)});
    let frozen = "cannot change from the opening of the entry";
    for ((method, path, body), expected) in [
        (put(10), "nothing to change"),
        (put(20), frozen),
        (import(20), frozen),
        ((Method::POST, "/v1/concerts/demo/change", change), frozen),
        ((Method::PUT, "/v1/quota/demo/A/total", json!({"from": 10, "to": 20})), frozen),
        ((Method::PUT, "/v1/concerts/demo", without_draw), "once its entry has opened"),
    ] {
        let answer = send(&cluster, method, path, &body).await;
        assert!(answer.contains(expected), "{path}: {answer}");
    }
    assert_eq!(cluster.get("/v1/concerts/demo").await["definition"]["tiers"][0]["total"], 10);
    assert_eq!(cluster.get("/v1/overview").await["draws"][0]["state"], "open");
}
