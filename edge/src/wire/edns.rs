//! EDNS options of a query: client subnet (RFC 7871), cookie (RFC 7873), NSID (RFC 5001), TCP
//! keepalive (RFC 7828).
//!
//! A malformed option makes the whole query malformed; unknown options are ignored.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// Option codes (IANA registry "DNS EDNS0 option codes").
pub(crate) mod option_code {
    pub(crate) const NSID: u16 = 3;
    pub(crate) const CLIENT_SUBNET: u16 = 8;
    pub(crate) const COOKIE: u16 = 10;
    pub(crate) const TCP_KEEPALIVE: u16 = 11;
}

/// The client's network, as stated by its resolver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientSubnet {
    /// First address of the network; bits after the prefix are zero.
    pub address: IpAddr,
    /// Prefix length. 0: the client asks not to use its address.
    pub source_prefix: u8,
    /// Address family as sent, for the answer. 0 is valid only with a prefix length of 0.
    pub family: u16,
}

/// A cookie option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientCookie<'a> {
    pub client: [u8; 8],
    /// The server cookie that the client has stored, 8 to 32 bytes; empty if it has none.
    pub server: &'a [u8],
}

/// The OPT record of a query.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EdnsRequest<'a> {
    /// Maximum size of a UDP answer, in bytes.
    pub udp_size_bytes: u16,
    /// EDNS version; only 0 is supported.
    pub version: u8,
    /// DNSSEC OK, copied into the answer.
    pub dnssec_ok: bool,
    /// Network of the client.
    pub subnet: Option<ClientSubnet>,
    pub cookie: Option<ClientCookie<'a>>,
    /// The client asks for the server's identifier.
    pub nsid: bool,
    /// The client asks for the idle timeout of TCP connections.
    pub keepalive: bool,
}

/// An option is malformed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EdnsOptionError {
    /// The option exceeds the record.
    #[error("an option runs past the end of the OPT record")]
    Length,
    /// The client subnet violates RFC 7871 §6.
    #[error("malformed client subnet")]
    ClientSubnet,
    /// The cookie has neither 8 nor 16 to 40 bytes (RFC 7873 §5.2.2).
    #[error("malformed cookie")]
    Cookie,
    /// The option must be empty in queries (keepalive: RFC 7828 §3.2.1).
    #[error("an option that must be empty is not")]
    NotEmpty,
}

impl<'a> EdnsRequest<'a> {
    /// Reads the options of an OPT record. Of several client subnets the last one counts, as in
    /// gdnsd.
    pub(crate) fn read_options(&mut self, mut rest: &'a [u8]) -> Result<(), EdnsOptionError> {
        while !rest.is_empty() {
            let [code_high, code_low, len_high, len_low, tail @ ..] = rest else {
                return Err(EdnsOptionError::Length);
            };
            let len = usize::from(u16::from_be_bytes([*len_high, *len_low]));
            let data = tail.get(..len).ok_or(EdnsOptionError::Length)?;
            rest = &tail[len..];
            match u16::from_be_bytes([*code_high, *code_low]) {
                option_code::CLIENT_SUBNET => self.subnet = Some(read_subnet(data)?),
                // Only the first cookie counts (RFC 7873 §5.2).
                option_code::COOKIE if self.cookie.is_none() => {
                    self.cookie = Some(read_cookie(data)?)
                }
                option_code::NSID => self.nsid = true,
                option_code::TCP_KEEPALIVE if data.is_empty() => self.keepalive = true,
                option_code::TCP_KEEPALIVE => return Err(EdnsOptionError::NotEmpty),
                _ => {}
            }
        }
        Ok(())
    }
}

/// RFC 7871 §6: family 1 or 2, exactly the address bytes that the prefix needs, zeros after it,
/// scope 0.
fn read_subnet(data: &[u8]) -> Result<ClientSubnet, EdnsOptionError> {
    let [family_high, family_low, source_prefix, scope, address @ ..] = data else {
        return Err(EdnsOptionError::ClientSubnet);
    };
    let (source_prefix, family) = (*source_prefix, u16::from_be_bytes([*family_high, *family_low]));
    let bits_max = match family {
        1 => 32,
        2 => 128,
        // `dig +subnet=0` sends an option of zeros without an address.
        0 => 0,
        _ => return Err(EdnsOptionError::ClientSubnet),
    };
    if *scope != 0
        || source_prefix > bits_max
        || address.len() != usize::from(source_prefix).div_ceil(8)
    {
        return Err(EdnsOptionError::ClientSubnet);
    }
    let spare_bits = (8 - source_prefix % 8) % 8;
    if address.last().is_some_and(|last| last & ((1u16 << spare_bits) - 1) as u8 != 0) {
        return Err(EdnsOptionError::ClientSubnet);
    }
    let address = if family == 2 {
        let mut octets = [0u8; 16];
        octets[..address.len()].copy_from_slice(address);
        IpAddr::V6(Ipv6Addr::from(octets))
    } else {
        let mut octets = [0u8; 4];
        octets[..address.len()].copy_from_slice(address);
        IpAddr::V4(Ipv4Addr::from(octets))
    };
    Ok(ClientSubnet { address, source_prefix, family })
}

fn read_cookie(data: &[u8]) -> Result<ClientCookie<'_>, EdnsOptionError> {
    if data.len() != 8 && !(16..=40).contains(&data.len()) {
        return Err(EdnsOptionError::Cookie);
    }
    let (client, server) = data.split_first_chunk::<8>().ok_or(EdnsOptionError::Cookie)?;
    Ok(ClientCookie { client: *client, server })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn subnet(data: &[u8]) -> Result<(String, u8), EdnsOptionError> {
        read_subnet(data).map(|s| (s.address.to_string(), s.source_prefix))
    }

    #[test]
    fn a_client_subnet_is_read_as_the_rfc_requires() {
        assert_eq!(subnet(&[0, 1, 24, 0, 192, 0, 2]), Ok(("192.0.2.0".to_owned(), 24)));
        assert_eq!(subnet(&[0, 1, 20, 0, 192, 0, 0x20]), Ok(("192.0.32.0".to_owned(), 20)));
        assert_eq!(subnet(&[0, 2, 32, 0, 0x20, 1, 0xd, 0xb8]), Ok(("2001:db8::".to_owned(), 32)));
        assert_eq!(subnet(&[0, 1, 0, 0]), Ok(("0.0.0.0".to_owned(), 0)));
        assert_eq!(subnet(&[0, 0, 0, 0]), Ok(("0.0.0.0".to_owned(), 0)));
        for bad in [
            &[0, 1, 24][..],                 // too short
            &[0, 1, 24, 0, 192, 0],          // an octet too few
            &[0, 1, 24, 0, 192, 0, 2, 0],    // an octet too many
            &[0, 1, 20, 0, 192, 0, 0x21],    // a bit past the prefix
            &[0, 1, 33, 0, 192, 0, 2, 1, 0], // over 32 bits
            &[0, 3, 8, 0, 1],                // unknown family
            &[0, 3, 0, 0],                   // unknown family, no address
            &[0, 0, 8, 0, 1],                // no family, yet an address
            &[0, 1, 24, 24, 192, 0, 2],      // a scope in a query
        ] {
            assert_eq!(subnet(bad), Err(EdnsOptionError::ClientSubnet), "{bad:?}");
        }
    }

    #[test]
    fn cookies_have_8_or_16_to_40_octets() {
        for len in 0..64 {
            let ok = len == 8 || (16..=40).contains(&len);
            assert_eq!(read_cookie(&vec![7; len]).is_ok(), ok, "{len}");
        }
    }
}
