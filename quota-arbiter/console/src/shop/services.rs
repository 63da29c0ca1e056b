//! The state of payments, mails and backups, in words and without secrets.

use std::{collections::BTreeMap, time::Duration};

use arbiter_api::{checks::CheckReport, vitals::NodeVitals};
use arbiter_common::node_reports::RegionVitals;
use quota_protocol::RegionId;
use region_api::wire::ServerFindingKind;

use crate::contents::layout::{duration_text, list_text};

/// Each service's name and state. `backup` is the latest report, with its age.
pub(super) fn describe_services(
    vitals: &BTreeMap<RegionId, RegionVitals>,
    backup: Option<&(Duration, CheckReport)>,
) -> [(&'static str, String); 3] {
    let payments = describe_nodes(vitals, |node| match &node.provider {
        it if it.is_absent => "No provider: only free tickets can be sold",
        it if it.last_call.is_some_and(|call| !call.succeeded) => "The provider refuses calls",
        it if it.is_live => "Live: buyers pay real money",
        _ => "Test mode: buyers pay no real money",
    });
    let mails = describe_nodes(vitals, |node| match node.sends_mails {
        false => "No mail server: buyers get no mails",
        true if node.findings.iter().any(|it| it.kind == ServerFindingKind::Mail) => {
            "They do not leave: the mail server takes none"
        }
        true => "They leave",
    });
    let backup = match backup {
        None => "Not known yet: the next one reports here".to_owned(),
        Some((age, report)) => {
            let outcome = if report.passed { "Made" } else { "Failed" };
            format!("{outcome} {} ago: {}", duration_text(age.as_millis() as u64), report.summary)
        }
    };
    [("Payments", payments), ("Mails", mails), ("Last full backup", backup)]
}

/// Names the regions only where their states differ.
fn describe_nodes(
    vitals: &BTreeMap<RegionId, RegionVitals>,
    state_of: fn(&NodeVitals) -> &'static str,
) -> String {
    let mut states: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (region, nodes) in vitals {
        for node in &nodes.0 {
            let regions = states.entry(state_of(node)).or_default();
            regions.push(region);
            regions.dedup();
        }
    }
    let with_regions = |(state, regions)| format!("{state} ({})", list_text(regions));
    match states.first_key_value() {
        None => "Not known: no region reports".to_owned(),
        Some((state, _)) if states.len() == 1 => (*state).to_owned(),
        Some(_) => Vec::from_iter(states.into_iter().map(with_regions)).join(". "),
    }
}
