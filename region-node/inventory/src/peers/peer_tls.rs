//! Mutual TLS between regions: each side takes the other's region from the role in its certificate.
//!
//! Addresses in certificates do not matter, so relays and load balancers may be in between. Changed
//! files are used without a restart. Sessions are never resumed, because that skips the checks.
//!
//! The arbiters name the revoked keys in their answers to a node's vitals. The node keeps them for
//! good in its state folder: it may restart without arbiters, and they may lose a revocation.

use arbiter_api::{CertificateRole, KeyFingerprint};
use arc_swap::ArcSwap;
use common::certificates::CertificateHolder;
use common::config::ConfigError;
use common::files::replace_durably;
use common::reloaded::Reloaded;
use common::server::install_crypto_provider;
use common::tls::{TlsAcceptor, log_reload, read_authority, read_certificates, read_private_key};
use region_api::RegionName;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{Resumption, verify_server_cert_signed_by_trust_anchor};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::{NoServerSessionStorage, ParsedCertificate, WebPkiClientVerifier};
use rustls::{ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display};
use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::SystemTime;
use url::Url;

use super::peer_nodes::PeerNodes;
use crate::limits;

/// File in the state folder with the revoked keys.
const REVOKED_KEYS_FILE: &str = "revoked-keys.json";

/// The node's certificate for other regions, and the keys that it refuses. Cheap to clone.
#[derive(Clone)]
pub struct PeerTls {
    identity: Reloaded<PeerIdentity>,
    revoked: Arc<RevokedPeerKeys>,
}

/// Calls one other region, and nobody else. Cheap to clone.
#[derive(Clone)]
pub struct PeerClient {
    /// The other region.
    pub region: RegionName,
    /// Address of its peer port. For several ports, a name that only [`Self::http`] resolves.
    pub address: Url,
    identity: Reloaded<PeerIdentity>,
    /// Position in [`PeerIdentity::clients`].
    number: usize,
}

/// Everything derived from one version of the certificate files.
struct PeerIdentity {
    acceptor: TlsAcceptor,
    clients: Vec<ConnectionPool>,
}

/// The connections to one region.
struct ConnectionPool {
    region: RegionName,
    address: Url,
    nodes: PeerNodes,
    tls: ClientConfig,
    http: ArcSwap<reqwest::Client>,
}

#[derive(Debug)]
struct RevokedPeerKeys {
    keys: ArcSwap<BTreeSet<KeyFingerprint>>,
    state_dir: PathBuf,
}

impl PeerTls {
    /// Reads the certificate files, and again whenever they change.
    pub fn watch(
        region: &RegionName,
        files: &PeerPortConfig,
        peers: &BTreeMap<RegionName, Url>,
        state_dir: &Path,
    ) -> Result<Self, ConfigError> {
        Self::watch_with_nodes(region, files, peers, &BTreeMap::new(), state_dir)
    }

    /// Like [`Self::watch`], with further addresses of the regions in `peers`.
    pub fn watch_with_nodes(
        region: &RegionName,
        files: &PeerPortConfig,
        peers: &BTreeMap<RegionName, Url>,
        peer_nodes: &BTreeMap<RegionName, Vec<Url>>,
        state_dir: &Path,
    ) -> Result<Self, ConfigError> {
        install_crypto_provider();
        let revoked = Arc::new(RevokedPeerKeys::read(state_dir)?);
        let paths = [&files.ca_file, &files.certificate_file, &files.key_file].map(Clone::clone);
        let with_nodes = |(peer, first): (&RegionName, &Url)| {
            let further = peer_nodes.get(peer).cloned().unwrap_or_default();
            (peer.clone(), PeerNodes { first: first.clone(), further })
        };
        let peers: BTreeMap<_, _> = peers.iter().map(with_nodes).collect();
        let (region, files) = (region.clone(), files.clone());
        let refused = revoked.clone();
        let read = move |_: Option<&_>| PeerIdentity::read(&region, &files, &peers, &refused);
        Ok(Self {
            identity: Reloaded::watch("peer_port", paths.into(), read, log_reload)?,
            revoked,
        })
    }

    /// One client for each other region.
    pub fn clients(&self) -> Vec<PeerClient> {
        let client = |(number, pool): (usize, &ConnectionPool)| PeerClient {
            region: pool.region.clone(),
            address: pool.address.clone(),
            identity: self.identity.clone(),
            number,
        };
        self.identity.load().clients.iter().enumerate().map(client).collect()
    }

