//! What `/me` says about tickets that were transferred, by the visitor or to the visitor.

use documents::seat_texts::SeatTexts;
use documents::texts::HtmlText;
use region_api::wire::{Reservation, Ticket, TicketStatus};

use crate::app::AppState;
use crate::concerts::concert_view::{ListRow, RowDate, venue_or_trip};
use crate::pages::frame::PageRequest;
use crate::pages::poster::Poster;
use crate::tickets::seat_view::name_kept_seats;
use crate::tickets::ticket_view::{count_given_away, ticket_link};

/// The row of an order, which does not count the tickets that other people have now.
pub(super) fn note_given_away(
    request: &PageRequest<'_>,
    row: ListRow,
    order: &Reservation,
    tickets: &[Ticket],
) -> ListRow {
    let own = tickets.iter().filter(|ticket| ticket.reservation == order.reservation);
    let given = count_given_away(own, &order.refunded_tickets);
    if given == 0 {
        return row;
    }
    let kept = usize::from(order.quantity).saturating_sub(order.refunded_tickets.len() + given);
    let (state, id) = if kept == 0 { ("ended", "mine-given") } else { ("sold", "mine-some-given") };
    let status = request.language().fill(id, [("quantity", kept.into()), ("given", given.into())]);
    let given_away = tickets.iter().filter(|ticket| ticket.is_given_away()).map(|it| it.ticket);
    let seats = name_kept_seats(request.language(), order, &Vec::from_iter(given_away));
    ListRow { state, seats, status, ..row }
}

/// A row for each ticket from another person's order, by the date of its concert.
pub(super) async fn received_rows(
    app: &AppState,
    request: &PageRequest<'_>,
    tickets: &[Ticket],
) -> Vec<ListRow> {
    let mut rows = Vec::new();
    for ticket in tickets.iter().filter(|ticket| ticket.is_of_other_order()) {
        let view = app.catalog.find(ticket.concert.as_str()).await.ok().flatten();
        let concert = view.map(|view| {
            view.whole_concert(app.catalog.now_ms()).translated(&request.language().tag)
        });
        let concert = concert.as_ref();
        let (state, status) = match ticket.status {
            TicketStatus::Void => ("ended", "ticket-void"),
            TicketStatus::Valid | TicketStatus::Used => ("sold", "mine-received"),
        };
        rows.push(ListRow {
            state,
            date: concert.and_then(|concert| RowDate::of(request, concert, Some(&ticket.tier))),
            poster: concert.map(|concert| Poster::of(request, concert)),
            link: Some(ticket_link(request, ticket, "")),
            title: HtmlText::escape(concert.map_or(ticket.concert.as_str(), |it| &it.title)),
            venue: venue_or_trip(concert, Some(&ticket.tier)),
            seats: SeatTexts::new(request.language(), &ticket.seat).map(|seats| seats.names),
            status: request.language().say(status),
        });
    }
    rows.sort_by_key(|row| row.date.as_ref().map(|date| date.at));
    rows
}
