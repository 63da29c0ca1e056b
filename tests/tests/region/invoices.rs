//! Invoices from the billing address to the archive, and nodes that die while they number them.

use super::fixtures::*;
use super::mails::{ADDRESS, give_address, mail_config};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use futures::future::join_all;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use std::time::Duration;
use tests::buyer::{Buyer, change_payment};
use tests::crowd::verify_books;
use tests::raw_http::ask;
use tests::wait_until;

pub(super) const SELLER: &str =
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
    documents(buyer, &id, 1).await;
    assert_eq!(buyer.call("PUT", &path, &company).await.status, 204, "the same changes nothing");
    assert_eq!(buyer.call("DELETE", &path, &Value::Null).await.status, 409);
    sold
}

/// The paths of a mail's links: to the order, and to its receipt.
pub(super) fn links_in(mail: &str) -> [String; 2] {
    let links = mail.lines().filter(|line| line.contains("?key="));
    let paths = links.map(|link| link[link.find("/r/").unwrap()..].replacen("=3D", "=", 1));
    paths.collect::<Vec<_>>().try_into().unwrap()
}

/// The content of the file that a mail has for a document.
fn attached_file(mail: &str, document: &Value) -> Vec<u8> {
    attachment(mail, &format!("{}.pdf", document["number"].as_str().unwrap()))
}

pub(super) fn attachment(mail: &str, name: &str) -> Vec<u8> {
    let part = mail.split_once(name).expect("the document is attached").1;
    let encoded = part.split_once("\n\n").unwrap().1.split("--").next().unwrap();
    // The server takes a last `=` for a wrapped line.
    STANDARD_NO_PAD.decode(encoded.replace(['\n', '='], "")).unwrap()
}

/// A link in a mail shows the invoice on another device, and nobody else sees it.
async fn only_the_buyer_sees_it(region: &TestRegion, link: &str, other: &Buyer, id: &str) {
    let open =
        async |link| ask(region.public(), "GET", link, &[("accept", "text/html")], b"").await;
    let page = open(link).await.text();
    for text in ["Invoice east-", "&lt;b&gt;Ebb&lt;/b&gt; &amp; Flow", "XX123", "€84.03", "€15.97"]
    {
        assert!(page.contains(text), "{text}: {page}");
    }

    let is_archived = query_number(region, "SELECT count(archived_at) FROM concert").await == 1;
    let (receipt, key) = link.split_once("?key=").unwrap();
    let wrong_key = format!("{receipt}?key={}", key.chars().rev().collect::<String>());
    for link in [receipt, &wrong_key] {
        let status = open(link).await.status;
        assert!(matches!(status, 401 | 403) || is_archived && status == 404, "{link}: {status}");
    }
    let path = format!("/v1/reservations/{id}/invoices");
    assert_eq!(other.call("GET", &path, &Value::Null).await.status, 403);
}

async fn the_archive_keeps_them(region: &TestRegion) {
    let data = ops(region, &format!("people export --email {ADDRESS}")).await.to_string();
    assert_eq!(data.matches("Quay 1").count(), 3, "the address and two documents: {data}");

    let folder = region.folder().join("books");
    ops(region, "concert cancel demo --yes").await;
    ops(region, "concert settle demo --yes").await;
    ops(region, &format!("concert archive demo --yes --into {}", folder.display())).await;
    let file = folder.join("demo.archive");
    assert_eq!(ops(region, &format!("verify --archive {}", file.display())).await["ok"], true);
    let keys = harness::cluster::secrets::read_master_keys(&region.cluster_file().master_keys_file);
    let (file, keys) = (std::fs::read(file).unwrap(), keys.unwrap().archive_public_keys());
    let archive: Value = region_api::archive_file::open_archive(&file, &keys).unwrap();
    assert_eq!(archive["version"], 14);
    assert_eq!(archive["records"]["books"][0]["invoices"].as_array().unwrap().len(), 3);
    assert!(!archive.to_string().contains("Quay 1"));

    assert_eq!(query_number(region, "SELECT count(*) FROM reservation").await, 0);
    let named = "SELECT count(*) FROM invoice WHERE document -> 'buyer' ->> 'name' LIKE '%Ebb%'";
    assert_eq!(query_number(region, named).await, 3);
}

/// A node removes old contacts and the addresses of recipients when it starts.
async fn restart_until_none(region: &mut TestRegion, count: &str) {
    region.nodes[0].kill();
    region.nodes[0].start_again(&[]).unwrap();
    region.wait_until_ready().await.unwrap();
    wait_until("the rows are gone", async || query_number(region, count).await == 0).await;
}

