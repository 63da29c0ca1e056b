//! `[public.tls]` of the node configuration: the port at which the node itself ends TLS.

use common::config::{ConfigError, check_rules};
use common::reloaded::Reloaded;
use common::tls::{log_reload, read_certificates, read_private_key};
use common_api::limits::BUYER_IDLE_TIMEOUT_S;
use common_api::{Checked, InvalidField};
use http::uri::Authority;
use rustls::server::NoServerSessionStorage;
use rustls::{CipherSuite, ServerConfig};
use serde::Deserialize;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;

use super::public_clients::ClientsConfig;

/// The settings of handshakes, with the present certificate. `None` until the first one is issued.
pub(crate) type ShopCertificate = Reloaded<Option<Arc<ServerConfig>>>;

/// `[public.tls]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PublicTlsConfig {
    /// Address to listen on, such as `[::]:443`.
    pub listen: SocketAddr,
    /// The shop's certificate, followed by its intermediates. Renewed files are used without a
    /// restart.
    pub certificate_file: PathBuf,
    /// Private key of the certificate; may be the same file. P-256 costs least.
    pub key_file: PathBuf,
    /// How long a connection waits for its next request. Below the longest pause between two polls,
    /// each poll costs a handshake. Default: 90000.
    #[serde(default = "tls_idle_timeout_ms")]
    pub idle_timeout_ms: u64,
    /// Address for plain HTTP that redirects to https, such as `[::]:80`.
    pub redirect_listen: Option<SocketAddr>,
    /// Host and port of an ACME client, which gets requests for `/.well-known/acme-challenge/`.
    /// With it, the node starts before the first certificate exists.
    pub acme_client: Option<String>,
    /// Limits per client, and proxies in front of this port.
    #[serde(default)]
    pub(crate) clients: ClientsConfig,
}

fn tls_idle_timeout_ms() -> u64 {
    BUYER_IDLE_TIMEOUT_S * 1_000
}

impl Checked for PublicTlsConfig {
    fn check(&self) -> Result<(), InvalidField> {
        check_rules([
            (
                (100..=7_200_000).contains(&self.idle_timeout_ms),
                "public.tls.idle_timeout_ms",
                "must be between 100 and 7200000",
            ),
            (
                self.redirect_listen != Some(self.listen),
                "public.tls.redirect_listen",
                "must differ from public.tls.listen",
            ),
            (
                self.acme_client.as_deref().is_none_or(is_host_and_port),
                "public.tls.acme_client",
                "must be of the form host:port",
            ),
        ])?;
        self.clients.check()
    }
}

fn is_host_and_port(text: &str) -> bool {
    let is_complete = |it: Authority| !it.host().is_empty() && it.port().is_some();
    !text.contains('@') && text.parse().is_ok_and(is_complete)
}

impl PublicTlsConfig {
    /// Reads the certificate and its key, now and after each change.
    pub(crate) fn watch_certificate(&self) -> Result<ShopCertificate, ConfigError> {
        let config = self.clone();
        let read = move |in_use: Option<&Option<Arc<ServerConfig>>>| {
            let is_missing = matches!(config.certificate_file.try_exists(), Ok(false));
            if in_use.is_none() && is_missing && config.awaits_certificate() {
                let file = config.certificate_file.display();
                tracing::warn!(%file, "tls.waits_for_certificate");
                return Ok(None);
            }
            config.read_handshake_settings().map(Some)
        };
        let files = vec![self.certificate_file.clone(), self.key_file.clone()];
        Reloaded::watch("public.tls", files, read, log_reload)
    }

    /// Whether the first certificate can only be issued while the node runs.
    fn awaits_certificate(&self) -> bool {
        self.acme_client.is_some()
    }

    fn read_handshake_settings(&self) -> Result<Arc<ServerConfig>, ConfigError> {
        let chain = read_certificates("public.tls.certificate_file", &self.certificate_file)?;
        let key = read_private_key("public.tls.key_file", &self.key_file)?;
        let mut provider = common::tls::server_provider();
        let cheapest = CipherSuite::TLS13_AES_128_GCM_SHA256;
        provider.cipher_suites.sort_by_key(|suite| suite.suite() != cheapest);
        let mut settings = ServerConfig::builder_with_provider(Arc::new(provider))
            .with_safe_default_protocol_versions()
            .and_then(|builder| builder.with_no_client_auth().with_single_cert(chain, key))
            .map_err(|error| {
                let problem = format!("cannot be used with the certificate: {error}");
                ConfigError::in_file("public.tls.key_file", &self.key_file, problem)
            })?;

        settings.ignore_client_order = true;
        settings.max_fragment_size = Some(crate::limits::TLS_RECORD_MAX_BYTES);
        settings.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec(), b"http/1.0".to_vec()];
        // Buyers keep their connection, so tickets would cost every buyer and help few.
        settings.send_tls13_tickets = 0;
        settings.session_storage = Arc::new(NoServerSessionStorage {});
        Ok(Arc::new(settings))
    }
}
