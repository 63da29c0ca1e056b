//! The operators' console through a whole sale on a real cluster: before it, during it, with a lost
//! region and another leader, and after it.

use arbiter_api::SalesOverview;
use arbiter_api::overview::{CountBounds, RegionCondition};
use harness::cluster::read_secret;
use harness::{TestCluster, TestClusterSpec, program};
use lab::test_sale::TestSale as _;
use serde_json::{Value, json};
use std::process::Command;
use std::time::Duration;
use tests::buyer::{Buyer, pay, reservation};
use tests::{wait_until, wait_until_stocked};
use uuid::Uuid;

use super::shop::{LONG_TITLE, concert_definition};
use super::team;
use super::web_phone::WebPhone;

const CONCERT: &str = "night-ferries";

async fn start_sale(arbiters: u64, definition: Value) -> TestCluster {
    let spec = TestClusterSpec { regions: vec!["east", "west"], arbiters, ..Default::default() };
    let cluster = TestCluster::start(spec).await.unwrap();
    cluster.create_concert(CONCERT, definition).await.unwrap();
    wait_until_stocked(&cluster, CONCERT).await;
    cluster
}

async fn overview(cluster: &TestCluster) -> SalesOverview {
    cluster.operator().unwrap().get("/v1/overview").await.unwrap()
}

fn operator_token(cluster: &TestCluster) -> String {
    read_secret(&cluster.cluster_file().arbiter_token_file.unwrap()).unwrap()
}

/// Logs in at the only arbiter. Returns the browser and the console's address.
pub(super) async fn log_in(cluster: &TestCluster, photos: &'static str) -> (WebPhone, String) {
    let console = format!("{}/console", cluster.members()[0].operator_url);
    let mut browser = WebPhone::for_operators(photos).await;
    browser.open(&console).await;
    browser.inspect_wide("login").await;
    browser.fill("#token", &operator_token(cluster)).await;
    browser.tap("button", "Log in").await;
    browser.find("button", "Log out").await;
    (browser, console)
}

/// Buys two tickets. Returns the texts by which an operator may look for the order.
async fn buy(cluster: &TestCluster, region: usize, email: &str) -> [String; 4] {
    let buyer = Buyer::at(cluster.regions[region].node.public).await;
    let id = reservation(&buyer.ask_for(CONCERT, "front", Uuid::new_v4(), 2).await);
    buyer.until(&id, &["held"]).await;
    // These regions have no mail server, so they would not keep an address that the buyer gives.
    let give =
        "INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
                SELECT concert_id, entry, user_hash, $1, 'Ann', $2, 'en' FROM reservation";
    let database = cluster.sql(region).await.unwrap();
    assert_eq!(database.execute(give, &[&id, &email]).await.unwrap(), 1);
    let payment = buyer.payment(&id).await;
    pay(cluster.http(), &cluster.sandbox_url, &payment).await;
    let sold = buyer.until(&id, &["sold"]).await;
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    [id, text(&sold["tickets"][0]), text(&payment["intent"]), email.to_uppercase()]
}

async fn go_through_readiness(cluster: &TestCluster, browser: &mut WebPhone, console: &str) {
    browser.open(&format!("{console}/concerts/{CONCERT}/readiness")).await;
    browser.tap("summary", "Checks for your engineer").await;
    browser.find("#technical h3", "Books, not known").await;
    browser.find("#technical code", "cargo ops backup create").await;
    // The page makes the regions call the provider, and shows the result by itself.
    browser.find("#failed-checks h3", "They are in test mode").await;
    browser.find("#failed-checks h3", "has \u{50000} (U+50000)").await;
    let mut verify = Command::new(program("ops").unwrap());
    verify.arg("--home").arg(cluster.write_cluster_file().unwrap()).arg("verify");
    let verified = tokio::task::spawn_blocking(move || verify.output().unwrap()).await.unwrap();
    assert!(verified.status.success(), "{verified:?}");
    browser.tap("#passed summary", "").await;
    for passed in ["Times", "Tickets", "Regions", "Clocks", "Certificates", "Books"] {
        browser.find(".passed-checks dt", passed).await;
    }
    browser.inspect_wide("readiness").await;
}

