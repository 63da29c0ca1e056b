//! Reads for the operators' console: the database's clock, the buyers who pay, and the whole life
//! of an order.

use super::statements::statements;
use super::{Db, DbError, ReadColumns as _, to_i64};
use arbiter_api::limits::FOUND_ORDERS_MAX;
use arbiter_api::order_search::{OrderEvent, OrderHistory};
use region_api::{Currency, Money, ReservationId, Timestamp};
use tokio_postgres::Row;
use uuid::Uuid;

const CLOCK: &str = "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS now_ms";
const CONCERT_ID: &str = "SELECT concert_id FROM concert WHERE concert = $1";

statements! {
    COUNT_HOLDS finds ["reservation_hold_end()"] = "
SELECT count(*) AS holds FROM (
    SELECT FROM reservation WHERE state IN ('held', 'expiring') ORDER BY hold_expires_at LIMIT $1
) holds";

    BY_TICKET finds ["ticket_pkey(ticket_id)"] = "
SELECT concert_id, entry, NULL::uuid AS user_hash FROM ticket WHERE ticket_id = $1";

    BY_PAYMENT finds ["payment_pkey(intent)"] = "
SELECT concert_id, entry, NULL::uuid AS user_hash FROM payment WHERE intent = $1";

    BY_ADDRESS finds ["contact_email(lower(email))"] = "
SELECT concert_id, entry, user_hash FROM contact WHERE lower(email) = lower($1) LIMIT $2";

    /// One row if the concert exists. A repeated join stands for the reservation that it refers to.
    ORDER finds ["reservation_pkey(concert_id, entry)"] = "
SELECT c.concert, r.entry, r.user_hash, r.state::text, r.reason, r.quantity, r.amount, r.arrival_ms,
       n.name AS tier, n.price_currency,
       (extract(epoch FROM r.held_at) * 1000)::bigint AS held_at_ms,
       (extract(epoch FROM r.hold_expires_at) * 1000)::bigint AS hold_expires_at_ms,
       (extract(epoch FROM r.changed_at) * 1000)::bigint AS changed_at_ms
FROM concert c
LEFT JOIN LATERAL (
    SELECT alias_of FROM reservation a WHERE a.concert_id = $1 AND a.entry = $2 LIMIT 1
) a ON true
LEFT JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = $1 AND r.entry = coalesce(a.alias_of, $2)
    LIMIT 1
) r ON true
LEFT JOIN tier n ON n.concert_id = $1 AND n.tier = r.tier
WHERE c.concert_id = $1";

    /// Payments, ticket movements and tickets of a reservation.
    ORDER_EVENTS finds [
        "payment_reservation(concert_id, entry)", "ledger_entry(concert_id, entry)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = "
WITH payments AS MATERIALIZED (SELECT * FROM payment WHERE concert_id = $1 AND entry = $2),
tickets AS MATERIALIZED (SELECT * FROM ticket WHERE concert_id = $1 AND entry = $2 ORDER BY number)
SELECT (extract(epoch FROM at) * 1000)::bigint AS at_ms, text FROM (
    SELECT created_at, 'Began payment ' || intent FROM payments
    UNION ALL
    SELECT changed_at, 'Payment ' || intent || ': ' || status FROM payments WHERE status <> 'open'
    UNION ALL
    SELECT at, CASE kind WHEN 'sell' THEN 'Tickets sold: ' WHEN 'release' THEN 'Tickets released: '
                         ELSE 'Tickets taken back: ' END || tickets
    FROM ledger WHERE concert_id = $1 AND entry = $2 AND kind <> 'hold'
    UNION ALL
    SELECT issued_at, 'Issued ticket ' || ticket_id || ', now ' || status FROM tickets
    UNION ALL
    SELECT used_at, 'Ticket ' || ticket_id || ' was checked at the door'
    FROM tickets WHERE used_at IS NOT NULL
) events (at, text)";
}

/// The database's clock, in milliseconds since 1970.
pub async fn read_clock(db: &Db) -> Result<u64, DbError> {
    Ok(db.query_one(CLOCK, &[]).await?.number("now_ms"))
}

