//! A billing address on the page of a hold, and the documents on the receipt.

use harness::{TestRegion, TestRegionSpec};
use serde_json::json;
use tests::buyer::change_payment;
use tests::wait_until;

use super::purchases::{come_back, join, pay_with};
use super::shop::concert_definition;
use super::web_phone::WebPhone;

const SELLER: &str = "\n[seller]\nname = 'Tide Concerts'\naddress = 'Example Pier 2, Rotterdam'\n\
                      vat_id = 'NL000099998B57'\ncountry = 'NL'\ne_invoices = true\n";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_without_scripts_gives_a_billing_address_and_shows_the_documents() {
    let spec = TestRegionSpec { extra_config: SELLER.to_owned(), ..TestRegionSpec::default() };
    let region = TestRegion::start(spec).await.unwrap();
    let mut concert = concert_definition("The Night Ferries", json!({ "vat_rate": 9 }));
    concert["tiers"][0]["fee"] = json!(350);
    region.create_concert("ferries", concert).await.unwrap();
    let mut phone = WebPhone::start("invoices", "en-GB", false).await;
    phone.open(&format!("http://{}/concerts/ferries", region.public())).await;
    join(&phone, "Get tickets").await;
    phone.reload_until_heading("2 tickets are yours until").await;
    let reservation = phone.address().await;

    phone.tap("summary", "Add an address for your invoice").await;
    phone.fill("#billing-name", "<Ebb> & Flow").await;
    phone.tap("button", "Pay €240.00").await;
    phone.find("#billing[open] [role=alert]", "Enter an address").await;
    phone.find("#billing-name[value='<Ebb> & Flow']", "").await;
    phone.find("#billing-country-wrong", "Enter the two letters of your country").await;
    phone.inspect("billing").await;
    phone.fill("#billing-country", "be").await;
    phone.fill("#billing-address", "Example Quay 1\nRotterdam").await;
    phone.tap("button", "Pay €240.00").await;
    phone.find("button[value=pm_card_visa]", "").await;
    phone.open(reservation.as_str()).await;
    phone.find("#billing-address", "Example Quay 1").await;
    phone.tap("button", "Pay €240.00").await;
    pay_with(&phone, "pm_card_visa").await;
    come_back(&phone, &reservation).await;
    phone.reload_until_heading("You have 2 tickets").await;

    let sql = region.sql().await.unwrap();
    let paid = sql.query_one("SELECT intent FROM reservation", &[]).await.unwrap();
    change_payment(region.http(), &region.cluster_file(), paid.get(0), "refund?amount=1000").await;
    let issued = async || sql.query("SELECT FROM invoice", &[]).await.unwrap().len() == 2;
    wait_until("both documents are issued", issued).await;
    phone.tap("a", "Receipt and invoice").await;
    phone.find("h2", "Credit note east-").await;
    let text = phone.text().await;
    for part in ["<Ebb> & Flow", "NL000099998B57", "VAT 9%", "€220.18", "€19.82", "€9.17"] {
        assert!(text.contains(part), "{part}: {text}");
    }
    phone.inspect("receipt").await;
    let first = "SELECT (document ->> 'number') || '.xml' FROM invoice WHERE position = 1";
    let name: String = sql.query_one(first, &[]).await.unwrap().get(0);
    let xml = phone.download("Download for your accounting program", &name).await;
    assert!(xml.contains(">240.00</cbc:TaxInclusiveAmount>"), "{xml}");

    phone.tap("a", "Change the address on your invoice").await;
    phone.find("#billing-address", "Example Quay 1").await;
    phone.fill("#billing-country", "lu").await;
    phone.inspect("billing-change").await;
    phone.tap("button", "Issue a new invoice").await;
    phone.find("article p", "No money goes back").await;
    phone.find("article p", "LU").await;
    phone.tap("footer summary", "Language").await;
    phone.tap("footer a[lang=zh-Hans]", "").await;
    phone.find("h2", "红字发票 east-").await;
}
