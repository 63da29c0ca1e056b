//! A rush in three regions whose waiting buyers leave, under three sets of rules.
//!
//! Each buyer wants one ticket. The crowd's habits are assumptions, see [`buyer`]. Left out are
//! faults, overload, the waiting list and the bound of the deferred queue.

mod buyer;
mod region;

use std::ops::Range;

use sale::presence::UNWANTED_AFTER_MS;

use self::{buyer::LeavingBuyer, region::CrowdRegion};
use crate::{
    random::SeededRandom,
    stepped_quota::{HEARTBEAT_MS, STEP_MS, SteppedLeader},
};

const REGIONS: u32 = 3;
/// Time during which buyers arrive.
const ARRIVALS_MS: u64 = 60_000;
/// As in a node: the interval of looking for silent buyers and unseen holds.
const PRESENCE_ROUND_MS: u64 = 5_000;
/// A sale is given up after this time.
const END_MS: u64 = 3 * 3_600_000;
/// The shares of the tickets whose sale is timed.
const SOLD_PER_MILLE: [usize; 3] = [990, 999, 1_000];

/// The choice of the buyer for a free ticket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QueueRules {
    /// Every buyer gets a whole hold, as up to release 0.1.4.
    WholeHolds,
    /// The rules of [`sale::presence`].
    Presence,
    /// The floor: leavers cancel their places, and do not come back.
    Goodbyes,
}

/// Two of three buyers come to the first region. The regions begin with equal slices.
#[derive(Clone, Copy, Debug)]
pub struct LeavingCrowd {
    /// Buyers who come within a minute.
    pub buyers: u32,
    /// At least one.
    pub tickets: u32,
    /// Mean time after which a waiting buyer leaves.
    pub patience_ms: u64,
}

/// Results of several sales.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SellOutResults {
    /// Median times until 99 %, 99.9 % and all tickets are sold. `None`: over three hours.
    pub sold_ms: [Option<u64>; 3],
    /// The most by which holds and sales ever exceeded the tickets.
    pub oversold: usize,
    /// Buyers who were marked as away while they polled as asked.
    pub passed_pollers: usize,
}

impl LeavingCrowd {
    /// Runs one sale for each seed. A seed has the same crowd under all rules.
    pub fn measure(&self, rules: QueueRules, seeds: Range<u64>) -> SellOutResults {
        let mut results = SellOutResults::default();
        let sales = Vec::from_iter(seeds.map(|seed| self.sell(rules, seed, &mut results)));

        results.sold_ms = SOLD_PER_MILLE.map(|share| {
            let last = (self.tickets as usize * share).div_ceil(1_000) - 1;
            let times_ms = sales.iter().filter_map(|sale| sale.get(last).copied());
            let mut times_ms = Vec::from_iter(times_ms);
            times_ms.sort_unstable();
            times_ms.get(sales.len() / 2).copied()
        });
        results
    }

    /// Returns the time of each ticket's sale, ascending.
    fn sell(&self, rules: QueueRules, seed: u64, results: &mut SellOutResults) -> Vec<u64> {
        let mut random = SeededRandom::new(seed);
        let slices = Vec::from_iter((0..REGIONS).map(|at| vec![(self.tickets + at) / REGIONS]));
        let mut leader = SteppedLeader::new(&slices);
        let crowds = self.plan(&mut random).into_iter().zip(&slices);
        let regions = crowds.map(|(buyers, slice)| CrowdRegion::new(rules, buyers, slice));
        let mut regions = Vec::from_iter(regions);
        let (mut sold_ms, mut opening_ms, mut awaited_ms) = (Vec::new(), 0, 0);

        for now_ms in (0..END_MS).step_by(STEP_MS as usize) {
            let is_awaited = regions.iter().any(CrowdRegion::has_waiting_buyers);
            awaited_ms = if is_awaited { now_ms } else { awaited_ms };
            for (index, region) in regions.iter_mut().enumerate() {
                region.admit_joins(now_ms);
                if now_ms.is_multiple_of(HEARTBEAT_MS) {
                    region.end_holds(now_ms, is_awaited, &mut sold_ms);
                }
                if now_ms.is_multiple_of(PRESENCE_ROUND_MS) {
                    results.passed_pollers += region.find_leavers(now_ms);
                }
                if now_ms - awaited_ms >= UNWANTED_AFTER_MS {
                    region.readmit_away_buyers();
                }
                region.allocate(now_ms, &mut opening_ms);
                region.exchange(index, &mut leader, now_ms, &mut random);
            }
            leader.plan(now_ms);

            let taken = sold_ms.len() + regions.iter().map(CrowdRegion::held).sum::<usize>();
            results.oversold = results.oversold.max(taken.saturating_sub(self.tickets as usize));
            if sold_ms.len() >= self.tickets as usize {
                break;
            }
        }
        sold_ms
    }

    /// The buyers of each region, by arrival.
    fn plan(&self, random: &mut SeededRandom) -> Vec<Vec<LeavingBuyer>> {
        let mut crowds = Vec::from_iter((0..REGIONS).map(|_| Vec::new()));
        for number in 0..u64::from(self.buyers) {
            let region = if random.per_mille(500) { 0 } else { random.below(REGIONS.into()) };
            let joined_ms = number * ARRIVALS_MS / u64::from(self.buyers);
            crowds[region as usize].push(LeavingBuyer::new(joined_ms, self.patience_ms, random));
        }
        crowds
    }
}
