//! Delay, jitter, packet loss and bandwidth of a simulated wide-area link.
//!
//! The links carry TCP, which sends lost packets again. So a loss shows as a pause of the
//! connection, never as missing bytes.

use rand::RngExt;
use std::fmt;
use std::num::NonZeroU64;
use std::time::Duration;
use tokio::time::Instant;

/// Data in one TCP packet on Ethernet.
const PACKET_BYTES: usize = 1_460;
/// Linux waits at least this long beyond the round trip before it sends a packet again.
const RETRANSMISSION_MIN: Duration = Duration::from_millis(200);

/// Properties of a link. The default is a perfect one.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct LinkQuality {
    /// One-way latency.
    pub delay: Duration,
    /// Longest random addition to that.
    pub jitter: Duration,
    /// Share of packets that are lost, from 0 to 1.
    pub loss: f64,
    /// Bandwidth of all connections together; `None` for no limit.
    pub bytes_per_s: Option<NonZeroU64>,
}

impl fmt::Display for LinkQuality {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (least, most) = (self.delay.as_millis(), (self.delay + self.jitter).as_millis());
        write!(f, "{least} to {most} ms each way, {:.1} % packet loss", self.loss * 100.0)?;
        self.bytes_per_s.map_or(Ok(()), |limit| write!(f, ", {limit} bytes per second"))
    }
}

/// A link in use.
#[derive(Debug)]
pub(crate) struct SimulatedLink {
    quality: LinkQuality,
    /// When the data that was sent so far has left.
    busy_until: Instant,
    /// Bytes that were sent so far.
    pub(crate) carried_bytes: usize,
}

impl SimulatedLink {
    pub(crate) fn new(quality: LinkQuality) -> Self {
        Self { quality, busy_until: Instant::now(), carried_bytes: 0 }
    }

    /// Returns when bytes arrive that are sent `now`.
    pub(crate) fn send(&mut self, bytes: usize, now: Instant, rng: &mut impl RngExt) -> Instant {
        self.carried_bytes += bytes;
        let LinkQuality { delay, jitter, loss, bytes_per_s } = self.quality;
        let sending_s = bytes_per_s.map_or(0.0, |limit| bytes as f64 / limit.get() as f64);
        self.busy_until = self.busy_until.max(now) + Duration::from_secs_f64(sending_s);
        let is_lost = (0..bytes.div_ceil(PACKET_BYTES)).any(|_| rng.random_bool(loss));
        let retransmission = if is_lost { delay * 2 + RETRANSMISSION_MIN } else { Duration::ZERO };
        self.busy_until + delay + jitter.mul_f64(rng.random()) + retransmission
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Arrival times in milliseconds of two pieces of 1,000 bytes that are sent at once.
    fn arrivals_ms(quality: LinkQuality) -> [u128; 2] {
        let (mut link, now) = (SimulatedLink::new(quality), Instant::now());
        [(); 2].map(|()| (link.send(1_000, now, &mut rand::rng()) - now).as_millis())
    }

    #[test]
    fn delays_overlap_bandwidth_is_shared_and_a_loss_costs_a_retransmission() {
        let far = LinkQuality { delay: Duration::from_millis(50), ..LinkQuality::default() };
        assert_eq!(arrivals_ms(far), [50, 50]);
        let narrow = LinkQuality { bytes_per_s: NonZeroU64::new(2_000), ..far };
        assert_eq!(arrivals_ms(narrow), [550, 1_050]);
        assert_eq!(arrivals_ms(LinkQuality { loss: 1.0, ..far }), [350, 350]);
        let uneven = arrivals_ms(LinkQuality { jitter: Duration::from_millis(10), ..far });
        assert!(uneven.iter().all(|ms| (50..=60).contains(ms)));
    }
}
