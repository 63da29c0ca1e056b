//! Reads a table with one line per seat. Its lines may have any order.

use super::columns::HeadedTable;
use super::hall::{FilePoint, ListedHall, ListedRow, ListedSeat, SeatPlace};
use super::labels::{HallLabel, LabelOrder, LabelReader};
use super::limits::MISTAKES_MAX;
use super::numbers::DecimalMark;
use crate::FileMistake;
use crate::cells::{TableCell, TableRow};
use crate::heading::TableHeading;
use region_api::limits::{SEAT_NAME_MAX_CHARS, SECTION_MAX_CHARS};
use std::collections::HashMap;
use std::rc::Rc;

pub(super) fn read(table: HeadedTable) -> Result<ListedHall, Vec<FileMistake>> {
    check_nothing_is_above(&table)?;
    let HeadedTable { heading, rows: lines, warnings, .. } = table;
    let mut reader = SeatLineReader::new(&heading, &lines);
    let (mut rows, mut mistakes) = (Vec::<ListedRow>::new(), Vec::new());
    let (mut indexes, mut current, mut order) = (HashMap::new(), usize::MAX, 0);
    for line in &lines {
        let (row, seat) = match reader.read(line) {
            Ok(read) => read,
            Err(_) if mistakes.len() == MISTAKES_MAX => break,
            Err(mistake) => {
                mistakes.push(mistake);
                continue;
            }
        };
        if rows.get(current).is_none_or(|it| it.key() != row.key()) {
            let key = (row.section.key.clone(), row.name.key.clone());
            (current, order) = (*indexes.entry(key).or_insert(rows.len()), line.line);
            if current == rows.len() {
                rows.push(row);
            }
        }
        rows[current].seats.push(ListedSeat { order, ..seat });
    }
    if !mistakes.is_empty() {
        return Err(mistakes);
    }
    Ok(ListedHall { rows, shapes: Vec::new(), is_table: true, warnings })
}

/// Sorting a sheet can move its heading down.
pub(super) fn check_nothing_is_above(table: &HeadedTable) -> Result<(), FileMistake> {
    let is_seat = |line: &&TableRow| {
        let [row, seat] = ["row", "seat"].map(|column| table.heading.cell(line, column));
        let is_short = |cell: &TableCell| cell.text.chars().count() <= 4;
        let is_number = |cell: &TableCell| LabelOrder::of(&cell.text).is_number();
        row.is_some_and(is_short) && seat.is_some_and(is_number)
    };
    match table.above.iter().find(is_seat) {
        Some(row) => {
            Err(FileMistake::in_line(row.line, "is above the line that names the columns"))
        }
        None => Ok(()),
    }
}

struct SeatLineReader<'a> {
    heading: &'a TableHeading,
    /// The optional columns that have at least one value. Every line must fill them.
    used: Vec<&'static str>,
    mark: DecimalMark,
    long_names: LabelReader,
    short_names: LabelReader,
}

impl<'a> SeatLineReader<'a> {
    fn new(heading: &'a TableHeading, lines: &'a [TableRow]) -> Self {
        let cells =
            |column: &'static str| lines.iter().filter_map(move |it| heading.cell(it, column));
        let is_used = |column: &&'static str| heading.has(column) && cells(column).next().is_some();
        let used = Vec::from_iter(["section", "rank", "x", "y"].into_iter().filter(is_used));
        let numbers = used.iter().copied().filter(|column| *column != "section").flat_map(cells);
        let mark = DecimalMark::of(numbers);
        let [long_names, short_names] =
            [SECTION_MAX_CHARS, SEAT_NAME_MAX_CHARS].map(LabelReader::new);
        Self { heading, used, mark, long_names, short_names }
    }

    /// The row of a line, still without seats, and its seat.
    fn read(&mut self, line: &TableRow) -> Result<(ListedRow, ListedSeat), FileMistake> {
        self.heading.check_cells(line)?;
        let (section, name) = (self.label(line, "section")?, self.label(line, "row")?);
        let point = match (self.number(line, "x")?, self.number(line, "y")?) {
            (Some(x), Some(y)) => Some(FilePoint { x, y }),
            (None, None) => None,
            _ => return Err(FileMistake::in_line(line.line, "needs both x and y, or neither")),
        };
        let seat = ListedSeat {
            name: self.label(line, "seat")?,
            category: self.label(line, "category")?,
            point,
            rank: self.number(line, "rank")?,
            order: 0,
            place: SeatPlace::Line(line.line),
        };
        Ok((ListedRow { section, name, seats: Vec::new() }, seat))
    }

    fn label(&mut self, line: &TableRow, column: &str) -> Result<Rc<HallLabel>, FileMistake> {
        let (cell, is_short) = (self.heading.cell(line, column), matches!(column, "row" | "seat"));
        if cell.is_none() && (is_short || self.used.contains(&column)) {
            return Err(self.empty(line, column));
        }
        let names = if is_short { &mut self.short_names } else { &mut self.long_names };
        let label = match cell {
            Some(cell) if cell.is_formula_error() => Err("is the error of a formula".to_owned()),
            _ => names.read(cell.map_or("", |cell| &cell.text)),
        };
        label.map_err(|why| self.wrong(line, column, &why))
    }

    fn number(&self, line: &TableRow, column: &str) -> Result<Option<f64>, FileMistake> {
        if !self.used.contains(&column) {
            return Ok(None);
        }
        let cell = self.heading.cell(line, column).ok_or_else(|| self.empty(line, column))?;
        self.mark.parse(cell).map(Some).map_err(|why| self.wrong(line, column, why))
    }

    fn empty(&self, line: &TableRow, column: &str) -> FileMistake {
        let why = "is empty; fill it for every seat, and remove lines that hold sums or notes";
        self.heading.mistake(line.line, column, why)
    }

    fn wrong(&self, line: &TableRow, column: &str, why: &str) -> FileMistake {
        let quoted = self.heading.cell(line, column).map(TableCell::quoted).unwrap_or_default();
        self.heading.mistake(line.line, column, &format!("{quoted}: {why}"))
    }
}
