//! The webhook task: delivers signed events with retries, and completes delayed payments.

use super::account::AccountUpdate;
use super::limits;
use super::objects::{DisputeStatus, IntentStatus};
use super::record_file::WebhookEvent;
use super::state::{DelayedChange, SandboxState, WebhookJob, new_payment_ids, now_s, random_id};
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;
use std::collections::{BinaryHeap, HashMap};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// Hex HMAC-SHA256 of `t.body`, for the `v1` part of the signature.
fn sign(secret: &str, t: i64, body: &str) -> String {
    // Cannot fail: HMAC accepts keys of any length.
    let Ok(mut mac) = Hmac::<Sha256>::new_from_slice(secret.as_bytes()) else {
        return String::new();
    };
    mac.update(t.to_string().as_bytes());
    mac.update(b".");
    mac.update(body.as_bytes());
    hex::encode(mac.finalize().into_bytes())
}

/// The `Stripe-Signature` header, with one `v1` part per secret so that secrets can be rotated.
pub fn signature(secrets: &[String], t: i64, body: &str) -> String {
    let signed = secrets.iter().map(|secret| format!(",v1={}", sign(secret, t, body)));
    std::iter::once(format!("t={t}")).chain(signed).collect()
}

enum TimedAction {
    Deliver(WebhookDelivery),
    Change(DelayedChange),
}

/// An event on its way to one URL.
struct WebhookDelivery {
    event: Arc<WebhookEvent>,
    endpoint: Arc<super::WebhookEndpoint>,
    attempt: u32,
}

struct ScheduledAction {
    at: Instant,
    number: u64,
    due: TimedAction,
}

impl PartialEq for ScheduledAction {
    fn eq(&self, other: &Self) -> bool {
        (self.at, self.number) == (other.at, other.number)
    }
}
impl Eq for ScheduledAction {}
impl PartialOrd for ScheduledAction {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}
impl Ord for ScheduledAction {
    /// Reversed, because `BinaryHeap` returns the greatest element first.
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        (other.at, other.number).cmp(&(self.at, self.number))
    }
}

struct WebhookSender {
    sandbox: Arc<SandboxState>,
    client: reqwest::Client,
    heap: BinaryHeap<ScheduledAction>,
    number: u64,
    /// Remaining deliveries by event.
    open: HashMap<String, usize>,
    /// Requests that wait or are under way. The flag tells whether the event was accepted.
    posts: JoinSet<(WebhookDelivery, bool)>,
}

