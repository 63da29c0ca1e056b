//! Alarms about draws. All draws with the same problem share one alarm.

use std::collections::BTreeSet;

use arbiter_api::{advice, draws::DrawVitals, overview::ConsoleAlarm};
use quota_protocol::RegionId;
use region_api::{Timestamp, wire::DrawState};

use super::{draw_facts::DrawFacts, layout::list_text, sale_facts::SaleFacts};
use crate::limits::{BEACON_LATE_MS, FIRST_REPORTS_MS, WINNERS_WAITING_MS};

/// A problem that a region can have with a draw.
struct DrawProblem {
    /// Whether a region with this report has it.
    applies: fn(&DrawFacts, &DrawVitals, Timestamp) -> bool,
    /// Whether an operator can still prevent harm, unless the draw is over.
    is_urgent: bool,
    /// Stands before the names of the regions.
    heading: &'static str,
    meaning: &'static str,
    next_step: &'static str,
    /// `NAME` stands for the draw, or in `quota show` for its concert.
    command: &'static str,
}

const REPAIR_OR_SKIP: &str =
    "Bring the region or its connection back. Only if that takes too long, go on without it:";

const PROBLEMS: [DrawProblem; 8] = [
    DrawProblem {
        applies: |draw, report, now| report.state < DrawState::Sealed && is_seal_due(draw, now),
        is_urgent: true,
        heading: "the list is not sealed in",
        meaning: "A list that is sealed after the draw's time proves nothing. The draw waits \
                  for it unless the region is skipped, and no entry is lost.",
        next_step: "A seal needs the region's Redis and PostgreSQL. See whether they work:",
        command: advice::STATUS,
    },
    DrawProblem {
        applies: |draw, report, now| is_overdue(draw, report, now) && !report.has_beacon,
        is_urgent: true,
        heading: "the beacon is late in",
        meaning: "Nobody gets tickets there until its round arrives. No entry is lost.",
        next_step: "See whether the nodes reach beacon.urls, or give them the round yourself:",
        command: advice::DRAW_BEACON,
    },
    DrawProblem {
        applies: |draw, report, now| {
            is_overdue(draw, report, now) && report.has_beacon && !draw.is_paused
        },
        is_urgent: true,
        heading: "lists of other regions have not arrived in",
        meaning: "Nobody gets tickets until every region takes part. No entry is lost.",
        next_step: REPAIR_OR_SKIP,
        command: advice::DRAW_SKIP,
    },
    DrawProblem {
        applies: |draw, report, _| {
            let root = |report: &DrawVitals| report.winners.clone().map(|winners| winners.root);
            let mut others = draw.reports().filter_map(|(_, other)| root(other));
            root(report).is_some_and(|own| others.any(|other| other != own))
        },
        is_urgent: true,
        heading: "the winners differ between",
        meaning: "These regions have drawn with different lists or beacons. No ticket is sold \
                  twice, but the odds were unequal, and some winners may get none.",
        next_step: "Keep the public file of each region, and compare their seals:",
        command: advice::DRAW_SHOW,
    },
    DrawProblem {
        applies: |draw, report, _| {
            let is_long = report.state_age_ms >= WINNERS_WAITING_MS && !draw.is_paused;
            report.state == DrawState::Drawn && report.winners_waiting > 0 && is_long
        },
        is_urgent: true,
        heading: "winners wait for their tickets in",
        meaning: "The tickets have not reached these regions. If all regions answer, reserves \
                  elsewhere may get them after the draw's wait.",
        next_step: "See where the tickets are, and whether they may move:",
        command: advice::QUOTA_SHOW,
    },
    DrawProblem {
        applies: |draw, report, _| {
            let is_long = report.state_age_ms >= WINNERS_WAITING_MS && !draw.is_paused;
            let are_served = draw.reports().all(|(_, other)| other.winners_waiting == 0);
            report.state == DrawState::Drawn && are_served && is_long
        },
        is_urgent: true,
        heading: "another region is awaited in",
        meaning: "Reserves and later buyers wait until the winners of every region have tickets.",
        next_step: REPAIR_OR_SKIP,
        command: advice::DRAW_SKIP,
    },
    DrawProblem {
        applies: |_, report, _| !report.missing.is_empty(),
        is_urgent: false,
        heading: "lists were missing in",
        meaning: "The public file there says so, and a check against saved seals fails.",
        next_step: "Tell the seller that the odds were unequal. The details:",
        command: advice::DRAW_SHOW,
    },
    DrawProblem {
        applies: |_, report, _| report.seal.is_some_and(|seal| seal.late),
        is_urgent: false,
        heading: "the list was sealed late in",
        meaning: "Its entries take part, but buyers cannot rule out that winners were added.",
        next_step: "Tell the seller. The details:",
        command: advice::DRAW_SHOW,
    },
];

