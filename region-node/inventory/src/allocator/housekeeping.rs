//! The allocator's work about once a second beside its batches: early rejections, the limit of the
//! deferred queue, and closing the sale.
//!
//! Invariant: a request is rejected only if each of its tiers can no longer serve it, or has a full
//! deferred queue and no free tickets for it. This is decided under the concert lock, and unpaid
//! holds count as unsold. A range has the stock of tiers only: one of them is enough to reject a
//! pass.

use super::deferred_queue;
use super::deferred_queue_bound::{DeferredBound, QueueOverflow, largest_free_order};
use super::past_days::PastDays;
use super::rejected_ranges::{self, ShardRange};
use super::sale_products::SaleProducts;
use crate::fencing::services::{RegionServices, RegionServicesError};
use deadpool_postgres::Transaction;
use futures::try_join;
use queue::ShardState;
use std::collections::BTreeSet;
use store::concerts::ConcertRow;
use store::concerts::concert_lock::{self, FencingSource as _};
use store::concerts::snapshot::{self, QueueGeneration, RangeReason, RejectedRange, TierStock};
use store::db::{DbError, db_fail_point, query, query_one, to_u64};
use tokio_postgres::types::ToSql;

/// Deferred entries rejected per transaction, so that the concert lock is not held for long.
const DEFERRED_QUEUE_REJECTIONS_MAX: i64 = 5_000;
/// The highest number of unsold tickets in a range. It rejects nobody.
const ENOUGH_TICKETS: u16 = i16::MAX.unsigned_abs();

/// Result of one run.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub(crate) struct HousekeepingResult {
    /// Commit sequence of the transaction, if something was written.
    pub(crate) commit_seq: Option<u64>,
    /// Cursors moved: the queue has to be read again from there.
    pub(crate) cursors_advanced: bool,
    /// Deferred entries that were rejected; there may be more to reject.
    pub(crate) rejected: u64,
    /// Entries in the deferred queue before this run.
    pub(crate) deferred_queue: u64,
    /// The database's clock, milliseconds since 1970.
    pub(crate) now_ms: u64,
}

/// Runs housekeeping for one concert. `tails` are the states of its queue shards in Redis.
pub(crate) async fn run(
    services: &RegionServices,
    concert: &ConcertRow,
    products: &SaleProducts,
    tails: &[ShardState],
    bound: &mut DeferredBound,
    deferred_queue_max: u64,
) -> Result<HousekeepingResult, RegionServicesError> {
    let id = concert.concert_id;
    // First without the concert lock, because usually there is nothing to do.
    let asked = std::time::Instant::now();
    let now = snapshot::load_snapshot(&services.db, id).await?;
    let (stock, deferred_queue) = (&now.stock, now.deferred_queue.entries());
    let unchanged = HousekeepingResult { deferred_queue, now_ms: now.now_ms, ..Default::default() };
    if !services.db.clock().accepts(asked, now.now_ms) {
        return Ok(unchanged);
    }
    let sale_ended = has_sale_ended(concert, now.now_ms);
    if (concert.sale_paused || concert.awaits_draw()) && !sale_ended {
        return Ok(unchanged);
    }
    let generations = with_tails(&now.generations, tails);
    let overflows = match sale_ended {
        true => Vec::new(),
        false => {
            let table = &products.table;
            bound
                .find_overflows(services, concert, table, &now, &generations, deferred_queue_max)
                .await?
        }
    };
    let plan = plan(concert, now.now_ms, stock, &generations, &now.rejected_ranges, &overflows);
    let reject_deferred_queue = match &plan.deferred_queue {
        Some(rejection) if deferred_queue > 0 => (rejection.unsold(products))
            .is_none_or(|unsold| bound.groups.iter().any(|group| group.is_unservable(&unsold))),
        _ => false,
    };
    let close = sale_ended && concert.closed_at_ms.is_none();
    if plan.is_empty() && !reject_deferred_queue && !close {
        return Ok(unchanged);
    }
    fail_point_before_lock()?;
    let mut client = concert_lock::client_after_holders(&services.db, id).await?;
    let tx = client.transaction().await.map_err(DbError::from)?;
    if !lock_definition(&tx, concert).await? {
        tx.rollback().await.map_err(DbError::from)?;
        return Ok(unchanged);
    }
    let locked = concert_lock::lock(&tx, id, services.fencing_token(id)).await?;
    let (stock, generations, ranges) = read(&tx, id).await?;
    let generations = with_tails(&generations, tails);
    let plan = self::plan(concert, now.now_ms, &stock, &generations, &ranges, &overflows);
    let commit_seq = Some(to_u64(locked.commit_seq));
    let mut result = HousekeepingResult { commit_seq, ..unchanged };
    for rule in &plan.rules {
        rule.store(&tx, id, locked.commit_seq).await?;
        result.cursors_advanced |= rule.advances_cursor();
    }
    if let Some(rejection) = &plan.deferred_queue {
        let (unsold, most) = (rejection.unsold(products), DEFERRED_QUEUE_REJECTIONS_MAX);
        result.rejected =
            deferred_queue::remove_unservable(&tx, id, unsold.as_deref(), most).await?;
    }
    if close && result.rejected < DEFERRED_QUEUE_REJECTIONS_MAX as u64 {
        tx.execute(deferred_queue::CLOSE_SALE_IF_EMPTY.sql, &[&id]).await.map_err(DbError::from)?;
    }
    before_commit()?;
    tx.commit().await.map_err(DbError::from)?;
    drop(client);
    let decided = Vec::from_iter(plan.decided_ranges().copied());
    trim_rejected(services, concert, &decided, &generations).await?;
    Ok(result)
}

