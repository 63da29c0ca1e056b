//! The sale that a data set holds, and what its buyers keep: sessions, ids and ticket codes.
//!
//! `spring` is paused and has an order in each state. Simulated buyers have bought tickets of
//! `summer`. `past` is archived. [`super::features`], [`super::programme`] and [`super::office`]
//! add further concerts.

use super::clock::OPENED_AT_S;
use super::features::SavedFeatures;
use super::office::SavedOffice;
use super::programme::SavedProgramme;
use super::stored_cluster::{StoredCluster, run_shell};
use crate::release::Release;
use harness::cluster::read_secret;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::net::SocketAddr;
use tests::buyer::{Buyer, pay, reservation};
use tests::{raw_http, wait_until, wait_until_stocked};
use uuid::Uuid;

pub(super) const EAST: usize = 0;
pub(super) const WEST: usize = 1;

/// The content of `orders.json`. A new field must be optional, because older data sets lack it.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedOrders {
    pub(super) queued: SavedOrder,
    /// Its payment is open at the provider.
    pub(super) held: SavedOrder,
    pub(super) paid: SavedOrder,
    pub(super) paid_in_west: SavedOrder,
    pub(super) refunded: SavedOrder,
    pub(super) used: SavedOrder,
    pub(super) archived: SavedOrder,
    /// Absent in 76d8c98.
    pub(super) features: Option<SavedFeatures>,
    /// Absent before 0d58abe.
    pub(super) programme: Option<SavedProgramme>,
    /// Absent before 8661115.
    pub(super) office: Option<SavedOffice>,
}

impl SavedOrders {
    pub(super) fn read(cluster: &StoredCluster) -> Self {
        serde_json::from_slice(&std::fs::read(cluster.home.join("orders.json")).unwrap()).unwrap()
    }
}

/// One guest's order: two tickets, or a visit at a gate.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct SavedOrder {
    /// Position of the region in the cluster.
    pub(super) region: usize,
    pub(super) user_id: String,
    pub(super) session: String,
    /// `NAME=VALUE` of the cookie with which a guest returns after the session has ended.
    pub(super) recovery_cookie: String,
    pub(super) request_id: Uuid,
    pub(super) reservation: String,
    /// The answer that opened the payment.
    pub(super) payment: Value,
    pub(super) tickets: Vec<String>,
    pub(super) codes: Vec<String>,
}

impl SavedOrder {
    pub(super) fn buyer(&self, cluster: &StoredCluster) -> Buyer {
        let address = cluster.servers.regions[self.region].node.public;
        Buyer { address, token: self.session.clone() }
    }

    pub(super) async fn join(cluster: &StoredCluster, region: usize, concert: &str) -> Self {
        Self::join_for(cluster, region, concert, 2).await
    }

    pub(super) async fn join_for(
        cluster: &StoredCluster,
        region: usize,
        concert: &str,
        quantity: u32,
    ) -> Self {
        let order = Self::begin_session(cluster, region).await;
        let answer = order.buyer(cluster).ask_for(concert, "A", order.request_id, quantity).await;
        Self { reservation: reservation(&answer), ..order }
    }

    /// A new guest who has not joined yet.
    pub(super) async fn begin_session(cluster: &StoredCluster, region: usize) -> Self {
        let address = cluster.servers.regions[region].node.public;
        let answer = raw_http::ask(address, "POST", "/v1/session", &[], b"{}").await;
        let [session, user_id] = ["session", "user_id"].map(|key| text(&answer.json()[key]));
        let cookie = answer.headers.iter().find(|(name, value)| {
            name.eq_ignore_ascii_case("set-cookie") && !value.contains(&session)
        });
        let recovery_cookie = cookie.unwrap().1.split(';').next().unwrap().to_owned();

        let request_id = Uuid::new_v4();
        Self { region, user_id, session, recovery_cookie, request_id, ..Self::default() }
    }

    /// A new guest buys two tickets.
    pub(super) async fn buy(cluster: &StoredCluster, region: usize, concert: &str) -> Self {
        let mut order = Self::join(cluster, region, concert).await;
        order.complete(cluster).await;
        order
    }

    /// Waits for the hold and pays it.
    pub(super) async fn complete(&mut self, cluster: &StoredCluster) {
        self.open_payment(cluster).await;
        self.pay(cluster).await;
    }

    /// Waits for the hold, gives an address and opens the payment.
    pub(super) async fn open_payment(&mut self, cluster: &StoredCluster) {
        let buyer = self.buyer(cluster);
        buyer.until(&self.reservation, &["held"]).await;
        let path = format!("/v1/reservations/{}/contact", self.reservation);
        let contact = json!({"name": "Test Buyer", "email": "buyer@example.org"});
        let answer = buyer.call("PUT", &path, &contact).await;
        assert!(answer.status < 300, "{}", answer.text());
        self.payment = buyer.payment(&self.reservation).await;
    }

