//! Grants and returns of numbered seats.
//!
//! The sets of a stadium are large, so only a transaction that may change them reads them. It does
//! so under the concert lock, and `quota_protocol::Holder` decides on what it has read. An earlier
//! read would not do: another node may have returned seats since.

use super::actions::{ActionResult, HolderError, find_tier};
use super::stored_state::{RegionHolderState, read_pools_in};
use crate::concerts::concert_lock::{self, FencingSource};
use crate::concerts::seated_quota::SeatedQuota;
use crate::db::{Db, DbError, ReadColumns as _, db_fail_point, to_u64};
use deadpool_postgres::Transaction;
use quota_protocol::holder::SliceSeats;
use quota_protocol::message::SliceGrant;
use quota_protocol::{
    ActionEffect, ActionRefused, GrantUpdate, HolderAction, PoolId, SeatSet, SliceCounters,
};
use region_api::wire::GrantSource;

const FREE_SEATS: &str = "
SELECT free_seats FROM quota JOIN tier USING (concert_id, tier)
WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = $1) AND name = $2";

/// Reads the free seats of a pool; none if it is unknown or has no seats.
pub async fn free_seats(db: &Db, pool: &PoolId) -> Result<SeatSet, DbError> {
    let row = db.query_opt(FREE_SEATS, &[&pool.concert.as_str(), &pool.tier.as_str()]).await?;
    Ok(row.map(|row| row.seats("free_seats")).transpose()?.flatten().unwrap_or_default())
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
    let mut client = db.client().await?;
    let (concert_id, tier) = find_tier(&client, pool).await?.ok_or(ActionRefused::NoRow)?;
    let tx = client.transaction().await?;
    let locked = concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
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
