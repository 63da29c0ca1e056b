//! The waiting list in the ledger pages, without names and addresses.

use crate::units::Timestamp;
use crate::wire::WaitingListStatus;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// An entry of the waiting list, with its latest call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ListEntryRow {
    /// Keyed hash of the user.
    pub user_hash: Uuid,
    /// Its state.
    pub state: WaitingListStatus,
    /// Orders the entries of all regions; milliseconds since 1970.
    pub place_ms: i64,
    /// Number of tickets asked for.
    pub quantity: i16,
    /// The fewest tickets that the buyer accepts.
    pub min_quantity: i16,
    /// All tiers that the buyer accepts, in order of preference.
    pub tiers: Vec<i16>,
    /// Since when it has waited with this wish and place; null until it is confirmed.
    pub waiting_since: Option<Timestamp>,
    /// Time of the call; null before the first one.
    pub called_at: Option<Timestamp>,
    /// Queue entry of the call's reservation.
    pub entry: Option<i64>,
}
