//! The box office page, and a guest's way through the doors of three regions.

use super::office::{ConsoleClient, Office};
use crate::support::run_ops;
use serde_json::{Value, json};
use tests::raw_http::call;
use tests::wait_until;

const BOX_OFFICE: &str = "/console/concerts/entrance/box-office";
const DOOR: &str = "/console/concerts/entrance/door";

pub(super) async fn run(office: &mut Office) {
    let tier = json!({ "tier": "A", "price": { "amount": 4950, "currency": "EUR" }, "total": 90,
        "prices": [{ "name": "child", "amount": 2500 }] });
    office.open_concert("entrance", json!({ "door_search": true, "tiers": [tier] })).await;
    let clerk = office.log_in("box_office").await;
    sell_before_and_after_the_close(office, &clerk).await;

    let cluster = &office.cluster;
    let link = clerk.post(DOOR, &[("task", "sign-in")]).await.field("link");
    let token = link.split_once("token=").unwrap().1;
    let ask = async |at: usize, route: &str, body: &Value| {
        let path = format!("/v1/tickets/{route}");
        call(cluster.regions[at].node.public, token, "POST", &path, body).await
    };
    let search = json!({ "concert": "entrance", "search": "quill dor" });
    let mut found = Value::Null;
    for at in 0..3 {
        wait_until("the region finds the guest", async || {
            found = ask(at, "search", &search).await.json()["tickets"][0].clone();
            found["name"] == "Dora <Quill>"
        })
        .await;
    }

    let admission = json!({ "concert": "entrance", "ticket": found["ticket"] });
    let answers = futures::future::join_all([0, 1, 2].map(|at| ask(at, "admit", &admission))).await;
    assert!(answers.iter().all(|it| it.json()["valid"] == true), "{answers:?}");
    assert_eq!(answers.iter().filter(|it| it.json()["first_use"] == true).count(), 1);
    let count = ask_all_regions(office, &["door", "count", "entrance"]).await;
    assert_eq!(count, json!({ "inside": 1, "tickets": 3, "missing_regions": [] }));
    let listed = ask_all_regions(office, &["door", "search", "entrance", "dora"]).await;
    assert_eq!(listed["tickets"][0]["status"], "used");
    let again = ["door", "admit", "entrance", found["ticket"].as_str().unwrap()];
    assert_eq!(run_ops(cluster, &again).await.status.code(), Some(1));

    admit_in_the_console(&clerk).await;
    clerk.post(DOOR, &[("task", "sign-out")]).await.assert_shows(200, "are signed out");
    for at in 0..3 {
        let is_refused = async || ask(at, "search", &search).await.status == 401;
        wait_until("the region has the revocation", is_refused).await;
    }
}

/// Runs a command until no region is missing, which a slow one is.
async fn ask_all_regions(office: &Office, arguments: &[&str]) -> Value {
    let (arguments, mut printed) = ([&["--json"], arguments].concat(), Vec::new());
    wait_until("all regions answer", async || {
        let output = run_ops(&office.cluster, &arguments).await;
        printed = output.stdout;
        output.status.success()
    })
    .await;
    serde_json::from_slice(&printed).unwrap()
}

async fn sell_before_and_after_the_close(office: &Office, clerk: &ConsoleClient) {
    let id = clerk.get(BOX_OFFICE).await.field("request_id");
    let sell = async |at: usize, fields: &[(&str, &str)]| {
        let region = office.cluster.regions[at].region.as_str();
        let mut all = vec![("request_id", id.as_str()), ("region", region), ("count.A.full", "1")];
        all.extend_from_slice(fields);
        clerk.post(BOX_OFFICE, &all).await
    };
    let refused = sell(0, &[("paid_by", "cash"), ("name", "Carl Till"), ("email", "carl")]).await;
    refused.assert_shows(400, "Nothing was issued");
    assert_eq!(refused.field("name"), "Carl Till");
    // The count of tickets shows later that this is one order.
    for _ in 0..2 {
        let cash = [("paid_by", "cash"), ("name", "Carl Till"), ("count.A.child", "1")];
        sell(0, &cash).await.assert_shows(200, "74.50");
    }

    let admin = office.log_in("admin").await;
    assert!(admin.post("/console/concerts/entrance/close", &[]).await.status < 400);
    wait_until("the sale is closed", async || {
        let shop = office.cluster.regions[2].node.public;
        call(shop, "", "GET", "/v1/concerts/entrance", &Value::Null).await.json()["state"]
            == "closed"
    })
    .await;
    let guest = sell(2, &[("paid_by", "guest"), ("name", "Dora <Quill>")]).await;
    guest.assert_shows(200, "1 ticket for a guest");
}

async fn admit_in_the_console(clerk: &ConsoleClient) {
    let mut found = clerk.get(DOOR).await;
    found.assert_shows(200, "Find a guest");
    wait_until("the name is found", async || {
        found = clerk.post(DOOR, &[("search", "till")]).await;
        found.text.contains("Carl Till")
    })
    .await;
    let (ticket, region) = (found.field("ticket"), found.field("region"));
    let (ticket, region) = (ticket.as_str(), region.as_str());
    let form = [("task", "admit"), ("search", "till"), ("ticket", ticket), ("region", region)];
    clerk.post(DOOR, &form).await.assert_shows(200, "Admitted.");
    let is_counted = async || clerk.get(DOOR).await.text.contains("Inside</dt><dd><b>2<");
    wait_until("the page counts both guests", is_counted).await;
    clerk.post(DOOR, &form).await.assert_shows(409, "already used");
}
