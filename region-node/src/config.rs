//! Configuration of a region node: a TOML file, overridden by `BOXOFFICE_NODE_…` variables (see
//! [`common::config`]).

#![warn(missing_docs)]

#[cfg(test)]
mod colour_tests;
mod gate;
mod human_check;
mod identity_provider;
mod payments;
mod picture_host;
mod plain_http;
pub(crate) mod public;
pub(crate) mod public_clients;
pub(crate) mod public_tls;
mod redis;
mod seller;
mod seller_logo;
mod seller_settings;
mod seller_texts;
mod telemetry;
#[cfg(test)]
mod tests;
pub(crate) mod wallets;

pub use crate::legacy::key_files::LegacyConfig;
use common::config::ConfigError;
use common::secrets::Secret;
pub use gate::GateConfig;
pub use human_check::{HumanCheckConfig, HumanCheckProvider};
pub use identity_provider::IdentityProviderConfig;
use inventory::draws::BeaconConfig;
use inventory::peers::peer_tls::PeerPortConfig;
use inventory::quota::arbiter_client::ArbiterClientConfig;
use orders::notifications::mail_config::MailConfig;
use orders::notifications::seller_webhook_config::SellerWebhookConfig;
pub use payments::{PaymentProviderConfig, ProviderKind};
pub use picture_host::PictureHost;
pub use public::{PublicConfig, PublicLimits};
pub use public_tls::PublicTlsConfig;
use queue::storage_checks::accepted_risks::AcceptedRisks;
pub use redis::RedisConfig;
pub use seller::SellerConfig;
pub use seller_logo::SellerLogo;
pub(crate) use seller_settings::SellerValues;
pub use seller_texts::SellerTextsConfig;
pub use telemetry::TelemetryConfig;
pub use wallets::{AppleWalletConfig, GoogleWalletConfig, WalletKeys};

use arbiter_api::OperatorRole;
use common::config::{self, ServerConfig, check_rules};
use common::database_tls;
use common::logging::LogConfig;
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use common::secrets::read_optional_secret;
use common::tls::{AdminTls, TlsAcceptor, read_authority};
use common_api::{Checked, InvalidField, RegionName};
use inventory::peers::peer_tls::PeerTls;
use orders::traces::TraceSettings;
use region_api::gate_pass::GateKey;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use store::node_keys::{KeyRingFile, NodeKeys};
use url::Url;

use crate::limits;

/// Work of a node besides serving HTTP.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum NodeRole {
    /// Accepts joins into the queue.
    Intake,
    /// Decides queue entries. Only one node of the region is active at a time.
    Allocator,
    /// Releases expired holds, rolls up sales, updates final states in Redis, sends refunds.
    Recycler,
}

/// Configuration of a node.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// Name of this region.
    pub region: RegionName,
    /// Folder of the rollback guard, and of the record of the last key ring.
    pub state_dir: PathBuf,
    /// Roles of this node. Default: all.
    #[serde(default = "all_roles")]
    pub roles: Vec<NodeRole>,
    /// Worker threads of the async runtime. By default one per core.
    pub worker_threads: Option<usize>,
    /// HTTP interface for buyers.
    pub public: PublicConfig,
    /// HTTP interface for operators.
    pub admin: AdminConfig,
    /// PostgreSQL, the region's database.
    pub postgres: PostgresConfig,
    /// Redis, the region's queue.
    pub redis: RedisConfig,
    /// Unsafe settings of PostgreSQL and Redis with which the node still sells.
    #[serde(default)]
    pub accepted_risks: AcceptedRisks,
    /// Disks whose free space the node reports.
    #[serde(default)]
    pub disks: DisksConfig,
    /// Limits and batches of the queue.
    #[serde(default)]
    pub intake: IntakeConfig,
    /// Signing keys.
    pub keys: KeysConfig,
    /// The files that `boxoffice upgrade` writes for an installation of release 0.1.0. A node
    /// reads them when it starts.
    #[serde(default)]
    pub legacy: LegacyConfig,
    /// The payment provider. Without it, only free concerts sell.
    #[serde(default)]
    pub payments: PaymentProviderConfig,
    /// The seller's name, logo, colour and legal links. The same on all nodes of all regions.
    #[serde(default)]
    pub seller: SellerConfig,
    /// Mail server. Without it, no mails are sent to buyers.
    pub mail: Option<MailConfig>,
    /// The seller's own system, which gets messages about orders and tickets, if any.
    pub seller_webhook: Option<SellerWebhookConfig>,
    /// Identity provider whose tokens are accepted, if any.
    pub jwt: Option<IdentityProviderConfig>,
    /// Source of the random value of draws.
    #[serde(default)]
    pub beacon: BeaconConfig,
    /// Needed for concerts that are gates.
    pub gate: Option<GateConfig>,
    /// Needed for concerts with `human_check`. The same in all regions.
    pub human_check: Option<HumanCheckConfig>,
    /// Connection to the arbiters. Absent in a standalone region.
    pub arbiter: Option<ArbiterClientConfig>,
    /// The port for other regions. Needed if there are `peers`.
    pub peer_port: Option<PeerPortConfig>,
    /// Addresses of the peer ports of the other regions.
    #[serde(default)]
    pub peers: BTreeMap<RegionName, Url>,
    /// Further peer ports of the regions in `peers`. A new connection takes any that answers.
    #[serde(default)]
    pub peer_nodes: BTreeMap<RegionName, Vec<Url>>,
    /// Metrics and traces.
    #[serde(default)]
    pub telemetry: TelemetryConfig,
    /// Log level and format.
    #[serde(default)]
    pub log: LogConfig,
}

