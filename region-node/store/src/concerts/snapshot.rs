//! Loads everything that a node shows about concerts, in one round trip. Only the catalog's
//! and the allocator's tasks call it, never a request.

use super::concert_lock;
use crate::db::statements::statements;
use crate::db::{Db, DbError, ReadColumns as _, query_each_concert, to_i64, to_u64};
use foldhash::HashMap;
use futures::try_join;
use queue::ShardState;
use region_api::{Entry, TierNo, UserHash};
use std::str::FromStr;
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;

statements! {
    READ_STOCK finds ["sale_to_roll_up_pkey(concert_id)"] = "
SELECT q.tier, q.granted, q.returned, q.held_in, q.released, q.gave_way, q.sold, q.refunded,
       q.last_served_arrival_ms, q.longest_free_run, g.longest_run, g.free_at_most,
       coalesce(s.tickets, 0)::bigint AS sales_to_roll_up,
       (SELECT mode = 'arbiters' FROM region) AS has_arbiters,
       CASE WHEN (SELECT stock_confirmed_at FROM region) > now() - interval '10 seconds'
           THEN g.unsold_at_most END AS unsold_at_most, g.sold_out,
       (SELECT open_tickets FROM list_due d WHERE d.concert_id = $1 AND d.tier = q.tier)
FROM quota q LEFT JOIN (SELECT tier, sum(tickets) AS tickets FROM sale_to_roll_up
                        WHERE concert_id = $1 GROUP BY tier) s
    USING (tier)
LEFT JOIN global_stock g ON g.concert_id = q.concert_id AND g.tier = q.tier
WHERE q.concert_id = $1 ORDER BY q.tier";

    /// Reads one row per entry, that of its first tier. The sample has the first 512 buyers who are
    /// there, and then ever fewer: each gap is about a hundredth of its position, or less.
    SAMPLE_DEFERRED_QUEUE finds ["waitlist_arrival(concert_id)"] = "
SELECT there::bigint, entries - there AS away, sample.*
FROM (
    SELECT count(*) AS entries,
           coalesce(array_agg(arrival_ms) FILTER (WHERE NOT is_away), '{}') AS arrivals
    FROM (SELECT arrival_ms, is_away FROM waitlist WHERE concert_id = $1 AND tier = tiers[1]
          ORDER BY arrival_ms) w OFFSET 0
) w, cardinality(arrivals) there, LATERAL (
    SELECT coalesce(array_agg(ahead::bigint), '{}') AS ahead,
           coalesce(array_agg(arrivals[ahead + 1]), '{}') AS arrivals_ms
    FROM (SELECT n + (greatest(n - 512, 0) ^ 2 / 8)::integer AS ahead
          FROM generate_series(0, least(there, 512 + sqrt(8 * there)::integer)) n) s
    WHERE ahead < there
) sample";

    DEPARTURES finds ["reservation_departure(concert_id, changed_at)"] = "
SELECT asked.concert_id, d.entry, (extract(epoch FROM d.changed_at) * 1000)::bigint AS at_ms
FROM unnest($1::integer[], $2::bigint[]) asked (concert_id, since_ms)
CROSS JOIN LATERAL (
    SELECT entry, changed_at FROM reservation
    WHERE concert_id = asked.concert_id AND state IN ('cancelled', 'voided') AND commit_seq IS NULL
        AND changed_at >= 'epoch'::timestamptz + asked.since_ms * interval '1 ms'
    ORDER BY changed_at LIMIT $3
) d";

    PURCHASES finds ["ticket_issued(issued_at)", "reservation_pkey(concert_id, entry)"] = "
SELECT t.concert_id, r.user_hash, (extract(epoch FROM t.issued_at) * 1000)::bigint AS at_ms
FROM (
    SELECT * FROM ticket WHERE issued_at >= 'epoch'::timestamptz + $1::bigint * interval '1 ms'
    ORDER BY issued_at LIMIT $2
) t
CROSS JOIN LATERAL (
    SELECT user_hash FROM reservation r
    WHERE r.concert_id = t.concert_id AND r.entry = t.entry LIMIT 1
) r
ORDER BY t.issued_at";
}

/// The data from which positions, chances, availability and early rejections are calculated.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ConcertSnapshot {
    /// The database's clock, milliseconds since 1970.
    pub now_ms: u64,
    /// Commit sequence.
    pub commit_seq: u64,
    /// Why nothing may be held, if the concert is halted.
    pub halted: Option<String>,
    /// Version of the concert; changes with its definition or state.
    pub version: u64,
    /// Stock by tier number.
    pub stock: Vec<TierStock>,
    /// Queue generations with their cursors, including lost ones.
    pub generations: Vec<QueueGeneration>,
    /// Ranges of rejected entries.
    pub rejected_ranges: Vec<RejectedRange>,
    /// Entries in the deferred queue.
    pub deferred_queue: DeferredSample,
}