/// Counts the reservations with tickets on hold, up to `most`.
pub async fn count_holds(db: &Db, most: u32) -> Result<u64, DbError> {
    Ok(db.query_one(COUNT_HOLDS.sql, &[&i64::from(most)]).await?.number("holds"))
}

/// The orders with this ticket id, payment id or e-mail address.
pub async fn find_orders(db: &Db, text: &str) -> Result<Vec<OrderHistory>, DbError> {
    let keys = match Uuid::try_parse(text) {
        Ok(ticket) => db.query(BY_TICKET.sql, &[&ticket]).await?,
        Err(_) if text.contains('@') => {
            db.query(BY_ADDRESS.sql, &[&text, &to_i64(FOUND_ORDERS_MAX as u64)]).await?
        }
        Err(_) => db.query(BY_PAYMENT.sql, &[&text]).await?,
    };
    let mut orders = Vec::new();
    for key in keys {
        let (concert_id, entry) = (key.get("concert_id"), key.get("entry"));
        orders.extend(read_order(db, concert_id, entry, key.get("user_hash")).await?);
    }
    Ok(orders)
}

/// The order with a reservation id of this region.
pub async fn find_reservation(
    db: &Db,
    id: &ReservationId,
) -> Result<Option<OrderHistory>, DbError> {
    let Some(concert) = db.query_opt(CONCERT_ID, &[&id.concert.as_str()]).await? else {
        return Ok(None);
    };
    let (concert_id, user) = (concert.get("concert_id"), Some(Uuid::from_bytes(id.user.0)));
    let mut order = read_order(db, concert_id, id.entry.to_i64(), user).await?;
    if let Some(order) = order.as_mut().filter(|order| order.events.is_empty()) {
        order.events.push(joined(id.arrival_ms));
    }
    Ok(order)
}

/// `user` is given where the entry alone may be another buyer's: lost entries are numbered again.
async fn read_order(
    db: &Db,
    concert_id: i32,
    entry: i64,
    user: Option<Uuid>,
) -> Result<Option<OrderHistory>, DbError> {
    let Some(row) = db.query_opt(ORDER.sql, &[&concert_id, &entry]).await? else { return Ok(None) };
    let (concert, owner) = (row.get("concert"), row.get::<_, Option<Uuid>>("user_hash"));
    if owner.is_none() || (user.is_some() && user != owner) {
        let state = "no record: waits, was rejected with others, lost or archived".to_owned();
        return Ok(Some(OrderHistory { concert, state, amount: None, events: Vec::new() }));
    }
    let mut events = vec![joined(row.number("arrival_ms"))];
    events.extend(held(&row));
    let entry: i64 = row.get("entry");
    let stored = db.query(ORDER_EVENTS.sql, &[&concert_id, &entry]).await?;
    events.extend(stored.iter().map(|row| event(row.number("at_ms"), row.get("text"))));
    let mut state: String = row.get("state");
    if let Some(reason) = row.get::<_, Option<&str>>("reason") {
        state += &format!(" ({})", reason.replace('_', " "));
    }
    if !["held", "sold"].contains(&state.as_str()) {
        events.push(event(row.number("changed_at_ms"), format!("The reservation is {state}")));
    }
    events.sort_by_key(|event| event.at);
    let currency = row.get::<_, Option<&str>>("price_currency").map(Currency::new);
    let price = row.get::<_, Option<i64>>("amount").zip(currency.and_then(Result::ok));
    let amount = price.map(|(amount, currency)| Money { amount, currency });
    Ok(Some(OrderHistory { concert, state, amount, events }))
}

fn event(at_ms: u64, text: String) -> OrderEvent {
    OrderEvent { at: Timestamp::from_ms(at_ms), text }
}

fn joined(at_ms: u64) -> OrderEvent {
    event(at_ms, "Joined the queue".to_owned())
}

fn held(row: &Row) -> Option<OrderEvent> {
    let (at_ms, tier) = (row.number_or_null("held_at_ms")?, row.get::<_, Option<&str>>("tier")?);
    let seconds = row.number_or_null("hold_expires_at_ms")?.saturating_sub(at_ms) / 1_000;
    let quantity = row.small("quantity");
    Some(event(at_ms, format!("Tickets of tier {tier} held for {seconds} s: {quantity}")))
}
