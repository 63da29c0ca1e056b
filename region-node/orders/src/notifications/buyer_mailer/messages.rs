//! Sends the mails of a message to the waiting list, and the tests that staff ask for.

use super::BuyerMailer;
use crate::limits::TEST_MAILS_PER_REGION;
use crate::notifications::messages::sql::{ListMessageRow, MESSAGE_OF_LIST_MAIL};
use crate::notifications::messages::write_example;
use crate::notifications::sql::delivery::{ClaimedNotification, DeliveryResult};
use crate::waiting_list::mail_limit;
use crate::waiting_list::stored::StoredListEntry;
use common::http::Refusal;
use documents::mail::BuyerMail;
use region_api::wire::messages::MailText;
use region_api::wire::{Concert, WaitingListStatus};
use region_api::{Code, EmailAddress, Timestamp, UserHash};
use serde_json::json;
use store::concerts::concert_lock::record_action_alone;
use store::db::DbError;
use store::notifications::event::NotificationEvent;
use uuid::Uuid;

/// All tests share the limit of this mailbox, which no buyer can have.
const TEST_MAILBOX: &str = "@tests";

impl BuyerMailer {
    /// Sends a message to an entry of the waiting list, unless it has left meanwhile.
    pub(super) async fn deliver_list_message(
        &self,
        notification: &ClaimedNotification,
    ) -> Result<DeliveryResult, DbError> {
        let ClaimedNotification { notification_id: id, concert_id, .. } = *notification;
        let row = self.db.query_opt(MESSAGE_OF_LIST_MAIL.sql, &[&id]).await?;
        let Some(ListMessageRow { subject, text, list_user: Some(user) }) =
            row.as_ref().map(ListMessageRow::read)
        else {
            return Ok(DeliveryResult::Obsolete);
        };
        let entry = StoredListEntry::of_user(&self.db, concert_id, UserHash::from_uuid(user));
        // An entry with a new address is unconfirmed again.
        let entry = entry.await?.filter(|it| it.status != WaitingListStatus::Unconfirmed);
        let Some(entry) = entry else { return Ok(DeliveryResult::Obsolete) };
        let Ok(Some(view)) = self.catalog.find(&entry.concert).await else {
            return Ok(DeliveryResult::postponed());
        };

        let concert = view.whole_concert(self.catalog.now_ms()).translated(&entry.language);
        let (text, wished) = (MailText::new(subject, text), view.product_names(&entry.tiers));
        let mail = self.list_mail(&entry).with_message(text, &concert, &wished);
        Ok(self.send(notification, &entry.email, mail, Vec::new()).await)
    }

    /// Sends a message to one address. Its link leads to the concert's page.
    pub async fn send_test_message(
        &self,
        to: &EmailAddress,
        concert: &Concert,
        mail: MailText,
        operator: &str,
    ) -> Result<(), Refusal> {
        let link = format!("{}/concerts/{}", self.shop_url, concert.concert);
        let mail = write_example(concert, mail, "", &link, &self.time_zone);
        self.send_at_once(to, mail, operator).await
    }

    /// Sends a test past the queue and only once, so that staff see the mail server's answer.
    pub async fn send_at_once(
        &self,
        to: &EmailAddress,
        mail: BuyerMail,
        operator: &str,
    ) -> Result<(), Refusal> {
        let limit = TEST_MAILS_PER_REGION;
        if !mail_limit::count_if_allowed(&self.db, TEST_MAILBOX, limit).await? {
            let detail = "too many tests were sent: wait a few minutes";
            return Err(Refusal::new(Code::RateLimited, detail).retry(limit.every));
        }
        let details = json!({ "concert": mail.concert.name, "subject": mail.subject });
        record_action_alone(&self.db, operator, "send test mail", &details).await?;

        let test = ClaimedNotification {
            notification_id: Uuid::now_v7(),
            event: NotificationEvent::ConcertMessage,
            concert_id: 0,
            entry: -1,
            refund_id: None,
            ticket_id: None,
            created_at: Timestamp::from_ms(self.catalog.now_ms()),
            attempts: 1,
        };
        let result = self.send(&test, to.as_str(), mail, Vec::new()).await;
        let Some(why) = result.text() else { return Ok(()) };
        Err(Refusal::new(Code::Conflict, format!("the mail server did not take the test: {why}")))
    }
}
