//! The seats in a concert's definition: their rules, and moves between tiers.

use super::{ConcertDefinition, TierDefinition};
use crate::body::{Checked, InvalidField};
use crate::names::TierName;
use crate::{SeatMap, SeatSet, limits};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Who may choose seats on the map, and when.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SeatChoice {
    /// The box office, and buyers while nobody waits for the tier.
    Quiet,
    /// The box office, and buyers also in a rush.
    Always,
    /// Only the box office.
    BoxOffice,
}

impl SeatChoice {
    /// Whether buyers see the map.
    pub fn is_for_buyers(self) -> bool {
        self != Self::BoxOffice
    }

    /// Reads a flag, a cell of a table or a field of a form. The word `none` gives `None`.
    pub fn parse_typed(text: &str) -> Result<Option<Self>, &'static str> {
        match text.trim().to_ascii_lowercase().as_str() {
            "quiet" => Ok(Some(Self::Quiet)),
            "always" => Ok(Some(Self::Always)),
            "box-office" | "box_office" | "box office" => Ok(Some(Self::BoxOffice)),
            "none" | "" => Ok(None),
            _ => Err("must be quiet, always, box-office or none"),
        }
    }
}

/// Body of `POST /v1/concerts/{concert}/seat-moves`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SeatMove {
    /// Seats of any tiers, or of none.
    pub seats: SeatSet,
    /// The tier that gets them. Null takes them out of sale.
    pub to: Option<TierName>,
}

impl Checked for SeatMove {
    fn check(&self) -> Result<(), InvalidField> {
        if self.seats.is_empty() {
            return Err(InvalidField::new("seats", "must not be empty"));
        }
        Ok(())
    }
}

impl TierDefinition {
    /// The same tier with these seats, and with their number as its total.
    #[must_use]
    pub fn with_seats(self, seats: SeatSet) -> Self {
        Self { total: seats.count(), seats: Some(seats), ..self }
    }
}

impl ConcertDefinition {
    /// Whether a body may name a seat map, without parsing it. Only its seats may make a definition
    /// larger than other bodies.
    pub fn may_name_seat_map(json: &[u8]) -> bool {
        const FIELD: &[u8] = b"\"seat_map\"";
        json.windows(FIELD.len()).any(|it| it == FIELD)
    }

    /// The rules that need no map.
    pub(super) fn check_seats(&self) -> Result<(), InvalidField> {
        if self.seat_map.is_some() && self.gate.is_some() {
            return Err(InvalidField::new("seat_map", "a gate sells nothing"));
        }
        if self.seat_choice.is_some() && self.seat_map.is_none() {
            return Err(InvalidField::new("seat_choice", "needs a hall with numbered seats"));
        }
        let (mut taken, mut runs) = (SeatSet::EMPTY, 0);
        for (index, tier) in self.tiers.iter().enumerate() {
            let refuse = |name: &str, message: String| {
                Err(InvalidField::new(format!("tiers[{index}].{name}"), message))
            };
            let seats = match (&tier.seats, self.seat_map) {
                (None, _) if tier.wheelchair => return refuse("wheelchair", "needs seats".into()),
                (None, _) => continue,
                (Some(_), None) => return refuse("seats", "needs seat_map".into()),
                (Some(seats), Some(_)) => seats,
            };
            if seats.count() != tier.total {
                return refuse("total", format!("must be {}, as many as its seats", seats.count()));
            }
            if let Some(seat) = taken.intersection(seats).iter().next() {
                return refuse("seats", format!("number {seat} is in an earlier tier too"));
            }
            runs += seats.runs().len();
            if runs > limits::SEAT_RUNS_PER_CONCERT_MAX {
                let most = limits::SEAT_RUNS_PER_CONCERT_MAX;
                return refuse("seats", format!("all tiers together have more than {most} runs"));
            }
            taken = taken.union(seats);
        }
        Ok(())
    }

