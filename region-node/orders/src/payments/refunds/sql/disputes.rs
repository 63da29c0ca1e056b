//! Disputed payments. While the buyer's bank has the money, the tickets are void but not on sale
//! again: the seller may win.
//!
//! `super::reconcile` decides with the amounts of all disputes. The functions here know none, and
//! serve where the provider cannot be read.

use super::ticket_refunds::lock_tickets;
use crate::payments::sql::webhooks::MARK_PROCESSED;
use crate::provider::provider_event::ProviderEvent;
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query};

statements! {
    /// The reservation and its tickets are locked. Refunded tickets stay void.
    SET_VOID finds [
        "reservation_intent(intent)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = "
WITH disputed AS MATERIALIZED (
    SELECT concert_id, entry, state FROM reservation WHERE intent = $1
), tickets AS MATERIALIZED (
    SELECT t.ctid FROM disputed CROSS JOIN LATERAL (
        SELECT ctid, refund_id FROM ticket t
        WHERE t.concert_id = disputed.concert_id AND t.entry = disputed.entry
        ORDER BY t.number
    ) t WHERE disputed.state = 'sold' AND t.refund_id IS NULL
)
UPDATE ticket
SET status = CASE WHEN $2 THEN 'void' WHEN used_at IS NULL THEN 'valid' ELSE 'used' END
WHERE ctid = ANY (ARRAY(SELECT ctid FROM tickets))";

    /// Before [`SET_VOID`], so that it sees a refund that was being committed.
    LOCK_ORDER finds ["reservation_intent(intent)"] = "
SELECT concert_id, entry FROM reservation WHERE intent = $1 FOR NO KEY UPDATE";

    NOTE_DISPUTE finds ["payment_pkey(intent)"] = "
UPDATE payment SET disputed = $2 WHERE intent = $1";

    /// Requests an owed refund now that the money is back.
    RESUME_REFUND finds ["refund_intent(intent)"] = "
UPDATE refund
SET disputed = false, try_after = CASE WHEN done_at IS NULL THEN now() ELSE try_after END
WHERE intent = $1";
}

/// Voids the tickets of a disputed payment.
pub(crate) async fn suspend_tickets(db: &Db, event: &ProviderEvent) -> Result<(), DbError> {
    set_void(db, event, true).await
}

/// Makes the tickets of a payment valid again, because the seller has won the dispute.
pub(crate) async fn reinstate_tickets(db: &Db, event: &ProviderEvent) -> Result<(), DbError> {
    set_void(db, event, false).await
}

async fn set_void(db: &Db, event: &ProviderEvent, void: bool) -> Result<(), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    for order in query(&tx, LOCK_ORDER.sql, &[&event.intent]).await? {
        lock_tickets(&tx, order.get("concert_id"), &[order.get("entry")]).await?;
    }
    execute(&tx, SET_VOID.sql, &[&event.intent, &void]).await?;
    execute(&tx, NOTE_DISPUTE.sql, &[&event.intent, &void]).await?;
    if !void {
        execute(&tx, RESUME_REFUND.sql, &[&event.intent]).await?;
    }
    execute(&tx, MARK_PROCESSED.sql, &[&[event.event_id.as_str()].as_slice()]).await?;
    Ok(tx.commit().await?)
}
