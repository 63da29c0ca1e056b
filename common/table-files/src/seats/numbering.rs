//! Finds the blocks of a hall without coordinates, from the numbers of its seats.
//!
//! A row's numbers rise by 2 if they are all odd or all even, and that is usual in its section.
//! `12a` is between 12 and 13.

use super::doubts::{RowDoubt, RowDoubts};
use super::hall::{FoundBlock, ListedRow, ListedSeat};
use super::limits::{PATTERN_SEATS_MIN, SERIES_JUMP_MAX};
use std::collections::HashMap;

/// How many seats are in series of each kind.
#[derive(Default, Clone, Copy)]
struct NumberingCount {
    by_one: usize,
    by_two: usize,
}

/// Seats of a row that are numbered in one way, such as 1, 3, 5 beside 101, 102, 103.
struct NumberSeries<'a> {
    row: &'a ListedRow,
    seats: &'a [ListedSeat],
    /// From each number to the next different one.
    steps: Vec<u64>,
}

impl<'a> NumberSeries<'a> {
    fn all_of(row: &'a ListedRow) -> impl Iterator<Item = Self> {
        let all = row.seats.chunk_by(|seat, next| seat.is_followed_by(next, SERIES_JUMP_MAX));
        all.map(move |seats| {
            let step = |pair: &[ListedSeat]| Some(pair[0].number()?.abs_diff(pair[1].number()?));
            let steps = seats.windows(2).filter_map(step).filter(|step| *step > 0).collect();
            Self { row, seats, steps }
        })
    }

    fn has_odd_and_even(&self) -> bool {
        self.steps.iter().any(|step| step % 2 == 1)
    }

    /// Series of one section that begin in the same hundred are usually numbered alike.
    fn group(&self) -> (&'a str, u64) {
        (&self.row.section.identity, self.seats[0].number().unwrap_or(0) / 100)
    }

    /// Sides of different lengths end like 5, 6, 7, 9, 11. A centre between sides begins at 101.
    fn suggests_two_sides(&self) -> bool {
        let is_below_centre = self.seats.iter().all(|seat| seat.number() < Some(100))
            && self.row.seats.iter().any(|seat| seat.number() == Some(101));
        self.steps.ends_with(&[2, 2]) || is_below_centre
    }
}

/// The seats of each row must be sorted by name.
pub(super) fn blocks<'a>(rows: &'a [ListedRow], doubts: &mut RowDoubts) -> Vec<FoundBlock<'a>> {
    let all = Vec::from_iter(rows.iter().flat_map(NumberSeries::all_of));
    let (mut hall, mut groups) = (NumberingCount::default(), HashMap::new());
    for series in &all {
        for count in [&mut hall, groups.entry(series.group()).or_default()] {
            if series.has_odd_and_even() {
                count.by_one += series.seats.len();
            } else if series.steps.contains(&2) {
                count.by_two += series.seats.len();
            }
        }
    }

    let mut blocks = Vec::new();
    for series in &all {
        let (row, group) = (series.row, groups[&series.group()]);
        let usual = if group.by_one + group.by_two >= PATTERN_SEATS_MIN { group } else { hall };
        let (is_mixed, counts_by_two) = (series.has_odd_and_even(), usual.by_two > usual.by_one);
        if is_mixed && (counts_by_two || series.suggests_two_sides()) {
            doubts.add(RowDoubt::OddAndEvenSides, row);
        } else if !is_mixed && !counts_by_two && series.steps.contains(&2) {
            doubts.add(RowDoubt::EverySecondNumber, row);
        }

        let step = if counts_by_two && !is_mixed { 2 } else { 1 };
        let found = series.seats.chunk_by(|seat, next| seat.is_followed_by(next, step));
        blocks.extend(found.map(|seats| FoundBlock { row, seats: Vec::from_iter(seats) }));
    }
    blocks
}
