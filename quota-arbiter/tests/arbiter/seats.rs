//! Seat maps and seated concerts at real arbiters: sizes, and who may call.

use region_api::{SeatMapId, SeatSet, limits::SEAT_MAP_MAX_BYTES};
use reqwest::Method;
use serde_json::{Value, json};

use super::arbiter_cluster::{ArbiterCluster, RegionClient};

/// 100 rows of 999 seats, filled up to the largest size with characters that the log escapes.
fn largest_map() -> Vec<u8> {
    let rows = (0..100).map(|row: u32| json!({"row": row.to_string(), "seats": [1, 1, 999]}));
    let mut json = json!({"version": 1, "blocks": Vec::from_iter(rows)}).to_string().into_bytes();
    json.resize(SEAT_MAP_MAX_BYTES, b'\n');
    json
}

/// Its seats are too scattered for the body of a definition without seats.
fn definition(concert: &str, map: SeatMapId) -> Value {
    let pairs = (0..100u32).flat_map(|row| (0..999).map(move |seat| (row, seat)));
    let seats: SeatSet =
        pairs.filter(|(_, seat)| seat % 3 < 2).map(|(row, seat)| row * 1_000 + seat).collect();
    json!({"concert": concert, "title": "T", "sale_opens_at": "2999-01-01T00:00:00Z",
        "seat_map": map, "tiers": [{"tier": "A", "price": {"amount": 0, "currency": "EUR"},
            "total": seats.count(), "seats": seats}]})
}

/// The status and the text of the answer.
async fn send(cluster: &ArbiterCluster, method: Method, path: &str, body: &Value) -> String {
    let (status, answer) = cluster.send_to_leader(method, path, Some(body)).await;
    format!("{status} {answer}")
}

/// Repeats a `PUT` until its answer has this text. A node of east reports meanwhile.
async fn put_until(cluster: &ArbiterCluster, path: &str, body: &[u8], text: &str) {
    let east = RegionClient::new(cluster, "east");
    let vitals = json!({"vitals": {"node": "east-1", "definition_format": 14}});
    tests::wait_until(text, async || {
        let url = cluster.arbiters[&cluster.wait_for_leader().await].url(path);
        let put = cluster.operator.put(url).body(body.to_vec()).send();
        let (_, answer) = tokio::join!(east.post(cluster, "vitals", &vitals), put);
        let Ok(answer) = answer else { return false };
        answer.text().await.is_ok_and(|answer| answer.contains(text))
    })
    .await;
}

async fn every_arbiter_gives_a_region_the_exact_map(
    cluster: &ArbiterCluster,
    path: &str,
    map: &[u8],
) {
    let east = RegionClient::new(cluster, "east");
    for arbiter in cluster.arbiters.values() {
        tests::wait_until("the arbiter has the map", async || {
            let Ok(answer) = east.client.get(arbiter.url(path)).send().await else { return false };
            answer.status() == 200 && answer.bytes().await.is_ok_and(|json| json == map)
        })
        .await;
    }
    let put = east.client.put(cluster.arbiters[&1].url(path)).send().await.unwrap();
    assert_eq!(put.status(), 403);
}

async fn wrong_requests_are_refused(cluster: &ArbiterCluster, map_path: &str) {
    let small_map = json!({"version": 1, "blocks": [{"row": "A", "seats": [1, 1, 2]}]});
    let (moves, total) = ("/v1/concerts/demo/seat-moves", "/v1/quota/demo/A/total");
    let unknown = format!("/v1/seat-maps/{}", SeatMapId::of(b"unknown"));
    for (method, path, body, expected) in [
        (Method::PUT, map_path, small_map.clone(), "the SHA-256 of this map is"),
        (Method::PUT, map_path, json!([]), "is not the JSON of a seat map"),
        (Method::PUT, "/v1/seat-maps/hall", small_map, "64 hexadecimal digits"),
        (Method::GET, &unknown, Value::Null, "there is no seat map"),
        (Method::PUT, "/v1/concerts/long", json!({"title": "T".repeat(300_000)}), "at most 262144"),
        (Method::POST, moves, json!({"seats": "", "to": "A"}), "must not be empty"),
        (Method::POST, moves, json!({"seats": "999", "to": "A"}), "not in the map"),
        (Method::PUT, total, json!({"from": 1, "to": 2}), "ops seats move"),
    ] {
        let answer = send(cluster, method, path, &body).await;
        assert!(answer.starts_with('4') && answer.contains(expected), "{path}: {answer}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_largest_map_reaches_all_arbiters_and_a_concert_uses_it() {
    let cluster = ArbiterCluster::start_steady("").await;
    RegionClient::new(&cluster, "east").register(&cluster).await;
    let map = largest_map();
    let (id, path) = (SeatMapId::of(&map), format!("/v1/seat-maps/{}", SeatMapId::of(&map)));
    put_until(&cluster, &path, &map, r#""seats":99900,"rows":100"#).await;
    every_arbiter_gives_a_region_the_exact_map(&cluster, &path, &map).await;

    let (demo, body) = ("/v1/concerts/demo", definition("demo", id).to_string().into_bytes());
    assert!(body.len() > arbiter_api::limits::OPERATOR_BODY_MAX_BYTES);
    put_until(&cluster, demo, &body, r#""changed":"#).await;
    wrong_requests_are_refused(&cluster, &path).await;

    let moved = json!({"seats": "2", "to": "A"});
    let answer = send(&cluster, Method::POST, "/v1/concerts/demo/seat-moves", &moved).await;
    assert!(answer.starts_with("200"), "{answer}");
    let tier = &cluster.get("/v1/quota/demo").await["tiers"][0];
    assert_eq!(tier["total"], 66_601);
    assert!(tier["seats"]["unallocated"].as_str().unwrap().starts_with("0-4,6-7,"));
    let actions = cluster.get("/v1/operator-actions").await.to_string();
    assert!(actions.contains("row 0, seat 3: moved to A") && actions.contains(&id.to_string()));

    // The entries of the map and the concert fill a page of the log.
    assert!(cluster.get("/v1/log").await["next_after"].is_u64());
}
