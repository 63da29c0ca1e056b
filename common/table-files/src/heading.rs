//! The row of a table that names the columns.

use crate::FileMistake;
use crate::cells::{TableCell, TableRow};
use crate::limits::QUOTED_MAX_CHARS;
use region_api::search_text::fold;

/// The row that names the columns.
#[derive(Debug, Default)]
pub struct TableHeading {
    pub cells: Vec<TableCell>,
    /// Each known column with its index in `cells`.
    pub known: Vec<(&'static str, usize)>,
}

/// A name without case, spaces and punctuation.
pub fn letters(name: &str) -> String {
    let name: String = name.trim().chars().take(QUOTED_MAX_CHARS).collect();
    fold(&name).replace(|letter: char| !letter.is_alphanumeric(), "")
}

impl TableHeading {
    /// `known` has each column with its index in `cells`.
    pub fn new(cells: Vec<TableCell>, known: Vec<(&'static str, usize)>) -> Self {
        Self { cells, known }
    }

    fn find(&self, column: &str) -> Option<&TableCell> {
        self.known.iter().find(|(known, _)| *known == column).map(|(_, index)| &self.cells[*index])
    }

    pub fn has(&self, column: &str) -> bool {
        self.find(column).is_some()
    }

    /// The cell of a row in this column, unless it is empty.
    pub fn cell<'a>(&self, row: &'a TableRow, column: &str) -> Option<&'a TableCell> {
        let position = self.find(column)?.position;
        row.cells.iter().find(|cell| cell.position == position)
    }

    /// Refuses a cell without a heading, because the others may be shifted.
    pub fn check_cells(&self, row: &TableRow) -> Result<(), FileMistake> {
        let names = &self.cells;
        // Cells before the first name shift nothing. Exports number their rows there.
        let stray = row.cells.iter().find(|cell| {
            matches!(names.binary_search_by_key(&cell.position, |name| name.position), Err(1..))
        });
        let Some(cell) = stray else { return Ok(()) };
        let advice = "name its column, or put texts with a separator in quotes";
        Err(FileMistake::in_line(row.line, format!("{} is in no column; {advice}", cell.quoted())))
    }

    /// A mistake, with the name that its column has in the file.
    pub fn mistake(&self, line: usize, column: &str, why: &str) -> FileMistake {
        let name = self.find(column).map_or(column, |cell| &cell.text);
        FileMistake::in_line(line, format!("{name}: {why}"))
    }
}
