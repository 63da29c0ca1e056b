//! Finished spans, and their delivery: one log line each, and
//! [OTLP](https://opentelemetry.io/docs/specs/otlp/) over HTTP with JSON bodies.
//!
//! After `429`, `502`, `503`, `504` or no answer, a node tries four more times and follows
//! `Retry-After`. It keeps at most 2,000 spans. Those rejected by `partialSuccess` count as
//! dropped.
//!
//! The crate opentelemetry-otlp hides the number of rejected spans and the cause of a network
//! error, and its retries would hold up the next round. Working around that takes as much code as
//! this file has, and 14 more crates.

use axum::body::{Body, to_bytes};
use common::errors::root_cause;
use http::HeaderMap;
use metrics::counter;
use region_api::RegionName;
use serde_json::{Value, json};
use std::time::{Duration, Instant};
use url::Url;

use super::context::TraceContext;
use crate::limits;
use crate::retry_after::requested_pause;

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

/// Why the collector has not taken all spans of a request.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
enum SpanExportError {
    /// The request may be repeated, after the pause that the collector has asked for.
    #[error("{reason}")]
    Busy { reason: String, pause: Option<Duration> },
    /// OTLP forbids another attempt.
    #[error("{spans} spans were rejected: {reason}")]
    Rejected { reason: String, spans: usize },
}

/// Writes spans to the log, and sends them to the collector if there is one.
#[derive(Debug)]
pub(super) struct SpanExporter {
    client: reqwest::Client,
    url: Option<Url>,
    pub(super) headers: HeaderMap,
    resource: Value,
    /// Spans that the collector has not taken yet, the attempts so far, and the time of the next.
    waiting: Vec<Value>,
    attempts: u32,
    next_attempt_at: Instant,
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
        Self {
            client,
            url,
            resource,
            headers: HeaderMap::new(),
            waiting: Vec::new(),
            attempts: 0,
            next_attempt_at: Instant::now(),
            is_failing: false,
        }
    }

    /// Makes at most one request. Spans that a busy collector has not taken are part of a later
    /// one. The log and the database keep what is dropped.
    pub(super) async fn export(&mut self, spans: &[FinishedSpan]) {
        spans.iter().for_each(FinishedSpan::log);
        let Some(url) = self.url.clone() else { return };
        let room = limits::TRACE_SPANS_WAITING_MAX - self.waiting.len();
        self.waiting.extend(spans.iter().take(room).map(FinishedSpan::to_otlp));
        count_spans("dropped", spans.len().saturating_sub(room));
        if self.waiting.is_empty() || Instant::now() < self.next_attempt_at {
            return;
        }

        let sent = self.send(url).await;
        let was_failing = std::mem::replace(&mut self.is_failing, sent.is_err());
        if let (Err(error), false) = (&sent, was_failing) {
            tracing::warn!(%error, "trace.export_failed");
        }

        self.attempts += 1;
        let dropped = match sent {
            Ok(()) => 0,
            Err(SpanExportError::Rejected { spans, .. }) => spans.min(self.waiting.len()),
            Err(SpanExportError::Busy { pause, .. }) => {
                let doubled = limits::TRACE_INTERVAL * 2_u32.pow(self.attempts);
                let pause = pause.unwrap_or_else(|| doubled.mul_f64(rand::random_range(0.5..1.0)));
                self.next_attempt_at = Instant::now() + pause;
                if self.attempts < limits::TRACE_EXPORT_ATTEMPTS {
                    return;
                }
                self.waiting.len()
            }
        };
        count_spans("dropped", dropped);
        count_spans("sent", self.waiting.len() - dropped);
        (self.waiting, self.attempts) = (Vec::new(), 0);
    }

    async fn send(&self, url: Url) -> Result<(), SpanExportError> {
        let body = json!({ "resourceSpans": [{
            "resource": { "attributes": self.resource },
            "scopeSpans": [{ "scope": { "name": "boxoffice" }, "spans": self.waiting }],
        }]});
        let request = self.client.post(url).headers(self.headers.clone()).json(&body);
        let answer =
            request.timeout(limits::TRACE_EXPORT_TIMEOUT).send().await.map_err(|error| {
                SpanExportError::Busy { reason: root_cause(&error.without_url()), pause: None }
            })?;

        let reason = format!("the answer was {}", answer.status());
        match answer.status().as_u16() {
            200..300 => {
                let body = Body::new(reqwest::Body::from(answer));
                let body = to_bytes(body, limits::TRACE_ANSWER_MAX_BYTES).await;
                check_partial_success(&body.unwrap_or_default())
            }
            429 | 502..=504 => {
                Err(SpanExportError::Busy { reason, pause: requested_pause(answer.headers()) })
            }
            _ => Err(SpanExportError::Rejected { reason, spans: self.waiting.len() }),
        }
    }
}

