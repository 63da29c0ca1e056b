//! A region as the server runs it: this crate's rules decide, counters only grow, every ticket
//! movement has a ledger row, and sales are added to the counters later.

use super::provider::{PendingEvent, SimulatedIntentStatus};
use super::*;
use region_api::wire::QuotaCounters;
use region_api::wire::ledger::LedgerKind;
use sale::allocate::{AllocationCandidate, AllocationDecision, TicketsByTier, allocate};
use sale::early_rejection::min_quantity;
use sale::payment::*;
use sale::reservation_state::ReservationState;
use sale_model::ledger::*;
use sale_model::lifecycle::{LifecycleEvent, transition};
use std::collections::BTreeSet;

struct SimulatedLedgerRow {
    tier: usize,
    reservation: usize,
    movement: LedgerKind,
    tickets: i64,
}

pub(super) struct SimulatedRegion {
    pub(super) sale: SimulatedSale,
    /// Names of the decisions and events that occurred.
    pub(super) occurred: BTreeSet<String>,
    pub(super) counters: [QuotaCounters; TIERS],
    sales_to_roll_up: [i64; TIERS],
    ledger: Vec<SimulatedLedgerRow>,
    /// Intents whose success was reported.
    paid_intents: BTreeSet<usize>,
    /// Intents whose money went back, or whose refund is decided.
    refunded_intents: BTreeSet<usize>,
}

impl SimulatedRegion {
    pub(super) fn new() -> SimulatedRegion {
        SimulatedRegion {
            sale: SimulatedSale::new(),
            occurred: BTreeSet::new(),
            counters: TOTALS.map(|granted| QuotaCounters { granted, ..QuotaCounters::default() }),
            sales_to_roll_up: [0; TIERS],
            ledger: Vec::new(),
            paid_intents: BTreeSet::new(),
            refunded_intents: BTreeSet::new(),
        }
    }

    fn note(&mut self, occurred: impl std::fmt::Debug) {
        let text = format!("{occurred:?}");
        let name = text.split(' ').next().unwrap_or_default();
        self.occurred.insert(name.to_owned());
    }

    fn available(&self) -> TicketsByTier {
        TicketsByTier::new(self.counters.iter().map(|counters| counters.available() as u64))
    }

    fn unsold(&self) -> TicketsByTier {
        let counters = self.counters.iter().zip(&self.sales_to_roll_up);
        TicketsByTier::new(counters.map(|(counters, sales_to_roll_up)| {
            (counters.granted - counters.sold - sales_to_roll_up + counters.refunded) as u64
        }))
    }

    /// Tickets of all reservations that match.
    fn tickets_of(&self, matches: impl Fn(&SimulatedReservation) -> bool) -> u16 {
        let matching = self.sale.reservations.iter().filter(|other| matches(other));
        matching.map(|other| other.tickets).sum()
    }

