//! Response-rate limiting over UDP, against floods with a forged sender.
//!
//! Only answers much larger than their queries are limited; over the limit they are truncated, so
//! that a real resolver asks again over TCP. Answers with addresses are small and never limited:
//! while a region sends its buyers elsewhere, the largest resolvers ask thousands of times a
//! second. gdnsd has no limit at all, since none can spare real clients; Knot truncates by default,
//! because a silent server gives attackers time to poison a resolver's cache. Errors over their
//! limit are dropped: no sale depends on them.
//!
//! All threads share one table of atomic words without locks. Each word holds the time up to which
//! a network has used its allowance (generic cell rate algorithm). Networks with the same word
//! share an allowance, which makes the limit stricter, never laxer.

use std::hash::Hasher;
use std::net::IpAddr;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};

use ipnet::IpNet;
use siphasher::sip::SipHasher13;

use super::AnswerKind;
use crate::config::RateLimitConfig;
use crate::geo::NetworkPrefixMap;
use crate::limits::{PACKET_HEADER_BYTES, UNLIMITED_AMPLIFICATION};

/// Allowance that may be used at once: one second's worth, in microseconds.
const BURST_US: u64 = 1_000_000;

/// Decision about an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RateLimitVerdict {
    /// Send the answer.
    Send,
    /// Send it truncated.
    Slip,
    /// Send nothing.
    Drop,
}

/// An answer that is ready to be sent over UDP.
#[derive(Clone, Copy, Debug)]
pub struct PendingAnswer {
    pub kind: AnswerKind,
    /// Size of the query.
    pub query_bytes: usize,
    /// Size of the answer.
    pub answer_bytes: usize,
}

impl PendingAnswer {
    /// Whether an attacker who forges the sender's address multiplies his traffic by this answer.
    fn amplifies(self) -> bool {
        self.answer_bytes + PACKET_HEADER_BYTES
            > UNLIMITED_AMPLIFICATION * (self.query_bytes + PACKET_HEADER_BYTES)
    }
}

/// Limits answers per network and kind.
pub struct ResponseRateLimiter {
    slots: Box<[AtomicU64]>,
    held_back: AtomicU32,
    seed: u64,
    cost_us: [u64; 2],
    slip: u32,
    exempt: NetworkPrefixMap,
}

impl std::fmt::Debug for ResponseRateLimiter {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RateLimiter")
            .field("slots", &self.slots.len())
            .field("cost_us", &self.cost_us)
            .finish_non_exhaustive()
    }
}

impl ResponseRateLimiter {
    /// Makes a limiter with `slots` words. A secret `seed` keeps attackers from choosing networks
    /// that share a word.
    pub fn new(config: &RateLimitConfig, slots: usize, seed: u64) -> Self {
        let cost = |per_s: u32| BURST_US.checked_div(u64::from(per_s)).unwrap_or(0);
        let mut exempt = NetworkPrefixMap::default();
        config.exempt.iter().for_each(|network: &IpNet| exempt.insert(*network, 0));
        Self {
            slots: (0..slots.max(1)).map(|_| AtomicU64::new(0)).collect(),
            held_back: AtomicU32::new(0),
            seed,
            cost_us: [cost(config.responses_per_s), cost(config.errors_per_s)],
            slip: config.slip,
            exempt,
        }
    }

    /// Counts an answer to an address and decides about it.
    pub fn check(&self, address: IpAddr, answer: PendingAnswer, now_us: u64) -> RateLimitVerdict {
        let (kind, is_error) = (answer.kind, answer.kind == AnswerKind::Error);
        let cost_us = self.cost_us[usize::from(is_error)];
        if cost_us == 0
            || !(is_error || answer.amplifies())
            || self.exempt.find(address).0.is_some()
        {
            return RateLimitVerdict::Send;
        }
        let slot = &self.slots[(self.slot_hash(address, kind) % self.slots.len() as u64) as usize];
        let mut seen = slot.load(Ordering::Relaxed);
        loop {
            let used_until = seen.max(now_us) + cost_us;
            if used_until > now_us + BURST_US.max(cost_us) {
                return if is_error { RateLimitVerdict::Drop } else { self.hold_back() };
            }
            match slot.compare_exchange_weak(seen, used_until, Ordering::Relaxed, Ordering::Relaxed)
            {
                Ok(_) => return RateLimitVerdict::Send,
                Err(other) => seen = other,
            }
        }
    }

