//! Numbers the changes of concerts, so that a region gets only those that it does not have.

use std::ops::Bound;

use arbiter_api::ConcertOrder;
use quota_protocol::ConcertId;

use super::{ChangeSet, ReplicatedState};

impl ReplicatedState {
    /// The concerts that changed after a version, in the order of their latest changes.
    pub fn concerts_after(&self, version: u64) -> impl Iterator<Item = &ConcertOrder> {
        let later = self.concerts_by_version.range((Bound::Excluded(version), Bound::Unbounded));
        later.filter_map(|(_, concert)| self.concerts.get(concert))
    }

    /// Gives a concert the next version. Must follow every change of a concert.
    pub(super) fn note_concert_change(&mut self, concert: &ConcertId, changes: &mut ChangeSet) {
        let Some(order) = self.concerts.get_mut(concert) else { return };
        self.concerts_version += 1;
        self.concerts_by_version.remove(&order.version);
        self.concerts_by_version.insert(self.concerts_version, *concert);
        order.version = self.concerts_version;
        changes.concerts.push(*concert);
        changes.all_regions = true;
    }

    /// Builds the index of versions after a snapshot was read.
    pub(super) fn index_concerts(&mut self) {
        // In older snapshots no concert has a version. Each creation has raised the version of all
        // concerts, so these numbers are not above it.
        let without_version = self.concerts.values_mut().filter(|order| order.version == 0);
        for (order, version) in without_version.zip(1..) {
            order.version = version;
        }
        let versions = self.concerts.values().map(|order| (order.version, order.concert));
        self.concerts_by_version = versions.collect();
    }
}
