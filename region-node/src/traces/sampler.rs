//! Bounds the traces that a node begins: the first joins of each second are sampled.
//!
//! A share of all joins would give no trace at night and thousands when a sale opens.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// Counts the traces of the current second.
#[derive(Debug)]
pub(super) struct TraceSampler {
    per_s: u32,
    /// The second in the upper half, its number of traces in the lower one.
    used: AtomicU64,
}

impl TraceSampler {
    pub(super) fn new(per_s: u32) -> Self {
        Self { per_s, used: AtomicU64::new(0) }
    }

    /// Whether another trace may begin in this second of a monotonic clock. A refusal writes
    /// nothing, so threads do not contend in a spike.
    pub(super) fn take(&self, second: u32) -> bool {
        let next = |used: u64| {
            // Another thread may have seen a later second already.
            let used = used.max(u64::from(second) << 32);
            ((used as u32) < self.per_s).then_some(used + 1)
        };
        self.used.fetch_update(Relaxed, Relaxed, next).is_ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_second_has_its_bound_and_nothing_is_saved_up() {
        let sampler = TraceSampler::new(3);
        let sampled = |second| (0..1_000).filter(|_| sampler.take(second)).count();
        assert_eq!([0, 0, 1, 0, 60].map(sampled), [3, 0, 3, 0, 3]);
        assert!(!TraceSampler::new(0).take(5));
    }
}
