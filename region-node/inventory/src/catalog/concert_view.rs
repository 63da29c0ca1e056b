//! Immutable view of one concert, rebuilt from database and Redis about once a second while it has
//! buyers. It answers most polls from memory.
//!
//! A view may be a second old, which clients see from `as_of`. Whatever it cannot know is left to
//! the database.

use queue::ConcertQueue;
use queue::positions::{PositionTracker, QueuePositions};
use region_api::wire::{
    Chance, Concert, ConcertState, ConcertTier, Products, QueueSummary, ReservationReason,
    TierAvailability,
};
use region_api::{
    CodeAccess, CodeTable, Entry, Money, ProductNo, RegionName, ReservationId, SeatMap, TierName,
    Timestamp, unpack_products,
};
use sale::early_rejection;
use sale::gate::GatePlaces;
use sale::waiting::{self, TierOutlook};
use std::collections::{HashMap, HashSet};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use store::concerts::ConcertRow;
use store::concerts::snapshot::{ConcertSnapshot, RangeReason, TierStock};

use super::all_on_hold::LastHoldEnd;
use super::deferred_queue_fronts::DeferredFront;

/// Availability is `few` below this many tickets, or below a twentieth of the granted ones.
pub(super) const FEW_TICKETS: u64 = 20;
/// Expected share of holds that are paid, per thousand: typical for a sale with ten minutes to pay.
const PAID_PERMILLE: u16 = 800;
/// Progress of one queue shard.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ShardProgress {
    /// Current generation. 0 if there is none yet.
    pub generation: u16,
    /// Last sequence number that was decided.
    pub cursor_seq: u64,
    /// Last sequence number that was assigned.
    pub tail_seq: u64,
}

/// Data that a view is built from.
pub struct ConcertViewParts {
    pub region: RegionName,
    /// Definition of the concert.
    pub concert: ConcertRow,
    /// Stock, rejected ranges, deferred queue and generations from the database.
    pub snapshot: ConcertSnapshot,
    /// Progress of each shard.
    pub shards: Vec<ShardProgress>,
    /// Estimates how many entries are ahead of another one.
    pub positions: QueuePositions,
    /// Entries that were cancelled while queued. They have a row although the cursor has not
    /// reached them.
    pub cancelled: HashSet<Entry>,
    /// Recent decisions per second. 0 if there were none.
    pub decided_per_s: f64,
}

/// Status of a queue entry, as far as the view knows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CachedStatus {
    /// Not decided yet.
    Queued,
    /// In a rejected range.
    Rejected(ReservationReason),
    /// Unknown: the database row must be read.
    ReadRow,
}

/// Immutable view of one concert.
pub struct ConcertView {
    parts: ConcertViewParts,
    tiers: Vec<(TierName, Money)>,
    pub(super) stock: Vec<TierStock>,
    ranges: HashMap<u16, Vec<usize>>,
    waiting: u64,
    as_of: Timestamp,
    seat_map: Option<SeatMap>,
    pub(super) fronts: Vec<DeferredFront>,
    pub(super) hold_ends: Vec<LastHoldEnd>,
    /// Built for the first request with a code.
    codes: OnceLock<CodeTable>,
    pub(super) products: OnceLock<Products>,
    pub(super) listed_tiers: OnceLock<Vec<ConcertTier>>,
    /// Whether a request has used this view since the catalog last asked.
    used: AtomicBool,
}

impl ConcertView {
    /// Builds the view and its indexes.
    pub fn new(parts: ConcertViewParts) -> Self {
        let tiers: Vec<_> =
            parts.concert.definition.tiers.iter().map(|t| (t.tier.clone(), t.price)).collect();
        let mut stock = vec![TierStock::default(); tiers.len()];
        for row in &parts.snapshot.stock {
            if let Some(tier_stock) = stock.get_mut(usize::from(row.tier)) {
                *tier_stock = *row;
            }
        }
        let mut ranges: HashMap<u16, Vec<usize>> = HashMap::new();
        for (index, range) in parts.snapshot.rejected_ranges.iter().enumerate() {
            ranges.entry(range.shard).or_default().push(index);
        }
        let undecided: u64 =
            parts.shards.iter().map(|s| s.tail_seq.saturating_sub(s.cursor_seq)).sum();
        let rejected: u64 = parts
            .shards
            .iter()
            .enumerate()
            .map(|(no, shard)| rejected_in_queue(&parts, no as u16, shard))
            .sum();
        let waiting = undecided.saturating_sub(rejected) + parts.snapshot.deferred_queue.count;
        let as_of = Timestamp::from_ms(parts.snapshot.now_ms);
        let (codes, used) = (OnceLock::new(), AtomicBool::new(false));
        Self {
            parts,
            tiers,
            stock,
            ranges,
            waiting,
            as_of,
            seat_map: None,
            fronts: Vec::new(),
            hold_ends: Vec::new(),
            codes,
            products: OnceLock::new(),
            listed_tiers: OnceLock::new(),
            used,
        }
    }

