//! Every kind of document as XML by EN 16931: in the mail, on the receipt and from the commands.
//! `packages/checks/e-invoices.sh` runs the standard's rules over the files of this test.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use serde_json::json;
use std::path::Path;
use tests::buyer::{Buyer, change_payment};
use tests::raw_http::ask;
use tests::wait_until;

use super::export::{cells, read_csv, try_command};
use super::fixtures::*;
use super::invoices::{attachment, links_in};
use super::mails::{ADDRESS, give_address, mail_config};

const SELLER: &str = "\n[seller]\nname = 'Tide'\naddress = 'Quay 1, Kiel'\ncountry = 'DE'\n";
const E_INVOICES: &str = "vat_id = 'DE123456789'\ne_invoices = true\n";
const FIRM: &str = "--billing-name Ebb --billing-address Port --billing-country NL --vat-id NL1B01";
const EXPORT: &str = "invoice export --from 2020-01-01 --to 2999-12-31";

/// Runs a command, and returns its standard error.
async fn run(region: &TestRegion, command: &str, succeeds: bool) -> String {
    let output = try_command(region, command).await;
    assert_eq!(output.status.success(), succeeds, "{command}: {output:?}");
    String::from_utf8(output.stderr).unwrap()
}

/// Waits until there are so many documents, and all money has moved. Returns a field of the last.
async fn newest(region: &TestRegion, count: i64, field: &str) -> String {
    let issued = "SELECT count(*) FROM invoice
                  WHERE NOT EXISTS (SELECT FROM refund WHERE done_at IS NULL)";
    wait_until("the documents are issued", async || query_number(region, issued).await == count)
        .await;
    let last = "SELECT document ->> $1::text FROM invoice ORDER BY position DESC LIMIT 1";
    region.sql().await.unwrap().query_one(last, &[&field]).await.unwrap().get(0)
}

async fn sell_for_cash(region: &TestRegion, flags: &str, succeeds: bool) -> String {
    let file = region.folder().join(format!("{}.pdf", uuid::Uuid::new_v4()));
    let command = format!("ticket issue {flags} --paid-by cash --reason door --output");
    run(region, &format!("{command} {}", file.display()), succeeds).await
}

/// Buys two full tickets and a child's. Returns the payment's intent.
async fn buy_for_a_firm(region: &TestRegion) -> String {
    let buyer = Buyer::new(region).await;
    let id = buyer.hold(3).await;
    let firm = json!({ "name": "<Ebb> & Flow", "address": "Quay 1\nPort", "country": "de" });
    let prices = json!({ "prices": ["full", "full", "child"] });
    for (part, body) in [("prices", prices), ("billing-address", firm)] {
        let answer = buyer.call("PUT", &format!("/v1/reservations/{id}/{part}"), &body).await;
        assert!(answer.status < 300, "{}", answer.text());
    }
    assert_eq!(give_address(&buyer, &id, ADDRESS).await, 204);
    let payment = buyer.payment(&id).await;
    buyer.confirm(region, &payment).await;
    payment["intent"].as_str().unwrap().to_owned()
}

/// Issues documents 1 to 4, and turns e-invoices on after the second.
async fn a_correction_gives_an_earlier_order_its_xml(region: &mut TestRegion) {
    let create = "concert create demo --tier A=20@50.00EUR --tier B=5@9.00EUR --fee A=2.50EUR \
                  --price A:child=25.00EUR --vat-rate 19 --opens now --vat-id=";
    assert!(run(region, create, false).await.contains("invoices without your VAT id"));
    let fraction = create.replace("--vat-rate 19", "--vat-rate 0.19") + "DE123456789";
    assert!(run(region, &fraction, false).await.contains("0.19 % of tax"));
    assert!(!run(region, &format!("{create}DE123456789"), true).await.contains("warning"));
    sell_for_cash(region, "demo --tier A", true).await;
    sell_for_cash(region, &format!("demo --tier A {FIRM}"), true).await;
    let number = newest(region, 2, "number").await;

    region.nodes[0].kill();
    let config = std::fs::read_to_string(region.nodes[0].config()).unwrap();
    std::fs::write(region.nodes[0].config(), config + E_INVOICES).unwrap();
    region.nodes[0].start_again(&[]).unwrap();
    region.wait_until_ready().await.unwrap();
    let said = run(region, &format!("invoice xml {number}"), false).await;
    assert!(said.contains("e-invoices were off"), "{said}");
    run(region, "invoice correct demo --all --reason xml --yes", true).await;
    assert_eq!(newest(region, 4, "is_correction").await, "true");
}

