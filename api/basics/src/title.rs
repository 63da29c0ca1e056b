//! One line of text that names a concert, a venue or a tier, and the cleaning of all typed text.

use crate::limits::{TITLE_MAX_BYTES, TITLE_MAX_CHARS};
use std::str::FromStr;
use unicode_normalization::UnicodeNormalization as _;
use unicode_segmentation::UnicodeSegmentation as _;

/// The characters that end a line in Unicode.
const LINE_ENDS: [char; 7] = ['\n', '\r', '\u{b}', '\u{c}', '\u{85}', '\u{2028}', '\u{2029}'];

/// A typed title: composed (NFC), on one line, without spaces around it. May be empty.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TitleText(String);

/// Why a title was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TitleError {
    /// Too many characters.
    #[error("longer than {TITLE_MAX_CHARS} characters")]
    TooLong,
    /// Few characters, but with very many marks.
    #[error("longer than {TITLE_MAX_BYTES} bytes")]
    TooLarge,
    /// Such as a line break.
    #[error("must not contain control characters")]
    ControlCharacter,
}

impl TitleText {
    /// Checks a title without changing it.
    pub fn check(text: &str) -> Result<(), TitleError> {
        if is_longer_than(text, TITLE_MAX_CHARS) {
            Err(TitleError::TooLong)
        } else if text.len() > TITLE_MAX_BYTES {
            Err(TitleError::TooLarge)
        } else if text.chars().any(char::is_control) {
            Err(TitleError::ControlCharacter)
        } else {
            Ok(())
        }
    }
}

impl FromStr for TitleText {
    type Err = TitleError;

    fn from_str(typed: &str) -> Result<Self, TitleError> {
        let text = clean_line(typed);
        Self::check(&text).map(|()| Self(text))
    }
}

impl From<TitleText> for String {
    fn from(title: TitleText) -> Self {
        title.0
    }
}

/// Counts characters as a reader does: a letter with its marks is one, and so is a flag.
pub fn is_longer_than(text: &str, characters: usize) -> bool {
    text.len() > characters && text.graphemes(true).nth(characters).is_some()
}

/// Removes the spaces around a pasted text, also those without a width.
pub fn trim(text: &str) -> &str {
    text.trim_matches(|letter: char| {
        letter.is_whitespace() || matches!(letter, '\u{200b}' | '\u{2060}' | '\u{feff}')
    })
}

/// A typed or pasted text on one line: composed (NFC) and trimmed, with one space for each run of
/// spaces, line ends and control characters. No-break and ideographic spaces inside it stay.
pub fn clean_line(typed: &str) -> String {
    let is_gap = |letter: char| letter == ' ' || letter.is_control() || LINE_ENDS.contains(&letter);
    let words: Vec<&str> = typed.split(is_gap).filter(|word| !word.is_empty()).collect();
    trim(&words.join(" ")).nfc().collect()
}

/// Like [`clean_line`] for each line, without the empty ones. For postal addresses.
pub fn clean_lines(typed: &str) -> String {
    let lines = typed.split(LINE_ENDS).map(clean_line).filter(|line| !line.is_empty());
    lines.collect::<Vec<_>>().join("\n")
}

/// A trimmed text that keeps its layout: `\n` for each line end, and a space for each other control
/// character except the tab.
pub fn clean_paragraphs(typed: &str) -> String {
    let lines = typed.replace("\r\n", "\n").replace(LINE_ENDS, "\n");
    let is_unprintable = |letter: char| letter.is_control() && !matches!(letter, '\n' | '\t');
    trim(&lines.replace(is_unprintable, " ")).to_owned()
}

/// Whether a character belongs to a word without being a letter: an accent, a tone mark of Thai, a
/// virama of Hindi, a joiner of Persian.
pub fn is_mark(letter: char) -> bool {
    unicode_normalization::char::is_combining_mark(letter)
        || matches!(letter, '\u{200c}' | '\u{200d}')
}

/// Soft hyphens, joiners, marks of direction and selectors of a variant.
pub(crate) fn is_invisible(letter: char) -> bool {
    matches!(letter, '\u{ad}' | '\u{61c}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}')
        || matches!(letter, '\u{2060}'..='\u{2069}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}')
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    #[test]
    fn the_limit_counts_characters_as_a_reader_does() {
        for character in ["x", "봄", "ที่", "e\u{301}", "🇮🇸"] {
            assert_eq!(TitleText::check(&character.repeat(200)), Ok(()), "{character}");
            assert_eq!(TitleText::check(&character.repeat(201)), Err(TitleError::TooLong));
        }
        assert_eq!(TitleText::check(&"\u{301}".repeat(1_001)), Err(TitleError::TooLarge));
    }

    #[test]
    fn a_pasted_title_becomes_one_composed_line() {
        let title: TitleText = "\u{feff} Cafe\u{301}\r\n Nights ❤️\u{a0}".parse().unwrap();
        assert_eq!(String::from(title), "Café Nights ❤️");
    }

    #[test]
    fn pasted_text_is_cleaned_as_a_line_as_an_address_and_as_paragraphs() {
        for (typed, expected) in [
            ("a\r\n\r\n1\tb\r", ["a 1 b", "a\n1 b", "a\n\n1\tb"]),
            ("a\u{b}b\u{2028}c", ["a b c", "a\nb\nc", "a\nb\nc"]),
            ("\u{0}\u{feff}a\u{2}b", ["a b"; 3]),
            ("\u{200b}\n\u{3000}", [""; 3]),
            ("山田\u{3000}花子", ["山田\u{3000}花子"; 3]),
            ("علی\u{200c}رضا", ["علی\u{200c}رضا"; 3]),
        ] {
            assert_eq!([clean_line(typed), clean_lines(typed), clean_paragraphs(typed)], expected);
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_title_that_is_typed_again_stays_the_same(typed in "(\\PC|\\p{Cc}| ){0,40}") {
            let title: TitleText = typed.parse().unwrap();
            prop_assert_eq!(title.0.parse::<TitleText>(), Ok(title));
        }
    }
}