async fn an_operator_prints_it_again(region: &TestRegion, number: &str, mailed: &[u8]) {
    let file = region.folder().join("invoice.pdf");
    let output = file.to_str().unwrap();
    for (wrong, why) in [("124", "write the number"), ("east-bbbbbb-000001", "credit note")] {
        let refused = try_ops(region, &["invoice", "pdf", wrong, "--output", output]).await;
        let said = String::from_utf8(refused.stderr).unwrap();
        assert!(!refused.status.success() && said.contains(why), "{said}");
    }

    ops(region, &format!("invoice pdf {number} --output {output}")).await;
    assert!(mailed.starts_with(b"%PDF") && std::fs::read(&file).unwrap() == mailed);
    let audited = "SELECT count(*) FROM operator_action WHERE action = 'print invoice'";
    assert_eq!(query_number(region, audited).await, 1);
}

/// The address finds all documents until the person is forgotten. That also ends the link.
async fn only_forget_ends_the_access(region: &TestRegion, link: &str, count: i64) {
    let export = format!("people export --email {}", ADDRESS.to_uppercase());
    let found = async || {
        let data = ops(region, &export).await;
        data["regions"]["east"]["invoices"].as_array().unwrap().len() as i64
    };
    let open = async || ask(region.public(), "GET", link, &[], b"").await.text();
    assert_eq!(found().await, count);
    assert_eq!(open().await.matches("<article class=\"invoice").count() as i64, count);

    ops(region, &format!("people forget --email {ADDRESS} --yes")).await;
    assert_eq!(found().await, 0);
    assert!(!open().await.contains("Invoice east-"));
    assert_eq!(query_number(region, "SELECT count(*) FROM billing_address").await, 0);
    assert_eq!(query_number(region, "SELECT count(*) FROM invoice").await, count);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sale_ends_with_its_invoice_and_its_mail_although_every_wake_up_is_lost() {
    let server = MailServer::start().await.unwrap();
    let extra_config = mail_config(&server.url()) + SELLER;
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = &mut region_with_spec(spec, 10, json!({ "vat_rate": 19 })).await;
    region.nodes[0].kill();
    region.nodes[0].start_again(&[("BOXOFFICE_NODE_SWITCH_OFF", "tasks.wake_ups")]).unwrap();
    region.wait_until_ready().await.unwrap();

    let buyer = Buyer::new(region).await;
    let id = buyer.hold(1).await;
    assert_eq!(give_address(&buyer, &id, ADDRESS).await, 204);
    buyer.confirm(region, &buyer.payment(&id).await).await;
    buyer.until(&id, &["sold"]).await;
    let invoice = documents(&buyer, &id, 1).await.remove(0);
    let mail = server.wait_for(1).await.unwrap().remove(0).content;
    assert!(attached_file(&mail, &invoice).starts_with(b"%PDF"));

    let left = "SELECT (SELECT count(*) FROM sale_to_roll_up) + (SELECT count(*) FROM outbox)
        + (SELECT count(*) FROM summary_due)";
    wait_until("no work is left", async || query_number(region, left).await == 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_invoice_without_a_billing_address_outlasts_the_contact() {
    let server = MailServer::start().await.unwrap();
    let extra_config = mail_config(&server.url()) + SELLER;
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = &mut region_with_spec(spec, 10, json!({ "vat_rate": 19 })).await;
    let buyer = Buyer::new(region).await;
    let id = buyer.hold(1).await;
    assert_eq!(give_address(&buyer, &id, ADDRESS).await, 204);
    buyer.confirm(region, &buyer.payment(&id).await).await;
    let mail = server.wait_for(1).await.unwrap().remove(0).content;
    assert!(attached_file(&mail, &documents(&buyer, &id, 1).await[0]).starts_with(b"%PDF"));

    let sql = region.sql().await.unwrap();
    sql.batch_execute("UPDATE concert SET starts_at = now() - interval '31 days'").await.unwrap();
    restart_until_none(region, "SELECT count(*) FROM contact").await;

    only_forget_ends_the_access(region, &links_in(&mail)[1], 1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_friend_s_address_reaches_no_other_order_of_the_buyer_also_in_an_archive() {
    let server = MailServer::start().await.unwrap();
    let extra_config = mail_config(&server.url()) + SELLER;
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = &region_with_spec(spec, 10, json!({ "vat_rate": 19 })).await;
    let buyer = Buyer::new(region).await;
    let own = buy_for_a_company(region, &buyer, &Buyer::new(region).await).await;
    let gift = buyer.buy(region, 1).await;
    for (order, email) in [(own, ADDRESS), (gift, "kim@example.net")] {
        assert_eq!(give_address(&buyer, order["reservation"].as_str().unwrap(), email).await, 204);
    }
    let export = ops(region, "people export --email kim@example.net").await;
    assert_eq!(export["regions"]["east"]["reservations"].as_array().unwrap().len(), 1);
    assert!(!export.to_string().contains("Quay") && !export.to_string().contains(ADDRESS));

    let folder = region.folder().join("books");
    ops(region, "concert cancel demo --yes").await;
    ops(region, "concert settle demo --yes").await;
    ops(region, &format!("concert archive demo --yes --into {}", folder.display())).await;
    let archived = async |email: &str| {
        let command = format!("people export --email {email} --archives {}", folder.display());
        let orders = ops(region, &command).await["archived_orders"].take();
        let orders = orders.as_array().unwrap().iter();
        Vec::from_iter(orders.map(|it| it["reservation"]["quantity"].as_u64().unwrap()))
    };
    assert_eq!(archived("kim@example.net").await, [1]);
    ops(region, "people forget --email kim@example.net --yes").await;
    assert_eq!((archived("kim@example.net").await, archived(ADDRESS).await), (vec![], vec![2]));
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
    let mail = server.wait_for(1).await.unwrap().remove(0).content;
    let links = links_in(&mail);
    only_the_buyer_sees_it(region, &links[1], &other, id).await;

    let (path, first) = (format!("/v1/reservations/{id}/refund"), &sold["tickets"][0]);
    assert_eq!(buyer.call("POST", &path, &json!({ "tickets": [first] })).await.status, 202);
    let all = documents(&buyer, id, 2).await;
    assert_eq!(all[0], invoice);
    assert_eq!([&all[1]["kind"], &all[1]["corrects"]], ["credit_note", number]);
    assert_eq!(all[1]["lines"], json!([{ "ticket": 1, "amount": 5_000, "tax": 799 }]));
    let refund_mail = server.wait_for(2).await.unwrap().remove(1).content;
    assert!(mail.contains("Your invoice:") && refund_mail.contains("Your credit note:"));
    assert!(attached_file(&refund_mail, &all[1]).starts_with(b"%PDF"));

    the_archive_keeps_them(region).await;
    assert_eq!(documents(&buyer, id, 3).await[..2], all[..]);
    only_the_buyer_sees_it(region, &links[1], &other, id).await;
    restart_until_none(region, "SELECT count(email) FROM invoice_recipient").await;
    for link in &links {
        only_the_buyer_sees_it(region, link, &other, id).await;
    }
    an_operator_prints_it_again(region, number, &attached_file(&mail, &invoice)).await;
    only_forget_ends_the_access(region, &links[1], 3).await;
    assert_healthy(region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn late_invoices_credit_notes_without_tickets_and_corrections_are_mailed() {
    let server = MailServer::start().await.unwrap();
    let extra_config = mail_config(&server.url());
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = &mut region_with_spec(spec, 10, json!({ "vat_rate": 19, "vat_id": "AT2" })).await;
    let (buyer, sql) = (Buyer::new(region).await, region.sql().await.unwrap());
    let id = buyer.hold(1).await;
    buyer.confirm(region, &buyer.payment(&id).await).await;
    buyer.until(&id, &["sold"]).await;
    assert_eq!(give_address(&buyer, &id, ADDRESS).await, 204);
    let sent = "SELECT count(*) FROM notification WHERE state = 'delivered'";
    wait_until("the tickets are sent", async || query_number(region, sent).await == 1).await;
    let check_mail = async |mails: usize, count: usize, text: &str| {
        let mail = server.wait_for(mails).await.unwrap().remove(mails - 1).content;
        assert!(mail.contains(text), "{text}: {mail}");
        for document in documents(&buyer, &id, count).await {
            assert!(attached_file(&mail, &document).starts_with(b"%PDF"));
            let seller = &document["seller"];
            assert_eq!([&seller["vat_id"], &seller["time_zone"]], ["AT2", "Asia/Seoul"]);
        }
    };

    let config = std::fs::read_to_string(region.nodes[0].config()).unwrap() + SELLER;
    std::fs::write(region.nodes[0].config(), config + "time_zone = 'Asia/Seoul'\n").unwrap();
    restart_until_none(region, "SELECT count(*) FROM invoice_due").await;
    check_mail(2, 1, "is paid.").await;

    let paid = sql.query_one("SELECT intent FROM reservation", &[]).await.unwrap();
    change_payment(region.http(), &region.cluster_file(), paid.get(0), "refund?amount=1000").await;
    check_mail(3, 2, "10.00 that you get back").await;

    let path = format!("/v1/reservations/{id}/billing-address");
    let give = async |house: usize| {
        let company = json!({ "name": "Ebb", "address": format!("Quay {house}") });
        buyer.call("PUT", &path, &company).await.status
    };
    for house in 1..=3 {
        assert_eq!([give(house).await, give(house).await], [204, 204]);
        check_mail(3 + house, 2 + 2 * house, "40.00 replaces").await;
    }
    assert_eq!(give(4).await, 409);
    assert_eq!(query_number(region, "SELECT count(*) FROM notification").await, 6);
    assert!(verify_books(region).await.proven.join("\n").contains("8 invoices and credit notes"));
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
