//! Turns the rows of a file into the plan of a map: finds the aisles, scales the coordinates, and
//! puts the best block first.
//!
//! The same hall must always give the same plan, because its hash is the map's id.

use super::labels::HallLabel;
use super::limits::{AISLE_FACTOR, MISTAKES_MAX, SEAT_DISTANCE};
use crate::concert::import_file::FileMistake;
use region_api::limits::{
    MAP_COORDINATE_MAX, SEAT_CATEGORIES_MAX, SEATS_PER_BLOCK_MAX, SEATS_PER_MAP_MAX,
};
use region_api::seat_map::{MapPoint, SeatBlock, SeatCategory, SeatPlan};
use std::collections::HashMap;
use std::fmt;
use std::rc::Rc;

/// A position in the units of a file.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct FilePoint {
    pub(super) x: f64,
    pub(super) y: f64,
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
#[derive(Debug)]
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
#[derive(Debug)]
pub(super) struct ListedRow {
    pub(super) section: Rc<HallLabel>,
    pub(super) name: Rc<HallLabel>,
    pub(super) seats: Vec<ListedSeat>,
}

/// The content of a file.
#[derive(Debug)]
pub(super) struct ListedHall {
    pub(super) rows: Vec<ListedRow>,
    /// In a table, the numbers of the seats tell the neighbours. In a plan, their order does.
    pub(super) is_table: bool,
    pub(super) warnings: Vec<String>,
}

impl ListedRow {
    pub(super) fn key(&self) -> (&str, &str) {
        (&self.section.key, &self.name.key)
    }

    /// `Stalls, row A`.
    pub(super) fn title(&self) -> String {
        let comma = if self.section.text.is_empty() { "" } else { ", " };
        format!("{}{comma}row {}", self.section.text, self.name.text)
    }

    /// The distance from each seat to the one `step` places later; none without coordinates.
    fn gaps(&self, step: usize) -> Vec<f64> {
        let gap = |seats: &[ListedSeat]| Some(distance(seats[0].point?, seats[step].point?));
        self.seats.windows(step + 1).filter_map(gap).collect()
    }

    /// Puts the seats of a table side by side. Returns the step of their numbers, or `None` if the
    /// coordinates show that odd and even numbers are on two sides.
    fn sort(&mut self) -> Option<u64> {
        self.seats.sort_by(|one, other| one.name.order.cmp(&other.name.order));
        let is_odd = |seat: &ListedSeat| seat.name.order.number.is_some_and(|it| it % 2 == 1);
        let odd_count = self.seats.iter().filter(|seat| is_odd(seat)).count();
        if odd_count == 0 || odd_count == self.seats.len() {
            return Some(2);
        }
        match (lower_median(self.gaps(2)), lower_median(self.gaps(1))) {
            (Some(to_second), Some(to_next)) if to_second < to_next => {
                self.seats.sort_by_key(|seat| !is_odd(seat));
                self.seats[..odd_count].reverse();
                None
            }
            _ => Some(1),
        }
    }

    /// The seats between the aisles. With a `step`, a jump in the numbers is an aisle too.
    fn blocks(&self, step: Option<u64>) -> impl Iterator<Item = &[ListedSeat]> {
        // The margin keeps rounding from deciding about a gap of exactly this width.
        let widest = lower_median(self.gaps(1)).unwrap_or(0.0) * AISLE_FACTOR * 1.000_001;
        self.seats.chunk_by(move |seat, next| {
            let is_near = seat.point.zip(next.point).is_none_or(|(a, b)| distance(a, b) <= widest);
            is_near
                && step.is_none_or(|step| seat.name.order.is_followed_by(&next.name.order, step))
        })
    }
}

fn distance(one: FilePoint, other: FilePoint) -> f64 {
    let (x, y) = (one.x - other.x, one.y - other.y);
    // Unlike `hypot`, this gives the same result on every machine.
    (x * x + y * y).sqrt()
}

fn lower_median(mut values: Vec<f64>) -> Option<f64> {
    let middle = values.len().checked_sub(1)? / 2;
    Some(*values.select_nth_unstable_by(middle, f64::total_cmp).1)
}

/// Turns positions into small whole numbers, counted from the top left seat.
struct CoordinateScale {
    corner: FilePoint,
    unit: f64,
    stage: FilePoint,
}

