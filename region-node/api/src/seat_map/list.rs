//! The list of stored maps. A map has no name, so people know it by its venue and its sections.

use super::{SeatMap, SeatMapId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Sections that the list names for a map: enough to recognise it.
const NAMED_SECTIONS_MAX: usize = 3;

/// Answer to `GET /v1/seat-maps`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SeatMapList {
    /// Sorted by venue, so that unused maps come first.
    pub seat_maps: Vec<ListedSeatMap>,
}

/// A stored map.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ListedSeatMap {
    /// The value for `seat_map` in a concert's definition.
    pub seat_map: SeatMapId,
    /// Number of seats.
    pub seats: u64,
    /// Up to three sections, the best first.
    pub sections: Vec<String>,
    /// Number of concerts with this map.
    pub concerts: u64,
    /// The venue of one of these concerts; empty if none has one.
    pub venue: String,
}

impl SeatMapList {
    /// Sorts the maps.
    pub fn new(mut seat_maps: Vec<ListedSeatMap>) -> Self {
        seat_maps.sort_by(|a, b| (&a.venue, a.seat_map).cmp(&(&b.venue, b.seat_map)));
        Self { seat_maps }
    }
}

impl ListedSeatMap {
    /// Describes a map that this many concerts have.
    pub fn new(map: &SeatMap, concerts: u64, venue: String) -> Self {
        let mut sections: Vec<String> = Vec::new();
        for block in &map.plan().blocks {
            if sections.len() == NAMED_SECTIONS_MAX {
                break;
            }
            if !block.section.is_empty() && !sections.contains(&block.section) {
                sections.push(block.section.clone());
            }
        }
        Self { seat_map: map.id(), seats: map.seats().count(), sections, concerts, venue }
    }

    /// The venue or else the sections, and the beginning of the id: `Town Hall (3f2a9c)`.
    pub fn title(&self) -> String {
        let name = match (self.venue.as_str(), self.sections.as_slice()) {
            ("", []) => "Hall".to_owned(),
            ("", sections) => sections.join(", "),
            (venue, _) => venue.to_owned(),
        };
        format!("{name} ({})", &self.seat_map.to_string()[..6])
    }
}
