//! Calls Google Wallet's API as a service account, at the pace that Google allows.
//!
//! Sources: <https://developers.google.com/wallet/reference/rest>, and
//! <https://developers.google.com/identity/protocols/oauth2/service-account>

use anyhow::{Context as _, bail};
use axum::body::{Body, to_bytes};
use documents::wallet::GooglePass;
use http::{Method, StatusCode};
use region_api::Timestamp;
use serde_json::{Value, json};
use std::collections::HashMap;
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep, sleep_until};

use crate::config::wallets::GoogleAccount;
use crate::limits;

/// An access token, and the classes that were stored with it.
pub(crate) struct GoogleSession {
    http: reqwest::Client,
    api_url: String,
    token: String,
    opened_at: Instant,
    /// By id. An unchanged class is not sent again.
    classes: Mutex<HashMap<String, Value>>,
    next_call_at: Mutex<Instant>,
}

/// A pass cannot be made now, but a later attempt may succeed.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct WalletBusy(pub(crate) &'static str);

struct GoogleAnswer {
    status: StatusCode,
    body: Value,
}

/// The claims that an account signs to get an access token.
pub(crate) fn assertion_claims(account: &GoogleAccount, now: Timestamp) -> Value {
    let now_s = now.ms() / 1_000;
    json!({
        "iss": account.email,
        "scope": "https://www.googleapis.com/auth/wallet_object.issuer",
        "aud": account.token_url.as_str(),
        "iat": now_s,
        "exp": now_s + limits::GOOGLE_SESSION_MAX.as_secs(),
    })
}

impl GoogleSession {
    /// Exchanges the signed [`assertion_claims`] for a token.
    pub(crate) async fn open(
        http: &reqwest::Client,
        account: &GoogleAccount,
        assertion: &str,
    ) -> anyhow::Result<Self> {
        let grant = ("grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer");
        let request = http.post(account.token_url.clone()).form(&[grant, ("assertion", assertion)]);
        let answer = send(request).await?.accepted("the service account")?;
        Ok(Self {
            http: http.clone(),
            api_url: account.api_url.clone(),
            token: answer["access_token"].as_str().context("Google sent no token")?.to_owned(),
            opened_at: Instant::now(),
            classes: Mutex::default(),
            next_call_at: Mutex::new(Instant::now()),
        })
    }

    pub(crate) fn is_fresh(&self) -> bool {
        self.opened_at.elapsed() < limits::GOOGLE_SESSION_MAX
    }

    pub(crate) async fn store_pass(&self, pass: &GooglePass) -> anyhow::Result<()> {
        // Held during the call, so that a crowd stores its class only once.
        let (mut classes, class_id) = (self.classes.lock().await, id_of(&pass.class));
        if classes.get(class_id) != Some(&pass.class) {
            self.store_class(pass.class.clone()).await?;
            classes.insert(class_id.to_owned(), pass.class.clone());
        }
        drop(classes);
        self.store_object(&pass.object).await
    }

    pub(crate) async fn store_object(&self, object: &Value) -> anyhow::Result<()> {
        self.store("eventTicketObject", object).await?.accepted("the ticket").map(drop)
    }

    /// Replaces all fields of an object, if Google has it.
    pub(crate) async fn replace_object(&self, object: &Value) -> anyhow::Result<()> {
        let path = format!("eventTicketObject/{}", id_of(object));
        let answer = self.call(Method::PUT, &path, object).await?;
        if answer.status == StatusCode::NOT_FOUND {
            return Ok(());
        }
        answer.accepted("the ticket").map(drop)
    }

    /// Tries again without the poster, which Google cannot load from an overloaded or private shop.
    pub(crate) async fn store_class(&self, mut class: Value) -> anyhow::Result<()> {
        let mut answer = self.store("eventTicketClass", &class).await?;
        let had_poster = class.as_object_mut().and_then(|fields| fields.remove("logo")).is_some();
        if had_poster && answer.status == StatusCode::BAD_REQUEST {
            answer = self.store("eventTicketClass", &class).await?;
        }
        answer.accepted("the concert").map(drop)
    }

    /// Inserts a resource, or replaces the one with its id.
    async fn store(&self, kind: &str, resource: &Value) -> anyhow::Result<GoogleAnswer> {
        let answer = self.call(Method::POST, kind, resource).await?;
        if answer.status != StatusCode::CONFLICT {
            return Ok(answer);
        }
        self.call(Method::PUT, &format!("{kind}/{}", id_of(resource)), resource).await
    }

    /// Repeats a call while Google is busy: its limit is shared by all nodes of all regions.
    async fn call(&self, method: Method, path: &str, body: &Value) -> anyhow::Result<GoogleAnswer> {
        let url = format!("{}/walletobjects/v1/{path}", self.api_url);
        let mut pauses = limits::GOOGLE_RETRY_PAUSES.into_iter();
        loop {
            wait_for_turn(&self.next_call_at).await;
            let request = self.http.request(method.clone(), &url).bearer_auth(&self.token);
            let answer = send(request.json(body)).await?;
            if answer.status != StatusCode::TOO_MANY_REQUESTS && !answer.status.is_server_error() {
                return Ok(answer);
            }
            let pause = pauses.next().ok_or(WalletBusy("Google is busy")).context(answer.status)?;
            sleep(pause.mul_f64(0.5 + rand::random::<f64>())).await;
        }
    }
}

/// Callers get the lock in the order of their arrival, and one that gives up wastes no turn.
async fn wait_for_turn(next_call_at: &Mutex<Instant>) {
    let mut next_call_at = next_call_at.lock().await;
    sleep_until(*next_call_at).await;
    *next_call_at = Instant::now() + limits::GOOGLE_CALL_INTERVAL;
}

impl GoogleAnswer {
    fn accepted(self, subject: &str) -> anyhow::Result<Value> {
        let Self { status, body } = self;
        if !status.is_success() {
            let reason = body["error"]["message"].as_str().or(body["error_description"].as_str());
            bail!("Google refused {subject} with {status}: {}", reason.unwrap_or("no reason"));
        }
        Ok(body)
    }
}

pub(crate) fn id_of(resource: &Value) -> &str {
    resource["id"].as_str().unwrap_or_default()
}

async fn send(request: reqwest::RequestBuilder) -> anyhow::Result<GoogleAnswer> {
    let response = request.send().await.map_err(reqwest::Error::without_url)?;
    let status = response.status();
    let body = Body::new(reqwest::Body::from(response));
    let body = to_bytes(body, limits::OUTSIDE_DOCUMENT_MAX_BYTES).await?;
    Ok(GoogleAnswer { status, body: serde_json::from_slice(&body).unwrap_or_default() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn simultaneous_calls_are_spread_to_twenty_a_second() {
        let begun = Instant::now();
        let next_call_at = Mutex::new(begun);
        futures::future::join_all((0..5).map(|_| wait_for_turn(&next_call_at))).await;
        assert!(begun.elapsed().as_millis() >= 200);
    }
}