/// `[disks]`
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct DisksConfig {
    /// Folders on this machine besides `state_dir`, such as those of PostgreSQL and Redis.
    pub folders: Vec<PathBuf>,
}

/// `[admin]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AdminConfig {
    /// Address to listen on.
    pub listen: SocketAddr,
    /// Certificate of this port. Needed unless it is on loopback.
    pub tls: Option<AdminTls>,
    /// File with a bearer token that all operators share. Their actions are recorded as `operator`.
    pub operator_token_file: PathBuf,
    /// Operators with their own tokens. Their actions are recorded by name.
    #[serde(default)]
    pub operators: Vec<NamedOperator>,
    /// Whether members of the team may act here through the console, without a token. That trusts
    /// the leading arbiter with their roles; see SECURITY.md. Default: `false`.
    #[serde(default)]
    pub accept_members: bool,
    /// File with a bearer token that permits only reading, for an edge or a monitor.
    pub reader_token_file: Option<PathBuf>,
    /// File with the door staff's bearer token.
    pub door_token_file: PathBuf,
}

/// `[[admin.operators]]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NamedOperator {
    /// Name in the records.
    pub name: String,
    /// SHA-256 of the token in hexadecimal: `printf %s "$TOKEN" | sha256sum`.
    pub token_sha256: String,
    /// What the operator may do: `admin`, `programme`, `finance` or `box_office`. Default: `admin`.
    /// A change needs a restart.
    #[serde(default)]
    pub role: OperatorRole,
}

/// `[postgres]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PostgresConfig {
    /// Host name, address, or folder of the Unix socket.
    pub host: String,
    /// Standbys on the same port. The node changes to one of them when it was promoted.
    #[serde(default)]
    pub standby_hosts: Vec<String>,
    /// TCP port.
    #[serde(default = "postgres_port")]
    pub port: u16,
    /// Database role.
    pub user: String,
    /// Database name.
    pub database: String,
    /// File with the password, if the server requires one.
    pub password_file: Option<PathBuf>,
    /// Authority of the servers' certificates: a file, `"system"`, or `"off"` for no TLS. Default:
    /// `"system"` if a server is beyond loopback, else `"off"`.
    pub ca_file: Option<PathBuf>,
    /// Maximum number of connections of this node.
    #[serde(default = "postgres_pool_size")]
    pub pool_size: usize,
}

impl PostgresConfig {
    /// The file that `ca_file` stands for. `None` means no TLS.
    pub(crate) fn authority_file(&self) -> Option<PathBuf> {
        let hosts = Vec::from_iter(self.standby_hosts.iter().chain([&self.host]));
        database_tls::authority_file(self.ca_file.as_deref(), &hosts)
    }

    /// The database's name in the error of a connection.
    pub(crate) fn with_advice(&self) -> String {
        database_tls::with_advice("postgres", self.authority_file().as_deref())
    }
}

/// `[intake]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct IntakeConfig {
    /// A batch for Redis takes no further queue shard when it has this many joins.
    pub batch_items_max: usize,
    /// Longest wait of a crowd's joins for a common batch. A single join is sent at once.
    pub batch_wait_max_ms: u64,
    /// Joins of this node that may wait for Redis at the same time. Further ones are refused.
    pub inflight_max: usize,
    /// Number of queue shards of a new concert.
    pub shards: u16,
    /// Undecided entries in the region. Further joins are refused.
    pub queue_max: u64,
    /// Joins per second that all nodes of the region can handle together. The edge sends the excess
    /// to other regions. The node itself does not enforce it.
    pub capacity_per_s: Option<f64>,
}