async fn find_order(browser: &mut WebPhone, console: &str, texts: &[String; 4]) {
    let unknown = "nobody@example.org".to_owned();
    for text in std::iter::once(&unknown).chain(texts) {
        browser.open(&format!("{console}/order")).await;
        browser.fill("#order", text).await;
        browser.tap("button", "Find").await;
        if *text == unknown {
            browser.find("h2", "No order was found").await;
            continue;
        }
        browser.find("h3", "night-ferries in west: sold, €240.00").await;
        let page = browser.text().await;
        for step in ["Joined the queue", "2 of tier front", &texts[2], "Tickets sold", &texts[1]] {
            assert!(page.contains(step), "{step}\n{page}");
        }
        assert_eq!(browser.address().await.as_str(), format!("{console}/order"));
    }
    browser.inspect_wide("order").await;
}

async fn download_exports(cluster: &TestCluster, browser: &WebPhone, console: &str, ticket: &str) {
    browser.open(&format!("{console}/concerts/{CONCERT}/overview")).await;
    browser.tap("summary", "Export").await;
    let tickets = browser.download("Download the tickets", "night-ferries-tickets.csv").await;
    assert!(
        tickets.starts_with("\u{feff}order,time,") && tickets.lines().count() == 3,
        "{tickets}"
    );
    let line = tickets.lines().find(|line| line.contains(ticket)).unwrap();
    assert!(line.contains(",120.00,") && line.contains("ann@example.org"), "{line}");

    browser.tap("label", "With semicolons").await;
    let invoices = browser.download("Download the invoices", "night-ferries-invoices.csv").await;
    assert!(invoices.starts_with("\u{feff}number;time;"), "{invoices}");
    for region in [0, 1] {
        let audited = "SELECT DISTINCT action FROM operator_action WHERE action LIKE 'export %'";
        assert_eq!(cluster.sql(region).await.unwrap().query(audited, &[]).await.unwrap().len(), 2);
    }
}

/// In a pause, with one waiting buyer in each region. Begins and ends on Live.
async fn end_the_queue(cluster: &TestCluster, browser: &WebPhone, console: &str) {
    let mut waiting = Vec::new();
    for region in &cluster.regions {
        let (buyer, path) =
            (Buyer::at(region.node.public).await, format!("/v1/concerts/{CONCERT}"));
        let shown = async || buyer.call("GET", &path, &Value::Null).await.json();
        wait_until("the pause", async || shown().await["paused"] == true).await;
        let id = reservation(&buyer.ask_for(CONCERT, "front", Uuid::new_v4(), 2).await);
        wait_until("the join is counted", async || shown().await["queue"]["waiting"] == 1).await;
        waiting.push((buyer, id));
    }

    browser.tap("summary", "End the queue").await;
    browser.tap("a", "End the queue").await;
    browser.wait_for_heading("End the queue for 2 buyers?").await;
    browser.tap("button", "End the queue").await;
    browser.wait_for_heading("The queue has ended").await;
    for (buyer, id) in waiting {
        assert_eq!(buyer.until(&id, &["rejected"]).await["reason"], "sold_out");
    }
    browser.open(console).await;
}