    /// The same view with the map that its concert names.
    pub(super) fn with_seat_map(self, seat_map: Option<SeatMap>) -> Self {
        Self { seat_map, ..self }
    }

    /// A view with only the definition and the stock, for lists.
    pub(super) fn without_queue(
        region: &RegionName,
        concert: ConcertRow,
        stock: Vec<TierStock>,
        now_ms: u64,
    ) -> Self {
        Self::new(ConcertViewParts {
            region: region.clone(),
            concert,
            snapshot: ConcertSnapshot { now_ms, stock, ..ConcertSnapshot::default() },
            shards: Vec::new(),
            positions: PositionTracker::default().snapshot(),
            cancelled: HashSet::new(),
            decided_per_s: 0.0,
        })
    }

    pub(super) fn note_used(&self) {
        // Reads first, so that the processors of a busy node can share the cache line.
        if !self.used.load(Ordering::Relaxed) {
            self.used.store(true, Ordering::Relaxed);
        }
    }
    pub(super) fn is_used(&self) -> bool {
        self.used.load(Ordering::Relaxed)
    }
    pub(super) fn take_used(&self) -> bool {
        self.used.swap(false, Ordering::Relaxed)
    }

    /// Data that the view was built from.
    pub fn parts(&self) -> &ConcertViewParts {
        &self.parts
    }
    /// Id of the concert in the database.
    pub fn concert_id(&self) -> i32 {
        self.parts.concert.concert_id
    }
    /// How long tickets are held, milliseconds.
    pub fn hold_ms(&self) -> u64 {
        self.parts.concert.definition.hold_ms
    }
    /// Whether holds are visits to another shop.
    pub fn is_gate(&self) -> bool {
        self.parts.concert.definition.gate.is_some()
    }
    pub fn seat_map(&self) -> Option<&SeatMap> {
        self.seat_map.as_ref()
    }
    /// Name of the concert in Redis.
    pub fn queue(&self) -> ConcertQueue {
        self.parts.concert.queue()
    }
    /// Undecided reservations in the queue, and those in the deferred queue whose buyers are there.
    pub fn waiting(&self) -> u64 {
        self.waiting
    }
    /// The other undecided reservations.
    pub fn away(&self) -> u64 {
        self.parts.snapshot.deferred_queue.away
    }
    /// Whether any reservation is undecided.
    pub fn has_undecided(&self) -> bool {
        self.waiting + self.away() > 0
    }
    /// Time of the data, by the database's clock.
    pub fn as_of(&self) -> Timestamp {
        self.as_of
    }
    /// Index of a tier.
    pub fn tier_no(&self, tier: &TierName) -> Option<u8> {
        self.tiers.iter().position(|(name, _)| name == tier).map(|no| no as u8)
    }
    /// Name and price of a tier.
    pub fn tier(&self, no: u8) -> Option<&(TierName, Money)> {
        self.tiers.get(usize::from(no))
    }
    /// Stock of a tier in this region.
    pub fn stock(&self, no: u8) -> TierStock {
        self.stock.get(usize::from(no)).copied().unwrap_or_default()
    }

    /// State of the sale at a time of the database's clock.
    pub fn state(&self, now_ms: u64) -> ConcertState {
        let concert = &self.parts.concert;
        if concert.cancelled_at_ms.is_some() {
            ConcertState::Cancelled
        } else if concert.closed_at_ms.is_some()
            || concert.definition.sale_closes_at.is_some_and(|at| at.ms() <= now_ms)
        {
            ConcertState::Closed
        } else if concert.definition.draft || now_ms < concert.definition.sale_opens_at.ms() {
            ConcertState::Announced
        } else {
            ConcertState::Open
        }
    }

    /// Whether buyers can see the concert.
    pub fn is_public(&self, now_ms: u64) -> bool {
        self.parts.concert.definition.is_public(Timestamp::from_ms(now_ms))
    }

    /// Whether none of these tiers or passes has `need` unsold tickets in any region. Seats must be
    /// adjacent.
    pub fn is_sold_out_for(&self, tiers: &[u8], need: u64) -> bool {
        unpack_products(tiers).all(|product| self.has_too_few(product, need))
    }

    pub(super) fn has_too_few(&self, product: ProductNo, need: u64) -> bool {
        self.product_stock(product).largest_future_order().is_some_and(|most| most < need)
    }

