//! The concerts that data sets have since release e20bb0e, each with its recording and its check.
//!
//! `play` has seats, invoices, a transfer and a channel. `lobby` is a gate. `jubilee` has all
//! other settings, none at its default. The draws are in [`super::draws`].
//!
//! The checks: tickets of `play` keep their seats, and a new order gets others and an invoice. Old
//! invoices and the credit note are unchanged. Only the new code of the transferred ticket admits,
//! and the open link works. So does the channel's token, and log and backup have its counters. The
//! old pass of `lobby` works, and a new visitor gets one. Arbiter, backup and region have the same
//! definition of `jubilee` as before.
//!
//! Both regions serve the same bytes for the finished draw `gala` (kept in `draw/`), its file
//! verifies, and its winner is admitted. The entry of the open draw `ballot` still counts.

use super::draws::SavedDraws;
use super::sale::{EAST, SavedOrder, WEST, text};
use super::stored_cluster::{StoredCluster, run_shell};
use harness::cluster::client::{AdminClient, fetch_json};
use harness::cluster::read_secret;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::time::Duration;
use tests::buyer::Buyer;
use tests::gates::{end_visits, gate_definition};
use tests::{raw_http, wait_until, wait_until_stocked};

/// What buyers and operators have got from the release.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedFeatures {
    pub(super) draws: SavedDraws,
    pub(super) play: SavedPlay,
    visit: SavedVisit,
    /// See [`read_jubilee`].
    jubilee: Value,
}

impl SavedFeatures {
    /// Leaves one hold: the visit at the gate.
    pub(super) async fn record(cluster: &StoredCluster) -> Self {
        create_jubilee(cluster).await;
        let (draws, play) = tokio::join!(SavedDraws::record(cluster), SavedPlay::record(cluster));
        cluster.ops("channel add agency --token-file secrets/agency-token").await;
        cluster.ops("channel set agency play S --limit 20 --given 10 --returned 2").await;
        cluster.servers.wait_until_settled(Duration::from_mins(1)).await.unwrap();

        cluster.servers.create_concert("lobby", gate_definition(10, 600)).await.unwrap();
        let visit = SavedVisit::begin(cluster).await;
        Self { draws, play, visit, jubilee: read_jubilee(cluster).await }
    }

    pub(super) async fn check(&self, cluster: &StoredCluster) {
        assert_contains(&read_jubilee(cluster).await, &self.jubilee, "jubilee");
        tokio::join!(
            self.draws.check(cluster),
            self.play.check(cluster),
            self.visit.check(cluster),
            the_channel_returns_a_ticket(cluster),
        );
    }

    /// Checks what a restored arbiter has from the backup, and confirms the channel.
    pub(super) async fn check_restored(&self, cluster: &StoredCluster) {
        let share = cluster.ops("channel set agency play S --returned 3").await;
        assert_contains(&share, &json!({"given": 10, "returned": 3, "limit": 20}), "agency");
        cluster.ops("channel confirm agency").await;
        assert_contains(&read_jubilee(cluster).await, &self.jubilee, "jubilee");
        assert_contains(&cluster.ops(SHOW_SEATS).await, &self.play.seats, "seats");
    }
}

/// Like `assert_eq!`, but today's objects may have further fields.
pub(super) fn assert_contains(today: &Value, saved: &Value, path: &str) {
    match (today, saved) {
        (Value::Object(_), Value::Object(fields)) => {
            for (key, field) in fields {
                assert_contains(&today[key], field, &format!("{path}.{key}"));
            }
        }
        (Value::Array(items), Value::Array(saved)) if items.len() == saved.len() => {
            items.iter().zip(saved).for_each(|(item, saved)| assert_contains(item, saved, path));
        }
        _ => assert_eq!(today, saved, "{path}"),
    }
}

pub(super) async fn get(buyer: &Buyer, path: &str) -> Value {
    let answer = buyer.call("GET", path, &Value::Null).await;
    assert_eq!(answer.status, 200, "{path}: {}", answer.text());
    answer.json()
}

const WRITE_HALL: &str = r"
    echo section,row,seat,category,x,y > hall.csv
    for row in $(seq 10); do
        for seat in $(seq 10); do echo Stalls,$row,$seat,Stalls,$seat,$row; done
    done >> hall.csv
    printf 'section,row,seat,companions\nStalls,10,1,2\n' > access.csv";
