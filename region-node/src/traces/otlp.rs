//! Finished spans, and their delivery: one log line each, and
//! [OTLP](https://opentelemetry.io/docs/specs/otlp/) over HTTP with JSON bodies.

use common::errors::root_cause;
use metrics::counter;
use region_api::RegionName;
use serde_json::{Value, json};
use url::Url;

use super::context::TraceContext;
use crate::limits;

/// Values of OTLP's `SpanKind`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SpanKind {
    Internal = 1,
    Server = 2,
    Client = 3,
}

/// A span that has ended.
#[derive(Debug, Clone)]
pub(super) struct FinishedSpan {
    pub(super) context: TraceContext,
    pub(super) parent_id: Option<u64>,
    pub(super) name: String,
    pub(super) kind: SpanKind,
    /// Microseconds since 1970.
    pub(super) start_us: u64,
    pub(super) duration_us: u64,
    pub(super) is_error: bool,
    /// `x-request-id` of the join.
    pub(super) request_id: String,
    /// Texts and integers.
    pub(super) attributes: Vec<(&'static str, Value)>,
}

impl FinishedSpan {
    fn log(&self) {
        let details: Value = self.attributes.iter().cloned().collect();
        tracing::info!(
            trace.id = format!("{:032x}", self.context.trace_id),
            request.id = self.request_id,
            step = self.name,
            duration_ms = self.duration_us / 1_000,
            %details,
            "trace.step"
        );
    }

    /// Unlike in other JSON of protocol buffers, ids are hexadecimal and enumerations are numbers.
    fn to_otlp(&self) -> Value {
        const STATUS_ERROR: u8 = 2;
        let nanoseconds = |us: u64| (u128::from(us) * 1_000).to_string();
        let request_id = ("boxoffice.request_id", json!(self.request_id));
        json!({
            "traceId": format!("{:032x}", self.context.trace_id),
            "spanId": format!("{:016x}", self.context.span_id),
            "parentSpanId": self.parent_id.map(|id| format!("{id:016x}")).unwrap_or_default(),
            "name": self.name,
            "kind": self.kind as u8,
            "startTimeUnixNano": nanoseconds(self.start_us),
            "endTimeUnixNano": nanoseconds(self.start_us + self.duration_us),
            "attributes": to_attributes(self.attributes.iter().chain([&request_id])),
            "status": { "code": if self.is_error { STATUS_ERROR } else { 0 } },
        })
    }
}

fn to_attributes<'a>(pairs: impl IntoIterator<Item = &'a (&'static str, Value)>) -> Value {
    let attribute = |(key, value): &(&str, Value)| match value {
        Value::Number(number) => json!({ "key": key, "value": { "intValue": number.to_string() } }),
        text => json!({ "key": key, "value": { "stringValue": text } }),
    };
    pairs.into_iter().map(attribute).collect()
}

/// Writes spans to the log, and sends them to the collector if there is one.
#[derive(Debug)]
pub(super) struct SpanExporter {
    client: reqwest::Client,
    url: Option<Url>,
    resource: Value,
    /// Whether the last delivery failed. Only the first failure in a row is logged.
    is_failing: bool,
}

impl SpanExporter {
    pub(super) fn new(client: reqwest::Client, url: Option<Url>, region: &RegionName) -> Self {
        let resource = to_attributes(&[
            ("service.name", json!("region-node")),
            ("service.namespace", json!("boxoffice")),
            ("service.version", json!(env!("CARGO_PKG_VERSION"))),
            ("cloud.region", json!(region)),
        ]);
        Self { client, url, resource, is_failing: false }
    }

    /// Tries once: the log and the database keep what a collector misses.
    pub(super) async fn export(&mut self, spans: &[FinishedSpan]) {
        spans.iter().for_each(FinishedSpan::log);
        let Some(url) = self.url.clone().filter(|_| !spans.is_empty()) else { return };
        let body = json!({ "resourceSpans": [{
            "resource": { "attributes": self.resource },
            "scopeSpans": [{
                "scope": { "name": "boxoffice" },
                "spans": spans.iter().map(FinishedSpan::to_otlp).collect::<Value>(),
            }],
        }]});
        let request = self.client.post(url).json(&body).timeout(limits::TRACE_EXPORT_TIMEOUT);
        let sent = request.send().await.and_then(reqwest::Response::error_for_status);
        let result = if sent.is_ok() { "sent" } else { "dropped" };
        counter!("boxoffice_trace_spans_total", "result" => result).increment(spans.len() as u64);
        let was_failing = std::mem::replace(&mut self.is_failing, sent.is_err());
        if let (Err(error), false) = (sent, was_failing) {
            tracing::warn!(error = %root_cause(&error.without_url()), "trace.export_failed");
        }
    }
}
