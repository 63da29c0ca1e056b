//! Networks without a location: private, shared, loopback and link-local ones.
//!
//! RFC 7871 §10: a server that gets a client subnet from private address space "SHOULD ignore
//! ADDRESS and look up its answer based on the address of the Recursive Resolver", and "it SHOULD
//! set SCOPE PREFIX-LENGTH to cover all of the relevant private space". The edge treats shared,
//! loopback and link-local networks (RFC 6890) alike. Geo databases are ignored for all of them;
//! the included one puts private networks into Australia. Only the operator's configuration can
//! give such a network a region.

use std::net::IpAddr;

use super::{ClientNetwork, RoutingPolicy};

/// IPv4 networks of RFC 6890: "this network", private, shared, loopback, link-local.
const V4: [(u128, u8); 7] = [
    v4([0, 0, 0, 0], 8),
    v4([10, 0, 0, 0], 8),
    v4([100, 64, 0, 0], 10),
    v4([127, 0, 0, 0], 8),
    v4([169, 254, 0, 0], 16),
    v4([172, 16, 0, 0], 12),
    v4([192, 168, 0, 0], 16),
];
/// IPv6 networks of RFC 6890: loopback, unique local, link-local.
const V6: [(u128, u8); 3] = [(1, 128), (0xfc << 120, 7), (0xfe80 << 112, 10)];

const fn v4(octets: [u8; 4], prefix: u8) -> (u128, u8) {
    ((u32::from_be_bytes(octets) as u128) << 96, prefix)
}

/// Prefix length of the block that contains the whole client network, if it is such a block.
fn block(client: ClientNetwork) -> Option<u8> {
    let (blocks, bits) = match client.address {
        IpAddr::V4(address) => (&V4[..], u128::from(address.to_bits()) << 96),
        IpAddr::V6(address) => (&V6[..], address.to_bits()),
    };
    let inside = |(block, prefix): &&(u128, u8)| {
        *prefix <= client.prefix && (bits ^ block) >> (128 - u32::from(*prefix)) == 0
    };
    blocks.iter().find(inside).map(|(_, prefix)| *prefix)
}

/// For a client network without a location and without configured regions: the scope of the answer,
/// which covers the block except configured parts.
pub fn private_network_scope(policy: &RoutingPolicy, client: ClientNetwork) -> Option<u8> {
    let block = block(client)?;
    let (overridden, deciding) = policy.overrides.find(client.address);
    overridden.is_none().then(|| block.max(deciding))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn private_networks_equal_the_registries_entries() {
        let of = |network: &str| {
            let network: ipnet::IpNet = network.parse().unwrap();
            block(ClientNetwork { address: network.addr(), prefix: network.prefix_len() })
        };
        for (network, bits) in [
            ("10.1.2.0/24", 8),
            ("10.0.0.0/8", 8),
            ("172.31.255.0/24", 12),
            ("192.168.0.0/16", 16),
            ("127.0.0.1/32", 8),
            ("169.254.1.0/24", 16),
            ("100.127.0.0/16", 10),
            ("0.0.0.0/8", 8),
            ("fd12:3456::/48", 7),
            ("fe80::/64", 10),
            ("::1/128", 128),
        ] {
            assert_eq!(of(network), Some(bits), "{network}");
        }
        for network in [
            "8.0.0.0/6",
            "172.32.0.0/16",
            "172.0.0.0/8",
            "192.169.0.0/16",
            "9.255.255.0/24",
            "::/64",
            "2001:db8::/32",
            "fe00::/8",
        ] {
            assert_eq!(of(network), None, "{network} is not all of one kind");
        }
    }
}
