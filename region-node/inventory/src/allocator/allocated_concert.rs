//! The allocator's state of an active concert. All of it can be read again from SQL and
//! Redis.

use super::allocate::CursorMove;
use super::buyer_check::BusyBuyers;
use super::deferred_queue_bound::DeferredBound;
use super::merged_queue::MergedQueue;
use super::prepared_batch::PreparedBatch;
use super::sale_products::SaleProducts;
use std::sync::Arc;
use std::time::Instant;
use store::concerts::ConcertRow;
use store::concerts::snapshot::QueueGeneration;

/// State of a concert whose queue is being decided.
pub(super) struct AllocatedConcert {
    pub(super) concert: ConcertRow,
    pub(super) products: Arc<SaleProducts>,
    pub(super) merged_queue: MergedQueue,
    /// The next batch, already taken from `merged_queue`.
    pub(super) next: Option<PreparedBatch>,
    pub(super) busy_buyers: BusyBuyers,
    /// No tickets are available: requests only move to the deferred queue.
    pub(super) no_stock: bool,
    /// The arbiters already know that buyers here wait for tickets that this region does not have.
    pub(super) notified_arbiters: bool,
    /// Entries in the deferred queue: counted by housekeeping, plus those added since.
    pub(super) deferred_queue: u64,
    pub(super) bound: DeferredBound,
    /// The database's clock at the latest housekeeping, milliseconds since 1970.
    pub(super) now_ms: u64,
    /// Cursors that are decided in SQL and not yet trimmed in Redis.
    pub(super) to_trim: Vec<CursorMove>,
    pub(super) untrimmed_batches: usize,
    /// When the last batch began, if its size was limited.
    pub(super) slowed_at: Option<Instant>,
    /// When the queue was last searched for requests to move to the deferred queue.
    pub(super) deferred_at: Option<Instant>,
}

impl AllocatedConcert {
    /// Starts at the cursors of these generations. Reads none of them until a draw is done.
    pub(super) fn new(
        concert: ConcertRow,
        products: Arc<SaleProducts>,
        generations: &[QueueGeneration],
    ) -> Self {
        let generations = if concert.awaits_draw() { &[] } else { generations };
        Self {
            merged_queue: MergedQueue::new(concert.queue(), generations),
            concert,
            products,
            next: None,
            busy_buyers: BusyBuyers::default(),
            no_stock: false,
            notified_arbiters: false,
            deferred_queue: 0,
            bound: DeferredBound::default(),
            now_ms: 0,
            to_trim: Vec::new(),
            untrimmed_batches: 0,
            slowed_at: None,
            deferred_at: None,
        }
    }

    /// Takes the cursors that have to be trimmed now.
    pub(super) fn take_trims(&mut self) -> Vec<CursorMove> {
        self.untrimmed_batches = 0;
        std::mem::take(&mut self.to_trim)
    }

    /// Remembers the cursors that a batch moved, for the next trim.
    pub(super) fn note_cursors(&mut self, cursors: Vec<CursorMove>) {
        self.untrimmed_batches += 1;
        let of = |cursor: &CursorMove| (cursor.shard, cursor.generation);
        self.to_trim.retain(|earlier| cursors.iter().all(|cursor| of(cursor) != of(earlier)));
        self.to_trim.extend(cursors);
    }

    /// Whether any of its tickets need a payment.
    pub(super) fn has_prices(&self) -> bool {
        self.products.table.iter().any(|product| product.body.price.amount > 0)
    }

    /// Whether new buyers change nothing: there are no tickets, and the arbiters know of the
    /// demand. A gate gets its admissions with time instead.
    pub(super) fn awaits_tickets(&self) -> bool {
        self.no_stock && self.notified_arbiters && self.concert.definition.gate.is_none()
    }

    /// Whether every entry that was read is decided.
    pub(super) fn is_idle(&self) -> bool {
        self.next.is_none() && self.merged_queue.is_empty()
    }
}
