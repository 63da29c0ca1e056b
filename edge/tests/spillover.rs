//! Simulates regions that fail under too much load. If buyers always go to the nearest region, one
//! failure brings down all others in turn; spillover by room stops after the first.

use edge::regions::{RegionLoad, Spillover, SpilloverRules};
use edge::routing::RegionIndex;
use proptest::prelude::*;

const RULES: SpilloverRules =
    SpilloverRules { step_share: 0.1, high_water: 0.9, low_water: 0.8, share_max: 0.9 };
/// A region fails after three steps with more than this multiple of its capacity.
const BREAKING_LOAD: f64 = 1.2;
const BREAKING_STEPS: u32 = 3;

struct SimulatedRegions {
    capacity: Vec<f64>,
    demand: Vec<f64>,
    alive: Vec<bool>,
    strained: Vec<u32>,
    arrivals: Vec<f64>,
    /// Where buyers of each region went in the previous step: caches keep half of these answers.
    cached: Vec<Vec<f64>>,
}

/// Regions in a row; the neighbours of each are ordered by distance.
fn neighbours_in_a_row(n: usize) -> Vec<Vec<RegionIndex>> {
    let near = |at: usize| {
        let mut others: Vec<usize> = (0..n).filter(|o| *o != at).collect();
        others.sort_by_key(|o| (at.abs_diff(*o), *o));
        others.into_iter().map(|o| RegionIndex(o as u8)).collect()
    };
    (0..n).map(near).collect()
}

impl SimulatedRegions {
    fn new(capacity: Vec<f64>, demand: Vec<f64>) -> Self {
        let n = capacity.len();
        let home =
            (0..n).map(|at| (0..n).map(|to| f64::from(u8::from(at == to))).collect()).collect();
        Self {
            arrivals: demand.clone(),
            capacity,
            demand,
            alive: vec![true; n],
            strained: vec![0; n],
            cached: home,
        }
    }

    fn loads(&self) -> Vec<RegionLoad> {
        let one = |at: usize| RegionLoad {
            usable: self.alive[at],
            arrivals_per_s: self.alive[at].then(|| self.arrivals[at]),
            capacity_per_s: Some(self.capacity[at]),
            refuses: false,
        };
        (0..self.capacity.len()).map(one).collect()
    }

    /// Buyers follow `routes`, half of them one step late. Buyers of a failed region try again.
    fn step(&mut self, routes: Vec<Vec<f64>>) {
        let n = self.capacity.len();
        let going = |from: usize, to: usize| {
            self.demand[from] * (routes[from][to] + self.cached[from][to]) / 2.0
        };
        self.arrivals = (0..n).map(|to| (0..n).map(|from| going(from, to)).sum()).collect();
        self.cached = routes;
        for at in 0..n {
            let too_many = self.alive[at] && self.arrivals[at] > BREAKING_LOAD * self.capacity[at];
            self.strained[at] = if too_many { self.strained[at] + 1 } else { 0 };
            if self.strained[at] >= BREAKING_STEPS {
                self.alive[at] = false;
            }
        }
    }

    fn failed_count(&self) -> usize {
        self.alive.iter().filter(|alive| !**alive).count()
    }
}

fn routes_to_nearest(regions: &SimulatedRegions, neighbours: &[Vec<RegionIndex>]) -> Vec<Vec<f64>> {
    let n = regions.alive.len();
    let route = |from: usize| {
        let order = std::iter::once(from).chain(neighbours[from].iter().map(|r| r.index()));
        let to = order.into_iter().find(|to| regions.alive[*to]).unwrap_or(from);
        (0..n).map(|at| f64::from(u8::from(at == to))).collect()
    };
    (0..n).map(route).collect()
}

fn routes_by_spillover(regions: &SimulatedRegions, spill: &Spillover) -> Vec<Vec<f64>> {
    let n = regions.alive.len();
    let idx = |at: usize| RegionIndex(at as u8);
    let route = |from: usize| {
        let to = |to: usize| {
            if from == to { 1.0 - spill.away(idx(from)) } else { spill.share(idx(from), idx(to)) }
        };
        (0..n).map(to).collect()
    };
    (0..n).map(route).collect()
}

/// Runs a simulation in which the first region fails after ten steps. Returns the number of failed
/// regions.
fn run(mut regions: SimulatedRegions, with_spill: bool) -> usize {
    let neighbours = neighbours_in_a_row(regions.capacity.len());
    let mut spill = Spillover::new(RULES, neighbours.clone());
    for step in 0..100 {
        if step == 10 {
            regions.alive[0] = false;
        }
        spill.step(&regions.loads());
        let routes = if with_spill {
            routes_by_spillover(&regions, &spill)
        } else {
            routes_to_nearest(&regions, &neighbours)
        };
        regions.step(routes);
    }
    regions.failed_count()
}

#[test]
fn spillover_stops_a_chain_of_failures_that_the_nearest_region_would_continue() {
    let regions = || SimulatedRegions::new(vec![1000.0; 6], vec![700.0; 6]);
    assert_eq!(
        run(regions(), false),
        6,
        "700 on top of 700 is more than 1,200: each takes the next one along"
    );
    assert_eq!(
        run(regions(), true),
        1,
        "the others have 500 to spare at the low water and 200 more between the marks"
    );
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000, ..ProptestConfig::default() })]

    /// If the remaining regions have room for all buyers, no other region fails.
    #[test]
    fn no_second_region_fails_if_there_is_room(
        regions in proptest::collection::vec((200.0f64..2000.0, 0.2f64..0.85), 3..8)
    ) {
        let capacity: Vec<f64> = regions.iter().map(|(c, _)| *c).collect();
        let demand: Vec<f64> = regions.iter().map(|(c, part)| c * part).collect();
        prop_assume!(demand.iter().sum::<f64>() <= 0.95 * capacity[1..].iter().sum::<f64>());
        prop_assert_eq!(run(SimulatedRegions::new(capacity, demand), true), 1);
    }

    /// A crowd at one region is distributed until no region is overloaded, and none fails.
    #[test]
    fn a_crowd_at_one_region_is_distributed(
        crowd in 1.0f64..1.15, others in 0.1f64..0.5, n in 3usize..7
    ) {
        let capacity = vec![1000.0; n];
        let mut demand = vec![1000.0 * others; n];
        demand[0] = 1000.0 * crowd;
        let neighbours = neighbours_in_a_row(n);
        let mut regions = SimulatedRegions::new(capacity, demand);
        let mut spill = Spillover::new(RULES, neighbours);
        for _ in 0..60 {
            spill.step(&regions.loads());
            let routes = routes_by_spillover(&regions, &spill);
            regions.step(routes);
        }
        prop_assert_eq!(regions.failed_count(), 0);
        prop_assert!(regions.arrivals.iter().all(|a| *a <= 930.0), "{:?}", regions.arrivals);
    }
}
