//! An arbiter's configuration: a TOML file, overridden by `BOXOFFICE_ARBITER_…` variables (see
//! [`common::config`]).

#![warn(missing_docs)]

use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
    path::{Path, PathBuf},
    time::Duration,
};

use arbiter_api::OperatorRole;
use arbiter_raft::raft::RaftSettings;
use arbiter_state::{
    log_entry::{ClusterBootstrap, MemberAddress},
    state::POOL,
};
use common::{
    config::{self, ServerConfig, check_rules},
    logging::LogConfig,
};
use common_api::{Checked, InvalidField};
use ipnet::IpNet;
use quota_protocol::{ChannelId, RegionId, Tickets, policy::RebalancingPolicy};
use region_api::payment_provider::default_endpoint_calls_per_s;
use serde::Deserialize;
use url::Url;

use common::config::ConfigError;

use crate::{limits::HISTORY_SIZE_DEFAULT_BYTES, node::ArbiterNodeConfig};

/// Name of the log in `data_dir`.
pub(crate) const LOG_FILE: &str = "raft.redb";

/// The configuration of an arbiter.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// Raft id, from 1. Must never have been used before.
    pub id: u64,
    /// Folder of the log.
    pub data_dir: PathBuf,
    /// Port for arbiters, regions and operators with a client certificate.
    pub peer_listen: SocketAddr,
    /// Port for operators with a token, and for their console.
    pub operator_listen: SocketAddr,
    /// Interval between two raft ticks. An election takes ten to twenty of them.
    #[serde(default = "tick_ms")]
    pub tick_ms: u64,
    /// Log size that triggers a snapshot.
    #[serde(default = "log_size_max_bytes")]
    pub log_size_max_bytes: u64,
    /// Size of the committed entries kept behind the last snapshot, for `verify` and the audit.
    #[serde(default = "history_size_max_bytes")]
    pub history_size_max_bytes: u64,
    /// Certificates and key.
    pub tls: TlsFiles,
    /// Tokens of operators.
    pub operators: OperatorsConfig,
    /// The console's own address, for the team.
    pub console: Option<ConsoleConfig>,
    /// Tokens of channels.
    #[serde(default)]
    pub channels: ChannelsConfig,
    /// Members and regions.
    pub cluster: ClusterConfig,
    /// Settings of the rebalancing policy.
    #[serde(default)]
    pub policy: PolicyConfig,
    /// Limit of the payment provider.
    #[serde(default)]
    pub payments: ProviderLimitConfig,
    /// Logs.
    #[serde(default)]
    pub log: LogConfig,
}

/// `[tls]`: PEM files. Read again when they change.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TlsFiles {
    /// Certificates of the cluster's authority.
    pub ca_file: PathBuf,
    /// This arbiter's certificate, followed by its intermediates.
    pub certificate_file: PathBuf,
    /// Private key of the certificate. Must not be readable by other users.
    pub key_file: PathBuf,
}

/// `[operators]`
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OperatorsConfig {
    /// File with a token for shared use. The audit calls its users `operator`.
    pub token_file: Option<PathBuf>,
    /// Personal tokens.
    #[serde(default)]
    pub tokens: Vec<OperatorTokenConfig>,
    /// File with a token that allows only `GET /metrics`, for Prometheus.
    pub reader_token_file: Option<PathBuf>,
}

/// `[[operators.tokens]]`
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OperatorTokenConfig {
    /// The operator's name in the audit.
    pub name: String,
    /// SHA-256 of the token in hexadecimal (`printf %s TOKEN | sha256sum`). Reading the
    /// configuration does not reveal the token.
    pub token_sha256: String,
    /// What the operator may do: `admin`, `programme`, `finance` or `box_office`. Default: `admin`.
    /// A change needs a restart, which also ends the console's sessions.
    #[serde(default)]
    pub role: OperatorRole,
}

/// `[console]`: a public port with only the console. It takes passkeys, and no tokens.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConsoleConfig {
    /// The address in the browser, the same at all arbiters. Passkeys belong to its host name.
    /// `http://localhost:PORT` marks a local cluster: plain HTTP, and links without a passkey.
    pub url: Url,
    /// Address of the port.
    pub listen: SocketAddr,
    /// Public certificate for `url`, followed by its intermediates. Read again when it changes. It
    /// may arrive after the start.
    pub certificate_file: Option<PathBuf>,
    /// Private key of the certificate. Must not be readable by other users.
    pub key_file: Option<PathBuf>,
    /// Networks of proxies, whose connections must begin with the PROXY protocol.
    #[serde(default)]
    pub trusted_proxies: Vec<IpNet>,
}

