//! Numbered seats under faults: killed processes, a cut, a write-off and restores. No seat
//! is sold twice, no order sits apart, and `verify` accounts for every seat.

use crate::archive_support::{OpsProgram, count};
use crate::continuation::RestoredRegion;
use crate::support::{join, start_cluster, verify_books, wait_until_stocked};
use futures::future::join_all;
use harness::{TestCluster, TestClusterSpec};
use lab::test_sale::TestSale as _;
use region_api::{SeatMap, SeatSet};
use serde_json::{Value, json};
use tests::buyer::{Buyer, pay};
use tests::seats::{SeatedHold, create_in_cluster, hall_with_rows, one_tier_definition, seats};
use tests::wait_until;

const EAST: usize = 0;
const WEST: usize = 1;

/// An accepted join: its region, its buyer, its reservation and its number of tickets.
type Order = (usize, Buyer, String, u32);

/// The sale of `play`, with the seats that its buyers have paid for.
struct SeatedSale {
    cluster: TestCluster,
    ops: OpsProgram,
    map: SeatMap,
    sold: SeatSet,
}

#[tokio::test(flavor = "multi_thread")]
async fn no_seat_is_sold_twice_and_no_order_sits_apart_whatever_fails() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], arbiters: 1, ..Default::default() };
    let cluster = start_cluster(spec).await;
    let (ops, map) = (OpsProgram::of(&cluster.cluster_file()), hall_with_rows(&[8; 40]));
    let mut sale = SeatedSale { cluster, ops, map, sold: SeatSet::EMPTY };
    sale.create("play").await;

    sale.sell_during_a_cut().await;
    sale.sell_while_processes_are_killed().await;
    sale.archive_another_concert().await;
    sale.write_off_west().await;
    sale.restart_west_on_an_empty_database().await;
    sale.restore_the_arbiters().await;
    sale.create("again").await;
    let west = RestoredRegion { cluster: &mut sale.cluster, at: WEST, backup_region: Some(EAST) };
    west.lose_sales_and_continue().await;
    sale.exchange_two_seats_in_the_ledger().await;
}

impl SeatedSale {
    async fn create(&self, concert: &str) {
        let mut definition = one_tier_definition(&self.map);
        // No hold ends during the test.
        definition["hold_ms"] = json!(1_800_000);
        definition["refundable"] = json!(true);
        definition["transferable"] = json!(true);
        definition["seat_choice"] = json!((concert == "play").then_some("always"));
        definition["vat_rate"] = json!((concert == "again").then_some(19));
        definition["starts_at"] = json!((concert == "again").then_some("2099-06-12T18:00:00Z"));
        create_in_cluster(&self.cluster, concert, &self.map, definition).await;
        wait_until_stocked(&self.cluster, concert).await;
    }

    async fn join(&self, concert: &str, at: usize, quantity: u32) -> Order {
        let (buyer, id) = join(&self.cluster, at, concert, "A", quantity).await;
        (at, buyer, id, quantity)
    }

    /// Returns the seats of the tickets, which must be neighbours in one row.
    async fn pay(&self, (at, buyer, id, quantity): &Order) -> SeatSet {
        buyer.until(id, &["held"]).await;
        let payment = buyer.payment(id).await;
        pay(self.cluster.http(), &self.cluster.sandbox_url, &payment).await;
        buyer.until(id, &["sold"]).await;

        let select = "SELECT array_agg(seat) FROM ticket_with_seat WHERE intent = $1";
        let sql = self.cluster.sql(*at).await.unwrap();
        let row = sql.query_one(select, &[&payment["intent"].as_str()]).await.unwrap();
        let seats: SeatSet = row.get::<_, Vec<i32>>(0).into_iter().map(i32::unsigned_abs).collect();
        assert_eq!((seats.runs().len(), seats.count()), (1, u64::from(*quantity)), "{seats}");
        assert!(self.map.seats().contains_all(&seats), "{seats}");
        seats
    }

    async fn pay_all(&mut self, orders: &[Order]) {
        for seats in join_all(orders.iter().map(|order| self.pay(order))).await {
            assert!(self.sold.is_disjoint(&seats), "{seats} are among {}", self.sold);
            self.sold = self.sold.union(&seats);
        }
    }

    async fn sell_in_both_regions(&mut self, quantity: u32) {
        let orders = join_all([EAST, WEST].map(|at| self.join("play", at, quantity))).await;
        self.pay_all(&orders).await;
    }

