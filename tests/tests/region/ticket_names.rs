//! Names on tickets: from the queue to the door, through a transfer, a renaming and an erasure.

use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use region_api::{OrderNumber, ReservationId};
use serde_json::{Value, json};
use tests::buyer::{Buyer, reservation};
use tests::crowd::verify_books;
use tests::raw_http::{RawAnswer, assert_refused, call};
use tests::wait_until;
use uuid::Uuid;

use super::copied_tickets::{assert_used, codes, decided};
use super::doors::ask;
use super::export::export;
use super::fixtures::*;
use super::mails::{ADDRESS, give_address, mail_config};
use super::transfers::{assert_replaced, read_pdf};

const NAMES: [&str; 4] = ["Ann Lee", "Bo <b>Quill", "Zoë Weiß", "王小明"];
const FRIEND: &str = "kim@example.org";

pub(super) async fn give_names(buyer: &Buyer, id: &str, names: &[&str]) -> RawAnswer {
    buyer.call("PUT", &format!("/v1/reservations/{id}/names"), &json!({ "names": names })).await
}

async fn get(buyer: &Buyer, path: &str) -> RawAnswer {
    buyer.call("GET", path, &Value::Null).await
}

async fn read_ticket(holder: &Buyer, ticket: &Value) -> Value {
    get(holder, &format!("/v1/tickets/{}", ticket.as_str().unwrap())).await.json()
}

async fn search(region: &TestRegion, text: &str) -> Vec<Value> {
    let found = ask(region, "search", json!({ "concert": "demo", "search": text })).await;
    found["tickets"].as_array().unwrap().clone()
}

async fn rename(region: &TestRegion, order: &str, ticket: &str, name: &str) -> Value {
    run_ops(region, &["order", "rename", "demo", order, "--ticket", ticket, "--name", name]).await
}

