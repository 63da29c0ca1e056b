//! Alarms in words. Each says what has happened, what it means for buyers, and what to do next.

use std::collections::{BTreeMap, BTreeSet};

use arbiter_api::{
    advice, findings,
    overview::ConsoleAlarm,
    server_findings::{self, CLOCK_SETTING},
    vitals::RegionFault,
};
use quota_protocol::{RegionId, issuer::RegionState};

use super::{
    draw_alarms::draw_alarms,
    layout::{duration_text, grouped, list_text, rate_text},
    sale_facts::{RegionFacts, SaleFacts},
};
use crate::limits::{FIRST_REPORTS_MS, LEADER_CLOCK_OFFSET_MAX_MS};

/// Silent regions that each have an alarm. More of them share one, so that the page stays short.
const OWN_ALARMS_MAX: usize = 3;
/// The format that the previous release reports. Older nodes must not run beside this release.
const NODE_FORMAT_MIN: u32 = region_api::wire::ConcertDefinition::BASE_FORMAT;

/// All alarms of the moment, urgent ones first.
pub(crate) fn alarms(facts: &SaleFacts) -> Vec<ConsoleAlarm> {
    let mut alarms = Vec::new();
    alarms.extend(stalled_sales(facts));
    alarms.extend(recovery(facts));
    alarms.extend(awaited_channels(facts));
    alarms.extend(facts.forgotten.as_ref().map(|evidence| {
        lost_records("The arbiters have lost a part of their records".to_owned(), evidence)
    }));
    let behind = facts.regions.iter().filter(|region| region.behind.is_some());
    if let Some(reason) = behind.clone().find_map(|region| region.behind.as_ref()) {
        let names = list_text(behind.map(|region| region.region));
        alarms.push(lost_records(format!("The arbiters are ignored by {names}"), reason));
    }
    alarms.extend(region_faults(facts));
    alarms.extend(measured_faults(facts));
    alarms.extend(outdated_nodes(facts));
    alarms.extend(leader_clock(facts));
    alarms.extend(unsafe_settings(facts));
    alarms.extend(silent_regions(facts));
    alarms.extend(silent_arbiters(facts).filter(|_| facts.elected_age_ms > FIRST_REPORTS_MS));
    alarms.extend(draw_alarms(facts));
    alarms.extend(refused_joins(facts));
    alarms.extend(draining_regions(facts));
    alarms.extend((!facts.paused.is_empty()).then(|| ConsoleAlarm {
        is_urgent: false,
        heading: format!("The sale of {} is paused", list_text(&facts.paused)),
        meaning: "Buyers keep their places, and nobody gets tickets on hold.".to_owned(),
        next_step: "When the reason is gone, resume it:".to_owned(),
        command: Some(advice::about_any(advice::CONCERT_RESUME, &facts.paused)),
    }));
    alarms.extend((!facts.frozen.is_empty()).then(|| ConsoleAlarm {
        is_urgent: false,
        heading: format!("Tickets of {} do not move", list_text(&facts.frozen)),
        meaning: "An operator has stopped grants. Regions sell what they have.".to_owned(),
        next_step: "When the reason is gone, allow grants again:".to_owned(),
        command: Some(advice::about_any(advice::QUOTA_THAW, &facts.frozen)),
    }));
    for watched in &facts.watched {
        if alarms.iter().all(|alarm| alarm.heading != watched.heading) {
            alarms.push(watched.clone());
        }
    }
    for command in alarms.iter_mut().filter_map(|alarm| alarm.command.as_mut()) {
        *command = common::program_name::in_command(command);
    }
    alarms.sort_by_key(|alarm| !alarm.is_urgent);
    alarms
}

/// One alarm for each kind of fault that nodes report.
fn region_faults(facts: &SaleFacts) -> Vec<ConsoleAlarm> {
    let regions = facts.regions.iter().filter(|region| region.state != RegionState::WrittenOff);
    let faults = findings::by_fault(regions.map(|it| (it.region.as_str(), it.vitals.faults())));
    faults.iter().map(|(fault, at)| findings::of_fault(*fault, at, &list_text(at))).collect()
}

/// Disks, clocks, mail servers, certificates and refunds, as the nodes measure them.
fn measured_faults(facts: &SaleFacts) -> Vec<ConsoleAlarm> {
    let regions = facts.regions.iter().filter(|region| region.state != RegionState::WrittenOff);
    server_findings::describe(regions.flat_map(|region| {
        let found = region.vitals.0.iter().flat_map(|node| &node.findings);
        found.map(|finding| (region.region.as_str(), finding))
    }))
}