impl CoordinateScale {
    /// `None` for a hall without coordinates.
    fn of(rows: &[ListedRow], stage: Option<FilePoint>) -> Option<Self> {
        let mut points = rows.iter().flat_map(|row| &row.seats).map_while(|seat| seat.point);
        let first = points.next()?;
        let (corner, end) = points.fold((first, first), |(low, high), it| {
            let low = FilePoint { x: low.x.min(it.x), y: low.y.min(it.y) };
            (low, FilePoint { x: high.x.max(it.x), y: high.y.max(it.y) })
        });

        let extent = distance(corner, end) + stage.map_or(0.0, |it| distance(corner, it));
        let gaps = rows.iter().flat_map(|row| row.gaps(1)).filter(|gap| *gap > 0.0);
        let gap = lower_median(gaps.collect()).unwrap_or(extent / 100.0);
        let unit = (gap / SEAT_DISTANCE).max(extent / f64::from(MAP_COORDINATE_MAX));
        let unit = if unit.is_normal() { unit } else { 1.0 };
        // Two seats away from the first row, so that a drawing has room for it.
        let top =
            FilePoint { x: (corner.x + end.x) / 2.0, y: corner.y - 2.0 * SEAT_DISTANCE * unit };
        Some(Self { corner, unit, stage: stage.unwrap_or(top) })
    }

    fn point(&self, point: FilePoint) -> MapPoint {
        // The margin rounds an exact half upwards in every unit of the file.
        let whole = |length: f64| (length / self.unit + 0.500_1).floor() as i32;
        MapPoint { x: whole(point.x - self.corner.x), y: whole(point.y - self.corner.y) }
    }
}

/// A block with the place that it gets among the others.
struct RankedSeatBlock<'a> {
    rank: f64,
    order: usize,
    seats: &'a [ListedSeat],
    block: SeatBlock,
}

impl ListedHall {
    /// The plan, without wheelchair spaces.
    pub(super) fn plan(&mut self, stage: Option<FilePoint>) -> Result<SeatPlan, Vec<FileMistake>> {
        self.check_size()?;
        self.check_no_seat_is_twice()?;
        let is_table = self.is_table;
        let steps = Vec::from_iter(self.rows.iter_mut().map(|row| is_table.then(|| row.sort())?));
        let scale = CoordinateScale::of(&self.rows, stage);
        if stage.is_some() && scale.is_none() {
            return Err(FileMistake::of_file("has no columns x and y, which --stage needs").into());
        }

        let map_stage = scale.as_ref().map(|scale| scale.point(scale.stage));
        let ranking_stage = map_stage.filter(|_| stage.is_some() || !is_table);
        let (mut ranked, mut sections) = (Vec::new(), HashMap::new());
        for (row, step) in self.rows.iter().zip(steps) {
            let section = *sections.entry(&row.section.key).or_insert(&row.section.text);
            for seats in row.blocks(step) {
                let point = |seat: &ListedSeat| Some(scale.as_ref()?.point(seat.point?));
                let points = Vec::from_iter(seats.iter().filter_map(point));
                let given = seats.iter().filter_map(|seat| seat.rank).min_by(f64::total_cmp);
                let rank = given.or_else(|| Some(distance_rank(&points, ranking_stage?)));
                let order = seats.iter().map(|seat| seat.order).min().unwrap_or(0);
                let names = seats.iter().map(|seat| seat.name.text.clone()).collect();
                let block = SeatBlock::new(section.clone(), row.name.text.clone(), names, &points);
                ranked.push(RankedSeatBlock { rank: rank.unwrap_or(0.0), order, seats, block });
            }
        }
        ranked.sort_by(|one, other| {
            one.rank.total_cmp(&other.rank).then(one.order.cmp(&other.order))
        });

        let (seats, blocks): (Vec<_>, _) =
            ranked.into_iter().map(|it| (it.seats, it.block)).unzip();
        let plan = SeatPlan { stage: map_stage, ..SeatPlan::new(blocks) };
        let numbered = plan.runs().zip(seats).flat_map(|(run, seats)| (run.first..).zip(seats));
        let categories = categories_of(numbered)?;
        Ok(SeatPlan { categories, ..plan })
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

    fn check_no_seat_is_twice(&self) -> Result<(), Vec<FileMistake>> {
        let (mut rows, mut mistakes) = (HashMap::new(), Vec::new());
        for row in &self.rows {
            let places: &mut HashMap<&str, SeatPlace> = rows.entry(row.key()).or_default();
            for seat in &row.seats {
                if let Some(first) = places.insert(&seat.name.key, seat.place)
                    && mistakes.len() < MISTAKES_MAX
                {
                    let name = format!("{}, seat {}", row.title(), seat.name.text);
                    mistakes.push(seat.place.mistake(format!("{name} exists twice; see {first}")));
                }
            }
        }
        if mistakes.is_empty() { Ok(()) } else { Err(mistakes) }
    }
}

/// Rises with the distance of a block's middle from the stage. It is exact, so equal blocks on both
/// sides keep the order of the file.
fn distance_rank(points: &[MapPoint], stage: MapPoint) -> f64 {
    let (one, other) = (points[(points.len() - 1) / 2], points[points.len() / 2]);
    let (x, y) =
        (f64::from(one.x + other.x - 2 * stage.x), f64::from(one.y + other.y - 2 * stage.y));
    x * x + y * y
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
