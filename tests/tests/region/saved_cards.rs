//! Tests of draws with saved cards, against a provider with Stripe's limits of calls.

use futures::{StreamExt as _, stream};
use harness::cluster::read_secret;
use harness::local::own_address;
use harness::mail_server::MailServer;
use harness::sandbox::faults::{ApiOperation, SandboxFaults};
use harness::sandbox::{self, ProviderPaymentsPage, SandboxConfig};
use harness::{TestRegion, TestRegionSpec};
use region_api::payment_provider::ProviderPayment;
use region_api::wire::{CardAnswer, DrawState};
use serde_json::{Value, json};
use std::time::Duration;
use tests::crowd::{crowd_size, verify_books};
use tests::raw_http::{RawAnswer, assert_refused, call};
use tests::wait_within;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use super::draws::{Entrant, ballot, close_entry, open_entry, until_state};
use super::fixtures::*;
use super::mails::{give_address, mail_config};
use super::outages::swap_in;
use super::ticket_names::give_names;

/// Each comes later in a charge than the one before, so that each is reached.
const CRASHES: [&str; 4] = [
    "cards.charge.after_intent",
    "cards.charge.after_commit",
    "cards.charge.after_confirm",
    "cards.charge.after_cancel",
];
/// Enough for a thousand cards at 25 calls a second.
const WAIT_MAX: Duration = Duration::from_secs(150);
const SOLD: &str = "SELECT count(*) FROM reservation WHERE state = 'sold'";
const SAVED: &str = "SELECT count(saved_at) FROM draw_card";

/// Starts a region whose draw `ballot` takes cards, and opens its entry.
async fn open_ballot(extra_config: String, per: &str, concerts: &[(&str, [u32; 2])]) -> TestRegion {
    open_ballot_with(extra_config, per, concerts, ("named", false.into())).await
}

async fn open_ballot_with(
    extra_config: String,
    per: &str,
    concerts: &[(&str, [u32; 2])],
    (setting, value): (&str, Value),
) -> TestRegion {
    let listener = TcpListener::bind((own_address(), 0)).await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let (sandbox_url, payment_keys) = (Some(url.clone()), "calls_per_s = 100");
    let spec = TestRegionSpec { sandbox_url, payment_keys, extra_config, ..Default::default() };
    let test_region = TestRegion::start(spec).await.unwrap();
    let secrets = test_region.secrets();
    let [key, token] = [&secrets.payment_key, &secrets.sandbox_control_token]
        .map(|file| read_secret(file).unwrap());
    let mut config = SandboxConfig::new(&url, &key, &token);
    config.retry_most = Duration::from_secs(2);
    let secret = read_secret(&test_region.own_secrets().webhook_secret).unwrap();
    config.add_webhook(
        None,
        format!("http://{}/v1/webhooks/stripe", test_region.public()),
        &secret,
    );
    tokio::spawn(sandbox::run(listener, config, CancellationToken::new()));

    let created_ms = now_ms();
    for (name, totals) in concerts {
        let mut concert = ballot(created_ms, *totals);
        (concert["draw"]["save_card"], concert["draw"]["per"]) = (true.into(), per.into());
        (concert["waitlist_factor"], concert["hold_ms"]) = (1.0.into(), 3_600_000.into());
        concert[setting] = value.clone();
        test_region.create_concert(name, concert).await.unwrap();
    }
    open_entry(&test_region, &Vec::from_iter(concerts.iter().map(|(name, _)| *name))).await;
    until_count(&test_region, "SELECT count(*) FROM provider_limit", 1).await;
    test_region
}

async fn until_count(test_region: &TestRegion, query: &str, least: usize) {
    let sql = test_region.sql().await.unwrap();
    let count = async || sql.query_one(query, &[]).await.unwrap().get::<_, i64>(0);
    wait_within(WAIT_MAX, query, async || count().await >= least as i64).await;
}

async fn execute(test_region: &TestRegion, statement: &str) {
    test_region.sql().await.unwrap().batch_execute(statement).await.unwrap();
}

/// Ends the claims of a dead node at once.
async fn repeat_charges(test_region: &TestRegion) {
    execute(test_region, "UPDATE card_charge SET try_after = now(), attempts = 0").await;
}

async fn ask_provider(test_region: &TestRegion, path: &str) -> Value {
    let secrets = test_region.secrets();
    let is_api = path.starts_with("/v1/");
    let token = if is_api { &secrets.payment_key } else { &secrets.sandbox_control_token };
    let request = test_region.http().get(format!("{}{path}", test_region.sandbox_url));
    request.bearer_auth(read_secret(token).unwrap()).send().await.unwrap().json().await.unwrap()
}