fn check_partial_success(body: &[u8]) -> Result<(), SpanExportError> {
    let answer: Value = serde_json::from_slice(body).unwrap_or_default();
    let partial = &answer["partialSuccess"];
    // Protocol buffers write such an integer as a text or as a number.
    match partial["rejectedSpans"].to_string().trim_matches('"').parse::<usize>() {
        Ok(0) | Err(_) => Ok(()),
        Ok(spans) => {
            Err(SpanExportError::Rejected { reason: partial["errorMessage"].to_string(), spans })
        }
    }
}

fn count_spans(result: &'static str, spans: usize) {
    if spans > 0 {
        counter!("boxoffice_trace_spans_total", "result" => result).increment(spans as u64);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::StatusCode;
    use parking_lot::Mutex;
    use std::sync::Arc;

    /// Exports one new span for each answer, which is a status and a `Retry-After`. Returns the
    /// number of spans in each request.
    async fn export_each(answers: &'static [(u16, &'static str)]) -> Vec<usize> {
        let requests = Arc::new(Mutex::new(Vec::new()));
        let seen = requests.clone();
        let collect = move |headers: HeaderMap, body: String| {
            assert_eq!(headers["x-key"], "secret");
            let (status, pause) = answers[seen.lock().len()];
            seen.lock().push(body.matches("traceId").count());
            std::future::ready((StatusCode::from_u16(status).unwrap(), [("retry-after", pause)]))
        };
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap()).parse().ok();
        tokio::spawn(axum::serve(listener, axum::Router::new().fallback(collect)).into_future());

        common::server::install_crypto_provider();
        let mut exporter = SpanExporter::new(reqwest::Client::new(), url, &"east".parse().unwrap());
        exporter.headers.insert("x-key", "secret".parse().unwrap());
        let spans = [FinishedSpan {
            context: TraceContext { trace_id: 1, span_id: 1, sampled: true },
            parent_id: None,
            name: String::new(),
            kind: SpanKind::Internal,
            start_us: 0,
            duration_us: 0,
            is_error: false,
            request_id: String::new(),
            attributes: Vec::new(),
        }];
        for _ in answers {
            exporter.export(&spans).await;
        }
        requests.lock().clone()
    }

    #[tokio::test]
    async fn spans_are_sent_again_only_to_a_busy_collector_and_after_its_pause() {
        let busy = &[(429, "0"), (502, "0"), (504, "0"), (200, ""), (200, "")];
        assert_eq!(export_each(busy).await, [1, 2, 3, 4, 1]);
        assert_eq!(export_each(&[(503, "0"); 6]).await, [1, 2, 3, 4, 5, 1], "given up");
        assert_eq!(export_each(&[(400, "0"), (500, "0"), (200, "")]).await, [1, 1, 1]);
        assert_eq!(export_each(&[(429, "3600"), (200, "")]).await, [1]);
    }

    #[test]
    fn spans_that_a_successful_answer_rejects_do_not_count_as_sent() {
        for number in [json!(2), json!("2")] {
            let body = json!({"partialSuccess": {"rejectedSpans": number, "errorMessage": "old"}});
            let error = check_partial_success(body.to_string().as_bytes()).unwrap_err();
            assert_eq!(error.to_string(), r#"2 spans were rejected: "old""#);
        }
        for body in ["", "[]", "{}", r#"{"partialSuccess":{"rejectedSpans":"0"}}"#] {
            assert_eq!(check_partial_success(body.as_bytes()), Ok(()), "{body}");
        }
    }
}
