//! `/console`: one screen that answers "is anything moving?", and `/console/concerts/{concert}`:
//! the same for one concert. All figures come from a [`SalesOverview`].
//!
//! A small script replaces the figures every second and leaves the forms alone. Without scripts,
//! the page reloads itself.

use std::sync::Arc;

use arbiter_api::{
    OperatorRole, SalesOverview, TicketPlace,
    overview::{CountBounds, RegionCondition, RegionFigures, SalesActivity},
};
use arbiter_common::{body::PathSegments, problem::NodeUnavailable};
use axum::{
    extract::State,
    response::{IntoResponse as _, Response},
};
use common::http::Refusal;
use http::{StatusCode, Uri};
use quota_protocol::{ConcertId, RegionId};
use region_api::{Timestamp, venue_zone::venue_second_text};

use super::{draw_table::draw_rows, overview::read_facts};
use crate::{
    contents::{
        charts::{BarPart, SalesChart, stock_bar},
        demand_table::DemandTable,
        layout::{MessagePage, duration_text, grouped, list_text, page, rate_text},
        sales_overview::describe,
    },
    context::ConsoleContext,
    parts::{concert_head::ConcertHead, controls::ConcertControls, demand::watch_demand},
    relay::Relay,
    roles::ConsoleRole,
    sessions::ConsoleOperator,
};

/// Seconds between two reloads without scripts.
pub(crate) const RELOAD_S: u64 = 3;

/// Height of a region's row in the picture of moves.
const ROW_HEIGHT: usize = 88;

#[derive(askama::Template)]
#[template(path = "console.html")]
pub(crate) struct OverviewPage<'a> {
    overview: &'a SalesOverview,
    /// Set on the tab of a concert.
    head: Option<ConcertHead>,
    role: ConsoleRole,
    is_updating: bool,
    /// Set if the page is about one concert.
    controls: Option<ConcertControls>,
    title: String,
    /// Colours the rate of sales.
    sales_class: &'static str,
    last_sale: String,
    chart: Option<SalesChart>,
    alarms_heading: String,
    stock: Vec<BarPart>,
    silent_regions: String,
    ages: String,
    figures: Vec<KeyFigure>,
    /// Set if the page is about one concert, once the regions have answered.
    demand: Option<DemandTable>,
    moves: String,
    arrow: Option<MoveArrow>,
    regions: Vec<RegionRow>,
}

/// A large number with its label.
struct KeyFigure {
    class: &'static str,
    value: String,
    label: String,
}

/// The largest move, drawn between the rows of two regions.
struct MoveArrow {
    height: usize,
    from_y: usize,
    to_y: usize,
    tickets: String,
}

struct RegionRow {
    name: RegionId,
    is_healthy: bool,
    /// Whether its numbers are bounds or old. Their bars are then striped.
    is_silent: bool,
    health: String,
    free: String,
    /// Bars, in percent of the highest number of all regions.
    free_percent: u64,
    waiting: String,
    waiting_label: String,
    waiting_percent: u64,
    sold_per_s: Option<String>,
    held: String,
}

/// `GET /console`
pub(crate) async fn show_overview(
    State(context): State<Arc<ConsoleContext>>,
    operator: ConsoleOperator,
    role: ConsoleRole,
    relay: Result<Relay, Response>,
    uri: Uri,
) -> Response {
    show(&context, None, operator, role, relay.ok(), &uri).await
}

/// `GET /console/concerts/{concert}`
pub(crate) async fn show_concert(
    State(context): State<Arc<ConsoleContext>>,
    operator: ConsoleOperator,
    role: ConsoleRole,
    relay: Result<Relay, Response>,
    path: PathSegments,
    uri: Uri,
) -> Result<Response, Refusal> {
    Ok(show(&context, Some(path.get(0, "concert")?), operator, role, relay.ok(), &uri).await)
}

