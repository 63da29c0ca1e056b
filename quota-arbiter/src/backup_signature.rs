//! Signatures of backups, so that a restore refuses a changed file.
//!
//! An arbiter signs with the key of its TLS certificate, and the certificate travels with the
//! signature. A new machine therefore needs no further secret: the authority that its configuration
//! names anyway vouches for the signer.

use std::time::Duration;

use arbiter_api::CertificateRole;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use region_api::Timestamp;
use rustls::{
    RootCertStore, SignatureScheme,
    crypto::WebPkiSupportedAlgorithms,
    pki_types::{CertificateDer, UnixTime},
    sign::CertifiedKey,
};
use serde::{Deserialize, Serialize};
use thiserror::Error;
use webpki::{EndEntityCert, KeyUsage};

use crate::tls;

/// The signature of an arbiter.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BackupSignature {
    /// The signer's certificate and its intermediates: DER in Base64.
    certificates: Vec<String>,
    /// When it was signed. The certificate must have been valid then; it may have expired since.
    signed_at: Timestamp,
    /// TLS's number of the signature scheme.
    scheme: u16,
    /// Base64.
    signature: String,
}

/// Why a signature is not accepted.
#[derive(Debug, Error)]
pub enum SignatureRefused {
    /// Its parts cannot be decoded.
    #[error("it is malformed")]
    Malformed,
    /// The certificate belongs to a region, an operator, or names no role.
    #[error("the signer is no arbiter")]
    NotAnArbiter,
    /// The certificate is not of the configured authority, or does not belong to the signature.
    #[error("{0}")]
    Certificate(#[from] webpki::Error),
}

fn algorithms() -> WebPkiSupportedAlgorithms {
    common::server::crypto_provider().signature_verification_algorithms
}

/// The same key signs TLS handshakes. The text before the digest keeps the two apart.
fn signed_bytes(digest: &str, signed_at: Timestamp) -> Vec<u8> {
    format!("Boxoffice: backup of the arbiters, signed with a TLS key\n{signed_at}\n{digest}")
        .into()
}

impl BackupSignature {
    /// Signs a digest.
    ///
    /// # Errors
    /// If the key supports none of the usual signature schemes.
    pub fn new(
        key: &CertifiedKey,
        signed_at: Timestamp,
        digest: &str,
    ) -> Result<Self, rustls::Error> {
        let signer = key.key.choose_scheme(&algorithms().supported_schemes());
        let signer = signer.ok_or(rustls::Error::General("unknown kind of key".to_owned()))?;
        let signature = signer.sign(&signed_bytes(digest, signed_at))?;
        Ok(Self {
            certificates: key.cert.iter().map(|der| BASE64_STANDARD.encode(der)).collect(),
            signed_at,
            scheme: signer.scheme().into(),
            signature: BASE64_STANDARD.encode(signature),
        })
    }

    /// Checks that an arbiter with a certificate of this authority signed the digest.
    ///
    /// # Errors
    /// Otherwise.
    pub fn verify(&self, authority: &RootCertStore, digest: &str) -> Result<(), SignatureRefused> {
        let decoded = |text: &String| BASE64_STANDARD.decode(text);
        let certificates =
            self.certificates.iter().map(|text| decoded(text).map(CertificateDer::from));
        let certificates = certificates.collect::<Result<Vec<_>, _>>();
        let certificates = certificates.map_err(|_| SignatureRefused::Malformed)?;
        let signature = decoded(&self.signature).map_err(|_| SignatureRefused::Malformed)?;
        let (signer, intermediates) =
            certificates.split_first().ok_or(SignatureRefused::Malformed)?;
        if !matches!(tls::role(signer), Ok(CertificateRole::Arbiter(_))) {
            return Err(SignatureRefused::NotAnArbiter);
        }
        let certificate = EndEntityCert::try_from(signer)?;
        let signed_at = UnixTime::since_unix_epoch(Duration::from_millis(self.signed_at.ms()));
        certificate.verify_for_usage(
            algorithms().all,
            &authority.roots,
            intermediates,
            signed_at,
            KeyUsage::client_auth(),
            None,
            None,
        )?;
        let scheme = SignatureScheme::from(self.scheme);
        let known = algorithms().mapping.iter().find(|(known, _)| *known == scheme);
        let candidates = known.map(|(_, algorithms)| *algorithms).unwrap_or_default();
        let signed = signed_bytes(digest, self.signed_at);
        let mut result = Err(SignatureRefused::Malformed);
        for algorithm in candidates {
            result =
                certificate.verify_signature(*algorithm, &signed, &signature).map_err(Into::into);
            if result.is_ok() {
                break;
            }
        }
        result
    }
}
