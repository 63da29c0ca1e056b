//! `/console`: one screen that answers "is anything moving?".
//!
//! The page needs no script: it reloads itself. So it has no forms in which somebody could be
//! typing; those are on the pages of the regions.

use std::sync::Arc;

use axum::{extract::State, response::Response};
use http::{StatusCode, Uri};
use quota_protocol::{RegionId, issuer::RegionState};

use super::{
    alarms::{ConsoleAlarm, alarms},
    layout::{MessagePage, clock_text, date_text, duration_text, grouped, page},
    sales_overview::{RegionFigures, SalesOverview},
    sessions::ConsoleOperator,
};
use crate::{
    http::ApiContext,
    limits::SALES_INTERVAL_MS,
    node::{NodeUnavailable, ReadConsistency},
};

/// Seconds between two reloads.
const RELOAD_S: u64 = 3;

/// Distance of two points in the chart.
const CHART_STEP: usize = 5;

#[derive(askama::Template)]
#[template(path = "console.html")]
pub(super) struct OverviewPage<'a> {
    title: String,
    operator: &'a str,
    reload_s: Option<u64>,
    clock: String,
    concerts: String,
    /// `stalled`, or empty.
    sales_class: &'static str,
    heading: String,
    sold_per_s: String,
    last_sale: String,
    chart: Option<SalesChart>,
    alarms_heading: String,
    alarms: Vec<ConsoleAlarm>,
    total: String,
    stock: Vec<BarPart>,
    sold: String,
    held: String,
    free: String,
    /// Tickets in regions that do not report.
    not_known: Vec<(String, RegionId)>,
    ages: String,
    waiting: String,
    /// Says so if not all regions are in the sum.
    waiting_label: &'static str,
    longest_wait: String,
    moves: String,
    regions: Vec<RegionRow>,
    source: String,
}

/// Sales of the latest minutes as an SVG path.
struct SalesChart {
    width: usize,
    path: String,
    since: String,
    most_per_s: String,
}

/// A part of a bar, in percent of its length.
struct BarPart {
    class: &'static str,
    start: String,
    width: String,
}

struct RegionRow {
    name: RegionId,
    is_healthy: bool,
    /// Whether its numbers are old. Their bars are then striped.
    is_silent: bool,
    health: String,
    moved: String,
    free: String,
    free_label: String,
    /// Bars, in percent of the highest number of all regions.
    free_percent: u64,
    waiting: String,
    waiting_label: String,
    waiting_percent: u64,
    sold_per_s: Option<String>,
}

/// `GET /console`
pub(super) async fn show_overview(
    State(context): State<Arc<ApiContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    uri: Uri,
) -> Response {
    let is_updating = uri.query() != Some("updates=off");
    match context.node.read(ReadConsistency::Leader, SalesOverview::of).await {
        Ok(overview) => page(StatusCode::OK, &OverviewPage::new(&overview, &operator, is_updating)),
        Err(error) => page(StatusCode::SERVICE_UNAVAILABLE, &unavailable_page(&error)),
    }
}

fn unavailable_page(error: &NodeUnavailable) -> MessagePage {
    let heading = match error {
        NodeUnavailable::NotLeader(None) => "The arbiters have no leader".to_owned(),
        other => format!("No figures: {other}"),
    };
    let text = "Regions sell the tickets that they have, but no tickets move between them. This \
                page tries again by itself. If this lasts longer than a minute, start the arbiters \
                that are down: more than half of them must run and reach each other (cargo ops \
                arbiter status).";
    MessagePage { heading, text: text.to_owned(), reload_s: Some(RELOAD_S) }
}

