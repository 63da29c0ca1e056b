//! Webhooks of the payment provider: stored first, then claimed by one node and applied.

use crate::provider::provider_event::ProviderEvent;
use deadpool_postgres::Transaction;
use std::time::Duration;
use store::db::seconds;
use store::db::statements::statements;
use store::db::{Db, DbError, execute};
use tokio_postgres::Row;

/// Sorted, because batches with the same events wait for each other.
macro_rules! store_events {
    ($processed_at:literal) => {
        concat!(
            "
INSERT INTO webhook_event (event_id, kind, payload, processed_at)
SELECT event ->> 'event', event ->> 'kind', event, ",
            $processed_at,
            " FROM unnest($1::jsonb[]) event ORDER BY event ->> 'event' ON CONFLICT DO NOTHING"
        )
    };
}

statements! {
    STORE_EVENTS finds [] = store_events!("NULL");

    /// `$2` has the ids of the events that are applied in the same transaction.
    STORE_WITH_SALES finds [] =
        store_events!("CASE WHEN event ->> 'event' = ANY ($2::text[]) THEN now() END");

    IS_STORED finds ["webhook_event_pkey(event_id)"] = "
SELECT FROM webhook_event WHERE event_id = $1";

    /// `$3` chooses the events about refunds and disputes, or all others. Some payloads that
    /// releases up to 0.1.4 have stored name another kind than their column, which is right.
    CLAIM_EVENTS finds ["webhook_event_open(try_after)"] = "
WITH due AS MATERIALIZED (
    SELECT ctid FROM webhook_event WHERE processed_at IS NULL AND try_after <= now()
        AND (kind LIKE 'refund%' OR kind LIKE 'dispute%') = $3
    ORDER BY try_after LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE webhook_event SET attempts = attempts + 1,
    try_after = now() + make_interval(secs => $2::double precision * least(attempts + 1, 60))
WHERE ctid = ANY (ARRAY(SELECT ctid FROM due))
RETURNING event_id, payload || jsonb_build_object('kind', kind) AS payload";

    MARK_PROCESSED finds ["webhook_event_pkey(event_id)"] = "
UPDATE webhook_event SET processed_at = coalesce(processed_at, now())
WHERE event_id = ANY (ARRAY(
    SELECT event_id FROM webhook_event WHERE event_id = ANY ($1::text[])
    ORDER BY event_id FOR NO KEY UPDATE))";
}

/// Stores webhook events in one transaction. Returns how many are new.
pub async fn store_events(db: &Db, events: &[ProviderEvent]) -> Result<u64, DbError> {
    db.execute(STORE_EVENTS.sql, &[&to_json(events)?]).await
}

/// Like [`store_events`], in the transaction that applies the events `applied`.
pub(super) async fn store_in(
    tx: &Transaction<'_>,
    events: &[ProviderEvent],
    applied: &[&str],
) -> Result<u64, DbError> {
    execute(tx, STORE_WITH_SALES.sql, &[&to_json(events)?, &applied]).await
}

fn to_json(events: &[ProviderEvent]) -> Result<Vec<serde_json::Value>, DbError> {
    let events = events.iter().map(serde_json::to_value).collect::<Result<Vec<_>, _>>();
    events.map_err(|error| DbError::Corrupt(error.to_string()))
}

/// Whether an event was received before.
pub async fn is_event_stored(db: &Db, event_id: &str) -> Result<bool, DbError> {
    Ok(db.query_opt(IS_STORED.sql, &[&event_id]).await?.is_some())
}

/// Claims events about attempts to pay. They can be claimed again after `lease`.
pub async fn claim_events(
    db: &Db,
    limit: i64,
    lease: Duration,
) -> Result<Vec<ProviderEvent>, DbError> {
    Ok(read_events(&db.query(CLAIM_EVENTS.sql, &[&limit, &seconds(lease), &false]).await?))
}

/// Like [`claim_events`], for events about refunds and disputes.
pub(crate) async fn claim_reversal_events(
    db: &Db,
    limit: i64,
    lease: Duration,
) -> Result<Vec<ProviderEvent>, DbError> {
    Ok(read_events(&db.query(CLAIM_EVENTS.sql, &[&limit, &seconds(lease), &true]).await?))
}

/// Skips unreadable rows. They stay open, because a newer node may be able to read them.
fn read_events(rows: &[Row]) -> Vec<ProviderEvent> {
    let read = |row: &Row| {
        let event: &str = row.get("event_id");
        let log = |error: &serde_json::Error| {
            tracing::error!(%error, payment.event = event, "payments.webhook_unreadable");
        };
        serde_json::from_value(row.get("payload")).inspect_err(log).ok()
    };
    rows.iter().filter_map(read).collect()
}

/// Marks webhook events as processed that need no action.
pub async fn mark_processed(db: &Db, events: &[&str]) -> Result<(), DbError> {
    if !events.is_empty() {
        db.execute(MARK_PROCESSED.sql, &[&events]).await?;
    }
    Ok(())
}
