//! Writes HAProxy's configuration file.
//!
//! Attackers must not be able to use up what all buyers share: HAProxy's connections, and the
//! requests that a node answers at once. So connections count from their first packet, silent ones
//! included, and a node gets only complete requests. Requests that may last long have their own
//! places (backend `slow`). So have webhooks that are too large to wait for (`large_bodies`).

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::path::Path;

use common::http::SECURITY_HEADERS;
use common_api::{Code, Problem};
use ipnet::IpNet;
use region_api::limits::BODY_MAX_BYTES;

use super::idle_timeout::IdleTimeout;
use super::{HaproxyConfig, HaproxyError};
use crate::config::RegionConfig;
use crate::config::haproxy::ConsoleRoute;
use crate::limits::{
    HAPROXY_ALIVE_CHECK_S, HAPROXY_BODY_WAIT_MS, HAPROXY_BUFFER_BYTES, HAPROXY_HEADERS_MAX_BYTES,
    HAPROXY_LAST_RESORT_CHECK_S, HAPROXY_READY_CHECK_S, HAPROXY_SITE_FACTOR, HAPROXY_SLOW_CLIENT_S,
};

/// A group of servers; every node of the region is in each group.
struct HaproxyBackend {
    name: &'static str,
    balance: &'static str,
    check: BackendCheck,
}

/// A health check. A node that fails three in a row counts as dead, and its requests are cut. One
/// that answers `503` only gets no new ones (state `NOLB`).
struct BackendCheck {
    path: &'static str,
    /// Time for the answer. A refused connection fails at once, and one that hangs after a second.
    timeout_s: u32,
}

const READY: BackendCheck = BackendCheck { path: "/readyz", timeout_s: HAPROXY_READY_CHECK_S };
const ALIVE: BackendCheck = BackendCheck { path: "/healthz", timeout_s: HAPROXY_ALIVE_CHECK_S };
const LAST_RESORT: BackendCheck = BackendCheck { timeout_s: HAPROXY_LAST_RESORT_CHECK_S, ..ALIVE };

/// All requests about one reservation go to the same node, which counts its polls and caches its
/// state. Requests about nothing in particular are spread, and so are those from other regions.
/// With the default weight, a node has only 16 points on the ring, and the shares are uneven.
const BY_RESERVATION: &str =
    "balance hash var(txn.reservation)\n    hash-type consistent\n    default-server weight 100";

/// `nodes` gets joins, and all requests that no other group gets; `living` gets them when no node
/// is ready, and explains what is missing. Pages and requests about a reservation need only a
/// living node: without Redis, buyers must still be able to pay. `living` gets these too when all
/// nodes are too slow for the other groups. Unlike unchecked backup servers, it follows drains.
///
/// `pages` differs from `reservations` only in HAProxy's own errors, which are pages too.
const BACKENDS: [HaproxyBackend; 6] = [
    HaproxyBackend { name: "nodes", balance: "balance leastconn", check: READY },
    HaproxyBackend { name: "living", balance: "balance leastconn", check: LAST_RESORT },
    HaproxyBackend { name: "reservations", balance: BY_RESERVATION, check: ALIVE },
    HaproxyBackend { name: "pages", balance: BY_RESERVATION, check: ALIVE },
    HaproxyBackend { name: "slow", balance: BY_RESERVATION, check: ALIVE },
    HaproxyBackend { name: "large_bodies", balance: "balance leastconn", check: ALIVE },
];

/// Page for a browser while no node can answer. It reloads itself.
const BUSY_PAGE: &str = include_str!("busy.html");
/// Content security policy of that page, which contains its style sheet.
const BUSY_PAGE_POLICY: &str =
    "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";

/// Lets the requests that need no turn at an overloaded node leave HAProxy's queues first.
const PRIORITIES: &str = "    # Payments, tickets and webhooks overtake waiting joins and polls.
    http-request set-priority-class int(-1) if !METH_GET { path_beg /v1/reservations/ /r/ }
    http-request set-priority-class int(-1) if { path_beg /v1/webhooks/ /v1/tickets/ /tickets/ }
    # So does the check of a pass, for which a page of the shop behind a gate waits.
    http-request set-priority-class int(-1) if { path_beg /v1/gates/ }
    # An edge's check that expired in a queue would take a busy region out of DNS.
    http-request set-priority-class int(-2) if { path /readyz }
";

