//! The actions of the quota protocol as transactions: grants, returns, registration and halt. The
//! sync task calls them. Lock order: region, concert lock, quota. Only a grant locks the region
//! later, and does not wait for it.
//!
//! Invariants:
//!
//! - Late or duplicate messages, and those for another database, change nothing.
//! - A grant is raised only by an update of the newest known incarnation.
//! - Held tickets are never returned: the available stock is checked under the concert lock.
//! - A seed (first counters of a database after a write-off) never overwrites an existing row.
//! - A transaction that waited for a concert lock fails if the database was registered again or
//!   halted in the meantime.

use super::lock_wait::ConcertLockWait;
use super::seats;
use super::stored_state::{self, RegionHolderState, read_in};
use crate::concerts::concert_lock::{FencingSource, FencingToken};
use crate::concerts::seated_quota::SeatedQuota;
use crate::concerts::settlement::find_archived;
use crate::db::{
    Db, DbError, ReadColumns as _, SeatColumn, db_fail_point, execute, query_one, query_opt,
    to_i64, to_u64,
};
use deadpool_postgres::{GenericClient, Transaction};
use quota_protocol::holder::HaltReason;
use quota_protocol::message::SliceGrant;
use quota_protocol::{
    ActionEffect, ActionRefused, GrantUpdate, HolderAction, Incarnation, PoolId,
    RegistrationAccepted, SeatSet, Tickets,
};
use region_api::wire::GrantSource;
use std::collections::BTreeMap;

/// Why an action of the protocol failed.
#[derive(Debug, thiserror::Error)]
pub enum HolderError {
    /// Refused by the rules of the protocol. Nothing has changed.
    #[error(transparent)]
    Refused(#[from] ActionRefused),
    /// The message contains tickets of a tier that is not in this database. Fetch its concert
    /// first.
    #[error("pool {0} is not in this database")]
    UnknownPool(PoolId),
    /// A database error.
    #[error(transparent)]
    Db(DbError),
}

impl From<DbError> for HolderError {
    fn from(error: DbError) -> Self {
        match error {
            DbError::RegionHalted { .. } => Self::Refused(ActionRefused::Halted),
            DbError::Unregistered => Self::Refused(ActionRefused::NotRegistered),
            DbError::OtherEpoch => Self::Refused(ActionRefused::OtherEpoch),
            other => Self::Db(other),
        }
    }
}

impl From<tokio_postgres::Error> for HolderError {
    fn from(error: tokio_postgres::Error) -> Self {
        Self::Db(error.into())
    }
}

/// Result of a protocol action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActionResult {
    /// Effect on the stored state.
    pub effect: ActionEffect,
    /// Concert id and new commit sequence of each changed concert, for the rollback guard.
    pub commits: Vec<(i32, u64)>,
}

impl From<ActionEffect> for ActionResult {
    fn from(effect: ActionEffect) -> Self {
        Self { effect, commits: Vec::new() }
    }
}

/// What an update may change in one concert, by the numbers of its tiers.
#[derive(Default)]
struct ConcertGrants<'a> {
    counted: Vec<(i16, Tickets)>,
    seated: Vec<(i16, &'a SliceGrant)>,
}

/// Applies grants. They only increase. If a counter is below its floor, the database is halted.
/// Grants for unknown pools are skipped, and the caller tries them again later. `state` is a recent
/// read of the update's concerts.
pub async fn deliver(
    db: &Db,
    state: &RegionHolderState,
    update: &GrantUpdate,
    source: Option<GrantSource>,
    fencing: &impl FencingSource,
) -> Result<ActionResult, HolderError> {
    deliver_with(db, state, update, source, fencing, ConcertLockWait::InTurn).await
}

