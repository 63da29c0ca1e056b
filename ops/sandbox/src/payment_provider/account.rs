//! The provider's account, and the rules by which payment intents change.
//!
//! Pure: time and new ids are arguments. Every change is returned in an [`AccountUpdate`], to be
//! recorded and sent to webhooks. Never accepts a payment twice and never refunds more than was
//! paid.

use super::errors::ApiError;
use super::limits;
use super::objects::{
    AccountChange, AccountEvent, CheckoutSession, DisputeStatus, IntentEventKind, IntentStatus,
    Payer, PaymentIntent, PaymentRefund, RefundProgress, SandboxCustomer, SavedCard, TestCard,
    UsedIdempotencyKey,
};
use super::payment_rules::check_amount;
use indexmap::IndexMap;
use std::collections::{BTreeMap, HashMap, HashSet};

/// Changes and events of one operation, to be recorded in this order before the response.
#[derive(Debug, Default)]
pub(crate) struct AccountUpdate {
    /// Changed objects.
    pub(crate) changes: Vec<AccountChange>,
    /// Events for the seller's webhooks.
    pub(crate) events: Vec<AccountEvent>,
}

/// Response to a request that creates an object.
#[derive(Debug)]
pub(crate) struct CreatedObject<T> {
    /// The object, as in the first response.
    pub(crate) object: T,
    /// True if an earlier request with the same idempotency key created it.
    pub(crate) repeated: bool,
}

/// Idempotency key of a request.
#[derive(Debug, Clone)]
pub(crate) struct IdempotencyKey {
    /// The key.
    pub(crate) key: String,
    /// Hash of operation and parameters.
    pub(crate) fingerprint: u64,
}

/// Parameters of a new payment intent.
#[derive(Debug, Clone, Default)]
pub(crate) struct NewIntentRequest {
    /// Minor units, at least 1.
    pub(crate) amount: i64,
    /// Payment methods that are offered.
    pub(crate) methods: Vec<String>,
    /// ISO 4217, any case.
    pub(crate) currency: String,
    /// Metadata of the seller.
    pub(crate) metadata: BTreeMap<String, String>,
    /// Idempotency key, if any.
    pub(crate) key: Option<IdempotencyKey>,
    /// `cus_…`
    pub(crate) customer: Option<String>,
    /// A saved card of that customer.
    pub(crate) payment_method: Option<String>,
}

/// Parameters of a new refund.
#[derive(Debug, Clone)]
pub(crate) struct NewRefundRequest {
    /// The payment intent to refund.
    pub(crate) intent: String,
    /// Minor units; `None` refunds the rest.
    pub(crate) amount: Option<i64>,
    /// Status that it begins with.
    pub(crate) status: RefundProgress,
    /// Metadata of the seller.
    pub(crate) metadata: BTreeMap<String, String>,
    /// Idempotency key, if any.
    pub(crate) key: Option<IdempotencyKey>,
}

/// All objects and idempotency keys, in order of creation.
#[derive(Debug, Default)]
pub(crate) struct ProviderAccount {
    intents: IndexMap<String, PaymentIntent>,
    sessions: IndexMap<String, CheckoutSession>,
    refunds: IndexMap<String, PaymentRefund>,
    /// Positions in `refunds`, by payment intent.
    refund_positions: HashMap<String, Vec<usize>>,
    customers: IndexMap<String, SandboxCustomer>,
    cards: IndexMap<String, SavedCard>,
    keys: HashMap<String, UsedIdempotencyKey>,
    failed_keys: HashSet<String>,
}

impl ProviderAccount {
    /// Applies a recorded change.
    pub(crate) fn replay(&mut self, change: AccountChange) {
        match change {
            AccountChange::Intent(mut intent) => {
                let open =
                    std::mem::take(&mut intent.disputed).then_some(DisputeStatus::NeedsResponse);
                if let Some(status) = intent.dispute.take().or(open) {
                    intent.add_dispute(status, intent.amount - intent.amount_refunded);
                }
                self.intents.insert(intent.id.clone(), intent);
            }
            AccountChange::Session(session) => {
                self.sessions.insert(session.id.clone(), session);
            }
            AccountChange::Refund(refund) => {
                let intent = refund.intent.clone();
                if let (position, None) = self.refunds.insert_full(refund.id.clone(), refund) {
                    self.refund_positions.entry(intent).or_default().push(position);
                }
            }
            AccountChange::Customer(customer) => {
                self.customers.insert(customer.id.clone(), customer);
            }
            AccountChange::Card(card) => {
                self.cards.insert(card.id.clone(), card);
            }
            AccountChange::Key(key, used) => {
                self.keys.insert(key, used);
            }
            AccountChange::FailedKey(key) => {
                self.failed_keys.insert(key);
            }
            AccountChange::KeysExpired => {
                self.keys.clear();
                self.failed_keys.clear();
            }
        }
    }

