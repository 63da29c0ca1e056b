//! Repairs deadlines and due times after a clock was wrong. Several nodes may do so at once.

use crate::db::statements::statements;
use crate::db::{Db, DbError};

/// Assignments that move a row from the future to the present. `$written` is its time of creation.
macro_rules! set_to_present {
    ($written:literal) => {
        concat!(
            " SET try_after = try_after - (",
            $written,
            " - now()), ",
            $written,
            " = now()
WHERE ctid = ANY (ARRAY(SELECT ctid FROM late WHERE ",
            $written,
            " > now() + interval '1 second'))"
        )
    };
}

statements! {
    FUTURE_NOTIFICATIONS finds ["notification_due(channel, try_after)"] = concat!("
WITH late AS MATERIALIZED (
    SELECT ctid, created_at FROM notification
    WHERE channel = $1 AND state = 'waiting' AND try_after > now() ORDER BY try_after
)
UPDATE notification", set_to_present!("created_at"));

    FUTURE_EVENTS finds ["webhook_event_open(try_after)"] = concat!("
WITH late AS MATERIALIZED (
    SELECT ctid, received_at FROM webhook_event
    WHERE processed_at IS NULL AND try_after > now() ORDER BY try_after
)
UPDATE webhook_event", set_to_present!("received_at"));

    FUTURE_REFUNDS finds ["refund_open(try_after)"] = concat!("
WITH late AS MATERIALIZED (
    SELECT ctid, created_at FROM refund
    WHERE done_at IS NULL AND try_after > now() ORDER BY try_after
)
UPDATE refund", set_to_present!("created_at"));
}

/// Paces and claims that normally end within seconds.
const FUTURE_PACES: [&str; 3] = [
    "UPDATE provider_limit SET used_until = now() WHERE used_until > now() + interval '1 minute'",
    "UPDATE quota SET admitted_until = now() WHERE admitted_until > now() + interval '1 minute'",
    "UPDATE concert SET voiding_due_at = now() WHERE voiding_due_at > now() + interval '1 minute'",
];

/// No winner of a draw was served while the clock was wrong. Holds have [`crate::hold_clock`].
pub(super) async fn renew_deadlines(db: &Db) -> Result<(), DbError> {
    let draws = "UPDATE draw SET waiting_since = now()
                 WHERE state IN ('sealed', 'drawn') AND waiting_since < now()";
    db.execute(draws, &[]).await.map(drop)
}

/// Work that was stored under a fast clock would wait for as long as that was ahead.
pub(super) async fn advance_future_work(db: &Db) -> Result<(), DbError> {
    for channel in ["mail", "webhook"] {
        db.execute(FUTURE_NOTIFICATIONS.sql, &[&channel]).await?;
    }
    for update in [FUTURE_EVENTS.sql, FUTURE_REFUNDS.sql].into_iter().chain(FUTURE_PACES) {
        db.execute(update, &[]).await?;
    }
    Ok(())
}
