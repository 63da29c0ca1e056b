//! `ops concert archive`: writes the books of settled concerts into signed files, then has the
//! regions delete them.
//!
//! Invariant: a concert becomes archived only after its file is on disk, was read back and has
//! passed the audit, its salts are in every region, and the installation's backups have the file
//! and the arbiters' state.

use super::archived_draw::{ArchivedDrawFiles, DrawFileWriter};
use super::concert_archive::ConcertArchive;
use super::stages::{
    SettlementCluster, SettlementSelection, confirmation_word, list, names_before,
};
use crate::CommandContext;
use crate::backup::{ArchiveStore, ArchiveToCopy};
use crate::clock::now;
use crate::confirmation::Confirmation;
use crate::output::{self, ProgressStep};
use anyhow::{Context as _, Result, bail, ensure};
use cluster::ClusterFile;
use common::files::replace_durably;
use region_api::archive_file::{seal_archive, sha256_hex};
use region_api::limits::{SALTS_PER_REQUEST_MAX, SETTLEMENT_CONCERTS_MAX};
use region_api::wire::ConcertDefinition;
use region_api::wire::people::PersonSalts;
use region_api::wire::settlement::{SettlementStage, SettlementStatus};
use region_api::{ConcertName, MasterKeys, SeatMap, SeatMapId};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use uuid::Uuid;
use verify::account::ConcertRecords;
use verify::{AuditVerdict, books_are_unchanged};

/// End of the names of archives.
pub const EXTENSION: &str = "archive";

