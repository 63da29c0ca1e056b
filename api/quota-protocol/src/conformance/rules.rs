//! Each rule of a holder, as a short sequence of actions.

use super::{
    HolderUnderTest, adopt, database, deliver, give_back, hold, pool, refund, region, release,
    sell, tickets,
};
use crate::{
    counters::{CounterColumn, SliceCounters},
    holder::{ActionEffect, ActionRefused, HaltReason, HolderAction, OrderState},
    ids::{DatabaseIdentity, Epoch, Incarnation, RegionId},
    issuer::RegistrationRefused,
    tickets::Tickets,
};

const NO_FLOOR: SliceCounters = SliceCounters::ZERO;

/// Checks every rule on a new database, which `new_holder` creates.
///
/// # Panics
/// At the first broken rule, with its name.
pub fn run_rules<H: HolderUnderTest>(mut new_holder: impl FnMut(RegionId, DatabaseIdentity) -> H) {
    for (rule, check) in RULES {
        let mut holder = new_holder(region(), database(1));
        check(&mut RuleCheck { holder: &mut holder, rule });
    }
}

struct RuleCheck<'a> {
    holder: &'a mut dyn HolderUnderTest,
    rule: &'static str,
}

impl RuleCheck<'_> {
    /// Runs an action for a node that works in epoch `node`, and compares its result.
    fn expect(
        &mut self,
        node: u64,
        action: &HolderAction,
        expected: Result<ActionEffect, ActionRefused>,
    ) {
        let before = self.holder.snapshot();
        let result = self.holder.apply(Epoch::new(node), action);
        assert_eq!(result, expected, "{}: {action:?}", self.rule);
        if matches!(result, Ok(ActionEffect::Unchanged) | Err(_)) {
            let after = self.holder.snapshot();
            assert_eq!(after, before, "{}: {action:?} changed the database", self.rule);
        }
    }

    fn changes(&mut self, node: u64, action: &HolderAction) {
        self.expect(node, action, Ok(ActionEffect::Changed));
    }

    fn ignores(&mut self, node: u64, action: &HolderAction) {
        self.expect(node, action, Ok(ActionEffect::Unchanged));
    }

    fn refuses(&mut self, node: u64, action: &HolderAction, refused: ActionRefused) {
        self.expect(node, action, Err(refused));
    }

    /// Compares the counters, in the order of the fields of [`SliceCounters`].
    fn expect_counters(&mut self, expected: [u32; 6]) {
        let row = self.holder.snapshot().rows.get(&pool()).copied();
        let counters = row.map(|row| row.counters).unwrap_or_default();
        let actual = counters.columns().map(|(_, value)| value);
        assert_eq!(actual, expected.map(tickets), "{}: {counters:?}", self.rule);
    }

    /// Registers the database in epoch 1 and grants it five tickets.
    fn grant_five(&mut self) {
        self.changes(0, &adopt(1, 1, None));
        self.changes(1, &deliver(1, 5, NO_FLOOR));
    }
}

type Rule = (&'static str, fn(&mut RuleCheck<'_>));

