//! The sentences for tickets that are all on hold. Pure.

use documents::texts::HtmlText;
use region_api::Timestamp;
use region_api::wire::Concert;

use crate::pages::frame::PageRequest;

/// The text `id`, and when unpaid tickets come back.
pub(crate) fn describe_holds(
    request: &PageRequest<'_>,
    concert: &Concert,
    id: &str,
    until: Timestamp,
) -> HtmlText {
    let when = with_end_of_holds(request, concert, "on-hold-until", until);
    HtmlText::joined(&request.language().say(id), " ", &when)
}

/// Fills in the venue's time, with its day unless that is today.
pub(super) fn with_end_of_holds(
    request: &PageRequest<'_>,
    concert: &Concert,
    id: &str,
    until: Timestamp,
) -> HtmlText {
    let clock = request.venue_clock(concert);
    let time = match clock.local(until).date() == clock.local(concert.as_of).date() {
        true => HtmlText::escape(&clock.sale_clock(until)),
        false => clock.sale_moment("short-day-and-time", until),
    };
    request.language().fill(id, [("time", time.into())])
}