impl ConsoleConfig {
    /// `url` as browsers name it in `Origin`.
    pub(crate) fn origin(&self) -> String {
        self.url.origin().ascii_serialization()
    }

    pub(crate) fn is_local(&self) -> bool {
        self.url.scheme() == "http"
    }

    fn check(&self) -> Result<(), InvalidField> {
        let is_origin = matches!(self.url.scheme(), "http" | "https")
            && self.url.domain().is_some()
            && self.url.as_str() == format!("{}/", self.origin());
        let is_loopback = self.url.domain() == Some("localhost") && self.listen.ip().is_loopback();
        let files = [&self.certificate_file, &self.key_file];
        check_rules([
            (is_origin, "console.url", "must be like https://office.example.org, without a path"),
            (
                is_loopback || !self.is_local(),
                "console.url",
                "needs https, unless it is at localhost and console.listen is on loopback",
            ),
            (
                files.iter().all(|file| file.is_none() == self.is_local()),
                "console.certificate_file",
                "and console.key_file must be set with https, and only then",
            ),
        ])
    }
}

/// `[channels]`: read again when the file changes. Must be the same at all arbiters.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChannelsConfig {
    /// Tokens with which channels take and return tickets.
    #[serde(default)]
    pub tokens: Vec<ChannelTokenConfig>,
}

/// `[[channels.tokens]]`
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChannelTokenConfig {
    /// The channel. It may have several tokens.
    pub name: ChannelId,
    /// SHA-256 of the token in hexadecimal, as `ops channel add` prints it.
    pub token_sha256: String,
}

/// `[cluster]`
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClusterConfig {
    /// Starts with an empty log and waits to be added to an existing cluster.
    #[serde(default)]
    pub join: bool,
    /// The first members. For an arbiter that joins: the present members.
    pub members: Vec<MemberConfig>,
    /// The first regions. Later ones are added by operators.
    #[serde(default)]
    pub regions: Vec<RegionId>,
}

/// `[[cluster.members]]`
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MemberConfig {
    /// Raft id.
    pub id: u64,
    /// Base URL of its `peer_listen` port.
    pub peer_url: Url,
    /// Base URL of its `operator_listen` port.
    pub operator_url: Url,
}

/// `[policy]`. The protocol defines the defaults.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PolicyConfig {
    /// Interval between two reports of a region.
    pub heartbeat_ms: Option<u64>,
    /// How long a region should be able to sell without the arbiters.
    pub autonomy_target_ms: Option<u64>,
    /// Tickets that an allocator decides in one batch.
    pub batch: Option<u32>,
    /// Replaces `batch` for tiers with numbered seats. With more, a region without contact has more
    /// seats to sell, but buyers who come together get less equal seats.
    pub seat_batch: Option<u32>,
    /// Weight of a region without any demand.
    pub weight_floor: Option<u32>,
    /// Period for which demand is estimated.
    pub horizon_ms: Option<u64>,
    /// Round trip between a region and the arbiters.
    pub round_trip_ms: Option<u64>,
    /// Deviation from its target at which a region's tickets stay where they are.
    pub tolerance_percent: Option<u64>,
    /// Pause after a region has received or returned tickets.
    pub cooldown_ms: Option<u64>,
}

/// `[payments]`
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProviderLimitConfig {
    /// Calls per second that the payment provider accepts from all regions together. The arbiters
    /// divide them between the regions. No limit by default. Must be the same at all arbiters.
    pub calls_per_s: Option<u32>,
    /// How many of `calls_per_s` one route of the provider's API accepts. Default: a quarter, and
    /// at least 25.
    pub endpoint_calls_per_s: Option<u32>,
}

impl ProviderLimitConfig {
    fn endpoint_permille(&self) -> Option<u32> {
        let calls = self.calls_per_s?;
        let endpoint = self.endpoint_calls_per_s.unwrap_or(default_endpoint_calls_per_s(calls));
        endpoint.min(calls).saturating_mul(1_000).checked_div(calls)
    }
}

fn tick_ms() -> u64 {
    100
}
fn log_size_max_bytes() -> u64 {
    crate::limits::LOG_SIZE_MAX_BYTES
}
fn history_size_max_bytes() -> u64 {
    HISTORY_SIZE_DEFAULT_BYTES
}

