//! Tests with two regions: every region answers for every ticket, joins go on while a region is
//! away or drains, and limits apply to both together.

use futures::future::join_all;
use harness::cluster::read_secret;
use harness::cluster::secrets::read_ticket_keys;
use harness::{TestRegion, TestRegionSpec};
use region_api::verify_json;
use region_api::wire::DoorTicketList;
use serde_json::{Value, json};
use std::collections::HashSet;
use std::time::{Duration, Instant};
use tests::buyer::{Buyer, reservation};
use tests::raw_http::{self, RawAnswer, assert_refused, call};
use tests::watch_until;
use uuid::Uuid;

use super::fixtures::*;
use super::forwarding::{east_and_west_with, forward_join};
use super::identity::{ProviderKey, provider};

const JOIN: &str = "/v1/concerts/demo/reservations";

/// Checks a ticket at a door of this region.
pub(super) async fn check_ticket(at: &TestRegion, code: &str, identity: Option<&str>) -> RawAnswer {
    let mut body = json!({ "code": code });
    if let Some(identity) = identity {
        body["identity"] = json!(identity);
    }
    let door = read_secret(&at.own_secrets().door_token).unwrap();
    call(at.public(), &door, "POST", "/v1/tickets/check", &body).await
}

/// The list for doors without a connection.
pub(super) async fn door_list(at: &TestRegion) -> DoorTicketList {
    let door = read_secret(&at.own_secrets().door_token).unwrap();
    let path = "/v1/tickets/void?concert=demo";
    let answer = call(at.public(), &door, "GET", path, &Value::Null).await;
    assert_eq!(answer.status, 200, "{}", answer.text());
    assert_eq!(answer.header("content-type"), Some("application/jose"));
    let keys = read_ticket_keys(&at.secrets().ticket_public_keys).unwrap();
    verify_json(&answer.text(), &keys[at.ring().unwrap().region().unwrap()]).unwrap()
}

/// A generated client asks for the list as plain text.
async fn assert_list_as_text(at: &TestRegion) {
    let door = raw_http::bearer(&read_secret(&at.own_secrets().door_token).unwrap());
    let headers = [("authorization", door.as_str()), ("accept", "text/plain")];
    let path = "/v1/tickets/void?concert=demo";
    let answer = raw_http::ask(at.public(), "GET", path, &headers, b"").await;
    assert_eq!(answer.header("content-type"), Some("text/plain"));
    assert_eq!(answer.text().split('.').count(), 3, "no signed list: {}", answer.text());
}

/// Joins with the form of the concert's page. Returns the reservation id.
async fn join_on_page(buyer: &Buyer) -> String {
    let token = raw_http::bearer(&buyer.token);
    let headers = [("authorization", token.as_str()), ("accept", "text/html")];
    let form = b"first=A&quantity=1";
    let joined = raw_http::ask(buyer.address, "POST", "/concerts/demo/join", &headers, form).await;
    assert_eq!(joined.status, 303, "{}", joined.text());
    joined.header("location").unwrap().strip_prefix("/r/").unwrap().to_owned()
}

async fn overview(buyer: &Buyer) -> Value {
    let answer = buyer.call("GET", "/v1/me", &Value::Null).await;
    assert_eq!(answer.status, 200, "{}", answer.text());
    answer.json()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_region_answers_for_every_ticket() {
    let (mut east, west) = east_and_west_with("", json!({ "max_per_identity": 4 })).await;
    let at_east = Buyer::new(&east).await;
    let buyer = Buyer { address: west.public(), ..at_east.clone() };
    let request = json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"],
                          "identity": "document-of-ann" });
    let id = reservation(&at_east.call("POST", JOIN, &request).await);
    at_east.until(&id, &["held"]).await;
    at_east.confirm(&east, &at_east.payment(&id).await).await;
    let sold = at_east.until(&id, &["sold"]).await;
    let path = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    let ticket = buyer.call("GET", &path, &Value::Null).await.json();
    let code = ticket["code"].as_str().unwrap();

    let other_person = check_ticket(&west, code, Some("document-of-bea")).await.json();
    assert_eq!(
        (&other_person["holder"], &other_person["first_use"]),
        (&json!(false), &json!(false)),
        "{other_person}"
    );
    let admitted = check_ticket(&west, code, Some("document-of-ann")).await;
    assert_eq!(admitted.header("x-boxoffice-home"), Some("east"), "{}", admitted.text());
    for answer in ["valid", "first_use", "holder"] {
        assert_eq!(admitted.json()[answer], true, "{answer}: {}", admitted.text());
    }
    let again = check_ticket(&east, code, None).await.json();
    assert_eq!((&again["valid"], &again["first_use"]), (&json!(true), &json!(false)), "{again}");
    let list = door_list(&west).await;
    assert_eq!((json!(list.used), list.unreachable), (json!([ticket["ticket"]]), vec![]));
    assert_list_as_text(&west).await;
    let stranger = Buyer::new(&west).await.call("GET", &path, &Value::Null).await;
    assert_refused(&stranger, 403, "forbidden", "a ticket of somebody else");
    let missing = format!("/v1/tickets/{}", Uuid::new_v4());
    let missing = buyer.call("GET", &missing, &Value::Null).await;
    assert_refused(&missing, 404, "not_found", "no region has this ticket");

    let mine = overview(&buyer).await;
    assert_eq!(mine["reservations"][0]["reservation"], json!(id), "{mine}");
    assert_eq!(mine["tickets"][0]["ticket"], ticket["ticket"], "{mine}");
    assert_eq!(mine["unreachable"], json!([]));
    east.nodes[0].kill();
    let unknown = check_ticket(&west, code, None).await;
    assert_refused(&unknown, 503, "unavailable", "east may only be restarting");
    let list = door_list(&west).await;
    assert_eq!((list.used, list.unreachable), (vec![], vec![east.region()]));
    let unknown = buyer.call("GET", &path, &Value::Null).await;
    assert_refused(&unknown, 503, "unavailable", "the ticket may be in the other region");
    assert_eq!(overview(&buyer).await["unreachable"], json!(["east"]));
}

