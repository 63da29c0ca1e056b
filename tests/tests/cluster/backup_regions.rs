//! Write-offs lose neither tickets nor money: two in a row, one with old copies, and one whose heir
//! has no copies.

use crate::archive_support::{OpsProgram, count};
use crate::order_links::{count_codes, give_link};
use crate::support::{ask_node, concert_definition, start_cluster, wait_until_stocked};
use crate::write_off::check_ticket;
use harness::{TestCluster, TestClusterSpec};
use serde_json::{Value, json};
use tests::buyer::{Buyer, change_payment, pay, reservation};
use tests::raw_http::assert_refused;
use tests::wait_until;
use uuid::Uuid;

/// South copies east, west copies south, and east copies west.
const REGIONS: [&str; 3] = ["east", "west", "south"];
const EAST: usize = 0;
const WEST: usize = 1;
const SOUTH: usize = 2;

/// Answers of a door: whether the ticket is valid, and whether this is its first use.
const ADMITTED: (bool, bool) = (true, true);
const USED: (bool, bool) = (true, false);
const REFUSED: (bool, bool) = (false, false);

/// The concert `far`. An order of tier A costs 2000: sold ones have tickets of 1600 and 400. Tier B
/// is free.
struct Sale {
    cluster: TestCluster,
    ops: OpsProgram,
}

/// An order of two tickets.
struct Order {
    buyer: Buyer,
    id: String,
    /// Empty for free tickets.
    intent: String,
    tickets: Vec<String>,
    codes: Vec<String>,
}

impl Sale {
    async fn start(regions: usize) -> Self {
        let regions = REGIONS[..regions].to_vec();
        let spec = TestClusterSpec { regions, arbiters: 1, ..Default::default() };
        let cluster = start_cluster(spec).await;
        let mut definition = concert_definition(300);
        definition["hold_ms"] = json!(600_000);
        definition["refundable"] = json!(true);
        definition["transferable"] = json!(true);
        definition["tiers"][0]["prices"] =
            json!([{"name": "patron", "amount": 1600}, {"name": "child", "amount": 400}]);
        definition["tiers"][1]["price"]["amount"] = json!(0);
        cluster.create_concert("far", definition).await.unwrap();
        // The count for a write-off lists this concert too, which has no pools yet.
        let mut announced = concert_definition(10);
        announced["sale_opens_at"] = json!("2047-01-01T09:00:00Z");
        cluster.create_concert("later", announced).await.unwrap();
        wait_until_stocked(&cluster, "far").await;
        Self { ops: OpsProgram::of(&cluster.cluster_file()), cluster }
    }

    async fn hold(&self, at: usize, tier: &str) -> (Buyer, String) {
        let buyer = Buyer::at(self.cluster.regions[at].node.public).await;
        let id = reservation(&buyer.ask_for("far", tier, Uuid::new_v4(), 2).await);
        buyer.until(&id, &["held"]).await;
        (buyer, id)
    }

    async fn buy(&self, at: usize, tier: &str) -> Order {
        let (buyer, id) = self.hold(at, tier).await;
        if tier == "A" {
            let (path, body) =
                (format!("/v1/reservations/{id}/prices"), json!({"prices": ["patron", "child"]}));
            assert_eq!(buyer.call("PUT", &path, &body).await.status, 200);
        }
        let (payment, mut intent) = (buyer.payment(&id).await, String::new());
        if tier == "A" {
            pay(self.cluster.http(), &self.cluster.sandbox_url, &payment).await;
            payment["intent"].as_str().unwrap().clone_into(&mut intent);
        }
        let sold = buyer.until(&id, &["sold"]).await;
        let tickets: Vec<String> = serde_json::from_value(sold["tickets"].clone()).unwrap();
        let mut codes = Vec::new();
        for ticket in &tickets {
            let shown = buyer.call("GET", &format!("/v1/tickets/{ticket}"), &Value::Null).await;
            codes.push(shown.json()["code"].as_str().unwrap().to_owned());
        }
        Order { buyer, id, intent, tickets, codes }
    }

