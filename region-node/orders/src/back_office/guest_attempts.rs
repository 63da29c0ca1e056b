//! Finds what became of an earlier request for a guest's tickets.

use region_api::UserHash;
use store::concerts::ConcertRow;
use store::db::statements::statements;
use store::db::{Db, DbError};

statements! {
    /// Copies show the orders of a region that is away or written off.
    GUEST_ORDER finds [
        "reservation_request(concert_id, user_hash)", "ticket_copy_user(user_hash)",
    ] returns GuestOrderRow { state: String, tickets: i64 } = "
SELECT * FROM (
    SELECT state::text, (quantity - refunded_tickets)::bigint AS tickets FROM reservation
    WHERE concert_id = $1 AND user_hash = $2 AND state <> 'alias' ORDER BY request_id
) own
UNION ALL
SELECT 'sold', count(*) FILTER (WHERE NOT refunded)
FROM (SELECT * FROM ticket_copy WHERE user_hash = $2 OFFSET 0) t WHERE concert = $3
HAVING count(*) > 0";
}

/// The result of one request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum GuestAttempt {
    /// It has stored nothing.
    Unused,
    /// It was interrupted, and its hold has ended.
    Ended,
    /// It has so many tickets on hold.
    Held(u16),
    /// It has issued tickets, of which so many are not refunded.
    Issued(u16),
}

/// Looks for the reservation of the user who follows from a `request_id`.
pub async fn find(db: &Db, concert: &ConcertRow, user: UserHash) -> Result<GuestAttempt, DbError> {
    let (user, name) = (user.to_uuid(), concert.concert.as_str());
    let rows = db.query(GUEST_ORDER.sql, &[&concert.concert_id, &user, &name]).await?;
    let attempts = rows.iter().map(GuestOrderRow::read).map(|row| {
        let tickets = u16::try_from(row.tickets).unwrap_or(0);
        match row.state.as_str() {
            "sold" => GuestAttempt::Issued(tickets),
            "refunded" => GuestAttempt::Issued(0),
            "held" => GuestAttempt::Held(tickets),
            _ => GuestAttempt::Ended,
        }
    });
    Ok(attempts.max().unwrap_or(GuestAttempt::Unused))
}
