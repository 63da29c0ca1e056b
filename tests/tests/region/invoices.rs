//! Invoices from the billing address to the archive, and nodes that die while they number them.

use super::fixtures::*;
use super::mails::{ADDRESS, give_address, mail_config};
use futures::future::join_all;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use std::time::Duration;
use tests::buyer::Buyer;
use tests::crowd::verify_books;
use tests::raw_http::ask;
use tests::wait_until;

const SELLER: &str =
    "\n[seller]\nname = 'Tide Concerts'\naddress = 'Example Pier 2'\nvat_id = 'XX123'\n";

async fn ops(region: &TestRegion, command: &str) -> Value {
    run_ops(region, &command.split(' ').collect::<Vec<_>>()).await
}

/// Waits until an order has this number of documents, and returns them.
async fn documents(buyer: &Buyer, id: &str, count: usize) -> Vec<Value> {
    let path = format!("/v1/reservations/{id}/invoices");
    let list = async || buyer.call("GET", &path, &Value::Null).await.json();
    wait_until("the documents are issued", async || list().await["pending"] == false).await;
    let documents = list().await["invoices"].as_array().unwrap().clone();
    assert_eq!(documents.len(), count, "{documents:?}");
    documents
}

/// Buys two tickets with a billing address. Returns the sold reservation.
async fn buy_for_a_company(region: &TestRegion, buyer: &Buyer, other: &Buyer) -> Value {
    let id = buyer.hold(2).await;
    let path = format!("/v1/reservations/{id}/billing-address");
    let company = json!({ "name": " <b>Ebb</b> & Flow", "address": "Quay 1\r\n\r\nPort" });
    for (caller, method, body, status) in [
        (buyer, "PUT", &json!({ "name": "Ebb", "address": " " }), 400),
        (other, "PUT", &company, 403),
        (buyer, "PUT", &json!({ "name": "Typo", "address": "Quay" }), 204),
        (buyer, "DELETE", &Value::Null, 204),
    ] {
        assert_eq!(caller.call(method, &path, body).await.status, status, "{method} {body}");
    }
    assert_eq!(query_number(region, "SELECT count(*) FROM billing_address").await, 0);
    assert_eq!(buyer.call("PUT", &path, &company).await.status, 204);
    documents(buyer, &id, 0).await;

    buyer.confirm(region, &buyer.payment(&id).await).await;
    let sold = buyer.until(&id, &["sold"]).await;
    assert_eq!(buyer.call("PUT", &path, &company).await.status, 409);
    sold
}

/// The link in the mail shows the invoice on another device, and nobody else sees it.
async fn only_the_buyer_sees_it(region: &TestRegion, mail: &str, other: &Buyer, id: &str) {
    let link = mail.split_once("Your invoice:").unwrap().1.split_whitespace().next().unwrap();
    let link = link[link.find("/r/").unwrap()..].replacen("=3D", "=", 1);
    let open =
        async |link| ask(region.public(), "GET", link, &[("accept", "text/html")], b"").await;
    let page = open(&link).await.text();
    for text in ["Invoice east-", "&lt;b&gt;Ebb&lt;/b&gt; &amp; Flow", "XX123", "€84.03", "€15.97"]
    {
        assert!(page.contains(text), "{text}: {page}");
    }

    let (receipt, key) = link.split_once("?key=").unwrap();
    let wrong_key = format!("{receipt}?key={}", key.chars().rev().collect::<String>());
    for link in [receipt, &wrong_key] {
        assert!(matches!(open(link).await.status, 401 | 403), "{link}");
    }
    let path = format!("/v1/reservations/{id}/invoices");
    assert_eq!(other.call("GET", &path, &Value::Null).await.status, 403);
}

