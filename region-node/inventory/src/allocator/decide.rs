//! Decides a batch: turns queued requests and a [`BatchSnapshot`] read under the concert lock into
//! the rows to write. Pure, without I/O.
//!
//! Requests from the deferred queue come first, then those from the queue, each ordered by arrival.
//! The crate `sale` applies stock and limits. This module handles the requests that need no such
//! decision: their reservation exists already, the same buyer has another one here or in another
//! region, or a rejected range covers them.

use super::allocate::{
    BatchDecision, BatchSnapshot, CursorMove, HeldPass, Hold, NonHoldOutcome, QueuedRequest,
    UserReservation,
};
use super::buyer_check::BuyerCheck;
use super::deferred_queue_places::DeferredPlaces;
use super::past_days::PastDays;
use super::sale_products::SaleProducts;
use foldhash::{HashMap, HashMapExt as _};
use region_api::wire::ConcertDefinition;
use region_api::{Entry, IdentityHash, ProductNo, TierNo, UserHash};
use sale::allocate::{
    AllocationCandidate, AllocationDecision, SeatedAllocation, TicketLimits, allocate_won_seats,
};
use sale::tickets_elsewhere::BuyerStatus;
use store::concerts::snapshot::QueueGeneration;

/// The decided part of a batch.
#[derive(Debug, Default)]
pub(crate) struct DecidedBatch {
    /// The rows to write.
    pub(crate) decided: BatchDecision,
    /// Number of requests that were decided, counted from the front. The others stay in the queue.
    pub(crate) taken: usize,
    /// Whether no tier has tickets left.
    pub(crate) no_stock: bool,
}

/// What the price, the pools and the duration of a hold depend on.
#[derive(Clone, Copy)]
pub(crate) struct HoldTerms<'a> {
    pub(crate) definition: &'a ConcertDefinition,
    pub(crate) products: &'a SaleProducts,
    /// A random number between 0 and 1, which spreads the expiry times.
    pub(crate) jitter: f64,
}