const IMPORT_HALL: &str = "seats import hall.csv --access access.csv --yes";
const SHOW_SEATS: &str = "seats show play --rows";

/// Orders with seats and invoices.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedPlay {
    pub(super) seat_map: String,
    /// The result of [`SHOW_SEATS`].
    seats: Value,
    /// Has given away the first ticket, and opened a link for the second.
    pub(super) giver: SavedOrder,
    link_key: String,
    receiver_session: String,
    /// The two tickets, as their owners see them.
    tickets: [Value; 2],
    refunded: SavedOrder,
    /// The documents of `giver` and `refunded`.
    pub(super) invoices: [Value; 2],
}

impl SavedPlay {
    async fn record(cluster: &StoredCluster) -> Self {
        run_shell(&cluster.home, WRITE_HALL).await;
        let imported = cluster.ops(IMPORT_HALL).await;
        let seat_map = text(&imported["seat_map"]);
        let create = format!(
            "concert create play --seat-map {seat_map} --tier A=all@59.00EUR --fee A=2.50EUR \
             --tier S=200@25.00EUR --vat-rate 19 --transferable --refundable --hold 1h --shards 1"
        );
        cluster.ops(&create).await;
        wait_until_stocked(&cluster.servers, "play").await;

        let mut giver = SavedOrder::join(cluster, EAST, "play").await;
        giver.open_payment(cluster).await;
        let buyer = giver.buyer(cluster);
        let path = format!("/v1/reservations/{}/billing-address", giver.reservation);
        let company = json!({"name": "Ebb & Flow", "address": "Quay 1"});
        assert_eq!(buyer.call("PUT", &path, &company).await.status, 204);
        giver.pay(cluster).await;

        let receiver = Buyer::at(buyer.address).await;
        buyer.give(&giver.tickets[0], &receiver).await;
        let path = format!("/v1/tickets/{}/transfer", giver.tickets[1]);
        let link_key = text(&buyer.call("POST", &path, &Value::Null).await.json()["key"]);

        let refunded = SavedOrder::buy(cluster, WEST, "play").await;
        invoices(cluster, &refunded, 1).await;
        refunded.refund(cluster).await;
        Self {
            seats: cluster.ops(SHOW_SEATS).await,
            tickets: [ticket(&receiver, &giver, 0).await, ticket(&buyer, &giver, 1).await],
            invoices: [invoices(cluster, &giver, 1).await, invoices(cluster, &refunded, 2).await],
            receiver_session: receiver.token,
            seat_map,
            giver,
            link_key,
            refunded,
        }
    }

    async fn check(&self, cluster: &StoredCluster) {
        assert_contains(&cluster.ops(SHOW_SEATS).await, &self.seats, "seats");
        run_shell(&cluster.home, WRITE_HALL).await;
        assert_eq!(text(&cluster.ops(IMPORT_HALL).await["seat_map"]), self.seat_map);
        assert_contains(&invoices(cluster, &self.giver, 1).await, &self.invoices[0], "invoice");
        assert_contains(&invoices(cluster, &self.refunded, 2).await, &self.invoices[1], "credit");
        self.check_transfers(cluster).await;

        let new = SavedOrder::buy(cluster, EAST, "play").await;
        assert_ne!(invoices(cluster, &new, 1).await[0]["number"], self.invoices[0][0]["number"]);
        for at in 0..2 {
            let seat = &ticket(&new.buyer(cluster), &new, at).await["seat"];
            let is_old = |old: &Value| {
                ["section", "row", "seat"].iter().all(|key| old["seat"][key] == seat[key])
            };
            assert!(seat.is_object() && !self.tickets.iter().any(is_old), "{seat}");
        }
    }

    async fn check_transfers(&self, cluster: &StoredCluster) {
        let (order, buyer) = (&self.giver, self.giver.buyer(cluster));
        let receiver = Buyer { token: self.receiver_session.clone(), ..buyer };
        assert_contains(&ticket(&receiver, order, 0).await, &self.tickets[0], "received ticket");
        assert_contains(&ticket(&buyer, order, 1).await, &self.tickets[1], "offered ticket");
        assert_eq!(ticket(&buyer, order, 0).await["code"], "");

        let refused = json!({"valid": false, "transferred": true});
        assert_contains(&order.show_at_door(cluster).await, &refused, "former code");
        let path = format!("/v1/tickets/{}/accept", order.tickets[1]);
        let accepted = receiver.call("POST", &path, &json!({"key": self.link_key})).await;
        assert_eq!(accepted.status, 200, "{}", accepted.text());

        for (shown, saved) in [&self.tickets[0], &accepted.json()].into_iter().zip(&self.tickets) {
            let verdict = order.show_code_at_door(cluster, &text(&shown["code"])).await;
            let admitted = json!({"valid": true, "first_use": true, "seat": saved["seat"]});
            assert_contains(&verdict, &admitted, "new code");
        }
    }
}

