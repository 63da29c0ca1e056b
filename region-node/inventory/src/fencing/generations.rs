//! Detects that Redis lost queue entries that it had acknowledged, and begins a new queue
//! generation.
//!
//! A shard's queue is lost if Redis has no generation for it, an older generation than SQL, or a
//! lower sequence number than SQL or this node has seen. Entries that survived in the lost
//! generation are still decided, before those of the new one.
//!
//! Invariant: a sequence number that SQL or this node has seen is not assigned again. A generation
//! is recorded in SQL before it begins in Redis, and one that is missing in Redis is never begun
//! again under its own number. SQL learns of new entries within about a second. If Redis loses only
//! younger ones, another node may assign their numbers again, and their buyers are rejected.

pub mod sql;

use super::services::{RegionServices, RegionServicesError};
use crate::limits;
use futures::future::{BoxFuture, try_join_all};
use queue::{AssignedSequence, ShardState};
use region_api::Entry;
use std::cmp::Ordering;
use store::clock;
use store::concerts::ConcertRow;
use store::concerts::snapshot::QueueGeneration;
use store::db::DbError;

/// Compares SQL and Redis for every shard of a concert, records losses, and begins missing
/// generations. Also tells the queue client the highest sequence numbers known. Idempotent; several
/// nodes may call it at once.
pub async fn ensure(
    services: &RegionServices,
    concert: &ConcertRow,
) -> Result<QueueState, RegionServicesError> {
    let states = load_shard_states(services, concert).await?;
    if states
        .shards
        .iter()
        .all(|(_, sql, redis)| compare_shard(*sql, *redis) == ShardCondition::Consistent)
    {
        for &(shard, sql, redis) in &states.shards {
            ensure_shard(services, concert, shard, sql, redis).await?;
        }
        let tails = states.shards.iter().filter_map(|(_, _, redis)| *redis).collect();
        return Ok(QueueState { generations: states.recorded, tails });
    }
    with_generations_lock(services, concert, repair(services, concert)).await?;
    QueueState::load(services, concert).await
}

/// A generation is recorded in SQL first and then begun in Redis. In between the shard looks lost,
/// so only one node at a time may compare and act. The lock ends with the connection, also if this
/// process dies.
async fn with_generations_lock(
    services: &RegionServices,
    concert: &ConcertRow,
    change: impl Future<Output = Result<(), RegionServicesError>>,
) -> Result<(), RegionServicesError> {
    let _turn = services.generation_changes.lock().await;
    let mut client = services.db.client().await?;
    let locked = client.transaction().await.map_err(DbError::from)?;
    let lock = "SELECT pg_advisory_xact_lock($1, $2)";
    locked.execute(lock, &[&GENERATIONS_LOCK, &concert.concert_id]).await.map_err(DbError::from)?;
    change.await?;
    Ok(locked.commit().await.map_err(DbError::from)?)
}

async fn repair(
    services: &RegionServices,
    concert: &ConcertRow,
) -> Result<(), RegionServicesError> {
    let mut new = Vec::new();
    for (shard, sql, redis) in load_shard_states(services, concert).await?.shards {
        if compare_shard(sql, redis) == ShardCondition::New {
            new.push(shard);
        }
        ensure_shard(services, concert, shard, sql, redis).await?;
    }
    begin_first_generations(services, concert, &new).await
}

/// Creates the queue of a concert whose sale is open or opens soon, so that its first buyers need
/// not wait for that. After a failure the allocator does it, as it does for all later sales.
pub async fn prepare_if_due(services: &RegionServices, concert: &ConcertRow) {
    let due_ms = clock::now_ms() + limits::QUEUE_LEAD.as_millis() as u64;
    let is_due = concert.closed_at_ms.is_none() && concert.definition.sale_opens_at.ms() <= due_ms;
    if is_due && let Err(error) = ensure(services, concert).await {
        tracing::warn!(%error, concert.id = %concert.concert, "queue.not_prepared");
    }
}

/// A concert's queue in SQL and in Redis.
#[derive(Debug)]
pub struct QueueState {
    /// The generations that are recorded in SQL.
    pub generations: Vec<QueueGeneration>,
    /// The shards in Redis, read afterwards.
    pub tails: Vec<ShardState>,
}