/// The region's quota of one tier, and its sales that are not rolled up yet. All counters only
/// increase.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct TierStock {
    /// Tier number.
    pub tier: TierNo,
    /// Tickets granted to this region.
    pub granted: u64,
    /// Tickets returned to the arbiters.
    pub returned: u64,
    /// Tickets put on hold.
    pub held_in: u64,
    /// Tickets of holds that ended without a sale.
    pub released: u64,
    /// The part of `released` whose holds gave way unseen.
    pub gave_way: u64,
    /// Tickets sold and rolled up.
    pub sold: u64,
    /// Tickets refunded.
    pub refunded: u64,
    /// Tickets sold and not yet rolled up.
    pub sales_to_roll_up: u64,
    /// When the last of the buyers who got tickets joined, milliseconds since 1970; 0 if nobody
    /// got any.
    pub last_served_arrival_ms: u64,
    /// Stock of all regions together.
    pub global: GlobalStock,
    /// Most adjacent seats that are free in this region. `None` for a tier without seats.
    pub longest_free_run: Option<u32>,
    /// Most adjacent seats that are left in any region, once no hold can add to them. Counts only
    /// while `global` is a recent report.
    pub reported_longest_run: Option<u32>,
    /// Tickets that no region has sold or on hold. Counts only while `global` is a recent report.
    pub reported_free: Option<u64>,
    /// The stock that new joins see while the rest is kept for the waiting list.
    pub open_tickets: Option<u64>,
}

/// A tier's unsold tickets in all regions together, as far as known.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum GlobalStock {
    /// A standalone region: there are no others.
    #[default]
    Standalone,
    /// The arbiters sent no report in the last 10 seconds.
    Unknown,
    /// From a recent report.
    Reported {
        /// Upper bound of the unsold tickets in all regions, this one and unpaid holds included.
        unsold_at_most: u64,
        /// No region and no arbiter has unsold tickets.
        sold_out: bool,
    },
}

impl TierStock {
    /// Reads one row of its query.
    pub fn read(row: &Row) -> Self {
        Self {
            tier: TierNo::try_from(row.small("tier")).unwrap_or(TierNo::MAX),
            granted: row.number("granted"),
            returned: row.number("returned"),
            held_in: row.number("held_in"),
            released: row.number("released"),
            gave_way: row.number("gave_way"),
            sold: row.number("sold"),
            refunded: row.number("refunded"),
            sales_to_roll_up: row.number("sales_to_roll_up"),
            last_served_arrival_ms: row.number("last_served_arrival_ms"),
            global: match row.number_or_null("unsold_at_most") {
                _ if !row.get::<_, bool>("has_arbiters") => GlobalStock::Standalone,
                Some(unsold_at_most) => {
                    GlobalStock::Reported { unsold_at_most, sold_out: row.get("sold_out") }
                }
                None => GlobalStock::Unknown,
            },
            longest_free_run: row.seat("longest_free_run"),
            reported_longest_run: row.seat("longest_run"),
            reported_free: row.number_or_null("free_at_most"),
            open_tickets: row.number_or_null("open_tickets"),
        }
    }

