//! The people behind the buyers of a crowd: touts with many sessions, and fans, some of whom share
//! a card or an address with a relative. Pure.
//!
//! Invariant: fans who share anything ask together for no more than the limit per person.

use crate::crowd_plan::{BuyerBehaviour, CrowdSpec, PlannedBuyer};
use std::time::Duration;

/// Sessions of one tout, which share a card and a mailbox.
const SESSIONS_PER_TOUT: u64 = 60;
/// One of a tout's sessions in this many only blocks tickets.
const UNPAID_EVERY: u64 = 6;
/// Of this many fans, the first two share a card, and the next two an address.
const FANS_PER_BLOCK: u64 = 10;
/// The fan of a block whose address a tout types.
const IMITATED_FAN: u64 = 4;

/// Buyers below the number `fans` are fans, and the next `tout_sessions` belong to touts. A crowd
/// without touts has no families.
#[derive(Default)]
pub(crate) struct CrowdPeople {
    pub(crate) fans: u64,
    pub(crate) tout_sessions: u64,
    pub(crate) max_per_person: u8,
    /// Keeps the cards and addresses of two runs with the same seed apart.
    pub(crate) run: u32,
}

impl CrowdPeople {
    pub(crate) fn has_touts(&self) -> bool {
        self.tout_sessions > 0
    }

    pub(crate) fn is_tout(&self, buyer: u64) -> bool {
        self.tout_session(buyer).is_some()
    }

    fn tout_session(&self, buyer: u64) -> Option<u64> {
        buyer.checked_sub(self.fans).filter(|session| *session < self.tout_sessions)
    }

    /// The first member of the fan's family, if that begins at this position of a block.
    fn family_head(&self, fan: u64, position: u64) -> Option<u64> {
        let head = fan - fan % FANS_PER_BLOCK + position;
        let has_families = self.has_touts() && self.max_per_person >= 2;
        (has_families && !self.is_tout(fan) && (head..head + 2).contains(&fan)).then_some(head)
    }

    /// Plans all buyers, in order of arrival. Touts are there at the start, and ask for the most.
    pub(crate) fn plan(&self, spec: &CrowdSpec) -> Vec<PlannedBuyer> {
        let mut buyers = CrowdSpec { users: self.fans + self.tout_sessions, ..spec.clone() }.plan();
        for buyer in &mut buyers {
            if let Some(session) = self.tout_session(buyer.number) {
                let pays = !(session + 1).is_multiple_of(UNPAID_EVERY);
                buyer.behaviour = if pays { BuyerBehaviour::Pays } else { BuyerBehaviour::Lapses };
                (buyer.arrives_after, buyer.quantity) = (Duration::ZERO, spec.quantity_max);
                (buyer.any_quantity, buyer.doubles) = (false, false);
            } else if [0, 2].iter().any(|at| self.family_head(buyer.number, *at).is_some()) {
                buyer.quantity = buyer.quantity.min(self.max_per_person / 2);
            }
        }
        buyers.sort_by_key(|buyer| (buyer.arrives_after, !self.is_tout(buyer.number)));
        buyers
    }

    /// The digits of the buyer's card after the first; `None` for any card of the buyer's own.
    pub(crate) fn shared_card(&self, buyer: u64) -> Option<u64> {
        let first_session = self.tout_session(buyer).map(|it| buyer - it % SESSIONS_PER_TOUT);
        let owner = first_session.or(self.family_head(buyer, 0))?;
        Some((u64::from(self.run) << 24) + owner)
    }

    /// A tout's addresses lead to one mailbox, except the second, which is a fan's.
    pub(crate) fn address(&self, buyer: u64) -> String {
        let run = self.run;
        let fan = match self.tout_session(buyer) {
            None => self.family_head(buyer, 2).unwrap_or(buyer),
            Some(session) => match (session / SESSIONS_PER_TOUT, session % SESSIONS_PER_TOUT) {
                (tout, 1) => tout * FANS_PER_BLOCK + IMITATED_FAN,
                (tout, tag) => return format!("tout{tout}-{run:x}+{tag}@load.example"),
            },
        };
        format!("fan{fan}-{run:x}@load.example")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::crowd_plan::ArrivalCurve;
    use std::collections::BTreeMap;

    fn spec(limit: u8) -> CrowdSpec {
        CrowdSpec {
            users: 503,
            seed: 7,
            spread: vec![1.0; 3],
            tiers: 2,
            quantity_max: limit,
            over: Duration::from_secs(10),
            curve: ArrivalCurve::Flat,
            lapse: 0.1,
            cancel: 0.05,
            double: 0.1,
        }
    }

    fn people(tout_sessions: u64, max_per_person: u8) -> CrowdPeople {
        CrowdPeople { fans: 503, tout_sessions, max_per_person, run: u32::MAX }
    }

    #[test]
    fn a_crowd_without_touts_keeps_its_plan_and_shares_nothing() {
        assert_eq!(people(0, 4).plan(&spec(4)), spec(4).plan());
        assert!((0..600).all(|buyer| people(0, 4).shared_card(buyer).is_none()));
    }

    #[test]
    fn sixty_sessions_come_first_and_fifty_of_them_pay_with_one_card() {
        let people = people(66, 4);
        let mut paid = BTreeMap::new();
        for buyer in &people.plan(&spec(4))[..66] {
            let tickets = if buyer.behaviour == BuyerBehaviour::Pays { buyer.quantity } else { 0 };
            *paid.entry(people.shared_card(buyer.number).unwrap()).or_insert(0) += tickets;
        }
        assert_eq!(Vec::from_iter(paid.into_values()), [200, 20]);
        assert_eq!(people.address(504), people.address(IMITATED_FAN));
        assert_eq!(people.address(565), "tout1-ffffffff+2@load.example");
    }

    #[test]
    fn families_stay_within_the_limit() {
        for limit in 1..=5 {
            let people = people(10, limit);
            let mut asked = BTreeMap::<String, Vec<u8>>::new();
            for fan in people.plan(&spec(limit)).iter().filter(|it| !people.is_tout(it.number)) {
                let card = people.shared_card(fan.number).map(|card| card.to_string());
                for shared in card.into_iter().chain([people.address(fan.number)]) {
                    asked.entry(shared).or_default().push(fan.quantity);
                }
            }
            assert!(asked.values().all(|it| it.iter().sum::<u8>() <= limit && !it.contains(&0)));
            let families = asked.values().filter(|orders| orders.len() > 1).count();
            assert_eq!(families, if limit == 1 { 0 } else { 101 });
        }
    }
}
