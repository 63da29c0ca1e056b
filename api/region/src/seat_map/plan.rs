//! The JSON of a seat map, and the bounds of each field. It is stored by block, so that 150,000
//! seats fit into 2 MB.

use crate::body::{Checked, InvalidField};
use crate::{SeatRun, SeatSet, TitleText, limits};
use common_api::title::is_longer_than;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeSet, HashSet};
use utoipa::ToSchema;

/// Body of `PUT /v1/seat-maps/{sha256}`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SeatPlan {
    /// Version of this format: 1, or 2 with `from_middle`.
    pub version: u32,
    /// The best block first. Seats are numbered from 0 in this order, and one number is skipped
    /// after each block.
    pub blocks: Vec<SeatBlock>,
    /// What `ops concert create --seat-map` makes tiers from. No seat is in two categories.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub categories: Vec<SeatCategory>,
    /// Spaces for wheelchairs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wheelchair_spaces: Vec<WheelchairSpace>,
    /// Position of the stage, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stage: Option<MapPoint>,
    /// The seats of the blocks that are filled from their middle, not from their first seat.
    #[serde(default, skip_serializing_if = "SeatSet::is_empty")]
    pub from_middle: SeatSet,
}

/// A row between two aisles.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SeatBlock {
    /// Name of the section; empty in a hall without sections.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub section: String,
    /// Name of the row.
    pub row: String,
    /// Names of the seats, from one aisle to the other.
    pub seats: SeatNames,
    /// The first seat's x, then each seat's distance from the one before it. Either all blocks of
    /// a map have coordinates or none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub x: Vec<i32>,
    /// Like `x`. It grows downwards.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub y: Vec<i32>,
}

/// What is written on the seats of a block.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(untagged)]
pub enum SeatNames {
    /// The first number, the step to the next one, and how many there are.
    Numbers([i32; 3]),
    /// One name per seat.
    List(Vec<String>),
}

/// Seats of one price.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SeatCategory {
    /// Name in the imported file; empty if that has no categories.
    pub name: String,
    /// Its seats.
    pub seats: SeatSet,
}

/// A space for a wheelchair. In a wheelchair tier, one ticket is the space with its companions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WheelchairSpace {
    /// Number of the space.
    pub space: u32,
    /// Up to three seats for companions.
    #[serde(default, skip_serializing_if = "SeatSet::is_empty")]
    pub companions: SeatSet,
}

/// A position in a map, in any unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MapPoint {
    /// Grows to the right.
    pub x: i32,
    /// Grows downwards.
    pub y: i32,
}

impl MapPoint {
    fn is_in_bounds(self) -> bool {
        self.x.unsigned_abs().max(self.y.unsigned_abs()) <= limits::MAP_COORDINATE_MAX
    }
}

impl SeatNames {
    /// The shorter form of these names.
    pub fn new(names: Vec<String>) -> Self {
        let number = |index: usize| names.get(index).and_then(|name| name.parse::<i32>().ok());
        let Some(first) = number(0) else { return Self::List(names) };
        let step = number(1).map_or(1, |second| second.saturating_sub(first));
        let numbers = Self::Numbers([first, step, names.len().try_into().unwrap_or(0)]);
        if numbers.iter().eq(names.iter().cloned()) { numbers } else { Self::List(names) }
    }

    /// Number of seats.
    pub fn count(&self) -> u32 {
        match self {
            Self::Numbers([.., count]) => u32::try_from(*count).unwrap_or(0),
            Self::List(names) => u32::try_from(names.len()).unwrap_or(u32::MAX),
        }
    }

    /// Name of the seat at this position, from 0.
    pub fn get(&self, index: u32) -> Option<String> {
        match self {
            Self::Numbers([first, step, _]) => (index < self.count())
                .then(|| (i64::from(*first) + i64::from(*step) * i64::from(index)).to_string()),
            Self::List(names) => names.get(index as usize).cloned(),
        }
    }

