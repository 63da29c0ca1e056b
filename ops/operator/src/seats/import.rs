//! `ops seats import`: reads a hall from a file, and stores its map.

use super::limits::{DRY_RUN_LOOKUP, FILE_MAX_BYTES};
use super::show::MapOverview;
use crate::concert::import::refusal;
use crate::confirmation::Confirmation;
use crate::seat_maps::SeatMapStore;
use crate::{CommandContext, output};
use anyhow::{Context as _, Result};
use cluster::ClusterFile;
use region_api::{RegionName, TitleText};
use serde::Serialize;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use table_files::FileMistake;
use table_files::seats::{
    ColumnChoice, FilePoint, ImportRules, ImportedHall, ListedHall, MISTAKES_MAX, add_spaces,
    list_hall, map_hall, parse_column, parse_point, picture,
};

/// Arguments of `ops seats import`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
A table has one line for each seat; see ops/seats.example.csv. A line above them names the columns.
  required: row, and seat or number
  optional: section or sector, category, rank (lower is better), x and y
With coordinates, a wide gap is an aisle, and the blocks near the stage are the best. Without them,
a jump in the numbers is an aisle, and the first lines are the best. A rank goes before both.
Every guess is a warning, which you must confirm. Check a new hall with
--dry-run --picture hall.svg.

The file of --access is a table with one line for each wheelchair space; see ops/access.example.csv.
  required: row, seat, and companions (up to three seats, such as \"2 3\")
  optional: section, and companion_row if the companions sit in another row")]
pub(super) struct SeatImportArgs {
    /// pretix seating plan (JSON) or .xlsx file of up to 45 MiB, or CSV file of up to 16 MiB
    file: PathBuf,
    /// Name of the hall in lists and in the console
    #[arg(long)]
    name: Option<TitleText>,
    /// Position of the stage in the file's coordinates [default: the shape labelled "Stage"]
    #[arg(long, value_name = "X,Y", allow_hyphen_values = true, value_parser = parse_point)]
    stage: Option<FilePoint>,
    /// Name of a column in the table, such as row=seat_row. May be repeated
    #[arg(long = "column", value_name = "COLUMN=NAME", value_parser = parse_column)]
    columns: Vec<ColumnChoice>,
    /// Table of the wheelchair spaces and their companion seats
    #[arg(long, value_name = "FILE")]
    access: Option<PathBuf>,
    /// List the blocks in their order of sale, but store nothing. Needs no cluster
    #[arg(long)]
    dry_run: bool,
    /// Draw the blocks and their order of sale into this file
    #[arg(long, value_name = "FILE.svg", value_parser = parse_picture)]
    picture: Option<PathBuf>,
    /// Version of the rules that find and rank the blocks [default: 2, or 1 if that map is stored]
    #[arg(long, value_name = "VERSION")]
    rules: Option<ImportRules>,
    /// Without arbiters, the region that stores the map [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// The ending also keeps the picture from replacing the file of the hall.
fn parse_picture(text: &str) -> Result<PathBuf> {
    anyhow::ensure!(text.to_lowercase().ends_with(".svg"), "the name must end with .svg");
    Ok(text.into())
}

#[derive(Serialize)]
struct SeatImportReport<'a> {
    #[serde(flatten)]
    overview: MapOverview,
    order_of_sale: Vec<ReportedBlock<'a>>,
    warnings: Vec<String>,
}

#[derive(Serialize)]
struct ReportedBlock<'a> {
    section: &'a str,
    row: &'a str,
    seats: Vec<String>,
}

pub(super) async fn run(context: &CommandContext, args: SeatImportArgs) -> Result<()> {
    let ImportedHall { map, rows, assumed_stage, warnings } = choose_hall(context, &args).await?;
    if let Some(path) = &args.picture {
        std::fs::write(path, picture::draw(&map, assumed_stage))
            .with_context(|| format!("writing {}", path.display()))?;
    }
    let mut unprinted = warnings.as_slice();
    if !args.dry_run {
        let cluster = &ClusterFile::read(&context.home)?;
        let maps = SeatMapStore { cluster, region: args.region.as_ref() };
        if !warnings.is_empty() && maps.find(map.id()).await?.is_none() {
            args.confirmation.ask_if_doubtful(std::mem::take(&mut unprinted))?;
        }
        maps.put(&map).await?;
        if let Some(name) = args.name {
            let failed = || format!("the map {} is stored, but not its name", map.id());
            maps.rename(map.id(), name.into()).await.with_context(failed)?;
        }
    }

    let overview = MapOverview { rows, ..MapOverview::of(map.id(), &map) };
    let order_of_sale = Vec::from_iter(map.plan().blocks.iter().map(|block| ReportedBlock {
        section: &block.section,
        row: &block.row,
        seats: block.seats.iter().collect(),
    }));
    if context.json {
        warn(unprinted);
        return output::json(&SeatImportReport { overview, order_of_sale, warnings });
    }
    overview.print();
    if args.dry_run {
        print_blocks(&order_of_sale);
    }
    // After the list, which may fill many screens.
    warn(unprinted);
    output::note(match args.dry_run {
        true => "dry run, nothing was stored".to_owned(),
        false => format!(
            "Stored. To sell it: `cargo ops concert create NAME --seat-map {} --tier \
             A=CATEGORY@PRICE`, with a tier for each category, or A=all@PRICE",
            map.id()
        ),
    });
    Ok(())
}

