//! Staff change the address of an order, send its tickets again, and void one.

use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use region_api::{OrderNumber, ReservationId};
use serde_json::{Value, json};
use std::time::Duration;
use tests::buyer::{Buyer, change_payment};
use tests::crowd::verify_books;
use tests::wait_until;

use super::copied_tickets::{assert_used, codes, decided};
use super::fixtures::*;
use super::mails::{ADDRESS, give_address, mail_config};
use super::order_links::{link, open};
use super::transfers::{assert_replaced, read_pdf};

async fn command(region: &TestRegion, line: &str) -> Value {
    run_ops(region, &Vec::from_iter(line.split(' '))).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_address_ends_former_links_and_codes_and_a_void_ticket_stays_void() {
    let server = MailServer::start().await.unwrap();
    let extra_config = mail_config(&server.url());
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let terms = json!({ "transferable": true, "refundable": true,
        "max_per_order": 4, "max_per_person": 4 });
    let region = &region_with_spec(spec, 4, terms).await;
    let buyer = Buyer::new(region).await;
    let sold = buyer.buy(region, 4).await;
    let id = sold["reservation"].as_str().unwrap();
    let order = format!("demo {}", OrderNumber::of(&ReservationId::parse_unverified(id).unwrap()));

    // The first ticket is given away, and the second is used.
    let former = codes(&buyer, &sold).await;
    let given = buyer.give(sold["tickets"][0].as_str().unwrap(), &Buyer::new(region).await).await;
    assert_used(&decided(region, &former[1]).await, true);
    assert_eq!(give_address(&buyer, id, "ann@exmaple.org").await, 204);
    let former_link = link(&server.wait_for(1).await.unwrap()[0]);
    assert_eq!(open(region, &former_link).await.status, 200);
    wait_until("a name that was given after the sale is found", async || {
        command(region, "order list --search an").await["orders"][0]["name"] == "Ann"
    })
    .await;

    let change = format!("order change-address {order} --email {ADDRESS}");
    let expected = json!({ "changed": true, "mailed": true, "tickets": 2 });
    assert_eq!(command(region, &change).await, expected);
    assert_eq!(command(region, &change).await["changed"], false);
    let mail = server.wait_for(2).await.unwrap().remove(1);
    assert_eq!(mail.recipients, [ADDRESS]);
    assert_eq!(query_number(region, "SELECT count(*) FROM notification").await, 2);
    assert_eq!(open(region, &former_link).await.status, 403);
    assert_eq!(open(region, &link(&mail)).await.status, 200);
    assert_replaced(&decided(region, &former[2]).await);

    let show = async || command(region, &format!("order show {order}")).await.to_string();
    assert!(show().await.contains("exmaple"));
    let forgotten = command(region, "people forget --email ann@exmaple.org --yes").await;
    assert_eq!(forgotten["deleted"]["east"]["contacts"], 1);
    assert!(!show().await.contains("exmaple"));

    command(region, &format!("order resend {order}")).await;
    assert_eq!(server.wait_for(3).await.unwrap()[2].recipients, [ADDRESS]);
    let file = region.folder().join("order.pdf");
    command(region, &format!("order pdf {order} --output {}", file.display())).await;
    assert_eq!(read_pdf(&std::fs::read(file).unwrap()).matches("Show this code").count(), 2);
    assert_used(&decided(region, &given).await, true);
    assert_used(&decided(region, &codes(&buyer, &sold).await[2]).await, true);

    the_last_ticket_is_voided_and_later_refunded(region, &buyer, &sold, &order).await;
    region.sql().await.unwrap().batch_execute("DELETE FROM contact").await.unwrap();
    assert_eq!(query_number(region, "SELECT count(*) FROM contact_word").await, 0);
}

async fn the_last_ticket_is_voided_and_later_refunded(
    region: &TestRegion,
    buyer: &Buyer,
    sold: &Value,
    order: &str,
) {
    let code = codes(buyer, sold).await.remove(3);
    let last_ticket = format!("{order} --ticket 4 --reason stolen --yes");
    assert_eq!(command(region, &format!("ticket void {last_ticket}")).await["tickets"], 1);
    let path = format!("/v1/reservations/{}/refund", sold["reservation"].as_str().unwrap());
    let returned = buyer.call("POST", &path, &json!({ "tickets": [sold["tickets"][3]] })).await;
    assert_eq!(returned.status, 409, "{}", returned.text());
    let shown = command(region, &format!("order show {order}")).await;
    assert!(shown["tickets"][3]["state"] == "void" && shown["refunded"]["amount"] == 0, "{shown}");
    assert_eq!(command(region, "order list").await["orders"][0]["state"], "paid");

    let intent = shown["payment"].as_str().unwrap();
    for (event, expected) in [("dispute", 4), ("dispute-won", 1)] {
        change_payment(region.http(), &region.cluster_file(), intent, event).await;
        let void = "SELECT count(*) FROM ticket WHERE status = 'void'";
        wait_until(event, async || query_number(region, void).await == expected).await;
    }
    assert_eq!(decided(region, &code).await["reason"], "void");
    assert_eq!(query_number(region, "SELECT count(*) FROM refund").await, 0);
    region.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    verify_books(region).await;

    let refund = command(region, &format!("ticket refund {last_ticket}")).await;
    assert_eq!(refund["amount"]["amount"], 5000);
}
