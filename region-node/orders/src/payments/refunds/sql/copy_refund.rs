//! An operator's refund of a ticket that a written-off region sold.

use region_api::wire::SoldTicket;
use serde_json::json;
use store::concerts::concert_lock::record_operator_action;
use store::db::statements::statements;
use store::db::{Db, DbError, execute};

statements! {
    /// The heir then sends the money, as for a refund that the lost region had not sent.
    REFUND_COPY finds ["ticket_copy_pkey(ticket_id)"] = "
UPDATE ticket_copy t SET status = 'void', refunded = true, refund_id = gen_random_uuid()
WHERE ticket_id = $1
    AND (status <> 'void' OR voided_at IS NOT NULL AND NOT refunded AND refund_owed IS NULL)
    AND (SELECT settling_since FROM concert c WHERE c.concert = t.concert) IS NULL";
}

/// Voids an inherited ticket for good. Returns `false` if it is refunded or disputed, or if the
/// settlement of its concert has begun.
pub async fn refund(
    db: &Db,
    ticket: &SoldTicket,
    operator: &str,
    reason: &str,
) -> Result<bool, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    if execute(&tx, REFUND_COPY.sql, &[&ticket.ticket_id]).await? == 0 {
        return Ok(false);
    }
    let details = json!({"concert": ticket.concert, "ticket": ticket.ticket_id, "reason": reason});
    record_operator_action(&tx, operator, "refund ticket copy", &details).await?;
    tx.commit().await?;
    Ok(true)
}
