//! Trains: stops and classes, and the names, numbers and prices of the trips between the stops.
//!
//! The first tiers of a train are its legs, class by class. They alone store places and prices. A
//! trip over several legs is derived from them, and its number depends only on the number of stops.

use super::{ConcertDefinition, PriceCategory, TierDefinition};
use crate::names::TierName;
use crate::units::Money;
use common_api::product_numbers::{FIRST_TRIP, ProductNo};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;
use utoipa::ToSchema;

/// A class of a train.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TrainClass {
    /// Name of up to 10 characters. The trip from the first stop to the third is `NAME-1-3`.
    pub class: TierName,
    /// Title for people; the name by default.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Only in requests: sets the places of each leg. Answers have them in `tiers`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub total: Option<u64>,
    /// Only in requests: sets the price of each leg. Answers have it in `tiers`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub price: Option<Money>,
}

impl TrainClass {
    /// A class with the same places and price on each leg; see [`ConcertDefinition::make_legs`].
    pub fn new(class: TierName, price: Money, total: u64) -> Self {
        Self { class, title: String::new(), total: Some(total), price: Some(price) }
    }

    /// The title, or the name if there is none.
    pub fn title(&self) -> &str {
        if self.title.is_empty() { self.class.as_str() } else { &self.title }
    }
}

/// A way over one leg or several. The indexes count from 0, the numbers in its name from 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Trip {
    /// Index in `classes`.
    pub class: usize,
    /// Index in `stops`.
    pub from: usize,
    /// Index in `stops`, above `from`.
    pub to: usize,
}

/// The fields of a train in a definition or a public concert. A concert has no stops and no trips.
#[derive(Debug, Clone, Copy)]
pub struct Train<'a> {
    /// The stops in the order of travel.
    pub stops: &'a [String],
    /// The classes.
    pub classes: &'a [TrainClass],
    /// Prices that replace the sum of the legs.
    pub trip_prices: &'a BTreeMap<TierName, Money>,
}

impl Train<'_> {
    /// All trips, also those over one leg, by class, first stop and last stop.
    pub fn trips(self) -> impl Iterator<Item = Trip> + use<> {
        let stops = self.stops.len();
        (0..self.classes.len()).flat_map(move |class| {
            let trips_from =
                move |from: usize| (from + 1..stops).map(move |to| Trip { class, from, to });
            (0..stops).flat_map(trips_from)
        })
    }

    /// The name of a stop in a list, with its number if the train calls there twice.
    pub fn stop_label(self, index: usize) -> String {
        let stop = &self.stops[index];
        match self.stops.iter().filter(|it| *it == stop).count() {
            1 => stop.clone(),
            _ => format!("{stop} ({})", index + 1),
        }
    }

    /// The trips over one leg, in the order of their tiers.
    pub fn legs(self) -> impl Iterator<Item = Trip> + use<> {
        self.trips().filter(|trip| trip.to == trip.from + 1)
    }

    /// The trips over several legs, in the order of their numbers.
    pub(super) fn long_trips(self) -> impl Iterator<Item = Trip> + use<> {
        self.trips().filter(|trip| trip.to > trip.from + 1)
    }

    /// The indexes of a trip's legs in a definition's `tiers`.
    pub fn tiers_of(self, trip: Trip) -> Range<usize> {
        let first = trip.class * self.stops.len().saturating_sub(1);
        first + trip.from..first + trip.to
    }

    /// The name in requests; `None` if the train has no such trip.
    pub fn name(self, trip: Trip) -> Option<TierName> {
        let exists = trip.from < trip.to && trip.to < self.stops.len();
        let class = self.classes.get(trip.class).filter(|_| exists)?;
        TierName::new(&format!("{}-{}-{}", class.class, trip.from + 1, trip.to + 1)).ok()
    }

    /// The trip with this name.
    pub fn trip(self, name: &str) -> Option<Trip> {
        let trip = self.parse_name(name)?;
        (self.name(trip)?.as_str() == name).then_some(trip)
    }

    /// Reads a class and two numbers, which need not be those of a trip.
    pub(super) fn parse_name(self, name: &str) -> Option<Trip> {
        let (rest, to) = name.rsplit_once('-')?;
        let (class, from) = rest.rsplit_once('-')?;
        let class = self.classes.iter().position(|it| it.class.as_str() == class)?;
        let index = |number: &str| number.parse::<usize>().ok()?.checked_sub(1);
        Some(Trip { class, from: index(from)?, to: index(to)? })
    }

    /// The number of one of this train's trips.
    pub fn number(self, trip: Trip) -> ProductNo {
        match self.long_trips().position(|it| it == trip) {
            Some(index) => FIRST_TRIP + index as ProductNo,
            None => self.tiers_of(trip).start as ProductNo,
        }
    }

    /// Both stops and the class of one of this train's trips: `Berlin – Erfurt, second`.
    pub fn title(self, trip: Trip) -> String {
        let (from, to) = (&self.stops[trip.from], &self.stops[trip.to]);
        trip_title([from.as_str(), to.as_str(), self.classes[trip.class].title()])
    }

    /// Title and prices of a trip over `legs`. It has the price categories that all legs have. A
    /// price of its own changes them in the same proportion.
    pub(super) fn body(self, trip: Trip, legs: &[TierDefinition]) -> Option<TierDefinition> {
        let (name, first) = (self.name(trip)?, legs.first()?);
        let sum = legs.iter().map(|leg| leg.price.amount).fold(0, i64::saturating_add);
        let own_price = self.trip_prices.get(&name).copied();
        let price = own_price.unwrap_or(Money { amount: sum, ..first.price });

        let categories = first.prices.iter().filter_map(|it| sum_of_category(it, legs));
        let prices = categories.map(|category| {
            let scaled = i128::from(category.amount) * i128::from(price.amount);
            let scaled = scaled.checked_div(sum.into()).and_then(|it| i64::try_from(it).ok());
            let amount = scaled.unwrap_or(category.amount);
            PriceCategory { amount, fee: category.fee.map(|fee| fee.min(amount)), ..category }
        });
        let fee = legs.iter().filter_map(|leg| leg.fee).reduce(i64::saturating_add);
        Some(TierDefinition {
            title: self.title(trip),
            fee: fee.map(|fee| fee.min(price.amount)),
            prices: prices.collect(),
            hidden: legs.iter().any(|leg| leg.hidden),
            ..TierDefinition::new(name, price, 0)
        })
    }
}

