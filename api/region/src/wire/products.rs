//! Everything that a concert sells, in one form: tiers, passes and a train's trips.
//!
//! Tickets, orders and reservations have the number of a product. Quota and ledger count its pools,
//! which are tiers.

use super::{
    AdmissionWindow, Concert, ConcertDefinition, ConcertTier, PassDefinition, TierAvailability,
    TierDefinition, Train, Trip,
};
use crate::names::{TierName, TierNo};
use crate::units::Timestamp;
use common_api::product_numbers::{FIRST_PASS, FIRST_TRIP, ProductNo};
use std::borrow::Cow;

/// A tier, a pass or a trip.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Product {
    /// Its number in ids and databases.
    pub number: ProductNo,
    /// Name, title, prices and visibility. `total` is the smallest of its pools.
    pub body: TierDefinition,
    /// The tiers from which it takes one ticket each, ascending. A tier has only itself.
    pub pools: Vec<TierNo>,
    /// The different windows of its pools, earliest first. Without one, it admits once at any time.
    pub windows: Vec<AdmissionWindow>,
    /// Its way, if it is a leg or a longer trip of a train.
    pub trip: Option<Trip>,
    /// The earliest [end of sale](ConcertDefinition::tier_sale_end) of its pools.
    pub sale_ends_at: Option<Timestamp>,
}

impl Product {
    /// Whether it is its own pool.
    pub fn is_tier(&self) -> bool {
        self.number < FIRST_PASS
    }

    /// The product as buyers see it. `definition` is the one that it was made from.
    pub fn public(
        &self,
        definition: &ConcertDefinition,
        availability: TierAvailability,
    ) -> ConcertTier {
        let mut public = ConcertTier::new(&self.body, availability);
        public.sale_closes_at = self.sale_ends_at;
        if !self.is_tier() {
            let pools = definition.pool_tiers(&self.pools);
            public.takes = pools.filter(|it| !it.hidden).map(|it| it.tier.clone()).collect();
            public.windows.clone_from(&self.windows);
        }
        public.cancelled =
            definition.cancelled_pools(&self.pools).map(|it| it.tier.clone()).collect();
        public
    }
}

/// All products of a concert. A train has up to 1,056, so keep the table with its definition.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Products {
    by_number: Vec<Product>,
    /// Indexes in `by_number`, in the order of the names.
    by_name: Vec<usize>,
}

impl Products {
    /// The products of a definition.
    pub fn new(definition: &ConcertDefinition) -> Self {
        let trips = (FIRST_TRIP..).zip(definition.train().long_trips());
        let trips = trips.filter_map(|(number, trip)| definition.trip_product(number, trip));
        let by_number: Vec<Product> = definition.listed_products().chain(trips).collect();
        let mut by_name: Vec<usize> = (0..by_number.len()).collect();
        by_name.sort_by_key(|&index| &by_number[index].body.tier);
        Self { by_number, by_name }
    }

    /// The product with this number.
    pub fn get(&self, number: ProductNo) -> Option<&Product> {
        if number < FIRST_PASS {
            return self.by_number.get(usize::from(number)).filter(|it| it.number == number);
        }
        let index = self.by_number.binary_search_by_key(&number, |it| it.number).ok()?;
        self.by_number.get(index)
    }

    /// Whether the sale of the product with this number has ended, while the concert's may go on.
    pub fn is_past(&self, number: ProductNo, now_ms: u64) -> bool {
        self.get(number).is_some_and(|it| it.sale_ends_at.is_some_and(|at| at.ms() <= now_ms))
    }

    /// The product with this name.
    pub fn named(&self, name: &str) -> Option<&Product> {
        let name_at = |&index: &usize| self.by_number[index].body.tier.as_str();
        let position = self.by_name.binary_search_by_key(&name, name_at).ok()?;
        self.by_number.get(self.by_name[position])
    }

    /// Tiers, passes and trips, by number.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &Product> + Clone {
        self.by_number.iter()
    }

    /// Tiers and passes, which public answers list.
    pub fn listed(&self) -> impl Iterator<Item = &Product> + Clone {
        self.iter().take_while(|it| it.number < FIRST_TRIP)
    }

    /// Whether there are passes or trips over several legs.
    pub fn has_passes(&self) -> bool {
        self.by_number.last().is_some_and(|it| !it.is_tier())
    }
}

