//! Gates in three regions for half an hour of virtual time: the planner of their places, together
//! with the rule by which each region admits.

use std::collections::VecDeque;
use std::ops::Range;

use quota_protocol::message::QueueDemand;
use quota_protocol::policy::{PlannedMove, PoolView, RebalancingPolicy, RegionStock, plan_gate};
use quota_protocol::{RegionId, SliceCounters, Tickets};
use sale::gate::GatePlaces;

const REGIONS: [&str; 3] = ["east", "south", "west"];
const STEP_MS: u64 = 100;
const MINUTE_MS: u64 = 60_000;
const VISIT_MS: u64 = 3 * MINUTE_MS;
const END_MS: u64 = 30 * MINUTE_MS;

fn tickets(number: u64) -> Tickets {
    Tickets::new(number).unwrap()
}

/// Visitors of a region who arrive evenly.
struct Crowd {
    region: usize,
    visitors: u64,
    during_ms: Range<u64>,
}

#[derive(Default)]
struct Scenario {
    capacity: u64,
    admit_per_min: u32,
    crowds: Vec<Crowd>,
    /// While the first region has no contact.
    cut_ms: Range<u64>,
    /// When the capacity is halved.
    halved_at_ms: Option<u64>,
}

#[derive(Debug, Clone, Copy)]
struct Admission {
    region: usize,
    arrived_ms: u64,
    at_ms: u64,
}

#[derive(Default)]
struct Region {
    arrivals_ms: VecDeque<u64>,
    visit_ends_ms: VecDeque<u64>,
    capacity: u64,
    granted: u64,
    returned: u64,
    return_up_to: u64,
    admitted_until_us: Option<i64>,
}

impl Region {
    fn slice(&self) -> u64 {
        self.granted - self.returned
    }

    fn waiting(&self, now_ms: u64) -> usize {
        self.arrivals_ms.partition_point(|at_ms| *at_ms <= now_ms)
    }

    /// Returns the arrival times of the admitted visitors.
    fn admit(&mut self, admit_per_min: u32, now_ms: u64) -> Vec<u64> {
        self.visit_ends_ms.retain(|ends_ms| *ends_ms > now_ms);
        let places = GatePlaces {
            capacity: self.capacity,
            admit_per_min,
            slice: self.slice(),
            visits: self.visit_ends_ms.len() as u64,
            owed: self.return_up_to.saturating_sub(self.returned),
            admitted_until_us: self.admitted_until_us,
        };
        let now_us = now_ms as i64 * 1_000;
        let visits = self.waiting(now_ms).min(places.admissions(now_us) as usize);
        if visits > 0 {
            self.admitted_until_us = Some(places.after_admitting(visits as u64, now_us));
        }
        self.visit_ends_ms.extend(std::iter::repeat_n(now_ms + VISIT_MS, visits));
        self.arrivals_ms.drain(..visits).collect()
    }

    /// Takes the leader's answer like a node's SQL, and reports.
    fn exchange(&mut self, stock: &mut RegionStock, return_up_to: u64, now_ms: u64) {
        let (before, now_us) = (self.slice() as i64, now_ms as i64 * 1_000);
        if std::mem::replace(&mut self.granted, stock.granted.get()) < self.granted {
            let slice = self.slice() as i64;
            let shrink = |until_us| now_us - (now_us - until_us) * before / slice;
            self.admitted_until_us = self.admitted_until_us.map(shrink);
        }
        self.return_up_to = return_up_to;
        let free = self.slice() - self.visit_ends_ms.len() as u64;
        self.returned += return_up_to.saturating_sub(self.returned).min(free);

        let (granted, returned) = (tickets(self.granted), tickets(self.returned));
        stock.counters = SliceCounters { granted, returned, ..SliceCounters::ZERO };
        let waited_ms = self.arrivals_ms.front().map_or(0, |at_ms| now_ms.saturating_sub(*at_ms));
        let queued = tickets(self.waiting(now_ms) as u64);
        stock.demand = QueueDemand { queued, waited_ms, ..QueueDemand::default() };
    }
}

