//! Draws as nodes report them in their [vitals](crate::vitals), and as the
//! [overview](crate::overview) shows them.

use quota_protocol::{ConcertId, RegionId};
use region_api::{Timestamp, wire::DrawState};
use serde::{Deserialize, Serialize};

/// One draw in one region.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrawVitals {
    /// Name of the draw.
    pub draw: ConcertId,
    /// Its step in this region.
    pub state: DrawState,
    /// Time since the reporting node first saw this step.
    pub state_age_ms: u64,
    /// Entries that the region has stored, including cancelled ones and those without a card.
    pub entries: u64,
    /// The region's own seal.
    pub seal: Option<SealVitals>,
    /// Sealed lists that the region has, including its own.
    pub lists: u32,
    /// The regions whose lists were missing when it computed the winners.
    pub missing: Vec<RegionId>,
    /// Whether it has the beacon's round.
    pub has_beacon: bool,
    /// The winners of all regions, as this one computed them.
    pub winners: Option<WinnersVitals>,
    /// Its winners who have no tickets on hold yet.
    pub winners_waiting: u64,
}

/// The seal of a region's list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealVitals {
    /// Entries in the list.
    pub count: u64,
    /// By the clock of the region's database.
    pub sealed_at: Timestamp,
    /// Whether the round was already public then.
    pub late: bool,
}

/// The result of a draw.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WinnersVitals {
    /// Number of winners.
    pub count: u64,
    /// Their root in the public file.
    pub root: String,
}

/// The beacon that a node is configured with.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct BeaconVitals {
    /// Its public key, in hexadecimal.
    pub key: String,
    /// Whether that is the key of drand's quicknet.
    pub is_quicknet: bool,
    /// Whether the node got a valid recent round. `None` if it has not tried lately.
    pub answers: Option<bool>,
}

/// One draw in all regions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrawFigures {
    /// Name of the draw.
    pub draw: ConcertId,
    /// Its concerts, by name.
    pub concerts: Vec<ConcertId>,
    /// The title of the first of them.
    pub title: String,
    /// The earliest step among the regions that report it.
    pub state: DrawState,
    /// The same in words, with the time until the next step.
    pub headline: String,
    /// When buyers can first enter.
    pub entry_opens_at: Timestamp,
    /// When the entry closes.
    pub entry_closes_at: Timestamp,
    /// The first round of the beacon from then on decides.
    pub draw_at: Timestamp,
    pub round: u64,
    /// Entries in the regions that report it.
    pub entries: u64,
    /// All regions except written-off ones, sorted by name.
    pub regions: Vec<RegionDrawFigures>,
}

/// A region's part in a draw.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionDrawFigures {
    /// Its name.
    pub region: RegionId,
    /// `None` if it does not report this draw.
    pub reported: Option<DrawVitals>,
}
