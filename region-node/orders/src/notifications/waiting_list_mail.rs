//! Texts of the mails of a waiting list. Each has a link to leave it. Pure.

use documents::concert_times::VenueClock;
use documents::mail::{BuyerMail, MailLink, MailedConcert};
use documents::price_texts::list_titles;
use documents::texts::PageLanguage;
use jiff::tz::TimeZone;
use region_api::TierName;
use region_api::wire::messages::MailText;
use region_api::wire::{Concert, ConcertState, WaitingListStatus};
use store::notifications::event::NotificationEvent;

use super::messages::mail::write_to_list;
use super::sql::order::ReservedOrder;
use crate::waiting_list::stored::StoredListEntry;

/// The parts that the mails about one entry share.
pub(super) struct WaitingListMail<'a> {
    pub(super) entry: &'a StoredListEntry,
    pub(super) shop_url: &'a str,
    pub(super) shop_zone: &'a TimeZone,
}

impl WaitingListMail<'_> {
    fn link(&self, language: &PageLanguage, step: &str) -> MailLink {
        let (concert, parameter) = (&self.entry.concert, self.entry.link.to_parameter());
        let url = format!("{}/concerts/{concert}/waiting-list/{step}?{parameter}", self.shop_url);
        MailLink::new(language, &format!("list-{step}"), &url)
    }

    /// Has the times and the place of the `wished` tickets, or the concert's if there are none.
    fn head(
        &self,
        language: &'static PageLanguage,
        concert: &Concert,
        wished: &[TierName],
    ) -> MailedConcert {
        let clock =
            VenueClock { language, zone: concert.time_zone.as_ref(), shop_zone: self.shop_zone };
        let head = MailedConcert::new(&self.entry.concert, &concert.title);
        let mut all = Vec::from_iter(wished.iter().map(|it| concert.ticket_schedule(it.as_str())));
        all.dedup();
        let mut head = head.on(all.first().unwrap_or(&concert.schedule()), clock);
        let others = all.iter().skip(1).flat_map(|it| clock.lines(it));
        for line in others.map(|it| it.to_plain_text()) {
            if !head.facts.iter().any(|known| known.contains(&line)) {
                head.facts.push(line);
            }
        }
        head
    }

    /// The first mail, or one about a new date or place. `None` if the entry does not wait any
    /// more. `concert` has all tiers.
    pub(super) fn about_entry(
        &self,
        event: NotificationEvent,
        concert: &Concert,
        wished: &[TierName],
    ) -> Option<BuyerMail> {
        let (entry, language) =
            (self.entry, PageLanguage::or_default(&self.entry.language).about(concert));
        let (heading, why, button) = match entry.status {
            _ if concert.state != ConcertState::Open => return None,
            WaitingListStatus::Unconfirmed => {
                ("list-to-confirm", "list-to-confirm-why", Some(self.link(language, "confirm")))
            }
            WaitingListStatus::Waiting if event == NotificationEvent::ListMoved => {
                ("mail-moved", "mail-moved-listed", None)
            }
            WaitingListStatus::Waiting => ("list-waiting", "list-waiting-why", None),
            WaitingListStatus::Offered | WaitingListStatus::Ended => return None,
        };

        let say = |id: &str| language.say(id).to_plain_text();
        let tiers = list_titles(concert, wished);
        let mut lines = vec![say(why)];
        lines.extend(entry.later_tiers.then(|| say("list-later-tiers")));
        Some(BuyerMail {
            details: format!("{} × {tiers}", entry.quantity),
            explanation: lines.join("\n"),
            notes: vec![say(if button.is_some() { "list-mail-ignore" } else { "list-free" })],
            button,
            leave: Some(self.link(language, "leave")),
            ..BuyerMail::new(language, say(heading), self.head(language, concert, wished))
        })
    }

    /// The entry's turn has passed. `None` if its buyer has changed it since.
    pub(super) fn about_passing(
        &self,
        concert: &Concert,
        wished: &[TierName],
    ) -> Option<BuyerMail> {
        let (entry, language) =
            (self.entry, PageLanguage::or_default(&self.entry.language).about(concert));
        let next = match entry.status {
            WaitingListStatus::Waiting => "list-passed-stays",
            WaitingListStatus::Ended => "list-passed-ended",
            WaitingListStatus::Unconfirmed | WaitingListStatus::Offered => return None,
        };

        let say = |id: &str| language.say(id).to_plain_text();
        let url = format!("{}/concerts/{}/waiting-list", self.shop_url, entry.concert);
        Some(BuyerMail {
            details: format!("{} × {}", entry.quantity, list_titles(concert, wished)),
            explanation: format!("{}\n{}", say(&entry.reason?.text_id()), say(next)),
            button: Some(MailLink::new(language, "list-title", &url)),
            leave: Some(self.link(language, "leave")),
            ..BuyerMail::new(language, say("list-passed"), self.head(language, concert, wished))
        })
    }

    /// An operator's message.
    pub(super) fn with_message(
        &self,
        mail: MailText,
        concert: &Concert,
        wished: &[TierName],
    ) -> BuyerMail {
        let language = PageLanguage::or_default(&self.entry.language).about(concert);
        let head = self.head(language, concert, wished);
        write_to_list(language, head, mail, self.link(language, "leave"))
    }

    /// The last mail: the concert is cancelled.
    pub(super) fn about_end(&self, concert: &Concert) -> BuyerMail {
        let language = PageLanguage::or_default(&self.entry.language).about(concert);
        let say = |id: &str| language.say(id).to_plain_text();
        BuyerMail {
            explanation: say("list-mail-cancelled"),
            leave: Some(self.link(language, "leave")),
            ..BuyerMail::new(language, say("concert-cancelled"), self.head(language, concert, &[]))
        }
    }

    /// Turns the mail about a hold into that of an offer. `link` has the key of the hold.
    pub(super) fn about_offer(
        &self,
        held: BuyerMail,
        order: &ReservedOrder,
        link: &str,
    ) -> BuyerMail {
        let language = order.texts();
        let clock =
            VenueClock { language, zone: order.time_zone.as_ref(), shop_zone: self.shop_zone };
        let deadline = order.hold_expires_at.map_or(language.say("mail-won-soon"), |at| {
            let id = if order.amount.amount == 0 { "mail-won-take" } else { "mail-won-pay" };
            language.fill(id, [("time", clock.sale_moment("day-and-time", at).into())])
        });

        let say = |id: &str| language.say(id).to_plain_text();
        let mut lines = vec![say("list-mail-turn"), deadline.to_plain_text()];
        lines.extend(self.entry.reason.map(|reason| say(&reason.text_id())));
        BuyerMail {
            details: held.details,
            explanation: lines.join("\n"),
            button: Some(MailLink::new(language, "list-open-offer", link)),
            notes: vec![say("list-mail-link")],
            leave: Some(self.link(language, "leave")),
            ..BuyerMail::new(language, say("list-offered"), held.concert)
        }
    }
}
