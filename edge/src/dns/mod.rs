//! Makes answers from queries: one pure function for UDP and TCP.
//!
//! For any input, the function never panics, never answers for names outside the zone, and never
//! sends more than a fixed multiple of the query's size to an unverified address.

mod answer;
mod cookie;
mod opt_record;
mod region_records;
mod response_rate;
pub mod snapshot;

pub use answer::{AnswerKind, AnswerMode, AnswerOutcome, DnsTransport, QueryContext, answer};
pub use cookie::{CookieSecrets, CookieSecretsError};
pub use region_records::https_content;
pub use response_rate::{PendingAnswer, RateLimitVerdict, ResponseRateLimiter};

/// Limits and options of answers, checked when a snapshot is built.
#[derive(Clone, Debug)]
pub struct AnswerRules {
    /// Minimum time to live of a chosen address, in seconds.
    pub ttl_min_s: u32,
    /// Maximum time to live of a chosen address, in seconds.
    pub ttl_max_s: u32,
    /// Use client subnets.
    pub client_subnet: bool,
    /// Maximum size of a UDP answer, in bytes.
    pub udp_max_bytes: usize,
    /// Maximum size of an answer to an unverified address, as a multiple of its query's size.
    pub amplification_max: f64,
    /// Server identifier (NSID).
    pub nsid: Option<Box<[u8]>>,
    /// TXT content for questions about the version.
    pub chaos_version: Option<Box<[u8]>>,
    /// Idle timeout of TCP connections in units of 100 ms, as clients are informed (RFC 7828).
    pub tcp_idle_100ms: u16,
}

impl AnswerRules {
    /// Time to live in seconds: until the answer could change, within the configured bounds.
    pub fn ttl_s(&self, pick: &crate::routing::RoutingDecision) -> u32 {
        let until_s = u32::try_from(pick.change_ms / 1000).unwrap_or(u32::MAX);
        until_s.clamp(self.ttl_min_s, self.ttl_max_s)
    }
}