async fn archive_and_forget_keep_them(region: &TestRegion) {
    let data = ops(region, &format!("people export --email {ADDRESS}")).await.to_string();
    assert_eq!(data.matches("Quay 1").count(), 3, "the address and two documents: {data}");
    ops(region, &format!("people forget --email {ADDRESS} --yes")).await;
    assert_eq!(query_number(region, "SELECT count(*) FROM billing_address").await, 0);

    let folder = region.folder().join("books");
    ops(region, "concert cancel demo --yes").await;
    ops(region, "concert settle demo --yes").await;
    ops(region, &format!("concert archive demo --yes --into {}", folder.display())).await;
    let file = folder.join("demo.archive");
    assert_eq!(ops(region, &format!("verify --archive {}", file.display())).await["ok"], true);
    let keys = harness::cluster::secrets::read_master_keys(&region.cluster_file().master_keys_file);
    let (file, keys) = (std::fs::read(file).unwrap(), keys.unwrap().archive_public_keys());
    let archive: Value = region_api::archive_file::open_archive(&file, &keys).unwrap();
    assert_eq!(archive["version"], 5);
    assert_eq!(archive["records"]["books"][0]["invoices"].as_array().unwrap().len(), 3);
    assert!(!archive.to_string().contains("Quay 1"));

    assert_eq!(query_number(region, "SELECT count(*) FROM reservation").await, 0);
    let named = "SELECT count(*) FROM invoice WHERE document -> 'buyer' ->> 'name' LIKE '%Ebb%'";
    assert_eq!(query_number(region, named).await, 3);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_gets_an_invoice_and_credit_notes_that_outlast_the_archive() {
    let server = MailServer::start().await.unwrap();
    let extra_config = mail_config(&server.url()) + SELLER;
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let concert = json!({ "vat_rate": 19, "refundable": true });
    let region = &mut region_with_spec(spec, 10, concert).await;
    let (buyer, other) = (Buyer::new(region).await, Buyer::new(region).await);
    let sold = buy_for_a_company(region, &buyer, &other).await;
    let id = sold["reservation"].as_str().unwrap();

    let invoice = documents(&buyer, id, 1).await.remove(0);
    let number = invoice["number"].as_str().unwrap();
    assert!(number.starts_with("east-") && number[11..] == *"-000001", "{number}");
    assert_eq!(invoice["buyer"], json!({ "name": "<b>Ebb</b> & Flow", "address": "Quay 1\nPort" }));
    assert_eq!([&invoice["amount"], &invoice["tax"]], [10_000, 1_597]);
    let order = region_api::ReservationId::parse_unverified(id).unwrap();
    assert_eq!(invoice["order"], region_api::OrderNumber::of(&order).to_string());
    assert_eq!(give_address(&buyer, id, ADDRESS).await, 204);
    only_the_buyer_sees_it(region, &server.wait_for(1).await.unwrap()[0].content, &other, id).await;

    let (path, first) = (format!("/v1/reservations/{id}/refund"), &sold["tickets"][0]);
    assert_eq!(buyer.call("POST", &path, &json!({ "tickets": [first] })).await.status, 202);
    let all = documents(&buyer, id, 2).await;
    assert_eq!(all[0], invoice);
    assert_eq!([&all[1]["kind"], &all[1]["corrects"]], ["credit_note", number]);
    assert_eq!(all[1]["lines"], json!([{ "ticket": 1, "amount": 5_000, "tax": 799 }]));
    assert!(server.wait_for(2).await.unwrap()[1].content.contains("Your credit note:"));

    archive_and_forget_keep_them(region).await;
    assert_healthy(region).await;
}

/// Without a seller, orders stay due, and the operator is told why.
async fn assert_due_orders_are_reported(region: &TestRegion) {
    let warnings = region.status().await.unwrap().warnings.join("\n");
    assert!(warnings.contains("issues no invoices for demo"), "{warnings}");
    let not_proven = verify_books(region).await.not_proven.join("\n");
    assert!(not_proven.contains("credit notes of 6 sales and refunds"), "{not_proven}");

    ops(region, "concert close demo").await;
    let refused = try_ops(region, &["concert", "settle", "demo", "--yes", "--wait=0s"]).await;
    let said = String::from_utf8([refused.stdout, refused.stderr].concat()).unwrap();
    assert!(!refused.status.success() && said.contains("6 invoices and credit notes"), "{said}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn killed_nodes_leave_no_gap_and_no_double_in_the_numbers() {
    let (spec, concert) = (TestRegionSpec::default(), json!({ "vat_rate": 7 }));
    let region = &mut region_with_spec(spec, 10, concert).await;
    join_all((0..6).map(|_| async { Buyer::new(region).await.buy(region, 1).await })).await;
    assert_due_orders_are_reported(region).await;

    region.nodes[0].kill();
    let config = std::fs::read_to_string(region.nodes[0].config()).unwrap();
    std::fs::write(region.nodes[0].config(), config + SELLER).unwrap();
    for (point, issued) in
        [("invoices.after_numbers", 0), ("invoices.before_commit", 0), ("invoices.after_commit", 6)]
    {
        region.nodes[0].start_again(&[("BOXOFFICE_NODE_CRASH_AT", point)]).unwrap();
        assert!(region.nodes[0].ends_within(Duration::from_secs(40)).await, "{point}");
        assert_eq!(query_number(region, "SELECT count(*) FROM invoice").await, issued, "{point}");
    }

    region.nodes[0].start_again(&[]).unwrap();
    region.wait_until_ready().await.unwrap();
    ops(region, "concert cancel demo --yes").await;
    ops(region, "concert settle demo --yes").await;
    let numbers =
        "SELECT count(DISTINCT series), array_agg(position ORDER BY position) FROM invoice";
    let row = region.sql().await.unwrap().query_one(numbers, &[]).await.unwrap();
    assert_eq!((row.get(0), row.get(1)), (1_i64, Vec::<i32>::from_iter(1..=12)));
    let proven = verify_books(region).await.proven.join("\n");
    assert!(proven.contains("12 invoices and credit notes"), "{proven}");
}