/// Selects the backend of a request.
const ROUTES: &str = "    # The rest of a large webhook may never arrive.
    use_backend large_bodies if large_body
    # Event streams and large documents may last long.
    use_backend slow if { path_beg /v1/reservations/ } { path_end /events }
    use_backend slow if { path /openapi.json }
    use_backend slow if { path -m reg ^/v1/draws/[^/]+/(file|lists/.*)$ }
    # The last resort, when all nodes are slow.
    use_backend living if { nbsrv(reservations) eq 0 } { nbsrv(nodes) eq 0 } { nbsrv(living) gt 0 }
    use_backend reservations if { path_beg /v1/reservations/ }
    # Forms that join a queue need a ready node, like the joins of the API.
    use_backend pages if page !{ path_end /join }
    use_backend living if { nbsrv(nodes) eq 0 }
    default_backend nodes
";

/// Paths of the operators' interface, as a regular expression.
const OPERATORS_PATHS: &str = "^/(metrics|v1/(status|ledger|drain|resume))/?$";

/// Status of HAProxy's answer when a node's answer is lost or late. The node may have stored the
/// request.
const LOST_ANSWER_STATUS: [u16; 2] = [502, 504];

/// The format of `option httplog` without the query, which may contain the key of a link.
const LOG_FORMAT: &str = "%ci:%cp [%tr] %ft %b/%s %TR/%Tw/%Tc/%Tr/%Ta %ST %B %CC %CS %tsc \
    %ac/%fc/%bc/%sc/%rc %sq/%bq \"%HM %HP %HV\"";

/// OpenSSL's suites for TLS 1.3, with the cheapest first.
const TLS_OPTIONS: &str = "alpn h2,http/1.1 ssl-min-ver TLSv1.2 ciphersuites \
    TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";

/// Counters per client.
pub(super) const CLIENT_TABLES: &str = "
backend clients
    stick-table type ipv6 size 1m expire 10m store conn_cur,http_req_rate(10s),gpc0_rate(10m)

backend sites
    stick-table type ipv6 size 1m expire 10m store conn_cur,http_req_rate(10s),gpc0_rate(10m)
";

/// Names of the groups.
pub(super) fn groups() -> impl Iterator<Item = &'static str> {
    BACKENDS.iter().map(|backend| backend.name)
}

impl HaproxyConfig {
    /// HAProxy's complete configuration for one region.
    ///
    /// # Errors
    /// [`HaproxyError::NoNodes`], or [`HaproxyError::Value`] with `certificate_key`.
    pub fn write(
        &self,
        region: &RegionConfig,
        regions: &[RegionConfig],
    ) -> Result<String, HaproxyError> {
        if region.nodes.is_empty() {
            return Err(HaproxyError::NoNodes(region.name.clone()));
        }
        if self.certificate_key.is_some() {
            let problem = "HAProxy reads certificate and key from one file: join them and remove \
                certificate_key, or let the command `proxy` or haproxy.region write its files";
            return Err(HaproxyError::Value(problem.to_owned()));
        }
        Ok(self.text(region, regions, self.certificate.as_deref(), IdleTimeout::Long))
    }

    /// The configuration with `pem` as the file of certificate and key. While a configured
    /// certificate has no such file, the port for buyers stays closed.
    pub(super) fn text(
        &self,
        region: &RegionConfig,
        regions: &[RegionConfig],
        pem: Option<&Path>,
        idle: IdleTimeout,
    ) -> String {
        let head = format!(
            "# HAProxy of region {}. Written by edge; changes by hand are lost.\n",
            region.name
        );
        let mut text = head + &self.global() + &self.defaults(idle);
        text += "\nfrontend public\n";
        text += &self.binds(region, pem);
        text += &self.connection_rules(region, regions, "");
        text.extend(self.client_address_header().map(|header| self.forwarded_rules(header)));
        if self.acme_client.is_some() {
            text += "    acl acme_challenge path_beg /.well-known/acme-challenge/\n";
        }
        text += &self.request_rules();
        if let Some(ConsoleRoute { name, .. }) = &self.console {
            text += &format!(
                "    # If the shop's certificate has this name too, browsers reuse its connection.
    http-request deny deny_status 421 if {{ ssl_fc }} {{ req.hdr(host),host_only -i {name} }}
"
            );
        }
        text += &self.page_rules();
        text += &body_rules();
        text += PRIORITIES;
        text += &security_header_rules();
        if self.acme_client.is_some() {
            text += "    use_backend acme if acme_challenge\n";
        }
        text += ROUTES;
        text.extend(self.acme_client.as_deref().map(acme_backend));
        text += CLIENT_TABLES;
        BACKENDS.iter().for_each(|backend| text += &self.backend(backend, region));
        text.extend(self.peer_port.map(|port| self.peer_section(port, region, regions)));
        text.extend(self.console.as_ref().map(|it| self.entrance_section(it, region, regions)));
        text
    }

