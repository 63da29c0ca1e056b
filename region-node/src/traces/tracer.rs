//! Samples joins and measures their requests. All requests share one [`JoinTracer`], which passes
//! its results to the [`TraceFollower`] through a bounded channel.

use common::http::REQUEST_ID;
use http::request::Parts;
use http::{HeaderValue, StatusCode};
use serde_json::json;
use std::time::{Instant, SystemTime, UNIX_EPOCH};
use tokio::sync::mpsc;

use super::context::{TRACEPARENT, TraceContext};
use super::follower::TraceFollower;
use super::otlp::{FinishedSpan, SpanExporter, SpanKind};
use super::sampler::TraceSampler;
use crate::config::Config;
use crate::db::Db;
use crate::db::traces::StoredTrace;
use crate::limits;

/// Results of sampled requests.
#[derive(Debug)]
pub(super) enum TraceEvent {
    /// A join has made a new reservation.
    Joined(StoredTrace),
    /// A join was answered.
    Answered(FinishedSpan),
}

/// Begins the traces of joins.
#[derive(Debug)]
pub struct JoinTracer {
    sampler: TraceSampler,
    created: Instant,
    events: mpsc::Sender<TraceEvent>,
}

/// The span of a sampled request in progress.
#[derive(Debug)]
pub struct RequestSpan {
    span: FinishedSpan,
    started: Instant,
}

impl JoinTracer {
    /// Creates the tracer and the task that continues its traces. `None` if nothing is sampled.
    pub fn new(config: &Config, db: Db, client: reqwest::Client) -> Option<(Self, TraceFollower)> {
        let per_s = Some(config.telemetry.sampled_per_s()).filter(|per_s| *per_s > 0)?;
        let (events, received) = mpsc::channel(limits::TRACE_EVENTS_MAX);
        let exporter = SpanExporter::new(client, config.telemetry.otlp_url.clone(), &config.region);
        let tracer = Self { sampler: TraceSampler::new(per_s), created: Instant::now(), events };
        Some((tracer, TraceFollower { db, exporter, events: received }))
    }

    /// Samples a join, unless the bound is reached or the caller does not record its trace. The
    /// request's `traceparent` then names the new span, for a region that it is passed on to.
    pub fn begin(&self, parts: &mut Parts, now: Instant) -> Option<Box<RequestSpan>> {
        let header = parts.headers.get(TRACEPARENT).and_then(|header| header.to_str().ok());
        let parent = header.and_then(TraceContext::parse);
        let second = now.duration_since(self.created).as_secs() as u32;
        if parent.is_some_and(|parent| !parent.sampled) || !self.sampler.take(second) {
            return None;
        }
        let context = TraceContext {
            trace_id: parent.map_or_else(|| rand::random_range(1..=u128::MAX), |it| it.trace_id),
            span_id: rand::random_range(1..=u64::MAX),
            sampled: true,
        };
        parts.headers.insert(TRACEPARENT, HeaderValue::from_str(&context.to_string()).ok()?);
        parts.extensions.insert(context);
        let route = match parts.uri.path().starts_with("/v1/") {
            true => "/v1/concerts/{concert}/reservations",
            false => "/concerts/{concert}/join",
        };
        let since_1970 = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let span = FinishedSpan {
            context,
            parent_id: parent.map(|parent| parent.span_id),
            name: format!("POST {route}"),
            kind: SpanKind::Server,
            start_us: since_1970.as_micros() as u64,
            duration_us: 0,
            is_error: false,
            request_id: request_id(parts),
            attributes: vec![("http.request.method", json!("POST")), ("http.route", json!(route))],
        };
        Some(Box::new(RequestSpan { span, started: now }))
    }

    /// Has a new reservation followed, if its request is sampled.
    pub fn follow(&self, parts: &Parts, signed_id: &str) {
        let Some(context) = parts.extensions.get::<TraceContext>() else { return };
        self.send(TraceEvent::Joined(StoredTrace {
            signed_id: signed_id.to_owned(),
            traceparent: context.to_string(),
            request_id: request_id(parts),
        }));
    }

    /// Ends the span of a request.
    pub fn end(&self, RequestSpan { mut span, started }: RequestSpan, status: StatusCode) {
        span.duration_us = started.elapsed().as_micros() as u64;
        span.is_error = status.is_server_error();
        span.attributes.push(("http.response.status_code", json!(status.as_u16())));
        self.send(TraceEvent::Answered(span));
    }

    fn send(&self, event: TraceEvent) {
        if self.events.try_send(event).is_err() {
            metrics::counter!("boxoffice_trace_spans_total", "result" => "dropped").increment(1);
        }
    }
}

fn request_id(parts: &Parts) -> String {
    parts.headers.get(REQUEST_ID).and_then(|id| id.to_str().ok()).unwrap_or_default().to_owned()
}