impl QueueState {
    /// Reads the queue without repairing it.
    pub async fn load(
        services: &RegionServices,
        concert: &ConcertRow,
    ) -> Result<Self, RegionServicesError> {
        let generations = sql::load(&services.db, concert.concert_id).await?;
        Ok(Self { generations, tails: services.queue.shards(concert.queue()).await? })
    }
}

/// Begins new shards together, which costs one fsync in each server.
async fn begin_first_generations(
    services: &RegionServices,
    concert: &ConcertRow,
    shards: &[u16],
) -> Result<(), RegionServicesError> {
    if shards.is_empty() {
        return Ok(());
    }
    let ours = sql::record_first(&services.db, concert.concert_id, shards).await?;
    fail_point_after_record()?;
    let begin = |shard| services.queue.begin_generation(concert.queue(), shard, 1);
    try_join_all(ours.into_iter().map(begin)).await?;
    Ok(())
}

/// First key of the advisory lock for generation changes (an arbitrary number). The second key is
/// the concert id.
const GENERATIONS_LOCK: i32 = 0x626f_0003;

/// The state of every shard in SQL and in Redis.
struct ShardStates {
    recorded: Vec<QueueGeneration>,
    shards: Vec<(u16, Option<QueueGeneration>, Option<ShardState>)>,
}

async fn load_shard_states(
    services: &RegionServices,
    concert: &ConcertRow,
) -> Result<ShardStates, RegionServicesError> {
    // Read before Redis, which must then have at least these numbers.
    let assigned = services.queue.assigned(concert.queue());
    let recorded = sql::load(&services.db, concert.concert_id).await?;
    let redis = services.queue.shards(concert.queue()).await?;
    let shards = (0..concert.shards)
        .map(|shard| {
            let sql = recorded.iter().rfind(|g| g.shard == shard && g.survived_seq.is_none());
            let sql = sql.map(|sql| with_assigned(*sql, &assigned));
            (shard, sql, redis.iter().find(|state| state.shard == shard).copied())
        })
        .collect();
    Ok(ShardStates { recorded, shards })
}

/// Adds what this node knows: SQL learns of new entries only about once a second, and a restore may
/// have taken both SQL and Redis back to an earlier generation.
fn with_assigned(sql: QueueGeneration, assigned: &[AssignedSequence]) -> QueueGeneration {
    let Some(known) = assigned.iter().find(|known| known.shard == sql.shard) else { return sql };
    let tail_seq = match known.generation.cmp(&sql.generation) {
        Ordering::Less => sql.tail_seq,
        Ordering::Equal => sql.tail_seq.max(known.sequence),
        // Any number of the earlier generation may have been assigned.
        Ordering::Greater => Entry::SEQUENCE_MAX,
    };
    QueueGeneration { tail_seq, ..sql }
}

/// Result of comparing one shard's state in SQL with that in Redis.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ShardCondition {
    /// SQL and Redis agree.
    Consistent,
    /// Neither has a generation yet.
    New,
    /// Redis lost entries of SQL's current generation. Those up to `survived_seq` are still there.
    Lost { survived_seq: u64 },
    /// Redis has a newer generation than was read from SQL, because another node has just begun it.
    /// It has to be recorded.
    RedisAhead,
}

fn compare_shard(sql: Option<QueueGeneration>, redis: Option<ShardState>) -> ShardCondition {
    let highest_seq = |g: QueueGeneration| g.tail_seq.max(g.cursor_seq);
    match (sql, redis) {
        (None, None) => ShardCondition::New,
        (None, Some(_)) => ShardCondition::RedisAhead,
        (Some(_), None) => ShardCondition::Lost { survived_seq: 0 },
        (Some(sql), Some(redis)) if redis.generation > sql.generation => ShardCondition::RedisAhead,
        // Redis was reset to an older generation: nothing of the current one survived.
        (Some(sql), Some(redis)) if redis.generation < sql.generation => {
            ShardCondition::Lost { survived_seq: 0 }
        }
        (Some(sql), Some(redis)) if redis.tail_seq < highest_seq(sql) => {
            ShardCondition::Lost { survived_seq: redis.tail_seq }
        }
        (Some(_), Some(_)) => ShardCondition::Consistent,
    }
}

