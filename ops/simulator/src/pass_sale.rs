//! A sale of passes, which take one ticket of each of several pools. It runs the regions' rule for
//! passes on the [`crate::stepped_quota`].

mod region;
mod rush;

use std::ops::Range;

use self::region::PassRegion;
use crate::{
    random::SeededRandom,
    stepped_quota::{HEARTBEAT_MS, STEP_MS, SteppedLeader},
};
pub use rush::{PassRush, PassRushResults};

/// A sale is given up after this time.
const END_MS: u64 = 1_800_000;

/// A buyer of passes or of plain tickets.
#[derive(Clone, Debug)]
pub struct PassBuyer {
    /// Index of the buyer's region.
    pub region: usize,
    /// Time of the join.
    pub joined_ms: u64,
    /// The ascending pools of each accepted product, in order of preference.
    pub wishes: Vec<Vec<u8>>,
    /// Tickets of each pool.
    pub quantity: u32,
    /// Length of the hold.
    pub hold_ms: u64,
    /// Whether the hold ends with a sale.
    pub pays: bool,
}

/// The tickets and buyers of a sale.
#[derive(Clone, Debug, Default)]
pub struct PassSale {
    /// For each region, its first tickets of each pool.
    pub slices: Vec<Vec<u32>>,
    /// By arrival.
    pub buyers: Vec<PassBuyer>,
    /// While the first region has no contact with the arbiters.
    pub cut_ms: Range<u64>,
}

/// What a sale has achieved.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PassSaleResult {
    /// For each buyer, the time of the hold.
    pub held_at_ms: Vec<Option<u64>>,
    /// Tickets sold; a pass counts once.
    pub tickets: u64,
    /// Tickets sold; a pass counts for each of its pools.
    pub legs: u64,
    /// Buyers who still waited at the end, although all their parts were unsold.
    pub stuck_buyers: usize,
    /// Longest time without a new hold while the free tickets could serve a waiting buyer. A region
    /// that is cut off does not count.
    pub stalled_max_ms: u64,
}

impl PassSale {
    /// Runs until every buyer has an answer. The seed chooses the delays of the messages.
    pub fn run(&self, seed: u64) -> PassSaleResult {
        let mut random = SeededRandom::new(seed);
        let mut leader = SteppedLeader::new(&self.slices);
        let mut regions = Vec::from_iter(self.slices.iter().map(|slice| PassRegion::new(slice)));
        let mut result =
            PassSaleResult { held_at_ms: vec![None; self.buyers.len()], ..Default::default() };
        let mut arrivals = self.buyers.iter().enumerate().peekable();
        let mut stalled_since_ms = 0;

        for now_ms in (0..END_MS).step_by(STEP_MS as usize) {
            while let Some((number, buyer)) = arrivals.next_if(|(_, it)| it.joined_ms <= now_ms) {
                regions[buyer.region].join(number, buyer);
            }
            for region in &mut regions {
                region.end_holds(now_ms, &mut result);
                for number in region.allocate(now_ms) {
                    (result.held_at_ms[number], stalled_since_ms) = (Some(now_ms), now_ms);
                }
            }

            let cut_regions = usize::from(self.cut_ms.contains(&now_ms));
            for (index, region) in regions.iter_mut().enumerate().skip(cut_regions) {
                region.exchange(index, &mut leader, now_ms, &mut random);
            }
            leader.plan(now_ms);

            if now_ms.is_multiple_of(HEARTBEAT_MS) {
                if !can_serve_anybody(&regions, cut_regions, &leader) {
                    stalled_since_ms = now_ms;
                }
                result.stalled_max_ms = result.stalled_max_ms.max(now_ms - stalled_since_ms);
            }
            if arrivals.peek().is_none() && regions.iter().all(PassRegion::is_idle) {
                break;
            }
        }
        result.stuck_buyers = regions.iter().map(|region| region.waiting().count()).sum();
        result
    }

    /// The same buyers in one region that has all tickets.
    fn in_one_region(&self) -> Self {
        let total = |pool: usize| self.slices.iter().map(|slice| slice[pool]).sum();
        let buyers = self.buyers.iter().map(|buyer| PassBuyer { region: 0, ..buyer.clone() });
        let slices = vec![(0..self.slices[0].len()).map(total).collect()];
        Self { slices, buyers: buyers.collect(), cut_ms: 0..0 }
    }
}

impl PassBuyer {
    /// The wishes that these `tickets` by pool can serve.
    fn wishes_within<'a>(&'a self, tickets: &[u64]) -> impl Iterator<Item = &'a [u8]> {
        let has_enough = move |pool: &u8| tickets[usize::from(*pool)] >= self.quantity.into();
        self.wishes.iter().map(Vec::as_slice).filter(move |pools| pools.iter().all(has_enough))
    }
}

fn can_serve_anybody(
    regions: &[PassRegion<'_>],
    cut_regions: usize,
    leader: &SteppedLeader,
) -> bool {
    let (connected, mut free) = (&regions[cut_regions..], leader.unallocated());
    for region in connected {
        free.iter_mut().zip(region.available()).for_each(|(sum, tickets)| *sum += tickets);
    }
    let mut waiting = connected.iter().flat_map(PassRegion::waiting);
    waiting.any(|buyer| buyer.wishes_within(&free).next().is_some())
}
