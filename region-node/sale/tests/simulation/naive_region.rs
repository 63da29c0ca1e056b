//! The same sale without counters, batches or this crate's rules: every question is answered by
//! looking at all reservations again, one buyer after the other.

use super::provider::PendingEvent;
use super::*;
use sale::payment::{PaymentEvent, ProviderAnswer};
use sale::reservation_state::ReservationState as State;
use std::collections::BTreeSet;

pub(super) struct NaiveRegion {
    pub(super) sale: SimulatedSale,
    /// Intents whose money went back, or whose refund is decided.
    refunded_intents: BTreeSet<usize>,
}

impl NaiveRegion {
    pub(super) fn new() -> NaiveRegion {
        NaiveRegion { sale: SimulatedSale::new(), refunded_intents: BTreeSet::new() }
    }

    /// Tickets of a tier without those of reservations in `states`.
    fn tickets_left(&self, tier: u8, states: &[State]) -> i64 {
        let gone = self.sale.reservations.iter();
        let gone = gone.filter(|other| other.tier == Some(tier) && states.contains(&other.state));
        TOTALS[usize::from(tier)] - gone.map(|other| i64::from(other.tickets)).sum::<i64>()
    }

    fn available(&self, tier: u8) -> i64 {
        self.tickets_left(tier, &[State::Held, State::Expiring, State::Sold])
    }

    fn unsold(&self, tier: u8) -> i64 {
        self.tickets_left(tier, &[State::Sold])
    }

    fn within_limits(&self, user: u8, tickets: u16) -> bool {
        let owned = |is_owner: &dyn Fn(u8) -> bool| -> u16 {
            let owned = self.sale.reservations.iter().filter(|other| {
                is_owner(other.user) && (other.state.is_hold() || other.state == State::Sold)
            });
            owned.map(|other| other.tickets).sum()
        };
        let same_identity = |other: u8| identity_of(other) == identity_of(user);
        tickets <= LIMITS.per_order
            && owned(&|other| other == user) + tickets <= LIMITS.per_person
            && LIMITS.per_identity.is_none_or(|limit| owned(&same_identity) + tickets <= limit)
    }

    fn decide(&mut self, reservation: usize) {
        let SimulatedReservation { user, requested, any_quantity, tiers, .. } =
            self.sale.reservations[reservation].clone();
        let fewest = if any_quantity { 1 } else { requested };
        let allowed: Vec<u16> = (fewest..=requested)
            .rev()
            .filter(|&tickets| self.within_limits(user, tickets))
            .collect();
        if allowed.is_empty() {
            self.sale.reservations[reservation].state = State::Rejected;
            return;
        }
        for &tier in &tiers {
            let available = self.available(tier);
            if let Some(&tickets) = allowed.iter().find(|&&tickets| i64::from(tickets) <= available)
            {
                self.sale.hold(reservation, tier, tickets);
                self.sale.reservations[reservation].state = State::Held;
                return;
            }
        }
        if tiers.iter().all(|&tier| self.unsold(tier) < i64::from(fewest)) {
            self.sale.reservations[reservation].state = State::Rejected;
        } else {
            self.sale.reservations[reservation].deferred = true;
        }
    }

    fn resolve_expiry(&mut self, reservation: usize) {
        let expiring = &self.sale.reservations[reservation];
        let (intent, extended) = (expiring.intents[0], expiring.extended);
        let kept_too_long = self.sale.now_ms >= expiring.held_at_ms + HOLD_MAX_MS;
        let mut answer = self.sale.provider.query(intent);
        let still_processing = answer == ProviderAnswer::Processing && extended && !kept_too_long;
        if answer == ProviderAnswer::Open || still_processing {
            answer = self.sale.provider.cancel(intent);
        }
        if answer == ProviderAnswer::Succeeded {
            self.handle_event(PendingEvent { intent, event: PaymentEvent::Succeeded });
            if self.sale.reservations[reservation].state == State::Expiring {
                self.sale.reservations[reservation].state = State::Expired;
            }
        } else if answer == ProviderAnswer::Cancelled || kept_too_long {
            self.sale.reservations[reservation].state = State::Expired;
        } else if !extended && answer == ProviderAnswer::Processing {
            self.sale.reservations[reservation].state = State::Held;
            self.sale.extend_hold(reservation);
        }
    }

    fn can_revive(&self, ended: &SimulatedReservation) -> bool {
        let Some(tier) = ended.tier else { return false };
        let is_wanted = |other: &SimulatedReservation| {
            other.state == State::Queued && other.tiers.contains(&tier)
        };
        matches!(ended.state, State::Expired | State::Cancelled)
            && !ended.was_revived
            && !self.sale.halted
            && !self.sale.reservations.iter().any(is_wanted)
            && self.available(tier) >= i64::from(ended.tickets)
            && self.within_limits(ended.user, ended.tickets)
    }
}

impl SaleVersion for NaiveRegion {
    fn sale(&mut self) -> &mut SimulatedSale {
        &mut self.sale
    }

    fn allocate(&mut self, queue_max: usize) {
        for reservation in self.sale.next_batch(queue_max) {
            if (0..TIERS as u8).all(|tier| self.available(tier) == 0) {
                return;
            }
            self.decide(reservation);
        }
    }

    fn expire_holds(&mut self) {
        for reservation in 0..self.sale.reservations.len() {
            let held = &mut self.sale.reservations[reservation];
            let ended = held.state == State::Held && held.hold_expires_at_ms <= self.sale.now_ms;
            if ended && held.intents.is_empty() {
                held.state = State::Expired;
            } else if ended || held.state == State::Expiring {
                held.state = State::Expiring;
                self.resolve_expiry(reservation);
            }
        }
    }

    fn cancel(&mut self, reservation: usize) {
        let cancelled = &mut self.sale.reservations[reservation];
        if !cancelled.state.is_final() {
            cancelled.state = State::Cancelled;
        }
    }

    fn void(&mut self, reservation: usize) {
        let voided = &mut self.sale.reservations[reservation];
        if voided.state == State::Queued {
            voided.state = State::Voided;
        }
    }

    fn handle_event(&mut self, PendingEvent { intent, event }: PendingEvent) {
        let paid = &self.sale.provider.intents[intent];
        let (index, amount_matches) = (paid.reservation, paid.amount_matches);
        let reservation = self.sale.reservations[index].clone();
        let bought_by_this = reservation.bought_by == Some(intent);
        if event == PaymentEvent::Reversed {
            self.refunded_intents.insert(intent);
            if bought_by_this && reservation.state == State::Sold {
                self.sale.reservations[index].state = State::Refunded;
            }
        }
        let is_refunded = self.refunded_intents.contains(&intent);
        if event != PaymentEvent::Succeeded || bought_by_this || is_refunded {
            return;
        }
        let in_time = reservation.state.is_hold();
        if amount_matches && (in_time || self.can_revive(&reservation)) {
            let sold = &mut self.sale.reservations[index];
            sold.state = State::Sold;
            sold.bought_by = Some(intent);
            sold.was_revived |= !in_time;
        } else {
            self.refunded_intents.insert(intent);
            self.sale.provider.reverse(intent);
        }
    }

    fn reject_queued(&mut self) {
        for reservation in &mut self.sale.reservations {
            if reservation.state == State::Queued {
                reservation.state = State::Rejected;
            }
        }
    }
}