fn ensure_shard<'a>(
    services: &'a RegionServices,
    concert: &'a ConcertRow,
    shard: u16,
    sql: Option<QueueGeneration>,
    redis: Option<ShardState>,
) -> BoxFuture<'a, Result<(), RegionServicesError>> {
    Box::pin(async move {
        let (id, queue) = (concert.concert_id, concert.queue());
        match compare_shard(sql, redis) {
            ShardCondition::Consistent => {
                if let (Some(sql), Some(redis)) = (sql, redis) {
                    services.queue.note_assigned(
                        queue,
                        shard,
                        redis.generation,
                        redis.tail_seq.max(sql.tail_seq),
                    );
                }
                Ok(())
            }
            // See `begin_first_generations`.
            ShardCondition::New => Ok(()),
            ShardCondition::Lost { survived_seq } => {
                let Some(sql) = sql else { return Ok(()) };
                let lost = sql.generation;
                tracing::error!(
                    concert = %concert.concert, shard, generation = lost, survived_seq,
                    tail_seq = sql.tail_seq, "queue.acknowledged_entries_lost"
                );
                end_generation(services, concert, sql, survived_seq).await
            }
            ShardCondition::RedisAhead => {
                let Some(redis) = redis else { return Ok(()) };
                let reached = catch_up(services, id, shard, sql, redis.generation).await?;
                if reached {
                    sql::note_tails(&services.db, id, std::iter::once(redis)).await?;
                }
                Ok(())
            }
        }
    })
}

/// Begins the next generation. The entries that Redis has of `ended` are still decided.
async fn end_generation(
    services: &RegionServices,
    concert: &ConcertRow,
    ended: QueueGeneration,
    survived_seq: u64,
) -> Result<(), RegionServicesError> {
    let QueueGeneration { shard, generation, .. } = ended;
    begin_next_generation(services, concert, ended, survived_seq).await?;
    // Another node may have assigned entries in it just before. They are still in Redis.
    let last = find_last_entry(services, concert, shard, generation, survived_seq).await?;
    sql::raise_survived(&services.db, concert.concert_id, shard, generation, last).await?;
    Ok(())
}

/// Records the end of a generation, and begins one that neither SQL nor this node has seen.
async fn begin_next_generation(
    services: &RegionServices,
    concert: &ConcertRow,
    QueueGeneration { shard, mut generation, .. }: QueueGeneration,
    mut survived_seq: u64,
) -> Result<(), RegionServicesError> {
    let (db, id, name) = (&services.db, concert.concert_id, &concert.concert);
    let known = services.queue.assigned(concert.queue()).into_iter().find(|it| it.shard == shard);
    let last_seen = known.map_or(0, |known| known.generation).max(generation);
    while generation <= last_seen {
        let next = sql::record_loss(db, id, shard, generation, survived_seq).await?;
        generation = next.ok_or_else(|| {
            DbError::Corrupt(format!("shard {shard} of {name} has used all generation numbers"))
        })?;
        survived_seq = 0;
    }

    fail_point_after_record()?;
    services.queue.begin_generation(concert.queue(), shard, generation).await?;
    Ok(())
}

/// Records how far the queue reaches in Redis, where that is further than `recorded`.
pub(crate) async fn note_tails(
    services: &RegionServices,
    concert_id: i32,
    recorded: &[QueueGeneration],
    tails: &[ShardState],
) -> Result<(), DbError> {
    let is_new = |state: &&ShardState| {
        recorded.iter().any(|known| {
            (known.shard, known.generation) == (state.shard, state.generation)
                && known.tail_seq < state.tail_seq
        })
    };
    sql::note_tails(&services.db, concert_id, tails.iter().filter(is_new).copied()).await
}

/// Begins a new generation in every shard. If SQL and Redis were both restored, they agree, and
/// would assign the numbers of the lost time again. Buyers reclaim lost entries when they poll.
pub(crate) async fn replace_after_rollback(
    services: &RegionServices,
    concert: &ConcertRow,
) -> Result<(), RegionServicesError> {
    ensure(services, concert).await?;
    with_generations_lock(services, concert, replace_all(services, concert)).await
}

/// Begins new generations until none can assign these entries of a lost database again.
pub async fn end_generations_of(
    services: &RegionServices,
    concert: &ConcertRow,
    entries: &[Entry],
) -> Result<(), RegionServicesError> {
    let tails = ensure(services, concert).await?.tails;
    let missing = |entry: &Entry| {
        let current = tails.iter().find(|tail| tail.shard == entry.shard())?;
        Some((entry.generation() + 1).saturating_sub(current.generation))
    };
    let count = entries.iter().filter_map(missing).max().unwrap_or(0);
    for _ in 0..count {
        replace_after_rollback(services, concert).await?;
    }
    Ok(())
}