    /// Accepts only clients with a certificate of the authority.
    pub fn acceptor(&self) -> TlsAcceptor {
        self.identity.load().acceptor.clone()
    }

    /// The region of a client, or why its certificate is not accepted now.
    pub fn region_of(&self, holder: &CertificateHolder) -> Result<RegionName, &'static str> {
        self.revoked.valid_region(holder)
    }

    /// Refuses these keys from now on. Only one task calls this.
    pub fn revoke(&self, keys: &[KeyFingerprint]) {
        if !self.revoked.add(keys) {
            return;
        }
        // An open connection may lead to the thief.
        for pool in &self.identity.load().clients {
            match http_client(&pool.tls, &pool.nodes) {
                Ok(http) => pool.http.store(Arc::new(http)),
                Err(error) => tracing::error!(%error, "peers.connections_not_replaced"),
            }
        }
    }
}

impl PeerClient {
    /// The client for the next request.
    pub fn http(&self) -> Arc<reqwest::Client> {
        self.identity.load().clients[self.number].http.load_full()
    }

    /// The configured addresses of the region, for messages.
    pub fn describe_addresses(&self) -> String {
        self.identity.load().clients[self.number].nodes.addresses().join(" or ")
    }
}

impl fmt::Debug for PeerClient {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {}", self.region, self.describe_addresses())
    }
}

impl PeerIdentity {
    fn read(
        region: &RegionName,
        files: &PeerPortConfig,
        peers: &BTreeMap<RegionName, PeerNodes>,
        revoked: &Arc<RevokedPeerKeys>,
    ) -> Result<Self, ConfigError> {
        const CERTIFICATE: &str = "peer_port.certificate_file";
        let unusable =
            |error: &dyn Display| ConfigError::in_file(CERTIFICATE, &files.certificate_file, error);
        let roots = Arc::new(read_authority("peer_port.ca_file", &files.ca_file)?);
        let chain = read_certificates(CERTIFICATE, &files.certificate_file)?;
        let key = read_private_key("peer_port.key_file", &files.key_file)?;
        let own = chain.first().and_then(CertificateHolder::of);
        if own.as_ref().and_then(region_in).as_ref() != Some(region) {
            return Err(unusable(&format!("must have the role boxoffice://region/{region}")));
        }
        let provider = Arc::new(common::server::crypto_provider());
        let verifier = WebPkiClientVerifier::builder_with_provider(roots.clone(), provider).build();
        let mut server = common::tls::server_builder()
            .with_client_cert_verifier(verifier.map_err(|error| unusable(&error))?)
            .with_single_cert(chain.clone(), key.clone_key())
            .map_err(|error| unusable(&error))?;
        server.session_storage = Arc::new(NoServerSessionStorage {});
        server.send_tls13_tickets = 0;
        let mut clients = Vec::new();
        for (region, nodes) in peers {
            let verifier = RegionVerifier {
                region: region.clone(),
                roots: roots.clone(),
                revoked: revoked.clone(),
                algorithms: server.crypto_provider().signature_verification_algorithms,
            };
            let mut tls = common::tls::client_builder()
                .dangerous()
                .with_custom_certificate_verifier(Arc::new(verifier))
                .with_client_auth_cert(chain.clone(), key.clone_key())
                .map_err(|error| unusable(&error))?;
            tls.resumption = Resumption::disabled();
            let http = http_client(&tls, nodes).map_err(|error| unusable(&error))?;
            let http = ArcSwap::from_pointee(http);
            let address = nodes.base_url().map_err(|error| unusable(&error))?;
            let (region, nodes) = (region.clone(), nodes.clone());
            clients.push(ConnectionPool { region, address, nodes, tls, http });
        }
        Ok(Self { acceptor: Arc::new(server).into(), clients })
    }
}

fn http_client(tls: &ClientConfig, nodes: &PeerNodes) -> reqwest::Result<reqwest::Client> {
    let mut builder = common::http_client::builder();
    if !nodes.further.is_empty() {
        builder = builder.dns_resolver(nodes.clone());
    }
    builder
        .tls_backend_preconfigured(tls.clone())
        .https_only(true)
        .no_proxy()
        .connect_timeout(limits::PEER_CONNECT_TIMEOUT)
        .pool_idle_timeout(limits::PEER_IDLE_TIMEOUT)
        .build()
}

