//! Holds that nobody has seen give way: their tickets are released, and their buyers return to
//! their places in the deferred queue, as away.
//!
//! The ledger keeps the hold and its release. The reservation's row is deleted, because its entry
//! is undecided again. Redis hears nothing, so the hold does not count as unpaid.

use super::release::record_release;
use crate::fencing::services::RegionServices;
use crate::limits::{AWAY_BUYERS_AT_ONCE, POLL_CLOCK_GAP_MAX};
use metrics::counter;
use region_api::ProductNo;
use sale::presence::UNSEEN_HOLD_MS;
use store::concerts::concert_lock::{self, FencingSource as _};
use store::db::statements::statements;
use store::db::{Db, DbError, query_one, to_u64};

/// SQL: whether the hold `r` has been ready for a payment for `$unseen` seconds, and none was
/// tried. A node of an older release may have shown holds for `$gap` seconds after it was noticed.
macro_rules! is_overdue {
    ($unseen:literal, $gap:literal) => {
        concat!(
            "r.state = 'held' AND r.intent IS NULL AND r.last_payment_at IS NULL
        AND greatest(r.held_at, r.pay_opens_at) < now() - make_interval(secs => ",
            $unseen,
            ")
        AND r.held_at - make_interval(secs => ",
            $gap,
            ")
            > (SELECT older_node_at FROM poll_clock WHERE only_row)"
        )
    };
}

statements! {
    /// Waits for a transaction in which the hold gives way. Locks in the order of the arrays.
    NOTE_SEEN finds ["unseen_hold_pkey(concert_id, entry)"] = "
DELETE FROM unseen_hold WHERE ctid = ANY (ARRAY(
    SELECT u.ctid FROM unnest($1::integer[], $2::bigint[]) s (concert_id, entry)
    CROSS JOIN LATERAL (
        SELECT ctid FROM unseen_hold u
        WHERE u.concert_id = s.concert_id AND u.entry = s.entry LIMIT 1 FOR UPDATE
    ) u))";

    /// Deletes the rows of holds that have ended.
    FORGET_ENDED finds ["unseen_hold_pkey(concert_id)", "reservation_pkey(concert_id, entry)"] = "
DELETE FROM unseen_hold WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM unseen_hold u
    WHERE concert_id = $1 AND (SELECT state = 'held' FROM reservation r
        WHERE r.concert_id = $1 AND r.entry = u.entry LIMIT 1) IS NOT TRUE
    ORDER BY entry FOR UPDATE SKIP LOCKED))";

    OVERDUE finds ["unseen_hold_pkey(concert_id)", "reservation_pkey(concert_id, entry)"] =
        concat!("
SELECT u.entry, r.tier FROM unseen_hold u CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = $1 AND r.entry = u.entry LIMIT 1
) r
WHERE u.concert_id = $1 AND ", is_overdue!("$2", "$3"), " ORDER BY u.entry");

    /// `$2` is the commit sequence. A locked hold is being shown, paid or cancelled.
    GIVE_WAY finds [
        "unseen_hold_pkey(concert_id, entry)", "reservation_pkey(concert_id, entry)",
        "notification_reservation(concert_id, entry)",
    ] = concat!("
WITH due AS MATERIALIZED (
    SELECT u.*, r.ctid AS hold FROM unnest($5::bigint[]) asked (entry)
    CROSS JOIN LATERAL (
        SELECT ctid AS unseen, * FROM unseen_hold u
        WHERE u.concert_id = $1 AND u.entry = asked.entry LIMIT 1 FOR UPDATE SKIP LOCKED
    ) u
    CROSS JOIN LATERAL (
        SELECT ctid, * FROM reservation r
        WHERE r.concert_id = $1 AND r.entry = u.entry LIMIT 1 FOR UPDATE SKIP LOCKED
    ) r
    WHERE ", is_overdue!("$3", "$4"), "
        AND (SELECT closed_at IS NULL AND NOT sale_paused FROM concert WHERE concert_id = $1)
), forgotten AS (
    DELETE FROM unseen_hold WHERE ctid = ANY (ARRAY(SELECT unseen FROM due))
), released AS (
    DELETE FROM reservation WHERE ctid = ANY (ARRAY(SELECT hold FROM due)) RETURNING *
), waiting AS (
    INSERT INTO waitlist (concert_id, entry, tier, min_quantity, arrival_ms, user_hash, request_id,
        identity_hash, quantity, any_quantity, tiers, there_until, is_away)
    SELECT $1, entry, unnest(due.tiers), CASE WHEN any_quantity THEN 1 ELSE due.quantity END,
        arrival_ms, user_hash, request_id, identity_hash, due.quantity, any_quantity, due.tiers,
        now(), true
    FROM released JOIN due USING (entry) ON CONFLICT DO NOTHING
), unsent AS (
    UPDATE notification SET state = 'obsolete' WHERE ctid = ANY (ARRAY(
        SELECT n.ctid FROM due CROSS JOIN LATERAL (
            SELECT ctid, state, event FROM notification n
            WHERE n.concert_id = $1 AND n.entry = due.entry OFFSET 0 FOR NO KEY UPDATE SKIP LOCKED
        ) n WHERE n.state = 'waiting' AND n.event = 'tickets.held'))
)", record_release!(), "
SELECT count(*) FROM released");
}

const UNSEEN_S: f64 = UNSEEN_HOLD_MS as f64 / 1_000.0;
const NOTICED_S: f64 = POLL_CLOCK_GAP_MAX.as_secs_f64();

/// Deletes the rows of the holds that have ended.
pub(crate) async fn forget_ended(db: &Db, concert_id: i32) -> Result<(), DbError> {
    db.execute(FORGET_ENDED.sql, &[&concert_id]).await.map(drop)
}

/// The entries of the holds that may give way now, each with its tier or pass.
pub(crate) async fn load_overdue(
    db: &Db,
    concert_id: i32,
) -> Result<Vec<(i64, ProductNo)>, DbError> {
    let rows = db.query(OVERDUE.sql, &[&concert_id, &UNSEEN_S, &NOTICED_S]).await?;
    Ok(rows
        .iter()
        .map(|row| (row.get("entry"), row.get::<_, i16>("tier").unsigned_abs()))
        .collect())
}

/// Releases those of these holds that are still unseen.
pub(crate) async fn give_way(
    services: &RegionServices,
    concert_id: i32,
    entries: &[i64],
) -> Result<(), DbError> {
    for entries in entries.chunks(AWAY_BUYERS_AT_ONCE as usize) {
        let mut client = services.db.client_for_concert(concert_id).await?;
        let tx = client.transaction().await?;
        let locked =
            concert_lock::lock(&tx, concert_id, services.fencing_token(concert_id)).await?;
        let seq = locked.commit_seq;
        let row =
            query_one(&tx, GIVE_WAY.sql, &[&concert_id, &seq, &UNSEEN_S, &NOTICED_S, &entries])
                .await?;
        let released = to_u64(row.get(0));
        if released > 0 && services.db.clock().check(&tx).await? {
            tx.commit().await?;
            services.note_commit_seq(concert_id, to_u64(seq));
            services.stock_returned.notify_one();
            counter!("boxoffice_holds_given_way_total").increment(released);
        }
    }
    Ok(())
}

/// Keeps these holds, each a concert's id with an entry, from giving way.
pub async fn note_seen(db: &Db, mut holds: Vec<(i32, i64)>) -> Result<(), DbError> {
    holds.sort_unstable();
    let (concerts, entries): (Vec<i32>, Vec<i64>) = holds.into_iter().unzip();
    db.execute(NOTE_SEEN.sql, &[&concerts, &entries]).await.map(drop)
}
