//! The draw in the ledger pages. Only the pages of a concert with a draw have these parts.

use crate::names::{ConcertName, RegionName};
use crate::units::Timestamp;
use crate::wire::DrawState;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// A draw whose entry has opened, as one region has it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DrawRow {
    /// Name of the draw.
    pub draw: ConcertName,
    /// Its step in this region.
    pub state: DrawState,
    /// When that step began.
    pub changed_at: Timestamp,
    /// The first line of the public file; null until `sealed`.
    pub terms: Option<String>,
    /// The signature of its round, in hexadecimal.
    pub beacon: Option<String>,
    /// The lists that this region has, by region.
    pub lists: Vec<DrawListRow>,
    /// The regions whose lists did not take part.
    pub missing: Vec<RegionName>,
    /// Number of winners in all regions and concerts; null until `drawn`.
    pub winners: Option<i64>,
    /// Root of the terms and the winners; null until `drawn`.
    pub winners_root: Option<String>,
    /// Whether the arbiters and all regions were there while winners waited for them. Absent until
    /// `done`, and if a release up to 0.1.2 ended the draw.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub had_contact: Option<bool>,
}

/// The seal of a list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DrawListRow {
    /// The region that sealed it.
    pub region: RegionName,
    /// Number of entries.
    pub entries: i64,
    /// Root of the terms and the entries.
    pub root: String,
    /// By the clock of that region's database.
    pub sealed_at: Timestamp,
}

/// A join that arrived before the entry closed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DrawEntryRow {
    /// Queue entry.
    pub entry: i64,
    /// Keyed hash of the user.
    pub user_hash: Uuid,
    /// Request id of the client; null if the entry was restored from its signed id.
    pub request_id: Option<Uuid>,
    /// Keyed hash of the identity document, where the concert asks for one.
    pub identity_hash: Option<Uuid>,
    /// Time of the join, milliseconds since 1970.
    pub arrival_ms: i64,
    /// Number of tickets asked for.
    pub quantity: i16,
    /// Whether the buyer also accepts fewer tickets.
    pub any_quantity: bool,
    /// All tiers that the buyer accepts, in the order of the join.
    pub tiers: Vec<i16>,
}

/// A winner or a reserve, of any region, as this region has computed them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DrawPlaceRow {
    /// From 0, over all concerts of the draw: the winners by number, then the reserves.
    pub place: i32,
    /// The region of the entry.
    pub region: RegionName,
    /// Entry in that region's queue.
    pub entry: i64,
    /// Number of the tier that was won; null for a reserve.
    pub tier: Option<i16>,
    /// Tickets that were won; null for a reserve.
    pub tickets: Option<i16>,
    /// Number of the tier that a substitute gets for a win in a concert that had ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub substitute_tier: Option<i16>,
    /// Tickets that the substitute gets.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub substitute_tickets: Option<i16>,
}
