//! Delivers notifications: mails to buyers, and webhooks to the seller's own system.
//!
//! One task per channel and node claims notifications in the database, so several nodes can share
//! the work. A claim is short, and renewed until its attempt has ended. If a node dies between
//! sending and recording, the notification is sent again, with the same id.
//!
//! Drawing a mail costs more than the purchase. So during a rush the task rests after each full
//! claim, and meanwhile sends only mails with a deadline.

pub(crate) mod access_mail;
mod buyer_mail;
mod buyer_mailer;
mod claim_lease;
mod draw_mail;
mod drawing_slots;
mod invoice_files;
mod list_mail;
pub(crate) mod lost_order_mail;
pub mod mail_config;
mod mail_frame;
mod mail_pace;
mod mail_posters;
#[doc(hidden)]
pub mod messages;
mod order_prices;
mod owner_mail;
mod seller_webhook;
pub mod seller_webhook_config;
mod smtp_relay;
pub mod sql;

pub use buyer_mailer::BuyerMailer;
pub use seller_webhook::SellerWebhookSender;

use futures::StreamExt as _;
use inventory::fencing::batch_loop::next_pause;
use inventory::fencing::services::backoff;
use metrics::{counter, gauge};
use std::future::Future;
use std::time::{Duration, Instant};
use store::db::{Db, DbError};
use store::notifications::event::NotificationChannel;
use tokio_util::sync::CancellationToken;

use crate::limits;
use claim_lease::ClaimLease;
use sql::delivery::{self, ClaimedNotification, DeliveryResult};
use sql::{contact, moved_concerts};

/// Pause between two searches for notifications. Doubled after a search that found none.
const INTERVAL: Duration = Duration::from_millis(500);
/// Notifications claimed at once, as a multiple of those that are delivered at the same time.
const ROUNDS_PER_CLAIM: usize = 4;

/// Pause between two searches for concerts with a new date or venue.
const MOVE_INTERVAL: Duration = Duration::from_secs(5);
/// How often old names and addresses are removed.
const REMOVAL_INTERVAL: Duration = Duration::from_secs(3600);
/// How often the age of the waiting mails is measured.
const AGE_INTERVAL: Duration = Duration::from_secs(15);
/// That reads all of them, so a long queue is measured less often: after this many times as long as
/// it took, up to [`AGE_INTERVAL_MAX`].
const AGE_PAUSE_FACTOR: u32 = 100;
const AGE_INTERVAL_MAX: Duration = Duration::from_secs(60);

/// Delivers the notifications of one channel.
pub trait NotificationSender: Sync {
    /// The channel.
    const CHANNEL: NotificationChannel;

    /// Notifications delivered at the same time.
    fn at_once(&self) -> usize {
        limits::DELIVERIES_AT_ONCE
    }

    /// Makes one attempt. Ends within [`limits::DELIVERY_TIMEOUT`] after its turn.
    fn deliver(
        &self,
        notification: &ClaimedNotification,
    ) -> impl Future<Output = Result<DeliveryResult, DbError>> + Send;

    /// The time for which the receiver still wants no notifications.
    fn remaining_pause(&self) -> Duration {
        Duration::ZERO
    }

    /// The time that the drawing of notifications has taken so far, for each processor.
    #[doc(hidden)]
    fn drawing_time(&self) -> Duration {
        Duration::ZERO
    }
}

/// Removes old contacts until `shutdown`. A region without mails has those of the box office.
#[doc(hidden)]
pub async fn remove_old_contacts(db: Db, shutdown: CancellationToken) {
    let removal = async {
        loop {
            if let Err(error) = contact::remove_old(&db).await {
                tracing::warn!(%error, "contacts.not_removed");
            }
            tokio::time::sleep(REMOVAL_INTERVAL).await;
        }
    };
    shutdown.run_until_cancelled(removal).await;
}

/// Delivers notifications until `shutdown`.
pub async fn run<S: NotificationSender>(db: Db, sender: S, shutdown: CancellationToken) {
    let claim_max = sender.at_once() * ROUNDS_PER_CLAIM;
    let mut failures = 0;
    let (mut measure_at, mut rest_until) = (Instant::now(), Instant::now());
    loop {
        if S::CHANNEL == NotificationChannel::Mail && measure_at <= Instant::now() {
            let began = Instant::now();
            measure_waiting_mails(&db).await;
            let pause = began.elapsed() * AGE_PAUSE_FACTOR;
            measure_at = began + pause.clamp(AGE_INTERVAL, AGE_INTERVAL_MAX);
        }

        let is_resting =
            Instant::now() < rest_until && delivery::is_rush(&db).await.unwrap_or(false);
        let requested_at = Instant::now();
        let claim = if is_resting {
            delivery::claim_urgent(&db, S::CHANNEL, claim_max as i64).await
        } else {
            delivery::claim_fairly(&db, S::CHANNEL, claim_max as i64).await
        };
        let pause = match claim {
            Ok(claimed) => {
                failures = 0;
                let (count, drawn_before) = (claimed.len(), sender.drawing_time());
                deliver_all(&db, &sender, claimed, requested_at, &shutdown).await;

                let mut pause = next_pause(INTERVAL, INTERVAL, count as u64, claim_max as u64);
                if is_resting {
                    pause = pause.min(rest_until.saturating_duration_since(Instant::now()));
                } else if count >= claim_max {
                    let rest = (sender.drawing_time() - drawn_before) * limits::MAIL_REST_FACTOR;
                    rest_until = Instant::now() + rest.min(limits::MAIL_REST_MAX);
                }
                pause
            }
            Err(error) => {
                failures += 1;
                tracing::warn!(channel = S::CHANNEL.as_str(), %error, "notifications.unreadable");
                backoff(failures)
            }
        };
        let pause = pause.max(sender.remaining_pause());
        let pause_max = pause.max(measure_at.saturating_duration_since(Instant::now()));
        tokio::select! {
            biased;
            () = shutdown.cancelled() => return,
            () = db.idle().pause(pause) => {}
            () = tokio::time::sleep(pause_max), if S::CHANNEL == NotificationChannel::Mail => {}
        }
    }
}