/// Removes the ranges that were rejected as a whole from Redis.
pub(super) async fn trim_rejected(
    services: &RegionServices,
    concert: &ConcertRow,
    ranges: &[ShardRange],
    generations: &[QueueGeneration],
) -> Result<(), RegionServicesError> {
    for range in ranges {
        // Entries decided one by one keep their deduplication record in Redis until the outbox has
        // sent their final state. The records of all others are removed here.
        let (shard, generation) = (range.shard, range.generation);
        let decided = generations.iter().find(|g| (g.shard, g.generation) == (shard, generation));
        let cursor_seq = decided.map_or(0, |g| g.cursor_seq);
        let (queue, concert) = (&services.queue, concert.queue());
        queue.trim(concert, shard, generation, cursor_seq, false).await?;
        queue.trim(concert, shard, generation, range.to_seq, true).await?;
    }
    Ok(())
}

/// Locks the concert's definition. `false` if it has changed since it was read: a sale that was
/// extended meanwhile must not be closed. A change takes this lock first, too, and then the concert
/// lock.
async fn lock_definition(tx: &Transaction<'_>, concert: &ConcertRow) -> Result<bool, DbError> {
    let lock = "SELECT version FROM concert WHERE concert_id = $1 FOR NO KEY UPDATE";
    let version: i64 = query_one(tx, lock, &[&concert.concert_id]).await?.get(0);
    Ok(to_u64(version) == concert.version)
}

fn fail_point_before_lock() -> Result<(), DbError> {
    db_fail_point!("housekeeping.before_lock");
    Ok(())
}

fn before_commit() -> Result<(), DbError> {
    db_fail_point!("housekeeping.before_commit");
    Ok(())
}

async fn read(
    tx: &Transaction<'_>,
    id: i32,
) -> Result<(Vec<TierStock>, Vec<QueueGeneration>, Vec<RejectedRange>), DbError> {
    let id: [&(dyn ToSql + Sync); 1] = [&id];
    let (stock, generations, ranges) = try_join!(
        query(tx, snapshot::STOCK, &id),
        query(tx, snapshot::GENERATIONS, &id),
        query(tx, snapshot::REJECTED_RANGES, &id),
    )?;
    Ok((
        stock.iter().map(TierStock::read).collect(),
        generations.iter().map(QueueGeneration::read).collect(),
        ranges.iter().map(RejectedRange::read).collect::<Result<_, _>>()?,
    ))
}

fn has_sale_ended(concert: &ConcertRow, now_ms: u64) -> bool {
    let closes = concert.definition.sale_closes_at.map(|at| at.ms());
    concert.cancelled_at_ms.is_some()
        || concert.closed_at_ms.is_some()
        || closes.is_some_and(|at| at <= now_ms)
}

/// Whether entries are left to decide. `tails` are the states of the queue's shards in Redis.
pub(super) fn has_undecided_entries(generations: &[QueueGeneration], tails: &[ShardState]) -> bool {
    generations.iter().any(|known| known.with_tail_in(tails).undecided() > 0)
}

