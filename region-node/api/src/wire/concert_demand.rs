//! Answer of the operators' route `GET /v1/concerts/{concert}/demand`.

use crate::ProductNo;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The people who asked for tickets of a concert, in one region or summed over several.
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
    /// With tickets on hold.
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
    /// Their tickets.
    pub tickets: u64,
}

impl std::ops::AddAssign for PeopleAndTickets {
    fn add_assign(&mut self, other: Self) {
        self.people += other.people;
        self.tickets += other.tickets;
    }
}

impl ConcertDemand {
    /// Adds the demand of another region.
    pub fn include(&mut self, other: &Self) {
        self.all.include(&other.all);
        for (tier, outcomes) in &other.tiers {
            self.tiers.entry(tier.clone()).or_default().include(outcomes);
        }
        self.unrecorded_joins += other.unrecorded_joins;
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

    fn include(&mut self, other: &Self) {
        self.came += other.came;
        self.bought += other.bought;
        self.on_hold += other.on_hold;
        self.waiting += other.waiting;
        self.away += other.away;
        self.unpaid += other.unpaid;
        self.got_nothing += other.got_nothing;
    }
}

/// The result of a request. A person counts with the first that any of their requests has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RequestOutcome {
    Bought,
    OnHold,
    Waiting,
    Away,
    Unpaid,
    Nothing,
}

/// One request of a person.
#[derive(Debug, Clone, Copy)]
pub struct PersonWish {
    pub person: [u8; 8],
    pub outcome: RequestOutcome,
    /// `None` for a reservation that never had a hold.
    pub product: Option<ProductNo>,
    pub tickets: u16,
}

/// The outcomes of all people, and by product. Buyers count with all their orders, and others with
/// one request: the earliest of those with their best outcome.
pub fn count_people(
    mut wishes: Vec<PersonWish>,
) -> (DemandOutcomes, BTreeMap<ProductNo, DemandOutcomes>) {
    wishes.sort_by_key(|it| (it.person, it.outcome, it.product.is_none()));
    let mut all = DemandOutcomes::default();
    let mut by_product: BTreeMap<ProductNo, DemandOutcomes> = BTreeMap::default();
    for of_person in wishes.chunk_by_mut(|a, b| a.person == b.person) {
        let orders = of_person.partition_point(|it| it.outcome == RequestOutcome::Bought);
        let counted = &mut of_person[..orders.max(1)];
        add_person(&mut all, counted);

        counted.sort_by_key(|it| it.product);
        for of_product in counted.chunk_by(|a, b| a.product == b.product) {
            if let Some(product) = of_product[0].product {
                add_person(by_product.entry(product).or_default(), of_product);
            }
        }
    }
    (all, by_product)
}

/// `wishes` are of one person, and have the same outcome.
fn add_person(outcomes: &mut DemandOutcomes, wishes: &[PersonWish]) {
    let tickets = wishes.iter().map(|it| u64::from(it.tickets)).sum();
    let person = PeopleAndTickets { people: 1, tickets };
    outcomes.came += person;
    let of_outcome = match wishes[0].outcome {
        RequestOutcome::Bought => &mut outcomes.bought,
        RequestOutcome::OnHold => &mut outcomes.on_hold,
        RequestOutcome::Waiting => &mut outcomes.waiting,
        RequestOutcome::Away => &mut outcomes.away,
        RequestOutcome::Unpaid => &mut outcomes.unpaid,
        RequestOutcome::Nothing => &mut outcomes.got_nothing,
    };
    *of_outcome += person;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_person_counts_once_with_the_best_outcome_and_a_buyer_with_all_orders() {
        use RequestOutcome::{Away, Bought, Nothing, OnHold, Unpaid, Waiting};
        let wishes = [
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
        let wishes = wishes.map(|(person, outcome, product, tickets)| PersonWish {
            person: [person; 8],
            outcome,
            product,
            tickets,
        });

        let (all, tiers) = count_people(wishes.to_vec());
        let pairs = |of: &DemandOutcomes| of.columns().map(|(_, it)| (it.people, it.tickets));
        assert_eq!(pairs(&all), [(6, 16), (1, 4), (1, 1), (1, 1), (1, 3), (1, 5), (1, 2)]);
        assert_eq!(pairs(&tiers[&0]), [(4, 7), (1, 1), (1, 1), (0, 0), (1, 3), (0, 0), (1, 2)]);
        assert_eq!(pairs(&tiers[&1]), [(3, 9), (1, 3), (0, 0), (1, 1), (0, 0), (1, 5), (0, 0)]);
    }
}
