//! Finds the blocks of a hall with coordinates, whatever the names and the order of its seats are.
//!
//! The usual distance of neighbours is the median of the section, or of the hall if the section is
//! small. Where seats are not in one line, as in a box, their numbers decide.

use super::doubts::{RowDoubt, RowDoubts};
use super::hall::{FoundBlock, ListedRow, ListedSeat, is_within, lower_median};
use super::limits::{
    AISLE_FACTOR, DOUBTFUL_GAP_FACTOR, PATTERN_SEATS_MIN, SECTION_GAPS_MIN, TURN_COSINE_MIN,
};
use std::collections::{HashMap, VecDeque};

/// The usual distances between neighbours.
pub(super) struct HallSpacing<'a> {
    /// `None` if no row has seats at two positions.
    pub(super) usual: Option<f64>,
    /// Only of large sections, which may be drawn at a scale of their own.
    sections: HashMap<&'a str, f64>,
    rows: Vec<(&'a ListedRow, f64)>,
}

impl<'a> HallSpacing<'a> {
    pub(super) fn of(hall: &'a [ListedRow]) -> Self {
        let (mut rows, mut sections) = (Vec::new(), HashMap::<&str, Vec<f64>>::new());
        for row in hall {
            let line = chains(row, f64::INFINITY).concat();
            let gaps = line.array_windows().map(|&[seat, next]| seat.gap(next));
            let gaps = Vec::from_iter(gaps.filter(|gap| *gap > 0.0));
            sections.entry(&row.section.identity).or_default().extend(&gaps);
            rows.push((row, lower_median(gaps).unwrap_or(0.0)));
        }

        let usual = lower_median(sections.values().flatten().copied().collect());
        let large = sections.into_iter().filter(|(_, gaps)| gaps.len() >= SECTION_GAPS_MIN);
        let sections = large.filter_map(|(name, gaps)| Some((name, lower_median(gaps)?))).collect();
        Self { usual, sections, rows }
    }

    pub(super) fn blocks(&self, doubts: &mut RowDoubts) -> Vec<FoundBlock<'a>> {
        let (mut blocks, mut positions) = (Vec::new(), HashMap::new());
        for (index, &(row, own)) in self.rows.iter().enumerate() {
            let found = split_row(row, self.seat_distance(row, own, doubts), doubts);
            blocks.extend(found.into_iter().map(|seats| FoundBlock { row, seats }));

            for point in row.seats.iter().filter_map(|seat| seat.point) {
                if *positions.entry([point.x, point.y].map(f64::to_bits)).or_insert(index) < index {
                    doubts.add(RowDoubt::SharedPosition, row);
                }
            }
        }
        blocks
    }

    /// A row has its `own` distance only if enough seats show it, and no usual seat fits between.
    fn seat_distance(&self, row: &ListedRow, own: f64, doubts: &mut RowDoubts) -> f64 {
        let of_hall = self.usual.unwrap_or(0.0);
        let usual = self.sections.get(&*row.section.identity).copied().unwrap_or(of_hall);
        let has_own = row.seats.len() >= PATTERN_SEATS_MIN && !is_within(2.0 * usual, own);
        let distance = if has_own { own } else { usual };

        if !is_within(own, distance * AISLE_FACTOR) {
            doubts.add(RowDoubt::FarApart, row);
        } else if !is_within(own, of_hall * AISLE_FACTOR) {
            doubts.add(RowDoubt::WideNeighbours, row);
        }
        distance
    }
}

fn split_row<'a>(
    row: &'a ListedRow,
    distance: f64,
    doubts: &mut RowDoubts,
) -> Vec<Vec<&'a ListedSeat>> {
    let widest = distance * AISLE_FACTOR;
    let blocks = chains(row, widest);
    if !blocks.iter().all(|seats| is_line(seats)) {
        doubts.add(RowDoubt::NoLine, row);
        let by_name = row.seats.chunk_by(|seat, next| {
            is_within(seat.gap(next), widest) && seat.is_followed_by(next, 2)
        });
        return by_name.map(Vec::from_iter).collect();
    }

    for &[seat, next] in blocks.iter().flat_map(|seats| seats.array_windows()) {
        if !is_within(seat.gap(next), distance * DOUBTFUL_GAP_FACTOR) {
            doubts.add(RowDoubt::WideNeighbours, row);
        }
        if seat.number().zip(next.number()).is_some_and(|(one, other)| one.abs_diff(other) > 2) {
            doubts.add(RowDoubt::JumpWithoutGap, row);
        }
    }
    blocks
}

/// Each chain grows by the seat that is nearest to one of its ends, until that is too far away.
/// Unlike sorting along an axis, this follows a horseshoe or a round table.
fn chains(row: &ListedRow, widest: f64) -> Vec<Vec<&ListedSeat>> {
    let (mut left, mut chains) = (VecDeque::from_iter(&row.seats), Vec::new());
    while let Some(first) = left.pop_front() {
        let mut chain = VecDeque::from([first]);
        loop {
            let nearest = |end: &ListedSeat| {
                let gaps = left.iter().map(|seat| end.gap(seat)).enumerate();
                // Of equal gaps the first counts, however they were rounded.
                gaps.reduce(|best, next| if is_within(best.1, next.1) { best } else { next })
            };
            let Some((front, back)) = nearest(chain[0]).zip(nearest(chain[chain.len() - 1])) else {
                break;
            };
            let (place, (index, gap)) =
                if is_within(back.1, front.1) { (chain.len(), back) } else { (0, front) };
            if !is_within(gap, widest) {
                break;
            }
            chain.insert(place, left[index]);
            left.remove(index);
        }
        chains.push(chain.into());
    }
    chains
}

/// False if two seats share a position, or the chain turns a corner as in a box with two ranks.
fn is_line(seats: &[&ListedSeat]) -> bool {
    let is_straight = |three: &[&ListedSeat]| {
        let [a, b, c] = [(0, 1), (1, 2), (0, 2)].map(|(from, to)| three[from].gap(three[to]));
        // The law of cosines.
        c * c - a * a - b * b > 2.0 * a * b * TURN_COSINE_MIN
    };
    seats.array_windows().all(|&[seat, next]| seat.gap(next) > 0.0)
        && seats.windows(3).all(is_straight)
}
