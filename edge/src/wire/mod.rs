//! The DNS wire format, as far as an authoritative server needs it: reads queries, writes answers.
//!
//! Own code, because each malformed packet must get the answer that the RFCs prescribe, without
//! allocation. `hickory-proto` encodes the zone's records when the configuration is read. Nothing
//! here panics on any input, does I/O, or reads a clock.

mod domain_name;
mod edns;
mod query;
mod writer;

pub use domain_name::{DomainName, DomainNameError};
pub(crate) use edns::option_code;
pub use edns::{ClientCookie, ClientSubnet, EdnsOptionError, EdnsRequest};
pub use query::{DnsQuery, MalformedQuery, QueryName, read_query};
pub use writer::{AnswerSection, AnswerWriter};

/// Record types that the server handles itself (IANA registry "DNS parameters").
pub mod rtype {
    /// IPv4 address.
    pub const A: u16 = 1;
    /// Name server.
    pub const NS: u16 = 2;
    /// Alias.
    pub const CNAME: u16 = 5;
    /// Start of authority.
    pub const SOA: u16 = 6;
    /// Host information; also the answer to ANY (RFC 8482).
    pub const HINFO: u16 = 13;
    /// Text.
    pub const TXT: u16 = 16;
    /// IPv6 address.
    pub const AAAA: u16 = 28;
    /// EDNS pseudo-record (RFC 6891).
    pub const OPT: u16 = 41;
    /// Service binding for HTTPS (RFC 9460).
    pub const HTTPS: u16 = 65;
    /// All records.
    pub const ANY: u16 = 255;
}

/// Record classes.
pub mod class {
    /// The Internet.
    pub(crate) const IN: u16 = 1;
    /// Chaos: questions about the server itself.
    pub(crate) const CH: u16 = 3;
    /// Any class; only in questions.
    pub const ANY: u16 = 255;
}

/// Response codes. Codes above 15 need an OPT record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u16)]
pub enum ResponseCode {
    /// Success.
    NoError = 0,
    /// The query is malformed.
    FormErr = 1,
    /// The server has failed.
    ServFail = 2,
    /// The name does not exist.
    NxDomain = 3,
    /// This kind of query is not implemented.
    NotImp = 4,
    /// The server does not answer for this name.
    Refused = 5,
    /// Unsupported EDNS version (RFC 6891 §9).
    BadVers = 16,
}
