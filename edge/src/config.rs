//! The edge's configuration: a TOML file, overridden by `BOXOFFICE_EDGE_…` variables (see
//! [`common::config`]).
//!
//! Checks that need several keys or other files are in `AnswerSnapshot::build`.

#![warn(missing_docs)]

pub(crate) mod haproxy;
pub(crate) mod proxy;

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use common::config::{self, ConfigError, ServerConfig, check_rules};
use common::logging::LogConfig;
use common::tls::AdminTls;
use common_api::{Checked, InvalidField};
use serde::{Deserialize, Serialize};

use crate::limits::UDP_ANSWER_PLAIN_BYTES;

/// Name in `geo.databases` for the country database inside the program.
pub(crate) const BUILT_IN_DATABASE: &str = "built-in";

/// Configuration of one edge.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct EdgeSettings {
    /// Addresses served over UDP and TCP.
    pub listen: Vec<SocketAddr>,
    /// Address of the admin port.
    pub admin: SocketAddr,
    /// Certificate of the admin port. Needed unless it is on loopback.
    #[serde(default)]
    pub admin_tls: Option<AdminTls>,
    /// File with the bearer token for writes through the admin port. Without it only this machine
    /// may write.
    #[serde(default)]
    pub admin_token_file: Option<PathBuf>,
    /// Folder with the operator's drains, which outlast a restart.
    pub state_folder: PathBuf,
    /// UDP sockets per address, each with its own thread; 0: one per core.
    #[serde(default)]
    pub udp_threads: usize,
    /// DNS servers that look up the names in this file; by default those of the system.
    #[serde(default)]
    pub resolvers: Vec<SocketAddr>,
    /// The served zone.
    pub zone: ZoneConfig,
    /// Limits and options of answers.
    #[serde(default)]
    pub answers: AnswerConfig,
    /// Limits of DNS over TCP.
    #[serde(default)]
    pub tcp: DnsTcpConfig,
    /// Geo databases.
    #[serde(default)]
    pub geo: GeoDatabaseConfig,
    /// Preferences between regions.
    #[serde(default)]
    pub choice: RoutingConfig,
    /// Health checks.
    #[serde(default)]
    pub health: HealthCheckConfig,
    /// Moving buyers away from full regions.
    #[serde(default)]
    pub spill: SpilloverConfig,
    /// The regions.
    #[serde(rename = "region")]
    pub regions: Vec<RegionConfig>,
    /// HAProxy in front of each region's nodes.
    #[serde(default)]
    pub haproxy: haproxy::HaproxyConfig,
    /// Logs.
    #[serde(default)]
    pub log: LogConfig,
}

/// The zone and its fixed records.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct ZoneConfig {
    /// Domain name of the zone.
    pub name: String,
    /// Names that are answered with the chosen region's addresses; the zone's own name when empty.
    #[serde(default)]
    pub sale_names: Vec<String>,
    /// Also serve `<region>.<zone>` with that region's addresses, whatever its health.
    #[serde(default = "yes")]
    pub region_names: bool,
    /// Name servers of the zone.
    pub nameservers: Vec<NameserverConfig>,
    /// Mailbox of the responsible person, as a domain name.
    pub contact: String,
    /// SOA serial.
    #[serde(default = "one")]
    pub serial: u32,
    /// SOA refresh, retry and expire, in seconds.
    #[serde(default = "soa_times_s")]
    pub times_s: [u32; 3],
    /// Time to live of negative answers, in seconds (RFC 2308).
    #[serde(default = "negative_ttl_s")]
    pub negative_ttl_s: u32,
    /// Time to live of fixed records, in seconds.
    #[serde(default = "static_ttl_s")]
    pub ttl_s: u32,
    /// HTTPS records for the sale's names, with the chosen region's addresses as hints.
    #[serde(default)]
    pub https: Option<HttpsRecordConfig>,
    /// Fixed records.
    #[serde(default, rename = "record")]
    pub records: Vec<ZoneRecordConfig>,
}

/// One name server of the zone.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct NameserverConfig {
    /// Domain name of the server.
    pub name: String,
    /// Addresses of the server; required when its name lies in the zone.
    #[serde(default)]
    pub addresses: Vec<IpAddr>,
}

/// Service binding of the sale's names (RFC 9460).
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct HttpsRecordConfig {
    /// ALPN protocol names, preferred ones first.
    pub alpn: Vec<String>,
    /// Port, when it is not 443.
    #[serde(default)]
    pub port: Option<u16>,
}

/// One fixed record in presentation format.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct ZoneRecordConfig {
    /// Owner: absolute with a final dot, otherwise below the zone; `@` is the zone itself.
    pub name: String,
    /// Mnemonic of the type, such as `MX`.
    #[serde(rename = "type")]
    pub rtype: String,
    /// Time to live in seconds; the zone's when absent.
    #[serde(default)]
    pub ttl_s: Option<u32>,
    /// Content as in a zone file; names in it are absolute.
    pub data: String,
}

