//! Objects of the provider's account, and their changes as the record file stores them.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Status of a payment intent, with Stripe's names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum IntentStatus {
    /// Not paid yet, or the last attempt was declined.
    RequiresPaymentMethod,
    /// Has a saved card, which is not charged yet.
    RequiresConfirmation,
    /// The buyer has to confirm the payment at the bank.
    RequiresAction,
    /// The bank has not decided yet.
    Processing,
    /// Paid.
    Succeeded,
    /// Cancelled by the seller, or its checkout session has expired.
    Canceled,
}

impl IntentStatus {
    /// Whether an attempt to pay can begin.
    pub(crate) fn awaits_payment(self) -> bool {
        matches!(self, Self::RequiresPaymentMethod | Self::RequiresConfirmation)
    }

    /// Stripe's spelling.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::RequiresPaymentMethod => "requires_payment_method",
            Self::RequiresConfirmation => "requires_confirmation",
            Self::RequiresAction => "requires_action",
            Self::Processing => "processing",
            Self::Succeeded => "succeeded",
            Self::Canceled => "canceled",
        }
    }
}

/// Status of a dispute, with Stripe's names. An inquiry moves no money.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum DisputeStatus {
    /// The bank asks the seller about the payment.
    WarningNeedsResponse,
    /// The inquiry ended without a chargeback.
    WarningClosed,
    /// The bank took the money back; the seller may object.
    NeedsResponse,
    /// The seller got the money back.
    Won,
    /// The buyer keeps the money.
    Lost,
}

impl DisputeStatus {
    /// Stripe's spelling.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::WarningNeedsResponse => "warning_needs_response",
            Self::WarningClosed => "warning_closed",
            Self::NeedsResponse => "needs_response",
            Self::Won => "won",
            Self::Lost => "lost",
        }
    }

    /// Whether it is or was a chargeback, and not a mere inquiry.
    pub(crate) fn is_chargeback(self) -> bool {
        !matches!(self, Self::WarningNeedsResponse | Self::WarningClosed)
    }

    /// Whether the bank has the money.
    pub(crate) fn withdraws_money(self) -> bool {
        matches!(self, Self::NeedsResponse | Self::Lost)
    }
}

/// A dispute.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PaymentDispute {
    /// `dp_…`
    pub(crate) id: String,
    /// Minor units.
    pub(crate) amount: i64,
    /// Current status.
    pub(crate) status: DisputeStatus,
}

/// A payment intent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PaymentIntent {
    /// `pi_…`
    pub(crate) id: String,
    /// Secret that authorizes the buyer's browser.
    pub(crate) client_secret: String,
    /// Minor units.
    pub(crate) amount: i64,
    /// ISO 4217 in lower case, as Stripe has it.
    pub(crate) currency: String,
    /// Current status.
    pub(crate) status: IntentStatus,
    /// Seconds since 1970.
    pub(crate) created_s: i64,
    /// Metadata of the seller.
    pub(crate) metadata: BTreeMap<String, String>,
    /// Payment methods that are offered.
    #[serde(default = "super::payment_rules::only_cards")]
    pub(crate) methods: Vec<String>,
    /// Checkout session that created it.
    pub(crate) session: Option<String>,
    /// Where the buyer continues after confirming at the bank.
    pub(crate) return_url: Option<String>,
    /// `ch_…`, once paid.
    pub(crate) charge: Option<String>,
    /// Time of the payment, in seconds since 1970.
    pub(crate) succeeded_s: Option<i64>,
    /// Minor units refunded.
    pub(crate) amount_refunded: i64,
    /// Disputes by the buyer's bank, the oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) disputes: Vec<PaymentDispute>,
    /// The only dispute in a record of release 76d8c98. Moves to `disputes` when it is read.
    #[serde(default, skip_serializing)]
    pub(crate) dispute: Option<DisputeStatus>,
    /// The same in a record of release afaddab, whose disputes never ended.
    #[serde(default, skip_serializing)]
    pub(crate) disputed: bool,
    /// True if the last attempt was declined.
    pub(crate) declined: bool,
    /// It was declined because the bank wanted to ask the buyer, who was away.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) needs_authentication: bool,
    /// It was paid with [`TestCard::RefundFails`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) refunds_fail: bool,
    /// `cus_…`
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) customer: Option<String>,
    /// The saved card that pays, `pm_…`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) payment_method: Option<String>,
    /// Who made the last attempt to pay.
    #[serde(default)]
    pub(crate) payer: Payer,
}

/// What a charge shows of its payer. Empty for money that came without an attempt.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Payer {
    /// As in [`SavedCard`].
    pub(crate) fingerprint: Option<String>,
    /// The card's last digits.
    pub(crate) last4: Option<String>,
    /// The address in the billing details.
    pub(crate) email: Option<String>,
}