    /// Two free passes, which a write-off counts in two pools, but which have one copy each.
    async fn buy_passes_of_a_festival(&self, at: usize) {
        self.cluster.create_concert("days", crate::passes::festival(30, 0)).await.unwrap();
        let (buyer, id) = crate::support::join(&self.cluster, at, "days", "weekend", 2).await;
        buyer.until(&id, &["held"]).await;
        buyer.payment(&id).await;
        buyer.until(&id, &["sold"]).await;
    }

    async fn at_provider(&self, order: &Order, action: &str) {
        let cluster = &self.cluster;
        change_payment(cluster.http(), &cluster.cluster_file(), &order.intent, action).await;
    }

    async fn wait_for_rows(&self, at: usize, rows: &str, expected: i64) {
        let (sql, what) = (self.cluster.sql(at).await.unwrap(), format!("{expected} of {rows}"));
        wait_until(&what, async || count(&sql, rows).await == expected).await;
    }

    /// Waits until a region's metric shows that it no longer copies another one.
    async fn wait_for_old_copies(&self, at: usize, of: usize) {
        let name = format!("boxoffice_ticket_copies_age_seconds{{of=\"{}\"}} ", REGIONS[of]);
        wait_until("the copies are old", async || {
            let request = ask_node(&self.cluster, at, &self.cluster.regions[at].node, "/metrics");
            let metrics = request.send().await.unwrap().text().await.unwrap();
            let age_s = metrics.lines().find_map(|line| line.strip_prefix(&name));
            age_s.is_some_and(|age_s| age_s.parse::<f64>().unwrap() > 3.0)
        })
        .await;
    }

    /// Kills a region's node, exports its tickets to the file `tickets`, and returns the command
    /// that writes it off.
    async fn lose(&mut self, at: usize) -> String {
        self.cluster.regions[at].node.kill();
        let sql = self.cluster.sql(at).await.unwrap();
        let lines = async |script: &str| -> Vec<String> {
            sql.query(script, &[]).await.unwrap().iter().map(|row| row.get(0)).collect()
        };
        let tickets = lines(include_str!("../../../ops/export-tickets.sql")).await;
        std::fs::write(self.ops.path("tickets"), tickets.join("\n")).unwrap();
        let sales = lines(include_str!("../../../ops/count-sales.sql")).await.join(" ");
        format!("region write-off {} --yes --fenced wiped {sales}", REGIONS[at])
    }

    /// The command that writes a region off, and counts in the database of the region `counted`.
    fn write_off_from(&self, at: usize, counted: usize) -> String {
        let access = self.cluster.cluster_file().regions.remove(counted).postgres;
        std::fs::copy(&access.password_file, self.ops.path("password")).unwrap();
        let login = if at == counted { "" } else { " --password-file password" };
        let (region, host, port) = (REGIONS[at], access.host, access.port);
        format!("region write-off {region} --yes --fenced wiped --database {host}:{port}{login}")
    }

    /// Runs a write-off, and waits until the heir searches for the payments of so many regions.
    async fn write_off(&self, command: &str, heir: usize, inherited: i64) {
        self.ops.text(command).await;
        self.wait_for_rows(heir, "payment_search", inherited).await;
    }

    async fn scan(&self, at: usize, code: &str) -> (bool, bool) {
        check_ticket(&self.cluster, at, code).await
    }

    /// The heir shows the last of a ticket's codes to its owner, refuses the earlier ones, and
    /// transfers the ticket no further.
    async fn assert_owner_kept(&self, heir: usize, owner: &Buyer, ticket: &str, codes: &[String]) {
        let owner = Buyer { address: self.cluster.regions[heir].node.public, ..owner.clone() };
        let (code, earlier) = codes.split_last().unwrap();
        let mine = owner.call("GET", "/v1/me", &Value::Null).await.json();
        assert_eq!(mine["tickets"][0]["code"], code.as_str(), "{mine}");
        for code in earlier {
            assert_eq!(self.scan(heir, code).await, REFUSED);
        }
        let path = format!("/v1/tickets/{ticket}/transfer");
        assert_refused(&owner.call("POST", &path, &Value::Null).await, 409, "conflict", "a copy");
    }