impl<'a> OverviewPage<'a> {
    /// Describes the figures in words.
    pub(super) fn new(overview: &SalesOverview, operator: &'a str, is_updating: bool) -> Self {
        let alarms = alarms(overview);
        let sold_per_s = rate_text(overview.sold_per_s());
        let concerts = match &overview.on_sale[..] {
            [] => "Nothing on sale".to_owned(),
            [title] => title.clone(),
            titles => format!("{} concerts on sale", grouped(titles.len() as u64)),
        };
        let warning = if alarms.iter().any(|alarm| alarm.is_urgent) { "Alarm! " } else { "" };
        let longest_wait_ms = overview.reporting().map(|region| region.longest_wait_ms).max();
        let not_known = overview.cut_off().filter(|region| region.unsold_at_most > 0);
        let meta = overview.meta;
        Self {
            title: format!("{warning}{sold_per_s} a second – {concerts}"),
            operator,
            reload_s: is_updating.then_some(RELOAD_S),
            clock: clock_text(meta.as_of),
            concerts,
            sales_class: if overview.stalled_ms().is_some() { "stalled" } else { "" },
            heading: heading(overview),
            sold_per_s,
            last_sale: last_sale_text(overview),
            chart: SalesChart::new(&overview.sold_by_interval),
            alarms_heading: match alarms.len() {
                0 => "Nothing to do".to_owned(),
                1 => "1 thing to know".to_owned(),
                count => format!("{count} things to know"),
            },
            alarms,
            total: grouped(overview.total),
            stock: stock_bar(overview),
            sold: grouped(overview.sold()),
            held: grouped(overview.held()),
            free: grouped(overview.free()),
            not_known: not_known
                .map(|region| (grouped(region.unsold_at_most), region.region))
                .collect(),
            ages: ages_text(overview),
            waiting: grouped(overview.waiting()),
            waiting_label: match overview.cut_off().next() {
                None => "people wait",
                Some(_) => "people wait in reporting regions",
            },
            longest_wait: duration_text(longest_wait_ms.unwrap_or_default()),
            moves: moves_text(overview),
            regions: region_rows(overview),
            source: format!(
                "Answered by arbiter {} at {}, term {}, index {}",
                meta.node,
                clock_text(meta.as_of),
                meta.term,
                grouped(meta.index)
            ),
        }
    }
}

fn heading(overview: &SalesOverview) -> String {
    if let Some(stalled_ms) = overview.stalled_ms() {
        return format!("Nothing has been sold for {}", duration_text(stalled_ms));
    }
    let text = if overview.sold_per_s() > 0.0 {
        "Tickets are selling"
    } else if overview.first_report_age_ms.is_none() {
        "No region has reported yet"
    } else if overview.reporting().next().is_none() {
        "No region reports"
    } else if overview.on_sale.is_empty() {
        "No concert is on sale"
    } else if overview.paused.len() == overview.on_sale.len() {
        "The sale is paused"
    } else if overview.is_sold_out() {
        "Sold out"
    } else if overview.cut_off().next().is_some() {
        "No sales in the regions that report"
    } else {
        "No sales at the moment"
    };
    text.to_owned()
}

fn last_sale_text(overview: &SalesOverview) -> String {
    let last_sale = match (overview.last_sale_age_ms, overview.first_report_age_ms) {
        (Some(age_ms), _) => format!("The last ticket was sold {} ago.", duration_text(age_ms)),
        (None, Some(age_ms)) => {
            format!("No ticket was sold in the last {}.", duration_text(age_ms))
        }
        (None, None) => "Regions report to a new leader within seconds.".to_owned(),
    };
    match &overview.next_opening {
        Some((at, title)) if overview.on_sale.is_empty() => {
            format!("{title} goes on sale on {}. {last_sale}", date_text(*at))
        }
        _ => last_sale,
    }
}

/// Tickets per second, with a decimal if there are few.
fn rate_text(per_s: f64) -> String {
    if per_s < 0.05 {
        "0".to_owned()
    } else if per_s < 9.95 {
        format!("{per_s:.1}")
    } else {
        format!("{per_s:.0}")
    }
}

impl SalesChart {
    /// `None` if there were no sales.
    fn new(sold_by_interval: &[u64]) -> Option<Self> {
        let most = sold_by_interval.iter().copied().max().filter(|most| *most > 0)?;
        let width = (sold_by_interval.len() - 1) * CHART_STEP;
        // Begins and ends outside the picture, so that only the upper line is visible.
        let mut path = "M-9 109".to_owned();
        for (index, sold) in sold_by_interval.iter().enumerate() {
            path += &format!("L{} {}", index * CHART_STEP, 100 - 95 * sold / most);
        }
        path += &format!("L{} 109z", width + 9);
        let interval_s = SALES_INTERVAL_MS as f64 / 1_000.0;
        let since_ms = sold_by_interval.len() as u64 * SALES_INTERVAL_MS;
        Some(Self {
            width: width.max(1),
            path,
            since: duration_text(since_ms),
            most_per_s: rate_text(most as f64 / interval_s),
        })
    }
}

