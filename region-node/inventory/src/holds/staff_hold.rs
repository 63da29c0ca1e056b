//! Holds tickets for the box office without the queue, whatever the state of the sale.
//!
//! The transaction writes the same rows as the allocator's, under the same concert lock, so it
//! cannot oversell. Its entry is in no queue: see [`Entry::of_staff`].
//!
//! The sale stays closed or paused for buyers. `verify` exempts the entry's shard, 2047, from
//! cursors, limits and draws, and requires that staff have sold it.
//!
//! While it lacks tickets, the request has a row in `staff_demand`. The region reports that like a
//! waiting buyer, so the arbiters move tickets as usual, and their first grant creates missing
//! pools.

use crate::fencing::services::{RegionServices, RegionServicesError};
use crate::limits::STAFF_HOLD;
use deadpool_postgres::Transaction;
use region_api::{Entry, IdentityHash, ProductNo, TierNo, UserHash};
use store::concerts::ConcertRow;
use store::concerts::concert_lock::{self, FencingSource as _};
use store::concerts::snapshot::{self, TierStock};
use store::db::statements::statements;
use store::db::{DbError, ReadColumns as _, execute, query, query_one, query_opt, to_i16, to_u64};
use store::seat_maps::filled_from_middle;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

statements! {
    /// A change of the concert also locks this row before it takes the concert lock.
    LOCK_DEFINITION finds [] = "
SELECT version, settling_since IS NOT NULL AS is_settling FROM concert WHERE concert_id = $1
FOR SHARE";

    /// Of the scarcest among the pools `$2`.
    FREE_TICKETS finds [] = "
SELECT granted - returned - held_in + released + refunded AS available,
       packed_seats(free_seats) AS free_seats
FROM quota WHERE concert_id = $1 AND tier = ANY ($2) ORDER BY available LIMIT 1";

    LAST_ENTRY finds ["reservation_pkey(concert_id)"] = "
SELECT entry FROM reservation WHERE concert_id = $1 ORDER BY entry DESC LIMIT 1";

    /// Changes nothing if the same request has a reservation. Leaves `last_served_arrival_ms`,
    /// which tells buyers how far the queue has got.
    INSERT_STAFF_HOLD finds [] = "
WITH held AS (
    INSERT INTO reservation (concert_id, commit_seq, entry, user_hash, request_id, identity_hash,
        tier, quantity, amount, first_seat, pools, state, arrival_ms, held_at, hold_expires_at)
    VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $12, 'held',
        floor(extract(epoch FROM now()) * 1000), now(), now() + make_interval(secs => $11))
    ON CONFLICT DO NOTHING
    RETURNING coalesce(pools, ARRAY[tier]) AS pools, quantity,
        multirange(seat_run(first_seat, quantity)) AS seats
), ledger_rows AS (
    INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets, seats)
    SELECT $1, $2, 'hold', unnest(pools), $3, quantity, seats FROM held
)
UPDATE quota q SET held_in = q.held_in + held.quantity, free_seats = q.free_seats - held.seats
FROM held WHERE q.concert_id = $1 AND q.tier = ANY (held.pools)";
}

/// The tickets that staff ask for.
#[derive(Debug, Clone, Copy)]
pub struct StaffRequest {
    /// The guest, who is new for each request.
    pub user: UserHash,
    /// The client's request id.
    pub request_id: Uuid,
    /// The guest's document, which the door checks.
    pub identity: Option<IdentityHash>,
    /// Number of the tier, pass or trip.
    pub tier: ProductNo,
    /// Number of tickets.
    pub quantity: u16,
}

/// Result of one attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StaffHoldOutcome {
    /// The request has a reservation.
    Held,
    /// The region has too few tickets, but the arbiters or an ended hold may bring more.
    Wait,
    /// No region can serve an order of more than this many tickets.
    SoldOut(u64),
    /// The concert has changed since the caller checked it.
    Outdated,
    /// The concert's settlement has begun.
    Settling,
}