fn with_tails(generations: &[QueueGeneration], tails: &[ShardState]) -> Vec<QueueGeneration> {
    generations.iter().map(|known| known.with_tail_in(tails)).collect()
}

/// Rejections to write.
#[derive(Debug, Default, PartialEq, Eq)]
struct HousekeepingPlan {
    rules: Vec<RejectionRule>,
    deferred_queue: Option<DeferredRejection>,
}

/// The deferred entries to reject.
#[derive(Debug, PartialEq, Eq)]
enum DeferredRejection {
    /// All of them.
    All,
    /// The entries that this many unsold tickets per tier cannot serve.
    Unservable(Vec<u16>),
}

impl DeferredRejection {
    /// The unsold tickets by tier and pass; `None` rejects every entry.
    fn unsold(&self, products: &SaleProducts) -> Option<Vec<u16>> {
        match self {
            Self::All => None,
            Self::Unservable(unsold) => Some(products.unsold_by_number(unsold)),
        }
    }
}

#[derive(Debug, PartialEq, Eq)]
struct RejectionRule {
    shard_ranges: Vec<ShardRange>,
    cause: RejectionCause,
    unsold: Option<Vec<u16>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum RejectionCause {
    SaleClosed,
    TooFewTickets,
    DeferredQueueFull,
}

impl RejectionRule {
    /// Whether every undecided entry is rejected, so that the cursors move to the ranges' ends.
    fn advances_cursor(&self) -> bool {
        self.unsold.is_none() && self.cause != RejectionCause::DeferredQueueFull
    }

