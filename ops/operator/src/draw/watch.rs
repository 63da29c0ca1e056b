//! `ops draw watch`: follows a draw, and saves the seals that appear before its round.
//!
//! The clock of this machine decides what is early enough, never a time that a shop reports. The
//! file only grows, so a second run keeps the seals of the first.

use super::limits::{WATCH_PAUSE_MAX_MS, WATCH_PAUSE_MIN_MS, WATCHED_STATUS_WITHIN};
use super::saved_seals::{SavedSeal, SavedSeals, is_proof};
use super::show::step_text;
use super::source::{CheckedStatus, DrawSelection, DrawSource, ask_all};
use crate::clock::now;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result};
use futures::future::join_all;
use region_api::draw::{DrawName, DrawTerms, time_of_round};
use region_api::wire::{DrawState, DrawStatus};
use region_api::{RegionName, Timestamp};
use serde_json::json;
use std::collections::{BTreeSet, HashMap};
use std::fs::File;
use std::io::Write as _;
use std::path::PathBuf;
use std::time::Duration;

/// Arguments of `ops draw watch`.
#[derive(Debug, clap::Args)]
pub(super) struct WatchDrawArgs {
    #[command(flatten)]
    selection: DrawSelection,
    /// File for the seals. Those that it already has are kept [default: NAME.seals]
    #[arg(long, value_name = "FILE")]
    seals: Option<PathBuf>,
}

/// Runs the command, until every source that answers has winners.
pub(super) async fn run(context: &CommandContext, args: WatchDrawArgs) -> Result<()> {
    let (draw, sources) = (&args.selection.name, args.selection.sources(context)?);
    let first = ask_all(&sources, DrawSource::status).await?;
    let mut recorder = SealRecorder::open(args.seals.unwrap_or(format!("{draw}.seals").into()))?;
    let round = first.answers[0].1.terms.round;
    output::note(format_args!("watching {draw}: round {round} is due at {}", time_of_round(round)));
    for (_, checked) in &first.answers {
        recorder.record(checked, now())?;
    }

    let mut shown: HashMap<&str, String> = HashMap::new();
    loop {
        let look = async |source: &DrawSource| {
            let answer = tokio::time::timeout(WATCHED_STATUS_WITHIN, source.status()).await;
            Ok::<_, anyhow::Error>((answer.context("no answer in time")??, now()))
        };
        let mut statuses = Vec::new();
        for (source, answer) in sources.iter().zip(join_all(sources.iter().map(look)).await) {
            let step = match &answer {
                Ok((checked, _)) => step_text(&checked.status),
                Err(error) => format!("{error:#}"),
            };
            if shown.insert(&source.label, step.clone()).as_ref() != Some(&step) {
                output::note(format_args!("{} {}: {step}", now(), source.label));
            }
            if let Ok((checked, seen_at)) = answer {
                recorder.record(&checked, seen_at)?;
                statuses.push(checked.status);
            }
        }

        if !statuses.is_empty() && statuses.iter().all(|status| status.state >= DrawState::Drawn) {
            return recorder.report(context, draw, &statuses);
        }
        tokio::time::sleep(pause(&statuses, now())).await;
    }
}

/// Long while the entry is open, and short from its close.
fn pause(statuses: &[DrawStatus], now: Timestamp) -> Duration {
    let closes_ms = statuses.iter().map(|status| status.settings.entry_closes_at.ms()).min();
    let left_ms = closes_ms.unwrap_or(0).saturating_sub(now.ms());
    Duration::from_millis((left_ms / 10).clamp(WATCH_PAUSE_MIN_MS, WATCH_PAUSE_MAX_MS))
}

/// The file of seals, and its content.
struct SealRecorder {
    path: PathBuf,
    file: File,
    saved: SavedSeals,
    /// Regions with a seal that is no proof, or without a list.
    unproven: BTreeSet<RegionName>,
}

impl SealRecorder {
    /// Opens the file at once, because at the seal it is too late to choose another one.
    fn open(path: PathBuf) -> Result<Self> {
        let file = File::options().create(true).append(true).open(&path);
        let file = file.map_err(|error| {
            CommandFailure::Usage(format!("writing {}: {error}", path.display()))
        })?;
        let is_new = file.metadata()?.len() == 0;
        let saved = if is_new { SavedSeals::default() } else { SavedSeals::read(&path)? };
        // Lines cannot be added to JSON, to UTF-16, or after an unfinished line.
        if std::fs::read(&path)? != saved.to_string().as_bytes() {
            let why = format!("{} was not written by `watch`; name another file", path.display());
            return Err(CommandFailure::Usage(why).into());
        }
        Ok(Self { path, file, saved, unproven: BTreeSet::new() })
    }

