//! Finds the primary among a region's PostgreSQL or Redis servers, so that a node follows a
//! failover without a restart.
//!
//! A former primary that restarts believes that it is still one. Each server therefore counts the
//! promotions in its history, and a node never changes to a server with fewer than it has seen.
//! Any task may search; one search runs at a time.

use futures::future::join_all;
use std::sync::atomic::{AtomicUsize, Ordering};
use tokio::sync::Mutex;
use tokio::time::timeout;

use crate::limits::PRIMARY_SEARCH_TIMEOUT;

/// The server that this node uses as the primary. At first the first one.
#[derive(Debug, Default)]
pub(crate) struct PrimaryChoice {
    index: AtomicUsize,
    /// Promotions of that server. Locked during a search.
    promotions: Mutex<u64>,
}

impl PrimaryChoice {
    /// Returns the chosen one of `servers`.
    pub(crate) fn of<'a, T>(&self, servers: &'a [T]) -> &'a T {
        &servers[self.index.load(Ordering::Relaxed)]
    }

    /// Chooses again, unless another task is doing so. `answers` has one future for each server:
    /// its number of promotions, or `None` if it is no primary. Returns whether the choice changed.
    pub(crate) async fn search(&self, answers: Vec<impl Future<Output = Option<u64>>>) -> bool {
        if answers.len() < 2 {
            return false;
        }
        let Ok(mut known) = self.promotions.try_lock() else { return false };
        let mut limited = Vec::new();
        for answer in answers {
            limited.push(timeout(PRIMARY_SEARCH_TIMEOUT, answer));
        }
        let answers = join_all(limited).await.into_iter().enumerate();
        let current = self.index.load(Ordering::Relaxed);
        let best = answers
            .filter_map(|(index, answer)| Some((index, answer.ok()??)))
            // The current server may have been restored from a backup; the rollback guard and the
            // queue generations deal with that.
            .filter(|(index, promotions)| *index == current || *promotions >= *known)
            .max_by_key(|(index, promotions)| (*promotions, *index == current));
        let Some((index, promotions)) = best else { return false };
        *known = promotions;
        self.index.store(index, Ordering::Relaxed);
        index != current
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
            assert_eq!(*choice.of(&["first", "second"]), expected, "{situation}");
        }
    }
}
