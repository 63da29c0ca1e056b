//! Computes the visits of a person from date and number. Pure, and stores no person.
//!
//! The numbers of a date begin with the holders of codes. The people without a code follow, and
//! then the friends with whom some holders share theirs.

use super::spec::{TourBuyerOptions, TourDate};
use crate::buyer::tour_visit::{PlannedVisit, VisitPurpose};
use crate::crowd_plan::{ArrivalCurve, BuyerBehaviour, CrowdSpec, pick_weighted};
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};
use region_api::SeriesKey;
use std::time::Duration;

/// Assumed percentages of the orders with one to six tickets. The mean is 3.12 tickets.
const ORDER_SIZES: [f64; 6] = [8.0, 38.0, 12.0, 28.0, 4.0, 10.0];
/// One code in this many is used in two regions at once, for more tickets than it allows.
const CODE_SHARED_EVERY: u64 = 100;
/// Share of the buyers who send their join twice, as by default in `ops load`.
const DOUBLE_SHARE: f64 = 0.1;
const FIRST_NAMES: [&str; 8] = ["Ann", "Ben", "Chloé", "Dev", "Emma", "Finn", "Grace", "Hugo"];
const SYLLABLES: [&str; 16] = [
    "ba", "del", "fo", "gar", "hi", "ka", "lo", "mi", "nor", "pe", "ran", "su", "ton", "vi", "wes",
    "zu",
];

/// A person, as the e-mail address names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct TourPerson {
    pub(super) date: usize,
    pub(super) region: usize,
    pub(super) number: u64,
}

impl TourPerson {
    fn email(self) -> String {
        format!("fan-{}-{}-{}@tour.example", self.date, self.region, self.number)
    }

    pub(super) fn of_email(email: &str) -> Option<Self> {
        let mut parts = email.strip_prefix("fan-")?.strip_suffix("@tour.example")?.split('-');
        Some(Self {
            date: parts.next()?.parse().ok()?,
            region: parts.next()?.parse().ok()?,
            number: parts.next()?.parse().ok()?,
        })
    }
}

/// All people who want tickets for one date.
pub(super) struct DateAudience {
    date: usize,
    pub(super) holders: u64,
    pub(super) others: u64,
    codes: SeriesKey,
    tier_seats: Vec<f64>,
    buyers: CrowdSpec,
    options: TourBuyerOptions,
}

impl DateAudience {
    pub(super) fn new(
        index: usize,
        date: &TourDate,
        regions: usize,
        options: TourBuyerOptions,
    ) -> Self {
        let buyers = CrowdSpec {
            users: date.holders + date.others,
            seed: (index as u64) << 32,
            spread: vec![1.0; regions],
            tiers: date.tiers.len(),
            quantity_max: ORDER_SIZES.len() as u8,
            over: Duration::ZERO,
            curve: ArrivalCurve::Burst,
            lapse: options.lapse,
            cancel: options.cancel,
            double: DOUBLE_SHARE,
        };
        Self {
            date: index,
            holders: date.holders,
            others: date.others,
            codes: SeriesKey::new(&date.series),
            tier_seats: date.tiers.iter().map(|(_, seats)| *seats as f64).collect(),
            buyers,
            options,
        }
    }

    /// The holder with this index, perhaps a friend, and the person without a code.
    pub(super) fn plan_presale(&self, index: u64) -> Vec<PlannedVisit> {
        let mut visits = Vec::new();
        if index < self.holders {
            let purpose = VisitPurpose::Presale(Some(self.codes.code(index as u32 + 1)));
            if index.is_multiple_of(CODE_SHARED_EVERY) {
                let region = self.person(index + 1).region;
                let person = TourPerson { region, ..self.person(self.buyers.users + index) };
                let mut friend = self.plan_visit(person, purpose.clone());
                friend.user.quantity = self.buyers.quantity_max;
                visits.push(friend);
            }
            visits.push(self.plan_visit(self.person(index), purpose));
        }
        if index < self.others {
            let person = self.person(self.holders + index);
            visits.push(self.plan_visit(person, VisitPurpose::Presale(None)));
        }
        visits
    }

