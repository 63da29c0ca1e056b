//! Renews a node's claim on notifications until their attempts have ended.
//!
//! Invariant: a claim that may have ended is not renewed again, because it may be another node's by
//! now. Its time counts from before each statement, whose commit may wait for a standby.

use super::sql::delivery::{self, ClaimedNotification};
use crate::limits::{DELIVERY_LEASE, DELIVERY_LEASE_RENEWAL};
use parking_lot::Mutex;
use std::time::Instant;
use store::db::Db;
use tokio::time::{sleep_until, timeout};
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

    /// Whether the claim lasts for at least the time of a renewal.
    pub(super) fn is_valid(&self) -> bool {
        self.renewed_at.lock().elapsed() < DELIVERY_LEASE - DELIVERY_LEASE_RENEWAL
    }

    pub(super) fn finish(&self, notification: Uuid) {
        self.unfinished.lock().retain(|id| *id != notification);
    }

    /// Renews the claim while it is valid. Never ends.
    pub(super) async fn keep(&self, db: &Db) {
        let (db, mut tried_at) = (db.urgent(), *self.renewed_at.lock());
        loop {
            sleep_until((tried_at + DELIVERY_LEASE_RENEWAL).into()).await;
            if !self.is_valid() {
                tracing::warn!("notifications.claim_lost");
                return std::future::pending().await;
            }

            tried_at = Instant::now();
            let ids = self.unfinished.lock().clone();
            let renewal = delivery::renew(&db, &ids, DELIVERY_LEASE);
            match timeout(DELIVERY_LEASE_RENEWAL, renewal).await {
                Ok(Ok(())) => *self.renewed_at.lock() = tried_at,
                Ok(Err(error)) => tracing::warn!(%error, "notifications.claim_not_renewed"),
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
