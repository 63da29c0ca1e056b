//! The rules for customers, their saved cards, and payments with these:
//! <https://docs.stripe.com/payments/checkout/save-and-reuse>.
//!
//! A checkout session in the mode `setup` has one setup intent, and saves one card.

use super::account::{AccountUpdate, CreatedObject, IdempotencyKey, ProviderAccount};
use super::errors::ApiError;
use super::objects::{
    AccountChange, AccountEvent, CheckoutSession, IntentEventKind, Payer, PaymentIntent,
    SandboxCustomer, SavedCard, SessionStatus, TestCard,
};
use sha2::{Digest, Sha256};

/// Stripe's test numbers that can be saved but not charged: <https://docs.stripe.com/testing>.
const SPECIAL_NUMBERS: [(&str, TestCard); 2] =
    [("4000000000000341", TestCard::Declined), ("4000002760003184", TestCard::NeedsConfirmation)];
/// Digits of a card number (ISO/IEC 7812).
const NUMBER_DIGITS: std::ops::RangeInclusive<usize> = 8..=19;

/// A card as a buyer enters it.
#[derive(Debug, Clone)]
pub(crate) struct EnteredCard {
    /// Digits.
    number: String,
    /// The answer to its later charges.
    behaviour: TestCard,
    /// A bank account in Link, which Stripe shows as a card without a fingerprint:
    /// <https://docs.stripe.com/payments/link/bank-payments-passthrough-mode>.
    is_link: bool,
}

impl EnteredCard {
    /// `kind` is `good`, `link`, `declined` or `authentication`. Without a `number`, the card gets
    /// `random_number`.
    pub(crate) fn parse(kind: &str, number: &str, random_number: u64) -> Result<Self, ApiError> {
        let chosen = match kind {
            "good" | "link" => TestCard::Visa,
            "declined" => TestCard::Declined,
            "authentication" => TestCard::NeedsConfirmation,
            _ => {
                let message = "Must be good, link, declined or authentication.";
                return Err(ApiError::invalid("card", message));
            }
        };
        let mut number = number.replace([' ', '-'], "");
        if number.is_empty() {
            number = format!("4{:015}", random_number % 10_u64.pow(15));
        }
        if !NUMBER_DIGITS.contains(&number.len()) || !number.bytes().all(|it| it.is_ascii_digit()) {
            return Err(ApiError::invalid("number", "A card number has 8 to 19 digits."));
        }
        let special = SPECIAL_NUMBERS.iter().find(|(known, _)| *known == number);
        Ok(Self {
            number,
            behaviour: special.map_or(chosen, |(_, behaviour)| *behaviour),
            is_link: kind == "link",
        })
    }

    /// The payer who enters this card.
    pub(crate) fn payer(&self, email: Option<String>) -> Payer {
        Payer { fingerprint: Some(self.fingerprint()), last4: Some(self.last4()), email }
    }

    fn fingerprint(&self) -> String {
        hex::encode(&Sha256::digest(&self.number)[..8])
    }

    fn last4(&self) -> String {
        self.number[self.number.len() - 4..].to_owned()
    }
}

impl ProviderAccount {
    /// Creates a customer. For a repeated idempotency key, returns the existing one.
    pub(crate) fn create_customer(
        &mut self,
        new: SandboxCustomer,
        key: Option<IdempotencyKey>,
    ) -> Result<(CreatedObject<SandboxCustomer>, AccountUpdate), ApiError> {
        let mut update = AccountUpdate::default();
        if let Some(made) = self.find_earlier_result(key.as_ref())? {
            let object = SandboxCustomer { is_deleted: false, ..self.customer(made)?.clone() };
            return Ok((CreatedObject { object, repeated: true }, update));
        }
        self.check_room()?;
        self.apply(&mut update, AccountChange::Customer(new.clone()));
        self.keep_result(&mut update, key, &new.id);
        Ok((CreatedObject { object: new, repeated: false }, update))
    }

    /// Finds a customer that is not deleted.
    pub(crate) fn active_customer(&self, id: &str) -> Result<&SandboxCustomer, ApiError> {
        let customer = self.customer(id).ok().filter(|customer| !customer.is_deleted);
        customer.ok_or_else(|| ApiError::missing("customer", id))
    }

