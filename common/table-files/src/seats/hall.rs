//! A hall as its file lists it, and the steps from its blocks to the plan of a map.

use super::labels::HallLabel;
use super::limits::{MISTAKES_MAX, SEAT_DISTANCE};
use crate::FileMistake;
use region_api::limits::{
    MAP_COORDINATE_MAX, SEAT_CATEGORIES_MAX, SEATS_PER_BLOCK_MAX, SEATS_PER_MAP_MAX,
};
use region_api::seat_map::{MapPoint, SeatBlock, SeatCategory, SeatNamePart, SeatPlan};
use std::collections::HashMap;
use std::fmt;
use std::rc::Rc;

/// A position in the units of a file.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct FilePoint {
    pub(super) x: f64,
    pub(super) y: f64,
}

impl FilePoint {
    pub(super) fn halfway_to(self, other: Self) -> Self {
        Self { x: (self.x + other.x) / 2.0, y: (self.y + other.y) / 2.0 }
    }
}

/// As `--stage` takes it.
impl fmt::Display for FilePoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [x, y] = [self.x, self.y].map(|value| (value * 1e4).round() / 1e4);
        write!(f, "{x},{y}")
    }
}

/// The place of a seat in its file.
#[derive(Debug, Clone, Copy)]
pub(super) enum SeatPlace {
    Line(usize),
    InPlan { zone: usize, row: usize, seat: usize },
}

impl SeatPlace {
    pub(super) fn mistake(self, why: String) -> FileMistake {
        FileMistake::new(self.to_string(), why)
    }
}

impl fmt::Display for SeatPlace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Line(line) => write!(f, "line {line}"),
            Self::InPlan { zone, row, seat } => {
                write!(f, "zones[{zone}].rows[{row}].seats[{seat}]")
            }
        }
    }
}

/// A seat as a file lists it.
#[derive(Debug, Clone)]
pub(super) struct ListedSeat {
    pub(super) name: Rc<HallLabel>,
    pub(super) category: Rc<HallLabel>,
    /// Either all seats of a file have one, or none. The same holds for `rank`.
    pub(super) point: Option<FilePoint>,
    pub(super) rank: Option<f64>,
    /// Rises through the file. Seats of one row that follow each other there share it.
    pub(super) order: usize,
    pub(super) place: SeatPlace,
}

/// A row with at least one seat.
#[derive(Debug, Clone)]
pub(super) struct ListedRow {
    pub(super) section: Rc<HallLabel>,
    pub(super) name: Rc<HallLabel>,
    pub(super) seats: Vec<ListedSeat>,
}

/// A shape of a plan that has a text.
#[derive(Debug)]
pub(super) struct LabelledShape {
    pub(super) label: String,
    pub(super) centre: FilePoint,
}

/// The content of a file.
#[derive(Debug)]
pub struct ListedHall {
    pub(super) rows: Vec<ListedRow>,
    pub(super) shapes: Vec<LabelledShape>,
    pub(super) is_table: bool,
    pub warnings: Vec<String>,
}

/// At least one seat, from one aisle to the other.
pub(super) struct FoundBlock<'a> {
    pub(super) row: &'a ListedRow,
    pub(super) seats: Vec<&'a ListedSeat>,
}

/// A plan without wheelchair spaces, and the guesses behind it.
pub(super) struct PlannedHall {
    pub(super) plan: SeatPlan,
    /// Not part of the plan, because buyers must not see a guess.
    pub(super) assumed_stage: Option<MapPoint>,
    pub(super) warnings: Vec<String>,
}

impl ListedSeat {
    /// The distance to another seat; 0 without coordinates.
    pub(super) fn gap(&self, other: &Self) -> f64 {
        match (self.point, other.point) {
            (Some(own), Some(other)) => distance(own, other),
            _ => 0.0,
        }
    }

    pub(super) fn number(&self) -> Option<u64> {
        self.name.order.number
    }

    pub(super) fn is_followed_by(&self, next: &Self, step: u64) -> bool {
        self.name.order.is_followed_by(&next.name.order, step)
    }
}

impl ListedRow {
    pub(super) fn key(&self) -> (&str, &str) {
        (&self.section.key, &self.name.key)
    }

