//! Requests to the payment provider, its answers and its errors, without Stripe's codes. Amounts
//! are in the minor units of ISO 4217.

pub mod provider_event;
pub mod provider_watch;
pub mod stripe;
pub(crate) mod turns;

use documents::texts::PageLanguage;
use provider_event::{PaymentMetadata, ProviderEventKind};
use region_api::payment_provider::AmountUnit;
use std::collections::BTreeMap;

/// Request to open a payment.
#[derive(Debug, Clone)]
pub struct NewPayment {
    /// An equal request with the same key returns the same payment, unless the first one failed.
    pub idempotency_key: String,
    /// Minor units; at least 1.
    pub amount: i64,
    /// ISO 4217.
    pub currency: String,
    /// Attached to the payment and to every webhook about it.
    pub metadata: BTreeMap<&'static str, String>,
    /// The provider's names of the payment methods to offer. Empty: cards.
    pub methods: Vec<String>,
    /// Pay on a page of the provider. `None`: the client confirms a payment intent itself.
    pub page: Option<NewPaymentPage>,
}

/// Where the provider's page sends the buyer. Neither address proves anything.
#[derive(Debug, Clone)]
pub struct ReturnUrls {
    /// After paying.
    pub paid: String,
    /// Instead of paying.
    pub unpaid: String,
}

/// The provider's page for a payment.
#[derive(Debug, Clone)]
pub struct NewPaymentPage {
    /// Where the buyer goes from there.
    pub return_urls: ReturnUrls,
    /// Number of tickets, tier and concert, as shown to the buyer.
    pub description: String,
    /// When the provider closes the page by itself, in seconds since 1970.
    pub closes_s: i64,
    /// Tag of the buyer's language in the shop.
    pub language: Option<String>,
    /// The address that the buyer gave, so that the page does not ask again.
    pub email: Option<String>,
}

/// Why a request to the provider failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProviderError {
    /// The provider refused the request. A retry would be refused too.
    #[error("the payment provider refused ({code}): {message}")]
    Refused {
        /// The provider's error code, or the HTTP status.
        code: String,
        message: String,
    },
    /// The provider did not process the request.
    #[error("the payment provider cannot be reached: {0}")]
    Unreachable(String),
    /// The outcome is unknown. Retry with the same idempotency key.
    #[error("the payment provider may have processed the request: {0}")]
    Unknown(String),
}

/// The refusals that callers act on. See [`ProviderError::is_refusal`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProviderRefusal {
    /// The provider does not know the object.
    NotFound,
    /// Nothing is left of the payment.
    AlreadyRefunded,
    /// The payment cannot be refunded because of a dispute.
    Disputed,
}

/// Status of a payment at the provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProviderStatus {
    /// Not paid yet; the buyer may still pay.
    Open,
    /// The bank is processing the payment. It cannot be cancelled and may still fail.
    Processing,
    /// Paid.
    Succeeded,
    /// Cancelled. A bank may still deliver the money; the status then becomes `Succeeded`.
    Cancelled,
}

/// A payment intent or a checkout session, as the provider reports it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProviderPayment {
    /// `pi_…` or, as long as nobody has paid on its page, `cs_…`.
    pub id: String,
    /// Current status.
    pub status: ProviderStatus,
    /// Received amount in minor units.
    pub received: i64,
    /// The part of it that is refunded. 0 unless the request expanded the charge.
    pub returned: i64,
    /// The unit in which the provider counts this payment, its refunds and its disputes.
    pub unit: AmountUnit,
    /// ISO 4217, upper case.
    pub currency: String,
    /// Authorises the buyer's browser at the provider. Empty for checkout sessions.
    pub client_secret: String,
    /// The page of a checkout session.
    pub checkout_url: Option<String>,
    /// The payment was fully refunded or disputed.
    pub undone: bool,
    /// The reservation that it is for.
    pub metadata: Option<PaymentMetadata>,
}

impl ProviderPayment {
    /// Whether any of its money was refunded or disputed.
    pub(crate) fn has_reversal(&self) -> bool {
        self.undone || self.returned > 0
    }
}

/// The person who paid on the provider's page.
pub(crate) struct PayerContact {
    pub(crate) email: String,
    pub(crate) language: &'static PageLanguage,
}

/// The card or account that made a payment. Not `Debug`, because it has personal data.
pub(crate) struct ChargedPayer {
    pub(crate) intent: String,
    /// The method and the provider's id of the card or account, if the method has one.
    pub(crate) payer: Option<String>,
    /// The bank and the name that it has verified. Two persons can share them.
    pub(crate) account_holder: Option<String>,
    pub(crate) email: Option<String>,
}

/// The facts of a paid order that only the provider has after a restore.
pub(crate) struct ChargeDetails {
    /// Seconds since 1970; 0 without a charge.
    pub(crate) created_s: i64,
    pub(crate) email: Option<String>,
    pub(crate) metadata: BTreeMap<String, String>,
}

/// A page of a list of payment intents, with their charges.
pub(crate) struct ChargedPage {
    pub(crate) payments: Vec<(ProviderPayment, ChargeDetails)>,
    /// The last of them, if there are older ones.
    pub(crate) last: Option<String>,
}

/// The payers on a page of a list of payment intents.
pub(crate) struct PayerPage {
    pub(crate) paid: Vec<ChargedPayer>,
    /// The intents on the page, paid or not.
    pub(crate) listed: usize,
    /// The last of them, if there are older ones.
    pub(crate) last: Option<String>,
}

/// A dispute, as the provider reports it now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProviderDispute {
    /// Current state of the dispute. `None` for inquiries, which move no money.
    pub kind: Option<ProviderEventKind>,
    /// The reservation that the disputed payment was for.
    pub metadata: Option<PaymentMetadata>,
}

/// A page of a list of payment intents.
#[derive(Debug)]
pub struct PaymentPage {
    /// The newest first.
    pub payments: Vec<ProviderPayment>,
    /// Whether there are older ones.
    pub more: bool,
}

/// Request to open a page on which a buyer saves a card.
#[derive(Debug, Clone)]
pub struct NewCardPage {
    /// An equal request with the same key returns the same page, unless the first one failed.
    pub idempotency_key: String,
    /// `cus_…`, which gets the card.
    pub customer: String,
    /// ISO 4217 of the later charge.
    pub currency: String,
    /// Attached to the page and to the webhook about it.
    pub metadata: BTreeMap<&'static str, String>,
    /// Where the buyer goes from there.
    pub return_urls: ReturnUrls,
    /// When the provider closes the page, in seconds since 1970.
    pub closes_s: i64,
    /// Tag of the buyer's language in the shop.
    pub language: Option<String>,
}

/// A page on which a buyer saves a card.
#[derive(Debug, Clone)]
pub struct CardPage {
    /// `cs_…`
    pub id: String,
    /// Its address.
    pub url: String,
}

/// The result of such a page.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CardPageStatus {
    /// The buyer can still enter a card.
    Open,
    Saved {
        /// `pm_…`
        payment_method: String,
        /// Equal for all cards with the same number, within the seller's account. Empty if the
        /// provider gives none.
        fingerprint: String,
    },
    /// It has ended without a card.
    Closed,
}

/// The webhook about a page on which a card was saved.
#[derive(Debug, Clone)]
pub(crate) struct CompletedCardPage {
    pub(crate) id: String,
    pub(crate) region: String,
    pub(crate) installation: Option<String>,
}

/// The provider's ids of a saved card.
#[derive(Debug, Clone)]
pub struct ProviderCard {
    /// `cus_…`
    pub customer: String,
    /// `pm_…`
    pub payment_method: String,
}
