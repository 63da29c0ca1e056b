//! The state "all on hold": no ticket is free in any region, but unpaid ones may come back.
//!
//! Buyers then wait for holds to end, so the speed of the queue says nothing about their wait.

use region_api::{ReservationId, TierNo, Timestamp, unpack_products};
use sale::early_rejection::min_quantity;
use store::concerts::snapshot::TierStock;
use store::db::statements::statements;
use store::db::{Db, DbError, to_u64};

use super::concert_view::ConcertView;

const MINUTE_MS: u64 = 60_000;

statements! {
    LAST_HOLD_ENDS finds ["reservation_active(concert_id)"]
    returns LastHoldEndRow { pool: i16, ends_ms: i64 } = "
SELECT pool, (extract(epoch FROM max(h.hold_expires_at)) * 1000)::bigint AS ends_ms
FROM (
    SELECT coalesce(pools, ARRAY[tier]) AS pools, hold_expires_at FROM reservation
    WHERE concert_id = $1 AND state IN ('held', 'expiring') ORDER BY user_hash
) h, unnest(h.pools) pool
WHERE isfinite(h.hold_expires_at) GROUP BY pool";
}

/// The end of this region's last hold in a tier.
pub(super) struct LastHoldEnd {
    tier: u16,
    ends_ms: u64,
}

/// Reads the ends of the holds while a tier is all on hold. Usually none is, and there is no query.
pub(super) async fn load(db: &Db, view: &ConcertView) -> Result<Vec<LastHoldEnd>, DbError> {
    if view.is_gate() || !view.stock.iter().any(TierStock::is_all_on_hold) {
        return Ok(Vec::new());
    }
    let rows = db.query(LAST_HOLD_ENDS.sql, &[&view.concert_id()]).await?;
    let read = |row: LastHoldEndRow| LastHoldEnd {
        tier: row.pool.unsigned_abs(),
        ends_ms: to_u64(row.ends_ms),
    };
    Ok(rows.iter().map(LastHoldEndRow::read).map(read).collect())
}

impl ConcertView {
    /// While a tier is all on hold: the minute by which this region's holds end. If it has none,
    /// those of the others are taken to have just begun.
    pub(super) fn on_hold_until(&self, tier: TierNo) -> Option<Timestamp> {
        if !self.stock(tier).is_all_on_hold() || self.is_gate() {
            return None;
        }
        let own = self.hold_ends.iter().find(|it| it.tier == u16::from(tier));
        let now_ms = self.as_of().ms();
        let last_ms = own.map_or(now_ms + self.hold_ms(), |it| it.ends_ms.max(now_ms + 1));
        Some(Timestamp::from_ms(last_ms.next_multiple_of(MINUTE_MS)))
    }

    /// The end of this region's last hold. Known only while a tier is all on hold.
    pub fn last_hold_end(&self) -> Option<Timestamp> {
        let last_ms = self.hold_ends.iter().map(|it| it.ends_ms).max()?;
        Some(Timestamp::from_ms(last_ms.next_multiple_of(MINUTE_MS)))
    }

    /// Whether most buyers wait for holds to end: they are in the deferred queue, or the last free
    /// tickets do not fit every order.
    pub(super) fn waits_for_holds(&self) -> bool {
        let order_max = u64::from(self.parts().concert.definition.order_limit());
        2 * self.parts().snapshot.deferred_queue.count > self.waiting()
            || self.products().listed().all(|it| self.free_tickets(it.number) < order_max)
    }

    /// Like [`Self::wait_ms`], for one buyer: `None` while only other tiers have free tickets.
    pub fn wait_ms_of(&self, id: &ReservationId, ahead: u64) -> Option<u64> {
        let need = u64::from(min_quantity(id.quantity.into(), id.any_quantity));
        let is_free = |product| self.is_gate() || self.free_tickets(product) >= need;
        self.wait_ms(ahead).filter(|_| unpack_products(&id.tiers).any(is_free))
    }
}
