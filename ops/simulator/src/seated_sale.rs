//! Sales of numbered seats without faults, in three regions with 90, 5 and 5 % of the buyers. They
//! measure how many seats stay unsold, and whether all regions get equally good ones.

use quota_protocol::{OrderId, SeatSet, Tickets, holder::OrderState, policy::draw_margin};

use crate::{
    arbiter::ArbiterInput,
    random::SeededRandom,
    seat_ranks::SeatRanks,
    seated_concert::{self, DRAW_MS, OPENING_MS, REGIONS},
    simulation::{Event, Simulation, region::QueuedBuyer, seats::random_hall},
};

/// Time between two vitals of a node, which report its draws.
const VITALS_MS: u64 = 2_000;
/// Longest time from the last arrival to the last decision, apart from the holds.
const DECISIONS_MAX_MS: u64 = 120_000;

/// How the buyers come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum SeatDemand {
    /// 100 buyers per 12 seats within 10 s. A fifth of the holds lapse.
    Rush,
    /// One buyer per two seats within five minutes. A fifth of the holds lapse.
    Tight,
    /// The winners of a draw of version 1, who all pay. Its reserves are left out.
    Draw,
}

/// Settings of a sale.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeatedSale {
    /// How the buyers come.
    pub demand: SeatDemand,
    /// Seats of the hall, in blocks of 8 to 26.
    pub seats: u32,
    /// Weights of the orders of one ticket, of two tickets, and so on.
    pub orders: Vec<u64>,
    /// `policy.seat_batch`; by default that of the arbiters.
    pub seat_batch: Option<u32>,
    /// Time that is added to every hold.
    pub hold_ms: u64,
    /// Seats that a draw gives to no winner; by default as many as in a region.
    pub margin: Option<u64>,
    /// Whether long blocks are filled from their middle.
    pub from_middle: bool,
}

impl SeatedSale {
    /// 12,000 seats, and mostly orders of two tickets.
    pub fn new(demand: SeatDemand) -> Self {
        let orders = vec![24, 100, 24, 42, 5, 5];
        let (seat_batch, margin) = (None, None);
        Self { demand, seats: 12_000, orders, seat_batch, hold_ms: 0, margin, from_middle: false }
    }

    /// Runs a sale for each seed.
    pub fn run(&self, seeds: std::ops::Range<u64>) -> SeatedSaleResults {
        let mut results = SeatedSaleResults::default();
        seeds.for_each(|seed| self.run_seed(seed, &mut results));
        results
    }

    fn run_seed(&self, seed: u64, results: &mut SeatedSaleResults) {
        let hall = random_hall(self.seats, 8..=26, seed);
        let is_draw = self.demand == SeatDemand::Draw;
        let mut simulation = match seated_concert::start(&hall, is_draw, self.seat_batch, seed) {
            Ok(simulation) => simulation,
            Err(error) => return results.problems.push(error.to_string()),
        };
        simulation.pays_per_mille = if is_draw { 1_000 } else { 800 };
        simulation.added_hold_ms = self.hold_ms;
        if self.from_middle {
            seated_concert::fill_from_middle(&mut simulation, &hall);
        }

        let buyers = self.plan_buyers(&simulation, &hall, seed);
        if is_draw {
            announce_winners(&mut simulation, &buyers);
        } else {
            for &(region, buyer) in &buyers {
                simulation.schedule(buyer.joined_ms, Event::PlannedBuyer { region, buyer });
            }
            simulation.run_until(buyers.last().map_or(0, |(_, last)| last.joined_ms));
        }

        let until_ms = simulation.now_ms + DECISIONS_MAX_MS + 20 * self.hold_ms;
        while !seated_concert::is_decided(&simulation)
            && simulation.now_ms < until_ms
            && simulation.auditor.problems.is_empty()
        {
            simulation.run_until(simulation.now_ms + 1_000);
        }
        results.add(&simulation, &hall, &buyers, if is_draw { DRAW_MS } else { OPENING_MS });
        let problems = simulation.auditor.problems.iter();
        results.problems.extend(problems.map(|problem| format!("seed {seed}: {problem}")));
    }

