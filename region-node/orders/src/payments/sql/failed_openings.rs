//! Keeps the holds of buyers whose payment the provider did not open.

use inventory::unopened_payment_time;
use store::db::statements::statements;
use store::db::{Db, DbError};
use store::product_sale_end;

statements! {
    /// Marks holds to end without a cool-down. Skips locked rows: their buyers try again.
    KEEP_UNOPENED finds ["reservation_pkey(concert_id, entry)"] = concat!("
WITH hold AS MATERIALIZED (
    SELECT r.ctid, r.state, r.intent, least(now() + c.length, ", product_sale_end!(), ") AS ends_at
    FROM unnest($1::integer[], $2::bigint[]) asked (concert_id, entry)
    CROSS JOIN LATERAL (
        SELECT hold_ms * interval '1 ms' AS length, settings FROM concert c
        WHERE c.concert_id = asked.concert_id LIMIT 1
    ) c
    CROSS JOIN LATERAL (
        SELECT coalesce(alias_of, entry) AS entry FROM reservation a
        WHERE a.concert_id = asked.concert_id AND a.entry = asked.entry LIMIT 1
    ) a
    CROSS JOIN LATERAL (
        SELECT ctid, state, intent, concert_id, pools, tier FROM reservation r
        WHERE r.concert_id = asked.concert_id AND r.entry = a.entry LIMIT 1
        FOR NO KEY UPDATE SKIP LOCKED
    ) r
)
UPDATE reservation r
SET last_payment_at = coalesce(r.last_payment_at, ", unopened_payment_time!(), "),
    changed_at = now(), hold_expires_at = greatest(r.hold_expires_at, hold.ends_at)
FROM hold WHERE r.ctid = hold.ctid AND hold.state = 'held' AND hold.intent IS NULL");
}

/// Starts the time to pay again for these concerts and entries. It also covers a provider that
/// answers other calls.
pub(crate) async fn keep_holds(db: &Db, holds: &[(i32, i64)]) -> Result<(), DbError> {
    let (concerts, entries): (Vec<i32>, Vec<i64>) = holds.iter().copied().unzip();
    db.execute(KEEP_UNOPENED.sql, &[&concerts, &entries]).await.map(drop)
}
