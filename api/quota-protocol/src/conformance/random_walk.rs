//! Random actions, compared with the holder in memory after each step.

use super::{
    HolderUnderTest, adopt, database, deliver, give_back, hold, pool, refund, region, release,
    sell, tickets,
};
use crate::{
    counters::SliceCounters,
    holder::{HaltReason, Holder, HolderAction},
    ids::{DatabaseIdentity, Epoch, Incarnation, RegionId},
    invariant::{invariant_growth, invariant_row},
    issuer::RegistrationRefused,
};

/// Runs `steps` random actions. `new_holder` creates an empty database. The same seed gives the
/// same actions.
///
/// # Panics
/// At the first difference, with the seed, the step and the action.
pub fn run_random_walk<H: HolderUnderTest>(
    mut new_holder: impl FnMut(RegionId, DatabaseIdentity) -> H,
    seed: u64,
    steps: u32,
) {
    let mut holder = new_holder(region(), database(1));
    let mut reference = Holder::new(region(), database(1));
    let mut walk = RandomWalk::new(seed);
    for step in 0..steps {
        let before = reference.counters(&pool());
        if walk.below(40) == 0 {
            walk.copy += 1;
            holder.move_to(database(walk.copy));
            reference.move_to(database(walk.copy));
        }
        let (node, action) = walk.next_action();
        let expected = reference.apply(node, &action);
        let actual = holder.apply(node, &action);
        let place = format!("seed {seed}, step {step}: {action:?} in epoch {node}");
        assert_eq!(actual, expected, "{place}");
        assert_eq!(holder.snapshot(), reference.snapshot(), "{place}");
        let after = reference.counters(&pool());
        assert_eq!(invariant_row(&after), Ok(()), "{place}");
        assert_eq!(invariant_growth(&before, &after), Ok(()), "{place}");
    }
}

/// Chooses actions, most of which are possible.
pub(super) struct RandomWalk {
    random_state: u64,
    pub(super) epoch: u64,
    /// Number of the present database.
    pub(super) copy: u32,
    granted: u32,
}

impl RandomWalk {
    pub(super) fn new(seed: u64) -> Self {
        Self { random_state: seed, epoch: 0, copy: 1, granted: 0 }
    }

    /// A random number below `bound`, by SplitMix64 (Steele, Lea, Flood 2014).
    pub(super) fn below(&mut self, bound: u32) -> u32 {
        self.random_state = self.random_state.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mut mixed = self.random_state;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        ((mixed ^ (mixed >> 31)) % u64::from(bound)) as u32
    }

    /// An action, and the epoch of the node that runs it.
    pub(super) fn next_action(&mut self) -> (Epoch, HolderAction) {
        let node = Epoch::new(if self.below(20) == 0 { self.epoch + 1 } else { self.epoch });
        let order = u128::from(self.below(12));
        let number = self.below(5);
        let action = match self.below(20) {
            0 => self.next_registration(),
            1..=4 => {
                self.granted += number;
                let late = self.below(4);
                let mut floor = SliceCounters::ZERO;
                if self.below(60) == 0 {
                    floor.sold = tickets(self.below(8));
                }
                deliver(self.epoch, self.granted.saturating_sub(late), floor)
            }
            5..=10 => hold(order, number),
            11..=12 => release(order),
            13..=15 => sell(order),
            16..=17 => refund(order),
            18 => give_back(number),
            _ if self.below(30) == 0 => {
                HolderAction::Halt(HaltReason::Refused(RegistrationRefused::WrittenOff))
            }
            _ => HolderAction::Observe(Incarnation::new(u64::from(self.below(2)))),
        };
        (node, action)
    }

    pub(super) fn next_registration(&mut self) -> HolderAction {
        if self.below(4) != 0 {
            self.epoch += 1;
        }
        let copy = if self.below(6) == 0 { self.copy + 1 } else { self.copy };
        let has_seed = self.below(3) == 0;
        let seed = SliceCounters::seed(tickets(self.granted + 2), tickets(1));
        adopt(self.epoch, copy, has_seed.then_some(seed))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::holder::ActionEffect;

    #[test]
    fn the_holder_in_memory_equals_itself() {
        for seed in 0..200 {
            run_random_walk(Holder::new, seed, 300);
        }
    }

    #[test]
    fn many_random_actions_have_an_effect() {
        let mut holder = Holder::new(region(), database(1));
        let mut walk = RandomWalk::new(1);
        let mut changes = 0;
        for _ in 0..300 {
            let (node, action) = walk.next_action();
            changes += u32::from(holder.apply(node, &action) == Ok(ActionEffect::Changed));
        }
        assert!(changes > 60, "only {changes} of 300 actions had an effect");
        assert!(!holder.counters(&pool()).refunded.is_zero());
    }
}
