//! The concert lock: the row that every transaction locks first when it moves tickets of a concert.
//! This row also counts those transactions (the commit sequence) and stores why the concert is
//! halted.
//!
//! [`lock`] refuses to continue if the concert is halted, if the database is older than the commit
//! sequence noted outside it, or, under arbiters, if this is not the registered database. These
//! checks run inside the transaction, because a pooled connection does not notice that its server
//! was replaced.

use crate::db::{ConcertClient, Db, DbError, ReadColumns as _, query_opt, to_i64, to_u64};
use deadpool_postgres::Transaction;
use futures::future::BoxFuture;
use region_api::ConcertName;
use serde_json::{Value, json};
use std::time::Duration;
use tokio_postgres::Row;

/// A node's knowledge from outside the database. A transaction is refused if the database does not
/// match it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct FencingToken {
    /// The highest commit sequence noted for the concert.
    pub commit_seq: u64,
    /// Under arbiters, the epoch under which this node works (0 before it knows one); `None` in a
    /// standalone region.
    pub epoch: Option<u64>,
}

/// Provides fencing tokens.
pub trait FencingSource {
    /// Returns the current token for a concert.
    fn fencing_token(&self, concert_id: i32) -> FencingToken;

    /// Fails while a setting of PostgreSQL or Redis stops sales.
    fn check_may_sell(&self) -> Result<(), DbError> {
        Ok(())
    }
}

/// Accepts every database: for tools and tests without rollback guard and arbiters.
#[derive(Debug, Clone, Copy)]
pub struct NoFencing;

impl FencingSource for NoFencing {
    fn fencing_token(&self, _: i32) -> FencingToken {
        FencingToken::default()
    }
}

/// Proof that a transaction holds the concert lock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConcertLock {
    /// Commit sequence of this transaction, for its ledger rows and, after the commit, for the
    /// rollback guard.
    pub commit_seq: i64,
}

/// Result of a transaction that processes a batch of rows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CommittedBatch {
    /// Commit sequence of the concert after the transaction.
    pub commit_seq: u64,
    /// Number of rows; 0 if nothing was written.
    pub rows: u64,
}

impl ConcertLock {
    /// Result of a transaction that is committed only if it processed rows.
    pub fn batch_of(self, rows: u64) -> CommittedBatch {
        CommittedBatch { commit_seq: to_u64(self.commit_seq) - u64::from(rows == 0), rows }
    }
}

/// Columns of a row `l` of `concert_lock` that [`check_permission`] reads. As a subquery, the
/// identity is read once for all rows.
#[macro_export]
macro_rules! permission_columns {
    () => {
        "l.commit_seq, l.halt_reason, l.epoch, l.registered_identity, l.halted_identity,
         CASE WHEN num_nonnulls(l.registered_identity, l.halted_identity) > 0
             THEN (SELECT database_identity()) END
             AS identity,
         CASE WHEN l.halted_identity IS NOT NULL
             THEN (SELECT halt_text FROM region) END AS halt_text"
    };
}

/// SQL expression for the reason why a row `l` of `concert_lock` is halted: the region's reason, or
/// the concert's own.
macro_rules! halt_reason {
    () => {
        "coalesce(CASE WHEN l.halted_identity IS NOT NULL
             AND l.halted_identity = database_identity()
                       THEN (SELECT halt_text FROM region) END, l.halt_reason)"
    };
}
pub(crate) use halt_reason;
pub use permission_columns;

/// The statement of [`lock`]. Its parameter is an array of concert ids.
pub const LOCK_ALL: &str = concat!(
    "UPDATE concert_lock l SET commit_seq = commit_seq + 1 WHERE concert_id = ANY ($1) RETURNING ",
    permission_columns!(),
    ", concert_id"
);
const LOCK_UNCHECKED: &str = "SELECT FROM concert_lock WHERE concert_id = $1 FOR NO KEY UPDATE";
const READ_PERMISSION: &str =
    concat!("SELECT ", permission_columns!(), " FROM concert_lock l WHERE concert_id = $1");

/// Takes the concert lock until the end of the transaction and returns the next commit sequence.
/// After an error, roll back.
pub fn lock<'a>(
    tx: &'a Transaction<'_>,
    concert_id: i32,
    token: FencingToken,
) -> BoxFuture<'a, Result<ConcertLock, DbError>> {
    Box::pin(async move {
        let row = query_opt(tx, LOCK_ALL, &[&[concert_id].as_slice()]).await?;
        check_lock_row(concert_id, &row.ok_or(DbError::NoConcert)?, token)
    })
}

