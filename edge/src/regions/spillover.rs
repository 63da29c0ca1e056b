//! Moves buyers away from regions that are full, sold out or down, without overloading their
//! neighbours.
//!
//! Pure: `step` takes the regions' loads and changes the shares a little. No region gets more than
//! its capacity allows while another one has room. If none has room, a living region keeps its
//! buyers and refuses them clearly, and those of a dead one are distributed by capacity. A region's
//! load is the higher of the reported and the planned one, because buyers who were moved a moment
//! ago do not show in reports yet.

use smallvec::SmallVec;

use crate::config::SpilloverConfig;
use crate::routing::{RegionIndex, SpilloverShares};

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RegionLoad {
    /// Buyers may be sent to the region.
    pub usable: bool,
    /// Joins per second; `None` without a valid report.
    pub arrivals_per_s: Option<f64>,
    /// Joins per second that the region can handle.
    pub capacity_per_s: Option<f64>,
    /// Sold out, or the queue is full: new buyers should go elsewhere.
    pub refuses: bool,
}

/// Limits of a step; see [`SpilloverConfig`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SpilloverRules {
    /// Maximum share of a region's buyers moved in one step.
    pub step_share: f64,
    /// Load above which a region sends buyers away, as a share of its capacity.
    pub high_water: f64,
    /// Load up to which a region accepts buyers of others, as a share of its capacity.
    pub low_water: f64,
    /// Maximum share of a living region's buyers that goes elsewhere.
    pub share_max: f64,
}

impl From<&SpilloverConfig> for SpilloverRules {
    fn from(config: &SpilloverConfig) -> Self {
        let low_water = config.low_water.clamp(0.05, 1.0);
        Self {
            step_share: config.step_share.clamp(0.001, 1.0),
            high_water: config.high_water.clamp(low_water, 1.0),
            low_water,
            share_max: config.share_max.clamp(0.0, 1.0),
        }
    }
}

/// Smaller shares count as 0: routing distinguishes 65,536 parts.
const NOTHING: f64 = 1.0 / 65_536.0;

/// Shares of buyers that each region sends to the others.
#[derive(Clone, Debug)]
pub struct Spillover {
    rules: SpilloverRules,
    neighbours: Vec<Vec<RegionIndex>>,
    /// `shares[from][to]`; the rest stays.
    shares: Vec<Vec<f64>>,
    /// Estimated joins per second of the buyers who prefer a region, wherever they go now.
    demand: Vec<f64>,
}

impl Spillover {
    /// Starts without spillover. `neighbours` lists for each region the others, nearest first.
    pub fn new(rules: SpilloverRules, neighbours: Vec<Vec<RegionIndex>>) -> Self {
        let n = neighbours.len();
        Self { rules, neighbours, shares: vec![vec![0.0; n]; n], demand: vec![0.0; n] }
    }

    /// Share of the buyers of `from` that goes to `to`.
    pub fn share(&self, from: RegionIndex, to: RegionIndex) -> f64 {
        self.shares[from.index()][to.index()]
    }

    /// Share of a region's buyers that goes elsewhere.
    pub fn away(&self, from: RegionIndex) -> f64 {
        self.shares[from.index()].iter().sum()
    }

    /// Makes one step. `loads` has one entry per region.
    pub fn step(&mut self, loads: &[RegionLoad]) {
        self.estimate_demand(loads);
        for from in 0..loads.len() {
            self.withdraw_from_unfit(loads, from);
        }
        for at in 0..loads.len() {
            if loads[at].usable && self.excess(loads, at) > 0.0 {
                self.cut_inflow(loads, at);
            }
        }
        for (from, load) in loads.iter().enumerate() {
            match load.usable {
                false => self.place_all(loads, from),
                true if load.refuses
                    || (self.excess(loads, from) > 0.0 && self.inflow(from) <= 0.0) =>
                {
                    self.give(loads, from)
                }
                true => self.take_back(loads, from),
            }
        }
        for row in &mut self.shares {
            row.iter_mut().filter(|s| **s < NOTHING).for_each(|s| *s = 0.0);
        }
    }

