//! Stores what the buyer's bank answered to the last attempt to pay a hold. It is only shown to the
//! buyer: nothing depends on it.

use super::settle::is_paid_hold;
use crate::provider::provider_event::ProviderEvent;
use store::db::statements::statements;
use store::db::{Db, DbError};

statements! {
    /// An older event changes nothing. Of two events in the same second the refusal stays, because
    /// the buyer can act on it.
    NOTE_LAST_PAYMENT finds [
        "reservation_pkey(concert_id, entry)",
        "webhook_event_pkey(event_id)",
    ] = concat!("
WITH hold AS MATERIALIZED (
    SELECT state, last_payment, last_payment_at FROM reservation r
    WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = $1) AND entry = $2
      AND ", is_paid_hold!("$6::bigint"), "
    FOR NO KEY UPDATE
), noted AS (
    UPDATE reservation SET last_payment = $3::text, last_payment_at = to_timestamp($4::bigint)
    WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = $1) AND entry = $2 AND (
        SELECT state IN ('held', 'expiring') AND coalesce(
            (last_payment_at, last_payment = 'refused')
                <= (to_timestamp($4::bigint), $3::text = 'refused'), true)
        FROM hold)
)
UPDATE webhook_event SET processed_at = coalesce(processed_at, now()) WHERE event_id = $5");
}

/// Stores the outcome of an attempt to pay, `refused` or `processing`, and marks the event as
/// processed.
pub async fn note(db: &Db, event: &ProviderEvent, outcome: &str) -> Result<(), DbError> {
    let metadata = event.metadata.as_ref();
    let concert = metadata.map(|metadata| metadata.concert.as_str());
    let entry = metadata.map(|metadata| metadata.entry);
    let held_at_s = metadata.and_then(|metadata| metadata.held_at_s);
    let values: [&(dyn tokio_postgres::types::ToSql + Sync); 6] =
        [&concert, &entry, &outcome, &event.created_s, &event.event_id, &held_at_s];
    db.execute(NOTE_LAST_PAYMENT.sql, &values).await?;
    Ok(())
}
