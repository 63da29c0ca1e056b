//! Decides a batch of queue entries, in order of arrival, against the available tickets.
//!
//! A candidate gets the first outcome that applies: rejected because of a ticket limit, held,
//! rejected because its tiers can never serve it, or left to wait. It never gets more tickets than
//! it asked for, and within a tier an earlier candidate that fits is always served first.
//! In a tier with seats, it fits only if one run of adjacent seats is long enough. A pass
//! fits only if each of its pools has enough tickets.

use crate::early_rejection::{is_unservable, min_quantity};
use crate::free_runs::FreeRuns;
pub use crate::tickets_by_tier::TicketsByTier;
use common_api::product_numbers::{ProductNo, unpack_products};
use common_api::{SeatRun, SeatSet};
use std::collections::HashMap;

/// A queue entry to decide.
///
/// A user or an identity may occur more than once in a batch: holds made for earlier candidates
/// count towards the limits of later ones.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AllocationCandidate<'a> {
    /// Keyed hash of the user.
    pub user: [u8; 16],
    /// Keyed hash of the identity document or the personal code, if the join needed one.
    pub identity: Option<[u8; 16]>,
    /// Tickets asked for, at least 1. May exceed the limits if they were lowered since the join.
    pub quantity: u16,
    /// Packed numbers of tiers and passes in order of preference, each at most once.
    pub tiers: &'a [u8],
    /// The buyer also accepts fewer tickets, down to one.
    pub any_quantity: bool,
    /// Tickets of this concert that the user has bought already.
    pub owned_by_user: u16,
    /// Tickets of this concert that are held or sold for the identity; 0 without identity.
    pub owned_by_identity: u16,
}

/// The outcome for one candidate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AllocationDecision {
    /// Tickets are held for the buyer.
    Hold {
        /// Tier number.
        tier: u8,
        /// Number of tickets, 1 to the quantity asked for.
        quantity: u16,
    },
    /// No wanted tier has enough tickets now, but one may have later: the entry is deferred.
    Wait,
    /// The quantity is over a ticket limit.
    RejectLimit,
    /// No wanted tier can ever serve the entry.
    RejectSoldOut,
    /// Tickets of each pool of a pass are held. Only with [`TicketsByTier::with_passes`].
    HoldPass {
        /// Number of the pass.
        product: ProductNo,
        /// Number of passes, 1 to the quantity asked for.
        quantity: u16,
    },
}

impl AllocationDecision {
    /// The tier or pass of a hold, with its quantity.
    pub fn held(self) -> Option<(ProductNo, u16)> {
        match self {
            Self::Hold { tier, quantity } => Some((tier.into(), quantity)),
            Self::HoldPass { product, quantity } => Some((product, quantity)),
            Self::Wait | Self::RejectLimit | Self::RejectSoldOut => None,
        }
    }
}

/// A concert's ticket limits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TicketLimits {
    pub per_order: u16,
    /// Tickets of one user over all orders.
    pub per_person: u16,
    /// Tickets of one identity over all users. It does not bind a candidate without an identity.
    pub per_identity: Option<u16>,
}

impl TicketLimits {
    /// The most tickets that one more order may contain.
    pub fn allowed(&self, owned_by_user: u16, owned_by_identity: u16) -> u16 {
        let for_user = self.per_person.saturating_sub(owned_by_user);
        let for_identity =
            self.per_identity.map_or(u16::MAX, |limit| limit.saturating_sub(owned_by_identity));
        self.per_order.min(for_user).min(for_identity)
    }
}

/// The outcome of a batch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BatchAllocation {
    /// One decision per candidate, in their order. Shorter than the batch if the tickets ran out:
    /// the remaining candidates stay in the queue.
    pub decisions: Vec<AllocationDecision>,
    /// Available tickets after the batch.
    pub remaining: TicketsByTier,
}

/// The outcome of a batch in which tiers may have seats.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SeatedAllocation {
    /// Decisions and remaining tickets.
    pub allocation: BatchAllocation,
    /// For each decision, the lowest of the adjacent seats that it holds.
    pub first_seats: Vec<Option<u32>>,
}

/// What a batch has left to give.
struct BatchStock<'a> {
    tickets: TicketsByTier,
    /// By tier number.
    seats: Vec<Option<FreeRuns>>,
    from_middle: &'a SeatSet,
}

impl BatchStock<'_> {
    fn seats_of(&mut self, product: ProductNo) -> Option<&mut FreeRuns> {
        self.seats.get_mut(usize::from(product))?.as_mut()
    }

    /// The most tickets, up to `wanted`, that one order can get of this tier or pass.
    fn largest_order(&mut self, product: ProductNo, wanted: u16) -> u16 {
        let by_count = self.tickets.in_product(product).min(wanted.into()) as u16;
        let Some(seats) = self.seats_of(product) else { return by_count };
        (1..=by_count).rev().find(|&quantity| seats.fits(quantity)).unwrap_or(0)
    }

    /// Returns the first seat, if the tier has seats.
    fn take(&mut self, product: ProductNo, quantity: u16, won: Option<SeatRun>) -> Option<u32> {
        self.tickets.subtract(product, quantity);
        let from_middle = self.from_middle;
        won.map(|run| run.first).or_else(|| self.seats_of(product)?.take(quantity, from_middle))
    }
}