/// Half of the time between the close and the round is over.
fn is_seal_due(draw: &DrawFacts, now: Timestamp) -> bool {
    now.ms() > draw.settings.entry_closes_at.ms().midpoint(draw.round_time().ms())
}

/// The region has sealed, and should have computed the winners by now.
fn is_overdue(draw: &DrawFacts, report: &DrawVitals, now: Timestamp) -> bool {
    let is_late = now > draw.round_time().plus_ms(BEACON_LATE_MS);
    report.state == DrawState::Sealed && report.state_age_ms >= BEACON_LATE_MS && is_late
}

/// The alarms of all draws that the console shows.
pub(super) fn draw_alarms(facts: &SaleFacts) -> Vec<ConsoleAlarm> {
    let now = facts.meta.as_of;
    let of_reports = PROBLEMS.iter().filter_map(|problem| {
        let found = facts.shown_draws().flat_map(|draw| {
            let reports = draw.reports().filter(|(_, it)| (problem.applies)(draw, it, now));
            reports.map(move |(region, _)| (draw, region))
        });
        alarm(problem, found.collect())
    });
    of_reports.chain(unreported(facts)).collect()
}

/// Awaited regions without a report, from the time for the seal until the others have drawn.
fn unreported(facts: &SaleFacts) -> Option<ConsoleAlarm> {
    let now = facts.meta.as_of;
    let is_due = |draw: &&DrawFacts| {
        let is_new_leader = facts.elected_age_ms <= FIRST_REPORTS_MS;
        is_seal_due(draw, now) && draw.state < DrawState::Drawn && !is_new_leader
    };
    let found = facts.shown_draws().filter(is_due).flat_map(|draw| {
        let silent = draw.regions.iter().filter(|it| it.reported.is_none());
        silent.filter(move |it| !draw.skipped.contains(&it.region)).map(move |it| (draw, it.region))
    });
    alarm(&DrawProblem { heading: "no seal is reported by", ..PROBLEMS[0] }, found.collect())
}

fn alarm(problem: &DrawProblem, found: Vec<(&DrawFacts, RegionId)>) -> Option<ConsoleAlarm> {
    let draws: BTreeSet<_> = found.iter().map(|(draw, _)| draw.draw).collect();
    let regions: BTreeSet<_> = found.iter().map(|(_, region)| region).collect();
    let (first, _) = found.first()?;
    let command = match problem.command {
        advice::QUOTA_SHOW if draws.len() == 1 => {
            advice::about_any(problem.command, &first.concerts)
        }
        command => advice::about_any(command, &draws),
    };
    Some(ConsoleAlarm {
        is_urgent: problem.is_urgent && found.iter().any(|(draw, _)| !draw.is_done()),
        heading: format!("Draw {}: {} {}", list_text(draws), problem.heading, list_text(regions)),
        meaning: problem.meaning.to_owned(),
        next_step: problem.next_step.to_owned(),
        command: Some(command),
    })
}
