//! Certificate authority of one cluster. Certificates identify regions, arbiters and operators to
//! the arbiters, and regions to each other.
//!
//! All files are in one folder: `ca.pem`, `ca-key.pem`, and `NAME.pem` with `NAME-key.pem` for each
//! certificate. Keys are PKCS#8, readable by their owner only, and never printed. A company's own
//! authority can issue the certificates instead, with a [`CertificateRole`] as their URI.
//!
//! A renewal keeps the key. So the certificate in this folder names the only key that has to be
//! revoked, and a server never sees a certificate that does not match its key.

use crate::certificate_facts::CertificateFacts;
use crate::secrets::write_once;
use anyhow::{Context as _, Result, bail, ensure};
use arbiter_api::CertificateRole;
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, PublicKeyData, SanType, SubjectPublicKeyInfo,
};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use time::{Duration, OffsetDateTime};

/// Validity of the authority's certificate. `up` renews it with all certificates below it.
const AUTHORITY_VALIDITY: Duration = Duration::days(3650);
/// Validity of all other certificates: below any browser's limit, above the life of a local
/// cluster.
const CERTIFICATE_VALIDITY: Duration = Duration::days(365);
/// Certificates are valid from this time before now, because clocks of machines differ.
const BEGINS_BEFORE_NOW: Duration = Duration::hours(1);

/// Files that a TLS server or client needs.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct CertificateFiles {
    /// Certificate of the trusted authority.
    pub ca_file: PathBuf,
    /// Own certificate.
    pub certificate_file: PathBuf,
    /// Private key of the own certificate.
    pub key_file: PathBuf,
}

/// A certificate authority on disk.
pub struct CertificateAuthority {
    folder: PathBuf,
    issuer: Issuer<'static, KeyPair>,
}

/// Content of a certificate. Clusters use [`CertificateRequest::of`]; tests also request invalid
/// ones.
#[derive(Debug, Clone)]
pub struct CertificateRequest {
    /// URIs among the subject's names. A valid certificate has exactly one, its
    /// [`CertificateRole`].
    pub uris: Vec<String>,
    /// IP addresses of the server.
    pub addresses: Vec<IpAddr>,
    /// DNS names of the server.
    pub names: Vec<String>,
    /// Start of the validity.
    pub not_before: OffsetDateTime,
    /// End of the validity.
    pub not_after: OffsetDateTime,
}

impl CertificateRequest {
    /// A valid certificate from now on.
    pub fn of(role: &CertificateRole, addresses: &[IpAddr]) -> Self {
        Self::new(Some(role), addresses)
    }

    /// Like [`Self::of`]. A server that never calls the arbiters needs no role.
    pub fn new(role: Option<&CertificateRole>, addresses: &[IpAddr]) -> Self {
        let now = OffsetDateTime::now_utc();
        Self {
            uris: role.iter().map(ToString::to_string).collect(),
            addresses: addresses.to_vec(),
            names: Vec::new(),
            not_before: now - BEGINS_BEFORE_NOW,
            not_after: now + CERTIFICATE_VALIDITY,
        }
    }

    /// Sets the DNS names.
    #[must_use]
    pub fn with_names(self, names: &[String]) -> Self {
        Self { names: names.to_vec(), ..self }
    }
}

impl CertificateFacts {
    /// A certificate with the same names, valid from now on.
    pub fn renewal(&self) -> CertificateRequest {
        CertificateRequest {
            uris: self.uris.clone(),
            names: self.names.clone(),
            ..CertificateRequest::new(None, &self.addresses)
        }
    }
}

impl CertificateAuthority {
    /// Opens the authority in `folder`. Creates it if it is missing or about to expire; its
    /// certificates are then replaced by [`Self::ensure_issued`].
    pub fn ensure(folder: &Path) -> Result<Self> {
        create_private_folder(folder)?;
        let (certificate_file, key_file) = (folder.join("ca.pem"), folder.join("ca-key.pem"));
        if !(key_file.exists()
            && CertificateFacts::read(&certificate_file).is_ok_and(|facts| !facts.needs_renewal()))
        {
            let key = generate_key().context("generating the authority's key")?;
            let now = OffsetDateTime::now_utc();
            let mut params = CertificateParams::default();
            params.distinguished_name.push(DnType::CommonName, "Boxoffice cluster authority");
            params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
            params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
            params.not_before = now - BEGINS_BEFORE_NOW;
            params.not_after = now + AUTHORITY_VALIDITY;
            let certificate =
                params.self_signed(&key).context("signing the authority's certificate")?;
            // The key is written first: a certificate without a key would never be replaced.
            write_once(&key_file, &key.serialize_pem())?;
            write_once(&certificate_file, &certificate.pem())?;
        }
        Self::open(folder)
    }