    fn hold_back(&self) -> RateLimitVerdict {
        let count = self.held_back.fetch_add(1, Ordering::Relaxed);
        if self.slip > 0 && count.is_multiple_of(self.slip) {
            RateLimitVerdict::Slip
        } else {
            RateLimitVerdict::Drop
        }
    }

    /// Hashes the /24 or /56 of an address: usually one attack victim or one group of resolvers.
    fn slot_hash(&self, address: IpAddr, kind: AnswerKind) -> u64 {
        let network = match address {
            IpAddr::V4(a) => u64::from(a.to_bits() >> 8),
            IpAddr::V6(a) => (a.to_bits() >> 72) as u64 | 1 << 63,
        };
        let mut hasher = SipHasher13::new_with_keys(self.seed, kind as u64);
        hasher.write_u64(network);
        hasher.finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn limiter(responses_per_s: u32, slip: u32) -> ResponseRateLimiter {
        let exempt = vec!["192.0.2.0/24".parse().unwrap()];
        ResponseRateLimiter::new(
            &RateLimitConfig { responses_per_s, errors_per_s: 5, slip, exempt },
            1 << 12,
            7,
        )
    }

    /// An answer that is ten times as large as its query, as errors never are.
    fn large(kind: AnswerKind) -> PendingAnswer {
        PendingAnswer {
            kind,
            query_bytes: 40,
            answer_bytes: if kind == AnswerKind::Error { 40 } else { 400 },
        }
    }

    fn sent(
        limiter: &ResponseRateLimiter,
        address: &str,
        kind: AnswerKind,
        from_us: u64,
        every_us: u64,
        count: u64,
    ) -> usize {
        let address = address.parse().unwrap();
        (0..count)
            .filter(|i| {
                limiter.check(address, large(kind), from_us + i * every_us)
                    == RateLimitVerdict::Send
            })
            .count()
    }

    #[test]
    fn a_network_gets_its_allowance_and_no_more() {
        let limiter = limiter(100, 0);
        let one_second = sent(&limiter, "203.0.113.9", AnswerKind::Answer, 0, 100, 10_000);
        assert!((195..=201).contains(&one_second), "a burst of 100 and 100 a second: {one_second}");
        assert_eq!(
            sent(&limiter, "203.0.113.200", AnswerKind::Answer, 999_950, 1, 1),
            0,
            "the same /24"
        );
        assert_eq!(
            sent(&limiter, "203.0.113.9", AnswerKind::Error, 1_000_000, 1, 10),
            5,
            "errors have a limit of their own"
        );
        assert_eq!(
            sent(&limiter, "198.51.100.1", AnswerKind::Answer, 1_000_000, 1, 50),
            50,
            "others are not touched"
        );
        assert_eq!(sent(&limiter, "192.0.2.1", AnswerKind::Answer, 0, 1, 1000), 1000, "exempt");
        assert_eq!(
            sent(&limiter, "203.0.113.9", AnswerKind::Answer, 3_000_000, 1, 50),
            50,
            "forgiven after a while"
        );
    }

    #[test]
    fn every_second_limited_answer_is_sent_truncated() {
        let limiter = limiter(1, 2);
        let address = "203.0.113.9".parse().unwrap();
        let verdicts: Vec<_> =
            (0..5).map(|i| limiter.check(address, large(AnswerKind::Answer), i)).collect();
        use RateLimitVerdict::{Drop, Send, Slip};
        assert_eq!(verdicts, [Send, Slip, Drop, Slip, Drop]);
    }

    #[test]
    fn small_answers_are_not_limited_and_errors_over_the_limit_are_dropped() {
        let limiter = limiter(1, 1);
        let address = "203.0.113.9".parse().unwrap();
        let small = PendingAnswer { kind: AnswerKind::Answer, query_bytes: 44, answer_bytes: 116 };
        assert!((0..10_000).all(|i| limiter.check(address, small, i) == RateLimitVerdict::Send));
        let larger = PendingAnswer { answer_bytes: 117, ..small };
        assert_eq!(
            limiter.check(address, larger, 0),
            RateLimitVerdict::Send,
            "none was counted until now"
        );
        assert_eq!(limiter.check(address, larger, 0), RateLimitVerdict::Slip);
        assert_eq!(sent(&limiter, "203.0.113.9", AnswerKind::Error, 0, 1, 100), 5);
        assert_eq!(limiter.check(address, large(AnswerKind::Error), 100), RateLimitVerdict::Drop);
    }

    #[test]
    fn a_rate_of_zero_means_no_limit() {
        assert_eq!(sent(&limiter(0, 2), "203.0.113.9", AnswerKind::Answer, 0, 0, 10_000), 10_000);
    }
}
