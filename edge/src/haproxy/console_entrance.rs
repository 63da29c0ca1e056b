//! The frontend that shares the buyers' port with the console, by the name in a TLS handshake.
//!
//! HAProxy never has the console's key. It cannot end TLS for only some names of a port, so buyers
//! go on to the frontend `public` through a socket, behind the PROXY protocol.

use std::net::SocketAddr;

use super::HaproxyConfig;
use super::file::CLIENT_TABLES;
use crate::config::RegionConfig;
use crate::config::haproxy::ConsoleRoute;
use crate::limits::{HAPROXY_ENTRANCE_IDLE_S, HAPROXY_SLOW_CLIENT_S};

/// Begins the names of the entrance's own tables. In shared ones a buyer would count twice.
const TABLE_PREFIX: &str = "entrance_";

impl HaproxyConfig {
    /// The socket of the frontend `public`. Its name is unique on a machine, like a port.
    pub(super) fn shop_socket(&self, region: &RegionConfig) -> String {
        let address = region.addresses.first().map(ToString::to_string).unwrap_or_default();
        format!("abns@boxoffice-{}-{}", address.replace(':', "."), self.port)
    }

    pub(super) fn entrance_section(
        &self,
        ConsoleRoute { name, address }: &ConsoleRoute,
        region: &RegionConfig,
        regions: &[RegionConfig],
    ) -> String {
        let bind = |at| {
            format!("    bind {} tcp-ut {HAPROXY_SLOW_CLIENT_S}s\n", SocketAddr::new(at, self.port))
        };
        let binds: String = region.addresses.iter().copied().map(bind).collect();
        let rules = self.connection_rules(region, regions, TABLE_PREFIX);
        let tables = CLIENT_TABLES.replace("backend ", &format!("backend {TABLE_PREFIX}"));
        format!(
            "
defaults
    mode tcp
    timeout connect 1s
    timeout client {HAPROXY_ENTRANCE_IDLE_S}s
    timeout server {HAPROXY_ENTRANCE_IDLE_S}s
    timeout client-fin {HAPROXY_SLOW_CLIENT_S}s

frontend entrance
    maxconn {}
{binds}{rules}    tcp-request inspect-delay {HAPROXY_SLOW_CLIENT_S}s
    tcp-request content accept if {{ req.ssl_hello_type 1 }}
    tcp-request content reject
    use_backend console if {{ req.ssl_sni -i {name} }}
    default_backend shop

backend console
    server arbiter {address} send-proxy-v2

backend shop
    server public {} send-proxy-v2
{tables}",
            self.connections_max,
            self.shop_socket(region),
        )
    }
}
