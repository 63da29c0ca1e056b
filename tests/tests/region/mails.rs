//! Mails to buyers, from the hold to the refund, and the form in which they give their address.

use futures::FutureExt as _;
use harness::cluster::read_secret;
use harness::mail_server::{MailServer, ReceivedMail};
use harness::{TestRegion, TestRegionSpec};
use region_api::order_link::OrderKey;
use region_api::{OrderNumber, ReservationId};
use serde_json::{Value, json};
use std::time::Duration;
use tests::buyer::{Buyer, change_payment};
use tests::{start_mail_viewer, wait_until};
use uuid::Uuid;

use super::fixtures::*;

pub(super) const ADDRESS: &str = "ann@example.org";

/// The configuration of a node whose mails go to the SMTP server at this URL.
pub(super) fn mail_config(smtp_url: &str) -> String {
    let from = "Box office <tickets@shop.example>";
    format!("\n[mail]\nsmtp_url = \"{smtp_url}\"\nfrom = \"{from}\"\n")
}

/// Starts a region whose mails go to the SMTP server at this URL.
pub(super) async fn region_with_mail(smtp_url: &str, tickets: u32) -> TestRegion {
    let extra_config = mail_config(smtp_url);
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    region_with_spec(spec, tickets, json!({})).await
}

pub(super) async fn give_address(buyer: &Buyer, reservation: &str, email: &str) -> u16 {
    let path = format!("/v1/reservations/{reservation}/contact");
    buyer.call("PUT", &path, &json!({ "name": "Ann", "email": email })).await.status
}

/// Lets the server accept mails again, and waits until none is left, without their pauses.
pub(super) async fn end_mail_outage(region: &TestRegion, server: &MailServer) {
    server.refuse_next(0);
    let sql = region.sql().await.unwrap();
    // A claim of a node lasts 20 s, and stays.
    let hurry = "UPDATE notification SET try_after = now()
                 WHERE state = 'waiting' AND try_after > now() + interval '21 s'";
    let waiting = "SELECT count(*) FROM notification WHERE state = 'waiting'";
    wait_until("all mails have left", async || {
        sql.execute(hurry, &[]).await.unwrap();
        query_number(region, waiting).await == 0
    })
    .await;
}

