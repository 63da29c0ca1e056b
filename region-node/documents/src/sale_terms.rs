//! What buyers must read before they order, and get again in the order's mail: that they cannot
//! withdraw, when they can return tickets, and the concert's conditions.

use region_api::Timestamp;
use region_api::wire::Concert;
use region_api::wire::ticket_schedule::TicketSchedule;

use crate::concert_times::VenueClock;
use crate::texts::HtmlText;

/// The European Economic Area and the United Kingdom. Their sellers must say that there is no right
/// of withdrawal (Directive 2011/83/EU, Articles 6(1)(k) and 16(l)).
const NOTICE_COUNTRIES: [&str; 31] = [
    "AT", "BE", "BG", "CY", "CZ", "DE", "DK", "EE", "ES", "FI", "FR", "GB", "GR", "HR", "HU", "IE",
    "IS", "IT", "LI", "LT", "LU", "LV", "MT", "NL", "NO", "PL", "PT", "RO", "SE", "SI", "SK",
];

/// Whether a seller in this country must tell buyers that they cannot withdraw.
pub fn owes_withdrawal_notice(country: Option<&str>) -> bool {
    country.is_some_and(|country| NOTICE_COUNTRIES.contains(&country))
}

/// The terms of one order.
#[derive(Clone, Copy)]
pub struct SaleTerms<'a> {
    /// Has the language of the texts.
    pub clock: VenueClock<'a>,
    /// In that language.
    pub concert: &'a Concert,
    /// The schedule of the order's tickets. Without it, the terms are those of all tickets.
    pub ticket: Option<&'a TicketSchedule>,
}

impl SaleTerms<'_> {
    /// The paragraphs that stand before the button. The exception from the right of withdrawal
    /// needs a date, and passenger transport is outside that law.
    pub fn paragraphs(self, owes_notice: bool, now: Timestamp) -> Vec<HtmlText> {
        let (language, concert) = (self.clock.language, self.concert);
        let has_date = self.ticket.map_or(concert.starts_at, |ticket| ticket.starts_at).is_some();
        let notice = (owes_notice && has_date && !concert.is_train()).then(|| {
            let returns = match self.returns_end() {
                Some(end) if end <= now => vec![self.ended_returns(end)],
                _ => self.open_returns(),
            };
            let join = |all, sentence| HtmlText::joined(&all, " ", sentence);
            returns.iter().fold(language.say("no-withdrawal"), join)
        });

        let mut lines = concert.conditions.lines().filter(|line| !line.trim().is_empty());
        let first = lines.next().map(|it| language.fill("conditions", [("conditions", it.into())]));
        notice.into_iter().chain(first).chain(lines.map(HtmlText::escape)).collect()
    }

    fn has_many_ends(self) -> bool {
        self.concert.refundable && self.ticket.is_none() && self.concert.has_own_times()
    }

    /// `None` if returns have no end, or are never possible.
    pub fn returns_end(self) -> Option<Timestamp> {
        let until = self.concert.refundable_until;
        let end = match self.ticket {
            _ if self.has_many_ends() => until,
            Some(ticket) => ticket.returns_end(until),
            None => self.concert.schedule().returns_end(until),
        };
        end.filter(|_| self.concert.refundable)
    }

    /// The sentences about returns before their end.
    pub fn open_returns(self) -> Vec<HtmlText> {
        let (language, concert) = (self.clock.language, self.concert);
        let returns = match (self.returns_end(), self.has_many_ends()) {
            (Some(at), true) => self.with_time("ticket-terms-return-own-until", at),
            (None, true) => language.say("ticket-terms-return-own"),
            (Some(at), false) => self.with_time("ticket-terms-return-until", at),
            (None, false) if concert.refundable => language.say("ticket-terms-return"),
            (None, false) => language.say("ticket-terms-return-never"),
        };
        let demand = match concert.waiting_list_hold_ms {
            Some(_) => "ticket-terms-return-if-listed",
            None => "ticket-terms-return-if-wanted",
        };
        let condition = concert.refundable_if_wanted.then(|| language.say(demand));
        [returns].into_iter().chain(condition).collect()
    }

    /// The sentence from the end of returns on.
    pub fn ended_returns(self, end: Timestamp) -> HtmlText {
        self.with_time("ticket-terms-return-ended", end)
    }

    /// The text `id` with a time at the venue.
    pub fn with_time(self, id: &str, at: Timestamp) -> HtmlText {
        let time = self.clock.sale_moment("day-and-time", at);
        self.clock.language.fill(id, [("time", time.into())])
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::{concert, now};
    use crate::texts::PageLanguage;
    use jiff::tz::TimeZone;

    fn read(concert: &Concert, country: &str) -> String {
        let zone = TimeZone::get("UTC").unwrap();
        let clock = VenueClock { language: &PageLanguage::all()[0], zone: None, shop_zone: &zone };
        let terms = SaleTerms { clock, concert, ticket: None };
        let paragraphs = terms.paragraphs(owes_withdrawal_notice(Some(country)), now());
        Vec::from_iter(paragraphs.iter().map(ToString::to_string)).join("|")
    }

    #[test]
    fn the_notice_needs_a_european_seller_and_an_event_with_a_date() {
        let starts_at = Some(now().plus_ms(86_400_000));
        let dated = Concert { starts_at, refundable: false, ..concert() };
        for country in ["DE", "NO", "GB"] {
            let notice = read(&dated, country);
            assert!(notice.starts_with("You have no statutory right of withdrawal"), "{notice}");
            assert!(notice.ends_with(". Tickets cannot be returned."), "{notice}");
        }
        assert_eq!([read(&dated, "CH"), read(&dated, "US")], ["", ""]);
        assert_eq!(read(&Concert { starts_at: None, ..dated.clone() }, "DE"), "");
        let stops = vec!["Berlin".to_owned(), "Erfurt".to_owned()];
        assert_eq!(read(&Concert { stops, ..dated.clone() }, "DE"), "");

        for (ends_in_ms, returns) in [(1, "You can return tickets"), (0, "Returns ended on")] {
            let refundable_until = Some(now().plus_ms(ends_in_ms));
            let concert = Concert { refundable: true, refundable_until, ..dated.clone() };
            assert!(read(&concert, "DE").contains(returns), "{returns}");
        }
    }

    #[test]
    fn conditions_keep_their_paragraphs_and_stay_text() {
        let concert = Concert { conditions: "No <b>dogs</b>\n\n18 & older".into(), ..concert() };
        assert_eq!(read(&concert, "US"), "Conditions: No &lt;b&gt;dogs&lt;/b&gt;|18 &amp; older");
    }
}
