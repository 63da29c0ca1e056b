//! Reads the fields of a certificate on disk that decide about its renewal and revocation.

use anyhow::{Context as _, Result, anyhow};
use arbiter_api::KeyFingerprint;
use common::certificates::key_fingerprint;
use std::net::IpAddr;
use std::path::Path;
use time::{Duration, OffsetDateTime};
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer as _, X509Certificate};

/// A certificate is renewed this long before its end: a month before servers begin to warn.
const RENEWED_BEFORE_END: Duration = Duration::days(60);

/// The first certificate of a PEM file.
#[derive(Debug, Clone)]
pub struct CertificateFacts {
    /// End of the validity.
    pub not_after: OffsetDateTime,
    /// URIs among the subject's names.
    pub uris: Vec<String>,
    /// IP addresses among the subject's names.
    pub addresses: Vec<IpAddr>,
    /// DNS names among the subject's names.
    pub names: Vec<String>,
    /// Identifies the key in revocations.
    pub key: KeyFingerprint,
    /// The key as `SubjectPublicKeyInfo`.
    pub(crate) public_key: Vec<u8>,
    der: Vec<u8>,
}

impl CertificateFacts {
    /// Reads a file.
    pub fn read(file: &Path) -> Result<Self> {
        let text = std::fs::read(file).with_context(|| format!("reading {}", file.display()))?;
        let (_, pem) = x509_parser::pem::parse_x509_pem(&text)
            .map_err(|error| anyhow!("{} is not PEM: {error}", file.display()))?;
        let der = pem.contents;
        let (_, certificate) = X509Certificate::from_der(&der)
            .map_err(|error| anyhow!("{} is not a certificate: {error}", file.display()))?;
        let not_after = certificate.validity().not_after.to_datetime();
        let (mut uris, mut addresses, mut dns_names) = (Vec::new(), Vec::new(), Vec::new());
        let names = certificate.subject_alternative_name().ok().flatten();
        for name in names.map(|names| names.value.general_names.clone()).unwrap_or_default() {
            match name {
                GeneralName::URI(uri) => uris.push(uri.to_owned()),
                GeneralName::IPAddress(bytes) => addresses.extend(address(bytes)),
                GeneralName::DNSName(name) => dns_names.push(name.to_owned()),
                _ => {}
            }
        }
        let key = KeyFingerprint(key_fingerprint(&der).context("a certificate without a key")?);
        let public_key = certificate.public_key().raw.to_vec();
        Ok(Self { not_after, uris, addresses, names: dns_names, key, public_key, der })
    }

    /// Whether the certificate has ended or ends soon.
    pub fn needs_renewal(&self) -> bool {
        self.not_after < OffsetDateTime::now_utc() + RENEWED_BEFORE_END
    }

    /// Compares the signature, because authorities of different clusters have the same name.
    pub(crate) fn is_signed_by(&self, ca_file: &Path) -> bool {
        let Ok(ca) = Self::read(ca_file) else { return false };
        let (Ok((_, ca)), Ok((_, us))) =
            (X509Certificate::from_der(&ca.der), X509Certificate::from_der(&self.der))
        else {
            return false;
        };
        us.verify_signature(Some(ca.public_key())).is_ok()
    }
}

fn address(bytes: &[u8]) -> Option<IpAddr> {
    if let Ok(four) = <[u8; 4]>::try_from(bytes) {
        return Some(four.into());
    }
    <[u8; 16]>::try_from(bytes).ok().map(Into::into)
}
