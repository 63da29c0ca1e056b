//! DNS over TCP: accepts connections and answers queries within limits of time, number and size.
//!
//! A full table closes an idle connection for each new one, so that silent clients cannot lock out
//! resolvers that got a truncated answer. An answer takes microseconds, so a connection counts as
//! idle since its last query.
//!
//! hickory-server is not used: it answers malformed packets itself, cannot send prepared bytes, and
//! does not limit connections. One task accepts, one task per connection answers; a supervisor
//! restarts the accepting task.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use common::connections::{ConnectionLimits, ConnectionPermit, ConnectionTable};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::counters::{SharedDnsState, unix_s};
use crate::config::DnsTcpConfig;
use crate::dns::{AnswerKind, AnswerMode, DnsTransport, QueryContext, answer};
use crate::limits::QUERY_MAX_BYTES;

/// Answers are collected up to this size before a write, in bytes: many queries at once get few
/// packets.
const GATHER_BYTES: usize = 16 * 1024;
/// Pause before a failed listener is tried again.
const RETRY: Duration = Duration::from_millis(100);

/// Serves DNS over TCP. Clones share their limits.
#[derive(Clone, Debug)]
pub struct DnsTcpService {
    shared: Arc<SharedDnsState>,
    config: DnsTcpConfig,
    open: Arc<ConnectionTable>,
    stop: CancellationToken,
    tasks: TaskTracker,
}

impl DnsTcpService {
    /// Makes a service that ends with `stop`.
    pub fn new(shared: Arc<SharedDnsState>, config: DnsTcpConfig, stop: CancellationToken) -> Self {
        let open = ConnectionTable::new(ConnectionLimits {
            total_max: config.connections_max.max(1),
            per_network_max: config.connections_per_client_max,
            trusted_networks: Vec::new(),
        });
        Self { shared, config, open, stop, tasks: TaskTracker::new() }
    }

    /// The open connections of all listeners.
    pub(crate) fn open_connections(&self) -> Arc<ConnectionTable> {
        self.open.clone()
    }

    /// Serves a listener until `stop`, and binds its address again after a failure.
    pub(crate) async fn supervise(self, listener: TcpListener) {
        let address = listener.local_addr();
        let mut listener = Some(listener);
        while !self.stop.is_cancelled() {
            if let Some(listener) = listener.take() {
                let service = self.clone();
                match tokio::spawn(async move { service.accept(listener).await }).await {
                    Ok(()) if self.stop.is_cancelled() => break,
                    ended => {
                        tracing::error!(?address, ?ended, "dns.tcp_listener_restarted")
                    }
                }
                self.shared.stats.restarts.fetch_add(1, Ordering::Relaxed);
            }
            tokio::time::sleep(RETRY).await;
            if let Ok(address) = address {
                match TcpListener::bind(address).await {
                    Ok(again) => listener = Some(again),
                    Err(error) => tracing::error!(%address, %error, "dns.tcp_bind_failed"),
                }
            }
        }
        self.tasks.close();
        // Connections end with the same token, at the latest after their transfer timeout.
        let _ = timeout(Duration::from_millis(self.config.transfer_ms), self.tasks.wait()).await;
    }

    async fn accept(self, listener: TcpListener) {
        loop {
            let accepted = tokio::select! {
                () = self.stop.cancelled() => return,
                accepted = listener.accept() => accepted,
            };
            match accepted {
                Ok((stream, from)) => self.take(stream, from),
                // Without file descriptors, or when a client has left already, accepting goes on
                // later.
                Err(error) if !is_fatal(&error) => {
                    tracing::warn!(%error, "dns.tcp_accept_failed");
                    tokio::time::sleep(RETRY).await;
                }
                Err(error) => {
                    tracing::error!(%error, "dns.tcp_listener_failed");
                    return;
                }
            }
        }
    }