    fn candidate(&self, reservation: usize) -> AllocationCandidate<'_> {
        let candidate = &self.sale.reservations[reservation];
        let identity = identity_of(candidate.user);
        let is_sold = |other: &SimulatedReservation| other.state == ReservationState::Sold;
        AllocationCandidate {
            user: [candidate.user; 16],
            identity: Some([identity; 16]),
            quantity: candidate.requested,
            tiers: &candidate.tiers,
            any_quantity: candidate.any_quantity,
            owned_by_user: self.tickets_of(|other| other.user == candidate.user && is_sold(other)),
            owned_by_identity: self.tickets_of(|other| {
                identity_of(other.user) == identity && (is_sold(other) || other.state.is_hold())
            }),
        }
    }

    /// Applies an event if the reservation's state allows it.
    fn apply(&mut self, reservation: usize, event: LifecycleEvent) {
        let changed = &mut self.sale.reservations[reservation];
        let Some(transition) = transition(changed.state, event) else {
            self.occurred.insert("event not allowed".to_owned());
            return;
        };
        changed.state = transition.state;
        self.note(event);
        for &movement in transition.movements {
            self.record(reservation, movement);
        }
    }

    fn record(&mut self, reservation: usize, movement: LedgerKind) {
        let moved = &self.sale.reservations[reservation];
        let tier = usize::from(moved.tier.expect("only held reservations have tickets"));
        let tickets = i64::from(moved.tickets);
        self.ledger.push(SimulatedLedgerRow { tier, reservation, movement, tickets });
        if movement == LedgerKind::Sell {
            self.sales_to_roll_up[tier] += tickets;
            return;
        }
        if movement == LedgerKind::Refund {
            self.roll_up_sales();
        }
        *counter_of(&mut self.counters[tier], movement) += tickets;
    }

    /// Asks the provider about the payment of a hold that has ended.
    fn resolve_expiry(&mut self, reservation: usize) {
        let expiring = &self.sale.reservations[reservation];
        let (intent, extended) = (expiring.intents[0], expiring.extended);
        let past_deadline = self.sale.now_ms >= expiring.held_at_ms + HOLD_MAX_MS;
        let mut answer = self.sale.provider.query(intent);
        loop {
            let action = decide_expiry(answer, extended, past_deadline);
            self.note(action);
            match action {
                ExpiryAction::CancelIntent => {
                    answer = self.sale.provider.cancel(intent);
                    continue;
                }
                ExpiryAction::ApplyPayment => {
                    self.handle_event(PendingEvent { intent, event: PaymentEvent::Succeeded });
                    if self.sale.reservations[reservation].state == ReservationState::Expiring {
                        self.apply(reservation, LifecycleEvent::FinishExpiry);
                    }
                }
                ExpiryAction::ExtendHold => {
                    self.apply(reservation, LifecycleEvent::Extend);
                    self.sale.extend_hold(reservation);
                }
                ExpiryAction::AskAgain => {}
                ExpiryAction::ReleaseTickets => {
                    self.apply(reservation, LifecycleEvent::FinishExpiry);
                }
            }
            return;
        }
    }

    fn facts(&self, intent: usize) -> PaymentFacts {
        let paid = &self.sale.provider.intents[intent];
        let reservation = &self.sale.reservations[paid.reservation];
        let tier = reservation.tier.expect("only held reservations are paid");
        let is_wanted =
            self.sale.reservations.iter().any(|other| {
                other.state == ReservationState::Queued && other.tiers.contains(&tier)
            });
        let owns = |other: &SimulatedReservation| {
            other.state.is_hold() || other.state == ReservationState::Sold
        };
        let identity = identity_of(reservation.user);
        let allowed = LIMITS.allowed(
            self.tickets_of(|other| other.user == reservation.user && owns(other)),
            self.tickets_of(|other| identity_of(other.user) == identity && owns(other)),
        );
        PaymentFacts {
            state: reservation.state,
            bought_by_this: reservation.bought_by == Some(intent),
            is_refunded: self.refunded_intents.contains(&intent),
            amount_matches: paid.amount_matches,
            was_revived: reservation.was_revived,
            tickets_available: !is_wanted
                && self.available().in_tier(tier) >= u64::from(reservation.tickets),
            within_limits: allowed >= reservation.tickets,
            sale_active: !self.sale.halted,
        }
    }

    /// Checks everything that must hold after every operation.
    pub(super) fn check_invariants(
        &self,
        counters_before: &[QuotaCounters; TIERS],
    ) -> Result<(), InvariantViolation> {
        for (tier, &total) in TOTALS.iter().enumerate() {
            let rows = self.ledger.iter().filter(|row| row.tier == tier);
            let granted = std::iter::once((LedgerKind::Grant, total));
            let ledger =
                add_up_movements(granted.chain(rows.map(|row| (row.movement, row.tickets))));
            let counters = &self.counters[tier];
            invariant_only_grows(&counters_before[tier], counters)?;
            invariant_pool(counters)?;
            invariant_pool(&ledger)?;
            invariant_no_oversell(total, counters)?;
            invariant_no_oversell(total, &ledger)?;
            invariant_counters_match_ledger(counters, self.sales_to_roll_up[tier], &ledger)?;
            let of_tier = self
                .sale
                .reservations
                .iter()
                .filter(|reservation| reservation.tier.map(usize::from) == Some(tier));
            let of_tier = of_tier.map(|held| (held.state, i64::from(held.tickets)));
            invariant_reservations_match_ledger(&ledger, of_tier)?;
        }
        for (index, reservation) in self.sale.reservations.iter().enumerate() {
            let rows = self.ledger.iter().filter(|row| row.reservation == index);
            let movements: Vec<_> = rows.map(|row| (row.movement, row.tickets)).collect();
            invariant_movements_fit_state(reservation.state, &movements)?;
            let is_kept = |intent: &&usize| {
                self.paid_intents.contains(intent) && !self.refunded_intents.contains(intent)
            };
            let payments_kept = reservation.intents.iter().filter(is_kept).count();
            invariant_one_payment_kept(reservation.state, payments_kept)?;
            if reservation.tier.is_some() {
                invariant_within_order(&LIMITS, reservation.tickets.into())?;
            }
        }
        let owned_by = |owner: fn(u8) -> u8| {
            let reservations = self.sale.reservations.iter();
            reservations.map(move |held| (owner(held.user), i64::from(held.tickets), held.state))
        };
        invariant_within_limit(LIMITS.per_person, owned_by(|user| user))?;
        invariant_within_limit(LIMITS.per_identity.unwrap_or(u16::MAX), owned_by(identity_of))?;
        let active = self.sale.reservations.iter().filter(|other| !other.state.is_final());
        invariant_one_active(active.map(|other| other.user))
    }

    /// Checks the end of a sale, after all events were delivered: the provider kept money for
    /// exactly the sold reservations, and nobody waits for tickets that are available.
    pub(super) fn check_settled(&self) {
        for (index, intent) in self.sale.provider.intents.iter().enumerate() {
            let reservation = &self.sale.reservations[intent.reservation];
            let bought =
                reservation.state == ReservationState::Sold && reservation.bought_by == Some(index);
            let money_kept = intent.status == SimulatedIntentStatus::Succeeded;
            assert_eq!(money_kept, bought, "{intent:?} of {reservation:?}");
        }
        for (index, waiting) in self.sale.reservations.iter().enumerate() {
            if waiting.state != ReservationState::Queued {
                continue;
            }
            let candidate = self.candidate(index);
            let wanted = min_quantity(candidate.quantity, candidate.any_quantity);
            let allowed =
                LIMITS.allowed(candidate.owned_by_user, candidate.owned_by_identity) >= wanted;
            let available = self.available();
            let is_available = |&tier: &u8| available.in_tier(tier) >= u64::from(wanted);
            assert!(!allowed || !waiting.tiers.iter().any(is_available), "stranded: {waiting:?}");
        }
    }
}

