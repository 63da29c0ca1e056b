//! Recognises the row that names the columns of one kind of table.

use crate::FileMistake;
use crate::cells::TableRow;
use crate::limits::{HEADING_WITHIN_COLUMNS, HEADING_WITHIN_ROWS};

/// A kind of table, such as that of concerts or of seats.
pub struct TableKind<'a> {
    /// Plural noun for its rows, for messages.
    pub content: &'static str,
    /// The column that a name means.
    pub column_of: &'a dyn Fn(&str) -> Option<&'static str>,
    /// Fewest known names in a heading.
    pub known_names_min: usize,
    /// The mistake of a file without a heading.
    pub no_heading: fn() -> FileMistake,
}

impl TableKind<'_> {
    /// How many of a row's texts name a column; `None` if too few do for a heading.
    pub(crate) fn count_known<'a>(&self, texts: impl Iterator<Item = &'a str>) -> Option<usize> {
        let count = texts.take(HEADING_WITHIN_COLUMNS).filter_map(self.column_of).count();
        (count >= self.known_names_min).then_some(count)
    }

    /// Index of the first row among those that name the most columns.
    pub fn find_heading(&self, rows: &[TableRow]) -> Option<usize> {
        let counts =
            rows.iter().take(HEADING_WITHIN_ROWS).enumerate().filter_map(|(index, row)| {
                Some((self.count_known(row.cells.iter().map(|cell| cell.text.as_str()))?, index))
            });
        counts.rev().max_by_key(|(count, _)| *count).map(|(_, index)| index)
    }
}
