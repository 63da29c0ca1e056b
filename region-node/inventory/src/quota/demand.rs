//! Measures the demand for each pool, for the report to the arbiters: queued tickets, quantities at
//! the head of the queue, waiting time and rate.
//!
//! The sync task owns the [`DemandMeter`], which only reads.
//!
//! Sources are the deferred queue in SQL and the queue in Redis. The first entries of each shard
//! are read individually and the rest is extrapolated. While a queue is longer than that, each
//! report reads further entries to find the smallest quantity: near the end of a sale, a single
//! ticket must reach the buyer who wants just one.

use foldhash::HashMap;
use futures::future::join_all;
use queue::{ConcertQueue, QueueEntry, QueueError, ReadPosition, ShardState};
use quota_protocol::message::QueueDemand;
use quota_protocol::{PoolId, SeatSet, Tickets};
use region_api::wire::ConcertState;
use region_api::{ProductNo, TierNo, TierPreferences, unpack_products};
use sale::allocate::TicketsByTier;
use sale::pass_demand::PassDemand;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::concerts::snapshot::QueueGeneration;
use store::db::DbError;
use store::holder::pool_id;

use super::deferred_queue_counts::DeferredCounts;
use super::limits::{
    HEAD_ENTRIES_MAX, JOINS_SEEN_AFTER, LONG_DEFERRED_QUEUE_MIN, SCAN_ENTRIES_MAX,
};
use super::pool_tables::ReportedPools;
use super::tier_queues::{TierQueue, TierQueues, WaitingGroup};
use crate::allocator::deferred_queue::DeferredDemand;
use crate::allocator::won_seats::WonSeats;
use crate::catalog::ConcertCatalog;
use crate::catalog::concert_view::ConcertView;
use crate::fencing::generations;
use crate::fencing::services::RegionServices;

/// Shortest interval for measuring a rate.
const RATE_INTERVAL_MIN: Duration = Duration::from_millis(500);
/// Weight of a new measurement in the average rate.
const RATE_SMOOTHING: f64 = 0.2;

/// State that is kept between reports.
#[derive(Default)]
pub(super) struct DemandMeter {
    scans: HashMap<(i32, u16, u16), QueueScan>,
    deferred_queues: DeferredCounts,
    rates: BTreeMap<PoolId, DemandRate>,
    /// By concert id.
    passes: HashMap<i32, PassDemand>,
    /// Pools whose latest demand lacks the queue, because Redis could not be read.
    incomplete: BTreeSet<PoolId>,
    /// Redis did not even answer which concerts are active.
    is_redis_unreachable: bool,
    measured_at: Option<Instant>,
}

/// Progress of the search for small quantities in a long shard. It reads each entry once.
#[derive(Default)]
struct QueueScan {
    cursor_seq: u64,
    read_seq: u64,
    /// The last undecided entry that was read, by its tiers and its smallest quantity.
    last_seqs: HashMap<(TierPreferences, u64), u64>,
}

impl QueueScan {
    /// Drops what is decided, and skips the head, which ends at `head_seq`.
    fn move_to(&mut self, cursor_seq: u64, head_seq: u64) {
        // A restored database may have an earlier cursor.
        if cursor_seq < self.cursor_seq {
            *self = Self::default();
        }
        self.cursor_seq = cursor_seq;
        self.read_seq = self.read_seq.max(head_seq);
        self.last_seqs.retain(|_, last_seq| *last_seq > cursor_seq);
    }

    fn add(&mut self, sequence: u64, tiers: &[TierNo], quantity: u64) {
        self.last_seqs.insert((TierPreferences::from(tiers), quantity), sequence);
        self.read_seq = sequence;
    }

    fn smallest(&self) -> HashMap<Vec<TierNo>, u64> {
        let mut by_tiers: HashMap<Vec<TierNo>, u64> = HashMap::default();
        for (tiers, quantity) in self.last_seqs.keys() {
            let smallest = by_tiers.entry(tiers.to_vec()).or_insert(*quantity);
            *smallest = u64::min(*smallest, *quantity);
        }
        by_tiers
    }
}

