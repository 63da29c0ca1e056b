//! A message to the buyers of three regions, and the question before a postponement.

use super::office::{ConsoleClient, Office};
use crate::support::run_ops_json;
use harness::cluster::client::AdminClient;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use tests::wait_until;
use uuid::Uuid;

const MESSAGES: &str = "/console/concerts/rain/messages";
const EDIT: &str = "/console/concerts/rain/edit";

pub(super) async fn run(office: &mut Office) {
    let tier = json!({ "tier": "A", "price": { "amount": 900, "currency": "EUR" }, "total": 9000 });
    let definition = json!({ "tiers": [tier], "time_zone": "Europe/Berlin",
        "starts_at": "2047-03-20T19:00:00Z", "doors_open_at": "2047-03-20T18:00:00Z" });
    office.open_concert("rain", definition).await;
    futures::future::join_all([0, 1, 2].map(|at| add_buyers(office, at))).await;
    let promoter = office.log_in("programme").await;

    // One region's mails stay in its queue, so that its node dies between two batches.
    let sql = office.cluster.sql_superuser(1).await.unwrap();
    let delay = "ALTER TABLE notification ALTER try_after SET DEFAULT now() + interval '5 min'";
    sql.batch_execute(delay).await.unwrap();
    send_twice(&promoter).await;
    let count = "SELECT count(*) FROM notification WHERE message_id IS NOT NULL";
    let queued = async || sql.query_one(count, &[]).await.unwrap().get::<_, i64>(0);
    wait_until("the first batch is stored", async || queued().await > 0).await;
    office.cluster.regions[1].node.kill();
    let waiting = queued().await;
    let release = "ALTER TABLE notification ALTER try_after SET DEFAULT now();
                   UPDATE notification SET try_after = now() WHERE state = 'waiting'";
    sql.batch_execute(release).await.unwrap();
    office.cluster.restart_node(1).unwrap();
    office.cluster.wait_until_ready().await.unwrap();
    assert!(waiting <= 64, "{waiting} mails wait");

    wait_until("all mails are sent", async || promoter.get(MESSAGES).await.text.contains(">Done<"))
        .await;
    let listed = run_ops_json(&office.cluster, &["concert", "messages", "rain"]).await;
    let [message] = &listed["messages"].as_array().unwrap()[..] else { panic!("{listed}") };
    assert_eq!(json!([message["sent"], message["waiting"], message["failed"]]), json!([300, 0, 0]));
    let mut ids = BTreeSet::new();
    for number in 0..300 {
        let mails = office.mail.mails_to(&format!("rain{number}@example.org"));
        assert!(mails.len() == 1 && mails[0].content.contains("Bring <a> coat."), "{mails:?}");
        ids.insert(mails[0].header("Message-ID").to_owned());
    }
    assert_eq!(ids.len(), 300);

    confirm_a_postponement(office, &promoter).await;
}

/// Adds 110 buyers, of whom the next region has 10 too. They get their addresses afterwards, which
/// saves the mails with their tickets.
async fn add_buyers(office: &Office, at: usize) {
    let node = AdminClient::of(&office.cluster.cluster_file().regions[at]).unwrap();
    for number in at * 100..at * 100 + 110 {
        let guest = json!({ "request_id": Uuid::new_v4(), "tier": "A", "quantity": 1,
            "paid_by": "guest", "reason": "fans", "name": format!("rain{}", number % 300),
            "anytime": true });
        let _: Value = node.post("/v1/concerts/rain/issue?format=json", &guest).await.unwrap();
    }
    let give = "UPDATE contact SET email = name || '@example.org' WHERE name LIKE 'rain%'";
    office.cluster.sql(at).await.unwrap().batch_execute(give).await.unwrap();
}

async fn send_twice(promoter: &ConsoleClient) {
    let long = "x".repeat(4_001);
    let refused = promoter.post(MESSAGES, &[("subject", "Rain"), ("text", &long)]).await;
    refused.assert_shows(400, &long);

    let mut fields = vec![("subject", "Rain"), ("text", "Bring <a> coat.")];
    let preview = promoter.post(MESSAGES, &fields).await;
    preview.assert_shows(200, "This mails 330 buyers");
    preview.assert_shows(200, "\n\nBring &#60;a&#62; coat.\n");
    let id = preview.field("request_id");
    fields.extend([("request_id", id.as_str()), ("do", "send")]);
    for _ in 0..2 {
        promoter.post(MESSAGES, &fields).await.assert_shows(303, "");
    }
}

async fn confirm_a_postponement(office: &Office, promoter: &ConsoleClient) {
    // Each of these mails has a PDF file, so one buyer is enough.
    for at in 0..3 {
        let remove = "UPDATE contact SET email = '' WHERE name LIKE 'rain%' AND name <> 'rain50'";
        office.cluster.sql(at).await.unwrap().batch_execute(remove).await.unwrap();
    }
    let save = async |html: &str, start: &str| {
        let mut fields = fields_of(html);
        fields.insert("starts_at".to_owned(), start.to_owned());
        let fields = Vec::from_iter(fields.iter().map(|(name, text)| (&**name, &**text)));
        promoter.post(EDIT, &fields).await
    };

    let asked = save(&promoter.get(EDIT).await.text, "2047-03-26T20:00").await;
    asked.assert_shows(200, "This mails 1 buyer<");
    asked.assert_shows(200, "329 orders have no address");
    let asked_again = save(&asked.text, "2047-03-27T20:00").await;
    asked_again.assert_shows(200, "The date was: Wednesday 20 March 2047");
    save(&asked_again.text, "2047-03-27T20:00").await.assert_shows(303, "");
    let saved: Value = office.cluster.operator().unwrap().get("/v1/concerts/rain").await.unwrap();
    assert_eq!(saved["definition"]["doors_open_at"], "2047-03-27T18:00:00.000Z");
}

/// The inputs of a page, as a browser sends them.
fn fields_of(html: &str) -> BTreeMap<String, String> {
    let fields = html.split("<input").skip(1).filter_map(|rest| {
        let tag = rest.split_once('>')?.0;
        let attribute = |name: &str| {
            Some(tag.split_once(&format!("{name}=\""))?.1.split_once('"')?.0.replace("&#34;", "\""))
        };
        let value = attribute("value").or(tag.contains("checked").then(|| "on".to_owned()));
        attribute("name").zip(value)
    });
    fields.collect()
}
