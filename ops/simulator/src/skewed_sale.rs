//! A sale without faults in which most buyers come to one region. It is compared with a sale to the
//! same buyers from one region that holds all tickets. Times are virtual, so the results measure
//! the protocol and not the machine.

use quota_protocol::{OrderId, PoolId, Tickets};

use crate::{
    SimulationSettings,
    random::SeededRandom,
    simulation::{Event, Simulation, SimulationStart, region::QueuedBuyer},
};

/// Opening of the sale, when all regions are registered and have their first tickets.
const OPENING_MS: u64 = 10_000;
/// Time during which buyers arrive.
const ARRIVALS_MS: u64 = 20_000;
/// Time between two measurements of starving regions.
const SAMPLE_MS: u64 = 50;

#[derive(Clone, Debug, PartialEq)]
pub struct SaleResult {
    /// Time from the opening to the last sale.
    pub sold_out_ms: u64,
    /// Tickets that were not sold.
    pub unsold: u64,
    /// Longest time that a region had too few tickets for any of its buyers, while one other region
    /// constantly had enough that its own buyers did not need.
    pub starved_max_ms: u64,
    /// The same, but the region with enough tickets may change. This happens in a fair sale too,
    /// because released tickets go to the buyers who have waited longest.
    pub passed_over_max_ms: u64,
    /// Odds in each region. With one pool, the regions to which the buyers would have come.
    pub odds: Vec<BuyerOdds>,
    /// Violations that were found; empty for a good run.
    pub problems: Vec<String>,
}

/// How many buyers of a region were offered tickets. In all regions buyers arrive over the same
/// time, ask for the same quantities and pay equally often, so only the supply makes a difference.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BuyerOdds {
    /// Buyers who came.
    pub came: usize,
    /// Buyers who got a hold, whether or not they paid.
    pub offered: usize,
}

impl BuyerOdds {
    /// Part of the buyers who were offered tickets.
    pub(crate) fn offered_part(&self) -> f64 {
        self.offered as f64 / self.came as f64
    }
}

impl std::ops::AddAssign for BuyerOdds {
    fn add_assign(&mut self, other: Self) {
        self.came += other.came;
        self.offered += other.offered;
    }
}

/// Difference between the best and the worst region's odds, as a part of the mean over all buyers.
/// With few buyers, much of it is chance: see [`odds_error`].
pub fn odds_spread(regions: &[BuyerOdds]) -> f64 {
    let mut all = BuyerOdds::default();
    let (mut worst, mut best) = (f64::MAX, 0.0_f64);
    for odds in regions.iter().filter(|odds| odds.came > 0) {
        all += *odds;
        (worst, best) = (worst.min(odds.offered_part()), best.max(odds.offered_part()));
    }
    (best - worst) / all.offered_part()
}

/// Standard error of the odds over several sales, as a part of their mean, for the median region.
pub fn odds_error(sales: &[Vec<BuyerOdds>]) -> f64 {
    let count = sales.len() as f64;
    let regions = sales.first().map_or(0, Vec::len);
    let mut errors = Vec::with_capacity(regions);
    for region in 0..regions {
        let parts = sales.iter().map(|sale| sale[region].offered_part());
        let parts = parts.filter(|part| part.is_finite());
        let mean = parts.clone().sum::<f64>() / count;
        let squares = parts.map(|part| (part - mean).powi(2)).sum::<f64>();
        errors.push((squares / (count - 1.0) / count).sqrt() / mean);
    }
    errors.sort_by(f64::total_cmp);
    errors[regions / 2]
}