    pub(super) fn identity(&self) -> (&str, &str) {
        (&self.section.identity, &self.name.identity)
    }

    /// `Stalls, row A`.
    pub(super) fn title(&self) -> String {
        let comma = if self.section.text.is_empty() { "" } else { ", " };
        format!("{}{comma}{}", self.section.text, SeatNamePart::Row.describe(&self.name.text))
    }
}

impl FoundBlock<'_> {
    /// The rank of its best seat.
    pub(super) fn rank(&self) -> Option<f64> {
        self.seats.iter().filter_map(|seat| seat.rank).min_by(f64::total_cmp)
    }

    /// Rises through the file.
    pub(super) fn order(&self) -> usize {
        self.seats.iter().map(|seat| seat.order).min().unwrap_or(0)
    }
}

fn distance(one: FilePoint, other: FilePoint) -> f64 {
    let (x, y) = (one.x - other.x, one.y - other.y);
    // Unlike `hypot`, this gives the same result on every machine.
    (x * x + y * y).sqrt()
}

/// The margin keeps rounding from deciding about a gap of exactly the widest size.
pub(super) fn is_within(gap: f64, widest: f64) -> bool {
    gap <= widest * 1.000_001
}

/// The top left and the bottom right corner around these points.
pub(super) fn bounds(points: impl Iterator<Item = FilePoint>) -> Option<[FilePoint; 2]> {
    points.map(|it| [it, it]).reduce(|[low, high], [it, _]| {
        let low = FilePoint { x: low.x.min(it.x), y: low.y.min(it.y) };
        [low, FilePoint { x: high.x.max(it.x), y: high.y.max(it.y) }]
    })
}

pub(super) fn lower_median(mut values: Vec<f64>) -> Option<f64> {
    let middle = values.len().checked_sub(1)? / 2;
    Some(*values.select_nth_unstable_by(middle, f64::total_cmp).1)
}

/// Turns positions into small whole numbers, counted from the top left seat.
pub(super) struct CoordinateScale {
    pub(super) bounds: [FilePoint; 2],
    unit: f64,
}

impl CoordinateScale {
    /// `gap` is the usual distance of neighbours. `None` for a hall without coordinates.
    pub(super) fn of(
        rows: &[ListedRow],
        gap: Option<f64>,
        stage: Option<FilePoint>,
    ) -> Option<Self> {
        let points = rows.iter().flat_map(|row| &row.seats).map_while(|seat| seat.point);
        let [corner, end] = bounds(points)?;

        let extent = distance(corner, end) + stage.map_or(0.0, |it| distance(corner, it));
        let gap = gap.unwrap_or(extent / 100.0);
        let unit = (gap / SEAT_DISTANCE).max(extent / f64::from(MAP_COORDINATE_MAX));
        Some(Self { bounds: [corner, end], unit: if unit.is_normal() { unit } else { 1.0 } })
    }

    /// An assumed stage is two seats away from the first row, so that a drawing has room for it.
    pub(super) fn stage_distance(&self) -> f64 {
        2.0 * SEAT_DISTANCE * self.unit
    }

    pub(super) fn point(&self, point: FilePoint) -> MapPoint {
        // The margin rounds an exact half upwards in every unit of the file.
        let whole = |length: f64| (length / self.unit + 0.500_1).floor() as i32;
        let [corner, _] = self.bounds;
        MapPoint { x: whole(point.x - corner.x), y: whole(point.y - corner.y) }
    }

    /// Rises with the distance of the seats' middle from the stage. Being exact, it is the same
    /// for equal blocks on both sides.
    pub(super) fn distance_rank(&self, seats: &[&ListedSeat], stage: FilePoint) -> i64 {
        let middle = [(seats.len() - 1) / 2, seats.len() / 2];
        let [one, other] = middle.map(|index| self.point(seats[index].point.unwrap_or(stage)));
        let stage = self.point(stage);
        let [x, y] = [one.x + other.x - 2 * stage.x, one.y + other.y - 2 * stage.y].map(i64::from);
        x * x + y * y
    }
}

impl ListedHall {
    pub(super) fn has_coordinates(&self) -> bool {
        self.rows.first().is_some_and(|row| row.seats[0].point.is_some())
    }

