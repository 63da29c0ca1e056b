//! `ops invoice export`: the documents of a period as CSV on standard output, and as files.
//!
//! Nothing is written until every region has given its last document.

use super::pdf::{DocumentClient, DocumentNumber, folder_of, require_new, write_new};
use crate::concert::export::{ExportSources, find_sources, note_due_invoices, print_file};
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result};
use cluster::client::AdminClient;
use cluster::{ClusterFile, RegionAccess};
use futures::{StreamExt as _, stream};
use region_api::RegionName;
use region_api::export::{CsvDialect, ExportFile, ExportKind, ExportPage, InvoicePeriod};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// Files that a node makes at once: enough to hide the network, and little beside a sale.
const PDF_REQUESTS_MAX: usize = 4;

/// Arguments of `ops invoice export`.
#[derive(Debug, clap::Args)]
pub(super) struct InvoiceExportArgs {
    /// The first day, such as 2031-06-01
    #[arg(long, value_name = "DATE")]
    from: String,
    /// The last day, which is included
    #[arg(long, value_name = "DATE")]
    to: String,
    /// Also write each document as NUMBER.pdf into this folder, which must not exist
    #[arg(long, value_name = "FOLDER")]
    pdf: Option<PathBuf>,
    /// Also write each electronic invoice as NUMBER.xml into this folder, which must not exist. It
    /// may be that of --pdf
    #[arg(long, value_name = "FOLDER")]
    xml: Option<PathBuf>,
    /// Language of the files, such as `de` or `zh-Hans`
    #[arg(long, value_name = "TAG", default_value = "en")]
    language: String,
    /// Write semicolons between cells and decimal commas, for spreadsheets that expect them
    #[arg(long)]
    semicolon: bool,
    /// Only the series of this region [default: all regions]
    #[arg(long)]
    region: Option<RegionName>,
}

/// The documents of one region and its copies from written-off ones, by their numbers.
struct RegionDocuments<'a> {
    region: &'a RegionAccess,
    list: ExportPage,
}

/// Runs the command.
pub(super) async fn run(context: &CommandContext, args: InvoiceExportArgs) -> Result<()> {
    if context.json {
        return Err(CommandFailure::Usage("the export is CSV: leave out --json".to_owned()).into());
    }
    let period = InvoicePeriod { from: args.from, to: args.to, after: None };
    let instants =
        period.instants().map_err(|error| CommandFailure::Usage(format!("--{error}")))?;
    let mut folders: BTreeMap<&Path, Vec<&str>> = BTreeMap::new();
    for (format, folder) in [("pdf", &args.pdf), ("xml", &args.xml)] {
        if let Some(folder) = folder {
            require_new(folder, &format!("--{format}"))?;
            folders.entry(folder).or_default().push(format);
        }
    }
    let cluster = ClusterFile::read(&context.home)?;
    let ExportSources { mut regions, mut write_offs } =
        choose_regions(&cluster, args.region.clone()).await?;
    regions.sort();

    let dialect = if args.semicolon { CsvDialect::Semicolon } else { CsvDialect::Comma };
    // A region lists its copies only when it knows of the write-off.
    let mut file = ExportFile::new(ExportKind::Invoices, dialect, write_offs.clone());
    let (mut all, mut copies) = (Vec::new(), BTreeSet::new());
    for name in &regions {
        let region = cluster.region(Some(name))?;
        let list = read_region(region, period.clone()).await;
        let failure = || format!("nothing was exported: region {name}");
        let mut list = list.with_context(failure)?;
        // A former backup region may have the same copies.
        list.invoices.retain(|line| {
            line.region == *name || (args.region.is_none() && copies.insert(line.number.clone()))
        });
        file.add_page(&list).with_context(failure)?;
        write_offs.extend(list.write_offs.get(name.as_str()).map(|at| (name.to_string(), *at)));
        all.push(RegionDocuments { region, list });
    }
    write_folders(&all, &folders, &args.language).await.context("nothing was exported")?;

    print_file(&file)?;
    output::note(format_args!("documents from {} to {}: {}", period.from, period.to, file.lines()));
    for RegionDocuments { region, list } in &all {
        let numbers = list.invoices.iter().filter_map(|line| line.number.parse().ok());
        describe_series(&numbers.collect::<Vec<_>>()).into_iter().for_each(output::note);
        note_due_invoices(&region.region, list);
        if args.xml.is_some() {
            note_missing_xml(list);
        }
    }
    let lack = match args.region {
        Some(_) => "are missing",
        None => "are listed as far as they were copied, without billing addresses and files",
    };
    for (region, at) in write_offs.iter().filter(|(_, at)| **at >= instants.start) {
        output::note(format_args!(
            "warning: {region} was written off at {at}. The documents that it issued until then \
             {lack}. Its backups have the originals"
        ));
    }
    Ok(())
}

