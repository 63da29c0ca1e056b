//! The geometry of a seat map as SVG paths. Pure.
//!
//! A path has only numbers and commands. Draw it as a stroke with round ends and without a fill.

use super::{MapPoint, SeatMap};
use crate::{SeatRun, SeatSet, limits};
use std::collections::BTreeSet;
use std::fmt::Write as _;

/// Free space around the seats, as a share of the picture's width.
const MARGIN: f64 = 0.06;
/// Largest distance between neighbours as a share of the width, so that a tiny hall stays small.
const SEAT_DISTANCE_MAX: f64 = 0.06;
/// Width of a seat as a share of the distance between neighbours.
const SEAT_SIZE: f64 = 0.78;
/// Half the width and half the height of the stage, as shares of the picture's width.
const STAGE_HALF_SIZE: [f64; 2] = [0.1, 0.035];
/// Units by which a line may miss a seat. Rounding alone moves seats by less.
const LINE_TOLERANCE: f64 = 1.2;

type Position = [f64; 2];

/// A rectangle in a picture.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PictureArea {
    /// Its left edge.
    pub x: i32,
    /// Its top edge.
    pub y: i32,
    pub width: i32,
    pub height: i32,
}

impl PictureArea {
    /// Its middle.
    pub fn centre(self) -> MapPoint {
        MapPoint { x: self.x + self.width / 2, y: self.y + self.height / 2 }
    }
}

/// Places the seats of a map in a picture with the `viewBox` `0 0 width height`.
#[derive(Debug, Clone, PartialEq)]
pub struct MapProjection {
    /// Width of the picture.
    pub width: u32,
    /// Its height, which is at most about its width.
    pub height: u32,
    /// The stroke with which neighbours do not touch.
    pub seat_width: u32,
    /// The stage, if the map has one.
    pub stage: Option<PictureArea>,
    scale: f64,
    offset: Position,
}

impl MapProjection {
    /// Fits a map into a picture of this width. `None` for a map without coordinates.
    pub fn new(map: &SeatMap, width: u32) -> Option<Self> {
        let (plan, side) = (map.plan(), f64::from(width));
        let seats = Bounds::of(plan.blocks.iter().flat_map(|it| it.points()).map(position))?;
        let stage = plan.stage.map(position);
        let extent = Bounds::of([seats.low, seats.high].into_iter().chain(stage))?.longer_side();
        let distance = seat_distance(map, extent);

        // A stage at the left or the right needs room beside the seats.
        let half = STAGE_HALF_SIZE.map(|share| share * side);
        let is_beside = stage.is_some_and(|at| seats.outward_axis(at) == Some(0));
        let room = side * (1.0 - 2.0 * MARGIN) - if is_beside { 2.0 * half[0] } else { 0.0 };
        let scale = (room / extent.max(1.0)).min(side * SEAT_DISTANCE_MAX / distance);
        let seat_width = (distance * scale * SEAT_SIZE).round().max(1.0);

        let scaled = |at: Position| at.map(|value| value * scale);
        let seats = Bounds { low: scaled(seats.low), high: scaled(seats.high) };
        let stage = stage.map(|at| seats.place_stage(scaled(at), half, seat_width + side * 0.01));
        let corners = stage.iter().flat_map(|stage| [stage.low, stage.high]);
        let all = Bounds::of([seats.low, seats.high].into_iter().chain(corners))?;
        let offset = [(side - all.low[0] - all.high[0]) / 2.0, side * MARGIN - all.low[1]];
        let stage = stage.map(|stage| {
            let MapPoint { x, y } = rounded([stage.low[0] + offset[0], stage.low[1] + offset[1]]);
            let size = rounded(half.map(|half| 2.0 * half));
            PictureArea { x, y, width: size.x, height: size.y }
        });
        let height = (all.high[1] - all.low[1] + 2.0 * side * MARGIN).ceil() as u32;
        Some(Self { width, height, seat_width: seat_width as u32, stage, scale, offset })
    }

    /// The positions of these seats in the picture. The run ends with its first seat's block.
    pub fn points(&self, map: &SeatMap, run: SeatRun) -> Vec<MapPoint> {
        let Some((all, block)) = map.block_of(run.first) else { return Vec::new() };
        let points = block.points().skip((run.first - all.first) as usize);
        let place = |[x, y]: Position| {
            rounded([x * self.scale + self.offset[0], y * self.scale + self.offset[1]])
        };
        points.take(run.length as usize).map(position).map(place).collect()
    }