/// Holds the tickets if the region has them, and if `concert` is still the current version.
pub async fn try_hold(
    services: &RegionServices,
    concert: &ConcertRow,
    request: &StaffRequest,
) -> Result<StaffHoldOutcome, RegionServicesError> {
    services.check_not_rolled_back(concert).await?;
    let outcome = run_transaction(services, concert, request).await;
    if let Err(error) = &outcome {
        services.halt_if_rolled_back(&concert.concert, error).await?;
    }
    Ok(outcome?)
}

async fn run_transaction(
    services: &RegionServices,
    concert: &ConcertRow,
    request: &StaffRequest,
) -> Result<StaffHoldOutcome, DbError> {
    let id = concert.concert_id;
    let from_middle = filled_from_middle(&services.db, concert.definition.seat_map).await?;
    let mut client = concert_lock::client_after_holders(&services.db, id).await?;
    let tx = client.transaction().await?;
    let current = query_one(&tx, LOCK_DEFINITION.sql, &[&id]).await?;
    if current.get::<_, bool>("is_settling") {
        return Ok(StaffHoldOutcome::Settling);
    }
    if current.number("version") != concert.version {
        return Ok(StaffHoldOutcome::Outdated);
    }

    let product = concert.definition.product(request.tier);
    let Some(product) = product else { return Ok(StaffHoldOutcome::Outdated) };
    let pools: Vec<i16> = product.pools.iter().copied().map(i16::from).collect();

    let commit_seq = concert_lock::lock(&tx, id, services.fencing_token(id)).await?.commit_seq;
    let (tier, quantity) = (to_i16(request.tier), request.quantity);
    let free = query_one(&tx, FREE_TICKETS.sql, &[&id, &pools]).await?;
    let seats = free.seats("free_seats")?;
    let run = seats.as_ref().and_then(|seats| seats.best_run_in(quantity.into(), &from_middle));
    if free.number("available") < u64::from(quantity) || (seats.is_some() && run.is_none()) {
        return judge_shortage(&tx, id, &product.pools, quantity).await;
    }

    let entry = next_entry(&tx, id, to_u64(commit_seq)).await?;
    let price = product.body.price.amount;
    let values: [&(dyn ToSql + Sync); 12] = [
        &id,
        &commit_seq,
        &entry.to_i64(),
        &request.user.to_uuid(),
        &request.request_id,
        &request.identity.map(IdentityHash::to_uuid),
        &tier,
        &to_i16(quantity),
        &(price * i64::from(quantity)),
        &run.map(|run| run.first.cast_signed()),
        &STAFF_HOLD.as_secs_f64(),
        &(!product.is_tier()).then_some(pools),
    ];
    if execute(&tx, INSERT_STAFF_HOLD.sql, &values).await? > 0 {
        tx.commit().await?;
        services.note_commit_seq(id, to_u64(commit_seq));
    }
    Ok(StaffHoldOutcome::Held)
}

async fn judge_shortage(
    tx: &Transaction<'_>,
    concert_id: i32,
    pools: &[TierNo],
    quantity: u16,
) -> Result<StaffHoldOutcome, DbError> {
    let rows = query(tx, snapshot::STOCK, &[&concert_id]).await?;
    let stock: Vec<TierStock> = rows.iter().map(TierStock::read).collect();
    Ok(match TierStock::of_pools(&stock, pools).largest_future_order() {
        Some(most) if most < u64::from(quantity) => StaffHoldOutcome::SoldOut(most),
        _ => StaffHoldOutcome::Wait,
    })
}

/// The commit sequence does not repeat after a restore, unlike a count of the orders. Only the
/// copied orders of a continued region can be ahead of it.
async fn next_entry(
    tx: &Transaction<'_>,
    concert_id: i32,
    commit_seq: u64,
) -> Result<Entry, DbError> {
    let last = query_opt(tx, LAST_ENTRY.sql, &[&concert_id]).await?;
    let last = last.map(|row| row.entry()).transpose()?.filter(|entry| entry.is_of_staff());
    let sequence = commit_seq.max(last.map_or(0, Entry::sequence) + 1);
    Entry::of_staff(sequence).ok_or_else(|| DbError::Corrupt("the commit sequence".to_owned()))
}