impl ServerConfig for Config {
    const ENV_PREFIX: &'static str = "BOXOFFICE_ARBITER_";
    const REFUSED_PREFIX: Option<&'static str> = Some("BOXOFFICE_");

    fn paths(&mut self) -> Vec<&mut PathBuf> {
        let TlsFiles { ca_file, certificate_file, key_file } = &mut self.tls;
        let mut paths = vec![&mut self.data_dir, ca_file, certificate_file, key_file];
        paths.extend(&mut self.operators.token_file);
        paths.extend(&mut self.operators.reader_token_file);
        if let Some(ConsoleConfig { certificate_file, key_file, .. }) = &mut self.console {
            paths.extend(certificate_file.iter_mut().chain(key_file));
        }
        paths
    }

    fn log(&self) -> &LogConfig {
        &self.log
    }

    fn certificate_files(&self) -> Vec<PathBuf> {
        let mut files = vec![self.tls.certificate_file.clone(), self.tls.ca_file.clone()];
        files.extend(self.console.as_ref().and_then(|console| console.certificate_file.clone()));
        files
    }
}

impl Checked for Config {
    fn check(&self) -> Result<(), InvalidField> {
        let ClusterConfig { join, members, regions } = &self.cluster;
        let ids = members.iter().map(|member| member.id).collect::<BTreeSet<_>>();
        let ids_are_unique = ids.len() == members.len() && !ids.contains(&0);
        let mut urls = members.iter().flat_map(|member| [&member.peer_url, &member.operator_url]);
        let urls_are_https = urls.all(|url| url.scheme() == "https" && url.has_host());
        let is_region_name = |region: &RegionId| region.as_str() != POOL;
        let heartbeat_ms = self.policy.heartbeat_ms.unwrap_or(1_000);
        let heartbeats_ms = 50..=arbiter_api::limits::WAIT_MS_MAX;
        check_rules([
            (self.id > 0, "id", "must be at least 1"),
            ((10..=10_000).contains(&self.tick_ms), "tick_ms", "must be between 10 and 10000"),
            (self.log_size_max_bytes >= 10_000, "log_size_max_bytes", "must be at least 10000"),
            (ids_are_unique, "cluster.members", "must have different ids, each at least 1"),
            (
                *join || ids.contains(&self.id),
                "cluster.members",
                "must name this arbiter itself, unless cluster.join = true",
            ),
            (urls_are_https, "cluster.members", "must have https addresses"),
            (
                regions.iter().all(is_region_name),
                "cluster.regions",
                "must not name a region `pool`",
            ),
            (
                heartbeats_ms.contains(&heartbeat_ms),
                "policy.heartbeat_ms",
                "must be between 50 and 10000",
            ),
            (self.policy.batch != Some(0), "policy.batch", "must be at least 1"),
            (self.policy.seat_batch != Some(0), "policy.seat_batch", "must be at least 1"),
            (
                self.payments.calls_per_s.is_none_or(|calls| (1..=1_000_000).contains(&calls)),
                "payments.calls_per_s",
                "must be between 1 and 1000000",
            ),
            (
                self.payments
                    .endpoint_calls_per_s
                    .is_none_or(|calls| calls > 0 && self.payments.calls_per_s.is_some()),
                "payments.endpoint_calls_per_s",
                "must be at least 1, and needs payments.calls_per_s",
            ),
        ])?;
        self.console.iter().try_for_each(ConsoleConfig::check)?;
        self.log.check()
    }
}

impl Config {
    /// Reads the file and the `BOXOFFICE_ARBITER_…` variables.
    ///
    /// # Errors
    /// [`ConfigError`]
    pub fn load(file: &Path) -> Result<Self, ConfigError> {
        config::load(file)
    }

    /// Raft ids of the first members.
    pub(crate) fn voters(&self) -> Vec<u64> {
        self.cluster.members.iter().map(|member| member.id).collect()
    }

    /// File of the log.
    pub fn log_file(&self) -> PathBuf {
        self.data_dir.join(LOG_FILE)
    }

    /// The configuration of the node's thread.
    pub fn node(&self) -> ArbiterNodeConfig {
        let plain = |url: &Url| url.as_str().trim_end_matches('/').to_owned();
        let address = |member: &MemberConfig| {
            (
                member.id,
                MemberAddress {
                    peer_url: plain(&member.peer_url),
                    operator_url: plain(&member.operator_url),
                },
            )
        };
        let members = self.cluster.members.iter().map(address).collect::<BTreeMap<_, _>>();
        ArbiterNodeConfig {
            raft: RaftSettings {
                log_size_max_bytes: self.log_size_max_bytes,
                ..RaftSettings::new(self.id)
            },
            tick: Duration::from_millis(self.tick_ms),
            policy: self.policy.policy(),
            provider_calls_per_s: self.payments.calls_per_s,
            provider_endpoint_permille: self.payments.endpoint_permille(),
            bootstrap: ClusterBootstrap { members, regions: self.cluster.regions.clone() },
        }
    }
}

