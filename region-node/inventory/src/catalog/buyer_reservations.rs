//! Read-only queries about a buyer: an earlier reservation for the same request, tickets on hold or
//! bought. Used while new joins are refused, and to check ticket limits.

use region_api::{
    ConcertName, Entry, IdentityHash, RegionName, ReservationId, TierPreferences, UserHash,
};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, to_u64};
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    EARLIER finds ["reservation_request(concert_id, user_hash)"] = "
SELECT entry, arrival_ms, quantity, identity_hash, ARRAY[coalesce(tier, 0::smallint)] AS tiers,
       signed_id
FROM (
    SELECT * FROM reservation
    WHERE concert_id = $1 AND user_hash = $2 AND state <> 'alias' ORDER BY request_id
) r
WHERE request_id = $3 OR state IN ('held', 'expiring')
ORDER BY (request_id = $3) IS TRUE DESC LIMIT 1";

    TICKETS_OF_USER finds ["reservation_request(concert_id, user_hash)"] = "
SELECT coalesce(sum(quantity - refunded_tickets), 0) FROM (
    SELECT * FROM reservation
    WHERE concert_id = $1 AND user_hash = $2 AND state <> 'alias' ORDER BY request_id
) r
WHERE state IN ('held', 'expiring', 'sold')";
}

/// An existing reservation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EarlierReservation {
    entry: Entry,
    arrival_ms: u64,
    user: UserHash,
    quantity: u8,
    tiers: TierPreferences,
    identity: Option<IdentityHash>,
    /// The reservation id as the buyer received it, if it was recorded.
    pub signed_id: Option<String>,
}

impl EarlierReservation {
    /// Builds the contents of a signed reservation id. Its only tier is the one that was assigned.
    pub fn id(&self, region: RegionName, concert: ConcertName) -> ReservationId {
        ReservationId {
            region,
            concert,
            entry: self.entry,
            arrival_ms: self.arrival_ms,
            user: self.user,
            quantity: self.quantity,
            tiers: self.tiers.clone(),
            any_quantity: false,
            identity: self.identity,
        }
    }
}

/// Finds the buyer's reservation for the same request, or else the one that is on hold. The
/// deferred queue is not searched.
pub async fn find_earlier(
    db: &Db,
    concert_id: i32,
    user: UserHash,
    request_id: Uuid,
) -> Result<Option<EarlierReservation>, DbError> {
    let row = db.query_opt(EARLIER.sql, &[&concert_id, &user.to_uuid(), &request_id]).await?;
    row.map(|row| earlier_reservation(&row, user)).transpose()
}

/// Reads a row of a buyer's reservation.
pub fn earlier_reservation(row: &Row, user: UserHash) -> Result<EarlierReservation, DbError> {
    Ok(EarlierReservation {
        entry: row.entry()?,
        arrival_ms: row.number("arrival_ms"),
        user,
        quantity: u8::try_from(row.small("quantity"))
            .map_err(|_| DbError::Corrupt("a quantity beyond 255".into()))?,
        tiers: row.tiers(),
        identity: row.identity(),
        signed_id: row.get("signed_id"),
    })
}

/// Counts the tickets that the buyer holds or has bought.
pub async fn count_tickets(db: &Db, concert_id: i32, user: UserHash) -> Result<u64, DbError> {
    Ok(to_u64(db.query_one(TICKETS_OF_USER.sql, &[&concert_id, &user.to_uuid()]).await?.get(0)))
}
