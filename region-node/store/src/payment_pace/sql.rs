//! What the nodes of a region share to respect the payment provider's limit of calls: the limit
//! itself, and the times from which buyers can pay. [`super`] decides about both.

use crate::db::statements::statements;
use crate::db::{Db, DbError, execute, query_one};
use crate::limits::OPENINGS_MOVED_MAX;
use deadpool_postgres::Object;
use std::time::{Duration, SystemTime};
use tokio_postgres::Row;

statements! {
    LOAD finds [] = "
SELECT extract(epoch FROM opened_until - now())::double precision AS wait_s,
       payments_per_s, follow_ups_per_s, reserved_per_s,
       coalesce(endpoint_per_s, payments_per_s + follow_ups_per_s) AS endpoint_per_s
FROM provider_limit";

    /// Moves the next opening like those of [`SCALE_OPENING_TIMES`].
    STORE_LIMITS finds [] = "
INSERT INTO provider_limit AS l (payments_per_s, follow_ups_per_s, reserved_per_s, endpoint_per_s)
VALUES ($1, $2, $3, $4)
ON CONFLICT (only_row) DO UPDATE
SET payments_per_s = $1, follow_ups_per_s = $2, reserved_per_s = $3, endpoint_per_s = $4,
    opened_until = now() + (greatest(l.opened_until, now()) - now()) * (l.payments_per_s / $1)";

    /// Times that nobody used are lost, because the provider counts calls per second. Does not wait
    /// for the disk: the commit of the batch comes later in the same log.
    RESERVE_OPENINGS finds [] = "
UPDATE provider_limit
SET opened_until = greatest(opened_until, now())
    + make_interval(secs => $1::double precision / payments_per_s)
RETURNING payments_per_s, set_config('synchronous_commit', 'off', true),
    extract(epoch FROM opened_until - now())::double precision - $1 / payments_per_s AS wait_s";

    DELETE_LIMITS finds [] = "DELETE FROM provider_limit";

    WAITING_HOLDS finds ["reservation_pay_opens(pay_opens_at)"] = "
SELECT now(), coalesce(array_agg(concert_id), '{}') AS concerts,
       coalesce(array_agg(entry), '{}') AS entries
FROM (
    SELECT concert_id, entry FROM reservation WHERE state = 'held' AND pay_opens_at > now()
    ORDER BY pay_opens_at
) waiting";

    /// Waits count from `$2` in all batches, so that buyers keep their order. The time to pay after
    /// the opening stays the same. Skips locked reservations, because a transaction that locks many
    /// rows could deadlock if it waited.
    SCALE_OPENING_TIMES finds ["reservation_pkey(concert_id, entry)"] = "
WITH hold AS MATERIALIZED (
    SELECT r.ctid, r.state = 'held' AND r.pay_opens_at > now() AS is_waiting,
        greatest(now(), $2::timestamptz + (r.pay_opens_at - $2) * $1::double precision) AS opens_at
    FROM unnest($3::integer[], $4::bigint[]) asked (concert_id, entry) CROSS JOIN LATERAL (
        SELECT ctid, state, pay_opens_at FROM reservation r
        WHERE r.concert_id = asked.concert_id AND r.entry = asked.entry LIMIT 1
        FOR NO KEY UPDATE SKIP LOCKED
    ) r
)
UPDATE reservation r SET pay_opens_at = hold.opens_at,
    hold_expires_at = r.hold_expires_at + (hold.opens_at - r.pay_opens_at)
FROM hold WHERE r.ctid = hold.ctid AND hold.is_waiting";

    /// An open payment needs two calls: one asks for its state, the other closes it.
    COUNT_DUE_FOLLOW_UPS finds ["payment_open(check_after)", "refund_open(try_after)"] = "
SELECT 2 * (SELECT count(*) FROM (
    SELECT FROM payment
    WHERE status = 'open' AND check_after <= now() ORDER BY check_after LIMIT 10000
) payments) + (SELECT count(*) FROM (
    SELECT FROM refund WHERE done_at IS NULL AND try_after <= now() ORDER BY try_after LIMIT 10000
) refunds) AS calls";

    COUNT_FOLLOW_UPS finds [] = "
UPDATE provider_limit
SET used_until = greatest(used_until, now()) + make_interval(secs => greatest(
    $1::double precision / follow_ups_per_s, $2::double precision / endpoint_per_s))
RETURNING least(follow_ups_per_s, endpoint_per_s) AS calls_per_s,
    extract(epoch FROM used_until - now())::double precision AS pause_s";
}