/// Decides candidates in their order until no tier has tickets left.
///
/// `available` are the tickets that may be held now. `unsold` are all that may still become
/// available in any region, unpaid holds included. It is `None` if unknown; then nobody is rejected
/// as sold out.
pub fn allocate(
    limits: &TicketLimits,
    available: &TicketsByTier,
    unsold: Option<&TicketsByTier>,
    candidates: &[AllocationCandidate<'_>],
) -> BatchAllocation {
    allocate_seats(limits, available, &[], unsold, candidates).allocation
}

/// Like [`allocate`], with the free seats by tier number. A tier without an element has no seats.
///
/// For a tier with seats, `unsold` may be as low as the longest run that can still become free.
pub fn allocate_seats(
    limits: &TicketLimits,
    available: &TicketsByTier,
    free_seats: &[Option<SeatSet>],
    unsold: Option<&TicketsByTier>,
    candidates: &[AllocationCandidate<'_>],
) -> SeatedAllocation {
    allocate_won_seats(limits, available, free_seats, unsold, candidates, &[], &SeatSet::EMPTY)
}

/// Like [`allocate_seats`], with the seats that a draw has given to each candidate. A winner gets
/// these or waits for them, and nobody else gets them. No seat may be in `won` twice.
/// `from_middle` is that of the hall's plan.
pub fn allocate_won_seats(
    limits: &TicketLimits,
    available: &TicketsByTier,
    free_seats: &[Option<SeatSet>],
    unsold: Option<&TicketsByTier>,
    candidates: &[AllocationCandidate<'_>],
    won: &[Option<SeatRun>],
    from_middle: &SeatSet,
) -> SeatedAllocation {
    let all_won: SeatSet = won.iter().flatten().copied().collect();
    let for_others = |free: &SeatSet| FreeRuns::new(&free.difference(&all_won));
    let seats = free_seats.iter().map(|seats| seats.as_ref().map(for_others)).collect();
    let mut stock = BatchStock { tickets: available.clone(), seats, from_middle };
    let mut first_seats = Vec::with_capacity(candidates.len());
    let mut decisions = Vec::with_capacity(candidates.len());
    // Tickets held earlier in this batch.
    let mut held_by_user: HashMap<[u8; 16], u16> = HashMap::new();
    let mut held_by_identity: HashMap<[u8; 16], u16> = HashMap::new();
    for (index, candidate) in candidates.iter().enumerate() {
        if stock.tickets.is_exhausted() {
            break;
        }
        let held_for_user = held_by_user.get(&candidate.user).copied().unwrap_or(0);
        let held_for_identity =
            candidate.identity.and_then(|identity| held_by_identity.get(&identity).copied());
        let per_identity = candidate.identity.and(limits.per_identity);
        let allowed = TicketLimits { per_identity, ..*limits }.allowed(
            candidate.owned_by_user.saturating_add(held_for_user),
            candidate.owned_by_identity.saturating_add(held_for_identity.unwrap_or(0)),
        );
        let won = won.get(index).copied().flatten();
        let decision = match won {
            Some(run) => decide_winner(candidate, allowed, run, free_seats),
            None => decide(candidate, allowed, &mut stock, unsold),
        };
        let mut first_seat = None;
        if let Some((product, quantity)) = decision.held() {
            first_seat = stock.take(product, quantity, won);
            *held_by_user.entry(candidate.user).or_default() += quantity;
            if let Some(identity) = candidate.identity {
                *held_by_identity.entry(identity).or_default() += quantity;
            }
        }
        decisions.push(decision);
        first_seats.push(first_seat);
    }
    let allocation = BatchAllocation { decisions, remaining: stock.tickets };
    SeatedAllocation { allocation, first_seats }
}

/// Decides a candidate who has won the seats of `run`, which are as many as it asks for.
fn decide_winner(
    &AllocationCandidate { quantity, tiers, .. }: &AllocationCandidate<'_>,
    allowed: u16,
    run: SeatRun,
    free_seats: &[Option<SeatSet>],
) -> AllocationDecision {
    let has_run = |tier: &u8| {
        let free = free_seats.get(usize::from(*tier)).and_then(Option::as_ref);
        free.is_some_and(|free| (run.first..run.end()).all(|seat| free.contains(seat)))
    };
    match tiers.iter().copied().find(has_run) {
        _ if quantity > allowed => AllocationDecision::RejectLimit,
        Some(tier) => AllocationDecision::Hold { tier, quantity },
        None => AllocationDecision::Wait,
    }
}

/// Decides one candidate. `allowed` is the most tickets that the limits leave to it.
fn decide(
    candidate: &AllocationCandidate<'_>,
    allowed: u16,
    stock: &mut BatchStock<'_>,
    unsold: Option<&TicketsByTier>,
) -> AllocationDecision {
    let wanted =
        if candidate.any_quantity { candidate.quantity.min(allowed) } else { candidate.quantity };
    if wanted == 0 || wanted > allowed {
        return AllocationDecision::RejectLimit;
    }
    for product in unpack_products(candidate.tiers) {
        let quantity = stock.largest_order(product, wanted);
        // Fewer tickets of the preferred tier win over more tickets of the next one.
        if quantity == wanted || (candidate.any_quantity && quantity >= 1) {
            return match stock.tickets.as_tier(product) {
                Some(tier) => AllocationDecision::Hold { tier, quantity },
                None => AllocationDecision::HoldPass { product, quantity },
            };
        }
    }
    let min_quantity = min_quantity(candidate.quantity, candidate.any_quantity);
    if unsold.is_some_and(|unsold| is_unservable(candidate.tiers, min_quantity, unsold)) {
        AllocationDecision::RejectSoldOut
    } else {
        AllocationDecision::Wait
    }
}
