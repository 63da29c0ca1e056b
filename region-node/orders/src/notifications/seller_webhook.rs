//! Sends messages about orders and tickets to the seller's own system, signed after the
//! specification [Standard Webhooks 1.0](https://www.standardwebhooks.com).
//!
//! The messages contain no name and no address of a buyer. Redirects are not followed: they could
//! lead to an address that the configuration would refuse. The body of an answer is not read.

use super::NotificationSender;
use super::seller_webhook_config::SellerWebhookConfig;
use super::sql::delivery::{self, ClaimedNotification, DeliveryResult};
use super::sql::webhook_messages;
use crate::limits;
use crate::retry_after::requested_pause;
use crate::tickets::TicketService;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use common::errors::root_cause;
use common::secrets::Secret;
use hmac::{Hmac, KeyInit as _, Mac as _};
use http::StatusCode;
use http::header::CONTENT_TYPE;
use parking_lot::Mutex;
use region_api::wire::{OrderLine, PaidBy, SoldTicket};
use region_api::{ConcertName, Money, RegionName, TicketSeat, TierName, Timestamp};
use serde::Serialize;
use sha2::Sha256;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::clock;
use store::db::{Db, DbError};
use store::notifications::event::{NotificationChannel, NotificationEvent};
use url::Url;
use uuid::Uuid;
use zeroize::Zeroizing;

/// Why the sender could not be created.
#[derive(Debug, thiserror::Error)]
pub enum SellerWebhookError {
    /// A line of the secret file is no secret.
    #[error("each line of `secret_file` must be `whsec_` and the base64 of 24 to 64 random bytes")]
    Secret,
    /// The HTTP client could not be created.
    #[error(transparent)]
    Client(#[from] reqwest::Error),
}

/// Sends messages to the seller's system. Cheap to clone.
#[derive(Clone)]
pub struct SellerWebhookSender {
    db: Db,
    tickets: TicketService,
    client: reqwest::Client,
    url: Url,
    keys: Vec<Hmac<Sha256>>,
    /// End of the pause that the seller's system has asked this node for.
    paused_until: Arc<Mutex<Instant>>,
}

/// Body of a message.
#[derive(Serialize)]
struct SellerMessage<'a> {
    #[serde(rename = "type")]
    event: &'static str,
    timestamp: Timestamp,
    data: SellerMessageData<'a>,
}

/// The order that a message is about.
#[derive(Serialize)]
struct SellerMessageData<'a> {
    region: &'a RegionName,
    concert: &'a ConcertName,
    tier: &'a TierName,
    reservation: &'a str,
    /// All tickets of the order, those that were refunded, or the one that was checked in.
    tickets: &'a [Uuid],
    /// The seat of each of `tickets`; missing in a tier without seats.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    seats: Vec<TicketSeat>,
    /// Price of the whole order, or the money of the refund.
    amount: Money,
    /// Category and price of each of `tickets`; missing if the order has no lines.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    lines: Vec<&'a OrderLine>,
    /// Payment intent at the provider; null for free tickets.
    intent: Option<&'a str>,
    /// Only for an order of the box office.
    #[serde(skip_serializing_if = "Option::is_none")]
    paid_by: Option<PaidBy>,
}

impl SellerWebhookSender {
    /// Connects only when a message is sent.
    pub fn new(
        config: &SellerWebhookConfig,
        secrets: &Secret,
        db: Db,
        tickets: TicketService,
    ) -> Result<Self, SellerWebhookError> {
        let client = common::http_client::builder().timeout(limits::DELIVERY_TIMEOUT).build()?;
        let keys = secrets.reveal().lines().map(parse_key).collect::<Option<Vec<_>>>();
        let keys = keys.ok_or(SellerWebhookError::Secret)?;
        let paused_until = Arc::new(Mutex::new(Instant::now()));
        Ok(Self { db, tickets, client, url: config.url.clone(), keys, paused_until })
    }

