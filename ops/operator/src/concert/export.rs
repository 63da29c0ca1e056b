//! `ops concert export`: the tickets, invoices or waiting list of all regions as CSV.
//!
//! Nothing is written until every region has given its last page.

use crate::settlement::stages::regions_with_books;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result};
use arbiter_api::RegionsView;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use cluster::{ClusterFile, RegionAccess};
use region_api::export::{CsvDialect, ExportFile, ExportKind, ExportPage, ExportQuery};
use region_api::{ConcertName, RegionName, Timestamp};
use std::collections::BTreeMap;
use std::io::{ErrorKind, Write as _};

/// Arguments of `ops concert export`.
#[derive(Debug, clap::Args)]
pub(super) struct ExportArgs {
    /// Name of the concert
    name: ConcertName,
    /// List invoices and credit notes instead of tickets, also of an archived concert
    #[arg(long)]
    invoices: bool,
    /// List the confirmed entries of the waiting list instead of tickets
    #[arg(long, conflicts_with = "invoices")]
    waiting_list: bool,
    /// Write semicolons between cells and decimal commas, for spreadsheets that expect them
    #[arg(long)]
    semicolon: bool,
    /// Without arbiters, the region that sells it [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
}

/// The regions that an export needs.
pub(crate) struct ExportSources {
    pub(crate) regions: Vec<RegionName>,
    /// The time of each region's latest write-off.
    pub(crate) write_offs: BTreeMap<String, Timestamp>,
}

/// Runs the command.
pub(super) async fn run(
    context: &CommandContext,
    cluster: &ClusterFile,
    args: ExportArgs,
) -> Result<()> {
    if context.json {
        return Err(CommandFailure::Usage("the export is CSV: leave out --json".to_owned()).into());
    }
    let kind = match (args.invoices, args.waiting_list) {
        (true, _) => ExportKind::Invoices,
        (_, true) => ExportKind::WaitingList,
        _ => ExportKind::Tickets,
    };
    let dialect = if args.semicolon { CsvDialect::Semicolon } else { CsvDialect::Comma };
    let ExportSources { regions, write_offs } = find_sources(cluster, args.region).await?;

    let mut file = ExportFile::new(kind, dialect, write_offs.clone());
    for region in &regions {
        let added = read_pages(cluster.region(Some(region))?, &args.name, kind, |page| {
            note_due_invoices(region, page);
            Ok(file.add_page(page)?)
        });
        added.await.with_context(|| format!("nothing was exported: region {region}"))?;
    }
    for (region, at) in write_offs {
        output::note(format_args!(
            "note: {region} was written off at {at}. Its heir has the tickets that it sold until \
             then, but not their names, e-mail addresses and invoices, nor its waiting list"
        ));
    }
    print_file(&file)
}

pub(crate) fn print_file(file: &ExportFile) -> Result<()> {
    // Unlike a closed pipe, a full disk would leave a short file behind.
    let mut stdout = std::io::stdout().lock();
    match stdout.write_all(file.as_bytes()).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        written => written.context("writing the file"),
    }
}

pub(crate) async fn find_sources(
    cluster: &ClusterFile,
    region: Option<RegionName>,
) -> Result<ExportSources> {
    if cluster.arbiters.is_empty() {
        let regions = vec![cluster.region(region.as_ref())?.region.clone()];
        return Ok(ExportSources { regions, write_offs: BTreeMap::new() });
    }
    if region.is_some() {
        let why = "with arbiters, the export has all regions: leave out --region";
        return Err(CommandFailure::Usage(why.to_owned()).into());
    }

    let arbiters = ArbiterClient::of(cluster)?;
    let regions = regions_with_books(cluster, &arbiters).await?;
    anyhow::ensure!(!regions.is_empty(), "nothing was exported: no region has a database");
    // Read second, so that it has the write-off of every region that was left out.
    let view: RegionsView = arbiters.get("/v1/regions").await?;
    let write_offs = view.regions.iter();
    let write_offs = write_offs.filter_map(|it| Some((it.region.to_string(), it.written_off_at?)));
    Ok(ExportSources { regions, write_offs: write_offs.collect() })
}

pub(crate) async fn read_pages(
    region: &RegionAccess,
    concert: &ConcertName,
    kind: ExportKind,
    mut take: impl FnMut(&ExportPage) -> Result<()>,
) -> Result<()> {
    let client = AdminClient::of(region)?;
    let mut query = ExportQuery { kind, after: None };
    loop {
        let path =
            format!("/v1/concerts/{concert}/export?{}", serde_urlencoded::to_string(&query)?);
        let page: ExportPage = client.get(&path).await?;
        take(&page)?;

        query.after = page.next;
        if query.after.is_none() {
            return Ok(());
        }
    }
}

/// Says so if a region's last page shows due orders.
pub(crate) fn note_due_invoices(region: &RegionName, page: &ExportPage) {
    if page.has_due_invoices && page.next.is_none() {
        output::note(format_args!(
            "note: {region} has not issued all invoices and credit notes yet. If this stays so, \
             check the seller's `name` and `address`"
        ));
    }
}