impl SaleVersion for SimulatedRegion {
    fn sale(&mut self) -> &mut SimulatedSale {
        &mut self.sale
    }

    fn allocate(&mut self, queue_max: usize) {
        let batch = self.sale.next_batch(queue_max);
        let candidates: Vec<_> = batch.iter().map(|&index| self.candidate(index)).collect();
        let allocation = allocate(&LIMITS, &self.available(), Some(&self.unsold()), &candidates);
        for (&reservation, decision) in batch.iter().zip(&allocation.decisions) {
            self.note(decision);
            match *decision {
                AllocationDecision::Hold { tier, quantity } => {
                    self.sale.hold(reservation, tier, quantity);
                    self.apply(reservation, LifecycleEvent::Hold);
                }
                AllocationDecision::HoldPass { .. } => unreachable!("the stock has no passes"),
                AllocationDecision::Wait => self.sale.reservations[reservation].deferred = true,
                AllocationDecision::RejectLimit | AllocationDecision::RejectSoldOut => {
                    self.apply(reservation, LifecycleEvent::Reject);
                }
            }
        }
        assert_eq!(allocation.remaining, self.available());
    }

    fn expire_holds(&mut self) {
        for reservation in 0..self.sale.reservations.len() {
            let held = &self.sale.reservations[reservation];
            if held.state == ReservationState::Held && held.hold_expires_at_ms <= self.sale.now_ms {
                let begun = !held.intents.is_empty();
                let event =
                    if begun { LifecycleEvent::BeginExpiry } else { LifecycleEvent::Expire };
                self.apply(reservation, event);
            }
            if self.sale.reservations[reservation].state == ReservationState::Expiring {
                self.resolve_expiry(reservation);
            }
        }
    }

    fn cancel(&mut self, reservation: usize) {
        self.apply(reservation, LifecycleEvent::Cancel);
    }

    fn void(&mut self, reservation: usize) {
        self.apply(reservation, LifecycleEvent::Void);
    }

    fn handle_event(&mut self, PendingEvent { intent, event }: PendingEvent) {
        let reservation = self.sale.provider.intents[intent].reservation;
        let action = decide_payment(event, &self.facts(intent));
        self.note(action);
        match event {
            PaymentEvent::Succeeded => drop(self.paid_intents.insert(intent)),
            PaymentEvent::Reversed => drop(self.refunded_intents.insert(intent)),
            _ => {}
        }
        match action {
            PaymentAction::Nothing => {}
            PaymentAction::Sell => {
                self.sale.reservations[reservation].bought_by = Some(intent);
                self.apply(reservation, LifecycleEvent::Pay);
            }
            PaymentAction::Revive => {
                self.sale.reservations[reservation].bought_by = Some(intent);
                self.sale.reservations[reservation].was_revived = true;
                self.apply(reservation, LifecycleEvent::Revive);
            }
            PaymentAction::Refund(_) => {
                self.refunded_intents.insert(intent);
                self.sale.provider.reverse(intent);
            }
            PaymentAction::VoidTickets => self.apply(reservation, LifecycleEvent::Refund),
        }
    }

    fn reject_queued(&mut self) {
        for reservation in 0..self.sale.reservations.len() {
            if self.sale.reservations[reservation].state == ReservationState::Queued {
                self.apply(reservation, LifecycleEvent::Reject);
            }
        }
    }

    fn roll_up_sales(&mut self) {
        for (counters, tickets) in self.counters.iter_mut().zip(&mut self.sales_to_roll_up) {
            counters.sold += std::mem::take(tickets);
        }
    }
}
