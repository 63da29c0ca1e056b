//! The cells of a CSV file for spreadsheets.
//!
//! Invariants: a text never becomes a formula, a second cell or a second line; an amount is always
//! a plain number.

use crate::venue_zone::venue_second_text;
use crate::wire::VatRate;
use crate::{Money, Timestamp, VenueZone};

/// Characters with which a spreadsheet begins a formula, also in their full-width and small forms.
const FORMULA_SIGNS: &str = "=+-@＝＋－＠﹦﹢﹣﹫−";

/// The separators of a file.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum CsvDialect {
    /// Commas between cells, and decimal points.
    #[default]
    Comma,
    /// Semicolons between cells, and decimal commas.
    Semicolon,
}

/// The content of one cell.
pub(super) enum CsvCell<'a> {
    Text(Option<&'a str>),
    Amount(Money),
    Count(u16),
    Rate(Option<VatRate>),
    Time(Option<Timestamp>),
}

impl CsvDialect {
    pub(super) fn cell_separator(self) -> &'static str {
        match self {
            Self::Comma => ",",
            Self::Semicolon => ";",
        }
    }

    fn decimal_separator(self) -> &'static str {
        match self {
            Self::Comma => ".",
            Self::Semicolon => ",",
        }
    }

    /// Appends a cell without a separator.
    pub(super) fn push_cell(self, file: &mut String, cell: &CsvCell<'_>, zone: &VenueZone) {
        match cell {
            CsvCell::Text(None | Some("")) | CsvCell::Rate(None) | CsvCell::Time(None) => {}
            CsvCell::Text(Some(text)) => push_text(file, text),
            CsvCell::Count(count) => file.push_str(&count.to_string()),
            CsvCell::Amount(money) => {
                file.push_str(if money.amount < 0 { "-" } else { "" });
                file.push_str(&money.number_text("", self.decimal_separator()));
            }
            CsvCell::Rate(Some(rate)) => {
                file.push_str(&rate.to_string().replace('.', self.decimal_separator()));
            }
            CsvCell::Time(Some(at)) => {
                // With the name of the zone, spreadsheets would read a text.
                let text = venue_second_text(Some(zone), *at);
                file.push_str(text.rsplit_once(' ').map_or(text.as_str(), |(time, _)| time));
            }
        }
    }
}

/// Quotes a text, and puts an apostrophe before a sign that could begin a formula. That includes
/// signs after a comma or semicolon: a program that expects the other dialect begins a cell there.
fn push_text(file: &mut String, text: &str) {
    file.push('"');
    let mut may_begin_cell = true;
    for character in text.chars() {
        if may_begin_cell && FORMULA_SIGNS.contains(character) {
            file.push('\'');
        }
        match character {
            '"' => file.push_str("\"\""),
            '\u{2028}' | '\u{2029}' => file.push(' '),
            _ if character.is_control() => file.push(' '),
            _ => file.push(character),
        }
        may_begin_cell = matches!(character, ',' | ';') || may_begin_cell && is_skipped(character);
    }
    file.push('"');
}

/// Whether a spreadsheet may drop this character at the beginning of a cell.
fn is_skipped(character: char) -> bool {
    character.is_whitespace()
        || character.is_control()
        || matches!(character, '"' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}')
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Currency;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn written(dialect: CsvDialect, cell: &CsvCell<'_>) -> String {
        let mut file = String::new();
        dialect.push_cell(&mut file, cell, &"Europe/Berlin".parse().unwrap());
        file
    }

    #[test]
    fn a_text_is_quoted_and_begins_no_formula() {
        for (text, expected) in [
            ("Jürgen 王", r#""Jürgen 王""#),
            ("Ann-Marie \"A\" a+b@example.org", r#""Ann-Marie ""A"" a+b@example.org""#),
            ("=1+1", r#""'=1+1""#),
            ("-5", r#""'-5""#),
            ("\t\r\n @SUM(A1)", r#""    '@SUM(A1)""#),
            ("\u{3000}＝1＋1", "\"\u{3000}'＝1＋1\""),
            ("\u{feff}+1", "\"\u{feff}'+1\""),
            ("a;=1, \"=2", r#""a;'=1, ""'=2""#),
            ("", ""),
        ] {
            assert_eq!(written(CsvDialect::Comma, &CsvCell::Text(Some(text))), expected);
        }
    }

    #[test]
    fn amounts_are_numbers_with_the_decimals_of_their_currency() {
        for (amount, currency, comma, semicolon) in [
            (123_456, "EUR", "1234.56", "1234,56"),
            (-5, "EUR", "-0.05", "-0,05"),
            (-5_000, "JPY", "-5000", "-5000"),
            (1_250, "KWD", "1.250", "1,250"),
        ] {
            let money = Money { amount, currency: Currency::new(currency).unwrap() };
            assert_eq!(written(CsvDialect::Comma, &CsvCell::Amount(money)), comma);
            assert_eq!(written(CsvDialect::Semicolon, &CsvCell::Amount(money)), semicolon);
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn no_separator_cuts_a_formula_or_a_line_out_of_a_text(
            text in "[a=+@＝,;\" \t\r\n\u{a0}-]{0,12}",
        ) {
            let cell = written(CsvDialect::Comma, &CsvCell::Text(Some(&text)));
            prop_assert!(!cell.contains(['\r', '\n', '\t']));
            for part in cell.split([',', ';']) {
                let part = part.trim_start_matches(['"', ' ', '\u{a0}']);
                prop_assert!(!part.starts_with(['=', '+', '-', '@', '＝']), "{}", cell);
            }
        }
    }
}
