//! A region is lost and written off. What its buyers had there gets a final answer in every region,
//! also after it has started again on an empty database.

use crate::support::{
    ExclusiveCluster, concert_definition, run_ops, run_ops_json, start_cluster, verify_books,
    wait_until_stocked,
};
use harness::cluster::read_secret;
use harness::{TestCluster, TestClusterSpec};
use region_api::Session;
use region_api::session::Verified;
use serde_json::{Value, json};
use tests::buyer::{Buyer, change_payment, pay, reservation};
use tests::raw_http::call;
use tests::wait_until;
use uuid::Uuid;

/// Backup region of west.
const EAST: usize = 0;
const WEST: usize = 1;

/// A hold in west, and its payment at the provider.
struct BegunPayment {
    buyer: Buyer,
    reservation: String,
    payment: Value,
}

impl BegunPayment {
    async fn new(test_cluster: &TestCluster) -> Self {
        let buyer = Buyer::at(test_cluster.regions[WEST].node.public).await;
        let reservation = reservation(&buyer.ask_for("far", "A", Uuid::new_v4(), 1).await);
        buyer.until(&reservation, &["held"]).await;
        let payment = buyer.payment(&reservation).await;
        Self { buyer, reservation, payment }
    }

    async fn pay(&self, test_cluster: &TestCluster) {
        pay(test_cluster.http(), &test_cluster.sandbox_url, &self.payment).await;
    }

    /// Waits until a region gives this final answer.
    async fn assert_ended(&self, test_cluster: &TestCluster, at: usize, status: &str) -> Value {
        let address = test_cluster.regions[at].node.public;
        let buyer = Buyer { address, token: self.buyer.token.clone() };
        wait_until("the region has the final answer", async || {
            let answer = buyer.poll(&self.reservation).await;
            answer.status == 200 && answer.json()["status"] == status
        })
        .await;
        buyer.poll(&self.reservation).await.json()
    }
}

/// Buys a ticket, waits for its copy in the backup region, and returns its code.
async fn buy_ticket(test_cluster: &TestCluster) -> (BegunPayment, String) {
    let bought = BegunPayment::new(test_cluster).await;
    bought.pay(test_cluster).await;
    let sold = bought.buyer.until(&bought.reservation, &["sold"]).await;
    let ticket = sold["tickets"][0].as_str().unwrap();
    let backup = test_cluster.sql(EAST).await.unwrap();
    let copy = format!("SELECT FROM ticket_copy WHERE ticket_id = '{ticket}'");
    wait_until("the ticket is copied", async || {
        backup.query_opt(&copy, &[]).await.unwrap().is_some()
    })
    .await;
    let path = format!("/v1/tickets/{ticket}");
    let ticket = bought.buyer.call("GET", &path, &Value::Null).await.json();
    (bought, ticket["code"].as_str().unwrap().to_owned())
}

/// Checks a ticket at a door that asks this region. Returns whether it is valid and unused.
async fn check_ticket(test_cluster: &TestCluster, at: usize, code: &str) -> (bool, bool) {
    let door = read_secret(&test_cluster.cluster_file().regions[at].door_token_file).unwrap();
    let node = test_cluster.regions[at].node.public;
    let answer = call(node, &door, "POST", "/v1/tickets/check", &json!({ "code": code })).await;
    assert_eq!(answer.status, 200, "{}", answer.text());
    let checked = answer.json();
    (checked["valid"] == true, checked["first_use"] == true)
}

/// Waits until the backup region has refunded this payment. It refunds no other one.
async fn assert_only_refund(test_cluster: &TestCluster, payment: &Value) {
    let backup = test_cluster.sql(EAST).await.unwrap();
    let done = "SELECT count(*) FROM refund WHERE done_at IS NOT NULL";
    wait_until("the money went back", async || {
        backup.query_one(done, &[]).await.unwrap().get::<_, i64>(0) > 0
    })
    .await;
    let rows = backup.query("SELECT intent FROM refund", &[]).await.unwrap();
    let refunded: Vec<String> = rows.iter().map(|row| row.get("intent")).collect();
    assert_eq!(refunded, [payment["intent"].as_str().unwrap()]);
}