    /// Tickets that can be put on hold now.
    pub fn available(&self) -> u64 {
        (self.granted + self.released + self.refunded).saturating_sub(self.returned + self.held_in)
    }
    /// Tickets on hold now.
    pub fn held(&self) -> u64 {
        self.held_in.saturating_sub(self.released + self.sold + self.sales_to_roll_up)
    }
    /// Unsold tickets in all regions, or `None` if unknown. An upper bound, unless another region
    /// refunds sales later.
    pub fn unsold_anywhere(&self) -> Option<u64> {
        match self.global {
            GlobalStock::Standalone => Some(self.unsold()),
            GlobalStock::Unknown => None,
            GlobalStock::Reported { unsold_at_most, .. } => Some(unsold_at_most.max(self.unsold())),
        }
    }
    /// The part of [`Self::unsold_anywhere`] that is not on hold.
    pub(crate) fn free_anywhere(&self) -> Option<u64> {
        let not_held_here = self.unsold_anywhere()?.saturating_sub(self.held());
        Some(not_held_here.min(self.reported_free.unwrap_or(u64::MAX)).max(self.available()))
    }
    /// The most tickets that a new join could get without waiting, as far as this region knows.
    pub fn free_for_a_join(&self) -> u64 {
        let free = match self.global {
            GlobalStock::Reported { .. } => {
                self.free_anywhere().min(self.largest_future_order()).unwrap_or(0)
            }
            GlobalStock::Standalone | GlobalStock::Unknown => self.largest_order(),
        };
        free.min(self.open_tickets.unwrap_or(u64::MAX))
    }
    /// Whether no ticket is free in any region, but some are on hold.
    pub fn is_all_on_hold(&self) -> bool {
        self.free_anywhere() == Some(0) && self.unsold_anywhere() > Some(0)
    }
    /// The most tickets that one order can get now. Seats must be adjacent.
    pub fn largest_order(&self) -> u64 {
        self.longest_free_run.map_or_else(|| self.available(), u64::from)
    }
    /// The most tickets that one order may still get, or `None` if unknown. An upper bound like
    /// [`Self::unsold_anywhere`]: a hold that ends may join its neighbours to a run of any length.
    pub fn largest_future_order(&self) -> Option<u64> {
        let here = if self.held() == 0 { self.largest_order() } else { self.unsold() };
        match (self.global, self.reported_longest_run) {
            (GlobalStock::Standalone, _) => Some(here),
            (GlobalStock::Reported { .. }, Some(longest)) => Some(here.max(longest.into())),
            _ => self.unsold_anywhere(),
        }
    }
    /// Whether it is certain that no tickets remain in any region.
    pub fn is_sold_out(&self) -> bool {
        self.unsold() == 0
            && matches!(
                self.global,
                GlobalStock::Standalone | GlobalStock::Reported { sold_out: true, .. }
            )
    }
    /// Unsold tickets of this region, on hold or not.
    pub fn unsold(&self) -> u64 {
        (self.granted + self.refunded)
            .saturating_sub(self.returned + self.sold + self.sales_to_roll_up)
    }
}

/// How far the queue of one shard and generation is decided.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct QueueGeneration {
    pub shard: u16,
    /// Generation number.
    pub generation: u16,
    /// The last sequence number that is decided.
    pub cursor_seq: u64,
    /// The highest sequence number known to be assigned.
    pub tail_seq: u64,
    /// For a lost generation: the last sequence number that was still in Redis.
    pub survived_seq: Option<u64>,
}

impl QueueGeneration {
    /// Reads one row of its query.
    pub fn read(row: &Row) -> Self {
        Self {
            shard: row.small("shard"),
            generation: row.small("generation"),
            cursor_seq: row.number("cursor_seq"),
            tail_seq: row.number("tail_seq"),
            survived_seq: row.number_or_null("survived_seq"),
        }
    }

    /// Adopts the tail from the states of the shards in Redis, if it is newer than the database's.
    pub fn with_tail_in(self, tails: &[ShardState]) -> Self {
        let is_same =
            |state: &&ShardState| (state.shard, state.generation) == (self.shard, self.generation);
        let tail_seq = tails.iter().find(is_same).map_or(0, |state| state.tail_seq);
        Self { tail_seq: self.tail_seq.max(tail_seq), ..self }
    }

    /// Number of entries that are left to decide.
    pub fn undecided(self) -> u64 {
        self.survived_seq.unwrap_or(self.tail_seq).saturating_sub(self.cursor_seq)
    }
}

/// Why a range was rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum RangeReason {
    /// No matching tickets can become available any more.
    SoldOut,
    SaleClosed,
}

impl RangeReason {
    /// Spelling in the database and in the HTTP API.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::SoldOut => "sold_out",
            Self::SaleClosed => "sale_closed",
        }
    }
}

impl FromStr for RangeReason {
    type Err = DbError;
    fn from_str(text: &str) -> Result<Self, DbError> {
        match text {
            "sold_out" => Ok(Self::SoldOut),
            "sale_closed" => Ok(Self::SaleClosed),
            _ => Err(DbError::Corrupt(format!("range reason {text:?}"))),
        }
    }
}

/// A range of rejected entries in one shard.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RejectedRange {
    /// Queue shard.
    pub shard: u16,
    /// Queue generation.
    pub generation: u16,
    /// First sequence number.
    pub from_seq: u64,
    /// Last sequence number.
    pub to_seq: u64,
    pub reason: RangeReason,
    /// Unsold tickets by tier when the range was rejected: only requests that they cannot serve are
    /// rejected. `None`: all requests.
    pub unsold: Option<Vec<u16>>,
}

