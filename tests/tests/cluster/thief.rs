//! A thief has all files of a node of west, and tries to act as somebody else with them.
//!
//! The thief reads no other file, so that the attacks also run inside the node's container.

use harness::cluster::certificates::CertificateFiles;
use harness::cluster::read_secret;
use region_api::{KeyPurpose, KeyRing, ReservationId, TicketCode};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::assert_matches;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use store::clock::now_ms;
use tests::buyer::Buyer;
use tests::node_values::peer_port;
use tests::raw_http::{RawAnswer, ask, call};

/// A route of the peer port that every region may call.
pub(crate) const LIMITS: &str = "/v1/limits/tickets";
/// The same for several concerts. If it were missing, regions would silently use [`LIMITS`].
pub(crate) const SHARED_LIMITS: &str = "/v1/limits/concerts";
/// A route of east's peer port that only its backup region, south, may call.
pub(crate) const CHANGES: &str = "/v1/tickets/changes";

/// The stolen folder, and the addresses and purchases that the thief attacks.
#[derive(Serialize, Deserialize)]
pub(crate) struct Thief {
    pub folder: PathBuf,
    pub east_shop: SocketAddr,
    pub east_peer_port: SocketAddr,
    pub arbiter_peer_url: String,
    /// Routes with which operators resume east: at east, at an arbiter and at an edge.
    pub operator_urls: Vec<String>,
    /// Session of a buyer in east, who holds `reservation` and has not paid `payment_intent`.
    pub session: String,
    pub reservation: String,
    pub payment_intent: String,
    /// A ticket that east has sold, and the token of the door staff who check the forgery.
    pub ticket_code: String,
    pub door_token: String,
}

/// Returns the certificate of the node with this folder.
pub(crate) fn certificate_in(folder: &Path) -> CertificateFiles {
    peer_port(&folder.join("node.toml")).tls
}

impl Thief {
    /// Panics if an attack succeeds, or fails for another reason than the missing right.
    pub(crate) async fn try_all_attacks(&self) {
        self.act_as_another_region().await;
        self.act_as_operator().await;
        assert_eq!(self.report_payment(self.east_shop).await.status, 400);
        let ticket = self.ticket().sign(self.ring().private_key(KeyPurpose::Ticket));
        assert_eq!(self.check_at_door(&ticket).await["reason"], "forged");
    }

    pub(crate) fn secret(&self, name: &str) -> String {
        read_secret(&self.folder.join(format!("west-{name}"))).unwrap()
    }

    pub(crate) fn ring(&self) -> KeyRing {
        KeyRing::from_json(self.secret("key-ring.json").as_bytes()).unwrap()
    }

    /// The content of every stolen file of one line.
    pub(crate) fn tokens(&self) -> Vec<String> {
        let files = std::fs::read_dir(&self.folder).unwrap();
        let texts = files.filter_map(|file| read_secret(&file.unwrap().path()).ok());
        let tokens: Vec<String> = texts.filter(|text| text.lines().count() == 1).collect();
        assert!(tokens.contains(&self.secret("operator-token")));
        tokens
    }

    pub(crate) fn client(&self) -> reqwest::Client {
        certificate_in(&self.folder).client().unwrap().build().unwrap()
    }

    /// The content of the ticket that east has sold.
    pub(crate) fn ticket(&self) -> TicketCode {
        let keys: Vec<_> = self.ring().ticket_keys().into_values().flatten().collect();
        TicketCode::verify(&self.ticket_code, &keys).unwrap()
    }

    /// Calls a route at east's peer port. `None` without an answer.
    pub(crate) async fn call_east(&self, client: &reqwest::Client, path: &str) -> Option<u16> {
        let request = json!({ "concert": "demo", "users": [], "identities": [] });
        let body = match path {
            LIMITS => request,
            SHARED_LIMITS => json!({ "requests": [request, request] }),
            _ => json!({ "copied": null, "used": [], "more_used": false }),
        };
        let url = format!("https://{}{path}", self.east_peer_port);
        Some(client.post(url).json(&body).send().await.ok()?.status().as_u16())
    }

    /// Sends the provider's webhook for the open payment, signed with the stolen secret.
    pub(crate) async fn report_payment(&self, shop: SocketAddr) -> RawAnswer {
        let entry = ReservationId::parse_unverified(&self.reservation).unwrap().entry.to_i64();
        let metadata = json!({ "region": "east", "concert": "demo", "entry": entry.to_string() });
        let object = json!({ "id": self.payment_intent, "amount": 1000, "amount_received": 1000,
                             "currency": "eur", "metadata": metadata });
        let event = json!({ "id": "evt_1", "type": "payment_intent.succeeded",
                            "data": { "object": object } });
        let (body, now_s) = (event.to_string(), i64::try_from(now_ms() / 1_000).unwrap());
        let signature = harness::sandbox::signature(&[self.secret("webhook-secret")], now_s, &body);
        let headers = [("stripe-signature", signature.as_str())];
        ask(shop, "POST", "/v1/webhooks/stripe", &headers, body.as_bytes()).await
    }

    /// Returns what east tells its door staff about a ticket.
    pub(crate) async fn check_at_door(&self, code: &str) -> Value {
        let body = json!({ "code": code });
        call(self.east_shop, &self.door_token, "POST", "/v1/tickets/check", &body).await.json()
    }

    async fn act_as_another_region(&self) {
        let client = self.client();
        assert_eq!(self.call_east(&client, LIMITS).await, Some(200));
        assert_eq!(self.call_east(&client, SHARED_LIMITS).await, Some(200));
        assert_eq!(self.call_east(&client, CHANGES).await, Some(401));
        let sync = client.post(format!("{}/v1/regions/east/sync", self.arbiter_peer_url));
        assert_eq!(sync.json(&json!({})).send().await.unwrap().status(), 403);
        let buyer = Buyer { address: self.east_shop, token: self.session.clone() };
        let id = ReservationId::parse_unverified(&self.reservation).unwrap();
        assert_eq!(buyer.poll(&self.reservation).await.status, 200);
        assert_eq!(buyer.poll(&id.sign(&self.ring())).await.status, 404);
    }

    async fn act_as_operator(&self) {
        let (client, tokens) = (self.client(), self.tokens());
        for url in &self.operator_urls {
            for token in &tokens {
                let status = client.post(url).bearer_auth(token).send().await.unwrap().status();
                assert_matches!(status.as_u16(), 401 | 403, "{url}: {status}");
            }
        }
    }
}