/// Like [`deliver`], with a choice of the wait.
pub async fn deliver_with(
    db: &Db,
    state: &RegionHolderState,
    update: &GrantUpdate,
    source: Option<GrantSource>,
    fencing: &impl FencingSource,
    wait: ConcertLockWait,
) -> Result<ActionResult, HolderError> {
    let update = &without_archived(db, state, update).await?;
    let mut holder = state.holder();
    let effect = holder.apply(update.epoch, &HolderAction::Deliver(update.clone()))?;
    if let ActionEffect::Halted(reason) = effect {
        return Ok(halt(db, &reason).await?.into());
    }
    let mut increases: BTreeMap<i32, ConcertGrants<'_>> = BTreeMap::new();
    for slice @ SliceGrant { pool, .. } in &update.slices {
        let before =
            state.stored.rows.get(pool).map(|row| row.counters.granted).unwrap_or_default();
        // `state` may lack the sets, so `holder` cannot decide on seats.
        let has_seats = slice.accepted.is_some();
        let is_due = match has_seats {
            true => seats::may_change(state, slice),
            false => before < slice.granted && before < holder.counters(pool).granted,
        };
        if !is_due {
            continue;
        }
        let Some((concert_id, tier)) = find_tier_for_grant(db, pool).await? else {
            tracing::debug!(%pool, "quota.granted_pool_unknown");
            continue;
        };
        let grants = increases.entry(concert_id).or_default();
        match has_seats {
            true => grants.seated.push((tier, slice)),
            false => grants.counted.push((tier, slice.granted)),
        }
    }
    let mut result = ActionResult::from(ActionEffect::Unchanged);
    let mut last_error = None;
    for (concert_id, tiers) in increases {
        let token = fencing.fencing_token(concert_id);
        match raise_grants(db, concert_id, &tiers, update, source, token, wait).await {
            Ok(Some(commit_seq)) => {
                result.effect = ActionEffect::Changed;
                result.commits.push((concert_id, commit_seq));
            }
            Ok(None) => {}
            // The other concerts still get their grants.
            Err(error) => last_error = Some(error),
        }
    }
    match last_error {
        Some(error) if result.commits.is_empty() => Err(error),
        Some(error) => {
            tracing::warn!(%error, "quota.grant_postponed");
            Ok(result)
        }
        None => Ok(result),
    }
}

/// Removes archived concerts from an update. A replaced leader may still send their floors, and
/// their missing rows must not halt the region.
async fn without_archived(
    db: &Db,
    state: &RegionHolderState,
    update: &GrantUpdate,
) -> Result<GrantUpdate, DbError> {
    let without_row = update.slices.iter().filter(|it| !state.stored.rows.contains_key(&it.pool));
    let names: Vec<&str> = without_row.map(|slice| slice.pool.concert.as_str()).collect();
    let mut update = update.clone();
    if !names.is_empty() {
        let archived = find_archived(db, &names).await?;
        update.slices.retain(|it| !archived.iter().any(|name| name == it.pool.concert.as_str()));
    }
    Ok(update)
}

/// The unused time of a gate shrinks as its share of the rate grows: the region that had these
/// places before has used that time.
const RAISE_GRANT: &str = "
WITH before AS (
    SELECT granted FROM quota
    WHERE concert_id = $1 AND tier = $2 AND granted < $3 AND owned_seats IS NULL FOR NO KEY UPDATE
), raised AS (
    UPDATE quota q SET granted = $3, admitted_until =
        now() - (now() - q.admitted_until) * ((q.granted - q.returned)::float8 / ($3 - q.returned))
    FROM before WHERE q.concert_id = $1 AND q.tier = $2
)
INSERT INTO ledger (concert_id, commit_seq, kind, tier, tickets, granted_by)
SELECT $1, $4, 'grant', $2, ($3 - before.granted)::integer, $5 FROM before";

