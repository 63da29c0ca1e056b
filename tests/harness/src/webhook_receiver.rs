//! A seller's own system for tests: checks the signature of each webhook and keeps it in memory.
//!
//! The handler adds to the list of webhooks, which it shares with the test.

use anyhow::{Result, ensure};
use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::routing::post;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use local::StateWait;
use local::servers::own_address;
use parking_lot::Mutex;
use serde_json::Value;
use sha2::Sha256;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use time::OffsetDateTime;
use tokio::net::TcpListener;
use tokio_util::sync::{CancellationToken, DropGuard};

/// Largest accepted difference between `webhook-timestamp` and now, seconds.
const TOLERANCE_S: u64 = 300;

/// A webhook that has arrived.
#[derive(Debug, Clone, PartialEq)]
pub struct ReceivedWebhook {
    /// Value of the header `webhook-id`.
    pub id: String,
    /// Whether the signature is valid and new.
    pub is_signed: bool,
    /// Whether the answer was `204`.
    pub is_accepted: bool,
    pub body: Value,
}

#[derive(Debug)]
struct WebhookReceiverState {
    key: [u8; 32],
    webhooks: Mutex<Vec<ReceivedWebhook>>,
    to_refuse: AtomicU32,
}

/// A running receiver. It ends when it is dropped.
#[derive(Debug)]
pub struct WebhookReceiver {
    address: SocketAddr,
    state: Arc<WebhookReceiverState>,
    _stop: DropGuard,
}

impl WebhookReceiver {
    /// Starts a receiver on a free port, with a new secret.
    pub async fn start() -> Result<Self> {
        let listener = TcpListener::bind((own_address(), 0)).await?;
        let address = listener.local_addr()?;
        let (key, webhooks, to_refuse) = (rand::random(), Mutex::default(), AtomicU32::new(0));
        let state = Arc::new(WebhookReceiverState { key, webhooks, to_refuse });
        let app = Router::new().route("/webhooks", post(receive)).with_state(state.clone());
        let stop = CancellationToken::new();
        let stopped = stop.clone().cancelled_owned();
        tokio::spawn(async move {
            if let Err(error) = axum::serve(listener, app).with_graceful_shutdown(stopped).await {
                tracing::error!(%error, "webhook_receiver.ended");
            }
        });
        Ok(Self { address, state, _stop: stop.drop_guard() })
    }

    /// Address for the setting `seller_webhook.url` of a region node.
    pub fn url(&self) -> String {
        format!("http://{}/webhooks", self.address)
    }

    /// Content for the file `seller_webhook.secret_file`.
    pub fn secret(&self) -> String {
        format!("whsec_{}", STANDARD.encode(self.state.key))
    }

    /// Answers the next webhooks with `503`.
    pub fn refuse_next(&self, webhooks: u32) {
        self.state.to_refuse.store(webhooks, Ordering::Relaxed);
    }

    /// Waits until this many webhooks have arrived, and returns all.
    pub async fn wait_for(&self, count: usize) -> Result<Vec<ReceivedWebhook>> {
        let check = || async {
            let webhooks = self.state.webhooks.lock().clone();
            ensure!(webhooks.len() >= count, "waited for {count} webhooks: {webhooks:?}");
            Ok(webhooks)
        };
        StateWait::seconds(20).every_ms(20).until_ok(check).await
    }
}

async fn receive(
    State(state): State<Arc<WebhookReceiverState>>,
    headers: HeaderMap,
    body: Bytes,
) -> StatusCode {
    let header =
        |name: &str| headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let id = header("webhook-id");
    let signature = header("webhook-signature");
    let is_signed = is_signed(&state.key, id, header("webhook-timestamp"), signature, &body);
    let refused = state
        .to_refuse
        .try_update(Ordering::Relaxed, Ordering::Relaxed, |left| left.checked_sub(1));
    let is_accepted = refused.is_err();
    let body = serde_json::from_slice(&body).unwrap_or_default();
    let webhook = ReceivedWebhook { id: id.to_owned(), is_signed, is_accepted, body };
    state.webhooks.lock().push(webhook);
    if is_accepted { StatusCode::NO_CONTENT } else { StatusCode::SERVICE_UNAVAILABLE }
}

/// Checks a signature as the specification Standard Webhooks 1.0 describes it.
fn is_signed(key: &[u8], id: &str, time: &str, signature: &str, body: &[u8]) -> bool {
    let now_s = OffsetDateTime::now_utc().unix_timestamp();
    let is_new = time.parse::<i64>().is_ok_and(|time_s| now_s.abs_diff(time_s) <= TOLERANCE_S);
    let matches = |signature: &str| {
        let signature = STANDARD.decode(signature.strip_prefix("v1,")?).ok()?;
        let mut mac = Hmac::<Sha256>::new_from_slice(key).ok()?;
        mac.update(format!("{id}.{time}.").as_bytes());
        mac.update(body);
        mac.verify_slice(&signature).ok()
    };
    is_new && signature.split(' ').any(|signature| matches(signature).is_some())
}