    /// Looks up an entry without reading its row.
    pub fn cached_status(&self, id: &ReservationId) -> CachedStatus {
        let entry = id.entry;
        let Some(shard) = self.parts.shards.get(usize::from(entry.shard())) else {
            return CachedStatus::ReadRow;
        };
        let decided =
            entry.generation() == shard.generation && entry.sequence() <= shard.cursor_seq;
        // A newer generation began after this view was built; an older one may have been lost.
        if decided || entry.generation() < shard.generation || self.parts.cancelled.contains(&entry)
        {
            return CachedStatus::ReadRow;
        }
        self.range_rejection(id).map_or(CachedStatus::Queued, CachedStatus::Rejected)
    }

    /// Whether a reservation without a row is in a rejected range.
    pub fn range_rejection(&self, id: &ReservationId) -> Option<ReservationReason> {
        self.range_rejection_for(
            id.entry,
            early_rejection::min_quantity(u16::from(id.quantity), id.any_quantity),
            &id.tiers,
        )
    }

    /// Like [`Self::range_rejection`], for an entry that needs at least `need` tickets of these
    /// tiers.
    pub fn range_rejection_for(
        &self,
        entry: Entry,
        need: u16,
        tiers: &[u8],
    ) -> Option<ReservationReason> {
        let mut of_shard = self
            .ranges
            .get(&entry.shard())?
            .iter()
            .map(|&index| &self.parts.snapshot.rejected_ranges[index]);
        let found = of_shard.find(|it| it.rejects_products(entry, need, tiers, self.products()));
        found.map(|range| match range.reason {
            RangeReason::SoldOut => ReservationReason::SoldOut,
            RangeReason::SaleClosed => ReservationReason::SaleClosed,
        })
    }

    /// Whether Redis ever lost entries of this concert.
    pub fn has_lost_entries(&self) -> bool {
        self.parts.snapshot.generations.iter().any(|generation| generation.survived_seq.is_some())
    }

    /// Whether an entry without a row was lost with Redis.
    pub fn is_lost(&self, entry: Entry) -> bool {
        let mut generations = self.parts.snapshot.generations.iter();
        let found =
            generations.find(|g| g.shard == entry.shard() && g.generation == entry.generation());
        // The entries of a draw are safe up to the cursor, although they have no reservation.
        found
            .and_then(|generation| Some(generation.survived_seq?.max(generation.cursor_seq)))
            .is_some_and(|survived| entry.sequence() > survived)
    }

    /// Number of undecided entries ahead of a queued reservation.
    pub fn entries_ahead(&self, id: &ReservationId) -> u64 {
        self.parts.positions.ahead(id.entry, id.arrival_ms) + self.deferred_before(id.arrival_ms)
    }

    /// Number of undecided entries that arrived before a time.
    pub fn entries_before(&self, time_ms: u64) -> u64 {
        self.parts.positions.before(time_ms) + self.deferred_before(time_ms)
    }

    /// Pairs of a size of orders, and the arrival up to which such orders are next in a tier. Empty
    /// unless the tier has passed a crowd.
    pub fn deferred_queue_fronts(&self, tier: ProductNo) -> Vec<[u64; 2]> {
        let fronts = self.fronts.iter().filter(|front| front.tier == tier);
        fronts.map(|front| [front.min_quantity, front.arrival_ms]).collect()
    }

    pub(super) fn deferred_before(&self, time_ms: u64) -> u64 {
        self.parts.snapshot.deferred_queue.before(time_ms)
    }

    /// Estimated time until `ahead` entries are decided, milliseconds. `None` while nothing is
    /// being decided, and while buyers wait for holds to end.
    pub fn wait_ms(&self, ahead: u64) -> Option<u64> {
        if self.parts.concert.sale_paused {
            return None;
        }
        match self.gate_places() {
            Some(places) => places.wait_ms(ahead, self.hold_ms()),
            None => waiting::estimated_wait_ms(ahead, self.parts.decided_per_s)
                .filter(|_| !self.waits_for_holds()),
        }
    }

    /// The places of a gate in this region, without its requested returns and its used rate.
    pub fn gate_places(&self) -> Option<GatePlaces> {
        let (definition, stock) = (&self.parts.concert.definition, self.stock(0));
        Some(GatePlaces {
            capacity: definition.gate_capacity()?,
            admit_per_min: definition.gate.as_ref()?.admit_per_min,
            slice: stock.unsold(),
            visits: stock.held(),
            owed: 0,
            admitted_until_us: None,
        })
    }

