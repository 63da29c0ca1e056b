//! Releases tickets on hold in batches: those of expired holds, and of cancelled ones.
//!
//! Expired holds with a payment intent are not handled here, because the payment provider has to be
//! asked first. Every statement checks the state again under the row's lock, so that no hold is
//! released that was sold, cancelled or given an intent in the meantime.

use super::mailed_holds::{self, restarted_hold_end};
use store::concerts::concert_lock::{self, CommittedBatch, FencingSource};
use store::db::clock_watch::ClockNeed;
use store::db::statements::statements;
use store::db::{Db, DbError, db_fail_point, query_one, to_u64};
use store::hold_time;

/// `last_payment_at` of a hold whose payment the provider did not open, as SQL. It is older than
/// every answer of a bank. Nodes of 0.1.3 read and write this value too.
#[macro_export]
macro_rules! unopened_payment_time {
    () => {
        "'epoch'"
    };
}

/// Continues a `WITH` whose query `released` has ended holds: writes their ledger rows, counters
/// and, with a state, outbox rows. `$1` is the concert and `$2` the commit sequence.
///
/// PostgreSQL sorts the runs of a union. That is twice as fast with the released seats in front,
/// because they precede most free ones.
#[macro_export]
macro_rules! record_release {
    ($state_for_redis:literal) => {
        $crate::record_release!(@state concat!("'", $state_for_redis, "'"))
    };
    // A buyer whose payment the provider did not open gets no cool-down.
    (lapsed) => {
        $crate::record_release!(@state concat!(
            "CASE WHEN intent IS NULL AND last_payment_at = ", $crate::unopened_payment_time!(),
            " THEN 'cancelled' ELSE 'expired'::reservation_state END"))
    };
    (@state $state_sql:expr) => {
        concat!(
            ", messages AS (
    INSERT INTO outbox (concert_id, entry, user_hash, state)
    SELECT $1, entry, user_hash, ",
            $state_sql,
            " FROM released
)",
            $crate::record_release!(@counters "")
        )
    };
    // Holds that give way.
    () => {
        $crate::record_release!(@counters ", gave_way = q.gave_way + s.tickets")
    };
    (@counters $more:literal) => {
        concat!(", ledger_rows AS (
    INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets, seats)
    SELECT $1, $2, 'release', unnest(coalesce(pools, ARRAY[tier])), entry, quantity,
        multirange(seat_run(first_seat, quantity))
    FROM released
), counters AS (
    UPDATE quota q SET released = q.released + s.tickets, free_seats = s.seats + q.free_seats",
            $more, "
    FROM (SELECT tier, sum(quantity) AS tickets, range_agg(seat_run(first_seat, quantity)) AS seats
          FROM (SELECT unnest(coalesce(pools, ARRAY[tier])) AS tier, quantity, first_seat
                FROM released) by_pool
          GROUP BY tier) s
    WHERE q.concert_id = $1 AND q.tier = s.tier
)")
    };
}
pub use record_release;

/// SQL: expires at most `$3` holds `r` that are due and meet this further condition.
macro_rules! expire_unpaid {
    ($($condition:expr),*) => {
        concat!("
WITH due AS MATERIALIZED (
    SELECT ctid FROM reservation r
    WHERE concert_id = $1 AND state = 'held' AND intent IS NULL
        AND hold_expires_at <= ", hold_time!(), " ", $($condition,)* "
    ORDER BY hold_expires_at LIMIT $3 FOR NO KEY UPDATE SKIP LOCKED
), released AS (
    UPDATE reservation SET state = 'expired', changed_at = now()
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM due))
    RETURNING entry, user_hash, tier, pools, quantity, first_seat, intent, last_payment_at
)", record_release!(lapsed), "
SELECT count(*) FROM released")
    };
}

