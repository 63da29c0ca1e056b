//! An HTTP/2 connection: its streams, their limits, and its end.
//!
//! Invariant: a handler that has begun runs to its end, and counts as an open stream until then.
//! So a reset neither interrupts a payment nor makes room for more work. hyper's server drops the
//! handler instead, and needs a task for each stream; that is why this file uses `h2` directly.

use bytes::Bytes;
use common::connections::ConnectionPermit;
use common::limits::HEADER_MAX_BYTES;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt as _, StreamExt as _};
use h2::server::{Builder, Connection, SendResponse};
use h2::{Reason, RecvStream};
use http::Request;
use metrics::counter;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use super::batched_socket::BatchedSocket;
use super::client_admission::ConnectionService;
use super::http2_stream::{ConnectionActivity, StreamOutcome, start_stream};
use crate::limits;

/// Serves the connection until it and all its handlers have ended.
pub(super) async fn serve<S: ConnectionService>(
    socket: BatchedSocket,
    service: S,
    permit: ConnectionPermit,
    idle_timeout: Duration,
    stop: CancellationToken,
) {
    let activity = Arc::new(ConnectionActivity::new(socket, permit));
    let serving = pin!(async {
        let opened = Http2Connection::open(service, activity.clone(), &stop).boxed().await;
        let Some(mut connection) = opened else { return };
        let end = connection.run(idle_timeout, &stop).await;
        connection.close(end).boxed().await;
    });
    activity.socket.drive(serving).await;
}

enum ConnectionEnd {
    /// By the client, by an error, or after the last answer of a node that stops.
    Closed,
    Idle,
    Evicted,
    Flooded,
}

impl ConnectionEnd {
    fn after(error: &h2::Error) -> Self {
        tracing::debug!(%error, "http.connection_failed");
        let is_flood = error.is_library() && error.reason() == Some(Reason::ENHANCE_YOUR_CALM);
        if is_flood { Self::Flooded } else { Self::Closed }
    }
}

struct Http2Connection<S> {
    frames: Connection<BatchedSocket, Bytes>,
    streams: FuturesUnordered<BoxFuture<'static, StreamOutcome>>,
    service: S,
    activity: Arc<ConnectionActivity>,
    has_new_request: bool,
    /// Streams that were reset or refused. Each answer takes one off.
    unanswered: usize,
}

impl<S: ConnectionService> Http2Connection<S> {
    /// Exchanges the prefaces.
    async fn open(
        service: S,
        activity: Arc<ConnectionActivity>,
        stop: &CancellationToken,
    ) -> Option<Box<Self>> {
        // The windows keep the protocol's 64 KiB, for each stream and for all together.
        let preface = Builder::new()
            .max_concurrent_streams(limits::HTTP2_STREAMS_MAX as u32)
            .max_pending_accept_reset_streams(limits::HTTP2_STREAMS_MAX)
            .max_header_list_size(HEADER_MAX_BYTES as u32)
            .max_send_buffer_size(limits::HTTP2_BATCH_BYTES)
            .handshake::<_, Bytes>(activity.socket.clone());
        let frames = tokio::select! {
            biased;
            frames = timeout(limits::FIRST_REQUEST_TIMEOUT, preface) => frames.ok()?.ok()?,
            () = activity.permit.evicted() => return None,
            () = stop.cancelled() => return None,
        };
        let streams = FuturesUnordered::new();
        Some(Box::new(Self {
            frames,
            streams,
            service,
            activity,
            has_new_request: false,
            unanswered: 0,
        }))
    }

    /// Serves in up to three phases, each with its idle time: before the first request, after it,
    /// and while the node stops.
    async fn run(&mut self, idle_timeout: Duration, stop: &CancellationToken) -> ConnectionEnd {
        let (activity, mut is_stopping) = (self.activity.clone(), false);
        let permit = &activity.permit;
        let (mut evicted, mut stopped) = (pin!(permit.evicted()), pin!(stop.cancelled()));
        let mut idle = pin!(permit.idle_for(limits::FIRST_REQUEST_TIMEOUT));
        poll_fn(|cx| {
            if evicted.poll_unpin(cx).is_ready() {
                return Poll::Ready(ConnectionEnd::Evicted);
            }
            if !is_stopping && stopped.poll_unpin(cx).is_ready() {
                is_stopping = true;
                self.frames.graceful_shutdown();
                idle.set(permit.idle_for(limits::HTTP2_STOP_IDLE_TIMEOUT));
            }
            if let Poll::Ready(end) = self.poll_streams(cx) {
                return Poll::Ready(end);
            }
            // The previous timer would wake a waiting buyer's task once for each poll.
            if std::mem::take(&mut self.has_new_request) && !is_stopping {
                idle.set(permit.idle_for(idle_timeout));
            }
            idle.poll_unpin(cx).map(|()| ConnectionEnd::Idle)
        })
        .await
    }

    /// Reads and writes frames, and runs the handlers. An answer wakes the task to be written.
    fn poll_streams(&mut self, cx: &mut Context<'_>) -> Poll<ConnectionEnd> {
        while let Poll::Ready(accepted) = self.frames.poll_accept(cx) {
            match accepted {
                Some(Ok((request, respond))) => self.accept(request, respond, cx),
                Some(Err(error)) => return Poll::Ready(ConnectionEnd::after(&error)),
                None => return Poll::Ready(ConnectionEnd::Closed),
            }
        }
        while let Poll::Ready(Some(outcome)) = self.streams.poll_next_unpin(cx) {
            self.unanswered = match outcome {
                StreamOutcome::Answered => self.unanswered.saturating_sub(1),
                StreamOutcome::Reset => self.unanswered + 1,
                StreamOutcome::Flooded => return Poll::Ready(ConnectionEnd::Flooded),
            };
        }
        if self.unanswered > limits::HTTP2_RESETS_MAX || self.activity.socket.is_flooded() {
            return Poll::Ready(ConnectionEnd::Flooded);
        }
        Poll::Pending
    }

    fn accept(
        &mut self,
        request: Request<RecvStream>,
        mut respond: SendResponse<Bytes>,
        cx: &mut Context<'_>,
    ) {
        if self.streams.len() >= limits::HTTP2_STREAMS_MAX || respond.poll_reset(cx).is_ready() {
            respond.send_reset(Reason::REFUSED_STREAM);
            self.unanswered += 1;
            return;
        }
        self.has_new_request = true;
        self.streams.push(start_stream(&mut self.service, request, respond, &self.activity));
    }

    /// Tells the client which requests it may repeat, if its socket has room for that. Then
    /// completes the handlers.
    async fn close(self: Box<Self>, end: ConnectionEnd) {
        let Self { mut frames, mut streams, service, .. } = *self;
        match end {
            ConnectionEnd::Closed => {}
            ConnectionEnd::Idle => frames.abrupt_shutdown(Reason::NO_ERROR),
            ConnectionEnd::Evicted => {
                counter!("boxoffice_http_connections_evicted_total").increment(1);
                frames.abrupt_shutdown(Reason::NO_ERROR);
            }
            ConnectionEnd::Flooded => {
                counter!("boxoffice_tls_floods_total").increment(1);
                frames.abrupt_shutdown(Reason::ENHANCE_YOUR_CALM);
            }
        }
        if !matches!(end, ConnectionEnd::Closed) {
            let _ = poll_fn(|cx| frames.poll_closed(cx)).now_or_never();
        }
        drop(frames);

        while streams.next().await.is_some() {}
        // Until now, the connection has counted against the limit of its client.
        drop(service);
    }
}
