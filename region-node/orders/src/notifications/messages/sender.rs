//! The task that lists the recipients of messages and stores their mails.

use super::sql::{self, BuyerContactRow, OpenMessageRow, OrderAudience};
use crate::limits::{MESSAGE_CONTACTS_PER_BATCH, MESSAGE_PEER_WAIT};
use crate::notifications::sql::codes_mails;
use common::reloaded::Reloaded;
use futures::future::join_all;
use inventory::peers::backup_regions::BackupRegions;
use inventory::peers::peer_tls::PeerClient;
use region_api::keys::ConcertHasher;
use region_api::limits::{MESSAGE_MAILS_PER_BATCH, REMINDER_MS_MAX};
use region_api::wire::messages::RecipientsQuestion;
use region_api::{ConcertName, RegionName, Timestamp};
use std::sync::Arc;
use std::time::Duration;
use store::db::background::{BackgroundTask, NextRound};
use store::db::clock_watch::ClockNeed;
use store::db::due_work::WorkKind;
use store::db::{Db, DbError};
use store::node_keys::NodeKeys;
use store::notifications::event::NotificationEvent;
use tokio_postgres::types::ToSql;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Pause between two batches.
const BATCH_INTERVAL: Duration = Duration::from_millis(250);
/// Pause between two searches for due reminders, and after a round in which all messages failed.
const SEARCH_INTERVAL: Duration = Duration::from_secs(3);

/// Sends the messages, the reminders and the mails about late codes of one region.
pub struct MessageSender {
    /// The region's database.
    pub db: Db,
    /// The keys that hash addresses.
    pub keys: Reloaded<NodeKeys>,
    pub region: RegionName,
    /// The other regions.
    pub peers: Vec<PeerClient>,
    /// Knows which of them share this region's concerts.
    pub backups: Arc<BackupRegions>,
}

impl MessageSender {
    /// Runs until `shutdown`.
    pub async fn run(self, shutdown: CancellationToken) {
        let reminders = BackgroundTask::periodic("reminders", SEARCH_INTERVAL);
        let reminders = reminders.needing_clock(&self.db, ClockNeed::Checked);
        let messages = BackgroundTask::on_work("messages", &self.db, WorkKind::Messages);
        let codes = BackgroundTask::on_work("codes_mails", &self.db, WorkKind::CodesMails);
        tokio::join!(
            codes.run(&shutdown, &self, |sender| Box::pin(sender.add_codes_mails())),
            reminders.run(&shutdown, &self, |sender| Box::pin(sender.add_reminders())),
            messages.run(&shutdown, &self, |sender| Box::pin(sender.advance_all())),
        );
    }

    async fn add_reminders(&self) -> Result<(), DbError> {
        self.db.execute(sql::ADD_REMINDERS.sql, &[&(REMINDER_MS_MAX as i64)]).await.map(drop)
    }

    async fn add_codes_mails(&self) -> Result<NextRound, DbError> {
        codes_mails::store_due(&self.db).await?;
        Ok(NextRound::WhenDue(BATCH_INTERVAL))
    }

    /// Takes one step for each open message.
    async fn advance_all(&self) -> Result<NextRound, DbError> {
        let db = &self.db;
        let rows = db.query(sql::OPEN_MESSAGES.sql, &[&MESSAGE_PEER_WAIT.as_secs_f64()]).await?;

        let pause = if rows.is_empty() { Duration::ZERO } else { SEARCH_INTERVAL };
        let mut next = NextRound::WhenDue(pause);
        for row in &rows {
            let message = OpenMessageRow::read(row);
            let step = match message.listed_to_entry {
                Some(_) if message.is_for_list => self.list_entries(&message).await,
                Some(after) => self.list_recipients(&message, after).await,
                None => self.store_mails(&message).await,
            };
            match step {
                Ok(()) => next = NextRound::After(BATCH_INTERVAL),
                Err(error) => {
                    tracing::warn!(concert.id = %message.concert, %error, "message.postponed");
                }
            }
        }
        Ok(next)
    }

    async fn list_recipients(&self, message: &OpenMessageRow, after: i64) -> anyhow::Result<()> {
        let (db, most) = (&self.db, MESSAGE_CONTACTS_PER_BATCH as i64);
        let (id, start) = (message.concert_id, message.is_reminder.then_some(message.at));
        let products = message.products.clone();
        let values: [&(dyn ToSql + Sync); 5] = [&id, &after, &most, &start, &products];
        let rows = db.query(sql::NEXT_CONTACTS.sql, &values).await?;
        let mut contacts: Vec<_> = rows.iter().map(BuyerContactRow::read).collect();
        let position = contacts.get(MESSAGE_CONTACTS_PER_BATCH - 1).map(|last| last.entry);
        contacts.retain(|contact| contact.is_recipient);

        let ids = self.mail_ids(message, &contacts)?;
        let (entries, users): (Vec<i64>, Vec<Uuid>) =
            contacts.iter().map(|contact| (contact.entry, contact.user_hash)).unzip();
        let has_cancelled_days = products.is_some();
        let audience = OrderAudience { holds: &[], products, start, has_cancelled_days };
        let without_address = match message.without_address {
            Some(counted) => counted,
            None => audience.count(db, id).await?.without_address,
        };
        let values: [&(dyn ToSql + Sync); 7] =
            [&message.message_id, &after, &position, &ids, &entries, &users, &without_address];
        db.execute(sql::ADD_RECIPIENTS.sql, &values).await?;
        Ok(())
    }

