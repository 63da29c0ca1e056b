//! Verifies the `Stripe-Signature` header of webhooks.
//!
//! Pure: the caller passes the time. All comparisons take constant time.

use common::secret_versions::SecretVersions;
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;
use subtle::ConstantTimeEq;

/// Name of the header.
pub const HEADER: &str = "Stripe-Signature";
/// Maximum difference between the signature's time and now, in seconds. Same value as in Stripe's
/// own libraries.
pub(crate) const TOLERANCE_S: i64 = 300;
/// A header holds a time and one signature per active secret; there are two during a rotation.
const HEADER_BYTES_MAX: usize = 1024;

/// Why a signature was rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SignatureError {
    /// The header is too long, or the time or the `v1` signature is missing.
    #[error("the signature header is malformed")]
    Malformed,
    /// The signature is too old, or from the future.
    #[error("the signature is too old or from the future")]
    Stale,
    /// No signature matches the body and one of our secrets.
    #[error("the signature does not match the body")]
    Wrong,
}

/// Checks that one of `secrets` signed this body, at most [`TOLERANCE_S`] away from `now_s`
/// (seconds since 1970). Several secrets and several signatures occur during a rotation.
pub fn verify(
    secrets: &SecretVersions,
    header: &str,
    body: &[u8],
    now_s: i64,
) -> Result<(), SignatureError> {
    if header.len() > HEADER_BYTES_MAX {
        return Err(SignatureError::Malformed);
    }
    let mut time = None;
    let mut signatures: Vec<[u8; 32]> = Vec::new();
    for part in header.split(',') {
        match part.trim().split_once('=') {
            Some(("t", text)) if time.is_none() => time = Some((text, text.parse::<i64>().ok())),
            Some(("v1", hex)) => signatures.extend(unhex(hex)),
            // Ignore other schemes, such as `v0` of test events.
            _ => {}
        }
    }
    let Some((text, Some(signed_s))) = time else { return Err(SignatureError::Malformed) };
    if signatures.is_empty() {
        return Err(SignatureError::Malformed);
    }
    let mut matches = subtle::Choice::from(0);
    for secret in secrets.accepted() {
        let expected = sign(secret.reveal(), text, body);
        for signature in &signatures {
            matches |= expected.ct_eq(signature);
        }
    }
    if !bool::from(matches) {
        return Err(SignatureError::Wrong);
    }
    let age_s = now_s.checked_sub(signed_s).and_then(i64::checked_abs);
    if age_s.is_none_or(|age_s| age_s > TOLERANCE_S) {
        return Err(SignatureError::Stale);
    }
    Ok(())
}

/// HMAC-SHA256 of `time.body`.
fn sign(secret: &str, time: &str, body: &[u8]) -> [u8; 32] {
    let mut mac =
        Hmac::<Sha256>::new_from_slice(secret.as_bytes()).expect("HMAC takes keys of every length");
    mac.update(time.as_bytes());
    mac.update(b".");
    mac.update(body);
    mac.finalize().into_bytes().into()
}

fn unhex(hex: &str) -> Option<[u8; 32]> {
    let hex: &[u8; 64] = hex.as_bytes().try_into().ok()?;
    let digit = |byte: u8| char::from(byte).to_digit(16).and_then(|digit| u8::try_from(digit).ok());
    let mut bytes = [0; 32];
    for (byte, &[high, low]) in bytes.iter_mut().zip(hex.as_chunks().0) {
        *byte = digit(high)? << 4 | digit(low)?;
    }
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const BODY: &[u8] = br#"{"id":"evt"}"#;
    /// `printf '12345.{"id":"evt"}' | openssl dgst -sha256 -hmac whsec_test`
    const V1: &str = "855315825e238523793596e15e01e30ea52325c0896858878a8a4c120dbaf1e5";

    fn secrets(secrets: &[&str]) -> SecretVersions {
        SecretVersions::parse(&secrets.join("\n")).unwrap()
    }

    #[test]
    fn a_valid_signature_is_accepted_within_the_tolerance() {
        let ours = secrets(&["whsec_test"]);
        let header = format!("t=12345,v1={V1}");
        assert_eq!(verify(&ours, &header, BODY, 12345), Ok(()));
        assert_eq!(verify(&ours, &header, BODY, 12345 + TOLERANCE_S), Ok(()));
        assert_eq!(
            verify(&ours, &header, BODY, 12345 + TOLERANCE_S + 1),
            Err(SignatureError::Stale)
        );
        assert_eq!(
            verify(&ours, &header, BODY, 12345 - TOLERANCE_S - 1),
            Err(SignatureError::Stale)
        );
        assert_eq!(verify(&ours, &header, BODY, i64::MIN), Err(SignatureError::Stale));
    }

    #[test]
    fn secrets_can_be_rotated_from_either_side() {
        let header = format!("t=12345,v1={},v0=old,v1={V1}", "0".repeat(64));
        assert_eq!(verify(&secrets(&["next", "whsec_test"]), &header, BODY, 12345), Ok(()));
        assert_eq!(verify(&secrets(&["next"]), &header, BODY, 12345), Err(SignatureError::Wrong));
    }

    #[test]
    fn malformed_headers_are_refused() {
        let ours = secrets(&["whsec_test"]);
        let cut = &V1[..63];
        for header in [
            "",
            "t=12345",
            &format!("v1={V1}"),
            &format!("t=x,v1={V1}"),
            &format!("t=12345,v1={cut}"),
        ] {
            assert_eq!(
                verify(&ours, header, BODY, 12345),
                Err(SignatureError::Malformed),
                "{header}"
            );
        }
        // Only the first time counts, and it must be the signed one.
        let header = format!("t=12999,t=12345,v1={V1}");
        assert_eq!(verify(&ours, &header, BODY, 12345), Err(SignatureError::Wrong));
    }

    proptest! {
        #[test]
        fn arbitrary_headers_are_refused(header in ".{0,300}", body: Vec<u8>, now_s: i64) {
            prop_assert!(verify(&secrets(&["whsec_test"]), &header, &body, now_s).is_err());
        }

        #[test]
        fn a_changed_byte_is_detected(at in 0..BODY.len(), flip in 1u8..) {
            let mut body = BODY.to_vec();
            body[at] ^= flip;
            let header = format!("t=12345,v1={V1}");
            let verified = verify(&secrets(&["whsec_test"]), &header, &body, 12345);
            prop_assert_eq!(verified, Err(SignatureError::Wrong));
        }

        #[test]
        fn signatures_of_any_shape_never_panic(t: i64, hex in "[0-9a-fA-F]{60,68}", now_s: i64) {
            let header = format!("t={t},v1={hex}");
            prop_assert!(verify(&secrets(&["s"]), &header, BODY, now_s).is_err());
        }
    }
}