/// A migration stops no node that already runs.
fn outdated_nodes(facts: &SaleFacts) -> Option<ConsoleAlarm> {
    let (mut regions, mut nodes) = (BTreeSet::new(), BTreeSet::new());
    for region in facts.regions.iter().filter(|region| region.state != RegionState::WrittenOff) {
        for node in &region.vitals.0 {
            if node.definition_format.unwrap_or(1) < NODE_FORMAT_MIN {
                regions.insert(region.region);
                nodes.insert(&node.node);
            }
        }
    }
    (!nodes.is_empty()).then(|| {
        findings::urgent(
            format!("A node is too old in {}", list_text(regions)),
            &format!("Releases before 0.1.4 may refund wrongly. One runs at {}.", list_text(nodes)),
            "Stop each such node now, and upgrade it. This shows whether any is left:",
            advice::STATUS.to_owned(),
        )
    })
}

/// Set if a region differs from the leader, although the other clocks confirm its own.
fn leader_clock(facts: &SaleFacts) -> Option<ConsoleAlarm> {
    let mut confirmed = facts.reporting().filter(|region| {
        region.vitals.settings().iter().all(|finding| finding.setting != CLOCK_SETTING)
    });
    let (region, offset_ms) = confirmed.find_map(|region| {
        let clock = region.vitals.0.iter().find_map(|node| node.clock)?;
        let offset_ms = clock.ahead_ms.unsigned_abs().saturating_sub(clock.error_ms);
        (offset_ms > LEADER_CLOCK_OFFSET_MAX_MS).then_some((region.region, offset_ms))
    })?;
    Some(findings::urgent(
        format!("The clock is wrong in arbiter {}", facts.meta.node),
        &format!(
            "It leads, and differs from the database of {region} by {}. Regions sell on.",
            duration_text(offset_ms)
        ),
        "Run `sudo chronyc makestep` on its machine. This compares all clocks:",
        advice::DOCTOR.to_owned(),
    ))
}

pub(super) fn silent_arbiters(facts: &SaleFacts) -> Option<ConsoleAlarm> {
    let silent = facts.arbiters.iter().filter(|(_, answers)| !**answers);
    let silent = Some(list_text(silent.map(|(id, _)| id))).filter(|ids| !ids.is_empty())?;
    Some(findings::urgent(
        format!("No answer from arbiter {silent}"),
        "Tickets move only while more than half of the arbiters run.",
        "Start what is down:",
        advice::ARBITER_STATUS.to_owned(),
    ))
}

/// One alarm for all settings that stop sales. The list before a sale also has the other findings.
fn unsafe_settings(facts: &SaleFacts) -> Option<ConsoleAlarm> {
    let (mut regions, mut texts) = (BTreeSet::new(), BTreeMap::new());
    for region in facts.regions.iter().filter(|region| region.state != RegionState::WrittenOff) {
        let settings = region.vitals.settings().into_iter();
        for finding in settings.filter(|it| it.stops_sales() && it.setting != CLOCK_SETTING) {
            regions.insert(region.region);
            texts.insert(&finding.setting, &finding.text);
        }
    }
    let first = texts.values().next()?;
    Some(ConsoleAlarm {
        is_urgent: true,
        heading: format!("Unsafe setting in {}: {}", list_text(regions), list_text(texts.keys())),
        meaning: format!(
            "Buyers there keep their places, but cannot join or pay, because {first}."
        ),
        next_step: "Correct it, and the sale continues by itself. This lists all settings:"
            .to_owned(),
        command: Some(advice::STATUS.to_owned()),
    })
}

fn refused_joins(facts: &SaleFacts) -> Option<ConsoleAlarm> {
    let refused = |region: &RegionFacts| -> f64 {
        region.vitals.0.iter().map(|node| f64::from(node.refused_per_s)).sum()
    };
    let regions = facts.regions.iter().filter(|region| refused(region) >= 1.0);
    let per_s = regions.clone().map(refused).reduce(|sum, more| sum + more)?;
    Some(ConsoleAlarm {
        is_urgent: false,
        heading: format!("{} joins a second are refused", rate_text(per_s)),
        meaning: format!(
            "Too many buyers arrive in {}. Their pages try again by themselves.",
            list_text(regions.map(|region| region.region))
        ),
        next_step: "If this lasts longer than a minute, start more nodes there.".to_owned(),
        command: None,
    })
}