struct DemandRate {
    at: Instant,
    requested: u64,
    per_min: f64,
}

/// The data of a concert that is read before its queue entries.
struct DemandSources {
    deferred_queues: Vec<DeferredDemand>,
    generations: Vec<QueueGeneration>,
    tails: Result<Vec<ShardState>, QueueError>,
}

impl DemandSources {
    /// Reads all concerts together, and returns them in the same order.
    async fn load(
        services: &RegionServices,
        views: &[Arc<ConcertView>],
        counts: &mut DeferredCounts,
        reported: &ReportedPools,
    ) -> Result<Vec<Self>, DbError> {
        if views.is_empty() {
            return Ok(Vec::new());
        }
        let ids: Vec<i32> = views.iter().map(|view| view.concert_id()).collect();
        let (db, long) = (&services.db.reserved(), long_deferred_queues(views, reported)?);
        let mut deferred_queues = counts.load(db, &ids, &long).await?;
        let mut generations = generations::sql::load_each(db, &ids).await?;
        let tails: Vec<_> = views.iter().map(|view| services.queue.shards(view.queue())).collect();
        let sources = |(id, tails)| Self {
            deferred_queues: deferred_queues.remove(id).unwrap_or_default(),
            generations: generations.remove(id).unwrap_or_default(),
            tails,
        };
        Ok(ids.iter().zip(join_all(tails).await).map(sources).collect())
    }
}

impl DemandMeter {
    /// Returns the demand in open concerts in which buyers wait or have joined lately.
    pub(super) async fn measure(
        &mut self,
        services: &RegionServices,
        catalog: &ConcertCatalog,
        reported: &ReportedPools,
    ) -> Result<BTreeMap<PoolId, QueueDemand>, DbError> {
        let mut all = BTreeMap::new();
        // Without Redis, only the deferred queues are reported.
        let marks = services.queue.marks(None).await;
        self.is_redis_unreachable = marks.is_err();
        let marks = marks.unwrap_or_default();
        catalog.load_missing(&services.db.reserved(), marks.keys().copied().collect()).await?;
        self.incomplete.clear();
        let since = self.measured_at.replace(Instant::now()).unwrap_or_else(Instant::now);
        let is_busy =
            |view: &ConcertView| view.waiting() > 0 || marks.contains_key(&view.concert_id());
        let is_open = |view: &ConcertView| view.state(catalog.now_ms()) == ConcertState::Open;
        let catalog_age = catalog.age_ms().map_or(Duration::MAX, Duration::from_millis);
        let (served, waiting): (Vec<_>, Vec<_>) = (catalog.views().values())
            .filter(|view| is_busy(view) && is_open(view) && !is_stopped_gate(services, view))
            .cloned()
            .partition(|view| {
                is_all_served(view.waiting(), marks.get(&view.concert_id()).copied(), catalog_age)
            });
        let mut measured =
            Vec::from_iter(served.iter().map(|view| TierQueues::new(view, catalog.now_ms())));
        let read =
            DemandSources::load(services, &waiting, &mut self.deferred_queues, reported).await?;
        for (view, sources) in waiting.iter().zip(read) {
            let mut queues = TierQueues::new(view, catalog.now_ms());
            if view.products().has_passes() {
                queues.passes = self.passes.remove(&view.concert_id()).unwrap_or_default();
                queues.passes.begin_report(catalog.now_ms(), available_tickets(view, reported)?);
            }
            self.add_buyers(services, &mut queues, sources).await;
            measured.push(queues);
        }

        self.passes.clear();
        for TierQueues { view, passes, by_tier, .. } in measured {
            if view.products().has_passes() {
                self.passes.insert(view.concert_id(), passes);
            }
            let won = load_won_seats(services, view).await?;
            for (tier_queue, tier) in by_tier.into_iter().zip(0_u8..) {
                let Some((name, _)) = view.tier(tier) else { continue };
                let pool = pool_id(&view.parts().concert.concert, name)?;
                let tier_queue = tier_queue.with_later_wish();
                if tier_queue.is_incomplete {
                    self.incomplete.insert(pool);
                }
                let wanted = tier_queue.wanted_tickets.round() as u64;
                let requested = reported.earlier_counters(&pool).held_in.get();
                let quiet = DemandRate { at: since, requested, per_min: 0.0 };
                let held_in = reported.counters(&pool).held_in.get();
                let rate_per_min = self.update_rate(pool, held_in + wanted, quiet);
                let seats = view.parts().concert.definition.tiers[usize::from(tier)].seats.as_ref();
                let won_seats = seats.map(|it| won.intersection(it)).filter(|it| !it.is_empty());
                let demand = queue_demand(tier_queue, catalog.now_ms());
                all.insert(pool, QueueDemand { rate_per_min, won_seats, ..demand });
            }
        }
        self.rates.retain(|pool, _| all.contains_key(pool));
        Ok(all)
    }