/// `[keys]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct KeysConfig {
    /// The key ring of this region, written by `cargo ops keys`. A changed file is used without a
    /// restart.
    pub ring_file: PathBuf,
}

fn all_roles() -> Vec<NodeRole> {
    vec![NodeRole::Intake, NodeRole::Allocator, NodeRole::Recycler]
}
fn is_http(url: &Url) -> bool {
    matches!(url.scheme(), "http" | "https") && url.has_host()
}
fn is_https(url: &Url) -> bool {
    url.scheme() == "https" && url.has_host()
}
fn postgres_port() -> u16 {
    5432
}
fn postgres_pool_size() -> usize {
    16
}

impl Default for IntakeConfig {
    fn default() -> Self {
        Self {
            batch_items_max: 512,
            batch_wait_max_ms: 20,
            inflight_max: 20_000,
            shards: 8,
            queue_max: limits::QUEUE_MAX,
            capacity_per_s: None,
        }
    }
}

impl ServerConfig for Config {
    const ENV_PREFIX: &'static str = "BOXOFFICE_NODE_";
    const REFUSED_PREFIX: Option<&'static str> = Some("BOXOFFICE_");

    fn paths(&mut self) -> Vec<&mut PathBuf> {
        let Self { state_dir, admin, postgres, redis, keys, payments, mail, arbiter, .. } = self;
        let mut paths = vec![
            state_dir,
            &mut admin.operator_token_file,
            &mut admin.door_token_file,
            &mut keys.ring_file,
            &mut payments.secret_key_file,
            &mut payments.webhook_secret_file,
        ];
        let optional =
            [&mut admin.reader_token_file, &mut postgres.password_file, &mut redis.password_file];
        paths.extend(optional.into_iter().flatten());
        let authorities = [&mut postgres.ca_file, &mut redis.ca_file].into_iter().flatten();
        paths.extend(authorities.filter(|file| !database_tls::is_keyword(file)));
        paths.extend(admin.tls.iter_mut().flat_map(AdminTls::paths));
        paths.extend(mail.as_mut().and_then(|mail| mail.password_file.as_mut()));
        paths.extend(self.legacy.paths());
        paths.extend(&mut self.disks.folders);
        paths.extend(self.seller.logo_file.as_mut());
        paths.extend(self.seller.mail_logo_file.as_mut());
        paths.extend(self.seller.texts.iter_mut().flat_map(SellerTextsConfig::paths));
        paths.extend(self.seller.apple_wallet.iter_mut().flat_map(AppleWalletConfig::paths));
        paths.extend(self.seller.google_wallet.as_mut().map(|google| &mut google.key_file));
        paths.extend(self.gate.as_mut().map(|gate| &mut gate.secret_file));
        paths.extend(self.human_check.as_mut().and_then(|check| check.secret_file.as_mut()));
        paths.extend(self.jwt.as_mut().and_then(|jwt| jwt.client_secret_file.as_mut()));
        paths.extend(self.telemetry.otlp_headers_file.as_mut());
        paths.extend(self.seller_webhook.as_mut().map(|webhook| &mut webhook.secret_file));
        if let Some(ArbiterClientConfig { ca_file, certificate_file, key_file, .. }) = arbiter {
            paths.extend([ca_file, certificate_file, key_file]);
        }
        if let Some(port) = &mut self.peer_port {
            paths.extend([&mut port.ca_file, &mut port.certificate_file, &mut port.key_file]);
        }
        if let Some(tls) = &mut self.public.tls {
            paths.extend([&mut tls.certificate_file, &mut tls.key_file]);
        }
        paths
    }

    fn log(&self) -> &LogConfig {
        &self.log
    }

    fn certificate_files(&self) -> Vec<PathBuf> {
        let of_arbiter = |arbiter: &ArbiterClientConfig| {
            [arbiter.certificate_file.clone(), arbiter.ca_file.clone()]
        };
        let admin = self.admin.tls.iter().filter_map(AdminTls::certificate_file);
        let others =
            admin.cloned().chain(self.postgres.authority_file()).chain(self.redis.authority_file());
        let peers = self.peer_port.iter().flat_map(|port| [&port.certificate_file, &port.ca_file]);
        let all = self.arbiter.iter().flat_map(of_arbiter).chain(others).chain(peers.cloned());
        let shop = self.public.tls.iter().map(|tls| tls.certificate_file.clone());
        all.chain(shop).collect::<BTreeSet<_>>().into_iter().collect()
    }
}

