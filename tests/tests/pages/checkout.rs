//! The forms from a choice to its payment, without a browser: a second choice, the buyer's address,
//! and the terms at the button.

use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use tests::raw_http::call;
use tests::seats::{create_in_region, hall, seated_definition};
use tests::wait_until;

use super::cookie_client::{CookieClient, PageAnswer};
use super::shop::concert_definition;

const JOIN: &str = "/concerts/ferries/join";
const TAKE: &str = "Take the new choice";
const PAYER: &str = "payer@example.org";

async fn start_shop(mails: &MailServer, concert: Value) -> TestRegion {
    let extra_config = format!(
        "\n[mail]\nsmtp_url = '{}'\nfrom = 'shop@example.org'\n[seller]\ncountry = 'DE'\n",
        mails.url()
    );
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let region = TestRegion::start(spec).await.unwrap();
    region.create_concert("ferries", concert_definition("Ferries", concert)).await.unwrap();
    region
}

async fn wait_for(buyer: &mut CookieClient, link: &str, text: &str) -> PageAnswer {
    wait_until(text, async || buyer.get(link).await.text.contains(text)).await;
    buyer.get(link).await
}

/// Presses the button of a page whose form has only hidden fields.
async fn submit(buyer: &mut CookieClient, page: &PageAnswer) -> PageAnswer {
    let inputs = page.text.split("<input type=\"hidden\" name=\"").skip(1);
    let parts = inputs.map(|input| Vec::from_iter(input.splitn(4, '"')));
    let fields = Vec::from_iter(parts.map(|parts| (parts[0], parts[2])));
    buyer.post(JOIN, &fields).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_second_choice_replaces_a_hold_or_a_place_only_after_a_question() {
    let mails = MailServer::start().await.unwrap();
    let region = start_shop(&mails, json!({})).await;
    let mut buyer = CookieClient::new(region.public());
    let two = buyer.post(JOIN, &[("n.front.full", "2")]).await.location;
    wait_for(&mut buyer, &two, "2 tickets are yours").await;
    assert_eq!(buyer.post(JOIN, &[("n.front.full", "2")]).await.location, two);
    let other_tier = buyer.post(JOIN, &[("n.standing.full", "2")]).await;
    other_tier.assert_shows(200, "You already hold 2 tickets");

    let asked = buyer.post(JOIN, &[("n.front.full", "3")]).await;
    for text in ["2 × Front seats", "3 × Front seats", &format!("href=\"{two}\""), TAKE] {
        asked.assert_shows(200, text);
    }
    buyer.get(&two).await.assert_shows(200, "2 tickets are yours");
    let three = submit(&mut buyer, &asked).await.location;
    assert_eq!(submit(&mut buyer, &asked).await.location, three, "a double click");
    wait_for(&mut buyer, &three, "Pay €360.00").await;
    assert!(!buyer.get(&two).await.text.contains("are yours"));

    // The queue makes a buyer wait after a second unpaid hold, so the tickets would be lost.
    let refused = buyer.post(JOIN, &[("n.front.full", "4")]).await;
    refused.assert_shows(200, "only after 5 minutes");
    assert!(!refused.text.contains(TAKE));

    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    let paused = call(node, &token, "POST", "/v1/concerts/ferries/pause", &Value::Null).await;
    assert_eq!(paused.status, 200, "{}", paused.text());
    let mut waiting = CookieClient::new(region.public());
    wait_for(&mut waiting, "/concerts/ferries", "Join the queue").await;
    let place = waiting.post(JOIN, &[("n.front.full", "1")]).await.location;
    let asked = waiting.post(JOIN, &[("n.standing.full", "2")]).await;
    asked.assert_shows(200, "You are already in the queue for 1 ticket");
    let changed = submit(&mut waiting, &asked).await.location;
    assert_ne!(changed, place);
    waiting.get(&changed).await.assert_shows(200, "You asked for 2 tickets");

    // Other seats come with the same form, and a begun payment keeps the former ones.
    let mut play = concert_definition("The Tempest", seated_definition());
    play["seat_choice"] = json!("always");
    create_in_region(&region, "play", &hall(), play).await;
    let (join, pair) = ("/concerts/play/join", [("first", "B"), ("quantity", "2")]);
    let why_not = "You cannot choose other seats, because the payment has begun.";
    let seated = buyer.post(join, &pair).await.location;
    assert!(!wait_for(&mut buyer, &seated, "Choose other seats").await.text.contains(why_not));
    buyer.post(&format!("{seated}/pay"), &[("email", PAYER)]).await;
    assert_eq!(buyer.post(join, &pair).await.location, seated);
    assert!(!wait_for(&mut buyer, &seated, why_not).await.text.contains("Choose other seats"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_order_gets_an_address_and_keeps_the_terms_that_its_buyer_saw() {
    let mails = MailServer::start().await.unwrap();
    let region = start_shop(&mails, json!({ "conditions": "From 16 years" })).await;
    let mut buyer = CookieClient::new(region.public());
    let order = buyer.post(JOIN, &[("n.front.full", "2")]).await.location;
    let held = wait_for(&mut buyer, &order, "Conditions: From 16 years").await;
    for (tag, notice) in [
        ("en", "right of withdrawal"),
        ("de", "Widerrufsrecht"),
        ("fr", "rétractation"),
        ("es", "desistimiento"),
        ("pt", "livre resolução"),
        ("ja", "撤回権"),
        ("zh-Hans", "撤回权"),
    ] {
        let page = buyer.get(&format!("{order}?lang={tag}")).await.text;
        let before_button = page.split_once("class=\"primary wide\"").unwrap().0;
        assert!(before_button.contains(notice), "{page}");
    }

    let (pay, field) = (format!("{order}/pay"), "name=\"conditions\" value=\"");
    let without_address = buyer.post(&pay, &[("email", " "), ("name", "")]).await;
    without_address.assert_shows(200, "Enter an e-mail address");
    let conditions = "From 18 years & <sober>";
    let changed = concert_definition("Ferries", json!({ "conditions": conditions }));
    region.create_concert("ferries", changed).await.unwrap();
    wait_for(&mut buyer, &order, "From 18 years &amp; &lt;sober&gt;").await;
    let outdated = buyer.post(&pay, &[("conditions", held.value_after(field).as_str())]).await;
    outdated.assert_shows(200, "The conditions have changed");

    let shown = outdated.value_after(field);
    let provider = buyer.post(&pay, &[("conditions", shown.as_str())]).await.location;
    let card = [("payment_method", "pm_card_visa"), ("email", PAYER)];
    region.http().post(provider).form(&card).send().await.unwrap();
    let mail = mails.wait_for(1).await.unwrap().remove(0);
    mail.save_for_review("terms").unwrap();
    assert_eq!(mail.recipients, [PAYER]);
    for text in ["You have 2 tickets", "no statutory right of withdrawal", conditions] {
        assert!(mail.text.contains(text), "{}", mail.text);
    }
    wait_for(&mut buyer, &order, PAYER).await;

    let path = format!("/v1/reservations/{}/history", order.trim_start_matches("/r/"));
    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    let history = call(node, &token, "GET", &path, &Value::Null).await.json();
    let steps = history["steps"].as_array().unwrap().iter();
    let accepted = steps.filter(|step| step["step"] == "conditions.accepted");
    let hash = hex::encode(Sha256::digest(conditions));
    let expected = json!(format!("SHA-256 {hash}, language en"));
    assert_eq!(Vec::from_iter(accepted.map(|step| &step["text"])), [&expected]);

    // With two bought and two held, the limit of four allows only a choice of up to two.
    let second = buyer.post(JOIN, &[("n.front.full", "2")]).await.location;
    wait_for(&mut buyer, &second, "2 tickets are yours").await;
    let over = buyer.post(JOIN, &[("n.front.full", "3")]).await;
    over.assert_shows(200, "You already hold 2 tickets");
    assert!(!over.text.contains(TAKE));
    assert_eq!(buyer.post(JOIN, &[("n.front.full", "2")]).await.location, second);
    buyer.post(JOIN, &[("n.front.full", "1")]).await.assert_shows(200, TAKE);
}
