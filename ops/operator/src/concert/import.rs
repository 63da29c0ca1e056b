//! `ops concert import`: creates and changes many concerts from a file.
//!
//! The whole file is checked first, here and by the arbiters, so a mistake changes nothing. Then it
//! is saved in parts. An interrupted import is simply repeated: saved concerts are unchanged.
//! A concert that somebody else changes after the check is not overwritten.

use super::catalogue_fields::without_fields;
use super::differences::differences;
use super::import_file::{self, FileMistake, ImportedFile, StoredDefinitions};
use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, anyhow};
use arbiter_api::limits::{IMPORT_CONCERTS_MAX, OPERATOR_BODY_MAX_BYTES};
use arbiter_api::{ConcertOrder, ConcertQuery, ImportRequest, ImportSummary, ReplicatedConcerts};
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::concert::fetch_orders;
use indicatif::ProgressBar;
use region_api::ConcertName;
use region_api::wire::ConcertDefinition;
use region_api::wire::setting::ConcertSetting;
use std::collections::HashMap;
use std::fmt::Display;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use table_files::limits::FILE_MAX_BYTES;

/// Mistakes and names that a message lists.
const LISTED_MAX: usize = 20;
/// Room for a request's own fields.
const ENVELOPE_BYTES: usize = 128;

/// Arguments of `ops concert import`.
#[derive(Debug, clap::Args)]
#[command(after_help = format!("\
A table has one row for each tier; see ops/concerts.example.csv. A row above them names the columns.
  required: concert, title, sale_opens_at, tier, total, currency,
            and price (120.00) or price_minor (12000)
  optional: venue, time_zone, starts_at, ends_at, doors_open_at, sale_closes_at, hold,
            max_per_order, max_per_person, max_per_identity, guests, challenge, refundable,
            tier_title
  optional, and kept if the column is missing: description, address, picture_url, vat_rate,
            public_opens_at, transferable, refundable_until, refundable_if_wanted,{}
            and a tier's fee (2.50) and hidden
Times are local (2031-03-07 10:00) if the concert has a time_zone, or have an offset
(2031-03-07T10:00+01:00). Later rows of a concert may leave its columns empty.

A JSON file is an array of bodies of `PUT /v1/concerts/{{concert}}`, each with its name in \
`concert`.

An existing concert gets the definition in the file, with defaults for what that leaves out.
Its draw stays, unless a JSON file has the field `draw`; null removes the draw. So do `codes`, a
tier's `prices`, and the fields of the columns that are kept. A gate stays a gate; a JSON file
changes it with the field `gate`. Numbered seats stay too, so `total` must be their number.
Only a JSON file has passes, windows, stops, classes and `stop_times`, which may be times of day.
They stay if a file leaves them out.",
    newer_columns()))]
