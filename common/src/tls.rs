//! TLS files in PEM, and the certificate of a port for operators.
//!
//! `key` is always the configuration key that errors name. Never logs a private key.

use std::fmt::Display;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls::{ClientConfig, ConfigBuilder, NamedGroup, RootCertStore, ServerConfig, WantsVerifier};
use serde::{Deserialize, Serialize};
pub use tokio_rustls::{TlsAcceptor, TlsConnector};

use crate::config::ConfigError;
use crate::reloaded::Reloaded;
use crate::secrets::read_secret;
use crate::server::{crypto_provider, install_crypto_provider};

/// Begins the settings of a client.
pub fn client_builder() -> ConfigBuilder<ClientConfig, WantsVerifier> {
    let builder = ClientConfig::builder_with_provider(Arc::new(crypto_provider()));
    builder.with_safe_default_protocol_versions().expect("ring has suites for TLS 1.2 and 1.3")
}

/// The cryptography of a server. It has no key exchange with P-384: rustls would demand that of
/// every client that knows it, at the price of a round trip and most of a handshake's time.
pub fn server_provider() -> CryptoProvider {
    let mut provider = crypto_provider();
    provider.kx_groups.retain(|group| group.name() != NamedGroup::secp384r1);
    provider
}

/// Begins the settings of a server.
pub fn server_builder() -> ConfigBuilder<ServerConfig, WantsVerifier> {
    let builder = ServerConfig::builder_with_provider(Arc::new(server_provider()));
    builder.with_safe_default_protocol_versions().expect("ring has suites for TLS 1.2 and 1.3")
}

/// Reads at least one certificate.
pub fn read_certificates(
    key: &str,
    path: &Path,
) -> Result<Vec<CertificateDer<'static>>, ConfigError> {
    let refused = |problem: &dyn Display| ConfigError::in_file(key, path, problem);
    let certificates = CertificateDer::pem_file_iter(path).and_then(Iterator::collect);
    let certificates: Vec<_> = certificates.map_err(|error| refused(&error))?;
    if certificates.is_empty() { Err(refused(&"holds no certificate")) } else { Ok(certificates) }
}

/// Reads a private key. Refuses a file that every user can read.
pub fn read_private_key(key: &str, path: &Path) -> Result<PrivateKeyDer<'static>, ConfigError> {
    PrivateKeyDer::from_pem_slice(read_secret(key, path)?.reveal().as_bytes())
        .map_err(|error| ConfigError::in_file(key, path, error))
}

/// Reads the certificates of the trusted authorities.
pub fn read_authority(key: &str, path: &Path) -> Result<RootCertStore, ConfigError> {
    let mut roots = RootCertStore::empty();
    for certificate in read_certificates(key, path)? {
        roots.add(certificate).map_err(|error| ConfigError::in_file(key, path, error))?;
    }
    Ok(roots)
}

/// Settings of a client that trusts only these authorities.
pub fn client_config(authority: RootCertStore) -> ClientConfig {
    install_crypto_provider();
    client_builder().with_root_certificates(authority).with_no_client_auth()
}

/// TLS of a port for operators. Without this setting, the port must be on loopback.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged, deny_unknown_fields)]
#[serde(expecting = "must be { certificate_file = \"…\", key_file = \"…\" }, or \"off\"")]
pub enum AdminTls {
    /// HTTPS. Renewed files are used without a restart.
    On {
        /// The server's certificate, followed by its intermediates.
        certificate_file: PathBuf,
        /// Private key of the certificate.
        key_file: PathBuf,
    },
    /// Plain HTTP, on a network that is protected in another way.
    Off(TlsOffKeyword),
}

/// The value `"off"`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum TlsOffKeyword {
    /// The only value.
    Off,
}

impl AdminTls {
    /// The rule for [`check_rules`](crate::config::check_rules) that keeps operators' tokens from
    /// crossing a network in clear text by mistake.
    pub fn rule(
        key: &'static str,
        tls: Option<&Self>,
        listen: SocketAddr,
    ) -> (bool, &'static str, &'static str) {
        let problem = "is needed beyond loopback: set certificate_file and key_file, or \"off\" \
                       if the network is protected in another way";
        (tls.is_some() || listen.ip().is_loopback(), key, problem)
    }

