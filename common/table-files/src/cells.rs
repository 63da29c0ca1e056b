//! The filled cells of a CSV file or a worksheet, and the values that they can hold.

use crate::limits::{CELLS_MAX, QUOTED_MAX_CHARS, ROWS_MAX};
use crate::mistake::{FileMistake, check_size};
use region_api::search_text::fold;
use region_api::title::trim;

/// Results of formulas that have failed.
const FORMULA_ERRORS: [&str; 7] =
    ["#N/A", "#REF!", "#VALUE!", "#NAME?", "#DIV/0!", "#NUM!", "#NULL!"];

/// A cell that is not empty.
#[derive(Debug, PartialEq, Eq)]
pub struct TableCell {
    /// Number of its column, from 0.
    pub position: usize,
    pub text: String,
    /// Whether a workbook stores it as a number, so that a point can only be a decimal point.
    pub is_number: bool,
}

/// A row that is not empty.
#[derive(Debug)]
pub struct TableRow {
    /// As an editor or a spreadsheet counts.
    pub line: usize,
    pub cells: Vec<TableCell>,
}

/// A table, before its columns have a meaning.
#[derive(Debug, Default)]
pub struct CellTable {
    pub rows: Vec<TableRow>,
    pub warnings: Vec<String>,
    cell_count: usize,
    /// Can exceed the size of a workbook, which stores a repeated text once.
    text_bytes: u64,
}

impl CellTable {
    /// Appends a cell unless it is empty. Fails if the table becomes too large.
    pub(crate) fn push(
        &mut self,
        line: usize,
        position: usize,
        text: &str,
        is_number: bool,
    ) -> Result<(), FileMistake> {
        self.text_bytes += text.len() as u64;
        check_size(self.text_bytes)?;
        let cell = TableCell { position, text: trim(text).to_owned(), is_number };
        if cell.text.is_empty() {
            return Ok(());
        }

        match self.rows.last_mut() {
            Some(row) if row.line == line => row.cells.push(cell),
            _ => self.rows.push(TableRow { line, cells: vec![cell] }),
        }
        self.cell_count += 1;
        if self.rows.len() > ROWS_MAX || self.cell_count > CELLS_MAX {
            let why = format!("has more than {ROWS_MAX} rows or {CELLS_MAX} cells; split it");
            return Err(FileMistake::of_file(why));
        }
        Ok(())
    }
}

impl TableCell {
    /// The beginning of the text, for a message.
    pub fn quoted(&self) -> String {
        let text = self.text.replace(char::is_control, " ");
        match text.char_indices().nth(QUOTED_MAX_CHARS) {
            Some((end, _)) => format!("\"{}…\"", &text[..end]),
            None => format!("\"{text}\""),
        }
    }

    pub fn is_formula_error(&self) -> bool {
        FORMULA_ERRORS.contains(&self.text.as_str())
    }
}

/// Reads `1200`, `1200.00` or `1 200`. `1,200` and `1.200` could have decimals.
pub fn parse_count<T: TryFrom<u64>>(text: &str) -> Result<T, &'static str> {
    let whole = [".0", ",0", ".00", ",00"].iter().find_map(|zeros| text.strip_suffix(zeros));
    let number = parse_digits(whole.unwrap_or(text));
    let number = number.ok_or("must be a whole number without separators")?;
    number.try_into().map_err(|_| "is too large")
}

/// Reads an amount in minor units. With decimals, it was probably meant in major ones.
pub fn parse_minor_units(text: &str) -> Result<i64, &'static str> {
    parse_digits(text).and_then(|amount| amount.try_into().ok()).ok_or(
        "must be a whole number without separators; write 120.00 as 12000, or name the column \
         `price`",
    )
}

fn parse_digits(text: &str) -> Option<u64> {
    let groups = || text.split([' ', '\u{a0}', '\u{202f}', '\'', '’']);
    let is_regular = groups().skip(1).all(|group| group.len() == 3);
    // Folding turns the wide digits of East Asian keyboards into plain ones.
    fold(&groups().collect::<String>()).parse().ok().filter(|_| is_regular)
}

/// Spreadsheets save truth values in their own language.
pub fn parse_yes_or_no(text: &str) -> Result<bool, &'static str> {
    match text.to_lowercase().as_str() {
        "yes" | "y" | "true" | "1" | "wahr" | "vrai" | "verdadero" | "vero" | "waar" => Ok(true),
        "no" | "n" | "false" | "0" | "falsch" | "faux" | "falso" | "onwaar" => Ok(false),
        _ => Err("must be yes or no"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::FILE_MAX_BYTES;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    #[test]
    fn a_table_takes_rows_cells_and_text_up_to_their_limits() {
        let rows = (1..ROWS_MAX).map(|line| TableRow { line, cells: Vec::new() }).collect();
        for (mut table, limit) in [
            (CellTable { rows, ..CellTable::default() }, "1000000 rows"),
            (CellTable { cell_count: CELLS_MAX - 1, ..CellTable::default() }, "10000000 cells"),
            (CellTable { text_bytes: FILE_MAX_BYTES - 1, ..CellTable::default() }, "128 MiB"),
        ] {
            table.push(ROWS_MAX, 0, "x", false).unwrap();
            table.push(ROWS_MAX + 1, 0, "", false).unwrap();
            let said = table.push(ROWS_MAX + 1, 1, "x", false).unwrap_err().to_string();
            assert!(said.contains(limit), "{said}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn thousands_are_read_unless_their_mark_could_be_a_decimal_one(
            number in 1_000..1_000_000_i64,
            mark in "[ '.,]?",
        ) {
            let text = format!("{}{mark}{:03}", number / 1000, number % 1000);
            let expected = (!mark.contains(['.', ','])).then_some(number);
            prop_assert_eq!(parse_count::<i64>(&text).ok(), expected);
            prop_assert_eq!(parse_minor_units(&text).ok(), expected);
        }
    }
}
