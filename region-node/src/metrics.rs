//! Metrics of HTTP requests, concerts and draws.
//!
//! Joins and polls are counted without the recorder, whose histograms keep every sample with its
//! time until the next upkeep. Here a request adds to three numbers of its own thread.

pub use common::metrics::{recorder, render, render_once};

use arbiter_api::vitals::SettingFinding;
use common::metrics::{LATENCY_BUCKETS_S, histogram_help};
use inventory::catalog::concert_view::ConcertView;
use metrics::{Counter, Gauge, counter, gauge};
use region_api::draw::time_of_round;
use region_api::wire::{DrawState, DrawStatus};
use region_api::{ConcertName, Timestamp};
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU64, AtomicUsize};
use std::time::{Duration, Instant};
use store::concerts::snapshot::TierStock;

use crate::limits::{DRAW_METRICS_KEPT_MS, REQUEST_COUNT_SHARDS};

const DURATION: &str = "boxoffice_http_request_duration_seconds";
const STATUS_CLASSES: [&str; 5] = ["1xx", "2xx", "3xx", "4xx", "5xx"];

static NEXT_SHARD: AtomicUsize = AtomicUsize::new(0);

thread_local! {
    static OWN_SHARD: usize = NEXT_SHARD.fetch_add(1, Relaxed) % REQUEST_COUNT_SHARDS;
}

/// The counts of one thread, or of a few. Aligned, so that no two shards share a cache line.
#[derive(Default)]
#[repr(align(128))]
struct RequestCounts {
    by_class: [AtomicU64; STATUS_CLASSES.len()],
    sum_us: AtomicU64,
    /// Not cumulative. The last bucket has no upper bound.
    by_bucket: [AtomicU64; LATENCY_BUCKETS_S.len() + 1],
}

/// Count and latency of one kind of request.
pub struct RouteMetrics {
    route: &'static str,
    shards: Box<[RequestCounts; REQUEST_COUNT_SHARDS]>,
}

impl RouteMetrics {
    fn new(route: &'static str) -> Self {
        Self { route, shards: Box::default() }
    }

    /// Records a response.
    pub fn record(&self, status: http::StatusCode, took: Duration) {
        let counts = &self.shards[OWN_SHARD.with(|shard| *shard)];
        let class = usize::from(status.as_u16() / 100).clamp(1, 5) - 1;
        let took_s = took.as_secs_f64();
        let bucket = LATENCY_BUCKETS_S.iter().filter(|bound| **bound < took_s).count();
        counts.by_class[class].fetch_add(1, Relaxed);
        counts.by_bucket[bucket].fetch_add(1, Relaxed);
        counts.sum_us.fetch_add(took.as_micros() as u64, Relaxed);
    }

    fn total(&self, of: impl Fn(&RequestCounts) -> &AtomicU64) -> u64 {
        self.shards.iter().map(|counts| of(counts).load(Relaxed)).sum()
    }

    fn record_requests(&self) {
        for (class, status) in STATUS_CLASSES.into_iter().enumerate() {
            counter!("boxoffice_http_requests_total", "route" => self.route, "status" => status)
                .absolute(self.total(|counts| &counts.by_class[class]));
        }
    }

    /// The lines of this route's histogram.
    fn render_durations(&self) -> String {
        let (route, mut count, mut text) = (self.route, 0, String::new());
        let bounds = LATENCY_BUCKETS_S.iter().map(f64::to_string).chain(["+Inf".to_owned()]);
        for (bucket, bound) in bounds.enumerate() {
            count += self.total(|counts| &counts.by_bucket[bucket]);
            text += &format!("{DURATION}_bucket{{route=\"{route}\",le=\"{bound}\"}} {count}\n");
        }
        let sum_s = self.total(|counts| &counts.sum_us) as f64 / 1e6;
        text += &format!("{DURATION}_sum{{route=\"{route}\"}} {sum_s}\n");
        text + &format!("{DURATION}_count{{route=\"{route}\"}} {count}\n")
    }
}

/// All HTTP metrics of a node.
pub struct HttpMetrics {
    /// `POST …/reservations`, and the form of a concert's page.
    pub join: RouteMetrics,
    /// `GET /v1/reservations/{id}`
    pub status: RouteMetrics,
    /// Probes. `/readyz` fails while a node drains, and at nodes without `intake`.
    pub health: RouteMetrics,
    /// `GET /v1/gates/{concert}/check`
    pub gate: RouteMetrics,
    /// Every other request.
    pub other: RouteMetrics,
    /// Requests in progress.
    pub inflight: Gauge,
    /// Reservations voided because they were polled too often.
    pub voided: Counter,
    is_enabled: bool,
}

impl HttpMetrics {
    /// The start of a request. Without metrics, the clock is not read.
    pub(crate) fn start_timer(&self) -> Option<Instant> {
        self.is_enabled.then(Instant::now)
    }