    /// Passes the TLS connections of other regions on to the nodes, which check the certificates.
    /// Servers have the health and the mode of the same node in the groups `nodes` and `living`.
    /// Connections to a node that goes down there are ended, even with a request in progress:
    /// otherwise one hanging node would make its region count as lost. A node that is only not
    /// ready closes them itself, after an answer.
    fn peer_section(&self, port: u16, region: &RegionConfig, regions: &[RegionConfig]) -> String {
        let mut text = "
defaults
    mode tcp
    log global
    option tcplog
    option dontlog-normal
    timeout connect 1s
    timeout client 60s
    timeout server 60s
    option redispatch 1
    retries 2

listen other_regions
    balance leastconn
    option allbackups
    default-server on-marked-down shutdown-sessions
"
        .to_owned();
        for address in &region.addresses {
            text += &format!("    bind {}\n", SocketAddr::new(*address, port));
        }
        for peer in self.peers(region, regions) {
            text += &format!("    tcp-request connection accept if {{ src {peer} }}\n");
        }
        text += "    tcp-request connection reject\n";
        for (node, number) in region.nodes.iter().zip(1..) {
            let node = SocketAddr::new(node.ip(), self.node_peer_port);
            text += &format!("    server node{number} {node} track nodes/node{number}\n");
            text += &format!("    server living{number} {node} track living/node{number} backup\n");
        }
        text
    }

    fn global(&self) -> String {
        let mut text = format!(
            "global
    maxconn {}
    # Start also where the system grants fewer file descriptors than so many connections need.
    no strict-limits
    # The largest body that a node accepts fits, together with its headers.
    tune.bufsize {HAPROXY_BUFFER_BYTES}
    # Taking over another thread's connection to a node costs more than keeping one's own.
    tune.idle-pool.shared off
",
            self.connections_max.saturating_mul(self.hops())
        );
        if !self.user.is_empty() {
            let (user, chroot) = (&self.user, self.chroot.display());
            text += &format!("    user {user}\n    group {user}\n    chroot {chroot}\n");
        }
        if !self.log.is_empty() {
            text += &format!("    log {}\n", self.log);
        }
        if let Some(socket) = &self.socket {
            let access = match &self.socket_group {
                Some(group) => format!("mode 660 group {group}"),
                None => "mode 600".to_owned(),
            };
            text += &format!("    stats socket {} {access} level admin\n", socket.display());
        }
        text
    }

    fn defaults(&self, idle: IdleTimeout) -> String {
        // `timeout client` also ends idle connections of HTTP/1.1, and is HAProxy 2.6's only limit
        // on a handshake. So it stays short with TLS, where browsers speak HTTP/2.
        let idle_s = idle.seconds();
        let client_s = if self.certificate.is_some() { HAPROXY_SLOW_CLIENT_S } else { idle_s };

        let problems = [
            Problem::new(Code::NotFound, "no such route"),
            Problem::new(Code::TooLarge, format!("a body has at most {BODY_MAX_BYTES} bytes")),
            Problem::new(Code::RateLimited, "too many requests from this network")
                .retry_after_ms(10_000),
            Problem::new(Code::Overloaded, "no node is free").retry_after_ms(2_000),
        ];
        let text = format!(
            "
defaults
    mode http
    log global
    log-format '{LOG_FORMAT}'
    # Refused and failed requests only: a line for each poll would cost more than the poll.
    option dontlog-normal
    timeout connect 1s
    # For TLS handshakes and clients that do not read their answer. Event streams may be silent.
    timeout client {client_s}s
    timeout server 60s
    timeout queue {}ms
    timeout http-request 5s
    # Browsers open connections in advance, and would take a 408 there for their next answer.
    option http-ignore-probes
    # A waiting buyer keeps the connection from poll to poll, unless connections run out.
    timeout http-keep-alive {idle_s}s
    option redispatch 1
    retries 2
    retry-on conn-failure empty-response
    option forwardfor
",
            self.queue_ms
        );
        let text = problems
            .iter()
            .fold(text, |text, problem| text + &error_answer(problem.status, problem));
        let lost = Problem::new(Code::Unavailable, "the node ended before its answer: ask again")
            .unknown_side_effects()
            .retry_after_ms(1_000);
        LOST_ANSWER_STATUS.iter().fold(text, |text, status| text + &error_answer(*status, &lost))
    }