    /// Applies a change and adds it to `update`.
    pub(super) fn apply(&mut self, update: &mut AccountUpdate, change: AccountChange) {
        self.replay(change.clone());
        update.changes.push(change);
    }

    /// The shortest list of changes that recreates the account.
    pub(crate) fn changes(&self) -> impl Iterator<Item = AccountChange> {
        let intents = self.intents.values().cloned().map(AccountChange::Intent);
        let sessions = self.sessions.values().cloned().map(AccountChange::Session);
        let refunds = self.refunds.values().cloned().map(AccountChange::Refund);
        let keys =
            self.keys.iter().map(|(key, used)| AccountChange::Key(key.clone(), used.clone()));
        intents
            .chain(sessions)
            .chain(refunds)
            .chain(self.customers.values().cloned().map(AccountChange::Customer))
            .chain(self.cards.values().cloned().map(AccountChange::Card))
            .chain(keys)
            .chain(self.failed_keys.iter().cloned().map(AccountChange::FailedKey))
    }

    /// Finds a payment intent.
    pub(crate) fn intent(&self, id: &str) -> Result<&PaymentIntent, ApiError> {
        self.intents.get(id).ok_or_else(|| ApiError::missing("payment_intent", id))
    }

    /// Finds a checkout session.
    pub(crate) fn session(&self, id: &str) -> Result<&CheckoutSession, ApiError> {
        self.sessions.get(id).ok_or_else(|| ApiError::missing("checkout.session", id))
    }

    /// Finds a refund.
    pub(crate) fn refund(&self, id: &str) -> Result<&PaymentRefund, ApiError> {
        self.refunds.get(id).ok_or_else(|| ApiError::missing("refund", id))
    }

    /// Finds a customer, deleted or not.
    pub(crate) fn customer(&self, id: &str) -> Result<&SandboxCustomer, ApiError> {
        self.customers.get(id).ok_or_else(|| ApiError::missing("customer", id))
    }

    /// Finds a saved card.
    pub(crate) fn card(&self, id: &str) -> Result<&SavedCard, ApiError> {
        self.cards.get(id).ok_or_else(|| ApiError::missing("PaymentMethod", id))
    }

    /// All customers.
    pub(crate) fn customers(&self) -> &IndexMap<String, SandboxCustomer> {
        &self.customers
    }

    /// All payment intents.
    pub(crate) fn intents(&self) -> &IndexMap<String, PaymentIntent> {
        &self.intents
    }

    /// All checkout sessions.
    pub(crate) fn sessions(&self) -> &IndexMap<String, CheckoutSession> {
        &self.sessions
    }

    /// All refunds.
    pub(crate) fn refunds(&self) -> &IndexMap<String, PaymentRefund> {
        &self.refunds
    }

    /// The refunds of one payment intent, the oldest first.
    pub(super) fn refunds_of(&self, intent: &str) -> IndexMap<String, PaymentRefund> {
        let positions = self.refund_positions.get(intent).into_iter().flatten();
        let refunds = positions.filter_map(|position| self.refunds.get_index(*position));
        refunds.map(|(id, refund)| (id.clone(), refund.clone())).collect()
    }

    /// Id created by an earlier request with this idempotency key. Fails if that request was
    /// different.
    pub(super) fn find_earlier_result(
        &self,
        key: Option<&IdempotencyKey>,
    ) -> Result<Option<&str>, ApiError> {
        let Some(IdempotencyKey { key, fingerprint }) = key else { return Ok(None) };
        match self.keys.get(key) {
            None => Ok(None),
            Some(used) if used.fingerprint == *fingerprint => Ok(Some(&used.made)),
            Some(_) => Err(ApiError::key_reused(key)),
        }
    }

    /// Whether a request with this idempotency key has created an object.
    pub(super) fn has_used_key(&self, key: &str) -> bool {
        self.keys.contains_key(key)
    }

    /// Whether the first request with this idempotency key ended with `500`.
    pub(super) fn has_failed_key(&self, key: &str) -> bool {
        self.failed_keys.contains(key)
    }

