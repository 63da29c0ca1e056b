//! UDP load with a different client subnet in each query, which dnsperf does not support.
//!
//! One thread and one socket. Answers are matched by id.

use std::io::{ErrorKind, IoSlice};
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use rustix::net::{MMsgHdr, SendAncillaryBuffer, SendFlags, sendmmsg};

/// Result of a load.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct UdpLoadResult {
    /// Queries answered without an error.
    pub(crate) answered: u64,
    /// Answers with an error.
    pub(crate) errors: u64,
    /// Queries without an answer.
    pub(crate) lost: u64,
    /// Duration in seconds.
    pub(crate) elapsed_s: f64,
}

/// Queries sent with one system call.
const BATCH: usize = 32;
/// Without an answer for this time, all unanswered queries count as lost.
const LOST_AFTER: Duration = Duration::from_millis(200);

/// Sends `queries` repeatedly for `length`, with at most `under_way` unanswered ones and at most
/// `per_s` per second. Calls `each` with the latency of every answer.
///
/// # Errors
/// Errors of the system.
pub(crate) fn blast(
    to: SocketAddr,
    queries: &[Vec<u8>],
    length: Duration,
    under_way: usize,
    mut each: impl FnMut(Duration),
    per_s: Option<u64>,
) -> std::io::Result<UdpLoadResult> {
    let mut load = UdpLoad::connect(to)?;
    let started = Instant::now();
    loop {
        let elapsed = started.elapsed();
        if elapsed >= length {
            // Wait for the last answers.
            if load.open == 0 || load.last_answer.elapsed() > Duration::from_millis(500) {
                break;
            }
        } else {
            let due = |rate: u64| (rate as f64 * elapsed.as_secs_f64()) as u64 + 1;
            let allowed = per_s.map_or(u64::MAX, due).saturating_sub(load.sent) as usize;
            let room = under_way.saturating_sub(load.open).min(BATCH);
            load.send_batch(queries, room.min(allowed))?;
        }
        load.receive(&mut each)?;
        if load.open >= under_way && load.last_answer.elapsed() > LOST_AFTER {
            load.forget_unanswered();
        }
    }
    let mut result = load.result;
    result.lost = load.sent - result.answered - result.errors;
    result.elapsed_s = started.elapsed().as_secs_f64();
    Ok(result)
}

/// A socket and its unanswered queries.
struct UdpLoad {
    socket: UdpSocket,
    /// Send times by message id.
    sent_at: Vec<Option<Instant>>,
    next_id: u16,
    open: usize,
    sent: u64,
    last_answer: Instant,
    packets: Vec<Vec<u8>>,
    result: UdpLoadResult,
}

impl UdpLoad {
    fn connect(to: SocketAddr) -> std::io::Result<Self> {
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
        socket.connect(to)?;
        socket.set_nonblocking(true)?;
        Ok(Self {
            socket,
            sent_at: vec![None; usize::from(u16::MAX) + 1],
            next_id: 0,
            open: 0,
            sent: 0,
            last_answer: Instant::now(),
            packets: vec![Vec::new(); BATCH],
            result: UdpLoadResult::default(),
        })
    }

    fn send_batch(&mut self, queries: &[Vec<u8>], count: usize) -> std::io::Result<()> {
        if count == 0 || queries.is_empty() {
            return Ok(());
        }
        let now = Instant::now();
        for packet in self.packets.iter_mut().take(count) {
            packet.clone_from(&queries[self.sent as usize % queries.len()]);
            packet[..2].copy_from_slice(&self.next_id.to_be_bytes());
            let previous = self.sent_at[usize::from(self.next_id)].replace(now);
            self.open += usize::from(previous.is_none());
            self.next_id = self.next_id.wrapping_add(1);
            self.sent += 1;
        }
        send(&self.socket, &self.packets[..count])
    }

    /// Reads all answers that have arrived.
    fn receive(&mut self, each: &mut impl FnMut(Duration)) -> std::io::Result<()> {
        let mut buffer = [0u8; 2048];
        loop {
            match self.socket.recv(&mut buffer) {
                Ok(len) if len >= 12 => {
                    let id = usize::from(u16::from_be_bytes([buffer[0], buffer[1]]));
                    if let Some(sent_at) = self.sent_at[id].take() {
                        self.open -= 1;
                        let is_error = buffer[3] & 0x0F != 0;
                        self.result.errors += u64::from(is_error);
                        self.result.answered += u64::from(!is_error);
                        each(sent_at.elapsed());
                    }
                    self.last_answer = Instant::now();
                }
                Ok(_) => {}
                Err(e) if e.kind() == ErrorKind::WouldBlock => return Ok(()),
                Err(e) if e.kind() == ErrorKind::ConnectionRefused => return Ok(()),
                Err(e) => return Err(e),
            }
        }
    }

    /// Lost queries must not block the load.
    fn forget_unanswered(&mut self) {
        self.sent_at.iter_mut().for_each(|sent_at| *sent_at = None);
        self.open = 0;
        self.last_answer = Instant::now();
    }
}

fn send(socket: &UdpSocket, packets: &[Vec<u8>]) -> std::io::Result<()> {
    let slices: Vec<[IoSlice<'_>; 1]> = packets.iter().map(|p| [IoSlice::new(p)]).collect();
    let mut control: Vec<SendAncillaryBuffer<'_, '_, '_>> =
        packets.iter().map(|_| SendAncillaryBuffer::default()).collect();
    let mut messages: Vec<MMsgHdr<'_>> =
        slices.iter().zip(&mut control).map(|(s, c)| MMsgHdr::new(s, c)).collect();
    let mut sent = 0;
    while sent < messages.len() {
        match sendmmsg(socket, &mut messages[sent..], SendFlags::empty()) {
            Ok(count) => sent += count.max(1),
            Err(rustix::io::Errno::AGAIN | rustix::io::Errno::INTR) => std::thread::yield_now(),
            Err(e) => return Err(e.into()),
        }
    }
    Ok(())
}