    /// Opens the authority in `folder`, which must exist.
    pub fn open(folder: &Path) -> Result<Self> {
        let (certificate_file, key_file) = (folder.join("ca.pem"), folder.join("ca-key.pem"));
        ensure!(
            key_file.exists(),
            "{} holds no certificate authority: name its folder with --authority",
            folder.display()
        );
        let read = |file: &Path| {
            std::fs::read_to_string(file).with_context(|| format!("reading {}", file.display()))
        };
        let key = KeyPair::from_pem(&read(&key_file)?)
            .with_context(|| format!("{} is no key", key_file.display()))?;
        let issuer = Issuer::from_ca_cert_pem(&read(&certificate_file)?, key)
            .with_context(|| format!("{} is not a certificate", certificate_file.display()))?;
        Ok(Self { folder: folder.to_owned(), issuer })
    }

    /// Returns the files of a certificate. Issues it if it is missing, about to expire, or has
    /// another role, address or authority.
    pub fn ensure_issued(
        &self,
        name: &str,
        role: &CertificateRole,
        addresses: &[IpAddr],
    ) -> Result<CertificateFiles> {
        let mut request = CertificateRequest::of(role, addresses);
        // The servers that share a certificate may each ask for a part of its addresses.
        if let Ok(old) = CertificateFacts::read(&self.files(name).certificate_file)
            && old.uris == request.uris
            && addresses.iter().all(|address| old.addresses.contains(address))
        {
            request = old.renewal();
        }
        self.ensure_requested(name, &request)
    }

    /// Like [`Self::ensure_issued`], for any request. Other addresses or names keep the key.
    pub fn ensure_requested(
        &self,
        name: &str,
        request: &CertificateRequest,
    ) -> Result<CertificateFiles> {
        let files = self.files(name);
        let same_owner = CertificateFacts::read(&files.certificate_file).ok().filter(|facts| {
            files.key_file.exists()
                && facts.uris == request.uris
                && facts.is_signed_by(&files.ca_file)
        });
        let Some(facts) = same_owner else { return self.issue(name, request) };
        let same_hosts = request.addresses == facts.addresses && request.names == facts.names;
        if facts.needs_renewal() || !same_hosts {
            self.renew(name, request, &facts)?;
        }
        Ok(files)
    }

    /// Issues a certificate with a new key, and replaces the previous one of that name.
    pub fn issue(&self, name: &str, request: &CertificateRequest) -> Result<CertificateFiles> {
        let files = self.files(name);
        let key = generate_key().context("making a key")?;
        let certificate = self.sign(name, request, &key)?;
        write_once(&files.key_file, &key.serialize_pem())?;
        write_once(&files.certificate_file, &certificate)?;
        Ok(files)
    }

    /// The certificates in the folder that this authority has signed, by name. `ca` is its own.
    pub fn certificates(&self) -> Result<BTreeMap<String, CertificateFacts>> {
        let mut certificates = BTreeMap::new();
        for entry in std::fs::read_dir(&self.folder)? {
            let file = entry?.file_name().to_string_lossy().into_owned();
            let Some(name) = file.strip_suffix(".pem").filter(|it| !it.ends_with("-key")) else {
                continue;
            };
            let files = self.files(name);
            let facts = CertificateFacts::read(&files.certificate_file)?;
            if facts.is_signed_by(&files.ca_file) {
                certificates.insert(name.to_owned(), facts);
            }
        }
        Ok(certificates)
    }

    /// Renews the certificates that end soon, and returns their names. Reads none of their private
    /// keys, which need not be on this machine.
    pub fn renew_expiring(&self) -> Result<Vec<String>> {
        let mut expiring = self.certificates()?;
        expiring.retain(|name, facts| name != "ca" && facts.needs_renewal());
        for (name, facts) in &expiring {
            self.renew(name, &facts.renewal(), facts)?;
        }
        Ok(expiring.into_keys().collect())
    }

    /// Fails if the authority's own certificate ends soon. Only an operator can replace it.
    pub fn check_own_end(&self) -> Result<()> {
        let own = CertificateFacts::read(&self.files("ca").ca_file)?;
        ensure!(
            !own.needs_renewal(),
            "the authority ends on {}: create another one, add it to every ca_file, then replace \
             all certificates",
            own.not_after.date()
        );
        Ok(())
    }

    /// Signs the key of the certificate `old` again. Its private key need not be on this machine.
    pub fn renew(
        &self,
        name: &str,
        request: &CertificateRequest,
        old: &CertificateFacts,
    ) -> Result<()> {
        let key = SubjectPublicKeyInfo::from_der(&old.public_key)
            .with_context(|| format!("reading the public key of {name}"))?;
        write_once(&self.files(name).certificate_file, &self.sign(name, request, &key)?)
    }

