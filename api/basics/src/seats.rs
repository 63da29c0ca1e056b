//! Sets of numbered seats.
//!
//! A seat map numbers its seats block by block, best block first, and skips one number after each
//! block. So consecutive numbers are neighbours, and lower is better.

use crate::limits::SEAT_NUMBERS;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::str::FromStr;

/// Adjacent seats.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SeatRun {
    /// The lowest seat.
    pub first: u32,
    /// Number of seats.
    pub length: u32,
}

impl SeatRun {
    /// `length` seats from `first` on.
    pub const fn new(first: u32, length: u32) -> Self {
        Self { first, length }
    }

    /// The number after the highest seat.
    pub const fn end(self) -> u32 {
        self.first + self.length
    }

    /// The place of an order in this free run, which must fit it: the low end, or in one of the
    /// blocks `from_middle` the place nearest to the block's middle.
    ///
    /// Only an empty block is split. One side then fills up both with pairs and with orders of
    /// this size, so the block leaves no more single seats than one that is filled from an end.
    #[must_use]
    pub fn place(self, quantity: u32, from_middle: &SeatSet) -> Self {
        let Some(block) = from_middle.0[from_middle.overlapping(self)].first() else {
            return Self::new(self.first, quantity);
        };
        let spare = self.length - quantity;
        let fills_up = |side: u32| side.is_multiple_of(2) && side.is_multiple_of(quantity);
        let is_allowed = |before: &u32| match (*before, spare - before) {
            (0, _) | (_, 0) => true,
            (1, _) | (_, 1) => false,
            (before, after) => self == *block && (fills_up(before) || fills_up(after)),
        };
        let places = (0..=spare).filter(is_allowed).map(|it| Self::new(self.first + it, quantity));
        let distance = |run: &Self| (run.first + run.end()).abs_diff(block.first + block.end());
        places.min_by_key(distance).unwrap_or(self)
    }

    const fn between(first: u32, end: u32) -> Self {
        Self { first, length: end.saturating_sub(first) }
    }
}

/// Seats as ascending runs that do not touch each other: `0-16,18,20-29`.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, utoipa::ToSchema)]
#[schema(value_type = String, example = "0-16,18-29")]
pub struct SeatSet(Vec<SeatRun>);

/// Why a text is no set of seats.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SeatSetError {
    /// This part, counted from 1, is no number or range.
    #[error("part {0} is neither a seat like 18 nor a run like 0-16")]
    NoRun(usize),
    /// This part has a number that no map has.
    #[error("part {0} has a seat of {SEAT_NUMBERS} or above")]
    TooHigh(usize),
    /// This part does not follow the one before it.
    #[error("part {0} repeats a seat or is out of order; seats must ascend")]
    OutOfOrder(usize),
}

impl SeatSet {
    /// No seats.
    pub const EMPTY: Self = Self(Vec::new());

    /// The runs, best first.
    pub fn runs(&self) -> &[SeatRun] {
        &self.0
    }

