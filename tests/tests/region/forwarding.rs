//! Tests of two regions that know each other: calls about a reservation work in either region, and
//! webhooks reach the home region.

use harness::cluster::read_secret;
use harness::{TestRegion, TestRegionSpec};
use region_api::RegionName;
use serde_json::{Value, json};
use tests::buyer::{Buyer, change_payment, reservation};
use tests::node_values::peer_port;
use tests::proxy::free_address;
use tests::raw_http::{self, RawAnswer, assert_refused};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;

fn name(region: &str) -> RegionName {
    RegionName::new(region).unwrap()
}

/// Starts a region with the secrets of another one.
async fn start_beside(other: &TestRegion, spec: TestRegionSpec) -> TestRegion {
    let shared_secrets_folder = Some(other.secrets().folder.clone());
    TestRegion::start(TestRegionSpec { shared_secrets_folder, ..spec }).await.unwrap()
}

async fn east_and_west() -> (TestRegion, TestRegion) {
    east_and_west_with("", json!({})).await
}

/// Starts east and west, which are peers. Their common payment provider sends all webhooks to west.
/// `concert`: more fields of the concert `demo`.
pub(crate) async fn east_and_west_with(
    extra_config: &str,
    concert: Value,
) -> (TestRegion, TestRegion) {
    let (east_at, west_at) = (free_address(), free_address());
    let west = TestRegion::start(TestRegionSpec {
        region: "west",
        peer: Some(west_at),
        peers: vec![(name("east"), east_at)],
        extra_config: extra_config.to_owned(),
        ..TestRegionSpec::default()
    });
    let west = west.await.unwrap();
    let spec = TestRegionSpec {
        peer: Some(east_at),
        peers: vec![(name("west"), west_at)],
        sandbox_url: Some(west.sandbox_url.clone()),
        extra_config: extra_config.to_owned(),
        ..TestRegionSpec::default()
    };
    let east = start_beside(&west, spec).await;
    for region in [&east, &west] {
        region.create_concert("demo", definition(100, concert.clone())).await.unwrap();
    }
    // West started alone, and counts east as lost until its next check. Each outage is logged
    // twice: at its beginning and at its end.
    wait_until("west sees that east takes joins", async || {
        let log = std::fs::read_to_string(west.nodes[0].log()).unwrap();
        log.matches("peers.intake_changed").count().is_multiple_of(2)
    })
    .await;
    (east, west)
}

