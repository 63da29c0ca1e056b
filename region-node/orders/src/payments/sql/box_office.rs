//! Orders of the box office. They have no payment, so no refund sends money for them.

use super::sell::{HoldToSell, sell};
use super::settle::LOCK_RESERVATION;
use crate::payments::refunds::sql::price::price_left;
use region_api::wire::{HandRefund, PaidBy};
use region_api::{Currency, Money, OrderNumber, RegionName, ReservationId, Timestamp};
use sale::reservation_state::ReservationState;
use serde_json::json;
use std::iter;
use store::concerts::ConcertRow;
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

    /// Ids of refunds grow with time, and the cancellation's is the last of an order.
    CANCELLED_ORDERS finds [
        "reservation_pkey(concert_id)", "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = concat!("
SELECT r.signed_id AS reservation, r.paid_by, voided.amount,
       (SELECT price_currency FROM tier n WHERE n.concert_id = $1 AND n.tier = r.tier) AS currency
FROM (
    SELECT entry, tier, signed_id, paid_by, reason, amount, quantity, lines FROM reservation
    WHERE concert_id = $1 ORDER BY entry OFFSET 0
) r
CROSS JOIN LATERAL (
    SELECT sum(", price_left!("r.lines -> (t.number - 1)", "r"), ")::bigint AS amount
    FROM (
        SELECT number, refund_id FROM ticket t WHERE t.concert_id = $1 AND t.entry = r.entry
        ORDER BY number OFFSET 0
    ) t GROUP BY refund_id ORDER BY refund_id DESC LIMIT 1
) voided
WHERE r.paid_by IS NOT NULL AND r.reason = 'concert_cancelled' AND voided.amount > 0");

    /// A copy that was refunded before the cancellation has the id of that refund. Those of a
    /// cancelled day are in that day's list.
    CANCELLED_COPIES finds ["ticket_copy_ended(concert)"] = concat!("
SELECT reservation, paid_by, currency, sum(", price_left!("line", "t"), ")::bigint AS amount
FROM (
    SELECT * FROM ticket_copy
    WHERE concert = $1 AND status <> 'valid' AND region = $2 AND issued_at <= $3 OFFSET 0
) t WHERE paid_by IS NOT NULL AND refund_id IS NULL AND (
    SELECT n.cancelled_at FROM tier n
    WHERE n.concert_id = (SELECT concert_id FROM concert WHERE concert = $1) AND n.name = t.tier
) IS NULL
GROUP BY reservation, paid_by, currency");
}

/// A hold that the box office sells.
#[derive(Debug, Clone, Copy)]
pub struct BoxOfficeSale<'a> {
    /// The concert.
    pub concert_id: i32,
    /// Queue entry of the hold.
    pub entry: i64,
    /// Its signed id.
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

/// What staff have to pay back for a cancelled concert, also for the regions in `written_off`.
pub(crate) async fn load_hand_refunds(
    db: &Db,
    concert: &ConcertRow,
    written_off: &[(RegionName, Timestamp)],
) -> Result<Vec<HandRefund>, DbError> {
    let mut rows = db.query(CANCELLED_ORDERS.sql, &[&concert.concert_id]).await?;
    for (lost, at) in written_off {
        let (name, lost, until) = (concert.concert.as_str(), lost.as_str(), at.to_datetime());
        rows.extend(db.query(CANCELLED_COPIES.sql, &[&name, &lost, &until]).await?);
    }
    read_hand_refunds(&rows)
}

/// Reads the orders that get money back, from `reservation`, `paid_by`, `amount` and `currency`.
pub(crate) fn read_hand_refunds(rows: &[Row]) -> Result<Vec<HandRefund>, DbError> {
    let owed = rows.iter().filter(|row| row.get::<_, i64>("amount") > 0);
    let mut refunds = owed.map(read_hand_refund).collect::<Result<Vec<_>, _>>()?;
    refunds.sort_by(|one, other| one.order.cmp(&other.order));
    Ok(refunds)
}

fn read_hand_refund(row: &Row) -> Result<HandRefund, DbError> {
    let corrupt =
        |what: &str| DbError::Corrupt(format!("the {what} of an order of the box office"));
    let signed_id = row.get::<_, Option<&str>>("reservation").unwrap_or_default();
    let id = ReservationId::parse_unverified(signed_id).map_err(|_| corrupt("id"))?;
    let currency = Currency::new(row.get("currency")).map_err(|_| corrupt("currency"))?;
    Ok(HandRefund {
        order: OrderNumber::of(&id).to_string(),
        paid_by: read_paid_by(row)?.ok_or_else(|| corrupt("payment"))?,
        amount: Money { amount: row.get("amount"), currency },
    })
}
