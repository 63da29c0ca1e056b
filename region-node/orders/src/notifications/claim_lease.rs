//! Renews a node's claim on notifications until their attempts have ended.
//!
//! Invariant: a claim that may have ended never becomes valid again, because another node may have
//! it by now. Its time counts from before each statement, whose commit may wait for a standby.

use super::sql::delivery::{self, ClaimedNotification};
use crate::limits::{DELIVERY_LEASE, DELIVERY_LEASE_RENEWAL};
use parking_lot::Mutex;
use std::time::Instant;
use store::db::Db;
use tokio::time::sleep_until;
use uuid::Uuid;

/// The lease of the notifications that a node has claimed together.
pub(super) struct ClaimLease {
    unfinished: Mutex<Vec<Uuid>>,
    renewed_at: Mutex<Instant>,
}

impl ClaimLease {
    /// `requested_at` is from before the claim was sent to the database.
    pub(super) fn new(claimed: &[ClaimedNotification], requested_at: Instant) -> Self {
        let ids = claimed.iter().map(|notification| notification.notification_id).collect();
        Self { unfinished: Mutex::new(ids), renewed_at: Mutex::new(requested_at) }
    }

    /// Whether further attempts may begin: the claim lasts at least until its next renewal.
    pub(super) fn is_valid(&self) -> bool {
        self.renewed_at.lock().elapsed() < DELIVERY_LEASE - DELIVERY_LEASE_RENEWAL
    }

    pub(super) fn finish(&self, notification: Uuid) {
        self.unfinished.lock().retain(|id| *id != notification);
    }

    /// Renews the claim, also an invalid one for its attempts in progress. Never ends.
    pub(super) async fn keep(&self, db: &Db) {
        let (db, mut tried_at) = (db.urgent(), *self.renewed_at.lock());
        loop {
            sleep_until((tried_at + DELIVERY_LEASE_RENEWAL).into()).await;
            tried_at = Instant::now();
            let ids = self.unfinished.lock().clone();
            // No timeout: the next renewal would skip the rows that this one still locks.
            match delivery::renew(&db, &ids).await {
                Ok(()) if self.is_valid() => *self.renewed_at.lock() = tried_at,
                Ok(()) => tracing::warn!("notifications.claim_lost"),
                Err(error) => tracing::warn!(%error, "notifications.claim_not_renewed"),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn a_claim_whose_commit_took_most_of_its_lease_is_not_used() {
        let lease = |waited_s| ClaimLease::new(&[], Instant::now() - Duration::from_secs(waited_s));
        assert_eq!([0, 16].map(|waited_s| lease(waited_s).is_valid()), [true, false]);
    }
}