const RULES: &[Rule] = &[
    ("an order is held, sold and refunded only once", |check| {
        check.grant_five();
        check.changes(1, &hold(1, 2));
        check.refuses(1, &hold(1, 2), ActionRefused::OrderState(OrderState::Held));
        check.refuses(1, &refund(1), ActionRefused::OrderState(OrderState::Held));
        check.changes(1, &sell(1));
        check.refuses(1, &sell(1), ActionRefused::OrderState(OrderState::Sold));
        check.refuses(1, &release(1), ActionRefused::OrderState(OrderState::Sold));
        check.changes(1, &refund(1));
        check.refuses(1, &refund(1), ActionRefused::OrderState(OrderState::Refunded));
        check.refuses(1, &hold(1, 1), ActionRefused::OrderState(OrderState::Refunded));
        check.refuses(1, &sell(9), ActionRefused::NoSuchOrder);
        check.expect_counters([5, 0, 2, 0, 2, 2]);
    }),
    ("a released order may be held again", |check| {
        check.grant_five();
        check.changes(1, &hold(1, 2));
        check.changes(1, &release(1));
        check.refuses(1, &sell(1), ActionRefused::OrderState(OrderState::Released));
        check.changes(1, &hold(1, 3));
        check.changes(1, &sell(1));
        check.expect_counters([5, 0, 5, 2, 3, 0]);
    }),
    ("only available tickets are held or returned", |check| {
        check.grant_five();
        check.changes(1, &hold(1, 3));
        check.refuses(1, &hold(2, 3), ActionRefused::TooFew(tickets(2)));
        check.refuses(1, &give_back(3), ActionRefused::TooFew(tickets(2)));
        check.changes(1, &give_back(2));
        check.refuses(1, &hold(2, 1), ActionRefused::TooFew(Tickets::ZERO));
        check.changes(1, &sell(1));
        check.refuses(1, &give_back(1), ActionRefused::TooFew(Tickets::ZERO));
        check.changes(1, &refund(1));
        check.changes(1, &give_back(1));
        check.refuses(1, &hold(2, 0), ActionRefused::NothingAsked);
        check.refuses(1, &give_back(0), ActionRefused::NothingAsked);
        check.expect_counters([5, 3, 3, 0, 3, 3]);
    }),
    ("a late or duplicate grant has no effect", |check| {
        check.grant_five();
        check.ignores(1, &deliver(1, 5, NO_FLOOR));
        check.ignores(1, &deliver(1, 3, NO_FLOOR));
        check.changes(1, &deliver(1, 8, NO_FLOOR));
        check.expect_counters([8, 0, 0, 0, 0, 0]);
    }),
    ("a grant of another epoch or incarnation has no effect", |check| {
        check.grant_five();
        check.ignores(1, &deliver(2, 9, NO_FLOOR));
        check.ignores(1, &deliver(0, 9, NO_FLOOR));
        check.changes(1, &HolderAction::Observe(Incarnation::new(2)));
        check.ignores(1, &HolderAction::Observe(Incarnation::new(1)));
        check.ignores(1, &deliver(1, 9, NO_FLOOR));
        check.ignores(1, &adopt(2, 1, None));
        check.changes(1, &hold(1, 5));
    }),
    ("a database spends nothing before it is registered", |check| {
        check.refuses(1, &deliver(1, 5, NO_FLOOR), ActionRefused::NotRegistered);
        check.refuses(1, &hold(1, 1), ActionRefused::NoRow);
        check.grant_five();
        check.changes(1, &hold(1, 1));
        check.holder.move_to(database(2));
        for action in [hold(2, 1), sell(1), release(1), give_back(1), deliver(1, 9, NO_FLOOR)] {
            check.refuses(1, &action, ActionRefused::NotRegistered);
        }
        check.changes(1, &adopt(2, 2, None));
        check.refuses(1, &sell(1), ActionRefused::OtherEpoch);
        check.changes(2, &sell(1));
        check.ignores(2, &deliver(1, 9, NO_FLOOR));
        check.expect_counters([5, 0, 1, 0, 1, 0]);
    }),
    ("a registration for another database, or an older one, has no effect", |check| {
        check.ignores(0, &adopt(1, 2, Some(SliceCounters::seed(tickets(9), tickets(1)))));
        check.changes(0, &adopt(3, 1, None));
        check.ignores(0, &adopt(3, 1, None));
        check.ignores(0, &adopt(2, 1, None));
    }),
    ("a seed never replaces existing counters", |check| {
        check.changes(0, &adopt(4, 1, Some(SliceCounters::seed(tickets(9), tickets(4)))));
        check.expect_counters([9, 5, 4, 0, 4, 0]);
        check.changes(4, &deliver(4, 11, NO_FLOOR));
        check.changes(4, &hold(1, 2));
        check.refuses(4, &hold(2, 1), ActionRefused::TooFew(Tickets::ZERO));
        check.changes(4, &adopt(5, 1, Some(SliceCounters::seed(tickets(20), tickets(1)))));
        check.expect_counters([11, 5, 6, 0, 4, 0]);
    }),
    ("a database below its floor halts; a copy of it may register", |check| {
        check.grant_five();
        let floor = SliceCounters { granted: tickets(5), held_in: tickets(1), ..NO_FLOOR };
        let reason = HaltReason::BelowFloor {
            pool: pool(),
            column: CounterColumn::HeldIn,
            own: Tickets::ZERO,
            floor: tickets(1),
        };
        check.expect(1, &deliver(1, 9, floor), Ok(ActionEffect::Halted(reason.clone())));
        assert_eq!(check.holder.snapshot().halted, Some(reason), "{}", check.rule);
        check.expect_counters([5, 0, 0, 0, 0, 0]);
        let grant = deliver(1, 9, NO_FLOOR);
        for action in [hold(1, 1), give_back(1), grant, adopt(2, 1, None), sell(5)] {
            check.refuses(1, &action, ActionRefused::Halted);
        }
        check.holder.move_to(database(2));
        assert_eq!(check.holder.snapshot().halted, None, "{}", check.rule);
        check.changes(1, &adopt(2, 2, None));
        check.changes(2, &hold(1, 1));
    }),
    ("a database without the row of a floor halts", |check| {
        check.changes(0, &adopt(1, 1, None));
        let reason = HaltReason::BelowFloor {
            pool: pool(),
            column: CounterColumn::Granted,
            own: Tickets::ZERO,
            floor: tickets(1),
        };
        let floor = SliceCounters { granted: tickets(1), ..NO_FLOOR };
        check.expect(1, &deliver(1, 1, floor), Ok(ActionEffect::Halted(reason)));
    }),
    ("a database that the arbiters refuse halts", |check| {
        check.grant_five();
        let reason = HaltReason::Refused(RegistrationRefused::WrittenOff);
        let halt = HolderAction::Halt(reason.clone());
        check.expect(1, &halt, Ok(ActionEffect::Halted(reason)));
        check.refuses(1, &hold(1, 1), ActionRefused::Halted);
    }),
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{conformance::HolderSnapshot, holder::Holder};

    #[test]
    fn the_holder_in_memory_follows_the_rules() {
        run_rules(Holder::new);
    }

    #[test]
    #[should_panic(expected = "changed the database")]
    fn a_holder_that_changes_although_it_refuses_is_detected() {
        struct Faulty(Holder);
        impl HolderUnderTest for Faulty {
            fn apply(
                &mut self,
                node: Epoch,
                action: &HolderAction,
            ) -> Result<ActionEffect, ActionRefused> {
                let result = self.0.apply(node, action);
                if matches!(result, Err(ActionRefused::TooFew(_))) {
                    let _ = self.0.apply(node, &hold(77, 1));
                }
                result
            }
            fn snapshot(&mut self) -> HolderSnapshot {
                self.0.snapshot()
            }
            fn move_to(&mut self, identity: DatabaseIdentity) {
                self.0.move_to(identity);
            }
        }
        run_rules(|region, identity| Faulty(Holder::new(region, identity)));
    }
}
