//! Samples joins and measures their requests. All requests share one [`JoinTracer`], which passes
//! its results to the [`TraceFollower`] through a bounded channel.

use axum::response::Response;
use common::http::REQUEST_ID;
use http::header::LOCATION;
use http::request::Parts;
use http::{HeaderValue, StatusCode};
use serde_json::json;
use std::sync::Arc;
use std::time::{Instant, SystemTime, UNIX_EPOCH};
use store::db::Db;
use tokio::sync::mpsc;

use super::context::{TRACEPARENT, TraceContext};
use super::follower::TraceFollower;
use super::otlp::{FinishedSpan, SpanExporter, SpanKind};
use super::sampler::TraceSampler;
use super::sql::StoredTrace;
use crate::limits;

/// Results of sampled requests.
#[derive(Debug)]
pub(super) enum TraceEvent {
    /// A join has made a new reservation.
    Joined(StoredTrace),
    /// A join was accepted, here or by the region that it was passed on to.
    Answered(FinishedSpan),
}

/// The part of a node's configuration that traces need.
pub struct TraceSettings {
    pub region: region_api::RegionName,
    /// Traces that the node begins each second.
    pub sampled_per_s: u32,
    /// Address of the collector, if there is one.
    pub otlp_url: Option<url::Url>,
}

/// Begins the traces of joins.
#[derive(Debug)]
pub struct JoinTracer {
    sampler: Arc<TraceSampler>,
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
    pub fn new(
        settings: impl Into<TraceSettings>,
        db: Db,
        client: reqwest::Client,
    ) -> Option<(Self, TraceFollower)> {
        let TraceSettings { region, sampled_per_s, otlp_url } = settings.into();
        let per_s = Some(sampled_per_s).filter(|per_s| *per_s > 0)?;
        let (events, received) = mpsc::channel(limits::TRACE_EVENTS_MAX);
        let exporter = SpanExporter::new(client, otlp_url, &region);
        let sampler = Arc::new(TraceSampler::new(per_s));
        let tracer = Self { sampler: Arc::clone(&sampler), events };
        Some((tracer, TraceFollower { db, exporter, sampler, events: received }))
    }

    /// Samples a join, unless the bound is reached or the caller does not record its trace. The
    /// request's `traceparent` then names the new span, for a region that it is passed on to.
    pub fn begin(&self, parts: &mut Parts) -> Option<Box<RequestSpan>> {
        if !self.sampler.take() {
            return None;
        }
        let header = parts.headers.get(TRACEPARENT).and_then(|header| header.to_str().ok());
        let parent = header.and_then(TraceContext::parse);
        if parent.is_some_and(|parent| !parent.sampled) {
            self.sampler.give_back();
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
        Some(Box::new(RequestSpan { span, started: Instant::now() }))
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

    /// Ends the span of a request. A join that was not accepted has no trace, and leaves its part
    /// of the budget to the next one.
    pub fn end(&self, RequestSpan { mut span, started }: RequestSpan, response: &Response) {
        if !is_accepted(response) {
            return self.sampler.give_back();
        }
        span.duration_us = started.elapsed().as_micros() as u64;
        span.attributes.push(("http.response.status_code", json!(response.status().as_u16())));
        self.send(TraceEvent::Answered(span));
    }

    fn send(&self, event: TraceEvent) {
        if self.events.try_send(event).is_err() {
            metrics::counter!("boxoffice_trace_spans_total", "result" => "dropped").increment(1);
        }
    }
}

/// The API answers an accepted join with `202`, and a form leads to the reservation's page.
fn is_accepted(response: &Response) -> bool {
    let location = response.headers().get(LOCATION);
    response.status() == StatusCode::ACCEPTED
        || location.is_some_and(|location| location.as_bytes().starts_with(b"/r/"))
}

fn request_id(parts: &Parts) -> String {
    parts.headers.get(REQUEST_ID).and_then(|id| id.to_str().ok()).unwrap_or_default().to_owned()
}
