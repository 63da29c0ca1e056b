//! The steps of the random test that start, receive and refund payments.

use super::{DatabaseAndModel, LIMITS, ModelReservation, PRICE, QueuePosition};
use orders::payments::sql::sell::sell_paid;
use orders::payments::sql::settle::{PaymentReport, QueueTail, SettleMode, settle};
use orders::payments::sql::{self as payments, AttachOutcome, OpenedPayment, PaymentToAttach};
use sale::payment::{PaymentAction, PaymentEvent, PaymentFacts, decide_payment};
use sale::reservation_state::ReservationState;
use std::assert_matches;
use tests::model::lifecycle::LifecycleEvent;

impl DatabaseAndModel {
    pub(super) async fn start_payment(&mut self, n: usize) {
        let row = &mut self.rows[n];
        if row.state != ReservationState::Held || row.intent.is_some() {
            return;
        }
        let (db, entry) = (&self.region.services.db, row.request.entry.to_i64());
        let asked = [(self.region.concert.concert_id, entry)];
        let payables = payments::load_payables(db, &asked, &*self.region.services).await;
        let payable = payables.unwrap().remove(0).unwrap().unwrap();
        let intent = format!("pi_{n}");
        let (provider, client_secret) = ("sandbox".to_owned(), "secret".to_owned());
        let opened = OpenedPayment {
            intent: intent.clone(),
            provider,
            client_secret,
            checkout_url: None,
            open: true,
        };
        let concert_id = self.region.concert.concert_id;
        let payment = PaymentToAttach { concert_id, payable, opened, signed_id: "text".into() };
        let attached = payments::attach(db, &[payment]).await.unwrap();
        assert_matches!(attached[..], [AttachOutcome::New { .. }]);
        row.intent = Some(intent);
    }

    /// Returns whether the tickets of an ended hold are free without other demand, and whether the
    /// ticket limits allow them.
    pub(super) fn may_revive(&self, n: usize) -> (bool, bool) {
        let row = &self.rows[n];
        let free = self.largest_order(row.tier);
        let wanted = self.rows.iter().any(|other| {
            let waits =
                other.state == ReservationState::Queued && other.at == QueuePosition::Waiting;
            other.at == QueuePosition::Queue
                || waits
                    && other.request.tiers.contains(&row.tier)
                    && i64::from(other.request.min_quantity()) <= free
        });
        let theirs = |other: &&ModelReservation| {
            other.user == row.user
                && matches!(
                    other.state,
                    ReservationState::Held | ReservationState::Expiring | ReservationState::Sold
                )
        };
        let owned: u16 = self.rows.iter().filter(theirs).map(|other| other.held_quantity).sum();
        (
            free >= i64::from(row.held_quantity) && self.has_free_seats(row) && !wanted,
            owned + row.held_quantity <= LIMITS.per_person,
        )
    }

    pub(super) async fn receive_payment(&mut self, n: usize, stray: bool) {
        let row = &self.rows[n];
        if row.held_quantity == 0 {
            return;
        }
        let intent = match &row.intent {
            Some(intent) if !stray => intent.clone(),
            _ => {
                self.strays += 1;
                format!("pi_stray_{}", self.strays)
            }
        };
        let (tickets_available, within_limits) = self.may_revive(n);
        let row = &self.rows[n];
        let facts = PaymentFacts {
            state: row.state,
            bought_by_this: row.state == ReservationState::Sold
                && row.bought_by.as_ref() == Some(&intent),
            is_refunded: false,
            amount_matches: true,
            was_revived: row.revived,
            tickets_available,
            within_limits,
            sale_active: true,
        };
        let expected = if self.reported_intents.contains(&intent) {
            PaymentAction::Nothing
        } else {
            decide_payment(PaymentEvent::Succeeded, &facts)
        };
        self.report_payment(n, &intent, false).await;
        self.reported_intents.insert(intent.clone());
        match expected {
            PaymentAction::Sell => {
                assert!(self.apply(n, LifecycleEvent::Pay));
                self.covered.insert("sold");
            }
            PaymentAction::Revive => {
                assert!(self.apply(n, LifecycleEvent::Revive));
                self.rows[n].revived = true;
                self.covered.insert("revived");
            }
            PaymentAction::Refund(_) => {
                self.refunds += 1;
                self.covered.insert("payment refunded");
            }
            PaymentAction::Nothing | PaymentAction::VoidTickets => {}
        }
        if matches!(expected, PaymentAction::Sell | PaymentAction::Revive) {
            self.rows[n].bought_by = Some(intent.clone());
            self.rows[n].intent = Some(intent);
        }
    }

    pub(super) async fn refund(&mut self, n: usize) {
        let Some(intent) = self.rows[n].bought_by.clone() else { return };
        self.report_payment(n, &intent, true).await;
        if self.apply(n, LifecycleEvent::Refund) {
            self.covered.insert("sale refunded");
        }
    }

    pub(super) async fn report_payment(&self, n: usize, intent: &str, undone: bool) {
        let (services, row) = (&self.region.services, &self.rows[n]);
        let attached = orders::provider::provider_event::PaymentMetadata {
            region: "east".to_owned(),
            concert: "demo".to_owned(),
            entry: row.request.entry.to_i64(),
            checkout: false,
            held_at_s: None,
            prices_id: None,
            installation: None,
        };
        let report = PaymentReport {
            intent,
            amount: PRICE * i64::from(row.held_quantity),
            currency: "EUR",
            undone,
            metadata: Some(&attached),
            event_id: None,
        };
        let shards = services.queue.shards(self.region.concert.queue()).await.unwrap();
        let tails: Vec<QueueTail> = shards
            .iter()
            .map(|state| QueueTail {
                shard: state.shard,
                generation: state.generation,
                tail_seq: state.tail_seq,
            })
            .collect();
        if !undone && n.is_multiple_of(2) {
            // Reports the payment twice in one batch, as webhooks do. For `settle` it is then a
            // repeated report.
            sell_paid(&services.db, &[report, report], &**services).await.unwrap();
        }
        settle(&services.db, report, SettleMode::LockedWithRevival(&tails), &**services, "sandbox")
            .await
            .unwrap();
    }
}
