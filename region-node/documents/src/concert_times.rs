//! The times of a concert on pages, tickets and mails, as the clocks of its venue show them.
//!
//! Guests are at the venue for the concert, so its own times name no zone. They can be anywhere
//! during the sale, so those times do.

use jiff::ZonedDateTime;
use jiff::tz::TimeZone;
use region_api::venue_zone::{venue_time, zone_label};
use region_api::wire::Concert;
use region_api::wire::ticket_schedule::{OwnTimes, TicketSchedule};
use region_api::{Timestamp, VenueZone};

use crate::texts::{HtmlText, PageLanguage, clock_time};

/// Times less than this before or after the start need no date of their own.
const SAME_EVENING_MS: u64 = 12 * 3_600_000;
/// More windows than these do not fit on a ticket. It then names their first and last instant.
const LISTED_WINDOWS_MAX: usize = 4;

/// Formats the times of one concert.
#[derive(Clone, Copy)]
pub struct VenueClock<'a> {
    /// Language of the texts.
    pub language: &'a PageLanguage,
    /// Zone of the venue, if the concert names one.
    pub zone: Option<&'a VenueZone>,
    /// Applies to a concert without a zone.
    pub shop_zone: &'a TimeZone,
}

impl VenueClock<'_> {
    /// The time on the venue's clocks.
    pub fn local(self, at: Timestamp) -> ZonedDateTime {
        venue_time(self.zone, self.shop_zone, at)
    }

    /// ISO 8601 with the venue's offset, such as `2027-06-12T20:00:00+02:00`.
    pub fn iso_time(self, at: Timestamp) -> String {
        self.local(at).strftime("%Y-%m-%dT%H:%M:%S%:z").to_string()
    }

    /// Hours and minutes of a time of the sale, such as "10:00 PDT".
    pub fn sale_clock(self, at: Timestamp) -> String {
        let at = self.local(at);
        match self.zone {
            Some(_) => format!("{} {}", at.strftime("%H:%M"), zone_label(&at)),
            None => clock_time(&at),
        }
    }

    /// Fills a text about a time of the sale.
    pub fn sale_moment(self, id: &str, at: Timestamp) -> HtmlText {
        self.language.moment_with_clock(id, &self.local(at), self.sale_clock(at))
    }

    /// Such as "Saturday 12 June 2027, 20:00 – 22:30 (doors open 19:00)"; `None` without a date.
    pub fn schedule(self, concert: &Concert) -> Option<HtmlText> {
        self.schedule_of(concert.starts_at, concert.ends_at, concert.doors_open_at)
    }

    /// A line for each window of a ticket, or one for its trip. None if it has the concert's times.
    pub fn own_lines(self, schedule: &TicketSchedule) -> Vec<HtmlText> {
        let Some(own) = &schedule.own else { return Vec::new() };
        let (id, spans) = match own {
            OwnTimes::Windows(all) if all.len() <= LISTED_WINDOWS_MAX => {
                ("pass-valid", all.clone())
            }
            OwnTimes::Windows(_) => ("pass-valid", Vec::from_iter(own.span())),
            OwnTimes::Trip { times, .. } => ("trip-times", vec![*times]),
        };
        let doors = schedule.doors_open_at;
        let times = spans.iter().filter_map(|it| self.times(Some(it.from), Some(it.until), doors));
        times.map(|when| self.language.fill(id, [("when", when.into())])).collect()
    }

    /// These lines, or else the times of the concert.
    pub fn lines(self, schedule: &TicketSchedule) -> Vec<HtmlText> {
        let TicketSchedule { starts_at, ends_at, doors_open_at, .. } = *schedule;
        match schedule.own {
            Some(_) => self.own_lines(schedule),
            None => Vec::from_iter(self.schedule_of(starts_at, ends_at, doors_open_at)),
        }
    }

    /// The same in one line.
    pub fn line(self, schedule: &TicketSchedule) -> Option<HtmlText> {
        self.lines(schedule).into_iter().reduce(|all, next| HtmlText::joined(&all, " · ", &next))
    }

    /// Like [`Self::schedule`], from the times alone.
    pub fn schedule_of(
        self,
        starts_at: Option<Timestamp>,
        ends_at: Option<Timestamp>,
        doors_open_at: Option<Timestamp>,
    ) -> Option<HtmlText> {
        // The text of a train says that its start is not the departure from a later stop.
        let when = self.times(starts_at, ends_at, doors_open_at)?;
        Some(self.language.fill("schedule", [("when", when.into())]))
    }

    fn times(
        self,
        starts_at: Option<Timestamp>,
        ends_at: Option<Timestamp>,
        doors_open_at: Option<Timestamp>,
    ) -> Option<HtmlText> {
        let (language, starts_at) = (self.language, starts_at?);
        let beside_start = |at: Timestamp| match at.ms().abs_diff(starts_at.ms()) {
            0..SAME_EVENING_MS => HtmlText::escape(&clock_time(&self.local(at))),
            _ => language.day_and_time(&self.local(at)),
        };

        let mut text = language.day_and_time(&self.local(starts_at));
        if let Some(end) = ends_at.map(beside_start) {
            text = HtmlText::joined(&text, " – ", &end);
        }
        if let Some(doors) = doors_open_at.map(beside_start) {
            text = language.fill("with-doors", [("when", text.into()), ("doors", doors.into())]);
        }
        Some(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::concert;

    #[test]
    fn times_are_those_of_the_venue_and_only_those_of_the_sale_name_the_zone() {
        let (zone, shop_zone) = ("America/Los_Angeles".parse().ok(), &TimeZone::UTC);
        let language = PageLanguage::by_tag("en").unwrap();
        let clock = VenueClock { language, zone: zone.as_ref(), shop_zone };
        for (ends, doors, rest) in [
            ("", "", ""),
            ("2031-06-13T08:00:00Z", "2031-06-13T02:00:00Z", " – 01:00 (doors open 19:00)"),
            ("2031-06-15T06:00:00Z", "", " – Saturday 14 June 2031, 23:00"),
        ] {
            let [starts_at, ends_at, doors_open_at] =
                ["2031-06-13T03:00:00Z", ends, doors].map(|text| text.parse().ok());
            let text = clock.schedule(&Concert { starts_at, ends_at, doors_open_at, ..concert() });
            assert_eq!(text.unwrap().to_string(), format!("Thursday 12 June 2031, 20:00{rest}"));
        }
        let opening = clock.sale_moment("opening", "2031-03-07T18:00:00Z".parse().unwrap());
        assert_eq!(opening.to_string(), "Friday 7 March 2031 at 10:00 PST");
    }
}
