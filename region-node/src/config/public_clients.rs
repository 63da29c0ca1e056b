//! `[public.tls.clients]` of the node configuration: limits per client, and the proxies that may
//! name a client.

use common::config::check_rules;
use common_api::{Checked, InvalidField};
use http::HeaderName;
use ipnet::IpNet;
use serde::Deserialize;

use crate::limits;

/// `[public.tls.clients]`: a client is one IPv4 address or one IPv6 /56. Each node counts alone.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct ClientsConfig {
    /// Open connections per client, silent ones included; more are closed.
    pub(crate) connections_max: u32,
    /// Requests per client in 10 s; more get `429`.
    pub(crate) requests_per_10s: u32,
    /// New and renewed sessions per client in 10 minutes; more get `429`, other requests do not.
    pub(crate) sessions_per_10min: u32,
    /// Networks to which these limits do not apply.
    pub(crate) unlimited_networks: Vec<IpNet>,
    /// Networks of CDNs, caches and balancers in front of the TLS port. Only these may name a
    /// client's address there.
    pub(crate) trusted_proxies: Vec<IpNet>,
    /// Header in which `trusted_proxies` name the client. Default: `X-Forwarded-For`, and none with
    /// `proxy_protocol`.
    pub(crate) address_header: Option<String>,
    /// Connections from `trusted_proxies` begin with the PROXY protocol, version 1 or 2.
    pub(crate) proxy_protocol: bool,
}

impl Default for ClientsConfig {
    fn default() -> Self {
        Self {
            connections_max: limits::CLIENT_CONNECTIONS_MAX,
            requests_per_10s: limits::CLIENT_REQUESTS_PER_10S,
            sessions_per_10min: limits::CLIENT_SESSIONS_PER_10MIN,
            unlimited_networks: Vec::new(),
            trusted_proxies: Vec::new(),
            address_header: None,
            proxy_protocol: false,
        }
    }
}

impl ClientsConfig {
    /// Header in which trusted proxies name the client.
    pub(crate) fn address_header(&self) -> Option<HeaderName> {
        let default = (!self.proxy_protocol).then_some("x-forwarded-for");
        self.address_header.as_deref().or(default)?.parse().ok()
    }
}

impl Checked for ClientsConfig {
    fn check(&self) -> Result<(), InvalidField> {
        let limits = [
            ("public.tls.clients.connections_max", self.connections_max),
            ("public.tls.clients.requests_per_10s", self.requests_per_10s),
            ("public.tls.clients.sessions_per_10min", self.sessions_per_10min),
        ];
        check_rules(limits.map(|(key, limit)| (limit > 0, key, "must be at least 1")))?;

        let names_clients = self.proxy_protocol || self.address_header.is_some();
        check_rules([
            (
                self.address_header.is_none() || self.address_header().is_some(),
                "public.tls.clients.address_header",
                "must be the name of a header",
            ),
            (
                !names_clients || !self.trusted_proxies.is_empty(),
                "public.tls.clients.trusted_proxies",
                "must name the proxies that send address_header or the PROXY protocol",
            ),
        ])
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_bad_value_is_named_by_its_key() {
        assert!(ClientsConfig::default().check().is_ok());
        for (keys, named) in [
            (json!({"requests_per_10s": 0}), "clients.requests_per_10s"),
            (json!({"address_header": "two words"}), "clients.address_header"),
            (json!({"address_header": "CF-Connecting-IP"}), "clients.trusted_proxies"),
            (json!({"proxy_protocol": true}), "clients.trusted_proxies"),
        ] {
            let config: ClientsConfig = serde_json::from_value(keys).unwrap();
            let error = config.check().unwrap_err().to_string();
            assert!(error.contains(named), "{error}");
        }
    }
}
