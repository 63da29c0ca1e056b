//! Current status of a reservation: from memory if possible, otherwise from its database row.
//!
//! In order of precedence: the reservation's row, the deferred queue, a rejected range, the queue.
//!
//! A lookup is a sign of life. The first one of a hold keeps it from giving way, and gives it the
//! discount of its join, so no answer has the hold or its price before.

use common::http::Refusal;
use inventory::catalog::concert_view::{CachedStatus, ConcertView};
use inventory::catalog::status::{CardChargeState, ReservationRow, StoredReservation};
use orders::prices::discount::apply_join_discounts;
use orders::prices::offer::HoldPrices;
use region_api::wire::{
    LastPayment, ProgressLink, Reservation, ReservationReason, ReservationStatus,
};
use region_api::{Entry, Money, ReservationId, SeatRun, Timestamp};
use sale::overload::OverloadLevel;
use sale::reservation_state::ReservationState;
use std::sync::Arc;
use store::db::write_error;

use super::queue_place::QueuePlace;
use super::signs_of_life::{self, DeferredEntry};
use super::visit_pass;
use crate::app::AppState;
use crate::limits::OPENING_POLL_PAUSE_MIN_MS;
use crate::{limits, queue_progress};

/// Where a reservation was found.
#[derive(Debug, Clone)]
pub(crate) enum ReservationLookup {
    /// In the queue, or among the entries of a draw.
    Queued,
    /// In the deferred queue.
    Deferred(DeferredEntry),
    /// In a rejected range, without a row of its own.
    Rejected(ReservationReason),
    /// Read from the database.
    Row(Arc<StoredReservation>),
    /// Lost with Redis and not restored yet.
    Lost,
}

impl ReservationLookup {
    fn row(&self) -> Option<&ReservationRow> {
        let Self::Row(found) = self else { return None };
        let StoredReservation::Decided(row) = &**found else { return None };
        Some(row)
    }

    /// The prices of a hold whose buyer can still choose among categories.
    pub(crate) fn hold_prices<'a>(&'a self, view: &'a ConcertView) -> Option<HoldPrices<'a>> {
        let row = self.row()?;
        if self.status() != ReservationStatus::Held || row.prices.has_payment {
            return None;
        }
        let tier = &view.products().get(row.product?)?.body;
        let (chosen, amount) = (&row.prices, i64::try_from(row.amount?).ok()?);
        let has_categories =
            !tier.prices.is_empty() || chosen.lines.iter().any(|line| line.category.is_some());
        has_categories.then_some(HoldPrices { tier, chosen, amount, quantity: row.quantity })
    }

    /// The entry of a hold that does not have the discount of its join yet.
    fn entry_to_discount(&self) -> Option<Entry> {
        let row = self.row()?;
        row.awaits_discount.then_some(row.entry)
    }

    /// The entry of a hold that may still give way.
    fn unseen_entry(&self) -> Option<Entry> {
        let row = self.row()?;
        row.is_unseen.then_some(row.entry)
    }

    /// Status in the API.
    pub(crate) fn status(&self) -> ReservationStatus {
        match self {
            Self::Queued | Self::Deferred { .. } | Self::Lost => ReservationStatus::Queued,
            Self::Rejected(_) => ReservationStatus::Rejected,
            Self::Row(_) => self.row().map_or(ReservationStatus::Queued, |row| status(row.state)),
        }
    }

    /// The place of a reservation that is queued.
    pub(crate) fn place(
        &self,
        view: &ConcertView,
        id: &ReservationId,
        overload: OverloadLevel,
    ) -> Option<QueuePlace> {
        let is_queued = self.status() == ReservationStatus::Queued;
        is_queued.then(|| QueuePlace::of(view, id, self.deferred_ms(), overload))
    }

    /// The link to the progress document, for a reservation that is shown far back.
    pub(crate) fn progress_link(
        &self,
        view: &ConcertView,
        id: &ReservationId,
        shown: &Reservation,
    ) -> Option<ProgressLink> {
        let must_poll = matches!(self, Self::Deferred(entry) if !entry.may_read_document);
        if shown.position? <= limits::FAR_BACK_AHEAD || must_poll {
            return None;
        }
        queue_progress::document::link(view, id, self.deferred_ms())
    }