    /// `verify` passes, finds the sold seats, and has each seat in one place.
    async fn assert_seats(&self, held: u64) {
        let verdict = self.ops.json("verify --concert play").await;
        let places = verdict["concerts"][0]["seats"].as_object().unwrap();
        let set = |place: &Value| seats(place.as_str().unwrap());
        assert_eq!((set(&places["sold"]), set(&places["held"]).count()), (self.sold.clone(), held));

        let all = places.values().map(set).fold(SeatSet::EMPTY, |all, seats| {
            assert!(all.is_disjoint(&seats), "{places:?}");
            all.union(&seats)
        });
        assert_eq!(&all, self.map.seats());
    }

    async fn sell_during_a_cut(&mut self) {
        for at in [EAST, WEST] {
            let sql = self.cluster.sql(at).await.unwrap();
            let has_pair =
                async || count(&sql, "quota WHERE longest_run(free_seats) >= 2").await > 0;
            wait_until("the region has two adjacent seats", has_pair).await;
        }
        self.cluster.cut_region(WEST);
        self.cluster.cut_one_way(EAST, WEST);
        self.cluster.cut_one_way(WEST, EAST);
        self.sell_in_both_regions(2).await;
        self.assert_seats(0).await;
        self.cluster.partition_proxy.heal();
    }

    /// The buyers want more seats than their regions have, so seats are on their way at the kill.
    async fn sell_while_processes_are_killed(&mut self) {
        let wishes = [EAST, WEST].map(|at| [4, 3, 4, 2, 4, 1, 4, 3, 4].map(|size| (at, size)));
        let joins = wishes.as_flattened().iter().map(|(at, size)| self.join("play", *at, *size));
        let orders = join_all(joins).await;
        self.cluster.arbiters[0].kill();
        self.cluster.regions[EAST].node.kill();
        self.cluster.restart_arbiter(1).unwrap();
        self.cluster.restart_node(EAST).unwrap();
        self.cluster.wait_until_arbiters_ready().await.unwrap();
        self.cluster.wait_until_ready().await.unwrap();

        let verdict = self.cluster.verify().await.unwrap();
        assert!(verdict.ok, "during the sale: {:#?}", verdict.problems);
        let (_, leaving, id, _) = &orders[0];
        leaving.until(id, &["held"]).await;
        assert_eq!(leaving.cancel(id).await.status, 200);
        self.pay_all(&orders[1..]).await;
        self.assert_seats(0).await;
    }

    async fn archive_another_concert(&self) {
        self.create("gone").await;
        self.pay(&self.join("gone", WEST, 2).await).await;
        self.ops.text("concert close gone").await;
        self.ops.text("concert settle gone").await;
        let archived = self.ops.json("concert archive gone --into books --yes").await;
        assert_eq!(archived["deleted"], true);

        let (stranger, file) = (OpsProgram::without_cluster(), self.ops.path("books/gone.archive"));
        std::fs::copy(&file, stranger.path("file")).unwrap();
        std::fs::write(stranger.path("key"), self.ops.text("keys archive-key").await).unwrap();
        assert_eq!(stranger.json("verify --archive file --public-key key").await["ok"], true);
        let text = std::fs::read_to_string(file).unwrap();
        let archive: Value = serde_json::from_str(text.lines().next().unwrap()).unwrap();
        assert_eq!(archive["version"], 14);
        assert_eq!(archive["seat_maps"][self.map.id().to_string()], self.map.json());
    }

    /// The options for the write-off of west, one pool in a line.
    async fn count_sales_of_west(&self) -> String {
        let sql = self.cluster.sql(WEST).await.unwrap();
        let rows = sql.query(include_str!("../../../ops/count-sales.sql"), &[]).await.unwrap();
        rows.iter().map(|row| row.get("options")).collect::<Vec<&str>>().join("\n")
    }

    /// The write-off must count the chosen seats, and not those that the order had first.
    async fn sell_the_last_pair_by_choice(&mut self) {
        let (order, last) = (self.join("play", WEST, 2).await, self.map.seats().highest(2));
        let hold = SeatedHold::wait_for(order.1.clone(), order.2.clone()).await;
        let chosen = hold.choose_until_decided(last.runs()[0].first).await;
        assert_eq!(chosen.status, 200, "{}", chosen.text());
        self.pay_all(&[order]).await;
        assert!(self.sold.contains_all(&last));
    }

