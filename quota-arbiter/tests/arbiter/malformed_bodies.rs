//! Almost valid request bodies: each field replaced by invalid values, each body truncated at every
//! byte, and random damage. Each must be refused without an effect and without a panic.

use std::collections::BTreeSet;

use proptest::{
    prelude::*,
    strategy::ValueTree as _,
    test_runner::{Config, TestRng, TestRunner},
};
use serde_json::{Value, json};

use super::arbiter_cluster::{ArbiterCluster, IDENTITY, RegionClient};

/// A request, and whether a region or an operator sends it.
struct ExampleRequest {
    region: bool,
    method: reqwest::Method,
    path: &'static str,
    body: Value,
}

fn example(region: bool, method: &str, path: &'static str, body: Value) -> ExampleRequest {
    ExampleRequest { region, method: method.parse().unwrap(), path, body }
}

/// Valid examples of all bodies except raft messages.
fn valid_requests(east: &RegionClient) -> Vec<ExampleRequest> {
    let id = || uuid::Uuid::new_v4().to_string();
    let mut sync = east.sync_body(json!([RegionClient::row("demo/A", 0, 0)]));
    sync["concerts_version"] = json!(0);
    let row =
        json!({"granted": 0, "returned": 0, "held_in": 0, "released": 0, "sold": 0, "refunded": 0});
    // Of an old epoch, so that even the valid request has no effect.
    let register = json!({"version": 1, "register": {"region": "east", "identity": IDENTITY,
        "incarnation": 0,
        "epoch_as_read": 77, "database": {"epoch": 77, "rows": {"demo/A": row}}}});
    // In another currency than before, so that a valid title does not make it valid.
    let tier = json!({"tier": "A", "title": "Front", "price": {"amount": 100, "currency": "USD"},
        "total": 500});
    let concert = json!({"title": "A night", "venue": "Here",
        "sale_opens_at": "2030-01-01T00:00:00Z", "hold_ms": 60000,
        "max_per_order": 4, "max_per_person": 4, "tiers": [tier], "weights": {"east": 2}});
    let sales = json!([{"pool": "demo/A", "sold": 0, "refunded": 0}]);
    vec![
        example(true, "POST", "/v1/regions/east/sync", sync),
        example(true, "POST", "/v1/regions/east/register", register),
        example(false, "PUT", "/v1/concerts/demo", concert),
        example(
            false,
            "POST",
            "/v1/quota/demo/A/move",
            json!({"from": "pool", "to": "east", "tickets": 7, "request_id": id()}),
        ),
        example(false, "PUT", "/v1/quota/demo/A/total", json!({"from": 100, "to": 130})),
        example(
            false,
            "POST",
            "/v1/regions/east/write-off",
            json!({"fenced": "destroyed", "sales": sales, "request_id": id()}),
        ),
        example(
            false,
            "POST",
            "/v1/cluster/members",
            json!({"id": 9, "address": "https://127.0.0.1:1", "people": "https://127.0.0.1:2"}),
        ),
        example(false, "POST", "/v1/cluster/transfer", json!({"to": 9})),
    ]
}

/// Invalid values for any field.
fn invalid_values() -> Vec<Value> {
    let deep = (0..200).fold(json!(1), |inner, _| json!([inner]));
    vec![
        json!(-1),
        json!(1.5),
        json!(u64::MAX),
        json!(1_u64 << 53),
        json!(1e300),
        json!("\u{0}"),
        json!("x".repeat(20_000)),
        json!({"a": 1}),
        json!([[]]),
        json!("west/../east"),
        deep,
    ]
}

/// JSON pointers to all values of a body, including arrays and objects.
fn json_pointers(value: &Value, at: &str, found: &mut Vec<String>) {
    let step = |name: &str| format!("{at}/{}", name.replace('~', "~0").replace('/', "~1"));
    match value {
        Value::Object(fields) => fields.iter().for_each(|(name, inner)| {
            found.push(step(name));
            json_pointers(inner, &step(name), found);
        }),
        Value::Array(items) => items.iter().enumerate().for_each(|(number, inner)| {
            found.push(step(&number.to_string()));
            json_pointers(inner, &step(&number.to_string()), found);
        }),
        _ => {}
    }
}

