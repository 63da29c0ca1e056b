//! Alarms in words. Each says what has happened, what it means for buyers, and what to do next.

use quota_protocol::{RegionId, issuer::RegionState};

use super::{
    layout::{duration_text, grouped},
    sales_overview::{RegionFigures, SalesOverview},
};
use crate::limits::FIRST_REPORTS_MS;

/// The command that begins a recovery of the arbiters.
const RESTORE_COMMAND: &str = "quota-arbiter --config FILE restore --from BACKUP --regions \
                               ALL,REGIONS,EVER,REGISTERED";

/// Silent regions that each have an alarm. More of them share one, so that the page stays short.
const OWN_ALARMS_MAX: usize = 3;

/// Something that an operator should know.
pub(super) struct ConsoleAlarm {
    /// Whether a person must act now.
    pub(super) is_urgent: bool,
    pub(super) heading: String,
    pub(super) meaning: String,
    pub(super) next_step: String,
    /// The command of the next step.
    pub(super) command: Option<String>,
}

/// All alarms of the moment, urgent ones first.
pub(super) fn alarms(overview: &SalesOverview) -> Vec<ConsoleAlarm> {
    let mut alarms = Vec::new();
    alarms.extend(stalled_sales(overview));
    alarms.extend(recovery(overview));
    alarms.extend(overview.forgotten.as_ref().map(|evidence| {
        lost_records("The arbiters have lost a part of their records".to_owned(), evidence)
    }));
    for region in &overview.regions {
        if let Some(reason) = &region.behind {
            alarms.push(lost_records(format!("{} ignores the arbiters", region.region), reason));
        }
        alarms.extend(draining_region(region));
    }
    alarms.extend(silent_regions(overview));
    alarms.extend(overview.paused.iter().map(|concert| ConsoleAlarm {
        is_urgent: false,
        heading: format!("The sale of {concert} is paused"),
        meaning: "Buyers keep their places, and nobody gets tickets on hold.".to_owned(),
        next_step: "When the reason is gone, resume it:".to_owned(),
        command: Some(format!("cargo ops concert resume {concert}")),
    }));
    alarms.extend(overview.frozen.iter().map(|concert| ConsoleAlarm {
        is_urgent: false,
        heading: format!("Tickets of {concert} do not move"),
        meaning: "An operator has stopped grants. Regions sell what they have.".to_owned(),
        next_step: "When the reason is gone, allow grants again:".to_owned(),
        command: Some(format!("cargo ops quota thaw {concert}")),
    }));
    alarms.sort_by_key(|alarm| !alarm.is_urgent);
    alarms
}

fn stalled_sales(overview: &SalesOverview) -> Option<ConsoleAlarm> {
    let stalled_ms = overview.stalled_ms()?;
    let meaning = if overview.paused.is_empty() {
        format!(
            "{} buyers wait, {} tickets are free, and {} are on hold.",
            grouped(overview.waiting()),
            grouped(overview.free()),
            grouped(overview.held())
        )
    } else {
        let requested = grouped(overview.requested());
        format!("Buyers wait for {requested} tickets of concerts that are not paused.")
    };
    Some(ConsoleAlarm {
        is_urgent: true,
        heading: format!("Nothing has been sold for {}", duration_text(stalled_ms)),
        meaning,
        next_step: "Look for a part that does not work, then whether the payment provider has a \
                    fault:"
            .to_owned(),
        command: Some("cargo ops status".to_owned()),
    })
}

fn recovery(overview: &SalesOverview) -> Option<ConsoleAlarm> {
    let awaited = overview.awaited.as_ref()?;
    let names = awaited.iter().map(RegionId::as_str).collect::<Vec<_>>().join(", ");
    let (heading, next_step) = if names.is_empty() {
        (
            "The arbiters finish their recovery".to_owned(),
            "If this lasts longer than a minute, the log of the leader says why \
             (`recovery.total_too_small`)."
                .to_owned(),
        )
    } else {
        (
            format!("The arbiters were restored and wait for {names}"),
            "Start the nodes of these regions. Write off a region whose database is lost: follow \
             the link at its name."
                .to_owned(),
        )
    };
    let meaning = "Until then no tickets move. Regions sell what they have.".to_owned();
    Some(ConsoleAlarm { is_urgent: true, heading, meaning, next_step, command: None })
}

fn lost_records(heading: String, evidence: &str) -> ConsoleAlarm {
    ConsoleAlarm {
        is_urgent: true,
        heading,
        meaning: format!("{evidence}."),
        next_step: "Stop all arbiters, move their data folders away, and restore the newest \
                    backup:"
            .to_owned(),
        command: Some(RESTORE_COMMAND.to_owned()),
    }
}

fn silent_regions(overview: &SalesOverview) -> Vec<ConsoleAlarm> {
    // After an election, regions need a moment to find the new leader.
    let is_new_leader = overview.elected_age_ms <= FIRST_REPORTS_MS;
    let silent = overview.cut_off();
    let silent = silent.filter(|region| region.report_age_ms.is_some() || !is_new_leader);
    let silent = silent.collect::<Vec<_>>();
    if silent.len() <= OWN_ALARMS_MAX {
        return silent.into_iter().map(|region| silent_region(overview, region)).collect();
    }
    let names = silent.iter().map(|region| region.region.to_string()).collect::<Vec<_>>();
    let tickets = silent.iter().map(|region| region.unsold_at_most).sum::<u64>();
    vec![ConsoleAlarm {
        is_urgent: true,
        heading: format!("{} regions do not report", silent.len()),
        meaning: format!(
            "{}. They may still be selling their tickets, at most {}. No other region can sell \
             them.",
            names.join(", "),
            grouped(tickets)
        ),
        next_step: "See whether their servers run and reach the arbiters:".to_owned(),
        command: Some("cargo ops status".to_owned()),
    }]
}

fn silent_region(overview: &SalesOverview, region: &RegionFigures) -> ConsoleAlarm {
    let name = region.region;
    let silence = match region.report_age_ms {
        Some(age_ms) => duration_text(age_ms),
        None => format!("at least {}", duration_text(overview.elected_age_ms)),
    };
    let meaning = match region.unsold_at_most {
        0 => "It has no tickets left to sell, and gets no more until it reports.".to_owned(),
        tickets => format!(
            "It may still be selling its tickets, at most {}. No other region can sell them.",
            grouped(tickets)
        ),
    };
    ConsoleAlarm {
        is_urgent: true,
        heading: format!("{name} has not reported for {silence}"),
        meaning,
        next_step: "Write it off (link at its name) only if its database is lost for ever. First \
                    see whether its servers run and reach the arbiters:"
            .to_owned(),
        command: Some("cargo ops status".to_owned()),
    }
}

fn draining_region(region: &RegionFigures) -> Option<ConsoleAlarm> {
    let name = region.region;
    (region.state == RegionState::Draining).then(|| ConsoleAlarm {
        is_urgent: false,
        heading: format!("{name} takes no new buyers"),
        meaning: "An operator drains it. It serves the buyers who already wait there, and returns \
                  all other tickets."
            .to_owned(),
        next_step: "When it should take new buyers again:".to_owned(),
        command: Some(format!("cargo ops region resume {name}")),
    })
}
