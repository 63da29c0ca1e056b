//! Counts the waiting entries of a list. Unconfirmed ones are left out, so they cannot fill it.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::time::Instant;
use store::db::batcher::PerConcert;
use store::db::statements::statements;
use store::db::{Db, DbError};

use crate::limits::{
    LIST_ENTRIES_MAX, LIST_SIZE_LIFE_PER_ENTRY, LIST_SIZE_LIVES, LIST_TRANSACTION_WAIT_MAX,
};

statements! {
    PLACES finds ["list_entry_order(concert_id)"] = "
SELECT ARRAY(
    SELECT place_ms FROM list_entry WHERE concert_id = $1 AND state = 'waiting' AND min_quantity > 0
    ORDER BY tiers, min_quantity, place_ms)";
}

struct CountedListPlaces {
    valid_until: Instant,
    ascending_ms: Vec<i64>,
}

impl CountedListPlaces {
    fn new(mut places_ms: Vec<i64>) -> Self {
        let (shortest, longest) = LIST_SIZE_LIVES.into_inner();
        let life = (LIST_SIZE_LIFE_PER_ENTRY * places_ms.len() as u32).clamp(shortest, longest);
        places_ms.sort_unstable();
        Self { valid_until: Instant::now() + life, ascending_ms: places_ms }
    }

    fn is_in_use(&self) -> bool {
        Instant::now() < self.valid_until + *LIST_SIZE_LIVES.end()
    }

    fn count_before(&self, place_ms: i64) -> usize {
        self.ascending_ms.partition_point(|ms| *ms < place_ms)
    }
}

/// The places in the lists that this node has just read, by concert.
#[derive(Default)]
pub struct WaitingListSizes {
    lists: Mutex<HashMap<i32, CountedListPlaces>>,
    /// Locked while a list is read of which no places are known.
    first_reads: PerConcert<tokio::sync::Mutex<()>>,
}

impl WaitingListSizes {
    pub(super) async fn is_full(&self, db: &Db, concert_id: i32) -> Result<bool, DbError> {
        Ok(self.count_before(db, concert_id, i64::MAX).await? >= LIST_ENTRIES_MAX)
    }

    /// The entries of this region that have an earlier place, in all tiers.
    pub async fn count_before(
        &self,
        db: &Db,
        concert_id: i32,
        place_ms: i64,
    ) -> Result<usize, DbError> {
        let is_known = self.lists.lock().get(&concert_id).is_some_and(CountedListPlaces::is_in_use);
        let reading = self.first_reads.get_or_spawn(concert_id, Default::default);
        let _turn = match is_known {
            true => None,
            false => tokio::time::timeout(LIST_TRANSACTION_WAIT_MAX, reading.lock()).await.ok(),
        };
        if let Some(entries) = self.count_known(concert_id, place_ms) {
            return Ok(entries);
        }

        let list = CountedListPlaces::new(db.query_one(PLACES.sql, &[&concert_id]).await?.get(0));
        let (entries, mut lists) = (list.count_before(place_ms), self.lists.lock());
        lists.retain(|_, list| list.is_in_use());
        lists.insert(concert_id, list);
        Ok(entries)
    }

    /// `None` if the caller has to read the list. Others use its former places meanwhile, because
    /// every request of a crowd would otherwise read it too.
    fn count_known(&self, concert_id: i32, place_ms: i64) -> Option<usize> {
        let mut lists = self.lists.lock();
        let list = lists.get_mut(&concert_id).filter(|list| list.is_in_use())?;
        if Instant::now() < list.valid_until {
            return Some(list.count_before(place_ms));
        }
        list.valid_until = Instant::now() + *LIST_SIZE_LIVES.start();
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_one_request_reads_an_outdated_list() {
        let sizes = WaitingListSizes::default();
        let list = CountedListPlaces { valid_until: Instant::now(), ascending_ms: vec![1, 5] };
        sizes.lists.lock().insert(7, list);
        assert_eq!([sizes.count_known(7, 3), sizes.count_known(7, 3)], [None, Some(1)]);
    }
}