impl RejectedRange {
    /// Reads one row of its query.
    pub fn read(row: &Row) -> Result<Self, DbError> {
        let unsold: Option<Vec<i16>> = row.get("unsold");
        Ok(Self {
            shard: row.small("shard"),
            generation: row.small("generation"),
            from_seq: row.number("from_seq"),
            to_seq: row.number("to_seq"),
            reason: row.get::<_, &str>("reason").parse()?,
            unsold: unsold.map(|unsold| unsold.into_iter().map(i16::unsigned_abs).collect()),
        })
    }

    /// Whether this range rejects an entry without a reservation. `need` is the smallest number of
    /// tickets that it accepts. Takes a pass for a tier that was added later.
    pub fn rejects(&self, entry: Entry, need: u16, tiers: &[TierNo]) -> bool {
        self.covers(entry)
            && self.unsold.as_ref().is_none_or(|unsold| is_unservable(unsold, need, tiers))
    }

    pub(super) fn covers(&self, entry: Entry) -> bool {
        entry.shard() == self.shard
            && entry.generation() == self.generation
            && (self.from_seq..=self.to_seq).contains(&entry.sequence())
    }
}

/// Whether none of `tiers` has `need` unsold tickets. A tier beyond the end of `unsold` was added
/// later and counts as available.
pub fn is_unservable(unsold: &[u16], need: u16, tiers: &[TierNo]) -> bool {
    tiers.iter().all(|&tier| unsold.get(usize::from(tier)).is_some_and(|&left| left < need))
}

/// Size of the deferred queue, with a sample of the arrivals of those who are there.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DeferredSample {
    /// Entries whose buyers are there.
    pub count: u64,
    /// Entries whose buyers are away.
    pub away: u64,
    /// Ascending pairs of an arrival, in milliseconds since 1970, and the buyers before it.
    sample: Vec<(u64, u64)>,
}

impl DeferredSample {
    fn read(row: &Row) -> Self {
        let numbers = |column| row.get::<_, Vec<i64>>(column).into_iter().map(to_u64);
        let sample = numbers("arrivals_ms").zip(numbers("ahead")).collect();
        Self { count: row.number("there"), away: row.number("away"), sample }
    }

    pub fn entries(&self) -> u64 {
        self.count + self.away
    }

    /// Buyers who are there and arrived before this time, or slightly more.
    pub fn before(&self, time_ms: u64) -> u64 {
        let next = self.sample.partition_point(|(arrival_ms, _)| *arrival_ms < time_ms);
        self.sample.get(next).map_or(self.count, |(_, ahead)| *ahead)
    }
}

const CONCERT: &str = concat!(
    "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS now_ms, l.commit_seq, ",
    concert_lock::halt_reason!(),
    " AS halt_reason, c.version FROM concert_lock l JOIN concert c USING (concert_id)
         WHERE concert_id = $1"
);
/// Query for a concert's [`TierStock`].
pub const STOCK: &str = READ_STOCK.sql;
/// Query for its [`QueueGeneration`]s.
pub const GENERATIONS: &str = "
SELECT shard, generation, cursor_seq, tail_seq, survived_seq FROM queue_generation
WHERE concert_id = $1 ORDER BY shard, generation";
/// Query for its [`RejectedRange`]s.
pub const REJECTED_RANGES: &str = "
SELECT shard, generation, from_seq, to_seq, reason, unsold FROM rejected_range
WHERE concert_id = $1 ORDER BY shard, generation, from_seq, commit_seq";

/// Loads the snapshot of one concert.
pub async fn load_snapshot(db: &Db, concert_id: i32) -> Result<ConcertSnapshot, DbError> {
    load_snapshots(db, &[concert_id]).await?.remove(&concert_id).ok_or(DbError::NoConcert)
}

