//! One-time codes, which let another browser act on one order.

use futures::future::join_all;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::raw_http::{RawAnswer, ask, call};
use tests::wait_until;
use uuid::Uuid;

use super::fixtures::*;
use super::forwarding::east_and_west_with;
use super::mails::{ADDRESS, end_mail_outage, give_address, mail_config};
use super::order_links::{link, open};

async fn get(browser: &Buyer, path: &str) -> RawAnswer {
    browser.call("GET", path, &Value::Null).await
}

/// Sends a form of the shop with the browser's cookie.
async fn post(browser: &Buyer, path: &str, form: &str) -> RawAnswer {
    let cookie = format!("boxoffice_session={}", browser.token);
    let headers = [("cookie", cookie.as_str()), ("sec-fetch-site", "same-origin")];
    ask(browser.address, "POST", path, &headers, form.as_bytes()).await
}

/// Sends a form, and checks the page that follows.
async fn assert_leads_to(browser: &Buyer, path: &str, form: &str, expected: &str) {
    let answer = post(browser, path, form).await;
    assert_eq!(answer.status, 303, "{path}: {}", answer.text());
    let page = get(browser, answer.header("location").unwrap()).await.text();
    assert!(page.contains(expected), "no {expected:?} after {form:?}: {page}");
}

async fn change_contacts(region: &TestRegion, change: &str) {
    let statement = format!("UPDATE contact SET {change}");
    region.sql().await.unwrap().batch_execute(&statement).await.unwrap();
}

/// An order as its first mail presents it.
struct MailedOrder<'a> {
    server: &'a MailServer,
    email: &'a str,
    link: String,
    /// The order's page, without the key.
    path: String,
    /// The page for its code.
    form: String,
}

impl<'a> MailedOrder<'a> {
    async fn read(server: &'a MailServer, email: &'a str) -> Self {
        wait_until("the order's mail arrives", async || !server.mails_to(email).is_empty()).await;
        let link = link(&server.mails_to(email)[0]);
        let path = link.split('?').next().unwrap().to_owned();
        Self { server, email, path, form: link.replace('?', "/access?"), link }
    }

