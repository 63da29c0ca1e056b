//! What the database knows about buyers who wait, for concerts that take tickets back only for
//! them.

use queue::ReadPosition;
use region_api::ProductNo;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, to_smallints};
use uuid::Uuid;

statements! {
    /// The order keeps PostgreSQL from reading the whole deferred queue of the concert.
    FIRST_OF_PRODUCTS finds ["waitlist_there(concert_id, tier)"] = "
SELECT min(w.min_quantity) FROM unnest($2::smallint[]) product CROSS JOIN LATERAL (
    SELECT min_quantity FROM waitlist WHERE concert_id = $1 AND tier = product AND NOT is_away
    ORDER BY min_quantity, arrival_ms, entry LIMIT 1
) w";

    RUN_AFTER_RETURN finds ["ticket_pkey(ticket_id)"] returns LongestRunRow { longest: i32 } = "
SELECT coalesce(max(upper(run) - lower(run)), 0) AS longest
FROM (
    SELECT range_agg(seat_run(t.seat, 1)) AS seats FROM unnest($3::uuid[]) asked (ticket_id)
    CROSS JOIN LATERAL (SELECT * FROM ticket t WHERE t.ticket_id = asked.ticket_id LIMIT 1) t
    WHERE t.concert_id = $1 AND t.tier = $2 AND t.refund_id IS NULL
) returned
JOIN quota q ON q.concert_id = $1 AND q.tier = $2
CROSS JOIN LATERAL unnest(returned.seats + q.free_seats) run
WHERE run && returned.seats";
}

/// The fewest tickets that somebody in the deferred queue accepts, of any of these tiers and
/// passes.
pub async fn load_smallest_order_of_any(
    db: &Db,
    concert_id: i32,
    products: &[ProductNo],
) -> Result<Option<u16>, DbError> {
    let row = db.query_one(FIRST_OF_PRODUCTS.sql, &[&concert_id, &to_smallints(products)]).await?;
    Ok(row.get::<_, Option<i16>>(0).map(i16::unsigned_abs))
}

/// The longest run that the seats of these tickets would form with the free seats of this region.
pub async fn load_run_after_return(
    db: &Db,
    concert_id: i32,
    tier: u8,
    tickets: &[Uuid],
) -> Result<u32, DbError> {
    let row =
        db.query_one(RUN_AFTER_RETURN.sql, &[&concert_id, &i16::from(tier), &tickets]).await?;
    Ok(LongestRunRow::read(&row).longest.unsigned_abs())
}

/// Where the undecided entries of each shard begin.
pub async fn load_queue_heads(db: &Db, concert_id: i32) -> Result<Vec<ReadPosition>, DbError> {
    let select = "SELECT shard, generation, cursor_seq FROM queue_generation
                  WHERE concert_id = $1 AND lost_at IS NULL";
    let rows = db.query(select, &[&concert_id]).await?;
    let read = |row: &tokio_postgres::Row| ReadPosition {
        shard: row.small("shard"),
        generation: row.small("generation"),
        after_seq: row.number("cursor_seq"),
    };
    Ok(rows.iter().map(read).collect())
}