/// Raises the grants of one concert. Returns the commit sequence, or `None` if the update is
/// outdated or changes nothing.
async fn raise_grants(
    db: &Db,
    concert_id: i32,
    tiers: &ConcertGrants<'_>,
    update: &GrantUpdate,
    source: Option<GrantSource>,
    token: FencingToken,
    wait: ConcertLockWait,
) -> Result<Option<u64>, HolderError> {
    let mut client = wait.client(db, concert_id).await?;
    let tx = client.transaction().await?;
    if !is_current(&tx, update, "").await? {
        return Ok(None);
    }
    let token = FencingToken { epoch: Some(update.epoch.get()), ..token };
    let locked = wait.lock(&tx, concert_id, token).await?;
    // The shared lock prevents `observe` from storing a newer incarnation during this transaction.
    // Heartbeats write that row too, so it stays free during the wait for the concert. `NOWAIT`
    // prevents a deadlock with a registration or a halt.
    if !is_current(&tx, update, "FOR SHARE NOWAIT").await? {
        return Ok(None);
    }

    let has_moved_seats =
        seats::deliver(&tx, concert_id, locked.commit_seq, &tiers.seated, update, source).await?;
    let (mut raised, source) = (0, source.map(|source| serde_json::json!(source)));
    for (tier, granted) in &tiers.counted {
        let granted = to_i64(granted.get());
        raised +=
            execute(&tx, RAISE_GRANT, &[&concert_id, tier, &granted, &locked.commit_seq, &source])
                .await?;
    }
    if raised == 0 && !has_moved_seats {
        return Ok(None);
    }
    db_fail_point!("quota.deliver.before_commit");
    tx.commit().await?;
    db_fail_point!("quota.deliver.after_commit");
    Ok(Some(to_u64(locked.commit_seq)))
}

/// Whether an update belongs to the registration and the newest known incarnation.
async fn is_current(
    tx: &Transaction<'_>,
    update: &GrantUpdate,
    locking: &str,
) -> Result<bool, DbError> {
    let select = format!(
        "SELECT incarnation = $1 AND registered_incarnation = $1 AND epoch = $2
         FROM region {locking}"
    );
    let (incarnation, epoch) = (to_i64(update.incarnation.get()), to_i64(update.epoch.get()));
    let row = query_one(tx, &select, &[&incarnation, &epoch]).await?;
    Ok(row.get::<_, Option<bool>>(0) == Some(true))
}

const AVAILABLE: &str = "
SELECT granted, granted - returned - held_in + released + refunded AS available, free_seats
FROM quota WHERE concert_id = $1 AND tier = $2 FOR NO KEY UPDATE";

const RETURN_TICKETS: &str = "
WITH counter AS (UPDATE quota SET returned = returned + $3 WHERE concert_id = $1 AND tier = $2)
INSERT INTO ledger (concert_id, commit_seq, kind, tier, tickets) VALUES ($1, $4, 'return', $2, $5)";

/// Returns exactly `tickets` tickets of a pool, or fails. Of seats, the worst ones go.
pub async fn return_tickets(
    db: &Db,
    pool: &PoolId,
    tickets: Tickets,
    fencing: &impl FencingSource,
) -> Result<ActionResult, HolderError> {
    return_tickets_with(db, pool, tickets, fencing, ConcertLockWait::InTurn).await
}

/// Like [`return_tickets`], with a choice of the wait.
pub async fn return_tickets_with(
    db: &Db,
    pool: &PoolId,
    tickets: Tickets,
    fencing: &impl FencingSource,
    wait: ConcertLockWait,
) -> Result<ActionResult, HolderError> {
    let found = find_tier(&db.client().await?, pool).await?;
    let (concert_id, tier) = found.ok_or(ActionRefused::NoRow)?;
    let mut client = wait.client(db, concert_id).await?;
    let tx = client.transaction().await?;
    let locked = wait.lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    let row = query_one(&tx, AVAILABLE, &[&concert_id, &tier]).await?;
    let (granted, available): (i64, i64) = (row.get("granted"), row.get("available"));
    let requested = to_i64(tickets.get());
    if granted == 0 {
        return Err(ActionRefused::NoRow.into());
    }
    if requested == 0 {
        return Err(ActionRefused::NothingAsked.into());
    }
    if available < requested {
        return Err(ActionRefused::TooFew(stored_state::tickets(available)?).into());
    }
    let ledger_tickets = i32::try_from(requested)
        .map_err(|_| DbError::Corrupt("a return of more than 2^31 tickets".into()))?;
    let commit_seq = locked.commit_seq;
    if let Some(free) = row.seats("free_seats")? {
        let quota = SeatedQuota { tx: &tx, concert_id, tier, commit_seq };
        seats::give_up(&quota, pool, free.highest(tickets.get())).await?;
    } else {
        execute(
            &tx,
            RETURN_TICKETS,
            &[&concert_id, &tier, &requested, &commit_seq, &ledger_tickets],
        )
        .await?;
    }
    db_fail_point!("quota.return.before_commit");
    tx.commit().await?;
    db_fail_point!("quota.return.after_commit");
    Ok(ActionResult {
        effect: ActionEffect::Changed,
        commits: vec![(concert_id, to_u64(locked.commit_seq))],
    })
}