/// Checks that east, the home region, gave the answer.
#[track_caller]
fn assert_from_east(answer: &RawAnswer, status: u16) {
    assert_eq!(answer.header("x-boxoffice-home"), Some("east"), "{}", answer.text());
    assert_eq!(answer.status, status, "{}", answer.text());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_purchase_through_another_region_is_made_in_the_home_region() {
    let (mut east, mut west) = east_and_west().await;
    let at_east = Buyer::new(&east).await;
    let buyer = Buyer { address: west.public(), ..at_east.clone() };
    let request = Uuid::new_v4();
    let joined = buyer.ask(request, 2).await;
    assert_from_east(&joined, 202);
    let id = reservation(&joined);
    assert_eq!(joined.json()["region"], "east");
    assert_eq!(joined.json()["url"], format!("http://{}/v1/reservations/{id}", east.public()));
    let again = at_east.ask(request, 2).await;
    assert_eq!((again.status, reservation(&again)), (200, id.clone()), "a repeated join");
    assert_eq!(again.header("x-boxoffice-home"), None, "the home region does not forward");
    let progress = raw_http::ask(west.public(), "GET", "/v1/queues/east/demo", &[], b"").await;
    assert_from_east(&progress, 200);
    assert_eq!(progress.header("cache-control"), Some("public, max-age=0, s-maxage=2"));

    assert_eq!(buyer.until(&id, &["held"]).await["region"], "east");
    let refused = Buyer::new(&west).await.poll(&id).await;
    assert_refused(&refused, 403, "forbidden", "the reservation id contains its owner");
    let path = format!("/v1/reservations/{id}");
    let payment = buyer.call("POST", &format!("{path}/payment"), &Value::Null).await;
    assert_from_east(&payment, 200);
    buyer.confirm(&west, &payment.json()).await;
    let sold = buyer.until(&id, &["sold"]).await;
    let ticket = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    let shown = buyer.call("GET", &ticket, &Value::Null).await;
    assert_from_east(&shown, 200);
    assert_eq!(reservation(&shown), id);
    assert_eq!(shown.text(), at_east.call("GET", &ticket, &Value::Null).await.text());
    let picture = buyer.call("GET", &format!("{ticket}.svg"), &Value::Null).await;
    assert_eq!((picture.status, picture.header("content-type")), (200, Some("image/svg+xml")));
    let stream = buyer.call("GET", &format!("{path}/events"), &Value::Null).await;
    assert_eq!(stream.header("content-type"), Some("text/event-stream"));
    assert!(stream.text().contains("\"status\":\"sold\""), "{stream:?}");
    let refused = buyer.cancel(&id).await;
    assert_from_east(&refused, 409);
    assert_refused(&refused, 409, "conflict", "cancelling a sold reservation");

    let arrived =
        "SELECT count(*) FROM webhook_event WHERE kind = 'succeeded' AND processed_at IS NOT NULL";
    assert_eq!(query_number(&east, arrived).await, 1, "the home region stores the event");
    assert_eq!(query_number(&west, arrived).await, 0);
    assert_eq!(query_number(&west, "SELECT count(*) FROM reservation").await, 0);
    assert_healthy(&mut east).await;
    assert_healthy(&mut west).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cancelling_a_hold_through_another_region_cancels_its_payment() {
    let (east, west) = east_and_west().await;
    let buyer = Buyer { address: west.public(), ..Buyer::new(&east).await };
    let id = buyer.hold(2).await;
    let payment = buyer.payment(&id).await;
    let cancelled = buyer.cancel(&id).await;
    assert_from_east(&cancelled, 200);
    assert_eq!(cancelled.json()["status"], "cancelled");
    let intent = payment["intent"].as_str().unwrap();
    let url = format!("{}/v1/payment_intents/{intent}", west.sandbox_url);
    let secret = [("client_secret", payment["client_secret"].as_str().unwrap())];
    wait_until("a cancelled reservation cannot be paid", async || {
        let shown = west.http().get(&url).query(&secret).send().await.unwrap();
        shown.json::<Value>().await.unwrap()["status"] == "canceled"
    })
    .await;
    let path = format!("/v1/reservations/{id}/reclaim");
    let back = buyer.call("POST", &path, &Value::Null).await;
    assert_from_east(&back, 200);
    assert_eq!(back.json()["status"], "cancelled", "a cancelled reservation stays cancelled");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_payment_page_and_a_dispute_reach_the_home_region_through_another_one() {
    let (east, west) = east_and_west().await;
    let buyer = Buyer { address: west.public(), ..Buyer::new(&east).await };
    let id = buyer.hold(1).await;
    let path = format!("/v1/reservations/{id}/payment");
    for body in [
        json!({ "checkout": true }),
        json!({ "return_url": "https://shop.example/" }),
        json!({ "checkout": true, "return_url": "javascript:alert(1)" }),
    ] {
        let refused = buyer.call("POST", &path, &body).await;
        assert_refused(&refused, 400, "invalid_request", &body.to_string());
        assert!(refused.text().contains("return_url"), "{}", refused.text());
    }
    let return_url = format!("{}/healthz", west.sandbox_url);
    let on_page = json!({ "checkout": true, "return_url": return_url });
    let payment = buyer.call("POST", &path, &on_page).await;
    assert_from_east(&payment, 200);
    let payment = payment.json();
    assert_eq!(payment.get("client_secret"), None);
    let intent = buyer.call("POST", &path, &json!({})).await;
    assert_refused(&intent, 409, "conflict", "a payment intent beside a payment page");

    let http = west.http();
    let form = [("payment_method", "pm_card_visa")];
    let page = payment["checkout_url"].as_str().unwrap();
    http.post(page).form(&form).send().await.unwrap();
    let sold = buyer.until(&id, &["sold"]).await;
    let ticket = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    assert_eq!(buyer.call("GET", &ticket, &Value::Null).await.json()["status"], "valid");

    let sql = east.sql().await.unwrap();
    let intent: String = sql.query_one("SELECT intent FROM payment", &[]).await.unwrap().get(0);
    change_payment(http, &west.cluster_file(), &intent, "dispute").await;
    // Disputes name no region: west asks the provider whose payment it is.
    wait_until("the disputed ticket is void", async || {
        buyer.call("GET", &ticket, &Value::Null).await.json()["status"] == "void"
    })
    .await;
}

/// The provider repeats a webhook that was answered with an error, so nothing is lost.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn webhooks_for_an_unreachable_region_are_refused_and_not_stored() {
    let peers = vec![(name("north"), free_address())];
    let spec = TestRegionSpec { peers, ..TestRegionSpec::default() };
    let test_region = region_with_spec(spec, 10, json!({})).await;
    let object = json!({ "id": "pi_1", "amount": 5, "amount_received": 5, "currency": "eur",
                         "metadata": { "region": "north", "concert": "demo", "entry": "7" } });
    let event =
        json!({ "id": "evt_1", "type": "payment_intent.succeeded", "data": { "object": object } });
    let body = event.to_string();
    let now_s = i64::try_from(now_ms() / 1_000).unwrap();
    let send = async |secret: &str| {
        let signature = harness::sandbox::signature(&[secret.to_owned()], now_s, &body);
        let headers = [("stripe-signature", signature.as_str())];
        let path = "/v1/webhooks/stripe";
        raw_http::ask(test_region.public(), "POST", path, &headers, body.as_bytes()).await
    };
    let secret = read_secret(&test_region.own_secrets().webhook_secret).unwrap();
    assert_refused(&send(&secret).await, 503, "unavailable", "a webhook for another region");
    let forged = send("whsec_forged").await;
    assert_refused(&forged, 400, "invalid_request", "a forged webhook is not forwarded");
    assert_eq!(query_number(&test_region, "SELECT count(*) FROM webhook_event").await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_join_is_forwarded_only_once() {
    let peers = vec![(name("west"), free_address())];
    let spec = TestRegionSpec { peers, ..TestRegionSpec::default() };
    let east = region_with_spec(spec, 10, json!({})).await;
    let session = |home| session_signed(&east.ring().unwrap(), &name(home), [7; 16], now_ms());
    let buyer = Buyer { address: east.public(), token: session("north") };
    let joined = buyer.ask(Uuid::new_v4(), 1).await;
    assert_eq!(joined.json()["region"], "east", "a region that does not exist any more");
    let token = session_signed(&east.ring().unwrap(), &name("west"), [8; 16], now_ms());
    let joined = forward_join(&east, &east, &token, 1).await;
    assert_eq!(joined["region"], "east", "the sender has decided that west takes no joins");
}

/// Joins at the peer port of `to`, with the certificate of `from`. Returns the new reservation.
pub(super) async fn forward_join(
    from: &TestRegion,
    to: &TestRegion,
    token: &str,
    quantity: u32,
) -> Value {
    let port = peer_port(to.nodes[0].config());
    let http = from.certificate(&[]).unwrap().client().unwrap().build().unwrap();
    let body = json!({ "request_id": Uuid::new_v4(), "quantity": quantity, "tiers": ["A"] });
    let url = format!("https://{}/v1/concerts/demo/reservations", port.listen);
    let joined = http.post(url).bearer_auth(token).json(&body).send().await.unwrap();
    assert_eq!(joined.status(), 202, "{:?}", joined.text().await);
    joined.json().await.unwrap()
}
