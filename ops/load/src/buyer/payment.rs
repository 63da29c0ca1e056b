//! A buyer fills in what the concert asks for, and pays or saves a card.

use super::Buyer;
use crate::buyer_client::{CallError, PolledReservation, StartedPayment, card_number};
use crate::crowd_orders::PaidOrder;
use cluster::crowd_journal::CrowdRecord;
use rand::RngExt;
use serde_json::{Value, json};

impl Buyer<'_> {
    /// Gives the names and the address without which the concert takes no payment.
    pub(super) async fn fill_in_forms(
        &mut self,
        reservation: &str,
        tickets: u16,
    ) -> Result<(), CallError> {
        let (crowd, number) = (self.crowd, self.user.number);
        if crowd.needs.named {
            let names = (1..=tickets).map(|guest| format!("Guest {guest} of buyer {number}"));
            self.fill_in(reservation, "names", &json!({"names": Vec::from_iter(names)})).await?;
        }
        if crowd.needs.codes_before_ms.is_some() {
            let contact = self.contact();
            self.fill_in(reservation, "contact", &contact).await?;
        }
        Ok(())
    }

    pub(super) fn contact(&self) -> Value {
        let number = self.user.number;
        json!({"name": format!("Buyer {number}"), "email": self.crowd.people.address(number)})
    }

    pub(super) async fn fill_in(
        &mut self,
        reservation: &str,
        part: &str,
        content: &Value,
    ) -> Result<(), CallError> {
        match retry!(self, self.client.fill_in(&self.session, reservation, part, content)) {
            // The reservation has ended, or a saved card has paid it.
            Err::<_, CallError>(error) if error.code() == "conflict" => Ok(()),
            stored => stored,
        }
    }

    pub(super) async fn save_card(&mut self, reservation: &str) -> Result<(), CallError> {
        self.fill_in_forms(reservation, self.user.quantity.into()).await?;
        let card = self.crowd.people.shared_card(self.user.number).unwrap_or(self.user.seed);
        match retry!(self, self.client.save_card(&self.session, reservation, card)) {
            // The entry has closed meanwhile.
            Err::<_, CallError>(error) if error.code() == "conflict" => Ok(()),
            saved => saved,
        }
    }

    /// Starts the payment; `None` if the hold has ended.
    pub(super) async fn start_payment(
        &mut self,
        reservation: &str,
    ) -> Result<Option<StartedPayment>, CallError> {
        match retry!(self, self.client.start_payment(&self.session, reservation)) {
            Ok(payment) => Ok(Some(payment)),
            Err::<_, CallError>(error) if error.code() == "conflict" => Ok(None),
            Err(error) => Err(error),
        }
    }

    pub(super) async fn pay(
        &mut self,
        reservation: &str,
        methods: &[&str],
    ) -> Result<(), CallError> {
        let Some(payment) = self.start_payment(reservation).await? else { return Ok(()) };
        if payment.is_free() {
            return Ok(());
        }
        if !self.crowd.pay_after.is_zero() {
            let pause = self.crowd.pay_after.mul_f64(self.retries.rng.random_range(0.75..1.25));
            if self.must_leave_within(pause) {
                return Ok(());
            }
            self.control.pause(pause).await;
        }
        self.may_leave = false;
        let (people, number) = (&self.crowd.people, self.user.number);
        let card = people.shared_card(number).map(card_number).unwrap_or_default();
        let email = people.address(number);
        let fields = [("number", card.as_str()), ("email", email.as_str())];
        let payer = if people.has_touts() { &fields[..] } else { &[] };
        for method in methods {
            // The provider may have received the money without answering. The region finds out when
            // the hold ends.
            match retry!(self, self.client.confirm_as(&payment, method, payer)) {
                Ok(true) => {
                    self.crowd.tally.record_payment(self.joined_at.elapsed());
                    if *method != "pm_card_processing" {
                        self.control.note_payment(self.region, &payment.intent);
                    }
                    self.record(CrowdRecord::Paid {
                        reservation: reservation.into(),
                        intent: payment.intent.clone(),
                    })?;
                    return Ok(());
                }
                Ok(false) => {}
                Err::<_, CallError>(error) => {
                    self.crowd.tally.count_error(&error);
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    /// Keeps an order for the reports about the sell-out and about touts.
    pub(super) fn note_if_paid(&self, seen: &PolledReservation) {
        if seen.status != "sold" {
            return;
        }
        self.crowd.tally.record_sale(self.crowd.started, seen.quantity);
        if self.crowd.people.has_touts() {
            self.crowd.orders.paid.lock().push(PaidOrder {
                is_of_tout: self.crowd.people.is_tout(self.user.number),
                region: self.region,
                session: self.session.clone(),
                reservation: seen.reservation.clone(),
                tickets: seen.quantity,
            });
        }
    }
}
