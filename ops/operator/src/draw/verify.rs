//! `ops draw verify`: checks a public file with nothing but the beacon's key and saved seals.

use super::limits::FILE_MAX_BYTES;
use super::saved_seals::SavedSeals;
use super::text_file::{STANDARD_INPUT, TextFileKind, refused};
use crate::{CommandContext, CommandFailure, output};
use anyhow::Result;
use region_api::draw::{
    BeaconError, BeaconKey, DrawFileError, DrawWinner, VerifiedDraw, time_of_round, verify_file,
};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

const PUBLIC_FILE: TextFileKind = TextFileKind {
    name: "the public file of a draw",
    beginnings: &["boxoffice-draw-1", "boxoffice-draw-2", "boxoffice-draw-3"],
    size_max_bytes: FILE_MAX_BYTES,
};

/// Arguments of `ops draw verify`.
#[derive(Debug, clap::Args)]
pub(super) struct VerifyDrawArgs {
    /// Public file of up to 1024 MiB, or - for standard input
    file: PathBuf,
    /// Seals that `cargo ops draw watch` saved before the round. Only they prove that no entry was
    /// changed afterwards
    #[arg(long, value_name = "FILE")]
    seals: Option<PathBuf>,
    /// Public key of the beacon. Never take it from the shop [default: drand's quicknet]
    #[arg(long, value_name = "HEX")]
    beacon_key: Option<BeaconKey>,
    /// Also list the winners
    #[arg(long)]
    winners: bool,
}

/// Runs the command. A file that is refused is a failed check.
pub(super) fn run(context: &CommandContext, args: &VerifyDrawArgs) -> Result<()> {
    let key = args.beacon_key.clone().unwrap_or_default();
    let checked = check(args, &key);
    match (&checked, context.json) {
        (Ok(draw), true) => output::json(&report(args, &key, draw))?,
        (Ok(draw), false) => print(args, &key, draw),
        (Err(error), true) => output::json(&json!({"valid": false, "reason": error.to_string()}))?,
        (Err(_), false) => {}
    }
    Ok(checked.map(drop)?)
}

fn check(args: &VerifyDrawArgs, key: &BeaconKey) -> Result<VerifiedDraw, CommandFailure> {
    if args.file == Path::new(STANDARD_INPUT) && args.seals.as_ref() == Some(&args.file) {
        return Err(CommandFailure::Usage("only one of the files can be standard input".into()));
    }
    let saved = args.seals.as_deref().map(SavedSeals::read).transpose()?;
    let draw = verify_file(&PUBLIC_FILE.read(&args.file)?, key).map_err(|error| {
        let hint = match error {
            DrawFileError::Beacon(BeaconError::Forged(_)) if key.is_quicknet() => {
                ". The file is forged, or its beacon is not drand's: for a trial cluster, give \
                 --beacon-key the text of beacon-public-key in its home"
            }
            _ => "",
        };
        refused(&args.file, format!("{error}{hint}"))
    })?;

    if let Some(saved) = saved {
        saved.compare(&draw.file).map_err(|error| refused(&args.file, error))?;
    }
    Ok(draw)
}

fn tickets_won(draw: &VerifiedDraw) -> u64 {
    draw.outcome.winners.iter().map(|winner| u64::from(winner.tickets)).sum()
}

fn report(args: &VerifyDrawArgs, key: &BeaconKey, draw: &VerifiedDraw) -> Value {
    let VerifiedDraw { file, outcome, persons } = draw;
    let lists = file.lists.iter().map(|list| {
        json!({"region": list.region(), "count": list.count(), "root": list.root().to_string()})
    });
    let mut report = json!({
        "valid": true,
        "draw": file.terms.draw,
        "round": file.terms.round,
        "quicknet": key.is_quicknet(),
        "seals_compared": args.seals.is_some(),
        "seals": lists.collect::<Vec<_>>(),
        "missing": file.missing,
        "skipped": file.skipped,
        "persons": persons,
        "tickets": tickets_won(draw),
        "winners": {"count": file.winner_count, "root": outcome.root.to_string()},
    });
    if args.winners {
        // An entry is a text, because many readers of JSON round numbers above 2^53.
        let listed = |DrawWinner { person, region, concert, entry, tier, tickets }: &DrawWinner| {
            json!({"person": person.to_string(), "region": region, "concert": concert,
                "entry": entry.to_string(), "tier": tier, "tickets": tickets})
        };
        report["winners"]["entries"] = outcome.winners.iter().map(listed).collect();
    }
    report
}

fn print(args: &VerifyDrawArgs, key: &BeaconKey, draw: &VerifiedDraw) {
    let VerifiedDraw { file, outcome, persons } = draw;
    let (name, round, count) = (&file.terms.draw, file.terms.round, file.winner_count);
    let beacon = if key.is_quicknet() { "drand's quicknet" } else { "the given key, NOT of drand" };
    output::line(format_args!("valid: the winners of {name} follow from its lists and its beacon"));
    output::line(format_args!("beacon: round {round} at {}, of {beacon}", time_of_round(round)));
    for list in &file.lists {
        let (region, count, root) = (list.region(), list.count(), list.root());
        output::line(format_args!("entries in {region}: {count}, root {root}"));
    }
    output::line(format_args!("winners: {count} of {persons}, tickets: {}", tickets_won(draw)));
    for region in &file.missing {
        output::line(format_args!("missing: the entries of {region} did not take part"));
    }
    for (region, at) in &file.skipped {
        let known = if *at < time_of_round(round) { "before" } else { "AFTER" };
        output::line(format_args!(
            "skipped: the seller left {region} out at {at}, {known} the round"
        ));
    }
    output::line(match args.seals {
        Some(_) => "seals: all lists are those that were saved before the round",
        None => "seals: not compared. Only --seals shows that no list was changed after the round",
    });

    if args.winners {
        let mut table = output::table(&["person", "region", "concert", "entry", "tier", "tickets"]);
        for winner in &outcome.winners {
            let line = format!("{} {winner}", winner.person);
            table.add_row(line.split(' ').collect::<Vec<_>>());
        }
        output::line(table);
    }
}
