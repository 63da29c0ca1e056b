//! Parts of the payment provider's interface that nodes, audits and the sandbox provider share.

pub mod reversals;

pub use crate::provider_amounts::amount_step;
pub use crate::provider_amounts::{AmountUnit, Unchargeable, check_chargeable};
use crate::wire::reversal::PaymentReversal;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The version of Stripe's API that all requests name and all response types follow.
pub const STRIPE_API_VERSION: &str = "2024-06-20";

/// The provider in the books for a payment with Stripe's test key. The live key does not find it.
pub const STRIPE_TEST_PROVIDER: &str = "stripe_test";

/// The events for a webhook endpoint. Those that begin with `refund.` are optional.
pub const WEBHOOK_EVENTS: [&str; 11] = [
    "payment_intent.succeeded",
    "payment_intent.payment_failed",
    "payment_intent.processing",
    "payment_intent.canceled",
    "charge.refunded",
    "refund.updated",
    "refund.failed",
    "charge.refund.updated",
    "charge.dispute.created",
    "charge.dispute.updated",
    "charge.dispute.closed",
];

/// Calls per second that one endpoint accepts unless the operator says otherwise: Stripe allows 25,
/// of 100 in total (<https://docs.stripe.com/rate-limits>). A higher total keeps that ratio.
pub fn default_endpoint_calls_per_s(calls_per_s: u32) -> u32 {
    (calls_per_s / 4).max(25)
}

/// Beginning of the ids of payment pages, as a literal for SQL statements.
#[macro_export]
macro_rules! payment_page_prefix {
    () => {
        "cs_"
    };
}

/// Whether this is the id of a payment page (a checkout session), and not of a payment intent.
pub fn is_payment_page(payment: &str) -> bool {
    payment.starts_with(payment_page_prefix!())
}

/// Key in the metadata of a payment for [`crate::KeyRing::installation_id`].
pub const INSTALLATION_KEY: &str = "installation";
/// Key in the metadata of a payment for its reservation id. The other keys that describe its order
/// begin with it.
pub const ORDER_KEY: &str = "order";

/// Whether a payment that names an installation belongs to another one than `own`. Payments of the
/// release 76d8c98 name none, and count as one's own.
pub fn is_other_installation(own: Option<&str>, named: Option<&str>) -> bool {
    own.zip(named).is_some_and(|(own, named)| own != named)
}

/// A payment intent, as audits compare it with the books. Archives contain it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ProviderPayment {
    /// `pi_…`
    pub intent: String,
    /// Stripe's name of the status.
    pub status: String,
    /// Minor units requested.
    pub amount: i64,
    /// Minor units refunded.
    pub amount_refunded: i64,
    /// Minor units that were received, and neither refunded nor taken back by a bank.
    pub kept: i64,
    /// Whether the buyer's bank has taken money back.
    pub disputed: bool,
    /// ISO 4217 in lower case.
    pub currency: String,
    /// Metadata of the seller: region, concert and entry.
    pub metadata: BTreeMap<String, String>,
    /// Time of creation, in seconds since 1970.
    pub created_s: i64,
    /// Its refunds and disputes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reversals: Vec<PaymentReversal>,
}

impl ProviderPayment {
    /// Minor units that the buyer has paid.
    pub fn received(&self) -> i64 {
        if self.status == "succeeded" { self.amount } else { 0 }
    }
}