impl PaymentIntent {
    /// Ends an attempt to pay. The next one has to name its card again.
    pub(crate) fn decline(&mut self) {
        self.status = IntentStatus::RequiresPaymentMethod;
        self.declined = true;
        self.payment_method = None;
    }

    /// Stripe's code, decline code and message for the last attempt, if that was declined.
    pub(crate) fn decline_reason(&self) -> [&'static str; 3] {
        if self.needs_authentication {
            let message = "Your card was declined. This transaction requires authentication.";
            return ["authentication_required", "authentication_required", message];
        }
        ["card_declined", "generic_decline", "Your card was declined."]
    }

    /// True if the buyer's bank has taken the money back.
    pub(crate) fn is_charged_back(&self) -> bool {
        self.disputes.iter().any(|dispute| dispute.status.withdraws_money())
    }

    /// Minor units that the seller has. Negative if a bank took more than was left.
    pub(crate) fn amount_kept(&self) -> i64 {
        let withdrawn = self.disputes.iter().filter(|dispute| dispute.status.withdraws_money());
        let withdrawn: i64 = withdrawn.map(|dispute| dispute.amount).sum();
        match self.status {
            IntentStatus::Succeeded => self.amount - self.amount_refunded - withdrawn,
            _ => 0,
        }
    }

    /// Adds a dispute whose id contains that of the intent.
    pub(crate) fn add_dispute(&mut self, status: DisputeStatus, amount: i64) {
        let mut id = self.id.replacen("pi_", "dp_", 1);
        if !self.disputes.is_empty() {
            id = format!("{id}_{}", self.disputes.len());
        }
        self.disputes.push(PaymentDispute { id, amount, status });
    }
}

/// Status of a checkout session, with Stripe's names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SessionStatus {
    /// The buyer can pay.
    Open,
    /// Paid.
    Complete,
    /// Can no longer be paid.
    Expired,
}

impl SessionStatus {
    /// Stripe's spelling.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Complete => "complete",
            Self::Expired => "expired",
        }
    }
}

/// A checkout session: a payment on the provider's page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CheckoutSession {
    /// `cs_test_…`. Authorizes the buyer's browser, as it is part of the page's URL.
    pub(crate) id: String,
    /// Minor units.
    pub(crate) amount: i64,
    /// ISO 4217 in lower case.
    pub(crate) currency: String,
    /// Description of the purchase.
    pub(crate) description: String,
    /// Current status.
    pub(crate) status: SessionStatus,
    /// Seconds since 1970.
    pub(crate) created_s: i64,
    /// When it expires by itself, in seconds since 1970.
    pub(crate) expires_s: i64,
    /// Where the buyer goes after paying.
    pub(crate) success_url: String,
    /// Where the buyer goes instead of paying.
    pub(crate) cancel_url: Option<String>,
    /// Payment methods that are offered.
    #[serde(default = "super::payment_rules::only_cards")]
    pub(crate) methods: Vec<String>,
    /// Language of the page.
    pub(crate) locale: Option<String>,
    /// The buyer's address.
    pub(crate) email: Option<String>,
    /// Metadata of the session.
    pub(crate) metadata: BTreeMap<String, String>,
    /// Metadata of its payment intent.
    pub(crate) intent_metadata: BTreeMap<String, String>,
    /// `pi_…`, from the first attempt to pay.
    pub(crate) intent: Option<String>,
    /// Only in the mode `setup`, which saves a card and has no amount.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) setup: Option<CardSetup>,
}

/// The setup intent of a checkout session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CardSetup {
    /// `seti_…`; ends like the id of its session.
    pub(crate) id: String,
    /// `cus_…`, which gets the card.
    pub(crate) customer: Option<String>,
    /// `pm_…`, once a card is saved.
    pub(crate) payment_method: Option<String>,
}

impl CardSetup {
    /// The setup intent of a new session.
    pub(crate) fn new(session: &str, customer: Option<String>) -> Self {
        Self { id: session.replacen("cs_test_", "seti_", 1), customer, payment_method: None }
    }

    /// The id of the session that has this setup intent.
    pub(crate) fn session_id(setup: &str) -> String {
        setup.replacen("seti_", "cs_test_", 1)
    }
}

/// A customer: the owner of saved cards.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SandboxCustomer {
    /// `cus_…`
    pub(crate) id: String,
    /// Seconds since 1970.
    pub(crate) created_s: i64,
    /// Metadata of the seller.
    pub(crate) metadata: BTreeMap<String, String>,
    /// A deleted one can still be read.
    pub(crate) is_deleted: bool,
}

/// A saved card. Its number is not stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedCard {
    /// `pm_…`
    pub(crate) id: String,
    /// `cus_…`
    pub(crate) customer: Option<String>,
    /// Equal for equal numbers. A bank account in Link has none.
    pub(crate) fingerprint: Option<String>,
    /// The last digits.
    pub(crate) last4: String,
    /// The answer to its charges.
    pub(crate) behaviour: TestCard,
    /// Seconds since 1970.
    pub(crate) created_s: i64,
}

