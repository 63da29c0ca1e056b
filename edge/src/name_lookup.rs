//! Names in the configuration: their addresses, followed by their time to live.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::time::Instant;

use common::errors::root_cause;
use hickory_resolver::TokioResolver;
use hickory_resolver::config::{ConnectionConfig, NameServerConfig, ResolverConfig};
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use reqwest::Url;

use crate::config::haproxy::HaproxyConfig;
use crate::config::proxy::ProxySettings;
use crate::config::{EdgeSettings, RegionConfig, host_and_port};
use crate::limits::{NAME_LIFE_MIN, NAME_RETRY};

/// A name in the configuration cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum NameLookupError {
    /// The system's resolvers are not known.
    #[error("resolvers: {0}; name them in the configuration")]
    Resolvers(String),
    /// The name has no address, or no resolver answers.
    #[error("{name}: {problem}")]
    Name {
        name: String,
        /// Reason.
        problem: String,
    },
    /// A node's name lacks its port.
    #[error("region.node_names: {0:?} is not of the form name:port")]
    NoPort(String),
}

/// Addresses of all names in a configuration.
#[derive(Clone, Debug, Default)]
pub struct ResolvedNames {
    addresses: BTreeMap<String, Vec<IpAddr>>,
    /// When the first of them has to be looked up again.
    valid_until: Option<Instant>,
}

impl ResolvedNames {
    /// Looks up the names. One that cannot be looked up keeps its previous addresses.
    ///
    /// # Errors
    /// [`NameLookupError`] if a region's address or node is not known.
    pub(crate) async fn look_up(
        config: &EdgeSettings,
        previous: &Self,
    ) -> Result<Self, NameLookupError> {
        let mut wanted = Vec::new();
        for region in &config.regions {
            wanted.extend(required_names(region)?.into_iter().map(|name| (name, true)));
        }
        wanted.extend(config.regions.iter().flat_map(checked_hosts).map(|name| (name, false)));
        wanted.extend(acme_client_name(&config.haproxy).map(|(host, _)| (host.to_owned(), false)));
        Self::look_up_each(wanted, &config.resolvers, previous).await
    }

    /// Like [`ResolvedNames::look_up`], but no name needs an address yet: a proxy may start before
    /// its nodes.
    pub(crate) async fn look_up_for_proxy(
        config: &ProxySettings,
        previous: &Self,
    ) -> Result<Self, NameLookupError> {
        let mut wanted = Vec::new();
        for region in &config.regions {
            wanted.extend(required_names(region)?.into_iter().map(|name| (name, false)));
        }
        wanted.extend(acme_client_name(&config.haproxy).map(|(host, _)| (host.to_owned(), false)));
        Self::look_up_each(wanted, &config.resolvers, previous).await
    }

    /// `wanted` has each name, and whether it must have an address.
    async fn look_up_each(
        wanted: Vec<(String, bool)>,
        resolvers: &[SocketAddr],
        previous: &Self,
    ) -> Result<Self, NameLookupError> {
        let mut names = Self::default();
        if wanted.is_empty() {
            return Ok(names);
        }
        let resolver = resolver(resolvers)?;
        for (name, is_required) in wanted {
            if names.addresses.contains_key(&name) {
                continue;
            }
            let (found, valid_until) = match look_up(&resolver, &name).await {
                Ok((found, valid_until)) => {
                    (found, valid_until.max(Instant::now() + NAME_LIFE_MIN))
                }
                Err(problem) => {
                    tracing::warn!(name, problem, "edge.name_not_found");
                    match previous.addresses.get(&name) {
                        Some(known) => (known.clone(), Instant::now() + NAME_RETRY),
                        None if is_required => return Err(NameLookupError::Name { name, problem }),
                        None => (Vec::new(), Instant::now() + NAME_RETRY),
                    }
                }
            };
            names.addresses.insert(name, found);
            let earlier = names.valid_until.map_or(valid_until, |until| until.min(valid_until));
            names.valid_until = Some(earlier);
        }
        Ok(names)
    }

