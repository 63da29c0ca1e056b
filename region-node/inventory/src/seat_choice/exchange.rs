//! Exchanges the seats of a hold for seats that are free in this region.
//!
//! Invariant: one transaction releases the old seats and holds the new ones, so a refusal or a
//! failure leaves the hold as it was. The hold's end, its price and all counters stay.
//!
//! It locks concert and reservation, and writes a `release` and a `hold` row. `verify` allows one
//! more `hold` row for each exchange. No counter includes these two rows, so reports, metrics and
//! the measured demand show no second hold.
//!
//! The box office holds, exchanges and sells, and cancels the hold if the exchange fails. After a
//! restore, the copy of a sale decides its seats. A restored hold without a copy has those of the
//! backup.

use crate::fencing::services::{RegionServices, RegionServicesError};
use crate::limits::{EXCHANGES_PER_HOLD_MAX, WISHES_PER_HOLD_MAX};
use common::http::Refusal;
use region_api::{Code, Entry, SeatRun, SeatSet};
use sale::seat_choice::surroundings;
use store::concerts::ConcertRow;
use store::concerts::concert_lock::{self, FencingSource as _};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, SeatColumn, execute, query_opt, to_u64};
use tokio_postgres::Row;

statements! {
    /// Storing a payment and a sale take the same lock.
    LOCK_HOLD finds ["reservation_pkey(concert_id, entry)"] = "
SELECT FROM reservation WHERE concert_id = $1 AND entry = $2 FOR NO KEY UPDATE";

    /// Of the region's seats only those in `$3`, because a stadium has thousands of runs.
    READ_HOLD finds ["reservation_pkey(concert_id, entry)"] = "
SELECT r.state = 'held' AND r.hold_expires_at > now() AS is_held,
       r.intent IS NOT NULL AS has_payment, r.first_seat, r.quantity,
       coalesce(r.exchanges, 0::smallint) AS exchanges,
       CASE WHEN r.wish_until > now() THEN r.wished_seat END AS wished_seat,
       q.owned_seats * $3::int4multirange AS owned_seats, q.free_seats * $3 AS free_seats
FROM (SELECT * FROM reservation WHERE concert_id = $1 AND entry = $2 LIMIT 1) r
JOIN quota q ON q.concert_id = $1 AND q.tier = r.tier";

    /// `$4` are the old seats and `$5` the new ones. They may overlap, so the release comes first.
    /// The report shows the change in other regions.
    EXCHANGE finds ["reservation_pkey(concert_id, entry)"] = "
WITH hold AS (
    UPDATE reservation SET first_seat = lower($5::int4multirange), commit_seq = $3,
        exchanges = coalesce(exchanges, 0) + 1, wished_seat = NULL, wish_until = NULL,
        changed_at = now()
    WHERE concert_id = $1 AND entry = $2
    RETURNING tier, quantity
), ledger_rows AS (
    INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets, seats)
    VALUES ($1, $3, 'release', (SELECT tier FROM hold), $2, (SELECT quantity FROM hold), $4),
           ($1, $3, 'hold', (SELECT tier FROM hold), $2, (SELECT quantity FROM hold), $5)
)
UPDATE quota q SET free_seats = $4 + q.free_seats - $5
FROM hold WHERE q.concert_id = $1 AND q.tier = hold.tier
RETURNING pg_notify('report_requested', '')";
}

/// The seats that a hold is to get.
#[derive(Debug, Clone, Copy)]
pub struct ChosenSeats {
    /// The hold's concert.
    pub concert_id: i32,
    /// The entry of its row.
    pub entry: Entry,
    /// As many seats of its tier as it has now.
    pub run: SeatRun,
}