    /// The seats, best first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = u32> + '_ {
        self.0.iter().flat_map(|run| run.first..run.end())
    }

    /// Number of seats.
    pub fn count(&self) -> u64 {
        self.0.iter().map(|run| u64::from(run.length)).sum()
    }

    /// Whether there is no seat.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Length of the longest run; 0 without seats.
    pub fn longest_run(&self) -> u32 {
        self.0.iter().map(|run| run.length).max().unwrap_or(0)
    }

    /// Whether the set has this seat.
    pub fn contains(&self, seat: u32) -> bool {
        let after = self.0.partition_point(|run| run.end() <= seat);
        self.0.get(after).is_some_and(|run| run.first <= seat)
    }

    /// Whether the set has every seat of `other`.
    pub fn contains_all(&self, other: &Self) -> bool {
        other.0.iter().all(|wanted| {
            let overlapping = &self.0[self.overlapping(*wanted)];
            matches!(overlapping, [run] if run.first <= wanted.first && wanted.end() <= run.end())
        })
    }

    /// Whether no seat is in both sets.
    pub fn is_disjoint(&self, other: &Self) -> bool {
        other.0.iter().all(|run| self.overlapping(*run).is_empty())
    }

    /// The seats of either set.
    #[must_use]
    pub fn union(&self, other: &Self) -> Self {
        self.0.iter().chain(&other.0).copied().collect()
    }

    /// The seats of both sets.
    #[must_use]
    pub fn intersection(&self, other: &Self) -> Self {
        let parts = other.0.iter().flat_map(|run| {
            self.0[self.overlapping(*run)]
                .iter()
                .map(|own| SeatRun::between(own.first.max(run.first), own.end().min(run.end())))
        });
        Self(parts.collect())
    }

    /// The seats that `other` does not have.
    #[must_use]
    pub fn difference(&self, other: &Self) -> Self {
        let mut left = Vec::with_capacity(self.0.len());
        let mut removed = other.0.iter().peekable();
        for run in &self.0 {
            let mut first = run.first;
            while let Some(gap) = removed.peek().filter(|gap| gap.first < run.end()) {
                left.push(SeatRun::between(first, gap.first));
                first = first.max(gap.end());
                if gap.end() > run.end() {
                    break;
                }
                removed.next();
            }
            left.push(SeatRun::between(first, run.end()));
        }
        left.retain(|run| run.length > 0);
        Self(left)
    }

    /// Adds a run. Takes no time for the runs that it does not touch, except to move them.
    pub fn insert(&mut self, run: SeatRun) {
        if run.length == 0 {
            return;
        }
        let touching =
            self.overlapping(SeatRun::between(run.first.saturating_sub(1), run.end() + 1));
        let joined = self.0[touching.clone()].iter().fold(run, |joined, own| {
            SeatRun::between(joined.first.min(own.first), joined.end().max(own.end()))
        });
        self.0.splice(touching, [joined]);
    }

    /// Removes the seats of a run that the set has. As cheap as [`Self::insert`].
    pub fn remove(&mut self, run: SeatRun) {
        let overlapping = self.overlapping(run);
        let cut = &self.0[overlapping.clone()];
        let (Some(lowest), Some(highest)) = (cut.first(), cut.last()) else { return };
        let left =
            [SeatRun::between(lowest.first, run.first), SeatRun::between(run.end(), highest.end())];
        self.0.splice(overlapping, left.into_iter().filter(|part| part.length > 0));
    }

    /// The `count` best seats, or all if there are fewer.
    #[must_use]
    pub fn lowest(&self, count: u64) -> Self {
        let mut missing = u32::try_from(count).unwrap_or(u32::MAX);
        let runs = self.0.iter().map_while(|run| {
            let length = run.length.min(missing);
            missing -= length;
            (length > 0).then_some(SeatRun::new(run.first, length))
        });
        Self(runs.collect())
    }

    /// The `count` worst seats, or all if there are fewer.
    #[must_use]
    pub fn highest(&self, count: u64) -> Self {
        self.difference(&self.lowest(self.count().saturating_sub(count)))
    }

    /// Adjacent seats for an order: from the low end of the first run that fits and leaves no
    /// single seat, else of the first that fits.
    pub fn best_run(&self, quantity: u32) -> Option<SeatRun> {
        self.best_run_in(quantity, &Self::EMPTY)
    }

    /// Like [`Self::best_run`], in a hall with blocks that are filled from their middle.
    pub fn best_run_in(&self, quantity: u32, from_middle: &Self) -> Option<SeatRun> {
        let mut fitting = self.0.iter().filter(|run| run.length >= quantity).peekable();
        let first = *fitting.peek()?;
        let chosen = fitting.find(|run| run.length != quantity + 1).unwrap_or(first);
        Some(chosen.place(quantity, from_middle))
    }

    /// Positions of the runs that share a seat with `run`.
    fn overlapping(&self, run: SeatRun) -> std::ops::Range<usize> {
        let from = self.0.partition_point(|own| own.end() <= run.first);
        if run.length == 0 {
            return from..from;
        }
        from..from + self.0[from..].partition_point(|own| own.first < run.end())
    }
}

impl From<SeatRun> for SeatSet {
    fn from(run: SeatRun) -> Self {
        [run].into_iter().collect()
    }
}

/// The runs may have any order, and may overlap.
impl FromIterator<SeatRun> for SeatSet {
    fn from_iter<Runs: IntoIterator<Item = SeatRun>>(runs: Runs) -> Self {
        let mut runs: Vec<SeatRun> = runs.into_iter().filter(|run| run.length > 0).collect();
        // The stable sort merges two sorted parts in one pass.
        runs.sort();
        runs.dedup_by(|next, run| {
            let touches = next.first <= run.end();
            if touches {
                *run = SeatRun::between(run.first, run.end().max(next.end()));
            }
            touches
        });
        Self(runs)
    }
}

impl FromIterator<u32> for SeatSet {
    fn from_iter<Seats: IntoIterator<Item = u32>>(seats: Seats) -> Self {
        seats.into_iter().map(|seat| SeatRun::new(seat, 1)).collect()
    }
}

impl FromStr for SeatSet {
    type Err = SeatSetError;

    fn from_str(text: &str) -> Result<Self, SeatSetError> {
        if text.trim().is_empty() {
            return Ok(Self::EMPTY);
        }
        let mut runs: Vec<SeatRun> = Vec::new();
        for (position, part) in (1..).zip(text.split(',')) {
            let number =
                |digits: &str| digits.trim().parse::<u64>().or(Err(SeatSetError::NoRun(position)));
            let (first, last) = part.split_once('-').unwrap_or((part, part));
            let (first, last) = (number(first)?, number(last)?);
            if last >= SEAT_NUMBERS.into() {
                return Err(SeatSetError::TooHigh(position));
            }
            if last < first || runs.last().is_some_and(|before| first < before.end().into()) {
                return Err(SeatSetError::OutOfOrder(position));
            }
            runs.push(SeatRun::between(first as u32, last as u32 + 1));
        }
        Ok(runs.into_iter().collect())
    }
}

