//! The concert of a seed: a small hall, and the features that are switched on. Pure.

use crate::days::{Day, FESTIVAL_STAGES, TRAIN_STAGES, Timing};
use crate::model::Wish;
use crate::stock::TierLayout;
use rand::RngExt as _;
use rand::rngs::SmallRng;
use rand::seq::IndexedRandom as _;
use region_api::wire::CodeSeries;
use region_api::{SeatMap, SeatSet, SeriesKey};
use serde_json::{Value, json};

/// The names of the tiers and of the pass. Reports use them for a train too.
pub(crate) const TIERS: [&str; 4] = ["A", "B", "C", "AB"];
/// The same for a train with three stops: its legs, and the trip over both.
const TRIPS: [&str; 4] = ["T-1-2", "T-2-3", "C", "T-1-3"];
/// Index of the pass, which takes the first two tiers.
pub(crate) const PASS: usize = 3;
/// Opens the presale, the hidden tier and the category `member`.
pub(crate) const CODE: &str = "CREW-77";

/// A concert with a date begins this long after its creation. Late codes have one of two settings.
pub(crate) const LATE_START_MS: u64 = 100 * 86_400_000;
pub(crate) const CODES_HIDDEN_MS: u64 = LATE_START_MS / 2;
pub(crate) const CODES_SHOWN_MS: u64 = LATE_START_MS * 2;

/// The tiers from which a tier or the pass takes its tickets.
pub(crate) fn pools(tier: usize) -> std::ops::Range<usize> {
    if tier == PASS { 0..2 } else { tier..tier + 1 }
}

#[derive(Debug, Clone)]
pub(crate) struct ConcertSetup {
    /// Concerts with this definition. They share the draw.
    pub(crate) nights: usize,
    pub(crate) tiers: Vec<TierLayout>,
    pub(crate) max_per_order: usize,
    pub(crate) waitlist_factor: Option<usize>,
    /// The timings of `A` and `B` at the opening, if they have times.
    pub(crate) first_stage: Option<[Timing; 2]>,
    features: Vec<Feature>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Feature {
    Draw,
    /// Never with a draw.
    Pass,
    /// Applies with a pass: it is a trip, and its tiers are the only legs.
    Train,
    /// Applies with a pass: its tiers have windows, or the train has a timetable.
    Times,
    Presale,
    /// Each person joins with a code of their own, if the presale or a tier needs one.
    PersonalCodes,
    /// The last of several tiers is hidden and costs nothing.
    GuestList,
    Prices,
    /// Applies to a hall with seats.
    SeatChoice,
    Invoices,
    Transfers,
    Returns,
    /// Applies while returns are allowed.
    ReturnsIfWanted,
    /// Never with times, which would hide and show codes too.
    LateCodes,
    Names,
    /// The concert has a date, and steps open its doors. Never with times or late codes.
    Doors,
    /// Applies with a draw: its beacon arrives while a region is down.
    EarlyBeacon,
    /// Applies with an early beacon: the operator draws without that region.
    SkippedRegion,
    /// A waiting list has made an offer in the region that goes down after the sale.
    OfferInOutage,
}

/// Each feature with its share of the seeds.
const FEATURES: [(Feature, f64); 19] = [
    (Feature::Draw, 0.4),
    (Feature::Presale, 0.2),
    (Feature::PersonalCodes, 0.7),
    (Feature::GuestList, 0.4),
    (Feature::Prices, 0.4),
    (Feature::SeatChoice, 0.7),
    (Feature::Invoices, 0.6),
    (Feature::Transfers, 0.7),
    (Feature::Returns, 0.7),
    (Feature::ReturnsIfWanted, 0.3),
    (Feature::Pass, 0.75),
    (Feature::Train, 0.35),
    (Feature::Times, 0.8),
    (Feature::LateCodes, 0.5),
    (Feature::Names, 0.4),
    (Feature::Doors, 0.5),
    (Feature::EarlyBeacon, 0.5),
    (Feature::SkippedRegion, 0.5),
    (Feature::OfferInOutage, 0.3),
];

impl ConcertSetup {
    pub(crate) fn random(dice: &mut SmallRng) -> Self {
        let chosen = FEATURES.into_iter().filter(|(_, share)| dice.random_bool(*share));
        let mut features = Vec::from_iter(chosen.map(|(feature, _)| feature));
        if features.contains(&Feature::Draw) {
            features.retain(|feature| *feature != Feature::Pass);
        }
        if !features.contains(&Feature::Pass) {
            features.retain(|feature| ![Feature::Train, Feature::Times].contains(feature));
        }
        if features.contains(&Feature::Times) {
            features.retain(|feature| *feature != Feature::LateCodes);
        }
        if features.contains(&Feature::Times) || features.contains(&Feature::LateCodes) {
            features.retain(|feature| *feature != Feature::Doors);
        }
        let is_train = features.contains(&Feature::Train);
        features.retain(|feature| !is_train || *feature != Feature::GuestList);
        let standing = if features.contains(&Feature::Pass) { pools(PASS).len() } else { 0 };
        let (has_seats, tiers) = (dice.random_bool(0.5), dice.random_range(1..=PASS));
        let tiers = if is_train { standing } else { tiers };
        let tiers = Vec::from_iter((0..standing.max(tiers)).map(|tier| {
            if has_seats && tier >= standing && dice.random_bool(0.75) {
                let rows = 0..dice.random_range(1..=3);
                TierLayout::Rows(rows.map(|_| dice.random_range(2..=8)).collect())
            } else {
                TierLayout::Standing(dice.random_range(1..=6))
            }
        }));
        let first_stages = if is_train { &TRAIN_STAGES[..1] } else { &FESTIVAL_STAGES[..2] };
        let first_stage = first_stages.choose(dice).copied();
        Self {
            first_stage: first_stage.filter(|_| features.contains(&Feature::Times)),
            nights: if features.contains(&Feature::Draw) { dice.random_range(1..=2) } else { 1 },
            tiers,
            max_per_order: dice.random_range(2..=5),
            waitlist_factor: [None, None, Some(1), Some(1), Some(2)][dice.random_range(0..5)],
            features,
        }
    }

