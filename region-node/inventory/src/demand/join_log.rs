//! Gathers a node's joins in memory, and stores them once a second as one row for each concert.
//!
//! A record has the person (8 bytes), the entry (8 bytes, -1 for a refused join), the quantity, the
//! fewest tickets that the buyer accepts, the length of the tiers (a byte each), and the tiers.
//! Readers ignore a record that occurs twice.

use foldhash::{HashMap, HashSet};
use parking_lot::Mutex;
use queue::{AcceptedJoin, JoinOutcome, QueueItem};
use region_api::{Entry, TierPreferences, UserHash};
use std::sync::Arc;
use store::db::background::{BackgroundTask, NextRound};
use store::db::{Db, DbError};
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

use crate::catalog::concert_view::ConcertView;
use crate::limits::{JOIN_LOG_INTERVAL, JOIN_LOG_REPEATS_MAX, JOIN_LOG_UNWRITTEN_MAX};

const STORE_BATCHES: &str = "
INSERT INTO join_batch (concert_id, joins) SELECT * FROM unnest($1::integer[], $2::bytea[])";

/// The first half of a user's keyed hash.
pub(super) type PersonKey = [u8; 8];

pub(super) fn person_key(UserHash(hash): UserHash) -> PersonKey {
    std::array::from_fn(|index| hash[index])
}

/// One join.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct JoinRecord {
    pub(super) person: PersonKey,
    /// `None` if it was refused as sold out.
    pub(super) entry: Option<Entry>,
    pub(super) quantity: u8,
    pub(super) min_quantity: u8,
    pub(super) tiers: TierPreferences,
}

impl JoinRecord {
    fn write(&self, out: &mut Vec<u8>) {
        out.extend(self.person);
        out.extend(self.entry.map_or(-1, Entry::to_i64).to_be_bytes());
        out.extend([self.quantity, self.min_quantity, self.tiers.len() as u8]);
        out.extend_from_slice(&self.tiers);
    }

    /// Reads the records of one row.
    pub(super) fn read_all(mut bytes: &[u8]) -> impl Iterator<Item = Self> {
        std::iter::from_fn(move || {
            let (&person, rest) = bytes.split_first_chunk::<8>()?;
            let (&entry, rest) = rest.split_first_chunk::<8>()?;
            let (&[quantity, min_quantity, length], rest) = rest.split_first_chunk::<3>()?;
            let (tiers, rest) = rest.split_at_checked(length.into())?;
            bytes = rest;
            let entry = Entry::from_i64(i64::from_be_bytes(entry));
            let tiers = TierPreferences::from(tiers);
            Some(Self { person, entry, quantity, min_quantity, tiers })
        })
    }
}

/// The joins of this node that are not stored yet.
#[derive(Default)]
pub struct JoinLog {
    /// Each with the id of its concert.
    unwritten: Mutex<Vec<(i32, JoinRecord)>>,
    repeats: Mutex<HashSet<(i32, PersonKey, Option<Entry>)>>,
    has_joins: Notify,
}

impl JoinLog {
    /// Records a join that has an entry. A repeated one counts too, because the answer to its first
    /// attempt may have been lost.
    pub fn note_accepted(&self, view: &ConcertView, joined: &AcceptedJoin) {
        self.note(view, &joined.item, Some(joined.entry), joined.outcome == JoinOutcome::Fresh);
    }

    /// Records a join that was refused as sold out.
    pub fn note_sold_out(&self, view: &ConcertView, item: &QueueItem) {
        self.note(view, item, None, false);
    }

    fn note(&self, view: &ConcertView, item: &QueueItem, entry: Option<Entry>, is_new: bool) {
        let (concert_id, person) = (view.concert_id(), person_key(item.user));
        if view.is_gate() {
            return;
        }
        if !is_new {
            let mut repeats = self.repeats.lock();
            if repeats.len() >= JOIN_LOG_REPEATS_MAX {
                repeats.clear();
            }
            if !repeats.insert((concert_id, person, entry)) {
                return;
            }
        }

        let (quantity, tiers) = (item.quantity, item.tiers.clone());
        let min_quantity = if item.any_quantity { 1 } else { quantity };
        let mut unwritten = self.unwritten.lock();
        if unwritten.is_empty() {
            self.has_joins.notify_one();
        }
        if unwritten.len() < JOIN_LOG_UNWRITTEN_MAX {
            let record = JoinRecord { person, entry, quantity, min_quantity, tiers };
            unwritten.push((concert_id, record));
        }
    }

    /// Stores the joins until shutdown, and once more then.
    pub async fn run(self: Arc<Self>, db: Db, shutdown: CancellationToken) {
        let task = BackgroundTask::periodic("join_log", 30 * JOIN_LOG_INTERVAL);
        let task = task.woken_by(&self.has_joins).finishing();
        task.run(&shutdown, (&*self, &db), |(log, db)| Box::pin(log.store(db))).await;
        let last = tokio::time::timeout(JOIN_LOG_INTERVAL, self.store(&db)).await;
        if !matches!(last, Ok(Ok(_))) {
            tracing::warn!("demand.joins_unrecorded");
        }
    }

    async fn store(&self, db: &Db) -> Result<NextRound, DbError> {
        let mut joins = std::mem::take(&mut *self.unwritten.lock());
        if joins.is_empty() {
            return Ok(NextRound::WHEN_DUE);
        }

        let mut batches: HashMap<i32, Vec<u8>> = HashMap::default();
        for (concert_id, record) in &joins {
            record.write(batches.entry(*concert_id).or_default());
        }
        let (ids, batches): (Vec<i32>, Vec<Vec<u8>>) = batches.into_iter().unzip();
        if let Err(error) = db.execute(STORE_BATCHES, &[&ids, &batches]).await {
            let mut unwritten = self.unwritten.lock();
            joins.append(&mut unwritten);
            joins.truncate(JOIN_LOG_UNWRITTEN_MAX);
            *unwritten = joins;
            return Err(error);
        }
        Ok(NextRound::WhenDue(JOIN_LOG_INTERVAL))
    }
}
