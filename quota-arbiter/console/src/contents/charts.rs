//! Charts and bars of the console, as coordinates for SVG.

use arbiter_api::overview::{SalesCurve, StockFigures};

use super::layout::{duration_text, rate_text};

/// Distance of two points in the chart.
const CHART_STEP: usize = 5;

/// Sales over time as an SVG path.
pub(crate) struct SalesChart {
    pub(crate) width: usize,
    pub(crate) path: String,
    /// The time that it covers.
    pub(crate) span: String,
    pub(crate) most_per_s: String,
}

/// A part of a bar, in percent of its length.
pub(crate) struct BarPart {
    pub(crate) class: &'static str,
    pub(crate) start: String,
    pub(crate) width: String,
}

impl SalesChart {
    /// `None` if there were no sales.
    pub(crate) fn new(curve: &SalesCurve) -> Option<Self> {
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
            most_per_s: rate_text(curve.most_in_10_s as f64 / 10.0),
        })
    }
}

/// All tickets by state.
pub(crate) fn stock_bar(stock: &StockFigures) -> Vec<BarPart> {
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