    /// Addresses that HAProxy listens on.
    fn binds(&self, region: &RegionConfig, pem: Option<&Path>) -> String {
        // Without TLS, `timeout client` is long, and the kernel drops clients that do not read.
        let options = pem.map_or(format!(" tcp-ut {HAPROXY_SLOW_CLIENT_S}s"), |file| {
            format!(" ssl crt {} {TLS_OPTIONS}", file.display())
        });
        let bind = |port, options| {
            move |address| format!("    bind {}{options}\n", SocketAddr::new(address, port))
        };
        let addresses = region.addresses.iter().copied();
        let buyers: String = if self.certificate.is_some() && pem.is_none() {
            String::new()
        } else if self.console.is_some() {
            format!("    bind {} accept-proxy{options}\n", self.shop_socket(region))
        } else {
            addresses.clone().map(bind(self.port, options.as_str())).collect()
        };
        let redirected =
            self.redirect_port().map(|port| addresses.map(bind(port, "")).collect::<String>());
        buyers + &redirected.unwrap_or_default()
    }

    /// Limits that apply before a client has sent anything. `tables` begins their tables' names.
    pub(super) fn connection_rules(
        &self,
        region: &RegionConfig,
        regions: &[RegionConfig],
        tables: &str,
    ) -> String {
        let mut text = "    # Other regions, and networks that have no limits.\n".to_owned();
        text += &source_acl("unlimited", self.peers(region, regions));
        text += &source_acl("trusted_proxy", self.trusted_proxies.iter().copied());
        if self.proxy_protocol {
            text += "    tcp-request connection expect-proxy layer4 if trusted_proxy\n";
        }
        text += &self.connection_limits("connection", tables);
        if self.proxy_protocol || self.console.is_some() {
            text += "    # From here on, the source is the one that the PROXY protocol names.\n";
            text += &self.connection_limits("session", tables);
        }
        text
    }

    /// Counts a connection for its source, unless an earlier stage has counted it.
    fn connection_limits(&self, stage: &str, tables: &str) -> String {
        let client_max = self.client_connections_max;
        let site_max = client_max.saturating_mul(HAPROXY_SITE_FACTOR);
        format!(
            "    tcp-request {stage} accept if unlimited || trusted_proxy
    # A client is one IPv4 address or one IPv6 /56.
    # All clients of a /48 together get {HAPROXY_SITE_FACTOR} times as much.
    tcp-request {stage} track-sc0 src,ipmask(32,56) table {tables}clients
    tcp-request {stage} track-sc1 src,ipmask(32,48) table {tables}sites
    tcp-request {stage} reject if {{ sc_conn_cur(0) gt {client_max} }}
    tcp-request {stage} reject if {{ sc_conn_cur(1) gt {site_max} }}
"
        )
    }

    /// Counts each request of a trusted proxy for the client that its header names. A connection
    /// carries requests of many clients, so open requests take the place of open connections.
    fn forwarded_rules(&self, header: &str) -> String {
        let client_max = self.client_connections_max;
        let site_max = client_max.saturating_mul(HAPROXY_SITE_FACTOR);
        format!(
            "    http-request set-var(txn.forwarded) bool(1) if trusted_proxy
    acl forwarded var(txn.forwarded) -m bool
    # After an open quote of the client, HAProxy would not see the address that the proxy adds.
    http-request replace-header {header} '^.*\"(.*)$' 'unknown\\1' if trusted_proxy
    acl names_client req.hdr_ip({header},-1) -m found
    # The last address counts, or the one before it if the last is a trusted proxy too.
    http-request set-src req.hdr_ip({header},-1) if trusted_proxy names_client
    http-request set-src req.hdr_ip({header},-2) if trusted_proxy names_client
    http-request track-sc0 src,ipmask(32,56) table clients if forwarded !unlimited
    http-request track-sc1 src,ipmask(32,48) table sites if forwarded !unlimited
    http-request deny deny_status 429 if forwarded {{ sc_conn_cur(0) gt {client_max} }}
    http-request deny deny_status 429 if forwarded {{ sc_conn_cur(1) gt {site_max} }}
"
        )
    }

