//! The steps from a file to its map.

use super::columns::{ColumnChoice, ColumnNames, SEAT_COLUMNS, SeatFileContent};
use super::hall::{FilePoint, ListedHall, PlannedHall};
use super::numbers::parse_plain;
use super::{access, first_rules, pretix, sale_order, table};
use crate::FileMistake;
use crate::heading::letters;
use anyhow::{Context as _, Result};
use region_api::SeatMap;
use region_api::seat_map::{MapPoint, SeatPlan};
use std::collections::HashMap;

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
pub enum ImportRules {
    #[value(name = "1")]
    First,
    #[value(name = "2")]
    Current,
}

pub fn parse_point(text: &str) -> Result<FilePoint> {
    let point = text
        .split_once(',')
        .and_then(|(x, y)| Some(FilePoint { x: parse_plain(x).ok()?, y: parse_plain(y).ok()? }));
    point.context("write two numbers as X,Y, such as 550,0 or 12.5,-3")
}

/// A hall from a file without mistakes.
#[derive(Debug)]
pub struct ImportedHall {
    pub map: SeatMap,
    /// As the file counts them: a pretix plan may have several rows of one name.
    pub rows: u64,
    pub assumed_stage: Option<MapPoint>,
    pub warnings: Vec<String>,
}

fn no_heading() -> FileMistake {
    FileMistake::of_file(format!(
        "has no line that names the columns row and seat. If they have other names, add --column \
         row=NAME --column seat=NAME. {}",
        pretix::FORMATS
    ))
}

pub fn list_hall(bytes: &[u8], chosen: &[ColumnChoice]) -> Result<ListedHall, Vec<FileMistake>> {
    let names = ColumnNames { known: &SEAT_COLUMNS, chosen, no_heading };
    match names.open(bytes)? {
        SeatFileContent::Json(text) => Ok(pretix::read(&text)?),
        SeatFileContent::Table(table) => {
            names.check_chosen(&table.heading)?;
            table::read(table)
        }
    }
}

pub fn map_hall(
    hall: &ListedHall,
    stage: Option<FilePoint>,
    rules: ImportRules,
) -> Result<ImportedHall, Vec<FileMistake>> {
    let PlannedHall { plan, assumed_stage, warnings } = match rules {
        ImportRules::First => first_rules::plan(hall, stage)?,
        ImportRules::Current => sale_order::plan(hall, stage)?,
    };

    let mut warnings = [hall.warnings.clone(), warnings].concat();
    let unnamed = plan.categories.iter().find(|category| category.name.is_empty());
    if let Some(unnamed) = unnamed.filter(|_| plan.categories.len() > 1) {
        warnings.push(format!("seats without a category: {}", unnamed.seats.count()));
    }
    warnings.extend(similar_sections(&plan));
    let map = map_of(&plan)?;
    let rows = if hall.is_table { map.summary().rows } else { hall.rows.len() as u64 };
    Ok(ImportedHall { map, rows, assumed_stage, warnings })
}

/// A stray point or accent would give a seat a section of its own.
fn similar_sections(plan: &SeatPlan) -> Option<String> {
    let mut spellings: HashMap<String, &str> = HashMap::new();
    for block in &plan.blocks {
        let section = block.section.as_str();
        let first = *spellings.entry(letters(section)).or_insert(section);
        if first != section {
            return Some(format!("{first:?} and {section:?} count as two sections"));
        }
    }
    None
}

pub fn add_spaces(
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