    /// Applies an answer to the whole channel, and returns the result for its own message.
    async fn follow_answer(&self, answer: reqwest::Response) -> Result<DeliveryResult, DbError> {
        if let Some(pause) = channel_pause(answer.status(), requested_pause(answer.headers())) {
            let mut until = self.paused_until.lock();
            *until = (*until).max(Instant::now() + pause);
        }

        let result = judge_status(answer.status());
        if let DeliveryResult::Refused(reason) = &result {
            delivery::give_up_all(&self.db, Self::CHANNEL, reason).await?;
        }
        Ok(result)
    }
}

/// Reads a secret: `whsec_` and the base64 of the key.
fn parse_key(line: &str) -> Option<Hmac<Sha256>> {
    let key = STANDARD.decode(line.trim().strip_prefix("whsec_")?).ok()?;
    let key = Zeroizing::new(key);
    if !limits::WEBHOOK_KEY_SIZE_BYTES.contains(&key.len()) {
        return None;
    }
    Hmac::<Sha256>::new_from_slice(&key).ok()
}

/// Value of the header `webhook-signature`: one signature per key. `time` is the value of
/// `webhook-timestamp`.
fn sign(keys: &[Hmac<Sha256>], id: &str, time: &str, body: &str) -> String {
    let sign_with = |key: &Hmac<Sha256>| {
        let mut mac = key.clone();
        mac.update(format!("{id}.{time}.{body}").as_bytes());
        format!("v1,{}", STANDARD.encode(mac.finalize().into_bytes()))
    };
    keys.iter().map(sign_with).collect::<Vec<_>>().join(" ")
}

/// Writes the body of a message about `all` these tickets of one order, of which `sold` is one. It
/// is the same in each attempt.
fn write_message(
    notification: &ClaimedNotification,
    sold: &SoldTicket,
    all: &[SoldTicket],
    seats: Vec<TicketSeat>,
) -> serde_json::Result<String> {
    // The backup region may have checked the ticket in, and reported it later.
    let checked_in_at =
        sold.used_at.filter(|_| notification.event == NotificationEvent::TicketCheckedIn);
    let amount = match notification.refund_id {
        Some(id) if notification.event == NotificationEvent::AmountRefunded => {
            let parts = all.iter().filter_map(|it| it.line.as_ref()).flat_map(|it| &it.refunds);
            parts.filter(|part| part.id == id).map(|part| part.amount).sum()
        }
        Some(_) => all.iter().map(SoldTicket::price_left).sum(),
        None => sold.amount,
    };
    serde_json::to_string(&SellerMessage {
        event: notification.event.as_str(),
        timestamp: checked_in_at.unwrap_or(notification.created_at),
        data: SellerMessageData {
            region: &sold.region,
            concert: &sold.concert,
            tier: &sold.tier,
            reservation: &sold.reservation,
            tickets: &all.iter().map(|ticket| ticket.ticket_id).collect::<Vec<_>>(),
            seats,
            lines: all.iter().filter_map(|ticket| ticket.line.as_ref()).collect(),
            amount: Money { amount, currency: sold.currency },
            intent: sold.intent.as_deref(),
            paid_by: sold.paid_by,
        },
    })
}

impl NotificationSender for SellerWebhookSender {
    const CHANNEL: NotificationChannel = NotificationChannel::Webhook;

    fn remaining_pause(&self) -> Duration {
        self.paused_until.lock().saturating_duration_since(Instant::now())
    }

