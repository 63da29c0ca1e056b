//! The report of a drill as text, and as one HTML page without external files.

use super::judge::{DrillCheck, DrillReport};
use super::record::{DoorResult, RegionSales};
use super::timeline::TimelineEvent;
use super::verdict::DrillVerdict;
use crate::full_cluster::RunMode;
use cluster::output;
use std::fmt::Write as _;

/// Size of the picture's plot area, in pixels.
const PLOT_WIDTH: f64 = 800.0;
const PLOT_HEIGHT: f64 = 240.0;
/// Colours of the regions' lines, also distinct for colour-blind readers.
const COLOURS: [&str; 3] = ["#0072b2", "#d55e00", "#007a5a"];

const STYLE: &str = "body{font:16px/1.5 system-ui,sans-serif;max-width:900px;margin:2em auto;\
    padding:0 1em;color:#1b1b1b;background:#fff}table{border-collapse:collapse}\
    td,th{padding:.3em 1em .3em 0;text-align:left;border-bottom:1px solid #ccc}\
    td:first-child{white-space:nowrap}\
    .failed{color:#b00020;font-weight:bold}svg{width:100%;height:auto}";

pub(super) fn table_of(checks: &[DrillCheck]) -> output::TextTable {
    let mut table = output::table(&["check", "measured", "expected", "result"]);
    for check in checks {
        table.add_row([check.what, &check.measured, &check.expected, result_word(check.ok)]);
    }
    table
}

/// Formats the report for a terminal.
pub fn text(report: &DrillReport) -> String {
    let table = table_of(&report.checks);
    let mut text = format!("{}: {}\n", report.drill, report.verdict.words());
    for line in summary(report) {
        text += &format!("  {line}\n");
    }
    text += &format!("{table}\n");
    for note in notes(report) {
        text += &format!("  {note}\n");
    }
    text
}

/// Formats the report as an HTML page.
pub fn html(report: &DrillReport) -> String {
    let row = |cells: &[&str], ok: bool| {
        let class = if ok { "" } else { " class=\"failed\"" };
        let cells: String = cells.iter().map(|cell| format!("<td>{}</td>", escape(cell))).collect();
        format!("<tr{class}>{cells}</tr>\n")
    };
    let checks: String = report
        .checks
        .iter()
        .map(|check| {
            row(&[check.what, &check.measured, &check.expected, result_word(check.ok)], check.ok)
        })
        .collect();
    let event = |event: &TimelineEvent| {
        let source = if event.is_report { "cluster" } else { "drill" };
        row(&[&format!("{:.1} s", event.at_ms as f64 / 1e3), source, &event.text], true)
    };
    let timeline: String = report.record.timeline.iter().map(event).collect();
    let items = |lines: Vec<String>| -> String {
        lines.iter().map(|line| format!("<li>{}</li>\n", escape(line))).collect()
    };
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width\">\n\
         <title>Drill {name}: {result}</title>\n<style>{STYLE}</style>\n\
         <h1>Drill {name}: {result}</h1>\n<ul>\n{summary}</ul>\n\
         <h2>Tickets of “steady” sold per second</h2>\n{picture}\n\
         <h2>Checks</h2>\n<table>\n\
         <tr><th>Check</th><th>Measured</th><th>Expected</th><th>Result</th></tr>\n\
         {checks}</table>\n<h2>Audit of the books</h2>\n<ul>\n{notes}</ul>\n\
         <h2>Timeline</h2>\n<table>\n<tr><th>Time</th><th>Source</th><th>Event</th></tr>\n\
         {timeline}</table>\n</html>\n",
        name = report.drill,
        result = report.verdict.words(),
        summary = items(summary(report)),
        picture = picture(report),
        notes = items(notes(report)),
    )
}

/// The report of a drill that ended with an error. `details` are its phases and its timeline.
pub(super) fn unfinished_text(drill: &str, error: &anyhow::Error, details: &[String]) -> String {
    let details: String = details.iter().map(|line| format!("  {line}\n")).collect();
    format!("{drill}: {}\n  {error:#}\n{details}", DrillVerdict::NotFinished.words())
}

/// Formats the result of [`unfinished_text`] as an HTML page.
pub(super) fn unfinished_html(text: &str) -> String {
    let text = escape(text);
    let (title, details) = text.split_once('\n').unwrap_or_default();
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n\
         <title>Drill {title}</title>\n<style>{STYLE}pre{{white-space:pre-wrap}}</style>\n\
         <h1>Drill {title}</h1>\n<pre>{details}</pre>\n</html>\n"
    )
}

fn result_word(ok: bool) -> &'static str {
    if ok { "passed" } else { "failed" }
}

