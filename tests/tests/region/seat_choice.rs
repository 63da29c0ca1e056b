//! The exchange of a hold's seats in a standalone region, by buyers and at the box office.

use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::raw_http::{ask, assert_refused, call};
use tests::seats::{
    SeatedHold, create_in_region, free_seats, hall, hall_with_rows, one_tier_definition,
    seated_definition,
};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::other_regions::check_ticket;

/// The rows have the numbers 0-1, 3-8 and 10-12.
const ROWS: [u32; 3] = [2, 6, 3];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn holds_exchange_their_seats_and_a_refusal_changes_nothing() {
    let mut east = TestRegion::start(TestRegionSpec::default()).await.unwrap();
    only_staff_choose_in_the_mode_box_office(&east).await;
    tokio::join!(
        a_pair_moves_ten_times_and_is_admitted_to_its_last_seats(&east),
        a_waiting_buyer_closes_a_quiet_tier(&east),
        a_party_that_no_unsold_run_fits_closes_nothing(&east),
        a_hidden_tier_is_shown_only_to_its_holders(&east),
    );

    let verdict = east.verify().await.unwrap();
    assert!(verdict.ok, "{:#?}", verdict.problems);
    assert_healthy(&mut east).await;
}

async fn create(east: &TestRegion, concert: &str, mode: Option<&str>) {
    let map = hall_with_rows(&ROWS);
    let mut definition = one_tier_definition(&map);
    definition["seat_choice"] = json!(mode);
    create_in_region(east, concert, &map, definition).await;
}

async fn hold(east: &TestRegion, concert: &str, quantity: u32) -> SeatedHold {
    let buyer = Buyer::new(east).await;
    let id = reservation(&buyer.ask_for(concert, "A", Uuid::new_v4(), quantity).await);
    SeatedHold::wait_for(buyer, id).await
}

async fn a_pair_moves_ten_times_and_is_admitted_to_its_last_seats(east: &TestRegion) {
    create(east, "demo", Some("always")).await;
    let pair = hold(east, "demo", 2).await;
    let before = pair.shown().await;
    assert_eq!(before["first_seat"], 0);
    for no_run in [1, 2, 12, 99, u32::MAX] {
        assert_refused(&pair.choose(no_run).await, 400, "invalid_request", "no run");
    }
    assert_refused(&pair.choose(4).await, 422, "single_seat", "seats 2 and 3 of six");
    let stranger = SeatedHold { buyer: Buyer::new(east).await, id: pair.id.clone() };
    assert_refused(&stranger.choose(5).await, 403, "forbidden", "another buyer");
    assert_eq!(pair.shown().await["seats"], before["seats"]);

    // The repetition at the end is no exchange.
    for seat in [5, 10, 11, 10, 0, 3, 7, 5, 10, 11, 11] {
        let answer = pair.choose(seat).await;
        assert_eq!(answer.json()["first_seat"], seat, "{}", answer.text());
    }
    assert_refused(&pair.choose(0).await, 429, "rate_limited", "the eleventh exchange");
    assert_eq!(pair.shown().await["hold_expires_at"], before["hold_expires_at"]);
    let counted = "SELECT held_in + released FROM quota JOIN concert USING (concert_id)
                   WHERE concert = 'demo'";
    assert_eq!(query_number(east, counted).await, 2, "an exchange is no further hold");

    let other = hold(east, "demo", 2).await;
    assert_refused(&other.choose(10).await, 409, "seat_taken", "one of two is held");
    other.buyer.payment(&other.id).await;
    assert_refused(&other.choose(3).await, 409, "conflict", "the payment is begun");
    wait_until("the free seats are shown", async || {
        free_seats(east.public(), "demo").await["tiers"]["A"]["free"] == "3-8,10"
    })
    .await;

    pair.buyer.confirm(east, &pair.buyer.payment(&pair.id).await).await;
    let sold = pair.buyer.until(&pair.id, &["sold"]).await;
    assert_refused(&pair.choose(3).await, 409, "conflict", "sold");
    let path = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    let ticket = pair.buyer.call("GET", &path, &Value::Null).await.json();
    let at_door = check_ticket(east, ticket["code"].as_str().unwrap(), None).await.json();
    let seat = json!({"section": "", "row": "3", "seat": "2"});
    assert_eq!((&ticket["seat"], &at_door["seat"]), (&seat, &seat));
}

async fn a_waiting_buyer_closes_a_quiet_tier(east: &TestRegion) {
    create(east, "quiet", Some("quiet")).await;
    let (four, waiting) = (hold(east, "quiet", 4).await, Buyer::new(east).await);
    let place = reservation(&waiting.ask_for("quiet", "A", Uuid::new_v4(), 4).await);
    let is_open = async || free_seats(east.public(), "quiet").await["tiers"]["A"]["open"] == true;
    wait_until("the tier closes", async || !is_open().await).await;
    assert_refused(&four.choose(5).await, 409, "conflict", "somebody waits");

    assert_eq!(waiting.cancel(&place).await.status, 200);
    wait_until("the tier opens", async || four.choose(5).await.status == 200).await;
}

