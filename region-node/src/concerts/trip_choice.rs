//! From and To on the page of a train. Pure.
//!
//! A page offers one trip, whose classes take the place of a concert's tiers.

use region_api::wire::{Concert, ConcertTier, Trip};
use region_api::{TierName, clock_times};
use std::borrow::Cow;

use super::join_form::JoinForm;

/// Two stops of a train, numbered from 1, for `trip-fields.html`.
pub(crate) struct TripChoice<'a> {
    concert: &'a Concert,
    pub(crate) from: usize,
    pub(crate) to: usize,
}

/// An entry of the list From or To.
pub(super) struct StopOption {
    pub(super) number: usize,
    /// With its time, if the train has a timetable.
    pub(super) title: String,
}

impl<'a> TripChoice<'a> {
    /// The stops that a form names, or else those of its tickets. The next stop and the last one
    /// replace missing and impossible ones. `None` unless the concert is a train.
    pub(crate) fn of(concert: &'a Concert, form: &JoinForm) -> Option<Self> {
        let (last, named) = (concert.stops.len(), concert.train().trip(&form.first));
        let from = form.from.or(named.map(|trip| trip.from + 1));
        let left = concert.stop_times.iter().take_while(|at| **at <= concert.as_of).count();
        let next = Some(left + 1).filter(|it| *it < last).unwrap_or(1);
        let from = from.filter(|it| (1..last).contains(it)).unwrap_or(next);
        let to = form.to.or(named.map(|trip| trip.to + 1));
        let to = to.filter(|it| (from + 1..=last).contains(it)).unwrap_or(last);
        concert.is_train().then_some(Self { concert, from, to })
    }

    /// Id of the text for impossible stops, or for a join whose page had another trip's prices.
    pub(crate) fn mistake(concert: &'a Concert, form: &JoinForm) -> Option<&'static str> {
        let choice = Self::of(concert, form)?;
        if form.from.is_some_and(|it| it != choice.from)
            || form.to.is_some_and(|it| it != choice.to)
        {
            return Some("trip-backwards");
        }
        let shown = concert.train().trip(&form.first)?;
        let is_join = !form.show_trip && !form.use_code;
        (is_join && shown != choice.trip(shown.class)).then_some("trip-changed")
    }

    fn trip(&self, class: usize) -> Trip {
        Trip { class, from: self.from - 1, to: self.to - 1 }
    }

    /// This trip's name in a class, which is named itself or by another of its trips.
    fn rename(&self, name: &str) -> Option<TierName> {
        let (train, class) = (self.concert.train(), class_or_tier(self.concert, name));
        train.name(self.trip(train.classes.iter().position(|it| it.class.as_str() == class)?))
    }

    /// This trip in each class that the visitor can see.
    pub(crate) fn classes(&self) -> Vec<ConcertTier> {
        let train = self.concert.train();
        let names = (0..train.classes.len()).filter_map(|class| train.name(self.trip(class)));
        names.filter_map(|name| self.concert.product(name.as_str()).map(Cow::into_owned)).collect()
    }

    /// As `trips.js` writes it.
    pub(super) fn query(&self) -> String {
        format!("from={}&to={}", self.from, self.to)
    }

    pub(super) fn options(&self) -> Vec<StopOption> {
        let Concert { stops, stop_times, time_zone, .. } = self.concert;
        let title = |index: usize| match stop_times.get(index..=index) {
            Some(at) => format!("{}, {}", stops[index], clock_times::write(at, time_zone.as_ref())),
            None => self.concert.train().stop_label(index),
        };
        (0..stops.len()).map(|at| StopOption { number: at + 1, title: title(at) }).collect()
    }
}

/// Moves a form's tickets to its stops, and returns the train with that trip in place of its legs.
pub(crate) fn choose_trip(concert: &Concert, form: &mut JoinForm) -> Option<Concert> {
    let choice = TripChoice::of(concert, form)?;
    for name in [&mut form.first, &mut form.second] {
        if let Some(trip) = choice.rename(name) {
            *name = trip.to_string();
        }
    }
    form.counts.rename_tiers(|tier| choice.rename(tier.as_str()));
    (form.from, form.to) = (Some(choice.from), Some(choice.to));

    let others = concert.tiers.iter().filter(|it| concert.train().trip(it.tier.as_str()).is_none());
    let tiers = choice.classes().into_iter().chain(others.cloned()).collect();
    Some(Concert { tiers, ..concert.clone() })
}

/// The class of a trip, or else the same name. Fields with it keep their values for other stops.
pub(super) fn class_or_tier<'a>(concert: &'a Concert, name: &'a str) -> &'a str {
    concert.train().trip(name).map_or(name, |trip| concert.classes[trip.class].class.as_str())
}