    /// The smallest area with the centres of these seats. `None` without seats.
    pub fn bounds(&self, map: &SeatMap, seats: &SeatSet) -> Option<PictureArea> {
        let points = seats.runs().iter().flat_map(|run| self.points(map, *run));
        let Bounds { low, high } = Bounds::of(points.map(position))?;
        let (low, high) = (rounded(low), rounded(high));
        Some(PictureArea { x: low.x, y: low.y, width: high.x - low.x, height: high.y - low.y })
    }

    /// A path with one dot for each seat.
    pub fn dots(&self, map: &SeatMap, seats: &SeatSet) -> String {
        let mut path = PathText::new();
        for point in seats.runs().iter().flat_map(|run| self.points(map, *run)) {
            path.add_line(&[point]);
        }
        path.text
    }

    /// A path with one line through each run of seats.
    pub fn lines(&self, map: &SeatMap, seats: &SeatSet) -> String {
        let mut path = PathText::new();
        for run in seats.runs() {
            path.add_line(&corners(&self.points(map, *run)));
        }
        path.text
    }
}

/// A whole hall in a path of at most [`limits::SKETCH_MAX_BYTES`]: the seats of a small one, the
/// blocks of a larger one, and the seated areas of a stadium.
#[derive(Debug, Clone, PartialEq)]
pub struct HallSketch {
    /// Places further seats in the same picture.
    pub projection: MapProjection,
    pub path: String,
    pub stroke_width: u32,
}

impl HallSketch {
    /// Reads every seat, so use [`SeatMap::sketch`], which keeps the result.
    pub(super) fn new(map: &SeatMap) -> Option<Self> {
        let projection = MapProjection::new(map, limits::SKETCH_WIDTH)?;
        let whole = std::slice::from_ref(map.seats());
        let SketchParts { paths, stroke_width } = SketchParts::new(map, &projection, whole)?;
        Some(Self { projection, path: paths.concat(), stroke_width })
    }
}

/// Parts of a hall in the same detail, in paths of at most [`limits::SKETCH_MAX_BYTES`] together.
pub struct SketchParts {
    /// One path for each part.
    pub paths: Vec<String>,
    pub stroke_width: u32,
}

impl SketchParts {
    /// Reads every seat. `None` if there are too many parts.
    pub fn new(map: &SeatMap, projection: &MapProjection, parts: &[SeatSet]) -> Option<Self> {
        let fits = |paths: &[String]| {
            paths.iter().map(String::len).sum::<usize>() <= limits::SKETCH_MAX_BYTES
        };
        for draw in [MapProjection::dots, MapProjection::lines] {
            let paths: Vec<String> = parts.iter().map(|it| draw(projection, map, it)).collect();
            if fits(&paths) {
                return Some(Self { paths, stroke_width: projection.seat_width });
            }
        }

        let points_of = |seats: &SeatSet| -> Vec<MapPoint> {
            seats.runs().iter().flat_map(|run| projection.points(map, *run)).collect()
        };
        let points: Vec<_> = parts.iter().map(points_of).collect();
        // In cells that are smaller than the distance of the rows, areas would have stripes.
        let mut cell = (projection.seat_width * 2).max(4);
        while cell < projection.width {
            let paths: Vec<String> =
                points.iter().map(|it| covered_cells(it, cell as i32)).collect();
            if fits(&paths) {
                return Some(Self { paths, stroke_width: cell + cell.div_ceil(4) });
            }
            cell += cell.div_ceil(5);
        }
        None
    }
}

/// One horizontal line through each run of square cells that have a seat.
fn covered_cells(points: &[MapPoint], side: i32) -> String {
    let cells: BTreeSet<(i32, i32)> = points.iter().map(|at| (at.y / side, at.x / side)).collect();
    let centre = |(y, x): (i32, i32)| MapPoint { x: x * side + side / 2, y: y * side + side / 2 };
    let mut path = PathText::new();
    for run in Vec::from_iter(cells).chunk_by(|left, right| *right == (left.0, left.1 + 1)) {
        path.add_line(&[centre(run[0]), centre(run[run.len() - 1])]);
    }
    path.text
}

/// A path with relative coordinates, which are shorter.
struct PathText {
    text: String,
    end: MapPoint,
}

impl PathText {
    fn new() -> Self {
        Self { text: String::new(), end: MapPoint { x: 0, y: 0 } }
    }

