//! The costs of a buyer, a poll and a purchase, from the JSON of `bench crowd` and `bench tour`.

use super::limits::{FIGURE_MAX, FIGURES_MAX_BYTES, ROWS_SHARE};
use crate::concert::import_file::decode_text;
use anyhow::{Context as _, Result, ensure};
use serde::Deserialize;
use std::io::Read as _;
use std::path::Path;

/// Processor time of one kind of server, in seconds.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(super) struct ServerCosts {
    pub(super) buyer_s: f64,
    pub(super) poll_s: f64,
    pub(super) purchase_s: f64,
}

/// Processor time of one kind of server for browsers with TLS, in seconds.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct VisitCosts {
    pub(super) new_buyer_s: f64,
    /// The join of a browser that has its connection, the page and a session.
    pub(super) prepared_s: f64,
    pub(super) poll_s: f64,
}

/// The measurements of `bench crowd --visit`.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct BrowserFigures {
    pub(super) proxies: VisitCosts,
    pub(super) proxied_nodes: VisitCosts,
    pub(super) tls_nodes: VisitCosts,
    /// Part of the nodes' work for a buyer far back that remains behind a cache.
    pub(super) uncached_share: f64,
}

/// Processor time of a whole `bench tour` for each of its orders, in seconds.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct TourFigures {
    nodes_s: f64,
    redis_s: f64,
    postgres_s: f64,
    arbiters_s: f64,
    /// The times include the arrival of these people.
    people_per_order: f64,
    /// Orders per second of one node. `None` in the output of earlier releases.
    node_orders_per_s: Option<f64>,
}

/// The measurements that a plan uses.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct CrowdFigures {
    pub(super) nodes: ServerCosts,
    pub(super) redis: ServerCosts,
    pub(super) postgres: ServerCosts,
    pub(super) arbiters: ServerCosts,
    /// `None` if the bench ran without `--tls`.
    pub(super) proxies: Option<ServerCosts>,
    /// `None` if the bench ran without `--visit`.
    pub(super) visit: Option<BrowserFigures>,
    /// `None` without a run of `bench tour`.
    pub(super) tour: Option<TourFigures>,
    pub(super) redis_per_buyer_bytes: f64,
    /// Part of the bench's buyers who got a hold. Above 0.
    pub(super) hold_share: f64,
}

#[derive(Deserialize)]
struct BenchLine {
    bench: String,
    name: String,
    /// `None` if the bench divided by zero.
    value: Option<f64>,
    unit: String,
}

impl CrowdFigures {
    /// From a slow processor, so that a plan for an unknown one errs towards more servers.
    pub(super) fn built_in() -> Result<Self> {
        Self::parse(include_bytes!("figures.jsonl")).context("reading the built-in figures")
    }

    pub(super) fn read(path: &Path) -> Result<Self> {
        let mut bytes = Vec::new();
        std::fs::File::open(path)?.take(FIGURES_MAX_BYTES + 1).read_to_end(&mut bytes)?;
        Self::parse(&bytes)
    }

    /// Ignores other benches and names. Of several runs in one file, the last counts.
    pub(super) fn parse(bytes: &[u8]) -> Result<Self> {
        ensure!(bytes.len() as u64 <= FIGURES_MAX_BYTES, "larger than {FIGURES_MAX_BYTES} bytes");
        let text = decode_text(bytes).ok().context("not text in UTF-8 or UTF-16")?;
        let lines: Result<Vec<BenchLine>, _> = match text.trim_start().starts_with('[') {
            true => serde_json::from_str(&text),
            false => serde_json::Deserializer::from_str(&text).into_iter::<BenchLine>().collect(),
        };
        let lines = lines.context("not the JSON of a bench")?;
        let (of_tour, mut lines): (Vec<BenchLine>, Vec<BenchLine>) =
            lines.into_iter().partition(|line| line.bench == "tour");
        let tour = (!of_tour.is_empty()).then(|| TourFigures::of(&of_tour)).transpose()?;
        lines.retain(|line| matches!(line.bench.as_str(), "crowd" | "visit"));
        let has_visit = lines.iter().any(|line| line.bench == "visit");
        let visit = has_visit.then(|| BrowserFigures::of(&lines)).transpose()?;
        // These benches measure only a part of the figures.
        if (has_visit || tour.is_some()) && lines.iter().all(|line| line.bench == "visit") {
            let built_in = Self::built_in()?;
            return Ok(Self { visit: visit.or(built_in.visit), tour, ..built_in });
        }

        let costs = |part: &str| -> Result<ServerCosts> {
            let seconds =
                |per: &str| find(&lines, &format!("{part} per {per}"), "µs").map(|us| us / 1e6);
            Ok(ServerCosts {
                buyer_s: seconds("buyer")?,
                poll_s: seconds("poll")?,
                purchase_s: seconds("purchase")?,
            })
        };
        let has_proxies = lines.iter().any(|line| line.name == "proxies per buyer");
        let figures = Self {
            nodes: costs("nodes")?,
            redis: costs("Redis")?,
            postgres: costs("PostgreSQL")?,
            arbiters: costs("arbiters")?,
            proxies: has_proxies.then(|| costs("proxies")).transpose()?,
            visit,
            tour,
            redis_per_buyer_bytes: find(&lines, "Redis memory per buyer", "bytes")?,
            hold_share: find(&lines, "holds", "count")? / find(&lines, "buyers", "count")?,
        };
        ensure!(figures.nodes.buyer_s > 0.0, "\"nodes per buyer\" must be above 0");
        ensure!(figures.hold_share.is_normal(), "\"holds\" and \"buyers\" must be above 0");
        Ok(figures)
    }

