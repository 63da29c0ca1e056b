//! Webhooks of the payment provider: stored first, then claimed by one node and applied.

use super::seconds;
use crate::db::statements::statements;
use crate::db::{Db, DbError};
use crate::payments::provider_event::ProviderEvent;
use std::time::Duration;
use tokio_postgres::Row;

statements! {
    STORE_EVENTS finds [] = "
INSERT INTO webhook_event (event_id, kind, payload)
SELECT event ->> 'event', event ->> 'kind', event
FROM unnest($1::jsonb[]) event ON CONFLICT DO NOTHING";

    IS_STORED finds ["webhook_event_pkey(event_id)"] = "
SELECT FROM webhook_event WHERE event_id = $1";

    CLAIM_EVENTS finds ["webhook_event_open(try_after)"] = "
WITH due AS MATERIALIZED (
    SELECT ctid FROM webhook_event WHERE processed_at IS NULL AND try_after <= now()
    ORDER BY try_after LIMIT $1 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE webhook_event SET attempts = attempts + 1,
    try_after = now() + make_interval(secs => $2::double precision * least(attempts + 1, 60))
WHERE ctid = ANY (ARRAY(SELECT ctid FROM due))
RETURNING payload";

    MARK_PROCESSED finds ["webhook_event_pkey(event_id)"] = "
UPDATE webhook_event SET processed_at = coalesce(processed_at, now())
WHERE event_id = ANY ($1::text[])";
}

/// Stores webhook events in one transaction. Returns how many are new.
pub async fn store_events(db: &Db, events: &[ProviderEvent]) -> Result<u64, DbError> {
    let events = events.iter().map(serde_json::to_value).collect::<Result<Vec<_>, _>>();
    let events = events.map_err(|error| DbError::Corrupt(error.to_string()))?;
    db.execute(STORE_EVENTS.sql, &[&events]).await
}

/// Whether an event was received before.
pub async fn is_event_stored(db: &Db, event_id: &str) -> Result<bool, DbError> {
    Ok(db.query_opt(IS_STORED.sql, &[&event_id]).await?.is_some())
}

/// Claims webhook events to apply. They can be claimed again after `lease`.
pub async fn claim_events(
    db: &Db,
    limit: i64,
    lease: Duration,
) -> Result<Vec<ProviderEvent>, DbError> {
    let rows = db.query(CLAIM_EVENTS.sql, &[&limit, &seconds(lease)]).await?;
    let read = |row: &Row| {
        serde_json::from_value(row.get("payload"))
            .map_err(|error| DbError::Corrupt(error.to_string()))
    };
    rows.iter().map(read).collect()
}

/// Marks webhook events as processed that need no action.
pub async fn mark_processed(db: &Db, events: &[&str]) -> Result<(), DbError> {
    if !events.is_empty() {
        db.execute(MARK_PROCESSED.sql, &[&events]).await?;
    }
    Ok(())
}
