//! DNS client: sends one query over UDP, and repeats it over TCP if the answer was truncated.
//!
//! It asks only the given name server and caches nothing.

use hickory_proto::op::{Edns, Message, Query, ResponseCode};
use hickory_proto::rr::rdata::opt::{ClientSubnet, EdnsCode, EdnsOption};
use hickory_proto::rr::{Name, RecordType};
use hickory_proto::serialize::binary::{BinDecodable as _, BinEncodable as _};
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpStream, UdpSocket};
use tokio::time::timeout;

/// Time limit for one attempt.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(1);
const ATTEMPTS_MAX: u32 = 3;
/// Largest UDP answer. Fits into any IPv6 packet without fragmentation.
const UDP_MAX_BYTES: u16 = 1232;

/// Reason why a name was not resolved.
#[derive(Debug, Clone, thiserror::Error)]
pub enum DnsError {
    /// The name or the answer is invalid.
    #[error("{0}")]
    Malformed(String),
    /// The name server did not answer.
    #[error("the name server {0} does not answer")]
    NoAnswer(SocketAddr),
    /// The name server returned an error code.
    #[error("the name server returned {0}")]
    Refused(ResponseCode),
}

/// Answer of a name server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DnsAnswer {
    /// Addresses of the name.
    pub addresses: Vec<IpAddr>,
    /// Time for which the answer may be cached.
    pub ttl_s: u32,
    /// Prefix length, in bits, of the networks that get the same answer. `None` if the answer does
    /// not depend on the client's network.
    pub scope: Option<u8>,
}

/// Resolves a name to IPv4 or IPv6 addresses, optionally for another client network (EDNS client
/// subnet).
pub async fn addresses(
    server: SocketAddr,
    name: &str,
    kind: RecordType,
    client: Option<(IpAddr, u8)>,
) -> Result<DnsAnswer, DnsError> {
    let malformed = |error: &dyn std::fmt::Display| DnsError::Malformed(error.to_string());
    let mut query = Message::query();
    let mut name = Name::from_ascii(name).map_err(|e| malformed(&e))?;
    name.set_fqdn(true);
    query.add_query(Query::query(name, kind));
    let mut edns = Edns::new();
    edns.set_max_payload(UDP_MAX_BYTES);
    if let Some((address, prefix)) = client {
        edns.options_mut().insert(EdnsOption::Subnet(ClientSubnet::new(address, prefix, 0)));
    }
    query.set_edns(edns);
    let packet = query.to_bytes().map_err(|e| malformed(&e))?;
    let read = |bytes: &[u8]| {
        Message::from_bytes(bytes).ok().filter(|answer| is_answer_to(&query, answer))
    };
    let mut answer = None;
    for _ in 0..ATTEMPTS_MAX {
        answer = timeout(ATTEMPT_TIMEOUT, over_udp(server, &packet, read))
            .await
            .ok()
            .and_then(Result::ok);
        if answer.is_some() {
            break;
        }
    }
    let mut answer = answer.ok_or(DnsError::NoAnswer(server))?;
    if answer.metadata.truncation {
        let bytes =
            timeout(ATTEMPT_TIMEOUT, over_tcp(server, &packet)).await.ok().and_then(Result::ok);
        answer = bytes.and_then(|bytes| read(&bytes)).ok_or(DnsError::NoAnswer(server))?;
    }
    match answer.metadata.response_code {
        ResponseCode::NoError => Ok(parse_answer(&answer)),
        code => Err(DnsError::Refused(code)),
    }
}

fn is_answer_to(query: &Message, answer: &Message) -> bool {
    answer.metadata.id == query.metadata.id && answer.queries == query.queries
}

fn parse_answer(answer: &Message) -> DnsAnswer {
    let records = || answer.answers.iter().filter(|record| record.data.ip_addr().is_some());
    let subnet = answer.edns.as_ref().and_then(|edns| edns.option(EdnsCode::Subnet));
    DnsAnswer {
        addresses: records().filter_map(|record| record.data.ip_addr()).collect(),
        ttl_s: records().map(|record| record.ttl).min().unwrap_or(0),
        scope: match subnet {
            Some(EdnsOption::Subnet(subnet)) => Some(subnet.scope_prefix()),
            _ => None,
        },
    }
}

async fn over_udp(
    server: SocketAddr,
    packet: &[u8],
    read: impl Fn(&[u8]) -> Option<Message>,
) -> std::io::Result<Message> {
    let any: IpAddr = if server.is_ipv4() { [0; 4].into() } else { [0; 16].into() };
    let socket = UdpSocket::bind((any, 0)).await?;
    socket.connect(server).await?;
    socket.send(packet).await?;
    let mut buffer = [0; UDP_MAX_BYTES as usize];
    loop {
        let len = socket.recv(&mut buffer).await?;
        // Other packets are late or forged answers.
        if let Some(answer) = read(&buffer[..len]) {
            return Ok(answer);
        }
    }
}

async fn over_tcp(server: SocketAddr, packet: &[u8]) -> std::io::Result<Vec<u8>> {
    let mut stream = TcpStream::connect(server).await?;
    let len = u16::try_from(packet.len()).map_err(std::io::Error::other)?;
    stream.write_all(&[&len.to_be_bytes()[..], packet].concat()).await?;
    let mut answer = vec![0; stream.read_u16().await?.into()];
    stream.read_exact(&mut answer).await?;
    Ok(answer)
}