async fn wait_for_mail(server: &MailServer, to: &str, name: &str) {
    let has_name = || server.mails_to(to).iter().any(|mail| mail.html.contains(name));
    wait_until(name, async || has_name()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn names_reach_tickets_and_door_and_change_only_with_the_code() {
    let server = &MailServer::start().await.unwrap();
    let spec = TestRegionSpec { extra_config: mail_config(&server.url()), ..Default::default() };
    let terms = json!({ "named": true, "transferable": true, "door_search": true,
        "max_per_order": 5, "max_per_person": 5 });
    let region = &region_with_spec(spec, 4, terms).await;
    let buyer = &Buyer::new(region).await;
    let sold = a_hold_with_fewer_tickets_keeps_the_first_names(region, buyer).await;
    let id = sold["reservation"].as_str().unwrap();
    let order = &OrderNumber::of(&ReservationId::parse_unverified(id).unwrap()).to_string();
    assert_refused(&give_names(buyer, id, &["Eve"; 4]).await, 409, "conflict", "after the sale");

    let page = get(buyer, &format!("/r/{id}")).await.text();
    assert!(page.contains("Zoë Weiß") && !page.contains(NAMES[1]), "{page}");
    let exported = export(region, "demo").await;
    for (index, name) in NAMES.into_iter().enumerate() {
        let ticket = &sold["tickets"][index];
        assert_eq!(read_ticket(buyer, ticket).await["name"], name);
        assert_eq!(exported[index]["name"], name);
        let file = get(buyer, &format!("/tickets/{}.pdf", ticket.as_str().unwrap())).await;
        assert!(read_pdf(&file.body).contains(name), "{name}");
    }
    assert_eq!(give_address(buyer, id, ADDRESS).await, 204);
    let mail = server.wait_for(1).await.unwrap().remove(0);
    mail.save_for_review("named-tickets").unwrap();
    assert!(
        mail.text.contains(&NAMES.join(", ")) && !mail.html.contains(NAMES[1]),
        "{}",
        mail.text
    );
    wait_until("a guest is found", async || !search(region, "weiss").await.is_empty()).await;
    assert!(search(region, "surplus").await.is_empty());

    let former = codes(buyer, &sold).await;
    assert_eq!(decided(region, &former[0]).await["name"], NAMES[0]);
    let expected = json!({ "changed": true, "mailed": true, "tickets": 1 });
    assert_eq!(rename(region, order, "2", "Cy Thorn").await, expected);
    assert_eq!(rename(region, order, "2", " Cy  Thorn").await["changed"], false);
    assert_replaced(&decided(region, &former[1]).await);
    let admitted = decided(region, &codes(buyer, &sold).await[1]).await;
    assert_used(&admitted, true);
    assert_eq!(admitted["name"], "Cy Thorn");
    wait_for_mail(server, ADDRESS, "Cy Thorn").await;
    wait_until("the former name is gone", async || search(region, "quill").await.is_empty()).await;

    a_new_owner_has_a_name_of_their_own(region, server, buyer, &sold["tickets"][2], order).await;
    let request = ["people", "forget", "--yes", "--email", ADDRESS];
    run_ops(region, &request).await;
    assert_eq!(read_ticket(buyer, &sold["tickets"][3]).await.get("name"), None);
    assert!(search(region, "thorn").await.is_empty());
    rename(region, order, "4", "Li Na").await;
    assert_eq!(read_ticket(buyer, &sold["tickets"][3]).await["name"], "Li Na");

    the_box_office_needs_a_name(region).await;
    an_order_with_only_names_gets_the_address_of_its_payer(region, server).await;
    free_tickets_need_names_until_the_setting_is_removed(region).await;
    verify_books(region).await;
}

async fn a_hold_with_fewer_tickets_keeps_the_first_names(
    region: &TestRegion,
    buyer: &Buyer,
) -> Value {
    operate(region, "/v1/concerts/demo/pause").await;
    let join = json!({ "request_id": Uuid::new_v4(), "quantity": 5, "tiers": ["A"],
        "any_quantity": true });
    let id = &reservation(&buyer.call("POST", "/v1/concerts/demo/reservations", &join).await);
    let with_fifth = |name| [NAMES.as_slice(), &[name]].concat();
    for wrong in [NAMES.to_vec(), with_fifth(" "), vec!["Ann"; 6]] {
        assert_refused(
            &give_names(buyer, id, &wrong).await,
            400,
            "invalid_request",
            "in the queue",
        );
    }
    let foreign = give_names(&Buyer::new(region).await, id, &with_fifth("Eve")).await;
    assert_refused(&foreign, 403, "forbidden", "another buyer's reservation");
    assert_eq!(give_names(buyer, id, &with_fifth("Sam Surplus")).await.status, 204);

    operate(region, "/v1/concerts/demo/resume").await;
    assert_eq!(buyer.until(id, &["held"]).await["quantity"], 4);
    let page = get(buyer, &format!("/r/{id}")).await.text();
    assert!(page.contains("value=\"王小明\"") && !page.contains("Surplus"), "{page}");
    assert!(!page.contains("Use another address"), "names are no address: {page}");
    buyer.confirm(region, &buyer.payment(id).await).await;
    buyer.until(id, &["sold"]).await
}

async fn a_new_owner_has_a_name_of_their_own(
    region: &TestRegion,
    server: &MailServer,
    buyer: &Buyer,
    ticket: &Value,
    order: &str,
) {
    let path = format!("/v1/tickets/{}", ticket.as_str().unwrap());
    let link = buyer.call("POST", &format!("{path}/transfer"), &Value::Null).await.json();
    let (friend, accept) = (&Buyer::new(region).await, format!("{path}/accept"));
    let mut body = json!({ "key": link["key"], "email": FRIEND });
    assert_refused(&friend.call("POST", &accept, &body).await, 400, "invalid_request", "no name");
    body["name"] = "Kim Frend".into();
    let received = friend.call("POST", &accept, &body).await.json();
    assert_eq!(received["name"], "Kim Frend");
    wait_for_mail(server, FRIEND, "Kim Frend").await;
    body["name"] = "Eve".into();
    assert_eq!(friend.call("POST", &accept, &body).await.json(), received, "a repetition");

    assert_eq!(rename(region, order, "3", "Kim Friend").await["mailed"], true);
    wait_for_mail(server, FRIEND, "Kim Friend").await;
    assert_replaced(&decided(region, received["code"].as_str().unwrap()).await);
    assert_eq!(read_ticket(friend, ticket).await["name"], "Kim Friend");
    assert_eq!(read_ticket(buyer, ticket).await.get("name"), None);
    wait_until("the new owner is found", async || {
        let found = search(region, "friend").await;
        found.iter().any(|it| it["name"] == "Kim Friend" && it["status"] == "valid")
    })
    .await;
    assert_used(&ask(region, "admit", json!({ "concert": "demo", "ticket": ticket })).await, true);

    let of_buyer = run_ops(region, &["people", "export", "--email", ADDRESS]).await.to_string();
    assert!(of_buyer.contains(NAMES[3]) && !of_buyer.contains("Kim"), "{of_buyer}");
    let of_friend = run_ops(region, &["people", "export", "--email", FRIEND]).await.to_string();
    assert!(of_friend.contains("Kim Friend") && !of_friend.contains(NAMES[0]), "{of_friend}");
    run_ops(region, &["people", "forget", "--yes", "--email", FRIEND]).await;
    assert_eq!(read_ticket(friend, ticket).await.get("name"), None);
    wait_until("the name is gone", async || search(region, "friend").await.is_empty()).await;
}

async fn the_box_office_needs_a_name(region: &TestRegion) {
    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    let path = "/v1/concerts/demo/issue?format=json";
    let mut request = json!({ "request_id": Uuid::new_v4(), "tier": "B", "quantity": 2,
        "paid_by": "guest", "reason": "press", "anytime": true });
    let refused = call(node, &token, "POST", path, &request).await;
    assert_refused(&refused, 400, "invalid_request", "a guest without a name");
    request["name"] = "Nora Press".into();
    let issued = call(node, &token, "POST", path, &request).await.json();
    let admit = json!({ "concert": "demo", "ticket": issued["tickets"][1] });
    assert_eq!(ask(region, "admit", admit).await["name"], "Nora Press");
}

async fn an_order_with_only_names_gets_the_address_of_its_payer(
    region: &TestRegion,
    server: &MailServer,
) {
    let buyer = &Buyer::new(region).await;
    let id = &reservation(&buyer.ask_for("demo", "B", Uuid::new_v4(), 1).await);
    buyer.until(id, &["held"]).await;
    assert_eq!(give_names(buyer, id, &["Pia Payer"]).await.status, 204);
    let back = json!({ "checkout": true, "return_url": format!("{}/healthz", region.sandbox_url) });
    let payment = buyer.call("POST", &format!("/v1/reservations/{id}/payment"), &back).await.json();
    let page = region.http().post(payment["checkout_url"].as_str().unwrap());
    let form = [("payment_method", "pm_card_visa"), ("email", "pia@example.org")];
    page.form(&form).send().await.unwrap();
    wait_for_mail(server, "pia@example.org", "Pia Payer").await;
}

async fn free_tickets_need_names_until_the_setting_is_removed(region: &TestRegion) {
    let mut concert = definition(9, json!({ "named": true }));
    concert["tiers"][0]["price"]["amount"] = 0.into();
    region.create_concert("free", concert.clone()).await.unwrap();
    let buyer = &Buyer::new(region).await;
    let id = &reservation(&buyer.ask_for("free", "A", Uuid::new_v4(), 1).await);
    buyer.until(id, &["held"]).await;
    let path = format!("/v1/reservations/{id}/payment");
    assert_refused(&buyer.call("POST", &path, &Value::Null).await, 409, "conflict", "no names");

    concert["named"] = false.into();
    region.create_concert("free", concert).await.unwrap();
    let is_sold = async || buyer.call("POST", &path, &Value::Null).await.status == 200;
    wait_until("the tickets need no names", is_sold).await;
}