fn stock_bar(overview: &SalesOverview) -> Vec<BarPart> {
    let not_known = overview.cut_off().map(|region| region.unsold_at_most).sum::<u64>();
    let total = overview.total.max(1) as f64;
    let mut start = 0.0_f64;
    let mut parts = Vec::new();
    for (class, tickets) in [
        ("sold", overview.sold()),
        ("held", overview.held()),
        ("free", overview.free()),
        ("not-known", not_known),
    ] {
        // Reports of different moments may add up to a little more than the total.
        let left = (100.0 - start).max(0.0);
        let width = (tickets as f64 * 100.0 / total).min(left);
        parts.push(BarPart { class, start: format!("{start:.2}%"), width: format!("{width:.2}%") });
        start += width;
    }
    parts
}

/// How old the figures of all regions together are.
fn ages_text(overview: &SalesOverview) -> String {
    let oldest_ms = overview.reporting().filter_map(|region| region.report_age_ms).max();
    let mut text = match oldest_ms {
        Some(age_ms) => format!("Figures are at most {} old.", duration_text(age_ms)),
        None => "No region reports.".to_owned(),
    };
    for region in overview.cut_off() {
        let name = region.region;
        text += &match region.report_age_ms {
            Some(age_ms) => format!(" Those of {name} are {} old.", duration_text(age_ms)),
            None => format!(" Those of {name} are of unknown age."),
        };
    }
    text
}

fn moves_text(overview: &SalesOverview) -> String {
    let received = overview.regions.iter().map(|region| region.received).sum::<u64>();
    let returned = overview.regions.iter().map(|region| region.returned).sum::<u64>();
    let moved = match (returned, received) {
        (0, 0) => return "No tickets moved in the last minute".to_owned(),
        (0, received) => format!("Regions received {} tickets", grouped(received)),
        (returned, 0) => format!("Regions returned {} tickets", grouped(returned)),
        (returned, received) => {
            let mut givers = overview.regions.iter().filter(|region| region.returned > 0);
            let mut takers = overview.regions.iter().filter(|region| region.received > 0);
            let moved = grouped(returned.min(received));
            match (givers.next(), givers.next(), takers.next(), takers.next()) {
                (Some(from), None, Some(to), None) if from.region != to.region => {
                    format!("{moved} tickets moved from {} to {}", from.region, to.region)
                }
                _ => format!("{moved} tickets moved between regions"),
            }
        }
    };
    format!("{moved} in the last minute")
}

fn region_rows(overview: &SalesOverview) -> Vec<RegionRow> {
    let regions = || overview.regions.iter();
    let most_free = regions().map(|region| region.free).max().unwrap_or_default().max(1);
    let most_waiting = regions().filter_map(|region| region.waiting).max().unwrap_or_default();
    let row = |region: &RegionFigures| {
        let (is_healthy, health) = health(region);
        // The last known value of a region that does not report always has its age.
        let age = match region.report_age_ms {
            _ if !region.is_silent => String::new(),
            Some(age_ms) => format!(" {} ago", duration_text(age_ms)),
            None => ", age unknown".to_owned(),
        };
        let waiting = region.waiting.unwrap_or_default();
        RegionRow {
            name: region.region,
            is_healthy,
            is_silent: region.is_silent,
            health,
            moved: match (region.received, region.returned) {
                (0, 0) => String::new(),
                (received, 0) => format!("received {}", grouped(received)),
                (0, returned) => format!("returned {}", grouped(returned)),
                (received, returned) => {
                    format!("received {}, returned {}", grouped(received), grouped(returned))
                }
            },
            free: grouped(region.free),
            free_label: format!("free{age}"),
            free_percent: region.free * 100 / most_free,
            waiting: region.waiting.map_or("?".to_owned(), grouped),
            waiting_label: format!("waiting{age}"),
            waiting_percent: waiting * 100 / most_waiting.max(1),
            sold_per_s: region.sold_per_s.filter(|_| !region.is_silent).map(rate_text),
        }
    };
    regions().map(row).collect()
}

/// Whether a region works, and how it is in words.
fn health(region: &RegionFigures) -> (bool, String) {
    let age_ms = region.report_age_ms.unwrap_or_default();
    let age = duration_text(age_ms);
    match region.state {
        RegionState::WrittenOff => (false, "written off".to_owned()),
        _ if !region.is_registered => (false, "has never started".to_owned()),
        _ if region.is_silent && region.report_age_ms.is_none() => {
            (false, "has not reported yet".to_owned())
        }
        _ if region.is_silent => (false, format!("no report for {age}")),
        _ if region.behind.is_some() => (false, "ignores the arbiters".to_owned()),
        RegionState::Draining => (true, format!("draining, {age} ago")),
        RegionState::Active => (true, format!("healthy, {age} ago")),
    }
}