/// Plans once, and returns the requested returns of each region.
fn plan(view: &mut PoolView, total: &mut Tickets, capacity: u64) -> [u64; 3] {
    let slices = view.regions.values().map(|stock| stock.granted - stock.counters.returned);
    view.grantable = total.checked_sub(slices.sum()).expect("more places than the pool has");
    let plan = plan_gate(view, *total, tickets(capacity), &RebalancingPolicy::default());
    *total = plan.total;

    let mut requested = [0; 3];
    for planned in plan.moves {
        let at = view.regions.keys().position(|region| *region == planned.region()).unwrap();
        match planned {
            PlannedMove::RequestReturn { return_up_to, .. } => requested[at] = return_up_to.get(),
            PlannedMove::Grant { region, granted } => {
                view.regions.get_mut(&region).unwrap().granted = granted;
            }
        }
    }
    requested
}

fn run(scenario: &Scenario) -> Vec<Admission> {
    let mut regions: [Region; 3] = Default::default();
    for Crowd { region, visitors, during_ms: Range { start, end } } in &scenario.crowds {
        let arrivals_ms = &mut regions[*region].arrivals_ms;
        arrivals_ms.extend((0..*visitors).map(|n| start + (end - start) * n / visitors));
        arrivals_ms.make_contiguous().sort_unstable();
    }
    let stock = RegionStock { weight: 1, ..RegionStock::default() };
    let stocks = REGIONS.map(|name| (name.parse::<RegionId>().unwrap(), stock.clone()));
    let mut view = PoolView { regions: stocks.into(), ..PoolView::default() };
    let (mut total, mut admissions) = (tickets(scenario.capacity), Vec::new());

    for now_ms in (0..END_MS).step_by(STEP_MS as usize) {
        let is_halved = scenario.halved_at_ms.is_some_and(|at_ms| at_ms <= now_ms);
        let capacity = scenario.capacity / if is_halved { 2 } else { 1 };
        let requested = plan(&mut view, &mut total, capacity);
        for (at, (region, stock)) in regions.iter_mut().zip(view.regions.values_mut()).enumerate() {
            stock.silent = at == 0 && scenario.cut_ms.contains(&now_ms);
            stock.demand.waited_ms += STEP_MS;
            if stock.silent && now_ms >= scenario.cut_ms.start + 10_000 {
                region.return_up_to = 0;
            }
            let phase = (now_ms / STEP_MS + 3 * at as u64) % 10;
            if phase == 0 && !stock.silent {
                region.capacity = capacity;
                region.exchange(stock, requested[at], now_ms);
            } else if phase == 5 {
                let admitted = region.admit(scenario.admit_per_min, now_ms).into_iter();
                let admission = |arrived_ms| Admission { region: at, arrived_ms, at_ms: now_ms };
                admissions.extend(admitted.map(admission));
            }
        }
    }

    let rate = u64::from(scenario.admit_per_min);
    assert!(most_within(&admissions, VISIT_MS) <= scenario.capacity);
    assert!(most_within(&admissions, MINUTE_MS) <= rate + rate / 20 + REGIONS.len() as u64);
    admissions
}

fn most_within(admissions: &[Admission], period_ms: u64) -> u64 {
    let from = |(n, first): (usize, &Admission)| {
        admissions[n..].partition_point(|it| it.at_ms < first.at_ms + period_ms) as u64
    };
    admissions.iter().enumerate().map(from).max().unwrap_or(0)
}

fn crowd(region: usize, visitors: u64, during_s: Range<u64>) -> Crowd {
    Crowd { region, visitors, during_ms: during_s.start * 1_000..during_s.end * 1_000 }
}

fn opening() -> Vec<Crowd> {
    vec![crowd(0, 18_000, 10..15), crowd(1, 1_000, 10..15), crowd(2, 1_000, 10..15)]
}