    /// Counts as purchases all time of the tour that the arrival of its people does not explain.
    pub(super) fn with_tour_purchases(mut self) -> Self {
        let Some(tour) = self.tour else { return self };
        // The nodes of that bench end TLS.
        let node_s = self.visit.map_or(self.nodes.buyer_s, |visit| visit.tls_nodes.new_buyer_s);
        let rest =
            |order_s: f64, buyer_s: f64| (order_s - tour.people_per_order * buyer_s).max(0.0);
        self.nodes.purchase_s = rest(tour.nodes_s, node_s);
        self.redis.purchase_s = rest(tour.redis_s, self.redis.buyer_s);
        self.arbiters.purchase_s = rest(tour.arbiters_s, self.arbiters.buyer_s);

        let hold_s = self.postgres.buyer_s / self.hold_share;
        self.postgres.purchase_s = (tour.postgres_s - hold_s).max(0.0);
        self
    }
}

impl TourFigures {
    /// PostgreSQL's time for an order at another rate of each node, as a share of the measured one.
    /// A node's batches begin at fixed intervals, so more orders share the start of each statement.
    pub(super) fn database_share_at(self, node_orders_per_s: f64) -> f64 {
        let batches = self.node_orders_per_s.map_or(1.0, |it| (it / node_orders_per_s).min(1.0));
        1.0 - (1.0 - ROWS_SHARE) * (1.0 - batches)
    }

    fn of(lines: &[BenchLine]) -> Result<Self> {
        let seconds =
            |kind: &str| find(lines, &format!("{kind} per order"), "µs").map(|us| us / 1e6);
        Ok(Self {
            nodes_s: seconds("nodes")?,
            redis_s: seconds("Redis")?,
            postgres_s: seconds("PostgreSQL")?,
            arbiters_s: seconds("arbiters")?,
            people_per_order: find(lines, "people per order", "count")?,
            node_orders_per_s: find(lines, "orders of a node", "1/s").ok(),
        })
    }
}

impl BrowserFigures {
    fn of(lines: &[BenchLine]) -> Result<Self> {
        let seconds = |name: &str| find(lines, name, "µs").map(|us| us / 1e6);
        let costs = |setup: &str, kind: &str| -> Result<VisitCosts> {
            let polls = find(lines, &format!("{setup}, waiting: requests"), "count")?;
            let new_buyer_s = seconds(&format!("{setup}, rush: {kind}"))?;
            ensure!(polls >= 1.0 && new_buyer_s > 0.0, "{setup:?} has no polls or no rush");
            Ok(VisitCosts {
                new_buyer_s,
                prepared_s: seconds(&format!("{setup}, prepared: {kind}"))?,
                poll_s: seconds(&format!("{setup}, waiting: {kind}"))? / polls,
            })
        };
        let uncached_share = seconds("cache, waiting: nodes")? / seconds("node, waiting: nodes")?;
        Ok(Self {
            proxies: costs("haproxy", "proxies")?,
            proxied_nodes: costs("haproxy", "nodes")?,
            tls_nodes: costs("node", "nodes")?,
            uncached_share: uncached_share.min(1.0),
        })
    }
}

fn find(lines: &[BenchLine], name: &str, unit: &str) -> Result<f64> {
    let line = lines.iter().rfind(|line| line.name == name);
    let line = line.with_context(|| format!("{name:?} is missing"))?;
    // A redirection in PowerShell turns µ into two other letters of the console's code page.
    let ascii = |text: &str| (text.is_ascii(), text.replace(|it: char| !it.is_ascii(), ""));
    ensure!(ascii(&line.unit) == ascii(unit), "{name:?} must have the unit {unit}");
    let value = line.value.filter(|value| (0.0..=FIGURE_MAX).contains(value));
    value.with_context(|| format!("{name:?} must be 0 to {FIGURE_MAX}"))
}