/// Calls per second that the region may make to the provider.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ProviderLimits {
    /// To open payments.
    pub payments: f64,
    /// To close the payments of expired holds, and for refunds.
    pub follow_ups: f64,
    /// For everything, while the region has no contact with the arbiters.
    pub reserved: f64,
    /// To any one endpoint.
    pub endpoint: f64,
}

/// Limit of the calls for expired holds and refunds.
#[derive(Debug, Clone, Copy)]
pub struct FollowUpLimit {
    /// Calls per second of all nodes together, to one endpoint.
    pub calls_per_s: f64,
    /// Time until the next calls may be made.
    pub pause: Duration,
}

/// Opening times that one batch has reserved for its payments.
#[derive(Debug, Clone, Copy)]
pub struct PaymentOpenings {
    /// Time until the first.
    pub first_after: Duration,
    /// Time between two.
    pub interval: Duration,
}

impl PaymentOpenings {
    /// Reads a row of [`RESERVE_OPENINGS`].
    pub fn read(row: &Row) -> Self {
        let interval = Duration::from_secs_f64(1.0 / row.get::<_, f64>("payments_per_s"));
        Self { first_after: read_wait(row), interval }
    }
}

/// The pace of all allocators together.
#[derive(Debug, Clone, Copy, Default)]
pub struct StoredPace {
    /// Time until the next payment can open.
    pub wait: Duration,
    /// `None` without a limit.
    pub limits: Option<ProviderLimits>,
}

fn read_wait(row: &Row) -> Duration {
    Duration::from_secs_f64(row.get::<_, f64>("wait_s").max(0.0))
}

/// Reads the limits and the next opening time.
pub async fn load(db: &Db) -> Result<StoredPace, DbError> {
    let Some(row) = db.query_opt(LOAD.sql, &[]).await? else { return Ok(StoredPace::default()) };
    let limits = ProviderLimits {
        payments: row.get("payments_per_s"),
        follow_ups: row.get("follow_ups_per_s"),
        reserved: row.get("reserved_per_s"),
        endpoint: row.get("endpoint_per_s"),
    };
    Ok(StoredPace { wait: read_wait(&row), limits: Some(limits) })
}

/// Stores the limits for all nodes of the region. `None` removes them.
pub async fn store_limits(db: &Db, limits: Option<ProviderLimits>) -> Result<(), DbError> {
    write_limits(&db.client().await?, limits).await
}

pub(super) async fn write_limits(
    client: &Object,
    limits: Option<ProviderLimits>,
) -> Result<(), DbError> {
    match limits {
        Some(ProviderLimits { payments, follow_ups, reserved, endpoint }) => {
            execute(client, STORE_LIMITS.sql, &[&payments, &follow_ups, &reserved, &endpoint])
                .await?
        }
        None => execute(client, DELETE_LIMITS.sql, &[]).await?,
    };
    Ok(())
}

/// Multiplies the time that buyers still have to wait before they can pay. Begins with the next.
pub(super) async fn scale_in_batches(client: &Object, factor: f64) -> Result<(), DbError> {
    let row = query_one(client, WAITING_HOLDS.sql, &[]).await?;
    let (from, concerts, entries): (SystemTime, Vec<i32>, Vec<i64>) =
        (row.get("now"), row.get("concerts"), row.get("entries"));
    let batches = concerts.chunks(OPENINGS_MOVED_MAX).zip(entries.chunks(OPENINGS_MOVED_MAX));
    for (concerts, entries) in batches {
        execute(client, SCALE_OPENING_TIMES.sql, &[&factor, &from, &concerts, &entries]).await?;
    }
    Ok(())
}

/// Returns how many calls are due for expired holds and refunds.
pub(crate) async fn count_due_follow_ups(db: &Db) -> Result<u64, DbError> {
    let calls: i64 = db.query_one(COUNT_DUE_FOLLOW_UPS.sql, &[]).await?.get("calls");
    Ok(calls.unsigned_abs())
}

/// Counts calls for expired holds and refunds that are about to be made, of which at most
/// `per_endpoint` go to the same endpoint. Returns `None` without a limit.
pub async fn count_spread_calls(
    db: &Db,
    calls: usize,
    per_endpoint: usize,
) -> Result<Option<FollowUpLimit>, DbError> {
    let (calls, per_endpoint) = (calls as f64, per_endpoint as f64);
    let row = db.query_opt(COUNT_FOLLOW_UPS.sql, &[&calls, &per_endpoint]).await?;
    Ok(row.map(|row| FollowUpLimit {
        calls_per_s: row.get("calls_per_s"),
        pause: Duration::from_secs_f64(row.get::<_, f64>("pause_s").max(0.0)),
    }))
}
