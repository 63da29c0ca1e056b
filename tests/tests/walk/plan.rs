//! The setup and the steps of a seed. Pure.

use crate::setup::{ConcertSetup, Feature};
use crate::steps::{STEP_KINDS, StepKind};
use rand::rngs::SmallRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use std::ops::RangeInclusive;

/// A part of every walk. The first two have steps only with a draw.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Phase {
    /// The entry of the draw is open.
    Entry,
    /// Its lists are sealed, and the beacon is withheld.
    Sealed,
    Sale,
    /// No region reaches another one. All reach the arbiters.
    Partition,
    /// The regions have contact again.
    Evening,
}

const STEPS_PER_PHASE: [(Phase, RangeInclusive<usize>); 5] = [
    (Phase::Entry, 1..=5),
    (Phase::Sealed, 1..=2),
    (Phase::Sale, 10..=18),
    (Phase::Partition, 3..=8),
    (Phase::Evening, 3..=5),
];

/// A step has its own random numbers, so it stays the same when others are removed.
#[derive(Clone, Copy)]
pub(crate) struct PlannedStep {
    pub(crate) phase: Phase,
    pub(crate) kind: &'static StepKind,
    pub(crate) dice_seed: u64,
}

#[derive(Clone)]
pub(crate) struct WalkPlan {
    pub(crate) seed: u64,
    pub(crate) setup: ConcertSetup,
    pub(crate) steps: Vec<PlannedStep>,
}

impl WalkPlan {
    pub(crate) fn of_seed(seed: u64) -> Self {
        let dice = &mut SmallRng::seed_from_u64(seed);
        let setup = ConcertSetup::random(dice);
        // Seeds that prefer a few kinds reach states that an even mix does not, like long queues.
        let kinds = STEP_KINDS.iter().filter(|kind| (kind.applies_to)(&setup));
        let kinds = Vec::from_iter(kinds.map(|kind| (kind, *[1, 3, 9].choose(dice).unwrap())));

        let mut steps = Vec::new();
        for (phase, count) in STEPS_PER_PHASE {
            if phase < Phase::Sale && !setup.has(Feature::Draw)
                || phase == Phase::Sealed && setup.has(Feature::EarlyBeacon)
            {
                continue;
            }
            for _ in 0..dice.random_range(count) {
                let chosen = kinds.choose_weighted(dice, |(kind, bias)| kind.weight(phase) * bias);
                steps.push(PlannedStep {
                    phase,
                    kind: chosen.unwrap().0,
                    dice_seed: dice.random(),
                });
            }
        }
        Self { seed, setup, steps }
    }
}
