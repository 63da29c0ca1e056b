//! A waiting list through the changes of its sale: removal, close, reopening and cancellation.

use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::crowd::verify_books;
use tests::raw_http::ask;
use tests::wait_until;

use super::fixtures::*;
use super::mails::{end_mail_outage, mail_config};
use super::refunds::refund;

const LIST: &str = "/v1/concerts/demo/waiting-list";
const NAMES: [&str; 5] = ["ann", "ben", "cy", "dee", "unconfirmed"];

fn address(name: &str) -> String {
    format!("{name}@example.org")
}

fn terms(offer_ms: Option<u64>) -> Value {
    json!({ "waiting_list_hold_ms": offer_ms, "refundable": true, "hold_ms": 600_000 })
}

async fn enter(region: &TestRegion, server: &MailServer, name: &str) -> Buyer {
    enter_for(region, server, name, "A").await
}

pub(super) async fn enter_for(
    region: &TestRegion,
    server: &MailServer,
    name: &str,
    tier: &str,
) -> Buyer {
    let (buyer, email) = (Buyer::new(region).await, address(name));
    let body = json!({ "quantity": 1, "tiers": [tier], "email": email });
    assert_eq!(buyer.call("PUT", LIST, &body).await.status, 200);
    if name != "unconfirmed" {
        let link = || server.linked_paths(&email, "/confirm").pop();
        wait_until("the first mail arrives", async || link().is_some()).await;
        assert_eq!(ask(region.public(), "POST", &link().unwrap(), &[], b"").await.status, 200);
    }
    buyer
}

pub(super) async fn wait_for_status(buyer: &Buyer, status: &str) {
    wait_until(&format!("the entry is {status}"), async || {
        buyer.call("GET", LIST, &Value::Null).await.json()["status"] == status
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn entries_outlast_a_removal_and_a_close_and_get_a_mail_at_a_cancellation() {
    let server = MailServer::start().await.unwrap();
    let spec = TestRegionSpec { extra_config: mail_config(&server.url()), ..Default::default() };
    let region = region_with_spec(spec, 1, terms(Some(1_000))).await;
    let owner = Buyer::new(&region).await;
    let order = owner.buy(&region, 1).await;

    // Two short offers expire in turn once their mails have left. Then the ticket is on sale again.
    enter(&region, &server, "ann").await;
    let ben = enter(&region, &server, "ben").await;
    server.refuse_next(u32::MAX);
    assert_eq!(refund(&owner, &order, &[&order["tickets"][0]]).await.status, 202);
    check_offer_waits_for_its_mail(&region, &server).await;
    wait_for_status(&ben, "ended").await;
    let expired = "SELECT count(*) FROM reservation WHERE state = 'expired'";
    wait_until("both offers expire", async || query_number(&region, expired).await == 2).await;
    let (owner, mut hold) = (Buyer::new(&region).await, Value::Null);
    wait_until("a join is accepted", async || {
        hold = owner.ask(uuid::Uuid::new_v4(), 1).await.json()["reservation"].take();
        hold.is_string()
    })
    .await;
    let hold = hold.as_str().unwrap();
    owner.until(hold, &["held"]).await;

    let cy = enter(&region, &server, "cy").await;
    enter(&region, &server, "dee").await;
    enter(&region, &server, "unconfirmed").await;
    for (offer_ms, status) in [(None, "ended"), (Some(3_600_000), "waiting")] {
        region.create_concert("demo", definition(1, terms(offer_ms))).await.unwrap();
        wait_for_status(&cy, status).await;
    }

    operate(&region, "/v1/concerts/demo/close").await;
    wait_for_status(&cy, "ended").await;
    assert!(owner.cancel(hold).await.status < 300);
    run_ops(&region, &["concert", "reopen", "demo", "--closes", "2047-01-01T00:00:00Z"]).await;
    wait_for_status(&cy, "offered").await;

    operate(&region, "/v1/concerts/demo/cancel").await;
    check_cancellation_mails(&region, &server).await;
    verify_books(&region).await;
}

async fn check_offer_waits_for_its_mail(region: &TestRegion, server: &MailServer) {
    let outlasted = "SELECT count(*) FROM list_entry e JOIN reservation r USING (concert_id, entry)
        WHERE e.state = 'offered' AND r.state = 'held' AND held_at < now() - interval '4 s'";
    wait_until("the offer outlasts its time", async || query_number(region, outlasted).await == 1)
        .await;
    assert_eq!(query_number(region, "SELECT count(called_at) FROM list_entry").await, 1);

    end_mail_outage(region, server).await;
    let offer = server.mails_to(&address("ann")).pop().unwrap();
    assert!(offer.is_accepted && offer.text.contains("key=hold"), "{}", offer.text);
}

async fn check_cancellation_mails(region: &TestRegion, server: &MailServer) {
    let last_mail = |name: &str| {
        server.mails_to(&address(name)).into_iter().find(|it| it.text.contains("is cancelled"))
    };
    wait_until("those who waited know of the cancellation", async || {
        NAMES.map(|name| last_mail(name).is_some()) == [false, false, true, true, false]
    })
    .await;
    last_mail("dee").unwrap().save_for_review("list-cancelled").unwrap();

    let stored = "SELECT count(*) FROM notification WHERE event = 'list.cancelled'";
    assert_eq!(query_number(region, stored).await, 2);
    region.wait_until_settled(std::time::Duration::from_mins(1)).await.unwrap();
}
