//! `[public]` of the node configuration: the HTTP interface for buyers, and its limits.

use common::config::check_rules;
use common::connections::ConnectionLimits;
use common_api::{Checked, InvalidField};
use http::HeaderValue;
use ipnet::IpNet;
use jiff::tz::TimeZone;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use std::net::SocketAddr;
use url::Url;

use super::public_tls::PublicTlsConfig;
use crate::limits;

/// `[public]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PublicConfig {
    /// Address to listen on.
    pub listen: SocketAddr,
    /// Address of the shop for browsers and in mails: the name that all regions share, which has
    /// the cookies and outlives a region. With `https` the cookies are `Secure`.
    pub base_url: Url,
    /// Networks of HAProxy and of other regions' nodes, which forward requests of many clients. The
    /// number of their connections is not limited, here and at the peer port. Only their
    /// `X-Forwarded-For` counts. Default: loopback and private networks.
    #[serde(default = "private_networks")]
    pub trusted_proxies: Vec<IpNet>,
    /// Origins whose pages may send requests with a bearer token, such as
    /// `https://tickets.example`.
    #[serde(default, deserialize_with = "origins")]
    pub allowed_origins: Vec<HeaderValue>,
    /// Zone of concerts without their own, such as `Europe/Amsterdam`. Default: the machine's.
    #[serde(default = "TimeZone::system", deserialize_with = "time_zone")]
    pub time_zone: TimeZone,
    /// After SIGTERM, `/readyz` and `/servingz` fail and all requests are still served for this
    /// long, so that a balancer can drop the node first.
    #[serde(default)]
    pub stop_delay_ms: u64,
    /// How long a connection waits for its client. Set it above the idle time of a balancer that
    /// connects to the node.
    #[serde(default = "idle_timeout_ms")]
    pub idle_timeout_ms: u64,
    /// Limits of connections and requests.
    #[serde(default)]
    pub limits: PublicLimits,
    /// A second port, at which the node itself ends TLS and speaks HTTP/2. `public.listen` stays
    /// plain, for health checks and proxies.
    pub tls: Option<PublicTlsConfig>,
}

fn time_zone<'de, D: Deserializer<'de>>(deserializer: D) -> Result<TimeZone, D::Error> {
    let name = String::deserialize(deserializer)?;
    TimeZone::get(&name).map_err(D::Error::custom)
}

fn idle_timeout_ms() -> u64 {
    15_000
}

fn private_networks() -> Vec<IpNet> {
    let networks =
        ["127.0.0.0/8", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "::1/128", "fc00::/7"];
    networks.map(|network| network.parse().expect("a valid network")).into()
}

impl Checked for PublicConfig {
    fn check(&self) -> Result<(), InvalidField> {
        check_rules([
            (self.stop_delay_ms <= 600_000, "public.stop_delay_ms", "must be at most 600000"),
            (
                (1_000..=7_200_000).contains(&self.idle_timeout_ms),
                "public.idle_timeout_ms",
                "must be between 1000 and 7200000",
            ),
            (
                self.tls.is_none() || self.base_url.scheme() == "https",
                "public.base_url",
                "must be an https address with `public.tls`",
            ),
            (
                self.tls.as_ref().is_none_or(|tls| tls.listen != self.listen),
                "public.tls.listen",
                "must differ from `public.listen`, which stays plain",
            ),
        ])?;
        self.tls.as_ref().map_or(Ok(()), Checked::check)?;
        self.limits.check()
    }
}

impl PublicConfig {
    /// Limits for the connections of this interface.
    pub(crate) fn connections(&self) -> ConnectionLimits {
        let before_tls = self.tls.iter().flat_map(|tls| &tls.clients.trusted_proxies);
        ConnectionLimits {
            total_max: self.limits.connections_max,
            per_network_max: self.limits.connections_per_network_max,
            trusted_networks: self.trusted_proxies.iter().chain(before_tls).copied().collect(),
        }
    }
}

/// `[public.limits]`: limits of concurrent use. The defaults suit a machine with 4 GB of memory.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct PublicLimits {
    /// Open connections, at `public.listen` and `public.tls` together.
    pub connections_max: usize,
    /// Open connections of one client network (an IPv4 address or IPv6 /56) that is not trusted.
    pub connections_per_network_max: usize,
    /// Requests in progress. Divided among joins, polls, payments and others.
    pub requests_max: usize,
    /// Open event streams.
    pub event_streams_max: usize,
    /// Requests in progress that are forwarded to one other region.
    pub forwards_per_region_max: usize,
}

impl Checked for PublicLimits {
    fn check(&self) -> Result<(), InvalidField> {
        let limits = [
            ("public.limits.connections_max", self.connections_max),
            ("public.limits.connections_per_network_max", self.connections_per_network_max),
            ("public.limits.requests_max", self.requests_max),
            ("public.limits.event_streams_max", self.event_streams_max),
            ("public.limits.forwards_per_region_max", self.forwards_per_region_max),
        ];
        check_rules(limits.map(|(key, limit)| (limit > 0, key, "must be at least 1")))
    }
}

impl Default for PublicLimits {
    fn default() -> Self {
        Self {
            connections_max: limits::CONNECTIONS_MAX,
            connections_per_network_max: limits::CONNECTIONS_PER_NETWORK_MAX,
            requests_max: limits::REQUESTS_MAX,
            event_streams_max: limits::EVENT_STREAMS_MAX,
            forwards_per_region_max: limits::FORWARDS_PER_REGION_MAX,
        }
    }
}

/// For `deserialize_with`: parses origins in the form that browsers send.
fn origins<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<HeaderValue>, D::Error> {
    let origin = |text: &String| {
        let exact = Url::parse(text)
            .is_ok_and(|url| url.has_host() && url.origin().ascii_serialization() == *text);
        let value = HeaderValue::from_str(text).ok().filter(|_| exact);
        value.ok_or_else(|| {
            D::Error::custom(format!("{text:?} is no origin such as https://tickets.example"))
        })
    };
    Vec::<String>::deserialize(deserializer)?.iter().map(origin).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_origin_is_written_as_browsers_send_it() {
        let read =
            |text: &str| origins(serde_json::json!([text])).map(|origins| origins[0].clone());
        for good in ["https://tickets.example", "http://127.0.0.1:8080"] {
            assert_eq!(read(good).unwrap(), good);
        }
        for bad in [
            "*",
            "null",
            "",
            "tickets.example",
            "https://tickets.example/",
            "https://tickets.example:443",
            "file:///",
        ] {
            assert!(read(bad).is_err(), "{bad}");
        }
    }
}