    /// Deletes a customer, whose cards can then no longer be charged.
    pub(crate) fn delete_customer(
        &mut self,
        id: &str,
    ) -> Result<(SandboxCustomer, AccountUpdate), ApiError> {
        let customer = SandboxCustomer { is_deleted: true, ..self.active_customer(id)?.clone() };
        let mut update = AccountUpdate::default();
        self.apply(&mut update, AccountChange::Customer(customer.clone()));
        Ok((customer, update))
    }

    /// Saves a card on the page of a session, and completes that. `id` is the card's, `pm_…`.
    pub(crate) fn save_card(
        &mut self,
        now_s: i64,
        session: &str,
        id: String,
        entered: &EnteredCard,
    ) -> Result<(CheckoutSession, AccountUpdate), ApiError> {
        let mut session = self.session(session)?.clone();
        if session.status != SessionStatus::Open {
            return Err(ApiError::not_open(&session, "completed"));
        }
        let Some(setup) = &mut session.setup else {
            return Err(ApiError::invalid("mode", "This Checkout Session saves no card."));
        };
        if let Some(customer) = &setup.customer {
            self.active_customer(customer)?;
        }
        let card = SavedCard {
            id: id.clone(),
            customer: setup.customer.clone(),
            fingerprint: (!entered.is_link).then(|| entered.fingerprint()),
            last4: entered.last4(),
            behaviour: entered.behaviour,
            created_s: now_s,
        };
        setup.payment_method = Some(id);
        session.status = SessionStatus::Complete;

        let mut update = AccountUpdate::default();
        self.apply(&mut update, AccountChange::Card(card));
        self.apply(&mut update, AccountChange::Session(session.clone()));
        update.events.push(AccountEvent::SetupSucceeded(session.clone()));
        update.events.push(AccountEvent::Session(session.clone()));
        Ok((session, update))
    }

    /// Gives a customer a test card without a page. `id` is the card's, `pm_…`.
    pub(crate) fn attach_card(
        &mut self,
        now_s: i64,
        customer: String,
        id: String,
        behaviour: TestCard,
    ) -> Result<(SavedCard, AccountUpdate), ApiError> {
        self.active_customer(&customer)?;
        let (customer, fingerprint) = (Some(customer), Some(behaviour.as_str().to_owned()));
        let last4 = "4242".to_owned();
        let card = SavedCard { id, customer, fingerprint, last4, behaviour, created_s: now_s };
        let mut update = AccountUpdate::default();
        self.apply(&mut update, AccountChange::Card(card.clone()));
        Ok((card, update))
    }

    /// Finds a card that a payment of this customer may use.
    pub(super) fn usable_card(
        &self,
        id: &str,
        customer: Option<&str>,
    ) -> Result<&SavedCard, ApiError> {
        let card = self.card(id)?;
        let Some(customer) = customer.filter(|_| card.customer.as_deref() == customer) else {
            let message = "The PaymentMethod does not belong to the Customer of this payment.";
            return Err(ApiError::invalid("payment_method", message));
        };
        self.active_customer(customer)?;
        Ok(card)
    }

    /// Pays with a saved card: `method`, or else that of the intent. A bank cannot ask a buyer who
    /// is `off_session`, so it declines instead.
    pub(crate) fn charge_saved_card(
        &mut self,
        now_s: i64,
        id: &str,
        method: Option<String>,
        charge: String,
        off_session: bool,
    ) -> Result<(PaymentIntent, AccountUpdate), ApiError> {
        let mut intent = self.intent(id)?.clone();
        let method = method.or(intent.payment_method.clone());
        let Some(method) = method.filter(|_| intent.status.awaits_payment()) else {
            return Err(ApiError::unexpected_state("confirm", &intent));
        };
        let SavedCard { behaviour, fingerprint, last4, .. } =
            self.usable_card(&method, intent.customer.as_deref())?.clone();
        intent.payer = Payer { fingerprint, last4: Some(last4), email: None };
        intent.payment_method = Some(method);
        if !off_session || behaviour != TestCard::NeedsConfirmation {
            return Ok(self.pay_with(now_s, intent, charge, behaviour));
        }

        intent.decline();
        intent.needs_authentication = true;
        let mut update = AccountUpdate::default();
        self.apply_intent(&mut update, IntentEventKind::Failed, &intent);
        Ok((intent, update))
    }
}
