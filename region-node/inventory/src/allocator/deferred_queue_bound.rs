//! Counts the waiting requests of each tier, and finds where in the queue its deferred queue is
//! full.
//!
//! While all tickets are on hold, the queue moves only as far as the table has places. So this
//! reads ahead of the cursors: only with a `waitlist_factor`, while the queue could fill a tier.
//!
//! The places are counted about once a second, so that of a buyer who leaves is free after that
//! time. Sales lower the bound, which rejects the last requests in the queue, but none in the
//! table. While only some tiers are full, the displayed length of the queue includes their rejected
//! requests.

use super::deferred_queue_places::{DeferredPlaces, TakenPlaces};
use super::merged_queue::MergedQueue;
use super::rejected_ranges::ShardRange;
use super::{BATCH_MAX, deferred_queue};
use crate::fencing::services::{RegionServices, RegionServicesError};
use crate::limits::{DEFERRED_QUEUE_SCAN_BATCHES_MAX, LATE_ROWS_MS};
use foldhash::{HashMap, HashSet};
use queue::QueueEntry;
use region_api::wire::Products;
use region_api::{Entry, FIRST_PASS, TierPreferences, unpack_products};
use sale::early_rejection::min_quantity;
use store::concerts::ConcertRow;
use store::concerts::snapshot::{self, ConcertSnapshot, QueueGeneration, RejectedRange, TierStock};

/// A sequence number for each shard and generation.
type ShardPositions = HashMap<(u16, u16), u64>;

/// The waiting requests of one concert, kept between runs of housekeeping.
#[derive(Debug, Default)]
pub(crate) struct DeferredBound {
    /// Places that the table `waitlist` takes, by product. Batches update them.
    pub(super) taken: Vec<TakenPlaces>,
    /// The entries of that table at the latest count.
    pub(super) groups: Vec<deferred_queue::DeferredGroup>,
    /// The queued requests that were read, by arrival. One without a place stays until a range
    /// rejects it, because it may have passed for free tickets that others then took.
    queued: Vec<CountedRequest>,
    read_to: ShardPositions,
    /// Undecided entries whose buyers have left the queue.
    departed: HashSet<Entry>,
    departures_read_ms: u64,
}

#[derive(Debug)]
struct CountedRequest {
    entry: Entry,
    tiers: TierPreferences,
    min_quantity: u16,
    had_place: bool,
}

/// The end of the queue that has no place in some tiers.
#[derive(Debug)]
pub(super) struct QueueOverflow {
    pub(super) shard_ranges: Vec<ShardRange>,
    /// See [`DeferredPlaces::limits`].
    pub(super) limits: Vec<Option<u16>>,
}

/// The largest request that passes a full deferred queue, because its tickets are free here. The
/// free places of a gate wait for its rate.
pub(super) fn largest_free_order(concert: &ConcertRow, tier: &TierStock) -> u16 {
    let free = if concert.definition.gate.is_some() { 0 } else { tier.largest_order() };
    u16::try_from(free).unwrap_or(u16::MAX)
}

impl DeferredBound {
    /// Counts again. Each overflow begins after the one before, and has lower limits.
    /// `generations` have their latest tails.
    pub(super) async fn find_overflows(
        &mut self,
        services: &RegionServices,
        concert: &ConcertRow,
        products: &Products,
        now: &ConcertSnapshot,
        generations: &[QueueGeneration],
        extra_max: u64,
    ) -> Result<Vec<QueueOverflow>, RegionServicesError> {
        let groups = match now.deferred_queue.entries() {
            0 => Vec::new(),
            _ => deferred_queue::load_groups(&services.db, concert.concert_id).await?,
        };
        // `extra_max` protects the table, so it does not apply to the queue.
        let [of_table, places] = [extra_max, u64::MAX].map(|extra_max| {
            let mut places =
                DeferredPlaces::new(&concert.definition, products, &now.stock, extra_max);
            for group in &groups {
                places.take(&group.tiers, group.min_quantity, group.requests);
            }
            places
        });
        (self.taken, self.groups) = (of_table.taken(), groups);

        let current: Vec<QueueGeneration> =
            generations.iter().filter(|it| it.survived_seq.is_none()).copied().collect();
        let undecided: u64 = current.iter().map(|it| it.undecided()).sum();
        let may_overflow = places.free().zip(&now.stock).any(|(free, tier)| {
            let is_short = largest_free_order(concert, tier) < concert.definition.order_limit();
            free < undecided && is_short && tier.unsold_anywhere() != Some(0)
        });
        if !may_overflow {
            return Ok(Vec::new());
        }

        let mut count = QueueCount::new(places, products, current);
        let since = [(concert.concert_id, self.departures_read_ms)];
        let departures = snapshot::departures_since(&services.db, &since, u32::MAX).await?;
        self.departures_read_ms = now.now_ms.saturating_sub(LATE_ROWS_MS);
        self.departed.extend(departures.values().flatten().map(|it| it.entry));
        self.departed.retain(|entry| count.is_ahead(*entry));

        let rejected = &now.rejected_ranges;
        self.queued.retain_mut(|it| !self.departed.contains(&it.entry) && count.add(it, rejected));
        self.read_further(services, concert, rejected, &mut count).await?;
        Ok(count.overflows)
    }

