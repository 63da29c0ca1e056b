//! Gives each call about a saved card or a payer its own time within the limit of follow-ups.
//!
//! All nodes reserve these times in one database row, and wait before the call. So the calls of
//! buyers and of several nodes never add up to a burst.

use std::time::Duration;
use store::db::statements::statements;
use store::db::{Db, DbError, seconds};

statements! {
    /// Reserves nothing if the wait would be longer than `$3`. Does not wait for the disk.
    TAKE_TURN finds [] = "
WITH cost AS MATERIALIZED (
    SELECT greatest($1::double precision / follow_ups_per_s, $2::double precision / endpoint_per_s)
        AS seconds
    FROM provider_limit
), taken AS (
    UPDATE provider_limit
    SET used_until = greatest(used_until, now()) + make_interval(secs => (SELECT seconds FROM cost))
    WHERE used_until <= now() + make_interval(secs => $3)
    RETURNING extract(epoch FROM used_until - now())::double precision AS end_s,
        set_config('synchronous_commit', 'off', true)
)
SELECT (SELECT end_s FROM taken) - seconds AS wait_s FROM cost";
}

/// Calls that are about to be made.
#[derive(Debug, Clone, Copy)]
pub(crate) struct PlannedCalls {
    pub(crate) total: f64,
    /// The most of them that go to one endpoint.
    pub(crate) per_endpoint: f64,
}

impl PlannedCalls {
    pub(crate) const ONE: Self = Self { total: 1.0, per_endpoint: 1.0 };
    /// A call to an endpoint that gets fewer calls than the one before it.
    pub(crate) const ONE_MORE: Self = Self { total: 1.0, per_endpoint: 0.0 };
    /// Two calls to different endpoints.
    pub(crate) const TWO: Self = Self { total: 2.0, per_endpoint: 1.0 };
}

/// Waits until the calls may be made. Returns `false` at once if that would take longer than
/// `wait_max`.
pub(crate) async fn wait_for_turn(
    db: &Db,
    calls: PlannedCalls,
    wait_max: Duration,
) -> Result<bool, DbError> {
    let row = db
        .query_opt(TAKE_TURN.sql, &[&calls.total, &calls.per_endpoint, &seconds(wait_max)])
        .await?;
    let Some(row) = row else { return Ok(true) };
    let Some(wait_s) = row.get::<_, Option<f64>>("wait_s") else { return Ok(false) };
    tokio::time::sleep(Duration::from_secs_f64(wait_s.max(0.0))).await;
    Ok(true)
}
