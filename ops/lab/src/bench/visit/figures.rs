//! Turns processor times into costs per buyer, and rounds into results.
//!
//! A result is named `SETUP, PART: FIGURE`. `ops plan` finds it by that name.

use crate::bench::report::{BenchResult, median};
use load::visit::VisitCounts;

pub(super) const BENCH: &str = "visit";
/// The cache stands for a CDN, so its time is shown but is part of no sum.
pub(super) const CACHE_KIND: &str = "nginx";
const SERVERS: &str = "servers";
const SERVERS_WITH_IDLE: &str = "servers with idle work";

/// Measurements with their baselines.
const COMPARISONS: [(&str, &str); 9] = [
    ("haproxy, visit", "other, visit"),
    ("node, visit", "other, visit"),
    ("cache, visit", "other, visit"),
    ("node, visit", "haproxy, visit"),
    ("node, rush", "bare, rush"),
    ("node, arrival", "bare, arrival"),
    ("node, rush", "other, rush"),
    ("node, prepared", "other, rush"),
    ("haproxy, prepared", "other, rush"),
];

/// The processor time that a setup used in a period.
pub(super) struct PeriodUsage {
    pub(super) elapsed_s: f64,
    /// By kind of server, always in the same order.
    pub(super) times_s: Vec<(&'static str, f64)>,
}

impl PeriodUsage {
    /// Milliseconds a second for each kind of server.
    pub(super) fn describe(&self) -> String {
        let factor = 1e3 / self.elapsed_s;
        let texts = self.times_s.iter().map(|(kind, s)| format!("{kind} {:.0}", s * factor));
        texts.collect::<Vec<_>>().join(", ")
    }
}

/// One figure per buyer.
pub(super) struct BuyerFigure {
    name: &'static str,
    value: f64,
    unit: &'static str,
}

/// The figures of one part in one round. The servers' periodic work, which `idle` shows, does not
/// grow with the crowd and is subtracted.
pub(super) fn per_buyer(
    used: &PeriodUsage,
    idle: &PeriodUsage,
    counts: &VisitCounts,
    buyers: u64,
) -> Vec<BuyerFigure> {
    let figure = |name, total: f64, unit| BuyerFigure { name, value: total / buyers as f64, unit };
    let (mut kinds, mut net_sum_s, mut sum_s) = (Vec::new(), 0.0_f64, 0.0_f64);
    for (&(kind, used_s), &(_, idle_s)) in used.times_s.iter().zip(&idle.times_s) {
        // A server that was busier in the idle period must not lower the sum.
        let net_s = (used_s - idle_s * used.elapsed_s / idle.elapsed_s).max(0.0);
        kinds.push(figure(kind, net_s * 1e6, "µs"));
        if kind != CACHE_KIND {
            net_sum_s += net_s;
            sum_s += used_s;
        }
    }

    let sums =
        [figure(SERVERS, net_sum_s * 1e6, "µs"), figure(SERVERS_WITH_IDLE, sum_s * 1e6, "µs")];
    let traffic = [
        figure("requests", counts.requests as f64, "count"),
        figure("polls of the own page", counts.own_polls as f64, "count"),
        figure("reads of the progress", counts.shared_polls as f64, "count"),
        figure("handshakes", counts.handshakes as f64, "count"),
        figure("resumed handshakes", counts.resumed_handshakes as f64, "count"),
        figure("bodies of answers", counts.body_bytes as f64, "bytes"),
    ];
    sums.into_iter().chain(kinds).chain(traffic).collect()
}

/// The difference between two parts of one setup.
pub(super) fn subtract(whole: &[BuyerFigure], part: &[BuyerFigure]) -> Vec<BuyerFigure> {
    let pairs = whole.iter().zip(part);
    pairs.map(|(whole, part)| BuyerFigure { value: whole.value - part.value, ..*whole }).collect()
}

/// One line for the progress of a round.
pub(super) fn describe(figures: &[BuyerFigure]) -> String {
    let texts = figures.iter().map(|figure| format!("{} {:.1}", figure.name, figure.value));
    texts.collect::<Vec<_>>().join(", ")
}

/// The figures of all rounds.
#[derive(Default)]
pub(super) struct VisitFigures {
    series: Vec<FigureSeries>,
}

struct FigureSeries {
    name: String,
    unit: &'static str,
    by_round: Vec<f64>,
}

impl VisitFigures {
    /// Adds the next round of a measurement, which is named `SETUP, PART`.
    pub(super) fn add(&mut self, measurement: &str, figures: &[BuyerFigure]) {
        for &BuyerFigure { name, value, unit } in figures {
            let name = format!("{measurement}: {name}");
            match self.series.iter_mut().find(|series| series.name == name) {
                Some(series) => series.by_round.push(value),
                None => self.series.push(FigureSeries { name, unit, by_round: vec![value] }),
            }
        }
    }