    /// Returns a certificate as PEM.
    fn sign(
        &self,
        name: &str,
        request: &CertificateRequest,
        key: &impl PublicKeyData,
    ) -> Result<String> {
        let mut params = CertificateParams::default();
        params.distinguished_name.push(DnType::CommonName, name);
        for uri in &request.uris {
            params.subject_alt_names.push(SanType::URI(
                uri.as_str().try_into().context("a URI in a certificate must be ASCII")?,
            ));
        }
        params.subject_alt_names.extend(request.addresses.iter().copied().map(SanType::IpAddress));
        for host in &request.names {
            let host = host.as_str().try_into().context("a DNS name must be ASCII")?;
            params.subject_alt_names.push(SanType::DnsName(host));
        }
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages =
            vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        params.use_authority_key_identifier_extension = true;
        (params.not_before, params.not_after) = (request.not_before, request.not_after);
        // By default the key decides the number. Browsers refuse two certificates with the same.
        params.serial_number = Some(rand::random::<u64>().into());
        Ok(params.signed_by(key, &self.issuer).with_context(|| format!("signing {name}"))?.pem())
    }

    /// Returns the paths of a certificate's files.
    pub fn files(&self, name: &str) -> CertificateFiles {
        let at = |file: String| self.folder.join(file);
        CertificateFiles {
            ca_file: at("ca.pem".to_owned()),
            certificate_file: at(format!("{name}.pem")),
            key_file: at(format!("{name}-key.pem")),
        }
    }
}

impl CertificateFiles {
    /// Returns an HTTP client that trusts only this authority and presents this certificate. It
    /// follows no redirects.
    pub fn client(&self) -> Result<reqwest::ClientBuilder> {
        let builder = self.anonymous_client()?;
        let both = [Self::read(&self.certificate_file)?, Self::read(&self.key_file)?].concat();
        let identity = reqwest::Identity::from_pem(&both).with_context(|| {
            format!("{} does not match its key", self.certificate_file.display())
        })?;
        Ok(builder.identity(identity))
    }

    /// Like [`Self::client`], but presents no certificate.
    pub fn anonymous_client(&self) -> Result<reqwest::ClientBuilder> {
        Self::client_trusting(&self.ca_file)
    }

    /// Like [`Self::anonymous_client`], for a client that has only the authority's certificate.
    pub(crate) fn client_trusting(ca_file: &Path) -> Result<reqwest::ClientBuilder> {
        // The file has two certificates while the authority is being replaced.
        let ca = reqwest::Certificate::from_pem_bundle(&Self::read(ca_file)?)
            .with_context(|| format!("reading the certificates in {}", ca_file.display()))?;
        ensure!(!ca.is_empty(), "{} contains no certificate", ca_file.display());
        Ok(common::http_client::builder().tls_certs_only(ca).https_only(true).no_proxy())
    }

    fn read(file: &Path) -> Result<Vec<u8>> {
        std::fs::read(file).with_context(|| format!("reading {}", file.display()))
    }
}

/// The default of rcgen is P-384, with which a handshake costs several times as much.
fn generate_key() -> Result<KeyPair, rcgen::Error> {
    KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)
}

