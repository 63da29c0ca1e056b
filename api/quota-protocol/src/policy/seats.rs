//! The arbiters' half of the policy for numbered seats: which seats a region gets.
//!
//! [`plan_moves`] decides how many, but sees only the runs that every waiting region can use.
//! Buyers who come at the same time should get equally good seats in all regions. So regions hold
//! only a small part of the hall, a rush gets the hall in portions, and the grants of one plan take
//! turns at the best runs. [`super::seats_to_return`] is the regions' half.
//!
//! A region seats an order at the low end of its own piece of a run. So a run is cut only for
//! buyers who wait, never for a reserve or a return: their orders would split the run.

use std::{cmp::Reverse, collections::BTreeMap};

use super::{
    PlannedMove, PlannerMemory, PoolView, RebalancingPolicy, RegionStock, plan_moves,
    seat_returns::{run_length, smallest_request},
};
use crate::{SeatRun, SeatSet, ids::RegionId, limits::SEAT_PORTIONS, tickets::Tickets};

/// The seats of a pool as the planner sees them.
#[derive(Clone, Copy, Debug)]
pub struct SeatSupply<'a> {
    /// The seats that [`PoolView::grantable`] counts.
    pub grantable: &'a SeatSet,
    /// Number of all seats.
    pub total: Tickets,
    /// All regions have reported their winners of a draw. No report lags behind its queue then, so
    /// all queues are served at once.
    pub is_drawn: bool,
}

/// The moves of a pool with seats.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SeatMoves {
    /// Grants and requests for returns, at most one for each region.
    pub moves: Vec<PlannedMove>,
    /// The seats that each grant adds. No seat is in two of them.
    pub seats: BTreeMap<RegionId, SeatSet>,
    /// Time until the next plan, in which the regions can report their queues again.
    pub pause_ms: u64,
}

/// Like [`plan_moves`], for a pool with seats. Reads no run while nobody waits and nothing moves.
pub fn plan_seat_moves(
    view: &PoolView,
    supply: SeatSupply<'_>,
    memory: &PlannerMemory,
    policy: &RebalancingPolicy,
) -> (SeatMoves, PlannerMemory) {
    let policy = &RebalancingPolicy { batch: policy.seat_batch, ..policy.clone() };
    let reporting = view.regions.iter().filter(|(_, stock)| !stock.silent);
    let mut shares: Vec<_> = reporting.map(|(id, stock)| RegionShare::new(*id, stock)).collect();
    shares.sort_by_key(|share| Reverse(share.stock.demand.waited_ms));
    let one_batch_each = policy.batch.get().saturating_mul(shares.len() as u64);
    let portion = (supply.total.get() / SEAT_PORTIONS).max(one_batch_each.saturating_mul(2));

    let shortest = shares.iter().filter_map(|share| share.least).max().unwrap_or(1);
    let useful_runs = || supply.grantable.runs().iter().filter(|run| run.length >= shortest);
    let useful = match shortest {
        1 => view.grantable,
        _ => useful_runs().map(|run| Tickets::from_u32(run.length)).sum(),
    };
    let (moves, memory) = plan_moves(&counted_view(view, useful, portion, policy), memory, policy);
    // Whole runs seldom match the targets, so regions without buyers would trade them forever.
    let needs_returns = view.at_once || shares.iter().any(RegionShare::has_run_out);
    shares.iter_mut().for_each(|share| share.follow(&moves, needs_returns));

    let is_plenty = useful.get() >= one_batch_each;
    let room = if supply.is_drawn { useful.get() } else { useful.get().min(portion) };
    let is_rush = is_plenty && serve_queues(&mut shares, room);
    if shares.iter().any(|share| share.least.is_some()) {
        let longest = supply.grantable.longest_run();
        shares.iter_mut().for_each(|share| share.want_only_what_fits(longest));
    }

    // A cut run may leave seats that no order fits, so queues get whole runs while there are many.
    let wanted: u64 = shares.iter().map(|share| share.wanted).sum();
    let keeps_runs_whole = useful.get() >= wanted.saturating_add(one_batch_each.saturating_mul(2));
    let slack = if keeps_runs_whole { run_length(policy.batch).saturating_mul(2) } else { 0 };
    if keeps_runs_whole && !is_rush {
        let skipped_max = supply.total.get() / SEAT_PORTIONS * 2;
        place_reserves(&mut shares, skipped_max.min((useful.get() - wanted) / 2));
    }
    let queued: u64 = shares.iter().map(|share| share.missing_for_wait(0)).sum();
    let reserve_max = useful.get().saturating_sub(queued) / shares.len().max(1) as u64;
    deal(supply.grantable, RunLengths { shortest, slack, reserve_max }, &mut shares);
    if !is_plenty {
        deal_rest(supply.grantable, &mut shares);
        collect_spare_seats(&mut shares, view.grantable);
    }

    let pause_ms = if is_rush && room < useful.get() { policy.round_trip_ms } else { 0 };
    (SeatMoves { pause_ms, ..moves_of(shares) }, memory)
}