/// The setting, the fault, and what it meant for buyers.
fn summary(report: &DrillReport) -> Vec<String> {
    let (record, figures) = (&report.record, &report.figures);
    let (setup, fault, buyers) = (&record.setup, &record.fault, &record.buyers);
    let seconds = |ms: i64| ms as f64 / 1e3;
    let mode = if setup.mode == RunMode::Containers { "in containers" } else { "as processes" };
    let mut lines = vec![
        format!("Broken: {}.", record.claims.broken),
        format!("Must hold: {}.", record.claims.must_hold),
        format!(
            "Three regions (east, west, south) each sold their own share of the tickets, and three \
             arbiters moved unsold ones between them. They ran {mode}, with links of {}.",
            setup.links
        ),
        format!(
            "The fault began after {:.1} s. The repair took from {:.1} s to {:.1} s.",
            seconds(fault.begun_ms),
            seconds(fault.repair_ms),
            seconds(fault.ready_ms)
        ),
        format!(
            "The concert “steady” had tickets for everybody. It sold {:.0} per second before the \
             fault, {:.0} during it, and {:.0} afterwards.",
            figures.speed_before, figures.speed_during, figures.speed_after
        ),
        format!(
            "The concert “scarce” had too few for the {} buyers in its queue. It sold {} of {}.",
            record.waiting_at_fault, record.books.scarce_sold, record.books.scarce_total
        ),
        format!(
            "Of {} buyers (seed {}), {} got tickets, {} cancelled or did not pay in time, and {} \
             were rejected. {} joined again in another region. {} requests had to be repeated.",
            buyers.arrived,
            setup.seed,
            buyers.sold,
            buyers.unpaid,
            buyers.rejected,
            buyers.moved,
            buyers.repeated
        ),
    ];
    if buyers.left > 0 {
        lines.push(format!("{} buyers fell silent in the queue for good.", buyers.left));
    }
    lines.extend(record.door.iter().map(|DoorResult { returned, scanned, kept, lost, .. }| {
        format!(
            "At the door, {returned} returned tickets were void, {scanned} scanned ones admitted \
             only once, and {kept} unused ones admitted. {lost} were affected by the loss of a \
             region's latest changes."
        )
    }));
    lines.extend(super::overload_judge::summary(record));
    let unnoticed = if report.ok { " The drill did not notice it." } else { "" };
    lines.extend(record.sabotage.iter().map(|sabotage| format!("{sabotage}{unnoticed}")));
    lines.extend(record.machine.lines());
    lines
}

/// The first failures, and the statements of the audit. `report.json` has all failures.
fn notes(report: &DrillReport) -> Vec<String> {
    let (books, buyers) = (&report.record.books, &report.record.buyers);
    let proven = books.proven.iter().map(|line| format!("Proven: {line}"));
    let unproven = books.not_proven.iter().map(|line| format!("Not proven: {line}"));
    let problems = report.record.violations.iter().chain(&books.problems);
    let problems = problems.chain(&report.record.wrong_figures);
    let door = report.record.door.iter().flat_map(|door| &door.problems).take(50);
    let problems = problems.take(10).chain(door).chain(&buyers.messages).cloned();
    problems.chain(proven).chain(unproven).collect()
}

