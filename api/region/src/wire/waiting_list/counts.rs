//! Answer of the operators' route `GET /v1/concerts/{concert}/waiting-list`.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The size of a concert's waiting list, in one region or summed over several.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WaitingListCounts {
    /// Confirmed entries that wait for an offer.
    pub entries: u64,
    /// The tickets that they ask for.
    pub tickets: u64,
    /// Entries whose address is not confirmed.
    pub unconfirmed: u64,
    /// Offers whose tickets are on hold.
    pub offered: u64,
    /// The waiting entries by the name of a tier. An entry counts in each tier that it accepts.
    pub tiers: BTreeMap<String, ListedDemand>,
}

/// The waiting entries that accept one tier.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedDemand {
    /// Their number.
    pub entries: u64,
    /// The tickets that they ask for.
    pub tickets: u64,
}

impl WaitingListCounts {
    /// Adds the counts of another region.
    pub fn include(&mut self, other: &Self) {
        self.entries += other.entries;
        self.tickets += other.tickets;
        self.unconfirmed += other.unconfirmed;
        self.offered += other.offered;
        for (tier, demand) in &other.tiers {
            let sum = self.tiers.entry(tier.clone()).or_default();
            sum.entries += demand.entries;
            sum.tickets += demand.tickets;
        }
    }
}
