//! Answer of the operators' route `GET /v1/concerts/{concert}/demand`.

use crate::limits::DEMAND_SAMPLE_MAX;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The demand in one region, with a sample that shows who has also asked in others.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RegionDemand {
    /// Of all people of the region.
    #[serde(flatten)]
    pub counts: ConcertDemand,
    /// The counted requests of each `person` that is a multiple of `sample_one_in`.
    pub sample: Vec<DemandWish<String>>,
    /// A power of two, so that a smaller sample is a part of each larger one.
    pub sample_one_in: u64,
}

/// The people who asked for tickets of a concert, in one region or in several.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConcertDemand {
    /// Each person once.
    pub all: DemandOutcomes,
    /// By the name of the tier, pass or trip that a person got, or else chose first.
    pub tiers: BTreeMap<String, DemandOutcomes>,
    /// Joins whose buyers may be missing, because no node has recorded them.
    pub unrecorded_joins: u64,
}

/// People by outcome. Each counts in the first field after `came` that applies.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DemandOutcomes {
    /// The sum of the other fields.
    pub came: PeopleAndTickets,
    /// With an order, also if it was refunded later.
    pub bought: PeopleAndTickets,
    pub on_hold: PeopleAndTickets,
    /// In the queue or in a draw, and not away.
    pub waiting: PeopleAndTickets,
    /// In the queue, but away.
    pub away: PeopleAndTickets,
    /// With a hold that ended unpaid.
    pub unpaid: PeopleAndTickets,
    /// Turned away, or gone from the queue for good.
    pub got_nothing: PeopleAndTickets,
}

/// A number of people, with the tickets that they got or asked for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeopleAndTickets {
    /// Accounts, guests, and orders of the box office.
    pub people: u64,
    pub tickets: u64,
}

impl RegionDemand {
    /// Counts the requests of a region. `name` gives the name of a product.
    pub fn count<Product: Ord + Clone>(
        wishes: Vec<DemandWish<Product>>,
        name: impl Fn(Product) -> Option<String>,
    ) -> Self {
        let mut wishes = keep_counted(wishes);
        let (all, tiers) = count_people(&mut wishes);
        let tiers = tiers.into_iter().filter_map(|(product, it)| Some((name(product)?, it)));
        let counts = ConcertDemand { all, tiers: tiers.collect(), unrecorded_joins: 0 };

        let mut sample_one_in = 1;
        while wishes.len() > DEMAND_SAMPLE_MAX {
            sample_one_in *= 2;
            wishes.retain(|it| it.person.is_multiple_of(sample_one_in));
        }
        let sample = wishes.into_iter().map(|DemandWish { person, outcome, product, tickets }| {
            DemandWish { person, outcome, product: product.and_then(&name), tickets }
        });
        Self { counts, sample: sample.collect(), sample_one_in }
    }
}

impl ConcertDemand {
    /// The sum of the regions, less the people who count in several of them. Their number is exact
    /// while each sample has everybody, and else an estimate.
    pub fn of_regions(regions: Vec<RegionDemand>) -> Self {
        let one_in = regions.iter().map(|it| it.sample_one_in).fold(1, u64::max);
        let (mut sum, mut samples) = (Self::default(), Vec::new());
        for RegionDemand { counts, mut sample, .. } in regions {
            sum.unrecorded_joins += counts.unrecorded_joins;
            sum.include((counts.all, counts.tiers), 1);
            sample.retain(|it| it.person.is_multiple_of(one_in));
            samples.push(sample);
        }

        sum.include(count_people(&mut keep_counted(samples.concat())), one_in.cast_signed());
        for sample in &mut samples {
            sum.include(count_people(sample), -one_in.cast_signed());
        }
        sum.tiers.retain(|_, it| it.came.people > 0);
        sum
    }

    fn include(&mut self, (all, tiers): PeopleCounts<String>, times: i64) {
        self.all.include(&all, times);
        for (tier, outcomes) in tiers {
            self.tiers.entry(tier).or_default().include(&outcomes, times);
        }
    }
}

impl PeopleAndTickets {
    fn include(&mut self, other: Self, times: i64) {
        self.people = self.people.saturating_add_signed(other.people.cast_signed() * times);
        self.tickets = self.tickets.saturating_add_signed(other.tickets.cast_signed() * times);
    }
}

impl DemandOutcomes {
    /// The fields with their headings in tables.
    pub fn columns(&self) -> [(&'static str, PeopleAndTickets); 7] {
        [
            ("Came", self.came),
            ("Bought", self.bought),
            ("On hold", self.on_hold),
            ("Waiting", self.waiting),
            ("Away", self.away),
            ("Did not pay", self.unpaid),
            ("Got nothing", self.got_nothing),
        ]
    }

    fn include(&mut self, other: &Self, times: i64) {
        self.came = PeopleAndTickets::default();
        for (own, other) in [
            (&mut self.bought, other.bought),
            (&mut self.on_hold, other.on_hold),
            (&mut self.waiting, other.waiting),
            (&mut self.away, other.away),
            (&mut self.unpaid, other.unpaid),
            (&mut self.got_nothing, other.got_nothing),
        ] {
            own.include(other, times);
            self.came.include(*own, 1);
        }
    }
}

/// The result of a request. A person counts with the first that any of their requests has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RequestOutcome {
    /// See [`DemandOutcomes::bought`].
    Bought,
    /// See [`DemandOutcomes::on_hold`].
    OnHold,
    /// See [`DemandOutcomes::waiting`].
    Waiting,
    /// See [`DemandOutcomes::away`].
    Away,
    /// See [`DemandOutcomes::unpaid`].
    Unpaid,
    /// See [`DemandOutcomes::got_nothing`].
    Nothing,
}

