//! After a restore, finds the payments, refunds and disputes of the lost time at the provider.
//!
//! The lost database has acknowledged their webhooks, so the provider does not send them again. The
//! search lists the region's payments, and stores an event for each that may differ from the books.
//! It decides nothing itself: its events are applied like webhooks, and so wait while their concert
//! is halted. One node at a time works on a page.

use super::follow_ups::FollowUpPace;
use super::refunds::written_off::{PAGE_LEASE, REPEAT_PAUSE, SearchError};
use super::service::PaymentService;
use super::sql::restore_search::{self, BookedMoney, RestoreSearch};
use super::sql::store_events;
use crate::limits::RESTORE_PAGE_PAYMENTS;
use crate::provider::provider_event::{PaymentMetadata, ProviderEvent, ProviderEventKind};
use crate::provider::{PaymentPage, ProviderPayment, ProviderStatus};
use store::db::background::NextRound;
use store::db::due_work::WorkKind;
use tokio_util::sync::CancellationToken;

/// Works on the search, whenever there is one, until `shutdown`.
pub(super) async fn run(payments: &PaymentService, shutdown: &CancellationToken) {
    let task = payments.task("restore_search", WorkKind::RestoreSearch);
    let state = (payments, FollowUpPace::new(1));
    task.run(shutdown, state, |(payments, pace)| Box::pin(search_page(payments, pace))).await;
}

async fn search_page(
    payments: &PaymentService,
    pace: &mut FollowUpPace,
) -> Result<NextRound, SearchError> {
    let inner = &*payments.0;
    let Some(search) = restore_search::claim(&inner.db, PAGE_LEASE).await? else {
        return Ok(NextRound::WHEN_DUE);
    };
    pace.count(&inner.db, 1).await;
    let (opened_s, after) = (search.opened_s.clone(), search.position.as_deref());
    let PaymentPage { payments: listed, more } =
        inner.provider.list_payments_up_to(RESTORE_PAGE_PAYMENTS, opened_s, after).await?;
    let last = listed.last().filter(|_| more).map(|payment| payment.id.clone());

    let (mut paid, mut intents, mut concerts) = (Vec::new(), Vec::new(), Vec::new());
    for payment in listed {
        if let Some(metadata) = &payment.metadata
            && payment.status == ProviderStatus::Succeeded
            && is_of_this_database(payments, metadata)
        {
            intents.push(payment.id.clone());
            concerts.push(metadata.concert.clone());
            paid.push(payment);
        }
    }

    let booked =
        restore_search::load_booked(&inner.db, search.accepted_at, &intents, &concerts).await?;
    let event = |(payment, booked)| missed_event(&search, payment, booked);
    let events: Vec<ProviderEvent> = paid.into_iter().zip(booked).filter_map(event).collect();
    if !events.is_empty() {
        store_events(&inner.db, &events).await?;
        inner.db.wake(WorkKind::PaymentEvents);
        inner.db.wake(WorkKind::Reversals);
    }

    match last {
        Some(last) => restore_search::advance(&inner.db, &search, &last).await?,
        None => {
            restore_search::end_pass(&inner.db, &search, REPEAT_PAUSE).await?;
            tracing::info!("payments.restore_search_passed");
        }
    }
    Ok(NextRound::After(pace.pause()))
}

/// Another region answers for the holds from before a write-off.
pub(super) fn is_of_this_database(payments: &PaymentService, metadata: &PaymentMetadata) -> bool {
    let region = &payments.0.config.region;
    metadata.region == region.as_str()
        && !payments.is_of_other_installation(Some(metadata))
        && payments.0.context.written_off_at(region).is_none_or(|at| !metadata.is_held_until(at))
}

/// The event that brings the books up to date. Its id is the same in each pass of a search, so it
/// is applied once.
fn missed_event(
    search: &RestoreSearch,
    payment: ProviderPayment,
    booked: BookedMoney,
) -> Option<ProviderEvent> {
    let kind = match (booked, payment.has_reversal()) {
        (BookedMoney::Archived | BookedMoney::Played, _) | (BookedMoney::Received, false) => {
            return None;
        }
        (BookedMoney::Missing, false) => ProviderEventKind::Succeeded,
        // Also if only the books have a refund: it may have failed in the lost time.
        (BookedMoney::Reversed, _) | (_, true) => ProviderEventKind::RefundChanged,
    };
    Some(ProviderEvent {
        event_id: format!("restore_{}_{}", search.accepted_at.unix_timestamp_nanos(), payment.id),
        created_s: search.accepted_at.unix_timestamp(),
        kind,
        intent: payment.id,
        amount: payment.received,
        currency: payment.currency,
        metadata: payment.metadata,
        dispute: None,
    })
}