    /// Limits per client, checked before HAProxy waits for a body.
    fn request_rules(&self) -> String {
        let (requests, sessions) = (self.client_requests_per_10s, self.client_sessions_per_10min);
        let site_requests = requests.saturating_mul(HAPROXY_SITE_FACTOR);
        let site_sessions = sessions.saturating_mul(HAPROXY_SITE_FACTOR);
        let logged_requests = requests.saturating_add(requests / 10);
        let https = if self.certificate.is_some() { self.https_rules() } else { String::new() };
        let [broken, late] = LOST_ANSWER_STATUS;
        let busy_page = busy_page();
        format!(
            "{https}    # Clients know one status for a server that is away.
    http-after-response set-status 503 if {{ status {broken} {late} }}
    acl page path -m reg ^/((concerts|draws|r|tickets|assets)/.*|me|find)?$
    acl wants_page req.hdr(accept) -m sub text/html
    # The operators' interface has its own port.
    http-request deny deny_status 404 if {{ path -m reg {OPERATORS_PATHS} }}
    # An order link whose question mark was encoded has its key in the path.
    http-request set-log-level silent if {{ path_beg /r/ /tickets/ }} {{ path_sub -i %3f }}
    # Only the beginning of a flood is logged.
    http-request set-log-level silent if {{ sc_http_req_rate(0) gt {logged_requests} }}
    acl flood sc_http_req_rate(0) gt {requests}
    http-request return status 429 {busy_page} hdr retry-after 10 if wants_page flood
    http-request deny deny_status 429 if flood
    http-request deny deny_status 429 if {{ sc_http_req_rate(1) gt {site_requests} }}
    # Each session may be a new buyer with an allowance of tickets. Refused requests do not count.
    acl session path /v1/session
    http-request deny deny_status 429 if METH_POST session {{ sc_gpc0_rate(0) ge {sessions} }}
    http-request deny deny_status 429 if METH_POST session {{ sc_gpc0_rate(1) ge {site_sessions} }}
    http-request sc-inc-gpc0(0) if METH_POST session
    http-request sc-inc-gpc0(1) if METH_POST session
"
        )
    }

    /// Rules for the pages.
    fn page_rules(&self) -> String {
        let sessions = self.client_sessions_per_10min;
        let site_sessions = sessions.saturating_mul(HAPROXY_SITE_FACTOR);
        format!(
            "    # A node answers with 307 when the form of a concert begins a session.
    http-response deny deny_status 429 if {{ status 307 }} {{ sc_gpc0_rate(0) ge {sessions} }}
    http-response deny deny_status 429 if {{ status 307 }} {{ sc_gpc0_rate(1) ge {site_sessions} }}
    http-response sc-inc-gpc0(0) if {{ status 307 }}
    http-response sc-inc-gpc0(1) if {{ status 307 }}
    http-request set-var(txn.reservation) path,field(4,/) if {{ path_beg /v1/reservations/ }}
    http-request set-var(txn.reservation) path,field(3,/) if {{ path_beg /r/ }}
"
        )
    }

    /// Redirects to https, and makes browsers use it for a year.
    fn https_rules(&self) -> String {
        let host = "%[req.hdr(host),host_only]";
        let port = if self.port == 443 { String::new() } else { format!(":{}", self.port) };
        let exempt = if self.acme_client.is_some() { " || acme_challenge" } else { "" };
        let rule = format!("code 301 unless {{ ssl_fc }}{exempt}");
        let mut text = String::new();
        if self.port != 443 && self.redirect_port().is_some_and(|port| port != 80) {
            text += &format!(
                "    # A request for port 80 shows that ports are mapped, as for a container.
    acl names_port req.hdr(host) -m reg :[0-9]+$
    http-request redirect prefix https://{host} {rule} || names_port
"
            );
        }
        text + &format!(
            "    http-request redirect prefix https://{host}{port} {rule}
    http-after-response set-header strict-transport-security max-age=31536000 if {{ ssl_fc }}
"
        )
    }

