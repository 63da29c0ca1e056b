//! Finds the few concerts that need work among all that were ever created. No query here reads the
//! others: each has a partial index, or begins with the ids of the concerts.

use super::concert_lock;
use crate::db::clock_watch::ClockNeed;
use crate::db::{Db, DbError, ReadColumns as _, to_i64};
use crate::limits;
use foldhash::HashMap;
use queue::ConcertQueue;
use region_api::wire::TicketSums;
use std::time::Duration;
use tokio_postgres::Row;

/// Changes whenever a concert's definition, state or stock does.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ConcertStamp {
    /// Version of the definition.
    pub version: u64,
    /// Commit sequence.
    pub commit_seq: u64,
    /// Whether the concert or its region is halted.
    pub is_halted: bool,
    /// Unsold tickets of all tiers and regions, if the arbiters have confirmed them lately.
    pub unsold_anywhere: Option<u64>,
    /// Changes with the tickets that are kept for the waiting list.
    pub list_stamp: Option<u64>,
}

const STAMPS: &str = concat!(
    "
SELECT l.concert_id, l.commit_seq,
       (SELECT version FROM concert c WHERE c.concert_id = l.concert_id),
       (SELECT sum((open_tickets + 1) * (tier + 1))::bigint FROM list_due d
        WHERE d.concert_id = l.concert_id) AS list_stamp,
       (SELECT sum(unsold_at_most)::bigint FROM global_stock g WHERE g.concert_id = l.concert_id
            AND (SELECT stock_confirmed_at FROM region) > now() - interval '10 seconds')
           AS unsold_anywhere, ",
    concert_lock::halt_reason!(),
    " IS NOT NULL AS is_halted
FROM unnest($1::integer[]) asked (concert_id)
CROSS JOIN LATERAL (SELECT * FROM concert_lock WHERE concert_id = asked.concert_id LIMIT 1) l"
);

/// Loads the stamps of these concerts. One that no longer exists is missing.
pub async fn load_stamps(db: &Db, ids: &[i32]) -> Result<HashMap<i32, ConcertStamp>, DbError> {
    if ids.is_empty() {
        return Ok(HashMap::default());
    }
    let stamp = |row: &Row| ConcertStamp {
        version: row.number("version"),
        commit_seq: row.number("commit_seq"),
        is_halted: row.get("is_halted"),
        unsold_anywhere: row.number_or_null("unsold_anywhere"),
        list_stamp: row.number_or_null("list_stamp"),
    };
    let rows = db.query(STAMPS, &[&ids]).await?;
    Ok(rows.iter().map(|row| (row.get("concert_id"), stamp(row))).collect())
}

/// Loads only the versions of these concerts.
pub async fn load_versions(db: &Db, ids: &[i32]) -> Result<HashMap<i32, u64>, DbError> {
    if ids.is_empty() {
        return Ok(HashMap::default());
    }
    let select = "SELECT concert_id, version FROM concert WHERE concert_id = ANY ($1)";
    let rows = db.query(select, &[&ids]).await?;
    Ok(rows.iter().map(|row| (row.get("concert_id"), row.number("version"))).collect())
}