/// The seats of a tier that a draw gives to no winner, so that the winners' parties fit the runs.
/// The draw's reserves get them. Parties of four leave the most seats of a run unused.
///
/// Only for terms of version 1, which a region seals beside one of release 0.1.2. Never change it.
pub fn draw_margin(seats: &SeatSet) -> u64 {
    let margin = |run: &SeatRun| match run.length {
        0..=2 => 0,
        3 => 1,
        length => u64::from(length % 4).clamp(1, 2),
    };
    seats.runs().iter().map(margin).sum()
}

/// The view for the planner. It gives a region what it sells within the autonomy target, so the
/// rates are lowered until that is one portion in all regions together.
fn counted_view(
    view: &PoolView,
    grantable: Tickets,
    portion: u64,
    policy: &RebalancingPolicy,
) -> PoolView {
    let mut view = PoolView { grantable, ..view.clone() };
    let within_ms = policy.round_trip_ms + policy.heartbeat_ms + policy.autonomy_target_ms;
    let per_min_max = portion.saturating_mul(60_000) / within_ms.max(1);
    let rates = view.regions.values().map(|stock| stock.demand.rate_per_min.get());
    let rates: Vec<u64> = rates.collect();
    let per_min = Tickets::new(per_min_max.min(rates.iter().sum())).unwrap_or_default();
    for (stock, rate) in view.regions.values_mut().zip(per_min.split_by_weight(&rates)) {
        stock.demand.rate_per_min = rate;
    }
    view
}

/// A region that reports, and its part in one plan.
struct RegionShare<'a> {
    id: RegionId,
    stock: &'a RegionStock,
    /// Available seats, including grants that have not arrived yet.
    free: u64,
    /// The smallest request; `None` if nobody waits.
    least: Option<u32>,
    /// Seats that the region should get.
    wanted: u64,
    /// The best seats of the pool that it leaves to others.
    skipped: u64,
    runs: Vec<SeatRun>,
    /// Seats in `runs`.
    dealt: u64,
    return_up_to: Option<Tickets>,
}

impl<'a> RegionShare<'a> {
    fn new(id: RegionId, stock: &'a RegionStock) -> Self {
        let undelivered = stock.granted.saturating_sub(stock.counters.granted);
        let free = (stock.counters.available() + undelivered).get();
        let least = smallest_request(&stock.demand);
        Self {
            id,
            stock,
            free,
            least,
            wanted: 0,
            skipped: 0,
            runs: Vec::new(),
            dealt: 0,
            return_up_to: None,
        }
    }

    /// Takes the region's move from the planner.
    fn follow(&mut self, moves: &[PlannedMove], needs_returns: bool) {
        match moves.iter().find(|planned| planned.region() == self.id) {
            Some(PlannedMove::Grant { granted, .. }) => {
                self.wanted = (*granted - self.stock.granted).get();
            }
            Some(PlannedMove::RequestReturn { .. }) if needs_returns || self.stock.draining => {
                self.ask_for_spare_seats();
            }
            _ => {}
        }
    }

    /// Asks for all free seats, because any other number may cut a run at a node of 0.1.3. The
    /// region keeps those that its queue needs. It takes a grant before it returns seats, so the
    /// request waits for that.
    fn ask_for_spare_seats(&mut self) {
        let (returned, available) = (self.stock.counters.returned, self.stock.counters.available());
        let has_all = self.free == available.get();
        self.return_up_to = (has_all && !available.is_zero()).then(|| returned + available);
    }

    /// Whether buyers lack seats here, or the next ones will.
    fn has_run_out(&self) -> bool {
        let is_selling = !self.stock.demand.rate_per_min.is_zero();
        self.missing_for_wait(0) > 0 || (self.free == 0 && is_selling)
    }

