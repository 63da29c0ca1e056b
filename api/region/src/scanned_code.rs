//! A ticket's code as a scanner, a clipboard or a file delivers it.

/// The text of a ticket code, without what was added on its way. It has no `Debug`, because it
/// admits whoever shows it.
pub struct ScannedCode(String);

impl ScannedCode {
    /// Keeps the characters of base64url. That drops line ends, a scanner's control characters,
    /// quotes, padding and invisible marks. The signature decides whether the rest is genuine.
    pub fn new(text: &str) -> Self {
        let is_of_code = |c: &char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
        let text = text.trim_start_matches(|c| c != ']' && !is_of_code(&c));
        // Scanners can begin with the symbology identifier of ISO/IEC 15424, such as `]Q1`.
        let identifier = if text.starts_with("]Q") { 3 } else { 0 };
        Self(text.chars().skip(identifier).filter(is_of_code).collect())
    }

    /// The text to verify.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn what_scanners_and_clipboards_add_is_dropped(
            before in "[ \u{2}\u{feff}\"]{0,2}(\\]Q[0-6])?",
            first in "[A-Za-z0-9_-]{1,76}",
            line_end in "(\r\n|\n|\u{200b}|\u{ad})?",
            second in "[A-Za-z0-9_-]{0,76}",
            after in "[=\"\t\r\n\u{3}\u{a0} ]{0,4}",
        ) {
            let scanned = ScannedCode::new(&format!("{before}{first}{line_end}{second}{after}"));
            prop_assert_eq!(scanned.as_str(), first + &second);
        }

        #[test]
        fn a_second_reading_changes_nothing(text in "(\\]Q)?\\PC{0,20}") {
            let once = ScannedCode::new(&text);
            prop_assert_eq!(ScannedCode::new(once.as_str()).0, once.0);
        }
    }
}
