//! The mail with a message or a reminder.

use super::sql::{MESSAGE_OF_MAIL, MessageTextRow};
use crate::notifications::buyer_mail::{describe_concert, order_button};
use crate::notifications::sql::order::ReservedOrder;
use documents::concert_times::VenueClock;
use documents::mail::{BuyerMail, MailLink, MailedConcert};
use documents::order_state::OrderState;
use documents::texts::PageLanguage;
use jiff::tz::TimeZone;
use region_api::Timestamp;
use region_api::wire::Concert;
use region_api::wire::messages::{MailText, MessageAudience};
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
            return Ok(Some(self.write(MailText::new(subject, text))));
        }
        let at = Timestamp::from_datetime(at);
        let is_ahead =
            self.order.schedule().starts_at == Some(at) && at.ms() > store::clock::now_ms();
        let has_tickets = !(self.state.kept.is_empty() && self.state.given.is_empty());
        Ok((is_ahead && has_tickets && !self.order.is_cancelled).then(|| self.write_reminder()))
    }

    pub(super) fn write_reminder(&self) -> BuyerMail {
        let subject = format!("{} – {}", self.say("mail-reminder"), self.order.concert_title);
        let mail = self.write(MailText::new(subject, self.say("mail-reminder-text")));
        BuyerMail { heading: self.say("mail-reminder"), ..mail }
    }

    /// Adds the concert and the link, in the buyer's language.
    pub(super) fn write(&self, MailText { subject, text, .. }: MailText) -> BuyerMail {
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
        let mail = MailText::new(subject, paragraphs.join("\n\n"));
        let button = order_button(self.language(), self.state, self.link);
        BuyerMail {
            details: if order.is_train { order.tier_title.clone() } else { String::new() },
            ..write_to_buyer(self.language(), concert, mail, button)
        }
    }

    fn language(&self) -> &PageLanguage {
        self.order.texts()
    }

    fn say(&self, id: &'static str) -> String {
        self.language().say(id).to_plain_text()
    }
}

fn write_text(language: &PageLanguage, concert: MailedConcert, mail: MailText) -> BuyerMail {
    let MailText { subject, text: explanation, .. } = mail;
    let plain = BuyerMail::new(language, subject.clone(), concert);
    BuyerMail { subject, explanation, ..plain }
}

fn write_to_buyer(
    language: &PageLanguage,
    concert: MailedConcert,
    mail: MailText,
    button: MailLink,
) -> BuyerMail {
    let notes = vec![language.say("mail-link").to_plain_text()];
    BuyerMail { button: Some(button), notes, ..write_text(language, concert, mail) }
}

/// A message for somebody on the waiting list, who has no ticket and no order.
pub(crate) fn write_to_list(
    language: &PageLanguage,
    concert: MailedConcert,
    mail: MailText,
    leave: MailLink,
) -> BuyerMail {
    let notes = vec![language.say("list-mail-why").to_plain_text()];
    BuyerMail { leave: Some(leave), notes, ..write_text(language, concert, mail) }
}

/// A message as its audience gets it, except that `link` stands for each personal one.
pub fn write_example(
    concert: &Concert,
    mail: MailText,
    language: &str,
    link: &str,
    shop_zone: &TimeZone,
) -> BuyerMail {
    let language = PageLanguage::or_default(language).about(concert);
    let concert = concert.clone().translated(&language.tag);
    let clock = VenueClock { language, zone: concert.time_zone.as_ref(), shop_zone };
    let schedule = match &mail.to {
        MessageAudience::Tier(tier) => concert.ticket_schedule(tier.as_str()),
        MessageAudience::Buyers | MessageAudience::WaitingList => concert.schedule(),
    };
    let head = MailedConcert::new(concert.concert.as_str(), &concert.title).on(&schedule, clock);

    if mail.to == MessageAudience::WaitingList {
        return write_to_list(language, head, mail, MailLink::new(language, "list-leave", link));
    }
    write_to_buyer(language, head, mail, MailLink::new(language, "mail-open-tickets", link))
}
