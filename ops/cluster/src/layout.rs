//! Addresses of all servers of a local cluster. Each simulated machine has its own address in
//! 127.0.0.0/8.

use crate::node_config::RegionCapacity;
use region_api::RegionName;
use std::net::{Ipv4Addr, SocketAddr, SocketAddrV4};

/// Names of the regions, in the order in which `up` adds them.
pub const REGIONS: [&str; 3] = ["east", "west", "south"];

/// Address of the sandbox payment provider.
pub const SANDBOX: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::new(127, 0, 41, 1), 8090);

/// Address of the mail viewer's pages.
pub const MAIL_VIEWER: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::new(127, 0, 42, 1), 8025);

/// Address at which the mail viewer receives mails.
pub const MAIL_SMTP: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::new(127, 0, 42, 1), 1025);

/// Addresses of the edges. Two name servers, so that one may fail.
pub const EDGES: [Ipv4Addr; 2] = [Ipv4Addr::new(127, 0, 31, 1), Ipv4Addr::new(127, 0, 32, 1)];

/// Capacity that each region reports. Three regions on one machine with four cores can accept more
/// than this in total, so the edges start to divert buyers before any are refused. A queue of a
/// million entries takes 200 MB of Redis.
pub const REGION_CAPACITY: RegionCapacity =
    RegionCapacity { capacity_per_s: 2_000.0, queue_max: 1_000_000 };

/// DNS zone of a local cluster. Buyers resolve its own name.
pub const ZONE: &str = "tickets.example";

/// Locations of [`REGIONS`] in degrees: Frankfurt, Virginia, São Paulo.
const POSITIONS: [[f64; 2]; 3] = [[50.1, 8.7], [39.0, -77.5], [-23.5, -46.6]];

/// Raft ids of the arbiters. Three, so that one may fail.
const ARBITERS: std::ops::RangeInclusive<u8> = 1..=3;

/// Addresses of one arbiter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ArbiterLayout {
    /// Raft id.
    pub id: u64,
    /// IP address.
    pub address: Ipv4Addr,
}

impl ArbiterLayout {
    pub fn all() -> Vec<Self> {
        ARBITERS
            .map(|id| Self { id: id.into(), address: Ipv4Addr::new(127, 0, 20 + id, 1) })
            .collect()
    }

    /// Name of the arbiter's folder and certificate.
    pub fn name(&self) -> String {
        format!("arbiter-{}", self.id)
    }

    /// Port for regions, other arbiters and operators with a certificate.
    pub fn peer_address(&self) -> SocketAddr {
        (self.address, 7400).into()
    }

    /// Port of the console. Browsers allow passkeys without TLS only at `localhost`.
    pub fn console_address(&self) -> SocketAddr {
        (Ipv4Addr::LOCALHOST, 9180 + self.id as u16).into()
    }

    /// Port for operators with a token.
    pub fn operator_address(&self) -> SocketAddr {
        (self.address, 9080).into()
    }
}

/// Addresses of one edge.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EdgeLayout {
    /// Name of the edge.
    pub edge: String,
    /// IP address.
    pub address: Ipv4Addr,
}

impl EdgeLayout {
    pub fn all() -> Vec<Self> {
        let named = EDGES.iter().zip(1..);
        named
            .map(|(address, number)| Self { edge: format!("edge-{number}"), address: *address })
            .collect()
    }

    /// Port for DNS, over UDP and TCP.
    pub fn dns(&self) -> SocketAddr {
        (self.address, 5353).into()
    }

    /// Port for operators and metrics.
    pub fn admin(&self) -> SocketAddr {
        (self.address, 9080).into()
    }
}

/// Addresses of one region's servers.
#[derive(Debug, Clone, PartialEq)]
pub struct RegionLayout {
    pub region: RegionName,
    /// IP address.
    pub address: Ipv4Addr,
    /// Location for the choice by distance: latitude and longitude in degrees.
    pub position: [f64; 2],
}

impl RegionLayout {
    /// Returns the first `count` regions.
    pub fn first(count: usize) -> Vec<Self> {
        let named = REGIONS.iter().zip(POSITIONS).zip(11..).take(count);
        named
            .filter_map(|((name, position), number)| {
                let address = Ipv4Addr::new(127, 0, number, 1);
                Some(Self { region: RegionName::new(name).ok()?, address, position })
            })
            .collect()
    }

    /// Port for buyers.
    pub fn public(&self) -> SocketAddr {
        (self.address, 8080).into()
    }

    /// Port for operators and metrics.
    pub fn admin(&self) -> SocketAddr {
        (self.address, 9080).into()
    }

    /// Port for other regions.
    pub fn peer(&self) -> SocketAddr {
        (self.address, 7400).into()
    }

    /// Port of PostgreSQL.
    pub fn postgres(&self) -> SocketAddr {
        (self.address, 5432).into()
    }

    /// Port of Redis.
    pub fn redis(&self) -> SocketAddr {
        (self.address, 6379).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn regions_have_the_documented_addresses() {
        let all: Vec<String> = RegionLayout::first(3)
            .iter()
            .map(|region| format!("{} {} {}", region.region, region.public(), region.admin()))
            .collect();
        assert_eq!(
            all,
            [
                "east 127.0.11.1:8080 127.0.11.1:9080",
                "west 127.0.12.1:8080 127.0.12.1:9080",
                "south 127.0.13.1:8080 127.0.13.1:9080"
            ]
        );
        assert_eq!(SANDBOX.to_string(), "127.0.41.1:8090");
        assert_eq!(MAIL_VIEWER.to_string(), "127.0.42.1:8025");
        let edges: Vec<String> = EdgeLayout::all()
            .iter()
            .map(|edge| format!("{} {} {}", edge.edge, edge.dns(), edge.admin()))
            .collect();
        assert_eq!(
            edges,
            ["edge-1 127.0.31.1:5353 127.0.31.1:9080", "edge-2 127.0.32.1:5353 127.0.32.1:9080"]
        );
        let arbiters: Vec<String> = ArbiterLayout::all()
            .iter()
            .map(|a| format!("{} {} {}", a.name(), a.peer_address(), a.operator_address()))
            .collect();
        assert_eq!(
            arbiters,
            [
                "arbiter-1 127.0.21.1:7400 127.0.21.1:9080",
                "arbiter-2 127.0.22.1:7400 127.0.22.1:9080",
                "arbiter-3 127.0.23.1:7400 127.0.23.1:9080"
            ]
        );
    }
}
