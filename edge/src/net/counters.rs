//! State shared by all DNS sockets: snapshot, rate limiter and counters.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Instant, SystemTime, UNIX_EPOCH};

use arc_swap::ArcSwap;

use crate::dns::snapshot::AnswerSnapshot;
use crate::dns::{AnswerKind, DnsTransport, ResponseRateLimiter};

const KINDS: [(AnswerKind, &str); 4] = [
    (AnswerKind::Silent, "silent"),
    (AnswerKind::Answer, "answer"),
    (AnswerKind::Negative, "negative"),
    (AnswerKind::Error, "error"),
];

/// Counters since the start.
#[derive(Debug, Default)]
pub struct DnsCounters {
    answers: [[AtomicU64; 4]; 2],
    /// Answers dropped by the rate limit.
    pub rate_dropped: AtomicU64,
    /// Answers truncated by the rate limit.
    pub rate_slipped: AtomicU64,
    /// Datagrams that the kernel refused to send.
    pub send_failed: AtomicU64,
    /// Accepted TCP connections.
    pub tcp_accepted: AtomicU64,
    /// TCP connections refused at a limit.
    pub tcp_refused: AtomicU64,
    /// Idle TCP connections closed in favour of new ones.
    pub tcp_evicted: AtomicU64,
    /// Listeners restarted after a failure.
    pub restarts: AtomicU64,
}

impl DnsCounters {
    /// Adds the counts of one batch, indexed by [`AnswerKind`].
    pub(crate) fn add(&self, transport: DnsTransport, counts: &[u64; 4]) {
        for (to, count) in
            self.answers[transport as usize].iter().zip(counts).filter(|(_, count)| **count > 0)
        {
            to.fetch_add(*count, Ordering::Relaxed);
        }
    }

    /// Copies all counters to the metrics recorder, with the number of open TCP connections.
    pub(crate) fn publish(&self, tcp_open: usize) {
        for (transport, name) in [(DnsTransport::Udp, "udp"), (DnsTransport::Tcp, "tcp")] {
            for (kind, label) in KINDS {
                let count = self.answers[transport as usize][kind as usize].load(Ordering::Relaxed);
                let labels = [("transport", name), ("kind", label)];
                metrics::counter!("boxoffice_edge_dns_answers_total", &labels).absolute(count);
            }
        }
        for (name, label, count) in [
            ("boxoffice_edge_dns_rate_limited_total", Some("dropped"), &self.rate_dropped),
            ("boxoffice_edge_dns_rate_limited_total", Some("truncated"), &self.rate_slipped),
            ("boxoffice_edge_dns_tcp_connections_total", Some("accepted"), &self.tcp_accepted),
            ("boxoffice_edge_dns_tcp_connections_total", Some("refused"), &self.tcp_refused),
            ("boxoffice_edge_dns_tcp_evictions_total", None, &self.tcp_evicted),
            ("boxoffice_edge_dns_send_failures_total", None, &self.send_failed),
            ("boxoffice_edge_dns_listener_restarts_total", None, &self.restarts),
        ] {
            let counter = match label {
                Some(label) => metrics::counter!(name, "result" => label),
                None => metrics::counter!(name),
            };
            counter.absolute(count.load(Ordering::Relaxed));
        }
        metrics::gauge!("boxoffice_edge_dns_open_tcp_connections").set(tcp_open as f64);
    }
}

/// State shared by all DNS sockets.
#[derive(Debug)]
pub struct SharedDnsState {
    /// Answers are made from this snapshot.
    pub snapshot: ArcSwap<AnswerSnapshot>,
    /// Rate limiter of the configuration in force.
    pub rate: ArcSwap<ResponseRateLimiter>,
    /// Counters since the start.
    pub stats: DnsCounters,
    started: Instant,
}

impl SharedDnsState {
    /// Shared state with a first snapshot.
    pub fn new(snapshot: AnswerSnapshot, rate: ResponseRateLimiter) -> Arc<Self> {
        Arc::new(Self {
            snapshot: ArcSwap::from_pointee(snapshot),
            rate: ArcSwap::from_pointee(rate),
            stats: DnsCounters::default(),
            started: Instant::now(),
        })
    }

    /// Microseconds since the start, on a monotonic clock.
    pub(crate) fn now_us(&self) -> u64 {
        self.started.elapsed().as_micros() as u64
    }
}

/// Unix time in seconds modulo 2³², for cookies.
pub(super) fn unix_s() -> u32 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |d| d.as_secs() as u32)
}