    fn deferred_ms(&self) -> Option<u64> {
        match self {
            Self::Deferred(entry) => Some(entry.arrival_ms),
            _ => None,
        }
    }

    /// Whether the buyer of a hold or of tickets has given an address for mails.
    pub(crate) fn has_contact(&self) -> bool {
        self.row().is_some_and(|row| row.has_contact)
    }

    /// The charge of a saved card, for a hold that was won in a draw.
    pub(crate) fn card_charge(&self) -> Option<CardChargeState> {
        self.row()?.card_charge
    }

    /// The entry of the reservation's row, if it has one. For an alias, that of the reservation.
    pub(crate) fn entry(&self) -> Option<Entry> {
        Some(self.row()?.entry)
    }

    /// The seat of each ticket, if tickets with seats were ever on hold.
    pub(crate) fn seats(&self) -> &[u32] {
        let Some(row) = self.row() else { return &[] };
        &row.seats
    }

    /// Whether pages offer other seats: for a hold with seats, until a payment is begun.
    pub(crate) fn may_change_seats(&self, view: &ConcertView, now_ms: u64) -> bool {
        let Some(row) = self.row() else { return false };
        let is_unpaid = self.status() == ReservationStatus::Held && !row.prices.has_payment;
        is_unpaid && row.first_seat.is_some() && view.offers_seat_choice(now_ms)
    }

    /// Whether pages would offer other seats if no payment were begun.
    pub(crate) fn has_final_seats(&self, view: &ConcertView, now_ms: u64) -> bool {
        let Some(row) = self.row() else { return false };
        let is_being_paid = self.status() == ReservationStatus::Held && row.prices.has_payment;
        is_being_paid && row.first_seat.is_some() && view.offers_seat_choice(now_ms)
    }

    /// Whether tickets were ever on hold for this reservation.
    pub(crate) fn had_hold(&self) -> bool {
        self.row().is_some_and(|row| row.product.is_some())
    }

    /// Whether a payment is begun, and the bank has said nothing. After a refusal or a slow
    /// answer, the buyer may need the rest of the hold for another card.
    fn is_paying(&self) -> bool {
        self.row().is_some_and(|row| row.prices.has_payment && row.last_payment.is_none())
    }

    fn pay_opens_at_ms(&self) -> Option<u64> {
        self.row()?.pay_opens_at_ms
    }

    /// Time of the last change, if the reservation has a row.
    pub(crate) fn changed_at(&self) -> Option<Timestamp> {
        Some(Timestamp::from_ms(self.row()?.changed_at_ms))
    }
}

fn status(state: ReservationState) -> ReservationStatus {
    match state {
        ReservationState::Queued => ReservationStatus::Queued,
        ReservationState::Held | ReservationState::Expiring => ReservationStatus::Held,
        ReservationState::Sold => ReservationStatus::Sold,
        ReservationState::Rejected => ReservationStatus::Rejected,
        ReservationState::Expired => ReservationStatus::Expired,
        ReservationState::Cancelled => ReservationStatus::Cancelled,
        ReservationState::Voided => ReservationStatus::Voided,
        ReservationState::Refunded => ReservationStatus::Refunded,
    }
}

/// Looks up a reservation of this region. Rows may be cached for about a second.
pub(crate) async fn look_up(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
) -> Result<ReservationLookup, Refusal> {
    let cached = match view.cached_status(id) {
        CachedStatus::Queued if app.catalog.is_cancelled(view.concert_id(), id.entry) => {
            CachedStatus::ReadRow
        }
        cached => cached,
    };
    match cached {
        CachedStatus::Queued => Ok(ReservationLookup::Queued),
        CachedStatus::Rejected(reason) => Ok(ReservationLookup::Rejected(reason)),
        CachedStatus::ReadRow => {
            let found = app.status_reader.read(view.concert_id(), id.entry).await;
            let found = found.inspect_err(|_| app.admission.note_missed_poll())?;
            match lookup_from_row(app, view, id, found).await {
                // The range that ends a draw also covers its winners and reserves, and may be
                // newer than the cached absence of their rows.
                ReservationLookup::Rejected(_) if view.parts().concert.draw.is_some() => {
                    Box::pin(look_up_uncached(app, view, id)).await
                }
                lookup if lookup.unseen_entry().or(lookup.entry_to_discount()).is_some() => {
                    Box::pin(look_up_uncached(app, view, id)).await
                }
                lookup => Ok(lookup),
            }
        }
    }
}

