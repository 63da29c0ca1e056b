//! What the staff of the box office did lately: the day's money, and the sale that
//! each of them may undo.

use region_api::venue_zone::venue_time;
use region_api::wire::till::{TillReport, TillRow};
use region_api::{Currency, Timestamp, VenueZone};
use std::collections::BTreeMap;
use store::db::statements::statements;
use store::db::{Db, DbError};
use time::OffsetDateTime;

use super::details::StaffOrder;
use crate::limits::UNDO_SALE_MINUTES;
use crate::payments::refunds::sql::refundable_order::SOLD_TICKETS;

statements! {
    /// Earlier releases recorded no amounts. Two days have up to 49 hours.
    RECENT_MONEY finds ["reservation_pkey(concert_id, entry)"] returns TillAction {
        at: OffsetDateTime, operator: String, is_sale: bool, amount: i64, paid_by: String,
        currency: String, time_zone: Option<String>,
    } = "
SELECT at, operator, true AS is_sale, r.paid_by,
       coalesce((details ->> 'amount')::bigint, r.amount) AS amount,
       t.price_currency AS currency,
       (SELECT time_zone FROM concert c WHERE c.concert_id = r.concert_id)
FROM operator_action CROSS JOIN LATERAL (
    SELECT * FROM reservation
    WHERE concert_id = (details ->> 'concert_id')::integer AND entry = (details ->> 'entry')::bigint
    LIMIT 1
) r CROSS JOIN LATERAL (
    SELECT * FROM tier t WHERE t.concert_id = r.concert_id AND t.tier = r.tier LIMIT 1
) t
WHERE action = 'issue tickets' AND at > now() - interval '49 hours'
    AND r.paid_by IN ('cash', 'terminal')
UNION ALL
SELECT done_at, done_by, false, paid_by, amount, currency,
       (SELECT time_zone FROM concert c WHERE c.concert_id = h.concert_id)
FROM hand_refund h WHERE done_at > now() - interval '49 hours' AND done_by IS NOT NULL";

    LAST_SALE finds [] returns LastSale { concert_id: i32, entry: i64 } = "
SELECT (details ->> 'concert_id')::integer AS concert_id, (details ->> 'entry')::bigint AS entry
FROM operator_action
WHERE action = 'issue tickets' AND operator = $1 AND at > now() - make_interval(mins => $2)
ORDER BY at DESC LIMIT 1";
}

/// Loads today's and yesterday's till. `shop_zone` is the zone of a concert that has none.
pub async fn load_report(db: &Db, shop_zone: &VenueZone) -> Result<TillReport, DbError> {
    let (now, mut rows) = (Timestamp::from_ms(store::clock::now_ms()), BTreeMap::new());
    for row in db.query(RECENT_MONEY.sql, &[]).await? {
        let TillAction { at, operator, is_sale, amount, paid_by, currency, time_zone } =
            TillAction::read(&row);
        let zone = time_zone.map_or_else(|| shop_zone.clone(), VenueZone::from_stored);
        let [day, today] = [Timestamp::from_datetime(at), now]
            .map(|at| venue_time(Some(&zone), &jiff::tz::TimeZone::UTC, at).date());
        if today.yesterday().is_ok_and(|yesterday| day < yesterday) {
            continue;
        }

        let read = paid_by.parse().ok().zip(Currency::new(&currency).ok());
        let (paid_by, currency) = read.ok_or_else(|| DbError::Corrupt("a sale".to_owned()))?;
        let is_today = day >= today;
        let key = (is_today, operator.clone(), paid_by, currency);
        let empty = TillRow { is_today, operator, paid_by, currency, taken: 0, paid_back: 0 };
        let sums = rows.entry(key).or_insert(empty);
        *(if is_sale { &mut sums.taken } else { &mut sums.paid_back }) += amount;
    }
    Ok(TillReport { rows: rows.into_values().collect() })
}

/// The reason why an operator cannot undo the sale of an order; `None` if they can.
pub async fn find_undo_obstacle(
    db: &Db,
    order: &StaffOrder,
    operator: &str,
) -> Result<Option<String>, DbError> {
    let last = db.query_opt(LAST_SALE.sql, &[&operator, &UNDO_SALE_MINUTES]).await?;
    let last = last.as_ref().map(LastSale::read).map(|it| (it.concert_id, it.entry));
    if order.is_inherited || last != Some((order.concert_id, order.first().entry)) {
        let minutes = UNDO_SALE_MINUTES;
        return Ok(Some(format!("you can undo only your own last sale, within {minutes} minutes")));
    }

    let entries = [order.first().entry];
    let tickets = db.query(SOLD_TICKETS.sql, &[&order.concert_id, &entries.as_slice()]).await?;
    let is_used = tickets.iter().filter(|it| !it.get::<_, bool>("is_refunded")).any(|it| {
        it.get("has_exited") || it.get("is_given_away") || it.get::<_, &str>("status") != "valid"
    });
    Ok(is_used.then(|| "a ticket of this sale is used, void or given away".to_owned()))
}