impl Checked for Config {
    fn check(&self) -> Result<(), InvalidField> {
        let IntakeConfig {
            batch_items_max,
            batch_wait_max_ms,
            inflight_max,
            shards,
            queue_max,
            capacity_per_s,
        } = self.intake;
        self.telemetry.check()?;
        let is_rate = |per_s: f64| per_s > 0.0 && per_s <= 1e9;
        check_rules([
            (self.worker_threads != Some(0), "worker_threads", "must be at least 1"),
            (
                !self.roles.is_empty(),
                "roles",
                "must name at least one of intake, allocator, recycler",
            ),
            AdminTls::rule("admin.tls", self.admin.tls.as_ref(), self.admin.listen),
            (self.postgres.pool_size >= 2, "postgres.pool_size", "must be at least 2"),
            ((1..=1024).contains(&shards), "intake.shards", "must be between 1 and 1024"),
            (
                (1..=10_000).contains(&batch_items_max),
                "intake.batch_items_max",
                "must be between 1 and 10000",
            ),
            (batch_wait_max_ms <= 1000, "intake.batch_wait_max_ms", "must be at most 1000"),
            (inflight_max > 0, "intake.inflight_max", "must be at least 1"),
            (queue_max > 0, "intake.queue_max", "must be at least 1"),
            (
                capacity_per_s.is_none_or(is_rate),
                "intake.capacity_per_s",
                "must be above 0 and at most 1000000000",
            ),
            (
                self.arbiter.is_none() || self.payments.calls_per_s.is_none(),
                "payments.calls_per_s",
                "belongs into the configuration of the arbiters, which divide the calls",
            ),
        ])?;
        self.payments.check()?;
        self.redis.check()?;
        self.beacon.check()?;
        self.check_peers()?;
        self.public.check()?;
        self.seller.check()?;
        self.mail.as_ref().map_or(Ok(()), Checked::check)?;
        self.seller_webhook.as_ref().map_or(Ok(()), Checked::check)?;
        if let Some(ArbiterClientConfig { urls, autonomy_ms, .. }) = &self.arbiter {
            check_rules([
                (!urls.is_empty(), "arbiter.urls", "must name at least one arbiter"),
                (urls.iter().all(is_https), "arbiter.urls", "must be https addresses"),
                (*autonomy_ms != Some(0), "arbiter.autonomy_ms", "must be at least 1"),
            ])?;
        }
        let has_base_url = is_http(&self.public.base_url);
        check_rules([(has_base_url, "public.base_url", "must be an http or https address")])?;
        self.jwt.as_ref().map_or(Ok(()), Checked::check)?;
        self.human_check.as_ref().map_or(Ok(()), |it| it.check(&self.payments))?;
        self.log.check()
    }
}

impl From<&Config> for TraceSettings {
    fn from(Config { region, telemetry, .. }: &Config) -> Self {
        let (sampled_per_s, otlp_url) = (telemetry.sampled_per_s(), telemetry.otlp_url.clone());
        Self { region: region.clone(), sampled_per_s, otlp_url }
    }
}

/// Secrets from the files that the configuration names. Bearer tokens are in
/// [`crate::requests::credentials::Credentials`].
pub struct NodeSecrets {
    /// Certificate and key of the operators' port.
    pub admin_tls: Option<TlsAcceptor>,
    /// Certificate and key for other regions.
    pub peer_tls: Option<PeerTls>,
    /// Authority of the database's certificate.
    pub postgres_authority: Option<rustls::RootCertStore>,
    /// Password of the database.
    pub postgres_password: Option<Secret>,
    /// Password of Redis.
    pub redis_password: Option<Secret>,
    /// Keys of this region, and the public keys of all its peers.
    pub keys: Reloaded<NodeKeys>,
    /// Key of the payment provider's API.
    pub payment_key: Reloaded<SecretVersions>,
    /// Secrets that sign webhooks. There are two during a rotation.
    pub webhook_secrets: Reloaded<SecretVersions>,
    /// Password of the mail server.
    pub mail_password: Option<Secret>,
    /// Secrets that sign messages to the seller's system, one per line.
    pub seller_webhook_secrets: Option<Secret>,
    /// Secret of the pages at the identity provider.
    pub client_secret: Option<Secret>,
    /// Secret that signs the passes of gates.
    pub gate_key: Option<GateKey>,
    /// Secret at the provider of the check for humans.
    pub human_check: Option<Reloaded<SecretVersions>>,
    /// The seller's logo. No secret, but a bad file must also be reported before the start.
    pub logo: Option<SellerLogo>,
    /// The same for mails and passes.
    pub mail_logo: Option<SellerLogo>,
    /// Keys that sign passes for wallets.
    pub wallets: WalletKeys,
    /// Headers for the collector of traces.
    pub otlp_headers: http::HeaderMap,
}

