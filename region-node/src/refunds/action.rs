//! Refunds of tickets, by their buyer or by an operator.

use common::http::Refusal;
use inventory::fencing::services::RegionServices;
use orders::payments::refunds::ReturnBatcher;
use orders::payments::refunds::reconcile::ReconcileError;
use orders::payments::refunds::returns::may_return;
use orders::payments::refunds::sql::copy_refund;
use orders::payments::refunds::sql::manual_refund::{self, ManualRefundError, RefundRequester};
use orders::payments::refunds::sql::ticket_refunds::TicketRefund;
use orders::provider::ProviderRefusal;
use orders::tickets::sql::ticket_copies;
use region_api::wire::ticket_copies::CopyRefundAnswer;
use region_api::wire::{Reservation, ReservationStatus};
use region_api::{Code, Entry, Money, Timestamp};
use std::sync::Arc;
use store::db::{DbError, write_error};
use uuid::Uuid;

use super::demand;
use crate::app::AppState;
use crate::limits::{RETURN_SLOTS_PERCENT, RETURN_TIMEOUT};
use crate::reservation::home::OwnedReservation;
use crate::reservation::reservation_lookup::{self, ReservationLookup};
use crate::tickets::action::wait_for_backup_report;

/// The batcher of a node with `requests_max` request slots.
pub(crate) fn return_batcher(services: &Arc<RegionServices>, requests_max: usize) -> ReturnBatcher {
    let of_one_concert = requests_max * RETURN_SLOTS_PERCENT / 100;
    ReturnBatcher::new(services.db.clone(), services.clone(), of_one_concert)
}

/// Refunds tickets of the caller's reservation. Succeeds also if they were refunded before.
pub(crate) async fn refund_owned(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    text: String,
    tickets: &[Uuid],
) -> Result<Reservation, Refusal> {
    let conflict = |detail| Err(Refusal::new(Code::Conflict, detail));
    let show =
        |lookup: &ReservationLookup| reservation_lookup::show(app, view, id, text.clone(), lookup);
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
    let concert = view.whole_concert(now_ms);
    if !before.tier.as_ref().is_some_and(|it| may_return(&concert, it, Timestamp::from_ms(now_ms)))
    {
        return conflict(match concert.refundable {
            true if concert.refundable_until.is_some() => "the time for returns has ended",
            true if concert.has_own_times() => {
                "tickets can be returned only until their day or their trip begins"
            }
            true => "tickets can be returned only until the doors open",
            false => "tickets of this concert cannot be returned; ask the organiser",
        });
    }
    if !demand::is_wanted(app, &before, tickets).await? {
        let tier = before.tier.as_ref().and_then(|tier| view.tier_no(tier));
        return conflict(match tier.and_then(|tier| view.stock(tier).longest_free_run) {
            _ if concert.waiting_list_hold_ms.is_some() => {
                "tickets can be returned only while somebody on the waiting list needs them"
            }
            Some(_) => {
                "seats can be returned only while somebody waits whose party fits them, or their \
                 tier is sold out"
            }
            None => "tickets can be returned only while their tier is sold out or somebody waits",
        });
    }
    if let Some(&ticket) = tickets.first() {
        wait_for_backup_report(app, ticket).await?;
    }
    return_tickets(app, view.concert_id(), entry, tickets).await?;
    Ok(show(&reservation_lookup::look_up_uncached(app, view, id).await?))
}

async fn return_tickets(
    app: &AppState,
    concert_id: i32,
    entry: Entry,
    tickets: &[Uuid],
) -> Result<(), Refusal> {
    let returned = app.returns.return_tickets(concert_id, entry.to_i64(), tickets);
    let returned = tokio::time::timeout(RETURN_TIMEOUT, returned).await;
    app.status_reader.invalidate(concert_id, entry);

    let detail = "the return is not confirmed yet; repeat the request";
    let returned = returned.map_err(|late| Refusal::unavailable(detail, late).unknown())?;
    returned.map_err(explain_refusal)?;
    app.services.stock_returned.notify_one();
    Ok(())
}

fn explain_refusal(error: ManualRefundError) -> Refusal {
    match error {
        ManualRefundError::UnknownTicket(_) => Refusal::invalid("tickets", error),
        ManualRefundError::Used(_)
        | ManualRefundError::Disputed(_)
        | ManualRefundError::NeedsFullPrice
        | ManualRefundError::GivenAway(_)
        | ManualRefundError::UsedOrTransferred
        | ManualRefundError::Settled => Refusal::new(Code::Conflict, error.to_string()),
        ManualRefundError::Db(error)
            if error.is_busy() || matches!(error, DbError::ConcurrentWrite) =>
        {
            Refusal::unavailable("the concert is busy and nothing was refunded; try again", error)
        }
        ManualRefundError::Db(error) => write_error(error),
    }
}

pub(crate) async fn refund(
    app: &AppState,
    concert_id: i32,
    entry: Entry,
    requester: RefundRequester<'_>,
) -> Result<Option<TicketRefund>, Refusal> {
    let services = &*app.services;
    let result =
        manual_refund::refund_order(&app.db, concert_id, entry.to_i64(), requester, services).await;
    app.status_reader.invalidate(concert_id, entry);
    let committed = result.map_err(explain_refusal)?;
    let Some(committed) = committed else { return Ok(None) };
    services.note_commit_seq(concert_id, committed.commit_seq);
    services.stock_returned.notify_one();
    Ok(Some(committed.refund))
}

pub(super) fn copy_not_found() -> Refusal {
    Refusal::not_found("ticket of a written-off region")
}

/// Refunds a ticket that this region has inherited. Succeeds also if it was refunded before.
pub(super) async fn refund_copy(
    app: &AppState,
    ticket: Uuid,
    operator: &str,
    reason: &str,
) -> Result<CopyRefundAnswer, Refusal> {
    let copy = ticket_copies::load(&app.db, ticket).await?.filter(|copy| {
        app.backups.is_written_off(&copy.region, copy.issued_at)
            && app.backups.is_heir_of(&copy.region)
    });
    let copy = copy.ok_or_else(copy_not_found)?;

    if !copy.refunded && !copy_refund::refund(&app.db, &copy, operator, reason).await? {
        let detail = "the ticket's payment is disputed, or its concert is cancelled or settled";
        return Err(Refusal::new(Code::Conflict, detail));
    }
    let price = Money { amount: copy.price_left(), currency: copy.currency };
    Ok(CopyRefundAnswer { changed: !copy.refunded, price, paid_by: copy.paid_by })
}

/// Applies the provider's refunds and disputes of a payment. Returns `false` if the payment is
/// neither this region's nor inherited by it.
pub(super) async fn sync_payment(app: &AppState, id: &str) -> Result<bool, Refusal> {
    let payment = match app.payments.provider().retrieve_payment(id).await {
        Err(error) if error.is_refusal(ProviderRefusal::NotFound) => {
            return Err(Refusal::not_found("payment"));
        }
        found => found.map_err(ReconcileError::from)?,
    };
    let applied = payment.metadata.as_ref().is_some_and(|metadata| {
        match app.payments.written_off_seller(metadata) {
            _ if app.payments.is_of_other_installation(Some(metadata)) => false,
            Some(region) => app.backups.is_heir_of(&region),
            None => metadata.region == app.config.region.as_str(),
        }
    });
    if applied {
        app.payments.reconcile_payment(&payment.id).await?;
    }
    Ok(applied)
}
