//! The entries of a draw: copies them out of the queue, and reads those that take part.
//!
//! Invariant: a cursor passes an entry only in the transaction that stores it in `draw_entry`.
//! Redis keeps the buyer's record, so a repeated join still finds the entry.

use super::stored_draw::{StoredDraw, corrupt};
use super::transition::{self, LockedConcert};
use crate::allocator::allocate::QueuedRequest;
use crate::allocator::rejected_ranges::{self, ShardRange};
use crate::fencing::generations::{self, QueueState};
use crate::fencing::services::{RegionServices, RegionServicesError};
use crate::limits;
use deadpool_postgres::Transaction;
use queue::ReadPosition;
use region_api::draw::{ListEntry, PersonId, RankedTier};
use region_api::wire::{DrawPer, DrawSettings, DrawState};
use region_api::{IdentityHash, RegionName, ReservationId, TierNo, UserHash};
use store::concerts::ConcertRow;
use store::concerts::concert_lock::{self, FencingSource as _};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query_one, to_i16, to_i64, to_u64};
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

/// SQL condition: a rejected range covers the row `e` of `draw_entry`. Before `done`, only the end
/// of the sale writes such ranges.
macro_rules! is_in_rejected_range {
    () => {
        "EXISTS (SELECT FROM rejected_range g
                 WHERE g.concert_id = e.concert_id
                     AND e.entry - (g.shard::bigint << 52) - (g.generation::bigint << 40)
                         BETWEEN g.from_seq AND g.to_seq OFFSET 0)"
    };
}
pub(super) use is_in_rejected_range;

