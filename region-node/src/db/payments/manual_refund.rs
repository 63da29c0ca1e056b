//! Orders that an operator refunds. Their tickets become void and are for sale again, and the money
//! goes back like that of a late payment.

use super::refunds::{STORE_REFUND, undo_sale};
use super::settle::{LOCK_RESERVATION, ReservationKey};
use crate::db::concert_lock::{self, FencingSource};
use crate::db::notifications::NotificationEvent;
use crate::db::notifications::store::{NotificationSubject, store};
use crate::db::{Db, DbError, execute, query_opt, to_u64};
use serde_json::json;
use std::iter;
use uuid::Uuid;

/// Reason in the table `refund`.
const REASON: &str = "operator";

/// Refunds a sold order. Returns the commit sequence, or `None` if the order is not sold, or was
/// refunded before.
pub async fn refund_order(
    db: &Db,
    concert_id: i32,
    entry: i64,
    operator: &str,
    why: &str,
    fencing: &impl FencingSource,
) -> Result<Option<u64>, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let locked = concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    let Some(order) = query_opt(&tx, LOCK_RESERVATION.sql, &[&concert_id, &entry]).await? else {
        return Ok(None);
    };
    if order.get::<_, &str>("state") != "sold" {
        return Ok(None);
    }
    undo_sale(&tx, &ReservationKey { concert_id, entry }, locked.commit_seq).await?;
    // Free tickets have no payment.
    if let Some(intent) = order.get::<_, Option<String>>("intent") {
        let (refund_id, amount): (Uuid, i64) = (Uuid::now_v7(), order.get("amount"));
        execute(
            &tx,
            STORE_REFUND.sql,
            &[&refund_id, &intent, &concert_id, &entry, &amount, &REASON],
        )
        .await?;
    }
    let subject = iter::once(NotificationSubject::order(concert_id, entry));
    store(&tx, db.enabled_channels(), NotificationEvent::OrderRefunded, subject).await?;
    let details = json!({ "concert_id": concert_id, "entry": entry, "reason": why });
    concert_lock::record_operator_action(&tx, operator, "refund order", &details).await?;
    tx.commit().await?;
    Ok(Some(to_u64(locked.commit_seq)))
}
