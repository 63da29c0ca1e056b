//! The TLS port of a node in a test region or cluster.

use crate::region_servers::free_address;
use anyhow::{Context as _, Result};
use cluster::certificates::{CertificateAuthority, CertificateFiles, CertificateRequest};
use common::tls::{client_config, read_authority};
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;

/// Address and certificate of a node's `[public.tls]`.
#[derive(Debug, Clone)]
pub struct NodeTls {
    /// Address for buyers.
    pub address: SocketAddr,
    /// A P-256 certificate for that address and for `localhost`.
    pub files: CertificateFiles,
}

impl NodeTls {
    /// Adds the port to a node's configuration file. `keys` are further lines of its section.
    pub(crate) fn add(config: &Path, authority: &CertificateAuthority, keys: &str) -> Result<Self> {
        let address = free_address()?;
        let request =
            CertificateRequest::new(None, &[address.ip()]).with_names(&["localhost".to_owned()]);
        let files = authority.issue(&format!("shop-{}", address.port()), &request)?;
        let section = format!(
            "\n[public.tls]\nlisten = '{address}'\ncertificate_file = '{}'\nkey_file = '{}'\n",
            files.certificate_file.display(),
            files.key_file.display()
        );
        let tls = Self { address, files };

        let text = std::fs::read_to_string(config)?;
        let plain = text.lines().find(|line| line.starts_with("base_url = "));
        let plain = plain.with_context(|| format!("{} has no base_url", config.display()))?;
        let text = text.replacen(plain, &format!("base_url = \"{}\"", tls.url()), 1);
        std::fs::write(config, format!("{text}{section}{keys}\n"))?;
        Ok(tls)
    }

    /// The node's `public.base_url`.
    pub fn url(&self) -> String {
        format!("https://{}", self.address)
    }

    /// An HTTP client that trusts the certificate.
    pub fn client(&self) -> Result<reqwest::ClientBuilder> {
        self.files.anonymous_client()
    }

    /// Settings of a client that trusts the certificate and offers these protocols, such as `h2`.
    pub fn client_config(&self, alpn: &[&str]) -> Result<Arc<rustls::ClientConfig>> {
        let mut config = client_config(read_authority("ca_file", &self.files.ca_file)?);
        config.alpn_protocols = alpn.iter().map(|name| name.as_bytes().to_vec()).collect();
        Ok(Arc::new(config))
    }
}