async fn show(
    context: &ConsoleContext,
    concert: Option<ConcertId>,
    ConsoleOperator(operator): ConsoleOperator,
    role: ConsoleRole,
    relay: Option<Relay>,
    uri: &Uri,
) -> Response {
    let facts = match read_facts(context, concert).await {
        Ok(Some(facts)) => facts,
        Ok(None) => return Refusal::not_found("concert").into_response(),
        Err(error) => return page(StatusCode::SERVICE_UNAVAILABLE, &unavailable_page(&error)),
    };
    let overview = describe(&facts, context.provider_calls_per_s);
    let controls = facts.only.as_ref().map(|order| ConcertControls::new(order, facts.meta.as_of));
    let is_updating = uri.query() != Some("updates=off");
    let shown = OverviewPage::new(&overview, controls, is_updating);
    let head = concert.and(facts.only.clone()).map(|order| {
        let mut head = ConcertHead::new(order, facts.meta.as_of, role, "");
        head.tickets = facts.tickets();
        head
    });
    let demand = match facts.only.as_ref().zip(relay) {
        Some((order, relay)) => watch_demand(context, relay, operator, order).await,
        None => None,
    };
    page(StatusCode::OK, &OverviewPage { head, role, demand, ..shown })
}

fn unavailable_page(error: &NodeUnavailable) -> MessagePage {
    let heading = match error {
        NodeUnavailable::NotLeader(None) => "The arbiters have no leader".to_owned(),
        other => format!("No figures: {other}"),
    };
    let text = "Regions sell the tickets that they have, but no tickets move between them. This \
                page tries again by itself. If this lasts longer than a minute, start the arbiters \
                that are down: more than half of them must run and reach each other";
    let text = format!("{text} ({} arbiter status).", common::program_name::name());
    MessagePage { heading, text, reload_s: Some(RELOAD_S) }
}

impl<'a> OverviewPage<'a> {
    /// Prepares the figures for the template, with the controls of `admin`.
    pub(crate) fn new(
        overview: &'a SalesOverview,
        controls: Option<ConcertControls>,
        is_updating: bool,
    ) -> Self {
        let is_urgent = overview.alarms.iter().any(|alarm| alarm.is_urgent);
        let warning = if is_urgent { "Alarm! " } else { "" };
        let silent = overview.regions.iter().filter(|one| one.health == RegionCondition::Silent);
        let rate = match overview.only_gates {
            true => format!("{} visitors", grouped(overview.stock.held)),
            false => format!("{} a second", rate_text(overview.sold_per_s)),
        };
        let is_queue_over =
            overview.activity == SalesActivity::SoldOut && overview.buyers.waiting == 0;
        Self {
            overview,
            head: None,
            role: ConsoleRole::of(OperatorRole::Admin),
            is_updating,
            controls: controls.map(|it| ConcertControls { is_queue_over, ..it }),
            title: format!("{warning}{rate} – {}", overview.subject),
            sales_class: match overview.activity {
                SalesActivity::Selling | SalesActivity::SoldOut => "",
                SalesActivity::Stalled => "stalled",
                SalesActivity::Paused => "paused",
                SalesActivity::Idle | SalesActivity::Unknown => "idle",
            },
            last_sale: match overview.last_sale_age_ms {
                Some(age_ms) => format!("The last ticket was sold {} ago.", duration_text(age_ms)),
                None => "No recent sale is known.".to_owned(),
            },
            chart: SalesChart::new(&overview.history),
            alarms_heading: match overview.alarms.len() {
                0 => "Nothing to do".to_owned(),
                1 => "1 thing to know".to_owned(),
                count => format!("{count} things to know"),
            },
            stock: stock_bar(&overview.stock),
            silent_regions: list_text(silent.map(|region| region.region)),
            ages: match overview.age_ms {
                Some(age_ms) => format!("Figures are at most {} old.", duration_text(age_ms)),
                None => "No region reports.".to_owned(),
            },
            figures: key_figures(overview),
            demand: None,
            moves: moves_text(overview),
            arrow: MoveArrow::new(overview),
            regions: region_rows(&overview.regions),
        }
    }

    /// Date and time of day at the venue.
    fn time_text(&self, at: &Timestamp) -> String {
        venue_second_text(self.overview.time_zone.as_ref(), *at)
    }

    /// The present time of day at the venue.
    fn clock_text(&self) -> String {
        let now = self.time_text(&self.overview.meta.as_of);
        now.split_once(' ').map_or("", |(_, time)| time).to_owned()
    }
}

fn bounds_text(bounds: CountBounds) -> String {
    match bounds.at_least == bounds.at_most {
        true => grouped(bounds.at_least),
        false => format!("{} to {}", grouped(bounds.at_least), grouped(bounds.at_most)),
    }
}

