//! The mail with a message or a reminder.

use super::sql::{MESSAGE_OF_MAIL, MessageTextRow};
use crate::notifications::buyer_mail::{describe_concert, order_button};
use crate::notifications::sql::order::ReservedOrder;
use documents::concert_times::VenueClock;
use documents::mail::BuyerMail;
use documents::order_state::OrderState;
use documents::texts::PageLanguage;
use jiff::tz::TimeZone;
use region_api::Timestamp;
use region_api::wire::messages::MailText;
use store::db::{Db, DbError};
use uuid::Uuid;

/// The parts of the mail that depend on its recipient.
pub(crate) struct MessageMail<'a> {
    pub(crate) order: &'a ReservedOrder,
    pub(crate) state: &'a OrderState,
    /// Leads to the order's page.
    pub(crate) link: &'a str,
    pub(crate) shop_zone: &'a TimeZone,
}

impl MessageMail<'_> {
    /// Writes the mail of a notification. `None` for a reminder that is no longer true.
    pub(crate) async fn load(&self, db: &Db, id: Uuid) -> Result<Option<BuyerMail>, DbError> {
        let Some(row) = db.query_opt(MESSAGE_OF_MAIL.sql, &[&id]).await? else { return Ok(None) };
        let MessageTextRow { is_reminder, at, subject, text } = MessageTextRow::read(&row);
        if !is_reminder {
            return Ok(Some(self.write(MailText { subject, text })));
        }
        let at = Timestamp::from_datetime(at);
        let is_ahead =
            self.order.schedule().starts_at == Some(at) && at.ms() > store::clock::now_ms();
        let has_tickets = !(self.state.kept.is_empty() && self.state.given.is_empty());
        Ok((is_ahead && has_tickets && !self.order.is_cancelled).then(|| self.write_reminder()))
    }

    pub(super) fn write_reminder(&self) -> BuyerMail {
        let subject = format!("{} – {}", self.say("mail-reminder"), self.order.concert_title);
        let mail = self.write(MailText { subject, text: self.say("mail-reminder-text") });
        BuyerMail { heading: self.say("mail-reminder"), ..mail }
    }

    /// Adds the concert and the link, in the buyer's language.
    pub(super) fn write(&self, MailText { subject, text }: MailText) -> BuyerMail {
        let (order, shop_zone) = (self.order, self.shop_zone);
        let zone = order.time_zone.as_ref();
        let clock = VenueClock { language: self.language(), zone, shop_zone };
        let mut concert = describe_concert(order, clock);
        if order.is_cancelled {
            concert.facts.clear();
        }

        let mut paragraphs = vec![text];
        if !self.state.given.is_empty() {
            paragraphs.push(self.say("mail-tell-owners"));
        }
        BuyerMail {
            subject: subject.clone(),
            details: if order.is_train { order.tier_title.clone() } else { String::new() },
            explanation: paragraphs.join("\n\n"),
            button: Some(order_button(self.language(), self.state, self.link)),
            notes: vec![self.say("mail-link")],
            ..BuyerMail::new(self.language(), subject, concert)
        }
    }

    fn language(&self) -> &PageLanguage {
        self.order.texts()
    }

    fn say(&self, id: &'static str) -> String {
        self.language().say(id).to_plain_text()
    }
}