    /// The files, to make their paths absolute.
    pub fn paths(&mut self) -> Vec<&mut PathBuf> {
        match self {
            Self::On { certificate_file, key_file } => vec![certificate_file, key_file],
            Self::Off(_) => Vec::new(),
        }
    }

    /// The file to watch for expiry.
    pub fn certificate_file(&self) -> Option<&PathBuf> {
        if let Self::On { certificate_file, .. } = self { Some(certificate_file) } else { None }
    }

    /// Reads the files. `None` for plain HTTP.
    pub fn acceptor(
        key: &'static str,
        tls: Option<&Self>,
    ) -> Result<Option<TlsAcceptor>, ConfigError> {
        let Some(Self::On { certificate_file, key_file }) = tls.cloned() else { return Ok(None) };
        install_crypto_provider();
        let files = vec![certificate_file.clone(), key_file.clone()];
        let read = move |_: Option<&_>| read_certified_key(key, &certificate_file, &key_file);
        let resolver = Arc::new(Reloaded::watch(key, files, read, log_reload)?);
        let config = server_builder().with_no_client_auth().with_cert_resolver(resolver);
        Ok(Some(Arc::new(config).into()))
    }
}

/// Reads a certificate and its key, which must match.
pub fn read_certified_key(
    key: &str,
    certificate_file: &Path,
    key_file: &Path,
) -> Result<CertifiedKey, ConfigError> {
    let chain = read_certificates(key, certificate_file)?;
    let provider = crypto_provider();
    let certified = CertifiedKey::from_der(chain, read_private_key(key, key_file)?, &provider);
    certified.map_err(|error| ConfigError::in_file(key, key_file, error))
}

/// The [`ReloadLog`](crate::reloaded::ReloadLog) of certificates.
pub fn log_reload<T>(result: Result<&T, &dyn Display>) {
    match result {
        Ok(_) => tracing::info!("tls.certificates_reloaded"),
        Err(error) => tracing::warn!(%error, "tls.new_certificates_refused"),
    }
}

impl ResolvesServerCert for Reloaded<CertifiedKey> {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.load_full())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rcgen::{CertificateParams, KeyPair, SignatureAlgorithm};
    use rustls::HandshakeKind;

    /// Connects the usual client to a server with this type of key.
    async fn handshake(
        server: ConfigBuilder<ServerConfig, WantsVerifier>,
        algorithm: &'static SignatureAlgorithm,
    ) -> (NamedGroup, HandshakeKind) {
        let key = KeyPair::generate_for(algorithm).unwrap();
        let params = CertificateParams::new(["shop.test".to_owned()]).unwrap();
        let certificate = params.self_signed(&key).unwrap().der().clone();
        let mut authority = RootCertStore::empty();
        authority.add(certificate.clone()).unwrap();
        let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
        let server = server.with_no_client_auth().with_single_cert(vec![certificate], key).unwrap();

        let (near, far) = tokio::io::duplex(16 * 1024);
        let connector = TlsConnector::from(Arc::new(client_config(authority)));
        let (client, server) = tokio::join!(
            connector.connect("shop.test".try_into().unwrap(), near),
            TlsAcceptor::from(Arc::new(server)).accept(far)
        );
        let (client, _server) = (client.unwrap(), server.unwrap());
        let (_, session) = client.get_ref();
        (session.negotiated_key_exchange_group().unwrap().name(), session.handshake_kind().unwrap())
    }

    #[tokio::test]
    async fn a_handshake_uses_x25519_and_needs_no_second_hello() {
        for algorithm in [&rcgen::PKCS_ECDSA_P256_SHA256, &rcgen::PKCS_ECDSA_P384_SHA384] {
            let agreed = handshake(server_builder(), algorithm).await;
            assert_eq!(agreed, (NamedGroup::X25519, HandshakeKind::Full), "{algorithm:?}");
        }
    }

    #[tokio::test]
    async fn a_client_reaches_a_server_that_demands_p384() {
        let mut provider = crypto_provider();
        provider.kx_groups.retain(|group| group.name() == NamedGroup::secp384r1);
        let server = ServerConfig::builder_with_provider(Arc::new(provider));
        let server = server.with_safe_default_protocol_versions().unwrap();
        let (group, _) = handshake(server, &rcgen::PKCS_ECDSA_P256_SHA256).await;
        assert_eq!(group, NamedGroup::secp384r1);
    }
}
