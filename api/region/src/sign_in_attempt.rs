//! A sign-in that a browser has begun at the identity provider, as the content of a signed cookie.
//!
//! Nothing is stored on a node, so any node of any region can finish the sign-in. State, nonce and
//! PKCE verifier are hashes of one secret, which only the cookie contains.

use crate::codec::Reader;
use crate::keys::KeyRing;
use crate::seal::{self, HEAD_BYTES, SealKind, TAG_BYTES};
use crate::session::TokenError;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;

/// Longest origin and longest path: each has a length of one byte.
const TEXT_MAX_BYTES: usize = u8::MAX as usize;
/// Head, secret, expiry, site, path, tag.
const MAX_BYTES: usize = HEAD_BYTES + 32 + 6 + 2 * (1 + TEXT_MAX_BYTES) + TAG_BYTES;

/// Contents of the sign-in cookie.
#[derive(Clone, PartialEq, Eq)]
pub struct SignInAttempt {
    secret: [u8; 32],
    expires_at_ms: u64,
    site: String,
    return_path: String,
}

impl SignInAttempt {
    /// `secret` must be random. `None` if `site` or `return_path` has more than 255 bytes.
    pub fn new(
        secret: [u8; 32],
        expires_at_ms: u64,
        site: &str,
        return_path: &str,
    ) -> Option<Self> {
        let fits = site.len().max(return_path.len()) <= TEXT_MAX_BYTES;
        fits.then(|| Self {
            secret,
            expires_at_ms,
            site: site.to_owned(),
            return_path: return_path.to_owned(),
        })
    }

    /// Address of the shop at which the browser began, without a slash at the end.
    pub fn site(&self) -> &str {
        &self.site
    }

    /// Path and query of the page that follows the sign-in.
    pub fn return_path(&self) -> &str {
        &self.return_path
    }

    /// Binds the provider's answer to this browser.
    pub fn state(&self) -> String {
        self.derive("state")
    }

    /// Compares with [`Self::state`] in constant time.
    pub fn has_state(&self, state: &str) -> bool {
        self.state().as_bytes().ct_eq(state.as_bytes()).into()
    }

    /// Binds the identity token to this attempt.
    pub fn nonce(&self) -> String {
        self.derive("nonce")
    }

    /// PKCE's secret, which is sent with the code.
    pub fn code_verifier(&self) -> String {
        self.derive("verifier")
    }

    /// PKCE's public value, by the method `S256`.
    pub fn code_challenge(&self) -> String {
        challenge_of(&self.code_verifier())
    }

    fn derive(&self, label: &str) -> String {
        let hash = Sha256::new().chain_update(label).chain_update([0]).chain_update(self.secret);
        URL_SAFE_NO_PAD.encode(hash.finalize())
    }

    /// Signs with the ring's current key.
    pub fn sign(&self, ring: &KeyRing) -> String {
        let mut writer = seal::begin::<MAX_BYTES>(SealKind::SignInAttempt, ring);
        writer.put(&self.secret).u48(self.expires_at_ms).short(&self.site).short(&self.return_path);
        seal::finish(SealKind::SignInAttempt, ring, writer)
    }

    /// Checks the signature, in constant time, then reads, then compares with the time.
    pub fn verify(text: &str, ring: &KeyRing, now_ms: u64) -> Result<Self, TokenError> {
        let mut buffer = [0; MAX_BYTES];
        let body = seal::open(SealKind::SignInAttempt, text, ring, &mut buffer)?;
        let attempt = Self::read(body).ok_or(TokenError::Contents)?;
        if now_ms < attempt.expires_at_ms { Ok(attempt) } else { Err(TokenError::Expired) }
    }

    fn read(body: &[u8]) -> Option<Self> {
        let mut reader = Reader::new(body);
        let attempt = Self::new(reader.array()?, reader.u48()?, reader.short()?, reader.short()?);
        reader.end().and(attempt)
    }
}

fn challenge_of(verifier: &str) -> String {
    URL_SAFE_NO_PAD.encode(Sha256::digest(verifier))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ring(first: u8) -> KeyRing {
        KeyRing::new(&std::array::from_fn(|index| [first + index as u8; 32])).unwrap()
    }

    #[test]
    fn the_challenge_is_that_of_rfc_7636_appendix_b() {
        let challenge = challenge_of("dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk");
        assert_eq!(challenge, "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM");
    }

    #[test]
    fn an_attempt_opens_only_with_its_key_and_before_its_end() {
        let longest = "a".repeat(TEXT_MAX_BYTES);
        let attempt = SignInAttempt::new([7; 32], 1_000, &longest, &longest).unwrap();
        let cookie = attempt.sign(&ring(1));
        assert!(SignInAttempt::verify(&cookie, &ring(1), 999).unwrap() == attempt);
        let late = SignInAttempt::verify(&cookie, &ring(1), 1_000);
        assert_eq!(late.err(), Some(TokenError::Expired));
        assert!(SignInAttempt::verify(&cookie, &ring(11), 999).is_err());
        assert!(SignInAttempt::new([7; 32], 1_000, "", &format!("/{longest}")).is_none());

        assert!(attempt.has_state(&attempt.state()) && !attempt.has_state(""));
        assert!(![attempt.state(), attempt.nonce()].contains(&attempt.code_verifier()));
    }
}
