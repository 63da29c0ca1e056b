//! UDP and TCP sockets around `dns::answer`.

mod counters;
mod tcp;
mod udp;

pub use counters::{DnsCounters, SharedDnsState};
pub use tcp::DnsTcpService;
pub use udp::DnsUdpService;