    /// The buyers with their regions, in the order of their arrival or of their place in the draw.
    fn plan_buyers(
        &self,
        simulation: &Simulation,
        hall: &SeatSet,
        seed: u64,
    ) -> Vec<(usize, QueuedBuyer)> {
        let seats = hall.count();
        let margin = self.margin.unwrap_or_else(|| draw_margin(hall));
        let (count, from_ms, within_ms, mut tickets_left) = match self.demand {
            SeatDemand::Rush => (seats * 100 / 12, OPENING_MS, 10_000, u64::MAX),
            SeatDemand::Tight => (seats / 2, OPENING_MS, 300_000, u64::MAX),
            SeatDemand::Draw => (seats, 0, seats.min(OPENING_MS), seats.saturating_sub(margin)),
        };

        let (mut random, pool) = (SeededRandom::new(seed ^ 0xB0B), simulation.pools[0]);
        let mut buyers = Vec::new();
        for number in 0..count {
            let is_elsewhere = random.per_mille(100);
            let region = if is_elsewhere { random.between(1, REGIONS as u64 - 1) } else { 0 };
            let quantity = self.random_quantity(&mut random);
            let Some(left) = tickets_left.checked_sub(quantity.get()) else { continue };
            tickets_left = left;
            let order = OrderId::new(u128::from(number) + 1);
            let joined_ms = from_ms + number * within_ms / count;
            buyers.push((region as usize, QueuedBuyer { order, pool, quantity, joined_ms }));
        }
        buyers
    }

    fn random_quantity(&self, random: &mut SeededRandom) -> Tickets {
        let (drawn, mut sum) = (random.below(self.orders.iter().sum()), 0);
        let index = self.orders.iter().position(|weight| {
            sum += weight;
            drawn < sum
        });
        Tickets::from_u32(index.unwrap_or(0) as u32 + 1)
    }
}

/// The regions draw one after the other, and say so in their vitals.
fn announce_winners(simulation: &mut Simulation, winners: &[(usize, QueuedBuyer)]) {
    let first = simulation.random_region();
    for turn in 0..REGIONS {
        simulation.run_until(DRAW_MS + turn as u64 * VITALS_MS);
        let index = (first + turn) % REGIONS;
        for (_, winner) in winners.iter().filter(|(home, _)| *home == index) {
            simulation.regions[index].join_queue(*winner);
        }
        let (region, draw) = (simulation.regions[index].id, simulation.pools[0].concert);
        for arbiter in simulation.arbiters.keys().copied().collect::<Vec<_>>() {
            simulation.send_to_arbiter(arbiter, ArbiterInput::Drawn { region, draw });
        }
    }
}

/// Results of several sales.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SeatedSaleResults {
    /// Unsold seats of each sale.
    pub seats_left: Vec<u64>,
    /// Those of them without an unsold neighbour.
    pub single_seats: Vec<u64>,
    /// Buyers of each sale.
    pub buyers: Vec<u64>,
    /// Those of them who got no hold.
    pub without_seats: Vec<u64>,
    /// Buyers of all sales who got no hold, although unsold adjacent seats fit their order.
    pub passed_over: u64,
    /// Buyers of all sales who neither got a hold nor were rejected.
    pub undecided: u64,
    /// Longest time from the opening or the draw to the last payment.
    pub duration_max_ms: u64,
    /// The quality of the sold seats, in all sales together.
    pub ranks: SeatRanks,
    /// Violations that were found; empty for good runs.
    pub problems: Vec<String>,
}

impl SeatedSaleResults {
    fn add(
        &mut self,
        simulation: &Simulation,
        hall: &SeatSet,
        buyers: &[(usize, QueuedBuyer)],
        began_ms: u64,
    ) {
        let unsold = simulation.unsold_seats(&simulation.pools[0]).unwrap_or_else(|| hall.clone());
        let longest = Tickets::from_u32(unsold.longest_run());
        let (mut sold, mut without_seats) = (Vec::new(), 0);
        for (region, QueuedBuyer { order, quantity, .. }) in buyers {
            let Some(database) = &simulation.regions[*region].database else { continue };
            match database.orders().get(order).zip(database.order_seats().get(order)) {
                Some((known, run)) if known.state == OrderState::Sold => sold.push((*region, *run)),
                Some(_) => {}
                None => {
                    without_seats += 1;
                    self.passed_over += u64::from(*quantity <= longest);
                }
            }
        }

        self.seats_left.push(unsold.count());
        self.single_seats.push(unsold.runs().iter().filter(|run| run.length == 1).count() as u64);
        self.buyers.push(buyers.len() as u64);
        self.without_seats.push(without_seats);
        self.undecided += simulation.regions.iter().map(|it| it.queue.len() as u64).sum::<u64>();
        let duration_ms = simulation.last_sale_ms.saturating_sub(began_ms);
        self.duration_max_ms = self.duration_max_ms.max(duration_ms);
        self.ranks.add_sale(hall, &sold);
    }
}