    /// Stores the object that a request with an idempotency key created.
    pub(super) fn keep_result(
        &mut self,
        update: &mut AccountUpdate,
        key: Option<IdempotencyKey>,
        made: &str,
    ) {
        if let Some(IdempotencyKey { key, fingerprint }) = key {
            let used = UsedIdempotencyKey { fingerprint, made: made.to_owned() };
            self.apply(update, AccountChange::Key(key, used));
        }
    }

    /// Fails if the account is full.
    pub(super) fn check_room(&self) -> Result<(), ApiError> {
        let payments = self.intents.len()
            + self.sessions.len()
            + self.customers.len()
            + self.failed_keys.len();
        if payments >= limits::PAYMENTS_MAX { Err(ApiError::full()) } else { Ok(()) }
    }

    /// Stores the new state of an intent together with its event.
    pub(super) fn apply_intent(
        &mut self,
        update: &mut AccountUpdate,
        kind: IntentEventKind,
        intent: &PaymentIntent,
    ) {
        self.apply(update, AccountChange::Intent(intent.clone()));
        update.events.push(AccountEvent::Intent(kind, intent.clone()));
    }

    /// Like [`Self::apply_intent`], for an operation that changes only this intent.
    fn update_intent(
        &mut self,
        kind: IntentEventKind,
        intent: PaymentIntent,
    ) -> (PaymentIntent, AccountUpdate) {
        let mut update = AccountUpdate::default();
        self.apply_intent(&mut update, kind, &intent);
        (intent, update)
    }

    /// Creates a payment intent. For a repeated idempotency key, returns the existing one.
    pub(crate) fn create_intent(
        &mut self,
        now_s: i64,
        id: String,
        secret: String,
        new: NewIntentRequest,
    ) -> Result<(CreatedObject<PaymentIntent>, AccountUpdate), ApiError> {
        let mut update = AccountUpdate::default();
        if let Some(made) = self.find_earlier_result(new.key.as_ref())? {
            let made = self.intent(made)?.clone();
            let object = unpaid_intent(made.created_s, made.id, made.client_secret, new);
            return Ok((CreatedObject { object, repeated: true }, update));
        }
        if new.amount < 1 {
            return Err(ApiError::invalid(
                "amount",
                "This value must be greater than or equal to 1.",
            ));
        }
        check_amount(new.amount, &new.currency)?;
        if let Some(customer) = &new.customer {
            self.active_customer(customer)?;
        }
        if let Some(card) = &new.payment_method {
            self.usable_card(card, new.customer.as_deref())?;
        }
        self.check_room()?;
        let key = new.key.clone();
        let object = unpaid_intent(now_s, id, secret, new);
        self.apply(&mut update, AccountChange::Intent(object.clone()));
        self.keep_result(&mut update, key, &object.id);
        Ok((CreatedObject { object, repeated: false }, update))
    }

    /// Pays with a test card. A declined card leaves the intent open and is reported as an event.
    /// `return_url` is where the buyer continues after confirming at the bank.
    pub(crate) fn confirm(
        &mut self,
        now_s: i64,
        id: &str,
        return_url: Option<String>,
        charge: String,
        card: TestCard,
        payer: Payer,
    ) -> Result<(PaymentIntent, AccountUpdate), ApiError> {
        let mut intent = self.intent(id)?.clone();
        if !intent.status.awaits_payment() {
            return Err(ApiError::unexpected_state("confirm", &intent));
        }
        intent.return_url = return_url;
        intent.payment_method = None;
        intent.payer = payer;
        Ok(self.pay_with(now_s, intent, charge, card))
    }

    /// Makes an attempt to pay an intent that awaits one.
    pub(super) fn pay_with(
        &mut self,
        now_s: i64,
        mut intent: PaymentIntent,
        charge: String,
        card: TestCard,
    ) -> (PaymentIntent, AccountUpdate) {
        (intent.declined, intent.needs_authentication) = (false, false);
        intent.refunds_fail = card == TestCard::RefundFails;
        let kind = match card {
            TestCard::Visa | TestCard::Disputed | TestCard::RefundFails => {
                return self.complete_payment(now_s, intent, charge);
            }
            TestCard::Declined => {
                intent.decline();
                IntentEventKind::Failed
            }
            TestCard::NeedsConfirmation => {
                intent.status = IntentStatus::RequiresAction;
                IntentEventKind::RequiresAction
            }
            TestCard::Slow => {
                intent.status = IntentStatus::Processing;
                IntentEventKind::Processing
            }
        };
        self.update_intent(kind, intent)
    }