/// Status of a refund, with Stripe's names.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum RefundProgress {
    Pending,
    #[default]
    Succeeded,
    Failed,
}

/// A refund.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PaymentRefund {
    /// `re_…`
    pub(crate) id: String,
    /// Current status.
    #[serde(default)]
    pub(crate) status: RefundProgress,
    /// Status in the response to its creation.
    #[serde(default)]
    pub(crate) first_status: RefundProgress,
    /// Stripe's name of the reason why it failed.
    pub(crate) failure: Option<String>,
    /// The refunded payment intent.
    pub(crate) intent: String,
    /// Minor units.
    pub(crate) amount: i64,
    /// Seconds since 1970.
    pub(crate) created_s: i64,
    /// Metadata of the seller.
    pub(crate) metadata: BTreeMap<String, String>,
}

/// Result of an idempotent request. Refused requests are not stored, because a repetition is
/// refused again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct UsedIdempotencyKey {
    /// Hash of operation and parameters.
    pub(crate) fingerprint: u64,
    /// Id of the created object.
    pub(crate) made: String,
}

/// A change of the account, as stored in the record file.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum AccountChange {
    /// Current state of a payment intent.
    Intent(PaymentIntent),
    /// Current state of a checkout session.
    Session(CheckoutSession),
    /// Current state of a refund.
    Refund(PaymentRefund),
    /// Current state of a customer.
    Customer(SandboxCustomer),
    /// A card was saved.
    Card(SavedCard),
    /// An idempotency key and its result.
    Key(String, UsedIdempotencyKey),
    /// An idempotency key whose first request ended with `500`.
    FailedKey(String),
    /// All idempotency keys so far have expired.
    KeysExpired,
}

/// Something that happened to a payment intent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum IntentEventKind {
    /// `payment_intent.succeeded`
    Succeeded,
    /// `payment_intent.payment_failed`
    Failed,
    /// `payment_intent.requires_action`
    RequiresAction,
    /// `payment_intent.processing`
    Processing,
    /// `payment_intent.canceled`
    Canceled,
    /// `charge.refunded`
    Refunded,
}

/// An event for the seller's webhooks, with the object as it was then.
#[derive(Debug, Clone)]
pub(crate) enum AccountEvent {
    /// About a payment intent or its charge.
    Intent(IntentEventKind, PaymentIntent),
    /// About a refund or a dispute: the event's type, the payment and the event's `data`.
    Reversal(&'static str, PaymentIntent, serde_json::Value),
    /// `checkout.session.completed` or `checkout.session.expired`, depending on the status.
    Session(CheckoutSession),
    /// `setup_intent.succeeded`, about the setup intent of this session.
    SetupSucceeded(CheckoutSession),
}

impl AccountEvent {
    /// Region that the payment's metadata names.
    pub(crate) fn region(&self) -> Option<&str> {
        let region = match self {
            Self::Intent(_, intent) | Self::Reversal(_, intent, _) => intent.metadata.get("region"),
            Self::Session(session) | Self::SetupSucceeded(session) => {
                session.metadata.get("region").or_else(|| session.intent_metadata.get("region"))
            }
        };
        region.map(String::as_str)
    }
}

/// Stripe's test cards.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum TestCard {
    /// `pm_card_visa`: succeeds.
    Visa,
    /// `pm_card_visa_chargeDeclined`: declined.
    Declined,
    /// `pm_card_authenticationRequired`: the buyer has to confirm the payment at the bank.
    NeedsConfirmation,
    /// `pm_card_processing`: stays processing, then succeeds.
    Slow,
    /// `pm_card_createDispute`: succeeds, and is disputed at once.
    Disputed,
    /// `pm_card_refundFail`: succeeds. Its refunds succeed too, and fail after a while.
    RefundFails,
}

impl TestCard {
    /// The cards that the payment page offers.
    pub(crate) const ON_PAGE: [Self; 4] =
        [Self::Visa, Self::Declined, Self::NeedsConfirmation, Self::Slow];

    /// Stripe's name of the payment method.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Visa => "pm_card_visa",
            Self::Declined => "pm_card_visa_chargeDeclined",
            Self::NeedsConfirmation => "pm_card_authenticationRequired",
            Self::Slow => "pm_card_processing",
            Self::Disputed => "pm_card_createDispute",
            Self::RefundFails => "pm_card_refundFail",
        }
    }

    /// Parses a test card's name.
    pub(crate) fn parse(name: &str) -> Option<Self> {
        let mut all = Self::ON_PAGE.into_iter().chain([Self::Disputed, Self::RefundFails]);
        all.find(|card| card.as_str() == name)
    }
}
