//! When and where a ticket is used.
//!
//! Every page, mail, document and deadline of a ticket takes its times and its place from here. The
//! concert's own apply only to a ticket without a window or a departure.

use super::{
    AdmissionWindow, Concert, ConcertDefinition, Product, Products, SoldTicket, Train, Trip,
};
use crate::limits::DOORS_BEFORE_START_MS;
use crate::{ProductNo, TierName, TierNo, Timestamp};
use serde::{Deserialize, Serialize};

/// The times that a product has in place of the concert's. Stored in `tier.own_times`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OwnTimes {
    /// The windows of a tier or pass, earliest first; at least one.
    Windows(Vec<AdmissionWindow>),
    /// A trip in a train with a timetable.
    Trip {
        /// Where it begins.
        stop: String,
        /// Whether the train begins there too, so that the concert's venue and doors apply.
        is_first_stop: bool,
        /// Its departure and its arrival.
        times: AdmissionWindow,
    },
}

impl OwnTimes {
    fn new(
        trip: Option<Trip>,
        (stops, stop_times): (&[String], &[Timestamp]),
        windows: Vec<AdmissionWindow>,
    ) -> Option<Self> {
        let of_trip = |Trip { from, to, .. }| {
            let times =
                AdmissionWindow { from: *stop_times.get(from)?, until: *stop_times.get(to)? };
            Some(Self::Trip { stop: stops.get(from)?.clone(), is_first_stop: from == 0, times })
        };
        trip.and_then(of_trip).or((!windows.is_empty()).then_some(Self::Windows(windows)))
    }

    /// From the first instant to the last.
    pub fn span(&self) -> Option<AdmissionWindow> {
        match self {
            Self::Trip { times, .. } => Some(*times),
            Self::Windows(windows) => {
                let until = windows.iter().map(|it| it.until).max()?;
                Some(AdmissionWindow { until, ..windows[0] })
            }
        }
    }
}

/// The way of a pass with these tiers, from its first leg to its last. `None` without a leg.
fn trip_over<'a>(train: Train<'_>, tiers: impl Iterator<Item = &'a str>) -> Option<Trip> {
    let legs = tiers.filter_map(|name| train.trip(name));
    legs.reduce(|way, leg| Trip { from: way.from.min(leg.from), to: way.to.max(leg.to), ..way })
}

/// The times and the place of a ticket.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TicketSchedule {
    /// The start of its first window, its departure, or the start of the concert.
    pub starts_at: Option<Timestamp>,
    /// The end of its last window, its arrival, or the end of the concert.
    pub ends_at: Option<Timestamp>,
    /// When the doors open, if that is before `starts_at`.
    pub doors_open_at: Option<Timestamp>,
    /// The concert's venue, or the stop at which a trip begins.
    pub venue: String,
    /// Empty if it is not known.
    pub address: String,
    /// `None` if all of these are the concert's.
    pub own: Option<OwnTimes>,
}

impl TicketSchedule {
    /// Turns the schedule of a concert into that of a product.
    #[must_use]
    pub fn with_own(mut self, own: Option<OwnTimes>) -> Self {
        let Some(span) = own.as_ref().and_then(OwnTimes::span) else { return self };
        (self.starts_at, self.ends_at) = (Some(span.from), Some(span.until));
        match &own {
            Some(OwnTimes::Trip { stop, is_first_stop: false, .. }) => {
                (self.venue, self.address) = (stop.clone(), String::new());
                self.doors_open_at = None;
            }
            Some(OwnTimes::Trip { stop, .. }) if self.venue.is_empty() => self.venue = stop.clone(),
            Some(OwnTimes::Trip { .. }) => {}
            _ => self.doors_open_at = None,
        }
        Self { own, ..self }
    }

    /// Whether it is that of a trip in a train with a timetable.
    pub fn is_trip(&self) -> bool {
        matches!(self.own, Some(OwnTimes::Trip { .. }))
    }

    /// When the ticket gets its code, if the concert's `codes_before_ms` still withholds it.
    pub fn code_from(&self, codes_before_ms: Option<u64>, now_ms: u64) -> Option<Timestamp> {
        let at_ms = self.doors_open_at.or(self.starts_at)?.ms().saturating_sub(codes_before_ms?);
        (at_ms > now_ms).then(|| Timestamp::from_ms(at_ms))
    }