fn region_in(holder: &CertificateHolder) -> Option<RegionName> {
    match holder.role_uri.parse().ok()? {
        CertificateRole::Region(region) => region.as_str().parse().ok(),
        CertificateRole::Arbiter(_) | CertificateRole::Operator(_) => None,
    }
}

impl RevokedPeerKeys {
    fn read(state_dir: &Path) -> Result<Self, ConfigError> {
        let file = state_dir.join(REVOKED_KEYS_FILE);
        let keys = match std::fs::read(&file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(BTreeSet::new()),
            content => content.and_then(|content| Ok(serde_json::from_slice(&content)?)),
        };
        let keys = keys.map_err(|error| ConfigError::in_file("state_dir", &file, error))?;
        Ok(Self { keys: ArcSwap::from_pointee(keys), state_dir: state_dir.to_owned() })
    }

    /// Returns whether a key is new. A full disk does not keep a revocation from taking effect.
    fn add(&self, keys: &[KeyFingerprint]) -> bool {
        let known = self.keys.load_full();
        if keys.iter().all(|key| known.contains(key)) {
            return false;
        }
        let all: Arc<BTreeSet<_>> = Arc::new(known.iter().chain(keys).copied().collect());
        self.keys.store(all.clone());
        tracing::info!(keys = all.len(), "peers.keys_revoked");
        let write = || -> io::Result<()> {
            std::fs::create_dir_all(&self.state_dir)?;
            replace_durably(&self.state_dir.join(REVOKED_KEYS_FILE), &serde_json::to_vec(&*all)?)
        };
        if let Err(error) = write() {
            tracing::error!(%error, "peers.revoked_keys_not_recorded");
        }
        true
    }

    fn valid_region(&self, holder: &CertificateHolder) -> Result<RegionName, &'static str> {
        if self.keys.load().contains(&KeyFingerprint(holder.key)) {
            return Err("the certificate was revoked");
        }
        if SystemTime::now() > holder.expires_at {
            return Err("the certificate has expired");
        }
        region_in(holder).ok_or("the certificate names no region")
    }
}

/// Accepts only a server that the authority has certified as this region.
#[derive(Debug)]
struct RegionVerifier {
    region: RegionName,
    roots: Arc<RootCertStore>,
    revoked: Arc<RevokedPeerKeys>,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for RegionVerifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let (parsed, all) = (ParsedCertificate::try_from(certificate)?, self.algorithms.all);
        verify_server_cert_signed_by_trust_anchor(&parsed, &self.roots, intermediates, now, all)?;
        let holder = CertificateHolder::of(certificate).ok_or("the certificate names no role");
        let problem = match holder.and_then(|holder| self.revoked.valid_region(&holder)) {
            Ok(region) if region == self.region => return Ok(ServerCertVerified::assertion()),
            Ok(region) => format!("the server is the region {region}, not {}", self.region),
            Err(problem) => problem.to_owned(),
        };
        Err(rustls::Error::General(problem))
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls12_signature(message, certificate, signed, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, certificate, signed, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// `[peer_port]`. The node shows the same certificate when it calls other regions.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PeerPortConfig {
    /// Address to listen on.
    pub listen: SocketAddr,
    /// File with the certificate of the authority that signs the regions' certificates.
    pub ca_file: PathBuf,
    /// File with this region's certificate, which has the role `boxoffice://region/NAME`.
    pub certificate_file: PathBuf,
    /// File with the certificate's key.
    pub key_file: PathBuf,
}

#[cfg(test)]
mod tests {
    use super::*;
    use common::errors::error_chain;
    use common::http_server::{admin_connections, serve};
    use harness::cluster::certificate_facts::CertificateFacts;
    use harness::cluster::certificates::{CertificateAuthority, CertificateFiles};
    use std::time::Duration;
    use tokio::net::{TcpSocket, TcpStream};
    use tokio_util::sync::CancellationToken;

    /// Starts the TLS of `region`, whose only peer is west at `west`.
    fn start(authority: &CertificateAuthority, region: &str, west: &Url) -> PeerTls {
        start_with_nodes(authority, region, west, Vec::new())
    }