/// At shutdown, and when the claim is lost, deliveries in progress end. The others are claimed
/// again later.
async fn deliver_all<S: NotificationSender>(
    db: &Db,
    sender: &S,
    claimed: Vec<ClaimedNotification>,
    requested_at: Instant,
    shutdown: &CancellationToken,
) {
    let lease = &ClaimLease::new(&claimed, requested_at);
    let deliver_one = |notification: ClaimedNotification| async move {
        if lease.is_valid() && !shutdown.is_cancelled() {
            deliver(db, sender, &notification).await;
        }
        lease.finish(notification.notification_id);
    };
    tokio::select! {
        () = futures::stream::iter(claimed).for_each_concurrent(sender.at_once(), deliver_one) => {}
        () = lease.keep(db) => {}
    }
}

async fn measure_waiting_mails(db: &Db) {
    match delivery::load_mail_ages(db).await {
        Ok(ages) => {
            for (kind, age_s) in [("hold", ages.hold_s), ("any", ages.any_s)] {
                gauge!("boxoffice_oldest_waiting_mail_seconds", "kind" => kind)
                    .set(age_s.unwrap_or(0.0));
            }
        }
        Err(error) => tracing::warn!(channel = "mail", %error, "notifications.unreadable"),
    }
}

/// Stores the mails about new dates and venues until `shutdown`.
pub async fn announce_moves(db: Db, shutdown: CancellationToken) {
    let work = async {
        loop {
            let has_more = moved_concerts::store_next_mails(&db).await.unwrap_or_else(|error| {
                tracing::warn!(%error, "notifications.move_not_announced");
                false
            });
            db.idle().pause(if has_more { INTERVAL } else { MOVE_INTERVAL }).await;
        }
    };
    shutdown.run_until_cancelled(work).await;
}

async fn deliver<S: NotificationSender>(db: &Db, sender: &S, notification: &ClaimedNotification) {
    let ClaimedNotification { notification_id: id, event, attempts, .. } = notification;
    let (channel, event) = (S::CHANNEL.as_str(), event.as_str());
    let pause = sender.remaining_pause();
    if !pause.is_zero() {
        // A mail stays due, or less urgent ones would pass it when the pause ends.
        let pause = if S::CHANNEL == NotificationChannel::Mail { Duration::ZERO } else { pause };
        if let Err(error) = delivery::put_back(db, *id, pause).await {
            tracing::warn!(channel, event, %id, attempts, %error, "notification.interrupted");
        }
        return;
    }

    let outcome = match attempt(db, sender, notification).await {
        Ok(None) => return,
        Ok(Some((state, DeliveryResult::Failed(result) | DeliveryResult::Refused(result)))) => {
            tracing::warn!(
                channel, event, %id, attempts, result, state,
                "notification.not_delivered"
            );
            state
        }
        Ok(Some((state, _))) => state,
        Err(error) => {
            tracing::warn!(channel, event, %id, attempts, %error, "notification.interrupted");
            // Not the receiver's failure, so it does not count. If this fails too, the lease ends.
            let _ = delivery::put_back(&db.urgent(), *id, limits::DELIVERY_LEASE).await;
            "interrupted"
        }
    };
    counter!("boxoffice_notification_attempts_total", "channel" => channel, "outcome" => outcome)
        .increment(1);
}

/// Makes one attempt and records it. Returns the notification's new state, unless it is postponed.
async fn attempt<S: NotificationSender>(
    db: &Db,
    sender: &S,
    notification: &ClaimedNotification,
) -> Result<Option<(&'static str, DeliveryResult)>, DbError> {
    let result = sender.deliver(notification).await?;
    if result == DeliveryResult::postponed() {
        delivery::put_back(db, notification.notification_id, INTERVAL).await?;
        return Ok(None);
    }
    let state = delivery::record_attempt(db, notification, &result).await?;
    Ok(Some((state.as_str(), result)))
}