    /// Asks for a mail, and returns the form with its code.
    async fn ask_for_code(&self, browser: &Buyer) -> String {
        let codes = || self.server.one_time_codes(self.email);
        let before = codes().len();
        assert_leads_to(browser, &self.form, "", "…@example.org").await;
        wait_until("the code arrives", async || codes().len() > before).await;
        format!("code={}", codes()[before])
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_code_gives_one_browser_one_order_in_every_region_until_the_address_changes() {
    let server = MailServer::start().await.unwrap();
    let terms = json!({ "refundable": true, "transferable": true });
    let (east, west) = east_and_west_with(&mail_config(&server.url()), terms).await;
    let buyer = Buyer::new(&east).await;
    let (sold, other) = (buyer.buy(&east, 2).await, buyer.buy(&east, 1).await);
    let [id, other_id] = [&sold, &other].map(|order| order["reservation"].as_str().unwrap());
    let [first, second, third] = [&sold["tickets"][0], &sold["tickets"][1], &other["tickets"][0]]
        .map(|ticket| ticket.as_str().unwrap());
    assert_eq!(give_address(&buyer, id, ADDRESS).await, 204);
    let order = MailedOrder::read(&server, ADDRESS).await;
    assert_eq!(give_address(&buyer, other_id, ADDRESS).await, 204);

    let (laptop, friend) = (Buyer::new(&west).await, Buyer::new(&east).await);
    let (transfer, refund) = (format!("/tickets/{first}/transfer"), format!("/r/{id}/refund"));
    let code = order.ask_for_code(&laptop).await;
    assert_eq!(post(&laptop, &transfer, "").await.status, 403);
    assert_leads_to(&laptop, &format!("{}&then={transfer}", order.form), &code, "Make a link")
        .await;
    assert_leads_to(&laptop, &order.form, &code, "You have 2 tickets").await;
    assert_leads_to(&friend, &order.form, &code, "Ask for a new one").await;

    for path in [order.path.clone(), format!("/r/{id}/receipt"), format!("/tickets/{first}.pdf")] {
        let seen = (get(&laptop, &path).await.status, get(&friend, &path).await.status);
        assert_eq!(seen, (200, 403), "{path}");
    }
    for path in [
        format!("/r/{other_id}"),
        format!("/tickets/{third}"),
        format!("/tickets/{third}/transfer"),
        format!("/v1/reservations/{id}"),
    ] {
        assert_eq!(get(&laptop, &path).await.status, 403, "{path}");
    }
    assert!(!get(&laptop, "/me").await.text().contains(other_id));
    assert_eq!(post(&laptop, &format!("/r/{id}/contact"), "email=a@example.net").await.status, 403);
    assert_eq!(post(&laptop, &format!("/r/{id}/card"), "").await.status, 403);
    let page = get(&laptop, &order.link).await.text();
    assert!(page.contains(&refund) && !page.contains("/contact"), "{page}");
    assert!(!open(&west, &order.link).await.text().contains(&refund));

    assert_leads_to(&laptop, &transfer, "", "/accept?key=").await;
    assert_leads_to(&laptop, &transfer, "withdraw=true", "The link no longer works").await;
    assert_leads_to(&laptop, &refund, &format!("ticket={second}"), "You have 1 ticket").await;
    buyer.give(first, &friend).await;
    let given = get(&laptop, &format!("/tickets/{first}")).await.text();
    assert!(given.contains("You gave this ticket away") && !given.contains("class=\"qr\""));

    // Grant and code stay ended also if the former address returns.
    let code = order.ask_for_code(&friend).await;
    for email in ["ann@example.net", ADDRESS] {
        assert_eq!(give_address(&buyer, id, email).await, 204);
        assert_eq!(get(&laptop, &order.path).await.status, 403);
    }
    assert_leads_to(&friend, &order.form, &code, "Ask for a new one").await;
}

/// Uses up tries, time and mails. Returns a code that works.
async fn reach_limits(region: &TestRegion, order: &MailedOrder<'_>, browser: &Buyer) -> String {
    let wrong = |code: &str| if code.ends_with('0') { "code=11111111" } else { "code=00000000" };
    let code = order.ask_for_code(browser).await;
    join_all((0..4).map(|_| post(browser, &order.form, wrong(&code)))).await;
    assert_leads_to(browser, &order.form, "code=12%00", "This code is not right").await;
    assert_eq!(order.ask_for_code(browser).await, code);
    assert_leads_to(browser, &order.form, wrong(&code), "Ask for a new one").await;
    assert_leads_to(browser, &order.form, &code, "Ask for a new one").await;

    let code = order.ask_for_code(browser).await;
    change_contacts(region, "access_code_until = now()").await;
    assert_leads_to(browser, &order.form, &code, "Ask for a new one").await;

    order.ask_for_code(browser).await;
    order.ask_for_code(browser).await;
    assert_leads_to(browser, &order.form, "", "in 10 minutes at the latest").await;
    let sent = "SELECT count(*) FROM notification WHERE event = 'access.requested'";
    assert_eq!(query_number(region, sent).await, 5);
    change_contacts(region, "access_mails_until = access_mails_until - interval '10 min'").await;

    // The life of a code begins when its mail leaves.
    order.server.refuse_next(u32::MAX);
    let code = order.ask_for_code(browser).await;
    let outage = "
        UPDATE notification SET created_at = now() - interval '1 h' WHERE state = 'waiting';
        UPDATE contact SET access_code_until = now()";
    region.sql().await.unwrap().batch_execute(outage).await.unwrap();
    end_mail_outage(region, order.server).await;
    code
}

/// Requests that cause no mail.
async fn check_refused_requests(region: &TestRegion, order: &MailedOrder<'_>, browser: &Buyer) {
    let wrong_key = format!("{}/access?key={:032}", order.path, 0);
    assert_eq!(post(browser, &wrong_key, "").await.status, 403);
    let without_key = post(browser, &format!("{}/access", order.path), "").await;
    assert_eq!(without_key.header("location"), Some(order.path.as_str()));

    let send = async |path: &str, site: &str| {
        ask(region.public(), "POST", path, &[("sec-fetch-site", site)], b"").await
    };
    assert_eq!(send(&order.form, "cross-site").await.status, 403);
    let first = send(&order.form, "same-origin").await;
    let second = send(first.header("location").unwrap(), "same-origin").await;
    assert!(first.status == 307 && second.text().contains("does not accept our cookie"));
    assert!(open(region, &order.form).await.text().contains("Send me a code"));
}

/// A guest can neither return nor transfer, and loses the order with the personal data.
async fn check_guest_of_box_office(region: &TestRegion, server: &MailServer, browser: &Buyer) {
    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    let guest = json!({ "request_id": Uuid::new_v4(), "tier": "A", "quantity": 1,
        "paid_by": "guest", "reason": "press", "email": "kim@example.org" });
    assert_eq!(call(node, &token, "POST", "/v1/concerts/demo/issue", &guest).await.status, 200);
    let order = MailedOrder::read(server, "kim@example.org").await;
    let page = open(region, &order.link).await.text();
    assert!(page.contains("You have 1 ticket"), "{page}");
    assert!(!page.contains("%2Frefund") && !page.contains("%2Ftransfer"), "{page}");
    let code = order.ask_for_code(browser).await;
    let granted = post(browser, &order.form, &code).await;
    assert_eq!(granted.status, 303, "{}", granted.text());
    assert_eq!(granted.header("location"), Some(order.path.as_str()));

    // The link reads the database. This page follows the node's view, which is up to a second old.
    let read_page = async || get(browser, &order.path).await.text();
    wait_until("the page has the ticket", async || read_page().await.contains("You have 1")).await;
    let page = read_page().await;
    let ticket = &page.split_once("\"/tickets/").unwrap().1[..36];
    let (refund, choice) = (format!("{}/refund", order.path), format!("ticket={ticket}"));
    assert_leads_to(browser, &refund, &choice, "The box office has issued").await;
    assert_leads_to(browser, &format!("/tickets/{ticket}/transfer"), "", "cannot be given").await;

    let person = json!({ "email": order.email });
    assert_eq!(call(node, &token, "POST", "/v1/people/forget", &person).await.status, 200);
    assert_eq!(get(browser, &order.path).await.status, 403);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_code_pays_a_hold_and_has_limits_on_time_tries_and_mails() {
    let server = MailServer::start().await.unwrap();
    let spec = TestRegionSpec { extra_config: mail_config(&server.url()), ..Default::default() };
    let terms = json!({ "refundable": true, "transferable": true });
    let region = region_with_spec(spec, 2, terms).await;
    let (first, buyer) = (Buyer::new(&region).await, Buyer::new(&region).await);
    let taken = first.hold(2).await;
    let id = buyer.join(1).await;
    assert_eq!(give_address(&buyer, &id, ADDRESS).await, 204);
    assert_eq!(first.cancel(&taken).await.status, 200);
    let (order, laptop) = (MailedOrder::read(&server, ADDRESS).await, Buyer::new(&region).await);
    assert!(open(&region, &order.link).await.text().contains(&order.form));
    check_refused_requests(&region, &order, &laptop).await;
    buyer.until(&id, &["held"]).await;
    check_limit_of_mailbox(&region, &order, &buyer, &laptop).await;

    // The requests of somebody else with the link leave the buyer a code that works.
    let code = reach_limits(&region, &order, &first).await;
    assert_leads_to(&laptop, &order.form, &code, "yours until").await;
    let paying = post(&laptop, &format!("/r/{id}/pay"), "email=other@example.org").await;
    assert!(paying.header("location").unwrap().starts_with("http"), "{paying:?}");
    assert_eq!(get(&laptop, &format!("/r/{id}?from=payment")).await.status, 200);

    let a_day_later = "access_grants = (
        SELECT jsonb_object_agg(key, value::timestamptz - interval '24 h')
        FROM jsonb_each_text(access_grants))";
    change_contacts(&region, a_day_later).await;
    assert_eq!(get(&laptop, &order.path).await.status, 403);
    check_guest_of_box_office(&region, &server, &laptop).await;
}

/// No page announces a mail that the limit of its mailbox would drop.
async fn check_limit_of_mailbox(
    region: &TestRegion,
    order: &MailedOrder<'_>,
    buyer: &Buyer,
    browser: &Buyer,
) {
    let sql = region.sql().await.unwrap();
    let use_hours = async |hours: i32| {
        let update = "UPDATE list_mail_limit SET used_until = now() + $1::integer * interval '1 h'";
        assert_eq!(sql.execute(update, &[&hours]).await.unwrap(), 1);
    };
    use_hours(24).await;

    assert_leads_to(browser, &order.form, "", "ask for a code in 180 minutes").await;
    let codes = "SELECT count(*) FROM notification WHERE event = 'access.requested'";
    assert_eq!(query_number(region, codes).await, 0);
    let (contact, wait) = (format!("{}/contact", order.path), "the next one in 180 minutes");
    assert_leads_to(buyer, &contact, &format!("email={}", order.email), wait).await;
    let reopened = get(buyer, &order.path).await.text();
    assert!(reopened.contains(wait), "{reopened}");

    use_hours(3).await;
    assert!(get(buyer, &order.path).await.text().contains("when you have paid"));
}
