//! Divides the rows of the screen among its sections. Pure.
//!
//! Alarms and regions get room first, then draws, moves, the curve and the concerts. A section
//! that is cut says so. Invariant: figures that are not recent are never shown as current.

use super::sections;
use super::text_line::{TextLine, TextTone, duration_text, to_width, wrap};
use arbiter_api::SalesOverview;
use arbiter_api::overview::{ConsoleAlarm, RegionCondition, SalesActivity};
use region_api::venue_zone::venue_second_text;

/// An older answer counts as none. Covers the election of a new leader.
const ANSWER_AGE_MAX_MS: u64 = 4_000;
/// Rows that alarms leave to the regions: the heading and three of them.
const REGION_ROWS_MIN: usize = 4;
/// Most rows of the curve, without its caption.
const CURVE_ROWS_MAX: usize = 6;

/// Size in characters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ScreenSize {
    pub(super) columns: usize,
    pub(super) rows: usize,
}

/// The arbiters' last answer.
#[derive(Debug, Clone)]
pub(super) struct DashboardState {
    pub(super) overview: SalesOverview,
    /// Time since it arrived.
    pub(super) answer_age_ms: u64,
    /// Why the latest question failed.
    pub(super) problem: Option<String>,
}

/// Makes the lines of a screen, at most as many and as long as fit.
pub(super) fn compose(state: &DashboardState, size: ScreenSize) -> Vec<TextLine> {
    let ScreenSize { columns, rows } = size;
    let is_stale = state.answer_age_ms > ANSWER_AGE_MAX_MS;
    let overview = &if is_stale { outdated(state) } else { state.overview.clone() };
    let top = vec![title(state, columns), headline(overview, is_stale)];
    let figures = sections::figures(overview, columns);
    // Each further section begins with an empty row.
    let mut room = rows.saturating_sub(top.len() + 1 + figures.len());
    let mut take = |reserved: usize, section: &dyn Fn(usize) -> Vec<TextLine>| {
        let lines = section(room.saturating_sub(1 + reserved));
        room = room.saturating_sub(lines.len() + usize::from(!lines.is_empty()));
        lines
    };
    let alarms = take(1 + REGION_ROWS_MIN, &|rows| alarms(&overview.alarms, columns, rows));
    let regions = take(0, &|rows| sections::regions(overview, columns, rows));
    let draws = take(0, &|rows| fit(sections::draws(overview), rows.min(4), "lines"));
    let gates = take(0, &|rows| fit(sections::gates(overview), rows.min(4), "gates"));
    let moves = take(0, &|rows| fit(sections::moves(overview, columns), rows.min(3), "lines"));
    let curve_rows = (rows / 8).min(CURVE_ROWS_MAX) + 1;
    let curve = take(0, &|rows| sections::curve(&overview.history, columns, rows.min(curve_rows)));
    let concerts = take(0, &|rows| sections::concerts(overview, columns, rows));
    let mut lower = [curve, figures, regions, draws, gates, moves, concerts];
    if is_stale {
        let parts = lower.iter_mut().flatten().flat_map(|line| &mut line.0);
        parts.for_each(|(tone, _)| *tone = TextTone::Faint);
    }
    let all = [top, alarms].into_iter().chain(lower).filter(|section| !section.is_empty());
    let lines = all.collect::<Vec<_>>().join(&TextLine::default());
    lines.into_iter().take(rows).map(|line| line.cut(columns)).collect()
}

/// The last figures, without any claim about the present.
fn outdated(state: &DashboardState) -> SalesOverview {
    let mut overview = state.overview.clone();
    overview.activity = SalesActivity::Unknown;
    overview.headline = format!("No arbiter answers, for {}", duration_text(state.answer_age_ms));
    overview.alarms = vec![ConsoleAlarm {
        is_urgent: true,
        heading: "The figures below are old".to_owned(),
        meaning: state.problem.clone().unwrap_or_else(|| "The request is still open.".to_owned()),
        next_step: "Regions sell the tickets that they have. See which arbiters run:".to_owned(),
        command: Some("cargo ops arbiter status".to_owned()),
    }];
    overview.moves.clear();
    overview.draws.clear();
    for region in &mut overview.regions {
        (region.health, region.health_text) = (RegionCondition::Silent, "not known".to_owned());
        region.sold_per_s = None;
    }
    overview
}

fn title(state: &DashboardState, columns: usize) -> TextLine {
    let DashboardState { overview, answer_age_ms, .. } = state;
    let now = venue_second_text(overview.time_zone.as_ref(), overview.meta.as_of);
    let clock = now.split_once(' ').map_or("", |(_, time)| time);
    let age = match overview.age_ms {
        Some(age_ms) => format!("figures {} old", duration_text(age_ms + answer_age_ms)),
        None => "no region reports".to_owned(),
    };
    let source = format!("  {clock}, arbiter {}, {age}", overview.meta.node);
    let subject = to_width(&overview.subject, columns.saturating_sub(source.len()));
    TextLine::new(TextTone::Strong, subject).and(TextTone::Plain, source)
}

fn headline(overview: &SalesOverview, is_stale: bool) -> TextLine {
    let tone = match overview.activity {
        SalesActivity::Selling | SalesActivity::SoldOut => TextTone::Good,
        SalesActivity::Stalled | SalesActivity::Unknown => TextTone::Urgent,
        SalesActivity::Paused => TextTone::Warning,
        SalesActivity::Idle => TextTone::Strong,
    };
    let line = TextLine::new(tone, &overview.headline);
    // The sentence about holds leaves no room for the rate.
    match is_stale || overview.all_on_hold {
        true => line,
        false => line.and(TextTone::Plain, sections::sales_text(overview)),
    }
}

/// All alarms in full; with less room without their meanings, and then later ones as headings.
fn alarms(alarms: &[ConsoleAlarm], columns: usize, rows: usize) -> Vec<TextLine> {
    let write = |with_meaning: usize, with_step: usize| {
        let mut lines = Vec::new();
        for (number, alarm) in alarms.iter().enumerate() {
            lines.push(match alarm.is_urgent {
                true => TextLine::new(TextTone::Urgent, format!("! {}", alarm.heading)),
                false => TextLine::new(TextTone::Warning, format!("· {}", alarm.heading)),
            });
            if number < with_meaning {
                lines.extend(wrap(TextTone::Plain, &alarm.meaning, columns));
            }
            if number < with_step {
                lines.extend(wrap(TextTone::Plain, &alarm.next_step, columns));
                let command = alarm.command.as_deref().unwrap_or_default();
                let command = common::program_name::in_command(command);
                lines.extend(wrap(TextTone::Strong, &command, columns));
            }
        }
        lines
    };
    let shorter = (0..=alarms.len()).rev().map(|with_step| write(0, with_step));
    let mut choices = [write(alarms.len(), alarms.len())].into_iter().chain(shorter);
    choices.find(|lines| lines.len() <= rows).unwrap_or_else(|| fit(write(0, 0), rows, "alarms"))
}

/// Replaces the lines beyond `rows` by their number.
pub(super) fn fit(mut lines: Vec<TextLine>, rows: usize, things: &str) -> Vec<TextLine> {
    if lines.len() > rows {
        let Some(kept) = rows.checked_sub(1) else { return Vec::new() };
        let more = format!("and {} more {things}: use a larger window", lines.len() - kept);
        lines.truncate(kept);
        lines.push(TextLine::new(TextTone::Faint, more));
    }
    lines
}
