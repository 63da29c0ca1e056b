//! The identity document in the form of a concert, and its hash.
//!
//! The rule is public (docs/api/buyers.md), because clients of the API and door scanners have to
//! reach the same value.

use region_api::ConcertName;
use sha2::{Digest as _, Sha256};
use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

use crate::limits;

/// The letters and digits of a name or a number, in form NFKD and upper case.
pub(crate) struct DocumentText(String);

impl DocumentText {
    /// `None` if the text has no letter or digit, or is too long.
    pub(crate) fn new(typed: &str) -> Option<Self> {
        if typed.chars().count() > limits::DOCUMENT_TEXT_MAX_CHARS {
            return None;
        }
        let is_kept = |letter: &char| letter.is_alphanumeric() && !is_combining_mark(*letter);
        let text: String = typed.nfkd().flat_map(char::to_uppercase).filter(is_kept).collect();
        (!text.is_empty()).then_some(Self(text))
    }
}

/// The value of `identity` in a join and at the door.
pub(crate) fn hash_document(
    concert: &ConcertName,
    DocumentText(name): &DocumentText,
    DocumentText(number): &DocumentText,
) -> String {
    let hash = Sha256::digest(format!("{concert}|{name}|{number}"));
    hex::encode(hash)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spellings_of_one_document_are_equal() {
        let too_long = "1".repeat(limits::DOCUMENT_TEXT_MAX_CHARS + 1);
        for (typed, expected) in [
            (" Zoë  O'Neil-Groß ", Some("ZOEONEILGROSS")),
            ("ｅ１２\u{3000}３４－５６７ｘ", Some("E1234567X")),
            ("e12\u{200b}34–567|x", Some("E1234567X")),
            ("阿依·古丽", Some("阿依古丽")),
            ("राम", Some("रम")),
            (" - ", None),
            (&too_long, None),
        ] {
            assert_eq!(DocumentText::new(typed).map(|text| text.0).as_deref(), expected, "{typed}");
        }
    }

    #[test]
    fn the_hash_is_that_of_the_documented_example() {
        let [name, number] = ["Zoë O'Neil", "ab-123 456"].map(|it| DocumentText::new(it).unwrap());
        assert_eq!(
            hash_document(&ConcertName::new("demo").unwrap(), &name, &number),
            "b457fcb7f38a79726b06510c80e8cc8857effd8f0e3d29a6a89b4c5a54dd3696"
        );
    }
}
