//! `POST /v1/diagnosis/trials`: a node writes at an outside service, for the command `doctor`.

use crate::body::{Checked, InvalidField};
use crate::units::Money;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;

/// The part of a node's configuration that decides which trials it needs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrialSettings {
    /// `payments.methods`, with currencies in upper case.
    pub methods: BTreeMap<String, Vec<String>>,
    /// Whether `seller.google_wallet` is set.
    pub has_google_wallet: bool,
}

/// Body of the request. All trials but the first two need a test key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "trial", rename_all = "snake_case", deny_unknown_fields)]
pub enum TrialRequest {
    /// Gets a token of Google Wallet, and stores a class without passes.
    GoogleWallet,
    /// Opens a payment page whose address nobody gets, and expires it.
    PaymentPage {
        /// Amount on the page.
        price: Money,
    },
    /// Confirms a payment of a test concert.
    Pay {
        /// `pi_…`
        payment: String,
        /// The provider's name of a test card, `pm_card_…`.
        card: String,
    },
    /// Reads a payment.
    Read {
        /// `pi_…` or `cs_…`
        payment: String,
    },
    /// Reads a payment intent with its refunds, disputes and recent events.
    ReadRelated {
        /// `pi_…`
        payment: String,
    },
    /// Accepts the disputes of a payment of a test concert.
    CloseDisputes {
        /// `pi_…`
        payment: String,
    },
    /// Saves a test card for a new customer, charges and refunds it, and deletes the customer.
    SavedCard {
        /// Amount of the charge.
        price: Money,
    },
}

impl Checked for TrialRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let check_id = |field: &'static str, id: &str, prefixes: &[&str]| {
            let is_plain = id.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
            if is_plain && prefixes.iter().any(|prefix| id.starts_with(prefix)) {
                return Ok(());
            }
            let prefixes = prefixes.join(" or ");
            Err(InvalidField::new(field, format!("must be an id that begins with {prefixes}")))
        };
        match self {
            Self::GoogleWallet => Ok(()),
            Self::PaymentPage { price } | Self::SavedCard { price } => match price.amount {
                1..=99_999_999 => Ok(()),
                _ => Err(InvalidField::new("price", "must be 1 to 99999999 minor units")),
            },
            Self::Pay { payment, card } => {
                check_id("payment", payment, &["pi_"]).and(check_id("card", card, &["pm_card_"]))
            }
            Self::Read { payment } => check_id("payment", payment, &["pi_", "cs_"]),
            Self::ReadRelated { payment } | Self::CloseDisputes { payment } => {
                check_id("payment", payment, &["pi_"])
            }
        }
    }
}

/// The result of a trial.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrialReport {
    /// The provider's answers, in the order of the calls. Empty with a live key.
    pub answers: Vec<ProviderAnswer>,
    /// Configured methods that a payment page does not offer.
    pub missing_methods: Vec<String>,
    /// The origin of a payment page, if the shop's pages forbid browsers to go there.
    pub blocked_origin: Option<String>,
}

/// An answer of the payment provider, without secrets, links and personal data.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderAnswer {
    /// Method and path.
    pub call: String,
    /// HTTP status.
    pub status: u16,
    /// The object.
    pub body: Value,
}
