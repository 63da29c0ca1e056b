//! The two ways in which a grant or a return waits for the concert lock.

use crate::concerts::concert_lock::{self, ConcertLock, FencingToken};
use crate::db::{ConcertClient, Db, DbError};
use crate::limits::BRIEF_LOCK_WAIT;
use deadpool_postgres::Transaction;

/// How long a grant or a return waits for the concert lock.
#[derive(Debug, Clone, Copy)]
pub enum ConcertLockWait {
    /// Takes a connection at once, and soon fails with [`DbError::is_busy`].
    Brief,
    /// Waits in line with the concert's other transactions.
    InTurn,
}

impl ConcertLockWait {
    pub(super) async fn client(self, db: &Db, concert_id: i32) -> Result<ConcertClient, DbError> {
        db.client_for(matches!(self, Self::InTurn).then_some(concert_id)).await
    }

    pub(super) async fn lock(
        self,
        tx: &Transaction<'_>,
        concert_id: i32,
        token: FencingToken,
    ) -> Result<ConcertLock, DbError> {
        match self {
            Self::Brief => concert_lock::lock_within(tx, concert_id, token, BRIEF_LOCK_WAIT).await,
            Self::InTurn => concert_lock::lock(tx, concert_id, token).await,
        }
    }
}
