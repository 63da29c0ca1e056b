//! A buyer who uses the public interface of a region.

use crate::raw_http::{self, RawAnswer, call};
use harness::cluster::{ClusterFile, read_secret};
use harness::{StateWait, TestRegion};
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::time::Duration;
use uuid::Uuid;

/// A buyer with a session.
#[derive(Debug, Clone)]
pub struct Buyer {
    /// Public address of the node.
    pub address: SocketAddr,
    /// Token of the session.
    pub token: String,
}

impl Buyer {
    /// Starts a guest session at the region's first node.
    pub async fn new(test_region: &TestRegion) -> Self {
        Self::at(test_region.public()).await
    }

    /// Starts a guest session at a node.
    pub async fn at(address: SocketAddr) -> Self {
        Self { address, token: session(address).await }
    }

    /// Sends a request with the buyer's session. `Null` is an empty body.
    pub async fn call(&self, method: &str, path: &str, body: &Value) -> RawAnswer {
        call(self.address, &self.token, method, path, body).await
    }

    /// Joins for tickets of tier A of `demo` with this request id.
    pub async fn ask(&self, request: Uuid, quantity: u32) -> RawAnswer {
        self.ask_for("demo", "A", request, quantity).await
    }

    /// Joins for tickets of a concert's tier with this request id.
    pub async fn ask_for(
        &self,
        concert: &str,
        tier: &str,
        request: Uuid,
        quantity: u32,
    ) -> RawAnswer {
        let body = json!({ "request_id": request, "quantity": quantity, "tiers": [tier] });
        // Entries of the same millisecond would be ordered by their shards.
        tokio::time::sleep(Duration::from_millis(1)).await;
        self.call("POST", &format!("/v1/concerts/{concert}/reservations"), &body).await
    }

    /// Joins with a new request id and returns the reservation id.
    pub async fn join(&self, quantity: u32) -> String {
        let answer = self.ask(Uuid::new_v4(), quantity).await;
        assert_eq!(answer.status, 202, "{}", answer.text());
        reservation(&answer)
    }

    /// Fetches a reservation.
    pub async fn poll(&self, reservation: &str) -> RawAnswer {
        self.call("GET", &format!("/v1/reservations/{reservation}"), &Value::Null).await
    }

    /// Polls until the reservation has one of these states, slowly enough not to be voided.
    pub async fn until(&self, reservation: &str, states: &[&str]) -> Value {
        let fits = |seen: &Value| states.iter().any(|state| seen["status"] == *state);
        self.poll_until(reservation, &format!("{states:?}"), fits).await
    }

    /// Polls until the reservation fits, slowly enough for the limit on polls.
    pub async fn poll_until(
        &self,
        reservation: &str,
        what: &str,
        fits: impl Fn(&Value) -> bool,
    ) -> Value {
        let wait = StateWait::seconds(40).every_ms(550);
        loop {
            let answer = self.poll(reservation).await;
            assert_eq!(answer.status, 200, "{}", answer.text());
            let seen = answer.json();
            if fits(&seen) {
                return seen;
            }
            assert!(wait.pause().await, "waited for {what}: {seen}");
        }
    }

    /// Joins, waits for the hold and returns the reservation id.
    pub async fn hold(&self, quantity: u32) -> String {
        let reservation = self.join(quantity).await;
        self.until(&reservation, &["held"]).await;
        reservation
    }

    /// Cancels a reservation.
    pub async fn cancel(&self, reservation: &str) -> RawAnswer {
        self.call("DELETE", &format!("/v1/reservations/{reservation}"), &Value::Null).await
    }

    /// Starts the payment of a hold.
    pub async fn payment(&self, reservation: &str) -> Value {
        let answer = self
            .call("POST", &format!("/v1/reservations/{reservation}/payment"), &Value::Null)
            .await;
        assert_eq!(answer.status, 200, "{}", answer.text());
        answer.json()
    }

    /// Pays at the provider.
    pub async fn confirm(&self, test_region: &TestRegion, payment: &Value) {
        pay(test_region.http(), &test_region.sandbox_url, payment).await;
    }

    /// Joins, pays and returns the sold reservation.
    pub async fn buy(&self, test_region: &TestRegion, quantity: u32) -> Value {
        let reservation = self.hold(quantity).await;
        let payment = self.payment(&reservation).await;
        self.confirm(test_region, &payment).await;
        self.until(&reservation, &["sold"]).await
    }

    /// Transfers a ticket, and returns its new code.
    pub async fn give(&self, ticket: &str, to: &Self) -> String {
        let path = format!("/v1/tickets/{ticket}");
        let link = self.call("POST", &format!("{path}/transfer"), &Value::Null).await;
        assert_eq!(link.status, 200, "{}", link.text());
        let key = json!({ "key": link.json()["key"] });
        let answer = to.call("POST", &format!("{path}/accept"), &key).await;
        assert_eq!(answer.status, 200, "{}", answer.text());
        answer.json()["code"].as_str().unwrap().to_owned()
    }
}