    /// Refuses seats that the concert's map does not have, or does not allow in their tier.
    pub fn check_seats_in(&self, map: &SeatMap) -> Result<(), InvalidField> {
        let spaces: SeatSet = map.plan().wheelchair_spaces.iter().map(|it| it.space).collect();
        let companions = map.companions_of(&self.spaces_on_sale());
        for (index, tier) in self.tiers.iter().enumerate() {
            let Some(seats) = &tier.seats else { continue };
            let ordinary = if tier.wheelchair { seats.difference(&spaces) } else { SeatSet::EMPTY };
            let faults = [
                (seats.difference(map.seats()), "not in the map"),
                (ordinary, "not a wheelchair space"),
                (seats.intersection(&companions), "sold with a wheelchair space, for a companion"),
            ];
            if let Some((wrong, reason)) = faults.iter().find(|(wrong, _)| !wrong.is_empty()) {
                let message = format!("{}: {reason}", map.describe(wrong));
                return Err(InvalidField::new(format!("tiers[{index}].seats"), message));
            }
        }
        Ok(())
    }

    /// Refuses a change of the map, or of the seats of an existing tier. This applies once tickets
    /// may have been given out; from then on only [`Self::with_seats_moved`] changes seats.
    pub fn check_seats_stay(&self, before: &Self) -> Result<(), InvalidField> {
        if self.seat_map != before.seat_map {
            return Err(InvalidField::new("seat_map", "cannot change any more"));
        }
        for (index, (new, old)) in self.tiers.iter().zip(&before.tiers).enumerate() {
            let (name, message) = match (&new.seats, &old.seats) {
                (Some(new), Some(old)) if new != old => ("seats", "change with `ops seats move`"),
                (Some(_), None) => ("seats", "a tier without seats cannot get any"),
                (None, Some(_)) => ("seats", "cannot be left out; use `ops seats move`"),
                _ if new.wheelchair != old.wheelchair => ("wheelchair", "cannot change any more"),
                _ => continue,
            };
            return Err(InvalidField::new(format!("tiers[{index}].{name}"), message));
        }
        Ok(())
    }

    /// The definition after a move. A space that leaves the wheelchair tiers takes its companion
    /// seats along, and a space that enters them takes its companion seats out of sale.
    ///
    /// Does not check whether the seats are unsold.
    pub fn with_seats_moved(&self, map: &SeatMap, moved: &SeatMove) -> Result<Self, InvalidField> {
        let unknown = moved.seats.difference(map.seats());
        if !unknown.is_empty() {
            let message = format!("{}: not in the map", map.describe(&unknown));
            return Err(InvalidField::new("seats", message));
        }
        let target = self.tiers.iter().find(|tier| Some(&tier.tier) == moved.to.as_ref());
        let target = target.filter(|tier| tier.seats.is_some());
        if let (Some(name), None) = (&moved.to, target) {
            return Err(InvalidField::new("to", format!("{name} is no tier with seats")));
        }

        let (leaving, arriving) = if target.is_some_and(|tier| tier.wheelchair) {
            let companions = map.companions_of(&moved.seats);
            (moved.seats.union(&companions), moved.seats.difference(&companions))
        } else {
            let released = map.companions_of(&moved.seats.intersection(&self.spaces_on_sale()));
            (moved.seats.clone(), moved.seats.union(&released))
        };
        let mut changed = self.clone();
        for tier in &mut changed.tiers {
            let Some(mut seats) = tier.seats.as_ref().map(|it| it.difference(&leaving)) else {
                continue;
            };
            if Some(&tier.tier) == moved.to.as_ref() {
                seats = seats.union(&arriving);
            }
            (tier.total, tier.seats) = (seats.count(), Some(seats));
        }

        let checked = changed.check_seats().and_then(|()| changed.check_seats_in(map));
        checked.map_err(|invalid| InvalidField::new("seats", invalid.message))?;
        Ok(changed)
    }

    /// The seats of all wheelchair tiers.
    pub fn spaces_on_sale(&self) -> SeatSet {
        let tiers = self.tiers.iter().filter(|tier| tier.wheelchair);
        tiers.filter_map(|tier| tier.seats.as_ref()).flat_map(SeatSet::iter).collect()
    }
}
