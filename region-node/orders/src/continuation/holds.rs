//! The holds of an older copy of the database. Each may have ended in the lost time.

use inventory::holds::release::{LOCK_RESERVATIONS, RELEASE_HOLDS};
use region_api::{SeatRun, SeatSet};
use store::db::statements::statements;
use store::db::{DbError, query};
use store::holder::continuation::ContinuedQuota;
use uuid::Uuid;

statements! {
    RESTORED_HOLDS finds ["reservation_hold_end(hold_expires_at)"] returns RestoredHold {
        entry: i64, user_hash: Uuid, identity_hash: Option<Uuid>, pools: Vec<i16>, quantity: i16,
        first_seat: Option<i32>,
    } = "
SELECT entry, user_hash, identity_hash, coalesce(pools, ARRAY[tier]) AS pools, quantity, first_seat
FROM (
    SELECT * FROM reservation WHERE state IN ('held', 'expiring') AND hold_expires_at > '-infinity'
    ORDER BY hold_expires_at OFFSET 0
) r WHERE concert_id = $1";
}

impl RestoredHold {
    pub(super) fn seats(&self) -> SeatSet {
        let quantity = u32::from(self.quantity.unsigned_abs());
        self.first_seat.iter().map(|first| SeatRun::new(first.unsigned_abs(), quantity)).collect()
    }
}

/// Loads the holds of a concert, by their ends.
pub(super) async fn load(quota: &ContinuedQuota<'_>) -> Result<Vec<RestoredHold>, DbError> {
    let rows = query(quota.tx, RESTORED_HOLDS.sql, &[&quota.concert_id]).await?;
    Ok(rows.iter().map(RestoredHold::read).collect())
}

/// Ends those of these holds that still last, and returns all free tickets.
pub(super) async fn give_up(quota: &ContinuedQuota<'_>, entries: &[i64]) -> Result<(), DbError> {
    release(quota, entries).await?;
    quota.return_free().await
}

/// Ends those of these holds that still last.
pub(super) async fn release(quota: &ContinuedQuota<'_>, entries: &[i64]) -> Result<(), DbError> {
    let ContinuedQuota { tx, concert_id, commit_seq } = quota;
    if !entries.is_empty() {
        query(*tx, LOCK_RESERVATIONS.sql, &[concert_id, &entries]).await?;
        query(*tx, RELEASE_HOLDS.sql, &[concert_id, commit_seq, &entries]).await?;
    }
    Ok(())
}
