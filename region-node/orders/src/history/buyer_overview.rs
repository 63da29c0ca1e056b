//! Reads all reservations of a buyer, whatever their concert.

use inventory::catalog::buyer_reservations::earlier_reservation;
use region_api::{ConcertName, RegionName, ReservationId, UserHash};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, to_i64};
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    RESERVATIONS_OF_BUYER finds ["reservation_request(concert_id, user_hash)"] = "
SELECT c.concert, r.entry, r.arrival_ms, r.user_hash, r.quantity, r.identity_hash,
       ARRAY[coalesce(r.tier, 0::smallint)] AS tiers, r.signed_id
FROM (SELECT concert_id, concert FROM concert WHERE has_queue ORDER BY concert_id DESC) c
CROSS JOIN unnest($1::uuid[]) u (user_hash)
CROSS JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = c.concert_id AND r.user_hash = u.user_hash AND r.state <> 'alias'
    ORDER BY r.request_id
) r
LIMIT $2";
}

/// A reservation with a row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BuyerReservation {
    /// Contents of its signed id. The only tier is the assigned one.
    pub id: ReservationId,
    /// The id as the buyer received it, if it was recorded.
    pub signed_id: Option<String>,
}

impl BuyerReservation {
    pub(crate) fn read(region: &RegionName, row: &Row) -> Result<Self, DbError> {
        let concert = ConcertName::new(row.get("concert"))
            .map_err(|error| DbError::Corrupt(error.to_string()))?;
        let reservation = earlier_reservation(row, row.user())?;
        let id = reservation.id(region.clone(), concert);
        Ok(Self { id, signed_id: reservation.signed_id })
    }
}

/// Loads the reservations of a buyer, at most `most`. `users`: the buyer's hashes.
pub async fn load(
    db: &Db,
    region: &RegionName,
    users: &[UserHash],
    most: usize,
) -> Result<Vec<BuyerReservation>, DbError> {
    let users: Vec<Uuid> = users.iter().map(|user| user.to_uuid()).collect();
    let rows = db.query(RESERVATIONS_OF_BUYER.sql, &[&users, &to_i64(most as u64)]).await?;
    rows.iter().map(|row| BuyerReservation::read(region, row)).collect()
}