/// Stores the incarnation of the arbiters. Messages of earlier incarnations are ignored from now
/// on.
pub async fn observe(db: &Db, incarnation: Incarnation) -> Result<ActionEffect, DbError> {
    let set = "UPDATE region SET incarnation = $1 WHERE incarnation < $1";
    let changed = db.execute(set, &[&to_i64(incarnation.get())]).await?;
    Ok(if changed > 0 { ActionEffect::Changed } else { ActionEffect::Unchanged })
}

/// Stores a registration. Tickets can move only after that. An empty database also stores the
/// seeds.
pub async fn adopt(
    db: &Db,
    registration: &RegistrationAccepted,
) -> Result<ActionResult, HolderError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    tx.execute("SELECT FROM region FOR NO KEY UPDATE", &[]).await?;
    let state = read_in(&tx).await?;
    let mut holder = state.holder();
    let effect = holder.apply(registration.epoch, &HolderAction::Adopt(registration.clone()))?;
    if effect != ActionEffect::Changed {
        return Ok(effect.into());
    }
    let (epoch, identity) = (to_i64(registration.epoch.get()), registration.identity.to_string());
    let incarnation = to_i64(registration.incarnation.get());
    let update = "UPDATE region SET incarnation = $1, registered_incarnation = $1, epoch = $2,
                      registered_identity = $3";
    tx.execute(update, &[&incarnation, &epoch, &identity]).await?;
    lock_all_concerts(&tx).await?;
    if state.holder().is_continuing() {
        // The stored stock of all regions may still count lost sales.
        let resume = "UPDATE region SET halt_reason = NULL, halt_text = NULL,
                          halted_identity = NULL, stock_confirmed_at = NULL;
                      UPDATE concert_lock SET halted_identity = NULL";
        tx.batch_execute(resume).await?;
    }
    let update =
        "UPDATE concert_lock SET commit_seq = commit_seq + 1, epoch = $1, registered_identity = $2
                  RETURNING concert_id, commit_seq";
    let locked = tx.query(update, &[&epoch, &identity]).await?;
    let commit_seqs: BTreeMap<i32, i64> =
        locked.iter().map(|row| (row.get("concert_id"), row.get("commit_seq"))).collect();
    if state.stored.registration.is_none() {
        for (pool, row) in
            holder.rows().iter().filter(|(pool, _)| !state.stored.rows.contains_key(pool))
        {
            let seats = holder.seats(pool).map(|seats| seats.owned.clone());
            insert_seed(&tx, pool, row.counters.granted, row.seeded, seats, &commit_seqs).await?;
        }
    }
    // The rollback guard keeps a file per concert. One that never had tickets here needs none.
    let stocked = tx.query("SELECT DISTINCT concert_id FROM quota WHERE granted > 0", &[]).await?;
    db_fail_point!("quota.adopt.before_commit");
    tx.commit().await?;
    db_fail_point!("quota.adopt.after_commit");
    Ok(ActionResult {
        effect,
        commits: stocked
            .iter()
            .filter_map(|row| commit_seqs.get_key_value(&row.get::<_, i32>(0)))
            .map(|(concert_id, commit_seq)| (*concert_id, to_u64(*commit_seq)))
            .collect(),
    })
}