/// One request of a person.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct DemandWish<Product> {
    /// The first half of the user's keyed hash, which is the same in all regions.
    pub person: u64,
    /// Its result.
    pub outcome: RequestOutcome,
    /// `None` for a reservation that never had a hold.
    pub product: Option<Product>,
    /// The tickets that it got or asked for.
    pub tickets: u16,
}

/// The outcomes of all people, and by product.
type PeopleCounts<Product> = (DemandOutcomes, BTreeMap<Product, DemandOutcomes>);

/// Sorts by person. Buyers count with all their orders, and others with one request: the earliest
/// of those with their best outcome.
fn keep_counted<Product>(mut wishes: Vec<DemandWish<Product>>) -> Vec<DemandWish<Product>> {
    wishes.sort_by_key(|it| (it.person, it.outcome, it.product.is_none()));
    wishes.dedup_by(|later, kept| {
        later.person == kept.person && later.outcome != RequestOutcome::Bought
    });
    wishes
}

/// `wishes` come from [`keep_counted`].
fn count_people<Product: Ord + Clone>(wishes: &mut [DemandWish<Product>]) -> PeopleCounts<Product> {
    let (mut all, mut by_product) = (DemandOutcomes::default(), BTreeMap::new());
    for of_person in wishes.chunk_by_mut(|a, b| a.person == b.person) {
        add_person(&mut all, of_person);

        of_person.sort_by(|a, b| a.product.cmp(&b.product));
        for of_product in of_person.chunk_by(|a, b| a.product == b.product) {
            if let Some(product) = &of_product[0].product {
                add_person(by_product.entry(product.clone()).or_default(), of_product);
            }
        }
    }
    (all, by_product)
}

/// `wishes` are of one person, and have the same outcome.
fn add_person<Product>(outcomes: &mut DemandOutcomes, wishes: &[DemandWish<Product>]) {
    let tickets = wishes.iter().map(|it| u64::from(it.tickets)).sum();
    let person = PeopleAndTickets { people: 1, tickets };
    outcomes.came.include(person, 1);
    let of_outcome = match wishes[0].outcome {
        RequestOutcome::Bought => &mut outcomes.bought,
        RequestOutcome::OnHold => &mut outcomes.on_hold,
        RequestOutcome::Waiting => &mut outcomes.waiting,
        RequestOutcome::Away => &mut outcomes.away,
        RequestOutcome::Unpaid => &mut outcomes.unpaid,
        RequestOutcome::Nothing => &mut outcomes.got_nothing,
    };
    of_outcome.include(person, 1);
}

#[cfg(test)]
mod tests {
    use super::RequestOutcome::{Away, Bought, Nothing, OnHold, Unpaid, Waiting};
    use super::*;

    type TestWish = (u64, RequestOutcome, Option<u8>, u16);

    /// The answer of a region, after its way through JSON.
    fn region(wishes: &[TestWish]) -> RegionDemand {
        let wishes = wishes.iter().map(|&(person, outcome, product, tickets)| DemandWish {
            person,
            outcome,
            product,
            tickets,
        });
        let counted = RegionDemand::count(wishes.collect(), |it: u8| Some(it.to_string()));
        serde_json::from_str(&serde_json::to_string(&counted).unwrap()).unwrap()
    }

    fn pairs(of: &DemandOutcomes) -> [(u64, u64); 7] {
        of.columns().map(|(_, it)| (it.people, it.tickets))
    }

    #[test]
    fn a_person_counts_once_with_the_best_outcome_and_a_buyer_with_all_orders() {
        let wishes: [TestWish; 13] = [
            (1, Nothing, Some(0), 4),
            (1, Bought, Some(1), 2),
            (1, Bought, Some(0), 1),
            (1, Bought, Some(1), 1),
            (2, Nothing, None, 2),
            (2, Nothing, Some(0), 2),
            (2, Nothing, Some(1), 6),
            (3, Unpaid, Some(0), 2),
            (3, Away, Some(0), 3),
            (4, Nothing, Some(1), 5),
            (4, Unpaid, Some(1), 5),
            (5, Waiting, Some(1), 1),
            (6, OnHold, Some(0), 1),
        ];

        for in_east in 0..=wishes.len() {
            let (east, west) = wishes.split_at(in_east);
            let demand = ConcertDemand::of_regions(vec![region(east), region(west)]);
            let (all, first, second) = (&demand.all, &demand.tiers["0"], &demand.tiers["1"]);
            assert_eq!(pairs(all), [(6, 16), (1, 4), (1, 1), (1, 1), (1, 3), (1, 5), (1, 2)]);
            assert_eq!(pairs(first), [(4, 7), (1, 1), (1, 1), (0, 0), (1, 3), (0, 0), (1, 2)]);
            assert_eq!(pairs(second), [(3, 9), (1, 3), (0, 0), (1, 1), (0, 0), (1, 5), (0, 0)]);
        }
    }

    #[test]
    fn the_repeats_of_a_crowd_are_estimated_from_the_smallest_sample() {
        let east = Vec::from_iter((0..16_000_u64).map(|it| (it, Nothing, Some(0_u8), 2_u16)));
        let west = Vec::from_iter((15_000..17_000_u64).map(|it| (it, Bought, Some(0_u8), 1_u16)));
        let (east, west) = (region(&east), region(&west));
        assert_eq!((east.sample.len(), west.sample.len()), (4_000, 2_000));

        let [came, bought, .., nothing] = pairs(&ConcertDemand::of_regions(vec![east, west]).all);
        assert_eq!([came, bought, nothing], [(17_000, 32_000), (2_000, 2_000), (15_000, 30_000)]);
    }
}
