//! The order of a concert's dates, for flags, imports, the console's form and the API.
//!
//! An impossible order is refused. A doubtful one is only reported, because stored concerts and
//! the arbiters' logs may have it. Draws and codes check the times that they add.

use super::ConcertDefinition;
use crate::{InvalidField, Timestamp, VenueZone};

const DAY_MS: u64 = 24 * 3_600_000;

/// Two times, of which the first should not be after the second.
#[derive(PartialEq)]
struct ExpectedOrder {
    times: Option<(Timestamp, Timestamp)>,
    field: &'static str,
    message: &'static str,
}

impl ConcertDefinition {
    /// Refuses an unknown zone, and dates in an impossible order.
    pub fn check_dates(&self) -> Result<(), InvalidField> {
        if let Some(Err(error)) = self.time_zone.as_ref().map(VenueZone::rules) {
            return Err(InvalidField::new("time_zone", error.to_string()));
        }
        if self.sale_closes_at.is_some_and(|closes| closes <= self.sale_opens_at) {
            return Err(InvalidField::new("sale_closes_at", "must be after sale_opens_at"));
        }
        if self.sale_ends_at().is_some_and(|ends| ends <= self.sale_opens_at) {
            let message = "must be after sale_opens_at, unless sale_closes_at is set";
            return Err(InvalidField::new("starts_at", message));
        }
        if self.announce_at.is_some_and(|at| at > self.joins_open_at()) {
            let opening = if self.draw.is_some() { "draw.entry_opens_at" } else { "sale_opens_at" };
            return Err(InvalidField::new("announce_at", format!("must not be after {opening}")));
        }

        let (field, message) = match (self.doors_open_at, self.starts_at, self.ends_at) {
            (_, None, Some(_)) => ("ends_at", "needs starts_at"),
            (Some(_), None, _) => ("doors_open_at", "needs starts_at"),
            (_, Some(starts), Some(ends)) if ends <= starts => {
                ("ends_at", "must be after starts_at")
            }
            (Some(doors), Some(starts), _) if doors > starts => {
                ("doors_open_at", "must not be after starts_at")
            }
            _ => return Ok(()),
        };
        Err(InvalidField::new(field, message))
    }

    /// The dates whose order is likely a mistake, except those that `before` had already.
    pub fn doubtful_dates(&self, before: Option<&Self>) -> Vec<InvalidField> {
        let known = before.map(Self::expected_orders).unwrap_or_default();
        let new = self.expected_orders().into_iter().filter(|it| !known.contains(it));
        new.filter(|it| it.times.is_some_and(|(first, second)| first > second))
            .map(|it| InvalidField::new(it.field, it.message))
            .collect()
    }

    /// Sets the start, and moves the dates that depend on it. `with_sale`: a sale that closes at
    /// most a day before the start, or after it, moves too. An earlier end is a deadline of its
    /// own, which stays and is returned. Once a window has begun, all windows stay: a delay on
    /// Friday must neither shut the doors nor move Saturday.
    pub fn move_start(
        &mut self,
        new: Timestamp,
        with_sale: bool,
        now: Timestamp,
    ) -> Option<Timestamp> {
        let old = self.starts_at.replace(new)?;
        let moved =
            |at: Timestamp| Timestamp::from_ms((at.ms() + new.ms()).saturating_sub(old.ms()));
        self.ends_at = self.ends_at.map(moved);
        self.doors_open_at = self.doors_open_at.map(moved);
        self.stop_times.iter_mut().for_each(|at| *at = moved(*at));
        let has_begun = self.tiers.iter().any(|it| it.admits_from.is_some_and(|at| at <= now));
        for tier in self.tiers.iter_mut().filter(|_| !has_begun) {
            tier.admits_from = tier.admits_from.map(moved);
            tier.admits_until = tier.admits_until.map(moved);
        }
        // Buyers were promised this deadline, so it stays unless the concert moves before it.
        if new < old && self.refundable_until.is_some_and(|until| until > new) {
            self.refundable_until = self.refundable_until.map(moved);
        }

        let closes = self.sale_closes_at.filter(|_| with_sale)?;
        if closes.plus_ms(DAY_MS) < old {
            return Some(closes);
        }
        self.sale_closes_at = Some(moved(closes));
        None
    }

