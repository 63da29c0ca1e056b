//! The findings about regions, in the words of the console, `status` and `doctor`.
//!
//! The leader makes them from the nodes' vitals. The commands also make them from the nodes' own
//! answers, because the leader hears nothing from a region that is cut off or standalone.

use std::collections::{BTreeMap, BTreeSet};

use region_api::wire::{NodeStatus, ServerFinding, ServerFindingKind};

use crate::{
    advice, limits::ARBITER_SILENCE_MAX_MS, overview::ConsoleAlarm, server_findings,
    vitals::RegionFault,
};

/// A fault in a few words.
pub fn fault_text(fault: RegionFault) -> &'static str {
    match fault {
        RegionFault::Postgres => "PostgreSQL is away",
        RegionFault::Redis => "Redis is away",
        RegionFault::RegionHalted => "Sales are halted",
        RegionFault::ConcertHalted => "A concert is halted",
        RegionFault::Provider => "Payments fail",
    }
}

/// The regions with each fault. The concerts of a halted region are no further fault.
pub fn by_fault<'a>(
    regions: impl Iterator<Item = (&'a str, BTreeSet<RegionFault>)>,
) -> BTreeMap<RegionFault, Vec<&'a str>> {
    let mut found: BTreeMap<RegionFault, Vec<&str>> = BTreeMap::new();
    for (region, mut faults) in regions {
        if faults.contains(&RegionFault::RegionHalted) {
            faults.remove(&RegionFault::ConcertHalted);
        }
        for fault in faults {
            found.entry(fault).or_default().push(region);
        }
    }
    found.values_mut().for_each(|regions| regions.sort_unstable());
    found
}

/// The finding for a fault of `regions` under arbiters. `listed` has their names as text.
pub fn of_fault(fault: RegionFault, regions: &[&str], listed: &str) -> ConsoleAlarm {
    const SERVERS: &str = "See which server is down. Start it, or promote its standby as the \
                           operations guide says:";
    let (meaning, next_step, command) = match fault {
        RegionFault::Postgres => (
            "Buyers there keep their places, but get no tickets and cannot pay.",
            SERVERS,
            advice::about_any(advice::REGION_SERVERS, regions),
        ),
        RegionFault::Redis => (
            "Nobody can join there. Buyers with tickets on hold can still pay.",
            SERVERS,
            advice::about_any(advice::REGION_SERVERS, regions),
        ),
        RegionFault::RegionHalted | RegionFault::ConcertHalted => (
            "Its database seems to be an older copy, so nobody gets these tickets there.",
            "Bring the newer database back. If it can never commit again, go on with this one:",
            advice::about_any(advice::REGION_CONTINUE, regions),
        ),
        RegionFault::Provider => (
            "Most calls to the payment provider fail. Begun payments keep their tickets for a few \
             minutes.",
            "Look at the provider's status page. If the fault lasts, pause the sale, so that \
             buyers keep their places:",
            advice::CONCERT_PAUSE.to_owned(),
        ),
    };
    urgent(format!("{} in {listed}", fault_text(fault)), meaning, next_step, command)
}

/// The findings in the answers of these nodes, which belong to different regions.
pub fn of_nodes(nodes: &[&NodeStatus]) -> Vec<ConsoleAlarm> {
    let mut findings = Vec::new();
    for (fault, regions) in by_fault(nodes.iter().map(|it| (it.region.as_str(), faults(it)))) {
        let mut finding = of_fault(fault, &regions, &regions.join(", "));
        if fault == RegionFault::ConcertHalted && nodes.iter().all(|it| it.arbiter.is_none()) {
            finding.command = Some(advice::about_any(advice::REGION_ACCEPT_BOOKS, &regions));
        }
        findings.push(finding);
    }
    let measured = nodes
        .iter()
        .flat_map(|node| node.findings.iter().map(|finding| (node.region.as_str(), finding)));
    let measured = measured.filter(|(_, finding)| !is_of_provider(finding));
    findings.extend(server_findings::describe(measured));
    findings.extend(nodes.iter().copied().filter_map(lost_arbiters));
    findings.extend(nodes.iter().copied().filter_map(unsafe_setting));
    findings
}

/// Only for a standalone region, because the leader reports those of others.
fn unsafe_setting(node: &NodeStatus) -> Option<ConsoleAlarm> {
    let problems = node.missing.iter().filter(|_| node.arbiter.is_none());
    let mut settings =
        problems.filter_map(|it| it.strip_prefix("unsafe setting ")?.split_once(": "));
    let (setting, text) = settings.find(|(name, _)| *name != server_findings::CLOCK_SETTING)?;
    Some(urgent(
        format!("Unsafe setting in {}: {setting}", node.region),
        &format!("Buyers there keep their places, but cannot join or pay, because {text}."),
        "Correct it, and the sale continues by itself. This lists all settings:",
        advice::STATUS.to_owned(),
    ))
}

