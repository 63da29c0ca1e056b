//! Sessions and challenges; revocations, from operators and from region to region.

use crate::body::{Checked, InvalidField, object_or_null};
use crate::limits;
use crate::names::RegionName;
use crate::session::UserId;
use crate::units::Timestamp;
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

/// Body of `POST /v1/session`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SessionRequest {
    /// JWT of the configured issuer. Without it the session is a guest's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id_token: Option<String>,
    /// Solved challenge, for concerts that ask for one.
    #[serde(default, deserialize_with = "object_or_null", skip_serializing_if = "Option::is_none")]
    pub challenge: Option<ChallengeSolution>,
    /// Token of a concert's `human_check_widget`. The check counts for an hour, for this user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub human_check: Option<String>,
}

/// The widget that gives tokens for `human_check` of a session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct HumanCheckWidget {
    /// `turnstile`, `hcaptcha`, or `sandbox`, which imitates Turnstile.
    pub provider: String,
    /// The shop's public key at the provider.
    pub site_key: String,
    /// Address of the provider's script.
    pub script_url: String,
}

/// A solved challenge.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ChallengeSolution {
    /// Nonce from `GET /v1/challenge`.
    pub nonce: String,
    /// Text for which SHA-256(nonce + ":" + solution) begins with enough zero bits.
    pub solution: String,
}

/// Answer to `POST /v1/session`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SessionAnswer {
    /// Token for the header `Authorization: Bearer …`.
    pub session: String,
    /// Id of the user: `guest:<uuid>`, or the subject of the JWT.
    pub user_id: String,
    /// End of the session.
    pub expires_at: Timestamp,
    /// Region that keeps the user's reservations.
    pub home_region: RegionName,
}

/// Answer to `GET /v1/challenge`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ChallengeAnswer {
    /// Signed nonce. Works once.
    pub nonce: String,
    /// Number of leading zero bits that a solution needs.
    pub difficulty_bits: u8,
    /// Always `sha256`.
    pub algorithm: ChallengeAlgorithm,
    /// When the nonce expires.
    pub expires_at: Timestamp,
}

/// How a challenge is solved.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ChallengeAlgorithm {
    /// SHA-256(nonce + ":" + solution) begins with `difficulty_bits` zero bits.
    #[default]
    Sha256,
}

/// Body of `POST /v1/revocations`, from one region to another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RevocationMessage {
    /// Signed texts, see [`Revocation`](crate::Revocation).
    pub revocations: Vec<String>,
}

/// Body of the operators' `POST /v1/sessions/revoke`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RevokeSessions {
    /// As `POST /v1/session` answered it.
    pub user_id: String,
}

/// Answer to `POST /v1/sessions/revoke`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SessionsRevoked {
    /// Whose.
    pub user_id: String,
    /// Sessions of sign-ins until then are refused.
    pub signed_in_until: Timestamp,
}

impl Checked for RevocationMessage {
    fn check(&self) -> Result<(), InvalidField> {
        if self.revocations.len() > limits::REVOCATIONS_PER_MESSAGE_MAX {
            let message = format!("more than {}", limits::REVOCATIONS_PER_MESSAGE_MAX);
            return Err(InvalidField::new("revocations", message));
        }
        Ok(())
    }
}

impl Checked for RevokeSessions {
    fn check(&self) -> Result<(), InvalidField> {
        match self.user_id.parse::<UserId>() {
            Ok(_) => Ok(()),
            Err(error) => Err(InvalidField::new("user_id", error.to_string())),
        }
    }
}

impl Checked for SessionRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let check_length = |field: &str, text: Option<&String>, max_bytes: usize| match text {
            Some(text) if text.len() > max_bytes => {
                Err(InvalidField::new(field, format!("longer than {max_bytes} bytes")))
            }
            _ => Ok(()),
        };
        let solution = self.challenge.as_ref().map(|challenge| &challenge.solution);
        check_length("id_token", self.id_token.as_ref(), limits::ID_TOKEN_MAX_BYTES)?;
        check_length(
            "human_check",
            self.human_check.as_ref(),
            limits::HUMAN_CHECK_TOKEN_MAX_BYTES,
        )?;
        check_length("challenge.solution", solution, limits::SOLUTION_MAX_BYTES)
    }
}

/// Hides the token: logs must not contain credentials.
impl fmt::Debug for SessionRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SessionRequest")
            .field("id_token", &self.id_token.as_ref().map(|_| "…"))
            .field("challenge", &self.challenge)
            .field("human_check", &self.human_check.as_ref().map(|_| "…"))
            .finish()
    }
}

/// Hides the token and the user: logs must not contain credentials, nor who bought.
impl fmt::Debug for SessionAnswer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SessionAnswer")
            .field("expires_at", &self.expires_at)
            .field("home_region", &self.home_region)
            .finish_non_exhaustive()
    }
}