statements! {
    /// `$3` is the draw and `$4` its close.
    ENTRIES_AFTER finds [
        "reservation_pkey(concert_id, entry)", "draw_card_pkey(draw, user_hash)",
        "draw_entry_pkey(concert_id, entry)", "draw_wish_pkey(concert_id, entry, user_hash)",
    ] = concat!("
SELECT e.entry, e.user_hash, e.identity_hash, e.quantity, e.any_quantity, e.tiers, w.ranks,
       CASE WHEN c.saved_at < $4 THEN c.card_hash END AS card_hash,
       coalesce(r.changed_at < $4, false) OR ", is_in_rejected_range!(), " AS has_ended
FROM (SELECT * FROM draw_entry WHERE concert_id = $1 AND entry > $2 ORDER BY entry LIMIT $5) e
LEFT JOIN LATERAL (
    SELECT changed_at FROM reservation r WHERE r.concert_id = $1 AND r.entry = e.entry LIMIT 1
) r ON true
LEFT JOIN LATERAL (
    SELECT ranks FROM draw_wish w
    WHERE w.concert_id = $1 AND w.entry = e.entry AND w.user_hash = e.user_hash LIMIT 1
) w ON true
LEFT JOIN LATERAL (
    SELECT card_hash, saved_at FROM draw_card c
    WHERE c.draw = $3 AND c.user_hash = e.user_hash LIMIT 1
) c ON true
ORDER BY e.entry");

    MOVE_TO_DEFERRED_QUEUE finds ["draw_entry_pkey(concert_id)"] = "
WITH moved AS (DELETE FROM draw_entry WHERE concert_id = $1 RETURNING *)
INSERT INTO waitlist (concert_id, entry, tier, min_quantity, arrival_ms, user_hash, request_id,
    identity_hash, quantity, any_quantity, tiers, there_until)
SELECT $1, entry, unnest(tiers), CASE WHEN any_quantity THEN 1 ELSE quantity END, arrival_ms,
    user_hash, request_id, identity_hash, quantity, any_quantity, tiers, NULL
FROM moved
ON CONFLICT DO NOTHING";

    OF_USER finds ["draw_entry_user(user_hash)"] = "
SELECT e.*, (SELECT concert FROM concert c WHERE c.concert_id = e.concert_id)
FROM draw_entry e WHERE user_hash = $1 LIMIT $2";
}

const INSERT: &str = "
WITH stored AS (
    INSERT INTO draw_entry (concert_id, entry, user_hash, request_id, identity_hash, arrival_ms,
        quantity, any_quantity, tiers)
    SELECT $1, e.entry, e.user_hash, e.request_id, e.identity_hash, e.arrival_ms, e.quantity,
        e.any_quantity, string_to_array(e.tiers, ',')::smallint[]
    FROM unnest($3::bigint[], $4::uuid[], $5::uuid[], $6::uuid[], $7::bigint[], $8::smallint[],
        $9::boolean[], $10::text[])
        e (entry, user_hash, request_id, identity_hash, arrival_ms, quantity, any_quantity, tiers)
    ON CONFLICT DO NOTHING RETURNING entry
)
UPDATE draw SET entries = entries + (SELECT count(*) FROM stored) WHERE draw = $2
RETURNING (SELECT count(*) FROM stored)";

/// Copies the next joins that arrived before the close. Returns their number.
pub(super) async fn copy_next(
    services: &RegionServices,
    draw: &StoredDraw,
    concert: &ConcertRow,
) -> Result<usize, RegionServicesError> {
    let QueueState { generations, tails } = generations::ensure(services, concert).await?;
    let unread = generations.iter().filter(|known| known.with_tail_in(&tails).undecided() > 0);
    let positions: Vec<_> = unread
        .map(|it| ReadPosition {
            shard: it.shard,
            generation: it.generation,
            after_seq: it.cursor_seq,
        })
        .collect();
    let most = limits::DRAW_ENTRIES_AT_ONCE.div_ceil(positions.len().max(1));
    let found = services.queue.read_shards(concert.queue(), &positions, most).await?;

    let (mut requests, mut ranges) = (Vec::new(), Vec::new());
    let closes_at_ms = draw.settings.entry_closes_at.ms();
    for (ReadPosition { shard, generation, after_seq }, mut entries) in
        positions.into_iter().zip(found)
    {
        // The entries of a shard are in order of arrival.
        entries.truncate(entries.partition_point(|entry| entry.arrival_ms < closes_at_ms));
        let Some(to_seq) = entries.last().map(|last| last.entry.sequence()) else { continue };
        ranges.push(ShardRange { shard, generation, from_seq: after_seq + 1, to_seq });
        requests.extend(entries.into_iter().map(QueuedRequest::from));
    }
    if requests.is_empty() || !store_copies(services, draw, concert, &requests, &ranges).await? {
        return Ok(0);
    }

    for ShardRange { shard, generation, to_seq, .. } in ranges {
        services.queue.trim(concert.queue(), shard, generation, to_seq, false).await?;
    }
    Ok(requests.len())
}

/// `false` if the draw is no longer open, or was removed. Another coordinator may store the same
/// entries: the primary key refuses them, and cursors only grow.
async fn store_copies(
    services: &RegionServices,
    draw: &StoredDraw,
    &ConcertRow { concert_id, .. }: &ConcertRow,
    requests: &[QueuedRequest],
    ranges: &[ShardRange],
) -> Result<bool, DbError> {
    let mut client = concert_lock::client_after_holders(&services.db, concert_id).await?;
    let tx = client.transaction().await?;
    if !transition::lock_in_state(&tx, draw.name(), DrawState::Open).await? {
        return Ok(false);
    }
    let has_draw = "SELECT draw_name IS NOT NULL FROM concert WHERE concert_id = $1 FOR SHARE";
    if !query_one(&tx, has_draw, &[&concert_id]).await?.get::<_, bool>(0) {
        return Ok(false);
    }
    let lock = concert_lock::lock(&tx, concert_id, services.fencing_token(concert_id)).await?;
    insert(&tx, draw.name(), concert_id, requests).await?;
    rejected_ranges::advance_cursors(&tx, concert_id, ranges).await?;
    let locked = [LockedConcert { concert_id, commit_seq: lock.commit_seq }];
    transition::commit(services, tx, &locked).await?;
    Ok(true)
}

/// Stores entries, and returns the number of new ones. Requires the lock of the open draw's row.
pub(crate) async fn insert(
    tx: &Transaction<'_>,
    draw: &str,
    concert_id: i32,
    requests: &[QueuedRequest],
) -> Result<u64, DbError> {
    fn column<T>(requests: &[QueuedRequest], value: impl Fn(&QueuedRequest) -> T) -> Vec<T> {
        requests.iter().map(value).collect()
    }
    let tiers = |it: &QueuedRequest| Vec::from_iter(it.tiers.iter().map(u8::to_string)).join(",");
    let values: [&(dyn ToSql + Sync); 10] = [
        &concert_id,
        &draw,
        &column(requests, |it| it.entry.to_i64()),
        &column(requests, |it| it.user.to_uuid()),
        &column(requests, |it| it.request_id),
        &column(requests, |it| it.identity.map(IdentityHash::to_uuid)),
        &column(requests, |it| to_i64(it.arrival_ms)),
        &column(requests, |it| to_i16(it.quantity)),
        &column(requests, |it| it.any_quantity),
        &column(requests, tiers),
    ];
    Ok(to_u64(query_one(tx, INSERT, &values).await?.get(0)))
}

/// Moves the entries of a concert that no longer has a draw to its deferred queue. The arbiters may
/// have removed the draw just before its opening, while this region had no contact. Idempotent.
pub(crate) async fn move_to_deferred_queue(db: &Db, concert_id: i32) -> Result<(), DbError> {
    db.execute(MOVE_TO_DEFERRED_QUEUE.sql, &[&concert_id]).await.map(drop)
}

/// Ends the state `open`. All joins from before the close must be copied.
pub(super) async fn close(services: &RegionServices, draw: &StoredDraw) -> Result<(), DbError> {
    let mut client = transition::connect(&services.db, draw).await?;
    let tx = client.transaction().await?;
    if !transition::lock_in_state(&tx, draw.name(), DrawState::Open).await? {
        return Ok(());
    }
    // Waits for wishes and cards that are being stored.
    execute(&tx, "SELECT FROM draw WHERE draw = $1 FOR UPDATE", &[&draw.name()]).await?;
    let locked = transition::lock_concerts(services, &tx, draw).await?;
    let close = "UPDATE draw SET state = 'closed', changed_at = now() WHERE draw = $1";
    execute(&tx, close, &[&draw.name()]).await?;
    transition::commit(services, tx, &locked).await
}

/// Loads the entries that take part, with cancellations, wishes and cards as of the close.
pub(super) async fn load_taking_part(
    db: &Db,
    draw: &StoredDraw,
) -> Result<Vec<ListEntry>, DbError> {
    let (name, closes_at) = (draw.name(), draw.settings.entry_closes_at.to_datetime());
    let (mut entries, most) = (Vec::new(), limits::DRAW_ENTRIES_AT_ONCE as i64);
    for concert in &draw.concerts {
        let mut after = -1_i64;
        loop {
            let values: [&(dyn ToSql + Sync); 5] =
                [&concert.concert_id, &after, &name, &closes_at, &most];
            let rows = db.query(ENTRIES_AFTER.sql, &values).await?;
            let Some(last) = rows.last() else { break };
            after = last.get("entry");
            for row in rows.iter().filter(|row| !row.get::<_, bool>("has_ended")) {
                entries.extend(read_entry(&draw.settings, concert, row)?);
            }
        }
    }
    Ok(entries)
}

/// `None` if the entry lacks a card.
fn read_entry(
    settings: &DrawSettings,
    concert: &ConcertRow,
    row: &Row,
) -> Result<Option<ListEntry>, DbError> {
    let Some(person) = person_of(settings, row.user(), row.identity(), row.get("card_hash")) else {
        return Ok(None);
    };
    let (quantity, tiers) = (row.small("quantity"), row.tiers::<Vec<_>>());
    Ok(Some(ListEntry {
        person,
        concert: concert.concert.clone(),
        entry: to_u64(row.get("entry")),
        quantity,
        least: sale::early_rejection::min_quantity(quantity, row.get("any_quantity")),
        wishes: rank_tiers(concert, &tiers, row.get("ranks"))?.into(),
    }))
}

/// The person of an entry. `None` if it lacks the card or the document that the draw demands.
pub(super) fn person_of(
    settings: &DrawSettings,
    user: UserHash,
    identity: Option<IdentityHash>,
    card: Option<Uuid>,
) -> Option<PersonId> {
    let key = match settings.per {
        DrawPer::User => user.0,
        DrawPer::Identity | DrawPer::Code => identity?.0,
        DrawPer::Card => card?.into_bytes(),
    };
    (card.is_some() || !settings.save_card).then(|| PersonId::new(&settings.name, &key))
}

/// The wishes of an entry by ascending rank. Without chosen `ranks`, they are 1, 2, ….
pub(super) fn rank_tiers(
    concert: &ConcertRow,
    tiers: &[TierNo],
    ranks: Option<Vec<i16>>,
) -> Result<Vec<RankedTier>, DbError> {
    let ranks = ranks.filter(|ranks| ranks.len() == tiers.len());
    let mut wishes = Vec::with_capacity(tiers.len());
    for (index, &tier) in tiers.iter().enumerate() {
        let rank = ranks.as_ref().map_or(index as u8 + 1, |ranks| ranks[index] as u8);
        let tier = concert.definition.tiers.get(usize::from(tier));
        let tier = tier.ok_or_else(|| corrupt("an entry has an unknown tier"))?.tier.clone();
        wishes.push(RankedTier { rank, tier });
    }
    wishes.sort_by_key(|wish| wish.rank);
    Ok(wishes)
}

/// A stored entry of a draw.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UserEntry {
    /// Its concert in this database.
    pub concert_id: i32,
    request: QueuedRequest,
    concert: region_api::ConcertName,
}

impl UserEntry {
    /// The contents of the id that its join was answered with.
    pub fn id(&self, region: RegionName) -> ReservationId {
        let QueuedRequest { entry, arrival_ms, user, identity, any_quantity, .. } = self.request;
        let quantity = u8::try_from(self.request.quantity).unwrap_or(u8::MAX);
        let (concert, tiers) = (self.concert.clone(), self.request.tiers.clone());
        ReservationId {
            region,
            concert,
            entry,
            arrival_ms,
            user,
            quantity,
            tiers,
            any_quantity,
            identity,
        }
    }
}

/// Loads a buyer's stored entries in all draws, whatever became of them.
pub async fn of_user(db: &Db, user: UserHash) -> Result<Vec<UserEntry>, DbError> {
    let rows = db.query(OF_USER.sql, &[&user.to_uuid(), &limits::DRAW_ENTRIES_OF_USER_MAX]).await?;
    let read = |row: &Row| {
        let concert = row.get::<_, &str>("concert").parse().map_err(corrupt)?;
        Ok(UserEntry {
            concert_id: row.get("concert_id"),
            request: QueuedRequest::read(row)?,
            concert,
        })
    };
    rows.iter().map(read).collect()
}