/// Draws one line per region, and marks the time from the fault to the recovery of the servers.
fn picture(report: &DrillReport) -> String {
    let record = &report.record;
    let all = record.regions.iter().flat_map(|region| &region.sales);
    let end_ms = all.map(|sale| sale.sold_ms).max().unwrap_or_default().max(record.fault.ready_ms);
    let seconds = usize::try_from(end_ms / 1_000 + 1).unwrap_or(1);
    let lines: Vec<(&str, Vec<i64>)> = record
        .regions
        .iter()
        .map(|region| (region.region.as_str(), tickets_by_second(region, seconds)))
        .collect();
    let highest = lines.iter().flat_map(|(_, counts)| counts).max().copied().unwrap_or(1).max(1);
    let x = |ms: i64| ms as f64 / (seconds as f64 * 1e3) * PLOT_WIDTH;
    let (struck, repair, ready) =
        (x(record.fault.begun_ms), x(record.fault.repair_ms), x(record.fault.ready_ms));
    let mut svg = format!(
        "<svg viewBox=\"-50 -30 {} {}\" role=\"img\" \
         aria-label=\"Tickets sold per second in each region; the fault is marked\" \
         font-size=\"14\">\n\
         <rect x=\"{struck:.1}\" y=\"0\" width=\"{:.1}\" height=\"{PLOT_HEIGHT}\" \
         fill=\"#f6c9c9\"/>\n\
         <rect x=\"{repair:.1}\" y=\"0\" width=\"{:.1}\" height=\"{PLOT_HEIGHT}\" \
         fill=\"#fbe9c6\"/>\n\
         <text x=\"{struck:.1}\" y=\"-8\">fault</text>\n\
         <text x=\"{repair:.1}\" y=\"-8\">repair</text>\n\
         <path d=\"M0 0V{PLOT_HEIGHT}H{PLOT_WIDTH}\" fill=\"none\" stroke=\"#555\"/>\n\
         <text x=\"-8\" y=\"12\" text-anchor=\"end\">{highest}</text>\n\
         <text x=\"-8\" y=\"{PLOT_HEIGHT}\" text-anchor=\"end\">0</text>\n\
         <text x=\"{PLOT_WIDTH}\" y=\"{}\" text-anchor=\"end\">{seconds} s</text>\n",
        PLOT_WIDTH + 70.0,
        PLOT_HEIGHT + 60.0,
        repair - struck,
        ready - repair,
        PLOT_HEIGHT + 20.0,
    );
    for (number, ((region, counts), colour)) in lines.iter().zip(COLOURS).enumerate() {
        let points = counts.iter().enumerate().map(|(second, tickets)| {
            let height = *tickets as f64 / highest as f64 * PLOT_HEIGHT;
            format!("{:.1},{:.1}", x(second as i64 * 1_000 + 500), PLOT_HEIGHT - height)
        });
        let points = points.collect::<Vec<_>>().join(" ");
        // Writing to a string cannot fail.
        let _ = writeln!(
            svg,
            "<polyline points=\"{points}\" fill=\"none\" stroke=\"{colour}\" stroke-width=\"2\"/>\n\
             <text x=\"{}\" y=\"{}\" fill=\"{colour}\">{region}</text>",
            number * 80,
            PLOT_HEIGHT + 20.0,
        );
    }
    svg + "</svg>"
}

fn tickets_by_second(region: &RegionSales, seconds: usize) -> Vec<i64> {
    let mut counts = vec![0; seconds];
    for sale in &region.sales {
        let second = usize::try_from(sale.sold_ms / 1_000).ok();
        if let Some(count) = second.and_then(|second| counts.get_mut(second)) {
            *count += sale.tickets;
        }
    }
    counts
}

fn escape(text: &str) -> String {
    let Ok(escaped) = askama::filters::escape(text, askama::filters::Html);
    escaped.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::catalogue::Drill;
    use crate::drill::judge::judge;
    use crate::drill::sample_run::recorded_run;

    #[test]
    fn the_report_says_when_a_sabotage_tests_only_the_audit() {
        for (drill, is_audit_only) in [("clock-jump", true), ("stale-database", false)] {
            let mut record = recorded_run();
            record.sabotage = Some(Drill::find(drill, 1).unwrap().sabotage.summary());
            let text = text(&judge(record));
            assert_eq!(text.contains("tests only the audit"), is_audit_only, "{text}");
            assert!(text.contains("The drill did not notice it."), "{text}");
        }
    }

    #[test]
    fn a_failed_run_is_reported_as_failed_with_the_reason() {
        let mut record = recorded_run();
        record.books.lost = 1;
        record.books.problems.push("invariant_accepted in <east>: a join is missing".to_owned());
        let report = judge(record);
        let (text, html) = (text(&report), html(&report));
        assert!(text.starts_with("redis-kill: failed\n"), "{text}");
        assert!(text.contains("in <east>: a join is missing"), "{text}");
        assert!(html.contains("<h1>Drill redis-kill: failed</h1>"), "{html}");
        assert!(html.contains("in &#60;east&#62;: a join is missing"), "{html}");
        let lost = "<tr class=\"failed\"><td>accepted requests lost</td><td>1</td><td>0</td>";
        assert!(html.contains(lost), "{html}");
    }

    #[test]
    fn the_picture_shows_the_sales_of_each_region_and_the_fault() {
        let report = judge(recorded_run());
        let east = tickets_by_second(&report.record.regions[0], 12);
        assert_eq!(east, [20, 20, 20, 20, 20, 0, 0, 0, 0, 0, 20, 20]);
        let picture = picture(&report);
        // The sale took 20 s, so the fault from 5 s to 9 s is from 200 to 360 of 800 pixels.
        assert!(picture.contains("<rect x=\"200.0\" y=\"0\" width=\"160.0\""), "{picture}");
        assert_eq!(picture.matches("<polyline").count(), 3);
        assert!(["east", "west", "south"].iter().all(|region| picture.contains(region)));
    }
}
