//! Grants and returns of numbered seats.
//!
//! The sets of a stadium are large, so only a transaction that may change them reads them. It does
//! so under the concert lock, and `quota_protocol::Holder` decides on what it has read. An earlier
//! read would not do: another node may have returned seats since.

use super::actions::{ActionResult, HolderError, find_tier};
use super::lock_wait::ConcertLockWait;
use super::stored_state::{RegionHolderState, read_pools_in};
use crate::concerts::concert_lock::FencingSource;
use crate::concerts::seated_quota::SeatedQuota;
use crate::db::{Db, DbError, ReadColumns as _, db_fail_point, to_u64};
use arbiter_api::ConcertOrder;
use deadpool_postgres::Transaction;
use quota_protocol::holder::SliceSeats;
use quota_protocol::message::SliceGrant;
use quota_protocol::{
    ActionEffect, ActionRefused, ConcertId, GrantUpdate, HolderAction, PoolId, SeatSet,
    SliceCounters,
};
use region_api::wire::{ConcertDefinition, GrantSource};
use std::collections::BTreeSet;
use tokio_postgres::Row;

const FREE_SEATS: &str = "
SELECT free_seats FROM quota JOIN tier USING (concert_id, tier)
WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = $1) AND name = $2";

/// Reads the free seats of a pool; none if it is unknown or has no seats.
pub async fn free_seats(db: &Db, pool: &PoolId) -> Result<SeatSet, DbError> {
    let row = db.query_opt(FREE_SEATS, &[&pool.concert.as_str(), &pool.tier.as_str()]).await?;
    Ok(row.map(|row| row.seats("free_seats")).transpose()?.flatten().unwrap_or_default())
}

const GRANTED_TIERS: &str = "
SELECT wanted.position, found.*
FROM unnest($1::text[]) WITH ORDINALITY wanted (concert, position) CROSS JOIN LATERAL (
    SELECT c.seat_map, t.name, t.seats IS NOT NULL AS has_seats, t.wheelchair IS TRUE AS wheelchair
    FROM concert c JOIN tier t USING (concert_id) JOIN quota q USING (concert_id, tier)
    WHERE c.concert = wanted.concert AND q.granted > 0 OFFSET 0
) found";

/// The concerts whose orders would change what the tickets granted here stand for: the map, or the
/// kind of a tier. Arbiters send such an order if their backup is older than the first grant.
pub async fn contradicted_concerts(
    db: &Db,
    orders: &[ConcertOrder],
) -> Result<BTreeSet<ConcertId>, DbError> {
    let names: Vec<&str> = orders.iter().map(|order| order.concert.as_str()).collect();
    let rows = db.query(GRANTED_TIERS, &[&names]).await?;
    let contradicted = rows.iter().filter_map(|row| {
        let order = orders.get(row.number("position") as usize - 1)?;
        let differs = order.archived_at.is_none() && contradicts(&order.definition, row);
        differs.then_some(order.concert)
    });
    Ok(contradicted.collect())
}

fn contradicts(definition: &ConcertDefinition, granted: &Row) -> bool {
    let (name, has_seats): (&str, bool) = (granted.get("name"), granted.get("has_seats"));
    let (map, wheelchair): (Option<String>, bool) =
        (granted.get("seat_map"), granted.get("wheelchair"));
    let tier = definition.tiers.iter().find(|tier| tier.tier.as_str() == name);
    (has_seats && definition.seat_map.map(String::from) != map)
        || tier.is_some_and(|it| (it.seats.is_some(), it.wheelchair) != (has_seats, wheelchair))
}

/// Whether the counters allow a slice with seats to bring a grant or to end the open return.
pub(super) fn may_change(state: &RegionHolderState, slice: &SliceGrant) -> bool {
    let own = state.stored.rows.get(&slice.pool).map(|row| row.counters).unwrap_or_default();
    let is_open = state.returning.get(&slice.pool).is_some_and(|seats| !seats.is_empty());
    slice.accepted == Some(own.returned) && (slice.granted > own.granted || is_open)
}

/// Applies slices of one concert, each with the number of its tier. Returns whether anything has
/// changed. Requires the concert lock.
pub(super) async fn deliver(
    tx: &Transaction<'_>,
    concert_id: i32,
    commit_seq: i64,
    slices: &[(i16, &SliceGrant)],
    update: &GrantUpdate,
    source: Option<GrantSource>,
) -> Result<bool, HolderError> {
    if slices.is_empty() {
        return Ok(false);
    }
    let pools: Vec<PoolId> = slices.iter().map(|(_, slice)| slice.pool).collect();
    let mut holder = read_pools_in(tx, &pools).await?.holder();

    let mut has_changed = false;
    for &(tier, slice) in slices {
        let before = holder.seats(&slice.pool).cloned().unwrap_or_default();
        // The caller has checked the floors.
        let slices = vec![SliceGrant { floor: SliceCounters::ZERO, ..slice.clone() }];
        holder.apply(update.epoch, &HolderAction::Deliver(GrantUpdate { slices, ..*update }))?;
        let Some(SliceSeats { owned, returning, .. }) = holder.seats(&slice.pool) else { continue };

        let quota = SeatedQuota { tx, concert_id, tier, commit_seq };
        // First, because the grant may bring the returned seats back.
        if *returning != before.returning {
            quota.close_return().await?;
            has_changed = true;
        }
        has_changed |= quota.grant(owned.difference(&before.owned), source).await?;
    }
    Ok(has_changed)
}

/// Returns exactly these free seats of a pool, or fails. They stay in the pool's reports until an
/// answer shows them as accepted, and until then no other return begins.
pub async fn return_seats(
    db: &Db,
    pool: &PoolId,
    seats: &SeatSet,
    fencing: &impl FencingSource,
) -> Result<ActionResult, HolderError> {
    return_seats_with(db, pool, seats, fencing, ConcertLockWait::InTurn).await
}

/// Like [`return_seats`], with a choice of the wait.
pub async fn return_seats_with(
    db: &Db,
    pool: &PoolId,
    seats: &SeatSet,
    fencing: &impl FencingSource,
    wait: ConcertLockWait,
) -> Result<ActionResult, HolderError> {
    let found = find_tier(&db.client().await?, pool).await?;
    let (concert_id, tier) = found.ok_or(ActionRefused::NoRow)?;
    let mut client = wait.client(db, concert_id).await?;
    let tx = client.transaction().await?;
    let locked = wait.lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    let commit_seq = locked.commit_seq;
    give_up(&SeatedQuota { tx: &tx, concert_id, tier, commit_seq }, pool, seats.clone()).await?;

    db_fail_point!("quota.return.before_commit");
    tx.commit().await?;
    db_fail_point!("quota.return.after_commit");
    let commits = vec![(concert_id, to_u64(commit_seq))];
    Ok(ActionResult { effect: ActionEffect::Changed, commits })
}

/// Begins a return, if the protocol allows it.
pub(super) async fn give_up(
    quota: &SeatedQuota<'_>,
    pool: &PoolId,
    seats: SeatSet,
) -> Result<(), HolderError> {
    let mut holder = read_pools_in(quota.tx, &[*pool]).await?.holder();
    // The concert lock has checked that the node works in this epoch.
    let epoch = holder.epoch().ok_or(ActionRefused::NotRegistered)?;
    holder.apply(epoch, &HolderAction::ReturnSeats { pool: *pool, seats: seats.clone() })?;
    Ok(quota.give_up(seats).await?)
}