    /// Whether the latest demand for a pool lacks the queue. Its buyers may need every ticket.
    pub(super) fn is_incomplete(&self, pool: &PoolId) -> bool {
        self.is_redis_unreachable || self.incomplete.contains(pool)
    }

    /// Returns the requested tickets per minute. `requested` is the sum of held and queued tickets,
    /// which grows only with new requests. A pool without a rate so far begins with `quiet`.
    fn update_rate(&mut self, pool: PoolId, requested: u64, quiet: DemandRate) -> Tickets {
        let at = Instant::now();
        let rate = self.rates.entry(pool).or_insert(quiet);
        let elapsed = at.duration_since(rate.at);
        if elapsed >= RATE_INTERVAL_MIN {
            let new = requested.saturating_sub(rate.requested) as f64;
            let current_per_min = new * 60.0 / elapsed.as_secs_f64();
            let per_min = rate.per_min + (current_per_min - rate.per_min) * RATE_SMOOTHING;
            *rate = DemandRate { at, requested, per_min };
        }
        to_tickets(rate.per_min.round() as u64)
    }

    async fn add_buyers(
        &mut self,
        services: &RegionServices,
        queues: &mut TierQueues<'_>,
        DemandSources { mut deferred_queues, generations, tails }: DemandSources,
    ) {
        let view = queues.view;
        // Buyers in the deferred queue arrived before those in the queue.
        deferred_queues.sort_by_key(|deferred_queue| deferred_queue.first_ms);
        for DeferredDemand { tiers, tickets, least, first_ms, head } in deferred_queues {
            let tickets = tickets as f64;
            queues.add(&WaitingGroup { wishes: &tiers, tickets, least, first_ms, head: &head });
        }
        // Spare tickets must reach the winners in other regions, not those who came later here.
        // The same holds for the reserves of a gate.
        let concert = &view.parts().concert;
        let has_reserves = concert.draw.is_some() && view.parts().snapshot.deferred_queue.count > 0;
        if concert.awaits_draw() || (view.is_gate() && has_reserves) {
            return;
        }
        let shards = match self.read_shards(services, view, generations, tails).await {
            Ok(shards) => shards,
            // Without Redis, the deferred queue is still reported.
            Err(error) => {
                tracing::debug!(%error, "quota.queue_unreadable");
                queues.by_tier.iter_mut().for_each(|tier_queue| tier_queue.is_incomplete = true);
                return;
            }
        };

        let mut heads = Vec::new();
        for shard in &shards {
            for (wishes, smallest) in &shard.smallest {
                queues.note_quantity(wishes, *smallest);
            }
            let weight = shard.undecided as f64 / shard.entries.len().max(1) as f64;
            heads.extend(shard.entries.iter().map(|entry| (entry, weight)));
        }
        heads.sort_by_key(|(entry, _)| (entry.arrival_ms, min_quantity(entry)));
        for (entry, weight) in heads {
            let (wishes, least) = (&entry.item.tiers[..], min_quantity(entry));
            let (tickets, first_ms) = (f64::from(entry.item.quantity) * weight, entry.arrival_ms);
            queues.add(&WaitingGroup { wishes, tickets, least, first_ms, head: &[least] });
        }
    }

