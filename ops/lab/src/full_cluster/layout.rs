//! Addresses of a full cluster. `docker/compose.yaml` assigns those of containers; a test compares
//! both.
//!
//! 172.30.0.0/24 is the wide-area network. Each region has a private network for its databases:
//! 172.30.1.0/24 for the first one. Processes have the same addresses in a block of 127.0.0.0/8.

use cluster::layout::{ArbiterLayout, EdgeLayout, REGIONS, RegionLayout, SANDBOX};
use std::net::{Ipv4Addr, SocketAddr};

/// Address of the sandbox payment provider for nodes and buyers. A browser on this machine resolves
/// the name to 127.0.0.1, and the nodes' containers resolve it to the provider's container.
const CONTAINER_SANDBOX_URL: &str = "http://payments.localhost:8090";
/// First port of the proxy that simulates the wide-area network.
const PROXY_PORTS: u16 = 7000;

/// Addresses and ids of one full cluster.
#[derive(Debug, Clone, Copy)]
pub struct FullLayout {
    /// The first two bytes of all addresses.
    pub(super) block: [u8; 2],
    /// In a drill, regions and arbiters reach each other through a proxy, and buyers connect to
    /// HAProxy directly. Otherwise buyers use the addresses of `ops up`, which Docker forwards.
    pub(super) is_for_drill: bool,
    /// Raft ids of `arbiter-1` to `arbiter-3`. One that is replaced gets a new id.
    pub(super) arbiter_ids: [u64; 3],
}

impl FullLayout {
    /// The cluster of `ops docker up`.
    pub const CONTAINERS: Self =
        Self { block: [172, 30], is_for_drill: false, arbiter_ids: [1, 2, 3] };

    pub(super) fn has_containers(&self) -> bool {
        self.block == Self::CONTAINERS.block
    }

    /// All regions.
    pub(crate) fn regions(&self) -> Vec<FullRegion> {
        let layouts = RegionLayout::first(REGIONS.len()).into_iter().zip(1..);
        layouts.map(|(layout, number)| FullRegion { layout, number, cluster: *self }).collect()
    }

    /// The arbiters, with the ids that their names contain.
    pub(super) fn arbiters(&self) -> Vec<ArbiterLayout> {
        let layouts = ArbiterLayout::all().into_iter().zip(41..);
        layouts
            .map(|(layout, host)| ArbiterLayout { address: self.wide_area(host), ..layout })
            .collect()
    }

    /// Address at which regions and other arbiters reach an arbiter.
    pub(super) fn route_to_arbiter(&self, arbiter: &ArbiterLayout) -> SocketAddr {
        self.route(arbiter.id as u16, arbiter.peer_address())
    }

    /// Address at which one region reaches another.
    pub(super) fn route_to_region(&self, from: &FullRegion, to: &FullRegion) -> SocketAddr {
        self.route((10 * from.number + to.number).into(), to.haproxy_for_peers())
    }

    fn route(&self, proxy_port: u16, direct: SocketAddr) -> SocketAddr {
        // In Docker's network, the first address is this machine.
        if self.is_for_drill {
            (self.wide_area(1), PROXY_PORTS + proxy_port).into()
        } else {
            direct
        }
    }

    /// A drill listens here to show others that it uses this block.
    pub(super) fn lock_address(&self) -> SocketAddr {
        ([127, self.block[1], 0, 1], PROXY_PORTS).into()
    }

    pub(super) fn edges(&self) -> Vec<EdgeLayout> {
        let layouts = EdgeLayout::all().into_iter().zip(51..);
        layouts
            .map(|(layout, host)| EdgeLayout { address: self.wide_area(host), ..layout })
            .collect()
    }

    /// The sandbox payment provider.
    pub(super) fn sandbox(&self) -> SocketAddr {
        (self.wide_area(61), SANDBOX.port()).into()
    }

    /// Its URL for nodes.
    pub(super) fn sandbox_url(&self) -> String {
        match self.has_containers() {
            true => CONTAINER_SANDBOX_URL.to_owned(),
            false => format!("http://{}", self.sandbox()),
        }
    }

    /// Where the server with this address listens. A container's health check needs loopback, too.
    pub(super) fn listen_address(&self, own: Ipv4Addr) -> Ipv4Addr {
        if self.has_containers() { Ipv4Addr::UNSPECIFIED } else { own }
    }

    fn wide_area(&self, host: u8) -> Ipv4Addr {
        self.address(0, host)
    }

    fn address(&self, network: u8, host: u8) -> Ipv4Addr {
        Ipv4Addr::new(self.block[0], self.block[1], network, host)
    }
}

/// Name and address of one server.
#[derive(Debug, Clone)]
pub(crate) struct NamedServer {
    /// Name of its folder, and of its service in `docker/compose.yaml`.
    pub name: String,
    pub address: Ipv4Addr,
}

