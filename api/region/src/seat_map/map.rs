//! A checked seat map, which gives each seat's number its name.

use super::{HallSketch, SeatBlock, SeatMapId, SeatNamePart, SeatPlan, WheelchairSpace};
use crate::body::{Checked as _, InvalidField};
use crate::{SeatRun, SeatSet, limits};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, OnceLock};
use utoipa::ToSchema;

/// A seat as its buyer finds it.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
pub struct Seat {
    /// Name of the section; empty in a hall without sections.
    pub section: String,
    /// Name of the row.
    pub row: String,
    /// What is written on the seat.
    pub seat: String,
}

/// For operators: `Stalls, row A, seat 7`.
impl fmt::Display for Seat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.section.is_empty() {
            write!(f, "{}, ", self.section)?;
        }
        if !self.row.is_empty() {
            write!(f, "{}, ", SeatNamePart::Row.describe(&self.row))?;
        }
        f.write_str(&SeatNamePart::Seat.describe(&self.seat))
    }
}

/// Answer to `PUT /v1/seat-maps/{sha256}`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SeatMapSummary {
    /// The value for `seat_map` in a concert's definition.
    pub seat_map: SeatMapId,
    /// Number of seats.
    pub seats: u64,
    /// Number of different pairs of section and row.
    pub rows: u64,
    /// Number of blocks.
    pub blocks: u64,
}

/// A checked [`SeatPlan`] with the exact JSON from which its id comes. Clones share it. Within
/// other JSON it is that text as one string, so that the id stays the same.
#[derive(Clone)]
pub struct SeatMap(Arc<IndexedPlan>);

struct IndexedPlan {
    id: SeatMapId,
    json: String,
    plan: SeatPlan,
    /// One run per block.
    seats: SeatSet,
    sketch: OnceLock<Option<HallSketch>>,
}

impl SeatMap {
    /// Checks a plan and writes its JSON.
    pub fn new(plan: &SeatPlan) -> Result<Self, InvalidField> {
        Self::from_json(&serde_json::to_vec(plan).map_err(invalid_json)?)
    }

    /// Reads and checks the JSON of a map.
    pub fn from_json(json: &[u8]) -> Result<Self, InvalidField> {
        let most = limits::SEAT_MAP_MAX_BYTES;
        if json.len() > most {
            let message = format!("the map has {} bytes, and may have {most}", json.len());
            return Err(InvalidField::new("blocks", message));
        }
        let text = std::str::from_utf8(json).map_err(invalid_json)?;
        let plan: SeatPlan = serde_json::from_str(text).map_err(invalid_json)?;
        plan.check()?;
        Ok(Self::indexed(text.to_owned(), plan))
    }

    /// For `serde(deserialize_with)` of a map that was checked before it was stored. It takes no
    /// time per seat.
    pub fn deserialize_stored<'de, D: Deserializer<'de>>(stored: D) -> Result<Self, D::Error> {
        let json = String::deserialize(stored)?;
        let plan = serde_json::from_str(&json).map_err(serde::de::Error::custom)?;
        Ok(Self::indexed(json, plan))
    }

    fn indexed(json: String, plan: SeatPlan) -> Self {
        let (id, seats) = (SeatMapId::of(json.as_bytes()), plan.runs().collect());
        Self(Arc::new(IndexedPlan { id, json, plan, seats, sketch: OnceLock::new() }))
    }

    /// Like [`Self::from_json`], and refuses a map with another id.
    pub fn with_id(id: SeatMapId, json: &[u8]) -> Result<Self, InvalidField> {
        let map = Self::from_json(json)?;
        if map.id() != id {
            let message = format!("the SHA-256 of this map is {}, not {id}", map.id());
            return Err(InvalidField::new("seat_map", message));
        }
        Ok(map)
    }

    /// The SHA-256 of [`Self::json`].
    pub fn id(&self) -> SeatMapId {
        self.0.id
    }

    /// The JSON to store and to send.
    pub fn json(&self) -> &str {
        &self.0.json
    }

    /// The content.
    pub fn plan(&self) -> &SeatPlan {
        &self.0.plan
    }

    /// All seats.
    pub fn seats(&self) -> &SeatSet {
        &self.0.seats
    }

    /// The blocks with the numbers of their seats, best first.
    pub fn blocks(&self) -> impl Iterator<Item = (SeatRun, &SeatBlock)> {
        self.seats().runs().iter().copied().zip(&self.plan().blocks)
    }

    /// A small picture of the hall, drawn at the first call. `None` without coordinates.
    pub fn sketch(&self) -> Option<&HallSketch> {
        self.0.sketch.get_or_init(|| HallSketch::new(self)).as_ref()
    }

    /// The block of a seat.
    pub fn block_of(&self, seat: u32) -> Option<(SeatRun, &SeatBlock)> {
        let runs = self.seats().runs();
        let index = runs.partition_point(|run| run.end() <= seat);
        let run = runs.get(index).filter(|run| run.first <= seat)?;
        Some((*run, self.plan().blocks.get(index)?))
    }

    /// The name of a seat; `None` if the map has no such number.
    pub fn seat(&self, number: u32) -> Option<Seat> {
        let (run, block) = self.block_of(number)?;
        let seat = block.seats.get(number - run.first)?;
        Some(Seat { section: block.section.clone(), row: block.row.clone(), seat })
    }

    /// The wheelchair space with this number.
    pub fn wheelchair_space(&self, number: u32) -> Option<&WheelchairSpace> {
        self.plan().wheelchair_spaces.iter().find(|space| space.space == number)
    }

    /// The companion seats of those seats that are wheelchair spaces.
    pub fn companions_of(&self, seats: &SeatSet) -> SeatSet {
        let spaces = self.plan().wheelchair_spaces.iter().filter(|it| seats.contains(it.space));
        spaces.flat_map(|space| space.companions.iter()).collect()
    }

    /// For an error: the name of the first of these seats, and how many follow.
    pub fn describe(&self, seats: &SeatSet) -> String {
        let Some(number) = seats.iter().next() else { return "no seat".to_owned() };
        let first = self.seat(number).map_or(format!("number {number}"), |seat| seat.to_string());
        match seats.count() - 1 {
            0 => first,
            more => format!("{first} and {more} more"),
        }
    }

    /// The id and the size.
    pub fn summary(&self) -> SeatMapSummary {
        let blocks = &self.plan().blocks;
        let rows: BTreeSet<_> = blocks.iter().map(|block| (&block.section, &block.row)).collect();
        let (rows, blocks) = (rows.len() as u64, blocks.len() as u64);
        SeatMapSummary { seat_map: self.id(), seats: self.seats().count(), rows, blocks }
    }
}

fn invalid_json(error: impl fmt::Display) -> InvalidField {
    let quoted: String =
        error.to_string().chars().take(common_api::limits::QUOTE_MAX_CHARS).collect();
    InvalidField::new("seat_map", format!("is not the JSON of a seat map: {quoted}"))
}

impl PartialEq for SeatMap {
    fn eq(&self, other: &Self) -> bool {
        self.id() == other.id()
    }
}

impl Eq for SeatMap {}

impl fmt::Debug for SeatMap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("SeatMap").field(&self.id()).finish()
    }
}

impl Serialize for SeatMap {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.json())
    }
}

impl<'de> Deserialize<'de> for SeatMap {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let json = String::deserialize(deserializer)?;
        Self::from_json(json.as_bytes()).map_err(serde::de::Error::custom)
    }
}
