//! Texts of the mails about an entry of a draw that has not won. Pure.

use super::sql::draw_entry::MailedEntry;
use documents::concert_times::VenueClock;
use documents::mail::{BuyerMail, MailInvitation, MailLink, MailedConcert};
use documents::texts::PageLanguage;
use jiff::tz::TimeZone;
use store::notifications::event::NotificationEvent;

/// Writes the mail to a reserve or a loser. `link` leads to the page that checks the draw. `None`
/// for a reserve who does not wait any more.
pub(super) fn write_mail(
    event: NotificationEvent,
    entry: &MailedEntry,
    link: &str,
    time_zone: &TimeZone,
) -> Option<BuyerMail> {
    let language = PageLanguage::or_default(&entry.language);
    let (heading, why, money) = match (event, entry.has_card) {
        (NotificationEvent::DrawReserve, _) if entry.is_decided => return None,
        (NotificationEvent::DrawReserve, Some(_)) => {
            ("mail-reserve", "mail-reserve-why", "mail-reserve-card")
        }
        (NotificationEvent::DrawReserve, None) => {
            ("mail-reserve", "mail-reserve-why", "not-charged")
        }
        (_, Some(false)) => ("mail-no-card", "mail-no-card-why", "not-charged"),
        (_, Some(true)) => ("mail-lost", "mail-lost-why", "mail-lost-card"),
        (_, None) => ("mail-lost", "mail-lost-why", "not-charged"),
    };
    let why = match why {
        "mail-lost-why" if entry.was_skipped => "draw-why-skipped",
        "mail-reserve-why" if entry.was_skipped => "mail-reserve-skipped",
        why => why,
    };

    let say = |id| language.say(id).to_plain_text();
    let clock = VenueClock { language, zone: entry.time_zone.as_ref(), shop_zone: time_zone };
    let when = clock.schedule_of(entry.starts_at, entry.ends_at, entry.doors_open_at);
    let concert = MailedConcert::new(&entry.concert, &entry.concert_title);
    let [heading, why, money, check] = [heading, why, money, "mail-check-draw"].map(say);
    Some(BuyerMail {
        explanation: format!("{why}\n{money}\n\n{check}"),
        button: Some(MailLink::new(language, "mail-open-entry", link)),
        ..BuyerMail::new(language, heading, concert.at(when, &entry.venue, &entry.address))
    })
}

/// Adds the link that enters the waiting list with the place of the drawn number.
pub(super) fn invite_to_list(mail: &mut BuyerMail, link: &str) {
    let language = PageLanguage::or_default(&mail.language);
    let say = |id| language.say(id).to_plain_text();
    mail.invitation = Some(MailInvitation {
        text: format!("{} {}", say("list-why"), say("list-keeps-place")),
        link: MailLink::new(language, "list-enter", link),
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use NotificationEvent::{DrawLost, DrawReserve};
    use expect_test::expect;

    fn entry(language: &str, has_card: Option<bool>) -> MailedEntry {
        MailedEntry {
            concert: "rock".into(),
            concert_title: "Rock & Roll".into(),
            venue: "Tidal Hall".into(),
            address: String::new(),
            starts_at: Some("2027-06-12T18:00:00Z".parse().unwrap()),
            ends_at: None,
            doors_open_at: None,
            time_zone: None,
            has_card,
            has_list: false,
            is_decided: false,
            was_skipped: false,
            signed_id: "abc".into(),
            email: "ann@example.org".into(),
            language: language.into(),
        }
    }

    fn write(event: NotificationEvent, entry: &MailedEntry) -> Option<String> {
        let link = "https://tickets.example/r/abc/draw";
        write_mail(event, entry, link, &TimeZone::UTC).map(|mail| mail.text())
    }

    #[test]
    fn a_loser_is_told_that_nothing_is_charged_and_where_to_check_the_draw() {
        expect![[r#"
            Sorry, you have not won in the draw

            Rock & Roll
            Saturday 12 June 2027, 18:00 UTC
            Tidal Hall

            Everybody got a random number, and the lowest numbers chose first.
            No tickets were left for your entry.
            You have not been charged. We delete your saved card when the sale ends.

            See your entry and check that the draw was fair:

            https://tickets.example/r/abc/draw
        "#]]
        .assert_eq(&write(DrawLost, &entry("en", Some(true))).unwrap());
        expect![[r#"
            很遗憾，您未中签

            Rock & Roll
            2027 年 6 月 12 日（周六）18:00 UTC
            Tidal Hall

            每个人都获得一个随机号码，号码小的先选。轮到您时已没有符合要求的票。
            您没有被扣款。

            查看您的报名，并验证抽签是否公平：

            https://tickets.example/r/abc/draw
        "#]]
        .assert_eq(&write(DrawLost, &entry("zh-Hans", None)).unwrap());
        let without_card = write(DrawLost, &entry("en", Some(false))).unwrap();
        assert!(without_card.starts_with("Your entry was not in the draw"), "{without_card}");
    }

    #[test]
    fn an_entrant_of_a_skipped_region_reads_the_true_cause() {
        for event in [DrawLost, DrawReserve] {
            let text = write(event, &MailedEntry { was_skipped: true, ..entry("en", None) });
            assert!(text.as_ref().unwrap().contains("The draw went on without it"), "{text:?}");
        }
    }

    #[test]
    fn a_reserve_gets_a_mail_only_while_it_waits() {
        let text = write(DrawReserve, &entry("en", Some(true))).unwrap();
        assert!(text.starts_with("You are a reserve in the draw\n"), "{text}");
        assert!(text.contains("We do not charge your saved card."), "{text}");
        let located = MailedEntry { address: "1 <Quay> & Pier".into(), ..entry("en", None) };
        assert!(write(DrawReserve, &located).unwrap().contains("Tidal Hall\n1 <Quay> & Pier\n\n"));
        let served = MailedEntry { is_decided: true, ..entry("en", None) };
        assert_eq!(write(DrawReserve, &served), None);
    }
}