pub struct ImportArgs {
    /// CSV, .xlsx or JSON file of up to 128 MiB
    file: PathBuf,
    /// Check the file and show what would change, but save nothing
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// One line of the help for each newer setting.
fn newer_columns() -> String {
    ConcertSetting::newer().flat_map(|it| ["\n            ", it.column(), ","]).collect()
}

/// Runs the command.
pub async fn run(context: &CommandContext, cluster: &ClusterFile, args: ImportArgs) -> Result<()> {
    let mut file = read_file(&args.file)?;
    // They may explain a refusal, so they come before it.
    for warning in &file.warnings {
        output::note(format_args!("warning: {warning}"));
    }

    let arbiters = ArbiterClient::of(cluster)?;
    let seen: ReplicatedConcerts = arbiters.get("/v1/concerts?limit=1").await?;
    let (mut summary, stored) = complete_and_preview(&arbiters, &mut file, &args.file).await?;
    if !summary.refused.is_empty() {
        for refused in summary.refused.iter_mut().take(LISTED_MAX) {
            let mut names = file.concerts.iter().map(|one| one.concert.as_ref());
            if let Some(index) = names.position(|name| name == Some(&refused.concert)) {
                refused.reason = file.locate(index, &refused.reason);
            }
        }
        let (path, reasons) = (args.file.display(), list_refused(&summary));
        let why = format!("nothing was imported from {path}:{reasons}");
        return Err(CommandFailure::Check(why).into());
    }

    let concerts = file.concerts;
    let before = |new: &ConcertDefinition| stored.get(new.concert.as_ref()?);
    let mut doubts = Vec::from_iter(concerts.iter().flat_map(|it| it.import_warnings(before(it))));
    if summary.created > 0 || !summary.changed.is_empty() {
        let is_partial = !file.warnings.is_empty();
        doubts.extend(is_partial.then(|| "parts of the file are left out".to_owned()));
        let pairs = Vec::from_iter(concerts.iter().map(|it| (it, before(it))));
        doubts.extend(super::warnings::of_invoices(cluster, &pairs).await);
        doubts.extend(super::warnings::of_human_check(cluster, &pairs).await);
    }
    let warning = (!doubts.is_empty()).then(|| format!("likely mistakes:{}", list(&doubts)));
    args.confirmation.unless(args.dry_run).ask_if_doubtful(warning.as_slice())?;
    if !summary.changed.is_empty() {
        let most = if args.dry_run { usize::MAX } else { LISTED_MAX };
        let warning = describe_changes(&stored, &concerts, &summary.changed, most);
        match args.dry_run {
            true => output::note(warning),
            false => args.confirmation.ask(&warning, "change")?,
        }
    }
    if !args.dry_run {
        summary = save_unless_changed(&arbiters, &concerts, Some(seen.concerts_version)).await?;
    }
    if context.json {
        return output::json(&summary);
    }
    let ImportSummary { created, changed, unchanged, .. } = summary;
    let counts = format!("{created} created, {} changed, {unchanged} unchanged", changed.len());
    output::line(match args.dry_run {
        true => format!("dry run, nothing was saved. The import would give: {counts}"),
        false => counts,
    });
    Ok(())
}

/// Adds to the file's concerts what stays from the stored ones. Returns the result of a dry run,
/// and the definitions that it would replace.
async fn complete_and_preview(
    arbiters: &ArbiterClient,
    file: &mut ImportedFile,
    path: &Path,
) -> Result<(ImportSummary, StoredDefinitions)> {
    // Without the fields that can stay, a concert differs from every stored one that has any.
    let plain: Vec<_> = file.concerts.iter().map(without_fields).collect();
    let mut summary = send(arbiters, &plain, true, None).await?;
    let mut stored = fetch_stored(arbiters, &summary).await?;

    file.keep_draws(&stored);
    file.keep_gates(&stored);
    file.keep_catalogue(&stored).map_err(|mistakes| refusal(path, &mistakes))?;
    let kept = file.keep_earlier_readings(&stored);
    if kept > 0 {
        output::note(format_args!(
            "Unchanged concerts that stay without a time zone: {kept}. To set it, add time_zone."
        ));
    }

    if file.concerts != plain {
        summary = send(arbiters, &file.concerts, true, None).await?;
        if summary.changed.iter().any(|name| !stored.contains_key(name)) {
            stored = fetch_stored(arbiters, &summary).await?;
        }
    }
    Ok((summary, stored))
}

pub(crate) fn refusal(path: &Path, mistakes: &[FileMistake]) -> CommandFailure {
    let (name, mistakes) = (path.display(), list(mistakes));
    CommandFailure::Usage(format!("nothing was imported from {name}:{mistakes}"))
}

fn read_file(path: &Path) -> Result<ImportedFile> {
    let name = path.display();
    let refuse = |mistakes: Vec<FileMistake>| refusal(path, &mistakes);
    let reading = || format!("reading {name}");
    let file = std::fs::File::open(path).with_context(reading)?;
    table_files::check_size(file.metadata()?.len()).map_err(|mistake| refuse(mistake.into()))?;

    // A pipe does not tell its size.
    let mut bytes = Vec::new();
    file.take(FILE_MAX_BYTES + 1).read_to_end(&mut bytes).with_context(reading)?;
    Ok(import_file::read(&bytes).map_err(refuse)?)
}

/// The present definitions of at least those concerts that a dry run changes or refuses.
async fn fetch_stored(
    arbiters: &ArbiterClient,
    summary: &ImportSummary,
) -> Result<StoredDefinitions> {
    let mut orders: Vec<ConcertOrder> = Vec::new();
    // A refused concert may not exist.
    if summary.changed.len() > LISTED_MAX || !summary.refused.is_empty() {
        orders = fetch_orders(arbiters, ConcertQuery::default(), usize::MAX).await?;
    } else {
        for name in &summary.changed {
            orders.push(arbiters.get(&format!("/v1/concerts/{name}")).await?);
        }
    }
    let definitions = orders.into_iter().map(|order| order.definition.without_limit_stock());
    Ok(definitions.filter_map(|one| Some((one.concert.clone()?, one))).collect())
}

/// The old and new value of each setting that changes, for the first `most` of the concerts.
fn describe_changes(
    stored: &StoredDefinitions,
    concerts: &[ConcertDefinition],
    changed: &[ConcertName],
    most: usize,
) -> String {
    let (listed, others) = changed.split_at(most.min(changed.len()));
    let new: HashMap<_, _> = concerts.iter().map(|one| (one.concert.as_ref(), one)).collect();

    let mut text = "Existing concerts get another definition:".to_owned();
    for name in listed {
        text += &format!("\n  {name}");
        if let Some((old, new)) = stored.get(name).zip(new.get(&Some(name))) {
            text.extend(differences(old, new).iter().map(|line| format!("\n    {line}")));
        }
    }
    if !others.is_empty() {
        text += &format!("\n  and {} more; --dry-run lists all", others.len());
    }
    text
}

/// Saves concerts at the arbiters. The regions get them within seconds.
pub async fn save(arbiters: &ArbiterClient, all: &[ConcertDefinition]) -> Result<ImportSummary> {
    save_unless_changed(arbiters, all, None).await
}

async fn save_unless_changed(
    arbiters: &ArbiterClient,
    all: &[ConcertDefinition],
    read_version: Option<u64>,
) -> Result<ImportSummary> {
    let failure = match send(arbiters, all, false, read_version).await {
        Ok(summary) if summary.refused.is_empty() => return Ok(summary),
        Ok(summary) => anyhow!("refused:{}", list_refused(&summary)),
        Err(error) => error,
    };
    Err(failure.context("only a part may be saved; repeat the import to save the rest"))
}

async fn send(
    arbiters: &ArbiterClient,
    concerts: &[ConcertDefinition],
    dry_run: bool,
    read_version: Option<u64>,
) -> Result<ImportSummary> {
    let progress = ProgressBar::new(concerts.len() as u64);
    let (mut summary, mut rest) = (ImportSummary::default(), concerts);
    while !rest.is_empty() {
        let part;
        (part, rest) = rest.split_at(count_for_one_request(rest)?);
        let request = ImportRequest { concerts: part.to_vec(), dry_run, read_version };
        summary.add(arbiters.post("/v1/concerts", &request).await?);
        progress.inc(part.len() as u64);
    }
    progress.finish_and_clear();
    Ok(summary)
}

/// Number of leading concerts that fit into a request; at least one.
fn count_for_one_request(concerts: &[ConcertDefinition]) -> Result<usize> {
    let (mut count, mut size_bytes) = (0, ENVELOPE_BYTES);
    for concert in concerts.iter().take(IMPORT_CONCERTS_MAX) {
        size_bytes += serde_json::to_vec(concert)?.len() + 1;
        if size_bytes > OPERATOR_BODY_MAX_BYTES {
            break;
        }
        count += 1;
    }
    Ok(count.max(1))
}

fn list_refused(summary: &ImportSummary) -> String {
    let lines = summary.refused.iter().map(|one| format!("{}: {}", one.concert, one.reason));
    list(&lines.collect::<Vec<_>>())
}

/// The first items, each on a new line.
fn list(items: &[impl Display]) -> String {
    let mut text: String =
        items.iter().take(LISTED_MAX).map(|item| format!("\n  {item}")).collect();
    if items.len() > LISTED_MAX {
        text += &format!("\n  and {} more", items.len() - LISTED_MAX);
    }
    text
}