/// Decides `requests`. The first `from_deferred_queue` of them come from the deferred queue.
pub(crate) fn decide(
    terms @ HoldTerms { definition, products, .. }: HoldTerms<'_>,
    snapshot: &BatchSnapshot,
    check: &BuyerCheck,
    requests: &[QueuedRequest],
    from_deferred_queue: usize,
    only_defers: bool,
    places: &mut DeferredPlaces,
) -> DecidedBatch {
    let reservations_by_user = ReservationsByUser::of(&snapshot.reservations);
    let mut first_of_user: HashMap<UserHash, usize> = HashMap::new();
    let mut steps = Vec::with_capacity(requests.len());
    let mut candidates = Vec::with_capacity(requests.len());
    // Candidates who get nothing now. They take no tickets from the buyers behind them.
    let mut postponed = Vec::new();
    let mut won = Vec::with_capacity(requests.len());
    for (n, request) in requests.iter().enumerate() {
        let step = match reservations_by_user.existing_for(request) {
            Some(ExistingReservation::Itself) => DecisionStep::Nothing,
            Some(ExistingReservation::Other(entry)) => DecisionStep::Alias(entry),
            None if n >= from_deferred_queue
                && snapshot.rejected_ranges.iter().any(|range| {
                    let need = request.min_quantity();
                    range.rejects_products(request.entry, need, &request.tiers, &products.table)
                }) =>
            {
                DecisionStep::Range
            }
            None => {
                let (of_user, of_identity, may_hold) = match check.status(request) {
                    BuyerStatus::Free { of_user, of_identity } => (of_user, of_identity, true),
                    BuyerStatus::Undecided => (0, 0, false),
                    BuyerStatus::HasTickets => {
                        steps.push(DecisionStep::HasTicketsElsewhere);
                        continue;
                    }
                };
                let mut candidate = candidate(request, &reservations_by_user, snapshot);
                candidate.owned_by_user = candidate.owned_by_user.saturating_add(of_user);
                candidate.owned_by_identity =
                    candidate.owned_by_identity.saturating_add(of_identity);
                if may_hold { &mut candidates } else { &mut postponed }.push(candidate);
                won.extend(may_hold.then(|| snapshot.won_seats.of(request.entry)));
                let earlier = first_of_user.insert(request.user, n);
                DecisionStep::Candidate { earlier, may_hold }
            }
        };
        steps.push(step);
    }
    let limits = TicketLimits {
        per_order: definition.order_limit(),
        per_person: definition.max_per_person,
        per_identity: definition.identity_limit(),
    };
    let past_days = PastDays::at(definition, snapshot.now_ms());
    let holds_max = snapshot.gate.map_or(u64::MAX, |gate| gate.admissions());
    let available = snapshot.stock.iter().map(|tier| tier.available().min(holds_max));
    let available = products.stock(past_days.leave_out(available));
    let unsold = snapshot.stock.iter().map(|tier| tier.largest_future_order().unwrap_or(u64::MAX));
    let unsold = products.stock(past_days.leave_out(unsold));
    let [SeatedAllocation { allocation, first_seats }, postponed] =
        [(candidates, won), (postponed, Vec::new())].map(|(it, won)| {
            let (free, from_middle) = (&snapshot.free_seats, &snapshot.from_middle);
            allocate_won_seats(&limits, &available, free, Some(&unsold), &it, &won, from_middle)
        });
    let mut result =
        DecidedBatch { no_stock: allocation.remaining.is_exhausted(), ..DecidedBatch::default() };
    let (mut decisions, mut postponed) =
        (allocation.decisions.into_iter(), postponed.allocation.decisions.into_iter());
    let mut first_seats = first_seats.into_iter();
    let mut held = vec![false; requests.len()];
    for (n, step) in steps.iter().enumerate() {
        let decided = &mut result.decided;
        match *step {
            DecisionStep::Nothing => {}
            DecisionStep::Range => decided.rejected_by_range.push(n),
            DecisionStep::Alias(entry) => decided.add_non_hold(n, NonHoldOutcome::AliasOf(entry)),
            DecisionStep::HasTicketsElsewhere => {
                decided.add_non_hold(n, NonHoldOutcome::HeldElsewhere);
            }
            DecisionStep::Candidate { earlier, may_hold } => {
                let next = if may_hold { &mut decisions } else { &mut postponed }.next();
                let first_seat = if may_hold { first_seats.next().flatten() } else { None };
                let decision = match next {
                    Some(decision) => decision,
                    // Stays in the deferred queue.
                    None if !may_hold && n < from_deferred_queue => AllocationDecision::Wait,
                    None if only_defers => AllocationDecision::Wait,
                    None => break,
                };
                let is_postponed = !may_hold && decision.held().is_some();
                let decision = if is_postponed { AllocationDecision::Wait } else { decision };
                let earlier_hold = earlier.filter(|&earlier| held[earlier]);
                match (decision, earlier_hold) {
                    // A buyer has one hold at a time: a second request in the same batch becomes an
                    // alias of the first. The same entry can also occur twice, in the deferred
                    // queue and in the queue: it was reclaimed, and then its generation turned out
                    // to have survived.
                    (_, Some(earlier_hold))
                        if requests[earlier_hold].entry == requests[n].entry => {}
                    (_, Some(earlier_hold)) => {
                        decided
                            .add_non_hold(n, NonHoldOutcome::AliasOf(requests[earlier_hold].entry));
                    }
                    (AllocationDecision::Hold { tier, quantity }, None) => {
                        held[n] = true;
                        let hold = hold(
                            terms,
                            snapshot.now_ms(),
                            n,
                            requests[n].user,
                            tier.into(),
                            quantity,
                        );
                        decided.holds.push(Hold { first_seat, ..hold });
                    }
                    (AllocationDecision::HoldPass { product, quantity }, None) => {
                        held[n] = true;
                        decided.holds.push(hold(
                            terms,
                            snapshot.now_ms(),
                            n,
                            requests[n].user,
                            product,
                            quantity,
                        ));
                    }
                    (AllocationDecision::Wait, None) if n < from_deferred_queue => {
                        result.taken = n + 1;
                        continue;
                    }
                    (AllocationDecision::Wait, None) => {
                        let request = &requests[n];
                        let is_owed_place = is_postponed && !only_defers;
                        if places.take(&request.tiers, request.min_quantity(), 1) || is_owed_place {
                            decided.deferred.push(n);
                        } else if only_defers {
                            break;
                        } else {
                            decided.add_non_hold(n, NonHoldOutcome::RejectedDeferredQueueFull);
                        }
                    }
                    (AllocationDecision::RejectLimit, None) => {
                        decided.add_non_hold(n, NonHoldOutcome::RejectedLimit)
                    }
                    (AllocationDecision::RejectSoldOut, None) => {
                        let outcome = match past_days.is_among(&requests[n].tiers, &products.table)
                        {
                            true => NonHoldOutcome::RejectedPastDay,
                            false => NonHoldOutcome::RejectedSoldOut,
                        };
                        decided.add_non_hold(n, outcome);
                    }
                }
            }
        }
        if n < from_deferred_queue {
            decided.leaving_deferred_queue.push(requests[n].entry);
            places.leave(&requests[n].tiers);
        }
        result.taken = n + 1;
    }
    result.decided.hold_intent = check.hold_intent();
    result.decided.cursors = cursors(
        &requests[from_deferred_queue.min(result.taken)..result.taken],
        &snapshot.generations,
    );
    result
}