    pub(crate) fn has(&self, feature: Feature) -> bool {
        self.features.contains(&feature)
    }

    pub(crate) fn switch(&mut self, feature: Feature) {
        let was_on = self.has(feature);
        self.features.retain(|other| *other != feature);
        self.features.extend((!was_on).then_some(feature));
    }

    pub(crate) fn is_train(&self) -> bool {
        self.has(Feature::Train)
    }

    pub(crate) fn has_times(&self) -> bool {
        self.has(Feature::Times)
    }

    pub(crate) fn has_late_codes(&self) -> bool {
        self.has(Feature::LateCodes)
    }

    pub(crate) fn has_doors(&self) -> bool {
        self.has(Feature::Doors)
    }

    /// Whether the concert begins [`LATE_START_MS`] after its creation.
    pub(crate) fn starts_late(&self) -> bool {
        self.has_late_codes() || self.has_doors()
    }

    pub(crate) fn has_names(&self) -> bool {
        self.has(Feature::Names)
    }

    pub(crate) fn is_festival(&self) -> bool {
        self.has_times() && !self.is_train()
    }

    pub(crate) fn stages(&self) -> &'static [[Timing; 2]] {
        if self.is_train() { &TRAIN_STAGES } else { &FESTIVAL_STAGES }
    }

