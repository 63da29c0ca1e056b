//! Reads the client's address that a trusted proxy names, by the PROXY protocol or in a header.
//!
//! Invariant: no byte behind the header of the PROXY protocol is read, because TLS begins there.

use http::{HeaderMap, HeaderName};
use ppp::{v1, v2};
use std::io;
use std::net::{IpAddr, SocketAddr};
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpStream;

use crate::limits::PROXY_HEADER_MAX_BYTES;

/// Bytes of version 2 before its addresses. The last two give the length of the rest.
const BINARY_START_BYTES: usize = 16;
/// Longest line of version 1.
const LINE_MAX_BYTES: usize = 107;

/// Reads a header of the PROXY protocol. `None` if it names no client, as for a health check.
pub async fn read_proxy_header(stream: &mut TcpStream) -> io::Result<Option<IpAddr>> {
    let (mut header, mut arrived) = (Vec::new(), vec![0; 256]);
    loop {
        let (before, count) = (header.len(), stream.peek(&mut arrived).await?);
        if count == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        header.extend_from_slice(&arrived[..count]);

        let length = header_length(&header)?;
        header.truncate(length.unwrap_or(usize::MAX));
        stream.read_exact(&mut arrived[..header.len() - before]).await?;
        if length == Some(header.len()) {
            return parse_source(&header);
        }
    }
}

/// Length of the header with this start. `None` if more bytes are needed to know it.
fn header_length(start: &[u8]) -> io::Result<Option<usize>> {
    let begins_like = |prefix: &[u8]| start.iter().zip(prefix).all(|(one, other)| one == other);
    let (length, max) = if begins_like(v2::PROTOCOL_PREFIX) {
        let fixed = start.first_chunk::<BINARY_START_BYTES>();
        let rest = fixed.map(|&[.., high, low]| u16::from_be_bytes([high, low]));
        (rest.map(|rest| BINARY_START_BYTES + usize::from(rest)), PROXY_HEADER_MAX_BYTES)
    } else if begins_like(v1::PROTOCOL_PREFIX.as_bytes()) {
        (start.iter().position(|byte| *byte == b'\n').map(|end| end + 1), LINE_MAX_BYTES)
    } else {
        return Err(io::Error::other("the connection does not begin with the PROXY protocol"));
    };
    if length.unwrap_or(start.len()) > max {
        return Err(io::Error::other("the header of the PROXY protocol is too long"));
    }
    Ok(length)
}

fn parse_source(header: &[u8]) -> io::Result<Option<IpAddr>> {
    if !header.starts_with(v2::PROTOCOL_PREFIX) {
        return Ok(match v1::Header::try_from(header).map_err(io::Error::other)?.addresses {
            v1::Addresses::Tcp4(ends) => Some(ends.source_address.into()),
            v1::Addresses::Tcp6(ends) => Some(ends.source_address.into()),
            v1::Addresses::Unknown => None,
        });
    }
    let header = v2::Header::try_from(header).map_err(io::Error::other)?;
    Ok(match (header.command, header.addresses) {
        (v2::Command::Proxy, v2::Addresses::IPv4(ends)) => Some(ends.source_address.into()),
        (v2::Command::Proxy, v2::Addresses::IPv6(ends)) => Some(ends.source_address.into()),
        _ => None,
    })
}

/// The last address in the header, or the one before it if the last is a trusted proxy too. Reads
/// bytes from the end, because the client may have written anything in front.
pub fn client_in_header(
    headers: &HeaderMap,
    name: &HeaderName,
    is_trusted: impl Fn(IpAddr) -> bool,
) -> Option<IpAddr> {
    let lines = headers.get_all(name).into_iter().rev();
    let mut entries = lines.flat_map(|line| line.as_bytes().rsplit(|byte| *byte == b','));
    let last = parse_address(entries.next()?)?;
    let before = entries.next().filter(|_| is_trusted(last)).and_then(parse_address);
    Some(before.unwrap_or(last))
}

