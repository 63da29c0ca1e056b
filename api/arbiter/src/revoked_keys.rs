//! Revocation of certificates: `PUT /v1/revoked-keys/{fingerprint}` and `GET /v1/revoked-keys`.
//!
//! Operators revoke the key of a certificate, because the key is what was stolen. That covers all
//! certificates for this key, earlier and renewed ones.

use std::{collections::BTreeMap, fmt, str::FromStr};

use region_api::{InvalidField, Timestamp, body::Checked};
use serde::{Deserialize, Serialize};

use crate::{ReplyMeta, limits::CERTIFICATE_NAME_MAX_BYTES};

/// SHA-256 of the public key in a certificate (`SubjectPublicKeyInfo`); hexadecimal in JSON.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct KeyFingerprint(pub [u8; 32]);

/// A text that is no [`KeyFingerprint`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("must be 64 hexadecimal digits, as `cargo ops certificate list --json` prints them")]
pub struct InvalidFingerprint;

impl FromStr for KeyFingerprint {
    type Err = InvalidFingerprint;

    fn from_str(text: &str) -> Result<Self, InvalidFingerprint> {
        let digits: Option<Vec<u32>> = text.chars().map(|digit| digit.to_digit(16)).collect();
        let digits = digits.filter(|digits| digits.len() == 64).ok_or(InvalidFingerprint)?;
        Ok(Self(std::array::from_fn(|at| (digits[2 * at] * 16 + digits[2 * at + 1]) as u8)))
    }
}

impl fmt::Display for KeyFingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0))
    }
}

impl fmt::Debug for KeyFingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl TryFrom<String> for KeyFingerprint {
    type Error = InvalidFingerprint;

    fn try_from(text: String) -> Result<Self, InvalidFingerprint> {
        text.parse()
    }
}

impl From<KeyFingerprint> for String {
    fn from(fingerprint: KeyFingerprint) -> Self {
        fingerprint.to_string()
    }
}

/// Body of `PUT /v1/revoked-keys/{fingerprint}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RevokeKeyRequest {
    /// Name of the certificate, for operators who read the list.
    pub name: String,
}

impl Checked for RevokeKeyRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let is_printable = !self.name.contains(char::is_control);
        if is_printable && (1..=CERTIFICATE_NAME_MAX_BYTES).contains(&self.name.len()) {
            return Ok(());
        }
        let problem = format!("must be 1 to {CERTIFICATE_NAME_MAX_BYTES} bytes of printable text");
        Err(InvalidField::new("name", problem))
    }
}

/// A key whose certificates arbiters and regions refuse.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RevokedKey {
    /// Name of the certificate.
    pub name: String,
    /// Time of the revocation.
    pub revoked_at: Timestamp,
}

/// Answer to `GET /v1/revoked-keys`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RevokedKeysView {
    /// The arbiter that answers.
    #[serde(flatten)]
    pub meta: ReplyMeta,
    pub keys: BTreeMap<KeyFingerprint, RevokedKey>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fingerprint_is_exactly_64_hexadecimal_digits() {
        let fingerprint = KeyFingerprint(std::array::from_fn(|at| 8 * at as u8));
        let text = fingerprint.to_string();
        assert!(text.starts_with("000810"), "{text}");
        assert_eq!(text.to_uppercase().parse(), Ok(fingerprint));
        for wrong in ["", &text[1..], &format!("{text}0"), &text.replacen('0', "+", 1)] {
            assert_eq!(wrong.parse::<KeyFingerprint>(), Err(InvalidFingerprint), "{wrong}");
        }
    }
}
