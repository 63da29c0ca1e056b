//! The data of one allocator batch: the requests, the snapshot on which they are decided, and the
//! decisions.

use super::PrefetchedReservations;
use crate::allocator::gate_pace::GatePace;
use crate::allocator::won_seats::WonSeats;
use queue::QueueEntry;
use region_api::{
    Entry, IdentityHash, ProductNo, SeatRun, SeatSet, TierNo, TierPreferences, UserHash,
};
use store::concerts::concert_lock::{ConcertLock, FencingToken};
use store::concerts::snapshot::{QueueGeneration, RejectedRange, TierStock};
use store::db::{DbError, ReadColumns as _, to_i16};
use tokio_postgres::Row;
use uuid::Uuid;

/// A buyer's request for tickets with its place in the queue, from the queue or from the deferred
/// queue.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueuedRequest {
    /// Place in the queue.
    pub entry: Entry,
    /// When the entry was assigned, milliseconds since 1970.
    pub arrival_ms: u64,
    /// The buyer.
    pub user: UserHash,
    /// The client's request id; unknown if the request was restored from a signed reservation id.
    pub request_id: Option<Uuid>,
    /// The buyer's identity, if the concert requires one.
    pub identity: Option<IdentityHash>,
    /// Tickets asked for.
    pub quantity: u16,
    /// Packed numbers of the accepted tiers and passes, in order of preference.
    pub tiers: TierPreferences,
    /// Whether fewer tickets, down to one, are acceptable.
    pub any_quantity: bool,
}

impl QueuedRequest {
    /// The fewest tickets that the buyer accepts.
    pub fn min_quantity(&self) -> u16 {
        sale::early_rejection::min_quantity(self.quantity, self.any_quantity)
    }

    /// Reads a row of the deferred queue, or an entry of a draw.
    pub(crate) fn read(row: &Row) -> Result<Self, DbError> {
        Ok(Self {
            entry: row.entry()?,
            arrival_ms: row.number("arrival_ms"),
            user: row.user(),
            request_id: row.get("request_id"),
            identity: row.identity(),
            quantity: row.small("quantity"),
            tiers: row.tiers(),
            any_quantity: row.get("any_quantity"),
        })
    }
}

impl From<QueueEntry> for QueuedRequest {
    fn from(queued: QueueEntry) -> Self {
        Self {
            entry: queued.entry,
            arrival_ms: queued.arrival_ms,
            user: queued.item.user,
            request_id: Some(queued.item.request_id),
            identity: queued.item.identity,
            quantity: queued.item.quantity.into(),
            tiers: queued.item.tiers,
            any_quantity: queued.item.any_quantity,
        }
    }
}

/// Moves a shard's cursor by compare-and-set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CursorMove {
    /// Queue shard.
    pub shard: u16,
    /// Queue generation.
    pub generation: u16,
    /// Expected current value.
    pub from_seq: u64,
    /// New value.
    pub to_seq: u64,
    /// The highest sequence number seen.
    pub tail_seq: u64,
}

/// Tickets to hold for a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Hold {
    /// Index into the batch's requests.
    pub request_index: usize,
    /// Tier number. Of a pass, its first pool.
    pub tier: TierNo,
    /// `None` for tickets of a tier.
    pub pass: Option<HeldPass>,
    /// Number of tickets.
    pub quantity: u16,
    /// Price in minor currency units.
    pub amount: i64,
    /// Duration of the hold in milliseconds, with jitter, so that holds do not all end at once.
    pub hold_ms: i64,
    /// Time until the buyer can pay, in milliseconds. The hold lasts longer by this time.
    pub opens_after_ms: i64,
    /// The lowest of its adjacent seats. `None` in a tier without seats.
    pub first_seat: Option<u32>,
}

/// The pass or trip of a hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HeldPass {
    sold_as: ProductNo,
    /// One bit for each tier number.
    pools: u64,
}

impl HeldPass {
    pub(in crate::allocator) fn new(sold_as: ProductNo, pools: &[TierNo]) -> Self {
        Self { sold_as, pools: pools.iter().fold(0, |bits, &pool| bits | (1_u64 << pool)) }
    }
}

impl Hold {
    /// The column `tier` of its reservation.
    pub(super) fn product(&self) -> i16 {
        self.pass.map_or(self.tier.into(), |pass| to_i16(pass.sold_as))
    }

    /// The tiers from which it takes tickets, ascending.
    pub(super) fn pools(&self) -> impl ExactSizeIterator<Item = i16> + use<> {
        let mut rest = self.pass.map_or(1_u64 << self.tier, |pass| pass.pools);
        (0..rest.count_ones()).map(move |_| {
            let pool = rest.trailing_zeros();
            rest ^= 1_u64 << pool;
            pool as i16
        })
    }

    pub(super) fn seats(&self) -> Option<SeatRun> {
        Some(SeatRun::new(self.first_seat?, self.quantity.into()))
    }
}

/// A reservation to write that is not a hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NonHoldRow {
    /// Index into the batch's requests.
    pub request_index: usize,
    /// Why nothing is held.
    pub outcome: NonHoldOutcome,
}

/// See [`NonHoldRow`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NonHoldOutcome {
    /// Rejected: over a ticket limit.
    RejectedLimit,
    /// Rejected: no matching tickets can become available any more.
    RejectedSoldOut,
    /// The same buyer or the same request already has this reservation.
    AliasOf(Entry),
    /// Ended: the buyer got tickets in another region.
    HeldElsewhere,
    /// Rejected as sold out: none of its tiers has a place in the deferred queue.
    RejectedDeferredQueueFull,
    /// Rejected as closed: it asks for a day that is over, and nothing else can serve it.
    RejectedPastDay,
}

