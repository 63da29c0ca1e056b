//! Delivers notifications: mails to buyers, and webhooks to the seller's own system.
//!
//! One task per channel and node claims notifications in the database, so several nodes can share
//! the work. A claim is short, and renewed until its attempt has ended. If a node dies between
//! sending and recording, the notification is sent again, with the same id. The deliveries in
//! progress share their statements, and each has its own result.
//!
//! Drawing a mail costs more than the purchase. So during a rush the task rests after each full
//! claim, and meanwhile sends only mails with a deadline.
//!
//! One-time codes go first, then mails about holds, then tickets, then the rest. While many tickets
//! wait, every fifth mail is one of the rest, such as the confirmation of a waiting list.

pub(crate) mod access_mail;
mod buyer_mail;
mod buyer_mailer;
mod claim_lease;
mod draw_mail;
mod drawing_slots;
mod invoice_files;
pub(crate) mod lost_order_mail;
pub mod mail_config;
mod mail_frame;
mod mail_pace;
mod mail_posters;
pub mod messages;
mod order_prices;
mod owner_mail;
pub(crate) mod payer_contact;
mod seller_webhook;
pub mod seller_webhook_config;
mod sender_probe;
mod server_health;
mod smtp_relay;
pub mod sql;
mod waiting_list_mail;

pub use buyer_mailer::BuyerMailer;
pub use seller_webhook::SellerWebhookSender;
pub use server_health::MailServerFault;

use futures::{StreamExt as _, TryFutureExt as _};
use metrics::{counter, gauge};
use std::future::Future;
use std::time::{Duration, Instant};
use store::db::background::{BackgroundTask, NextRound};
use store::db::batcher::DbBatcher;
use store::db::clock_watch::ClockNeed;
use store::db::due_work::WorkKind;
use store::db::{Db, DbError};
use store::notifications::event::NotificationChannel;
use tokio_util::sync::CancellationToken;

use crate::limits;
use claim_lease::ClaimLease;
use sql::delivery::{self, AttemptRecord, ClaimedNotification, DeliveryResult};
use sql::{contact, moved_concerts};

/// Pause after a claim that was not full, and of a notification that is not ready.
const INTERVAL: Duration = Duration::from_millis(500);
/// Notifications claimed at once, as a multiple of those that are delivered at the same time.
const ROUNDS_PER_CLAIM: usize = 4;

/// How often old names and addresses are removed.
const REMOVAL_INTERVAL: Duration = Duration::from_hours(1);
/// How often the age of the waiting mails is measured.
const AGE_INTERVAL: Duration = Duration::from_secs(15);
/// That reads all of them, so a long queue is measured less often: after this many times as long as
/// it took, up to [`AGE_INTERVAL_MAX`].
const AGE_PAUSE_FACTOR: u32 = 100;
const AGE_INTERVAL_MAX: Duration = Duration::from_mins(1);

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
    fn drawing_time(&self) -> Duration {
        Duration::ZERO
    }

    /// Looks at the receiver from time to time while nothing is sent. Need not end.
    fn watch_receiver(&self) -> impl Future<Output = ()> + Send {
        std::future::ready(())
    }
}

/// Removes old contacts until `shutdown`. A region without mails has those of the box office.
pub async fn remove_old_contacts(db: Db, shutdown: CancellationToken) {
    let task = BackgroundTask::periodic("old_contacts", REMOVAL_INTERVAL);
    let task = task.needing_clock(&db, ClockNeed::Confirmed);
    task.run(&shutdown, db, |db| Box::pin(contact::remove_old(db).map_ok(drop))).await;
}

/// Stores the mails about new dates and venues until `shutdown`.
pub async fn announce_moves(db: Db, shutdown: CancellationToken) {
    let task = BackgroundTask::on_work("moved_concerts", &db, WorkKind::MovedConcerts);
    task.run(&shutdown, &db, |db| {
        Box::pin(moved_concerts::store_next_mails(db).map_ok(|_| NextRound::WhenDue(INTERVAL)))
    })
    .await;
}

/// Delivers notifications until `shutdown`.
pub async fn run<S: NotificationSender>(db: Db, sender: S, shutdown: CancellationToken) {
    let (name, kind) = match S::CHANNEL {
        NotificationChannel::Mail => ("mails", WorkKind::Mails),
        NotificationChannel::Webhook => ("seller_webhooks", WorkKind::SellerWebhooks),
    };
    let (db, sender, shutdown, records) = (&db, &sender, &shutdown, delivery::start_recording(&db));
    let channel = DeliveryTask { db, sender, shutdown, records, rest_until: Instant::now() };
    let task = BackgroundTask::on_work(name, db, kind).finishing();
    let deliveries = task.run(shutdown, channel, |channel| Box::pin(channel.run_round()));

    let ages = async {
        if S::CHANNEL == NotificationChannel::Mail {
            let task = BackgroundTask::periodic("mail_ages", AGE_INTERVAL);
            task.run(shutdown, db, |db| Box::pin(measure_waiting_mails(db))).await;
        }
    };
    tokio::join!(deliveries, ages, shutdown.run_until_cancelled(sender.watch_receiver()));
}