impl PolicyConfig {
    fn policy(&self) -> RebalancingPolicy {
        let usual = RebalancingPolicy::default();
        RebalancingPolicy {
            batch: self.batch.map_or(usual.batch, Tickets::from_u32),
            seat_batch: self.seat_batch.map_or(usual.seat_batch, Tickets::from_u32),
            weight_floor: self.weight_floor.map_or(usual.weight_floor, Tickets::from_u32),
            horizon_ms: self.horizon_ms.unwrap_or(usual.horizon_ms),
            heartbeat_ms: self.heartbeat_ms.unwrap_or(usual.heartbeat_ms),
            round_trip_ms: self.round_trip_ms.unwrap_or(usual.round_trip_ms),
            autonomy_target_ms: self.autonomy_target_ms.unwrap_or(usual.autonomy_target_ms),
            tolerance_percent: self.tolerance_percent.unwrap_or(usual.tolerance_percent),
            cooldown_ms: self.cooldown_ms.unwrap_or(usual.cooldown_ms),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GOOD: &str = r#"
        id = 1
        data_dir = "arbiter-1"
        peer_listen = "127.0.21.1:7400"
        operator_listen = "127.0.21.1:9080"
        [tls]
        ca_file = "ca.pem"
        certificate_file = "arbiter-1.pem"
        key_file = "arbiter-1-key.pem"
        [operators]
        token_file = "token"
        [cluster]
        regions = ["east", "west"]
        [[cluster.members]]
        id = 1
        peer_url = "https://127.0.21.1:7400"
        operator_url = "https://127.0.21.1:9080"
    "#;

    #[test]
    fn missing_keys_have_their_defaults() {
        let config = config::parse::<Config>(GOOD, Path::new("file")).unwrap();
        assert_eq!((config.tick_ms, config.voters()), (100, vec![1]));
        assert_eq!(config.node().policy, RebalancingPolicy::default());
        assert_eq!(config.node().bootstrap.members[&1].peer_url, "https://127.0.21.1:7400");
    }

    #[test]
    fn the_example_of_the_package_is_valid() {
        let example = include_str!("../../packages/quota-arbiter.example.toml");
        let config = config::parse::<Config>(example, Path::new("config.toml")).unwrap();
        assert_eq!(config.voters(), [1, 2, 3]);
    }

    #[test]
    fn errors_name_the_key() {
        let refused = |from: &str, to: &str| {
            let text = GOOD.replace(from, to);
            assert_ne!(text, GOOD);
            config::parse::<Config>(&text, Path::new("file")).unwrap_err().to_string()
        };
        assert!(refused("id = 1\n", "id = 0\n").contains("`id`"));
        assert!(refused("ca_file = \"ca.pem\"", "").contains("`tls.ca_file`"));
        assert!(refused("\"west\"", "\"pool\"").contains("`cluster.regions`"));
        assert!(
            refused("members]]\n        id = 1", "members]]\n        id = 2")
                .contains("`cluster.members`")
        );
        assert!(
            refused("https://127.0.21.1:9080", "http://127.0.21.1:9080")
                .contains("`cluster.members`")
        );
        assert!(
            refused("[cluster]", "[policy]\nheartbeat_ms = 1\n[cluster]")
                .contains("`policy.heartbeat_ms`")
        );
        assert!(refused("[cluster]", "[policies]\n[cluster]").contains("policies"));
        for (url, listen, key) in [
            ("http://localhost:9181", "0.0.0.0:9181", "`console.url`"),
            ("http://office.example.org", "127.0.0.1:80", "`console.url`"),
            ("https://192.0.2.1", "0.0.0.0:443", "`console.url`"),
            ("https://example.org/office", "0.0.0.0:443", "`console.url`"),
            ("https://office.example.org", "0.0.0.0:443", "`console.certificate_file`"),
        ] {
            let table = format!("[console]\nurl = '{url}'\nlisten = '{listen}'\n[cluster]");
            assert!(refused("[cluster]", &table).contains(key), "{url}");
        }
    }
}
