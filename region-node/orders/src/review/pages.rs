//! Reads the orders of a concert for a review, a page at a time.

use super::{hash_mailbox, payers};
use crate::limits::REVIEW_PAGE_ORDERS;
use region_api::review::{ReviewPage, ReviewQuery, ReviewedOrder};
use region_api::{ConcertHasher, Entry, OrderNumber, RegionName, ReservationId, Timestamp};
use std::collections::BTreeMap;
use store::concerts::ConcertRow;
use store::db::statements::statements;
use store::db::{Db, DbError, to_u64};
use time::OffsetDateTime;
use uuid::Uuid;

statements! {
    /// At most `$3` sold orders of the shop, after the entry `$2`.
    ORDERS finds [
        "reservation_pkey(concert_id, entry)", "contact_pkey(concert_id, entry, user_hash)",
        "ticket_concert_id_entry_number_key(concert_id, entry)", "payment_pkey(intent)",
        "door_event_pkey(ticket_id, kind)",
    ] returns SoldOrderRow {
        entry: i64, signed_id: Option<String>, arrival_ms: i64, held_at: OffsetDateTime,
        tickets: i16, used: bool, transferred: bool, former_limit: Option<i16>,
        email: Option<String>, payer: Option<Uuid>, mailbox: Option<Uuid>, unsearched: bool,
        account_holder: Option<Uuid>,
    } = "
SELECT r.entry, r.signed_id, r.arrival_ms, r.held_at, t.*, p.payer, p.mailbox, p.account_holder,
       (p.status = 'succeeded' AND p.payer_read IS NULL) IS TRUE AS unsearched,
       (SELECT max(max_per_person) FROM former_limits l
        WHERE l.concert_id = $1 AND l.replaced_at >= r.held_at) AS former_limit,
       (SELECT email FROM contact k
        WHERE k.concert_id = $1 AND k.entry = r.entry AND k.user_hash = r.user_hash LIMIT 1)
FROM (
    SELECT * FROM (
        SELECT entry, user_hash, signed_id, arrival_ms, held_at, intent, state, paid_by
        FROM reservation WHERE concert_id = $1 AND entry > $2 ORDER BY entry OFFSET 0
    ) r WHERE state = 'sold' AND paid_by IS NULL ORDER BY entry LIMIT $3
) r
CROSS JOIN LATERAL (
    SELECT count(*)::smallint AS tickets,
           bool_or(t.owner_hash <> r.user_hash) IS TRUE AS transferred,
           bool_or(t.status = 'used' OR (
               SELECT true FROM door_event e WHERE e.ticket_id = t.ticket_id AND kind = 'exit'
               LIMIT 1)) IS TRUE AS used
    FROM (
        SELECT ticket_id, status, owner_hash FROM ticket t
        WHERE t.concert_id = $1 AND t.entry = r.entry ORDER BY t.number OFFSET 0
    ) t WHERE t.status <> 'void'
) t
LEFT JOIN LATERAL (SELECT * FROM payment p WHERE p.intent = r.intent LIMIT 1) p ON true
ORDER BY r.entry";

    INHERITED finds ["order_summary_concert(concert_id)"]
    returns InheritedRow { region: String, orders: i64 } = "
SELECT region, count(*) AS orders FROM (
    SELECT region, copied_user, tickets, refunded_tickets FROM order_summary
    WHERE concert_id = $1 ORDER BY concert_id, sold_at OFFSET 0
) s WHERE copied_user IS NOT NULL AND tickets > refunded_tickets GROUP BY region";
}

/// Loads the progress of the concert's search, and the asked page. `hasher` has the concert's key.
pub async fn load_page(
    db: &Db,
    region: &RegionName,
    concert: &ConcertRow,
    hasher: &ConcertHasher<'_>,
    query: ReviewQuery,
) -> Result<ReviewPage, DbError> {
    let search = payers::load_progress(db, concert.concert_id).await?;
    let limit = concert.definition.max_per_person;
    let mut page = ReviewPage { search, limit, ..ReviewPage::default() };
    if query.orders == Some(false) {
        return Ok(page);
    }
    if query.after.is_none() {
        page.inherited = count_inherited(db, concert.concert_id).await?;
    }

    let (after, most) = (query.after.unwrap_or(-1), i64::from(REVIEW_PAGE_ORDERS));
    let rows = db.query(ORDERS.sql, &[&concert.concert_id, &after, &most]).await?;
    let last = rows.get(usize::from(REVIEW_PAGE_ORDERS) - 1);
    page.next = last.map(|row| row.get("entry"));
    for row in rows.iter().map(SoldOrderRow::read).filter(|row| row.tickets > 0) {
        page.orders.push(read_order(&row, region, concert, hasher)?);
    }
    Ok(page)
}

fn read_order(
    row: &SoldOrderRow,
    region: &RegionName,
    concert: &ConcertRow,
    hasher: &ConcertHasher<'_>,
) -> Result<ReviewedOrder, DbError> {
    let entry = Entry::from_i64(row.entry);
    let entry = entry.ok_or_else(|| DbError::Corrupt(format!("entry {}", row.entry)))?;
    let id = row.signed_id.as_deref().and_then(|id| ReservationId::parse_unverified(id).ok());
    let arrival_ms = id.map_or(to_u64(row.arrival_ms), |id| id.arrival_ms);
    let contact = row.email.as_deref().and_then(|it| hash_mailbox(hasher, &concert.concert, it));
    let former_limit = row.former_limit.unwrap_or_default().unsigned_abs();
    Ok(ReviewedOrder {
        order: OrderNumber::of_entry(region, &concert.concert, entry, Some(arrival_ms)).to_string(),
        region: region.clone(),
        entry: row.entry,
        held_at: Timestamp::from_datetime(row.held_at),
        tickets: row.tickets.unsigned_abs(),
        limit: former_limit.max(concert.definition.max_per_person),
        used: row.used,
        transferred: row.transferred,
        payer: row.payer,
        account_holder: row.account_holder,
        mailbox: contact.or(row.mailbox),
        unsearched: row.unsearched,
    })
}

async fn count_inherited(db: &Db, concert_id: i32) -> Result<BTreeMap<RegionName, u64>, DbError> {
    let rows = db.query(INHERITED.sql, &[&concert_id]).await?;
    let count = |InheritedRow { region, orders }| {
        let region = RegionName::new(&region).map_err(|error| DbError::Corrupt(error.to_string()));
        region.map(|region| (region, to_u64(orders)))
    };
    rows.iter().map(InheritedRow::read).map(count).collect()
}