#[test]
fn an_opening_uses_the_capacity_or_the_rate_and_serves_all_regions_alike() {
    for (capacity, admit_per_min) in [(100, 60), (100, 6_000), (10_000, 100), (10, 2), (900, 300)] {
        let admissions =
            run(&Scenario { capacity, admit_per_min, crowds: opening(), ..Default::default() });
        let possible = (capacity * END_MS / VISIT_MS).min(u64::from(admit_per_min) * 30);
        let all = admissions.len() as u64;
        assert!(all * 100 >= possible * 90, "{capacity} {admit_per_min}: {all} of {possible}");

        // The places that a region has at the opening are used at once.
        let later: Vec<_> = admissions.iter().filter(|it| it.at_ms > 2 * VISIT_MS).collect();
        let small = later.iter().filter(|it| it.region > 0).count();
        let percent = small * 100 / later.len();
        assert!((5..=15).contains(&percent), "{capacity} {admit_per_min}: {percent} %");
    }
}

#[test]
fn a_region_with_all_places_gives_them_to_earlier_visitors_elsewhere() {
    let crowds = vec![crowd(0, 300, 0..20), crowd(2, 200, 60..80), crowd(0, 5_000, 120..140)];
    let admissions =
        run(&Scenario { capacity: 100, admit_per_min: 600, crowds, ..Default::default() });
    let of_crowd = |from_s: u64| {
        let arrived = from_s * 1_000..(from_s + 20) * 1_000;
        let visitors = admissions.iter().filter(|it| arrived.contains(&it.arrived_ms));
        visitors.map(|it| it.at_ms).collect::<Vec<_>>()
    };
    let (first, second, third) = (of_crowd(0), of_crowd(60), of_crowd(120));
    assert_eq!((first.len(), second.len()), (300, 200));
    assert!(first[299] <= second[0] && second[199] <= third[0] + 10_000, "{second:?} {third:?}");
}

#[test]
fn visitors_below_capacity_and_rate_hardly_wait() {
    let crowds = vec![crowd(0, 600, 5..1_700), crowd(1, 100, 5..1_700), crowd(2, 10, 5..1_700)];
    let admissions =
        run(&Scenario { capacity: 100, admit_per_min: 60, crowds, ..Default::default() });
    let longest_ms = admissions.iter().map(|it| it.at_ms - it.arrived_ms).max().unwrap();
    assert!(admissions.len() == 710 && longest_ms < 15_000, "{longest_ms} ms");
}

#[test]
fn both_sides_of_a_cut_go_on_within_capacity_and_rate() {
    let crowds = vec![crowd(0, 5_000, 10..15), crowd(1, 5_000, 10..15), crowd(2, 500, 200..900)];
    let cut_ms = 5 * MINUTE_MS..20 * MINUTE_MS;
    let scenario =
        Scenario { capacity: 100, admit_per_min: 30, crowds, cut_ms, halved_at_ms: None };
    let admissions = run(&scenario);
    for region in [0, 1] {
        let in_cut = |it: &&Admission| it.region == region && scenario.cut_ms.contains(&it.at_ms);
        assert!(admissions.iter().filter(in_cut).count() > 200, "{region}");
    }
}

#[test]
fn after_the_capacity_is_lowered_nobody_is_admitted_above_it() {
    let (at_ms, crowds) = (10 * MINUTE_MS, opening());
    let scenario = Scenario { capacity: 100, admit_per_min: 60, crowds, ..Default::default() };
    let admissions = run(&Scenario { halved_at_ms: Some(at_ms), ..scenario });
    let later = admissions.partition_point(|it| it.at_ms < at_ms + 2_000);
    let at_once = |n: usize| {
        n + 1 - admissions.partition_point(|it| it.at_ms + VISIT_MS <= admissions[n].at_ms)
    };
    assert_eq!((later..admissions.len()).map(at_once).max(), Some(50));
}
