//! Operators of a standalone region store a seat map, define seated tiers and move seats.

use harness::{TestRegion, TestRegionSpec};
use region_api::SeatMap;
use region_api::seat_map::{SeatBlock, SeatPlan};
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::raw_http::{RawAnswer, assert_refused, call};
use tests::seats::{
    create_in_region, hall, hall_with_rows, one_tier_definition, seated_definition,
};

use super::fixtures::*;

async fn operate(test_region: &TestRegion, method: &str, path: &str, body: &Value) -> RawAnswer {
    let token = test_region.admin().unwrap().token;
    call(test_region.nodes[0].admin, &token, method, path, body).await
}

async fn move_seats(test_region: &TestRegion, seats: &str, to: Option<&str>) -> RawAnswer {
    let body = json!({"seats": seats, "to": to});
    operate(test_region, "POST", "/v1/concerts/demo/seat-moves", &body).await
}

/// The seats of each tier of `demo`, which must be those that its quota row owns.
async fn seats_by_tier(test_region: &TestRegion) -> Vec<String> {
    let select = "SELECT t.seats, owned_seats FROM tier t JOIN quota USING (concert_id, tier)
                  WHERE concert_id = 1 ORDER BY tier";
    let rows = test_region.sql().await.unwrap().query(select, &[]).await.unwrap();
    let read = |row: &tokio_postgres::Row| {
        let owned = row.get::<_, store::db::SeatColumn>(1).0.to_string();
        assert_eq!(row.get::<_, &str>(0), owned);
        owned
    };
    rows.iter().map(read).collect()
}

async fn a_map_is_returned_exactly_and_only_under_its_hash(test_region: &TestRegion) {
    let path = format!("/v1/seat-maps/{}", hall().id());
    assert_eq!(operate(test_region, "GET", &path, &Value::Null).await.text(), hall().json());

    let other = format!("/v1/seat-maps/{}", hall_with_rows(&[3]).id());
    let plan: Value = serde_json::from_str(hall().json()).unwrap();
    for (method, path, body, status, code) in [
        ("PUT", other.as_str(), &plan, 400, "invalid_request"),
        ("PUT", "/v1/seat-maps/hall", &plan, 400, "invalid_request"),
        ("PUT", path.as_str(), &json!({"blocks": 1}), 400, "invalid_request"),
        ("GET", other.as_str(), &Value::Null, 404, "not_found"),
    ] {
        assert_refused(&operate(test_region, method, path, body).await, status, code, path);
    }
}

async fn a_definition_must_fit_its_map_and_keep_its_seats(test_region: &TestRegion) {
    let with_stalls = |seats: &str, total: u32| {
        let mut body = seated_definition();
        (body["tiers"][0]["seats"], body["tiers"][0]["total"]) = (json!(seats), json!(total));
        body
    };
    for (concert, body, expected) in [
        ("new", one_tier_definition(&hall_with_rows(&[3])), "no such map is stored"),
        ("new", with_stalls("0-6", 7), "number 6: not in the map"),
        ("new", with_stalls("24", 1), "Stalls, row C, seat 2: sold with a wheelchair space"),
        ("demo", with_stalls("0-5", 6), "ops seats move"),
    ] {
        let error = test_region.create_concert(concert, body).await.unwrap_err().to_string();
        assert!(error.contains("400") && error.contains(expected), "{error}");
    }
    test_region.create_concert("demo", seated_definition()).await.unwrap();
    assert_eq!(query_number(test_region, "SELECT count(*) FROM ledger").await, 3);
}

async fn only_free_seats_move(test_region: &TestRegion) {
    Buyer::new(test_region).await.hold(2).await;
    let refused = move_seats(test_region, "1-3", Some("B")).await;
    assert_refused(&refused, 409, "conflict", "a held seat");
    assert!(refused.text().contains("Stalls, row A, seat 2: held or sold"), "{}", refused.text());
    assert_refused(&move_seats(test_region, "2", Some("X")).await, 400, "invalid_request", "X");
    assert_eq!(seats_by_tier(test_region).await, ["0-5,7-12,14-21", "27-36,38-47", "23"]);

    // The second move is a repetition. The space takes its companion seats along.
    let moves = [("2-5", Some("B")), ("2-5", Some("B")), ("38-47", None), ("23,27", Some("A"))];
    for (seats, to) in moves {
        let answer = move_seats(test_region, seats, to).await;
        assert_eq!(answer.json()["concert"], "demo", "{}", answer.text());
    }
    assert_eq!(seats_by_tier(test_region).await, ["0-1,7-12,14-21,23-25,27", "2-5,28-36", ""]);
    let recorded = "SELECT count(*) FROM operator_action WHERE action = 'move seats'";
    assert_eq!(query_number(test_region, recorded).await, 3);
    run_ops(test_region, &["verify"]).await;
}

/// Map, definition and move are all larger than other bodies may be.
async fn a_hall_of_many_small_blocks_fits_the_limits_of_bodies(test_region: &TestRegion) {
    let names = || vec!["1".to_owned(), "2".to_owned()];
    let block = |row: u32| SeatBlock::new(String::new(), row.to_string(), names(), &[]);
    let plan = json!(SeatPlan::new((0..14_000).map(block).collect()));
    let map = SeatMap::from_json(plan.to_string().as_bytes()).unwrap();
    assert!(map.seats().to_string().len() > 128 * 1024);
    create_in_region(test_region, "large", &map, one_tier_definition(&map)).await;

    let body = json!({"seats": map.seats(), "to": null});
    let answer = operate(test_region, "POST", "/v1/concerts/large/seat-moves", &body).await;
    assert_eq!(answer.status, 200, "{}", answer.text());
    assert_eq!(query_number(test_region, "SELECT max(returned) FROM quota").await, 28_000);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn operators_store_a_map_define_seated_tiers_and_move_free_seats() {
    let mut test_region = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    create_in_region(&test_region, "demo", &hall(), seated_definition()).await;
    a_map_is_returned_exactly_and_only_under_its_hash(&test_region).await;
    a_definition_must_fit_its_map_and_keep_its_seats(&test_region).await;
    only_free_seats_move(&test_region).await;
    a_hall_of_many_small_blocks_fits_the_limits_of_bodies(&test_region).await;
    assert_healthy(&mut test_region).await;
}
