//! Announces the buyers of small batches together, so that many concerts share one statement and
//! one message to each other region. Batches use this only while their lane is crowded.
//!
//! One task gathers the requests into groups. Each group then runs in a task of its own, so the
//! next one does not wait for its answers.

use crate::db::batcher::send_results;
use crate::db::buyer_limits::HoldIntentOrigin;
use crate::db::{Db, DbError};
use crate::limits;
use crate::peers::buyer_limits::{AnnouncedBuyers, BuyerLimits};
use region_api::wire::BuyerTicketsRequest;
use std::sync::Arc;
use tokio::sync::{mpsc, oneshot};

type PendingAnnouncement = (BuyerTicketsRequest, oneshot::Sender<Result<AnnouncedBuyers, DbError>>);

/// Handle of the gathering task, which ends with its last handle.
#[derive(Clone)]
pub(super) struct BuyerAnnouncer {
    sender: GroupSender,
    pending: mpsc::Sender<PendingAnnouncement>,
}

#[derive(Clone)]
struct GroupSender {
    db: Db,
    buyer_limits: Arc<BuyerLimits>,
    origin: HoldIntentOrigin,
}

impl BuyerAnnouncer {
    /// `lease` is the id of the allocator's lease.
    pub(super) fn spawn(db: Db, buyer_limits: Arc<BuyerLimits>, lease: i32) -> Self {
        let sender =
            GroupSender { db, buyer_limits, origin: HoldIntentOrigin::Allocator { lease } };
        let (pending, arrivals) = mpsc::channel(limits::SMALL_TURNS_MAX);
        tokio::spawn(sender.clone().gather(arrivals));
        Self { sender, pending }
    }

    /// Announces buyers at once, and asks the other regions about them.
    pub(super) async fn announce_alone(
        &self,
        request: BuyerTicketsRequest,
    ) -> Result<AnnouncedBuyers, DbError> {
        let GroupSender { db, buyer_limits, origin } = &self.sender;
        buyer_limits.announce(db, request, *origin).await
    }

    /// Like [`Self::announce_alone`], as part of the next group.
    pub(super) async fn announce_in_group(
        &self,
        request: BuyerTicketsRequest,
    ) -> Result<AnnouncedBuyers, DbError> {
        let (result, received) = oneshot::channel();
        // Both channels fail only while the runtime shuts down.
        let _ = self.pending.send((request, result)).await;
        received.await.unwrap_or(Err(DbError::ConcurrentWrite))
    }
}

impl GroupSender {
    async fn gather(self, mut arrivals: mpsc::Receiver<PendingAnnouncement>) {
        let mut group = Vec::new();
        while arrivals.recv_many(&mut group, limits::SMALL_TURNS_MAX).await > 0 {
            tokio::spawn(self.clone().send(std::mem::take(&mut group)));
            tokio::time::sleep(limits::ANNOUNCEMENT_INTERVAL).await;
        }
    }

    async fn send(self, group: Vec<PendingAnnouncement>) {
        let (requests, callers): (Vec<_>, Vec<_>) = group.into_iter().unzip();
        let announced = self.buyer_limits.announce_all(&self.db, &requests, self.origin).await;
        // A caller is gone if its allocator has ended. The coordinator then withdraws its buyers.
        send_results(callers, announced);
    }
}
