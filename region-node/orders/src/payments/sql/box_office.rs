//! Orders of the box office. They have no payment, so no refund sends money for them.

use super::sell::{HoldToSell, sell};
use super::settle::LOCK_RESERVATION;
use region_api::wire::PaidBy;
use sale::reservation_state::ReservationState;
use serde_json::json;
use std::iter;
use store::concerts::concert_lock::{self, FencingSource};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query_one};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use tokio_postgres::Row;

statements! {
    /// The row is locked.
    MARK_PAID finds ["reservation_pkey(concert_id, entry)"] = "
UPDATE reservation SET paid_by = $3, signed_id = coalesce(signed_id, $4), pay_opens_at = NULL,
    amount = CASE WHEN $3::text = 'guest' THEN 0 ELSE amount END,
    lines = CASE WHEN $3::text <> 'guest' THEN lines END
WHERE concert_id = $1 AND entry = $2";

    PAID_BY finds ["reservation_pkey(concert_id, entry)"] = "
SELECT paid_by FROM reservation WHERE concert_id = $1 AND entry = $2";
}

/// A hold that the box office sells.
#[derive(Debug, Clone, Copy)]
pub struct BoxOfficeSale<'a> {
    pub concert_id: i32,
    /// Queue entry of the hold.
    pub entry: i64,
    pub signed_id: &'a str,
    /// How it is paid. A guest's order gets the price 0.
    pub paid_by: PaidBy,
    /// For the audit log.
    pub operator: &'a str,
    /// For the audit log.
    pub reason: &'a str,
}

/// Sells a hold without a payment. Changes nothing if it has ended or is sold, or if the concert is
/// cancelled.
pub async fn sell_hold(
    db: &Db,
    sale: &BoxOfficeSale<'_>,
    fencing: &impl FencingSource,
) -> Result<(), DbError> {
    let &BoxOfficeSale { concert_id, entry, signed_id, paid_by, operator, reason } = sale;
    fencing.check_may_sell()?;
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let hold = query_one(&tx, LOCK_RESERVATION.sql, &[&concert_id, &entry]).await?;
    if hold.state()? != ReservationState::Held || !hold.get::<_, bool>("selling") {
        return Ok(());
    }
    concert_lock::check_may_write(&tx, concert_id, fencing.fencing_token(concert_id)).await?;

    let quantity = hold.get("quantity");
    execute(&tx, MARK_PAID.sql, &[&concert_id, &entry, &paid_by.as_str(), &signed_id]).await?;
    sell(&tx, &[HoldToSell { concert_id, entry, intent: None, quantity }], None).await?;

    let order = iter::once(NotificationSubject::order(concert_id, entry));
    store(&tx, db.enabled_channels(), NotificationEvent::OrderPaid, order).await?;
    let details = json!({
        "concert_id": concert_id, "entry": entry, "tickets": quantity, "paid_by": paid_by,
        "amount": (paid_by != PaidBy::Guest).then(|| hold.get::<_, i64>("amount")),
        "reason": reason,
    });
    concert_lock::record_operator_action(&tx, operator, "issue tickets", &details).await?;
    Ok(tx.commit().await?)
}

/// How an order was paid, if the box office has sold it.
pub async fn load_paid_by(db: &Db, concert_id: i32, entry: i64) -> Result<Option<PaidBy>, DbError> {
    let row = db.query_opt(PAID_BY.sql, &[&concert_id, &entry]).await?;
    row.as_ref().map_or(Ok(None), read_paid_by)
}

/// Reads the column `paid_by`.
pub(crate) fn read_paid_by(row: &Row) -> Result<Option<PaidBy>, DbError> {
    let parsed = row.get::<_, Option<&str>>("paid_by").map(str::parse::<PaidBy>).transpose();
    parsed.map_err(|error| DbError::Corrupt(format!("paid_by {error}")))
}
