//! `ops seats import`: reads a hall from a file, and stores its map.

use super::columns::{ColumnChoice, ColumnNames, SEAT_COLUMNS, SeatFileContent, parse_column};
use super::hall::FilePoint;
use super::limits::FILE_MAX_BYTES;
use super::numbers::parse_plain;
use super::show::MapOverview;
use super::{access, pretix, table};
use crate::concert::import::refusal;
use crate::concert::import_file::FileMistake;
use crate::seat_maps::SeatMapStore;
use crate::{CommandContext, output};
use anyhow::{Context as _, Result};
use cluster::ClusterFile;
use region_api::seat_map::SeatPlan;
use region_api::{RegionName, SeatMap};
use std::io::Read as _;
use std::path::{Path, PathBuf};

/// Arguments of `ops seats import`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
A table has one line for each seat; see ops/seats.example.csv. A line above them names the columns.
  required: row, and seat or number
  optional: section or sector, category, rank (lower is better), x and y
A jump in the numbers of a row is an aisle, and so is a wide gap between coordinates. Without rank
and --stage, the first rows of a table are the best. In a pretix plan, those near the stage are.

The file of --access is a table with one line for each wheelchair space; see ops/access.example.csv.
  required: row, seat, and companions (up to three seats, such as \"2 3\")
  optional: section, and companion_row if the companions sit in another row")]
pub(super) struct SeatImportArgs {
    /// pretix seating plan (JSON), CSV or .xlsx file of up to 45 MiB
    file: PathBuf,
    /// Position of the stage in the file's coordinates [default: the top centre]
    #[arg(long, value_name = "X,Y", allow_hyphen_values = true, value_parser = parse_point)]
    stage: Option<FilePoint>,
    /// Name of a column in the table, such as row=seat_row. May be repeated
    #[arg(long = "column", value_name = "COLUMN=NAME", value_parser = parse_column)]
    columns: Vec<ColumnChoice>,
    /// Table of the wheelchair spaces and their companion seats
    #[arg(long, value_name = "FILE")]
    access: Option<PathBuf>,
    /// Check the file and show the map, but store nothing. Needs no cluster
    #[arg(long)]
    dry_run: bool,
    /// Without arbiters, the region that stores the map [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
}

fn parse_point(text: &str) -> Result<FilePoint> {
    let point = text
        .split_once(',')
        .and_then(|(x, y)| Some(FilePoint { x: parse_plain(x).ok()?, y: parse_plain(y).ok()? }));
    point.context("write two numbers as X,Y, such as 550,0 or 12.5,-3")
}

/// A hall from a file without mistakes.
#[derive(Debug)]
pub(super) struct ImportedHall {
    pub(super) map: SeatMap,
    /// As the file counts them: a pretix plan may have several rows of one name.
    pub(super) rows: u64,
    pub(super) warnings: Vec<String>,
}

pub(super) async fn run(context: &CommandContext, args: SeatImportArgs) -> Result<()> {
    let hall = read_hall(&read_file(&args.file)?, &args.columns, args.stage);
    let ImportedHall { mut map, rows, mut warnings } =
        hall.map_err(|all| refusal(&args.file, &all))?;
    warn(&args.file, &mut warnings);
    if let Some(path) = &args.access {
        let added = add_spaces(&map, &read_file(path)?, &args.columns, &mut warnings);
        warn(path, &mut warnings);
        map = added.map_err(|all| refusal(path, &all))?;
    }

    if !args.dry_run {
        let cluster = &ClusterFile::read(&context.home)?;
        SeatMapStore { cluster, region: args.region.as_ref() }.put(&map).await?;
    }
    let overview = MapOverview { rows, ..MapOverview::of(map.id(), &map) };
    if context.json {
        return output::json(&overview);
    }
    overview.print();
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

fn warn(path: &Path, warnings: &mut Vec<String>) {
    for warning in warnings.drain(..) {
        output::note(format_args!("warning: {}: {warning}", path.display()));
    }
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

fn no_heading() -> FileMistake {
    FileMistake::of_file(format!(
        "has no line that names the columns row and seat. If they have other names, add --column \
         row=NAME --column seat=NAME. {}",
        pretix::FORMATS
    ))
}

pub(super) fn read_hall(
    bytes: &[u8],
    chosen: &[ColumnChoice],
    stage: Option<FilePoint>,
) -> Result<ImportedHall, Vec<FileMistake>> {
    let names = ColumnNames { known: &SEAT_COLUMNS, chosen, no_heading };
    let mut hall = match names.open(bytes)? {
        SeatFileContent::Json(text) => pretix::read(&text)?,
        SeatFileContent::Table(table) => {
            names.check_chosen(&table.heading)?;
            table::read(table)?
        }
    };
    let plan = hall.plan(stage)?;

    let unnamed = plan.categories.iter().find(|category| category.name.is_empty());
    if let Some(unnamed) = unnamed.filter(|_| plan.categories.len() > 1) {
        hall.warnings.push(format!("seats without a category: {}", unnamed.seats.count()));
    }
    Ok(ImportedHall { map: map_of(&plan)?, rows: hall.rows.len() as u64, warnings: hall.warnings })
}

pub(super) fn add_spaces(
    map: &SeatMap,
    bytes: &[u8],
    chosen: &[ColumnChoice],
    warnings: &mut Vec<String>,
) -> Result<SeatMap, Vec<FileMistake>> {
    let wheelchair_spaces = access::read(bytes, chosen, map, warnings)?;
    Ok(map_of(&SeatPlan { wheelchair_spaces, ..map.plan().clone() })?)
}

/// The readers have checked all but the size of the map.
fn map_of(plan: &SeatPlan) -> Result<SeatMap, FileMistake> {
    SeatMap::new(plan).map_err(|error| {
        let advice = "shorten the names of sections and seats, or leave out x and y";
        FileMistake::of_file(format!("{}; {advice}", error.message))
    })
}