async fn replace_all(
    services: &RegionServices,
    concert: &ConcertRow,
) -> Result<(), RegionServicesError> {
    // Read before SQL, because an allocator may move cursors and trim Redis meanwhile.
    let tails = services.queue.shards(concert.queue()).await?;
    let recorded = sql::load(&services.db, concert.concert_id).await?;
    for ShardState { shard, generation, head_seq, tail_seq, .. } in tails {
        let sql = recorded.iter().find(|it| (it.shard, it.generation) == (shard, generation));
        let Some(&sql) = sql else { continue };
        if head_seq <= sql.cursor_seq + 1 {
            end_generation(services, concert, sql, tail_seq).await?;
            continue;
        }

        // The entries after the cursor were decided by the lost database, and have left Redis.
        tracing::error!(
            concert = %concert.concert, shard, cursor_seq = sql.cursor_seq, head_seq,
            "queue.decisions_lost_with_the_database"
        );
        begin_next_generation(services, concert, sql, sql.cursor_seq).await?;
        services.queue.trim(concert.queue(), shard, generation, tail_seq, false).await?;
    }
    Ok(())
}

/// Records every generation up to Redis's current one. If SQL really lost the generations in
/// between, nothing of them is known, and their buyers can reclaim their entries.
async fn catch_up(
    services: &RegionServices,
    concert_id: i32,
    shard: u16,
    sql: Option<QueueGeneration>,
    wanted: u16,
) -> Result<bool, RegionServicesError> {
    let mut current = match sql {
        Some(sql) => sql.generation,
        None => {
            sql::record_first(&services.db, concert_id, &[shard]).await?;
            1
        }
    };
    while current < wanted {
        match sql::record_loss(&services.db, concert_id, shard, current, 0).await? {
            Some(next) if next > current => current = next,
            _ => return Ok(false),
        }
    }
    Ok(true)
}

/// Returns the last sequence number that Redis still has of a generation that gets no new entries.
async fn find_last_entry(
    services: &RegionServices,
    concert: &ConcertRow,
    shard: u16,
    generation: u16,
    after: u64,
) -> Result<u64, RegionServicesError> {
    const PAGE: usize = 10_000;
    let mut last = after;
    loop {
        let page =
            services.queue.read_entries(concert.queue(), shard, generation, last, PAGE).await?;
        let Some(end) = page.last() else { return Ok(last) };
        last = end.entry.sequence();
    }
}

/// Fail point between recording a generation in SQL and beginning it in Redis.
fn fail_point_after_record() -> Result<(), DbError> {
    store::db::db_fail_point!("generations.after_record");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sql(generation: u16, cursor_seq: u64, tail_seq: u64) -> Option<QueueGeneration> {
        Some(QueueGeneration { shard: 0, generation, cursor_seq, tail_seq, survived_seq: None })
    }
    fn redis(generation: u16, tail_seq: u64) -> Option<ShardState> {
        Some(ShardState { shard: 0, generation, head_seq: 1, tail_seq, tail_arrival_ms: 1 })
    }

    #[test]
    fn a_queue_is_lost_when_it_is_missing_older_or_shorter_than_known() {
        assert_eq!(compare_shard(None, None), ShardCondition::New);
        assert_eq!(compare_shard(sql(1, 0, 0), redis(1, 0)), ShardCondition::Consistent);
        assert_eq!(compare_shard(sql(1, 5, 9), redis(1, 9)), ShardCondition::Consistent);
        assert_eq!(compare_shard(sql(1, 5, 9), redis(1, 50)), ShardCondition::Consistent);
        assert_eq!(
            compare_shard(sql(1, 5, 9), redis(1, 8)),
            ShardCondition::Lost { survived_seq: 8 }
        );
        assert_eq!(compare_shard(sql(1, 0, 0), None), ShardCondition::Lost { survived_seq: 0 });
        assert_eq!(
            compare_shard(sql(2, 0, 0), redis(1, 70)),
            ShardCondition::Lost { survived_seq: 0 }
        );
        assert_eq!(compare_shard(sql(1, 0, 0), redis(2, 3)), ShardCondition::RedisAhead);
        assert_eq!(compare_shard(None, redis(1, 3)), ShardCondition::RedisAhead);
    }
}