    /// The medians, and then the comparisons of which both sides were measured.
    pub(super) fn results(&self) -> Vec<BenchResult> {
        let mut lines = Vec::new();
        for FigureSeries { name, unit, by_round } in &self.series {
            // Noise can make the difference between two parts negative.
            let value = median(by_round.iter().copied()).max(0.0);
            lines.push(BenchResult::without_baseline(BENCH, name, value, unit));
        }

        for figure in [SERVERS_WITH_IDLE, SERVERS] {
            for (ours, baseline) in COMPARISONS {
                let [values, baselines] = [ours, baseline].map(|it| self.rounds_of(it, figure));
                let rounds: Vec<_> = values.into_iter().zip(baselines).collect();
                if !rounds.is_empty() {
                    let name = format!("{ours} ÷ {baseline}: {figure}");
                    lines.push(BenchResult::with_baseline(BENCH, name, "µs", &rounds));
                }
            }
        }
        lines
    }

    fn rounds_of(&self, measurement: &str, figure: &str) -> Vec<f64> {
        let name = format!("{measurement}: {figure}");
        let found = self.series.iter().find(|series| series.name == name);
        found.map(|series| series.by_round.clone()).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A million buyers in 8 s, of which each kind of server needs 2 s for periodic work.
    fn measure(nodes_s: f64) -> Vec<BuyerFigure> {
        let times_s = vec![("nodes", nodes_s), ("arbiters", 1.0), (CACHE_KIND, 50.0)];
        let idle_s = times_s.iter().map(|(kind, _)| (*kind, 0.5)).collect();
        let idle = PeriodUsage { elapsed_s: 2.0, times_s: idle_s };
        let used = PeriodUsage { elapsed_s: 8.0, times_s };
        per_buyer(&used, &idle, &VisitCounts::default(), 1_000_000)
    }

    #[test]
    fn sums_leave_out_the_cache_and_come_with_and_without_idle_work() {
        let mut figures = VisitFigures::default();
        figures.add("cache, visit", &measure(13.0));
        let values: Vec<_> = figures.results().iter().map(|line| line.value).take(5).collect();
        assert_eq!(values, [11.0, 14.0, 11.0, 0.0, 48.0]);
        assert_eq!(subtract(&measure(13.0), &measure(9.0))[0].value, 4.0);
    }

    #[test]
    fn a_comparison_is_the_median_of_the_ratios_of_single_rounds() {
        let mut figures = VisitFigures::default();
        for (node_s, other_s) in [(3.0, 6.0), (4.0, 18.0), (6.0, 4.0)] {
            figures.add("node, visit", &measure(node_s));
            figures.add("other, visit", &measure(other_s));
        }
        let last = figures.results().pop().unwrap();
        assert_eq!(last.name, "node, visit ÷ other, visit: servers");
        assert_eq!((last.value, last.baseline, last.ratio), (2.0, Some(4.0), Some(0.25)));
    }
}