    /// A new start that has passed, or that takes the end of returns into the past.
    pub fn move_into_past(&self, before: &Self, now: Timestamp) -> Option<InvalidField> {
        let starts = self.starts_at.filter(|at| Some(*at) != before.starts_at)?;
        if starts < now {
            let message = format!("{} has passed", self.time_text(starts));
            return Some(InvalidField::new("starts_at", message));
        }
        let (until, former) = self.refundable_until.zip(before.refundable_until)?;
        (until..former).contains(&now).then(|| {
            let message = format!("moves to {}, so returns end at once", self.time_text(until));
            InvalidField::new("refundable_until", message)
        })
    }

    /// The end of returns, if a postponement by more than half a day leaves it behind.
    pub(super) fn unmoved_returns(&self, before: &Self) -> Option<InvalidField> {
        let until = self.refundable_until.filter(|at| Some(*at) == before.refundable_until)?;
        (self.starts_at? > before.starts_at?.plus_ms(DAY_MS / 2)).then(|| {
            let until = self.time_text(until);
            let message = format!("stays at {until}, although the concert is postponed");
            InvalidField::new("refundable_until", message)
        })
    }

    /// The windows, if a new start leaves all of them behind.
    pub(super) fn unmoved_windows(&self, before: &Self) -> Option<InvalidField> {
        let is_kept = self.tiers.iter().zip(&before.tiers).all(|(a, b)| a.window() == b.window());
        let is_left = is_kept && self.starts_at? != before.starts_at?;
        let message = "stays for all tiers, although the start moves; give the windows that move";
        before
            .last_window_end()
            .filter(|_| is_left)
            .map(|_| InvalidField::new("admits_from", message))
    }

    fn expected_orders(&self) -> Vec<ExpectedOrder> {
        let (starts, ends, opens) = (self.starts_at, self.end_of_all_days(), self.sale_opens_at);
        let next_day = |at: Timestamp| at.plus_ms(DAY_MS);
        let arrival = self.stop_times.last().copied();
        let last_day = self.tiers.iter().filter_map(|tier| tier.admits_from).max();
        vec![
            ExpectedOrder {
                times: last_day.zip(self.ends_at),
                field: "ends_at",
                message: "is before a tier's admits_from, so the end of the last window counts",
            },
            ExpectedOrder {
                times: arrival.zip(self.ends_at),
                field: "ends_at",
                message: "is before the train reaches its last stop, so that time counts",
            },
            ExpectedOrder {
                times: self.sale_closes_at.zip(ends),
                field: "sale_closes_at",
                message: "is after ends_at, so tickets are sold after the concert",
            },
            ExpectedOrder {
                times: self.sale_closes_at.zip(starts.map(next_day)).filter(|_| ends.is_none()),
                field: "sale_closes_at",
                message: "is more than a day after starts_at; for a long event, set ends_at",
            },
            ExpectedOrder {
                times: starts.zip(self.doors_open_at.map(next_day)),
                field: "doors_open_at",
                message: "is more than a day before starts_at",
            },
            ExpectedOrder {
                times: self.public_opens_at.zip(self.sale_ends_at()),
                field: "public_opens_at",
                message: "is after the end of the sale, so nobody can buy without a code",
            },
            ExpectedOrder {
                times: self.refundable_until.zip(ends.or(starts)),
                field: "refundable_until",
                message: "is after the concert, but returns end when the doors open",
            },
            ExpectedOrder {
                times: self.refundable_until.map(|until| (opens, until)),
                field: "refundable_until",
                message: "is before sale_opens_at, so nobody can return a ticket",
            },
            ExpectedOrder {
                times: self.draw.as_ref().map(|draw| draw.drawn_at(opens)).zip(ends.or(starts)),
                field: "draw.draw_at",
                message: "is after the concert",
            },
        ]
    }
}
