//! Reads the file of `--access`: one line per wheelchair space, with its companion seats.

use super::columns::{ColumnChoice, ColumnNames, ColumnSpellings, ROW, SECTION, SeatFileContent};
use super::labels::without_zero_decimals;
use super::limits::MISTAKES_MAX;
use super::selection::{NumberedBlocks, check_one_section, in_blocks, in_rows};
use super::table::check_nothing_is_above;
use crate::FileMistake;
use crate::cells::TableRow;
use crate::heading::TableHeading;
use region_api::limits::COMPANIONS_MAX;
use region_api::search_text::fold;
use region_api::seat_map::WheelchairSpace;
use region_api::{SeatMap, SeatSet};
use std::collections::HashMap;

const COLUMNS: [ColumnSpellings; 8] = [
    SECTION,
    ROW,
    ("seat", &["space", "wheelchairspace", "seat", "seatnumber", "seatno", "number"]),
    ("companions", &["companions", "companion", "companionseats", "companionseat"]),
    ("companion_1", &["companion1"]),
    ("companion_2", &["companion2"]),
    ("companion_3", &["companion3"]),
    ("companion_row", &["companionrow"]),
];
const COMPANION_COLUMNS: [&str; 4] = ["companions", "companion_1", "companion_2", "companion_3"];

fn no_heading() -> FileMistake {
    FileMistake::of_file("must be a table with the columns section, row, seat and companions")
}

/// The spaces in the order of their numbers. Adds to `warnings`.
pub(super) fn read(
    bytes: &[u8],
    chosen: &[ColumnChoice],
    map: &SeatMap,
    warnings: &mut Vec<String>,
) -> Result<Vec<WheelchairSpace>, Vec<FileMistake>> {
    let names = ColumnNames { known: &COLUMNS, chosen, no_heading };
    let SeatFileContent::Table(mut table) = names.open(bytes)? else {
        return Err(no_heading().into());
    };
    check_nothing_is_above(&table)?;
    warnings.append(&mut table.warnings);
    // A misspelt column would put the companion seats on sale.
    if !COMPANION_COLUMNS.iter().any(|column| table.heading.has(column)) {
        let why = "has no column companions; add it, and leave it empty for a space without any";
        return Err(FileMistake::of_file(why).into());
    }

    let mut reader = AccessLineReader::new(&table.heading, map);
    let (mut spaces, mut mistakes) = (Vec::new(), Vec::new());
    for line in &table.rows {
        let read = table
            .heading
            .check_cells(line)
            .and_then(|()| reader.read(line).map_err(|why| FileMistake::in_line(line.line, why)));
        match read {
            Ok(space) => spaces.push(space),
            Err(_) if mistakes.len() == MISTAKES_MAX => break,
            Err(mistake) => mistakes.push(mistake),
        }
    }
    if table.rows.is_empty() {
        mistakes.push(FileMistake::of_file("lists no wheelchair space"));
    }
    spaces.sort_by_key(|space| space.space);
    if mistakes.is_empty() { Ok(spaces) } else { Err(mistakes) }
}

struct AccessLineReader<'a> {
    heading: &'a TableHeading,
    map: &'a SeatMap,
    /// By folded name, so that a line does not search a whole stadium.
    sections: HashMap<String, NumberedBlocks<'a>>,
    /// The line of each seat that was named so far.
    lines: HashMap<u32, usize>,
}

impl<'a> AccessLineReader<'a> {
    fn new(heading: &'a TableHeading, map: &'a SeatMap) -> Self {
        let mut sections: HashMap<_, NumberedBlocks<'a>> = HashMap::new();
        for (run, block) in map.blocks() {
            sections.entry(fold(&block.section)).or_default().push((run, block));
        }
        Self { heading, map, sections, lines: HashMap::new() }
    }

    fn read(&mut self, line: &TableRow) -> Result<WheelchairSpace, String> {
        let text = |column: &str| self.heading.cell(line, column).map(|cell| cell.text.clone());
        let required = |column: &str| text(column).ok_or_else(|| format!("{column}: is empty"));
        let (row, seat) = (required("row")?, required("seat")?);
        let found = in_blocks(&self.row(text("section"), &row)?, &[seat])?;
        check_one_section(self.map, &found)?;
        let only = found.iter().next().filter(|_| found.count() == 1);
        let space = only.ok_or("names several spaces; give each its own line")?;

        let section = self.map.seat(space).map(|seat| seat.section);
        let blocks = self.row(section, &text("companion_row").unwrap_or(row))?;
        let mut companions = SeatSet::EMPTY;
        for cell in COMPANION_COLUMNS.into_iter().filter_map(text) {
            // A name may contain a space itself.
            let whole = in_blocks(&blocks, std::slice::from_ref(&cell));
            let named = whole.or_else(|_| in_blocks(&blocks, &split_names(&cell)));
            companions = companions.union(&named.map_err(|why| format!("companions: {why}"))?);
        }
        if companions.count() > COMPANIONS_MAX {
            return Err(format!("a space has at most {COMPANIONS_MAX} companion seats"));
        }

        for seat in companions.iter().chain([space]) {
            if let Some(first) = self.lines.insert(seat, line.line) {
                let name = self.map.describe(&[seat].into_iter().collect());
                return Err(format!("{name} is listed twice; see line {first}"));
            }
        }
        Ok(WheelchairSpace { space, companions })
    }

    fn row(&self, section: Option<String>, row: &str) -> Result<NumberedBlocks<'a>, String> {
        let near = section.as_ref().and_then(|name| self.sections.get(&fold(name))).cloned();
        let blocks = near.unwrap_or_else(|| self.map.blocks().collect());
        in_rows(blocks, section.as_slice(), &[row.to_owned()])
    }
}

/// Splits `2 3`, `2, 3`, `2;3` and `2+3`. A cell with only separators stays a name, and is refused.
fn split_names(cell: &str) -> Vec<String> {
    let is_separator = |letter: char| letter.is_whitespace() || ",;+/&|".contains(letter);
    let parts = without_zero_decimals(cell).split(is_separator).filter(|it| !it.is_empty());
    let names = Vec::from_iter(parts.map(str::to_owned));
    if names.is_empty() { vec![cell.to_owned()] } else { names }
}
