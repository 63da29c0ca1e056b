//! The arbiter's certificate and key, and the authority that it trusts.
//!
//! The files are read again when they change. If the new ones cannot be used, the previous ones
//! stay in use. Never logs a key.

use std::sync::Arc;

use arbiter_api::CertificateRole;
use common::{
    certificates::role_uri,
    config::ConfigError,
    reloaded::Reloaded,
    tls::{
        client_builder, log_reload, read_authority, read_certificates, read_private_key,
        server_builder,
    },
};
use rustls::{
    ClientConfig, ServerConfig,
    pki_types::CertificateDer,
    server::{NoServerSessionStorage, WebPkiClientVerifier},
    sign::{CertifiedKey, SingleCertAndKey},
};
use thiserror::Error;

use crate::{config::TlsFiles, limits::CONSOLE_RELAY_TIMEOUT};

/// Why certificates cannot be used.
#[derive(Debug, Error)]
pub enum TlsError {
    /// A file cannot be used.
    #[error(transparent)]
    File(#[from] ConfigError),
    /// Certificate and key do not match, or their kind is unknown.
    #[error("configuration keys `tls.certificate_file` and `tls.key_file`: {0}")]
    Rustls(#[from] rustls::Error),
    /// The authority's certificate cannot be used.
    #[error("configuration key `tls.ca_file`: {0}")]
    Verifier(#[from] rustls::server::VerifierBuilderError),
    /// The HTTP client could not be created.
    #[error("the client for other arbiters: {0}")]
    Client(#[from] reqwest::Error),
}

/// Everything derived from one version of the files.
pub struct TlsIdentity {
    /// Requires a client certificate of the authority.
    pub peer_server: Arc<ServerConfig>,
    /// Requires no client certificate.
    pub operator_server: Arc<ServerConfig>,
    /// For requests to other arbiters.
    pub client: reqwest::Client,
    /// Passes the console's requests on. Shares no connection with raft, and keeps none.
    pub(crate) console_client: reqwest::Client,
    /// The arbiter's certificate and key, to sign backups.
    pub key: Arc<CertifiedKey>,
}

impl TlsIdentity {
    /// Reads the files of arbiter `id`, and again whenever they change.
    ///
    /// # Errors
    /// If they cannot be used now.
    pub(crate) fn watch(files: TlsFiles, id: u64) -> Result<Reloaded<Self>, TlsError> {
        let paths = [&files.ca_file, &files.certificate_file, &files.key_file];
        let paths = paths.map(Clone::clone).into();
        Reloaded::watch("tls", paths, move |_| Self::read(&files, id), log_reload)
    }

    /// Reads the files of arbiter `id`.
    ///
    /// # Errors
    /// If they cannot be used.
    pub fn read(files: &TlsFiles, id: u64) -> Result<Self, TlsError> {
        let roots = Arc::new(read_authority("tls.ca_file", &files.ca_file)?);
        let chain = read_certificates("tls.certificate_file", &files.certificate_file)?;
        let role = chain.first().map_or_else(|| Err("no certificate".to_owned()), role);
        if role != Ok(CertificateRole::Arbiter(id)) {
            let found = role.map_or_else(|problem| problem, |role| role.to_string());
            let problem =
                format!("its role is {found}; this arbiter needs boxoffice://arbiter/{id}");
            let file = &files.certificate_file;
            return Err(ConfigError::in_file("tls.certificate_file", file, problem).into());
        }
        let key = read_private_key("tls.key_file", &files.key_file)?;
        let provider = Arc::new(common::server::crypto_provider());
        let certified = CertifiedKey::from_der(chain.clone(), key.clone_key(), &provider)?;
        let certified = Arc::new(certified);
        let resolver = Arc::new(SingleCertAndKey::from(certified.clone()));
        let verifier =
            WebPkiClientVerifier::builder_with_provider(roots.clone(), provider).build()?;
        let peers = server_builder()
            .with_client_cert_verifier(verifier)
            .with_cert_resolver(resolver.clone());
        let operators = server_builder().with_no_client_auth().with_cert_resolver(resolver);
        let config =
            client_builder().with_root_certificates(roots).with_client_auth_cert(chain, key)?;
        let console_client = client(config.clone()).pool_max_idle_per_host(0);
        let console_client = console_client.read_timeout(CONSOLE_RELAY_TIMEOUT).build()?;
        let client = client(config).build()?;
        let (peer_server, operator_server) =
            (Arc::new(without_resumption(peers)), Arc::new(without_resumption(operators)));
        Ok(Self { peer_server, operator_server, client, console_client, key: certified })
    }
}

/// Disables session resumption, which would accept a client certificate that has expired since.
fn without_resumption(mut config: ServerConfig) -> ServerConfig {
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    config
}

fn client(config: ClientConfig) -> reqwest::ClientBuilder {
    common::http_client::builder()
        .tls_backend_preconfigured(config)
        .no_proxy()
        .connect_timeout(crate::limits::PEER_CONNECT_TIMEOUT)
        .tcp_nodelay(true)
}

/// The role in a certificate: the only URI among its subject alternative names.
///
/// # Errors
/// The reason why it has no role.
pub fn role(certificate: &CertificateDer<'_>) -> Result<CertificateRole, String> {
    role_uri(certificate)?.parse::<CertificateRole>().map_err(|error| error.to_string())
}
