//! Screens of the dashboard, as text.

use super::sample_overview::sample_overview;
use super::screen::{DashboardState, ScreenSize, compose};
use super::text_line::TextTone;
use arbiter_api::overview::RegionFigures;
use unicode_width::UnicodeWidthStr as _;

/// A terminal of 80×24 without its row of help.
const SMALL: ScreenSize = ScreenSize { columns: 80, rows: 23 };

fn sale() -> DashboardState {
    DashboardState { overview: sample_overview(), answer_age_ms: 300, problem: None }
}

/// The same with 30 regions, of which the last is silent, and with 12 alarms.
fn large_sale() -> DashboardState {
    let mut state = sale();
    let overview = &mut state.overview;
    let (east, south) = (overview.regions[0].clone(), overview.regions[1].clone());
    let numbered =
        |number| RegionFigures { region: format!("a{number}").parse().unwrap(), ..east.clone() };
    overview.regions = (1..30).map(numbered).chain([south]).collect();
    overview.alarms = vec![overview.alarms[0].clone(); 12];
    state
}

fn text(state: &DashboardState, size: ScreenSize) -> String {
    compose(state, size).iter().map(|line| format!("{line}\n")).collect()
}

#[test]
fn a_sale_fits_a_small_terminal_and_a_silent_region_has_only_bounds() {
    let shown = text(&sale(), SMALL);
    let words = |line: &str| line.split_whitespace().collect::<Vec<_>>().join(" ");
    let lines: Vec<String> = shown.lines().map(words).collect();
    for line in [
        "2 concerts on sale 10:09:31 UTC, arbiter 2, figures 1 s old",
        "Tickets are selling 13 a second, last ticket 1 s ago",
        "! south has not reported for 42 s",
        "cargo ops status",
        "tickets a second in the last 2 min; highest 19",
        "█ 7,412 sold ▓ 424 on hold ░ 1,364 free ? 800 not known of 10,000",
        "38,300 wait 212 pay 4 min expected wait 9 min longest so far",
        "21 of 25 provider calls a second 0.2 fail 7 wait for the limit",
        "east healthy, 1 s ago 1,273 212 3,000 18,400 6.5",
        "south no report for 42 s 0–800 0–800 1,412–2,212 ? ?",
        "Moved in the last minute: 400 east→west",
    ] {
        assert!(lines.iter().any(|found| found == line), "{line}\n{shown}");
    }
}

#[test]
fn without_an_answer_nothing_looks_healthy() {
    let problem = Some("arbiter 1: connection refused".to_owned());
    let recent = DashboardState { problem, ..sale() };
    assert_eq!(text(&recent, SMALL), text(&sale(), SMALL), "an election is no fault");
    let old = DashboardState { answer_age_ms: 30_000, ..recent };
    let shown = text(&old, SMALL);
    for said in ["No arbiter answers, for 30 s", "figures 31 s old", "refused", "arbiter status"] {
        assert!(shown.contains(said), "{said}: {shown}");
    }
    assert!(!shown.contains("healthy") && !shown.contains("selling"), "{shown}");
    let mut parts = compose(&old, SMALL).into_iter().flat_map(|line| line.0);
    assert!(parts.all(|(tone, _)| tone != TextTone::Good));
}

#[test]
fn a_full_screen_keeps_problems_and_counts_what_it_leaves_out() {
    let shown = text(&large_sale(), SMALL);
    for said in ["no report for 42 s", "more alarms", "and 28 more regions"] {
        assert!(shown.contains(said), "{said}: {shown}");
    }
    let all = text(&large_sale(), super::PRINTED_SIZE);
    assert!(!all.contains("more") && all.contains("a29") && all.contains("Night Ferries"), "{all}");
}

#[test]
fn no_size_lets_text_overflow_or_control_the_terminal() {
    for state in [sale(), large_sale()] {
        for columns in [0, 1, 7, 40, 79, 80, 200] {
            for rows in [0, 1, 5, 12, 23, 30, 70] {
                let shown = text(&state, ScreenSize { columns, rows });
                let fits = shown.lines().all(|line| line.width() <= columns);
                assert!(fits && shown.lines().count() <= rows, "{columns}×{rows}: {shown}");
                assert!(!shown.contains('\u{1b}'), "{shown}");
            }
        }
    }
}

#[test]
fn a_draw_shows_the_step_of_each_region() {
    let east = serde_json::json!({ "draw": "tour", "state": "drawn", "state_age_ms": 900,
        "entries": 18_400, "lists": 2, "missing": [], "has_beacon": true, "winners_waiting": 70 });
    let at = "2027-03-01T10:00:00Z";
    let draw = serde_json::json!({ "draw": "tour", "concerts": ["tour"], "title": "Tour",
        "state": "drawn", "headline": "The winners get their tickets", "entry_opens_at": at,
        "entry_closes_at": at, "draw_at": at, "round": 7, "entries": 18_400,
        "regions": [{ "region": "east", "reported": east }, { "region": "south" }] });
    let mut state = sale();
    state.overview.draws.push(serde_json::from_value(draw).unwrap());
    let shown = text(&state, SMALL);
    assert!(shown.contains("Draw tour  The winners get their tickets, 18,400 entries"), "{shown}");
    assert!(shown.contains("east drawn (70 wait), south ?"), "{shown}");
}