async fn end_the_queue_without_east(browser: &WebPhone, console: &str) {
    browser.open(&format!("{console}/concerts/{CONCERT}/end-queue")).await;
    browser.find("p", "east does not answer: its buyers are not counted").await;
    browser.tap("button", "End the queue").await;
    browser.wait_for_heading("The queue has not ended everywhere").await;
    browser.find("p", "east does not answer: its buyers may still wait").await;
    browser.open(console).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_operator_prepares_watches_and_ends_a_sale_in_a_browser() {
    // No font has the last character.
    let venue = json!({ "venue": "달빛 극장 \u{50000}", "time_zone": "Asia/Seoul" });
    let mut cluster = start_sale(1, concert_definition(LONG_TITLE, venue)).await;
    let (mut browser, console) = log_in(&cluster, "console").await;
    go_through_readiness(&cluster, &mut browser, &console).await;

    // Figures change without a reload, and text in a form stays.
    browser.open(&console).await;
    browser.fill("#notice", "Doors open late").await;
    let order = buy(&cluster, 1, "ann@example.org").await;
    browser.find(".legend .sold", "2 sold").await;
    browser.find("#demand tr:last-child td:nth-of-type(2)", "2 tickets").await;
    browser.inspect_wide("selling").await;
    // It also outlasts the session.
    browser.command("Network.clearBrowserCookies", json!({})).await;
    browser.find("#offline", "").await;
    browser.tap("button", "Show the message").await;
    browser.fill("dialog [name=token]", &operator_token(&cluster)).await;
    browser.tap("dialog button", "Log in and send").await;
    browser.find("p", "Buyers now see: “Doors open late”").await;
    browser.tap("button", "Pause the sale").await;
    browser.find(".headline", "The sale is paused").await;
    end_the_queue(&cluster, &browser, &console).await;
    browser.tap("button", "Resume the sale").await;
    browser.find("button", "Pause the sale").await;
    find_order(&mut browser, &console, &order).await;
    download_exports(&cluster, &browser, &console, &order[1]).await;
    browser.tap("summary", "Cancellation").await;
    browser.tap("a", "Cancel the concert").await;
    browser.fill("#concert", "another").await;
    browser.tap("button", "Cancel the concert").await;
    browser.wait_for_heading("This was not done").await;
    browser.open(&format!("{console}/concerts/unknown/overview")).await;
    browser.wait_for_heading("This was not found").await;
    let logs = [cluster.arbiters[0].log(), cluster.regions[1].node.log()];
    let logs = logs.map(|file| std::fs::read_to_string(file).unwrap()).concat();
    assert!(logs.contains("console.order_searched"), "{logs}");
    assert!(!logs.to_lowercase().contains("example.org"), "{logs}");

    browser.open(&console).await;
    cluster.regions[0].node.kill();
    browser.find(".alarm h3", "east has not reported for").await;
    browser.find(".alarm code", "cargo ops status").await;
    browser.find(".regions li:first-child .unhealthy", "no report for").await;
    browser.find(".regions li:first-child .supply", "0 to ").await;
    browser.prefer_dark().await;
    browser.inspect_wide("lost-region").await;

    end_the_queue_without_east(&browser, &console).await;
    browser.tap("summary", "Close the sale").await;
    browser.tap("button", "Close the sale").await;
    browser.find("h1 .tag", "Sale over").await;
    browser.find(".alarm", "east does not answer").await;
    browser.find(".figures b", "€240.00").await;
    browser.inspect_wide("incomplete-overview").await;
    browser.tap("summary", "Export").await;
    browser.tap("button", "Download the tickets").await;
    browser.find("p", "Nothing was exported. Region east: no node answers").await;
    browser.open(&format!("{console}/concerts/{CONCERT}/report")).await;
    browser.find(".big", "2 of 110 sold").await;
    browser.find(".notice", "No report from east").await;
    browser.find(".quiet b", "its buyers are missing").await;
    let report = browser.text().await;
    assert!(report.contains(" KST") && !report.contains(" UTC"), "{report}");
    browser.inspect_wide("report").await;
    browser.open(&format!("{console}/regions/east")).await;
    browser.find(".alarm h1", "east does not report").await;
    browser.inspect_wide("region").await;
    browser.tap("summary", "Write off east").await;
    browser.inspect_wide("write-off").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_overview_agrees_with_the_books_also_at_another_leader_and_names_a_lost_database() {
    let tier = json!({ "tier": "A", "price": { "amount": 1000, "currency": "EUR" }, "total": 200 });
    let mut cluster = start_sale(3, json!({ "hold_ms": 20_000, "tiers": [tier] })).await;
    let crowd = tests::crowd::crowd(CONCERT, 30, Duration::from_secs(3));
    let crowd = load::LoadOptions { lapse: 0.0, ..crowd };
    load::run(&cluster.load_target(), &crowd, false).await.unwrap();
    cluster.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    let books = cluster.verify().await.unwrap();
    assert!(books.ok, "{:#?}", books.problems);
    let sold = books.concerts[0].regions.values().map(|row| (row.sold - row.refunded) as u64);
    let sold = sold.collect::<Vec<_>>();
    let all = sold.iter().sum::<u64>();
    assert!(all > 0);
    let agrees = async |cluster: &TestCluster| {
        let SalesOverview { stock, regions, history, buyers, .. } = overview(cluster).await;
        let by_region = regions.iter().map(|region| region.sold);
        by_region.eq(sold.iter().copied().map(CountBounds::exactly))
            && (stock.sold, stock.held, stock.free, stock.not_known) == (all, 0, 200 - all, 0)
            && (buyers.waiting, buyers.paying) == (0, Some(CountBounds::exactly(0)))
            && history.sold.iter().sum::<u64>() >= all
    };
    wait_until("the overview agrees with the books", async || agrees(&cluster).await).await;

    let leader = cluster.leader().await.unwrap();
    let mut owner = team::found_team(&cluster, leader, CONCERT).await;
    cluster.arbiters.iter_mut().find(|arbiter| arbiter.member.id == leader).unwrap().kill();
    team::save_open_form_and_remove_colleague(&mut owner).await;
    wait_until("another leader shows the same", async || agrees(&cluster).await).await;

    // A region without its database sends no heartbeat. Its node says why.
    cluster.regions[0].postgres.kill();
    wait_until("the alarm names the database", async || {
        let SalesOverview { alarms, regions, .. } = overview(&cluster).await;
        let is_named = alarms
            .iter()
            .any(|alarm| alarm.is_urgent && alarm.heading == "PostgreSQL is away in east");
        assert!(!is_named || regions[0].health != RegionCondition::Healthy);
        is_named
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_operator_watches_a_draw_and_changes_a_total_only_after_it() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], arbiters: 1, ..Default::default() };
    let cluster = TestCluster::start(spec).await.unwrap();
    let (mut browser, console) = log_in(&cluster, "console").await;
    cluster.withhold_beacon(true).await.unwrap();
    let now = region_api::Timestamp::from_datetime(std::time::SystemTime::now().into());
    // The entry closes after 15 s: time for the definition to arrive on an overloaded machine.
    let draw = json!({ "entry_opens_at": now, "draw_at": now.plus_ms(16_000) });
    let tier = json!({ "tier": "A", "price": { "amount": 1000, "currency": "EUR" }, "total": 200 });
    let definition = json!({ "sale_opens_at": now, "draw": draw, "tiers": [tier] });
    cluster.create_concert(CONCERT, definition).await.unwrap();

    browser.open(&format!("{console}/concerts/{CONCERT}/readiness")).await;
    browser.find("h3", "One person can enter many times").await;
    browser.inspect_wide("draw-readiness").await;
    browser.open(&format!("{console}/concerts")).await;
    browser.inspect_wide("draw-concerts").await;
    browser.open(&console).await;
    let is_late = |alarm: &arbiter_api::overview::ConsoleAlarm| alarm.heading.contains("beacon");
    let has_alarm = async || overview(&cluster).await.alarms.iter().any(is_late);
    tests::wait_within(Duration::from_mins(2), "the beacon is late", has_alarm).await;
    browser.tap("#draws summary", "For engineers").await;
    browser.find("#draws td", "sealed").await;
    browser.inspect_wide("draw-without-beacon").await;

    let (path, total) = (format!("/v1/quota/{CONCERT}/A/total"), json!({ "from": 200, "to": 300 }));
    let raise = async || cluster.operator().unwrap().put::<Value>(&path, &total).await;
    let refused = format!("{:#}", raise().await.unwrap_err());
    assert!(refused.contains("has not reported that"), "{refused}");
    cluster.withhold_beacon(false).await.unwrap();
    wait_until("the total may change", async || raise().await.is_ok()).await;

    browser.find("#draws", "The draw is over").await;
    browser.open(&format!("{console}/concerts/{CONCERT}/readiness")).await;
    browser.tap("#passed summary", "").await;
    browser.find("dd", "A test beacon, for test payments, answers in all regions").await;
}