async fn calls_above_limit(test_region: &TestRegion) -> u64 {
    ask_provider(test_region, "/control/rate-limits").await["refused"].as_u64().unwrap()
}

/// All payments that have succeeded at the provider, also refunded ones.
async fn charges(test_region: &TestRegion) -> Vec<ProviderPayment> {
    let page = ask_provider(test_region, "/control/payments").await;
    let page: ProviderPaymentsPage = serde_json::from_value(page).unwrap();
    page.payments.into_iter().filter(|it| it.status == "succeeded").collect()
}

async fn charged_amounts(test_region: &TestRegion) -> Vec<i64> {
    charges(test_region).await.iter().map(|charge| charge.amount).collect()
}

/// Repeats the request while the provider's limit is used up.
async fn post(entrant: &Entrant, action: &str) -> RawAnswer {
    let path = format!("/v1/reservations/{}/{action}", entrant.id);
    loop {
        let answer = entrant.buyer.call("POST", &path, &Value::Null).await;
        if answer.json()["code"] != "overloaded" {
            return answer;
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

async fn consent(entrant: &Entrant) -> CardAnswer {
    let answer = post(entrant, "card").await;
    assert_eq!(answer.status, 200, "{}", answer.text());
    serde_json::from_value(answer.json()).unwrap()
}

/// `card` is the query of the provider's control call.
async fn save_card(test_region: &TestRegion, entrant: &Entrant, card: &str) {
    let url = consent(entrant).await.checkout_url.unwrap();
    let url = url.replace("/pay/", "/control/sessions/") + "/save-card?" + card;
    let token = read_secret(&test_region.secrets().sandbox_control_token).unwrap();
    let answer = test_region.http().post(url).bearer_auth(token).send().await.unwrap();
    assert_eq!(answer.status(), 200);
}

async fn pay_by_hand(test_region: &TestRegion, entrant: &Entrant) {
    let payment = post(entrant, "payment").await;
    assert_eq!(payment.status, 200, "{}", payment.text());
    entrant.buyer.confirm(test_region, &payment.json()).await;
}

async fn enter(test_region: &TestRegion, tier: &str, card: &str) -> Entrant {
    let buyer = tests::buyer::Buyer::new(test_region).await;
    let entrant = Entrant::join(buyer, "demo", 1, &[tier]).await;
    save_card(test_region, &entrant, card).await;
    entrant
}

/// In a draw with one number per card.
async fn assert_card_without_fingerprint_is_rejected(test_region: &TestRegion, entrant: &Entrant) {
    let path = format!("/r/{}", entrant.id);
    let read_page = async || entrant.buyer.call("GET", &path, &Value::Null).await.text();
    let (rule, rejection) = ("each card number counts once", "we got no card number");
    let page = read_page().await;
    assert!(page.contains(rule) && !page.contains(rejection), "{page}");

    let ended = consent(entrant).await.checkout_url.unwrap();
    save_card(test_region, entrant, "card=link").await;
    wait_within(WAIT_MAX, rejection, async || read_page().await.contains(rejection)).await;
    assert_ne!(consent(entrant).await.checkout_url.unwrap(), ended);
}

/// Lets two thirds of the holds pass while no charge succeeds.
async fn assert_late_charges_keep_their_holds(test_region: &TestRegion) {
    execute(test_region, "UPDATE reservation SET hold_expires_at = now() + interval '20 min'")
        .await;
    let kept = "SELECT count(*) FROM reservation WHERE hold_expires_at > now() + interval '30 min'";
    wait_within(WAIT_MAX, "a hold begins again", async || {
        repeat_charges(test_region).await;
        query_number(test_region, kept).await > 0
    })
    .await;
}

/// Lets the node die at each step of a charge, and once more when half of the winners have paid.
async fn crash_while_charging(test_region: &mut TestRegion, winners: usize) {
    for name in CRASHES {
        test_region.nodes[0].kill();
        test_region.set_provider_faults(&SandboxFaults::default()).await.unwrap();
        repeat_charges(test_region).await;
        test_region.nodes[0].start_again(&[("BOXOFFICE_NODE_CRASH_AT", name)]).unwrap();
        assert!(test_region.nodes[0].ends_within(WAIT_MAX).await, "{name} was not reached");
    }
    for sold in [winners / 2, 0] {
        test_region.nodes[0].kill();
        repeat_charges(test_region).await;
        test_region.nodes[0].start_again(&[]).unwrap();
        test_region.wait_until_ready().await.unwrap();
        until_count(test_region, SOLD, sold).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_winners_are_charged_and_only_once_and_those_with_a_refused_card_can_pay() {
    let (server, size) = (MailServer::start().await.unwrap(), crowd_size(20));
    let concerts = [("demo", [size as u32, 1])];
    let mut test_region = open_ballot(mail_config(&server.url()), "user", &concerts).await;
    let card = |number: usize| ["card=declined", "card=authentication"].get(number % 10).copied();
    let entering =
        (0..size).map(|number| enter(&test_region, "A", card(number).unwrap_or("card=good")));
    let winners: Vec<Entrant> = stream::iter(entering).buffered(16).collect().await;
    // One winner, one reserve and two losers. Their cards have no fingerprint.
    let entering = (0..4).map(|_| enter(&test_region, "B", "card=link"));
    let others: Vec<Entrant> = stream::iter(entering).buffered(4).collect().await;
    for entrant in others.iter().chain(&winners[..2]) {
        assert_eq!(give_address(&entrant.buyer, &entrant.id, "ann@example.org").await, 204);
    }
    until_count(&test_region, SAVED, size + 4).await;
    assert_eq!(calls_above_limit(&test_region).await, 0);

    let operations = vec![ApiOperation::Create];
    let failing = SandboxFaults { fail_after: 1.0, operations, ..SandboxFaults::default() };
    test_region.set_provider_faults(&failing).await.unwrap();
    close_entry(&test_region, "demo").await;
    until_state(&test_region, DrawState::Done).await;
    assert_eq!(winners[0].until("held").await["last_payment"], "processing");
    assert_refused(&post(&winners[0], "payment").await, 409, "conflict", "before the charge");
    assert_refused(&post(&winners[0], "card").await, 409, "conflict", "a card after the close");
    let has_mails = async |expected: [(&str, usize); 3]| {
        let mails = server.wait_for(0).await.unwrap();
        let count = |text| mails.iter().filter(|it| it.header("Subject").contains(text)).count();
        expected.into_iter().all(|(text, mails)| count(text) >= mails)
    };
    let results = [("You have won 1 ticket", 3), ("You are a reserve", 1), ("not won", 2)];
    wait_within(WAIT_MAX, "the results are mailed", async || has_mails(results).await).await;

    assert_late_charges_keep_their_holds(&test_region).await;

    // After a `500` a call is repeated without a turn, so the count begins when the faults end.
    test_region.nodes[0].kill();
    let during_faults = calls_above_limit(&test_region).await;
    crash_while_charging(&mut test_region, size).await;
    let refused = winners.iter().enumerate().filter(|(number, _)| card(*number).is_some());
    let refused: Vec<&Entrant> = refused.map(|(_, entrant)| entrant).collect();
    until_count(&test_region, SOLD, size + 1 - refused.len()).await;
    let refusals = "SELECT count(*) FROM card_charge WHERE state = 'refused'";
    until_count(&test_region, refusals, refused.len()).await;
    assert_eq!(winners[1].until("held").await["last_payment"], "refused");
    // A killed node may have claimed them.
    execute(&test_region, "UPDATE notification SET try_after = now()").await;
    let results = [("saved card was refused", 2), ("You have 1 ticket", 1), ("not won", 2)];
    wait_within(WAIT_MAX, "the refusals are mailed", async || has_mails(results).await).await;

    let paying = refused.into_iter().map(|entrant| pay_by_hand(&test_region, entrant));
    stream::iter(paying).buffer_unordered(64).count().await;
    until_count(&test_region, SOLD, size + 1).await;
    assert_eq!(charged_amounts(&test_region).await, vec![5_000; size + 1]);
    assert_eq!(calls_above_limit(&test_region).await, during_faults);
    verify_books(&test_region).await;
    // A review finds the payers of saved cards too. Only the Link account has no fingerprint.
    let review = run_ops(&test_region, &["concert", "review", "demo"]).await;
    let counts = ["orders", "without_payer", "unsearched"].map(|it| review[it].clone());
    assert_eq!(counts, [size + 1, 1, 0].map(Value::from));
    let cards = query_number(&test_region, SAVED).await;
    let (refused, sold) =
        (query_number(&test_region, refusals).await, query_number(&test_region, SOLD).await);
    eprintln!("{cards} cards, {sold} winners, {refused} refused and paid by hand");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guests_with_one_card_have_one_number_and_no_card_is_charged_beyond_its_consent() {
    let (size, concerts) = (crowd_size(6), [("demo", [10, 0]), ("second", [10, 0])]);
    let test_region = &open_ballot(String::new(), "card", &concerts).await;
    let entering = (0..size).map(|_| enter(test_region, "A", "card=good&number=4242424242424242"));
    let guests: Vec<Entrant> = stream::iter(entering).buffered(16).collect().await;
    until_count(test_region, SAVED, size).await;
    let without_card = Entrant::new(test_region, 1).await;
    let page = consent(&without_card).await;
    assert_eq!(consent(&without_card).await, page, "an open page is used again");
    assert_card_without_fingerprint_is_rejected(test_region, &without_card).await;
    let foreign = Entrant { buyer: without_card.buyer.clone(), id: guests[0].id.clone() };
    assert_refused(&post(&foreign, "card").await, 403, "forbidden", "another buyer's entry");

    // Without webhooks, the node reads the pages by itself.
    let silent = SandboxFaults { webhook_hold: true, ..SandboxFaults::default() };
    test_region.set_provider_faults(&silent).await.unwrap();
    let mut dearer = Vec::new();
    for renews in [true, false] {
        let first = enter(test_region, "A", "card=link").await;
        save_card(test_region, &first, "card=good").await;
        execute(test_region, "UPDATE draw_card SET check_after = now()").await;
        until_count(test_region, SAVED, size + dearer.len() + 1).await;
        dearer.push(Entrant::join(first.buyer.clone(), "second", 3, &["A"]).await);
        if renews {
            until_count(test_region, "SELECT count(*) FROM draw_entry WHERE quantity = 3", 1).await;
            let renewed = consent(&first).await;
            assert_eq!((renewed.checkout_url, renewed.highest_charge.amount), (None, 15_000));
        }
        assert_eq!(first.buyer.cancel(&first.id).await.status, 200);
    }
    test_region.set_provider_faults(&SandboxFaults::default()).await.unwrap();

    close_entry(test_region, "demo").await;
    let result = until_state(test_region, DrawState::Done).await.winners.unwrap();
    assert_eq!((result.persons, result.count), (3, 3));
    until_count(test_region, SOLD, 2).await;
    assert_eq!(dearer[1].until("held").await["last_payment"], Value::Null);
    assert_eq!(charged_amounts(test_region).await.iter().sum::<i64>(), 20_000);
    pay_by_hand(test_region, &dearer[1]).await;
    until_count(test_region, SOLD, 3).await;
    verify_books(test_region).await;

    // The sale of a draw's concert may end only some time after the draw. The cards have a copy of
    // the close, which this test has moved.
    execute(test_region, "UPDATE concert SET closed_at = now()").await;
    execute(test_region, "UPDATE draw_card SET check_after = now(), closes_at = now()").await;
    let deleted = "SELECT count(*) FROM draw_card WHERE num_nulls(customer, payment_method) = 2";
    until_count(test_region, deleted, size + 3).await;
    assert_eq!(ask_provider(test_region, "/v1/customers").await["data"], json!([]));
}

/// Copies the database. PostgreSQL does that only without connections, so the node starts again.
async fn back_up(test_region: &mut TestRegion, copy: &str) {
    test_region.nodes[0].stop();
    let admin = test_region.postgres.superuser("postgres").connect().await.unwrap();
    let create = format!("CREATE DATABASE {copy} TEMPLATE boxoffice OWNER boxoffice");
    admin.batch_execute(&create).await.unwrap();
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
}

async fn restore(test_region: &mut TestRegion, copy: &str) {
    test_region.nodes[0].stop();
    swap_in(test_region, copy).await;
    repeat_charges(test_region).await;
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let (admin, token) = (test_region.nodes[0].admin, test_region.admin().unwrap().token);
    let (path, reason) = ("/v1/concerts/demo/accept-books", json!({ "reason": "a restore" }));
    let accepted = call(admin, &token, "POST", path, &reason).await;
    assert_eq!(accepted.status, 200, "{}", accepted.text());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_winner_pays_once_after_a_restore_from_before_the_charge_or_before_the_draw() {
    let test_region = &mut open_ballot(String::new(), "user", &[("demo", [1, 0])]).await;
    let winner = enter(test_region, "A", "card=good").await;
    until_count(test_region, SAVED, 1).await;
    test_region.withhold_beacon(true).await.unwrap();
    close_entry(test_region, "demo").await;
    until_state(test_region, DrawState::Sealed).await;
    back_up(test_region, "sealed").await;

    execute(test_region, "ALTER TABLE card_charge ALTER try_after SET DEFAULT 'infinity'").await;
    test_region.withhold_beacon(false).await.unwrap();
    until_state(test_region, DrawState::Done).await;
    back_up(test_region, "held").await;
    let until_sold = async |test_region: &TestRegion| {
        wait_within(WAIT_MAX, "the charge buys the ticket", async || {
            repeat_charges(test_region).await;
            query_number(test_region, SOLD).await == 1
        })
        .await;
    };
    until_sold(test_region).await;

    restore(test_region, "held").await;
    until_sold(test_region).await;
    assert_eq!(charged_amounts(test_region).await, [5_000]);

    // The draw makes another hold, which the first charge cannot buy.
    restore(test_region, "sealed").await;
    until_sold(test_region).await;
    until_count(test_region, "SELECT count(done_at) FROM refund", 1).await;
    let mut kept = Vec::from_iter(charges(test_region).await.iter().map(|charge| charge.kept));
    kept.sort_unstable();
    assert_eq!(kept, [0, 5_000]);
    winner.until("sold").await;
    verify_books(test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_card_for_tickets_with_late_codes_needs_an_address() {
    let server = MailServer::start().await.unwrap();
    let (mail, setting) = (mail_config(&server.url()), ("codes_before_ms", 60_000.into()));
    let region = &open_ballot_with(mail, "user", &[("demo", [9, 0])], setting).await;
    let entrant = Entrant::new(region, 1).await;
    assert_refused(&post(&entrant, "card").await, 409, "conflict", "no address");
    let (path, token) = (format!("/r/{}/card", entrant.id), &entrant.buyer.token);
    let token = format!("Bearer {token}");
    let headers = [("authorization", token.as_str()), ("sec-fetch-site", "same-origin")];
    let page = tests::raw_http::ask(region.public(), "POST", &path, &headers, b"").await.text();
    assert!(page.contains("Please give your e-mail address"), "{page}");

    assert_eq!(give_address(&entrant.buyer, &entrant.id, "ann@example.org").await, 204);
    assert!(consent(&entrant).await.checkout_url.is_some());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_saved_card_is_charged_only_for_an_entry_with_names() {
    let server = MailServer::start().await.unwrap();
    let concerts = [("demo", [9, 0]), ("second", [9, 0])];
    let (mail, setting) = (mail_config(&server.url()), ("named", true.into()));
    let region = &open_ballot_with(mail, "user", &concerts, setting).await;
    let names = ["Ann Lee", "Bo Quill", "Zoë Weiß", "王小明"];
    let (named, first) = (Entrant::new(region, 4).await, Entrant::new(region, 1).await);
    assert_refused(&post(&named, "card").await, 409, "conflict", "a card before the names");
    let page = named.buyer.call("GET", &format!("/r/{}", named.id), &Value::Null).await.text();
    assert!(page.contains("Save the names first") && !page.contains("/card\""), "{page}");
    for (entrant, names) in [(&named, names.as_slice()), (&first, &names[..1])] {
        assert_eq!(give_names(&entrant.buyer, &entrant.id, names).await.status, 204);
        save_card(region, entrant, "card=good").await;
    }
    until_count(region, SAVED, 2).await;
    // The card also counts for a later entry, which has no names.
    let unnamed = Entrant::join(first.buyer.clone(), "second", 1, &["A"]).await;
    assert_eq!(give_address(&unnamed.buyer, &unnamed.id, "ann@example.org").await, 204);
    assert_eq!(first.buyer.cancel(&first.id).await.status, 200);

    close_entry(region, "demo").await;
    let sold = named.until("sold").await;
    for (ticket, name) in sold["tickets"].as_array().unwrap().iter().zip(names) {
        let path = format!("/v1/tickets/{}", ticket.as_str().unwrap());
        assert_eq!(named.buyer.call("GET", &path, &Value::Null).await.json()["name"], name);
    }
    let can_pay = |seen: &Value| seen["status"] == "held" && seen["last_payment"].is_null();
    unnamed.buyer.poll_until(&unnamed.id, "the card is not charged", can_pay).await;
    let asks = || {
        let mails = server.mails_to("ann@example.org");
        mails.iter().any(|it| it.text.contains("Pay by") && it.text.contains("are missing"))
    };
    wait_within(WAIT_MAX, "a mail asks for the names", async || asks()).await;
    assert_eq!(charged_amounts(region).await, [20_000]);
    assert_eq!(give_names(&unnamed.buyer, &unnamed.id, &["Kim"]).await.status, 204);
    pay_by_hand(region, &unnamed).await;
    until_count(region, SOLD, 2).await;
    verify_books(region).await;
}
