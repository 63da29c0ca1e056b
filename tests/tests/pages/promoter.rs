//! Without a terminal, a promoter creates a concert with a presale. A family buys two tickets and
//! gives one away, and the export adds up to the provider's money. The steps of the back office,
//! the waiting list and a sale with touts follow on the same cluster.

use harness::cluster::read_secret;
use harness::local::testing::temporary_folder;
use harness::mail_server::MailServer;
use harness::sandbox::ProviderPaymentsPage;
use harness::{TestCluster, TestClusterSpec};
use lab::test_sale::TestSale as _;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::Duration;
use tests::{wait_until, wait_until_stocked};

use super::console::log_in;
use super::purchases::{come_back, pay_with};
use super::web_phone::{Key, WebPhone};

const CONCERT: &str = "night-ferries";
const TITLE: &str = "<Night> Ferries";
const SELLER: &str =
    "\n[seller]\nname = 'Tide Concerts'\naddress = 'Example Pier 2, Rotterdam'\nvat_id = 'XX1'\n";

async fn start_cluster(mail: &MailServer) -> TestCluster {
    let spec = TestClusterSpec { arbiters: 1, ..Default::default() };
    let folder = temporary_folder("cluster").unwrap();
    let mut cluster = TestCluster::start_without_nodes(spec, folder).await.unwrap();
    let more = format!("{SELLER}[mail]\nsmtp_url = '{}'\nfrom = 'shop@example.org'\n", mail.url());
    for region in &cluster.regions {
        let config = region.node.config();
        std::fs::write(config, std::fs::read_to_string(config).unwrap() + &more).unwrap();
    }
    (0..cluster.regions.len()).for_each(|region| cluster.restart_node(region).unwrap());
    cluster.wait_until_ready().await.unwrap();
    cluster
}

pub(super) async fn fill_all(browser: &WebPhone, texts: &[(&str, &str)]) {
    for (field, text) in texts {
        browser.fill(&format!("#{field}"), text).await;
    }
}

/// Leaves three mistakes, one of them in a folded field.
async fn fill_form(browser: &WebPhone) {
    let concert = [
        ("title", TITLE),
        ("venue", "Tidal Hall"),
        ("address", "Example Quay 1, Rotterdam"),
        ("description", "Songs about </textarea> & harbours.\n\nWith one interval."),
        ("time_zone", "Europe/Amsterdam"),
        ("starts_at", "2047-03-31T02:30"),
        ("presale_opens_at", "2020-01-10T10:00"),
        ("sale_opens_at", "2047-01-12T10:00"),
        ("currency", "EUR"),
        ("vat_rate", "9"),
        ("tier-0-title", "Front seats"),
        ("tier-0-price", "59,505"),
        ("tier-0-total", "100"),
    ];
    fill_all(browser, &concert).await;
    browser.tap("button", "Add a tier").await;
    browser.tap("#remove-tier-1", "").await;
    browser.find("#add-tier:focus", "").await;
    browser.tap("button", "Add a price category").await;
    let child = [("tier-0-category-0-title", "Child"), ("tier-0-category-0-price", "20")];
    fill_all(browser, &child).await;
    browser.tap("summary", "Conditions, fee").await;
    browser.tap("label", "Only with a full-price ticket").await;
    browser.tap("summary", "Other languages").await;
    browser.tap("button", "Add a language").await;
    fill_all(browser, &[("language-0-tag", "de"), ("language-0-title", "Nachtfähren")]).await;
    browser.find("label", "“Child”").await;
    browser.tap("summary", "Codes").await;
    browser.tap("button", "Add a code").await;
    browser.fill("#code-0-text", " FANS-47 ").await;
    browser.tap("label", "Opens the presale").await;
    browser.tap("summary", "Rules").await;
    browser.tap("label", "Buyers may give tickets").await;
    browser.tap("summary", "Limits").await;
    browser.fill("#hold_ms", "15").await;
    browser.tap("summary", "Rules").await;
}

/// With scripts, so only its beginning is sent.
async fn choose_large_poster(browser: &WebPhone) {
    let folder = WebPhone::shared_folder();
    let file = folder.path().join("print.jpg");
    std::fs::File::create(&file).unwrap().set_len(100 << 20).unwrap();
    browser.choose_file("#picture", &file).await;
    browser.tap("button", "Upload").await;
    browser.find("#picture-notes .mistake", "larger than 10 MiB").await;
}