fn key_figures(overview: &SalesOverview) -> Vec<KeyFigure> {
    let (buyers, provider) = (overview.buyers, overview.provider);
    let figure = |class, value, label: &str| KeyFigure { class, value, label: label.to_owned() };
    let is_partial = overview.regions.iter().any(|one| {
        one.health == RegionCondition::Silent || (one.sold_per_s.is_some() && one.waiting.is_none())
    });
    let waiting = if is_partial { "people wait in reporting regions" } else { "people wait" };
    let none = || "–".to_owned();
    let longest_wait_ms = Some(buyers.longest_wait_ms).filter(|ms| *ms > 0);
    let mut calls = match provider.limit_per_s {
        Some(limit) => format!("of {limit} provider calls a second"),
        None => "provider calls a second".to_owned(),
    };
    if provider.waiting_calls > 0 {
        calls += &format!(", {} wait", grouped(provider.waiting_calls));
    }
    let mut figures = vec![
        figure("waiting", grouped(buyers.waiting), waiting),
        figure("", buyers.typical_wait_ms.map_or_else(none, duration_text), "expected wait"),
        figure("", longest_wait_ms.map_or_else(none, duration_text), "longest so far"),
        match buyers.paying {
            _ if overview.only_gates => figure("held", grouped(overview.stock.held), "visitors"),
            Some(paying) => figure("held", bounds_text(paying), "people pay"),
            None => figure("held", grouped(overview.stock.held), "tickets being paid"),
        },
        figure("", rate_text(buyers.refused_per_s), "joins refused a second"),
    ];
    if !overview.only_gates {
        figures.push(figure("", rate_text(provider.calls_per_s), &calls));
    }
    figures
}

fn moves_text(overview: &SalesOverview) -> String {
    let place = |place| match place {
        TicketPlace::Pool => "the pool".to_owned(),
        TicketPlace::Region(region) => region.to_string(),
    };
    let unit = if overview.only_gates { "places" } else { "tickets" };
    let Some((largest, others)) = overview.moves.split_first() else {
        return format!("No {unit} moved in the last minute");
    };
    let (tickets, from, to) = (grouped(largest.tickets), place(largest.from), place(largest.to));
    let mut text = format!("{tickets} {unit} moved from {from} to {to} in the last minute");
    if let Some(next) = others.first() {
        text +=
            &format!(", {} from {} to {}", grouped(next.tickets), place(next.from), place(next.to));
    }
    text
}

impl MoveArrow {
    fn new(overview: &SalesOverview) -> Option<Self> {
        let middle = |place| {
            let mut regions = overview.regions.iter();
            let row = regions.position(|row| TicketPlace::Region(row.region) == place)?;
            Some(row * ROW_HEIGHT + ROW_HEIGHT * 7 / 10)
        };
        overview.moves.iter().find_map(|flow| {
            Some(Self {
                height: overview.regions.len() * ROW_HEIGHT,
                from_y: middle(flow.from)?,
                to_y: middle(flow.to)?,
                tickets: grouped(flow.tickets),
            })
        })
    }
}

fn region_rows(regions: &[RegionFigures]) -> Vec<RegionRow> {
    let most_free = regions.iter().map(|region| region.free.at_most).max().unwrap_or_default();
    let most_waiting = regions.iter().filter_map(|region| region.waiting).max().unwrap_or_default();
    let row = |region: &RegionFigures| {
        let is_silent = region.health == RegionCondition::Silent;
        RegionRow {
            name: region.region,
            is_healthy: [RegionCondition::Healthy, RegionCondition::Draining]
                .contains(&region.health),
            is_silent,
            health: region.health_text.clone(),
            free: bounds_text(region.free),
            free_percent: region.free.at_most * 100 / most_free.max(1),
            waiting: region.waiting.map_or("?".to_owned(), grouped),
            // The last known value of a region that does not report always has its age.
            waiting_label: match region.age_ms {
                Some(age_ms) if is_silent => format!("waiting {} ago", duration_text(age_ms)),
                _ => "waiting".to_owned(),
            },
            waiting_percent: region.waiting.unwrap_or_default() * 100 / most_waiting.max(1),
            sold_per_s: region.sold_per_s.map(rate_text),
            held: bounds_text(region.held),
        }
    };
    regions.iter().map(row).collect()
}