pub(super) fn trip_title([from, to, class]: [&str; 3]) -> String {
    format!("{from} – {to}, {class}")
}

/// The stops and classes that would make this title. Each may contain the separators itself.
pub(super) fn parts_of_title(title: &str) -> impl Iterator<Item = [&str; 3]> {
    title.match_indices(" – ").flat_map(move |(at, dash)| {
        let (from, rest) = (&title[..at], &title[at + dash.len()..]);
        rest.match_indices(", ").map(move |(at, _)| [from, &rest[..at], &rest[at + 2..]])
    })
}

/// A category of the first leg, for all legs; `None` if one of them lacks it.
fn sum_of_category(first: &PriceCategory, legs: &[TierDefinition]) -> Option<PriceCategory> {
    let mut sum = PriceCategory { amount: 0, fee: None, ..first.clone() };
    for leg in legs {
        let part = leg.prices.iter().find(|it| it.name == first.name)?;
        sum.amount = sum.amount.saturating_add(part.amount);
        if let Some(fee) = part.fee.or(leg.fee) {
            sum.fee = Some(sum.fee.unwrap_or(0).saturating_add(fee.min(part.amount)));
        }
        sum.needs_code |= part.needs_code;
        sum.needs_full_price |= part.needs_full_price;
    }
    Some(sum)
}

impl ConcertDefinition {
    /// Whether it has stops.
    pub fn is_train(&self) -> bool {
        !self.stops.is_empty()
    }

    /// Its stops, classes and trips.
    pub fn train(&self) -> Train<'_> {
        Train { stops: &self.stops, classes: &self.classes, trip_prices: &self.trip_prices }
    }

    /// Makes a train's legs its first tiers, gives them their titles, and moves `total` and `price`
    /// of each class to them. The first departure becomes a missing start. Servers do this with
    /// each request. Idempotent. Changes nothing if a leg cannot be made; the check then says why.
    pub fn make_legs(&mut self) {
        if self.check_route().is_err() {
            return;
        }
        let train = self.train();
        let leg = |trip: Trip| {
            let (name, class) = (train.name(trip)?, &self.classes[trip.class]);
            let old = match self.tiers.iter().find(|tier| tier.tier == name) {
                Some(old) => old.clone(),
                None => TierDefinition::new(name, class.price?, class.total?),
            };
            let price = class.price.unwrap_or(old.price);
            let total = class.total.unwrap_or(old.total);
            Some(TierDefinition { title: train.title(trip), price, total, ..old })
        };
        let Some(mut tiers) = train.legs().map(leg).collect::<Option<Vec<_>>>() else { return };

        for leg in &tiers {
            if let Some(index) = self.tiers.iter().position(|tier| tier.tier == leg.tier) {
                self.tiers.remove(index);
            }
        }
        tiers.append(&mut self.tiers);
        self.tiers = tiers;
        self.starts_at = self.starts_at.or(self.stop_times.first().copied());
        for class in &mut self.classes {
            (class.total, class.price) = (None, None);
        }
    }
}