    /// Pays the open payment and fetches the tickets.
    pub(super) async fn pay(&mut self, cluster: &StoredCluster) {
        pay(cluster.servers.http(), &cluster.servers.sandbox_url, &self.payment).await;
        let buyer = self.buyer(cluster);
        let sold = buyer.until(&self.reservation, &["sold"]).await;
        self.tickets = sold["tickets"].as_array().unwrap().iter().map(text).collect();
        for ticket in &self.tickets {
            let shown = buyer.call("GET", &format!("/v1/tickets/{ticket}"), &Value::Null).await;
            self.codes.push(text(&shown.json()["code"]));
        }
    }

    /// Returns both tickets.
    pub(super) async fn refund(&self, cluster: &StoredCluster) {
        let buyer = self.buyer(cluster);
        let path = format!("/v1/reservations/{}/refund", self.reservation);
        let answer = buyer.call("POST", &path, &json!({"tickets": self.tickets})).await;
        assert!(answer.status < 300, "{}", answer.text());
        buyer.until(&self.reservation, &["refunded"]).await;
    }

    /// Shows the first ticket at a door of the selling region.
    pub(super) async fn show_at_door(&self, cluster: &StoredCluster) -> Value {
        self.show_code_at_door(cluster, &self.codes[0]).await
    }

    pub(super) async fn show_code_at_door(&self, cluster: &StoredCluster, code: &str) -> Value {
        let region = &cluster.servers.cluster_file().regions[self.region];
        let token = read_secret(&region.door_token_file).unwrap();
        check_ticket(self.buyer(cluster).address, &token, code).await
    }
}

/// Shows a code to a node, with the door staff's token.
pub(super) async fn check_ticket(address: SocketAddr, token: &str, code: &str) -> Value {
    let body = json!({"code": code});
    let mut verdict = Value::Null;
    // A node that has just started answers 503 until its backup region has reported its uses.
    wait_until("the region checks tickets", async || {
        let answer = raw_http::call(address, token, "POST", "/v1/tickets/check", &body).await;
        verdict = answer.json();
        answer.status != 503
    })
    .await;
    verdict
}

pub(super) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("{value} is no text")).to_owned()
}

/// Runs the sale and saves it as the release's data set.
pub(super) async fn record(release: &Release) {
    let cluster = StoredCluster::create().await;
    for concert in ["spring", "summer", "past"] {
        let settings = "--tier A=200@10.00EUR --hold 1h --refundable --shards 1";
        cluster.ops(&format!("concert create {concert} {settings}")).await;
        wait_until_stocked(&cluster.servers, concert).await;
    }
    cluster.ops("load --concert summer --users 4 --over 1s --lapse 0 --poll-every 900ms").await;

    let archived = SavedOrder::buy(&cluster, EAST, "past").await;
    let archive = "cargo ops concert close past
        cargo ops concert settle past
        cargo ops concert archive past --into archives --yes
        cargo ops keys archive-key > archive-key.pem";
    run_shell(&cluster.home, archive).await;

    let paid = SavedOrder::buy(&cluster, EAST, "spring").await;
    let paid_in_west = SavedOrder::buy(&cluster, WEST, "spring").await;
    let used = SavedOrder::buy(&cluster, EAST, "spring").await;
    assert_eq!(used.show_at_door(&cluster).await["first_use"], true);
    let refunded = SavedOrder::buy(&cluster, EAST, "spring").await;
    refunded.refund(&cluster).await;
    let features = SavedFeatures::record(&cluster).await;
    let programme = SavedProgramme::record(&cluster, &features.play.seat_map).await;
    let office = SavedOffice::record(&cluster).await;

    let mut held = SavedOrder::join(&cluster, EAST, "spring").await;
    held.open_payment(&cluster).await;
    cluster.ops("concert pause spring").await;
    let queued = SavedOrder::join(&cluster, EAST, "spring").await;

    let orders = SavedOrders {
        queued,
        held,
        paid,
        paid_in_west,
        refunded,
        used,
        archived,
        features: Some(features),
        programme: Some(programme),
        office: Some(office),
    };
    let orders = serde_json::to_string_pretty(&orders).unwrap() + "\n";
    std::fs::write(cluster.home.join("orders.json"), orders).unwrap();
    cluster.ops("verify").await;
    cluster.ops("arbiter backup --out arbiter-backup.json").await;
    let files = "orders.json arbiter-backup.json archives archive-key.pem records draw poster.jpg";
    cluster.save(release, files).await;
    let now_s = time::OffsetDateTime::now_utc().unix_timestamp();
    assert!(now_s < OPENED_AT_S, "the recording took too long: repeat it on an idle machine");
}
