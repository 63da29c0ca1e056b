//! A payment provider in memory. Its events wait in a list until the simulation delivers them:
//! late, twice or in any order.

use sale::payment::{PaymentEvent, ProviderAnswer};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SimulatedIntentStatus {
    Open,
    Processing,
    Succeeded,
    Cancelled,
    Reversed,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SimulatedIntent {
    /// Index of the reservation that it pays for.
    pub(super) reservation: usize,
    pub(super) amount_matches: bool,
    pub(super) status: SimulatedIntentStatus,
}

/// An event that the provider has not delivered yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct PendingEvent {
    /// Index of the payment intent.
    pub(super) intent: usize,
    pub(super) event: PaymentEvent,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SimulatedProvider {
    pub(super) reachable: bool,
    pub(super) intents: Vec<SimulatedIntent>,
    pub(super) pending_events: Vec<PendingEvent>,
}

impl SimulatedProvider {
    pub(super) fn new() -> SimulatedProvider {
        SimulatedProvider { reachable: true, intents: Vec::new(), pending_events: Vec::new() }
    }

    /// Creates an intent and returns its index.
    pub(super) fn create_intent(&mut self, reservation: usize, amount_matches: bool) -> usize {
        let status = SimulatedIntentStatus::Open;
        self.intents.push(SimulatedIntent { reservation, amount_matches, status });
        self.intents.len() - 1
    }

    /// The buyer pays. Banks may also deliver the money of a cancelled intent.
    pub(super) fn pay(&mut self, intent: usize) {
        use SimulatedIntentStatus::{Cancelled, Open, Processing, Succeeded};
        if matches!(self.intents[intent].status, Open | Processing | Cancelled) {
            self.change(intent, Succeeded, PaymentEvent::Succeeded);
        }
    }

    /// The buyer's bank declines an attempt to pay.
    pub(super) fn decline(&mut self, intent: usize) {
        if self.intents[intent].status == SimulatedIntentStatus::Open {
            self.change(intent, SimulatedIntentStatus::Open, PaymentEvent::Failed);
        }
    }

    /// The buyer's bank begins to process a payment.
    pub(super) fn begin_processing(&mut self, intent: usize) {
        if self.intents[intent].status == SimulatedIntentStatus::Open {
            self.change(intent, SimulatedIntentStatus::Processing, PaymentEvent::Processing);
        }
    }

    /// The money goes back to the buyer: a refund or a chargeback.
    pub(super) fn reverse(&mut self, intent: usize) {
        if self.intents[intent].status == SimulatedIntentStatus::Succeeded {
            self.change(intent, SimulatedIntentStatus::Reversed, PaymentEvent::Reversed);
        }
    }

    pub(super) fn query(&self, intent: usize) -> ProviderAnswer {
        match self.intents[intent].status {
            _ if !self.reachable => ProviderAnswer::Unreachable,
            SimulatedIntentStatus::Open => ProviderAnswer::Open,
            SimulatedIntentStatus::Processing => ProviderAnswer::Processing,
            // Providers go on reporting a refunded payment as succeeded.
            SimulatedIntentStatus::Succeeded | SimulatedIntentStatus::Reversed => {
                ProviderAnswer::Succeeded
            }
            SimulatedIntentStatus::Cancelled => ProviderAnswer::Cancelled,
        }
    }

    pub(super) fn cancel(&mut self, intent: usize) -> ProviderAnswer {
        match self.query(intent) {
            ProviderAnswer::Open => {
                self.change(intent, SimulatedIntentStatus::Cancelled, PaymentEvent::Cancelled);
                ProviderAnswer::Cancelled
            }
            ProviderAnswer::Processing => ProviderAnswer::CannotCancel,
            answer => answer,
        }
    }

    fn change(&mut self, intent: usize, status: SimulatedIntentStatus, event: PaymentEvent) {
        self.intents[intent].status = status;
        self.pending_events.push(PendingEvent { intent, event });
    }
}
