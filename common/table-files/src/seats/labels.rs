//! Names of sections, rows, seats and categories: their normal spelling, and their order.

use region_api::TitleText;
use region_api::search_text::fold;
use region_api::seat_map::SeatNamePart;
use region_api::title::is_longer_than;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

/// A name in a hall.
#[derive(Debug)]
pub(super) struct HallLabel {
    pub(super) text: String,
    /// The text in lower case.
    pub(super) key: String,
    /// See [`identity_of`].
    pub(super) identity: String,
    /// The order of the identity.
    pub(super) order: LabelOrder,
    /// The order of the text as it is written, for `--rules 1`.
    pub(super) text_order: LabelOrder,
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
        // Cleaning would leave the rest of a colour code in a map, which never changes.
        if region_api::title::trim(&spaced).contains(char::is_control) {
            return Err("must not contain control characters".to_owned());
        }
        let text = String::from(spaced.parse::<TitleText>().map_err(|error| error.to_string())?);
        if is_longer_than(&text, self.most_chars) {
            return Err(too_long());
        }
        // These would reverse the row and seat that follow on a ticket.
        if text.contains(|it| matches!(it, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')) {
            return Err("must not contain characters that change the direction of text".to_owned());
        }

        let text = without_zero_decimals(&text).to_owned();
        // In the long name of a section, such as "Rang 1", every word counts.
        let is_long = self.most_chars > region_api::limits::SEAT_NAME_MAX_CHARS;
        let identity = if is_long { plain_spelling(&text) } else { identity_of(&text) };
        let key = text.to_lowercase();
        let (order, text_order) = (LabelOrder::of(&identity), LabelOrder::of(&text));
        let label = Rc::new(HallLabel { text, key, identity, order, text_order });
        self.known.insert(typed.to_owned(), Rc::clone(&label));
        Ok(label)
    }
}

/// The same for all spellings of a name: `7`, `07`, `７`, `#7` and `Seat 7`; `A-7` and `a 07`.
/// Accents count, since a hall may have the rows A and Å.
pub(super) fn identity_of(name: &str) -> String {
    plain_spelling(SeatNamePart::Seat.shorten(SeatNamePart::Row.shorten(name)))
}

fn plain_spelling(name: &str) -> String {
    let name = String::from_iter(name.chars().map(plain_character)).to_lowercase();
    let name = name.trim_start_matches(['#', '\'']);
    let whole = name.trim_end_matches('0').strip_suffix(['.', ',']);
    let name = whole.filter(|it| it.parse::<u64>().is_ok()).unwrap_or(name).trim_end_matches('.');

    let (mut identity, mut letters) = (String::new(), name.chars().peekable());
    while let Some(letter) = letters.next() {
        let follows_digit = identity.ends_with(|it: char| it.is_ascii_digit());
        let precedes_digit = letters.peek().is_some_and(char::is_ascii_digit);
        let is_padding = match letter {
            '0' => precedes_digit && !follows_digit,
            ' ' => precedes_digit != follows_digit,
            '-' => precedes_digit && identity.ends_with(char::is_alphabetic),
            _ => false,
        };
        if !is_padding {
            identity.push(letter);
        }
    }
    identity
}

/// ASCII for a wide character, a dash, and an Arabic or Persian digit.
fn plain_character(letter: char) -> char {
    let shifted = |from: char, to: u8| char::from((letter as u32 - from as u32) as u8 + to);
    match letter {
        '！'..='～' => shifted('！', b'!'),
        '\u{660}'..='\u{669}' => shifted('\u{660}', b'0'),
        '\u{6f0}'..='\u{6f9}' => shifted('\u{6f0}', b'0'),
        '\u{2010}'..='\u{2015}' => '-',
        _ => letter,
    }
}

/// Whether one of these names seems to mean several, like `1-20`, `A to F` or `1, 2`. Names that
/// share a half, like `1-13` and `1-14`, are single ones.
pub(super) fn has_range<'a>(names: impl IntoIterator<Item = &'a HallLabel>) -> bool {
    let ranges: HashSet<_> = names.into_iter().filter_map(|it| range_ends(&it.identity)).collect();
    let is_unique = |end: usize| {
        ranges.iter().map(|ends| ends[end]).collect::<HashSet<_>>().len() == ranges.len()
    };
    !ranges.is_empty() && is_unique(0) && is_unique(1)
}

fn range_ends(identity: &str) -> Option<[&str; 2]> {
    if identity.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let marks = ["-", "..", "…", "~", ":", "to", "bis", "至", ",", ";", "、", "+", "&", "/", " "];
    marks.into_iter().find_map(|mark| {
        let ends = [identity.split_once(mark)?.0, identity.rsplit_once(mark)?.1].map(str::trim);
        let has_number = |end: &&str| end.ends_with(|it: char| it.is_ascii_digit());
        let is_letter = |end: &&str| matches!(end.as_bytes(), [b'a'..=b'z']);
        (ends.iter().all(has_number) || ends.iter().all(is_letter)).then_some(ends)
    })
}

/// Programs write seat 7 as `7.0` or `7,00` if its column has the format of a number.
pub(super) fn without_zero_decimals(text: &str) -> &str {
    let whole = [".0", ",0", ".00", ",00"].iter().find_map(|zeros| text.strip_suffix(zeros));
    whole.filter(|it| it.parse::<u64>().is_ok()).unwrap_or(text)
}