pub(super) async fn ticket(owner: &Buyer, order: &SavedOrder, at: usize) -> Value {
    get(owner, &format!("/v1/tickets/{}", order.tickets[at])).await
}

/// Waits until an order has this number of invoices and credit notes, and returns them.
pub(super) async fn invoices(cluster: &StoredCluster, order: &SavedOrder, count: usize) -> Value {
    let path = format!("/v1/reservations/{}/invoices", order.reservation);
    let mut documents = Value::Null;
    wait_until("the order has its documents", async || {
        documents = get(&order.buyer(cluster), &path).await["invoices"].take();
        documents.as_array().unwrap().len() == count
    })
    .await;
    documents
}

async fn the_channel_returns_a_ticket(cluster: &StoredCluster) {
    let http = cluster.servers.operator_files().anonymous_client().unwrap().build().unwrap();
    let arbiter = &cluster.servers.arbiters[0].member.operator_url;
    let url = format!("{arbiter}/v1/quota/play/S/channels/agency");
    let token = read_secret(&cluster.home.join("test-keys/agency-token")).unwrap();

    let put = http.put(&url).json(&json!({"given": 10, "returned": 3}));
    for (request, returned) in [(http.get(&url), 2), (put, 3)] {
        let share: Value = fetch_json(request.bearer_auth(&token)).await.unwrap();
        assert_contains(&share, &json!({"given": 10, "returned": returned, "limit": 20}), "agency");
    }
}

/// A running visit at the gate.
#[derive(Serialize, Deserialize)]
struct SavedVisit {
    order: SavedOrder,
    pass: String,
}

impl SavedVisit {
    async fn begin(cluster: &StoredCluster) -> Self {
        let order = SavedOrder::join_for(cluster, WEST, "lobby", 1).await;
        Self { pass: fetch_pass(cluster, &order).await, order }
    }

    async fn check(&self, cluster: &StoredCluster) {
        let renewed = fetch_pass(cluster, &self.order).await;
        assert_eq!(renewed.split('~').nth(1), self.pass.split('~').nth(1), "the id of the visit");

        let new = Self::begin(cluster).await.pass;
        let altered = self.pass.replace("~cv_", "~cv_1");
        let node = cluster.servers.regions[EAST].node.public;
        for (pass, status) in [(&self.pass, 204), (&renewed, 204), (&new, 204), (&altered, 401)] {
            let cookie = format!("boxoffice_pass_lobby={pass}");
            let headers = [("cookie", cookie.as_str())];
            let answer = raw_http::ask(node, "GET", "/v1/gates/lobby/check", &headers, b"").await;
            assert_eq!(answer.status, status, "{pass}");
        }

        // The books come to rest only without holds. The region has no others now.
        assert_eq!(end_visits(&cluster.servers.sql(WEST).await.unwrap()).await, 2);
    }
}

async fn fetch_pass(cluster: &StoredCluster, order: &SavedOrder) -> String {
    let visit = order.buyer(cluster).until(&order.reservation, &["held"]).await;
    text(&visit["pass_url"]).split_once("queueittoken=").unwrap().1.to_owned()
}

/// Its sale opens much later, so the regions' totals stay 0.
async fn create_jubilee(cluster: &StoredCluster) {
    let definition = serde_json::from_str(include_str!("jubilee.json")).unwrap();
    cluster.servers.create_concert("jubilee", definition).await.unwrap();
}

/// The definition at the arbiter and in a region.
async fn read_jubilee(cluster: &StoredCluster) -> Value {
    let arbiter = cluster.servers.operator().unwrap();
    let node = AdminClient::of(&cluster.servers.cluster_file().regions[EAST]).unwrap();
    json!({
        "arbiter": arbiter.get::<Value>("/v1/concerts/jubilee").await.unwrap()["definition"],
        "node": node.get::<Value>("/v1/concerts/jubilee/definition").await.unwrap(),
    })
}
