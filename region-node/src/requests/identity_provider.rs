//! Verifies identity tokens with the public keys of an identity provider.
//!
//! Keys are cached. They are fetched again when they are old, or when a token names an unknown key
//! (rotation), the latter at most every few seconds. While the provider is unavailable the cached
//! keys remain in use. Only asymmetric algorithms are accepted: with a symmetric one, anybody could
//! sign tokens with the public key.

use axum::body::{Body, to_bytes};
use common::http::Refusal;
use jsonwebtoken::jwk::{Jwk, JwkSet};
use jsonwebtoken::{Algorithm, DecodingKey, Validation};
use parking_lot::RwLock;
use region_api::Code;
use region_api::session::Subject;
use serde::Deserialize;
use std::sync::Arc;
use std::time::{Duration, Instant};
use url::Url;

use super::token_signatures;
use crate::config::IdentityProviderConfig;
use crate::limits;

/// Largest key set, bytes.
const JWKS_MAX_BYTES: usize = 256 * 1024;
const FETCH_TIMEOUT: Duration = Duration::from_secs(5);
const ALGORITHMS: [Algorithm; 9] = [
    Algorithm::RS256,
    Algorithm::RS384,
    Algorithm::RS512,
    Algorithm::PS256,
    Algorithm::PS384,
    Algorithm::PS512,
    Algorithm::ES256,
    Algorithm::ES384,
    Algorithm::EdDSA,
];

/// Why an identity token was not accepted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IdentityTokenError {
    /// Malformed, wrongly signed, expired, or issued for another audience.
    #[error("id_token: {0}")]
    Invalid(String),
    /// The claim that `required_claim` names is not true.
    #[error("id_token: the claim {0} is not true; verify the account at the identity provider")]
    Unverified(String),
    /// No cached key fits, and the provider's keys cannot be fetched.
    #[error("the identity provider's keys cannot be fetched: {0}")]
    Unavailable(String),
}

/// Content of a verified identity token.
pub struct VerifiedIdentity {
    /// Claim `sub`.
    pub subject: Subject,
    /// Latest time at which the token may have been issued (claim `iat`), milliseconds since 1970.
    pub issued_until_ms: Option<u64>,
    /// Claim `nonce`: names the sign-in for which the token was issued.
    pub nonce: Option<String>,
}

#[derive(Deserialize)]
struct TokenClaims {
    sub: String,
    /// Seconds since 1970. The standard allows fractions.
    iat: Option<f64>,
    /// A text or an array of texts.
    #[serde(default)]
    aud: serde_json::Value,
    /// The client that asked for the token.
    azp: Option<String>,
    #[serde(flatten)]
    others: serde_json::Map<String, serde_json::Value>,
}

impl TokenClaims {
    /// Some providers write booleans as texts.
    fn is_true(&self, claim: &str) -> bool {
        self.others.get(claim).is_some_and(|value| *value == true || *value == "true")
    }

    /// A token that also names a foreign audience must have been issued to one of `ours` (OpenID
    /// Connect Core 3.1.3.7). Otherwise that audience could sign in here as its users.
    fn is_issued_to(&self, ours: &[String]) -> bool {
        let is_ours = |client: Option<&str>| ours.iter().any(|own| Some(own.as_str()) == client);
        let mut audiences = self.aud.as_array().into_iter().flatten();
        audiences.all(|audience| is_ours(audience.as_str())) || is_ours(self.azp.as_deref())
    }
}

struct FetchedKeys {
    keys: Arc<JwkSet>,
    at: Instant,
}

/// Cached keys of the identity provider.
pub struct IdentityProviderKeys {
    client: reqwest::Client,
    url: Url,
    issuers: Vec<String>,
    audiences: Vec<String>,
    required_claim: Option<String>,
    fetched: RwLock<Option<FetchedKeys>>,
    /// Time of the last attempt. Locked while fetching, so that concurrent requests fetch only
    /// once.
    attempt: tokio::sync::Mutex<Option<Instant>>,
    retry: Duration,
}

impl IdentityProviderKeys {
    /// Fetches nothing before the first token.
    pub fn new(config: &IdentityProviderConfig, client: reqwest::Client) -> Self {
        token_signatures::install();
        Self {
            client,
            url: config.jwks_url.clone(),
            issuers: config.other_issuers.iter().chain([&config.issuer]).cloned().collect(),
            audiences: config.other_audiences.iter().chain([&config.audience]).cloned().collect(),
            required_claim: config.required_claim.clone(),
            fetched: RwLock::new(None),
            attempt: tokio::sync::Mutex::new(None),
            retry: limits::JWKS_RETRY,
        }
    }