/// Arguments of `ops concert archive`.
#[derive(Debug, clap::Args)]
pub struct ArchiveArgs {
    #[command(flatten)]
    selection: SettlementSelection,
    /// Folder for the files, one NAME.archive for each concert. The backups of an installation get
    /// copies
    #[arg(long, value_name = "FOLDER")]
    into: PathBuf,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Runs the command. Concerts that are archived keep their files.
pub async fn run(context: &CommandContext, cluster: &ClusterFile, args: ArchiveArgs) -> Result<()> {
    let draws = DrawFileWriter::new(cluster, &args.into);
    let mut cluster = SettlementCluster::open(cluster, args.selection).await?;
    let before = cluster.check_order(SettlementStage::Archived).await?;
    let names = names_before(&before, SettlementStage::Archived);
    if !names.is_empty() {
        let store = ArchiveStore::of(&context.home)?;
        let consequences = consequences(&before) + if store.is_none() { UNCOPIED } else { "" };
        args.confirmation.ask(&consequences, &confirmation_word(&names))?;
        let digests = write_archives(&mut cluster, &names, &args.into, draws).await?;
        match &store {
            Some(store) => back_up_and_advance(&cluster, store, &digests, &args.into).await?,
            None => cluster.advance(&names, SettlementStage::Archived, &digests).await?,
        }
    }
    let step = ProgressStep::begin("deletion in the regions");
    let open = cluster.wait_for(&cluster.names, SettlementStage::Archived).await;
    step.done(if open.is_empty() { "is complete" } else { "goes on" });
    if !open.is_empty() {
        output::note(format_args!("{}\nRegions do the rest by themselves.", list(&open)));
    }
    let mut table = output::table(&["concert", "file", "sha-256"]);
    let mut archives = BTreeMap::new();
    for status in cluster.check_order(SettlementStage::Archived).await? {
        let sha256 = status.archive_sha256.unwrap_or_default();
        let path = path_of(&args.into, &status.concert);
        let is_it = |file: &PathBuf| std::fs::read(file).is_ok_and(|it| sha256_hex(&it) == sha256);
        let file = [path.with_added_extension(&sha256), path].into_iter().find(is_it);
        let shown = file.as_ref().map(|file| file.display().to_string());
        let absent = if sha256.is_empty() { "none: it was deleted" } else { "NOT IN THIS FOLDER" };
        let shown = shown.unwrap_or_else(|| absent.to_owned());
        table.add_row([status.concert.to_string(), shown, sha256.clone()]);
        archives.insert(status.concert, json!({ "file": file, "sha256": sha256 }));
    }
    if context.json {
        return output::json(&json!({ "archived": archives, "deleted": open.is_empty() }));
    }
    output::line(table);
    Ok(())
}

/// Archives the concerts, each only after the backups have its file and the arbiters' state.
async fn back_up_and_advance(
    cluster: &SettlementCluster,
    store: &ArchiveStore<'_>,
    digests: &BTreeMap<ConcertName, String>,
    folder: &Path,
) -> Result<()> {
    for names in Vec::from_iter(digests.keys().cloned()).chunks(SETTLEMENT_CONCERTS_MAX) {
        let step = ProgressStep::begin("copies");
        let archives = Vec::from_iter(names.iter().map(|concert| ArchiveToCopy {
            concert,
            sha256: &digests[concert],
            file: path_of(folder, concert),
        }));
        let arbiters = cluster.backup_after_archiving(names, digests).await?;
        let place = store.put(&archives, arbiters.as_deref()).await;
        let place = place.context("the backups have no copy, so the regions keep the books")?;
        step.done(format_args!("are in {place}"));
        cluster.advance(names, SettlementStage::Archived, digests).await?;
    }
    if cluster.sources.arbiters.is_some() {
        store.renew_daily_backup().await;
    }
    Ok(())
}

fn path_of(folder: &Path, concert: &ConcertName) -> PathBuf {
    folder.join(format!("{concert}.{EXTENSION}"))
}

/// For a home that has no backups.
const UNCOPIED: &str = "\nThis home has no backups, so the files will be the only copy of the \
    books. In an installation, run the command on the machine with its home. Otherwise copy the \
    files, and back up the arbiters at once: from an older backup, they would halt the regions.";

fn consequences(all: &[SettlementStatus]) -> String {
    let new = all.iter().filter(|status| status.stage < SettlementStage::Archived);
    let mut text = format!(
        "All regions delete the orders and tickets of {} concerts for good. Doors no longer admit \
         these tickets, and buyers no longer see them. Of regions that were written off, the \
         archives have the tickets that their backup regions had copied.",
        new.clone().count()
    );
    let undated = new.filter(|status| status.starts_at.is_none() && !status.cancelled);
    let undated: Vec<String> = undated.map(|status| status.concert.to_string()).collect();
    if !undated.is_empty() {
        text += "\nThese have no date. Make sure that they have taken place:\n";
        text += &list(&undated);
    }
    text
}

/// Audits the concerts and writes their archives. Returns the SHA-256 of each.
async fn write_archives(
    cluster: &mut SettlementCluster,
    names: &[ConcertName],
    folder: &Path,
    mut draws: DrawFileWriter<'_>,
) -> Result<BTreeMap<ConcertName, String>> {
    std::fs::create_dir_all(folder).with_context(|| format!("creating {}", folder.display()))?;
    let step = ProgressStep::begin("books");
    cluster.require(names, SettlementStage::Settled).await?;
    let (evidence, verdict) = cluster.audit(names).await?;
    step.done(format_args!("are correct: {} payments", verdict.looked_at.payments));

    let step = ProgressStep::begin("archives");
    let seat_maps = evidence.seat_maps.clone();
    let mut all = ConcertRecords::split(evidence);
    let customers = all.values().flat_map(ConcertRecords::customers).collect();
    let salts = store_salts(cluster, customers).await?;
    let (mut digests, mut written) = (BTreeMap::new(), Vec::new());
    for concert in names {
        let records = all.remove(concert);
        let regions = cluster.sources.regions.len();
        let Some(mut records) = records.filter(|records| records.books.len() == regions) else {
            bail!("not every region has shown the books of {concert}: repeat the command");
        };
        records.replace_people(concert, &salts);
        let draw_files = draws.write(&records.books).await?;
        let archive = new_archive(concert, records, draw_files, &seat_maps, &verdict);
        let sha256 = write_checked(&archive, &path_of(folder, concert), &cluster.sources.keys)?;
        digests.insert(concert.clone(), sha256);
        written.extend(archive.records.books);
    }
    cluster.require(names, SettlementStage::Settled).await?;
    let is_current = books_are_unchanged(&cluster.http, &cluster.sources, &written).await?;
    ensure!(is_current, "the books changed while the files were written: repeat the command");
    step.done("are written and were read back");
    Ok(digests)
}

fn new_archive(
    concert: &ConcertName,
    records: ConcertRecords,
    draw_files: ArchivedDrawFiles,
    all_maps: &BTreeMap<SeatMapId, SeatMap>,
    verdict: &AuditVerdict,
) -> ConcertArchive {
    let tiers = verdict.concerts.iter().filter(|tier| tier.concert == concert.as_str());
    // Buyers above a limit are named by hashes that an archive must not have.
    let not_proven = verdict.not_proven.iter().filter(|what| !what.starts_with("limits of "));
    let shared = tiers.clone().filter(|tier| !tier.channels.is_empty());
    let channels: BTreeMap<_, _> =
        shared.map(|it| (it.tier.clone(), it.channels.clone())).collect();
    let ids = records.books.iter().filter_map(|books| books.state.definition.seat_map);
    let seat_maps: BTreeMap<_, _> =
        ids.filter_map(|id| Some((id, all_maps.get(&id)?.clone()))).collect();
    let formats = records.books.iter().map(|books| books.state.definition.format_version());
    let version = formats.fold(ConcertDefinition::BASE_FORMAT, u32::max);
    ConcertArchive {
        version,
        channels,
        concert: concert.clone(),
        written_at: now(),
        account: records.account(),
        totals: tiers.map(|tier| (tier.tier.clone(), tier.total)).collect(),
        not_proven: not_proven.cloned().collect(),
        draw_files,
        seat_maps,
        records,
    }
}

/// Writes an archive and checks the written file. Returns its SHA-256.
fn write_checked(archive: &ConcertArchive, path: &Path, keys: &MasterKeys) -> Result<String> {
    let bytes = seal_archive(archive, &keys.archive_key())?;
    // It may be the only copy of other books, such as those of another standalone region.
    if path.exists() {
        let earlier = path.with_added_extension(sha256_hex(&std::fs::read(path)?));
        std::fs::rename(path, &earlier).with_context(|| format!("renaming {}", path.display()))?;
        output::note(format_args!("an earlier file is now {}", earlier.display()));
    }
    replace_durably(path, &bytes).with_context(|| format!("writing {}", path.display()))?;
    let (read, sha256) = ConcertArchive::read(path, &keys.archive_public_keys())?;
    let problems = read.audit();
    ensure!(problems.is_empty(), "{} does not pass the audit: {problems:?}", path.display());
    Ok(sha256)
}

/// Returns the salt of each user, after all regions have stored it. Users without one get a new
/// one.
async fn store_salts(
    cluster: &SettlementCluster,
    users: BTreeSet<Uuid>,
) -> Result<BTreeMap<Uuid, Uuid>> {
    let mut all = BTreeMap::new();
    for users in Vec::from_iter(users).chunks(SALTS_PER_REQUEST_MAX) {
        let new = users.iter().map(|user| (*user, Uuid::from_bytes(rand::random())));
        let mut salts = PersonSalts { salts: new.collect() };
        for (number, region) in cluster.sources.regions.iter().enumerate() {
            let request = cluster.http.put(format!("{}/v1/people/salts", region.url));
            let stored = region.fetch_json(request.bearer_auth(&region.token).json(&salts)).await?;
            if number == 0 {
                salts = stored;
            }
        }
        all.append(&mut salts.salts);
    }
    Ok(all)
}
