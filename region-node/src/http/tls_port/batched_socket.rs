//! Sends all frames that an HTTP/2 connection has ready with one system call.
//!
//! `h2` flushes after its settings and after each body, and wakes its task for each answer. Here
//! the task polls again at once instead of passing through the scheduler, and writes when it has
//! nothing left to do. An idle connection has no buffer here.
//!
//! Concurrency: only the connection's task takes the mutex. Any thread may use the waker.

use futures::task::AtomicWaker;
use parking_lot::Mutex;
use std::future::poll_fn;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::SeqCst;
use std::task::{Context, Poll, Wake, Waker, ready};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio_rustls::server::TlsStream;

use crate::limits;

/// Handle of a TLS stream that sends only within [`BatchedSocket::drive`].
#[derive(Clone)]
pub(super) struct BatchedSocket(Arc<Mutex<SocketBatch>>);

struct SocketBatch {
    stream: TlsStream<TcpStream>,
    unsent: Vec<u8>,
    /// Read since the task last gave way to others.
    read_bytes: usize,
    /// Read beyond the need of requests and answers.
    overhead_bytes: usize,
    has_client_left: bool,
}

impl BatchedSocket {
    pub(super) fn new(stream: TlsStream<TcpStream>) -> Self {
        Self(Arc::new(Mutex::new(SocketBatch {
            stream,
            unsent: Vec::new(),
            read_bytes: 0,
            overhead_bytes: 0,
            has_client_left: false,
        })))
    }

    /// Runs the future that uses this socket, and sends its output whenever it has to wait.
    pub(super) async fn drive(&self, mut user: Pin<&mut impl Future<Output = ()>>) {
        let wakes = Arc::new(InPlaceWaker::default());
        let waker = Waker::from(wakes.clone());
        poll_fn(|task| {
            let cx = &mut Context::from_waker(&waker);
            wakes.task.register(task.waker());
            wakes.is_polling.store(true, SeqCst);
            for _ in 0..limits::HTTP2_POLLS_PER_BATCH_MAX {
                wakes.is_woken.store(false, SeqCst);
                if user.as_mut().poll(cx).is_ready() {
                    return Poll::Ready(());
                }
                if !wakes.is_woken.load(SeqCst) {
                    break;
                }
            }

            let mut batch = self.0.lock();
            batch.read_bytes = 0;
            // A full socket wakes the task later, and a broken one fails the next read.
            let _ = batch.poll_send(cx);
            wakes.is_polling.store(false, SeqCst);
            if wakes.is_woken.load(SeqCst) {
                task.waker().wake_by_ref();
            }
            Poll::Pending
        })
        .await;
    }

    /// Notes a new request or a part of a body, for which the client may have sent this much.
    pub(super) fn note_progress(&self, needed_bytes: usize) {
        let mut batch = self.0.lock();
        let allowed = needed_bytes + limits::HTTP2_FRAMING_BYTES;
        batch.overhead_bytes = batch.overhead_bytes.saturating_sub(allowed);
    }

    /// Whether the client keeps sending frames that serve no request, such as pings.
    pub(super) fn is_flooded(&self) -> bool {
        self.0.lock().overhead_bytes > limits::HTTP2_OVERHEAD_MAX_BYTES
    }
}

impl SocketBatch {
    fn poll_send(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        while !self.unsent.is_empty() {
            let sent = ready!(Pin::new(&mut self.stream).poll_write(cx, &self.unsent))?;
            self.unsent = self.unsent.split_off(sent);
        }
        Pin::new(&mut self.stream).poll_flush(cx)
    }
}

impl AsyncRead for BatchedSocket {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let mut batch = self.0.lock();
        if batch.read_bytes >= limits::HTTP2_BATCH_BYTES {
            cx.waker().wake_by_ref();
            return Poll::Pending;
        }
        let before = buffer.filled().len();
        let result = ready!(Pin::new(&mut batch.stream).poll_read(cx, buffer));
        let count = buffer.filled().len() - before;
        batch.read_bytes += count;
        batch.overhead_bytes += count;
        batch.has_client_left = count == 0;
        Poll::Ready(result)
    }
}

impl AsyncWrite for BatchedSocket {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.poll_write_vectored(cx, &[IoSlice::new(bytes)])
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        parts: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let mut batch = self.0.lock();
        if batch.unsent.len() >= limits::HTTP2_BATCH_BYTES {
            ready!(batch.poll_send(cx))?;
        }
        if batch.unsent.is_empty() {
            batch.unsent.reserve(limits::HTTP2_BATCH_BYTES);
        }
        for part in parts {
            batch.unsent.extend_from_slice(part);
        }
        Poll::Ready(Ok(parts.iter().map(|part| part.len()).sum()))
    }

    fn is_write_vectored(&self) -> bool {
        true
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let mut batch = self.0.lock();
        if batch.has_client_left {
            return Poll::Ready(Ok(()));
        }
        ready!(batch.poll_send(cx))?;
        Pin::new(&mut batch.stream).poll_shutdown(cx)
    }
}

/// Wakes a task unless it is polling. Each side writes its flag before it reads the other's, so no
/// wake is lost.
#[derive(Default)]
struct InPlaceWaker {
    task: AtomicWaker,
    is_polling: AtomicBool,
    is_woken: AtomicBool,
}

impl Wake for InPlaceWaker {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        self.is_woken.store(true, SeqCst);
        if !self.is_polling.load(SeqCst) {
            self.task.wake();
        }
    }
}