/// Everything that a batch's transaction writes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct BatchDecision {
    /// The announcement on which the decisions rely; `None` if no other region was asked.
    pub hold_intent: Option<HoldIntent>,
    pub cursors: Vec<CursorMove>,
    /// Tickets to hold.
    pub holds: Vec<Hold>,
    /// The requests whose holds give way unless they are seen, as indexes.
    pub unseen: Vec<usize>,
    /// Rejections and aliases.
    pub non_holds: Vec<NonHoldRow>,
    /// Requests to add to the deferred queue, as indexes.
    pub deferred: Vec<usize>,
    /// Entries whose deferred rows are deleted.
    pub leaving_deferred_queue: Vec<Entry>,
    /// Requests covered by a rejected range, as indexes. They get no row, but an outbox message, so
    /// that their buyers can join again.
    pub rejected_by_range: Vec<usize>,
}

impl BatchDecision {
    /// Whether there is nothing to write.
    pub fn is_empty(&self) -> bool {
        self.cursors.is_empty() && self.leaving_deferred_queue.is_empty()
    }

    /// Adds a rejection or an alias.
    pub(crate) fn add_non_hold(&mut self, request_index: usize, outcome: NonHoldOutcome) {
        self.non_holds.push(NonHoldRow { request_index, outcome });
    }

    /// Returns the reservations that this batch creates, except aliases.
    pub(crate) fn new_reservations(&self, requests: &[QueuedRequest]) -> Vec<UserReservation> {
        let row = |n: usize, active| {
            let QueuedRequest { user, entry, request_id, .. } = requests[n];
            UserReservation { user, entry, active, sold: 0, request_id }
        };
        let rejected = self
            .non_holds
            .iter()
            .filter(|other| !matches!(other.outcome, NonHoldOutcome::AliasOf(_)));
        let rejected = rejected.map(|other| row(other.request_index, false));
        self.holds.iter().map(|hold| row(hold.request_index, true)).chain(rejected).collect()
    }
}

/// An existing reservation of one of the batch's buyers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UserReservation {
    /// The buyer.
    pub user: UserHash,
    /// Its queue entry.
    pub entry: Entry,
    /// Whether it is held or expiring.
    pub active: bool,
    /// Number of tickets, if sold.
    pub sold: u16,
    /// The client's request id.
    pub request_id: Option<Uuid>,
}

impl UserReservation {
    pub(super) fn read(row: &Row) -> Result<Self, DbError> {
        Ok(Self {
            user: row.user(),
            entry: row.entry()?,
            active: row.get("active"),
            sold: row.small("sold"),
            request_id: row.get("request_id"),
        })
    }
}

/// A batch for which a [`BatchSnapshot`] is read.
#[derive(Debug, Clone, Copy)]
pub struct BatchToRead<'a> {
    pub concert_id: i32,
    /// Checked when the concert lock is taken.
    pub token: FencingToken,
    /// Requests from the queue.
    pub requests: &'a [QueuedRequest],
    /// Their buyers' reservations, which are read again unless they are still valid.
    pub prefetched: Option<&'a PrefetchedReservations>,
}

/// A batch whose decisions are written.
#[derive(Debug, Clone, Copy)]
pub struct BatchToWrite<'a> {
    pub concert_id: i32,
    /// The data on which it was decided.
    pub snapshot: &'a BatchSnapshot,
    /// The requests to which the indexes in `decided` refer.
    pub requests: &'a [QueuedRequest],
    /// The rows to write.
    pub decided: &'a BatchDecision,
}

impl<'a> BatchToWrite<'a> {
    /// The request of each hold.
    pub(super) fn holders(self) -> impl Iterator<Item = &'a QueuedRequest> {
        self.decided.holds.iter().map(move |hold| &self.requests[hold.request_index])
    }
}

/// The data on which a batch is decided, read under the concert lock.
#[derive(Debug)]
pub struct BatchSnapshot {
    pub locked: ConcertLock,
    /// Version of the concert definition.
    pub version: u64,
    /// The sale has ended: nothing is held any more.
    pub sale_ended: bool,
    /// Whether payments have to be paced for the provider.
    pub has_provider_limit: bool,
    /// The transaction's time by the database's clock, microseconds since 2000.
    pub now_us: i64,
    /// Stock by tier number.
    pub stock: Vec<TierStock>,
    /// Free seats by tier number. Empty if no tier has seats.
    pub free_seats: Vec<Option<SeatSet>>,
    /// Queue generations with their cursors.
    pub generations: Vec<QueueGeneration>,
    /// Ranges of rejected entries.
    pub rejected_ranges: Vec<RejectedRange>,
    /// Reservations of the batch's buyers.
    pub reservations: Vec<UserReservation>,
    /// Tickets held or sold per identity in the batch.
    pub identities: Vec<(IdentityHash, u16)>,
    /// Deferred entries that may be served now, by arrival.
    pub deferred_queue: Vec<QueuedRequest>,
    /// What limits the holds of a gate.
    pub(in crate::allocator) gate: Option<GatePace>,
    /// Empty unless a draw with seats serves its winners.
    pub(in crate::allocator) won_seats: WonSeats,
    /// The blocks of the hall that are filled from their middle.
    pub(in crate::allocator) from_middle: SeatSet,
}

/// The rows of one batch in the table `hold_intent`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HoldIntent {
    /// Id of the batch.
    pub batch: Uuid,
    /// Number of announced buyers.
    pub buyers: u64,
}

/// A concert's stock, read without its lock.
#[derive(Debug)]
pub(in crate::allocator) struct StockPreview {
    /// Available tickets by tier.
    pub(in crate::allocator) available: Vec<u64>,
    /// The most tickets that one order can get, by tier.
    pub(in crate::allocator) largest_orders: Vec<u64>,
    pub(in crate::allocator) has_deferred_queue: bool,
}