async fn choose_regions(cluster: &ClusterFile, only: Option<RegionName>) -> Result<ExportSources> {
    let regions = match only {
        Some(region) => vec![region],
        None if cluster.arbiters.is_empty() => {
            cluster.regions.iter().map(|access| access.region.clone()).collect()
        }
        None => return find_sources(cluster, None).await,
    };
    Ok(ExportSources { regions, write_offs: BTreeMap::new() })
}

/// Joins all pages into one, in the order of the numbers.
async fn read_region(region: &RegionAccess, mut period: InvoicePeriod) -> Result<ExportPage> {
    let (client, mut lines) = (AdminClient::of(region)?, BTreeMap::new());
    loop {
        let path = format!("/v1/invoices?{}", serde_urlencoded::to_string(&period)?);
        let mut page: ExportPage = client.get(&path).await?;
        for line in page.invoices.drain(..) {
            let number: DocumentNumber = line.number.parse()?;
            lines.insert((number.series, number.position), line);
        }

        period.after = page.next.take();
        if period.after.is_none() {
            page.invoices.extend(lines.into_values());
            return Ok(page);
        }
    }
}

/// Writes the files of its formats into each folder. All get their names when they are complete.
async fn write_folders(
    all: &[RegionDocuments<'_>],
    folders: &BTreeMap<&Path, Vec<&str>>,
    language: &str,
) -> Result<()> {
    let writing = |folder: &Path| format!("writing {}", folder.display());
    let mut drafts = Vec::new();
    for (folder, formats) in folders {
        let draft = tempfile::tempdir_in(folder_of(folder)).with_context(|| writing(folder))?;
        for format in formats {
            write_files(all, draft.path(), format, language).await?;
        }
        drafts.push((draft, folder));
    }
    for (draft, folder) in drafts {
        std::fs::rename(draft.path(), folder).with_context(|| writing(folder))?;
    }
    Ok(())
}

async fn write_files(
    all: &[RegionDocuments<'_>],
    folder: &Path,
    format: &str,
    language: &str,
) -> Result<()> {
    for RegionDocuments { region, list } in all {
        let client = DocumentClient::of(region)?;
        // Without its billing address, a copy is not the document that the buyer has.
        let own = list.invoices.iter().filter(|line| line.region == region.region);
        let own = Vec::from_iter(own.filter(|line| format == "pdf" || line.has_xml));
        let requests = own.iter().map(|line| client.fetch(&line.number, format, language));
        let answers = stream::iter(requests).buffered(PDF_REQUESTS_MAX);
        let mut answers = answers.zip(stream::iter(&own));
        while let Some((content, line)) = answers.next().await {
            let file = folder.join(format!("{}.{format}", line.number));
            write_new(&file, &content?).with_context(|| format!("writing {}", file.display()))?;
        }
    }
    Ok(())
}

/// Names the documents that have a billing address and no XML.
fn note_missing_xml(list: &ExportPage) {
    let missing = list.invoices.iter().filter(|line| line.name.is_some() && !line.has_xml);
    let numbers = Vec::from_iter(missing.map(|line| line.number.as_str())).join(", ");
    if !numbers.is_empty() {
        output::note(format_args!(
            "warning: these have a billing address but no XML, and `invoice xml` says why: \
             {numbers}"
        ));
    }
}

/// One line for each series in these sorted numbers.
fn describe_series(numbers: &[DocumentNumber]) -> Vec<String> {
    let describe = |run: &[DocumentNumber]| {
        let (first, last) = (run[0].position, run[run.len() - 1].position);
        let gaps = match last.abs_diff(first) as usize + 1 - run.len() {
            0 => "no gap".to_owned(),
            others => format!("except {others} that are not of these days"),
        };
        format!("  {}: {first:06} to {last:06}, {gaps}", run[0].series)
    };
    numbers.chunk_by(|a, b| a.series == b.series).map(describe).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_series_is_named_with_its_ends_and_its_gaps() {
        let numbers = ["east-b-7", "east-b-8", "east-c-1", "east-c-4"];
        let expected = [
            "  east-b: 000007 to 000008, no gap",
            "  east-c: 000001 to 000004, except 2 that are not of these days",
        ];
        let numbers = numbers.map(|text| text.parse::<DocumentNumber>().unwrap());
        assert_eq!(describe_series(&numbers), expected);
    }
}