async fn create_concert(cluster: &TestCluster, browser: &mut WebPhone) {
    browser.tap("a", "New concert").await;
    browser.wait_for_heading("New concert").await;
    browser.inspect_wide("empty-form").await;
    fill_form(browser).await;
    choose_large_poster(browser).await;
    browser.tap("button", "Save").await;
    browser.find("[role=alert] a", "Concert starts: Does not exist in Europe/Amsterdam").await;
    browser.find("#hold_ms[aria-invalid] + * .mistake", "with its unit").await;
    browser.inspect_wide("mistakes").await;

    let corrected =
        [("starts_at", "2047-03-31T20:30"), ("tier-0-price", "59,50"), ("hold_ms", "15m")];
    fill_all(browser, &corrected).await;
    browser.tap("[role=alert] a", "Tier 1, Price").await;
    browser.press_at("Number of tickets", Key::Enter).await;
    browser.find("[role=status]", "The concert is saved").await;
    browser.tap("button", "Publish").await;
    browser.find("h1 .tag", "Presale until 12 Jan").await;
    browser.find(&format!(".done #link[value$='/concerts/{CONCERT}']"), "").await;
    browser.inspect_wide("published").await;

    let path = format!("/v1/concerts/{CONCERT}");
    let read = async || cluster.operator().unwrap().get::<Value>(&path).await.unwrap();
    let created = read().await;
    let definition = &created["definition"];
    assert_eq!(definition["starts_at"], "2047-03-31T18:30:00.000Z");
    assert_eq!(
        definition["description"],
        "Songs about </textarea> & harbours.\n\nWith one interval."
    );
    assert_eq!(definition["translations"], json!({ "de": { "title": "Nachtfähren" } }));
    assert_eq!(definition["codes"], json!([{ "code": "FANS-47", "presale": true }]));
    assert_eq!(definition["tiers"][0]["prices"][0]["needs_full_price"], true);

    browser.tap(".head a", "Edit").await;
    browser.wait_for_heading("Edit <Night> Ferries").await;
    browser.find("details:not([open]) summary", "Tickets and prices · 1 tier, 100 tickets").await;
    browser.inspect_wide("edit").await;
    browser.tap("button", "Save").await;
    browser.tap("a[href$=copy]", "").await;
    assert_eq!(read().await, created, "an untouched form changes nothing");
    browser.find(".hint", "The original has FANS-47").await;
    browser.inspect_wide("copy").await;
    browser.tap("a", "Leave without saving").await;
    browser.find("h2", "By tier").await;
}

/// Buys for an adult and a child, and gives a ticket to `friend`. Returns the invoice as text.
async fn buy_and_give(
    cluster: &TestCluster,
    phone: &mut WebPhone,
    friend: &mut WebPhone,
) -> String {
    phone.open(&format!("http://{}/concerts/{CONCERT}", cluster.regions[0].node.public)).await;
    phone.wait_for_heading(TITLE).await;
    phone.find("h2", "Presale: you need a code").await;
    phone.inspect("presale").await;
    phone.fill("#code", "fans 47").await;
    for _ in 0..2 {
        phone.tap("button", "More: Front seats Full price").await;
    }
    phone.tap("#join", "Get tickets").await;
    phone.wait_for_heading("2 tickets are yours until").await;
    let order = phone.address().await;
    super::steppers::change_price(phone, 2, "child").await;
    phone.find("button", "Pay €79.50").await;
    phone.fill("#email", "family@example.org").await;
    phone.photograph("held").await;
    phone.tap("button", "Pay €79.50").await;
    pay_with(phone, "pm_card_visa").await;
    come_back(phone, &order).await;
    phone.wait_for_heading("You have 2 tickets").await;
    phone.photograph("sold").await;

    phone.tap("a", "Receipt and invoice").await;
    phone.find("h1", "Receipt").await;
    wait_until("the receipt has the invoice", async || {
        phone.reload().await;
        phone.text().await.contains("Invoice east-")
    })
    .await;
    let invoice = phone.text().await;
    phone.photograph("invoice").await;

    phone.open(order.as_str()).await;
    phone.tap("a", "Give this ticket away").await;
    phone.tap("button", "Make a link").await;
    phone.wait_for_heading("Send this link").await;
    let link = phone.evaluate("return document.getElementById('link').value", vec![]).await;
    friend.open(link.as_str().unwrap()).await;
    friend.tap("button", "Accept the ticket").await;
    friend.find("p", "This ticket was given to you").await;
    friend.photograph("received").await;
    phone.open(order.as_str()).await;
    phone.find("p", "You gave this ticket away").await;
    phone.photograph("given").await;
    invoice
}