pub(super) fn assert_about(mail: &ReceivedMail, recipient: &str, subject: &str, reservation: &str) {
    assert_eq!(mail.recipients, [recipient]);
    assert!(mail.header("Subject").contains(subject), "{subject}: {}", mail.content);
    assert!(mail.content.contains(&format!("/r/{reservation}?key=")), "{}", mail.content);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_buyer_gets_a_mail_for_the_hold_the_tickets_and_the_refund() {
    let server = MailServer::start().await.unwrap();
    let mut test_region = region_with_mail(&server.url(), 2).await;
    let other = Buyer::new(&test_region).await;
    let taken = other.hold(2).await;
    let buyer = Buyer::new(&test_region).await;
    let reservation = buyer.join(2).await;
    assert_eq!(give_address(&buyer, &reservation, "not an address").await, 400);
    assert_eq!(give_address(&other, &reservation, ADDRESS).await, 403);
    assert_eq!(give_address(&buyer, &reservation, ADDRESS).await, 204);

    // The mail server is busy at first. The repeated mail has the same id.
    server.refuse_next(1);
    assert_eq!(other.cancel(&taken).await.status, 200);
    buyer.until(&reservation, &["held"]).await;
    let mails = server.wait_for(2).await.unwrap();
    assert!(!mails[0].is_accepted && mails[1].is_accepted);
    assert_about(&mails[1], ADDRESS, "2 tickets are yours until", &reservation);
    let id = mails[1].header("Message-ID");
    assert!(id.ends_with("@shop.example>") && id == mails[0].header("Message-ID"), "{mails:?}");

    let payment = buyer.payment(&reservation).await;
    buyer.confirm(&test_region, &payment).await;
    buyer.until(&reservation, &["sold"]).await;
    let mails = server.wait_for(3).await.unwrap();
    assert_about(&mails[2], ADDRESS, "You have 2 tickets", &reservation);
    assert!(mails[2].content.contains("Content-Type: application/pdf"), "{}", mails[2].content);

    // A corrected address gets the tickets, too.
    assert_eq!(give_address(&buyer, &reservation, "ann@example.net").await, 204);
    let mails = server.wait_for(4).await.unwrap();
    assert_about(&mails[3], "ann@example.net", "You have 2 tickets", &reservation);
    assert_ne!(mails[3].header("Message-ID"), mails[2].header("Message-ID"));

    let intent = payment["intent"].as_str().unwrap();
    change_payment(test_region.http(), &test_region.cluster_file(), intent, "refund").await;
    buyer.until(&reservation, &["refunded"]).await;
    let mails = server.wait_for(5).await.unwrap();
    assert_about(&mails[4], "ann@example.net", "Your payment was reversed", &reservation);

    // The node repeats the failed refund of the dashboard. Its own fails too.
    change_payment(test_region.http(), &test_region.cluster_file(), intent, "refund-failed").await;
    let sent = async || query_number(&test_region, "SELECT count(done_at) FROM refund").await == 1;
    tests::wait_until("the refund is sent again", sent).await;
    change_payment(test_region.http(), &test_region.cluster_file(), intent, "refund-failed").await;
    let mails = server.wait_for(6).await.unwrap();
    assert_about(&mails[5], "ann@example.net", "We could not send your money back", &reservation);
    let number = OrderNumber::of(&ReservationId::parse_unverified(&reservation).unwrap());
    assert!(mails.iter().all(|mail| mail.content.contains(&number.to_string())), "{mails:?}");
    let log = std::fs::read_to_string(test_region.nodes[0].log()).unwrap();
    assert!(log.contains("notification.not_delivered") && !log.contains("ann@"), "{log}");
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unpaid_holds_and_entries_share_the_limit_of_a_mailbox_and_tickets_pass_it() {
    let server = MailServer::start().await.unwrap();
    let spec = TestRegionSpec { extra_config: mail_config(&server.url()), ..Default::default() };
    let region = region_with_spec(spec, 10, json!({ "waiting_list_hold_ms": 3_600_000 })).await;
    let (mut first, mut guests) = (Vec::new(), Vec::new());
    for _ in 0..5 {
        let buyer = Buyer::new(&region).await;
        first.push((buyer.hold(2).await, buyer));
    }
    for number in 0..10 {
        let guest = Buyer::new(&region).await;
        let (reservation, email) = (guest.join(1).await, format!("ann+{number}@example.org"));
        assert_eq!(give_address(&guest, &reservation, &email).await, 204);
        guests.push((reservation, guest));
    }

    // A mail that is tried twice counts once.
    server.refuse_next(3);
    for (reservation, buyer) in &first {
        assert_eq!(buyer.cancel(reservation).await.status, 200);
    }
    let count = async |condition: &str| {
        query_number(&region, &format!("SELECT count(*) FROM notification WHERE {condition}")).await
    };
    wait_until("each mail has its result", async || count("state <> 'waiting'").await == 10).await;
    assert_eq!(count("state = 'delivered'").await, 8);
    assert_eq!(count("last_result = 'too many mails to this mailbox'").await, 2);
    let entry = super::waiting_list_entries::enter(&first[0].1, ADDRESS, Value::Null).await;
    assert_eq!(entry.status, 429, "{}", entry.text());

    let used = "SELECT extract(epoch FROM max(used_until))::bigint FROM list_mail_limit";
    let (used_before, (reservation, guest)) = (query_number(&region, used).await, &guests[0]);
    guest.confirm(&region, &guest.payment(reservation).await).await;
    wait_until("the tickets leave", async || count("state = 'delivered'").await == 9).await;
    assert_eq!(
        query_number(&region, used).await,
        used_before - 3 * 3_600,
        "one mail is free again"
    );
    assert_eq!(
        super::waiting_list_entries::enter(&first[0].1, ADDRESS, Value::Null).await.status,
        200
    );

    // The page of the queue has promised a mail, and after a long wait its buyer relies on that.
    let wait_long = "UPDATE reservation SET arrival_ms = arrival_ms - 600000 WHERE state = 'held'";
    region.sql().await.unwrap().batch_execute(wait_long).await.unwrap();
    run_ops(&region, &["mail", "replay", "--failed"]).await;
    let of_holds = "event = 'tickets.held' AND state = 'delivered'";
    wait_until("a mail beyond the limit leaves", async || count(of_holds).await > 8).await;
}

/// Pays on the provider's page for a hold that the database lacks. `more` must name the concert.
pub(super) async fn pay_for_lost_hold(region: &TestRegion, more: &[(&str, &str)]) {
    let form = [
        ("mode", "payment"),
        ("locale", "en"),
        ("customer_email", ADDRESS),
        ("success_url", &format!("{}/healthz", region.sandbox_url)),
        ("line_items[0][quantity]", "1"),
        ("line_items[0][price_data][unit_amount]", "5000"),
        ("line_items[0][price_data][currency]", "eur"),
        ("line_items[0][price_data][product_data][name]", "A hold that the database lacks"),
        ("payment_intent_data[metadata][region]", "east"),
        ("payment_intent_data[metadata][entry]", "7"),
    ];
    let key = read_secret(&region.own_secrets().payment_key).unwrap();
    let request = region.http().post(format!("{}/v1/checkout/sessions", region.sandbox_url));
    let page =
        request.bearer_auth(key).form(&[form.as_slice(), more].concat()).send().await.unwrap();
    let page: Value = page.error_for_status().unwrap().json().await.unwrap();
    let pay = region.http().post(page["url"].as_str().unwrap());
    pay.form(&[("payment_method", "pm_card_visa")]).send().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_payer_of_a_lost_order_gets_a_mail_at_the_address_that_the_provider_has() {
    let server = MailServer::start().await.unwrap();
    let region = region_with_mail(&server.url(), 2).await;
    pay_for_lost_hold(&region, &[("payment_intent_data[metadata][concert]", "demo")]).await;

    let mail = server.wait_for(1).await.unwrap().remove(0);
    assert_eq!(mail.recipients, [ADDRESS]);
    for text in ["Your order was lost", "50.00 back", "Payment: pi_", "/concerts/demo"] {
        assert!(mail.content.contains(text), "{text}: {}", mail.content);
    }
    a_restored_order_gets_only_its_own_address_back(&region, &server).await;
}

async fn a_restored_order_gets_only_its_own_address_back(region: &TestRegion, server: &MailServer) {
    let buyer = Buyer::new(region).await;
    let id = buyer.hold(1).await;
    assert_eq!(give_address(&buyer, &id, ADDRESS).await, 204);
    let back = json!({ "checkout": true, "return_url": format!("{}/healthz", region.sandbox_url) });
    let payment = buyer.call("POST", &format!("/v1/reservations/{id}/payment"), &back).await.json();
    let page = region.http().post(payment["checkout_url"].as_str().unwrap());
    page.form(&[("payment_method", "pm_card_visa")]).send().await.unwrap();
    let mail = server.wait_for(2).await.unwrap().remove(1).content;
    let own = OrderKey::find(&mail.replace("=\r\n", "").replace("=3D", "=")).unwrap().digest();

    let sql = region.sql().await.unwrap();
    let count = async |rows| -> i64 {
        sql.query_one(&format!("SELECT count(*) FROM {rows}"), &[]).await.unwrap().get(0)
    };
    // The address in the backup, the digest in the copy, and the number of mails with tickets.
    let (other, former) = (Uuid::new_v4(), "former@example.org");
    for (email, digest, mails) in [
        ("", other, 1),
        (ADDRESS, other, 1),
        (ADDRESS, own, 2),
        (former, own, 3),
        ("", own, 4),
        ("", Uuid::nil(), 5),
    ] {
        let restore = format!(
            "UPDATE contact SET email = '{email}', times_given = 1;
             UPDATE ticket SET link_digest = '{digest}';
             INSERT INTO notification (notification_id, channel, event, concert_id, entry)
             SELECT gen_random_uuid(), 'mail', 'payer.asked', concert_id, entry FROM ticket"
        );
        sql.batch_execute(&restore).await.unwrap();
        let is_done = async || count("notification WHERE state = 'waiting'").await == 0;
        wait_until("no mail waits", is_done).await;
        assert_eq!(count("notification WHERE event = 'order.paid'").await, mails, "{email}");
    }
    assert!(server.wait_for(6).await.unwrap().iter().all(|mail| mail.recipients == [ADDRESS]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_mail_viewer_shows_the_tickets_and_leads_to_their_page() {
    let (smtp_url, viewer) = start_mail_viewer().await;
    let test_region = region_with_mail(&smtp_url, 2).await;
    let buyer = Buyer::new(&test_region).await;
    let reservation = buyer.hold(2).await;
    assert_eq!(give_address(&buyer, &reservation, ADDRESS).await, 204);
    let payment = buyer.payment(&reservation).await;
    buyer.confirm(&test_region, &payment).await;

    let get = async |path: &str| {
        let request = test_region.http().get(format!("{viewer}{path}"));
        request.send().await.unwrap().error_for_status().unwrap()
    };
    wait_until("the mail with the tickets arrives", async || {
        get("/").await.text().await.unwrap().contains(">You have 2 tickets")
    })
    .await;
    let list = get("/").await.text().await.unwrap();
    let before_subject = list.split("\">You have 2 tickets").next().unwrap();
    let path = before_subject.rsplit("href=\"").next().unwrap();
    let answer = get(path).await;
    let policy = answer.headers()["content-security-policy"].to_str().unwrap();
    assert!(policy.starts_with("default-src 'none'"), "{policy}");
    let mail = answer.text().await.unwrap();
    let page = format!("href=\"http://{}/r/{reservation}?key=", test_region.public());
    assert!(mail.contains(&page) && mail.contains(">tickets.pdf</a>"), "{mail}");
    let html = get(&format!("{path}/html")).await.text().await.unwrap();
    assert!(html.contains(&page) && html.contains("data:image/png"), "{html}");
    let file = get(&format!("{path}/files/0")).await;
    assert_eq!(file.headers()["content-type"], "application/pdf");
    assert!(file.bytes().await.unwrap().starts_with(b"%PDF"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_mail_that_a_crash_interrupts_is_sent_again_with_the_same_id() {
    let server = MailServer::start().await.unwrap();
    let mut test_region = region_with_mail(&server.url(), 2).await;
    let buyer = Buyer::new(&test_region).await;
    let reservation = buyer.hold(2).await;
    assert_eq!(give_address(&buyer, &reservation, ADDRESS).await, 204);
    server.refuse_next(1);
    let payment = buyer.payment(&reservation).await;
    buyer.confirm(&test_region, &payment).await;
    server.wait_for(1).await.unwrap();
    test_region.nodes[0].kill();
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();

    // The claim of the killed node would last for 20 s.
    let sql = test_region.sql().await.unwrap();
    sql.execute("UPDATE notification SET try_after = now()", &[]).await.unwrap();
    let mails = server.wait_for(2).await.unwrap();
    assert!(!mails[0].is_accepted && mails[1].is_accepted);
    assert_about(&mails[1], ADDRESS, "You have 2 tickets", &reservation);
    assert_eq!(mails[1].header("Message-ID"), mails[0].header("Message-ID"));

    // A month after the concert, the address is removed.
    let month_ago = "UPDATE concert SET starts_at = now() - interval '31 days'";
    sql.execute(month_ago, &[]).await.unwrap();
    test_region.nodes[0].kill();
    test_region.nodes[0].start_again(&[]).unwrap();
    wait_until("the address is removed", async || {
        let count = sql.query_one("SELECT count(*) FROM contact", &[]).await.unwrap();
        count.get::<_, i64>(0) == 0
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_page_asks_for_an_address_only_where_mails_are_sent() {
    let server = MailServer::start().await.unwrap();
    let with_mail = region_with_mail(&server.url(), 2).await;
    let without_mail = region(2).await;
    let when_paid = "We will send you your tickets by e-mail when you have paid.";
    for (test_region, expected, expected_after_mistake) in [
        (&with_mail, when_paid, "Enter an e-mail address such as"),
        (&without_mail, "This shop sends no e-mails.", "This shop sends no e-mails."),
    ] {
        let buyer = Buyer::new(test_region).await;
        let page = format!("http://{}/r/{}", test_region.public(), buyer.hold(1).await);
        let post = |email| {
            let form = [("name", "Ann"), ("email", email)];
            let request = test_region.http().post(format!("{page}/contact")).form(&form);
            request.bearer_auth(&buyer.token).send()
        };
        // The client follows the redirect to the reservation's page.
        let answer = post(ADDRESS).await.unwrap();
        assert!(!answer.url().as_str().contains("example"), "{}", answer.url());
        let html = answer.text().await.unwrap();
        assert!(html.contains(expected), "{html}");
        // Also where the address of the page does not say so, as after a payment.
        let request = test_region.http().get(&page).bearer_auth(&buyer.token);
        let html = request.send().await.unwrap().text().await.unwrap();
        assert!(html.contains(expected), "{html}");
        let html = post("ann").await.unwrap().text().await.unwrap();
        assert!(html.contains(expected_after_mistake), "{html}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_operator_replays_a_mail_that_was_given_up() {
    let server = MailServer::start().await.unwrap();
    let region = region_with_mail(&server.url(), 2).await;
    let buyer = Buyer::new(&region).await;
    let sold = buyer.buy(&region, 1).await;
    let reservation = sold["reservation"].as_str().unwrap();
    let only_one_attempt = "ALTER TABLE notification ALTER attempts SET DEFAULT 10";
    region.sql_superuser().await.unwrap().batch_execute(only_one_attempt).await.unwrap();
    server.refuse_next(1);
    assert_eq!(give_address(&buyer, reservation, "kim@Bücher.example ").await, 204);
    let failed = "SELECT count(*) FROM notification WHERE state = 'failed'";
    wait_until("the mail is given up", async || query_number(&region, failed).await == 1).await;

    let listed = &run_ops(&region, &["mail", "list", "--failed"]).await["messages"][0];
    assert_eq!(listed["last_result"], "the mail server answered 451");
    assert_eq!(run_ops(&region, &["webhook", "list"]).await["messages"], json!([]));
    let replayed = run_ops(&region, &["mail", "replay", "--failed"]).await;
    assert_eq!(replayed["messages"], json!([listed["id"]]));
    let mails = server.wait_for(2).await.unwrap();
    assert_about(&mails[1], "kim@xn--bcher-kva.example", "You have 1 ticket", reservation);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_buyer_hears_once_of_a_new_date_or_venue() {
    let server = MailServer::start().await.unwrap();
    let extra_config = mail_config(&server.url()) + "connections = 3\n";
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let mut facts = json!({ "venue": "Bay Hall", "starts_at": "2047-06-13T03:00:00Z" });
    let region = region_with_spec(spec, 9, facts.clone()).await;
    let [buyer, leaver, last] =
        [Buyer::new(&region).await, Buyer::new(&region).await, Buyer::new(&region).await];
    let (sold, left, held) = tokio::join!(buyer.buy(&region, 1), leaver.hold(1), last.hold(1));
    let sold = sold["reservation"].as_str().unwrap();
    assert_eq!(give_address(&buyer, sold, ADDRESS).await, 204);
    assert_eq!(give_address(&leaver, &left, "bob@example.org").await, 204);
    assert_eq!(give_address(&last, &held, "kim@example.org").await, 204);
    assert_eq!(leaver.cancel(&left).await.status, 200);
    server.wait_for(1).await.unwrap();
    // With the addresses of people who still wait, the first batch ends among these three.
    let waiting = "INSERT INTO contact SELECT concert_id, n, gen_random_uuid(), '', '', '', 'en'
                   FROM concert, generate_series(1, 63) n";
    region.sql().await.unwrap().batch_execute(waiting).await.unwrap();

    (facts["title"], facts["time_zone"]) = (json!("Encore"), json!("America/Los_Angeles"));
    region.create_concert("demo", definition(9, facts.clone())).await.unwrap();
    assert_eq!(query_number(&region, "SELECT count(moved_at) FROM concert").await, 0);
    (facts["venue"], facts["time_zone"]) = (json!("Moon Theatre"), json!("Asia/Seoul"));
    facts["starts_at"] = json!("2047-07-01T10:00:00Z");
    region.create_concert("demo", definition(9, facts)).await.unwrap();

    let mut mails = server.wait_for(3).await.unwrap().split_off(1);
    mails.sort_by_key(|mail| mail.recipients.clone());
    assert_about(&mails[0], ADDRESS, "New date or venue", sold);
    assert_about(&mails[1], "kim@example.org", "New date or venue", &held);
    for text in [
        "1 July 2047, 19:00\nMoon Theatre",
        "12 June 2047, 20:00\nThe venue was: Bay Hall\nYour tickets stay valid",
        "application/pdf",
    ] {
        assert!(mails[0].content.contains(text), "{text}: {}", mails[0].content);
    }
    assert!(!mails[1].content.contains("application/pdf"));
    // The waiting list has a batch of its own, after those of the buyers.
    let unfinished = "SELECT count(mailed_to_entry) FROM concert";
    wait_until("all batches are stored", async || query_number(&region, unfinished).await == 0)
        .await;
    assert_eq!(query_number(&region, "SELECT count(*) FROM notification").await, 3);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn with_one_connection_each_mail_waits_for_the_one_before() {
    let server = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("smtp://{}", server.local_addr().unwrap());
    let extra_config = mail_config(&url) + "connections = 1\n";
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = region_with_spec(spec, 2, json!({})).await;
    let buyer = Buyer::new(&region).await;
    let sold = buyer.buy(&region, 1).await;
    for _ in 0..3 {
        assert_eq!(give_address(&buyer, sold["reservation"].as_str().unwrap(), ADDRESS).await, 204);
    }

    let attempted = "SELECT count(last_result) FROM notification";
    for earlier in 0..3 {
        let accepted = tokio::time::timeout(Duration::from_secs(20), server.accept());
        let _connection = accepted.await.unwrap().unwrap();
        assert_eq!(query_number(&region, attempted).await, earlier);
        assert!(server.accept().now_or_never().is_none(), "a second connection");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_pay_button_passes_the_language_on_also_without_an_address() {
    let region = region(2).await;
    let buyer = Buyer::new(&region).await;
    let path = format!("/r/{}/pay?lang=zh-Hans", buyer.hold(1).await);
    let answer = buyer.call("POST", &path, &Value::Null).await;
    assert_eq!(answer.status, 303, "{}", answer.text());

    let session = answer.header("location").unwrap().rsplit('/').next().unwrap();
    let url = format!("{}/v1/checkout/sessions/{session}", region.sandbox_url);
    let key = read_secret(&region.own_secrets().payment_key).unwrap();
    let page = region.http().get(url).bearer_auth(key).send().await.unwrap();
    assert_eq!(page.json::<Value>().await.unwrap()["locale"], "zh");
}
