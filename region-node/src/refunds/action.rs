//! Refunds of tickets, by their buyer or by an operator.

use common::http::Refusal;
use orders::payments::refunds::returns::may_return_tickets;
use orders::payments::refunds::sql::manual_refund::{self, ManualRefundError, RefundRequester};
use orders::payments::refunds::sql::ticket_refunds::TicketRefund;
use region_api::wire::{Reservation, ReservationStatus};
use region_api::{Code, Entry, Timestamp};
use store::db::write_error;
use uuid::Uuid;

use crate::app::AppState;
use crate::reservation::home::OwnedReservation;
use crate::reservation::reservation_lookup::{self, ReservationLookup};
use crate::tickets::action::wait_for_backup_report;

/// Refunds tickets of the caller's reservation. Succeeds also if they were refunded before.
pub(crate) async fn refund_owned(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    text: String,
    tickets: &[Uuid],
) -> Result<Reservation, Refusal> {
    let conflict = |detail| Err(Refusal::new(Code::Conflict, detail));
    let show =
        |lookup: &ReservationLookup| reservation_lookup::show(view, id, text.clone(), lookup);
    // Only the lookup knows whether the row of this entry is the caller's, or an alias.
    let lookup = reservation_lookup::look_up_uncached(app, view, id).await?;
    let before = show(&lookup);
    if tickets.iter().all(|ticket| before.refunded_tickets.contains(ticket)) {
        return Ok(before);
    }
    let Some(entry) = lookup.entry().filter(|_| before.status == ReservationStatus::Sold) else {
        // An older copy of the database may lack the sale.
        app.services.check_not_rolled_back(&view.parts().concert).await?;
        manual_refund::check_may_refund(&app.db, view.concert_id(), &*app.services).await?;
        return conflict("this reservation has no tickets to return");
    };
    let now_ms = app.catalog.now_ms();
    let concert = view.concert(now_ms);
    if !may_return_tickets(&concert, Timestamp::from_ms(now_ms)) {
        return conflict(match concert.refundable {
            true => "tickets can be returned only until the doors open or the concert starts",
            false => "tickets of this concert cannot be returned; ask the organiser",
        });
    }
    if let Some(&ticket) = tickets.first() {
        wait_for_backup_report(app, ticket).await?;
    }
    refund(app, view.concert_id(), entry, RefundRequester::Buyer { tickets }).await?;
    Ok(show(&reservation_lookup::look_up_uncached(app, view, id).await?))
}

pub(super) async fn refund(
    app: &AppState,
    concert_id: i32,
    entry: Entry,
    requester: RefundRequester<'_>,
) -> Result<Option<TicketRefund>, Refusal> {
    let services = &*app.services;
    let result =
        manual_refund::refund_order(&app.db, concert_id, entry.to_i64(), requester, services).await;
    app.status_reader.invalidate(concert_id, entry);
    let committed = result.map_err(|error| match error {
        ManualRefundError::UnknownTicket(_) => Refusal::invalid("tickets", error),
        ManualRefundError::Used(_)
        | ManualRefundError::Disputed(_)
        | ManualRefundError::Settled => Refusal::new(Code::Conflict, error.to_string()),
        ManualRefundError::Db(error) => write_error(error),
    })?;
    let Some(committed) = committed else { return Ok(None) };
    services.note_commit_seq(concert_id, committed.commit_seq);
    services.stock_returned.notify_one();
    Ok(Some(committed.refund))
}
