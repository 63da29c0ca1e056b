//! Calls: the joins that a list makes for its entries, and the offers that they lead to.
//!
//! A call's request id is stored before its join, and every later change names that id. So a crash
//! or a second coordinator only repeats a step, and an entry may be deleted at any time.
//!
//! A call over a ticket limit ends its entry, with a mail. One that meets another hold or join of
//! its buyer, or a cool-down, is passed for that time and keeps its place. One that is rejected, or
//! has no hold after 30 s, keeps its place and its tickets, and is made again. If it was for
//! adjacent seats, it keeps its place, and parties of its size or more are passed until tickets are
//! returned, added or released.
//!
//! One statement makes the offer: it sets the end of the hold, copies the contact, and stores the
//! discounts and the mail.

use super::call_sql::{
    BEGIN_CALL, END_ENTRY, HAS_BOUGHT, KEEP_PLACE, MAKE_OFFER, OPEN_CALLS, PASS_ENTRY,
    SHORTEN_OFFER, STORE_JOIN,
};
use super::call_terms::CallTerms;
use super::own_entries::{HinderedEntry, read_codes};
use crate::allocator::allocate::QueuedRequest;
use crate::catalog::status::{StoredReservation, load_statuses};
use crate::fencing::generations;
use crate::fencing::services::{RegionServices, RegionServicesError};
use crate::holds::cancel::{CancelReason, CancelResult, cancel_reservation};
use crate::limits::{BUSY_ENTRY_PAUSE, CALL_LIFE_MS, CALL_PAUSE};
use crate::permits::{KeptCodes, PermitCheck};
use metrics::counter;
use queue::{AcceptedJoin, FinalEntry, FinalOutcome, JoinError, QueueError, QueueItem};
use region_api::wire::{Products, WaitingListReason};
use region_api::{CodeTable, Entry, KeyRing, ProductNo, Timestamp, UserHash, pack_products};
use sale::early_rejection::min_quantity;
use sale::waiting_list::PlannedCall;
use std::time::Duration;
use store::concerts::ConcertRow;
use store::concerts::snapshot::{self, RejectedRange};
use store::db::{DbError, ReadColumns as _, to_i16, to_i64};
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

/// An entry with a call or an offer.
pub(super) struct ListCall {
    pub(super) user: UserHash,
    pub(super) tier: ProductNo,
    pub(super) quantity: u16,
    pub(super) is_offered: bool,
    /// The sale has ended earlier than the offer assumed.
    outlasts_sale: bool,
    any_quantity: bool,
    /// The end of a hold for which no bank is deciding.
    expires_at_ms: Option<u64>,
    codes: KeptCodes,
    request_id: Uuid,
    /// `None` until the join is confirmed.
    entry: Option<Entry>,
    arrival_ms: u64,
    age_ms: u64,
    /// State of the reservation; `None` until it has a row.
    state: Option<String>,
    reason: Option<String>,
}

impl ListCall {
    pub(super) fn read(row: &Row) -> Self {
        Self {
            user: row.user(),
            tier: row.small("call_tier"),
            quantity: row.small("quantity"),
            is_offered: row.get("is_offered"),
            outlasts_sale: row.get("outlasts_sale"),
            any_quantity: row.get("any_quantity"),
            expires_at_ms: row.number_or_null("expires_at_ms"),
            codes: read_codes(row),
            request_id: row.get("request_id"),
            entry: row.get::<_, Option<i64>>("entry").and_then(Entry::from_i64),
            arrival_ms: row.number_or_null("arrival_ms").unwrap_or(0),
            age_ms: row.number("age_ms"),
            state: row.get("state"),
            reason: row.get("reason"),
        }
    }

    pub(super) fn is_held(&self) -> bool {
        matches!(self.state.as_deref(), Some("held" | "expiring"))
    }

    fn item(&self) -> QueueItem {
        QueueItem {
            user: self.user,
            request_id: self.request_id,
            quantity: u8::try_from(self.quantity).unwrap_or(u8::MAX),
            tiers: pack_products([self.tier]),
            any_quantity: self.any_quantity,
            identity: self.codes.identity,
        }
    }
}

/// Why a call has ended without an offer. Its entry keeps its place.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CallFailure {
    /// The tickets were not there, or not side by side.
    NoTickets,
    /// The buyer cannot join for this time.
    BuyerBusy(Duration),
    /// Any other reason, after which the call is repeated.
    Interrupted,
}

