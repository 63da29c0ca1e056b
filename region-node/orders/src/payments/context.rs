//! The services of the region that payments depend on, as a trait, so that tests can replace them.

use super::sql::settle::QueueTail;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use inventory::fencing::services::RegionServices;
use queue::ShardState;
use region_api::{ConcertName, RegionName, Timestamp};
use store::concerts;
use store::concerts::concert_lock::FencingSource;
use store::payment_pace::opening_watch::OpeningWatch;
use uuid::Uuid;

/// Whether an ended reservation may get its tickets after all.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RevivalPermit {
    /// The buyer may have tickets in other regions, or these did not answer.
    Refused,
    /// The buyer has no tickets elsewhere.
    Granted {
        /// Batch in `hold_intent`, to be withdrawn after the transaction. Until then, the buyer
        /// waits in other regions. `None` without other regions.
        announcement: Option<Uuid>,
    },
}

/// Services of the region that payments depend on.
pub trait PaymentContext: FencingSource + Send + Sync {
    /// Records a concert's commit sequence for the rollback guard. Called after the commit.
    fn note_commit_seq(&self, concert_id: i32, commit_seq: u64);
    /// Whether this database is registered with the arbiters, if there are any. An empty one learns
    /// before its registration what was lost with a former one.
    fn is_registered(&self) -> bool {
        true
    }
    /// Fails if the database may be an older copy, which lacks reservations of this concert.
    fn check_database(&self, _concert: ConcertName) -> BoxFuture<'_, Result<(), String>> {
        Box::pin(std::future::ready(Ok(())))
    }
    /// Whether the region may make new holds. A late payment needs one.
    fn may_hold(&self) -> bool;
    /// Decides whether the buyer of an ended reservation may get its tickets after all, with regard
    /// to what the buyer has in other regions.
    fn permit_revival(&self, _concert_id: i32, _entry: i64) -> BoxFuture<'_, RevivalPermit> {
        Box::pin(std::future::ready(RevivalPermit::Granted { announcement: None }))
    }
    /// When a region, which may be this one, was written off last, if an heir refunds what was
    /// lost with it.
    fn written_off_at(&self, _region: &RegionName) -> Option<Timestamp> {
        None
    }
    /// The record of failed openings that this node's allocator follows.
    fn opening_watch(&self) -> Option<&OpeningWatch> {
        None
    }
    /// Returns the last sequence number of each of the concert's queue shards.
    fn queue_tails(&self, concert_id: i32) -> BoxFuture<'_, Result<Vec<QueueTail>, String>>;
}

impl PaymentContext for RegionServices {
    fn note_commit_seq(&self, concert_id: i32, commit_seq: u64) {
        RegionServices::note_commit_seq(self, concert_id, commit_seq);
    }

    fn is_registered(&self) -> bool {
        self.arbiter_lease.is_registered()
    }

    fn check_database(&self, concert: ConcertName) -> BoxFuture<'_, Result<(), String>> {
        async move {
            let checked = self.check_not_rolled_back_by_name(&concert).await;
            checked.map_err(|error| error.to_string())
        }
        .boxed()
    }

    fn opening_watch(&self) -> Option<&OpeningWatch> {
        Some(self.payment_pace.opening_watch())
    }

    fn may_hold(&self) -> bool {
        self.arbiter_lease.may_hold()
    }

    fn permit_revival(&self, concert_id: i32, entry: i64) -> BoxFuture<'_, RevivalPermit> {
        async move {
            let Some(buyer_limits) = self.buyer_limits.get() else {
                return RevivalPermit::Granted { announcement: None };
            };
            let concerts = concerts::load_these(&self.db, &[concert_id]).await.unwrap_or_default();
            let Some(row) = concerts.first() else { return RevivalPermit::Refused };
            let concert = (concert_id, &row.concert);
            match buyer_limits.announce_late_payment(&self.db, concert, entry).await {
                Ok(Some(batch)) => RevivalPermit::Granted { announcement: Some(batch) },
                Ok(None) | Err(_) => RevivalPermit::Refused,
            }
        }
        .boxed()
    }

    fn written_off_at(&self, region: &RegionName) -> Option<Timestamp> {
        let has_other_regions = self.buyer_limits.get().is_some();
        let write_off = self.arbiter_lease.write_off(region)?;
        (has_other_regions || write_off.heir.is_some()).then_some(write_off.at)
    }

    fn queue_tails(&self, concert_id: i32) -> BoxFuture<'_, Result<Vec<QueueTail>, String>> {
        let tail = |state: ShardState| QueueTail {
            shard: state.shard,
            generation: state.generation,
            tail_seq: state.tail_seq,
        };
        async move {
            let concerts = concerts::load_these(&self.db, &[concert_id]).await;
            let concerts = concerts.map_err(|error| error.to_string())?;
            let queue = concerts.first().ok_or("the concert does not exist")?.queue();
            let shards = self.queue.shards(queue).await.map_err(|error| error.to_string())?;
            Ok(shards.into_iter().map(tail).collect())
        }
        .boxed()
    }
}
