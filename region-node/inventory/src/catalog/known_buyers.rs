//! Remembers users who have bought tickets, so that only their joins need a database lookup to
//! check the limit per person.
//!
//! The catalog's task adds new buyers. The set is approximate: the allocator checks missing buyers,
//! and a false match (such as a refunded order) costs one lookup.

use foldhash::fast::RandomState;
use parking_lot::RwLock;
use region_api::UserHash;
use std::collections::HashSet;
use store::concerts::snapshot;
use store::db::{Db, DbError};

use crate::limits;

/// How long after its own timestamp a sale may become visible (the timestamp is the start of its
/// transaction), milliseconds. Later ones are missed and left to the allocator. Every refresh reads
/// this period again.
const LATE_ROWS_MS: u64 = 2_000;

/// Users who have bought tickets, by concert.
#[derive(Debug, Default)]
pub struct KnownBuyers {
    known: RwLock<HashSet<(i32, u64), RandomState>>,
}

/// Time until which the sales were read.
#[derive(Debug, Default)]
pub(super) struct BuyersProgress {
    since_ms: u64,
}

/// Half of the hash saves memory; a collision costs one lookup.
fn hash_prefix(user: UserHash) -> u64 {
    user.0.iter().take(8).fold(0, |number, byte| number << 8 | u64::from(*byte))
}

impl KnownBuyers {
    /// Whether this user may have bought tickets for this concert.
    pub fn may_have_bought(&self, concert_id: i32, user: UserHash) -> bool {
        self.known.read().contains(&(concert_id, hash_prefix(user)))
    }

    /// Adds the buyers since the last refresh, a limited number at once.
    pub(super) async fn refresh(
        &self,
        db: &Db,
        progress: &mut BuyersProgress,
        now_ms: u64,
    ) -> Result<(), DbError> {
        let most = limits::BUYERS_READ_MAX;
        let mut since_ms = progress.since_ms.saturating_sub(LATE_ROWS_MS);
        for _ in 0..limits::BUYERS_READS_MAX {
            let bought = snapshot::purchases_since(db, since_ms, most).await?;
            let newest_ms = bought.last().map_or(progress.since_ms, |last| last.at_ms);
            let more = bought.len() == most as usize && newest_ms > since_ms;
            self.add(bought.iter().map(|bought| (bought.concert_id, bought.user)));
            progress.since_ms = progress.since_ms.max(newest_ms);
            since_ms = newest_ms;
            if !more {
                // Otherwise the last seconds of a sale would be read again until the next sale.
                let settled_ms = now_ms.saturating_sub(limits::LATE_ROWS_MS);
                progress.since_ms = progress.since_ms.max(settled_ms);
                break;
            }
        }
        Ok(())
    }

    fn add(&self, bought: impl Iterator<Item = (i32, UserHash)>) {
        let mut new: Vec<_> =
            bought.map(|(concert_id, user)| (concert_id, hash_prefix(user))).collect();
        {
            let known = self.known.read();
            new.retain(|buyer| !known.contains(buyer));
            new.truncate(limits::BUYERS_MAX.saturating_sub(known.len()));
        }
        if !new.is_empty() {
            self.known.write().extend(new);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_buyer_is_known_for_that_concert_only() {
        let (one, other) = (UserHash([1; 16]), UserHash([2; 16]));
        let buyers = KnownBuyers::default();
        buyers.add([(7, one), (7, one)].into_iter());
        assert!(
            buyers.may_have_bought(7, one)
                && !buyers.may_have_bought(8, one)
                && !buyers.may_have_bought(7, other)
        );
        assert_eq!(buyers.known.read().len(), 1);
    }
}