/// A new guest whose token has the same signature as that of another guest.
async fn guest_with_shared_signature(region: &TestRegion) -> Buyer {
    // The rest of the token has the path in the hash tree, which differs for each guest.
    let signature = |guest: &Buyer| guest.token.rsplit_once('.').unwrap().1[..80].to_owned();
    let (mut seen, mut found) = (HashSet::new(), None);
    watch_until("two new guests share a signature", async || {
        let crowd = join_all((0..16).map(|_| Buyer::new(region))).await;
        found = crowd.into_iter().find(|guest| !seen.insert(signature(guest)));
        found.is_some()
    })
    .await;
    found.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_of_a_lost_region_joins_in_another_one_with_the_same_session() {
    let (mut east, west) = east_and_west_with("", json!({})).await;
    let at_east = guest_with_shared_signature(&east).await;
    let there = at_east.join(1).await;
    let buyer = Buyer { address: west.public(), ..at_east };
    let (begun, request) = (Instant::now(), Uuid::new_v4());
    east.nodes[0].kill();
    let joined = loop {
        let answer = buyer.ask(request, 2).await;
        if answer.status == 202 {
            break answer.json();
        }
        assert_refused(&answer, 503, "unavailable", "the region may only be restarting");
        let pause = answer.json()["retry_after_ms"].as_u64().unwrap();
        assert!(begun.elapsed() < Duration::from_secs(20), "{}", answer.text());
        tokio::time::sleep(Duration::from_millis(pause)).await;
    };
    assert!(begun.elapsed() > Duration::from_secs(4), "taken after {:?}", begun.elapsed());
    assert_eq!(joined["region"], "west");
    let here = joined["reservation"].as_str().unwrap();
    let again = buyer.ask(request, 2).await;
    assert_eq!((again.status, reservation(&again)), (200, here.to_owned()));
    let lost = buyer.poll(&there).await;
    assert_refused(&lost, 503, "unavailable", "the place may still exist");
    assert!(lost.text().contains("since 20"), "{}", lost.text());
    let mine = overview(&buyer).await;
    assert_eq!(mine["reservations"][0]["reservation"], here, "{mine}");
    assert_eq!(mine["unreachable"], json!(["east"]));
    buyer.until(here, &["held"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_draining_region_refuses_no_join_and_serves_its_queue() {
    let (east, west) = east_and_west_with("", json!({})).await;
    let (early, late) = (Buyer::new(&east).await, Buyer::new(&east).await);
    let later = Buyer { address: west.public(), ..Buyer::new(&east).await };
    let before = early.join(1).await;
    let moved = Buyer { address: west.public(), ..Buyer::new(&east).await };
    operate(&east, "/v1/drain").await;
    let place_in_west = join_on_page(&moved).await;
    assert_eq!(moved.until(&place_in_west, &["held"]).await["region"], "west");
    for buyer in [&late, &later] {
        let joined = buyer.ask(Uuid::new_v4(), 1).await;
        assert_eq!((joined.status, &joined.json()["region"]), (202, &json!("west")));
        buyer.until(&reservation(&joined), &["held"]).await;
    }
    let early_at_west = Buyer { address: west.public(), ..early.clone() };
    let again = early_at_west.ask(Uuid::new_v4(), 1).await;
    assert_eq!((again.status, reservation(&again)), (200, before.clone()), "the place is kept");
    let on_page = Buyer::new(&east).await;
    let id = join_on_page(&on_page).await;
    assert_eq!(on_page.until(&id, &["held"]).await["region"], "west");
    assert_eq!(join_on_page(&early_at_west).await, before, "the draining home is asked");
    early.until(&before, &["held"]).await;
    operate(&east, "/v1/resume").await;
    let joined = Buyer::new(&east).await.ask(Uuid::new_v4(), 1).await;
    assert_eq!(joined.json()["region"], "east");
    assert_eq!(join_on_page(&moved).await, place_in_west, "no second place at home");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guest_who_signs_in_keeps_the_reservation_in_all_regions() {
    let (identities, jwt) = provider().await;
    let key = ProviderKey::new("key");
    *identities.keys.lock() = vec![key.public()];
    let (east, west) = east_and_west_with(&jwt, json!({})).await;
    let guest = Buyer::new(&east).await;
    let id = guest.join(1).await;
    let body = json!({ "id_token": key.token(json!({ "sub": "ann" })) });
    let signed_in = call(west.public(), &guest.token, "POST", "/v1/session", &body).await;
    assert_eq!(signed_in.status, 201, "{}", signed_in.text());
    let signed_in = signed_in.json();
    assert_eq!((&signed_in["user_id"], &signed_in["home_region"]), (&json!("ann"), &json!("east")));
    let token = signed_in["session"].as_str().unwrap().to_owned();
    for region in [&east, &west] {
        let user = Buyer { address: region.public(), token: token.clone() };
        user.until(&id, &["held"]).await;
        let again = user.ask(Uuid::new_v4(), 2).await;
        assert_eq!((again.status, reservation(&again)), (200, id.clone()));
    }
    let mine = overview(&Buyer { address: west.public(), token }).await;
    assert_eq!(mine["reservations"].as_array().unwrap().len(), 1, "{mine}");
}

/// A region takes a join that another one passes on, as it does while the home region is away.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn buyers_with_places_in_two_regions_get_tickets_in_one() {
    let concert = json!({ "max_per_person": 2, "max_per_order": 2 });
    let (east, west) = east_and_west_with("", concert).await;
    let join = async |buyer: &Buyer| {
        let (from, to) =
            if buyer.address == east.public() { (&west, &east) } else { (&east, &west) };
        let joined = forward_join(from, to, &buyer.token, 2).await;
        joined["reservation"].as_str().unwrap().to_owned()
    };
    let buyers = (0..20).map(|_| async {
        let there = Buyer::new(&east).await;
        let here = Buyer { address: west.public(), ..there.clone() };
        let (first, second) = tokio::join!(join(&there), join(&here));
        let decided = ["held", "cancelled", "rejected"];
        let mut both = [there.until(&first, &decided).await, here.until(&second, &decided).await];
        both.sort_by_key(|seen| seen["status"].as_str().unwrap().to_owned());
        let [ended, held] = both;
        assert_eq!(
            (&ended["status"], &ended["reason"], &held["status"]),
            (&json!("cancelled"), &json!("held_elsewhere"), &json!("held")),
        );
    });
    join_all(buyers).await;
    let forged = raw_http::ask(east.public(), "POST", "/v1/limits/tickets", &[], b"{}").await;
    assert_refused(&forged, 404, "not_found", "only regions may ask what a buyer has");
}

/// Both tiers are on hold, so the queue does not move, when one of them is sold.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_who_was_told_that_one_tier_is_sold_out_can_ask_for_another() {
    let free = json!({ "amount": 0, "currency": "EUR" });
    let tier = |name: &str| json!({ "tier": name, "total": 1, "price": free });
    let tiers = json!({ "tiers": [tier("A"), tier("B")] });
    let region = region_with_spec(TestRegionSpec::default(), 1, tiers).await;
    let mut holders = Vec::new();
    for tier in ["A", "B"] {
        let holder = Buyer::new(&region).await;
        let id = reservation(&holder.ask_for("demo", tier, Uuid::new_v4(), 1).await);
        holder.until(&id, &["held"]).await;
        holders.push((holder, id));
    }
    let buyer = Buyer::new(&region).await;
    let first = reservation(&buyer.ask_for("demo", "A", Uuid::new_v4(), 1).await);
    holders[0].0.payment(&holders[0].1).await;
    assert_eq!(buyer.until(&first, &["rejected"]).await["reason"], "sold_out");
    let other = buyer.ask_for("demo", "B", Uuid::new_v4(), 1).await;
    assert_eq!(other.status, 202, "{}", other.text());
    holders[1].0.cancel(&holders[1].1).await;
    buyer.until(&reservation(&other), &["held"]).await;
}
