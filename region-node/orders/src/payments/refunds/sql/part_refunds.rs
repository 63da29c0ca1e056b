//! Reads and stores the parts of prices that go back while their tickets stay valid: of own orders,
//! and of those that a written-off region has left as copies.
//!
//! Invariant: each refund of parts whose money goes through the provider has a row in `refund`.

use crate::payments::refunds::parts::{LinedOrder, LinedTicket};
use deadpool_postgres::Transaction;
use region_api::wire::{OrderLine, PartRefund, ReservationReason};
use region_api::{Currency, Timestamp};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    /// The orders are locked.
    LOCK_OWN_LINES finds [
        "reservation_pkey(concert_id, entry)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = "
SELECT o.entry, n.name AS tier, r.intent, n.price_currency AS currency, r.amount, r.quantity, now(),
       t.ticket_id, t.number, t.refund_id IS NOT NULL AS refunded, r.lines -> (t.number - 1) AS line
FROM unnest($2::bigint[]) o (entry)
CROSS JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = $1 AND r.entry = o.entry LIMIT 1
) r
CROSS JOIN LATERAL (SELECT * FROM tier n WHERE n.concert_id = $1 AND n.tier = r.tier LIMIT 1) n
CROSS JOIN LATERAL (
    SELECT ticket_id, number, refund_id FROM ticket t
    WHERE t.concert_id = $1 AND t.entry = o.entry ORDER BY t.number FOR NO KEY UPDATE
) t";

    /// The order of the copy `$1`. Entries repeat after a write-off.
    LOCK_COPIED_LINES finds ["ticket_copy_pkey(ticket_id)", "ticket_copy_user(user_hash)"] = "
WITH of_buyer AS MATERIALIZED (
    SELECT t.ticket_id, (t.concert, t.entry, t.issued_at) = (own.concert, own.entry, own.issued_at)
        AS is_of_order
    FROM (SELECT * FROM ticket_copy WHERE ticket_id = $1 LIMIT 1) own
    CROSS JOIN LATERAL (SELECT * FROM ticket_copy t WHERE t.user_hash = own.user_hash OFFSET 0) t
)
SELECT entry, tier, intent, currency, amount, quantity, now(), ticket_id, number, refunded, line
FROM ticket_copy WHERE ticket_id = ANY (ARRAY(SELECT ticket_id FROM of_buyer WHERE is_of_order))
FOR NO KEY UPDATE";

    /// Also changes the tickets, so that the backup region copies them again.
    STORE_OWN_LINES finds [
        "reservation_pkey(concert_id, entry)", "ticket_pkey(ticket_id)",
    ] = "
WITH changed AS MATERIALIZED (
    SELECT r.ctid, o.lines FROM unnest($2::bigint[], $3::jsonb[]) o (entry, lines)
    CROSS JOIN LATERAL (
        SELECT ctid FROM reservation r WHERE r.concert_id = $1 AND r.entry = o.entry LIMIT 1
    ) r
), tickets AS (
    UPDATE ticket SET status = status WHERE ticket_id = ANY ($4::uuid[])
)
UPDATE reservation r SET lines = changed.lines FROM changed WHERE r.ctid = changed.ctid";

    /// A trigger leaves `parts_due` set if a line gets a new part.
    STORE_COPIED_LINES finds ["ticket_copy_pkey(ticket_id)"] = "
UPDATE ticket_copy SET parts_due = parts_due AND NOT $3,
    line = ($2::jsonb[])[array_position($1::uuid[], ticket_id)]
WHERE ticket_id = ANY ($1::uuid[])";

    STORE_MONEY finds [] = "
INSERT INTO refund (refund_id, intent, concert_id, entry, amount, currency, is_last, reason)
SELECT refund_id, intent, $1, entry, amount, currency, false, reason
FROM jsonb_populate_recordset(NULL::refund, $2) WHERE intent IS NOT NULL AND amount > 0
ON CONFLICT DO NOTHING";

    IS_KNOWN_REFUND finds ["refund_pkey(refund_id)"] = "SELECT FROM refund WHERE refund_id = $1";
}

/// Reads the rows of one order.
fn read_order(rows: &[Row]) -> Result<LinedOrder, DbError> {
    let first = &rows[0];
    let equal_share = first.get::<_, i64>("amount") / i64::from(first.small("quantity").max(1));
    let mut tickets = Vec::new();
    for row in rows {
        let line: Option<OrderLine> = row.json_or_null("line")?;
        tickets.push(LinedTicket {
            id: row.get("ticket_id"),
            number: row.small("number"),
            is_refunded: row.get("refunded"),
            line: line.unwrap_or_else(|| OrderLine { amount: equal_share, ..OrderLine::default() }),
        });
    }
    tickets.sort_by_key(|ticket| ticket.number);

    let currency = Currency::new(first.get("currency"));
    Ok(LinedOrder {
        entry: first.get("entry"),
        product: first.get("tier"),
        intent: first.get("intent"),
        currency: currency.map_err(|error| DbError::Corrupt(error.to_string()))?,
        tickets,
        read_at: Timestamp::from_datetime(first.get("now")),
    })
}

