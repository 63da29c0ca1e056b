//! Finds the buyers who are next in a deferred queue that smaller orders have passed.
//!
//! The latest arrival that a tier has served then says nothing about its next hold. Orders of one
//! size are still served by arrival, so a buyer behind the front of that size has no hold.

use region_api::{FIRST_PASS, ProductNo};
use store::db::statements::statements;
use store::db::{Db, DbError, to_i16, to_u64};

use super::concert_view::ConcertView;
use crate::limits;

statements! {
    /// The arrival behind `$4` others, for the tiers `$2` and each size of an order up to `$3`.
    FRONTS finds ["waitlist_there(concert_id, tier, min_quantity)"]
    returns DeferredFrontRow { tier: i16, need: i32, arrival_ms: i64 } = "
SELECT t.tier, n.need, front.arrival_ms
FROM unnest($2::smallint[]) t (tier) CROSS JOIN generate_series(1, $3::integer) n (need)
CROSS JOIN LATERAL (
    SELECT arrival_ms FROM waitlist w
    WHERE w.concert_id = $1 AND w.tier = t.tier AND w.min_quantity = n.need::smallint
        AND NOT w.is_away
    ORDER BY w.arrival_ms, w.entry OFFSET $4 LIMIT 1
) front";
}

/// The end of the first waiting orders of one tier or pass, and one size.
pub(super) struct DeferredFront {
    pub(super) tier: ProductNo,
    pub(super) min_quantity: u64,
    pub(super) arrival_ms: u64,
}

/// Reads the fronts of the tiers that have passed a crowd. Usually there is none, and no query.
pub(super) async fn load(db: &Db, view: &ConcertView) -> Result<Vec<DeferredFront>, DbError> {
    let parts = view.parts();
    let pools = parts.snapshot.stock.iter().map(|it| ProductNo::from(it.tier));
    let passes = (FIRST_PASS..).take(parts.concert.definition.passes.len());
    let passed = |it| view.deferred_before(view.product_stock(it).last_served_arrival_ms);
    let tiers: Vec<i16> =
        pools.chain(passes).filter(|&it| passed(it) >= limits::PASSED_CROWD).map(to_i16).collect();
    if tiers.is_empty() {
        return Ok(Vec::new());
    }

    let (id, order_max) = (view.concert_id(), i32::from(parts.concert.definition.max_per_order));
    let rows =
        db.query(FRONTS.sql, &[&id, &tiers, &order_max, &limits::DEFERRED_QUEUE_FRONT]).await?;
    let fronts = rows.iter().map(DeferredFrontRow::read).map(|row| DeferredFront {
        tier: row.tier.unsigned_abs(),
        min_quantity: to_u64(row.need.into()),
        arrival_ms: to_u64(row.arrival_ms),
    });
    Ok(fronts.collect())
}