    /// Starts a task for a connection, or closes it at a limit.
    fn take(&self, stream: TcpStream, from: SocketAddr) {
        let stats = &self.shared.stats;
        let Ok(permit) = self.open.admit(from.ip()) else {
            stats.tcp_refused.fetch_add(1, Ordering::Relaxed);
            return;
        };
        stats.tcp_accepted.fetch_add(1, Ordering::Relaxed);
        let service = self.clone();
        self.tasks.spawn(async move {
            let _ = stream.set_nodelay(true);
            tokio::select! {
                () = service.stop.cancelled() => {}
                () = permit.evicted() => {
                    service.shared.stats.tcp_evicted.fetch_add(1, Ordering::Relaxed);
                }
                ended = service.connection(stream, from, &permit) => {
                    if let Err(error) = ended {
                        tracing::debug!(%from, %error, "dns.tcp_connection_ended");
                    }
                }
            }
        });
    }

    async fn connection(
        &self,
        mut stream: TcpStream,
        from: SocketAddr,
        permit: &ConnectionPermit,
    ) -> std::io::Result<()> {
        let idle = Duration::from_millis(self.config.idle_ms);
        let transfer = Duration::from_millis(self.config.transfer_ms);
        let mut input = Vec::with_capacity(1024);
        let mut output = Vec::with_capacity(1024);
        let mut scratch = Vec::with_capacity(1024);
        let mut queries = 0;
        loop {
            // Until the first byte arrives the connection is idle; then the rest of the query must
            // follow in time.
            if timeout(idle, stream.read_buf(&mut input)).await?? == 0 {
                return Ok(());
            }
            let mut deadline = tokio::time::Instant::now() + transfer;
            loop {
                let unread = input.len();
                let sound =
                    self.answer_frames(&mut input, &mut output, &mut scratch, from, &mut queries);
                if !output.is_empty() {
                    timeout(transfer, stream.write_all(&output)).await??;
                    output.clear();
                    permit.set_idle();
                }
                if !sound || queries >= self.config.queries_max {
                    return stream.shutdown().await;
                }
                if input.is_empty() {
                    break;
                }
                if input.len() < unread {
                    // The remaining bytes belong to another query with its own deadline.
                    deadline = tokio::time::Instant::now() + transfer;
                }
                if !is_complete(&input)
                    && tokio::time::timeout_at(deadline, stream.read_buf(&mut input)).await?? == 0
                {
                    return Ok(());
                }
            }
        }
    }

    /// Answers complete queries in `input` until none is left or enough is collected. Returns false
    /// if the input is not DNS.
    fn answer_frames(
        &self,
        input: &mut Vec<u8>,
        output: &mut Vec<u8>,
        scratch: &mut Vec<u8>,
        from: SocketAddr,
        queries: &mut u32,
    ) -> bool {
        let snapshot = self.shared.snapshot.load();
        let asked = QueryContext {
            from: from.ip(),
            transport: DnsTransport::Tcp,
            now_s: unix_s(),
            mode: AnswerMode::Full,
        };
        let mut counts = [0u64; 4];
        let (mut at, mut sound) = (0, true);
        while output.len() < GATHER_BYTES && *queries < self.config.queries_max {
            let Some((head, rest)) = input[at..].split_first_chunk::<2>() else { break };
            let len = usize::from(u16::from_be_bytes(*head));
            sound = (12..=QUERY_MAX_BYTES).contains(&len);
            let Some(query) = rest.get(..len).filter(|_| sound) else { break };
            let outcome = answer(query, &asked, &snapshot, scratch);
            counts[outcome.kind as usize] += 1;
            *queries += 1;
            at += 2 + len;
            if outcome.kind == AnswerKind::Silent {
                continue;
            }
            output.extend_from_slice(&(scratch.len() as u16).to_be_bytes());
            output.extend_from_slice(scratch);
        }
        input.drain(..at);
        self.shared.stats.add(DnsTransport::Tcp, &counts);
        sound
    }
}

/// Whether a complete query has arrived.
fn is_complete(input: &[u8]) -> bool {
    input
        .split_first_chunk::<2>()
        .is_some_and(|(head, rest)| rest.len() >= usize::from(u16::from_be_bytes(*head)))
}

/// Whether the listener can never accept again.
fn is_fatal(error: &std::io::Error) -> bool {
    use nix::libc::{EBADF, EINVAL, ENOTSOCK, EOPNOTSUPP};
    matches!(error.raw_os_error(), Some(EBADF | EINVAL | ENOTSOCK | EOPNOTSUPP))
}
