//! Finds an order by its number. After the archiving, only its documents have that number.

use region_api::{ConcertName, OrderNumber, RegionName};
use store::db::statements::statements;
use store::db::{Db, DbError};

statements! {
    ORDER_OF_ENTRY finds ["reservation_pkey(concert_id, entry)", "invoice_order(concert_id, entry)"]
    returns OrderOfEntry {
        concert_id: i32, entry: i64, arrival_ms: Option<i64>, documented: Option<String>,
        was_sold: bool,
    } = "
SELECT c.concert_id, coalesce(r.alias_of, $2) AS entry, r.arrival_ms,
       (r.state IN ('sold', 'refunded')) IS NOT FALSE AS was_sold,
       (SELECT document ->> 'order' FROM invoice i
        WHERE i.concert_id = c.concert_id AND i.entry = $2 ORDER BY ordinal LIMIT 1) AS documented
FROM concert c LEFT JOIN LATERAL (
    SELECT * FROM reservation r WHERE r.concert_id = c.concert_id AND r.entry = $2 LIMIT 1
) r ON true
WHERE c.concert = $1";
}

/// The key of an order's documents.
#[derive(Debug, Clone, Copy)]
pub struct NumberedOrder {
    pub concert_id: i32,
    /// Its queue entry, which is never that of an alias.
    pub entry: i64,
    /// False also if the number was that of an alias.
    pub(crate) was_sold: bool,
}

/// `None` unless the whole number is that of an order in `region`, which is this one.
pub async fn find(
    db: &Db,
    region: &RegionName,
    concert: &ConcertName,
    number: &OrderNumber,
) -> Result<Option<NumberedOrder>, DbError> {
    let (name, asked) = (concert.as_str(), number.entry.to_i64());
    let row = db.query_opt(ORDER_OF_ENTRY.sql, &[&name, &asked]).await?;
    let OrderOfEntry { concert_id, entry, arrival_ms, documented, was_sold } =
        OrderOfEntry::read(&row.ok_or(DbError::NoConcert)?);

    let fits = match arrival_ms.map(i64::unsigned_abs) {
        None => documented == Some(number.to_string()),
        at_ms => OrderNumber::of_entry(region, concert, number.entry, at_ms) == *number,
    };
    Ok(fits.then_some(NumberedOrder { concert_id, entry, was_sold }))
}
