//! The text of a search. Case, accents, width and the order of words do not matter.

use unicode_normalization::UnicodeNormalization as _;

/// Words that a person looks for.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SearchText(String);

impl SearchText {
    /// Reads a typed search.
    pub fn new(typed: &str) -> Self {
        Self(fold(typed))
    }

    /// The folded words. Each must be a part of a text that was folded with [`fold`].
    pub fn words(&self) -> impl Iterator<Item = &str> {
        self.0.split_whitespace()
    }

    /// Whether each word is in one of the texts. An empty search finds everything.
    pub fn finds(&self, texts: &[&str]) -> bool {
        if self.0.is_empty() {
            return true;
        }
        let folded = fold(&texts.join(" "));
        self.words().all(|word| folded.contains(word))
    }
}

/// Removes the differences that people do not mean. Regions store the result, so a change of these
/// rules needs a migration that clears `concert.search_text`.
pub fn fold(text: &str) -> String {
    let folded = if text.is_ascii() {
        text.replace(['\'', '"', '`'], "").to_ascii_lowercase()
    } else {
        let mut plain = String::with_capacity(text.len());
        // The way through upper case unites ß with ss, ς with σ, and ı with i.
        let letters = text.chars().filter(|letter| *letter != '´').nfkd();
        let letters = letters.flat_map(char::to_lowercase).flat_map(char::to_uppercase);
        letters.flat_map(char::to_lowercase).for_each(|letter| push_plain(&mut plain, letter));
        plain.nfc().collect()
    };
    let words = folded.split(|letter: char| letter.is_whitespace() || letter.is_control());
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
}

/// Other marks than these stay: in Thai, Hindi or Japanese they make another word.
fn push_plain(text: &mut String, letter: char) {
    match letter {
        // Accents, the optional vowels of Hebrew and Arabic, and the Arabic stretching stroke.
        '\u{300}'..='\u{36f}' | '\u{591}'..='\u{5bd}' | '\u{5bf}'..='\u{5c7}' => {}
        '\u{64b}'..='\u{65f}' | '\u{670}' | '\u{640}' => {}
        // Keyboards differ in their quotes.
        '\'' | '"' | '`' | 'ʻ' | 'ʼ' | '«' | '»' | '\u{2018}'..='\u{201f}' => {}
        _ if crate::title::is_invisible(letter) => {}
        '\u{2010}'..='\u{2015}' | '−' => text.push('-'),
        // Letters that Unicode does not decompose.
        'æ' => text.push_str("ae"),
        'œ' => text.push_str("oe"),
        'þ' => text.push_str("th"),
        'ð' | 'đ' => text.push('d'),
        'ħ' => text.push('h'),
        'ł' => text.push('l'),
        'ø' => text.push('o'),
        // Persian and Arabic keyboards have their own forms of these.
        'ی' | 'ى' => text.push('ي'),
        'ک' => text.push('ك'),
        _ => text.push(letter),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    #[test]
    fn harmless_differences_do_not_change_the_result() {
        for (typed, title, is_found) in [
            ("beyonce", "Beyoncé: Café Nights", true),
            ("cafe\u{301}", "Beyoncé: Café Nights", true),
            (" NIGHTS\u{a0} beyoncé\u{200b}", "Beyoncé: Café Nights", true),
            ("beyonce days", "Beyoncé: Café Nights", false),
            ("strasse", "Hafenstraße", true),
            ("istanbul isik", "İstanbul Işık", true),
            ("lodz tromso thor", "Łódź, Tromsø, Þór", true),
            ("ΟΔΟΣ", "οδός", true),
            ("rock'n'roll", "Rock’n’Roll", true),
            ("ＬＩＶＥ ﾗｲﾌﾞ", "live ライブ", true),
            ("ليلة", "لَيْلَة الطرب", true),
            ("봄밤", "봄밤 콘서트", true),
            ("보", "봄밤 콘서트", false),
            ("ดี", "ดู", false),
        ] {
            assert_eq!(SearchText::new(typed).finds(&[title]), is_found, "{typed}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_title_is_found_in_any_case_and_composition(title in "[ -~À-ſΆ-ώА-я가-힣ก-ฮ]{0,20}") {
            for typed in [title.to_uppercase(), title.to_lowercase(), title.nfd().collect()] {
                prop_assert_eq!(fold(&typed), fold(&title));
            }
        }
    }
}