/// Pays at the provider.
pub async fn pay(http: &reqwest::Client, sandbox_url: &str, payment: &Value) {
    pay_with(http, sandbox_url, payment, "pm_card_visa").await;
}

/// Pays at the provider with one of its test cards.
pub async fn pay_with(http: &reqwest::Client, sandbox_url: &str, payment: &Value, card: &str) {
    confirm_with(http, sandbox_url, payment, &[("payment_method", card)]).await;
}

/// Pays at the provider. Payments with the same card number have one payer.
pub async fn pay_by_number(
    http: &reqwest::Client,
    sandbox_url: &str,
    payment: &Value,
    number: &str,
) {
    let card = [("payment_method", "pm_card_visa"), ("number", number)];
    confirm_with(http, sandbox_url, payment, &card).await;
}

/// Pays at the provider, which then has this address of the payer.
pub async fn pay_as(http: &reqwest::Client, sandbox_url: &str, payment: &Value, email: &str) {
    let card = [("payment_method", "pm_card_visa"), ("email", email)];
    confirm_with(http, sandbox_url, payment, &card).await;
}

async fn confirm_with(
    http: &reqwest::Client,
    sandbox_url: &str,
    payment: &Value,
    card: &[(&str, &str)],
) {
    let intent = payment["intent"].as_str().unwrap();
    let secret = payment["client_secret"].as_str().unwrap();
    let url = format!("{sandbox_url}/v1/payment_intents/{intent}/confirm");
    let form = [&[("client_secret", secret)], card].concat();
    let answer = http.post(url).form(&form).send().await.unwrap();
    assert!(answer.status().is_success(), "{}", answer.text().await.unwrap());
}

/// Lets the provider change a payment, for instance `refund` or `dispute`.
pub async fn change_payment(
    http: &reqwest::Client,
    cluster: &ClusterFile,
    intent: &str,
    what: &str,
) {
    let sandbox = cluster.sandbox.as_ref().unwrap();
    let token = read_secret(&sandbox.control_token_file).unwrap();
    let url = format!("{}/control/payments/{intent}/{what}", sandbox.url);
    let changed = http.post(url).bearer_auth(token).send().await.unwrap();
    assert_eq!(changed.status(), 200, "{what} {intent}");
}

/// Makes the payment of another installation that uses the same account and these names.
pub async fn pay_other_installation(cluster: &ClusterFile, region: &str, concert: &str) {
    pay_without_hold(cluster, "another", region, concert, 1).await;
}

/// Pays €50 to an installation, for a hold that no database has.
pub async fn pay_without_hold(
    cluster: &ClusterFile,
    installation: &str,
    region: &str,
    concert: &str,
    held_at_s: u64,
) {
    let (http, sandbox) = (cluster.http().unwrap(), cluster.sandbox.as_ref().unwrap());
    let held_at_s = held_at_s.to_string();
    let form = [
        ("amount", "5000"),
        ("currency", "eur"),
        ("metadata[installation]", installation),
        ("metadata[region]", region),
        ("metadata[concert]", concert),
        ("metadata[entry]", "7"),
        ("metadata[held_at]", &held_at_s),
    ];
    let request = http.post(format!("{}/v1/payment_intents", sandbox.url)).form(&form);
    let made = request.bearer_auth(read_secret(&sandbox.secret_key_file).unwrap()).send().await;
    let made: Value = made.unwrap().json().await.unwrap();
    change_payment(&http, cluster, made["id"].as_str().unwrap(), "succeed").await;
}

/// Lets 2,150 guests join for two tickets each, so that the next buyer is far back.
pub async fn fill_queue(address: SocketAddr, concert: &str, tier: &str) {
    let join_in_turn = |_| async move {
        for _ in 0..43 {
            let answer = Buyer::at(address).await.ask_for(concert, tier, Uuid::new_v4(), 2).await;
            assert_eq!(answer.status, 202, "{}", answer.text());
        }
    };
    futures::future::join_all((0..50).map(join_in_turn)).await;
}

/// Starts a guest session at a node and returns its token.
pub async fn session(address: SocketAddr) -> String {
    let answer = raw_http::ask(address, "POST", "/v1/session", &[], b"{}").await;
    assert_eq!(answer.status, 201, "{}", answer.text());
    answer.json()["session"].as_str().unwrap().to_owned()
}

/// Returns the signed reservation id in an answer.
pub fn reservation(answer: &RawAnswer) -> String {
    let answer = answer.json();
    answer["reservation"].as_str().unwrap_or_else(|| panic!("{answer}")).to_owned()
}