    /// From when a door may admit the ticket without a connection, and so without anybody knowing.
    /// From then on it gets no new code, and its buyer cannot return it.
    pub fn admission_start(&self) -> Option<Timestamp> {
        let early_ms = if self.own.is_some() { 0 } else { DOORS_BEFORE_START_MS };
        let assumed = |start: Timestamp| Timestamp::from_ms(start.ms().saturating_sub(early_ms));
        self.doors_open_at.or(self.starts_at.map(assumed))
    }

    /// From when the ticket cannot be returned. `refundable_until` is the seller's deadline.
    pub fn returns_end(&self, refundable_until: Option<Timestamp>) -> Option<Timestamp> {
        refundable_until.into_iter().chain(self.admission_start()).min()
    }
}

impl Concert {
    /// The times and the place of the whole concert.
    pub fn schedule(&self) -> TicketSchedule {
        let Self { starts_at, ends_at, doors_open_at, .. } = *self;
        let (venue, address) = (self.venue.clone(), self.address.clone());
        TicketSchedule { starts_at, ends_at, doors_open_at, venue, address, own: None }
    }

    /// Those of the tier, pass or trip with this name.
    pub fn ticket_schedule(&self, name: &str) -> TicketSchedule {
        let product = self.product(name);
        let windows = product.as_ref().map(|it| it.admission_windows()).unwrap_or_default();
        let takes = product.iter().flat_map(|it| &it.takes).map(TierName::as_str);
        let trip = self.train().trip(name).or_else(|| trip_over(self.train(), takes));
        let timetable = (self.stops.as_slice(), self.stop_times.as_slice());
        self.schedule().with_own(OwnTimes::new(trip, timetable, windows))
    }

    /// When a ticket of this concert gets its code, if that is after `now_ms`. Those of the box
    /// office have theirs at once.
    pub fn code_from(&self, ticket: &SoldTicket, now_ms: u64) -> Option<Timestamp> {
        let before_ms = self.codes_before_ms.filter(|_| ticket.paid_by.is_none())?;
        self.ticket_schedule(ticket.tier.as_str()).code_from(Some(before_ms), now_ms)
    }

    /// Whether [`TicketSchedule::admission_start`] has passed for this tier, pass or trip.
    pub fn are_doors_open(&self, product: &str, now: Timestamp) -> bool {
        self.ticket_schedule(product).admission_start().is_some_and(|at| at <= now)
    }

    /// Whether some tickets have other times than the concert.
    pub fn has_own_times(&self) -> bool {
        let has_windows = self.tiers.iter().any(|it| !it.admission_windows().is_empty());
        has_windows || !self.stop_times.is_empty()
    }
}

impl ConcertDefinition {
    /// `None` if the product has the concert's times.
    pub fn own_times(&self, product: &Product) -> Option<OwnTimes> {
        OwnTimes::new(
            self.trip_of(product),
            (&self.stops, &self.stop_times),
            product.windows.clone(),
        )
    }

    fn trip_of(&self, product: &Product) -> Option<Trip> {
        let pools = self.pool_tiers(&product.pools);
        product.trip.or_else(|| trip_over(self.train(), pools.map(|it| it.tier.as_str())))
    }

    /// The products whose owners get a mail if this definition replaces `before` at the same place.
    /// Follows the regions' function `product_moved_at`. Adding a timetable, prolonging a window
    /// and removing either leave every ticket true.
    pub fn moved_products(&self, before: &Self) -> Vec<ProductNo> {
        let differ = |old: Option<Timestamp>, new| old.is_some() && old != Option::or(new, old);
        let has_new_times = before.starts_at != self.starts_at
            || differ(before.end_of_all_days(), self.end_of_all_days())
            || differ(before.doors_open_at, self.doors_open_at);
        let is_stop_moved = |stop: usize| {
            differ(before.stop_times.get(stop).copied(), self.stop_times.get(stop).copied())
        };
        let is_window_moved = |&pool: &TierNo| {
            let [old, new] = [before, self].map(|it| it.tiers.get(usize::from(pool)));
            let Some((old, new)) = old.zip(new.and_then(|it| it.window())) else { return false };
            old.window().is_none_or(|old| old.from != new.from || new.until < old.until)
        };

        let is_moved = |product: &&Product| match (self.own_times(product), self.trip_of(product)) {
            (None, _) => has_new_times,
            (Some(OwnTimes::Trip { .. }), _) if before.stop_times.is_empty() => has_new_times,
            (Some(OwnTimes::Trip { .. }), Some(Trip { from, to, .. })) => {
                is_stop_moved(from) || is_stop_moved(to)
            }
            (Some(_), _) => product.pools.iter().any(is_window_moved),
        };
        Products::new(self).iter().filter(is_moved).map(|it| it.number).collect()
    }
}