async fn measure_waiting_mails(db: &Db) -> Result<NextRound, DbError> {
    let began = Instant::now();
    let ages = delivery::load_mail_ages(db).await?;
    for (kind, age_s) in [("hold", ages.hold_s), ("any", ages.any_s)] {
        gauge!("boxoffice_oldest_waiting_mail_seconds", "kind" => kind).set(age_s.unwrap_or(0.0));
    }
    Ok(NextRound::WhenDue((began.elapsed() * AGE_PAUSE_FACTOR).min(AGE_INTERVAL_MAX)))
}

/// State of the task of one channel.
struct DeliveryTask<'a, S> {
    db: &'a Db,
    sender: &'a S,
    shutdown: &'a CancellationToken,
    records: DbBatcher<AttemptRecord, ()>,
    /// Until then, only urgent mails are sent during a rush.
    rest_until: Instant,
}

impl<S: NotificationSender> DeliveryTask<'_, S> {
    async fn run_round(&mut self) -> Result<NextRound, DbError> {
        let (db, sender) = (self.db, self.sender);
        let claim_max = sender.at_once() * ROUNDS_PER_CLAIM;
        let is_resting = Instant::now() < self.rest_until && delivery::is_rush(db).await?;
        let requested_at = Instant::now();
        let claimed = match is_resting {
            true => delivery::claim_urgent(db, S::CHANNEL, claim_max as i64).await?,
            false => delivery::claim_fairly(db, S::CHANNEL, claim_max as i64).await?,
        };
        let (count, drawn_before) = (claimed.len(), sender.drawing_time());
        self.deliver_all(claimed, requested_at).await;

        let next = if count >= claim_max {
            if !is_resting {
                let rest = (sender.drawing_time() - drawn_before) * limits::MAIL_REST_FACTOR;
                self.rest_until = Instant::now() + rest.min(limits::MAIL_REST_MAX);
            }
            NextRound::AT_ONCE
        } else if is_resting {
            NextRound::After(
                INTERVAL.min(self.rest_until.saturating_duration_since(Instant::now())),
            )
        } else {
            NextRound::after_batch(count as u64, claim_max as u64, INTERVAL)
        };
        let pause = sender.remaining_pause();
        Ok(if pause.is_zero() { next } else { NextRound::After(pause) })
    }

    /// At shutdown, and when the claim is lost, deliveries in progress end. The others are claimed
    /// again later.
    async fn deliver_all(&self, claimed: Vec<ClaimedNotification>, requested_at: Instant) {
        let lease = &ClaimLease::new(&claimed, requested_at);
        let deliver_one = |notification: ClaimedNotification| async move {
            if lease.is_valid() && !self.shutdown.is_cancelled() {
                self.deliver(&notification).await;
            }
            lease.finish(notification.notification_id);
        };
        let claimed = futures::stream::iter(claimed);
        tokio::select! {
            () = claimed.for_each_concurrent(self.sender.at_once(), deliver_one) => {}
            () = lease.keep(self.db) => {}
        }
    }

    async fn deliver(&self, notification: &ClaimedNotification) {
        let ClaimedNotification { notification_id: id, event, attempts, .. } = notification;
        let (channel, event) = (S::CHANNEL.as_str(), event.as_str());
        let outcome = match self.attempt(notification).await {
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
                // Not the receiver's failure, so it does not count. If this fails too, the lease
                // ends.
                let untried = AttemptRecord::untried(*id, limits::DELIVERY_LEASE);
                let _ = delivery::record_all(&self.db.urgent(), &[untried]).await;
                "interrupted"
            }
        };
        let labels = [("channel", channel), ("outcome", outcome)];
        counter!("boxoffice_notification_attempts_total", &labels).increment(1);
    }

    /// Makes one attempt and records it. Returns the notification's new state, unless it was put
    /// back.
    async fn attempt(
        &self,
        notification: &ClaimedNotification,
    ) -> Result<Option<(&'static str, DeliveryResult)>, DbError> {
        let put_back = |pause| {
            let untried = AttemptRecord::untried(notification.notification_id, pause);
            self.records.run(untried).map_ok(|()| None)
        };
        match self.sender.remaining_pause() {
            Duration::ZERO => {}
            // A mail stays due, or less urgent ones would pass it when the pause ends.
            _ if S::CHANNEL == NotificationChannel::Mail => return put_back(Duration::ZERO).await,
            pause => return put_back(pause).await,
        }

        let result = self.sender.deliver(notification).await?;
        if result == DeliveryResult::postponed() {
            return put_back(INTERVAL).await;
        }
        let record = AttemptRecord::of(notification, &result);
        let state = record.state.as_str();
        self.records.run(record).await?;
        Ok(Some((state, result)))
    }
}