/// Limits and options of answers.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct AnswerConfig {
    /// Minimum time to live of a chosen address, in seconds.
    pub ttl_min_s: u32,
    /// Maximum, in seconds. In between, an answer lives until the earliest moment at which it could
    /// change.
    pub ttl_max_s: u32,
    /// Use the client subnets that resolvers send (RFC 7871).
    pub client_subnet: bool,
    /// Maximum size of a UDP answer, in bytes.
    pub udp_max_bytes: usize,
    /// Maximum size of a UDP answer to a client without a valid cookie, as a multiple of its
    /// query's size. Larger answers are truncated.
    pub amplification_max: f64,
    /// Server identifier for clients that ask for it (RFC 5001); none by default.
    pub nsid: Option<String>,
    /// Answer to `version.bind` and `version.server` in class CHAOS; refused by default.
    pub chaos_version: Option<String>,
    /// File with the secrets of server cookies (RFC 9018): one per line as 32 hexadecimal digits,
    /// newest first; the same for all edges of a zone. Without it each start makes a new secret.
    pub cookie_secret_file: Option<PathBuf>,
    /// Response-rate limit.
    pub rate: RateLimitConfig,
}

impl Default for AnswerConfig {
    fn default() -> Self {
        Self {
            ttl_min_s: 2,
            ttl_max_s: 30,
            client_subnet: true,
            udp_max_bytes: crate::limits::UDP_ANSWER_MAX_BYTES,
            amplification_max: 4.0,
            nsid: None,
            chaos_version: None,
            cookie_secret_file: None,
            rate: RateLimitConfig::default(),
        }
    }
}

/// Limit on UDP answers to one network, for clients without a valid cookie.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct RateLimitConfig {
    /// Answers of one kind per second to one network that are more than twice as large as their
    /// queries; 0: no limit. The largest resolvers ask 10,000 times a second while a region sends
    /// its buyers elsewhere. A victim whose network is forged gets at most as many answers of some
    /// 150 bytes: 15 Mbit/s.
    pub responses_per_s: u32,
    /// Errors per second to one network, whatever their size; more are dropped. 0: no limit.
    pub errors_per_s: u32,
    /// Over the limit every n-th answer is truncated, so that a real client asks again over TCP,
    /// and the others are dropped; 0: all are dropped.
    pub slip: u32,
    /// Networks without a limit (own resolvers, monitoring).
    pub exempt: Vec<ipnet::IpNet>,
}

impl Default for RateLimitConfig {
    fn default() -> Self {
        Self { responses_per_s: 10_000, errors_per_s: 20, slip: 1, exempt: Vec::new() }
    }
}

/// Limits of DNS over TCP.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct DnsTcpConfig {
    /// Open connections in total.
    pub connections_max: usize,
    /// Open connections of one IPv4 address or IPv6 /56. At the total limit, each new connection
    /// closes an idle one.
    pub connections_per_client_max: usize,
    /// A connection without a query for this time is closed, in milliseconds.
    pub idle_ms: u64,
    /// Maximum time to receive one query or to send its answer, in milliseconds.
    pub transfer_ms: u64,
    /// Queries per connection; then it is closed.
    pub queries_max: u32,
}

impl Default for DnsTcpConfig {
    fn default() -> Self {
        Self {
            connections_max: 4096,
            connections_per_client_max: 256,
            idle_ms: 10_000,
            transfer_ms: 3_000,
            queries_max: 100_000,
        }
    }
}

/// Geo databases in MaxMind DB format.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct GeoDatabaseConfig {
    /// Database files. Each property of a network comes from the first file that knows it (for
    /// example: a country file, then an AS number file). `"built-in"` is the country database
    /// inside the program.
    pub databases: Vec<PathBuf>,
}

/// Preferences between regions.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct RoutingConfig {
    /// Regions at most this much farther away than the nearest count as equally near, in
    /// kilometres; weights decide between them.
    pub tie_km: f64,
    /// Seed that assigns client networks to equally near regions; the same for all edges.
    pub sticky_seed: u64,
    /// Preferred regions by country (ISO 3166-1 alpha-2).
    pub countries: BTreeMap<String, Vec<String>>,
    /// Preferred regions by continent (AF, AN, AS, EU, NA, OC, SA).
    pub continents: BTreeMap<String, Vec<String>>,
    /// Preferred regions by network; the longest matching prefix counts.
    #[serde(rename = "override")]
    pub overrides: Vec<NetworkOverrideConfig>,
}