    async fn write_off_west(&mut self) {
        self.sell_the_last_pair_by_choice().await;
        // The seats of this hold must go back on sale.
        let (_, buyer, id, _) = self.join("play", WEST, 3).await;
        buyer.until(&id, &["held"]).await;
        self.assert_seats(3).await;
        let [east, west] = [EAST, WEST].map(|at| self.cluster.sql(at));
        let (east, tickets) = (east.await.unwrap(), count(&west.await.unwrap(), "ticket").await);
        let are_copied = async || count(&east, "ticket_copy").await == tickets;
        wait_until("east has copied the tickets of west", are_copied).await;
        self.cluster.regions[WEST].node.kill();

        let counted = self.count_sales_of_west().await;
        let listed = listed_seats(&counted);
        let unsold = self.map.seats().difference(&self.sold).lowest(1);
        let wrong = listed.highest(listed.count() - 1).union(&unsold);
        let wrong = counted.replace(&format!("={listed}"), &format!("={wrong}"));
        let write_off = "region write-off west --yes --fenced wiped --counted count";
        std::fs::write(self.ops.path("count"), wrong).unwrap();
        let corrected = format!("--seats play/A={}", listed.union(&unsold));
        self.ops.refused(&format!("{write_off} --accept-loss"), &corrected).await;
        // The command checks for itself where the arbiters may go on without the copies.
        self.ops.refused(&format!("{write_off} --accept-loss"), "--seats is incomplete").await;

        std::fs::write(self.ops.path("count"), counted).unwrap();
        self.ops.text(write_off).await;
        let is_heir = async || count(&east, "written_off_ticket").await == tickets;
        wait_until("east has heard of the write-off", is_heir).await;
        let order = self.join("play", EAST, 4).await;
        self.pay_all(&[order]).await;
        self.assert_seats(0).await;
    }

    async fn restart_west_on_an_empty_database(&mut self) {
        let sold_before = listed_seats(&self.count_sales_of_west().await);
        self.cluster.restart_on_empty_servers(WEST).await.unwrap();
        self.cluster.wait_until_ready().await.unwrap();
        self.cluster.wait_until_shown("play").await.unwrap();
        self.sell_in_both_regions(3).await;
        self.assert_seats(0).await;

        let listed = listed_seats(&self.count_sales_of_west().await);
        assert!(listed.contains_all(&sold_before), "{listed} lacks some of {sold_before}");
        assert_eq!(listed.count(), sold_before.count() + 3);
    }

    async fn restore_the_arbiters(&mut self) {
        self.ops.text("arbiter backup --out backup").await;
        let orders =
            join_all([EAST, WEST].repeat(6).into_iter().map(|at| self.join("play", at, 4)));
        self.pay_all(&orders.await).await;

        self.cluster.arbiters[0].kill();
        self.cluster.restore_arbiters(&self.ops.path("backup"), 0).unwrap();
        self.cluster.wait_until_arbiters_ready().await.unwrap();
        wait_until("the recovery is over", async || {
            self.ops.json("arbiter status").await["cluster"]["awaited"].is_null()
        })
        .await;
        self.cluster.wait_until_ready().await.unwrap();
        let orders =
            join_all([EAST, WEST].repeat(6).into_iter().map(|at| self.join("play", at, 4)));
        self.pay_all(&orders.await).await;
        self.assert_seats(0).await;
        verify_books(&self.cluster).await;
    }

    /// All counters stay correct.
    async fn exchange_two_seats_in_the_ledger(&self) {
        let exchange = "
            SET session_replication_role = replica;
            WITH two AS (SELECT * FROM ledger WHERE kind = 'sell' AND tickets = 4 LIMIT 2)
            UPDATE ledger l SET seats = other.seats FROM two one, two other
            WHERE l.ledger_id = one.ledger_id AND other.ledger_id <> one.ledger_id";
        self.cluster.sql_superuser(EAST).await.unwrap().batch_execute(exchange).await.unwrap();

        let problems = self.cluster.verify().await.unwrap().problems;
        let mut broken: Vec<_> = problems.iter().map(|problem| problem.invariant).collect();
        broken.dedup();
        assert_eq!(broken, ["invariant_seat_ledger", "invariant_seats_of_orders"], "{problems:#?}");
    }
}

fn listed_seats(options: &str) -> SeatSet {
    let (_, rest) = options.split_once("--seats play/A=").unwrap();
    seats(rest.lines().next().unwrap())
}