/// Like [`lock`], for loops over several concerts: fails with [`DbError::is_busy`] if a transaction
/// ahead of it takes longer than `wait_max`. Later statements have no such limit. Such a loop takes
/// its connection from [`Db::client`], because the wait for a turn is longer.
pub fn lock_within<'a>(
    tx: &'a Transaction<'_>,
    concert_id: i32,
    token: FencingToken,
    wait_max: Duration,
) -> BoxFuture<'a, Result<ConcertLock, DbError>> {
    Box::pin(async move {
        limit_waits(tx, wait_max).await?;
        let locked = lock(tx, concert_id, token).await?;
        tx.batch_execute("SET LOCAL lock_timeout TO DEFAULT").await?;
        Ok(locked)
    })
}

/// Lets the transaction fail with [`DbError::is_busy`] if it waits longer for any lock.
pub(super) async fn limit_waits(tx: &Transaction<'_>, wait_max: Duration) -> Result<(), DbError> {
    // 0 would mean no limit.
    let limit = format!("SET LOCAL lock_timeout = {}", wait_max.as_millis().max(1));
    Ok(tx.batch_execute(&limit).await?)
}

/// Like [`Db::client_for_concert`], and also waits for the present holders of the concert lock. For
/// a transaction that first locks other rows, so that it does not keep those during a long wait.
pub fn client_after_holders(
    db: &Db,
    concert_id: i32,
) -> BoxFuture<'_, Result<ConcertClient, DbError>> {
    Box::pin(async move {
        let mut client = db.client_for_concert(concert_id).await?;
        let tx = client.transaction().await?;
        query_opt(&tx, LOCK_UNCHECKED, &[&concert_id]).await?;
        tx.rollback().await?;
        Ok(client)
    })
}

/// Makes the checks of [`lock`] without taking the lock. A sale, or a buyer who leaves the queue,
/// changes no shared counter, but an older copy of the database must not confirm that either.
pub async fn check_may_write(
    tx: &Transaction<'_>,
    concert_id: i32,
    token: FencingToken,
) -> Result<(), DbError> {
    let row = query_opt(tx, READ_PERMISSION, &[&concert_id]).await?.ok_or(DbError::NoConcert)?;
    check_permission(concert_id, &row, row.number("commit_seq"), token)
}

/// The checks of [`check_may_write`] that concern the whole region. An archived concert has no lock
/// row, but its invoices can still be corrected.
pub async fn check_region_may_write(
    tx: &Transaction<'_>,
    token: FencingToken,
) -> Result<(), DbError> {
    let select = "SELECT epoch, registered_identity, halted_identity, halt_text,
                         database_identity() AS identity FROM region";
    let row = query_opt(tx, select, &[]).await?.ok_or(DbError::Unregistered)?;
    check_region_not_halted(&row)?;
    check_registration(&row, token)
}

/// Checks a row that [`LOCK_ALL`] returned.
pub fn check_lock_row(
    concert_id: i32,
    row: &Row,
    token: FencingToken,
) -> Result<ConcertLock, DbError> {
    let commit_seq: i64 = row.get("commit_seq");
    check_permission(concert_id, row, to_u64(commit_seq - 1), token)?;
    Ok(ConcertLock { commit_seq })
}

/// Checks a row with [`permission_columns`]. `found` is the commit sequence before this
/// transaction.
pub fn check_permission(
    concert_id: i32,
    row: &Row,
    found: u64,
    token: FencingToken,
) -> Result<(), DbError> {
    if common::fail_points::is_switched_off("fencing.rollback_guard") {
        return Ok(());
    }
    check_region_not_halted(row)?;
    if let Some(why) = row.get("halt_reason") {
        return Err(DbError::Halted { concert_id, why });
    }
    if found < token.commit_seq {
        return Err(DbError::DatabaseRolledBack { concert_id, found, noted_seq: token.commit_seq });
    }
    check_registration(row, token)
}

fn check_region_not_halted(row: &Row) -> Result<(), DbError> {
    let (halted, identity): (Option<&str>, Option<&str>) =
        (row.get("halted_identity"), row.get("identity"));
    if halted.is_none() || halted != identity {
        return Ok(());
    }
    // Missing if the region was halted while this transaction waited for the lock.
    let why: Option<String> = row.get("halt_text");
    let why = why.unwrap_or_else(|| "the arbiters refused this database".to_owned());
    Err(DbError::RegionHalted { why })
}