async fn a_party_that_no_unsold_run_fits_closes_nothing(east: &TestRegion) {
    create(east, "party", Some("quiet")).await;
    let (four, pair) = (hold(east, "party", 4).await, hold(east, "party", 2).await);
    let party = Buyer::new(east).await;
    reservation(&party.ask_for("party", "A", Uuid::new_v4(), 4).await);
    let is_open = async || free_seats(east.public(), "party").await["tiers"]["A"]["open"] == true;
    wait_until("the tier closes", async || !is_open().await).await;

    four.buyer.confirm(east, &four.buyer.payment(&four.id).await).await;
    wait_until("the tier opens", async || pair.choose(10).await.status == 200).await;
}

async fn a_hidden_tier_is_shown_only_to_its_holders(east: &TestRegion) {
    let mut definition = seated_definition();
    definition["seat_choice"] = json!("always");
    definition["tiers"][1]["hidden"] = json!(true);
    definition["codes"] = json!([{"code": "CREW-77", "tiers": ["B"]}]);
    create_in_region(east, "hidden", &hall(), definition).await;
    let buyer = Buyer::new(east).await;
    let get = async |path: String| buyer.call("GET", &path, &Value::Null).await;

    let bits = get("/v1/concerts/hidden/seats?format=bits".to_owned()).await.json();
    let tiers = json!({"A": {"open": true, "free": "v98/"}, "W": {"open": true, "free": "AACA"}});
    assert_eq!((&bits["tiers"], &bits["complete"]), (&tiers, &json!(true)));
    assert_eq!(get(format!("/v1/seat-maps/{}", hall().id())).await.text(), hall().json());

    let join =
        json!({"request_id": Uuid::new_v4(), "quantity": 2, "tiers": ["B"], "code": "CREW-77"});
    let id = reservation(&buyer.call("POST", "/v1/concerts/hidden/reservations", &join).await);
    let pair = SeatedHold::wait_for(buyer.clone(), id).await;
    assert_refused(&pair.choose(0).await, 400, "invalid_request", "another tier");
    assert_eq!(pair.choose(38).await.status, 200);
    wait_until("the holder sees the hidden tier", async || {
        let own = get(format!("/v1/reservations/{}/seats", pair.id)).await.json();
        own["tiers"] == json!({"B": {"open": true, "free": "27-36,40-47"}})
    })
    .await;
}

/// Comes first, because a concert with a choice for buyers would publish the map.
async fn only_staff_choose_in_the_mode_box_office(east: &TestRegion) {
    tokio::join!(create(east, "staff", Some("box_office")), create(east, "plain", None));
    let map = format!("/v1/seat-maps/{}", hall_with_rows(&ROWS).id());
    for path in ["/v1/concerts/staff/seats", "/v1/concerts/plain/seats", map.as_str()] {
        assert_refused(&ask(east.public(), "GET", path, &[], b"").await, 404, "not_found", path);
    }
    let pair = hold(east, "staff", 2).await;
    assert_refused(&pair.choose(5).await, 409, "conflict", "only for staff");

    let again = format!("--request-id {}", Uuid::new_v4());
    for (arguments, expected) in [
        (format!("staff --row 2 --seat 2-3 {again}"), "row 2, seat 2 to 3"),
        (format!("staff --row 2 --seat 2-3 {again}"), "row 2, seat 2 to 3"),
        (format!("staff --row 2 --seat 5-6 {again}"), "was used for other tickets"),
        ("staff --row 2 --seat 3-4".to_owned(), "held or sold"),
        ("staff --row 2 --seat 4,6".to_owned(), "side by side"),
        ("staff --row 2 --seat 4 --quantity 2".to_owned(), "--seat names 1"),
        ("plain --row 2 --seat 4".to_owned(), "--seat-choice box-office"),
    ] {
        let file = east.folder().join(format!("{}.pdf", Uuid::new_v4()));
        let line = format!("ticket issue {arguments} --tier A --reason band --anytime --output");
        let output = try_ops(east, &Vec::from_iter(line.split(' ').chain(file.to_str()))).await;
        let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(said.contains(expected), "{arguments}: {said}");
    }

    let (node, token) = (east.nodes[0].admin, east.admin().unwrap().token);
    wait_until("the refused order has left no hold", async || {
        let shown = call(node, &token, "GET", "/v1/concerts/staff/seats", &Value::Null).await;
        shown.json()["tiers"]["A"]["free"] == "3,6-8,10-12"
    })
    .await;
}