    /// The second visit of the person without a code who has this index.
    pub(super) fn plan_public_sale(&self, index: u64) -> Option<PlannedVisit> {
        let person = self.person(self.holders + index);
        (index < self.others).then(|| self.plan_visit(person, VisitPurpose::PublicSale))
    }

    pub(super) fn plan_visit(&self, person: TourPerson, purpose: VisitPurpose) -> PlannedVisit {
        let mut rng = SmallRng::seed_from_u64(self.buyers.seed ^ person.number);
        let mut user = self.buyers.plan_buyer(person.number, &mut rng);
        user.region = person.region;
        user.quantity = pick_weighted(&ORDER_SIZES, rng.random()) as u8 + 1;
        let first_tier = pick_weighted(&self.tier_seats, rng.random());
        for (choice, tier) in user.tiers.iter_mut().enumerate() {
            *tier = (first_tier + choice) % self.tier_seats.len();
        }
        match purpose {
            // Otherwise each lapse would cause another offer, and the sale would end much later.
            VisitPurpose::Offer { .. } => user.behaviour = BuyerBehaviour::Pays,
            VisitPurpose::PublicSale => user.request_id = !user.request_id,
            _ => {}
        }

        PlannedVisit {
            date: self.date,
            purpose,
            user,
            name: invent_name(&mut rng),
            email: person.email(),
            returns_ticket: rng.random_bool(self.options.returns),
            enters_list: rng.random_bool(self.options.list_share),
        }
    }

    fn person(&self, number: u64) -> TourPerson {
        TourPerson { date: self.date, region: number as usize % self.buyers.spread.len(), number }
    }
}

/// Names vary and repeat, so that the index for the search of orders has realistic work.
fn invent_name(rng: &mut SmallRng) -> String {
    let mut pick =
        |words: &[&'static str]| -> &'static str { words[rng.random_range(0..words.len())] };
    let mut family: String = (0..4).map(|_| pick(&SYLLABLES)).collect();
    family[..1].make_ascii_uppercase();
    format!("{} {family}", pick(&FIRST_NAMES))
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::wire::CodeSeries;
    use std::collections::HashSet;

    fn audience() -> DateAudience {
        let date = TourDate {
            concert: "tour-01".to_owned(),
            tiers: vec![("A".to_owned(), 100), ("B".to_owned(), 900)],
            series: CodeSeries::new("fans", 1_000, [7; 32]),
            holders: 1_000,
            others: 500,
        };
        let options = TourBuyerOptions {
            at_once: 1,
            lapse: 0.1,
            cancel: 0.0,
            returns: 0.0,
            list_share: 1.0,
            patience: None,
        };
        DateAudience::new(5, &date, 3, options)
    }

    #[test]
    fn every_person_has_an_own_address_that_names_date_and_region() {
        let (audience, mut addresses) = (audience(), HashSet::new());
        for visit in (0..2_000).flat_map(|index| audience.plan_presale(index)) {
            let person = TourPerson::of_email(&visit.email).unwrap();
            assert_eq!((person.date, person.region), (5, visit.user.region));
            assert!(addresses.insert(visit.email));
        }
        assert_eq!(addresses.len(), 1_510);
        assert!(addresses.contains(&audience.plan_public_sale(499).unwrap().email));
        assert_eq!(audience.plan_public_sale(500), None);
    }

    #[test]
    fn a_shared_code_asks_for_more_than_its_limit_in_two_regions() {
        let visits = audience().plan_presale(200);
        let (friend, holder) = (&visits[0], &visits[1]);
        assert_eq!(friend.purpose, holder.purpose);
        assert_ne!(friend.user.region, holder.user.region);
        assert!(friend.user.quantity + holder.user.quantity > 6);
    }
}
