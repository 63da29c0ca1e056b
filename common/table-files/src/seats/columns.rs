//! Opens a table of seats or of wheelchair spaces, and finds what its columns mean.

use super::limits::CSV_MAX_BYTES;
use crate::cells::{CellTable, TableCell, TableRow};
use crate::heading::{TableHeading, letters};
use crate::table_kind::TableKind;
use crate::{FileMistake, text, workbook};
use anyhow::{Context as _, Result};

/// A column with its spellings, as [`letters`] gives them. Of several, the first counts.
pub(super) type ColumnSpellings = (&'static str, &'static [&'static str]);

pub(super) const SECTION: ColumnSpellings = ("section", &["section", "sector", "sectionname"]);
pub(super) const ROW: ColumnSpellings = ("row", &["row", "rownumber", "rowno", "rowname"]);
pub(super) const SEAT_COLUMNS: [ColumnSpellings; 7] = [
    SECTION,
    ROW,
    ("seat", &["seat", "seatnumber", "seatno", "number"]),
    ("category", &["category", "categoryname"]),
    ("rank", &["rank"]),
    ("x", &["x"]),
    ("y", &["y"]),
];
/// Words that may mean a column. They are too vague to be taken without a question.
const RELATED_WORDS: [(&str, &str); 5] = [
    ("zone", "section"),
    ("block", "section"),
    ("area", "section"),
    ("price", "category"),
    ("tier", "category"),
];

/// `--column row=seat_row`.
#[derive(Debug, Clone)]
pub struct ColumnChoice {
    column: &'static str,
    name: String,
}

pub fn parse_column(text: &str) -> Result<ColumnChoice> {
    let shape = "write COLUMN=NAME, such as row=seat_row; the columns are section, row, seat, \
                 category, rank, x and y";
    let (column, name) =
        text.split_once('=').filter(|(_, name)| !name.is_empty()).context(shape)?;
    let known = SEAT_COLUMNS.iter().find(|(_, spellings)| spellings.contains(&&*letters(column)));
    Ok(ColumnChoice { column: known.context(shape)?.0, name: name.trim().to_owned() })
}

impl ColumnChoice {
    /// A name such as `#` has no letters.
    fn is_named(&self, name: &str) -> bool {
        let own = letters(&self.name);
        if own.is_empty() {
            self.name == name.trim_matches([' ', '"'])
        } else {
            own == letters(name)
        }
    }
}

/// The columns that a table may have.
#[derive(Clone, Copy)]
pub(super) struct ColumnNames<'a> {
    pub(super) known: &'static [ColumnSpellings],
    pub(super) chosen: &'a [ColumnChoice],
    pub(super) no_heading: fn() -> FileMistake,
}

/// The content of a file.
pub(super) enum SeatFileContent {
    Table(HeadedTable),
    Json(String),
}

/// A table whose columns are known.
pub(super) struct HeadedTable {
    pub(super) heading: TableHeading,
    pub(super) above: Vec<TableRow>,
    /// Those below the heading, without its repetitions.
    pub(super) rows: Vec<TableRow>,
    pub(super) warnings: Vec<String>,
}

impl ColumnNames<'_> {
    /// The content decides the format, not the file's name.
    pub(super) fn open(self, bytes: &[u8]) -> Result<SeatFileContent, FileMistake> {
        let column_of = |name: &str| self.find(name).map(|(column, _)| column);
        let no_heading = self.no_heading;
        let kind =
            TableKind { content: "seats", column_of: &column_of, known_names_min: 2, no_heading };
        if workbook::is_workbook(bytes) {
            return self.read_heading(workbook::read(bytes, &kind)?, &kind);
        }

        let text = text::decode(bytes)?;
        let start: String = text.chars().filter(|it| !it.is_whitespace()).take(2).collect();
        let is_json = ["{\"", "[{"].contains(&start.as_str());
        let separator = if is_json { None } else { text::find_separator(&text, &kind) };
        match separator {
            None if start.starts_with('{') || is_json => Ok(SeatFileContent::Json(text)),
            None => Err(no_heading()),
            Some(_) if text.len() > CSV_MAX_BYTES => {
                let most = CSV_MAX_BYTES >> 20;
                Err(FileMistake::of_file(format!("is a CSV file of more than {most} MiB")))
            }
            Some(separator) => self.read_heading(text::read_csv(&text, separator)?, &kind),
        }
    }

    /// The column of a name, and the place of its spelling; 0 for `--column`.
    fn find(self, name: &str) -> Option<(&'static str, usize)> {
        let is_known = |column| self.known.iter().any(|(known, _)| *known == column);
        if let Some(choice) = self.chosen.iter().find(|it| is_known(it.column) && it.is_named(name))
        {
            return Some((choice.column, 0));
        }
        let name = letters(name);
        self.known.iter().find_map(|(column, spellings)| {
            Some((*column, 1 + spellings.iter().position(|spelling| *spelling == name)?))
        })
    }

    fn read_heading(
        self,
        table: CellTable,
        kind: &TableKind<'_>,
    ) -> Result<SeatFileContent, FileMistake> {
        let CellTable { rows: mut above, mut warnings, .. } = table;
        let start = kind.find_heading(&above).ok_or_else(self.no_heading)?;
        let mut rows = above.split_off(start + 1);
        let TableRow { line, cells } = above.remove(start);
        rows.retain(|row| row.cells != cells);

        let mut found: Vec<_> = (cells.iter().enumerate())
            .filter_map(|(index, cell)| Some((self.find(&cell.text)?, index)))
            .collect();
        found.sort();
        if let Some([_, twice]) = found.array_windows().find(|[one, next]| one.0 == next.0) {
            let why = format!("the column {} exists twice", cells[twice.1].quoted());
            return Err(FileMistake::in_line(line, why));
        }
        found.dedup_by_key(|((column, _), _)| *column);
        let known = Vec::from_iter(found.into_iter().map(|((column, _), index)| (column, index)));

        let is_missing = |column: &str| known.iter().all(|(known, _)| *known != column);
        if let Some(column) = ["row", "seat"].into_iter().find(|column| is_missing(column)) {
            let why =
                format!("the column {column} is missing; name it with --column {column}=NAME");
            return Err(FileMistake::in_line(line, why));
        }
        for (index, cell) in cells.iter().enumerate() {
            if known.iter().all(|(_, used)| *used != index) {
                warnings.push(format!("line {line}: {}", self.left_out(cell, is_missing)));
            }
        }
        let heading = TableHeading::new(cells, known);
        Ok(SeatFileContent::Table(HeadedTable { heading, above, rows, warnings }))
    }

    fn left_out(self, cell: &TableCell, is_missing: impl Fn(&str) -> bool) -> String {
        let (name, quoted) = (letters(&cell.text), cell.quoted());
        let spellings =
            self.known.iter().flat_map(|(column, all)| all.iter().map(|it| (*it, *column)));
        let meant = spellings.chain(RELATED_WORDS).find(|(word, column)| {
            let is_similar = match word.len() {
                1 => name.starts_with(word) || name.contains("pos") && name.ends_with(word),
                length => name.contains(word) || strsim::osa_distance(word, &name) <= length / 4,
            };
            let has = |all: &[ColumnSpellings]| all.iter().any(|(known, _)| known == column);
            is_similar && is_missing(column) && has(self.known) && has(&SEAT_COLUMNS)
        });
        let advice = meant.map(|(_, it)| format!("; if it is {it}, add --column {it}={quoted}"));
        format!("the column {quoted} is left out{}", advice.unwrap_or_default())
    }

    /// Refuses a `--column` that names no column of the table.
    pub(super) fn check_chosen(self, heading: &TableHeading) -> Result<(), FileMistake> {
        let is_found = |it: &ColumnChoice| heading.cells.iter().any(|cell| it.is_named(&cell.text));
        let Some(ColumnChoice { column, name }) = self.chosen.iter().find(|it| !is_found(it))
        else {
            return Ok(());
        };
        Err(FileMistake::of_file(format!("has no column {name:?} for --column {column}")))
    }
}
