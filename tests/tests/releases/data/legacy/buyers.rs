//! The guests of release afaddab return to the converted cluster with their cookies, ids and codes.

use super::old_home::OldHome;
use crate::data::sale::{EAST, SavedOrder, WEST, check_ticket, text};
use futures::future::join_all;
use harness::cluster::client::AdminClient;
use harness::cluster::{ClusterFile, read_secret};
use serde_json::{Value, json};
use std::net::SocketAddr;
use tests::buyer::{Buyer, pay, reservation};
use tests::{raw_http, wait_until};
use uuid::Uuid;

/// Tickets of `spring` that the data set has neither sold nor held.
const TICKETS_LEFT: usize = 6;

/// The running cluster, and the content of `orders.json`.
pub(super) struct ConvertedSale {
    pub(super) cluster: ClusterFile,
    pub(super) http: reqwest::Client,
    orders: Value,
}

impl ConvertedSale {
    pub(super) async fn open(home: &OldHome) -> Self {
        let cluster = ClusterFile::read(&home.folder).unwrap();
        // A loaded dump is another database to the arbiters.
        for region in &cluster.regions {
            let node = AdminClient::of(region).unwrap();
            wait_until("the region has registered its database", async || {
                let status: Value = node.get("/v1/status").await.unwrap();
                status["arbiter"]["registered"] == true && status["arbiter"]["connected"] == true
            })
            .await;
        }

        let http = cluster.operator_certificate.as_ref().unwrap().client().unwrap();
        let http = http.https_only(false).timeout(raw_http::PATIENCE).build().unwrap();
        let orders = std::fs::read(home.folder.path().join("orders.json")).unwrap();
        Self { cluster, http, orders: serde_json::from_slice(&orders).unwrap() }
    }

    pub(super) async fn guests_reach_their_orders(&self) {
        for name in self.orders.as_object().unwrap().keys().filter(|name| *name != "forged") {
            let order = self.order(name);
            // A guest who was only rejected has no row, and begins a new session.
            if name == "rejected" {
                continue;
            }
            let old_session =
                Buyer { address: self.address(order.region), token: order.session.clone() };
            for buyer in [old_session, self.recover(&order).await] {
                let found = buyer.poll(&order.reservation).await.json();
                assert_eq!(found["status"], self.orders[name]["status"], "{name}: {found}");
                if found["status"] == "sold" {
                    assert_eq!(found["tickets"], json!(order.tickets));
                }
            }
        }

        let order = self.order("paid_in_west");
        let in_east = Buyer { address: self.address(EAST), ..self.recover(&order).await };
        in_east.until(&order.reservation, &["sold"]).await;
    }

    pub(super) async fn old_keys_forge_nothing(&self) {
        let forged = &self.orders["forged"];
        for code in forged["codes"].as_array().unwrap() {
            let verdict = self.show_at_door(EAST, &text(code)).await;
            assert!(verdict["valid"] == false && verdict["reason"] == "forged", "{verdict}");
        }

        let buyer = self.recover(&self.order("paid")).await;
        for id in forged["reservations"].as_array().unwrap().iter().map(text) {
            let reclaim = format!("/v1/reservations/{id}/reclaim");
            for answer in [buyer.poll(&id).await, buyer.call("POST", &reclaim, &Value::Null).await]
            {
                assert_eq!(answer.status, 404, "{}", answer.text());
            }
        }
    }

    pub(super) async fn old_codes_admit_once(&self) {
        for (ticket, door) in [(0, EAST), (1, WEST)] {
            self.assert_admits_once("paid", ticket, door).await;
            self.assert_admits_once("paid_in_west", ticket, door).await;
            self.assert_used(door, &self.order("used").codes[0]).await;
            self.assert_void(door, &self.order("refunded").codes[0]).await;
        }

        // The shop shows a new code for the same ticket.
        let order = self.order("paid");
        let path = format!("/v1/tickets/{}", order.tickets[0]);
        let shown = self.recover(&order).await.call("GET", &path, &Value::Null).await;
        self.assert_used(EAST, &text(&shown.json()["code"])).await;
    }

