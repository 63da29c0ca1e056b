//! Shared by several tests: configurations, queries, and a parser of answers that does not use the
//! edge's code.

use std::net::{IpAddr, Ipv4Addr};
use std::path::Path;
use std::time::Duration;

use edge::config::EdgeSettings;
use edge::dns::snapshot::AnswerSnapshot;
use edge::dns::{AnswerMode, AnswerOutcome, DnsTransport, QueryContext, answer};
use edge::routing::{RegionAvailability, SpilloverShares};
use futures::FutureExt as _;
use hickory_proto::op::Message;
use hickory_proto::serialize::binary::BinDecodable;
use local::StateWait;

pub(crate) mod haproxy;
pub(crate) mod mmdb;
pub(crate) mod parsed_answer;
#[allow(dead_code, reason = "`edge-bench` uses the rest")]
#[path = "../../src/bin/edge-bench/reference_servers.rs"]
pub(crate) mod reference_servers;
pub(crate) mod running_edge;

/// A configuration with regions in Germany, the USA and Japan, and records of many types.
pub(crate) const CONFIG: &str = r#"
listen = ["127.0.0.1:0"]
admin = "127.0.0.1:0"
state_folder = "state"
[zone]
name = "sale.test"
sale_names = ["sale.test", "www.sale.test"]
nameservers = [
    { name = "ns1.sale.test", addresses = ["192.0.2.53", "2001:db8::53"] },
    { name = "ns.elsewhere.test" },
]
contact = "hostmaster.sale.test"
https = { alpn = ["h2", "http/1.1"] }
[[zone.record]]
name = "alias"
type = "CNAME"
data = "www.sale.test."
[[zone.record]]
name = "away"
type = "CNAME"
data = "elsewhere.test."
[[zone.record]]
name = "loop"
type = "CNAME"
data = "loop2.sale.test."
[[zone.record]]
name = "loop2"
type = "CNAME"
data = "loop.sale.test."
[[zone.record]]
name = "dangling"
type = "CNAME"
data = "nowhere.sale.test."
[[zone.record]]
name = "@"
type = "MX"
data = "10 mail.sale.test."
[[zone.record]]
name = "@"
type = "CAA"
data = "0 issue \"ca.test\""
[[zone.record]]
name = "deep.er.down"
type = "TXT"
data = "\"hello\" \"there\""
[[zone.record]]
name = "big"
type = "TXT"
data = """\
"0123456789012345678901234567890123456789012345678901234567890123456789\
012345678901234567890123456789012345678901234567890123456789" \
"0123456789012345678901234567890123456789012345678901234567890123456789\
012345678901234567890123456789012345678901234567890123456789" \
"0123456789012345678901234567890123456789012345678901234567890123456789\
012345678901234567890123456789012345678901234567890123456789" \
"0123456789012345678901234567890123456789012345678901234567890123456789\
012345678901234567890123456789012345678901234567890123456789" \
"0123456789012345678901234567890123456789012345678901234567890123456789\
012345678901234567890123456789012345678901234567890123456789" \
"0123456789012345678901234567890123456789012345678901234567890123456789\
012345678901234567890123456789012345678901234567890123456789" \
"0123456789012345678901234567890123456789012345678901234567890123456789\
012345678901234567890123456789012345678901234567890123456789" \
"0123456789012345678901234567890123456789012345678901234567890123456789\
012345678901234567890123456789012345678901234567890123456789" \
"0123456789012345678901234567890123456789012345678901234567890123456789\
012345678901234567890123456789012345678901234567890123456789" \
"0123456789012345678901234567890123456789012345678901234567890123456789\
012345678901234567890123456789012345678901234567890123456789"\
"""
[[region]]
name = "east"
addresses = ["192.0.2.1", "2001:db8::1"]
country = "DE"
[[region]]
name = "west"
addresses = ["192.0.2.2", "2001:db8::2"]
country = "US"
[[region]]
name = "south"
addresses = ["192.0.2.3"]
country = "JP"
"#;

