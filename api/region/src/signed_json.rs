//! JSON documents that are signed with the ticket key, as JSON Web Signatures (RFC 7515) in compact
//! form: `HEADER.CONTENT.SIGNATURE`.
//!
//! Such a text is never accepted as a ticket code, nor the reverse, because the first signed bytes
//! differ.

use crate::key_pairs::{PrivateKey, PublicKey};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// `{"alg":"EdDSA"}` in base64url.
const HEADER: &str = "eyJhbGciOiJFZERTQSJ9";

/// Why a signed document was refused.
#[derive(Debug, thiserror::Error)]
pub enum SignedJsonError {
    /// None of the keys made the signature.
    #[error("signed document: forged or incomplete")]
    Forged,
    /// The signature is right, but the content is of another kind.
    #[error("signed document: correctly signed, but with unexpected content: {0}")]
    Contents(#[from] serde_json::Error),
}

/// Signs a document.
pub fn sign_json(document: &impl Serialize, signer: &PrivateKey) -> serde_json::Result<String> {
    let mut text = format!("{HEADER}.");
    URL_SAFE_NO_PAD.encode_string(serde_json::to_vec(document)?, &mut text);
    let signature = signer.sign_bytes(text.as_bytes());
    text.push('.');
    URL_SAFE_NO_PAD.encode_string(signature, &mut text);
    Ok(text)
}

/// Checks the signature with each key, then reads the document.
pub fn verify_json<T: DeserializeOwned>(
    text: &str,
    keys: &[PublicKey],
) -> Result<T, SignedJsonError> {
    let (message, signature) = text.trim().rsplit_once('.').ok_or(SignedJsonError::Forged)?;
    let content = message.strip_prefix(HEADER).and_then(|rest| rest.strip_prefix('.'));
    let decode = |text: &str| URL_SAFE_NO_PAD.decode(text).map_err(|_| SignedJsonError::Forged);
    let signature = decode(signature)?.try_into().map_err(|_| SignedJsonError::Forged)?;
    if !keys.iter().any(|key| key.has_signed(message.as_bytes(), &signature)) {
        return Err(SignedJsonError::Forged);
    }
    Ok(serde_json::from_slice(&decode(content.ok_or(SignedJsonError::Forged)?)?)?)
}
