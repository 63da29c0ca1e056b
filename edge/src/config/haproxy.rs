//! HAProxy settings of the edge's configuration, with defaults that suit mobile carriers.
//!
//! Limits apply per client: one IPv4 address or one IPv6 /56. A mobile carrier has up to about
//! 5,000 customers behind one IPv4 address. If one in ten of them wants the same concert, 500
//! buyers share the address. Each has up to 4 connections, sends about 10 requests in the first 10
//! seconds, and needs one or two sessions. The three limits per client follow from that. They leave
//! one address 2 % of all connections and 1,000 guests in ten minutes.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use ipnet::IpNet;
use serde::{Deserialize, Serialize};

use super::{RegionConfig, host_and_port};

/// HAProxy's configuration cannot be written, or HAProxy refused something.
#[derive(Debug, thiserror::Error)]
pub enum HaproxyError {
    /// A setting has a bad value.
    #[error("{0}")]
    Value(String),
    /// The region is unknown or has no nodes.
    #[error("region {0:?} has no nodes configured")]
    NoNodes(String),
    /// HAProxy cannot be started, or its socket cannot be reached.
    #[error("{0}: {1}")]
    Io(String, std::io::Error),
    /// The program is not there.
    #[error("HAProxy is not installed: install version 2.6 or later (apt-get install haproxy)")]
    NotInstalled,
    /// HAProxy's own message.
    #[error("haproxy refused: {0}")]
    Refused(String),
}

/// `[haproxy.console]`: the console shares `port`. Its connections pass without their TLS ending.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct ConsoleRoute {
    /// The console's host name.
    pub name: String,
    /// `console.listen` of an arbiter, whose `console.trusted_proxies` must contain this machine.
    pub address: SocketAddr,
}

/// HAProxy settings.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct HaproxyConfig {
    /// Port for buyers on each of the region's addresses.
    pub port: u16,
    /// PEM file with the certificate chain, and with its key unless `certificate_key` is set.
    /// Without it buyers use plain HTTP.
    pub certificate: Option<PathBuf>,
    /// PEM file with the certificate's key. Needs the command `proxy`, or `region`.
    pub certificate_key: Option<PathBuf>,
    /// Host and port of an ACME client, which gets requests for `/.well-known/acme-challenge/`.
    pub acme_client: Option<String>,
    /// Port for plain HTTP that redirects to https. Default with a certificate: 80 if `port` is
    /// 443, otherwise none.
    pub redirect_port: Option<u16>,
    /// Account and group of the running HAProxy. Empty if root does not start it.
    pub user: String,
    /// Empty folder that becomes the root directory of the running HAProxy; only used with `user`.
    pub chroot: PathBuf,
    /// Syslog address and facility for refused and failed requests. Empty: no log.
    pub log: String,
    /// Open connections in total.
    pub connections_max: u32,
    /// Simultaneous requests per node; more wait in HAProxy's queue.
    pub node_requests_max: u32,
    /// Maximum time in the queue, in milliseconds; then `503`.
    pub queue_ms: u32,
    /// Open connections per client, silent ones included; more are closed.
    pub client_connections_max: u32,
    /// Requests per client in 10 s; more get `429`.
    pub client_requests_per_10s: u32,
    /// New and renewed sessions per client in 10 minutes; more get `429`, other requests do not.
    pub client_sessions_per_10min: u32,
    /// Networks of CDNs and load balancers in front of HAProxy. Only these may name a client's
    /// address.
    pub trusted_proxies: Vec<IpNet>,
    /// Header in which `trusted_proxies` name the client. Default: `X-Forwarded-For`, and none with
    /// `proxy_protocol`.
    pub client_address_header: Option<String>,
    /// Connections from `trusted_proxies` begin with the PROXY protocol, version 1 or 2.
    pub proxy_protocol: bool,
    /// A second name at `port`, for the console.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub console: Option<ConsoleRoute>,
    /// Port for other regions on each of the region's addresses. Without it, they call a node
    /// directly.
    pub peer_port: Option<u16>,
    /// Port of `peer_port.listen` of the nodes.
    pub node_peer_port: u16,
    /// Networks of other regions besides their configured addresses. Only other regions may connect
    /// to `peer_port`, and no limits per client apply to them.
    pub peer_networks: Vec<IpNet>,
    /// Time until a node that came back gets its full share of requests, in milliseconds.
    pub slow_start_ms: u32,
    /// HAProxy's stats socket, to read and set server modes.
    pub socket: Option<PathBuf>,
    /// Group that may use `socket`, for an edge under another account than HAProxy's.
    pub socket_group: Option<String>,
    /// Region of the HAProxy on this machine, which the running edge keeps in step.
    pub region: Option<String>,
    /// HAProxy's configuration file, which the running edge writes.
    pub file: Option<PathBuf>,
    /// Socket of HAProxy's master process (`haproxy -W -S …`), to reload the file.
    pub master_socket: Option<PathBuf>,
}

impl Default for HaproxyConfig {
    fn default() -> Self {
        Self {
            port: 8080,
            certificate: None,
            certificate_key: None,
            acme_client: None,
            redirect_port: None,
            // As in Debian's package.
            user: "haproxy".to_owned(),
            chroot: "/var/lib/haproxy".into(),
            log: "/dev/log local0".to_owned(),
            connections_max: 100_000,
            node_requests_max: 4_000,
            queue_ms: 2_000,
            client_connections_max: 2_000,
            client_requests_per_10s: 5_000,
            client_sessions_per_10min: 1_000,
            trusted_proxies: Vec::new(),
            client_address_header: None,
            proxy_protocol: false,
            console: None,
            peer_port: None,
            node_peer_port: 7400,
            peer_networks: Vec::new(),
            slow_start_ms: 20_000,
            socket: None,
            socket_group: None,
            region: None,
            file: None,
            master_socket: None,
        }
    }
}