impl Default for RoutingConfig {
    fn default() -> Self {
        Self {
            tie_km: 100.0,
            sticky_seed: 0,
            countries: BTreeMap::new(),
            continents: BTreeMap::new(),
            overrides: Vec::new(),
        }
    }
}

/// Preferred regions of one network.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct NetworkOverrideConfig {
    /// The network.
    pub network: ipnet::IpNet,
    /// Names of regions, preferred ones first.
    pub regions: Vec<String>,
}

/// Health checks and their thresholds.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct HealthCheckConfig {
    /// Time between two checks of a region, in milliseconds.
    pub interval_ms: u64,
    /// Time for an answer to a check, in milliseconds. A success still counts up to 7 s later.
    pub timeout_ms: u64,
    /// Successful checks in a row until a region that is down counts as up.
    pub up_after: u32,
    /// Failed checks until a region that is up counts as down.
    pub down_after: u32,
    /// Successful checks in a row that reset the count of failed ones.
    pub ok_after: u32,
    /// Time until a load report expires, in milliseconds.
    pub report_life_ms: u64,
    /// CA certificates (PEM) for regions whose admin ports use TLS.
    pub ca_file: Option<PathBuf>,
}

impl Default for HealthCheckConfig {
    fn default() -> Self {
        Self {
            interval_ms: 1_000,
            timeout_ms: 900,
            up_after: 20,
            down_after: 10,
            ok_after: 10,
            report_life_ms: 15_000,
            ca_file: None,
        }
    }
}

impl HealthCheckConfig {
    /// Time between two checks; at least 10 ms.
    pub(crate) fn interval(&self) -> Duration {
        Duration::from_millis(self.interval_ms.max(10))
    }

    /// Timeout of an answer; at least 10 ms.
    pub fn timeout(&self) -> Duration {
        Duration::from_millis(self.timeout_ms.max(10))
    }
}

/// Moving buyers away from regions that are full, sold out or down.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct SpilloverConfig {
    /// Time between two steps, in milliseconds. At least `ttl_min_s`, or a step is taken before the
    /// last one shows.
    pub step_ms: u64,
    /// Maximum share of a region's buyers that one step moves (0 to 1).
    pub step_share: f64,
    /// Load above which a region sends buyers away, as a share of its capacity (0 to 1).
    pub high_water: f64,
    /// Load up to which a region accepts buyers of others, as a share of its capacity (0 to 1).
    pub low_water: f64,
    /// Maximum share of a living region's buyers that goes elsewhere (0 to 1).
    pub share_max: f64,
}

impl Default for SpilloverConfig {
    fn default() -> Self {
        Self { step_ms: 5_000, step_share: 0.1, high_water: 0.9, low_water: 0.8, share_max: 0.9 }
    }
}

/// One region.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct RegionConfig {
    /// Name of the region: one DNS label.
    pub name: String,
    /// Addresses that buyers connect to.
    #[serde(default)]
    pub addresses: Vec<IpAddr>,
    /// Names whose addresses belong to `addresses`, as long as DNS says so.
    #[serde(default)]
    pub address_names: Vec<String>,
    /// Country of the region, for distances.
    #[serde(default)]
    pub country: Option<String>,
    /// Exact position in degrees: latitude, longitude.
    #[serde(default)]
    pub position: Option<[f64; 2]>,
    /// Factor on distances to this region: below 1 attracts buyers, above 1 repels them.
    #[serde(default = "bias")]
    pub bias: f64,
    /// Share of the buyers who are equally near to several regions, relative to the others'
    /// weights.
    #[serde(default = "one")]
    pub weight: u32,
    /// Autonomous system numbers whose customers prefer this region.
    #[serde(default)]
    pub asns: Vec<u32>,
    /// URL of the readiness check. Without it and `check_nodes`, the region always counts as up.
    #[serde(default)]
    pub ready_url: Option<String>,
    /// The region is up while any of `nodes` and `node_names` is ready, or `ready_url` succeeds.
    #[serde(default)]
    pub check_nodes: bool,
    /// URL of the region's status, for load and stock; without it only pushed reports count.
    #[serde(default)]
    pub status_url: Option<String>,
    /// Like `status_url`, for several nodes: the next is asked when one does not answer.
    #[serde(default)]
    pub status_urls: Vec<String>,
    /// File with the bearer token for the status.
    #[serde(default)]
    pub status_token_file: Option<PathBuf>,
    /// Joins per second that the region can handle, until it reports its own figure.
    #[serde(default)]
    pub capacity_per_s: Option<f64>,
    /// Addresses of the nodes behind HAProxy.
    #[serde(default)]
    pub nodes: Vec<SocketAddr>,
    /// Names with ports, as in `nodes.example:8080`, whose addresses belong to `nodes`.
    #[serde(default)]
    pub node_names: Vec<String>,
}

