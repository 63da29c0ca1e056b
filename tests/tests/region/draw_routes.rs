//! The routes of a draw: refusals, forwarding, caching, and the proof behind a mail's link.

use harness::TestRegion;
use harness::mail_server::MailServer;
use region_api::Timestamp;
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::raw_http::{RawAnswer, ask, assert_refused, call};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::forwarding::east_and_west_with;
use super::mails::{ADDRESS, give_address, mail_config};

const FILE: &str = "/v1/draws/gala/file";
const WISHES: &str = "/v1/draws/gala/wishes";

async fn get(region: &TestRegion, path: &str) -> RawAnswer {
    ask(region.public(), "GET", path, &[], b"").await
}

async fn enter(buyer: &Buyer) -> RawAnswer {
    let body = json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A", "B"] });
    buyer.call("POST", "/v1/concerts/gala/reservations", &body).await
}

/// A draw without tickets has a certain loser, but takes no entry. So it counts one ticket until
/// [`close_entry`].
async fn enter_to_lose(region: &TestRegion, buyer: &Buyer) -> RawAnswer {
    let count = "UPDATE concert SET draw_totals = '{1,0}', version = version + 1
                 WHERE concert = 'gala'";
    region.sql().await.unwrap().batch_execute(count).await.unwrap();
    wait_until("the node takes the entry", async || enter(buyer).await.status == 202).await;
    enter(buyer).await
}

/// Closes the entry before the sale opens. Operators cannot move the times of an open draw.
async fn close_entry(region: &TestRegion, other: &TestRegion) {
    let [closes_at, draw_at] = [1, 2].map(|later_ms| Timestamp::from_ms(now_ms() + later_ms));
    let times = json!({ "entry_closes_at": closes_at, "draw_at": draw_at });
    let close = "UPDATE concert SET draw = draw || $1, draw_totals = '{0,0}', version = version + 1
                 WHERE concert = 'gala'";
    for region in [region, other] {
        region.sql().await.unwrap().execute(close, &[&times]).await.unwrap();
    }
    wait_until("the list is sealed", async || {
        let concert = region.public_concert("gala").await.unwrap();
        concert.draw.unwrap().entry_closes_at == closes_at
            && get(region, "/v1/draws/gala/lists/east").await.status == 200
    })
    .await;
}

async fn check_proof_behind_link(server: &MailServer, region: &TestRegion) {
    let mail = &server.wait_for(1).await.unwrap()[0].content.replace("=\r\n", "");
    let link = mail[mail.find("/r/").unwrap()..].lines().next().unwrap().replacen("=3D", "=", 1);
    let (path, key) = link.split_once("?key=").unwrap();
    let path = path.trim_end_matches("/draw");
    let order = get(region, &format!("{path}?key={key}")).await.text();
    assert!(order.contains(&format!("{path}/draw?key={key}")), "{order}");
    let proof = get(region, &format!("{path}/draw?key={key}")).await.text();
    assert!(proof.contains("in place 1 of 1 person."), "{proof}");
    assert_eq!(get(region, &format!("{path}/draw")).await.status, 401);
}

