//! The progress of the search for payments after a restore, and what the books have of a payment.

use crate::limits;
use region_api::limits::ADMISSION_AFTER_START_MS;
use std::ops::RangeInclusive;
use std::time::Duration;
use store::db::seconds;
use store::db::statements::statements;
use store::db::{Db, DbError};
use time::OffsetDateTime;

statements! {
    BOOKED finds ["payment_pkey(intent)", "refund_intent(intent)"] = "
SELECT (SELECT archived_at FROM concert c WHERE c.concert = found.concert) IS NOT NULL AS archived,
       (p.intent IS NULL AND r.intent IS NULL AND (
            SELECT cancelled_at IS NULL AND coalesce(ends_at, starts_at) <= $3
            FROM concert c WHERE c.concert = found.concert)) IS TRUE AS played,
       (p.status = 'refunded' OR p.disputed OR r.intent IS NOT NULL) IS TRUE AS reversed,
       (p.status = 'succeeded') IS TRUE AS received
FROM unnest($1::text[], $2::text[]) WITH ORDINALITY found (intent, concert, n)
LEFT JOIN LATERAL (SELECT * FROM payment p WHERE p.intent = found.intent LIMIT 1) p ON true
LEFT JOIN LATERAL (SELECT * FROM refund r WHERE r.intent = found.intent LIMIT 1) r ON true
ORDER BY found.n";

    /// A payment of the lost time is for a hold of the database, or younger than its last one.
    /// Restored orders count as revived, so a repeated command finds the same time. Ten minutes are
    /// for the provider's clock.
    LOST_TIME_START finds [
        "ledger_pkey()", "reservation_pkey(concert_id, entry)",
        "reservation_hold_end(hold_expires_at)",
    ] = "
SELECT least(coalesce((
    SELECT at FROM ledger l WHERE kind = 'hold' AND NOT (
        SELECT revived FROM reservation r
        WHERE r.concert_id = l.concert_id AND r.entry = l.entry LIMIT 1)
    ORDER BY ledger_id DESC LIMIT 1
), (SELECT min(applied_on::timestamptz) FROM refinery_schema_history)), (
    SELECT min(held_at) FROM (
        SELECT held_at FROM reservation
        WHERE state IN ('held', 'expiring') AND hold_expires_at > '-infinity'
        ORDER BY hold_expires_at OFFSET 0) r
)) - interval '10 min'";
}

/// A claimed page of the search.
#[derive(Debug)]
pub(crate) struct RestoreSearch {
    /// Identifies the search: another acceptance replaces it.
    pub(crate) accepted_at: OffsetDateTime,
    /// When the payments were opened, seconds since 1970.
    pub(crate) opened_s: RangeInclusive<i64>,
    /// The last payment that was looked at.
    pub(crate) position: Option<String>,
}

/// The books' record of a payment's money.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BookedMoney {
    /// The payment is unknown, open or cancelled.
    Missing,
    /// Received, and kept in full.
    Received,
    /// The payment has a refund or a dispute.
    Reversed,
    /// The books of its concert are in an archive.
    Archived,
    /// The payment is unknown, and its concert is over for so long that the lost database may have
    /// archived it.
    Played,
}

/// Claims the next page. Another node may claim it after `lease`.
pub(crate) async fn claim(db: &Db, lease: Duration) -> Result<Option<RestoreSearch>, DbError> {
    let claim = "
        UPDATE restore_search SET try_after = now() + make_interval(secs => $1)
        WHERE try_after <= now() RETURNING accepted_at, opened_after, position";
    let Some(row) = db.query_opt(claim, &[&seconds(lease)]).await? else { return Ok(None) };
    let accepted_at: OffsetDateTime = row.get("accepted_at");
    let opened_after: OffsetDateTime = row.get("opened_after");
    // A payment page makes its payment only when the buyer pays.
    let opened_until = accepted_at + limits::PAYMENT_LIFE;
    let opened_s = opened_after.unix_timestamp()..=opened_until.unix_timestamp();
    Ok(Some(RestoreSearch { accepted_at, opened_s, position: row.get("position") }))
}

/// Stores that the search has come to this payment.
pub(crate) async fn advance(db: &Db, search: &RestoreSearch, to: &str) -> Result<(), DbError> {
    let advance =
        "UPDATE restore_search SET position = $2, try_after = now() WHERE accepted_at = $1";
    db.execute(advance, &[&search.accepted_at, &to]).await.map(drop)
}

/// Ends a pass. As long as buyers may pay for lost holds, one through the recent payments follows
/// after `pause`.
pub(crate) async fn end_pass(
    db: &Db,
    search: &RestoreSearch,
    pause: Duration,
) -> Result<(), DbError> {
    let life = seconds(limits::PAYMENT_LIFE);
    let repeat = "
        UPDATE restore_search SET position = NULL, try_after = now() + make_interval(secs => $3),
            opened_after = greatest(opened_after, accepted_at - make_interval(secs => $2))
        WHERE accepted_at = $1 AND now() < accepted_at + make_interval(secs => $2)";
    if db.execute(repeat, &[&search.accepted_at, &life, &seconds(pause)]).await? == 0 {
        let end = "DELETE FROM restore_search WHERE accepted_at = $1";
        db.execute(end, &[&search.accepted_at]).await?;
    }
    Ok(())
}

/// A time before the opening of every payment that succeeded after the backup.
pub(crate) async fn load_lost_time_start(db: &Db) -> Result<OffsetDateTime, DbError> {
    Ok(db.query_one(LOST_TIME_START.sql, &[]).await?.get(0))
}

/// Looks up payments, each with the name of its concert. The results have the same order.
pub(crate) async fn load_booked(
    db: &Db,
    accepted_at: OffsetDateTime,
    intents: &[String],
    concerts: &[String],
) -> Result<Vec<BookedMoney>, DbError> {
    let archivable = accepted_at - Duration::from_millis(ADMISSION_AFTER_START_MS);
    let rows = db.query(BOOKED.sql, &[&intents, &concerts, &archivable]).await?;
    let booked = rows.iter().map(|row| match (row.get("archived"), row.get("reversed")) {
        (true, _) => BookedMoney::Archived,
        _ if row.get("played") => BookedMoney::Played,
        (false, true) => BookedMoney::Reversed,
        (false, false) if row.get("received") => BookedMoney::Received,
        (false, false) => BookedMoney::Missing,
    });
    Ok(booked.collect())
}