impl Config {
    /// Reads the file and the `BOXOFFICE_NODE_…` variables.
    pub fn load(file: &Path) -> Result<Self, ConfigError> {
        config::load(file)
    }

    /// Like [`Config::load`], but parses `text`. Errors mention `file`.
    #[cfg(test)]
    pub(crate) fn from_toml(text: &str, file: &str) -> Result<Self, ConfigError> {
        config::parse(text, Path::new(file))
    }

    /// Reads all secrets, so that missing ones are reported before anything starts.
    pub(crate) fn read_secrets(&self) -> Result<NodeSecrets, ConfigError> {
        let Self { postgres, redis, payments, mail, .. } = self;
        let authority =
            |key, file: Option<PathBuf>| file.map(|it| read_authority(key, &it)).transpose();
        authority("redis.ca_file", redis.authority_file())?;
        let Self { region, peers, peer_nodes, state_dir, .. } = self;
        let peer_tls = |port| PeerTls::watch_with_nodes(region, port, peers, peer_nodes, state_dir);
        Ok(NodeSecrets {
            peer_tls: self.peer_port.as_ref().map(peer_tls).transpose()?,
            admin_tls: AdminTls::acceptor("admin.tls", self.admin.tls.as_ref())?,
            postgres_authority: authority("postgres.ca_file", postgres.authority_file())?,
            postgres_password: read_optional_secret(
                "postgres.password_file",
                postgres.password_file.as_deref(),
            )?,
            redis_password: read_optional_secret(
                "redis.password_file",
                redis.password_file.as_deref(),
            )?,
            keys: self.legacy.watch_keys(KeyRingFile {
                path: self.keys.ring_file.clone(),
                state_dir: self.state_dir.clone(),
                region: self.region.clone(),
                peers: self.peers.keys().cloned().collect(),
            })?,
            gate_key: self.gate.as_ref().map(GateConfig::read_key).transpose()?,
            logo: self.seller.read_logo()?,
            mail_logo: self.seller.read_mail_logo()?,
            wallets: self.seller.read_wallet_keys()?,
            otlp_headers: self.telemetry.read_otlp_headers()?,
            payment_key: payments
                .watch_secret("payments.secret_key_file", &payments.secret_key_file)?,
            webhook_secrets: payments
                .watch_secret("payments.webhook_secret_file", &payments.webhook_secret_file)?,
            mail_password: read_optional_secret(
                "mail.password_file",
                mail.as_ref().and_then(|mail| mail.password_file.as_deref()),
            )?,
            client_secret: read_optional_secret(
                "jwt.client_secret_file",
                self.jwt.as_ref().and_then(|jwt| jwt.client_secret_file.as_deref()),
            )?,
            seller_webhook_secrets: read_optional_secret(
                "seller_webhook.secret_file",
                self.seller_webhook.as_ref().map(|webhook| webhook.secret_file.as_path()),
            )?,
            human_check: self
                .human_check
                .as_ref()
                .map(|it| it.watch_secret(payments))
                .transpose()?,
        })
    }

    fn check_peers(&self) -> Result<(), InvalidField> {
        let are_peers = self.peer_nodes.keys().all(|region| self.peers.contains_key(region));
        let are_https = self.peer_nodes.values().flatten().all(is_https);
        let has_port = self.peers.is_empty() || self.peer_port.is_some();
        check_rules([
            (!self.peers.contains_key(&self.region), "peers", "names this region itself"),
            (self.peers.values().all(is_https), "peers", "must be https addresses"),
            (are_peers, "peer_nodes", "names a region not in `peers`"),
            (are_https, "peer_nodes", "must be https addresses"),
            (has_port, "peer_port", "is needed with `peers`"),
        ])
    }

    /// Whether the node has this role.
    pub(crate) fn has_role(&self, role: NodeRole) -> bool {
        self.roles.contains(&role)
    }

    /// Whether this node is for development and tests only: no real payments, and reachable only
    /// from this machine.
    pub(crate) fn is_sandbox(&self) -> bool {
        let peer = self.peer_port.as_ref().map(|port| port.listen);
        let tls =
            self.public.tls.iter().flat_map(|it| it.redirect_listen.iter().chain([&it.listen]));
        let listens = [self.public.listen, self.admin.listen];
        self.payments.provider == ProviderKind::Sandbox
            && listens.iter().chain(&peer).chain(tls).all(|at| at.ip().is_loopback())
    }

    /// Whether browsers use HTTPS to reach this region.
    pub(crate) fn uses_https(&self) -> bool {
        self.public.base_url.scheme() == "https"
    }
}
