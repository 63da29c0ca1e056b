//! Finds the primary among a region's PostgreSQL or Redis servers, so that a node follows a
//! failover without a restart.
//!
//! A former primary that restarts believes that it is still one. Each server therefore counts the
//! promotions in its history, and a node never changes to a server with fewer than it has seen.
//! Any task may search; one search runs at a time.

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use std::sync::atomic::{AtomicUsize, Ordering};
use tokio::sync::{Mutex, Notify};
use tokio::time::{Instant, timeout_at};

use crate::limits::{PRIMARY_SEARCH_AFTER_PROMOTION, PRIMARY_SEARCH_TIMEOUT};

/// The server that this node uses as the primary. At first the first one.
#[derive(Debug, Default)]
pub struct PrimaryChoice {
    index: AtomicUsize,
    /// Promotions of that server, once a search has found one. Locked during a search.
    promotions: Mutex<Option<u64>>,
    changed: Notify,
}

impl PrimaryChoice {
    /// Returns the chosen one of `servers`.
    pub fn of<'a, T>(&self, servers: &'a [T]) -> &'a T {
        &servers[self.index.load(Ordering::Relaxed)]
    }

    /// Connects to the chosen one of `servers`. If another one is chosen meanwhile, starts again
    /// with that one instead of waiting for a dead machine.
    pub async fn connect<'a, T, F: Future>(
        &self,
        servers: &'a [T],
        connect: impl Fn(&'a T) -> F,
    ) -> F::Output {
        loop {
            // Created before the choice is read, so that no change is missed.
            let changed = self.changed.notified();
            tokio::select! {
                biased;
                () = changed => {}
                connection = connect(self.of(servers)) => return connection,
            }
        }
    }

    /// Chooses again, unless another task is doing so. `answers` has one future for each server:
    /// its number of promotions, or `None` if it is no primary. Returns whether the choice changed.
    pub async fn search(&self, answers: Vec<impl Future<Output = Option<u64>>>) -> bool {
        if answers.len() < 2 {
            return false;
        }
        let Ok(mut known) = self.promotions.try_lock() else { return false };
        let primaries = collect_primaries(answers, *known).await;
        let current = self.index.load(Ordering::Relaxed);
        let best = (primaries.into_iter())
            // The current server may have been restored from a backup; the rollback guard and the
            // queue generations deal with that.
            .filter(|(index, promotions)| *index == current || Some(*promotions) >= *known)
            .max_by_key(|(index, promotions)| (*promotions, *index == current));
        let Some((index, promotions)) = best else { return false };
        *known = Some(promotions);
        if index != current {
            self.index.store(index, Ordering::Relaxed);
            self.changed.notify_waiters();
        }
        index != current
    }
}

/// Returns the index and the promotions of each server that answers in time as a primary. After an
/// answer with more than the `known` promotions, the others have only a moment more.
async fn collect_primaries(
    answers: Vec<impl Future<Output = Option<u64>>>,
    known: Option<u64>,
) -> Vec<(usize, u64)> {
    let mut pending = FuturesUnordered::new();
    for (index, answer) in answers.into_iter().enumerate() {
        pending.push(async move { (index, answer.await) });
    }
    let mut deadline = Instant::now() + PRIMARY_SEARCH_TIMEOUT;
    let mut primaries = Vec::new();
    while let Ok(Some((index, answer))) = timeout_at(deadline, pending.next()).await {
        let Some(promotions) = answer else { continue };
        if known.is_some_and(|known| promotions > known) {
            deadline = deadline.min(Instant::now() + PRIMARY_SEARCH_AFTER_PROMOTION);
        }
        primaries.push((index, promotions));
    }
    primaries
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    const SERVERS: [&str; 2] = ["first", "second"];

    /// Searches among primaries, given as their promotions and the milliseconds until they answer.
    async fn search(choice: &PrimaryChoice, primaries: [(u64, u64); 2]) {
        let answer = |(promotions, delay_ms)| async move {
            tokio::time::sleep(Duration::from_millis(delay_ms)).await;
            Some(promotions)
        };
        choice.search(primaries.map(answer).into()).await;
    }

    #[tokio::test]
    async fn a_waiting_connection_follows_a_promotion() {
        let choice = PrimaryChoice::default();
        search(&choice, [(1, 0), (0, 0)]).await;
        let connection = choice.connect(&SERVERS, |server| async move {
            if *server == "first" {
                tokio::time::sleep(Duration::from_mins(1)).await;
            }
            *server
        });
        let (server, ()) = tokio::join!(connection, search(&choice, [(1, 60_000), (2, 0)]));
        assert_eq!(server, "second");
    }

    #[tokio::test]
    async fn after_a_promotion_a_search_waits_only_a_moment_for_the_other_server() {
        let in_time_ms = PRIMARY_SEARCH_AFTER_PROMOTION.as_millis() as u64 / 3;
        let late_ms = PRIMARY_SEARCH_TIMEOUT.as_millis() as u64 - 1;
        for (delay_ms, expected) in [(in_time_ms, "first"), (late_ms, "second")] {
            let choice = PrimaryChoice::default();
            search(&choice, [(1, 0), (0, 0)]).await;
            search(&choice, [(3, delay_ms), (2, 0)]).await;
            assert_eq!(*choice.of(&SERVERS), expected, "first answers after {delay_ms} ms");
        }
    }

    #[tokio::test]
    async fn a_starting_node_waits_for_a_slow_primary_when_a_former_one_answers_first() {
        let choice = PrimaryChoice::default();
        let slow_ms = 2 * PRIMARY_SEARCH_AFTER_PROMOTION.as_millis() as u64;
        search(&choice, [(1, 0), (2, slow_ms)]).await;
        assert_eq!(*choice.of(&SERVERS), "second");
    }

    #[tokio::test]
    async fn a_node_follows_promotions_and_never_returns_to_a_former_primary() {
        let choice = PrimaryChoice::default();
        for (answers, expected, situation) in [
            ([Some(1), None], "first", "normal operation"),
            ([None, None], "first", "the primary is down"),
            ([None, Some(2)], "second", "the standby was promoted"),
            ([Some(1), Some(2)], "second", "the former primary restarts"),
            ([Some(1), None], "second", "the new primary is down"),
            ([Some(3), Some(2)], "first", "the first one was promoted again"),
        ] {
            choice.search(answers.map(std::future::ready).into()).await;
            assert_eq!(*choice.of(&SERVERS), expected, "{situation}");
        }
    }
}
