//! A number of tickets, with arithmetic that panics instead of wrapping around: a counter that
//! leaves its range is a defect of the caller.

use std::{cmp::Reverse, fmt, iter::Sum, ops};

use common_api::SeatSet;
use serde::{Deserialize, Deserializer, Serialize, de};
use thiserror::Error;

use crate::limits::TICKETS_MAX;

/// A number of tickets, or a counter of tickets: 0 to [`TICKETS_MAX`].
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub struct Tickets(u64);

/// A number of tickets above [`TICKETS_MAX`].
#[derive(Clone, Debug, Error, PartialEq, Eq)]
#[error("{0} tickets are over the limit of {TICKETS_MAX}")]
pub struct TooManyTickets(u64);

impl Tickets {
    /// No tickets.
    pub const ZERO: Self = Self(0);

    /// Checks a number from outside.
    ///
    /// # Errors
    /// If the number is over [`TICKETS_MAX`].
    pub const fn new(number: u64) -> Result<Self, TooManyTickets> {
        if number <= TICKETS_MAX { Ok(Self(number)) } else { Err(TooManyTickets(number)) }
    }

    /// Converts a number that is always within the limit.
    pub const fn from_u32(number: u32) -> Self {
        Self(number as u64)
    }

    /// One ticket per seat.
    pub fn of_seats(seats: &SeatSet) -> Self {
        Self(seats.count())
    }

    /// The plain number.
    pub const fn get(self) -> u64 {
        self.0
    }

    /// Whether there are no tickets.
    pub const fn is_zero(self) -> bool {
        self.0 == 0
    }

    /// The difference, or `None` if it would be negative.
    #[must_use]
    pub fn checked_sub(self, other: Self) -> Option<Self> {
        self.0.checked_sub(other.0).map(Self)
    }

    /// The difference, or zero if it would be negative.
    #[must_use]
    pub const fn saturating_sub(self, other: Self) -> Self {
        Self(self.0.saturating_sub(other.0))
    }

    /// Half of the tickets, rounded down.
    #[must_use]
    pub const fn half(self) -> Self {
        Self(self.0 / 2)
    }

    /// Divides the tickets in proportion to `weights`, by the largest-remainder method; the earlier
    /// part wins ties. The parts add up to the whole, unless all weights are zero: then every part
    /// is zero.
    pub(crate) fn split_by_weight(self, weights: &[u64]) -> Vec<Self> {
        let weight_sum = weights.iter().map(|weight| u128::from(*weight)).sum::<u128>();
        if weight_sum == 0 {
            return vec![Self::ZERO; weights.len()];
        }
        let mut parts = Vec::with_capacity(weights.len());
        let mut remainders = Vec::with_capacity(weights.len());
        for (index, weight) in weights.iter().enumerate() {
            let share = u128::from(self.0) * u128::from(*weight);
            parts.push(Self((share / weight_sum) as u64));
            remainders.push((Reverse(share % weight_sum), index));
        }
        let undivided = self - parts.iter().copied().sum();
        remainders.sort();
        for (_, index) in remainders.into_iter().take(undivided.0 as usize) {
            parts[index].0 += 1;
        }
        parts
    }
}

impl<'de> Deserialize<'de> for Tickets {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::new(u64::deserialize(deserializer)?).map_err(de::Error::custom)
    }
}

impl fmt::Debug for Tickets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Display for Tickets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

impl ops::Add for Tickets {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        let sum = self.0 + other.0;
        assert!(sum <= TICKETS_MAX, "a ticket counter exceeds {TICKETS_MAX}");
        Self(sum)
    }
}

impl ops::Sub for Tickets {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        assert!(other.0 <= self.0, "cannot subtract {} tickets from {}", other.0, self.0);
        Self(self.0 - other.0)
    }
}

impl ops::AddAssign for Tickets {
    fn add_assign(&mut self, other: Self) {
        *self = *self + other;
    }
}

impl ops::SubAssign for Tickets {
    fn sub_assign(&mut self, other: Self) {
        *self = *self - other;
    }
}

impl Sum for Tickets {
    fn sum<I: Iterator<Item = Self>>(numbers: I) -> Self {
        numbers.fold(Self::ZERO, ops::Add::add)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn parts_add_up_and_follow_the_weights(
            whole in 0_u64..1_000_000_000,
            weights in prop::collection::vec(0_u64..1_000_000, 1..40),
        ) {
            let parts = Tickets::new(whole).unwrap().split_by_weight(&weights);
            let weight_sum = weights.iter().sum::<u64>();
            let part_sum = parts.iter().map(|part| part.get()).sum::<u64>();
            prop_assert_eq!(part_sum, if weight_sum == 0 { 0 } else { whole });
            for (part, weight) in parts.iter().zip(&weights) {
                let exact = u128::from(whole) * u128::from(*weight);
                let error = (u128::from(part.get()) * u128::from(weight_sum)).abs_diff(exact);
                prop_assert!(
                    error <= u128::from(weight_sum),
                    "{part} of {whole} for weight {weight} of {weight_sum}"
                );
            }
        }
    }
}