    /// Looks up the names outside of a runtime's threads.
    ///
    /// # Errors
    /// As [`ResolvedNames::look_up`].
    pub(crate) fn look_up_blocking(config: &EdgeSettings) -> Result<Self, NameLookupError> {
        let failed = |problem: String| NameLookupError::Resolvers(problem);
        let look_up = || {
            let runtime = tokio::runtime::Runtime::new().map_err(|e| failed(e.to_string()))?;
            runtime.block_on(Self::look_up(config, &Self::default()))
        };
        let ended = std::thread::scope(|scope| scope.spawn(look_up).join());
        ended.unwrap_or_else(|_| Err(failed("the lookup panicked".to_owned())))
    }

    /// Whether an address has to be looked up again.
    pub(crate) fn have_expired(&self) -> bool {
        self.valid_until.is_some_and(|until| until <= Instant::now())
    }

    /// Whether the addresses are the same, however long they are valid.
    pub(crate) fn same_addresses(&self, other: &Self) -> bool {
        self.addresses == other.addresses
    }

    /// The configuration with the regions' addresses instead of their names.
    pub(crate) fn apply(&self, config: &EdgeSettings) -> EdgeSettings {
        let mut config = config.clone();
        self.apply_to(&mut config.regions, &mut config.haproxy);
        config
    }

    /// Adds the addresses of the regions' names, and replaces the name of the ACME client.
    pub(crate) fn apply_to(&self, regions: &mut [RegionConfig], haproxy: &mut HaproxyConfig) {
        let of = |name: &str| self.addresses.get(name).into_iter().flatten().copied();
        for region in regions {
            for name in &region.address_names {
                region.addresses.extend(of(name));
            }
            for (host, port) in region.node_names.iter().filter_map(|name| host_and_port(name)) {
                region.nodes.extend(of(host).map(|address| SocketAddr::new(address, port)));
            }
        }
        if let Some((host, port)) = acme_client_name(haproxy) {
            let found = of(host).next().map(|address| SocketAddr::new(address, port).to_string());
            haproxy.acme_client = found.or(haproxy.acme_client.take());
        }
    }
}

/// Host and port of the ACME client, unless it is given by address.
fn acme_client_name(haproxy: &HaproxyConfig) -> Option<(&str, u16)> {
    let client = haproxy.acme_client.as_deref()?;
    host_and_port(client).filter(|_| client.parse::<SocketAddr>().is_err())
}

/// Names without which a region cannot be served.
pub(crate) fn required_names(region: &RegionConfig) -> Result<Vec<String>, NameLookupError> {
    let host = |name: &String| match host_and_port(name) {
        Some((host, _)) => Ok(host.to_owned()),
        None => Err(NameLookupError::NoPort(name.clone())),
    };
    let nodes = region.node_names.iter().map(host);
    region.address_names.iter().cloned().map(Ok).chain(nodes).collect()
}

/// Hosts of the checks. A new address needs new connections; without one the checks fail.
fn checked_hosts(region: &RegionConfig) -> Vec<String> {
    let urls = region.ready_url.iter().chain(&region.status_url).chain(&region.status_urls);
    let hosts = urls.filter_map(|url| Some(Url::parse(url).ok()?.domain()?.to_owned()));
    hosts.collect()
}

/// A resolver with an empty cache, which asks these servers, or the system's if there are none.
fn resolver(servers: &[SocketAddr]) -> Result<TokioResolver, NameLookupError> {
    let refused = |error: &dyn std::fmt::Display| NameLookupError::Resolvers(error.to_string());
    let builder = if servers.is_empty() {
        TokioResolver::builder_tokio().map_err(|error| refused(&error))?
    } else {
        let server = |server: &SocketAddr| {
            let mut connections = vec![ConnectionConfig::udp(), ConnectionConfig::tcp()];
            connections.iter_mut().for_each(|connection| connection.port = server.port());
            NameServerConfig::new(server.ip(), true, connections)
        };
        let servers = servers.iter().map(server).collect();
        let config = ResolverConfig::from_parts(None, Vec::new(), servers);
        TokioResolver::builder_with_config(config, TokioRuntimeProvider::default())
    };
    builder.build().map_err(|error| refused(&error))
}

async fn look_up(resolver: &TokioResolver, name: &str) -> Result<(Vec<IpAddr>, Instant), String> {
    let answer = resolver.lookup_ip(name).await.map_err(|error| root_cause(&error))?;
    let mut addresses = answer.iter().collect::<Vec<_>>();
    // Servers rotate them.
    addresses.sort_unstable();
    addresses.dedup();
    if addresses.is_empty() {
        return Err("has no address".to_owned());
    }
    Ok((addresses, answer.valid_until()))
}