    /// Sources of the calls of other regions.
    fn peers(&self, region: &RegionConfig, regions: &[RegionConfig]) -> BTreeSet<IpNet> {
        let others = regions.iter().filter(|other| other.name != region.name);
        let addresses = others.flat_map(|other| {
            let nodes = other.nodes.iter().map(SocketAddr::ip);
            other.addresses.iter().copied().chain(nodes)
        });
        addresses.map(IpNet::from).chain(self.peer_networks.iter().copied()).collect()
    }

    fn backend(
        &self,
        HaproxyBackend { name, balance, check }: &HaproxyBackend,
        region: &RegionConfig,
    ) -> String {
        let BackendCheck { path, timeout_s } = check;
        let head = format!(
            "
backend {name}
    {balance}
    option httpchk
    http-check send meth GET uri {path} hdr host {}
    http-check expect status 200,503
    http-check expect error-status L7OKC status 200
    timeout check {timeout_s}s
    default-server check inter 1s fastinter 250ms downinter 1s fall 3 rise 2
    default-server slowstart {}ms maxconn {} on-marked-down shutdown-sessions
",
            region.name, self.slow_start_ms, self.node_requests_max,
        );
        let head = if *name == "pages" { head + &page_errors() } else { head };
        let server =
            |(node, number): (&SocketAddr, usize)| format!("    server node{number} {node}\n");
        region.nodes.iter().zip(1..).map(server).fold(head, |text, server| text + &server)
    }
}

/// The ACME client has no health check, since it listens only during a renewal. Its name may have
/// no address yet.
fn acme_backend(client: &str) -> String {
    format!("\nbackend acme\n    server client {client} init-addr none maxconn 16\n")
}

/// A condition that holds for sources in the networks. HAProxy limits the words of a line, so each
/// network has its own.
fn source_acl(name: &str, networks: impl IntoIterator<Item = IpNet>) -> String {
    let lines = networks.into_iter().map(|network| format!("    acl {name} src {network}\n"));
    let text: String = lines.collect();
    if text.is_empty() { format!("    acl {name} always_false\n") } else { text }
}

/// Rules by which nodes get only complete requests: half a request would hold one of a node's
/// places. HAProxy waits for a body until its buffer is full, so larger bodies are refused, except
/// webhooks.
fn body_rules() -> String {
    format!(
        "    # Nodes get only complete requests. What exceeds the buffer cannot be waited for.
    http-request wait-for-body time {HAPROXY_BODY_WAIT_MS}ms
    acl large_body req.body_len gt {BODY_MAX_BYTES}
    acl large_headers req.hdrs,length gt {HAPROXY_HEADERS_MAX_BYTES}
    http-request deny deny_status 413 if large_body !{{ path_beg /v1/webhooks/ }}
    http-request deny deny_status 413 if {{ req.body_size gt 0 }} large_headers
    # Only the client may repeat a join: its request_id makes that harmless.
    http-request disable-l7-retry if METH_POST
    http-request del-header x-forwarded-for
"
    )
}

/// Rules that add the security headers to HAProxy's own answers. Those of a node stay as they are.
fn security_header_rules() -> String {
    let rules = SECURITY_HEADERS.iter().map(|(name, value)| {
        let value = value.to_str().unwrap_or_default();
        let is_set = format!("{{ res.hdr({name}) -m found }}");
        format!("    http-after-response set-header {name} \"{value}\" unless {is_set}\n")
    });
    rules.collect()
}

/// HAProxy's own answer with this status, in the format of a node's.
fn error_answer(status: u16, problem: &Problem) -> String {
    let kind = Problem::CONTENT_TYPE;
    let json = serde_json::to_string(problem).unwrap_or_default();
    let retry = problem
        .retry_after_seconds()
        .map_or(String::new(), |seconds| format!(" hdr retry-after {seconds}"));
    format!("    http-error status {status} content-type {kind} string '{json}'{retry}\n")
}

/// HAProxy's own errors as pages for browsers.
fn page_errors() -> String {
    let error =
        |status: u16| format!("    http-error status {status} {} hdr retry-after 5\n", busy_page());
    [502, 503, 504].map(error).concat()
}

fn busy_page() -> String {
    let page = BUSY_PAGE.lines().collect::<String>();
    let policy = format!("hdr content-security-policy \"{BUSY_PAGE_POLICY}\"");
    format!("content-type \"text/html; charset=utf-8\" string '{page}' {policy}")
}
