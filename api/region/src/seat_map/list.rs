//! The list of stored maps. People know a map by its name, or else by its venue and its sections.
//!
//! A name is stored beside its map, so it is no part of the map's id.

use super::{SeatMap, SeatMapId};
use crate::TitleText;
use common_api::{Checked, InvalidField};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Sections that the list names for a map: enough to recognise it.
const NAMED_SECTIONS_MAX: usize = 3;

/// Answer to `GET /v1/seat-maps`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SeatMapList {
    /// Sorted by name and then by venue, so that unused maps without a name come first.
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
    /// The name that an operator gave the hall; absent if it has none.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
}

/// Body of and answer to `PUT /v1/seat-maps/{sha256}/name`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct HallName {
    /// One line. An empty one removes the name.
    pub name: String,
}

impl Checked for HallName {
    fn check(&self) -> Result<(), InvalidField> {
        TitleText::check(&self.name).map_err(|error| InvalidField::new("name", error.to_string()))
    }

    fn clean_texts(&mut self) {
        if let Ok(clean) = self.name.parse::<TitleText>() {
            self.name = clean.into();
        }
    }
}

impl SeatMapList {
    /// Sorts the maps.
    pub fn new(mut seat_maps: Vec<ListedSeatMap>) -> Self {
        seat_maps.sort_by_cached_key(|it| (it.name.to_lowercase(), it.venue.clone(), it.seat_map));
        Self { seat_maps }
    }

    /// One map.
    pub fn get(&self, id: SeatMapId) -> Option<&ListedSeatMap> {
        self.seat_maps.iter().find(|it| it.seat_map == id)
    }

    /// Refuses to give a map the name of another one, because people choose a hall by its name.
    pub fn check_name_is_free(&self, id: SeatMapId, name: &str) -> Result<(), InvalidField> {
        let name = name.to_lowercase();
        let mut others = self.seat_maps.iter().filter(|it| it.seat_map != id);
        if !name.is_empty() && others.any(|it| it.name.to_lowercase() == name) {
            return Err(InvalidField::new("name", "another hall has this name; rename that first"));
        }
        Ok(())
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
        let (seat_map, seats) = (map.id(), map.seats().count());
        Self { seat_map, seats, sections, concerts, venue, name: String::new() }
    }

    /// The name. Without one, the venue or else the sections, and the beginning of the id:
    /// `Town Hall (3f2a9c)`.
    pub fn title(&self) -> String {
        if !self.name.is_empty() {
            return self.name.clone();
        }
        let name = match (self.venue.as_str(), self.sections.as_slice()) {
            ("", []) => "Hall".to_owned(),
            ("", sections) => sections.join(", "),
            (venue, _) => venue.to_owned(),
        };
        format!("{name} ({})", &self.seat_map.to_string()[..6])
    }
}
