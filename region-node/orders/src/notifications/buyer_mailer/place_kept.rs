//! The mail "Come back, your place is kept", to a waiting buyer who is away.

use documents::concert_times::VenueClock;
use documents::mail::{BuyerMail, MailLink, MailedConcert};
use documents::texts::PageLanguage;
use store::db::DbError;

use super::BuyerMailer;
use crate::limits::UNCONFIRMED_MAILS_PER_MAILBOX;
use crate::notifications::sql::away_buyer::{AWAY_BUYER, AwayBuyer};
use crate::notifications::sql::delivery::{ClaimedNotification, DeliveryResult};

impl BuyerMailer {
    /// Has the strictest limit, so that the mailbox keeps room for the mail about a hold.
    pub(super) async fn deliver_place_kept(
        &self,
        notification: &ClaimedNotification,
    ) -> Result<DeliveryResult, DbError> {
        let ClaimedNotification { concert_id, entry, .. } = notification;
        let row = self.db.query_opt(AWAY_BUYER.sql, &[concert_id, entry]).await?;
        let Some(buyer) = row.as_ref().map(AwayBuyer::read) else {
            return Ok(DeliveryResult::Obsolete);
        };
        let concert = match self.reads.load_concert(&self.catalog, &buyer.concert).await {
            Ok(concert) => concert.translated(&buyer.language),
            Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
        };

        let language = PageLanguage::or_default(&buyer.language);
        let zone = concert.time_zone.as_ref();
        let clock = VenueClock { language, zone, shop_zone: &self.time_zone };
        let head =
            MailedConcert::new(&buyer.concert, &concert.title).on(&concert.schedule(), clock);
        let mail = write_mail(language, head, &self.link(&buyer.signed_id, "", &buyer.email));
        self.send_within(UNCONFIRMED_MAILS_PER_MAILBOX, notification, &buyer.email, mail).await
    }
}

fn write_mail(language: &'static PageLanguage, concert: MailedConcert, link: &str) -> BuyerMail {
    let say = |id: &str| language.say(id).to_plain_text();
    BuyerMail {
        explanation: say("mail-place-kept-why"),
        button: Some(MailLink::new(language, "back-to-queue", link)),
        notes: vec![say("mail-other-browser")],
        ..BuyerMail::new(language, say("mail-place-kept"), concert)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mail_promises_the_place_but_no_ticket_and_leads_to_the_queue() {
        let link = "https://tickets.example/r/abc?key=1";
        let concert = MailedConcert::new("rock", "Rock & Roll");
        let text = write_mail(PageLanguage::or_default("en"), concert, link).text();
        assert!(text.starts_with("Come back, your place is kept\n"), "{text}");
        for part in ["people who are there", "cannot promise", link, "another browser"] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }
}