    /// The shares in the form that routing uses.
    pub fn handover(&self, from: RegionIndex) -> SpilloverShares {
        let mut below = 0.0;
        let mut list: SmallVec<(RegionIndex, u32), 4> = SmallVec::new();
        for to in &self.neighbours[from.index()] {
            let share = self.share(from, *to);
            if share > 0.0 {
                below += share;
                list.push((*to, (below.min(1.0) * 65_536.0).round() as u32));
            }
        }
        if list.is_empty() { SpilloverShares::None } else { SpilloverShares::Shares(list) }
    }

    /// Joins per second that the shares send to a region.
    fn planned(&self, at: usize) -> f64 {
        self.demand[at] * (1.0 - self.shares[at].iter().sum::<f64>()).max(0.0) + self.inflow(at)
    }

    fn inflow(&self, at: usize) -> f64 {
        (0..self.demand.len())
            .filter(|from| *from != at)
            .map(|from| self.demand[from] * self.shares[from][at])
            .sum()
    }

    /// Additional joins per second that a region could handle.
    fn room(&self, loads: &[RegionLoad], at: usize) -> f64 {
        let load = &loads[at];
        match (load.capacity_per_s, load.arrivals_per_s) {
            (Some(capacity), Some(arrivals)) if load.usable && !load.refuses => {
                (self.rules.low_water * capacity - arrivals.max(self.planned(at))).max(0.0)
            }
            _ => 0.0,
        }
    }

    /// Reported joins per second above the high-water mark.
    fn excess(&self, loads: &[RegionLoad], at: usize) -> f64 {
        match (loads[at].capacity_per_s, loads[at].arrivals_per_s) {
            (Some(capacity), Some(arrivals)) => {
                (arrivals - self.rules.high_water * capacity).max(0.0)
            }
            _ => 0.0,
        }
    }

    /// Estimates demand from joins and shares; smoothed, because caches keep old answers for a
    /// while.
    fn estimate_demand(&mut self, loads: &[RegionLoad]) {
        for (at, load) in loads.iter().enumerate() {
            let stays = 1.0 - self.shares[at].iter().sum::<f64>();
            let Some(arrivals) = load.arrivals_per_s.filter(|_| load.usable && stays > 0.2) else {
                continue;
            };
            let seen = ((arrivals - self.inflow(at)) / stays).max(0.0);
            let known = self.demand[at];
            self.demand[at] = if known == 0.0 { seen } else { known + 0.3 * (seen - known) };
        }
    }

    /// Ends spillover to dead regions at once, and to regions that refuse buyers step by step.
    fn withdraw_from_unfit(&mut self, loads: &[RegionLoad], from: usize) {
        for (to, load) in loads.iter().enumerate() {
            let share = &mut self.shares[from][to];
            if !load.usable {
                *share = 0.0;
            } else if load.refuses && loads[from].usable {
                *share = (*share - self.rules.step_share).max(0.0);
            }
        }
    }

    /// Reduces what others send to an overloaded region: their buyers go home or, if home is down,
    /// to regions with room.
    fn cut_inflow(&mut self, loads: &[RegionLoad], at: usize) {
        let inflow = self.inflow(at);
        if inflow <= 0.0 {
            return;
        }
        let part = (self.excess(loads, at) / inflow).min(1.0);
        for from in (0..loads.len()).filter(|from| *from != at) {
            let cut = (self.shares[from][at] * part).min(self.rules.step_share);
            if cut <= 0.0 {
                continue;
            }
            if loads[from].usable {
                self.shares[from][at] -= cut;
            } else {
                let placed = self.place(loads, from, cut, Some(at));
                self.shares[from][at] -= placed;
            }
        }
    }

