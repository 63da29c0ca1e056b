//! Simulates whole sales with this crate's rules and compares every step with a naive version.
//!
//! A sale consists of random operations: joins, batches, holds, payments that are late, doubled, of
//! the wrong amount or reversed, outages of the provider, and the close. After each one the two
//! versions must agree and every invariant must hold. At the end the provider must have kept money
//! for exactly the sold reservations.

mod naive_region;
mod provider;
mod region;

use naive_region::NaiveRegion;
use proptest::prelude::*;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;
use provider::{PendingEvent, SimulatedIntentStatus, SimulatedProvider};
use region::SimulatedRegion;
use sale::allocate::TicketLimits;
use sale::reservation_state::ReservationState;
use std::collections::BTreeSet;
use test_size::small_or_full;

const TIERS: usize = 3;
/// Tickets per tier.
const TOTALS: [i64; TIERS] = [5, 4, 1];
const LIMITS: TicketLimits = TicketLimits { per_order: 3, per_person: 4, per_identity: Some(5) };
const HOLD_MS: u64 = 10_000;
/// The longest time that tickets are kept for one reservation.
const HOLD_MAX_MS: u64 = 40_000;
const USERS: u8 = 9;

/// Three users share each identity document.
fn identity_of(user: u8) -> u8 {
    user / 3
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct SimulatedReservation {
    user: u8,
    requested: u16,
    any_quantity: bool,
    tiers: Vec<u8>,
    state: ReservationState,
    /// Queued, and passed over by the allocator because no wanted tier had enough tickets.
    deferred: bool,
    /// Tier of the hold; `None` before it.
    tier: Option<u8>,
    /// Tickets of the hold.
    tickets: u16,
    held_at_ms: u64,
    hold_expires_at_ms: u64,
    extended: bool,
    was_revived: bool,
    /// Payment intents by index.
    intents: Vec<usize>,
    /// The intent that bought the tickets.
    bought_by: Option<usize>,
}

/// The state of a sale that both versions keep, equal after every operation.
#[derive(Debug, Clone, PartialEq, Eq)]
struct SimulatedSale {
    now_ms: u64,
    /// In order of arrival.
    reservations: Vec<SimulatedReservation>,
    provider: SimulatedProvider,
    halted: bool,
    closed: bool,
}

impl SimulatedSale {
    fn new() -> SimulatedSale {
        let provider = SimulatedProvider::new();
        let reservations = Vec::new();
        SimulatedSale { now_ms: 1_000, reservations, provider, halted: false, closed: false }
    }

    /// Adds a reservation, unless the user has an active one.
    fn join(&mut self, user: u8, requested: u16, tiers: &[u8], any_quantity: bool) {
        let active = |other: &SimulatedReservation| other.user == user && !other.state.is_final();
        if self.closed || self.reservations.iter().any(active) {
            return;
        }
        self.reservations.push(SimulatedReservation {
            user,
            requested,
            any_quantity,
            tiers: tiers.to_vec(),
            state: ReservationState::Queued,
            deferred: false,
            tier: None,
            tickets: 0,
            held_at_ms: 0,
            hold_expires_at_ms: 0,
            extended: false,
            was_revived: false,
            intents: Vec::new(),
            bought_by: None,
        });
    }

    /// The reservations to decide: the deferred queue, then at most `queue_max` from the queue.
    fn next_batch(&self, queue_max: usize) -> Vec<usize> {
        let queued = |deferred: bool| {
            let all = self.reservations.iter().enumerate();
            all.filter(move |(_, other)| {
                other.state == ReservationState::Queued && other.deferred == deferred
            })
            .map(|(index, _)| index)
        };
        queued(true).chain(queued(false).take(queue_max)).collect()
    }

    fn hold(&mut self, reservation: usize, tier: u8, tickets: u16) {
        let now_ms = self.now_ms;
        let held = &mut self.reservations[reservation];
        (held.tier, held.tickets) = (Some(tier), tickets);
        (held.held_at_ms, held.hold_expires_at_ms) = (now_ms, now_ms + HOLD_MS);
    }

    fn extend_hold(&mut self, reservation: usize) {
        let held = &mut self.reservations[reservation];
        (held.extended, held.hold_expires_at_ms) = (true, self.now_ms + HOLD_MS);
    }

    /// Creates a payment intent. `another`: also if the reservation has one already.
    fn begin_payment(&mut self, reservation: usize, another: bool, amount_matches: bool) {
        let held = &mut self.reservations[reservation];
        if held.state.is_hold() && (another || held.intents.is_empty()) {
            held.intents.push(self.provider.create_intent(reservation, amount_matches));
        }
    }
}

/// A version of the sale: with this crate's rules, or naive.
trait SaleVersion {
    fn sale(&mut self) -> &mut SimulatedSale;
    fn allocate(&mut self, queue_max: usize);
    fn expire_holds(&mut self);
    fn cancel(&mut self, reservation: usize);
    fn void(&mut self, reservation: usize);
    fn handle_event(&mut self, event: PendingEvent);
    fn reject_queued(&mut self);
    fn roll_up_sales(&mut self) {}
}

/// `pick` selects one of the reservations, intents or events that exist, modulo their number.
#[derive(Debug, Clone)]
enum Operation {
    Join { user: u8, quantity: u16, tiers: Vec<u8>, any_quantity: bool },
    Allocate { queue_max: usize },
    AdvanceTime { ms: u64 },
    ExpireHolds,
    BeginPayment { pick: usize, another: bool, amount_matches: bool },
    Pay { pick: usize },
    Decline { pick: usize },
    BeginProcessing { pick: usize },
    Reverse { pick: usize },
    DeliverEvent { pick: usize, keep_for_repeat: bool },
    Cancel { pick: usize },
    Void { pick: usize },
    ProviderReachable(bool),
    RollUpSales,
    Halted(bool),
    Close,
}

fn any_operation() -> impl Strategy<Value = Operation> {
    let pick = || 0usize..1_000;
    let tiers = (0..TIERS as u8).collect::<Vec<u8>>();
    let tiers = prop::sample::subsequence(tiers, 1..=TIERS).prop_shuffle();
    let join = (0..USERS, 1u16..=4, tiers, any::<bool>()).prop_map(
        |(user, quantity, tiers, any_quantity)| Operation::Join {
            user,
            quantity,
            tiers,
            any_quantity,
        },
    );
    let begin_payment = (pick(), prop::bool::weighted(0.3), prop::bool::weighted(0.9)).prop_map(
        |(pick, another, amount_matches)| Operation::BeginPayment { pick, another, amount_matches },
    );
    let deliver = (pick(), prop::bool::weighted(0.3))
        .prop_map(|(pick, keep_for_repeat)| Operation::DeliverEvent { pick, keep_for_repeat });
    prop_oneof![
        12 => join,
        8 => (1usize..5).prop_map(|queue_max| Operation::Allocate { queue_max }),
        4 => (1u64..12_000).prop_map(|ms| Operation::AdvanceTime { ms }),
        1 => (12_000u64..60_000).prop_map(|ms| Operation::AdvanceTime { ms }),
        6 => Just(Operation::ExpireHolds),
        8 => begin_payment,
        8 => pick().prop_map(|pick| Operation::Pay { pick }),
        2 => pick().prop_map(|pick| Operation::Decline { pick }),
        3 => pick().prop_map(|pick| Operation::BeginProcessing { pick }),
        2 => pick().prop_map(|pick| Operation::Reverse { pick }),
        10 => deliver,
        3 => pick().prop_map(|pick| Operation::Cancel { pick }),
        1 => pick().prop_map(|pick| Operation::Void { pick }),
        2 => prop::bool::weighted(0.7).prop_map(Operation::ProviderReachable),
        2 => Just(Operation::RollUpSales),
        1 => prop::bool::weighted(0.3).prop_map(Operation::Halted),
        // Rare, because nobody joins after it.
        1 => prop::bool::weighted(0.2)
            .prop_map(|close| if close { Operation::Close } else { Operation::RollUpSales }),
    ]
}

fn apply(version: &mut impl SaleVersion, operation: &Operation) {
    let sale = version.sale();
    let choose = |pick: usize, from: usize| pick.checked_rem(from);
    let (reservations, intents) = (sale.reservations.len(), sale.provider.intents.len());
    match *operation {
        Operation::Join { user, quantity, ref tiers, any_quantity } => {
            sale.join(user, quantity, tiers, any_quantity);
        }
        Operation::Allocate { queue_max } if !sale.halted && !sale.closed => {
            version.allocate(queue_max);
        }
        Operation::Allocate { .. } => {}
        Operation::AdvanceTime { ms } => sale.now_ms += ms,
        Operation::ExpireHolds => version.expire_holds(),
        Operation::BeginPayment { pick, another, amount_matches } => {
            if let Some(reservation) = choose(pick, reservations) {
                sale.begin_payment(reservation, another, amount_matches);
            }
        }
        Operation::Pay { pick } => {
            choose(pick, intents).into_iter().for_each(|intent| sale.provider.pay(intent));
        }
        Operation::Decline { pick } => {
            choose(pick, intents).into_iter().for_each(|intent| sale.provider.decline(intent));
        }
        Operation::BeginProcessing { pick } => {
            let intent = choose(pick, intents).into_iter();
            intent.for_each(|intent| sale.provider.begin_processing(intent));
        }
        Operation::Reverse { pick } => {
            choose(pick, intents).into_iter().for_each(|intent| sale.provider.reverse(intent));
        }
        Operation::DeliverEvent { pick, keep_for_repeat } => {
            let events = &mut sale.provider.pending_events;
            let Some(index) = choose(pick, events.len()) else { return };
            let event = if keep_for_repeat { events[index] } else { events.remove(index) };
            version.handle_event(event);
        }
        Operation::Cancel { pick } => {
            choose(pick, reservations).into_iter().for_each(|index| version.cancel(index));
        }
        Operation::Void { pick } => {
            choose(pick, reservations).into_iter().for_each(|index| version.void(index));
        }
        Operation::ProviderReachable(reachable) => sale.provider.reachable = reachable,
        Operation::RollUpSales => version.roll_up_sales(),
        Operation::Halted(halted) => sale.halted = halted,
        Operation::Close => {
            sale.closed = true;
            version.reject_queued();
        }
    }
}

struct ComparedSale {
    region: SimulatedRegion,
    naive: NaiveRegion,
}

impl ComparedSale {
    fn step(&mut self, operation: &Operation) {
        let counters_before = self.region.counters;
        apply(&mut self.region, operation);
        apply(&mut self.naive, operation);
        assert_eq!(self.region.sale, self.naive.sale, "after {operation:?}");
        if let Err(violation) = self.region.check_invariants(&counters_before) {
            panic!("after {operation:?}: {violation:?}");
        }
    }

    /// Delivers all events, lets every hold end, and decides everybody in the queue.
    fn settle(&mut self) {
        self.step(&Operation::ProviderReachable(true));
        self.step(&Operation::Halted(false));
        for _ in 0..=self.region.sale.reservations.len() {
            for intent in 0..self.region.sale.provider.intents.len() {
                let status = self.region.sale.provider.intents[intent].status;
                if status == SimulatedIntentStatus::Processing {
                    self.step(&Operation::Pay { pick: intent });
                }
            }
            self.deliver_all_events();
            self.step(&Operation::AdvanceTime { ms: HOLD_MAX_MS });
            self.step(&Operation::ExpireHolds);
            self.step(&Operation::Allocate { queue_max: usize::MAX });
        }
        self.deliver_all_events();
        self.region.check_settled();
        self.step(&Operation::Close);
        let queued = |other: &SimulatedReservation| other.state == ReservationState::Queued;
        assert!(!self.region.sale.reservations.iter().any(queued), "the close decides everybody");
    }

    fn deliver_all_events(&mut self) {
        while !self.region.sale.provider.pending_events.is_empty() {
            self.step(&Operation::DeliverEvent { pick: 0, keep_for_repeat: false });
        }
    }
}

/// Runs a sale and returns the names of all decisions and events that occurred in it.
fn run(operations: &[Operation]) -> BTreeSet<String> {
    let mut sale = ComparedSale { region: SimulatedRegion::new(), naive: NaiveRegion::new() };
    for operation in operations {
        sale.step(operation);
    }
    sale.settle();
    sale.region.occurred
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: small_or_full(400, 4_000),
        max_shrink_iters: 20_000,
        ..ProptestConfig::default()
    })]

    #[test]
    fn the_rules_agree_with_a_naive_sale_and_keep_the_invariants(
        operations in prop::collection::vec(any_operation(), 0..160)
    ) {
        run(&operations);
    }
}