    /// A line of one point is a dot.
    fn add_line(&mut self, points: &[MapPoint]) {
        for (index, point) in points.iter().enumerate() {
            let (x, y) = (point.x - self.end.x, point.y - self.end.y);
            let separator = if y < 0 { "" } else { " " };
            // Writing into a string cannot fail.
            let _ = match (index, y) {
                (0, _) => write!(self.text, "m{x}{separator}{y}"),
                (_, 0) => write!(self.text, "h{x}"),
                _ => write!(self.text, "l{x}{separator}{y}"),
            };
            self.end = *point;
        }
        if points.len() == 1 {
            self.text.push_str("h0");
        }
    }
}

/// The points that a line needs to pass all of them (Douglas and Peucker, 1973).
fn corners(points: &[MapPoint]) -> Vec<MapPoint> {
    let mut corners = Vec::from_iter(points.first().copied());
    let (mut from, mut ends) = (0, Vec::from_iter((points.len() > 1).then(|| points.len() - 1)));
    while let Some(&to) = ends.last() {
        let ends_of_line = [points[from], points[to]].map(position);
        let miss = |index: usize| (index, distance_to_line(position(points[index]), ends_of_line));
        match (from + 1..to).map(miss).max_by(|left, right| left.1.total_cmp(&right.1)) {
            Some((farthest, distance)) if distance > LINE_TOLERANCE => ends.push(farthest),
            _ => {
                corners.push(points[to]);
                from = to;
                ends.pop();
            }
        }
    }
    corners
}

fn distance_to_line(point: Position, [from, to]: [Position; 2]) -> f64 {
    let [x, y] = [point[0] - from[0], point[1] - from[1]];
    let [along_x, along_y] = [to[0] - from[0], to[1] - from[1]];
    let squared_length = (along_x * along_x + along_y * along_y).max(1.0);
    let share = ((x * along_x + y * along_y) / squared_length).clamp(0.0, 1.0);
    (x - share * along_x).hypot(y - share * along_y)
}

/// The median distance between neighbours. If no seat has one, that of an even spread.
fn seat_distance(map: &SeatMap, extent: f64) -> f64 {
    let steps = map.plan().blocks.iter().flat_map(|block| block.x.iter().zip(&block.y).skip(1));
    let distances = steps.map(|(x, y)| f64::from(*x).hypot(f64::from(*y)));
    let mut distances: Vec<f64> = distances.filter(|distance| *distance > 0.0).collect();
    if distances.is_empty() {
        return (extent / (map.seats().count() as f64).sqrt()).max(1.0);
    }
    let middle = distances.len() / 2;
    *distances.select_nth_unstable_by(middle, f64::total_cmp).1
}

fn position(point: MapPoint) -> Position {
    [point.x.into(), point.y.into()]
}

fn rounded([x, y]: Position) -> MapPoint {
    MapPoint { x: x.round() as i32, y: y.round() as i32 }
}

#[derive(Clone, Copy)]
struct Bounds {
    low: Position,
    high: Position,
}

impl Bounds {
    fn of(positions: impl Iterator<Item = Position>) -> Option<Self> {
        positions.map(|at| Self { low: at, high: at }).reduce(|all, next| Self {
            low: [0, 1].map(|axis| all.low[axis].min(next.low[axis])),
            high: [0, 1].map(|axis| all.high[axis].max(next.high[axis])),
        })
    }

    fn longer_side(self) -> f64 {
        (self.high[0] - self.low[0]).max(self.high[1] - self.low[1])
    }

    /// The axis on which a position is at an edge or beyond it, the vertical one first.
    fn outward_axis(self, at: Position) -> Option<usize> {
        [1, 0].into_iter().find(|&axis| at[axis] <= self.low[axis] || at[axis] >= self.high[axis])
    }

    /// The area of a stage. One at the edge of these seats moves outwards until it covers none.
    fn place_stage(self, mut centre: Position, half: Position, gap: f64) -> Self {
        if let Some(axis) = self.outward_axis(centre) {
            centre[axis] = match centre[axis] <= self.low[axis] {
                true => centre[axis].min(self.low[axis] - gap - half[axis]),
                false => centre[axis].max(self.high[axis] + gap + half[axis]),
            };
        }
        let corner = |sign: f64| [0, 1].map(|axis| centre[axis] + sign * half[axis]);
        Self { low: corner(-1.0), high: corner(1.0) }
    }
}