async fn mail_receipt_and_command_have_the_same_file(region: &TestRegion, mail: &str) {
    let name = format!("{}.xml", newest(region, 5, "number").await);
    let (mailed, file) = (attachment(mail, &name), region.folder().join(&name));
    let number = name.trim_end_matches(".xml");
    run(region, &format!("invoice xml {number} --output {}", file.display()), true).await;
    assert_eq!(std::fs::read_to_string(file).unwrap().as_bytes(), mailed);

    let page = ask(region.public(), "GET", &links_in(mail)[1], &[], b"").await.text();
    let link = format!("\"{name}\" href=\"data:application/xml;base64,{}", STANDARD.encode(mailed));
    assert!(page.contains(&link), "{page}");
}

/// Issues documents 6 to 13.
async fn money_goes_back_in_every_way(region: &TestRegion, intent: &str) {
    let change = async |intent: &str, what: &str| {
        change_payment(region.http(), &region.cluster_file(), intent, what).await;
    };
    let order = newest(region, 5, "order").await;
    for (command, flags, count) in [
        ("ticket refund", "--ticket 3", 6),
        ("ticket refund", "--amount 5.00EUR", 7),
        ("invoice correct", "--vat-rate 7", 9),
    ] {
        run(region, &format!("{command} demo {order} {flags} --reason r --yes"), true).await;
        newest(region, count, "number").await;
    }
    change(intent, "refund?amount=700").await;
    newest(region, 10, "number").await;
    run(region, &format!("ticket refund demo {order} --reason r --yes"), true).await;
    newest(region, 11, "number").await;

    let disputed = buy_for_a_firm(region).await;
    newest(region, 12, "number").await;
    change(&disputed, "dispute").await;
    change(&disputed, "dispute-lost").await;
    newest(region, 13, "number").await;
}

/// Issues documents 14 to 16.
async fn the_box_office_sells_other_products(region: &TestRegion) {
    let days = "--tier fri=5@9.00EUR --tier sat=5@9.00EUR --pass both=fri+sat@15.00EUR \
                --starts 2099-06-12T18:00Z --admits fri=2099-06-12T18:00Z/4h \
                --admits sat=2099-06-13T18:00Z/4h --vat-rate 8.1";
    for (name, tier, flags) in [
        ("festival", "both", days),
        ("train", "second-1-2", "--stops Kiel,Ulm --class second=5@12.00EUR --vat-rate 7"),
        ("exempt", "A", "--tier A=5@10.00EUR --vat-rate 0 --vat-exemption Culture"),
    ] {
        run(region, &format!("concert create {name} {flags} --opens now"), true).await;
        sell_for_cash(region, &format!("{name} --tier {tier} {FIRM}"), true).await;
    }
    let stateless = "demo --tier A --billing-name Ebb --billing-address Port";
    assert!(sell_for_cash(region, stateless, false).await.contains("needs its country"));
    newest(region, 16, "number").await;
}

/// The text of the first element with this name.
fn element<'a>(xml: &'a str, name: &str) -> &'a str {
    let before = xml.split_once(&format!("</cbc:{name}>")).expect(name).0;
    before.rsplit_once('>').unwrap().1
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_kind_of_document_is_an_e_invoice_with_the_totals_of_the_export() {
    let server = MailServer::start().await.unwrap();
    let extra_config = mail_config(&server.url()) + SELLER;
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = &mut TestRegion::start(spec).await.unwrap();
    a_correction_gives_an_earlier_order_its_xml(region).await;
    let intent = buy_for_a_firm(region).await;
    let mail = server.wait_for(1).await.unwrap().remove(0).content;
    mail_receipt_and_command_have_the_same_file(region, &mail).await;
    money_goes_back_in_every_way(region, &intent).await;
    the_box_office_sells_other_products(region).await;

    let folder = region.folder().join("files");
    let command = format!("{EXPORT} --xml {0} --pdf {0}", folder.display());
    let (said, lines) = (run(region, &command, true).await, read_csv(region, EXPORT).await);
    let without = format!("says why: {}, {}\n", lines[1]["number"], lines[2]["number"]);
    assert!(said.contains(&without), "{said}");
    assert_eq!(std::fs::read_dir(&folder).unwrap().count(), 16 + 13);
    for line in &lines[3..] {
        let name = format!("{}.xml", line["number"]);
        let xml = std::fs::read_to_string(folder.join(&name)).unwrap();
        let totals = ["TaxInclusiveAmount", "TaxAmount", "Percent"].map(|it| element(&xml, it));
        assert_eq!(totals.join("|"), cells(line, "total tax vat_rate").replace('-', ""), "{xml}");
        assert_eq!(xml.contains("<CreditNote "), line["total"].starts_with('-'), "{xml}");
        let reference = format!("<cac:InvoiceDocumentReference><cbc:ID>{}<", line["corrects"]);
        assert_eq!(xml.contains(&reference), !line["corrects"].is_empty(), "{xml}");
        if let Some(kept) = std::env::var_os("E_INVOICE_FOLDER") {
            std::fs::write(Path::new(&kept).join(name), xml).unwrap();
        }
    }
}
