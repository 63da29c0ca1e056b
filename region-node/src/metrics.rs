//! Metrics of HTTP requests and of concerts. Those of requests are registered in advance, because
//! joins and polls use them.

use metrics::{Counter, Gauge, Histogram, counter, gauge, histogram};
use region_api::ConcertName;
use std::time::Duration;

use crate::catalog::concert_view::ConcertView;
use crate::db::snapshot::TierStock;

pub use common::metrics::{recorder, render, render_once};

/// Count and latency of one kind of request.
pub struct RouteMetrics {
    by_class: [Counter; 5],
    latency: Histogram,
}

impl RouteMetrics {
    fn new(route: &'static str) -> Self {
        let class = |class: &'static str| -> Counter {
            counter!("boxoffice_http_requests_total", "route" => route, "status" => class)
        };
        Self {
            by_class: [class("1xx"), class("2xx"), class("3xx"), class("4xx"), class("5xx")],
            latency: histogram!("boxoffice_http_request_duration_seconds", "route" => route),
        }
    }

    /// Records a response.
    pub fn record(&self, status: http::StatusCode, took: Duration) {
        let class = usize::from(status.as_u16() / 100).clamp(1, 5) - 1;
        self.by_class[class].increment(1);
        self.latency.record(took.as_secs_f64());
    }
}

/// All HTTP metrics of a node.
pub struct HttpMetrics {
    /// `POST …/reservations`, and the form of a concert's page.
    pub join: RouteMetrics,
    /// `GET /v1/reservations/{id}`
    pub status: RouteMetrics,
    /// `/healthz` and `/readyz`. They fail while a node drains, and at nodes without `intake`.
    pub health: RouteMetrics,
    /// Every other request.
    pub other: RouteMetrics,
    /// Requests in progress.
    pub inflight: Gauge,
    /// Reservations voided because they were polled too often.
    pub voided: Counter,
}

impl Default for HttpMetrics {
    fn default() -> Self {
        recorder();
        Self {
            join: RouteMetrics::new("join"),
            status: RouteMetrics::new("status"),
            health: RouteMetrics::new("health"),
            other: RouteMetrics::new("other"),
            inflight: gauge!("boxoffice_http_requests_in_progress"),
            voided: counter!("boxoffice_reservations_voided_total"),
        }
    }
}

/// Sets the metrics of a concert from the view that answers polls, without a query. The numbers
/// come from the region's database and Redis, so all nodes of a region export the same.
pub fn record_concert(concert: &ConcertName, view: &ConcertView) {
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
    gauge!("boxoffice_waitlist_reservations", &labels).set(snapshot.waitlist.count as f64);
    // While the sale is paused, nobody can get a hold.
    let available =
        if view.parts().concert.sale_paused { 0 } else { tickets(TierStock::available) };
    gauge!("boxoffice_tickets_available", &labels).set(available as f64);
    counter!("boxoffice_tickets_held_total", &labels).absolute(tickets(|tier| tier.held_in));
    counter!("boxoffice_tickets_sold_total", &labels)
        .absolute(tickets(|tier| tier.sold + tier.sales_to_roll_up));
}