/// The columns of an export by their headings. No cell of this sale has a comma.
async fn download(browser: &WebPhone, kind: &str) -> BTreeMap<String, Vec<String>> {
    let (button, file) = (format!("Download the {kind}"), format!("{CONCERT}-{kind}.csv"));
    let text = browser.download(&button, &file).await;
    let mut lines = text.strip_prefix('\u{feff}').unwrap().lines().map(|line| line.split(','));
    let headings = lines.next().unwrap();
    let mut columns = BTreeMap::<_, Vec<_>>::new();
    for (heading, cell) in lines.flat_map(|line| headings.clone().zip(line)) {
        columns.entry(heading.to_owned()).or_default().push(cell.trim_matches('"').to_owned());
    }
    columns
}

fn sum_cents(column: &[String]) -> i64 {
    column.iter().map(|amount| amount.replace('.', "").parse::<i64>().unwrap()).sum()
}

pub(super) async fn provider_cents(cluster: &TestCluster) -> i64 {
    let sandbox = cluster.cluster_file().sandbox.unwrap();
    let request = cluster.http().get(format!("{}/control/payments", sandbox.url));
    let answer = request.bearer_auth(read_secret(&sandbox.control_token_file).unwrap()).send();
    let page: ProviderPaymentsPage = answer.await.unwrap().json().await.unwrap();
    page.payments.iter().map(|payment| payment.kept).sum()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_promoter_creates_a_presale_whose_export_adds_up_to_the_providers_money() {
    let mail = MailServer::start().await.unwrap();
    let cluster = start_cluster(&mail).await;
    let (mut browser, _) = log_in(&cluster, "promoter").await;
    create_concert(&cluster, &mut browser).await;
    wait_until_stocked(&cluster, CONCERT).await;
    cluster.wait_until_shown(CONCERT).await.unwrap();

    let mut phone = WebPhone::start("promoter-buyer", "en-GB", true).await;
    // The promoter's browser has no session at the shop, so it can be the friend's.
    let overview = browser.address().await;
    let invoice = buy_and_give(&cluster, &mut phone, &mut browser).await;
    // 9 % in €79.50 are €6.56.
    for part in ["Tide Concerts", "Child", "€72.94", "€6.56", "€79.50"] {
        assert!(invoice.contains(part), "{part}: {invoice}");
    }

    browser.open(overview.as_str()).await;
    browser.tap("summary", "Export").await;
    let tickets = download(&browser, "tickets").await;
    let invoices = download(&browser, "invoices").await;
    assert_eq!(tickets["price"], ["59.50", "20.00"]);
    assert_eq!(tickets["category"][1], "child");
    assert_ne!(tickets["transferred"][0], tickets["transferred"][1]);
    assert!(invoice.contains(&format!("Invoice {}", invoices["number"][0])), "{invoices:?}");
    assert_eq!(provider_cents(&cluster).await, 7_950);
    for column in [&tickets["price"], &tickets["at_provider"], &invoices["total"]] {
        assert_eq!(sum_cents(column), 7_950, "{tickets:?} {invoices:?}");
    }
    assert_eq!([sum_cents(&tickets["tax"]), sum_cents(&invoices["tax"])], [656, 656]);

    Box::pin(super::console_shop::run(&cluster, &mut browser, CONCERT)).await;
    browser.open(overview.as_str()).await;
    super::console_codes::run(&mut browser, CONCERT).await;
    Box::pin(super::console_lists::run(&cluster, &mail, &mut browser)).await;
    super::back_office::run(&cluster, &mail, &mut browser).await;
    Box::pin(super::waiting_list::run(&cluster, &mail, &mut phone)).await;
    drop(phone);
    Box::pin(super::touts::run(&cluster, &mail, &browser)).await;
    Box::pin(super::console_review::run(&cluster, &mut browser)).await;
    cluster.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    let books = cluster.verify().await.unwrap();
    assert!(books.ok, "{:#?}", books.problems);
}
