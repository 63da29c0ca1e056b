//! Words such as "Row" and "Seat" within the names of a hall, which texts must not repeat.

const ROW_WORDS: &str = "row reihe rang rangée rangee fila fileira rij rad række rivi rząd řada \
                         sor rând sıra ряд σειρά baris hàng 排 列 열";
const SEAT_WORDS: &str = "seat platz sitz sitzplatz place siège fauteuil asiento butaca posto \
                          assento lugar stoel plats plass sæde paikka miejsce sedadlo szék loc \
                          koltuk место місце θέση kursi ghế 座 座位 号 號 号座 番 번";
/// Words that stand in the place of "Row" or "Seat".
const OTHER_WORDS: &str = "table tisch mesa tavolo box loge palco 桌 号桌 包厢";
/// The scripts of Chinese, Japanese and Korean begin here in Unicode.
const EAST_ASIAN_START: char = '\u{3000}';

#[derive(Debug, Clone, Copy)]
pub enum SeatNamePart {
    Row,
    /// The seat in its row.
    Seat,
}

impl SeatNamePart {
    /// The text to put beside the word for this part: `7` for `7`, `Row 7`, `7. Reihe` and `第7排`.
    /// `None` for a name that needs no such word, like `Front row` or `Table 7`.
    pub fn code(self, name: &str) -> Option<&str> {
        let own = match self {
            Self::Row => ROW_WORDS,
            Self::Seat => SEAT_WORDS,
        };
        if find_word(name, OTHER_WORDS).is_some() {
            return None;
        }
        let Some(word) = find_word(name, own) else { return Some(name) };

        let rest = name.strip_prefix(word).or_else(|| name.strip_suffix(word))?;
        let rest = rest.trim_matches([' ', '.', ':', '#', '-', '_', '第']);
        // Letters before the word are a code in `A排`, but not in `Top row` or `前排`.
        let bytes_max = if name.starts_with(word) { 3 } else { 2 };
        let is_code = rest.starts_with(char::is_numeric) || (1..=bytes_max).contains(&rest.len());
        is_code.then_some(rest)
    }

    /// The code, or else the whole name.
    pub fn shorten(self, name: &str) -> &str {
        self.code(name).unwrap_or(name)
    }

    /// For operators: `row 7`, or `Table 7`.
    pub fn describe(self, name: &str) -> String {
        match (self, self.code(name)) {
            (Self::Row, Some(code)) => format!("row {code}"),
            (Self::Seat, Some(code)) => format!("seat {code}"),
            (_, None) => name.to_owned(),
        }
    }
}

/// The part of `name` that is one of the `known` words.
fn find_word<'a>(name: &'a str, known: &str) -> Option<&'a str> {
    let words = name.split(|letter: char| !letter.is_alphabetic());
    words.filter(|word| word.len() > 2).find_map(|word| {
        let lower = word.to_lowercase();
        let found = known.split(' ').filter_map(|known| {
            // These languages put no space before the word.
            let is_ending = known.starts_with(|it| it >= EAST_ASIAN_START) && word.ends_with(known);
            let ending = is_ending.then(|| &word[word.len() - known.len()..]);
            ending.or((lower == known).then_some(word))
        });
        found.max_by_key(|word| word.len())
    })
}

#[cfg(test)]
mod tests {
    use super::SeatNamePart::{Row, Seat};

    #[test]
    fn a_word_that_a_name_has_is_not_repeated() {
        for name in ["7", "Row 7", "ROW7", "row-7", "7. Reihe", "Ряд 7", "第7排", "7 排"] {
            assert_eq!(Row.describe(name), "row 7", "{name}");
        }
        for name in ["Seat #7", "Platz 7", "7号", "7号座", "座位7"] {
            assert_eq!(Seat.describe(name), "seat 7", "{name}");
        }
        for name in ["Top row", "前排", "Row", "Table 7", "7号桌", "Left row 2"] {
            assert_eq!(Row.describe(name), name);
        }
        assert_eq!(["A排", "Arrow"].map(|name| Row.describe(name)), ["row A", "row Arrow"]);
        assert_eq!(Seat.describe("2 bis"), "seat 2 bis");
    }
}