async fn rank_wishes(buyer: &Buyer, id: &str, west: &TestRegion) {
    let wishes = |tiers: &[&str]| {
        let wishes = tiers.iter().map(|tier| json!({ "reservation": id, "tier": tier }));
        json!({ "wishes": Vec::from_iter(wishes) })
    };
    for tiers in [&["B"][..], &["A", "B", "C"], &["A", "A", "B"], &[]] {
        let answer = buyer.call("PUT", WISHES, &wishes(tiers)).await;
        assert_eq!(answer.json()["code"], "invalid_request", "{tiers:?}");
    }
    let stranger = Buyer::at(buyer.address).await;
    let foreign = stranger.call("PUT", WISHES, &wishes(&["B", "A"])).await;
    assert_refused(&foreign, 403, "forbidden", "wishes for another buyer's entry");

    let abroad = Buyer { address: west.public(), token: buyer.token.clone() };
    assert_eq!(abroad.call("PUT", WISHES, &wishes(&["B", "A"])).await.status, 204);
    let receipt = abroad.call("GET", &format!("/v1/reservations/{id}/draw"), &Value::Null).await;
    assert_eq!(receipt.json()["wishes"][0], json!({ "rank": 1, "tier": "B" }));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_entry_is_ranked_found_again_and_proven_through_any_region() {
    let server = MailServer::start().await.unwrap();
    let (east, west) = east_and_west_with(&mail_config(&server.url()), json!({})).await;
    let [now, tomorrow] = [0, 86_400_000].map(|later_ms| Timestamp::from_ms(now_ms() + later_ms));
    let draw = json!({ "entry_opens_at": now, "draw_at": tomorrow.plus_ms(60_000) });
    let mut gala = definition(0, json!({ "draw": draw, "sale_opens_at": tomorrow }));
    gala["tiers"][1]["total"] = 0.into();
    gala["waiting_list_hold_ms"] = 3_600_000.into();
    for region in [&east, &west] {
        region.create_concert("gala", gala.clone()).await.unwrap();
    }

    let buyer = Buyer::new(&east).await;
    let joined = enter_to_lose(&east, &buyer).await;
    let (id, joined) = (reservation(&joined), joined.json());
    assert_eq!((&joined["position"], &joined["poll_after_ms"]), (&Value::Null, &json!(900_000)));
    assert_eq!(give_address(&buyer, &id, ADDRESS).await, 204);
    rank_wishes(&buyer, &id, &west).await;
    assert_refused(&get(&east, "/v1/draws/demo").await, 404, "not_found", "no draw");
    assert_refused(&get(&east, "/v1/draws/gala/lists/east").await, 404, "not_found", "no seal");
    assert_refused(&get(&east, FILE).await, 409, "conflict", "no winners");

    west.withhold_beacon(true).await.unwrap();
    close_entry(&east, &west).await;
    let newcomer = enter(&Buyer::new(&east).await).await;
    assert_refused(&newcomer, 409, "sale_not_open", "a join between close and opening");
    assert_eq!(reservation(&enter(&buyer).await), id);
    let (admin, token) = (east.nodes[0].admin, east.admin().unwrap().token);
    let forged = json!({ "signature": "ab".repeat(48) });
    let forged = call(admin, &token, "PUT", "/v1/draws/gala/beacon", &forged).await;
    assert_eq!(forged.json()["code"], "invalid_request");

    let open = "UPDATE concert SET sale_opens_at = now(), version = version + 1";
    east.sql().await.unwrap().batch_execute(open).await.unwrap();
    west.withhold_beacon(false).await.unwrap();
    buyer.until(&id, &["rejected"]).await;
    let mine = buyer.call("GET", "/v1/me", &Value::Null).await.json();
    assert_eq!(mine["reservations"][0]["reservation"], id);
    wait_until("the file is public", async || get(&east, FILE).await.status == 200).await;
    let file = get(&east, FILE).await;
    assert!(file.header("cache-control").unwrap().contains("immutable"));
    let known = [("if-none-match", file.header("etag").unwrap())];
    assert_eq!(ask(east.public(), "GET", FILE, &known, b"").await.status, 304);
    assert_eq!(call(admin, &token, "GET", FILE, &Value::Null).await.body, file.body);
    check_proof_behind_link(&server, &west).await;
    check_place_in_list(&server, &west, &buyer, &id).await;
}

/// The number is a fraction of the day before the close.
async fn check_place_in_list(server: &MailServer, other: &TestRegion, loser: &Buyer, id: &str) {
    wait_until("the loser's page has the form of the list", async || {
        loser.call("GET", &format!("/r/{id}"), &Value::Null).await.text().contains("id=\"list\"")
    })
    .await;
    let receipt = loser.call("GET", &format!("/v1/reservations/{id}/draw"), &Value::Null).await;
    let head = u64::from_str_radix(&receipt.json()["number"].as_str().unwrap()[..8], 16).unwrap();
    let concert = loser.call("GET", "/v1/concerts/gala", &Value::Null).await.json();
    let closes_at: Timestamp =
        concert["draw"]["entry_closes_at"].as_str().unwrap().parse().unwrap();
    let place_ms = closes_at.ms() - 86_400_000 + ((head * 86_400_000) >> 32);
    let (list, place) = ("/v1/concerts/gala/waiting-list", json!(Timestamp::from_ms(place_ms)));
    for reservation in [Some(id), None] {
        let body =
            json!({ "quantity": 1, "tiers": ["A"], "email": ADDRESS, "reservation": reservation });
        let entry = loser.call("PUT", list, &body).await.json();
        assert_eq!(entry["since"], place, "{entry}");
        assert_eq!(loser.call("DELETE", list, &Value::Null).await.status, 204);
    }

    // The link in the mail needs no session, and no confirmation.
    server.mails_to(ADDRESS)[0].save_for_review("draw-lost-list").unwrap();
    let link = server.linked_paths(ADDRESS, "/waiting-list?key=").remove(0);
    assert!(get(other, &link).await.text().contains("Join the waiting list"));
    let forged = format!("/r/{id}/waiting-list?key={}", "0".repeat(32));
    assert_eq!(ask(other.public(), "POST", &forged, &[], b"").await.status, 403);
    assert_eq!(loser.call("GET", list, &Value::Null).await.status, 404);
    assert_eq!(ask(other.public(), "POST", &link, &[], b"later_tiers=true").await.status, 303);
    assert!(get(other, &link).await.text().contains("You are on the waiting list"));
    let entry = loser.call("GET", list, &Value::Null).await.json();
    assert!(entry["since"] == place && entry["tiers"] == json!(["A", "B"]), "{entry}");
    assert_eq!(entry["later_tiers"], true, "{entry}");
}
