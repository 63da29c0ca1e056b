//! The counters of a database that an operator prepares for a continuation.
//!
//! The database books grants and returns by itself. Invariant: it does so only while it is halted
//! with [`HaltReason::Continuing`], and that halt ends only when the arbiters have taken over these
//! counters. Each attempt has its own identity, so that none continues the work of another.

use super::actions::lock_all_concerts;
use super::stored_state::{parse, read};
use crate::concerts::concert_lock::record_operator_action;
use crate::db::statements::statements;
use crate::db::{Db, DbError, ReadColumns as _, SeatColumn, execute, query_one, query_opt, to_i64};
use arbiter_api::continuation::RestoredDatabase;
use deadpool_postgres::Transaction;
use quota_protocol::holder::HaltReason;
use quota_protocol::message::CurrentRegistration;
use quota_protocol::{ConcertId, DatabaseIdentity, Epoch, SeatSet};
use region_api::Timestamp;
use serde_json::json;

statements! {
    LEDGER_TIMES finds ["ledger_pkey()"] = "
SELECT coalesce((SELECT at FROM ledger ORDER BY ledger_id LIMIT 1), created_at) AS first_at,
       coalesce((SELECT at FROM ledger ORDER BY ledger_id DESC LIMIT 1), created_at) AS last_at
FROM (SELECT min(applied_on::timestamptz) AS created_at FROM refinery_schema_history) history";
}

const RETURN_FREE: &str = "
WITH free AS MATERIALIZED (
    SELECT tier, granted - returned - held_in + released + refunded AS tickets, free_seats AS seats
    FROM quota WHERE concert_id = $1
), counters AS (
    UPDATE quota q SET returned = returned + tickets, owned_seats = owned_seats - seats,
        free_seats = free_seats - seats, returning_seats = NULL
    FROM free WHERE q.concert_id = $1 AND q.tier = free.tier
        AND (tickets > 0 OR returning_seats IS NOT NULL)
)
INSERT INTO ledger (concert_id, commit_seq, kind, tier, tickets, seats)
SELECT $1, $2, 'return', tier, tickets, seats FROM free WHERE tickets > 0";

const GRANT: &str = "
WITH counters AS (
    UPDATE quota SET granted = granted + $4::bigint,
        owned_seats = owned_seats + $5::int4multirange, free_seats = free_seats + $5
    WHERE concert_id = $1 AND tier = $3 AND (owned_seats IS NULL) = ($5::int4multirange IS NULL)
        AND NOT EXISTS (SELECT FROM quota WHERE concert_id = $1 AND owned_seats && $5)
    RETURNING tier
)
INSERT INTO ledger (concert_id, commit_seq, kind, tier, tickets, seats)
SELECT $1, $2, 'grant', tier, $4, $5 FROM counters";

/// Reads the rows that the arbiters will judge.
pub async fn describe(db: &Db) -> Result<RestoredDatabase, DbError> {
    let holder = read(db).await?.holder();
    let (incarnation, epoch) = (holder.incarnation(), Epoch::default());
    let unknown = CurrentRegistration { incarnation, epoch, identity: None };
    let times = db.query_one(LEDGER_TIMES.sql, &[]).await?;
    Ok(RestoredDatabase {
        registration: holder.registration_request(&unknown),
        began_at: Timestamp::from_datetime(times.get("first_at")),
        last_moved_at: Timestamp::from_datetime(times.get("last_at")),
    })
}

/// Halts the database under a new identity, and returns that. `None` if it was never registered.
pub async fn begin(
    db: &Db,
    operator: &str,
    fenced: &str,
) -> Result<Option<DatabaseIdentity>, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let renew = "UPDATE region SET copy_id = gen_random_uuid() WHERE epoch IS NOT NULL";
    if tx.execute(renew, &[]).await? == 0 {
        return Ok(None);
    }

    let halt = "UPDATE region SET halt_reason = $1, halt_text = $2,
                    halted_identity = database_identity() RETURNING halted_identity";
    let (reason, text) = (json!(HaltReason::Continuing), HaltReason::Continuing.to_string());
    let identity: String = tx.query_one(halt, &[&reason, &text]).await?.get(0);
    lock_all_concerts(&tx).await?;
    tx.execute("UPDATE concert_lock SET halted_identity = $1", &[&identity]).await?;
    record_operator_action(&tx, operator, "continue region", &json!({ "fenced": fenced })).await?;
    tx.commit().await?;
    parse(&identity).map(Some)
}