    /// Completes a payment in any state, even a cancelled one, to simulate late money. Does nothing
    /// if it is paid.
    pub(crate) fn succeed(
        &mut self,
        now_s: i64,
        id: &str,
        charge: String,
    ) -> Result<(PaymentIntent, AccountUpdate), ApiError> {
        let intent = self.intent(id)?.clone();
        if intent.status == IntentStatus::Succeeded {
            return Ok((intent, AccountUpdate::default()));
        }
        Ok(self.complete_payment(now_s, intent, charge))
    }

    /// Fails a payment that the bank is processing or that the buyer did not confirm.
    pub(crate) fn fail(&mut self, id: &str) -> Result<(PaymentIntent, AccountUpdate), ApiError> {
        let mut intent = self.intent(id)?.clone();
        if !matches!(intent.status, IntentStatus::Processing | IntentStatus::RequiresAction) {
            return Err(ApiError::unexpected_state("fail", &intent));
        }
        intent.decline();
        Ok(self.update_intent(IntentEventKind::Failed, intent))
    }

    /// Cancels an intent that is neither paid nor in processing. The intent of a checkout session
    /// ends with its session.
    pub(crate) fn cancel(&mut self, id: &str) -> Result<(PaymentIntent, AccountUpdate), ApiError> {
        let mut intent = self.intent(id)?.clone();
        if intent.session.is_some() {
            return Err(ApiError::belongs_to_session());
        }
        if !intent.status.awaits_payment() && intent.status != IntentStatus::RequiresAction {
            return Err(ApiError::unexpected_state("cancel", &intent));
        }
        intent.status = IntentStatus::Canceled;
        Ok(self.update_intent(IntentEventKind::Canceled, intent))
    }

    /// Marks an intent as paid, and its checkout session as complete.
    pub(super) fn complete_payment(
        &mut self,
        now_s: i64,
        mut intent: PaymentIntent,
        charge: String,
    ) -> (PaymentIntent, AccountUpdate) {
        intent.status = IntentStatus::Succeeded;
        intent.charge = Some(charge);
        intent.succeeded_s = Some(now_s);
        intent.declined = false;
        let (intent, mut update) = self.update_intent(IntentEventKind::Succeeded, intent);
        if let Some(session) = &intent.session {
            self.complete_session(&mut update, session);
        }
        (intent, update)
    }
}

