//! Properties of the policy, tested on many views.

use proptest::prelude::*;

use super::*;
use crate::{counters::SliceCounters, ids::RegionId, message::QueueDemand, tickets::Tickets};

const REGION_NAMES: [&str; 6] = ["east", "west", "south", "north", "isle", "cape"];

fn region(index: usize) -> RegionId {
    RegionId::new(REGION_NAMES[index]).unwrap()
}

fn tickets(number: u64) -> Tickets {
    Tickets::new(number).unwrap()
}

/// A region that was granted `free + sold` tickets. Its queue asks for pairs, and for a single
/// ticket at the end if `queued` is odd.
fn stock(free: u64, sold: u64, queued: u64, rate_per_min: u64) -> RegionStock {
    let counters = SliceCounters {
        granted: tickets(free + sold),
        held_in: tickets(sold),
        sold: tickets(sold),
        ..SliceCounters::ZERO
    };
    let pairs = (0..queued.div_ceil(2).min(32)).map(|index| (queued - 2 * index).min(2));
    let demand = QueueDemand {
        queued: tickets(queued),
        head_quantities: pairs.map(tickets).collect(),
        rate_per_min: tickets(rate_per_min),
        waited_ms: 0,
        won_seats: None,
        wishes: Vec::new(),
    };
    let granted = counters.granted;
    RegionStock { granted, counters, demand, weight: 1, ..RegionStock::default() }
}

fn view(grantable: u64, stocks: Vec<RegionStock>) -> PoolView {
    let regions = stocks.into_iter().enumerate().map(|(index, stock)| (region(index), stock));
    let regions = regions.collect();
    PoolView { now_ms: 0, grantable: tickets(grantable), at_once: false, regions }
}

fn plan_once(view: &PoolView) -> Vec<PlannedMove> {
    plan_moves(view, &PlannerMemory::default(), &RebalancingPolicy::default()).0
}

fn any_stock() -> impl Strategy<Value = RegionStock> {
    let amounts = (0_u64..3_000, 0_u64..3_000, 0_u64..5_000, 0_u64..10_000);
    (amounts, 0_u64..50, any::<bool>(), any::<bool>()).prop_map(
        |((free, sold, queued, rate_per_min), undelivered, inactive, silent)| {
            let mut stock = stock(free, sold, queued, rate_per_min);
            stock.granted += tickets(undelivered);
            RegionStock { draining: inactive && !silent, silent: inactive && silent, ..stock }
        },
    )
}

/// Regions and a pool between which every move is carried out before the next round.
struct PlannedPool {
    view: PoolView,
    memory: PlannerMemory,
    policy: RebalancingPolicy,
}

impl PlannedPool {
    fn new(view: PoolView) -> Self {
        let (memory, policy) = (PlannerMemory::default(), RebalancingPolicy::default());
        Self { view, memory, policy }
    }

    fn round(&mut self) -> Vec<PlannedMove> {
        let (moves, memory) = plan_moves(&self.view, &self.memory, &self.policy);
        self.memory = memory;
        for planned in &moves {
            let stock = self.view.regions.get_mut(&planned.region()).unwrap();
            match planned {
                PlannedMove::Grant { granted, .. } => {
                    self.view.grantable -= *granted - stock.granted;
                    stock.granted = *granted;
                    stock.counters.granted = *granted;
                }
                PlannedMove::RequestReturn { return_up_to, .. } => {
                    let returned = *return_up_to - stock.counters.returned;
                    assert!(returned <= stock.counters.available());
                    stock.counters.returned = *return_up_to;
                    self.view.grantable += returned;
                }
            }
        }
        self.view.now_ms += self.policy.heartbeat_ms;
        moves
    }

    fn rounds(&mut self, rounds: usize) {
        for _ in 0..rounds {
            self.round();
        }
    }

    /// Sells at most `most` tickets of a region to its queue, and returns how many.
    fn sell(&mut self, region: RegionId, most: u64) -> Tickets {
        let stock = self.view.regions.get_mut(&region).unwrap();
        let sold = stock.counters.available().min(stock.demand.queued).min(tickets(most));
        stock.counters.held_in += sold;
        stock.counters.sold += sold;
        stock.demand.queued -= sold;
        let singles = stock.demand.queued.get().min(32) as usize;
        stock.demand.head_quantities = vec![tickets(1); singles];
        sold
    }

    fn available(&self, index: usize) -> Tickets {
        self.view.regions[&region(index)].counters.available()
    }

    fn available_sum(&self) -> Tickets {
        self.view.regions.values().map(|stock| stock.counters.available()).sum()
    }

    fn granted(&self) -> Vec<u64> {
        (0..self.view.regions.len())
            .map(|index| self.view.regions[&region(index)].granted.get())
            .collect()
    }
}