/// Addresses of one region's servers.
#[derive(Debug, Clone)]
pub(crate) struct FullRegion {
    /// Name, location, ports, and the address that `ops up` uses.
    pub layout: RegionLayout,
    /// Number of the region, from 1.
    number: u8,
    cluster: FullLayout,
}

impl FullRegion {
    /// HAProxy, in front of the nodes.
    pub(super) fn haproxy(&self) -> SocketAddr {
        self.public_port(self.cluster.wide_area(10 * self.number))
    }

    /// HAProxy's port for other regions.
    pub(super) fn haproxy_for_peers(&self) -> SocketAddr {
        (self.haproxy().ip(), self.layout.peer().port()).into()
    }

    /// The region's address for buyers.
    pub(super) fn shop(&self) -> SocketAddr {
        if self.cluster.is_for_drill { self.haproxy() } else { self.layout.public() }
    }

    pub(crate) fn nodes(&self) -> [NamedServer; 2] {
        [1, 2].map(|node| self.server(&format!("node-{node}"), 0, 10 * self.number + node))
    }

    /// The port for buyers at this address.
    pub(crate) fn public_port(&self, address: Ipv4Addr) -> SocketAddr {
        (address, self.layout.public().port()).into()
    }

    /// The port for operators at this address.
    pub(crate) fn admin_port(&self, address: Ipv4Addr) -> SocketAddr {
        (address, self.layout.admin().port()).into()
    }

    /// The first node's port for operators.
    pub(super) fn admin(&self) -> SocketAddr {
        self.admin_port(self.nodes()[0].address)
    }

    /// PostgreSQL and its standby.
    pub(super) fn postgres(&self) -> [NamedServer; 2] {
        [self.server("postgres", self.number, 2), self.server("postgres-standby", self.number, 4)]
    }

    /// Redis and its replica.
    pub(super) fn redis(&self) -> [NamedServer; 2] {
        [self.server("redis", self.number, 3), self.server("redis-replica", self.number, 5)]
    }

    /// The region's private network.
    pub(super) fn private_network(&self) -> String {
        format!("{}/24", self.cluster.address(self.number, 0))
    }

    /// A further server in that network.
    pub(super) fn private_server(&self, name: &str, host: u8) -> NamedServer {
        self.server(name, self.number, host)
    }

    fn server(&self, name: &str, network: u8, host: u8) -> NamedServer {
        let name = format!("{}-{name}", self.layout.region);
        NamedServer { name, address: self.cluster.address(network, host) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    const LAYOUT: FullLayout = FullLayout::CONTAINERS;
    const COMPOSE: &str = include_str!("../../../../docker/compose.yaml");
    const PROMETHEUS: &str = include_str!("../../../../docker/prometheus.yaml");

    #[test]
    fn the_compose_file_assigns_every_address() {
        let assigned = COMPOSE.split("ipv4_address: ").skip(1).map(|rest| {
            let end = rest.find(|c: char| c != '.' && !c.is_ascii_digit()).unwrap();
            &rest[..end]
        });
        let assigned: BTreeSet<&str> = assigned.collect();
        let regions = LAYOUT.regions();
        let of_region = |region: &FullRegion| {
            let servers = [region.nodes(), region.postgres(), region.redis()].into_iter().flatten();
            servers
                .map(|server| server.address.to_string())
                .chain([region.haproxy().ip().to_string()])
        };
        let expected = regions.iter().flat_map(of_region);
        let expected = expected
            .chain(LAYOUT.arbiters().into_iter().map(|arbiter| arbiter.address.to_string()));
        let expected =
            expected.chain(LAYOUT.edges().into_iter().map(|edge| edge.address.to_string()));
        for address in expected.chain([LAYOUT.sandbox().ip().to_string()]) {
            assert!(assigned.contains(address.as_str()), "{address}");
        }
        for region in &regions {
            let published = format!("\"{}:8080\"", region.layout.public());
            let private = format!("subnet: {}", region.private_network());
            assert!(COMPOSE.contains(&published) && COMPOSE.contains(&private), "{published}");
        }
    }

    #[test]
    fn prometheus_reads_every_node_arbiter_and_edge() {
        let nodes = LAYOUT.regions().into_iter().flat_map(|region| region.nodes());
        let edges = LAYOUT.edges().into_iter().map(|edge| edge.address);
        let arbiters = LAYOUT.arbiters().into_iter().map(|arbiter| arbiter.address);
        for address in nodes.map(|node| node.address).chain(arbiters).chain(edges) {
            assert!(PROMETHEUS.contains(&format!("\"{address}:9080\"")), "{address}");
        }
    }
}
