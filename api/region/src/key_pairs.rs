//! Ed25519 keys, for signatures that others check without a secret: doors and other regions.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ed25519_dalek::pkcs8::spki::der::pem::LineEnding;
use ed25519_dalek::pkcs8::{DecodePublicKey as _, EncodePublicKey as _};
use ed25519_dalek::{Signature, Signer as _, SigningKey, VerifyingKey};
use serde::{Deserialize, Serialize};
use std::fmt;

pub(crate) const SIGNATURE_BYTES: usize = 64;

/// Why a public key was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("not a public Ed25519 key in {0}")]
pub struct PublicKeyError(&'static str);

/// A key that signs. `Debug` does not show it, and it is wiped when dropped.
#[derive(Clone)]
pub struct PrivateKey(SigningKey);

/// A key that checks signatures. In JSON, its 32 bytes in base64.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct PublicKey(VerifyingKey);

impl PrivateKey {
    /// Makes a key from 32 random bytes.
    pub fn from_seed(seed: &[u8; 32]) -> Self {
        Self(SigningKey::from_bytes(seed))
    }
    pub(crate) fn sign_bytes(&self, message: &[u8]) -> [u8; SIGNATURE_BYTES] {
        self.0.sign(message).to_bytes()
    }
    pub fn public_key(&self) -> PublicKey {
        PublicKey(self.0.verifying_key())
    }
}

impl fmt::Debug for PrivateKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PrivateKey(…)")
    }
}

impl PublicKey {
    /// Reads one or more keys in SubjectPublicKeyInfo PEM.
    pub fn all_from_pem(pem: &str) -> Result<Vec<Self>, PublicKeyError> {
        let read = |pem: &str| VerifyingKey::from_public_key_pem(pem.trim()).ok().map(Self);
        let keys: Option<Vec<Self>> =
            pem.trim().split_inclusive("-----END PUBLIC KEY-----").map(read).collect();
        keys.filter(|keys| !keys.is_empty()).ok_or(PublicKeyError("PEM (BEGIN PUBLIC KEY)"))
    }
    /// Writes SubjectPublicKeyInfo PEM.
    pub fn to_pem(&self) -> String {
        self.0
            .to_public_key_pem(LineEnding::LF)
            .expect("an Ed25519 key always fits SubjectPublicKeyInfo")
    }
    /// The 32 bytes of the key.
    pub fn as_bytes(&self) -> &[u8; 32] {
        self.0.as_bytes()
    }
    pub(crate) fn has_signed(&self, message: &[u8], signature: &[u8; SIGNATURE_BYTES]) -> bool {
        self.0.verify_strict(message, &Signature::from_bytes(signature)).is_ok()
    }
}

impl TryFrom<String> for PublicKey {
    type Error = PublicKeyError;
    fn try_from(text: String) -> Result<Self, PublicKeyError> {
        let bytes = STANDARD.decode(text).unwrap_or_default();
        VerifyingKey::try_from(bytes.as_slice()).map(Self).map_err(|_| PublicKeyError("base64"))
    }
}

impl From<PublicKey> for String {
    fn from(key: PublicKey) -> String {
        STANDARD.encode(key.as_bytes())
    }
}
