//! Adds seats to the quota row of a tier, and takes them from it. Counters, sets and the ledger row
//! change in one statement.

use crate::db::{DbError, SeatColumn, execute};
use deadpool_postgres::Transaction;
use region_api::SeatSet;
use region_api::wire::GrantSource;

const GRANT: &str = "
WITH sets AS (
    UPDATE quota SET granted = granted + seat_count($4), owned_seats = owned_seats + $4,
        free_seats = free_seats + $4
    WHERE concert_id = $1 AND tier = $2 AND owned_seats IS NOT NULL RETURNING tier
)
INSERT INTO ledger (concert_id, commit_seq, kind, tier, tickets, seats, granted_by)
SELECT $1, $3, 'grant', tier, seat_count($4), $4, $5 FROM sets";

/// Only arbiters have to accept a return.
const GIVE_UP: &str = "
WITH sets AS (
    UPDATE quota SET returned = returned + seat_count($4), owned_seats = owned_seats - $4,
        free_seats = free_seats - $4,
        returning_seats = (SELECT $4 FROM region WHERE mode = 'arbiters')
    WHERE concert_id = $1 AND tier = $2
)
INSERT INTO ledger (concert_id, commit_seq, kind, tier, tickets, seats)
VALUES ($1, $3, 'return', $2, seat_count($4), $4)";

const CLOSE_RETURN: &str =
    "UPDATE quota SET returning_seats = NULL WHERE concert_id = $1 AND tier = $2";

/// The quota row of a seated tier, in a transaction that holds the concert lock.
pub(crate) struct SeatedQuota<'a> {
    pub(crate) tx: &'a Transaction<'a>,
    pub(crate) concert_id: i32,
    pub(crate) tier: i16,
    pub(crate) commit_seq: i64,
}

impl SeatedQuota<'_> {
    /// Adds free seats. Returns false if there are none, or if the tier has no sets.
    pub(crate) async fn grant(
        &self,
        seats: SeatSet,
        source: Option<GrantSource>,
    ) -> Result<bool, DbError> {
        if seats.is_empty() {
            return Ok(false);
        }
        let Self { tx, concert_id, tier, commit_seq } = self;
        let (seats, source) = (SeatColumn(seats), source.map(|it| serde_json::json!(it)));
        Ok(execute(*tx, GRANT, &[concert_id, tier, commit_seq, &seats, &source]).await? > 0)
    }

    /// Gives up free seats, at least one. Under arbiters they become the open return.
    pub(crate) async fn give_up(&self, seats: SeatSet) -> Result<(), DbError> {
        let Self { tx, concert_id, tier, commit_seq } = self;
        execute(*tx, GIVE_UP, &[concert_id, tier, commit_seq, &SeatColumn(seats)]).await.map(drop)
    }

    /// Ends the open return, which the arbiters have accepted.
    pub(crate) async fn close_return(&self) -> Result<(), DbError> {
        execute(self.tx, CLOSE_RETURN, &[&self.concert_id, &self.tier]).await.map(drop)
    }
}