    /// Sends up to `share` of a region's buyers to regions with room, nearest first. Returns the
    /// share that found room.
    fn place(
        &mut self,
        loads: &[RegionLoad],
        from: usize,
        share: f64,
        except: Option<usize>,
    ) -> f64 {
        let demand = self.demand[from];
        if demand <= 0.0 {
            return 0.0;
        }
        let mut left = share;
        for to in self.neighbours[from].clone() {
            let to = to.index();
            if left <= 0.0 || Some(to) == except {
                continue;
            }
            let taken = (self.room(loads, to) / demand).min(left);
            self.shares[from][to] += taken;
            left -= taken;
        }
        share - left
    }

    /// Finds regions for all buyers of a dead region: first by room, the rest by capacity.
    fn place_all(&mut self, loads: &[RegionLoad], from: usize) {
        let homeless = 1.0 - self.shares[from].iter().sum::<f64>();
        if homeless <= NOTHING || self.demand[from] <= 0.0 {
            return;
        }
        let left = homeless - self.place(loads, from, homeless, None);
        let capacity =
            |l: &RegionLoad| if l.usable { l.capacity_per_s.unwrap_or(0.0) } else { 0.0 };
        let total: f64 = loads.iter().map(capacity).sum();
        if left <= NOTHING || total <= 0.0 {
            return;
        }
        for (to, load) in loads.iter().enumerate().filter(|(to, _)| *to != from) {
            self.shares[from][to] += left * capacity(load) / total;
        }
    }

    fn give(&mut self, loads: &[RegionLoad], from: usize) {
        let demand = self.demand[from];
        if demand <= 0.0 {
            return;
        }
        let away: f64 = self.shares[from].iter().sum();
        let need = if loads[from].refuses { 1.0 } else { self.excess(loads, from) / demand };
        let share = need.min(self.rules.step_share).min(self.rules.share_max - away);
        if share > 0.0 {
            self.place(loads, from, share, None);
        }
    }

