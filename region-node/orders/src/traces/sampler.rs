//! Bounds the traces that a node begins: the first accepted joins of each round are sampled.
//!
//! A share of all joins would give no trace at night and thousands when a sale opens. The follower
//! refills the budget once per round, at most once a second, so a join needs no clock.

use std::sync::atomic::AtomicU32;
use std::sync::atomic::Ordering::Relaxed;

/// The traces that may still begin in this round.
#[derive(Debug)]
pub(super) struct TraceSampler {
    per_round: u32,
    left: AtomicU32,
}

impl TraceSampler {
    pub(super) fn new(per_round: u32) -> Self {
        Self { per_round, left: AtomicU32::new(per_round) }
    }

    /// Whether another trace may begin. A refusal is one read, so threads do not contend in a
    /// spike.
    pub(super) fn take(&self) -> bool {
        self.left.try_update(Relaxed, Relaxed, |left| left.checked_sub(1)).is_ok()
    }

    /// Undoes [`Self::take`] for a join that gets no trace.
    pub(super) fn give_back(&self) {
        let one_more = |left| (left < self.per_round).then_some(left + 1);
        // Fails if the budget was refilled meanwhile.
        let _ = self.left.try_update(Relaxed, Relaxed, one_more);
    }

    /// Begins the next round.
    pub(super) fn refill(&self) {
        self.left.store(self.per_round, Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_round_has_its_bound_and_nothing_is_saved_up() {
        let sampler = TraceSampler::new(3);
        let sampled = || (0..1_000).filter(|_| sampler.take()).count();
        assert_eq!([sampled(), sampled()], [3, 0]);
        sampler.give_back();
        assert_eq!(sampled(), 1);
        sampler.refill();
        sampler.refill();
        sampler.give_back();
        assert_eq!(sampled(), 3);
    }
}
