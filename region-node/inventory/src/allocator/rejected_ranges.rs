//! Rejects whole ranges of queue entries with one row per shard, instead of one row per entry.
//!
//! Invariants: an entry in the deferred queue is only rejected together with its deferred row, and
//! no cursor passes an entry that no range covers.
//!
//! A range rejects a pass if one of its pools is short or has a full deferred queue. A request
//! beyond the pass's own bound is rejected at its turn.

use store::concerts::snapshot::{QueueGeneration, RangeReason};
use store::db::{DbError, to_i16, to_i64, to_smallints};
use tokio_postgres::Transaction;
use tokio_postgres::types::ToSql;

const STORE: &str = "
WITH new AS (
    SELECT * FROM unnest($3::smallint[], $4::smallint[], $5::bigint[], $6::bigint[])
        n (shard, generation, from_seq, to_seq)
), extended AS (
    UPDATE rejected_range r SET to_seq = new.to_seq FROM new
    WHERE r.concert_id = $1 AND r.shard = new.shard AND r.generation = new.generation
        AND r.reason = $7
        AND r.unsold IS NOT DISTINCT FROM $8::smallint[]
        AND r.from_seq <= new.from_seq AND r.to_seq >= new.from_seq - 1 AND r.to_seq < new.to_seq
)
INSERT INTO rejected_range (concert_id, shard, generation, from_seq, to_seq, reason, unsold,
    commit_seq)
SELECT $1, new.shard, new.generation, new.from_seq, new.to_seq, $7, $8::smallint[], $2 FROM new
WHERE NOT EXISTS (
    SELECT FROM rejected_range r
    WHERE r.concert_id = $1 AND r.shard = new.shard AND r.generation = new.generation
        AND r.reason = $7
        AND r.unsold IS NOT DISTINCT FROM $8::smallint[]
        AND r.from_seq <= new.from_seq AND r.to_seq >= new.from_seq - 1)";

const RECORD_DECISION: &str = "
INSERT INTO range_decision
    (concert_id, shard, generation, commit_seq, from_seq, waitlist_full, first_seq, last_seq)
SELECT r.concert_id, r.shard, r.generation, r.commit_seq, r.from_seq, $8::boolean, $2::bigint, $2
FROM unnest($3::smallint[], $4::smallint[], $5::bigint[], $6::bigint[])
    n (shard, generation, from_seq, to_seq)
JOIN rejected_range r USING (shard, generation, to_seq)
WHERE r.concert_id = $1 AND r.from_seq <= n.from_seq AND r.reason = 'sold_out'
    AND r.unsold IS NOT DISTINCT FROM $7::smallint[]
ON CONFLICT ON CONSTRAINT range_decision_pkey DO UPDATE SET last_seq = excluded.last_seq";

const STORE_QUEUE_END: &str = "
WITH stored AS (
    INSERT INTO rejected_range (concert_id, shard, generation, from_seq, to_seq, reason, commit_seq)
    SELECT $1::integer, shard, generation, from_seq, to_seq, 'sold_out', $2::bigint
    FROM unnest($3::smallint[], $4::smallint[], $5::bigint[], $6::bigint[])
        n (shard, generation, from_seq, to_seq)
    RETURNING concert_id, shard, generation, commit_seq, from_seq
)
INSERT INTO range_decision (concert_id, shard, generation, commit_seq, from_seq, waitlist_full,
    first_seq, last_seq, ends_queue)
SELECT concert_id, shard, generation, commit_seq, from_seq, false, commit_seq, commit_seq, true
FROM stored";

const ADVANCE_CURSORS: &str = "
UPDATE queue_generation g
SET cursor_seq = greatest(g.cursor_seq, r.to_seq), tail_seq = greatest(g.tail_seq, r.to_seq)
FROM unnest($2::smallint[], $3::smallint[], $4::bigint[]) r (shard, generation, to_seq)
WHERE g.concert_id = $1 AND g.shard = r.shard AND g.generation = r.generation";

