//! The mail with a message or a reminder.

use super::sql::{MESSAGE_OF_MAIL, MessageTextRow};
use crate::notifications::buyer_mail::{BuyerMail, venue_lines};
use crate::notifications::sql::order::ReservedOrder;
use documents::concert_times::VenueClock;
use documents::order_state::OrderState;
use documents::texts::{HtmlText, PageLanguage};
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
        let is_ahead = self.order.starts_at == Some(at) && at.ms() > store::clock::now_ms();
        let has_tickets = !(self.state.kept.is_empty() && self.state.given.is_empty());
        Ok((is_ahead && has_tickets && !self.order.is_cancelled).then(|| self.write_reminder()))
    }

    pub(super) fn write_reminder(&self) -> BuyerMail {
        let subject = format!("{} – {}", self.say("mail-reminder"), self.order.concert_title);
        self.write(MailText { subject, text: self.say("mail-reminder-text") })
    }

    /// Adds the concert and the link, in the buyer's language.
    pub(super) fn write(&self, MailText { subject, text }: MailText) -> BuyerMail {
        let (order, shop_zone) = (self.order, self.shop_zone);
        let zone = order.time_zone.as_ref();
        let clock = VenueClock { language: self.language(), zone, shop_zone };
        let when = clock.schedule_of(order.starts_at, order.ends_at, order.doors_open_at);
        let mut facts = vec![order.concert_title.clone()];
        if !order.is_cancelled {
            facts.extend(when.as_ref().map(HtmlText::to_plain_text));
            facts.push(venue_lines(&order.venue, &order.address));
        }

        let mut paragraphs = vec![text, facts.join("\n").trim_end().to_owned()];
        if !self.state.given.is_empty() {
            paragraphs.push(self.say("mail-tell-owners"));
        }
        paragraphs.push(format!("{}\n{}\n", self.link, self.say("mail-link")));
        BuyerMail { subject, text: paragraphs.join("\n\n"), has_tickets: false }
    }

    fn language(&self) -> &PageLanguage {
        PageLanguage::by_tag(&self.order.language).unwrap_or(&PageLanguage::all()[0])
    }

    fn say(&self, id: &'static str) -> String {
        self.language().say(id).to_plain_text()
    }
}
