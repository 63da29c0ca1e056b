//! `ops draw show`: the times of a draw, and its step, seals and result in each region.

use super::source::{CheckedStatus, DrawSelection, DrawSource, ask_all};
use crate::output::state_text;
use crate::{CommandContext, output};
use anyhow::Result;
use region_api::draw::time_of_round;
use region_api::wire::{DrawStatus, RegionSeal};
use serde_json::json;
use std::collections::BTreeMap;
use std::time::Duration;

/// Runs the command.
pub(super) async fn run(context: &CommandContext, selection: &DrawSelection) -> Result<()> {
    let sources = selection.sources(context)?;
    let asked = ask_all(&sources, DrawSource::status).await?;
    let statuses: Vec<&DrawStatus> = asked.answers.iter().map(|(_, it)| &it.status).collect();
    if context.json {
        let (draw, left_out) = (&selection.name, &asked.left_out);
        return output::json(&json!({"draw": draw, "regions": statuses, "left_out": left_out}));
    }
    print_settings(&asked.answers[0].1);
    print_regions(&statuses);
    print_seals(&statuses);
    Ok(())
}

fn print_settings(CheckedStatus { status, terms }: &CheckedStatus) {
    let (settings, round) = (&status.settings, terms.round);
    let pools = terms.pools.iter().map(|it| format!("{}/{}={}", it.concert, it.tier, it.total));
    let card = if settings.save_card { ", with a saved card" } else { "" };
    let wait = humantime::format_duration(Duration::from_millis(settings.wait_ms));
    let facts = [
        ("draw", format!("{}, one number per {}{card}", terms.draw, state_text(settings.per))),
        ("tickets", pools.collect::<Vec<_>>().join(", ")),
        ("entry", format!("from {} until {}", settings.entry_opens_at, settings.entry_closes_at)),
        ("beacon", format!("round {round} at {}", time_of_round(round))),
        ("wait for winners", wait.to_string()),
    ];
    for (name, value) in facts {
        output::line(format_args!("{name}: {value}"));
    }
}

fn print_regions(statuses: &[&DrawStatus]) {
    let headings =
        ["region", "step", "entries", "lists", "missing", "beacon", "winners", "waiting"];
    let mut table = output::table(&headings);
    for status in statuses {
        let missing: Vec<_> = status.missing.iter().map(|region| region.as_str()).collect();
        table.add_row([
            status.region.to_string(),
            step_text(status),
            status.entries.to_string(),
            status.seals.len().to_string(),
            if missing.is_empty() { "-".to_owned() } else { missing.join(", ") },
            if status.beacon.is_some() { "yes" } else { "no" }.to_owned(),
            status.winners.as_ref().map_or("-".to_owned(), |winners| winners.count.to_string()),
            status.winners_waiting.to_string(),
        ]);
    }
    output::line(format_args!("\n{table}"));

    for (region, at) in BTreeMap::from_iter(statuses.iter().flat_map(|status| &status.skipped)) {
        output::line(format_args!("skipped: {region}, decided at {at}"));
    }

    let mut roots = statuses.iter().filter_map(|status| Some(&status.winners.as_ref()?.root));
    if roots.next().is_some_and(|first| roots.any(|root| root != first)) {
        output::note("warning: the regions have computed different winners");
    }
}

fn print_seals(statuses: &[&DrawStatus]) {
    let mut seals: Vec<&RegionSeal> = statuses.iter().flat_map(|status| &status.seals).collect();
    seals.sort_by_key(|seal| (&seal.region, &seal.root));
    seals.dedup_by_key(|seal| (seal.region.clone(), seal.root.clone()));

    let mut table = output::table(&["seal", "entries", "sealed at", "root"]);
    for RegionSeal { region, count, root, sealed_at, late, .. } in seals {
        let time = format!("{sealed_at}{}", if *late { " (late)" } else { "" });
        table.add_row([region.to_string(), count.to_string(), time, root.clone()]);
    }
    if !table.is_empty() {
        output::line(format_args!("\n{table}"));
    }
}

/// The step of a draw in a region, and whether it is paused.
pub(super) fn step_text(status: &DrawStatus) -> String {
    format!("{}{}", status.state.as_str(), if status.paused { ", paused" } else { "" })
}
