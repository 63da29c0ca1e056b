//! The role, the key and the end of certificates; a metric, and warnings in time to renew them.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use metrics::gauge;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use sha2::{Digest as _, Sha256};
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer as _, X509Certificate};

use crate::limits::{
    CERTIFICATE_CHECK_INTERVAL, CERTIFICATE_WARNING_INTERVAL, CERTIFICATE_WARNING_S,
};

/// When a certificate expires.
pub fn expires_at(certificate: &CertificateDer<'_>) -> Option<SystemTime> {
    let (_, certificate) = X509Certificate::from_der(certificate).ok()?;
    let seconds = certificate.validity().not_after.timestamp().try_into().ok()?;
    Some(SystemTime::UNIX_EPOCH + Duration::from_secs(seconds))
}

/// SHA-256 of a certificate's public key. A digest of the whole certificate would not identify it:
/// anybody can turn an ECDSA signature into another valid one.
pub fn key_fingerprint(certificate: &[u8]) -> Option<[u8; 32]> {
    let (_, certificate) = X509Certificate::from_der(certificate).ok()?;
    Some(Sha256::digest(certificate.public_key().raw).into())
}

/// The URI that names the role of a certificate's holder.
///
/// # Errors
/// The reason why there is not exactly one URI among the subject's alternative names.
pub fn role_uri(certificate: &[u8]) -> Result<String, String> {
    let (_, certificate) =
        X509Certificate::from_der(certificate).map_err(|error| error.to_string())?;
    let names = certificate.subject_alternative_name().map_err(|error| error.to_string())?;
    let names = names.iter().flat_map(|names| &names.value.general_names);
    let mut uris = names.filter_map(|name| match name {
        GeneralName::URI(uri) => Some(*uri),
        _ => None,
    });
    match (uris.next(), uris.next()) {
        (Some(uri), None) => Ok(uri.to_owned()),
        (None, _) => {
            Err("it names no role: there is no URI among its subject's alternative names".into())
        }
        (Some(_), Some(_)) => Err("it names several URIs, and a role is one".into()),
    }
}

/// The holder of a certificate that passed a handshake.
#[derive(Debug)]
pub struct CertificateHolder {
    /// See [`role_uri`].
    pub role_uri: String,
    /// See [`key_fingerprint`].
    pub key: [u8; 32],
    /// End of the certificate.
    pub expires_at: SystemTime,
    /// Time of the handshake.
    pub shown_at: Instant,
}

impl CertificateHolder {
    /// `None` if the certificate names no role.
    pub fn of(certificate: &CertificateDer<'_>) -> Option<Self> {
        Some(Self {
            role_uri: role_uri(certificate).ok()?,
            key: key_fingerprint(certificate)?,
            expires_at: expires_at(certificate)?,
            shown_at: Instant::now(),
        })
    }
}

/// Seconds until the first certificate in a PEM file expires; negative afterwards. `None` if the
/// file has no certificate.
fn remaining_s(file: &Path, now: SystemTime) -> Option<i64> {
    let certificates = CertificateDer::pem_file_iter(file).ok()?.filter_map(Result::ok);
    let end = certificates.filter_map(|certificate| expires_at(&certificate)).min()?;
    Some(match end.duration_since(now) {
        Ok(left) => left.as_secs() as i64,
        Err(past) => -(past.duration().as_secs() as i64),
    })
}

/// Watches PEM files for certificates that are about to expire, as long as the process runs.
pub async fn watch_expiry(files: Vec<PathBuf>) {
    let mut warned_at: Option<Instant> = None;
    while !files.is_empty() {
        let warns = warned_at.is_none_or(|at| at.elapsed() >= CERTIFICATE_WARNING_INTERVAL);
        for file in &files {
            // A few kilobytes: a blocking read is acceptable.
            let Some(seconds) = remaining_s(file, SystemTime::now()) else { continue };
            let name = file.display().to_string();
            gauge!("boxoffice_certificate_remaining_seconds", "file" => name.clone())
                .set(seconds as f64);
            if warns && seconds < CERTIFICATE_WARNING_S {
                warned_at = Some(Instant::now());
                let days = seconds.div_euclid(86_400);
                tracing::warn!(file = name, days, "certificate.expires_soon");
            }
        }
        tokio::time::sleep(CERTIFICATE_CHECK_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, KeyPair, date_time_ymd};

    use super::*;
    use std::task::{Context, Waker};

    #[tokio::test]
    async fn every_file_has_a_metric_and_a_warning_begins_30_days_before_the_end() {
        let folder = tempfile::tempdir().unwrap();
        let ends_in = |days: u64| {
            let mut params = CertificateParams::default();
            let end = SystemTime::now() + Duration::from_secs(days * 86_400);
            params.not_after = end.into();
            let file = folder.path().join(format!("{days}-days.pem"));
            let certificate = params.self_signed(&KeyPair::generate().unwrap()).unwrap();
            std::fs::write(&file, certificate.pem()).unwrap();
            file
        };
        let log_file = folder.path().join("log");
        let log = tracing_subscriber::fmt().with_writer(std::fs::File::create(&log_file).unwrap());
        let _logging = tracing::subscriber::set_default(log.finish());
        let watch = std::pin::pin!(watch_expiry(vec![ends_in(29), ends_in(31)]));
        let metrics = crate::metrics::render_once(|| {
            assert!(watch.poll(&mut Context::from_waker(Waker::noop())).is_pending());
        });
        assert_eq!(metrics.matches("boxoffice_certificate_remaining_seconds{").count(), 2);
        let log = std::fs::read_to_string(log_file).unwrap();
        assert!(log.contains("certificate.expires_soon") && log.contains("29-days.pem"), "{log}");
        assert!(!log.contains("31-days.pem"), "{log}");
    }

    #[test]
    fn the_first_certificate_of_a_file_that_expires_counts() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("chain.pem");
        let ends_in = |year| {
            let mut params = CertificateParams::default();
            params.not_after = date_time_ymd(year, 1, 1);
            params.self_signed(&KeyPair::generate().unwrap()).unwrap().pem()
        };
        std::fs::write(&file, ends_in(2041) + &ends_in(2040)).unwrap();
        // The first of January 2040.
        let end = SystemTime::UNIX_EPOCH + Duration::from_secs(2_208_988_800);
        assert_eq!(remaining_s(&file, end - Duration::from_secs(60)), Some(60));
        assert_eq!(remaining_s(&file, end + Duration::from_secs(60)), Some(-60));
        std::fs::write(&file, "no certificate").unwrap();
        assert_eq!(remaining_s(&file, end), None);
    }
}