    /// How many seats the region takes of a run of this length; `None` if it passes.
    fn part_of(&self, length: u32, later: &[SeatRun], lengths: RunLengths) -> Option<u32> {
        let missing = self.wanted - self.dealt;
        let for_queue = self.missing_for_wait(0).saturating_sub(self.dealt).min(missing);
        let piece =
            |seats: u64| u32::try_from(seats).unwrap_or(u32::MAX).max(self.least.unwrap_or(1));
        let is_reserve = for_queue < missing && u64::from(length) <= lengths.reserve_max;
        if is_reserve || length <= piece(missing).saturating_add(lengths.slack) {
            return Some(length);
        }

        // As in `SeatSet::best_run`, a single seat is left only if no other run fits.
        let part = piece(for_queue);
        let is_better = |run: &SeatRun| run.length >= part && run.length != length;
        let passes = for_queue == 0 || (length == part + 1 && later.iter().any(is_better));
        (!passes).then_some(part)
    }

    /// Seats that are missing for the buyers who have waited so long. They are assumed to have
    /// arrived evenly.
    fn missing_for_wait(&self, waited_ms: u64) -> u64 {
        let longest_ms = u128::from(self.stock.demand.waited_ms) + 1;
        let within_ms = longest_ms.saturating_sub(waited_ms.into());
        let queued = u128::from(self.stock.demand.queued.get()) * within_ms / longest_ms;
        (queued as u64).saturating_sub(self.free)
    }

    /// Seats that are missing for the requests that fit a run of this length, as estimated from the
    /// head of the queue.
    fn missing_for_run(&self, length: u32) -> u64 {
        let head = self.stock.demand.head_quantities.iter().map(|quantity| quantity.get());
        let too_large: u64 = head.clone().filter(|quantity| *quantity > length.into()).sum();
        let queued = u128::from(self.stock.demand.queued.get());
        let unservable = queued * u128::from(too_large) / u128::from(head.sum::<u64>().max(1));
        ((queued - unservable) as u64).saturating_sub(self.free)
    }

    /// Seats for requests that no run fits would only come back, and other regions wait meanwhile.
    fn want_only_what_fits(&mut self, longest: u32) {
        if self.stock.demand.head_quantities.iter().any(|it| run_length(*it) > longest) {
            self.wanted = self.wanted.min(self.missing_for_run(longest));
        }
    }

    fn is_dry(&self) -> bool {
        self.least.is_some_and(|least| self.free + self.dealt < least.into())
    }
}

