//! A rush for random trips in three regions, compared with the same buyers in one region.

use std::ops::Range;

use super::{PassBuyer, PassSale};
use crate::random::SeededRandom;

const REGIONS: u32 = 3;
/// Time during which buyers arrive.
const ARRIVALS_MS: u64 = 20_000;

/// Buyers of one to four tickets ask for twice as many legs as there are. Two of three come to the
/// first region, a quarter accepts a second trip, and a fifth does not pay.
#[derive(Clone, Debug)]
pub struct PassRush {
    /// Legs of a train, or days of a festival.
    pub pools: u8,
    /// Tickets in each pool.
    pub places: u32,
    /// While the first region has no contact with the arbiters.
    pub cut_ms: Range<u64>,
}

/// Sums over several rushes. The fields are those of [`super::PassSaleResult`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PassRushResults {
    /// Tickets that three regions sold.
    pub tickets: u64,
    /// Tickets that one region sold.
    pub tickets_of_one_region: u64,
    /// Legs that three regions sold.
    pub legs: u64,
    /// Legs that one region sold.
    pub legs_of_one_region: u64,
    /// Legs that three regions left unsold.
    pub unsold_legs: u64,
    /// Buyers without an answer.
    pub stuck_buyers: usize,
    /// The longest stall of any rush.
    pub stalled_max_ms: u64,
}

impl PassRush {
    /// Runs one rush for each seed.
    pub fn measure(&self, seeds: Range<u64>) -> PassRushResults {
        let mut sums = PassRushResults::default();
        for seed in seeds {
            let sale = self.plan(seed);
            let (three, one) = (sale.run(seed), sale.in_one_region().run(seed));
            sums.tickets += three.tickets;
            sums.tickets_of_one_region += one.tickets;
            sums.legs += three.legs;
            sums.legs_of_one_region += one.legs;
            sums.unsold_legs += self.legs() - three.legs;
            sums.stuck_buyers += three.stuck_buyers;
            sums.stalled_max_ms = sums.stalled_max_ms.max(three.stalled_max_ms);
        }
        sums
    }

    fn legs(&self) -> u64 {
        u64::from(self.pools) * u64::from(self.places)
    }

    fn plan(&self, seed: u64) -> PassSale {
        let mut random = SeededRandom::new(seed ^ 0x7A55);
        let (mut buyers, mut requested) = (Vec::new(), 0);
        while requested < 2 * self.legs() {
            let (wishes, pays) = (1 + usize::from(random.per_mille(250)), random.per_mille(800));
            let is_skewed = random.per_mille(500);
            let buyer = PassBuyer {
                region: if is_skewed { 0 } else { random.below(REGIONS.into()) as usize },
                joined_ms: random.below(ARRIVALS_MS),
                wishes: (0..wishes).map(|_| self.random_trip(&mut random)).collect(),
                quantity: random.between(1, self.places.min(4).into()) as u32,
                hold_ms: if pays { random.between(5_000, 40_000) } else { 60_000 },
                pays,
            };
            requested += u64::from(buyer.quantity) * buyer.wishes[0].len() as u64;
            buyers.push(buyer);
        }
        buyers.sort_by_key(|buyer| buyer.joined_ms);

        // What cannot be divided is in another region for each pool.
        let share = |region, pool| (self.places + (region + u32::from(pool)) % REGIONS) / REGIONS;
        let slice = |region| (0..self.pools).map(|pool| share(region, pool)).collect();
        PassSale { slices: (0..REGIONS).map(slice).collect(), buyers, cut_ms: self.cut_ms.clone() }
    }

    fn random_trip(&self, random: &mut SeededRandom) -> Vec<u8> {
        let stops = u64::from(self.pools) + 1;
        let one = random.below(stops);
        let other = (one + random.between(1, stops - 1)) % stops;
        (one.min(other) as u8..one.max(other) as u8).collect()
    }
}