proptest! {
    #[test]
    fn moves_never_exceed_the_available_tickets(
        grantable in 0_u64..5_000,
        stocks in prop::collection::vec(any_stock(), 1..6),
        rounds in 1_usize..4,
        at_once: bool,
    ) {
        let view = PoolView { at_once, ..view(grantable, stocks) };
        let mut memory = PlannerMemory::default();
        for _ in 0..rounds {
            let (moves, next_memory) = plan_moves(&view, &memory, &RebalancingPolicy::default());
            memory = next_memory;
            let mut granted_sum = Tickets::ZERO;
            for planned in &moves {
                let stock = &view.regions[&planned.region()];
                prop_assert!(!stock.silent, "moves tickets of a silent region: {planned:?}");
                match planned {
                    PlannedMove::Grant { granted, .. } => {
                        prop_assert!(*granted > stock.granted, "{planned:?}");
                        let more = *granted - stock.granted;
                        prop_assert!(!stock.draining || more <= stock.demand.queued, "{planned:?}");
                        granted_sum += more;
                    }
                    PlannedMove::RequestReturn { return_up_to, .. } => {
                        let returned = stock.counters.returned;
                        prop_assert!(*return_up_to > returned, "{planned:?}");
                        let requested = *return_up_to - returned;
                        prop_assert!(requested <= stock.counters.available(), "{planned:?}");
                    }
                }
            }
            prop_assert!(granted_sum <= view.grantable, "{granted_sum} of {}", view.grantable);
            let mut regions = moves.iter().map(PlannedMove::region).collect::<Vec<_>>();
            regions.dedup();
            prop_assert_eq!(regions.len(), moves.len(), "two moves for a region: {:?}", moves);
        }
    }

    #[test]
    fn the_same_view_gives_the_same_plan(
        grantable in 0_u64..5_000,
        stocks in prop::collection::vec(any_stock(), 1..6),
    ) {
        let view = view(grantable, stocks);
        prop_assert_eq!(plan_once(&view), plan_once(&view));
    }

    #[test]
    fn moves_stop_while_demand_is_steady(
        grantable in 0_u64..50_000,
        demands in prop::collection::vec((0_u64..20_000, 0_u64..600, 0_u64..10_000), 2..6),
    ) {
        let stocks = demands.iter().map(|(free, queued, rate)| stock(*free, 0, *queued, *rate));
        let mut pool = PlannedPool::new(view(grantable, stocks.collect()));
        pool.rounds(60);
        let before = pool.view.clone();
        for _ in 0..10 {
            let moves = pool.round();
            prop_assert!(moves.is_empty(), "still moves after 60 rounds: {moves:?} in {before:?}");
        }
    }

    #[test]
    fn no_region_returns_tickets_and_gets_them_again_while_sales_are_steady(
        grantable in 5_000_u64..50_000,
        rates in prop::collection::vec(1_u64..40, 2..6),
    ) {
        // In each round as many tickets are requested as sold.
        let stocks = rates.iter().map(|rate| stock(0, 0, 10 * rate, 60 * rate)).collect();
        let mut pool = PlannedPool::new(view(grantable, stocks));
        let mut last_return = std::collections::BTreeMap::new();
        for round in 0..100_u64 {
            for planned in pool.round() {
                let region = planned.region();
                if matches!(planned, PlannedMove::RequestReturn { .. }) {
                    last_return.insert(region, round);
                    continue;
                }
                let returned = last_return.get(&region).is_some_and(|last| round - last <= 10);
                prop_assert!(!returned, "{region} in round {round}: {:?}", pool.view);
            }
            for (index, rate) in rates.iter().enumerate() {
                let sold = pool.sell(region(index), *rate);
                pool.view.regions.get_mut(&region(index)).unwrap().demand.queued += sold;
            }
            if pool.view.grantable + pool.available_sum() < tickets(200 * rates.len() as u64) {
                break;
            }
        }
    }

    #[test]
    fn a_region_with_a_queue_gets_the_idle_tickets_of_others(
        free in prop::collection::vec(1_u64..3_000, 1..5),
        queued in 1_u64..4_000,
    ) {
        let mut stocks = free.iter().map(|free| stock(*free, 0, 0, 0)).collect::<Vec<_>>();
        stocks.push(stock(0, 0, queued, 0));
        let buying = region(free.len());
        let mut pool = PlannedPool::new(view(0, stocks));
        let mut rounds_without_sale = 0;
        for _ in 0..2_000 {
            pool.round();
            let sold = pool.sell(buying, 500);
            rounds_without_sale = if sold.is_zero() { rounds_without_sale + 1 } else { 0 };
            let idle = pool.available_sum();
            let queue = pool.view.regions[&buying].demand.queued;
            if queue.is_zero() || (idle + pool.view.grantable).is_zero() {
                return Ok(());
            }
            prop_assert!(rounds_without_sale <= 3, "no sale although {idle} tickets are idle");
        }
        prop_assert!(false, "still selling after 2,000 rounds: {:?}", pool.view);
    }
}

#[test]
fn before_the_sale_each_region_gets_two_batches() {
    let mut view = view(100_000, vec![stock(0, 0, 0, 0); 3]);
    view.regions.get_mut(&region(0)).unwrap().weight = 2;
    let mut pool = PlannedPool::new(view);
    pool.rounds(5);
    assert_eq!(pool.granted(), [400, 400, 400]);
}

