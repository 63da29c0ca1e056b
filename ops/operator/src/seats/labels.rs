//! Names of sections, rows, seats and categories: their normal spelling, and their order.

use region_api::TitleText;
use region_api::search_text::fold;
use region_api::title::is_longer_than;
use std::collections::HashMap;
use std::rc::Rc;

/// A name in a hall.
#[derive(Debug)]
pub(super) struct HallLabel {
    pub(super) text: String,
    /// Names that differ only in case mean the same.
    pub(super) key: String,
    pub(super) order: LabelOrder,
}

/// A name around its last number. It sorts as people count: 9, 10, 10a, 11; and Y, Z, AA.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct LabelOrder {
    prefix_bytes: usize,
    prefix: String,
    pub(super) number: Option<u64>,
    suffix: String,
}

impl LabelOrder {
    pub(super) fn of(name: &str) -> Self {
        let name = fold(name);
        let through_digits = name.trim_end_matches(|letter: char| !letter.is_ascii_digit());
        let prefix = through_digits.trim_end_matches(|letter: char| letter.is_ascii_digit());
        let number = through_digits[prefix.len()..].parse().ok();
        let (prefix, suffix) = match number {
            Some(_) => (prefix, &name[through_digits.len()..]),
            None => (name.as_str(), ""),
        };
        let prefix_bytes = prefix.len();
        Self { prefix_bytes, prefix: prefix.to_owned(), number, suffix: suffix.to_owned() }
    }

    /// Whether the name begins with its number, like `12` and `12a`.
    pub(super) fn is_number(&self) -> bool {
        self.prefix.is_empty() && self.number.is_some()
    }

    /// Whether `next` is the following seat, in a row whose numbers rise by `step`.
    pub(super) fn is_followed_by(&self, next: &Self, step: u64) -> bool {
        match (self.number, next.number, self.prefix.as_bytes(), next.prefix.as_bytes()) {
            (Some(own), Some(other), own_prefix, other_prefix) => {
                own_prefix == other_prefix && own.abs_diff(other) <= step
            }
            (None, None, [own], [other]) => own.abs_diff(*other) == 1,
            _ => false,
        }
    }
}

/// Checks the names of one kind. A stadium repeats a few hundred names, and each is checked once.
pub(super) struct LabelReader {
    most_chars: usize,
    known: HashMap<String, Rc<HallLabel>>,
}

impl LabelReader {
    pub(super) fn new(most_chars: usize) -> Self {
        Self { most_chars, known: HashMap::new() }
    }

    pub(super) fn read(&mut self, typed: &str) -> Result<Rc<HallLabel>, String> {
        if let Some(label) = self.known.get(typed) {
            return Ok(Rc::clone(label));
        }
        let too_long = || format!("longer than {} characters", self.most_chars);
        if typed.len() > region_api::limits::BODY_MAX_BYTES {
            return Err(too_long());
        }
        // A space that does not break would make another section of the same one.
        let spaced = typed.replace(char::is_whitespace, " ");
        let text = String::from(spaced.parse::<TitleText>().map_err(|error| error.to_string())?);
        if is_longer_than(&text, self.most_chars) {
            return Err(too_long());
        }
        // These would reverse the row and seat that follow on a ticket.
        if text.contains(|it| matches!(it, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')) {
            return Err("must not contain characters that change the direction of text".to_owned());
        }

        let text = without_zero_decimals(&text).to_owned();
        let (key, order) = (text.to_lowercase(), LabelOrder::of(&text));
        let label = Rc::new(HallLabel { text, key, order });
        self.known.insert(typed.to_owned(), Rc::clone(&label));
        Ok(label)
    }
}

/// Programs write seat 7 as `7.0` or `7,00` if its column has the format of a number.
pub(super) fn without_zero_decimals(text: &str) -> &str {
    let whole = [".0", ",0", ".00", ",00"].iter().find_map(|zeros| text.strip_suffix(zeros));
    whole.filter(|it| it.parse::<u64>().is_ok()).unwrap_or(text)
}
