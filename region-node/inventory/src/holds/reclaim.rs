//! Restores entries of a lost queue from their signed ids. They are added to the deferred queue
//! with their original arrival time.
//!
//! An entry of a draw returns to the draw while that is open. Afterwards it has to wait until the
//! draw is done, and is then added behind the reserves.

use crate::allocator::allocate::QueuedRequest;
use crate::draws;
use crate::fencing::services::RegionServices;
use crate::limits::RECLAIM_BATCH_MAX;
use deadpool_postgres::Transaction;
use futures::future::{BoxFuture, try_join_all};
use region_api::unpack_products;
use region_api::wire::{DrawState, Products};
use std::collections::BTreeMap;
use std::sync::Arc;
use store::concerts;
use store::concerts::concert_lock::{self, FencingSource};
use store::concerts::snapshot::{self, RejectedRange};
use store::db::batcher::{DbBatcher, PerConcert};
use store::db::statements::statements;
use store::db::{Db, DbError, db_fail_point, execute, to_i16, to_i64};
use tokio_postgres::Statement;
use tokio_postgres::types::ToSql;

statements! {
    ADD_TO_DEFERRED_QUEUE finds ["reservation_pkey(concert_id, entry)"] = "
INSERT INTO waitlist (concert_id, entry, tier, min_quantity, arrival_ms, user_hash, request_id,
    identity_hash, quantity, any_quantity, tiers, joined_ms)
SELECT $1, $2, t.tier, $3, greatest($4::bigint, $11::bigint), $5, $6, $7, $8, $9, $10::smallint[],
    CASE WHEN $4 < $11 THEN $4 END
FROM unnest($10::smallint[]) t (tier)
WHERE NOT EXISTS (SELECT FROM reservation r WHERE r.concert_id = $1 AND r.entry = $2)
ON CONFLICT DO NOTHING";

    WAS_LOST finds ["draw_entry_pkey(concert_id, entry)"] = "
SELECT 1 FROM queue_generation
WHERE concert_id = $1 AND shard = $2 AND generation = $3 AND lost_at IS NOT NULL
    AND greatest(survived_seq, cursor_seq) < $4
    AND NOT EXISTS (
        SELECT FROM draw_entry WHERE concert_id = $1
            AND entry = ($2::smallint::bigint << 52) + ($3::smallint::bigint << 40) + $4::bigint)";
}

const RAISE_TAIL: &str = "
UPDATE queue_generation SET tail_seq = greatest(tail_seq, $4)
WHERE concert_id = $1 AND shard = $2 AND generation = $3";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReclaimResult {
    /// The entry is in the deferred queue, or in its draw.
    Requeued,
    /// Nothing to do: the entry was not lost, has a reservation, or was rejected.
    Unchanged,
}

/// Restores entries in batches, because all buyers of a lost queue ask within seconds.
#[derive(Default)]
pub struct Reclaimer(PerConcert<DbBatcher<QueuedRequest, ()>>);

impl Reclaimer {
    /// Like [`reclaim`].
    pub fn reclaim(
        &self,
        services: &Arc<RegionServices>,
        concert_id: i32,
        request: QueuedRequest,
    ) -> BoxFuture<'static, Result<(), DbError>> {
        let services = services.clone();
        let run_batch = move |batch: Vec<QueuedRequest>| {
            let (services, results) = (services.clone(), vec![(); batch.len()]);
            async move {
                reclaim_all(&services.db, concert_id, batch, &*services).await?;
                Ok(results)
            }
        };
        let spawn = || DbBatcher::spawn(RECLAIM_BATCH_MAX, run_batch);
        let batcher = self.0.get_or_spawn(concert_id, spawn);
        Box::pin(async move { batcher.run(request).await })
    }
}

/// Restores an entry if its generation is recorded as lost and the entry did not survive. The
/// concert lock orders this against rejected ranges and the close of the sale, the primary keys
/// against all other writers. Idempotent.
pub async fn reclaim(
    db: &Db,
    concert_id: i32,
    request: &QueuedRequest,
    fencing: &impl FencingSource,
) -> Result<ReclaimResult, DbError> {
    let added = reclaim_all(db, concert_id, vec![request.clone()], fencing).await?;
    Ok(if added > 0 { ReclaimResult::Requeued } else { ReclaimResult::Unchanged })
}