    pub(super) async fn an_old_order_is_refunded(&self, home: &OldHome) {
        let order = self.order("paid_for_past");
        home.ops("ticket refund past EAST-0-1-1 --reason test --yes").await;
        self.recover(&order).await.until(&order.reservation, &["refunded"]).await;
        self.assert_void(EAST, &order.codes[0]).await;

        let sql = home.sql(EAST).await;
        wait_until("the provider has paid the refund", async || {
            sql.query("SELECT 1 FROM refund WHERE done_at IS NULL", &[]).await.unwrap().is_empty()
        })
        .await;
    }

    /// The orders in the deferred queue and in Redis get the tickets of cancelled holds.
    pub(super) async fn queues_move_on(&self) {
        for names in [["held_pair", "waiting"], ["held_single", "queued"]] {
            let [held, next] = names.map(|name| self.order(name));
            let cancelled = self.recover(&held).await.cancel(&held.reservation).await;
            assert!(cancelled.status < 300, "{}", cancelled.text());
            self.buy(&self.recover(&next).await, &next.reservation).await;
        }
    }

    pub(super) async fn sells_out(&self) {
        let held = self.order("held");
        let buyer = self.recover(&held).await;
        self.confirm(&buyer, &held.reservation, &held.payment).await;

        join_all([EAST, WEST].into_iter().cycle().take(TICKETS_LEFT).map(|region| async move {
            let buyer = Buyer::at(self.address(region)).await;
            let id = reservation(&buyer.ask_for("spring", "A", Uuid::new_v4(), 1).await);
            self.buy(&buyer, &id).await;
        }))
        .await;
        wait_until("the concert is sold out", async || {
            let concert = buyer.call("GET", "/v1/concerts/spring", &Value::Null).await.json();
            concert["tiers"][0]["availability"] == "sold_out"
        })
        .await;
    }

    pub(super) fn order(&self, name: &str) -> SavedOrder {
        serde_json::from_value(self.orders[name].clone()).unwrap()
    }

    fn address(&self, region: usize) -> SocketAddr {
        self.cluster.regions[region].public.trim_start_matches("http://").parse().unwrap()
    }

    /// Exchanges the guest's old recovery cookie for a session.
    pub(super) async fn recover(&self, order: &SavedOrder) -> Buyer {
        let address = self.address(order.region);
        let origin = format!("http://{address}");
        let headers = [("cookie", order.recovery_cookie.as_str()), ("origin", origin.as_str())];
        let session = raw_http::ask(address, "POST", "/v1/session", &headers, b"{}").await.json();
        assert_eq!(session["user_id"], order.user_id, "a guest is recognised: {session}");
        Buyer { address, token: text(&session["session"]) }
    }

    async fn buy(&self, buyer: &Buyer, id: &str) {
        buyer.until(id, &["held"]).await;
        self.confirm(buyer, id, &buyer.payment(id).await).await;
    }

    async fn confirm(&self, buyer: &Buyer, id: &str, payment: &Value) {
        pay(&self.http, &self.cluster.sandbox.as_ref().unwrap().url, payment).await;
        buyer.until(id, &["sold"]).await;
    }

    async fn show_at_door(&self, door: usize, code: &str) -> Value {
        let token = read_secret(&self.cluster.regions[door].door_token_file).unwrap();
        check_ticket(self.address(door), &token, code).await
    }

    pub(super) async fn assert_admits_once(&self, name: &str, ticket: usize, door: usize) {
        let code = &self.order(name).codes[ticket];
        let verdict = self.show_at_door(door, code).await;
        assert!(verdict["valid"] == true && verdict["first_use"] == true, "{name}: {verdict}");
        for door in [EAST, WEST] {
            self.assert_used(door, code).await;
        }
    }

    async fn assert_used(&self, door: usize, code: &str) {
        let verdict = self.show_at_door(door, code).await;
        assert!(verdict["first_use"] == false && verdict["first_used_at"].is_string(), "{verdict}");
    }

    async fn assert_void(&self, door: usize, code: &str) {
        let verdict = self.show_at_door(door, code).await;
        assert!(verdict["valid"] == false && verdict["reason"] == "void", "{verdict}");
    }
}
