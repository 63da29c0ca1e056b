//! The task that continues traces: stores those of this node's new reservations, reads the
//! histories of the region's traced reservations, and exports each new step as a span.
//!
//! One task per node owns the [`TraceFollower`]. Nodes share the work by claiming rows.
//!
//! Each step is a child of the join's span. `hold.made` is the wait in the queue, and
//! `webhook.received` the time that the buyer took to pay. `quota.granted` lasts until the last
//! grant of the tier before the hold, and has the arbiter, its term and its index in
//! `boxoffice.arbiter.*`.

use futures::FutureExt as _;
use region_api::ReservationId;
use region_api::wire::{GrantSource, OrderHistory, OrderStep};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use std::sync::Arc;
use store::db::background::BackgroundTask;
use store::db::{Db, DbError};
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

use super::context::TraceContext;
use super::otlp::{FinishedSpan, SpanExporter, SpanKind};
use super::sampler::TraceSampler;
use super::sql::{self, ClaimedTrace, StoredTrace};
use super::tracer::TraceEvent;
use crate::history::order_history;
use crate::limits;

/// Continues the traces that a [`super::JoinTracer`] begins.
#[derive(Debug)]
pub struct TraceFollower {
    pub(super) db: Db,
    pub(super) exporter: SpanExporter,
    pub(super) sampler: Arc<TraceSampler>,
    pub(super) events: mpsc::Receiver<TraceEvent>,
}

impl TraceFollower {
    /// Adds these headers to each request to the collector.
    pub fn with_headers(mut self, headers: http::HeaderMap) -> Self {
        self.exporter.headers = headers;
        self
    }

    /// Runs until shutdown, and once more then.
    pub async fn run(mut self, shutdown: CancellationToken) {
        let task = BackgroundTask::periodic("traces", limits::TRACE_INTERVAL).finishing();
        task.run(&shutdown, (&mut self, false), |(follower, was_failing)| {
            Box::pin(follower.run_round(was_failing).never_error())
        })
        .await;
        self.run_round(&mut false).await;
    }

    /// Keeps its interval after a failure too, because each round permits further samples.
    async fn run_round(&mut self, was_failing: &mut bool) {
        self.sampler.refill();
        let (mut spans, mut joined) = (Vec::new(), Vec::new());
        while let Ok(event) = self.events.try_recv() {
            match event {
                TraceEvent::Joined(trace) => joined.push(trace),
                TraceEvent::Answered(span) => spans.push(span),
            }
        }
        let followed = follow_traces(&self.db, &joined, &mut spans).await;
        if let (Err(error), false) = (&followed, *was_failing) {
            tracing::warn!(%error, "trace.database_failed");
        }
        *was_failing = followed.is_err();
        self.exporter.export(&spans).await;
    }
}

/// Stores new traces, and adds the spans of all that are due.
async fn follow_traces(
    db: &Db,
    joined: &[StoredTrace],
    spans: &mut Vec<FinishedSpan>,
) -> Result<(), DbError> {
    for trace in joined {
        sql::store(db, &read_id(trace)?, trace).await?;
    }
    if !joined.is_empty() {
        sql::delete_old(db).await?;
    }
    for ClaimedTrace { trace, mut exported, is_overdue } in sql::claim(db).await? {
        let id = read_id(&trace)?;
        let history = order_history::load(db, &id).await?;
        let mut new = history.as_ref().map(|history| to_spans(&trace, history)).unwrap_or_default();
        new.retain(|span| !exported.contains(&span.context.span_id.cast_signed()));
        let is_complete = is_overdue || history.as_ref().is_none_or(is_complete);
        if is_complete || !new.is_empty() {
            exported.extend(new.iter().map(|span| span.context.span_id.cast_signed()));
            sql::record_exported(db, &id, &exported, is_complete).await?;
            spans.append(&mut new);
        }
    }
    Ok(())
}

/// The signature needs no check: a node of this region has made the id.
fn read_id(trace: &StoredTrace) -> Result<ReservationId, DbError> {
    ReservationId::parse_unverified(&trace.signed_id)
        .map_err(|error| DbError::Corrupt(error.to_string()))
}

/// Whether the reservation has ended and its messages are sent. Later refunds are not traced.
fn is_complete(history: &OrderHistory) -> bool {
    let is_waiting = |step: &OrderStep| step.step == OrderStep::NOTIFICATION_WAITING;
    history.status.is_final() && !history.steps.iter().any(is_waiting)
}