    /// Estimates the chance of tickets with `ahead` entries in front.
    pub fn chance(&self, id: &ReservationId, ahead: u64) -> Chance {
        let need = early_rejection::min_quantity(u16::from(id.quantity), id.any_quantity);
        let outlook = |product: ProductNo| {
            let stock = self.product_stock(product);
            let is_scattered = stock.longest_free_run.is_some_and(|run| run < need.into());
            let (available, held) =
                (if is_scattered { 0 } else { stock.available() }, stock.held());
            // Assumes that the others want the same tiers and quantity; their requests are not
            // known here.
            let demand = ahead.saturating_mul(u64::from(id.quantity));
            let elsewhere = stock.unsold_anywhere().unwrap_or(0).saturating_sub(stock.unsold());
            TierOutlook {
                wanted_before: demand,
                available,
                held,
                unsold_elsewhere: elsewhere,
                paid_permille: PAID_PERMILLE,
            }
        };
        let possible = unpack_products(&id.tiers).filter(|&it| !self.lacks_run(it, need));
        match waiting::best_chance(need, possible.map(outlook)) {
            waiting::ChanceLevel::Likely => Chance::Likely,
            waiting::ChanceLevel::Unlikely => Chance::Unlikely,
            waiting::ChanceLevel::Slight => Chance::Slight,
        }
    }

    /// The names of the tiers, passes and trips in the list of an id, as the buyer has sent them.
    pub fn product_names(&self, list: &[u8]) -> Vec<TierName> {
        let sold = unpack_products(list).map(|no| self.parts.concert.definition.sold_as(no));
        sold.filter_map(|no| Some(self.products().get(no)?.body.tier.clone())).collect()
    }

    pub fn codes(&self) -> &CodeTable {
        let definition = &self.parts.concert.definition;
        let prepare = || CodeTable::new(&definition.codes).with_series(&definition.personal_codes);
        self.codes.get_or_init(prepare)
    }

    /// The concert as everybody may see it, at a time of the database's clock: without the tiers
    /// and price categories that need a code.
    pub fn concert(&self, now_ms: u64) -> Concert {
        self.concert_for(&CodeAccess::default(), now_ms)
    }

    /// The concert as a buyer with a code sees it.
    pub fn concert_for(&self, access: &CodeAccess, now_ms: u64) -> Concert {
        let mut concert = self.whole_concert(now_ms);
        concert.tiers.retain(|tier| !tier.hidden || access.tiers.contains(&tier.tier));
        for tier in &mut concert.tiers {
            tier.prices.retain(|it| !it.needs_code || access.prices.contains(&it.name));
            if tier.is_past(Timestamp::from_ms(now_ms)) {
                (tier.availability, tier.on_hold_until) = (TierAvailability::SoldOut, None);
            }
        }
        concert.drop_hidden_trips();
        concert.drop_unused_translations();
        concert
    }

    /// The concert with all tiers and price categories; `tiers[n]` is tier number n. The passes
    /// follow. For operators, and for the titles in a buyer's own order.
    pub fn whole_concert(&self, now_ms: u64) -> Concert {
        let definition = &self.parts.concert.definition;
        let state = self.state(now_ms);
        let draw = self.parts.concert.draw.as_deref();
        let is_over = matches!(state, ConcertState::Closed | ConcertState::Cancelled);
        let (name, region) = (self.parts.concert.concert.clone(), self.parts.region.clone());
        Concert {
            state,
            paused: self.parts.concert.sale_paused && !is_over,
            notice: self.parts.concert.notice.clone(),
            previous_starts_at: self.parts.concert.previous_starts_at,
            draw: draw.map(|draw| draw.settings.clone()),
            draw_state: draw.map(|draw| draw.state(Timestamp::from_ms(now_ms))),
            tiers: self.listed_tiers().to_vec(),
            queue: QueueSummary {
                waiting: self.waiting,
                estimated_wait_ms: self.wait_ms(self.waiting),
            },
            ..Concert::with_settings(name, definition, region, self.as_of)
        }
    }

    /// See [`Concert::are_doors_open`].
    pub fn are_doors_open(&self, product: &str, now_ms: u64) -> bool {
        self.whole_concert(now_ms).are_doors_open(product, Timestamp::from_ms(now_ms))
    }
}

/// Number of undecided entries of a shard that are rejected whatever they want.
fn rejected_in_queue(parts: &ConcertViewParts, no: u16, shard: &ShardProgress) -> u64 {
    let whole = |range: &&store::concerts::snapshot::RejectedRange| {
        range.shard == no && range.generation == shard.generation && range.unsold.is_none()
    };
    // The ranges are ordered by their beginnings, and may overlap.
    let (mut counted_seq, mut rejected) = (shard.cursor_seq, 0);
    for range in parts.snapshot.rejected_ranges.iter().filter(whole) {
        let to_seq = range.to_seq.min(shard.tail_seq);
        rejected += to_seq.saturating_sub(counted_seq.max(range.from_seq.saturating_sub(1)));
        counted_seq = counted_seq.max(to_seq);
    }
    rejected
}