fn print_blocks(blocks: &[ReportedBlock<'_>]) {
    let mut table = output::table(&["order", "section", "row", "seats", "sold as"]);
    for (order, ReportedBlock { section, row, seats }) in (1_u32..).zip(blocks) {
        let (order, count) = (order.to_string(), seats.len().to_string());
        table.add_row([order.as_str(), section, row, &count, &seats.join(", ")]);
    }
    output::line(format_args!("\n{table}"));
}

fn warn(warnings: &[String]) {
    for warning in warnings {
        output::note(format_args!("warning: {warning}"));
    }
}

/// A concert keeps its map, so a repeated import must give the stored one, also after an upgrade.
async fn choose_hall(context: &CommandContext, args: &SeatImportArgs) -> Result<ImportedHall> {
    let (current, first) = {
        let listed = list_hall(&read_file(&args.file)?, &args.columns);
        let listed = listed.map_err(|all| refusal(&args.file, &all))?;
        let access = args.access.as_deref().map(read_file).transpose()?;
        let import = |rules| import_files(args, &listed, access.as_deref(), rules);
        if let Some(rules) = args.rules {
            return import(rules);
        }
        (import(ImportRules::Current), import(ImportRules::First))
    };
    let Ok(mut first) = first else { return current };
    if current.as_ref().is_ok_and(|current| current.map == first.map) {
        return current;
    }

    let Ok(cluster) = &ClusterFile::read(&context.home) else { return current };
    let lookup = SeatMapStore { cluster, region: args.region.as_ref() }.find(first.map.id());
    let stored = if !args.dry_run && current.is_ok() {
        lookup.await?
    } else if let Ok(Ok(stored)) = tokio::time::timeout(DRY_RUN_LOOKUP, lookup).await {
        stored
    } else {
        output::note("The cluster gave no answer; it may have an earlier map of this hall.");
        None
    };
    if stored.is_none() {
        return current;
    }
    first.warnings.push(format!(
        "{}: this hall is already stored by the rules of an earlier release, and keeps that map. \
         Its seats, neighbours, order or stage may be wrong; for new concerts, add --rules 2",
        args.file.display()
    ));
    Ok(first)
}

/// The hall with its wheelchair spaces. Each warning names its file.
fn import_files(
    args: &SeatImportArgs,
    listed: &ListedHall,
    access: Option<&[u8]>,
    rules: ImportRules,
) -> Result<ImportedHall> {
    let in_file = |path: &Path, warnings: &[String]| {
        Vec::from_iter(warnings.iter().map(|warning| format!("{}: {warning}", path.display())))
    };
    // A column that was left out may be the cause of the mistakes.
    let refuse = |path: &Path, mistakes: Vec<FileMistake>, warnings: &[String]| {
        let warnings =
            warnings.iter().take(MISTAKES_MAX / 2).map(|it| FileMistake::new("warning", it));
        refusal(path, &Vec::from_iter(warnings.chain(mistakes)))
    };
    let hall = map_hall(listed, args.stage, rules);
    let mut hall = hall.map_err(|all| refuse(&args.file, all, &listed.warnings))?;
    hall.warnings = in_file(&args.file, &hall.warnings);

    if let Some((path, bytes)) = args.access.as_deref().zip(access) {
        let mut warnings = Vec::new();
        let map = add_spaces(&hall.map, bytes, &args.columns, &mut warnings);
        hall.map = map.map_err(|all| refuse(path, all, &warnings))?;
        hall.warnings.extend(in_file(path, &warnings));
    }
    Ok(hall)
}

fn read_file(path: &Path) -> Result<Vec<u8>> {
    let (reading, mut bytes) = (|| format!("reading {}", path.display()), Vec::new());
    let file = std::fs::File::open(path).with_context(reading)?;
    file.take(FILE_MAX_BYTES + 1).read_to_end(&mut bytes).with_context(reading)?;
    if bytes.len() as u64 > FILE_MAX_BYTES {
        let most = FILE_MAX_BYTES >> 20;
        let why = format!("is larger than {most} MiB; save a pretix plan without indentation");
        return Err(refusal(path, &[FileMistake::of_file(why)]).into());
    }
    Ok(bytes)
}