    /// Counts and latencies of all routes, in Prometheus's text format.
    pub(crate) fn render_routes(&self) -> String {
        if !self.is_enabled {
            return String::new();
        }
        let routes = [&self.join, &self.status, &self.health, &self.gate, &self.other];
        let requests = render_once(|| routes.into_iter().for_each(RouteMetrics::record_requests));
        let (help, durations) =
            (histogram_help(DURATION), routes.map(RouteMetrics::render_durations).concat());
        format!("{requests}# HELP {DURATION} {help}\n# TYPE {DURATION} histogram\n{durations}\n")
    }
}

impl Default for HttpMetrics {
    fn default() -> Self {
        // Installs the recorder before the handles below are registered.
        let is_enabled = recorder().is_some();
        // Exported from the start, so that a rate includes the first events.
        counter!("boxoffice_http_forwarded_total").increment(0);
        counter!("boxoffice_http_refused_total", "kind" => "join").increment(0);
        Self {
            is_enabled,
            join: RouteMetrics::new("join"),
            status: RouteMetrics::new("status"),
            health: RouteMetrics::new("health"),
            gate: RouteMetrics::new("gate"),
            other: RouteMetrics::new("other"),
            inflight: gauge!("boxoffice_http_requests_in_progress"),
            voided: counter!("boxoffice_reservations_voided_total"),
        }
    }
}

/// Exports an unsafe setting. The series ends when the setting is corrected.
pub(crate) fn record_finding(SettingFinding { setting, effect, .. }: SettingFinding) {
    gauge!("boxoffice_unsafe_setting", "setting" => setting, "effect" => effect.as_str()).set(1.0);
}

/// Exports an urgent finding. The series ends with it.
pub(crate) fn record_urgent(finding: &region_api::wire::ServerFinding) {
    if let (true, Some(kind)) = (finding.is_urgent, serde_json::json!(finding.kind).as_str()) {
        gauge!("boxoffice_urgent_finding", "kind" => kind.to_owned()).set(1.0);
    }
}

/// Sets the metrics of a concert from the view that answers polls, without a query. The numbers
/// come from the region's database and Redis, so all nodes of a region export the same.
pub(crate) fn record_concert(concert: &ConcertName, view: &ConcertView) {
    let labels = [("concert", concert.to_string())];
    let snapshot = &view.parts().snapshot;
    let tickets = |of_tier: fn(&TierStock) -> u64| snapshot.stock.iter().map(of_tier).sum::<u64>();
    let waiting = view.waiting();
    // Not a number while nothing is decided: 0 would say that nobody has to wait.
    let wait_s = match waiting {
        0 => 0.0,
        _ => view.wait_ms(waiting).map_or(f64::NAN, |wait_ms| wait_ms as f64 / 1_000.0),
    };
    gauge!("boxoffice_queue_waiting_reservations", &labels).set(waiting as f64);
    gauge!("boxoffice_queue_estimated_wait_seconds", &labels).set(wait_s);
    gauge!("boxoffice_waitlist_reservations", &labels).set(snapshot.deferred_queue.count as f64);
    gauge!("boxoffice_away_reservations", &labels).set(view.away() as f64);
    // During a pause or a draw, nobody in the queue can get a hold.
    let is_held_back = view.parts().concert.sale_paused || view.parts().concert.awaits_draw();
    let at_gate = view.gate_places().map(|places| places.soon_available());
    let available = if is_held_back { 0 } else { at_gate.unwrap_or(tickets(TierStock::available)) };
    gauge!("boxoffice_tickets_available", &labels).set(available as f64);
    // Visits are never paid, which would raise an alarm for holds.
    if view.is_gate() {
        counter!("boxoffice_gate_visits_total", &labels).absolute(tickets(|tier| tier.held_in));
        return;
    }
    counter!("boxoffice_tickets_held_total", &labels).absolute(tickets(|tier| tier.held_in));
    counter!("boxoffice_tickets_sold_total", &labels)
        .absolute(tickets(|tier| tier.sold + tier.sales_to_roll_up));
}