/// Makes a span of each step, from the step before it: the time that the buyer waited for it. A
/// grant is part of the wait for the hold, and is left out if it came before the join. The text of
/// a step is not exported: the provider's ids in it lead to the buyer.
fn to_spans(trace: &StoredTrace, history: &OrderHistory) -> Vec<FinishedSpan> {
    let Some(join) = TraceContext::parse(&trace.traceparent) else { return Vec::new() };
    let steps = history.steps.iter().skip_while(|step| step.step != OrderStep::JOINED);
    let (mut spans, mut previous) = (Vec::new(), None);
    for step in steps.filter(|step| step.step != OrderStep::NOTIFICATION_WAITING) {
        let start = previous.unwrap_or(step.at).min(step.at);
        if step.step != OrderStep::GRANTED {
            previous = Some(step.at);
        }
        let mut attributes = vec![
            ("boxoffice.concert", json!(history.concert)),
            ("boxoffice.entry", json!(history.entry)),
        ];
        attributes.extend(step.granted_by.iter().flat_map(arbiter_attributes));
        spans.push(FinishedSpan {
            context: TraceContext { span_id: span_id(join, step), ..join },
            parent_id: Some(join.span_id),
            name: step.step.clone(),
            kind: if step.granted_by.is_some() { SpanKind::Client } else { SpanKind::Internal },
            start_us: start.ms() * 1_000,
            duration_us: (step.at.ms() - start.ms()) * 1_000,
            is_error: step.step.ends_with(".failed"),
            request_id: trace.request_id.clone(),
            attributes,
        });
    }
    spans
}

/// Collectors draw the service in `peer.service` as the other side of a client's span.
fn arbiter_attributes(source: &GrantSource) -> [(&'static str, Value); 4] {
    [
        ("peer.service", json!("quota-arbiter")),
        ("boxoffice.arbiter.id", json!(source.arbiter)),
        ("boxoffice.arbiter.term", json!(source.term)),
        ("boxoffice.arbiter.log_index", json!(source.log_index)),
    ]
}

/// The same for every reading of a step, at every node. Texts can change, so they do not count.
fn span_id(join: TraceContext, step: &OrderStep) -> u64 {
    let digest = Sha256::digest(format!("{join} {} {}", step.step, step.at));
    digest.iter().take(8).fold(0, |id, byte| id << 8 | u64::from(*byte)).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::Timestamp;
    use region_api::wire::ReservationStatus;

    const SOURCE: GrantSource = GrantSource { arbiter: 2, term: 7, log_index: 88 };

    fn finished_spans(steps: &[(u64, &str)]) -> Vec<FinishedSpan> {
        let step = |&(ms, step): &(u64, &str)| OrderStep {
            at: Timestamp::from_ms(ms),
            step: step.to_owned(),
            text: String::new(),
            granted_by: (step == OrderStep::GRANTED).then_some(SOURCE),
        };
        let history = OrderHistory {
            region: "east".parse().unwrap(),
            concert: "demo".parse().unwrap(),
            entry: 1,
            status: ReservationStatus::Held,
            reason: None,
            amount: None,
            trace_id: None,
            request_id: None,
            steps: steps.iter().map(step).collect(),
        };
        let traceparent = TraceContext { trace_id: 1, span_id: 2, sampled: true }.to_string();
        let trace =
            StoredTrace { signed_id: String::new(), traceparent, request_id: String::new() };
        to_spans(&trace, &history)
    }

    /// Name, start and duration in milliseconds of the spans of these steps.
    fn spans_of(steps: &[(u64, &str)]) -> Vec<String> {
        let describe = |span: &FinishedSpan| {
            format!("{} {}+{}", span.name, span.start_us / 1_000, span.duration_us / 1_000)
        };
        finished_spans(steps).iter().map(describe).collect()
    }

    #[test]
    fn a_grant_has_a_span_only_if_the_buyer_waited_for_it() {
        assert_eq!(
            spans_of(&[(10, "queue.joined"), (40, "quota.granted"), (50, "hold.made")]),
            ["queue.joined 10+0", "quota.granted 10+30", "hold.made 10+40"]
        );
        assert_eq!(
            spans_of(&[(1, "quota.granted"), (10, "queue.joined"), (50, "hold.made")]),
            ["queue.joined 10+0", "hold.made 10+40"]
        );
    }

    #[test]
    fn the_span_of_a_grant_names_the_arbiter_and_its_log() {
        let spans = finished_spans(&[(10, "queue.joined"), (40, "quota.granted")]);
        assert_eq!((spans[0].kind, spans[1].kind), (SpanKind::Internal, SpanKind::Client));
        let named: Value = spans[1].attributes.iter().cloned().collect();
        assert_eq!(named["peer.service"], "quota-arbiter");
        assert_eq!(named["boxoffice.arbiter.id"], 2);
        assert_eq!(named["boxoffice.arbiter.log_index"], 88);
    }

    #[test]
    fn clocks_that_differ_give_no_negative_duration() {
        assert_eq!(
            spans_of(&[(10, "queue.joined"), (8, "hold.made"), (8, "notification.waiting")]),
            ["queue.joined 10+0", "hold.made 8+0"]
        );
    }
}