    /// The rows, with the first spelling of each section. Names with the same `key` mean the same.
    pub(super) fn checked_rows(
        &self,
        stage: Option<FilePoint>,
        key: fn(&HallLabel) -> &str,
    ) -> Result<Vec<ListedRow>, Vec<FileMistake>> {
        self.check_size()?;
        if stage.is_some() && !self.has_coordinates() {
            return Err(FileMistake::of_file("has no columns x and y, which --stage needs").into());
        }
        self.check_no_seat_is_twice(key)?;

        let mut sections = HashMap::new();
        let rows = self.rows.iter().map(|row| {
            let section = *sections.entry(key(&row.section)).or_insert(&row.section);
            ListedRow { section: Rc::clone(section), ..row.clone() }
        });
        Ok(rows.collect())
    }

    fn check_size(&self) -> Result<(), FileMistake> {
        let count: usize = self.rows.iter().map(|row| row.seats.len()).sum();
        if !(1..=SEATS_PER_MAP_MAX as usize).contains(&count) {
            let why = format!("has {count} seats; a map has 1 to {SEATS_PER_MAP_MAX}");
            return Err(FileMistake::of_file(why));
        }
        let Some(row) = self.rows.iter().find(|it| it.seats.len() > SEATS_PER_BLOCK_MAX as usize)
        else {
            return Ok(());
        };
        let (title, count) = (row.title(), row.seats.len());
        let why = format!("{title} has {count} seats; a row has at most {SEATS_PER_BLOCK_MAX}");
        Err(row.seats[0].place.mistake(why))
    }

    fn check_no_seat_is_twice(&self, key: fn(&HallLabel) -> &str) -> Result<(), Vec<FileMistake>> {
        let (mut rows, mut mistakes) = (HashMap::new(), Vec::new());
        for row in &self.rows {
            let places: &mut HashMap<&str, SeatPlace> =
                rows.entry((key(&row.section), key(&row.name))).or_default();
            for seat in &row.seats {
                if let Some(first) = places.insert(key(&seat.name), seat.place)
                    && mistakes.len() < MISTAKES_MAX
                {
                    let name = SeatNamePart::Seat.describe(&seat.name.text);
                    let why = format!("{}, {name} exists twice; see {first}", row.title());
                    mistakes.push(seat.place.mistake(why));
                }
            }
        }
        if mistakes.is_empty() { Ok(()) } else { Err(mistakes) }
    }
}

/// The plan with these blocks in this order, still without a stage.
pub(super) fn plan_of(
    blocks: &[FoundBlock<'_>],
    scale: Option<&CoordinateScale>,
) -> Result<SeatPlan, FileMistake> {
    let stored = blocks.iter().map(|FoundBlock { row, seats }| {
        let points = Vec::from_iter(seats.iter().filter_map(|it| Some(scale?.point(it.point?))));
        let names = seats.iter().map(|seat| seat.name.text.clone()).collect();
        SeatBlock::new(row.section.text.clone(), row.name.text.clone(), names, &points)
    });
    let plan = SeatPlan::new(stored.collect());

    let runs = plan.runs().zip(blocks);
    let numbered = runs.flat_map(|(run, block)| (run.first..).zip(block.seats.iter().copied()));
    let categories = categories_of(numbered)?;
    Ok(SeatPlan { categories, ..plan })
}

/// The categories in the order of their best seats.
fn categories_of<'a>(
    numbered: impl Iterator<Item = (u32, &'a ListedSeat)>,
) -> Result<Vec<SeatCategory>, FileMistake> {
    let mut found: Vec<(&HallLabel, Vec<u32>)> = Vec::new();
    for (number, seat) in numbered {
        match found.iter().position(|(known, _)| known.key == seat.category.key) {
            Some(index) => found[index].1.push(number),
            None if found.len() < SEAT_CATEGORIES_MAX => found.push((&seat.category, vec![number])),
            None => {
                let why = format!("a map has at most {SEAT_CATEGORIES_MAX} categories");
                return Err(seat.place.mistake(format!("{}: {why}", seat.category.text)));
            }
        }
    }
    let category = |(label, numbers): (&HallLabel, Vec<u32>)| SeatCategory {
        name: label.text.clone(),
        seats: numbers.into_iter().collect(),
    };
    Ok(found.into_iter().map(category).collect())
}