/// Sells `tickets` to buyers who ask for twice as many. Of 1,000 buyers, `skew_per_mille` come to
/// the first of `regions`. With `one_pool`, the same buyers come at the same times to a single
/// region that holds all tickets.
pub fn run_skewed_sale(
    regions: usize,
    tickets: u32,
    skew_per_mille: u64,
    one_pool: bool,
    seed: u64,
) -> SaleResult {
    let selling_regions = if one_pool { 1 } else { regions };
    let settings = SimulationSettings {
        regions: selling_regions,
        tickets,
        chaos_ms: 0,
        people: 0,
        limit_defect: None,
    };
    let batch = if one_pool { tickets } else { (tickets / 50).max(4) };
    let mut simulation = Simulation::start(settings, SimulationStart::new(batch), seed, false);
    simulation.avoid_faults();
    let buyers = plan_buyers(regions, tickets, skew_per_mille, seed);
    let pool = simulation.pools[0];
    for PlannedBuyer { home, order, quantity, joined_ms } in &buyers {
        let region = if one_pool { 0 } else { *home };
        let (order, quantity, joined_ms) = (*order, *quantity, *joined_ms);
        let buyer = QueuedBuyer { order, pool, quantity, joined_ms };
        simulation.schedule(joined_ms, Event::PlannedBuyer { region, buyer });
    }
    simulation.run_until(OPENING_MS);
    let mut starvation = Starvation::new(selling_regions);
    for _ in 0..(ARRIVALS_MS + 60_000) / SAMPLE_MS {
        simulation.run_until(simulation.now_ms + SAMPLE_MS);
        starvation.measure(&simulation, &pool);
        let databases = simulation.regions.iter().filter_map(|region| region.database.as_ref());
        let sold = databases.map(|database| database.counters(&pool).sold).sum::<Tickets>();
        if sold == simulation.total {
            break;
        }
    }
    let mut odds = vec![BuyerOdds::default(); regions];
    for PlannedBuyer { home, order, .. } in &buyers {
        let mut databases = simulation.regions.iter().filter_map(|region| region.database.as_ref());
        let offered = databases.any(|database| database.orders().contains_key(order));
        odds[*home] += BuyerOdds { came: 1, offered: usize::from(offered) };
    }
    let issuer_pool = simulation.state().and_then(|state| state.issuer().pools().get(&pool));
    let unallocated = issuer_pool.map(|pool| pool.unallocated).unwrap_or_default();
    let available = simulation.regions.iter().map(|region| region.available(&pool));
    SaleResult {
        sold_out_ms: simulation.last_sale_ms.saturating_sub(OPENING_MS),
        unsold: (unallocated + available.sum()).get(),
        starved_max_ms: starvation.starved_max_ms,
        passed_over_max_ms: starvation.passed_over_max_ms,
        odds,
        problems: simulation.auditor.problems,
    }
}

struct PlannedBuyer {
    /// Region to which the buyer comes.
    home: usize,
    order: OrderId,
    quantity: Tickets,
    joined_ms: u64,
}

/// Plans buyers who ask for twice as many tickets as there are. The arrival time is divided into as
/// many parts as a region has buyers, and each buyer arrives at a random moment of one part. So
/// with a single queue, all regions would have the same odds.
fn plan_buyers(regions: usize, tickets: u32, skew_per_mille: u64, seed: u64) -> Vec<PlannedBuyer> {
    let mut random = SeededRandom::new(seed ^ 0xA11);
    let mut queues = vec![Vec::new(); regions];
    let (mut requested, mut last_order) = (0, 0);
    while requested < u64::from(tickets) * 2 {
        let is_skewed = random.per_mille(skew_per_mille);
        let home = if is_skewed { 0 } else { random.below(regions as u64) as usize };
        let quantity = random.between(1, 4);
        requested += quantity;
        last_order += 1;
        queues[home].push((OrderId::new(last_order), Tickets::from_u32(quantity as u32)));
    }
    let mut buyers = Vec::new();
    for (home, queue) in queues.into_iter().enumerate() {
        let part_ms = ARRIVALS_MS as f64 / queue.len() as f64;
        for (position, (order, quantity)) in queue.into_iter().enumerate() {
            let moment = random.below(1_000) as f64 / 1_000.0;
            let joined_ms = OPENING_MS + (part_ms * (position as f64 + moment)) as u64;
            buyers.push(PlannedBuyer { home, order, quantity, joined_ms });
        }
    }
    buyers
}

/// Measures how long regions have starved.
struct Starvation {
    /// For each region, how long each other region has had tickets for it.
    by_donor_ms: Vec<Vec<u64>>,
    /// For each region, how long any other region has had tickets for it.
    by_any_donor_ms: Vec<u64>,
    starved_max_ms: u64,
    passed_over_max_ms: u64,
}

impl Starvation {
    fn new(regions: usize) -> Self {
        Self {
            by_donor_ms: vec![vec![0; regions]; regions],
            by_any_donor_ms: vec![0; regions],
            starved_max_ms: 0,
            passed_over_max_ms: 0,
        }
    }

    /// Call this every [`SAMPLE_MS`].
    fn measure(&mut self, simulation: &Simulation, pool: &PoolId) {
        let (mut unserved, mut idle) = (Vec::new(), Vec::new());
        for region in &simulation.regions {
            let available = region.available(pool);
            let quantities = || region.queue.iter().map(|buyer| buyer.quantity);
            unserved.push(quantities().min().filter(|least| available < *least));
            idle.push(available.saturating_sub(quantities().sum()));
        }
        let extend = |since_ms: &mut u64, starves: bool| {
            *since_ms = if starves { *since_ms + SAMPLE_MS } else { 0 };
            *since_ms
        };
        for (region, unserved) in unserved.into_iter().enumerate() {
            let mut has_donor = false;
            for (donor, idle) in idle.iter().enumerate() {
                let starves = donor != region && unserved.is_some_and(|least| *idle >= least);
                has_donor |= starves;
                let starved_ms = extend(&mut self.by_donor_ms[region][donor], starves);
                self.starved_max_ms = self.starved_max_ms.max(starved_ms);
            }
            let passed_over_ms = extend(&mut self.by_any_donor_ms[region], has_donor);
            self.passed_over_max_ms = self.passed_over_max_ms.max(passed_over_ms);
        }
    }
}