    /// Cancels the concert in west. The refund of this order fails, and is then sent again.
    async fn cancel_with_failed_refund(&self, order: &Order) {
        self.ops.text("concert cancel far --yes").await;
        self.at_provider(order, "refund-failed").await;
        self.wait_for_rows(WEST, "refund WHERE status = 'failed' AND done_at IS NULL", 1).await;
        let failed = &self.ops.json("refund list --failed").await["refunds"][0];
        assert_eq!(failed["intent"], order.intent.as_str());
        self.ops.refused("concert settle far --wait 0s", "not yet").await;
        self.ops.text("refund retry --failed").await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_cent_is_accounted_for_after_two_write_offs_refunds_a_dispute_and_a_cancellation() {
    let mut sale = Sale::start(3).await;
    let (goodwill, failing, disputed, _, (buyer, unsold)) = tokio::join!(
        sale.buy(EAST, "A"),
        sale.buy(EAST, "A"),
        sale.buy(SOUTH, "A"),
        sale.buy(WEST, "A"),
        sale.hold(EAST, "A"),
    );
    let link = give_link(&sale.cluster, EAST, &failing.id).await;
    let without_ticket = buyer.payment(&unsold).await;
    sale.at_provider(&goodwill, "refund?amount=300").await;
    sale.at_provider(&disputed, "dispute?amount=600").await;
    sale.wait_for_rows(WEST, "ticket_copy WHERE status = 'void'", 2).await;
    sale.buy_passes_of_a_festival(EAST).await;
    sale.wait_for_rows(SOUTH, "ticket_copy", 6).await;

    let write_off = sale.lose(EAST).await;
    assert!(write_off.contains("days/fri=2") && write_off.contains("days/sat=2"), "{write_off}");
    pay(sale.cluster.http(), &sale.cluster.sandbox_url, &without_ticket).await;
    let opens = async || count_codes(&sale.cluster, WEST, &link).await == 2;
    wait_until("a third region opens the link through the backup region", opens).await;
    sale.write_off(&write_off, SOUTH, 1).await;
    sale.wait_for_rows(SOUTH, "ticket_copy WHERE region = 'west'", 2).await;
    assert_eq!(sale.scan(SOUTH, &goodwill.codes[0]).await, ADMITTED);
    let opens = async || count_codes(&sale.cluster, WEST, &link).await == 2;
    wait_until("and through the heir", opens).await;
    sale.wait_for_rows(WEST, "ticket_copy WHERE status = 'used'", 1).await;

    let write_off = sale.lose(SOUTH).await;
    sale.write_off(&write_off, WEST, 2).await;
    assert_eq!(sale.scan(WEST, &goodwill.codes[0]).await, USED);
    assert_eq!(count_codes(&sale.cluster, WEST, &link).await, 2);
    assert_eq!(sale.scan(WEST, &goodwill.codes[1]).await, ADMITTED);
    sale.buy(WEST, "A").await;
    let status = sale.ops.text("status").await;
    assert!(status.contains("warning for west: no backup region"), "{status}");

    sale.at_provider(&disputed, "dispute-lost").await;
    sale.cancel_with_failed_refund(&failing).await;
    let money = json!({"received": 12_000, "refunded": 12_000, "lost_in_disputes": 600,
        "kept": 0, "at_provider": 0});
    let account = json!({"tickets_sold": 10, "tickets_refunded": 10, "money": {"EUR": money}});
    sale.wait_for_rows(WEST, "payment_search WHERE first_opened_after IS NULL", 2).await;
    assert_eq!(sale.ops.json("concert settle far").await["settled"]["far"], account);

    // A day later.
    let west = sale.cluster.sql(WEST).await.unwrap();
    west.execute("UPDATE payment_search SET try_after = 'infinity'", &[]).await.unwrap();
    assert_eq!(sale.ops.json("concert archive far --into books --yes").await["deleted"], true);
    assert_eq!(sale.ops.json("verify --archive books/far.archive").await["account"], account);
    let archive = std::fs::read_to_string(sale.ops.path("books/far.archive")).unwrap();
    assert!(archive.starts_with(r#"{"version":14,"#) && archive.contains(r#""line":{"category""#));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_write_off_refuses_old_copies_and_imports_what_they_lack() {
    let mut sale = Sale::start(2).await;
    let (returned, free) = tokio::join!(sale.buy(WEST, "A"), sale.buy(WEST, "B"));
    sale.wait_for_rows(EAST, "ticket_copy", 4).await;
    // Of two transfers, only the first is copied.
    let (given, address) = (&free.tickets[0], free.buyer.address);
    let (friend, owner) = tokio::join!(Buyer::at(address), Buyer::at(address));
    let mut codes = vec![free.codes[0].clone(), free.buyer.give(given, &friend).await];
    sale.wait_for_rows(EAST, "ticket_copy WHERE transfers = 1", 1).await;
    sale.cluster.cut_one_way(EAST, WEST);
    sale.wait_for_old_copies(EAST, WEST).await;
    let uncopied = sale.buy(WEST, "A").await;
    let link = give_link(&sale.cluster, WEST, &uncopied.id).await;
    let (path, body) =
        (format!("/v1/reservations/{}/refund", returned.id), json!({"tickets": returned.tickets}));
    wait_until("the return is accepted", async || {
        returned.buyer.call("POST", &path, &body).await.status == 202
    })
    .await;
    codes.push(friend.give(given, &owner).await);
    let east = sale.cluster.sql(EAST).await.unwrap();
    east.execute("INSERT INTO unchecked_region VALUES ('west')", &[]).await.unwrap();

    let write_off = sale.lose(WEST).await;
    let difference = "far/A: counted 4 sold and 2 refunded, copied 2 sold and 0 refunded";
    sale.ops.refused(&write_off, difference).await;
    sale.ops.refused(&format!("{write_off} --tickets cluster.json"), "line 1 is no ticket").await;
    let refund = |ticket: &str| format!("ticket refund-copy {ticket} --reason test --yes");
    sale.ops.refused(&refund(&free.tickets[0]), "no written-off region").await;
    sale.ops.refused(&sale.write_off_from(WEST, EAST), "not of west").await;
    let by_itself = sale.write_off_from(WEST, WEST);
    sale.ops.refused(&format!("{by_itself} --sold far/A=1"), "cannot be used with").await;
    sale.ops.refused(&by_itself.replace("--database ", "--database a:b@"), "--password-file").await;
    sale.write_off(&by_itself, EAST, 1).await;
    assert_eq!(count_codes(&sale.cluster, EAST, &link).await, 2);
    assert_eq!(sale.scan(EAST, &uncopied.codes[0]).await, ADMITTED);
    assert_eq!(sale.scan(EAST, &returned.codes[0]).await, REFUSED);
    sale.assert_owner_kept(EAST, &owner, given, &codes).await;
    sale.buy(EAST, "A").await;
    assert_eq!(count(&east, "unchecked_region WHERE ended_at IS NULL").await, 0);

    for (order, changed) in [(&free, true), (&uncopied, true), (&uncopied, false)] {
        assert_eq!(sale.ops.json(&refund(&order.tickets[1])).await["changed"], changed);
        assert_eq!(sale.scan(EAST, &order.codes[1]).await, REFUSED);
    }
    sale.wait_for_rows(EAST, "refund WHERE amount = 400 AND done_at IS NOT NULL", 1).await;
    let (search, mut found) = (format!("order list --search {}", uncopied.intent), json!(null));
    wait_until("the heir lists the order", async || {
        found = sale.ops.json(&search).await["orders"][0].clone();
        found["state"] == "partly_refunded"
    })
    .await;
    let order = format!("far {}", found["order"].as_str().unwrap());
    let shown = sale.ops.json(&format!("order show {order}")).await;
    assert!(shown["inherited"] == true && shown["tickets"][1]["state"] == "refunded", "{shown}");
    sale.ops.refused(&format!("order resend {order}"), "can only be refunded").await;

    // West starts again, and inherits its own former tickets.
    sale.cluster.partition_proxy.heal();
    sale.cluster.restart_on_empty_servers(WEST).await.unwrap();
    sale.cluster.wait_until_ready().await.unwrap();
    sale.wait_for_rows(WEST, "ticket_copy", 8).await;
    let write_off = sale.lose(EAST).await;
    sale.write_off(&format!("{write_off} --tickets tickets"), WEST, 2).await;
    sale.assert_owner_kept(WEST, &owner, given, &codes).await;
    for (code, answer) in [(&codes[2], ADMITTED), (&free.codes[1], REFUSED)] {
        assert_eq!(sale.scan(WEST, code).await, answer);
    }
    assert_eq!(uncopied.buyer.poll(&uncopied.id).await.json()["status"], "sold");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_heir_without_copies_collects_those_of_other_regions_and_refunds_the_rest() {
    let mut sale = Sale::start(3).await;
    let (kept, lost) = tokio::join!(sale.buy(EAST, "A"), sale.buy(EAST, "A"));
    sale.wait_for_rows(SOUTH, "ticket_copy", 4).await;
    let write_off = sale.lose(EAST).await;
    sale.wait_for_old_copies(SOUTH, EAST).await;

    // As if west had copied one order, and south had joined after a write-off by 76d8c98.
    let (south, west) = tokio::try_join!(sale.cluster.sql(SOUTH), sale.cluster.sql(WEST)).unwrap();
    let read = "SELECT json_agg(t) FROM ticket_copy t WHERE intent = $1";
    let copies: Value = south.query_one(read, &[&kept.intent]).await.unwrap().get(0);
    south.batch_execute("DELETE FROM ticket_copy; DELETE FROM copied_region").await.unwrap();
    let store = "
        WITH copied AS (INSERT INTO copied_region VALUES ('east', '', 1) ON CONFLICT DO NOTHING)
        INSERT INTO ticket_copy SELECT * FROM json_populate_recordset(NULL::ticket_copy, $1)";
    west.execute(store, &[&copies]).await.unwrap();

    sale.write_off(&format!("{write_off} --accept-loss"), SOUTH, 1).await;
    sale.wait_for_rows(SOUTH, "refund WHERE done_at IS NOT NULL", 1).await;
    let refund = south.query_one("SELECT intent, amount FROM refund", &[]).await.unwrap();
    assert_eq!((refund.get::<_, String>(0), refund.get::<_, i64>(1)), (lost.intent, 2000));
    assert_eq!(sale.scan(WEST, &kept.codes[0]).await, ADMITTED);
    assert_eq!(count(&west, "written_off_ticket").await, 0, "only the heir's books have them");

    // Commands pass over east, which is still the first region of the profile.
    let issue = "ticket issue far --tier A --reason band";
    sale.ops.refused(&format!("{issue} --region east"), "nothing was issued").await;
    sale.ops.refused(&format!("{issue} --request-id {}", Uuid::new_v4()), "needs --region").await;
    assert_eq!(sale.ops.json(issue).await["region"], "west");
    assert_eq!(sale.ops.json("concert show far").await["region"], "west");
    let paused = sale.ops.run("concert pause far").await;
    let said = String::from_utf8_lossy(&paused.stderr);
    assert!(paused.status.success() && !said.contains("region east"), "{said}");
    assert_eq!(sale.ops.json("status").await["regions"][EAST]["state"], "written off");
    let checks = sale.ops.text("doctor --no-purchase").await;
    assert!(checks.contains("east: written off") && checks.contains("far is paused"), "{checks}");
}
