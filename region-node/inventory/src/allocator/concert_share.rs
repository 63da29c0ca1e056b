//! Which concerts an allocator decides. Pure.
//!
//! Rendezvous hashing: a concert belongs to the lease that has the highest hash with it. So a lease
//! that begins or ends moves only its own concerts.

/// The allocators of a region, as one of them sees them. The default has no lease and no concert.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct ConcertShare {
    /// Id of this allocator's lease.
    pub(super) own: i32,
    /// Ids of all leases, in ascending order.
    pub(super) leases: Vec<i32>,
    /// Whether this allocator does the work that concerns the whole region.
    pub(super) is_coordinator: bool,
}

impl ConcertShare {
    /// The share of an allocator that ignores the others.
    pub(super) fn everything() -> Self {
        Self { own: 0, leases: vec![0], is_coordinator: true }
    }

    pub(super) fn contains(&self, concert_id: i32) -> bool {
        self.leases.iter().max_by_key(|lease| hash(**lease, concert_id)) == Some(&self.own)
    }
}

/// The finaliser of SplitMix64. Written out, because all nodes and versions must get the same
/// result. Different arguments have different hashes.
fn hash(lease: i32, concert_id: i32) -> u64 {
    let both = u64::from(lease.cast_unsigned()) << 32 | u64::from(concert_id.cast_unsigned());
    let mixed = (both ^ (both >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    mixed ^ (mixed >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn concerts_of(own: i32, leases: &[i32]) -> Vec<i32> {
        let share = ConcertShare { own, leases: leases.to_vec(), is_coordinator: false };
        (1..=3_000).filter(|concert_id| share.contains(*concert_id)).collect()
    }

    #[test]
    fn each_concert_has_one_allocator_and_stays_there_when_another_one_ends() {
        let leases = [4_711, 4_712, 4_713];
        let shares = leases.map(|own| concerts_of(own, &leases));
        assert!(shares.iter().all(|share| (900..1_100).contains(&share.len())));
        let mut all = shares.concat();
        all.sort_unstable();
        assert!(all.into_iter().eq(1..=3_000));
        let grown = concerts_of(leases[0], &leases[..2]);
        assert!(shares[0].iter().all(|concert_id| grown.contains(concert_id)));
        assert!(concerts_of(0, &[]).is_empty(), "no lease, no concerts");
    }
}