/// Locks the tickets of locked orders, and reads those orders that have tickets.
pub(crate) async fn lock_own(
    tx: &Transaction<'_>,
    concert_id: i32,
    entries: &[i64],
) -> Result<Vec<LinedOrder>, DbError> {
    let rows = query(tx, LOCK_OWN_LINES.sql, &[&concert_id, &entries]).await?;
    let entry = |row: &Row| row.get::<_, i64>("entry");
    rows.chunk_by(|left, right| entry(left) == entry(right)).map(read_order).collect()
}

/// Locks and reads the order of a copied ticket.
pub(super) async fn lock_copied(
    tx: &Transaction<'_>,
    ticket: Uuid,
) -> Result<Option<LinedOrder>, DbError> {
    let rows = query(tx, LOCK_COPIED_LINES.sql, &[&ticket]).await?;
    (!rows.is_empty()).then(|| read_order(&rows)).transpose()
}

/// Stores the lines of orders from [`lock_own`], and the money of their parts.
pub(crate) async fn store_own(
    tx: &Transaction<'_>,
    concert_id: i32,
    orders: &[LinedOrder],
) -> Result<(), DbError> {
    let lines_of = |order: &LinedOrder| order.tickets.iter().map(|it| json!(it.line)).collect();
    let entries: Vec<i64> = orders.iter().map(|order| order.entry).collect();
    let lines: Vec<Value> = orders.iter().map(lines_of).collect();
    let tickets: Vec<Uuid> = orders.iter().flat_map(|it| &it.tickets).map(|it| it.id).collect();
    execute(tx, STORE_OWN_LINES.sql, &[&concert_id, &entries, &lines, &tickets]).await?;
    store_money(tx, concert_id, orders).await
}

/// The same for an order from [`lock_copied`]. `has_all_days`: no day's share is missing.
pub(super) async fn store_copied(
    tx: &Transaction<'_>,
    concert_id: i32,
    order: LinedOrder,
    has_all_days: bool,
) -> Result<(), DbError> {
    let (tickets, lines): (Vec<Uuid>, Vec<Value>) =
        order.tickets.iter().map(|ticket| (ticket.id, json!(ticket.line))).unzip();
    execute(tx, STORE_COPIED_LINES.sql, &[&tickets, &lines, &has_all_days]).await?;
    store_money(tx, concert_id, &[order]).await
}

/// Adds the missing rows of `refund`. The provider is read before any is sent.
async fn store_money(
    tx: &Transaction<'_>,
    concert_id: i32,
    orders: &[LinedOrder],
) -> Result<(), DbError> {
    let mut rows = BTreeMap::new();
    for order @ LinedOrder { entry, intent, currency, .. } in orders {
        for PartRefund { id, day, .. } in order.parts() {
            let reason =
                day.as_ref().map_or("amount", |_| ReservationReason::DayCancelled.as_str());
            rows.entry(id).or_insert_with(|| {
                json!({
                    "refund_id": id, "intent": intent, "entry": entry, "reason": reason,
                    "amount": order.amount_of(*id), "currency": currency,
                })
            });
        }
    }
    let rows: Value = rows.into_values().collect();
    execute(tx, STORE_MONEY.sql, &[&concert_id, &rows]).await.map(drop)
}

/// Whether the table `refund` has this id.
pub(super) async fn is_known(tx: &Transaction<'_>, refund_id: Uuid) -> Result<bool, DbError> {
    Ok(!query(tx, IS_KNOWN_REFUND.sql, &[&refund_id]).await?.is_empty())
}

/// Stores the mails and the messages to the seller about refunds, each given as entry and id.
pub(super) async fn notify(
    tx: &Transaction<'_>,
    db: &Db,
    concert_id: i32,
    refunds: &[(i64, Uuid)],
) -> Result<(), DbError> {
    let subject =
        |&(entry, id): &(i64, Uuid)| NotificationSubject { concert_id, entry, refund_id: Some(id) };
    let subjects = Vec::from_iter(refunds.iter().map(subject)).into_iter();
    store(tx, db.enabled_channels(), NotificationEvent::AmountRefunded, subjects).await
}
