//! The role, the key and the end of certificates; a metric, and warnings in time to renew them.

use std::collections::{BTreeMap, HashMap};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use metrics::gauge;
use parking_lot::Mutex;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use sha2::{Digest as _, Sha256};
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer as _, X509Certificate};

use crate::limits::{
    CERTIFICATE_CHAIN_MAX, CERTIFICATE_CHECK_INTERVAL, CERTIFICATE_WARNING_INTERVAL,
    CERTIFICATE_WARNING_S,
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

/// When the first certificate in a PEM or DER file expires. `None` if it has no certificate.
///
/// A longer file than a chain is a collection of authorities, such as the system's. It always has
/// expired ones, so its last end counts.
pub fn first_end(file: &Path) -> Option<SystemTime> {
    let certificates = CertificateDer::pem_file_iter(file).ok()?.filter_map(Result::ok);
    let ends: Vec<_> = certificates.filter_map(|certificate| expires_at(&certificate)).collect();
    if ends.is_empty() {
        return expires_at(&CertificateDer::from(std::fs::read(file).ok()?));
    }
    if ends.len() > CERTIFICATE_CHAIN_MAX { ends.into_iter().max() } else { ends.into_iter().min() }
}

/// Seconds from `now` until `end`; negative afterwards.
fn remaining_s(end: SystemTime, now: SystemTime) -> i64 {
    match end.duration_since(now) {
        Ok(left) => left.as_secs() as i64,
        Err(past) => -(past.duration().as_secs() as i64),
    }
}

/// The latest reported end of each certificate. Like its metric, it belongs to the process.
static REPORTED_ENDS: Mutex<BTreeMap<String, SystemTime>> = Mutex::new(BTreeMap::new());

/// The watched certificates that expire soon, with their remaining seconds. Reads their files
/// again, so that a renewal counts at once.
pub fn expiring() -> Vec<(String, i64)> {
    let (ends, now) = (REPORTED_ENDS.lock().clone(), SystemTime::now());
    let near = ends.into_iter().filter(|(_, end)| remaining_s(*end, now) < CERTIFICATE_WARNING_S);
    let current = |(name, end): (String, SystemTime)| {
        let end = first_end(Path::new(&name)).unwrap_or(end);
        (name, remaining_s(end, now))
    };
    near.map(current).collect()
}

/// When each certificate was last warned about.
#[derive(Debug, Default)]
pub struct ExpiryWarnings(HashMap<String, Instant>);

impl ExpiryWarnings {
    /// Sets the metric of a certificate, and warns once a day if its `end` is near. `name` is its
    /// file, or the server that shows it.
    pub fn report(&mut self, name: String, end: SystemTime) {
        REPORTED_ENDS.lock().insert(name.clone(), end);
        let seconds = remaining_s(end, SystemTime::now());
        gauge!("boxoffice_certificate_remaining_seconds", "file" => name.clone())
            .set(seconds as f64);
        let is_due = |at: &Instant| at.elapsed() >= CERTIFICATE_WARNING_INTERVAL;
        if seconds < CERTIFICATE_WARNING_S && self.0.get(&name).is_none_or(is_due) {
            let days = seconds.div_euclid(86_400);
            tracing::warn!(file = name, days, "certificate.expires_soon");
            self.0.insert(name, Instant::now());
        }
    }
}

/// Watches PEM files for certificates that are about to expire, as long as the process runs.
pub(crate) async fn watch_expiry(files: Vec<PathBuf>) {
    let mut warnings = ExpiryWarnings::default();
    while !files.is_empty() {
        for file in &files {
            // A few kilobytes: a blocking read is acceptable.
            if let Some(end) = first_end(file) {
                warnings.report(file.display().to_string(), end);
            }
        }
        tokio::time::sleep(CERTIFICATE_CHECK_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, KeyPair};

    use super::*;
    use std::task::{Context, Waker};

    fn pem_ending_at(end: SystemTime) -> String {
        let mut params = CertificateParams::default();
        params.not_after = end.into();
        params.self_signed(&KeyPair::generate().unwrap()).unwrap().pem()
    }

    #[tokio::test]
    async fn every_file_has_a_metric_and_a_warning_begins_30_days_before_the_end() {
        let folder = tempfile::tempdir().unwrap();
        let ends_in = |days: u64| {
            let end = SystemTime::now() + Duration::from_hours(days * 24);
            let file = folder.path().join(format!("{days}-days.pem"));
            std::fs::write(&file, pem_ending_at(end)).unwrap();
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

        let days = || Vec::from_iter(expiring().into_iter().map(|(_, left_s)| left_s / 86_400));
        assert_eq!(days(), [28]);
        std::fs::rename(ends_in(90), folder.path().join("29-days.pem")).unwrap();
        assert_eq!(days(), [89]);
    }

    #[test]
    fn the_first_certificate_of_a_file_that_expires_counts() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("chain.pem");
        // The first of January 2040.
        let end = SystemTime::UNIX_EPOCH + Duration::from_secs(2_208_988_800);
        let minute = Duration::from_mins(1);
        std::fs::write(&file, pem_ending_at(end + minute) + &pem_ending_at(end)).unwrap();
        assert_eq!(first_end(&file), Some(end));
        assert_eq!([end - minute, end + minute].map(|now| remaining_s(end, now)), [60, -60]);
        std::fs::write(&file, "no certificate").unwrap();
        assert_eq!(first_end(&file), None);
    }

    #[test]
    fn an_expired_authority_does_not_end_a_collection() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let [past, end] =
            [1_600_000_000, 2_208_988_800].map(|s| SystemTime::UNIX_EPOCH + Duration::from_secs(s));
        let others = pem_ending_at(end).repeat(CERTIFICATE_CHAIN_MAX);
        std::fs::write(file.path(), pem_ending_at(past) + &others).unwrap();
        assert_eq!(first_end(file.path()), Some(end));
    }
}
