//! Applies the limit of a mailbox to the mails that anybody can cause for a stranger's address.
//!
//! Spellings with dots or `+` are one mailbox. The confirmation of an entry resets the count.
//! Offers to a confirmed address, their one-time codes, refunds and mails about sold orders neither
//! count nor wait.

use super::BuyerMailer;
use crate::limits::{AWAITED_MAILS_PER_MAILBOX, BurstAndRate, UNCONFIRMED_MAILS_PER_MAILBOX};
use crate::notifications::sql::delivery::{ClaimedNotification, DeliveryResult};
use crate::notifications::sql::order::{self, ReservedOrder};
use crate::waiting_list::mail_limit;
use documents::mail::BuyerMail;
use sale::reservation_state::ReservationState;
use std::time::Duration;
use store::db::DbError;

impl BuyerMailer {
    /// The time until the limit lets a mail about this reservation go to `email`. `None` if one can
    /// leave now. A page asks before it announces a mail.
    pub async fn find_mailbox_wait(
        &self,
        concert_id: i32,
        entry: i64,
        email: &str,
    ) -> Result<Option<Duration>, DbError> {
        let used = self.reads.load_used_time(email).await?;
        // No limit is stricter, and hardly any mailbox reaches it.
        if used < UNCONFIRMED_MAILS_PER_MAILBOX.advance() {
            return Ok(None);
        }
        let limit = match order::load(&self.db, concert_id, entry, None).await? {
            Some(order) => self.find_limit(concert_id, &order).await?,
            None => Some(UNCONFIRMED_MAILS_PER_MAILBOX),
        };
        Ok(limit.and_then(|limit| used.checked_sub(limit.advance())))
    }

    /// Sends a mail that anybody can cause for a stranger's address. Beyond the limit it is given
    /// up: if it waited, its hold would wait too.
    pub(super) async fn send_within(
        &self,
        limit: BurstAndRate,
        notification: &ClaimedNotification,
        to: &str,
        mail: BuyerMail,
    ) -> Result<DeliveryResult, DbError> {
        if !mail_limit::count_if_allowed(&self.db, to, limit).await? {
            return Ok(DeliveryResult::Refused("too many mails to this mailbox".to_owned()));
        }
        let result = self.send(notification, to, mail, Vec::new()).await;
        if result != DeliveryResult::Delivered {
            mail_limit::uncount(&self.db, to, limit).await?;
        }
        Ok(result)
    }

    /// The limit for the mails about a reservation. `None` once it was sold, and for an offer while
    /// it has the address that its buyer has confirmed.
    pub(super) async fn find_limit(
        &self,
        concert_id: i32,
        order: &ReservedOrder,
    ) -> Result<Option<BurstAndRate>, DbError> {
        let limit = match order.state {
            ReservationState::Sold | ReservationState::Refunded => return Ok(None),
            _ if order.is_draw_win || order.has_queued_long => AWAITED_MAILS_PER_MAILBOX,
            _ => UNCONFIRMED_MAILS_PER_MAILBOX,
        };
        let entry = self.find_offered_entry(concert_id, order).await?;
        Ok(entry.is_none_or(|entry| entry.email != order.contact.email).then_some(limit))
    }

    /// Takes one mail back from the limit of a buyer who has paid. Strangers can get free tickets.
    pub(super) async fn uncount_hold_mail(&self, order: &ReservedOrder) {
        let (email, limit) = (&order.contact.email, UNCONFIRMED_MAILS_PER_MAILBOX);
        // An error must not repeat the mail that has left.
        if order.amount.amount > 0
            && let Err(error) = mail_limit::uncount(&self.db, email, limit).await
        {
            tracing::warn!(%error, "mail.not_uncounted");
        }
    }
}