    fn start_with_nodes(
        authority: &CertificateAuthority,
        region: &str,
        west: &Url,
        further: Vec<Url>,
    ) -> PeerTls {
        let role = CertificateRole::Region(region.parse().unwrap());
        let CertificateFiles { ca_file, certificate_file, key_file } =
            authority.ensure_issued(region, &role, &[]).unwrap();
        let state_dir = ca_file.with_file_name(region);
        let listen = "127.0.0.1:0".parse().unwrap();
        let files = PeerPortConfig { listen, ca_file, certificate_file, key_file };
        let peers = BTreeMap::from([("west".parse().unwrap(), west.clone())]);
        let nodes = BTreeMap::from([("west".parse().unwrap(), further)]);
        let region = region.parse().unwrap();
        PeerTls::watch_with_nodes(&region, &files, &peers, &nodes, &state_dir).unwrap()
    }

    /// Starts a server with the certificate of `region`.
    async fn serve_as(authority: &CertificateAuthority, region: &str) -> Url {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("https://{}", listener.local_addr().unwrap()).parse().unwrap();
        let tls = Some(start(authority, region, &url).acceptor());
        let service = |_| axum::Router::new().fallback(async || ());
        tokio::spawn(serve(listener, tls, service, admin_connections(), CancellationToken::new()));
        url
    }

    async fn call_west(tls: &PeerTls) -> Result<(), String> {
        let west = tls.clients().remove(0);
        let answer = west.http().get(west.address).send().await;
        answer.map(drop).map_err(|error| error_chain(&error))
    }

    /// A port that refuses connections until it listens.
    fn reserve_port() -> (TcpSocket, Url) {
        let socket = TcpSocket::new_v4().unwrap();
        socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
        let url = format!("https://{}", socket.local_addr().unwrap()).parse().unwrap();
        (socket, url)
    }

    #[tokio::test]
    async fn a_region_is_reached_while_any_of_its_nodes_answers() {
        let folder = tempfile::tempdir().unwrap();
        let ours = CertificateAuthority::ensure(&folder.path().join("ours")).unwrap();
        let ((_reserved, refusing), (socket, silent)) = (reserve_port(), reserve_port());
        // A listener with a full backlog drops packets, like a machine without power.
        let (listener, mut backlog) = (socket.listen(1).unwrap(), Vec::new());
        let connect = || TcpStream::connect(listener.local_addr().unwrap());
        while let Ok(stream) = tokio::time::timeout(Duration::from_millis(100), connect()).await {
            backlog.push(stream.unwrap());
        }
        assert!(!backlog.is_empty());

        let mut living = serve_as(&ours, "west").await;
        for host in ["127.0.0.1", "localhost"] {
            living.set_host(Some(host)).unwrap();
            let mut nodes = [silent.clone(), refusing.clone(), living.clone()];
            for _ in 0..3 {
                let east = start_with_nodes(&ours, "east", &nodes[0], nodes[1..].to_vec());
                call_west(&east).await.unwrap();
                nodes.rotate_left(1);
            }
        }

        let south = serve_as(&ours, "south").await;
        for (further, problem) in [(south, "is the region south"), (refusing.clone(), "refused")] {
            let east = start_with_nodes(&ours, "east", &refusing, vec![further]);
            let error = call_west(&east).await.unwrap_err();
            assert!(error.contains(problem) && !error.contains("dns"), "{error}");
        }
    }

    #[tokio::test]
    async fn a_client_calls_only_the_region_that_it_means_and_never_a_revoked_key() {
        let folder = tempfile::tempdir().unwrap();
        let [ours, foreign] = ["ours", "foreign"]
            .map(|name| CertificateAuthority::ensure(&folder.path().join(name)).unwrap());
        for (authority, region, problem) in [
            (&ours, "south", "is the region south"),
            (&foreign, "west", "invalid peer certificate"),
        ] {
            let east = start(&ours, "east", &serve_as(authority, region).await);
            let refused = call_west(&east).await.unwrap_err();
            assert!(refused.contains(problem), "{refused}");
        }
        let west = serve_as(&ours, "west").await;
        let east = start(&ours, "east", &west);
        call_west(&east).await.unwrap();
        east.revoke(&[CertificateFacts::read(&ours.files("west").certificate_file).unwrap().key]);
        // As from arbiters that were restored from a backup.
        east.revoke(&[KeyFingerprint([0; 32])]);
        let restarted = start(&ours, "east", &west);
        for east in [east, restarted] {
            let refused = call_west(&east).await.unwrap_err();
            assert!(refused.contains("was revoked"), "{refused}");
        }
    }
}