impl HaproxyConfig {
    /// All paths in it.
    pub(super) fn paths(&mut self) -> Vec<&mut PathBuf> {
        let mut paths = vec![&mut self.chroot];
        paths.extend(&mut self.certificate);
        paths.extend(&mut self.certificate_key);
        paths.extend(&mut self.socket);
        paths.extend(&mut self.file);
        paths.extend(&mut self.master_socket);
        paths
    }

    /// Port that redirects to https.
    pub(crate) fn redirect_port(&self) -> Option<u16> {
        self.certificate.as_ref().and(self.redirect_port.or((self.port == 443).then_some(80)))
    }

    /// How many of HAProxy's own connections a buyer's takes.
    pub(crate) fn hops(&self) -> u32 {
        if self.console.is_some() { 2 } else { 1 }
    }

    /// Header in which trusted proxies name the client.
    pub(crate) fn client_address_header(&self) -> Option<&str> {
        let needs_header = !self.trusted_proxies.is_empty() && !self.proxy_protocol;
        self.client_address_header.as_deref().or(needs_header.then_some("x-forwarded-for"))
    }

    /// Checks the keys for other programs that work with HAProxy.
    fn check_neighbours(&self) -> Result<(), String> {
        for (key, name) in [
            ("client_address_header", &self.client_address_header),
            ("socket_group", &self.socket_group),
        ] {
            if let Some(name) = name.as_deref().filter(|name| !is_name(name)) {
                return Err(format!("{key} {name:?}: letters, digits, '.', '-' and '_' only"));
            }
        }
        if self.certificate_key.is_some() && self.certificate.is_none() {
            return Err("certificate_key needs a certificate".to_owned());
        }
        if self.console.as_ref().is_some_and(|it| !is_name(&it.name) || self.certificate.is_none())
        {
            return Err("console needs a certificate for the shop, and a host as `name`".to_owned());
        }
        if let Some(client) = &self.acme_client {
            let is_named = host_and_port(client).is_some_and(|(host, _)| is_name(host));
            if !is_named && client.parse::<SocketAddr>().is_err() {
                return Err(format!("acme_client {client:?} is not of the form host:port"));
            }
        }
        let names_clients = self.proxy_protocol || self.client_address_header.is_some();
        if names_clients && self.trusted_proxies.is_empty() {
            return Err("proxy_protocol and client_address_header need trusted_proxies".to_owned());
        }
        Ok(())
    }

    /// Checks the values.
    ///
    /// # Errors
    /// [`HaproxyError::Value`] or [`HaproxyError::NoNodes`].
    pub fn check(&self, regions: &[RegionConfig]) -> Result<(), HaproxyError> {
        self.check_neighbours().map_err(HaproxyError::Value)?;
        let value = |text: String| Err(HaproxyError::Value(text));
        let files = [&self.certificate, &self.socket, &self.file, &self.master_socket]
            .into_iter()
            .flatten();
        for path in files.chain((!self.user.is_empty()).then_some(&self.chroot)) {
            if !is_one_word(path) {
                return value(format!("{path:?}: a path here has no spaces, quotes or '#'"));
            }
        }
        if !self.user.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c)) {
            return value(format!("user {:?}: letters, digits, '-' and '_' only", self.user));
        }
        if !self.log.is_empty()
            && (self.log.split(' ').count() != 2 || !self.log.split(' ').all(is_one_word))
        {
            return value(format!(
                "log {:?}: an address and a facility, as in \"/dev/log local0\"",
                self.log
            ));
        }
        if self.port == 0 || self.connections_max == 0 || self.node_requests_max == 0 {
            return value("port, connections_max and node_requests_max are above 0".to_owned());
        }
        if self
            .redirect_port
            .is_some_and(|port| port == 0 || port == self.port || self.certificate.is_none())
        {
            return value(
                "redirect_port is another port than port, and needs a certificate".to_owned(),
            );
        }
        let is_taken = |port| port == self.port || Some(port) == self.redirect_port();
        if self.node_peer_port == 0 || self.peer_port.is_some_and(|it| it == 0 || is_taken(it)) {
            return value("the peer ports are above 0, and not those for buyers".to_owned());
        }
        if let Some(name) = &self.region {
            let nodes = regions.iter().find(|r| r.name == *name).map(|r| r.nodes.len());
            if nodes.unwrap_or(0) == 0 {
                return Err(HaproxyError::NoNodes(name.clone()));
            }
        }
        for region in regions {
            let is_own = |node: &&SocketAddr| {
                (node.port() == self.port || self.peer_port == Some(self.node_peer_port))
                    && region.addresses.contains(&node.ip())
            };
            if let Some(node) = region.nodes.iter().find(is_own) {
                return value(format!("node {node} of {} is HAProxy's own address", region.name));
            }
        }
        Ok(())
    }
}

/// Whether the text can be the name of a header, a group or a host.
fn is_name(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || ".-_".contains(c))
}

/// Whether HAProxy reads the text as one word: no spaces, quotes, escapes or comments.
fn is_one_word(text: impl AsRef<Path>) -> bool {
    let text = text.as_ref().to_string_lossy();
    !text.is_empty()
        && !text.chars().any(|c| c.is_whitespace() || c.is_control() || "\"'\\#".contains(c))
}
