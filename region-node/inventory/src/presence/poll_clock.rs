//! The region's own silence is no absence of its buyers.
//!
//! While buyers wait, each node that answers polls stores the time. A gap in that time is an outage
//! whatever its cause. After it, and after anything else that may have left a poll unanswered,
//! nobody is marked as away and no hold gives way until every buyer has had the time again.

use crate::limits::{POLL_CLOCK_GAP_MAX, PRESENCE_INTERVAL, TIME_AFTER_SILENCE};
use std::time::Instant;
use store::db::background::{BackgroundTask, NextRound};
use store::db::statements::statements;
use store::db::{Db, DbError};
use tokio_util::sync::CancellationToken;

statements! {
    /// `$1`: this node may have left polls unanswered. Releases up to 0.1.4, which store no signs,
    /// give their pooled connections this name.
    ADVANCE finds ["waitlist_pkey()", "unseen_hold_pkey()"] = "
UPDATE poll_clock SET running_at = now(),
    silent_at = CASE WHEN $1::boolean OR older.runs
        OR running_at NOT BETWEEN now() - make_interval(secs => $2) AND now() + interval '1 s'
        THEN now() ELSE silent_at END,
    older_node_at = CASE WHEN older.runs THEN now() ELSE older_node_at END
FROM (
    SELECT EXISTS (SELECT FROM pg_stat_activity
                   WHERE datname = current_database() AND application_name = 'region-node') AS runs
) older
WHERE only_row AND coalesce(
    (SELECT true FROM waitlist ORDER BY concert_id, entry LIMIT 1),
    (SELECT true FROM unseen_hold ORDER BY concert_id, entry LIMIT 1))";

    HAS_LISTENED finds [] = "
SELECT running_at > now() - make_interval(secs => $1)
    AND silent_at < now() - make_interval(secs => $2)
FROM poll_clock WHERE only_row";
}

/// Stores the time, and returns whether buyers wait. `was_silent`: this node may have left polls
/// unanswered since the last call.
pub async fn advance(db: &Db, was_silent: bool) -> Result<bool, DbError> {
    let gap_s = POLL_CLOCK_GAP_MAX.as_secs_f64();
    Ok(db.execute(ADVANCE.sql, &[&was_silent, &gap_s]).await? > 0)
}

/// Whether the region has answered polls for long enough to know who is silent.
pub(super) async fn has_listened(db: &Db) -> Result<bool, DbError> {
    let (gap_s, again_s) = (POLL_CLOCK_GAP_MAX.as_secs_f64(), TIME_AFTER_SILENCE.as_secs_f64());
    Ok(db.query_one(HAS_LISTENED.sql, &[&gap_s, &again_s]).await?.get(0))
}

/// Runs until shutdown, on a node that answers polls. `has_missed_polls` says whether the node has
/// refused or delayed any since the last call.
pub async fn run(db: Db, has_missed_polls: impl Fn() -> bool, shutdown: CancellationToken) {
    let mut task = BackgroundTask::periodic("poll_clock", PRESENCE_INTERVAL);
    // A start counts as silence, and so does a round that fails.
    let (mut was_silent, mut empty_at) = (true, None);
    while !shutdown.is_cancelled() {
        was_silent |= has_missed_polls();
        let (began, mut next) = (Instant::now(), Ok(()));
        if !db.idle().is_idle_since(empty_at) {
            let advanced = shutdown.run_until_cancelled(advance(&db, was_silent)).await;
            let Some(advanced) = advanced else { return };
            was_silent = advanced.is_err();
            empty_at = matches!(advanced, Ok(false)).then_some(began);
            next = advanced.map(drop);
        }

        let pause = NextRound::After(db.idle().align(PRESENCE_INTERVAL));
        let next = task.note_round(next.map(|()| pause));
        shutdown.run_until_cancelled(task.wait(next)).await;
    }
}