/// The calls of one concert.
pub(super) struct ConcertCalls<'a> {
    pub(super) services: &'a RegionServices,
    pub(super) keys: &'a KeyRing,
    pub(super) concert: &'a ConcertRow,
    pub(super) products: Products,
    pub(super) codes: CodeTable,
    /// The database's clock.
    pub(super) now_ms: u64,
    /// Whether the concert has a list, and its allocator makes holds.
    pub(super) is_selling: bool,
    /// Whether tickets can reach this region.
    pub(super) is_connected: bool,
}

impl ConcertCalls<'_> {
    /// Stores the calls, and joins in their order.
    pub(super) async fn begin(&self, calls: &[PlannedCall]) -> Result<(), RegionServicesError> {
        if calls.is_empty() || !self.is_selling {
            return Ok(());
        }
        for call in calls {
            let values: [&(dyn ToSql + Sync); 6] = [
                &self.concert.concert_id,
                &Uuid::from_bytes(call.user),
                &to_i16(call.tier),
                &to_i16(call.quantity),
                &to_i64(call.supply),
                &CALL_PAUSE.as_secs_f64(),
            ];
            let begun = self.services.db.execute(BEGIN_CALL.sql, &values).await?;
            counter!("boxoffice_list_calls_total").increment(begun);
        }
        self.advance().await.map(drop)
    }

    /// Tells an entry why its turn has passed. One that may not have any of its tickets ends.
    pub(super) async fn pass(&self, entry: &HinderedEntry) -> Result<(), DbError> {
        let values: [&(dyn ToSql + Sync); 6] = [
            &self.concert.concert_id,
            &entry.user.to_uuid(),
            &entry.waiting_since,
            &Vec::from_iter(entry.kept.iter().copied().map(to_i16)),
            &entry.reason.as_str(),
            &Uuid::now_v7(),
        ];
        self.services.db.execute(PASS_ENTRY.sql, &values).await.map(drop)
    }

    /// Takes every call and offer one step further. Returns how many there were.
    pub(super) async fn advance(&self) -> Result<usize, RegionServicesError> {
        let rows = self.services.db.query(OPEN_CALLS.sql, &[&self.concert.concert_id]).await?;
        for row in &rows {
            let call = &ListCall::read(row);
            match (call.state.as_deref(), call.reason.as_deref()) {
                (Some("held"), _) if !call.is_offered => self.offer(call).await?,
                (Some("cancelled"), Some("day_cancelled")) if call.is_offered => {
                    self.end_entry(call, Some(WaitingListReason::SaleClosed)).await?;
                }
                _ if call.outlasts_sale || self.outlasts_product(call) => {
                    self.shorten_offer(call).await?
                }
                _ if call.is_held() => {}
                _ if call.is_offered => self.end_entry(call, None).await?,
                (Some("sold" | "refunded"), _) => self.end_entry(call, None).await?,
                (_, Some("limit")) => self.end_entry(call, Some(WaitingListReason::Limit)).await?,
                (Some("alias"), _) | (_, Some("held_elsewhere")) => {
                    self.keep_place(call, CallFailure::BuyerBusy(BUSY_ENTRY_PAUSE)).await?;
                }
                (_, Some("sold_out")) => self.keep_place(call, CallFailure::NoTickets).await?,
                (Some(_), _) => self.keep_place(call, CallFailure::Interrupted).await?,
                (None, _) => match call.entry {
                    Some(entry) => self.withdraw_if_hopeless(call, entry).await?,
                    None if self.is_selling => self.join(call).await?,
                    None => self.keep_place(call, CallFailure::Interrupted).await?,
                },
            }
        }
        Ok(rows.len())
    }

    fn terms_of(&self, call: &ListCall) -> Option<CallTerms> {
        let check = PermitCheck::new(self.concert, &self.products, self.now_ms);
        CallTerms::new(&check, &self.codes, &call.codes, call.tier)
    }

    fn sale_end_of(&self, call: &ListCall) -> Option<Timestamp> {
        self.products.get(self.concert.definition.sold_as(call.tier))?.sale_ends_at
    }

    /// A day may be moved or cancelled after the offer.
    fn outlasts_product(&self, call: &ListCall) -> bool {
        self.sale_end_of(call).is_some_and(|end| call.expires_at_ms > Some(end.ms()))
    }

    /// Unless the join is stored or has failed, the next round repeats it.
    async fn join(&self, call: &ListCall) -> Result<(), RegionServicesError> {
        let (services, concert) = (self.services, self.concert);
        let Some(CallTerms { identity, .. }) = self.terms_of(call) else {
            return Ok(self.keep_place(call, CallFailure::Interrupted).await?);
        };
        let (id, user) = (concert.concert_id, call.user.to_uuid());
        if services.db.query_one(HAS_BOUGHT.sql, &[&id, &user]).await?.get(0) {
            return Ok(self.end_entry(call, None).await?);
        }
        match services.queue.join(concert.queue(), QueueItem { identity, ..call.item() }).await {
            Ok(joined) if joined.item.request_id == call.request_id => {
                let id = joined.into_id(&services.region, &concert.concert);
                let (entry, arrival_ms) = (id.entry.to_i64(), to_i64(id.arrival_ms));
                let signed_id = id.sign(self.keys);
                self.change(STORE_JOIN.sql, call, &[&entry, &arrival_ms, &signed_id]).await?;
            }
            Ok(other) => self.handle_other_join(call, &other).await?,
            Err(JoinError::CoolDown(wait)) => {
                self.keep_place(call, CallFailure::BuyerBusy(wait)).await?;
            }
            Err(JoinError::Conflict) => self.keep_place(call, CallFailure::Interrupted).await?,
            Err(JoinError::NoGeneration { .. }) => {
                Box::pin(generations::ensure(services, concert)).await?;
            }
            Err(error) => return Err(QueueError::Unavailable(error.to_string()).into()),
        }
        Ok(())
    }

    /// Redis has another join of the buyer. It does not know of a rejected range until the cursor
    /// passes it, nor of a final state until the outbox has sent it.
    async fn handle_other_join(
        &self,
        call: &ListCall,
        other: &AcceptedJoin,
    ) -> Result<(), RegionServicesError> {
        let asked = [(self.concert.concert_id, other.entry)];
        let has_ended = match load_statuses(&self.services.db, &asked).await?.pop() {
            Some(StoredReservation::Decided(row)) => !row.state.is_hold(),
            Some(StoredReservation::NotStored) => {
                !self.find_rejections(other.entry, &other.item).await?.is_empty()
            }
            // A buyer who has left the queue's page for the list gets the offer in its place.
            Some(StoredReservation::Deferred { is_away: true, .. }) => {
                let AcceptedJoin { entry, arrival_ms, .. } = *other;
                let queued = queue::QueueEntry { entry, arrival_ms, item: other.item.clone() };
                self.cancel_queued(queued).await? == CancelResult::LeftQueue
            }
            _ => false,
        };
        if has_ended {
            return self.free_buyer(call, other.entry).await;
        }
        Ok(self.keep_place(call, CallFailure::BuyerBusy(BUSY_ENTRY_PAUSE)).await?)
    }

    /// Cancels an undecided call that is too old or in a rejected range.
    async fn withdraw_if_hopeless(
        &self,
        call: &ListCall,
        entry: Entry,
    ) -> Result<(), RegionServicesError> {
        let item = call.item();
        let ranges = self.find_rejections(entry, &item).await?;
        if call.age_ms < CALL_LIFE_MS && ranges.is_empty() {
            return Ok(());
        }
        // A range for all requests, such as the end of the queue, says nothing about seats.
        let is_for_all = !ranges.is_empty() && ranges.iter().all(|range| range.unsold.is_none());
        let failure = if is_for_all { CallFailure::Interrupted } else { CallFailure::NoTickets };

        let queued = queue::QueueEntry { entry, arrival_ms: call.arrival_ms, item };
        match self.cancel_queued(queued).await? {
            CancelResult::LeftQueue => {
                self.free_buyer(call, entry).await?;
                self.keep_place(call, failure).await?;
            }
            CancelResult::OtherBuyer => self.keep_place(call, CallFailure::Interrupted).await?,
            // Decided meanwhile: the next round reads the row.
            CancelResult::Unchanged(_) | CancelResult::HoldReleased { .. } => {}
        }
        Ok(())
    }

    async fn cancel_queued(&self, queued: queue::QueueEntry) -> Result<CancelResult, DbError> {
        let (id, request) = (self.concert.concert_id, QueuedRequest::from(queued));
        let (services, reason) = (self.services, CancelReason::OtherTickets);
        cancel_reservation(&services.db, id, &request, reason, services).await
    }

    /// The ranges that reject a join.
    async fn find_rejections(
        &self,
        entry: Entry,
        item: &QueueItem,
    ) -> Result<Vec<RejectedRange>, DbError> {
        let (db, id) = (&self.services.db, self.concert.concert_id);
        let need = min_quantity(item.quantity.into(), item.any_quantity);
        let rows = db.query(snapshot::REJECTED_RANGES, &[&id]).await?;
        let mut ranges = rows.iter().map(RejectedRange::read).collect::<Result<Vec<_>, _>>()?;
        ranges.retain(|range| range.rejects_products(entry, need, &item.tiers, &self.products));
        Ok(ranges)
    }

    /// Lets the buyer join again, without a cool-down.
    async fn free_buyer(&self, call: &ListCall, entry: Entry) -> Result<(), RegionServicesError> {
        let ended = [FinalEntry { user: call.user, entry, outcome: FinalOutcome::Done }];
        Ok(self.services.queue.mark_final(self.concert.queue(), &ended).await?)
    }

    async fn offer(&self, call: &ListCall) -> Result<(), DbError> {
        let definition = &self.concert.definition;
        let hold_ms = to_i64(definition.waiting_list_hold_ms.unwrap_or(definition.hold_ms));
        // As for any join, a hold stays if its code has ended since.
        let terms = self.terms_of(call).unwrap_or_default();
        let values: [&(dyn ToSql + Sync); 8] = [
            &hold_ms,
            &Uuid::now_v7(),
            &self.sale_end_of(call).map(Timestamp::to_datetime),
            &terms.discounts,
            &terms.valid_discounts,
            &terms.has_discount,
            &terms.reason.map(WaitingListReason::as_str),
            &terms.used_codes,
        ];
        let offered = self.change(MAKE_OFFER.sql, call, &values).await?;
        counter!("boxoffice_list_offers_total").increment(offered);
        Ok(())
    }

    async fn shorten_offer(&self, call: &ListCall) -> Result<(), DbError> {
        let (id, entry) = (self.concert.concert_id, call.entry.map(Entry::to_i64));
        let sale_end = self.sale_end_of(call).map(Timestamp::to_datetime);
        self.services.db.execute(SHORTEN_OFFER.sql, &[&id, &entry, &sale_end]).await.map(drop)
    }

    async fn end_entry(
        &self,
        call: &ListCall,
        reason: Option<WaitingListReason>,
    ) -> Result<(), DbError> {
        let reason = reason.map(WaitingListReason::as_str);
        self.change(END_ENTRY.sql, call, &[&reason, &Uuid::now_v7()]).await.map(drop)
    }

    /// Only scattered seats let others pass. Any other lack of tickets is a delay or a fault.
    async fn keep_place(&self, call: &ListCall, failure: CallFailure) -> Result<(), DbError> {
        let tier = self.concert.definition.tiers.get(usize::from(call.tier));
        let needs_run = tier.is_some_and(|tier| tier.seats.is_some())
            && min_quantity(call.quantity, call.any_quantity) > 1;
        let lacks_run =
            failure == CallFailure::NoTickets && needs_run && self.is_selling && self.is_connected;
        let skipped_s = match failure {
            CallFailure::BuyerBusy(wait) => Some(wait.as_secs_f64()),
            CallFailure::NoTickets | CallFailure::Interrupted => None,
        };

        tracing::debug!(concert = %self.concert.concert, ?failure, "waiting_list.call_failed");
        self.change(KEEP_PLACE.sql, call, &[&lacks_run, &skipped_s]).await.map(drop)
    }

    /// Runs a statement whose first three parameters name the call.
    async fn change(
        &self,
        sql: &'static str,
        call: &ListCall,
        further: &[&(dyn ToSql + Sync)],
    ) -> Result<u64, DbError> {
        let user = call.user.to_uuid();
        let mut values: Vec<&(dyn ToSql + Sync)> =
            vec![&self.concert.concert_id, &user, &call.request_id];
        values.extend_from_slice(further);
        self.services.db.execute(sql, &values).await
    }
}