    /// Ends spillover step by step, the farthest region first, while the home region is below the
    /// middle of the two marks.
    fn take_back(&mut self, loads: &[RegionLoad], from: usize) {
        let demand = self.demand[from];
        let room = match (loads[from].capacity_per_s, loads[from].arrivals_per_s) {
            (Some(capacity), Some(arrivals)) => {
                let middle = (self.rules.high_water + self.rules.low_water) / 2.0;
                middle * capacity - arrivals.max(self.planned(from))
            }
            _ => f64::INFINITY,
        };
        let mut left = self.rules.step_share.min(if demand > 0.0 { room / demand } else { 1.0 });
        for to in self.neighbours[from].clone().into_iter().rev() {
            if left <= 0.0 {
                return;
            }
            let back = self.shares[from][to.index()].min(left);
            self.shares[from][to.index()] -= back;
            left -= back;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const RULES: SpilloverRules =
        SpilloverRules { step_share: 0.1, high_water: 0.9, low_water: 0.8, share_max: 0.9 };

    fn ring(n: usize) -> Vec<Vec<RegionIndex>> {
        (0..n).map(|at| (1..n).map(|d| RegionIndex(((at + d) % n) as u8)).collect()).collect()
    }

    fn load(arrivals: f64, capacity: f64) -> RegionLoad {
        RegionLoad {
            usable: true,
            arrivals_per_s: Some(arrivals),
            capacity_per_s: Some(capacity),
            refuses: false,
        }
    }

    #[test]
    fn buyers_move_gradually_to_the_nearest_region_with_room_and_back() {
        let mut spill = Spillover::new(RULES, ring(3));
        let (a, b, c) = (RegionIndex(0), RegionIndex(1), RegionIndex(2));
        spill.step(&[load(1500.0, 1000.0), load(700.0, 1000.0), load(100.0, 1000.0)]);
        assert!(
            (spill.share(a, b) - 100.0 / 1500.0).abs() < 1e-9,
            "all the room that b has: {}",
            spill.share(a, b)
        );
        assert!((spill.away(a) - 0.1).abs() < 1e-9, "no more than a step");
        for _ in 0..20 {
            let arrive = |at| {
                (0..3)
                    .map(|f| {
                        1500.0f64.min([1500.0, 700.0, 100.0][f])
                            * [spill.share(RegionIndex(f as u8), at), 1.0 - spill.away(at)]
                                [usize::from(f == at.index())]
                    })
                    .sum::<f64>()
            };
            let loads = [load(arrive(a), 1000.0), load(arrive(b), 1000.0), load(arrive(c), 1000.0)];
            spill.step(&loads);
        }
        assert!((0.39..0.42).contains(&spill.away(a)), "down to the high water: {}", spill.away(a));
        for _ in 0..30 {
            spill.step(&[
                load(300.0 * (1.0 - spill.away(a)), 1000.0),
                load(700.0, 1000.0),
                load(100.0, 1000.0),
            ]);
        }
        assert_eq!(spill.handover(a), SpilloverShares::None, "everybody is home again");
    }

    #[test]
    fn a_sold_out_region_keeps_its_buyers_when_all_are_sold_out() {
        let mut spill = Spillover::new(RULES, ring(2));
        let empty = RegionLoad { refuses: true, ..load(500.0, 1000.0) };
        for _ in 0..5 {
            spill.step(&[empty, load(100.0, 1000.0)]);
        }
        assert!(
            (spill.away(RegionIndex(0)) - 0.5).abs() < 0.01,
            "five steps: {}",
            spill.away(RegionIndex(0))
        );
        for _ in 0..10 {
            spill.step(&[empty, empty]);
        }
        assert_eq!(
            spill.away(RegionIndex(0)),
            0.0,
            "no use in sending them where there is nothing either"
        );
    }

    #[test]
    fn buyers_of_a_dead_region_move_at_once_and_in_proportion_to_room() {
        let mut spill = Spillover::new(RULES, ring(3));
        spill.step(&[load(600.0, 1000.0), load(600.0, 1000.0), load(100.0, 1000.0)]);
        spill.step(&[
            RegionLoad { usable: false, ..load(0.0, 1000.0) },
            load(600.0, 1000.0),
            load(100.0, 1000.0),
        ]);
        let (b, c) = (
            spill.share(RegionIndex(0), RegionIndex(1)),
            spill.share(RegionIndex(0), RegionIndex(2)),
        );
        assert!((b - 200.0 / 600.0).abs() < 1e-9 && (c - 400.0 / 600.0).abs() < 1e-9, "{b} {c}");
    }

    fn any_load() -> impl Strategy<Value = RegionLoad> {
        let rate = || proptest::option::weighted(0.9, 0.0f64..2000.0);
        (
            proptest::bool::weighted(0.8),
            rate(),
            proptest::option::weighted(0.9, 1.0f64..2000.0),
            proptest::bool::weighted(0.2),
        )
            .prop_map(|(usable, arrivals_per_s, capacity_per_s, refuses)| RegionLoad {
                usable,
                arrivals_per_s,
                capacity_per_s,
                refuses,
            })
    }

    proptest! {
        #[test]
        fn shares_are_valid_and_change_in_small_steps(
            steps in proptest::collection::vec(proptest::collection::vec(any_load(), 4), 1..30)
        ) {
            let mut spill = Spillover::new(RULES, ring(4));
            for loads in steps {
                let before = spill.clone();
                spill.step(&loads);
                for (from, load) in loads.iter().enumerate() {
                    let at = RegionIndex(from as u8);
                    prop_assert!(spill.away(at) <= 1.0 + 1e-6, "{} of {from}", spill.away(at));
                    if load.usable {
                        prop_assert!(spill.away(at) <= before.away(at) + RULES.step_share + 1e-9);
                    }
                    for (to, other) in loads.iter().enumerate() {
                        let (now, was) = (spill.shares[from][to], before.shares[from][to]);
                        prop_assert!(now >= 0.0);
                        prop_assert!(from != to || now == 0.0, "a region hands over to itself");
                        prop_assert!(other.usable || now == 0.0, "{from} sends {now} to dead {to}");
                        let refused = load.usable && other.refuses;
                        prop_assert!(!refused || now <= was, "more sent to one that refuses");
                    }
                }
            }
        }
    }
}