/// Closes at most `most` sales that have ended without ever having a queue. They have no buyers.
pub async fn close_sales_without_queue(db: &Db, most: usize) -> Result<u64, DbError> {
    let due = "SELECT FROM concert WHERE closed_at IS NULL AND sale_closes_at <= now()
                   AND NOT has_queue ORDER BY sale_closes_at LIMIT 1";
    if db.query_opt(due, &[]).await?.is_none() || !db.clock_permits(ClockNeed::Checked).await? {
        return Ok(0);
    }

    let close = "
WITH ended AS MATERIALIZED (
    SELECT ctid FROM concert WHERE closed_at IS NULL AND sale_closes_at <= now() AND NOT has_queue
    ORDER BY sale_closes_at LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE concert SET closed_at = now(), version = version + 1
WHERE ctid = ANY (ARRAY(SELECT ctid FROM ended))";
    db.execute(close, &[&to_i64(most as u64)]).await
}

/// Returns the concerts whose sale has to be closed, those that need a queue, and those whose sale
/// opens within `lead`: at most `most` of each kind, and none of `except`.
pub async fn due(
    db: &Db,
    lead: Duration,
    except: &[i32],
    most: usize,
) -> Result<Vec<i32>, DbError> {
    let select = "
(SELECT concert_id FROM concert
 WHERE closed_at IS NULL AND sale_closes_at <= now() AND has_queue AND concert_id <> ALL ($2)
 ORDER BY sale_closes_at LIMIT $3)
UNION ALL
(SELECT concert_id FROM concert
 WHERE closed_at IS NULL AND NOT has_queue AND sale_opens_at <= now() + make_interval(secs => $1)
     AND coalesce(sale_closes_at > now(), true) AND concert_id <> ALL ($2)
 ORDER BY sale_opens_at DESC LIMIT $3)
UNION ALL
(SELECT concert_id FROM concert
 WHERE sale_opens_at > now() AND sale_opens_at <= now() + make_interval(secs => $1)
     AND closed_at IS NULL AND has_queue AND concert_id <> ALL ($2)
 ORDER BY sale_opens_at LIMIT $3)";
    Ok(ids(&db.query(select, &[&lead.as_secs_f64(), &except, &to_i64(most as u64)]).await?))
}

/// Returns the concerts with a queue whose sale is not closed.
pub async fn on_sale(db: &Db) -> Result<Vec<i32>, DbError> {
    let select =
        "SELECT concert_id FROM concert WHERE closed_at IS NULL AND has_queue ORDER BY concert_id";
    Ok(ids(&db.query(select, &[]).await?))
}

/// Returns the queues of those of these concerts whose sale is not closed.
pub async fn load_open_queues(db: &Db, ids: &[i32]) -> Result<Vec<ConcertQueue>, DbError> {
    let select = "SELECT concert_id, shards FROM concert
                  WHERE concert_id = ANY ($1) AND closed_at IS NULL AND has_queue";
    let queue =
        |row: &Row| ConcertQueue { concert_id: row.get("concert_id"), shards: row.small("shards") };
    Ok(db.query(select, &[&ids]).await?.iter().map(queue).collect())
}

/// Concerts that operators see in a node's status even if they are not active.
#[derive(Debug)]
pub struct NotableConcerts {
    /// The database's clock, milliseconds since 1970.
    pub now_ms: u64,
    /// The newest and the halted concerts, and those whose sale opens soon.
    pub ids: Vec<i32>,
    /// Whether any waiting list needs rounds.
    pub has_due_lists: bool,
}

/// Returns the `most` newest concerts, as many halted ones, and those that open within
/// [`limits::CACHE_LEAD`].
pub async fn notable(db: &Db, most: usize) -> Result<NotableConcerts, DbError> {
    let select = "
SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS now_ms,
       EXISTS (SELECT FROM list_due) AS has_due_lists,
       ARRAY(SELECT concert_id FROM concert ORDER BY concert_id DESC LIMIT $1)
       || ARRAY(SELECT concert_id FROM concert_lock WHERE halt_reason IS NOT NULL
                ORDER BY concert_id LIMIT $1)
       || ARRAY(SELECT concert_id FROM concert
                WHERE sale_opens_at > now() AND sale_opens_at <= now() + make_interval(secs => $2)
                ORDER BY sale_opens_at LIMIT $3) AS ids";
    let (lead_s, cached_max) = (limits::CACHE_LEAD.as_secs_f64(), limits::CACHED_CONCERTS_MAX);
    let [most, cached_max] = [most, cached_max].map(|count| to_i64(count as u64));
    let row = db.query_one(select, &[&most, &lead_s, &cached_max]).await?;
    Ok(NotableConcerts {
        now_ms: row.number("now_ms"),
        ids: row.get("ids"),
        has_due_lists: row.get("has_due_lists"),
    })
}

/// Sums up the tickets of each concert that is on sale now and not halted.
pub async fn tickets_on_sale(db: &Db) -> Result<HashMap<i32, TicketSums>, DbError> {
    let select = "
SELECT c.concert_id, q.available, q.held, q.sold FROM (
    SELECT concert_id FROM concert
    WHERE closed_at IS NULL AND has_queue AND sale_opens_at <= now()
        AND concert_id <> ALL (ARRAY(
            SELECT concert_id FROM concert_lock WHERE halt_reason IS NOT NULL ORDER BY concert_id))
    ORDER BY concert_id
) c CROSS JOIN LATERAL (
    SELECT sum(granted - returned - held_in + released + refunded)::bigint AS available,
           sum(held_in - released - sold)::bigint AS held, sum(sold - refunded)::bigint AS sold
    FROM quota q WHERE q.concert_id = c.concert_id HAVING count(*) > 0
) q";
    let sums = |row: &Row| TicketSums {
        concerts: 1,
        available: row.get("available"),
        held: row.get("held"),
        sold: row.get("sold"),
    };
    Ok(db.query(select, &[]).await?.iter().map(|row| (row.get("concert_id"), sums(row))).collect())
}

/// Returns the ids of the concerts with these names.
pub async fn find_ids(db: &Db, names: &[&str]) -> Result<Vec<i32>, DbError> {
    let select = "SELECT concert_id FROM concert WHERE concert = ANY ($1)";
    Ok(ids(&db.query(select, &[&names]).await?))
}

fn ids(rows: &[Row]) -> Vec<i32> {
    rows.iter().map(|row| row.get(0)).collect()
}