    /// Like [`Self::list_recipients`], for the waiting list.
    async fn list_entries(&self, message: &OpenMessageRow) -> anyhow::Result<()> {
        let OpenMessageRow { message_id, concert_id, listed_to_user: after, .. } = message;
        let (db, most) = (&self.db, MESSAGE_CONTACTS_PER_BATCH as i64);
        let rows = db.query(sql::NEXT_LIST_ENTRIES.sql, &[concert_id, after, &most]).await?;
        let mut entries: Vec<_> = rows.iter().map(BuyerContactRow::read).collect();
        let position = entries.get(MESSAGE_CONTACTS_PER_BATCH - 1).map(|last| last.user_hash);
        entries.retain(|entry| entry.is_recipient);

        let ids = self.mail_ids(message, &entries)?;
        let users = Vec::from_iter(entries.iter().map(|entry| entry.user_hash));
        let values: [&(dyn ToSql + Sync); 5] = [message_id, after, &position, &ids, &users];
        db.execute(sql::ADD_LIST_RECIPIENTS.sql, &values).await?;
        Ok(())
    }

    /// A mail's id, and so its `Message-ID`, is the same in all regions and after a restore. Like
    /// the ids of other notifications, it begins with a time.
    fn mail_ids(
        &self,
        message: &OpenMessageRow,
        contacts: &[BuyerContactRow],
    ) -> anyhow::Result<Vec<Uuid>> {
        let (keys, concert) = (self.keys.load(), ConcertName::new(&message.concert)?);
        let hasher = ConcertHasher::new(&keys, u8::try_from(message.hash_key)?)?;
        let at_ms = Timestamp::from_datetime(message.at).ms();
        let ids = contacts.iter().map(|contact| {
            let text = format!("{} {at_ms} {}", message.is_reminder, contact.email.to_lowercase());
            let mut id = hasher.identity(&concert, &text).0;
            id[..6].copy_from_slice(&at_ms.to_be_bytes()[2..]);
            Uuid::from_bytes(id)
        });
        Ok(ids.collect())
    }

    /// Fills the queue of mails up to one batch, so that a stadium's mails neither delay others nor
    /// use up the mail server's quota while it refuses them.
    async fn store_mails(&self, message: &OpenMessageRow) -> anyhow::Result<()> {
        let OpenMessageRow { message_id, mailed_to, .. } = message;
        let (db, most) = (&self.db, MESSAGE_MAILS_PER_BATCH as i64);
        let waiting: i64 = db.query_one(sql::WAITING_MAILS.sql, &[&most]).await?.get(0);
        let room = most - waiting;
        if room == 0 {
            return Ok(());
        }
        let rows = db.query(sql::NEXT_RECIPIENTS.sql, &[message_id, mailed_to, &room]).await?;
        let mut mails: Vec<(Uuid, i64)> = rows.iter().map(|row| (row.get(0), row.get(1))).collect();
        let position = mails.get(room as usize - 1).map(|(id, _)| *id);

        let is_answered =
            mails.is_empty() || self.remove_mails_of_peers(message, &mut mails).await?;
        if !is_answered && message.may_wait {
            return Ok(());
        }
        let (ids, entries): (Vec<Uuid>, Vec<i64>) = mails.into_iter().unzip();
        let event = match message.is_for_list {
            true => NotificationEvent::ListMessage.as_str(),
            false => NotificationEvent::ConcertMessage.as_str(),
        };
        let values: [&(dyn ToSql + Sync); 7] =
            [message_id, mailed_to, &position, &is_answered, &ids, &entries, &event];
        db.execute(sql::ADD_MAILS.sql, &values).await?;
        Ok(())
    }

    /// Removes the mails that regions with an earlier name send. Returns whether all have answered.
    async fn remove_mails_of_peers(
        &self,
        message: &OpenMessageRow,
        mails: &mut Vec<(Uuid, i64)>,
    ) -> anyhow::Result<bool> {
        let question = RecipientsQuestion {
            concert: ConcertName::new(&message.concert)?,
            at: Timestamp::from_datetime(message.at),
            is_reminder: message.is_reminder,
            mail_ids: mails.iter().map(|(id, _)| *id).collect(),
        };
        let mut requests = Vec::new();
        for peer in &self.peers {
            if peer.region < self.region && self.backups.is_living(&peer.region) {
                requests.push(self.ask(peer, &question));
            }
        }

        let answers = join_all(requests).await;
        mails.retain(|(id, _)| !answers.iter().flatten().any(|theirs| theirs.contains(id)));
        Ok(answers.iter().all(Option::is_some))
    }

    async fn ask(&self, peer: &PeerClient, question: &RecipientsQuestion) -> Option<Vec<Uuid>> {
        if self.backups.is_lost(&peer.region) {
            return None;
        }
        let request = peer.http().post(peer.address.join("/v1/messages/recipients").ok()?);
        let request = request.timeout(inventory::limits::FORWARD_TIMEOUT).json(question);
        request.send().await.ok()?.error_for_status().ok()?.json().await.ok()
    }
}