statements! {
    /// Without halted concerts, whose holds would fill the limit.
    CONCERTS_WITH_EXPIRED_HOLDS finds ["reservation_hold_end(hold_expires_at)"] = concat!("
SELECT DISTINCT concert_id FROM (
    SELECT concert_id FROM reservation
    WHERE state = 'held' AND hold_expires_at <= ", hold_time!(), " AND intent IS NULL
        AND concert_id <> ALL (ARRAY(
            SELECT concert_id FROM concert_lock WHERE halt_reason IS NOT NULL ORDER BY concert_id))
    ORDER BY hold_expires_at LIMIT 10000) due");

    /// Also without the concerts `$1`.
    OTHERS_WITH_EXPIRED_HOLDS finds ["reservation_hold_end(hold_expires_at)"] = concat!("
SELECT DISTINCT concert_id FROM (
    SELECT concert_id FROM reservation
    WHERE state = 'held' AND hold_expires_at <= ", hold_time!(), " AND intent IS NULL
        AND concert_id <> ALL ($1::integer[] || ARRAY(
            SELECT concert_id FROM concert_lock WHERE halt_reason IS NOT NULL ORDER BY concert_id))
    ORDER BY hold_expires_at LIMIT 10000) due");

    /// For a region without mails, where a waiting one would never leave.
    EXPIRE_UNPAID finds ["reservation_hold_end(hold_expires_at)"] = expire_unpaid!();

    /// Leaves out the holds that wait for their mails.
    EXPIRE_MAILED finds [
        "reservation_hold_end(hold_expires_at)", "notification_reservation(concert_id, entry)",
        "list_entry_pkey(concert_id, user_hash)", "draw_place_entry(concert_id, region, entry)",
    ] = expire_unpaid!("AND (", restarted_hold_end!(), " > now()) IS NOT TRUE");

    LOCK_RESERVATIONS finds ["reservation_pkey(concert_id, entry)"] = "
SELECT asked.entry, r.state::text FROM unnest($2::bigint[]) asked (entry)
CROSS JOIN LATERAL (
    SELECT state FROM reservation r
    WHERE r.concert_id = $1 AND r.entry = asked.entry LIMIT 1 FOR NO KEY UPDATE
) r";

    /// Follows `LOCK_RESERVATIONS`. For Redis the holds have expired, or buyers could keep tickets
    /// for free by cancelling in time.
    RELEASE_HOLDS finds ["reservation_pkey(concert_id, entry)"] = concat!("
WITH holds AS MATERIALIZED (
    SELECT r.ctid FROM unnest($3::bigint[]) asked (entry)
    CROSS JOIN LATERAL (
        SELECT ctid, state FROM reservation r
        WHERE r.concert_id = $1 AND r.entry = asked.entry LIMIT 1
    ) r
    WHERE r.state IN ('held', 'expiring')
), released AS (
    UPDATE reservation SET state = 'cancelled', changed_at = now()
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM holds))
    RETURNING entry, user_hash, tier, pools, quantity, first_seat, intent, last_payment_at
)", record_release!(lapsed), "
SELECT entry, intent FROM released");
}

/// Returns the concerts with expired holds that have no payment intent.
pub(crate) async fn concerts_with_expired_holds(db: &Db) -> Result<Vec<i32>, DbError> {
    Ok(db.query(CONCERTS_WITH_EXPIRED_HOLDS.sql, &[]).await?.iter().map(|row| row.get(0)).collect())
}

/// Expires at most `most` holds of a concert that have no payment intent, with counters, ledger and
/// outbox, in one transaction. Skips rows that are locked by another transaction. Holds that wait
/// for their mails get their time again.
pub async fn expire_holds(
    db: &Db,
    concert_id: i32,
    most: i64,
    fencing: &impl FencingSource,
) -> Result<CommittedBatch, DbError> {
    let batch = expire_batch(db, concert_id, most, fencing).await?;
    // A failure must not hide the committed batch. The holds stay due, so a later round repeats it.
    if batch.rows < to_u64(most)
        && db.enabled_channels().mail
        && db.clock_permits(ClockNeed::Checked).await.unwrap_or(false)
        && let Err(error) = mailed_holds::restart_due(db, concert_id).await
    {
        tracing::warn!(concert_id, %error, "recycler.holds_not_restarted");
    }
    Ok(batch)
}

async fn expire_batch(
    db: &Db,
    concert_id: i32,
    most: i64,
    fencing: &impl FencingSource,
) -> Result<CommittedBatch, DbError> {
    let mut client = db.client_for_concert(concert_id).await?;
    let tx = client.transaction().await?;
    db_fail_point!("recycler.before_expire");
    let locked = concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    let expire = if db.enabled_channels().mail { EXPIRE_MAILED.sql } else { EXPIRE_UNPAID.sql };
    let expired = query_one(&tx, expire, &[&concert_id, &locked.commit_seq, &most]).await?;
    let expired = to_u64(expired.get(0));
    let is_due = expired > 0 && db.clock().check(&tx).await?;
    let batch = locked.batch_of(if is_due { expired } else { 0 });
    if batch.rows > 0 {
        db_fail_point!("recycler.before_commit");
        tx.commit().await?;
        db_fail_point!("recycler.after_commit");
    }
    Ok(batch)
}
