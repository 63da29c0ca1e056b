//! The deferred queue: the demand of buyers who are there, for the report to the arbiters, and the
//! removal of entries that can no longer be served.
//!
//! With seats, most losers of a rush end up in the table. So in a region with others, a batch reads
//! only as many of its requests as there are free tickets. From 1,000 requests on, a report to the
//! arbiters reads only the new ones. All are summed again after 3 s, or when a twentieth may have
//! changed.

use foldhash::HashMap;
use region_api::{TierNo, TierPreferences, unpack_products};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, query_each_concert, to_smallints, to_u64};
use tokio_postgres::{Row, Transaction};

statements! {
    /// Of the concerts `$3`, only the entries that arrived after `$4`. Sorting is off, so each
    /// group gets its rows in their order.
    DEMAND finds ["waitlist_arrival(concert_id, arrival_ms)"] = "
SELECT tiers, sum(quantity) AS tickets, min(min_quantity)::bigint AS least,
       min(arrival_ms) AS first_ms, max(arrival_ms) AS last_ms,
       (array_agg(min_quantity::bigint))[:$2::bigint] AS head
FROM (
    SELECT * FROM waitlist WHERE concert_id = $1 AND tier = tiers[1] AND is_away IS NOT TRUE
        AND arrival_ms > coalesce(($4::bigint[])[array_position($3::integer[], $1)], -1)
    ORDER BY arrival_ms, entry
) w GROUP BY tiers";

    GROUPS finds ["waitlist_arrival(concert_id)"] = "
SELECT tiers, min_quantity, count(*) FILTER (WHERE NOT is_away) AS requests
FROM (SELECT tiers, min_quantity, is_away FROM waitlist
      WHERE concert_id = $1 AND tier = tiers[1] ORDER BY arrival_ms) w
GROUP BY tiers, min_quantity";

    /// Precedes a delete by `ctid`, which would miss a row that a sign of life changes meanwhile.
    LOCK_ENTRIES finds ["waitlist_pkey(concert_id, entry)"] = "
SELECT count(*) FROM unnest($1::integer[], $2::bigint[]) leaving (concert_id, entry)
CROSS JOIN LATERAL (
    SELECT FROM waitlist w WHERE w.concert_id = leaving.concert_id AND w.entry = leaving.entry
    OFFSET 0 FOR UPDATE
) w";

    /// `$2` has the unsold tickets by tier and pass, or is NULL to remove any entries. It counts a
    /// row that it has missed, so the caller repeats it.
    REMOVE_UNSERVABLE finds ["waitlist_pkey(concert_id)", "waitlist_pkey(concert_id, entry)"] = "
WITH unservable AS MATERIALIZED (
    SELECT DISTINCT entry, user_hash FROM waitlist w
    WHERE concert_id = $1 AND ($2::smallint[] IS NULL OR NOT EXISTS (
        SELECT FROM unnest(w.tiers) t
        WHERE coalesce(($2::smallint[])[t + 1] >= w.min_quantity, true)))
    LIMIT $3
), rows AS MATERIALIZED (
    SELECT w.ctid FROM unservable u CROSS JOIN LATERAL (
        SELECT ctid FROM waitlist w WHERE w.concert_id = $1 AND w.entry = u.entry OFFSET 0
    ) w
), removed AS (
    DELETE FROM waitlist WHERE ctid = ANY (ARRAY(SELECT ctid FROM rows))
), messages AS (
    INSERT INTO outbox (concert_id, entry, user_hash, state)
    SELECT $1, entry, user_hash, 'rejected' FROM unservable
)
SELECT count(*) FROM unservable";

    CLOSE_SALE_IF_EMPTY finds ["waitlist_pkey(concert_id)"] = "
UPDATE concert SET closed_at = now(), version = version + 1
WHERE concert_id = $1 AND closed_at IS NULL
    AND NOT EXISTS (SELECT FROM waitlist WHERE concert_id = $1)";

    /// `OFFSET 0` keeps PostgreSQL from reading the whole deferred queue into a hash table.
    CONCERTS_WITH_WAITING_BUYERS finds ["waitlist_pkey(concert_id)"] = "
SELECT c.concert_id
FROM (SELECT concert_id FROM concert WHERE closed_at IS NULL AND has_queue ORDER BY concert_id) c
WHERE EXISTS (SELECT FROM waitlist w WHERE w.concert_id = c.concert_id OFFSET 0)
    OR EXISTS (SELECT FROM queue_generation g WHERE g.concert_id = c.concert_id
                   AND g.cursor_seq < coalesce(g.survived_seq, g.tail_seq) OFFSET 0)";
}