/// Creates the first row of a pool after a write-off: `sold` tickets were sold by lost databases,
/// the rest was returned. Only the `seats` that stay sold are known, so the ledger names no others.
async fn insert_seed(
    tx: &Transaction<'_>,
    pool: &PoolId,
    granted: Tickets,
    sold: Tickets,
    seats: Option<SeatSet>,
    commit_seqs: &BTreeMap<i32, i64>,
) -> Result<(), HolderError> {
    let unknown = || HolderError::UnknownPool(*pool);
    let (concert_id, tier) = find_tier(tx, pool).await?.ok_or_else(unknown)?;
    let commit_seq = commit_seqs.get(&concert_id).ok_or_else(unknown)?;
    let (granted, sold) = (to_i64(granted.get()), to_i64(sold.get()));
    tx.execute(
        "WITH seeded AS (
            UPDATE quota SET granted = $3, returned = $3::bigint - $4::bigint, held_in = $4,
                sold = $4, seeded = $4, owned_seats = coalesce($6, owned_seats),
                free_seats = coalesce($6 - $6, free_seats)
            WHERE concert_id = $1 AND tier = $2 AND granted = 0 RETURNING tier
        )
        INSERT INTO ledger (concert_id, commit_seq, kind, tier, tickets, seats)
        SELECT $1, $5, l.kind::ledger_kind, $2, l.tickets::integer, l.seats
        FROM seeded, (
            VALUES ('grant', $3::bigint, $6), ('return', $3::bigint - $4::bigint, $6 - $6)
        ) l (kind, tickets, seats)
        WHERE l.tickets > 0",
        &[&concert_id, &tier, &granted, &sold, commit_seq, &seats.map(SeatColumn)],
    )
    .await?;
    Ok(())
}

/// Halts this database permanently. An earlier reason is kept.
pub async fn halt(db: &Db, reason: &HaltReason) -> Result<ActionEffect, DbError> {
    if common::fail_points::is_switched_off("fencing.rollback_guard") {
        return Ok(ActionEffect::Unchanged);
    }
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let stored =
        serde_json::to_value(reason).map_err(|error| DbError::Corrupt(error.to_string()))?;
    tx.execute(
        "UPDATE region SET halt_reason = $1, halt_text = $2, halted_identity = database_identity()
         WHERE halted_identity IS DISTINCT FROM database_identity()",
        &[&stored, &reason.to_string()],
    )
    .await?;
    lock_all_concerts(&tx).await?;
    let copy = "UPDATE concert_lock SET halted_identity = r.halted_identity FROM region r";
    tx.execute(copy, &[]).await?;
    tx.commit().await?;
    Ok(ActionEffect::Halted(reason.clone()))
}

/// Locks all concerts, always in the same order.
pub(super) async fn lock_all_concerts(tx: &Transaction<'_>) -> Result<(), DbError> {
    tx.execute("SELECT FROM concert_lock ORDER BY concert_id FOR NO KEY UPDATE", &[]).await?;
    Ok(())
}

/// Like [`find_tier`], but a grant waits for the end of a draft, whose tiers may still be replaced.
async fn find_tier_for_grant(db: &Db, pool: &PoolId) -> Result<Option<(i32, i16)>, DbError> {
    let find = "SELECT concert_id, tier FROM tier JOIN concert USING (concert_id)
                WHERE concert = $1 AND name = $2
                    AND ((settings ? 'draft') IS NOT TRUE OR settling_since IS NOT NULL)";
    let row = db.query_opt(find, &[&pool.concert.as_str(), &pool.tier.as_str()]).await?;
    Ok(row.map(|row| (row.get("concert_id"), row.get("tier"))))
}

/// Returns the concert id and the tier number of a pool, if it exists here.
pub(super) async fn find_tier(
    client: &impl GenericClient,
    pool: &PoolId,
) -> Result<Option<(i32, i16)>, DbError> {
    let find = "SELECT concert_id, tier FROM tier JOIN concert USING (concert_id)
                WHERE concert = $1 AND name = $2";
    let row = query_opt(client, find, &[&pool.concert.as_str(), &pool.tier.as_str()]).await?;
    Ok(row.map(|row| (row.get("concert_id"), row.get("tier"))))
}
