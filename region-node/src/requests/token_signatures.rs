//! Signature checks for `jsonwebtoken`, whose own would add a second set of elliptic curves to the
//! build.
//!
//! Curves are those of `ring`, which TLS needs anyway. RSA is that of `rsa`, because identity
//! providers may have keys below 2,048 bits. Nothing is signed, and no symmetric key is accepted.

use jsonwebtoken::crypto::{CryptoProvider, JwtVerifier, KeyUtils};
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::signature::{self, Verifier};
use jsonwebtoken::{Algorithm, DecodingKey, DecodingKeyKind};
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, ECDSA_P384_SHA384_FIXED, ED25519, ED25519_PUBLIC_KEY_LEN,
    UnparsedPublicKey,
};
use rsa::sha2::{Digest, Sha256, Sha384, Sha512};
use rsa::{BoxedUint, Pkcs1v15Sign, Pss, PublicKey};

static PROVIDER: CryptoProvider = CryptoProvider {
    signer_factory: |_, _| Err(ErrorKind::InvalidAlgorithm.into()),
    verifier_factory: |&algorithm, key| {
        if key.family() != algorithm.family() {
            return Err(ErrorKind::InvalidKeyFormat.into());
        }
        Ok(Box::new(SignatureVerifier { algorithm, key: key.clone() }))
    },
    // Needed only to write keys as JWKs, and for their thumbprints.
    key_utils: KeyUtils::new_unimplemented(),
};

/// Must precede the first `jsonwebtoken::decode` of the process.
pub(super) fn install() {
    // Fails only if a provider is installed already.
    let _ = PROVIDER.install_default();
}

struct SignatureVerifier {
    algorithm: Algorithm,
    key: DecodingKey,
}

impl SignatureVerifier {
    fn accepts_rsa(&self, key: &PublicKey, message: &[u8], signature: &[u8]) -> bool {
        let pkcs1 = |scheme: Pkcs1v15Sign, hash: &[u8]| key.verify(scheme, hash, signature).is_ok();
        match self.algorithm {
            Algorithm::RS256 => pkcs1(Pkcs1v15Sign::new::<Sha256>(), &Sha256::digest(message)),
            Algorithm::RS384 => pkcs1(Pkcs1v15Sign::new::<Sha384>(), &Sha384::digest(message)),
            Algorithm::RS512 => pkcs1(Pkcs1v15Sign::new::<Sha512>(), &Sha512::digest(message)),
            Algorithm::PS256 => {
                key.verify(Pss::<Sha256>::new(), &Sha256::digest(message), signature).is_ok()
            }
            Algorithm::PS384 => {
                key.verify(Pss::<Sha384>::new(), &Sha384::digest(message), signature).is_ok()
            }
            Algorithm::PS512 => {
                key.verify(Pss::<Sha512>::new(), &Sha512::digest(message), signature).is_ok()
            }
            _ => false,
        }
    }

    fn accepts_curve(&self, point: &[u8], message: &[u8], signature: &[u8]) -> bool {
        let key = match self.algorithm {
            Algorithm::ES256 => UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, point),
            Algorithm::ES384 => UnparsedPublicKey::new(&ECDSA_P384_SHA384_FIXED, point),
            Algorithm::EdDSA => {
                // Bytes after the key are ignored, as in all releases.
                let point = point.get(..ED25519_PUBLIC_KEY_LEN).unwrap_or(point);
                UnparsedPublicKey::new(&ED25519, point)
            }
            _ => return false,
        };
        key.verify(message, signature).is_ok()
    }
}

impl Verifier<Vec<u8>> for SignatureVerifier {
    fn verify(&self, message: &[u8], signature: &Vec<u8>) -> Result<(), signature::Error> {
        let accepted = match self.key.kind() {
            DecodingKeyKind::RsaModulusExponent { n, e } => {
                let [n, e] = [n, e].map(|number| BoxedUint::from_be_slice_vartime(number));
                // The releases have no smallest size.
                PublicKey::new_with_size_limits(n, e, 0..=PublicKey::MAX_SIZE)
                    .is_ok_and(|key| self.accepts_rsa(&key, message, signature))
            }
            DecodingKeyKind::SecretOrDer(point) => self.accepts_curve(point, message, signature),
        };
        if accepted { Ok(()) } else { Err(signature::Error::new()) }
    }
}

impl JwtVerifier for SignatureVerifier {
    fn algorithm(&self) -> Algorithm {
        self.algorithm
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    /// The text that OpenSSL signed for the samples.
    const MESSAGE: &str = "header.claims";

    /// Public key, algorithm and signature.
    fn samples() -> Vec<(Value, Algorithm, String)> {
        let keys: Vec<Value> = serde_json::from_str(include_str!("token_signatures.json")).unwrap();
        let mut samples = Vec::new();
        for key in keys {
            for (algorithm, signature) in key["signatures"].as_object().unwrap() {
                let signature = signature.as_str().unwrap().to_owned();
                samples.push((key["jwk"].clone(), algorithm.parse().unwrap(), signature));
            }
        }
        samples
    }

    fn accepts(jwk: &Value, algorithm: Algorithm, message: &str, signature: &str) -> bool {
        install();
        let key = DecodingKey::from_jwk(&serde_json::from_value(jwk.clone()).unwrap()).unwrap();
        jsonwebtoken::crypto::verify(signature, message.as_bytes(), &key, algorithm) == Ok(true)
    }

    #[test]
    fn every_algorithm_accepts_its_signature_of_the_message_only() {
        for (jwk, algorithm, signature) in samples() {
            let case = format!("{} with {algorithm:?}", jwk["kid"]);
            assert!(accepts(&jwk, algorithm, MESSAGE, &signature), "{case}");
            assert!(!accepts(&jwk, algorithm, "header.other", &signature), "{case}");
            assert!(!accepts(&jwk, algorithm, MESSAGE, &signature[4..]), "{case}");
            assert!(!accepts(&jwk, algorithm, MESSAGE, ""), "{case}");
        }
    }

    #[test]
    fn a_signature_fails_with_another_algorithm_or_key() {
        let samples = samples();
        for (jwk, algorithm, signature) in &samples {
            for (other_jwk, other_algorithm, _) in &samples {
                if jwk != other_jwk || algorithm != other_algorithm {
                    assert!(!accepts(other_jwk, *other_algorithm, MESSAGE, signature));
                }
            }
        }
    }

    #[test]
    fn malformed_keys_and_keys_of_another_kind_accept_nothing() {
        for (jwk, algorithm, signature) in samples() {
            for other in [
                json!({ "kty": "RSA", "n": "", "e": "AQAB" }),
                json!({ "kty": "EC", "crv": "P-256", "x": "AQAB", "y": "" }),
                json!({ "kty": "OKP", "crv": "Ed25519", "x": "AQAB" }),
                json!({ "kty": "oct", "k": jwk["x"].as_str().unwrap_or("AQAB") }),
            ] {
                assert!(!accepts(&other, algorithm, MESSAGE, &signature), "{other}");
            }
        }
    }
}