    fn record(&mut self, checked: &CheckedStatus, seen_at: Timestamp) -> Result<()> {
        let CheckedStatus { status, terms } = checked;
        if self.saved.terms.as_ref().is_some_and(|saved| saved != terms) {
            let why = format!(
                "the terms differ from those in {}: the shop has changed them after a seal, or \
                 that file is of another draw",
                self.path.display()
            );
            return Err(CommandFailure::Check(why).into());
        }
        self.unproven.extend(status.missing.iter().cloned());

        for seal in &status.seals {
            let (new, region) = (SavedSeal::of(seal)?, &seal.region);
            if self.saved.seals.contains(&new) {
                continue;
            }
            let is_changed = self.saved.seals.iter().any(|saved| saved.region == *region);
            let is_in_time = is_proof(seal, terms, seen_at);
            if (is_changed || !is_in_time) && self.unproven.insert(region.clone()) {
                let fault = match (is_changed, seal.late) {
                    (true, _) => "has changed",
                    (false, true) => "is late",
                    (false, false) => "was first seen after the round",
                };
                output::note(format_args!("warning: the seal of {region} {fault}"));
            }
            // A shop that changes a seal again and again must not fill the disk.
            let count = self.saved.seals.iter().filter(|saved| saved.region == *region).count();
            if is_in_time && count < 2 {
                self.append(terms, new)?;
            }
        }
        Ok(())
    }

    fn append(&mut self, terms: &DrawTerms, seal: SavedSeal) -> Result<()> {
        let is_new = self.saved.terms.is_none() && self.saved.seals.is_empty();
        let text = if is_new { format!("{terms}\n{seal}\n") } else { format!("{seal}\n") };
        let written = self.file.write_all(text.as_bytes()).and_then(|()| self.file.sync_all());
        written.with_context(|| format!("writing `{seal}` to {}", self.path.display()))?;

        output::note(format_args!("saved: {seal}"));
        self.saved.terms = Some(terms.clone());
        self.saved.seals.push(seal);
        Ok(())
    }

    fn report(
        mut self,
        context: &CommandContext,
        draw: &DrawName,
        all: &[DrawStatus],
    ) -> Result<()> {
        // The terms alone, so that `verify` names the seal that the file lacks.
        if self.file.metadata()?.len() == 0 {
            writeln!(self.file, "{}", all[0].terms)?;
        }
        let saved: Vec<String> = self.saved.seals.iter().map(SavedSeal::to_string).collect();
        if context.json {
            return output::json(&json!({"draw": draw, "seals_file": self.path, "saved": saved,
                "unproven": self.unproven, "regions": all}));
        }

        let (program, path) = (common::program_name::name(), self.path.display());
        output::line(format_args!("{draw} is drawn. Seals in {path}: {}", saved.len()));
        for region in &self.unproven {
            output::line(format_args!("No proof for the list of {region}."));
        }
        output::line(format_args!(
            "Save its public file, then check it: {program} draw verify FILE --seals {path}"
        ));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TERMS: &str = "boxoffice-draw-1 demo 123 demo/A=2";

    /// A status with the seals of these regions: name, digit of the root, and whether it is late.
    fn status(terms: &str, seals: &[(&str, &str, bool)]) -> CheckedStatus {
        let at = time_of_round(1);
        let seal = |(region, digit, late): &(&str, &str, bool)| {
            json!({"region": region, "count": 1, "root": digit.repeat(64), "sealed_at": at,
                "late": late, "signed": ""})
        };
        let status = json!({
            "draw": "demo", "state": "sealed", "concerts": [], "terms": terms, "round": u64::MAX,
            "settings": {"name": "demo", "entry_opens_at": at, "entry_closes_at": at,
                "draw_at": at, "wait_ms": 1000, "per": "user", "save_card": false},
            "paused": false, "entries": 0, "seals": seals.iter().map(seal).collect::<Vec<_>>(),
            "missing": [], "winners_waiting": 0, "region": "east", "as_of": at,
        });
        let status = serde_json::from_value(status).unwrap();
        CheckedStatus { status, terms: terms.parse().unwrap() }
    }

    #[test]
    fn only_punctual_seals_that_were_seen_before_the_round_are_saved() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("demo.seals");
        let (before, at_round) = (time_of_round(122), time_of_round(123));
        let mut first = SealRecorder::open(path.clone()).unwrap();
        first.record(&status(TERMS, &[("east", "a", false), ("west", "b", true)]), before).unwrap();

        let mut second = SealRecorder::open(path.clone()).unwrap();
        let later = status(TERMS, &[("east", "a", false), ("south", "c", false)]);
        second.record(&later, at_round).unwrap();
        let expected = format!("{TERMS}\nseal east 1 {}\n", "a".repeat(64));
        assert_eq!(std::fs::read_to_string(&path).unwrap(), expected);
        let unproven = [first.unproven, second.unproven].map(|regions| json!(regions));
        assert_eq!(unproven, [json!(["west"]), json!(["south"])]);
    }

    #[test]
    fn a_changed_seal_is_kept_beside_the_first_and_changed_terms_end_the_watch() {
        let folder = tempfile::tempdir().unwrap();
        let (path, before) = (folder.path().join("demo.seals"), time_of_round(122));
        let mut recorder = SealRecorder::open(path.clone()).unwrap();
        for digit in ["a", "b", "c"] {
            recorder.record(&status(TERMS, &[("east", digit, false)]), before).unwrap();
        }
        assert_eq!(SavedSeals::read(&path).unwrap().seals.len(), 2);
        assert_eq!(json!(recorder.unproven), json!(["east"]));

        let changed = recorder.record(&status(&TERMS.replace("123", "124"), &[]), before);
        assert!(changed.unwrap_err().to_string().starts_with("the terms differ"));
    }
}
