//! Doors: tokens for one concert, and guests without a code.

use harness::TestRegion;
use region_api::Timestamp;
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::raw_http::{RawAnswer, assert_refused, call};
use tests::wait_until;
use uuid::Uuid;

use super::copied_tickets::{assert_used, codes};
use super::doors::{ask, undo};
use super::fixtures::*;

async fn as_operator(east: &TestRegion, path: &str, body: Value) -> RawAnswer {
    call(east.nodes[0].admin, &east.admin().unwrap().token, "POST", path, &body).await
}

async fn sign_in(east: &TestRegion, concert: &str) -> String {
    run_ops(east, &["door", "sign-in", concert]).await["token"].as_str().unwrap().to_owned()
}

async fn count(east: &TestRegion, token: &str, concert: &str) -> RawAnswer {
    let path = format!("/v1/tickets/count?concert={concert}");
    call(east.public(), token, "GET", &path, &Value::Null).await
}

async fn search(east: &TestRegion, text: &str) -> Value {
    ask(east, "search", json!({ "concert": "demo", "search": text })).await
}

async fn admit(east: &TestRegion, ticket: &Value) -> Value {
    ask(east, "admit", json!({ "concert": "demo", "ticket": ticket })).await
}

async fn issue(east: &TestRegion, concert: &str, quantity: u16) -> Value {
    let request = json!({ "request_id": Uuid::new_v4(), "tier": "B", "quantity": quantity,
        "paid_by": "guest", "reason": "choir", "name": "Zoë Weiß", "anytime": true });
    let path = format!("/v1/concerts/{concert}/issue?format=json");
    let issued = as_operator(east, &path, request).await;
    assert_eq!(issued.status, 200, "{}", issued.text());
    issued.json()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn staff_find_admit_and_count_the_guests_of_their_concert() {
    let settings = json!({ "door_search": true, "transferable": true });
    let east = region_with_spec(Default::default(), 9, settings).await;
    east.create_concert("other", definition(9, json!({}))).await.unwrap();
    let buyer = Buyer::new(&east).await;
    let sold = buyer.buy(&east, 2).await;
    let code = codes(&buyer, &sold).await.remove(0);

    a_token_works_for_one_concert_until_it_is_revoked_or_that_is_over(&east, &code).await;
    a_search_reaches_all_tickets_of_a_large_order(&east).await;

    buyer.give(sold["tickets"][1].as_str().unwrap(), &Buyer::new(&east).await).await;
    assert_eq!(admit(&east, &sold["tickets"][1]).await["transferred"], true);
    assert_eq!(admit(&east, &json!(Uuid::nil())).await["reason"], "unknown");
    assert_used(&admit(&east, &sold["tickets"][0]).await, true);
    assert_used(&ask(&east, "check", json!({ "code": code })).await, false);

    let token = sign_in(&east, "demo").await;
    let expected = json!({ "inside": 2, "tickets": 23, "missing_regions": [] });
    assert_eq!(count(&east, &token, "demo").await.json(), expected);
    undo(&east, &code, "exit").await;
    assert_eq!(count(&east, &token, "demo").await.json()["inside"], 1);
}

async fn a_token_works_for_one_concert_until_it_is_revoked_or_that_is_over(
    east: &TestRegion,
    code: &str,
) {
    let (demo, other) = (sign_in(east, "demo").await, sign_in(east, "other").await);
    let post = async |route: &str, body: Value| {
        call(east.public(), &other, "POST", &format!("/v1/tickets/{route}"), &body).await
    };
    assert_eq!(post("check", json!({ "code": code })).await.json()["reason"], "other_concert");
    assert_refused(&count(east, &other, "demo").await, 403, "forbidden", "another concert");
    let ticket = issue(east, "other", 1).await["tickets"][0].clone();
    assert_eq!(admit(east, &ticket).await["reason"], "other_concert");
    // The token's own concert has no search.
    for concert in ["demo", "other"] {
        let found = post("search", json!({ "concert": concert, "search": "zoe" })).await;
        let admitted = post("admit", json!({ "concert": concert, "ticket": ticket })).await;
        assert_eq!((found.status, admitted.status), (403, 403), "{concert}");
    }
    assert_eq!(call(east.public(), &demo, "GET", "/v1/me", &Value::Null).await.status, 401);

    run_ops(east, &["door", "sign-out", "demo"]).await;
    assert_eq!(count(east, &demo, "demo").await.status, 401);
    assert_eq!(count(east, &other, "other").await.status, 200);

    let past = json!({ "starts_at": Timestamp::from_ms(now_ms() - 25 * 3_600_000) });
    east.create_concert("other", definition(9, past)).await.unwrap();
    wait_until("the token ends", async || count(east, &other, "other").await.status == 401).await;
    let late = as_operator(east, "/v1/concerts/other/door-tokens", json!({})).await;
    assert_refused(&late, 409, "conflict", "the concert is over");
}

async fn a_search_reaches_all_tickets_of_a_large_order(east: &TestRegion) {
    let issued = issue(east, "demo", 21).await;
    wait_until("the name is found", async || search(east, "zoe").await["more"] == true).await;
    let order = issued["order"].as_str().unwrap();
    let mistyped = format!("{}A", &order[..order.len() - 1]);
    for (text, tickets) in
        [("WEISS, z", 20), (order, 20), (mistyped.as_str(), 0), ("zoe lee", 0), ("eiss", 0)]
    {
        assert_eq!(
            search(east, text).await["tickets"].as_array().unwrap().len(),
            tickets,
            "{text}"
        );
    }

    assert_used(&admit(east, &issued["tickets"][0]).await, true);
    let last = json!({ "ticket": issued["tickets"][20], "region": "east", "name": "Zoë Weiß",
        "order": order, "number": 21, "title": "Back", "status": "valid", "transferred": false });
    assert_eq!(search(east, "zoe").await["tickets"][19], last);
}