/// Sets the metrics of a draw whose entry has opened.
pub(crate) fn record_draw(draw: &DrawStatus) {
    let kept_until = draw.settings.draw_at.plus_ms(DRAW_METRICS_KEPT_MS);
    if draw.state == DrawState::Done && draw.as_of > kept_until {
        return;
    }
    let labels = [("draw", draw.draw.to_string())];
    let is_late = draw.seals.iter().any(|seal| seal.region == draw.region && seal.late);
    let waiting = if draw.paused { 0 } else { draw.winners_waiting };
    gauge!("boxoffice_draw_step", &labels).set(draw.state as u8);
    gauge!("boxoffice_draw_entries", &labels).set(draw.entries as f64);
    gauge!("boxoffice_draw_sealed_late", &labels).set(u8::from(is_late));
    gauge!("boxoffice_draw_missing_lists", &labels).set(draw.missing.len() as f64);
    gauge!("boxoffice_draw_waiting_winners", &labels).set(waiting as f64);

    // A sample holds 48 bits exactly.
    let digits = draw.winners.as_ref().and_then(|winners| winners.root.get(..12));
    if let Some(fingerprint) = digits.and_then(|digits| u64::from_str_radix(digits, 16).ok()) {
        gauge!("boxoffice_draw_winners_fingerprint", &labels).set(fingerprint as f64);
    }

    // The seal is due after half of the time between the close and the round.
    let round_at = time_of_round(draw.round);
    let seal_at = Timestamp::from_ms(draw.settings.entry_closes_at.ms().midpoint(round_at.ms()));
    let (is_sealed, has_beacon) = (draw.state == DrawState::Sealed, draw.beacon.is_some());
    for (part, is_awaited, due_at) in [
        ("seal", draw.state < DrawState::Sealed, seal_at),
        ("beacon", is_sealed && !has_beacon, round_at),
        ("lists", is_sealed && has_beacon && !draw.paused, round_at),
    ] {
        let overdue_ms = if is_awaited { draw.as_of.ms().saturating_sub(due_at.ms()) } else { 0 };
        gauge!("boxoffice_draw_overdue_seconds", "draw" => draw.draw.to_string(), "part" => part)
            .set(overdue_ms as f64 / 1_000.0);
    }
}

/// A draw in this state, some seconds after its close. Its round is published after 120 s.
#[cfg(test)]
pub(crate) fn sample_draw(state: &str, after_close_s: u64) -> DrawStatus {
    let closes_at = time_of_round(1_000);
    let settings = serde_json::json!({
        "name": "tour", "entry_opens_at": time_of_round(1), "entry_closes_at": closes_at,
        "draw_at": time_of_round(1_040), "wait_ms": 120_000, "per": "user", "save_card": false,
    });
    let draw = serde_json::json!({
        "draw": "tour", "state": state, "settings": settings, "concerts": ["tour"], "terms": "",
        "round": 1_040, "paused": false, "entries": 7, "seals": [], "missing": [],
        "winners_waiting": 0, "region": "east", "as_of": closes_at.plus_ms(after_close_s * 1_000),
    });
    serde_json::from_value(draw).expect("a valid status")
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::StatusCode;

    #[test]
    fn only_the_part_that_a_draw_waits_for_is_overdue() {
        let overdue = |draw: DrawStatus| {
            let text = render_once(|| record_draw(&draw));
            let lines = text.lines().filter(|it| it.starts_with("boxoffice_draw_overdue_seconds"));
            let parts =
                lines.filter(|it| !it.ends_with(" 0")).flat_map(|it| it.split_once("part="));
            parts.map(|(_, part)| part.to_owned()).collect::<String>()
        };
        let with_beacon = DrawStatus { beacon: Some("b7".into()), ..sample_draw("sealed", 150) };
        assert_eq!(overdue(sample_draw("closed", 60)), "");
        assert_eq!(overdue(sample_draw("closed", 70)), r#""seal"} 10"#);
        assert_eq!(overdue(sample_draw("sealed", 150)), r#""beacon"} 30"#);
        assert_eq!(overdue(with_beacon.clone()), r#""lists"} 30"#);
        assert_eq!(overdue(DrawStatus { paused: true, ..with_beacon }), "");
        assert_eq!(overdue(sample_draw("drawn", 150)), "");

        let step = |after_s| render_once(|| record_draw(&sample_draw("done", after_s)));
        assert!(step(900).contains(r#"_draw_step{draw="tour"} 5"#));
        assert!(!step(90_000).contains("tour"));
    }

    #[test]
    fn requests_of_all_threads_are_rendered_as_one_cumulative_histogram() {
        let metrics = HttpMetrics::default();
        std::thread::scope(|threads| {
            for (status, took_ms) in [(202, 1), (202, 3), (503, 6_000)] {
                let (join, status) = (&metrics.join, StatusCode::from_u16(status).unwrap());
                threads.spawn(move || join.record(status, Duration::from_millis(took_ms)));
            }
        });
        let text = metrics.render_routes();
        for ending in [
            r#"_requests_total{route="join",status="2xx"} 2"#,
            r#"_requests_total{route="join",status="5xx"} 1"#,
            r#"_seconds_bucket{route="join",le="0.0005"} 0"#,
            r#"_seconds_bucket{route="join",le="0.001"} 1"#,
            r#"_seconds_bucket{route="join",le="5"} 2"#,
            r#"_seconds_bucket{route="join",le="+Inf"} 3"#,
            r#"_seconds_sum{route="join"} 6.004"#,
            r#"_seconds_count{route="join"} 3"#,
            r#"_seconds_count{route="status"} 0"#,
            "_seconds Time to answer a request that was read.",
        ] {
            assert!(text.lines().any(|line| line.ends_with(ending)), "{ending}\n{text}");
        }
    }
}
