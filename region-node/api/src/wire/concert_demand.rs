//! Answer of the operators' route `GET /v1/concerts/{concert}/demand`.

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
