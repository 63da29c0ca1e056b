//! Chooses the keys of a provider's key set (RFC 7517) that may have signed a token.
//!
//! A node tries every key for signatures that fits a token's `kid` and algorithm. If none verifies
//! it, the node fetches the keys again, at most every 15 seconds. It follows no redirects.

use jsonwebtoken::jwk::{Jwk, KeyAlgorithm, KeyOperations, PublicKeyUse};
use jsonwebtoken::{Algorithm, DecodingKey, Header};
use serde::Deserialize;
use serde_json::Value;

/// Only asymmetric ones: with a symmetric one, anybody could sign tokens with the public key.
pub(crate) const ALGORITHMS: [Algorithm; 9] = [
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

/// The document at `jwt.jwks_url`.
#[derive(Deserialize)]
pub(super) struct PublishedKeySet {
    keys: Vec<Value>,
}

impl PublishedKeySet {
    /// Skips keys for other purposes, and those that cannot be read (RFC 7517, 5).
    pub(super) fn signature_keys(self) -> Vec<SignatureKey> {
        self.keys.into_iter().filter_map(SignatureKey::read).collect()
    }
}

/// A public key for at least one accepted algorithm.
pub(super) struct SignatureKey {
    pub(super) id: Option<String>,
    pub(super) key: DecodingKey,
    algorithms: Vec<Algorithm>,
}

impl SignatureKey {
    fn read(published: Value) -> Option<Self> {
        let jwk: Jwk = serde_json::from_value(published).ok()?;
        let (key, stated) = (DecodingKey::from_jwk(&jwk).ok()?, jwk.common);
        let mut algorithms = ALGORITHMS.to_vec();
        algorithms.retain(|&it| {
            it.family() == key.family()
                && stated.key_algorithm.is_none_or(|named| named == KeyAlgorithm::from(it))
        });

        let signs = |it: &KeyOperations| matches!(it, KeyOperations::Sign | KeyOperations::Verify);
        let operations = stated.key_operations.unwrap_or_default();
        let is_usable = !algorithms.is_empty()
            && stated.public_key_use != Some(PublicKeyUse::Encryption)
            && (operations.is_empty() || operations.iter().any(signs));
        is_usable.then_some(Self { id: stated.key_id, key, algorithms })
    }

    /// Ids are optional on both sides, and several keys may share one (RFC 7517, 4.5).
    pub(super) fn fits(&self, header: &Header) -> bool {
        self.algorithms.contains(&header.alg)
            && (self.id.is_none() || header.kid.is_none() || self.id == header.kid)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_key_fits_unless_it_states_another_purpose_algorithm_or_id() {
        for (mut key, kid, fitting) in [
            (json!({ "kid": "a", "use": "sig", "alg": "RS256" }), Some("a"), 1),
            (json!({ "kid": "a" }), None, 1),
            (json!({}), Some("a"), 1),
            (json!({ "key_ops": ["verify"] }), None, 1),
            (json!({ "key_ops": [] }), None, 1),
            (json!({ "kid": "b" }), Some("a"), 0),
            (json!({ "use": "enc" }), None, 0),
            (json!({ "key_ops": ["wrapKey"] }), None, 0),
            (json!({ "alg": "RSA-OAEP" }), None, 0),
            (json!({ "alg": "PS256" }), None, 0),
        ] {
            for (name, value) in [("kty", "RSA"), ("n", "AQAB"), ("e", "AQAB")] {
                key[name] = json!(value);
            }
            let symmetric = json!({ "kty": "oct", "k": "AQAB" });
            let curve = json!({ "kty": "OKP", "crv": "Ed25519", "x": "AQAB" });
            let keys = vec![json!({ "kid": 7 }), symmetric, curve, key.clone()];
            let keys = PublishedKeySet { keys }.signature_keys();
            let mut header = Header::new(Algorithm::RS256);
            header.kid = kid.map(str::to_owned);
            assert_eq!(keys.iter().filter(|it| it.fits(&header)).count(), fitting, "{key}");
        }
    }
}
