//! Network between arbiters and regions. Links have one direction, so a node may receive messages
//! while its own are lost.

use std::collections::BTreeSet;

use crate::random::SeededRandom;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum NetworkNode {
    /// An arbiter, by its raft id.
    Arbiter(u64),
    /// A region, by its index.
    Region(usize),
}

#[derive(Debug, Default)]
pub(crate) struct Network {
    cut_links: BTreeSet<(NetworkNode, NetworkNode)>,
    pub(crate) drop_per_mille: u64,
    pub(crate) duplicate_per_mille: u64,
    pub(crate) slow_per_mille: u64,
    /// Replaces the random delay of a message that is not slow.
    pub(crate) fixed_delay_ms: Option<u64>,
}

impl Network {
    pub(crate) fn heal(&mut self) {
        *self = Self::default();
    }

    pub(crate) fn heal_links(&mut self) {
        self.cut_links.clear();
    }

    /// Cuts all links from one group to another, and those back if `both_ways` is set.
    pub(crate) fn cut(&mut self, from: &[NetworkNode], to: &[NetworkNode], both_ways: bool) {
        for from in from {
            for to in to {
                self.cut_links.insert((*from, *to));
                if both_ways {
                    self.cut_links.insert((*to, *from));
                }
            }
        }
    }

    /// Delays of a message in milliseconds: none if it is lost, two if it is duplicated.
    pub(crate) fn delays_ms(
        &self,
        from: NetworkNode,
        to: NetworkNode,
        random: &mut SeededRandom,
    ) -> Vec<u64> {
        if self.cut_links.contains(&(from, to)) || random.per_mille(self.drop_per_mille) {
            return Vec::new();
        }
        let copies = if random.per_mille(self.duplicate_per_mille) { 2 } else { 1 };
        let delay_ms = |_| {
            let is_slow = random.per_mille(self.slow_per_mille);
            if is_slow {
                random.between(100, 6_000)
            } else {
                self.fixed_delay_ms.unwrap_or_else(|| random.between(1, 30))
            }
        };
        (0..copies).map(delay_ms).collect()
    }
}