fn create_private_folder(folder: &Path) -> Result<()> {
    use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _};
    std::fs::DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(folder)
        .with_context(|| format!("creating {}", folder.display()))?;
    let mode = std::fs::metadata(folder)?.permissions().mode();
    if mode & 0o022 != 0 {
        bail!(
            "{} is writable by other users (mode {:o}): set its mode to 0700",
            folder.display(),
            mode & 0o777
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::PermissionsExt as _;

    const HERE: [IpAddr; 1] = [IpAddr::V4(std::net::Ipv4Addr::LOCALHOST)];

    fn role(text: &str) -> CertificateRole {
        text.parse().unwrap()
    }

    #[test]
    fn valid_certificates_are_kept_and_keys_are_private() {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path().join("tls");
        let authority = CertificateAuthority::ensure(&folder).unwrap();
        let files =
            authority.ensure_issued("arbiter-1", &role("boxoffice://arbiter/1"), &HERE).unwrap();
        let before = std::fs::read(&files.certificate_file).unwrap();
        let again = CertificateAuthority::ensure(&folder).unwrap();
        let same = again.ensure_issued("arbiter-1", &role("boxoffice://arbiter/1"), &HERE).unwrap();
        assert_eq!((std::fs::read(&same.certificate_file).unwrap(), same), (before, files));
        for entry in std::fs::read_dir(&folder).unwrap() {
            let entry = entry.unwrap();
            assert_eq!(
                entry.metadata().unwrap().permissions().mode() & 0o777,
                0o600,
                "{:?}",
                entry.path()
            );
        }
    }

    #[test]
    fn new_keys_are_p256() {
        let folder = tempfile::tempdir().unwrap();
        let authority = CertificateAuthority::ensure(folder.path()).unwrap();
        let files = authority.issue("shop", &CertificateRequest::new(None, &HERE)).unwrap();
        for file in [folder.path().join("ca-key.pem"), files.key_file] {
            let key = KeyPair::from_pem(&std::fs::read_to_string(&file).unwrap()).unwrap();
            assert_eq!(key.algorithm(), &rcgen::PKCS_ECDSA_P256_SHA256, "{}", file.display());
        }
    }

    #[test]
    fn a_certificate_is_replaced_when_it_no_longer_matches() {
        let folder = tempfile::tempdir().unwrap();
        let authority = CertificateAuthority::ensure(folder.path()).unwrap();
        let east = role("boxoffice://region/east");
        let renewed = |request: &CertificateRequest, addresses: &[IpAddr]| {
            let files = authority.issue("east", request).unwrap();
            let before = std::fs::read(&files.certificate_file).unwrap();
            authority.ensure_issued("east", &east, addresses).unwrap();
            before != std::fs::read(&files.certificate_file).unwrap()
        };
        let good = CertificateRequest::of(&east, &[]);
        assert!(!renewed(&good, &[]));
        assert!(renewed(&good, &HERE), "an address is missing");
        assert!(renewed(
            &CertificateRequest {
                not_after: OffsetDateTime::now_utc() + Duration::days(20),
                ..good.clone()
            },
            &[]
        ));
        assert!(renewed(&CertificateRequest::of(&role("boxoffice://region/west"), &[]), &[]));
        // Another authority with the same name.
        let files = authority.issue("east", &good).unwrap();
        for file in ["ca.pem", "ca-key.pem"] {
            std::fs::remove_file(folder.path().join(file)).unwrap();
        }
        let other = CertificateAuthority::ensure(folder.path()).unwrap();
        let before = std::fs::read(&files.certificate_file).unwrap();
        other.ensure_issued("east", &east, &[]).unwrap();
        assert_ne!(before, std::fs::read(&files.certificate_file).unwrap());
    }

    #[test]
    fn only_own_certificates_that_end_soon_are_renewed_and_they_keep_key_and_names() {
        let folder = tempfile::tempdir().unwrap();
        let authority = CertificateAuthority::ensure(folder.path()).unwrap();
        let ends_in = |days| CertificateRequest {
            not_after: OffsetDateTime::now_utc() + Duration::days(days),
            ..CertificateRequest::of(&role("boxoffice://region/east"), &HERE)
        };
        let soon = authority.issue("soon", &ends_in(59)).unwrap();
        std::fs::remove_file(soon.key_file).unwrap();
        authority.issue("later", &ends_in(61)).unwrap();
        let other = CertificateAuthority::ensure(&folder.path().join("other")).unwrap();
        let foreign = other.issue("foreign", &ends_in(1)).unwrap().certificate_file;
        std::fs::copy(foreign, folder.path().join("foreign.pem")).unwrap();

        let before = CertificateFacts::read(&soon.certificate_file).unwrap();
        assert_eq!(authority.renew_expiring().unwrap(), ["soon"]);
        let after = authority.certificates().unwrap().remove("soon").unwrap();
        assert!(after.not_after > before.not_after + Duration::days(300));
        assert_eq!(
            (after.key, after.uris, after.addresses),
            (before.key, before.uris, HERE.into())
        );
        assert!(authority.renew_expiring().unwrap().is_empty());
        authority.check_own_end().unwrap();
    }

    #[test]
    fn a_client_is_created_from_the_files() {
        let folder = tempfile::tempdir().unwrap();
        let authority = CertificateAuthority::ensure(folder.path()).unwrap();
        let files =
            authority.ensure_issued("operator", &role("boxoffice://operator/local"), &[]).unwrap();
        files.client().unwrap().build().unwrap();
        std::fs::write(&files.key_file, "no key").unwrap();
        assert!(files.client().is_err());
    }

    #[test]
    fn other_names_or_addresses_are_signed_with_the_same_key() {
        let folder = tempfile::tempdir().unwrap();
        let authority = CertificateAuthority::ensure(folder.path()).unwrap();
        let ensure = |addresses: &[IpAddr], name: &str| {
            let request = CertificateRequest::new(None, addresses).with_names(&[name.to_owned()]);
            let files = authority.ensure_requested("east", &request).unwrap();
            CertificateFacts::read(&files.certificate_file).unwrap()
        };
        let first = ensure(&HERE, "a.example");
        assert_eq!(ensure(&HERE, "b.example").renewal().names, ["b.example"]);
        let last = ensure(&[], "b.example");
        assert!(last.addresses.is_empty());
        assert_eq!(last.key, first.key);
    }
}