    async fn read_shards(
        &mut self,
        services: &RegionServices,
        view: &ConcertView,
        generations: Vec<QueueGeneration>,
        tails: Result<Vec<ShardState>, QueueError>,
    ) -> Result<Vec<ShardDemand>, QueueError> {
        let (queue, tails) = (view.queue(), tails?);
        let (mut cursors, mut undecided) = (Vec::new(), Vec::new());
        for known in generations {
            let QueueGeneration { shard, generation, cursor_seq, .. } = known;
            match known.with_tail_in(&tails).undecided() {
                0 => drop(self.scans.remove(&(queue.concert_id, shard, generation))),
                count => {
                    cursors.push(ReadPosition { shard, generation, after_seq: cursor_seq });
                    undecided.push(count);
                }
            }
        }
        let heads = services.queue.read_shards(queue, &cursors, HEAD_ENTRIES_MAX).await?;
        // If each tier has a buyer who accepts one ticket, no scan can find a smaller quantity.
        let single_tiers: BTreeSet<ProductNo> = (heads.iter().flatten())
            .filter(|entry| min_quantity(entry) == 1)
            .filter_map(|entry| unpack_products(&entry.item.tiers).next())
            .collect();
        let tiers = view.parts().concert.definition.tiers.len() as ProductNo;
        let needs_scan = (0..tiers).any(|tier| !single_tiers.contains(&tier));
        let mut shards = Vec::with_capacity(heads.len());
        for ((cursor, undecided), entries) in cursors.into_iter().zip(undecided).zip(heads) {
            let smallest = match needs_scan {
                true => self.scan_shard(services, queue, cursor, &entries).await?,
                false => HashMap::default(),
            };
            shards.push(ShardDemand { undecided, entries, smallest });
        }
        Ok(shards)
    }

    /// Reads further behind the `head` of a long shard. Returns the smallest quantities so far, by
    /// the tiers that their buyers want.
    async fn scan_shard(
        &mut self,
        services: &RegionServices,
        queue: ConcertQueue,
        cursor: ReadPosition,
        head: &[QueueEntry],
    ) -> Result<HashMap<Vec<TierNo>, u64>, QueueError> {
        let ReadPosition { shard, generation: number, after_seq: cursor_seq } = cursor;
        let key = (queue.concert_id, shard, number);
        let Some(last) = head.last().filter(|_| head.len() >= HEAD_ENTRIES_MAX) else {
            self.scans.remove(&key);
            return Ok(HashMap::default());
        };
        let scan = self.scans.entry(key).or_default();
        scan.move_to(cursor_seq, last.entry.sequence());
        let more = services
            .queue
            .read_entries(queue, shard, number, scan.read_seq, SCAN_ENTRIES_MAX)
            .await?;
        for entry in &more {
            scan.add(entry.entry.sequence(), &entry.item.tiers, min_quantity(entry));
        }
        Ok(scan.smallest())
    }
}

/// The concerts with a long deferred queue, and all tickets that each has put on hold. A draw adds
/// its entries by place and a gate is served by exact times, so these are left out.
fn long_deferred_queues(
    views: &[Arc<ConcertView>],
    reported: &ReportedPools,
) -> Result<HashMap<i32, u64>, DbError> {
    let mut long: HashMap<i32, u64> = HashMap::default();
    for view in views {
        let (concert, entries) =
            (&view.parts().concert, view.parts().snapshot.deferred_queue.count);
        if entries < LONG_DEFERRED_QUEUE_MIN || concert.awaits_draw() || view.is_gate() {
            continue;
        }
        for tier in &concert.definition.tiers {
            let pool = pool_id(&concert.concert, &tier.tier)?;
            *long.entry(concert.concert_id).or_default() += reported.counters(&pool).held_in.get();
        }
    }
    Ok(long)
}