/// Loads the snapshots of those of these concerts that exist. The statements are pipelined; each is
/// consistent in itself.
pub async fn load_snapshots(
    db: &Db,
    concert_ids: &[i32],
) -> Result<HashMap<i32, ConcertSnapshot>, DbError> {
    let client = db.client().await?;
    let ids: [&(dyn ToSql + Sync); 1] = [&concert_ids];
    let (concerts, stock, generations, rejected_ranges, deferred_queues) = try_join!(
        query_each_concert(&client, CONCERT, &ids),
        query_each_concert(&client, STOCK, &ids),
        query_each_concert(&client, GENERATIONS, &ids),
        query_each_concert(&client, REJECTED_RANGES, &ids),
        query_each_concert(&client, SAMPLE_DEFERRED_QUEUE.sql, &ids),
    )?;
    let mut snapshots = HashMap::default();
    for (id, concert) in concerts.iter().filter_map(|(id, rows)| Some((id, rows.first()?))) {
        let [stock, generations, rejected_ranges, mut deferred_queue] =
            [&stock, &generations, &rejected_ranges, &deferred_queues]
                .map(|rows| rows.get(id).into_iter().flatten());
        let snapshot = ConcertSnapshot {
            now_ms: concert.number("now_ms"),
            commit_seq: concert.number("commit_seq"),
            halted: concert.get("halt_reason"),
            version: concert.number("version"),
            stock: stock.map(TierStock::read).collect(),
            generations: generations.map(QueueGeneration::read).collect(),
            rejected_ranges: rejected_ranges.map(RejectedRange::read).collect::<Result<_, _>>()?,
            deferred_queue: deferred_queue.next().map(DeferredSample::read).unwrap_or_default(),
        };
        snapshots.insert(*id, snapshot);
    }
    Ok(snapshots)
}

/// Loads only the stock of these concerts, in the same order.
pub async fn load_stocks(db: &Db, concert_ids: &[i32]) -> Result<Vec<Vec<TierStock>>, DbError> {
    let stock = query_each_concert(&db.client().await?, STOCK, &[&concert_ids]).await?;
    let of_concert = |id| stock.get(id).into_iter().flatten().map(TierStock::read).collect();
    Ok(concert_ids.iter().map(of_concert).collect())
}

/// An entry that left the queue before a decision.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct QueueDeparture {
    pub entry: Entry,
    /// Time by the database's clock, milliseconds since 1970.
    pub at_ms: u64,
}

/// Loads the departures of concerts, each since its own time (milliseconds since 1970): oldest
/// first, at most `most` for each. A transaction can become visible some seconds after its time:
/// overlap successive calls by 30 s.
pub async fn departures_since(
    db: &Db,
    since_ms: &[(i32, u64)],
    most: u32,
) -> Result<HashMap<i32, Vec<QueueDeparture>>, DbError> {
    let (ids, since_ms): (Vec<i32>, Vec<i64>) =
        since_ms.iter().map(|(id, since_ms)| (*id, to_i64(*since_ms))).unzip();
    let mut departures: HashMap<i32, Vec<QueueDeparture>> = HashMap::default();
    for row in db.query(DEPARTURES.sql, &[&ids, &since_ms, &i64::from(most)]).await? {
        let departure = QueueDeparture { entry: row.entry()?, at_ms: row.number("at_ms") };
        departures.entry(row.get("concert_id")).or_default().push(departure);
    }
    Ok(departures)
}

/// A sold ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TicketPurchase {
    pub concert_id: i32,
    /// The buyer.
    pub user: UserHash,
    /// Time of the sale by the database's clock, milliseconds since 1970.
    pub at_ms: u64,
}

/// Loads the tickets issued since `since_ms` (milliseconds since 1970), oldest first, at most
/// `most`. Overlap successive calls by 30 s, as for [`departures_since`].
pub async fn purchases_since(
    db: &Db,
    since_ms: u64,
    most: u32,
) -> Result<Vec<TicketPurchase>, DbError> {
    let rows = db.query(PURCHASES.sql, &[&to_i64(since_ms), &i64::from(most)]).await?;
    let read = |row: &Row| TicketPurchase {
        concert_id: row.get("concert_id"),
        user: row.user(),
        at_ms: row.number("at_ms"),
    };
    Ok(rows.iter().map(read).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_rejects_only_requests_that_no_accepted_tier_can_serve() {
        let range = RejectedRange {
            shard: 2,
            generation: 1,
            from_seq: 5,
            to_seq: 9,
            reason: RangeReason::SoldOut,
            unsold: Some(vec![1, 3]),
        };
        let at = |sequence| Entry::new(2, 1, sequence).unwrap();
        assert!(range.rejects(at(5), 2, &[0]));
        assert!(range.rejects(at(9), 4, &[0, 1]));
        assert!(!range.rejects(at(9), 2, &[0, 1]), "tier 1 may still serve two");
        assert!(!range.rejects(at(10), 4, &[0, 1]) && !range.rejects(at(4), 4, &[0]));
        assert!(!range.rejects(Entry::new(2, 2, 6).unwrap(), 4, &[0]), "another generation");
        assert!(!range.rejects(at(6), 4, &[0, 2]), "tier 2 was added later");
        assert!(RejectedRange { unsold: None, ..range }.rejects(at(6), 1, &[1]));
    }
}