fn faults(node: &NodeStatus) -> BTreeSet<RegionFault> {
    let misses = |part: &str| node.missing.iter().any(|missing| missing.starts_with(part));
    let faults = [
        (RegionFault::Postgres, misses("postgres")),
        (RegionFault::Redis, misses("redis")),
        (RegionFault::RegionHalted, node.arbiter.as_ref().is_some_and(|it| it.halted.is_some())),
        (RegionFault::ConcertHalted, node.concerts.iter().any(|it| it.halted.is_some())),
        (RegionFault::Provider, node.findings.iter().any(is_of_provider)),
    ];
    faults.into_iter().filter_map(|(fault, applies)| applies.then_some(fault)).collect()
}

fn is_of_provider(finding: &ServerFinding) -> bool {
    finding.kind == ServerFindingKind::Provider
}

/// Set if the arbiters accept no reports of a region, and its database is not the reason.
pub fn lost_arbiters(node: &NodeStatus) -> Option<ConsoleAlarm> {
    let arbiter = node.arbiter.as_ref().filter(|arbiter| arbiter.halted.is_none())?;
    let until = arbiter.last_contact.map(|at| at.plus_ms(ARBITER_SILENCE_MAX_MS));
    let is_in_contact = arbiter.registered && until >= Some(node.as_of);
    if is_in_contact || faults(node).contains(&RegionFault::Postgres) {
        return None;
    }

    let (next_step, command) = match arbiter.epoch {
        0 => ("Mend its links to the arbiters. If the region is new, add it:", advice::REGION_ADD),
        _ => ("Mend its links to the arbiters, and see whether they run:", advice::ARBITER_STATUS),
    };
    Some(urgent(
        format!("The arbiters have accepted no report of {} lately", node.region),
        "It sells at most the tickets that it has. Its nodes' logs have the arbiters' answer.",
        next_step,
        advice::about(command, &node.region),
    ))
}

/// A finding on which a person must act now.
pub fn urgent(heading: String, meaning: &str, next_step: &str, command: String) -> ConsoleAlarm {
    let (meaning, next_step) = (meaning.to_owned(), next_step.to_owned());
    ConsoleAlarm { is_urgent: true, heading, meaning, next_step, command: Some(command) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    #[test]
    fn each_state_of_a_node_has_one_advice() {
        let (now, before) = ("2030-01-01T12:01:00Z", "2030-01-01T12:00:00Z");
        let link = |epoch: u64, at: &str, halted: Option<&str>| {
            json!({"connected": true, "last_contact": at, "incarnation": 0, "epoch": epoch,
                "registered": epoch > 0, "holding": true, "halted": halted})
        };
        let (older, go_on) = (Some("older"), "region continue east --fenced HOW");
        for (arbiter, missing, halted, expected) in [
            (link(1, now, None), "", None, ""),
            (link(1, before, None), "", None, "arbiter status"),
            (link(0, now, None), "", None, "region add east"),
            (link(1, before, None), "postgres: not read", None, "region servers east"),
            (link(1, before, older), "the region is halted", older, go_on),
            (link(1, now, None), "", older, go_on),
            (Value::Null, "unsafe setting fsync: it is off", None, "status"),
            (Value::Null, "", older, "region accept-books east --reason TEXT"),
        ] {
            let concert = json!({"concert": "demo", "state": "open", "version": 1, "commit_seq": 1,
                "halted": halted, "queued": 0, "waitlist": 0, "shards": [], "pools": []});
            let node = json!({"region": "east", "node": "", "version": "", "roles": [],
                "allocating": true, "draining": false, "ready": true, "missing": [missing],
                "arbiter": arbiter, "intake": {"queue": 0, "queue_max": 1, "refused": 0},
                "concerts": [concert], "as_of": now});
            let mut node: NodeStatus = serde_json::from_value(node).unwrap();
            let advised: String =
                of_nodes(&[&node]).into_iter().filter_map(|it| it.command).collect();
            assert_eq!(advised.trim_start_matches("cargo ops "), expected, "{node:?}");

            let (kind, cause) = (ServerFindingKind::Provider, String::new());
            node.findings.push(ServerFinding { kind, is_urgent: true, cause });
            let mut added = of_nodes(&[&node]);
            added.retain(|it| it.command.as_ref() != Some(&advised));
            assert!(matches!(&added[..], [it] if it.heading == "Payments fail in east"));
        }
    }
}