    async fn deliver(&self, notification: &ClaimedNotification) -> Result<DeliveryResult, DbError> {
        let ClaimedNotification {
            notification_id, concert_id, entry, ticket_id, refund_id, ..
        } = notification;
        let tickets = match ticket_id {
            Some(ticket) => vec![*ticket],
            None => {
                webhook_messages::load_tickets(&self.db, *concert_id, *entry, *refund_id).await?
            }
        };
        let found = tickets.iter().map(|ticket| self.tickets.find(*ticket, |_| true));
        let all = match futures::future::try_join_all(found).await {
            Ok(all) => all,
            Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
        };
        let Some(sold) = all.first() else {
            return Ok(DeliveryResult::Failed("the order has no tickets".to_owned()));
        };
        let seats = match self.tickets.find_seats(&all).await {
            Ok(seats) => seats,
            Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
        };
        let body = match write_message(notification, sold, &all, seats) {
            Ok(body) => body,
            Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
        };
        let (id, time) = (notification_id.to_string(), (clock::now_ms() / 1_000).to_string());
        let request = self
            .client
            .post(self.url.clone())
            .header(CONTENT_TYPE, "application/json")
            .header("webhook-signature", sign(&self.keys, &id, &time, &body))
            .header("webhook-id", id)
            .header("webhook-timestamp", time)
            .body(body);
        Ok(match request.send().await {
            Ok(answer) => self.follow_answer(answer).await?,
            // The address may contain a secret of the seller.
            Err(error) => DeliveryResult::Failed(root_cause(&error.without_url())),
        })
    }
}

/// The pause of all messages after an answer. The specification names the statuses of overload.
fn channel_pause(status: StatusCode, requested: Option<Duration>) -> Option<Duration> {
    match status.as_u16() {
        200..300 => None,
        410 => requested.or(Some(limits::WEBHOOK_GONE_PAUSE)),
        429 | 502 | 504 => requested.or(Some(limits::WEBHOOK_OVERLOAD_PAUSE)),
        _ => requested,
    }
}

/// By the specification, `410` means that the receiver wants no more messages.
fn judge_status(status: StatusCode) -> DeliveryResult {
    match status {
        StatusCode::GONE => DeliveryResult::Refused(format!("the answer was {status}")),
        _ if status.is_success() => DeliveryResult::Delivered,
        _ => DeliveryResult::Failed(format!("the answer was {status}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signatures_are_those_of_the_specification() {
        // The specification's own example. The second secret is of a rotation.
        let secrets = [
            "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw",
            "whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=",
        ];
        let keys: Vec<_> = secrets.iter().map(|secret| parse_key(secret).unwrap()).collect();
        let header =
            sign(&keys, "msg_p5jXN8AQM9LWM0D4loKWxJek", "1614265330", r#"{"test": 2432232314}"#);
        let (first, second) = header.split_once(' ').unwrap();
        assert_eq!(first, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
        assert!(second.starts_with("v1,") && second != first, "{header}");
    }

    #[test]
    fn a_secret_without_prefix_or_with_a_short_key_is_refused() {
        for line in ["", "MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", "whsec_AAAA", "whsec_no base64"] {
            assert!(parse_key(line).is_none(), "{line}");
        }
    }

    #[test]
    fn overload_and_retry_after_pause_the_channel() {
        for (status, requested_s, pause_s) in [
            (204, Some(9), None),
            (500, None, None),
            (503, Some(9), Some(9)),
            (429, Some(9), Some(9)),
            (429, None, Some(5)),
            (504, None, Some(5)),
            (410, None, Some(60)),
        ] {
            let status = StatusCode::from_u16(status).unwrap();
            let pause = channel_pause(status, requested_s.map(Duration::from_secs));
            assert_eq!(pause, pause_s.map(Duration::from_secs), "{status}");
        }
    }

    #[test]
    fn only_gone_is_final() {
        for (status, expected) in [
            (204, DeliveryResult::Delivered),
            (307, DeliveryResult::Failed("the answer was 307 Temporary Redirect".to_owned())),
            (410, DeliveryResult::Refused("the answer was 410 Gone".to_owned())),
            (503, DeliveryResult::Failed("the answer was 503 Service Unavailable".to_owned())),
        ] {
            assert_eq!(judge_status(StatusCode::from_u16(status).unwrap()), expected);
        }
    }
}
