//! How good the seats of each region's buyers are. The rank of a seat is the part of the hall that
//! is better, in percent.

use quota_protocol::{SeatRun, SeatSet};

use crate::seated_concert::REGIONS;

/// The ranks of sold orders, by region and by the tenth of their sale in which the buyers came.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SeatRanks([[RankSum; REGIONS]; 10]);

#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct RankSum {
    ranks: f64,
    orders: f64,
}

impl SeatRanks {
    /// `sold` has the region and the seats of each order, in the order of the buyers' arrival.
    pub(crate) fn add_sale(&mut self, hall: &SeatSet, sold: &[(usize, SeatRun)]) {
        let seats: Vec<u32> = hall.iter().collect();
        for (position, (region, run)) in sold.iter().enumerate() {
            let better = seats.partition_point(|seat| *seat < run.first);
            let sum = &mut self.0[position * 10 / sold.len()][*region];
            sum.ranks += 100.0 * better as f64 / seats.len() as f64;
            sum.orders += 1.0;
        }
    }

    /// The mean rank in each region, for each tenth.
    pub fn by_tenth(&self) -> [[f64; REGIONS]; 10] {
        self.0.map(|regions| regions.map(|sum| sum.ranks / sum.orders))
    }

    /// The largest difference between two regions in the mean rank of the same tenth.
    pub fn gap(&self) -> f64 {
        self.by_tenth().into_iter().map(spread).fold(0.0, f64::max)
    }

    /// The largest difference between two regions in the mean rank of the whole sale.
    pub fn mean_difference(&self) -> f64 {
        spread(std::array::from_fn(|region| {
            let sums = self.0.iter().map(|regions| regions[region]);
            sums.clone().map(|sum| sum.ranks).sum::<f64>() / sums.map(|sum| sum.orders).sum::<f64>()
        }))
    }
}

/// Leaves out regions without orders, whose mean is no number.
fn spread(means: [f64; REGIONS]) -> f64 {
    means.into_iter().fold(f64::NAN, f64::max) - means.into_iter().fold(f64::NAN, f64::min)
}