/// Gives `room` seats to the buyers who have waited longest, in any region. Returns whether more
/// buyers wait; then no region gets a reserve.
fn serve_queues(shares: &mut [RegionShare<'_>], room: u64) -> bool {
    let missing = |waited_ms| shares.iter().map(move |share| share.missing_for_wait(waited_ms));
    if missing(0).sum::<u64>() <= room {
        for share in shares {
            share.wanted = share.wanted.max(share.missing_for_wait(0));
        }
        return false;
    }

    let longest_ms = shares.iter().map(|share| share.stock.demand.waited_ms).max();
    let (mut enough_ms, mut too_long_ms) = (0, longest_ms.unwrap_or(0).saturating_add(1));
    while too_long_ms - enough_ms > 1 {
        let middle_ms = enough_ms.midpoint(too_long_ms);
        if missing(middle_ms).sum::<u64>() >= room {
            enough_ms = middle_ms;
        } else {
            too_long_ms = middle_ms;
        }
    }

    let weights: Vec<u64> = missing(enough_ms).collect();
    let parts = Tickets::new(room).unwrap_or_default().split_by_weight(&weights);
    shares.iter_mut().zip(parts).for_each(|(share, part)| share.wanted = part.get());
    true
}

/// A reserve lasts longer in a region that sells little. So that region skips the seats which the
/// others will sell until its grant has its turn.
fn place_reserves(shares: &mut [RegionShare<'_>], skipped_max: u64) {
    let sold = |share: &RegionShare<'_>| u128::from(share.stock.counters.held_in.get());
    let sold_first = |share: &RegionShare<'_>| u128::from(share.free + share.wanted / 2);
    let all_sold: u128 = shares.iter().map(sold).sum();
    let all_sold_first: u128 = shares.iter().map(sold_first).sum();
    for share in shares.iter_mut().filter(|share| share.missing_for_wait(0) == 0) {
        let sold_meanwhile = sold_first(share) * all_sold / sold(share).max(1);
        let skipped = sold_meanwhile.saturating_sub(all_sold_first);
        share.skipped = skipped.min(skipped_max.into()) as u64;
    }
}

/// Which runs are dealt, and which of them stay whole.
#[derive(Clone, Copy)]
struct RunLengths {
    /// Shorter runs stay in the pool.
    shortest: u32,
    /// A region takes a whole run that has at most so many seats more than it wants.
    slack: u32,
    /// For a reserve, it also takes a whole run of up to this length: its equal part of the pool.
    reserve_max: u64,
}

/// Deals the runs, best first. A region that wants the part *s* of all wanted seats gets every
/// (1/*s*)-th run. Of a run that is too long, it gets only the low end that its queue needs.
fn deal(seats: &SeatSet, lengths: RunLengths, shares: &mut [RegionShare<'_>]) {
    let mut open: Vec<_> = shares.iter_mut().filter(|share| share.dealt < share.wanted).collect();
    if open.is_empty() || seats.is_empty() {
        return;
    }
    // How far a region is with half of another run. By the length of the next run, small regions
    // would get the short ones.
    let mean_length = seats.count() / seats.runs().len() as u64;
    let progress = |share: &RegionShare<'_>| {
        (u128::from(2 * share.dealt + mean_length) << 32) / u128::from(share.wanted)
    };

    let mut passed = 0;
    let runs = seats.runs().iter().copied().enumerate();
    for (position, mut run) in runs.filter(|(_, run)| run.length >= lengths.shortest) {
        let later = &seats.runs()[position + 1..];
        passed += u64::from(run.length);
        while run.length >= lengths.shortest {
            let taker = (0..open.len())
                .filter(|index| open[*index].skipped < passed)
                .filter_map(|index| Some((index, open[index].part_of(run.length, later, lengths)?)))
                .min_by_key(|(index, _)| progress(open[*index]));
            let Some((next, length)) = taker else { break };

            let share = &mut *open[next];
            share.runs.push(SeatRun::new(run.first, length));
            share.dealt += u64::from(length);
            if share.dealt >= share.wanted || length < run.length {
                open.remove(next);
            }
            run = SeatRun::new(run.first + length, run.length - length);
        }
    }
}

/// Near the end, offers the runs that are left to each waiting region that can use them, beginning
/// with the one that has waited longest.
fn deal_rest(seats: &SeatSet, shares: &mut [RegionShare<'_>]) {
    if shares.iter().all(|share| share.least.is_none()) {
        return;
    }
    let longest = seats.longest_run();
    for index in 0..shares.len() {
        let Some(least) = shares[index].least.filter(|least| *least <= longest) else { continue };
        let dealt = shares.iter().flat_map(|share| &share.runs).copied().collect();
        let left = seats.difference(&dealt);
        shares[index].wanted = shares[index].missing_for_run(left.longest_run());
        let lengths = RunLengths { shortest: least, slack: 0, reserve_max: 0 };
        deal(&left, lengths, &mut shares[index..=index]);
    }
}

/// If seats stay in the pool and none of their runs fits a dry region, the others are asked for all
/// their spare seats: these may be the missing neighbours.
fn collect_spare_seats(shares: &mut [RegionShare<'_>], grantable: Tickets) {
    let dealt: u64 = shares.iter().map(|share| share.dealt).sum();
    if dealt < grantable.get() && shares.iter().any(RegionShare::is_dry) {
        shares.iter_mut().for_each(RegionShare::ask_for_spare_seats);
    }
}

fn moves_of(shares: Vec<RegionShare<'_>>) -> SeatMoves {
    let mut planned = SeatMoves::default();
    for RegionShare { id: region, stock, runs, return_up_to, .. } in shares {
        let seats: SeatSet = runs.into_iter().collect();
        if !seats.is_empty() {
            let granted = stock.granted + Tickets::of_seats(&seats);
            planned.moves.push(PlannedMove::Grant { region, granted });
            planned.seats.insert(region, seats);
        } else if let Some(return_up_to) = return_up_to {
            planned.moves.push(PlannedMove::RequestReturn { region, return_up_to });
        }
    }
    planned.moves.sort();
    planned
}
