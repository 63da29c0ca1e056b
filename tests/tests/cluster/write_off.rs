//! A region is lost and written off. What its buyers had there gets a final answer in every region,
//! also after it has started again on an empty database, and is settled and archived.

use crate::archive_support::{OpsProgram, count, leftovers};
use crate::continuation::RestoredRegion;
use crate::support::{
    concert_definition, run_ops, run_ops_json, start_cluster, verify_books, wait_until_stocked,
};
use harness::cluster::read_secret;
use harness::sandbox::faults::{ApiOperation, SandboxFaults};
use harness::{TestCluster, TestClusterSpec};
use region_api::Session;
use region_api::session::VerifiedSession;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use tests::buyer::{Buyer, change_payment, pay, pay_other_installation, reservation};
use tests::raw_http::{RawAnswer, ask, call};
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
    async fn new(test_cluster: &TestCluster, quantity: u32) -> Self {
        let buyer = Buyer::at(test_cluster.regions[WEST].node.public).await;
        let reservation = reservation(&buyer.ask_for("far", "A", Uuid::new_v4(), quantity).await);
        buyer.until(&reservation, &["held"]).await;
        let payment = buyer.payment(&reservation).await;
        Self { buyer, reservation, payment }
    }

    fn intent(&self) -> &str {
        self.payment["intent"].as_str().unwrap()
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
    let bought = BegunPayment::new(test_cluster, 1).await;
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

/// Sells a ticket at west's box office, and waits for its copy. Returns its order and its price.
async fn sell_in_cash(test_cluster: &TestCluster) -> Value {
    let ops = OpsProgram::of(&test_cluster.cluster_file());
    let sold =
        ops.json("ticket issue far --region west --tier A --paid-by cash --reason door").await;
    let backup = test_cluster.sql(EAST).await.unwrap();
    let is_copied = async || count(&backup, "ticket_copy WHERE paid_by = 'cash'").await == 1;
    wait_until("the ticket is copied", is_copied).await;
    json!({"order": sold["order"], "paid_by": "cash", "amount": sold["amount"]})
}

/// Checks a ticket at a door that asks this region. Returns whether it is valid and unused.
pub(crate) async fn check_ticket(
    test_cluster: &TestCluster,
    at: usize,
    code: &str,
) -> (bool, bool) {
    let answer = ask_door(test_cluster, at, code).await;
    assert_eq!(answer.status, 200, "{}", answer.text());
    let checked = answer.json();
    (checked["valid"] == true, checked["first_use"] == true)
}

pub(crate) async fn ask_door(test_cluster: &TestCluster, at: usize, code: &str) -> RawAnswer {
    let door = read_secret(&test_cluster.cluster_file().regions[at].door_token_file).unwrap();
    let node = test_cluster.regions[at].node.public;
    call(node, &door, "POST", "/v1/tickets/check", &json!({ "code": code })).await
}

/// Lets this share of the requests for refunds fail at the provider.
async fn fail_refunds(test_cluster: &TestCluster, fail_before: f64) {
    let sandbox = test_cluster.cluster_file().sandbox.unwrap();
    let operations = vec![ApiOperation::Refund];
    let request = test_cluster.http().put(format!("{}/control/faults", sandbox.url));
    let request = request.json(&SandboxFaults { fail_before, operations, ..Default::default() });
    let token = read_secret(&sandbox.control_token_file).unwrap();
    request.bearer_auth(token).send().await.unwrap().error_for_status().unwrap();
}

/// West sends the money for the first ticket. The provider fails at the second, and from then on.
async fn return_two_of_three_tickets(test_cluster: &TestCluster) -> BegunPayment {
    let order = BegunPayment::new(test_cluster, 3).await;
    order.pay(test_cluster).await;
    let sold = order.buyer.until(&order.reservation, &["sold"]).await;
    let path = format!("/v1/reservations/{}/refund", order.reservation);
    let return_ticket = async |number: usize| {
        let body = json!({ "tickets": [sold["tickets"][number]] });
        assert_eq!(order.buyer.call("POST", &path, &body).await.status, 202);
    };
    let [east, west] = [test_cluster.sql(EAST).await, test_cluster.sql(WEST).await];
    let (east, west) = (east.unwrap(), west.unwrap());
    return_ticket(0).await;
    let is_sent = async || count(&west, "refund WHERE done_at IS NOT NULL").await == 1;
    wait_until("the first refund is sent", is_sent).await;
    fail_refunds(test_cluster, 1.0).await;
    return_ticket(1).await;
    let are_copied = async || count(&east, "ticket_copy WHERE refunded").await == 2;
    wait_until("both refunds are copied", are_copied).await;
    order
}

/// East has copied four tickets of west, of which two are refunded.
async fn assert_count_below_the_copies_is_refused(test_cluster: &TestCluster) {
    let arbiters = test_cluster.operator().unwrap();
    let sales = ["far/A", "far/B"].map(|pool| json!({"pool": pool, "sold": 0, "refunded": 0}));
    let body = json!({"fenced": "wiped", "sales": sales, "request_id": Uuid::new_v4()});
    let refuse = async |query: &str| {
        let path = format!("/v1/regions/west/write-off{query}");
        format!("{:#}", arbiters.post::<Value>(&path, &body).await.unwrap_err())
    };
    test_cluster.cut_region(EAST);
    let refusal = refuse("").await;
    assert!(refusal.contains("east does not tell the arbiters"), "{refusal}");

    test_cluster.partition_proxy.heal();
    let corrected = "--sold far/A=4 --refunded far/A=2";
    wait_until("east answers again", async || refuse("").await.contains(corrected)).await;
    let refusal = refuse("?accept_loss=true").await;
    assert!(refusal.contains(corrected), "{refusal}");
}

/// Waits until the backup region has returned the price of one ticket of each of these payments. It
/// refunds nothing else.
async fn assert_only_refunds(test_cluster: &TestCluster, payments: &[&BegunPayment]) {
    let backup = test_cluster.sql(EAST).await.unwrap();
    wait_until("the money went back", async || {
        count(&backup, "refund WHERE done_at IS NOT NULL").await >= payments.len() as i64
    })
    .await;
    let rows = backup.query("SELECT intent, amount FROM refund", &[]).await.unwrap();
    let mut refunded: Vec<(&str, i64)> = rows.iter().map(|row| (row.get(0), row.get(1))).collect();
    let mut expected: Vec<_> = payments.iter().map(|paid| (paid.intent(), 1000)).collect();
    refunded.sort_unstable();
    expected.sort_unstable();
    assert_eq!(refunded, expected);
}

/// A node of west that still runs would send its open refund. The provider pays it once only if the
/// backup region has sent the same request.
async fn assert_same_refund_in_both_regions(test_cluster: &TestCluster, order: &BegunPayment) {
    let load = async |region: usize| -> (Uuid, i64, bool) {
        let latest = "SELECT refund_id, amount, is_last FROM refund WHERE intent = $1
                      ORDER BY created_at DESC LIMIT 1";
        let sql = test_cluster.sql(region).await.unwrap();
        let row = sql.query_one(latest, &[&order.intent()]).await.unwrap();
        (row.get(0), row.get(1), row.get(2))
    };
    assert_eq!(load(EAST).await, load(WEST).await);
}

/// For a while, the copies of this order have more refunds than the provider, and then fewer.
async fn assert_settlement_finds_wrong_refunds(test_cluster: &TestCluster, order: &BegunPayment) {
    let backup = test_cluster.sql(EAST).await.unwrap();
    let ops = OpsProgram::of(&test_cluster.cluster_file());
    let damage = "UPDATE ticket_copy SET refunded = NOT refunded, refund_checked = true
                  WHERE intent = $1 AND status = $2";
    for (status, problem) in [("valid", "was not sent"), ("void", "was paid twice")] {
        backup.execute(damage, &[&order.intent(), &status]).await.unwrap();
        ops.refused("concert settle far", problem).await;
        backup.execute(damage, &[&order.intent(), &status]).await.unwrap();
    }
}

/// East loses its contact to the arbiters, and is put back to the time before the write-off.
async fn assert_archiving_waits_for_write_off(test_cluster: &TestCluster, archive: &str) {
    let backup = test_cluster.sql(EAST).await.unwrap();
    test_cluster.cut_region(EAST);
    backup.execute("UPDATE region SET write_offs = '{}'", &[]).await.unwrap();
    let ops = OpsProgram::of(&test_cluster.cluster_file());
    let problem = "east has not received the write-off of west";
    ops.refused(&format!("{archive} --wait 0s"), problem).await;
    test_cluster.partition_proxy.heal();
}

/// Settles and archives the concert. Its archive has this order from before the write-off.
async fn assert_archived_with_order(
    test_cluster: &TestCluster,
    account: &Value,
    order: &BegunPayment,
    kept: &[&str],
) {
    let ops = OpsProgram::of(&test_cluster.cluster_file());
    assert_eq!(ops.json("concert settle far").await["settled"]["far"], *account);
    let backup = test_cluster.sql(EAST).await.unwrap();
    let is_settled = async || count(&backup, "concert WHERE settled_at IS NOT NULL").await == 1;
    wait_until("east knows of the settlement", is_settled).await;
    let archive = "concert archive far --into books --yes";
    ops.refused(&format!("{archive} --wait 0s"), "searches for payments").await;
    // A day later.
    backup.execute("UPDATE payment_search SET try_after = 'infinity'", &[]).await.unwrap();
    assert_archiving_waits_for_write_off(test_cluster, archive).await;
    let owner = "SELECT DISTINCT user_hash FROM ticket_copy WHERE intent = $1";
    let owner: Uuid = backup.query_one(owner, &[&order.intent()]).await.unwrap().get(0);
    assert_eq!(ops.json(archive).await["deleted"], true);
    let left = leftovers(&backup, &test_cluster.regions[EAST].redis).await;
    assert_eq!(left, kept);
    ops.refused("concert export far", "far is archived").await;
    assert!(ops.text("concert export far --invoices").await.starts_with("\u{feff}number,"));
    let period = ops.run("invoice export --from 2020-01-01 --to 2999-12-31").await;
    let is_named = String::from_utf8_lossy(&period.stderr).contains("west was written off");
    assert!(period.status.success() && is_named, "{period:?}");

    assert_eq!(ops.json("verify --archive books/far.archive").await["account"], *account);
    let file = std::fs::read(ops.path("books/far.archive")).unwrap();
    let file = String::from_utf8_lossy(&file);
    assert!(file.contains(order.intent()) && !file.contains(&owner.to_string()));
    let export = ops.json(&format!("people export --hash {owner} --archives books")).await;
    assert_eq!(export["archived_orders"][0]["tickets"][0]["intent"], order.intent(), "{export}");
    let found = ops.json(&format!("concert find-payment {}", order.intent())).await;
    assert_eq!(found["region"], "west");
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
    let Ok(VerifiedSession::Fresh(session)) = Session::verify(&owner.token, &ring, 0) else {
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

/// The export has each ticket of the lost region once, and adds up to the money at the provider.
async fn assert_exported(test_cluster: &TestCluster, tickets: usize, at_provider: f64) {
    let file = OpsProgram::of(&test_cluster.cluster_file()).text("concert export far").await;
    let mut reader = csv::Reader::from_reader(file.as_bytes());
    let lines: Vec<BTreeMap<String, String>> = reader.deserialize().map(Result::unwrap).collect();
    let sum: f64 = lines.iter().map(|line| line["at_provider"].parse::<f64>().unwrap()).sum();
    assert_eq!((lines.len(), sum), (tickets, at_provider), "{file}");
    assert!(lines.iter().all(|line| line["region"] == "west"), "{file}");
}

#[tokio::test(flavor = "multi_thread")]
async fn everything_in_a_written_off_region_gets_a_final_answer() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], arbiters: 1, ..Default::default() };
    let test_cluster = &mut start_cluster(spec).await;
    let mut definition = concert_definition(100);
    definition["hold_ms"] = json!(600_000);
    definition["refundable"] = json!(true);
    test_cluster.create_concert("far", definition).await.unwrap();
    wait_until_stocked(test_cluster, "far").await;
    let (bought, code) = buy_ticket(test_cluster).await;
    let unsold = BegunPayment::new(test_cluster, 1).await;
    let returned = return_two_of_three_tickets(test_cluster).await;
    test_cluster.regions[WEST].node.kill();
    fail_refunds(test_cluster, 0.0).await;
    unsold.pay(test_cluster).await;
    // Neither the search after the write-off nor the account may include it.
    pay_other_installation(&test_cluster.cluster_file(), "west", "far").await;
    assert_count_below_the_copies_is_refused(test_cluster).await;

    let write_off = [
        ["region", "write-off", "west", "--yes", "--fenced", "its disks were wiped"].as_slice(),
        &["--sold", "far/A=4", "--refunded", "far/A=2", "--sold", "far/B=0"],
    ];
    assert_eq!(run_ops_json(test_cluster, &write_off.concat()).await["changed"], true);
    assert_only_refunds(test_cluster, &[&unsold, &returned]).await;
    assert_same_refund_in_both_regions(test_cluster, &returned).await;
    assert_exported(test_cluster, 4, 20.0).await;
    let ended = unsold.assert_ended(test_cluster, EAST, "rejected").await;
    assert_eq!(ended["reason"], "region_lost", "{ended}");
    let (heir, key) = (test_cluster.regions[EAST].node.public, format!("key={:032}", 0));
    let open_link = async |order: &BegunPayment| {
        ask(heir, "GET", &format!("/r/{}?{key}", order.reservation), &[], b"").await
    };
    wait_until("the link says that the money went back", async || {
        open_link(&unsold).await.text().contains("We have sent all of your money back")
    })
    .await;
    assert_eq!(open_link(&bought).await.status, 403, "a copied order is not lost");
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
    let after = BegunPayment::new(test_cluster, 1).await;
    after.pay(test_cluster).await;
    after.buyer.until(&after.reservation, &["sold"]).await;
    assert_only_refunds(test_cluster, &[&unsold, &returned]).await;
    verify_books(test_cluster).await;
    run_ops_json(test_cluster, &["concert", "close", "far"]).await;
    assert_exported(test_cluster, 5, 20.0).await;
    assert_settlement_finds_wrong_refunds(test_cluster, &returned).await;
    let money = json!({"received": 6000, "refunded": 4000, "kept": 2000, "at_provider": 2000});
    let account = json!({"tickets_sold": 5, "tickets_refunded": 3, "money": {"EUR": money}});
    let kept = ["archived_payment", "concert", "revenue"];
    assert_archived_with_order(test_cluster, &account, &returned, &kept).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cancelled_concert_is_refunded_by_the_backup_region_after_a_write_off() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], arbiters: 1, ..Default::default() };
    let test_cluster = &mut start_cluster(spec).await;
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
    let changed = run_ops_json(test_cluster, &["concert", "change", "far", "--refundable"]).await;
    assert_eq!([&changed["state"], &changed["refundable"]], [&json!("closed"), &json!(true)]);
    assert_eq!(run_ops_json(test_cluster, &["concert", "reopen", "far"]).await["state"], "open");
    let noticed = run_ops_json(test_cluster, &["concert", "notice", "far", "Open again"]).await;
    assert_eq!(noticed["notice"], "Open again");
    let (bought, code) = buy_ticket(test_cluster).await;
    let in_cash = sell_in_cash(test_cluster).await;
    test_cluster.regions[WEST].node.kill();

    let cancel = ["concert", "cancel", "far", "--yes"];
    let unfinished = run_ops(test_cluster, &[cancel.as_slice(), &["--patience=0s"]].concat()).await;
    let said = String::from_utf8_lossy(&unfinished.stderr);
    assert!(unfinished.status.code() == Some(1) && said.contains("west gave no account"), "{said}");
    let backup = test_cluster.sql(EAST).await.unwrap();
    wait_until("the copies are void", async || {
        count(&backup, "ticket_copy WHERE status = 'void'").await == 2
    })
    .await;
    assert!(backup.query("SELECT FROM refund", &[]).await.unwrap().is_empty(), "west may return");

    let write_off = [
        ["region", "write-off", "west", "--yes", "--fenced", "its disks were wiped"].as_slice(),
        &["--sold", "far/A=2", "--sold", "far/B=0"],
    ];
    run_ops_json(test_cluster, &write_off.concat()).await;
    assert_only_refunds(test_cluster, &[&bought]).await;
    let cancelled = run_ops_json(test_cluster, &cancel).await;
    assert_eq!(cancelled["regions"][0]["by_hand"], json!([in_cash]));
    let open = run_ops_json(test_cluster, &["refund", "list"]).await;
    let paid = ["refund", "paid", open["refunds"][0]["id"].as_str().unwrap(), "--reason=cash"];
    assert_eq!(open["refunds"][0]["order"], in_cash["order"], "{open}");
    run_ops_json(test_cluster, &[&paid[..], &["--yes"]].concat()).await;
    let totals = &cancelled["totals"][0];
    assert_eq!([&totals["orders"], &totals["refunded_amount"]], [1, 1000], "{totals}");
    assert_eq!(check_ticket(test_cluster, EAST, &code).await, (false, false));
    bought.assert_ended(test_cluster, EAST, "refunded").await;
    let money = json!({"received": 1000, "refunded": 1000, "kept": 0, "at_provider": 0});
    let cash = json!({"concert": "far", "paid_by": "cash", "currency": "EUR", "tickets_sold": 1,
        "tickets_refunded": 1, "received": 1000, "refunded": 1000});
    let account = json!({"tickets_sold": 2, "tickets_refunded": 2, "money": {"EUR": money},
        "box_office": [cash]});
    let kept = ["archived_payment", "box_office_revenue", "concert", "revenue"];
    assert_archived_with_order(test_cluster, &account, &bought, &kept).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cancelled_day_is_refunded_once_by_the_selling_region_or_by_its_heir() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], arbiters: 1, ..Default::default() };
    let test_cluster = &mut start_cluster(spec).await;
    let ops = OpsProgram::of(&test_cluster.cluster_file());
    let create = "concert create far --opens 2020-01-01T00:00:00Z --tier fri=40@80.00EUR \
                  --tier sat=40@90.00EUR --tier sun=40@30.00EUR --pass all=fri+sat+sun@150.00EUR";
    ops.text(create).await;
    wait_until_stocked(test_cluster, "far").await;
    for tier in ["all", "sat"] {
        let (buyer, id) = crate::support::join(test_cluster, WEST, "far", tier, 2).await;
        buyer.until(&id, &["held"]).await;
        pay(test_cluster.http(), &test_cluster.sandbox_url, &buyer.payment(&id).await).await;
        buyer.until(&id, &["sold"]).await;
    }

    // West refunds Friday itself. Neither a repeated definition nor the end of the sale matters.
    let friday = ops.json("concert cancel far --tier fri --yes").await;
    assert_eq!(friday["totals"][0]["refunded_amount"], 12_000, "{friday}");
    ops.refused("concert cancel far --tier all --yes", "it is a pass").await;
    ops.text(create).await;
    ops.text("concert close far").await;
    let east = test_cluster.sql(EAST).await.unwrap();
    let wait_for = async |rows: &str, expected| {
        wait_until(rows, async || count(&east, rows).await == expected).await;
    };
    wait_for("ticket_copy WHERE refunded_parts(line) = 6000", 2).await;
    wait_for("concert WHERE closed_at IS NOT NULL", 1).await;
    test_cluster.regions[WEST].node.kill();

    ops.refused("concert cancel far --tier sat --yes --patience 0s", "west gave no account").await;
    wait_for("ticket_copy WHERE status = 'void'", 2).await;
    assert_eq!(count(&east, "refund").await, 0, "west may return");
    let sold = "--sold far/fri=2 --sold far/sat=4 --sold far/sun=2";
    ops.text(&format!("region write-off west --yes --fenced wiped {sold}")).await;
    wait_for("refund WHERE done_at IS NOT NULL", 3).await;
    assert_eq!(ops.json("concert cancel far --tier sat --yes").await["done"], true);
    assert_eq!(count(&east, "ticket_copy WHERE status = 'valid'").await, 2);

    wait_for("payment_search WHERE first_opened_after IS NULL", 1).await;
    let money =
        json!({"received": 48_000, "refunded": 43_500, "kept": 4_500, "at_provider": 4_500});
    let account = json!({"tickets_sold": 4, "tickets_refunded": 2, "money": {"EUR": money}});
    assert_eq!(ops.json("concert settle far").await["settled"]["far"], account);
    east.execute("UPDATE payment_search SET try_after = 'infinity'", &[]).await.unwrap();
    ops.text("concert archive far --into books --yes").await;
    assert_eq!(ops.json("verify --archive books/far.archive").await["account"], account);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_write_off_after_a_restore_counts_a_sale_that_the_backup_knows_as_announced() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], arbiters: 1, ..Default::default() };
    let test_cluster = &mut start_cluster(spec).await;
    let ops = OpsProgram::of(&test_cluster.cluster_file());
    ops.text("concert create far --tier A=100@10.00EUR --opens 2099-01-01T00:00:00Z").await;
    ops.text("arbiter backup --out backup").await;
    ops.text("concert change far --opens now").await;
    wait_until_stocked(test_cluster, "far").await;
    buy_ticket(test_cluster).await;
    // East does not register before the write-off, so its rows do not reveal the sale.
    test_cluster.regions.iter_mut().for_each(|region| region.node.kill());
    test_cluster.arbiters[0].kill();
    test_cluster.restore_arbiters(&ops.path("backup"), 0).unwrap();
    test_cluster.wait_until_arbiters_ready().await.unwrap();

    let write_off = "region write-off west --yes --fenced wiped";
    ops.refused(write_off, "add --sold-in-total").await;
    ops.refused(&format!("{write_off} --sold-in-total 1"), "add up to 0").await;
    let west = test_cluster.sql(WEST).await.unwrap();
    let counted = west.query(include_str!("../../../ops/count-sales.sql"), &[]).await.unwrap();
    let options: Vec<&str> = counted.iter().map(|row| row.get("options")).collect();
    ops.text(&format!("{write_off} {}", options.join(" "))).await;
    test_cluster.restart_node(EAST).unwrap();
    wait_until("the recovery is over", async || {
        ops.json("arbiter status").await["cluster"]["awaited"].is_null()
    })
    .await;
    ops.text("region add zone").await;
    assert_eq!(ops.json("region list").await["regions"][1]["heir"], "east");
    // A grant may be on its way to east during an audit.
    wait_until("the other tickets are in the pool or in east", async || {
        let tier = &verify_books(test_cluster).await.concerts[0];
        assert_eq!(tier.regions["west"].sold, 1, "{tier:?}");
        tier.pool as i64 + tier.regions["east"].granted - tier.regions["east"].returned == 99
    })
    .await;

    ops.text("region accept-loss west --yes").await;
    ops.refused("region accept-loss east --yes", "never written off").await;

    // East is alone now, so no region copies its tickets.
    let rules = "--opens now --starts 2099-06-12T18:00:00Z --refundable --transferable";
    ops.text(&format!("concert create again --tier A=20@10.00EUR {rules}")).await;
    let east = RestoredRegion { cluster: test_cluster, at: EAST, backup_region: None };
    east.lose_sales_and_continue().await;
}
