//! The content of an archive, and `ops verify --archive`, which checks one without a cluster.

use super::account::account_table;
use super::archived_draw::{ArchivedDrawFiles, DrawFileCheck};
use super::first_format;
use crate::channel::{hall_text, share_table};
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, ensure};
use arbiter_api::channels::{ChannelShares, kept_by};
use cluster::ClusterFile;
use cluster::secrets::read_master_keys;
use region_api::archive_file::{open_archive, sha256_hex};
use region_api::wire::ConcertDefinition;
use region_api::{ConcertName, PublicKey, SeatMap, SeatMapId, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;
use std::path::Path;
use verify::account::{ConcertAccount, ConcertRecords};
use verify::problems::{AuditProblem, ProblemList};
use verify::proof::LostRegions;
use verify::{buyer_limits, draws, payments, seat_owners};

/// The books of one concert in all regions. People are in it only as pseudonyms.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ConcertArchive {
    /// From 1 to [`ConcertDefinition::FORMAT_VERSION`].
    pub version: u32,
    pub concert: ConcertName,
    /// When the books were read.
    pub written_at: Timestamp,
    /// The totals of `records`.
    pub account: ConcertAccount,
    /// Tickets that there were of each tier, over all regions, without those of channels.
    pub totals: BTreeMap<String, u64>,
    /// The counters of channels, by tier.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub channels: BTreeMap<String, ChannelShares>,
    /// Statements that the audit before archiving could not prove.
    pub not_proven: Vec<String>,
    /// The public files of the concert's draw, which lie beside the archive.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub draw_files: ArchivedDrawFiles,
    /// The concert's map, by its SHA-256. Standalone regions may have different ones.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub seat_maps: BTreeMap<SeatMapId, SeatMap>,
    /// The rows.
    pub records: ConcertRecords,
}

impl ConcertArchive {
    /// Reads a file and checks its signature. Also returns its SHA-256.
    pub fn read(path: &Path, keys: &[PublicKey]) -> Result<(Self, String)> {
        let file = std::fs::read(path).with_context(|| format!("reading {}", path.display()))?;
        let archive: Self = open_archive(&file, keys).map_err(|error| {
            CommandFailure::Check(format!("{} cannot be used: {error}", path.display()))
        })?;
        let version = archive.version;
        let is_known = (1..=ConcertDefinition::FORMAT_VERSION).contains(&version);
        ensure!(is_known, "{}: version {version} is unknown", path.display());
        Ok((archive, sha256_hex(&file)))
    }

    /// Recomputes all that does not need the arbiters' log.
    pub fn audit(&self) -> Vec<AuditProblem> {
        let (books, mut problems) = (&self.records.books, ProblemList::default());
        books.iter().for_each(|books| verify::audit_books(books, &mut problems));
        buyer_limits::invariant_buyer_limits(books, &mut problems);
        draws::audit_draws(books, &mut problems);
        verify::invoices::invariant_invoice_numbers(books, &mut problems);
        seat_owners::invariant_seat_sold_once(books, &mut problems);
        for books in books {
            let map = books.state.definition.seat_map.and_then(|id| self.seat_maps.get(&id));
            seat_owners::invariant_seat_map(books, map, &mut problems);
        }
        if let Some(provider) = &self.records.provider {
            let converted = (self.version == 1).then(|| first_format::payments(books, provider));
            let listed = converted.as_ref().unwrap_or(provider);
            payments::invariant_provider(books, listed, &mut LostRegions::default(), &mut problems);
        }
        let mut sold: BTreeMap<&str, i64> = BTreeMap::new();
        for books in books {
            for (tier, row) in books.state.definition.tiers.iter().zip(&books.state.quota) {
                *sold.entry(tier.tier.as_str()).or_default() +=
                    row.columns.sold - row.columns.refunded;
            }
        }
        for (tier, sold) in sold {
            let total = self.totals.get(tier).copied().unwrap_or(0);
            if sold.unsigned_abs() > total {
                let detail = format!("tier {tier} has {sold} sold tickets, of {total}");
                problems.add("invariant_no_oversell", self.concert.as_str(), detail);
            }
        }
        let sum_of_rows = match self.version {
            1 => first_format::account(&self.records),
            _ => self.records.account(),
        };
        if self.account != sum_of_rows {
            let detail = "the account is not the sum of the rows".to_owned();
            problems.add("invariant_account", self.concert.as_str(), detail);
        }
        problems.into_problems()
    }
}

/// The keys in `file`; without one, those of the local cluster's master keys.
pub(crate) fn archive_keys(
    context: &CommandContext,
    file: Option<&Path>,
) -> Result<Vec<PublicKey>> {
    if let Some(file) = file {
        let reading = || format!("reading {}", file.display());
        let pem = std::fs::read_to_string(file).with_context(reading)?;
        return PublicKey::all_from_pem(&pem).with_context(reading);
    }
    let cluster = ClusterFile::read(&context.home).map_err(|_| {
        let why = "name the seller's public key with --public-key FILE; the seller prints it \
                   with `ops keys archive-key`";
        CommandFailure::Usage(why.to_owned())
    })?;
    Ok(read_master_keys(cluster.required_master_keys_file()?)?.archive_public_keys())
}

/// Runs `ops verify --archive`.
pub fn verify_file(context: &CommandContext, path: &Path, keys: Option<&Path>) -> Result<()> {
    let (archive, sha256) = ConcertArchive::read(path, &archive_keys(context, keys)?)?;
    let draw_files = DrawFileCheck::of(&archive.concert, &archive.draw_files, path);
    let problems = [archive.audit(), draw_files.problems].concat();
    let ConcertArchive { concert, written_at, account, mut not_proven, totals, channels, .. } =
        archive;
    not_proven.extend(draw_files.not_proven);
    if context.json {
        output::json(&json!({
            "ok": problems.is_empty(), "problems": problems, "concert": concert, "sha256": sha256,
            "written_at": written_at, "account": account, "not_proven": not_proven,
            "draw_files": draw_files.unchanged, "totals": totals, "channels": channels,
        }))?;
    } else {
        output::line(account_table(&[(concert.clone(), account.clone())].into()));
        crate::box_office::print_accounts(&account.box_office);
        for (tier, shares) in &channels {
            let row = |(name, share): (&_, &_)| (concert.to_string(), tier.clone(), *name, *share);
            output::line(share_table(shares.iter().map(row)));
            let total = totals.get(tier).copied().unwrap_or(0);
            output::line(hall_text(tier, total + kept_by(shares).get(), total));
        }
        output::line(format_args!("✓ signed and unchanged since {written_at}; SHA-256 {sha256}"));
        for name in &draw_files.unchanged {
            output::line(format_args!(
                "✓ {name} is unchanged; `ops draw verify` checks its winners"
            ));
        }
        not_proven.iter().for_each(|what| output::line(format_args!("? not proven: {what}")));
        for AuditProblem { invariant, place, detail } in &problems {
            output::line(format_args!("✗ {invariant} in {place}: {detail}"));
        }
        if problems.is_empty() {
            output::line("✓ the books are correct");
        }
    }
    if problems.is_empty() {
        return Ok(());
    }
    Err(CommandFailure::Check("the books are wrong".to_owned()).into())
}
