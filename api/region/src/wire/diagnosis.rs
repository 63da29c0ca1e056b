//! `/v1/diagnosis`: a node tries the servers in its configuration and reports facts. The command
//! `doctor` judges them.

use crate::body::{Checked, InvalidField};
use crate::names::RegionName;
use crate::units::Timestamp;
use crate::wire::trials::TrialSettings;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Beginning of the names of the concerts of test purchases. No real concert may have it.
pub const TEST_CONCERT_PREFIX: &str = "boxoffice-doctor-";

/// The result of one attempt, or its error in words.
pub type ProbeResult<T = ()> = Result<T, String>;

/// Answer to `GET /v1/diagnosis`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeDiagnosis {
    pub region: RegionName,
    /// `public.base_url`, without a trailing slash.
    pub base_url: String,
    /// When the request arrived, on the node's clock.
    pub received_at: Timestamp,
    /// Time from then until the answer.
    pub took_ms: u64,
    /// Reasons why the node is not ready. The status has them too, but needs the database.
    pub missing: Vec<String>,
    /// Risks with which the node still sells.
    pub warnings: Vec<String>,
    /// A new login at PostgreSQL, and its clock compared with the node's.
    pub postgres: ProbeResult<ClockDifference>,
    /// Connections to the arbiters, by URL.
    pub arbiters: BTreeMap<String, ProbeResult>,
    /// Connections to the other regions that are not written off.
    pub peers: BTreeMap<RegionName, ProbeResult>,
    /// Ends of the certificates in the node's files and of its databases, by path or URL.
    pub certificates: BTreeMap<String, ProbeResult<Timestamp>>,
    /// A login at the mail server; null if there is none.
    pub mail: Option<ProbeResult>,
    /// The payment provider; null if there is none.
    pub provider: Option<ProviderDiagnosis>,
    /// The identity provider; null if there is none.
    pub sign_in: Option<SignInDiagnosis>,
    /// The sender of mails; null without a mail server.
    pub sender: Option<SenderDiagnosis>,
    /// What decides which trials the node needs.
    pub trials: TrialSettings,
    /// The shop's settings in file and document.
    pub shop: Option<crate::shop::NodeShop>,
    /// The secret of the check for humans, tried at its provider; null without `[human_check]`.
    pub human_check: Option<ProbeResult>,
}

/// The mail server's answer to the beginning of a mail.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SenderDiagnosis {
    /// The address in `mail.from`.
    pub address: String,
    /// Null if the server accepts that address as sender and as recipient.
    pub refusal: ProbeResult<Option<SmtpRefusal>>,
}

/// A mail server's refusal of one command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SmtpRefusal {
    /// `MAIL FROM` or `RCPT TO`.
    pub command: String,
    /// Whether its code begins with 5.
    pub is_permanent: bool,
    /// The answer in words.
    pub text: String,
}

/// `[jwt]` of a node, and the answers of its identity provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignInDiagnosis {
    /// The node's values, without credentials and queries in addresses.
    pub configured: OpenIdMetadata,
    /// `jwt.other_issuers`
    pub other_issuers: Vec<String>,
    /// `jwt.audience`
    pub audience: String,
    /// The issuer's discovery document.
    pub discovered: ProbeResult<OpenIdMetadata>,
    /// The number of usable keys for signatures.
    pub keys: ProbeResult<usize>,
    /// The answer to a code that was never issued; null if the pages have no sign-in.
    pub exchange: Option<ProbeResult<TokenEndpointRefusal>>,
}

/// Fields of a discovery document (OpenID Connect Discovery 1.0, section 3).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenIdMetadata {
    /// `iss` of the tokens.
    pub issuer: String,
    /// Address of the keys.
    pub jwks_uri: Option<String>,
    /// Address of the page on which buyers sign in.
    pub authorization_endpoint: Option<String>,
    /// Address that exchanges codes for tokens.
    pub token_endpoint: Option<String>,
    /// Ways to send the client's secret.
    pub token_endpoint_auth_methods_supported: Option<Vec<String>>,
    /// Algorithms of the tokens' signatures.
    pub id_token_signing_alg_values_supported: Option<Vec<String>>,
    /// Claims of the tokens. A provider need not list all.
    pub claims_supported: Option<Vec<String>>,
}

/// An answer without a token (RFC 6749, 5.2).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenEndpointRefusal {
    /// HTTP status.
    pub status: u16,
    /// OAuth's error code; null if the answer has none.
    pub error: Option<String>,
    /// The answer in words.
    pub text: String,
}

/// The difference between two clocks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockDifference {
    /// Positive if the other clock is ahead.
    pub ahead_ms: i64,
    /// Greatest error of the measurement.
    pub error_ms: u64,
}

impl ClockDifference {
    /// Compares `other_ms`, which was read at some moment of a round trip that began at `asked_ms`.
    pub fn measure(asked_ms: u64, round_trip_ms: u64, other_ms: u64) -> Self {
        let half_ms = round_trip_ms / 2;
        Self { ahead_ms: other_ms as i64 - (asked_ms + half_ms) as i64, error_ms: half_ms + 1 }
    }
}

/// The results of reading calls to the payment provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderDiagnosis {
    /// Mode of the API key.
    pub mode: ProviderKeyMode,
    /// If the key is accepted: the kinds of objects that a node needs and the key may not read.
    pub forbidden: ProbeResult<Vec<String>>,
    /// The account's webhook endpoints that have the nodes' path.
    pub endpoints: ProbeResult<Vec<ProviderEndpoint>>,
    /// `payments.webhooks_to_all_regions`
    pub needs_own_endpoint: bool,
}

/// Whether an API key moves real money.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProviderKeyMode {
    /// Stripe's test mode, or the sandbox.
    Test,
    /// Real money.
    Live,
    /// An unknown kind of key, to be treated as a live one.
    #[serde(other)]
    Unclear,
}

/// A webhook endpoint, with the fields of <https://docs.stripe.com/api/webhook_endpoints>.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderEndpoint {
    /// Its address, without credentials and query.
    pub url: String,
    /// `enabled` or `disabled`.
    pub status: String,
    /// Names of events, or `*`.
    pub enabled_events: Vec<String>,
    /// Null for the account's default version.
    pub api_version: Option<String>,
}

/// Body of `POST /v1/diagnosis`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TestPaymentRequest {
    /// The payment intent to confirm with the test card.
    pub intent: String,
}

impl Checked for TestPaymentRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
        if self.intent.starts_with("pi_") && self.intent.bytes().all(is_allowed) {
            return Ok(());
        }
        Err(InvalidField::new("intent", "must be the id of a payment intent"))
    }
}