impl ConcertDefinition {
    /// The product with this number, without a table of all.
    pub fn product(&self, number: ProductNo) -> Option<Product> {
        if let Some(index) = number.checked_sub(FIRST_TRIP) {
            return self.trip_product(number, self.train().long_trips().nth(index.into())?);
        }
        if let Some(index) = number.checked_sub(FIRST_PASS) {
            let pass = self.passes.get(usize::from(index))?;
            return Some(self.product_of(number, pass.body(), self.tiers_taken_by(pass), None));
        }
        let tier = self.tiers.get(usize::from(number))?;
        let trip = self.train().trip(tier.tier.as_str());
        Some(self.product_of(number, tier.clone(), vec![number as TierNo], trip))
    }

    /// The number of the product with this name.
    pub fn product_number(&self, name: &str) -> Option<ProductNo> {
        let tiers = (0..FIRST_PASS).zip(self.tiers.iter().map(|it| &it.tier));
        let passes = (FIRST_PASS..FIRST_TRIP).zip(self.passes.iter().map(|it| &it.tier));
        match tiers.chain(passes).find(|(_, it)| it.as_str() == name) {
            Some((number, _)) => Some(number),
            None => self.train().trip(name).map(|trip| self.train().number(trip)),
        }
    }

    /// The product with this name, without a table of all.
    pub fn product_named(&self, name: &str) -> Option<Product> {
        self.product(self.product_number(name)?)
    }

    /// Tiers and passes, by number.
    pub fn listed_products(&self) -> impl Iterator<Item = Product> {
        let tiers = (0..FIRST_PASS).take(self.tiers.len());
        let passes = (FIRST_PASS..FIRST_TRIP).take(self.passes.len());
        tiers.chain(passes).filter_map(|number| self.product(number))
    }

    /// From when a tier, and whatever takes it, is not sold any more: the end of its window, its
    /// cancellation, or the departure of a leg.
    pub fn tier_sale_end(&self, number: TierNo) -> Option<Timestamp> {
        let tier = self.tiers.get(usize::from(number))?;
        let departure = self.departure_of_leg(number.into());
        [tier.admits_until, tier.cancelled_at, departure].into_iter().flatten().min()
    }

    pub(super) fn tiers_taken_by(&self, pass: &PassDefinition) -> Vec<TierNo> {
        let tiers = (0..TierNo::MAX).zip(&self.tiers);
        tiers.filter(|(_, tier)| pass.takes.contains(&tier.tier)).map(|(no, _)| no).collect()
    }

    fn trip_product(&self, number: ProductNo, trip: Trip) -> Option<Product> {
        let legs = self.train().tiers_of(trip);
        let body = self.train().body(trip, self.tiers.get(legs.clone())?)?;
        Some(self.product_of(number, body, legs.map(|no| no as TierNo).collect(), Some(trip)))
    }

    fn product_of(
        &self,
        number: ProductNo,
        mut body: TierDefinition,
        pools: Vec<TierNo>,
        trip: Option<Trip>,
    ) -> Product {
        let tiers = pools.iter().map(|&no| &self.tiers[usize::from(no)]);
        body.total = tiers.clone().map(|tier| tier.total).min().unwrap_or(0);
        body.cancelled_at = self.last_day_cancelled_at(&pools);
        // A product without a day left keeps its windows, because none would mean any time.
        let admits =
            |tier: &&TierDefinition| tier.cancelled_at.is_none() || body.cancelled_at.is_some();
        let mut windows: Vec<_> = tiers.filter(admits).filter_map(TierDefinition::window).collect();
        windows.sort_unstable();
        windows.dedup();
        let sale_ends_at = pools.iter().filter_map(|&no| self.tier_sale_end(no)).min();
        Product { number, body, pools, windows, trip, sale_ends_at }
    }
}

impl Concert {
    /// Whether it has stops.
    pub fn is_train(&self) -> bool {
        !self.stops.is_empty()
    }