    /// Gives the free places to entries that were not read yet.
    async fn read_further(
        &mut self,
        services: &RegionServices,
        concert: &ConcertRow,
        rejected: &[RejectedRange],
        count: &mut QueueCount<'_>,
    ) -> Result<(), RegionServicesError> {
        let unread = Vec::from_iter(count.generations.iter().map(|it| self.unread(it, rejected)));
        let mut merged = MergedQueue::new(concert.queue(), &unread);
        for _ in 0..DEFERRED_QUEUE_SCAN_BATCHES_MAX {
            if count.places.limits().all(|limit| limit == Some(0)) {
                break;
            }
            merged.refill(&services.queue).await?;
            if merged.is_empty() {
                break;
            }

            for QueueEntry { entry, item, .. } in merged.take(BATCH_MAX) {
                self.read_to.insert((entry.shard(), entry.generation()), entry.sequence());
                let need = min_quantity(item.quantity.into(), item.any_quantity);
                let mut request = CountedRequest {
                    entry,
                    tiers: item.tiers,
                    min_quantity: need,
                    had_place: false,
                };
                if !self.departed.contains(&entry) && count.add(&mut request, rejected) {
                    self.queued.push(request);
                }
            }
        }
        Ok(())
    }

    /// The generation with a cursor behind all entries that were read, or rejected as a whole.
    fn unread(&self, known: &QueueGeneration, rejected: &[RejectedRange]) -> QueueGeneration {
        let key = (known.shard, known.generation);
        let mut cursor_seq = self.read_to.get(&key).copied().unwrap_or(0).max(known.cursor_seq);
        // The ranges are ordered by their beginnings.
        for range in rejected.iter().filter(|it| (it.shard, it.generation) == key) {
            if range.unsold.is_none() && range.from_seq <= cursor_seq + 1 {
                cursor_seq = cursor_seq.max(range.to_seq);
            }
        }
        QueueGeneration { cursor_seq, ..*known }
    }
}

/// One pass over the queue in the order of arrival.
struct QueueCount<'a> {
    products: &'a Products,
    places: DeferredPlaces,
    generations: Vec<QueueGeneration>,
    /// The last entries that are decided or have a place.
    placed_to: ShardPositions,
    overflows: Vec<QueueOverflow>,
}

impl<'a> QueueCount<'a> {
    fn new(
        places: DeferredPlaces,
        products: &'a Products,
        generations: Vec<QueueGeneration>,
    ) -> Self {
        let cursors = generations.iter().map(|it| ((it.shard, it.generation), it.cursor_seq));
        let placed_to = cursors.collect();
        let mut count = Self { products, places, generations, placed_to, overflows: Vec::new() };
        count.note_full_tiers();
        count
    }

    fn is_ahead(&self, entry: Entry) -> bool {
        let placed_to = self.placed_to.get(&(entry.shard(), entry.generation()));
        placed_to.is_some_and(|sequence| entry.sequence() > *sequence)
    }

    /// Gives the request a place if there is one. Returns whether to count it again.
    fn add(&mut self, request: &mut CountedRequest, rejected: &[RejectedRange]) -> bool {
        let (entry, need, tiers) = (request.entry, request.min_quantity, &request.tiers);
        let is_rejected = !request.had_place
            && rejected
                .iter()
                .any(|range| range.rejects_products(entry, need, tiers, self.products));
        if is_rejected || !self.is_ahead(entry) {
            return false;
        }

        request.had_place = self.places.take(tiers, need, 1);
        if request.had_place {
            self.placed_to.insert((entry.shard(), entry.generation()), entry.sequence());
            self.note_full_tiers();
        }
        // No range rejects the overflow of a pass, so those requests would pile up here.
        request.had_place || unpack_products(tiers).any(|product| product < FIRST_PASS)
    }

    fn note_full_tiers(&mut self) {
        let last = self.overflows.last();
        if last.is_some_and(|it| self.places.limits().eq(it.limits.iter().copied())) {
            return;
        }

        let rest = |&QueueGeneration { shard, generation, tail_seq, .. }: &QueueGeneration| {
            let from_seq = self.placed_to.get(&(shard, generation))? + 1;
            let range = ShardRange { shard, generation, from_seq, to_seq: tail_seq };
            (from_seq <= tail_seq).then_some(range)
        };
        let shard_ranges = self.generations.iter().filter_map(rest).collect();
        self.overflows.push(QueueOverflow { shard_ranges, limits: self.places.limits().collect() });
    }
}
