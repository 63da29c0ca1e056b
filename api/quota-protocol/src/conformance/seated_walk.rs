//! The random walk for a pool with seats: the same actions, with seats that mostly fit.

use common_api::SeatSet;

use super::{
    HolderUnderTest, SeatedHolderUnderTest, database, give_back, pool, pool_seats,
    random_walk::RandomWalk, region,
};
use crate::{
    holder::{Holder, HolderAction},
    ids::{DatabaseIdentity, Epoch, RegionId},
    invariant::invariant_order_seats,
    message::SliceGrant,
    tickets::Tickets,
};

/// Like [`super::run_random_walk`], and also compares the seats.
///
/// # Panics
/// At the first difference, with the seed, the step and the action.
pub fn run_seated_random_walk<H: SeatedHolderUnderTest>(
    mut new_holder: impl FnMut(RegionId, DatabaseIdentity) -> H,
    seed: u64,
    steps: u32,
) {
    let mut holder = new_holder(region(), database(1));
    let mut reference = Holder::new(region(), database(1));
    let mut walk = SeatedWalk::new(seed);
    for step in 0..steps {
        if walk.plain.below(80) == 0 {
            walk.plain.copy += 1;
            holder.move_to(database(walk.plain.copy));
            reference.move_to(database(walk.plain.copy));
        }
        let (node, action) = walk.next_action(&reference);
        let place = format!("seed {seed}, step {step}: {action:?} in epoch {node}");
        assert_eq!(holder.apply(node, &action), reference.apply(node, &action), "{place}");
        assert_eq!(holder.snapshot(), reference.snapshot(), "{place}");
        assert_eq!(holder.seats_snapshot(), reference.seats_snapshot(), "{place}");
        assert_eq!(invariant_order_seats(&reference), Ok(()), "{place}");
    }
}

struct SeatedWalk {
    plain: RandomWalk,
    /// Earlier answers, which may arrive again.
    answers: Vec<SliceGrant>,
}

impl SeatedWalk {
    fn new(seed: u64) -> Self {
        Self { plain: RandomWalk::new(seed), answers: Vec::new() }
    }

    fn next_action(&mut self, reference: &Holder) -> (Epoch, HolderAction) {
        let (node, mut action) = self.plain.next_action();
        if reference.epoch() != Some(Epoch::new(self.plain.epoch)) && self.plain.below(3) == 0 {
            action = self.plain.next_registration();
        } else if self.plain.below(8) == 0 {
            action = give_back(1);
        }
        match &mut action {
            HolderAction::Deliver(update) => {
                for slice in &mut update.slices {
                    self.add_seats(slice, reference);
                }
            }
            HolderAction::Adopt(accepted) => {
                for (pool, seed) in &accepted.seeds {
                    let sold = self.pick(&pool_seats(), seed.sold);
                    accepted.seed_seats.insert(*pool, sold);
                }
            }
            HolderAction::Return { .. } => {
                let own = reference.seats(&pool()).cloned().unwrap_or_default();
                let from = if self.plain.below(5) == 0 { own.owned } else { own.free };
                let count = Tickets::from_u32(1 + self.plain.below(3));
                action = HolderAction::ReturnSeats { pool: pool(), seats: self.pick(&from, count) };
            }
            _ => {}
        }
        (node, action)
    }

    fn add_seats(&mut self, slice: &mut SliceGrant, reference: &Holder) {
        let counters = reference.counters(&pool());
        let own = reference.seats(&pool()).cloned().unwrap_or_default();
        let more = Tickets::from_u32(self.plain.below(5));
        let added = self.pick(&pool_seats().difference(&own.owned), more);
        slice.granted = counters.granted + Tickets::of_seats(&added);
        slice.accepted = Some(counters.returned);
        slice.seats = Some(own.owned.union(&added));

        match self.plain.below(12) {
            // Sent before the open return was accepted.
            0 | 1 => {
                slice.accepted = Some(counters.returned - Tickets::of_seats(&own.returning));
                slice.seats = Some(own.owned.union(&added).union(&own.returning));
            }
            2 if !self.answers.is_empty() => {
                let number = self.plain.below(self.answers.len() as u32);
                *slice = self.answers[number as usize].clone();
            }
            3 => slice.seats = Some(added),
            4 => slice.seats = None,
            _ => {}
        }
        self.answers.push(slice.clone());
    }

    /// Up to `count` of the seats, from a random one of the best on.
    fn pick(&mut self, seats: &SeatSet, count: Tickets) -> SeatSet {
        let skipped = seats.lowest(self.plain.below(3).into());
        seats.difference(&skipped).lowest(count.get())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::holder::ActionRefused;

    #[test]
    fn random_actions_keep_the_seats_of_the_holder_in_memory_in_order() {
        for seed in 0..50 {
            run_seated_random_walk(Holder::new, seed, 300);
        }
    }

    #[test]
    fn random_actions_meet_every_rule_for_seats() {
        let (mut holder, mut walk) = (Holder::new(region(), database(1)), SeatedWalk::new(1));
        let mut refusals = Vec::new();
        for _ in 0..300 {
            let (node, action) = walk.next_action(&holder);
            refusals.extend(holder.apply(node, &action).err());
        }
        for rule in [ActionRefused::NoRun, ActionRefused::ReturnOpen, ActionRefused::SeatsNotFree] {
            assert!(refusals.contains(&rule), "{rule:?}");
        }
        assert!(holder.counters(&pool()).returned.get() > 5, "{holder:?}");
    }
}