#[test]
fn a_region_of_weight_zero_gets_tickets_only_for_its_demand() {
    let mut view = view(100_000, vec![stock(0, 0, 0, 0); 2]);
    view.regions.get_mut(&region(0)).unwrap().weight = 0;
    let mut pool = PlannedPool::new(view);
    pool.rounds(5);
    assert_eq!(pool.granted(), [0, 400]);
    pool.view.regions.get_mut(&region(0)).unwrap().demand = stock(0, 0, 20, 600).demand;
    pool.round();
    assert!(pool.granted()[0] >= 20, "{:?}", pool.view);
}

#[test]
fn a_draining_region_without_a_queue_is_asked_for_everything() {
    let draining = RegionStock { draining: true, ..stock(70, 30, 0, 100) };
    let moves = plan_once(&view(10, vec![draining, stock(5, 0, 0, 0)]));
    let request = PlannedMove::RequestReturn { region: region(0), return_up_to: tickets(70) };
    assert!(moves.contains(&request), "{moves:?}");
}

#[test]
fn a_draining_region_gets_tickets_for_its_whole_queue_and_keeps_none() {
    // With plenty of tickets, and when all are in another region.
    for (grantable, elsewhere) in [(5_000, 0), (0, 900)] {
        let draining = RegionStock { draining: true, ..stock(0, 30, 700, 6_000) };
        let mut pool = PlannedPool::new(view(grantable, vec![draining, stock(elsewhere, 0, 0, 0)]));
        for _ in 0..100 {
            pool.round();
            pool.sell(region(0), 500);
        }
        assert_eq!(pool.view.regions[&region(0)].demand.queued, Tickets::ZERO, "{:?}", pool.view);
        assert_eq!(pool.available(0), Tickets::ZERO, "{:?}", pool.view);
    }
}

#[test]
fn single_tickets_of_two_regions_are_combined_for_a_pair() {
    let mut stocks = vec![stock(1, 9, 2, 0); 2];
    for stock in &mut stocks {
        stock.demand.head_quantities = vec![tickets(2)];
    }
    let mut pool = PlannedPool::new(view(0, stocks));
    pool.rounds(4);
    assert!((0..2).any(|index| pool.available(index) == tickets(2)), "{:?}", pool.view);
}

#[test]
fn tickets_are_combined_for_a_large_request_long_before_the_end() {
    let mut stocks = vec![stock(50, 9, 60, 0), stock(50, 9, 70, 0)];
    for (stock, quantity) in stocks.iter_mut().zip([60, 70]) {
        stock.demand.head_quantities = vec![tickets(quantity)];
    }
    let mut pool = PlannedPool::new(view(0, stocks));
    pool.policy.batch = tickets(10);
    let served = (0..4).any(|_| {
        pool.round();
        let mut stocks = pool.view.regions.values();
        stocks.any(|stock| stock.counters.available() >= stock.demand.head_quantities[0])
    });
    assert!(served, "{:?}", pool.view);
}

#[test]
fn near_the_end_waiting_buyers_come_before_reserves() {
    // Two regions wait for a pair each. The third has 100 tickets that nobody there asks for.
    let mut stocks = vec![stock(0, 0, 2, 600), stock(0, 0, 2, 0), stock(100, 0, 0, 0)];
    (stocks[0].demand.waited_ms, stocks[1].demand.waited_ms) = (9_000, 8_000);
    let moves = plan_once(&view(10, stocks));
    let granted = |index| {
        let grant = moves.iter().find_map(|planned| match planned {
            PlannedMove::Grant { region: id, granted } if *id == region(index) => Some(*granted),
            _ => None,
        });
        grant.unwrap_or_default()
    };
    assert!(granted(0) >= tickets(2) && granted(1) >= tickets(2), "{moves:?}");
    assert_eq!(granted(0) + granted(1), tickets(10), "{moves:?}");
}

#[test]
fn near_the_end_the_longest_waiting_buyers_come_first_in_any_region() {
    // Four tickets are left for a long queue in one region and one buyer in each of two others.
    let mut stocks = vec![stock(0, 90, 400, 9_000), stock(0, 9, 2, 60), stock(0, 9, 2, 60)];
    for (stock, waited_ms) in stocks.iter_mut().zip([1_000, 1_200, 300]) {
        stock.demand.waited_ms = waited_ms;
    }
    let grant =
        |index, granted| PlannedMove::Grant { region: region(index), granted: tickets(granted) };
    let mut expected = [grant(0, 92), grant(1, 11)];
    expected.sort();
    assert_eq!(plan_once(&view(4, stocks)), expected);
}

#[test]
fn near_the_end_spare_tickets_go_where_buyers_are_expected() {
    // The second region has far more than its demand; the first will soon have nothing.
    let mut stocks = vec![stock(30, 90, 10, 5_400), stock(200, 9, 0, 600)];
    stocks[0].demand.waited_ms = 10;
    let mut pool = PlannedPool::new(view(0, stocks));
    pool.rounds(3);
    assert!(pool.available(0) > tickets(180), "{:?}", pool.view);
    assert!(pool.available(1) > tickets(10), "{:?}", pool.view);
}