/// Like [`look_up`], but always reads the row from the database.
pub(crate) async fn look_up_uncached(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
) -> Result<ReservationLookup, Refusal> {
    let concert_id = view.concert_id();
    let mut lookup = read_now(app, view, id).await?;
    while let Some(entry) = lookup.unseen_entry() {
        let noted = app.signs.note_seen(concert_id, entry).await;
        noted.inspect_err(|_| app.admission.note_missed_poll()).map_err(write_error)?;
        lookup = read_now(app, view, id).await?;
    }
    let Some(entry) = lookup.entry_to_discount() else { return Ok(lookup) };

    apply_join_discounts(&app.db, concert_id, entry, &view.parts().concert.definition).await?;
    read_now(app, view, id).await
}

async fn read_now(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
) -> Result<ReservationLookup, Refusal> {
    let found = app.status_reader.read_now(view.concert_id(), id.entry).await;
    let found = found.inspect_err(|_| app.admission.note_missed_poll())?;
    Ok(lookup_from_row(app, view, id, found).await)
}

/// The end of the sale of the tickets that a reservation holds, if they have one of their own.
pub(crate) async fn find_sale_end(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
) -> Result<Option<Timestamp>, Refusal> {
    let found = app.status_reader.read_now(view.concert_id(), id.entry).await?;
    Ok(match &*found {
        StoredReservation::Decided(row) if row.state.is_hold() => sale_end_of(view, row),
        _ => None,
    })
}

fn sale_end_of(view: &ConcertView, row: &ReservationRow) -> Option<Timestamp> {
    view.products().get(row.product?)?.sale_ends_at
}

/// Whether the reservation has a row, and it is that of its buyer. An entry that was lost may have
/// been assigned to somebody else.
pub(crate) async fn has_own_row(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
) -> Result<bool, Refusal> {
    // A row never changes its buyer, so the one that the last poll has cached is enough.
    Ok(look_up(app, view, id).await?.entry().is_some()
        || look_up_uncached(app, view, id).await?.entry().is_some())
}

async fn lookup_from_row(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
    found: Arc<StoredReservation>,
) -> ReservationLookup {
    match &*found {
        StoredReservation::Decided(row) if row.user == id.user => {
            return ReservationLookup::Row(found);
        }
        &StoredReservation::Deferred { user, arrival_ms, there_until_ms, .. }
            if user == id.user =>
        {
            let entry = signs_of_life::note(app, view, id, arrival_ms, there_until_ms).await;
            return ReservationLookup::Deferred(entry);
        }
        // The row is another buyer's: Redis lost the entry, and assigned its number again before
        // the loss was noticed. The place cannot be restored.
        StoredReservation::Decided(_) | StoredReservation::Deferred { .. } => {
            return ReservationLookup::Rejected(ReservationReason::RegionLost);
        }
        _ => {}
    }
    match view.range_rejection(id) {
        Some(reason) => ReservationLookup::Rejected(reason),
        None if view.is_lost(id.entry) => ReservationLookup::Lost,
        None => ReservationLookup::Queued,
    }
}

/// When the client should poll again. `None` in a final state.
pub(crate) fn poll_after_ms(
    app: &AppState,
    view: &ConcertView,
    lookup: &ReservationLookup,
    place: Option<QueuePlace>,
    overload: OverloadLevel,
) -> Option<u64> {
    match lookup.status() {
        ReservationStatus::Held => {
            let usual_ms = overload.hold_poll_after_ms(lookup.is_paying(), view.hold_ms());
            // Neighbours in a queue poll in step, and would otherwise all pay at once.
            Some(lookup.pay_opens_at_ms().map_or(usual_ms, |opens_at_ms| {
                let wait_ms = opens_at_ms.saturating_sub(app.catalog.now_ms());
                wait_ms.max(OPENING_POLL_PAUSE_MIN_MS).min(usual_ms)
            }))
        }
        _ => place.map(|place| place.poll_after_ms),
    }
}

/// Builds the API response. `text` is the id as the client sent it.
pub(crate) fn show(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
    text: String,
    lookup: &ReservationLookup,
) -> Reservation {
    show_at_level(app, view, id, text, lookup, OverloadLevel::Normal)
}

