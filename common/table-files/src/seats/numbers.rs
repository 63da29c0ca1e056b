//! Coordinates and ranks, with a decimal point or a decimal comma.

use super::limits::NUMBER_MAX;
use crate::cells::TableCell;
use region_api::search_text::fold;

const MARKS: [char; 2] = ['.', ','];

/// Reads a number as programs write it.
pub(super) fn parse_plain(text: &str) -> Result<f64, &'static str> {
    text.trim().parse().map_or(Err("is no number"), check_number)
}

pub(super) fn check_number(number: f64) -> Result<f64, &'static str> {
    match number.abs() {
        size if size <= NUMBER_MAX => Ok(number),
        size if size.is_finite() => Err("is too large"),
        _ => Err("is no number"),
    }
}

/// The decimal mark of a table. `1,234` has two meanings, and only the other cells tell which.
#[derive(Debug, Clone, Copy)]
pub(super) struct DecimalMark(Option<char>);

impl DecimalMark {
    pub(super) fn of<'a>(cells: impl Iterator<Item = &'a TableCell>) -> Self {
        let (mut common, mut has_whole_number) = (None, false);
        for cell in cells.filter(|cell| !cell.is_number) {
            match last_mark(&cell.text) {
                Some(mark) if !is_ambiguous(&cell.text) => return Self(Some(mark)),
                Some(mark) => common = Some(mark),
                None => has_whole_number = true,
            }
        }
        // All cells have three decimals.
        Self(common.filter(|_| !has_whole_number))
    }

    pub(super) fn parse(self, cell: &TableCell) -> Result<f64, &'static str> {
        let (text, is_ambiguous) = (&cell.text, is_ambiguous(&cell.text));
        if cell.is_number || !is_ambiguous && text.parse::<f64>().is_ok() {
            return parse_plain(text);
        }
        let mark = match (is_ambiguous, self.0) {
            (true, None) => return Err("may be thousands or decimals; write 1234 or 1.2340"),
            (true, Some(mark)) => mark,
            (false, _) => last_mark(text).unwrap_or('.'),
        };
        // Folding gives plain digits, spaces and minus signs, and drops apostrophes.
        let text = fold(text);
        let (whole, decimals) = text.split_once(mark).unwrap_or((&text, ""));
        let groups = || whole.split(['.', ',', ' ']);
        if groups().skip(1).any(|group| group.len() != 3) {
            return Err("is no number");
        }
        parse_plain(&format!("{}.{decimals}", groups().collect::<String>()))
    }
}

fn last_mark(text: &str) -> Option<char> {
    text.chars().rev().find(|letter| MARKS.contains(letter))
}

/// Whether the only mark could also separate thousands.
fn is_ambiguous(text: &str) -> bool {
    let is_digits = |part: &str| part.bytes().all(|byte| byte.is_ascii_digit());
    text.trim_start_matches(['-', '−']).split_once(MARKS).is_some_and(|(whole, rest)| {
        let is_first_group = (1..=3).contains(&whole.len()) && !whole.starts_with('0');
        rest.len() == 3 && is_first_group && is_digits(whole) && is_digits(rest)
    })
}