/// Some proxies add the client's port.
fn parse_address(entry: &[u8]) -> Option<IpAddr> {
    let text = str::from_utf8(entry.trim_ascii()).ok()?;
    text.parse().ok().or_else(|| text.parse::<SocketAddr>().ok().map(|address| address.ip()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::HeaderValue;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use tokio::io::AsyncWriteExt as _;
    use tokio::net::TcpListener;

    const LOCAL: u8 = 0x20;
    const PROXY: u8 = 0x21;

    /// A header of version 2, with `more` bytes behind its addresses.
    fn binary(command: u8, source: IpAddr, more: usize) -> Vec<u8> {
        let (family, mut rest) = match source {
            IpAddr::V4(source) => (0x11, source.octets().to_vec()),
            IpAddr::V6(source) => (0x21, source.octets().to_vec()),
        };
        rest.resize(2 * rest.len() + 4 + more, 0);
        let [high, low] = u16::try_from(rest.len()).unwrap().to_be_bytes();
        [v2::PROTOCOL_PREFIX, &[command, family, high, low][..], &rest[..]].concat()
    }

    fn line(source: IpAddr) -> Vec<u8> {
        let (family, own) = if source.is_ipv4() { (4, "127.0.0.1") } else { (6, "::1") };
        format!("PROXY TCP{family} {source} {own} 4000 443\r\n").into_bytes()
    }

    /// Sends the bytes and `hello`, which must remain unread.
    async fn receive(header: &[u8]) -> io::Result<Option<IpAddr>> {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut proxy = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        proxy.write_all(&[header, &b"hello"[..]].concat()).await.unwrap();
        drop(proxy);

        let (mut stream, _) = listener.accept().await.unwrap();
        let source = read_proxy_header(&mut stream).await?;
        let mut rest = String::new();
        stream.read_to_string(&mut rest).await.unwrap();
        assert_eq!(rest, "hello");
        Ok(source)
    }

    #[tokio::test]
    async fn exactly_one_valid_header_is_read() {
        let client = IpAddr::from([192, 0, 2, 1]);
        for header in [line(client), binary(PROXY, client, 0), binary(PROXY, client, 900)] {
            assert_eq!(receive(&header).await.unwrap(), Some(client));
        }
        for check in [b"PROXY UNKNOWN\r\n".to_vec(), binary(LOCAL, client, 0)] {
            assert_eq!(receive(&check).await.unwrap(), None);
        }
        for bad in ["", "PROXY TCP4 ", "PROXY TCP4 a b 1 2\r\n", "GET / HTTP/1.1\r\n"] {
            assert!(receive(bad.as_bytes()).await.is_err(), "{bad}");
        }
        assert!(receive(&binary(PROXY, client, PROXY_HEADER_MAX_BYTES)).await.is_err());
    }

    #[test]
    fn only_an_address_that_a_trusted_proxy_wrote_counts() {
        let name = HeaderName::from_static("x-forwarded-for");
        for (lines, expected) in [
            ("2001:db8::1", Some("2001:db8::1")),
            ("192.0.2.1, 192.0.2.2:4000", Some("192.0.2.2")),
            ("192.0.2.1\n192.0.2.2", Some("192.0.2.2")),
            ("192.0.2.9, 192.0.2.1\n127.0.0.2", Some("192.0.2.1")),
            ("unknown, 127.0.0.2", Some("127.0.0.2")),
            ("\"é, 192.0.2.2", Some("192.0.2.2")),
            ("192.0.2.1, unknown", None),
        ] {
            let mut headers = HeaderMap::new();
            for text in lines.lines() {
                headers.append(&name, HeaderValue::from_bytes(text.as_bytes()).unwrap());
            }
            let client = client_in_header(&headers, &name, |address| address.is_loopback());
            assert_eq!(client.map(|client| client.to_string()).as_deref(), expected, "{lines}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: RngSeed::Fixed(1),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn a_header_has_one_length_wherever_the_packets_end(
            source in any::<IpAddr>(),
            behind in any::<Vec<u8>>(),
        ) {
            for header in [line(source), binary(PROXY, source, 7)] {
                prop_assert_eq!(parse_source(&header).unwrap(), Some(source));
                let sent = [&header[..], &behind[..]].concat();
                for end in 1..=sent.len() {
                    let length = header_length(&sent[..end]).unwrap();
                    prop_assert!(length.map_or(end < header.len(), |it| it == header.len()));
                    prop_assert_eq!(parse_source(&sent[..end]).is_ok(), end >= header.len());
                }
            }
        }
    }
}
