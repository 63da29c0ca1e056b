//! A collector of traces, for tests and benches: receives OTLP over HTTP as JSON, and keeps it.

use crate::servers::own_address;
use anyhow::Result;
use axum::routing::post;
use axum::{Json, Router};
use parking_lot::Mutex;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::net::TcpListener;
use tokio_util::sync::{CancellationToken, DropGuard};

/// A running collector. It ends when it is dropped.
#[derive(Debug)]
pub struct SpanCollector {
    address: SocketAddr,
    bodies: Arc<Mutex<Vec<Value>>>,
    _stop: DropGuard,
}

impl SpanCollector {
    /// Starts a collector on a free port.
    pub async fn start() -> Result<Self> {
        let listener = TcpListener::bind((own_address(), 0)).await?;
        let (address, bodies) = (listener.local_addr()?, Arc::new(Mutex::new(Vec::new())));
        let kept = Arc::clone(&bodies);
        let receive = async move |Json(body): Json<Value>| {
            kept.lock().push(body);
            Json(json!({}))
        };
        let app = Router::new().route("/v1/traces", post(receive));
        let stop = CancellationToken::new();
        let stopped = stop.clone().cancelled_owned();
        tokio::spawn(async move {
            if let Err(error) = axum::serve(listener, app).with_graceful_shutdown(stopped).await {
                tracing::error!(%error, "span_collector.ended");
            }
        });
        Ok(Self { address, bodies, _stop: stop.drop_guard() })
    }

    /// The section `[telemetry]` of a region node that sends its traces here.
    pub fn node_config(&self) -> String {
        format!("\n[telemetry]\notlp_url = \"http://{}/v1/traces\"\n", self.address)
    }

    /// Bodies of all requests so far.
    pub fn bodies(&self) -> Vec<Value> {
        self.bodies.lock().clone()
    }

    /// All spans so far.
    pub fn spans(&self) -> Vec<Value> {
        let mut values = self.bodies();
        for list in ["resourceSpans", "scopeSpans", "spans"] {
            let lists = values.iter().filter_map(|value| value[list].as_array());
            values = lists.flatten().cloned().collect();
        }
        values
    }
}
