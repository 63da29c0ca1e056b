//! Messages and reminders of a standalone region: who gets them, and how often. Also guest lists.

use harness::cluster::client::AdminClient;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use region_api::Timestamp;
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::wait_until;
use verify::account::ConcertRecords;

use super::fixtures::*;
use super::mails::{ADDRESS, give_address, mail_config};
use super::waiting_list_ends::enter_for;

async fn send(test_region: &TestRegion, subject: &str) -> Value {
    let line = ["concert", "message", "demo", "--subject", subject, "--text", "Hello", "--yes"];
    run_ops(test_region, &line).await
}

async fn wait_until_sent(test_region: &TestRegion, messages: i64) {
    let finished = "SELECT count(*) FROM message m WHERE mailed_to IS NULL AND NOT EXISTS (
        SELECT FROM notification n WHERE n.message_id = m.message_id AND state = 'waiting')";
    wait_until("the mails are sent", async || {
        query_number(test_region, finished).await == messages
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_address_with_tickets_gets_each_message_once_and_a_reminder_for_each_start() {
    let server = MailServer::start().await.unwrap();
    let extra_config = mail_config(&server.url()) + "broadcast_header = 'X-Stream: all'\n";
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let test_region = region_with_spec(spec, 9, json!({})).await;
    for (address, pays) in [(ADDRESS, true), (ADDRESS, true), ("bob@example.org", false)] {
        let buyer = Buyer::new(&test_region).await;
        let reservation = buyer.hold(1).await;
        assert_eq!(give_address(&buyer, &reservation, address).await, 204);
        if pays {
            buyer.confirm(&test_region, &buyer.payment(&reservation).await).await;
            buyer.until(&reservation, &["sold"]).await;
        }
    }

    assert_eq!(send(&test_region, "Rain").await["changed"], true);
    assert_eq!(send(&test_region, "Rain").await["changed"], false);
    for (hours, messages) in [(48, 1), (2, 2), (3, 3)] {
        let starts_at = Timestamp::from_ms(now_ms() + hours * 3_600_000);
        let dates = json!({ "starts_at": starts_at, "remind_before_ms": 86_400_000 });
        test_region.create_concert("demo", definition(9, dates)).await.unwrap();
        wait_until_sent(&test_region, messages).await;
    }
    run_ops(&test_region, &["concert", "cancel", "demo", "--yes"]).await;
    send(&test_region, "Sorry").await;
    wait_until_sent(&test_region, 4).await;

    let count = |address: &str, subject: &str| {
        let mails = server.mails_to(address);
        mails.iter().filter(|mail| mail.header("Subject").starts_with(subject)).count()
    };
    let subjects = ["Rain", "Reminder", "Sorry"];
    assert_eq!(subjects.map(|subject| count(ADDRESS, subject)), [1, 2, 1]);
    assert_eq!(subjects.map(|subject| count("bob@example.org", subject)), [0, 0, 0]);
    for mail in server.mails_to(ADDRESS) {
        let is_broadcast = subjects.iter().any(|it| mail.header("Subject").starts_with(it));
        assert_eq!(mail.header("X-Stream") == "all", is_broadcast, "{}", mail.header("Subject"));
        assert!(!mail.content.contains("List-Unsubscribe"));
    }
    let listed = run_ops(&test_region, &["concert", "messages", "demo"]).await;
    let last = &listed["messages"][3];
    assert_eq!(json!([last["subject"], last["sent"], last["done"]]), json!(["Rain", 1, true]));
}

const GUESTS: &str = "Name,Mail,Tickets,Tier
Fay,fay@example.org,1,fri\nSam,sam@example.org,1,sat\nWes,wes@example.org,1,weekend
Rex,rex@example.org,1,sat\nNed,,2,sat\nTom,,2,fri\nUna,,1,fri";

fn festival(venue: &str) -> Value {
    let price = json!({ "amount": 5000, "currency": "EUR" });
    let day = |name: &str, day: u32, total: u32| {
        json!({ "tier": name, "price": price, "total": total,
            "admits_from": format!("2047-06-0{day}T10:00:00Z"),
            "admits_until": format!("2047-06-0{day}T22:00:00Z") })
    };
    json!({ "tiers": [day("fri", 7, 3), day("sat", 8, 9)], "venue": venue,
        "passes": [{ "tier": "weekend", "price": price, "takes": ["fri", "sat"] }],
        "starts_at": "2047-06-07T10:00:00Z", "transferable": true, "hold_ms": 600_000,
        "waiting_list_hold_ms": 600_000 })
}

/// Returns the exit code and the report.
async fn import_guests(region: &TestRegion, flag: &str) -> (Option<i32>, Value) {
    let file = region.folder().join("guests.csv");
    std::fs::write(&file, GUESTS).unwrap();
    let output = try_ops(region, &["ticket", "import", "demo", file.to_str().unwrap(), flag]).await;
    let said = String::from_utf8_lossy(&output.stderr);
    (output.status.code(), serde_json::from_slice(&output.stdout).expect(&said))
}

/// Leaves Friday sold out, Tom without tickets, and Rex refunded.
async fn import_with_an_interruption(region: &TestRegion) {
    let (code, preview) = import_guests(region, "--dry-run").await;
    assert_eq!(preview["to_issue"], json!({ "guests": 7, "tickets": 9, "mails": 4 }));
    assert_eq!((code, query_number(region, "SELECT count(*) FROM ticket").await), (Some(0), 0));

    // The second guest's request fails after its hold, which then expires.
    let sql = region.sql().await.unwrap();
    let fail = "ALTER TABLE contact ADD CONSTRAINT no_sam CHECK (name <> 'Sam')";
    sql.batch_execute(fail).await.unwrap();
    let (code, first) = import_guests(region, "--yes").await;
    assert!(code != Some(0) && first["issued"]["guests"] == 1, "{first}");
    let mend = "ALTER TABLE contact DROP CONSTRAINT no_sam;
        UPDATE reservation SET hold_expires_at = now() WHERE state = 'held'";
    sql.batch_execute(mend).await.unwrap();
    let expired = "SELECT count(*) FROM reservation WHERE state = 'expired'";
    wait_until("the hold expires", async || query_number(region, expired).await == 1).await;

    let (code, second) = import_guests(region, "--yes").await;
    let counts = ["issued_earlier", "issued", "refused"].map(|it| &second[it]["guests"]);
    assert_eq!((code, json!(counts)), (Some(1), json!([1, 5, 1])), "{second}");
    assert!(second["guests"][5]["state"].to_string().contains("too few"), "{second}");
    let rex = second["guests"][3]["state"].as_str().unwrap().rsplit(' ').next().unwrap();
    run_ops(region, &["ticket", "refund", "demo", rex, "--reason", "ill", "--yes"]).await;
    let (_, third) = import_guests(region, "--yes").await;
    assert!(third["guests"][3]["state"].to_string().contains("Taken back"), "{third}");
    assert_eq!(query_number(region, "SELECT count(*) FROM ticket").await, 7);
}

/// Gil, who has no address, buys a ticket for Saturday and gives it to Ola.
async fn give_a_ticket_away(region: &TestRegion) {
    let (gil, ola) = tokio::join!(Buyer::new(region), Buyer::new(region));
    let id = tests::buyer::reservation(&gil.ask_for("demo", "sat", uuid::Uuid::new_v4(), 1).await);
    gil.until(&id, &["held"]).await;
    gil.confirm(region, &gil.payment(&id).await).await;
    let sold = gil.until(&id, &["sold"]).await;
    let path = format!("/v1/tickets/{}", sold["tickets"][0].as_str().unwrap());
    let link = gil.call("POST", &format!("{path}/transfer"), &Value::Null).await.json();
    let accept = json!({ "key": link["key"], "email": "ola@example.org" });
    assert_eq!(ola.call("POST", &format!("{path}/accept"), &accept).await.status, 200);
}

async fn send_to(region: &TestRegion, subject: &str, flags: &[&str]) -> std::process::Output {
    let line = ["concert", "message", "demo", "--subject", subject, "--text", "Hello", "--yes"];
    try_ops(region, &[&line[..], flags].concat()).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guests_are_imported_once_and_a_narrowed_message_reaches_only_its_audience() {
    let server = MailServer::start().await.unwrap();
    let spec = TestRegionSpec { extra_config: mail_config(&server.url()), ..Default::default() };
    let region = &region_with_spec(spec, 0, festival("Park")).await;
    import_with_an_interruption(region).await;
    give_a_ticket_away(region).await;
    enter_for(region, &server, "lia", "fri").await;
    enter_for(region, &server, "unconfirmed", "fri").await;

    let said = send_to(region, "sat", &["--tier", "sat"]).await.stderr;
    let said = String::from_utf8_lossy(&said);
    assert!(said.contains("up to 2 buyers") && said.contains("2 orders have no address"), "{said}");
    send_to(region, "fri", &["--tier", "fri"]).await;
    send_to(region, "pass", &["--tier", "weekend"]).await;
    send_to(region, "list", &["--waiting-list"]).await;
    assert!(!send_to(region, "none", &["--tier", "sun"]).await.status.success());
    wait_until_sent(region, 4).await;
    check_the_records(region).await;
    run_ops(region, &["concert", "cancel", "demo", "--tier", "sat", "--yes"]).await;
    send_to(region, "sorry", &["--tier", "sat"]).await;
    wait_until_sent(region, 5).await;

    // Ten tests pass, and only their address gets them.
    for number in 0..11 {
        let sent =
            send_to(region, "test", &["--waiting-list", "--test-to", "me@example.org"]).await;
        assert_eq!(sent.status.success(), number < 10, "{sent:?}");
    }
    let mails = |name: &str, subject: &str| {
        let all = server.mails_to(&format!("{name}@example.org"));
        Vec::from_iter(all.into_iter().filter(|it| it.text.lines().next() == Some(subject)))
    };
    for (subject, expected) in [
        ("sat", "sam wes ola"),
        ("fri", "fay wes"),
        ("pass", "wes"),
        ("list", "lia"),
        ("sorry", "sam wes ola"),
        ("test", ""),
    ] {
        let names = ["fay", "sam", "wes", "rex", "ola", "lia", "unconfirmed"].into_iter();
        let reached = names.flat_map(|name| vec![name; mails(name, subject).len()]);
        assert_eq!(Vec::from_iter(reached).join(" "), expected, "{subject}");
    }
    for (name, subject) in [("lia", "list"), ("me", "test")] {
        let mail = &mails(name, subject)[0];
        mail.save_for_review(&format!("message-{subject}")).unwrap();
        assert!(mail.text.contains("not a ticket") && mail.content.contains("List-Unsubscribe"));
    }
}

async fn check_the_records(region: &TestRegion) {
    let older_node = "UPDATE message SET listed_to_entry = -1 WHERE subject = 'sat'";
    let refused = region.sql().await.unwrap().batch_execute(older_node).await.unwrap_err();
    assert!(format!("{refused:?}").contains("left to a newer node"), "{refused:?}");

    let books = region.evidence().await.unwrap().books;
    let guest = books[0].reservations.iter().find(|row| row.paid_by.is_some()).unwrap();
    let guest_hash = guest.request_id.unwrap().to_string();
    let mut archived = ConcertRecords { books, provider: None };
    archived.replace_people(&"demo".parse().unwrap(), &Default::default());
    assert!(!json!(archived).to_string().contains(&guest_hash));

    let node = AdminClient::of(&region.cluster_file().regions[0]).unwrap();
    let day = json!({ "change": { "day_cancellation": "sat" } });
    let preview: Value = node.post("/v1/concerts/demo/mail-preview", &day).await.unwrap();
    let others =
        json!({ "without_address": 2, "given_away": 1, "given_without_address": 0, "listed": 0 });
    assert_eq!(json!([preview["mails"], preview["others"]]), json!([2, others]));

    region.create_concert("demo", definition(0, festival("Hall"))).await.unwrap();
    let list = async || run_ops(region, &["concert", "messages", "demo"]).await;
    wait_until("the move is mailed", async || list().await["last_move"]["done"] == true).await;
    let listed = list().await;
    let counts = |it: &Value| json!([it["sent"], it["without_address"]]);
    let all = [&listed["last_move"], &listed["messages"][3], &listed["messages"][0]].map(counts);
    assert_eq!(json!(all), json!([[3, 3], [3, 2], [1, 0]]), "{listed}");
}