/// Runs until `shutdown`. Undelivered events stay in the record file and are sent after the next
/// start.
pub(crate) async fn run(
    sandbox: Arc<SandboxState>,
    mut jobs: mpsc::UnboundedReceiver<WebhookJob>,
    shutdown: CancellationToken,
) {
    let client = match common::http_client::builder()
        .redirect(reqwest::redirect::Policy::default())
        .timeout(limits::DELIVERY_TIMEOUT)
        .build()
    {
        Ok(client) => client,
        Err(error) => return tracing::error!(%error, "sandbox.http_client_failed"),
    };
    let mut sender = WebhookSender {
        sandbox,
        client,
        heap: BinaryHeap::new(),
        number: 0,
        open: HashMap::new(),
        posts: JoinSet::new(),
    };
    loop {
        sender.run_due_actions();
        let next = sender.heap.peek().map(|timed| timed.at);
        let sleep = async {
            match next {
                Some(at) => tokio::time::sleep_until(at).await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            () = shutdown.cancelled() => return,
            job = jobs.recv() => match job {
                Some(job) => sender.accept_job(job),
                None => return,
            },
            Some(posted) = sender.posts.join_next() => {
                if let Ok((delivery, accepted)) = posted {
                    sender.finish_delivery(delivery, accepted);
                }
            }
            () = sleep => {}
        }
    }
}

impl WebhookSender {
    fn schedule(&mut self, delay: Duration, due: TimedAction) {
        self.number += 1;
        self.heap.push(ScheduledAction { at: Instant::now() + delay, number: self.number, due });
    }

    fn accept_job(&mut self, job: WebhookJob) {
        let faults = self.sandbox.faults();
        match job {
            WebhookJob::ChangeLater(delay, change) => {
                self.schedule(delay, TimedAction::Change(change))
            }
            WebhookJob::DeliverNow(event) => self.schedule_deliveries(event, 1, |_| Duration::ZERO),
            WebhookJob::Deliver(event) if rand::random_bool(faults.webhook_drop) => {
                self.sandbox.finish_event(&event.id, true)
            }
            WebhookJob::Deliver(event) => {
                self.schedule_deliveries(event, faults.webhook_copies, |_| {
                    let jitter = rand::random_range(0..=faults.webhook_jitter_ms);
                    Duration::from_millis(faults.webhook_delay_ms + jitter)
                })
            }
        }
    }

    fn schedule_deliveries(
        &mut self,
        event: Arc<WebhookEvent>,
        copies: u32,
        delay: impl Fn(u32) -> Duration,
    ) {
        let endpoints = self.sandbox.config.webhooks_of(event.region.as_deref());
        if endpoints.is_empty() {
            return self.sandbox.finish_event(&event.id, true);
        }
        self.open.insert(event.id.clone(), endpoints.len() * copies as usize);
        for copy in 0..copies {
            for endpoint in &endpoints {
                let delivery = WebhookDelivery {
                    event: event.clone(),
                    endpoint: endpoint.clone(),
                    attempt: 0,
                };
                self.schedule(delay(copy), TimedAction::Deliver(delivery));
            }
        }
    }

    fn run_due_actions(&mut self) {
        let now = Instant::now();
        while self.heap.peek().is_some_and(|t| t.at <= now) {
            match self.heap.pop().map(|timed| timed.due) {
                Some(TimedAction::Deliver(delivery)) => self.start_delivery(delivery),
                Some(TimedAction::Change(change)) => self.apply_change(&change),
                None => return,
            }
        }
    }

    fn apply_change(&self, change: &DelayedChange) {
        let now_s = now_s();
        let applied = self.sandbox.change(|account| {
            let update = match change {
                DelayedChange::FinishProcessing(intent)
                    if account.intent(intent)?.status != IntentStatus::Processing =>
                {
                    AccountUpdate::default()
                }
                DelayedChange::FinishProcessing(intent) => {
                    account.succeed(now_s, intent, random_id("ch_"))?.1
                }
                DelayedChange::CompletePayment(payment) => {
                    account.complete_late_payment(now_s, payment, new_payment_ids())?.1
                }
                DelayedChange::Dispute(intent) => {
                    account.dispute(intent, DisputeStatus::NeedsResponse, None)?.1
                }
                DelayedChange::FailRefund(intent) => {
                    account.end_refund(intent, Some("expired_or_canceled_card"))?.1
                }
                // Refused if the session is no longer open, or while its payment is processing.
                DelayedChange::ExpireSession(session) => {
                    account.expire_session(session).map(|(_, update)| update).unwrap_or_default()
                }
            };
            Ok(((), update))
        });
        if let Err(error) = applied {
            tracing::warn!(?change, error = error.message, "sandbox.delayed_change_failed");
        }
    }

    fn start_delivery(&mut self, delivery: WebhookDelivery) {
        let client = self.client.clone();
        self.posts.spawn(async move {
            let accepted = post(&client, &delivery).await;
            (delivery, accepted)
        });
    }

    fn finish_delivery(&mut self, delivery: WebhookDelivery, accepted: bool) {
        let config = &self.sandbox.config;
        let WebhookDelivery { event, endpoint, attempt } = delivery;
        if !accepted && attempt + 1 < config.attempts_max {
            let delay =
                config.retry_first.saturating_mul(1 << attempt.min(16)).min(config.retry_most);
            let again = WebhookDelivery { event, endpoint, attempt: attempt + 1 };
            return self.schedule(delay, TimedAction::Deliver(again));
        }
        let Some(open) = self.open.get_mut(&event.id) else { return };
        *open -= 1;
        if *open == 0 {
            self.open.remove(&event.id);
            self.sandbox.finish_event(&event.id, !accepted);
        }
    }
}

/// Sends an event when its receiver has room. Returns whether it was accepted.
async fn post(client: &reqwest::Client, delivery: &WebhookDelivery) -> bool {
    let WebhookDelivery { event, endpoint, .. } = delivery;
    let _room = endpoint.deliveries.acquire().await;
    let secret = endpoint.secrets.load().active().reveal().to_owned();
    let request = client
        .post(&endpoint.url)
        .header("content-type", "application/json; charset=utf-8")
        .header("stripe-signature", signature(&[secret], now_s(), &event.body))
        .body(event.body.clone());
    request.send().await.is_ok_and(|response| response.status().is_success())
}

#[cfg(test)]
mod tests {
    #[test]
    fn signatures_match_those_of_stripe() {
        // Made with: printf '12345.{"id":"evt"}' | openssl dgst -sha256 -hmac whsec_test
        let v1 = "855315825e238523793596e15e01e30ea52325c0896858878a8a4c120dbaf1e5";
        let header = super::signature(&["whsec_test".into()], 12345, r#"{"id":"evt"}"#);
        assert_eq!(header, format!("t=12345,v1={v1}"));
        let both =
            super::signature(&["other".into(), "whsec_test".into()], 12345, r#"{"id":"evt"}"#);
        assert!(both.ends_with(&format!(",v1={v1}")) && both.len() == header.len() + 4 + 64);
    }
}
