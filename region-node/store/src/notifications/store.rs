//! Stores notifications: one statement for all that a transaction reports, and none if no channel
//! is enabled.

use super::event::{NotificationChannel, NotificationEvent};
use crate::db::EnabledChannels;
use crate::db::statements::statements;
use crate::db::{DbError, execute};
use deadpool_postgres::GenericClient;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

statements! {
    /// Mails are stored only for reservations with an e-mail address. A sale without one asks
    /// for the payer's, if the buyer was on a page of the provider: then there is no client secret.
    STORE finds ["contact_pkey(concert_id, entry)", "payment_reservation(concert_id, entry)"] = "
INSERT INTO notification (notification_id, channel, event, concert_id, entry, refund_id)
SELECT n.notification_id, n.channel,
       CASE WHEN n.channel = 'mail' AND c.is_given IS NULL THEN 'payer.asked' ELSE $6::text END,
       n.concert_id, n.entry, n.refund_id
FROM unnest($1::uuid[], $2::text[], $3::integer[], $4::bigint[], $5::uuid[])
    n (notification_id, channel, concert_id, entry, refund_id)
LEFT JOIN LATERAL (
    SELECT nullif(email <> '', false) AS is_given FROM contact c
    WHERE c.concert_id = n.concert_id AND c.entry = n.entry LIMIT 1
) c ON true
WHERE n.channel <> 'mail' OR coalesce(c.is_given, $6 = 'order.paid' AND (
    SELECT true FROM payment p
    WHERE p.concert_id = n.concert_id AND p.entry = n.entry AND p.client_secret = '' LIMIT 1))";
}

/// The reservation that a notification is about.
#[derive(Debug, Clone, Copy)]
pub struct NotificationSubject {
    /// Concert of the reservation.
    pub concert_id: i32,
    /// Entry of the reservation.
    pub entry: i64,
    /// The refund, if tickets or money go back.
    pub refund_id: Option<Uuid>,
}

impl NotificationSubject {
    /// Reads the columns `concert_id` and `entry`.
    pub fn read(row: &tokio_postgres::Row) -> Self {
        Self::order(row.get("concert_id"), row.get("entry"))
    }

    /// A reservation without a refund.
    pub fn order(concert_id: i32, entry: i64) -> Self {
        Self { concert_id, entry, refund_id: None }
    }
}

/// Columns of new notifications.
pub struct NewNotifications {
    ids: Vec<Uuid>,
    channels: Vec<&'static str>,
    concerts: Vec<i32>,
    entries: Vec<i64>,
    refunds: Vec<Option<Uuid>>,
    event: &'static str,
}

impl NewNotifications {
    /// `None` if there is nothing to store.
    pub fn new(
        enabled: EnabledChannels,
        event: NotificationEvent,
        about: impl Iterator<Item = NotificationSubject> + Clone,
    ) -> Option<Self> {
        let rows = event
            .channels(enabled)
            .flat_map(|channel| about.clone().map(move |subject| (channel, subject)));
        let rows: Vec<(NotificationChannel, NotificationSubject)> = rows.collect();
        (!rows.is_empty()).then(|| Self {
            ids: rows.iter().map(|_| Uuid::now_v7()).collect(),
            channels: rows.iter().map(|(channel, _)| channel.as_str()).collect(),
            concerts: rows.iter().map(|(_, subject)| subject.concert_id).collect(),
            entries: rows.iter().map(|(_, subject)| subject.entry).collect(),
            refunds: rows.iter().map(|(_, subject)| subject.refund_id).collect(),
            event: event.as_str(),
        })
    }

    /// Parameters of [`STORE`].
    pub fn values(&self) -> [&(dyn ToSql + Sync); 6] {
        [&self.ids, &self.channels, &self.concerts, &self.entries, &self.refunds, &self.event]
    }
}

/// Stores the notifications of one event about these reservations.
pub async fn store(
    tx: &impl GenericClient,
    enabled: EnabledChannels,
    event: NotificationEvent,
    about: impl Iterator<Item = NotificationSubject> + Clone,
) -> Result<(), DbError> {
    if let Some(new) = NewNotifications::new(enabled, event, about) {
        execute(tx, STORE.sql, &new.values()).await?;
    }
    Ok(())
}
