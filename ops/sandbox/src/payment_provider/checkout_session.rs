//! The rules by which checkout sessions change.
//!
//! A session has no payment intent until the buyer tries to pay, and it accepts one payment. Once
//! it has expired, it can no longer be paid.

use super::account::{
    AccountUpdate, CreatedObject, IdempotencyKey, NewIntentRequest, ProviderAccount, unpaid_intent,
};
use super::errors::ApiError;
use super::objects::{
    AccountChange, AccountEvent, CardSetup, CheckoutSession, IntentEventKind, IntentStatus, Payer,
    PaymentIntent, SessionStatus, TestCard,
};
use super::payment_rules::check_amount;
use std::collections::BTreeMap;

/// The purpose of a checkout session.
#[derive(Debug, Clone)]
pub(crate) enum SessionMode {
    Payment,
    /// Saves a card, for this customer if there is one.
    Setup(Option<String>),
}

/// Parameters of a new checkout session.
#[derive(Debug, Clone)]
pub(crate) struct NewSessionRequest {
    /// Its purpose.
    pub(crate) mode: SessionMode,
    /// Minor units, at least 1 for a payment.
    pub(crate) amount: i64,
    /// ISO 4217, any case.
    pub(crate) currency: String,
    /// Description of the purchase.
    pub(crate) description: String,
    /// Where the buyer goes after paying.
    pub(crate) success_url: String,
    /// Where the buyer goes instead of paying.
    pub(crate) cancel_url: Option<String>,
    /// When the session expires by itself, in seconds since 1970.
    pub(crate) expires_s: i64,
    /// Payment methods that are offered.
    pub(crate) methods: Vec<String>,
    /// Language of the page.
    pub(crate) locale: Option<String>,
    /// The buyer's address.
    pub(crate) email: Option<String>,
    /// Metadata of the session.
    pub(crate) metadata: BTreeMap<String, String>,
    /// Metadata of its payment intent.
    pub(crate) intent_metadata: BTreeMap<String, String>,
    /// Idempotency key, if any.
    pub(crate) key: Option<IdempotencyKey>,
}

/// New ids for an attempt to pay.
#[derive(Debug, Clone)]
pub(crate) struct NewPaymentIds {
    /// `pi_…`
    pub(crate) intent: String,
    /// Client secret of the intent.
    pub(crate) secret: String,
    /// `ch_…`
    pub(crate) charge: String,
}

impl ProviderAccount {
    /// Creates a checkout session. For a repeated idempotency key, returns the existing one.
    pub(crate) fn create_session(
        &mut self,
        now_s: i64,
        id: String,
        new: NewSessionRequest,
    ) -> Result<(CreatedObject<CheckoutSession>, AccountUpdate), ApiError> {
        let mut update = AccountUpdate::default();
        if let Some(made) = self.find_earlier_result(new.key.as_ref())? {
            let made = self.session(made)?.clone();
            // Repeats the first response, so with the status at creation.
            let setup = made.setup.clone().map(|setup| CardSetup { payment_method: None, ..setup });
            let object =
                CheckoutSession { status: SessionStatus::Open, intent: None, setup, ..made };
            return Ok((CreatedObject { object, repeated: true }, update));
        }
        let setup = match new.mode {
            SessionMode::Payment if new.amount < 1 => {
                return Err(ApiError::invalid("line_items", "The total must be at least 1."));
            }
            SessionMode::Payment => {
                check_amount(new.amount, &new.currency)?;
                None
            }
            SessionMode::Setup(customer) => {
                customer.as_deref().map(|id| self.active_customer(id)).transpose()?;
                Some(CardSetup::new(&id, customer))
            }
        };
        self.check_room()?;
        let session = CheckoutSession {
            id,
            amount: new.amount,
            currency: new.currency.to_ascii_lowercase(),
            description: new.description,
            status: SessionStatus::Open,
            created_s: now_s,
            expires_s: new.expires_s,
            success_url: new.success_url,
            cancel_url: new.cancel_url,
            methods: new.methods,
            locale: new.locale,
            email: new.email,
            metadata: new.metadata,
            intent_metadata: new.intent_metadata,
            intent: None,
            setup,
        };
        self.apply(&mut update, AccountChange::Session(session.clone()));
        self.keep_result(&mut update, new.key, &session.id);
        Ok((CreatedObject { object: session, repeated: false }, update))
    }

    /// Pays with a test card. The first attempt creates the payment intent.
    pub(crate) fn pay_session(
        &mut self,
        now_s: i64,
        id: &str,
        ids: NewPaymentIds,
        return_url: String,
        card: TestCard,
        mut payer: Payer,
    ) -> Result<(PaymentIntent, AccountUpdate), ApiError> {
        if self.session(id)?.status != SessionStatus::Open {
            return Err(ApiError::not_open(self.session(id)?, "paid"));
        }
        payer.email = self.session(id)?.email.clone().or(payer.email);
        let charge = ids.charge.clone();
        let (intent, mut update) = self.find_or_create_session_intent(now_s, id, ids)?;
        let (intent, paid) =
            self.confirm(now_s, &intent.id, Some(return_url), charge, card, payer)?;
        update.changes.extend(paid.changes);
        update.events.extend(paid.events);
        Ok((intent, update))
    }

    /// Completes the payment of an intent or a checkout session in any state, even after it has
    /// been cancelled or has expired, to simulate late money.
    pub(crate) fn complete_late_payment(
        &mut self,
        now_s: i64,
        id: &str,
        ids: NewPaymentIds,
    ) -> Result<(PaymentIntent, AccountUpdate), ApiError> {
        let charge = ids.charge.clone();
        if self.session(id).is_err() {
            return self.succeed(now_s, id, charge);
        }
        let (intent, mut update) = self.find_or_create_session_intent(now_s, id, ids)?;
        let (intent, paid) = self.succeed(now_s, &intent.id, charge)?;
        update.changes.extend(paid.changes);
        update.events.extend(paid.events);
        Ok((intent, update))
    }

