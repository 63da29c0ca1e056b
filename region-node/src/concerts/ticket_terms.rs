//! What buyers can do with a ticket that they do not need: return it, or transfer it. Pure.

use documents::sale_terms::SaleTerms;
use documents::texts::HtmlText;
use region_api::Timestamp;
use region_api::wire::ticket_schedule::TicketSchedule;
use region_api::wire::{Concert, ConcertState};

use crate::pages::frame::{PageFrame, PageRequest};

/// The terms of a concert that has an end or a condition for returns, or allows transfers.
#[derive(Default)]
pub(crate) struct TicketTerms {
    /// While returns are possible. Empty for other concerts, whose pages have no terms.
    before: Vec<HtmlText>,
    /// The end of returns, and the terms from then on.
    after: Option<(Timestamp, Vec<HtmlText>)>,
    /// Says that tickets can be transferred, until this time.
    transfer: Option<(Timestamp, HtmlText)>,
    /// Says that the codes come later, until this time.
    late_codes: Option<(Timestamp, HtmlText)>,
    /// Whether each ticket needs a name.
    pub(crate) is_named: bool,
}

impl TicketTerms {
    /// `ticket` is the schedule of one ticket; without it, the terms are those of all tickets.
    pub(super) fn of(
        request: &PageRequest<'_>,
        concert: &Concert,
        ticket: Option<&TicketSchedule>,
    ) -> Self {
        let late_codes = announce_late_codes(request, concert, ticket);
        let is_named = concert.named && concert.state != ConcertState::Cancelled;
        let has_terms = concert.transferable
            || concert.refundable_if_wanted
            || concert.refundable_until.is_some();
        if !has_terms || concert.state == ConcertState::Cancelled {
            return Self { late_codes, is_named, ..Self::default() };
        }

        let terms = SaleTerms { clock: request.venue_clock(concert), concert, ticket };
        let schedule = ticket.cloned().or((!concert.has_own_times()).then(|| concert.schedule()));
        let transfers_end = schedule.and_then(|it| it.admission_start());
        let transfer = || match transfers_end {
            Some(at) => (at, terms.with_time("ticket-terms-transfer-until", at)),
            None => (Timestamp::MAX, request.language().say("ticket-terms-transfer")),
        };
        Self {
            late_codes,
            is_named,
            after: terms.returns_end().map(|at| (at, vec![terms.ended_returns(at)])),
            before: terms.open_returns(),
            transfer: concert.transferable.then(transfer),
        }
    }

    /// The sentence about late codes at the time of a page.
    pub(crate) fn late_codes(&self, page: &PageFrame<'_>) -> Option<&HtmlText> {
        self.late_codes.as_ref().filter(|(until, _)| page.now < *until).map(|(_, text)| text)
    }

    /// The sentences at the time of a page.
    pub(crate) fn lines(&self, page: &PageFrame<'_>) -> Option<Vec<&HtmlText>> {
        let returns = match &self.after {
            Some((end, lines)) if *end <= page.now => lines,
            _ => &self.before,
        };
        let transfer = self.transfer.iter().filter(|(end, _)| page.now < *end);
        let lines = Vec::from_iter(returns.iter().chain(transfer.map(|(_, text)| text)));
        (!lines.is_empty()).then_some(lines)
    }
}

fn announce_late_codes(
    request: &PageRequest<'_>,
    concert: &Concert,
    ticket: Option<&TicketSchedule>,
) -> Option<(Timestamp, HtmlText)> {
    let before_ms = concert.codes_before_ms.filter(|_| concert.state != ConcertState::Cancelled)?;
    if ticket.is_none() && concert.has_own_times() {
        return Some((Timestamp::MAX, request.language().say("late-codes-own")));
    }
    let schedule = ticket.cloned().unwrap_or_else(|| concert.schedule());
    let at = schedule.code_from(Some(before_ms), concert.as_of.ms())?;
    let time = request.venue_clock(concert).sale_moment("day-and-time", at);
    Some((at, request.language().fill("late-codes-when", [("time", time.into())])))
}