/// Like [`show`], for the answer to a poll: overload extends the pause until the next.
pub(crate) fn show_at_level(
    app: &AppState,
    view: &ConcertView,
    id: &ReservationId,
    text: String,
    lookup: &ReservationLookup,
    overload: OverloadLevel,
) -> Reservation {
    let (now, place) = (lookup.status(), lookup.place(view, id, overload));
    if let (ReservationStatus::Held, Some(entry)) = (now, lookup.entry()) {
        app.allocator.hold_pace.note_report(view.concert_id(), entry);
    }
    let mut shown = Reservation {
        reservation: text,
        concert: id.concert.clone(),
        status: now,
        reason: None,
        position: place.and_then(QueuePlace::position),
        estimated_wait_ms: place.and_then(|place| place.wait_ms(view, id)),
        chance: place.and_then(|place| place.chance(view, id)),
        poll_after_ms: poll_after_ms(app, view, lookup, place, overload),
        tier: None,
        quantity: u16::from(id.quantity),
        amount: None,
        lines: Vec::new(),
        prices: Vec::new(),
        pay_opens_at: None,
        hold_expires_at: None,
        more_time_available: false,
        last_payment: None,
        pass_url: None,
        tickets: Vec::new(),
        refunded_tickets: Vec::new(),
        seats: Vec::new(),
        first_seat: None,
        notice: place.and_then(|_| view.parts().concert.notice.clone()),
        region: id.region.clone(),
        as_of: view.as_of(),
    };
    match lookup {
        ReservationLookup::Rejected(reason) => shown.reason = Some(*reason),
        ReservationLookup::Row(_) => {
            if let Some(row) = lookup.row() {
                show_row(view, row, &mut shown);
            }
            shown.prices = lookup.hold_prices(view).map_or_else(Vec::new, |hold| hold.offered());
            if let Some(gate) = &view.parts().concert.definition.gate {
                let pass = visit_pass::pass_of(app, view, id, lookup);
                shown.pass_url = pass.and_then(|pass| gate.pass_url(None, &pass));
            }
        }
        ReservationLookup::Queued
        | ReservationLookup::Deferred { .. }
        | ReservationLookup::Lost => {}
    }
    shown
}

fn show_row(view: &ConcertView, row: &ReservationRow, shown: &mut Reservation) {
    shown.reason = row.reason.as_deref().and_then(|reason| reason.parse().ok());
    shown.quantity = row.quantity;
    shown.lines.clone_from(&row.prices.lines);
    if let Some(product) = row.product.and_then(|no| view.products().get(no)) {
        shown.tier = Some(product.body.tier.clone());
        let amount = row.amount.and_then(|amount| i64::try_from(amount).ok());
        shown.amount = amount.map(|amount| Money { amount, ..product.body.price });
    }
    if shown.status == ReservationStatus::Held {
        shown.pay_opens_at = row.pay_opens_at_ms.map(Timestamp::from_ms);
        // The buyer's time to pay has not begun before.
        if shown.pay_opens_at.is_none() {
            let sale_end = sale_end_of(view, row);
            let expires_at = row.hold_expires_at_ms.map(Timestamp::from_ms);
            shown.hold_expires_at = expires_at.map(|at| sale_end.map_or(at, |end| at.min(end)));
            shown.more_time_available = row.more_time_available
                && !view.is_gate()
                && sale_end.is_none_or(|end| expires_at < Some(end));
        }
        shown.last_payment = match row.last_payment.as_deref() {
            _ if row.card_charge == Some(CardChargeState::Waiting) => Some(LastPayment::Processing),
            Some("refused") => Some(LastPayment::Refused),
            Some("processing") => Some(LastPayment::Processing),
            _ => None,
        };
    }
    // The row of an ended hold keeps its seats, for a late payment.
    if let (Some(&first), Some(tier)) = (row.seats.first(), row.tier)
        && (shown.status == ReservationStatus::Held || !row.tickets.is_empty())
    {
        let named = row.seats.iter().flat_map(|&it| view.ticket_seats(tier, SeatRun::new(it, 1)));
        shown.seats = named.collect();
        shown.first_seat = Some(first);
    }
    shown.tickets.clone_from(&row.tickets);
    shown.refunded_tickets.clone_from(&row.refunded_tickets);
    // The row may be newer than the cached concert view.
    shown.as_of = shown.as_of.max(Timestamp::from_ms(row.changed_at_ms));
}