/// A concert in one attempt of a continuation.
#[derive(Debug, Clone, Copy)]
pub struct ContinuedConcert {
    /// The result of [`begin`].
    pub identity: DatabaseIdentity,
    /// Name of the concert.
    pub concert: ConcertId,
}

impl ContinuedConcert {
    /// Takes the concert lock in spite of the halt. Fails if the attempt has ended.
    pub async fn lock<'a>(self, tx: &'a Transaction<'a>) -> Result<ContinuedQuota<'a>, DbError> {
        let lock = "
            UPDATE concert_lock SET commit_seq = commit_seq + 1
            WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = $1)
                AND halted_identity = $2 AND (SELECT halt_reason FROM region) = $3
            RETURNING concert_id, commit_seq";
        let (identity, reason) = (self.identity.to_string(), json!(HaltReason::Continuing));
        let row = query_opt(tx, lock, &[&self.concert.as_str(), &identity, &reason]).await?;
        let row = row.ok_or(DbError::ConcurrentWrite)?;
        Ok(ContinuedQuota { tx, concert_id: row.get(0), commit_seq: row.get(1) })
    }
}

/// The quota rows of a locked concert.
pub struct ContinuedQuota<'a> {
    /// Holds the concert lock.
    pub tx: &'a Transaction<'a>,
    pub concert_id: i32,
    /// Commit sequence of the transaction.
    pub commit_seq: i64,
}

/// One quota row.
#[derive(Debug)]
pub struct ContinuedSlice {
    /// Tickets ever granted.
    pub granted: u64,
    /// Tickets ever returned.
    pub returned: u64,
    /// The seats of the others.
    pub owned: SeatSet,
}

impl ContinuedQuota<'_> {
    /// The number of a tier. Fails like a missing concert: its definition has not arrived.
    pub async fn find_tier(&self, name: &str) -> Result<i16, DbError> {
        let find = "SELECT tier FROM tier WHERE concert_id = $1 AND name = $2";
        let row = query_opt(self.tx, find, &[&self.concert_id, &name]).await?;
        Ok(row.ok_or(DbError::NoConcert)?.get(0))
    }

    /// Reads the row of a tier.
    pub async fn read(&self, tier: i16) -> Result<ContinuedSlice, DbError> {
        let select = "SELECT granted, returned, packed_seats(owned_seats) AS owned FROM quota
                      WHERE concert_id = $1 AND tier = $2";
        let row = query_one(self.tx, select, &[&self.concert_id, &tier]).await?;
        Ok(ContinuedSlice {
            granted: row.number("granted"),
            returned: row.number("returned"),
            owned: row.seats("owned")?.unwrap_or_default(),
        })
    }

    /// Returns the free tickets of all tiers.
    pub async fn return_free(&self) -> Result<(), DbError> {
        execute(self.tx, RETURN_FREE, &[&self.concert_id, &self.commit_seq]).await.map(drop)
    }

    /// Adds free tickets. Returns false if the region already owns one of the seats.
    pub async fn grant(
        &self,
        tier: i16,
        tickets: u64,
        seats: Option<SeatSet>,
    ) -> Result<bool, DbError> {
        let Self { tx, concert_id, commit_seq } = self;
        let (tickets, seats) = (to_i64(tickets), seats.map(SeatColumn));
        Ok(execute(*tx, GRANT, &[concert_id, commit_seq, &tier, &tickets, &seats]).await? > 0)
    }
}