    /// All names.
    pub fn iter(&self) -> impl Iterator<Item = String> + '_ {
        (0..self.count()).filter_map(|index| self.get(index))
    }
}

impl SeatBlock {
    /// A block with one point per seat, or with none.
    pub fn new(section: String, row: String, seats: Vec<String>, points: &[MapPoint]) -> Self {
        let steps = |coordinate: fn(&MapPoint) -> i32| {
            let before = std::iter::once(0).chain(points.iter().map(coordinate));
            points.iter().map(coordinate).zip(before).map(|(at, it)| at.wrapping_sub(it)).collect()
        };
        let (x, y) = (steps(|point| point.x), steps(|point| point.y));
        Self { section, row, seats: SeatNames::new(seats), x, y }
    }

    /// The position of each seat; none in a map without coordinates.
    pub fn points(&self) -> impl Iterator<Item = MapPoint> + '_ {
        self.x.iter().zip(&self.y).scan(MapPoint { x: 0, y: 0 }, |at, (x, y)| {
            *at = MapPoint { x: at.x.wrapping_add(*x), y: at.y.wrapping_add(*y) };
            Some(*at)
        })
    }

    fn check(&self, has_coordinates: bool) -> Result<(), String> {
        let (count, most) = (self.seats.count(), limits::SEATS_PER_BLOCK_MAX);
        if !(1..=most).contains(&count) {
            return Err(format!("must have 1 to {most} seats"));
        }
        check_name("section", &self.section, limits::SECTION_MAX_CHARS)?;
        check_name("row", &self.row, limits::SEAT_NAME_MAX_CHARS)?;
        for name in self.seats.iter() {
            check_name("seat", &name, limits::SEAT_NAME_MAX_CHARS)?;
            if name.is_empty() {
                return Err("a seat has no name".to_owned());
            }
        }

        let points = if has_coordinates { count as usize } else { 0 };
        if (self.x.len(), self.y.len()) != (points, points) {
            return Err("either all seats of a map have x and y, or none".to_owned());
        }
        if !self.points().all(MapPoint::is_in_bounds) {
            return Err(format!("a coordinate is beyond {}", limits::MAP_COORDINATE_MAX));
        }
        Ok(())
    }
}

fn check_name(kind: &str, name: &str, most_chars: usize) -> Result<(), String> {
    if is_longer_than(name, most_chars) {
        return Err(format!("name of a {kind}: longer than {most_chars} characters"));
    }
    TitleText::check(name).map_err(|error| format!("name of a {kind}: {error}"))
}

impl SeatPlan {
    /// The version of a plan without `from_middle`.
    pub const VERSION: u32 = 1;

    /// A plan without categories, wheelchair spaces and stage.
    pub fn new(blocks: Vec<SeatBlock>) -> Self {
        let (categories, wheelchair_spaces) = (Vec::new(), Vec::new());
        let (stage, from_middle) = (None, SeatSet::EMPTY);
        Self { version: Self::VERSION, blocks, categories, wheelchair_spaces, stage, from_middle }
    }

    /// Has the long ones of these blocks filled from their middle. The last long blocks of each
    /// category stay whole, so that a large party still finds seats late in a sale.
    #[must_use]
    pub fn with_middle_first(mut self, blocks: &SeatSet) -> Self {
        let long_runs = |seats: &SeatSet| -> SeatSet {
            let runs = seats.runs().iter().copied();
            runs.filter(|run| run.length >= limits::FROM_MIDDLE_MIN_SEATS).collect()
        };
        let all = self.runs().collect();
        let mut kept = SeatSet::EMPTY;
        for long in self.categories.iter().map(|it| &it.seats).chain([&all]).map(long_runs) {
            kept = kept.union(&long.highest(long.count().div_ceil(limits::FROM_END_ONE_IN)));
        }

        let is_split = |run: &SeatRun| kept.is_disjoint(&SeatSet::from(*run));
        self.from_middle = long_runs(blocks).runs().iter().copied().filter(is_split).collect();
        self.version = self.earliest_version();
        self
    }

