//! Takes the tickets out of a mail while their codes are withheld, and promises another mail.

use super::BuyerMailer;
use crate::notifications::sql::codes_mails::{self, CodesRecipient};
use crate::notifications::sql::order::ReservedOrder;
use documents::concert_times::VenueClock;
use documents::mail::BuyerMail;
use documents::texts::PageLanguage;
use region_api::Timestamp;
use region_api::wire::Concert;
use store::db::DbError;

impl BuyerMailer {
    /// Like [`Self::withhold_codes`], but changes nothing if the order has its codes.
    pub(super) async fn withhold_codes_of_order(
        &self,
        mail: &mut BuyerMail,
        concert: &Concert,
        order: &ReservedOrder,
    ) -> Result<bool, DbError> {
        let before_ms = concert.codes_before_ms.filter(|_| !order.is_of_box_office);
        let at = order.schedule().code_from(before_ms, self.catalog.now_ms());
        let (Some(at), Some(&first_ticket)) = (at, order.tickets.first()) else { return Ok(true) };
        let to = CodesRecipient::Buyer { first_ticket };
        self.withhold_codes(mail, concert, order.concert_version, to, at).await
    }

    /// Makes a mail with tickets name the time `at` instead. Returns `false` for the mail that says
    /// that the codes are ready: it is too early, and waits for that time.
    pub(super) async fn withhold_codes(
        &self,
        mail: &mut BuyerMail,
        concert: &Concert,
        concert_version: i64,
        to: CodesRecipient,
        at: Timestamp,
    ) -> Result<bool, DbError> {
        codes_mails::promise(&self.db, to, at, concert_version).await?;
        let language = PageLanguage::or_default(&mail.language).about(concert);
        let zone = concert.time_zone.as_ref();
        let clock = VenueClock { language, zone, shop_zone: &self.time_zone };
        mail.explanation = explain_without_codes(&mail.explanation, clock, at);
        Ok(std::mem::take(&mut mail.has_tickets))
    }
}

/// Replaces the lines about the codes and the attached file.
fn explain_without_codes(explanation: &str, clock: VenueClock<'_>, at: Timestamp) -> String {
    let language = clock.language;
    let say = |id: &str| language.say(id).to_plain_text();
    let how = |count: u64| language.fill("sold-how", [("quantity", count.into())]).to_plain_text();
    let untrue = [how(1), how(2), say("mail-attached")];
    let kept = explanation.lines().filter(|line| untrue.iter().all(|it| it != line));
    let kept = kept.map(|line| line.replace(&say("mail-moved-sold"), &say("late-codes-valid")));

    let time = clock.sale_moment("day-and-time", at);
    let when = language.fill("late-codes-when", [("time", time.into())]).to_plain_text();
    Vec::from_iter([when, say("late-codes-keep")].into_iter().chain(kept)).join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use jiff::tz::TimeZone;

    #[test]
    fn a_mail_without_codes_names_their_time_and_no_file() {
        let at = "2031-06-10T18:00:00Z".parse().unwrap();
        for tag in ["en", "de", "fr", "es", "pt", "ja", "zh-Hans"] {
            for is_train in [false, true] {
                let language = PageLanguage::or_default(tag).for_train(is_train);
                let clock = VenueClock { language, zone: None, shop_zone: &TimeZone::UTC };
                let how = language.fill("sold-how", [("quantity", 4_u64.into())]);
                let lines = [how, language.say("mail-attached"), language.say("mail-moved-sold")];
                let whole = lines.map(|it| it.to_plain_text()).join("\n") + "\nOrder 7";

                let text = explain_without_codes(&whole, clock, at);
                let [when, _, valid, number] = Vec::from_iter(text.lines())[..] else {
                    panic!("{text}")
                };
                assert!(when.contains("2031") && when.contains("18:00"), "{when}");
                assert_eq!(valid, language.say("late-codes-valid").to_plain_text());
                assert_eq!(number, "Order 7");
            }
        }
    }
}