    /// The name of a tier or of the pass in requests.
    pub(crate) fn name(&self, tier: usize) -> &'static str {
        if self.is_train() { TRIPS[tier] } else { TIERS[tier] }
    }

    pub(crate) fn needs_code(&self, tier: usize) -> bool {
        self.has(Feature::Presale) || self.is_guest_list(tier)
    }

    pub(crate) fn allows_limits(&self) -> bool {
        !self.has(Feature::Draw) && !self.is_train()
    }

    /// Whether a code with a limit may lower the price of a tier.
    pub(crate) fn allows_discount(&self, tier: usize) -> bool {
        self.tiers[pools(tier).start].rows().is_empty() && !self.is_guest_list(tier)
    }

    /// The fields of a join or of an entry in the waiting list.
    pub(crate) fn request(&self, wish: &Wish, code: &str) -> Value {
        let tiers = Vec::from_iter(wish.tiers.iter().map(|tier| self.name(*tier)));
        let mut body = json!({"quantity": wish.quantity, "any_quantity": wish.any_quantity,
            "tiers": tiers, "code": code});
        if let Some(discount) = &wish.discount {
            let field = if self.needs_code(wish.tiers[0]) { "price_code" } else { "code" };
            body[field] = json!(discount);
        }
        body
    }

    pub(crate) fn is_guest_list(&self, tier: usize) -> bool {
        self.has(Feature::GuestList) && tier > 0 && tier + 1 == self.tiers.len()
    }

    fn code_series(&self) -> Option<CodeSeries> {
        let hidden = (0..self.tiers.len()).filter(|tier| self.is_guest_list(*tier));
        let mut series = CodeSeries::new("fans", 1_000_000, [7; 32]);
        series.presale = self.has(Feature::Presale);
        series.tiers = hidden.map(|tier| TIERS[tier].parse().unwrap()).collect();
        let has_use = series.presale || !series.tiers.is_empty();
        (self.has(Feature::PersonalCodes) && has_use).then_some(series)
    }

    pub(crate) fn has_personal_codes(&self) -> bool {
        self.code_series().is_some()
    }

    pub(crate) fn personal_code(&self, person: usize) -> Option<String> {
        self.code_series().map(|series| SeriesKey::new(&series).code(person as u32))
    }

    pub(crate) fn has_seat_choice(&self) -> bool {
        self.has(Feature::SeatChoice) && self.seat_map().is_some()
    }

    /// The rows of all tiers, one after the other.
    pub(crate) fn seat_map(&self) -> Option<SeatMap> {
        let rows = self.tiers.iter().flat_map(TierLayout::rows);
        let rows = Vec::from_iter(rows.map(|length| *length as u32));
        (!rows.is_empty()).then(|| tests::seats::hall_with_rows(&rows))
    }

    /// The number in the map of a tier's first seat. One number is left out after each row.
    pub(crate) fn first_seat(&self, tier: usize) -> usize {
        self.tiers[..tier].iter().flat_map(TierLayout::rows).map(|length| length + 1).sum()
    }

    /// The position in a tier's stock of a seat, given by its printed row and number.
    pub(crate) fn place_of(&self, tier: usize, row: &str, seat: &str) -> usize {
        let [row, seat] = [row, seat].map(|name| name.parse::<usize>().unwrap() - 1);
        let before = self.tiers.iter().flat_map(TierLayout::rows).take(row);
        (before.map(|length| length + 1).sum::<usize>() + seat).wrapping_sub(self.first_seat(tier))
    }

    /// The definition of each night, without the times of sale and draw.
    pub(crate) fn definition(&self) -> Value {
        let tiers = 0..self.tiers.len();
        let hidden = tiers.clone().filter(|tier| self.is_guest_list(*tier)).map(|tier| TIERS[tier]);
        let hidden = Vec::from_iter(hidden);
        let prices = Vec::from_iter(self.has(Feature::Prices).then_some("member"));
        let presale = self.has(Feature::Presale);
        let code = json!({"code": CODE, "presale": presale, "tiers": hidden, "prices": prices});
        let has_code = presale || !hidden.is_empty() || !prices.is_empty();
        let has_pass = self.has(Feature::Pass) && !self.is_train();
        json!({
            "title": "Walk",
            // No hold ends by itself.
            "hold_ms": 86_400_000,
            "shards": 1,
            "max_per_order": self.max_per_order,
            "max_per_person": self.max_per_order,
            "waitlist_factor": self.waitlist_factor,
            "public_opens_at": presale.then_some("2099-01-01T00:00:00Z"),
            "codes": Vec::from_iter(has_code.then_some(code)),
            "personal_codes": Vec::from_iter(self.code_series()),
            "vat_rate": self.has(Feature::Invoices).then_some(19),
            "codes_before_ms": self.has_late_codes().then_some(CODES_HIDDEN_MS),
            "named": self.has_names(),
            "transferable": self.has(Feature::Transfers),
            "refundable": self.has(Feature::Returns),
            "refundable_if_wanted":
                self.has(Feature::Returns) && self.has(Feature::ReturnsIfWanted),
            "seat_map": self.seat_map().map(|map| map.id()),
            "seat_choice": self.has_seat_choice().then_some("always"),
            "tiers": Vec::from_iter(tiers.map(|tier| self.tier_definition(tier))),
            "passes": Vec::from_iter(has_pass.then(|| self.pass_definition())),
            "stops": if self.is_train() { &["Ash", "Birch", "Cedar"][..] } else { &[] },
            "classes": Vec::from_iter(self.is_train().then(|| json!({"class": "T"}))),
        })
    }

    /// Writes the windows or the timetable into a definition.
    pub(crate) fn set_times(&self, definition: &mut Value, days: &[Day]) {
        match days {
            [first, second] if self.is_train() => {
                definition["time_zone"] = json!("Europe/Berlin");
                definition["starts_at"] = json!(first.from);
                definition["stop_times"] = json!([first.from, second.from, second.until]);
            }
            _ => {
                for (index, day) in days.iter().enumerate() {
                    let tier = &mut definition["tiers"][index];
                    (tier["admits_from"], tier["admits_until"]) =
                        (json!(day.from), json!(day.until));
                }
            }
        }
    }

    /// Has the prices of the first tier.
    fn pass_definition(&self) -> Value {
        let mut pass = self.tier_definition(0);
        pass.as_object_mut().unwrap().remove("total");
        (pass["tier"], pass["takes"]) = (json!(TIERS[PASS]), json!(TIERS[pools(PASS)].to_vec()));
        pass
    }

    fn tier_definition(&self, tier: usize) -> Value {
        let (name, layout, hidden) = (self.name(tier), &self.tiers[tier], self.is_guest_list(tier));
        let price = json!({"amount": if hidden { 0 } else { 3000 }, "currency": "EUR"});
        let mut definition =
            json!({"tier": name, "price": price, "total": layout.total(), "hidden": hidden});
        if self.has(Feature::Prices) && !hidden {
            definition["fee"] = json!(250);
            definition["prices"] = json!([
                {"name": "child", "amount": 0},
                {"name": "member", "amount": 1999, "needs_code": true},
            ]);
        }

        let (mut seats, mut next) = (Vec::new(), self.first_seat(tier));
        for length in layout.rows() {
            seats.extend(next as u32..(next + length) as u32);
            next += length + 1;
        }
        if !seats.is_empty() {
            definition["seats"] = json!(SeatSet::from_iter(seats));
        }
        definition
    }
}
