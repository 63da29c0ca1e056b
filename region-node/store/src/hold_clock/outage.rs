//! Gives holds the time that an outage has taken from their buyers.
//!
//! A hold counts that time from its own last change, which each move sets. So a move can be
//! repeated, also by several nodes at once, and gives no second twice.

use crate::db::statements::statements;
use crate::db::{Db, DbError, seconds, to_u64};
use crate::limits::{HOLD_OUTAGE_MIN, HOLD_RENEWAL_MAX, HOLDS_KEPT_AHEAD, HOLDS_MOVED_MAX};
use crate::product_sale_end;
use std::time::SystemTime;
use tokio_postgres::types::ToSql;

statements! {
    /// The outage has lasted from `$1` to `$2`. Moves up to `$7` holds that end before `$3`: with
    /// `$4` only those with a price, and with `$5` only those of these concerts. A locked hold is
    /// being sold or moved.
    ///
    /// Buyers need time to notice the end, so at least the outage's length remains, up to the
    /// concert's time to pay and `$6` seconds. A silent provider is often noticed only at the end
    /// of a hold, which is then `expiring`. Nobody is asked to pay for a day that is over.
    MOVE_HOLDS finds ["reservation_hold_end(hold_expires_at)"] = concat!("
WITH found AS MATERIALIZED (
    SELECT ctid FROM reservation
    WHERE state IN ('held', 'expiring') AND hold_expires_at < coalesce($3::timestamptz, 'infinity')
        AND CASE WHEN state = 'held' THEN hold_expires_at > $1::timestamptz
            ELSE $4::boolean AND $3 IS NOT NULL END
        AND changed_at NOT BETWEEN $2::timestamptz AND now()
        AND (amount > 0 OR NOT $4) AND coalesce(concert_id = ANY ($5::integer[]), true)
    ORDER BY hold_expires_at LIMIT $7 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE reservation r SET state = 'held', changed_at = now(), hold_expires_at = (
    SELECT greatest(r.hold_expires_at, least(", product_sale_end!(), ", greatest(
        r.hold_expires_at + make_interval(
            secs => date_part('epoch', now() - greatest($1, r.changed_at, r.pay_opens_at))),
        now() + least(now() - greatest($1, r.held_at), make_interval(secs => $6),
            c.hold_ms * interval '1 ms'))))
    FROM concert c WHERE c.concert_id = r.concert_id)
WHERE ctid = ANY (ARRAY(SELECT ctid FROM found))");
}

/// The holds that cannot be paid.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AffectedHolds {
    /// The region takes no payments.
    All,
    /// The provider does not answer. Free tickets and the visits of a gate do not need it.
    WithPrice,
    /// These concerts are halted.
    OfConcerts(Vec<i32>),
}

/// A time in which buyers cannot pay. A very short one moves no hold.
#[derive(Debug)]
pub struct HoldOutage {
    /// Its beginning, by the database's clock.
    pub since: SystemTime,
    /// The holds that it concerns.
    pub holds: AffectedHolds,
}

impl HoldOutage {
    /// While it lasts, moves the holds that end soon, so that no page says that the time is over.
    pub async fn keep_holds(&self, db: &Db, now: SystemTime) -> Result<(), DbError> {
        self.move_holds(db, now, Some(now + HOLDS_KEPT_AHEAD)).await.map(drop)
    }

    /// Moves all its holds.
    pub async fn end(&self, db: &Db, now: SystemTime) -> Result<(), DbError> {
        let moved = self.move_holds(db, now, None).await?;
        if moved > 0 {
            let lasted_s = now.duration_since(self.since).unwrap_or_default().as_secs();
            tracing::info!(lasted_s, moved, holds = ?self.holds, "holds.outage_ended");
        }
        Ok(())
    }

    async fn move_holds(
        &self,
        db: &Db,
        now: SystemTime,
        ending_before: Option<SystemTime>,
    ) -> Result<u64, DbError> {
        if now < self.since + HOLD_OUTAGE_MIN {
            return Ok(0);
        }
        let needs_price = self.holds == AffectedHolds::WithPrice;
        let concerts = match &self.holds {
            AffectedHolds::OfConcerts(concerts) => Some(concerts),
            AffectedHolds::All | AffectedHolds::WithPrice => None,
        };
        let max_s = seconds(HOLD_RENEWAL_MAX);
        let values: [&(dyn ToSql + Sync); 7] =
            [&self.since, &now, &ending_before, &needs_price, &concerts, &max_s, &HOLDS_MOVED_MAX];

        let mut moved = 0;
        loop {
            let batch = db.execute(MOVE_HOLDS.sql, &values).await?;
            moved += batch;
            if batch < to_u64(HOLDS_MOVED_MAX) {
                return Ok(moved);
            }
        }
    }
}