/// By the counters of the report, which are newer than those of the view.
fn available_tickets(
    view: &ConcertView,
    reported: &ReportedPools,
) -> Result<TicketsByTier, DbError> {
    let (concert, mut available) = (&view.parts().concert, Vec::new());
    for tier in &concert.definition.tiers {
        let pool = pool_id(&concert.concert, &tier.tier)?;
        available.push(reported.counters(&pool).available().get());
    }
    Ok(TicketsByTier::new(available))
}

fn queue_demand(queue: TierQueue, now_ms: u64) -> QueueDemand {
    QueueDemand {
        queued: to_tickets(queue.tickets.round() as u64),
        waited_ms: queue.first_ms.map_or(0, |at_ms| now_ms.saturating_sub(at_ms)),
        head_quantities: queue.head_quantities().into_iter().map(to_tickets).collect(),
        ..QueueDemand::default()
    }
}

async fn load_won_seats(services: &RegionServices, view: &ConcertView) -> Result<SeatSet, DbError> {
    if !WonSeats::apply_to(&view.parts().concert) {
        return Ok(SeatSet::EMPTY);
    }
    let client = services.db.reserved().client().await?;
    Ok(WonSeats::load(&client, view.concert_id()).await?.all())
}

/// Whether the catalog has seen every buyer of a concert, and none of them waits. Its queue then
/// need not be read, which would cost as much as that of a busy concert until the mark expires.
fn is_all_served(waiting: u64, mark_age: Option<Duration>, catalog_age: Duration) -> bool {
    waiting == 0 && mark_age.is_some_and(|age| age.saturating_sub(catalog_age) > JOINS_SEEN_AFTER)
}

/// A gate that cannot admit here reports no queue. Its first visitor would soon be the earliest of
/// all regions, and draw all places here.
fn is_stopped_gate(services: &RegionServices, view: &ConcertView) -> bool {
    view.is_gate() && (view.parts().snapshot.halted.is_some() || !services.may_allocate())
}

/// Demand in one queue shard.
struct ShardDemand {
    undecided: u64,
    entries: Vec<QueueEntry>,
    smallest: HashMap<Vec<TierNo>, u64>,
}

fn min_quantity(entry: &QueueEntry) -> u64 {
    sale::early_rejection::min_quantity(entry.item.quantity.into(), entry.item.any_quantity).into()
}

fn to_tickets(count: u64) -> Tickets {
    Tickets::new(count).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scan_continues_when_the_cursor_advances_and_drops_decided_entries() {
        let mut scan = QueueScan::default();
        for (sequence, quantity) in [(201, 1), (300, 2), (400, 1), (900, 3)] {
            scan.add(sequence, &[0], quantity);
        }
        for (cursor_seq, read_seq, smallest) in
            [(399, 900, Some(1)), (400, 900, Some(3)), (900, 1_100, None), (10, 210, None)]
        {
            scan.move_to(cursor_seq, cursor_seq + 200);
            assert_eq!((scan.read_seq, scan.smallest().into_values().min()), (read_seq, smallest));
        }
    }

    #[test]
    fn a_queue_is_read_unless_a_refresh_long_after_the_last_join_found_it_empty() {
        let (fresh, old) = (Duration::from_secs(1), Duration::from_secs(30));
        assert!(is_all_served(0, Some(old), fresh));
        assert!(!is_all_served(1, Some(old), fresh), "somebody waits");
        assert!(!is_all_served(0, Some(fresh), fresh), "somebody has just joined");
        assert!(!is_all_served(0, Some(old), old), "the catalog may not know of the last join");
    }
}
