//! A DNS name or an IP address.

use serde::Deserialize;
use std::fmt;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

/// The address of servers that only their own machine reaches.
pub(crate) const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// A host. Contains no character that has a meaning in a shell, a unit or YAML.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub(crate) enum NetworkHost {
    Name(String),
    Address(IpAddr),
}

impl TryFrom<String> for NetworkHost {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let name = text.to_ascii_lowercase();
        // The parser of URLs refuses names that end with a number, or takes them for addresses.
        let is_name = name.len() <= 253
            && name.split('.').all(is_label)
            && matches!(url::Host::parse(&name), Ok(url::Host::Domain(_)));
        match text.parse::<IpAddr>() {
            Ok(address) if !address.is_unspecified() => Ok(Self::Address(address)),
            _ if is_name => Ok(Self::Name(name)),
            _ => Err(format!("{text:?} must be a machine's DNS name or address, without a port")),
        }
    }
}

/// Whether a text is one label of a DNS name, in lower case.
pub(crate) fn is_label(text: &str) -> bool {
    (1..=63).contains(&text.len())
        && text.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
        && text.trim_matches('-') == text
}

impl NetworkHost {
    /// The address, if it is known without DNS.
    pub(crate) fn address(&self) -> Option<IpAddr> {
        match self {
            Self::Name(name) => (name == "localhost").then_some(LOOPBACK),
            Self::Address(address) => Some(*address),
        }
    }

    pub(crate) fn is_loopback(&self) -> bool {
        self.address().is_some_and(|address| address.is_loopback())
    }

    pub(crate) fn with_port(&self, port: u16) -> String {
        match self {
            Self::Name(name) => format!("{name}:{port}"),
            Self::Address(address) => SocketAddr::new(*address, port).to_string(),
        }
    }

    pub(crate) fn https(&self, port: u16) -> String {
        format!("https://{}", self.with_port(port))
    }
}

impl fmt::Display for NetworkHost {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Name(name) => formatter.write_str(name),
            Self::Address(address) => write!(formatter, "{address}"),
        }
    }
}