/// The configuration with more lines at its beginning and end, and the included country database.
pub(crate) fn config(head: &str, tail: &str) -> EdgeSettings {
    let database = Path::new(env!("CARGO_MANIFEST_DIR")).join("data/country.mmdb");
    let text = format!("{head}\n{CONFIG}\n{tail}\n[geo]\ndatabases = [{:?}]\n", database);
    toml::from_str(&text).unwrap()
}

/// Waits until a condition holds.
pub(crate) async fn until<F: Future<Output = bool>>(
    what: &str,
    timeout: Duration,
    mut holds: impl FnMut() -> F,
) {
    StateWait::at_most(timeout).every_ms(10).until(what, || holds().map(Ok)).await.unwrap();
}

/// All regions healthy, without spillover.
pub(crate) fn all_up(regions: usize) -> Vec<RegionAvailability> {
    let one = RegionAvailability {
        healthy: true,
        drained: false,
        state: "up".to_owned(),
        change_ms: 10_000,
        handover: SpilloverShares::None,
    };
    vec![one; regions]
}

/// A snapshot of the configuration with all regions up.
pub(crate) fn snapshot(config: &EdgeSettings) -> AnswerSnapshot {
    AnswerSnapshot::build(config, all_up(config.regions.len()), 5_000, [7; 16]).unwrap()
}

/// A name in wire format with its case unchanged.
pub(crate) fn wire_name(name: &str) -> Vec<u8> {
    let labels = name.split('.').filter(|l| !l.is_empty());
    labels.flat_map(|l| std::iter::once(l.len() as u8).chain(l.bytes())).chain([0]).collect()
}

/// A query without EDNS.
pub(crate) fn query(name: &str, qtype: u16) -> Vec<u8> {
    let mut packet = vec![0x12, 0x34, 0x01, 0, 0, 1, 0, 0, 0, 0, 0, 0];
    packet.extend(wire_name(name));
    packet.extend(qtype.to_be_bytes());
    packet.extend([0, 1]);
    packet
}

/// Adds an OPT record with options (code and content).
pub(crate) fn with_opt(mut packet: Vec<u8>, size: u16, options: &[(u16, Vec<u8>)]) -> Vec<u8> {
    packet[11] += 1;
    let data: Vec<u8> = options
        .iter()
        .flat_map(|(code, data)| {
            [&code.to_be_bytes()[..], &(data.len() as u16).to_be_bytes(), data].concat()
        })
        .collect();
    packet.extend([0, 0, 41]);
    packet.extend(size.to_be_bytes());
    packet.extend([0, 0, 0, 0]);
    packet.extend((data.len() as u16).to_be_bytes());
    packet.extend(data);
    packet
}

/// A client-subnet option for a network such as `192.0.2.0/24`.
pub(crate) fn subnet(network: &str) -> (u16, Vec<u8>) {
    let network: ipnet::IpNet = network.parse().unwrap();
    let octets = usize::from(network.prefix_len()).div_ceil(8);
    let (family, address) = match network.network() {
        IpAddr::V4(a) => (1u8, a.octets().to_vec()),
        IpAddr::V6(a) => (2, a.octets().to_vec()),
    };
    (8, [&[0, family, network.prefix_len(), 0][..], &address[..octets]].concat())
}

/// Answers a query without sockets.
pub(crate) fn ask_as(
    snapshot: &AnswerSnapshot,
    packet: &[u8],
    from: IpAddr,
    transport: DnsTransport,
) -> (AnswerOutcome, Vec<u8>) {
    let mut out = Vec::new();
    let asked = QueryContext { from, transport, now_s: 1_700_000_000, mode: AnswerMode::Full };
    let outcome = answer(packet, &asked, snapshot, &mut out);
    (outcome, out)
}

/// Answers a UDP query from a documentation address.
pub(crate) fn ask(snapshot: &AnswerSnapshot, packet: &[u8]) -> Message {
    let (_, out) =
        ask_as(snapshot, packet, IpAddr::V4(Ipv4Addr::new(198, 51, 100, 1)), DnsTransport::Udp);
    Message::from_bytes(&out).unwrap_or_else(|e| panic!("unreadable answer {out:02x?}: {e}"))
}