impl RegionConfig {
    /// URLs of which one must answer with success for the region to be up.
    pub(crate) fn ready_urls(&self) -> Vec<String> {
        let nodes = self.nodes.iter().filter(|_| self.check_nodes);
        nodes.map(|node| format!("http://{node}/readyz")).chain(self.ready_url.clone()).collect()
    }

    /// `status_url` and `status_urls`.
    pub(crate) fn all_status_urls(&self) -> Vec<String> {
        self.status_url.iter().chain(&self.status_urls).cloned().collect()
    }
}

/// The parts of `host:port`.
pub(crate) fn host_and_port(name: &str) -> Option<(&str, u16)> {
    let (host, port) = name.rsplit_once(':')?;
    Some((host, port.parse().ok()?))
}

fn yes() -> bool {
    true
}
fn one() -> u32 {
    1
}
fn bias() -> f64 {
    1.0
}
fn soa_times_s() -> [u32; 3] {
    [7_200, 900, 1_209_600]
}
fn negative_ttl_s() -> u32 {
    60
}
fn static_ttl_s() -> u32 {
    3_600
}

impl ServerConfig for EdgeSettings {
    const ENV_PREFIX: &'static str = "BOXOFFICE_EDGE_";
    const REFUSED_PREFIX: Option<&'static str> = Some("EDGE_");

    fn paths(&mut self) -> Vec<&mut PathBuf> {
        let mut paths = self.haproxy.paths();
        paths.push(&mut self.state_folder);
        paths.extend(&mut self.admin_token_file);
        paths.extend(self.admin_tls.iter_mut().flat_map(AdminTls::paths));
        let databases = self.geo.databases.iter_mut();
        paths.extend(databases.filter(|path| path.as_os_str() != BUILT_IN_DATABASE));
        paths.extend(&mut self.health.ca_file);
        paths.extend(&mut self.answers.cookie_secret_file);
        paths.extend(self.regions.iter_mut().flat_map(|region| &mut region.status_token_file));
        paths
    }

    fn log(&self) -> &LogConfig {
        &self.log
    }

    fn certificate_files(&self) -> Vec<PathBuf> {
        let admin = self.admin_tls.iter().filter_map(AdminTls::certificate_file);
        admin.chain(&self.haproxy.certificate).chain(&self.health.ca_file).cloned().collect()
    }
}

impl Checked for EdgeSettings {
    fn check(&self) -> Result<(), InvalidField> {
        let answers = &self.answers;
        let udp_bytes = UDP_ANSWER_PLAIN_BYTES..=4096;
        let is_nsid = |id: &String| (1..=32).contains(&id.len());
        let is_version = |version: &String| version.len() <= 64;
        let mut alpn = self.zone.https.iter().flat_map(|https| &https.alpn);
        let alpn_is_valid = alpn.all(|id| (1..=255).contains(&id.len()));
        check_rules([
            (!self.listen.is_empty(), "listen", "must name at least one address"),
            AdminTls::rule("admin_tls", self.admin_tls.as_ref(), self.admin),
            (
                answers.ttl_min_s <= answers.ttl_max_s,
                "answers.ttl_min_s",
                "must be at most answers.ttl_max_s",
            ),
            (answers.ttl_max_s <= 86_400, "answers.ttl_max_s", "must be at most 86400"),
            (
                udp_bytes.contains(&answers.udp_max_bytes),
                "answers.udp_max_bytes",
                "must be between 512 and 4096",
            ),
            // With less, a query with a cookie and NSID could get no answer even without records.
            (
                (2.5..=100.0).contains(&answers.amplification_max),
                "answers.amplification_max",
                "must be between 2.5 and 100",
            ),
            (
                answers.nsid.as_ref().is_none_or(is_nsid),
                "answers.nsid",
                "must have 1 to 32 characters",
            ),
            (
                answers.chaos_version.as_ref().is_none_or(is_version),
                "answers.chaos_version",
                "must have at most 64 characters",
            ),
            (alpn_is_valid, "zone.https.alpn", "must have ids of 1 to 255 characters"),
        ])?;
        self.log.check()
    }
}

impl EdgeSettings {
    /// Reads the file and the `BOXOFFICE_EDGE_…` variables.
    ///
    /// # Errors
    /// [`ConfigError`] with the key.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        config::load(path)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_that_are_listed_only_for_haproxy_are_not_checked() {
        let keys = serde_json::json!({ "name": "east", "nodes": ["127.0.0.1:8080"] });
        let mut region: RegionConfig = serde_json::from_value(keys).unwrap();
        assert!(region.ready_urls().is_empty());

        region.check_nodes = true;
        assert_eq!(region.ready_urls(), ["http://127.0.0.1:8080/readyz"]);
    }
}