    async fn store(&self, tx: &Transaction<'_>, id: i32, commit_seq: i64) -> Result<(), DbError> {
        let (ranges, unsold) = (&self.shard_ranges, self.unsold.as_deref());
        let is_closed = self.cause == RejectionCause::SaleClosed;
        let reason = if is_closed { RangeReason::SaleClosed } else { RangeReason::SoldOut };
        rejected_ranges::store(tx, id, commit_seq, ranges, reason, unsold).await?;
        if !is_closed {
            let is_full = self.cause == RejectionCause::DeferredQueueFull;
            rejected_ranges::record_decision(tx, id, commit_seq, ranges, unsold, is_full).await?;
        }
        if self.advances_cursor() {
            rejected_ranges::advance_cursors(tx, id, ranges).await?;
        }
        Ok(())
    }
}

impl HousekeepingPlan {
    fn is_empty(&self) -> bool {
        self.rules.is_empty()
    }
    fn decided_ranges(&self) -> impl Iterator<Item = &ShardRange> {
        self.rules.iter().filter(|rule| rule.advances_cursor()).flat_map(|rule| &rule.shard_ranges)
    }
}

/// Works out what has to be written. Called without the concert lock first, and again under it.
fn plan(
    concert: &ConcertRow,
    now_ms: u64,
    stock: &[TierStock],
    generations: &[QueueGeneration],
    ranges: &[RejectedRange],
    overflows: &[QueueOverflow],
) -> HousekeepingPlan {
    let mut plan = HousekeepingPlan::default();
    let whole: Vec<ShardRange> =
        generations.iter().filter_map(rejected_ranges::whole_generation).collect();
    let unsold = unsold_by_tier(stock);
    let past_days = PastDays::at(&concert.definition, now_ms);
    let on_sale = past_days.leave_out(unsold.iter().copied());
    let sale_ended = has_sale_ended(concert, now_ms);
    // One value for all numbers that serve every order saves a new row for every sale.
    let cap =
        |left: u16| if left < concert.definition.max_per_order { left } else { ENOUGH_TICKETS };
    let capped: Vec<u16> = unsold.iter().copied().map(cap).collect();
    // While only past days have tickets, the buyers of the others first get their own reason.
    let awaits_sold_out = on_sale != unsold
        && unsold.contains(&0)
        && !without_rejection(&whole, ranges, Some(&capped)).is_empty();
    if sale_ended || on_sale.iter().all(|&left| left == 0) && !awaits_sold_out {
        let is_closed = sale_ended || on_sale != unsold;
        let cause =
            if is_closed { RejectionCause::SaleClosed } else { RejectionCause::TooFewTickets };
        return plan_for_all(&whole, generations, ranges, cause);
    }

    let mut beginnings = BTreeSet::new();
    // Adds a rule for those ranges that no earlier rejection covers. Stricter rules come first,
    // because a transaction can store only one row for each beginning. Returns whether none of
    // the ranges has to wait for the next transaction.
    let mut reject = |shard_ranges: &[ShardRange], cause, unsold: Option<&[u16]>| {
        let mut shard_ranges = without_rejection(shard_ranges, ranges, unsold);
        let missing = shard_ranges.len();
        shard_ranges.retain(|it| beginnings.insert((it.shard, it.generation, it.from_seq)));
        let is_complete = shard_ranges.len() == missing;
        if !shard_ranges.is_empty() {
            let unsold = unsold.map(<[u16]>::to_vec);
            plan.rules.push(RejectionRule { shard_ranges, cause, unsold });
        }
        is_complete
    };
    for QueueOverflow { shard_ranges, limits } in overflows.iter().rev() {
        let mut largest = capped.clone();
        for ((largest, tier), limit) in largest.iter_mut().zip(stock).zip(limits) {
            if let Some(limit) = *limit {
                *largest = cap(largest_free_order(concert, tier).max(limit)).min(*largest);
            }
        }
        if largest != capped {
            let unsold = largest.iter().any(|&left| left > 0).then_some(&largest[..]);
            reject(shard_ranges, RejectionCause::DeferredQueueFull, unsold);
        }
    }
    if capped.iter().any(|&left| left < ENOUGH_TICKETS) {
        reject(&whole, RejectionCause::TooFewTickets, Some(&capped));
        plan.deferred_queue = Some(DeferredRejection::Unservable(capped.clone()));
    }
    // Last, so that the buyers of a day that is sold out get that reason.
    let on_sale = past_days.leave_out(capped.iter().copied());
    if on_sale != capped && reject(&whole, RejectionCause::SaleClosed, Some(&on_sale)) {
        plan.deferred_queue = Some(DeferredRejection::Unservable(on_sale));
    }
    plan
}

/// Rejects every entry. `whole` has a range for each of the generations with entries.
fn plan_for_all(
    whole: &[ShardRange],
    generations: &[QueueGeneration],
    ranges: &[RejectedRange],
    cause: RejectionCause,
) -> HousekeepingPlan {
    // The range of a full deferred queue may cover a whole shard, but has not moved its cursor.
    let behind = generations.iter().filter(|it| it.cursor_seq < it.tail_seq);
    let mut shard_ranges = without_rejection(whole, ranges, None);
    for range in behind.filter_map(rejected_ranges::whole_generation) {
        if !shard_ranges.contains(&range) {
            shard_ranges.push(range);
        }
    }
    let rule = RejectionRule { shard_ranges, cause, unsold: None };
    let rules = if rule.shard_ranges.is_empty() { Vec::new() } else { vec![rule] };
    HousekeepingPlan { rules, deferred_queue: Some(DeferredRejection::All) }
}

/// Of a tier with seats, only those count that one order may get.
fn unsold_by_tier(stock: &[TierStock]) -> Vec<u16> {
    // Without a current report from the arbiters the stock elsewhere is unknown: assume enough.
    stock
        .iter()
        .map(|tier| {
            tier.largest_future_order().map_or(u16::MAX, |n| u16::try_from(n).unwrap_or(u16::MAX))
        })
        .collect()
}

/// Returns the ranges that no existing rejection with at least the same effect covers.
fn without_rejection(
    shard_ranges: &[ShardRange],
    ranges: &[RejectedRange],
    unsold: Option<&[u16]>,
) -> Vec<ShardRange> {
    let is_as_strict = |range: &RejectedRange| match (&range.unsold, unsold) {
        (None, _) => true,
        (Some(_), None) => false,
        (Some(old), Some(new)) => {
            old.len() >= new.len() && new.iter().zip(old).all(|(new, old)| old <= new)
        }
    };
    let missing = |shard_range: &ShardRange| {
        !ranges.iter().any(|range| {
            (range.shard, range.generation) == (shard_range.shard, shard_range.generation)
                && range.from_seq <= shard_range.from_seq
                && range.to_seq >= shard_range.to_seq
                && is_as_strict(range)
        })
    };
    shard_ranges.iter().filter(|range| missing(range)).copied().collect()
}
