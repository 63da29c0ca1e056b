//! A step of other scenarios: a region loses its database, and continues on a backup.

use crate::archive_support::{OpsProgram, count};
use crate::order_links::{count_codes, give_link};
use crate::support::{join, verify_books};
use crate::write_off::{ask_door, check_ticket};
use harness::TestCluster;
use harness::cluster::client::AdminClient;
use serde_json::{Value, json};
use tests::buyer::{Buyer, pay_as, pay_without_hold};
use tests::wait_until;

const ADMITTED: (bool, bool) = (true, true);
const USED: (bool, bool) = (true, false);
const REFUSED: (bool, bool) = (false, false);
const SELLER: &str = "\n[seller]\nname = 'Tide'\naddress = 'Quay 1'\n";

/// A paid order of two tickets.
struct BoughtPair {
    buyer: Buyer,
    id: String,
    intent: String,
    tickets: Vec<String>,
    codes: Vec<String>,
}

/// A region that sells the concert `again`, whose tickets are refundable and transferable. It has
/// a date, and with a backup region a tax rate.
pub(crate) struct RestoredRegion<'a> {
    pub(crate) cluster: &'a mut TestCluster,
    pub(crate) at: usize,
    pub(crate) backup_region: Option<usize>,
}

impl RestoredRegion<'_> {
    pub(crate) async fn lose_sales_and_continue(mut self) {
        let (changed, returned) = (self.buy().await, self.buy().await);
        let held = self.hold("again").await;
        let only_order = match self.backup_region {
            Some(_) => None,
            None => Some(self.sell_one_order_of_small().await),
        };
        let config = self.cluster.regions[self.at].node.config();
        std::fs::write(config, std::fs::read_to_string(config).unwrap() + SELLER).unwrap();
        self.restart_after(&["CREATE DATABASE older TEMPLATE boxoffice OWNER boxoffice"]).await;
        self.cluster.wait_until_ready().await.unwrap();

        let (paid_later, copied) = (self.pay(held).await, self.buy().await);
        let link = give_link(self.cluster, self.at, &copied.id).await;
        let new_code = changed.buyer.give(&changed.tickets[0], &copied.buyer).await;
        let path = format!("/v1/reservations/{}/refund", returned.id);
        let first = json!({ "tickets": [returned.tickets[0]] });
        assert_eq!(returned.buyer.call("POST", &path, &first).await.status, 202);
        self.wait_for_refund(&returned).await;
        assert_eq!(self.scan(&changed.codes[1]).await, ADMITTED);
        let lost = self.buy().await;
        let reissued = self.pay_as(self.hold("again").await, "kim@example.org").await;
        if let Some(order) = &only_order {
            self.lose_a_refund_and_a_concert(order).await;
        }
        let documents = self.list_documents().await;
        if let Some(backup) = self.backup_region {
            let sql = self.cluster.sql(backup).await.unwrap();
            let are_copied = async || count(&sql, "invoice_copy").await == 7;
            wait_until("six invoices and a credit note are copied", are_copied).await;
        }
        self.restore_without_copies_of([&lost, &reissued]).await;

        self.run_the_command(&lost).await;
        self.wait_for_refund(&lost).await;
        if let Some(order) = &only_order {
            order.buyer.until(&order.id, &["refunded"]).await;
            let sql = self.cluster.sql(self.at).await.unwrap();
            let done = "refund WHERE lost_order = 'east/tonight/7' AND done_at IS NOT NULL";
            wait_until("the lost concert is refunded", async || count(&sql, done).await == 1).await;
        }
        self.wait_for_refund(&returned).await;
        paid_later.buyer.until(&paid_later.id, &["sold"]).await;
        assert_eq!(self.list_documents().await, documents);
        let mut expected = vec![
            (&returned.codes[0], REFUSED),
            (&returned.codes[1], ADMITTED),
            (&returned.codes[1], USED),
            (&lost.codes[0], REFUSED),
            (&reissued.codes[0], ADMITTED),
            (&reissued.codes[0], USED),
            (&paid_later.codes[0], ADMITTED),
        ];
        if let Some(backup) = self.backup_region {
            let sql = self.cluster.sql(backup).await.unwrap();
            let copies = format!("ticket_copy WHERE intent = '{}'", reissued.intent);
            wait_until("it is copied again", async || count(&sql, &copies).await == 2).await;
            copied.buyer.until(&copied.id, &["sold"]).await;
            assert_eq!(count_codes(self.cluster, self.at, &link).await, 2);
            expected.extend([(&changed.codes[0], REFUSED), (&changed.codes[1], USED)]);
            expected.extend([&new_code, &copied.codes[1]].map(|it| (it, ADMITTED)));
        } else {
            self.wait_for_refund(&copied).await;
            expected.extend([(&changed.codes[0], ADMITTED), (&copied.codes[1], REFUSED)]);
        }
        self.buy().await;
        for (number, (code, answer)) in expected.into_iter().enumerate() {
            assert_eq!(self.scan(code).await, answer, "scan {number}");
        }
        verify_books(self.cluster).await;
    }

    async fn sell_one_order_of_small(&self) -> BoughtPair {
        let ops = OpsProgram::of(&self.cluster.cluster_file());
        ops.text("concert create small --tier A=4@10.00EUR --opens now --refundable").await;
        self.pay(self.hold("small").await).await
    }

    /// At the provider, this looks like a cancellation and like a concert newer than the arbiters.
    async fn lose_a_refund_and_a_concert(&self, order: &BoughtPair) {
        let path = format!("/v1/reservations/{}/refund", order.id);
        let all = json!({ "tickets": order.tickets });
        assert_eq!(order.buyer.call("POST", &path, &all).await.status, 202);
        self.wait_for_refund(order).await;

        let file = self.cluster.cluster_file();
        let node = AdminClient::of(&file.regions[self.at]).unwrap();
        let books: Value = node.get("/v1/ledger?concert=again").await.unwrap();
        let installation = books["state"]["installation"].as_str().unwrap();
        let now_s = std::time::SystemTime::UNIX_EPOCH.elapsed().unwrap().as_secs();
        pay_without_hold(&file, installation, "east", "tonight", now_s).await;
        pay_without_hold(&file, "another", "east", "tonight", now_s).await;
    }

    /// Waits until no document is due.
    async fn list_documents(&self) -> Vec<String> {
        let sql = self.cluster.sql(self.at).await.unwrap();
        wait_until("no order is due", async || count(&sql, "invoice_due").await == 0).await;
        let select = "SELECT ARRAY(SELECT document::text FROM invoice ORDER BY series, position)";
        sql.query_one(select, &[]).await.unwrap().get(0)
    }

    async fn restore_without_copies_of(&mut self, lost: [&BoughtPair; 2]) {
        let region = self.cluster.regions[self.at].region.clone();
        let arbiters = self.cluster.operator().unwrap();
        let path = format!("/v1/regions/{region}/continuation");
        wait_until("the arbiters know of all sales", async || {
            let rooms: Value = arbiters.get(&path).await.unwrap();
            rooms["concerts"]["again"]["A"]["former"]["floor"]["sold"] == 12
        })
        .await;
        let copies =
            format!("ticket_copy WHERE intent IN ('{}', '{}')", lost[0].intent, lost[1].intent);
        if let Some(backup) = self.backup_region {
            let sql = self.cluster.sql(backup).await.unwrap();
            wait_until("all is copied", async || count(&sql, &copies).await == 4).await;
        }

        let replace = ["DROP DATABASE boxoffice", "ALTER DATABASE older RENAME TO boxoffice"];
        self.restart_after(&replace).await;
        wait_until("the region halts and names the command", async || {
            let status = self.cluster.status(self.at).await.ok();
            status
                .and_then(|it| it.arbiter?.halted)
                .is_some_and(|it| it.contains("region continue"))
        })
        .await;
        if let Some(backup) = self.backup_region {
            let sql = self.cluster.sql(backup).await.unwrap();
            sql.batch_execute(&format!("DELETE FROM {copies}")).await.unwrap();
        }
    }

    /// Runs it without confirmation, after an interruption, on a terminal, and once too often.
    async fn run_the_command(&mut self, lost: &BoughtPair) {
        let file = self.cluster.cluster_file();
        let (ops, region) = (OpsProgram::of(&file), &file.regions[self.at]);
        let command = format!("region continue {} --fenced dropped", region.region);
        let copied = if self.backup_region.is_some() { 4 } else { 0 };
        let question = ops.run(&command).await;
        let said = String::from_utf8_lossy(&question.stderr);
        let sales = format!("{copied} copied and kept, {} LOST", 8 - copied);
        let (option, paused, money): (_, _, &[&str]) = match self.backup_region {
            Some(_) => (
                " --keep-paused",
                "again",
                &["2 with €200.00 in total, LOST", "2 with €200.00 in total, kept"],
            ),
            None => (
                "",
                "",
                &[
                    "again: 3 with €60.00 in total, LOST",
                    "again: 1 with €20.00 in total, kept",
                    "tonight (this concert is lost too): 1 with €50.00 in total, LOST",
                    "small was not cancelled, the arbiters say, although 1 of its 1 orders",
                ],
            ),
        };
        for words in [sales.as_str(), "people who were forgotten", "add --yes"].iter().chain(money)
        {
            assert!(!question.status.success() && said.contains(words), "{words}: {said}");
        }

        let begin = json!({"begin": {"fenced": "dropped"}});
        AdminClient::of(region).unwrap().put::<Value>("/v1/continuation", &begin).await.unwrap();
        let first = ops.json(&format!("{command} --yes{option}")).await;
        let node = AdminClient::of(region).unwrap();
        let listed: Value = node.get("/v1/concerts").await.unwrap();
        if self.backup_region.is_none() {
            let shown = ops.type_into(&command, &format!("{}\nperhaps\nno\n", region.region)).await;
            assert_eq!(shown.matches("Resume the sales now?").count(), 2, "{shown}");
        }
        self.halt_and_ask_for(lost, &node).await;
        let second = ops.json(&format!("{command} --yes")).await;
        for (done, restored) in [(&first, copied), (&second, 0)] {
            assert_eq!([&done["restored"], &done["voided"]], [restored, 0], "{done}");
        }
        assert_eq!([&first["issued_again"], &second["issued_again"]], [1, 0]);
        let payments = first["later_payments"].as_array().unwrap();
        let going_back = payments.iter().filter(|payment| payment["outcome"] == "goes_back");
        assert_eq!(going_back.count(), if copied > 0 { 1 } else { 3 }, "{first}");

        for concert in listed["concerts"].as_array().unwrap() {
            if concert["concert"] == "again" || concert["concert"] == "small" {
                assert_eq!(concert["paused"] == true, concert["concert"] == paused, "{concert}");
            }
        }
        let still_paused = second["paused"].as_array().unwrap();
        assert!(still_paused.contains(&json!("again")), "{second}");
        for name in still_paused {
            ops.text(&format!("concert resume {}", name.as_str().unwrap())).await;
        }
        self.cluster.wait_until_ready().await.unwrap();
    }

    /// No node misses a commit now, so only the halt says that the database may lack a ticket.
    async fn halt_and_ask_for(&self, order: &BoughtPair, node: &AdminClient) {
        let path = format!("/v1/tickets/{}", order.tickets[0]);
        let answers = async |it| order.buyer.call("GET", &path, &Value::Null).await.status == it;
        wait_until("the ticket is unknown", async || answers(404).await).await;
        let begin = json!({"begin": {"fenced": "dropped"}});
        node.put::<Value>("/v1/continuation", &begin).await.unwrap();
        wait_until("the ticket may be in a newer database", async || answers(503).await).await;
        assert_eq!(ask_door(self.cluster, self.at, &order.codes[0]).await.status, 503);
    }

    /// PostgreSQL copies and drops only a database without connections.
    async fn restart_after(&mut self, statements: &[&str]) {
        let region = &mut self.cluster.regions[self.at];
        region.node.stop();
        let admin = region.postgres.superuser("postgres").connect().await.unwrap();
        for statement in statements {
            admin.batch_execute(statement).await.unwrap();
        }
        self.cluster.restart_node(self.at).unwrap();
    }

    async fn hold(&self, concert: &str) -> (Buyer, String) {
        let (buyer, id) = join(self.cluster, self.at, concert, "A", 2).await;
        buyer.until(&id, &["held"]).await;
        (buyer, id)
    }

    /// Gives no address, so that the order is not issued again if it is lost.
    async fn pay(&self, hold: (Buyer, String)) -> BoughtPair {
        self.pay_as(hold, "").await
    }

    async fn pay_as(&self, (buyer, id): (Buyer, String), email: &str) -> BoughtPair {
        let payment = buyer.payment(&id).await;
        pay_as(self.cluster.http(), &self.cluster.sandbox_url, &payment, email).await;
        let sold = buyer.until(&id, &["sold"]).await;
        let tickets: Vec<String> = serde_json::from_value(sold["tickets"].clone()).unwrap();
        let mut codes = Vec::new();
        for ticket in &tickets {
            let shown = buyer.call("GET", &format!("/v1/tickets/{ticket}"), &Value::Null).await;
            codes.push(shown.json()["code"].as_str().unwrap().to_owned());
        }
        let intent = payment["intent"].as_str().unwrap().to_owned();
        BoughtPair { buyer, id, intent, tickets, codes }
    }

    async fn buy(&self) -> BoughtPair {
        self.pay(self.hold("again").await).await
    }

    async fn scan(&self, code: &str) -> (bool, bool) {
        check_ticket(self.cluster, self.at, code).await
    }

    async fn wait_for_refund(&self, order: &BoughtPair) {
        let sql = self.cluster.sql(self.at).await.unwrap();
        let done = format!("refund WHERE intent = '{}' AND done_at IS NOT NULL", order.intent);
        wait_until("the money has gone back", async || count(&sql, &done).await == 1).await;
    }
}
