//! Baseline for `cargo ops bench`: a plain axum server that parses a join and returns it, or sends
//! a number of bytes.
//!
//! Uses the node's memory allocator and runtime, but stores and checks nothing. The difference
//! to a node is what these steps cost.

use axum::extract::Path;
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse;
use axum::routing::{get, post};
use axum::{Json, Router};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::sync::LazyLock;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[derive(Serialize, Deserialize)]
struct EchoedJoin {
    request_id: String,
    quantity: u8,
    tiers: Vec<String>,
    any_quantity: bool,
}

async fn echo_join(Json(join): Json<EchoedJoin>) -> (StatusCode, Json<EchoedJoin>) {
    (StatusCode::ACCEPTED, Json(join))
}

/// As long as a node's answer about a queued reservation.
#[derive(Serialize)]
struct FixedReservation {
    reservation: String,
    concert: &'static str,
    status: &'static str,
    position: u64,
    estimated_wait_ms: u64,
    chance: &'static str,
    poll_after_ms: u64,
    quantity: u8,
    region: &'static str,
}

async fn get_reservation(Path(reservation): Path<String>) -> Json<FixedReservation> {
    Json(FixedReservation {
        reservation,
        concert: "bench",
        status: "queued",
        position: 57,
        estimated_wait_ms: 4000,
        chance: "likely",
        poll_after_ms: 5000,
        quantity: 2,
        region: "east",
    })
}

/// Answers with this many bytes, like a page that is already rendered.
async fn get_bytes(Path(size): Path<usize>) -> impl IntoResponse {
    static BYTES: LazyLock<Bytes> = LazyLock::new(|| vec![b'x'; 1 << 20].into());
    ([(CONTENT_TYPE, "text/html; charset=utf-8")], BYTES.slice(..size.min(BYTES.len())))
}

fn main() -> anyhow::Result<()> {
    let mut arguments = std::env::args().skip(1);
    let (Some(address), Some(threads)) = (arguments.next(), arguments.next()) else {
        anyhow::bail!("usage: echo ADDRESS:PORT WORKER_THREADS");
    };
    let mut runtime = tokio::runtime::Builder::new_multi_thread();
    let runtime = runtime.worker_threads(threads.parse()?).enable_all().build()?;
    runtime.block_on(async move {
        let router = Router::new()
            .route("/v1/concerts/{concert}/reservations", post(echo_join))
            .route("/v1/reservations/{reservation}", get(get_reservation))
            .route("/bytes/{size}", get(get_bytes));
        let listener = tokio::net::TcpListener::bind(&address).await?;
        axum::serve(listener, router).await?;
        Ok(())
    })
}