enum DecisionStep {
    /// A reservation with this entry exists: it was cancelled or voided while queued.
    Nothing,
    /// Covered by a rejected range.
    Range,
    /// The buyer has another reservation.
    Alias(Entry),
    /// The buyer got tickets in another region: the request ends.
    HasTicketsElsewhere,
    /// To be decided by `sale`.
    Candidate {
        /// Index of an earlier request of the same buyer in this batch.
        earlier: Option<usize>,
        /// `false` while it is open what the buyer gets in another region: then the request waits
        /// in the deferred queue instead of getting tickets.
        may_hold: bool,
    },
}

enum ExistingReservation {
    Itself,
    Other(Entry),
}

/// Existing reservations of the batch's buyers.
struct ReservationsByUser<'a>(HashMap<UserHash, Vec<&'a UserReservation>>);

impl<'a> ReservationsByUser<'a> {
    fn of(reservations: &'a [UserReservation]) -> Self {
        let mut by_user: HashMap<UserHash, Vec<&UserReservation>> = HashMap::new();
        for row in reservations {
            by_user.entry(row.user).or_default().push(row);
        }
        Self(by_user)
    }

    fn existing_for(&self, request: &QueuedRequest) -> Option<ExistingReservation> {
        let rows = self.0.get(&request.user)?;
        if rows.iter().any(|row| row.entry == request.entry) {
            return Some(ExistingReservation::Itself);
        }
        let same_request = |row: &&&UserReservation| {
            row.request_id.is_some() && row.request_id == request.request_id
        };
        let other = rows.iter().find(same_request).or_else(|| rows.iter().find(|row| row.active));
        other.map(|row| ExistingReservation::Other(row.entry))
    }

    fn sold_to(&self, user: UserHash) -> u16 {
        self.0
            .get(&user)
            .map_or(0, |rows| rows.iter().fold(0, |sum, row| sum.saturating_add(row.sold)))
    }
}

fn candidate<'a>(
    request: &'a QueuedRequest,
    reservations_by_user: &ReservationsByUser<'_>,
    snapshot: &BatchSnapshot,
) -> AllocationCandidate<'a> {
    let of =
        |identity: IdentityHash| snapshot.identities.iter().find(|(other, _)| *other == identity);
    AllocationCandidate {
        user: request.user.0,
        identity: request.identity.map(|identity| identity.0),
        quantity: request.quantity,
        tiers: &request.tiers,
        any_quantity: request.any_quantity,
        owned_by_user: reservations_by_user.sold_to(request.user),
        owned_by_identity: request.identity.and_then(of).map_or(0, |(_, tickets)| *tickets),
    }
}