/// The state that tickets depend on.
async fn ticket_state(cluster: &ArbiterCluster) -> Value {
    let quota = cluster.get("/v1/quota/demo").await;
    let regions = cluster.get("/v1/regions").await["regions"].clone();
    let kept = |row: &Value| {
        json!([row["region"], row["state"], row["epoch"], row["identity"], row["unsold"]])
    };
    let regions: Vec<Value> = regions.as_array().unwrap().iter().map(kept).collect();
    let concerts = cluster.get("/v1/concerts").await["concerts"].clone();
    let cluster = cluster.get("/v1/cluster").await;
    let tiers = quota["tiers"].as_array().unwrap().iter();
    let pools: Vec<Value> = tiers
        .map(|tier| {
            let east = &tier["regions"]["east"];
            json!([
                tier["total"],
                tier["pool"],
                tier["frozen"],
                tier["forgotten"],
                east["granted"],
                east["returned"]
            ])
        })
        .collect();
    let members = cluster["members"].as_array().unwrap().iter();
    let members: Vec<Value> =
        members.map(|member| json!([member["id"], member["address"], member["role"]])).collect();
    json!({"pools": pools, "regions": regions, "concerts": concerts, "members": members})
}

struct Senders<'a> {
    cluster: &'a ArbiterCluster,
    east: &'a RegionClient,
}

impl Senders<'_> {
    async fn status(&self, example: &ExampleRequest, body: Vec<u8>) -> u16 {
        let client = if example.region { &self.east.client } else { &self.cluster.operator };
        let request =
            client.request(example.method.clone(), self.cluster.arbiters[&1].url(example.path));
        request.body(body).send().await.unwrap().status().as_u16()
    }

    /// A region's request may also succeed without an effect.
    async fn is_refused(&self, example: &ExampleRequest, body: Vec<u8>, what: &str) {
        let status = self.status(example, body).await;
        let harmless = example.region && status == 200;
        assert!(
            (400..500).contains(&status) || harmless,
            "{} {}: {status} for {what}",
            example.method,
            example.path
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_almost_valid_body_is_refused_without_effect() {
    let cluster = ArbiterCluster::start(1, "").await;
    cluster.put_concert("demo", 100).await;
    let mut east = RegionClient::new(&cluster, "east");
    east.register(&cluster).await;
    // Otherwise the policy would grant tickets meanwhile.
    assert_eq!(
        cluster.send_to_leader(reqwest::Method::POST, "/v1/quota/demo/freeze", None).await.0,
        200
    );
    let senders = Senders { cluster: &cluster, east: &east };
    let before = ticket_state(&cluster).await;
    let mut runner =
        TestRunner::new_with_rng(Config::default(), TestRng::deterministic_rng(Default::default()));
    for example in valid_requests(&east) {
        let mut all = Vec::new();
        json_pointers(&example.body, "", &mut all);
        assert!(!all.is_empty());
        for place in &all {
            for value in invalid_values() {
                let mut body = example.body.clone();
                *body.pointer_mut(place).unwrap() = value.clone();
                let text = value.to_string().chars().take(40).collect::<String>();
                senders
                    .is_refused(
                        &example,
                        body.to_string().into_bytes(),
                        &format!("{place} = {text}"),
                    )
                    .await;
            }
        }
        let mut body = example.body.clone();
        body["of_a_later_version"] = json!(1);
        let status = senders.status(&example, body.to_string().into_bytes()).await;
        assert_eq!(status, 400, "{}: an unknown field", example.path);
        let text = example.body.to_string().into_bytes();
        for cut in 0..text.len() {
            let status = senders.status(&example, text[..cut].to_vec()).await;
            // An empty body of a transfer is valid: the leader chooses its successor.
            assert!(
                status == 400 || (cut == 0 && example.path.ends_with("transfer")),
                "{}: {status} at {cut}",
                example.path
            );
        }
        let damage = prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 1..6);
        for _ in 0..150 {
            let mut body = text.clone();
            let places = damage.new_tree(&mut runner).unwrap().current();
            let touched: BTreeSet<usize> =
                places.iter().map(|(place, _)| place.index(text.len())).collect();
            for (place, byte) in &places {
                // Other digits could form another valid body.
                let harmless = byte.is_ascii_alphanumeric()
                    || byte.is_ascii_whitespace()
                    || b".-_".contains(byte);
                body[place.index(text.len())] = if harmless { 0x80 | byte } else { *byte };
            }
            if body != text {
                senders.is_refused(&example, body, &format!("damage at {touched:?}")).await;
            }
        }
    }
    assert_eq!(ticket_state(&cluster).await, before);
    let log = cluster.arbiters[&1].log();
    assert!(!log.contains("panicked") && !log.contains("http.internal_error"), "{log}");
}