    /// Its stops, classes and trips.
    pub fn train(&self) -> Train<'_> {
        Train { stops: &self.stops, classes: &self.classes, trip_prices: &self.trip_prices }
    }

    /// Removes the classes and the prices of trips whose legs it does not show.
    pub fn drop_hidden_trips(&mut self) {
        let train = self.train();
        let legs = Vec::from_iter(self.tiers.iter().filter_map(|it| train.trip(it.tier.as_str())));
        let is_shown = |trip: Trip| {
            (trip.from..trip.to).all(|from| legs.contains(&Trip { from, to: from + 1, ..trip }))
        };
        let mut prices = self.trip_prices.clone();
        prices.retain(|name, _| train.trip(name.as_str()).is_some_and(is_shown));
        self.trip_prices = prices;

        let mut has_leg =
            (0..self.classes.len()).map(|class| legs.iter().any(|it| it.class == class));
        self.classes.retain(|_| has_leg.next().unwrap_or(false));
    }

    /// The tier, pass or trip with this name. A trip is as scarce as its scarcest leg.
    pub fn product(&self, name: &str) -> Option<Cow<'_, ConcertTier>> {
        let listed = |name: &str| self.tiers.iter().find(|it| it.tier.as_str() == name);
        if let Some(tier) = listed(name) {
            return Some(Cow::Borrowed(tier));
        }
        let train = self.train();
        let trip = train.trip(name)?;
        let leg = |from: usize| listed(train.name(Trip { from, to: from + 1, ..trip })?.as_str());
        let legs: Vec<&ConcertTier> = (trip.from..trip.to).map(leg).collect::<Option<_>>()?;

        let bodies: Vec<_> = legs.iter().map(|leg| leg.body()).collect();
        let availability = legs.iter().map(|leg| leg.availability).max()?;
        let takes: Vec<TierName> = legs.iter().map(|leg| leg.tier.clone()).collect();
        let mut windows: Vec<_> = legs.iter().flat_map(|leg| leg.admission_windows()).collect();
        windows.sort_unstable();
        windows.dedup();
        let tier = ConcertTier::new(&train.body(trip, &bodies)?, availability);
        let sale_closes_at = legs.iter().filter_map(|leg| leg.sale_closes_at).min();
        let on_hold_until = legs.iter().filter_map(|leg| leg.on_hold_until).max();
        let on_hold_until = on_hold_until.filter(|_| availability != TierAvailability::SoldOut);
        Some(Cow::Owned(ConcertTier { takes, windows, sale_closes_at, on_hold_until, ..tier }))
    }
}

impl ConcertTier {
    /// The public fields of a tier.
    pub fn new(tier: &TierDefinition, availability: TierAvailability) -> Self {
        Self {
            tier: tier.tier.clone(),
            title: tier.title().to_owned(),
            price: tier.price,
            fee: tier.fee,
            prices: tier.prices.clone(),
            hidden: tier.hidden,
            seated: tier.seats.is_some(),
            wheelchair: tier.wheelchair,
            admits_from: tier.admits_from,
            admits_until: tier.admits_until,
            takes: Vec::new(),
            windows: Vec::new(),
            sale_closes_at: tier.admits_until,
            cancelled: Vec::new(),
            availability,
            on_hold_until: None,
        }
    }

    /// The window of a tier, or those of a pass.
    pub(crate) fn admission_windows(&self) -> Vec<AdmissionWindow> {
        match self.admits_from.zip(self.admits_until) {
            Some((from, until)) => vec![AdmissionWindow { from, until }],
            None => self.windows.clone(),
        }
    }

    /// Whether its own sale has ended, so that buyers cannot get it any more.
    pub fn is_past(&self, now: Timestamp) -> bool {
        self.sale_closes_at.is_some_and(|at| at <= now)
    }

    fn body(&self) -> TierDefinition {
        let plain = TierDefinition::new(self.tier.clone(), self.price, 0);
        TierDefinition { fee: self.fee, prices: self.prices.clone(), hidden: self.hidden, ..plain }
    }
}