    fn earliest_version(&self) -> u32 {
        Self::VERSION + u32::from(!self.from_middle.is_empty())
    }

    /// The numbers of each block's seats.
    pub fn runs(&self) -> impl Iterator<Item = SeatRun> + '_ {
        self.blocks.iter().scan(0u32, |next, block| {
            let run = SeatRun::new(*next, block.seats.count());
            *next = next.saturating_add(run.length).saturating_add(1);
            Some(run)
        })
    }

    /// Whether the seats have coordinates.
    pub fn has_coordinates(&self) -> bool {
        self.blocks.first().is_some_and(|block| !block.x.is_empty())
    }

    fn check_blocks(&self) -> Result<(), InvalidField> {
        let seats: u64 = self.blocks.iter().map(|block| u64::from(block.seats.count())).sum();
        if !(1..=limits::SEATS_PER_MAP_MAX.into()).contains(&seats) {
            let message = format!("must have 1 to {} seats", limits::SEATS_PER_MAP_MAX);
            return Err(InvalidField::new("blocks", message));
        }

        let mut names = HashSet::new();
        for (index, block) in self.blocks.iter().enumerate() {
            let refuse = |message| InvalidField::new(format!("blocks[{index}]"), message);
            block.check(self.has_coordinates()).map_err(refuse)?;
            for name in block.seats.iter() {
                if let Some((.., name)) = names.replace((&block.section, &block.row, name)) {
                    return Err(refuse(format!("row {} has seat {name} twice", block.row)));
                }
            }
        }
        Ok(())
    }

    fn check_categories(&self, all: &SeatSet) -> Result<(), InvalidField> {
        let most = limits::SEAT_CATEGORIES_MAX;
        if self.categories.len() > most {
            return Err(InvalidField::new("categories", format!("must be at most {most}")));
        }
        let (mut names, mut unused) = (BTreeSet::new(), all.clone());
        for (index, SeatCategory { name, seats }) in self.categories.iter().enumerate() {
            let refuse = |message| InvalidField::new(format!("categories[{index}]"), message);
            check_name("category", name, limits::SECTION_MAX_CHARS).map_err(refuse)?;
            if !names.insert(name) {
                return Err(refuse(format!("{name} is defined twice")));
            }
            if !unused.contains_all(seats) {
                return Err(refuse("a seat is not in the map, or in two categories".to_owned()));
            }
            unused = unused.difference(seats);
        }
        Ok(())
    }

    fn check_spaces(&self, all: &SeatSet) -> Result<(), InvalidField> {
        let mut used = HashSet::new();
        for (index, space) in self.wheelchair_spaces.iter().enumerate() {
            let mut seats = space.companions.iter().chain([space.space]);
            let message = if space.companions.count() > limits::COMPANIONS_MAX {
                format!("has more than {} companion seats", limits::COMPANIONS_MAX)
            } else if !seats.all(|seat| all.contains(seat) && used.insert(seat)) {
                "a seat is not in the map, or is listed twice".to_owned()
            } else {
                continue;
            };
            return Err(InvalidField::new(format!("wheelchair_spaces[{index}]"), message));
        }
        Ok(())
    }
}

impl Checked for SeatPlan {
    fn check(&self) -> Result<(), InvalidField> {
        if self.version != self.earliest_version() {
            return Err(InvalidField::new("version", "must be 1, or 2 with from_middle"));
        }
        self.check_blocks()?;
        if !self.stage.is_none_or(MapPoint::is_in_bounds) {
            let message = format!("a coordinate is beyond {}", limits::MAP_COORDINATE_MAX);
            return Err(InvalidField::new("stage", message));
        }
        let all: SeatSet = self.runs().collect();
        if self.from_middle.runs().iter().any(|run| all.runs().binary_search(run).is_err()) {
            return Err(InvalidField::new("from_middle", "must be whole blocks"));
        }
        self.check_categories(&all)?;
        self.check_spaces(&all)
    }
}
