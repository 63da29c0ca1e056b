//! Existing reservations of the next batch's buyers, read while the current batch is being written.
//!
//! They are read without the concert lock, so they are valid only if no other transaction committed
//! since; the commit sequence tells. Two kinds of changes do not increase it, and both are handled
//! when the batch is written: a queued buyer who cancels or is voided (the unique keys refuse the
//! hold), and a payment for a hold (the reservation was active before, so a new request becomes its
//! alias either way).
//!
//! Invariant: never used across a gap in the commit sequence, or for buyers who were not looked up.

use super::{QueuedRequest, UserReservation, users_of};
use uuid::Uuid;

/// See the module documentation.
#[derive(Debug)]
pub struct PrefetchedReservations {
    /// `reservations` includes every batch up to this commit sequence.
    commit_seq: i64,
    /// The buyers who were looked up, sorted.
    users: Vec<Uuid>,
    reservations: Vec<UserReservation>,
}

impl PrefetchedReservations {
    /// `reservations` are those of the requests' buyers at `commit_seq` or later.
    pub(super) fn new(
        commit_seq: i64,
        requests: &[QueuedRequest],
        reservations: Vec<UserReservation>,
    ) -> Self {
        Self { commit_seq, users: users_of(requests), reservations }
    }

    /// Adds the reservations that this allocator's own batch wrote under `commit_seq`.
    pub(crate) fn note_own_batch(
        &mut self,
        commit_seq: i64,
        wrote: impl IntoIterator<Item = UserReservation>,
    ) {
        if self.commit_seq >= commit_seq {
            return; // Committed before the prefetch.
        }
        if self.commit_seq + 1 == commit_seq {
            self.commit_seq = commit_seq;
            self.reservations.extend(
                wrote
                    .into_iter()
                    .filter(|row| self.users.binary_search(&row.user.to_uuid()).is_ok()),
            );
        }
    }

    /// Returns the reservations if they are still valid for a transaction with this `commit_seq`
    /// and these requests.
    pub(super) fn reservations_for(
        &self,
        commit_seq: i64,
        requests: &[QueuedRequest],
    ) -> Option<&[UserReservation]> {
        let looked_up =
            |request: &QueuedRequest| self.users.binary_search(&request.user.to_uuid()).is_ok();
        // Tickets of other buyers with the same identity are not prefetched.
        let plain = requests.iter().all(|request| request.identity.is_none() && looked_up(request));
        (self.commit_seq + 1 == commit_seq && plain).then_some(&self.reservations)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::{Entry, UserHash};

    fn request(user: u8) -> QueuedRequest {
        QueuedRequest {
            entry: Entry::new(0, 1, user.into()).unwrap(),
            arrival_ms: 1,
            user: UserHash([user; 16]),
            request_id: None,
            identity: None,
            quantity: 1,
            tiers: [0].into_iter().collect(),
            any_quantity: false,
        }
    }

    fn row(user: u8) -> UserReservation {
        let request = request(user);
        UserReservation {
            user: request.user,
            entry: request.entry,
            active: true,
            sold: 0,
            request_id: None,
        }
    }

    #[test]
    fn prefetched_reservations_are_valid_for_the_next_commit_and_the_same_buyers() {
        let prefetched = PrefetchedReservations::new(7, &[request(1), request(2)], vec![row(2)]);
        assert_eq!(prefetched.reservations_for(8, &[request(2)]), Some(&[row(2)][..]));
        assert_eq!(
            prefetched.reservations_for(9, &[request(2)]),
            None,
            "another transaction committed"
        );
        assert_eq!(
            prefetched.reservations_for(7, &[request(2)]),
            None,
            "the commit sequence went back"
        );
        assert_eq!(
            prefetched.reservations_for(8, &[request(2), request(3)]),
            None,
            "buyer 3 was not looked up"
        );
        let named =
            QueuedRequest { identity: Some(region_api::IdentityHash([1; 16])), ..request(2) };
        assert_eq!(prefetched.reservations_for(8, &[named]), None);
    }

    #[test]
    fn own_batches_are_added_only_without_a_gap_in_the_commit_sequence() {
        let mut prefetched = PrefetchedReservations::new(7, &[request(1), request(2)], vec![]);
        prefetched.note_own_batch(7, [row(1)]);
        assert_eq!(
            prefetched.reservations_for(8, &[request(1)]),
            Some(&[][..]),
            "a batch committed before the prefetch is included already"
        );
        prefetched.note_own_batch(8, [row(2), row(3)]);
        assert_eq!(prefetched.reservations_for(9, &[request(1)]), Some(&[row(2)][..]));
        prefetched.note_own_batch(10, [row(1)]);
        assert_eq!(
            prefetched.reservations_for(11, &[request(1)]),
            None,
            "commit 9 came from another transaction"
        );
    }
}