impl fmt::Display for SeatSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, run) in self.0.iter().enumerate() {
            write!(f, "{}{}", if index == 0 { "" } else { "," }, run.first)?;
            if run.length > 1 {
                write!(f, "-{}", run.end() - 1)?;
            }
        }
        Ok(())
    }
}

impl fmt::Debug for SeatSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{{self}}}")
    }
}

impl Serialize for SeatSet {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for SeatSet {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(serde::de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use std::collections::BTreeSet;

    fn set(text: &str) -> SeatSet {
        text.parse().unwrap()
    }

    /// Built without the code under test, so that a comparison also checks the form of the runs.
    fn from_numbers<'a>(numbers: impl Iterator<Item = &'a u32>) -> SeatSet {
        let numbers: BTreeSet<u32> = numbers.copied().collect();
        let numbers = Vec::from_iter(numbers);
        let runs = numbers.chunk_by(|seat, next| seat + 1 == *next);
        SeatSet(runs.map(|run| SeatRun::new(run[0], run.len() as u32)).collect())
    }

    #[test]
    fn an_order_gets_the_first_run_that_leaves_no_single_seat() {
        let free = set("0,2-4,6-10");
        let best = |quantity| free.best_run(quantity).map(|run| run.first);
        assert_eq!([1, 2, 3, 4, 6].map(best), [Some(0), Some(6), Some(2), Some(6), None]);
    }

    /// The first seats of equal orders in one block, until none fits.
    fn fill(length: u32, quantity: u32) -> Vec<u32> {
        let block = SeatSet::from(SeatRun::new(0, length));
        let (mut free, mut firsts) = (block.clone(), Vec::new());
        while let Some(run) = free.best_run_in(quantity, &block) {
            free.remove(run);
            firsts.push(run.first);
        }
        firsts
    }

    #[test]
    fn a_block_that_is_filled_from_its_middle_seats_as_many_orders() {
        assert_eq!(fill(10, 2), [4, 2, 0, 6, 8]);
        assert_eq!(fill(12, 4), [4, 0, 8]);
        for (length, quantity) in (1..40).flat_map(|length| (1..9).map(move |it| (length, it))) {
            assert_eq!(fill(length, quantity).len() as u32, length / quantity);
        }
    }

    #[test]
    fn a_wrong_text_is_refused_with_its_place() {
        assert_eq!(set(" 0-3, 4,9-9").to_string(), "0-4,9");
        for (text, error) in [
            ("1,x", SeatSetError::NoRun(2)),
            ("1,", SeatSetError::NoRun(2)),
            ("-1", SeatSetError::NoRun(1)),
            ("0-4294967296", SeatSetError::TooHigh(1)),
            ("4294967296-1", SeatSetError::OutOfOrder(1)),
            ("0-4,4", SeatSetError::OutOfOrder(2)),
        ] {
            assert_eq!(text.parse::<SeatSet>(), Err(error), "{text}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_set_of_runs_acts_like_a_set_of_numbers(
            one in prop::collection::btree_set(0..24u32, 0..20),
            other in prop::collection::btree_set(0..24u32, 0..12),
            (first, length) in (0..24u32, 0..8u32),
        ) {
            let seats: SeatSet = one.iter().rev().copied().collect();
            let others = from_numbers(other.iter());
            prop_assert_eq!(&seats, &from_numbers(one.iter()));
            prop_assert_eq!(&seats, &set(&seats.to_string()));
            prop_assert_eq!(seats.count(), one.len() as u64);
            prop_assert_eq!(seats.contains(first), one.contains(&first));
            prop_assert_eq!(seats.contains_all(&others), one.is_superset(&other));
            prop_assert_eq!(seats.is_disjoint(&others), one.is_disjoint(&other));
            prop_assert_eq!(seats.union(&others), from_numbers(one.union(&other)));
            prop_assert_eq!(seats.intersection(&others), from_numbers(one.intersection(&other)));
            prop_assert_eq!(seats.difference(&others), from_numbers(one.difference(&other)));
            let count = length as usize;
            prop_assert_eq!(seats.lowest(length.into()), from_numbers(one.iter().take(count)));
            let highest = from_numbers(one.iter().rev().take(count));
            prop_assert_eq!(seats.highest(length.into()), highest);

            let run = SeatRun::new(first, length);
            let (mut more, mut fewer) = (seats.clone(), seats.clone());
            more.insert(run);
            fewer.remove(run);
            prop_assert_eq!(more, seats.union(&run.into()));
            prop_assert_eq!(fewer, seats.difference(&run.into()));
        }

        #[test]
        fn any_text_is_read_or_refused(text in "[0-9, -]{0,24}") {
            if let Ok(seats) = text.parse::<SeatSet>() {
                prop_assert_eq!(set(&seats.to_string()), seats);
            }
        }
    }
}