/// A payment intent as it is in the response to its creation.
pub(super) fn unpaid_intent(
    created_s: i64,
    id: String,
    secret: String,
    new: NewIntentRequest,
) -> PaymentIntent {
    PaymentIntent {
        id,
        client_secret: secret,
        amount: new.amount,
        currency: new.currency.to_ascii_lowercase(),
        status: match new.payment_method {
            Some(_) => IntentStatus::RequiresConfirmation,
            None => IntentStatus::RequiresPaymentMethod,
        },
        created_s,
        metadata: new.metadata,
        methods: new.methods,
        session: None,
        return_url: None,
        charge: None,
        succeeded_s: None,
        amount_refunded: 0,
        dispute: None,
        disputed: false,
        disputes: Vec::new(),
        declined: false,
        needs_authentication: false,
        refunds_fail: false,
        customer: new.customer,
        payment_method: new.payment_method,
        payer: Payer::default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(key: &str, fingerprint: u64) -> Option<IdempotencyKey> {
        Some(IdempotencyKey { key: key.to_owned(), fingerprint })
    }

    fn new(amount: i64, key: Option<IdempotencyKey>) -> NewIntentRequest {
        NewIntentRequest { amount, currency: "EUR".into(), key, ..Default::default() }
    }

    fn opened() -> ProviderAccount {
        let mut account = ProviderAccount::default();
        account.create_intent(7, "pi_1".into(), "s".into(), new(500, key("k", 1))).unwrap();
        account
    }

    fn pay(account: &mut ProviderAccount, card: TestCard) -> Result<(), ApiError> {
        account.confirm(8, "pi_1", None, "ch_1".into(), card, Payer::default()).map(drop)
    }

    fn refund(key: Option<IdempotencyKey>) -> NewRefundRequest {
        NewRefundRequest {
            intent: "pi_1".into(),
            amount: None,
            status: RefundProgress::Succeeded,
            metadata: BTreeMap::new(),
            key,
        }
    }

    #[test]
    fn a_repeated_idempotency_key_returns_the_first_response() {
        let mut account = opened();
        let first = account.intent("pi_1").unwrap().clone();
        pay(&mut account, TestCard::Visa).unwrap();
        let (again, _) =
            account.create_intent(9, "pi_2".into(), "t".into(), new(500, key("k", 1))).unwrap();
        assert!(again.repeated);
        assert_eq!(again.object, first);
        let other =
            account.create_intent(9, "pi_2".into(), "s".into(), new(600, key("k", 2))).unwrap_err();
        assert_eq!((other.status, other.kind), (400, "idempotency_error"));
        assert_eq!(account.intents().len(), 1);
    }

    #[test]
    fn a_payment_is_refunded_at_most_once() {
        let mut account = opened();
        assert_eq!(
            account.create_refund(8, "re_0".into(), refund(None)).unwrap_err().code,
            Some("payment_intent_unexpected_state")
        );
        pay(&mut account, TestCard::Visa).unwrap();
        let (first, _) = account.create_refund(9, "re_1".into(), refund(key("r", 3))).unwrap();
        assert!(!first.repeated && first.object.amount == 500);
        let (again, _) = account.create_refund(9, "re_2".into(), refund(key("r", 3))).unwrap();
        assert!(again.repeated && again.object == first.object);
        assert_eq!(
            account.create_refund(9, "re_3".into(), refund(None)).unwrap_err().code,
            Some("charge_already_refunded")
        );
        assert_eq!(account.intent("pi_1").unwrap().amount_kept(), 0);
    }

    #[test]
    fn a_changed_refund_is_listed_once_and_only_for_its_payment() {
        let mut account = opened();
        account.succeed(8, "pi_1", "ch_1".into()).unwrap();
        account.create_refund(9, "re_1".into(), refund(None)).unwrap();
        account.end_refund("pi_1", Some("declined")).unwrap();
        account.create_refund(9, "re_2".into(), refund(None)).unwrap();

        let listed = Vec::from_iter(account.refunds_of("pi_1").into_values().map(|it| it.status));
        assert_eq!(listed, [RefundProgress::Failed, RefundProgress::Succeeded]);
        assert!(account.refunds_of("pi_2").is_empty());
    }

    #[test]
    fn only_open_payments_can_be_cancelled_and_late_money_completes_them() {
        let mut account = opened();
        pay(&mut account, TestCard::Slow).unwrap();
        let refused = account.cancel("pi_1").unwrap_err();
        assert_eq!(refused.code, Some("payment_intent_unexpected_state"));
        account.fail("pi_1").unwrap();
        account.cancel("pi_1").unwrap();
        assert!(pay(&mut account, TestCard::Visa).is_err());
        assert_eq!(account.succeed(9, "pi_1", "ch_1".into()).unwrap().1.events.len(), 1);
        assert!(account.succeed(9, "pi_1", "ch_2".into()).unwrap().1.events.is_empty());
        assert_eq!(account.intent("pi_1").unwrap().amount_kept(), 500);
    }

    #[test]
    fn only_a_chargeback_takes_the_money_and_a_won_one_returns_it() {
        let mut account = opened();
        assert!(
            account.dispute("pi_1", DisputeStatus::NeedsResponse, None).is_err(),
            "not paid yet"
        );
        pay(&mut account, TestCard::Visa).unwrap();
        for (status, kept) in [
            (DisputeStatus::WarningNeedsResponse, 500),
            (DisputeStatus::NeedsResponse, 0),
            (DisputeStatus::Won, 500),
        ] {
            let (intent, _) = account.dispute("pi_1", status, None).unwrap();
            assert_eq!(intent.amount_kept(), kept, "{status:?}");
        }
        assert!(account.dispute("pi_1", DisputeStatus::Lost, None).is_err(), "closed");
    }

    #[test]
    fn a_recorded_dispute_without_an_amount_is_about_the_whole_payment() {
        let mut account = opened();
        let (paid, _) = account.succeed(8, "pi_1", "ch_1".into()).unwrap();
        let mut recorded = serde_json::to_value(paid).unwrap();
        recorded["dispute"] = "needs_response".into();
        account.replay(AccountChange::Intent(serde_json::from_value(recorded).unwrap()));
        assert_eq!(account.find_dispute("dp_1").unwrap().0.amount, 500);
    }

    #[test]
    fn replayed_changes_give_an_equal_account() {
        let mut account = opened();
        pay(&mut account, TestCard::Visa).unwrap();
        account.create_refund(9, "re_1".into(), refund(key("r", 3))).unwrap();
        let mut copy = ProviderAccount::default();
        account.changes().for_each(|change| copy.replay(change));
        assert_eq!(copy.intent("pi_1").unwrap(), account.intent("pi_1").unwrap());
        let (again, _) = copy.create_refund(9, "re_2".into(), refund(key("r", 3))).unwrap();
        assert!(again.repeated);
    }
}