/// Without this check the comparison could pass because the generator reaches too little.
#[test]
fn simulated_sales_reach_every_decision_and_event() {
    let mut runner = TestRunner::deterministic();
    let operations = prop::collection::vec(any_operation(), 160);
    let mut occurred = BTreeSet::new();
    for _ in 0..400 {
        occurred.extend(run(&operations.new_tree(&mut runner).unwrap().current()));
    }
    let expected = [
        // `AllocationDecision`
        "Hold",
        "Wait",
        "RejectLimit",
        "RejectSoldOut",
        // `LifecycleEvent`
        "Reject",
        "Cancel",
        "Void",
        "Expire",
        "BeginExpiry",
        "Extend",
        "FinishExpiry",
        "Pay",
        "Revive",
        "Refund",
        "event not allowed",
        // `PaymentAction`
        "Nothing",
        "Sell",
        "VoidTickets",
        "Refund(Late)",
        "Refund(Second)",
        "Refund(WrongAmount)",
        // `ExpiryAction`
        "CancelIntent",
        "ApplyPayment",
        "ExtendHold",
        "AskAgain",
        "ReleaseTickets",
    ];
    let missing: Vec<_> = expected.iter().filter(|name| !occurred.contains(**name)).collect();
    assert!(missing.is_empty(), "never occurred: {missing:?}; occurred: {occurred:?}");
}
