//! `POST /v1/reservations/{id}/payment`.

use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::units::Timestamp;
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

/// How the buyer wants to pay. An empty body begins a payment intent, which the client confirms at
/// the provider itself.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct PaymentRequest {
    /// Pay on a page of the provider.
    pub checkout: bool,
    /// Where the provider's page sends the buyer after paying, or instead of it: an http or https
    /// URL. Required with `checkout`.
    pub return_url: Option<String>,
}

impl Checked for PaymentRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let invalid = |message| Err(InvalidField::new("return_url", message));
        match &self.return_url {
            None if self.checkout => invalid("is required with checkout"),
            Some(_) if !self.checkout => invalid("is allowed only with checkout"),
            Some(url) if url.len() > limits::RETURN_URL_MAX_BYTES => invalid("is too long"),
            _ => Ok(()),
        }
    }
}

/// Answer to the begin of a payment. Repeated requests get the same payment.
///
/// A hold is paid either by a payment intent or on a page of the provider. A reservation that costs
/// nothing is sold at once. Then `intent` is `free`, `client_secret` is empty and `checkout_url` is
/// null.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PaymentAnswer {
    /// Payment provider.
    pub provider: ProviderName,
    /// Id of the payment intent at the provider, or of the checkout session.
    pub intent: String,
    /// Secret with which the buyer's browser confirms the payment intent. Missing if the buyer pays
    /// on a page of the provider.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_secret: Option<String>,
    /// Stripe's key for an app's payment sheet. Only with `client_secret`, and if it is configured.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub publishable_key: Option<String>,
    /// The seller's name for that sheet. Only with `client_secret`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seller_name: Option<String>,
    /// Page of the provider, if the buyer pays there.
    pub checkout_url: Option<String>,
    /// End of the hold.
    pub expires_at: Timestamp,
}

impl PaymentAnswer {
    /// Value of `intent` for a reservation that costs nothing.
    pub const FREE: &str = "free";
}

/// Hides the client secret: with it anybody can pay or cancel.
impl fmt::Debug for PaymentAnswer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PaymentAnswer")
            .field("provider", &self.provider)
            .field("intent", &self.intent)
            .finish_non_exhaustive()
    }
}

/// A payment provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ProviderName {
    /// Stripe.
    Stripe,
    /// The sandbox, which has the same interface as Stripe.
    Sandbox,
}

impl ProviderName {
    /// The spelling in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            ProviderName::Stripe => "stripe",
            ProviderName::Sandbox => "sandbox",
        }
    }
}
