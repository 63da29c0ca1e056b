//! Extends a hold at the buyer's request. `orders::payments::sql::expire` extends it for a slow
//! bank.

use region_api::{Entry, Timestamp};
use std::time::Duration;
use store::db::statements::statements;
use store::db::{Db, DbError};

statements! {
    /// The payment's next check follows the new end by itself, see `CLAIM_DUE`.
    MORE_TIME finds ["reservation_pkey(concert_id, entry)"] = "
WITH request AS MATERIALIZED (
    SELECT coalesce(alias_of, entry) AS entry FROM reservation WHERE concert_id = $1 AND entry = $2
), hold AS MATERIALIZED (
    SELECT state, hold_expires_at, more_time FROM reservation
    WHERE concert_id = $1 AND entry = (SELECT entry FROM request) FOR NO KEY UPDATE
)
UPDATE reservation SET more_time = true, changed_at = now(),
    hold_expires_at = least(hold_expires_at + make_interval(secs => $3), $4::timestamptz)
WHERE concert_id = $1 AND entry = (SELECT entry FROM request)
  AND (SELECT state = 'held' AND hold_expires_at > now() AND NOT more_time
           AND coalesce(hold_expires_at < $4, true) FROM hold)";
}

/// Extends a hold by `by`. Returns `false` if the reservation is not held, or was extended so
/// before.
pub async fn extend(db: &Db, concert_id: i32, entry: Entry, by: Duration) -> Result<bool, DbError> {
    extend_until(db, concert_id, entry, by, None).await
}

/// Like [`extend`], but not beyond `latest`. Returns `false` if the hold lasts that long already.
pub async fn extend_until(
    db: &Db,
    concert_id: i32,
    entry: Entry,
    by: Duration,
    latest: Option<Timestamp>,
) -> Result<bool, DbError> {
    let (entry, by_s, latest) =
        (entry.to_i64(), by.as_secs_f64(), latest.map(Timestamp::to_datetime));
    Ok(db.execute(MORE_TIME.sql, &[&concert_id, &entry, &by_s, &latest]).await? == 1)
}
