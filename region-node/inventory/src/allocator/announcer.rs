//! Announces the buyers of small batches together, so that many concerts share one statement and
//! one message to each other region. Batches use this only while their lane is crowded.
//!
//! One task announces one group at a time, and the next one gathers meanwhile. Groups at the same
//! time would be smaller, and would each take a database connection in every region.

use crate::limits;
use crate::peers::buyer_limits::{AnnouncedBuyers, BuyerLimits};
use region_api::wire::BuyerTicketsRequest;
use std::sync::Arc;
use store::db::batcher::DbBatcher;
use store::db::{Db, DbError};
use store::leases::buyer_limits::HoldIntentOrigin;

/// Handle of the task, which ends with its last handle.
#[derive(Clone)]
pub(super) struct BuyerAnnouncer {
    db: Db,
    buyer_limits: Arc<BuyerLimits>,
    origin: HoldIntentOrigin,
    groups: DbBatcher<BuyerTicketsRequest, AnnouncedBuyers>,
}

impl BuyerAnnouncer {
    /// `lease` is the id of the allocator's lease.
    pub(super) fn spawn(db: Db, buyer_limits: Arc<BuyerLimits>, lease: i32) -> Self {
        let origin = HoldIntentOrigin::Allocator { lease };
        let shared = (db.clone(), buyer_limits.clone());
        // If the allocator ends meanwhile, the coordinator withdraws the group's buyers.
        let groups = DbBatcher::spawn(limits::SMALL_TURNS_MAX, move |requests: Vec<_>| {
            let (db, buyer_limits) = shared.clone();
            async move { buyer_limits.announce_all(&db, &requests, origin).await }
        });
        Self { db, buyer_limits, origin, groups }
    }

    /// Announces buyers at once, and asks the other regions about them.
    pub(super) async fn announce_alone(
        &self,
        request: BuyerTicketsRequest,
    ) -> Result<AnnouncedBuyers, DbError> {
        self.buyer_limits.announce(&self.db, request, self.origin).await
    }

    /// Like [`Self::announce_alone`], as part of the next group.
    pub(super) async fn announce_in_group(
        &self,
        request: BuyerTicketsRequest,
    ) -> Result<AnnouncedBuyers, DbError> {
        self.groups.run(request).await
    }
}
