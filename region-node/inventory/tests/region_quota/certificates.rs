//! Certificates of the region and of the arbiter, which require each other's.

use harness::cluster::secrets::write_once;
use inventory::quota::arbiter_client::ArbiterClientConfig;
use std::net::Ipv4Addr;
use std::path::Path;
use std::sync::Arc;
use tests::certificates::CertificateAuthority;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::server::WebPkiClientVerifier;
use tokio_rustls::rustls::{RootCertStore, ServerConfig};

/// Writes the region's certificate files and returns the configuration that names them.
pub(crate) fn region_config(
    authority: &CertificateAuthority,
    folder: &Path,
    urls: &[String],
    autonomy_ms: Option<u64>,
) -> ArbiterClientConfig {
    let file = |name: &str| folder.join(name);
    std::fs::write(file("ca.pem"), &authority.pem).unwrap();
    renew_region(authority, folder);
    ArbiterClientConfig {
        urls: urls.iter().map(|url| url.parse().unwrap()).collect(),
        ca_file: file("ca.pem"),
        certificate_file: file("region.pem"),
        key_file: file("region-key.pem"),
        autonomy_ms,
    }
}

/// Replaces the region's certificate and its key in the same files.
pub(crate) fn renew_region(authority: &CertificateAuthority, folder: &Path) {
    let issued = authority.issue(&["boxoffice://region/east"], &[]);
    // The key is written first. Until the certificate follows, the pair does not match and the
    // node keeps the previous one.
    write_once(&folder.join("region-key.pem"), &issued.key).unwrap();
    std::fs::write(folder.join("region.pem"), issued.pem).unwrap();
}

/// The TLS configuration of an arbiter, which requires client certificates of this authority.
pub(crate) fn arbiter_config(authority: &CertificateAuthority) -> Arc<ServerConfig> {
    let issued = authority.issue(&["boxoffice://arbiter/1"], &[Ipv4Addr::LOCALHOST]);
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_slice(authority.pem.as_bytes()).unwrap()).unwrap();
    let provider = Arc::new(common::server::crypto_provider());
    let clients = WebPkiClientVerifier::builder_with_provider(roots.into(), provider.clone())
        .build()
        .unwrap();
    let config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_client_cert_verifier(clients)
        .with_single_cert(
            vec![CertificateDer::from_pem_slice(issued.pem.as_bytes()).unwrap()],
            PrivateKeyDer::from_pem_slice(issued.key.as_bytes()).unwrap(),
        )
        .unwrap();
    Arc::new(config)
}