/// Changes a payment at the provider, and expects a status of its ticket after each change. The
/// webhooks go to the region that started again, but its backup region has the ticket.
async fn assert_copy_follows(test_cluster: &TestCluster, payment: &Value, steps: &[(&str, &str)]) {
    let intent = payment["intent"].as_str().unwrap();
    let backup = test_cluster.sql(EAST).await.unwrap();
    for &(action, status) in steps {
        change_payment(test_cluster.http(), &test_cluster.cluster_file(), intent, action).await;
        wait_until("the copy has the new status", async || {
            let copy = "SELECT status FROM ticket_copy WHERE intent = $1";
            backup.query_one(copy, &[&intent]).await.unwrap().get::<_, &str>(0) == status
        })
        .await;
    }
}

/// The owner of one copied ticket cannot get the full limit of four tickets in any region.
async fn assert_copy_counts_for_limit(test_cluster: &TestCluster, owner: &Buyer) {
    let ring = test_cluster.ring(&test_cluster.regions[0].region).unwrap();
    let Ok(Verified::Fresh(session)) = Session::verify(&owner.token, &ring, 0) else {
        panic!("the session is not valid");
    };
    for region in &test_cluster.regions {
        let token = Session { home: region.region.clone(), ..session.clone() }.sign(&ring);
        let buyer = Buyer { address: region.node.public, token };
        let id = reservation(&buyer.ask_for("far", "A", Uuid::new_v4(), 4).await);
        let decided = buyer.until(&id, &["held", "rejected"]).await;
        assert_eq!(decided["reason"], "limit", "{decided}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn everything_in_a_written_off_region_gets_a_final_answer() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], arbiters: 1, ..Default::default() };
    let mut exclusive = start_cluster(spec).await;
    let ExclusiveCluster { test_cluster, .. } = &mut exclusive;
    let mut definition = concert_definition(100);
    definition["hold_ms"] = json!(15_000);
    test_cluster.create_concert("far", definition).await.unwrap();
    wait_until_stocked(test_cluster, "far").await;
    let (bought, code) = buy_ticket(test_cluster).await;
    let unsold = BegunPayment::new(test_cluster).await;
    test_cluster.regions[WEST].node.kill();
    unsold.pay(test_cluster).await;

    let write_off = [
        ["region", "write-off", "west", "--yes", "--fenced", "its disks were wiped"].as_slice(),
        &["--sold", "far/A=1", "--sold", "far/B=0"],
    ];
    assert_eq!(run_ops_json(test_cluster, &write_off.concat()).await["changed"], true);
    assert_only_refund(test_cluster, &unsold.payment).await;
    let ended = unsold.assert_ended(test_cluster, EAST, "rejected").await;
    assert_eq!(ended["reason"], "region_lost", "{ended}");
    assert_eq!(check_ticket(test_cluster, EAST, &code).await, (true, true));
    let mine = Buyer { address: test_cluster.regions[EAST].node.public, ..bought.buyer.clone() };
    let mine = mine.call("GET", "/v1/me", &Value::Null).await.json();
    assert_eq!(
        (&mine["reservations"][0]["status"], &mine["unreachable"]),
        (&json!("sold"), &json!([]))
    );

    test_cluster.restart_on_empty_servers(WEST).await.unwrap();
    test_cluster.wait_until_ready().await.unwrap();
    for region in [EAST, WEST] {
        unsold.assert_ended(test_cluster, region, "rejected").await;
        bought.assert_ended(test_cluster, region, "sold").await;
        assert_eq!(check_ticket(test_cluster, region, &code).await, (true, false));
    }
    let dispute = [("dispute", "void"), ("dispute-won", "used")];
    assert_copy_follows(test_cluster, &bought.payment, &dispute).await;
    wait_until_stocked(test_cluster, "far").await;
    test_cluster.wait_until_shown("far").await.unwrap();
    assert_copy_counts_for_limit(test_cluster, &bought.buyer).await;
    assert_copy_follows(test_cluster, &bought.payment, &[("refund", "void")]).await;
    bought.assert_ended(test_cluster, EAST, "refunded").await;
    let after = BegunPayment::new(test_cluster).await;
    after.pay(test_cluster).await;
    after.buyer.until(&after.reservation, &["sold"]).await;
    assert_only_refund(test_cluster, &unsold.payment).await;
    verify_books(test_cluster).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cancelled_concert_is_refunded_by_the_backup_region_after_a_write_off() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], arbiters: 1, ..Default::default() };
    let mut exclusive = start_cluster(spec).await;
    let ExclusiveCluster { test_cluster, .. } = &mut exclusive;
    let mut definition = concert_definition(100);
    definition["hold_ms"] = json!(60_000);
    test_cluster.create_concert("far", definition).await.unwrap();
    wait_until_stocked(test_cluster, "far").await;
    // The ticket is bought in a sale that was closed and reopened.
    run_ops_json(test_cluster, &["concert", "close", "far"]).await;
    let west = test_cluster.sql(WEST).await.unwrap();
    wait_until("the sale is closed", async || {
        west.query_opt("SELECT FROM concert WHERE closed_at IS NULL", &[]).await.unwrap().is_none()
    })
    .await;
    let change = ["concert", "create", "far", "--refundable", "--hold", "1m"].as_slice();
    let tiers = ["--tier", "A=100@1000EUR", "--tier", "B=100@1000EUR"];
    let opens = ["--opens", "2020-01-01T00:00:00Z"];
    let changed = run_ops_json(test_cluster, &[change, &tiers, &opens].concat()).await;
    assert_eq!([&changed["state"], &changed["refundable"]], [&json!("closed"), &json!(true)]);
    assert_eq!(run_ops_json(test_cluster, &["concert", "reopen", "far"]).await["state"], "open");
    let noticed = run_ops_json(test_cluster, &["concert", "notice", "far", "Open again"]).await;
    assert_eq!(noticed["notice"], "Open again");
    let (bought, code) = buy_ticket(test_cluster).await;
    test_cluster.regions[WEST].node.kill();

    let cancel = ["concert", "cancel", "far", "--yes"];
    let unfinished = run_ops(test_cluster, &[cancel.as_slice(), &["--patience=0s"]].concat()).await;
    let said = String::from_utf8_lossy(&unfinished.stderr);
    assert!(unfinished.status.code() == Some(1) && said.contains("west gave no account"), "{said}");
    let backup = test_cluster.sql(EAST).await.unwrap();
    wait_until("the copy is void", async || {
        let void = "SELECT FROM ticket_copy WHERE status = 'void'";
        backup.query_opt(void, &[]).await.unwrap().is_some()
    })
    .await;
    assert!(backup.query("SELECT FROM refund", &[]).await.unwrap().is_empty(), "west may return");

    let write_off = [
        ["region", "write-off", "west", "--yes", "--fenced", "its disks were wiped"].as_slice(),
        &["--sold", "far/A=1", "--sold", "far/B=0"],
    ];
    run_ops_json(test_cluster, &write_off.concat()).await;
    assert_only_refund(test_cluster, &bought.payment).await;
    let totals = &run_ops_json(test_cluster, &cancel).await["totals"][0];
    assert_eq!([&totals["orders"], &totals["refunded_amount"]], [1, 1000], "{totals}");
    assert_eq!(check_ticket(test_cluster, EAST, &code).await, (false, false));
    bought.assert_ended(test_cluster, EAST, "refunded").await;
}