    /// Verifies a token.
    pub async fn identity(&self, token: &str) -> Result<VerifiedIdentity, IdentityTokenError> {
        let invalid = |problem: &str| IdentityTokenError::Invalid(problem.into());
        let header = jsonwebtoken::decode_header(token).map_err(|_| invalid("is not a JWT"))?;
        if !ALGORITHMS.contains(&header.alg) {
            return Err(invalid("is signed with an algorithm that is not accepted"));
        }
        let jwk = self
            .key(header.kid.as_deref())
            .await?
            .ok_or_else(|| invalid("names a key that does not exist"))?;
        if jwk
            .common
            .key_algorithm
            .is_some_and(|named| named.to_string() != format!("{:?}", header.alg))
        {
            return Err(invalid("is signed with another algorithm than its key is for"));
        }
        let key = DecodingKey::from_jwk(&jwk)
            .map_err(|_| invalid("names a key of a kind that is not accepted"))?;
        let mut validation = Validation::new(header.alg);
        validation.set_audience(&self.audiences);
        validation.set_issuer(&self.issuers);
        validation.set_required_spec_claims(&["exp", "aud", "iss", "sub"]);
        validation.validate_nbf = true;
        validation.leeway = 30;
        let claims = jsonwebtoken::decode::<TokenClaims>(token, &key, &validation)
            .map_err(|error| IdentityTokenError::Invalid(error.to_string()))?
            .claims;
        if !claims.is_issued_to(&self.audiences) {
            return Err(invalid("has several audiences, and its azp is not this shop"));
        }
        if let Some(claim) = self.required_claim.as_ref().filter(|claim| !claims.is_true(claim)) {
            return Err(IdentityTokenError::Unverified(claim.clone()));
        }
        let subject =
            Subject::new(&claims.sub).map_err(|error| invalid(&format!("sub: {error}")))?;
        // Most providers state whole seconds, so the token may have been issued at the end of that
        // second.
        let issued_until_ms = claims.iat.map(|seconds| (seconds.floor() * 1_000.0) as u64 + 999);
        let nonce = claims.others.get("nonce").and_then(|nonce| nonce.as_str()).map(str::to_owned);
        Ok(VerifiedIdentity { subject, issued_until_ms, nonce })
    }

    async fn key(&self, kid: Option<&str>) -> Result<Option<Jwk>, IdentityTokenError> {
        let (known, fresh) = self.cached(kid);
        if known.is_some() && fresh {
            return Ok(known);
        }
        match self.fetch(fresh).await {
            Ok(()) => Ok(self.cached(kid).0),
            Err(_) if known.is_some() => Ok(known),
            Err(error) => Err(IdentityTokenError::Unavailable(error)),
        }
    }

    fn cached(&self, kid: Option<&str>) -> (Option<Jwk>, bool) {
        let fetched = self.fetched.read();
        let Some(fetched) = fetched.as_ref() else { return (None, false) };
        let jwk = match kid {
            Some(kid) => fetched.keys.find(kid),
            // A token without key id is accepted only if there is exactly one key.
            None => fetched.keys.keys.first().filter(|_| fetched.keys.keys.len() == 1),
        };
        (jwk.cloned(), fetched.at.elapsed() < limits::JWKS_FRESH)
    }

    /// Fetches the keys unless that was tried a moment ago. Also returns `Ok` if a concurrent
    /// request has just fetched them, or if it is too early to retry and fresh keys are cached.
    async fn fetch(&self, have_fresh: bool) -> Result<(), String> {
        let requested_at = Instant::now();
        let mut attempt = self.attempt.lock().await;
        if self.fetched.read().as_ref().is_some_and(|fetched| fetched.at >= requested_at) {
            return Ok(());
        }
        if attempt.is_some_and(|last| last.elapsed() < self.retry) {
            return if have_fresh { Ok(()) } else { Err("tried a moment ago".into()) };
        }
        *attempt = Some(Instant::now());
        let keys = tokio::time::timeout(FETCH_TIMEOUT, self.get())
            .await
            .map_err(|_| "no answer in time")??;
        *self.fetched.write() = Some(FetchedKeys { keys: Arc::new(keys), at: Instant::now() });
        Ok(())
    }

    async fn get(&self) -> Result<JwkSet, String> {
        let response = self
            .client
            .get(self.url.clone())
            .send()
            .await
            .map_err(|e| e.without_url().to_string())?;
        let response = response.error_for_status().map_err(|e| e.without_url().to_string())?;
        let body = Body::new(reqwest::Body::from(response));
        let body = to_bytes(body, JWKS_MAX_BYTES).await.map_err(|e| e.to_string())?;
        serde_json::from_slice(&body).map_err(|e| format!("not a key set: {e}"))
    }
}

impl From<IdentityTokenError> for Refusal {
    fn from(error: IdentityTokenError) -> Self {
        match error {
            IdentityTokenError::Invalid(_) => Self::new(Code::Unauthenticated, error.to_string()),
            IdentityTokenError::Unverified(_) => Self::new(Code::Forbidden, error.to_string()),
            IdentityTokenError::Unavailable(cause) => {
                Self::unavailable("the identity provider is unavailable", cause)
            }
        }
    }
}
