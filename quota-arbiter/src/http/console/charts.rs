//! Charts and bars of the console, as coordinates for SVG.

use arbiter_api::overview::{SalesCurve, StockFigures};

use super::layout::{duration_text, rate_text};

/// Distance of two points in the chart.
const CHART_STEP: usize = 5;

/// Sales over time as an SVG path.
pub(super) struct SalesChart {
    pub(super) width: usize,
    pub(super) path: String,
    /// The time that it covers.
    pub(super) span: String,
    pub(super) most_per_s: String,
}

/// A part of a bar, in percent of its length.
pub(super) struct BarPart {
    pub(super) class: &'static str,
    pub(super) start: String,
    pub(super) width: String,
}

impl SalesChart {
    /// `None` if there were no sales.
    pub(super) fn new(curve: &SalesCurve) -> Option<Self> {
        let most = curve.sold.iter().copied().max().filter(|most| *most > 0)?;
        let width = (curve.sold.len() - 1) * CHART_STEP;
        // Begins and ends outside the picture, so that only the upper line is visible.
        let mut path = "M-9 109".to_owned();
        for (index, sold) in curve.sold.iter().enumerate() {
            path += &format!("L{} {}", index * CHART_STEP, 100 - 95 * sold / most);
        }
        path += "h9V109z";
        Some(Self {
            width: width.max(1),
            path,
            span: duration_text(curve.sold.len() as u64 * curve.step_ms),
            most_per_s: rate_text(most as f64 * 1_000.0 / curve.step_ms as f64),
        })
    }
}

/// All tickets by state.
pub(super) fn stock_bar(stock: &StockFigures) -> Vec<BarPart> {
    let StockFigures { total, sold, held, free, not_known } = *stock;
    let percent = |tickets: u64| format!("{:.2}%", tickets as f64 * 100.0 / total.max(1) as f64);
    let mut before = 0;
    let parts = [("sold", sold), ("held", held), ("free", free), ("not-known", not_known)];
    let parts = parts.into_iter().map(|(class, tickets)| {
        before += tickets;
        BarPart { class, start: percent(before - tickets), width: percent(tickets) }
    });
    parts.collect()
}