/// A range of entries in one queue shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShardRange {
    /// Queue shard.
    pub shard: u16,
    /// Queue generation.
    pub generation: u16,
    /// First sequence number.
    pub from_seq: u64,
    /// Last sequence number.
    pub to_seq: u64,
}

/// The range of all entries assigned in a generation; `None` if there are none.
pub(crate) fn whole_generation(generation: &QueueGeneration) -> Option<ShardRange> {
    let &QueueGeneration { shard, generation, tail_seq, .. } = generation;
    (tail_seq > 0).then_some(ShardRange { shard, generation, from_seq: 1, to_seq: tail_seq })
}

/// Columns of several ranges, as parameters of a statement.
struct RangeColumns {
    shards: Vec<i16>,
    generations: Vec<i16>,
    from: Vec<i64>,
    to: Vec<i64>,
}

impl RangeColumns {
    fn of(ranges: &[ShardRange]) -> Self {
        Self {
            shards: ranges.iter().map(|range| to_i16(range.shard)).collect(),
            generations: ranges.iter().map(|range| to_i16(range.generation)).collect(),
            from: ranges.iter().map(|range| to_i64(range.from_seq)).collect(),
            to: ranges.iter().map(|range| to_i64(range.to_seq)).collect(),
        }
    }
}

/// Stores a rejection for these ranges, or extends an existing row with the same effect. With
/// `unsold`, it rejects only requests that this many tickets per tier cannot serve. Requires the
/// concert lock. Returns the number of new rows.
pub async fn store(
    tx: &Transaction<'_>,
    concert_id: i32,
    commit_seq: i64,
    ranges: &[ShardRange],
    reason: RangeReason,
    unsold: Option<&[u16]>,
) -> Result<u64, DbError> {
    let (columns, unsold) = (RangeColumns::of(ranges), unsold.map(to_smallints));
    let RangeColumns { shards, generations, from, to } = &columns;
    let values: [&(dyn ToSql + Sync); 8] =
        [&concert_id, &commit_seq, shards, generations, from, to, &reason.as_str(), &unsold];
    Ok(tx.execute(STORE, &values).await?)
}

/// Records for audits that this transaction has rejected these ranges as sold out, and why.
pub(super) async fn record_decision(
    tx: &Transaction<'_>,
    concert_id: i32,
    commit_seq: i64,
    ranges: &[ShardRange],
    unsold: Option<&[u16]>,
    waitlist_full: bool,
) -> Result<(), DbError> {
    let (columns, unsold) = (RangeColumns::of(ranges), unsold.map(to_smallints));
    let RangeColumns { shards, generations, from, to } = &columns;
    let values: [&(dyn ToSql + Sync); 8] =
        [&concert_id, &commit_seq, shards, generations, from, to, &unsold, &waitlist_full];
    tx.execute(RECORD_DECISION, &values).await?;
    Ok(())
}

/// Rejects these ranges as sold out for an operator. They get rows of their own, so that audits
/// still judge all other decisions. Requires the concert lock.
pub(super) async fn store_queue_end(
    tx: &Transaction<'_>,
    concert_id: i32,
    commit_seq: i64,
    ranges: &[ShardRange],
) -> Result<(), DbError> {
    let RangeColumns { shards, generations, from, to } = &RangeColumns::of(ranges);
    tx.execute(STORE_QUEUE_END, &[&concert_id, &commit_seq, shards, generations, from, to]).await?;
    Ok(())
}

/// Moves cursors to the ends of ranges in which every entry is rejected.
pub(crate) async fn advance_cursors(
    tx: &Transaction<'_>,
    concert_id: i32,
    ranges: &[ShardRange],
) -> Result<(), DbError> {
    let RangeColumns { shards, generations, to, .. } = &RangeColumns::of(ranges);
    tx.execute(ADVANCE_CURSORS, &[&concert_id, shards, generations, to]).await?;
    Ok(())
}
