//! The rules for a train's stops, classes, legs and prices of trips.
//!
//! Stops and classes give every trip its number, so their number and their order never change.

use super::definition_checks::check_line;
use super::prices::check_amount;
use super::{ConcertDefinition, Products, TrainClass};
use crate::body::InvalidField;
use crate::limits::{
    CLASS_NAME_MAX_CHARS, CLASSES_MAX, STOP_MAX_CHARS, STOPS_MAX, TIERS_PER_CONCERT_MAX,
};
use crate::title::clean_line;
use common_api::product_numbers::FIRST_TRIP;

impl ConcertDefinition {
    /// Sets `stops_corrected` if a stop has another name than in `before`, or had one earlier.
    pub fn note_corrected_stops(&mut self, before: &Self) {
        let is_corrected = self.stops.len() == before.stops.len()
            && (before.stops_corrected || self.renamed_stops(before).next().is_some());
        self.stops_corrected |= is_corrected && !before.draft;
    }

    /// The former and the new name of each stop that has another one than in `before`.
    pub(super) fn renamed_stops(&self, before: &Self) -> impl Iterator<Item = [String; 2]> {
        // An accent may be a character of its own in one file, and not in the next.
        let pairs = before.stops.iter().zip(&self.stops);
        let names = pairs.map(|(old, new)| [clean_line(old), clean_line(new)]);
        names.filter(|[old, new]| old != new)
    }

    /// The rules that must hold before legs can be made.
    pub(super) fn check_route(&self) -> Result<(), InvalidField> {
        if self.stops.is_empty() && self.classes.is_empty() && self.trip_prices.is_empty() {
            return Ok(());
        }
        if !(2..=STOPS_MAX).contains(&self.stops.len()) {
            return Err(InvalidField::new("stops", format!("a train needs 2 to {STOPS_MAX}")));
        }
        if !(1..=CLASSES_MAX).contains(&self.classes.len()) {
            return Err(InvalidField::new("classes", format!("a train needs 1 to {CLASSES_MAX}")));
        }

        let most = TIERS_PER_CONCERT_MAX / self.classes.len() + 1;
        if self.stops.len() > most {
            let message = format!("a train with {} classes has up to {most}", self.classes.len());
            return Err(InvalidField::new("stops", message));
        }

        for (index, stop) in self.stops.iter().enumerate() {
            let field = format!("stops[{index}]");
            check_part_of_title(&field, stop)?;
            if self.stops[..index].last().is_some_and(|before| before.trim() == stop.trim()) {
                return Err(InvalidField::new(field, format!("{stop} is named twice in a row")));
            }
        }
        for (index, class) in self.classes.iter().enumerate() {
            check_part_of_title(&format!("classes[{index}].title"), class.title())?;
            let name = &class.class;
            let message = if name.as_str().len() > CLASS_NAME_MAX_CHARS {
                format!("{name} has more than {CLASS_NAME_MAX_CHARS} characters")
            } else if self.classes[..index].iter().any(|other| other.class == *name) {
                format!("{name} is defined twice")
            } else {
                continue;
            };
            return Err(InvalidField::new(format!("classes[{index}].class"), message));
        }
        Ok(())
    }

    pub(super) fn check_train(&self) -> Result<(), InvalidField> {
        self.check_route()?;
        self.check_timetable()?;
        let (field, message) = if !self.is_train() {
            return Ok(());
        } else if self.gate.is_some() {
            ("stops", "a gate sells nothing")
        } else if self.draw.is_some() {
            ("draw", "a train cannot have a draw, because its trips share their places")
        } else if self.seat_map.is_some() {
            ("seat_map", "a train sells places without numbered seats")
        } else {
            return self.check_legs();
        };
        Err(InvalidField::new(field, message))
    }

    fn check_legs(&self) -> Result<(), InvalidField> {
        let train = self.train();
        for (index, leg) in train.legs().enumerate() {
            let is_leg = |name: &str| train.trip(name) == Some(leg);
            let Some(tier) = self.tiers.get(index).filter(|it| is_leg(it.tier.as_str())) else {
                let message = "each needs a total and a price, unless `tiers` has all its legs";
                return Err(InvalidField::new("classes", message));
            };
            let currency = self.tiers[index - leg.from].price.currency;
            if tier.price.currency != currency {
                let message = format!("must be {currency}, as on the first leg");
                return Err(InvalidField::new(format!("tiers[{index}].price.currency"), message));
            }
        }
        for (index, tier) in self.tiers.iter().enumerate().skip(train.legs().count()) {
            if train.parse_name(tier.tier.as_str()).is_some() {
                let message = format!("{} is named like a trip, but is no leg", tier.tier);
                return Err(InvalidField::new(format!("tiers[{index}].tier"), message));
            }
        }
        Ok(())
    }

    /// Requires valid legs.
    pub(super) fn check_trip_prices(&self) -> Result<(), InvalidField> {
        if !self.is_train() {
            return Ok(());
        }
        let train = self.train();
        for (name, price) in &self.trip_prices {
            let legs = train.trip(name.as_str()).map(|trip| &self.tiers[train.tiers_of(trip)]);
            let message = match legs.unwrap_or_default() {
                [] => format!("is no trip, such as {}-1-3", self.classes[0].class),
                [_] => "is one leg: change the price of its tier".to_owned(),
                [first, ..] if first.price.currency == price.currency => continue,
                [first, ..] => format!("must be in {}, like its legs", first.price.currency),
            };
            return Err(InvalidField::new(format!("trip_prices.{name}"), message));
        }

        for trip in Products::new(self).iter().filter(|it| it.number >= FIRST_TRIP) {
            let field = format!("trip_prices.{}", trip.body.tier);
            trip.body.all_prices().try_for_each(|price| check_amount(&field, price))?;
        }
        Ok(())
    }

    pub(super) fn check_route_stays(&self, before: &Self) -> Result<(), InvalidField> {
        fn names(classes: &[TrainClass]) -> Vec<&str> {
            classes.iter().map(|it| it.class.as_str()).collect()
        }

        let renamed = Vec::from_iter(self.renamed_stops(before));
        let is_reordered = renamed.iter().any(|[old, _]| renamed.iter().any(|[_, new]| old == new));
        let stay = || format!("must stay {}", before.stops.join(", "));
        let (field, message) = if before.tiers.is_empty() {
            return Ok(());
        } else if self.is_train() && !before.is_train() {
            ("stops", "can only be set for a new concert or a draft".to_owned())
        } else if self.stops.len() != before.stops.len() || is_reordered {
            ("stops", stay())
        } else if !renamed.is_empty() && !self.stops_corrected {
            ("stops", format!("{}; to correct a name, set stops_corrected", stay()))
        } else if names(&self.classes) != names(&before.classes) {
            ("classes", format!("must stay {}", names(&before.classes).join(", ")))
        } else {
            return Ok(());
        };
        Err(InvalidField::new(field, message))
    }
}

fn check_part_of_title(field: &str, text: &str) -> Result<(), InvalidField> {
    if text.trim().is_empty() || text.chars().count() > STOP_MAX_CHARS {
        let message = format!("must have 1 to {STOP_MAX_CHARS} characters");
        return Err(InvalidField::new(field, message));
    }
    check_line(field, text)
}