fn hold(
    HoldTerms { definition, products, jitter }: HoldTerms<'_>,
    now_ms: u64,
    request_index: usize,
    user: UserHash,
    number: ProductNo,
    quantity: u16,
) -> Hold {
    /// Holds of one batch expire spread over this fraction of the hold time, so that their tickets
    /// do not all return at once.
    const SPREAD: f64 = 0.05;
    let product = products.table.get(number);
    let price = product.map_or(0, |it| it.body.price.amount);
    let pass = product.filter(|it| !it.is_tier());
    let jitter = jitter_of(user, jitter);
    let hold_ms = definition.hold_ms as f64 * (1.0 + SPREAD * jitter.clamp(0.0, 1.0));
    // Nobody is asked to pay for a day that is over.
    let sale_end = product.and_then(|it| it.sale_ends_at);
    let left_ms = sale_end.map_or(u64::MAX, |end| end.ms().saturating_sub(now_ms));
    Hold {
        request_index,
        tier: pass.map_or(number as TierNo, |it| it.pools[0]),
        pass: pass.map(|it| HeldPass::new(definition.sold_as(number), &it.pools)),
        quantity,
        amount: price * i64::from(quantity),
        hold_ms: left_ms.min(hold_ms as u64) as i64,
        opens_after_ms: 0,
        first_seat: None,
    }
}

/// Between 0 and 1, and as random as `of_batch`. Holds are written in the order of their users, so
/// their ends then enter their index in order too, which is cheaper.
fn jitter_of(UserHash([first, second, ..]): UserHash, of_batch: f64) -> f64 {
    (f64::from(u16::from_be_bytes([first, second])) / 65_536.0 + of_batch).fract()
}

/// Returns how far each shard's cursor moves. A move begins before the first entry that was read,
/// so its compare-and-set fails if another allocator has decided that entry meanwhile.
fn cursors(taken: &[QueuedRequest], stored: &[QueueGeneration]) -> Vec<CursorMove> {
    let mut moves: Vec<CursorMove> = Vec::new();
    // The entries of one shard are in order.
    for QueuedRequest { entry, .. } in taken {
        let (shard, generation, to_seq) = (entry.shard(), entry.generation(), entry.sequence());
        match moves.iter_mut().find(|it| (it.shard, it.generation) == (shard, generation)) {
            Some(known) => (known.to_seq, known.tail_seq) = (to_seq, to_seq),
            None => {
                let row = stored.iter().find(|it| (it.shard, it.generation) == (shard, generation));
                let from_seq = row.map_or(0, |row| row.cursor_seq).min(to_seq.saturating_sub(1));
                moves.push(CursorMove { shard, generation, from_seq, to_seq, tail_seq: to_seq });
            }
        }
    }
    moves
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_moves_from_where_the_batch_was_read_even_if_another_allocator_has_moved_it() {
        let taken = [5, 6, 7].map(|sequence| QueuedRequest {
            entry: Entry::new(0, 1, sequence).unwrap(),
            arrival_ms: 1_000,
            user: UserHash([1; 16]),
            request_id: None,
            identity: None,
            quantity: 1,
            tiers: [0].into_iter().collect(),
            any_quantity: false,
        });
        for cursor_seq in [4, 5, 7] {
            let stored = QueueGeneration {
                shard: 0,
                generation: 1,
                cursor_seq,
                tail_seq: 7,
                survived_seq: None,
            };
            let moves = cursors(&taken, &[stored]);
            assert_eq!(
                (moves.len(), moves[0].from_seq, moves[0].to_seq),
                (1, 4, 7),
                "{cursor_seq}"
            );
        }
    }

    #[test]
    fn the_ends_of_holds_follow_their_users_and_no_user_always_has_the_shortest() {
        let users = [0, 64, 128, 192].map(|byte| UserHash([byte; 16]));
        for (of_batch, quarters) in [(0.0, [0, 1, 2, 3]), (0.5, [2, 3, 0, 1])] {
            assert_eq!(users.map(|user| (jitter_of(user, of_batch) * 4.0) as u8), quarters);
        }
    }
}