/// Checks that the registered database is this one, and that the node knows its epoch.
fn check_registration(row: &Row, token: FencingToken) -> Result<(), DbError> {
    let (registered, identity): (Option<&str>, Option<&str>) =
        (row.get("registered_identity"), row.get("identity"));
    let is_registered = registered.is_some() && registered == identity;
    match token.epoch {
        None if registered.is_none() => Ok(()),
        Some(epoch) if is_registered && row.number_or_null("epoch") == Some(epoch) => Ok(()),
        Some(_) if is_registered => Err(DbError::OtherEpoch),
        _ => Err(DbError::Unregistered),
    }
}

/// Halts a concert durably whose database was found below `noted_seq`. An earlier reason is kept.
/// Does nothing if an operator has accepted the database since. A higher sequence alone does not
/// show that: a node that noted less raises it.
pub async fn halt_unless_accepted(
    db: &Db,
    concert_id: i32,
    noted_seq: u64,
    why: &str,
) -> Result<(), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    // A statement of its own, so that the next one sees an acceptance for which it has waited.
    tx.execute(LOCK_UNCHECKED, &[&concert_id]).await?;
    let set = "UPDATE concert_lock SET halt_reason = $2
               WHERE concert_id = $1 AND halt_reason IS NULL AND (commit_seq <= $3 OR NOT EXISTS (
                   SELECT FROM operator_action a JOIN concert c ON c.concert = a.details->>'concert'
                   WHERE c.concert_id = $1 AND a.action = 'accept database'
                     AND (a.details->>'commit_seq_after')::bigint > $3))";
    tx.execute(set, &[&concert_id, &why, &to_i64(noted_seq)]).await?;
    Ok(tx.commit().await?)
}

/// Returns the commit sequence and the reason why the concert is halted, if it is.
pub async fn read(db: &Db, concert_id: i32) -> Result<(u64, Option<String>), DbError> {
    let select = "SELECT commit_seq, halt_reason FROM concert_lock WHERE concert_id = $1";
    let row = db.query_opt(select, &[&concert_id]).await?.ok_or(DbError::NoConcert)?;
    Ok((row.number("commit_seq"), row.get("halt_reason")))
}

/// An operator accepts this database as it is: the commit sequence is raised above `noted_seq`, and
/// the concert is no longer halted. Returns the concert id and the new commit sequence.
pub async fn accept(
    db: &Db,
    concert: &ConcertName,
    noted_seq: u64,
    operator: &str,
) -> Result<(i32, u64), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let select = "SELECT l.concert_id, l.commit_seq, l.halt_reason
                  FROM concert_lock l JOIN concert c USING (concert_id)
                  WHERE c.concert = $1 FOR NO KEY UPDATE OF l";
    let row = tx.query_opt(select, &[&concert.as_str()]).await?.ok_or(DbError::NoConcert)?;
    let (concert_id, found): (i32, u64) = (row.get("concert_id"), row.number("commit_seq"));
    let accepted = found.max(noted_seq) + 1;
    let update =
        "UPDATE concert_lock SET commit_seq = $2, halt_reason = NULL WHERE concert_id = $1";
    tx.execute(update, &[&concert_id, &to_i64(accepted)]).await?;
    // The lost database may have issued further numbers of the series.
    tx.execute("UPDATE invoice_series SET ended_at = now() WHERE ended_at IS NULL", &[]).await?;
    let details = json!({
        "concert": concert, "halt_reason": row.get::<_, Option<&str>>("halt_reason"),
        "commit_seq_before": found, "commit_seq_after": accepted, "noted_seq": noted_seq,
    });
    record_operator_action(&tx, operator, "accept database", &details).await?;
    tx.commit().await?;
    Ok((concert_id, accepted))
}

/// Records an operator's change in the audit log.
pub fn record_operator_action<'a>(
    tx: &'a Transaction<'_>,
    operator: &'a str,
    action: &'a str,
    details: &'a Value,
) -> BoxFuture<'a, Result<(), DbError>> {
    Box::pin(async move {
        let insert = "INSERT INTO operator_action (operator, action, details) VALUES ($1, $2, $3)";
        tx.execute(insert, &[&operator, &action, details]).await?;
        Ok(())
    })
}

/// Like [`record_operator_action`], for an action that has no transaction.
pub async fn record_action_alone(
    db: &crate::db::Db,
    operator: &str,
    action: &str,
    details: &Value,
) -> Result<(), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    record_operator_action(&tx, operator, action, details).await?;
    Ok(tx.commit().await?)
}
