//! The guesses of an import about single rows, as one warning for each kind.

use super::hall::ListedRow;
use super::limits::WARNED_NAMES_MAX;
use std::collections::{BTreeMap, HashSet};

/// A reason to compare a row with the real hall.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RowDoubt {
    SeveralInOneName,
    NoLine,
    SharedPosition,
    FarApart,
    WideNeighbours,
    JumpWithoutGap,
    EverySecondNumber,
    OddAndEvenSides,
    OutOfOrder,
}

impl RowDoubt {
    fn text(self) -> &'static str {
        match self {
            Self::SeveralInOneName => {
                "a name looks like a range or a list, but counts as one seat or row; list each \
                 seat by itself"
            }
            Self::NoLine => {
                "the seats are not in one line, so neighbours are assumed to follow their numbers"
            }
            Self::SharedPosition => {
                "seats have the same position as those of another row; all sections need the \
                 same origin of x and y"
            }
            Self::FarApart => {
                "seats are further apart than is usual in this hall, and are not sold together; \
                 if they are neighbours, move them closer"
            }
            Self::WideNeighbours => {
                "seats are assumed to be neighbours, although their gap is wider than usual; if \
                 it is an aisle, widen it"
            }
            Self::JumpWithoutGap => {
                "seats are assumed to be neighbours, although their numbers jump; if there is an \
                 aisle, leave a gap"
            }
            Self::EverySecondNumber => {
                "every second number is missing, unlike in other rows, so these seats are not \
                 sold together; if they are neighbours, add the columns x and y"
            }
            Self::OddAndEvenSides => {
                "odd and even numbers are assumed to be neighbours; if they are on two sides, \
                 add the columns x and y, or make each side a section"
            }
            Self::OutOfOrder => {
                "rows are sold in the order of the lines, which is not that of their names; sort \
                 the lines, or add the column rank, or x and y"
            }
        }
    }
}

/// The titles of the rows with each doubt.
#[derive(Debug, Default)]
pub(super) struct RowDoubts(BTreeMap<RowDoubt, Vec<String>>);

impl RowDoubts {
    pub(super) fn add(&mut self, doubt: RowDoubt, row: &ListedRow) {
        self.0.entry(doubt).or_default().push(row.title());
    }

    pub(super) fn into_warnings(self) -> impl Iterator<Item = String> {
        self.0.into_iter().map(|(doubt, rows)| format!("{}: {}", short_list(rows), doubt.text()))
    }
}

/// The first different names, and how many follow.
pub(super) fn short_list(mut names: Vec<String>) -> String {
    let mut seen = HashSet::new();
    names.retain(|name| seen.insert(name.clone()));
    match names.len().saturating_sub(WARNED_NAMES_MAX) {
        0 => names.join("; "),
        more => format!("{} and {more} more", names[..WARNED_NAMES_MAX].join("; ")),
    }
}