fn stalled_sales(facts: &SaleFacts) -> Option<ConsoleAlarm> {
    let stalled_ms = facts.stalled_ms()?;
    let is_plain = facts.paused.is_empty() && facts.gates.names.is_empty();
    let meaning = if is_plain && facts.running_draws().next().is_none() {
        format!(
            "{} buyers wait, {} tickets are free, and {} are on hold.",
            grouped(facts.waiting()),
            grouped(facts.free()),
            grouped(facts.held())
        )
    } else {
        let waiting = grouped(facts.waiting_for_active_sales());
        let or_drawn = facts.running_draws().next().map_or("", |_| " or in a draw");
        format!("{waiting} buyers wait for concerts that are not paused{or_drawn}.")
    };
    Some(ConsoleAlarm {
        is_urgent: true,
        heading: format!("Nothing has been sold for {}", duration_text(stalled_ms)),
        meaning,
        next_step: "Look for a part that does not work, then whether the payment provider has a \
                    fault:"
            .to_owned(),
        command: Some(advice::STATUS.to_owned()),
    })
}

fn recovery(facts: &SaleFacts) -> Option<ConsoleAlarm> {
    let awaited = facts.awaited.as_ref();
    let awaited = awaited.filter(|it| !it.is_empty() || facts.awaited_channels.is_empty())?;
    let names = awaited.iter().map(RegionId::as_str).collect::<Vec<_>>().join(", ");
    let (heading, next_step) = if names.is_empty() {
        (
            "The arbiters finish their recovery".to_owned(),
            "If this lasts longer than a minute, the log of the leader says why \
             (`recovery.total_too_small` or `recovery.seats_outside_tier`)."
                .to_owned(),
        )
    } else {
        (
            format!("The arbiters were restored and wait for {names}"),
            "Start the nodes of these regions. Write off a region whose database is lost: follow \
             the link at its name. A region that runs waits for the seats of a concert if its log \
             has `quota.seating_differs`."
                .to_owned(),
        )
    };
    let meaning = "Until then no tickets move. Regions sell what they have.".to_owned();
    Some(ConsoleAlarm { is_urgent: true, heading, meaning, next_step, command: None })
}

fn awaited_channels(facts: &SaleFacts) -> Option<ConsoleAlarm> {
    let names = list_text(&facts.awaited_channels);
    (!names.is_empty()).then(|| ConsoleAlarm {
        is_urgent: true,
        heading: format!("The arbiters were restored and wait for the counters of {names}"),
        meaning: "Until then no tickets move. Regions and channels sell what they have.".to_owned(),
        next_step: "Ask each channel for its counters, enter them with `channel set`, and confirm:"
            .to_owned(),
        command: Some(advice::about_any(advice::CHANNEL_CONFIRM, &facts.awaited_channels)),
    })
}

fn lost_records(heading: String, evidence: &str) -> ConsoleAlarm {
    ConsoleAlarm {
        is_urgent: true,
        heading,
        meaning: format!("{evidence}."),
        next_step: "Stop all arbiters, move their data folders away, and restore the newest \
                    backup:"
            .to_owned(),
        command: Some(advice::ARBITERS_RESTORE.to_owned()),
    }
}

fn silent_regions(facts: &SaleFacts) -> Vec<ConsoleAlarm> {
    // After an election, regions need a moment to find the new leader.
    let is_new_leader = facts.elected_age_ms <= FIRST_REPORTS_MS;
    // A halted region has its own alarm, and must not be written off for its silence.
    let silent =
        facts.cut_off().filter(|it| !it.vitals.faults().contains(&RegionFault::RegionHalted));
    let silent = silent.filter(|region| region.report_age_ms.is_some() || !is_new_leader);
    let silent = silent.collect::<Vec<_>>();
    if silent.len() <= OWN_ALARMS_MAX {
        return silent.into_iter().map(|region| silent_region(facts, region)).collect();
    }
    let names = silent.iter().map(|region| region.region.to_string()).collect::<Vec<_>>();
    let tickets = silent.iter().map(|region| region.unsold).sum::<u64>();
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
        command: Some(advice::STATUS.to_owned()),
    }]
}

fn silent_region(facts: &SaleFacts, region: &RegionFacts) -> ConsoleAlarm {
    let name = region.region;
    let silence = match region.report_age_ms {
        Some(age_ms) => duration_text(age_ms),
        None => format!("at least {}", duration_text(facts.elected_age_ms)),
    };
    let meaning = match region.unsold {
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
        command: Some(advice::STATUS.to_owned()),
    }
}

fn draining_regions(facts: &SaleFacts) -> Option<ConsoleAlarm> {
    let regions = facts.regions.iter().filter(|region| region.state == RegionState::Draining);
    let regions = regions.map(|region| region.region).collect::<BTreeSet<_>>();
    (!regions.is_empty()).then(|| ConsoleAlarm {
        is_urgent: false,
        heading: format!("No new buyers go to {}", list_text(&regions)),
        meaning: "A region that an operator drains serves the buyers who already wait there, and \
                  returns all other tickets."
            .to_owned(),
        next_step: "When it should take new buyers again:".to_owned(),
        command: Some(advice::about_any(advice::REGION_RESUME, &regions)),
    })
}