/// Demand of all deferred entries with the same tiers in the same order of preference.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeferredDemand {
    /// Tiers in order of preference.
    pub tiers: Vec<TierNo>,
    /// Sum of the requested tickets.
    pub tickets: u64,
    /// The smallest number of tickets that one of the entries accepts.
    pub least: u64,
    /// Arrival time of the first entry, by the queue's clock.
    pub first_ms: u64,
    /// The smallest number of tickets that each of the first entries accepts, by arrival.
    pub head: Vec<u64>,
}

impl DeferredDemand {
    fn read(row: &Row) -> Self {
        Self {
            tiers: row.tiers(),
            tickets: row.number("tickets"),
            least: row.number("least"),
            first_ms: row.number("first_ms"),
            head: row.get::<_, Vec<i64>>("head").into_iter().map(to_u64).collect(),
        }
    }
}

/// The demand of a concert's entries up to an arrival.
pub(crate) struct ArrivedDemand {
    pub(crate) groups: Vec<DeferredDemand>,
    pub(crate) last_ms: i64,
}

impl ArrivedDemand {
    pub(crate) fn tickets(&self) -> u64 {
        self.groups.iter().map(|group| group.tickets).sum()
    }
}

/// Deferred entries that accept the same tickets.
#[derive(Debug)]
pub struct DeferredGroup {
    /// Packed tiers and passes in order of preference.
    pub tiers: TierPreferences,
    /// The fewest tickets that each accepts.
    pub min_quantity: u16,
    /// Those whose buyers are there. The others take no place.
    pub requests: u64,
}

impl DeferredGroup {
    /// Whether these unsold tickets, by tier and pass, are too few. An unknown number has enough.
    pub(super) fn is_unservable(&self, unsold: &[u16]) -> bool {
        let mut left = unpack_products(&self.tiers).map(|number| unsold.get(usize::from(number)));
        left.all(|left| left.is_some_and(|left| *left < self.min_quantity))
    }
}

/// Counts the entries of a deferred queue. Those with the fewest tiers come first.
pub async fn load_groups(db: &Db, concert_id: i32) -> Result<Vec<DeferredGroup>, DbError> {
    let read = |row: &Row| DeferredGroup {
        tiers: row.tiers(),
        min_quantity: row.small("min_quantity"),
        requests: row.number("requests"),
    };
    let mut groups = Vec::from_iter(db.query(GROUPS.sql, &[&concert_id]).await?.iter().map(read));
    groups.sort_by_key(|group| unpack_products(&group.tiers).count());
    Ok(groups)
}

/// Returns the concerts on sale with undecided entries, as far as the database knows them.
pub(crate) async fn concerts_with_waiting_buyers(db: &Db) -> Result<Vec<i32>, DbError> {
    let rows = db.query(CONCERTS_WITH_WAITING_BUYERS.sql, &[]).await?;
    Ok(rows.iter().map(|row| row.get(0)).collect())
}

/// Loads the demand in the deferred queues of these concerts by tier preference, with details of at
/// most `head` entries each. Concerts with an empty deferred queue are missing.
pub async fn load_demand(
    db: &Db,
    concert_ids: &[i32],
    head: u32,
) -> Result<HashMap<i32, Vec<DeferredDemand>>, DbError> {
    let all = load_demand_after(db, concert_ids, head, &[]).await?;
    Ok(all.into_iter().map(|(id, demand)| (id, demand.groups)).collect())
}

/// Like [`load_demand`]. Of the concerts in `after_ms`, reads only the entries that arrived later.
pub(crate) async fn load_demand_after(
    db: &Db,
    concert_ids: &[i32],
    head: u32,
    after_ms: &[(i32, i64)],
) -> Result<HashMap<i32, ArrivedDemand>, DbError> {
    let (counted, after_ms): (Vec<i32>, Vec<i64>) = after_ms.iter().copied().unzip();
    let (client, head) = (db.client().await?, i64::from(head));
    let rows = query_each_concert(&client, DEMAND.sql, &[&concert_ids, &head, &counted, &after_ms])
        .await?;
    let read = |rows: Vec<Row>| ArrivedDemand {
        groups: rows.iter().map(DeferredDemand::read).collect(),
        last_ms: rows.iter().map(|row| row.get::<_, i64>("last_ms")).max().unwrap_or(0),
    };
    Ok(rows.into_iter().map(|(id, rows)| (id, read(rows))).collect())
}

/// Removes at most `most` entries that `unsold` tickets by tier cannot serve (`None`: any entries).
/// A rejected range has to cover them. Returns their number.
pub(crate) async fn remove_unservable(
    tx: &Transaction<'_>,
    concert_id: i32,
    unsold: Option<&[u16]>,
    most: i64,
) -> Result<u64, DbError> {
    let unsold = unsold.map(to_smallints);
    let row = tx.query_one(REMOVE_UNSERVABLE.sql, &[&concert_id, &unsold, &most]).await?;
    Ok(to_u64(row.get(0)))
}
