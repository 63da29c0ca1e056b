//! Closed-loop load generator over persistent HTTP/1.1 connections, used by all benches.
//!
//! Each connection has its own task and latencies; they share only the counter of request numbers.
//! Server and baseline get the same generator, so its cost affects both sides of a ratio.

use anyhow::{Context, Result, bail};
use bytes::Bytes;
use futures::future::BoxFuture;
use hdrhistogram::Histogram;
use http::{Request, StatusCode};
use http_body_util::{BodyExt, Full};
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper_util::rt::TokioIo;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};
use tokio::net::TcpStream;
use tokio::task::JoinHandle;

/// Creates requests and checks the answers.
pub trait RequestSource: Send + Sync + 'static {
    /// Creates the request with this number, starting at 0.
    fn create_request(&self, number: u64) -> Request<Full<Bytes>>;
    /// Checks the answer to a request.
    fn check_answer(&self, number: u64, status: StatusCode, body: &Bytes) -> Result<()>;
}

/// Target and limits of a run.
#[derive(Debug, Clone, Copy)]
pub struct GeneratorLimits {
    /// Address of the server.
    pub address: SocketAddr,
    /// Connections, each with one request in flight.
    pub connections: usize,
    /// Number of requests after which the run ends.
    pub requests_max: u64,
    /// Time after which the run ends.
    pub time_max: Duration,
}

#[derive(Debug, Clone)]
pub struct GeneratorResult {
    /// Time of the first request, after all connections were open.
    pub started: Instant,
    /// Number of answers.
    pub answered: u64,
    /// Time from the first request to the last answer.
    pub elapsed: Duration,
    /// Latency in microseconds.
    pub latency_us: Histogram<u64>,
}

impl GeneratorResult {
    /// Answers per second.
    pub fn per_second(&self) -> f64 {
        self.answered as f64 / self.elapsed.as_secs_f64()
    }
}

fn histogram() -> Histogram<u64> {
    // 1 µs to 60 s with 3 significant digits; valid bounds according to the documentation.
    Histogram::new_with_bounds(1, 60_000_000, 3)
        .unwrap_or_else(|e| unreachable!("histogram bounds: {e}"))
}

/// Sends requests to one server and waits for all answers.
pub async fn run_generator(
    limits: GeneratorLimits,
    source: Arc<impl RequestSource>,
) -> Result<GeneratorResult> {
    let next = Arc::new(AtomicU64::new(0));
    let mut senders = Vec::with_capacity(limits.connections);
    for _ in 0..limits.connections {
        senders.push(connect(limits.address).await?);
    }
    let started = Instant::now();
    let tasks: Vec<_> = senders
        .into_iter()
        .map(|sender| spawn_connection(sender, limits, started, Arc::clone(&next), source.clone()))
        .collect();
    let mut result =
        GeneratorResult { started, answered: 0, elapsed: Duration::ZERO, latency_us: histogram() };
    let mut latencies = Vec::new();
    for task in tasks {
        latencies.push(task.await.context("a connection's task panicked")??);
    }
    result.elapsed = started.elapsed();
    for latency_us in latencies.into_iter().flatten() {
        result.answered += 1;
        result.latency_us.saturating_record(latency_us.into());
    }
    Ok(result)
}

/// Opens a connection.
async fn connect(address: SocketAddr) -> Result<SendRequest<Full<Bytes>>> {
    let stream =
        TcpStream::connect(address).await.with_context(|| format!("connecting to {address}"))?;
    stream.set_nodelay(true)?;
    Ok(begin_http(stream).await?)
}

/// Starts the task that writes the requests of a connection and reads its answers.
fn begin_http(stream: TcpStream) -> BoxFuture<'static, hyper::Result<SendRequest<Full<Bytes>>>> {
    Box::pin(async {
        let (sender, connection) = handshake(TokioIo::new(stream)).await?;
        tokio::spawn(connection);
        Ok(sender)
    })
}

/// Starts a task that sends requests over one connection. It returns their latencies in
/// microseconds: a histogram for each connection would take 140 kB, which delays the first
/// requests.
fn spawn_connection(
    mut sender: SendRequest<Full<Bytes>>,
    limits: GeneratorLimits,
    started: Instant,
    next: Arc<AtomicU64>,
    source: Arc<dyn RequestSource>,
) -> JoinHandle<Result<Vec<u32>>> {
    tokio::spawn(async move {
        let mut latency_us = Vec::new();
        while started.elapsed() < limits.time_max {
            let number = next.fetch_add(1, Relaxed);
            if number >= limits.requests_max {
                break;
            }
            let request = source.create_request(number);
            let sent = Instant::now();
            if sender.ready().await.is_err() {
                bail!(
                    "{} closed a connection after {} answers on it",
                    limits.address,
                    latency_us.len()
                );
            }
            let answer = sender.send_request(request).await.context("sending a request")?;
            let status = answer.status();
            let body = answer.into_body().collect().await.context("reading an answer")?.to_bytes();
            latency_us.push(u32::try_from(sent.elapsed().as_micros()).unwrap_or(u32::MAX));
            source
                .check_answer(number, status, &body)
                .with_context(|| format!("request {number}"))?;
        }
        Ok(latency_us)
    })
}