/// Why a hold keeps its seats.
#[derive(Debug, thiserror::Error)]
pub enum SeatExchangeError {
    /// The reservation has no seats on hold.
    #[error("only a held reservation with seats can have other seats")]
    NotHeld,
    /// The seats are final.
    #[error("the payment is begun, so the seats cannot be changed any more")]
    PaymentBegun,
    /// Another request of this hold waits for its seats.
    #[error("an earlier choice still waits for its seats; try again in a few seconds")]
    OtherWish,
    /// The hold has used up its exchanges.
    #[error("a hold can change its seats {} times", EXCHANGES_PER_HOLD_MAX)]
    TooManyExchanges,
    /// The hold has used up its wishes.
    #[error("a hold can ask for seats {} times", WISHES_PER_HOLD_MAX)]
    TooManyWishes,
    /// Somebody else was faster.
    #[error("one of these seats is held or sold")]
    Taken,
    /// See [`DbError`].
    #[error(transparent)]
    Db(#[from] DbError),
    /// See [`RegionServicesError`].
    #[error(transparent)]
    Services(#[from] RegionServicesError),
}

impl From<SeatExchangeError> for Refusal {
    fn from(error: SeatExchangeError) -> Self {
        use SeatExchangeError as Why;
        let code = match error {
            Why::Db(error) => return store::db::write_error(error),
            Why::Services(error) => return error.into(),
            Why::NotHeld | Why::PaymentBegun | Why::OtherWish => Code::Conflict,
            Why::TooManyExchanges | Why::TooManyWishes => Code::RateLimited,
            Why::Taken => Code::SeatTaken,
        };
        Self::new(code, error.to_string())
    }
}

/// The region's seats around a choice that it has no reason to refuse.
#[derive(Debug, Clone)]
pub struct NearbySeats {
    /// The present seats of the hold.
    pub held: SeatRun,
    /// Free, held or sold here.
    pub owned: SeatSet,
    /// Free here, or among `held`.
    pub free: SeatSet,
}

impl NearbySeats {
    fn read(row: Option<Row>, wanted: SeatRun) -> Result<Self, SeatExchangeError> {
        let row = row.filter(|row| row.get("is_held")).ok_or(SeatExchangeError::NotHeld)?;
        let first = row.seat("first_seat").ok_or(SeatExchangeError::NotHeld)?;
        let held = SeatRun::new(first, row.small("quantity").into());
        let owned = row.seats("owned_seats")?.unwrap_or_default();
        let free = row.seats("free_seats")?.unwrap_or_default().union(&held.into());

        if row.get("has_payment") {
            return Err(SeatExchangeError::PaymentBegun);
        }
        if row.seat("wished_seat").is_some_and(|seat| seat != wanted.first) {
            return Err(SeatExchangeError::OtherWish);
        }
        if held != wanted && row.small("exchanges") >= EXCHANGES_PER_HOLD_MAX {
            return Err(SeatExchangeError::TooManyExchanges);
        }
        if !owned.difference(&free).is_disjoint(&wanted.into()) {
            return Err(SeatExchangeError::Taken);
        }
        Ok(Self { held, owned, free })
    }
}

/// Makes the checks of [`try_exchange`] without a lock.
pub async fn inspect(db: &Db, chosen: ChosenSeats) -> Result<NearbySeats, SeatExchangeError> {
    let (entry, around) = (chosen.entry.to_i64(), SeatColumn(surroundings(chosen.run).into()));
    let row = db.query_opt(READ_HOLD.sql, &[&chosen.concert_id, &entry, &around]).await?;
    NearbySeats::read(row, chosen.run)
}

/// Gives the hold its chosen seats. Returns `false` if some are not in this region. Idempotent.
pub async fn try_exchange(
    services: &RegionServices,
    concert: &ConcertRow,
    chosen: ChosenSeats,
) -> Result<bool, SeatExchangeError> {
    services.check_not_rolled_back(concert).await?;
    let exchanged = run_transaction(services, chosen).await;
    if let Err(SeatExchangeError::Db(error)) = &exchanged {
        services.halt_if_rolled_back(&concert.concert, error).await?;
    }
    exchanged
}

async fn run_transaction(
    services: &RegionServices,
    ChosenSeats { concert_id: id, entry, run }: ChosenSeats,
) -> Result<bool, SeatExchangeError> {
    let (entry, new) = (entry.to_i64(), SeatColumn(run.into()));
    let mut client = services.db.client_for_concert(id).await?;
    let tx = client.transaction().await.map_err(DbError::from)?;
    let commit_seq = concert_lock::lock(&tx, id, services.fencing_token(id)).await?.commit_seq;
    query_opt(&tx, LOCK_HOLD.sql, &[&id, &entry]).await?;

    let row = query_opt(&tx, READ_HOLD.sql, &[&id, &entry, &new]).await?;
    let nearby = NearbySeats::read(row, run)?;
    if nearby.held == run || !nearby.free.contains_all(&new.0) {
        return Ok(nearby.held == run);
    }

    let old = SeatColumn(nearby.held.into());
    execute(&tx, EXCHANGE.sql, &[&id, &entry, &commit_seq, &old, &new]).await?;
    tx.commit().await.map_err(DbError::from)?;
    services.note_commit_seq(id, to_u64(commit_seq));

    // The old seats may complete a run for a waiting buyer.
    services.stock_returned.notify_one();
    Ok(true)
}