/// Returns the number of new rows.
async fn reclaim_all(
    db: &Db,
    concert_id: i32,
    requests: Vec<QueuedRequest>,
    fencing: &impl FencingSource,
) -> Result<u64, DbError> {
    let mut requests = keep_lost(db, concert_id, requests).await?;
    if requests.is_empty() {
        return Ok(0);
    }
    let concert = concerts::load_these(db, &[concert_id]).await?.pop().ok_or(DbError::NoConcert)?;
    let draw = concert.draw.as_ref().map(|draw| &draw.settings);
    let closes_at_ms = draw.map_or(0, |draw| draw.entry_closes_at.ms());
    let open_draw = draw.filter(|_| concert.awaits_draw()).map(|draw| draw.name.as_str());
    let is_open = concert.draw.as_ref().is_some_and(|it| it.stored_state == Some(DrawState::Open));
    requests.retain(|it| open_draw.is_none() || (is_open && it.arrival_ms < closes_at_ms));
    if requests.is_empty() {
        return Ok(0);
    }

    let products = Products::new(&concert.definition);
    let mut client = match open_draw {
        Some(_) => concert_lock::client_after_holders(db, concert_id).await?,
        None => db.client_for_concert(concert_id).await?,
    };
    let tx = client.transaction().await?;
    if let Some(draw) = open_draw
        && !draws::lock_in_state(&tx, draw, DrawState::Open).await?
    {
        return Ok(0);
    }
    concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    for row in tx.query(snapshot::REJECTED_RANGES, &[&concert_id]).await? {
        let range = RejectedRange::read(&row)?;
        requests.retain(|it| {
            !range.rejects_products(it.entry, it.min_quantity(), &it.tiers, &products)
        });
    }
    let is_closed = "SELECT closed_at IS NOT NULL FROM concert WHERE concert_id = $1";
    if requests.is_empty() || tx.query_one(is_closed, &[&concert_id]).await?.get(0) {
        return Ok(0);
    }

    let added = if let Some(draw) = open_draw {
        draws::entries::insert(&tx, draw, concert_id, &requests).await?
    } else {
        let (insert, mut inserts) =
            (tx.prepare_cached(ADD_TO_DEFERRED_QUEUE.sql).await?, Vec::new());
        for request in &requests {
            inserts.push(add_to_deferred_queue(&tx, &insert, concert_id, request, closes_at_ms));
        }
        try_join_all(inserts).await?.iter().sum()
    };
    let mut tails = BTreeMap::new();
    for (shard, generation, sequence) in requests.iter().map(place_of) {
        let tail = tails.entry((shard, generation)).or_insert(sequence);
        *tail = sequence.max(*tail);
    }
    for ((shard, generation), tail) in tails {
        execute(&tx, RAISE_TAIL, &[&concert_id, &shard, &generation, &tail]).await?;
    }
    db_fail_point!("reclaim.before_commit");
    tx.commit().await?;
    Ok(added)
}

/// The shard, generation and sequence of an entry.
fn place_of(QueuedRequest { entry, .. }: &QueuedRequest) -> (i16, i16, i64) {
    (to_i16(entry.shard()), to_i16(entry.generation()), to_i64(entry.sequence()))
}

/// Returns the entries that were lost, each once. The statements are pipelined.
async fn keep_lost(
    db: &Db,
    concert_id: i32,
    mut requests: Vec<QueuedRequest>,
) -> Result<Vec<QueuedRequest>, DbError> {
    requests.sort_by_key(place_of);
    requests.dedup_by_key(|request| request.entry);

    let client = &db.client().await?;
    let select = &client.prepare_cached(WAS_LOST.sql).await?;
    let mut checks = Vec::new();
    for request in requests {
        checks.push(async move {
            let (shard, generation, sequence) = place_of(&request);
            let place: [&(dyn ToSql + Sync); 4] = [&concert_id, &shard, &generation, &sequence];
            client.query_opt(select, &place).await.map(|row| row.map(|_| request))
        });
    }
    Ok(try_join_all(checks).await?.into_iter().flatten().collect())
}

/// Returns the number of new rows. The entry stands as if it had not arrived before `earliest_ms`.
async fn add_to_deferred_queue(
    tx: &Transaction<'_>,
    insert: &Statement,
    concert_id: i32,
    request: &QueuedRequest,
    earliest_ms: u64,
) -> Result<u64, DbError> {
    let tiers: Vec<i16> = unpack_products(&request.tiers).map(to_i16).collect();
    let values: [&(dyn ToSql + Sync); 11] = [
        &concert_id,
        &request.entry.to_i64(),
        &to_i16(request.min_quantity()),
        &to_i64(request.arrival_ms),
        &request.user.to_uuid(),
        &request.request_id,
        &request.identity.map(|identity| identity.to_uuid()),
        &to_i16(request.quantity),
        &request.any_quantity,
        &tiers,
        &to_i64(earliest_ms),
    ];
    Ok(tx.execute(insert, &values).await?)
}