    fn find_or_create_session_intent(
        &mut self,
        now_s: i64,
        id: &str,
        ids: NewPaymentIds,
    ) -> Result<(PaymentIntent, AccountUpdate), ApiError> {
        let mut update = AccountUpdate::default();
        let mut session = self.session(id)?.clone();
        if session.setup.is_some() {
            return Err(ApiError::invalid("mode", "This Checkout Session takes no payment."));
        }
        if let Some(intent) = &session.intent {
            return Ok((self.intent(intent)?.clone(), update));
        }
        let new = NewIntentRequest {
            amount: session.amount,
            methods: session.methods.clone(),
            currency: session.currency.clone(),
            metadata: session.intent_metadata.clone(),
            ..NewIntentRequest::default()
        };
        let mut intent = unpaid_intent(now_s, ids.intent, ids.secret, new);
        intent.session = Some(session.id.clone());
        session.intent = Some(intent.id.clone());
        self.apply(&mut update, AccountChange::Intent(intent.clone()));
        self.apply(&mut update, AccountChange::Session(session));
        Ok((intent, update))
    }

    /// Expires an open session, and cancels its payment intent. Refused while the bank processes
    /// the payment, because the money may still come.
    pub(crate) fn expire_session(
        &mut self,
        id: &str,
    ) -> Result<(CheckoutSession, AccountUpdate), ApiError> {
        let mut session = self.session(id)?.clone();
        let intent = session.intent.as_deref().map(|id| self.intent(id).cloned()).transpose()?;
        if session.status != SessionStatus::Open {
            return Err(ApiError::not_open(&session, "expired"));
        }
        let mut update = AccountUpdate::default();
        if let Some(mut intent) = intent {
            if intent.status == IntentStatus::Processing {
                return Err(ApiError::unexpected_state("cancel", &intent));
            }
            intent.status = IntentStatus::Canceled;
            self.apply_intent(&mut update, IntentEventKind::Canceled, &intent);
        }
        session.status = SessionStatus::Expired;
        self.apply(&mut update, AccountChange::Session(session.clone()));
        update.events.push(AccountEvent::Session(session.clone()));
        Ok((session, update))
    }

    /// Marks a session as paid.
    pub(super) fn complete_session(&mut self, update: &mut AccountUpdate, id: &str) {
        let Some(mut session) = self.sessions().get(id).cloned() else { return };
        session.status = SessionStatus::Complete;
        self.apply(update, AccountChange::Session(session.clone()));
        update.events.push(AccountEvent::Session(session));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn opened() -> ProviderAccount {
        let new = NewSessionRequest {
            mode: SessionMode::Payment,
            amount: 500,
            currency: "EUR".into(),
            description: "2 tickets".into(),
            success_url: "https://shop.example/r/1".into(),
            cancel_url: None,
            methods: Vec::new(),
            locale: None,
            email: None,
            expires_s: 2_000,
            metadata: BTreeMap::new(),
            intent_metadata: BTreeMap::from([("entry".to_owned(), "7".to_owned())]),
            key: None,
        };
        let mut account = ProviderAccount::default();
        account.create_session(7, "cs_1".into(), new).unwrap();
        account
    }

    fn ids(number: u32) -> NewPaymentIds {
        NewPaymentIds {
            intent: format!("pi_{number}"),
            secret: "s".into(),
            charge: format!("ch_{number}"),
        }
    }

    fn pay(
        account: &mut ProviderAccount,
        number: u32,
        card: TestCard,
    ) -> Result<PaymentIntent, ApiError> {
        let paid =
            account.pay_session(8, "cs_1", ids(number), String::new(), card, Payer::default());
        paid.map(|(intent, _)| intent)
    }

    #[test]
    fn all_attempts_to_pay_share_one_intent_with_the_seller_s_metadata() {
        let mut account = opened();
        assert_eq!(account.session("cs_1").unwrap().intent, None);
        assert!(pay(&mut account, 1, TestCard::Declined).unwrap().declined);
        let paid = pay(&mut account, 2, TestCard::Visa).unwrap();
        assert_eq!((paid.id.as_str(), paid.metadata["entry"].as_str()), ("pi_1", "7"));
        assert_eq!(account.session("cs_1").unwrap().status, SessionStatus::Complete);
        assert!(pay(&mut account, 3, TestCard::Visa).is_err(), "a session is paid once");
        assert!(account.expire_session("cs_1").is_err(), "a paid session cannot expire");
    }

    #[test]
    fn an_expired_session_cannot_be_paid() {
        let mut account = opened();
        pay(&mut account, 1, TestCard::NeedsConfirmation).unwrap();
        assert!(account.cancel("pi_1").is_err(), "only the session can be cancelled");
        account.expire_session("cs_1").unwrap();
        assert_eq!(account.intent("pi_1").unwrap().status, IntentStatus::Canceled);
        assert!(pay(&mut account, 2, TestCard::Visa).is_err());
    }

    #[test]
    fn a_session_cannot_expire_while_the_bank_processes_its_payment() {
        let mut account = opened();
        pay(&mut account, 1, TestCard::Slow).unwrap();
        assert!(account.expire_session("cs_1").is_err());
        account.fail("pi_1").unwrap();
        account.expire_session("cs_1").unwrap();
    }
}
