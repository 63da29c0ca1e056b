//! Limits the connections of a pool that wait for concert locks. Further transactions wait in
//! memory, in the order of their arrival.
//!
//! A concert may use one connection. It gets a second one, on which its next transaction already
//! waits for the lock, only while few other concerts have two. So each further locked concert
//! occupies one connection, and all together leave a part of the pool to other statements.

use super::batcher::PerConcert;
use crate::limits::{CONNECTIONS_PER_SECOND_TURN, CONNECTIONS_PER_UNLOCKED_ONE};
use deadpool_postgres::Object;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;
use tokio::sync::{AcquireError, OwnedSemaphorePermit, Semaphore};

/// The turns of all concerts at one pool.
pub(super) struct ConcertTurns {
    /// Two permits for each concert.
    admitted: PerConcert<Semaphore>,
    /// One permit for each concert.
    first: PerConcert<Semaphore>,
    second: Arc<Semaphore>,
    total: Arc<Semaphore>,
}

/// Permission to use one connection, until it is dropped.
pub(super) type ConcertTurn = [OwnedSemaphorePermit; 3];

impl ConcertTurns {
    pub(super) fn new(pool_size: usize) -> Self {
        Self {
            admitted: PerConcert::default(),
            first: PerConcert::default(),
            second: Arc::new(Semaphore::new(pool_size / CONNECTIONS_PER_SECOND_TURN)),
            total: Arc::new(Semaphore::new(pool_size - pool_size / CONNECTIONS_PER_UNLOCKED_ONE)),
        }
    }

    pub(super) async fn wait(&self, concert_id: i32) -> Result<ConcertTurn, AcquireError> {
        let admitted = self.admitted.get_or_spawn(concert_id, || Semaphore::new(2));
        let admitted = admitted.acquire_owned().await?;

        let first = self.first.get_or_spawn(concert_id, || Semaphore::new(1));
        let turn = tokio::select! {
            biased;
            turn = first.acquire_owned() => turn?,
            turn = self.second.clone().acquire_owned() => turn?,
        };
        Ok([self.total.clone().acquire_owned().await?, turn, admitted])
    }
}

/// A pooled connection with its concert's turn; see [`super::Db::client_for_concert`].
pub struct ConcertClient {
    // Dropped first, so that the next turn finds the connection in the pool.
    pub(super) client: Object,
    pub(super) _turn: Option<ConcertTurn>,
}

impl Deref for ConcertClient {
    type Target = Object;

    fn deref(&self) -> &Object {
        &self.client
    }
}

impl DerefMut for ConcertClient {
    fn deref_mut(&mut self) -> &mut Object {
        &mut self.client
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt as _;

    #[test]
    fn locked_concerts_occupy_few_connections_of_any_pool() {
        for (pool_size, locked, occupied, has_room) in [
            (2, 1, 1, true),
            (4, 2, 2, true),
            (16, 1, 2, true),
            (16, 9, 11, true),
            (16, 300, 12, false),
        ] {
            let turns = ConcertTurns::new(pool_size);
            let asked = (0..locked).flat_map(|concert_id| [concert_id; 5]);
            let granted: Vec<_> = asked.filter_map(|id| turns.wait(id).now_or_never()).collect();
            assert_eq!(granted.len(), occupied, "{locked} concerts, {pool_size} connections");
            assert_eq!(turns.wait(locked).now_or_never().is_some(), has_room);
        }
    }
}
